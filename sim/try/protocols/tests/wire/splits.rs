//! TCP keeps no boundaries of messages, so no operation may depend on them.

use fencepost_protocols::Operation;
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::{Index, select};
use proptest::test_runner::RngSeed;

use crate::decode;
use crate::recordings::{NAMES, turns};

#[test]
fn single_bytes_give_the_same_operations() {
    for turns in NAMES.map(turns) {
        assert_eq!(decode(&turns, &[1]), decode(&turns, &[]));
    }
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: RngSeed::Fixed(1),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn any_split_gives_the_same_operations_even_of_damaged_bytes(
        name in select(&NAMES[..]),
        sizes in vec(1..40_usize, 1..8),
        damages in vec((any::<Index>(), any::<Index>(), prop_oneof![Just(0), Just(0xfe), any::<u8>()]), 0..4),
    ) {
        let mut turns = turns(name);
        for (turn, at, byte) in damages {
            *at.get_mut(&mut turn.get_mut(&mut turns).1) = byte;
        }
        let operations = decode(&turns, &sizes);
        let end = operations.iter().position(|it| matches!(it, Operation::Unreadable(_)));
        prop_assert!(end.is_none_or(|at| at + 1 == operations.len()));
        prop_assert_eq!(operations, decode(&turns, &[]));
    }
}
