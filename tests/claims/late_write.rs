//! `late_write(..).lasting(t)` delays the write by `t`, at whatever moment the fault is armed.

use fencepost::judge::ViolationKind::Oversell;
use fencepost::prelude::*;
use fencepost_world::history::Event;

const SECOND: Duration = Duration::from_secs(1);

/// More than a message takes in the default network.
const LATENCY: Duration = Duration::from_millis(20);

/// Returns how long the held message was on its way, if one was held.
fn way_of_held(run: &Outcome) -> Option<Duration> {
    let records = run.run.history.records();
    let (sent, held) = records.iter().find_map(|it| match it.event {
        Event::Held(message) => Some((it.at, message)),
        _ => None,
    })?;
    let arrival = records.iter().find(|it| matches!(it.event, Event::Delivered(it) if it == held));
    assert_eq!(run.run.faults[0].began_at, Some(sent));
    Some(arrival.expect("the run lasts until the write arrives").at.saturating_since(sent))
}

#[test]
fn the_write_is_late_by_the_whole_length_from_each_moment_and_its_file_replays_that() {
    // The first length is over before the work is, and the second one outlasts the preset's duration.
    for length in [SECOND / 2, 25 * SECOND] {
        let late = Fault::late_write(Who::Holder).lasting(length);
        let first = Fault::late_write(Who::Node("buyer-1")).lasting(length).at(When::Start);
        let others = [When::Acquired, When::KeySet].map(|it| late.clone().at(it).nth(2));
        for fault in [late.clone(), late.after(SECOND), first].into_iter().chain(others) {
            let sale = Scenario::redis().with_work(2 * SECOND).with_faults([fault.clone()]);
            let run = sale.run(0).unwrap();
            let way = way_of_held(&run).expect("a write is held");
            assert!(length < way && way < length + LATENCY, "{fault}: {way:?}");
            let saved = Scenario::from_toml("saved", &sale.to_toml()).unwrap();
            assert_eq!(saved.run(0).unwrap().run.history.records(), run.run.history.records());
        }
    }
}

#[test]
fn a_moved_late_write_keeps_its_length() {
    let held = std::sync::atomic::AtomicU32::new(0);
    let fault = Fault::late_write(Who::Holder).lasting(SECOND / 2).anytime();
    let sale = Scenario::redis().with_work(SECOND).with_faults([fault]);
    sale.sweep(0..1).must_hold("the whole length", |run| {
        let Some(way) = way_of_held(run) else { return Ok(()) };
        held.fetch_add(1, std::sync::atomic::Ordering::Relaxed);
        if way > SECOND / 2 { Ok(()) } else { Err(format!("late by only {way:?}")) }
    });
    assert!(held.into_inner() > 5);
}

#[test]
fn the_work_and_the_late_write_together_outlast_the_lease() {
    let late = Fault::late_write(Who::Holder).lasting(3 * SECOND).exactly();
    let sale = Scenario::redis().with_lease(4 * SECOND).with_work(2 * SECOND);
    sale.with_faults([late]).sweep(0..3).must_find(Oversell);
}

#[test]
fn without_its_key_a_file_counts_from_the_start_of_the_fault() {
    let late = Fault::late_write(Who::Holder).lasting(3 * SECOND);
    let file = Scenario::redis().with_work(2 * SECOND).with_faults([late]).to_toml();
    let stored = Scenario::from_toml("stored", &file.replace("counts_from = \"message\"\n", ""));
    let run = stored.unwrap().run(0).unwrap();
    let over = run.run.faults[0].over_at().unwrap();
    let sent = run.run.history.records().iter().find(|it| matches!(it.event, Event::Held(_)));
    assert!((over - sent.unwrap().at.elapsed()).abs_diff(SECOND) < LATENCY);
}
