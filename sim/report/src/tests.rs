//! A user's invariant in runs, hunts and reports.

use std::time::Duration;

use fencepost_core::note::Note;
use fencepost_scenario::scenario::{Failure, Scenario};
use fencepost_world::judge::{Breach, Invariant, Moment};

use crate::RunReport;
use crate::html::page_with_fix;

#[test]
fn names_that_reports_could_not_tell_apart_are_refused() {
    let refused = |names: &[&'static str]| {
        let keeps = |_: &Moment<'_>| Ok(());
        let scenario = Scenario::default().but(|s| {
            s.invariants = names.iter().map(|name| Invariant::new(name, move || keeps)).collect();
            s.duration = Duration::from_millis(1);
        });
        scenario.run(0).err()
    };
    assert_eq!(refused(&["a", "nothing-is-lost", "at-most-3"]), None);
    for name in ["", "-", "a-", "Loss", "no loss", "verlust-über", "a--b"] {
        let Some(Failure::Invariant { reason, .. }) = refused(&[name]) else { panic!("{name}") };
        assert!(reason.contains("nothing-is-lost"), "{reason}");
    }
    let said = refused(&["oversell"]).map(|failure| failure.to_string());
    let expected =
        "`oversell` cannot be the name of an invariant: the judge has a verdict with this name";
    assert_eq!(said.as_deref(), Some(expected));
    let said = refused(&["a", "b", "a"]).map(|failure| failure.to_string());
    assert!(said.as_deref().is_some_and(|said| said.contains("another invariant")), "{said:?}");
}

#[test]
fn who_panics_in_one_has_found_something_under_its_seed() {
    let scenario = Scenario::default().but(|s| {
        let panics = |_: &Moment<'_>| panic!("seven is no number");
        s.invariants = vec![Invariant::new("counts", move || panics)];
    });
    let failure = fencepost_scenario::quiet::quietly(|| scenario.run(7)).0.unwrap_err();
    assert_eq!(failure.to_string(), "panic under seed 7: seven is no number");
}

/// Nothing is sold.
fn nothing_goes() -> Invariant {
    Invariant::new("nothing-goes", || {
        |moment: &Moment<'_>| match moment.note() {
            Some(Note::WriteTaken { from, order, .. }) => {
                Err(Breach::new(format!("order {order} is taken")).of([moment.node(), *from]))
            }
            _ => Ok(()),
        }
    })
}

#[test]
fn a_breach_is_written_and_drawn_by_its_name() {
    let watched = Scenario::default().but(|s| s.invariants.push(nothing_goes()));
    let outcome = watched.run(1).unwrap();
    let json = serde_json::to_value(RunReport::new(&watched, &outcome)).unwrap();
    let [violation] = &json["violations"].as_array().unwrap()[..] else { panic!("{json}") };
    assert_eq!(violation["kind"], "nothing-goes");
    assert_eq!(violation["nodes"][0], "store");
    assert_eq!(violation["detail"].as_str(), Some(outcome.verdict.violations[0].detail.as_str()));

    let page = page_with_fix(&watched, &outcome, None);
    assert!(
        page.contains("`nothing-goes` broken") && page.contains("VIOLATION nothing-goes: order")
    );
}
