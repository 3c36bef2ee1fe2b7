//! `GET_LOCK`: what belongs to a connection ends with it. `fencepost-databases` compares the model with the real servers.

use std::ops::ControlFlow;
use std::time::Duration;

use fencepost::check::{Check, Question};
use fencepost::claim::Claims as _;
use fencepost::judge::Level;
use fencepost::judge::ViolationKind::{Oversell, StuckLock, TokenRegression, TwoHolders};
use fencepost::scenario::{FaultKind, Scenario};
use fencepost_core::note::Note;
use fencepost_scale::first;
use fencepost_stories::of_corpus;

fn file(backend: &str, lock: &str, shop: &str) -> String {
    format!(
        "title = 'a sale'\n[backend]\nkind = 'mysql'\n{backend}\n[lock]\nrecipe = 'get-lock'\n{lock}\n\
         [shop]\nstock = 20\nbuyers = 3\nwork = '50ms..500ms'\n{shop}\n[random_faults]\nfocused = true"
    )
}

fn sale(backend: &str, lock: &str, shop: &str) -> Scenario {
    Scenario::from_toml("sale", &file(backend, lock, shop)).expect("a scenario")
}

#[test]
fn no_clock_step_ends_an_idle_connection() {
    let scenario = sale("wait_timeout = '3s'", "", "");
    scenario.clone().under(&[FaultKind::ClockJump], 4).sweep(0..20).must_never(TwoHolders);
    scenario.under(&[FaultKind::Pause], 4).sweep(0..40).must_find(TwoHolders);
}

#[test]
fn by_default_keepalives_free_the_lock_of_a_silent_holder_before_wait_timeout() {
    let scenario =
        of_corpus("mysql-silent-holder").but(|s| s.duration = Duration::from_secs(8_000));
    let history = scenario.run(scenario.seed).expect("runs").run.history;
    let grants = history.notes().filter(|(.., note)| matches!(note, Note::Acquired { .. }));
    let grants: Vec<_> = grants.map(|(_, record, _)| record.at).collect();
    assert_eq!(grants[1].saturating_since(grants[0]).as_secs(), 7_200 + 9 * 75);
}

#[test]
fn a_pool_gives_two_holders_or_keeps_the_lock() {
    let scenario = sale("pool = true", "", "");
    scenario.clone().sweep(0..40).must_find(TwoHolders);
    scenario.sweep(0..40).must_find(StuckLock);
}

#[test]
fn the_locks_connection_protects_the_stock_unless_the_driver_reconnects() {
    let on = |lock| sale("wait_timeout = '3s'", lock, "").under(&[], 6).sweep(0..300);
    on("stock_in = 'database'").must_never(Oversell);
    on("stock_in = 'database'\nreconnects = true").must_find(Oversell);
}

#[test]
fn a_counter_fences_one_server_and_goes_back_on_a_replica_that_is_behind() {
    let on = |backend| sale(backend, "counts_tokens = true", "fencing = 'reads-and-writes'");
    on("wait_timeout = '3s'").under(&[], 6).sweep(0..300).must_never(Oversell);
    let kinds = [FaultKind::Partition, FaultKind::Failover];
    on("replicas = 1").under(&kinds, 6).sweep(0..300).must_find(TokenRegression);
}

#[test]
fn tables_on_galera_are_refused_and_idle_keys_are_reported() {
    for lock in ["stock_in = 'database'", "counts_tokens = true"] {
        let refused = Scenario::from_toml("sale", &file("galera_nodes = 3", lock, "")).unwrap_err();
        assert!(format!("{refused:?}").contains("Galera has no tables"), "{refused:?}");
    }
    for (backend, lock, key) in [
        ("balance = 'first'", "", "balance"),
        ("galera_nodes = 3\npool = true", "", "balance"),
        ("galera_nodes = 3\nreplicas = 1", "", "replicas"),
        ("", "reconnects = true", "reconnects"),
        ("", "stock_in = 'database'\ncounts_tokens = true", "counts_tokens"),
    ] {
        let misplaced = sale(backend, lock, "").misplaced_settings();
        assert!(misplaced.len() == 1 && misplaced[0].starts_with(key), "{misplaced:?}");
    }
}

/// Returns a check that leaves out the usual margins and cases, apart from the named one.
fn check_of(settings: &str, case: &str) -> Check {
    let settings: Vec<String> = settings.split_whitespace().map(str::to_owned).collect();
    let check = Check::new(Question::about("GET_LOCK", None, &settings).expect("a question"));
    let others = [
        "pause",
        "cut",
        "clock",
        "late-write",
        "holder-killed",
        "holder-host-lost",
        "connection-reset",
        "server-killed",
        "server-power-loss",
        "long-outage",
    ];
    let never =
        Vec::from_iter(others.iter().filter(|it| **it != case).map(|it| format!("{it}=never")));
    check.rates(false).seeds(0..0).assume(never.join(",").parse().expect("limits"))
}

#[test]
fn check_finds_each_failure_with_its_cure() {
    use Level::{GetsStuck, LosesData};
    let cases = [
        ("backend.wait_timeout=30s", "no-fault", LosesData, "wait_timeout of"),
        ("work=2s", "holder-host-lost", GetsStuck, "wait_timeout of"),
        ("work=2s", "server-killed", LosesData, "data on the connection"),
        ("backend.pool=true work=2s", "no-fault", LosesData, "one connection"),
        ("work=2s", "connection-reset", LosesData, "store checks a token"),
        // A promoted replica can give the last token out again.
        ("backend.replicas=1 work=20s", "planned-failover", LosesData, "no lock"),
        ("backend.galera_nodes=3 work=2s", "no-fault", LosesData, "all clients on one node"),
        ("backend.galera_nodes=3 backend.balance=first", "master-cut-off", LosesData, "no lock"),
    ];
    for (settings, name, level, cure) in first(1, cases) {
        let report = check_of(settings, name).run().expect("runs");
        let worst = |cases: &[fencepost::check::Case]| {
            cases.iter().filter(|it| it.name == name).map(|it| it.level).max()
        };
        assert_eq!(worst(&report.cases), Some(level), "{settings}: {name}");
        let cured = report.cures.iter().find(|it| it.change.starts_with(cure)).expect(cure);
        assert!(worst(&cured.cases) < Some(level), "{settings}: {cure}");
    }
}

#[test]
fn the_margin_of_a_pause_is_wait_timeout_without_the_work() {
    let two_holders_ms = |settings, fault| {
        let report = check_of(settings, fault).troubles(&mut |_| ControlFlow::Continue(()));
        report.expect("runs").margins.into_iter().find(|it| it.fault == fault)?.two_holders_ms
    };
    let cases = [
        ("backend.wait_timeout=30s work=10s", 20_000),
        ("work=10s", 28_790_000),
        ("backend.wait_timeout=24h work=10s", 86_390_000),
    ];
    for (settings, expected) in first(1, cases) {
        let found = two_holders_ms(settings, "pause").expect("a size");
        assert!(found.abs_diff(expected) <= expected / 100, "{settings}: {found}");
    }
    // A grant that is held up for longer arrives when its connection is closed.
    let cut = two_holders_ms("backend.wait_timeout=30s work=10s", "cut");
    assert!(cut.is_some_and(|size| size <= 30_000), "{cut:?}");
}
