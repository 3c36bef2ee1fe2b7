//! A question about a lock: the lock, its servers, and the settings that the user names.

use std::time::Duration;

use fencepost_faults::toml::{Row, near_miss, same_name};
use toml_edit::DocumentMut;

use super::catalogue::{KnownLock, UnknownLock, find};
use crate::counterfactual::{Setting, SettingError};
use crate::scenario::{Backend, InvalidScenario, Recipe, Scenario, Shop};
use crate::writing::words::in_shell;

/// The lock of a question, with a sale that keeps it busy.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Question {
    /// The lock, if it comes from the catalogue and not from a scenario file.
    pub lock: Option<KnownLock>,
    /// The lock and its servers, without faults.
    pub scenario: Scenario,
    /// The words of the question as the user typed them, for the commands that the answer proposes.
    pub asked: String,
}

/// The reasons why a question cannot be asked.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum NoQuestion {
    #[error(transparent)]
    Lock(#[from] UnknownLock),
    /// The lock has no such option.
    #[error("`{lock}` has no option `{name}` that fencepost can set (it has: {known})")]
    Option {
        lock: String,
        name: String,
        /// The options that can be set.
        known: String,
        /// The most similar option.
        similar: Option<String>,
    },
    /// The library has the option, but no setting of fencepost stands for it.
    #[error("fencepost cannot set the option `{name}` of `{lock}` (it can set: {known})")]
    Fixed {
        lock: String,
        name: String,
        /// The options that can be set.
        known: String,
    },
    #[error(transparent)]
    Setting(#[from] SettingError),
    #[error(transparent)]
    Invalid(#[from] InvalidScenario),
}

/// The clients that contend for the lock. More of them poll more often, and find little more.
const CLIENTS: u16 = 2;

/// The pieces to sell. No run sells all of them, so the lock is busy to the end.
const STOCK: u64 = 1_000_000;

/// A run simulates at least this time.
const LEAST_DURATION: Duration = Duration::from_secs(60);

/// And at most this time: an hour of a busy shop takes seconds to simulate.
const LONGEST_DURATION: Duration = Duration::from_secs(600);

/// The value of `[lock] version`, for recipes that model several releases of their library.
fn lock_version(scenario: &Scenario) -> Option<String> {
    let rows = Row::list(|keys| scenario.lock.clone().keys(keys));
    let written = rows.into_iter().find(|row| row.name == "version")?.value?;
    Some(written.trim_matches('"').to_owned())
}

impl Question {
    /// The release in the catalogue, or the one that the user has set in its place.
    pub(super) fn library_version(&self) -> Option<String> {
        let lock = self.lock.as_ref()?;
        let usual = || lock_version(&Self::about(&lock.name, None, &[]).ok()?.scenario);
        let chosen = lock_version(&self.scenario).filter(|it| Some(it) != usual().as_ref());
        Some(chosen.map_or_else(|| lock.version.clone(), |chosen| format!("({chosen})")))
    }

    /// Asks about a lock that fencepost knows by name.
    ///
    /// `settings` have the form `NAME=VALUE`. The name is an option of the library, such as
    /// `timeout`, or one of `work` and `clients`, or a key of a scenario file, such as
    /// `network.latency`.
    ///
    /// ```
    /// use fencepost::check::Question;
    /// use fencepost::scenario::Backend;
    ///
    /// let sentinel = Backend::named("sentinel");
    /// let asked = Question::about("redis-py", sentinel.as_ref(), &["timeout=10s".to_owned()])?;
    /// assert_eq!(asked.scenario.lock.lease(), Some(std::time::Duration::from_secs(10)));
    /// # Ok::<(), fencepost::check::NoQuestion>(())
    /// ```
    ///
    /// # Errors
    ///
    /// The catalogue has no such lock, the lock does not run on these servers, or a setting is
    /// not valid.
    pub fn about(
        name: &str,
        on: Option<&Backend>,
        settings: &[String],
    ) -> Result<Self, NoQuestion> {
        let (lock, recipe, backend) = find(name, on)?;
        let title = format!("{} {} on {}", lock.library, lock.lock, backend.as_str());
        let text = format!(
            "title = {}\n\n{}\n[lock]\nrecipe = \"{}\"\n{}\n[shop]\n\
             work = \"100ms..1s\"\nbuyers = {CLIENTS}\n",
            toml_edit::Value::from(title),
            backend.new_section(),
            recipe.as_str(),
            lock.keys.trim_start(),
        );
        let scenario = changed(&text, &lock, &recipe, settings)?;
        let on = on.map(|on| format!(" --on {}", on.as_str())).unwrap_or_default();
        let asked = format!("{}{on}{}", lock.name, shown(settings));
        Ok(Self { scenario: busy(scenario), asked, lock: Some(lock) })
    }

    /// Asks about the lock of a scenario file. The lock, the servers, the network and the clients
    /// are those of the file. The faults are not.
    ///
    /// # Errors
    ///
    /// The text is not a valid scenario, or a setting is not valid.
    pub fn of_file(name: &str, text: &str, settings: &[String]) -> Result<Self, NoQuestion> {
        // Errors about the file itself come before errors about settings.
        let as_is = Scenario::from_toml(name, text)?;
        let scenario = apply(name, text, &named(None, &as_is.lock, settings)?)?;
        let asked = format!("{}{}", in_shell(name), shown(settings));
        Ok(Self { lock: None, scenario: busy(scenario), asked })
    }

    /// Returns the name of the lock.
    pub fn name(&self) -> &str {
        self.lock.as_ref().map_or(&self.scenario.title, |lock| &lock.name)
    }

    /// Whether grants have a fencing token that the library hands out itself.
    pub fn has_token(&self) -> bool {
        let gives_tokens = self.scenario.lock.gives_tokens();
        self.lock.as_ref().map_or(gives_tokens, |lock| lock.has_token)
    }
}

/// The settings as arguments of a command.
fn shown(settings: &[String]) -> String {
    settings.iter().map(|setting| format!(" --set {}", in_shell(setting))).collect()
}

/// Makes the sale last, and removes what the check itself decides.
fn busy(scenario: Scenario) -> Scenario {
    scenario.but(|s| {
        s.shop.stock = STOCK;
        // With fewer clients, no lock can have a holder too many.
        let permits = u16::try_from(s.lock.permits()).unwrap_or(Shop::MAX_BUYERS);
        s.shop.buyers = s.shop.buyers.max(permits.saturating_add(1).min(Shop::MAX_BUYERS));
        s.faults.clear();
        s.random_faults = None;
        s.expect = None;
        // Long enough to see a lease end twice.
        let leases = s.lock.lease().unwrap_or_default().saturating_mul(3);
        s.duration = s.opens_after() + leases.clamp(LEAST_DURATION, LONGEST_DURATION);
    })
}

/// Applies the user's settings to the scenario of a known lock.
fn changed(
    text: &str,
    lock: &KnownLock,
    recipe: &Recipe,
    settings: &[String],
) -> Result<Scenario, NoQuestion> {
    let named = named(Some(lock), recipe, settings)?;
    let scenario = apply(&lock.name, text, &named)?;
    let is_set = |key: &str| named.iter().any(|it| it.starts_with(&format!("lock.{key}=")));
    if lock.follows.is_empty() || !is_set(recipe.lease_key()) {
        return Ok(scenario);
    }
    let lease = scenario.lock.lease().unwrap_or_default().as_millis();
    let follows = lock.follows.iter().filter(|(key, _)| !is_set(key));
    let follows = follows
        .map(|(key, percent)| format!("lock.{key}={}ms", lease * u128::from(*percent) / 100));
    apply(&lock.name, text, &follows.chain(named.iter().cloned()).collect::<Vec<_>>())
}

/// Replaces the names that users know by keys of a scenario file.
fn named(
    lock: Option<&KnownLock>,
    recipe: &Recipe,
    settings: &[String],
) -> Result<Vec<String>, NoQuestion> {
    let named = settings.iter().map(|setting| match setting.split_once('=') {
        Some((name, value)) => Ok(format!("{}={value}", key(lock, recipe, name.trim())?)),
        None => Err(SettingError::NoValue { text: setting.clone() }.into()),
    });
    named.collect()
}

/// The key of a scenario file that an option sets.
fn key(lock: Option<&KnownLock>, recipe: &Recipe, name: &str) -> Result<String, NoQuestion> {
    if name.contains('.') {
        return Ok(name.to_owned());
    }
    let lease = format!("lock.{}", recipe.lease_key());
    let shop = [("work", "shop.work"), ("clients", "shop.buyers")];
    let shop = shop.map(|(name, key)| (name.to_owned(), key.to_owned()));
    let own = lock.into_iter().flat_map(|lock| &lock.options);
    let mut known: Vec<(String, String)> =
        own.map(|(name, key)| (name.clone(), format!("lock.{key}"))).collect();
    if recipe.lease().is_some() {
        known.push(("lease".to_owned(), lease));
    }
    known.extend(shop);
    if recipe.backends().iter().any(|backend| backend.current_version().is_some()) {
        known.push(("version".to_owned(), "backend.version".to_owned()));
    }
    let names = || known.iter().map(|(name, _)| name.as_str());
    if let Some(same) = same_name(name, names()) {
        return Ok(known
            .iter()
            .find(|(name, _)| name == same)
            .map_or_else(String::new, |it| it.1.clone()));
    }
    let all = names().collect::<Vec<_>>().join(", ");
    if let Some(lock) = lock
        && let Some(fixed) = same_name(name, lock.fixed.iter().map(String::as_str))
    {
        let (lock, name) = (lock.name.clone(), fixed.to_owned());
        return Err(NoQuestion::Fixed { lock, name, known: all });
    }
    Err(NoQuestion::Option {
        lock: lock.map_or(recipe.as_str(), |lock| &lock.name).to_owned(),
        name: name.to_owned(),
        known: all,
        similar: near_miss(name, names()).map(str::to_owned),
    })
}

/// Reads a scenario after it has changed some of its keys.
pub fn apply(name: &str, text: &str, settings: &[String]) -> Result<Scenario, NoQuestion> {
    if settings.is_empty() {
        return Ok(Scenario::from_toml(name, text)?);
    }
    let mut document: DocumentMut = text.parse().map_err(|error: toml_edit::TomlError| {
        SettingError::BadValue { text: name.to_owned(), reason: error.message().to_owned() }
    })?;
    for setting in settings {
        setting.parse::<Setting>()?.apply(&mut document)?;
    }
    let name = format!("{name} with {}", settings.join(" "));
    Ok(Scenario::from_toml(&name, &document.to_string())?)
}

#[cfg(test)]
mod tests;
