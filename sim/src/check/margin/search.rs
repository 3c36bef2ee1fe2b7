//! Tries the sizes of one fault at its worst moments.

use std::collections::BTreeMap;
use std::time::Duration;

use super::attempt::{Attempt, Target, attempts};
use super::busy::Busy;
use super::{Goal, Margin, SizedFault, narrow, tolerance};
use crate::check::cause;
use crate::check::probe::{Moment, Probe, behaviour, fault, only_overlaps};
use crate::check::runner::Runner;
use crate::check::times::{self, TEN_MINUTES, about, millis};
use crate::judge::{Level, ViolationKind};
use crate::scenario::{Outcome, Scenario};

/// A margin is tried under further seeds until its runs have taken this many events. Seeds matter little
/// where a lock expires at a known time. They matter where servers work in ticks or rivals poll.
const EVENTS_WITH_EXPIRY: u64 = 5_000;
const EVENTS_ELSEWHERE: u64 = 60_000;
const MOST_SEEDS: u64 = 40;
/// Heartbeats can use up these events at once. A pause gets this many more seeds, to meet the servers' ticks at their worst.
const PHASES: u64 = 2;

/// The user's limit is tried on busy clients until these runs have taken this many events.
const EVENTS_AT_LIMIT: u64 = 1_000_000;
const MOST_BUSY_SEEDS: u64 = 60;

/// A cut meets holders that have waited for up to this many more renewals.
const LONGER_WAITS: u32 = 8;

/// The search moves a rival towards a late grant this many times.
const AIMS: usize = 3;

/// A rival has read the stock this long after its grant.
const AFTER_RIVAL: Duration = Duration::from_secs(1);

/// A run of the search.
#[derive(Clone, Debug)]
struct Tried {
    size: Duration,
    target: Target,
    kinds: Vec<ViolationKind>,
    /// Whether the holder's hold ended while its write was still on the way.
    has_left: bool,
    scenario: Scenario,
}

impl Tried {
    fn shows(&self, goal: Goal) -> bool {
        self.kinds.iter().any(|kind| goal.is_shown_by(*kind))
    }
}

struct Search<'r, 'w> {
    runner: &'r mut Runner<'w>,
    kind: SizedFault,
    /// The sizes to try lie between these two.
    smallest: Duration,
    limit: Duration,
    assumed: Option<Duration>,
    tried: Vec<Tried>,
}

/// Tries no size below `smallest`.
pub fn search(
    base: &Scenario,
    probe: &Probe,
    kind: SizedFault,
    (smallest, assumed): (Duration, Option<Duration>),
    runner: &mut Runner<'_>,
) -> Margin {
    let reach = times::lease_in_reach(base).max(times::second_lease(base));
    let reach = reach.max(times::idle_timeout_in_reach(base).filter(|_| kind == SizedFault::Pause));
    let reach = reach.map(|lease| 2 * (lease + times::every(base)));
    let limit = TEN_MINUTES.max(reach.unwrap_or_default()).max(assumed.unwrap_or_default());
    let mut search = Search { runner, kind, smallest, limit, assumed, tried: Vec::new() };
    // A holder that renews during its work is as bad as one that had to wait, apart from a fault at its grant.
    let may_be_worse = matches!(kind, SizedFault::Cut | SizedFault::Pause) || !probe.renews();
    let waiter = may_be_worse.then(|| probe.after_wait(base, search.runner)).flatten();
    let waiter = waiter.as_ref();
    // The lease of a leader has begun before its campaign, too.
    if kind == SizedFault::Cut && base.lock.is_role() && probe.renews() && probe.rival_waits() {
        let all = probe.with_earlier_answers(search.runner);
        all.iter().filter_map(Attempt::with_older_lease).for_each(|it| search.attempt(&it, true));
    }
    if let Some(waiter) = waiter.filter(|_| kind == SizedFault::Cut) {
        let others = [
            probe.with_two_answers(base, search.runner),
            waiter.writing_first(base, search.runner),
        ];
        // A first holder counts too: its connection is new, so no keepalive ends it before the grant arrives.
        let all = [others[0].as_ref(), Some(waiter), others[1].as_ref(), Some(probe)];
        all.into_iter()
            .flatten()
            .filter_map(Attempt::with_older_lease)
            .for_each(|it| search.attempt(&it, true));
    }
    let before = search.runner.events;
    let renewing = waiter
        .filter(|_| kind == SizedFault::Pause)
        .and_then(|it| it.renewing(base, search.runner));
    let waiter = renewing.as_ref().or(waiter);
    let worst = waiter.filter(|_| kind == SizedFault::Pause && !probe.renews()).unwrap_or(probe);
    search.at_worst_moments(base, worst, worst.latest_renewal(), None);

    let budget = if probe.rival_waits() { EVENTS_ELSEWHERE } else { EVENTS_WITH_EXPIRY };
    let least_seeds = if kind == SizedFault::Pause && probe.rival_waits() { PHASES } else { 0 };
    for seed in 1..MOST_SEEDS {
        let target = search.target();
        let is_spent = search.runner.events - before > budget && seed > least_seeds;
        if is_spent || search.runner.is_over() || target.is_none() {
            break;
        }
        let Some(probe) = worst.again(base, worst.hold, seed, search.runner) else { continue };
        let renewal = probe.renewals.iter().cycle().nth(seed as usize).copied();
        search.at_worst_moments(base, &probe, renewal, target);
    }
    // These need one seed only. They come last, so that they leave the budget to the others.
    Attempt::of_rival(kind, probe).iter().for_each(|it| search.attempt(it, true));
    match (kind, waiter) {
        (SizedFault::Cut, _) => {
            let late_hearer = waiter.and_then(|waiter| search.at_other_phases(base, waiter));
            // Just after its grant, a holder has had no time to notice a bad connection.
            let moment = Moment { at: probe.granted + probe.lead(), renewed: probe.granted };
            search.before_holder_hears(probe, moment);
            if let Some((probe, moment)) = late_hearer {
                search.before_holder_hears(&probe, moment);
            }
        }
        // A holder that stops before it has read its grant has all of its work ahead when it wakes.
        (SizedFault::Pause, Some(waiter)) => {
            if let Some((probe, moment)) = waiter.renewing_at_grant(base, search.runner) {
                attempts(kind, &probe, moment).iter().for_each(|it| search.attempt(it, false));
            }
        }
        (SizedFault::Clock | SizedFault::LateWrite, Some(waiter)) => {
            if let Some(target) = search.target() {
                search.at_worst_moments(base, waiter, waiter.latest_renewal(), Some(target));
            }
        }
        _ => {}
    }
    if let Some(limit) = assumed.filter(|limit| !limit.is_zero() && smallest.is_zero()) {
        search.with_busy_clients(base, probe, limit);
    }
    search.close(probe)
}

impl Search<'_, '_> {
    /// Tries the fault just before a renewal and just before the write.
    fn at_worst_moments(
        &mut self,
        base: &Scenario,
        probe: &Probe,
        renewal: Option<Moment>,
        only: Option<Target>,
    ) {
        let at = |search: &mut Self, probe, moment| {
            for attempt in attempts(search.kind, probe, moment) {
                if only.is_none_or(|target| target == attempt.target) {
                    search.attempt(&attempt, only.is_none());
                }
            }
        };
        let shorter = renewal.and_then(|renewal| probe.ending_before(base, renewal, self.runner));
        let medium;
        if let Some(moment) = renewal {
            // The worst holder writes just after a rival has taken the lease that this renewal would have saved.
            let lease = times::lease_in_reach(base).unwrap_or(probe.hold);
            let hold = moment.renewed.saturating_sub(probe.granted) + lease;
            // Without data to lose, the rival's first try shows all. Its further polls only cost time.
            let round = if only_overlaps(base) { Duration::ZERO } else { times::round(base) };
            let hold = hold + round + 3 * probe.lead() + AFTER_RIVAL;
            medium = probe.shortened(base, hold, self.runner);
            at(self, medium.as_ref().unwrap_or(probe), moment);
        }
        if let Some(shorter) = &shorter {
            at(self, shorter, shorter.write);
        }
        if self.kind == SizedFault::Cut {
            probe.before_keepalives().into_iter().for_each(|moment| at(self, probe, moment));
        }
        at(self, probe, probe.write);
    }

    /// Tries holders that have waited for longer, if no cut has given two holders. A holder hears of a cut from the
    /// keepalives of its connection, and each renewal meets these at another phase. Returns the holder and the moment
    /// that give two holders.
    fn at_other_phases(&mut self, base: &Scenario, waiter: &Probe) -> Option<(Probe, Moment)> {
        if self.least(Goal::TwoHolders).is_some() {
            return None;
        }
        (1..=LONGER_WAITS).find_map(|renewals| {
            let probe = waiter.waiting_longer(base, renewals, self.runner)?;
            let renewal = *probe.renewals.first()?;
            attempts(self.kind, &probe, renewal).iter().for_each(|it| self.attempt(it, true));
            self.least(Goal::TwoHolders).map(|_| (probe, renewal))
        })
    }

    /// Tries holders that write just before they hear of a cut. A holder hears of a shorter cut earlier, so each
    /// smaller margin gets a holder with less work.
    fn before_holder_hears(&mut self, probe: &Probe, moment: Moment) -> Option<()> {
        let two_holders = self.least(Goal::TwoHolders).filter(|_| probe.renews())?.size;
        if self
            .least(Goal::LostData)
            .is_some_and(|it| it.size <= two_holders + tolerance(two_holders))
        {
            return None;
        }
        let mut length = None;
        loop {
            let cut = fault(moment.at, length, probe.cut());
            let late = probe.after_cut(moment, &cut, self.runner)?;
            attempts(self.kind, &late, moment).iter().for_each(|it| self.attempt(it, true));
            let least = self.least(Goal::LostData)?.size;
            if length.is_some_and(|length| least > length) {
                return None;
            }
            length = Some(least.checked_sub(tolerance(least))?);
        }
    }

    /// Tries the user's limit at any moment, unless a fault within it has lost data.
    fn with_busy_clients(&mut self, base: &Scenario, probe: &Probe, limit: Duration) {
        let target = match self.kind {
            SizedFault::Pause => Target::PausedHolder,
            SizedFault::Cut if !probe.quorum().is_empty() => Target::CutHolder,
            _ => return,
        };
        let before = self.runner.events;
        let is_open = |search: &Self, goal| search.least(goal).is_none_or(|it| it.size > limit);
        let goes_on = |search: &Self| {
            let has_events = search.runner.events - before < EVENTS_AT_LIMIT;
            has_events && !search.runner.is_over() && is_open(search, Goal::LostData)
        };
        for seed in 0..MOST_BUSY_SEEDS {
            let busy = goes_on(self).then(|| Busy::new(base, probe, (seed, limit), self.runner));
            let Some(busy) = busy.flatten() else { continue };
            for moment in &busy.moments {
                if !goes_on(self) {
                    return;
                }
                let goals = [Goal::LostData, Goal::TwoHolders].into_iter();
                let goals: Vec<Goal> = goals.filter(|goal| is_open(self, *goal)).collect();
                let mut shown = |size: Duration| {
                    let size = Duration::from_millis(millis(size));
                    let scenario = busy.with(self.kind, moment, size);
                    let kinds =
                        harm(self.runner.run(&scenario).filter(|_| !size.is_zero()).as_ref());
                    let tried = Tried { size, target, kinds, has_left: false, scenario };
                    let goal = goals.iter().copied().find(|goal| tried.shows(*goal));
                    self.tried.extend(goal.and(Some(tried)));
                    goal
                };
                if let Some(goal) = shown(limit) {
                    narrow(None, limit, |size| shown(size) == Some(goal));
                }
            }
        }
    }

    /// Returns the way in which the smallest fault breaks the lock.
    fn target(&self) -> Option<Target> {
        Some(self.least(Goal::TwoHolders).or_else(|| self.least(Goal::LostData))?.target)
    }

    fn least(&self, goal: Goal) -> Option<&Tried> {
        self.tried.iter().filter(|it| it.shows(goal)).min_by_key(|it| it.size)
    }

    /// Looks for smaller sizes than those that are known. `is_first` also looks for results that no size has shown.
    fn attempt(&mut self, attempt: &Attempt<'_>, is_first: bool) {
        let mut seen = BTreeMap::new();
        for goal in [Goal::TwoHolders, Goal::LostData] {
            let mut sizes = attempt.sizes(self.limit);
            match self.least(goal).map(|it| it.size.saturating_sub(tolerance(it.size))) {
                Some(below) => {
                    sizes.retain(|size| *size < below && attempt.target == Target::CutGrant);
                    sizes.push(below);
                }
                None if is_first => {}
                None => continue,
            }
            let mut survived = None;
            for size in sizes {
                let mut shows = |size| self.shows(attempt, size, goal, &mut seen);
                if shows(size) {
                    // Such a size is one of TCP's times, so the margin is mostly close to it.
                    narrow(survived.filter(|_| !attempt.has_older_lease), size, shows);
                    break;
                }
                survived = Some(size);
                // A holder that has given up on its write has left. A later write can only lose data.
                let has_left = seen.get(&millis(size)).is_some_and(|it| self.tried[*it].has_left);
                if has_left && goal == Goal::TwoHolders {
                    break;
                }
            }
        }
        if let Some(assumed) = self.assumed.filter(|_| is_first) {
            self.shows(attempt, assumed, Goal::TwoHolders, &mut seen);
        }
    }

    /// Runs a size, unless `seen` has its place in the list of runs.
    fn shows(
        &mut self,
        attempt: &Attempt<'_>,
        size: Duration,
        goal: Goal,
        seen: &mut BTreeMap<u64, usize>,
    ) -> bool {
        let size = Duration::from_millis(millis(size));
        if size.is_zero() || size < self.smallest {
            return false;
        }
        // A larger fault that loses data too would not change the margin.
        let seeks_harm = self.least(Goal::LostData).is_none_or(|least| size < least.size);
        let place = *seen.entry(millis(size)).or_insert_with(|| {
            let (mut tried, mut outcome) = self.run(attempt, size, seeks_harm);
            let mut attempt = *attempt;
            for _ in 0..AIMS {
                let harmless = outcome.filter(|_| !tried.shows(Goal::LostData));
                let Some(closer) = harmless.and_then(|it| attempt.with_rival_at_grant(&it)) else {
                    break;
                };
                let other;
                (attempt, (other, outcome)) = (closer, self.run(&closer, size, seeks_harm));
                if other.shows(Goal::TwoHolders) || other.shows(Goal::LostData) {
                    tried = other;
                }
            }
            self.tried.push(tried);
            self.tried.len() - 1
        });
        self.tried[place].shows(goal)
    }

    fn run(
        &mut self,
        attempt: &Attempt<'_>,
        size: Duration,
        seeks_harm: bool,
    ) -> (Tried, Option<Outcome>) {
        let scenario = attempt.scenario(size);
        let ran = attempt.probe.run(scenario.clone(), seeks_harm, self.runner);
        let (scenario, outcome) = ran.map_or((scenario, None), |(it, outcome)| (it, Some(outcome)));
        let kinds = harm(outcome.as_ref());
        let has_left = outcome.as_ref().is_some_and(|it| attempt.outlasts_holder(size, it));
        (Tried { size, target: attempt.target, kinds, has_left, scenario }, outcome)
    }

    fn close(self, probe: &Probe) -> Margin {
        let level = |it: &Tried| Level::of(it.kinds.iter().copied());
        let worst = |most: Duration| {
            let within = self.tried.iter().filter(|it| it.size <= most && !it.kinds.is_empty());
            within.min_by_key(|it| (std::cmp::Reverse(level(it)), it.size))
        };
        let within = worst(self.assumed.unwrap_or(Duration::MAX));
        let largest = self.tried.iter().max_by_key(|it| it.size);
        let shown = within.or_else(|| worst(Duration::MAX)).or(largest);
        let is_lease_longer =
            probe.scenario.granted_lease().is_some_and(|lease| lease > self.limit);
        let ends_lease = matches!(self.kind, SizedFault::Pause | SizedFault::Clock);
        let outlasts_pauses = self.kind == SizedFault::Pause
            && behaviour(&probe.scenario).idle_timeout.is_some_and(|timeout| timeout > self.limit);
        let is_open = self.assumed.is_none() && (is_lease_longer && ends_lease || outlasts_pauses);
        let has_failed = self.runner.failure.is_some();
        let least = if has_failed || is_open { Level::NotJudged } else { Level::Holds };
        let sentence = |it: &Tried| {
            let fault = format!("{} {}", it.target.in_words(), about(millis(it.size)));
            (fault, cause::result(&it.kinds))
        };
        Margin {
            two_holders_ms: self.least(Goal::TwoHolders).map(|it| millis(it.size)),
            lost_data_ms: self.least(Goal::LostData).map(|it| millis(it.size)),
            tried_up_to_ms: if has_failed { 0 } else { millis(self.limit) },
            level: within.map_or(least, level),
            sentence: within.map(sentence),
            run: shown.map(|it| Box::new(it.scenario.clone())),
            ..Margin::untried(self.kind, probe.hold, self.assumed)
        }
    }
}

/// Returns the violations of a run, apart from waits. Every long fault makes clients wait, and the cases say for how long.
fn harm(outcome: Option<&Outcome>) -> Vec<ViolationKind> {
    let kinds = outcome.into_iter().flat_map(|it| it.verdict.kinds());
    kinds.filter(|kind| Level::of([*kind]) != Level::GetsStuck).collect()
}
