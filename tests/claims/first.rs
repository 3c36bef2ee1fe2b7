//! The first test of `docs/rust.md`.

use fencepost::prelude::*;

#[test]
fn a_paused_holder_oversells_without_tokens() {
    let sale = Scenario::default().under(&[FaultKind::Pause], 3);
    let found = sale.clone().sweep(0..300).must_find(ViolationKind::Oversell);
    insta::assert_snapshot!(report::trace(&found.scenario, &found.outcome));
    let fenced = sale.but(|s| s.shop.fencing = Fencing::ReadsAndWrites);
    fenced.sweep(0..300).must_never(ViolationKind::Oversell);
}
