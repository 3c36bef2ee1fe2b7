//! The written fault of `docs/rust.md`.

use fencepost::prelude::*;

#[test]
fn a_paused_holder_oversells() {
    let pause = Fault::pause(Who::Holder).at(When::StockSeen).lasting(Duration::from_secs(15));
    let sale = Scenario::redis().with_lease(Duration::from_secs(10)).with_faults([pause]);
    let run = sale.run(0).unwrap();
    assert!(run.oversold() > 0);
    insta::assert_snapshot!(sale.story(&run));
    sale.with_token(TokenFrom::Store).sweep(0..20).must_never(ViolationKind::Oversell);
}
