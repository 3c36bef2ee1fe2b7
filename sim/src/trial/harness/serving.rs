//! The turns of the real servers and of the load.

use fencepost_models::note::Note;
use fencepost_search::Phase;

use super::{Harness, RunClock};
use crate::trial::TrialError;
use crate::trial::moments::Activity;
use crate::trial::ports::port_of_copy;
use crate::trial::search::series::Series;
use crate::world::live::Live;

impl Harness<'_> {
    /// `has_run` says whether the programs have run since the last turn. Returns whether a node has acted.
    pub(super) fn serve(
        &mut self,
        has_run: bool,
        world: &mut Live<'_>,
    ) -> Result<bool, TrialError> {
        let RunClock::Virtual(supervised) = &self.clock else { return Ok(false) };
        if let (Some(series), Some(load)) = (&mut self.series, &self.load) {
            series.has_starting_copy =
                self.copies.iter().all(|it| it.runs()) && load.misses_copy(supervised);
        }
        let active = self.series.as_ref().and_then(|it| it.active.as_ref());
        if let Some(load) = &mut self.load {
            if has_run && let Some(copy) = load.turn(supervised, world.now())? {
                let (port, lines) =
                    (port_of_copy(copy as u16), self.copies[copy].last_lines().join("\n"));
                let others = match &supervised.supervisor().ports_of(port)[..] {
                    [] => ", nor on another fixed port".to_owned(),
                    all @ [first, ..] => {
                        format!(", but on {all:?}: pick one, as in `PORT={first} fencepost try`")
                    }
                };
                let problem = format!(
                    "cannot begin: copy {} does not listen on the port in `PORT` ({port}){others}. It printed:\n{lines}",
                    copy + 1
                );
                return Err(TrialError::Command { option: "load", problem });
            }
            let is_ahead = match active {
                Some(active) => active.has_enough_load(self.steps.all.len(), world.now()),
                None => self.scheduler.current().is_some(),
            };
            // The load would use itself up on refusals.
            if self.series.as_ref().is_some_and(Series::awaits_copy) {
                load.stop(world.now());
            } else {
                load.hold_back(is_ahead, self.steps.all.len(), world.now());
            }
        }
        let Some(servers) = &mut self.databases else { return Ok(false) };
        servers.check_logins()?;
        if let Some((name, until)) = active.and_then(|it| it.stalled_server()) {
            servers.stall(name, until.saturating_since(supervised.now()));
        }
        for (copy, node) in self.copies.iter().zip(&self.nodes) {
            copy.take_tcp_timers()
                .into_iter()
                .for_each(|it| servers.set_client_timers(*node, it, world));
        }
        for (node, detail) in std::mem::take(&mut self.progress.statements) {
            world.speak_as(node, |context| context.note(Note::Event { event: "sends", detail }));
        }
        servers.turn(has_run, supervised, world)
    }

    /// Counts each new job as a grant, if fencepost sees no lock.
    pub(super) fn count_jobs(&mut self, world: &mut Live<'_>) {
        for copy in std::mem::take(&mut self.progress.jobs) {
            self.steps.line(copy, Phase::Start, &self.beliefs.borrow());
            self.progress.activity.extend([Activity::Acquired(copy), Activity::Left(copy)]);
            self.count_grant(copy, world);
        }
    }
}
