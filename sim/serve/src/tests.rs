//! A codec must not depend on how TCP cuts the bytes.

use fencepost_scenario::backends::protocol::Decoded;
use fencepost_scenario::scenario::Backend;
use proptest::prelude::*;

/// Feeds the bytes in pieces of the size `cut`. Returns the messages and the immediate answers.
fn decoded(backend: &str, bytes: &[u8], cut: usize) -> (Vec<Decoded>, Vec<u8>) {
    let mut codec = Backend::named(backend).unwrap().protocol().unwrap().codec();
    let (mut seen, mut out) = (Vec::new(), Vec::new());
    for piece in bytes.chunks(cut) {
        codec.feed(piece);
        loop {
            match codec.decode(&mut out) {
                Decoded::Incomplete => break,
                Decoded::Close => {
                    seen.push(Decoded::Close);
                    return (seen, out);
                }
                message => seen.push(message),
            }
        }
    }
    (seen, out)
}

/// Mixes valid pieces with random bytes.
fn bytes(valid: &'static [&'static [u8]]) -> impl Strategy<Value = Vec<u8>> {
    let piece = prop_oneof![
        3 => prop::sample::select(valid).prop_map(<[u8]>::to_vec),
        1 => prop::collection::vec(any::<u8>(), 0..8),
    ];
    prop::collection::vec(piece, 0..12).prop_map(|pieces| pieces.concat())
}

const RESP: &[&[u8]] = &[
    b"*1\r\n",
    b"*2\r\n",
    b"$4\r\n",
    b"PING\r\n",
    b"\r\n",
    b"*-1\r\n",
    b"$0\r\n\r\n",
    b"*2147483647\r\n",
    b"$536870912\r\n",
    b"set \"a\"\r\n",
];

const JUTE: &[&[u8]] = &[
    &[0, 0, 0, 45],
    &[0; 44],
    &[0],
    &[0, 0, 0, 8, 0, 0, 0, 1, 0, 0, 0, 11],
    &[0, 0, 0, 8, 0, 0, 0, 2, 0, 0, 0, 107],
    &[0, 0, 0, 14, 0, 0, 0, 3, 0, 0, 0, 9, 0, 0, 0, 2, b'/', b'a'],
    &[0, 0, 0, 8, 255, 255, 255, 252, 0, 0, 0, 100],
];

proptest! {
    #[test]
    fn resp_is_the_same_however_it_comes(bytes in bytes(RESP), cut in 1..9_usize) {
        let whole = decoded("redis", &bytes, bytes.len().max(1));
        prop_assert_eq!(decoded("redis", &bytes, cut), whole);
    }

    #[test]
    fn jute_is_the_same_however_it_comes(bytes in bytes(JUTE), cut in 1..9_usize) {
        let whole = decoded("zookeeper", &bytes, bytes.len().max(1));
        prop_assert_eq!(decoded("zookeeper", &bytes, cut), whole);
    }
}
