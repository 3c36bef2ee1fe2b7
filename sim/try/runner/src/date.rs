//! The date at which the clocks of a run begin.

use std::fmt;
use std::ops::RangeInclusive;
use std::str::FromStr;
use std::time::Duration;

use serde::{Serialize, Serializer};
use toml::value::{Datetime, Offset};

/// The default is 2025-01-01. It is fixed, so that runs repeat. It lies in the past, so that no program takes the
/// user's files for old and removes them.
const EPOCH: Duration = Duration::from_secs(1_735_689_600);

const DAY: u64 = 86_400;

/// Each fourth of these years is a leap year, and a clock can step back in all of them.
const YEARS: RangeInclusive<u16> = 1971..=2099;

/// The seconds since 1970.
#[doc(hidden)]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Date(u64);

impl Date {
    pub(crate) const fn at(unix_time: Duration) -> Self {
        Self(unix_time.as_secs())
    }

    pub(crate) const fn unix_time(self) -> Duration {
        Duration::from_secs(self.0)
    }
}

impl Default for Date {
    fn default() -> Self {
        Self::at(EPOCH)
    }
}

/// Returns each year and month since 1970, with the number of days before it.
fn months() -> impl Iterator<Item = ((u16, u8), u64)> {
    let all = (1970..=YEARS.end() + 1).flat_map(|year| (1..=12).map(move |month| (year, month)));
    all.scan(0, |days, (year, month)| {
        let length = match month {
            2 => 28 + u64::from(year.is_multiple_of(4)),
            4 | 6 | 9 | 11 => 30,
            _ => 31,
        };
        Some(((year, month), std::mem::replace(days, *days + length)))
    })
}

fn seconds(Datetime { date, time, offset }: Datetime) -> Option<u64> {
    let date = date.filter(|it| YEARS.contains(&it.year))?;
    let days = months().find(|it| it.0 == (date.year, date.month))?.1 + u64::from(date.day) - 1;
    let parts = time.map_or([0; 3], |it| [it.hour, it.minute, it.second.unwrap_or(0)]);
    let of_day = parts.into_iter().fold(0, |sum, part| sum * 60 + u64::from(part));
    let ahead = if let Some(Offset::Custom { minutes }) = offset { minutes } else { 0 };
    (days * DAY + of_day).checked_add_signed(-60 * i64::from(ahead))
}

/// Rewrites the forms of `date`: slashes, `UTC`, and an offset without a colon.
fn in_toml(text: &str) -> String {
    let mut text = text
        .trim()
        .trim_end_matches("UTC")
        .trim_end()
        .replace('/', "-")
        .replace(" +", "+")
        .replace(" -", "-");
    if text.contains(':')
        && text.rfind(['+', '-']).is_some_and(|at| text[at + 1..].len() == 4 && text.is_ascii())
    {
        text.insert(text.len() - 2, ':');
    }
    text
}

impl FromStr for Date {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if ["now", "today"].iter().any(|it| text.trim().eq_ignore_ascii_case(it)) {
            return Ok(Self::at(fencepost_serve::clock::unix_time()));
        }
        in_toml(text).parse().ok().and_then(seconds).map(Self).ok_or_else(|| {
            let (first, last) = YEARS.into_inner();
            format!("accepted are `now` and a date from {first} to {last}, such as 2026-03-01 or 2026-03-01T10:30:00Z")
        })
    }
}

impl fmt::Display for Date {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (days, rest) = (self.0 / DAY, self.0 % DAY);
        let ((year, month), before) =
            months().take_while(|it| it.1 <= days).last().unwrap_or_default();
        let (day, hour, minute, second) =
            (days - before + 1, rest / 3600, rest / 60 % 60, rest % 60);
        write!(f, "{year}-{month:02}-{day:02}T{hour:02}:{minute:02}:{second:02}Z")
    }
}

impl Serialize for Date {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_date_is_read_as_people_type_it() {
        assert_eq!("2025-01-01".parse(), Ok(Date::default()));
        let read = |text: &str| text.parse::<Date>().map(|it| it.to_string());
        assert_eq!(read("2028-03-01 00:30+01:00").unwrap(), "2028-02-29T23:30:00Z");
        for text in ["2026/03/01 15:30:00 UTC", "2026-03-01T10:30-0500", "2026-03-01 16:30 +0100"] {
            assert_eq!(read(text).unwrap(), "2026-03-01T15:30:00Z");
        }
        for text in ["2026-02-30", "10:00:00", "1969-12-31", "9999-01-01", "soon"] {
            assert!(read(text).is_err(), "{text}");
        }
    }
}
