//! PostgreSQL's own locks: what one transaction guarantees, and what a session does not.

mod recorded;

use std::time::Duration;

use fencepost::claim::Claims as _;
use fencepost::judge::ViolationKind::{Oversell, StuckLock, TwoHolders};
use fencepost::scenario::{Backend, FaultKind, Outcome, PostgreSql, Scenario};
use fencepost_core::note::Note;
use fencepost_databases::postgresql::PoolMode;
use fencepost_stories::of_corpus;

/// Changes the servers, and draws from all faults that can hit them.
fn on(scenario: Scenario, change: impl FnOnce(&mut PostgreSql)) -> Scenario {
    let scenario = scenario.but(|s| match &mut s.backend {
        Some(Backend::PostgreSql(servers)) => change(servers),
        other => panic!("{other:?}"),
    });
    scenario.under(&[], 6)
}

/// The books balance, and they have every order that a buyer was told of.
fn is_right(outcome: &Outcome) -> Result<(), String> {
    if let Some(violation) = outcome.verdict.first(Oversell) {
        return Err(violation.detail.clone());
    }
    let mut taken = Vec::new();
    for (.., note) in outcome.run.history.notes() {
        match note {
            Note::WriteTaken { order, .. } => taken.push(order),
            Note::OrderPlaced { order, .. } if !taken.contains(&order) => {
                return Err(format!("order {order} is confirmed and not committed"));
            }
            _ => {}
        }
    }
    Ok(())
}

#[test]
fn the_same_faults_oversell_a_stock_elsewhere_and_none_in_the_locks_transaction() {
    let [apart, together] = ["pg-stock-elsewhere", "pg-stock-together"].map(of_corpus);
    assert!((0..300).all(|seed| apart.plan(seed) == together.plan(seed)));
    apart.sweep(0..300).must_find(Oversell);
    together.clone().sweep(0..300).must_find(TwoHolders);
    together.sweep(0..300).must_hold("the books are right", is_right);
}

#[test]
fn one_transaction_is_safe_behind_a_pooler_and_with_synchronous_standbys() {
    for (replicas, pooler) in
        [(0, Some(PoolMode::Session)), (1, Some(PoolMode::Transaction)), (1, None), (2, None)]
    {
        let scenario = on(of_corpus("pg-stock-together"), |it| {
            (it.replicas, it.server.synchronous_standbys, it.pooler) = (replicas, replicas, pooler);
        });
        scenario.sweep(0..300).must_hold("the books are right", is_right);
    }
}

#[test]
fn a_failover_to_a_standby_that_commits_do_not_wait_for_oversells() {
    for (replicas, synchronous) in [(1, 0), (2, 1)] {
        let scenario = on(of_corpus("pg-stock-together"), |it| {
            (it.replicas, it.server.synchronous_standbys) = (replicas, synchronous);
        });
        scenario
            .under(&[FaultKind::Partition, FaultKind::Failover], 6)
            .sweep(0..300)
            .must_find(Oversell);
    }
}

#[test]
fn no_pause_and_no_clock_takes_a_lock_from_its_session() {
    let kinds = [FaultKind::Pause, FaultKind::ClockJump, FaultKind::ClockDrift];
    let scenario = of_corpus("pg-silent-holder-keepalives").but(|s| {
        s.shop.stock = 20;
        s.draw_faults(kinds.to_vec(), 4).focused = true;
        s.faults.clear();
    });
    scenario.sweep(0..100).must_never(TwoHolders);
}

#[test]
fn by_default_the_lock_of_a_silent_client_stays_for_two_hours_and_eleven_minutes() {
    let scenario = of_corpus("pg-silent-holder").but(|s| s.duration = Duration::from_secs(8_000));
    let history = scenario.run(scenario.seed).expect("runs").run.history;
    let grants = history.notes().filter(|(.., note)| matches!(note, Note::Acquired { .. }));
    let grants: Vec<_> = grants.map(|(_, record, _)| record.at).collect();
    assert_eq!(grants[1].saturating_since(grants[0]).as_secs(), 7_200 + 9 * 75);
}

#[test]
fn a_pooler_in_transaction_mode_breaks_only_the_locks_of_sessions() {
    for kind in [TwoHolders, StuckLock] {
        of_corpus("pg-pooler-kept-lock").sweep(0..40).must_find(kind);
        for cure in ["pg-pooler-xact-lock", "pg-pooler-session-mode"] {
            of_corpus(cure).sweep(0..40).must_never(kind);
        }
    }
}

#[test]
fn every_way_to_ask_sells_what_there_is() {
    let locks = [
        "recipe = 'pg-row'",
        "recipe = 'pg-row'\nif_taken = 'nowait'",
        "recipe = 'pg-row'\nif_taken = 'skip-locked'",
        "recipe = 'pg-advisory'",
        "recipe = 'pg-advisory'\nif_taken = 'try'",
        "recipe = 'pg-advisory'\nscope = 'transaction'",
    ];
    let uses = [
        ("", "readers = 1"),
        ("", "orders = 'after-stock'"),
        ("try_for = '1ns'", ""),
        ("try_for = '2ms'", "reenters = true"),
        ("timeout = '8ms'", ""),
    ];
    for (lock, (wait, shop)) in locks.iter().flat_map(|lock| uses.map(|it| (lock, it))) {
        let text = format!(
            "title = 'a sale'\n[backend]\nkind = 'postgresql'\n[lock]\n{lock}\n{wait}\n\
             stock_in = 'database'\n[shop]\nstock = 6\nbuyers = 4\n{shop}"
        );
        let scenario = Scenario::from_toml("sale", &text).expect("a scenario");
        assert_eq!(Scenario::from_toml("sale", &scenario.to_toml()).expect("a scenario"), scenario);
        for seed in 0..5 {
            let verdict = scenario.run(seed).expect("runs").verdict;
            assert_eq!((verdict.books.sold, verdict.violations.first()), (6, None), "{text}");
        }
    }
}
