//! When a node starts its job, and what it writes down.

use std::time::Duration;

use super::*;
use crate::locks::Grant;
use crate::locks::testing::Bench;
use crate::machine::NodeId;
use crate::message::Message;
use crate::note::{Name, ReleaseOutcome};
use crate::shop::{Scheduler, ShopReply};

const STORE: NodeId = NodeId(0);

/// A lock that is taken at every second try.
struct EverySecond(bool);

impl Lock for EverySecond {
    fn name(&self) -> Option<Name> {
        Some(Name::from_static("lock"))
    }

    async fn acquire(&mut self) -> Grant {
        Grant::new(None)
    }

    async fn try_acquire(&mut self, _: &Host, _: Duration) -> Option<Grant> {
        self.0 = !self.0;
        self.0.then(|| Grant::new(None))
    }

    async fn release(&mut self, _: Grant) -> ReleaseOutcome {
        ReleaseOutcome::Removed
    }
}

/// A node with a job every minute, in a shop that is sold out.
fn node(scheduler: Scheduler) -> Bench {
    let lock_use = LockUse { try_for: Some(Duration::ZERO), ..LockUse::default() };
    let schedule = Schedule { every: Duration::from_secs(60), scheduler };
    let (shop, settings) = (
        ShopAddress {
            store: STORE,
            orders: STORE,
            stock_in: crate::shop::StockPlace::Store,
            fencing: crate::shop::Fencing::Off,
        },
        BuyerSettings::default(),
    );
    Bench::new(|host| run_on_schedule(host, EverySecond(false), shop, settings, lock_use, schedule))
}

/// The notes about jobs, each with its tick in minutes.
fn jobs(bench: &Bench) -> Vec<(&'static str, u64)> {
    let job = |note: &Note| match note {
        Note::JobDue { tick_ms, .. }
        | Note::JobStarted { tick_ms, .. }
        | Note::JobSkipped { tick_ms, .. }
        | Note::JobEnded { tick_ms, .. } => Some((note.kind(), tick_ms / 60_000)),
        _ => None,
    };
    bench.notes.iter().filter_map(job).collect()
}

/// Lets a job that has begun find nothing left.
fn sell_out(bench: &mut Bench, at_ms: u64) {
    bench.time(at_ms + 10);
    bench.connected(at_ms + 10);
    bench.answer(at_ms + 10, &Message::ShopReply(ShopReply::Stock { stock: 0 }));
    bench.time(at_ms + 20);
    bench.time(at_ms + 30);
}

#[test]
fn a_node_runs_its_job_or_skips_it_at_each_tick_even_if_the_shop_is_sold_out() {
    let mut bench = node(Scheduler::Spring);
    bench.time(60_000);
    sell_out(&mut bench, 60_000);
    bench.time(120_000);
    bench.time(180_000);
    let expected = [
        ("job-due", 1),
        ("job-started", 1),
        ("job-ended", 1),
        ("job-due", 2),
        ("job-skipped", 2),
        ("job-due", 3),
        ("job-started", 3),
    ];
    assert_eq!(jobs(&bench), expected);
    assert!(!bench.notes.iter().any(|note| matches!(note, Note::SoldOut { .. })));
}

#[test]
fn after_a_pause_spring_starts_the_job_late_and_laravel_skips_it() {
    for (scheduler, started) in
        [(Scheduler::Spring, vec![("job-due", 1)]), (Scheduler::Laravel, vec![])]
    {
        let mut bench = node(scheduler);
        bench.time(75_000);
        bench.time(75_100);
        assert_eq!(jobs(&bench).into_iter().take(1).collect::<Vec<_>>(), started);
        bench.time(120_000);
        bench.time(120_100);
        assert!(jobs(&bench).contains(&("job-due", 2)) || scheduler == Scheduler::Spring);
    }
}
