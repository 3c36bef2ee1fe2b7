//! The results of a comparison as plain data. They depend only on the rows and the seeds.

use std::ops::Range;
use std::time::Duration;

use fencepost_scenario::scenario::Backend;
use fencepost_scenario::seeds::show_range;
use fencepost_world::judge::{Level, ViolationKind};
use serde::{Serialize, Serializer};

use super::advice::Sentence;
use super::cell::Cell;
use super::column::Column;
use super::first::SeedsToFirst;
use super::quiet::Quiet;
use super::rows::{BUYERS, LEASE, Row};

/// The results of a comparison.
///
/// ```
/// use fencepost_explore::compare::{self, Clients, Compare, TextOptions, rows};
///
/// let set_nx = rows().into_iter().filter(|row| row.name == "set-nx");
/// let report = Compare::new(set_nx.collect(), 0..1).run()?;
/// let row = report.row("set-nx").expect("the row");
/// assert!(row.cells.iter().all(|cell| cell.seeds == 1));
/// println!("{}", compare::text(&report, &TextOptions::default()));
/// assert!(compare::html(&report).starts_with("<!DOCTYPE html>"));
/// # Ok::<(), compare::CompareError>(())
/// ```
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct CompareReport {
    /// The seeds of every cell.
    #[serde(serialize_with = "as_text")]
    pub seeds: Range<u64>,
    /// The length of the leases and the sessions, in milliseconds. A row can have its own
    /// ([`RowReport::lease_ms`]).
    pub lease_ms: u64,
    /// The number of buyers in every cell.
    pub buyers: u16,
    pub rows: Vec<RowReport>,
    /// The selection guide.
    pub advice: Vec<Sentence>,
    /// The settings that have no effect or cannot work, each behind the name of its row.
    pub warnings: Vec<String>,
}

/// The results of a row.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct RowReport {
    /// The name that the row's cells use.
    pub name: &'static str,
    /// The library or the command, the servers, and the settings that differ from the product's
    /// defaults.
    pub title: &'static str,
    pub recipe: &'static str,
    /// The backend. `None` if the recipe needs no servers.
    pub backend: Option<&'static str>,
    /// The length of the lease or the session, in milliseconds. `None` if nothing ends a grant but
    /// its holder.
    pub lease_ms: Option<u64>,
    /// The level of the worst cell.
    pub level: Level,
    /// Whether the recipe locks at all.
    pub is_lock: bool,
    /// Whether grants carry increasing tokens.
    pub gives_tokens: bool,
    /// Whether these tokens keep growing through a crash or a failover.
    #[serde(skip)]
    pub(super) has_durable_tokens: bool,
    /// Whether the stock is in the lock's own database.
    #[serde(skip)]
    pub(super) has_stock: bool,
    /// The kinds of violations that the row's runs cannot show, with the reasons.
    pub unjudged: Vec<Gap<ViolationKind>>,
    /// The cells, in the order of the columns.
    pub cells: Vec<Cell>,
    /// The columns without a cell, with the reasons.
    pub empty: Vec<Gap<Column>>,
    /// The costs without faults.
    pub quiet: Quiet,
    /// The number of seeds that hunts need to find the first `two-holders`. `None` if the row has
    /// no lock.
    pub first: Option<SeedsToFirst>,
}

/// Something that is missing, and the reason.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Gap<T> {
    /// The missing item.
    pub what: T,
    /// The reason.
    pub why: String,
}

impl CompareReport {
    /// A report without rows.
    pub(super) fn new(seeds: Range<u64>) -> Self {
        Self {
            seeds,
            lease_ms: milliseconds(LEASE),
            buyers: BUYERS,
            rows: Vec::new(),
            advice: Vec::new(),
            warnings: Vec::new(),
        }
    }

    /// Returns the row with this name.
    pub fn row(&self, name: &str) -> Option<&RowReport> {
        self.rows.iter().find(|row| row.name == name)
    }

    /// Returns the number of seeds whose runs failed, in all cells.
    pub fn failed_seeds(&self) -> u64 {
        self.rows.iter().flat_map(|row| &row.cells).map(|cell| cell.failed_seeds).sum()
    }
}

impl RowReport {
    /// Returns a report without measurements.
    pub(super) fn new(row: &Row) -> Self {
        let scenario = &row.scenario;
        Self {
            name: row.name,
            title: row.title,
            recipe: scenario.lock.as_str(),
            backend: scenario.backend.as_ref().map(Backend::as_str),
            lease_ms: scenario.granted_lease().map(milliseconds),
            level: Level::NotJudged,
            is_lock: scenario.lock.is_lock(),
            gives_tokens: scenario.lock_gives_tokens(),
            has_durable_tokens: scenario.has_durable_tokens(),
            has_stock: scenario.has_stock_in_database(),
            unjudged: Vec::new(),
            cells: Vec::new(),
            empty: Vec::new(),
            quiet: Quiet::default(),
            first: None,
        }
    }

    /// Whether the lock is kept on servers, and not in the buyers' memory.
    pub fn is_on_servers(&self) -> bool {
        self.is_lock && self.quiet.crash.is_some()
    }

    /// Returns the cell in a column.
    pub fn cell(&self, column: Column) -> Option<&Cell> {
        self.cells.iter().find(|cell| cell.cell.column == column)
    }

    /// Returns the reason why a column has no cell.
    pub fn why_empty(&self, column: Column) -> Option<&str> {
        self.empty.iter().find(|gap| gap.what == column).map(|gap| gap.why.as_str())
    }
}

impl Serialize for Column {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.as_str())
    }
}

fn milliseconds(time: Duration) -> u64 {
    u64::try_from(time.as_millis()).unwrap_or(u64::MAX)
}

fn as_text<S: Serializer>(range: &Range<u64>, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(&show_range(range))
}
