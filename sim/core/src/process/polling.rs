//! The wait between two polls. The world may move its end past polls that it skips, see [`Polling`].

use std::future::Future;
use std::ops::RangeInclusive;
use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::Duration;

use super::mailbox::Mailbox;
use super::{EARLIEST_DEADLINE, Host, Sleep};
use crate::machine::Polling;
use crate::time::Mono;

/// The state that a [`BetweenPolls`] shares with its process.
pub(super) struct NextPoll {
    /// The end of the wait. The mailbox has it too, but cannot tell it from the deadlines that come later.
    at: Mono,
    wait: RangeInclusive<Duration>,
    timeout: Duration,
}

/// A wait that [`Host::between_polls`] has created.
struct BetweenPolls {
    sleep: Sleep,
}

impl Host {
    /// Waits as [`Host::work`] does. If the last message was a refusal, the caller promises to repeat its request on the same
    /// connection, and to wait `timeout` for the answer. After another refusal, it does nothing but call this again.
    #[doc(hidden)]
    pub async fn between_polls(&self, wait: RangeInclusive<Duration>, timeout: Duration) {
        let sleep = self.work(wait.clone());
        // Another thread of the process polls too.
        if self.mailbox().next_poll.is_some() {
            return sleep.await;
        }
        self.mailbox().next_poll = Some(NextPoll { at: sleep.deadline, wait, timeout });
        BetweenPolls { sleep }.await;
    }
}

impl Future for BetweenPolls {
    type Output = ();

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<()> {
        self.follow_skips();
        Pin::new(&mut self.sleep).poll(context)
    }
}

impl BetweenPolls {
    fn follow_skips(&mut self) {
        if let Some(next) = &self.sleep.host.mailbox().next_poll {
            self.sleep.deadline = next.at;
        }
    }
}

impl Drop for BetweenPolls {
    fn drop(&mut self) {
        self.follow_skips();
        self.sleep.host.mailbox().next_poll = None;
    }
}

impl Mailbox {
    /// See [`Machine::polling`](crate::machine::Machine::polling).
    pub(super) fn polling(&self) -> Option<Polling> {
        let NextPoll { at, wait, timeout } = self.next_poll.as_ref()?;
        let (wait, timeout) = (wait.clone().into_inner(), *timeout);
        let polling = Polling { timer: EARLIEST_DEADLINE, answer: self.taken?, wait, timeout };
        self.waits_only_until(*at).then_some(polling)
    }

    /// See [`Machine::skip_poll`](crate::machine::Machine::skip_poll).
    pub(super) fn skip_poll(&mut self, answered: Mono) -> Mono {
        let Some(next) = &mut self.next_poll else { return answered };
        let at = answered + self.random.duration(next.wait.clone());
        next.at = at;
        self.move_only_deadline(at);
        at
    }
}
