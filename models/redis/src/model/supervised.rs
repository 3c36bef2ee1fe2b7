//! A Redis server whose supervisor delays restarts, as RedLock's authors recommend.
//!
//! The supervisor starts Redis at once the first time. After a crash or a power loss, the host and
//! the supervisor are up again, but Redis is not: the host closes every new connection. After the
//! delay the supervisor starts Redis with the files that Redis left. If the delay is longer than
//! the lease of any lock, all locks that Redis may have forgotten have expired by then. So the
//! restart gives no lock to a second holder.
//!
//! Source: redis.io, "Distributed Locks with Redis", "Performance, Crash Recovery and fsync": a
//! node that has crashed stays unavailable for a bit more than the longest time to live. The
//! document does not say how. The usual way is systemd's `RestartSec=`, and the model does the
//! same.

use std::time::Duration;

use super::Installation;
use super::server::{RedisSettings, Server};
use crate::machine::{Boot, Context, Input, Machine, TimerId};
use crate::note::Note;

/// A supervisor and the Redis server that it starts, as one machine.
#[derive(Debug)]
pub struct Supervised {
    settings: RedisSettings,
    installation: Installation,
    phase: Phase,
}

#[derive(Debug)]
enum Phase {
    /// There is no Redis before the delay is over.
    Waiting {
        boot: Option<Box<Boot>>,
        delay: Duration,
    },
    Running(Box<Server>),
}

impl Supervised {
    /// The delay is over. No timer of Redis's own has that number.
    const START: TimerId = TimerId(u32::MAX);

    /// Creates a supervisor that starts Redis at once the first time, and after `delay` from then
    /// on.
    ///
    /// The delay runs on the host's monotonic clock.
    pub fn new(boot: Boot, settings: RedisSettings, delay: Duration) -> Self {
        Self::installed(boot, settings, delay, &Installation::default())
    }

    /// Like [`Supervised::new`], with a release and its snapshots.
    pub fn installed(
        boot: Boot,
        settings: RedisSettings,
        delay: Duration,
        installation: &Installation,
    ) -> Self {
        let phase = if boot.incarnation == 0 || delay.is_zero() {
            Phase::Running(Box::new(Server::installed(boot, settings, installation)))
        } else {
            Phase::Waiting { boot: Some(Box::new(boot)), delay }
        };
        Self { settings, installation: installation.clone(), phase }
    }

    /// Starts Redis with the boot data of the supervisor and the current time.
    fn start(&mut self, context: &mut Context<'_>) {
        let Phase::Waiting { boot, .. } = &mut self.phase else { return };
        let Some(boot) = boot.take() else { return };
        let boot = Boot { clock: context.clock, ..*boot };
        let mut server = Server::installed(boot, self.settings, &self.installation);
        context.note(Note::Remark { text: "starts Redis".to_owned() });
        server.handle(Input::Started, context);
        self.phase = Phase::Running(Box::new(server));
    }
}

impl Machine for Supervised {
    fn handle(&mut self, input: Input<'_>, context: &mut Context<'_>) {
        match (&mut self.phase, input) {
            (Phase::Running(server), input) => server.handle(input, context),
            (Phase::Waiting { delay, .. }, Input::Started) => {
                context.set_timer(Self::START, *delay);
                let text = format!("waits for {} ms before it starts Redis", delay.as_millis());
                context.note(Note::Remark { text });
            }
            (Phase::Waiting { .. }, Input::Accepted { connection, .. }) => {
                context.close(connection);
            }
            (Phase::Waiting { .. }, Input::Timer(Self::START)) => self.start(context),
            (Phase::Waiting { .. }, _) => {}
        }
    }

    fn takes_sockets_first(&self) -> bool {
        match &self.phase {
            Phase::Waiting { .. } => false,
            Phase::Running(server) => server.takes_sockets_first(),
        }
    }

    fn contents(&self, lock: &str, clock: crate::time::LocalClock) -> Option<Vec<String>> {
        match &self.phase {
            Phase::Waiting { .. } => None,
            Phase::Running(server) => server.contents(lock, clock),
        }
    }
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;

    use super::*;
    use crate::machine::{ConnectionId, Effect, Files, NodeId};
    use crate::message::Message;
    use crate::model::persistence::AOF_FILE;
    use crate::model::resp::{Reply, encode_command};
    use crate::model::server::{AppendFsync, Persistence};
    use crate::network::MILLI;
    use crate::process::testing::{Driven, boot};
    use crate::time::{LocalClock, Wall};

    const DELAY: Duration = Duration::from_secs(12);
    const CLIENT: ConnectionId = ConnectionId(3);

    const START_MS: u64 = 1_000_000;

    fn supervised(incarnation: u32) -> Driven<Supervised> {
        let mut file = Vec::new();
        for line in ["SELECT 0", "SET lock mine PXAT 1010000", "SET kept yes"] {
            let words: Vec<Bytes> = line.split(' ').map(word).collect();
            encode_command(&words, &mut file);
        }
        let files = Files::from([(AOF_FILE, Bytes::from(file))]);
        let clock =
            LocalClock { wall: Wall::from_nanos(START_MS * MILLI), ..LocalClock::default() };
        let boot = Boot { incarnation, files, clock, ..boot(NodeId(1)) };
        let persistence = Persistence::Aof(AppendFsync::EverySecond);
        let settings = RedisSettings { persistence, ..RedisSettings::default() };
        let mut driven = Driven::of(Supervised::new(boot, settings, DELAY));
        driven.wall_offset_ms = START_MS;
        driven
    }

    fn word(word: &str) -> Bytes {
        Bytes::copy_from_slice(word.as_bytes())
    }

    fn accept(machine: &mut Driven<Supervised>, at_ms: u64) -> Vec<Effect> {
        machine.at(at_ms).handle(Input::Accepted { connection: CLIENT, peer: NodeId(2) })
    }

    fn get(machine: &mut Driven<Supervised>, at_ms: u64, key: &str) -> Option<Reply> {
        let words = ["GET", key].map(word);
        let message = &Message::Redis(words.into());
        let effects = machine.at(at_ms).handle(Input::Message { connection: CLIENT, message });
        effects.into_iter().find_map(|effect| match effect {
            Effect::Send { message: Message::RedisReply(reply), .. } => Some(reply),
            _ => None,
        })
    }

    /// The timers that were set, and to when.
    fn timers(effects: &[Effect]) -> Vec<(TimerId, u64)> {
        let timer = |effect: &Effect| match effect {
            Effect::SetTimer { timer, at } => Some((*timer, at.as_millis())),
            _ => None,
        };
        effects.iter().filter_map(timer).collect()
    }

    #[test]
    fn the_first_start_is_at_once() {
        let mut machine = supervised(0);
        for (timer, at_ms) in timers(&machine.at(0).handle(Input::Started)) {
            machine.at(at_ms).handle(Input::Timer(timer));
        }
        accept(&mut machine, 5);
        assert_eq!(get(&mut machine, 6, "lock"), Some(Reply::Bulk(Bytes::from_static(b"mine"))));
    }

    #[test]
    fn a_later_one_hangs_up_on_everybody_until_the_delay_is_over() {
        let mut machine = supervised(1);
        let started = machine.at(0).handle(Input::Started);
        assert_eq!(timers(&started), [(Supervised::START, 12_000)]);
        let accepted = accept(&mut machine, 11_999);
        assert!(matches!(accepted[..], [Effect::Close { connection: CLIENT }]), "{accepted:?}");
        assert_eq!(get(&mut machine, 11_999, "kept"), None);
        let begun = machine.at(12_000).handle(Input::Timer(Supervised::START));
        for (timer, at_ms) in timers(&begun) {
            machine.at(at_ms).handle(Input::Timer(timer));
        }
        assert!(!accept(&mut machine, 12_010).iter().any(|it| matches!(it, Effect::Close { .. })));
        assert_eq!(
            get(&mut machine, 12_011, "kept"),
            Some(Reply::Bulk(Bytes::from_static(b"yes")))
        );
        // Its file has to hear of it before anybody is answered.
        let message = &Message::Redis(["GET", "lock"].map(word).into());
        let looked = machine.at(12_012).handle(Input::Message { connection: CLIENT, message });
        let is_expiry = |effect: &Effect| matches!(effect, Effect::Note(Note::KeyExpired { .. }));
        assert!(looked.iter().any(is_expiry), "it is over by the clock: {looked:?}");
    }

    #[test]
    fn without_a_delay_there_is_no_waiting() {
        let boot = Boot { incarnation: 3, ..boot(NodeId(1)) };
        let mut machine =
            Driven::of(Supervised::new(boot, RedisSettings::default(), Duration::ZERO));
        machine.at(0).handle(Input::Started);
        accept(&mut machine, 1);
        assert_eq!(get(&mut machine, 1, "lock"), Some(Reply::Nil));
    }
}
