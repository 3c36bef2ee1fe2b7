//! A question about a lock: the lock, its servers, and the settings that the user names.

pub mod assume;
pub mod catalogue;
mod options;
mod typed_time;

use std::time::Duration;

use fencepost_explore::catalogue::{not_modelled, product_of, release};
use fencepost_faults::toml::{Row, parse_duration};
use fencepost_product::Warning;
use fencepost_scenario::fix::Fix;
use fencepost_scenario::scenario::{Backend, InvalidScenario, Located, Recipe, Scenario, Shop};
use fencepost_scenario::setting::{Setting, SettingError};
use fencepost_scenario::shell;
use toml_edit::DocumentMut;

use self::catalogue::UsedFor;
use self::catalogue::drivers::Driver;
use self::catalogue::{KnownLock, UnknownLock, find};
use self::options::{Change, Options};
use fencepost_subject::base::{busy, busy_hold, without_faults};
use fencepost_subject::runner::{Runner, Watch};
use fencepost_subject::times::{self, LONGEST_TIME};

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
    origin: Origin,
    /// Whether the user has set `shop.work`, even to the check's own value.
    has_own_work: bool,
    /// The longest hold of the question that a cure has turned into this one. The cure has to cope with that work.
    pub(crate) announced: Option<Duration>,
    /// Whether the user's file has faults, which a check does not use.
    pub(crate) has_faults: bool,
    /// Whether the user has only one client. It can lose its lock, and nothing else can go wrong.
    pub(crate) is_alone: bool,
    /// Whether the user has set an eviction policy and `maxmemory=0`. The scenario then has no such policy.
    pub(crate) has_idle_policy: bool,
    /// The settings that do not mean what the user may think.
    #[doc(hidden)]
    pub warnings: Vec<Warning>,
}

/// The inputs of a question. A cure adds settings to them.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Origin {
    /// The scenario before the settings.
    text: String,
    recipe: Recipe,
    backend: Option<Backend>,
    settings: Vec<String>,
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
    /// No setting stands for the option, and the option is known to break the lock.
    #[error("fencepost cannot set the option `{name}` of `{lock}`. {danger}")]
    Danger { lock: String, name: String, danger: String },
    /// The option does not take this value.
    #[error("`{setting}`: {reason}")]
    Value { setting: String, reason: String },
    #[error(transparent)]
    Setting(#[from] SettingError),
    #[error(transparent)]
    Invalid(#[from] InvalidScenario),
}

/// The clients that contend for the lock. More of them poll more often, and find little more.
const CLIENTS: u16 = 2;

/// The value of a key of `[lock]`, if the recipe has that key.
fn lock_key(scenario: &Scenario, key: &str) -> Option<String> {
    let rows = Row::list(|keys| scenario.lock.clone().keys(keys, &mut { scenario.shop.stock_in }));
    let written = rows.into_iter().find(|row| row.name == key)?.value?;
    Some(written.trim_matches('"').to_owned())
}

/// Whether the heading of a run names this library, and not another one that has the same recipe.
fn is_named_by(lock: &KnownLock, recipe: &Recipe) -> bool {
    let name = recipe.library().and_then(|it| it.rsplit_once(' '));
    name.is_some_and(|(name, _)| {
        name == lock.lock || lock.library.rsplit("Apache ").next() == Some(name)
    })
}

impl Question {
    /// The release in the catalogue, or the one that the user has set in its place.
    pub(crate) fn library_version(&self) -> Option<String> {
        let lock = self.lock.as_ref()?;
        let usual = || lock_key(&Self::about(&lock.name, None, &[]).ok()?.scenario, "version");
        let chosen = lock_key(&self.scenario, "version").filter(|it| Some(it) != usual().as_ref());
        Some(chosen.map_or_else(|| lock.version.clone(), |chosen| format!("({chosen})")))
    }

    /// Says where the data is, if the recipe leaves a choice.
    pub(crate) fn place_of_data(&self) -> Option<&'static str> {
        if self.scenario.has_one_redis_master() {
            return Some(match self.scenario.redis_stock() {
                None => "in a database, not in Redis (stock_in=store)",
                Some(it) if it.is_filter => "in Redis and in a database (stock_in=redis-and-store)",
                Some(_) => "in this Redis (stock_in=redis)",
            });
        }
        self.scenario.lock.can_keep_stock().then(|| match &self.scenario.lock {
            _ if !self.scenario.has_stock_in_database() => "in another database (stock_in=store)",
            Recipe::PgRow(_) => "in the lock's transaction (stock_in=database)",
            _ => "on the lock's own connection (stock_in=database)",
        })
    }

    /// Returns the driver of the library, and the name of the servers.
    fn driver(&self) -> Option<(&'static Driver, &'static str)> {
        let lock = self.lock.as_ref().filter(|lock| !lock.is_recipe())?;
        Some((Driver::of(&lock.name)?, self.scenario.backend.as_ref()?.as_str()))
    }

    /// Returns the release of the real library that has run on such servers.
    #[doc(hidden)]
    pub fn run_version(&self) -> Option<&'static str> {
        self.driver().and_then(|(driver, servers)| driver.version_on(servers))
    }

    /// Returns the differences between the library and its model: those that a run has shown, then those in its source.
    #[doc(hidden)]
    pub fn differences(&self) -> Vec<String> {
        let run = self.driver().map(|(driver, servers)| driver.differences(servers));
        let read = self.lock.iter().flat_map(|lock| lock.differs.iter().cloned());
        run.into_iter().flatten().chain(read).collect()
    }

    /// Asks about a lock that fencepost knows by name.
    ///
    /// `settings` have the form `NAME=VALUE`. The name is an option of the library, such as
    /// `timeout`, or one of `work` and `clients`, or a key of a scenario file, such as
    /// `network.latency`. `work` is the whole time under the lock.
    ///
    /// ```
    /// # mod fencepost { pub use fencepost_check as check; pub use fencepost_scenario::scenario; }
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
        Self::named([name, ""], on, settings)
    }

    /// The same as [`Question::about`] for `NAME` or `NAME@SERVERS`, with the servers as the user has typed them.
    #[doc(hidden)]
    pub fn typed(lock: &str, on: Option<&str>, settings: &[String]) -> Result<Self, NoQuestion> {
        let (name, on) = lock
            .rsplit_once('@')
            .filter(|it| !it.0.is_empty())
            .map_or((lock, on), |it| (it.0, Some(it.1)));
        Self::named(
            [name, on.unwrap_or_default()],
            on.map(Self::servers).transpose()?.as_ref(),
            settings,
        )
    }

    /// Returns the servers that a user means. A product, such as `valkey`, means one server of it.
    #[doc(hidden)]
    pub fn servers(name: &str) -> Result<Backend, NoQuestion> {
        let has_product = |it: &&Backend| {
            it.versions().iter().any(|it| product_of(*it).eq_ignore_ascii_case(name))
        };
        let found =
            Backend::named(name).or_else(|| Backend::list().iter().find(has_product).cloned());
        found.ok_or_else(|| {
            let known = Vec::from_iter(Backend::list().iter().map(Backend::as_str)).join(", ");
            let reason = format!("there are no such servers; expected one of: {known}");
            not_modelled(name, None)
                .map_or(NoQuestion::Value { setting: name.to_owned(), reason }, NoQuestion::Lock)
        })
    }

    /// `names` are those of the lock and of the servers. Either can be that of another product, such as `mariadb`.
    fn named(
        names: [&str; 2],
        on: Option<&Backend>,
        settings: &[String],
    ) -> Result<Self, NoQuestion> {
        let (lock, recipe, backend) = find(names[0], on)?;
        let usual = backend.current_version().map(product_of);
        let mut products = names.into_iter().filter_map(|it| release(it, &backend.versions()));
        let other = products.find(|it| Some(product_of(it.0)) != usual);
        let version = other.map(|it| format!("version={}", it.0.as_str()));
        let settings: &Vec<String> = &version.into_iter().chain(settings.iter().cloned()).collect();
        let whose = if lock.is_recipe() || is_named_by(&lock, &recipe) {
            ""
        } else {
            ", with the model's commands"
        };
        let title = format!("{} {} on {}{whose}", lock.library, lock.lock, backend.as_str());
        // With a second store, a writer that dies between its two writes would lose data under any lock.
        let orders = if recipe.is_read_write() { "orders = \"with-stock\"\n" } else { "" };
        let text = format!(
            "title = {}\n\n{}\n[lock]\nrecipe = \"{}\"\n{}\n[shop]\nbuyers = {CLIENTS}\n{orders}",
            toml_edit::Value::from(title),
            backend.new_section(),
            recipe.as_str(),
            lock.keys.trim_start(),
        );
        let other = on.map(Backend::as_str).filter(|on| *on != backend.as_str());
        let own = other.filter(|_| backend.is_majority()).map(|_| "backend.servers=1".to_owned());
        let table = other.filter(|_| own.is_none()).map(|on| {
            Warning::new(
                on,
                format!(
                    "the model is `{}`: a table on one such server, without replicas",
                    backend.as_str()
                ),
            )
        });
        let on = on.map(|on| format!(" --on {}", on.as_str())).unwrap_or_default();
        let asked = format!("{}{on}{}", lock.name, shown(settings));
        let settings = own.into_iter().chain(settings.iter().cloned()).collect();
        let mut question = Self::new(
            Some(lock),
            Origin { text, recipe, backend: Some(backend), settings },
            asked,
        )?;
        question.warnings.extend(table);
        Ok(question)
    }

    /// Asks about the lock of a scenario file. The lock, the servers, the network and the clients
    /// are those of the file. The faults are not.
    ///
    /// # Errors
    ///
    /// The text is not a valid scenario, or a setting is not valid.
    pub fn of_file(name: &str, text: &str, settings: &[String]) -> Result<Self, NoQuestion> {
        let file = Scenario::from_toml(name, text)?;
        let has_faults = !file.faults.is_empty();
        let as_is = without_faults(file);
        let origin = Origin {
            text: as_is.to_toml(),
            recipe: as_is.lock,
            backend: as_is.backend,
            settings: settings.to_vec(),
        };
        let asked = format!("{}{}", shell::quote(name), shown(settings));
        Ok(Self { has_faults, ..Self::new(None, origin, asked)? })
    }

    fn new(lock: Option<KnownLock>, origin: Origin, asked: String) -> Result<Self, NoQuestion> {
        let options = Options {
            lock: lock.as_ref(),
            recipe: &origin.recipe,
            backend: origin.backend.as_ref(),
        };
        let (mut changes, mut warnings) = (Vec::new(), Vec::new());
        for setting in &origin.settings {
            changes.extend(options.changes(setting, &mut warnings)?);
        }
        let sets_clients = changes.iter().any(|it| it.key == "shop.buyers");
        let sets_limit = changes.iter().any(|it| it.key == "backend.maxmemory");
        let mut scenario = with_derived(&origin, lock.as_ref(), changes)?;
        // A policy alone stands for a server with some limit, but a limit of 0 is none.
        let has_idle_policy = sets_limit
            && scenario.evictable().is_some()
            && scenario.redis_settings().is_some_and(|redis| redis.maxmemory_bytes == 0);
        if has_idle_policy {
            warnings.push(Warning::new("maxmemory_policy", "has no effect with `maxmemory=0`"));
            let no_eviction = ["backend.maxmemory_policy=noeviction".to_owned()];
            scenario = Fix::from_settings(&no_eviction).apply(&scenario).unwrap_or(scenario);
        }
        if let Some(version) = scenario.version() {
            origin.settings.iter().try_for_each(|it| options.refuse_on(version, it))?;
        }
        within_limits(&scenario, &origin.settings)?;
        let is_alone = sets_clients
            && scenario.shop.buyers == 1
            && times::is_renewed(&busy(scenario.clone()), &Runner::new(&Watch::default(), false));
        let permits = scenario.lock.permits();
        if sets_clients && !is_alone && u32::from(scenario.shop.buyers) <= permits {
            let reason = format!(
                "the lock can fail only with {} clients or more",
                permits.saturating_add(1)
            );
            return Err(NoQuestion::Value { setting: origin.settings.join(" "), reason });
        }
        let has_own_work = scenario.shop.buyer.work != Shop::default().buyer.work;
        Ok(Self {
            lock,
            scenario: busy(scenario),
            asked,
            origin,
            has_own_work,
            announced: None,
            has_faults: false,
            is_alone,
            has_idle_policy,
            warnings,
        })
    }

    /// Returns the question that a user asks by adding these settings.
    pub(crate) fn with(&self, more: &[String]) -> Result<Self, NoQuestion> {
        let again =
            |origin| Self::new(self.lock.clone(), origin, self.asked.clone() + &shown(more));
        let mut origin = self.origin.clone();
        // A program may have changed the scenario since it was read.
        if again(origin.clone())?.scenario != self.scenario {
            origin = Origin {
                text: self.scenario.to_toml(),
                recipe: self.scenario.lock.clone(),
                backend: self.scenario.backend.clone(),
                settings: Vec::new(),
            };
        }
        origin.settings.extend_from_slice(more);
        again(origin)
    }

    /// Whether a setting has replaced the lock by a recipe without one.
    pub(crate) fn has_dropped_lock(&self) -> bool {
        self.origin.recipe.is_lock() && !self.scenario.lock.is_lock()
    }

    /// Returns the longest time under the lock that the user has set.
    pub(crate) fn hold(&self) -> Option<Duration> {
        busy_hold(&self.scenario, self.has_own_work)
    }

    /// Returns the holds to try. The first one is the usual one for the library.
    pub(crate) fn holds(&self, is_renewed: bool) -> Vec<Duration> {
        let announced = self.announced.unwrap_or_default();
        let mut holds = times::holds(&self.scenario, self.hold(), announced, is_renewed);
        match self.lock.as_ref().filter(|_| self.hold().is_none()).map(|lock| lock.used_for) {
            Some(UsedFor::Job) => holds.reverse(),
            Some(UsedFor::Role) => holds = Vec::from_iter(holds.pop()),
            Some(UsedFor::Request) | None => {}
        }
        holds
    }

    /// Returns the longest hold that the answer names.
    pub(crate) fn announced_hold(&self) -> Duration {
        self.hold().or(self.announced).unwrap_or_else(|| {
            let is_renewed =
                times::is_renewed(&self.scenario, &Runner::new(&Watch::default(), false));
            self.holds(is_renewed).into_iter().max().unwrap_or_default()
        })
    }

    /// Returns the name of the lock.
    pub fn name(&self) -> &str {
        self.lock.as_ref().map_or(&self.scenario.title, |lock| &lock.name)
    }

    /// Whether grants have a fencing token that the library hands out itself.
    pub fn has_token(&self) -> bool {
        let gives_tokens = self.scenario.lock_gives_tokens();
        self.lock.as_ref().map_or(gives_tokens, |lock| lock.has_token)
    }
}

/// The settings as arguments of a command.
pub fn shown(settings: &[String]) -> String {
    settings.iter().map(|setting| format!(" {}", shell::set_option(setting))).collect()
}

/// Refuses what no check can run.
fn within_limits(scenario: &Scenario, settings: &[String]) -> Result<(), NoQuestion> {
    let refused = |reason: String| {
        let setting = if settings.is_empty() { scenario.title.clone() } else { settings.join(" ") };
        Err(NoQuestion::Value { setting, reason })
    };
    let times = [
        times::users_hold(scenario, true).unwrap_or_default(),
        scenario.lock.free_again_after(),
        scenario.opens_after(),
        scenario.stuck_after.unwrap_or_default(),
        scenario.shop.buyer.store_timeout,
        scenario.backend.as_ref().map(Backend::recovers_after).unwrap_or_default(),
        times::every(scenario),
    ];
    // Some of these times add a poll or a timeout to the one that the user has set.
    if times.into_iter().any(|time| time > LONGEST_TIME + Duration::from_secs(3600)) {
        return refused(format!(
            "a check takes times of up to {} days",
            LONGEST_TIME.as_secs() / (24 * 3600)
        ));
    }
    Ok(())
}

/// Applies the changes, and sets the keys that the library derives from the lease.
fn with_derived(
    origin: &Origin,
    lock: Option<&KnownLock>,
    mut changes: Vec<Change>,
) -> Result<Scenario, NoQuestion> {
    let is_derived = |change: &Change| change.value.as_deref().is_some_and(|it| it.ends_with('%'));
    // A later setting of a key, or of its whole section, takes the place of an earlier one.
    for (place, later) in changes.clone().iter().enumerate().rev() {
        let is_replaced =
            |it: &Change| it.key == later.key || it.key.starts_with(&format!("{}.", later.key));
        for earlier in changes[..place].iter_mut().filter(|it| is_replaced(it)) {
            earlier.value = None;
        }
    }
    let is_set = |key: &str| changes.iter().any(|it| it.key == key);
    let is_own_lease = is_set(&format!("lock.{}", origin.recipe.lease_key())) && !is_set("lock");
    let follows = lock.filter(|_| is_own_lease).into_iter().flat_map(|lock| &lock.follows);
    let follows = follows.map(|(key, percent)| Change {
        key: format!("lock.{key}"),
        value: Some(format!("{percent}%")),
        typed: origin.settings.join(" "),
    });
    let follows: Vec<Change> = follows.filter(|it| !is_set(&it.key)).collect();
    let (derived, given): (Vec<Change>, Vec<Change>) =
        follows.into_iter().chain(changes).partition(is_derived);
    // The lease alone says what the derived keys are. Without them, the other keys may not fit together yet.
    let lease_key = format!("lock.{}", origin.recipe.lease_key());
    let lease = given.iter().rfind(|it| it.key == lease_key).and_then(|it| it.value.as_deref());
    let lease = lease.and_then(|lease| parse_duration(lease.trim_matches(['"', '\''])).ok());
    let lease = lease.or_else(|| apply(&origin.text, &given).ok()?.lock.lease());
    let mut all = given;
    for Change { key, value, typed } in derived {
        let percent = value.and_then(|it| it.trim_end_matches('%').parse::<u16>().ok());
        let Some((lease, percent)) = lease.zip(percent) else {
            apply(&origin.text, &all)?;
            return Err(NoQuestion::Value {
                setting: typed,
                reason: "this needs a lease: set one too".to_owned(),
            });
        };
        let value = format!("{}ms", (lease.as_millis() * u128::from(percent) / 100).max(1));
        all.push(Change { key, value: Some(value), typed });
    }
    apply(&origin.text, &all)
}

/// Reads a scenario after it has changed some of its keys. An error names the setting, since no user wrote this text.
fn apply(text: &str, changes: &[Change]) -> Result<Scenario, NoQuestion> {
    let mut document: DocumentMut = text.parse().map_err(|error: toml_edit::TomlError| {
        SettingError::BadValue { text: text.to_owned(), reason: error.message().to_owned() }
    })?;
    for Change { key, value, .. } in changes {
        let setting = match value {
            Some(value) => format!("{key}={value}").parse(),
            None => Setting::left_out(key),
        };
        match setting?.apply(&mut document) {
            Ok(_) | Err(SettingError::NotThere { .. }) => {}
            Err(error) => return Err(error.into()),
        }
    }
    Scenario::from_toml("check", &document.to_string()).map_err(|invalid| {
        let Some(Located { problem, .. }) = invalid.problems().first() else {
            return invalid.into();
        };
        let blamed = changes.iter().rfind(|it| it.key == problem.key).or(changes.last());
        let Some(blamed) = blamed else { return invalid.into() };
        let advice = [Some(&problem.label), problem.help.as_ref()].into_iter().flatten();
        let advice = advice.filter(|it| !it.is_empty()).map(|it| format!("; {it}"));
        let reason = problem.message.clone() + &advice.collect::<String>();
        NoQuestion::Value { setting: blamed.typed.clone(), reason }
    })
}

/// Returns a scenario with other values of some keys.
pub fn changed(scenario: &Scenario, settings: &[String]) -> Result<Scenario, NoQuestion> {
    let options =
        Options { lock: None, recipe: &scenario.lock, backend: scenario.backend.as_ref() };
    let changes: Result<Vec<Vec<Change>>, NoQuestion> =
        settings.iter().map(|it| options.changes(it, &mut Vec::new())).collect();
    apply(&scenario.to_toml(), &changes?.concat())
}

#[cfg(test)]
mod tests;
