//! Which lock of an item a crash aims at.

use fencepost_search::table::{HOLDER_KILLED, PAUSE};

use crate::lease::Expiry;
use crate::log::ItemLease;
use crate::plan::Baseline;
use crate::strategy::measure;
use crate::strategy::relevance::moments_of;
use crate::testing::{event_of, log, ms, settings};

const HOLD: &str = "SET#I INSERT DEL#I";

/// Each letter of `items` is one hold of that item, and has a token `T`. The copies take turns, unless there is only one.
fn measured(hold: &str, items: &str, copies: usize, leases: &[(&str, Expiry)]) -> Baseline {
    let lines = items.chars().enumerate().flat_map(|(turn, item)| {
        let request = move |it: &str| {
            it.replace("#I", &format!("#{item}")).replace("#T", &format!("#token{turn}"))
        };
        hold.split(' ').map(move |it| format!("{turn} {} {}\n", turn % copies + 1, request(it)))
    });
    let mut log = log(&lines.collect::<String>());
    log.lock.leases.extend(
        leases.iter().map(|it| (it.0.to_owned(), ItemLease { at_take: it.1, later: None })),
    );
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
fn a_name_that_all_items_share_hides_none_of_them() {
    let shared = measured("SET#s#I INSERT DEL#s#I", "aaabbbb", 2, &[]);
    assert_eq!(watched(&shared), "sb");
}

#[test]
fn a_part_with_the_requests_of_its_key_has_the_lease_of_that_key() {
    let leases = [("a", Expiry::After(ms(1_000)))];
    assert_eq!(watched(&measured("SET#I#I.1 INSERT DEL#I#I.1", "aaa", 2, &leases)), "");
}

#[test]
fn the_work_on_an_item_shows_its_holder_if_its_lock_is_given_back_under_another_name() {
    let hold = "INSERT#I#T SET#sum UPDATE#I.n DELETE#T";
    let baseline = measured(hold, "aabbaabaa", 2, &[]);
    let item = &baseline.items[0];
    assert_eq!((&*item.name, item.work.as_deref(), item.holds), ("a", Some("a.n"), 6));
    let moments = baseline.moments.iter().filter(|it| it.item.as_deref() == Some("a"));
    assert_eq!(Vec::from_iter(moments.map(event_of)), ["before UPDATE"]);
    // The only item needs no crash of its own, and nor does a write under a known lock.
    assert_eq!(watched(&measured(hold, "aaaa", 2, &[])), "");
    let under_lock = format!("LOCK#all {hold} DEL#all");
    let leases = [("all", Expiry::After(ms(1_000)))];
    assert_eq!(watched(&measured(&under_lock, "aabbaabaa", 2, &leases)), "");
}

#[test]
fn a_part_of_a_key_has_the_lease_that_the_key_gets_later() {
    let mut log = log("0 1 SET#k.a / 0 1 DEL#k.a / 1 2 SET#k.a / 1 2 DEL#k.a");
    log.lock
        .leases
        .insert("k".to_owned(), ItemLease { later: Some(ms(9)), ..ItemLease::default() });
    let item = measure::baseline(&settings(), &log).items.remove(0);
    assert_eq!((item.later_lease, item.shares_lease), (Some(ms(9)), true));
}

#[test]
fn a_rare_item_is_a_doubt_only_if_its_lease_is_known_to_be_too_long() {
    let (unknown, never) = ([], [("a", Expiry::Never)]);
    assert_eq!(measured(HOLD, "abbb", 2, &unknown).unwatched_lock, None);
    assert_eq!(measured(HOLD, "abbb", 2, &never).unwatched_lock.as_deref(), Some("a"));
}

#[test]
fn a_key_that_nothing_gives_back_or_that_each_copy_has_for_itself_is_no_lock() {
    let kept = measured("SET#I INSERT", "aaaa", 2, &[("a", Expiry::Never)]);
    assert_eq!((watched(&kept), kept.unwatched_lock), (String::new(), None));
    assert_eq!([2, 1].map(|copies| watched(&measured(HOLD, "ababa", copies, &[]))), ["", "a"]);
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

#[test]
fn one_statement_takes_a_lock_and_gives_it_back_if_its_values_take_turns() {
    let baseline = measured("SELECT#I UPDATE#I=busy INSERT UPDATE#I=free", "aaa", 2, &[]);
    let values = Vec::from_iter(baseline.moments.iter().filter_map(|it| it.value.as_deref()));
    assert_eq!((baseline.items[0].holds, values), (3, vec!["free"]));
    assert_eq!(watched(&measured("SELECT#I UPDATE#I=1", "aaa", 2, &[])), "");
}

#[test]
fn writes_of_data_that_do_not_come_in_pairs_are_no_lock() {
    let sales = |at: usize| (at..at + 5).map(|it| format!("{it} {} UPDATE#a\n", it % 2 + 1));
    let round = |at| sales(at).collect::<String>() + &format!("{} 1 INSERT#a\n", at + 5);
    let log = log(&[0, 6, 12].map(round).concat());
    assert_eq!(watched(&measure::baseline(&settings(), &log)), "");
}
