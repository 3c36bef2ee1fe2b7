//! Turns an option of a library, with a value as the library takes it, into keys of a scenario file.

use std::sync::LazyLock;

use fencepost_explore::catalogue::{Fit, catalogue, product_of, release};
use fencepost_faults::show;
use fencepost_faults::toml::{Accepts, Row, near_miss, parse_duration, same_name};
use fencepost_product::Warning;
use fencepost_scenario::scenario::{Backend, Recipe, Section, Version, sections};
use fencepost_scenario::setting::{SERVER_TIMEOUT, SettingError};

use super::NoQuestion;
use super::typed_time::Typed;
use crate::question::catalogue::KnownLock;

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
const NOTHING: [&str; 4] = ["none", "null", "nil", "infinite"];

/// All negative numbers count as this one.
const NEGATIVE: &str = "-1";

const VERSION: &str = "backend.version";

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
    pub backend: Option<&'q Backend>,
}

impl Options<'_> {
    /// Returns the changes that one `NAME=VALUE` stands for.
    pub fn changes(
        &self,
        typed: &str,
        warnings: &mut Vec<Warning>,
    ) -> Result<Vec<Change>, NoQuestion> {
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
        if SECTIONS.contains(&name) {
            return Ok(vec![change(name, Some(value))]);
        }
        if value.split_once(',').is_some_and(|(first, rest)| {
            rest.contains('=') && !first.contains(['{', '[', '(', '"', '\''])
        }) {
            return Err(refused("write one --set for each setting".to_owned()));
        }
        let (found, mut plain) = (self.key(name), plain(value));
        let option = found.as_ref().map_or(name, |it| &it.0);
        let danger = self.danger(&format!("{option}={plain}"));
        let is_time = found.as_ref().is_ok_and(|it| self.is_time(&it.1));
        if self.special(option, &plain).is_none() {
            if let Some(danger) = danger {
                return Err(refused(danger.clone()));
            }
            if plain == NEGATIVE && is_time && value.trim_matches(['"', '\'']) == NEGATIVE {
                warnings.push(Warning::new(
                    name,
                    "-1 is read as `none`. Check that it means the same to your library",
                ));
                plain = "none".to_owned();
            }
        }
        warnings.extend(danger.or(self.danger(option)).map(|it| Warning::new(option, it)));
        if let Some(keys) = self.special(option, &plain) {
            let keys = keys.iter().filter_map(|setting| setting.split_once('='));
            return Ok(keys
                .map(|(key, value)| change(key, Some(value).filter(|it| !it.is_empty())))
                .collect());
        }
        let (option, key) = found.map_err(|unknown| match self.special_values(name) {
            Some(values) => refused(format!("fencepost takes these values: {values}")),
            None => unknown,
        })?;
        // The library may have an option of that name, with another meaning.
        if let Some(row) = self.row(&key).filter(|_| same_name(name, [option.as_str()]).is_none()) {
            warnings.push(Warning::new(name, format!("read as `{option}`: {}", row.meaning)));
        }
        // A name in camel case comes from a library, such as `autoCommit` of a pool.
        let is_foreign = name.contains(char::is_uppercase)
            && self.lock.is_some_and(|it| !it.is_recipe() && !it.options.contains_key(&option));
        if let Some(row) =
            self.row(&key).filter(|it| is_foreign && it.name.contains('_') && option == name)
        {
            warnings.push(Warning::new(
                name,
                format!(
                    "read as the model's key `{}`, and not as an option of a library: {}",
                    row.name, row.meaning
                ),
            ));
        }
        let value = match key.as_str() {
            VERSION => match self.version(value, warnings).map_err(refused)? {
                None => return Ok(Vec::new()),
                version => version,
            },
            _ if is_time => self.time(&option, &key, value, &plain, warnings).map_err(refused)?,
            _ => Some(if matches!(&*plain, "true" | "false") { &plain } else { value }.to_owned()),
        };
        let beside = self.lock.and_then(|lock| lock.beside.get(&option)).into_iter().flatten();
        let beside = beside.filter_map(|setting| setting.split_once('='));
        let beside = beside.map(|(key, value)| change(key, Some(value)));
        Ok(beside.chain([change(&key, value.as_deref())]).collect())
    }

    /// Refuses a `NAME=VALUE` that this product does not take.
    pub fn refuse_on(&self, version: Version, typed: &str) -> Result<(), NoQuestion> {
        let (name, value) = typed.split_once('=').unwrap_or_default();
        let danger =
            self.danger(&format!("{}={} on {}", name.trim(), plain(value), product_of(version)));
        danger.map_or(Ok(()), |it| {
            Err(NoQuestion::Value { setting: typed.to_owned(), reason: it.clone() })
        })
    }

    fn danger(&self, of: &str) -> Option<&String> {
        self.lock?.dangers.iter().find(|it| it.0.eq_ignore_ascii_case(of)).map(|it| it.1)
    }

    /// Returns the model of a release of the servers. `None` for the library's own release.
    fn version(&self, typed: &str, warnings: &mut Vec<Warning>) -> Result<Option<String>, String> {
        let models = self.backend.map(Backend::versions).unwrap_or_default();
        let library = self.lock.filter(|it| !it.is_recipe());
        let model = match release(typed, &models) {
            Some((model, Fit::Same)) => model,
            _ if library.is_some_and(|it| it.version == typed.trim_start_matches('v')) => {
                return Ok(None);
            }
            Some((model, Fit::Nearest)) => {
                warnings.push(Warning::new(
                    "version",
                    format!(
                        "servers of {typed} have no model, so the check runs {}",
                        model.product()
                    ),
                ));
                model
            }
            Some((model, Fit::Far)) => {
                let own = library.map(|it| {
                    let releases =
                        self.special_values("version").unwrap_or_else(|| it.version.clone());
                    format!("fencepost models only {} {releases}. ", it.library)
                });
                return Err(format!(
                    "{}If you mean the servers, write version={}-{typed}",
                    own.unwrap_or_default(),
                    product_of(model)
                ));
            }
            // The scenario's reader lists the releases.
            None => return Ok(Some(typed.to_owned())),
        };
        Ok(Some(model.as_str().to_owned()))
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
            // A scenario file spells a release with a `v`.
            let release = value.strip_prefix('v').filter(|_| *known == "version");
            wanted.eq_ignore_ascii_case(release.unwrap_or(value))
                && same_name(name, [*known]).is_some()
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
        if name.contains('.') {
            return Ok((name.to_owned(), name.to_owned()));
        }
        let own = self.lock.into_iter().flat_map(|lock| &lock.options);
        let mut known: Vec<(&str, String)> =
            own.map(|(name, key)| (name.as_str(), format!("lock.{key}"))).collect();
        let lease = format!("lock.{}", self.recipe.lease_key());
        if self.recipe.is_lock() && self.row(&lease).is_some() {
            known.push(("lease", lease));
        }
        known.extend([("work", "shop.hold".to_owned()), ("clients", "shop.buyers".to_owned())]);
        if self.recipe.backends().iter().any(|backend| backend.current_version().is_some()) {
            known.push(("version", VERSION.to_owned()));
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
        let config = self.backend.and_then(Backend::config);
        let of_server = config.is_some_and(|it| it.knows(name) && name != SERVER_TIMEOUT);
        let in_section =
            |section| Some(format!("{section}.{}", self.row(&format!("{section}.{name}"))?.name));
        let key = in_section("lock").or_else(|| of_server.then(|| format!("backend.{name}")));
        let key = key.or_else(|| ["backend", "shop"].into_iter().find_map(in_section));
        // A lock without this key says why its stock cannot be in Redis.
        let key = key.or_else(|| same_name(name, ["stock_in"]).map(|it| format!("lock.{it}")));
        if let Some(key) =
            key.filter(|it| !DECIDED.contains(&it.as_str()) && self.special_values(name).is_none())
        {
            let mut options = self.lock.into_iter().flat_map(|lock| &lock.options);
            let option = options.find(|it| format!("lock.{}", it.1) == key).map_or(name, |it| it.0);
            return Ok((option.to_owned(), key));
        }
        let longer =
            names.iter().copied().find(|it| it.to_lowercase().ends_with(&name.to_lowercase()));
        Err(NoQuestion::Option {
            lock: self.lock.map_or(self.recipe.as_str(), |lock| &lock.name).to_owned(),
            name: name.to_owned(),
            known: all,
            similar: near_miss(name, names).or(longer).map(str::to_owned),
        })
    }

    /// Finds a key such as `lock.ttl`.
    fn row(&self, key: &str) -> Option<&'static Row> {
        static ALL: LazyLock<Vec<Section>> = LazyLock::new(sections);
        let (path, name) = key.split_once('.')?;
        // The reader of scenarios knows the units of the servers' own names.
        let config = self.backend.and_then(Backend::config).filter(|_| path == "backend");
        if config.and_then(|it| it.key(name)).is_some_and(|it| it.name != it.sets) {
            return None;
        }
        let form = if path == "lock" {
            Some(self.recipe.as_str())
        } else {
            self.backend.map(Backend::as_str)
        };
        let section =
            ALL.iter().find(|it| it.path == path && it.form.is_none_or(|it| Some(it.1) == form))?;
        let name = same_name(name, section.keys.iter().map(|row| row.name))?;
        section.keys.iter().find(|row| row.name == name)
    }

    fn is_time(&self, key: &str) -> bool {
        match self.row(key).map(|row| &row.accepts) {
            Some(Accepts::Time { .. } | Accepts::Times) => true,
            Some(Accepts::Other(form) | Accepts::Text(form)) => form.contains("duration"),
            _ => false,
        }
    }

    /// Returns a time as a scenario file has it.
    fn time(
        &self,
        option: &str,
        key: &str,
        typed: &str,
        plain: &str,
        warnings: &mut Vec<Warning>,
    ) -> Result<Option<String>, String> {
        if plain == "none" {
            return Ok(Some("none".to_owned()).filter(|_| {
                !LEFT_OUT.contains(&key.trim_start_matches("lock.")) || key == option
            }));
        }
        let Some(time) = Typed::read(typed) else { return Ok(Some(typed.to_owned())) };
        let of_server =
            key.strip_prefix("backend.").and_then(|it| catalogue().server_units.get(it));
        let unit = self.lock.and_then(|lock| lock.unit(option)).or(of_server.map(String::as_str));
        let time = time.in_unit(unit).ok_or_else(|| {
            let number =
                if plain.chars().all(|it| it.is_ascii_digit() || it == '.') { plain } else { "10" };
            format!("the time has no unit: write {option}={number}s or {option}={number}ms")
        })?;
        let least = self.lock.and_then(|lock| parse_duration(lock.at_least.get(option)?).ok());
        let least = least.filter(|least| time < *least);
        warnings.extend(
            least.map(|it| Warning::new(option, format!("the library raises it to {}", show(it)))),
        );
        Ok(Some(show(least.unwrap_or(time))))
    }
}

/// Returns a value in one spelling: lower case, without quotes, `none` for no value, and `0` for any zero.
fn plain(value: &str) -> String {
    let value = value.trim().replace(['"', '\''], "").to_lowercase();
    let size = Typed::read(value.trim_start_matches('-'));
    match size.map(|it| it.in_unit(None).is_some_and(|it| it.is_zero())) {
        _ if NOTHING.contains(&value.as_str()) => "none",
        Some(true) => "0",
        Some(false) if value.starts_with('-') => NEGATIVE,
        _ => &value,
    }
    .to_owned()
}
