//! Items of a stock in Redis can stay unsold. A reload from the database brings them back, and is safe only if the database
//! decides each sale.

use fencepost::faults::Action;
use fencepost::judge::Level;
use fencepost::judge::ViolationKind::{NoProgress, Oversell, Undersell};
use fencepost::prelude::*;
use fencepost_report::html::drawing::short_headline;
use fencepost_report::html::headline;
use fencepost_scenario::evidence::Evidence;
use fencepost_stories::{of_corpus, outcome_of};
use fencepost_timeline::evidence::{level_of, missing_items_in};

const CRASH: &str = r#"faults = [{ kind = "crash", node = "redis", at = "3s", for = "100ms" }]"#;
const BUYER_DIES: &str = r#"faults = [{ kind = "crash", node = "buyer-1", when = { event = "stock-written", nth = 3 } }]"#;
const LOAD: &str = "load = { keys_per_second = 20, value_bytes = 16384 }";

/// Returns a sale of nine items by a script on one Redis.
fn sale(backend: &str, more: &str) -> Scenario {
    let text = format!(
        r#"duration = "30s"
        backend = {{ kind = "redis", {backend} }}
        lock = {{ recipe = "conditional-update", stock_in = "redis" }}
        shop = {{ stock = 9, buyers = 2, browse = "2s", rivals_after = "500ms" }}
        {more}"#
    );
    Scenario::from_toml("sale", &text).expect("a valid scenario")
}

fn without_persistence() -> Scenario {
    sale("save = ''", CRASH)
}

fn buyer_dies() -> Scenario {
    sale("save = ''", BUYER_DIES)
}

fn asked(scenario: Scenario) -> Outcome {
    scenario.but(|s| s.judges_undersell = true).run(0).expect("a run")
}

#[test]
fn a_shop_that_redis_has_stopped_gets_stuck_and_its_story_has_the_event() {
    let evicts = "maxmemory = '1MiB', maxmemory_policy = 'allkeys-random'";
    for (scenario, event) in [
        (without_persistence(), "has restarted without the key of the stock"),
        (sale(evicts, LOAD), "evicts the key of the stock"),
        (sale("maxmemory = '1MiB'", LOAD), "is out of memory"),
    ] {
        for place in [StockPlace::Redis, StockPlace::RedisAndStore] {
            let scenario = scenario.clone().with_stock_in(place);
            let outcome = outcome_of(&scenario);
            assert_eq!(outcome.verdict.kinds(), [NoProgress].into(), "{event}");
            assert_eq!(level_of(&scenario, &outcome), Level::GetsStuck);
            let story = scenario.sweep(0..1).must_find(NoProgress).story();
            assert!(story.contains(event), "{story}");
        }
    }
}

#[test]
fn a_key_that_is_lost_after_the_last_sale_stops_nothing() {
    let verdict = asked(without_persistence().but(|s| s.shop.stock = 2)).verdict;
    assert_eq!((verdict.books.sold, verdict.violations), (2, vec![]));
}

#[test]
fn undersell_is_a_violation_only_on_request_but_each_headline_counts_the_items() {
    let scenario = buyer_dies();
    let outcome = outcome_of(&scenario);
    assert_eq!(outcome.verdict.violations, []);
    for said in [headline(&scenario, &outcome), short_headline(&scenario, &outcome)] {
        assert!(said.ends_with("1 item is neither left nor sold."), "{said}");
    }
    let evidence = Evidence::of(&outcome.verdict.books, None);
    let of_hunt = missing_items_in(evidence.plus(evidence)).unwrap();
    assert_eq!(of_hunt, "in 2 seeds, 1 item is neither left nor sold");
    let story = scenario.sweep(0..1).must_find(Undersell).story();
    assert!(story.contains("nobody can buy 1 item"), "{story}");
}

#[test]
fn each_reload_brings_back_the_items_that_it_looks_for() {
    for place in [StockPlace::Redis, StockPlace::RedisAndStore] {
        let result = |scenario: Scenario, reload| {
            let verdict = asked(scenario.with_stock_in(place).with_reload(reload)).verdict;
            assert_eq!(verdict.unjudged, []);
            (verdict.books.sold, Vec::from_iter(verdict.kinds()))
        };
        assert_eq!(result(without_persistence(), Reload::Never), (4, vec![NoProgress, Undersell]));
        assert_eq!(result(without_persistence(), Reload::WhenMissing), (9, vec![]));
        assert_eq!(result(without_persistence(), Reload::WhenSoldOut), (9, vec![]));
        assert_eq!(result(buyer_dies(), Reload::WhenMissing), (8, vec![Undersell]));
        // The last sale is from a stock of 1 again, but of another item.
        assert_eq!(result(buyer_dies(), Reload::WhenSoldOut), (9, vec![]));
    }
}

#[test]
fn a_buyer_under_a_lock_reloads_too() {
    let locked = without_persistence().but(|s| s.lock = Scenario::redis().lock);
    let verdict = asked(locked.with_reload(Reload::WhenMissing)).verdict;
    assert_eq!((verdict.books.sold, verdict.first(Oversell)), (9, None));
}

#[test]
fn a_run_that_ends_before_the_reload_is_not_judged() {
    let fixed = without_persistence()
        .with_stock_in(StockPlace::RedisAndStore)
        .with_reload(Reload::WhenSoldOut);
    let verdict = asked(fixed.but(|s| s.duration = Duration::from_millis(3_500))).verdict;
    assert_eq!((verdict.books.remaining, verdict.books.missing()), (5, 0));
    assert_eq!(verdict.violations, []);
    assert!([NoProgress, Undersell].iter().all(|it| verdict.why_unjudged(*it).is_some()));
}

#[test]
fn a_reload_of_a_missing_key_oversells_too_while_an_order_is_under_way() {
    let late = r#"faults = [
        { kind = "pause", node = "buyer-1", when = { event = "stock-written" }, for = "5s" },
        { kind = "crash", node = "redis", at = "1s", for = "100ms" },
    ]"#;
    let slow = sale("save = ''", late).with_reload(Reload::WhenMissing);
    let books = outcome_of(&slow).verdict.books;
    assert_eq!((books.sold, books.oversold()), (10, 1));
}

#[test]
fn the_reload_of_the_corpus_needs_no_fault() {
    let sale = of_corpus("stock-in-redis-reload");
    assert_eq!(outcome_of(&sale).oversold(), 1);
    assert_eq!(outcome_of(&sale.with_reload(Reload::Never)).oversold(), 0);
}

#[test]
fn a_first_test_of_a_script_finds_both_failures_and_passes_with_the_fix() {
    let script = Scenario::redis().but(|s| s.lock = Recipe::ConditionalUpdate);
    let script = script.with_stock_in(StockPlace::Redis);
    let fixed =
        script.clone().with_stock_in(StockPlace::RedisAndStore).with_reload(Reload::WhenSoldOut);
    for kind in [Oversell, Undersell] {
        script.clone().sweep(0..300).must_find(kind);
        fixed.clone().sweep(0..100).must_never(kind);
    }
}

/// A run that has not sold out goes on with the same faults, unless one of them never ends, or its effect outlasts that time.
fn sells_each_item_once(hunt: &str) {
    let sale = of_corpus(hunt);
    sale.clone().sweep(0..20).must_hold("the shop sells each item once", |short| {
        let has_end = |it: &Fault| it.length.is_some() || it.kind().is_instant();
        let is_sold_out = |it: &Outcome| it.verdict.books.sold == sale.shop.stock;
        let (mut longer, mut later) = (sale.clone(), None);
        (longer.faults, longer.random_faults) = (short.plan.clone(), None);
        // A cluster notes failures by the wall clock. After that clock is set back, it waits until that time has come again.
        let sets_server_back = |it: &Fault| {
            matches!(&it.action, Action::ClockJump { node, by_nanos } if node.starts_with("redis-") && by_nanos.abs() > 300_000_000_000)
        };
        let can_recover = short.plan.iter().all(has_end) && !(hunt.ends_with("cluster") && short.plan.iter().any(sets_server_back));
        for seconds in [120, 600] {
            if can_recover && !is_sold_out(later.as_ref().unwrap_or(short)) {
                longer.duration = Duration::from_secs(seconds);
                later = Some(longer.run(short.run.seed).map_err(|it| it.to_string())?);
            }
        }
        let last = later.as_ref().unwrap_or(short);
        let is_right = [short, last].iter().all(|it| it.verdict.violations.is_empty());
        if is_right && (is_sold_out(last) || !can_recover) { Ok(()) } else { Err(last.to_string()) }
    });
}

#[test]
fn the_fix_sells_each_item_once_on_one_redis() {
    sells_each_item_once("fixed-sale-redis");
}

#[test]
fn the_fix_sells_each_item_once_on_sentinel() {
    sells_each_item_once("fixed-sale-sentinel");
}

#[test]
fn the_fix_sells_each_item_once_on_a_cluster() {
    sells_each_item_once("fixed-sale-cluster");
}
