//! The calls with which a test writes a fault in one line.

use std::time::Duration;

use crate::plan::{
    Action, BEFORE_REPLICATION, Fault, Groups, HOLDER, MASTER, REQUESTER, REST, Start, Trigger,
    UNREPLICATED_DEDUCTION,
};

/// Source: systemd, the default of `RestartSec`.
pub const RESTART_TAKES: Duration = Duration::from_millis(100);

/// The node that a fault hits. The world finds it when the fault begins.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Who<'a> {
    /// The client that believes that it holds the lock. Of two, it is the later one.
    Holder,
    /// The only Redis, Sentinel's master, or ZooKeeper's leader. RedLock has none.
    Master,
    /// The database with the stock.
    Store,
    /// A node by its name, such as `buyer-1`, `redis-3`, `sentinel-1` or `zk-2`.
    Node(&'a str),
}

/// The event at which a fault begins. It is the first such event of the run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum When {
    /// The run starts. No client holds the lock yet.
    Start,
    /// A client has got the lock. This is the default.
    Acquired,
    /// A client has read the stock, and has not written it yet.
    StockSeen,
    /// The master has granted the lock and replied, and no replica has the lock. Nothing from that master reaches
    /// its replicas until the fault ends. A run without replicas is an error.
    BeforeReplication,
    /// A Redis has set a key, and its reply is on the way. This is the moment between `SETNX` and `EXPIRE`.
    /// [`Who::Holder`] is the client that has sent the command.
    KeySet,
    /// The master has deducted an item from a stock in Redis and replied, and no replica has that write. Nothing from
    /// that master reaches its replicas until the fault ends. A run without replicas or without such a stock is an error.
    UnreplicatedDeduction,
}

impl Who<'_> {
    fn name(self) -> String {
        match self {
            Self::Holder => HOLDER,
            Self::Master => MASTER,
            Self::Store => "store",
            Self::Node(name) => name,
        }
        .to_owned()
    }
}

impl When {
    fn start(self, after: Duration) -> Start {
        let event = match self {
            Self::Start => return Start::At(after),
            Self::Acquired => "acquired",
            Self::StockSeen => "stock-seen",
            Self::BeforeReplication => BEFORE_REPLICATION,
            Self::KeySet => "key-set",
            Self::UnreplicatedDeduction => UNREPLICATED_DEDUCTION,
        };
        Start::When(Trigger { event: event.to_owned(), after, ..Trigger::default() })
    }
}

impl Fault {
    /// Stops a process, as a long garbage collection does.
    pub fn pause(who: Who<'_>) -> Self {
        Self::of(Action::Pause { node: who.name() })
    }

    /// Kills a process, and starts it again after 100 ms or the time of [`Fault::lasting`]. Its files stay.
    pub fn restart(who: Who<'_>) -> Self {
        Self::of(Action::Crash { node: who.name() }).lasting(RESTART_TAKES)
    }

    /// Switches a host off. It loses the writes that it has not synced, and its peers get no sign.
    pub fn power_loss(who: Who<'_>) -> Self {
        Self::of(Action::PowerLoss { node: who.name() })
    }

    /// Sends `SENTINEL FAILOVER` to the first Sentinel. On other systems, use [`Fault::power_loss`] of the master.
    pub fn failover() -> Self {
        Self::of(Action::Failover { node: "sentinel-1".to_owned() })
    }

    /// Sets the wall clock of a node forward.
    pub fn clock_step(who: Who<'_>, by: Duration) -> Self {
        let by_nanos = i64::try_from(by.as_nanos()).unwrap_or(i64::MAX);
        Self::of(Action::ClockJump { node: who.name(), by_nanos })
    }

    /// Cuts these nodes off from the other clients and servers. Both sides still reach the store, unless `side` has it.
    pub fn partition<'a>(side: impl IntoIterator<Item = Who<'a>>) -> Self {
        Self::partition_between(side, [Who::Node(REST)])
    }

    /// Cuts only the links between two groups of nodes.
    pub fn partition_between<'a>(
        one: impl IntoIterator<Item = Who<'a>>,
        other: impl IntoIterator<Item = Who<'a>>,
    ) -> Self {
        Self::of(Action::Partition(Groups {
            one: one.into_iter().map(Who::name).collect(),
            other: other.into_iter().map(Who::name).collect(),
        }))
    }

    /// Sets the event at which the fault begins.
    #[must_use]
    pub fn at(mut self, when: When) -> Self {
        self.start = when.start(*self.delay());
        if when == When::KeySet {
            // No client believes in its lock yet.
            self.action =
                self.action.renamed(|it| if it == HOLDER { REQUESTER } else { it }.to_owned());
        }
        self
    }

    /// Sets the time from that event to the fault.
    #[must_use]
    pub fn after(mut self, delay: Duration) -> Self {
        *self.delay() = delay;
        self
    }

    /// Sets how long the fault lasts. Without this call, only a restart ends.
    ///
    /// # Panics
    ///
    /// The fault is over at once, as a failover is.
    #[must_use]
    #[track_caller]
    pub fn lasting(self, length: Duration) -> Self {
        assert!(!self.kind().is_instant(), "`{}` is over at once: remove `lasting`", self.kind());
        Self { length: Some(length), ..self }
    }

    fn of(action: Action) -> Self {
        Self { start: When::Acquired.start(Duration::ZERO), length: None, action }
    }

    const fn delay(&mut self) -> &mut Duration {
        let (Start::At(after) | Start::When(Trigger { after, .. })) = &mut self.start;
        after
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_order_of_the_calls_changes_nothing() {
        let (restart, second) = (|| Fault::restart(Who::Master), Duration::from_secs(1));
        let fault = restart().after(second).at(When::Start);
        assert_eq!(fault, restart().at(When::Start).after(second));
        assert_eq!(fault.to_string(), "crash master at 1s for 100ms");
    }
}
