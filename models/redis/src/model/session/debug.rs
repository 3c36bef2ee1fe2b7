//! `DEBUG`, as far as tests of lock clients use it. Source: `debug.c`.

use std::time::Duration;

use bytes::Bytes;

use super::Call;
use crate::model::commands::{printed, wrong_subcommand};
use crate::model::resp::Reply;

/// The reply unless `enable-debug-command` is set. Source: `server.c`, `processCommand`.
pub(super) const NOT_ALLOWED: Reply = Reply::error(
    "ERR DEBUG command not allowed. If the enable-debug-command option is set to \"local\", you can \
     run it from a local connection, otherwise you need to set this option in the configuration \
     file, and then restart the server.",
);

/// `DEBUG SET-ACTIVE-EXPIRE 0|1` switches active expiry.
///
/// `DEBUG SLEEP seconds` stops the whole server. All replies of this turn wait. The model runs the
/// rest of a transaction before the sleep, and Redis after it. No client can see the difference.
pub(in crate::model) fn debug(call: &mut Call<'_>, arguments: &[Bytes]) -> Option<Reply> {
    match &arguments[1..] {
        [word, seconds] if word.eq_ignore_ascii_case(b"sleep") => {
            call.sessions.sleep = call.sessions.sleep.saturating_add(duration(seconds));
            Some(Reply::OK)
        }
        // Source: `debug.c`: what `atoi` makes of it, 0 for what is no number.
        [word, on] if word.eq_ignore_ascii_case(b"set-active-expire") => {
            call.engine.data.is_active_expiry_off = duration(on).as_secs() == 0;
            Some(Reply::OK)
        }
        _ => {
            call.data().lacks("`DEBUG`, apart from `SLEEP` and `SET-ACTIVE-EXPIRE`");
            Some(wrong_subcommand(arguments))
        }
    }
}

/// Reads a prefix of the text as seconds, as C's `strtod` does, in whole microseconds. Other text
/// and negative numbers give zero. The model has no hexadecimal fractions.
fn duration(text: &[u8]) -> Duration {
    const MICROS_DIGITS: i64 = 6;
    let text = printed(text, usize::MAX).trim_ascii_start();
    let text = text.strip_prefix(b"+").unwrap_or(text);
    let (whole, rest) = digits(text);
    let (fraction, rest) = rest.strip_prefix(b".").map_or((&b""[..], rest), digits);
    let exponent = match rest {
        [b'e' | b'E', b'-', exponent @ ..] => -number(digits(exponent).0),
        [b'e' | b'E', b'+', exponent @ ..] | [b'e' | b'E', exponent @ ..] => {
            number(digits(exponent).0)
        }
        _ => 0,
    };
    let places = i64::try_from(whole.len()).unwrap_or(i64::MAX);
    let wanted = places.saturating_add(MICROS_DIGITS).saturating_add(exponent);
    let mut all = whole.iter().chain(fraction);
    // Takes the digits of whole microseconds. More than twenty would outlast any run.
    let micros = (0..wanted.min(20)).fold(0_u64, |sum, _| {
        let digit = all.next().map_or(0, |digit| u64::from(digit - b'0'));
        sum.saturating_mul(10).saturating_add(digit)
    });
    Duration::from_micros(micros)
}

/// The digits that a text begins with, and what follows them.
fn digits(text: &[u8]) -> (&[u8], &[u8]) {
    let end = text.iter().position(|byte| !byte.is_ascii_digit()).unwrap_or(text.len());
    text.split_at(end)
}

/// Reads a short number. A longer one gives a large value.
fn number(digits: &[u8]) -> i64 {
    const LARGE: i64 = 1 << 32;
    digits.iter().fold(0, |sum, digit| (sum * 10 + i64::from(digit - b'0')).min(LARGE))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn seconds_are_read_as_strtod_reads_them() {
        for (text, micros) in [
            ("0", 0),
            ("1", 1_000_000),
            ("0.25", 250_000),
            (".5", 500_000),
            (" +1.5x", 1_500_000),
            ("1e-1", 100_000),
            ("25e-3s", 25_000),
            ("2.5E1", 25_000_000),
            ("0.0000019", 1),
            ("1e", 1_000_000),
            ("-1", 0),
            ("x", 0),
            ("", 0),
            ("1e-400", 0),
        ] {
            assert_eq!(duration(text.as_bytes()), Duration::from_micros(micros), "{text}");
        }
        assert!(duration(b"1e99999999999999999999") > Duration::from_secs(1 << 40));
    }
}
