//! What a report of a stuck lock on ZooKeeper shows without a proven cause: the first znode of the
//! queue, its owner, and the last requests of that copy.
//!
//! For example, a copy has the first znode, and its last request was an `exists` for the znode
//! before it, which had gone by then.

use fencepost_core::note::Note;
use fencepost_protocols::Purpose;
use fencepost_world::SimTime;

use super::rows::{Collision, event, faults, with_outages};
use crate::log::{Exchange, Log};
use crate::settings::Settings;

const MOST_LAST: usize = 6;

impl Collision {
    /// `None` unless a copy has the first znode of the lock that was last asked for.
    pub(super) fn of_first_znode(until: SimTime, settings: &Settings, log: &Log) -> Option<Self> {
        let requests = || {
            let all = log.traffic.exchanges.iter();
            all.filter(|it| it.sent <= until && !it.request.is_of_connection())
        };
        let refused = requests()
            .filter(|it| it.request.statement.purpose == Purpose::Lock && !it.is_granted());
        let mut locks = refused.rev().filter_map(|it| it.request.locks.first()?.name.as_deref());
        let znodes = znodes(until, log);
        let (znode, owner) = locks.find_map(|lock| {
            let is_of_lock =
                |path: &str| path == lock || path.rsplit_once('/').is_some_and(|it| it.0 == lock);
            // A lock that is one znode has no children.
            let mut own = znodes.iter().filter(|(path, _)| is_of_lock(path));
            own.clone().find(|(path, _)| path != lock).or_else(|| own.next())
        })?;
        let mut own = Vec::from_iter(requests().filter(|it| Some(it.copy) == *owner));
        // A waiter may ask again and again. On a new connection, it may have missed the first reply.
        let answer = |it: &Exchange| it.reply.as_ref().map(|it| it.rows.clone());
        own.dedup_by(|next, first| {
            (&next.request.text, next.connection) == (&first.request.text, first.connection)
                && answer(next) == answer(first)
        });
        let shown = &own[own.len().saturating_sub(MOST_LAST)..];
        let (first, last) = (*shown.first()?, *shown.last()?);
        let mut rows = Vec::from_iter(shown.iter().map(|it| event(it)));
        rows.extend(faults(last.copy, [first.sent, until], settings, log));
        let summary = format!(
            "The first znode of the lock is {znode}, and belongs to copy {}. These are its last requests.",
            last.copy + 1
        );
        Some(Self::of_sides(summary, &with_outages(vec![(last, rows)], settings, log), log))
    }
}

/// Returns the znodes of a time in the order of their creation, each with the copy that has created it.
fn znodes(at: SimTime, log: &Log) -> Vec<(String, Option<usize>)> {
    let mut all = Vec::new();
    for (_, _, note) in log.run.history.notes().take_while(|(_, it, _)| it.at <= at) {
        match note {
            Note::ZnodeCreated { path, session, .. } => {
                all.push((path, log.lock.sessions.get(&session.0).copied()));
            }
            Note::ZnodeDeleted { path, .. } => all.retain(|(it, _)| *it != path),
            _ => {}
        }
    }
    let text = |path: &[u8]| String::from_utf8_lossy(path).into_owned();
    all.into_iter().map(|(path, owner)| (text(path.as_bytes()), owner)).collect()
}
