//! Advice from the table without faults.

use fencepost_world::judge::ViolationKind::TwoHolders;

use super::{Rule, Sentence, listed};
use crate::compare::column::{Clients, Column};
use crate::compare::figures::thousandths;
use crate::compare::quiet::{Crash, Load};
use crate::compare::report::{CompareReport, RowReport};

pub const RULES: &[Rule] =
    &[latency, busy_waiting, herds, messages, many_clients, in_turn, crashes];

/// Returns the loads of the locks on servers. Other locks cost no messages, and exclude no other process.
fn loads(report: &CompareReport, clients: Clients) -> Vec<&Load> {
    let rows = report.locks().filter(|row| row.is_on_servers());
    // A lock that excludes no client is fast for the wrong reason.
    let rows = rows.filter(|row| row.cell(Column::Calm).is_none_or(|it| it.count(TwoHolders) == 0));
    rows.filter_map(|row| row.quiet.load(clients)).collect()
}

/// Whether two figures are more than a quarter apart. They come from few runs, so a smaller difference may
/// depend on the seeds.
const fn differ(least: u64, most: u64) -> bool {
    most > least.saturating_add(least / 4)
}

/// The load with the least of a figure, and the one with the most.
fn extremes(loads: Vec<&Load>, figure: fn(&Load) -> Option<u64>) -> Option<[(&Load, u64); 2]> {
    let figures = loads.into_iter().filter_map(|load| Some((load, figure(load)?)));
    let figures: Vec<(&Load, u64)> = figures.collect();
    // The first row wins a tie.
    let least = *figures.iter().min_by_key(|(_, figure)| *figure)?;
    let most = *figures.iter().rev().max_by_key(|(_, figure)| *figure)?;
    differ(least.1, most.1).then_some([least, most])
}

fn of_both(text: String, [least, most]: [(&Load, u64); 2]) -> Sentence {
    Sentence::new(text, [least.0.cell.clone(), most.0.cell.clone()])
}

pub fn latency(report: &CompareReport) -> Option<Sentence> {
    let both = extremes(loads(report, Clients::One), |load| load.wait_p50_us)?;
    let [(quick, least), (slow, most)] = both;
    let text = format!(
        "If clients rarely compete for a lock, compare the time of one grant: {} ms with {}, {} ms with {}.",
        thousandths(least),
        quick.cell.row,
        thousandths(most),
        slow.cell.row,
    );
    Some(of_both(text, both))
}

/// Compares the requests while the lock is taken. The figures for each grant do not show them.
pub fn busy_waiting(report: &CompareReport) -> Option<Sentence> {
    let crashes = report.locks().filter_map(|row| row.quiet.crash.as_ref());
    let asks = crashes.filter_map(|crash| Some((crash, crash.asks_per_1000_s?)));
    let asks: Vec<(&Crash, u64)> = asks.collect();
    let (calm, least) = *asks.iter().min_by_key(|(_, asks)| *asks)?;
    let (busy, most) = *asks.iter().rev().max_by_key(|(_, asks)| *asks)?;
    if !differ(least, most) {
        return None;
    }
    let text = format!(
        "To avoid busy waiting, compare how often a waiting client asks for a lock that is taken: {} times per \
         second with {}, {} times with {}.",
        thousandths(least),
        calm.cell.row,
        thousandths(most),
        busy.cell.row,
    );
    Some(Sentence::new(text, [calm.cell.clone(), busy.cell.clone()]))
}

/// Compares how often clients wake up before their turn.
fn herds(report: &CompareReport) -> Option<Sentence> {
    let both = extremes(loads(report, Clients::ThirtyTwo), |load| load.wake_ups_per_1000_grants)?;
    let [(calm, least), (busy, most)] = both;
    let text = format!(
        "If many clients wait, compare how often they ask again for each grant: with 32 clients, {} times with \
         {}, {} times with {}.",
        thousandths(least),
        calm.cell.row,
        thousandths(most),
        busy.cell.row,
    );
    Some(of_both(text, both))
}

fn messages(report: &CompareReport) -> Option<Sentence> {
    let both = extremes(loads(report, Clients::ThirtyTwo), |load| load.messages_per_1000_grants)?;
    let [(few, least), (many, most)] = both;
    let text = format!(
        "To save messages under contention, compare their number for each grant: with 32 clients, {} with {}, \
         {} with {}.",
        thousandths(least),
        few.cell.row,
        thousandths(most),
        many.cell.row,
    );
    Some(of_both(text, both))
}

/// Compares the throughput with many clients, and names the locks whose throughput collapses.
pub fn many_clients(report: &CompareReport) -> Option<Sentence> {
    let many = loads(report, Clients::OneHundredTwentyEight);
    let [(slow, least), (quick, most)] =
        extremes(many.clone(), |load| Some(load.orders_per_1000_s))?;
    let few = loads(report, Clients::Eight);
    let before = |load: &Load| few.iter().find(|other| other.cell.row == load.cell.row).copied();
    let halved = |load: &&Load| {
        before(load).filter(|before| load.orders_per_1000_s * 2 < before.orders_per_1000_s)
    };
    let collapsed: Vec<(&Load, &Load)> =
        many.into_iter().filter_map(|load| Some((load, halved(&load)?))).collect();
    let mut text = format!(
        "For many clients, compare the orders per second: with 128 clients, {} with {}, {} with {}.",
        thousandths(most),
        quick.cell.row,
        thousandths(least),
        slow.cell.row,
    );
    let mut cells = vec![quick.cell.clone(), slow.cell.clone()];
    if !collapsed.is_empty() {
        let rows: Vec<String> = collapsed.iter().map(|(load, _)| load.cell.row.clone()).collect();
        text += &format!(
            " With {}, 128 clients place less than half as many orders as 8.",
            listed(&rows)
        );
        cells.extend(
            collapsed.iter().flat_map(|(load, before)| [&load.cell, &before.cell]).cloned(),
        );
        cells.dedup();
    }
    Some(Sentence::new(text, cells))
}

pub fn in_turn(report: &CompareReport) -> Option<Sentence> {
    let eight = loads(report, Clients::Eight);
    let share = |load: &Load| load.in_turn_permille;
    let queues: Vec<&Load> = eight
        .iter()
        .filter(|load| share(load).is_some_and(|share| share >= 900))
        .copied()
        .collect();
    let [(crowd, least), _] = extremes(eight, share)?;
    if queues.is_empty() {
        return None;
    }
    let rows: Vec<String> = queues.iter().map(|load| load.cell.row.clone()).collect();
    let text = format!(
        "If clients have to get the lock in turn, choose a queue: among 8 clients, the one that had waited \
         longest got 90 % of the grants or more with {}, and {} % with {}.",
        listed(&rows),
        least / 10,
        crowd.cell.row,
    );
    let cells = queues.iter().map(|load| load.cell.clone()).chain([crowd.cell.clone()]);
    Some(Sentence::new(text, cells))
}

fn crashes(report: &CompareReport) -> Option<Sentence> {
    // With another lease, a lock blocks the others for another time.
    let is_usual = |row: &&RowReport| row.lease_ms == Some(report.lease_ms);
    let crash = |row: &RowReport| row.quiet.crash.clone();
    let mut crashes: Vec<Crash> = report.locks().filter(is_usual).filter_map(crash).collect();
    let freed =
        |crash: &Crash| (crash.freed == crash.crashes).then_some(crash.free_p50_ms).flatten();
    crashes.retain(|crash| crash.crashes > 0);
    let always = crashes.iter().filter_map(|crash| Some((crash, freed(crash)?)));
    let (quick, least) = always.clone().min_by_key(|(_, ms)| *ms)?;
    let (slow, most) = always.rev().max_by_key(|(_, ms)| *ms)?;
    if !differ(least, most) {
        return None;
    }
    let text = format!(
        "A long lease lets a crashed holder block the others for long: with leases of {} s, the next client got \
         the lock after {} s with {} and after {} s with {} (median).",
        report.lease_ms / 1_000,
        thousandths(least),
        quick.cell.row,
        thousandths(most),
        slow.cell.row,
    );
    Some(Sentence::new(text, [quick.cell.clone(), slow.cell.clone()]))
}
