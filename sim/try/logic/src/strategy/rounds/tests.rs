use std::sync::Arc;

use fencepost_product::{Need, Row, Target};
use fencepost_search::Phase;
use fencepost_search::table::{
    CUT, CUT_OFF, EVERYDAY, HOLDER_KILLED, KILLED, MINORITY_CUT_OFF, PAUSE,
};

use super::outages::time_to_rival;
use super::{Wanted, measure};
use crate::checkers::{Probed, probed};
use crate::log::{Log, Played};
use crate::plan::{Named, Order, Prelude, Role, Round, Rounds, Workload};
use crate::settings::Servers;
use crate::testing::{at, ms, names, redis, row, settings, shop, with};

const TAKE: &str = "UPDATE lease SET owner = 'me' WHERE item = # AND owner = ''";
const WORK: &str =
    "SELECT stock FROM item WHERE id = # -> 9 / UPDATE item SET stock = 8 WHERE id = #";
const FREE: &str = "UPDATE lease SET owner = '' WHERE item = #";

/// Writes out jobs such as `1 sells 7`, `2 takes 7` and `2 misses 7`.
fn log(jobs: &str) -> Log {
    let lines = jobs.split(", ").map(|job| {
        let [copy, verb, item] = Vec::from_iter(job.split(' '))[..] else { return job.to_owned() };
        let text = match verb {
            "sells" => format!("{TAKE} / {WORK} / {FREE}"),
            "takes" => TAKE.to_owned(),
            _ => format!("{TAKE} -> none"),
        };
        format!("{copy} {}", text.replace('#', item).replace(" / ", &format!(" / {copy} ")))
    });
    with(shop(&Vec::from_iter(lines).join("\n")), |it| {
        it.host.verify_words = ["item".to_owned()].into()
    })
}

fn workload() -> Workload {
    measure::workload(
        &settings(),
        &log(&["1 sells 7, 2 sells 7, 1 sells 8, 2 sells 8"; 3].join(", ")),
    )
}

#[test]
fn jobs_that_differ_only_in_their_item_are_one_kind() {
    let [kind] = &workload().kinds[..] else { panic!("not one kind") };
    assert_eq!(
        Vec::from_iter(kind.steps.iter().map(|it| it.role)),
        [Role::Take, Role::Read, Role::Write, Role::Release]
    );
    assert_eq!(Vec::from_iter(kind.done.values().map(Vec::len)), [6, 6]);
}

#[test]
fn a_debit_and_a_credit_are_work_and_no_lock() {
    let text = "1 UPDATE item SET n = n - 1 WHERE id = 1 / 1 UPDATE item SET n = n + 1 WHERE id = 2 / 1 INSERT INTO log VALUES (1)";
    let log = with(shop(text), |it| it.host.verify_words = ["item".to_owned()].into());
    let roles = log.traffic.exchanges.iter().map(|it| log.roles().of(&it.request));
    assert_eq!(Vec::from_iter(roles), [Role::Write, Role::Write, Role::SideWrite]);
}

#[test]
fn the_pause_before_the_write_comes_first_and_the_crashes_last() {
    let wanted =
        Wanted { rows: vec![(HOLDER_KILLED, None), (PAUSE, Some(EVERYDAY))], ..Wanted::default() };
    let all = wanted.rounds(&workload(), &settings().servers);
    let names = Vec::from_iter(all.iter().map(|it| format!("{} {}", it.row.name, it.step.request)));
    assert_eq!(names[0], "pause UPDATE item");
    assert_eq!(
        names[names.len() - 2..],
        ["holder-killed UPDATE lease", "holder-killed UPDATE item"]
    );
}

/// The first job gets a crash, and the probe ends after so many seconds.
fn crash(later: &str, seconds: u64) -> (Played, Log, Rounds) {
    let (workload, mut log) = (Arc::new(workload()), log(&format!("1 takes 7, {later}")));
    let first = with(log.traffic.clone(), |it| it.exchanges.truncate(1));
    log.rounds.jobs.follow(&first, &workload, at(15));
    log.rounds.jobs.end(0);
    log.rounds.jobs.follow(&log.traffic, &workload, at(9_000));
    let played = Played {
        job: Some(0),
        item: log.rounds.jobs.all[0].item.clone(),
        began: at(10),
        healed: Some(at(10)),
        ended: at(1_000 * seconds),
        probed: vec![0, 1],
        needs_each: true,
        ..Played::default()
    };
    log.rounds.played.push(played.clone());
    let round =
        Round::new(HOLDER_KILLED, EVERYDAY, Phase::Coming, 0, &workload.kinds[0].steps[0].id);
    (played, log, Rounds { list: vec![round], workload, ..Rounds::default() })
}

/// Returns the result of the probe, and whether a rival has come.
fn after_crash(later: &str, seconds: u64) -> (Probed, bool) {
    let (played, log, rounds) = crash(later, seconds);
    let has_met = played.has_met(&rounds.list[0], &log.rounds.jobs, &rounds.workload);
    (probed(&settings(), &log, &rounds, &played), has_met)
}

#[test]
fn only_work_on_the_same_item_by_both_copies_passes_the_probe() {
    assert_eq!(after_crash("2 misses 7, 2 sells 7, 1 sells 7", 9).0, Probed::Recovered);
    for (later, who) in [
        ("2 misses 7, 2 sells 8, 1 sells 8", "no job did"),
        ("1 sells 7, 2 misses 7", "no job of copy 2 did"),
    ] {
        assert!(
            matches!(after_crash(later, 601).0, Probed::Stuck(_, why) if why.starts_with(who)),
            "{later}"
        );
        assert_eq!(after_crash(later, 599).0, Probed::Unknown, "a lease may still end");
    }
}

#[test]
fn a_round_counts_only_if_another_copy_has_come_for_its_item() {
    assert_eq!(
        ["2 misses 7", "2 sells 8", "1 sells 7"].map(|it| after_crash(it, 9).1),
        [true, false, false]
    );
}

#[test]
fn a_pause_at_the_last_item_counts_if_the_job_timed_out_after_its_write() {
    for has_written in [true, false] {
        let (played, mut log, rounds) = crash("2 misses 7", 9);
        let played = Played { healed: Some(at(1_000)), ..played };
        let round = Round { row: PAUSE, is_last_piece: true, ..rounds.list[0].clone() };
        log.rounds.jobs.all[0].writes.extend(has_written.then_some(1));
        assert_eq!(played.has_met(&round, &log.rounds.jobs, &rounds.workload), has_written);
    }
}

#[test]
fn an_item_whose_work_may_have_run_out_is_not_sold_out_if_a_job_sells_it() {
    for (later, ran_out, may_be_sold_out) in [
        ("2 misses 7", Some(at(5)), true),
        ("2 sells 8", Some(at(5)), true),
        ("2 sells 7", Some(at(5)), false),
        ("2 misses 7", None, false),
    ] {
        let (played, log, rounds) = crash(later, 9);
        let played = Played { ran_out, ..played };
        let result = played.may_have_been_sold_out(&rounds.list[0], &log.rounds.jobs);
        assert_eq!(result, may_be_sold_out, "{later}, {ran_out:?}");
    }
}

#[test]
fn a_key_that_is_loaded_after_a_miss_is_a_cache_and_no_lock() {
    for (between, is_lock) in [("", true), ("GET price -> :7 / ", false)] {
        let job = format!(
            "GET key -> $-1 / {between}SETEX key 9 x -> +OK / DECR stock -> :5 / DEL key -> :1"
        );
        let mut log = with(shop(""), |it| it.traffic = redis(&[&job[..]; 2].join(" / ")));
        log.traffic.exchanges.iter_mut().zip(0..).for_each(|(it, ms)| it.sent = at(ms));
        log.host.verify_keys = ["stock".to_owned()].into();
        assert_eq!(log.roles().by_action.values().any(|it| *it == Role::Take), is_lock, "{job}");
    }
}

#[test]
fn a_script_has_one_role_by_its_text_and_by_its_hash() {
    // This is the SHA-1 of `abc`.
    let take = "EVALSHA a9993e364706816aba3e25717850c26c9cd0d89d 1 lock";
    let job = format!("{take} -> :1 / DECR stock -> :5 / DEL lock -> :1");
    let mut log = with(shop(""), |it| it.traffic = redis(&[&job[..]; 2].join(" / ")));
    log.host.verify_keys = ["stock".to_owned()].into();
    let role = |text| log.roles().of(&redis(text).exchanges[0].request);
    assert_eq!(role("EVAL abc 1 lock -> :1"), Role::Take);
    assert_eq!(role("EVAL other 1 lock -> :1"), Role::Renewal);
}

#[test]
fn only_a_server_with_locks_and_without_data_stays_down() {
    let mut workload = workload();
    workload.kinds[0].steps[0].server = "locks".to_owned();
    let stopped = |target, servers| workload.server_to_stop(target, &names(servers)).cloned();
    assert_eq!(stopped(Target::Master, "db locks"), None);
    assert_eq!(stopped(Target::Follower, "db unused locks").unwrap(), "locks");
    assert_eq!(stopped(Target::Master, "unused locks").unwrap(), "locks");
}

#[test]
fn a_release_may_clear_more_columns_than_its_take_has_set() {
    let log = log("1 takes 7, 1 UPDATE item SET stock = 8, 1 UPDATE lease SET owner = '',ends = 0");
    let roles = log.traffic.exchanges.iter().map(|it| log.roles().of(&it.request));
    assert_eq!(Vec::from_iter(roles), [Role::Take, Role::Write, Role::Release]);
}

fn three_servers(need: Need) -> Servers {
    with(settings().servers, |it| (it.facts.has, it.facts.servers) = (vec![need], names("a b c")))
}

fn rounds_of(row: Row, need: Need) -> Vec<Round> {
    Wanted { rows: vec![(row, None)], ..Wanted::default() }
        .rounds(&workload(), &three_servers(need))
}

#[test]
fn an_outage_first_meets_a_write_while_the_servers_disagree() {
    for (row, need, prelude) in [
        (KILLED, Need::Lease, Prelude::None),
        (KILLED, Need::IndependentServers, Prelude::MinorityDown),
        (MINORITY_CUT_OFF, Need::IndependentServers, Prelude::TwoSides),
        (CUT_OFF, Need::Replicas, Prelude::TwoMasters),
        (CUT_OFF, Need::Quorum, Prelude::None),
        (row("planned-failover"), Need::Replicas, Prelude::TwoMasters),
    ] {
        let all = rounds_of(row, need);
        assert_eq!((all[0].prelude, &*all[0].step.request), (prelude, "UPDATE item"), "{row:?}");
        let steps = &workload().kinds[0].steps;
        for step in [&steps[0], &steps[3]] {
            assert!(all.iter().any(|it| it.step == step.id), "{row:?}");
        }
        let saved: Round = serde_json::from_str(&serde_json::to_string(&all[0]).unwrap()).unwrap();
        assert_eq!((saved.prelude, saved.row.in_words), (prelude, row.in_words));
    }
}

#[test]
fn a_restart_of_all_independent_servers_meets_the_work_as_that_of_one_server_does() {
    let meetings = |row, need| {
        let all = rounds_of(row, need).into_iter();
        Vec::from_iter(all.map(|it| (it.step, it.size, it.order, it.rival_step, it.prelude)))
    };
    let of_all = Row { target: Target::AllServers, ..KILLED };
    assert_eq!(meetings(of_all, Need::IndependentServers), meetings(KILLED, Need::Lease));
}

#[test]
fn each_of_several_endpoints_gets_a_pause_before_its_write() {
    let workload = with(workload(), |it| it.kinds[0].endpoints = names("buy bundle"));
    let wanted = Wanted { rows: vec![(PAUSE, Some(EVERYDAY))], ..Wanted::default() };
    let all = wanted.rounds(&workload, &settings().servers);
    let of_endpoints =
        all.iter().filter_map(|it| Some((it.endpoint?, &*it.step.request, it.is_alone)));
    assert_eq!(
        Vec::from_iter(of_endpoints),
        [(0, "UPDATE item", false), (1, "UPDATE item", false)]
    );
}

#[test]
fn a_copy_comes_back_from_a_cut_early_and_late() {
    for all in [CUT, CUT_OFF].map(|it| rounds_of(it, Need::Quorum)) {
        for order in [Order::RivalReads, Order::RivalGoesOn] {
            assert!(all.iter().any(|it| it.order == order));
        }
    }
}

#[test]
fn a_named_fault_stands_for_the_cases_of_its_servers() {
    for (named, need, cases) in [
        (Named::DropConnection, Need::Lease, "connection-reset"),
        (Named::Restart, Need::Lease, "server-killed"),
        (Named::Partition, Need::Successor, "master-cut-off"),
        (Named::Partition, Need::IndependentServers, "minority-cut-off"),
        (Named::MasterDies, Need::IndependentServers, "server-down"),
        (Named::MasterDies, Need::Replicas, "master-dies master-dies-replica-behind"),
        (Named::Clock, Need::Lease, ""),
    ] {
        assert_eq!(named.cases(&three_servers(need).facts).join(" "), cases);
    }
}

/// The server restarts just after the first job has got item 7.
fn restart(jobs: &str) -> (Played, Log, Rounds) {
    let (workload, mut log) = (Arc::new(workload()), log(jobs));
    log.rounds.jobs.follow(&log.traffic, &workload, at(9_000));
    let item = log.rounds.jobs.all[0].item.clone();
    let played = Played { job: Some(0), item, began: at(10), size: ms(5), ..Played::default() };
    (played, log, Rounds { list: rounds_of(KILLED, Need::Lease), workload, ..Rounds::default() })
}

#[test]
fn an_outage_needs_a_rival_on_its_own_item() {
    for (jobs, has_rival) in [("1 takes 7, 2 misses 7", true), ("1 takes 7, 2 sells 8", false)] {
        let (played, log, _) = restart(jobs);
        assert_eq!(played.has_answered_rival(None, &log.rounds.jobs, &log.traffic), has_rival);
    }
}

#[test]
fn only_a_lock_that_was_lost_gives_a_length_of_work() {
    for (jobs, time) in [
        ("1 takes 7, wait, 1 UPDATE item SET stock = 8 WHERE id = 7, wait, 2 sells 7", Some(4_030)),
        // That job has written nothing since the loss.
        ("1 takes 7, wait, 2 sells 7", None),
        ("1 sells 7, wait, 2 sells 7", None),
        ("1 takes 7, 2 sells 7, 1 UPDATE item SET stock = 8 WHERE id = 7", Some(0)),
    ] {
        let (played, log, rounds) = restart(jobs);
        assert_eq!(time_to_rival(&played, &log, &rounds), time.map(ms), "{jobs}");
    }
}

#[test]
fn the_run_without_faults_shows_the_next_item_of_a_worker() {
    let workload = Workload { item_orders: vec![names("a b c a d")], ..Workload::default() };
    let after = |latest| workload.item_after(0, &Vec::from_iter(&names(latest))).cloned();
    assert_eq!([after("a c"), after("a b")], [Some("d".to_owned()), None]);
}
