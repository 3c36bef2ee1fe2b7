//! A lock of any recipe behind one type.
//!
//! The buyer, the reader, the job and the leader are generic over their lock. With this type, the
//! compiler makes one copy of each, and not one for each recipe.

use std::pin::Pin;
use std::time::Duration;

use fencepost_core::locks::{Grant, Lock, Lost};
use fencepost_core::note::{Name, ReleaseOutcome};
use fencepost_core::process::Host;
use fencepost_core::shop::Database;
use fencepost_core::time::Mono;

/// A future of any type.
pub type AnyFuture<'a, T> = Pin<Box<dyn Future<Output = T> + 'a>>;

/// Makes a future on the heap. A future can have several kilobytes: if its memory is there first, it
/// needs no copy.
pub fn on_heap<'a, F: Future + 'a>(make: impl FnOnce() -> F) -> AnyFuture<'a, F::Output> {
    let future: Box<F> = Box::write(Box::new_uninit(), make());
    Box::into_pin(future)
}

/// A lock of any recipe.
pub struct AnyLock(Box<dyn DynLock>, Option<Database>);

impl AnyLock {
    pub fn new(lock: impl Lock + 'static) -> Self {
        Self(Box::new(lock), None)
    }

    /// Returns the lock with a connection to the stock that its recipe knows nothing of.
    pub fn beside(self, stock: Option<Database>) -> Self {
        Self(self.0, stock)
    }
}

/// [`Lock`] with boxed futures, which a trait object needs.
trait DynLock {
    fn name(&self) -> Option<Name>;
    fn permits(&self) -> u32;
    fn acquire(&mut self) -> AnyFuture<'_, Grant>;
    fn try_acquire<'a>(
        &'a mut self,
        host: &'a Host,
        limit: Duration,
    ) -> AnyFuture<'a, Option<Grant>>;
    fn release(&mut self, grant: Grant) -> AnyFuture<'_, ReleaseOutcome>;
    fn valid_until(&self, grant: &Grant) -> Option<Mono>;
    fn is_held<'a>(&'a self, grant: &'a Grant) -> AnyFuture<'a, Option<bool>>;
    fn lost(&self) -> Lost;
    fn database(&self) -> Option<Database>;
}

impl<L: Lock> DynLock for L {
    fn name(&self) -> Option<Name> {
        Lock::name(self)
    }

    fn permits(&self) -> u32 {
        Lock::permits(self)
    }

    fn acquire(&mut self) -> AnyFuture<'_, Grant> {
        on_heap(|| Lock::acquire(self))
    }

    fn try_acquire<'a>(
        &'a mut self,
        host: &'a Host,
        limit: Duration,
    ) -> AnyFuture<'a, Option<Grant>> {
        on_heap(|| Lock::try_acquire(self, host, limit))
    }

    fn release(&mut self, grant: Grant) -> AnyFuture<'_, ReleaseOutcome> {
        on_heap(|| Lock::release(self, grant))
    }

    fn valid_until(&self, grant: &Grant) -> Option<Mono> {
        Lock::valid_until(self, grant)
    }

    fn is_held<'a>(&'a self, grant: &'a Grant) -> AnyFuture<'a, Option<bool>> {
        on_heap(|| Lock::is_held(self, grant))
    }

    fn lost(&self) -> Lost {
        Lock::lost(self)
    }

    fn database(&self) -> Option<Database> {
        Lock::database(self)
    }
}

// A method of `Lock` that is missing here would answer with its default for every recipe.
#[deny(clippy::missing_trait_methods)]
impl Lock for AnyLock {
    fn name(&self) -> Option<Name> {
        self.0.name()
    }

    fn permits(&self) -> u32 {
        self.0.permits()
    }

    fn acquire(&mut self) -> impl Future<Output = Grant> {
        self.0.acquire()
    }

    async fn try_acquire(&mut self, host: &Host, limit: Duration) -> Option<Grant> {
        self.0.try_acquire(host, limit).await
    }

    fn release(&mut self, grant: Grant) -> impl Future<Output = ReleaseOutcome> {
        self.0.release(grant)
    }

    fn valid_until(&self, grant: &Grant) -> Option<Mono> {
        self.0.valid_until(grant)
    }

    async fn is_held(&self, grant: &Grant) -> Option<bool> {
        self.0.is_held(grant).await
    }

    fn lost(&self) -> Lost {
        self.0.lost()
    }

    fn database(&self) -> Option<Database> {
        self.1.clone().or_else(|| self.0.database())
    }
}
