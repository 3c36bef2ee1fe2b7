//! What a report of wrong data shows without a proven cause: the writes that `--verify` reads, and
//! above all one that has raised a counter.
//!
//! For example, two copies send `UPDATE orders SET state = 'cancelled' WHERE id = 3`, and each then
//! sends `INCR stock`. The rows show these four writes. They name no mistake, and have no fix.

use std::collections::BTreeSet;
use std::ptr;
use std::time::Duration;

use fencepost_world::SimTime;

use super::raises::{Raise, leading_to, place_of};
use super::rows::{Collision, Event, Side, event, faults, with_outages};
use super::updates::{commits, done};
use crate::log::{Exchange, Log};
use crate::settings::Settings;

/// Without a raise, a report shows so many writes.
const MOST_LAST: usize = 10;

/// Otherwise it shows so many writes on each side of the raise.
const AROUND: usize = 2;

impl Collision {
    /// The harm has come after `from`, and is complete at `until`.
    pub fn of_writes([from, until]: [SimTime; 2], settings: &Settings, log: &Log) -> Option<Self> {
        let raises = Raise::all(log);
        let chosen = likeliest(&raises, from, log);
        let all = Vec::from_iter(commits(log).into_iter().map(|it| it.write));
        let is_read = |it: &&Exchange| {
            log.is_verified(it) || chosen.is_some_and(|raise| it.names(raise.place))
        };
        let asks_server = log.host.verify_reads.is_none_or(|it| it.server);
        // A command that asks the service names no key and no table.
        let read = Vec::from_iter(all.iter().copied().filter(is_read));
        let mut writes = if read.is_empty() && asks_server { all } else { read };
        let (summary, write) = match chosen {
            Some(raise) => {
                let place = writes.iter().position(|it| ptr::eq(*it, raise.write))?;
                writes.truncate(place + AROUND + 1);
                writes.drain(..place.saturating_sub(AROUND));
                writes.extend(history_of(raise, &raises, log));
                let (text, copy) = (event(raise.write).text, raise.write.copy + 1);
                (format!("`{text}` of copy {copy} {}.", raise.in_words()), raise.write)
            }
            None => {
                writes.retain(|it| it.sent <= until);
                writes.drain(..writes.len().saturating_sub(MOST_LAST));
                (String::new(), *writes.last()?)
            }
        };
        let sides = with_outages(sides(&writes, &raises, settings, log), settings, log);
        Some(Self { write: write.request.text.clone(), ..Self::of_sides(summary, &sides, log) })
    }
}

/// Returns the first unusual raise since a time. Without one, it returns the raise next to the
/// fault, or to the end of a run without faults.
fn likeliest<'r, 'l>(
    raises: &'r [Raise<'l>],
    from: SimTime,
    log: &'l Log,
) -> Option<&'r Raise<'l>> {
    let mut since = raises.iter().filter(|it| done(it.write) >= from);
    let first = since.clone().find(|it| it.is_unusual(raises, log));
    first.or_else(|| if from > SimTime::ZERO { since.next() } else { since.next_back() })
}

/// Returns the requests that have led to a raise and to its twin, and the removal of a key that it has set anew.
fn history_of<'l>(raise: &Raise<'l>, all: &[Raise<'l>], log: &'l Log) -> Vec<&'l Exchange> {
    let earlier = log.traffic.exchanges[..place_of(raise.write, log)].iter();
    let last_change = earlier.rev().find(|it| it.has_written() && it.names(raise.place));
    let raises = [Some(raise.write), raise.twin(all, log)].into_iter().flatten();
    let requests = raises.flat_map(|it| leading_to(it, log).chain([it]));
    requests.chain(last_change.filter(|it| it.removes_key())).collect()
}

/// Returns one column for each copy, with the faults that have hit it meanwhile.
fn sides<'l>(
    shown: &[&'l Exchange],
    raises: &[Raise<'l>],
    settings: &Settings,
    log: &'l Log,
) -> Vec<Side<'l>> {
    let places = BTreeSet::from_iter(shown.iter().map(|it| place_of(it, log)));
    let shown = Vec::from_iter(places.into_iter().map(|it| &log.traffic.exchanges[it]));
    let row = |(order, request): (usize, &&'l Exchange)| {
        let row = event(request);
        let is_raise = raises.iter().any(|it| ptr::eq(it.write, *request));
        let text = if is_raise { format!("{}   ← raises", row.text) } else { row.text.clone() };
        // A server runs the requests of one instant in the order in which they were sent.
        Event { text, at: row.at + Duration::from_nanos(order as u64), ..row }
    };
    let times = [shown.iter().map(|it| it.sent).min(), shown.iter().map(|it| done(it)).max()];
    let side = |copy: usize| {
        let own = shown.iter().enumerate().filter(|(_, it)| it.copy == copy);
        let mut rows = Vec::from_iter(own.map(row));
        let first = rows.first()?.request?;
        rows.extend(faults(copy, times.map(Option::unwrap_or_default), settings, log));
        Some((first, rows))
    };
    (0..log.copies.len()).filter_map(side).collect()
}
