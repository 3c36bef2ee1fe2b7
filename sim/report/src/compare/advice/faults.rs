//! Advice from the table of faults.

use fencepost_faults::FaultKind;
use fencepost_models::lean::Order as _;

use super::{Rule, Sentence, by_kind, counted, is_clearly_less, is_rarer, listed, names, rows_of};
use crate::compare::cell::Cell;
use crate::compare::column::Column;
use crate::compare::first::SeedsToFirst;
use crate::compare::report::CompareReport;
use crate::judge::ViolationKind::{
    self, ForeignRelease, Oversell, StuckLock, TokenRegression, TwoHolders,
};
use crate::writing::words::count;

pub const RULES: &[Rule] = &[
    no_lock,
    not_shared,
    pooled_sessions,
    pauses,
    rarer_under_pauses,
    clocks,
    fencing,
    tokens_that_go_back,
    no_tokens,
    failovers,
    waiting_for_replicas,
    syncing,
    syncing_redlock,
    disconnected,
    bare_del,
    two_commands,
    soonest,
];

/// A statement that checks and writes at once has no window.
pub fn no_lock(report: &CompareReport) -> Option<Sentence> {
    let row = report.row("conditional-update")?;
    let race = report.cell("none", Column::Mixed).filter(|cell| cell.count(Oversell) > 0)?;
    let says_something = |cell: &Cell| cell.is_telling() && cell.failed_seeds == 0;
    if row.cells.iter().any(|cell| cell.count(Oversell) > 0 || !says_something(cell)) {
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

/// The lock of a session that a pooler lends to several clients.
fn pooled_sessions(report: &CompareReport) -> Option<Sentence> {
    let cell =
        report.cell("pg-advisory-pooled", Column::Calm).filter(|it| it.count(TwoHolders) > 0)?;
    let text = format!(
        "Behind a pooler in transaction mode, use the lock of a transaction: even without faults, there were two \
         holders with {} of {}.",
        counted(&[cell], TwoHolders),
        count(cell.seeds, "seed", "seeds"),
    );
    Some(Sentence::new(text, names(vec![cell])))
}

/// Whose holder is paused, of those that others can follow.
pub fn pauses(report: &CompareReport) -> Option<Sentence> {
    let (broken, _) = by_kind(report.told(kind(FaultKind::Pause), TwoHolders), TwoHolders);
    let first = *broken.first()?;
    let text = format!(
        "Do not rely on a lock alone if processes can pause: pauses led to two holders with {} of {}.",
        counted(&broken, TwoHolders),
        count(first.seeds, "seed", "seeds"),
    );
    Some(Sentence::new(text, names(broken)))
}

fn rarer_under_pauses(report: &CompareReport) -> Option<Sentence> {
    let (broken, mut unbroken) =
        by_kind(report.told(kind(FaultKind::Pause), TwoHolders), TwoHolders);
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

/// Whose leases are measured on a clock that can be set.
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
    report.told(Column::Mixed, Oversell).into_iter().filter_map(pair).collect()
}

pub fn fencing(report: &CompareReport) -> Option<Sentence> {
    let is_cured = |(mixed, fenced): &(&Cell, &Cell)| {
        fenced.count(Oversell) == 0 && is_rarer(fenced, mixed, Oversell)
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
    let gives_none = |cell: &&Cell| {
        cell.count(Oversell) > 0 && report.row(&cell.cell.row).is_some_and(|row| !row.gives_tokens)
    };
    let cells = report.told(Column::Mixed, Oversell);
    // No token would help a stock in the lock's own transaction: only a lost commit oversells it.
    let needs_tokens = |cell: &&Cell| !cell.cell.row.starts_with("pg-row-stock");
    let cells: Vec<&Cell> = cells.into_iter().filter(gives_none).filter(needs_tokens).collect();
    let first = *cells.first()?;
    let text = format!(
        "If two holders can do harm, avoid locks without fencing tokens: under mixed faults, the shop oversold \
         with {} of {}.",
        counted(&cells, Oversell),
        count(first.seeds, "seed", "seeds"),
    );
    Some(Sentence::new(text, names(cells)))
}

/// What a replica has need not be what its master has granted.
pub fn failovers(report: &CompareReport) -> Option<Sentence> {
    two_holders(
        report,
        FaultKind::Failover,
        "Expect a failover to lose locks: failovers on command, without any other fault, led to two holders",
    )
}

/// Which locks have two holders under a kind of fault. The others may need more seeds or another jump, so
/// the sentence does not name them.
fn two_holders(report: &CompareReport, fault: FaultKind, begin: &str) -> Option<Sentence> {
    let (broken, _) = by_kind(report.told(kind(fault), TwoHolders), TwoHolders);
    let first = *broken.first()?;
    let text = format!(
        "{begin} with {} of {}.",
        counted(&broken, TwoHolders),
        count(first.seeds, "seed", "seeds"),
    );
    Some(Sentence::new(text, names(broken)))
}

pub fn waiting_for_replicas(report: &CompareReport) -> Option<Sentence> {
    fewer_two_holders(
        report,
        ["set-nx-sentinel", "set-nx-sentinel-wait"],
        &[FaultKind::Failover, FaultKind::Crash, FaultKind::PowerLoss, FaultKind::Partition],
        "With replicas, count a grant only after a replica has acknowledged it (WAIT): under failovers, crashes, \
         power losses and partitions",
    )
}

pub fn syncing(report: &CompareReport) -> Option<Sentence> {
    fewer_two_holders(
        report,
        ["set-nx", "set-nx-fsync"],
        &[FaultKind::Crash, FaultKind::PowerLoss],
        "If a single Redis may restart, let it sync every write to disk: under crashes and power losses",
    )
}

fn syncing_redlock(report: &CompareReport) -> Option<Sentence> {
    fewer_two_holders(
        report,
        ["redlock", "redlock-fsync"],
        &[FaultKind::Crash, FaultKind::PowerLoss],
        "If RedLock's servers may restart, let them sync every write to disk: under crashes and power losses",
    )
}

pub fn disconnected(report: &CompareReport) -> Option<Sentence> {
    fewer_two_holders(
        report,
        ["zookeeper-ignores", "zookeeper"],
        &[FaultKind::Partition, FaultKind::OneWayPartition],
        "With ZooKeeper, stop work as soon as the client is disconnected: under partitions",
    )
}

/// A setting that leaves fewer runs with two holders: the second row has it.
fn fewer_two_holders(
    report: &CompareReport,
    rows: [&str; 2],
    faults: &[FaultKind],
    begin: &str,
) -> Option<Sentence> {
    let columns: Vec<Column> = faults.iter().copied().map(kind).collect();
    let (without, with, pairs) = fewer(report, rows, &columns, TwoHolders)?;
    let text = format!("{begin}, {} had two holders instead of {without}.", runs(with));
    Some(Sentence::new(text, names(pairs)))
}

pub fn bare_del(report: &CompareReport) -> Option<Sentence> {
    let columns: Vec<Column> = Column::of_faults().collect();
    let rows = ["set-nx-plain-del", "set-nx"];
    let (without, with, pairs) = fewer(report, rows, &columns, ForeignRelease)?;
    let text = format!(
        "Release with compare-and-delete: a bare DEL removed the lock of another client in {}, \
         compare-and-delete in {with}.",
        runs(without),
    );
    Some(Sentence::new(text, names(pairs)))
}

pub fn two_commands(report: &CompareReport) -> Option<Sentence> {
    let columns: Vec<Column> = Column::of_faults().collect();
    let (without, with, pairs) = fewer(report, ["setnx-expire", "set-nx"], &columns, StuckLock)?;
    let text = format!(
        "Set the key and its expiry in one command: the lock got stuck in {} with SETNX and then EXPIRE, \
         and in {with} with SET NX PX.",
        runs(without),
    );
    Some(Sentence::new(text, names(pairs)))
}

/// Who breaks soonest under mixed faults, and who latest.
fn soonest(report: &CompareReport) -> Option<Sentence> {
    let cells = report.told(Column::Mixed, TwoHolders);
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

/// In how many runs of these columns the first row shows a kind, and in how many the second, if those are fewer
/// by more than chance has it; with the cells of both. Cells that say nothing make the comparison none.
fn fewer<'r>(
    report: &'r CompareReport,
    [one, other]: [&str; 2],
    columns: &[Column],
    kind: ViolationKind,
) -> Option<(u64, u64, Vec<&'r Cell>)> {
    let pairs = columns
        .iter()
        .filter_map(|column| Some([report.cell(one, *column)?, report.cell(other, *column)?]));
    let pairs: Vec<[&Cell; 2]> = pairs.collect();
    let is_told = |cell: &Cell| cell.is_telling() && cell.failed_seeds == 0;
    if !pairs.iter().flatten().all(|cell| is_told(cell)) {
        return None;
    }
    let sum = |place: usize| pairs.iter().map(|pair| pair[place].count(kind)).sum::<u64>();
    let (without, with) = (sum(0), sum(1));
    let seeds = |place: usize| pairs.iter().map(|pair| pair[place].seeds).sum::<u64>();
    let is_clear = is_clearly_less((with, seeds(1)), (without, seeds(0)));
    is_clear.then(|| (without, with, pairs.into_iter().flatten().collect()))
}

fn runs(runs: u64) -> String {
    count(runs, "run", "runs")
}

const fn kind(kind: FaultKind) -> Column {
    Column::Kind(kind)
}
