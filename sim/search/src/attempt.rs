//! Runs the faults of one spot: with a rival that waits already, and with rivals that come later.
//!
//! For example, a holder with a lease of 30 s pauses for 64 s before its write. In the first run, a
//! rival asks for the lock from the start of the pause. That run shows when the write arrives. In
//! the next run, the rival comes just early enough to read the stock before that write.
//!
//! An attempt can choose these times only if the client of the base run is alone. Busy clients keep
//! their own times.

use std::time::Duration;

use fencepost_faults::{Action, Fault};
use fencepost_product::Row;
use fencepost_world::Skips;
use fencepost_world::history::History;
use fencepost_world::judge::{Level, ViolationKind};

use crate::base::{AT_ONCE, Hint, JUST_BEFORE, part};
use crate::clients::State;
use crate::conduct::{Conduct, Straggler, Write};
use crate::ending::{self, Blocked, Ending};
use crate::memory::{AttemptKey, Kept};
use crate::moments::{INSTANT, Phase, time};
use crate::place::{Placed, fault};
use crate::spot::Spot;
use crate::strategy::margin::Goal;
use crate::subject::{Experiment, Idle, Ran, Subject};
use crate::table::{NO_FAULT, SERVER_AHEAD};

/// A client with a session repairs a failed release when it comes back. It does so after this time.
const COMES_BACK: Duration = Duration::from_secs(5);

/// The rival that comes last gets this many tries to meet the client's hold.
const AIMS: usize = 3;

/// A run, and what it has shown.
#[derive(Clone, Debug)]
pub struct Shown {
    pub experiment: Experiment,
    pub kinds: Vec<ViolationKind>,
    /// The row and the size of its faults, and the number of nodes that the first one hits.
    pub row: Row,
    pub size: Duration,
    pub targets: usize,
    /// Whether a late write has met a read. It is tried at each request to the store.
    pub delays_read: bool,
    /// Where the faults began.
    pub(crate) hint: Option<Hint>,
    /// How long a rival that waited was kept from the lock.
    pub blocked: Duration,
    /// Whether the run has ended because no client got the lock.
    pub stays_blocked: bool,
    /// Whether a fault has waited for an event that never came.
    awaits_event: bool,
    /// See [`Conduct::with_slowest_write`] and [`Conduct::races_session`].
    pub(crate) has_race: bool,
}

impl Shown {
    pub(crate) fn of(
        experiment: Experiment,
        duration: Duration,
        kinds: Vec<ViolationKind>,
    ) -> Self {
        Self {
            experiment: Experiment { duration, ..experiment },
            kinds,
            row: NO_FAULT,
            size: Duration::ZERO,
            targets: 0,
            delays_read: false,
            hint: None,
            blocked: Duration::ZERO,
            stays_blocked: false,
            awaits_event: false,
            has_race: false,
        }
    }

    pub fn level(&self) -> Level {
        Level::of(self.kinds.iter().copied())
    }

    pub(crate) fn has_violation(&self) -> bool {
        !self.kinds.is_empty()
    }

    pub fn shows(&self, goal: Goal) -> bool {
        self.kinds.iter().any(|kind| goal.is_shown_by(*kind))
    }
}

/// What an attempt reads from one run.
#[derive(Clone)]
pub struct Observed {
    duration: Duration,
    kinds: Vec<ViolationKind>,
    is_exact: bool,
    /// See [`Ending::blocked`] and [`Ending::stays_blocked`].
    blocked: Option<Blocked>,
    stays_blocked: bool,
    awaits_event: bool,
    conduct: Conduct,
}

impl Kept for Observed {
    fn bytes(&self) -> usize {
        let variations = [&self.conduct.with_shorter_work, &self.conduct.with_slowest_write];
        variations.into_iter().flatten().map(|it| size_of_val(&it.faults[..])).sum()
    }
}

/// What a part of the search has cost. Budgets count events, so that no answer depends on the
/// machine.
#[derive(Clone, Debug, Default)]
pub struct Tally {
    pub runs: u64,
    pub events: u64,
    /// The number of pairs of base runs that it has used.
    pub pairs: usize,
    /// Why that part has ended early. No further run starts then.
    pub failure: Option<String>,
}

impl Tally {
    pub fn add(&mut self, other: &Self) {
        self.runs += other.runs;
        self.events += other.events;
        self.pairs = self.pairs.max(other.pairs);
        self.failure = self.failure.take().or_else(|| other.failure.clone());
    }

    /// Counts a run, or keeps the reason why it has no verdict.
    pub(crate) fn count(&mut self, ran: Result<Ran, String>) -> Option<Ran> {
        let ran = ran.map_err(|why| self.failure = Some(why)).ok()?;
        self.runs += 1;
        self.events += ran.events;
        Some(ran)
    }
}

/// The results that would be news.
#[derive(Clone, Copy, Debug)]
pub struct Wanted {
    pub two_holders: bool,
    pub lost_data: bool,
    /// The levels above this one.
    pub above: Level,
}

impl Wanted {
    pub fn is_met_by(self, shown: &Shown) -> bool {
        shown.level() > self.above
            || self.two_holders && shown.shows(Goal::TwoHolders)
            || self.lost_data && shown.shows(Goal::LostData)
    }
}

/// The sizes of faults that come together.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Sum {
    /// By how much the clocks of the servers step.
    pub clock: Duration,
    pub pause: Duration,
    pub late: Duration,
    pub cut: Duration,
}

/// Whether the wait of the rival in a run counts as [`Shown::blocked`].
#[derive(PartialEq)]
enum Wait {
    Measured,
    Ignored,
}

/// The runs of one fault at one spot.
pub struct Attempt<'a> {
    pub subject: &'a dyn Subject,
    pub spot: Spot<'a>,
    pub wanted: Wanted,
    /// Whether a size counts as harmless if the lock stays taken for a rival that waits. A rival
    /// that comes later may then do with a size that is smaller by one poll.
    pub is_rough: bool,
    pub tally: Tally,
    pub runs: Vec<Shown>,
}

impl Attempt<'_> {
    /// Runs the faults with each arrival of the rivals that can make a difference. `None` if the
    /// attempt is over.
    pub fn with_each_rival(&mut self, placed: &Placed) -> Option<()> {
        let waiting = self.with_waiting_rival(placed);
        let conduct = self.run_with(&waiting, Wait::Measured)?;
        let Spot { facts, base, .. } = self.spot;
        if !base.is_alone() {
            return Some(());
        }
        if let Some(straggler) = conduct.straggler {
            self.around_late_release(placed, straggler)?;
        }
        if facts.repeats_requests {
            self.with_late_answer(placed)?;
        }
        // The rival has waited all the time, and has not got the lock during the client's hold.
        // A later rival could gain only one poll on it, which a rough attempt ignores.
        if self.is_rough && conduct.was_unrivalled {
            return Some(());
        }
        self.with_later_rivals(placed, &conduct, waiting.experiment.workload.rivals_come)
    }

    /// Runs the faults with rivals that come at other times than the one that has waited.
    /// `conduct` is what the client did beside that one.
    fn with_later_rivals(
        &mut self,
        placed: &Placed,
        conduct: &Conduct,
        first_rival_at: Duration,
    ) -> Option<()> {
        let Spot { facts, base, .. } = self.spot;
        let lead = self.rival_lead();
        let is_new_arrival = |at: Duration| at.abs_diff(first_rival_at) > lead;
        // The lock is most likely free at the last moment at which a rival can do harm.
        let harm_ends_at = match &conduct.write {
            Some(write) if !facts.is_role => Some(write.arrived),
            _ => conduct.left_at,
        };
        let last_rival_at = harm_ends_at.map(|at| at.saturating_sub(lead));
        // A rival with short work can miss the client's hold. `with_last_rival` corrects that.
        let is_work_short = base.workload().work < lead;
        if let Some(at) = last_rival_at
            && (is_new_arrival(at) || is_work_short)
        {
            self.with_last_rival(placed, at)?;
        }
        if let Some(back) = placed.back {
            return self.with_rival_after_outage(placed, back);
        }

        // The runs below need a fault that uses up much of the lease.
        // An eighth is a cautious bound.
        let is_long = placed.over - placed.begins > facts.usual_lease() / 8;
        if !is_long {
            return Some(());
        }
        // A holder may take a lost lock again as soon as the fault is over.
        let at = placed.over.saturating_sub(lead);
        let is_before_last_rival = || last_rival_at.is_none_or(|last_at| at + lead < last_at);
        if is_new_arrival(at) && is_before_last_rival() {
            self.run(&arriving(placed, at))?;
        }
        self.with_rival_after_late_grant(placed)
    }

    /// Returns the time that a rival needs to take a free lock and read the stock, with some room.
    fn rival_lead(&self) -> Duration {
        let lead = self.spot.base.lead;
        // The eighth is a safety margin.
        lead + lead / 8 + JUST_BEFORE
    }

    /// A late release can free the client's next grant. So the client comes back just before it,
    /// and a rival just after.
    fn around_late_release(&mut self, placed: &Placed, straggler: Straggler) -> Option<()> {
        let Straggler { released, arrived } = straggler;
        // The client needs one lead to hold the lock again. The other two are a safety margin.
        if let Some(idle) = arrived.checked_sub(released + 3 * self.rival_lead()) {
            let mut again = arriving(placed, arrived + JUST_BEFORE);
            again.experiment.workload.idle = Some(Idle::exactly(idle));
            self.run(&again)?;
        }
        Some(())
    }

    /// Lets a rival come at this time. A rival with short work can be done before the client has
    /// read the stock. It then comes that much later.
    fn with_last_rival(&mut self, placed: &Placed, mut at: Duration) -> Option<()> {
        for _ in 0..AIMS {
            match self.run(&arriving(placed, at))?.rival_is_early_by {
                // Only a narrow miss is corrected. Two leads are a rough bound for that.
                Some(early) if early < 2 * self.rival_lead() => at += early,
                _ => break,
            }
        }
        Some(())
    }

    /// Lets a rival come when a server is `back`. A new client finds another server than the one
    /// that the first client has come back to.
    ///
    /// It also chooses for how long the clients are idle between orders, and runs each choice.
    fn with_rival_after_outage(&mut self, placed: &Placed, back: Duration) -> Option<()> {
        let Spot { facts, base, moment, number } = self.spot;
        // The spots take these times in turns. The last one needs a failover.
        let idles =
            [AT_ONCE.most, Duration::from_secs(1), base.workload().work / 4, facts.failover_time()];
        let is_replaced = back < placed.over;
        let choices = if is_replaced { idles.len() } else { idles.len() - 1 };
        let idle_of_spot = idles[number as usize % choices].max(AT_ONCE.most);
        // Spots in a row share one arrival, so that it meets each of the three or four choices.
        let arrival_number = number / idles.len() as u64;
        // The rival comes in the first half of the time that is left.
        let after = part(placed.over.saturating_sub(back) / 2, arrival_number);
        let mut later = arriving(placed, back + JUST_BEFORE + after);
        // A client that is done asks again at some step of the failover. These times double, to
        // meet each step.
        let is_done = moment.kind.phase == Phase::Done && !facts.is_role;
        let doubling_idles = std::iter::successors(Some(2 * AT_ONCE.most), |idle| Some(2 * *idle))
            .take_while(|idle| is_done && is_replaced && placed.begins + *idle < back);
        for idle in doubling_idles.chain([idle_of_spot]) {
            // Each range begins where the last one has ended.
            let range = Idle { least: idle / 2, most: idle };
            later.experiment.workload.idle = Some(if facts.is_role { AT_ONCE } else { range });
            self.run(&later)?;
        }
        Some(())
    }

    /// A client that is cut off while it waits can get a grant with little of its lease left. A
    /// rival can keep it from that grant. So the rival stays away until the client is about to
    /// write.
    fn with_rival_after_late_grant(&mut self, placed: &Placed) -> Option<()> {
        let Spot { facts, base, moment, .. } = self.spot;
        let is_cut =
            placed.experiment.faults.iter().any(|it| matches!(it.action, Action::Partition(_)));
        let is_cut_while_waiting = is_cut && moment.kind.state == State::Waiting;
        if is_cut_while_waiting && !facts.has_sessions {
            // TCP can delay the grant for as long again as the cut has lasted.
            let away = 2 * placed.over - placed.begins + base.workload().work;
            if let Some(write) = self.run(&arriving(placed, away))?.write {
                self.run(&arriving(placed, write.arrived.saturating_sub(self.rival_lead())))?;
            }
        }
        Some(())
    }

    /// Delays the store's answer in the place of a write, so that the client sends the write again.
    /// The rivals stay away, since their tokens would make the store refuse the second copy.
    fn with_late_answer(&mut self, placed: &Placed) -> Option<()> {
        let mut alone = arriving(placed, placed.over + self.spot.base.lead);
        for fault in &mut alone.experiment.faults {
            if let Action::HoldMessage { from, to, message } = &mut fault.action
                && *from == self.spot.base.client
                && fault.length >= Some(self.spot.facts.store_timeout)
            {
                std::mem::swap(from, to);
                *message = None;
            }
        }
        if alone.experiment.faults != placed.experiment.faults {
            self.run(&alone)?;
        }
        Some(())
    }

    /// Runs the faults to see when the client writes, and then again with a slow write. The
    /// servers' clocks step at that write, the client pauses, and the write is late.
    pub fn with_slow_write(&mut self, placed: &Placed, slow: Sum) -> Option<()> {
        let mut placed = placed.clone();
        let mut conduct = self.run_with(&self.with_waiting_rival(&placed), Wait::Measured)?;
        if let Some(shorter) = conduct.with_shorter_work {
            placed.experiment.workload.work = shorter.workload.work;
            placed.experiment.faults = shorter.faults;
            conduct = self.run(&self.with_waiting_rival(&placed))?;
        }
        let Some(Write { sent, store, .. }) = conduct.write else { return Some(()) };
        let at = sent - INSTANT;
        let client = &self.spot.base.client;
        if !slow.clock.is_zero() {
            let row = Row { target: self.spot.facts.clock_servers(), ..SERVER_AHEAD };
            self.spot.scene().add(&mut placed, &row, at, Some(slow.clock));
        }
        let pause = fault(at, Some(slow.pause), Action::Pause { node: client.clone() });
        let late = Action::HoldMessage { from: client.clone(), to: store, message: None };
        let late = fault((at + slow.pause).saturating_sub(INSTANT), Some(slow.late), late);
        placed
            .experiment
            .faults
            .extend([pause, late].into_iter().filter(|it| it.length != Some(Duration::ZERO)));
        placed.over = placed.over.max(at + slow.pause + slow.late);
        self.with_each_rival(&placed)
    }

    /// Lets the rivals come at the moment of the fault. They skip the part of a long wait that only
    /// costs time.
    fn with_waiting_rival(&self, placed: &Placed) -> Placed {
        if !self.spot.base.is_alone() {
            return placed.clone();
        }
        let Spot { facts, base, .. } = self.spot;
        let ends_client = |fault: &Fault| {
            let is_for_good = fault.kind().restarts() && fault.length.is_none();
            is_for_good && fault.action.nodes() == [base.client.as_str()]
        };
        let is_dead = placed.experiment.faults.iter().any(ends_client);
        let lease_left = facts.lease.filter(|_| is_dead).unwrap_or_default();
        let free_at = placed.over.max(placed.begins + lease_left);
        arriving(placed, (placed.begins + INSTANT).max(free_at.saturating_sub(facts.longest_wait)))
    }

    fn run(&mut self, placed: &Placed) -> Option<Conduct> {
        self.run_with(placed, Wait::Ignored)
    }

    /// Runs the faults once, and again where a variation can turn the result into a worse one.
    /// `None` if the attempt is over.
    fn run_with(&mut self, placed: &Placed, wait: Wait) -> Option<Conduct> {
        let (mut shown, conduct) = self.once(placed)?;
        // A lag ends with the master's death at a grant. It may prevent that grant, and then never ends.
        let ending = placed.with_ending_lag().filter(|_| shown.stays_blocked && shown.awaits_event);
        if shown.stays_blocked && self.seeks_stuck() && ending.is_none() {
            shown = self.confirm_stuck(placed, shown)?;
        } else if shown.stays_blocked {
            // The run was too short to say anything about waits.
            shown.kinds.retain(|kind| Level::of([*kind]) != Level::GetsStuck);
            shown.blocked = Duration::ZERO;
            shown.stays_blocked = false;
        }
        // Only the run of `with_waiting_rival` has a rival that is placed to wait out the fault.
        // Busy clients keep their own times.
        if wait == Wait::Ignored || !self.spot.base.is_alone() {
            shown.blocked = Duration::ZERO;
        }
        let is_overlap = shown.shows(Goal::TwoHolders) && !shown.shows(Goal::LostData);
        self.runs.push(shown);
        if let Some(ending) = ending {
            self.run(&ending)?;
        }
        if is_overlap
            && self.wanted.lost_data
            && let Some(shorter) = &conduct.with_shorter_work
        {
            self.run_shorter_work(placed, shorter.clone())?;
        }
        if let Some(slower) = &conduct.with_slowest_write {
            self.run_slowest_write(placed, slower.clone())?;
        }
        self.goes_on().then_some(conduct)
    }

    /// Keeps this variation only if it loses data. The run before it has shown the overlap already.
    fn run_shorter_work(&mut self, placed: &Placed, experiment: Experiment) -> Option<()> {
        let (shown, _) = self.once(&Placed { experiment, ..placed.clone() })?;
        if shown.shows(Goal::LostData) {
            self.runs.push(shown);
        }
        Some(())
    }

    /// Keeps this variation if it has any violation, since the run before it may have none. A run
    /// that stays blocked is left out: `confirm_stuck` has not checked it.
    fn run_slowest_write(&mut self, placed: &Placed, experiment: Experiment) -> Option<()> {
        let (shown, _) = self.once(&Placed { experiment, ..placed.clone() })?;
        if shown.has_violation() && !shown.stays_blocked {
            self.runs.push(shown);
        }
        Some(())
    }

    /// Whether a wanted goal is still open. An attempt without such goals makes all its runs.
    fn goes_on(&self) -> bool {
        let Wanted { lost_data, two_holders, .. } = self.wanted;
        let is_open = |goal| !self.runs.iter().any(|it| it.shows(goal));
        let has_goal = lost_data || two_holders;
        let has_open_goal =
            lost_data && is_open(Goal::LostData) || two_holders && is_open(Goal::TwoHolders);
        !has_goal || has_open_goal
    }

    /// Whether a run waits until the judge can call the lock stuck. Busy clients do not wait for
    /// hours.
    fn seeks_stuck(&self) -> bool {
        let is_known = self.runs.iter().any(|it| it.level() >= Level::GetsStuck);
        let facts = self.spot.facts;
        let can_wait =
            self.spot.base.is_alone() || facts.usual_lease() <= facts.longest_busy_fault();
        self.wanted.above < Level::GetsStuck && !is_known && can_wait
    }

    /// Repeats a run that stays blocked, to see whether the lock is stuck. Returns the last run.
    fn confirm_stuck(&mut self, placed: &Placed, mut shown: Shown) -> Option<Shown> {
        let mut again = placed.clone();
        let orders_once = again.experiment.workload.idle.is_none();
        // A client with a session may free the lock at its next order.
        if orders_once && self.spot.facts.has_sessions {
            again.experiment.workload.idle = Some(Idle::exactly(COMES_BACK));
            (shown, _) = self.once(&again)?;
        }
        // The judge calls no lock stuck while a server stays dead. With `bounds_waits`, it counts
        // the long wait of a client all the same.
        let is_blocked_but_not_stuck = shown.stays_blocked && shown.level() < Level::GetsStuck;
        if is_blocked_but_not_stuck {
            again.experiment.bounds_waits = true;
            (shown, _) = self.once(&again)?;
        }
        Some(shown)
    }

    /// Returns for how long a run goes on while no client gets the lock.
    fn patience(&self) -> Duration {
        let facts = self.spot.facts;
        let usual = ending::usual_patience(facts);
        if self.seeks_stuck() { usual.max(2 * facts.every + facts.stuck_after) } else { usual }
    }

    /// Makes one run, or takes it from the memory. A replay confirms a wanted result of a run that
    /// is not exact. `None` if a run has no verdict.
    fn once(&mut self, placed: &Placed) -> Option<(Shown, Conduct)> {
        let Self { subject, spot, .. } = *self;
        let base = spot.base;
        let patience = self.patience();
        let key = AttemptKey::new(placed, base, patience);
        let run = || observe(subject, &spot, placed, patience);
        let attempts = &subject.memory().attempts;
        let Observed { duration, kinds, is_exact, blocked, stays_blocked, awaits_event, conduct } =
            attempts.recall(subject, &placed.experiment, key, &mut self.tally, run)?;
        // A rival that came late and got the lock at once says nothing about the time before.
        let comes = placed.experiment.workload.rivals_come;
        let has_waited = |at: Duration| {
            // A free lock takes one lead. The other lead and the 1 s are a safety margin.
            comes <= placed.begins + INSTANT || at > comes + 2 * base.lead + Duration::from_secs(1)
        };
        let mut shown = Shown {
            has_race: conduct.with_slowest_write.is_some() || conduct.races_session,
            targets: placed.targets,
            blocked: blocked.filter(|it| has_waited(it.until)).unwrap_or_default().length,
            stays_blocked,
            awaits_event,
            ..Shown::of(placed.experiment.clone(), duration, kinds)
        };
        if !is_exact && self.wanted.is_met_by(&shown) {
            let replays = &subject.memory().replays;
            let experiment = &shown.experiment;
            let replay = || subject.replay(experiment).map(|ran| (ran.kinds.clone(), ran));
            shown.kinds = replays.recall(subject, experiment, (), &mut self.tally, replay)?;
        }
        Some((shown, conduct))
    }
}

fn observe(
    subject: &dyn Subject,
    spot: &Spot<'_>,
    placed: &Placed,
    patience: Duration,
) -> Result<(Observed, Ran), String> {
    let mut ending = Ending::new(spot.facts, spot.base, placed, patience);
    let mut next = |history: &History, now| ending.next(history, now);
    let ran = subject.run(&placed.experiment, Skips::TicksAndPolls, &mut next)?;
    let duration = time(ran.history.end());
    let before_faults = || {
        let mut next = |_: &History, now| (now < placed.begins).then_some(placed.begins);
        Some(subject.run(&placed.experiment, Skips::Nothing, &mut next).ok()?.history)
    };
    let observed = Observed {
        duration,
        kinds: ran.kinds.clone(),
        is_exact: ran.is_exact,
        blocked: ending.blocked,
        stays_blocked: ending.stays_blocked,
        awaits_event: ending.awaits_event,
        conduct: spot.conduct(placed, &ran.history, &before_faults),
    };
    Ok((observed, ran))
}

/// Returns the same run with rivals that come at this time, but not before the first client.
fn arriving(placed: &Placed, at: Duration) -> Placed {
    let mut placed = placed.clone();
    placed.experiment.workload.rivals_come = at.max(placed.experiment.workload.opens);
    placed
}
