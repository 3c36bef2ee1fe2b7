//! The logs of your own sale. A global subscriber needs a program of its own.

use std::fs::{self, File};

use fencepost::prelude::*;

#[test]
fn a_line_of_a_request_has_its_seed_and_its_node() {
    let path = concat!(env!("CARGO_TARGET_TMPDIR"), "/flash-sale.log");
    tracing_subscriber::fmt().with_ansi(false).with_writer(File::create(path).unwrap()).init();
    let sale = Scenario::redis().with_clients(1, async |_| {
        tracing::info!("a customer asks");
        Err("closed".into())
    });
    sale.with_faults([]).run(7).unwrap();
    let log = fs::read_to_string(path).unwrap();
    for text in ["a customer asks", "request failed"] {
        let line = log.lines().find(|it| it.contains(text)).expect(text);
        assert!(line.contains("seed=7") && line.contains("client-1"), "{line}");
    }
}
