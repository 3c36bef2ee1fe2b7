//! Finds the runs in which only the short work has saved the lock.
//!
//! 1. buyer-1 gets the lock, and the master dies before it replicates the lock.
//! 2. buyer-1 is done after 2 s. Its release reaches no server that has its lock.
//! 3. The new master gives buyer-2 the lock after 3 s.
//!
//! So work of more than 3 s should oversell. A run with that work has to confirm it.

use std::time::Duration;

use fencepost_core::note::{Note, ReleaseOutcome};
use fencepost_faults::show;

use super::{Recipe, Scenario};
use crate::judge::{Hold, HoldEnd, ViolationKind, holds};
use crate::world::SimTime;
use crate::world::history::{Event, History};

/// A hold whose lock has gone to another client without a release, but only after the work.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Escape {
    /// Work that outlasts the next grant, in tenths of a second.
    pub work: Duration,
    in_words: String,
}

impl Scenario {
    /// Returns the narrowest escape of a run, if longer work could show this kind. A test that has set its own
    /// work has none.
    #[doc(hidden)]
    pub fn escape(&self, history: &History, kind: ViolationKind) -> Option<Escape> {
        let can_show = match kind {
            ViolationKind::TwoHolders => true,
            ViolationKind::Oversell | ViolationKind::StaleWrite => !self.store_issues_tokens(),
            _ => false,
        };
        if !can_show || !self.uses_shop() || self.has_own_work() {
            return None;
        }
        let (fault, _) =
            history.incidents().find(|it| matches!(it.1.event, Event::FaultBegan(_)))?;
        let removals = history
            .notes()
            .filter(|it| matches!(it.2, Note::Released { outcome: ReleaseOutcome::Removed, .. }));
        let removals = Vec::from_iter(removals.map(|it| (it.0, it.1.node)));
        // Work beyond a fixed lease needs no fault to fail.
        let is_fixed = self.lock.knows_its_end()
            && !self.lock.is_renewed()
            && !matches!(self.lock, Recipe::Own(_));
        let most = self.granted_lease().filter(|_| is_fixed).unwrap_or(Duration::MAX);
        let all = holds(history);
        let escape = |(place, hold): (usize, &Hold)| {
            let mut later = all[place + 1..].iter().filter(|it| it.lock == hold.lock);
            let next = later.next().filter(|it| it.begin > hold.end)?;
            // The reply to a release can come after the next grant.
            let until = later.next().filter(|_| next.node != hold.node).unwrap_or(next).begin;
            let since = &removals[removals.partition_point(|it| it.0 < hold.end)..];
            if since.iter().take_while(|it| it.0 < until).any(|it| it.1 == hold.node) {
                return None;
            }
            let [done, granted] = [hold.until, next.from].map(|it| it.saturating_since(hold.from));
            // The second tenth lets the rival read the stock.
            let work = Duration::from_millis((granted.as_millis() as u64 / 100 + 2) * 100);
            let (name, [done, granted]) =
                (hold.holder_name(history), [done, granted].map(SimTime::after));
            let in_words = format!(
                "{name} was done after {done}, and the servers granted its lock again after {granted} without its release"
            );
            (work < most && hold.excludes(next)).then_some(Escape { work, in_words })
        };
        let finished = all
            .iter()
            .enumerate()
            .filter(|(_, it)| it.ended_by == HoldEnd::Released && fault < it.end);
        finished.filter_map(escape).min()
    }

    /// Returns the scenarios with the faults of a seed, and with work that may outlast the next grant.
    #[doc(hidden)]
    pub fn with_longer_work(&self, seed: u64, escape: &Escape) -> Vec<Self> {
        let longest = self.shop.lock_use.hold.unwrap_or(self.shop.buyer.work).1;
        let same_faults = self.clone().with_fixed_duration(None).with_faults(self.plan(seed));
        // Other work shifts the retries of the clients, so the rival may come later.
        let works = [escape.work, escape.work + Duration::from_secs(1)].into_iter();
        works.filter(|it| *it > longest).map(|it| same_faults.clone().with_work(it)).collect()
    }
}

impl Escape {
    /// Explains the failure of one of [`Scenario::with_longer_work`].
    pub fn explain(&self, longer: &Scenario) -> String {
        let work = longer.shop.lock_use.hold.unwrap_or_default().1;
        format!(
            "the servers lost a held lock, and only the short work saved the run: {}. \
             It fails with work of {}, as after `with_work(Duration::from_millis({}))`. \
             If your work is always shorter, set its time with `with_work`",
            self.in_words,
            show(work),
            work.as_millis()
        )
    }
}
