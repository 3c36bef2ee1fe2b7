//! `token-regression`: a later grant had a token that was not greater than an earlier one. A store
//! that checks tokens then accepts the writes of both holders, or refuses those of the rightful
//! one.
//!
//! Grants of a lock are ordered by [`Hold::granted`], the message that granted the lock, not by the
//! time at which the clients learned of them. Unless the recipe names another message, it is the
//! last one that the client received. The order matters if a recipe sets the key with one command
//! and gets the token with another: a client that gets its token late can have a greater one than
//! the next holder.
//!
//! Re-entering a lock is not a grant. Holds without a token are ignored. Shared grants do not exclude
//! each other, so their tokens may have any order, or be the same. A client that holds the write lock may
//! get the read lock with the same token.

use std::collections::BTreeMap;

use fencepost_core::lean::Order as _;
use fencepost_core::note::Name;

use super::{Hold, Violation, ViolationKind, each_once};
use crate::history::History;

/// Returns a violation for each grant whose token is not greater than all earlier ones. Its time is
/// the moment from which both clients believed in their grants, or had done so.
pub fn check(history: &History, holds: &[Hold]) -> Vec<Violation> {
    let mut grants: Vec<(u64, &Hold)> = holds
        .iter()
        .filter(|hold| !hold.reentered)
        .filter_map(|hold| Some((hold.token?, hold)))
        .collect();
    // A server can decide on several grants at one input.
    grants.order_by_key(|(token, hold)| (hold.granted, *token));
    // By whether a grant is shared: a shared one is compared with those that were not.
    let mut highest: BTreeMap<(&Name, bool), (u64, &Hold)> = BTreeMap::new();
    let mut violations = Vec::new();
    for later in grants {
        let (token, hold) = later;
        let of = |is_shared| highest.get(&(&hold.lock, is_shared)).copied();
        let rivals = [of(false), of(true).filter(|_| !hold.shared)];
        let earlier = rivals.into_iter().flatten().max_by_key(|(token, _)| *token);
        let is_higher = |(highest, earlier): &(u64, &Hold)| {
            let holds_both = earlier.holder() == hold.holder() && earlier.stands_at(hold.begin);
            *highest > token || *highest == token && !(hold.shared && holds_both)
        };
        if let Some(earlier) = earlier.filter(is_higher) {
            violations.push(violation(history, earlier, later));
            continue;
        }
        let own = highest.entry((&hold.lock, hold.shared)).or_insert(later);
        if own.0 < token {
            *own = later;
        }
    }
    violations
}

fn violation(history: &History, earlier: (u64, &Hold), later: (u64, &Hold)) -> Violation {
    let ((high, earlier), (token, later)) = (earlier, later);
    let (first, second) = (earlier.holder_name(history), later.holder_name(history));
    let as_well = if high == token { " as well" } else { "" };
    let (known, when) = if earlier.begin < later.begin {
        (later, format!(" at {}", earlier.from))
    } else {
        (earlier, format!(", who learned of it at {} only", earlier.from))
    };
    Violation {
        kind: ViolationKind::TokenRegression,
        at: known.from,
        record: known.begin,
        nodes: each_once([earlier.node, later.node]),
        detail: format!(
            "{second} got {} at {} with token {token}, though an earlier grant, that of {first}{when}, \
             carried token {high}{as_well}",
            later.lock, later.from,
        ),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::judge::holds;
    use crate::judge::testing::{A, B, C, TestRun, found_of_kind};

    fn found(run: &TestRun) -> Vec<Violation> {
        found_of_kind(run, ViolationKind::TokenRegression)
    }

    #[test]
    fn tokens_that_grow_are_accepted_also_with_gaps() {
        let mut run = TestRun::new();
        run.at(1).acquire(A, Some(1)).release(A).at(2).acquire(B, Some(2)).release(B);
        run.at(3).acquire(A, Some(34)).at(4).acquire(C, Some(35));
        assert_eq!(found(&run), []);
    }

    #[test]
    fn readers_may_share_a_token_and_a_writer_needs_its_own() {
        let mut run = TestRun::new();
        run.at(1).share(A, Some(1)).share(B, Some(1)).release(A).release(B);
        assert_eq!(found(&run), []);
        run.at(2).acquire(C, Some(1));
        assert_eq!(found(&run).len(), 1);
    }

    #[test]
    fn readers_get_their_tokens_in_any_order_but_after_those_of_writers() {
        let mut run = TestRun::new();
        run.at(1).acquire(C, Some(1)).share(C, Some(1)).release(C).release(C);
        run.at(2).share(A, Some(3)).share(B, Some(2)).release(A).release(B);
        assert_eq!(found(&run), []);
        run.at(3).acquire(C, Some(3)).release(C);
        assert_eq!(found(&run).len(), 1, "a writer after readers");
        run.at(4).acquire(C, Some(9)).release(C).at(5).share(A, Some(8));
        assert_eq!(found(&run).len(), 2, "a reader after a writer");
    }

    #[test]
    fn a_counter_that_started_anew_regresses_until_it_has_caught_up() {
        let mut run = TestRun::new();
        run.at_ms(3_000).acquire(A, Some(3)).release(A);
        run.at_ms(12_000).acquire(B, Some(1)).release(B).at_ms(12_001).acquire(C, Some(2));
        run.release(C).at_ms(12_002).acquire(B, Some(3)).release(B).acquire(A, Some(4));
        let violations = found(&run);
        let at: Vec<u64> = violations.iter().map(|violation| violation.at.as_millis()).collect();
        assert_eq!(at, [12_000, 12_001, 12_002], "each is behind A's, and 4 is not");
        assert_eq!(violations[0].nodes, [A, B]);
        assert_eq!(violations[0].record, holds(&run.history)[1].begin);
        insta::assert_snapshot!(violations[0].detail, @"buyer-2 got lock:stock at 12.000s with token 1, though an earlier grant, that of buyer-1 at 3.000s, carried token 3");
    }

    #[test]
    fn equal_tokens_of_two_processes_that_count_for_themselves_are_a_regression() {
        let mut run = TestRun::new();
        run.at(1).acquire(A, Some(1)).at(2).acquire(B, Some(1));
        let violations = found(&run);
        assert_eq!(violations.len(), 1);
        insta::assert_snapshot!(violations[0].detail, @"buyer-2 got lock:stock at 0.000s with token 1, though an earlier grant, that of buyer-1 at 0.000s, carried token 1 as well");
    }

    #[test]
    fn a_clients_own_next_grant_may_regress_too() {
        let mut run = TestRun::new();
        run.at(1).acquire(A, Some(7)).release(A).at(2).acquire(A, Some(7));
        assert_eq!(found(&run)[0].nodes, [A]);
    }

    #[test]
    fn who_enters_once_more_has_the_same_token_and_no_new_grant() {
        let mut run = TestRun::new();
        run.at(1).acquire(A, Some(7)).at(2).reenter_with(A, Some(7)).release(A).release(A);
        run.at(3).acquire(B, Some(8));
        assert_eq!(found(&run), []);
    }

    #[test]
    fn a_hold_without_a_token_is_passed_over() {
        let mut run = TestRun::new();
        run.at(1).acquire(A, Some(7)).release(A).at(2).acquire(B, None).release(B);
        run.at(3).acquire(C, Some(8));
        assert_eq!(found(&run), []);
        run.release(C).at(4).acquire(B, None).release(B).at(5).acquire(A, Some(8));
        assert_eq!(found(&run)[0].nodes, [C, A]);
    }

    #[test]
    fn each_lock_counts_for_itself() {
        let mut run = TestRun::new();
        run.acquire_named(A, "one", Some(7)).acquire_named(B, "other", Some(1));
        assert_eq!(found(&run), []);
    }

    #[test]
    fn the_order_of_the_grants_counts_and_not_that_of_the_news() {
        let mut run = TestRun::new();
        let slow = run.at(1).send_grant(A);
        let fast = run.at(2).send_grant(B);
        run.at(3).deliver(fast).acquire(B, Some(2));
        run.at(9).deliver(slow).acquire(A, Some(1));
        assert_eq!(found(&run), []);

        let mut run = TestRun::new();
        let slow = run.at(1).send_grant(A);
        let fast = run.at(2).send_grant(B);
        run.at(3).deliver(fast).acquire(B, Some(1));
        run.at(9).deliver(slow).acquire(A, Some(2));
        let violations = found(&run);
        assert_eq!(violations.len(), 1);
        assert_eq!((&violations[0].nodes[..], violations[0].at.as_nanos()), (&[A, B][..], 9));
        assert_eq!(violations[0].record, holds(&run.history)[1].begin);
        insta::assert_snapshot!(violations[0].detail, @"buyer-2 got lock:stock at 0.000s with token 1, though an earlier grant, that of buyer-1, who learned of it at 0.000s only, carried token 2");
    }

    /// A sets the key, which expires; B sets it and draws 1; A draws 2. Either the key's message or
    /// the token's is what grants the lock.
    fn drawn_late(the_key_grants: bool) -> TestRun {
        let mut run = TestRun::new();
        let set_by_a = run.at(1).send_grant(A);
        run.at(2).deliver(set_by_a);
        let set_by_b = run.at(20).send_grant(B);
        run.at(21).deliver(set_by_b);
        let drawn_by_b = run.at(22).send_grant(B);
        let drawn_by_a = run.at(23).send_grant(A);
        for (message, node, token) in [(drawn_by_a, A, 2), (drawn_by_b, B, 1)] {
            if the_key_grants {
                run.deliver_without_grant(message);
            } else {
                run.deliver(message);
            }
            run.acquire(node, Some(token));
        }
        run
    }

    #[test]
    fn who_was_granted_the_lock_first_and_draws_its_token_last_makes_the_other_regress() {
        let violations = found(&drawn_late(true));
        assert_eq!(violations.len(), 1);
        assert_eq!(violations[0].nodes, [A, B]);
    }

    #[test]
    fn where_the_token_makes_the_grant_there_is_no_regression() {
        assert_eq!(found(&drawn_late(false)), []);
    }

    #[test]
    fn who_draws_its_token_first_and_sets_the_key_late_regresses() {
        // A draws 1; B draws 2, sets the key and gives it back; A sets the key.
        let mut run = TestRun::new();
        let drawn_by_a = run.at(1).send_grant(A);
        run.at(2).deliver(drawn_by_a);
        let drawn_by_b = run.at(3).send_grant(B);
        let set_by_b = run.at(4).deliver(drawn_by_b).at(5).send_grant(B);
        run.at(6).deliver(set_by_b).acquire(B, Some(2)).at(7).release(B);
        let set_by_a = run.at(8).send_grant(A);
        run.at(9).deliver(set_by_a).acquire(A, Some(1));
        assert_eq!(found(&run).len(), 1);
    }
}
