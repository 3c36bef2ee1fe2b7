//! Waits that end in each way, clients that are overtaken, and bounds that are broken.

use fencepost_faults::FaultKind;

use super::*;
use crate::history::Event;
use crate::judge::judge;
use crate::judge::testing::{A, B, C, REDIS, TestRun, verdict, verdict_where};

fn millis(lengths: &[Duration]) -> Vec<u128> {
    lengths.iter().map(Duration::as_millis).collect()
}

#[test]
fn a_wait_ends_with_a_grant_or_without_one_and_is_measured() {
    let mut run = TestRun::new();
    run.at_ms(100).wait(A).at_ms(102).acquire(A, None).wait(B).at_ms(110).wait(C);
    run.at_ms(200).give_up(B).at_ms(210).wait(B).at_ms(250).event(C, Event::Crashed);
    let waits = verdict(run.end_ms(1_000)).waits;
    assert_eq!((waits.grants, millis(&waits.lengths)), (1, vec![2, 98, 140, 790]));
    let longest = waits.longest.unwrap();
    assert_eq!((longest.node, longest.is_granted), (B, false), "it still waits at the end");
    assert_eq!(waits.median().map(|median| median.as_millis()), Some(98));
    assert_eq!(verdict(&TestRun::new()).waits, Waits::default());
}

#[test]
fn who_enters_its_own_lock_once_more_has_not_waited() {
    let mut run = TestRun::new();
    run.at_ms(1).wait(A).at_ms(3).acquire(A, None).at_ms(4).wait(A).at_ms(9).reenter(A);
    let waits = verdict(run.end_ms(20)).waits;
    assert_eq!((waits.grants, millis(&waits.lengths)), (1, vec![2]));
}

#[test]
fn a_client_is_overtaken_by_those_that_began_to_wait_later() {
    let mut run = TestRun::new();
    run.at_ms(1).wait(C).at_ms(2).wait(A);
    for turn in 0..12 {
        let (next, last) = if turn % 2 == 0 { (A, B) } else { (B, A) };
        run.at_ms(10 + turn).wait(last).acquire(next, None).release(next);
    }
    let Overtaken { node, times, .. } = verdict(&run).waits.overtaken.unwrap();
    assert_eq!((node, times), (C, 12));
    // A queue overtakes no client.
    let mut run = TestRun::new();
    run.at_ms(1).wait(A).wait(B).wait(C).acquire(A, None).release(A);
    run.acquire(B, None).release(B).acquire(C, None);
    assert_eq!(verdict(&run).waits.overtaken, None);
}

#[test]
fn in_memory_another_process_overtakes_no_client() {
    let mut run = TestRun::new();
    run.at_ms(1).wait(A).at_ms(2).wait(B).acquire(B, None);
    assert_eq!(verdict(&run).waits.overtaken.map(|one| one.node), Some(A));
    assert_eq!(verdict_where(&run, LockHome::Memory).waits.overtaken, None);
}

#[test]
fn idle_is_the_longest_time_without_a_holder_and_without_a_fault() {
    let mut run = TestRun::new();
    let fault = run.faults(&[FaultKind::Pause])[0];
    run.at_ms(100).wait(A).at_ms(105).acquire(A, None).at_ms(110).wait(B);
    run.at_ms(200).release(A).at_ms(230).event(REDIS, Event::FaultBegan(fault));
    run.at_ms(500).event(REDIS, Event::FaultEnded(fault)).at_ms(550).acquire(B, None);
    assert_eq!(verdict(&run).waits.idle.as_millis(), 50, "the fault excuses the time before");
    run.at_ms(600).release(B).at_ms(800).wait(C);
    assert_eq!(verdict(run.end_ms(900)).waits.idle.as_millis(), 100, "it lasts until the end");
}

fn bounded(run: &TestRun, max_wait_ms: u64) -> (Vec<Violation>, Option<String>) {
    let locks = LockHome::Servers(vec![REDIS]);
    let mut settings = JudgeSettings::new(Duration::from_secs(30), locks);
    settings.max_wait = Some(Duration::from_millis(max_wait_ms));
    let verdict = judge(&run.history, &settings);
    let why = verdict.why_unjudged(ViolationKind::LongWait).map(str::to_owned);
    let found = verdict.violations.into_iter();
    (found.filter(|one| one.kind == ViolationKind::LongWait).collect(), why)
}

#[test]
fn a_wait_is_too_long_if_it_exceeds_the_bound() {
    let mut run = TestRun::new();
    run.at_ms(100).wait(A).at_ms(150).acquire(A, None).wait(B).wait(C);
    run.at_ms(180).event(REDIS, Event::TimerFired).at_ms(200).give_up(B);
    run.end_ms(1_000);
    assert_eq!(bounded(&run, 850), (vec![], None));
    let found = bounded(&run, 49).0;
    let said: Vec<&str> = found.iter().map(|one| one.detail.as_str()).collect();
    assert_eq!(
        said,
        [
            "buyer-1 waited 0.050s for lock:stock, from 0.100s on, and got it then; `max_wait` is 49ms",
            "buyer-2 waited 0.050s for lock:stock, from 0.150s on, and gave up then; `max_wait` is 49ms",
            "buyer-3 waited 0.850s for lock:stock, from 0.150s on, and still waited when the run ended; \
             `max_wait` is 49ms",
        ]
    );
    assert_eq!((found[0].at.as_millis(), &found[0].nodes[..]), (149, &[A][..]));
    assert_eq!(found[1].at.as_millis(), 199);
    assert_eq!(verdict(&run).first(ViolationKind::LongWait), None, "without a bound");
}

#[test]
fn a_run_that_is_shorter_than_the_bound_says_so() {
    let mut run = TestRun::new();
    run.at_ms(1).wait(A);
    let why = bounded(run.end_ms(1_000), 1_000).1;
    assert_eq!(why.as_deref(), Some("`max_wait` is 1s, and the run ended after 1.000s"));
    assert_eq!(bounded(run.end_ms(1_001), 1_000), (vec![], None));
}
