//! Reads a time as programs write it.

use std::time::Duration;

use fencepost_faults::toml::parse_duration;

/// The words around a number and its unit, in Go, Java, C#, Python, Ruby and Rust.
const AROUND: [&str; 9] =
    ["time", "duration", "timespan", "timeunit", "timedelta", "datetime", "tomillis", "from", "l"];

const UNITS: [(&[&str], &str); 5] = [
    (&["millisecond", "milli"], "1ms"),
    (&["second", "sec"], "1s"),
    (&["minute"], "1m"),
    (&["hour"], "1h"),
    (&["day"], "24h"),
];

const BILLION: u128 = 1_000_000_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Typed {
    Time(Duration),
    /// A number without a unit, in billionths.
    Number(u128),
}

impl Typed {
    /// `None` if the text is no time and no number.
    pub fn read(text: &str) -> Option<Self> {
        let text = text.trim().trim_matches(['"', '\'']).to_lowercase();
        let text = text.trim_end_matches(".total_seconds()").trim_end_matches(".to_i").to_owned();
        if let Some((whole, by)) = text.split_once('/') {
            let by = by.trim().parse().ok()?;
            return product(whole)?.in_unit(None)?.checked_div(by).map(Self::Time);
        }
        let time =
            parse_duration(&text).ok().or_else(|| iso_8601(&text)).or_else(|| time_span(&text));
        time.map(Self::Time).or_else(|| product(&text))
    }

    /// `None` for a number other than zero, if there is no unit.
    pub fn in_unit(self, unit: Option<&str>) -> Option<Duration> {
        match self {
            Self::Time(time) => Some(time),
            Self::Number(0) => Some(Duration::ZERO),
            Self::Number(number) => times(number, &format!("1{}", unit?)),
        }
    }
}

/// A product that is too large gives the longest time, which every key refuses.
fn times(billionths: u128, unit: &str) -> Option<Duration> {
    let nanos = billionths.saturating_mul(parse_duration(unit).ok()?.as_nanos()) / BILLION;
    Some(Duration::from_nanos(u64::try_from(nanos).unwrap_or(u64::MAX)))
}

/// Reads numbers with `*` between them, and at most one unit: `60*1000L`, `8*time.second`, `duration.ofseconds(30)`.
fn product(text: &str) -> Option<Typed> {
    let (mut product, mut unit) = (BILLION, None);
    for factor in text.split('*') {
        if !factor.chars().all(|it| it.is_ascii_alphanumeric() || "._(),=: ".contains(it)) {
            return None;
        }
        let had_unit = unit.is_some();
        for word in factor
            .split(|it: char| !it.is_alphabetic())
            .filter(|it| !it.is_empty() && !AROUND.contains(it))
        {
            let word =
                word.trim_start_matches("of").trim_start_matches("from").trim_end_matches('s');
            if unit.replace(UNITS.iter().find(|it| it.0.contains(&word))?.1).is_some() {
                return None;
            }
        }
        let factor = factor.replace('_', "");
        let numbers = factor
            .split(|it: char| !it.is_ascii_digit() && it != '.')
            .map(|it| it.trim_end_matches('.'));
        match numbers.filter(|it| !it.is_empty()).collect::<Vec<_>>()[..] {
            [] if unit.is_some() && !had_unit => {}
            [number] => product = product.checked_mul(billionths(number)?)? / BILLION,
            _ => return None,
        }
    }
    // `timedelta(5)` and `time.Duration(5)` have units of their own.
    let is_number = !text.contains(|it: char| it.is_alphabetic() && it != 'l');
    unit.map_or(is_number.then_some(Typed::Number(product)), |unit| {
        times(product, unit).map(Typed::Time)
    })
}

fn billionths(number: &str) -> Option<u128> {
    let (whole, part) = number.split_once('.').unwrap_or((number, ""));
    (part.len() <= 9).then(|| format!("{whole}{part:0<9}").parse().ok())?
}

/// Reads the text of a `TimeSpan` of .NET: `00:00:30`, `1.02:00:00.5`.
fn time_span(text: &str) -> Option<Duration> {
    let [hours, minutes, seconds] = text.split(':').collect::<Vec<_>>()[..] else { return None };
    let (days, hours) = hours.split_once('.').unwrap_or(("0", hours));
    iso_8601(&format!("p{days}dt{hours}h{minutes}m{seconds}s"))
}

/// Reads a time as Java's `Duration.parse` does, in lower case: `pt10m`, `p1dt0.5s`.
fn iso_8601(text: &str) -> Option<Duration> {
    let text = text.strip_prefix('p')?;
    let (days, time) = text.split_once('t').unwrap_or((text, ""));
    let days = match days {
        "" if !time.is_empty() => 0,
        days => days.strip_suffix('d')?.parse().ok()?,
    };
    let parts = time.split_inclusive(['h', 'm', 's']);
    let mut parts = parts.map(|part| fencepost_faults::toml::parse_duration(part).ok());
    parts.try_fold(Duration::from_secs(24 * 3600).checked_mul(days)?, |sum, part| {
        sum.checked_add(part?)
    })
}
