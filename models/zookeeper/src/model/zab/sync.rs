//! The packets that synchronise a follower with its leader.
//!
//! Source: `LearnerHandler.java`, `syncFollower`, `queueCommittedProposals`. The log on disk is
//! never read for it: its file is allocated in pieces of 64 MiB (`FilePadding.java`), which is more
//! than a third of any snapshot here (`ZKDatabase.java`, `calculateTxnLogSizeLimit`), so that a
//! snapshot is sent instead.

use std::sync::Arc;

use crate::model::protocol::{Quorum, SnapshotTree, Zxid};
use crate::model::storage::Database;

/// Returns the packets for a follower whose last transaction is `peer`, and its last transaction
/// after them.
pub(super) fn packets(database: &Database, peer: Zxid) -> (Vec<Quorum>, Zxid) {
    let (window, last) = (database.committed(), database.tree.last_zxid());
    if peer == last {
        return (vec![Quorum::Diff { zxid: last }], last);
    }
    let top = window.back().map_or(last, |newest| newest.zxid);
    let known = window.partition_point(|entry| entry.zxid <= peer);
    let before = window.range(..known).next_back().map(|entry| entry.zxid);
    let after = window.get(known).map(|entry| entry.zxid);
    let opening = match History::of(peer, (before, after), top) {
        History::Prefix => Quorum::Diff { zxid: top },
        History::ForksAfter(zxid) => Quorum::Trunc { zxid },
        History::Unknown => {
            let tree = Arc::new(SnapshotTree(database.tree.clone()));
            return (vec![Quorum::Snap { tree }], last);
        }
    };
    let missing = window.range(known..).flat_map(|entry| {
        [Quorum::Proposal(Arc::clone(entry)), Quorum::Commit { zxid: entry.zxid }]
    });
    (std::iter::once(opening).chain(missing).collect(), top)
}

/// How a follower's log relates to the committed transactions that the leader has in memory.
enum History {
    /// The follower has only transactions that the leader has too.
    Prefix,
    /// The follower's transactions after this one were never committed.
    ForksAfter(Zxid),
    /// The leader cannot tell where the two logs part.
    Unknown,
}

impl History {
    /// `neighbours` are the leader's last transaction up to `peer`, and its first above. `top` is its newest.
    fn of(peer: Zxid, neighbours: (Option<Zxid>, Option<Zxid>), top: Zxid) -> Self {
        // Such a zxid names no transaction, so the follower has nothing to take back.
        let begins_epoch = peer.counter() == 0;
        match neighbours {
            (Some(before), _) if before == peer => Self::Prefix,
            (Some(_), Some(_)) if begins_epoch => Self::Prefix,
            (Some(before), Some(after)) if after.epoch() == peer.epoch() => {
                Self::ForksAfter(before)
            }
            (_, None) if peer > top && !begins_epoch => Self::ForksAfter(top),
            _ => Self::Unknown,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::protocol::{ErrorCode, SessionId};
    use crate::model::storage::Storage;
    use crate::model::tree::DataTree;
    use crate::model::txn::{Proposal, Txn};

    fn proposal(zxid: Zxid) -> Arc<Proposal> {
        let txn = Txn::Error(ErrorCode::NoNode);
        Arc::new(Proposal { zxid, session: SessionId(1), cxid: 0, time_ms: 0, txn })
    }

    fn database(zxids: impl IntoIterator<Item = (u32, u32)>) -> Database {
        let storage = Storage::load(&[].into());
        let mut database = Database::load(DataTree::default(), &storage);
        for (epoch, counter) in zxids {
            let proposal = proposal(Zxid::new(epoch, counter));
            database.tree.apply(&proposal, &mut Vec::new());
            database.keep(proposal);
        }
        database
    }

    fn shown(database: &Database, epoch: u32, counter: u32) -> Vec<String> {
        let (packets, _) = packets(database, Zxid::new(epoch, counter));
        let zxid = |zxid: Zxid| format!("{}.{}", zxid.epoch(), zxid.counter());
        let show = |packet: &Quorum| match packet {
            Quorum::Diff { zxid: to } => format!("diff {}", zxid(*to)),
            Quorum::Trunc { zxid: to } => format!("trunc {}", zxid(*to)),
            Quorum::Snap { tree } => format!("snap {}", zxid(tree.0.last_zxid())),
            Quorum::Proposal(proposal) => format!("proposal {}", zxid(proposal.zxid)),
            Quorum::Commit { zxid: of } => format!("commit {}", zxid(*of)),
            other => panic!("{other:?}"),
        };
        packets.iter().map(show).collect()
    }

    #[test]
    fn who_has_everything_is_sent_nothing() {
        let database = database([(1, 1), (1, 2)]);
        assert_eq!(shown(&database, 1, 2), ["diff 1.2"]);
    }

    #[test]
    fn who_is_behind_is_sent_what_it_lacks() {
        let database = database([(1, 1), (1, 2), (2, 1)]);
        let rest = ["diff 2.1", "proposal 1.2", "commit 1.2", "proposal 2.1", "commit 2.1"];
        assert_eq!(shown(&database, 1, 1), rest);
    }

    #[test]
    fn who_has_what_was_never_agreed_on_takes_it_back() {
        let database = database([(1, 1), (1, 2)]);
        assert_eq!(shown(&database, 1, 7), ["trunc 1.2"]);
        let gap = self::database([(1, 1), (1, 2), (1, 9)]);
        assert_eq!(shown(&gap, 1, 5), ["trunc 1.2", "proposal 1.9", "commit 1.9"]);
    }

    #[test]
    fn an_epoch_in_which_nothing_was_proposed_leaves_nothing_to_take_back() {
        let mut database = database([(1, 1), (3, 1)]);
        assert_eq!(shown(&database, 2, 0), ["diff 3.1", "proposal 3.1", "commit 3.1"]);
        database = self::database([(1, 1)]);
        database.tree.set_last_zxid(Zxid::new(3, 0));
        assert_eq!(shown(&database, 2, 0), ["snap 3.0"]);
    }

    #[test]
    fn who_has_what_an_old_leader_alone_had_is_sent_everything() {
        let database = database([(1, 1), (3, 1)]);
        assert_eq!(shown(&database, 2, 4), ["snap 3.1"]);
    }

    #[test]
    fn who_is_too_far_behind_is_sent_everything() {
        let count = u32::try_from(Database::COMMITTED).unwrap() + 10;
        let database = database((1..=count).map(|counter| (1, counter)));
        assert_eq!(shown(&database, 1, 2), [format!("snap 1.{count}")]);
        assert_eq!(shown(&database, 1, count - 1).len(), 3);
    }
}
