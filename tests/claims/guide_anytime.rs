//! The test of survival in `docs/rust.md`.

use fencepost::prelude::*;

#[test]
fn the_lease_outlasts_a_pause_of_one_second() {
    let pause = Fault::pause(Who::Holder).lasting(Duration::from_secs(1));
    let sale = Scenario::redis().with_faults([pause]);
    sale.clone().sweep(0..20).must_never(ViolationKind::TwoHolders);
    sale.sweep(0..20).must_never(ViolationKind::StuckLock);
}
