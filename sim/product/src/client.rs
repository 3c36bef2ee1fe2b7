//! The nodes that run the buyers.

use std::rc::Rc;
use std::time::Duration;

use fencepost_core::locks::{Lock, ReadWrite};
use fencepost_core::machine::Boot;
use fencepost_core::note::Name;
use fencepost_core::process::{Host, Process};
use fencepost_core::shop::buyer::two_locks::{TwoLocks, buy_with_two};
use fencepost_core::shop::buyer::{BuyerSettings, ShopAddress, buy_with};
use fencepost_core::shop::conversion::buy_with_both;
use fencepost_core::shop::job::run_on_schedule;
use fencepost_core::shop::leader::{Term, lead_under};
use fencepost_core::shop::reader::read_with;
use fencepost_core::shop::{Database, LockUse, SecondLock};

use super::any_lock::{AnyFuture, AnyLock, on_heap};

/// A node that runs buyers.
#[derive(Clone)]
pub struct Client {
    /// The place of the node among those that run buyers, from 0.
    pub place: u16,
    /// The buyers on the node.
    pub buyers: Buyers,
    /// Whether the buyers only read.
    pub only_reads: bool,
    /// When the buyers start.
    pub opens_after: Duration,
    /// The behaviour of the buyers.
    pub buyer: BuyerSettings,
    /// How the buyers' code uses the lock.
    pub lock_use: LockUse,
    /// The address of the shop.
    pub shop: ShopAddress,
    /// Connects a buyer to the stock, if Redis has it.
    pub redis_stock: Option<ConnectStock>,
}

pub type ConnectStock = Rc<dyn Fn(&Host) -> Database>;

/// Makes the lock of a buyer.
type NewLock = Box<dyn Fn(&Host) -> AnyLock>;

/// Makes both locks of a buyer's read-write lock.
type NewReadWrite = Box<dyn Fn(&Host) -> ReadWrite<AnyLock>>;

/// Returns the name of the second lock.
pub fn second(name: &Name) -> Name {
    Name::from(&*format!("{name}-2"))
}

/// The buyers of one process.
#[derive(Clone, Copy, Debug)]
pub enum Buyers {
    /// One buyer, in the `main` function of the process.
    Main,
    /// One buyer in each of this many threads.
    Threads(u16),
}

// The generic functions only hide the type of their lock, so that the compiler copies little for each recipe.
impl Client {
    fn any<L: Lock + 'static>(&self, lock: impl Fn(&Host) -> L + 'static) -> NewLock {
        let stock = self.redis_stock.clone();
        Box::new(move |host| AnyLock::new(lock(host)).beside(stock.as_ref().map(|it| it(host))))
    }

    /// Returns the node with buyers that ask for the lock once and do not wait.
    #[must_use]
    pub fn asking_once(&self) -> Self {
        let mut node = self.clone();
        node.lock_use.try_for = Some(Duration::ZERO);
        node
    }

    /// Returns a process in which each buyer buys under a lock, or runs its job under it.
    pub fn buys_under<L: Lock + 'static>(
        &self,
        boot: Boot,
        lock: impl Fn(&Host) -> L + 'static,
    ) -> Process {
        self.buys_under_any(boot, self.any(lock))
    }

    fn buys_under_any(&self, boot: Boot, lock: NewLock) -> Process {
        let (shop, buyer, lock_use) = (self.shop, self.buyer.clone(), self.lock_use.clone());
        if self.only_reads {
            return self.process(boot, move |host| {
                let lock = lock(&host);
                read_with(host, lock, shop, buyer.clone(), lock_use.clone())
            });
        }

        if let Some(schedule) = self.lock_use.job.clone() {
            return self.process(boot, move |host| {
                let (lock, buyer, lock_use) = (lock(&host), buyer.clone(), lock_use.clone());
                run_on_schedule(host, lock, shop, buyer, lock_use, schedule.clone())
            });
        }
        self.process(boot, move |host| {
            let lock = lock(&host);
            buy_with(host, lock, shop, buyer.clone(), lock_use.clone())
        })
    }

    /// Returns a process in which each buyer buys under one lock, or under two if its code needs a second
    /// one. `settings` has the settings of both locks.
    pub fn buys_under_one_or_two<S: 'static, L: Lock + 'static>(
        &self,
        boot: Boot,
        settings: [S; 2],
        lock: impl Fn(&Host, &S) -> L + 'static,
    ) -> Process {
        let lock = Rc::new(lock);
        let locks = settings.map(|it| {
            let lock = Rc::clone(&lock);
            self.any(move |host| lock(host, &it))
        });
        self.buys_under_any_two(boot, locks)
    }

    fn buys_under_any_two(&self, boot: Boot, [stock, second]: [NewLock; 2]) -> Process {
        let order = self.lock_use.second_lock;
        if order == SecondLock::None {
            return self.buys_under_any(boot, stock);
        }
        let (shop, buyer, lock_use) = (self.shop, self.buyer.clone(), self.lock_use.clone());
        let place = u32::from(self.place);
        self.process(boot, move |host| {
            let (stock, second) = (stock(&host), second(&host));
            // The threads of a process have numbers from 1 on.
            let number = place + host.thread().saturating_sub(1);
            let second_first = order == SecondLock::OppositeOrder && number % 2 == 1;
            let locks = TwoLocks { stock, second, second_first };
            buy_with_two(host, locks, shop, buyer.clone(), lock_use.clone())
        })
    }

    /// Returns a process in which each buyer stands for a role, and buys at intervals while it
    /// leads.
    pub fn leads_under<L: Lock + 'static>(
        &self,
        boot: Boot,
        term: Term,
        lock: impl Fn(&Host) -> L + 'static,
    ) -> Process {
        self.leads_under_any(boot, term, self.any(lock))
    }

    fn leads_under_any(&self, boot: Boot, term: Term, lock: NewLock) -> Process {
        let (shop, buyer, lock_use) = (self.shop, self.buyer.clone(), self.lock_use.clone());
        self.process(boot, move |host| {
            let lock = lock(&host);
            lead_under(host, lock, shop, buyer.clone(), lock_use.clone(), term)
        })
    }

    /// Returns a process in which each buyer buys under the write lock of a read-write lock, or reads
    /// under its read lock.
    pub fn shares<L: Lock + 'static>(
        &self,
        boot: Boot,
        locks: impl Fn(&Host) -> ReadWrite<L> + 'static,
    ) -> Process {
        self.shares_any(boot, Box::new(move |host| locks(host).map(AnyLock::new)))
    }

    fn shares_any(&self, boot: Boot, locks: NewReadWrite) -> Process {
        if self.only_reads {
            return self.buys_under_any(boot, Box::new(move |host| locks(host).read));
        }
        let (shop, buyer, lock_use) = (self.shop, self.buyer.clone(), self.lock_use.clone());
        self.process(boot, move |host| {
            let locks = locks(&host);
            buy_with_both(host, locks, shop, buyer.clone(), lock_use.clone())
        })
    }

    /// Returns a process that runs a future for each buyer.
    pub fn process<F: Future<Output = ()> + 'static>(
        &self,
        boot: Boot,
        buyer: impl Fn(Host) -> F + 'static,
    ) -> Process {
        self.process_of_any(boot, Box::new(move |host| on_heap(|| buyer(host))))
    }

    fn process_of_any(
        &self,
        boot: Boot,
        buyer: Box<dyn Fn(Host) -> AnyFuture<'static, ()>>,
    ) -> Process {
        let opens_after = self.opens_after;
        match self.buyers {
            // Whoever comes to an open shop need not wait.
            Buyers::Main if opens_after.is_zero() || boot.incarnation > 0 => {
                Process::new(boot, buyer)
            }
            Buyers::Main => Process::new(boot, move |host| async move {
                host.sleep(opens_after).await;
                buyer(host).await;
            }),
            Buyers::Threads(threads) => Process::new(boot, move |host| async move {
                if !opens_after.is_zero() && host.incarnation() == 0 {
                    host.sleep(opens_after).await;
                }
                for _ in 0..threads {
                    host.spawn_thread(&buyer);
                }
            }),
        }
    }
}
