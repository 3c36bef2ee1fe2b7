//! Notices a copy that works through very many requests, such as one `INSERT` for each row.
//!
//! At the usual time of a round trip, such work would outlast a lease that it keeps on the user's machine.

use std::collections::BTreeMap;
use std::ops::Range;
use std::time::Duration;

use fencepost_world::SimTime;

/// These requests of a burst are quick. The later ones are a loop that waits, for which time has to pass.
const QUICK: Range<u32> = 1_000..100_000;

/// A longer time between two requests ends a burst.
const GAP: Duration = Duration::from_millis(5);

struct Burst {
    requests: u32,
    last: SimTime,
}

#[derive(Default)]
pub struct Bursts(BTreeMap<usize, Burst>);

impl Bursts {
    /// Counts a request that is no wait for the lock.
    pub fn work(&mut self, copy: usize, now: SimTime) {
        let burst = self.0.entry(copy).or_insert(Burst { requests: 0, last: now });
        // The requests of a pipeline share one round trip.
        let more = u32::from(now > burst.last);
        let goes_on = now <= burst.last + GAP;
        *burst = Burst {
            requests: if goes_on { burst.requests.saturating_add(more) } else { 0 },
            last: now,
        };
    }

    pub fn is_quick(&self, now: SimTime) -> bool {
        self.0.values().any(|it| QUICK.contains(&it.requests) && now <= it.last + GAP)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_middle_of_a_burst_is_quick() {
        let at = |step: u32| SimTime::after(Duration::from_millis(step.into()));
        let mut bursts = Bursts::default();
        for step in 0..=QUICK.end {
            bursts.work(0, at(step));
            assert_eq!(bursts.is_quick(at(step)), QUICK.contains(&step));
            assert!(!bursts.is_quick(at(step + 6)));
        }
    }
}
