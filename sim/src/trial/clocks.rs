//! The ways in which the fault `clock` makes a clock wrong. Each way is one round of the fault.

use std::time::Duration;

use fencepost_faults::{Action, Fault, Start, show};

use super::bounds::Expiry;

/// A holder stops for at most this long, so that another copy has time to ask for the lock.
const LONGEST_STOP: Duration = Duration::from_secs(1);

/// A fault of this length lasts until the scheduler ends it.
pub const OPEN: Duration = Duration::from_secs(24 * 3600);

/// A fast clock runs at twice the speed, and a slow one at half.
const FAST_PPM: i32 = 1_000_000;
const SLOW_PPM: i32 = -500_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClockFault {
    RivalAhead,
    HolderBehind,
    HolderSlow,
    ServerFast,
    ServerAhead,
}

/// The nodes whose clocks can be wrong.
pub struct Clocks<'c> {
    pub holder: &'c str,
    pub rival: &'c str,
    /// The servers whose clocks decide when the lease ends.
    pub servers: Vec<String>,
}

impl ClockFault {
    /// The step of the server is the last one, because it stays.
    pub const ALL: [Self; 5] = [
        Self::RivalAhead,
        Self::HolderBehind,
        Self::HolderSlow,
        Self::ServerFast,
        Self::ServerAhead,
    ];

    pub const fn is_step(self) -> bool {
        matches!(self, Self::RivalAhead | Self::HolderBehind | Self::ServerAhead)
    }

    /// Returns the faults of the round. The first one is about a clock.
    pub fn faults(self, clocks: &Clocks<'_>, expiry: Expiry) -> Vec<Fault> {
        let now = |length, action| Fault { start: Start::At(Duration::ZERO), length, action };
        let ahead = nanoseconds(expiry.until_taken());
        let step = |node: &str, by_nanos, length| {
            now(length, Action::ClockJump { node: node.to_owned(), by_nanos })
        };
        let rate =
            |node: &str, ppm| now(Some(OPEN), Action::ClockDrift { node: node.to_owned(), ppm });
        let servers = clocks.servers.iter();
        let mut faults = match self {
            Self::RivalAhead => vec![step(clocks.rival, ahead, Some(OPEN))],
            Self::HolderBehind => vec![step(clocks.holder, -ahead, Some(OPEN))],
            Self::HolderSlow => vec![rate(clocks.holder, SLOW_PPM)],
            Self::ServerFast => servers.map(|node| rate(node, FAST_PPM)).collect(),
            Self::ServerAhead => servers.map(|node| step(node, ahead, None)).collect(),
        };
        let pause = now(Some(stop(expiry)), Action::Pause { node: clocks.holder.to_owned() });
        faults.extend(self.is_step().then_some(pause));
        faults
    }
}

/// Returns how long the holder stops at a step. With right clocks, the lease outlasts that.
pub fn stop(expiry: Expiry) -> Duration {
    let millis = (expiry.enough() / 4).min(LONGEST_STOP).as_millis();
    Duration::from_millis(u64::try_from(millis).unwrap_or_default().max(1))
}

pub fn nanoseconds(time: Duration) -> i64 {
    i64::try_from(time.as_nanos()).unwrap_or(i64::MAX)
}

/// Says what the first fault of a round has done.
pub fn describe(action: &Action, holder: &str) -> String {
    match action {
        Action::ClockJump { node, by_nanos } => {
            let way = if *by_nanos < 0 { "back" } else { "ahead" };
            let by = show(Duration::from_nanos(by_nanos.unsigned_abs()));
            format!("the clock of {node} stepped {way} by {by}, and {holder} stopped for a moment")
        }
        Action::ClockDrift { node, ppm } => {
            let speed = if *ppm < 0 { "half" } else { "twice" };
            format!("the clock of {node} ran at {speed} the speed")
        }
        _ => String::new(),
    }
}
