//! Tries single parts of a recommendation: which one removes the cause, and whether a version can replace the token.

use fencepost_core::lean::Order as _;
use fencepost_scenario::scenario::Fencing;
use fencepost_search::table::NO_FAULT;
use fencepost_search::{Depth, Experiment, Memory};
use fencepost_world::judge::Level;

use super::Candidate;
use crate::answer::report::CheckReport;
use crate::fix::cure::{Cure, cures};
use crate::{Check, Question};
use fencepost_subject::runner::Watch;

impl Check {
    /// Returns the parts in the order of the answer: the repairs, the cure of a failure that needs no fault, the token, and the others.
    pub(super) fn cause_first(
        &self,
        best: &Candidate,
        report: &CheckReport,
        watch: &Watch,
    ) -> Vec<Cure> {
        let removes_cause = |cure: &&Cure| {
            let alone = self.with_only(&cure.fix.settings(), best);
            alone.is_some_and(|it| self.level_without_faults(&it, watch) == Level::Holds)
        };
        let cause = best
            .rest()
            .filter(|_| report.fails_alone() && best.cures.len() > 1)
            .find(removes_cause);
        let mut cures = best.cures.clone();
        cures.order_by_key(|it| {
            (!it.repairs, cause.is_none_or(|cause| cause.number != it.number), !it.protects)
        });
        cures
    }

    /// Whether the shop sells with a version column in the place of the token, and loses no data in the runs that break the lock.
    pub(super) fn is_version_enough(
        &self,
        best: &Candidate,
        failing: &[Experiment],
        watch: &Watch,
    ) -> bool {
        let adds_token = best.cures.iter().any(|it| it.protects)
            && best.question.scenario.fencing() != Fencing::Off
            && !best.adds_version()
            && !best.replaces_lock();
        let rest: Vec<String> = best.rest().flat_map(|it| it.fix.settings()).collect();
        let rest = self.with_only(&rest, best).filter(|_| adds_token && !failing.is_empty());
        let mut further = rest.iter().flat_map(|it| cures(it, &self.assumed));
        further.find(Cure::adds_version).is_some_and(|Cure { question, .. }| {
            let search = self.search(&question, Depth::Short, watch);
            self.level_without_faults(&question, watch) <= Level::Overlaps
                && search.replay(failing, Level::Overlaps, watch).is_none()
        })
    }

    /// Returns the user's lock with some settings of a set, and with the work of that set.
    fn with_only(&self, settings: &[String], set: &Candidate) -> Option<Question> {
        let mut question = self.question.with(settings).ok()?;
        question.announced = set.question.announced;
        Some(question)
    }

    fn level_without_faults(&self, question: &Question, watch: &Watch) -> Level {
        self.level_under(NO_FAULT.name, Level::Holds, question, &[], &Memory::default(), watch).0
    }
}
