//! A run without faults, and the moments of one of its clients.
//!
//! For example, a client sends `SET NX`, reads the stock, writes it and releases the lock. Its base
//! run keeps the moments around these messages, the time of the grant, and the name of the master.
//!
//! It does not keep the history. The moments of another client need a base run of their own.

use std::collections::BTreeSet;
use std::time::Duration;

use fencepost_core::machine::NodeId;
use fencepost_core::note::Note;
use fencepost_world::history::History;

use crate::attempt::Shown;
use crate::clients::{Clients, State};
use crate::memory::Kept;
use crate::moments::{self, INSTANT, Kind, Moment, Phase, time};
use crate::subject::{Experiment, Facts, Idle, NEVER, Workload};

/// The time between two orders of a client that comes back at once. It varies, so that the clients
/// do not always ask in the same order.
pub const AT_ONCE: Idle = Idle { least: Duration::from_millis(5), most: Duration::from_millis(50) };

/// The place of the client that asks for the lock first.
pub(crate) const FIRST_CLIENT: usize = 0;

/// A base run has at most this many moments beside the first and the last of each kind.
pub const MORE_MOMENTS: usize = 10;

/// Work that is to end before a message ends this much earlier.
pub const JUST_BEFORE: Duration = Duration::from_millis(2);

/// Returns a part of a time. The parts of the numbers 0, 1, 2 and so on spread evenly, and the
/// first is zero. They step by the golden ratio: 0, 0.618, 0.236, 0.854.
pub fn part(of: Duration, number: u64) -> Duration {
    of / 1_000 * (number % 1_000 * 618 % 1_000) as u32
}

/// Returns one of a seed's independent numbers. Source: the finaliser of SplitMix64.
pub const fn mixed(seed: u64, number: u64) -> u64 {
    let mut it = (seed << 16 ^ number).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    it = (it ^ it >> 30).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    it = (it ^ it >> 27).wrapping_mul(0x94d0_49bb_1331_11eb);
    it ^ it >> 31
}

/// A run without faults, and the moments of one of its clients.
#[derive(Clone, Debug)]
pub struct Base {
    pub calm: Shown,
    /// The client that the moments belong to, and its place among the clients.
    pub client: String,
    pub place: usize,
    pub rivals: Vec<String>,
    pub master: Option<String>,
    pub moments: Vec<Moment>,
    /// Some of all its moments. The seed decides which.
    pub sample: Vec<Moment>,
    /// See [`moments::timed_request`].
    pub timed_request: Option<String>,
    /// The time from a client's first request until it has read the stock, if the lock is free.
    pub lead: Duration,
    /// When the first client began its work.
    pub works_from: Duration,
    /// The times of all grants.
    pub grants: Vec<Duration>,
    pub own_grant: Option<Duration>,
    /// The moments before its requests that a timer causes, apart from those to the store.
    pub timed: Vec<Moment>,
    /// All moments from shortly before the client's first grant until its release.
    pub first_hold: Vec<Moment>,
    pub seen: Seen,
    /// What other seeds can change: the client's server, and the order of its messages.
    pub features: BTreeSet<Feature>,
    /// See [`moments::races`].
    pub races: Vec<[Moment; 2]>,
}

/// Two kinds of moments that follow each other in a run.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Feature {
    first: Kind,
    second: Kind,
    is_second_with_master: bool,
}

/// A kind of moment at which a fault has broken a lock. The search of a changed lock tries it
/// again.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Hint {
    /// The margin or the case.
    pub name: &'static str,
    /// The work of the search that has found it.
    pub(crate) whole_work: Duration,
    pub(crate) calm: Experiment,
    pub(crate) place: usize,
    pub(crate) kind: Kind,
}

/// The steps that a run has to show, so that faults can meet them.
#[derive(Clone, Copy, Debug, Default)]
pub struct Seen {
    pub grant: bool,
    pub write: bool,
    pub release: bool,
    pub wait: bool,
}

impl Base {
    /// Reads the base run of the client at `place` from a history. A place beyond the clients means
    /// the last one. The sample has no moment before `from`.
    pub fn of(facts: &Facts, calm: Shown, history: &History, place: usize, from: Duration) -> Self {
        let nodes: Vec<NodeId> = Clients::of(history).all().map(|it| it.node).collect();
        let place = place.min(nodes.len() - 1);
        let workload = &calm.experiment.workload;
        let is_first_holder = place < usize::from(facts.permits);
        let starts = if is_first_holder { workload.opens } else { workload.rivals_come };
        let all = moments::all(history, nodes[place], starts);

        let master = last_master(facts, history);
        let feature = |two: &[Moment]| Feature {
            first: two[0].kind.clone(),
            second: two[1].kind.clone(),
            is_second_with_master: Some(&two[1].peer) == master.as_ref(),
        };

        let is_request = |note: &Note| matches!(note, Note::Acquiring { .. });
        let is_grant = |note: &Note| matches!(note, Note::Acquired { .. });
        let is_read = |note: &Note| matches!(note, Note::StockSeen { .. });
        let is_release = |note: &Note| matches!(note, Note::Released { .. });
        let asked = times_of(history, None, is_request).next().unwrap_or(workload.opens);
        let grants: Vec<Duration> = times_of(history, None, is_grant).collect();
        let first_read = times_of(history, None, is_read).next();
        let works_from = first_read.or(grants.first().copied()).unwrap_or(asked);
        let lead = works_from.saturating_sub(asked);
        let own_grant = times_of(history, Some(nodes[place]), is_grant).next();
        // A client may wait only in its second order. Later orders repeat the first two.
        let second_release = times_of(history, Some(nodes[place]), is_release).nth(1);
        let repeats_from = second_release.map_or(Duration::MAX, |at| at + INSTANT);

        let is_before_timed_request = |it: &&Moment| {
            it.kind.phase == Phase::BeforeSending && !it.kind.is_of_store && it.is_timed
        };
        // Half a lead is a rough bound for the time in which the grant is on its way.
        let from_grant =
            all.iter().filter(|moment| own_grant.is_some_and(|grant| moment.at + lead / 2 > grant));
        let first_hold =
            from_grant.take_while(|it| it.kind.state != State::Releasing).cloned().collect();
        let later = &all[all.partition_point(|it| it.at < from)..];
        let draw = |number| mixed(workload.seed, number).checked_rem(later.len() as u64);
        let sample =
            (0..MORE_MOMENTS as u64).filter_map(draw).map(|index| later[index as usize].clone());
        let name = |node: &NodeId| history.name(*node).to_owned();
        Self {
            client: name(&nodes[place]),
            place,
            rivals: nodes.iter().filter(|it| **it != nodes[place]).map(name).collect(),
            features: all.windows(2).map(feature).collect(),
            races: moments::races(&all, lead),
            master,
            moments: moments::first_and_last(&all, repeats_from),
            sample: sample.collect(),
            timed_request: moments::timed_request(&all, repeats_from),
            lead,
            own_grant,
            timed: all.iter().filter(is_before_timed_request).cloned().collect(),
            first_hold,
            works_from,
            grants,
            seen: Seen::in_run(history),
            calm,
        }
    }

    pub const fn workload(&self) -> &Workload {
        &self.calm.experiment.workload
    }

    /// Returns the first time after its grant at which a timer lets the client ask a server. A new
    /// session may have an early renewal, which says nothing about the period.
    pub fn first_renewal(&self) -> Option<&Moment> {
        let grant = self.own_grant?;
        let is_renewal =
            |it: &&Moment| it.kind.state == State::Holding && it.at > grant + JUST_BEFORE;
        let mut all = self.timed.iter().filter(is_renewal);
        let first = all.next()?;
        // At a steady period, the second renewal comes twice as long after the grant as the first.
        // The factor 3 adds a safety margin to that.
        all.next().filter(|it| it.at - grant > 3 * (first.at - grant)).or(Some(first))
    }

    /// Keeps the renewals between the first and the last one. Each meets the other timers at
    /// another phase.
    pub fn at_each_renewal(mut self) -> Self {
        self.timed.retain(|it| it.kind.state == State::Holding);
        let without_first_and_last = self.timed.len().saturating_sub(2);
        let between = self.timed.iter().skip(1).take(without_first_and_last.min(MORE_MOMENTS));
        let on_way = |renewal: &Moment| Moment {
            // The renewal's moment is one instant before the sending. This is one instant after it.
            at: renewal.at + 2 * INSTANT,
            kind: Kind { phase: Phase::Sent, ..renewal.kind.clone() },
            ..renewal.clone()
        };
        self.moments = between.map(on_way).collect();
        self
    }

    /// Keeps the moments from the client's first grant on its way until its release.
    pub fn around_first_hold(mut self) -> Self {
        self.moments =
            moments::first_and_last(&std::mem::take(&mut self.first_hold), Duration::MAX);
        self
    }

    pub fn hint(&self, name: &'static str, moment: &Moment) -> Hint {
        Hint {
            name,
            whole_work: Duration::ZERO,
            calm: self.calm.experiment.clone(),
            place: self.place,
            kind: moment.kind.clone(),
        }
    }

    /// Keeps the moments at which most locks fail: the grant, a renewal, the write and the release.
    /// Busy clients keep three.
    pub fn thin_out(&mut self) {
        let all = std::mem::take(&mut self.moments);
        if !self.is_alone() {
            self.moments =
                // They lie at about a quarter, a half and three quarters of the list.
                all.iter().skip(all.len() / 4).step_by(all.len() / 4 + 1).cloned().collect();
            return;
        }
        let kept = [
            all.iter().find(|it| it.kind.phase == Phase::Start),
            all.iter().rfind(|it| it.is(Phase::Coming, State::Waiting)),
            all.iter().find(|it| it.is(Phase::BeforeSending, State::Holding) && it.is_renewal()),
            all.iter().find(|it| it.is(Phase::Sent, State::Holding) && it.is_renewal()),
            all.iter().rfind(|it| it.kind.phase == Phase::BeforeSending && it.kind.is_of_store),
            all.iter().find(|it| it.is(Phase::Sent, State::Releasing)),
            all.iter().find(|it| it.is(Phase::Coming, State::Releasing)),
        ];
        self.moments = kept.into_iter().flatten().cloned().collect();
    }

    /// Whether the client is alone until an attempt lets its rivals come.
    pub fn is_alone(&self) -> bool {
        self.workload().rivals_come == NEVER
    }
}

/// Returns the leader that the servers have elected last, or else their first master.
fn last_master(facts: &Facts, history: &History) -> Option<String> {
    let elections = history.notes().filter(|(.., note)| Some(note.kind()) == facts.leader_event);
    let leader = elections.last().map(|(_, record, _)| history.name(record.node).to_owned());
    leader.or(facts.shard.first().cloned())
}

/// Returns the times of some notes of one node, or of all nodes.
fn times_of(
    history: &History,
    node: Option<NodeId>,
    is_wanted: impl Fn(&Note) -> bool,
) -> impl Iterator<Item = Duration> {
    history
        .notes()
        .filter(move |(_, record, note)| node.is_none_or(|it| it == record.node) && is_wanted(note))
        .map(|(_, record, _)| time(record.at))
}

impl Kept for Base {
    /// Each case repeats its near misses on the same base runs, and on ZooKeeper these are
    /// thousands.
    const MOST_BYTES: usize = 192 << 20;

    fn bytes(&self) -> usize {
        let lists = [&self.moments, &self.sample, &self.timed, &self.first_hold];
        let moments =
            lists.map(Vec::len).iter().sum::<usize>() + self.features.len() + 2 * self.races.len();
        // The names in a moment take about as much again.
        2 * moments * size_of::<Moment>()
    }
}

impl Seen {
    fn in_run(history: &History) -> Self {
        let mut seen = Self::default();
        let mut clients = Clients::of(history);
        for (_, record, note) in history.notes() {
            clients.follow(history, record);
            seen.grant |= matches!(note, Note::Acquired { .. });
            seen.write |= matches!(note, Note::WriteTaken { .. } | Note::StockWritten { .. });
            seen.release |= matches!(note, Note::Releasing { .. });
            let is_refused = matches!(note, Note::GaveUp { .. } | Note::JobSkipped { .. });
            let is_wanted = matches!(note, Note::Acquiring { .. })
                || clients.all().any(|it| it.state == State::Waiting);
            seen.wait |= is_refused || is_wanted && clients.holding() > 0;
        }
        seen
    }
}
