//! Fractions as Redis calculates them: C's `long double`, which has a mantissa of 64 bits on
//! x86-64.
//!
//! The model reads, adds and prints them with integers alone. It rounds as the processor and the C
//! library do: to the nearest number, and to the even one of two that are equally near. So no digit
//! of a sum depends on the machine that runs the simulation.

use bytes::Bytes;

use super::big::Big;
use super::binary::{Format, Magnitude, Read, sum};

/// A number of this format, or infinity.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LongDouble {
    is_negative: bool,
    magnitude: Magnitude,
}

/// Source: the x86 extended-precision format, 15 bits of exponent.
const FORMAT: Format = Format { bits: 64, exponent_min: -16_445, exponent_max: 16_320 };

/// Digits behind the point. Source: `util.c`, `ld2string`, `LD_STR_HUMAN`: `%.17Lf`.
const FRACTION_DIGITS: usize = 17;

impl LongDouble {
    pub const ZERO: Self = Self { is_negative: false, magnitude: Magnitude::ZERO };

    /// Reads a number: decimal or hexadecimal, with or without an exponent, or infinity.
    ///
    /// `None` for any other text, and for numbers that are too large or too close to zero.
    ///
    /// Source: `util.c`, `string2ld`, and the C standard on `strtold`.
    pub fn parse(text: &[u8]) -> Option<Self> {
        let Read { is_negative, magnitude, is_in_range } = FORMAT.read(text)?;
        is_in_range.then_some(Self { is_negative, magnitude })
    }

    /// Returns false if the number is infinite.
    pub fn is_finite(self) -> bool {
        self.magnitude != Magnitude::Infinite
    }

    /// Returns the sum, or `None` if it is infinite or not a number.
    pub fn checked_add(self, other: Self) -> Option<Self> {
        let [one, other] = [self, other].map(|it| (it.is_negative, it.magnitude));
        let (is_negative, magnitude) = sum(one, other, FORMAT)?;
        Some(Self { is_negative, magnitude }).filter(|sum| sum.is_finite())
    }

    /// Writes the number with at most 17 digits after the point, without zeros at the end.
    ///
    /// Source: `util.c`, `ld2string`, `LD_STR_HUMAN`.
    pub fn to_bytes(self) -> Bytes {
        let Magnitude::Finite { mantissa, exponent } = self.magnitude else {
            return Bytes::from_static(if self.is_negative { b"-inf" } else { b"inf" });
        };
        let mut digits = hundred_quadrillionths(mantissa, exponent).into_decimal();
        if digits.is_empty() {
            return Bytes::from_static(b"0");
        }
        let missing = (FRACTION_DIGITS + 1).saturating_sub(digits.len());
        digits.splice(0..0, std::iter::repeat_n(b'0', missing));
        let fraction = digits.split_off(digits.len() - FRACTION_DIGITS);
        let last = fraction.iter().rposition(|digit| *digit != b'0');
        let sign: &[u8] = if self.is_negative { b"-" } else { b"" };
        match last {
            Some(last) => [sign, &digits, b".", &fraction[..=last]].concat().into(),
            None => [sign, &digits].concat().into(),
        }
    }
}

/// How often 10^-17 goes into a number, to the nearest.
fn hundred_quadrillionths(mantissa: u64, exponent: i32) -> Big {
    let mut number = Big::from(mantissa);
    number.multiply_by_power_of_ten(FRACTION_DIGITS);
    let shift = exponent.unsigned_abs() as usize;
    if exponent >= 0 {
        number.shift_left(shift);
    } else {
        number.round_away_bits(shift);
    }
    number
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sum(one: &str, other: &str) -> Option<String> {
        let number = |text: &str| LongDouble::parse(text.as_bytes()).expect("is a number");
        let sum = number(one).checked_add(number(other))?.to_bytes();
        Some(String::from_utf8_lossy(&sum).into_owned())
    }

    #[test]
    fn sums_are_those_of_redis() {
        for (one, other, expected) in [
            ("0.1", "0.2", "0.3"),
            ("10.50", "0.1", "10.6"),
            ("5.0e3", "2.0e2", "5200"),
            ("1", "-1", "0"),
            ("-0", "-0.0", "0"),
            ("3", "-3.000000000000000001", "0"),
            ("0x1.8p1", ".5", "3.5"),
            ("17179869184", "1.1", "17179869185.09999999962747097"),
            ("9223372036854775807", "1", "9223372036854775808"),
            ("9223372036854775807", "0.5", "9223372036854775807.5"),
            ("1e30", "1", "1000000000000000000024696061952"),
            ("-1.5", "1e-17", "-1.49999999999999999"),
            ("1e-4940", "1e-4950", "0"),
        ] {
            assert_eq!(sum(one, other).as_deref(), Some(expected), "{one} + {other}");
        }
        let largest = "1.18973149535723176502e4932";
        assert_eq!(sum(largest, largest), None);
        assert_eq!(sum("inf", "1"), None);
        assert_eq!(sum("-infinity", "inf"), None);
    }

    #[test]
    fn what_is_no_number_is_refused() {
        for text in [
            "",
            " 1",
            "1 ",
            "-",
            ".",
            "e1",
            "1e",
            "1e+",
            "0x",
            "0x.",
            "0x1p",
            "1,5",
            "nan",
            "i",
            "1e4933",
            "-1e99999999999",
            "1e-4951",
            "0x1p-16446",
            "1\0",
        ] {
            assert_eq!(LongDouble::parse(text.as_bytes()), None, "{text:?}");
        }
        let long = |digits: usize| LongDouble::parse("0".repeat(digits).as_bytes());
        assert_eq!(long(5119), Some(LongDouble::ZERO));
        assert_eq!(long(5120), None);
        for text in ["+1", "1.", ".5", "1E+2", "0e99999999999", "0x1P-2", "1e4932", "2e-4951", "-0"]
        {
            assert!(LongDouble::parse(text.as_bytes()).is_some(), "{text:?}");
        }
    }
}
