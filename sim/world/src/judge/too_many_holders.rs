//! `too-many-holders`: more clients believed at the same moment that they held a permit of a
//! semaphore than it has permits.
//!
//! Each hold is one permit. The clients say how many permits there are ([`Note::Permitted`]). If they
//! disagree, the number of the client whose hold begins counts. A semaphore with one permit is a lock,
//! and [`two_holders`](super::two_holders) checks it.
//!
//! [`Note::Permitted`]: fencepost_core::note::Note::Permitted

use super::holds::Beliefs;
use super::two_holders::listed;
use super::{Hold, Violation, ViolationKind, each_once};
use crate::history::History;

/// The check for `too-many-holders`.
#[derive(Default)]
pub struct TooManyHolders {
    /// The highest number of permits of one semaphore that clients believed at the same moment that they
    /// held.
    pub most: usize,
}

impl TooManyHolders {
    /// The newest hold has begun. Returns a violation if it is one too many.
    pub fn begin(&mut self, history: &History, beliefs: &Beliefs<'_>) -> Option<Violation> {
        let (later, standing) = beliefs.last_begun()?;
        let permits = later.permits? as usize;
        let others = standing.filter(|hold| hold.lock == later.lock);
        let held = others.clone().count() + 1;
        self.most = self.most.max(held);
        if held <= permits {
            return None;
        }
        let others: Vec<&Hold> = others.collect();
        Some(Violation {
            kind: ViolationKind::TooManyHolders,
            at: later.from,
            record: later.begin,
            nodes: each_once(others.iter().copied().chain([later]).map(|hold| hold.node)),
            detail: format!(
                "{} believes from {} on that it holds one of the {permits} permits of {}, and so {}",
                later.holder_name(history),
                later.from,
                later.lock,
                listed(history, &others),
            ),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::Event;
    use crate::judge::testing::{A, B, C, TestRun, found_of_kind, verdict};

    fn found(run: &TestRun) -> (Vec<Violation>, usize) {
        let verdict = verdict(run);
        assert_eq!(verdict.first(ViolationKind::TwoHolders), None);
        (found_of_kind(run, ViolationKind::TooManyHolders), verdict.max_holders)
    }

    #[test]
    fn as_many_clients_as_there_are_permits_may_work() {
        let mut run = TestRun::new();
        run.at(1).permit(A, 2).permit(B, 2).at(2).release(A).permit(C, 2).release(B);
        run.at(3).permit(A, 2).event(C, Event::Crashed).at(4).permit(B, 2);
        assert_eq!(found(&run), (vec![], 2));
    }

    #[test]
    fn one_more_is_a_violation() {
        let mut run = TestRun::new();
        run.at(1).permit(A, 2).permit(B, 2).at(2).permit(C, 2).at(3).release(A);
        let (violations, most) = found(&run);
        assert_eq!((violations.len(), most), (1, 3));
        assert_eq!(violations[0].nodes, [A, B, C]);
        insta::assert_snapshot!(violations[0].detail, @"buyer-3 believes from 0.000s on that it holds one of the 2 permits of lock:stock, and so do buyer-1 (since 0.000s), buyer-2 (since 0.000s)");
    }

    #[test]
    fn a_client_may_take_several_permits_and_each_counts() {
        let mut run = TestRun::new();
        run.at(1).permit(A, 2).permit(A, 2).at(2).permit(B, 2);
        let (violations, most) = found(&run);
        assert_eq!((violations.len(), most), (1, 3));
        assert_eq!(violations[0].nodes, [A, B]);
    }
}
