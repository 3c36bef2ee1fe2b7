//! What a test can ask about one run.

use std::fmt;
use std::num::NonZeroU64;
use std::ops::Range;
use std::panic::AssertUnwindSafe;
use std::sync::Arc;
use std::time::Duration;

use fencepost_faults::{Plan, show};

use super::Scenario;
use crate::evidence::{Evidence, Question, Untested};
use crate::judge::{Verdict, ViolationKind, holds};
use crate::own::sale::requests;
use crate::quiet::is_in_claim;
use crate::world::history::RecordId;
use crate::world::{Run, logging};

/// A run and the judge's verdict on it.
///
/// ```
/// # use fencepost_scenario as fencepost;
/// use fencepost::judge::ViolationKind::Oversell;
/// use fencepost::scenario::{Recipe, Scenario};
///
/// let race = Scenario::default().but(|s| (s.lock, s.backend) = (Recipe::None, None));
/// let outcome = race.run(3)?;
/// let first = outcome.verdict.first(Oversell).expect("two read that one is left");
/// println!("{}, at {}: {}", first.kind, first.at, first.detail);
/// assert!(outcome.run.history.record(first.record).is_some_and(|record| record.at == first.at));
/// # Ok::<(), fencepost::scenario::Failure>(())
/// ```
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Outcome {
    /// The faults of the run: first the scenario's own, then those drawn at random.
    pub plan: Plan,
    pub run: Run,
    pub verdict: Verdict,
    /// The number of the scenario's own faults.
    pub(super) declared: usize,
    /// Where a continuation leaves the run of its seed, and its number.
    pub(super) fork: Option<(RecordId, NonZeroU64)>,
    /// The scenario, for [`Outcome::oversold`]. Nothing changes it, so a panic cannot leave it broken.
    pub(super) scenario: Option<Arc<AssertUnwindSafe<Scenario>>>,
    /// The scenario, if it is a user's own sale. Its story needs a replay.
    pub(super) sale: Option<Arc<AssertUnwindSafe<Scenario>>>,
}

impl Outcome {
    /// Joins a run and its verdict. The plan has the faults that the run lists.
    #[doc(hidden)]
    pub fn of(run: Run, verdict: Verdict) -> Self {
        let plan = run.faults.iter().map(|outcome| outcome.fault.clone()).collect();
        Self { plan, run, verdict, declared: 0, fork: None, scenario: None, sale: None }
    }

    /// Returns this run as the longer form of another one, whose random faults it has as its own.
    pub(super) fn continuing(self, short: &Self) -> Self {
        Self { declared: short.declared, scenario: short.scenario.clone(), ..self }
    }

    /// Whether the run comes from [`Scenario::run_otherwise`](super::Scenario::run_otherwise).
    #[doc(hidden)]
    pub const fn is_continuation(&self) -> bool {
        self.fork.is_some()
    }

    pub(super) fn with_scenario(self, scenario: &Scenario) -> Self {
        Self { scenario: Some(Arc::new(AssertUnwindSafe(scenario.clone()))), ..self }
    }

    /// Returns the number of items that the shop has sold more than once.
    ///
    /// # Panics
    ///
    /// The number is 0, and the run could not have shown an oversale, for example because one of the scenario's own
    /// faults never began. It also panics if the run was lucky: it would oversell with a pause later in the work, with
    /// a longer duration, or with longer work than that of a built-in system.
    ///
    /// It never panics in the check of `must_hold`, because that assertion judges all its runs together.
    /// `verdict.books.oversold()` has the number without a check.
    #[must_use]
    #[track_caller]
    pub fn oversold(&self) -> u64 {
        assert!(self.sale.is_none(), "only your checks know the books of your own sale");
        let oversold = self.verdict.books.oversold();
        if oversold == 0
            && !is_in_claim()
            && let Some(scenario) = &self.scenario
            && let Some(reason) = self.why_zero_says_nothing(scenario)
        {
            panic!("the oversale of seed {} is not judged: {reason}", self.run.seed);
        }
        oversold
    }

    fn why_zero_says_nothing(&self, scenario: &Scenario) -> Option<String> {
        let question = Question::About(ViolationKind::Oversell);
        let mut gap = scenario.gap(self, question);
        // A pause has no effect while its buyer's work is a sleep. It has one at the end of that work.
        if gap.as_ref().is_some_and(|it| it.reason <= Untested::FaultNeverFired)
            && let Some(later) = scenario.with_later_pauses(self)
            && let Ok(run) = logging::muted(true, || later.run(self.run.seed))
        {
            gap.take_if(|_| {
                later.gap(&run, question).is_none_or(|it| it.reason > Untested::FaultNeverFired)
            });
        }
        if self.declared == 0 {
            // One seed of many may draw harmless faults. It still has to sell, and to await a stale write.
            gap.take_if(|it| it.reason != Untested::NothingSold && it.reason < Untested::TooShort);
        }
        let judgement = Evidence::of(&self.verdict.books, gap.as_ref()).judge(false);
        let of_gap = judgement.untested().and(gap).map(|it| match it.reason {
            Untested::CannotShow if !it.hides_failure => {
                format!("{}. A `sweep` waits for that write, if each fault has an end", it.detail)
            }
            _ => it.detail,
        });
        of_gap.or_else(|| self.why_lucky(scenario))
    }

    /// Returns how a similar run contradicts a 0.
    fn why_lucky(&self, scenario: &Scenario) -> Option<String> {
        let (seed, kind) = (self.run.seed, ViolationKind::Oversell);
        if self.declared == 0 {
            return None;
        }
        if let Some(duration) = scenario.duration_that_shows(self, kind) {
            return Some(format!(
                "the run ends too soon. With a `duration` of {}, it oversells",
                show(duration)
            ));
        }
        if let Some(later) = scenario.oversells_later(self) {
            return Some(format!(
                "{}, it oversells. A `sweep` tries these moments",
                later.moved_since(scenario)
            ));
        }
        if scenario.sets_own_clock(&self.run.faults)
            && let Some(reason) = scenario.why_clocks_are_untested(seed)
        {
            return Some(reason);
        }
        let escape = scenario.escape(&self.run.history, kind)?;
        let needs_faults = |it: &Scenario| !it.clone().with_faults([]).shows(seed, kind);
        let mut longer = scenario.with_longer_work(seed, &escape).into_iter();
        longer.find(|it| it.shows(seed, kind) && needs_faults(it)).map(|it| escape.explain(&it))
    }

    /// Returns who believed that it held the lock, and from when to when, in the order of the grants.
    #[must_use]
    pub fn holders(&self) -> Vec<(String, Range<Duration>)> {
        let history = &self.run.history;
        let grants = holds(history).into_iter().filter(|it| !it.reentered);
        grants.map(|it| (it.holder_name(history), it.from.elapsed()..it.until.elapsed())).collect()
    }
}

/// A few lines for the message of an assertion: the seed, the books, the faults, and the first violation of each kind.
impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Verdict { books, max_holders, unjudged, .. } = &self.verdict;
        write!(f, "seed {}: ", self.run.seed)?;
        if self.sale.is_some() {
            let all = requests::all(&self.run.history);
            let successes = all.iter().filter(|it| it.has_succeeded()).count();
            write!(f, "{successes} of {} requests succeeded", all.len())?;
        } else {
            write!(
                f,
                "{} sold, {} left, {} oversold; the most holders at once: {max_holders}",
                books.sold,
                books.remaining,
                books.oversold()
            )?;
        }
        for (fault, ran) in self.plan.iter().zip(&self.run.faults) {
            match ran.began_at {
                Some(at) => write!(f, "\nfault at {at}: {}", ran.fault)?,
                None => write!(f, "\nfault that never began: {fault}")?,
            }
        }
        for it in self.verdict.kinds().into_iter().filter_map(|kind| self.verdict.first(kind)) {
            write!(f, "\n{} at {}: {}", it.kind, it.at, it.detail)?;
        }
        unjudged.iter().try_for_each(|it| write!(f, "\n{} is not judged: {}", it.kind, it.reason))
    }
}
