use fencepost_core::machine::ConnectionId;
use fencepost_faults::Action;

use super::rows::event;
use super::signs::Objection;
use super::{Collision, Fencing, Mistake, commits, last_refusals, lost_updates, mistake, pairs};
use crate::log::{Call, Job, Log, Played};
use crate::plan::Named;
use crate::testing::{Stage, at, commands, named, redis, settings, shop, with};

const EARLY_RELEASE: &str = "1 BEGIN / 1 LOCK 7 / 1 READ 200 / 1 WRITE 199 / 1 UNLOCK 7
    2 LOCK 7 / 2 READ 200 / 1 COMMIT / 2 WRITE 199 / 2 UNLOCK 7";
const RACE: &str = "1 READ 200 / 2 READ 200 / 1 WRITE 199 / 2 WRITE 199";

#[track_caller]
fn collision(log: &Log) -> Collision {
    let [pair] = pairs(log)[..] else { panic!("{} pairs", pairs(log).len()) };
    Collision::of_pair(pair, &settings(), log)
}

#[test]
fn a_mistake_follows_from_where_the_reads_and_writes_lie() {
    for (text, mistake, begins) in [
        (RACE, Mistake::NoLock, "Copy 2 took no lock"),
        (&format!("1 LOCK 7 / 2 LOCK 8 / {RACE}"), Mistake::DifferentLocks, "Copy 1 and copy 2 took"),
        (
            "1 LOCK 7 / 1 READ 200 / 2 READ 200 / 1 WRITE 199 / 1 UNLOCK 7 / 2 LOCK 7 / 2 WRITE 199",
            Mistake::ReadBeforeLock,
            "Copy 2 read before",
        ),
        (
            "1 LOCK 7 / 2 SELECT pg_try_advisory_lock(7) -> f / 1 READ 200 / 2 READ 200 / 1 WRITE 199
            1 UNLOCK 7 / 2 SELECT pg_try_advisory_lock(7) -> t / 2 WRITE 199",
            Mistake::ReadBeforeLock,
            "Copy 2 read before",
        ),
        (EARLY_RELEASE, Mistake::ReleaseBeforeCommit, "Copy 1 released its lock before its COMMIT"),
        (
            "1 LOCK 7 / 1 READ 200 / wait / 2 LOCK 7 / 2 READ 200 / 2 WRITE 199 / 1 WRITE 199",
            Mistake::LockLost,
            "The lease of copy 1 ended",
        ),
        (
            "1 LOCK 7 / 1 READ 200 / 2 BEGIN / 2 SELECT name FROM buyer -> Ann / 1 WRITE 199 / 1 UNLOCK 7
            2 LOCK 7 / 2 READ 200 / 2 WRITE 199 / 2 COMMIT",
            Mistake::OldSnapshot,
            "Copy 2 read from a snapshot",
        ),
    ] {
        let found = collision(&shop(text));
        assert_eq!(found.mistake, Some(mistake), "{text}");
        assert!(found.summary.starts_with(begins), "{}", found.summary);
    }
}

#[test]
fn the_fix_fits_the_form_of_the_lock() {
    let (row, joined) = (
        "SELECT id FROM item WHERE id = 1 FOR UPDATE -> 1",
        "SELECT stock FROM line JOIN item ON item.id = line.item WHERE line.id =",
    );
    let lock = "SELECT pg_advisory_xact_lock(7) -> t";
    for (text, fix) in [
        (format!("1 {row} / 2 {row} / {RACE}"), "into one transaction"),
        (format!("2 SELECT id FROM voucher FOR UPDATE -> none / {RACE}"), "take one lock"),
        (format!("2 SELECT id FROM job FOR UPDATE SKIP LOCKED -> none / {RACE}"), "only if"),
        (format!("1 LOCK 7 / 2 SELECT pg_try_advisory_lock(7) -> f / {RACE}"), "only if acquire"),
        (format!("1 {joined} 1 -> 9 / 2 {joined} 2 -> 9 / 1 WRITE 8 / 2 WRITE 8"), "take one lock"),
    ] {
        assert!(collision(&shop(&text)).fix.is_some_and(|it| it.contains(fix)), "{text}");
    }
    // The second copy has asked before the first one's commit, and has waited.
    let mut log = shop(&format!(
        "1 BEGIN / 1 {lock} / 1 READ 9 / 1 WRITE 8 / 2 BEGIN / 1 COMMIT / 2 {lock} / 2 READ 9 / 2 WRITE 8 / 2 COMMIT"
    ));
    log.traffic.exchanges[6].sent = at(55);
    assert_eq!(collision(&log).fix, Some("take the lock before BEGIN, or use READ COMMITTED"));
}

#[test]
fn a_lease_that_an_everyday_step_of_the_servers_clock_ends_is_too_short() {
    let paused =
        Stage::of(settings(), named(&[Named::Pause])).play("0 1 acquired / 0.1 1 GET /stock");
    let faults = paused.log().run.faults;
    let fix = |node: &str, millis: i64| {
        let mut log = shop(&format!("1 LOCK 7 / 2 LOCK 7 / {RACE}"));
        log.run.faults = vec![with(faults[0].clone(), |it| {
            it.fault.action = Action::ClockJump { node: node.into(), by_nanos: millis * 1_000_000 };
            it.began_at = Some(at(15));
        })];
        collision(&log).fix
    };
    assert_eq!(fix("redis", 1_000), Some(mistake::SHORT_LEASE.fix));
    for (node, millis) in [("redis", 5_000), ("redis", -1_000), ("buyer-1", 1_000)] {
        assert_eq!(fix(node, millis), Some(mistake::LOCK_LOST.fix), "{node}, {millis} ms");
    }
}

#[test]
fn a_log_that_fits_no_mistake_gets_no_guess() {
    for (why, log) in [
        ("one lock, and no cause of its loss", shop(&format!("1 LOCK 7 / 2 LOCK 7 / {RACE}"))),
        (
            "the write has a hold of its own",
            shop(
                "1 LOCK 7 / 1 READ 200 / 1 UNLOCK 7 / 2 LOCK 7 / 2 READ 200 / 2 WRITE 199 / 2 UNLOCK 7 / 1 LOCK 7 / 1 WRITE 199",
            ),
        ),
        (
            "the lock is shared",
            shop(&format!(
                "1 SELECT pg_advisory_lock_shared(7) -> t / wait / 2 SELECT pg_advisory_lock_shared(7) -> t / {RACE}"
            )),
        ),
        ("only one lock is seen", shop(&format!("1 LOCK 7 / {RACE}"))),
        (
            "a refused write may be a claim",
            shop(&format!("2 UPDATE job SET owner = 2 -> none / {RACE}")),
        ),
        ("the lines name a lock", with(shop(RACE), |it| it.observations.lines.has_any = true)),
    ] {
        let found = collision(&log);
        assert_eq!((found.mistake, found.fix), (None, None), "{why}");
    }
}

#[test]
fn a_pair_needs_two_committed_writes_from_the_same_old_value() {
    for text in [
        "1 READ 200 / 1 WRITE 199 / 2 READ 199 / 2 WRITE 198",
        "1 READ 200 / 1 WRITE 200 / 2 READ 200 / 2 WRITE 199",
        "1 READ 200 / 2 READ 200 / 1 WRITE 199 / 2 BEGIN / 2 WRITE 199 / 2 ROLLBACK",
        "1 READ 200 / 2 READ 200 / 1 WRITE 199 / 2 BEGIN / 2 WRITE 199 / 2 COMMIT -> error",
        "1 READ 200 / 2 READ 200 / 1 WRITE 199 / 2 UPDATE item SET stock = 199 WHERE stock = 200 -> none",
        "1 READ 200 / 2 READ 200 / 1 WRITE 199 / 2 UPDATE item SET stock = 199 WHERE id = 2",
        "1 READ 200 / 2 READ 200 / 1 WRITE 199 / 2 UPDATE item SET views = 1 WHERE id = 1",
    ] {
        assert_eq!(pairs(&shop(text)).len(), 0, "{text}");
    }
}

#[test]
fn two_checks_that_find_no_row_collide_when_both_insert_it() {
    let (check, insert) =
        ("SELECT id FROM sale WHERE buyer = 5", "INSERT INTO sale (buyer) VALUES (5)");
    let found = collision(&shop(&format!(
        "1 {check} -> none / 2 {check} -> none / 1 {insert} / 2 {insert}"
    )));
    assert_eq!((found.read.as_deref(), found.write.as_str()), (Some(check), insert));
    assert_eq!(found.rows[1].text, format!("{check} → no row   ← stale"));
}

#[test]
fn a_write_takes_effect_with_its_commit() {
    let log = shop(EARLY_RELEASE);
    let all = commits(&log)
        .into_iter()
        .map(|it| (it.write.copy, it.commit.request.statement.name.as_str()));
    assert!(
        matches!(Vec::from_iter(all)[..], [(0, "COMMIT"), (1, name)] if name.starts_with("UPDATE"))
    );
}

#[test]
fn a_story_has_both_requests_in_the_order_of_time() {
    let call =
        |copy, name: &str| Call { copy, at: at(0), name: name.to_owned(), ..Call::default() };
    let calls = vec![call(0, "POST /buy"), call(1, "POST /buy"), call(1, "GET /health")];
    let found = collision(&with(shop(EARLY_RELEASE), |it| it.traffic.calls = calls));
    assert_eq!(found.sides, ["copy 1: POST /buy", "copy 2"]);
    assert_eq!(
        Vec::from_iter(found.rows.iter().map(|it| (it.side, it.text.as_str()))),
        [
            (0, "takes lock 7"),
            (0, "SELECT stock FROM item WHERE id = 1 → 200"),
            (0, "UPDATE item SET stock = 199 WHERE id = 1"),
            (0, "releases lock 7"),
            (1, "takes lock 7"),
            (1, "SELECT stock FROM item WHERE id = 1 → 200   ← stale"),
            (0, "COMMIT"),
            (1, "UPDATE item SET stock = 199 WHERE id = 1"),
            (1, "releases lock 7"),
        ]
    );
}

#[test]
fn without_a_proof_a_report_has_the_writes_that_verify_reads_and_no_headline() {
    let (claim, insert) = ("UPDATE item SET stock = 8 WHERE id = 1", "INSERT INTO sale VALUES (2)");
    let log = shop(&format!(
        "1 {claim} / 2 INSERT INTO log VALUES (1) / 2 READ 8 / 2 {insert} / 1 WRITE 7"
    ));
    let log = with(log, |it| it.host.verify_words = ["item", "sale"].map(str::to_owned).into());
    let found = Collision::of_writes([at(0), at(40)], &settings(), &log).unwrap();
    assert_eq!((&*found.summary, found.fix, &*found.write), ("", None, insert));
    assert_eq!(
        Vec::from_iter(found.rows.iter().map(|it| (it.side, it.text.as_str()))),
        [(0, claim), (1, insert)]
    );
}

#[test]
fn of_many_raises_a_report_shows_the_two_that_follow_the_same_write() {
    let step = |sign| format!("UPDATE item SET stock = stock {sign} 1 WHERE id = 1");
    let (sells, returns) = (format!("1 {0} / 2 {0} / 1 {0}", step('-')), step('+'));
    let cancel =
        |copy, id| format!("{copy} UPDATE sale SET state = 2 WHERE id = {id} / {copy} {returns}");
    let jobs = [cancel(1, 1), cancel(1, 2), cancel(2, 2), cancel(2, 3)];
    let log = shop(&jobs.map(|it| format!("{sells} / {it}")).join(" / "));
    let found = Collision::of_writes([at(0), at(999)], &settings(), &log).unwrap();
    assert_eq!(found.summary, format!("`{returns}` of copy 2 raised `item.stock`."));
    let cancels = found.rows.iter().filter(|it| it.text.starts_with("UPDATE sale"));
    let twice = "UPDATE sale SET state = 2 WHERE id = 2";
    assert_eq!(Vec::from_iter(cancels.map(|it| (it.side, &*it.text))), [(0, twice), (1, twice)]);
    assert_eq!((found.mistake, found.fix), (None, None));
}

#[test]
fn two_relative_updates_are_a_lost_update_only_at_the_last_item() {
    let take = "UPDATE item SET stock = stock - 1 WHERE id = 1";
    for (later, count) in [
        (String::new(), 0),
        (format!(" / 1 READ -1 / 1 {take}"), 0),
        (" / 1 READ -1".to_owned(), 1),
    ] {
        let log = shop(&format!("1 READ 1 / 2 READ 1 / 1 {take} / 2 {take}{later}"));
        assert_eq!((pairs(&log).len(), lost_updates(&log).len()), (1, count), "{later}");
    }
    assert_eq!(lost_updates(&shop(RACE)).len(), 1);
}

#[test]
fn an_early_look_at_the_item_does_not_hide_an_unchecked_token() {
    let claim = |copy, token| {
        format!(
            "{copy} LOCK 7 / {copy} UPDATE item SET token = token + 1 WHERE id = 1 / {copy} SELECT stock FROM item WHERE id = 1 AND token >= {token} -> 9"
        )
    };
    let write = "UPDATE item SET stock = 8, sold = sold + 1 WHERE id = 1";
    let (first, second) = (claim(1, 1), claim(2, 2));
    for writes in [format!("2 {write} / 1 {write}"), format!("1 {write} / 2 {write}")] {
        let log = shop(&format!("1 READ 9 / 2 READ 9 / {first} / wait / {second} / {writes}"));
        let pair = lost_updates(&log)[0];
        for update in [pair.first, pair.second] {
            assert!(update.read.request.text.contains("token"), "it is the read under the lock");
            assert_eq!(update.write.request.text, write);
        }
    }
}

#[test]
fn an_update_of_another_column_is_not_lost() {
    let look = "SELECT stock, token FROM item WHERE id = 1 -> 9";
    let claim = "UPDATE item SET token = token + 1 WHERE id = 1";
    let log = shop(&format!("1 {look} / 2 {look} / 2 {claim} / 1 WRITE 8"));
    assert_eq!((pairs(&log).len(), lost_updates(&log).len()), (1, 0));
}

#[test]
fn a_random_token_is_no_lost_update_but_a_count_of_tokens_is() {
    let lost = |first: u64, second: u64| {
        let look = "SELECT token FROM item WHERE id = 1 -> 9";
        let set = |value| format!("UPDATE item SET token = {value} WHERE id = 1");
        let requests = format!("1 {look} / 2 {look} / 2 {} / 1 {}", set(first), set(second));
        lost_updates(&shop(&requests)).len()
    };
    assert_eq!(lost(3_245_659_845_009_983_746, 884_831_736_760_006_054), 0);
    assert_eq!(lost(8, 8), 1);
}

#[test]
fn a_flag_that_verify_does_not_read_counts_in_a_transaction_with_the_verified_write() {
    let lost = |read: &str, begin: &str, commit: &str| {
        let start = |copy| format!("{copy} {begin} / {copy} SELECT state FROM coupon -> {read}");
        let end = |copy| {
            format!(
                "{copy} UPDATE coupon SET state = 'used' / {copy} INSERT INTO sale VALUES (1)
                {copy} {commit}"
            )
        };
        let log = shop(&[start(1), start(2), end(2), end(1)].join("\n"));
        lost_updates(&with(log, |it| it.host.verify_words = ["sale".to_owned()].into())).len()
    };
    assert_eq!(lost("new", "BEGIN", "COMMIT"), 1);
    assert_eq!(lost("used", "BEGIN", "COMMIT"), 0);
    assert_eq!(lost("new", "SELECT 1", "SELECT 1"), 0);
}

#[test]
fn an_early_read_is_not_blamed_if_the_missed_write_came_after_the_grant() {
    let text = "1 LOCK 7 / 1 READ 200 / 2 READ 200 / wait / 2 LOCK 7 / 1 WRITE 199 / 2 WRITE 199";
    assert_eq!(collision(&shop(text)).mistake, Some(Mistake::LockLost));
}

#[test]
fn a_write_without_a_read_is_lost_if_a_holder_overwrites_it() {
    let blind = "UPDATE item SET stock = stock + 1 WHERE id = 1";
    let text = format!("2 READ 9 / 1 LOCK 7 / 1 READ 9 / 2 {blind} / 1 WRITE 8");
    // The first read belongs to an earlier request of the load.
    let call = Call { copy: 1, at: at(35), ..Call::default() };
    let found = collision(&with(shop(&text), |it| it.traffic.calls = vec![call]));
    assert_eq!(found.summary, "Copy 2 wrote without a lock, so copy 1 overwrote that change.");
    assert_eq!(found.write, blind);
}

/// Each command has the number of its copy, and the time in milliseconds.
fn of_redis(commands: &[(usize, u64, &str)]) -> Log {
    let text = Vec::from_iter(commands.iter().map(|it| it.2)).join(" / ");
    let mut log = with(shop(""), |it| it.traffic = redis(&text));
    let of_sql = shop("1 READ 9 / 2 READ 9").traffic.exchanges;
    for (exchange, &(copy, ms, _)) in log.traffic.exchanges.iter_mut().zip(commands) {
        (exchange.copy, exchange.connection) = (copy - 1, of_sql[copy - 1].connection);
        (exchange.sent, exchange.done) = (at(ms), Some(at(ms)));
    }
    log
}

#[test]
fn the_value_tells_whether_a_read_has_missed_a_write_of_the_same_instant() {
    for (read, lost) in [("GET b -> :1", vec!["b"]), ("GET b -> :2", vec![])] {
        let log = of_redis(&[
            (1, 1, "MGET a b -> :1"),
            (1, 2, "MSET a 0 b 2 -> +OK"),
            (2, 2, read),
            (2, 3, "SET b 7 -> +OK"),
        ]);
        assert_eq!(Vec::from_iter(pairs(&log).iter().map(|it| &*it.first.access.place)), lost);
    }
}

/// Each command has the number of its copy before it.
fn in_turn(text: &str) -> Log {
    let commands = text.lines().flat_map(|it| it.split(" / ")).zip(1..).map(|(line, place)| {
        let (copy, command) = line.trim().split_once(' ').unwrap();
        (copy.parse().unwrap(), 10 * place, command)
    });
    of_redis(&Vec::from_iter(commands))
}

/// Turns the copies into threads of one copy, which serves two requests all the time.
fn in_threads(mut log: Log) -> Log {
    log.traffic.exchanges.iter_mut().for_each(|it| it.copy = 0);
    log.traffic.calls = vec![Call { answer: Some((200, at(5_000))), ..Call::default() }; 2];
    log
}

#[test]
fn a_name_needs_its_rows_in_order_and_no_objection() {
    let is_named = |text: &str, objections: &[Objection]| {
        let log = shop(&text.replace("ASK", "SELECT pg_try_advisory_lock(7) ->"));
        let all = &log.traffic.exchanges;
        let sides = [(&all[0], all.iter().map(event).collect())];
        Collision::named(mistake::FAILED_ACQUIRE, String::new(), &sides, objections, &log).is_some()
    };
    assert!(is_named("1 ASK f / 1 WRITE 8", &[Objection::Lease]));
    assert!(!is_named("1 ASK f / 1 WRITE 8", &[Objection::MixedJobs]));
    assert!(!is_named("1 WRITE 8 / 1 ASK f", &[]));
    assert!(!is_named("1 ASK t / 1 WRITE 8", &[]));
}

#[test]
fn two_threads_collide_on_their_own_connections_and_on_a_shared_one() {
    let late_write = "1 LOCK 7 / 1 READ 9 / 1 UNLOCK 7 / 2 LOCK 7 / 2 READ 9 / 2 UNLOCK 7 / 2 WRITE 8 / 1 WRITE 8";
    let early_read =
        "1 READ 9 / 2 READ 9 / 2 LOCK 7 / 2 WRITE 8 / 2 UNLOCK 7 / 1 LOCK 7 / 1 WRITE 8";
    for (text, mistake) in [
        (RACE, Mistake::NoLock),
        (late_write, Mistake::ReleaseBeforeCommit),
        (early_read, Mistake::ReadBeforeLock),
    ] {
        let mut log = in_threads(shop(text));
        assert_eq!(collision(&log).mistake, Some(mistake), "{text}");
        log.traffic.exchanges.iter_mut().for_each(|it| it.connection = ConnectionId(0));
        assert_eq!(collision(&log).mistake, Some(mistake), "{text}");
    }
}

#[test]
fn threads_that_share_a_hold_get_their_requests_by_connection_and_no_name() {
    let text = format!("1 LOCK 7 / 2 SELECT pg_try_advisory_lock(7) -> f / {RACE} / 1 UNLOCK 7");
    let found = collision(&in_threads(shop(&text)));
    assert_eq!(found.summary, "Two jobs of copy 1 read the same value, and both wrote.");
    assert_eq!((found.mistake, found.sides.len()), (None, 1));
    assert_eq!(found.rows[1].text, "conn 2: SELECT pg_try_advisory_lock(7) → f");
}

#[test]
fn a_release_that_a_refused_thread_may_have_sent_is_no_early_release() {
    let mistake = |refusal: &str| {
        let text = format!(
            "1 LOCK 7 / 1 READ 9 / {refusal}1 UNLOCK 7 / 2 LOCK 7 / 2 READ 9 / 2 WRITE 8 / 2 UNLOCK 7 / 1 WRITE 8"
        );
        collision(&in_threads(shop(&text))).mistake
    };
    assert_eq!(mistake(""), Some(Mistake::ReleaseBeforeCommit));
    assert_eq!(mistake("3 SELECT pg_try_advisory_lock(7) -> f / "), None);
}

#[test]
fn the_values_tell_on_which_read_of_a_worker_a_write_rests() {
    let log = shop("1 READ 9 / 1 WRITE 8 / 1 READ 8 / 2 READ 8 / 2 WRITE 7 / 1 READ 7 / 1 WRITE 7");
    assert_eq!(pairs(&log)[0].second.read.sent, at(30));
}

#[test]
fn a_refusal_of_the_next_job_does_not_hide_a_write_under_way() {
    let mut log = shop(
        "1 LOCK 7 / 1 READ 9 / 1 WRITE 8 / 1 UNLOCK 7 / 2 LOCK 7 / 2 READ 9
        1 SELECT pg_try_advisory_lock(7) -> f / 2 WRITE 8",
    );
    log.traffic.exchanges[2].done = Some(at(600));
    assert_eq!(collision(&log).fix, Some(mistake::WRITE_UNDER_WAY.fix));
}

#[test]
fn a_brokers_bindings_and_idempotency_keys_are_no_locks() {
    let race =
        "1 GET stock -> :9 / 2 GET stock -> :9 / 1 SET stock 8 -> +OK / 2 SET stock 8 -> +OK";
    let bindings = format!(
        "1 SADD a x -> :1 / 2 SADD b y -> :1 / {race} / 1 SREM a x -> :1 / 2 SREM b y -> :1"
    );
    assert_eq!(collision(&in_turn(&bindings)).mistake, Some(Mistake::NoLock));
    let keys = format!("1 SET id:1 x NX EX 9 -> +OK / 2 SET id:2 x NX EX 9 -> +OK / {race}");
    assert_eq!(collision(&in_turn(&keys)).mistake, None);
}

#[test]
fn a_holder_is_not_blamed_for_the_errors_of_a_server() {
    let stuck = |answer: &str| {
        let log = in_turn(&format!(
            "1 SET a x NX EX 9 -> +OK / 1 SET b 1 -> +OK / 2 SET a y NX EX 9 -> {answer}"
        ));
        (Collision::of_stuck_lock(at(99), &settings(), &log).unwrap().mistake, last_refusals(&log))
    };
    assert_eq!(stuck("$-1").0, Some(Mistake::SkippedRelease));
    let refusal = "copy 2 at 0.030s, by db: SET a y NX EX 9 → READONLY";
    assert_eq!(stuck("-READONLY"), (None, vec![refusal.to_owned()]));
}

fn fencing_of_two_jobs(mut log: Log) -> Fencing {
    let all = &log.traffic.exchanges;
    let job = |copy| {
        let exchanges = Vec::from_iter((0..all.len()).filter(|it| all[*it].copy == copy));
        Job { copy, last: all[*exchanges.last().unwrap()].sent, exchanges, ..Job::default() }
    };
    log.rounds.jobs.all = vec![job(0), job(1)];
    Fencing::of(&Played { job: Some(0), ..Played::default() }, &settings(), &log)
}

#[test]
fn a_pass_counts_a_refused_write_only_after_a_rival_in_the_middle_of_the_job() {
    let fencing = |text: &str| {
        let log = shop(&text.replace("STALE", "UPDATE item SET stock = 8 WHERE token = 1 -> none"));
        fencing_of_two_jobs(log)
    };
    let all = [
        "1 LOCK 7 / 1 READ 9 / 2 LOCK 7 / 2 WRITE 8 / 1 STALE",
        "1 LOCK 7 / 1 READ 9 / 2 LOCK 7 / 2 WRITE 8 / 1 WRITE 7",
        "1 READ 9 / 2 LOCK 7 / 2 WRITE 8 / 1 LOCK 7 / 1 STALE",
    ]
    .map(fencing);
    let counts = all.each_ref().map(|it| (it.overlapped, it.refused, it.example.is_some()));
    assert_eq!(counts, [(1, 1, true), (1, 0, false), (0, 0, false)]);
    let rows = all.into_iter().sum::<Fencing>().example.unwrap().rows;
    assert_eq!(rows[4].text, "UPDATE item SET stock = 8 WHERE token = 1 → 0 rows");
}

#[test]
fn a_load_of_the_stock_that_finds_its_key_is_no_refused_write_and_a_rate_limit_is_no_lock() {
    let fencing = |last: &str| {
        let mut log = commands(&format!(
            "1 SET rate a NX PX 9 / 1 GET stock -> 9 / 2 SET stock 8 / 2 SET stock 7 XX / 1 {last} -> nil"
        ));
        let keys = &mut log.plan.reading.other_keys;
        keys.data.insert(fencepost_protocols::family_of_key("stock"));
        keys.marks.insert(fencepost_protocols::family_of_key("rate"));
        fencing_of_two_jobs(log)
    };
    assert_eq!(fencing("SET stock 40 NX").refused, 0);
    let rows = fencing("SET stock 8 XX").example.unwrap().rows;
    let texts: Vec<_> = rows.iter().map(|row| row.text.as_str()).collect();
    assert_eq!(texts, ["GET stock → 9", "SET stock 8", "SET stock 7 XX", "SET stock 8 XX → nil"]);
}

#[test]
fn a_lock_lacks_an_expiry_only_if_no_script_can_have_set_one() {
    let stuck = |take: &str, refusal: &str| {
        let mut log = in_turn(&format!(
            "1 {take} -> :1 / 1 SET b 1 -> +OK / 1 DEL a -> :1 / 1 {take} -> :1 / 2 {take} -> {refusal}"
        ));
        let paused = Stage::of(settings(), named(&[Named::Pause]))
            .play("0 1 acquired / 0.1 1 GET /stock")
            .log();
        (log.made, log.steps) = (paused.made, paused.steps);
        let last = &mut log.traffic.exchanges[4];
        (last.sent, last.done) = (at(700_000), Some(at(700_000)));
        last.is_idle_script = last.request.is_script();
        Collision::of_stuck_lock(at(700_000), &settings(), &log).unwrap().mistake
    };
    assert_eq!(stuck("SETNX a x", ":0"), Some(Mistake::NoExpiry));
    assert_eq!(stuck("EVALSHA f 1 a 30000", ":29000"), None);
}

#[test]
fn two_writes_with_different_tokens_are_to_the_same_row() {
    let write = "UPDATE item SET stock = 8 WHERE id = 1 AND token =";
    assert_eq!(pairs(&shop(&format!("1 READ 9 / 2 READ 9 / 2 {write} 1 / 1 {write} 2"))).len(), 1);
}

/// Returns the log of commands to Redis, each behind the number of its copy. They are a second apart.
fn of_copies(text: &str) -> Log {
    let (copies, commands): (Vec<_>, Vec<_>) =
        text.split(" / ").map(|it| it.split_once(' ').unwrap()).unzip();
    let mut traffic = redis(&commands.join(" / "));
    for ((exchange, copy), second) in traffic.exchanges.iter_mut().zip(copies).zip(0..) {
        exchange.copy = usize::from(copy == "2");
        exchange.connection = ConnectionId(exchange.copy as _);
        (exchange.sent, exchange.done) = (at(second * 1_000), Some(at(second * 1_000)));
    }
    with(shop("wait"), |it| it.traffic = traffic)
}

#[test]
fn a_holder_that_its_own_key_refuses_has_not_failed_to_acquire() {
    let ask = "1 SET lock a NX PX 900";
    let race = "1 GET n -> +9 / 2 SET lock b NX PX 900 -> +OK / 2 GET n -> +9 / 1 SET n 8 -> +OK / 2 SET n 8 -> +OK";
    for (between, has_failed) in [("", false), ("2 SET lock b NX PX 900 -> +OK / ", true)] {
        let log = of_copies(&format!("{ask} -> +OK / {between}{ask} -> $-1 / {race}"));
        assert_eq!(
            collision(&log).mistake == Some(Mistake::FailedAcquire),
            has_failed,
            "{between}"
        );
    }
}

#[test]
fn a_leader_that_writes_after_a_refused_renewal_is_shown_with_both_requests() {
    let story = |reply: &str| {
        let log = of_copies(&format!(
            "1 SET lock a NX PX 900 -> +OK / 1 PEXPIRE lock 900 -> :1 / 2 SET lock b NX PX 900 -> +OK / \
             2 RPUSH jobs 7 -> :1 / 1 PEXPIRE lock 900 -> {reply} / 1 RPUSH jobs 7 -> :2"
        ));
        Collision::of_failed_renewal(at(0), &settings(), &log)
    };
    let found = story(":0").unwrap();
    let own = Vec::from_iter(found.rows.iter().filter(|it| it.side == 0).map(|it| &*it.text));
    assert_eq!(own, ["SET lock a NX PX 900", "PEXPIRE lock 900 → 0", "RPUSH jobs 7"]);
    assert_eq!((found.fix, story(":1")), (Some(mistake::FAILED_RENEWAL.fix), None));
}

#[test]
fn the_first_write_of_a_job_rests_on_no_read_of_the_job_before() {
    let job = |copy, token: u32| {
        let left = 10 - token;
        format!(
            "{copy} LOCK 7 / {copy} UPDATE item SET token = {token} WHERE id = 1
            {copy} SELECT * FROM item WHERE id = 1 -> {} / {copy} WRITE {left} / {copy} UNLOCK 7\n",
            left + 1
        )
    };
    assert_eq!(pairs(&shop(&[job(1, 1), job(2, 2), job(1, 3)].concat())).len(), 0);
}
