//! One order after another: a buyer's side of the shop.

use std::time::Duration;

use super::redis_stock::{InRedis, NEXT_CUSTOMER};
use super::{BuyerSettings, LeaseCheck, ShopAddress};
use crate::locks::Held;
use crate::note::{Note, ReleaseOutcome};
use crate::process::Host;
use crate::shop::client::Client;
use crate::shop::lock_use::{Commit, LockUse, TokenFrom};
use crate::shop::protocol::{Fencing, Orders, ShopReply, ShopRequest};
use crate::shop::{Database, Reload, StockPlace};
use crate::time::Mono;

/// How long a buyer waits after an order without an answer. The wait doubles with each further one, up to the
/// limit. Source: gRPC, `doc/connection-backoff.md`, the values of the C implementation.
const BACKOFF: Duration = Duration::from_secs(1);
const BACKOFF_MAX: Duration = Duration::from_secs(120);

/// What came of one order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    Placed,
    SoldOut,
    Refused {
        mark: u64,
    },
    LeaseOver,
    LockLost,
    /// The buyer has waited for the lock for too long.
    NoLock,
    /// The write waits for the end of the transaction.
    Uncommitted {
        order: u64,
        write: ShopRequest,
    },
    Unknown,
    /// The client has read what it wanted, and ordered nothing.
    Read,
}

/// A buyer's side of the shop.
pub struct Shop {
    pub host: Host,
    pub settings: BuyerSettings,
    commit: Commit,
    token_from: TokenFrom,
    fencing: Fencing,
    /// The hold whose token the store has accepted under [`Fencing::Strict`].
    stored_for: Option<u32>,
    hold: Option<(Duration, Duration)>,
    pub store: Client,
    pub orders: Client,
    stock_in: StockPlace,
    reload: Reload,
    in_redis: Option<InRedis>,
    /// How many orders there have been.
    count: u64,
    /// The present order has been sent, in whole or in part.
    pub is_placing: bool,
    /// How long the buyer waits after the next order without an answer.
    backoff: Duration,
}

impl Shop {
    pub fn new(
        host: Host,
        address: ShopAddress,
        settings: BuyerSettings,
        lock_use: &LockUse,
    ) -> Self {
        let client =
            |server| Client::new(host.clone(), server, settings.store_timeout, settings.retries);
        let (store, orders) = (client(address.store), client(address.orders));
        Self {
            host,
            settings,
            commit: lock_use.commit,
            token_from: lock_use.token_from,
            fencing: address.fencing,
            stored_for: None,
            hold: lock_use.hold,
            store,
            orders,
            stock_in: address.stock_in,
            reload: lock_use.reload,
            in_redis: None,
            count: 0,
            is_placing: false,
            backoff: BACKOFF,
        }
    }

    /// Lets the buyer use the connection of its lock for the stock, if the lock offers it.
    pub fn through(mut self, database: Option<Database>) -> Self {
        if self.stock_in.is_in_redis() {
            let (host, place, work) = (self.host.clone(), self.stock_in, self.settings.work);
            let in_redis =
                database.map(|redis| InRedis { host, redis, place, reload: self.reload, work });
            return Self { in_redis, ..self };
        }
        if self.settings.orders == Orders::WithStock {
            self.orders.database.clone_from(&database);
        }
        self.store.database = database;
        self
    }

    /// Returns what came of an order after the release of its lock, which can be its commit.
    pub fn after_release(&self, outcome: Outcome, release: ReleaseOutcome) -> Outcome {
        let commits = self.store.database.as_ref().is_some_and(|it| it.0.release_commits());
        match outcome {
            Outcome::Placed if commits && release != ReleaseOutcome::Removed => Outcome::Unknown,
            outcome => outcome,
        }
    }

    /// A number that no other order has: the node, its incarnation and a count, a million apart;
    /// before them, a thread.
    pub fn next_order(&mut self) -> u64 {
        self.count += 1;
        self.is_placing = false;
        let (node, incarnation) =
            (u64::from(self.host.node().0), u64::from(self.host.incarnation()));
        let of_process = (node * 1_000 + incarnation) * 1_000_000 + self.count;
        u64::from(self.host.thread()) * 1_000_000_000_000_000 + of_process
    }

    /// Waits until the next order. After an order without an answer, the buyer also backs off, each time for
    /// twice as long: the store may be down.
    pub async fn browse(&mut self, outcome: Outcome) {
        self.host.work(self.settings.browse.0..=self.settings.browse.1).await;
        if outcome == Outcome::SoldOut {
            self.host.sleep(NEXT_CUSTOMER).await;
        }
        if outcome != Outcome::Unknown {
            self.backoff = BACKOFF;
            return;
        }
        self.host.sleep(self.backoff).await;
        self.backoff = (2 * self.backoff).min(BACKOFF_MAX);
    }

    pub async fn work(&self) {
        self.host.work(self.settings.work.0..=self.settings.work.1).await;
    }

    /// The work for which the buyer needs the lock.
    pub async fn hold(&self) {
        let (least, most) = self.hold.unwrap_or(self.settings.work);
        self.host.work(least..=most).await;
    }

    /// Whether the buyer gets its tokens or versions from the store. A database that has the lock too issues none.
    pub fn claims_tokens(&self) -> bool {
        self.token_from != TokenFrom::Lock && self.store.database.is_none()
    }

    /// Whether the write of an order needs the token of its read, even after the buyer has entered its lock again.
    pub fn keeps_token(&self) -> bool {
        self.claims_tokens() || self.fencing == Fencing::Strict
    }

    /// Whether the store has yet to accept the token of this hold, without which it refuses all requests.
    pub fn must_store_token(&self, held: &Held) -> bool {
        self.fencing == Fencing::Strict && !self.claims_tokens() && self.stored_for != held.number()
    }

    /// Reads the stock under a hold, or without the lock. Returns it with the token for the next requests.
    pub async fn read(&mut self, held: Option<&Held>) -> Result<(u64, Option<u64>), Outcome> {
        if self.claims_tokens() {
            if self.token_from == TokenFrom::Version {
                let read = self.store.read_version().await.ok_or(Outcome::Unknown)?;
                return Ok((read.stock, Some(read.version)));
            }
            let claimed = self.store.claim().await.ok_or(Outcome::Unknown)?;
            return Ok((claimed.stock, Some(claimed.token)));
        }
        let token = held.and_then(|held| held.grant().token);
        let reply = match held.is_some_and(|held| self.must_store_token(held)) {
            true => self.store.store_token(token).await,
            false => self.ask_stock(ShopRequest::Read { token }).await,
        };
        match reply {
            Some(ShopReply::Stock { stock }) => {
                self.stored_for = held.and_then(Held::number);
                Ok((stock, token))
            }
            Some(ShopReply::Fenced { mark }) => Err(Outcome::Refused { mark }),
            _ => Err(Outcome::Unknown),
        }
    }

    async fn ask_stock(&mut self, request: ShopRequest) -> Option<ShopReply> {
        match &self.in_redis {
            // Boxed, so that the future stays small for all other shops.
            Some(redis) => Box::pin(redis.ask(request, &mut self.store)).await,
            None => self.store.ask(request).await,
        }
    }

    /// The look at the clock, where a buyer takes one.
    pub async fn lease_holds(&self, order: u64, end: &impl Fn() -> Option<Mono>) -> bool {
        let looks = self.settings.lease_check != LeaseCheck::None;
        let Some(end) = end().filter(|_| looks) else {
            return true;
        };
        let now = self.host.mono();
        if now >= end {
            let ended_ms_ago = millis(now.saturating_since(end));
            self.host.note(Note::LeaseOver { thread: self.host.thread(), order, ended_ms_ago });
            return false;
        }
        let left_ms = millis(end.saturating_since(now));
        self.host.note(Note::LeaseChecked { thread: self.host.thread(), left_ms });
        // From here to the write, code takes its time again.
        self.work().await;
        true
    }

    /// Writes the stock, and has the order recorded with it, after it or before it.
    pub async fn place(&mut self, order: u64, write: ShopRequest) -> Outcome {
        let orders = self.settings.orders;
        self.is_placing = true;
        if orders == Orders::BeforeStock {
            if !self.record(order).await {
                return Outcome::Unknown;
            }
            self.work().await;
        }
        if let Some(failed) = failure(self.ask_stock(write).await) {
            return failed;
        }
        if let Some(request) = self.in_redis.as_ref().map(|it| it.after_deduction(order)) {
            self.work().await;
            if let Some(failed) = failure(self.store.ask(request).await) {
                return failed;
            }
            if matches!(request, ShopRequest::Record { .. }) {
                return Outcome::Placed;
            }
        }
        if orders == Orders::AfterStock {
            self.work().await;
            if !self.record(order).await {
                return Outcome::Unknown;
            }
        }
        Outcome::Placed
    }

    /// Places the order, or leaves that to the end of the transaction.
    pub async fn write(&mut self, order: u64, write: ShopRequest) -> Outcome {
        match self.commit {
            Commit::UnderLock => self.place(order, write).await,
            Commit::AfterRelease => Outcome::Uncommitted { order, write },
        }
    }

    /// Ends the transaction, if it is still open.
    pub async fn commit(&mut self, outcome: Outcome) -> Outcome {
        let Outcome::Uncommitted { order, write } = outcome else { return outcome };
        self.work().await;
        self.place(order, write).await
    }

    /// Records the order in the store of the orders. Returns false without a confirmation.
    async fn record(&mut self, order: u64) -> bool {
        let answer = self.orders.ask(ShopRequest::Record { order }).await;
        matches!(answer, Some(ShopReply::Taken | ShopReply::TakenBefore))
    }

    /// Notes the outcome of the order. Returns true if the buyer has nothing left to buy.
    pub fn finish(&self, order: u64, outcome: Outcome) -> bool {
        let thread = self.host.thread();
        match outcome {
            Outcome::Placed => self.host.note(Note::OrderPlaced { thread, order }),
            Outcome::SoldOut => self.host.note(Note::SoldOut { thread }),
            Outcome::Refused { mark } => {
                self.host.note(Note::OrderRefused { thread, order, mark });
            }
            Outcome::Unknown => self.host.note(Note::OrderUnknown { thread, order }),
            // These have a note already, from the check of the clock, from the recipe, or from
            // giving up.
            Outcome::LeaseOver | Outcome::LockLost | Outcome::NoLock => {}
            Outcome::Uncommitted { .. } | Outcome::Read => {}
        }
        outcome == Outcome::SoldOut && self.in_redis.is_none()
    }
}

/// Returns what comes of an order, unless this reply confirms its change of the stock.
const fn failure(reply: Option<ShopReply>) -> Option<Outcome> {
    match reply {
        Some(ShopReply::Taken | ShopReply::TakenBefore) => None,
        Some(ShopReply::SoldOut) => Some(Outcome::SoldOut),
        Some(ShopReply::Fenced { mark }) => Some(Outcome::Refused { mark }),
        _ => Some(Outcome::Unknown),
    }
}

/// Returns whole milliseconds, capped at 584 million years.
fn millis(duration: Duration) -> u64 {
    u64::try_from(duration.as_millis()).unwrap_or(u64::MAX)
}
