//! Clients in the order in which their data arrived. The gateway serves them in this order, like a
//! server that reads its sockets in the order in which they became ready.

use std::collections::{BTreeSet, VecDeque};

use crate::gateway::ClientId;

/// Clients that wait for their turn. Each client is in the queue at most once.
#[derive(Debug, Default)]
pub struct Queue {
    order: VecDeque<ClientId>,
    waiting: BTreeSet<ClientId>,
}

impl Queue {
    /// Adds a client at the end, if it is not in the queue.
    pub fn push(&mut self, id: ClientId) {
        if self.waiting.insert(id) {
            self.order.push_back(id);
        }
    }

    /// Removes a client. Its entry in the order stays until the next [`Queue::take`].
    pub fn remove(&mut self, id: ClientId) {
        self.waiting.remove(&id);
    }

    pub fn is_empty(&self) -> bool {
        self.waiting.is_empty()
    }

    /// Returns the waiting clients, in no order.
    pub fn iter(&self) -> impl Iterator<Item = ClientId> {
        self.waiting.iter().copied()
    }

    /// Removes all clients and returns them in order.
    pub fn take(&mut self) -> VecDeque<ClientId> {
        let mut order = std::mem::take(&mut self.order);
        order.retain(|id| self.waiting.remove(id));
        order
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_waiting_client_keeps_its_place() {
        let mut queue = Queue::default();
        for id in [7, 3, 7, 5, 3] {
            queue.push(ClientId(id));
        }
        assert!(queue.iter().eq([3, 5, 7].map(ClientId)));
        assert_eq!(queue.take(), [7, 3, 5].map(ClientId));
        assert_eq!(queue.iter().count(), 0);
        queue.push(ClientId(3));
        assert_eq!(queue.take(), [ClientId(3)]);
    }

    #[test]
    fn a_removed_client_is_skipped() {
        let mut queue = Queue::default();
        for id in [7, 3, 5] {
            queue.push(ClientId(id));
        }
        queue.remove(ClientId(3));
        assert!(queue.iter().eq([5, 7].map(ClientId)));
        assert_eq!(queue.take(), [7, 5].map(ClientId));
        queue.push(ClientId(9));
        queue.remove(ClientId(9));
        assert!(queue.take().is_empty() && queue.iter().next().is_none());
    }
}
