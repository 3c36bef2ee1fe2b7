//! Makes bytes fit for a report: one line of a bounded length.

use std::fmt::Write as _;

use xxhash_rust::xxh3::xxh3_64;

/// A shell and a URL take this word as it is, so that a printed command still runs.
pub const HIDDEN: &str = "REDACTED";
/// Stands for a parameter of a bulk whose value the server chooses.
pub const DEFAULT: &str = "DEFAULT";
pub const NULL: &str = "NULL";

pub const MOST_CHARACTERS: usize = 500;
const MOST_CHARACTERS_OF_VALUE: usize = 120;
/// Values that are equal in so many bytes count as equal.
pub const MOST_BYTES_OF_VALUE: usize = 1024;

pub fn line(text: &str) -> String {
    if text.len() <= MOST_CHARACTERS && text.bytes().all(|it| matches!(it, b' '..=b'~')) {
        return text.to_owned();
    }
    // These change the direction of the text that follows them.
    let is_direction = |c| matches!(c, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    let mut characters = text
        .chars()
        .map(|c| if c.is_whitespace() { ' ' } else { c })
        .filter(|c| !c.is_control() && !is_direction(*c));
    let mut line: String = characters.by_ref().take(MOST_CHARACTERS).collect();
    if characters.next().is_some() {
        line.pop();
        line.push('…');
    }
    line
}

pub fn message(bytes: &[u8]) -> String {
    line(&String::from_utf8_lossy(bytes))
}

pub fn value(bytes: &[u8]) -> String {
    let start = &bytes[..bytes.len().min(MOST_BYTES_OF_VALUE)];
    let text = match std::str::from_utf8(start) {
        // The bound can divide a character.
        Err(error) if error.error_len().is_none() && start.len() == MOST_BYTES_OF_VALUE => {
            std::str::from_utf8(&start[..error.valid_up_to()]).ok()
        }
        text => text.ok(),
    };
    let mut value = text
        .filter(|it| !it.contains(|c: char| c.is_control() && !c.is_whitespace()))
        .map_or_else(|| format!("\\x{}", hex(&start[..start.len().min(64)])), line);
    if let Some((end, _)) = value.char_indices().nth(MOST_CHARACTERS_OF_VALUE) {
        value.truncate(end);
        _ = write!(value, "…{:06x}", xxh3_64(start) >> 40);
    }
    value
}

pub fn hex(bytes: &[u8]) -> String {
    bytes.iter().fold(String::new(), |mut all, byte| {
        _ = write!(all, "{byte:02x}");
        all
    })
}

/// Both servers leave out a fraction of zero.
pub fn time_of_day(hour: i64, minute: i64, second: i64, microseconds: i64) -> String {
    let time = format!("{hour:02}:{minute:02}:{second:02}.{microseconds:06}");
    time.trim_end_matches('0').trim_end_matches('.').to_owned()
}
