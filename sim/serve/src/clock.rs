//! The real clock, as the time of a world that runs on it.
#![expect(clippy::disallowed_methods, reason = "a served world runs on the real clock")]

use std::time::{Duration, Instant, SystemTime};

use fencepost_world::{SimTime, World};

/// The clock of a world that programs outside use.
pub struct Clock {
    /// The simulated time before the first client. It passes at once.
    settled: Duration,
    since: Option<Instant>,
    hosts_set_at: Option<Instant>,
}

impl Clock {
    pub const fn new(settled: Duration) -> Self {
        Self { settled, since: None, hosts_set_at: None }
    }

    /// Starts the clock. Returns false if it runs already.
    pub fn start(&mut self) -> bool {
        let is_new = self.since.is_none();
        // The hosts would otherwise lag by the time that the world has taken to start.
        self.since.get_or_insert_with(|| self.hosts_set_at.unwrap_or_else(Instant::now));
        is_new
    }

    /// Returns the time in the world.
    pub fn now(&self) -> SimTime {
        let elapsed = self.since.map_or(Duration::ZERO, |since| since.elapsed());
        SimTime::after(self.settled + elapsed)
    }

    /// Sets the clocks of the simulated hosts to the current time.
    pub fn set_hosts(&mut self, world: &mut World) {
        self.hosts_set_at = Some(Instant::now());
        world.set_wall_clocks(self.settled, unix_time());
    }
}

/// Returns the time since 1970.
pub fn unix_time() -> Duration {
    SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use fencepost_world::Latency;

    use super::*;

    #[test]
    fn the_time_since_the_hosts_were_set_has_passed_in_the_world() {
        let (settled, delay) = (Duration::from_secs(3), Duration::from_millis(20));
        let mut clock = Clock::new(settled);
        clock.set_hosts(&mut World::new(0, Latency::Fixed(Duration::ZERO)));
        std::thread::sleep(delay);
        assert!(clock.start());
        assert!(clock.now() >= SimTime::after(settled + delay));
    }
}
