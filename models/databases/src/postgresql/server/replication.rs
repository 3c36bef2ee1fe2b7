//! Streaming replication and failover.
//!
//! PostgreSQL leaves a failover to other programs: they stop the old primary, rewind it, and point all
//! standbys to the new one. Here the primary connects to the other servers and sends its log. A server
//! that sees a greater timeline follows it. So an old primary works on until the new one reaches it.

use std::borrow::Cow;
use std::time::Duration;

use serde::Serialize;

use super::log::{Record, Timeline};
use super::{RETRY, Server};
use crate::lean::Order as _;
use crate::machine::{ConnectionId, Context, NodeId};
use crate::payload::Protocol;
use crate::postgresql::event;

/// The time between two attempts to connect a standby. Source: `postgresql.conf.sample` of
/// PostgreSQL 15.
pub const WAL_RETRIEVE_RETRY_INTERVAL: Duration = Duration::from_secs(5);

/// A message between a primary and a standby.
#[derive(Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Stream {
    /// The next records on the primary's disk. The first message on a connection has all of them.
    Wal { timeline: Timeline, records: Vec<Record> },
    /// The number of records on the standby's disk.
    Flushed(usize),
}

impl Protocol for Stream {
    fn name(&self) -> Cow<'_, str> {
        Cow::Borrowed(match self {
            Self::Wal { .. } => "wal",
            Self::Flushed(_) => "flushed",
        })
    }

    fn bytes(&self) -> usize {
        match self {
            Self::Wal { records, .. } => size_of_val(&records[..]),
            Self::Flushed(_) => 0,
        }
    }
}

/// What a primary knows of a standby.
#[derive(Debug)]
pub struct Standby {
    node: NodeId,
    /// How many records it was sent. `None` until the connection is open.
    sent: Option<usize>,
    flushed: usize,
}

impl Server {
    pub(super) fn call_standbys(&mut self, context: &mut Context<'_>) {
        for &node in self.cluster.nodes.iter().filter(|node| **node != self.node) {
            if self.standbys.values().all(|standby| standby.node != node) {
                self.standbys
                    .insert(context.connect(node), Standby { node, sent: None, flushed: 0 });
            }
        }
    }

    pub(super) fn reach_standby(&mut self, id: ConnectionId) {
        self.standbys.entry(id).and_modify(|standby| standby.sent = Some(0));
    }

    pub(super) fn lose_server(&mut self, id: ConnectionId, context: &mut Context<'_>) {
        self.upstream.take_if(|upstream| *upstream == id);
        if self.standbys.remove(&id).is_some() {
            context.set_timer(RETRY, WAL_RETRIEVE_RETRY_INTERVAL);
        }
    }

    pub(super) fn send_log(&mut self, context: &mut Context<'_>) {
        let (timeline, flushed) = (self.log.timeline(), self.log.flushed());
        // A promotion counts when it is on disk.
        let is_promoted = || timeline.number == 1 || flushed.contains(&Record::Promotion(timeline));
        for (id, standby) in &mut self.standbys {
            debug_assert!(
                standby.sent <= Some(flushed.len()),
                "a standby gets only flushed records"
            );
            debug_assert!(standby.flushed <= standby.sent.unwrap_or(0), "no standby is ahead");
            if let Some(sent) = standby.sent.filter(|sent| *sent < flushed.len())
                && (sent > 0 || is_promoted())
            {
                context
                    .send(*id, Stream::Wal { timeline, records: flushed[sent..].to_vec() }.into());
                standby.sent = Some(flushed.len());
            }
        }
    }

    /// Returns how many records this server and enough standbys have on disk.
    pub(super) fn replicated(&self) -> usize {
        let own = self.log.flushed().len();
        let Some(last) = self.cluster.settings.synchronous_standbys.checked_sub(1) else {
            return own;
        };
        let mut flushed: Vec<usize> = self.standbys.values().map(|it| it.flushed).collect();
        flushed.order();
        flushed.into_iter().nth_back(usize::from(last)).unwrap_or(0).min(own)
    }

    pub(super) fn take_stream(
        &mut self,
        id: ConnectionId,
        stream: &Stream,
        context: &mut Context<'_>,
    ) {
        match stream {
            Stream::Flushed(count) => {
                self.standbys.entry(id).and_modify(|standby| standby.flushed = *count);
            }
            Stream::Wal { timeline, records } => {
                if self.upstream != Some(id) && !self.follow(id, *timeline, records, context) {
                    return context.close(id);
                }
                records.iter().for_each(|record| _ = self.log.append(*record));
                debug_assert!(
                    self.log.timeline() == *timeline,
                    "a standby has its primary's timeline"
                );
                self.log.flush(context);
            }
        }
    }

    /// Gives up the own log for that of a primary. Returns false if the server refuses.
    fn follow(
        &mut self,
        id: ConnectionId,
        timeline: Timeline,
        log: &[Record],
        context: &mut Context<'_>,
    ) -> bool {
        let own = self.log.timeline();
        // A primary that lacks records of its own timeline has lost its disk.
        if timeline < own || timeline == own && !log.starts_with(self.log.records()) {
            return false;
        }
        if timeline > own {
            let common = self.log.records().iter().zip(log).take_while(|(own, its)| own == its);
            let lost = self.log.records()[common.count()..].iter();
            let detail = lost.filter(|it| matches!(it, Record::Order { .. })).count().to_string();
            let (event, peer) = (event::PRIMARY_CHANGED, timeline.primary);
            context.note(self.cluster.dialect.note(event, peer, detail));
            self.end_sessions(context);
            std::mem::take(&mut self.standbys).into_keys().for_each(|id| context.close(id));
            context.cancel_timer(RETRY);
        }
        if let Some(old) = self.upstream.replace(id) {
            context.close(old);
        }
        self.log.clear();
        true
    }

    /// Tells the primary how much of its log is on this disk.
    pub(super) fn confirm(&self, context: &mut Context<'_>) {
        if let Some(upstream) = self.upstream {
            context.send(upstream, Stream::Flushed(self.log.flushed().len()).into());
        }
    }

    pub(super) fn promote(&mut self, context: &mut Context<'_>) {
        if self.is_primary() {
            return;
        }
        if let Some(upstream) = self.upstream.take() {
            context.close(upstream);
        }
        let Timeline { number, primary: peer } = self.log.timeline();
        self.log.append(Record::Promotion(Timeline { number: number + 1, primary: self.node }));
        let (event, detail) = (event::STANDBY_PROMOTED, String::new());
        context.note(self.cluster.dialect.note(event, peer, detail));
        self.open(context);
    }
}
