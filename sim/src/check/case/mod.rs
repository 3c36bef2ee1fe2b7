//! Runs the faults that have no size, each at its worst moments.

mod all_limits;
mod name;
mod own;
mod slow_holder;
mod variant;

use std::time::Duration;

use fencepost_models::shop::SecondLock;
use fencepost_product::{Plan, Variant};
use serde::Serialize;

pub use self::all_limits::all_limits;
pub use self::name::CaseName;
use self::variant::variants;
pub use self::variant::{RESTARTS, death, longest_restart};
use super::assume::Assumed;
use super::cause::{cause, result};
use super::probe::{Probe, holding, last_until, only_overlaps, pace, time};
use super::runner::Runner;
use super::times::{self, millis};
use crate::judge::{Hold, HoldEnd, Level, ViolationKind, holds};
use crate::scenario::{Backend, Outcome, Scenario, Shop};

const SECOND: Duration = Duration::from_secs(1);

/// The number of times around the end of a lease at which a rival comes.
const PHASES: u32 = 8;

const COMES_BACK: Duration = Duration::from_secs(5);

/// The clients contend under this number of seeds without faults.
const CALM_SEEDS: u64 = 4;

/// Clients that poll all the time hold the lock for this time at most. A run with one rival has the whole hold.
const LONGEST_BUSY_HOLD: Duration = Duration::from_secs(2);

/// Clients come seldom under this number of seeds. They wait for up to this many times the bound of a stuck lock.
const SELDOM_SEEDS: u64 = 8;
const SELDOM: u32 = 8;

/// The worst result of a fault that has no size.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Case {
    /// The name that `--run` and `--assume` take, for example `master-dies`.
    pub name: &'static str,
    /// How long a client works under the lock.
    pub hold_ms: u64,
    pub level: Level,
    /// Why the lock failed, or why the case was not judged. `None` if the lock holds.
    pub cause: Option<String>,
    /// The longest time from the fault, or from the end of the holder's work, until the next grant.
    pub blocked_ms: u64,
    /// Whether no grant followed, so that clients are blocked for longer than `blocked_ms`.
    pub stays_blocked: bool,
    /// The cause without the details of the worst run, such as `down for 5 s`.
    #[serde(skip)]
    pub(super) short_cause: Option<String>,
    /// The case and its result, as the two halves of a sentence.
    #[serde(skip)]
    pub(crate) sentence: (&'static str, &'static str),
    #[serde(skip)]
    pub(crate) kinds: Vec<ViolationKind>,
    #[serde(skip)]
    pub(super) run: Option<Box<Scenario>>,
}

impl Case {
    pub(crate) fn new(name: CaseName, hold: Duration) -> Self {
        Self {
            name: name.as_str(),
            hold_ms: millis(hold),
            level: Level::Holds,
            cause: None,
            short_cause: None,
            blocked_ms: 0,
            stays_blocked: false,
            sentence: (name.in_words(), result(&[])),
            kinds: Vec::new(),
            run: None,
        }
    }

    /// Keeps a run if it is the worst so far.
    fn add(&mut self, scenario: Scenario, outcome: &Outcome, detail: &str, blocked: Blocked) {
        let kinds: Vec<ViolationKind> = outcome.verdict.kinds().into_iter().collect();
        let (level, blocked_ms) = (Level::of(kinds.iter().copied()), millis(blocked.time));
        if self.run.is_none() || (level, blocked_ms) > (self.level, self.blocked_ms) {
            let with_detail =
                |cause| if detail.is_empty() { cause } else { format!("{detail}: {cause}") };
            self.short_cause = cause(&scenario, outcome, &kinds);
            self.cause = self.short_cause.clone().map(with_detail);
            self.sentence.1 = result(&kinds);
            (self.level, self.kinds, self.run) = (level, kinds, Some(Box::new(scenario)));
        }
        if blocked_ms > self.blocked_ms {
            (self.blocked_ms, self.stays_blocked) = (blocked_ms, blocked.stays);
        }
    }

    /// Says that the runs could not have shown a failure, unless one did.
    pub(crate) fn not_judged(mut self, why: Option<String>) -> Self {
        if self.level == Level::Holds && why.is_some() {
            (self.level, self.cause) = (Level::NotJudged, why);
        }
        self
    }
}

/// The wait of the clients in one run.
#[derive(Clone, Copy, Debug, Default)]
struct Blocked {
    time: Duration,
    stays: bool,
    /// Whether the next holder has had the time for its write.
    is_settled: bool,
}

/// Runs the lock without faults: with one rival that comes at the worst moment, and with all clients at once.
pub fn no_fault(
    base: &Scenario,
    hold: Duration,
    probe: Option<&Probe>,
    runner: &mut Runner<'_>,
) -> Case {
    let every = times::every(base);
    let mut scenarios: Vec<Scenario> =
        probe.iter().flat_map(|probe| with_one_rival(probe)).collect();
    // Without a probe, the holder never wrote. Only a run of the whole length can show why.
    let is_whole = probe.is_none() || !every.is_zero();
    let busy = if is_whole { hold } else { hold.min(LONGEST_BUSY_HOLD) };
    // Clients that wait for each other are a deadlock only after this time too.
    let may_stick = probe.is_none() || base.shop.lock_use.second_lock == SecondLock::OppositeOrder;
    let stuck = if may_stick { times::stuck_after(base) + recovery(base) } else { Duration::ZERO };
    scenarios.extend((0..if probe.is_none() { 1 } else { CALM_SEEDS }).map(|seed| {
        holding(base, busy).but(|s| {
            s.seed = seed;
            last_until(s, s.opens_after() + 3 * (busy + every) + stuck + SECOND);
        })
    }));
    let mut case = Case::new(CaseName::NoFault, hold);
    for scenario in scenarios {
        let Some(outcome) = runner.run(&scenario) else { break };
        case.add(scenario, &outcome, "", Blocked::default());
        if case.level == Level::LosesData {
            break;
        }
    }
    // Two holders at once can leave a lock without a lease taken. That shows only if its owner stays away.
    let may_stay_taken = case.level == Level::Overlaps && base.granted_lease().is_none();
    for seed in (0..SELDOM_SEEDS).filter(|_| may_stay_taken && every.is_zero()) {
        let away = SELDOM * (times::stuck_after(base) + recovery(base));
        let scenario = holding(base, busy).but(|s| {
            (s.seed, s.shop.buyer.browse) = (seed, (Duration::ZERO, away));
            last_until(s, s.opens_after() + away);
        });
        let Some(outcome) = runner.run(&scenario) else { break };
        case.add(scenario, &outcome, "", Blocked::default());
    }
    let sells = probe.is_some_and(|probe| probe.sells);
    let idle = (!sells).then(|| "no order was finished".to_owned());
    case.not_judged(runner.failure.clone().or(idle))
}

/// Returns runs in which a rival comes just before the holder's write, when the lease ends, and at once.
fn with_one_rival(probe: &Probe) -> Vec<Scenario> {
    let (scenario, write) = (&probe.scenario, probe.write);
    let expiry = scenario.granted_lease().map(|lease| probe.at_expiry(write, lease));
    // On a slow network, the time that a rival needs to connect varies.
    let phases = if probe.connects_in().is_zero() { 1 } else { PHASES };
    let phases =
        (0..phases).filter_map(|phase| Some(expiry? + probe.connects_in() * phase / PHASES));
    let late = write.at.saturating_sub(probe.lead()).max(probe.granted);
    let early = probe.rival_waits().then_some(probe.granted);
    let is_held = |at: &Duration| !scenario.lock.is_role() && *at < probe.released;
    let arrivals = early.into_iter().chain([late]).chain(phases.filter(is_held));
    let end = write.at + probe.tail();
    arrivals.map(|rivals| probe.with(Vec::new(), rivals, end)).collect()
}

/// Runs a case. `None` if it cannot happen to this lock. `other` is the holder on another kind of server.
pub fn case(
    base: &Scenario,
    (probe, other): (&Probe, Option<&Probe>),
    (name, assumed): (CaseName, &Assumed),
    runner: &mut Runner<'_>,
) -> Option<Case> {
    let lease = times::lease_in_reach(base).unwrap_or(probe.hold);
    let shorter = probe.shortened(base, times::TEN_MINUTES.max(3 * lease), runner);
    let (mut case, probe) = (Case::new(name, probe.hold), shorter.as_ref().unwrap_or(probe));
    match plan(name, probe, assumed)? {
        Plan::Faults(all) if all.is_empty() => return None,
        Plan::Faults(all) => add_variants(&mut case, all, (base, probe), runner),
        Plan::Conditions(it) => return Some(own::under(&it, case, (base, probe.hold), runner)),
        Plan::NotJudged(why) => return Some(case.not_judged(Some(why.to_owned()))),
    }
    if let Some(other) = other.filter(|_| case.level < Level::LosesData && !name.ends_holder())
        && let Some(Plan::Faults(all)) = plan(name, other, assumed)
    {
        add_variants(&mut case, all, (base, other), runner);
    }
    if case.level == Level::Overlaps && probe.renews() && !only_overlaps(base) {
        add_end_of_hold(&mut case, probe, runner);
    }
    let is_open = case.stays_blocked.then(|| "no client got the lock after the fault".to_owned());
    Some(case.not_judged(runner.failure.clone().or(is_open)))
}

fn plan(name: CaseName, probe: &Probe, assumed: &Assumed) -> Option<Plan> {
    match name {
        CaseName::Own(..) => own::plan(name, probe, assumed),
        _ => Some(Plan::Faults(variants(name, probe, assumed))),
    }
}

fn add_variants(
    case: &mut Case,
    variants: Vec<Variant>,
    (base, probe): (&Scenario, &Probe),
    runner: &mut Runner<'_>,
) {
    for variant in variants {
        let is_stuck = case.level == Level::GetsStuck;
        let Some((scenario, outcome, blocked)) =
            until_settled(base, probe, &variant, is_stuck, runner)
        else {
            break;
        };
        let blocked = if variant.is_late { Blocked::default() } else { blocked };
        case.add(scenario, &outcome, &variant.detail, blocked);
        if case.level == Level::LosesData {
            break;
        }
    }
}

/// Repeats the worst run with work that ends just before the holder learns of its loss. That stands for a fault near the
/// end of a hold, where no further renewal stops the holder.
fn add_end_of_hold(case: &mut Case, probe: &Probe, runner: &mut Runner<'_>) -> Option<()> {
    let scenario = case.run.as_deref()?.clone();
    let all = holds(&runner.run(&scenario)?.run.history);
    let is_overlapped = |hold: &&Hold| {
        all.iter().any(|it| it.node != hold.node && hold.from < it.from && it.from < hold.until)
    };
    let first = all.iter().find(is_overlapped)?;
    let hold = first.until.saturating_since(first.from).checked_sub(probe.around_work())?;
    let scenario = scenario.but(|s| {
        s.shop.lock_use.hold = Some((hold, hold));
        last_until(s, time(first.until) + hold + probe.around_work() + SECOND);
    });
    let outcome = (hold < probe.hold).then(|| runner.run(&scenario))??;
    if Level::of(outcome.verdict.kinds()) == Level::LosesData {
        case.add(scenario, &outcome, "near the end of the hold", Blocked::default());
    }
    Some(())
}

/// Runs a variant for longer and longer, until the next holder has written or the lock is stuck. `is_stuck` says
/// that another variant has shown the latter.
fn until_settled(
    base: &Scenario,
    probe: &Probe,
    variant: &Variant,
    is_stuck: bool,
    runner: &mut Runner<'_>,
) -> Option<(Scenario, Outcome, Blocked)> {
    let lease = times::lease_in_reach(base).unwrap_or_default();
    // An old session ends one lease after the servers are back.
    let is_late = base.lock.is_role() || (variant.is_busy && probe.rival_waits());
    let least = if is_late { lease + lease / 2 } else { Duration::ZERO };
    let freed = lease + times::round(base) + 10 * SECOND;
    let stuck = times::stuck_after(base) + recovery(base);
    let work = probe.hold + 2 * times::every(base) + 3 * SECOND;
    // A fault at the release delays the next grant, so that the first run of a long hold would be too short.
    let is_delayed = probe.rival_waits() && variant.at >= probe.write.at && probe.hold > freed;
    let mut waits = vec![if is_delayed { freed.max(least) } else { least }, freed.max(least)];
    waits.extend((!is_stuck).then_some(stuck.max(least)));
    waits.dedup();
    let mut last = None;
    for wait in waits {
        let end = variant.over.max(probe.write.at) + wait + work;
        let mut scenario = probe.with(variant.faults.clone(), variant.rivals, end);
        let buyers = scenario.shop.buyers + u16::from(variant.has_more_rivals);
        scenario.shop.buyers = buyers.min(Shop::MAX_BUYERS);
        if let Some(idle) = variant.idle {
            scenario.shop.buyer.browse = idle;
        } else if variant.is_busy {
            scenario.shop.buyer.browse = base.shop.buyer.browse;
        } else if probe.rival_waits() {
            // A client with a session repairs a failed release when it comes back.
            scenario.shop.buyer.browse = scenario.shop.buyer.browse.min((COMES_BACK, COMES_BACK));
        }
        pace(&mut scenario);
        // The judge calls no lock stuck while a server stays dead. But a client may wait for all this time.
        if wait >= stuck {
            scenario.max_wait = scenario.max_wait.or(scenario.stuck_after);
        }
        let (mut scenario, mut outcome) = if variant.is_busy || !probe.ends_early() {
            runner.run(&scenario).map(|outcome| (scenario, outcome))?
        } else {
            probe.run(scenario, true, runner)?
        };
        let rest = if probe.ends_early() && !variant.is_busy { Duration::ZERO } else { probe.hold };
        let blocked = blocked(&scenario, &outcome, (variant.at, variant.at < probe.granted), rest);
        let others =
            outcome.verdict.kinds().into_iter().filter(|it| *it != ViolationKind::LongWait);
        if base.max_wait.is_none() && (!blocked.stays || Level::of(others) >= Level::GetsStuck) {
            scenario.max_wait = None;
            outcome.verdict.violations.retain(|it| it.kind != ViolationKind::LongWait);
        }
        // Long work makes even the first run long enough to show that.
        let is_stuck = blocked.stays
            && blocked.time >= freed.max(times::TEN_MINUTES)
            && outcome.verdict.first(ViolationKind::StuckLock).is_some();
        last = Some((scenario, outcome, blocked));
        if blocked.is_settled || is_stuck {
            break;
        }
    }
    last
}

/// Returns the time that the judge gives the servers to recover.
fn recovery(base: &Scenario) -> Duration {
    base.backend.as_ref().map(Backend::recovers_after).unwrap_or_default()
}

fn blocked(
    scenario: &Scenario,
    outcome: &Outcome,
    (at, is_at_grant): (Duration, bool),
    hold: Duration,
) -> Blocked {
    let mut all = holds(&outcome.run.history);
    all.retain(|hold| !hold.reentered);
    if !scenario.lock.is_lock() && all.is_empty() {
        return Blocked { is_settled: true, ..Blocked::default() };
    }
    // A holder that dies at its grant never learns of it.
    let first = all.first().filter(|it| !is_at_grant || time(it.from) <= at);
    if first.is_none() && !is_at_grant {
        return Blocked::default();
    }
    let free = first.map_or(at, |first| time(first.until).max(at));
    match all.iter().skip(usize::from(first.is_some())).find(|next| time(next.from) > at) {
        Some(next) => {
            let is_settled = time(next.from) + hold + SECOND <= scenario.duration;
            Blocked { time: time(next.from).saturating_sub(free), stays: false, is_settled }
        }
        // A leader has kept its role.
        None if first.is_some_and(|it| it.ended_by == HoldEnd::Open) && scenario.lock.is_role() => {
            Blocked { is_settled: true, ..Blocked::default() }
        }
        None => {
            Blocked { time: scenario.duration.saturating_sub(free), stays: true, is_settled: false }
        }
    }
}
