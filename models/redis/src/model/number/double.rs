//! The scores of sorted sets: C's `double`.
//!
//! The model keeps the bits of a number, and compares, adds and prints them with integers alone. So
//! no order and no digit depends on the machine that runs the simulation.

use std::cmp::Ordering;

use bytes::Bytes;

use super::Decimal;
use super::big::Big;
use super::binary::{Format, Magnitude, Read, sum};

/// A number of 64 bits as IEEE 754 stores it, which is not NaN.
///
/// `-0` and `0` are equal, as in C, but print differently.
#[derive(Clone, Copy, Default)]
pub struct Double(u64);

/// Source: IEEE 754, binary64.
const FORMAT: Format = Format { bits: 53, exponent_min: -1074, exponent_max: 971 };
const SIGN: u64 = 1 << 63;
/// The highest bit of a mantissa, which is stored only for numbers close to zero.
const TOP_BIT: u64 = 1 << 52;
const INFINITE: u64 = 0x7FF << 52;

/// The digits that Redis prints. Source: `networking.c`, `addReplyDouble`: `%.17g`.
const DIGITS: i32 = 17;
/// The first number with more digits than [`DIGITS`].
const TOO_LONG: u64 = 100_000_000_000_000_000;

impl Double {
    /// Reads a number: decimal or hexadecimal, with or without an exponent, or infinity.
    ///
    /// `None` for any other text, and for numbers that are too large or too close to zero.
    ///
    /// Source: `util.c`, `string2d`, and the C standard on `strtod`.
    pub fn parse(text: &[u8]) -> Option<Self> {
        FORMAT.read(text).filter(|read| read.is_in_range).map(Self::from)
    }

    /// Reads the end of a range: a C string, which may begin with spaces. An empty one is 0, and a
    /// number that is too large is infinite.
    ///
    /// Source: `t_zset.c`, `zslParseRange`.
    pub fn parse_end(text: &[u8]) -> Option<Self> {
        if text.is_empty() {
            return Some(Self::default());
        }
        // Source: the C standard on `isspace`.
        let is_space = |byte: &u8| matches!(byte, b' ' | 0x09..=0x0D);
        let start = text.iter().position(|byte| !is_space(byte)).unwrap_or(text.len());
        FORMAT.read(&text[start..]).map(Self::from)
    }

    /// Returns the sum, or `None` if it is not a number.
    pub fn checked_add(self, other: Self) -> Option<Self> {
        match (self.is_infinite(), other.is_infinite()) {
            (true, true) if self != other => None,
            (true, _) => Some(self),
            (_, true) => Some(other),
            _ => {
                let [one, other] = [self, other].map(|it| (it.is_negative(), it.magnitude()));
                let (is_negative, magnitude) = sum(one, other, FORMAT)?;
                // Source: IEEE 754: a sum is -0 only if both numbers are.
                let is_negative = match magnitude {
                    Magnitude::Finite { mantissa: 0, .. } => one.0 && other.0,
                    _ => is_negative,
                };
                Some(Self::new(is_negative, magnitude))
            }
        }
    }

    /// Writes the number with at most 17 digits, and with an exponent if it is very large or very
    /// small.
    ///
    /// Source: `networking.c`, `addReplyDouble`: `%.17g`.
    pub fn to_bytes(self) -> Bytes {
        match self.to_integer() {
            Some(0) => {}
            Some(whole) if whole.unsigned_abs() < TOO_LONG => {
                return Decimal::new(whole).to_bytes();
            }
            _ => {}
        }
        let sign = if self.is_negative() { "-" } else { "" };
        let text = match self.magnitude() {
            Magnitude::Infinite => "inf".to_owned(),
            Magnitude::Finite { mantissa: 0, .. } => "0".to_owned(),
            Magnitude::Finite { mantissa, exponent } => printed(mantissa, exponent),
        };
        Bytes::from(format!("{sign}{text}"))
    }

    /// Writes the number as a listpack holds it: an integer with all its digits.
    ///
    /// Source: `util.c`, `d2string`.
    pub fn to_stored(self) -> Bytes {
        self.to_integer().map_or_else(|| self.to_bytes(), |whole| Decimal::new(whole).to_bytes())
    }

    /// The number if it is an integer of at most 63 bits. Source: `util.c`, `double2ll`.
    fn to_integer(self) -> Option<i64> {
        const BITS_MAX: u32 = 62;
        let Magnitude::Finite { mantissa, exponent } = self.magnitude() else { return None };
        if mantissa == 0 {
            return Some(0);
        }
        let shift = exponent.unsigned_abs();
        let whole = if exponent >= 0 {
            (mantissa.leading_zeros() > shift).then(|| mantissa << shift)
        } else {
            (mantissa.trailing_zeros() >= shift).then(|| mantissa >> shift)
        }?;
        let whole = i64::try_from(whole).ok().filter(|whole| *whole <= 1 << BITS_MAX)?;
        Some(if self.is_negative() { -whole } else { whole })
    }

    fn new(is_negative: bool, magnitude: Magnitude) -> Self {
        let bits = match magnitude {
            Magnitude::Infinite => INFINITE,
            Magnitude::Finite { mantissa, .. } if mantissa < TOP_BIT => mantissa,
            Magnitude::Finite { mantissa, exponent } => {
                let stored = u64::from((exponent - FORMAT.exponent_min).unsigned_abs()) + 1;
                stored << 52 | (mantissa - TOP_BIT)
            }
        };
        Self(if is_negative { bits | SIGN } else { bits })
    }

    fn magnitude(self) -> Magnitude {
        let mantissa = self.0 & (TOP_BIT - 1);
        match (self.0 & INFINITE) >> 52 {
            0x7FF => Magnitude::Infinite,
            0 => Magnitude::Finite { mantissa, exponent: FORMAT.exponent_min },
            stored => Magnitude::Finite {
                mantissa: mantissa | TOP_BIT,
                exponent: FORMAT.exponent_min + stored as i32 - 1,
            },
        }
    }

    const fn is_negative(self) -> bool {
        self.0 & SIGN != 0
    }

    const fn is_infinite(self) -> bool {
        self.0 & !SIGN == INFINITE
    }

    /// The bits of larger numbers are larger integers, apart from the sign.
    const fn order(self) -> i64 {
        let magnitude = (self.0 & !SIGN) as i64;
        if self.is_negative() { -magnitude } else { magnitude }
    }
}

impl From<Read> for Double {
    fn from(read: Read) -> Self {
        Self::new(read.is_negative, read.magnitude)
    }
}

impl Ord for Double {
    fn cmp(&self, other: &Self) -> Ordering {
        self.order().cmp(&other.order())
    }
}

impl PartialOrd for Double {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for Double {
    fn eq(&self, other: &Self) -> bool {
        self.order() == other.order()
    }
}

impl Eq for Double {}

impl std::fmt::Debug for Double {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&String::from_utf8_lossy(&self.to_bytes()))
    }
}

/// Prints `mantissa * 2^exponent` as `%.17g` does. It must not be zero.
fn printed(mantissa: u64, exponent: i32) -> String {
    let (digits, power) = digits(mantissa, exponent);
    let digits = digits.to_string();
    let digits = digits.trim_end_matches('0');
    let place = usize::try_from(power + 1).unwrap_or(0);
    match power {
        ..-4 | DIGITS.. => {
            let (first, rest) = digits.split_at(1);
            let point = if rest.is_empty() { "" } else { "." };
            let sign = if power < 0 { '-' } else { '+' };
            format!("{first}{point}{rest}e{sign}{:02}", power.abs())
        }
        ..0 => format!("0.{}{digits}", "0".repeat(power.abs_diff(-1) as usize)),
        _ if digits.len() <= place => format!("{digits:0<place$}"),
        _ => format!("{}.{}", &digits[..place], &digits[place..]),
    }
}

/// The first 17 digits of `mantissa * 2^exponent`, rounded, and the power of ten of the first one.
fn digits(mantissa: u64, exponent: i32) -> (u64, i32) {
    let bits = i32::try_from(mantissa.ilog2()).unwrap_or(0) + exponent;
    // The logarithm of two is 0.30103. It may be one too many or too few.
    let mut power = (bits * 30_103).div_euclid(100_000);
    loop {
        let (mut numerator, mut denominator) = (Big::from(mantissa), Big::from(1));
        let scale = DIGITS - 1 - power;
        let tens = if scale >= 0 { &mut numerator } else { &mut denominator };
        tens.multiply_by_power_of_ten(scale.unsigned_abs() as usize);
        let twos = if exponent >= 0 { &mut numerator } else { &mut denominator };
        twos.shift_left(exponent.unsigned_abs() as usize);
        let mut digits = numerator.divide_by(&denominator);
        if digits >= TOO_LONG {
            power += 1;
            continue;
        }
        if digits < TOO_LONG / 10 {
            power -= 1;
            continue;
        }
        numerator.shift_left(1);
        let rest = numerator.cmp(&denominator);
        digits += u64::from(rest.is_gt() || rest.is_eq() && digits & 1 == 1);
        return if digits == TOO_LONG { (digits / 10, power + 1) } else { (digits, power) };
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn double(text: &str) -> Double {
        Double::parse(text.as_bytes()).expect("is a number")
    }

    fn text(double: Double) -> String {
        String::from_utf8_lossy(&double.to_bytes()).into_owned()
    }

    /// As Redis 7.0.15 answers `ZADD z SCORE m` and `ZSCORE z m`.
    #[test]
    fn scores_are_printed_as_redis_prints_them() {
        for (given, shown) in [
            ("0", "0"),
            ("-0", "-0"),
            ("1.5", "1.5"),
            ("0.1", "0.10000000000000001"),
            ("-3.14", "-3.1400000000000001"),
            ("1700000000000", "1700000000000"),
            ("9007199254740993", "9007199254740992"),
            ("99999999999999999", "1e+17"),
            ("12345678901234567890", "1.2345678901234567e+19"),
            ("1.00000762939453125", "1.0000076293945312"),
            ("0.0001", "0.0001"),
            ("0.00001", "1.0000000000000001e-05"),
            ("1e100", "1e+100"),
            ("1.7976931348623157e308", "1.7976931348623157e+308"),
            ("5e-324", "4.9406564584124654e-324"),
            ("2.2250738585072014e-308", "2.2250738585072014e-308"),
            ("0x1p-3", "0.125"),
            ("+inf", "inf"),
            ("-Infinity", "-inf"),
        ] {
            assert_eq!(text(double(given)), shown, "{given}");
        }
        for refused in ["", " 1", "1 ", "nan", "1e309", "1e-400", "x", "1\0"] {
            assert!(Double::parse(refused.as_bytes()).is_none(), "{refused:?}");
        }
    }

    #[test]
    fn the_end_of_a_range_is_read_more_leniently() {
        for (given, shown) in
            [("", "0"), (" \t1", "1"), ("1e999", "inf"), ("-1e999", "-inf"), ("1e-999", "0")]
        {
            assert_eq!(Double::parse_end(given.as_bytes()).map(text).as_deref(), Some(shown));
        }
        for refused in [" ", "1 ", "nan", "x"] {
            assert!(Double::parse_end(refused.as_bytes()).is_none(), "{refused:?}");
        }
    }

    #[test]
    fn infinity_and_zero_are_added_as_in_c() {
        let sum = |one, other| double(one).checked_add(double(other)).map(text);
        for (one, other, expected) in [
            ("inf", "1", Some("inf")),
            ("1", "-inf", Some("-inf")),
            ("inf", "-inf", None),
            ("1e308", "1e308", Some("inf")),
            ("-0", "-0", Some("-0")),
            ("-0", "0", Some("0")),
            ("-1", "1", Some("0")),
        ] {
            assert_eq!(sum(one, other).as_deref(), expected, "{one} + {other}");
        }
    }

    proptest! {
        /// The processor and Rust's own library have the same rules.
        #[test]
        #[allow(clippy::float_arithmetic, reason = "compares the model with the processor")]
        fn it_reckons_as_the_machine_does(one: f64, other: f64) {
            let [ours, ours_too] = [one, other].map(|number| Double(number.to_bits()));
            prop_assert_eq!(Some(ours.cmp(&ours_too)), one.partial_cmp(&other));
            let sum = ours.checked_add(ours_too).map(|sum| sum.0);
            prop_assert_eq!(sum, Some((one + other).to_bits()));
            let shown = text(ours);
            prop_assert_eq!(shown.parse::<f64>().map(f64::to_bits), Ok(one.to_bits()));
            prop_assert_eq!(double(&format!("{one:e}")).0, one.to_bits());
            let digits: String = shown.chars().take_while(|it| *it != 'e').filter(char::is_ascii_digit).collect();
            let exact = format!("{one:.16e}");
            let exact: String = exact.chars().take_while(|it| *it != 'e').filter(char::is_ascii_digit).collect();
            prop_assert_eq!(digits.trim_matches('0'), exact.trim_matches('0'));
        }
    }
}
