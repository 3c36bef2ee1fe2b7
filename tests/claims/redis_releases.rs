//! What the release of Redis or Valkey changes for a lock: `models/redis/FIDELITY.md`.

use std::collections::BTreeSet;
use std::time::Duration;

use fencepost::claim::Claims as _;
use fencepost::judge::ViolationKind::{ForeignRelease, Oversell, TokenRegression, TwoHolders};
use fencepost::scenario::Scenario;
use fencepost::world::SimTime;
use fencepost_core::note::Note;
use fencepost_faults::{FaultKind, Start};
use fencepost_redis::model::{Feature, Release};
use fencepost_scale::seeds;
use fencepost_scenario::scenario::Version;
use fencepost_stories::of_corpus;

fn text(backend: &str, lock: &str) -> String {
    format!(
        "title = 'A sale'\nduration = '30s'\nbackend = {{ {backend} }}\n\
         lock = {{ recipe = 'set-nx-ifeq', {lock} }}\nshop = {{ stock = 2, buyers = 2, work = '2s..3s' }}"
    )
}

fn sale(backend: &str, lock: &str) -> Scenario {
    Scenario::from_toml("sale", &text(backend, lock)).expect("is a scenario")
}

/// The names of the messages in a run that sells everything without a violation.
fn messages(scenario: &Scenario) -> BTreeSet<String> {
    let outcome = scenario.run(0).expect("runs");
    assert_eq!((outcome.verdict.books.sold, outcome.verdict.violations.len()), (2, 0));
    outcome.run.history.messages().iter().map(|it| it.message.name().to_lowercase()).collect()
}

#[test]
fn the_manual_has_the_table_of_the_code() {
    let row = |feature: &Feature| {
        let mark = |(_, it): &(_, Release)| if it.has(*feature) { " yes |" } else { " |" };
        let marks: String = Release::ALL.iter().map(mark).collect();
        format!("| {} |{marks} {} |\n", feature.text(), feature.source())
    };
    let table: String = Feature::ALL.iter().map(row).collect();
    assert!(include_str!("../../models/redis/FIDELITY.md").contains(&table), "expected:\n{table}");
}

#[test]
fn the_lock_renews_and_releases_with_the_commands_of_its_release() {
    let lock = "ttl = '1s', renew_every = '300ms'";
    for (version, command) in [("", "delex"), (", version = 'valkey-9'", "delifeq")] {
        let sent = messages(&sale(&format!("kind = 'redis'{version}"), lock));
        assert!(sent.contains(command) && !sent.contains("evalsha"), "{sent:?}");
    }
    sale("kind = 'redis'", "ttl = '1s'").sweep(0..5).must_find(TwoHolders);
}

#[test]
fn a_release_without_the_commands_is_refused() {
    let old = sale("kind = 'redis'", "ttl = '9s'")
        .but(|s| s.backend.as_mut().expect("servers").set_version(Version::named("valkey-8")));
    let expected = "`set-nx-ifeq` needs `DELEX` or `DELIFEQ`, which `valkey-8` does not have \
                    (accepted: redis-8.4, valkey-9)";
    assert_eq!(old.run(0).expect_err("is refused").to_string(), expected);
    let waits =
        text("kind = 'redis', version = 'redis-7.0'", "scripts = true, wait_aof = 'master'");
    let error = Scenario::from_toml("sale", &waits).expect_err("is refused");
    assert!(format!("{error:?}").contains("needs `WAITAOF`"), "{error:?}");
}

#[test]
fn a_lock_with_scripts_waits_for_the_disks_of_replicas_on_redis_7_2() {
    let lock = "scripts = true, wait_aof = 'master-and-replicas', wait_replicas = 1";
    for kind in ["redis-sentinel", "redis-cluster"] {
        let scenario = sale(&format!("kind = '{kind}', persistence = 'aof-everysec'"), lock);
        assert_eq!(scenario.version(), Version::named("redis-7.2"));
        assert!(messages(&scenario).contains("waitaof"));
    }
}

fn under(name: &str, kinds: &[FaultKind]) -> Scenario {
    of_corpus(name).but(|s| {
        s.faults.clear();
        s.shop.stock = 20;
        s.draw_faults(kinds.to_vec(), 6).focused = true;
    })
}

#[test]
fn no_power_loss_takes_back_a_token_that_waitaof_has_confirmed() {
    let kinds = [FaultKind::PowerLoss, FaultKind::Crash, FaultKind::SlowDisk];
    under("ifeq-power-loss", &kinds).sweep(0..200).must_find(TokenRegression);
    under("ifeq-power-loss-waitaof", &kinds).sweep(seeds(100, 200)).must_never(TokenRegression);
}

#[test]
fn no_pause_between_the_commands_disorders_tokens_or_releases_anothers_lock() {
    let scenario = under("ifeq-paused-holder-fenced", &[FaultKind::Pause, FaultKind::HoldMessage]);
    for kind in [TokenRegression, ForeignRelease, Oversell] {
        scenario.clone().sweep(0..100).must_never(kind);
    }
}

/// In how many of a hundred runs a replica takes over before its master, which is cut off, refuses writes.
fn both_take_writes(version: &str) -> usize {
    let text = format!(
        "title = 'A cut'\nduration = '26s'\nlock = {{ recipe = 'none' }}\n\
         backend = {{ kind = 'redis-cluster', node_timeout = '5s', version = '{version}' }}\n\
         faults = [{{ kind = 'partition', at = '1s', between = ['redis-1'] }}]"
    );
    let scenario = Scenario::from_toml("cut", &text).expect("is a scenario");
    let times_ms = |seed: u64| {
        let cut = Duration::from_millis(12_000 + seed * 137 % 2_500);
        let cut_off = scenario.clone().but(|s| s.faults[0].start = Start::At(cut));
        let history = cut_off.run(seed).expect("runs").run.history;
        [("redis-1", "cluster-down"), ("redis-4", "election-won")].map(|(node, name)| {
            let found = history.notes().find(|(_, record, note)| {
                history.name(record.node) == node
                    && matches!(note, Note::Cluster { event, .. } if *event == name)
            });
            found.expect("happens").1.at.saturating_since(SimTime::after(cut)).as_millis()
        })
    };
    let times: Vec<[u128; 2]> = (0..100).map(times_ms).collect();
    let both: Vec<u128> = times.iter().filter_map(|[down, won]| down.checked_sub(*won)).collect();
    let [down, won] = [0, 1].map(|at| times.iter().map(|it| it[at]).sum::<u128>() / 100);
    let (count, longest) = (both.len(), both.iter().max().unwrap_or(&0));
    let [down, won, longest] = [down, won, *longest].map(|ms| {
        let hundredths = (ms + 5) / 10;
        format!("{}.{:02} s", hundredths / 100, hundredths % 100)
    });
    let row = format!("| `{version}` | {down} | {won} | {count} of 100 runs | {longest} |");
    println!("{row}");
    assert!(include_str!("../../models/redis/FIDELITY.md").contains(&row), "{row}");
    count
}

/// The ranges are the 95 % intervals of the real rates in `models/redis/FIDELITY.md`.
#[test]
fn both_sides_of_a_cut_take_writes_as_often_as_on_real_servers() {
    for (version, real) in [("redis-7.0", 0..=9), ("valkey-8", 5..=23), ("valkey-9", 37..=63)] {
        let model = both_take_writes(version);
        assert!(real.contains(&model), "{version}: {model} of 100");
    }
}
