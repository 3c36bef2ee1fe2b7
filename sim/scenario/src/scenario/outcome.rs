//! What a test can ask about one run.

use std::cell::RefCell;
use std::fmt;
use std::num::NonZeroU64;
use std::ops::Range;
use std::panic::AssertUnwindSafe;
use std::sync::Arc;
use std::time::Duration;

use fencepost_core::note::Note;
use fencepost_faults::{Action, Plan, Timing, show};

use super::Scenario;
use crate::judge::{Verdict, ViolationKind, holds};
use crate::quiet::{is_in_claim, say_for};
use crate::world::history::RecordId;
use crate::world::{FaultOutcome, Run};

thread_local! {
    /// The scenario of the last warning. A loop over seeds needs only one.
    static WARNED: RefCell<Option<Scenario>> = const { RefCell::new(None) };
}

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
    /// The scenario, if it has faults of its own. Nothing changes it, so a panic cannot leave it broken.
    pub(super) scenario: Option<Arc<AssertUnwindSafe<Scenario>>>,
    /// The scenario, if it is a user's own sale. Its story needs a replay.
    pub(super) sale: Option<Arc<AssertUnwindSafe<Scenario>>>,
    /// Whether a sweep has chosen the moment of a fault. Some moments are harmless, and that is no mistake of the test.
    pub(super) is_moved: bool,
}

impl Outcome {
    /// Joins a run and its verdict. The plan has the faults that the run lists.
    #[doc(hidden)]
    pub fn of(run: Run, verdict: Verdict) -> Self {
        let plan = run.faults.iter().map(|outcome| outcome.fault.clone()).collect();
        Self {
            plan,
            run,
            verdict,
            declared: 0,
            fork: None,
            scenario: None,
            sale: None,
            is_moved: false,
        }
    }

    /// Marks a run in which a sweep has chosen the moment of a fault.
    #[doc(hidden)]
    #[must_use]
    pub fn moved(self) -> Self {
        Self { is_moved: true, ..self }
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
        Self {
            scenario: (self.declared > 0).then(|| Arc::new(AssertUnwindSafe(scenario.clone()))),
            ..self
        }
    }

    /// Returns the number of items that the shop has sold more than once. A 0 comes with a warning on standard
    /// error if only the short work saved the lock from the scenario's own faults.
    ///
    /// # Panics
    ///
    /// The number is 0, and the run could not have shown an oversale: it has ended
    /// before the first stale write, it has sold nothing, or one of the scenario's own faults could do nothing.
    /// It also panics if one of its own pauses would oversell later in the work, or if a longer run would.
    /// `verdict.books.oversold()` has the number without this check.
    #[must_use]
    #[track_caller]
    pub fn oversold(&self) -> u64 {
        let books = &self.verdict.books;
        if books.oversold() == 0
            && !self.is_moved
            && let Some(reason) = self.why_zero_says_nothing().or_else(|| self.try_variations())
        {
            panic!("the oversale of seed {} is not judged: {reason}", self.run.seed);
        }
        books.oversold()
    }

    /// Returns why similar runs contradict a 0, and prints the lesser doubts.
    fn try_variations(&self) -> Option<String> {
        // A claim tries these runs itself.
        let scenario = &self.scenario.as_ref().filter(|_| !is_in_claim())?.0;
        let (seed, kind) = (self.run.seed, ViolationKind::Oversell);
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
        let of_clock =
            scenario.sets_own_clock(&self.run.faults).then(|| scenario.std_clock_warning(seed));
        if let Some(Err(reason)) = of_clock {
            return Some(reason);
        }
        if WARNED.with_borrow(|it| it.as_ref() != Some(scenario)) {
            let escape = scenario.escape(&self.run.history, kind);
            let of_work = escape.and_then(|it| scenario.short_work_warning(seed, &it, kind));
            let of_moment = scenario.faults.iter().find(|it| it.timing == Timing::Anytime).map(|it| {
                format!("warning: `run` has `{it}` only at this moment. `.anytime()` needs a `sweep`.")
            });
            for warning in of_clock.into_iter().flatten().chain(of_work).chain(of_moment) {
                say_for(&std::thread::current(), &warning);
                WARNED.set(Some(scenario.clone()));
            }
        }
        None
    }

    fn why_zero_says_nothing(&self) -> Option<String> {
        let books = &self.verdict.books;
        if books.sold == 0 && books.fenced_off > 0 {
            let why = crate::story::why_tokens_were_refused(&self.run.history)
                .unwrap_or("A lock without a token needs `TokenFrom::Store`");
            return Some(format!("the store refused every order. {why}"));
        }
        let mut declared = self.run.faults.iter().take(self.declared);
        let in_vain =
            declared.find_map(|it| Some(format!("`{}` {}", it.fault, self.why_in_vain(it)?)));
        let unsold = || (books.sold == 0).then(|| "no client bought anything".to_owned());
        in_vain.or_else(unsold).or_else(|| {
            let reason = self.verdict.why_untested(ViolationKind::Oversell)?;
            Some(format!("{reason}. A `sweep` waits for that write, if each fault has an end"))
        })
    }

    fn why_in_vain(&self, fault: &FaultOutcome) -> Option<&'static str> {
        let Some(began) = fault.began_at else {
            return Some("never began. Its event did not come, or no node had that role then");
        };
        if self.is_failed_failover(fault) {
            return Some("promoted no replica");
        }
        let mut later = self.run.history.notes().filter(|it| it.1.at >= began);
        let sells_later =
            later.any(|it| matches!(it.2, Note::WriteTaken { .. } | Note::StockWritten { .. }));
        (self.verdict.books.remaining == 0 && !sells_later)
            .then_some("began after the shop had sold out")
    }

    /// Whether a Sentinel got the command for a failover in vain, for example because it knew no replica.
    #[doc(hidden)]
    pub fn is_failed_failover(&self, fault: &FaultOutcome) -> bool {
        let mut later = self.run.history.notes().filter(|it| Some(it.1.at) >= fault.began_at);
        matches!(&fault.fault.action, Action::Failover { node } if node.starts_with("sentinel-"))
            && later.all(|it| *it.2 != Note::Promoted)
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
        write!(
            f,
            "seed {}: {} sold, {} left, {} oversold; the most holders at once: {max_holders}",
            self.run.seed,
            books.sold,
            books.remaining,
            books.oversold()
        )?;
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
