//! A scheduled job: every node has the same schedule, and at each tick one of them shall run the job.
//!
//! At a tick, a node asks for the lock. If it gets the lock, it runs the job, which places one order
//! like a buyer, and releases the lock. Otherwise it skips the tick. A node that waits for the lock
//! instead ([`LockUse::try_for`] is `None`) runs the job after the others.
//!
//! The job runs at every tick, even if the shop is sold out.

use super::buyer::order::{Outcome, Shop};
use super::buyer::{BuyerSettings, ShopAddress, order_under};
use super::lock_use::LockUse;
use super::schedule::Schedule;
use crate::locks::{Guarded, Lock};
use crate::note::Note;
use crate::process::Host;
use crate::time::Wall;

/// Runs a job on schedule, each time under the lock.
pub async fn run_on_schedule<L: Lock>(
    host: Host,
    lock: L,
    shop: ShopAddress,
    settings: BuyerSettings,
    lock_use: LockUse,
    schedule: Schedule,
) {
    let clock = host.clone();
    let due = async move |last| schedule.next(&clock, last).await;
    run_when_due(host, lock, shop, settings, lock_use, due).await;
}

/// Runs a job under the lock each time that `due` returns a tick. `due` gets the last tick of this node.
pub async fn run_when_due<L: Lock>(
    host: Host,
    lock: L,
    shop: ShopAddress,
    settings: BuyerSettings,
    lock_use: LockUse,
    mut due: impl AsyncFnMut(Option<Wall>) -> Wall,
) {
    let database = lock.database();
    let mut lock = Guarded::new(host.clone(), lock);
    let mut shop = Shop::new(host.clone(), shop, settings, &lock_use).through(database);
    let (thread, mut last) = (host.thread(), None);
    loop {
        let tick = due(last).await;
        last = Some(tick);
        let tick_ms = tick.as_millis();
        host.note(Note::JobDue { thread, tick_ms });
        let order = shop.next_order();
        let begins = || host.note(Note::JobStarted { thread, tick_ms });
        let outcome = order_under(&mut shop, order, &mut lock, &lock_use, begins).await;
        if outcome == Outcome::NoLock {
            host.note(Note::JobSkipped { thread, tick_ms });
            continue;
        }
        // A buyer leaves a shop that is sold out. A job comes back.
        if outcome != Outcome::SoldOut {
            shop.finish(order, outcome);
        }
        host.note(Note::JobEnded { thread, tick_ms });
    }
}

#[cfg(test)]
mod tests;
