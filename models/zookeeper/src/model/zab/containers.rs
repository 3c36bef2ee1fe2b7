//! The leader deletes empty containers once a minute.
//!
//! Curator's parent znodes are containers. The next client creates the parent again, and its sequence numbers begin at 0.
//!
//! Source: `ContainerManager.java` of 3.8.0.

use std::time::Duration;

use crate::model::protocol::Path;
use crate::model::protocol::container::is_container;
use crate::model::tree::DataTree;
use crate::time::Mono;

/// Source: `LeaderZooKeeperServer.java`, the default of `znode.container.checkIntervalMs`.
const INTERVAL: Duration = Duration::from_secs(60);

/// The checks of one leader. They have no timer of their own, so each comes with the next tick.
#[derive(Debug)]
pub(super) struct Containers {
    next_check: Mono,
}

impl Containers {
    pub(super) fn since(epoch_begins: Mono) -> Self {
        Self { next_check: epoch_begins + INTERVAL }
    }

    /// Returns the containers that the leader deletes now.
    pub(super) fn due(&mut self, tree: &DataTree, now: Mono) -> Vec<Path> {
        if now < self.next_check {
            return Vec::new();
        }
        self.next_check = self.next_check + INTERVAL;
        let (mut unvisited, mut empty) = (vec![String::new()], Vec::new());
        while let Some(path) = unvisited.pop() {
            let Some(node) = tree.node(&path) else { continue };
            unvisited.extend(node.children.iter().map(|name| format!("{path}/{name}")));
            // A new container waits for its first child.
            if is_container(&node.data) && node.children.is_empty() && node.stat.creations > 0 {
                empty.push(Path::from(path));
            }
        }
        empty
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use bytes::Bytes;

    use super::*;
    use crate::model::protocol::container::container;
    use crate::model::protocol::{SessionId, Zxid};
    use crate::model::txn::{Proposal, Txn};

    #[test]
    fn only_a_container_that_has_lost_its_children_goes_also_after_a_restart() {
        let create = |path: &str, data| Txn::Create {
            path: path.into(),
            data,
            ephemeral: false,
            parent_cversion: 1,
        };
        let mut txns = Vec::from(["/new", "/busy", "/left"].map(|it| create(it, container())));
        txns.extend(
            ["/plain", "/plain/a", "/busy/a", "/left/a"].map(|it| create(it, Bytes::new())),
        );
        txns.extend(["/plain/a", "/left/a"].map(|it| Txn::Delete { path: it.into() }));
        let all = Proposal {
            zxid: Zxid(1),
            session: SessionId(1),
            cxid: 0,
            time_ms: 0,
            txn: Txn::Multi(txns),
        };
        let mut tree = DataTree::default();
        tree.apply(&Proposal::records(&Proposal::log(&[Arc::new(all)]))[0], &mut Vec::new());
        let tree = DataTree::from_bytes(&tree.to_bytes()).unwrap();

        let start = Mono::from_nanos(0);
        let mut containers = Containers::since(start);
        let due =
            [59, 61, 119, 120].map(|it| containers.due(&tree, start + Duration::from_secs(it)));
        assert_eq!(due, [vec![], vec![Path::from("/left")], vec![], vec![Path::from("/left")]]);
    }
}
