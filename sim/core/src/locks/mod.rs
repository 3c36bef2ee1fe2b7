//! The lock recipes, written like the original libraries, in `async` Rust over a [`Host`].
//!
//! A recipe implements [`Lock`]. [`Guarded`] wraps a recipe and records the *belief* of its user.
//! The user believes that it holds the lock from the return of `acquire` to the call of `release`,
//! or until the recipe reports the lock as lost ([`Note::LockLost`]).
//!
//! Each return of `acquire` is a hold of its own with a number, a [`Held`]. Keep it for as long as
//! your code does the protected work.
//!
//! Dropping a [`Held`] does not release the lock. The server still counts the client as the owner,
//! but the belief ends ([`Note::Abandoned`]). This happens, for example, after a timeout around the
//! critical section. The judge then does not count the next holder as a second one. Dropping an
//! `acquire` that has not returned ends the wait in the same way ([`Note::GaveUp`]).

pub mod jvm;
pub mod keeper;
pub mod lent;
pub mod none;
pub mod own;
mod read_write;
pub mod standing;

use std::time::Duration;

pub use self::read_write::ReadWrite;
pub use self::standing::Lost;
use crate::machine::InputId;
use crate::named::named;
use crate::note::{Name, Note, ReleaseOutcome};
use crate::process::Host;
use crate::shop::Database;
use crate::time::Mono;

/// The reaction of the holder to news that its lock may be lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reaction {
    /// The holder treats the lock as lost, and stops. Source: Curator's documentation, "Shared
    /// Reentrant Lock", "Error Handling".
    Stops,
    /// The holder continues, like a user without a listener.
    GoesOn,
}

named!(Reaction: "stops" => Stops, "goes-on" => GoesOn);

/// The result of `acquire`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Grant {
    /// The fencing token: a number that grows with every grant, for the store to check.
    pub token: Option<u64>,
    /// The end of the lease on the client's monotonic clock, as far as the recipe knows. `None` for
    /// a lock without a lease. The lease counts from before the request was sent. So it does not
    /// end later than on the server if both clocks run at the same speed. Recipes do not check this
    /// time. The user has to.
    pub valid_until: Option<Mono>,
    /// True if the client already held the lock, and a reentrant lock has only increased its count.
    /// Always false for other locks.
    pub reentered: bool,
    /// True for a read lock: other clients may hold the lock at the same time if their grants are
    /// shared too.
    pub shared: bool,
    /// The cause of the grant. It decides the order of the grants.
    pub origin: Origin,
}

/// The cause of a grant. The judge orders grants by the time at which the server made them, not by
/// their arrival, because a message may have been under way for a long time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Origin {
    /// The last message that the recipe received before it returned. This is right for most
    /// recipes.
    #[default]
    LastMessage,
    /// An earlier message, given by the input that brought it. It can also be the input at which a server
    /// decided on the grant.
    Message(Option<InputId>),
    /// No message, because the lock is in the process's own memory.
    Memory,
}

impl Grant {
    /// Creates a new grant without a lease.
    pub const fn new(token: Option<u64>) -> Self {
        Self {
            token,
            valid_until: None,
            reentered: false,
            shared: false,
            origin: Origin::LastMessage,
        }
    }

    /// Sets the end of the lease.
    #[must_use]
    pub const fn valid_until(self, end: Mono) -> Self {
        Self { valid_until: Some(end), ..self }
    }
}

/// A distributed lock, as its user sees it.
#[expect(async_fn_in_trait, reason = "recipes run on one thread: no bound on the future is needed")]
pub trait Lock {
    /// Returns the lock's name. `None` if the recipe locks nothing, so that no client can hold it.
    fn name(&self) -> Option<Name>;

    /// Returns the number of clients that can hold the lock at the same time. It is 1, except for
    /// semaphores. For read locks, see [`Grant::shared`].
    fn permits(&self) -> u32 {
        1
    }

    /// Waits until the lock is granted.
    async fn acquire(&mut self) -> Grant;

    /// Waits for the lock for no longer than `limit`. Returns `None` if the client gives up.
    ///
    /// The default drops [`Lock::acquire`] at that time, like a Go client whose context has a
    /// deadline. A request that is under way can still get the lock, and the client does not learn
    /// of it. Recipes whose library has a time limit of its own follow the library.
    async fn try_acquire(&mut self, host: &Host, limit: Duration) -> Option<Grant> {
        host.timeout(limit, self.acquire()).await.ok()
    }

    async fn release(&mut self, grant: Grant) -> ReleaseOutcome;

    /// Returns the current end of the lease, as far as the recipe knows. It is later than
    /// [`Grant::valid_until`] if the recipe has extended the lease.
    fn valid_until(&self, grant: &Grant) -> Option<Mono> {
        grant.valid_until
    }

    /// Checks right before a write whether the lock is still held. Returns `None` if the recipe has
    /// no such check. If the lock is lost, the recipe has recorded a [`Note::LockLost`].
    async fn is_held(&self, grant: &Grant) -> Option<bool> {
        let _ = grant;
        None
    }

    /// Completes when the recipe learns that its last grant is lost. The user then stops its work
    /// under the lock. The recipe has recorded a [`Note::LockLost`]. The default never completes,
    /// for recipes that do not find out by themselves.
    fn lost(&self) -> Lost {
        Lost::never()
    }

    /// Returns the lock's own connection, if the stock is in the same database as the lock.
    fn database(&self) -> Option<Database> {
        None
    }
}

/// A lock that records the beliefs of its user.
pub struct Guarded<L> {
    host: Host,
    lock: L,
}

impl<L: Lock> Guarded<L> {
    /// Wraps the lock of the process on this host.
    pub fn new(host: Host, lock: L) -> Self {
        Self { host, lock }
    }

    /// Waits for the lock. From its return on, the caller believes that it holds the lock.
    ///
    /// The history also records which message granted the lock. That is the last message that the
    /// recipe received before it returned, unless the grant names another [`Origin`].
    pub async fn acquire(&mut self) -> Held {
        let Some(lock) = self.lock.name() else {
            return Held { grant: self.lock.acquire().await, belief: None };
        };
        let wait = Wait::begin(&self.host, lock, self.lock.permits());
        let (grant, last_message) = self.host.traced(self.lock.acquire()).await;
        wait.succeed(grant, last_message)
    }

    /// Waits for the lock like [`Guarded::acquire`], but for no longer than `limit`, if there is
    /// one. Returns `None` if the client gives up.
    pub async fn acquire_within(&mut self, limit: Option<Duration>) -> Option<Held> {
        let Some(limit) = limit else { return Some(self.acquire().await) };
        let Some(lock) = self.lock.name() else {
            let grant = self.lock.try_acquire(&self.host, limit).await?;
            return Some(Held { grant, belief: None });
        };
        let wait = Wait::begin(&self.host, lock, self.lock.permits());
        let acquire = self.lock.try_acquire(&self.host, limit);
        let (grant, last_message) = self.host.traced(acquire).await;
        Some(wait.succeed(grant?, last_message))
    }

    /// Returns the number of clients that can hold the lock at the same time. See [`Lock::permits`].
    pub fn permits(&self) -> u32 {
        self.lock.permits()
    }

    /// Returns the current end of the lease, as far as the recipe knows.
    pub fn valid_until(&self, held: &Held) -> Option<Mono> {
        self.lock.valid_until(&held.grant)
    }

    /// Checks whether the lock is still held. See [`Lock::is_held`].
    pub async fn is_held(&self, held: &Held) -> Option<bool> {
        self.lock.is_held(&held.grant).await
    }

    /// Completes when the recipe learns that the lock is lost. See [`Lock::lost`].
    pub fn lost(&self) -> Lost {
        self.lock.lost()
    }

    /// Releases the lock. From this call on, the caller no longer believes that it holds the lock.
    pub async fn release(&mut self, mut held: Held) -> ReleaseOutcome {
        let grant = held.grant;
        let Some(Belief { host, lock, hold }) = held.belief.take() else {
            return self.lock.release(grant).await;
        };
        host.note(Note::Releasing { lock: lock.clone(), hold });
        let outcome = self.lock.release(grant).await;
        host.note(Note::Released { lock, outcome });
        outcome
    }
}

/// A client that waits for a lock; it has given up when this is dropped.
struct Wait {
    host: Host,
    lock: Option<Name>,
    permits: u32,
}

impl Wait {
    fn begin(host: &Host, lock: Name, permits: u32) -> Self {
        host.note(Note::Acquiring { lock: lock.clone(), thread: host.thread() });
        Self { host: host.clone(), lock: Some(lock), permits }
    }

    fn succeed(mut self, grant: Grant, last_message: Option<InputId>) -> Held {
        let Some(lock) = self.lock.take() else { return Held { grant, belief: None } };
        let host = self.host.clone();
        let Grant { token, reentered, .. } = grant;
        let granted_by = match grant.origin {
            Origin::LastMessage => last_message,
            Origin::Message(message) => message,
            Origin::Memory => None,
        };
        let (hold, thread) = (host.number_hold(), host.thread());
        if self.permits > 1 {
            let (lock, permits) = (lock.clone(), self.permits);
            host.note(Note::Permitted { lock, hold, permits });
        } else if grant.shared {
            host.note(Note::Sharing { lock: lock.clone(), hold });
        }
        let name = lock.clone();
        host.note(Note::Acquired { lock: name, hold, thread, token, reentered, granted_by });
        Held { grant, belief: Some(Belief { host, lock, hold }) }
    }
}

impl Drop for Wait {
    fn drop(&mut self) {
        if let Some(lock) = self.lock.take() {
            self.host.note(Note::GaveUp { lock, thread: self.host.thread() });
        }
    }
}

/// A hold of a lock. The caller believes that it holds the lock for as long as this value lives.
#[must_use = "the belief ends when this is dropped; the lock is not released by that"]
pub struct Held {
    grant: Grant,
    /// `None` when nothing is locked at all, or when it has been given back.
    belief: Option<Belief>,
}

impl Held {
    /// Returns the grant that began this hold.
    pub const fn grant(&self) -> Grant {
        self.grant
    }

    /// Returns the number that tells this hold from the other holds of its process. `None` without a lock.
    pub(crate) fn number(&self) -> Option<u32> {
        self.belief.as_ref().map(|belief| belief.hold)
    }

    /// Ends a hold that is lost already, without a release: the recipe takes part again by itself.
    pub fn leave(mut self) {
        self.belief = None;
    }
}

impl Drop for Held {
    fn drop(&mut self) {
        if let Some(Belief { host, lock, hold }) = self.belief.take() {
            host.note(Note::Abandoned { lock, hold });
        }
    }
}

struct Belief {
    host: Host,
    lock: Name,
    hold: u32,
}

pub mod testing;
#[cfg(test)]
mod tests;
