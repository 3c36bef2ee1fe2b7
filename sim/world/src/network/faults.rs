//! The effects of faults on the network.

use std::collections::BTreeSet;
use std::time::Duration;

use fencepost_core::machine::{ConnectionId, NodeId};

use super::{LinkId, Network};
use crate::history::{Event, FaultId, MessageId};
use crate::kernel::Kernel;
use crate::queue::Upcoming;
use crate::time::SimTime;

impl Network {
    /// Cuts a link in one direction.
    pub fn cut(&mut self, link: LinkId, fault: FaultId) {
        self.links.way_mut(link.from, link.to).cuts.push(fault);
    }

    /// Ends a cut made by [`Network::cut`].
    pub fn heal(&mut self, link: LinkId, fault: FaultId) {
        self.links.way_mut(link.from, link.to).cuts.retain(|one| *one != fault);
    }

    /// Adds to the latency of a link in one direction.
    pub fn slow(&mut self, link: LinkId, fault: FaultId, by: Duration) {
        self.links.way_mut(link.from, link.to).delays.push((fault, by));
    }

    /// Ends a delay made by [`Network::slow`].
    pub fn speed_up(&mut self, link: LinkId, fault: FaultId) {
        self.links.way_mut(link.from, link.to).delays.retain(|(one, _)| *one != fault);
    }

    /// Lets a fault that hits a link now hit another link too.
    pub fn widen(&mut self, fault: FaultId, link: LinkId, other: LinkId) {
        let way = self.links.way(link.from, link.to);
        let is_cut = way.cuts.contains(&fault);
        let slowed = way.delays.iter().find(|(one, _)| *one == fault).copied();
        if is_cut {
            self.cut(other, fault);
        }
        if let Some((_, by)) = slowed {
            self.slow(other, fault, by);
        }
        for hold in self.holds.0.iter_mut().filter(|hold| hold.fault == fault) {
            hold.links.push(other);
        }
    }

    /// Holds the next message of that name on one of these links.
    pub fn hold(
        &mut self,
        fault: FaultId,
        links: Vec<LinkId>,
        name: Option<String>,
        release: Release,
    ) {
        self.holds.0.push(Hold { fault, links, name, release });
    }

    /// Stops waiting for a message to hold.
    pub fn stop_holding(&mut self, fault: FaultId) {
        self.holds.0.retain(|hold| hold.fault != fault);
    }

    /// Resets the connections on these links, like a middlebox that has lost its state. Returns
    /// their number.
    ///
    /// Both ends get the news at this moment, but after this function returns. So a process handles
    /// the loss of one connection before it learns of the next.
    pub fn drop_connections(&mut self, kernel: &mut Kernel, links: &[LinkId]) -> usize {
        let live = links.iter().map(|link| self.connections.live_between(link.from, link.to));
        let dropped: BTreeSet<ConnectionId> = live.flatten().collect();
        for connection in &dropped {
            self.sever(kernel, *connection);
        }
        dropped.len()
    }
}

/// The faults that wait for a message to hold, in the order in which they began.
#[derive(Default)]
pub(super) struct Holds(Vec<Hold>);

struct Hold {
    fault: FaultId,
    links: Vec<LinkId>,
    name: Option<String>,
    release: Release,
}

/// When a held message arrives.
#[derive(Clone, Copy)]
pub enum Release {
    /// At this moment, unless it would arrive later anyway.
    At(SimTime),
    /// This much later than it would. The length of the fault counts from the sending.
    After(Duration),
    Never,
}

impl Holds {
    pub fn are_on(&self, link: LinkId) -> bool {
        self.0.iter().any(|hold| hold.links.contains(&link))
    }

    pub const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns when a message arrives that is due at `arrival`, if a fault has waited for it.
    #[inline]
    pub fn take(
        &mut self,
        kernel: &mut Kernel,
        from: NodeId,
        to: NodeId,
        message: MessageId,
        arrival: SimTime,
    ) -> Option<SimTime> {
        if self.is_empty() {
            return None;
        }
        let name = kernel.history.message(message).message.name().into_owned();
        let place = self.0.iter().position(|hold| {
            let named = hold.name.as_ref().is_none_or(|wanted| wanted.eq_ignore_ascii_case(&name));
            hold.links.contains(&LinkId { from, to }) && named
        })?;
        let hold = self.0.remove(place);
        kernel.hit(&[hold.fault]);
        kernel.record(None, from, Event::Held(message));
        Some(match hold.release {
            Release::At(until) => arrival.max(until),
            Release::After(length) => {
                kernel.counted_from.push((hold.fault, kernel.now));
                kernel.queue.push(kernel.now + length, Upcoming::FaultEnds(hold.fault));
                arrival + length
            }
            Release::Never => SimTime::from_nanos(u64::MAX),
        })
    }
}
