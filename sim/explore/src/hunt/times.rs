//! Counts waits by their length.

use std::time::Duration;

use fencepost_world::judge::whole_micros;

const BITS: u32 = 3;
/// The number of classes between a length and twice that length.
const CLASSES_PER_DOUBLING: u64 = 1 << BITS;

/// The number of waits of each length.
///
/// Lengths are counted in classes of whole microseconds, so that the counts of many runs can be
/// added. A length that is read from them is at most a sixteenth too long or too short.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct WaitTimes {
    /// The number of waits in each class. The last class has one.
    counts: Vec<u64>,
}

impl WaitTimes {
    /// Counts a wait.
    pub(super) fn count(&mut self, length: Duration) {
        self.count_many(class(whole_micros(length)), 1);
    }

    fn count_many(&mut self, class: usize, waits: u64) {
        if waits == 0 {
            return;
        }
        if self.counts.len() <= class {
            self.counts.resize(class + 1, 0);
        }
        self.counts[class] = self.counts[class].saturating_add(waits);
    }

    /// Adds the waits of other runs.
    pub(super) fn add(&mut self, others: &Self) {
        for (class, waits) in others.counts.iter().enumerate() {
            self.count_many(class, *waits);
        }
    }

    /// Returns the number of waits.
    pub fn total(&self) -> u64 {
        self.counts.iter().fold(0, |sum, waits| sum.saturating_add(*waits))
    }

    /// Returns the length that so many per cent of the waits did not exceed: 50 for the median.
    /// `None` if there were no waits.
    pub fn percentile(&self, percent: u8) -> Option<Duration> {
        let all = u128::from(self.total());
        let rank = (all * u128::from(percent)).div_ceil(100).max(1);
        let mut waits = 0_u128;
        let is_reached = |count: &u64| {
            waits += u128::from(*count);
            waits >= rank
        };
        let class = self.counts.iter().position(is_reached)?;
        Some(Duration::from_micros(start(class) + width(class) / 2))
    }

    /// Returns each class that has waits: the shortest length in microseconds, and the number of
    /// waits.
    pub fn classes(&self) -> impl Iterator<Item = (u64, u64)> {
        let counts = self.counts.iter().enumerate().filter(|(_, waits)| **waits > 0);
        counts.map(|(class, waits)| (start(class), *waits))
    }

    /// Returns the same from its classes, or `None` if a number is not the shortest length of a
    /// class.
    pub(super) fn from_classes(classes: impl IntoIterator<Item = (u64, u64)>) -> Option<Self> {
        let mut times = Self::default();
        for (shortest, waits) in classes {
            let class = class(shortest);
            if start(class) != shortest {
                return None;
            }
            times.count_many(class, waits);
        }
        Some(times)
    }
}

/// The class of a length in microseconds.
const fn class(micros: u64) -> usize {
    if micros < CLASSES_PER_DOUBLING {
        return micros as usize;
    }
    let doublings = micros.ilog2() - BITS;
    let within = (micros >> doublings) - CLASSES_PER_DOUBLING;
    ((doublings as u64 + 1) * CLASSES_PER_DOUBLING + within) as usize
}

/// The shortest length of a class, in microseconds.
const fn start(class: usize) -> u64 {
    let class = class as u64;
    if class < CLASSES_PER_DOUBLING {
        return class;
    }
    (CLASSES_PER_DOUBLING + class % CLASSES_PER_DOUBLING) * width(class as usize)
}

/// Returns the width of a class in microseconds.
const fn width(class: usize) -> u64 {
    1 << (class as u64 / CLASSES_PER_DOUBLING).saturating_sub(1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_classes_lie_side_by_side_and_are_narrow() {
        assert_eq!((start(0), class(u64::MAX)), (0, 495));
        for one in 0..495 {
            assert_eq!(start(one) + width(one), start(one + 1), "{one}");
            assert_eq!((class(start(one)), class(start(one + 1) - 1)), (one, one));
            assert!(width(one) == 1 || start(one) / width(one) >= CLASSES_PER_DOUBLING, "{one}");
        }
    }

    #[test]
    fn a_percentile_is_a_sixteenth_off_at_most() {
        let mut times = WaitTimes::default();
        (1..=1_000).for_each(|millis| times.count(Duration::from_millis(millis)));
        assert_eq!(times.total(), 1_000);
        for percent in [1, 10, 50, 90, 99, 100] {
            let (exact, read) = (u64::from(percent) * 10_000, times.percentile(percent).unwrap());
            let off = exact.abs_diff(whole_micros(read));
            assert!(off <= exact / 16, "{percent} %: {read:?}");
        }
        assert_eq!(WaitTimes::default().percentile(50), None);
    }

    #[test]
    fn of_two_waits_the_median_is_the_shorter() {
        let mut times = WaitTimes::default();
        times.count(Duration::from_secs(300));
        times.count(Duration::from_micros(5));
        assert_eq!(times.percentile(50), Some(Duration::from_micros(5)));
    }

    #[test]
    fn counts_add_up_and_survive_as_classes() {
        let of = |lengths: &[u64]| {
            let mut times = WaitTimes::default();
            lengths.iter().for_each(|micros| times.count(Duration::from_micros(*micros)));
            times
        };
        let mut sum = of(&[3, 70_000]);
        sum.add(&of(&[4_000_000_000, 70_001, 0]));
        assert_eq!(sum, of(&[0, 3, 70_000, 70_001, 4_000_000_000]));
        assert_eq!(WaitTimes::from_classes(sum.classes()), Some(sum));
        assert_eq!(WaitTimes::from_classes([(70_000, 1)]), None, "no class begins there");
        assert_eq!(WaitTimes::from_classes([(8, 0)]), Some(WaitTimes::default()));
    }
}
