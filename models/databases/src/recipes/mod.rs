//! The recipes of the locks in databases, with one file for each.

pub mod dynamodb;
pub mod kubernetes;
pub mod lease_row;
pub mod mysql;
pub mod postgresql;
pub mod quartz;
pub mod s3;
pub mod solid_queue;

use fencepost_core::note::Name;
use fencepost_faults::toml::{Table, Text};
use fencepost_product::keys::{read_name, write_name};
use fencepost_product::{Topology, Warning};

use crate::rows::RowsSettings;

const ON_ROWS: &[&str] = &["rows"];

const LOCK_NAME: Text<Name> = Text {
    says: "a text in one line",
    read: |value| read_name(value, "the lock's name"),
    write: write_name,
};

const TIMEOUT: &str = "how long a client waits for a connection or an answer";

/// Reports a value that the library itself refuses.
fn refuse(table: &mut Table<'_>, key: &'static str, library: &str, expected: &str) {
    if let Some(value) = table.get(key) {
        let message = format!("{library} needs a `{key}` of {expected}");
        value.problem(message, format!("expected {expected}"), None);
    }
}

/// A hosted service confirms only writes that it keeps.
fn misplaced_commit(service: &str, backend: Topology<'_>) -> Vec<Warning> {
    let forgets =
        backend.server.downcast_ref().is_some_and(|rows: &RowsSettings| !rows.synchronous_commit);
    Vec::from_iter(
        forgets
            .then(|| Warning::new("synchronous_commit", format!("{service} has no such setting"))),
    )
}
