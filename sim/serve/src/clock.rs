//! The real clock, as the time of a world that runs on it.
#![expect(clippy::disallowed_methods, reason = "a served world runs on the real clock")]

use std::time::{Duration, Instant, SystemTime};

use fencepost_world::{SimTime, World};

/// The clock of a world that programs outside use.
pub struct Clock {
    /// The simulated time before the first client. It passes at once.
    settled: Duration,
    since: Option<Instant>,
}

impl Clock {
    pub const fn new(settled: Duration) -> Self {
        Self { settled, since: None }
    }

    /// Starts the clock. Returns false if it runs already.
    pub fn start(&mut self) -> bool {
        let is_new = self.since.is_none();
        self.since.get_or_insert_with(Instant::now);
        is_new
    }

    /// Returns the time in the world.
    pub fn now(&self) -> SimTime {
        let elapsed = self.since.map_or(Duration::ZERO, |since| since.elapsed());
        SimTime::after(self.settled + elapsed)
    }

    /// Sets the clocks of the simulated hosts to the current time.
    pub fn set_hosts(&self, world: &mut World) {
        world.set_wall_clocks(self.settled, unix_time());
    }
}

/// Returns the time since 1970.
pub fn unix_time() -> Duration {
    SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default()
}
