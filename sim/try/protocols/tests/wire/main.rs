//! Tests of whole connections. `tests/recordings/record.py` makes the recordings.

mod recordings;
mod splits;
mod written;

use fencepost_protocols::{Decoder, Operation};

/// The bytes that one side sends before the other speaks. The flag is set for the client.
type Turn = (bool, Vec<u8>);

/// Decodes the turns in pieces. Their sizes repeat.
fn decode(turns: &[Turn], sizes: &[usize]) -> Vec<Operation> {
    let (mut decoder, mut operations) = (Decoder::default(), Vec::new());
    let mut sizes = sizes.iter().cycle();
    for (is_client, bytes) in turns {
        let read = if *is_client { Decoder::from_client } else { Decoder::from_server };
        let mut rest = &bytes[..];
        while !rest.is_empty() {
            let piece;
            (piece, rest) =
                rest.split_at(sizes.next().map_or(rest.len(), |it| rest.len().min(*it)));
            operations.extend(read(&mut decoder, piece));
        }
    }
    operations
}

/// Writes all of an operation that is not empty.
fn line(operation: &Operation) -> String {
    let part = |is_shown: bool, text: String| if is_shown { text } else { String::new() };
    let line = match operation {
        Operation::Unreadable(reason) => format!("! {reason}"),
        Operation::Request(it) => {
            let accesses = it.accesses.iter().map(|it| {
                let kind = if it.is_insert {
                    "inserts"
                } else if it.is_write {
                    "writes"
                } else {
                    "reads"
                };
                let locks = part(it.locks_rows, " and locks".into());
                format!(" | {kind}{locks} {} {:?} {:?}", it.place, it.filter, it.columns)
            });
            let locks = it.locks.iter().map(|it| format!(" | lock {:?}", it.name));
            let data = String::from_iter(accesses.chain(locks)) + &part(it.is_cut, " | cut".into());
            format!(
                "{} > {} | {:?} {}{data}",
                it.number, it.text, it.statement.purpose, it.statement.name
            )
        }
        Operation::Reply(it) => [
            format!("{} < {}", it.request, it.status.map_or(it.count, u64::from)),
            part(
                !it.columns.is_empty() || !it.rows.is_empty(),
                format!(" {:?} {:?}", it.columns, it.rows),
            ),
            it.error.as_ref().map(|it| format!(" | {it}")).unwrap_or_default(),
            part(it.is_in_transaction, " | in a transaction".into()),
            part(it.is_rolled_back, " | rolled back".into()),
        ]
        .concat(),
    };
    line.replace('"', "").replace("\\\\", "\\").replace(" []", "")
}
