//! The search of `docs/rust.md`. `.ci/rust-guide` also runs it under madsim.

use fencepost::prelude::*;

#[test]
fn the_lease_outlasts_only_a_short_pause() {
    let second = Duration::from_secs(1);
    let small = Faults::everyday().cut(second / 10).clock(second / 10).late_write(second / 10);
    Scenario::redis().search(small.clone()).must_never(ViolationKind::Oversell);
    Scenario::redis().search(small.pause(3 * second)).must_find(ViolationKind::Oversell);
}
