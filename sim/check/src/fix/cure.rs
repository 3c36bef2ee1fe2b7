//! Finds the changes of the catalogue that are possible for a lock.
//!
//! A change is a list of settings. So the user can try it with `--set`, and gets the same answer.

use std::collections::BTreeMap;
use std::time::Duration;

use fencepost_explore::catalogue::{CureEntry, KnownLock, Need, catalogue};
use fencepost_faults::show;
use fencepost_scenario::fix::{Change, Fix};
use fencepost_scenario::scenario::Recipe;

use crate::question::Question;
use crate::question::assume::Assumed;
use fencepost_subject::times;

/// The lease for a lock that has none: the default of many libraries.
const USUAL_LEASE: Duration = Duration::from_secs(30);

/// The key of the warning that a cure without a lock leaves the servers unused.
pub const UNUSED_SERVERS: &str = "backend";

/// A change of the lock, of its servers or of the store.
#[derive(Clone, Debug)]
pub struct Cure {
    pub change: String,
    pub instruction: String,
    pub is_own: bool,
    /// Whether it keeps the data right even with two holders.
    pub protects: bool,
    /// Whether it removes a mistake in the use of the lock.
    pub repairs: bool,
    /// Whether it is enough without a change that protects the data, if it holds within the user's limits.
    pub is_small: bool,
    pub fix: Fix,
    pub catch: String,
    pub code: String,
    pub question: Question,
    /// Its place in the catalogue.
    pub number: usize,
    pub changes_lease: bool,
}

impl Cure {
    pub fn keys(&self) -> impl Iterator<Item = &str> {
        self.fix.changes().iter().map(Change::key)
    }

    pub fn adds_version(&self) -> bool {
        self.fix.changes().contains(&Change::VersionColumn)
            && self.question.scenario.store_has_version()
    }

    /// Returns what the user's database has to provide for this change.
    pub fn requirement(&self) -> Option<&'static str> {
        self.fix.requirement(&self.question.scenario)
    }

    /// Returns the catch with that requirement.
    pub fn whole_catch(&self) -> String {
        [self.catch.as_str()].into_iter().chain(self.requirement()).collect::<Vec<_>>().join(" ")
    }

    /// Whether the user needs another library, or no lock at all, although their lock is used rightly.
    pub fn replaces_lock(&self) -> bool {
        !self.repairs && self.keys().any(|key| key == "lock")
    }
}

/// Returns the code that fits a lock best.
fn code_for(question: &Question, all: &BTreeMap<String, String>) -> String {
    let (name, language) = question.lock.as_ref().map_or(("", ""), |it| (&*it.name, &*it.language));
    let servers = question.scenario.backend.as_ref().map_or("", |it| it.as_str());
    let keys = [
        name,
        &format!("{language} on {servers}"),
        language,
        question.scenario.lock.as_str(),
        servers,
        "any",
    ];
    keys.into_iter()
        .find_map(|key| all.get(key))
        .map(|it| with_snippets(question, it))
        .unwrap_or_default()
}

fn with_snippets(question: &Question, text: &str) -> String {
    let mut code = text.to_owned();
    for (name, snippet) in &catalogue().snippets {
        let blank = format!("{{{name}}}");
        if code.contains(&blank) {
            code = code.replace(&blank, &code_for(question, snippet));
        }
    }
    code
}

fn applies_to(entry: &CureEntry, question: &Question) -> bool {
    let scenario = &question.scenario;
    let allows = |names: &Option<Vec<String>>, name: Option<&str>| {
        names.as_ref().is_none_or(|names| names.iter().any(|it| Some(it.as_str()) == name))
    };
    let is_only_in_redis = scenario.redis_stock().is_some_and(|it| !it.is_filter);
    // No token saves a stock from a write that Redis loses, and a store that decides each sale needs none.
    if scenario.redis_stock().is_some() && entry.protects && entry.needs != Some(Need::StockInRedis)
    {
        return false;
    }
    let repeats_requests = scenario.shop.buyer.retries > 0;
    let has = |need| match need {
        Need::Tokens => scenario.lock_gives_tokens(),
        Need::StockInRedis => is_only_in_redis,
        Need::LockedStockInRedis => is_only_in_redis && scenario.lock.is_lock(),
        Need::Filter => scenario.redis_stock().is_some_and(|it| it.is_filter),
        // A repeated write of the stock needs a token or a version in any case, and a version makes it harmless.
        Need::Retries => {
            repeats_requests
                && (scenario.redis_stock().is_some() || scenario.lock == Recipe::ConditionalUpdate)
        }
        // A `SET` has no room for an id.
        Need::RetriesInRedis => repeats_requests && scenario.is_script_in_redis(),
        Need::Processes => scenario.backend.as_ref().and_then(|it| it.processes()) > Some(1),
        Need::Job => scenario.shop.lock_use.job.is_some(),
        Need::Replicas => scenario.backend.as_ref().is_some_and(|it| it.replicas() > 0),
        Need::Lease => scenario.lock.lease().is_some(),
        Need::Renewal => scenario.lock.is_renewed(),
        Need::Lock => {
            let sets_lease = |it: &KnownLock| {
                it.is_recipe() || it.options.values().any(|it| it == scenario.lock.lease_key())
            };
            scenario.lock.is_lock() && question.lock.as_ref().is_none_or(sets_lease)
        }
    };
    allows(&entry.recipes, Some(scenario.lock.as_str()))
        && allows(&entry.locks, question.lock.as_ref().map(|lock| lock.name.as_str()))
        && allows(&entry.on, scenario.backend.as_ref().map(|it| it.as_str()))
        && entry.needs.is_none_or(has)
}

/// Returns the changes that are possible for a lock, in the order of the catalogue.
pub fn cures(question: &Question, assumed: &Assumed) -> Vec<Cure> {
    let announced = question.announced_hold();
    let blanks = blanks(question, assumed, announced);
    let filled = |text: &String| {
        blanks
            .iter()
            .fold(text.clone(), |text, (name, value)| text.replace(&format!("{{{name}}}"), value))
    };
    let known = question.scenario.warnings();
    let cure = |(number, entry): (usize, &CureEntry)| {
        let settings: Vec<String> =
            entry.settings.iter().map(|it| filled(&with_snippets(question, it))).collect();
        // A lock that has no such key, or for which the key does nothing, cannot be cured by it.
        let mut cured = question.with(&settings).ok()?;
        cured.announced = Some(announced);
        let changed = &cured.scenario;
        let is_possible =
            changed.warnings().iter().all(|it| known.contains(it) || it.key == UNUSED_SERVERS);
        // The lock's token means nothing to a store that issues its own.
        let is_possible = is_possible
            && !(changed.store_issues_tokens()
                && changed.shop.fencing != question.scenario.shop.fencing);
        // Another lock does not move the user's stock out of Redis.
        let moves_stock = question.scenario.redis_stock().is_some()
            && changed.redis_stock().is_none()
            && changed.lock.is_lock();
        let is_possible = is_possible && !moves_stock;
        let code = filled(&code_for(question, &entry.code));
        // A model can have a token that the user has no way to get from the library.
        let lacks_token =
            !question.has_token() && code.contains(&catalogue().snippets["token"]["any"]);
        let is_other_lease = changed.lock.lease() != question.scenario.lock.lease();
        let is_granted = !is_other_lease || changed.granted_lease() == changed.lock.lease();
        (*changed != question.scenario && is_possible && is_granted).then(|| Cure {
            change: filled(&entry.change),
            instruction: filled(&entry.fix),
            is_own: entry.is_own,
            protects: entry.protects && !lacks_token,
            repairs: entry.repairs,
            is_small: entry.is_small,
            fix: Fix::from_settings(&settings),
            catch: entry.catch.clone(),
            code,
            number,
            changes_lease: is_other_lease && !entry.repairs,
            question: cured,
        })
    };
    let entries = catalogue().cures.iter().enumerate().filter(|it| applies_to(it.1, question));
    let replaced: Vec<&String> = entries.clone().filter_map(|it| it.1.replaces.as_ref()).collect();
    let stays = |it: &CureEntry| {
        it.replaces.as_ref() == Some(&it.change) || !replaced.contains(&&it.change)
    };
    entries.filter(|it| stays(it.1)).filter_map(cure).collect()
}

/// Returns the values for the blanks in the catalogue's texts.
fn blanks(question: &Question, assumed: &Assumed, announced: Duration) -> Vec<(String, String)> {
    let scenario = &question.scenario;
    let (lease, key) = (scenario.granted_lease(), scenario.lock.lease_key());
    // The check derives its own holds from a lease. A first lease has to outlast them.
    let hold = question.hold().or(lease.is_none().then_some(announced)).unwrap_or_default();
    // TCP can deliver a renewal twice as late as a cut ends.
    let needed = 2 * (hold + assumed.sum());
    let wanted = lease.map_or(USUAL_LEASE, |lease| 3 * lease).max(needed);
    // Some libraries take only whole seconds.
    let wanted = Duration::from_secs(times::millis(wanted).div_ceil(1_000));
    let longer = scenario.backend.as_ref().map_or(wanted, |servers| servers.granted_lease(wanted));
    // The servers grant no more. So the lease stays as it is, which is no change.
    let longer =
        if Some(longer) == lease { scenario.lock.lease().unwrap_or(longer) } else { longer };
    let lease = lease.unwrap_or_default();
    let times = [
        ("longer", longer),
        ("two_thirds_of_longer", longer / 3 * 2),
        ("safe", lease / 4 * 3),
        ("third", lease / 3),
        ("two_thirds", lease / 3 * 2),
        ("half_tick", lease.min(times::every(scenario) / 2)),
    ];
    let mut blanks = vec![("lease_key".to_owned(), key.to_owned())];
    for (name, time) in times {
        let millis = times::millis(time);
        blanks.push((name.to_owned(), show(Duration::from_millis(millis))));
        blanks.push((format!("{name}_ms"), millis.to_string()));
    }
    let lock = question.lock.as_ref();
    let option = lock.and_then(|lock| lock.options.iter().rfind(|(_, sets)| *sets == key));
    let option = option.map_or(key, |(option, _)| option);
    let value = match lock.and_then(|lock| lock.unit(option)) {
        Some("s") => longer.as_secs().to_string(),
        Some("m") => longer.as_secs().div_ceil(60).to_string(),
        Some("ms") => longer.as_millis().to_string(),
        _ => show(longer),
    };
    blanks.extend([
        ("lease_option".to_owned(), option.to_owned()),
        ("longer_value".to_owned(), value),
    ]);
    blanks
}

#[cfg(test)]
mod tests {
    use fencepost_scenario::scenario::Backend;

    use super::*;
    use crate::known_locks;

    #[test]
    fn every_cure_of_the_catalogue_is_offered_to_some_lock_with_code_and_a_catch() {
        let mut questions: Vec<Question> =
            known_locks().iter().flat_map(crate::questions).collect();
        for (name, on, setting) in [
            ("shedlock", None, "job.every=1m"),
            ("laravel-schedule", None, "job.every=1m"),
            ("python-redis-lock", None, "expire=60"),
            ("redisson", None, "leaseTime=5s"),
            ("leaderlatch", None, "version=5.4.0"),
            ("dynamodb", None, "version=1.2.0"),
            ("client-go", None, "lock.stops_after=9s"),
            ("GET_LOCK", None, "backend.pool=true"),
            ("GET_LOCK", None, "backend.galera_nodes=3"),
            ("etcd", None, "version=etcd-3.4"),
            ("django-pglock", None, "backend.pooler=transaction"),
            ("django-pglock", None, "backend.replicas=1"),
            ("redis-py", Some("redis"), "backend.maxmemory_policy=allkeys-lru"),
            ("redis-py", None, "stock_in=redis"),
            ("redis-py", None, "stock_in=redis-and-store"),
            ("none", Some("redis"), "stock_in=redis"),
            ("conditional-update", None, "shop.retries=1"),
            ("conditional-update", Some("redis"), "stock_in=redis shop.retries=1"),
            ("redis-py", None, "shop.commit=after-release"),
            ("jvm", None, "backend.processes=2"),
        ] {
            let on = on.and_then(Backend::named);
            let settings = Vec::from_iter(setting.split(' ').map(str::to_owned));
            questions.push(Question::about(name, on.as_ref(), &settings).unwrap());
        }
        let offered: Vec<Cure> =
            questions.iter().flat_map(|it| cures(it, &Assumed::default())).collect();
        for entry in &catalogue().cures {
            let start = entry.change.split('{').next().unwrap();
            let is_it = |cure: &Cure| cure.change.starts_with(start) && cure.catch == entry.catch;
            assert!(offered.iter().any(is_it), "{}", entry.change);
        }
        for cure in offered {
            let has_blank = blanks(&cure.question, &Assumed::default(), Duration::ZERO)
                .iter()
                .any(|(name, _)| cure.code.contains(&format!("{{{name}}}")));
            assert!(!cure.code.is_empty() && !has_blank && cure.catch.ends_with('.'), "{cure:?}");
            assert!(cure.code.lines().all(|it| it.len() <= 100), "{}", cure.code);
        }
    }
}
