//! Redis Sentinel watches a master, agrees with other Sentinels that it is down, and promotes one
//! of its replicas.
//!
//! Each Sentinel has its own view: which instances have not answered it for too long (`+sdown`),
//! whether enough other Sentinels agree (`+odown`), and which Sentinel it voted for in an epoch.
//! Only one Sentinel can win an epoch, and it promotes one replica. The others learn of the new
//! master from a newer configuration epoch in its hello messages. The old master has no say. It
//! goes on taking writes until a Sentinel reaches it.
//!
//! A Sentinel uses its *wall* clock. If that clock jumps, the Sentinel takes the jump for silence
//! of the others, or enters TILT mode.
//!
//! ```text
//! settings   the settings of sentinel.conf
//! instance   the state of a master, a replica or another Sentinel
//! link       the connections to an instance, and the commands sent on them
//! pulse      the PINGs on a link, and the signs of life in their replies
//! timer      the checks that run ten to nineteen times a second, and TILT
//! monitor    PING, INFO and hello, and the effect of their answers
//! info       reads INFO
//! roles      the roles that servers report, and the correction of wrong ones
//! hello      how Sentinels find each other and spread the newest configuration
//! answers    what the other Sentinels say about the master, and their votes
//! down       SDOWN and ODOWN
//! vote       votes for the Sentinel that leads a failover
//! failover/  the failover, step by step
//! clients    commands of clients, other Sentinels and operators
//! report     SENTINEL MASTERS and similar commands
//! events     events, published and logged
//! config     the state that survives a restart
//! ```
//!
//! What differs from Redis 7.0.15:
//!
//! * A Sentinel watches one master. There are no scripts, no `SENTINEL SET`, no passwords and no
//!   host names.
//! * Redis keeps instances in hash tables. The model keeps them in the order in which the Sentinel
//!   learned of them.
//! * A Sentinel never changes its address. The address of a server is that of its node.
//! * A Sentinel writes its configuration with one `fsync` each time. Redis makes three, of the file
//!   and its folder, and writes the file twice when it votes in a new epoch. So a real Sentinel
//!   with a slow disk blocks for longer.
//! * `+reboot` has no consequence of its own (`master-reboot-down-after-period` is 0 by default).
//!
//! Source: `sentinel.c`.

mod answers;
mod calm;
mod clients;
mod config;
mod down;
mod events;
mod failover;
mod hello;
mod info;
mod instance;
mod link;
mod monitor;
mod pulse;
mod report;
mod roles;
mod settings;
mod timer;
mod vote;

use std::sync::Arc;

use bytes::Bytes;

use self::clients::Clients;
pub use self::events::EVENTS;
use self::hello::{Hello, LastHello};
use self::instance::{Group, Id};
pub use self::settings::SentinelSettings;
use super::Release;
use super::hex::Hex;
use super::persistence::{Waiting, hold_back};
use super::unix_time::millis;
use crate::machine::{
    Boot, ConnectionId, Context, DiskToken, Effect, Input, InputId, Machine, NodeId, TimerId,
};
use crate::message::Message;
use crate::random::Random;
use crate::time::Mono;

/// Times in milliseconds. Source: the beginning of `sentinel.c`.
mod period {
    /// `sentinel_ping_period`, `SENTINEL_PING_PERIOD`.
    pub(super) const PING: i64 = 1000;
    /// `sentinel_info_period`.
    pub(super) const INFO: i64 = 10_000;
    /// `info_period` of a replica whose master is down: `sentinelSendPeriodicCommands`.
    pub(super) const INFO_WHILE_DOWN: i64 = 1000;
    /// `sentinel_ask_period`.
    pub(super) const ASK: i64 = 1000;
    /// `sentinel_publish_period`.
    pub(super) const PUBLISH: i64 = 2000;
    /// `sentinel_tilt_trigger`.
    pub(super) const TILT_TRIGGER: i64 = 2000;
    /// `sentinel_tilt_period`.
    pub(super) const TILT: i64 = 30 * PING;
    /// `sentinel_slave_reconf_timeout`.
    pub(super) const RECONFIGURATION: i64 = 10_000;
    /// `sentinel_min_link_reconnect_period`.
    pub(super) const LINK_LEAST: i64 = 15_000;
    /// `sentinel_election_timeout`.
    pub(super) const ELECTION: i64 = 10_000;
    /// `SENTINEL_MAX_DESYNC`.
    pub(super) const DESYNC_MOST: u64 = 1000;
}

/// A Sentinel process.
#[derive(Debug)]
pub struct Sentinel {
    node: NodeId,
    /// Forty hexadecimal digits, the same after a restart: `sentinel.myid`.
    my_id: String,
    current_epoch: u64,
    release: Release,
    settings: SentinelSettings,
    group: Group,
    clients: Clients,
    last_hello: Option<LastHello>,
    /// The last hello of each Sentinel.
    heard_hellos: Vec<Arc<Hello>>,
    random: Random,
    /// When TILT began, in Unix milliseconds.
    tilt_since_ms: Option<i64>,
    /// When the timer last ran: `sentinel.previous_time`.
    previous_ms: i64,
    /// The wall clock, in Unix milliseconds.
    now_ms: i64,
    /// The state has changed that a restart must find.
    is_config_changed: bool,
    /// The configuration is being written and synced: the process does nothing else.
    is_writing: bool,
    /// The inputs that wait for the write.
    waiting: Vec<Waiting>,
    /// The effects that wait for the write.
    held_back: Vec<Effect>,
}

impl Sentinel {
    const TIMER: TimerId = TimerId(0);

    /// Starts a Sentinel with the state that it has saved, or with `settings` if it has saved none.
    pub fn new(mut boot: Boot, settings: SentinelSettings) -> Self {
        let now_ms = millis(boot.clock.wall);
        let text = format!("sentinel {}", boot.node.0);
        let group = Group::new(&settings, now_ms);
        let mut sentinel = Self {
            node: boot.node,
            my_id: Hex::of_sha1(text).into(),
            current_epoch: 0,
            release: Release::default(),
            settings,
            group,
            clients: Clients::default(),
            last_hello: None,
            heard_hellos: Vec::new(),
            random: boot.random,
            tilt_since_ms: None,
            previous_ms: now_ms,
            now_ms,
            is_config_changed: false,
            is_writing: false,
            waiting: Vec::new(),
            held_back: Vec::new(),
        };
        match boot.files.remove(config::FILE) {
            Some(text) => sentinel.read_config(&text),
            // The identity is kept from the first start on. Source: `sentinelIsRunning`.
            None => sentinel.is_config_changed = true,
        }
        sentinel
    }

    /// Returns the Sentinel as one of this release. Only `HELLO` and `INFO` show a difference.
    #[must_use]
    pub fn of_release(self, release: Release) -> Self {
        Self { release, ..self }
    }

    fn take(&mut self, input: Input<'_>, context: &mut Context<'_>) {
        debug_assert!(!self.is_writing, "a Sentinel does nothing until its state is on disk");
        self.now_ms = millis(context.clock.wall);
        match input {
            Input::Started => {
                let detail = format!(" quorum {}", self.settings.quorum);
                self.event_about("+monitor", Id::Master, &detail, context);
                self.arm(context.clock.mono, context);
            }
            Input::Timer(Self::TIMER) => {
                self.tick(context);
                self.arm(context.clock.mono, context);
            }
            Input::Connected { connection } => self.link_opened(connection, context),
            Input::Closed { connection, .. } => {
                if !self.link_closed(connection) {
                    self.clients.leave(connection);
                }
            }
            Input::Message { connection, message } => self.hear(connection, message, context),
            Input::Accepted { connection, .. } => self.clients.come(connection),
            Input::Operator { message: Message::Redis(arguments) } if !arguments.is_empty() => {
                let name = arguments[0].to_ascii_lowercase();
                self.carry_out(&name, arguments, context);
            }
            Input::Timer(_) | Input::DiskDone(_) | Input::Operator { .. } => {}
        }
        self.clients.send(context);
    }

    fn hear(&mut self, connection: ConnectionId, message: &Message, context: &mut Context<'_>) {
        match message {
            Message::RedisReply(reply) => self.answered(connection, reply, context),
            Message::Redis(arguments) if !arguments.is_empty() => {
                self.serve(connection, arguments, context);
            }
            Message::Bytes(error) => {
                self.clients.refuse_protocol(connection, error);
                self.clients.send(context);
                self.clients.leave(connection);
                context.close(connection);
            }
            // Any other message is a protocol error too.
            _ => {
                self.clients.leave(connection);
                context.close(connection);
            }
        }
    }

    /// Sets the timer for the next turn: ten to nineteen times in a second, drawn anew each time so that
    /// Sentinels do not stay in step. Source: `sentinelTimer`; `server.c`, `serverCron`.
    fn arm(&mut self, now: Mono, context: &mut Context<'_>) {
        /// Source: `CONFIG_DEFAULT_HZ`.
        const HZ: u64 = 10;
        let hz = HZ + self.random.below(HZ);
        context.set_timer_at(Self::TIMER, now + std::time::Duration::from_millis(1000 / hz));
    }

    /// The milliseconds since a moment. They are negative if the clock was set back past it.
    const fn age_ms(&self, moment_ms: i64) -> i64 {
        self.now_ms - moment_ms
    }

    /// A number of milliseconds by which to fall out of step with the others. Source:
    /// `rand() % SENTINEL_MAX_DESYNC`.
    fn desynchronization(&mut self) -> i64 {
        self.random.below(period::DESYNC_MOST) as i64
    }

    /// The configuration is written, if it has changed; until it is synced nothing else happens, and
    /// nothing leaves. Source: `sentinelFlushConfig`, whose callers go on after the `fsync`.
    fn write_config_if_changed(
        &mut self,
        turn: (usize, Option<InputId>),
        context: &mut Context<'_>,
    ) {
        if std::mem::take(&mut self.is_config_changed) {
            config::write(self.config_text(), context);
            self.is_writing = true;
            hold_back(context.parts().1, turn.0, turn.1, &mut self.held_back);
        }
    }

    /// The configuration is synced. Sends the held effects, and handles the waiting inputs.
    fn wrote(&mut self, context: &mut Context<'_>) {
        self.is_writing = false;
        context.parts().1.append(&mut self.held_back);
        let mut waiting = std::mem::take(&mut self.waiting).into_iter();
        while !self.is_writing
            && let Some(input) = waiting.next()
        {
            context.because(input.id);
            let turn = (context.parts().1.len(), context.input);
            self.take(input.input(), context);
            self.write_config_if_changed(turn, context);
        }
        self.waiting.splice(0..0, waiting);
    }
}

impl Machine for Sentinel {
    fn handle(&mut self, input: Input<'_>, context: &mut Context<'_>) {
        match input {
            Input::DiskDone(config::SYNC) => self.wrote(context),
            Input::DiskDone(DiskToken(_)) => {}
            input if self.is_writing => {
                self.waiting.extend(Waiting::new(context.input, input));
            }
            input => {
                let turn = (context.parts().1.len(), context.input);
                self.take(input, context);
                self.write_config_if_changed(turn, context);
            }
        }
    }

    /// Source: `ae.c`, `aeProcessEvents`.
    fn takes_sockets_first(&self) -> bool {
        true
    }

    fn finds_all_well(&self, gone: &[NodeId]) -> bool {
        self.is_calm(gone)
    }
}

fn command<const N: usize>(words: [&str; N]) -> Arc<[Bytes]> {
    words.iter().map(|word| Bytes::copy_from_slice(word.as_bytes())).collect()
}

#[cfg(test)]
mod tests;
