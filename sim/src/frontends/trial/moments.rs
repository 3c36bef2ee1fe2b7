//! Finds the moment for the next fault: a copy has the lock, and is between its read and its write.
//!
//! The shop shows these two steps. A program with a database of its own does not, so its earlier
//! holds serve as a guide: how long they took, and how often the copy looked at its lock.

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use super::trouble::Trouble;
use crate::world::SimTime;

/// Without a guide, a fault begins when a copy has had the lock for this long and has not used the shop.
const NO_VISIT: Duration = Duration::from_millis(300);

/// A late write waits longer, because it needs a guide more than other faults do.
const NO_WRITE: Duration = Duration::from_secs(5);

/// The number of earlier holds that serve as a guide.
const GUIDES: usize = 9;

/// A late write follows each look at the lock, for this many looks before the end of a hold.
const MOST_LOOKS: u32 = 3;

/// Something that has happened to the lock or to the shop. The numbers are those of copies.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Seen {
    Acquired(usize),
    /// It has the lock, and is about to learn that pieces are left.
    Reads(usize),
    /// It has the lock, and is about to get a server's answer to a command that names the lock.
    Looks(usize),
    /// Its order is on the way to the shop.
    Orders(usize),
    Ordered(usize),
    /// It no longer has the lock.
    Left(usize),
    /// The lease has ended on a server.
    Expired,
}

/// The event at which a fault begins.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Aim {
    Grant,
    Read,
    Order,
    Look,
    /// A part of the hold has passed.
    Time,
}

/// The last hold of a copy.
struct Hold {
    since: SimTime,
    looks: u32,
    is_open: bool,
    /// It has begun while a fault was due.
    is_target: bool,
    is_hit: bool,
}

/// What is known about the holds so far.
#[derive(Default)]
pub struct Moments {
    /// The number of grants that pass before the first fault.
    skips: u64,
    holds: BTreeMap<usize, Hold>,
    /// The length of each hold that no fault has hit, and its number of looks.
    guides: VecDeque<(Duration, u32)>,
    /// The number of looks that the current late write has followed.
    looks_tried: u32,
    pub uses_shop: bool,
    /// The usual length of a hold when the last fault began.
    pub length_at_fault: Option<Duration>,
}

impl Moments {
    pub fn new(seed: u64) -> Self {
        Self { skips: seed % 4, ..Self::default() }
    }

    /// Follows the events. Returns the copy that the fault `due` should hit now, if this is its moment.
    pub fn see(
        &mut self,
        seen: &[Seen],
        due: Option<Trouble>,
        now: SimTime,
    ) -> Option<(usize, Aim)> {
        let mut events = Vec::new();
        for seen in seen {
            events.extend(self.follow(*seen, due.is_some(), now));
        }
        let due = due?;
        let look = self.usual_looks().saturating_sub(self.looks_tried);
        let fits = |(copy, aim): &(usize, Aim)| {
            let Some(hold) = self.holds.get(copy).filter(|hold| hold.is_target) else {
                return false;
            };
            match (due, aim) {
                (Trouble::MasterDiesReplicaBehind, _) => *aim == Aim::Grant,
                (_, Aim::Order) => true,
                (Trouble::LateWrite, Aim::Look) => {
                    hold.is_open && !self.uses_shop && hold.looks == look
                }
                (Trouble::LateWrite, _) => false,
                _ => hold.is_open && *aim == Aim::Read,
            }
        };
        let timed =
            || self.next_time(due).filter(|(at, _)| *at <= now).map(|(_, copy)| (copy, Aim::Time));
        events.into_iter().find(fits).or_else(timed)
    }

    fn follow(&mut self, seen: Seen, is_due: bool, now: SimTime) -> Option<(usize, Aim)> {
        match seen {
            Seen::Acquired(copy) => {
                let is_target = is_due && self.skips == 0;
                self.skips = self.skips.saturating_sub(1);
                self.holds.insert(
                    copy,
                    Hold { since: now, looks: 0, is_open: true, is_target, is_hit: false },
                );
                Some((copy, Aim::Grant))
            }
            Seen::Reads(copy) | Seen::Orders(copy) => {
                self.uses_shop = true;
                Some((copy, if seen == Seen::Reads(copy) { Aim::Read } else { Aim::Order }))
            }
            Seen::Looks(copy) => {
                self.holds.get_mut(&copy)?.looks += 1;
                Some((copy, Aim::Look))
            }
            Seen::Left(copy) => {
                let hold = self.holds.get_mut(&copy)?;
                if std::mem::take(&mut hold.is_open) && !hold.is_hit {
                    self.guides.push_front((now.saturating_since(hold.since), hold.looks));
                    self.guides.truncate(GUIDES);
                }
                None
            }
            Seen::Ordered(_) | Seen::Expired => None,
        }
    }

    /// Returns when a fault begins if no event brings its moment, and the copy that it hits.
    pub fn next_time(&self, due: Trouble) -> Option<(SimTime, usize)> {
        let after = match (due, self.usual_length()) {
            _ if self.uses_shop => return None,
            (Trouble::MasterDiesReplicaBehind, _) => return None,
            (Trouble::LateWrite, _) if self.usual_looks() > 0 => return None,
            (Trouble::LateWrite, length) => length.map_or(NO_WRITE, |length| length * 3 / 4),
            (_, length) => length.map_or(NO_VISIT, |length| length / 2),
        };
        let targets = self.holds.iter().filter(|(_, hold)| hold.is_target && hold.is_open);
        targets.map(|(copy, hold)| (hold.since + after, *copy)).min()
    }

    /// A fault has hit a copy. The next fault waits for a new hold.
    pub fn hit(&mut self, copy: usize) {
        self.length_at_fault = self.usual_length();
        self.holds.values_mut().for_each(|hold| hold.is_target = false);
        self.holds.entry(copy).and_modify(|hold| hold.is_hit = true);
    }

    /// A late write has followed a look. Returns whether it has to follow an earlier look too: the last
    /// one can be part of the release.
    pub fn has_earlier_look(&mut self) -> bool {
        self.looks_tried += 1;
        if self.looks_tried >= self.usual_looks().min(MOST_LOOKS) {
            self.looks_tried = 0;
        }
        self.looks_tried > 0
    }

    pub fn usual_length(&self) -> Option<Duration> {
        lower_median(self.guides.iter().map(|(length, _)| *length).collect())
    }

    fn usual_looks(&self) -> u32 {
        lower_median(self.guides.iter().map(|(_, looks)| *looks).collect()).unwrap_or(0)
    }
}

/// The lower one, because a busy machine and a cold start make holds longer.
fn lower_median<T: Ord + Copy>(mut values: Vec<T>) -> Option<T> {
    values.sort_unstable();
    values.get(values.len().checked_sub(1)? / 2).copied()
}

#[cfg(test)]
mod tests {
    use super::Seen::{Acquired, Left, Looks, Orders, Reads};
    use super::*;

    /// Returns the first moment for a fault, with its time. Each event has a time in milliseconds.
    fn first(
        moments: &mut Moments,
        due: Trouble,
        events: &[(u64, Seen)],
    ) -> Option<(u64, usize, Aim)> {
        (0..1_000).find_map(|ms| {
            let seen: Vec<Seen> =
                events.iter().filter(|(at, _)| *at == ms).map(|(_, it)| *it).collect();
            let (copy, aim) =
                moments.see(&seen, Some(due), SimTime::after(Duration::from_millis(ms)))?;
            Some((ms, copy, aim))
        })
    }

    #[test]
    fn the_shop_shows_the_moments() {
        let events = [(0, Acquired(1)), (5, Reads(1)), (7, Looks(1)), (400, Orders(1))];
        assert_eq!(first(&mut Moments::new(0), Trouble::Pause, &events), Some((5, 1, Aim::Read)));
        assert_eq!(
            first(&mut Moments::new(0), Trouble::LateWrite, &events),
            Some((400, 1, Aim::Order))
        );
        assert_eq!(
            first(&mut Moments::new(1), Trouble::Pause, &events),
            None,
            "the seed skips this grant"
        );
    }

    #[test]
    fn an_earlier_hold_is_the_guide_without_the_shop() {
        let events = [(0, Acquired(0)), (200, Left(0)), (300, Acquired(1))];
        assert_eq!(first(&mut Moments::new(0), Trouble::Pause, &events), Some((400, 1, Aim::Time)));
        assert_eq!(
            first(&mut Moments::new(0), Trouble::LateWrite, &events),
            Some((450, 1, Aim::Time))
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
        let mut moments = Moments::new(0);
        let events = [hold(0, 0), hold(100, 1)].concat();
        assert_eq!(first(&mut moments, Trouble::LateWrite, &events), Some((120, 1, Aim::Look)));
        moments.hit(1);
        assert!(moments.has_earlier_look());
        assert_eq!(
            first(&mut moments, Trouble::LateWrite, &hold(200, 0)),
            Some((210, 0, Aim::Look))
        );
        assert!(!moments.has_earlier_look());
    }
}
