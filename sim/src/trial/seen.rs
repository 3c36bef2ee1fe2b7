//! Fits the judge's verdict to what fencepost can see of a real program. The judge takes each note for a fact, but some
//! notes of a copy are inferred from its requests.

use std::time::Duration;

use fencepost_search::{Phase, State};

use super::Settings;
use super::beliefs::Beliefs;
use super::bounds::Expiry;
use super::observations::Observations;
use super::steps::Step;
use crate::backends::protocol::RequestForm;
use crate::judge::ViolationKind::{LongWait, StaleWrite, StuckLock, TwoHolders};
use crate::judge::{Unjudged, Verdict, Violation, ViolationKind};
use crate::world::history::RecordId;
use crate::world::{Run, SimTime};

pub struct Seen<'s> {
    pub settings: &'s Settings,
    pub beliefs: &'s Beliefs,
    pub observations: &'s Observations,
    pub steps: &'s [Step],
    pub run: &'s Run,
    /// From then on, the run only waited for its last holder.
    pub closed: SimTime,
}

impl Seen<'_> {
    /// Takes out the violations that rest on a guess. Returns a warning if a long wait was that of a standby.
    pub fn drop_unfounded(
        &self,
        verdict: &mut Verdict,
        max_wait: Option<Duration>,
    ) -> Option<String> {
        let mut leave_open = |kinds: [ViolationKind; 2], reason: &str| {
            verdict.violations.retain(|it| !kinds.contains(&it.kind));
            verdict.unjudged.retain(|it| !kinds.contains(&it.kind));
            verdict.unjudged.extend(kinds.map(|kind| Unjudged::new(kind, reason.to_owned())));
        };
        if self.settings.infers_holds {
            leave_open([TwoHolders, StaleWrite], "no copy printed `fencepost: acquired`");
        }
        if self.settings.infers_jobs {
            leave_open([StuckLock, LongWait], "no copy printed `fencepost: acquired`");
        }
        // The script of a job queue also runs when there is no job.
        if self.beliefs.expiry() == Expiry::Unknown
            && matches!(self.beliefs.form(), Some(RequestForm::Script(_)))
        {
            leave_open(
                [StuckLock, LongWait],
                "fencepost cannot see the lease, or tell a copy that waits from an idle one",
            );
        }
        // `POST /take` needs no lock, so it cannot be stale.
        let has_writes =
            self.observations.has_token_on_order || self.observations.has_order_without_token;
        verdict.violations.retain(|it| match it.kind {
            StaleWrite => has_writes,
            LongWait | StuckLock => it.at <= self.closed,
            _ => true,
        });
        let is_standby = |it: &mut Violation| {
            it.kind == LongWait && max_wait.is_some_and(|wait| self.has_leader(it.at, wait))
        };
        let standby = verdict.violations.extract_if(.., is_standby).last()?;
        let name = self.run.history.name(*standby.nodes.first()?);
        Some(format!(
            "{name} waited for longer than `--max-wait`. It counts as a standby, since another copy kept the lock and worked."
        ))
    }

    /// Whether no copy has released the lock during a wait, and a holder was at work in its second half.
    fn has_leader(&self, until: SimTime, wait: Duration) -> bool {
        let last =
            |time| self.steps.iter().filter(move |it| it.at <= until && it.at + time >= until);
        let is_work = |it: &Step| {
            it.kind.phase == Phase::Sent
                && it.kind.state == State::Holding
                && it.kind.request.is_of_shop == self.observations.has_used_shop
        };
        let is_forgotten = self
            .beliefs
            .leftovers
            .iter()
            .any(|it| it.until.is_some() && it.is_mistake(self.run, self.closed));
        self.beliefs.lease().is_some()
            && !is_forgotten
            && !last(wait).any(|it| it.is_release)
            && last(wait / 2).any(is_work)
    }

    fn add_stuck_lock(&self, verdict: &mut Verdict, at: SimTime, detail: String) {
        let record = self.run.history.records().partition_point(|it| it.at < at);
        verdict.violations.push(Violation::new(StuckLock, at, RecordId(record as u32), detail));
        verdict.violations.sort_by_key(|it| it.record);
        verdict.unjudged.retain(|it| it.kind != StuckLock);
    }

    /// Returns the warnings about a write outside of a hold, and about a lock that has stayed. In a search, a release that
    /// was never sent is a violation if a rival has waited for it.
    pub fn misuses(&self, verdict: &mut Verdict, names: &[String]) -> Vec<String> {
        let mut left =
            self.beliefs.leftovers.iter().filter(|it| it.is_mistake(self.run, self.closed));
        for one in left
            .clone()
            .filter(|it| self.settings.series.is_some() && it.was_wanted && !it.has_asked)
        {
            let at = one.until.unwrap_or(self.closed);
            self.add_stuck_lock(verdict, at, one.describe(&names[one.copy], self.closed));
        }
        if let Some((copy, at, statement)) = &self.observations.jobs.stray_release
            && self.run.faults.iter().all(|it| it.began_at.is_none_or(|began| began > *at))
        {
            let detail = format!(
                "{} sent `{statement}` on a connection that never asked for the lock, so it released nothing",
                names[*copy]
            );
            self.add_stuck_lock(verdict, *at, detail);
        }
        let stays = left.next().map(|it| it.describe(&names[it.copy], self.closed) + ".");
        let outside = self.observations.wrote_outside.map(|(copy, at)| {
            format!("{} sent `POST /order` at {at}, outside of a hold. Finish each write before the release.", names[copy])
        });
        outside.into_iter().chain(stays).collect()
    }
}
