//! The critical section: what a buyer does while it holds the lock.

use std::cell::Cell;
use std::future::Future;
use std::pin::pin;

use super::LeaseCheck;
use super::order::{Outcome, Shop};
use crate::locks::{Guarded, Held, Lock, Lost};
use crate::note::Note;
use crate::process::Host;
use crate::shop::protocol::ShopRequest;
use crate::time::Mono;

/// Does a buyer's work under the lock. It stops when the recipe knows that the lock is lost, or
/// when the buyer checks its lease and finds it over.
pub async fn hold<L: Lock>(
    shop: &mut Shop,
    order: u64,
    lock: &mut Guarded<L>,
    held: &Held,
) -> Outcome {
    let grant = held.grant();
    let (lost, is_alone) = (lock.lost(), lock.permits() == 1);
    if shop.settings.reenters {
        // No lock that can be entered twice moves the end that it has told, or is asked whether it is held.
        let end = || grant.valid_until;
        let (held, is_held) = (Some(held), &async || None);
        let section = Section { order, is_alone, held, end: &end, is_held, lost };
        return section.carry_out(shop, Some(lock)).await;
    }
    let lock = &*lock;
    let (end, is_held) = (|| lock.valid_until(held), async || lock.is_held(held).await);
    let (held, end, is_held) = (Some(held), &end, &is_held);
    let section = Section { order, is_alone, held, end, is_held, lost };
    section.carry_out::<L>(shop, None).await
}

/// Does a buyer's work without the lock.
pub async fn without_lock<L: Lock>(shop: &mut Shop, order: u64, lock: &Guarded<L>) -> Outcome {
    let (is_alone, held, lost) = (lock.permits() == 1, None, Lost::never());
    let (end, is_held) = (&|| None, &async || None);
    let section = Section { order, is_alone, held, end, is_held, lost };
    section.carry_out::<L>(shop, None).await
}

/// The critical section of one order.
struct Section<'a, E, H> {
    order: u64,
    /// Whether only one client at a time can hold the lock. Under a semaphore, the buyer needs the
    /// store's conditional update.
    is_alone: bool,
    held: Option<&'a Held>,
    /// The end of the lease, as far as it is known.
    end: &'a E,
    /// Whether the lock is still held, where it can be asked.
    is_held: &'a H,
    lost: Lost,
}

/// Why a client drops what it does under a lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stop {
    LeaseOver,
    LockLost,
}

impl<E: Fn() -> Option<Mono>, H: AsyncFn() -> Option<bool>> Section<'_, E, H> {
    /// Places the order, under the lock that is entered once more where there is one.
    async fn carry_out<L: Lock>(self, shop: &mut Shop, lock: Option<&mut Guarded<L>>) -> Outcome {
        let Self { order, is_alone, held, end, is_held, lost } = self;
        let (host, lease_check) = (shop.host.clone(), shop.settings.lease_check);
        // The outcome of the order, once it is known.
        let known = Cell::new(None);
        let section = async {
            let outcome = match is_alone {
                true => read_and_write(shop, (order, held), end, is_held, lock).await,
                false => take(shop, order, end, is_held).await,
            };
            known.set(Some(outcome));
            // A buyer that knows that its lease is over does no more work under it.
            if outcome != Outcome::LeaseOver {
                shop.work().await;
            }
            outcome
        };
        let section = async { lost.cuts(section).await.ok_or(Stop::LockLost) };
        let stopped = match lease_check {
            LeaseCheck::Throughout => until_end(&host, section, end).await,
            LeaseCheck::None | LeaseCheck::BeforeWrite => section.await,
        };
        let stop = match stopped {
            Ok(outcome) => return outcome,
            Err(stop) => stop,
        };
        if let Some(outcome) = known.get() {
            return outcome;
        }
        if shop.is_placing {
            return Outcome::Unknown;
        }
        match stop {
            Stop::LockLost => Outcome::LockLost,
            Stop::LeaseOver => {
                host.note(Note::LeaseOver { thread: host.thread(), order, ended_ms_ago: 0 });
                Outcome::LeaseOver
            }
        }
    }
}

/// Goes on with a section until it is done or the lease is over. The lease may be extended meanwhile.
pub async fn until_end<T>(
    host: &Host,
    section: impl Future<Output = Result<T, Stop>>,
    end: &impl Fn() -> Option<Mono>,
) -> Result<T, Stop> {
    let mut section = pin!(section);
    while let Some(known) = end() {
        let left = known.saturating_since(host.mono());
        if let Ok(output) = host.timeout(left, section.as_mut()).await {
            return output;
        }
        if end() == Some(known) {
            return Err(Stop::LeaseOver);
        }
    }
    section.await
}

/// The critical section. Between the read and the write lies a little work of the buyer's own.
async fn read_and_write<L: Lock>(
    shop: &mut Shop,
    (order, held): (u64, Option<&Held>),
    end: &impl Fn() -> Option<Mono>,
    is_held: &impl AsyncFn() -> Option<bool>,
    lock: Option<&mut Guarded<L>>,
) -> Outcome {
    shop.work().await;
    let (stock, token) = match shop.read(held).await {
        Ok(read) => read,
        Err(outcome) => return outcome,
    };
    shop.host.note(Note::StockSeen { thread: shop.host.thread(), stock });
    shop.hold().await;
    let Some(stock) = stock.checked_sub(1) else {
        return Outcome::SoldOut;
    };
    if let Some(stopped) = check(shop, order, end, is_held).await {
        return stopped;
    }
    let Some(lock) = lock else {
        return shop.write(order, ShopRequest::Write { order, stock, token }).await;
    };
    let held = lock.acquire().await;
    shop.work().await;
    let token = if shop.keeps_token() { token } else { held.grant().token };
    let outcome = shop.write(order, ShopRequest::Write { order, stock, token }).await;
    lock.release(held).await;
    outcome
}

/// Does a buyer's work under a permit. Others work at the same time, so it is one conditional
/// update.
async fn take(
    shop: &mut Shop,
    order: u64,
    end: &impl Fn() -> Option<Mono>,
    is_held: &impl AsyncFn() -> Option<bool>,
) -> Outcome {
    shop.hold().await;
    if let Some(stopped) = check(shop, order, end, is_held).await {
        return stopped;
    }
    shop.write(order, ShopRequest::Take { order }).await
}

/// Checks before a write whether the lock is still held, in the ways that the buyer and the recipe have.
async fn check(
    shop: &Shop,
    order: u64,
    end: &impl Fn() -> Option<Mono>,
    is_held: &impl AsyncFn() -> Option<bool>,
) -> Option<Outcome> {
    if !shop.lease_holds(order, end).await {
        return Some(Outcome::LeaseOver);
    }
    match is_held().await {
        // From the answer to the write, code takes its time again.
        Some(true) => shop.work().await,
        Some(false) => return Some(Outcome::LockLost),
        None => {}
    }
    None
}
