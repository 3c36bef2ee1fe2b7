//! Finds the moment for the next named fault: a holder is between its read and its write.
//!
//! The shop shows these two steps. With another database, the moment is only a guess from earlier
//! holds: how long they took, and how often the copy *looked* at its lock with a command that names
//! it. If the user checks that database, a fault comes in several rounds. With holds of 200 ms and
//! the seed 0, a crash comes 100, 20, 180, 60 and 140 ms after a grant.
//!
//! After `pause`, the copy goes on when the next holder is done. After `late-write`, it goes on
//! when the next holder has reached the same point. A look gets two pauses: until the next holder
//! is done, and until the middle of its work.
//!
//! If no holder shows, a free run takes the time from a read to the next write for a hold.

use std::collections::VecDeque;
use std::time::Duration;

use fencepost_core::lean::{Order as _, VecMap};
use fencepost_core::random::Random;
use fencepost_world::SimTime;

use super::view::Activity;
use crate::plan::{MOST_LOOKS, Named, POINTS, Trigger};
use crate::time::{TICK, Time};

/// Without a sample, a fault begins when a copy has had the lock for this long and has not used the
/// shop.
const NO_SHOP_REQUEST: Duration = Duration::from_millis(300);

/// A late write waits longer, because it needs a sample more than other faults do.
const NO_WRITE: Duration = Duration::from_secs(5);

/// The number of earlier holds that serve as a sample.
const SAMPLES: usize = 9;

/// The rounds of a fault wait for this many samples, because a busy machine can distort one.
const FEWEST_SAMPLES: usize = 3;

/// The seed decides which of the first so many grants the first fault hits.
/// The rest of the seed shifts the moments.
const FIRST_GRANTS: u64 = 4;

/// The seed moves all [`POINTS`] by up to so many thousandths of a hold, in either direction.
/// That is less than a tenth, so they stay within the hold.
const MOST_SHIFT: u32 = 90;

/// The last hold of a copy.
struct Hold {
    since: SimTime,
    looks: u32,
    is_open: bool,
    /// It has begun while a fault was due.
    is_target: bool,
    is_hit: bool,
    /// When the copy has read the stock, if it has not ordered since.
    read: Option<SimTime>,
}

/// A finished hold that no fault has hit.
struct Sample {
    length: Duration,
    looks: u32,
}

/// An event at which a fault can hit a copy.
#[derive(Clone, Copy)]
pub struct Event {
    pub copy: usize,
    pub trigger: Trigger,
}

/// A time at which a fault hits a copy. Of several, the earliest is the least.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Timer {
    pub at: SimTime,
    pub copy: usize,
}

/// The holds so far.
#[derive(Default)]
pub struct Holds {
    /// The number of grants that pass before the first fault.
    skips: u64,
    /// A moment comes later by this percentage of its possible range.
    shift: u32,
    /// Whether each fault has a shift of its own, whose range is the whole hold.
    is_drawn: bool,
    /// The shortest time between a read and its order.
    work: Option<Duration>,
    holds: VecMap<usize, Hold>,
    /// The latest comes first.
    samples: VecDeque<Sample>,
    /// The number of rounds that the current fault has had.
    round: u32,
    /// Whether the user checks a database after the run.
    has_database: bool,
    /// A fault has begun before there was a sample.
    has_guessed: bool,
    pub uses_shop: bool,
    /// The usual length of a hold when the last fault began.
    length_at_fault: Option<Duration>,
}

impl Holds {
    pub fn new(seed: u64, has_database: bool) -> Self {
        // 62 % is the golden ratio, which spreads the first seeds evenly.
        // The prime 101 lets the steps reach each percentage.
        // With 100, they would skip the odd ones.
        let shift = (seed / FIRST_GRANTS % 101 * 62 % 101 % 100) as u32;
        Self { skips: seed % FIRST_GRANTS, shift, has_database, ..Self::default() }
    }

    /// The real clock is too coarse to keep a shifted moment within its step.
    pub fn in_time(self, time: Time) -> Self {
        Self { shift: if time == Time::Virtual { self.shift } else { 0 }, ..self }
    }

    /// Draws the point of a hold at which the next fault begins, after `skips` other holds.
    pub fn draw_moment(&mut self, skips: u64, random: &mut Random) {
        self.is_drawn = true;
        self.skips = skips;
        // The lower of two draws favours an early fault, which leaves a rival more time.
        self.shift = random.below(100).min(random.below(100)) as u32;
    }

    /// Returns how long after a read a fault begins, if not at once.
    /// A later pause finds less of the lease left, and can follow a check of the lock.
    /// Other faults need all the time up to the order to do harm.
    fn after_read(&self, due: Named) -> Option<Duration> {
        let work =
            self.work.filter(|_| self.is_drawn || matches!(due, Named::Pause | Named::Crash))?;
        // The two ticks are a safety margin, so that the fault begins before the order.
        let after = work.saturating_sub(2 * TICK) * self.shift / 100;
        (after >= TICK).then_some(after)
    }

    /// Whether a fault has a round at each of the points.
    const fn tries_points(&self, fault: Named) -> bool {
        self.has_database && !self.uses_shop && !self.is_drawn && fault.interrupts_work()
    }

    /// Returns the number of looks that a fault follows. The last one can be part of the release.
    fn looks(&self, fault: Named) -> u32 {
        if fault == Named::LateWrite { self.usual_looks().min(MOST_LOOKS) } else { 0 }
    }

    /// Returns the number of rounds that follow a look. They come first.
    fn look_rounds(&self, fault: Named) -> u32 {
        // With points, each look has a second round that ends in the next hold.
        // See `resumes_after`.
        self.looks(fault) * if self.tries_points(fault) { 2 } else { 1 }
    }

    /// Follows the events.
    /// Returns the copy that the fault `due` should hit now, if this is its moment.
    pub fn observe(
        &mut self,
        activity: &[Activity],
        due: Option<Named>,
        now: SimTime,
    ) -> Option<Event> {
        let mut events = Vec::new();
        for activity in activity {
            events.extend(self.follow(*activity, due.is_some(), now));
        }
        let due = due?;
        // The rounds go through the looks of a hold from the last to the first.
        let look = (self.round < self.look_rounds(due))
            .then(|| self.usual_looks() - self.round % self.looks(due));
        let fits = |Event { copy, trigger }: &Event| {
            let Some(hold) = self.holds.get(copy).filter(|hold| hold.is_target) else {
                return false;
            };
            match (due, trigger) {
                (Named::MasterDiesReplicaBehind, _) => *trigger == Trigger::Grant,
                (_, Trigger::Order) => true,
                (Named::LateWrite, Trigger::Look) => {
                    hold.is_open && !self.uses_shop && Some(hold.looks) == look
                }
                (Named::LateWrite, _) => false,
                _ => hold.is_open && *trigger == Trigger::Read && self.after_read(due).is_none(),
            }
        };
        let trigger = if self.uses_shop { Trigger::Read } else { Trigger::Time };
        let timed = || {
            self.next_time(due).filter(|it| it.at <= now).map(|it| Event { copy: it.copy, trigger })
        };
        events.into_iter().find(fits).or_else(timed)
    }

    /// Notes an event. Returns its copy and its trigger, if a fault can begin at it.
    fn follow(&mut self, activity: Activity, is_due: bool, now: SimTime) -> Option<Event> {
        match activity {
            Activity::Acquired(copy) => {
                let is_target = is_due && self.skips == 0;
                self.skips = self.skips.saturating_sub(1);
                self.holds.insert(
                    copy,
                    Hold {
                        since: now,
                        looks: 0,
                        is_open: true,
                        is_target,
                        is_hit: false,
                        read: None,
                    },
                );
                Some(Event { copy, trigger: Trigger::Grant })
            }
            Activity::Reads(copy) => {
                self.uses_shop = true;
                if let Some(hold) = self.holds.get_mut(&copy) {
                    hold.read = Some(now);
                }
                Some(Event { copy, trigger: Trigger::Read })
            }
            Activity::Orders(copy) => {
                self.uses_shop = true;
                if let Some(hold) = self.holds.get_mut(&copy)
                    && let Some(read) = hold.read.take()
                    && !hold.is_hit
                {
                    let work = now.saturating_since(read);
                    self.work = Some(self.work.map_or(work, |shortest| shortest.min(work)));
                }
                Some(Event { copy, trigger: Trigger::Order })
            }
            Activity::Looks(copy) => {
                self.holds.get_mut(&copy)?.looks += 1;
                Some(Event { copy, trigger: Trigger::Look })
            }
            Activity::Left(copy) => {
                let hold = self.holds.get_mut(&copy)?;
                if std::mem::take(&mut hold.is_open) && !hold.is_hit {
                    let length = now.saturating_since(hold.since);
                    self.samples.push_front(Sample { length, looks: hold.looks });
                    self.samples.truncate(SAMPLES);
                }
                None
            }
            Activity::Ordered(_) | Activity::Expired => None,
        }
    }

    /// Returns when a fault begins if no event brings its moment, and the copy that it hits.
    pub fn next_time(&self, due: Named) -> Option<Timer> {
        let targets = self.holds.iter().filter(|(_, hold)| hold.is_target && hold.is_open);
        if self.uses_shop {
            let after = self.after_read(due)?;
            return targets
                .filter_map(|(&copy, hold)| Some(Timer { at: hold.read? + after, copy }))
                .min();
        }
        let after = self.after_grant(due)?;
        targets.map(|(&copy, hold)| Timer { at: hold.since + after, copy }).min()
    }

    /// Returns how long after a grant a fault begins in a program that does not use the shop.
    fn after_grant(&self, due: Named) -> Option<Duration> {
        let awaits_event =
            due == Named::MasterDiesReplicaBehind || self.round < self.look_rounds(due);
        if awaits_event {
            return None;
        }
        match (due, self.usual_length()) {
            (_, Some(length)) if self.is_drawn => Some(length * self.shift / 100),
            (_, Some(length)) if self.tries_points(due) => {
                (self.samples.len() >= FEWEST_SAMPLES).then(|| self.point_in(length, due))
            }
            // A fault in each hold would leave no sample.
            (_, None) if self.tries_points(due) && self.has_guessed => None,
            // These are guesses: a copy works in the middle of its hold, and writes near the end.
            (Named::LateWrite, length) => Some(length.map_or(NO_WRITE, |length| length * 3 / 4)),
            (_, length) => Some(length.map_or(NO_SHOP_REQUEST, |length| length / 2)),
        }
    }

    /// Returns the point of the current round in a hold of this length.
    fn point_in(&self, length: Duration, due: Named) -> Duration {
        let point = (self.round - self.look_rounds(due)) as usize;
        let tenths = POINTS[point % POINTS.len()];
        // A shift of 0 is the middle of the range, and leaves the point where it is.
        let percent = (self.shift + 50) % 100;
        let thousandths = 100 * tenths - MOST_SHIFT + 2 * MOST_SHIFT * percent / 100;
        length * thousandths / 1_000
    }

    /// A fault has hit a copy. The next fault waits for a new hold.
    pub fn hit(&mut self, copy: usize) {
        self.length_at_fault = self.usual_length();
        self.has_guessed |= self.length_at_fault.is_none();
        self.holds.values_mut().for_each(|hold| hold.is_target = false);
        self.holds.entry(copy).and_modify(|hold| hold.is_hit = true);
    }

    /// Returns how long after the next grant a copy goes on that a late write stops now.
    /// Its write then comes between the read and the write of the next holder.
    /// `None` if it waits for the release.
    pub fn resumes_after(
        &self,
        due: Named,
        copy: usize,
        trigger: Trigger,
        now: SimTime,
    ) -> Option<Duration> {
        if due != Named::LateWrite || !self.tries_points(due) {
            return None;
        }
        let held = now.saturating_since(self.holds.get(&copy)?.since);
        match trigger {
            // At the same point of its hold, the next holder is in the same step.
            Trigger::Time => Some(held),
            // Halfway to the same look, the next holder has probably read and not yet written.
            Trigger::Look if self.round >= self.looks(due) => Some(held / 2),
            _ => None,
        }
    }

    /// A round of a fault is over. Returns whether the fault has another one.
    /// It counts the round, and starts at 0 again after the last one.
    pub fn has_next_round(&mut self, fault: Named, trigger: Trigger) -> bool {
        let points = if self.tries_points(fault) { POINTS.len() as u32 } else { 0 };
        if points > 0 && self.length_at_fault.is_none() {
            // Without a sample, the fault began at an unknown point.
            return true;
        }
        self.round += 1;
        let has_next = (points > 0 || trigger == Trigger::Look)
            && self.round < self.look_rounds(fault) + points;
        if !has_next {
            self.round = 0;
        }
        has_next
    }

    pub fn usual_length(&self) -> Option<Duration> {
        lower_median(self.samples.iter().map(|it| it.length).collect())
    }

    fn usual_looks(&self) -> u32 {
        lower_median(self.samples.iter().map(|it| it.looks).collect()).unwrap_or(0)
    }
}

/// The lower one, because a busy machine and a cold start make holds longer.
fn lower_median<T: Ord + Copy>(mut values: Vec<T>) -> Option<T> {
    values.order();
    values.get(values.len().checked_sub(1)? / 2).copied()
}

#[cfg(test)]
mod tests {
    use super::Activity::{Acquired, Left, Looks, Orders, Reads};
    use super::*;

    /// Returns the first moment for a fault, with its time. Each event has a time in milliseconds.
    fn first(
        holds: &mut Holds,
        due: Named,
        events: &[(u64, Activity)],
    ) -> Option<(u64, usize, Trigger)> {
        (0..1_000).find_map(|ms| {
            let activity: Vec<Activity> =
                events.iter().filter(|(at, _)| *at == ms).map(|(_, it)| *it).collect();
            let Event { copy, trigger } =
                holds.observe(&activity, Some(due), SimTime::after(Duration::from_millis(ms)))?;
            Some((ms, copy, trigger))
        })
    }

    #[test]
    fn the_shop_shows_the_moments() {
        let events = [(0, Acquired(1)), (5, Reads(1)), (7, Looks(1)), (400, Orders(1))];
        assert_eq!(
            first(&mut Holds::new(0, false), Named::Pause, &events),
            Some((5, 1, Trigger::Read))
        );
        assert_eq!(
            first(&mut Holds::new(0, false), Named::LateWrite, &events),
            Some((400, 1, Trigger::Order))
        );
        assert_eq!(
            first(&mut Holds::new(1, false), Named::Pause, &events),
            None,
            "the seed skips this grant"
        );
    }

    #[test]
    fn later_seeds_pause_a_copy_at_other_points_between_its_read_and_its_order() {
        let hold = |at| {
            [(at, Acquired(0)), (at + 10, Reads(0)), (at + 111, Orders(0)), (at + 120, Left(0))]
        };
        let events = [hold(0), hold(200)].concat();
        let at = |seed, due| first(&mut Holds::new(seed, false), due, &events).map(|(at, ..)| at);
        assert_eq!(
            [1, 5, 9, 13].map(|seed| at(seed, Named::Pause)),
            [210, 272, 233, 295].map(Some)
        );
        assert_eq!(at(5, Named::Partition), Some(210));
    }

    #[test]
    fn an_earlier_hold_is_the_guide_without_the_shop() {
        let events = [(0, Acquired(0)), (200, Left(0)), (300, Acquired(1))];
        assert_eq!(
            first(&mut Holds::new(0, false), Named::Pause, &events),
            Some((400, 1, Trigger::Time))
        );
        assert_eq!(
            first(&mut Holds::new(0, false), Named::LateWrite, &events),
            Some((450, 1, Trigger::Time))
        );
    }

    #[test]
    fn a_late_write_follows_each_look_at_the_lock() {
        let hold = |at, copy| {
            [
                (at, Acquired(copy)),
                (at + 10, Looks(copy)),
                (at + 20, Looks(copy)),
                (at + 30, Left(copy)),
            ]
        };
        let mut holds = Holds::new(0, false);
        let events = [hold(0, 0), hold(100, 1)].concat();
        assert_eq!(first(&mut holds, Named::LateWrite, &events), Some((120, 1, Trigger::Look)));
        holds.hit(1);
        assert!(holds.has_next_round(Named::LateWrite, Trigger::Look));
        assert_eq!(
            first(&mut holds, Named::LateWrite, &hold(200, 0)),
            Some((210, 0, Trigger::Look))
        );
        assert!(!holds.has_next_round(Named::LateWrite, Trigger::Look));
    }

    #[test]
    fn a_fault_tries_each_fifth_of_a_hold_if_the_user_checks_a_database() {
        let mut holds = Holds::new(0, true);
        for length in [150, 200, 210] {
            let hold = [(0, Acquired(0)), (length, Left(0))];
            assert_eq!(first(&mut holds, Named::Crash, &hold), None);
        }
        for point in [100, 20, 180, 60, 140] {
            let moment = first(&mut holds, Named::Crash, &[(0, Acquired(1))]);
            assert_eq!(moment, Some((point, 1, Trigger::Time)));
            holds.hit(1);
            assert_eq!(holds.has_next_round(Named::Crash, Trigger::Time), point != 140);
        }
    }
}
