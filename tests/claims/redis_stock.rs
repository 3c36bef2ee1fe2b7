//! A flash sale keeps its stock in Redis. A lost write brings sold items back, and only the database can refuse them.

use std::time::Duration;

use fencepost::judge::Level;
use fencepost::prelude::*;
use fencepost::scenario::{Backend, Failure, Outcome};
use fencepost_report::html::drawing::Picture;
use fencepost_scenario::evidence::{Evidence, Judgement, Question};
use fencepost_stories::{of_corpus, outcome_of};
use fencepost_timeline::evidence;
use fencepost_world::judge::{Loss, LostWrite};

const PLACES: [StockPlace; 2] = [StockPlace::Redis, StockPlace::RedisAndStore];

/// Returns a scenario of the corpus without its expectation, and with parts of its file replaced.
fn changed(name: &str, changes: &[(&str, &str)]) -> Scenario {
    let mut text = of_corpus(name).but(|s| s.expect = None).to_toml();
    for (old, new) in changes {
        assert!(text.contains(old), "no `{old}` in {text}");
        text = text.replacen(old, new, 1);
    }
    Scenario::from_toml(name, &text).expect("a valid scenario")
}

/// Returns a sale of nine items by a script on one Redis.
fn script_under(fault: &str) -> Scenario {
    let text = format!(
        r#"title = "A flash sale"
        duration = "120s"
        backend = {{ kind = "redis" }}
        lock = {{ recipe = "conditional-update", stock_in = "redis" }}
        shop = {{ stock = 9, buyers = 2, browse = "2s", rivals_after = "500ms" }}
        faults = [{fault}]"#
    );
    Scenario::from_toml("sale", &text).expect("a valid scenario")
}

fn run(text: &str) -> Outcome {
    Scenario::from_toml("sale", text).expect("a valid scenario").run(0).expect("a run")
}

fn loss(outcome: &Outcome) -> Option<Loss> {
    let oversale = outcome.verdict.first(ViolationKind::Oversell).expect("an oversale");
    LostWrite::behind(&outcome.run.history, oversale.record).expect("two deductions").loss
}

#[test]
fn no_token_saves_the_stock_from_two_masters_but_the_store_does() {
    let split =
        Fault::partition([Who::Master, Who::Node("buyer-1")]).lasting(Duration::from_secs(20));
    let sale = Scenario::sentinel().with_stock_in(StockPlace::Redis).with_faults([split]);
    sale.clone().with_token(TokenFrom::Lock).sweep(0..20).must_find(ViolationKind::Oversell);
    sale.with_stock_in(StockPlace::RedisAndStore)
        .sweep(0..20)
        .sample()
        .must_never(ViolationKind::Oversell);
}

#[test]
fn a_master_that_dies_before_it_replicates_a_deduction_takes_one_line() {
    let dies = Fault::power_loss(Who::Master).at(When::UnreplicatedDeduction);
    let cluster = Scenario::sentinel().but(|s| {
        (s.backend, s.duration) = (Backend::named("redis-cluster"), Duration::from_secs(120));
    });
    for servers in [Scenario::sentinel(), cluster] {
        let [alone, filter] =
            PLACES.map(|it| servers.clone().with_stock_in(it).with_faults([dies.clone()]));
        assert_eq!(loss(&alone.run(0).unwrap()), Some(Loss::NeverCopied));
        filter.sweep(0..3).must_never(ViolationKind::Oversell);
    }
}

#[test]
fn the_stories_show_the_lost_write_and_the_cure() {
    let names = ["race", "failover", "two-masters", "old-snapshot", "reload"]
        .map(|it| format!("stock-in-redis-{it}"));
    let story = |name: &str| {
        let scenario = of_corpus(name);
        scenario.sweep(0..1).must_find(ViolationKind::Oversell).story()
    };
    let stories = names.iter().map(String::as_str).chain(["retried-decrement"]).map(story);
    insta::assert_snapshot!(Vec::from_iter(stories).join("\n"));
}

#[test]
fn a_lost_write_is_named_only_if_redis_has_lost_one() {
    let of = |name| loss(&outcome_of(&of_corpus(name)));
    assert_eq!(of("stock-in-redis-race"), None);
    assert_eq!(of("stock-in-redis-failover"), Some(Loss::NeverCopied));
    assert!(matches!(of("stock-in-redis-old-snapshot"), Some(Loss::Restarted(_))));
}

#[test]
fn an_append_only_file_keeps_the_deduction_through_a_crash() {
    let with_file = [("[backend]", "[backend]\npersistence = \"aof-everysec\"")];
    let outcome = outcome_of(&changed("stock-in-redis-old-snapshot", &with_file));
    assert_eq!((outcome.verdict.books.sold, outcome.verdict.books.remaining), (1, 0));
}

#[test]
fn a_crash_at_a_set_key_comes_between_setnx_and_expire_wherever_the_stock_is() {
    for place in ["store", "redis", "redis-and-store"] {
        let text = format!(
            r#"duration = "30s"
            backend = {{ kind = "redis" }}
            lock = {{ recipe = "setnx-expire", ttl = "2s", stock_in = "{place}" }}
            shop = {{ stock = 1, buyers = 2, rivals_after = "1s" }}
            faults = [{{ kind = "crash", node = "buyer-1", when = {{ event = "key-set" }}, for = "1s" }}]"#
        );
        let outcome = outcome_of(&Scenario::from_toml("sale", &text).unwrap());
        assert!(outcome.verdict.first(ViolationKind::StuckLock).is_some(), "{place}");
    }
}

/// The first stock is older than the run, so no power loss takes it from the disk.
#[test]
fn an_early_power_loss_keeps_the_first_stock_and_can_bring_sold_items_back() {
    let books = |keys: &str, at: &str| {
        let fault =
            format!(r#"{{ kind = "power-loss", node = "redis", at = "{at}", for = "1s" }}"#);
        let text =
            script_under(&fault).to_toml().replacen("[backend]", &format!("[backend]\n{keys}"), 1);
        let books = outcome_of(&Scenario::from_toml("sale", &text).unwrap()).verdict.books;
        (books.sold - books.oversold(), books.oversold() > 0)
    };
    for keys in ["save = '60 1'", "persistence = 'aof-always'", "persistence = 'aof-everysec'"] {
        assert_eq!(books(keys, "100us"), (9, false), "{keys}");
    }
    // Without an fsync, the file loses the sales so far.
    assert_eq!(books("persistence = 'aof-no'", "5s"), (9, true));
    assert_eq!(books("save = ''", "100us"), (0, false));
}

#[test]
fn eviction_takes_the_stock_like_any_other_key() {
    let books = |policy: &str| {
        let changes = [("allkeys-lru", policy), ("stock = 2", "stock = 20\nbrowse = \"4s\"")];
        outcome_of(&changed("evicted-lock", &changes).with_stock_in(StockPlace::Redis))
            .verdict
            .books
    };
    let (evicted, kept) = (books("allkeys-lru"), books("volatile-ttl"));
    assert_eq!((evicted.remaining, evicted.missing()), (0, 20 - evicted.sold));
    assert_eq!((kept.remaining, kept.missing()), (20 - kept.sold, 0));
}

#[test]
fn wait_follows_a_deduction_without_a_lock() {
    let waits = changed("stock-in-redis-two-masters", &[("[lock]", "[lock]\nwait_replicas = 1")]);
    let books = outcome_of(&waits).verdict.books;
    assert_eq!((books.sold, books.oversold()), (3, 0));
}

#[test]
fn a_run_without_a_sale_after_the_lost_write_is_not_judged() {
    let short =
        changed("stock-in-redis-old-snapshot", &[]).but(|s| s.duration = Duration::from_secs(2));
    let outcome = outcome_of(&short);
    assert_eq!(outcome.verdict.violations, []);
    assert_eq!(evidence::level_of(&short, &outcome), Level::NotJudged);
}

#[test]
fn an_item_without_an_order_is_counted_and_sets_no_level() {
    let scenario = script_under(
        r#"{ kind = "crash", node = "buyer-1", when = { event = "stock-written", nth = 3 } }"#,
    );
    let outcome = outcome_of(&scenario);
    let books = outcome.verdict.books;
    assert_eq!((books.sold, books.missing(), books.oversold()), (8, 1, 0));
    assert_eq!(evidence::level_of(&scenario, &outcome), Level::Holds);
    let said = "nothing was oversold, but 1 item is neither left nor sold";
    assert_eq!(evidence::no_violation(&outcome), said);
}

#[test]
fn a_retried_script_takes_two_items_unless_the_order_has_an_id() {
    let late = script_under(
        r#"{ kind = "hold-message", from = "redis", to = "buyer-1", message = "reply", at = "1s", for = "5s" }"#,
    );
    let run = |has_id| {
        outcome_of(&late.clone().but(|s| (s.shop.buyer.retries, s.shop.order_id) = (2, has_id)))
    };
    assert_eq!(run(false).verdict.kinds(), [ViolationKind::Oversell].into());
    let cured = run(true);
    assert_eq!((cured.verdict.books.sold, cured.verdict.violations.len()), (9, 0));
}

#[test]
fn servers_without_one_master_and_the_stores_token_are_refused() {
    let token_of_store = Scenario::sentinel().with_token(TokenFrom::Store);
    for scenario in [Scenario::redlock(), Scenario::zookeeper(), token_of_store] {
        for place in PLACES {
            let scenario = scenario.clone().with_stock_in(place);
            let failure = scenario.run(0).unwrap_err();
            assert!(matches!(failure, Failure::StockInRedis { .. }), "{failure}");
            let of_file = Scenario::from_toml("sale", &scenario.to_toml()).unwrap_err();
            for text in [failure.to_string(), format!("{of_file:?}")] {
                assert!(text.contains("stock-in-redis-failover"), "{text}");
            }
        }
    }
}

#[test]
fn the_picture_shows_the_stock_on_each_server() {
    let scenario = of_corpus("stock-in-redis-failover");
    let picture = Picture::of(&outcome_of(&scenario), scenario.shop.fencing);
    let picture = serde_json::to_string(&picture).unwrap();
    for words in ["master, stock: 0", "replica, stock: 1", "master, stock: 1", "keeps the orders"] {
        assert!(picture.contains(words), "{words}");
    }
}

#[test]
fn items_that_come_back_after_the_sale_is_over_are_sold_again() {
    let mut late = of_corpus("stock-in-redis-old-snapshot");
    late.shop.lock_use.rivals_after = Duration::ZERO;
    let outcome = outcome_of(&late);
    let first = |kind| outcome.run.history.notes().find(|it| it.2.kind() == kind).unwrap().1.at;
    assert!(first("sold-out") < outcome.run.faults[0].began_at.unwrap());
    assert_eq!(outcome.oversold(), 1);
}

#[test]
fn one_run_that_ends_with_a_sold_item_on_offer_keeps_a_hunt_from_holding() {
    let restart = of_corpus("stock-in-redis-old-snapshot");
    let short = restart.clone().but(|s| s.duration = Duration::from_secs(2));
    let cured = restart.with_stock_in(StockPlace::RedisAndStore);
    let [short, cured] = [short, cured].map(|it| {
        let outcome = outcome_of(&it);
        Evidence::of(&outcome.verdict.books, it.gap(&outcome, Question::Anything).as_ref())
    });
    assert_eq!(cured.judge(false), Judgement::Pass);
    assert_eq!(cured.plus(short).judge(false).untested(), Some(evidence::Untested::NoLaterSale));
}

#[test]
fn the_stock_of_the_newest_master_counts() {
    let sale = of_corpus("stock-in-redis-two-masters").but(|s| {
        (s.duration, s.shop.lock_use.rivals_after) =
            (Duration::from_secs(20), Duration::from_secs(30));
    });
    let books = outcome_of(&sale).verdict.books;
    assert_eq!((books.remaining, books.awaits_sale()), (2, true));
}

#[test]
fn a_retry_that_takes_the_same_item_after_a_restart_is_no_oversale() {
    let outcome = run(r#"duration = "30s"
        backend = { kind = "redis" }
        lock = { recipe = "conditional-update", stock_in = "redis" }
        shop = { stock = 1, buyers = 1, retries = 3 }
        faults = [
            { kind = "partition", between = "redis", and = "buyer-1", when = { event = "stock-written" }, for = "1s" },
            { kind = "power-loss", node = "redis", when = { event = "stock-written" }, for = "100ms" },
        ]"#);
    let deductions = outcome.run.history.notes().filter(|it| it.2.kind() == "stock-written");
    assert_eq!((deductions.count(), outcome.verdict.books.sold), (2, 1));
    assert_eq!(outcome.verdict.violations, []);
}

#[test]
fn a_replica_that_copies_an_old_stock_has_not_restarted() {
    let outcome = run(r#"duration = "45s"
        backend = { kind = "redis-sentinel", down_after = "5s" }
        lock = { recipe = "conditional-update", stock_in = "redis" }
        shop = { stock = 1, buyers = 2, browse = "60s", opens = "10s", rivals_after = "30s" }
        faults = [
            { kind = "crash", node = "redis-1", at = "12s", for = "100ms" },
            { kind = "power-loss", node = "redis-1", at = "30s" },
        ]"#);
    assert!(matches!(loss(&outcome), Some(Loss::Overwritten(_))), "{:?}", loss(&outcome));
}

#[test]
fn a_write_raises_the_highest_token_in_redis() {
    let sale = of_corpus("paused-holder").with_stock_in(StockPlace::Redis);
    let sale = sale.but(|s| (s.shop.fencing, s.shop.stock) = (Fencing::Writes, 1));
    let books = outcome_of(&sale).verdict.books;
    assert_eq!((books.oversold(), books.fenced_off), (0, 1));
}

#[test]
fn wait_follows_a_repeated_deduction_too() {
    let outcome = run(r#"duration = "50s"
        backend = { kind = "redis-sentinel", down_after = "5s" }
        lock = { recipe = "conditional-update", stock_in = "redis", wait_replicas = 1 }
        shop = { stock = 1, buyers = 2, retries = 3, order_id = true, browse = "60s", rivals_after = "30s" }
        faults = [
            { kind = "partition", between = "redis-1", and = ["redis-2", "redis-3"], at = "9s", for = "60s" },
            { kind = "partition", between = "redis-1", and = "buyer-1", when = { event = "stock-written" }, for = "3s" },
            { kind = "power-loss", node = "redis-1", at = "22s" },
        ]"#);
    assert!(outcome.run.history.notes().any(|it| it.2.kind() == "order-repeated"));
    assert_eq!((outcome.verdict.books.sold, outcome.oversold()), (1, 0));
}

#[test]
fn the_default_server_restarts_with_the_opening_stock() {
    let crash = r#"{ kind = "crash", node = "redis", when = { event = "order-placed", nth = 4 }, for = "100ms" }"#;
    let books = outcome_of(&script_under(crash)).verdict.books;
    assert_eq!((books.sold, books.oversold()), (13, 4));
}
