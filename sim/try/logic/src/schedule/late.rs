//! Makes single requests and answers late. It knows no job, no lock and no item.
//!
//! If a copy sends the same three requests in a row for the nth time, the third one or its answer
//! is late with the chance 1/n. So a rare `GET stock`, `DEL lock`, `SET stock` is late at once,
//! and the usual order of these requests ever more seldom.
//!
//! The network holds the message on its own connection. The copy and its other threads run on.

use std::collections::BTreeSet;
use std::time::Duration;

use fencepost_core::lean::VecMap;
use fencepost_core::random::Random;
use fencepost_faults::Action;
use fencepost_protocols::Purpose;
use fencepost_search::fault;
use fencepost_search::words::millis;
use fencepost_world::SimTime;

use super::view::{Commands, Unsent, View};
use crate::bounds::SHOWS_WITHIN;
use crate::plan::{Late, LateMessage, sequence_of};

/// Delays are thousandths of the limit. Those of one request go on in steps of the golden ratio, so
/// that a few of them cover the range: the harm may lie between two time-outs of the program.
const PARTS: u64 = 1_000;
const GOLDEN_STEP: u64 = 618;

/// What one copy has sent.
#[derive(Default)]
struct Sender {
    /// The shapes of its last three requests.
    last: [u64; 3],
    /// How often it has sent each pair of requests, and how often each three could have been late.
    pairs: VecMap<u64, u64>,
    chances: VecMap<u64, u64>,
    /// The pairs since it last repeated one, and their delays. That stands for one turn of its loop.
    turn: BTreeSet<u64>,
    delays: Duration,
    /// When all its late messages have arrived.
    over: SimTime,
}

pub struct LateMessages<'p> {
    plan: &'p Late,
    random: Option<Random>,
    /// What is left of [`Draw::enough`](crate::plan::Draw::enough), and the end that follows it.
    missing: Option<VecMap<u64, u64>>,
    pub ends_at: Option<SimTime>,
    senders: Vec<Sender>,
    /// The last delay of each shape, in parts.
    sizes: VecMap<u64, u64>,
    /// The id of the last request that it has seen.
    seen: u64,
    pub made: Vec<LateMessage>,
    /// When all late messages have arrived.
    pub over: SimTime,
}

impl<'p> LateMessages<'p> {
    pub fn new(plan: &'p Late, seed: u64, copies: usize) -> Self {
        Self {
            plan,
            random: plan.draw.as_ref().map(|it| Random::new(seed, it.stream)),
            missing: plan.draw.as_ref().and_then(|it| it.enough.clone()),
            ends_at: None,
            senders: (0..copies).map(|_| Sender::default()).collect(),
            sizes: VecMap::new(),
            seen: 0,
            made: Vec::new(),
            over: SimTime::ZERO,
        }
    }

    pub fn turn(&mut self, view: &View<'_>, copies: &[String], commands: &mut Commands) {
        for (place, unsent) in view.unsent.iter().enumerate() {
            if unsent.id <= self.seen {
                continue;
            }
            self.seen = unsent.id;
            let sent = self.follow(unsent);
            // The network holds the next message between two nodes.
            let shares_link = |it: &Unsent| it.copy == unsent.copy && it.server == unsent.server;
            if view.unsent[..place].iter().any(shares_link) {
                continue;
            }
            let Some(late) = self.listed(&sent).or_else(|| self.drawn(sent, unsent)) else {
                continue;
            };
            let (copy, server) = (copies[unsent.copy].clone(), unsent.server.clone());
            let (from, to) = if late.is_answer { (server, copy) } else { (copy, server) };
            let hold = Action::HoldMessage { from, to, message: None };
            commands.begin(fault(Duration::ZERO, Some(late.by), hold));
            let sender = &mut self.senders[unsent.copy];
            sender.over = sender.over.max(view.now + late.by);
            self.over = self.over.max(sender.over);
            self.made.push(late);
        }
        if self.missing.take_if(|it| it.is_empty()).is_some() {
            self.random = None;
            self.ends_at = Some(self.over.max(view.now) + SHOWS_WITHIN);
        }
    }

    pub fn plan_so_far(&self) -> Late {
        Late { list: self.made.clone(), draw: None, ..*self.plan }
    }

    /// Returns a request as a plan names it, without a delay.
    fn follow(&mut self, Unsent { copy, request, since, .. }: &Unsent) -> LateMessage {
        let sender = &mut self.senders[*copy];
        let [_, older, before] = sender.last;
        let shape = request.shape();
        sender.last = [older, before, shape];
        let sequence = sequence_of(&[before, shape]);
        // A retry, or the same request to the next server, begins no new turn.
        if shape != before && !sender.turn.insert(sequence) {
            sender.turn = BTreeSet::from([sequence]);
            sender.delays = Duration::ZERO;
        }
        if let Some(missing) = &mut self.missing
            && let Some(count @ 2..) = missing.remove(&sequence)
        {
            missing.insert(sequence, count - 1);
        }
        let nth = sender.pairs.entry(sequence).or_default();
        *nth += 1;
        let request = request.statement.name.clone();
        LateMessage {
            copy: copy + 1,
            request,
            sequence,
            nth: *nth,
            at: *since,
            ..Default::default()
        }
    }

    fn listed(&self, sent: &LateMessage) -> Option<LateMessage> {
        let name = |it: &LateMessage| (it.copy, it.sequence, it.nth);
        let listed = self.plan.list.iter().find(|it| name(it) == name(sent))?;
        Some(LateMessage { is_answer: listed.is_answer, by: listed.by, ..sent.clone() })
    }

    fn drawn(&mut self, sent: LateMessage, unsent: &Unsent) -> Option<LateMessage> {
        let random = self.random.as_mut()?;
        let sender = &mut self.senders[unsent.copy];
        if self.plan.draw.as_ref()?.is_one_at_a_time && unsent.since < sender.over {
            return None;
        }
        let size = self.sizes.entry(sender.last[2]).or_insert_with(|| random.below(PARTS));
        let chances = sender.chances.entry(sequence_of(&sender.last)).or_default();
        // A rare sequence may not come again, so its first delay is a long one.
        let is_first = *chances == 0;
        let parts = if is_first { PARTS - *size / 2 } else { PARTS - *size };
        let by = Duration::from_millis((millis(self.plan.longest) * parts).div_ceil(PARTS));
        // A job can lie in two turns, so each turn gets half of the limit.
        if sender.delays + by > self.plan.longest.max(self.plan.in_all / 2) {
            return None;
        }
        *chances += 1;
        if !random.ratio(1, *chances) {
            return None;
        }
        sender.delays += by;
        *size = (*size + GOLDEN_STEP) % PARTS;
        // A late answer makes a read old, and a late request lets a write be overtaken.
        // One delay in four takes the other direction.
        let is_read = unsent.request.statement.purpose == Purpose::Read;
        let is_reversed = !is_first && random.ratio(1, 4);
        Some(LateMessage { is_answer: is_read != is_reversed, by, ..sent })
    }
}
