//! The calls with which a test writes a fault in one line.

use std::time::Duration;

use crate::plan::{
    Action, BEFORE_REPLICATION, Fault, Groups, HOLDER, MASTER, REQUESTER, REST, Start, Trigger,
    UNREPLICATED_DEDUCTION,
};
use crate::timing::Timing;

/// Source: systemd, the default of `RestartSec`.
pub const RESTART_TAKES: Duration = Duration::from_millis(100);

const STARTS_ONCE: &str = "a run starts only once: remove `nth`, or choose another event with `at`";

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

/// The event at which a fault begins. It is the first such event of the run, unless [`Fault::nth`] names another.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum When {
    /// The run starts. No client holds the lock yet.
    Start,
    /// A client has got the lock. A single run takes this event for a fault without a moment.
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

    fn against_all(self) -> Groups {
        Groups { one: vec![self.name()], other: Vec::new() }
    }
}

impl When {
    /// Returns all events.
    #[doc(hidden)]
    pub const fn list() -> &'static [Self] {
        use When::*;
        &[Start, Acquired, StockSeen, BeforeReplication, KeySet, UnreplicatedDeduction]
    }

    #[track_caller]
    fn start(self, nth: u32, after: Duration) -> Start {
        assert!(self != Self::Start || nth == 1, "{STARTS_ONCE}");
        let event = match self {
            Self::Start => return Start::At(after),
            Self::Acquired => "acquired",
            Self::StockSeen => "stock-seen",
            Self::BeforeReplication => BEFORE_REPLICATION,
            Self::KeySet => "key-set",
            Self::UnreplicatedDeduction => UNREPLICATED_DEDUCTION,
        };
        Start::When(Trigger { event: event.to_owned(), nth, after, node: None })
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

    /// Partitions these nodes from the other clients and servers. Both sides still reach the store, unless `side` has it.
    pub fn partition<'a>(side: impl IntoIterator<Item = Who<'a>>) -> Self {
        Self::partition_between(side, [Who::Node(REST)])
    }

    /// Partitions only two groups of nodes from each other.
    pub fn partition_between<'a>(
        one: impl IntoIterator<Item = Who<'a>>,
        other: impl IntoIterator<Item = Who<'a>>,
    ) -> Self {
        Self::of(Action::Partition(Groups {
            one: one.into_iter().map(Who::name).collect(),
            other: other.into_iter().map(Who::name).collect(),
        }))
    }

    /// Delays a client's next write to the store by the time of [`Fault::lasting`], or for ever.
    ///
    /// That time counts from the sending of the write. The client keeps its lock while it waits for the store, for
    /// 30 s by default. So only a longer fault breaks a lock that is renewed.
    pub fn late_write(who: Who<'_>) -> Self {
        let (from, to, message) = (who.name(), Who::Store.name(), Some("write".to_owned()));
        let hold = Self::of(Action::HoldMessage { from, to, message });
        Self { start: When::StockSeen.start(1, Duration::ZERO), counts_from_message: true, ..hold }
    }

    /// Adds this time to each message from and to a node.
    pub fn delay(who: Who<'_>, by: Duration) -> Self {
        Self::of(Action::Delay { groups: who.against_all(), by })
    }

    /// Resets all connections of a node. The messages on their way are lost.
    pub fn connection_reset(who: Who<'_>) -> Self {
        Self::of(Action::DropConnection(who.against_all()))
    }

    /// Sets the event at which the fault begins. Without `at`, [`Fault::nth`] and [`Fault::after`], a sweep tries the
    /// fault at every moment.
    ///
    /// # Panics
    ///
    /// The event is [`When::Start`], and [`Fault::nth`] waits for a later one.
    #[must_use]
    #[track_caller]
    pub fn at(mut self, when: When) -> Self {
        let nth = self.trigger().map_or(1, |it| it.nth.max(1));
        self.start = when.start(nth, *self.wait());
        if self.timing == Timing::Usual {
            self.timing = Timing::Written;
        }
        if when == When::KeySet {
            // No client believes in its lock yet.
            self.action =
                self.action.renamed(|it| if it == HOLDER { REQUESTER } else { it }.to_owned());
        }
        self
    }

    /// Waits for a later event of the same kind. With 2, the default event is the second time that a client gets the lock.
    ///
    /// # Panics
    ///
    /// The number is 0, or the event is [`When::Start`] and the number is not 1.
    #[must_use]
    #[track_caller]
    pub fn nth(mut self, nth: u32) -> Self {
        assert!(nth > 0, "`nth(0)` names no event: the first one is `nth(1)`");
        match self.trigger() {
            Some(trigger) => trigger.nth = nth,
            None => assert!(nth == 1, "{STARTS_ONCE}"),
        }
        self
    }

    /// Sets the time from that event to the fault.
    #[must_use]
    pub fn after(mut self, delay: Duration) -> Self {
        *self.wait() = delay;
        self
    }

    /// Lets a sweep try every moment under each of its seeds: the written one, each event of [`When`], and each kind of
    /// message in early and in late turns. That takes up to a few hundred runs for each seed. For a fault without a
    /// moment, the sweep spreads the same moments over its seeds.
    ///
    /// [`Who::Holder`] is then also a client whose grant is on its way, or one that is releasing the lock. Of several
    /// such faults, the sweep moves each one alone, and then all together with the distances of [`Fault::after`].
    ///
    /// A single run and a scenario file have only the written moment.
    #[must_use]
    pub fn anytime(self) -> Self {
        Self { timing: Timing::Anytime, ..self }
    }

    /// Keeps the fault at its written moment. After [`Fault::at`] alone, a sweep also tries a pause later in the same work.
    #[must_use]
    pub fn exactly(self) -> Self {
        Self { timing: Timing::Exactly, ..self }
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
        let start = When::Acquired.start(1, Duration::ZERO);
        Self { timing: Timing::Usual, ..Self::new(start, None, action) }
    }

    const fn trigger(&mut self) -> Option<&mut Trigger> {
        if let Start::When(trigger) = &mut self.start { Some(trigger) } else { None }
    }

    const fn wait(&mut self) -> &mut Duration {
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

    #[test]
    fn the_choice_of_the_moment_outlives_the_other_calls() {
        let (pause, second) = (|| Fault::pause(Who::Holder), Duration::from_secs(1));
        for (when, nth) in [(When::Start, 1), (When::KeySet, 2)] {
            let plain = pause().at(when).nth(nth).after(second);
            let first = pause().exactly().anytime().after(second).nth(nth).at(when);
            assert_eq!(first, plain.clone().anytime());
            assert_eq!((first.timing, first.without_timing()), (Timing::Anytime, plain.clone()));
            assert_eq!(first.to_string(), plain.to_string());
            assert_eq!(first.exactly().timing, Timing::Exactly);
        }
    }

    #[test]
    #[should_panic(expected = "a run starts only once")]
    fn there_is_no_second_start() {
        drop(Fault::pause(Who::Master).at(When::Start).exactly().nth(2));
    }
}
