//! Proves from the versions of znodes that a read was stale. A server answers reads from its own copy, without the leader.

use std::collections::BTreeMap;

use fencepost_core::machine::NodeId;
use fencepost_zookeeper::model::protocol::{Answer, Zxid};

use super::super::exchanges::Exchange;
use super::calls::answer;
use crate::world::history::{History, RecordId};

pub struct Versions<'h> {
    history: &'h History,
    /// The first reply with each version of a znode, and its server. A znode is known by the transaction that created it.
    first: BTreeMap<(Zxid, i64), (RecordId, NodeId)>,
}

/// Returns the znode and the version in the reply of an exchange, and the record that sent it.
fn version(history: &History, it: &Exchange<'_>) -> Option<((Zxid, i64), RecordId)> {
    let sent = it.reply.as_ref()?.1;
    let (Answer::Stat(stat) | Answer::Data { stat, .. }) = answer(history, sent)? else {
        return None;
    };
    Some(((stat.czxid, stat.version.into()), sent))
}

impl<'h> Versions<'h> {
    pub fn of(history: &'h History, exchanges: &[Exchange<'_>]) -> Self {
        let mut first = BTreeMap::new();
        for exchange in exchanges {
            if let Some((version, sent)) = version(history, exchange) {
                let own = (sent, exchange.server);
                let known = first.entry(version).or_insert(own);
                *known = own.min(*known);
            }
        }
        Self { history, first }
    }

    /// Returns a sentence if another server had replied with a later version before this read arrived.
    pub fn lag(&self, read: &Exchange<'_>) -> Option<String> {
        let ((znode, own), _) = version(self.history, read)?;
        let ((_, later), (sent, server)) =
            self.first.range((znode, own + 1)..=(znode, i64::MAX)).next()?;
        let at = self.history.record(*sent)?.at;
        (Some(*sent) < read.arrived).then(|| {
            let [behind, ahead] = [read.server, *server].map(|it| self.history.name(it));
            format!("This read is stale: {behind} answers from its own copy, and {ahead} had version {later} at {at}.")
        })
    }
}
