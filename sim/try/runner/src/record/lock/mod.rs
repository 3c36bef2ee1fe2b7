//! Follows who has the lock. The copies' lines and commands become the notes that a simulated client writes.

mod notes;
mod requests;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use fencepost_core::machine::{ConnectionId, Context, InputId, NodeId};
use fencepost_core::message::Sort;
use fencepost_core::note::{Name, Note};
use fencepost_scenario::backends::protocol::{ClientProtocol, LockRequest, RequestForm};
use fencepost_search::{Facts, State};
use fencepost_try_logic::lease::Expiry;
use fencepost_try_logic::log::{self, HeldKey, Leftover, LockRecord, LockState};
use fencepost_try_logic::plan::{OtherKeys, Reading};
use fencepost_world::SimTime;
use fencepost_world::history::{History, RecordId};
use fencepost_world::judge::LockHome;

pub use self::notes::Change;
use super::protocol::Line;
use super::reentries::Reentries;
use super::znodes::Znodes;
use crate::readable::plain;

/// An older reply is not the cause of a line `acquired`.
const RECENT: Duration = Duration::from_millis(100);

/// The name of the lock if the copies ask no server for one.
const UNNAMED: Name = Name::from_static("lock");

/// The name of any lock on a real server. A statement often has the key only as a parameter.
const IN_DATABASE: Name = Name::from_static("the lock");

/// A key with a shorter lease is no lock. Symfony tests the server with a key of 1 ms.
const SHORTEST_LEASE: Duration = Duration::from_millis(10);

/// The state of the lock, as the copies and the servers see it.
#[derive(Default)]
pub struct LockTracker {
    /// The time of the current turn.
    pub now: SimTime,
    copies: Vec<Client>,
    /// The first lock that a copy has had. All copies should use it.
    lock: Option<Name>,
    /// All locks that copies have had.
    keys: BTreeSet<Name>,
    /// The scripts that a copy has sent before its first hold. A renewal can have the same form, but is none of them.
    first_scripts: BTreeSet<bytes::Bytes>,
    /// The other scripts that have freed the lock. [`log::LockCommands::freeing`] cannot replace them:
    /// it also has the first scripts, and one of those may both take and free the lock.
    releasing_scripts: BTreeSet<bytes::Bytes>,
    /// The forms of the commands that have brought a copy the lock.
    forms: BTreeSet<RequestForm>,
    /// Each key that a copy has asked for. A job queue has locks of its own.
    requested: BTreeMap<Name, Key>,
    /// The longest session timeout. Locks end with their session.
    session: Option<Duration>,
    znodes: Znodes,
    /// See [`LockRecord::sessions`].
    sessions: BTreeMap<u64, usize>,
    /// The leader of the servers, if they elect one.
    leader: Option<NodeId>,
    /// The replica that has last become a master, and the Sentinels that have switched to it.
    promoted: Option<NodeId>,
    switched: usize,
    /// Until then, a server that has started may still be loading its keys.
    loads_until: SimTime,
    /// The last copy that has sent a command while it had the lock.
    last: Option<usize>,
    /// Whether a copy has said a token.
    has_tokens: bool,
    /// The first copy with a read before its line `acquired` that no fault could be aimed at.
    early_reader: Option<usize>,
    /// The first copy with a read between a server's grant and its line `acquired`.
    granted_reader: Option<usize>,
    /// How often a copy has worked under a lock that the server no longer had for it.
    unprotected: u32,
    /// How often a copy has said `acquired` without a grant that fencepost has seen.
    ungranted: u32,
    /// How often a copy has needed a new session.
    lost_sessions: u32,
    reentries: Reentries,
    /// The copy that has the lock on the servers, and since when.
    owner: Option<(usize, SimTime)>,
    /// The locks that have stayed after the line `released`. Only the last one can still be there.
    leftovers: Vec<Leftover>,
    /// See [`Reading`].
    pub infers_holds: bool,
    pub infers_jobs: bool,
    follows_queues: bool,
    other_keys: OtherKeys,
}

#[derive(Default)]
struct Key {
    /// The longest lease.
    lease: Option<Duration>,
    /// The server that has last granted it.
    home: Option<NodeId>,
    /// The servers that have it, each with its value. A request to one of them can only renew it.
    taken_on: BTreeMap<NodeId, Vec<u8>>,
}

/// The events between a copy's last request for the lock and its line `acquired`.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Pending {
    Nothing,
    /// A server has granted the lock.
    Grant,
    /// The copy has read the stock after that grant.
    GrantAndRead,
    /// The copy has read the stock, and no server has shown a grant.
    Read,
    /// The lease of a grant has ended, or the copy has given up the session in which it asked.
    Expiry,
}

struct Client {
    node: NodeId,
    /// The lock that it takes for its own, and the number of the hold.
    hold: Option<(Name, u32)>,
    holds: u32,
    /// The lock that it waits for, and since when.
    waits: Option<(Name, SimTime)>,
    /// When it has last asked for the lock.
    asked: SimTime,
    /// Since then, a server has granted it a lock of the same kind, as for another item.
    has_moved_on: bool,
    pending: Pending,
    /// Its requests since its last hold, the latest last.
    requests: Vec<LockRequest>,
    /// It has sent a command that names the lock it has, and has no answer yet.
    is_looking: bool,
    /// Its own command has freed the lock of its hold.
    has_freed: bool,
    last_reply: Option<(RecordId, SimTime)>,
    session: Option<u64>,
    /// The sessions that it has not used yet. A server also answers a connection that the copy has given up long ago.
    offers: BTreeMap<ConnectionId, (u64, SimTime)>,
    /// The server that has granted its request. An old master may have it for another copy at the same time.
    granted_on: Option<NodeId>,
}

impl LockTracker {
    /// Starts with copies that want nothing yet.
    pub fn new(nodes: impl Iterator<Item = NodeId>, reading: &Reading) -> Self {
        let client = |node| Client {
            node,
            hold: None,
            holds: 0,
            waits: None,
            asked: SimTime::ZERO,
            has_moved_on: false,
            pending: Pending::Nothing,
            requests: Vec::new(),
            is_looking: false,
            has_freed: false,
            last_reply: None,
            session: None,
            offers: BTreeMap::new(),
            granted_on: None,
        };
        let Reading { infers_holds, infers_jobs, follows_queues, .. } = *reading;
        let copies = nodes.map(client).collect();
        Self {
            copies,
            infers_holds,
            infers_jobs,
            follows_queues,
            other_keys: reading.other_keys.clone(),
            ..Self::default()
        }
    }

    /// `real_server` is the one that a copy has last asked for a lock.
    pub fn snapshot(&self, history: &History, real_server: &Option<String>) -> LockState {
        let client = |(copy, it): (usize, &Client)| log::Client {
            state: self.state(copy),
            holds: it.hold.is_some(),
            waits_since: it.waits.as_ref().map(|it| it.1),
            key: it.hold.as_ref().and_then(|(lock, _)| self.held_key(lock)),
        };
        LockState {
            copies: self.copies.iter().enumerate().map(client).collect(),
            owner: self.owner.map(|it| it.0),
            home: self.home().map(|node| history.name(node).to_owned()),
            elected: self.leader.or(self.promoted).map(|node| history.name(node).to_owned()),
            switched: self.switched,
            real_home: real_server.clone().filter(|_| !self.has_asked_simulated()),
            servers_with_lock: self.requested.get(&self.lock()).map_or(0, |it| it.taken_on.len()),
            expiry: self.expiry(),
            has_tokens: self.has_tokens,
            unprotected: self.unprotected,
            ungranted: self.ungranted,
            lost_sessions: self.lost_sessions,
            reentries: self.reentries.count,
            kept_for: self.reentries.kept_for,
        }
    }

    /// Returns each copy that waits, and the copy for which it waits. On ZooKeeper, that is the one whose node it watches.
    pub fn waits(
        &self,
        protocol: &dyn ClientProtocol,
        history: &History,
    ) -> Vec<(usize, Option<usize>)> {
        let watched = |copy: usize| {
            let own =
                history.messages().iter().rev().filter(|it| it.from == self.copies[copy].node);
            let last = own.map(|it| &it.message).find(|it| it.sort() != Sort::Chatter)?;
            let session = self.znodes.awaited(|it| protocol.names_lock(last, it))?;
            self.copies.iter().position(|it| it.session == Some(session))
        };
        let wait = |copy| (copy, watched(copy).or(self.owner.map(|it| it.0)));
        self.waiting().into_iter().map(wait).collect()
    }

    pub fn record(
        &self,
        last: LockState,
        facts: Facts,
        place: LockHome,
        waits: Vec<(usize, Option<usize>)>,
    ) -> LockRecord {
        LockRecord {
            waits,
            sessions: self.sessions.clone(),
            last,
            name: self.lock(),
            keys: self.keys.iter().map(|key| plain(&key.to_string())).collect(),
            form: self.form(),
            facts,
            place,
            is_asked: self.has_asked(),
            is_asked_of_simulated: self.has_asked_simulated(),
            early_reader: self.early_reader,
            granted_reader: self.granted_reader,
            leftovers: self.leftovers.clone(),
        }
    }

    /// Returns the number of the copy that a node stands for.
    pub fn copy(&self, node: NodeId) -> Option<usize> {
        self.copies.iter().position(|copy| copy.node == node)
    }

    pub fn holds(&self, copy: usize) -> bool {
        self.copies.get(copy).is_some_and(|copy| copy.hold.is_some())
    }

    pub fn is_held(&self) -> bool {
        self.copies.iter().any(|copy| copy.hold.is_some())
    }

    /// A holder whose release has reached the server is idle, whatever it has printed.
    pub fn state(&self, copy: usize) -> State {
        let client = &self.copies[copy];
        match (&client.hold, &client.waits) {
            (Some(_), _) if !client.has_freed => State::Holding,
            (_, Some(_)) => State::Waiting,
            _ => State::Idle,
        }
    }

    pub fn owns(&self, copy: usize) -> bool {
        self.owner.is_some_and(|it| it.0 == copy)
    }

    /// Whether another copy has the lock on the servers.
    pub fn is_taken_from(&self, copy: usize) -> bool {
        self.owner.is_some() && !self.owns(copy)
    }

    /// Whether a copy has asked a server for a lock.
    pub fn has_asked(&self) -> bool {
        !self.requested.is_empty()
    }

    fn has_asked_simulated(&self) -> bool {
        self.requested.keys().any(|it| *it != IN_DATABASE)
    }

    /// Whether a copy without lines has the lock by now: a server has answered it with a grant.
    pub fn seems_granted(&self, copy: usize) -> bool {
        let client = &self.copies[copy];
        let is_answered =
            client.last_reply.zip(self.owner).is_some_and(|(reply, owner)| reply.1 >= owner.1);
        self.infers_holds && client.pending == Pending::Grant && is_answered
    }

    /// Whether a read of the stock is the only sign that a copy without lines has the lock.
    pub fn read_begins_hold(&self, copy: usize) -> bool {
        let are_grants_seen = self.requested.values().any(|key| key.home.is_some());
        self.infers_holds
            && (!self.has_asked() || !are_grants_seen && self.copies[copy].waits.is_some())
    }

    /// Returns the copies that wait for a lock.
    pub fn waiting(&self) -> Vec<usize> {
        (0..self.copies.len()).filter(|copy| self.copies[*copy].waits.is_some()).collect()
    }

    /// Returns whether a copy has asked for a lock, or has said that it has one.
    pub fn uses_lock(&self) -> bool {
        !self.requested.is_empty() || self.copies.iter().any(|copy| copy.holds > 0)
    }

    /// Returns the longest lease of the lock.
    pub fn lease(&self) -> Option<Duration> {
        let leases = self.keys.iter().filter_map(|key| self.requested.get(key)?.lease);
        leases.max().max(self.session)
    }

    /// Returns the server that has last granted the lock.
    fn home(&self) -> Option<NodeId> {
        self.leader.or_else(|| self.requested.get(self.lock.as_ref()?)?.home)
    }

    pub fn lock(&self) -> Name {
        self.lock.clone().unwrap_or(UNNAMED)
    }

    /// Returns the form of the command that brings copies the lock.
    fn form(&self) -> Option<RequestForm> {
        self.forms.first().copied()
    }

    /// Returns when the lock is free again if its holder stops.
    fn expiry(&self) -> Expiry {
        match (self.lease(), self.form()) {
            (Some(lease), _) => Expiry::After(lease),
            (None, Some(RequestForm::SetNew | RequestForm::Script(_))) if self.home().is_some() => {
                Expiry::Never
            }
            (None, _) => Expiry::Unknown,
        }
    }

    /// A copy reads the stock without having said that it has the lock. Returns whether this is its
    /// first read since a server has granted it the lock.
    pub fn read_early(&mut self, copy: usize) -> bool {
        let client = &mut self.copies[copy];
        let is_first = client.pending == Pending::Grant;
        client.pending = match client.pending {
            _ if client.waits.is_none() => return false,
            Pending::Grant | Pending::GrantAndRead => Pending::GrantAndRead,
            Pending::Nothing | Pending::Read => Pending::Read,
            Pending::Expiry => Pending::Expiry,
        };
        is_first
    }

    /// Returns whether a copy's hold has begun with a read, and its line `acquired` has not come yet.
    pub fn has_begun_early(&self, copy: usize) -> bool {
        self.copies[copy].pending == Pending::GrantAndRead
    }

    pub fn declare(&mut self, copy: usize, line: Line, context: &mut Context<'_>) {
        match line {
            Line::Acquired { token } => self.acquire(copy, token, context),
            Line::Released => self.release(copy, context),
            Line::Lost => {
                if let Some((lock, hold)) = self.copies[copy].hold.take() {
                    let reason = "it says so";
                    context.note(Note::LockLost { lock, hold: Some(hold), reason });
                }
            }
        }
    }

    /// Returns the request that has brought a copy its lock: the last one. A script for a key without a
    /// lease is the last choice, because it may only count the tokens.
    fn granted(&self, copy: usize) -> Option<LockRequest> {
        let requests = &self.copies[copy].requests;
        let has_lease = |request: &LockRequest| {
            self.requested.get(&request.lock).and_then(|key| key.lease) >= Some(SHORTEST_LEASE)
        };
        let likely = requests
            .iter()
            .rfind(|request| !matches!(request.form, RequestForm::Script(_)) || has_lease(request));
        likely.or(requests.last()).cloned()
    }

    fn acquire(&mut self, copy: usize, token: Option<u64>, context: &mut Context<'_>) {
        // A second `acquired` implies a release.
        self.release(copy, context);
        self.leftovers.pop_if(|it| it.until.is_none() && it.copy == copy);
        self.reentries.acquire(copy, self.now);
        self.has_tokens |= token.is_some();
        let granted = self.granted(copy);
        if let Some(request) = &granted {
            self.lock.get_or_insert_with(|| request.lock.clone());
            self.keys.insert(request.lock.clone());
            self.forms.insert(request.form);
        }
        let lock = granted.map_or_else(|| self.lock(), |request| request.lock);
        // A real Redis and ZooKeeper do not show their grants, so the copy's word counts.
        if self.requested.get(&lock).is_some_and(|key| key.home.is_none()) {
            self.grant(copy, self.now);
        }
        self.ungranted += u32::from(!self.owns(copy) && self.copies[copy].granted_on.is_none());
        let client = &mut self.copies[copy];
        (client.has_freed, client.granted_on) = (false, None);
        match std::mem::replace(&mut client.pending, Pending::Nothing) {
            Pending::Read => self.early_reader = self.early_reader.or(Some(copy)),
            Pending::GrantAndRead => self.granted_reader = self.granted_reader.or(Some(copy)),
            Pending::Expiry => self.unprotected += 1,
            Pending::Nothing | Pending::Grant => {}
        }
        if client.waits.take_if(|(waits, _)| *waits == lock).is_none() {
            client.give_up(context);
            context.note(Note::Acquiring { lock: lock.clone(), thread: 0 });
        }
        let recent = client.last_reply.filter(|(_, at)| self.now.saturating_since(*at) <= RECENT);
        let granted_by = recent.map(|(record, _)| InputId(record.0));
        context.because(granted_by);
        client.holds += 1;
        client.requests.clear();
        (client.hold, client.is_looking) = (Some((lock.clone(), client.holds)), false);
        context.note(Note::Acquired {
            lock,
            hold: client.holds,
            thread: 0,
            token,
            reentered: false,
            granted_by,
        });
    }

    /// Ends the wait of a copy for a key that has turned out to be no lock of the program.
    pub fn end_stray_wait(&mut self, copy: usize, context: &mut Context<'_>) {
        let client = &mut self.copies[copy];
        if self.lock.is_some()
            && client.waits.as_ref().is_some_and(|(key, _)| !self.keys.contains(key))
        {
            client.give_up(context);
        }
    }

    /// A copy gives the lock back, if it takes itself for the holder.
    pub fn release(&mut self, copy: usize, context: &mut Context<'_>) {
        if let Some((lock, hold)) = self.copies[copy].hold.take() {
            let servers = self.requested.get(&lock).map(|key| key.taken_on.keys());
            self.reentries.release(copy, self.now, servers.into_iter().flatten().copied());
            context.note(Note::Releasing { lock, hold });
            if let Some((_, granted)) =
                self.owner.filter(|it| it.0 == copy && self.lease().is_some())
            {
                self.leftovers.pop_if(|it| it.until.is_none());
                self.leftovers.push(Leftover {
                    copy,
                    granted,
                    since: self.now,
                    until: None,
                    has_asked: false,
                    was_wanted: false,
                });
            }
        }
    }

    fn grant(&mut self, copy: usize, at: SimTime) {
        self.free(None);
        self.owner = Some((copy, at));
    }

    /// The servers no longer have the lock. `expired` is the time at which its lease has ended, if that is the reason.
    fn free(&mut self, expired: Option<SimTime>) {
        self.owner = None;
        let left = self.leftovers.pop_if(|it| it.until.is_none()).filter(|_| expired.is_some());
        let was_wanted = !self.waiting().is_empty();
        self.leftovers.extend(left.map(|it| Leftover { until: expired, was_wanted, ..it }));
    }

    /// The process of a copy has ended by itself.
    pub fn end(&mut self, copy: usize, context: &mut Context<'_>) {
        let client = &mut self.copies[copy];
        if let Some((lock, hold)) = client.hold.take() {
            context.note(Note::Abandoned { lock, hold });
        }
        client.give_up(context);
    }

    /// A fault has killed the process of a copy.
    pub fn die(&mut self, copy: usize) {
        let client = &mut self.copies[copy];
        (client.hold, client.waits, client.pending) = (None, None, Pending::Nothing);
        client.requests.clear();
    }

    fn held_key(&self, lock: &Name) -> Option<HeldKey> {
        let Key { home, taken_on, .. } =
            self.requested.get(lock).filter(|_| self.now >= self.loads_until)?;
        Some(HeldKey {
            servers: taken_on.len(),
            is_at_home: taken_on.contains_key(home.as_ref()?),
            is_at_new_master: self.promoted.map(|it| taken_on.contains_key(&it)),
        })
    }
}

impl Client {
    /// Whether it has asked for this key in the same way as for the other one that it waits for.
    fn is_like_awaited(&self, key: &Name) -> bool {
        let request = |lock: &Name| self.requests.iter().find(|it| it.lock == *lock);
        let awaited = self.waits.as_ref().and_then(|(lock, _)| request(lock));
        awaited.zip(request(key)).is_some_and(|(one, other)| {
            one.lock != other.lock && (one.form, one.lease) == (other.form, other.lease)
        })
    }

    fn give_up(&mut self, context: &mut Context<'_>) {
        if let Some((lock, _)) = self.waits.take() {
            context.note(Note::GaveUp { lock, thread: 0 });
        }
    }
}
