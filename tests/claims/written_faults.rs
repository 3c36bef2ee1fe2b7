//! The calls with which a test writes its own faults, its lease and its questions.

use fencepost::judge::ViolationKind::{Oversell, StuckLock, TwoHolders};
use fencepost::prelude::*;
use fencepost_stories::systems;

const SECOND: Duration = Duration::from_secs(1);

#[test]
fn a_partition_leaves_the_store_reachable_and_survives_a_file() {
    let cut =
        Fault::partition([Who::Master, Who::Node("buyer-2")]).at(When::Acquired).lasting(SECOND);
    let sale = Scenario::redis().with_faults([cut]);
    assert_eq!(Scenario::from_toml("cut.toml", &sale.to_toml()).unwrap(), sale);
    let faults = sale.run(0).unwrap().run.faults;
    let nodes = Vec::from_iter(faults.iter().map(|it| it.fault.action.nodes()));
    assert_eq!(nodes, [["redis", "buyer-2", "buyer-1", "buyer-3"]]);
}

#[test]
fn the_second_holder_begins_after_the_lease_on_each_system() {
    for sale in systems() {
        let pause = Fault::pause(Who::Holder).lasting(15 * SECOND);
        let holders = sale.with_faults([pause]).with_lease(12 * SECOND).run(0).unwrap().holders();
        let [(first, paused), (second, next), ..] = &holders[..] else { panic!("{holders:?}") };
        let waited = (next.start - paused.start).as_millis();
        assert!(first != second && paused.contains(&next.start), "{holders:?}");
        assert!((11_900..13_000).contains(&waited), "{holders:?}");
    }
}

#[test]
fn with_lease_changes_only_the_lease_of_each_lock() {
    for lock in Recipe::list() {
        let Some(lease) = lock.lease() else { continue };
        let sale = Scenario::default().but(|s| s.lock = lock.clone()).with_lease(2 * lease);
        assert_eq!(sale.lock.lease(), Some(2 * lease));
        assert_eq!(sale.with_lease(lease).lock, *lock);
    }
    let curator = Scenario::zookeeper();
    assert_eq!(curator.clone().with_lease(4 * SECOND).lock, curator.lock);
}

#[test]
#[should_panic(expected = "`set-nx` cannot have a lease of 0s")]
fn an_impossible_lease_is_refused() {
    drop(Scenario::redis().with_lease(Duration::ZERO));
}

#[test]
#[should_panic(expected = "never began")]
fn a_fault_without_a_target_is_no_pass() {
    let _ =
        Scenario::redlock().with_faults([Fault::restart(Who::Master)]).run(0).unwrap().oversold();
}

#[test]
#[should_panic(expected = "promoted no replica")]
fn a_refused_failover_is_no_pass() {
    let _ = Scenario::sentinel()
        .with_faults([Fault::failover().at(When::Start)])
        .run(0)
        .unwrap()
        .oversold();
}

#[test]
#[should_panic(expected = "began after the shop had sold out")]
fn a_fault_after_the_last_sale_is_no_pass() {
    let restart = Fault::restart(Who::Master).after(10 * SECOND);
    let _ = Scenario::redis()
        .but(|s| s.shop.stock = 2)
        .with_faults([restart])
        .run(0)
        .unwrap()
        .oversold();
}

#[test]
fn a_story_names_no_holder_without_its_grant() {
    let sale = Scenario::redis()
        .with_faults([Fault::pause(Who::Store).at(When::StockSeen).lasting(9 * SECOND)]);
    let story = sale.story(&sale.run(0).unwrap());
    for buyer in ["buyer-1", "buyer-2", "buyer-3"] {
        assert_eq!(story.find(buyer), story.find(&format!("{buyer} gets the lock")), "{story}");
    }
}

#[test]
fn each_system_survives_a_short_pause_after_the_read() {
    for sale in systems() {
        let pause = Fault::pause(Who::Holder).at(When::StockSeen).lasting(SECOND / 2);
        sale.with_faults([pause]).sweep(0..20).must_never(Oversell);
    }
}

#[test]
fn a_dead_holder_blocks_nobody_on_each_system() {
    for sale in systems() {
        sale.with_faults([Fault::power_loss(Who::Holder)]).sweep(0..5).must_never(StuckLock);
    }
}

fn slow_failover(sale: &mut Scenario) {
    let Some(Backend::RedisSentinel(servers)) = &mut sale.backend else { unreachable!() };
    servers.down_after = 30 * SECOND;
}

#[test]
fn the_order_of_the_calls_does_not_matter() {
    let calls: [fn(Scenario) -> Scenario; 5] = [
        |it| it.with_faults([Fault::pause(Who::Holder).lasting(9 * SECOND)]),
        |it| it.with_lease(2 * SECOND),
        |it| it.with_work(SECOND),
        |it| it.but(slow_failover),
        |it| it.but(|s| s.duration = 17 * SECOND),
    ];
    for count in [4, 5] {
        let from = |first| {
            calls[..count]
                .iter()
                .cycle()
                .skip(first)
                .take(count)
                .fold(Scenario::sentinel(), |it, call| call(it))
        };
        (1..count).for_each(|first| assert_eq!(from(first), from(0)));
        assert_eq!(from(0).duration == 17 * SECOND, count == 5);
    }
}

#[test]
fn a_field_that_changes_after_the_faults_lengthens_the_run() {
    let mut sale = Scenario::sentinel().with_faults([Fault::partition([Who::Master, Who::Holder])]);
    slow_failover(&mut sale);
    let run = sale.run(0).unwrap();
    assert!(run.oversold() > 0);
    assert_eq!(Scenario::from_toml("sale", &sale.to_toml()).unwrap().duration, run.run.simulated);
    sale.sweep(0..1).must_find(TwoHolders);
}

#[test]
#[should_panic(expected = "The lease has to outlast the work")]
fn a_store_that_refuses_all_slow_buyers_names_the_lease() {
    let _ = Scenario::redis()
        .with_work(5 * SECOND)
        .with_token(TokenFrom::Store)
        .with_faults([])
        .run(0)
        .unwrap()
        .oversold();
}

#[test]
fn only_a_master_with_replicas_can_die_before_it_replicates() {
    let [redis, sentinel, redlock, zookeeper] = systems()
        .map(|it| it.with_faults([Fault::power_loss(Who::Master).at(When::BeforeReplication)]));
    assert_eq!(Scenario::from_toml("sale", &sentinel.to_toml()).unwrap(), sentinel);
    for sale in [redis, redlock, zookeeper] {
        assert!(sale.run(0).unwrap_err().to_string().contains("asynchronous replicas"));
    }
}

#[test]
fn the_replication_goes_on_after_the_fault() {
    let pause = Fault::pause(Who::Holder).at(When::BeforeReplication).lasting(SECOND / 10);
    let death = Fault::power_loss(Who::Master).after(SECOND / 2);
    let sale = Scenario::sentinel().with_lease(8 * SECOND).with_work(6 * SECOND);
    assert_eq!(sale.with_faults([pause, death]).run(0).unwrap().oversold(), 0);
}

#[test]
#[should_panic(expected = "the run ends too soon")]
fn a_duration_that_ends_before_the_failover_is_no_pass() {
    let partition = Fault::partition([Who::Master, Who::Holder]);
    let sale = Scenario::sentinel().but(slow_failover).with_faults([partition]);
    let sale = sale.but(|s| s.duration = 20 * SECOND);
    sale.clone().sweep(0..1).must_find(Oversell);
    let _ = sale.run(0).unwrap().oversold();
}

#[test]
fn a_sweep_waits_for_the_holder_whose_master_has_died() {
    let death = Fault::power_loss(Who::Master).at(When::BeforeReplication);
    let sale = Scenario::sentinel().with_work(SECOND * 7 / 2).with_faults([death]);
    sale.but(|s| s.duration = 12 * SECOND).sweep(0..1).must_find(TwoHolders);
}
