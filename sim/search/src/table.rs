//! The faults that the search tries on every lock.
//!
//! A row says what happens, to which node, and at which sizes. For example, [`KILLED`] kills the
//! master for 100 ms and for 5 s. Rows with one name are one margin or case, and have to follow
//! each other. A lock meets only the rows whose `needs` it has.

use std::time::Duration;

use fencepost_product::{Act, Group, Length, Need, Row, Sizes, Target, Then};

use crate::subject::Facts;

/// A fault with a margin belongs to the group `everyday` up to this size.
pub const EVERYDAY: Duration = Duration::from_secs(1);

pub const NO_FAULT: Row =
    Row { group: Group::Everyday, ..Row::named("no-fault", "ordinary operation") };

/// The faults that have a margin, each as large as the user's limit allows.
pub const ALL_LIMITS: Row =
    Row { group: Group::Everyday, ..Row::named("all-limits", "the sum of your limits") };

pub const fn has_margin(row: &Row) -> bool {
    matches!(row.sizes, Sizes::Margin(_))
}

/// Each size that the search tries first is `factor` times the one before. A large factor saves
/// runs, but can step over a failure that only some sizes show.
const fn margin(name: &'static str, in_words: &'static str, act: Act, factor: u32) -> Row {
    Row {
        group: Group::LongDelays,
        act,
        sizes: Sizes::Margin(factor),
        ..Row::named(name, in_words)
    }
}

/// Clock steps have several rows, so they get the largest factor.
const fn clock(in_words: &'static str, act: Act, target: Target) -> Row {
    Row { target, ..margin("clock", in_words, act, 8) }
}

/// A longer pause or delay mostly does the harm of a shorter one, so few sizes are enough.
pub const PAUSE: Row = margin("pause", "a process pause of", Act::Pause, 4);
/// TCP doubles its wait after each lost packet. So these sizes meet each of its tries.
pub const CUT: Row = margin("cut", "a network partition of", Act::Cut, 2);
pub const SERVER_AHEAD: Row = clock("a server's clock step of", Act::ClockAhead, Target::Master);
pub const LATE_WRITE: Row = margin("late-write", "a write that is late by", Act::LateWrite, 4);

const AHEAD: &str = "a client's clock that is ahead by";
const BEHIND: &str = "a client's clock that is behind by";
const CORRECTED: &str = "a client's clock that is corrected by";

pub const HOLDER_KILLED: Row = Row {
    group: Group::Everyday,
    act: Act::Kill,
    ..Row::named("holder-killed", "a crashed holder")
};

pub const KILLED_LATE_WRITE: Row = Row {
    group: Group::Everyday,
    act: Act::LateWrite,
    sizes: Sizes::Each(&[Length { fixed: EVERYDAY, ..Length::millis(0) }]),
    then: &[Then::ClientKilled],
    detail: "late by {size}",
    ..Row::named("holder-killed-late-write", "a crashed holder's late write")
};

/// A rolling deploy. Only a real program can meet it.
pub const SIGTERM: Row = Row { group: Group::Everyday, ..Row::named("sigterm", "SIGTERM") };
/// The connection of one call stays open and silent. Only a real program can meet it.
pub const NO_ANSWER: Row =
    Row { group: Group::Everyday, ..Row::named("no-answer", "a call without an answer") };
/// The client stays with a majority of RedLock's servers, and its rivals with the others. Only a real
/// program can miscount its votes, so `check` lacks this row.
pub const MINORITY_CUT_OFF: Row = Row {
    act: Act::CutWithClient,
    target: Target::Quorum,
    sizes: Sizes::Each(&[Length { percent_of_failover: 0, ..SESSIONS_ENDED }]),
    needs: &[Need::IndependentServers],
    detail: "its rivals stay with the minority",
    ..Row::named("minority-cut-off", "a partition of the servers")
};

pub const ONLY_BY_NAME: [Row; 3] = [SIGTERM, NO_ANSWER, MINORITY_CUT_OFF];

const fn of_master(name: &'static str, in_words: &'static str, act: Act) -> Row {
    Row { act, target: Target::Master, needs: &[Need::Successor], ..Row::named(name, in_words) }
}

pub const MASTER_DIES: Row = of_master("master-dies", "the master's death", Act::PowerLoss);

/// The others have replaced a master after this time, and clients have worked with both.
/// The 13 s cover an election of 3 s, and 10 s for the clients.
pub const REPLACED: Length = Length { percent_of_failover: 150, ..Length::millis(13_000) };
/// A new leader gives each session its whole time-out again. Then a rival does its work.
const SESSIONS_ENDED: Length = Length { percent_of_lease: 100, percent_of_turn: 100, ..REPLACED };

pub const CUT_OFF: Row = Row {
    sizes: Sizes::Each(&[REPLACED, SESSIONS_ENDED]),
    ..of_master("master-cut-off", "a partitioned master", Act::CutWithClient)
};

/// The master stays with one replica, so `WAIT 1` still succeeds there, and another replica takes
/// its place.
pub const SPLIT_BRAIN: Row = Row {
    target: Target::Follower,
    sizes: Sizes::Each(&[REPLACED]),
    needs: &[Need::Replicas, Need::Successor],
    detail: "a replica and the holder stay with the master",
    ..CUT_OFF
};

/// Whether a partition of these rows can leave a replica on each side.
pub fn has_split_brain(rows: &[Row], facts: &Facts) -> bool {
    let has_two_replicas = facts.has(Need::Replicas) && facts.shard.len() > 2;
    has_two_replicas && rows.iter().any(|it| it.name == SPLIT_BRAIN.name)
}

const FOLLOWER_CUT_OFF: Row = Row {
    act: Act::CutFromServers,
    target: Target::Follower,
    sizes: Sizes::Each(&[SESSIONS_ENDED]),
    needs: &[Need::Quorum, Need::Successor],
    ..Row::named("follower-cut-off", "a partitioned follower")
};

/// The client stops with a token that only the old master knows. The new master gives the same
/// token out again.
const SAME_TOKEN: Row = Row {
    sizes: Sizes::Each(&[REPLACED]),
    needs: &[Need::Replicas, Need::Fencing],
    then: &[Then::ClientPauses],
    detail: "the holder pauses",
    ..CUT_OFF
};

/// A supervisor starts a server again at once. A machine needs longer.
const RESTARTS: Sizes = Sizes::Each(&[Length::millis(100), Length::millis(5_000)]);

pub const KILLED: Row = Row {
    act: Act::Kill,
    target: Target::Master,
    sizes: RESTARTS,
    detail: "down for {size}",
    ..Row::named("server-killed", "a crashed server")
};

pub const POWER_LOSS: Row = Row {
    name: "server-power-loss",
    in_words: "a server's power loss",
    act: Act::PowerLoss,
    ..KILLED
};

/// An outage counts as a restart if it is shorter than the lease.
const SLOW_RESTART: Sizes = Sizes::Between(Length::of_lease(10), Length::of_lease(95));

pub const OUTAGE: Row = Row {
    name: "long-outage",
    in_words: "an outage that outlasts the lease",
    target: Target::Quorum,
    sizes: Sizes::Between(Length::of_lease(100), Length::of_lease(150)),
    ..KILLED
};

/// One of RedLock's servers never comes back. The first in the clients' list counts as the master.
pub const SERVER_DOWN: Row = Row {
    act: Act::Kill,
    target: Target::Master,
    needs: &[Need::IndependentServers],
    detail: "the first one refuses connections",
    ..Row::named("server-down", "a server that stays down")
};

const SERVER_SILENT: Row =
    Row { act: Act::PowerLoss, detail: "the first one is silent", ..SERVER_DOWN };

/// Only a simulation knows where the stock is, so `try` lacks this row. It follows the row of the same name.
pub const UNREPLICATED_DEDUCTION: Row = Row {
    sizes: Sizes::Each(&[Length::millis(50)]),
    then: &[Then::MasterDiesAtDeduction],
    needs: &[Need::Replicas, Need::StockInRedis],
    detail: "it dies after a deduction",
    ..REPLICA_BEHIND
};

const REPLICA_BEHIND: Row = Row {
    target: Target::Followers,
    // Within and beyond the second for which clients wait for a replica.
    sizes: Sizes::Each(&[Length::millis(50), Length::millis(2_000)]),
    then: &[Then::MasterDiesAtGrant],
    needs: &[Need::Replicas],
    detail: "a lag of {size}",
    ..of_master("master-dies-replica-behind", "a failover to a replica that lags", Act::Lag)
};

/// The rows in the order of an answer. A product's own rows follow.
pub const ROWS: &[Row] = &[
    PAUSE,
    CUT,
    SERVER_AHEAD,
    Row { target: Target::AllServers, needs: &[Need::IndependentServers], ..SERVER_AHEAD },
    clock(AHEAD, Act::ClockAhead, Target::Rivals),
    clock(BEHIND, Act::ClockBehind, Target::Client),
    clock(AHEAD, Act::ClockAhead, Target::Client),
    clock(CORRECTED, Act::WasAhead, Target::Client),
    clock(CORRECTED, Act::WasBehind, Target::Client),
    LATE_WRITE,
    HOLDER_KILLED,
    KILLED_LATE_WRITE,
    Row { act: Act::PowerLoss, ..Row::named("holder-host-lost", "the loss of a holder's host") },
    Row {
        group: Group::Everyday,
        act: Act::Reset,
        ..Row::named("connection-reset", "a reset of a client's connection")
    },
    Row {
        // Sentinel's old master grants locks for 10 s more.
        sizes: Sizes::Each(&[Length::millis(12_000)]),
        ..of_master("planned-failover", "a planned failover", Act::Failover)
    },
    MASTER_DIES,
    REPLICA_BEHIND,
    Row { detail: "the holder stays with the master", ..CUT_OFF },
    Row { act: Act::Cut, ..CUT_OFF },
    Row { act: Act::CutFromServers, detail: "all clients still reach it", ..CUT_OFF },
    SAME_TOKEN,
    // A master that has just started knows no replica, so its clients may wait for none.
    Row {
        then: &[Then::MasterRestarts, Then::ClientPauses],
        detail: "it restarts, and the holder pauses",
        ..SAME_TOKEN
    },
    FOLLOWER_CUT_OFF,
    // No client has a session on a replica.
    Row { sizes: Sizes::Each(&[REPLACED]), needs: &[Need::Replicas], ..FOLLOWER_CUT_OFF },
    KILLED,
    Row {
        target: Target::OwnServer,
        detail: "a follower down for {size}",
        needs: &[Need::Quorum, Need::Successor],
        ..KILLED
    },
    Row { target: Target::Quorum, needs: &[Need::Quorum], ..KILLED },
    Row { target: Target::AllServers, needs: &[Need::IndependentServers], ..KILLED },
    Row { sizes: SLOW_RESTART, needs: &[Need::Renewal], ..KILLED },
    Row {
        target: Target::Quorum,
        sizes: SLOW_RESTART,
        needs: &[Need::Renewal, Need::Quorum],
        ..KILLED
    },
    POWER_LOSS,
    Row {
        target: Target::OwnServer,
        detail: "a follower down for {size}",
        needs: &[Need::Quorum, Need::Successor],
        ..POWER_LOSS
    },
    Row { target: Target::Quorum, needs: &[Need::Quorum], ..POWER_LOSS },
    Row { target: Target::AllServers, needs: &[Need::IndependentServers], ..POWER_LOSS },
    // A machine without power refuses no connection. So a request can wait for most of its lease.
    Row { sizes: SLOW_RESTART, needs: &[Need::Lease], ..POWER_LOSS },
    Row {
        target: Target::Quorum,
        sizes: SLOW_RESTART,
        needs: &[Need::Renewal, Need::Quorum],
        ..POWER_LOSS
    },
    OUTAGE,
    // A client that doubles its waits comes back late from some lengths.
    // The longest outage is more than twice the shortest, so one of its waits begins in between.
    Row {
        sizes: Sizes::Between(
            Length::of_lease(150),
            Length { percent_of_lease: 350, ..Length::millis(10_000) },
        ),
        ..OUTAGE
    },
    SERVER_DOWN,
    // A client that gives up at a later server has taken the lock on the earlier ones.
    Row { target: Target::Follower, detail: "a later one refuses connections", ..SERVER_DOWN },
    SERVER_SILENT,
    Row { target: Target::Follower, detail: "a later one is silent", ..SERVER_SILENT },
];

/// Returns the cases whose faults are a part of this row.
pub fn comes_with(row: &Row) -> impl Iterator<Item = &'static str> {
    row.then.iter().filter_map(|then| match then {
        Then::ClientKilled => Some(HOLDER_KILLED.name),
        Then::MasterRestarts => Some(KILLED.name),
        _ => None,
    })
}
