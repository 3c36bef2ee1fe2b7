//! Makes the faults of one round, one after the other, and lets the rival come meanwhile.
//!
//! A round becomes a queue of effects, each with its longest time. A pause of 10 minutes is `Pause`
//! and then `Rest`. If the lease ends after 30 s and a rival does its work, the pause ends there.
//! `Rest` then gives the job the time for its write.
//!
//! It does not judge the result. A clock step, a lost host and a dead server last through the
//! probe, so the caller has to end them.

use std::collections::VecDeque;
use std::time::Duration;

use fencepost_core::machine::ConnectionId;
use fencepost_faults::{Action, Groups};
use fencepost_product::{Act, Need, Target};
use fencepost_search::table::{EVERYDAY, NO_ANSWER, SIGTERM, has_margin};
use fencepost_search::{INSTANT, Phase, fault, is_cut};
use fencepost_world::SimTime;
use fencepost_world::history::FaultId;
use tracing::debug;

use super::detour::Detour;
use super::outage::{Outage, time_to_settle};
use super::service::Supply;
use super::turn::{LAST_CALL, Pair, Turn};
use crate::bounds::GRACE;
use crate::log::{AT_ONCE, Exchange, Job, Played};
use crate::plan::{Order, Prelude, Role, Round, Workload};
use crate::schedule::injected::COPY_RESTARTS_AFTER;
use crate::schedule::view::{Command, ORDER, Process, Unsent};
use crate::time::{OPEN, TICK};

/// A job mostly tries again within this time after an error.
const BACKOFF: Duration = Duration::from_secs(5);
/// Each broken connection of a service fails one request. So the rival of an early job asks so often
/// without a wait.
pub const QUICK_ASKS: u32 = 5;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Effect {
    Pause,
    /// The request waits, and its process runs on.
    Late,
    Cut,
    SlowDisk,
    SlowMessages,
    Reset,
    Crash,
    LateAndCrash,
    HostLost,
    Clock(Act, Target),
    Sigterm,
    NoAnswer,
    ServerDown,
    SplitVote,
    Abreast,
    /// The servers fail, and the job waits for its rival.
    Outage,
    /// The job goes on, and the outage too.
    RestOfOutage,
    /// The servers come to agree again.
    Settling,
    /// The job goes on to its end.
    Rest,
}

/// The request at which a fault begins.
#[derive(Clone, Debug, Default)]
pub struct Hit {
    pub copy: usize,
    pub server: String,
    pub request: String,
    /// Its id, if it is still unsent.
    pub unsent: Option<u64>,
    /// Its connection, if it is sent.
    pub connection: Option<ConnectionId>,
    /// The place of its job, unless the job begins with it.
    pub job: Option<usize>,
}

pub struct Faults {
    hit: Hit,
    /// The effects that are not over, each with its longest time.
    effects: VecDeque<(Effect, Duration)>,
    /// When the first of the effects began, and the fault that ends with it.
    since: Option<SimTime>,
    current: Option<FaultId>,
    /// The faults that end after the probe.
    pub lasting: Vec<FaultId>,
    /// How many further jobs the rival has begun, and when it began the last one.
    asks: u32,
    last_ask_at: SimTime,
    detour: Detour,
    outage: Option<Outage>,
    /// Whether the round is void only because no worker came for the item in time.
    may_have_sleeper: bool,
}

impl Faults {
    pub fn new(round: &Round, hit: Hit, outage: Option<Outage>, turn: &Turn<'_>) -> Self {
        let rest = turn.kind(round).length + EVERYDAY;
        let first = first_effect(round, rest, turn);
        let clock = (Effect::Clock(Act::ClockAhead, Target::AllServers), round.then.clock);
        let later = [
            clock,
            (Effect::Pause, round.then.pause),
            (Effect::Late, round.then.late),
            (Effect::Cut, round.then_cut),
            (Effect::SplitVote, round.split_vote),
        ];
        let mut effects = VecDeque::new();
        if !turn.plan.is_control {
            // The world would get the end of such a fault before it has begun, and keep the fault.
            let is_empty = has_margin(&round.row) && first.1.is_zero();
            effects.extend((!is_empty).then_some(first));
            if outage.is_some() {
                effects.push_back((Effect::RestOfOutage, OPEN));
                effects.extend(
                    (!round.kills_master())
                        .then(|| (Effect::Settling, time_to_settle(round, turn))),
                );
            }
            effects.extend(later.into_iter().filter(|(_, length)| !length.is_zero()));
        }
        effects
            .push_back((Effect::Rest, if may_retry(round, turn) { rest + BACKOFF } else { rest }));
        Self {
            hit,
            effects,
            since: None,
            current: None,
            lasting: Vec::new(),
            asks: 0,
            last_ask_at: turn.now,
            detour: Detour::default(),
            outage,
            may_have_sleeper: false,
        }
    }

    /// Stops a job that goes on to its write after a reset. Returns whether its rival may begin.
    /// A refused worker may not ask again for long, so it waits for that moment.
    pub fn follow_retry(
        &mut self,
        round: &Round,
        pair: &Pair,
        played: &Played,
        turn: &mut Turn<'_>,
    ) -> bool {
        if !may_retry(round, turn) {
            return true;
        }
        if turn.now > played.began {
            self.detour.after_reset(round, &pair.rivals, played, turn);
        }
        turn.fleet(round).is_service
            || self.detour.has_begun()
            || turn.is_past(played.began + turn.plan.longest_stop)
    }

    /// Begins and ends the effects in their order, and notes their times in `played`.
    /// Returns whether the faults are over, and the job has had the time to end.
    pub fn turn(
        &mut self,
        round: &Round,
        pair: &Pair,
        played: &mut Played,
        turn: &mut Turn<'_>,
    ) -> bool {
        // The rival stays in the middle of its work until the job is done.
        for rival in rivals_at_stop(round, played, turn) {
            turn.hold_copy(rival, turn.plan.longest_stop);
        }
        while let Some(&(effect, length)) = self.effects.front() {
            if self.since.is_none() {
                // The log counts the copies from 1.
                let copy = self.hit.copy + 1;
                debug!(at = %turn.now, copy, ?effect, ?length, "a fault begins");
                self.begin(effect, length, round, turn);
            }
            let since = *self.since.get_or_insert(turn.now);
            let lasts =
                self.lasts(effect, round, pair, played, turn) && !turn.is_past(since + length);
            // The world has not begun a fault of this instant yet, so an end would miss it.
            let is_new = self.current.is_some() && turn.now == since;
            if lasts || is_new && !turn.is_past(since + TICK) {
                let end = match &self.outage {
                    Some(it) if effect == Effect::RestOfOutage && self.last_ask_at <= it.back => {
                        it.back + 2 * LAST_CALL
                    }
                    _ => since + length,
                };
                if effect != Effect::Settling || turn.is_at_work(played) {
                    self.ask_again(end, round, pair, played, turn);
                }
                return false;
            }
            let is_first_fault = since == played.began && effect != Effect::Rest;
            if self.outage.is_some() {
                self.end_part_of_outage(effect, round, pair, played, turn);
            } else if is_first_fault {
                played.size = if round.is_delay() || effect == Effect::Cut {
                    turn.now.saturating_since(since).min(round.size)
                } else {
                    round.size
                };
            }
            if effect == Effect::Sigterm {
                // A new copy takes the place of the old one, however that has ended.
                self.begin(Effect::Crash, length, round, turn);
            }
            self.end_effect(played, turn);
        }
        played.healed.get_or_insert(turn.now);
        true
    }

    /// Notes what an effect of an outage has reached. A dead master stays dead through the probe.
    fn end_part_of_outage(
        &mut self,
        effect: Effect,
        round: &Round,
        pair: &Pair,
        played: &mut Played,
        turn: &mut Turn<'_>,
    ) {
        let Some(outage) = &mut self.outage else { return };
        let facts = &turn.settings.servers.facts;
        let needs_rival = match effect {
            Effect::Outage => {
                played.size = turn.now.saturating_since(played.began);
                played.is_void |=
                    round.prelude == Prelude::TwoMasters && outage.keeps_rivals(played.began, turn);
                // An ensemble answers nobody during its election.
                round.is_quick_restart(turn.plan.longest_stop) && facts.leader_event.is_none()
                    || round.prelude == Prelude::TwoMasters && self.hit.unsent.is_some()
            }
            Effect::RestOfOutage => {
                played.outage_ended = Some(turn.now);
                let needs_master = round.row.act == Act::Failover
                    || round.kills_master()
                    || round.prelude == Prelude::TwoMasters;
                played.lacks_new_master =
                    needs_master && facts.has(Need::Replicas) && !outage.has_new_master(turn);
                match round.kills_master() {
                    true => self.lasting.append(&mut outage.open),
                    false => outage.heal(turn),
                }
                false
            }
            _ => false,
        };
        // A rival that only waits after its error, or for its restart, has come all the same.
        let waits = |copy: &usize| {
            turn.jobs().open_job(*copy).is_some() || turn.view.processes[*copy] == Process::Restarts
        };
        let is_slow = match pair.requests {
            Some(_) => self.asks > 0 || pair.rivals.iter().any(waits),
            None => played.item.is_none() || turn.fleet(round).has_leader,
        };
        let restarted = outage.master.as_ref().filter(|_| round.prelude != Prelude::TwoMasters);
        if needs_rival
            && !is_slow
            && !played.has_answered_rival(restarted, turn.jobs(), turn.view.traffic)
        {
            self.may_have_sleeper =
                !played.is_void && pair.requests.is_none() && restarted.is_some();
            played.is_void = true;
        }
    }

    /// Lets a round count if its rival has only slept through the job's wait, and has then come for
    /// the same item.
    pub fn count_sleeper(&self, played: &mut Played, turn: &Turn<'_>) {
        let Some(outage) = self.outage.as_ref().filter(|_| self.may_have_sleeper) else { return };
        let has_reply = |job: &&Job| {
            let mut own = job.exchanges.iter().map(|it| &turn.view.traffic.exchanges[*it]);
            own.any(|it| {
                it.is_answered
                    && it.sent >= played.began
                    && Some(&it.server) == outage.master.as_ref()
            })
        };
        let mut rivals =
            turn.jobs().all[played.first_job..].iter().filter(|it| it.copy != played.copy);
        played.is_void = rivals.find(has_reply).is_none_or(|it| it.item != played.item);
    }

    /// Ends the first of the effects. The job goes on once no fault is left.
    fn end_effect(&mut self, played: &mut Played, turn: &mut Turn<'_>) {
        if let Some(fault) = self.current.take() {
            turn.commands.end(fault);
        }
        self.since = None;
        self.effects.pop_front();
        if let Some(&(next @ (Effect::Rest | Effect::RestOfOutage), _)) = self.effects.front() {
            let was_held = self.hit.unsent.is_some_and(|it| turn.waits.requests.remove(&it));
            if was_held {
                turn.waits.copies.remove(&self.hit.copy);
            }
            if next == Effect::Rest {
                played.healed.get_or_insert(turn.now);
            }
        }
    }

    fn begin(&mut self, effect: Effect, length: Duration, round: &Round, turn: &mut Turn<'_>) {
        let settings = turn.settings;
        let Hit { copy, server, unsent, .. } = &self.hit;
        let node = settings.copies[*copy].clone();
        let servers = [&settings.servers.facts.servers[..], &settings.servers.real].concat();
        let apart = |other: Vec<String>| Groups { one: vec![node.clone()], other };
        let mut begin = |length, action| turn.commands.begin(fault(Duration::ZERO, length, action));
        let late =
            |message| Action::HoldMessage { from: node.clone(), to: server.clone(), message };
        // Before a write, the fault spares the server of that write.
        // The job may then write without its lock.
        let others = Vec::from_iter(servers.iter().filter(|it| *it != server).cloned());
        let is_before = round.phase == Phase::BeforeSending;
        let lock_servers = &settings.servers.facts.servers;
        let dead = dying_server(server, lock_servers, round, &turn.plan.workload);
        match effect {
            Effect::Pause => self.current = Some(begin(Some(OPEN), Action::Pause { node })),
            Effect::Late => self.current = Some(begin(Some(OPEN), late(Some(ORDER.to_owned())))),
            Effect::Cut => {
                let cut_off = if round.row.act == Act::CutFromServers { others } else { servers };
                self.current = Some(begin(Some(OPEN), Action::Partition(apart(cut_off))));
            }
            Effect::SlowMessages => {
                let delay = Action::Delay { groups: apart(servers), by: round.size };
                self.current = Some(begin(Some(OPEN), delay));
            }
            Effect::Reset if round.resets_one_connection() => {
                if let Some(connection) = self.hit.connection {
                    turn.commands.push(Command::ResetAtAnswer(*copy, connection));
                }
            }
            Effect::Reset => {
                let reset = if is_before { others } else { vec![server.clone()] };
                begin(None, Action::DropConnection(apart(reset)));
            }
            Effect::Crash => _ = begin(Some(COPY_RESTARTS_AFTER), Action::Crash { node }),
            Effect::LateAndCrash => {
                begin(Some(length), late(None));
                // Two instants lead from the moment before a sending to the moment after it.
                let after_sending = 2 * INSTANT;
                turn.commands.begin(fault(
                    after_sending,
                    Some(COPY_RESTARTS_AFTER),
                    Action::Crash { node },
                ));
            }
            Effect::HostLost => self.lasting.push(begin(Some(OPEN), Action::PowerLoss { node })),
            Effect::Clock(act, target) => {
                let nanos = i64::try_from(length.as_nanos()).unwrap_or(i64::MAX);
                let by_nanos = if act == Act::ClockAhead { nanos } else { -nanos };
                let nodes = match target {
                    Target::Client => vec![node],
                    Target::Rivals => {
                        settings.copies.iter().filter(|it| **it != node).cloned().collect()
                    }
                    _ => servers,
                };
                for node in nodes {
                    self.lasting.push(begin(Some(OPEN), Action::ClockJump { node, by_nanos }));
                }
            }
            Effect::ServerDown => {
                let death = |node| match round.row.act {
                    Act::Kill => Action::Crash { node },
                    _ => Action::PowerLoss { node },
                };
                self.lasting.extend(dead.map(|it| begin(Some(OPEN), death(it.clone()))));
            }
            Effect::SplitVote => {
                let mut living = settings.servers.facts.servers.clone();
                living.retain(|it| Some(it) != dead);
                let second_half = living.split_off(living.len() / 2);
                self.current = Some(begin(Some(OPEN), Action::Partition(apart(second_half))));
            }
            Effect::Sigterm => turn.commands.push(Command::Terminate(*copy)),
            Effect::NoAnswer => {
                unsent.iter().for_each(|it| turn.commands.push(Command::Silence(*it)))
            }
            Effect::SlowDisk => turn.waits.stall = Some((server.clone(), turn.now + length)),
            Effect::Outage => self.outage.iter_mut().for_each(|it| it.strike(round, turn)),
            Effect::Abreast | Effect::RestOfOutage | Effect::Settling | Effect::Rest => {}
        }
    }

    /// Keeps up an effect for this turn. Returns `false` if it has shown all that it can.
    fn lasts(
        &self,
        effect: Effect,
        round: &Round,
        pair: &Pair,
        played: &Played,
        turn: &mut Turn<'_>,
    ) -> bool {
        let kind = turn.kind(round);
        let copy = self.hit.copy;
        let awaits_rival = self.awaits_rival(round, pair, played, turn);
        let runs = turn.view.processes[copy] == Process::Runs;
        let is_at_work = turn.is_at_work(played);
        let awaits_servers = matches!(effect, Effect::RestOfOutage | Effect::Settling);
        if awaits_servers && !awaits_rival && !is_at_work {
            turn.slow_workers(round);
        }
        match effect {
            // A rival needs time to get around the dead server while the job has its lock.
            Effect::ServerDown if round.step != kind.middle().id => false,
            Effect::Outage if self.hit.unsent.is_none() => false,
            Effect::RestOfOutage => self.outage.as_ref().is_some_and(|outage| {
                // The work of a rival ends only an outage that the servers have noticed.
                let may_end_early = (is_cut(round.row.act) || round.kills_master())
                    && (turn.now >= outage.back || outage.has_new_master(turn));
                (awaits_rival || !may_end_early) && !turn.is_past(outage.over)
            }),
            Effect::Pause | Effect::Late | Effect::ServerDown | Effect::Outage => {
                turn.waits.requests.extend(self.hit.unsent);
                turn.waits.copies.extend((effect != Effect::Late).then_some(copy));
                awaits_rival
            }
            Effect::Cut if round.order == Order::RivalReads && round.row.act == Act::Cut => {
                // TCP would repeat the request seconds after the cut, when the rival has long written.
                // A request that waits in its socket stands for a repetition just after the cut.
                turn.waits.requests.extend(self.hit.unsent);
                awaits_rival
            }
            Effect::Cut => awaits_rival || round.size <= EVERYDAY,
            Effect::SlowDisk | Effect::LateAndCrash | Effect::SplitVote | Effect::Settling => true,
            Effect::Sigterm => {
                let is_early = !turn.is_past(played.began + kind.length + turn.plan.longest_stop);
                if runs && awaits_rival && is_early {
                    self.hold_writes(round, turn);
                }
                runs
            }
            Effect::Abreast => {
                turn.keep_abreast(&[&[copy], &pair.rivals[..]].concat());
                is_at_work
            }
            Effect::SlowMessages | Effect::Rest => {
                is_at_work && (!round.ends_copy() || turn.plan.is_control)
            }
            Effect::Reset
            | Effect::Crash
            | Effect::HostLost
            | Effect::Clock(..)
            | Effect::NoAnswer => false,
        }
    }

    /// Whether a longer fault can still bring the rival as far as the round needs it.
    fn awaits_rival(&self, round: &Round, pair: &Pair, played: &Played, turn: &Turn<'_>) -> bool {
        let is_blocked =
            !round.is_sum() && pair.rivals.iter().any(|it| is_write_blocked(*it, turn));
        let has_read = rivals_at_stop(round, played, turn).any(|rival| {
            turn.jobs().open_job(rival.copy).is_none_or(|it| played.may_be_on_item(it))
        });
        let may_write_at_once = round.is_early
            && round.order == Order::RivalReads
            && played.has_rival_read(turn.jobs(), turn.view.traffic, turn.kind(round), turn.now);
        !(self.has_rival_worked(round, played, turn) || is_blocked || has_read || may_write_at_once)
    }

    fn has_rival_worked(&self, round: &Round, played: &Played, turn: &Turn<'_>) -> bool {
        let jobs = turn.jobs();
        let worked = jobs.worked.iter().rev().map(|it| &jobs.all[*it]);
        let began = if round.is_early { played.job_began(jobs) } else { played.began };
        let since_fault = worked.take_while(|job| job.work.is_some_and(|it| it.at > began));
        // A job that has yet to ask for its lock would be refused before the rival's release.
        let has_asked = played.job.is_some_and(|it| jobs.all[it].first_take.is_some());
        let is_in_way = |rival: &Job| {
            let has_lock = rival.locks > 0 && !rival.is_over;
            !has_asked && has_lock && turn.now <= rival.last + turn.kind(round).length
        };
        // Rival 0 is the one that is most like the job.
        let has_other_kind_of_rival = round.rival > 0;
        let is_rival =
            |job: &Job| played.may_be_on_item(job) || has_other_kind_of_rival && job.call.is_some();
        let needed = round.jobs_of_rivals();
        since_fault
            .filter(|job| job.copy != self.hit.copy && !is_in_way(job) && is_rival(job))
            .filter(|job| !may_write_more(job, turn))
            .count()
            >= needed
    }

    /// A write takes no virtual time, so no signal handler could run while the job still writes.
    fn hold_writes(&self, round: &Round, turn: &mut Turn<'_>) {
        let kind = turn.kind(round);
        for next in turn.next.iter().filter(|it| it.unsent.copy == self.hit.copy) {
            let step = kind.place_of(&next.step).map(|it| &kind.steps[it]);
            if step.is_some_and(|it| it.role == Role::Write || it.commits_data) {
                turn.hold(next.unsent, turn.plan.longest_stop);
            }
        }
    }

    /// A rival of a service asks again at once, since its refusal may have freed the lock. It then
    /// doubles its waits, and comes a last time just before `end`. A worker asks again by itself.
    fn ask_again(
        &mut self,
        end: SimTime,
        round: &Round,
        pair: &Pair,
        played: &Played,
        turn: &mut Turn<'_>,
    ) {
        if pair.requests.is_none() || turn.plan.is_control {
            return;
        }
        let Some(&rival) = pair.rivals.first() else { return };
        let last_call_at = SimTime::after(end.elapsed().saturating_sub(LAST_CALL));
        // The waits stop growing at about a quarter of the fault, or of the job if that is longer.
        let longest_wait = turn.kind(round).length.max(round.size) / 4 + EVERYDAY;
        let wait = self.last_ask_at.saturating_since(played.began).max(EVERYDAY).min(longest_wait);
        // The rival of an early job has had its request before that job.

        let follows_outage = round.is_early && self.asks == 0;
        let is_quick_retry = round.is_early && self.asks < QUICK_ASKS;
        let back = self.outage.as_ref().filter(|_| follows_outage).map(|it| it.back + LAST_CALL);
        let due_at = if self.asks == 0 || is_quick_retry {
            back.unwrap_or(played.began)
        } else {
            (self.last_ask_at + wait).min(last_call_at)
        };
        // A job with long work runs on during a cut. The rival also comes just before its write.
        let to_write = turn.kind(round).middle().offset.saturating_sub(LAST_CALL);
        let before_write = played.job.map(|it| turn.jobs().all[it].began + to_write);
        let is_ahead = |at: &SimTime| *at > self.last_ask_at.max(played.began + EVERYDAY);
        let due_at = before_write.filter(is_ahead).map_or(due_at, |it| it.min(due_at));
        let last_job = turn.jobs().latest(rival).next();
        let is_refused =
            last_job.is_some_and(|(place, job)| place >= played.first_job && job.work.is_none());
        let goes_on = round.jobs_of_rivals() > 1 && !self.has_rival_worked(round, played, turn);
        let may_ask = (is_refused || goes_on || follows_outage)
            && self.last_ask_at < last_call_at
            && turn.commands.is_empty();
        turn.waits.needs_load |= follows_outage;
        if !may_ask || !turn.is_past(due_at) {
            return;
        }
        let may_repeat = false;
        match turn.supply(rival, played, may_repeat) {
            Supply::Ready(command) => {
                self.asks += 1;
                self.last_ask_at = turn.now;
                turn.send(command);
            }
            Supply::Later(slot) if round.step == turn.kind(round).middle().id => {
                turn.advance_to(&[slot])
            }
            _ => {}
        }
    }
}

/// Whether a job that has done its work may still turn into one of a kind with further writes.
/// A fault that ended now would keep those writes out of its race.
fn may_write_more(job: &Job, turn: &Turn<'_>) -> bool {
    let workload = &turn.plan.workload;
    let Some(own) = job.work.filter(|_| !job.is_over).map(|it| &workload.kinds[it.kind]) else {
        return false;
    };
    workload.kinds.iter().enumerate().any(|(place, kind)| {
        let has_more = own.writes.is_subset(&kind.writes) && own.writes != kind.writes;
        let is_in_time = turn.now <= job.last + kind.length.saturating_sub(own.length) + AT_ONCE;
        kind.fleet == own.fleet && has_more && is_in_time && workload.recurs(place)
    })
}

/// Returns the requests with which rivals have come to [`Round::rival_stop`].
fn rivals_at_stop<'t>(
    round: &Round,
    &Played { copy, began, .. }: &Played,
    turn: &Turn<'t>,
) -> impl Iterator<Item = &'t Unsent> + use<'t> {
    let worked = turn.jobs().worked.iter().rev().map(|it| &turn.jobs().all[*it]);
    let since_fault = worked.take_while(|job| job.work.is_some_and(|it| it.at > began));
    let is_last_job =
        since_fault.filter(|it| it.copy != copy).count() + 1 >= round.jobs_of_rivals();
    let stop = round.rival_stop(turn.kind(round)).filter(|_| is_last_job);
    let all = turn.next.iter().filter(move |it| it.unsent.copy != copy && Some(&it.step) == stop);
    all.map(|it| it.unsent)
}

/// Returns the effect of a round's row, and its longest time. A job needs `rest` to end.
fn first_effect(round: &Round, rest: Duration, turn: &Turn<'_>) -> (Effect, Duration) {
    let zero = Duration::ZERO;
    match round.row.act {
        // The two jobs also wait for each other. The factor 2 is a rough allowance for that.
        // With much less, they would go out of step before their last requests.
        _ if round.order == Order::Abreast => (Effect::Abreast, 2 * rest),
        _ if round.row == SIGTERM => (Effect::Sigterm, GRACE),
        _ if round.row == NO_ANSWER => (Effect::NoAnswer, zero),
        _ if round.keeps_server_down() => (Effect::ServerDown, turn.plan.longest_stop),
        _ if round.is_outage() => (Effect::Outage, turn.plan.longest_stop),
        Act::Pause => (Effect::Pause, round.size),
        Act::LateWrite if round.ends_copy() => (Effect::LateAndCrash, round.size),
        Act::LateWrite => (Effect::Late, round.size),
        Act::Cut | Act::CutFromServers => (Effect::Cut, round.size),
        Act::SlowDisk => (Effect::SlowDisk, round.size),
        Act::SlowMessage => {
            // Each step has a request and an answer.
            let messages = 2 * turn.kind(round).steps.len() as u32;
            (Effect::SlowMessages, round.size.saturating_mul(messages))
        }
        Act::Reset => (Effect::Reset, zero),
        Act::Kill => (Effect::Crash, zero),
        Act::PowerLoss => (Effect::HostLost, zero),
        act @ (Act::ClockAhead | Act::ClockBehind) => {
            (Effect::Clock(act, round.row.target), round.size)
        }
        _ => (Effect::Rest, zero),
    }
}

/// Returns the server that dies, if a round with a fault at `hit_server` keeps one down.
fn dying_server<'s>(
    hit_server: &str,
    lock_servers: &'s [String],
    round: &Round,
    workload: &Workload,
) -> Option<&'s String> {
    // A program may choose the server of a lock by its item.
    let is_known =
        workload.kinds.iter().flat_map(|kind| &kind.steps).any(|step| step.server == hit_server);
    let is_in_middle = || round.step == workload.kinds[round.kind].middle().id;
    if !is_known
        && !is_in_middle()
        && let Some(server) = lock_servers.iter().find(|it| it.as_str() == hit_server)
    {
        return Some(server);
    }
    workload.server_to_stop(round.row.target, lock_servers)
}

/// Whether the fault is only a reset of one of the job's own requests.
fn may_retry(round: &Round, turn: &Turn<'_>) -> bool {
    let is_plain = !round.is_sum() && round.hits_waiter.is_none();
    round.row.act == Act::Reset && is_plain && !turn.plan.is_control
}

/// A write that waits for the job's own transaction gets no further, however long the fault lasts.
fn is_write_blocked(rival: usize, turn: &Turn<'_>) -> bool {
    let Some(&last) = turn.jobs().open_job(rival).and_then(|it| it.exchanges.last()) else {
        return false;
    };
    let Exchange { request, sent, is_answered, .. } = &turn.view.traffic.exchanges[last];
    let waits = !is_answered && *sent + EVERYDAY < turn.now;
    let is_plain_sql = || request.statement.is_sql() && !request.is_opaque();
    waits && is_plain_sql() && turn.plan.workload.roles.of(request) == Role::Write
}
