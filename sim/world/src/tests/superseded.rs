//! Later holds that make no write stale.

use crate::judge::ViolationKind::StaleWrite;
use crate::judge::testing::{A, B, TestRun, found_of_kind};

#[test]
fn a_lock_that_the_writer_has_released_does_not_count_while_it_holds_another() {
    let mut run = TestRun::new();
    run.acquire_named(A, "other", None).acquire(A, None).release(A);
    run.acquire(B, None).taken(A, 1, 5, 4);
    assert_eq!(found_of_kind(&run, StaleWrite), []);
    run.acquire_named(B, "other", None).taken(A, 2, 4, 3);
    assert_eq!(found_of_kind(&run, StaleWrite).len(), 1);
}

#[test]
fn entering_a_shared_hold_again_is_no_new_grant() {
    let mut run = TestRun::new();
    run.share(A, None).share(B, None).reenter(B).taken(A, 1, 5, 4);
    assert_eq!(found_of_kind(&run, StaleWrite), []);
    run.acquire(B, None).taken(A, 2, 4, 3);
    assert_eq!(found_of_kind(&run, StaleWrite).len(), 1);
}
