//! The master's side of replication: `PSYNC`, `REPLCONF`, and the work that a master does once a
//! second.
//!
//! Source: `replication.c`.

use std::sync::Arc;

use bytes::Bytes;

use super::connection::{End, Session};
use super::{Call, Sessions};
use crate::machine::{ConnectionId, NodeId};
use crate::message::Message;
use crate::model::address::REDIS_PORT;
use crate::model::commands::{SYNTAX_ERROR, error, integer};
use crate::model::engine::Engine;
use crate::model::number::parse_i64;
use crate::model::propagation::Listeners;
use crate::model::replication::{Phase, Replica};
use crate::model::resp::Reply;
use crate::model::unix_time::seconds;
use crate::time::LocalClock;

/// `PSYNC replicationid offset`: the connection is a replica's from now on.
///
/// Source: `syncCommand`, `masterTryPartialResynchronization`.
pub(in crate::model) fn psync(call: &mut Call<'_>, arguments: &[Bytes]) -> Option<Reply> {
    const NO_MASTER_LINK: Reply =
        Reply::error("NOMASTERLINK Can't SYNC while not connected with my master");
    if call.session().is_replica {
        return None;
    }
    let replication = &call.sessions.replication;
    if replication.master.as_ref().is_some_and(|master| !master.is_connected()) {
        return Some(NO_MASTER_LINK);
    }
    let first = match integer(&arguments[2]) {
        Ok(first) => first,
        Err(error) => return Some(error),
    };
    let reaches = replication.backlog.as_ref().is_some_and(|backlog| backlog.reaches(first));
    if reaches && replication.identity.is_known(&arguments[1], first) {
        go_on(call, first - 1);
    } else {
        begin_anew(call);
    }
    None
}

/// The replica is sent what it has missed after an offset.
fn go_on(call: &mut Call<'_>, offset: i64) {
    let connection = call.connection();
    debug_assert!(offset <= call.sessions.replication.offset, "no replica resumes in the future");
    call.add_replica(Phase::Online { is_streamed: true }, offset);
    let sessions = &mut *call.sessions;
    let text = format!("CONTINUE {}", sessions.replication.identity.id());
    sessions.replication.say(connection, Reply::Status(text.into()));
    sessions.count_good_replicas(call.engine);
}

/// The replica waits for a copy.
fn begin_anew(call: &mut Call<'_>) {
    call.add_replica(Phase::Waiting, 0);
    let replication = &mut call.sessions.replication;
    if replication.replicas.len() == 1 && replication.backlog.is_none() {
        replication.identity.begin_anew();
        replication.create_backlog();
    }
    let sessions = &mut *call.sessions;
    sessions.direct_propagation(call.engine);
    // Source: `syncCommand`, case 3: with `repl-diskless-sync` and a delay the cron begins the copy.
    if sessions.settings().replication.sync_delay_s == 0 && !sessions.replication.is_copying() {
        sessions.begin_copies(call.engine);
    }
}

/// `REPLCONF option value …`
pub(in crate::model) fn replconf(call: &mut Call<'_>, arguments: &[Bytes]) -> Option<Reply> {
    let ([], pairs) = arguments[1..].as_rchunks::<2>() else {
        return Some(SYNTAX_ERROR);
    };
    for [option, value] in pairs {
        match &option.to_ascii_lowercase()[..] {
            b"listening-port" => match integer(value) {
                Ok(port) => call.session().replica_port = port as u16,
                Err(error) => return Some(error),
            },
            // The model takes these capabilities for granted.
            b"capa" | b"ip-address" | b"rdb-only" => {}
            b"ack" => {
                let synced = pairs.get(1).filter(|[word, _]| word.eq_ignore_ascii_case(b"fack"));
                acknowledge(call, value, synced.and_then(|[_, offset]| parse_i64(offset)));
                return None;
            }
            // Only a master may ask for it, and what it says comes another way.
            b"getack" => return None,
            _ => return Some(error([b"Unrecognized REPLCONF option: ", &option[..]].concat())),
        }
    }
    Some(Reply::OK)
}

/// A replica says how far it is; with its first word after a copy, that it has loaded it.
fn acknowledge(call: &mut Call<'_>, offset: &[u8], synced: Option<i64>) {
    let connection = call.connection();
    let now_s = seconds(call.sessions.clock.wall).cast_signed();
    let Some(offset) = parse_i64(offset) else { return };
    let Some(replica) = call.sessions.replication.replica_mut(connection) else { return };
    replica.acknowledged = replica.acknowledged.max(offset);
    replica.synced = replica.synced.max(synced.unwrap_or(0));
    replica.heard_s = now_s;
    let has_loaded = match replica.phase {
        Phase::Copying => true,
        Phase::Online { is_streamed } => !is_streamed,
        Phase::Waiting => false,
    };
    if has_loaded {
        replica.phase = Phase::Online { is_streamed: true };
        call.sessions.count_good_replicas(call.engine);
    }
}

impl Call<'_> {
    /// The connection belongs to a replica. Its peer need not have been told in a test.
    fn add_replica(&mut self, phase: Phase, sent: i64) {
        let now_s = seconds(self.sessions.clock.wall).cast_signed();
        let session = self.session();
        session.is_replica = true;
        let replica = Replica {
            connection: session.connection,
            peer: session.peer.unwrap_or(NodeId(0)),
            port: session.replica_port,
            phase,
            sent,
            acknowledged: 0,
            synced: 0,
            heard_s: now_s,
            asked_s: now_s,
        };
        self.sessions.replication.replicas.push(replica);
    }
}

impl Sessions {
    /// The work of replication in each second. Source: `replicationCron`, in its order.
    pub(in crate::model) fn replication_cron(&mut self, engine: &mut Engine, now: LocalClock) {
        self.clock = now;
        let now_s = seconds(now.wall).cast_signed();
        self.follow_cron(engine, self.settings().replication.timeout_s);
        self.show_signs_of_life();
        self.drop_silent_replicas(now_s, engine);
        self.forget_backlog(now_s, engine);
        if self.is_copy_due(now_s) {
            self.begin_copies(engine);
        }
        self.count_good_replicas(engine);
        self.replication.cron_runs += 1;
    }

    /// Keeps the replicas of an idle master from timing out, also those that wait for a copy.
    fn show_signs_of_life(&mut self) {
        let period = u64::from(self.settings().replication.ping_period_s.max(1));
        let is_ping_due = !self.replication.replicas.is_empty()
            && self.replication.cron_runs.is_multiple_of(period);
        // In a takeover, a ping would move the offset that the replica waits for.
        if is_ping_due && !self.is_being_taken_over() {
            self.replication.feed_word(&word("PING"));
        }
        self.replication.reassure_waiting();
    }

    fn is_being_taken_over(&self) -> bool {
        self.pause.is_on() && self.cluster.as_ref().is_some_and(|it| it.is_in_manual_failover())
    }

    fn drop_silent_replicas(&mut self, now_s: i64, engine: &mut Engine) {
        let timeout_s = i64::from(self.settings().replication.timeout_s);
        self.disconnect_where(engine, |it| it.is_online() && now_s - it.heard_s > timeout_s);
    }

    /// The delay lets several replicas share one copy.
    fn is_copy_due(&self, now_s: i64) -> bool {
        let delay_s = i64::from(self.settings().replication.sync_delay_s);
        let has_waited = |it: &Replica| it.phase == Phase::Waiting && now_s - it.asked_s >= delay_s;
        !self.replication.is_copying() && self.replication.replicas.iter().any(has_waited)
    }

    /// Drops the backlog of a master that has long had no replica. Later writes have no offset, so
    /// they begin a new history. Source: `replicationCron`.
    fn forget_backlog(&mut self, now_s: i64, engine: &mut Engine) {
        let ttl_s = i64::from(self.settings().replication.backlog_ttl_s);
        let replication = &mut self.replication;
        if ttl_s > 0
            && replication.listens()
            && replication.replicas.is_empty()
            && now_s - replication.without_replicas_since_s > ttl_s
        {
            replication.identity.begin_anew();
            replication.backlog = None;
            self.direct_propagation(engine);
        }
    }

    /// Sends a copy to each replica that waits for one. Source: `startBgsaveForReplication`,
    /// `rdbSaveToSlavesSockets`, `replicationSetupSlaveForFullResync`.
    fn begin_copies(&mut self, engine: &mut Engine) {
        self.pass_on(engine);
        let replication = &mut self.replication;
        let offset = replication.offset;
        let text = Bytes::from(format!("FULLRESYNC {} {offset}", replication.identity.id()));
        debug_assert!(replication.backlog.is_some(), "a backlog keeps the writes after a copy");
        let copy: Arc<[_]> = engine.copy().into();
        let mut asked = Vec::new();
        for replica in &mut replication.replicas {
            if replica.phase == Phase::Waiting {
                replica.phase = Phase::Copying;
                replica.sent = offset;
                asked.push(replica.connection);
            }
        }
        for connection in asked {
            replication.say(connection, Reply::Status(text.clone()));
            replication.send(connection, Message::RedisSnapshot(copy.clone()));
        }
        replication.forget_selection();
    }

    /// The processes that made copies are done. Source: `server.c`, `checkChildrenDone`;
    /// `updateSlavesWaitingBgsave`, `replicaPutOnline`.
    pub(in crate::model) fn end_copies(&mut self, engine: &mut Engine, now: LocalClock) {
        if !self.replication.is_copying() {
            return;
        }
        self.clock = now;
        for replica in &mut self.replication.replicas {
            if replica.phase == Phase::Copying {
                replica.phase = Phase::Online { is_streamed: false };
                replica.heard_s = seconds(now.wall).cast_signed();
            }
        }
        self.count_good_replicas(engine);
    }

    /// Counts the replicas in step, if that matters. Source: `refreshGoodSlavesCount`.
    pub(super) fn count_good_replicas(&mut self, engine: &mut Engine) {
        let settings = self.settings().replication;
        if settings.min_replicas_to_write > 0 && settings.min_replicas_max_lag_s > 0 {
            let now_s = seconds(self.clock.wall).cast_signed();
            self.replication.count_good(now_s, settings.min_replicas_max_lag_s);
        }
        self.set_standing(engine);
    }

    /// Closes the connections of all replicas, so that they synchronise again. Source:
    /// `disconnectSlaves`.
    pub(super) fn disconnect_replicas(&mut self, engine: &mut Engine) {
        self.disconnect_where(engine, |_| true);
    }

    fn disconnect_where(&mut self, engine: &mut Engine, has_to_go: impl Fn(&Replica) -> bool) {
        let going = self.replication.replicas.iter().filter(|replica| has_to_go(replica));
        let connections: Vec<ConnectionId> = going.map(|replica| replica.connection).collect();
        for connection in connections {
            self.end_connection(connection, engine);
        }
    }

    fn end_connection(&mut self, connection: ConnectionId, engine: &mut Engine) {
        if let Ok(at) = self.find(connection) {
            self.end(at, End::Now, engine);
        }
    }

    /// A connection is gone that may have been a replica's.
    pub(super) fn forget_replica(&mut self, connection: ConnectionId, engine: &mut Engine) {
        let now_s = seconds(self.clock.wall).cast_signed();
        if self.replication.forget(connection, now_s) {
            self.count_good_replicas(engine);
        }
    }

    /// Asks the replicas for their offsets, if a client waits for them. The request is in the
    /// stream, so it follows the writes. Source: `sendGetackToReplicas`.
    pub(super) fn ask_for_acknowledgements(&mut self) {
        if std::mem::take(&mut self.replication.is_ack_wanted) {
            let words = ["REPLCONF", "GETACK", "*"];
            let words = words.map(|word| Bytes::from_static(word.as_bytes()));
            self.replication.feed_word(&Arc::from(words));
        }
    }

    /// Propagates the finished commands to the file and the replicas.
    pub(in crate::model) fn pass_on(&mut self, engine: &mut Engine) {
        if !engine.data.propagation.is_ready() {
            return;
        }
        let keeps_file = self.keeps_file();
        for passed in engine.take_propagated() {
            self.replication.feed(&passed);
            // `WAITAOF` needs an offset without replicas too. Source: Redis 8.0.6, `replicationFeedSlaves`.
            if self.synced_to.is_some()
                && self.replication.master.is_none()
                && !self.replication.listens()
            {
                self.replication.offset += 1;
            }
            if keeps_file && !passed.is_for_replicas_alone {
                self.for_file.push(passed);
            }
        }
    }

    /// Updates the listeners of the propagation.
    pub(in crate::model) fn direct_propagation(&mut self, engine: &mut Engine) {
        let listeners = match engine.data.is_loading {
            true => Listeners::default(),
            false => Listeners { file: self.keeps_file(), replicas: self.replication.listens() },
        };
        engine.data.propagation.set_listeners(listeners);
    }
}

impl Session {
    /// The port that a replica names where it names none.
    pub(super) const NO_PORT: u16 = REDIS_PORT;
}

fn word(word: &'static str) -> Arc<[Bytes]> {
    Arc::new([Bytes::from_static(word.as_bytes())])
}
