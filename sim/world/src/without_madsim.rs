//! Replaces `foreign.rs` in a build without `--cfg madsim`. A user's async code then runs on the
//! world's own executor, as the built-in locks do. So it can wait only through its [`Host`].

use std::cell::Cell;
use std::convert::Infallible;
use std::future::Future;
use std::pin::Pin;
use std::rc::Rc;
use std::time::Duration;

use fencepost_core::machine::{Boot, Context, Input, Machine, NodeId};
use fencepost_core::process::{Host, Process};
use tracing::Span;

use super::clock::NodeClock;
use super::history::RecordId;
use super::limits::LimitReached;
use super::logging;
use super::node::Body;
use super::own_code::Steps;
use super::running::Running;

/// Makes the main future of a process.
pub type ForeignSpawn = Box<dyn FnMut(Host) -> Pin<Box<dyn Future<Output = ()>>>>;

/// Runs a world. Only its state machines read the clock.
pub fn run(running: &mut Running, steps: &mut Steps<'_>) -> Result<(), LimitReached> {
    let _span = logging::run_span(running.seed).entered();
    loop {
        running.run_until(steps.end(), |_| {})?;
        if !steps.go_on(&running.kernel.history) {
            return Ok(());
        }
    }
}

/// Only madsim forbids threads.
pub const fn why_no_threads() -> Option<&'static str> {
    None
}

/// Returns a process that has not started yet.
pub fn body(name: &str, mut spawn: ForeignSpawn) -> Body {
    let name = name.to_owned();
    super::boxed(move |boot| Logged(Process::new(boot, &mut spawn), logging::node_span(&name)))
}

/// A process whose own events of `tracing` are in the span of its node.
struct Logged(Process, Span);

impl Machine for Logged {
    fn handle(&mut self, input: Input<'_>, context: &mut Context<'_>) {
        self.1.in_scope(|| self.0.handle(input, context));
    }
}

/// A process on madsim's executor, which cannot exist in this build.
pub struct ForeignBody(Infallible);

impl ForeignBody {
    pub fn start(&mut self, _: Boot, _: Rc<Cell<NodeClock>>, _: Rc<Gate>) -> Box<dyn Machine> {
        match self.0 {}
    }

    pub fn pause(&self) {
        match self.0 {}
    }

    pub fn resume(&self) {
        match self.0 {}
    }

    pub fn kill(&mut self) {
        match self.0 {}
    }
}

/// The counter for the numbers of new connections.
#[derive(Default)]
pub struct Gate {
    pub next_connection: Cell<u32>,
}

impl Gate {
    pub fn new(_: Duration) -> Self {
        Self::default()
    }

    /// Does nothing, since there are no tasks.
    pub fn has_woken(&self, _: NodeId, _: RecordId) {}
}
