//! A fault in words: one line, the same everywhere.

use std::fmt;
use std::time::Duration;

use crate::kind::{Aim, Detail};
use crate::plan::{Action, Fault, Start, Trigger};

/// Formats a duration in its largest whole unit: `90s`, `1500ms`, `250us`, `7ns`.
///
/// ```
/// use std::time::Duration;
/// assert_eq!(fencepost_faults::show(Duration::from_millis(1500)), "1500ms");
/// assert_eq!(fencepost_faults::show(Duration::ZERO), "0s");
/// ```
pub fn show(duration: Duration) -> String {
    let nanos = duration.as_nanos();
    for (unit, size) in [("s", 1_000_000_000), ("ms", 1_000_000), ("us", 1_000)] {
        if nanos.is_multiple_of(size) {
            return format!("{}{unit}", nanos / size);
        }
    }
    format!("{nanos}ns")
}

/// Formats a duration as a number of this unit, rounded down to some decimal places. The caller names the unit.
///
/// ```
/// use std::time::Duration;
/// let (time, second) = (Duration::from_millis(1_059), Duration::from_secs(1));
/// assert_eq!([1, 2, 4].map(|places| fencepost_faults::rounded(time, second, places)), ["1", "1.05", "1.059"]);
/// ```
pub fn rounded(duration: Duration, unit: Duration, places: u32) -> String {
    let (nanos, unit, places) = (duration.as_nanos(), unit.as_nanos().max(1), places.min(9));
    let fraction = nanos % unit * 10_u128.pow(places) / unit;
    let text = format!("{}.{fraction:0width$}", nanos / unit, width = places as usize);
    text.trim_end_matches('0').trim_end_matches('.').to_owned()
}

/// Formats a signed number of nanoseconds like [`show`], with a sign: `+5s`, `-250ms`.
pub fn show_signed(nanos: i64) -> String {
    let sign = if nanos < 0 { '-' } else { '+' };
    format!("{sign}{}", show(Duration::from_nanos(nanos.unsigned_abs())))
}

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.action, self.start)?;
        match self.length {
            Some(length) if self.counts_from_message => {
                write!(f, " for {} from its sending", show(length))
            }
            Some(length) => write!(f, " for {}", show(length)),
            None => Ok(()),
        }
    }
}

impl fmt::Display for Start {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::At(at) => write!(f, "at {}", show(*at)),
            Self::When(trigger) => trigger.fmt(f),
        }
    }
}

impl fmt::Display for Trigger {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.after.is_zero() {
            f.write_str("at ")?;
        } else {
            write!(f, "{} after ", show(self.after))?;
        }
        let node = self.node.as_deref().unwrap_or("anybody");
        let ending = if node.ends_with('s') { "'" } else { "'s" };
        write!(f, "{node}{ending} {}", self.event)?;
        if self.nth > 1 { write!(f, " no. {}", self.nth) } else { Ok(()) }
    }
}

impl fmt::Display for Action {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.kind().in_files(), self.target())?;
        if let Some(variant) = self.kind().row().variant {
            write!(f, " ({})", variant.remark)?;
        }
        let (_, details) = self.parts();
        match (self.kind().row().detail, details.message) {
            (Detail::Longer(_), _) => write!(f, " by {}", show(details.by)),
            (Detail::Shift(_), _) => write!(f, " by {}", show_signed(details.by_nanos)),
            (Detail::Drift(_), _) => write!(f, " by {:+} ppm", details.ppm),
            (Detail::Name(_), Some(name)) => write!(f, " ({name})"),
            (Detail::Name(_), None) | (Detail::None, _) => Ok(()),
        }
    }
}

impl Action {
    /// Returns the target of the action: `buyer-1`, `buyer-1 | redis`, `redis -> buyer-2`.
    #[doc(hidden)]
    pub fn target(&self) -> String {
        let (one, other) = self.sides();
        let one = one.join(" ");
        let sign = match self.kind().row().aim {
            Aim::Between => "|",
            Aim::FromTo | Aim::Message => "->",
            _ => return one,
        };
        let other = if other.is_empty() { "everybody else".to_owned() } else { other.join(" ") };
        format!("{one} {sign} {other}")
    }

    /// Describes the action by its effect, such as `buyer-1 stops for 15 s`. The caller has the words for the two
    /// sides and for the length.
    #[doc(hidden)]
    pub fn clause(
        &self,
        one: &str,
        other: &str,
        lasting: &str,
        show: fn(Duration) -> String,
    ) -> String {
        let (_, details) = self.parts();
        let step = show(Duration::from_nanos(details.by_nanos.unsigned_abs()));
        // The parts between the braces are at the odd places.
        let parts = self.kind().row().clause.split(['{', '}']).enumerate();
        let filled = parts.map(|(place, part)| match (place % 2, part) {
            (1, "one") => one,
            (1, "other") => other,
            (1, "lasting") => lasting,
            (1, "step") => &step,
            (1, "forward") if details.by_nanos < 0 => "back",
            (1, "fast") if details.ppm < 0 => "slow",
            _ => part,
        });
        filled.collect()
    }
}
