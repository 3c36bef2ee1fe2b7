//! A server's answers to the four-letter words `srvr` and `envi`.
//!
//! Source: `StatCommand.java`, `ServerStats.java`, `EnvCommand.java`.

use super::Server;
use super::pipeline::ClientRequest;
use crate::machine::Context;
use crate::model::protocol::Zxid;
use crate::model::protocol::extra::Word;
use crate::model::txn::Proposal;

/// The traffic with clients since the server began to serve.
#[derive(Debug, Default)]
pub(super) struct Statistics {
    pub(super) received: u64,
    pub(super) sent: u64,
    answers: u64,
    least_ms: u64,
    most_ms: u64,
    total_ms: u64,
}

impl Statistics {
    pub(super) fn answered(&mut self, request: &ClientRequest, context: &Context<'_>) {
        let ms = context.clock.mono.as_millis().saturating_sub(request.arrived.as_millis());
        self.least_ms = if self.answers == 0 { ms } else { self.least_ms.min(ms) };
        self.most_ms = self.most_ms.max(ms);
        self.total_ms = self.total_ms.saturating_add(ms);
        self.answers += 1;
        self.sent += 1;
    }

    /// The average has one to four decimals.
    fn latency(&self) -> String {
        let average = self.total_ms.saturating_mul(10_000) / self.answers.max(1);
        let decimals = format!("{:04}", average % 10_000);
        let decimals = decimals.trim_end_matches('0');
        format!("{}/{}.{decimals:0<1}/{}", self.least_ms, average / 10_000, self.most_ms)
    }
}

impl Server {
    pub(super) fn answer_word(&mut self, word: Word) -> String {
        // Clients parse the number, the revision and the date.
        let version =
            format!("{}-fencepost, built on 2026-01-01 00:00 UTC", self.core.release.number());
        self.core.statistics.received += 1;
        let text = match word {
            Word::Srvr => self.srvr(&version),
            Word::Envi => format!("Environment:\nzookeeper.version={version}\n"),
        };
        self.core.statistics.sent += 1;
        text
    }

    fn srvr(&self, version: &str) -> String {
        let core = &self.core;
        let Some(pipeline) = &core.pipeline else {
            return "This ZooKeeper instance is not currently serving requests\n".to_owned();
        };
        let (mode, proposals) = match self.epoch_led() {
            _ if core.settings.servers.len() == 1 => ("standalone", String::new()),
            Some(epoch) => ("leader", self.proposal_sizes(epoch)),
            None => ("follower", String::new()),
        };
        format!(
            "Zookeeper version: {version}\nLatency min/avg/max: {}\nReceived: {}\nSent: {}\n\
             Connections: {}\nOutstanding: {}\nZxid: {:#x}\nMode: {mode}\nNode count: {}\n{proposals}",
            core.statistics.latency(),
            core.statistics.received,
            core.statistics.sent,
            // The connection that asks counts too.
            core.clients.count() + 1,
            pipeline.outstanding(),
            self.tree().last_zxid().0,
            self.tree().node_count(),
        )
    }

    /// The sizes are those in the model's log, which has no ACLs and digests.
    fn proposal_sizes(&self, epoch: u32) -> String {
        let logged = self.core.storage.logged_after(Zxid::new(epoch, 0));
        let sizes: Vec<usize> = logged.chunks(1).map(|one| Proposal::log(one).len()).collect();
        let shown = [sizes.last(), sizes.iter().min(), sizes.iter().max()];
        let shown = shown.map(|size| size.map_or_else(|| "-1".to_owned(), usize::to_string));
        format!("Proposal sizes last/min/max: {}\n", shown.join("/"))
    }
}
