//! Lets rivals come at the moment of a fault, if they seldom ask for the lock by themselves.
//!
//! A rival that sleeps is stopped until its sleep is over. It then asks as soon as it runs again.

use std::collections::BTreeMap;
use std::time::Duration;

use fencepost_faults::Action;
use fencepost_search::fault;
use fencepost_world::SimTime;
use fencepost_world::history::FaultId;

use super::view::{Commands, View};
use crate::step::Step;
use crate::time::OPEN;

/// A copy without the lock that has sent nothing for this time is asleep.
const ASLEEP: Duration = Duration::from_millis(500);

#[derive(Default)]
pub struct Rivals {
    last_steps: BTreeMap<usize, SimTime>,
    stopped: BTreeMap<usize, (FaultId, SimTime)>,
}

impl Rivals {
    pub fn follow(&mut self, steps: &[Step]) {
        self.last_steps.extend(steps.iter().map(|it| (it.copy, it.at)));
    }

    /// Stops the copies that sleep, apart from one. Returns whether it has stopped any.
    pub fn stop(&mut self, copies: &[String], view: &View<'_>, commands: &mut Commands) -> bool {
        let (now, before) = (view.now, self.stopped.len());
        for copy in view.running().skip(1) {
            let is_asleep =
                now.saturating_since(*self.last_steps.entry(copy).or_insert(now)) >= ASLEEP;
            if is_asleep
                && !view.lock.holds(copy)
                && !view.lock.owns(copy)
                && !self.stopped.contains_key(&copy)
                && !view.waits_in_server(copy)
            {
                let pause =
                    fault(Duration::ZERO, Some(OPEN), Action::Pause { node: copies[copy].clone() });
                self.stopped.insert(copy, (commands.begin(pause), now));
            }
        }
        self.stopped.len() > before
    }

    /// Whether the stopped copies would have woken up by now.
    pub fn are_ready(&self, longest_sleep: Duration, now: SimTime) -> bool {
        !self.stopped.is_empty() && self.stopped.values().all(|it| it.1 + longest_sleep <= now)
    }

    /// Lets them run again.
    pub fn let_come(&mut self, commands: &mut Commands) {
        std::mem::take(&mut self.stopped).values().for_each(|it| commands.end(it.0));
    }
}
