//! Plays a round of an outage again if its rival has come too late for the job's wait.
//!
//! Say that the rival's first try fails on a broken connection, and it asks again after 2 s. If the
//! job works for longer than that, the server restarts so much earlier in that work.
//!
//! A rival behind a partition may wait for several timeouts. It can start even before the job.

use std::time::Duration;

use fencepost_product::Act;

use super::State;
use crate::log::Played;
use crate::plan::Role;
use crate::schedule::rounds::current::Current;
use crate::schedule::rounds::outage::{Outage, time_until_back};
use crate::schedule::rounds::turn::Turn;

/// How the next try of a round brings its two jobs together.
#[derive(Clone, Copy)]
pub enum Aim {
    /// The times that they have needed on their sides of a partition.
    Starts { job_to_step: Duration, rival_to_data: Duration },
    /// The outage strikes this long after the job has begun its work.
    InWork(Duration),
}

impl State {
    /// Voids a round in which the two jobs got the lock one after the other, if a second try can
    /// do better.
    pub(super) fn aim_again(&mut self, current: &Current, played: &mut Played, turn: &Turn<'_>) {
        let is_first_try = current.holder.is_some() && current.rival_starts.is_none();
        if is_first_try && let Some(aim) = aim(current, played, turn) {
            played.is_void = true;
            self.aims.insert(current.entry, aim);
        }
    }

    /// Begins the outage and starts the rival, if [`Aim::InWork`] is due.
    pub(super) fn strike_early(&self, current: &mut Current, turn: &mut Turn<'_>) {
        let round = &turn.plan.list[current.entry];
        let Some(&Aim::InWork(after)) = self.aims.get(&current.entry) else { return };
        let Some(victim) = current.pair.victim.filter(|_| current.rival_starts.is_none()) else {
            return;
        };
        let first = turn.kind(round).after_grant().map(|it| &it.id);
        let mut steps = turn.jobs().open_job(victim).into_iter().flat_map(|it| &it.steps);
        let step = steps.find(|it| Some(&it.id) == first);
        let began = step.map(|it| turn.view.traffic.exchanges[it.exchange].sent);
        if began.is_some_and(|it| it >= self.since && turn.is_past(it + after)) {
            current
                .outage
                .get_or_insert_with(|| Outage::new(round, victim, turn))
                .strike(round, turn);
            current.rival_starts = Some(turn.now + time_until_back(round, turn));
        }
    }
}

fn aim(current: &Current, played: &Played, turn: &Turn<'_>) -> Option<Aim> {
    let round = &turn.plan.list[current.entry];
    let kind = turn.kind(round);
    let outage_ended = played.outage_ended?;
    let entry = played.rival_at_data(turn.jobs(), turn.view.traffic, kind);
    let waited_until = played.began + played.size;
    if entry.is_some_and(|it| it <= waited_until) {
        return None;
    }
    if round.row.act == Act::CutWithClient {
        return Some(Aim::Starts {
            job_to_step: played.began.saturating_since(current.job_starts?),
            rival_to_data: entry.filter(|it| *it < outage_ended)?.saturating_since(played.began),
        });
    }
    // A refusal counts too, since the job's copy may have taken the lock anew by then.
    let rivals = played.rivals(turn.jobs(), false, turn.now);
    let mut requests =
        rivals.flat_map(|it| &it.exchanges).map(|it| &turn.view.traffic.exchanges[*it]);
    let next_try = requests.find(|it| {
        it.sent > waited_until
            && it.is_answered
            && turn.plan.workload.roles.of(&it.request) == Role::Take
    })?;
    let wait = turn.plan.longest_stop;
    let can_lose_lock = round.is_quick_restart(wait) || round.awaits_failover();
    let work = kind.middle().offset.saturating_sub(kind.after_grant()?.offset);
    // The rival shall come in the middle of the job's wait.
    let after = (work + wait / 2).checked_sub(next_try.sent.saturating_since(played.began))?;
    (can_lose_lock && after < work && round.step == kind.middle().id).then_some(Aim::InWork(after))
}
