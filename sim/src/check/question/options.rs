//! Turns an option of a library, with a value as the library takes it, into keys of a scenario file.

use std::time::Duration;

use fencepost_faults::toml::{Accepts, Row, near_miss, same_name};

use super::NoQuestion;
use crate::check::catalogue::KnownLock;
use crate::counterfactual::SettingError;
use crate::scenario::Recipe;

/// The check sets these keys and sections itself, so a user's value would do nothing.
const DECIDED: [&str; 9] = [
    "duration",
    "seed",
    "shop.stock",
    "shop.rivals_after",
    "faults",
    "random_faults",
    "expect",
    "tasks",
    "explain",
];

/// A setting can replace these sections as a whole.
const SECTIONS: [&str; 5] = ["backend", "lock", "job", "load", "network"];

/// The words with which programs say "no value".
const NOTHING: [&str; 5] = ["none", "null", "nil", "-1", "infinite"];

/// A file leaves these keys of `[lock]` out to say "no value". The other keys take `none`.
const LEFT_OUT: [&str; 3] = ["try_for", "lease", "safe_time"];

/// A change of one key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Change {
    pub key: String,
    /// `None` removes the key.
    pub value: Option<String>,
    /// The setting as the user typed it.
    pub typed: String,
}

/// The lock whose options a user sets.
pub struct Options<'q> {
    pub lock: Option<&'q KnownLock>,
    pub recipe: &'q Recipe,
}

impl Options<'_> {
    /// Returns the changes that one `NAME=VALUE` stands for.
    pub fn changes(&self, typed: &str) -> Result<Vec<Change>, NoQuestion> {
        let no_value = || SettingError::NoValue { text: typed.to_owned() };
        let (name, value) = typed.split_once('=').ok_or_else(no_value)?;
        let (name, value) = (name.trim(), value.trim());
        let change = |key: &str, value: Option<&str>| Change {
            key: key.to_owned(),
            value: value.map(str::to_owned),
            typed: typed.to_owned(),
        };
        let refused = |reason: String| NoQuestion::Value { setting: typed.to_owned(), reason };
        let is_below = |key: &&str| {
            name.strip_prefix(key).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
        };
        let is_option = self.lock.is_some_and(|lock| lock.options.contains_key(name));
        if let Some(key) = DECIDED.into_iter().find(is_below).filter(|_| !is_option) {
            return Err(refused(format!(
                "the check decides `{key}` itself. To set it, write a scenario file with `--out`, and run that"
            )));
        }
        if name.contains('.') || SECTIONS.contains(&name) {
            return Ok(vec![change(name, Some(value))]);
        }
        let plain = plain(value);
        if let Some(keys) = self.special(name, &plain) {
            let keys = keys.iter().filter_map(|setting| setting.split_once('='));
            return Ok(keys
                .map(|(key, value)| change(key, Some(value).filter(|it| !it.is_empty())))
                .collect());
        }
        let (option, key) = self.key(name).map_err(|unknown| match self.special_values(name) {
            Some(values) => refused(format!("fencepost takes these values: {values}")),
            None => unknown,
        })?;
        let value = self.value(&option, &key, value, &plain).map_err(refused)?;
        let beside = self.lock.and_then(|lock| lock.beside.get(&option)).into_iter().flatten();
        let beside = beside.filter_map(|setting| setting.split_once('='));
        let beside = beside.map(|(key, value)| change(key, Some(value)));
        Ok(beside.chain([change(&key, value.as_deref())]).collect())
    }

    /// Returns the catalogue's warning about the option of a `NAME=VALUE`.
    pub fn warning(&self, typed: &str) -> Option<String> {
        let (option, _) = self.key(typed.split_once('=')?.0.trim()).ok()?;
        Some(format!("{option}: {}", self.lock?.dangers.get(&option)?))
    }

    /// The option and the value of each entry of the catalogue's `values`, with its keys.
    fn specials(&self) -> impl Iterator<Item = (&str, &str, &Vec<String>)> {
        let all = self.lock.into_iter().flat_map(|lock| &lock.values);
        all.filter_map(|(setting, keys)| {
            setting.split_once('=').map(|(name, value)| (name, value, keys))
        })
    }

    fn special(&self, name: &str, value: &str) -> Option<&Vec<String>> {
        let is_meant = |(known, wanted, _): &(&str, &str, _)| {
            same_name(name, [*known]).is_some() && wanted.eq_ignore_ascii_case(value)
        };
        self.specials().find(is_meant).map(|(.., keys)| keys)
    }

    fn special_values(&self, name: &str) -> Option<String> {
        let values = self.specials().filter(|(known, ..)| same_name(name, [*known]).is_some());
        let values: Vec<&str> = values.map(|(_, value, _)| value).collect();
        (!values.is_empty()).then(|| values.join(", "))
    }

    /// Returns the option that a name means, and the key that it sets.
    fn key(&self, name: &str) -> Result<(String, String), NoQuestion> {
        let own = self.lock.into_iter().flat_map(|lock| &lock.options);
        let mut known: Vec<(&str, String)> =
            own.map(|(name, key)| (name.as_str(), format!("lock.{key}"))).collect();
        if self.recipe.is_lock() && self.row(self.recipe.lease_key()).is_some() {
            known.push(("lease", format!("lock.{}", self.recipe.lease_key())));
        }
        known.extend([("work", "shop.hold".to_owned()), ("clients", "shop.buyers".to_owned())]);
        if self.recipe.backends().iter().any(|backend| backend.current_version().is_some()) {
            known.push(("version", "backend.version".to_owned()));
        }
        let same = same_name(name, known.iter().map(|(name, _)| *name));
        if let Some((option, key)) = known.iter().find(|(option, _)| Some(*option) == same) {
            return Ok(((*option).to_owned(), key.clone()));
        }
        let mut names: Vec<&str> = known.iter().map(|(name, _)| *name).collect();
        for (special, ..) in self.specials() {
            names.extend(Some(special).filter(|it| !names.contains(it)));
        }
        let all = names.join(", ");
        if let Some(lock) = self.lock
            && let Some(fixed) = same_name(name, lock.fixed.iter().map(String::as_str))
        {
            let (name, danger) = (fixed.to_owned(), lock.dangers.get(fixed).cloned());
            return Err(match danger {
                Some(danger) => NoQuestion::Danger { lock: lock.name.clone(), name, danger },
                None => NoQuestion::Fixed { lock: lock.name.clone(), name, known: all },
            });
        }
        Err(NoQuestion::Option {
            lock: self.lock.map_or(self.recipe.as_str(), |lock| &lock.name).to_owned(),
            name: name.to_owned(),
            known: all,
            similar: near_miss(name, names).map(str::to_owned),
        })
    }

    fn row(&self, key: &str) -> Option<Row> {
        Row::list(|keys| self.recipe.clone().keys(keys)).into_iter().find(|row| row.name == key)
    }

    /// Returns a value as a scenario file has it.
    fn value(
        &self,
        option: &str,
        key: &str,
        typed: &str,
        plain: &str,
    ) -> Result<Option<String>, String> {
        let of_lock = key.strip_prefix("lock.").unwrap_or_default();
        let is_time = match self.row(of_lock).map(|row| row.accepts) {
            Some(Accepts::Time { .. } | Accepts::Times) => true,
            Some(Accepts::Other(form) | Accepts::Text(form)) => form.contains("duration"),
            _ => key == "shop.hold" || of_lock == "try_for",
        };
        if !is_time {
            return Ok(Some(
                if matches!(plain, "true" | "false") { plain } else { typed }.to_owned(),
            ));
        }
        if plain == "none" {
            return Ok(Some("none".to_owned()).filter(|_| !LEFT_OUT.contains(&of_lock)));
        }
        if let Some(time) = iso_8601(plain) {
            return Ok(Some(fencepost_faults::show(time)));
        }
        let number = plain.replace('_', "");
        if number.is_empty() || !number.chars().all(|sign| sign.is_ascii_digit() || sign == '.') {
            return Ok(Some(typed.to_owned()));
        }
        match self.lock.and_then(|lock| lock.unit(option)) {
            Some(unit) => Ok(Some(format!("{number}{unit}"))),
            None if plain == "0" => Ok(Some("0s".to_owned())),
            None => Err(format!(
                "the time has no unit: write {option}={number}s or {option}={number}ms"
            )),
        }
    }
}

/// Returns a value in one spelling: lower case, without quotes, and `none` for no value.
fn plain(value: &str) -> String {
    let value = value.trim_matches(['"', '\'']).to_lowercase();
    if NOTHING.contains(&value.as_str()) { "none".to_owned() } else { value }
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
