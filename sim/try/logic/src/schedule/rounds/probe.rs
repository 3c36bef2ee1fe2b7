//! Asks for the item of a round after its faults, until the copies work on it again or the time is up.

use std::collections::BTreeMap;
use std::time::Duration;

use fencepost_product::Act;
use fencepost_search::table::{EVERYDAY, NO_ANSWER};
use fencepost_world::SimTime;

use super::service::Supply;
use super::turn::{Pair, Turn};
use crate::bounds::LEAST_STUCK;
use crate::lease::LONGEST_LEASE;
use crate::log::Played;
use crate::plan::Round;
use crate::schedule::view::{Command, Process};

/// The probe of a service asks at least this often. Refused requests may renew a lease, and a rest would let it end.
const LONGEST_REST: Duration = Duration::from_secs(3);
/// A job that has just ended is among so many of its copy.
const RECENT_JOBS: usize = 2;

pub struct Probe {
    /// The copies that have not worked yet.
    pub pending: Vec<usize>,
    /// When each of them gets its next request.
    due: BTreeMap<usize, SimTime>,
    /// After a crash, two jobs come at once. Both may then take over the same expired lock, or give up their wait.
    is_abreast: bool,
    has_begun: bool,
    /// The time on the load's clock since which one of these two waits for the other.
    waits_since: Option<Duration>,
}

impl Probe {
    pub fn new(round: &Round, pair: &Pair, played: &mut Played, turn: &Turn<'_>) -> Self {
        let (fleet, kind) = (turn.fleet(round), turn.kind(round));
        let is_back = round.row != NO_ANSWER && !round.hits_copy_with(Act::PowerLoss);
        let copies = pair.victim.iter().chain(&pair.rivals).copied();
        played.probed =
            copies.filter(|it| *it != played.copy || is_back || turn.plan.is_control).collect();
        // Workers may divide the items among them, and the same one may always win a race.
        let has_worked_on_item = |copy: &usize| {
            kind.done.iter().any(|(item, copies)| {
                (*item == played.item || kind.count_of(&played.item) < 2) && copies.contains(copy)
            })
        };
        played.needs_each = fleet.is_service
            || !fleet.has_leader
                && !fleet.is_scheduled
                && played.probed.iter().all(has_worked_on_item);
        Self {
            pending: played.unserved(turn.jobs(), kind),
            due: BTreeMap::new(),
            is_abreast: round.hits_copy_with(Act::Kill) && !turn.plan.is_control,
            has_begun: false,
            waits_since: None,
        }
    }

    /// Returns whether the probe is over.
    pub fn turn(&mut self, round: &Round, played: &mut Played, turn: &mut Turn<'_>) -> bool {
        let (fleet, kind, before) = (turn.fleet(round), turn.kind(round), self.pending.len());
        let healed = played.healed.expect("a probe follows the faults");
        self.pending.retain(|it| {
            !turn.jobs().latest(*it).take(RECENT_JOBS).any(|job| played.is_served_by(job, kind))
        });
        if self.pending.len() < before && !played.needs_each {
            self.pending.clear();
        }
        // A worker may end when it has had its turns.
        let has_ended =
            |copy: &usize| !fleet.is_service && turn.view.processes[*copy] == Process::Ended;
        if self.pending.iter().all(has_ended) {
            return true;
        }
        // The round comes again in a new run, also if the work may just have run out.
        let comes_again = !turn.record.played.is_empty()
            && (turn.plan.is_hasty || played.may_lack_work(turn.jobs(), kind, fleet));
        let patience = if comes_again { LEAST_STUCK } else { LONGEST_LEASE + LONGEST_REST };
        if turn.is_past(healed + patience + 3 * (fleet.period + kind.length)) {
            return true;
        }
        self.is_abreast &= self.pending.len() > 1 && !fleet.has_leader;
        if self.is_abreast && self.has_begun {
            turn.keep_abreast(&self.pending);
        }
        if fleet.is_service {
            return turn.is_past(healed) && !self.ask(round, played, turn);
        }
        if self.is_abreast && !self.has_begun {
            let ready =
                turn.at_start(round).iter().filter(|it| self.pending.contains(&it.0.copy)).count();
            self.has_begun = ready == self.pending.len()
                || turn.hold_workers(round, &self.pending, Duration::MAX) < ready;
        }
        // A lock need not be fair, so a worker that has had its turn waits a little for the others.
        let served =
            Vec::from_iter(played.probed.iter().copied().filter(|it| !self.pending.contains(it)));
        turn.hold_workers(round, &served, turn.plan.longest_stop);
        false
    }

    /// Sends the requests that are due. Returns `false` if no request for the item is left.
    fn ask(&mut self, round: &Round, played: &Played, turn: &mut Turn<'_>) -> bool {
        let supply = |copy: &usize| (*copy, turn.supply(*copy, played, turn.plan.repeats_requests));
        let mut all = Vec::from_iter(self.pending.iter().map(supply));
        all.retain(|it| !matches!(it.1, Supply::None));
        if all.is_empty() || !turn.commands.is_empty() {
            return !all.is_empty();
        }
        all.retain(|it| self.due.get(&it.0).is_none_or(|due| turn.is_past(*due)));
        let (count, mut ready, mut later) = (all.len(), Vec::new(), Vec::new());
        for (copy, supply) in all {
            match supply {
                Supply::Ready(command) => ready.push((copy, command)),
                Supply::Later(slot) => later.push(slot),
                Supply::Busy | Supply::None => {}
            }
        }
        let waited = turn.load_clock() - *self.waits_since.get_or_insert(turn.load_clock());
        let may_join = self
            .pending
            .iter()
            .any(|it| !turn.listens(*it) && turn.view.processes[*it] != Process::Ended)
            || !later.is_empty() && waited <= turn.fleet(round).period;
        let youngest =
            self.pending.iter().filter_map(|it| turn.jobs().open_job(*it)).map(|it| it.began).max();
        // One job after the other needs fewer requests, since none is refused.
        let is_other_at_work =
            youngest.is_some_and(|it| !turn.is_past(it + turn.kind(round).length + EVERYDAY));
        if is_other_at_work {
            return true;
        }
        if ready.is_empty() || self.is_abreast && ready.len() < count && may_join {
            if !later.is_empty() {
                turn.advance_to(&later);
            }
            return true;
        }
        let longest =
            turn.plan.workload.shortest_ttl.map_or(LONGEST_REST, |it| LONGEST_REST.min(it / 2));
        let rest = (turn.now.saturating_since(played.began) / 2)
            .min(longest)
            .max(turn.fleet(round).period.min(LEAST_STUCK));
        for (call, (copy, command)) in (turn.view.traffic.calls.len()..)
            .zip(ready)
            .take(if self.is_abreast { count } else { 1 })
        {
            let is_added = |it: usize| {
                turn.view.proxy.is_some_and(|proxy| proxy.requests[it].number.is_none())
            };
            if !matches!(command, Command::Forward(it) if !is_added(it)) {
                turn.record.repeated_calls.push(call);
            }
            self.due.insert(copy, turn.now + rest);
            turn.send(command);
        }
        (self.has_begun, self.waits_since) = (true, None);
        true
    }
}
