//! Follows the opinion of each Sentinel about the master, by the events that it publishes.

use fencepost_core::lean::VecMap;
use fencepost_core::machine::NodeId;
use fencepost_redis::model::address;

#[derive(Clone, Copy, Default)]
pub struct Opinion {
    pub is_master_down: bool,
    /// The master that this is about. A Sentinel that has missed a failover still watches the previous one.
    pub master: Option<NodeId>,
    /// The Sentinel that it wants to lead the failover.
    pub vote: Option<NodeId>,
    pub has_switched: bool,
}

#[derive(Default)]
pub struct Sentinels {
    pub opinions: VecMap<NodeId, Opinion>,
    /// The Sentinel behind each run id that has got a vote.
    candidates: VecMap<String, NodeId>,
}

impl Sentinels {
    /// `asker` is the Sentinel whose message has caused the event.
    pub fn enter(&mut self, sentinel: NodeId, event: &str, detail: &str, asker: Option<NodeId>) {
        let opinion = self.opinions.entry(sentinel).or_default();
        match event {
            "+monitor" => *opinion = Opinion::default(),
            "+sdown" | "-sdown" if detail.starts_with("master") => {
                (opinion.is_master_down, opinion.master) = (event == "+sdown", master_in(detail));
                opinion.vote = opinion.vote.filter(|_| opinion.is_master_down);
            }
            "+new-epoch" => opinion.vote = None,
            "+vote-for-leader" => {
                // The first vote for a candidate is its own, or answers its request.
                let id = detail.split(' ').next().unwrap_or_default().to_owned();
                opinion.vote =
                    Some(*self.candidates.entry(id).or_insert(asker.unwrap_or(sentinel)));
            }
            "+switch-master" => *opinion = Opinion { has_switched: true, ..Opinion::default() },
            _ => {}
        }
    }

    /// Returns the Sentinels with such an opinion.
    pub fn with(&self, is_meant: impl Fn(&Opinion) -> bool) -> Vec<NodeId> {
        self.opinions.iter().filter(|it| is_meant(it.1)).map(|it| *it.0).collect()
    }
}

/// Reads the server in an event such as `master mymaster 10.0.0.2 6379`.
pub fn master_in(detail: &str) -> Option<NodeId> {
    let mut words = detail.strip_prefix("master ")?.split(' ').skip(1);
    address::node(words.next()?.as_bytes(), words.next()?.as_bytes())
}
