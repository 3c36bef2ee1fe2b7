//! Turns a server's own configuration file, given as a scenario, into an error with the options that stand for it.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_faults::toml::{Problem, Row, string};
use fencepost_product::{Config, ConfigFile, MonitoredMaster};

use super::backend::rows;
use crate::scenario::{Backend, RedisSentinel, Scenario};
use crate::shell;

/// The value of each setting, by the server's name for it.
type Settings<'f> = BTreeMap<&'f str, &'f str>;

/// These settings choose the backend, and need no option.
const OF_TOPOLOGY: [&str; 3] = ["cluster-enabled", "replicaof", "slaveof"];

/// Returns the problem of a text in which most lines are settings of one product.
pub(super) fn problem(text: &str) -> Option<Problem> {
    let is_setting = |line: &&str| !line.is_empty() && !line.starts_with(['#', '!']);
    let lines: Vec<&str> = text.split(['\n', '\r']).map(str::trim).filter(is_setting).collect();
    if lines.iter().copied().any(is_of_scenario) {
        return None;
    }
    let mut configs: Vec<&Config> = Backend::list().iter().filter_map(Backend::config).collect();
    configs.dedup_by(|one, other| one.is(other));
    let config = configs.into_iter().find(|config| {
        let known = lines.iter().filter(|line| config.knows(&(config.name_of)(line)));
        2 * known.count() > lines.len()
    })?;
    Some(Problem {
        span: 0..0,
        key: String::new(),
        message: "this is the configuration of a server, and not a scenario".to_owned(),
        label: "expected a scenario".to_owned(),
        help: advice(config, &(config.read)(&lines)),
    })
}

fn is_of_scenario(line: &str) -> bool {
    let mut keys = line.split('=').rev().skip(1);
    line.starts_with('[') || keys.any(|key| key.trim_end().ends_with("recipe"))
}

fn advice(config: &Config, file: &ConfigFile) -> Option<String> {
    let of_masters = || file.masters.iter().flat_map(|master| &master.settings);
    // The other lines of a `sentinel.conf` configure the Sentinel itself, and no Redis.
    let of_servers = match file.masters.is_empty() {
        true => modelled(config, &file.settings),
        false => modelled(config, of_masters()),
    };
    let backend = backend_for(config, file, &of_servers)?;
    let (given, lacking): (Settings<'_>, Settings<'_>) =
        of_servers.iter().partition(|(name, _)| has(backend, config, name));

    let commands = format!(
        "`fencepost check LIBRARY@{}`, or to `run` or `hunt` of a scenario on these servers",
        backend.as_str()
    );
    let mut lines = Vec::new();
    if file.masters.is_empty() {
        lines.extend([format!("give its settings to {commands}:"), options(&given)]);
    } else {
        lines.push(format!("give the settings of your lock's master to {commands}."));
        lines.extend(file.masters.iter().map(|master| block(config, master)));
    }

    let is_default = |name: &str| lacking.get(name).is_some_and(|value| is_default(name, value));
    let is_used = |name: &str| {
        given.contains_key(name)
            || is_default(name)
            || OF_TOPOLOGY.contains(&name)
            || is_idle(name, &of_servers)
    };
    // A value can be a password, so only names are shown.
    let names: BTreeSet<&str> =
        file.settings.iter().chain(of_masters()).map(|(name, _)| name.as_str()).collect();
    if names.contains("include") {
        lines.push(
            "The files of `include` were not read. They can override these options.".to_owned(),
        );
    }
    let left: Vec<&str> =
        names.into_iter().filter(|name| config.knows(name) && !is_used(name)).collect();
    if !left.is_empty() {
        lines.push(format!("These keys have no model there: {}", left.join(", ")));
    }
    Some(lines.join("\n"))
}

/// Returns the settings that some backend has. The last line of a key counts, as it does for the servers.
fn modelled<'f>(
    config: &Config,
    lines: impl IntoIterator<Item = &'f (String, String)>,
) -> Settings<'f> {
    let with_key = |(name, value): &'f (String, String)| Some((config.key(name)?.name, &**value));
    let all: Settings<'_> = lines.into_iter().filter_map(with_key).collect();
    all.clone().into_iter().filter(|(name, _)| !is_idle(name, &all)).collect()
}

/// Whether the server ignores a setting, because the file does not turn on what it configures.
fn is_idle(name: &str, settings: &Settings<'_>) -> bool {
    let has_limit = |size: &&str| size.contains(|digit| ('1'..='9').contains(&digit));
    match name {
        "appendfsync" => {
            !settings.get("appendonly").is_some_and(|on| on.eq_ignore_ascii_case("yes"))
        }
        "maxmemory-policy" | "maxmemory-samples" => {
            !settings.get("maxmemory").is_some_and(has_limit)
        }
        _ => false,
    }
}

/// Returns the simplest backend among those that lack the fewest of the file's settings.
fn backend_for(
    config: &Config,
    file: &ConfigFile,
    settings: &Settings<'_>,
) -> Option<&'static Backend> {
    let value = |key: &str| file.settings.iter().rfind(|(name, _)| name == key).map(|line| &line.1);
    let is_cluster = value("cluster-enabled").is_some_and(|it| it.eq_ignore_ascii_case("yes"));
    let has_replicas =
        !file.masters.is_empty() || value("replicaof").or(value("slaveof")).is_some();
    let fits = |backend: &&Backend| {
        backend.config().is_some_and(|own| own.is(config))
            && matches!(backend, Backend::RedisCluster(_)) == is_cluster
            && (!has_replicas || backend.replicas() > 0)
    };
    let lacking = |backend: &&Backend| {
        let lacks = |(name, value): &(&&str, &&str)| {
            !has(backend, config, name) && !is_default(name, value)
        };
        settings.iter().filter(lacks).count()
    };
    Backend::list().iter().filter(fits).min_by_key(lacking)
}

/// Returns the options for one master of a `sentinel.conf`, below their heading.
fn block(config: &Config, master: &MonitoredMaster) -> String {
    let (usual, mut settings) = (RedisSentinel::default(), modelled(config, &master.settings));
    // A quorum is usually a bare majority.
    let quorum = settings.get("quorum").and_then(|value| value.parse::<usize>().ok());
    let for_quorum = quorum.map_or(0, |quorum| quorum.saturating_mul(2).saturating_sub(1));
    let counts = [
        ("sentinels", master.sentinels, for_quorum.max(usual.sentinels.into())),
        ("replicas", master.replicas, usual.replicas.into()),
    ];
    let guessed: Vec<&str> =
        counts.iter().filter(|(_, known, _)| known.is_none()).map(|(key, ..)| *key).collect();
    let counts = counts.map(|(key, known, guess)| (key, known.unwrap_or(guess).to_string()));
    settings.extend(counts.iter().map(|(key, count)| (*key, count.as_str())));
    let remark = match guessed.is_empty() {
        true => String::new(),
        false => format!(" (the file lists no {}, so check these numbers)", guessed.join(" or ")),
    };
    format!("The master `{}`{remark}:\n{}", master.name, options(&settings))
}

/// Returns one option on each line, so that a shell reads all as one command.
fn options(settings: &Settings<'_>) -> String {
    let option = |(name, value): (&&str, &&str)| {
        let is_word = |letter: char| letter.is_ascii_alphanumeric() || "-_.".contains(letter);
        let is_bare = !value.is_empty() && value.chars().all(is_word);
        let value = if is_bare { (*value).to_owned() } else { string(value) };
        format!("  {}", shell::set_option(&format!("backend.{name}={value}")))
    };
    settings.iter().map(option).collect::<Vec<_>>().join(" \\\n")
}

fn has(backend: &Backend, config: &Config, name: &str) -> bool {
    config.key(name).is_some_and(|key| rows(backend).iter().any(|row| row.name == key.sets))
}

/// Whether a setting has its default value, on a backend that has this setting.
fn is_default(name: &str, value: &str) -> bool {
    let read = |backend: &Backend| -> Option<Vec<Row>> {
        let (kind, value) = (backend.as_str(), string(value));
        let text = format!("lock.recipe = 'set-nx'\n[backend]\nkind = '{kind}'\n{name} = {value}");
        Some(rows(&Scenario::from_toml("", &text).ok()?.backend?))
    };
    Backend::list().iter().any(|backend| read(backend) == Some(rows(backend)))
}
