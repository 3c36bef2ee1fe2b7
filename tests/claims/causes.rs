//! Each `✖` of a story has its own cause, and a fault is blamed only for what it has done.

use fencepost::prelude::*;

use crate::why::{assert_explanation, sale};

/// Takes the keys of the backend, the lock, the shop and the random faults.
fn drawn(seed: u64, [backend, lock, shop, faults]: [&str; 4]) -> Scenario {
    let file = format!(
        "seed = {seed}\nduration = '45s'\nbackend = {{ {backend} }}\nlock = {{ {lock} }}\n\
         shop = {{ {shop} }}\nrandom_faults = {{ {faults} }}"
    );
    Scenario::from_toml("drawn", &file).expect("a scenario")
}

#[test]
fn a_fault_behind_another_violation_of_the_story_is_no_bystander() {
    assert_explanation!(drawn(
        202_506,
        [
            "kind = 'redis-cluster', node_timeout = '2s'",
            "recipe = 'set-nx-plain-del', ttl = '3s'",
            "stock = 20, buyers = 2, work = '100ms..1s', fencing = 'reads-and-writes'",
            "max = 6, focused = false, pairs = true, kinds = ['failover', 'partition', 'power-loss', 'pause']",
        ],
    ));
}

#[test]
fn each_promotion_has_its_own_fault() {
    assert_explanation!(drawn(
        2_003_901,
        [
            "kind = 'redis-sentinel', down_after = '2s', persistence = 'aof-everysec', min_replicas_to_write = 1",
            "recipe = 'conditional-update', stock_in = 'redis'",
            "stock = 20, buyers = 2, hold = '200ms..900ms', reload = 'when-missing'",
            "max = 6, focused = false, pairs = false, kinds = ['failover', 'partition', 'power-loss', 'pause']",
        ],
    ));
    assert_explanation!(drawn(
        201_905,
        [
            "kind = 'redis-sentinel', down_after = '2s', replicas = 1",
            "recipe = 'set-nx-renewed', ttl = '4s'",
            "stock = 20, buyers = 3, hold = '1s..2s', fencing = 'writes'",
            "max = 6, focused = false, pairs = false, kinds = ['failover', 'partition', 'power-loss', 'pause']",
        ],
    ));
}

#[test]
fn a_short_partition_before_a_crash_has_not_led_to_the_promotion() {
    assert_explanation!(drawn(
        1_006_203,
        [
            "kind = 'redis-sentinel', down_after = '2s', persistence = 'aof-everysec', min_replicas_to_write = 1",
            "recipe = 'set-nx-renewed', ttl = '4s', stock_in = 'redis-and-store'",
            "stock = 20, buyers = 2, hold = '1s..2s', fencing = 'reads-and-writes', reload = 'when-missing'",
            "max = 4, focused = true, pairs = true",
        ],
    ));
}

#[test]
fn a_promotion_stays_a_step_beside_a_needless_fault_of_a_sentinel() {
    assert_explanation!(drawn(
        202_900,
        [
            "kind = 'redis-sentinel', down_after = '2s', persistence = 'aof-everysec', min_replicas_to_write = 1",
            "recipe = 'conditional-update', wait_replicas = 1, stock_in = 'redis'",
            "stock = 200, buyers = 3, work = '100ms..1s', fencing = 'writes'",
            "max = 6, focused = false, pairs = false, kinds = ['failover', 'partition', 'power-loss', 'pause']",
        ],
    ));
}

#[test]
fn a_promotion_in_another_shard_is_no_step() {
    assert_explanation!(drawn(
        201_806,
        [
            "kind = 'redis-cluster', node_timeout = '2s'",
            "recipe = 'redis-py', ttl = '3s', stock_in = 'redis'",
            "stock = 60, buyers = 2, work = '50ms..300ms', reload = 'when-sold-out'",
            "max = 6, focused = true, pairs = true, kinds = ['failover', 'partition', 'power-loss', 'pause']",
        ],
    ));
}

#[test]
fn a_partition_keeps_an_old_master_from_learning_of_its_successor() {
    assert_explanation!(drawn(
        4_011_100,
        [
            "kind = 'redis-sentinel', down_after = '2s', replicas = 1",
            "recipe = 'set-nx-renewed', ttl = '4s'",
            "stock = 200, buyers = 3, hold = '1s..2s', retries = 1, store_timeout = '2s'",
            "max = 6, focused = true, pairs = false",
        ],
    ));
}

#[test]
fn a_sold_out_key_has_the_reload_that_filled_it_again() {
    assert_explanation!(drawn(
        202_002,
        [
            "kind = 'redis-cluster', node_timeout = '2s'",
            "recipe = 'conditional-update', stock_in = 'redis'",
            "stock = 200, buyers = 4, work = '100ms..1s', fencing = 'reads-and-writes', reload = 'when-sold-out'",
            "max = 6, focused = false, pairs = true, kinds = ['failover', 'partition', 'power-loss', 'pause']",
        ],
    ));
}

#[test]
fn a_buyer_can_read_on_one_master_and_write_to_the_other() {
    assert_explanation!(drawn(
        101_207,
        [
            "kind = 'redis-sentinel', down_after = '3s', failover_timeout = '5s'",
            "recipe = 'redisson', watchdog_timeout = '4s', stock_in = 'redis'",
            "stock = 20, buyers = 2, work = '100ms..1s', reload = 'when-sold-out'",
            "max = 6, focused = false, pairs = true",
        ],
    ));
}

#[test]
fn a_missing_key_is_no_stock_of_zero() {
    assert_explanation!(drawn(
        1_016_609,
        [
            "kind = 'redis-sentinel', down_after = '3s', failover_timeout = '5s'",
            "recipe = 'redis-py', ttl = '3s', stock_in = 'redis-and-store'",
            "stock = 200, buyers = 4, hold = '1s..2s'",
            "max = 6, focused = false, pairs = true",
        ],
    ));
}

#[test]
fn a_chain_of_foreign_releases_can_begin_with_long_work() {
    assert_explanation!(drawn(
        1_003_100,
        [
            "kind = 'redis-sentinel', down_after = '3s', failover_timeout = '5s'",
            "recipe = 'set-nx-plain-del', ttl = '3s', stock_in = 'redis'",
            "stock = 200, buyers = 3, work = '100ms..1s'",
            "max = 3, focused = false, pairs = true",
        ],
    ));
}

#[test]
fn a_late_release_removes_the_key_that_the_next_turn_has_taken_over() {
    assert_explanation!(drawn(
        601_408,
        [
            "kind = 'redis-sentinel', down_after = '2s', replicas = 1",
            "recipe = 'lock-registry'",
            "stock = 20, buyers = 4, work = '50ms..300ms', retries = 1, store_timeout = '2s'",
            "max = 3, focused = true, pairs = false",
        ],
    ));
}

#[test]
fn a_lost_connection_has_the_fault_of_its_server() {
    assert_explanation!(drawn(
        3_029_502,
        [
            "kind = 'zookeeper', tick = '500ms'",
            "recipe = 'ephemeral-node', session_timeout = '4s'",
            "stock = 5, buyers = 2, work = '50ms..300ms'",
            "max = 4, focused = true, pairs = false",
        ],
    ));
    assert_explanation!(drawn(
        3_030_510,
        [
            "kind = 'zookeeper', tick = '500ms'",
            "recipe = 'curator', session_timeout = '4s'",
            "stock = 60, buyers = 3, work = '100ms..1s', retries = 1, store_timeout = '2s'",
            "max = 2, focused = true, pairs = true, on = 'servers'",
        ],
    ));
}

#[test]
fn a_slow_clock_delays_the_renewals() {
    assert_explanation!(drawn(
        600_703,
        [
            "kind = 'etcd'",
            "recipe = 'etcd-mutex', ttl = '3s'",
            "stock = 60, buyers = 4, work = '50ms..300ms', fencing = 'reads-and-writes'",
            "max = 4, focused = true, pairs = false",
        ],
    ));
}

#[test]
fn a_waiter_on_a_half_open_connection_has_its_cause() {
    assert_explanation!(drawn(
        4_018_802,
        [
            "kind = 'mysql'",
            "recipe = 'get-lock'",
            "stock = 5, buyers = 3, work = '100ms..1s'",
            "max = 6, focused = false, pairs = true",
        ],
    ));
}

#[test]
fn the_fault_of_a_request_ends_with_the_death_of_its_client() {
    assert_explanation!(drawn(
        2_004_001,
        [
            "kind = 'redis-sentinel', down_after = '2s', persistence = 'aof-everysec', min_replicas_to_write = 1",
            "recipe = 'setnx-expire', ttl = '3s', stock_in = 'redis'",
            "stock = 60, buyers = 2, work = '100ms..1s'",
            "max = 6, focused = true, pairs = true, kinds = ['failover', 'partition', 'power-loss', 'pause']",
        ],
    ));
}

#[test]
fn one_of_several_independent_servers_does_not_end_a_lease() {
    assert_explanation!(drawn(
        402_301,
        [
            "kind = 'redis-independent'",
            "recipe = 'redlock', ttl = '4s'",
            "stock = 5, buyers = 2, hold = '200ms..900ms', fencing = 'writes'",
            "max = 6, focused = true, pairs = false",
        ],
    ));
}

#[test]
fn a_line_for_several_servers_does_not_have_the_timeout_of_the_store() {
    assert_explanation!(drawn(
        520_802,
        [
            "kind = 'redis-sentinel', down_after = '1s'",
            "recipe = 'redisson-fenced', watchdog_timeout = '6s'",
            "stock = 200, buyers = 4, hold = '200ms..900ms'",
            "max = 6, focused = true, pairs = false, kinds = ['failover', 'partition', 'power-loss', 'pause']",
        ],
    ));
}

#[test]
fn a_master_that_the_sentinels_choose_again_is_not_called_old() {
    assert_explanation!(drawn(
        5_009_402,
        [
            "kind = 'redis-sentinel', down_after = '1s'",
            "recipe = 'set-nx-get-del', ttl = '3s'",
            "stock = 5, buyers = 4, hold = '1s..2s'",
            "max = 9, focused = true, pairs = true, kinds = ['failover', 'partition', 'one-way-partition'], on = 'servers'",
        ],
    ));
}

#[test]
fn a_promotion_that_comes_to_nothing_says_so() {
    assert_explanation!(drawn(
        5_006_201,
        [
            "kind = 'redis-sentinel', down_after = '1s'",
            "recipe = 'set-nx-get-del', ttl = '3s', stock_in = 'redis-and-store'",
            "stock = 60, buyers = 4, work = '50ms..300ms', reload = 'when-sold-out'",
            "max = 9, focused = false, pairs = false, kinds = ['failover', 'partition', 'one-way-partition'], on = 'servers'",
        ],
    ));
}

#[test]
fn a_stale_write_is_marked_and_not_the_loss_of_its_copy() {
    assert_explanation!(drawn(
        5_011_701,
        [
            "kind = 'redis-sentinel', down_after = '1s'",
            "recipe = 'redis-py', ttl = '3s', stock_in = 'redis'",
            "stock = 200, buyers = 3, work = '100ms..1s', fencing = 'reads-and-writes'",
            "max = 9, focused = false, pairs = false, kinds = ['failover', 'partition', 'one-way-partition'], on = 'servers'",
        ],
    ));
}

#[test]
fn a_remark_does_not_cover_a_violation_after_the_story() {
    let faults = "duration = '40s'\nshop = { stock = 1000, buyers = 2, hold = '1s' }\nfaults = [\n\
        { kind = 'clock-jump', node = 'buyer-2', by = '1s', at = '1ms' },\n\
        { kind = 'pause', node = 'holder', for = '6s', when = { event = 'stock-seen' } },\n\
        { kind = 'crash', node = 'redis', for = '1s', at = '20s' },\n]";
    assert_explanation!(sale(0, "'redis'", "'set-nx', ttl = '3s'", faults));
}

#[test]
fn a_fault_at_an_unreplicated_write_is_why_the_replica_lacks_it() {
    let file = include_str!("../../sim/report/src/html/laws/rare.txt").split("\n---\n");
    let [token, write] = [0, 1].map(|it| {
        Scenario::from_toml("rare", file.clone().nth(it).unwrap_or_default()).expect("a scenario")
    });
    assert_explanation!(token);
    assert_explanation!(write);
}

#[test]
fn a_later_grant_does_not_stand_below_the_write_that_it_makes_stale() {
    assert_explanation!(drawn(
        800_801,
        [
            "kind = 'redis', save = '1 1'",
            "recipe = 'set-nx-get-del', ttl = '3s'",
            "stock = 20, buyers = 3, work = '50ms..300ms', fencing = 'reads-and-writes'",
            "max = 4, focused = true, pairs = false",
        ],
    ));
}

#[test]
fn a_key_that_each_try_gives_back_is_not_why_the_lock_is_stuck() {
    assert_explanation!(drawn(
        701_400,
        [
            "kind = 'redis'",
            "recipe = 'set-nx', ttl = '4s', wait_replicas = 1, stock_in = 'redis'",
            "stock = 60, buyers = 2, hold = '200ms..900ms', reload = 'when-missing'",
            "max = 2, focused = true, pairs = true",
        ],
    ));
}

fn under_sentinels(seed: u64) -> Scenario {
    drawn(
        seed,
        [
            "kind = 'redis-sentinel', down_after = '1s', failover_timeout = '3s', replicas = 1",
            "recipe = 'set-nx', ttl = '4s'",
            "stock = 200, buyers = 3, hold = '1s..2s'",
            "max = 6, on = 'servers', kinds = ['failover', 'partition', 'pause']",
        ],
    )
}

#[test]
fn a_master_that_the_sentinels_choose_again_replaces_the_other_one() {
    assert_explanation!(under_sentinels(800_084));
}

#[test]
fn an_old_answer_of_a_sentinel_is_no_agreement() {
    // These answers are about redis-1, the previous master.
    assert_explanation!(under_sentinels(802_516));
    assert_explanation!(under_sentinels(802_628));
}

#[test]
fn a_leader_that_steps_down_and_leads_again_has_its_old_token() {
    assert_explanation!(drawn(
        302_008,
        [
            "kind = 'zookeeper', tick = '500ms'",
            "recipe = 'leader-latch', session_timeout = '4s'",
            "stock = 200, buyers = 3, hold = '1s..2s', fencing = 'reads-and-writes'",
            "max = 3",
        ],
    ));
}

#[test]
fn a_request_that_has_failed_long_before_the_grant_is_no_cause_of_its_expiry() {
    let rest = r#"shop = { stock = 12, buyers = 3, work = "300ms..1500ms", reload = "when-sold-out" }
random_faults = { max = 4, focused = true, on = "servers" }"#;
    assert_explanation!(sale(
        733_000,
        r#""redis", version = "redis-8.4""#,
        r#""redisson", stock_in = "redis""#,
        rest,
    ));
}

fn of_file(file: &str) -> Scenario {
    Scenario::from_toml("file", file).expect("a scenario")
}

#[test]
fn a_fault_that_no_chain_reaches_has_its_effect() {
    assert_explanation!(of_file(
            "seed = 3124000
             duration = '30s'
             backend = { kind = 'redis', persistence = 'aof-everysec' }
             lock = { recipe = 'redis-py', ttl = '4s', stock_in = 'redis' }
             shop = { stock = 200, buyers = 2, hold = '200ms..900ms', fencing = 'writes', reload = 'when-missing' }
             random_faults = { max = 4, focused = true, pairs = false }",
        ));
    assert_explanation!(of_file(
        "seed = 3120800
             duration = '30s'
             backend = { kind = 'redis-sentinel', down_after = '2s', replicas = 1 }
             lock = { recipe = 'set-nx-renewed', ttl = '3s', stock_in = 'redis' }
             shop = { stock = 12, buyers = 4, hold = '200ms..900ms', reload = 'when-sold-out' }
             random_faults = { max = 2, focused = true, pairs = false }",
    ));
}

#[test]
fn a_replica_whose_clock_is_ahead_of_its_masters_ends_a_key_early() {
    assert_explanation!(of_file(
        "seed = 3113213
             duration = '30s'
             backend = { kind = 'redis-cluster', node_timeout = '2s' }
             lock = { recipe = 'redisson', watchdog_timeout = '3s' }
             shop = { stock = 200, buyers = 4, work = '200ms..700ms', browse = '300ms' }
             random_faults = { max = 4, focused = true, pairs = false }",
    ));
}

#[test]
fn a_token_that_did_not_grow_has_its_cause_beside_an_item_that_the_store_has_saved() {
    assert_explanation!(of_file(
            "seed = 762
             backend = { kind = 'redis-cluster', node_timeout = '2s', persistence = 'none', version = 'valkey-9' }
             lock = { recipe = 'set-nx-plain-del', ttl = '10s', stock_in = 'redis-and-store' }
             shop = { stock = 1, buyers = 2, hold = '500ms', lease_check = 'before-write', rivals_after = '2s' }
             faults = [
               { kind = 'hold-message', when = { event = 'unreplicated-deduction', nth = 1 }, for = '25s', from = 'buyer-2', to = 'redis-1' },
               { kind = 'partition', at = '12000ms', for = '25s', between = ['buyer-2'] },
             ]",
        ));
}

#[test]
fn a_held_message_has_the_delay_that_it_had() {
    assert_explanation!(of_file(
        "seed = 5200202
             duration = '30s'
             backend = { kind = 'redis', save = '2 1' }
             lock = { recipe = 'redis-py', ttl = '4s' }
             shop = { stock = 200, buyers = 4, hold = '200ms..900ms' }
             random_faults = { max = 5, focused = false, pairs = true }",
    ));
}

#[test]
fn a_key_that_each_try_gives_back_is_not_what_keeps_the_lock_stuck() {
    assert_explanation!(of_file(
        "seed = 5200800
             duration = '30s'
             backend = { kind = 'redis', save = '2 1' }
             lock = { recipe = 'set-nx', ttl = '5s', wait_replicas = 1 }
             shop = { stock = 200, buyers = 2, work = '200ms..700ms', browse = '300ms' }
             random_faults = { max = 3, focused = true, pairs = true }",
    ));
}

#[test]
fn a_keep_alive_is_no_second_try() {
    assert_explanation!(of_file(
        "seed = 5202414
             duration = '30s'
             backend = { kind = 'etcd' }
             lock = { recipe = 'etcd-mutex', ttl = '3s' }
             shop = { stock = 200, buyers = 3, work = '200ms..700ms', browse = '300ms' }
             random_faults = { max = 5, focused = true, pairs = false }",
    ));
}

#[test]
fn a_reply_that_arrives_after_the_story_is_not_called_undelivered() {
    assert_explanation!(of_file(
            "seed = 5202905
             duration = '30s'
             backend = { kind = 'redis-sentinel', down_after = '2s', replicas = 1 }
             lock = { recipe = 'set-nx-get-del', ttl = '4s', stock_in = 'redis' }
             shop = { stock = 12, buyers = 4, hold = '1s..2s', fencing = 'writes', reload = 'when-sold-out' }
             random_faults = { max = 4, focused = false, pairs = false }",
        ));
}

#[test]
fn a_replica_that_lags_gets_no_copy_from_the_key_of_an_earlier_turn() {
    assert_explanation!(of_file(
            "seed = 5203400
             duration = '30s'
             backend = { kind = 'redis-cluster', node_timeout = '2s' }
             lock = { recipe = 'redis-py', ttl = '4s', stock_in = 'redis' }
             shop = { stock = 200, buyers = 2, work = '200ms..700ms', browse = '300ms', reload = 'when-missing' }
             random_faults = { max = 4, focused = false, pairs = false }",
        ));
}
