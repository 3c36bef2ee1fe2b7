//! The clocks of one program.

use std::time::Duration;

pub type Nanos = i64;

pub const MICROSECOND: Nanos = 1_000;
pub const MILLISECOND: Nanos = 1_000_000;
pub const SECOND: Nanos = 1_000_000_000;

/// A read takes this time, because some event loops wait until the clock has moved.
pub const READ: Nanos = MICROSECOND;

/// A bit for the id of each wall clock.
pub const WALL_CLOCKS: u32 = 1 << libc::CLOCK_REALTIME
    | 1 << libc::CLOCK_REALTIME_COARSE
    | 1 << libc::CLOCK_REALTIME_ALARM
    | 1 << libc::CLOCK_TAI;

/// The monotonic clock at virtual time zero. Some programs take a reading near zero for "never".
const UPTIME: Nanos = 1_000 * SECOND;
const MILLION: i128 = 1_000_000;

pub fn nanos(duration: Duration) -> Nanos {
    duration.as_nanos().try_into().unwrap_or(Nanos::MAX)
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scale {
    Monotonic,
    Wall,
}

impl Scale {
    pub fn of(clock_id: u64) -> Self {
        let is_wall = WALL_CLOCKS.checked_shr(clock_id as u32).is_some_and(|it| it & 1 == 1);
        if is_wall { Self::Wall } else { Self::Monotonic }
    }
}

/// A reading of a program's own clock. So a step or a new rate also moves a wait in progress.
#[derive(Clone, Copy, Debug)]
pub struct Deadline {
    pub scale: Scale,
    pub at: Nanos,
}

pub struct Clock {
    /// The virtual time of the last change of the rate, and the monotonic clock at that time.
    anchor: (Nanos, Nanos),
    ppm: i64,
    wall_minus_monotonic: Nanos,
    /// Reads have moved the monotonic clock up to here. It stays until virtual time catches up.
    charged: Nanos,
}

impl Clock {
    pub fn new(wall_clock: Nanos) -> Self {
        Self { anchor: (0, UPTIME), ppm: 0, wall_minus_monotonic: wall_clock - UPTIME, charged: 0 }
    }

    pub fn peek(&self, now: Nanos, scale: Scale) -> Nanos {
        self.uncharged(now).max(self.charged).saturating_add(self.offset(scale))
    }

    /// All processes of the program share the charge of a read, so none of them sees an earlier time than another has seen.
    pub fn read(&mut self, now: Nanos, scale: Scale) -> Nanos {
        let reading = self.peek(now, scale);
        self.charged = self.peek(now, Scale::Monotonic).saturating_add(READ);
        reading.max(0)
    }

    /// A program appears to compute for one part in a hundred of its time.
    pub fn read_cpu(&mut self, now: Nanos) -> Nanos {
        (self.read(now, Scale::Monotonic) - UPTIME) / 100 + MILLISECOND
    }

    pub fn after(&self, now: Nanos, span: Nanos) -> Deadline {
        let scale = Scale::Monotonic;
        Deadline { scale, at: self.peek(now, scale).saturating_add(span) }
    }

    pub fn left(&self, now: Nanos, deadline: Deadline) -> Nanos {
        deadline.at.saturating_sub(self.peek(now, deadline.scale)).max(0)
    }

    /// The first virtual time, from `now` on, at which the clock has reached the deadline.
    pub fn due(&self, now: Nanos, deadline: Deadline) -> Nanos {
        if self.left(now, deadline) == 0 {
            return now;
        }
        let own = i128::from(deadline.at)
            - i128::from(self.offset(deadline.scale))
            - i128::from(self.anchor.1);
        let rate = MILLION + i128::from(self.ppm);
        saturate(i128::from(self.anchor.0) + (own * MILLION + rate - 1) / rate)
    }

    pub fn step(&mut self, by: Nanos) {
        self.wall_minus_monotonic = self.wall_minus_monotonic.saturating_add(by);
    }

    pub fn set_rate(&mut self, now: Nanos, ppm: i64) {
        self.anchor = (now, self.uncharged(now));
        self.ppm = ppm.max(-999_999);
    }

    fn uncharged(&self, now: Nanos) -> Nanos {
        let passed = i128::from(now - self.anchor.0);
        saturate(i128::from(self.anchor.1) + passed * (MILLION + i128::from(self.ppm)) / MILLION)
    }

    fn offset(&self, scale: Scale) -> Nanos {
        match scale {
            Scale::Monotonic => 0,
            Scale::Wall => self.wall_minus_monotonic,
        }
    }
}

fn saturate(time: i128) -> Nanos {
    time.try_into().unwrap_or(Nanos::MAX)
}
