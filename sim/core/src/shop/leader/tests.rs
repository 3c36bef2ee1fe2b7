use std::time::Duration;

use super::*;
use crate::locks::standing::Standing;
use crate::shop::buyer::tests::{ADDRESS, Bench, Fate, LostAfterTenSeconds, TenSeconds};
use crate::shop::protocol::Orders;

/// What comes of a leader and a shop with three pieces.
fn sale<L: Lock + 'static>(
    term: Term,
    fates: &[(usize, Fate)],
    lock: impl FnOnce(&Host) -> L + 'static,
) -> Bench {
    let main = move |host: Host| {
        let (lock, settings) = (lock(&host), BuyerSettings::default());
        lead_under(host, lock, ADDRESS, settings, LockUse::default(), term)
    };
    Bench::of(Orders::WithStock, false, fates, main).run()
}

#[test]
fn a_leader_keeps_its_role_from_one_order_to_the_next() {
    let bench = sale(Term::default(), &[], |host| TenSeconds(host.clone()));
    assert_eq!(bench.kinds()[..3], ["candidate", "acquiring", "acquired"]);
    assert_eq!((bench.count("order-placed"), bench.count("acquired")), (3, 1));
    assert_eq!(bench.kinds()[bench.notes.len() - 2..], ["releasing", "released"]);
}

#[test]
fn a_leader_hands_its_role_on_when_its_turn_is_over() {
    let term = Term { turn: Some(Duration::from_millis(1)), ..Term::default() };
    let bench = sale(term, &[], |host| TenSeconds(host.clone()));
    // The last turn is for the look that finds nothing left.
    assert_eq!((bench.count("order-placed"), bench.count("acquired")), (3, 4));
}

#[test]
fn a_leader_that_loses_its_role_drops_its_order_and_stands_for_the_role_again() {
    // The answer to the first read never comes, so the leader still waits for it when it hears of its loss.
    let lost = [(0, Fate::Lost)];
    for (stays_candidate, next) in [(false, "releasing"), (true, "acquiring")] {
        let term = Term { stays_candidate, ..Term::default() };
        let role = |host: &Host| LostAfterTenSeconds(host.clone(), Standing::default());
        let bench = sale(term, &lost, role);
        let loss = bench.kinds().iter().position(|kind| *kind == "lock-lost").unwrap();
        assert_eq!(bench.kinds()[loss + 1], next);
        assert_eq!((bench.count("order-placed"), bench.count("acquired")), (3, 2));
        assert_eq!(bench.count("abandoned"), 0);
    }
}
