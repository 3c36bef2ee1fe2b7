//! The sizes of focused faults. They lie at the edges of the scenario's own timeouts, or are short.

use std::time::Duration;

use super::focused::Focus;
use crate::choices::Choices;
use crate::kind::{Detail, Details, End, NOTHING, Row};
use crate::stage::Stage;

/// The timeouts of a scenario.
pub struct Edges(Vec<Duration>);

/// Shorter than any timeout. A process that restarts as fast is back before its clients give up.
const SHORT_MILLIS: [u64; 4] = [1, 10, 100, 500];

/// Longer than any run, and short enough for every file.
const LONGEST: Duration = Duration::from_secs(365 * 24 * 3_600);

impl Edges {
    pub fn new(stage: &Stage, focus: &Focus) -> Self {
        let timeouts = focus.timeouts.clone();
        Self(if timeouts.is_empty() { vec![stage.ttl] } else { timeouts })
    }

    pub fn details(&self, choices: &mut impl Choices, detail: Detail) -> Details {
        match detail {
            Detail::None | Detail::Name(_) => NOTHING,
            Detail::Longer(_) => Details { by: self.time(choices), ..NOTHING },
            Detail::Shift(_) => {
                const HOUR: Duration = Duration::from_secs(3_600);
                let by =
                    if choices.ratio(1, 3) { self.above(choices).saturating_mul(2) } else { HOUR };
                let by = i64::try_from(by.as_nanos()).unwrap_or(i64::MAX);
                Details { by_nanos: if choices.ratio(1, 4) { -by } else { by }, ..NOTHING }
            }
            Detail::Drift(_) => {
                let ppm = if choices.ratio(1, 2) { 500_000 } else { 100_000 };
                // A slow clock believes in a lease that is over.
                Details { ppm: if choices.ratio(1, 3) { ppm } else { -ppm }, ..NOTHING }
            }
        }
    }

    /// `None` for ever, or for an instant.
    pub fn length(&self, choices: &mut impl Choices, row: &Row) -> Option<Duration> {
        match (row.end, row.detail) {
            (End::AtOnce, _) => None,
            (End::Restart, _) => match choices.below(6) {
                0..=2 => Some(short(choices)),
                3 => Some(self.time(choices)),
                _ => None,
            },
            (End::SetBack, _) | (End::Later, Detail::Drift(_)) if choices.ratio(1, 2) => None,
            (End::SetBack, _) => Some(self.above(choices) / 2),
            // A message that is late within its sender's lease meets the sender's next turn.
            (End::Later, Detail::Name(_)) if choices.ratio(1, 2) => {
                Some(self.tenths(choices, &[1, 2, 3, 4, 5]))
            }
            (End::Later, _) => Some(self.time(choices)),
        }
    }

    /// Half of the times are longer than a timeout. The others are a part of one, or short.
    fn time(&self, choices: &mut impl Choices) -> Duration {
        match choices.below(4) {
            0 => short(choices),
            1 => self.tenths(choices, &[1, 2, 5]),
            _ => self.above(choices),
        }
    }

    /// Draws a length just above a timeout, or one that every node notices.
    pub fn above(&self, choices: &mut impl Choices) -> Duration {
        self.tenths(choices, &[11, 15, 20, 50])
    }

    fn tenths(&self, choices: &mut impl Choices, tenths: &[u32]) -> Duration {
        let timeout = choices.pick(&self.0).copied().unwrap_or_default();
        let tenths = choices.pick(tenths).copied().unwrap_or(10);
        (timeout / 10).saturating_mul(tenths).clamp(Duration::from_millis(1), LONGEST)
    }
}

fn short(choices: &mut impl Choices) -> Duration {
    Duration::from_millis(choices.pick(&SHORT_MILLIS).copied().unwrap_or(1))
}
