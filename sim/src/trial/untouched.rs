//! Tells a `--verify` that has found wrong data from one that fails on any data.
//!
//! A failure on untouched data proves no mistake in the command, since it may ask for an order. Even the same output
//! proves none: `test $sold = 1` is silent for no order and for two. So the command is wrong only if it has read no data.

use std::os::unix::net::UnixStream;

use fencepost_supervisor::Sources;

use super::hooks::printed;
use super::{End, Settings, Time, Trial, TrialError, Trials, complaint};

const SAME_FAILURE: &str = "`--verify` fails in the same way on untouched data. Check that command, unless it asks for an order.";

impl Trials {
    pub(super) fn question_verify(
        &self,
        mut trial: Trial,
        stop: &UnixStream,
    ) -> Result<Trial, TrialError> {
        let failed = trial.verification.as_ref().filter(|it| !it.passed);
        // A file may keep the harm of this run, so no later run is sure to have untouched data.
        let (Some(failed), Some(Sources { has_changed_file: false, has_peer, .. })) =
            (failed, trial.verify_sources)
        else {
            return Ok(trial);
        };
        if trial.end == End::Interrupted || complaint(&trial).is_some() {
            return Ok(trial);
        }
        if !has_peer {
            let problem = format!(
                "fails on untouched data too: it ended with {}, and had read no server and no file that the run has changed. {}",
                failed.ended,
                printed(&failed.output)
            );
            return Err(
                TrialError::Command { option: "verify", problem }.after(&trial.closed_ports)
            );
        }
        if trial.outcome.run.faults.is_empty() {
            let untouched = self.untouched.get_or_init(|| {
                let idle = without_work(&trial.settings);
                self.run_copies(&idle, Time::Virtual, stop, &mut |_| {}).ok()?.2.verification
            });
            if untouched
                .as_ref()
                .is_some_and(|it| (&it.ended, &it.output) == (&failed.ended, &failed.output))
            {
                trial.warnings.push(SAME_FAILURE.to_owned());
            }
        }
        Ok(trial)
    }
}

/// A service still starts, because `--verify` may ask it.
fn without_work(settings: &Settings) -> Settings {
    let mut idle =
        Settings { troubles: Vec::new(), series: None, fixed_faults: None, ..settings.clone() };
    match &mut idle.load {
        Some(load) => *load = "true".into(),
        None => (idle.command, idle.workers) = (vec!["true".into()], Vec::new()),
    }
    idle
}
