//! How long a run has to last. A run that ends before a stale write arrives would pass a broken lock.

use std::time::Duration;

use fencepost_faults::{Fault, FaultClass, Plan, Start};

use super::{Backend, Fencing, Outcome, Scenario};
use crate::judge::{StaleOrder, Unjudged, ViolationKind, stale_orders};
use crate::world::{FaultOutcome, MAX_RETRANSMISSION_TIMEOUT, Role, effect_lasts, logging};

/// A run goes on for at most this long for a client that is not stale yet. Under a lease of a day, each run would
/// take minutes.
pub(super) const PATIENCE: Duration = Duration::from_secs(600);

/// Where [`Scenario::duration`] comes from.
#[derive(Clone, Copy, Debug, Eq)]
pub(super) struct Length {
    /// The duration of the preset or the file. No computed one is shorter.
    given: Duration,
    /// The last duration that fencepost has set. Any other value is the user's.
    set: Duration,
    is_computed: bool,
}

impl Length {
    pub(super) const fn given(duration: Duration) -> Self {
        Self { given: duration, set: duration, is_computed: false }
    }
}

/// A scenario equals the one that is read from its file.
impl PartialEq for Length {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Scenario {
    /// Lets the duration follow the other fields from now on.
    pub(super) fn with_enough_time(self) -> Self {
        self.but(|s| s.length.is_computed = true)
    }

    fn computes_duration(&self) -> bool {
        self.length.is_computed && self.duration == self.length.set
    }

    /// Returns the time of a run that starts now. A field may have changed since `duration` was computed.
    #[doc(hidden)]
    pub fn current_duration(&self) -> Duration {
        if self.computes_duration() {
            self.length.given.max(self.needed_time())
        } else {
            self.duration
        }
    }

    pub(super) fn with_current_duration(mut self) -> Self {
        if self.computes_duration() {
            self.duration = self.current_duration();
            self.length.set = self.duration;
        }
        self
    }

    /// Ends the computing of the duration, so that variations of a run keep its length. A run with only written faults
    /// gets the time that the judge needs for this kind.
    #[doc(hidden)]
    #[must_use]
    pub fn with_fixed_duration(mut self, kind: Option<ViolationKind>) -> Self {
        use ViolationKind::{Deadlock, NoProgress, StuckLock};
        let waits = matches!(kind, Some(StuckLock | Deadlock | NoProgress))
            && self.computes_duration()
            && self.random_faults.is_none();
        let wait = if waits { self.judge_settings().stuck_after } else { Duration::ZERO };
        self.duration = self.current_duration().saturating_add(wait);
        self.length = Length::given(self.duration);
        self
    }

    /// Returns the time for the faults in a row, a new master, two leases, and a turn of each buyer.
    pub(super) fn needed_time(&self) -> Duration {
        if self.is_own_sale() {
            return self.opens_after().saturating_add(crate::own::sale::SELLS_FOR);
        }
        let lease = self.granted_lease().unwrap_or_default();
        // An old master goes on granting the lock until the servers have settled again.
        let failover =
            |it: &Backend| sum([it.replaces_after().unwrap_or_default(), it.settles_after()]);
        let failover = self.backend.as_ref().map(failover).unwrap_or_default();
        let wait = |fault: &Fault| match &fault.start {
            Start::At(at) => *at,
            Start::When(it) => it.after.saturating_add(self.turn().saturating_mul(it.nth)),
        };
        let until_sent = |it: &Fault| self.turn().saturating_mul(it.counts_from_message.into());
        let faults = sum(self
            .written_plan()
            .iter()
            .flat_map(|it| [wait(it), until_sent(it), effect_lasts(it).unwrap_or_default()]));
        let opens = self.opens_after().saturating_add(self.shop.lock_use.rivals_after);
        let turns = self.turn().saturating_mul(self.shop.buyers.into());
        whole_seconds(sum([opens, faults, failover, lease, lease, turns]))
    }

    /// Whether a variation of a user's run shows the violation, if need be after its duration. It logs nothing.
    pub(super) fn shows(&self, seed: u64, kind: ViolationKind) -> bool {
        logging::muted(true, || self.run(seed)).is_ok_and(|short| {
            short.verdict.first(kind).is_some() || self.duration_that_shows(&short, kind).is_some()
        })
    }

    /// Lets a run go on, and returns its new duration if it then shows the violation. It logs nothing.
    pub(super) fn duration_that_shows(
        &self,
        short: &Outcome,
        kind: ViolationKind,
    ) -> Option<Duration> {
        let run = |it: &Self| {
            logging::muted(true, || it.run(short.run.seed)).map_err(|it| it.to_string())
        };
        let (longer, outcome) =
            self.clone().with_fixed_duration(None).go_on(short, &run).ok()??;
        outcome.verdict.first(kind).map(|_| longer.duration)
    }

    /// Lets a run go on if it has ended while an order was stale or held up, or too soon after a written fault. Returns
    /// the longer scenario and its run, which begins with the same events. `run` runs a scenario under the same seed.
    ///
    /// # Errors
    ///
    /// The longer run fails.
    #[doc(hidden)]
    pub fn go_on(
        &self,
        short: &Outcome,
        run: &dyn Fn(&Self) -> Result<Outcome, String>,
    ) -> Result<Option<(Self, Outcome)>, String> {
        // Such a run waits for its faults by itself.
        if self.is_own_sale() {
            return Ok(None);
        }
        let ends = self.ends_of_delays(short);
        let is_near = |end: &Duration| end.saturating_sub(self.duration) <= PATIENCE;
        let felt = self.written_faults_felt_by(short);
        let freed = ends.iter().copied().chain(felt).filter(is_near).max().unwrap_or_default();
        if freed <= self.duration && stale_orders(&short.run.history).is_empty() {
            return Ok(ends.iter().find(|it| !is_near(it)).map(|end| {
                let (mut outcome, end) = (short.clone(), end.as_secs());
                let reason = format!(
                    "a fault holds a client or the store up until {end}s: raise `duration`"
                );
                outcome.verdict.unjudged.push(Unjudged::new(ViolationKind::Oversell, reason));
                (self.clone(), outcome)
            }));
        }
        let mut longer = self.with_plan(short.plan.clone());
        // A busy shop always has a next order. Only those count that have begun by now.
        let last_begin = freed.max(self.duration).saturating_add(self.turn());
        let (mut calm, mut more) = (last_begin, self.turn());
        loop {
            longer.duration = whole_seconds(calm.saturating_add(more));
            let mut outcome = run(&longer)?.continuing(short);
            let mut stale = stale_orders(&outcome.run.history);
            stale.retain(|it| it.since.elapsed() <= last_begin);
            if stale.iter().all(|it| is_held_for_ever(it, &outcome)) {
                // A write that never comes must not pass a store that would take any write.
                if stale.is_empty()
                    || self.fencing() != Fencing::Off
                    || self.has_stock_in_database()
                {
                    outcome.verdict.forget_stale_writes();
                }
                return Ok(Some((longer, outcome)));
            }
            calm = outcome
                .run
                .faults
                .iter()
                .filter_map(FaultOutcome::over_at)
                .fold(calm, Duration::max);
            // A database's driver can wait for ever on a dead connection. Such a run stays not judged.
            if longer.duration.saturating_sub(calm) > self.longest_order() {
                return Ok(Some((longer, outcome)));
            }
            more = whole_seconds(more).saturating_mul(4);
        }
    }

    /// Returns the scenario with only these faults. Random faults depend on the duration, so a longer run needs them
    /// as its own.
    pub(super) fn with_plan(&self, plan: Plan) -> Self {
        let mut scenario = self.clone().but(|it| it.faults = plan);
        scenario.random_faults = None;
        scenario
    }

    /// Returns when the servers can have failed over after the last written fault, and the next order can have ended.
    fn written_faults_felt_by(&self, outcome: &Outcome) -> Option<Duration> {
        let written = outcome.run.faults.iter().take(outcome.declared);
        let began = written.filter_map(|it| it.began_at).max()?.elapsed();
        let failover = self.backend.as_ref().and_then(Backend::replaces_after).unwrap_or_default();
        (outcome.verdict.books.remaining > 0).then(|| sum([began, failover, self.turn()]))
    }

    /// Returns when each fault is over that holds up a client or a store. Such a client need not be stale yet: its
    /// lease can outlast the run, or its grant can wait in its socket.
    fn ends_of_delays(&self, outcome: &Outcome) -> Vec<Duration> {
        let mut parties = self.nodes();
        parties.retain(|it| matches!(it.1, Role::Client | Role::Store));
        let holds_up = |it: &&FaultOutcome| parties.iter().any(|party| delays(&it.fault, &party.0));
        outcome.run.faults.iter().filter(holds_up).filter_map(FaultOutcome::over_at).collect()
    }

    /// Returns the longest work of one order.
    pub(super) fn turn(&self) -> Duration {
        /// A buyer works before its read, before and after its write, and after each check of its lock.
        const STEPS: u32 = 5;
        let work = self.shop.buyer.work.1;
        sum([self.shop.lock_use.hold.map_or(work, |it| it.1), work.saturating_mul(STEPS)])
    }

    /// Returns the time after which each order has ended, also if it waits in vain for the lock and for the store.
    pub(super) fn longest_order(&self) -> Duration {
        let buyer = &self.shop.buyer;
        let request = buyer.store_timeout.saturating_mul(buyer.retries.saturating_add(1));
        sum([self.turn(), self.lock.stuck_after(), request, request, MAX_RETRANSMISSION_TIMEOUT])
    }
}

/// Whether a fault makes the work or the messages of a node wait.
fn delays(fault: &Fault, node: &str) -> bool {
    use FaultClass::{CutsLinks, Holds, Slows, Stops};
    matches!(fault.kind().class(), Stops | CutsLinks | Slows | Holds)
        && fault.action.nodes().contains(&node)
}

/// Whether a fault without an end lies between an order and the store. That write never arrives.
fn is_held_for_ever(order: &StaleOrder, outcome: &Outcome) -> bool {
    let ends = [outcome.run.history.name(order.client), "store"];
    let endless = outcome.run.faults.iter().filter(|it| it.fired && it.fault.length.is_none());
    endless.map(|it| &it.fault).any(|fault| {
        let (one, other) = fault.action.sides();
        let has_end = |side: &[String]| side.iter().any(|it| ends.contains(&it.as_str()));
        match fault.kind().class() {
            FaultClass::Stops | FaultClass::CutsPower => has_end(one),
            FaultClass::CutsLinks | FaultClass::Holds => {
                has_end(one) && (other.is_empty() || has_end(other))
            }
            _ => false,
        }
    })
}

pub(super) fn sum(times: impl IntoIterator<Item = Duration>) -> Duration {
    times.into_iter().fold(Duration::ZERO, Duration::saturating_add)
}

pub(super) const fn whole_seconds(time: Duration) -> Duration {
    Duration::from_secs(time.as_secs().saturating_add(1))
}
