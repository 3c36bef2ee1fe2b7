//! The short guide: at most a dozen sentences, the most useful first.
//!
//! Each sentence holds if a rule of the whole guide holds, and rests on the same cells.

use fencepost_core::lean::Order as _;
use fencepost_timeline::words::count;
use fencepost_world::judge::ViolationKind::{self, Oversell, TwoHolders};

use super::{Rule, Sentence, costs, faults, in_order, is_rarer, listed, products};
use crate::catalogue::catalogue;
use crate::compare::cell::Cell;
use crate::compare::column::Column;
use crate::compare::report::CompareReport;

/// The highest number of sentences.
const MOST: usize = 12;

/// A sentence names this many rows, and counts the others.
const NAMED: usize = 3;

/// Shortens the result of a rule to one sentence.
type Say = fn(&Found<'_>) -> String;

/// The rules, each with its place among the catalogue's advice. The most useful to a reader who has to choose a lock
/// come first.
const GUIDE: &[(u32, Rule, Say)] = &[
    (10, faults::no_lock, no_lock),
    (20, fewest, text),
    (30, faults::fencing, fencing),
    (40, faults::no_tokens, no_tokens),
    (50, faults::pauses, pauses),
    (60, faults::failovers, failovers),
    (80, faults::clocks, clocks),
    (1_000, faults::not_shared, not_shared),
    (1_010, costs::in_turn, in_turn),
    (1_020, costs::many_clients, text),
    (1_030, costs::latency, text),
    (1_040, costs::busy_waiting, text),
];

/// Returns the short guide.
pub fn guide(report: &CompareReport) -> Vec<String> {
    let of_rules = GUIDE.iter().map(|(order, rule, say)| {
        (*order, rule(report).map(|sentence| say(&Found::new(report, sentence))))
    });
    let of_entries = catalogue().advice.iter().filter_map(|entry| {
        let brief = entry.brief.as_ref()?;
        Some((brief.order, products::sentence(report, entry, &brief.text).map(|it| it.text)))
    });
    in_order(of_rules.chain(of_entries).collect()).take(MOST).collect()
}

/// The result of a rule.
struct Found<'r> {
    sentence: Sentence,
    /// The cells of the table of faults.
    cells: Vec<&'r Cell>,
}

impl<'r> Found<'r> {
    fn new(report: &'r CompareReport, sentence: Sentence) -> Self {
        let cells = sentence.cells.iter().filter_map(|cell| report.cell(&cell.row, cell.column));
        Self { cells: cells.collect(), sentence }
    }

    /// The rows with a kind of violation.
    fn broken(&self, kind: ViolationKind) -> String {
        few(self.cells.iter().filter(|cell| cell.count(kind) > 0))
    }
}

/// The sentence of the whole guide, which is short.
fn text(found: &Found<'_>) -> String {
    found.sentence.text.clone()
}

/// `set-nx, redlock, redisson and 2 more`.
fn few<'c>(cells: impl Iterator<Item = &'c &'c Cell>) -> String {
    let mut rows: Vec<String> = cells.map(|cell| cell.cell.row.clone()).collect();
    rows.dedup();
    let others = rows.len().saturating_sub(NAMED);
    // One more name is as short as its number.
    if others > 1 {
        rows.truncate(NAMED);
        rows.push(format!("{others} more"));
    }
    listed(&rows)
}

/// The locks that had two holders clearly less often than the lock with the most such runs.
fn fewest(report: &CompareReport) -> Option<Sentence> {
    let mut cells = report.conclusive(Column::Mixed, TwoHolders);
    cells.retain(|cell| report.row(&cell.cell.row).is_some_and(|row| row.is_on_servers()));
    cells.order_by_key(|cell| cell.count(TwoHolders));
    let worst = cells.pop()?;
    cells.retain(|cell| is_rarer(cell, worst, TwoHolders));
    let text = format!(
        "Under mixed faults, two holders were rarer with {} (at most {} of {}) than with {} ({}).",
        few(cells.iter()),
        cells.last()?.count(TwoHolders),
        count(worst.seeds, "seed", "seeds"),
        worst.cell.row,
        worst.count(TwoHolders),
    );
    Some(Sentence::new(text, super::names(cells.into_iter().chain([worst]))))
}

fn no_lock(found: &Found<'_>) -> String {
    let runs = found.cells.iter().filter(|cell| cell.count(Oversell) == 0).map(|cell| cell.seeds);
    format!(
        "If the store can check and write in one statement, you need no lock: the shop oversold in none of {}.",
        count(runs.sum(), "run", "runs"),
    )
}

fn fencing(found: &Found<'_>) -> String {
    format!(
        "Let the store check a fencing token on reads and writes: under mixed faults, no run then \
         oversold with {}.",
        found.broken(Oversell),
    )
}

fn no_tokens(found: &Found<'_>) -> String {
    format!(
        "If a lock has no fencing token or can repeat one, let the store issue one: the shop oversold with {}.",
        found.broken(Oversell),
    )
}

fn pauses(found: &Found<'_>) -> String {
    format!(
        "Do not rely on a lock alone if processes can pause: pauses led to two holders with {}.",
        found.broken(TwoHolders),
    )
}

fn failovers(found: &Found<'_>) -> String {
    format!(
        "Expect a failover to lose locks: it led to two holders with {}.",
        found.broken(TwoHolders)
    )
}

fn clocks(found: &Found<'_>) -> String {
    format!("Keep clocks from jumping: jumps led to two holders with {}.", found.broken(TwoHolders))
}

fn not_shared(found: &Found<'_>) -> String {
    format!(
        "Share the lock between all clients: {} had two holders even without faults.",
        found.broken(TwoHolders),
    )
}

fn in_turn(found: &Found<'_>) -> String {
    // The last cell is the row that keeps the order least.
    let queues = found.sentence.cells.split_last().map_or(&[][..], |(_, queues)| queues);
    let rows: Vec<String> = queues.iter().map(|cell| cell.row.clone()).collect();
    format!("If clients have to get the lock in turn, choose a queue: {}.", listed(&rows))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::compare::cell::CellName;

    #[test]
    fn many_rows_are_counted() {
        let cell = |row: &str| Cell {
            cell: CellName { row: row.to_owned(), column: Column::Mixed },
            level: fencepost_world::judge::Level::Holds,
            seeds: 1,
            violating_seeds: 0,
            violations_by_kind: [].into(),
            first: [].into(),
            fired: [].into(),
            failed_seeds: 0,
            failure: None,
            replay: None,
        };
        let cells = ["a", "b", "c", "d", "e"].map(cell);
        let shown = |rows: usize| few(cells.iter().collect::<Vec<_>>()[..rows].iter());
        assert_eq!([1, 3].map(shown), ["a", "a, b and c"]);
        assert_eq!(shown(4), "a, b, c and d");
        assert_eq!(shown(5), "a, b, c and 2 more");
    }
}
