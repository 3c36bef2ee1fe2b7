//! Lets two jobs meet once more if a fault has sent one of them down an error path.
//!
//! The run without faults does not have these steps, so they get no rounds of their own. Say that a
//! reset breaks `GET stock`, and the job tries again without its lock. It then waits before
//! `SET stock` until a rival is there too. Or a waiter deletes the old lock of a crashed copy. It
//! waits before `DEL lock` until its rival has taken over, and is in the middle of its work.
//!
//! Each of the two jobs waits for at most a short pause. It misses an error path that needs a
//! second error.

use tracing::debug;

use super::service::Supply;
use super::turn::{Next, Turn};
use crate::log::{Job, Played};
use crate::plan::{Role, Round};

/// A job on an error path.
#[derive(Clone, Copy)]
struct Stray {
    copy: usize,
    /// The id of the request before which it waits.
    request: u64,
}

#[derive(Default)]
pub struct Detour {
    stray: Option<Stray>,
    /// The id of the request before which its rival waits.
    rival: Option<u64>,
    has_asked: bool,
}

impl Detour {
    pub const fn has_begun(&self) -> bool {
        self.stray.is_some()
    }

    /// The job that a reset has hit may still go on to its write. A service then gets a new rival.
    pub fn after_reset(
        &mut self,
        round: &Round,
        rivals: &[usize],
        played: &Played,
        turn: &mut Turn<'_>,
    ) {
        let middle = &turn.kind(round).middle().id;
        let is_stray = |next: &Next<'_>, job: &Job| {
            next.unsent.copy == played.copy && next.step.shape == middle.shape && job.work.is_none()
        };
        let waits = self.turn(round, &is_stray, played, turn);
        let may_ask = turn.fleet(round).is_service && !round.is_alone && turn.commands.is_empty();
        let Some(&rival) = rivals.first().filter(|_| waits && may_ask && !self.has_asked) else {
            return;
        };
        let may_repeat = false;
        match turn.supply(rival, played, may_repeat) {
            Supply::Ready(command) => {
                self.has_asked = true;
                turn.send(command);
            }
            Supply::Later(slot) => turn.advance_to(&[slot]),
            Supply::Busy | Supply::None => {}
        }
    }

    /// After a crash, a refused job may change the lock that it has not got.
    pub fn after_crash(&mut self, round: &Round, played: &Played, turn: &mut Turn<'_>) {
        let roles = &turn.plan.workload.roles;
        let is_stray = |next: &Next<'_>, job: &Job| {
            let changes_lock =
                matches!(roles.of(&next.unsent.request), Role::Release | Role::Renewal);
            let is_first_of_shape = next.step.nth == 0;
            changes_lock && is_first_of_shape && job.is_refused && job.locks == 0
        };
        self.turn(round, &is_stray, played, turn);
    }

    /// Holds the job on the error path until a rival is in the middle of its work. It then holds
    /// that rival until the job is there too.
    /// Returns whether the job on the error path still waits for its rival.
    fn turn(
        &mut self,
        round: &Round,
        is_stray: &dyn Fn(&Next<'_>, &Job) -> bool,
        played: &Played,
        turn: &mut Turn<'_>,
    ) -> bool {
        let find = |test: &dyn Fn(&Next<'_>, &Job) -> bool| {
            let is_found = |next: &&Next<'_>| {
                let job = turn.jobs().open_job(next.unsent.copy).filter(|_| !next.begins_job);
                job.is_some_and(|it| played.may_be_on_item(it) && test(next, it))
            };
            turn.next.iter().find(is_found).map(|it| it.unsent)
        };
        if self.stray.is_none() {
            self.stray = find(is_stray).map(|it| Stray { copy: it.copy, request: it.id });
        }
        let Some(Stray { copy, request }) = self.stray else { return false };
        let middle = turn.kind(round).middle().id.shape;
        let rival_in_middle = || find(&|it, _| it.step.shape == middle && it.unsent.copy != copy);
        let stray_in_middle = || find(&|it, _| it.step.shape == middle && it.unsent.copy == copy);
        if self.rival.is_none()
            && let Some(rival) = rival_in_middle()
        {
            debug!(at = %turn.now, copy = copy + 1, "a job on an error path meets its rival");
            self.rival = Some(rival.id);
        }
        let have_both_read = self.rival.is_some() && stray_in_middle().is_some();
        let held = turn.view.unsent.iter().find(|it| it.id == self.rival.unwrap_or(request));
        let waits =
            !have_both_read && held.is_some_and(|it| turn.hold_copy(it, turn.plan.longest_stop));
        if !waits {
            self.stray = None;
            self.rival = None;
        }
        waits && self.rival.is_none()
    }
}
