//! Each test changes one thing in a log that passes.

use fencepost_product::protocol::RequestForm;
use fencepost_world::judge::Level;
use fencepost_world::judge::ViolationKind::{self, *};

use fencepost_world::history::Event;
use fencepost_world::judge::testing::{A, TestRun};

use super::{Findings, VERIFY, check, has_nothing_to_judge};
use crate::lease::Expiry;
use crate::log::{End, Leftover, Log, StrayRelease, Verification};
use crate::plan::{Named, Trigger};
use crate::settings::Settings;
use crate::testing::{Stage, at, log, ms, named, names, settings, with};
use crate::time::Time;

const SOUND: &str = "0 1 SET / 0 1 acquired / 0 1 GET /stock / 0.3 1 POST /order / 0.3 1 released
    1 2 SET / 1 2 acquired / 1 2 GET /stock / 1.3 2 POST /order / 1.3 2 released / 9 - wait";
const NO_SHOP: &str = "0 1 SET / 0 1 acquired / 1 1 released / 2 2 acquired / 3 2 released";
const OVERLAP: &str = "0 1 SET / 0 1 acquired / 0.1 1 GET /stock / 2 2 acquired / 2.1 2 GET /stock";
const BOTH_ORDER: &str = "2.2 2 POST /order / 2.3 1 POST /order";

type Change = fn(&mut Log);

fn kinds(findings: &Findings) -> Vec<ViolationKind> {
    findings.verdict.kinds().into_iter().collect()
}

fn found(log: &Log) -> Vec<ViolationKind> {
    kinds(&check(&settings(), log))
}

fn with_faults(faults: &[Named], text: &str) -> Log {
    Stage::of(settings(), named(faults)).play(text).log()
}

#[track_caller]
fn assert_not_judged(settings: &Settings, log: &Log, cause: &str) {
    let findings = check(settings, log);
    let causes = Vec::from_iter(findings.doubts.iter().map(|it| &it.cause));
    assert!(causes.len() == 1 && causes[0].contains(cause), "`{cause}` is not {causes:?}");
    assert_eq!(findings.level(), Level::NotJudged, "{cause}");
}

fn verification(passed: bool) -> Option<Verification> {
    Some(Verification::new(passed, "exit status 1".to_owned(), Vec::new()))
}

#[test]
fn copies_that_take_turns_pass_without_a_doubt_or_a_warning() {
    for text in [SOUND, NO_SHOP] {
        let findings = check(&settings(), &log(text));
        assert_eq!((findings.level(), findings.warnings), (Level::Holds, Vec::new()));
    }
}

#[test]
fn two_holders_fail_unless_they_are_accepted_and_lose_no_data() {
    let accepting = Settings { accept: vec![TwoHolders, StaleWrite], ..settings() };
    let (one, both) = (format!("{OVERLAP} / 3 2 POST /order"), format!("{OVERLAP} / {BOTH_ORDER}"));
    assert_eq!(check(&settings(), &log(&one)).rank(), (true, Level::Overlaps));
    assert_eq!(check(&accepting, &log(&one)).rank(), (false, Level::Overlaps));
    assert_eq!(check(&accepting, &log(&both)).rank(), (true, Level::LosesData));
}

#[test]
fn a_stale_write_counts_with_a_token_and_without_one() {
    for (with_token, without, counts) in
        [(true, false, true), (false, true, true), (false, false, false)]
    {
        let mut log = log(&format!("{OVERLAP} / {BOTH_ORDER}"));
        log.observations.shop.has_token_on_order = with_token;
        log.observations.shop.has_order_without_token = without;
        assert_eq!(found(&log).contains(&StaleWrite), counts, "{with_token} {without}");
    }
}

#[test]
fn without_lines_only_the_data_is_judged() {
    let text = format!("{OVERLAP} / {BOTH_ORDER}");
    assert_eq!(found(&log(&text)), [TwoHolders, Oversell, StaleWrite]);
    assert_eq!(found(&with(log(&text), |it| it.plan.reading.infers_holds = true)), [Oversell]);
}

#[test]
fn a_verify_that_fails_is_lost_data() {
    assert_eq!(found(&with(log(NO_SHOP), |it| it.verification = verification(true))), []);
    let findings =
        check(&settings(), &with(log(NO_SHOP), |it| it.verification = verification(false)));
    assert_eq!((kinds(&findings), findings.level()), (vec![VERIFY], Level::LosesData));
}

#[test]
fn a_run_that_could_not_have_shown_a_failure_is_not_judged() {
    let all: [(&str, Change, &str); 14] = [
        (NO_SHOP, |it| it.lock.is_asked = false, "saw no request for a lock"),
        (NO_SHOP, |it| it.plan.reading.infers_holds = true, "the shop accepted no order"),
        ("0 1 SET / 0 2 SET", |it| it.plan.reading.infers_holds = true, "saw no grant"),
        (
            SOUND,
            |it| {
                it.span.time = Time::Real;
                it.steps.retain(|it| !it.is_to_simulated());
            },
            "No copy asked the servers",
        ),
        ("0 1 SET / 0 1 acquired", |_| {}, "No second copy asked"),
        (
            "0 1 SET / 0 1 acquired / 1 2 fails",
            |_| {},
            "buyer-2 ended with exit status 1. No second",
        ),
        (
            "0 1 SET / 0 1 acquired / 0 2 SET",
            |it| "XADD".clone_into(&mut it.observations.unsupported.get_or_insert_default().name),
            "lacks XADD",
        ),
        (SOUND, |it| it.copies.iter_mut().for_each(|it| it.failed = true), "Every copy ended"),
        (SOUND, |it| it.observations.escaped = Some(1), "buyer-2 acted during its pause"),
        (SOUND, |it| it.observations.lines.released_alone = Some(0), "buyer-1 printed"),
        (SOUND, |it| it.lock.keys = names("a b"), "different keys, such as `a` and `b`"),
        (SOUND, |it| it.span.end = End::Full, "The history was full"),
        (SOUND, |it| it.span.end = End::Interrupted, "broken off"),
        (SOUND, |it| (it.plan, it.unmade) = (named(&[Named::Crash]), vec![0]), "came for: crash"),
    ];
    for (text, change, cause) in all {
        assert_not_judged(&settings(), &with(log(text), change), cause);
    }
}

#[test]
fn copies_whose_grants_are_unseen_are_not_blamed_for_not_asking() {
    let mut log = with(log("0 1 SET / 0 2 SET"), |it| it.plan.reading.infers_holds = true);
    // The real recorder counts no rival before the first grant.
    log.observations.contention.rivals.clear();
    let causes = Vec::from_iter(check(&settings(), &log).doubts.into_iter().map(|it| it.cause));
    assert_eq!(causes, ["fencepost saw no grant, so it could not aim a fault."]);
}

#[test]
fn a_doubt_does_not_hide_a_failure() {
    let log = with(log(OVERLAP), |it| it.span.end = End::Full);
    assert_eq!(check(&settings(), &log).level(), Level::Overlaps);
}

#[test]
fn a_command_whose_copies_have_all_failed_is_not_judged() {
    let two_commands = Settings { copies_of_each: 1, ..settings() };
    let log = log(&format!("{SOUND} / 9 2 fails"));
    assert_not_judged(&two_commands, &log, "buyer-2 and each other copy of its command");
    assert_eq!(check(&settings(), &log).warnings, ["buyer-2 ended with exit status 1."]);
}

#[test]
fn accepted_overlaps_need_something_that_judges_the_data() {
    let accepting = Settings { accept: vec![TwoHolders], ..settings() };
    assert_not_judged(&accepting, &log(NO_SHOP), "the shop was never used");
    assert_eq!(check(&accepting, &log(SOUND)).doubts, []);
    let verified = Settings { has_verify: true, ..accepting };
    let held_for = |millis| {
        let log = with_faults(&[Named::DropConnection], &format!("{NO_SHOP} / 9 - wait"));
        with(log, |it| it.made[0].usual_hold = Some(ms(millis)))
    };
    assert_not_judged(&verified, &held_for(49), "less than 50ms");
    assert_eq!(check(&verified, &held_for(50)).doubts, []);
}

#[test]
fn a_read_before_the_line_acquired_is_not_judged_if_the_faults_can_have_missed_it() {
    let faulty = || with_faults(&[Named::DropConnection], SOUND);
    assert_not_judged(
        &settings(),
        &with(faulty(), |it| it.lock.early_reader = Some(0)),
        "read the stock",
    );
    let mut granted = with(faulty(), |it| it.lock.granted_reader = Some(0));
    granted.observations.shop.has_read_without_token = true;
    assert_eq!(check(&settings(), &granted).doubts, []);
    granted.observations.shop.has_token_on_order = true;
    assert_not_judged(&settings(), &granted, "read the stock");
}

#[test]
fn a_copy_that_computes_for_half_a_lease_is_not_judged() {
    let lease = |millis| Expiry::After(ms(millis));
    // The holds take 0.3 s.
    for (expiry, least) in
        [(lease(4_000), 2_000), (lease(550), 250), (lease(400), 200), (Expiry::Unknown, 1_000)]
    {
        let computing = |millis| {
            with(log(SOUND), |it| {
                (it.lock.last.expiry, it.observations.computed) = (expiry, ms(millis))
            })
        };
        assert_not_judged(&settings(), &computing(least), "computing takes no virtual time");
        assert_eq!(check(&settings(), &computing(least - 1)).doubts, []);
    }
}

#[test]
fn a_named_fault_that_could_do_no_harm_is_inconclusive() {
    use Named::{Clock, Crash, Delay, Pause};
    let rival = "0.2 2 SET / 2 2 acquired";
    let all: [(Named, &str, Change, &str); 11] = [
        (Pause, &format!("{rival} / 2 2 POST /order / 3 - wait"), |_| {}, ""),
        (
            Pause,
            &format!("{rival} / 2 2 POST /order / 2.9 - wait"),
            |_| {},
            "the run ended before it could do harm",
        ),
        (
            Crash,
            &format!("{rival} / 9 - wait"),
            |it| it.run.faults[0].fired = false,
            "it had no effect",
        ),
        (Crash, "9 - wait", |_| {}, "no copy got the lock afterwards"),
        (Pause, "80 - wait", |_| {}, "no other copy waited for the lock"),
        (Pause, "0.2 2 SET / 20 - wait", |_| {}, "no copy got the lock afterwards"),
        (
            Pause,
            "0.2 2 SET / 1 - wait",
            |it| it.span.end = End::AllEnded,
            "it ended before another copy could get the lock",
        ),
        (
            Pause,
            &format!("{rival} / 9 - wait"),
            |_| {},
            "the next holder did not use the shop in time",
        ),
        (
            Clock,
            "1 1 released / 9 - wait",
            |_| {},
            "no other copy asked for the lock while the holder worked",
        ),
        // The holder is right to keep these two locks.
        (Pause, "0.1 - lease never / 0.2 2 SET / 9 - wait", |_| {}, ""),
        (Delay, "0.2 2 SET / 9 - wait", |_| {}, ""),
    ];
    for (fault, events, change, reason) in all {
        let log = with_faults(&[fault], &format!("0 1 acquired / 0.1 1 GET /stock / {events}"));
        let weak = check(&settings(), &with(log, change)).inconclusive;
        assert_eq!(
            String::from_iter(weak.iter().map(|it| it.reason)),
            reason,
            "{fault:?}: {events}"
        );
    }
}

#[test]
fn a_lock_is_stuck_after_its_lease_and_ten_seconds_and_in_a_search_after_a_minute() {
    let text = |end: &str| format!("0 1 acquired / 0 1 released / 0 2 SET / {end} - wait");
    assert_eq!(found(&with_faults(&[], &text("11.9"))), []);
    assert_eq!(found(&with_faults(&[], &text("12.1"))), [StuckLock]);
    assert_eq!(found(&log(&text("59.9"))), []);
    assert_eq!(found(&log(&text("60.1"))), [StuckLock]);
}

#[test]
fn a_copy_that_rests_for_long_gets_more_time_and_a_search_has_no_longest_wait() {
    let patience = check(&settings(), &log("0 1 SET / 20 1 SET / 99 - wait")).patience;
    assert_eq!((patience.stuck_after, patience.max_wait), (ms(100_000), None));
}

#[test]
fn a_wait_is_too_long_unless_a_leader_works_or_a_script_hides_the_lease() {
    let waiting =
        |work: &str| with_faults(&[], &format!("0 1 acquired / 0 2 SET / {work} / 31 - wait"));
    assert_eq!(found(&waiting("14 1 POST /order")), [LongWait]);
    assert_eq!(found(&waiting("16 1 POST /order")), []);
    assert_eq!(found(&waiting("0.9 1 DEL / 16 1 POST /order")), [LongWait]);
    let unseen = waiting("1 - lease unknown");
    assert_eq!(found(&unseen), [LongWait]);
    assert_eq!(found(&with(unseen, |it| it.lock.form = Some(RequestForm::Script(1)))), []);
}

#[test]
fn each_rival_adds_its_usual_hold_to_the_longest_wait_and_a_long_one_five_times() {
    let settings = with(settings(), |it| it.copies = names("buyer-1 buyer-2 buyer-3"));
    for (hold, most) in [(9, 48_000), (20, 230_000)] {
        let text = format!("0 1 acquired / {hold} 1 released / 299 - wait");
        let log = Stage::of(settings.clone(), named(&[])).play(&text).log();
        assert_eq!(check(&settings, &log).patience.max_wait, Some(ms(most)));
    }
}

#[test]
fn each_fault_adds_its_length_and_at_least_a_lease_to_the_longest_wait() {
    let text = "0 1 acquired / 0.1 1 GET /stock / 0.2 2 SET / 50 - wait";
    let most = |fault| check(&settings(), &with_faults(&[fault], text)).patience.max_wait;
    assert_eq!([Named::Crash, Named::Pause].map(most), [Some(ms(32_000)), Some(ms(45_000))]);
}

#[test]
fn a_lock_that_stays_after_released_is_stuck_if_no_release_was_sent_and_a_rival_waited() {
    for (until, has_asked, was_wanted, is_stuck, warnings) in [
        (2_000, false, true, true, 1),
        (2_000, true, true, false, 1),
        (2_000, false, false, false, 1),
        (1_300, false, true, false, 0),
    ] {
        let (granted, since, until) = (at(0), at(300), Some(at(until)));
        let left = Leftover { copy: 0, granted, since, until, has_asked, was_wanted };
        let findings = check(&settings(), &with(log(SOUND), |it| it.lock.leftovers.push(left)));
        assert_eq!((kinds(&findings) == [StuckLock], findings.misuses.len()), (is_stuck, warnings));
    }
}

#[test]
fn a_lock_that_a_fault_has_kept_from_its_release_is_no_misuse() {
    for (fault, warnings) in [(Named::Crash, 0), (Named::DropConnection, 0), (Named::LateWrite, 1)]
    {
        let (granted, since, until) = (at(0), at(300), Some(at(2_000)));
        let left = Leftover { copy: 0, granted, since, until, has_asked: true, was_wanted: true };
        let log = with(with_faults(&[fault], SOUND), |it| it.lock.leftovers.push(left));
        assert_eq!(check(&settings(), &log).misuses.len(), warnings, "{fault:?}");
    }
}

#[test]
fn a_lock_that_a_step_of_the_clock_has_prolonged_is_not_stuck() {
    let (granted, since, until) = (at(0), at(300), Some(at(2_000)));
    let left = Leftover { copy: 0, granted, since, until, has_asked: false, was_wanted: true };
    let log = with(with_faults(&[Named::Clock], SOUND), |it| it.lock.leftovers.push(left));
    assert_eq!(check(&settings(), &log).misuses, [""; 0]);
}

#[test]
fn a_grant_whose_connection_the_copy_has_closed_is_no_forgotten_lock() {
    for (closes, misuses) in [(true, 0), (false, 1)] {
        let mut run = TestRun::new();
        let grant = run.at_ms(10).send_grant(A);
        let connection = run.history.message(grant).connection;
        run.deliver(grant);
        if closes {
            run.event(A, Event::Closed(connection));
        }
        run.end_ms(3_000);
        let (granted, since, until) = (at(10), at(300), Some(at(2_000)));
        let left = Leftover { copy: 0, granted, since, until, has_asked: false, was_wanted: true };
        let log = with(with_faults(&[Named::LateWrite], SOUND), |it| {
            it.copies[0].name = run.history.name(A).to_owned();
            it.run.history = run.history;
            it.plan.reading.infers_holds = true;
            it.lock.leftovers.push(left);
        });
        assert_eq!(super::progress::forgotten_locks(&log).count(), misuses);
    }
}

#[test]
fn each_blind_spot_and_misuse_has_one_warning() {
    let verified = Settings { has_verify: true, ..settings() };
    let all: [(&Settings, &str, Change, &str); 8] = [
        (
            &settings(),
            SOUND,
            |it| it.observations.shop.wrote_outside = Some((0, at(5))),
            "outside of a hold",
        ),
        (
            &settings(),
            SOUND,
            |it| it.observations.shop.has_token_on_order = true,
            "the reads have none",
        ),
        (&settings(), SOUND, |it| it.plan.reading.infers_holds = true, "more than one lock"),
        (
            &settings(),
            SOUND,
            |it| (it.plan.reading.infers_holds, it.observations.lines.has_any) = (true, false),
            "pytest needs `-s`",
        ),
        (&settings(), SOUND, |it| it.host.shares_data = true, "Without `--setup`"),
        (&verified, NO_SHOP, |_| {}, "five points of a hold"),
        (
            &verified,
            SOUND,
            |it| (it.verification, it.host.untouched) = (verification(false), verification(false)),
            "same way on untouched data",
        ),
        (
            &verified,
            SOUND,
            |it| {
                (it.verification, it.host.untouched) = (verification(false), verification(false));
                it.verification.iter_mut().for_each(|it| it.output.push("2 sold".to_owned()));
            },
            "Let it pass there",
        ),
    ];
    for (settings, text, change, part) in all {
        let warnings = check(settings, &with(log(text), change)).warnings;
        assert!(warnings.len() == 1 && warnings[0].contains(part), "`{part}` is not {warnings:?}");
    }
}

#[test]
fn a_run_without_a_grant_has_nothing_to_judge_unless_holds_are_inferred() {
    assert!(has_nothing_to_judge(&log("0 1 SET")));
    assert!(!has_nothing_to_judge(&log("0 1 acquired")));
    assert!(!has_nothing_to_judge(&with(log("0 1 SET"), |it| it.plan.reading.infers_holds = true)));
}

#[test]
fn after_a_fault_on_the_servers_a_stuck_lock_needs_up_to_30_seconds_more() {
    let slow = with(settings(), |it| it.servers.recover_after = ms(90_000));
    let stuck_after = |fault| check(&slow, &with_faults(&[fault], SOUND)).patience.stuck_after;
    assert_eq!([Named::Crash, Named::Restart].map(stuck_after), [ms(12_000), ms(42_000)]);
}

#[test]
fn a_stray_release_is_a_stuck_lock_unless_a_fault_came_before_it() {
    let stray = |log| {
        found(&with(log, |it: &mut Log| {
            let stray = StrayRelease { copy: 0, at: at(300), name: String::new() };
            it.observations.statements.stray_release = Some(stray)
        }))
    };
    assert_eq!(stray(log(SOUND)), [StuckLock]);
    assert_eq!(stray(with_faults(&[Named::DropConnection], SOUND)), []);
}

#[test]
fn a_failover_is_inconclusive_unless_a_copy_works_with_the_new_master() {
    let sentinel = with(settings(), |it| it.servers.failover_targets = names("sentinel"));
    for (master, expected) in
        [("redis", "no copy worked with a lock from the new master"), ("replica", "")]
    {
        let text = SOUND.replace("1 2 SET", &format!("1 - master {master}"));
        let log = Stage::of(sentinel.clone(), named(&[Named::Failover]))
            .play(&text)
            .play("99 - wait")
            .log();
        assert_eq!(
            String::from_iter(check(&sentinel, &log).inconclusive.iter().map(|it| it.reason)),
            expected
        );
    }
}

#[test]
fn a_fault_at_a_look_at_the_lock_needs_no_long_hold_and_no_warning_about_the_clock() {
    let verified = Settings { accept: vec![TwoHolders], has_verify: true, ..settings() };
    for (trigger, expected) in [(Trigger::Time, 1), (Trigger::Look, 0)] {
        let mut log = with_faults(&[Named::DropConnection], &format!("{NO_SHOP} / 9 - wait"));
        (log.made[0].usual_hold, log.made[0].attempt.trigger) = (Some(ms(1)), Some(trigger));
        let findings = check(&verified, &log);
        assert_eq!((findings.doubts.len(), findings.warnings.len()), (expected, expected));
    }
}

#[test]
fn the_verdict_lists_what_a_run_could_not_show() {
    let unjudged = |log: Log| {
        Vec::from_iter(check(&settings(), &log).verdict.unjudged.iter().map(|it| it.kind))
    };
    assert_eq!(unjudged(log(NO_SHOP)), [StuckLock, Oversell]);
    let mut jobs = log(SOUND);
    (jobs.plan.reading.infers_holds, jobs.plan.reading.infers_jobs) = (true, true);
    assert_eq!(unjudged(jobs), [StuckLock, LongWait, TwoHolders, StaleWrite]);
}

#[test]
fn a_misspelt_line_is_no_sign_of_several_locks() {
    let mut log = log("0 1 SET");
    log.observations.lines.misspelt.push("fencepost: aquired".to_owned());
    assert_eq!(
        super::safety::why_no_holds(&log).in_words(),
        "no copy printed `fencepost: acquired`"
    );
}

#[test]
fn a_verify_that_fails_counts_after_the_beginning_of_each_fault() {
    for (began, expected) in [(0, 1_300), (1_300, 9_000)] {
        let mut log = with_faults(&[Named::DropConnection], SOUND);
        (log.verification, log.made[0].began) = (verification(false), at(began));
        assert_eq!(check(&settings(), &log).verdict.first(VERIFY).unwrap().at, at(expected));
    }
}

#[test]
fn a_holder_that_never_finishes_is_stuck_without_any_fault() {
    let turns =
        "0 1 acquired / 1 1 released / 1 2 acquired / 2 2 released / 2 1 acquired / 2 2 SET";
    for (later, ends, expected) in [
        ("999 - wait", "607.1 Calm", &[StuckLock][..]),
        ("400 1 POST /order / 999 - wait", "607.1 Calm", &[]),
        ("90 1 released / 90 2 acquired / 91 2 released / 999 - wait", "91 Calm", &[]),
    ] {
        let (stage, text) = (
            || Stage::of(settings(), crate::testing::plan(crate::plan::Faults::None)),
            format!("{turns} / {later}"),
        );
        assert_eq!(stage().ending(&text).unwrap(), ends);
        assert_eq!(found(&stage().play(&text).log()), expected, "{later}");
    }
}

#[test]
fn without_lines_two_holders_count_if_only_the_victim_of_a_fault_has_stopped_its_renewals() {
    let found = |kept_until: &str, [loser, rival]: [u8; 2]| {
        let text = format!(
            "0 1 acquired / 0.1 1 GET /stock / 1 1 released / 1 2 acquired / {kept_until} 2 released
            5 {loser} acquired / 7 {rival} acquired / 8 {loser} released / 8 {rival} released"
        );
        found(&with(with_faults(&[Named::DropConnection], &text), |it| {
            it.plan.reading.infers_holds = true
        }))
    };
    assert_eq!(
        [found("4", [1, 2]), found("2", [1, 2]), found("4", [2, 1])],
        [&[TwoHolders][..], &[], &[]]
    );
}
