//! A crash with the lock of one item, while the work on another one goes on.

use std::time::Duration;

use fencepost_search::table::HOLDER_KILLED;

use super::stage;
use crate::check::check;
use crate::plan::{Attempt, Baseline, Item, Moment, Writes};
use crate::schedule::LoadPace;
use crate::testing::{Stage, at, baseline, log, moment, ms, settings};

/// The first copy crashes after 1 s with the lock of `a`. The run without faults has so many holds of it.
fn crashed(holds: usize) -> Stage<'static> {
    crashed_with(holds, None)
}

fn crashed_with(holds: usize, later_lease: Option<Duration>) -> Stage<'static> {
    crashed_at(Item { later_lease, holds, ..Item::default() })
}

fn crashed_at(item: Item) -> Stage<'static> {
    let items = vec![Item { name: "a".to_owned(), has_work: true, every: ms(5_000), ..item }];
    let item = Some("a".to_owned());
    let aim = Moment { item, is_after_work: true, ..moment("0 1 before UPDATE") };
    let attempts = [Attempt::new(&HOLDER_KILLED, None, &aim)];
    // The first `UPDATE` is of another item, and the second one follows a refusal.
    let before =
        "0 1 UPDATE#b / 0 2 LOCK#a / 0 2 UPDATE#a / 1 1 LOCK#a / 1 1 INSERT / 1 1 before UPDATE#a";
    stage(&attempts, Baseline { items, has_jobs: true, ..baseline() }).play(before)
}

const OTHER_WORK: &str = "3 2 acquired / 3 2 released / 4 2 acquired / 4 2 released";

#[test]
fn an_attempt_lasts_until_its_item_has_a_new_holder() {
    let (refused, taken) = ("5 2 LOCK#a / 5 2 UPDATE#a", "5 2 LOCK#a / 5 2 INSERT / 5 2 UPDATE#a");
    for (text, ended) in [(refused, None), (taken, Some(5_000))] {
        let made = &crashed(9).play(OTHER_WORK).play(text).play("9 - wait").log().made[0];
        assert_eq!((made.began, made.ended), (at(1_000), ended.map(at)), "{text}");
        assert_eq!(made.aftermath.has_blocked_item, ended.is_none());
    }
}

#[test]
fn no_crash_is_spent_on_the_last_hold_of_an_item() {
    assert_eq!([1, 2].map(|holds| crashed(holds).log().made.len()), [0, 1]);
}

#[test]
fn an_item_with_work_left_is_stuck_if_a_copy_asks_for_it_in_vain_after_the_longest_lease() {
    let lease = Some(ms(10_000));
    for (holds, lease, asked, is_stuck) in
        [(9, None, 600, false), (9, None, 601, true), (2, None, 601, false), (9, lease, 61, true)]
    {
        let text = format!("{asked} 2 LOCK#a / 700 - wait");
        let log = crashed_with(holds, lease).play(OTHER_WORK).play(&text).log();
        let verdict = check(&settings(), &log).verdict;
        let found = verdict.violations.iter().any(|it| it.detail.contains("asked for `a` in vain"));
        assert_eq!(found, is_stuck, "{holds}, {asked}");
    }
}

#[test]
fn a_copy_that_only_reads_a_blocked_item_asks_for_it_too() {
    let log = crashed(9).play(OTHER_WORK).play("601 2 SELECT#a / 700 - wait").log();
    assert!(log.made[0].aftermath.has_stopped);
}

#[test]
fn the_load_waits_so_that_its_requests_for_a_blocked_item_outlast_the_lease() {
    let lease = Some(ms(10_000));
    for (holds, lease, asked, goes_on) in
        [(9, None, 5, 17), (9, None, 201, 601), (3, None, 5, 151), (9, lease, 5, 10)]
    {
        let stage = crashed_with(holds, lease).play(OTHER_WORK).play(&format!("{asked} 2 LOCK#a"));
        let paces =
            [goes_on - 1, goes_on].map(|it| stage.scheduler.load_pace(false, 0, at(it * 1_000)));
        assert_eq!(paces, [LoadPace::Stopped, LoadPace::Full], "{holds}, {asked}");
    }
}

#[test]
fn the_load_also_waits_if_another_lock_keeps_the_copies_from_the_item() {
    for (refused, pace) in [(10, LoadPace::Full), (12, LoadPace::Stopped)] {
        let stage = crashed(9).play(OTHER_WORK).play(&format!("{refused} 2 LOCK#b"));
        assert_eq!(stage.scheduler.load_pace(false, 0, at(13_000)), pace, "{refused}");
    }
}

#[test]
fn the_load_waits_less_for_a_lease_that_other_items_renew() {
    for (shares_lease, pace) in [(false, LoadPace::Stopped), (true, LoadPace::Full)] {
        let item =
            Item { later_lease: Some(ms(12_000)), shares_lease, holds: 9, ..Item::default() };
        let stage = crashed_at(item).play(OTHER_WORK).play("5 2 LOCK#a");
        assert_eq!(stage.scheduler.load_pace(false, 0, at(7_000)), pace);
    }
}

#[test]
fn a_fault_may_cost_the_last_of_a_rare_write_if_more_than_a_take_and_a_release_goes_on() {
    let write = |name: &str| {
        let mut step = log("2 1 sent UPDATE").steps.remove(0);
        step.kind.request.name = name.to_owned();
        step
    };
    let writes = Writes::of(&["take", "sell", "mail", "release"].map(write)).unwrap();
    for (later, has_gone_on) in [("take release", false), ("take sell release", true)] {
        let mut orders = writes.orders(&["take", "sell", "release"].map(write));
        later.split(' ').for_each(|it| orders.follow(&write(it)));
        assert_eq!(orders.have_gone_on(at(1_000)), has_gone_on, "{later}");
    }
}
