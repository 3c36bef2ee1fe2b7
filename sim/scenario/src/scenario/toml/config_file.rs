//! Turns a server's own configuration file, given as a scenario, into an error with the options that stand for it.

use std::fmt::Write as _;

use fencepost_faults::toml::{Problem, Row, string};
use fencepost_product::Config;

use super::backend::rows;
use crate::scenario::{Backend, Scenario};

type Pair = (String, String);

/// Redis's own `redis.conf` has fewer than 100 settings. The advice compares each setting with the others,
/// which takes minutes for a megabyte of them. So a longer text gets the error of a scenario.
const MAX_SETTINGS: usize = 2_000;

/// Returns the problem of a text in which most lines are settings of one product.
pub(super) fn problem(text: &str) -> Option<Problem> {
    let is_scenario = |line: &str| line.starts_with('[') || line.contains("recipe");
    let is_setting = |line: &&str| !line.is_empty() && !line.starts_with(['#', '!']);
    let lines = Vec::from_iter(text.lines().map(str::trim).filter(is_setting));
    if lines.len() > MAX_SETTINGS || lines.iter().copied().any(is_scenario) {
        return None;
    }
    Backend::list().iter().filter_map(Backend::config).find_map(|config| {
        // Line by line, because the reader joins some lines, and adds what a file leaves out.
        let is_known =
            |line: &str| (config.read)(line).first().is_some_and(|it| config.knows(&it.0));
        let known = lines.iter().filter(|it| is_known(it)).count();
        (2 * known > lines.len()).then(|| Problem {
            span: 0..0,
            key: String::new(),
            message: "this is the configuration of a server, and not a scenario".to_owned(),
            label: "expected a scenario".to_owned(),
            help: Some(advice(config, (config.read)(text))),
        })
    })
}

fn advice(config: &Config, all: Vec<Pair>) -> String {
    let is_cluster = all.iter().any(|it| it.0 == "cluster-enabled" && it.1 == "yes");
    let has_replicas = all.iter().any(|it| matches!(&*it.0, "replicaof" | "slaveof"));
    let (mut modelled, others): (Vec<_>, Vec<_>) =
        all.into_iter().partition(|it| config.key(&it.0).is_some());
    // The last line of a key counts, as it does for the servers.
    for (place, later) in modelled.clone().iter().enumerate().rev() {
        modelled.iter_mut().take(place).filter(|it| it.0 == later.0).for_each(|it| it.0.clear());
    }
    modelled.retain(|it| !it.0.is_empty());
    // A snapshot is all that such a server keeps, so how it would sync another file changes nothing.
    if !modelled.iter().any(|it| it.0 == "appendonly") {
        modelled.retain(|it| it.0 != "appendfsync");
    }
    let of_product =
        Backend::list().iter().filter(|it| it.config().is_some_and(|it| it.is(config)));
    let fitting = of_product.filter(|it| {
        matches!(it, Backend::RedisCluster(_)) == is_cluster && (!has_replicas || it.replicas() > 0)
    });
    // The first backend is the simplest one.
    let lacking =
        |backend: &&Backend| modelled.iter().filter(|it| matters(it, config, backend)).count();
    let Some(backend) = fitting.min_by_key(lacking) else { return String::new() };
    let (own, foreign): (Vec<_>, Vec<_>) = modelled.iter().partition(|it| has(backend, config, it));
    let commands = format!(
        "`fencepost check LIBRARY@{}`, or to `run` or `hunt` of a scenario on these servers",
        backend.as_str()
    );
    let mut text = match own.is_empty() {
        true => format!("none of its settings changes the model, so give no option to {commands}."),
        false => format!("give its settings to {commands}:"),
    };
    for (name, value) in own {
        let is_plain = |it: char| it.is_ascii_alphanumeric() || "-_.".contains(it);
        let _ = match !value.is_empty() && value.chars().all(is_plain) {
            true => write!(text, "\n  --set backend.{name}={value}"),
            false => {
                write!(text, "\n  --set 'backend.{name}={}'", string(&value.replace('\'', "")))
            }
        };
    }
    let foreign = foreign.into_iter().filter(|it| matters(it, config, backend));
    let mut left: Vec<&str> = others.iter().chain(foreign).map(|it| &*it.0).collect();
    // These have chosen the backend. A value can be a password, so only names are shown.
    left.retain(|it| config.knows(it) && !["cluster-enabled", "replicaof", "slaveof"].contains(it));
    left.sort_unstable();
    left.dedup();
    if !left.is_empty() {
        let _ = write!(text, "\nThese keys have no model there: {}", left.join(", "));
    }
    text
}

fn has(backend: &Backend, config: &Config, (name, _): &Pair) -> bool {
    config.key(name).is_some_and(|key| rows(backend).iter().any(|it| it.name == key.sets))
}

/// Whether a backend lacks a key to which the file gives another value than its default.
fn matters(pair: &Pair, config: &Config, backend: &Backend) -> bool {
    let read = |other: &Backend| -> Option<Vec<Row>> {
        let (kind, name, value) = (other.as_str(), &pair.0, string(&pair.1));
        let text = format!("lock.recipe = 'set-nx'\n[backend]\nkind = '{kind}'\n{name} = {value}");
        Some(rows(&Scenario::from_toml("", &text).ok()?.backend?))
    };
    // Only a file of Sentinel has the quorum.
    let is_default = |other: &Backend| pair.0 != "quorum" && read(other) == Some(rows(other));
    !has(backend, config, pair) && !Backend::list().iter().any(is_default)
}
