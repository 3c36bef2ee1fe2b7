//! Finds a lock that stays on the server after its copy has said `released`.

use std::time::Duration;

use crate::scenario::FaultKind;
use crate::world::{Run, SimTime};
use crate::writing::words;

/// A copy sends its release within this time after the line.
const SOON: Duration = Duration::from_secs(1);

#[derive(Clone, Copy, Debug)]
pub struct Leftover {
    pub copy: usize,
    pub granted: SimTime,
    /// The time of the line.
    pub since: SimTime,
    /// When the lease ended.
    pub until: Option<SimTime>,
    /// Whether the copy has sent any command for the lock since. Some libraries shorten the lease on purpose.
    pub has_asked: bool,
    /// Whether another copy waited when the lease ended.
    pub was_wanted: bool,
}

impl Leftover {
    /// Whether the lock has stayed although no fault kept the copy from its release.
    pub fn is_mistake(&self, run: &Run, end: SimTime) -> bool {
        let until = self.until.unwrap_or(end);
        let is_hindered = run.faults.iter().any(|it| {
            let Some(began) = it.began_at.filter(|at| *at <= until) else { return false };
            match (it.fault.kind(), it.fault.length) {
                (FaultKind::HoldMessage | FaultKind::ClockJump, _) => false,
                (FaultKind::Pause, Some(length)) => began + length > self.since,
                (FaultKind::DropConnection, _) => began >= self.granted,
                (_, length) => length.is_none_or(|length| began + length >= self.granted),
            }
        });
        !is_hindered && until.saturating_since(self.since) > SOON
    }

    pub fn describe(&self, name: &str, end: SimTime) -> String {
        let length = words::seconds(self.until.unwrap_or(end).saturating_since(self.since));
        let cause =
            if self.has_asked { "its commands did not free it" } else { "it sent no release" };
        format!(
            "{name} was done with the lock (`released`) at {}, but {cause}: the lock stayed on the server for {length} more",
            self.since
        )
    }
}
