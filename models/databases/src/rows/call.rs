//! The requests for [items](super::items), and their answers. The server carries out each request completely or not at all.

use std::borrow::Cow;

use serde::Serialize;

use super::items::{Id, Item, Key, Transaction};
use super::{quartz, solid_queue};
use crate::message::Sort;
use crate::note::Name;
use crate::payload::Protocol;
use crate::time::Wall;

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub(super) struct Call {
    pub(super) lock: Name,
    pub(super) operation: Operation,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Operation {
    /// Reads the lock. The answer has all changes that the server has confirmed.
    Get,
    /// Writes the lock if it is still as the client has `seen` it: the same `resourceVersion`, `recordVersionNumber` or
    /// ETag. `None` is for a lock that does not exist, as with `If-None-Match: *`.
    Put {
        item: Item,
        seen: Option<Item>,
    },
    /// Removes the lock. With `only`, the lock has to be unchanged, as with `If-Match`.
    Delete {
        only: Option<Item>,
    },
    Quartz(quartz::Step),
    SolidQueue(solid_queue::Step),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Reply {
    Done,
    /// The item is missing, or the condition is false.
    Refused,
    Item(Item),
    /// The times of the items that the request has removed as too old.
    Removed(Vec<Wall>),
    /// The client has reserved this trigger.
    Reserved {
        trigger: Id,
        due: Wall,
    },
}

impl Reply {
    pub(super) const fn done_if(is_done: bool) -> Self {
        if is_done { Self::Done } else { Self::Refused }
    }

    pub(crate) const fn item(&self) -> Option<Item> {
        match self {
            Self::Item(item) => Some(*item),
            _ => None,
        }
    }
}

impl Operation {
    pub(super) fn carry_out(self, items: &mut Transaction<'_>) -> Reply {
        let lock = items.get(Key::Lock);
        match self {
            Self::Get => lock.map_or(Reply::Refused, Reply::Item),
            Self::Put { item, seen } if seen == lock => Reply::Item(items.put(Key::Lock, item)),
            Self::Delete { only } if only.is_none() || only == lock => {
                Reply::done_if(items.delete(Key::Lock))
            }
            Self::Put { .. } | Self::Delete { .. } => Reply::Refused,
            Self::Quartz(step) => step.carry_out(items),
            Self::SolidQueue(step) => step.carry_out(items),
        }
    }
}

impl Protocol for Call {
    fn name(&self) -> Cow<'_, str> {
        Cow::Borrowed(match self.operation {
            Operation::Get => "get",
            Operation::Put { .. } => "put",
            Operation::Delete { .. } => "delete",
            Operation::Quartz(step) => step.name(),
            Operation::SolidQueue(step) => step.name(),
        })
    }

    fn sort(&self) -> Sort {
        match self.operation {
            Operation::Get
            | Operation::Put { .. }
            | Operation::Quartz(quartz::Step::Acquire { .. })
            | Operation::SolidQueue(solid_queue::Step::Claim { .. }) => Sort::Poll,
            _ => Sort::Plain,
        }
    }
}

impl Protocol for Reply {
    fn name(&self) -> Cow<'_, str> {
        Cow::Borrowed("reply")
    }

    fn sort(&self) -> Sort {
        Sort::Answer
    }
}
