//! The first test that an engineer writes is red for a broken shop, and green for a correct one.

use std::panic::{AssertUnwindSafe, catch_unwind};

use fencepost::check::{Check, Question};
use fencepost::judge::Level;
use fencepost::judge::ViolationKind::{Oversell, StuckLock, TwoHolders};
use fencepost::models::locks::redis::RedisLockSettings;
use fencepost::prelude::*;
use fencepost_core::random::Random;
use fencepost_scale::{first, scaled, seeds};

const SECOND: Duration = Duration::from_secs(1);

/// Returns the message of a test that fails.
fn red(test: impl FnOnce()) -> Option<String> {
    let panic = catch_unwind(AssertUnwindSafe(test)).err()?;
    Some(*panic.downcast().expect("a message"))
}

/// Returns the message, which has the steps of the failure.
#[track_caller]
fn fails_with_a_story(sale: Scenario, seeds: u64, kind: ViolationKind) -> String {
    let message = red(|| sale.sweep(0..seeds).must_never(kind)).expect("a red test");
    assert!(message.contains("shows it") && message.contains('✖'), "{message}");
    message
}

fn script(sale: Scenario) -> Scenario {
    sale.with_lock(Recipe::ConditionalUpdate).with_stock_in(StockPlace::Redis)
}

fn script_and_update() -> Scenario {
    script(Scenario::sentinel()).with_stock_in(StockPlace::RedisAndStore)
}

fn master_dies() -> [Fault; 1] {
    [Fault::power_loss(Who::Master)]
}

fn books(run: &Outcome) -> Result<(), String> {
    if run.oversold() == 0 { Ok(()) } else { Err("oversold".to_owned()) }
}

#[test]
fn a_crash_without_a_moment_comes_between_setnx_and_expire() {
    let two_steps = Scenario::redis().with_lock(Recipe::SetnxExpire(Default::default()));
    let message =
        fails_with_a_story(two_steps.with_faults([Fault::restart(Who::Holder)]), 2, StuckLock);
    assert!(message.contains("the first moment passes, but it fails with `crash "), "{message}");
}

#[test]
fn a_stock_in_redis_does_not_survive_its_master() {
    let waits = Recipe::SetNx(RedisLockSettings { wait_replicas: 1, ..Default::default() });
    let locked = Scenario::sentinel().with_stock_in(StockPlace::Redis);
    let kinds = [FaultKind::Crash, FaultKind::Partition, FaultKind::Failover];
    fails_with_a_story(script(Scenario::sentinel()), 100, Oversell);
    fails_with_a_story(script(Scenario::sentinel()).with_faults(master_dies()), 20, Oversell);
    fails_with_a_story(locked.clone().with_faults(master_dies()), 20, Oversell);
    fails_with_a_story(locked.with_lock(waits).under(&kinds, 3), 100, Oversell);
}

#[test]
fn a_lost_lock_fails_with_longer_work_unless_the_test_has_set_its_work() {
    for sale in first(
        1,
        [
            Scenario::sentinel().with_faults(master_dies()),
            Scenario::zookeeper()
                .with_faults([Fault::partition([Who::Holder]).lasting(30 * SECOND)]),
        ],
    ) {
        let message = fails_with_a_story(sale.clone(), 20, Oversell);
        let (_, advice) = message.split_once("with_work(Duration::from_millis(").expect(&message);
        let work = Duration::from_millis(advice.split(')').next().unwrap().parse().unwrap());
        let again = fails_with_a_story(sale.clone().with_work(work), 20, Oversell);
        assert_eq!(
            [&message, &again].map(|text| text.contains("with_work(")),
            [true, false],
            "{again}"
        );
        assert!(red(|| sale.clone().sweep(0..20).must_hold("right books", books)).is_some());
        sale.with_work(SECOND / 2).sweep(0..20).must_never(Oversell);
    }
}

#[test]
fn one_run_does_not_answer_zero_if_only_the_short_work_has_saved_it() {
    let sale = Scenario::zookeeper().with_faults([Fault::partition([Who::Holder])]);
    let message = red(|| _ = sale.run(0).unwrap().oversold()).expect("a red test");
    assert!(message.contains("only the short work"), "{message}");
    assert_eq!(sale.with_work(SECOND).run(0).unwrap().oversold(), 0);
}

#[test]
fn a_lock_that_lasts_its_whole_lease_needs_no_longer_work() {
    for fault in [Fault::partition([Who::Holder]), Fault::power_loss(Who::Holder)] {
        Scenario::redis().with_faults([fault.at(When::Acquired)]).sweep(0..1).must_never(Oversell);
    }
}

#[test]
fn a_sweep_of_the_default_scenario_finds_each_broken_lock_and_passes_its_fix() {
    for lock in first(1, ["set-nx", "redisson", "redlock", "curator", "etcd-mutex"]) {
        let sale = Scenario::default().with_lock(Recipe::named(lock).expect(lock));
        for sale in [sale.clone(), sale.under(&[], 3)] {
            fails_with_a_story(sale.clone(), 10, Oversell);
            assert!(
                red(|| sale.clone().sweep(0..10).must_hold("right books", books)).is_some(),
                "{lock}"
            );
            sale.with_token(TokenFrom::Store).sweep(0..10).must_never(Oversell);
        }
    }
}

#[test]
fn a_test_can_ask_for_no_faults() {
    Scenario::default().with_faults([]).sweep(0..2).must_never(TwoHolders);
    let message = fails_with_a_story(Scenario::default(), 2, TwoHolders);
    assert!(message.contains("A test without faults needs `with_faults([])`"), "{message}");
}

#[test]
fn each_fault_works_in_a_shop_without_a_lock() {
    for fault in first(
        2,
        [
            Fault::power_loss(Who::Master),
            Fault::failover(),
            Fault::pause(Who::Holder).lasting(5 * SECOND),
            Fault::late_write(Who::Holder).lasting(5 * SECOND),
        ],
    ) {
        let sale = script_and_update().with_faults([fault]);
        assert_eq!(sale.run(0).unwrap().oversold(), 0);
        sale.sweep(0..3).must_never(Oversell);
    }
    script_and_update().sweep(0..3).must_never(StuckLock);
}

#[test]
fn any_pinned_seed_of_a_correct_shop_passes() {
    for sale in [script_and_update(), Scenario::redis().with_token(TokenFrom::Store)] {
        let misses = |seed| sale.run(seed).unwrap().run.faults.iter().all(|it| !it.fired);
        let missing = Vec::from_iter((0..200).filter(|seed| misses(*seed)));
        assert!(!missing.is_empty(), "no seed tests the rule");
        for seed in first(3, missing).chain(seeds(10, 200)) {
            sale.clone().sweep(seed..seed + 1).must_never(Oversell);
        }
    }
}

#[test]
fn a_few_lucky_seeds_do_not_pass_a_broken_lock() {
    let sale = Scenario::zookeeper().with_work(SECOND / 100).under(&[FaultKind::Pause], 1);
    sale.clone().sweep(0..10).sample().must_never(TwoHolders);
    let message = fails_with_a_story(sale, 10, TwoHolders);
    assert!(message.contains("own seeds were too few"), "{message}");
}

#[test]
fn a_setting_without_an_effect_fails_the_test() {
    let waits = Recipe::SetNx(RedisLockSettings { check_role: true, ..Default::default() });
    let sale = Scenario::redis().with_lock(waits).with_token(TokenFrom::Store);
    let message = red(|| sale.sweep(0..1).must_never(Oversell)).expect("a red test");
    assert!(message.contains("check_role: has no effect without Sentinels"), "{message}");
}

#[test]
fn a_kind_of_fault_without_an_effect_fails_a_test_only_if_it_is_alone() {
    let sale = || Scenario::redis().with_token(TokenFrom::Store);
    sale().under(&[FaultKind::Pause, FaultKind::SlowDisk], 6).sweep(0..100).must_never(Oversell);
    let alone = sale().under(&[FaultKind::SlowDisk], 6);
    let message = red(|| alone.sweep(0..100).must_never(Oversell)).expect("a red test");
    assert!(message.contains("proves nothing: no fault had an effect"), "{message}");
}

/// Returns a lock on its servers, with a lease, and with the work of the built-in systems or its own.
fn drawn_sale(case: u64) -> Scenario {
    let mut random = Random::new(case, 0);
    let mut pick = |count: usize| random.range(0..=count as u64 - 1) as usize;
    let locks = [
        (Scenario::redis(), "set-nx"),
        (Scenario::redis(), "set-nx-get-del"),
        (Scenario::redis(), "redisson"),
        (Scenario::redis(), "etcd-mutex"),
        (Scenario::sentinel(), "set-nx"),
        (Scenario::sentinel(), "redisson"),
        (Scenario::redlock(), "redlock"),
        (Scenario::zookeeper(), "curator"),
    ];
    let (sale, lock) = locks[case as usize % locks.len()].clone();
    let lease = SECOND * (4 + pick(8) as u32);
    let sale = sale.with_lock(Recipe::named(lock).expect(lock)).with_lease(lease).with_faults([]);
    match pick(3) {
        0 => sale,
        _ => sale.with_work(lease * (5 + pick(70) as u32) / 100),
    }
}

/// Returns the fault of a test that stands for a margin or a case of `check`.
fn fault_for(name: &str, size: Option<Duration>, master: Who<'_>) -> Option<Fault> {
    let fault = match name {
        "pause" => Fault::pause(Who::Holder),
        "cut" => Fault::partition([Who::Holder]),
        "late-write" => Fault::late_write(Who::Holder),
        "holder-killed" => Fault::restart(Who::Holder),
        "connection-reset" => Fault::connection_reset(Who::Holder),
        "master-dies" | "server-power-loss" => Fault::power_loss(master),
        "master-cut-off" => Fault::partition([master, Who::Holder]),
        "server-killed" => Fault::restart(master),
        "planned-failover" => return Some(Fault::failover()),
        _ => return None,
    };
    Some(Fault { length: size, ..fault })
}

/// Returns the losses of `check` under which a plain test is green.
///
/// A margin is the smallest size that fails at the worst phase of the timers, which a sweep can miss. With a tenth
/// more, it must not.
fn missed_by_plain_tests(cases: std::ops::Range<u64>) -> Vec<String> {
    let (mut tried, mut missed) = (0, Vec::new());
    for case in cases.clone() {
        let sale = drawn_sale(case);
        let check =
            Check::new(Question::of_file("sale", &sale.to_toml(), &[]).expect("a question"));
        let report = check
            .rates(false)
            .troubles(&mut |_| std::ops::ControlFlow::Continue(()))
            .expect("a report");
        let master =
            if sale.lock.as_str() == "redlock" { Who::Node("redis-1") } else { Who::Master };
        let margins = report.margins.iter().filter_map(|it| {
            let size = Duration::from_millis(it.lost_data_ms?);
            Some((it.fault, vec![fault_for(it.fault, Some(size), master)?]))
        });
        let losses = report.cases.iter().filter(|it| it.level == Level::LosesData);
        let losses = losses.filter_map(|it| {
            let faults = &report.run(it.name).expect("its run").faults;
            let fault = fault_for(it.name, faults[0].length, master)?;
            // An outage can hit several servers at once.
            let alike = Vec::from_iter(faults.iter().filter(|it| it.kind() == fault.kind()));
            let of_server = |it: &&Fault| Fault { action: it.action.clone(), ..fault.clone() };
            Some((
                it.name,
                if alike.len() > 1 { alike.iter().map(of_server).collect() } else { vec![fault] },
            ))
        });
        for (name, faults) in margins.chain(losses) {
            let is_green = |tenths: u32| {
                let sized = |it: &Fault| Fault {
                    length: it.length.map(|it| it * tenths / 10),
                    ..it.clone()
                };
                let test = sale.clone().with_faults(faults.iter().map(sized)).sweep(0..20);
                red(|| test.must_never(Oversell)).is_none()
            };
            tried += 1;
            if is_green(10) {
                let longer = if is_green(11) { ", also with a tenth more" } else { "" };
                missed.push(format!("{name} of {}{longer}", sale.lock.as_str()));
            }
        }
    }
    assert!(tried >= 4 * cases.count(), "only {tried} losses");
    missed
}

#[test]
fn a_plain_test_fails_wherever_check_loses_data() {
    let known: &[&str] = scaled(&[], &["pause of etcd-mutex", "pause of curator"]);
    assert_eq!(missed_by_plain_tests(seeds(1, 8)), known);
}
