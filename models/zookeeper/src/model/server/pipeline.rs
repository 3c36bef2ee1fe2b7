//! Requests of a server's own clients that wait for the log, and those that wait behind them.
//!
//! A session's requests are carried out in the order in which they came: what follows a write waits until that
//! is committed, a read and a ping as well. A read of a session that waits for nothing is answered at once,
//! with whatever this server has: it may be behind.
//!
//! Source: `CommitProcessor.java`.

use std::collections::VecDeque;

use crate::lean::VecMap;
use crate::machine::{ConnectionId, Context, InputId};
use crate::model::protocol::extra::ExtraOp;
use crate::model::protocol::{ErrorCode, Forwarded, Op, SessionId};
use crate::time::Mono;

/// A request of a client that is connected to this server, or a write that a follower has forwarded.
#[derive(Debug)]
pub(in crate::model) struct ClientRequest {
    pub(in crate::model) connection: ConnectionId,
    pub(in crate::model) session: SessionId,
    /// The client's number for it; 0 for the beginning of a session.
    pub(in crate::model) cxid: i32,
    pub(in crate::model) what: Forwarded,
    /// The leader knows already that it is refused.
    pub(in crate::model) refused: Option<ErrorCode>,
    pub(in crate::model) input: Option<InputId>,
    /// The request that `what` stands for. See [`ExtraOp::queued_as`].
    pub(super) extra: Option<Box<ExtraOp>>,
    pub(super) arrived: Mono,
    /// A follower has forwarded it, and answers it.
    pub(in crate::model) is_remote: bool,
}

impl ClientRequest {
    pub(in crate::model) const fn new(
        connection: ConnectionId,
        session: SessionId,
        cxid: i32,
        what: Forwarded,
        context: &Context<'_>,
    ) -> Self {
        let (input, arrived) = (context.input, context.clock.mono);
        let (refused, extra, is_remote) = (None, None, false);
        Self { connection, session, cxid, what, refused, input, extra, arrived, is_remote }
    }
}

#[derive(Debug)]
pub(in crate::model) struct Pipeline {
    pending: VecMap<SessionId, VecDeque<ClientRequest>>,
    /// The writes among them, in the order in which they will be committed.
    writes: VecDeque<(SessionId, i32)>,
    /// A `sync` waits for the leader's word, as on a follower it does.
    matches_syncs: bool,
}

impl Pipeline {
    pub(in crate::model) const fn new(matches_syncs: bool) -> Self {
        Self { pending: VecMap::new(), writes: VecDeque::new(), matches_syncs }
    }

    pub(super) fn outstanding(&self) -> usize {
        self.pending.values().flatten().filter(|request| !request.is_remote).count()
    }

    fn needs_commit(&self, request: &ClientRequest) -> bool {
        match &request.what {
            Forwarded::Op(Op::Sync { .. }) => self.matches_syncs,
            Forwarded::Op(op) => op.is_write(),
            Forwarded::CreateSession { .. } => true,
        }
    }

    /// Takes a request in, or hands it back when it can be carried out at once.
    pub(in crate::model) fn submit(&mut self, request: ClientRequest) -> Option<ClientRequest> {
        let needs_commit = self.needs_commit(&request);
        if !needs_commit && !self.pending.contains_key(&request.session) {
            return Some(request);
        }
        if needs_commit {
            self.writes.push_back((request.session, request.cxid));
        }
        self.pending.entry(request.session).or_default().push_back(request);
        None
    }

    /// A request is committed: if it is the next that this server waits for, then here it is, with those
    /// behind it that wait for nothing else.
    pub(in crate::model) fn commit(
        &mut self,
        session: SessionId,
        cxid: i32,
    ) -> Option<(ClientRequest, Vec<ClientRequest>)> {
        if self.writes.front() != Some(&(session, cxid)) {
            return None;
        }
        self.writes.pop_front();
        let mut queue = self.pending.remove(&session)?;
        let request = queue.pop_front()?;
        debug_assert!(request.cxid == cxid, "a session's requests are answered in order");
        let mut behind = Vec::new();
        while let Some(next) = queue.pop_front() {
            if self.needs_commit(&next) {
                queue.push_front(next);
                break;
            }
            behind.push(next);
        }
        if !queue.is_empty() {
            self.pending.insert(session, queue);
        }
        Some((request, behind))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn request(session: u64, cxid: i32, op: Op) -> ClientRequest {
        ClientRequest {
            connection: ConnectionId(1),
            session: SessionId(session),
            cxid,
            what: Forwarded::Op(op),
            refused: None,
            input: None,
            extra: None,
            arrived: Mono::from_nanos(0),
            is_remote: false,
        }
    }

    fn write() -> Op {
        Op::Delete { path: "/a".into(), version: -1 }
    }

    #[test]
    fn what_follows_a_write_waits_for_it_and_others_do_not() {
        let mut pipeline = Pipeline::new(true);
        assert!(pipeline.submit(request(1, 1, Op::Ping)).is_some());
        assert!(pipeline.submit(request(1, 2, write())).is_none());
        assert!(pipeline.submit(request(1, 3, Op::Ping)).is_none());
        assert!(pipeline.submit(request(1, 4, write())).is_none());
        assert!(pipeline.submit(request(1, 5, Op::Ping)).is_none());
        assert!(pipeline.submit(request(2, 1, Op::Ping)).is_some());
        // A commit of somebody else's, at another server.
        assert!(pipeline.commit(SessionId(3), 2).is_none());
        let (first, behind) = pipeline.commit(SessionId(1), 2).unwrap();
        assert_eq!((first.cxid, behind.len(), behind[0].cxid), (2, 1, 3));
        let (second, behind) = pipeline.commit(SessionId(1), 4).unwrap();
        assert_eq!((second.cxid, behind[0].cxid), (4, 5));
        assert!(pipeline.submit(request(1, 6, Op::Ping)).is_some());
    }

    #[test]
    fn a_sync_waits_on_a_follower_only() {
        let sync = || Op::Sync { path: "/".into() };
        assert!(Pipeline::new(true).submit(request(1, 1, sync())).is_none());
        assert!(Pipeline::new(false).submit(request(1, 1, sync())).is_some());
    }
}
