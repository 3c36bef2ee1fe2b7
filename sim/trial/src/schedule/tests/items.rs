//! A crash with the lock of one item, while the work on another one goes on.

use fencepost_search::table::HOLDER_KILLED;

use super::stage;
use crate::check::check;
use crate::plan::{Attempt, Baseline, Item, Moment};
use crate::schedule::LoadPace;
use crate::testing::{Stage, at, baseline, moment, settings};

/// The first copy crashes after 1 s with the lock of `a`. The run without faults has so many holds of it.
fn crashed(holds: usize) -> Stage<'static> {
    let items = vec![Item { name: "a".to_owned(), has_work: true, holds }];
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
fn an_attempt_lasts_until_its_item_has_a_new_holder_or_has_no_work_left() {
    let (refused, taken) = ("5 2 LOCK#a / 5 2 UPDATE#a", "5 2 LOCK#a / 5 2 INSERT / 5 2 UPDATE#a");
    for (holds, text, ended) in [(9, refused, None), (9, taken, Some(5_000)), (1, "", Some(4_000))]
    {
        let made = &crashed(holds).play(OTHER_WORK).play(text).play("9 - wait").log().made[0];
        assert_eq!((made.began, made.ended), (at(1_000), ended.map(at)), "{text}");
        assert_eq!(made.aftermath.has_blocked_item, ended.is_none());
    }
}

#[test]
fn an_item_is_stuck_only_if_a_copy_asks_for_it_in_vain_after_the_longest_lease() {
    for (asked, is_stuck) in [(600, false), (601, true)] {
        let text = format!("{asked} 2 LOCK#a / 700 - wait");
        let verdict = check(&settings(), &crashed(9).play(OTHER_WORK).play(&text).log()).verdict;
        let found = verdict.violations.iter().any(|it| it.detail.contains("asked for `a` in vain"));
        assert_eq!(found, is_stuck, "{asked}");
    }
}

#[test]
fn the_load_waits_ever_longer_after_a_request_for_a_blocked_item() {
    for (asked, goes_on) in [(5, 17), (201, 601)] {
        let stage = crashed(9).play(OTHER_WORK).play(&format!("{asked} 2 LOCK#a"));
        let paces =
            [goes_on - 1, goes_on].map(|it| stage.scheduler.load_pace(false, 0, at(it * 1_000)));
        assert_eq!(paces, [LoadPace::Stopped, LoadPace::Full]);
    }
}
