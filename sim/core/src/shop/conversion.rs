//! A buyer that goes over from one lock of a read-write lock to the other.
//!
//! * **Upgrade**: the buyer holds the read lock and asks for the write lock. Neither Redisson nor
//!   Curator grants it, because a client holds the read lock: the buyer itself. It waits for ever,
//!   unless it has a time limit ([`LockUse::try_for`]). All other buyers wait behind it.
//! * **Downgrade**: the buyer holds the write lock and asks for the read lock, which it gets at once.
//!   Then it releases the write lock. No other buyer can write until the buyer has read, if the lock
//!   keeps its promise.

use super::buyer::order::{Outcome, Shop};
use super::buyer::section::hold;
use super::buyer::{BuyerSettings, ShopAddress, order_under};
use super::lock_use::{Conversion, LockUse};
use super::reader;
use crate::locks::{Guarded, Lock, ReadWrite};
use crate::process::Host;

/// Buys under a read-write lock until the shop is sold out.
pub async fn buy_with_both<L: Lock>(
    host: Host,
    locks: ReadWrite<L>,
    shop: ShopAddress,
    settings: BuyerSettings,
    lock_use: LockUse,
) {
    let mut shop = Shop::new(host.clone(), shop, settings, &lock_use);
    let mut locks = Both {
        read: Guarded::new(host.clone(), locks.read),
        write: Guarded::new(host, locks.write),
        lock_use,
    };
    loop {
        let order = shop.next_order();
        let outcome = match locks.lock_use.conversion {
            Conversion::None => {
                order_under(&mut shop, order, &mut locks.write, &locks.lock_use, || ()).await
            }
            Conversion::Upgrade => locks.upgrade(&mut shop, order).await,
            Conversion::Downgrade => locks.downgrade(&mut shop, order).await,
        };
        if shop.finish(order, outcome) {
            return;
        }
        shop.browse(outcome).await;
    }
}

struct Both<L> {
    read: Guarded<L>,
    write: Guarded<L>,
    lock_use: LockUse,
}

impl<L: Lock> Both<L> {
    async fn upgrade(&mut self, shop: &mut Shop, order: u64) -> Outcome {
        let Some(reading) = self.read.acquire_within(self.lock_use.try_for).await else {
            return Outcome::NoLock;
        };
        shop.work().await;
        let outcome = match shop.read(Some(&reading)).await {
            Ok((0, _)) => Outcome::SoldOut,
            Ok(_) => order_under(shop, order, &mut self.write, &self.lock_use, || ()).await,
            Err(outcome) => outcome,
        };
        self.read.release(reading).await;
        outcome
    }

    async fn downgrade(&mut self, shop: &mut Shop, order: u64) -> Outcome {
        let Some(writing) = self.write.acquire_within(self.lock_use.try_for).await else {
            return Outcome::NoLock;
        };
        let outcome = hold(shop, order, &mut self.write, &writing).await;
        let reading = self.read.acquire().await;
        self.write.release(writing).await;
        // The result of the read does not decide the order.
        reader::read(shop, &self.read, &reading).await;
        self.read.release(reading).await;
        shop.commit(outcome).await
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;
    use crate::locks::Grant;
    use crate::locks::testing::Bench;
    use crate::machine::NodeId;
    use crate::message::Message;
    use crate::note::{Name, Note, ReleaseOutcome};
    use crate::shop::protocol::{OrderCount, ShopReply};

    const STORE: NodeId = NodeId(7);

    /// A lock that nobody else wants.
    struct Free(&'static str);

    impl Lock for Free {
        fn name(&self) -> Option<Name> {
            Some(Name::from_static(self.0))
        }

        async fn acquire(&mut self) -> Grant {
            Grant::new(None)
        }

        async fn release(&mut self, _grant: Grant) -> ReleaseOutcome {
            ReleaseOutcome::Removed
        }
    }

    /// What a buyer does with its locks for one order, while the store gives these answers.
    fn steps(conversion: Conversion, answers: &[Message]) -> Vec<String> {
        let work = (Duration::from_millis(1), Duration::from_millis(1));
        let settings = BuyerSettings { work, ..BuyerSettings::default() };
        let lock_use = LockUse { conversion, ..LockUse::default() };
        let shop = ShopAddress {
            store: STORE,
            orders: STORE,
            stock_in: crate::shop::StockPlace::Store,
            fencing: crate::shop::Fencing::Off,
        };
        let mut bench = Bench::new(move |host| {
            let locks = ReadWrite { read: Free("read"), write: Free("write") };
            buy_with_both(host, locks, shop, settings, lock_use)
        });
        for (at, answer) in (0..).zip(answers) {
            bench.time(4 * at + 1);
            bench.connected(4 * at + 2);
            bench.answer(4 * at + 3, answer);
        }
        bench.time(4 * answers.len() as u64 + 1);
        let step = |note: &Note| match note {
            Note::Acquired { lock, .. } => Some(format!("gets {lock}")),
            Note::Releasing { lock, .. } => Some(format!("releases {lock}")),
            Note::OrderPlaced { .. } | Note::BooksSeen { .. } => Some(note.kind().to_owned()),
            _ => None,
        };
        bench.notes.iter().filter_map(step).collect()
    }

    fn answers() -> [Message; 3] {
        let stock = Message::ShopReply(ShopReply::Stock { stock: 5 });
        [stock.clone(), stock, Message::ShopReply(ShopReply::Taken)]
    }

    #[test]
    fn an_upgrade_asks_for_the_write_lock_under_the_read_lock() {
        let steps = steps(Conversion::Upgrade, &answers());
        assert_eq!(
            steps,
            ["gets read", "gets write", "releases write", "releases read", "order-placed"]
        );
    }

    #[test]
    fn a_downgrade_takes_the_read_lock_before_it_releases_the_write_lock() {
        let [stock, _, taken] = answers();
        let count = OrderCount { orders: 1 }.into();
        let steps = steps(Conversion::Downgrade, &[stock.clone(), taken, stock, count]);
        let expected = [
            "gets write",
            "gets read",
            "releases write",
            "books-seen",
            "releases read",
            "order-placed",
        ];
        assert_eq!(steps, expected);
    }
}
