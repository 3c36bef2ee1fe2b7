//! The nodes of a RedLock: each has a client with a connection of its own, and is asked one thing after the
//! other, in order. Their answers are votes.

use std::cell::{Cell, RefCell};
use std::collections::VecDeque;
use std::future::poll_fn;
use std::pin::pin;
use std::rc::Rc;
use std::sync::Arc;
use std::task::{Poll, Waker};
use std::time::Duration;

use bytes::Bytes;

use super::settings::{AskNodes, RedlockSettings, WaitFor};
use crate::machine::{InputId, NodeId};
use crate::model::client::{
    CallError, Client, ClientSettings, Discovery, ScriptCall, unless_refused,
};
use crate::model::resp::Reply;
use crate::process::Host;

/// The request that the client sends to every node.
#[derive(Clone)]
pub(super) enum Request {
    Command(Arc<[Bytes]>),
    Script(ScriptCall),
}

pub(super) struct Nodes {
    queues: Vec<Rc<Queue>>,
    ask: AskNodes,
    wait: WaitFor,
}

/// The requests that wait for one node. Its connection takes one at a time.
#[derive(Default)]
struct Queue {
    jobs: RefCell<VecDeque<(Request, Rc<Ballot>)>>,
    waker: Cell<Option<Waker>>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Votes {
    /// How many nodes there are.
    nodes: usize,
    /// How many have done what they were asked.
    yes: usize,
    /// How many have answered that they have not.
    no: usize,
    /// How many have given no answer, or an error.
    lost: usize,
    /// The input whose answer completed the majority.
    pub(super) decided_by: Option<InputId>,
}

impl Votes {
    const fn quorum(&self) -> usize {
        self.nodes / 2 + 1
    }

    /// A majority has done it.
    pub(super) const fn are_for(&self) -> bool {
        self.yes >= self.quorum()
    }

    /// So many have answered no that there can be no majority.
    pub(super) const fn are_against(&self) -> bool {
        self.nodes - self.no < self.quorum()
    }

    /// So many have not done it, whatever they said, that there will be no majority.
    const fn have_failed(&self) -> bool {
        self.nodes - self.no - self.lost < self.quorum()
    }

    /// A majority has done it, or a majority has not. A tie is neither.
    pub(super) const fn have_a_majority(&self) -> bool {
        self.are_for() || self.no + self.lost >= self.quorum()
    }

    pub(super) const fn are_complete(&self) -> bool {
        self.yes + self.no + self.lost == self.nodes
    }
}

/// The votes on one question, as they come in.
pub(super) struct Ballot {
    votes: Cell<Votes>,
    waker: Cell<Option<Waker>>,
}

impl Ballot {
    pub(super) fn of(nodes: usize) -> Self {
        let votes = Votes { nodes, ..Votes::default() };
        Self { votes: Cell::new(votes), waker: Cell::new(None) }
    }

    pub(super) fn cast(&self, answer: &Result<Reply, CallError>, brought_by: Option<InputId>) {
        let mut votes = self.votes.get();
        match answer {
            Ok(Reply::Status(_) | Reply::Int(1)) => {
                votes.yes += 1;
                if votes.yes == votes.quorum() {
                    votes.decided_by = brought_by;
                }
            }
            Ok(_) => votes.no += 1,
            Err(_) => votes.lost += 1,
        }
        self.votes.set(votes);
        wake(&self.waker);
    }

    /// Counts the nodes that have not answered yet as lost.
    pub(super) fn close(&self) {
        let votes = self.votes.get();
        self.votes.set(Votes { lost: votes.nodes - votes.yes - votes.no, ..votes });
    }

    /// Waits until the votes are as they are wanted.
    pub(super) async fn until(&self, is_enough: impl Fn(&Votes) -> bool) -> Votes {
        poll_fn(|context| {
            let votes = self.votes.get();
            if is_enough(&votes) {
                return Poll::Ready(votes);
            }
            self.waker.set(Some(context.waker().clone()));
            Poll::Pending
        })
        .await
    }
}

impl Nodes {
    pub(super) fn new(host: &Host, servers: &[NodeId], settings: &RedlockSettings) -> Self {
        let queue = |server: &NodeId| {
            let timeout = settings.timeout;
            let client =
                ClientSettings { timeout, discovery: Discovery::OnConnect, checks_role: false };
            let client = Client::new(host.clone(), (*server).into(), client);
            let queue = Rc::<Queue>::default();
            host.spawn(serve(host.clone(), client, timeout, Rc::clone(&queue)));
            queue
        };
        let queues = servers.iter().map(queue).collect();
        Self { queues, ask: settings.ask, wait: settings.wait }
    }

    /// Sends a request to every node.
    pub(super) async fn ask(&self, request: &Request) -> Votes {
        let ballot = Rc::new(Ballot::of(self.queues.len()));
        match self.ask {
            AskNodes::InParallel => {
                for queue in &self.queues {
                    queue.put(request.clone(), &ballot);
                }
            }
            AskNodes::InTurn => {
                for (place, queue) in self.queues.iter().enumerate() {
                    queue.put(request.clone(), &ballot);
                    ballot.until(|votes| votes.yes + votes.no + votes.lost > place).await;
                }
            }
        }
        let is_enough: fn(&Votes) -> bool = match self.wait {
            WaitFor::All => |votes| votes.are_complete(),
            WaitFor::Majority => |votes| votes.are_for() || votes.have_failed(),
        };
        ballot.until(is_enough).await
    }
}

impl Drop for Nodes {
    /// Wakes the tasks of the nodes, so that they end.
    fn drop(&mut self) {
        self.queues.iter().for_each(|queue| wake(&queue.waker));
    }
}

impl Queue {
    fn put(&self, request: Request, ballot: &Rc<Ballot>) {
        self.jobs.borrow_mut().push_back((request, Rc::clone(ballot)));
        wake(&self.waker);
    }

    /// Waits for the next request. Returns `None` when the lock is dropped.
    async fn next(self: &Rc<Self>) -> Option<(Request, Rc<Ballot>)> {
        poll_fn(|context| {
            let job = self.jobs.borrow_mut().pop_front();
            if job.is_some() || Rc::strong_count(self) == 1 {
                return Poll::Ready(job);
            }
            self.waker.set(Some(context.waker().clone()));
            Poll::Pending
        })
        .await
    }
}

/// Sends the requests of one node. After a timeout it closes the connection, and the outcome stays
/// unknown.
async fn serve(host: Host, mut client: Client, timeout: Duration, queue: Rc<Queue>) {
    while let Some((request, ballot)) = queue.next().await {
        // Pinned here: it is large, and would be moved at each step on its way to where it is polled.
        let asking = pin!(async {
            match request {
                Request::Command(words) => client.call(words).await,
                Request::Script(call) => client.run(&call).await,
            }
        });
        let answer = host.timeout(timeout, asking).await;
        let answer = answer.map_err(CallError::from).flatten();
        ballot.cast(&unless_refused(answer), host.last_taken());
    }
}

pub(super) fn wake(waker: &Cell<Option<Waker>>) {
    if let Some(waker) = waker.take() {
        waker.wake();
    }
}
