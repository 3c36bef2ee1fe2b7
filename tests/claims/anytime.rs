//! `anytime` and `nth`: a test chooses when its fault strikes.

use fencepost::judge::ViolationKind::{ForeignRelease, Oversell, StuckLock, TwoHolders};
use fencepost::prelude::*;
use fencepost_core::random::Random;
use fencepost_scale::seeds;
use fencepost_stories::finds;

const SECOND: Duration = Duration::from_secs(1);

fn pause(seconds: u32) -> Fault {
    Fault::pause(Who::Holder).at(When::StockSeen).lasting(seconds * SECOND)
}

/// The written moment passes, another one fails, and the file of that run fails again.
#[track_caller]
fn only_another_moment_shows(kind: ViolationKind, sale: Scenario, fault: Fault) {
    let written = if fault.has_no_moment() { fault.clone().exactly() } else { fault.clone() };
    sale.clone().with_faults([written]).sweep(0..1).must_never(kind);
    let found = sale.with_faults([fault.anytime()]).sweep(0..1).must_find(kind);
    let saved = Scenario::from_toml("found", &found.scenario.to_toml()).expect("a scenario");
    assert_eq!(
        saved.run(found.seed()).expect("it runs").verdict.first(kind),
        found.outcome.verdict.first(kind)
    );
}

#[test]
fn a_pause_meets_a_renewal_in_a_later_turn() {
    let etcd = Scenario::redis().with_lock(Recipe::EtcdMutex(Default::default()));
    only_another_moment_shows(Oversell, etcd.with_lease(12 * SECOND), pause(9));
}

#[test]
fn a_pause_comes_between_get_and_del() {
    let sale = Scenario::redis().with_lock(Recipe::SetNxGetDel(Default::default()));
    only_another_moment_shows(ForeignRelease, sale, pause(5));
}

#[test]
fn a_crash_comes_between_setnx_and_expire() {
    let sale = Scenario::redis().with_lock(Recipe::SetnxExpire(Default::default()));
    only_another_moment_shows(StuckLock, sale, Fault::restart(Who::Holder));
}

#[test]
fn a_master_dies_before_it_replicates() {
    let sale = Scenario::sentinel().with_lease(8 * SECOND).with_work(6 * SECOND);
    only_another_moment_shows(TwoHolders, sale, Fault::power_loss(Who::Master).at(When::StockSeen));
}

/// At some moments, the death of the only server comes before any sale. That is no failure of the lock.
#[test]
fn a_check_sees_each_moment_and_is_not_blamed_for_a_harmless_one() {
    let books = |run: &Outcome| if run.oversold() == 0 { Ok(()) } else { Err(run.to_string()) };
    let sale = |fault: Fault| {
        Scenario::redis().with_work(SECOND).but(|s| s.shop.stock = 3).with_faults([fault.anytime()])
    };
    sale(Fault::power_loss(Who::Master)).sweep(0..1).must_hold("right books", books);
    let late = sale(Fault::late_write(Who::Holder).lasting(SECOND * 7 / 2)).sweep(0..1);
    let claim = std::panic::AssertUnwindSafe(|| late.must_hold("right books", books));
    let message: String = *std::panic::catch_unwind(claim).unwrap_err().downcast().unwrap();
    assert!(message.contains("breaks it: seed 0: ") && message.contains("1 oversold"), "{message}");
}

#[test]
fn nth_waits_for_a_later_event() {
    let run = Scenario::redis().with_faults([Fault::restart(Who::Holder).nth(2)]).run(0).unwrap();
    assert_eq!(run.run.faults[0].began_at.map(|it| it.elapsed()), Some(run.holders()[1].1.start));
}

fn drawn_case(case: u64) -> (Scenario, Fault, ViolationKind) {
    let mut random = Random::new(case, 0);
    let mut pick = |count: usize| random.range(0..=count as u64 - 1) as usize;
    let locks = [
        (Scenario::redis(), "set-nx"),
        (Scenario::redis(), "set-nx-get-del"),
        (Scenario::redis(), "set-nx-plain-del"),
        (Scenario::redis(), "setnx-expire"),
        (Scenario::redis(), "redisson"),
        (Scenario::redis(), "etcd-mutex"),
        (Scenario::sentinel(), "set-nx"),
        (Scenario::redlock(), "redlock"),
        (Scenario::zookeeper(), "curator"),
    ];
    let (sale, lock) = locks[pick(locks.len())].clone();
    let lease = SECOND * (3 + pick(6) as u32);
    let length = lease * (30 + pick(90) as u32) / 100;
    let server = if lock == "redlock" { Who::Node("redis-2") } else { Who::Master };
    let faults = [
        Fault::pause(Who::Holder).lasting(length),
        Fault::pause(Who::Store).lasting(length),
        Fault::late_write(Who::Holder).lasting(length),
        Fault::delay(Who::Holder, length / 2).lasting(length),
        Fault::partition([Who::Holder]).lasting(length),
        Fault::partition([server, Who::Holder]).lasting(length),
        Fault::restart(Who::Holder),
        Fault::restart(server),
        Fault::power_loss(server).lasting(length),
        Fault::clock_step(server, length),
        Fault::connection_reset(Who::Holder),
    ];
    let fault = faults[pick(faults.len())].clone();
    let kind = [TwoHolders, TwoHolders, Oversell, Oversell, ForeignRelease, StuckLock][pick(6)];
    (sale.with_lock(Recipe::named(lock).expect(lock)).with_lease(lease), fault, kind)
}

#[test]
fn anytime_finds_whatever_the_same_fault_finds_at_any_written_event() {
    let mut failing = 0;
    for case in seeds(8, 120) {
        let (sale, fault, kind) = drawn_case(case);
        let shows = |fault: Fault| {
            let sale = sale.clone().with_faults([fault]);
            // A lock that is not stuck needs no run until the deadline.
            let sale = sale.but(|s| s.duration += SECOND);
            let seed = case..case + 1;
            sale.run(case).is_ok() && finds(|| drop(sale.sweep(seed).must_find(kind)))
        };
        let turns = [1, 4 + (case % 7) as u32];
        let events = When::list().iter().flat_map(|when| turns.map(|nth| (*when, nth)));
        let mut events = events.filter(|(when, nth)| *when != When::Start || *nth == 1);
        if let Some((when, nth)) =
            events.find(|(when, nth)| shows(fault.clone().at(*when).nth(*nth)))
        {
            failing += 1;
            // No client holds the lock at the start, so the written moment is of no help.
            let fault = fault.at(When::Start).anytime();
            assert!(
                shows(fault.clone()),
                "case {case}, {}: {kind} by `{fault}` at {when:?} {nth}",
                sale.title
            );
        }
    }
    assert!(failing > 0, "no case has tested the law");
}
