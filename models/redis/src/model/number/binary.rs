//! Binary floating-point numbers, with integers alone: reads, adds and rounds them.
//!
//! It rounds as the processor and the C library do: to the nearest number, and to the even one of
//! two that are equally near.

use super::big::Big;
use super::parse_i64;

/// The numbers of a format: `mantissa * 2^exponent`, where the mantissa has so many bits.
#[derive(Clone, Copy)]
pub(super) struct Format {
    pub(super) bits: i32,
    /// The exponent of the smallest number.
    pub(super) exponent_min: i32,
    /// The exponent of the largest numbers.
    pub(super) exponent_max: i32,
}

/// A number without its sign.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Magnitude {
    Finite { mantissa: u64, exponent: i32 },
    Infinite,
}

/// A text as C reads it.
pub(super) struct Read {
    pub(super) is_negative: bool,
    pub(super) magnitude: Magnitude,
    /// False if the text says a number that is too large for the format, or too close to zero.
    pub(super) is_in_range: bool,
}

/// The longest text that is read as a number. Source: `util.h`, `MAX_LONG_DOUBLE_CHARS`, with the
/// zero byte at its end. Redis has no such limit for a `double`.
const TEXT_MAX_BYTES: usize = 5 * 1024 - 1;

impl Magnitude {
    pub(super) const ZERO: Self = Self::Finite { mantissa: 0, exponent: 0 };
}

impl Format {
    /// Reads a number: decimal or hexadecimal, with or without an exponent, or infinity. `None` for
    /// any other text.
    ///
    /// Source: the C standard on `strtod`.
    pub(super) fn read(self, text: &[u8]) -> Option<Read> {
        if text.len() > TEXT_MAX_BYTES {
            return None;
        }
        let (is_negative, text) = match text {
            [b'-', rest @ ..] => (true, rest),
            [b'+', rest @ ..] => (false, rest),
            _ => (false, text),
        };
        if let Some(magnitude) = self.whole(text) {
            return Some(Read { is_negative, magnitude, is_in_range: true });
        }
        let (magnitude, is_in_range) = match text {
            [b'0', b'x' | b'X', hex @ ..] => Written::split(hex, 16)?.value(16, self),
            _ if is_infinity(text) => (Magnitude::Infinite, true),
            _ => Written::split(text, 10)?.value(10, self),
        };
        Some(Read { is_negative, magnitude, is_in_range })
    }

    /// Reads a whole number above zero that needs no rounding. Most scores are such numbers, and need no [`Big`].
    fn whole(self, text: &[u8]) -> Option<Magnitude> {
        let number = u64::try_from(parse_i64(text)?).ok()?;
        let shift = (self.bits - 1).checked_sub_unsigned(number.checked_ilog2()?)?;
        let mantissa = number << u32::try_from(shift).ok()?;
        Some(Magnitude::Finite { mantissa, exponent: -shift })
    }

    /// The number nearest to `numerator / denominator * 2^unit`.
    fn rounded(self, mut numerator: Big, mut denominator: Big, unit: i32) -> Magnitude {
        if numerator.is_zero() {
            return Magnitude::ZERO;
        }
        let top_bit = 1_u64 << (self.bits - 1);
        // So that the quotient has all bits, or one less and is then taken once more.
        let length = numerator.bits() as i32 - denominator.bits() as i32;
        let mut exponent = (length - (self.bits - 1) + unit).max(self.exponent_min);
        let shift = exponent - unit;
        numerator.shift_left(shift.min(0).unsigned_abs() as usize);
        denominator.shift_left(shift.max(0) as usize);
        let mut mantissa = numerator.divide_by(&denominator);
        if mantissa < top_bit && exponent > self.exponent_min {
            // One bit more.
            numerator.shift_left(1);
            mantissa = mantissa << 1 | numerator.divide_by(&denominator);
            exponent -= 1;
        }
        numerator.shift_left(1);
        let rest = numerator.cmp(&denominator);
        if rest.is_gt() || rest.is_eq() && mantissa & 1 == 1 {
            let is_full = mantissa == top_bit | (top_bit - 1);
            (mantissa, exponent) =
                if is_full { (top_bit, exponent + 1) } else { (mantissa + 1, exponent) };
        }
        if exponent > self.exponent_max {
            return Magnitude::Infinite;
        }
        Magnitude::Finite { mantissa, exponent }
    }
}

/// A number with its sign: true for a minus.
type Signed = (bool, Magnitude);

/// The sum of two numbers, rounded. `None` if a number is infinite.
pub(super) fn sum(one: Signed, other: Signed, format: Format) -> Option<Signed> {
    let (
        (mut is_negative, Magnitude::Finite { mantissa, exponent }),
        (
            other_is_negative,
            Magnitude::Finite { mantissa: other_mantissa, exponent: other_exponent },
        ),
    ) = (one, other)
    else {
        return None;
    };
    let lowest = exponent.min(other_exponent);
    // In units of two to the power of the lowest exponent.
    let scaled = |mantissa: u64, exponent: i32| {
        let mut scaled = Big::from(mantissa);
        scaled.shift_left((exponent - lowest).unsigned_abs() as usize);
        scaled
    };
    let mut sum = scaled(mantissa, exponent);
    let mut summand = scaled(other_mantissa, other_exponent);
    if is_negative == other_is_negative {
        sum.add(&summand);
    } else if sum >= summand {
        sum.subtract(&summand);
    } else {
        summand.subtract(&sum);
        (sum, is_negative) = (summand, other_is_negative);
    }
    Some((is_negative, format.rounded(sum, Big::from(1), lowest)))
}

fn is_infinity(text: &[u8]) -> bool {
    text.eq_ignore_ascii_case(b"inf") || text.eq_ignore_ascii_case(b"infinity")
}

/// A number as it is written: its digits, and the power of the base (of two, if that is 16) that
/// they are to be multiplied by.
struct Written<'a> {
    whole: &'a [u8],
    fraction: &'a [u8],
    exponent: i64,
}

impl<'a> Written<'a> {
    fn split(text: &'a [u8], base: u32) -> Option<Self> {
        let mark = if base == 16 { b'p' } else { b'e' };
        let place = text.iter().position(|byte| byte.eq_ignore_ascii_case(&mark));
        let (digits, exponent) = match place {
            Some(place) => (&text[..place], exponent(&text[place + 1..])?),
            None => (text, 0),
        };
        let point = digits.iter().position(|byte| *byte == b'.');
        let (whole, fraction) = match point {
            Some(point) => (&digits[..point], &digits[point + 1..]),
            None => (digits, &b""[..]),
        };
        let is_digit = |byte: &u8| char::from(*byte).is_digit(base);
        let are_digits = whole.iter().chain(fraction).all(is_digit);
        (are_digits && whole.len() + fraction.len() > 0).then_some(Self {
            whole,
            fraction,
            exponent,
        })
    }

    /// The value, and whether the format can hold it: if not, it is infinite or zero.
    fn value(&self, base: u32, format: Format) -> (Magnitude, bool) {
        // Beyond these no text of the greatest length makes a number that can be held.
        let exponent_most = if base == 16 { 40_000 } else { 11_000 };
        let digits = self.whole.iter().chain(self.fraction);
        let digits = digits.filter_map(|byte| char::from(*byte).to_digit(base));
        let mut number = Big::from_digits(digits, base);
        if number.is_zero() {
            return (Magnitude::ZERO, true);
        }
        let bits_a_digit = if base == 16 { 4 } else { 1 };
        let exponent = self.exponent - bits_a_digit * self.fraction.len() as i64;
        if exponent.abs() > exponent_most {
            let is_large = exponent > 0;
            return (if is_large { Magnitude::Infinite } else { Magnitude::ZERO }, false);
        }
        let mut divisor = Big::from(1);
        let power = exponent.unsigned_abs() as usize;
        match (base, exponent < 0) {
            (16, false) => number.shift_left(power),
            (16, true) => divisor.shift_left(power),
            (_, false) => number.multiply_by_power_of_ten(power),
            (_, true) => divisor.multiply_by_power_of_ten(power),
        }
        match format.rounded(number, divisor, 0) {
            Magnitude::Finite { mantissa: 0, .. } => (Magnitude::ZERO, false),
            value => (value, value != Magnitude::Infinite),
        }
    }
}

/// Reads an exponent: an optional sign, then digits. A huge one is capped.
fn exponent(text: &[u8]) -> Option<i64> {
    let (is_negative, digits) = match text {
        [b'-', rest @ ..] => (true, rest),
        [b'+', rest @ ..] => (false, rest),
        _ => (false, text),
    };
    if digits.is_empty() || !digits.iter().all(u8::is_ascii_digit) {
        return None;
    }
    let add = |sum: i64, digit: &u8| (sum * 10 + i64::from(digit - b'0')).min(1_000_000_000);
    let number = digits.iter().fold(0, add);
    Some(if is_negative { -number } else { number })
}
