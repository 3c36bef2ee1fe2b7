//! Users' own locks. Implement [`OwnLock`] for your lock, and [`Own`] turns it into a recipe.

use std::cell::Cell;
use std::rc::Rc;
use std::time::Duration;

use super::standing::Standing;
use super::{Grant, Guarded, Lock, Lost};
use crate::note::{Name, Note, ReleaseOutcome};
use crate::process::Host;

/// A user's own distributed lock.
///
/// Each client has its own instance, and gets a new one when it restarts after a crash. A client
/// calls it from one task at a time. The exception is [`OwnLock::extend`], which runs beside the
/// client's work.
#[expect(
    async_fn_in_trait,
    reason = "a simulation runs on one thread: no bound on the future is needed"
)]
pub trait OwnLock {
    /// The data that a client keeps from `acquire` to `release`, such as its random value or a
    /// lease.
    type Guard;

    /// Waits until the lock is granted, without a limit.
    async fn acquire(&self) -> Self::Guard;

    /// Releases the lock. The outcome says whether the lock was still this client's, or that this
    /// is unknown. `bool`, `Option<bool>`, `Result<bool, _>` and `Result<(), _>` convert
    /// [`into`](Into::into) an outcome. `None` and errors become [`ReleaseOutcome::Unknown`].
    async fn release(&self, guard: &Self::Guard) -> ReleaseOutcome;

    /// Returns the fencing token of the grant for the store to check. It has to grow with every
    /// grant.
    fn token(&self, guard: &Self::Guard) -> Option<u64> {
        let _ = guard;
        None
    }

    /// Returns true for a read lock, which other clients may hold at the same time if theirs is
    /// shared too. Two holders are a violation only if one of them is exclusive.
    fn is_shared(&self, guard: &Self::Guard) -> bool {
        let _ = guard;
        false
    }

    /// Checks whether this client still holds the lock. A client asks right before it writes, and
    /// does not write after `Some(false)`. `None` means that the lock has no such check.
    async fn is_held(&self, guard: &Self::Guard) -> Option<bool> {
        let _ = guard;
        None
    }

    /// Returns the time between two extensions of the lease while the holder works. `None` means
    /// that the lease is never extended.
    fn extends_every(&self) -> Option<Duration> {
        None
    }

    /// Extends the lease. Returns false if that fails, and the holder then stops its work.
    async fn extend(&self, guard: &Self::Guard) -> bool {
        let _ = guard;
        true
    }
}

/// A recipe made from an [`OwnLock`].
pub struct Own<L: OwnLock> {
    host: Host,
    name: Name,
    lock: Rc<L>,
    guard: Option<Rc<L::Guard>>,
    standing: Standing,
    /// The number of grants, so that a renewal of one grant does not extend the next.
    grants: Rc<Cell<u64>>,
}

impl<L: OwnLock + 'static> Own<L> {
    /// Creates the lock of that name for the client on this host.
    pub fn new(host: Host, name: Name, lock: L) -> Self {
        let (standing, grants) = (Standing::default(), Rc::default());
        Self { host, name, lock: Rc::new(lock), guard: None, standing, grants }
    }

    /// Extends the lease for as long as the grant lasts.
    fn keep_extended(&self, every: Duration, guard: Rc<L::Guard>) {
        let (host, name, lock) = (self.host.clone(), self.name.clone(), Rc::clone(&self.lock));
        let (standing, grants, grant) =
            (self.standing.clone(), Rc::clone(&self.grants), self.grants.get());
        let extend = async move {
            loop {
                host.sleep(every).await;
                if grants.get() != grant {
                    return;
                }
                let is_extended = lock.extend(&guard).await;
                if grants.get() != grant {
                    return;
                }
                if !is_extended {
                    if standing.lose() {
                        let reason = "its lease could not be extended";
                        host.note(Note::LockLost { lock: name, hold: None, reason });
                    }
                    return;
                }
            }
        };
        self.host.spawn(extend);
    }
}

impl<L: OwnLock + 'static> Lock for Own<L>
where
    L::Guard: 'static,
{
    fn name(&self) -> Option<Name> {
        Some(self.name.clone())
    }

    async fn acquire(&mut self) -> Grant {
        let guard = Rc::new(self.lock.acquire().await);
        let (token, shared) = (self.lock.token(&guard), self.lock.is_shared(&guard));
        self.grants.set(self.grants.get() + 1);
        self.standing.grant();
        if let Some(every) = self.lock.extends_every() {
            self.keep_extended(every, Rc::clone(&guard));
        }
        self.guard = Some(guard);
        Grant { shared, ..Grant::new(token) }
    }

    async fn release(&mut self, _grant: Grant) -> ReleaseOutcome {
        self.grants.set(self.grants.get() + 1);
        self.standing.give_back();
        match self.guard.take() {
            Some(guard) => self.lock.release(&guard).await,
            None => ReleaseOutcome::Unknown,
        }
    }

    async fn is_held(&self, _grant: &Grant) -> Option<bool> {
        let guard = self.guard.as_ref()?;
        let is_held = self.lock.is_held(guard).await;
        if is_held == Some(false) && self.standing.lose() {
            let (lock, reason) = (self.name.clone(), "it asked, and is not the holder any more");
            self.host.note(Note::LockLost { lock, hold: None, reason });
        }
        is_held
    }

    fn lost(&self) -> Lost {
        self.standing.lost()
    }
}

/// Repeats work under a lock for ever. It replaces the shop's buyer for a user's own client. `work`
/// gets the fencing token of the grant, and is dropped when the lock is known to be lost. After
/// each round the client waits for a random time in the range `rest`.
pub async fn work_under<L: Lock>(
    host: Host,
    lock: L,
    rest: (Duration, Duration),
    work: impl AsyncFn(Option<u64>),
) {
    let mut lock = Guarded::new(host.clone(), lock);
    loop {
        let held = lock.acquire().await;
        lock.lost().cuts(work(held.grant().token)).await;
        lock.release(held).await;
        host.work(rest.0..=rest.1).await;
    }
}

#[cfg(test)]
mod tests;
