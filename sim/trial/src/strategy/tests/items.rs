//! Which lock of an item a crash aims at.

use fencepost_search::table::{HOLDER_KILLED, PAUSE};

use crate::lease::Expiry;
use crate::plan::Baseline;
use crate::strategy::measure;
use crate::strategy::relevance::moments_of;
use crate::testing::{event_of, log, ms, settings};

const HOLD: &str = "SET#I INSERT DEL#I";

/// Each letter of `items` is one hold of that item. The copies take turns, unless there is only one.
fn measured(hold: &str, items: &str, copies: usize, leases: &[(&str, Expiry)]) -> Baseline {
    let lines = items.chars().enumerate().flat_map(|(turn, item)| {
        let request = move |it: &str| it.replace("#I", &format!("#{item}"));
        hold.split(' ').map(move |it| format!("{turn} {} {}\n", turn % copies + 1, request(it)))
    });
    let mut log = log(&lines.collect::<String>());
    log.lock.leases.extend(leases.iter().map(|it| (it.0.to_owned(), it.1)));
    measure::baseline(&settings(), &log)
}

fn watched(baseline: &Baseline) -> String {
    baseline.items.iter().map(|it| &*it.name).collect()
}

#[test]
fn a_crash_aims_at_the_item_with_the_longest_lease_and_then_at_the_busiest() {
    let (short, day) = (Expiry::After(ms(600_000)), Expiry::After(ms(86_400_000)));
    for (leases, expected) in [
        (&[][..], "b"),
        (&[("a", day)], "a"),
        (&[("a", day), ("b", Expiry::Never)], "b"),
        (&[("b", short)], "a"),
        (&[("a", short), ("b", short)], ""),
    ] {
        assert_eq!(watched(&measured(HOLD, "aaabbbb", 2, leases)), expected, "{leases:?}");
    }
}

#[test]
fn a_rare_item_is_a_doubt_only_if_its_lease_is_known_to_be_too_long() {
    let (unknown, never) = ([], [("a", Expiry::Never)]);
    assert_eq!(measured(HOLD, "aabbb", 2, &unknown).unwatched_lock, None);
    assert_eq!(measured(HOLD, "aabbb", 2, &never).unwatched_lock.as_deref(), Some("a"));
}

#[test]
fn a_key_that_nothing_gives_back_or_that_one_copy_has_alone_is_no_lock() {
    let kept = measured("SET#I INSERT", "aaaa", 2, &[("a", Expiry::Never)]);
    assert_eq!((watched(&kept), kept.unwatched_lock), (String::new(), None));
    assert_eq!(watched(&measured(HOLD, "aaaa", 1, &[])), "");
}

#[test]
fn only_a_crash_meets_the_moments_before_the_requests_of_a_holder() {
    let baseline = measured("SET#I EXPIRE#I INSERT DEL#I", "aaaa", 2, &[]);
    let of_item = |row| {
        let own = moments_of(&baseline, row).filter(|it| it.item.is_some());
        Vec::from_iter(own.map(|it| (event_of(it), it.is_after_work)))
    };
    let expected = [("before DEL".to_owned(), true), ("before EXPIRE".to_owned(), false)];
    assert_eq!(of_item(&HOLDER_KILLED), expected);
    assert_eq!(of_item(&PAUSE), []);
}
