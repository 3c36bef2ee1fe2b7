//! Whether a run is as its scenario expects.
//!
//! `expect.violations` tells of a known failure, and names all that the run shows. `expect.never` is a regression test:
//! it fails until the failure is fixed.

use std::collections::BTreeSet;

use super::Scenario;
use crate::judge::{Verdict, ViolationKind};

impl Scenario {
    /// Whether a run shows exactly the violations that the scenario expects. A scenario without an
    /// expectation expects none. An expectation may leave out [`NoProgress`](ViolationKind::NoProgress).
    ///
    /// Under `expect.never` of a file, a run may show overlaps of other kinds, and has to last until these could show.
    pub fn is_met_by(&self, verdict: &Verdict) -> bool {
        match self.never().next() {
            None => ViolationKind::are_expected(verdict.kinds(), self.expect.as_ref()),
            Some(_) => !self.shows_forbidden(verdict) && self.cannot_show(verdict).is_none(),
        }
    }

    /// Returns a kind of `expect.never` about which a run says nothing, unless the run fails anyway.
    #[doc(hidden)]
    pub fn cannot_show(&self, verdict: &Verdict) -> Option<ViolationKind> {
        let untested = self.never().find(|it| verdict.why_untested(*it).is_some());
        untested.filter(|_| !self.shows_forbidden(verdict))
    }

    /// Returns the kinds of `expect.never`. Code that changes [`Scenario::expect`] replaces them.
    #[doc(hidden)]
    pub fn never(&self) -> impl Iterator<Item = ViolationKind> {
        let is_in_force = self.expect.as_ref().is_some_and(BTreeSet::is_empty);
        self.never.iter().copied().filter(move |_| is_in_force)
    }

    /// Returns the scenario that must never show these kinds.
    pub(crate) fn with_never(mut self, kinds: BTreeSet<ViolationKind>) -> Self {
        (self.expect, self.never) = (Some(BTreeSet::new()), kinds);
        self
    }

    /// Whether the expectation is about this kind, so that the judge has to look for it.
    pub(super) fn expectation_names(&self, kind: ViolationKind) -> bool {
        self.expect.iter().flatten().copied().chain(self.never()).any(|it| it == kind)
    }

    fn shows_forbidden(&self, verdict: &Verdict) -> bool {
        verdict.violations.iter().any(|it| it.kind.is_forbidden_by(&self.never))
    }
}
