use fencepost_faults::{Fault, When, Who};

use super::*;

const SECOND: Duration = Duration::from_secs(1);

fn pause(seconds: u32) -> Fault {
    Fault::pause(Who::Holder).at(When::StockSeen).lasting(seconds * SECOND)
}

fn harmless() -> Fault {
    Fault::clock_step(Who::Node("buyer-3"), SECOND)
}

fn with_reruns<T>(scenario: &Scenario, ask: impl FnOnce(&mut Reruns<'_>) -> T) -> T {
    let outcome = &scenario.run(0).unwrap();
    ask(&mut Reruns { scenario, outcome, events_left: MOST_EVENTS })
}

/// Returns the places of the faults that the first two holders do not need, and the sentence. `None` if they need all.
fn needless_in(reruns: &mut Reruns<'_>) -> Option<(Vec<u32>, String)> {
    let violation = reruns.outcome.verdict.first(ViolationKind::TwoHolders).unwrap();
    let all = Vec::from_iter((0..reruns.outcome.plan.len() as u32).map(FaultId));
    let (needless, text) = match reruns.needless(violation, &[], &all, &Chain::default()) {
        Ok(needless) => reruns.faults(&all, &needless, &[]).map(|text| (needless, text))?,
        Err(unfinished) => unfinished,
    };
    Some((needless.iter().map(|it| it.0).collect(), text))
}

fn needless<const N: usize>(sale: Scenario, faults: [Fault; N]) -> Option<(Vec<u32>, String)> {
    with_reruns(&sale.with_faults(faults), needless_in)
}

fn slow() -> Scenario {
    Scenario::redis().with_work(5 * SECOND)
}

/// The key expires after 4 s in any case. But the restart loses it just before, which is another mechanism.
#[test]
fn a_fault_that_changes_the_mechanism_is_not_called_needless() {
    let restart = Fault::restart(Who::Master).after(SECOND * 7 / 2);
    assert_eq!(needless(slow(), [restart]), None);
}

#[test]
fn a_fault_is_needless_if_the_same_failure_comes_without_it() {
    let (places, text) = needless(slow(), [harmless()]).unwrap();
    assert!(places == [0] && text.ends_with("without its fault."), "{text}");
    let (places, text) = needless(Scenario::redis(), [harmless(), pause(6)]).unwrap();
    assert!(places == [0] && text.starts_with("1 of 2 is enough"), "{text}");
}

#[test]
fn two_faults_that_add_up_are_both_needed() {
    assert_eq!(needless(Scenario::redis(), [pause(3), pause(3).after(2 * SECOND)]), None);
}

#[test]
fn the_further_runs_stop_at_their_budget() {
    with_reruns(&Scenario::redis().with_faults([harmless(), pause(6)]), |reruns| {
        reruns.events_left = reruns.outcome.run.events;
        let (places, text) = needless_in(reruns).unwrap();
        assert!(places == [0] && text.contains("has not run without 1 of its 2 faults"), "{text}");
    });
}

#[test]
fn three_faults_that_add_up_are_all_needed() {
    let pauses = [0, 1, 2].map(|place| pause(2).after(place * SECOND * 3 / 2));
    assert_eq!(needless(Scenario::redis().with_work(SECOND), pauses), None);
}

#[test]
fn a_fault_after_the_failure_does_not_count() {
    let sale = Scenario::redis().with_faults([pause(6), harmless().after(8 * SECOND)]);
    insta::assert_snapshot!(crate::explain::explain(&sale, &sale.run(0).unwrap()));
}
