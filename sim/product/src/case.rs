//! A row of the table of faults that `check` searches. A product may add rows. It cannot choose their moments.

use std::time::Duration;

/// One way in which a fault happens. Rows with the same name form one margin or one case.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Row {
    /// The name that `--run` and `--assume` take.
    pub name: &'static str,
    /// The fault as the subject of a sentence. The size follows it in a margin.
    pub in_words: &'static str,
    pub group: Group,
    pub act: Act,
    pub target: Target,
    pub sizes: Sizes,
    /// The faults that come with the first one.
    pub then: &'static [Then],
    pub needs: &'static [Need],
    /// The difference from other runs of the case. `{size}` stands for the size.
    pub detail: &'static str,
    /// Keys of a scenario file that all runs of the row have, as `--set` takes them.
    pub settings: &'static [&'static str],
}

impl Row {
    /// Returns a row for an outage that every lock can have, and that does nothing yet.
    pub const fn named(name: &'static str, in_words: &'static str) -> Self {
        Self {
            name,
            in_words,
            group: Group::Outages,
            act: Act::Nothing,
            target: Target::Client,
            sizes: Sizes::None,
            then: &[],
            needs: &[],
            detail: "",
            settings: &[],
        }
    }
}

/// The faults that a user judges together.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Group {
    Everyday,
    Outages,
    LongDelays,
}

impl Group {
    pub const ALL: [Self; 3] = [Self::Everyday, Self::Outages, Self::LongDelays];

    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Everyday => "everyday",
            Self::Outages => "outages",
            Self::LongDelays => "long-delays",
        }
    }
}

/// What happens to the target.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Act {
    Nothing,
    Pause,
    /// It reaches no server of the lock and no client. It still reaches the store.
    Cut,
    /// It reaches only the clients.
    CutFromServers,
    /// It reaches only the client of the moment, and that client reaches only it and the store.
    CutWithClient,
    /// The message of the moment takes longer.
    SlowMessage,
    /// Its next request to the store takes longer.
    LateWrite,
    ClockAhead,
    ClockBehind,
    /// Its clock is wrong from the start, and is corrected at the moment.
    WasAhead,
    WasBehind,
    Kill,
    PowerLoss,
    /// Its connections to the servers are reset.
    Reset,
    /// An operator tells another server to take its place. The size is the time that this takes.
    Failover,
    /// All messages between it and the master take longer from now on.
    Lag,
    /// Each fsync takes longer for a while.
    SlowDisk,
}

/// The nodes that a fault hits. Each moment belongs to one client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Target {
    /// The client of the moment, whether it waits or holds.
    Client,
    /// The same client, if it waits.
    Waiter,
    /// All other clients.
    Rivals,
    /// The server that grants the lock, or the leader of the servers.
    Master,
    /// The server that the client talks to, if that is not the master.
    OwnServer,
    /// The client's own server if that is not the master, or else another follower or replica.
    Follower,
    /// All followers or replicas of the master.
    Followers,
    /// So many servers that no client gets the lock.
    Quorum,
    AllServers,
}

/// The sizes of a fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sizes {
    /// The fault is over at once, or lasts for ever.
    None,
    /// The search looks for the smallest size that breaks the lock. It goes up by this factor.
    Margin(u32),
    Each(&'static [Length]),
    /// Each moment gets another size between these two.
    Between(Length, Length),
}

/// A time that depends on the lock: the sum of a fixed time and of parts of its own times.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Length {
    pub fixed: Duration,
    pub percent_of_lease: u32,
    /// The part of the time after which the servers replace a silent master.
    pub percent_of_failover: u32,
    /// The part of the time that a rival needs to ask again and to do its work.
    pub percent_of_turn: u32,
}

impl Length {
    pub const fn millis(millis: u64) -> Self {
        let fixed = Duration::from_millis(millis);
        Self { fixed, percent_of_lease: 0, percent_of_failover: 0, percent_of_turn: 0 }
    }

    pub const fn of_lease(percent_of_lease: u32) -> Self {
        Self { percent_of_lease, ..Self::millis(0) }
    }
}

/// A fault that comes with another one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Then {
    /// The client is killed as soon as it has sent its message.
    ClientKilled,
    /// A leader is killed, since it makes room in no other way.
    LeaderKilled,
    /// The master's machine fails when the next client gets the lock.
    MasterDiesAtGrant,
    /// The master's machine fails after a deduction from the stock that no replica has.
    MasterDiesAtDeduction,
    /// The master's process is killed, and starts again at once.
    MasterRestarts,
    /// The client stops before its write, for as long as the first fault and the user's limit allow.
    ClientPauses,
}

/// What a lock must have, so that a fault can happen to it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Need {
    Lease,
    Renewal,
    Replicas,
    /// Several servers, of which a majority decides.
    Quorum,
    /// Servers that do not know of each other.
    IndependentServers,
    /// Another server that can take the master's place.
    Successor,
    /// The lock's servers keep the stock too.
    Stock,
    /// The stock is a key on the lock's Redis.
    StockInRedis,
    /// The store checks fencing tokens.
    Fencing,
    /// A setting that the user has not made.
    OtherSettings,
    /// The fault can happen, but no run can show it, for this reason.
    Untried(&'static str),
}
