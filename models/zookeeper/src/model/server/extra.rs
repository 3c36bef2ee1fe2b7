//! A server's answers to the reads that only real programs send.
//!
//! Source: `FinalRequestProcessor.java`, `processRequest`.

use super::core::{Core, because};
use super::pipeline::ClientRequest;
use crate::machine::Context;
use crate::model::protocol::extra::{Extra, ExtraAnswer, ExtraOp, WatchMode};

impl Core {
    pub(super) fn answer_extra(
        &mut self,
        request: &ClientRequest,
        op: &ExtraOp,
        context: &mut Context<'_>,
    ) {
        let connection = request.connection;
        if !self.clients.has(connection) {
            return;
        }
        let (tree, watches) = (&self.database.tree, &mut self.clients.watches);
        let mut notices = Vec::new();
        let found = |found| match found {
            Some(true) => ExtraAnswer::Done,
            Some(false) => ExtraAnswer::NoWatcher,
            None => ExtraAnswer::Unreadable,
        };
        let answer = match op {
            ExtraOp::AddWatch { path, mode } => {
                watches.add(path, connection, *mode);
                ExtraAnswer::WatchAdded
            }
            ExtraOp::CheckWatches { path, which } => {
                found(watches.contains(path, connection, *which))
            }
            ExtraOp::RemoveWatches { path, which } => {
                found(watches.remove(path, connection, *which))
            }
            ExtraOp::SetWatches2 { standard, persistent, recursive } => {
                // Only the standard watches fire for the changes that the client has missed.
                watches.set(standard, tree, connection, &mut notices);
                persistent
                    .iter()
                    .for_each(|path| watches.add(path, connection, WatchMode::Persistent));
                recursive
                    .iter()
                    .for_each(|path| watches.add(path, connection, WatchMode::Recursive));
                ExtraAnswer::Done
            }
            ExtraOp::GetEphemerals { prefix } => {
                let prefix = if matches!(prefix.trim_ascii(), "" | "/") { "" } else { prefix };
                let paths = tree.ephemerals(request.session).into_iter();
                ExtraAnswer::Paths(paths.filter(|path| path.starts_with(prefix)).collect())
            }
            ExtraOp::GetAllChildrenNumber { path } => {
                tree.descendants(path).map_or(ExtraAnswer::NoNode, ExtraAnswer::Number)
            }
            // A write gets its answer with its commit.
            ExtraOp::Multi(_) => return,
        };
        let reply = Extra::Reply { xid: request.cxid, zxid: tree.last_zxid(), answer };
        self.notify(notices, context);
        self.statistics.answered(request, context);
        because(request, context, |context| context.send(connection, reply.into()));
    }
}
