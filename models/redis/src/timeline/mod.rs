//! Sentences for the notes of Redis, Sentinel and Redis Cluster.

mod permits;
mod steps;

use std::collections::BTreeSet;

use fencepost_core::machine::NodeId;
use fencepost_core::note::{Freed, Name, Note};
use fencepost_product::timeline::{Sentence, Timeline, Unit, View, Weight, sentence};
use fencepost_world::history::{Event, History, Record, RecordId};
use fencepost_world::owners::LockChange;

use crate::model::address;

pub struct Redis;

impl Timeline for Redis {
    fn knows(&self, note: &Note) -> bool {
        matches!(
            note,
            Note::KeySet { .. }
                | Note::KeyDeleted { .. }
                | Note::KeyExpired { .. }
                | Note::KeyEvicted { .. }
                | Note::MemberSet { .. }
                | Note::MemberRemoved { .. }
                | Note::ReplicaOf { .. }
                | Note::Promoted
                | Note::Synced { .. }
                | Note::Sentinel { .. }
                | Note::Cluster { .. }
        )
    }

    fn say(&self, state: &dyn View<'_>, record: &Record, note: &Note) -> Option<Sentence> {
        use Weight::{Notable, Ordinary, Quiet};
        let name = state.name(record.node);
        let (weight, text) = match note {
            Note::KeySet { .. }
            | Note::KeyDeleted { .. }
            | Note::KeyExpired { .. }
            | Note::KeyEvicted { .. } => {
                let (lock, lock_change) = lock_change(state, note)?;
                return match lock_change {
                    LockChange::Granted { mark, is_shared, until_ms } => {
                        set(state, record, lock, (mark, is_shared), until_ms)
                    }
                    LockChange::Freed { mark, cause: Freed::Released } => {
                        Some(deletion(state, record, lock, mark))
                    }
                    LockChange::Freed { mark, cause } => {
                        Some(removal(state, record, lock, mark, cause))
                    }
                    LockChange::Shared => None,
                };
            }
            Note::MemberSet { .. } | Note::MemberRemoved { .. } => {
                return permits::say(state, record, note);
            }
            Note::ReplicaOf { master } => {
                (Notable, format!("{name} follows {}", state.name(*master)))
            }
            Note::Promoted => (Notable, format!("{name} is a master now")),
            Note::Synced { master, full, offset } => {
                let how = if *full { "a full copy" } else { "the rest" };
                let master = state.name(*master);
                let text = format!("{name} has {how} of what {master} had, up to byte {offset}");
                return Some(sentence(Ordinary, None, text).passing_from(", up to byte "));
            }
            Note::Sentinel { event, detail } => {
                let weight = match *event {
                    "+odown" | "+elected-leader" | "+switch-master" | "+tilt" | "-tilt" => Notable,
                    "+sdown" | "-sdown" if detail.starts_with("master") => Ordinary,
                    event if event.starts_with("-failover-abort") => Notable,
                    _ => Quiet,
                };
                (weight, format!("{name}: {event} {}", with_names(state, detail)))
            }
            Note::Cluster { event, detail } => {
                (Ordinary, format!("{name}: {event} {}", with_names(state, detail)))
            }
            _ => return None,
        };
        Some(sentence(weight, None, text))
    }

    fn unit(&self, state: &dyn View<'_>, note: &Note) -> Option<Unit> {
        Some(match note {
            Note::KeyExpired { .. } => (14, "key expired", "keys expired"),
            Note::KeyEvicted { .. } => (19, "key evicted", "keys evicted"),
            Note::KeySet { key, .. } if state.is_lock(key) => (66, "key set", "keys set"),
            Note::KeySet { .. } => (67, "other key set", "other keys set"),
            Note::KeyDeleted { .. } => (68, "key removed", "keys removed"),
            Note::MemberSet { .. } => (66, "member set", "members set"),
            Note::MemberRemoved { by_score: true, .. } => (14, "permit expired", "permits expired"),
            Note::MemberRemoved { .. } => (68, "member removed", "members removed"),
            Note::ReplicaOf { .. } => (24, "new master followed", "new masters followed"),
            Note::Promoted => (24, "promotion", "promotions"),
            Note::Synced { .. } => (25, "replica in step", "replicas in step"),
            Note::Sentinel { .. } => (26, "event of a Sentinel", "events of Sentinels"),
            Note::Cluster { .. } => (27, "event of the cluster", "events of the cluster"),
            _ => return None,
        })
    }

    fn mark(&self, state: &dyn View<'_>, note: &Note) -> Option<(&'static str, String)> {
        let what = match note {
            Note::KeyExpired { .. } => "expires",
            Note::KeyEvicted { .. } => "is evicted",
            Note::MemberRemoved { by_score: true, .. } => "loses an expired permit",
            _ => return None,
        };
        let (lock, _) = lock_change(state, note)?;
        Some(("expired", format!("{lock} {what}")))
    }

    fn replaced(&self, history: &History) -> BTreeSet<RecordId> {
        steps::replaced(history)
    }

    fn is_watchers(&self, note: &Note) -> bool {
        matches!(note, Note::Sentinel { .. })
    }
}

/// The lock that a note is about, and the change to it.
pub fn lock_change<'s, 'n>(
    state: &dyn View<'s>,
    note: &'n Note,
) -> Option<(&'s Name, LockChange<'n>)> {
    let (lock, lock_change) = LockChange::of(note)?;
    Some((state.lock(lock)?, lock_change))
}

fn set(
    state: &dyn View<'_>,
    record: &Record,
    key: &Name,
    (mark, is_shared): (&[u8], bool),
    expires_at_ms: Option<u64>,
) -> Option<Sentence> {
    let name = state.name(record.node);
    let owner = state.next_owner(record, key, mark);
    let known =
        state.grants(record.node, key).into_iter().find(|grant| !is_shared || grant.mark == mark);
    let is_his = owner.is_some() && known.and_then(|grant| state.owners().owner(&grant)) == owner;
    let expiry = known.and_then(|grant| grant.until_ms);
    let whose = owner.map(|owner| state.name(owner));
    // The client that asks takes the lock of another one.
    let robbed =
        state.owner(record.node, key, None).filter(|_| state.asker(record) == owner && !is_his);
    let (weight, text) = match whose {
        _ if is_loaded(state, record) => {
            let whose = whose.map_or_else(String::new, |whose| format!(" of {whose}"));
            (Weight::Ordinary, format!("{name} finds {key}{whose} in its file"))
        }
        // A lock that counts its entries has been entered or left once more.
        Some(_) if is_his && expires_at_ms == expiry => return None,
        Some(whose) if is_his && expires_at_ms.is_some() => match expiry {
            None => (Weight::Quiet, format!("{name} lets {key} of {whose} expire in time")),
            Some(_) if expires_at_ms < expiry => {
                (Weight::Quiet, format!("{name} lets {key} of {whose} expire sooner"))
            }
            Some(_) => (Weight::Quiet, format!("{name} puts off the expiry of {key} of {whose}")),
        },
        Some(whose) if is_shared => (Weight::Quiet, format!("{name} lets {whose} share {key}")),
        Some(whose) => match robbed.map(|robbed| state.name(robbed)) {
            Some(robbed) => {
                (Weight::Notable, format!("{name} sets {key} for {whose}, though it is {robbed}'s"))
            }
            None => {
                let rest = if expires_at_ms.is_none() { ", without an expiry" } else { "" };
                (Weight::Quiet, format!("{name} sets {key} for {whose}{rest}"))
            }
        },
        None => (Weight::Quiet, format!("{name} sets {key}")),
    };
    Some(sentence(weight, None, text))
}

/// Whether a server took it from a file when it started: time brought it, not a message.
fn is_loaded(state: &dyn View<'_>, record: &Record) -> bool {
    let cause = record.cause.and_then(|cause| state.history().record(cause));
    cause.is_some_and(|cause| matches!(cause.event, Event::TimerFired))
}

fn deletion(state: &dyn View<'_>, record: &Record, key: &Name, mark: Option<&[u8]>) -> Sentence {
    let server = state.name(record.node);
    let (weight, text) = match state.owner(record.node, key, mark) {
        None => (Weight::Quiet, format!("{server} removes {key}")),
        Some(owner) => {
            let whose = state.name(owner);
            match state.asker(record).filter(|asker| *asker != owner) {
                None if mark.is_some() => {
                    (Weight::Quiet, format!("{server} no longer lets {whose} share {key}"))
                }
                None => (Weight::Quiet, format!("{server} removes {key} of {whose}")),
                Some(asker) => {
                    let asker = state.name(asker);
                    let text =
                        format!("{server} removes {key}, which is {whose}'s, because {asker} asks");
                    (Weight::Notable, text)
                }
            }
        }
    };
    sentence(weight, None, text)
}

/// A key is gone that nobody asked to go; the sign says why.
fn removal(
    state: &dyn View<'_>,
    record: &Record,
    key: &Name,
    mark: Option<&[u8]>,
    cause: Freed,
) -> Sentence {
    let server = state.name(record.node);
    let (sign, what) = match cause {
        Freed::Evicted => (Freed::Evicted, format!("is evicted by {server}, whose memory is full")),
        Freed::Expired | Freed::Released => (Freed::Expired, format!("expires on {server}")),
    };
    let text = match state.owner(record.node, key, mark) {
        None => format!("{key} {what}"),
        Some(owner) => {
            format!("{key} of {} {what}{}", state.name(owner), state.yet_believes(owner, key))
        }
    };
    sentence(Weight::Notable, Some(sign), text)
}

/// A text with the nodes' names in place of their addresses and ports.
fn with_names(state: &dyn View<'_>, text: &str) -> String {
    let is_port = |word: &str| matches!(word, "6379" | "26379");
    let named = |word: &str| {
        let (ip, port) = word.split_once(':').unwrap_or((word, ""));
        let node = address::node(ip.as_bytes(), port.as_bytes());
        node.map_or_else(|| word.to_owned(), |node: NodeId| state.name(node).to_owned())
    };
    let mut words: Vec<String> = text.split(' ').filter(|word| !is_port(word)).map(named).collect();
    // `slave ip:port ip port` names one node twice.
    words.dedup();
    words.join(" ")
}
