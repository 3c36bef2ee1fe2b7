//! Follows who has the lock. The copies' lines and commands become the notes that a simulated client writes.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use fencepost_models::machine::{ConnectionId, Context, InputId, NodeId};
use fencepost_models::message::{Message, Sort};
use fencepost_models::note::{Freed, Name, Note};
use fencepost_protocols::Purpose;
use fencepost_scenario::backends::protocol::{ClientProtocol, LockRequest, RequestForm};
use fencepost_search::{Facts, State};
use fencepost_try_logic::lease::Expiry;
use fencepost_try_logic::log::{self, HeldKey, Leftover, LockCommands, LockRecord, LockState};
use fencepost_try_logic::plan::Reading;
use fencepost_world::SimTime;
use fencepost_world::history::{Envelope, History, Record, RecordId};
use fencepost_world::judge::LockHome;
use fencepost_world::owners::LockChange;

use super::commands::sort;
use super::protocol::Line;
use super::reentries::Reentries;
use super::znodes::Znodes;
use crate::readable::plain;
use crate::servers::wire::statement;

/// An older reply is not the cause of a line `acquired`.
const RECENT: Duration = Duration::from_millis(100);

/// The simulated Redis loads more than 30,000 commands in this time.
const LOADING: Duration = Duration::from_millis(50);

/// The name of the lock if the copies ask no server for one.
const UNNAMED: Name = Name::from_static("lock");

/// The name of any lock on a real server. A statement often has the key only as a parameter.
const IN_DATABASE: Name = Name::from_static("the lock");

/// A key with a shorter lease is no lock. Symfony tests the server with a key of 1 ms.
const SHORTEST_LEASE: Duration = Duration::from_millis(10);

/// A copy's lock is among this many keys that it has last asked for.
const MOST_REQUESTS: usize = 8;

/// A change of the lock on a server.
pub enum Change {
    /// A command of this copy has freed the lock. A holder may say so only when the next copy has it.
    Released(usize),
    Expired,
}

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
    /// The other scripts that have freed the lock. [`LockCommands::freeing`] cannot replace them:
    /// it also has the first scripts, and one of those may both take and free the lock.
    releasing_scripts: BTreeSet<bytes::Bytes>,
    /// The forms of the commands that have brought a copy the lock.
    forms: BTreeSet<RequestForm>,
    /// Each key that a copy has asked for. A job queue has locks of its own.
    requested: BTreeMap<Name, Key>,
    /// The longest session timeout. Locks end with their session.
    session: Option<Duration>,
    znodes: Znodes,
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
        Self { copies, infers_holds, infers_jobs, follows_queues, ..Self::default() }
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
            let (_, session) = self.znodes.iter().find(|it| protocol.names_lock(last, it.0))?;
            self.copies.iter().position(|it| it.session == Some(*session))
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

    /// Whether a script is known as the release, although it has the form of one that takes the lock.
    pub fn is_release_like_take(&self, protocol: &dyn ClientProtocol, message: &Message) -> bool {
        protocol.lock_request(message).is_some_and(|it| self.is_known_release(message, it.form))
    }

    /// The same for a request whose form is known.
    fn is_known_release(&self, message: &Message, form: RequestForm) -> bool {
        script(message, form).is_some_and(|it| self.releasing_scripts.contains(it))
            && self.forms.contains(&form)
    }

    pub fn on_request(
        &mut self,
        protocol: &dyn ClientProtocol,
        node: NodeId,
        message: &Message,
        context: &mut Context<'_>,
    ) {
        let Some(number) = self.copy(node) else { return };
        if self.infers_jobs {
            return;
        }
        // A copy that works on other items does not wait for a free lock.
        if self.copies[number].has_moved_on && self.owner.is_none() {
            self.copies[number].give_up(context);
        }
        // Only the copy's line shows whether a real server has granted a lock.
        let asks_database =
            !self.infers_holds && statement(message).is_some_and(|it| it.purpose == Purpose::Lock);
        let in_database = asks_database.then_some(LockRequest {
            lock: IN_DATABASE,
            form: RequestForm::Queue,
            lease: None,
        });
        let lock = self.lock();
        let request = protocol.lock_request(message).or(in_database);
        let deleted = protocol.deletes(message).zip(self.copies[number].session);
        let spare = deleted.filter(|(node, session)| {
            !self.infers_holds && self.znodes.has_sibling(node, *session)
        });
        let stays = spare.is_some();
        // The node of a rival could have been between the two.
        self.unprotected +=
            u32::from(self.holds(number) && spare.is_some_and(|it| self.znodes.is_first(&it.0)));
        let releases = |lock: &Name| {
            protocol.releases(message, lock) && !stays
                || *lock == IN_DATABASE
                    && statement(message).is_some_and(|it| it.purpose == Purpose::Release)
        };
        let script = request.as_ref().and_then(|it| script(message, it.form));
        let request = request.filter(|it| !self.is_known_release(message, it.form));
        self.first_scripts.extend(script.filter(|_| self.copies[number].holds == 0).cloned());
        let asks_anew =
            request.as_ref().is_some_and(|it| it.lock == lock && self.forms.contains(&it.form))
                && (!self.infers_holds || script.is_none_or(|it| self.first_scripts.contains(it)));
        if self.infers_holds && asks_anew {
            self.release(number, context);
        }
        if self.owns(number) {
            self.last = Some(number);
            if releases(&lock) {
                self.free(None);
            } else if let Some(left) = self.leftovers.last_mut().filter(|it| it.until.is_none()) {
                left.has_asked |= protocol.names_lock(message, &lock)
                    && !asks_anew
                    && self.copies[number].waits.is_none();
            }
        }
        let copy = &mut self.copies[number];
        if let Some((lock, _)) = &copy.hold {
            self.last = Some(number);
            copy.is_looking |= protocol.names_lock(message, lock);
            if releases(lock) {
                self.release(number, context);
            }
            return;
        }
        let Some(request) = request else { return };
        let key = self.requested.entry(request.lock.clone()).or_default();
        key.lease = key.lease.max(request.lease);
        // Otherwise it is another key, or a script that gives back what the copy has lost.
        let is_for_lock = self.lock.is_none()
            || self.keys.contains(&request.lock) && self.forms.contains(&request.form);
        if is_for_lock && copy.waits.as_ref().is_none_or(|(waits, _)| *waits != request.lock) {
            copy.give_up(context);
            copy.waits = Some((request.lock.clone(), self.now));
            context.note(Note::Acquiring { lock: request.lock.clone(), thread: 0 });
        }
        if is_for_lock {
            (copy.pending, copy.asked) = (Pending::Nothing, self.now);
            (copy.granted_on, copy.has_moved_on) = (None, false);
        }
        copy.requests.retain(|earlier| earlier.lock != request.lock);
        copy.requests.push(request);
        copy.requests.drain(..copy.requests.len().saturating_sub(MOST_REQUESTS));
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

    /// Returns whether the reply answers a holder's look at its lock.
    pub fn on_reply(
        &mut self,
        protocol: &dyn ClientProtocol,
        copy: usize,
        record: RecordId,
        at: SimTime,
        Envelope { message, connection, .. }: &Envelope,
    ) -> bool {
        self.session = self.session.max(protocol.session_timeout(message));
        self.follow_queue(copy, message, at);
        let client = &mut self.copies[copy];
        client.last_reply = Some((record, at));
        if let Some(offered) = protocol.session(message) {
            client.offers.insert(*connection, (offered, at));
        } else if let Some((new, since)) = client.offers.remove(connection)
            && client.session.replace(new).is_some_and(|old| old != new)
        {
            self.lost_sessions += 1;
            if client.waits.is_some() && client.asked < since {
                client.pending = Pending::Expiry;
            }
        }
        std::mem::take(&mut client.is_looking)
            && client.hold.is_some()
            && !protocol.is_error(message)
    }

    fn follow_queue(&mut self, copy: usize, reply: &Message, at: SimTime) {
        let client = &mut self.copies[copy];
        let session = client.session.filter(|_| self.follows_queues);
        let Some(queue) = session.and_then(|it| self.znodes.granted_by(reply, it)) else { return };
        client.has_moved_on |= client.is_like_awaited(&queue);
        if client.waits.as_ref().is_some_and(|(lock, _)| *lock == queue) {
            client.pending = Pending::Grant;
            self.grant(copy, at);
        }
    }

    /// Returns how a server's note changes the lock. `unix_time` is the time on the server's clock,
    /// if that is known.
    pub fn on_note(
        &mut self,
        protocol: &dyn ClientProtocol,
        (history, record): (&History, &Record),
        note: &Note,
        unix_time: Option<Duration>,
        commands: &mut LockCommands,
    ) -> Option<Change> {
        if let Some(session) = self.znodes.follow(note, &self.lock()) {
            let holds = |it: &Client| it.session == Some(session) && it.hold.is_some();
            self.unprotected += u32::from(self.copies.iter().any(holds));
        }
        if protocol.is_from_leader(note) {
            self.leader = Some(record.node);
        } else if matches!(note, Note::Promoted) {
            (self.promoted, self.switched) = (Some(record.node), 0);
        } else if matches!(note, Note::Sentinel { event: "+switch-master", .. }) {
            self.switched += 1;
        }
        let (name, lock_change) = LockChange::of(note)?;
        let name = Name::from(bytes::Bytes::copy_from_slice(name));
        let request = history.brought_by(record).map(|message| history.message(message));
        let sender = request.map(|it| it.from);
        // A real server does not say which client has deleted the key.
        let by = sender.map_or(self.last, |sender| self.copy(sender));
        let home = self.requested.get(&name).and_then(|key| key.home);
        let is_of_replica = sender.is_some() && by.is_none() && home != Some(record.node);
        if matches!(lock_change, LockChange::Freed { .. })
            && self.lock.as_ref().is_none_or(|it| *it == name)
        {
            self.copies
                .iter_mut()
                .for_each(|it| _ = it.granted_on.take_if(|on| *on == record.node));
            self.reentries.free(record.node);
        }
        if let (LockChange::Freed { .. }, Some(key)) = (&lock_change, self.requested.get_mut(&name))
        {
            key.taken_on.remove(&record.node);
        }
        match lock_change {
            // The master may have granted the lock again by now.
            LockChange::Freed { .. } if is_of_replica => None,
            LockChange::Granted { until_ms, mark, .. } => {
                let key = self.requested.get_mut(&name)?;
                let before = key.taken_on.insert(record.node, mark.to_vec());
                // A refused copy may send `EXPIRE` for the key of the holder.
                let is_only_expiry = before.as_deref() == Some(mark)
                    && request.is_some_and(|it| protocol.lock_request(&it.message).is_none());
                let mut granted = None;
                // Replicas note it too, because of a message from their master.
                if let Some(copy) = sender.and(by) {
                    key.home = Some(record.node);
                    // The server may have lost the key in a crash, which leaves no note.
                    if before.is_none() {
                        self.reentries.free(record.node);
                    }
                    let client = &mut self.copies[copy];
                    if !is_only_expiry
                        && client.waits.as_ref().is_some_and(|(lock, _)| *lock == name)
                    {
                        (client.pending, granted) = (Pending::Grant, Some(copy));
                        client.granted_on = Some(record.node);
                    }
                    client.has_moved_on |= self.infers_holds && client.is_like_awaited(&name);
                }
                let left = until_ms
                    .zip(unix_time)
                    .map(|(until, now)| Duration::from_millis(until).saturating_sub(now));
                key.lease = key.lease.max(left);
                if before.is_none() && granted.is_some() {
                    commands.granting.extend(request.and_then(sort));
                }
                if let Some(copy) = granted {
                    self.reentries.grant(copy, record.node);
                    self.grant(copy, record.at);
                }
                None
            }
            LockChange::Freed { cause: Freed::Released, .. } => {
                let is_lock = self.keys.contains(&name);
                if is_lock || self.lock.is_none() {
                    commands.freeing.extend(request.and_then(sort));
                    let script = request.and_then(|sent| {
                        script(&sent.message, protocol.lock_request(&sent.message)?.form)
                    });
                    self.releasing_scripts
                        .extend(script.filter(|it| !self.first_scripts.contains(*it)).cloned());
                    self.free(None);
                }
                let client = &mut self.copies[by?];
                // A late release of an earlier hold does not end this one.
                let is_late = request.is_some_and(|it| history.sent_at(it) < client.asked);
                if is_late && client.hold.is_some() {
                    return None;
                }
                // RedLock gives back the grants of a minority.
                if client.pending == Pending::Grant {
                    client.pending = Pending::Nothing;
                }
                if !self.keys.contains(&name) && sender.is_some() {
                    client.requests.retain(|request| request.lock != name);
                }
                client.has_freed |= client.hold.as_ref().is_some_and(|(lock, _)| *lock == name);
                by.filter(|_| is_lock).map(Change::Released)
            }
            LockChange::Freed { .. } => {
                if self.requested.get(&name).is_some_and(|key| key.home == Some(record.node)) {
                    self.expire(&name);
                }
                // The first holder can crash before it learns of its grant.
                self.owner.take_if(|_| self.lock.is_none());
                self.keys.contains(&name).then(|| {
                    self.free(Some(record.at));
                    Change::Expired
                })
            }
            LockChange::Shared => None,
        }
    }

    /// A server that starts notes each key that it loads from its files.
    pub fn on_start(&mut self, server: NodeId, at: SimTime) {
        self.loads_until = at + LOADING;
        self.requested.values_mut().for_each(|it| _ = it.taken_on.remove(&server));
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

    fn expire(&mut self, key: &Name) {
        for client in &mut self.copies {
            self.unprotected +=
                u32::from(client.hold.as_ref().is_some_and(|(lock, _)| lock == key));
            if client.pending == Pending::Grant
                && client.waits.as_ref().is_some_and(|(lock, _)| lock == key)
            {
                client.pending = Pending::Expiry;
            }
        }
    }
}

/// Returns the text or the digest of a script that may ask for a lock.
fn script(message: &Message, form: RequestForm) -> Option<&bytes::Bytes> {
    match (message, form) {
        (Message::Redis(words), RequestForm::Script(_)) => words.get(1),
        _ => None,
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
