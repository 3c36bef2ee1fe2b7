//! The four systems, under sweeps and under the search.

use fencepost::judge::ViolationKind::{Oversell, StuckLock, TwoHolders};
use fencepost::prelude::*;
use fencepost_scale::seeds;
use fencepost_stories::systems;

const SECOND: Duration = Duration::from_secs(1);

fn broken() -> Vec<Scenario> {
    let fenced = [Scenario::redis(), Scenario::sentinel()].map(|it| it.with_token(TokenFrom::Lock));
    let on_writes = Scenario::redis().but(|s| s.shop.fencing = Fencing::Writes);
    systems().into_iter().chain(fenced).chain([on_writes]).collect()
}

/// Returns a lock of `check`, whose work the search chooses.
fn library(name: &str) -> Scenario {
    let sale = fencepost::check::Question::typed(name, None, &[]).expect("a known lock").scenario;
    sale.but(|s| s.shop.buyer.work = Scenario::default().shop.buyer.work)
}

fn no_delays(faults: Faults) -> Faults {
    let zero = Duration::ZERO;
    faults.pause(zero).cut(zero).clock(zero).late_write(zero)
}

#[test]
fn each_system_is_sound_and_busy_without_faults() {
    for sale in systems() {
        assert_eq!(sale.misplaced_settings(), [""; 0]);
        let verdict = sale.but(|s| s.random_faults = None).run(0).unwrap().verdict;
        assert!(verdict.violations.is_empty() && verdict.books.sold > 3, "{verdict:?}");
    }
}

/// Any 300 seeds in a row contain one of these ranges.
#[test]
fn any_300_seeds_in_a_row_find_the_oversale() {
    for sale in broken() {
        for first in seeds(150, 3_000).step_by(150) {
            sale.clone().sweep(first..first + 150).must_find(Oversell);
        }
    }
}

#[test]
#[should_panic(expected = "`redlock` has no token. Use `with_token(TokenFrom::Store)`")]
fn redlock_says_before_the_first_run_that_it_has_no_token() {
    Scenario::redlock().with_token(TokenFrom::Lock).sweep(0..u64::MAX).must_never(Oversell);
}

#[test]
fn the_search_finds_each_oversale_as_a_run_that_a_file_repeats() {
    for sale in broken().into_iter().chain([Scenario::default()]) {
        let found = sale.search(Faults::all()).must_find(Oversell);
        let saved = Scenario::from_toml("found.toml", &found.scenario.to_toml()).unwrap();
        assert_eq!(saved.run(saved.seed).unwrap().verdict, found.outcome.verdict);
    }
}

#[test]
fn the_search_keeps_to_each_limit_and_adds_them_up() {
    // The lease is 2 s longer than the work.
    let (calm, short) = (|| no_delays(Faults::everyday()), SECOND * 3 / 2);
    for limit in [Faults::pause, Faults::clock, Faults::late_write] {
        Scenario::redis().search(limit(calm(), short)).must_never(Oversell);
        Scenario::redis().search(limit(calm(), 3 * SECOND)).must_find(Oversell);
    }
    library("kazoo").search(calm().cut(8 * SECOND)).must_find(Oversell);
    Scenario::redis().search(calm().pause(short).late_write(short)).must_find(Oversell);
    Scenario::redis().search(no_delays(Faults::all())).must_find(Oversell);
}

#[test]
fn the_search_seeks_only_the_violation_of_its_claim() {
    let cured = Scenario::redis().with_token(TokenFrom::Store);
    cured.clone().search(Faults::all()).must_find(TwoHolders);
    cured.search(Faults::all()).must_never(Oversell);
    let two_steps = Scenario::redis().but(|s| s.lock = Recipe::named("setnx-expire").unwrap());
    two_steps.search(Faults::everyday()).must_find(StuckLock);
}

#[test]
fn the_search_finds_the_everyday_losses_that_check_reports() {
    for lock in ["django-pglock", "quartz", "terraform-s3", "redsync@independent", "redis-lock"] {
        library(lock).search(Faults::everyday()).must_find(Oversell);
    }
}
