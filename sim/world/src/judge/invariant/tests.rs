//! The records that an invariant sees, and the violations that its errors become.

use std::time::Duration;

use super::*;
use crate::judge::testing::{A, B, REDIS, STORE, TestRun};
use crate::judge::{JudgeSettings, LockHome, judge};

fn found(run: &TestRun, invariants: &[Invariant]) -> Vec<Violation> {
    check(&run.history, invariants)
}

fn remark(text: &str) -> Note {
    Note::Remark { text: text.to_owned() }
}

/// Returns an invariant: each count is one more than the last.
fn one_more() -> Invariant {
    Invariant::new("one-more", || {
        let mut last = 0;
        move |moment: &Moment<'_>| {
            let Some(value) = moment.remark().and_then(|text| text.parse::<u32>().ok()) else {
                return Ok(());
            };
            if value != last + 1 {
                return Err(Breach::new(format!("{value} after {last}, {}", moment.name())));
            }
            last = value;
            Ok(())
        }
    })
}

#[derive(Default)]
struct Speaks(bool);

impl Watch for Speaks {
    fn see(&mut self, moment: &Moment<'_>) -> Result<(), Breach> {
        self.0 |= moment.remark().is_some();
        Ok(())
    }

    fn end(&mut self, history: &History) -> Result<(), Breach> {
        match self.0 {
            true => Ok(()),
            false => Err(Breach::new(format!("{} nodes were silent", history.nodes.len())).of([B])),
        }
    }
}

#[test]
fn what_keeps_it_is_accepted() {
    let mut run = TestRun::new();
    run.at(1).note(A, remark("1")).note(A, remark("two")).at(2).note(B, remark("2"));
    assert_eq!(found(&run, &[one_more(), Invariant::new("speaks", Speaks::default)]), []);
}

#[test]
fn what_breaks_it_is_a_violation_of_its_name_where_and_when_it_happened() {
    let mut run = TestRun::new();
    run.at_ms(1).note(A, remark("1")).at_ms(2).acquire(A, None).note(REDIS, remark("3"));
    let [violation] = &found(&run, &[one_more()])[..] else { panic!("one") };
    assert_eq!(violation.kind, ViolationKind::Own("one-more"));
    assert_eq!((violation.at.as_millis(), violation.record), (2, RecordId(2)));
    assert_eq!(
        (&violation.nodes[..], violation.detail.as_str()),
        (&[REDIS][..], "3 after 1, redis")
    );
}

#[test]
fn it_is_broken_once_and_each_run_begins_anew() {
    let mut run = TestRun::new();
    run.at(1).note(A, remark("5")).note(A, remark("7")).note(A, remark("9"));
    let invariant = one_more();
    assert_eq!(found(&run, std::slice::from_ref(&invariant)).len(), 1);
    assert_eq!(found(&run, &[invariant]).len(), 1, "what it has seen of one run is not the next's");
}

#[test]
fn what_has_not_happened_by_the_end_breaks_it_at_the_last_record() {
    let mut run = TestRun::new();
    run.at_ms(1).acquire(A, None).at_ms(3).release(A).end_ms(10);
    let [violation] = &found(&run, &[Invariant::new("speaks", Speaks::default)])[..] else {
        panic!("one")
    };
    assert_eq!((violation.at.as_millis(), violation.record), (10, RecordId(1)));
    assert_eq!(
        (&violation.nodes[..], violation.detail.as_str()),
        (&[B][..], "5 nodes were silent")
    );
}

#[test]
fn who_has_been_broken_is_not_asked_at_the_end() {
    struct Both;
    impl Watch for Both {
        fn see(&mut self, _: &Moment<'_>) -> Result<(), Breach> {
            Err("first".into())
        }
        fn end(&mut self, _: &History) -> Result<(), Breach> {
            Err("last".into())
        }
    }
    let mut run = TestRun::new();
    run.at(1).acquire(A, None);
    let said = found(&run, &[Invariant::new("both", || Both)]);
    assert_eq!(said.iter().map(|one| one.detail.as_str()).collect::<Vec<_>>(), ["first"]);
}

#[test]
fn it_is_told_every_record_with_its_note_its_message_and_who_asked() {
    let invariant = Invariant::new("told", || {
        let mut place = 0;
        move |moment: &Moment<'_>| {
            let is_right = match place {
                0 => moment.message().is_some_and(|sent| (sent.from, sent.to) == (A, REDIS)),
                1 => moment.message().is_some() && moment.node() == REDIS,
                2 => moment.brought_by().is_some_and(|sent| sent.from == A),
                3 => moment.event() == Event::Crashed && moment.note().is_none(),
                _ => false,
            };
            assert_eq!(moment.id(), RecordId(place));
            assert_eq!(moment.history().records().len(), 5);
            place += 1;
            if is_right { Ok(()) } else { Err(format!("{:?}", moment.event()).into()) }
        }
    });
    let mut run = TestRun::new();
    let ask = run.at(1).send_command(A, REDIS, "SET");
    run.deliver(ask).key_set(REDIS, "lock", "a").event(A, Event::Crashed);
    run.event(STORE, Event::TimerFired);
    let said = found(&run, &[invariant]);
    assert_eq!(said.iter().map(|one| one.detail.as_str()).collect::<Vec<_>>(), ["TimerFired"]);
}

#[test]
fn it_stands_in_the_verdict_in_its_place_in_time() {
    let mut run = TestRun::new();
    run.at(1).acquire(A, None).note(A, remark("9")).at(2).acquire(B, None);
    let locks = LockHome::Servers(vec![REDIS]);
    let mut settings = JudgeSettings::new(Duration::from_secs(30), locks);
    settings.invariants.push(one_more());
    let verdict = judge(&run.history, &settings);
    let kinds: Vec<_> = verdict.violations.iter().map(|violation| violation.kind).collect();
    assert_eq!(kinds, [ViolationKind::Own("one-more"), ViolationKind::TwoHolders]);
    assert_eq!(verdict.first(one_more().kind()).map(|first| first.nodes.len()), Some(1));
}

#[test]
fn two_are_the_same_where_code_and_name_are() {
    let one = one_more();
    assert_eq!(one, one.clone());
    assert_ne!(one, one_more());
    assert_eq!(format!("{one:?}"), "Invariant(\"one-more\")");
}
