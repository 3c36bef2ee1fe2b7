//! A failover that an operator asks for. It loses no acknowledged write.
//!
//! The replica asks its master to pause. From then on the master carries out no writes, and its
//! messages say that it has paused and how far its data reach. Once the replica has the same data,
//! it asks for votes at once. The masters vote for it although the old master works. With `FORCE`
//! the replica skips the pause. With `TAKEOVER` it skips the votes too.
//!
//! Source: `cluster.c`, "CLUSTER manual failover".

use super::{Body, BusMessage, Chore, Cluster, NodeName, Order, Turn};
use crate::machine::ConnectionId;

/// How long it may take. Source: `cluster.h`, `CLUSTER_MF_TIMEOUT`.
const TIMEOUT_MS: i64 = 5_000;

/// The master pauses for this many timeouts. Source: `cluster.h`, `CLUSTER_MF_PAUSE_MULT`.
const PAUSE_TIMEOUTS: i64 = 2;

/// The option of `CLUSTER FAILOVER`.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Mode {
    /// No option: the master pauses until the replica has caught up.
    Coordinated,
    Force,
    Takeover,
}

/// A manual failover, on the side of the replica and of the master.
#[derive(Debug, Default)]
pub(super) struct Manual {
    /// When it is given up; none when there is none.
    pub(super) until_ms: Option<i64>,
    /// On the master: the replica that it pauses for.
    pub(super) replica: Option<NodeName>,
    /// On the replica: the offset of the paused master, once it is known.
    pub(super) master_offset: Option<u64>,
    /// On the replica: it may ask for votes.
    pub(super) can_start: bool,
}

impl Manual {
    pub(super) const fn is_under_way(&self) -> bool {
        self.until_ms.is_some()
    }

    /// The replica may stand for election, even if its master works.
    pub(super) const fn calls_for_election(&self) -> bool {
        self.is_under_way() && self.can_start
    }
}

impl Cluster {
    /// A master is being replaced by hand, or a replica takes its place.
    pub(crate) const fn is_in_manual_failover(&self) -> bool {
        self.manual.is_under_way()
    }

    /// Forgets a manual failover; a master that has paused goes on. Source: `cluster.c`,
    /// `resetManualFailover`.
    pub(super) fn reset_manual(&mut self) {
        if self.manual.replica.is_some() {
            self.orders.push(Order::ResumeWrites);
        }
        self.manual = Manual::default();
    }

    /// A new manual failover replaces an earlier one.
    fn begin_manual(&mut self, now_ms: i64) {
        self.reset_manual();
        self.manual.until_ms = Some(now_ms + TIMEOUT_MS);
    }

    /// An operator has told this replica to replace its master.
    pub(super) fn replace_by_hand(&mut self, master: NodeName, mode: Mode, turn: Turn<'_>) {
        self.begin_manual(turn.now_ms);
        self.note("manual-failover", format!("to replace {}", self.shown(master)));
        match mode {
            Mode::Coordinated => {
                self.send(master, self.compose(Body::ManualFailoverStart, turn).into());
            }
            Mode::Force => self.allow_election(),
            Mode::Takeover => {
                self.bump_epoch();
                self.appoint(self.myself.name, turn);
            }
        }
    }

    const fn allow_election(&mut self) {
        self.manual.can_start = true;
        self.forget_election();
    }

    /// A replica asks this master to pause. Source: `cluster.c`, `clusterProcessPacket`, `MFSTART`.
    pub(super) fn pause_for(
        &mut self,
        replica: NodeName,
        connection: ConnectionId,
        turn: Turn<'_>,
    ) {
        let is_my_replica =
            self.node(replica).is_some_and(|node| node.master == Some(self.myself.name));
        if !is_my_replica {
            return;
        }
        self.begin_manual(turn.now_ms);
        self.manual.replica = Some(replica);
        self.orders
            .push(Order::PauseWrites { until_ms: turn.now_ms + PAUSE_TIMEOUTS * TIMEOUT_MS });
        self.note("manual-failover", format!("paused for {}", self.shown(replica)));
        // The ping carries the offset at which the writes have stopped.
        self.answer_ping(connection, Body::Ping, turn);
    }

    /// A message of the master that has paused tells a replica how far it has to come.
    pub(super) fn hear_of_pause(&mut self, sender: NodeName, message: &BusMessage) {
        let awaits_offset = self.manual.is_under_way() && self.manual.master_offset.is_none();
        if awaits_offset && message.is_paused && self.is_replica_of(sender) {
            self.manual.master_offset = Some(message.offset);
            self.agenda.add(&[Chore::CatchUp]);
        }
    }

    /// A replica whose data reach as far as those of its paused master may ask for votes.
    ///
    /// Source: `cluster.c`, `clusterHandleManualFailover`.
    pub(super) fn go_on_with_manual(&mut self, turn: Turn<'_>) {
        let is_catching_up = self.manual.is_under_way() && !self.manual.can_start;
        match self.manual.master_offset.filter(|_| is_catching_up) {
            Some(goal) if goal == turn.facts.offset => {
                self.allow_election();
                self.agenda.add(&[Chore::Elect]);
            }
            Some(_) => self.agenda.add(&[Chore::CatchUp]),
            None => {}
        }
    }

    /// Gives up when it takes too long. Source: `cluster.c`, `manualFailoverCheckTimeout`.
    pub(super) fn check_manual_timeout(&mut self, turn: Turn<'_>) {
        if self.manual.until_ms.is_some_and(|until_ms| until_ms < turn.now_ms) {
            self.note("manual-failover-timed-out", "");
            self.reset_manual();
        }
    }
}
