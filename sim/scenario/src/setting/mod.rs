//! A changed setting of a scenario file, for example `shop.fencing="writes"`.
//!
//! The change is written into the text of the file. So every key of a scenario file can be set, and
//! an invalid value gives the same error as in a file.

mod read;
mod spellings;

use std::fmt;
use std::str::FromStr;

use serde::Serialize;
use toml_edit::{DocumentMut, InlineTable, Item, Key, Table, Value};

pub use self::read::{Unsettable, document, read_changed, read_with};
use crate::scenario::Backend;

/// Without `backend.` before it, this key of `redis.conf` is more likely meant for the lock.
pub const SERVER_TIMEOUT: &str = "timeout";

/// A key of a scenario file and its new value.
#[derive(Clone, Debug)]
pub struct Setting {
    key: Vec<String>,
    /// `None` where the key is to be left out.
    value: Option<Value>,
}

/// The old and the new value of a setting.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Change {
    /// The key as TOML writes it, for example `shop.fencing`.
    pub key: String,
    /// The old value as TOML. `None` if the file did not set the key.
    pub before: Option<String>,
    /// The new value as TOML. `None` if the key was removed.
    pub after: Option<String>,
}

/// The reasons why a setting cannot be applied.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum SettingError {
    /// The text has no `=`.
    #[error("`{text}` sets nothing: write KEY=VALUE, such as shop.fencing=\"writes\"")]
    NoValue {
        /// The text of the setting.
        text: String,
    },
    /// The text before the `=` is not a valid key.
    #[error("`{text}` is not a key: write it as in TOML, such as shop.fencing")]
    NoKey {
        /// The text of the setting.
        text: String,
    },
    /// The value begins like TOML but is not valid TOML.
    #[error("`{text}` is not a value: {reason}")]
    BadValue {
        /// The text of the setting.
        text: String,
        /// The error of the TOML parser.
        reason: String,
    },
    /// The setting would change the seed, but both runs must have the same seed.
    #[error("`seed` cannot be set: both runs have the same seed")]
    Seed,
    /// The path of the key goes through a value that has no keys.
    #[error("`{key}` has no keys: its type is {found}")]
    NothingBelow {
        /// The key of that value.
        key: String,
        /// The type of that value.
        found: &'static str,
    },
    /// A list has no item with this number.
    #[error("`{key}` has no item {item}: it has {length}, counted from 1")]
    NoSuchItem {
        /// The key of the list.
        key: String,
        /// The number, as the user wrote it.
        item: String,
        /// The length of the list.
        length: usize,
    },
    /// The file does not have the key that the user wants to remove.
    #[error("`{key}` cannot be removed: the file does not set it")]
    NotThere { key: String },
}

impl Setting {
    /// Creates a setting that removes a key, for example `lock.ttl`.
    ///
    /// # Errors
    ///
    /// The text is not a valid key.
    pub fn left_out(key: &str) -> Result<Self, SettingError> {
        Ok(Self { key: read_key(key)?, value: None })
    }

    /// Changes a document.
    pub fn apply(&self, document: &mut DocumentMut) -> Result<Change, SettingError> {
        let mut place = document.as_item_mut();
        let (last, path) =
            self.key.split_last().ok_or_else(|| SettingError::NoKey { text: String::new() })?;
        for (depth, name) in path.iter().enumerate() {
            place = below(place, name, &self.key[..depth], self.value.is_some())?;
        }
        let parent = &self.key[..path.len()];
        let before = match place {
            Item::ArrayOfTables(_) | Item::Value(Value::Array(_)) => {
                self.replace_item(place, last, parent)?
            }
            _ => self.replace_key(place, last, parent)?,
        };
        let after = self.value.as_ref().map(|value| shown(&Item::Value(value.clone())));
        Ok(Change { key: dotted(&self.key), before, after })
    }

    fn replace_key(
        &self,
        place: &mut Item,
        name: &str,
        parent: &[String],
    ) -> Result<Option<String>, SettingError> {
        let found = place.type_name();
        let nothing_below = || SettingError::NothingBelow { key: dotted(parent), found };
        let table = place.as_table_like_mut().ok_or_else(nothing_below)?;
        if parent == ["backend"] {
            spellings::rename(table, name);
        }
        let before = table.get(name).filter(|item| !item.is_none()).map(shown);
        match &self.value {
            Some(value) => {
                let mut value = value.clone();
                if let Some(old) = table.get(name).and_then(Item::as_value) {
                    // The comment behind it stays.
                    value.decor_mut().clone_from(old.decor());
                }
                table.insert(name, Item::Value(value));
            }
            None if before.is_none() => {
                return Err(SettingError::NotThere { key: dotted(&self.key) });
            }
            None => drop(table.remove(name)),
        }
        Ok(before)
    }

    /// Changes or removes an item of a list. It never adds one.
    fn replace_item(
        &self,
        list: &mut Item,
        name: &str,
        parent: &[String],
    ) -> Result<Option<String>, SettingError> {
        let place = place_in(list, name, parent)?;
        let before = list.get(place).map(shown);
        let sections = matches!(list, Item::ArrayOfTables(_));
        match (list, &self.value) {
            (Item::ArrayOfTables(tables), None) => drop(tables.remove(place)),
            (Item::Value(Value::Array(array)), None) => drop(array.remove(place)),
            (list, Some(value)) => {
                let found = value.type_name();
                let item = match Item::Value(value.clone()).into_table() {
                    Ok(table) if sections => Item::Table(table),
                    Err(_) if sections => {
                        let reason = format!("expected a table, found {found}");
                        return Err(SettingError::BadValue { text: value.to_string(), reason });
                    }
                    _ => Item::Value(value.clone()),
                };
                if let Some(old) = list.get_mut(place) {
                    *old = item;
                }
            }
            (_, None) => {}
        }
        Ok(before)
    }
}

impl FromStr for Setting {
    type Err = SettingError;

    /// Reads `KEY=VALUE`.
    ///
    /// The value is TOML. If it does not look like TOML, it is a string, because shells remove the
    /// quotes: `shop.fencing=writes`, `lock.ttl=5s`. Items of lists are counted from 1:
    /// `faults.1.for=20s`.
    fn from_str(text: &str) -> Result<Self, SettingError> {
        let (key, value) =
            text.split_once('=').ok_or_else(|| SettingError::NoValue { text: text.to_owned() })?;
        Ok(Self { key: read_key(key)?, value: Some(read_value(value)?) })
    }
}

fn read_key(text: &str) -> Result<Vec<String>, SettingError> {
    let keys = Key::parse(text).map_err(|_| SettingError::NoKey { text: text.to_owned() })?;
    let mut names: Vec<String> = keys.iter().map(|key| key.get().to_owned()).collect();
    let mut configs = Backend::list().iter().filter_map(Backend::config);
    if names != [SERVER_TIMEOUT] && configs.any(|it| it.knows(&names.join("."))) {
        names = vec!["backend".to_owned(), names.join(".")];
    }
    if names == ["seed"] { Err(SettingError::Seed) } else { Ok(names) }
}

fn read_value(text: &str) -> Result<Value, SettingError> {
    let text = text.trim();
    match text.parse::<Value>() {
        Ok(value) => Ok(value),
        Err(error) if text.starts_with(['"', '\'', '[', '{']) => Err(SettingError::BadValue {
            text: text.to_owned(),
            reason: error.message().lines().collect::<Vec<_>>().join(", "),
        }),
        Err(_) => Ok(Value::from(text)),
    }
}

/// Returns the entry `name` of a table or a list. Creates a missing section if `may_make` is set.
fn below<'a>(
    place: &'a mut Item,
    name: &str,
    parent: &[String],
    may_make: bool,
) -> Result<&'a mut Item, SettingError> {
    let found = place.type_name();
    let nothing_below = || SettingError::NothingBelow { key: dotted(parent), found };
    if let Item::Value(Value::Array(_)) | Item::ArrayOfTables(_) = place {
        let at = place_in(place, name, parent)?;
        return place.get_mut(at).ok_or_else(nothing_below);
    }
    let is_inline = place.is_inline_table();
    let table = place.as_table_like_mut().ok_or_else(nothing_below)?;
    if !may_make && table.get(name).is_none() {
        let key = [parent, &[name.to_owned()]].concat();
        return Err(SettingError::NotThere { key: dotted(&key) });
    }
    Ok(table.entry(name).or_insert_with(|| match is_inline {
        true => Item::Value(Value::InlineTable(InlineTable::new())),
        false => Item::Table(Table::new()),
    }))
}

/// The place of an item that is counted from 1.
fn place_in(list: &Item, name: &str, parent: &[String]) -> Result<usize, SettingError> {
    let length = match list {
        Item::ArrayOfTables(tables) => tables.len(),
        Item::Value(Value::Array(array)) => array.len(),
        _ => 0,
    };
    let place = name.parse::<usize>().ok().and_then(|number| number.checked_sub(1));
    place.filter(|place| *place < length).ok_or_else(|| SettingError::NoSuchItem {
        key: dotted(parent),
        item: name.to_owned(),
        length,
    })
}

fn dotted(key: &[String]) -> String {
    let names = key.iter().map(|name| Key::new(name.as_str()).display_repr().into_owned());
    names.collect::<Vec<_>>().join(".")
}

/// Returns an item as one line of TOML, without comments and spaces around it.
fn shown(item: &Item) -> String {
    let value = item.clone().into_value();
    let text = value.map(|value| value.decorated("", "").to_string()).unwrap_or_default();
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

impl fmt::Display for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let nothing = || "not set".to_owned();
        let before = self.before.clone().unwrap_or_else(nothing);
        let after = self.after.clone().unwrap_or_else(nothing);
        write!(f, "{}: {before} → {after}", self.key)
    }
}

#[cfg(test)]
mod tests;
