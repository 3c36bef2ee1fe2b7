//! A client that only reads: the stock, and then the number of orders. An order changes both. While a
//! client holds a lock that excludes all buyers, it sees both changes of an order or neither.
//!
//! * **The lease ends between the two reads**: a reader that checks its lease drops what it has read.
//!   This check has no gap, unlike that of a buyer: if the lease is valid after the last answer, it
//!   was valid at both reads.
//! * **A store refuses the reader's token, or does not answer**: the reader comes again later.
//! * **Nothing is left in stock**: the reader leaves.

use super::buyer::order::{Outcome, Shop};
use super::buyer::section::{Stop, until_end};
use super::buyer::{BuyerSettings, LeaseCheck, ShopAddress};
use super::lock_use::{LockUse, WithoutLock};
use crate::locks::{Guarded, Held, Lock};
use crate::note::Note;
use crate::process::Host;

/// Reads under a lock until the shop is sold out.
pub async fn read_with<L: Lock>(
    host: Host,
    lock: L,
    shop: ShopAddress,
    settings: BuyerSettings,
    lock_use: LockUse,
) {
    let database = lock.database();
    let mut lock = Guarded::new(host.clone(), lock);
    let mut shop = Shop::new(host.clone(), shop, settings, &lock_use).through(database);
    loop {
        let outcome = match lock.acquire_within(lock_use.try_for).await {
            Some(held) => {
                let outcome = read(&mut shop, &lock, &held).await;
                lock.release(held).await;
                outcome
            }
            None if lock_use.without_lock == WithoutLock::GoesOn => Seen::read(&mut shop, None)
                .await
                .map_or_else(|outcome| outcome, |it| it.note(&host)),
            None => Outcome::NoLock,
        };
        if outcome == Outcome::SoldOut {
            host.note(Note::SoldOut { thread: host.thread() });
            return;
        }
        shop.browse(outcome).await;
    }
}

/// Reads both values while the lock is held.
pub(super) async fn read<L: Lock>(shop: &mut Shop, lock: &Guarded<L>, held: &Held) -> Outcome {
    let (host, lease_check) = (shop.host.clone(), shop.settings.lease_check);
    let end = || lock.valid_until(held);
    let lost = lock.lost();
    let section = async { lost.cuts(Seen::read(shop, Some(held))).await.ok_or(Stop::LockLost) };
    let read = match lease_check {
        LeaseCheck::Throughout => until_end(&host, section, &end).await,
        LeaseCheck::None | LeaseCheck::BeforeWrite => section.await,
    };
    let is_over = || lease_check != LeaseCheck::None && end().is_some_and(|end| host.mono() >= end);
    let seen = match read {
        Ok(Ok(seen)) if !is_over() => seen,
        Ok(Err(outcome)) => return outcome,
        Err(Stop::LockLost) => return Outcome::LockLost,
        Ok(Ok(_)) | Err(Stop::LeaseOver) => {
            host.note(Note::ReadDropped { thread: host.thread() });
            return Outcome::LeaseOver;
        }
    };
    match lock.is_held(held).await {
        Some(false) => Outcome::LockLost,
        Some(true) | None => seen.note(&host),
    }
}

/// The values that a client has read.
struct Seen(Note);

impl Seen {
    async fn read(shop: &mut Shop, held: Option<&Held>) -> Result<Self, Outcome> {
        let host = shop.host.clone();
        let thread = host.thread();
        shop.work().await;
        let (stock, token) = shop.read(held).await?;
        let stock_by = host.last_taken();
        host.note(Note::StockSeen { thread, stock });
        shop.hold().await;
        let orders = match shop.orders.count_orders(token).await {
            Some(Ok(orders)) => orders,
            Some(Err(mark)) => return Err(Outcome::Refused { mark }),
            None => return Err(Outcome::Unknown),
        };
        let orders_by = host.last_taken();
        Ok(Self(Note::BooksSeen { thread, stock, orders, stock_by, orders_by }))
    }

    /// Notes the values that the client has read.
    fn note(self, host: &Host) -> Outcome {
        let is_sold_out = matches!(self.0, Note::BooksSeen { stock: 0, .. });
        host.note(self.0);
        if is_sold_out { Outcome::SoldOut } else { Outcome::Read }
    }
}

#[cfg(test)]
mod tests;
