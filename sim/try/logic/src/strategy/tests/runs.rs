//! Which runs a list of attempts gets, and which results count. A rule gives the log of each plan.

use std::sync::Arc;

use fencepost_product::{Act, Row, Target};
use fencepost_search::Limits;
use fencepost_search::table::{ALL_LIMITS, CUT, PAUSE, SERVER_AHEAD};
use fencepost_world::judge::Level;

use super::{AT_SHOP, IN_DATABASE, four, measured_on_real};
use crate::checkers::{AfterRollback, check, doubt};
use crate::log::{Aftermath, AttemptRecord, Behind, Log, NearMiss, Verification};
use crate::plan::{Arrival, Attempt, Baseline, Faults, Moment, Named, Plan, Until};
use crate::strategy::progress::Progress;
use crate::strategy::results::CaseResults;
use crate::strategy::runs::Runs;
use crate::strategy::search::Search;
use crate::strategy::shrink::shrink;
use crate::strategy::{Answer, Judged, Margins, margins, run, timers};
use crate::testing::{Scripted, at, baseline, log, ms, named, names, plan, series, settings, with};

const PASSES: &str = "0 1 SET / 0 1 acquired / 1 1 released / 2 2 acquired / 3 2 released";
const OVERLAPS: &str = "0 1 SET / 0 1 acquired / 2 2 acquired / 3 2 released";

/// Returns the log of a text, in which the copies have got over the first `count` attempts of the
/// plan.
fn log_of(text: &str, plan: &Plan, count: usize) -> Log {
    let made = |(entry, attempt): (usize, &Attempt)| AttemptRecord {
        fault: Some(fencepost_world::history::FaultId(0)),
        aftermath: Aftermath { is_settled: true, ..Aftermath::default() },
        ..AttemptRecord::new(attempt.clone(), entry, 0, at(entry as u64))
    };
    let made = plan.attempts().iter().enumerate().take(count).map(made).collect();
    Log { plan: plan.clone(), made, ..log(text) }
}

/// Each run makes one attempt, with this aftermath.
fn one_each(change: impl Fn(&Attempt, &mut Aftermath) + 'static) -> Scripted {
    Scripted::new(move |_, plan| {
        with(log_of(PASSES, plan, 1), |it| change(&plan.attempts()[0], &mut it.made[0].aftermath))
    })
}

fn judged(text: &str) -> Judged {
    let log = log(text);
    Judged { findings: check(&settings(), &log), log }
}

fn pauses(count: u64) -> Vec<Attempt> {
    (1..=count).map(|it| Attempt::new(&PAUSE, Some(ms(it)), &Moment::default())).collect()
}

fn with_runs(
    runner: &Scripted,
    baseline: Baseline,
    work: impl FnOnce(&mut Runs<'_>),
) -> CaseResults {
    let first = &plan(Faults::None);
    let baseline = &Arc::new(baseline);
    let mut runs = Runs {
        runner,
        first,
        baseline,
        is_whole: false,
        may_stall: true,
        progress: &Progress::default(),
        case: CaseResults::default(),
    };
    work(&mut runs);
    runs.case
}

fn make(runner: &Scripted, baseline: Baseline, attempts: Vec<Attempt>) -> CaseResults {
    with_runs(runner, baseline, |runs| runs.make(attempts).unwrap())
}

fn of_plans<T>(runner: &Scripted, read: fn(&Plan) -> T) -> Vec<T> {
    runner.plans.borrow().iter().map(read).collect()
}

fn causes(case: &CaseResults) -> String {
    case.results.iter().filter_map(|it| Some(it.doubt.as_ref()?.cause.as_str())).collect()
}

#[test]
fn one_run_has_many_faults_and_a_stock_of_a_million_unless_it_has_verify() {
    for (has_verify, stock) in [(false, 1_000_000), (true, 10)] {
        let runner = with(Scripted::new(|_, plan| log_of(PASSES, plan, 3)), |it| {
            it.settings.has_verify = has_verify
        });
        let case = make(&runner, baseline(), pauses(5));
        assert_eq!(
            of_plans(&runner, |it| (it.attempts().len(), it.stock)),
            [(5, stock), (2, stock)]
        );
        assert_eq!((case.results.len(), case.runs, causes(&case)), (5, 2, String::new()));
    }
}

#[test]
fn a_moment_that_does_not_come_gets_looser_runs_and_is_then_not_judged() {
    let runner = Scripted::new(|_, plan| log_of(PASSES, plan, 0));
    let rare = with(baseline(), |it| it.facts.round = ms(2_000));
    let case = make(&runner, rare, with(pauses(1), |it| it[0].moment.grants = 2));
    let setups = of_plans(&runner, |it| {
        (it.series().unwrap().times_rivals, it.attempts()[0].moment.grants, it.stock)
    });
    assert_eq!(
        setups,
        [(true, 2, 1_000_000), (false, 2, 1_000_000), (false, 0, 1_000_000), (false, 0, 10)]
    );
    assert!(causes(&case).contains("did not come again"));
}

#[test]
fn a_failure_that_the_stops_of_the_rivals_cause_by_themselves_does_not_count() {
    let times_rivals = |plan: &Plan| plan.series().unwrap().times_rivals;
    for (is_by_timing, level) in [(true, Level::Holds), (false, Level::Overlaps)] {
        let runner = Scripted::new(move |_, plan| {
            let has_fault = plan.attempts()[0].size == Some(ms(500));
            log_of(
                if times_rivals(plan) && (is_by_timing || has_fault) { OVERLAPS } else { PASSES },
                plan,
                1,
            )
        });
        let rare = with(baseline(), |it| it.facts.round = ms(2_000));
        let case = make(&runner, rare, pauses(500).split_off(499));
        assert_eq!(Vec::from_iter(case.results.iter().map(|it| it.level())), [level]);
    }
}

#[test]
fn the_fault_of_a_failed_verify_is_unknown_if_the_user_stops_its_bisection() {
    for (stops_after, is_unknown) in [(1, true), (9, false)] {
        let mut runner = Scripted::new(|_, plan| {
            let count = plan.series().unwrap().most.unwrap_or(4);
            let verification = Some(Verification::new(count < 2, String::new(), Vec::new()));
            Log { verification, ..log_of(PASSES, plan, count) }
        });
        runner.stops_after = stops_after;
        let case = make(&runner, baseline(), pauses(4));
        let run = case.results.last().unwrap().run.as_ref().unwrap();
        assert_eq!(run.findings.is_fault_unknown, is_unknown);
    }
}

#[test]
fn rivals_with_sessions_are_never_stopped_and_a_copy_at_the_leader_gets_other_servers() {
    let runner = Scripted::new(|_, plan| log_of(PASSES, plan, 0));
    let zookeeper = with(baseline(), |it| {
        (it.facts.round, it.facts.has_sessions, it.facts.shard) = (ms(2_000), true, names("a b c"));
        it.uses_shop = false;
    });
    let case = make(
        &runner,
        zookeeper,
        with(pauses(1), |it| it[0].row = Row { target: Target::Follower, ..CUT }),
    );
    let setups = of_plans(&runner, |it| it.series().map(|it| (it.times_rivals, it.shift)).unwrap());
    assert_eq!(setups, [(false, 0), (false, 1), (false, 2)]);
    assert!(causes(&case).contains("not connected to a follower"));
}

#[test]
fn without_sessions_a_near_miss_is_repeated_with_rivals_that_come_when_the_lock_is_in_danger() {
    for (has_sessions, expected) in [(false, vec![None, Some(Arrival::AtRisk)]), (true, vec![None])]
    {
        let runner = one_each(|_, it| it.near_miss = Some(NearMiss::Unprotected));
        let case =
            make(&runner, with(baseline(), |it| it.facts.has_sessions = has_sessions), pauses(1));
        assert_eq!(of_plans(&runner, |it| it.attempts()[0].new_rival), expected);
        assert!(case.results.iter().all(|it| it.level() == Level::NotJudged && it.lacked_rival));
    }
}

#[test]
fn a_later_try_without_a_near_miss_clears_only_one_that_does_not_last() {
    for (near_miss, is_doubted) in
        [(NearMiss::Unrivalled, false), (NearMiss::Outdated, false), (NearMiss::Overtaken, true)]
    {
        let runner = Scripted::new(move |_, plan| {
            with(log_of(PASSES, plan, 1), |log| {
                log.made.push(log.made[0].clone());
                log.made[0].aftermath.near_miss = Some(near_miss);
            })
        });
        assert_eq!(
            !causes(&make(&runner, baseline(), pauses(1))).is_empty(),
            is_doubted,
            "{near_miss:?}"
        );
    }
}

#[test]
fn a_pooled_release_is_repeated_with_at_most_24_stalls_if_the_limits_allow_a_pause_of_a_second() {
    let pause = |millis| with(Limits::default(), |it| it.sizes.pause = Some(ms(millis)));
    let no_sums = Limits { never: [ALL_LIMITS.name].into(), ..Limits::default() };
    for (limits, expected) in
        [(Limits::default(), 24), (pause(1_000), 24), (pause(999), 0), (no_sums, 0)]
    {
        let runner = one_each(|_, it| {
            let behind = Behind { released: ms(0), asked_again: ms(9_000) };
            (it.near_miss, it.behind) = (Some(NearMiss::Pooled), Some(behind))
        });
        let first = judged(&four(AT_SHOP));
        Search::new(&runner, &first, limits, false).runs("").make(pauses(1)).unwrap();
        assert_eq!(
            of_plans(&runner, |it| it.attempts()[0].stall).iter().flatten().count(),
            expected
        );
    }
}

#[test]
fn a_list_ends_after_three_faults_from_which_the_copies_have_not_recovered() {
    let case = make(&one_each(|_, it| it.is_settled = false), baseline(), pauses(9));
    assert_eq!(causes(&case).matches("did not work with the lock afterwards").count(), 3);
    let done = one_each(|_, it| (it.is_settled, it.has_finished) = (false, true));
    assert_eq!(
        causes(&make(&done, baseline(), pauses(4))),
        "",
        "these copies have done all their work"
    );
}

#[test]
fn an_attempt_after_which_the_copies_do_not_go_on_counts_only_as_the_first_of_its_run() {
    let runner = Scripted::new(|_, plan| {
        with(log_of(PASSES, plan, 2), |it| {
            it.made.iter_mut().skip(1).for_each(|it| it.aftermath.is_settled = false)
        })
    });
    let case = make(&runner, baseline(), pauses(2));
    assert_eq!(
        (of_plans(&runner, |it| it.attempts().len()), causes(&case)),
        (vec![2, 1], String::new())
    );
}

#[test]
fn a_verify_that_fails_is_traced_to_the_attempt_that_has_lost_the_data() {
    let runner = Scripted::new(|_, plan| {
        with(log_of(PASSES, plan, plan.series().unwrap().most.unwrap_or(8)), |it| {
            it.verification = Some(Verification::new(it.made.len() < 3, String::new(), Vec::new()));
        })
    });
    let case = make(&runner, baseline(), pauses(8));
    assert_eq!(
        of_plans(&runner, |it| it.series().unwrap().most),
        [None, Some(4), Some(2), Some(3)]
    );
    assert_eq!(
        Vec::from_iter(case.results.iter().map(|it| it.has_lost_data())),
        [false, false, true]
    );
}

/// Tries a fault of 1, 2, 4 and 8 s on a real server with a lease of 6 s.
/// Returns the sizes whose pass does not count.
fn doubted_on_real_server(row: Row, breaks: fn(&Attempt) -> bool) -> Vec<u64> {
    let runner = Scripted::new(move |_, plan| {
        log_of(if breaks(&plan.attempts()[0]) { OVERLAPS } else { PASSES }, plan, 1)
    });
    let sizes = [1_000, 2_000, 4_000, 8_000].map(ms);
    let case =
        with_runs(&runner, measured_on_real(&four(IN_DATABASE)).with_lease(ms(6_000)), |runs| {
            runs.make(sizes.map(|it| Attempt::new(&row, Some(it), &Moment::default())).into())
                .unwrap();
            timers::doubt_beyond_real_timeout(runs, &[row], &sizes).unwrap();
        });
    assert_eq!(case.results.len(), sizes.len(), "the probes are no part of the answer");
    case.results.iter().filter(|it| it.doubt.is_some()).map(|it| it.size.as_secs()).collect()
}

fn is_long_pause(it: &Attempt) -> bool {
    it.row.act == Act::Pause && it.size >= Some(ms(6_000))
}

#[test]
fn a_pass_on_a_real_server_counts_only_below_half_a_lease_if_a_pause_breaks_the_lock() {
    assert_eq!(doubted_on_real_server(CUT, is_long_pause), [4, 8]);
    assert_eq!(doubted_on_real_server(CUT, |it| it.row.act == Act::Pause), [2, 4, 8]);
    assert_eq!(doubted_on_real_server(CUT, |_| false), [0_u64; 0]);
}

#[test]
fn a_real_lock_survives_clock_steps_only_with_a_holder_that_uses_up_most_of_the_lease() {
    assert_eq!(doubted_on_real_server(SERVER_AHEAD, is_long_pause), [0_u64; 0]);
    // Three quarters of the lease less the holder's silence of 0.2 s.
    let with_step = |it: &Attempt| {
        is_long_pause(it) || it.slow.pause == ms(4_350) && it.size == Some(ms(8_000))
    };
    assert_eq!(doubted_on_real_server(SERVER_AHEAD, with_step), [4, 8]);
    let too_long_alone = |it: &Attempt| is_long_pause(it) || it.slow.pause > ms(2_000);
    assert_eq!(doubted_on_real_server(SERVER_AHEAD, too_long_alone), [0_u64; 0]);
}

#[test]
fn one_pause_of_a_holder_measures_the_lease_of_a_real_server() {
    let runner = Scripted::new(|_, plan| {
        let is_pause = plan.attempts()[0].row == PAUSE;
        with(
            log_of(if is_pause { OVERLAPS } else { PASSES }, plan, if is_pause { 1 } else { 99 }),
            |it| {
                it.made[0].size = ms(5_800);
            },
        )
    });
    let first = judged(&four(AT_SHOP));
    let mut search = Search::new(&runner, &first, Limits::default(), true);
    search.baseline = Arc::new(measured_on_real(&four(IN_DATABASE)));
    search.run(&names("long-outage")).unwrap();
    let sizes = std::collections::BTreeSet::from_iter(
        search.by_case[0].results.iter().filter_map(|it| it.attempt.size),
    );
    assert_eq!(search.baseline.real_lease, Some(ms(6_000)));
    assert_eq!(sizes, [6_000, 9_000, 31_000].map(ms).into());
}

/// A run has two holders if its plan has all these faults.
fn needing(needed: &'static [Named]) -> Scripted {
    Scripted::new(move |_, plan| {
        let text =
            if needed.iter().all(|it| plan.named().contains(it)) { OVERLAPS } else { PASSES };
        Log { unmade: (0..plan.named().len()).collect(), ..log_of(text, plan, 0) }
    })
}

fn shrunk(runner: &Scripted, plan: &Plan, level: Level, guesses: &[Plan], least: usize) -> Plan {
    let failed = Arc::new(run(runner, plan).unwrap());
    shrink(runner, failed, level, guesses, least).unwrap().log.plan.clone()
}

#[test]
fn shrinking_keeps_only_the_faults_that_the_failure_needs() {
    use Named::{Crash, Delay, Partition, Pause, Restart};
    let all = named(&[Pause, Crash, Partition, Delay, Restart]);
    for needed in [&[Crash, Restart][..], &[Pause], &[Pause, Partition, Delay], &[]] {
        assert_eq!(shrunk(&needing(needed), &all, Level::Overlaps, &[], 0).named(), needed);
    }
    assert_eq!(shrunk(&needing(&[]), &all, Level::Overlaps, &[], 1).named().len(), 1);
    let worse = shrunk(&needing(&[Pause]), &all, Level::LosesData, &[], 0);
    assert_eq!(worse.named(), all.named(), "a lesser failure does not count");
    let guesses = [named(&[Delay]), named(&[Restart, Pause]), named(&[Pause])];
    assert_eq!(
        shrunk(&needing(&[Pause]), &all, Level::Overlaps, &guesses, 0).named(),
        [Restart, Pause]
    );
}

#[test]
fn shrinking_a_series_drops_the_attempts_that_were_not_made_and_tries_each_of_the_others() {
    let runner = Scripted::new(|_, plan| {
        log_of(if plan.attempts().contains(&pauses(1)[0]) { OVERLAPS } else { PASSES }, plan, 32)
    });
    let all = plan(Faults::AtMoments(series(&pauses(40), baseline())));
    assert_eq!(shrunk(&runner, &all, Level::Overlaps, &[], 1).attempts(), pauses(1));
    assert_eq!(of_plans(&runner, |it| it.attempts().len()), [40, 16, 8, 4, 2, 1]);
    let fickle = Scripted::new(|_, plan| {
        log_of(if plan.attempts().len() == 40 { OVERLAPS } else { PASSES }, plan, 40)
    });
    assert_eq!(shrunk(&fickle, &all, Level::Overlaps, &[], 1).attempts(), pauses(40));
    assert_eq!(fickle.plans.borrow().len(), 1 + 8 + 40);
}

#[test]
fn shrinking_ends_only_when_each_fault_is_needed() {
    // The first fault is needless. The last one is needed only beside it.
    let all = pauses(12);
    let (first, middle, last) = (all[0].clone(), all[1..11].to_vec(), all[11].clone());
    let runner = Scripted::new(move |_, plan| {
        let has = |it: &Attempt| plan.attempts().contains(it);
        let fails = middle.iter().all(has) && (has(&last) || !has(&first));
        log_of(if fails { OVERLAPS } else { PASSES }, plan, 12)
    });
    let plan = plan(Faults::AtMoments(series(&all, baseline())));
    assert_eq!(shrunk(&runner, &plan, Level::Overlaps, &[], 1).attempts(), &all[1..11]);
}

/// Searches a case of a program that holds its lock like this.
/// Each run makes one attempt, and has this text.
fn case_of(hold: &str, limits: Limits, text: fn(&Plan) -> &'static str) -> Margins {
    let runner = Scripted::new(move |_, plan| log_of(text(plan), plan, 1));
    let mut first = judged(&four(hold));
    first.log.observations.computed = ms(150);
    margins(&runner, &first, limits, &names("server-killed")).unwrap()
}

#[test]
fn a_loss_that_needs_the_first_hold_is_found_in_a_run_of_its_own() {
    const LOSES: &str =
        "0 1 acquired / 0 1 GET /stock / 2 2 acquired / 2 2 POST /order / 3 1 POST /order";
    let text = |it: &Plan| {
        if it.stock == 10 && it.attempts()[0].moment.grants == 0 { LOSES } else { OVERLAPS }
    };
    let found = case_of(&AT_SHOP.replace("acquired", "acquired token"), Limits::default(), text);
    assert_eq!(found.cases[1].level, Level::LosesData);
}

#[test]
fn overlaps_that_nothing_protects_the_data_from_are_not_judged() {
    for (line, expected) in [("acquired", 1), ("acquired token", 0)] {
        let found = case_of(&AT_SHOP.replace("acquired", line), Limits::default(), |_| OVERLAPS);
        let doubts =
            found.doubts.iter().filter(|it| it.cause.contains("nothing protects the data"));
        assert_eq!(doubts.count(), expected, "{line}");
    }
}

#[test]
fn limits_that_leave_less_of_the_lease_than_a_copy_computes_are_not_judged() {
    // The hold takes 0.3 s of the lease of 2 s, and the copy computes for 0.15 s.
    for (pause, expected) in [(1_549, 0), (1_550, 1)] {
        let limits = with(Limits::default(), |it| it.sizes.pause = Some(ms(pause)));
        let found = case_of(AT_SHOP, limits, |_| PASSES);
        assert_eq!(
            found.doubts.iter().filter(|it| it.cause.contains("computes")).count(),
            expected
        );
    }
}

#[test]
fn a_margin_without_a_failure_holds_only_below_the_first_size_with_a_doubt() {
    let runner = one_each(|attempt, it| {
        it.near_miss = (attempt.size >= Some(ms(8_000))).then_some(NearMiss::Unrivalled);
    });
    let found =
        margins(&runner, &judged(&four(AT_SHOP)), Limits::default(), &names("cut")).unwrap();
    let cut = &found.margins[1];
    assert_eq!((cut.level, cut.two_holders, cut.judged_up_to), (Level::NotJudged, None, ms(4_000)));
}

#[test]
fn a_case_that_does_harm_only_with_a_slow_holder_counts_for_the_sum_of_the_limits() {
    let limits = with(Limits::default(), |it| it.sizes.pause = Some(ms(500)));
    let text = |it: &Plan| if it.attempts()[0].slow.pause.is_zero() { PASSES } else { OVERLAPS };
    let cases = case_of(AT_SHOP, limits, text).cases;
    let levels = Vec::from_iter(cases[1..].iter().map(|it| (it.row.name, it.level)));
    assert_eq!(levels, [("server-killed", Level::Holds), ("all-limits", Level::Overlaps)]);
}

#[test]
fn a_pause_until_a_rival_follows_the_everyday_size_and_comes_before_the_larger_ones() {
    let runner = Scripted::new(|_, plan| log_of(PASSES, plan, 99));
    margins(&runner, &judged(&four(AT_SHOP)), Limits::default(), &names("pause")).unwrap();
    let firsts =
        of_plans(&runner, |it| (it.attempts()[0].size.unwrap().as_secs(), it.attempts()[0].until));
    assert_eq!(
        firsts,
        [(1, Until::Size), (14, Until::RivalWorks), (4, Until::Size), (14, Until::Size)]
    );
}

#[test]
fn a_missing_rival_is_no_doubt_if_the_store_has_refused_each_stale_write_of_the_rounds() {
    for (overlapped, refused, is_doubted) in [(0, 0, true), (2, 1, true), (2, 2, false)] {
        let runner = one_each(|_, it| it.near_miss = Some(NearMiss::Outdated));
        let mut case = make(&runner, baseline(), pauses(1));
        let fencing = &mut case.results[0].fencing;
        (fencing.overlapped, fencing.refused) = (overlapped, refused);
        case.drop_fenced_doubts();
        assert_eq!(!causes(&case).is_empty(), is_doubted, "{refused} of {overlapped}");
    }
}

#[test]
fn a_pass_tells_once_of_a_write_that_its_own_run_has_lost() {
    let lost = doubt("A write is lost.", "Count the orders elsewhere.");
    let run = with(judged(PASSES), |it| {
        it.findings.rollback = Some(AfterRollback::NotJudged(lost.clone()));
    });
    // A search shows such a run for its accepted violations, and without its doubts.
    let mut pass = Answer { doubts: Vec::new(), ..Answer::of(Arc::new(run), &settings()) };
    for _ in 0..2 {
        pass.add_outages(&[]);
        assert_eq!(pass.doubts, std::slice::from_ref(&lost));
    }
}
