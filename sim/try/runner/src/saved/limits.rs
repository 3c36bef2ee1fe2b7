//! Compares a plan with the limits of `--assume`, which may have become smaller since its failure.

use std::time::Duration;

use fencepost_check::Assumed;
use fencepost_search::table::{CUT, LATE_WRITE, PAUSE, SERVER_AHEAD};

use super::SavedPlan;

impl SavedPlan {
    /// Returns the name of a fault that these limits rule out, if the plan has one.
    pub fn fault_beyond(&self, assumed: &Assumed) -> Option<&'static str> {
        let rounds = self.run.rounds().into_iter().flat_map(|it| &it.list);
        let made = self.run.attempts().iter().filter(|it| it.began_after.is_some()).cloned();
        // A named fault lasts for as long as a rival needs.
        let mut faults =
            Vec::from_iter(self.run.named().iter().map(|it| (it.name(), Duration::MAX)));
        for it in rounds.map(|it| it.attempt("")).chain(made) {
            faults.push((it.row.name, it.size.unwrap_or_default()));
            let later = [
                (PAUSE.name, it.slow.pause),
                (LATE_WRITE.name, it.slow.late),
                (SERVER_AHEAD.name, it.slow.clock),
                (CUT.name, it.cut.max(it.slow.cut)),
            ];
            faults.extend(later.into_iter().filter(|(_, size)| !size.is_zero()));
        }
        let late = self.run.late().into_iter();
        faults.extend(late.flat_map(|it| [CUT, LATE_WRITE].map(|row| (row.name, it.longest))));
        let limits = assumed.for_search();
        let is_beyond = |(name, size): &(&str, Duration)| {
            limits.never.contains(name) || limits.of(name).is_some_and(|most| *size > most)
        };
        faults.into_iter().find(is_beyond).map(|(name, _)| name)
    }
}
