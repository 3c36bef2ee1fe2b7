//! Users keep `story()` and `--format trace` as snapshots. `frozen/` has these texts as releases wrote them:
//! commit 2e70023a those of the last test, and commit 71d8e5e1 the others.
//!
//! No tool writes the files, so `INSTA_UPDATE` cannot accept a change. A text that was false or lacked a deciding step
//! has its new form in `frozen/corrected/`, and the changelog names that kind of change.

use std::fs;
use std::path::PathBuf;

use fencepost::judge::ViolationKind::Oversell;
use fencepost::prelude::*;
use fencepost::scenario::Outcome;
use fencepost_stories::{of_corpus, systems};

const SECOND: Duration = Duration::from_secs(1);
const SYSTEMS: [&str; 4] = ["redis", "sentinel", "redlock", "zookeeper"];

fn read(file: &str) -> Option<String> {
    let path = PathBuf::from_iter([env!("CARGO_MANIFEST_DIR"), "claims", "frozen", file]);
    Some(fs::read_to_string(path).ok()?.replace("\r\n", "\n"))
}

#[track_caller]
fn is_in(file: &str, text: &str) {
    let frozen = read(file).unwrap_or_else(|| panic!("there is no file frozen/{file}"));
    assert!(
        text == frozen,
        "users' snapshots would break. {file} was:\n{frozen}\nIt is now:\n{text}"
    );
}

#[track_caller]
fn is_unchanged(name: &str, sale: &Scenario, run: &Outcome, story: &str) {
    is_in(&format!("{name}.story"), story);
    is_in(&format!("{name}.trace"), &report::trace(sale, run));
}

#[track_caller]
fn is_unchanged_or_corrected(name: &str, sale: &Scenario, seed: u64) {
    let run = sale.run(seed).expect("it runs");
    for (kind, text) in [("story", sale.story(&run)), ("trace", report::trace(sale, &run))] {
        let corrected = format!("corrected/{name}.{kind}");
        let file = if read(&corrected).is_some() { corrected } else { format!("{name}.{kind}") };
        is_in(&file, &text);
    }
}

fn long_pause() -> Fault {
    Fault::pause(Who::Holder).at(When::StockSeen).lasting(15 * SECOND)
}

#[test]
fn the_texts_of_the_readme_and_the_guide_stay() {
    for (name, sale) in SYSTEMS.into_iter().zip(systems()) {
        let found = sale.sweep(0..300).must_find(Oversell);
        is_unchanged(&format!("guide-{name}"), &found.scenario, &found.outcome, &found.story());
    }
    let sale = Scenario::redis().with_lease(10 * SECOND).with_faults([long_pause()]);
    let run = sale.run(0).unwrap();
    is_unchanged("guide-pause", &sale, &run, &sale.story(&run));
}

/// These are the runs of `tests/four_systems` in that release. They stand here again, because those tests may change.
#[test]
#[cfg_attr(not(long_tests), ignore = "second tier")]
fn the_texts_of_the_four_systems_stay() {
    use TokenFrom::{Lock, Store};
    let [redis, sentinel, redlock, zookeeper] = &systems();
    let slow = &zookeeper.clone().but(|s| s.shop.lock_use.hold = Some((15 * SECOND, 15 * SECOND)));
    let late_write = || {
        let partition = Fault::partition_between([Who::Holder], [Who::Store]);
        partition.at(When::StockSeen).lasting(8 * SECOND)
    };
    let bare_majority = || {
        let two = [Who::Node("redis-4"), Who::Node("redis-5")];
        Fault::partition(two).at(When::Start).lasting(SECOND / 2)
    };
    let split_brain = Fault::partition([Who::Master, Who::Holder]).lasting(10 * SECOND);
    let clock_step = Fault::clock_step(Who::Node("redis-3"), 5 * SECOND);
    let restart = |node| Fault::restart(Who::Node(node));
    let two_restarts = ["zk-1", "zk-2"].map(|it| restart(it).lasting(6 * SECOND));
    let lone_holder = Fault::partition([Who::Holder]).lasting(8 * SECOND);
    for (name, sale, token, faults) in [
        ("redis-pause", redis, Lock, vec![long_pause()]),
        ("redis-partition", redis, Lock, vec![late_write()]),
        ("redis-restart", redis, Store, vec![Fault::restart(Who::Master).at(When::StockSeen)]),
        ("sentinel-pause", sentinel, Store, vec![long_pause()]),
        ("sentinel-partition", sentinel, Store, vec![split_brain]),
        ("sentinel-failover", sentinel, Store, vec![Fault::failover()]),
        ("redlock-pause", redlock, Store, vec![long_pause()]),
        ("redlock-partition", redlock, Store, vec![late_write()]),
        ("redlock-restart", redlock, Store, vec![bare_majority(), restart("redis-3")]),
        ("redlock-clock", redlock, Store, vec![bare_majority(), clock_step]),
        ("zookeeper-pause", zookeeper, Lock, vec![long_pause()]),
        ("zookeeper-partition", slow, Lock, vec![lone_holder]),
        ("zookeeper-restart", slow, Lock, two_restarts.to_vec()),
    ] {
        let sale = sale.clone().with_faults(faults);
        is_unchanged_or_corrected(&format!("four-{name}"), &sale, 0);
        is_unchanged_or_corrected(&format!("four-{name}-token"), &sale.with_token(token), 0);
    }
}

#[test]
#[cfg_attr(not(long_tests), ignore = "second tier")]
fn the_texts_of_thirty_further_runs_stay() {
    for (name, sale) in SYSTEMS.into_iter().zip(systems()) {
        for seed in 100..103 {
            is_unchanged_or_corrected(&format!("{name}-{seed}"), &sale, seed);
        }
    }
    is_unchanged_or_corrected("single-redis-246", &of_corpus("single-redis"), 246);
    for name in [
        "cluster-half-moved-slot",
        "consul-cut-holder",
        "crash-while-holding",
        "curator-paused-holder",
        "curator-rw-downgrade",
        "etcd-cut-off-holder",
        "granted-after-timeout",
        "mysql-failover",
        "paused-holder",
        "pg-lost-connection",
        "quartz-paused-node",
        "race",
        "redisson-fair-dead-waiter",
        "redlock-clock-jump",
        "sentinel-lost-lock",
        "zookeeper-lost-create",
        "zookeeper-paused-holder-fenced",
    ] {
        let sale = of_corpus(name);
        is_unchanged_or_corrected(name, &sale, sale.seed);
    }
}

#[test]
#[cfg_attr(not(long_tests), ignore = "second tier")]
fn the_texts_of_version_columns_renewals_and_named_moments_stay() {
    for name in [
        "curator-sequence-token",
        "paused-holder-version",
        "renewal-ends-at-error",
        "renewal-ends-at-error-store-token",
    ] {
        let sale = of_corpus(name);
        is_unchanged_or_corrected(name, &sale, sale.seed);
    }
    let [redis, sentinel, ..] = systems();
    let restart = Fault::restart(Who::Master).at(When::KeySet);
    for (name, sale) in [
        (
            "before-replication",
            sentinel.with_faults([Fault::failover().at(When::BeforeReplication)]),
        ),
        ("key-set", redis.clone().with_faults([restart])),
        ("long-work", redis.clone().with_work(15 * SECOND)),
        ("version-column", redis.with_token(TokenFrom::Version).with_faults([long_pause()])),
    ] {
        is_unchanged_or_corrected(name, &sale, 0);
    }
}
