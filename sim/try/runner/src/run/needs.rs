//! What the runs so far have shown an application to need. All runs of one program share it.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use fencepost_try_logic::log::Unsupported;

use crate::error::TrialError;
use crate::servers::data::Prepared;
use crate::servers::definition::Definition;
use crate::servers::logins::Admission;
use crate::settings::Settings;

#[derive(Debug, Default)]
pub struct Needs {
    /// The data of the real servers.
    pub prepared: Option<Arc<Prepared>>,
    /// What these servers need to accept the application's logins.
    pub admissions: Vec<Admission>,
    /// The usual port of the run's Redis, if a process has used it. In real time, that port would be the user's own.
    pub usual_port: Option<u16>,
    /// Whether the copies have to run on for `--verify`. Otherwise they end before it, so that they keep no lock of a database.
    pub keeps_copies: bool,
    /// A release with a command that the default one lacks. All runs have to start again with it.
    pub release: Option<&'static str>,
    /// Counts the needs that make a run start again.
    pub changes: u32,
}

impl Needs {
    pub const fn keep_copies(&mut self) {
        (self.keeps_copies, self.changes) = (true, self.changes + 1);
    }
}

#[derive(Debug, Default)]
pub struct SharedNeeds(Mutex<Needs>);

impl SharedNeeds {
    pub fn get(&self) -> MutexGuard<'_, Needs> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// What the user has said about an application, and what its runs have shown.
#[derive(Clone, Copy)]
pub struct Application<'a> {
    pub settings: &'a Settings,
    pub needs: &'a SharedNeeds,
}

impl Application<'_> {
    pub fn admissions(&self, server: &Definition) -> Vec<Admission> {
        self.needs.get().admissions.iter().filter(|it| it.server == server.name).cloned().collect()
    }

    /// Fails if fencepost has to pick another release. Returns the warning about one that it has picked.
    pub fn check_release(
        &self,
        lacked: Option<&Unsupported>,
    ) -> Result<Option<String>, TrialError> {
        match (self.settings.backend.version(), lacked) {
            _ if !self.settings.picks_release => Ok(None),
            (Some(picked), _) => Ok(Some(format!(
                "fencepost ran again with `--release {}`, since the default release lacks a command of the program.",
                picked.as_str()
            ))),
            (None, Some(Unsupported { release: Some(release), name, .. })) => {
                self.needs.get().release = Some(*release);
                Err(TrialError::Ended(format!("the simulated server lacks {name}")))
            }
            _ => Ok(None),
        }
    }

    /// Whether all runs use the same data.
    pub fn shares_data(&self) -> bool {
        match self.settings.servers.is_empty() {
            true => self.settings.setup.is_some() || self.settings.verify.is_some(),
            false => self.needs.get().prepared.as_ref().is_some_and(|it| it.repeats_setup),
        }
    }
}
