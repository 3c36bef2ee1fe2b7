//! The connection of a holder, while its renewals use it.
//!
//! A real client renews on the connection with which it got the lock. A new connection would make a short cut look
//! longer: the kernel repeats a request to connect after 1 s and 3 s, but data after 200 ms.

use std::cell::Cell;
use std::rc::Rc;

/// A client that the holder has lent to its renewals.
pub struct Lent<C>(Rc<Cell<Option<C>>>);

impl<C> Default for Lent<C> {
    fn default() -> Self {
        Self(Rc::default())
    }
}

impl<C> Lent<C> {
    /// Takes the holder's client, and leaves `spare` in its place. Returns the handle for the renewals.
    pub fn lend(&mut self, client: &mut C, spare: C) -> Self {
        self.0 = Rc::new(Cell::new(Some(std::mem::replace(client, spare))));
        Self(Rc::clone(&self.0))
    }

    /// Renews with the client. Returns `None` if the holder has taken it back.
    pub async fn with<T>(&self, renew: impl AsyncFnOnce(&mut C) -> T) -> Option<T> {
        let mut client = self.0.take()?;
        let result = renew(&mut client).await;
        self.0.set(Some(client));
        Some(result)
    }

    /// Gives the client back to the holder. The holder keeps the spare one if a renewal is under way.
    pub fn take_back(&mut self, client: &mut C) {
        if let Some(lent) = std::mem::take(&mut self.0).take() {
            *client = lent;
        }
    }
}
