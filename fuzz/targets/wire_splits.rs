//! Both sides of a connection to a real server: any split of their bytes gives the same operations.
//!
//! The first byte is the size of the pieces. The rest has the form of `sim/try/protocols/tests/recordings`.

#![no_main]

use fencepost_protocols::{Decoder, Operation};
use libfuzzer_sys::fuzz_target;

fuzz_target!(|input: &[u8]| {
    let Some((cut, lines)) = input.split_first() else { return };
    assert_eq!(read(lines, usize::from(*cut).max(1)), read(lines, usize::MAX));
});

fn read(lines: &[u8], cut: usize) -> Vec<Operation> {
    let (mut decoder, mut operations) = (Decoder::default(), Vec::new());
    for line in lines.split(|it| *it == b'\n') {
        let [side, _, bytes @ ..] = line else { continue };
        let read = if *side == b'<' { Decoder::from_server } else { Decoder::from_client };
        unescaped(bytes).chunks(cut).for_each(|piece| operations.extend(read(&mut decoder, piece)));
    }
    operations
}

fn unescaped(mut rest: &[u8]) -> Vec<u8> {
    let mut bytes = Vec::new();
    while let Some(&first) = rest.split_off_first() {
        let digits = rest.get(..2).filter(|_| first == b'%').and_then(|it| str::from_utf8(it).ok());
        let escaped = digits.and_then(|it| u8::from_str_radix(it, 16).ok());
        rest = &rest[if escaped.is_some() { 2 } else { 0 }..];
        bytes.push(escaped.unwrap_or(first));
    }
    bytes
}
