//! Records the locks of single items that the requests name, and the leases of those in Redis.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use fencepost_models::machine::NodeId;
use fencepost_models::message::Message;
use fencepost_models::note::Freed;
use fencepost_trial::lease::Expiry;
use fencepost_trial::log::ItemLease;
use fencepost_wire::{Mention, Operation, Request, Ttl};

use crate::owners::LockChange;
use crate::trial::readable::plain;
use crate::trial::servers::wire::Chunk;
use crate::world::history::{History, Record};

fn requests(message: &Message) -> Vec<Cow<'_, Request>> {
    if let Message::Redis(words) = message {
        return vec![Cow::Owned(Request::of_redis(words))];
    }
    let operations = message.get::<Chunk>().map_or(&[][..], Chunk::operations).iter();
    let requests = operations.filter_map(|operation| match operation {
        Operation::Request(request) => Some(Cow::Borrowed(request)),
        _ => None,
    });
    requests.collect()
}

pub fn named_by(message: &Message) -> Vec<Mention> {
    let shown = |it: Mention| Mention {
        name: plain(&it.name),
        value: it.value.as_deref().map(plain),
        ..it
    };
    requests(message).iter().flat_map(|it| it.items()).map(shown).collect()
}

#[derive(Default)]
pub struct Leases {
    /// The lease that the first `SET NX` or `SETNX` of each key has asked for. A later `PEXPIRE` may never come.
    asked: BTreeMap<String, Expiry>,
    /// The longest lease that a `PEXPIRE` has asked for. A real server does not say what it gives.
    set_later: BTreeMap<String, Duration>,
    /// The longest lease that a server has given each key, as after a script, and the keys that a command has deleted.
    given: BTreeMap<String, Option<Duration>>,
    deleted: BTreeSet<String>,
    /// The client that has made each key on each server, and the keys whose lease another client has set again.
    makers: BTreeMap<(NodeId, String), NodeId>,
    renewed_by_rival: BTreeSet<String>,
}

impl Leases {
    pub fn hear_request(&mut self, message: &Message) {
        for request in requests(message).iter().filter(|it| !it.statement.is_sql()) {
            for access in &request.accesses {
                let expiry = match (access.is_insert, access.ttl) {
                    (true, Some(Ttl::After(lease))) => Expiry::After(lease),
                    (true, None) => Expiry::Never,
                    (false, Some(Ttl::After(lease))) => {
                        let longest = self.set_later.entry(plain(&access.place)).or_default();
                        *longest = lease.max(*longest);
                        continue;
                    }
                    _ => continue,
                };
                self.asked.entry(plain(&access.place)).or_insert(expiry);
            }
        }
    }

    /// `unix_time` is the time on the server's clock, if that is known.
    pub fn hear_server(&mut self, history: &History, record: &Record, unix_time: Option<Duration>) {
        let change = history.note_of(record).and_then(LockChange::of);
        let Some(((key, change), now)) = change.zip(unix_time) else { return };
        let key = plain(&String::from_utf8_lossy(key));
        match change {
            LockChange::Granted { until_ms, .. } => {
                if let Some(sender) = history.brought_by(record).map(|it| history.message(it).from)
                    && *self.makers.entry((record.node, key.clone())).or_insert(sender) != sender
                {
                    self.renewed_by_rival.insert(key.clone());
                }
                let longest = self.given.entry(key).or_default();
                let lease = until_ms.map(|it| Duration::from_millis(it).saturating_sub(now));
                *longest = lease.max(*longest);
            }
            LockChange::Freed { cause, .. } => {
                self.makers.remove(&(record.node, key.clone()));
                self.deleted.extend(matches!(cause, Freed::Released).then_some(key));
            }
            LockChange::Shared => {}
        }
    }

    /// A key that no command deletes is data.
    pub fn all(&self) -> BTreeMap<String, ItemLease> {
        let given = self.given.iter().filter(|it| self.deleted.contains(it.0));
        let given = given.map(|(key, it)| (key, it.map_or(Expiry::Never, Expiry::After)));
        let lease = |(key, first): (&String, Expiry)| {
            // Such a lease does not end while a rival keeps asking.
            let at_take = if self.renewed_by_rival.contains(key) { Expiry::Never } else { first };
            let later = self.given.get(key).copied().flatten().or(self.set_later.get(key).copied());
            let later = later.filter(|_| !matches!(at_take, Expiry::After(_)));
            (key.clone(), ItemLease { at_take, later })
        };
        let others = self.set_later.keys().map(|key| (key, Expiry::Unknown));
        others.chain(given).chain(self.asked.iter().map(|it| (it.0, *it.1))).map(lease).collect()
    }
}
