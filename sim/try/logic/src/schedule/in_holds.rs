//! Says when each named fault begins: in the next hold, once the fault before it is over.
//!
//! With `--faults pause,crash`, the pause hits a holder after its read. The crash waits for a hold
//! that begins after the pause. A pause that reaches its copy only after the release comes again.
//!
//! These faults need no earlier run. They follow the holds, so none begins in a run without one.

use std::collections::VecDeque;

use fencepost_core::random::Random;
use fencepost_product::Need;
use fencepost_search::ELECTION;
use fencepost_search::table::SERVER_DOWN;
use fencepost_world::SimTime;

use super::holds::{Event, Holds};
use super::view::{Activity, View};
use crate::log::AttemptRecord;
use crate::plan::{Attempt, Baseline, Moment, Named, Trigger, Until, WrongClock};
use crate::settings::Servers;

/// A run repeats at most this many faults that came at the wrong moment.
const MOST_RETRIES: usize = 5;

pub struct InHolds {
    /// The faults that have yet to begin, each with its place in the plan.
    left: VecDeque<(usize, Named)>,
    pub holds: Holds,
    /// The number of rounds that the fault `clock` has had.
    clock_rounds: usize,
    retries: usize,
    /// The servers that have died for good, and the places of the deaths that would have left too
    /// few.
    dead: Vec<String>,
    left_out: Vec<usize>,
    /// No grant shows when another shard has its new master.
    /// A fault before that could take the majority that elects it.
    spares_servers_until: SimTime,
    /// It draws the moments and lengths of a free run.
    random: Option<Box<Random>>,
}

impl InHolds {
    pub fn new(named: &[Named], mut holds: Holds, mut random: Option<Box<Random>>) -> Self {
        random.iter_mut().for_each(|it| holds.draw_moment(0, it));
        Self {
            random,
            left: named.iter().copied().enumerate().collect(),
            holds,
            clock_rounds: 0,
            retries: 0,
            dead: Vec::new(),
            left_out: Vec::new(),
            spares_servers_until: SimTime::ZERO,
        }
    }

    pub fn left(&self) -> impl Iterator<Item = (usize, Named)> {
        self.left.iter().copied()
    }

    /// Returns the places of the faults that have not begun.
    pub fn unmade(&self) -> Vec<usize> {
        self.left_out.iter().copied().chain(self.left().map(|(entry, _)| entry)).collect()
    }

    /// Returns when the next fault begins if no event comes before.
    pub fn next_time(&self) -> Option<SimTime> {
        let (_, named) = self.left.front()?;
        Some(self.holds.next_time(*named)?.at)
    }

    /// Follows the events.
    /// Returns the attempt that begins now, if no other one lasts and its moment has come.
    pub fn next(
        &mut self,
        activity: &[Activity],
        is_free: bool,
        servers: &Servers,
        view: &View<'_>,
    ) -> Option<(AttemptRecord, Baseline)> {
        let may_begin = |it: Named| !it.hits_servers() || view.now >= self.spares_servers_until;
        let due = self.left.front().copied().filter(|(_, named)| is_free && may_begin(*named));
        let Event { copy, trigger } =
            self.holds.observe(activity, due.map(|(_, named)| named), view.now)?;
        let (entry, named) = due?;
        let step = view.steps.iter().rposition(|it| it.copy == copy)?;
        let mut baseline = self.baseline(servers, view);
        let mut moment = Moment::of(&view.steps[step]);
        // Another thread of the copy may have sent something since the order.
        moment.kind.request.is_of_shop |= trigger == Trigger::Order;
        let mut attempt = match named {
            Named::Clock => WrongClock::ALL[self.clock_rounds % WrongClock::ALL.len()].attempt(
                trigger,
                &moment,
                &baseline.facts,
                view.lock.expiry,
            ),
            _ => named.attempt(trigger, &moment),
        };
        self.left.pop_front();
        self.holds.hit(copy);
        if named.kills_master() {
            baseline.home = self.kill(&mut attempt, baseline.home.as_deref(), servers, view.now);
            if baseline.home.is_none() {
                self.left_out.push(entry);
                return None;
            }
        }
        if let Some(time) = self.holds.resumes_after(named, copy, trigger, view.now) {
            attempt.until = Until::RivalHolds(time);
        }
        let usual_hold = self.holds.usual_length();
        if let Some(random) = &mut self.random {
            named.draw_length(&mut attempt, usual_hold.unwrap_or_default(), random);
        }
        Some((
            AttemptRecord { usual_hold, ..AttemptRecord::new(attempt, entry, step, view.now) },
            baseline,
        ))
    }

    /// Returns the server that dies in an attempt, if the others can spare one.
    /// It notes the death, and fits the attempt's words to it. The death of another shard's master
    /// also delays the next fault of a server.
    fn kill(
        &mut self,
        attempt: &mut Attempt,
        home: Option<&str>,
        servers: &Servers,
        now: SimTime,
    ) -> Option<String> {
        let dead = Vec::from_iter(self.dead.iter().map(String::as_str));
        let victim = servers.next_to_die(home, &dead)?;
        if servers.facts.has(Need::IndependentServers) {
            attempt.row.in_words = SERVER_DOWN.in_words;
        } else if servers.shards.all.len() > 1 && home != Some(victim) {
            attempt.row.in_words = "the death of another shard's master";
            // The servers notice the death after `replaces_after`. The factor 2 is a safety margin.
            self.spares_servers_until =
                now + 2 * servers.facts.replaces_after.unwrap_or_default() + ELECTION;
        }
        self.dead.push(victim.to_owned());
        Some(victim.to_owned())
    }

    /// Returns what this run has shown so far.
    /// A named fault counts the real servers among the lock's servers.
    fn baseline(&self, servers: &Servers, view: &View<'_>) -> Baseline {
        let home = view.lock.home.clone().or_else(|| view.lock.real_home.clone());
        let mut facts = servers.facts.clone();
        let place = facts.servers.iter().position(|it| Some(it) == home.as_ref()).unwrap_or(0);
        // The replicas of a cluster are dealt out to the masters in turn.
        facts.failover_target = servers.failover_targets.iter().cycle().nth(place).cloned();
        facts.shard.clone_from(&facts.servers);
        facts.servers.extend(servers.real.iter().cloned());
        let expiry = view.lock.expiry;
        let uses_shop = self.holds.uses_shop;
        Baseline { facts, home, expiry, uses_shop, ..Baseline::default() }
    }

    /// An attempt is over.
    /// Its fault comes again if it has a further round, or if it has come at the wrong moment.
    pub fn close(&mut self, record: &mut AttemptRecord, named: Named) {
        // One hold without a fault serves as a sample.
        self.random.iter_mut().for_each(|it| self.holds.draw_moment(1, it));
        let trigger = record.attempt.trigger.unwrap_or(Trigger::Time);
        // A copy that uses the shop may not have read the stock when the time came.
        let is_at_wrong_moment =
            record.handover.is_missed || trigger == Trigger::Time && self.holds.uses_shop;
        record.is_repeated =
            is_at_wrong_moment && self.retries < MOST_RETRIES && !named.kills_master();
        self.retries += usize::from(record.is_repeated);
        self.clock_rounds += usize::from(named == Named::Clock && !record.is_repeated);
        let has_next_clock =
            named == Named::Clock && !self.clock_rounds.is_multiple_of(WrongClock::ALL.len());
        if record.is_repeated || has_next_clock || self.holds.has_next_round(named, trigger) {
            self.left.push_front((record.entry, named));
        }
    }
}
