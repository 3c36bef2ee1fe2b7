//! A leader: a client that holds a role for long, and works at intervals while it leads.
//!
//! Every client stands for the role. The one that leads places an order, waits, and places the next
//! one. It stops as soon as it learns that it has lost the role, even in the middle of an order. An
//! order that it has already sent takes effect all the same.

use std::time::Duration;

use super::buyer::order::{Outcome, Shop};
use super::buyer::section::{hold, without_lock};
use super::buyer::{BuyerSettings, ShopAddress};
use super::lock_use::{Commit, LockUse, WithoutLock};
use crate::locks::{Guarded, Held, Lock};
use crate::note::Note;
use crate::process::Host;

/// How a client holds its role.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Term {
    /// How long the client leads before it hands the role on. `None` means until it has sold
    /// everything.
    pub turn: Option<Duration>,
    /// Whether a client that has lost the role still stands for it, and so has nothing to release.
    pub stays_candidate: bool,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum End {
    SoldOut,
    TurnOver,
    Lost,
}

/// Buys at intervals while the client leads, until the shop is sold out.
pub async fn lead_under<L: Lock>(
    host: Host,
    lock: L,
    shop: ShopAddress,
    settings: BuyerSettings,
    lock_use: LockUse,
    term: Term,
) {
    if let Some(lock) = lock.name() {
        host.note(Note::Candidate { lock });
    }
    let database = lock.database();
    let mut lock = Guarded::new(host.clone(), lock);
    // A leader does not stand for the role that it has.
    let settings = BuyerSettings { reenters: false, ..settings };
    let lock_use = LockUse { commit: Commit::UnderLock, ..lock_use };
    let mut shop = Shop::new(host, shop, settings, &lock_use).through(database);
    loop {
        let Some(held) = lock.acquire_within(lock_use.try_for).await else {
            if give_up(&mut shop, &lock, lock_use.without_lock).await {
                return;
            }
            continue;
        };
        match lead(&mut shop, &mut lock, &held, term.turn).await {
            End::Lost if term.stays_candidate => held.leave(),
            End::Lost | End::TurnOver => {
                lock.release(held).await;
            }
            End::SoldOut => {
                lock.release(held).await;
                return;
            }
        }
    }
}

/// Places one order after another.
async fn lead<L: Lock>(
    shop: &mut Shop,
    lock: &mut Guarded<L>,
    held: &Held,
    turn: Option<Duration>,
) -> End {
    let began = shop.host.mono();
    loop {
        let order = shop.next_order();
        let outcome = hold(shop, order, lock, held).await;
        if shop.finish(order, outcome) {
            return End::SoldOut;
        }
        if lock.lost().cuts(shop.browse(outcome)).await.is_none() {
            return End::Lost;
        }
        let is_over = turn.is_some_and(|turn| shop.host.mono().saturating_since(began) >= turn);
        // A leader whose token the store has not accepted could sell nothing in this term.
        if is_over || shop.must_store_token(held) {
            return End::TurnOver;
        }
    }
}

/// Handles a candidate that has waited too long. Returns true if the shop is sold out.
async fn give_up<L: Lock>(shop: &mut Shop, lock: &Guarded<L>, without: WithoutLock) -> bool {
    let order = shop.next_order();
    let outcome = match without {
        WithoutLock::GoesOn => without_lock(shop, order, lock).await,
        WithoutLock::Leaves => Outcome::NoLock,
    };
    let is_over = shop.finish(order, outcome);
    if !is_over {
        shop.browse(outcome).await;
    }
    is_over
}

#[cfg(test)]
mod tests;
