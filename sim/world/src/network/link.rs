//! The links between nodes, each in one direction: how long messages take, and what faults do to
//! them.

use std::time::Duration;

use fencepost_core::machine::NodeId;
use fencepost_core::random::Random;
use fencepost_core::time::nanos;

use super::draws::Draws;
use crate::history::FaultId;
use crate::kernel::Kernel;
use crate::streams::Purpose;
use crate::time::SimTime;

/// A link between two nodes, in one direction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LinkId {
    /// The node that sends.
    pub from: NodeId,
    /// The node that receives.
    pub to: NodeId,
}

/// How long messages take on a link. Each message draws its time from the link's own random stream.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Latency {
    /// Every message takes the same time.
    Fixed(Duration),
    /// The times are spread evenly between `min` and `max`.
    Uniform { min: Duration, max: Duration },
    /// The time is `min` plus an exponentially distributed rest: most rests are short, a few are
    /// long.
    Exponential {
        min: Duration,
        /// The mean of the rest.
        mean_rest: Duration,
    },
    /// The times are spread evenly between `min` and `max`. One message in `one_in` meets a spike,
    /// such as a full queue or a changing route, and takes between `spike_min` and `spike_max`.
    Spiky {
        /// The shortest time without a spike.
        min: Duration,
        /// The longest time without a spike.
        max: Duration,
        spike_min: Duration,
        spike_max: Duration,
        /// One message in this many meets a spike. With 0, there are no spikes.
        one_in: u64,
    },
}

impl Latency {
    /// No message takes longer.
    pub(super) fn longest(self) -> Duration {
        match self {
            Self::Fixed(latency) => latency,
            Self::Uniform { min, max } => min.max(max),
            // See `Random::exponential`.
            Self::Exponential { min, mean_rest } => {
                min.saturating_add(mean_rest.saturating_mul(64))
            }
            Self::Spiky { min, max, spike_min, spike_max, .. } => {
                min.max(max).max(spike_min).max(spike_max)
            }
        }
    }

    /// Draws the times of several messages. The default, a uniform latency, converts its ends only once.
    #[inline]
    pub(super) fn draw_all<'a>(
        self,
        random: &mut Random,
        times: impl Iterator<Item = &'a mut u64>,
    ) {
        if let Self::Uniform { min, max } = self {
            let range = nanos(min)..=nanos(max);
            times.for_each(|time| *time = random.range(range.clone()));
        } else {
            times.for_each(|time| *time = self.draw(random));
        }
    }

    /// In nanoseconds: to make a [`Duration`] of them and take it apart again is a division and a
    /// multiplication per message.
    #[inline]
    pub(super) fn draw(self, random: &mut Random) -> u64 {
        match self {
            Self::Fixed(latency) => nanos(latency),
            Self::Uniform { min, max } => random.range(nanos(min)..=nanos(max)),
            Self::Exponential { min, mean_rest } => {
                nanos(min).saturating_add(random.exponential_nanos(nanos(mean_rest)))
            }
            Self::Spiky { min, max, spike_min, spike_max, one_in } => {
                if one_in > 0 && random.ratio(1, one_in) {
                    random.range(nanos(spike_min)..=nanos(spike_max))
                } else {
                    random.range(nanos(min)..=nanos(max))
                }
            }
        }
    }
}

/// All links. Their number is the square of the nodes, so a link without faults takes little memory.
pub(super) struct Links {
    nodes: usize,
    seed: u64,
    /// Stands for each link that no fault and no setting has changed.
    usual: Link,
    /// A place for each pair of nodes, those from one node side by side. It ends with the last changed link.
    changed: Vec<Option<Box<Link>>>,
    /// In the same order.
    draws: Vec<Draws>,
    /// For each node, what [`Links::draw_anew`] adds to the seed of its links.
    offsets: Vec<u64>,
}

impl Links {
    /// Returns the links among `nodes` nodes, all with the same latency.
    pub fn new(nodes: usize, seed: u64, latency: Latency) -> Self {
        let usual = Link { latency, cuts: Vec::new(), delays: Vec::new() };
        Self {
            nodes,
            seed,
            usual,
            changed: Vec::new(),
            draws: vec![Draws::default(); nodes * nodes],
            offsets: vec![0; nodes],
        }
    }

    /// Returns whether the node exists.
    pub fn reach(&self, node: NodeId) -> bool {
        usize::from(node.0) < self.nodes
    }

    #[inline]
    fn place(&self, from: NodeId, to: NodeId) -> usize {
        usize::from(from.0) * self.nodes + usize::from(to.0)
    }

    #[inline]
    pub fn way(&self, from: NodeId, to: NodeId) -> &Link {
        self.changed.get(self.place(from, to)).and_then(Option::as_deref).unwrap_or(&self.usual)
    }

    pub fn way_mut(&mut self, from: NodeId, to: NodeId) -> &mut Link {
        let place = self.place(from, to);
        if self.changed.len() <= place {
            self.changed.resize(place + 1, None);
        }
        self.changed[place].get_or_insert_with(|| Box::new(self.usual.clone()))
    }

    pub fn set_latency(&mut self, from: NodeId, to: NodeId, latency: Latency) {
        self.way_mut(from, to).latency = latency;
        let place = self.place(from, to);
        self.draws[place].forget();
    }

    pub fn forget_draws(&mut self) {
        self.draws.iter_mut().for_each(Draws::forget);
    }

    pub fn draw_anew(&mut self, node: NodeId, number: u32) {
        // A sweep counts its seeds up in the lower half.
        self.offsets[usize::from(node.0)] = u64::from(number) << 32;
        for peer in (0..self.nodes as u16).map(NodeId) {
            for place in [self.place(node, peer), self.place(peer, node)] {
                self.draws[place].restart();
            }
        }
    }

    /// Returns whether no fault cuts or slows a link.
    #[inline]
    pub fn is_usual(&self, from: NodeId, to: NodeId) -> bool {
        let link = self.way(from, to);
        !link.is_cut() && link.delays.is_empty()
    }

    /// Returns when a message that leaves `now` arrives, if no fault slows the link.
    #[inline(always)]
    pub fn usual_arrival(&mut self, now: SimTime, from: NodeId, to: NodeId) -> SimTime {
        let place = self.place(from, to);
        let link = self.changed.get(place).and_then(Option::as_deref).unwrap_or(&self.usual);
        // The stream depends on the two ends alone: a node more or less leaves the other links' draws as they are.
        let random = || {
            let seed =
                self.seed ^ self.offsets[usize::from(from.0)] ^ self.offsets[usize::from(to.0)];
            Random::new(seed, Purpose::Link.stream(from.0.into(), to.0.into()))
        };
        now.plus_nanos(self.draws[place].next(&link.latency, random))
    }

    /// Returns when a message that leaves now arrives.
    pub fn arrival(&mut self, kernel: &mut Kernel, from: NodeId, to: NodeId) -> SimTime {
        let mut arrival = self.usual_arrival(kernel.now, from, to);
        let link = self.way(from, to);
        for (_, by) in &link.delays {
            arrival = arrival + *by;
        }
        for (fault, _) in &link.delays {
            kernel.slow(*fault, arrival);
        }
        arrival
    }
}

#[derive(Clone)]
pub(super) struct Link {
    latency: Latency,
    /// The faults that cut the link now.
    pub cuts: Vec<FaultId>,
    /// The faults that slow the link now, with the time that each adds.
    pub delays: Vec<(FaultId, Duration)>,
}

impl Link {
    pub const fn latency(&self) -> Latency {
        self.latency
    }

    #[inline]
    pub fn is_cut(&self) -> bool {
        !self.cuts.is_empty()
    }
}
