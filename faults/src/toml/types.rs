//! The types that the values of keys have: how each is read, written and described.

use std::fmt::{self, Display};
use std::ops::RangeInclusive;
use std::time::Duration;

use super::quantity::{MAX_DURATION, show_size};
use super::value::Value;
use super::write::{duration, string, strings};
use crate::describe::show;

/// The type of a key's value in a file.
pub trait Type {
    /// The Rust type of the value.
    type Value;

    /// Reads a value. Returns `None` if the value is wrong, and has reported the problem then.
    fn read(&self, value: &Value<'_>) -> Option<Self::Value>;

    /// Writes the value as TOML. Returns `None` if a file expresses the value by leaving the key
    /// out.
    fn write(&self, value: &Self::Value) -> Option<String>;

    /// Describes the accepted values, for users and for editors.
    fn accepts(&self) -> Accepts;
}

/// The values that a key accepts.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Accepts {
    Switch,
    /// A whole number.
    Number {
        least: i128,
        most: i128,
    },
    /// A duration.
    Time {
        least: Duration,
        most: Duration,
        /// The unit of which the duration has to be a whole number, if there is one.
        unit: Option<&'static str>,
    },
    /// Two durations as the ends of a range, or one duration for both.
    Times,
    /// A number of bytes.
    Size {
        least: u64,
        most: u64,
    },
    /// One of these names.
    Name(Vec<&'static str>),
    /// Several of these names.
    Names(Vec<&'static str>),
    /// A text. The field describes its content.
    Text(&'static str),
    /// A list of texts. The field describes their content.
    Texts(&'static str),
    /// A value of another form. The field describes it.
    Other(&'static str),
}

impl Display for Accepts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Switch => f.write_str("`true` or `false`"),
            Self::Number { least, most } => write!(f, "a whole number from {least} to {most}"),
            Self::Time { least, most, unit } => {
                let unit = unit.map(|unit| format!(", whole {unit}")).unwrap_or_default();
                let least = match least.as_nanos() {
                    0 => String::new(),
                    1 => ", more than 0s".to_owned(),
                    _ => format!(", {} or more", show(*least)),
                };
                let most = if *most < MAX_DURATION {
                    format!(", at most {}", show(*most))
                } else {
                    String::new()
                };
                write!(f, "a duration{least}{most}{unit}")
            }
            Self::Times => f.write_str("a duration, or two with `..` between them"),
            Self::Size { least, most } => {
                write!(f, "a size from {} to {}", show_size(*least), show_size(*most))
            }
            Self::Name(names) => write!(f, "one of {}", all(names)),
            Self::Names(names) => write!(f, "a list of {}", all(names)),
            Self::Text(what) | Self::Texts(what) | Self::Other(what) => f.write_str(what),
        }
    }
}

fn all(names: &[&str]) -> String {
    names.iter().map(|name| format!("`{name}`")).collect::<Vec<_>>().join(", ")
}

/// Accepts `true` or `false`.
#[derive(Clone, Copy, Debug)]
pub struct Switch;

impl Type for Switch {
    type Value = bool;

    fn read(&self, value: &Value<'_>) -> Option<bool> {
        value.boolean()
    }

    fn write(&self, value: &bool) -> Option<String> {
        Some(value.to_string())
    }

    fn accepts(&self) -> Accepts {
        Accepts::Switch
    }
}

/// A whole number of the range.
impl<T: Copy + Display + Into<i128> + TryFrom<i128>> Type for RangeInclusive<T> {
    type Value = T;

    fn read(&self, value: &Value<'_>) -> Option<T> {
        value.integer(self.clone())
    }

    fn write(&self, value: &T) -> Option<String> {
        Some(value.to_string())
    }

    fn accepts(&self) -> Accepts {
        Accepts::Number { least: (*self.start()).into(), most: (*self.end()).into() }
    }
}

/// Accepts a duration between two limits.
#[derive(Clone, Copy, Debug)]
pub struct Time {
    least: Duration,
    most: Duration,
    unit: Option<&'static Unit>,
}

/// A unit of which a duration has to be a whole number.
#[derive(Clone, Copy, Debug)]
pub struct Unit {
    /// The length of one unit.
    pub one: Duration,
    /// The plural of the unit's name.
    pub name: &'static str,
    /// The reason, for the error message: "`EXPIRE` accepts no fractions".
    pub why: &'static str,
}

impl Time {
    /// Accepts durations of `least` or more.
    pub const fn from(least: Duration) -> Self {
        Self { least, most: MAX_DURATION, unit: None }
    }

    /// Accepts whole numbers of a unit, from 1 up.
    pub const fn whole(unit: &'static Unit) -> Self {
        Self { least: unit.one, most: MAX_DURATION, unit: Some(unit) }
    }

    /// Sets the longest accepted duration.
    #[must_use]
    pub const fn up_to(self, most: Duration) -> Self {
        Self { most, ..self }
    }
}

impl Type for Time {
    type Value = Duration;

    fn read(&self, value: &Value<'_>) -> Option<Duration> {
        let time = value.duration(self.least..=self.most)?;
        let Some(unit) = self.unit else { return Some(time) };
        if time.as_nanos().is_multiple_of(unit.one.as_nanos()) {
            return Some(time);
        }
        let message = format!("`{}` is {}", value.key(), show(time));
        value.problem(message, format!("expected whole {}: {}", unit.name, unit.why), None);
        None
    }

    fn write(&self, value: &Duration) -> Option<String> {
        Some(duration(*value))
    }

    fn accepts(&self) -> Accepts {
        let unit = self.unit.map(|unit| unit.name);
        Accepts::Time { least: self.least, most: self.most, unit }
    }
}

/// Accepts two durations as the ends of a range for a random time, or one duration for both.
#[derive(Clone, Copy, Debug)]
pub struct Times;

impl Type for Times {
    type Value = (Duration, Duration);

    fn read(&self, value: &Value<'_>) -> Option<Self::Value> {
        value.duration_range(Duration::ZERO..=MAX_DURATION)
    }

    fn write(&self, (from, to): &Self::Value) -> Option<String> {
        let (from, to) = (show(*from), show(*to));
        Some(string(&if from == to { from } else { format!("{from}..{to}") }))
    }

    fn accepts(&self) -> Accepts {
        Accepts::Times
    }
}

/// Accepts a number of bytes in this range.
#[derive(Clone, Debug)]
pub struct Size(pub RangeInclusive<u64>);

/// Accepts a number of bytes in this range, in the notation of `redis.conf` too.
#[derive(Clone, Debug)]
pub struct RedisSize(pub RangeInclusive<u64>);

impl Type for Size {
    type Value = u64;

    fn read(&self, value: &Value<'_>) -> Option<u64> {
        value.size(self.0.clone())
    }

    fn write(&self, value: &u64) -> Option<String> {
        Some(string(&show_size(*value)))
    }

    fn accepts(&self) -> Accepts {
        Accepts::Size { least: *self.0.start(), most: *self.0.end() }
    }
}

impl Type for RedisSize {
    type Value = u64;

    fn read(&self, value: &Value<'_>) -> Option<u64> {
        value.redis_size(self.0.clone())
    }

    fn write(&self, value: &u64) -> Option<String> {
        Size(self.0.clone()).write(value)
    }

    fn accepts(&self) -> Accepts {
        Size(self.0.clone()).accepts()
    }
}

/// Accepts one of these names. Each name comes with its value. The first field says what the names
/// stand for.
#[derive(Debug)]
pub struct OneOf<T: 'static>(pub &'static str, pub &'static [(&'static str, T)]);

impl<T: Clone + PartialEq> Type for OneOf<T> {
    type Value = T;

    fn read(&self, value: &Value<'_>) -> Option<T> {
        value.one_of(self.0, self.1)
    }

    fn write(&self, value: &T) -> Option<String> {
        self.1.iter().find(|(_, named)| named == value).map(|(name, _)| string(name))
    }

    fn accepts(&self) -> Accepts {
        Accepts::Name(self.1.iter().map(|(name, _)| *name).collect())
    }
}

/// Accepts the same as the inner type. A missing key means `None`.
#[derive(Clone, Copy, Debug)]
pub struct Maybe<T>(pub T);

impl<T: Type> Type for Maybe<T> {
    type Value = Option<T::Value>;

    fn read(&self, value: &Value<'_>) -> Option<Self::Value> {
        self.0.read(value).map(Some)
    }

    fn write(&self, value: &Self::Value) -> Option<String> {
        self.0.write(value.as_ref()?)
    }

    fn accepts(&self) -> Accepts {
        self.0.accepts()
    }
}

/// Accepts a text with a reader of its own.
pub struct Text<T> {
    /// Describes the content of the text.
    pub says: &'static str,
    /// Reads the value, and reports a problem if it is wrong.
    pub read: fn(&Value<'_>) -> Option<T>,
    /// Writes the value. Returns `None` if the file leaves the key out.
    pub write: fn(&T) -> Option<String>,
}

impl<T> Type for Text<T> {
    type Value = T;

    fn read(&self, value: &Value<'_>) -> Option<T> {
        (self.read)(value)
    }

    fn write(&self, value: &T) -> Option<String> {
        (self.write)(value).map(|text| string(&text))
    }

    fn accepts(&self) -> Accepts {
        Accepts::Text(self.says)
    }
}

/// Accepts several of these names. The first field says what the names stand for.
#[derive(Debug)]
pub struct AllOf<T>(pub &'static str, pub Vec<(&'static str, T)>);

impl<T: Clone + PartialEq> Type for AllOf<T> {
    type Value = Vec<T>;

    fn read(&self, value: &Value<'_>) -> Option<Vec<T>> {
        value.names()?.iter().map(|name| name.one_of(self.0, &self.1)).collect()
    }

    fn write(&self, values: &Vec<T>) -> Option<String> {
        let name = |value| self.1.iter().find(|(_, named)| named == value).map(|(name, _)| *name);
        Some(strings(values.iter().filter_map(name)))
    }

    fn accepts(&self) -> Accepts {
        Accepts::Names(self.1.iter().map(|(name, _)| *name).collect())
    }
}
