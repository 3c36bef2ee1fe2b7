//! Every report recommends the same fix, and that fix holds under other seeds too.

use std::panic::{AssertUnwindSafe, catch_unwind};

use fencepost::judge::Level;
use fencepost::prelude::*;
use fencepost_report::html::{animated, page_with_fix};
use fencepost_scale::{every, first, scaled};
use fencepost_scenario::fix::{Change, Fix, NEEDS_SYNCHRONOUS_REPLICATION, Syntax};
use fencepost_stories::{corpus, of_corpus, outcome_of, systems, with_stale_holder};
use fencepost_timeline::explain::Advice;
use rayon::prelude::*;

/// With the lock's token, each of these survives its own seed by luck.
const LUCKY: [&str; 6] = [
    "sentinel-minority",
    "cluster-minority",
    "sentinel-failover-by-command",
    "sentinel-minority-min-replicas",
    "sentinel-paused-master",
    "valkey-early-election",
];

/// Returns what goes wrong with the recommended fix in 20 seeds. `None` if the scenario gets no fix.
fn failures_with_fix(scenario: &Scenario) -> Option<Vec<String>> {
    let fix = Advice::of(scenario, &outcome_of(scenario))?.ok()?.fix;
    let fixed = fix.apply(scenario).expect("it fits");
    let level = |it: &Scenario, seed| Level::of(it.run(seed).expect("it runs").verdict.kinds());
    let fails = |seed: &u64| match level(&fixed, *seed) {
        Level::LosesData => true,
        // No fix of the shop frees a lock that is stuck.
        Level::GetsStuck => {
            !scenario.run(*seed).expect("it runs").verdict.kinds().iter().any(is_stall)
        }
        _ => false,
    };
    Some(
        (0..20)
            .filter(fails)
            .map(|seed| format!("{} --seed {seed}", fix.code(Syntax::Options)))
            .collect(),
    )
}

fn is_stall(kind: &ViolationKind) -> bool {
    Level::of([*kind]) == Level::GetsStuck
}

#[test]
fn the_fix_for_a_split_brain_survives_20_seeds() {
    assert_eq!(failures_with_fix(&of_corpus("sentinel-minority")), Some(Vec::new()));
}

#[test]
fn the_fix_for_each_failure_of_the_corpus_survives_20_seeds() {
    let of_scenario =
        |(name, scenario): (String, Scenario)| Some((name, failures_with_fix(&scenario)?));
    let mut all: Vec<_> =
        Vec::from_iter(every(7, corpus())).into_par_iter().filter_map(of_scenario).collect();
    assert!(all.len() > scaled(14, 100), "only {} scenarios get a fix", all.len());
    all.retain(|(_, failures)| !failures.is_empty());
    assert!(all.is_empty(), "{all:#?}");
}

#[test]
fn no_page_offers_the_token_of_a_lock_on_redis() {
    for name in first(2, LUCKY) {
        let scenario = of_corpus(name);
        let page = page_with_fix(&scenario, &outcome_of(&scenario), None);
        assert!(page.contains("<code>--set shop.token_from=store</code>"), "{name}");
        assert!(!page.contains("--set shop.fencing"), "{name}");
    }
}

#[test]
fn the_text_the_page_the_picture_and_the_panic_show_the_same_fix() {
    let of_redis = Change::DatabaseToken;
    let expected = [of_redis.clone(), of_redis.clone(), of_redis, Change::LockToken];
    for (system, change) in systems().into_iter().zip(expected) {
        let (sale, fix) = (with_stale_holder(system.with_faults([])), Fix::from_iter([change]));
        let (outcome, options) = (sale.run(0).unwrap(), fix.code(Syntax::Options));
        let text = report::explain(&sale, &outcome);
        assert!(text.contains(&options) && text.contains(NEEDS_SYNCHRONOUS_REPLICATION), "{text}");
        let page = page_with_fix(&sale, &outcome, None);
        assert!(page.contains(&options) && page.contains("needs synchronous replication"));
        assert!(animated(&sale, &outcome).contains(&format!("With {}", &fix.name()[..8])));

        let claim = || sale.clone().sweep(0..1).must_never(ViolationKind::Oversell);
        let panic = catch_unwind(AssertUnwindSafe(claim)).unwrap_err();
        let message = panic.downcast_ref::<String>().unwrap();
        assert!(
            message.contains(&fix.code(Syntax::Rust)) && !message.contains("--set"),
            "{message}"
        );
    }
}

/// Compiles a call, and compares it with the Rust and the effect of a change.
macro_rules! assert_printed {
    ($change:expr, $sale:expr, $($call:tt)*) => {{
        let (fix, sale) = (Fix::from_iter([$change]), $sale.clone());
        let bare = |code: &str| code.replace([' ', '\n'], "");
        assert_eq!(bare(&fix.code(Syntax::Rust)), bare(stringify!($($call)*)));
        let digest = |it: Scenario| it.run(0).unwrap().run.history.digest();
        assert_eq!(digest(fix.apply(&sale).unwrap()), digest(sale $($call)*), "{fix:?}");
    }};
}

#[test]
fn the_printed_rust_compiles_and_has_the_effect_of_the_options() {
    let sale = of_corpus("paused-holder");
    let in_redis = of_corpus("stock-in-redis-failover");
    assert_printed!(Change::LockToken, sale, .but(|s| s.shop.fencing = Fencing::Strict));
    assert_printed!(Change::DatabaseToken, sale, .with_token(TokenFrom::Store));
    assert_printed!(Change::VersionColumn, sale, .with_token(TokenFrom::Version));
    assert_printed!(Change::ConditionalUpdate, sale, .but(|s| s.lock = Recipe::ConditionalUpdate));
    assert_printed!(Change::SharedDatabase, of_corpus("pg-lost-connection"), .with_stock_in(StockPlace::Database));
    assert_printed!(Change::DecidingDatabase, in_redis, .with_stock_in(StockPlace::RedisAndStore));
    assert_printed!(Change::Reload, in_redis, .with_reload(Reload::WhenSoldOut));
    assert_printed!(Change::OneTransaction, of_corpus("curator-rw-paused-reader"), .but(|s| s.shop.buyer.orders = Default::default()));
    assert_printed!(Change::OrderIds, sale, .but(|s| s.shop.order_id = true));
}
