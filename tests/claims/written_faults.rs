//! The calls with which a test writes its own faults, its lease and its questions.

use fencepost::prelude::*;
use fencepost_stories::systems;

const SECOND: Duration = Duration::from_secs(1);

#[test]
fn a_partition_leaves_the_store_reachable_and_survives_a_file() {
    let cut = Fault::partition([Who::Master, Who::Node("buyer-2")]).lasting(SECOND);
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
    Scenario::redlock().with_faults([Fault::restart(Who::Master)]).run(0).unwrap().oversold();
}

#[test]
#[should_panic(expected = "promoted no replica")]
fn a_refused_failover_is_no_pass() {
    Scenario::sentinel()
        .with_faults([Fault::failover().at(When::Start)])
        .run(0)
        .unwrap()
        .oversold();
}

#[test]
#[should_panic(expected = "began after the shop had sold out")]
fn a_fault_after_the_last_sale_is_no_pass() {
    let restart = Fault::restart(Who::Master).after(10 * SECOND);
    Scenario::redis().but(|s| s.shop.stock = 2).with_faults([restart]).run(0).unwrap().oversold();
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
