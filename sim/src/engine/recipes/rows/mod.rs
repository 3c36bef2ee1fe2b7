//! The recipes of products that keep their locks in rows with conditional writes.

mod dynamodb;
mod kubernetes;
mod quartz;
mod s3;
mod solid_queue;

use fencepost_faults::toml::{Table, Text};
use fencepost_models::note::Name;
use fencepost_models::rows::RowsSettings;

pub use self::dynamodb::DynamoDb;
pub use self::kubernetes::Kubernetes;
pub use self::quartz::Quartz;
pub use self::s3::S3;
pub use self::solid_queue::SolidQueue;
use super::Recipe;
use super::compared::Compared;
use crate::backends::Backend;
use crate::keys::{read_name, write_name};

const ON_ROWS: &[&str] = &["rows"];

const LOCK_NAME: Text<Name> = Text {
    says: "a text in one line",
    read: |value| read_name(value, "the lock's name"),
    write: write_name,
};

const TIMEOUT: &str = "how long a client waits for a connection or an answer";

fn row(name: &'static str, title: &'static str, lock: Recipe) -> Compared {
    Compared::new(name, title, lock, Backend::Rows(RowsSettings::default()))
}

/// Reports a value that the library itself refuses.
fn refuse(table: &mut Table<'_>, key: &'static str, library: &str, expected: &str) {
    if let Some(value) = table.get(key) {
        let message = format!("{library} needs a `{key}` of {expected}");
        value.problem(message, format!("expected {expected}"), None);
    }
}

/// A hosted service confirms only writes that it keeps.
fn misplaced_commit(service: &str, backend: Option<&Backend>) -> Vec<String> {
    let forgets = matches!(backend, Some(Backend::Rows(rows)) if !rows.synchronous_commit);
    Vec::from_iter(forgets.then(|| format!("synchronous_commit: {service} has no such setting")))
}
