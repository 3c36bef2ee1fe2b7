//! Learns the moments of one hold from a run without faults, and runs the program with faults at these moments.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::time::Duration;

use fencepost_faults::{Action, Fault, Groups, Start};
use fencepost_models::message::Message;
use fencepost_models::shop::ShopRequest;

use crate::check::parts::fault;
use crate::judge::{self, Hold, HoldEnd, ViolationKind};
use crate::scenario::Backend;
use crate::trial::bounds::Expiry;
use crate::trial::fixed_faults::FixedFaults;
use crate::trial::moments::{MOST_LOOKS, POINTS};
use crate::trial::scheduler::Targets;
use crate::trial::supervised::{TICK, at_tick};
use crate::trial::{End, Settings, Time, Trial, TrialError, Trials, Trouble, Workers};
use crate::world::SimTime;
use crate::world::history::{Event, History};

/// The run without faults waits this long for its holds.
const LONGEST_PROBE: Duration = Duration::from_secs(3 * 3600);

/// The stock grows up to this number, so that the copies work for as long as a fault needs.
const MOST_STOCK: u64 = 500;

/// No fault hits this many holds before the end of the work. Each copy has one more, in which it finds nothing to do.
const LAST_HOLDS: usize = 1;

/// A fault that follows the program's events may hit the fourth hold, and two more holds show its effect.
const HOLDS_OF_SCHEDULED: u32 = 6;

/// A shorter silence between a holder's commands is no period of renewals.
const SHORTEST_PERIOD: Duration = Duration::from_millis(20);

/// Runs the program on one thread.
pub struct Runs<'r> {
    pub workers: &'r Workers<'r>,
    pub trials: &'r Trials,
}

impl Runs<'_> {
    pub fn backend(&self) -> &Backend {
        &self.workers.settings.backend
    }

    fn run(&self, change: impl FnOnce(&mut Settings)) -> Result<Trial, TrialError> {
        let mut settings = self.workers.settings.clone();
        change(&mut settings);
        self.trials.run_in(Time::Virtual, &settings, self.workers.stop, &mut |_| {})
    }
}

/// The longest hold during which another copy waits. Its times count from the begin of the world.
pub struct Probe {
    pub holder: String,
    pub rivals: Vec<String>,
    pub targets: Targets,
    /// The server that has granted the lock.
    pub master: String,
    pub expiry: Expiry,
    pub hold: Duration,
    /// When the holder sends the command that gets it the lock.
    pub asked: Duration,
    pub granted: Duration,
    /// When the holder's order is sent to the shop.
    order: Option<Duration>,
    /// When the holder sends commands to the servers.
    commands: Vec<Duration>,
    pub kinds: BTreeSet<ViolationKind>,
    /// The time of each record.
    records: Vec<SimTime>,
}

/// A run with faults at fixed times.
pub struct Experiment {
    pub faults: Vec<Fault>,
    /// When the faults have had their effect, and how long the run may go on then.
    pub over: Duration,
    pub patience: Duration,
    /// The least stock.
    pub stock: u64,
}

impl Probe {
    /// `None` if no hold is fit for it.
    pub fn new(runs: &Runs<'_>, calm: &Trial) -> Result<Option<Self>, TrialError> {
        // The calm run may have ended within its first hold.
        let until = SimTime::after(LONGEST_PROBE);
        let fixed_faults = FixedFaults { faults: Vec::new(), over: SimTime::ZERO, until };
        let first = runs.run(|it| it.fixed_faults = Some(fixed_faults))?;
        let (early, all) =
            (judge::holds(&first.outcome.run.history), judge::holds(&calm.outcome.run.history));
        // The copies need work for the time after the fault.
        let later = &all[..all.len().saturating_sub(LAST_HOLDS + calm.copies.len())];
        let mut holds: Vec<_> = early
            .iter()
            .map(|hold| (&first, hold))
            .chain(later.iter().map(|hold| (calm, hold)))
            .collect();
        // The longest hold leaves the least of the lease.
        holds.sort_by_key(|(_, hold)| {
            Reverse(hold.until.saturating_since(hold.from).as_millis() / 10)
        });
        let mut probes = holds.into_iter().filter_map(|(trial, hold)| Self::of(runs, trial, hold));
        let probe =
            probes.find(|probe| probe.order.is_some() || first.outcome.verdict.books.sold == 0);
        Ok(probe.map(|probe| Self { kinds: first.outcome.verdict.kinds(), ..probe }))
    }

    fn of(runs: &Runs<'_>, trial: &Trial, hold: &Hold) -> Option<Self> {
        let history = &trial.outcome.run.history;
        let holder = history.name(hold.node).to_owned();
        let copies: Vec<String> = trial.copies.iter().map(|copy| copy.name.clone()).collect();
        let rivals: Vec<String> = copies.iter().filter(|name| **name != holder).cloned().collect();
        let targets = Targets::of(runs.backend(), &copies);
        let sent = |from: &[String], to: &[String], is_it: fn(&Message) -> bool| -> Vec<Duration> {
            let times = send_times(history, from, to, is_it).filter(|at| *at <= hold.until);
            times.map(SimTime::elapsed).collect()
        };
        let (own, granted) = (std::slice::from_ref(&holder), hold.from.elapsed());
        let has_rival = !sent(&rivals, &targets.servers, |_| true).is_empty();
        let is_whole = hold.ended_by != HoldEnd::Open && hold.from < hold.until;
        let (before, commands): (Vec<_>, Vec<_>) =
            sent(own, &targets.with_data, |_| true).into_iter().partition(|at| *at < granted);
        let orders = sent(own, &["store".to_owned()], |message| {
            matches!(message, Message::Shop(ShopRequest::Write { .. } | ShopRequest::Take { .. }))
        });
        let answer = || sent(&targets.with_data, own, |_| true).pop();
        let asked = trial.granted_at(hold).or(before.last().copied()).or_else(answer);
        (has_rival && is_whole).then(|| Self {
            master: trial
                .home
                .clone()
                .or_else(|| targets.with_data.first().cloned())
                .unwrap_or_default(),
            expiry: trial.expiry,
            hold: hold.until.saturating_since(hold.from),
            asked: asked.unwrap_or(granted),
            granted,
            order: orders.into_iter().rfind(|at| *at >= granted),
            commands: commands.into_iter().filter(|at| *at < hold.until.elapsed()).collect(),
            kinds: trial.outcome.verdict.kinds(),
            records: history.records().iter().map(|record| record.at).collect(),
            holder,
            rivals,
            targets,
        })
    }

    /// Runs a fault that follows the program's events, as `fencepost try --faults` does.
    pub fn scheduled(
        &self,
        runs: &Runs<'_>,
        trouble: Trouble,
        stock: u64,
    ) -> Result<Trial, TrialError> {
        runs.run(|it| {
            (it.troubles, it.stock) = (vec![trouble], it.stock.max(stock));
            if it.limit_follows_lease {
                it.limit += self.hold * HOLDS_OF_SCHEDULED;
            }
        })
    }

    /// Runs an experiment. `None` if the run has not repeated the probe up to the first fault, or has ended too early.
    pub fn run(
        &self,
        runs: &Runs<'_>,
        experiment: Experiment,
    ) -> Result<Option<Trial>, TrialError> {
        let starts = experiment.faults.iter().filter_map(|fault| match fault.start {
            Start::At(at) => Some(SimTime::after(at)),
            _ => None,
        });
        let first = starts.min().unwrap_or(SimTime::ZERO);
        let over = SimTime::after(experiment.over);
        let fixed_faults =
            FixedFaults { faults: experiment.faults, over, until: over + experiment.patience };
        let trial = runs.run(|it| {
            (it.fixed_faults, it.stock) = (Some(fixed_faults), it.stock.max(experiment.stock))
        })?;
        let times = trial.outcome.run.history.records().iter().map(|record| record.at);
        let is_same = times.take_while(|at| *at < first).eq(self
            .records
            .iter()
            .copied()
            .take_while(|at| *at < first));
        let is_whole = matches!(trial.end, End::AllEnded | End::Calm)
            || !trial.outcome.verdict.violations.is_empty();
        Ok((is_same && is_whole).then_some(trial))
    }

    /// Returns when another copy has got the lock, and when the holder has, if the holder then relied on its old grant.
    pub fn overtaken(&self, trial: &Trial) -> Option<(SimTime, SimTime)> {
        let history = &trial.outcome.run.history;
        let mut holds = judge::holds(history);
        holds.retain(|hold| hold.from.elapsed() >= self.granted);
        let arrival = holds.iter().find(|hold| history.name(hold.node) == self.holder)?.from;
        let taken = holds.first()?.from;
        let mut commands = send_times(
            history,
            std::slice::from_ref(&self.holder),
            &self.targets.with_data,
            |_| true,
        );
        let has_asked_again = commands.any(|at| taken < at && at < arrival);
        (taken < arrival && (trial.is_exposed || !has_asked_again)).then_some((taken, arrival))
    }

    /// Whether the holder orders from the shop.
    pub const fn orders(&self) -> bool {
        self.order.is_some()
    }

    /// Returns the stock with which the copies work for this long.
    pub fn stock_for(&self, time: Duration) -> u64 {
        let pieces = time.as_nanos() / self.hold.as_nanos().max(1) + 10;
        u64::try_from(pieces).unwrap_or(MOST_STOCK).min(MOST_STOCK)
    }

    /// Returns the times in which the holder sends no command. A renewal ends each, if the holder renews.
    fn silences(&self) -> impl Iterator<Item = (Duration, Duration)> {
        let before = [self.granted].into_iter().chain(self.commands.iter().copied());
        let silences = before.zip(self.commands.iter().copied());
        silences.filter(|(from, until)| *until - *from >= SHORTEST_PERIOD)
    }

    /// Returns when the holder sends the renewal that it has waited for longest.
    pub fn renewal(&self) -> Option<Duration> {
        Some(longest(self.silences())?.1)
    }

    /// The same among the renewals after which the holder works for longer than its lease. With random periods, the
    /// longest one may come so late that a fault of the network or of the servers does no harm there.
    pub fn early_renewal(&self) -> Option<Duration> {
        let lease = self.expiry.enough();
        let latest = (self.granted + self.hold).saturating_sub(lease + lease / 2);
        let early = longest(self.silences().filter(|(_, until)| *until <= latest));
        Some(early.or_else(|| self.silences().next())?.1)
    }

    /// Returns the moments for the step of a clock: the grant, and the begin and the middle of the longest time without a
    /// renewal. In the middle, the holder has surely read its clock before the step.
    pub fn step_moments(&self) -> Vec<Duration> {
        let end = self.granted + self.hold;
        let last = (self.commands.last().copied().unwrap_or(self.granted), end);
        let silences = longest(self.silences()).into_iter().chain([last]);
        let longest = silences.min_by_key(|(from, until)| Reverse(*until - *from));
        let longest = longest.filter(|(from, until)| *until - *from >= SHORTEST_PERIOD);
        let moments = longest
            .into_iter()
            .flat_map(|(from, until)| [from + TICK, at_tick((from + until) / 2)]);
        let moments = moments.chain(self.after_last_renewal());
        let moments = moments.filter(|at| *at > self.granted + SHORTEST_PERIOD / 2);
        [self.granted].into_iter().chain(moments.collect::<BTreeSet<_>>()).collect()
    }

    /// Returns the moment from which no renewal can tell the holder that it has lost the lock. `None` if it does not renew.
    pub fn after_last_renewal(&self) -> Option<Duration> {
        let after = self.silences().last()?.1 + SHORTEST_PERIOD / 2;
        (after + SHORTEST_PERIOD < self.granted + self.hold).then_some(after)
    }

    /// Returns the moments at which a stop of the holder makes its write late. The likeliest one comes first.
    pub fn before_write(&self) -> Vec<Duration> {
        if let Some(order) = self.order {
            return vec![order - TICK];
        }
        let looks = self.commands.iter().rev().take(MOST_LOOKS as usize).copied();
        let points = POINTS
            .map(|tenths| self.granted + at_tick(self.hold * tenths / 10).min(self.hold - TICK));
        let mut seen = BTreeSet::new();
        // Most copies write when they wake up for the last time.
        let last = self.granted + self.hold - TICK;
        [last].into_iter().chain(looks).chain(points).filter(|at| seen.insert(*at)).collect()
    }

    /// Returns the fault that delays the holder's order. `None` without the shop.
    pub fn late_order(&self, size: Duration) -> Option<Fault> {
        let action = Action::HoldMessage {
            from: self.holder.clone(),
            to: "store".to_owned(),
            message: None,
        };
        Some(fault(self.order?, Some(size), action))
    }

    pub fn pause(&self, at: Duration, size: Duration) -> Fault {
        fault(at, Some(size), Action::Pause { node: self.holder.clone() })
    }

    /// Returns the holder and the servers as the two sides of a cut.
    pub fn sides(&self) -> Groups {
        Groups { one: self.targets.servers.clone(), other: vec![self.holder.clone()] }
    }
}

/// Returns the longest period. The first one wins if the lengths differ by little.
fn longest(times: impl Iterator<Item = (Duration, Duration)>) -> Option<(Duration, Duration)> {
    times.min_by_key(|(from, until)| Reverse((*until - *from).as_millis() / 10))
}

fn send_times<'h>(
    history: &'h History,
    from: &'h [String],
    to: &'h [String],
    is_it: fn(&Message) -> bool,
) -> impl Iterator<Item = SimTime> + 'h {
    history.records().iter().filter_map(move |record| {
        let Event::Sent(id) = record.event else { return None };
        let envelope = history.message(id);
        let has = |names: &[String], node| names.iter().any(|name| name == history.name(node));
        (has(from, envelope.from) && has(to, envelope.to) && is_it(&envelope.message))
            .then_some(record.at)
    })
}

impl Trial {
    /// Returns when a server has sent the grant of a hold.
    fn granted_at(&self, hold: &Hold) -> Option<Duration> {
        let record = self.outcome.run.history.records().get(hold.granted.0 as usize)?;
        (record.at < hold.from).then(|| record.at.elapsed())
    }
}
