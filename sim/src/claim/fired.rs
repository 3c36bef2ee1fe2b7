//! Counts how often each fault took effect. A claim that a violation never happens proves nothing
//! if the faults never happened either.

use std::fmt;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicU64, Ordering};

use fencepost_faults::FaultKind;

use crate::judge::{Verdict, ViolationKind};
use crate::scenario::{Outcome, Scenario};

/// The number of runs in which each declared fault and each kind of random fault took effect.
pub struct Fired {
    declared: Vec<(String, AtomicU64)>,
    drawn: Vec<(FaultKind, AtomicU64)>,
    runs: AtomicU64,
    has_lock: bool,
    /// The number of runs with a grant.
    granted: AtomicU64,
    /// The pieces sold in all runs.
    sold: AtomicU64,
    fenced_off: AtomicU64,
    /// For each kind of violation: the number of runs that could not show it, and the reason of
    /// one.
    unjudged: Vec<(ViolationKind, AtomicU64, OnceLock<String>)>,
}

impl Fired {
    pub fn of(scenario: &Scenario) -> Self {
        let declared = scenario
            .faults
            .iter()
            .map(|fault| (fencepost_faults::in_words(fault), AtomicU64::new(0)));
        let kinds = scenario.random_faults.iter().filter(|random| random.max > 0);
        let kinds = kinds.flat_map(|random| &random.kinds);
        Self {
            declared: declared.collect(),
            drawn: kinds.map(|kind| (*kind, AtomicU64::new(0))).collect(),
            runs: AtomicU64::new(0),
            has_lock: scenario.lock.is_lock(),
            granted: AtomicU64::new(0),
            sold: AtomicU64::new(0),
            fenced_off: AtomicU64::new(0),
            unjudged: ViolationKind::BUILT_IN
                .iter()
                .map(|kind| (*kind, AtomicU64::new(0), OnceLock::new()))
                .collect(),
        }
    }

    pub fn runs(&self) -> u64 {
        self.runs.load(Ordering::Relaxed)
    }

    pub fn note(&self, outcome: &Outcome) {
        self.runs.fetch_add(1, Ordering::Relaxed);
        let Verdict { books, max_holders, .. } = &outcome.verdict;
        self.granted.fetch_add(u64::from(*max_holders > 0), Ordering::Relaxed);
        self.sold.fetch_add(books.sold, Ordering::Relaxed);
        self.fenced_off.fetch_add(books.fenced_off, Ordering::Relaxed);
        for (kind, runs, why) in &self.unjudged {
            if let Some(reason) = outcome.verdict.why_unjudged(*kind) {
                runs.fetch_add(1, Ordering::Relaxed);
                why.get_or_init(|| reason.to_owned());
            }
        }
        let (declared, drawn) = outcome.run.faults.split_at(self.declared.len());
        for (fault, (_, runs)) in declared.iter().zip(&self.declared) {
            runs.fetch_add(u64::from(fault.fired), Ordering::Relaxed);
        }
        for (kind, runs) in &self.drawn {
            let fired = drawn.iter().any(|one| one.fired && one.fault.kind() == *kind);
            runs.fetch_add(u64::from(fired), Ordering::Relaxed);
        }
    }

    /// Returns the reason why a claim proves nothing, if there is one. `about` is the kind of
    /// violation that the claim is about, if any. With `is_replay`, the single run may lack faults
    /// and grants.
    pub fn says_nothing(&self, about: Option<ViolationKind>, is_replay: bool) -> Option<String> {
        let never_fired = || format!("at least one fault never fired\n{self}");
        let of_range = || {
            let unfired = self.has_unfired().then(never_fired);
            unfired.or_else(|| self.never_used(about?))
        };
        let of_range = if is_replay { None } else { of_range() };
        of_range.or_else(|| self.never_judged(about?))
    }

    /// Returns why the runs never used the lock or the store, if that is so. An unused lock never
    /// fails.
    fn never_used(&self, kind: ViolationKind) -> Option<String> {
        // A user's invariant may be about anything.
        if matches!(kind, ViolationKind::Own(_)) || !self.has_lock {
            return None;
        }
        let all = |count: &AtomicU64| count.load(Ordering::Relaxed);
        let refused = all(&self.fenced_off);
        if all(&self.granted) == 0 {
            return Some("no client got the lock in any run".to_owned());
        }
        (all(&self.sold) == 0 && refused > 0).then(|| {
            format!(
                "no run sold anything, because the store refused all {refused} requests. The store checks tokens, so \
                 the lock must return one with each grant (`OwnLock::token`)"
            )
        })
    }

    /// Returns the reason why no run could have shown this kind of violation, taken from one of the
    /// runs.
    pub fn never_judged(&self, kind: ViolationKind) -> Option<String> {
        let all = self.runs();
        let (_, runs, why) = self.unjudged.iter().find(|(one, ..)| *one == kind)?;
        let reason = (runs.load(Ordering::Relaxed) == all).then(|| why.get()).flatten()?;
        Some(format!("no run could have shown it: {reason}"))
    }

    /// Whether a declared fault, or a kind that may be drawn, has fired in no run.
    fn has_unfired(&self) -> bool {
        let declared = self.declared.iter().map(|(_, runs)| runs);
        let drawn = self.drawn.iter().map(|(_, runs)| runs);
        declared.chain(drawn).any(|runs| runs.load(Ordering::Relaxed) == 0)
    }
}

impl fmt::Display for Fired {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let of = self.runs();
        for (fault, runs) in &self.declared {
            writeln!(f, "  fired in {} of {of} runs: {fault}", runs.load(Ordering::Relaxed))?;
        }
        for (kind, runs) in &self.drawn {
            let kind = fencepost_faults::in_words(kind);
            writeln!(f, "  fired in {} of {of} runs: random {kind}", runs.load(Ordering::Relaxed))?;
        }
        Ok(())
    }
}
