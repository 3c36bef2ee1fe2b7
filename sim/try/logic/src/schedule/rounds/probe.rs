//! Asks for the item of a round after its faults, until the copies work on it or the time is up.
//!
//! Say that copy 1 has crashed with the lock of item 7. Both copies then get the load's next
//! requests for item 7, and refuse them until the lease ends. The load sees these refusals. The
//! probe is over when each copy has sold a piece. It repeats a request only if no fresh one is near.
//!
//! It cannot give a worker a job, so it waits for the worker's own turns. `checkers::probe` decides
//! whether the program is stuck.

use std::time::Duration;

use fencepost_core::lean::VecMap;
use fencepost_product::Act;
use fencepost_search::table::{EVERYDAY, NO_ANSWER};
use fencepost_world::SimTime;

use super::detour::Detour;
use super::pace::{Rests, SHORT_REST, next_request};
use super::service::{LONGEST_WAIT, Supply};
use super::turn::{Pair, Turn};
use crate::bounds::{LEAST_STUCK, work_goes_on_by};
use crate::lease::LONGEST_LEASE;
use crate::log::Played;
use crate::plan::{Role, Round};
use crate::schedule::view::{Command, Process};

/// A job that has just ended is among so many of its copy.
const RECENT_JOBS: usize = 2;

/// A probe lasts for so many turns beyond its wait for a lease. The number is a rough allowance.
/// Without it, a worker that rests for long could miss the end of the lease, and seem stuck.
/// A much larger one only makes a stuck run longer.
const EXTRA_TURNS: u32 = 3;

pub struct Probe {
    /// The copies that have not worked yet.
    pub pending: Vec<usize>,
    /// When each of them gets its next request.
    due: VecMap<usize, SimTime>,
    /// After a crash, two jobs come at once.
    /// Both may then take over the same expired lock, or give up their wait.
    is_abreast: bool,
    has_begun: bool,
    /// The time on the load's clock since which one of these two waits for the other.
    waits_since: Option<Duration>,
    detour: Detour,
    rests: Rests,
    began: SimTime,
    /// The times at which the result is due, the earlier one first.
    marks: Vec<SimTime>,
    /// When each copy of a service has got its first request after the last of them.
    last_calls: VecMap<usize, SimTime>,
}

impl Probe {
    /// It also notes in `played` which copies it probes, and whether each of them has to work.
    pub fn new(round: &Round, pair: &Pair, played: &mut Played, turn: &Turn<'_>) -> Self {
        let fleet = turn.fleet(round);
        let kind = turn.kind(round);
        let is_back = round.row != NO_ANSWER && !round.hits_copy_with(Act::PowerLoss);
        let copies = pair.victim.iter().chain(&pair.rivals).copied();
        played.probed =
            copies.filter(|it| *it != played.copy || is_back || turn.plan.is_control).collect();
        // A worker does not come back to an item that is used once. Its work on any item counts.
        let is_item_rare = kind.count_of(&played.item) < 2;
        if fleet.is_service && is_item_rare && turn.record.refuses_repeats {
            // No customer comes for this item again.
            let has_customer = |copy: &usize| {
                !turn.requests_left(*copy, played).is_empty()
                    || turn.jobs().open_job(*copy).is_some()
            };
            played.probed = played.probed.iter().copied().filter(has_customer).collect();
        }
        // Workers may divide the items among them, and the same one may always win a race.
        let has_worked_on_item = |copy: &usize| {
            kind.done.iter().any(|(item, copies)| {
                (*item == played.item || is_item_rare) && copies.contains(copy)
            })
        };
        let is_one_enough = fleet.has_leader || fleet.is_scheduled;
        played.needs_each =
            fleet.is_service || !is_one_enough && played.probed.iter().all(has_worked_on_item);
        if round.row == NO_ANSWER && !played.needs_each && !played.probed.contains(&played.copy) {
            // After its time-out, the victim may stay the leader or win each race.
            played.probed.push(played.copy);
        }
        Self {
            pending: played.unserved(turn.jobs(), kind),
            due: VecMap::new(),
            is_abreast: round.hits_copy_with(Act::Kill) && !turn.plan.is_control,
            has_begun: false,
            waits_since: None,
            detour: Detour::default(),
            rests: Rests::default(),
            began: turn.now,
            marks: Vec::new(),
            last_calls: VecMap::new(),
        }
    }

    /// Returns whether the probe is over.
    pub fn turn(&mut self, round: &Round, played: &mut Played, turn: &mut Turn<'_>) -> bool {
        let fleet = turn.fleet(round);
        let kind = turn.kind(round);
        let before = self.pending.len();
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
        let patience = if comes_again { LEAST_STUCK } else { LONGEST_LEASE + SHORT_REST };
        let one_turn = fleet.period + kind.length;
        let end = healed + patience;
        let deadline = work_goes_on_by(turn.settings, round, &turn.plan.workload, healed);
        self.marks = deadline.into_iter().filter(|it| *it < end).chain([end]).collect();
        // The load may need some time to come to its next request for the item.
        let last_call_of = |copy: &usize| {
            let still_waits =
                turn.jobs().open_job(*copy).is_some_and(|it| it.began + one_turn < end);
            let awaits_request = fleet.is_service && !still_waits;
            self.last_calls.get(copy).copied().unwrap_or(if awaits_request {
                end + LEAST_STUCK
            } else {
                end
            })
        };
        let last_call = self.pending.iter().map(last_call_of).max().unwrap_or(end);
        if turn.is_past(last_call + EXTRA_TURNS * one_turn) {
            self.learn_from_repeats(round, played, turn);
            return true;
        }
        self.rests.turn(round, healed, turn);
        self.is_abreast &= self.pending.len() > 1 && !fleet.has_leader;
        if self.is_abreast && self.has_begun {
            turn.keep_abreast(&self.pending);
            self.detour.after_crash(round, played, turn);
        }
        if fleet.is_service {
            // The load gets the refusals of the round first.
            return turn.now > self.began && turn.is_past(healed) && !self.ask(round, played, turn);
        }
        self.arrange_workers(round, played, turn);
        false
    }

    /// Notes that the service refuses repeated requests, unless they may wait for a lock.
    /// A job releases its locks, and keeps its idempotency key.
    fn learn_from_repeats(&self, round: &Round, played: &Played, turn: &mut Turn<'_>) {
        let count = |role| turn.kind(round).steps.iter().filter(|it| it.role == role).count();
        let are_all_locks = count(Role::Take) <= count(Role::Release);
        let played = Played { ended: turn.now, ..played.clone() };
        turn.record.refuses_repeats |= self.pending.iter().any(|copy| {
            let is_refused = turn.jobs().latest(*copy).next().is_some_and(|(_, it)| it.is_refused);
            turn.record.has_refused_only_repeat(*copy, &played, turn.view.traffic)
                && !(is_refused && are_all_locks)
        });
    }

    /// Holds workers back, so that those which have not passed go together after a crash.
    /// The other ones wait for them.
    fn arrange_workers(&mut self, round: &Round, played: &Played, turn: &mut Turn<'_>) {
        if self.is_abreast && !self.has_begun {
            let ready = turn
                .at_start(round)
                .iter()
                .filter(|it| self.pending.contains(&it.unsent.copy))
                .count();
            self.has_begun = ready == self.pending.len()
                || turn.hold_workers(round, &self.pending, Duration::MAX) < ready;
        }
        // A lock need not be fair, so a worker that has had its turn waits a little for the others.
        let served = Vec::from_iter(
            played
                .probed
                .iter()
                .copied()
                .chain([played.copy])
                .filter(|it| !self.pending.contains(it)),
        );
        turn.hold_workers(round, &served, turn.plan.longest_stop);
    }

    /// Sends the requests that are due. Returns `false` if no request for the item is left.
    fn ask(&mut self, round: &Round, played: &Played, turn: &mut Turn<'_>) -> bool {
        let supply = |copy: &usize| (*copy, turn.supply(*copy, played, turn.plan.repeats_requests));
        let mut all = Vec::from_iter(self.pending.iter().map(supply));
        all.retain(|(_, supply)| !matches!(supply, Supply::None));
        if all.is_empty() {
            return false;
        }
        if !turn.commands.is_empty() {
            return true;
        }
        all.retain(|(copy, _)| self.due.get(copy).is_none_or(|due| turn.is_past(*due)));
        // Only a request at the end shows a stuck lock, so the last one waits until then.
        let mut reserved = Vec::new();
        for copy in &self.pending {
            let left = turn.requests_left(*copy, played);
            reserved.extend(left.first());
            let is_last = left.len() == 1 && turn.record.refuses_repeats;
            // The last request goes alone. Otherwise the other copy could be the one that refuses it.
            self.is_abreast &= !is_last;
            if is_last && !turn.is_past(self.marks[0]) {
                all.retain(|(other, _)| other != copy);
            }
        }
        let due_copies = all.len();
        let mut ready = Vec::new();
        let mut later = Vec::new();
        for (copy, supply) in all {
            match supply {
                Supply::Ready(command) => ready.push((copy, command)),
                Supply::Later(slot) => later.push(slot),
                Supply::Busy | Supply::None => {}
            }
        }
        let waited = turn.load_clock() - *self.waits_since.get_or_insert(turn.load_clock());
        let is_starting =
            |copy: &usize| !turn.listens(*copy) && turn.view.processes[*copy] != Process::Ended;
        let awaits_load = !later.is_empty() && waited < turn.fleet(round).period + LONGEST_WAIT;
        let may_join = self.pending.iter().any(is_starting) || awaits_load;
        let last_job_began_at = turn
            .fleet(round)
            .copies
            .clone()
            .filter_map(|copy| turn.jobs().open_job(copy))
            .map(|job| job.began)
            .max();
        // One job after the other needs fewer requests, since none is refused.
        let is_other_at_work = last_job_began_at
            .is_some_and(|it| !turn.is_past(it + turn.kind(round).length + EVERYDAY));
        if is_other_at_work {
            return true;
        }
        let awaits_other = self.is_abreast && ready.len() < due_copies && may_join;
        if ready.is_empty() || awaits_other {
            if !later.is_empty() {
                turn.advance_to(&[later, reserved].concat());
            }
            return true;
        }
        if !self.is_abreast {
            ready.truncate(1);
        }
        self.send_requests(ready, round, played, turn);
        true
    }

    /// Gives each of these copies its request, and notes when its next one is due.
    fn send_requests(
        &mut self,
        ready: Vec<(usize, Command)>,
        round: &Round,
        played: &Played,
        turn: &mut Turn<'_>,
    ) {
        let next_ask_at = next_request(round, played, &self.marks, turn);
        for (call, (copy, command)) in (turn.view.traffic.calls.len()..).zip(ready) {
            if !is_of_load(&command, turn) {
                turn.record.repeated_calls.push(call);
            }
            if self.marks.iter().all(|it| *it <= turn.now) {
                self.last_calls.entry(copy).or_insert(turn.now);
            }
            self.due.insert(copy, next_ask_at);
            turn.send(command);
        }
        self.has_begun = true;
        self.waits_since = None;
    }
}

/// Whether a command passes on a request that the load itself has sent.
fn is_of_load(command: &Command, turn: &Turn<'_>) -> bool {
    let Command::Forward(place) = command else { return false };
    turn.view.proxy.is_none_or(|it| it.requests[*place].number.is_some())
}
