//! The latencies of a link's next messages.
//!
//! A generator of random numbers takes six lines of the processor's cache, and a cluster of 60 nodes uses 3,540 links. So a
//! link draws several latencies at once, and keeps them in one line. They are those that single draws would give.

use fencepost_core::random::Random;

use super::Latency;

const AHEAD: usize = 6;

#[derive(Clone, Default)]
#[repr(align(64))]
pub(super) struct Draws {
    /// In nanoseconds, the next one last.
    ahead: [u64; AHEAD],
    left: usize,
    /// Made at the first draw: most links of a large network are never used.
    random: Option<Box<Random>>,
}

impl Draws {
    /// Returns the latency of the next message, in nanoseconds.
    #[inline(always)]
    pub fn next(&mut self, latency: &Latency, new_random: impl FnOnce() -> Random) -> u64 {
        if self.left == 0 {
            self.fill(*latency, new_random);
        }
        self.left -= 1;
        self.ahead[self.left]
    }

    /// Drops what is drawn, because the latency or the random numbers of the link change.
    pub const fn forget(&mut self) {
        self.left = 0;
    }

    /// Drops the generator too, so that the next draw makes a new one.
    pub fn restart(&mut self) {
        (self.left, self.random) = (0, None);
    }

    #[inline(never)]
    fn fill(&mut self, latency: Latency, new_random: impl FnOnce() -> Random) {
        let random = self.random.get_or_insert_with(|| Box::new(new_random()));
        latency.draw_all(random, self.ahead.iter_mut().rev());
        self.left = AHEAD;
    }
}

#[cfg(test)]
mod tests {
    use std::num::NonZeroU64;
    use std::time::Duration;

    use fencepost_core::random::OtherFuture;

    use super::*;

    #[test]
    fn latencies_are_those_of_single_draws_before_and_after_a_fork() {
        let latency = Latency::Uniform { min: Duration::ZERO, max: Duration::from_secs(9) };
        let (mut draws, mut single) = (Draws::default(), Random::default());
        let mut compare = |draws: &mut Draws| {
            for _ in 0..3 * AHEAD + 1 {
                assert_eq!(draws.next(&latency, Random::default), latency.draw(&mut single));
            }
        };
        compare(&mut draws);
        let _future = OtherFuture::begin(NonZeroU64::MIN);
        draws.forget();
        compare(&mut draws);
    }
}
