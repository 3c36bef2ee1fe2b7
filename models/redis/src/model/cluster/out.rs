//! The outgoing messages of a node. It keeps them until the server sends them at the end of the
//! turn.

use super::{Cluster, NodeName};
use crate::machine::{ConnectionId, Context, DiskOperation, DiskToken};
use crate::message::Message;
use crate::note::Note;

#[derive(Debug)]
pub(super) enum Out {
    Send { connection: ConnectionId, message: Message },
    Close { connection: ConnectionId },
    Connect { to: NodeName },
    Disk { token: DiskToken, operation: DiskOperation },
    Note(Note),
}

impl Cluster {
    /// Hands out what has come up since the last time, in its order.
    #[inline]
    pub(crate) fn flush(&mut self, context: &mut Context<'_>) {
        if !self.out.is_empty() {
            self.hand_out(context);
        }
    }

    fn hand_out(&mut self, context: &mut Context<'_>) {
        let mut all = std::mem::take(&mut self.out);
        for out in all.drain(..) {
            match out {
                Out::Send { connection, message } => context.send(connection, message),
                Out::Close { connection } => context.close(connection),
                Out::Connect { to } => self.connect(to, context),
                Out::Disk { token, operation } => context.disk(token, operation),
                Out::Note(note) => context.note(note),
            }
        }
        // Its memory is used again.
        self.out = all;
    }

    pub(super) fn note(&mut self, event: &'static str, detail: impl Into<String>) {
        self.out.push(Out::Note(Note::Cluster { event, detail: detail.into() }));
    }
}
