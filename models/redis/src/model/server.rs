//! One Redis server.

mod config_file;
mod contents;
mod cron;
mod idle;
mod loading;
mod migration;
mod preloaded;

use std::time::Duration;

use bytes::Bytes;

pub use super::settings::{
    AppendFsync, EventClasses, MaxmemoryPolicy, Persistence, RedisSettings, ReplicationSettings,
};

use self::cron::{Cron, Need};
use self::idle::Quiet;
use self::loading::Found;
use super::cluster::{Cluster, ClusterSettings};
use super::engine::{Change, Engine, MemberChange, MemberFate};
use super::persistence::{Aof, Snapshots, Thread, Waiting, Writer, hold_back};
use super::replication::Out;
use super::session::{Outgoing, Sessions};
use super::unix_time::seconds;
use super::{Feature, Installation};
use crate::lean::Order as _;
use crate::machine::{
    Boot, Context, DiskToken, Effect, IdleTicks, Input, InputId, Machine, NodeId, TimerId,
};
use crate::message::Message;
use crate::note::{Name, Note};
use crate::random::Random;
use crate::time::LocalClock;

/// A Redis process.
///
/// After a restart the server has the data of its append-only file, if it keeps one, and otherwise
/// those of its last snapshot. It has no scripts and no clients.
#[derive(Debug)]
pub struct Server {
    engine: Engine,
    sessions: Sessions,
    random: Random,
    cron: Cron,
    aof: Option<Box<Aof>>,
    found: Option<Box<Found>>,
    /// Set while the main thread sleeps in `DEBUG SLEEP` or waits for the target of `MIGRATE`. It
    /// holds the input of that command.
    asleep: Option<Option<InputId>>,
    /// The inputs that arrive while the main thread is blocked.
    waiting: Vec<Waiting>,
    /// The effects that wait until it is free again.
    held_back: Vec<Effect>,
    /// The process has ended: it could not read a file of its own.
    is_gone: bool,
    quiet: Quiet,
}

impl Server {
    /// The file is read.
    const LOADED: TimerId = TimerId(1);
    /// `DEBUG SLEEP` is over.
    const AWAKE: TimerId = TimerId(2);
    /// The target of a `MIGRATE` has not answered in time.
    const MIGRATION_LATE: TimerId = TimerId(3);

    /// Starts a server of Redis 7.0.15 without snapshots.
    pub fn new(boot: Boot, settings: RedisSettings) -> Self {
        Self::installed(boot, settings, &Installation::default())
    }

    /// Like [`Server::new`], with a release and its snapshots.
    pub fn installed(mut boot: Boot, settings: RedisSettings, installation: &Installation) -> Self {
        let release = installation.release;
        let mut engine = Engine::new(boot.random.beside());
        engine.data.release = release;
        engine.apply(&settings, &mut boot.random);
        let found = Found::among(&mut boot.files, settings.persistence);
        let aof = match settings.persistence {
            Persistence::None => None,
            Persistence::Aof(policy) => {
                Some(Box::new(Aof::new(policy, Aof::now_ms(boot.clock.wall, release))))
            }
        };
        engine.data.is_loading = found.is_some();
        let mut sessions = Sessions::new(&boot, settings);
        sessions.synced_to = (aof.is_some() && release.has(Feature::WaitAof)).then_some(0);
        if let Some(points) = &installation.save {
            sessions.keep_snapshots().points = *points;
        }
        if let Some(master) = config_file::master(&mut boot, &settings) {
            sessions.start_following(master);
        }
        sessions.direct_propagation(&mut engine);
        sessions.set_standing(&mut engine);
        Self {
            engine,
            sessions,
            cron: Cron::new(boot.clock.mono, settings.hz),
            random: boot.random,
            aof,
            found,
            asleep: None,
            waiting: Vec::new(),
            held_back: Vec::new(),
            is_gone: false,
            quiet: Quiet::default(),
        }
    }

    /// Starts a server that is a node of a cluster.
    ///
    /// The node reads its state from `nodes.conf`. Without that file it starts with the settings in
    /// `cluster`. It ignores [`RedisSettings::replica_of`].
    pub fn in_cluster(boot: Boot, settings: RedisSettings, cluster: ClusterSettings) -> Self {
        Self::installed_in_cluster(boot, settings, cluster, &Installation::default())
    }

    /// Like [`Server::in_cluster`], with a release and its snapshots.
    pub fn installed_in_cluster(
        mut boot: Boot,
        settings: RedisSettings,
        cluster: ClusterSettings,
        installation: &Installation,
    ) -> Self {
        let cluster = Cluster::new(&mut boot, cluster);
        let mut server =
            Self::installed(boot, RedisSettings { replica_of: None, ..settings }, installation);
        match cluster {
            Ok(cluster) => server.sessions.join_cluster(cluster, &mut server.engine),
            Err(_) => server.is_gone = true,
        }
        server
    }

    /// Takes an input while the thread for commands is free. False when it is nothing to Redis.
    fn take(&mut self, input: Input<'_>, context: &mut Context<'_>) -> bool {
        debug_assert!(self.asleep.is_none(), "a server that sleeps takes no input");
        match input {
            Input::Message { connection, message } if self.sessions.is_masters(connection) => {
                self.sessions.hear_master(connection, message, &mut self.engine, context.clock);
                self.replace_file(context);
            }
            Input::Message { connection, message: Message::ClusterBus(message) }
                if self.sessions.is_in_cluster() =>
            {
                self.sessions.hear_bus(connection, message, &mut self.engine, context.clock);
            }
            // An empty argument vector is passed over. Source: `networking.c`,
            // `processInputBuffer`.
            Input::Message { message: Message::Redis(arguments), .. } if arguments.is_empty() => {}
            Input::Message { connection, message: Message::Redis(arguments) } => {
                self.sessions.receive(connection, arguments, &mut self.engine, context.clock);
                let sleep = self.sessions.take_sleep();
                if !sleep.is_zero() {
                    self.asleep = Some(context.input);
                    context.set_timer(Self::AWAKE, sleep);
                }
                if self.sessions.is_migrating() {
                    self.asleep = Some(context.input);
                }
            }
            // A real socket has delivered bytes that are no command. The message has the error.
            Input::Message { connection, message: Message::Bytes(error) } => {
                self.sessions.refuse_protocol(connection, error, &mut self.engine, context.clock);
            }
            // Any other message is a protocol error too, and Redis closes the connection.
            Input::Message { connection, .. } => {
                self.sessions.close(connection, &mut self.engine);
                context.close(connection);
            }
            Input::Accepted { connection, peer } => {
                self.sessions.open(connection, Some(peer), context.clock);
            }
            // The other side of a connection that was kept has closed it.
            Input::Closed { connection, .. } if self.sessions.is_for_migration(connection) => {
                self.sessions.lose_migration();
            }
            Input::Connected { connection } if self.sessions.is_masters(connection) => {
                self.sessions.master_connected(connection);
            }
            Input::Connected { connection } => {
                self.sessions.bus_connected(connection, &mut self.engine, context.clock);
            }
            Input::Closed { connection, .. } if self.sessions.is_of_bus(connection) => {
                self.sessions.bus_closed(connection, &mut self.engine);
            }
            Input::Closed { connection, .. } if self.sessions.is_masters(connection) => {
                self.sessions.master_closed(&mut self.engine, context.clock);
            }
            Input::Closed { connection, .. } => self.sessions.close(connection, &mut self.engine),
            // A replica looks for its master by itself, and a node of a cluster for the others.
            Input::Started => self.sessions.start_cluster(&mut self.engine, context.clock),
            Input::Operator { message: Message::Redis(arguments) } if !arguments.is_empty() => {
                self.sessions.operate(arguments, &mut self.engine, context.clock);
            }
            Input::Timer(Cron::TIMER) => self.run_cron(context),
            Input::Timer(Self::LOADED) => self.load(context),
            _ => return false,
        }
        true
    }

    /// `serverCron`.
    fn run_cron(&mut self, context: &mut Context<'_>) {
        let due = self.cron.fired(context.clock.mono, self.sessions.settings().hz);
        self.sessions.close_idle(&mut self.engine, context.clock);
        self.engine.expire_some(context.clock.wall, &mut self.random);
        self.sessions.end_copies(&mut self.engine, context.clock);
        self.sessions.save_if_due(&mut self.engine, context.clock.wall);
        // While a server loads its file, it does nothing else by the clock.
        if due.second && !self.engine.data.is_loading {
            self.sessions.replication_cron(&mut self.engine, context.clock);
        }
        if due.tenth && !self.engine.data.is_loading {
            self.sessions.cluster_cron(&mut self.engine, context.clock);
        }
    }

    /// Ends a turn of the event loop: unblocks clients, writes the file, and sends the replies. If
    /// the write blocks the thread, the replies wait for it.
    ///
    /// Source: `server.c`, `beforeSleep`.
    fn before_sleep(&mut self, turn: Turn, context: &mut Context<'_>) {
        self.sessions.before_sleep(&mut self.engine, context.clock);
        self.flush_output(context);
        let mut has_file_work = false;
        if let Some(aof) = &mut self.aof {
            if let Persistence::Aof(policy) = self.sessions.settings().persistence {
                aof.set_policy(policy);
            }
            for command in self.sessions.take_for_file() {
                aof.feed(&command);
            }
            let now_ms = Aof::now_ms(context.clock.wall, self.engine.data.release);
            aof.flush(now_ms, self.sessions.offset(), context);
            self.sessions.synced_to = self.sessions.synced_to.and(Some(aof.synced_to()));
            has_file_work = aof.waits_for_time();
        }
        if let Some(snapshots) = &mut self.sessions.snapshots {
            snapshots.flush(context);
        }
        let saves_in_s = self.sessions.saves_in_s(&self.engine, context.clock.wall);
        has_file_work |= saves_in_s.is_some_and(|left_s| left_s <= 1);
        if self.is_blocked() {
            let (_, outbox) = context.parts();
            hold_back(outbox, turn.outbox_length, turn.input, &mut self.held_back);
        }
        let has_work = self.sessions.is_in_cluster()
            || self.engine.has_volatile_keys() && !self.engine.data.standing.is_replica
            || self.sessions.need_cron();
        let need = if has_file_work || has_work {
            Need::EveryRun
        } else if self.sessions.need_replication_cron() || saves_in_s.is_some() {
            Need::EverySecond
        } else {
            Need::None
        };
        self.cron.arm(need, self.sessions.settings().hz, context);
    }

    /// Notes the changes and sends all output. Everything that leaves the server passes here.
    fn flush_output(&mut self, context: &mut Context<'_>) {
        self.note_changes(context);
        if let Some(master) = self.sessions.take_config() {
            config_file::write(master, context);
        }
        self.replicate(context);
        self.sessions.flush_cluster(context);
        if !self.sessions.has_output() {
            return;
        }
        for outgoing in self.sessions.take_output() {
            match outgoing {
                Outgoing::Reply { connection, reply } => {
                    context.send(connection, Message::RedisReply(reply));
                }
                Outgoing::Close { connection } => context.close(connection),
            }
        }
    }

    /// Sends the messages of replication. The stream leaves before the replies to its commands.
    /// Source: `networking.c`, `handleClientsWithPendingWrites`: who has something new is put at
    /// the head of the list, and replicas come after the client that has asked.
    fn replicate(&mut self, context: &mut Context<'_>) {
        let Some(out) = self.sessions.take_replication() else { return };
        let mut master = None;
        for out in out {
            match out {
                Out::Send { connection, message } => context.send(connection, message),
                Out::Close { connection } => context.close(connection),
                Out::Connect { master: node } => master = Some(context.connect(node)),
            }
        }
        if let Some(connection) = master {
            self.sessions.is_connecting(connection);
        }
    }

    /// Rewrites the append-only file after a full resynchronisation. Source: `replication.c`,
    /// `restartAOFAfterSYNC`.
    fn replace_file(&mut self, context: &mut Context<'_>) {
        if let Some((commands, aof)) = self.sessions.take_replaced().zip(self.aof.as_mut()) {
            aof.begin_anew(&commands, context);
        }
    }

    fn note_changes(&mut self, context: &mut Context<'_>) {
        for missing in self.engine.data.missing.drain(..) {
            context.note(missing.into_note());
        }
        if !self.sessions.has_notes() && !self.engine.has_changes() {
            return;
        }
        for note in self.sessions.take_notes() {
            context.note(note);
        }
        if self.engine.has_members() {
            return self.note_member_changes(context);
        }
        for change in self.engine.take_changes() {
            context.note(noted_change(&mut self.sessions, change));
        }
    }

    /// Notes the changes if there are sorted sets: those of their members replace those of the
    /// sets.
    fn note_member_changes(&mut self, context: &mut Context<'_>) {
        let mut members = self.engine.take_members().into_iter().peekable();
        let changes: Vec<Change> = self.engine.take_changes().collect();
        for (place, change) in changes.into_iter().enumerate() {
            let mut is_noted = false;
            while let Some(member) = members.next_if(|member| member.place <= place) {
                is_noted |= member.key == *change.key();
                context.note(noted_member(member));
            }
            let is_set = matches!(change, Change::Set { .. });
            if !(is_noted || is_set && self.engine.is_sorted_set(change.key())) {
                context.note(noted_change(&mut self.sessions, change));
            }
        }
        members.for_each(|member| context.note(noted_member(member)));
    }

    /// The disk is done with something. When that frees the thread, it sends what was held back and goes
    /// on.
    fn disk_done(&mut self, token: DiskToken, context: &mut Context<'_>) {
        let is_free = match &mut self.aof {
            _ if self.sessions.cluster_disk_done(token) => true,
            _ if token == Snapshots::SYNC => {
                let now_s = seconds(context.clock.wall).cast_signed();
                self.sessions.keep_snapshots().synced(now_s, context) == Some(Writer::Thread)
            }
            Some(aof) => {
                let thread = aof.disk_done(token, context);
                self.sessions.synced_to = self.sessions.synced_to.and(Some(aof.synced_to()));
                thread == Thread::Free
            }
            None => false,
        };
        if is_free && !self.is_blocked() {
            context.parts().1.append(&mut self.held_back);
            self.catch_up(context);
        }
    }

    /// Ends the turn of `DEBUG SLEEP`, and handles the inputs that have waited.
    fn wake(&mut self, context: &mut Context<'_>) {
        let Some(asked) = self.asleep.take() else { return };
        let turn = Turn { input: asked, ..Turn::begin(context) };
        context.parts().1.append(&mut self.held_back);
        context.because(asked);
        self.before_sleep(turn, context);
        if !self.is_blocked() {
            self.catch_up(context);
        }
    }

    /// Takes all that has come while the thread was blocked, timers last: one turn of the event loop.
    fn catch_up(&mut self, context: &mut Context<'_>) {
        let mut waiting = std::mem::take(&mut self.waiting);
        waiting.order_by_key(Waiting::is_timer);
        let turn = Turn::begin(context);
        let mut waiting = waiting.into_iter();
        while self.asleep.is_none()
            && let Some(input) = waiting.next()
        {
            context.because(input.id);
            self.take(input.input(), context);
            if self.asleep.is_none() {
                self.flush_output(context);
            }
        }
        self.waiting = waiting.collect();
        self.end_turn(turn, context);
    }

    /// The turn is over, unless the thread sleeps: then all that was to be sent waits.
    fn end_turn(&mut self, turn: Turn, context: &mut Context<'_>) {
        if self.asleep.is_none() {
            return self.before_sleep(turn, context);
        }
        let (_, outbox) = context.parts();
        hold_back(outbox, turn.outbox_length, turn.input, &mut self.held_back);
        self.begin_migration(context);
    }

    /// True while the thread for commands can do nothing: it sleeps, or it is in a call to the disk.
    fn is_blocked(&self) -> bool {
        self.asleep.is_some()
            || self.aof.as_ref().is_some_and(|aof| aof.is_blocking())
            || self.sessions.is_saving(Writer::Thread)
            || self.sessions.is_cluster_blocking()
    }
}

/// The start of a turn of the event loop.
#[derive(Clone, Copy)]
struct Turn {
    /// Later effects in the outbox belong to this turn.
    outbox_length: usize,
    input: Option<InputId>,
}

impl Turn {
    fn begin(context: &mut Context<'_>) -> Self {
        Self { outbox_length: context.parts().1.len(), input: context.input }
    }
}

impl Machine for Server {
    fn handle(&mut self, input: Input<'_>, context: &mut Context<'_>) {
        let (quiet, dirty) = (std::mem::take(&mut self.quiet), self.engine.dirty());
        match input {
            Input::Accepted { connection, .. } | Input::Message { connection, .. }
                if self.is_gone =>
            {
                return context.close(connection);
            }
            _ if self.is_gone => return,
            Input::Started if self.engine.data.is_loading => return self.start(context),
            Input::DiskDone(token) => return self.disk_done(token, context),
            _ => {}
        }
        if self.sessions.is_migrating() && self.go_on_migrating(input, context) {
            return;
        }
        if self.is_blocked() {
            return match input {
                Input::Timer(Self::AWAKE) => self.wake(context),
                input => self.waiting.extend(Waiting::new(context.input, input)),
            };
        }
        let turn = Turn::begin(context);
        debug_assert!(self.held_back.is_empty(), "replies that were held back leave first");
        debug_assert!(self.waiting.is_empty(), "inputs that have waited come first");
        if self.take(input, context) {
            self.end_turn(turn, context);
        }
        if self.engine.dirty() == dirty {
            self.quiet = quiet.after(input, turn, context);
        }
    }

    /// Source: `ae.c`, `aeProcessEvents`.
    fn takes_sockets_first(&self) -> bool {
        true
    }

    fn finds_all_well(&self, gone: &[NodeId]) -> bool {
        !self.is_gone && !self.is_blocked() && self.sessions.is_calm(gone)
    }

    fn idle_ticks(&self, clock: LocalClock) -> Option<IdleTicks> {
        self.idle_cron(clock)
    }

    fn skip_ticks(&mut self, count: u64) {
        self.skip_cron(count);
    }

    fn refuses_for(&self, request: InputId, clock: LocalClock) -> Option<Duration> {
        self.repeats_nil_for(request, clock)
    }

    fn contents(&self, lock: &str, clock: LocalClock) -> Option<Vec<String>> {
        Some(contents::of(&self.engine.data.keyspace, lock, clock.wall))
    }
}

/// Converts a change to a note.
fn noted_change(sessions: &mut Sessions, change: Change) -> Note {
    match change {
        Change::Set { key, value, expires_at_ms } => Note::KeySet {
            key: Name::from(key),
            value: noted(value),
            expires_at_ms: expires_at_ms.and_then(|at_ms| u64::try_from(at_ms).ok()),
        },
        Change::Deleted { key } => Note::KeyDeleted { key: Name::from(key) },
        Change::Expired { key } => {
            sessions.count_expired();
            Note::KeyExpired { key: Name::from(key) }
        }
        Change::Evicted { key } => {
            sessions.count_evicted();
            Note::KeyEvicted { key: Name::from(key) }
        }
    }
}

/// Converts a change of a member to a note.
fn noted_member(change: MemberChange) -> Note {
    let (key, member) = (Name::from(change.key), Name::from(change.member));
    match change.what {
        MemberFate::Set => Note::MemberSet { key, member },
        MemberFate::Removed => Note::MemberRemoved { key, member, by_score: false },
        MemberFate::RemovedByScore => Note::MemberRemoved { key, member, by_score: true },
    }
}

/// Returns a value for a note. A long value is cut and copied, so that the history does not keep
/// each version of a large string.
fn noted(value: Bytes) -> Name {
    /// No lock's value is as long.
    const MOST_BYTES: usize = 1024;
    match value.get(..MOST_BYTES) {
        Some(head) if value.len() > MOST_BYTES => Name::from(Bytes::copy_from_slice(head)),
        _ => Name::from(value),
    }
}

#[cfg(test)]
mod tests;
