//! The periodic work of a node: it keeps connections open, sends pings, and marks nodes that do not
//! answer.
//!
//! Source: `cluster.c`, `clusterCron`, which `serverCron` calls ten times a second.

use super::{Cluster, Turn};

/// A handshake may take the node timeout, and this long at least, in milliseconds.
const HANDSHAKE_TIMEOUT_MIN_MS: i64 = 1_000;

impl Cluster {
    /// `clusterCron`: to be called every 100 ms (`run_with_period(100)` in `serverCron`).
    pub(crate) fn cron(&mut self, turn: Turn<'_>) {
        self.turns += 1;
        self.keep_links(turn);
        if self.is_replica() && !turn.facts.follows {
            self.direct_server();
        }
        self.ping_by_chance(turn);
        let has_new_suspect = self.watch_silent_nodes(turn);
        self.check_manual_timeout(turn);
        if self.is_replica() {
            self.go_on_with_manual(turn);
            self.go_on_with_election(turn);
            self.migrate_if_orphaned(turn);
        }
        if has_new_suspect || !self.is_ok {
            self.update_state(turn);
        }
    }

    /// Opens the connections that are not there, and gives up on handshakes. Source: `cluster.c`,
    /// `clusterNodeCronHandleReconnect`. There a connection that is refused at once counts as a
    /// ping; here, as between two hosts, the refusal comes later.
    fn keep_links(&mut self, turn: Turn<'_>) {
        let now_ms = turn.now_ms;
        let handshake_timeout_ms = self.timeout_ms.max(HANDSHAKE_TIMEOUT_MIN_MS);
        let summary = self.others.summary();
        self.pfail_nodes = summary.pfail_nodes;
        if !summary.has_unlinked {
            return;
        }
        let (mut expired, mut without) = (Vec::new(), Vec::new());
        for node in self.others.iter().filter(|node| node.address.is_some()) {
            if node.is_in_handshake() && now_ms - node.created_ms > handshake_timeout_ms {
                expired.push(node.name);
            } else if node.link.is_none() {
                without.push(node.name);
            }
        }
        for name in expired {
            self.remove_node(name);
        }
        for name in without {
            self.open_link(name, turn);
        }
    }
}
