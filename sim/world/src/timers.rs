//! The timers of a process, and the alarms for them in the queue.
//!
//! A process that waits for an answer sets a timer as a limit, and usually sets it again long
//! before it is due. With an event for each timer, the queue would fill with timers that no longer
//! exist: a limit of 30 s would leave its event there for half a minute. So an alarm for an earlier
//! timer also sets the alarm for the next one. In the paused-holder run this leaves a handful of
//! events in the queue instead of more than a thousand.

use std::time::Duration;

use fencepost_core::machine::TimerId;
use fencepost_core::time::Mono;

use super::queue::Turn;
use super::time::SimTime;

/// The time at which a timer is due, and its position among the events of that time.
pub type Due = (SimTime, Turn);

#[derive(Clone, Copy, Debug)]
struct Timer {
    id: TimerId,
    at: Mono,
    due: Due,
    /// It has gone off, and its process, which is paused, has yet to be told.
    rung: bool,
}

/// The timers of one process.
#[derive(Debug, Default)]
pub struct Timers {
    set: Vec<Timer>,
    /// The alarms in the queue, the next one last: one is only added when it is the first.
    alarms: Vec<Due>,
}

impl Timers {
    /// Sets a timer, and replaces the one with the same id. Returns whether the queue needs an
    /// alarm for it.
    #[inline]
    #[must_use]
    pub fn set(&mut self, id: TimerId, at: Mono, due: Due) -> bool {
        let timer = Timer { id, at, due, rung: false };
        match self.set.iter_mut().find(|timer| timer.id == id) {
            Some(old) => *old = timer,
            None => self.set.push(timer),
        }
        self.needs_alarm(due)
    }

    /// Removes a timer.
    pub fn cancel(&mut self, id: TimerId) {
        self.set.retain(|timer| timer.id != id);
    }

    /// Returns whether the timer is still the one that was set at that turn.
    pub fn is_set(&self, id: TimerId, turn: Turn) -> bool {
        self.set.iter().any(|timer| timer.id == id && timer.due.1 == turn)
    }

    /// Removes a timer, if it is still the one that was set at that turn. Returns whether it was.
    #[inline]
    pub fn take(&mut self, id: TimerId, turn: Turn) -> bool {
        let place = self.set.iter().position(|timer| timer.id == id && timer.due.1 == turn);
        debug_assert!(place.is_none_or(|it| self.set[it].rung), "a timer fires after its alarm");
        match place {
            // Most processes have one timer, and `remove` calls `memmove` even for the last.
            Some(place) if place + 1 == self.set.len() => self.set.truncate(place),
            Some(place) => _ = self.set.remove(place),
            None => {}
        }
        place.is_some()
    }

    /// Handles the next alarm. Returns the timer that is due, if there is one, and the time of
    /// another alarm that the queue needs.
    #[inline]
    pub fn ring(&mut self) -> (Option<(TimerId, Turn)>, Option<Due>) {
        let Some(now) = self.alarms.pop() else {
            return (None, None);
        };
        let (mut rings, mut next) = (None, None::<Due>);
        for timer in self.set.iter_mut().filter(|timer| !timer.rung) {
            debug_assert!(timer.due >= now, "no timer is missed");
            if timer.due == now {
                timer.rung = true;
                rings = Some((timer.id, timer.due.1));
            } else if next.is_none_or(|next| timer.due < next) {
                next = Some(timer.due);
            }
        }
        (rings, next.filter(|next| self.needs_alarm(*next)))
    }

    /// Returns every timer. The loop needs them when the clock's rate changes, since they are then
    /// due at another time.
    pub fn all(&self) -> Vec<(TimerId, Mono)> {
        self.set.iter().map(|timer| (timer.id, timer.at)).collect()
    }

    /// Returns when a timer is due by the process's clock and in the queue, if the next alarm is for it.
    pub fn due_if_next(&self, id: TimerId) -> Option<(Mono, Due)> {
        let timer = self.set.iter().find(|timer| timer.id == id && !timer.rung)?;
        (self.alarms.last() == Some(&timer.due)).then_some((timer.at, timer.due))
    }

    /// Returns when a timer is due, if it is the only one.
    pub fn due_if_only(&self, id: TimerId) -> Option<Due> {
        matches!(self.set[..], [timer] if timer.id == id && !timer.rung).then(|| self.set[0].due)
    }

    /// Lets the alarms go off up to `end` without the queue, and returns their number.
    pub fn ring_until(&mut self, end: Due) -> u64 {
        let mut count = 0;
        while self.alarms.last().is_some_and(|it| *it <= end) {
            self.ring();
            count += 1;
        }
        count
    }

    /// Returns the alarms that the queue has to have.
    pub fn alarms(&self) -> &[Due] {
        &self.alarms
    }

    /// Returns when the first of the other timers is due.
    pub fn first_beside(&self, id: TimerId) -> Option<SimTime> {
        self.set.iter().filter(|timer| timer.id != id).map(|timer| timer.due.0).min()
    }

    /// Moves a timer and the next alarm, which is for it. No other timer and no other alarm may be due until then.
    pub fn postpone_next(&mut self, id: TimerId, by: Duration, due: Due) {
        let timer = self.set.iter_mut().find(|timer| timer.id == id);
        if let Some((timer, alarm)) = timer.zip(self.alarms.last_mut()) {
            (timer.at, timer.due, *alarm) = (timer.at + by, due, due);
        }
        debug_assert!(
            self.alarms.is_sorted_by(|later, next| later > next),
            "alarms keep their order"
        );
    }

    /// Whether none of the alarms goes off by then; it is added in that case.
    #[inline]
    fn needs_alarm(&mut self, due: Due) -> bool {
        let is_first = self.alarms.last().is_none_or(|first| due < *first);
        if is_first {
            self.alarms.push(due);
        }
        is_first
    }
}

#[cfg(test)]
mod tests {
    use fencepost_core::machine::NodeId;
    use proptest::prelude::*;

    use super::*;
    use crate::queue::{Queue, Upcoming};

    /// What a process does with one of its timers at some moment.
    #[derive(Clone, Copy, Debug)]
    enum Act {
        Set { id: u32, after: u64 },
        Cancel { id: u32 },
        Wait { nanos: u64 },
    }

    fn acts() -> impl Strategy<Value = Vec<Act>> {
        let act = prop_oneof![
            5 => (0..4_u32, 0..50_u64).prop_map(|(id, after)| Act::Set { id, after }),
            1 => (0..4_u32).prop_map(|id| Act::Cancel { id }),
            3 => (0..30_u64).prop_map(|nanos| Act::Wait { nanos }),
        ];
        proptest::collection::vec(act, 0..200)
    }

    #[derive(Default)]
    struct Bench {
        timers: Timers,
        queue: Queue,
        /// The timers as a process would expect them: which, and when.
        wanted: Vec<(TimerId, Due)>,
        now: u64,
    }

    impl Bench {
        fn push(&mut self, (at, turn): Due) {
            let alarm = Upcoming::Alarm { node: NodeId(0), incarnation: 0 };
            self.queue.push_in_turn(at, turn, alarm);
        }

        fn set(&mut self, id: TimerId, after: u64) {
            let due = (SimTime::from_nanos(self.now + after), self.queue.reserve());
            self.wanted.retain(|(other, _)| *other != id);
            self.wanted.push((id, due));
            if self.timers.set(id, Mono::from_nanos(0), due) {
                self.push(due);
            }
        }

        fn cancel(&mut self, id: TimerId) {
            self.wanted.retain(|(other, _)| *other != id);
            self.timers.cancel(id);
        }

        /// Lets every alarm go off that is due by then; says which timers rang, and when.
        fn run(&mut self, until: u64) -> Vec<(TimerId, Due)> {
            let mut rang = Vec::new();
            while self.queue.next_at().is_some_and(|at| at.as_nanos() <= until) {
                let (at, _) = self.queue.pop().unwrap();
                let (rings, next) = self.timers.ring();
                if let Some(due) = next {
                    self.push(due);
                }
                if let Some((id, turn)) = rings {
                    assert!(self.timers.take(id, turn));
                    rang.push((id, (at, turn)));
                }
            }
            self.now = until;
            rang
        }

        fn wanted_by(&mut self, until: u64) -> Vec<(TimerId, Due)> {
            let is_due = |(_, due): &(TimerId, Due)| due.0.as_nanos() <= until;
            let mut due: Vec<_> = self.wanted.iter().copied().filter(is_due).collect();
            self.wanted.retain(|timer| !is_due(timer));
            due.sort_by_key(|(_, due)| *due);
            due
        }
    }

    proptest! {
        #[test]
        fn every_timer_rings_at_its_time_in_its_turn_and_no_other_does(acts in acts()) {
            let mut bench = Bench::default();
            for act in acts.into_iter().chain([Act::Wait { nanos: 100 }]) {
                match act {
                    Act::Set { id, after } => bench.set(TimerId(id), after),
                    Act::Cancel { id } => bench.cancel(TimerId(id)),
                    Act::Wait { nanos } => {
                        let until = bench.now + nanos;
                        prop_assert_eq!(bench.run(until), bench.wanted_by(until));
                    }
                }
            }
            prop_assert_eq!(bench.queue.next_at(), None);
        }
    }

    #[test]
    fn limits_that_are_never_reached_leave_one_alarm_each_time_they_would_be() {
        let mut bench = Bench::default();
        for _ in 0..1000 {
            bench.set(TimerId(0), 300);
            bench.set(TimerId(0), 2);
            assert_eq!(bench.run(bench.now + 2).len(), 1);
            assert!(bench.timers.alarms.len() <= 2, "{:?}", bench.timers.alarms);
        }
    }

    #[test]
    fn a_timer_that_was_set_again_is_not_taken_for_what_it_was() {
        let mut bench = Bench::default();
        bench.set(TimerId(0), 5);
        bench.queue.pop();
        let (rings, _) = bench.timers.ring();
        let (id, turn) = rings.unwrap();
        bench.set(TimerId(0), 5);
        assert!(!bench.timers.take(id, turn));
        assert_eq!(bench.run(20).len(), 1);
    }
}
