//! Values that several sections of a scenario file accept: times, names, one line of text.

use std::time::Duration;

use fencepost_core::note::Name;
use fencepost_faults::toml::{Accepts, Keys, Text, Time, Type, Value, quoted};

pub const ZERO: Duration = Duration::ZERO;
pub const INSTANT: Duration = Duration::from_nanos(1);
pub const MILLISECOND: Duration = Duration::from_millis(1);
pub const SECOND: Duration = Duration::from_secs(1);

/// The keys of the section `[load]` begin with this text.
pub const LOAD_PREFIX: &str = "load:";

/// The largest number of retries that a scenario can set.
pub const MAX_RETRIES: u32 = 1_000;

/// Accepts a duration, or the word `none`.
pub struct OrNone {
    pub time: Time,
    /// The value that `none` stands for.
    pub none: Duration,
    /// Describes both.
    pub says: &'static str,
}

impl Type for OrNone {
    type Value = Duration;

    fn read(&self, value: &Value<'_>) -> Option<Duration> {
        match value.as_str() {
            Some(word) if word.trim().eq_ignore_ascii_case("none") => Some(self.none),
            Some(word) if !word.contains(|c: char| c.is_ascii_digit()) => {
                let message = format!("`{}` is not a duration: {}", value.key(), quoted(word));
                value.problem(message, "expected a duration such as \"30s\", or \"none\"", None);
                None
            }
            _ => self.time.read(value),
        }
    }

    fn write(&self, value: &Duration) -> Option<String> {
        if *value == self.none { Some("\"none\"".to_owned()) } else { self.time.write(value) }
    }

    fn accepts(&self) -> Accepts {
        Accepts::Text(self.says)
    }
}

/// The key of a lock on a server. It must differ from the keys of the load.
pub const KEY: Text<Name> = Text { says: "a text in one line", read: read_key, write: write_name };

fn read_key(value: &Value<'_>) -> Option<Name> {
    let key = read_name(value, "the key's name")?;
    if key.as_bytes().starts_with(LOAD_PREFIX.as_bytes()) {
        let message = format!("keys that begin with `{LOAD_PREFIX}` belong to [load]");
        value.problem(
            message,
            format!("expected a key that does not begin with `{LOAD_PREFIX}`"),
            None,
        );
        return None;
    }
    Some(key)
}

pub fn read_name(value: &Value<'_>, meaning: &str) -> Option<Name> {
    read_line(value, meaning).map(Name::from)
}

pub fn write_name(name: &Name) -> Option<String> {
    Some(name.to_string())
}

/// Reads one line of text without control characters, since reports print it unchanged.
pub fn read_line<'a>(value: &Value<'a>, meaning: &str) -> Option<&'a str> {
    let line = value.text()?;
    if line.trim().is_empty() || line.contains(char::is_control) {
        let message = format!("`{}` is not a line of text", value.key());
        value.problem(message, format!("expected {meaning}, in one line"), None);
        return None;
    }
    Some(line)
}

/// More than any scenario has buyers.
const MAX_PERMITS: u32 = 1_000;

/// Reads or writes the number of a semaphore's permits.
pub fn permits(keys: &mut Keys<'_, '_>, permits: &mut u32) {
    let meaning = "how many clients can hold the semaphore at the same time; 1 makes it a lock";
    keys.key("permits", meaning, 1..=MAX_PERMITS, permits);
}
