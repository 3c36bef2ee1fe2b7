//! Explains a run on one screen: the steps of its story with the real requests and replies, and then the cause.
//!
//! ```text
//! exchanges    pairs requests and replies       facts    the ends of grants, and the reports of nodes
//! calls        words an exchange                stall    what a stuck lock adds and leaves out
//! rule         chooses the calls                outage   the time in which a passing run gives no grant
//! rows         folds them between the steps     why      the cause in a few sentences
//! names        short names for random values    chain    from a violation back to its faults
//! earlier      holders from before the story    lease    the part of that chain behind a lost grant
//! redis_stock  what Redis does to a stock       blame    the faults that have held a client up
//! page         writes it all                    reruns   the same seed with fewer faults
//! told         the steps for a diagram          advice   a sound fix, and the same seed with it
//! violations   a ✖ for each reported kind       replicas why WAIT and the replicas did not save a write
//! others       the faults behind the other ✖    failover the promotions between two masters
//! needs        faults that no chain reaches     ensemble a lost connection, and a stale read
//! sale/        all of this for a user's own sale
//! ```

mod advice;
mod blame;
mod calls;
mod chain;
mod earlier;
mod ensemble;
mod exchanges;
mod facts;
mod failover;
mod lease;
mod names;
mod needs;
mod others;
mod outage;
mod page;
mod redis_stock;
mod replicas;
mod reruns;
mod rows;
mod rule;
pub(crate) mod sale;
mod stall;
mod told;
mod violations;
mod why;

use std::collections::BTreeSet;
use std::time::Duration;

use fencepost_core::lean::Order as _;
use fencepost_core::machine::NodeId;
use fencepost_scenario::fix::Syntax;

pub use self::advice::Advice;
use self::chain::Chain;
use self::exchanges::Exchanges;
pub use self::exchanges::logged;
use self::facts::Facts;
pub use self::page::{explain, write};
use self::reruns::{MOST_EVENTS, Reruns};
use self::rows::Row;
use self::stall::{Stall, is_stall};
pub use self::told::{Command, Told};
use crate::describe::LATE;
use crate::judge::{Hold, Level, Violation, ViolationKind, holds};
use crate::roles::Roles;
use crate::scenario::{Backend, Fencing, Outcome, Scenario};
use crate::story::Story;
use crate::story::focus::{Focus, Turn};
use crate::story::machines::Machines;
use crate::story::steps::{Need, Step, Tone};
use crate::words::spaced;
use crate::world::history::{FaultId, History, Record, RecordId};
use crate::world::replay::Replay;
use crate::world::{FaultOutcome, SimTime};

const UNUSED_TOKENS: &str =
    "The shop uses no fencing token: these are the ones that the lock would give it.";

pub struct Explanation {
    rows: Vec<Row>,
    told: Vec<Told>,
    /// How the lock was lost, why it is stuck, or how it has survived.
    cause: Option<String>,
    effect: Option<String>,
    /// The paragraphs about further runs, each with its label.
    further: Vec<(&'static str, String)>,
    advice: Option<Result<Advice, String>>,
    syntax: Syntax,
    level: Level,
    /// The faults that `why` names, and those that only shift the timing.
    named: Vec<FaultId>,
    timing: Vec<FaultId>,
    needless: Vec<FaultId>,
    /// What no chain explains: the violation itself, and the faults that it needs.
    needs: Vec<String>,
}

/// All that is known of one run.
struct Run<'r> {
    scenario: &'r Scenario,
    outcome: &'r Outcome,
    history: &'r History,
    roles: &'r Roles,
    is_majority: bool,
    /// Whether the number that the model gives each grant matters in this run.
    uses_token: bool,
    focus: &'r Focus<'r>,
    /// The steps and the turns of the story that the report shows.
    steps: Vec<Step>,
    turns: Vec<Turn>,
    /// The report knows nothing that happens later.
    until: SimTime,
    holds: &'r [Hold],
    facts: &'r Facts,
    replay: &'r Replay,
    exchanges: &'r Exchanges<'r>,
    stall: Option<Stall>,
    /// The violations that have a `✖` among these steps.
    marked: Vec<&'r Violation>,
    /// The faults without which the seed fails in the same way.
    needless: Vec<FaultId>,
}

impl Explanation {
    /// Explains a run, and tries its seed with a fix and with fewer faults.
    pub fn of(scenario: &Scenario, outcome: &Outcome) -> Self {
        if outcome.run.history.is_own_sale() {
            return Self::of_sale(outcome);
        }
        let story = Story::to_next_sale(outcome, scenario.fencing())
            .to_last_fault(outcome, scenario.fencing());
        let mut reruns = Reruns { scenario, outcome, events_left: MOST_EVENTS };
        let lost_write = story.focus.lost_write.filter(|_| story.focus.violation.is_some());
        let no_token =
            lost_write.and_then(|it| redis_stock::why_no_token(&outcome.run.history, it));
        let advice = reruns.advice();
        let mut it = Self::with(Some(reruns), scenario, outcome, story);
        it.further.extend(no_token.map(|it| ("token", it)));
        Self { advice, ..it }
    }

    /// Shows the fix as the calls of a test, and not as options of the command.
    #[must_use]
    pub fn for_rust(self) -> Self {
        Self { syntax: Syntax::Rust, ..self }
    }

    /// See [`Advice::of`].
    pub const fn advice(&self) -> Option<&Result<Advice, String>> {
        self.advice.as_ref()
    }

    /// Returns each line with a request, and the record of its step or else of its arrival.
    pub fn calls(&self) -> impl Iterator<Item = (RecordId, &str)> {
        self.rows.iter().filter(|it| it.tone.is_none()).map(|it| (it.record, it.text.as_str()))
    }

    pub fn told(&self) -> &[Told] {
        &self.told
    }

    /// Returns the faults that `why` names, and those that the report calls timing.
    pub fn faults(&self) -> [&[FaultId]; 2] {
        [&self.named, &self.timing]
    }

    /// Returns the faults that the steps mark as not needed, or as timing only.
    pub fn bystanders(&self) -> Vec<FaultId> {
        [&self.needless[..], &self.timing[..]].concat()
    }

    /// Explains a story with one replay, and no other run.
    pub fn of_story(scenario: &Scenario, outcome: &Outcome, story: Story<'_>) -> Self {
        match outcome.run.history.is_own_sale() {
            true => Self::of_sale(outcome),
            false => Self::with(None, scenario, outcome, story),
        }
    }

    fn with(
        reruns: Option<Reruns<'_>>,
        scenario: &Scenario,
        outcome: &Outcome,
        story: Story<'_>,
    ) -> Self {
        let Story { focus, steps, other_faults } = story;
        let others = Vec::from_iter(other_faults.iter().filter_map(|it| it.fault));
        let mut steps = Vec::from_iter(other_faults.into_iter().chain(steps).enumerate());
        steps.order_by_key(|it| (it.1.record, it.0));
        let steps = Vec::from_iter(steps.into_iter().map(|it| it.1));
        let (history, roles) = (&outcome.run.history, &Roles::of(&outcome.run.history));
        // The later faults of a passing run have no requests.
        let end = steps.iter().rfind(|it| it.record <= focus.end).map_or(SimTime::ZERO, |it| it.at);
        // The request of the last step needs a moment for its reply.
        let until =
            if focus.violation.is_some_and(is_stall) { end } else { history.end().min(end + LATE) };
        let mut further = Vec::new();
        let replay = &replay(scenario, outcome, roles, until).unwrap_or_else(|reason| {
            further.push((
                "details",
                format!(
                    "The commands of scripts and the states of libraries are missing: {reason}."
                ),
            ));
            Replay::default()
        });
        let mut run = Run {
            scenario,
            outcome,
            history,
            roles,
            is_majority: scenario.backend.as_ref().is_some_and(Backend::is_majority),
            uses_token: !scenario.store_issues_tokens()
                && (scenario.fencing() != Fencing::Off
                    || outcome.verdict.kinds().into_iter().eq([ViolationKind::TokenRegression])
                    || focus.violation.is_some_and(|it| it.kind == ViolationKind::TokenRegression)),
            focus: &focus,
            steps,
            turns: focus.turns.clone(),
            until,
            holds: &holds(history),
            facts: &Facts::of(Machines::new(outcome, roles, scenario.fencing()), until),
            replay,
            exchanges: &Exchanges::of(history, until, &replay.details),
            stall: None,
            marked: Vec::new(),
            needless: Vec::new(),
        };
        run.find_stall();
        run.add_other_holders();
        run.name_other_holders();
        run.leave_out_other_turns();
        // The story of a refusal has two holders, but is about no violation.
        let violation =
            focus.violation.or(outcome.verdict.violations.iter().rfind(|it| it.at <= end));
        run.marked = run.marked_until(end);
        run.add_marked_grants();
        let has_struck =
            |it: &(_, &FaultOutcome)| it.1.fired && it.1.began_at.is_some_and(|it| it <= end);
        let struck = Vec::from_iter(
            (0..).map(FaultId).zip(&outcome.run.faults).filter(has_struck).map(|it| it.0),
        );
        let level = crate::evidence::level_of(scenario, outcome);
        let mut reruns = reruns.zip(violation);
        let tried = reruns
            .as_mut()
            .map(|(reruns, it)| reruns.needless(it, &run.marked, &struck, &run.argument(level).2));
        let is_tried = matches!(tried, Some(Ok(_)));
        run.needless = match tried {
            Some(Err((needless, reason))) => {
                further.push(("faults", reason));
                needless
            }
            other => other.and_then(Result::ok).unwrap_or_default(),
        };
        run.leave_out_needless(&others);

        let (cause, effect, chain) = run.argument(level);
        let unproved = violation.filter(|_| cause.is_none() && effect.is_none());
        let unproved = unproved.map(|it| run.at_its_time(it));
        let rest = struck
            .iter()
            .copied()
            .filter(|it| is_tried && !run.needless.contains(it) && !chain.names(*it));
        let (mut timing, mut unexplained): (Vec<_>, Vec<_>) =
            rest.partition(|it| run.only_shifts_timing(*it, &chain));
        if let Some((reruns, violation)) = &mut reruns {
            let needed =
                Vec::from_iter(struck.iter().copied().filter(|it| !run.needless.contains(it)));
            timing.extend(reruns.only_for_timing(
                violation.kind,
                &run.marked,
                &needed,
                &unexplained,
            ));
            timing.order();
            unexplained.retain(|it| !timing.contains(it));
        }
        let needs = run.needs(&unexplained, chain.is_whole || !chain.links.is_empty());
        let is_unused = run.uses_token && scenario.fencing() == Fencing::Off;
        let unused = is_unused.then(|| UNUSED_TOKENS.to_owned());
        let needs = Vec::from_iter(unproved.into_iter().chain(needs).chain(unused));
        let faults =
            reruns.filter(|_| is_tried).and_then(|it| it.0.faults(&struck, &run.needless, &timing));
        further.extend(faults.map(|it| ("faults", it)));
        let calls = run.calls();
        // A page has both, so an id needs the same name in them.
        let mut names = names::Names::new(&run.exchanges.all, &roles.clients);
        let (mut rows, mut told) = (run.rows(&calls, &mut names), run.told(&calls, &mut names));
        // The further runs say nothing about a kind of violation that has its `✖` after the story.
        let is_later =
            |kind| !run.marked.iter().copied().chain(violation).any(|it| it.kind == kind);
        let scope = violation.filter(|_| outcome.verdict.kinds().into_iter().any(is_later));
        let scope = scope.map(|it| format!(" for the violation at {}", it.at)).unwrap_or_default();
        for (faults, remark) in [(&run.needless, "not needed"), (&timing, "timing only")] {
            let remark = &format!(" ({remark}{scope})");
            for row in rows.iter_mut().filter(|it| it.fault.is_some_and(|it| faults.contains(&it)))
            {
                row.tone = Some(Tone::Plain);
                row.text += remark;
            }
            let steps = told.iter_mut().map(|it| &mut it.step);
            for step in steps.filter(|it| it.fault.is_some_and(|it| faults.contains(&it))) {
                step.tone = Tone::Plain;
                step.text += remark;
            }
        }
        let named = chain.links.iter().map(|it| it.fault).chain(unexplained);
        let named = Vec::from_iter(BTreeSet::from_iter(named));
        let needless = run.needless.clone();
        let mut it = Self {
            rows,
            told,
            cause,
            effect,
            further,
            advice: None,
            syntax: Syntax::default(),
            level,
            named,
            timing,
            needless,
            needs,
        };
        it.mark_violations(outcome, focus.violation, &|it| run.in_words(it));
        it
    }
}

fn replay(
    scenario: &Scenario,
    outcome: &Outcome,
    roles: &Roles,
    until: SimTime,
) -> Result<Replay, String> {
    if outcome.run.history.records().partition_point(|it| it.at <= until) as u64 > MOST_EVENTS {
        return Err(format!("their replay would have more than {MOST_EVENTS} events"));
    }
    let locks = Vec::from_iter(roles.locks.iter().map(ToString::to_string));
    scenario
        .replay(outcome, until, &locks)
        .ok_or_else(|| "the replay of this seed took another course".to_owned())
}

impl<'r> Run<'r> {
    /// Returns the sentences about the lock and about the data, with the faults that they name.
    fn argument(&self, level: Level) -> (Option<String>, Option<String>, Chain) {
        let mut chain = Chain::default();
        let mut cause = (level != Level::NotJudged).then(|| self.cause(&mut chain)).flatten();
        if cause.is_none() {
            chain = Chain::default();
            cause = self.foreign_release(&mut chain);
        }
        let effect = self.effect(cause.is_some(), &mut chain);
        let others = self.other_causes(cause.is_some(), &mut chain);
        let effect = Vec::from_iter(effect.into_iter().chain(others)).join(" ");
        (cause, Some(effect).filter(|it| !it.is_empty()), chain)
    }

    /// Removes the ends of the needless faults, and those for which the story had no room.
    fn leave_out_needless(&mut self, without_room: &[FaultId]) {
        let is_needless = |it: &Step| it.fault.is_some_and(|it| self.needless.contains(&it));
        let begins =
            Vec::from_iter(self.steps.iter().filter(|it| is_needless(it)).map(|it| it.record));
        // A promotion rests on each earlier fault among the servers, and the story can rest on that promotion.
        let causes = self.steps.iter().filter(|it| it.need <= Need::Cause);
        let bases = BTreeSet::from_iter(causes.flat_map(|it| it.rests_on.iter().copied()));
        self.steps.retain(|it| {
            let is_end = it.need > Need::Cause
                && !bases.contains(&it.record)
                && it.rests_on.iter().any(|it| begins.contains(it));
            let has_no_room = it.fault.is_some_and(|it| without_room.contains(&it));
            !(is_end || has_no_room && is_needless(it))
        });
        // What a needless fault has done at its end is no cause either.
        for place in 0..self.steps.len() {
            let behind = self.fault_behind(self.steps[place].record);
            let step = &mut self.steps[place];
            if step.tone == Tone::Fault && behind.is_some_and(|it| self.needless.contains(&it)) {
                step.tone = Tone::Plain;
            }
        }
    }

    fn name(&self, node: NodeId) -> &'r str {
        self.history.name(node)
    }

    /// Names the server that has taken a write.
    fn keeper(&self, write: RecordId) -> &'r str {
        let server = self.history.record(write).map(|it| it.node);
        let is_redis =
            |it: &NodeId| self.history.redis_stock().is_some() && self.roles.servers.contains(it);
        server.filter(is_redis).map_or("the store", |it| self.name(it))
    }

    fn at(&self, record: RecordId) -> SimTime {
        self.history.record(record).map_or(self.until, |it| it.at)
    }

    fn time_between(&self, earlier: RecordId, later: RecordId) -> String {
        spaced(rounded(self.at(later).saturating_since(self.at(earlier))))
    }
}

fn records_until(history: &History, until: SimTime) -> impl Iterator<Item = (RecordId, &Record)> {
    (0..).map(RecordId).zip(history.records()).take_while(move |it| it.1.at <= until)
}

/// Whether more than a usual latency lies between two records.
fn is_late(history: &History, earlier: RecordId, later: RecordId) -> bool {
    let both = history.record(earlier).zip(history.record(later));
    both.is_some_and(|(earlier, later)| later.at.saturating_since(earlier.at) >= LATE)
}

/// Rounds to a tenth of a second, and a shorter time to a millisecond, unless that leaves nothing.
pub(crate) fn rounded(time: Duration) -> Duration {
    let unit = match time.as_millis() {
        0 => 1,
        1..1_000 => 1_000,
        _ => 100_000,
    };
    Duration::from_micros((time.as_micros() as u64 + unit / 2) / unit * unit)
}
