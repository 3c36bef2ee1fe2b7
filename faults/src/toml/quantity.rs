//! Quantities with their unit: durations (`"1.5s"`) and sizes (`"2GiB"`), by integer arithmetic.

use std::time::Duration;

/// The longest duration that a file may hold: a hundred years of 365 days. Sums of a few such
/// durations still fit into 64 bits of nanoseconds.
pub const MAX_DURATION: Duration = Duration::from_secs(100 * 365 * 24 * 3600);

/// Why a text is not a quantity.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum QuantityError {
    /// The text is not digits with a known unit.
    #[error("is not a number with a unit")]
    Form,
    /// The text has digits without a unit.
    #[error("has no unit")]
    NoUnit,
    /// The text has a minus sign where only positive values are allowed.
    #[error("is negative")]
    Negative,
    /// The value is above the limit.
    #[error("is too large")]
    TooLarge,
    /// The value has a fraction of the smallest unit.
    #[error("is not a whole number of the smallest unit")]
    TooFine,
}

/// A unit: how it is written, how else people write it, and how many of the smallest unit it is.
struct Unit {
    name: &'static str,
    also: &'static [&'static str],
    size: u64,
}

const fn unit(name: &'static str, also: &'static [&'static str], size: u64) -> Unit {
    Unit { name, also, size }
}

/// The largest first, in nanoseconds. Durations are written in hours at most.
const DURATION_UNITS: &[Unit] = &[
    unit("w", &["week", "weeks"], 604_800_000_000_000),
    unit("d", &["day", "days"], 86_400_000_000_000),
    unit("h", &["hr", "hrs", "hour", "hours"], 3_600_000_000_000),
    unit("m", &["min", "mins", "minute", "minutes"], 60_000_000_000),
    unit("s", &["sec", "secs", "second", "seconds"], 1_000_000_000),
    unit("ms", &["msec", "msecs", "millis", "millisecond", "milliseconds"], 1_000_000),
    unit("us", &["µs", "μs", "usec", "usecs", "micros", "microsecond", "microseconds"], 1_000),
    unit("ns", &["nsec", "nsecs", "nanos", "nanosecond", "nanoseconds"], 1),
];

/// `GB` is missing: it has two meanings.
const SIZE_UNITS: &[Unit] = &[
    unit("GiB", &[], 1 << 30),
    unit("MiB", &[], 1 << 20),
    unit("KiB", &[], 1 << 10),
    unit("B", &["byte", "bytes"], 1),
];

/// The units of `redis.conf`. Source: `util.c`, `memtoull`.
const REDIS_SIZE_UNITS: &[Unit] = &[
    unit("GiB", &["gb"], 1 << 30),
    unit("g", &[], 1_000_000_000),
    unit("MiB", &["mb"], 1 << 20),
    unit("m", &[], 1_000_000),
    unit("KiB", &["kb"], 1 << 10),
    unit("k", &[], 1_000),
    unit("B", &["byte", "bytes"], 1),
];

/// Reads a duration: `10s`, `1500ms`, `250us`, `7ns`, `2m`, `1h`. It also accepts decimals such as
/// `1.5s`, several units in a row such as `1m30s`, and other spellings that have one meaning, such
/// as `10 sec` and `1 day`.
///
/// ```
/// use std::time::Duration;
/// use fencepost_faults::toml::{QuantityError, parse_duration};
/// assert_eq!(parse_duration("1.5s"), Ok(Duration::from_millis(1500)));
/// assert_eq!(parse_duration("1 min 30 s"), Ok(Duration::from_secs(90)));
/// assert_eq!(parse_duration("10"), Err(QuantityError::NoUnit));
/// assert_eq!(parse_duration("0.5ns"), Err(QuantityError::TooFine));
/// ```
///
/// # Errors
///
/// The text has another form, or the duration is longer than [`MAX_DURATION`].
pub fn parse_duration(text: &str) -> Result<Duration, QuantityError> {
    let duration = Duration::from_nanos(parse(text, DURATION_UNITS)?);
    if duration > MAX_DURATION { Err(QuantityError::TooLarge) } else { Ok(duration) }
}

/// Reads a number of bytes: `2GiB`, `512MiB`, `64KiB`, `1024B`.
///
/// # Errors
///
/// The text has another form, or the number is 16 EiB or more.
pub fn parse_size(text: &str) -> Result<u64, QuantityError> {
    parse(text, SIZE_UNITS)
}

/// Reads a number of bytes in the notation of `redis.conf` (`100mb`, `1gb`, `1048576`) or of
/// [`parse_size`].
///
/// # Errors
///
/// The text has another form, or the number is 16 EiB or more.
pub fn parse_redis_size(text: &str) -> Result<u64, QuantityError> {
    match parse(text, REDIS_SIZE_UNITS) {
        Err(QuantityError::NoUnit) => parse(&format!("{text}B"), REDIS_SIZE_UNITS),
        size => size,
    }
}

/// Formats a number of bytes in its largest whole unit.
///
/// ```
/// assert_eq!(fencepost_faults::toml::show_size(3 << 29), "1536MiB");
/// ```
pub fn show_size(bytes: u64) -> String {
    let largest = SIZE_UNITS.iter().find(|unit| bytes.is_multiple_of(unit.size));
    largest.map_or_else(String::new, |unit| format!("{}{}", bytes / unit.size, unit.name))
}

/// Numbers with their units, the largest unit first.
fn parse(text: &str, units: &[Unit]) -> Result<u64, QuantityError> {
    let mut rest = text.trim();
    if rest.starts_with(['-', '−']) {
        return Err(QuantityError::Negative);
    }
    rest = rest.strip_prefix('+').unwrap_or(rest);
    let (mut sum, mut smallest) = (0_u64, u64::MAX);
    while !rest.is_empty() || smallest == u64::MAX {
        let (number, after) = split_at(rest, |c| c.is_ascii_digit() || matches!(c, '.' | '_'));
        let (name, after) = split_at(after.trim_start(), char::is_alphabetic);
        let number = Number::parse(number).ok_or(QuantityError::Form)?;
        if name.is_empty() && after.is_empty() {
            return Err(QuantityError::NoUnit);
        }
        let size = size_of(name, units).ok_or(QuantityError::Form)?;
        if size >= smallest {
            return Err(QuantityError::Form);
        }
        sum = sum.checked_add(number.times(size)?).ok_or(QuantityError::TooLarge)?;
        (rest, smallest) = (after.trim_start(), size);
    }
    Ok(sum)
}

fn split_at(text: &str, belongs: impl Fn(char) -> bool) -> (&str, &str) {
    text.split_at(text.find(|c| !belongs(c)).unwrap_or(text.len()))
}

/// A unit's size by its name, in any letter case.
fn size_of(name: &str, units: &[Unit]) -> Option<u64> {
    let is_meant = |known: &&str| known.to_lowercase() == name.to_lowercase();
    let unit = units.iter().find(|unit| is_meant(&unit.name) || unit.also.iter().any(is_meant));
    unit.map(|unit| unit.size)
}

/// A decimal number.
struct Number<'t> {
    whole: String,
    fraction: &'t str,
}

impl<'t> Number<'t> {
    /// `10`, `1.5`, `.5`, `1_000`: digits on at least one side of the point.
    fn parse(text: &'t str) -> Option<Self> {
        let (whole, fraction) = text.split_once('.').unwrap_or((text, ""));
        let is_good = |part: &str| part.bytes().all(|b| b.is_ascii_digit());
        let grouped = !whole.starts_with('_') && !whole.ends_with('_') && !whole.contains("__");
        let whole = whole.replace('_', "");
        let has_digits = !whole.is_empty() || !fraction.is_empty();
        (grouped && has_digits && is_good(&whole) && is_good(fraction))
            .then_some(Self { whole, fraction })
    }

    /// So many of a unit, in the smallest unit.
    fn times(&self, size: u64) -> Result<u64, QuantityError> {
        let whole = if self.whole.is_empty() { "0" } else { &self.whole };
        let whole: u64 = whole.parse().map_err(|_| QuantityError::TooLarge)?;
        let whole = whole.checked_mul(size).ok_or(QuantityError::TooLarge)?;
        whole.checked_add(part_of(self.fraction, size)?).ok_or(QuantityError::TooLarge)
    }
}

/// `0.fraction` of a unit, in the smallest unit; it has to come out even.
fn part_of(fraction: &str, size: u64) -> Result<u64, QuantityError> {
    let digits = fraction.trim_end_matches('0');
    if digits.is_empty() {
        return Ok(0);
    }
    // A week has 15 digits of nanoseconds and few more twos: more digits than fit into 128 bits cannot come out even.
    let digit_count = u32::try_from(digits.len()).map_err(|_| QuantityError::TooFine)?;
    let scale = 10_u128.checked_pow(digit_count).ok_or(QuantityError::TooFine)?;
    let digits: u128 = digits.parse().map_err(|_| QuantityError::TooFine)?;
    let product = digits.checked_mul(u128::from(size)).ok_or(QuantityError::TooFine)?;
    if !product.is_multiple_of(scale) {
        return Err(QuantityError::TooFine);
    }
    u64::try_from(product / scale).map_err(|_| QuantityError::TooLarge)
}
