//! Each of these runs once had a line that was untrue, or that stood in the wrong place.

use fencepost::prelude::*;
use fencepost_stories::of_corpus;

use crate::why::{assert_explanation, sale};

const CUTS_AND_DEATHS: &str =
    r#"kinds = ["crash", "partition", "one-way-partition", "power-loss"]"#;
const LONG_WORK: &str = r#", hold = "20s..60s""#;

/// `faults` has the keys of the random faults, and `hold` further keys of the shop.
fn drawn(
    seed: u64,
    [backend, lock]: [&str; 2],
    seconds: u32,
    hold: &str,
    faults: &str,
) -> Scenario {
    let rest = format!(
        "duration = \"{seconds}s\"\nshop = {{ stock = 1000, buyers = 3, work = \"100ms..1s\"{hold} }}\n\
         random_faults = {{ focused = true, {faults} }}"
    );
    sale(seed, backend, lock, &rest)
}

fn cut(seed: u64, lock: [&str; 2], seconds: u32, hold: &str, faults: &str) -> Scenario {
    drawn(seed, lock, seconds, hold, &format!("{CUTS_AND_DEATHS}, {faults}"))
}

fn trace(sale: &Scenario) -> String {
    report::trace(sale, &sale.run(sale.seed).expect("it runs"))
}

#[test]
fn a_crash_behind_a_partition_is_not_blamed() {
    let faults = r#"duration = "40s"
faults = [
  { kind = "crash", node = "store", for = "20s", when = { event = "acquired" } },
  { kind = "one-way-partition", from = ["holder"], to = ["store"], for = "20s", when = { event = "acquired" } },
]"#;
    assert_explanation!(sale(0, r#""redis""#, r#""set-nx", ttl = "5s""#, faults));
    assert_explanation!(cut(325_001, ["'redis'", "'redis-py', ttl = '30s'"], 90, "", "max = 6"));
}

#[test]
fn a_dead_server_only_shifts_the_timing_if_a_partition_outlasts_the_session() {
    assert_explanation!(cut(306_007, ["'etcd'", "'etcd-mutex'"], 90, LONG_WORK, "max = 6"));
    assert_explanation!(cut(354_027, ["'consul'", "'consul-lock'"], 90, "", "max = 6"));
}

#[test]
fn why_follows_a_session_to_the_leader_and_to_its_successor() {
    let curator = |seed, timeout| {
        let lock = format!("'curator', session_timeout = '{timeout}'");
        cut(seed, ["'zookeeper'", &lock], 90, LONG_WORK, "max = 6, pairs = true")
    };
    assert_explanation!(curator(355_035, "5s"));
    assert_explanation!(curator(388_006, "10s"));
}

#[test]
fn two_faults_of_one_kind_and_time_have_two_names() {
    let lock = ["'redis-sentinel'", "'redisson'"];
    assert_explanation!(cut(346_004, lock, 90, LONG_WORK, "max = 6, pairs = true"));
}

#[test]
fn a_drift_that_is_long_over_only_shifts_the_timing() {
    let lock = ["'redis-cluster'", "'set-nx', ttl = '5s'"];
    assert_explanation!(drawn(219_000, lock, 150, ", hold = '1s..4s'", "max = 6"));
}

#[test]
fn only_an_order_that_was_sent_has_an_unknown_fate() {
    const UNKNOWN: &str = "never learns what became of its order";
    const UNSENT: &str = "gives its order up before it has sent it";
    let with = |lock: &str, fault: &str| {
        let rest = format!(
            "duration = '40s'\nshop = {{ stock = 1, buyers = 1, work = '1s' }}\nfaults = [{{ {fault} }}]"
        );
        let text = trace(&sale(0, "'redis'", lock, &rest));
        [UNKNOWN, UNSENT].map(|it| text.contains(it))
    };
    let down = "kind = 'crash', node = 'store', at = '0s'";
    let silent = "kind = 'hold-message', from = 'store', to = 'buyer-1', for = '35s'";
    for lock in ["'set-nx'", "'conditional-update'"] {
        assert_eq!(with(lock, down), [false, true], "{lock}");
    }
    assert_eq!(with("'set-nx'", &format!("{silent}, at = '0s'")), [false, true]);
    let after_read = format!("{silent}, when = {{ event = 'stock-seen' }}");
    assert_eq!(with("'set-nx'", &after_read), [true, false]);
    assert_eq!(with("'conditional-update'", &format!("{silent}, at = '0s'")), [true, false]);
}

#[test]
fn a_grant_stands_before_the_clock_jump_and_the_expiry_that_end_it() {
    let jump = "{ kind = 'clock-jump', node = 'redis', by = '60s', when = { event = 'key-set' } }";
    let slow =
        "{ kind = 'pause', node = 'requester', for = '200ms', when = { event = 'key-set' } }";
    for faults in [jump.to_owned(), format!("{jump}, {slow}")] {
        let rest = format!(
            "duration = '10s'\nshop = {{ stock = 1, buyers = 2, hold = '2s', rivals_after = '50ms' }}\nfaults = [{faults}]"
        );
        let sale = sale(0, "'redis'", "'set-nx'", &rest);
        let story = sale.story(&sale.run(0).unwrap());
        let steps =
            ["redis grants the lock to buyer-1", "jumps forward", "lease of buyer-1 runs out"];
        let places = steps.map(|it| story.find(it));
        assert!(places[0].is_some() && places.is_sorted(), "{story}");
    }
}

#[test]
fn a_failed_unlock_stands_above_its_wait() {
    assert_explanation!(cut(318_001, ["'redis-cluster'", "'redisson'"], 150, LONG_WORK, "max = 4"));
}

#[test]
fn only_a_stall_without_an_end_is_said_to_last() {
    assert_explanation!(drawn(
        212_050,
        ["'redis'", "'set-nx-plain-del', ttl = '5s'"],
        90,
        "",
        "max = 4"
    ));
    assert_explanation!(drawn(
        260_013,
        ["'redis'", "'set-nx', ttl = '5s'"],
        90,
        "",
        "max = 6, pairs = true"
    ));
}

#[test]
fn each_second_grant_names_the_other_holder() {
    assert_explanation!(drawn(231_002, ["'redis-cluster'", "'redisson'"], 90, "", "max = 6"));
}

#[test]
fn why_names_what_has_held_up_the_write_of_the_second_holder() {
    let lock = ["'redis'", "'setnx-expire', ttl = '30s'"];
    assert_explanation!(drawn(416_001, lock, 90, "", "max = 6"));
}

#[test]
fn the_restart_after_a_needless_fault_is_not_marked_as_a_cause() {
    assert_explanation!(drawn(
        408_000,
        ["'redis-sentinel'", "'set-nx', ttl = '10s'"],
        150,
        ", hold = '1s..4s'",
        "max = 6, pairs = true",
    ));
}

#[test]
fn the_correction_of_a_clock_has_its_step_and_leaves_the_lease_its_length() {
    assert_explanation!(drawn(
        531_006,
        ["'redis-cluster'", "'redisson'"],
        150,
        ", hold = '1s..4s'",
        "max = 6, pairs = true",
    ));
}

#[test]
fn a_fault_only_shifts_the_timing_if_the_same_mechanism_fails_without_it() {
    assert_explanation!(drawn(
        21_011_003,
        ["'redis-cluster'", "'redisson'"],
        150,
        "",
        "max = 2, pairs = true"
    ));
}

#[test]
fn the_pause_of_an_earlier_holder_is_the_cause_of_its_own_step() {
    let lock = ["'redis'", "'set-nx', ttl = '5s'"];
    assert_explanation!(drawn(21_000_000, lock, 90, ", hold = '1s..4s'", "max = 6, pairs = true"));
}

#[test]
fn a_failed_health_check_is_blamed_on_its_probes() {
    assert_explanation!(drawn(
        21_038_024,
        ["'consul'", "'consul-lock'"],
        90,
        "",
        "max = 6, pairs = true"
    ));
}

#[test]
fn the_lease_of_a_majority_ends_with_that_majority() {
    let lock = ["'redis-independent'", "'node-redlock'"];
    assert_explanation!(drawn(21_034_000, lock, 150, "", "max = 6, pairs = true"));
}

#[test]
fn a_lost_reply_has_its_time_if_the_request_has_waited_on_the_server() {
    assert_explanation!(drawn(
        21_005_018,
        ["'postgresql'", "'pg-advisory'"],
        90,
        "",
        "max = 6, pairs = false"
    ));
}

#[test]
fn a_connection_that_broke_while_it_was_idle_is_blamed_for_the_next_request() {
    let lock = ["'redis'", "'set-nx', ttl = '5s'"];
    assert_explanation!(drawn(23_020_005, lock, 150, "", "max = 6, pairs = false"));
}

#[test]
fn a_late_reply_is_not_blamed_for_a_session_whose_heartbeats_were_answered() {
    let lock = ["'etcd'", "'etcd-mutex'"];
    assert_explanation!(drawn(23_010_010, lock, 90, ", hold = '1s..4s'", "max = 4, pairs = false"));
}

/// Takes the keys of the backend, the lock, the shop and the random faults.
fn short(seed: u64, [backend, lock, shop, faults]: [&str; 4]) -> Scenario {
    let file = format!(
        "seed = {seed}\nduration = '25s'\nbackend = {{ {backend} }}\nlock = {{ {lock} }}\n\
         shop = {{ {shop} }}\nrandom_faults = {{ focused = true, {faults} }}"
    );
    Scenario::from_toml("short", &file).expect("a scenario")
}

#[test]
fn a_late_write_that_offers_a_sold_item_again_is_the_cause() {
    assert_explanation!(short(
        18,
        [
            "kind = 'redis', persistence = 'aof-everysec'",
            "recipe = 'set-nx-plain-del', ttl = '3s', stock_in = 'redis'",
            "stock = 10, buyers = 2, hold = '200ms..900ms', retries = 1",
            "max = 4, pairs = true",
        ],
    ));
}

#[test]
fn a_read_that_its_client_has_given_up_is_not_the_one_behind_its_write() {
    assert_explanation!(short(
        2250,
        [
            "kind = 'redis-sentinel', down_after = '2s', replicas = 1",
            "recipe = 'redis-py', ttl = '3s', stock_in = 'redis'",
            "stock = 10, buyers = 3, hold = '1s..2s', retries = 1, order_id = true",
            "max = 2, pairs = true",
        ],
    ));
}

#[test]
fn a_replica_that_had_the_counter_loses_it_in_its_restart() {
    assert_explanation!(short(
        54,
        [
            "kind = 'redis-sentinel', down_after = '1s'",
            "recipe = 'set-nx-plain-del', ttl = '3s'",
            "stock = 10, buyers = 2, work = '100ms..400ms', browse = '300ms', fencing = 'writes'",
            "max = 4, pairs = true",
        ],
    ));
}

#[test]
fn a_reentrant_lock_is_lost_with_the_key_of_an_earlier_turn() {
    assert_explanation!(short(
        463,
        [
            "kind = 'redis', save = '1 1'",
            "recipe = 'redisson-fenced', watchdog_timeout = '3s'",
            "stock = 10, buyers = 2, hold = '200ms..900ms'",
            "max = 5, pairs = true",
        ],
    ));
}

#[test]
fn a_release_that_meets_no_second_holder_has_its_cause() {
    assert_explanation!(short(
        1573,
        [
            "kind = 'redis', save = '1 1'",
            "recipe = 'set-nx-plain-del', ttl = '3s'",
            "stock = 200, buyers = 2, hold = '200ms..900ms', token_from = 'version'",
            "max = 3, pairs = true",
        ],
    ));
}

#[test]
fn a_slow_clock_makes_the_work_take_longer() {
    assert_explanation!(short(
        215,
        [
            "kind = 'redis-independent', servers = 3",
            "recipe = 'redlock', ttl = '3s'",
            "stock = 10, buyers = 3, hold = '1s..2s'",
            "max = 3, pairs = true",
        ],
    ));
}

#[test]
fn a_master_that_is_back_at_once_leads_to_no_promotion() {
    assert_explanation!(short(
        2227,
        [
            "kind = 'redis-sentinel', down_after = '1s'",
            "recipe = 'conditional-update', stock_in = 'redis'",
            "stock = 200, buyers = 4, work = '100ms..400ms', browse = '300ms', retries = 1",
            "max = 4, pairs = false",
        ],
    ));
}

#[test]
fn a_grant_long_before_its_token_is_seen_has_its_own_time() {
    assert_explanation!(short(
        516,
        [
            "kind = 'redis-sentinel', down_after = '1s'",
            "recipe = 'redis-py', ttl = '3s', stock_in = 'redis'",
            "stock = 10, buyers = 2, work = '100ms..400ms', browse = '300ms', fencing = 'writes'",
            "max = 5, pairs = true",
        ],
    ));
}

#[test]
fn redis_checks_the_tokens_for_its_own_stock() {
    assert_explanation!(short(
        105,
        [
            "kind = 'redis'",
            "recipe = 'set-nx-plain-del', ttl = '3s', stock_in = 'redis'",
            "stock = 10, buyers = 2, hold = '1s..2s', fencing = 'reads-and-writes', retries = 1, order_id = true",
            "max = 3, pairs = false",
        ],
    ));
}

#[test]
fn a_transaction_of_etcd_compares_a_key_and_no_token() {
    let sale = of_corpus("etcd-paused-holder-txn");
    assert!(trace(&sale).contains("refuses a write of buyer-1: the key of its lock is gone"));
}

#[test]
fn a_refused_read_is_no_late_write() {
    assert_explanation!(short(
        5208,
        [
            "kind = 'redis', save = '1 1'",
            "recipe = 'set-nx-plain-del', ttl = '3s', stock_in = 'redis'",
            "stock = 200, buyers = 2, hold = '200ms..900ms', fencing = 'reads-and-writes'",
            "max = 5, pairs = false",
        ],
    ));
}

#[test]
fn the_failover_that_has_promoted_a_replica_is_needed() {
    assert_explanation!(short(
        5388,
        [
            "kind = 'redis-sentinel', down_after = '2s', replicas = 1",
            "recipe = 'redis-py', ttl = '3s'",
            "stock = 10, buyers = 4, hold = '1s..2s'",
            "max = 3, pairs = false",
        ],
    ));
}

#[test]
fn a_lost_update_has_its_cause_although_the_store_keeps_count() {
    assert_explanation!(short(
        5892,
        [
            "kind = 'redis', persistence = 'aof-everysec'",
            "recipe = 'redis-py', ttl = '3s', stock_in = 'redis-and-store'",
            "stock = 200, buyers = 2, work = '100ms..400ms', browse = '300ms', retries = 1",
            "max = 2, pairs = true",
        ],
    ));
}

/// Takes the keys of the backend, of the lock, and further ones of the shop.
fn minute(seed: u64, [backend, lock, shop]: [&str; 3]) -> Scenario {
    let file = format!(
        "seed = {seed}\nduration = '60s'\nbackend = {{ {backend} }}\nlock = {{ {lock} }}\n\
         shop = {{ stock = 1000, buyers = 3, work = '100ms..1s'{shop} }}\nrandom_faults.focused = true"
    );
    Scenario::from_toml("minute", &file).expect("a scenario")
}

#[test]
fn a_chain_of_releases_has_its_last_and_its_first_loss() {
    assert_explanation!(minute(
        7322,
        [
            "kind = 'redis-sentinel', version = 'redis-8.4', down_after = '5s'",
            "recipe = 'set-nx-plain-del', ttl = '4s', stock_in = 'redis', wait_replicas = 1",
            "",
        ],
    ));
}

#[test]
fn repeats_with_other_replies_and_unused_tokens_are_called_so() {
    assert_explanation!(minute(
        7318,
        [
            "kind = 'redis-sentinel', version = 'redis-8.4', down_after = '5s'",
            "recipe = 'set-nx-plain-del', ttl = '4s', stock_in = 'redis', wait_replicas = 1",
            "",
        ],
    ));
}

#[test]
fn a_held_message_is_late_only_from_its_sending_on() {
    assert_explanation!(minute(
        7317,
        ["kind = 'redis-independent', version = 'redis-8.4'", "recipe = 'redlock', ttl = '4s'", "",],
    ));
}

#[test]
fn an_order_that_is_recorded_twice_comes_from_a_retry() {
    assert_explanation!(minute(
        7317,
        [
            "kind = 'redis', version = 'redis-8.4'",
            "recipe = 'conditional-update', stock_in = 'redis'",
            ", retries = 2",
        ],
    ));
}

#[test]
fn two_holders_beside_a_lost_write_have_their_cause() {
    assert_explanation!(minute(
        7315,
        [
            "kind = 'redis', version = 'redis-8.4'",
            "recipe = 'set-nx', ttl = '4s', stock_in = 'redis-and-store'",
            ", retries = 2, reload = 'when-missing'",
        ],
    ));
}

#[test]
fn a_token_that_only_writes_carry_is_in_why() {
    assert_explanation!(minute(
        7334,
        [
            "kind = 'redis-sentinel', version = 'redis-8.4', down_after = '5s'",
            "recipe = 'set-nx', ttl = '4s'",
            ", fencing = 'writes'",
        ],
    ));
}

#[test]
fn a_key_without_an_expiry_lacks_its_second_command() {
    assert_explanation!(minute(
        7329,
        ["kind = 'redis', version = 'redis-8.4'", "recipe = 'setnx-expire', ttl = '4s'", ""],
    ));
}

#[test]
fn a_page_blames_no_needless_fault_and_finds_a_defence_of_two_settings() {
    let backend = "kind = 'redis-sentinel', version = 'redis-8.4', down_after = '5s'";
    let lock = "recipe = 'conditional-update', stock_in = 'redis', wait_replicas = 1";
    let sale = minute(7306, [backend, lock, ", retries = 1"]);
    let outcome = sale.run(sale.seed).expect("it runs");
    let page = fencepost_report::html::page(&fencepost_report::html::Shown::new(&sale, &outcome));
    let (headline, rest) = page.split_once("</h1>").expect("a headline");
    let (_, headline) = headline.rsplit_once("<h1").expect("a headline");
    insta::assert_snapshot!(headline);
    assert!(
        rest.contains("decides each sale, a reload of the stock, and an id for each order <code>")
    );
}

#[test]
fn a_reload_names_each_order_that_the_store_lacked_and_what_held_it_up() {
    assert_explanation!(short(
        8041,
        [
            "kind = 'redis', persistence = 'aof-everysec'",
            "recipe = 'conditional-update', stock_in = 'redis'",
            "stock = 10, buyers = 4, work = '100ms..400ms', browse = '300ms', reload = 'when-sold-out'",
            "max = 3, pairs = true",
        ],
    ));
}

#[test]
fn a_release_on_an_old_master_has_its_failover() {
    let backend = "kind = 'redis-sentinel', version = 'redis-8.4', down_after = '5s'";
    let lock = "recipe = 'set-nx-plain-del', ttl = '4s', stock_in = 'redis', wait_replicas = 1";
    assert_explanation!(minute(7320, [backend, lock, ""]));
}

#[test]
fn curator_gives_a_session_up_because_its_server_has_lost_the_leader() {
    assert_explanation!(short(
        8403,
        [
            "kind = 'zookeeper', tick = '500ms'",
            "recipe = 'curator', session_timeout = '3s'",
            "stock = 200, buyers = 4, work = '100ms..400ms', browse = '300ms'",
            "max = 3, pairs = true",
        ],
    ));
}

#[test]
fn a_restart_that_loses_a_write_and_a_lock_tells_both() {
    assert_explanation!(short(
        182,
        [
            "kind = 'redis-sentinel', down_after = '1s'",
            "recipe = 'set-nx', ttl = '3s', stock_in = 'redis'",
            "stock = 200, buyers = 4, work = '100ms..400ms', browse = '300ms'",
            "max = 4, pairs = true, kinds = ['crash', 'power-loss', 'pause']",
        ],
    ));
}

#[test]
fn a_pause_that_keeps_the_robbed_holder_at_work_is_a_cause() {
    assert_explanation!(short(
        82,
        [
            "kind = 'redis-sentinel', down_after = '1s'",
            "recipe = 'set-nx-plain-del', ttl = '4s', wait_replicas = 1",
            "stock = 200, buyers = 3, hold = '1s..2s'",
            "max = 4, pairs = true",
        ],
    ));
}

const QUICK_SENTINELS: &str = "kind = 'redis-sentinel', down_after = '2s'";

/// A sale on Sentinel with tokens, under outages and planned failovers.
fn with_outages(seed: u64, lock: &str) -> Scenario {
    let faults = "max = 4, kinds = ['crash', 'power-loss', 'partition', 'failover']";
    let file = format!(
        "seed = {seed}\nduration = '60s'\nbackend = {{ {QUICK_SENTINELS} }}\nlock = {{ {lock} }}\n\
         shop = {{ stock = 1000, buyers = 3, work = '100ms..1s', fencing = 'reads-and-writes' }}\n\
         random_faults = {{ {faults} }}"
    );
    Scenario::from_toml("outages", &file).expect("a scenario")
}

#[test]
fn a_broken_connection_does_not_make_the_work_outlast_the_lease() {
    let lock = "recipe = 'set-nx', ttl = '4s', stock_in = 'redis', wait_replicas = 1";
    assert_explanation!(minute(52_018, [QUICK_SENTINELS, lock, ", reload = 'when-missing'"]));
}

#[test]
fn the_wait_of_a_failed_try_is_not_that_of_the_grant() {
    assert_explanation!(with_outages(
        52_020,
        "recipe = 'redisson-fenced', watchdog_timeout = '6s'"
    ));
}

#[test]
fn a_later_holder_has_the_time_of_its_grant_and_a_released_lock_surprises_nobody() {
    assert_explanation!(with_outages(52_006, "recipe = 'set-nx', ttl = '4s', stock_in = 'redis'"));
}

#[test]
fn a_master_without_the_stock_has_its_promotion_and_a_sold_out_shop_no_release() {
    assert_explanation!(with_outages(52_014, "recipe = 'set-nx', ttl = '4s', stock_in = 'redis'"));
}

#[test]
fn the_id_of_a_server_is_no_value_of_a_client() {
    let lock = "recipe = 'set-nx-renewed', ttl = '4s', wait_replicas = 1";
    assert_explanation!(minute(52_019, [QUICK_SENTINELS, lock, ""]));
}

#[test]
fn a_deduction_without_an_order_has_the_fault_that_lost_the_order() {
    let lock = "recipe = 'conditional-update', stock_in = 'redis-and-store'";
    let file = format!(
        "seed = 52000\nduration = '60s'\nbackend = {{ {QUICK_SENTINELS} }}\nlock = {{ {lock} }}\n\
         shop = {{ stock = 60, buyers = 3, work = '100ms..1s' }}\njudge.undersell = true\n\
         random_faults.focused = true"
    );
    assert_explanation!(Scenario::from_toml("undersell", &file).expect("a scenario"));
}

#[test]
fn a_release_on_independent_servers_is_no_failed_attempt() {
    let rest = r#"shop = { stock = 1000, buyers = 3, work = "300ms..1500ms" }
random_faults = { max = 4, focused = true }"#;
    assert_explanation!(sale(
        724_013,
        r#""redis-independent", version = "redis-8.4""#,
        r#""redisson-multi""#,
        rest,
    ));
}
