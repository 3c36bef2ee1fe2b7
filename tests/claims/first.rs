//! The first test of `docs/rust.md`.

use fencepost::prelude::*;

#[test]
fn a_database_token_prevents_overselling() {
    let sale = Scenario::redis(); // or sentinel(), redlock(), zookeeper()
    let found = sale.clone().sweep(0..300).must_find(ViolationKind::Oversell);
    insta::assert_snapshot!(found.story());
    sale.with_token(TokenFrom::Store).sweep(0..300).must_never(ViolationKind::Oversell);
}
