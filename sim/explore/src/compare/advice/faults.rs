//! Advice from the table of faults.

use fencepost_core::lean::Order as _;
use fencepost_faults::FaultKind;
use fencepost_timeline::words::count;
use fencepost_world::judge::ViolationKind::{Oversell, TokenRegression, TwoHolders};

use super::{
    Rule, Sentence, by_kind, counted, is_clearly_less, is_conclusive, is_rarer, listed, names,
    rows_of,
};
use crate::compare::cell::Cell;
use crate::compare::column::Column;
use crate::compare::first::SeedsToFirst;
use crate::compare::report::{CompareReport, RowReport};

/// The rules, each with its place among the catalogue's advice.
pub const RULES: &[(u32, Rule)] = &[
    (10, no_lock),
    (20, not_shared),
    (40, pauses),
    (50, rarer_under_pauses),
    (60, clocks),
    (70, fencing),
    (80, tokens_that_go_back),
    (90, no_tokens),
    (100, failovers),
    (1_000, soonest),
];

/// A statement that checks and writes at once has no window.
pub fn no_lock(report: &CompareReport) -> Option<Sentence> {
    let row = report.row("conditional-update")?;
    let race = report.cell("none", Column::Mixed).filter(|cell| cell.count(Oversell) > 0)?;
    if row.cells.iter().any(|cell| cell.count(Oversell) > 0 || !is_conclusive(cell)) {
        return None;
    }
    let seeds: u64 = row.cells.iter().map(|cell| cell.seeds).sum();
    if !is_clearly_less((0, seeds), (race.count(Oversell), race.seeds)) {
        return None;
    }
    let text = format!(
        "If the store can check and write in one statement, use a conditional update instead of a lock: the \
         shop oversold in none of {}. Without either, it oversold in {} of {}.",
        count(seeds, "run", "runs"),
        race.count(Oversell),
        count(race.seeds, "run", "runs"),
    );
    Some(Sentence::new(text, names(row.cells.iter().chain([race]))))
}

/// A lock that each process has for itself.
pub fn not_shared(report: &CompareReport) -> Option<Sentence> {
    let cells =
        report.locks().filter(|row| !row.is_on_servers()).filter_map(|row| row.cell(Column::Calm));
    let cells: Vec<&Cell> = cells.filter(|cell| cell.count(TwoHolders) > 0).collect();
    let first = *cells.first()?;
    let text = format!(
        "A lock has to be shared by all clients: even without faults, there were two holders with {} of {}.",
        counted(&cells, TwoHolders),
        count(first.seeds, "seed", "seeds"),
    );
    Some(Sentence::new(text, names(cells)))
}

pub fn pauses(report: &CompareReport) -> Option<Sentence> {
    let begin = "Do not rely on a lock alone if processes can pause: pauses led to two holders";
    two_holders(report, FaultKind::Pause, begin)
}

fn rarer_under_pauses(report: &CompareReport) -> Option<Sentence> {
    let (broken, mut unbroken) =
        by_kind(report.conclusive(kind(FaultKind::Pause), TwoHolders), TwoHolders);
    let worst = broken.into_iter().rev().max_by_key(|cell| cell.count(TwoHolders))?;
    unbroken.retain(|cell| is_rarer(cell, worst, TwoHolders));
    let text = format!(
        "The same pauses led to two holders less often with {} (in none of {}) than with {}.",
        rows_of(&unbroken),
        count(unbroken.first()?.seeds, "seed", "seeds"),
        counted(&[worst], TwoHolders),
    );
    Some(Sentence::new(text, names(unbroken.into_iter().chain([worst]))))
}

pub fn clocks(report: &CompareReport) -> Option<Sentence> {
    two_holders(report, FaultKind::ClockJump, "Keep clocks from jumping: jumps led to two holders")
}

/// The pairs of cells `mixed` and `fenced` where the first sold too much.
fn fenced(report: &CompareReport) -> Vec<(&Cell, &Cell)> {
    let pair = |mixed| {
        let row = report.locks().find(|row| row.cell(Column::Mixed) == Some(mixed))?;
        let fenced = row.cell(Column::Fenced)?;
        (mixed.count(Oversell) > 0 && fenced.failed_seeds == 0).then_some((mixed, fenced))
    };
    report.conclusive(Column::Mixed, Oversell).into_iter().filter_map(pair).collect()
}

pub fn fencing(report: &CompareReport) -> Option<Sentence> {
    let is_cured = |(mixed, fenced): &(&Cell, &Cell)| {
        // Servers that can repeat a token have only been lucky in these seeds.
        let is_sound = report.row(&fenced.cell.row).is_some_and(|row| row.has_durable_tokens);
        is_sound && fenced.count(Oversell) == 0 && is_rarer(fenced, mixed, Oversell)
    };
    let pairs = fenced(report).into_iter().filter(is_cured);
    let (mixed, fenced): (Vec<&Cell>, Vec<&Cell>) = pairs.unzip();
    let seeds = count(mixed.first()?.seeds, "seed", "seeds");
    let text = format!(
        "Have the store check a fencing token on reads and writes: under mixed faults, the shop then oversold \
         in none of {seeds} with {}. Without the check, it oversold with {} of {seeds}.",
        rows_of(&fenced),
        counted(&mixed, Oversell),
    );
    Some(Sentence::new(text, names(fenced.into_iter().chain(mixed))))
}

fn tokens_that_go_back(report: &CompareReport) -> Option<Sentence> {
    let bad = |(_, fenced): &(&Cell, &Cell)| {
        fenced.count(Oversell) > 0 && fenced.count(TokenRegression) > 0
    };
    let cells: Vec<&Cell> = fenced(report).into_iter().filter(bad).map(|(_, cell)| cell).collect();
    let first = *cells.first()?;
    let text = format!(
        "Take fencing tokens from a counter that survives restarts and failovers: tokens went backwards, and a \
         store that checks them still oversold, with {} of {}.",
        counted(&cells, Oversell),
        count(first.seeds, "seed", "seeds"),
    );
    Some(Sentence::new(text, names(cells)))
}

pub fn no_tokens(report: &CompareReport) -> Option<Sentence> {
    // No token would help a stock in the lock's own transaction: only a lost commit oversells it.
    let needs_tokens = |row: &RowReport| !row.has_durable_tokens && !row.has_stock;
    let mut cells = report.conclusive(Column::Mixed, Oversell);
    cells.retain(|cell| {
        cell.count(Oversell) > 0 && report.row(&cell.cell.row).is_some_and(needs_tokens)
    });
    let first = *cells.first()?;
    let text = format!(
        "If a lock has no fencing token or can repeat one, let the store issue one: under mixed faults, the shop oversold \
         with {} of {}.",
        counted(&cells, Oversell),
        count(first.seeds, "seed", "seeds"),
    );
    Some(Sentence::new(text, names(cells)))
}

/// A replica may lack a lock that its master has granted.
pub fn failovers(report: &CompareReport) -> Option<Sentence> {
    two_holders(
        report,
        FaultKind::Failover,
        "Expect a failover to lose locks: failovers on command, without any other fault, led to two holders",
    )
}

/// Names the locks that have two holders under a kind of fault. The others may need more seeds or another jump, so
/// the sentence does not name them.
fn two_holders(report: &CompareReport, fault: FaultKind, begin: &str) -> Option<Sentence> {
    let (broken, _) = by_kind(report.conclusive(kind(fault), TwoHolders), TwoHolders);
    let first = *broken.first()?;
    let text = format!(
        "{begin} with {} of {}.",
        counted(&broken, TwoHolders),
        count(first.seeds, "seed", "seeds"),
    );
    Some(Sentence::new(text, names(broken)))
}

/// Names the locks that break after the fewest seeds under mixed faults, and the one that takes the most.
fn soonest(report: &CompareReport) -> Option<Sentence> {
    let cells = report.conclusive(Column::Mixed, TwoHolders);
    let rows = cells.into_iter().filter_map(|cell| report.row(&cell.cell.row));
    let mut firsts: Vec<_> = rows.filter_map(|row| row.first.as_ref()).collect();
    // A hunt that found nothing within its seeds took longer than all others.
    let rank = |first: &SeedsToFirst| first.median.unwrap_or(u64::MAX);
    firsts.order_by_key(|first| rank(first));
    let soonest = *firsts.first()?;
    let latest =
        *firsts.iter().find(|first| Some(rank(first)) == firsts.last().map(|last| rank(last)))?;
    let least = soonest.median?;
    let mixed = |first: &SeedsToFirst| report.cell(&first.cell.row, Column::Mixed);
    if latest.median == Some(least) || !is_rarer(mixed(latest)?, mixed(soonest)?, TwoHolders) {
        return None;
    }
    let same = firsts.iter().filter(|first| first.median == Some(least));
    let rows: Vec<String> = same.clone().map(|first| first.cell.row.clone()).collect();
    let most = latest
        .median
        .map_or_else(|| format!("more than {}", latest.seeds_at_most), |median| median.to_string());
    let text = format!(
        "A few seeds prove little: under mixed faults, the median hunt ran {} until it found two holders \
         with {}, and {most} with {}.",
        count(least, "seed", "seeds"),
        listed(&rows),
        latest.cell.row,
    );
    let cells = same.map(|first| first.cell.clone()).chain([latest.cell.clone()]);
    Some(Sentence::new(text, cells))
}

const fn kind(kind: FaultKind) -> Column {
    Column::Kind(kind)
}
