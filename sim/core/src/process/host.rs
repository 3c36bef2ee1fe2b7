//! The services of a host for the futures of its process.

use std::cell::{RefCell, RefMut};
use std::future::{Future, poll_fn};
use std::ops::RangeInclusive;
use std::pin::{Pin, pin};
use std::rc::Rc;
use std::task::{Context as TaskContext, Poll};
use std::time::Duration;

use super::Shared;
use super::mailbox::{Mailbox, SocketState};
use super::task::Wait;
use crate::machine::{CloseReason, ConnectionId, Effect, InputId, NodeId};
use crate::message::Message;
use crate::note::Note;
use crate::random::Random;
use crate::time::{Mono, Wall};

/// A process's handle to its host, with the clocks, the sockets and the random numbers. It is cheap
/// to clone.
#[derive(Clone)]
pub struct Host {
    shared: Shared,
    /// The thread that this handle was given to.
    thread: u32,
}

/// The time limit was reached before the future completed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("timed out")]
pub struct TimedOut;

impl Host {
    pub(super) fn new(mailbox: Mailbox) -> Self {
        Self { shared: Rc::new(RefCell::new(mailbox)), thread: 0 }
    }

    #[inline]
    pub(super) fn mailbox(&self) -> RefMut<'_, Mailbox> {
        self.shared.borrow_mut()
    }

    /// Returns the node on which this process runs.
    pub fn node(&self) -> NodeId {
        self.mailbox().node
    }

    /// Returns the number of restarts of the process.
    pub fn incarnation(&self) -> u32 {
        self.mailbox().incarnation
    }

    /// Returns the thread of the process that this handle belongs to. The process's `main` and the
    /// futures that it spawns have the number 0. The threads of [`Host::spawn_thread`] have the
    /// numbers 1, 2, ….
    pub const fn thread(&self) -> u32 {
        self.thread
    }

    /// Returns the time of the host's wall clock.
    pub fn wall(&self) -> Wall {
        self.mailbox().local_clock().wall
    }

    /// Returns the time of the host's monotonic clock.
    #[inline]
    pub fn mono(&self) -> Mono {
        self.mailbox().local_clock().mono
    }

    /// Draws from the process's own stream of random numbers. `draw` must not use the host. That
    /// would panic.
    pub fn random<T>(&self, draw: impl FnOnce(&mut Random) -> T) -> T {
        draw(&mut self.mailbox().random)
    }

    /// Records a note for the judge and the reports.
    #[inline]
    pub fn note(&self, note: Note) {
        self.mailbox().effect(Effect::Note(note));
    }

    /// Runs another future in the same process. It is polled when the host has something that it
    /// waits for, and when its waker is called. So futures that share data have to wake each other
    /// after a change. A future that waits for nothing on this host and has not passed on its waker
    /// is polled at every input.
    pub fn spawn(&self, task: impl Future<Output = ()> + 'static) {
        self.mailbox().spawn(Box::pin(task));
    }

    /// Runs a future like [`Host::spawn`], as a daemon thread of Java runs: the process has done its work
    /// when only such futures are left. The future may keep a connection alive and listen. It must not
    /// ask a server for a change by itself.
    #[doc(hidden)]
    pub fn spawn_daemon(&self, task: impl Future<Output = ()> + 'static) {
        self.mailbox().daemons += 1;
        let (host, mut task) = (self.clone(), Box::pin(task));
        self.spawn(poll_fn(move |context| {
            task.as_mut().poll(context).map(|()| host.mailbox().daemons -= 1)
        }));
    }

    /// Starts a thread of the process. It is a future of its own, and locks and the judge treat it
    /// as a separate client. A future of [`Host::spawn`] belongs to the thread that has spawned it.
    pub fn spawn_thread<F: Future<Output = ()> + 'static>(&self, main: impl FnOnce(Self) -> F) {
        let thread = self.mailbox().number_thread();
        let host = Self { shared: Rc::clone(&self.shared), thread };
        self.spawn(main(host));
    }

    /// Waits for a time on the host's monotonic clock.
    pub fn sleep(&self, duration: Duration) -> Sleep {
        let deadline = self.mono() + duration;
        Sleep { host: self.clone(), deadline, registered: false }
    }

    /// The same for a future that waits for nothing else. The start or the end of another future then does not poll it.
    #[doc(hidden)]
    pub async fn only_sleep(&self, duration: Duration) {
        let mut sleep = self.sleep(duration);
        poll_fn(|context| {
            let poll = Pin::new(&mut sleep).poll(context);
            self.mailbox().waits.only_sleeps = poll.is_pending();
            poll
        })
        .await;
    }

    /// Waits for a random time, which stands for the work of the code between two requests. Without
    /// it, no pause could fall between a check and the action that depends on it.
    pub fn work(&self, range: RangeInclusive<Duration>) -> Sleep {
        let duration = self.random(|random| random.duration(range));
        self.sleep(duration)
    }

    /// Waits for a future until a time limit.
    ///
    /// # Errors
    ///
    /// [`TimedOut`] if the limit is reached first. The future is dropped then.
    pub async fn timeout<F: Future>(
        &self,
        limit: Duration,
        future: F,
    ) -> Result<F::Output, TimedOut> {
        let mut future = pin!(future);
        let mut limit = self.sleep(limit);
        poll_fn(|context| {
            if let Poll::Ready(output) = future.as_mut().poll(context) {
                return Poll::Ready(Ok(output));
            }
            Pin::new(&mut limit).poll(context).map(|()| Err(TimedOut))
        })
        .await
    }

    /// Waits for a future and finds the message that brought its result about: the last that it
    /// took itself; where it took none, the last that the process took meanwhile, for a future of
    /// its own may read for all the others.
    pub(crate) async fn traced<F: Future>(&self, future: F) -> (F::Output, Option<InputId>) {
        let mut future = pin!(future);
        let before = self.mailbox().taken;
        let mut own = None;
        let output = poll_fn(|context| {
            let others = self.mailbox().taken.take();
            let poll = future.as_mut().poll(context);
            let mut mailbox = self.mailbox();
            own = mailbox.taken.or(own);
            mailbox.taken = mailbox.taken.or(others);
            poll
        })
        .await;
        let meanwhile = self.mailbox().taken.filter(|taken| Some(*taken) != before);
        (output, own.or(meanwhile))
    }

    /// The input that brought the message which the process took last.
    #[doc(hidden)]
    pub fn last_taken(&self) -> Option<InputId> {
        self.mailbox().taken
    }

    /// Runs a future, or returns `None` as soon as `is_over` is true. No waker covers `is_over`, so
    /// each input checks it.
    #[doc(hidden)]
    pub async fn unless<F: Future>(
        &self,
        is_over: impl Fn() -> bool,
        future: F,
    ) -> Option<F::Output> {
        let mut future = pin!(future);
        poll_fn(|context| {
            if is_over() {
                return Poll::Ready(None);
            }
            self.mailbox().wait(Wait::Anything, context.waker());
            future.as_mut().poll(context).map(Some)
        })
        .await
    }

    /// The number of the process's next hold of a lock.
    pub(crate) fn number_hold(&self) -> u32 {
        self.mailbox().number_hold()
    }

    /// Opens a connection. It waits as long as the kernel does. [`Host::timeout`] sets a shorter
    /// limit.
    ///
    /// # Errors
    ///
    /// The reason why the connection could not be opened.
    pub async fn connect(&self, peer: NodeId) -> Result<Connection, CloseReason> {
        let id = self.mailbox().connect(peer);
        let connection = Connection { host: self.clone(), id };
        poll_fn(|context| {
            let mut mailbox = connection.host.mailbox();
            let state = mailbox.socket(id).map(|socket| socket.state);
            match state {
                Some(SocketState::Opening) => {
                    mailbox.wait(Wait::Connection(id), context.waker());
                    Poll::Pending
                }
                Some(SocketState::Open) => Poll::Ready(Ok(())),
                Some(SocketState::Closed(reason)) => Poll::Ready(Err(reason)),
                None => Poll::Ready(Err(CloseReason::Reset)),
            }
        })
        .await?;
        Ok(connection)
    }

    pub async fn accept(&self) -> (Connection, NodeId) {
        poll_fn(|context| {
            let mut mailbox = self.mailbox();
            match mailbox.accepted.pop_front() {
                Some((id, peer)) => Poll::Ready((Connection { host: self.clone(), id }, peer)),
                None => {
                    mailbox.wait(Wait::Anything, context.waker());
                    Poll::Pending
                }
            }
        })
        .await
    }
}

/// An open connection. Dropping it closes the connection.
pub struct Connection {
    host: Host,
    id: ConnectionId,
}

impl Connection {
    /// Returns the connection's number, which is the same on both sides.
    pub fn id(&self) -> ConnectionId {
        self.id
    }

    /// Sends a message. It returns at once, and the message may still get lost.
    #[inline]
    pub fn send(&self, message: Message) {
        self.host.mailbox().effect(Effect::Send { connection: self.id, message });
    }

    /// # Errors
    ///
    /// The reason why the connection is gone. All messages that arrived before are returned first.
    pub fn receive(&self) -> impl Future<Output = Result<Message, CloseReason>> {
        poll_fn(|context| {
            let mut mailbox = self.host.mailbox();
            let read = mailbox.read(self.id);
            if read.is_pending() {
                mailbox.wait(Wait::Connection(self.id), context.waker());
            }
            read
        })
    }
}

impl Drop for Connection {
    fn drop(&mut self) {
        self.host.mailbox().close(self.id);
    }
}

/// A wait on the host's monotonic clock, created by [`Host::sleep`].
#[must_use = "a sleep does nothing until it is awaited"]
pub struct Sleep {
    pub(super) host: Host,
    pub(super) deadline: Mono,
    registered: bool,
}

impl Future for Sleep {
    type Output = ();

    fn poll(mut self: Pin<&mut Self>, context: &mut TaskContext<'_>) -> Poll<()> {
        let Self { host, deadline, registered } = &mut *self;
        let mut mailbox = host.mailbox();
        if mailbox.local_clock().mono >= *deadline {
            return Poll::Ready(());
        }
        if !*registered {
            *registered = true;
            mailbox.add_deadline(*deadline);
        }
        mailbox.wait(Wait::Until(*deadline), context.waker());
        Poll::Pending
    }
}

impl Drop for Sleep {
    fn drop(&mut self) {
        if self.registered {
            self.host.mailbox().remove_deadline(self.deadline);
        }
    }
}
