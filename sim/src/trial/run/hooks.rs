//! The user's commands `--setup`, `--load` and `--verify`.

use std::ffi::OsStr;

use std::process::{Command, ExitStatus};

use std::time::Duration;

use fencepost_trial::log::Verification;

use super::copies::describe;
use super::environment::Environment;
use crate::processes::{Launcher, Process};
use crate::trial::error::TrialError;
use crate::trial::readable::{plain, readable};

/// A command may take this long.
pub const PATIENCE: Duration = Duration::from_secs(600);

/// The number of lines that are kept, up to the last.
const LAST_LINES: usize = 50;

/// The exit codes with which a shell says that it cannot run a command.
const NOT_STARTED: [i32; 2] = [126, 127];

/// One of the user's commands, with the variables and the servers of the copies.
pub struct Hook {
    command: Command,
    launcher: Launcher,
}

impl Hook {
    pub fn new(script: &OsStr, variables: &Environment, launcher: Launcher) -> Self {
        let mut command = Command::new("/bin/sh");
        // The output goes to a terminal, at which `psql` and others would wait in a pager.
        command.arg("-c").arg(script).envs([("PAGER", "cat"), ("PSQL_PAGER", "cat")]);
        variables.apply(&mut command);
        Self { command, launcher }
    }

    pub fn start(&self) -> Result<Logged, TrialError> {
        Ok(Logged::new((self.launcher)(&self.command)?))
    }
}

/// A process and the last lines that it has printed.
pub struct Logged {
    pub process: Process,
    output: Vec<String>,
}

impl Logged {
    pub const fn new(process: Process) -> Self {
        Self { process, output: Vec::new() }
    }

    /// Reads the new lines. Returns how the process has ended, if it has.
    pub fn poll(&mut self) -> Option<ExitStatus> {
        let (status, lines) = (self.process.ended(), self.process.lines());

        self.output.extend(lines.iter().map(|line| plain(line)));
        self.output.drain(..self.output.len().saturating_sub(LAST_LINES));
        status
    }

    pub fn printed(&self) -> String {
        printed(&self.output)
    }

    pub fn succeeded(mut self, option: &'static str) -> Result<(), TrialError> {
        match self.poll() {
            Some(status) if status.success() => Ok(()),
            other => Err(self.failure(option, other)),
        }
    }

    pub fn verification(mut self) -> Result<Verification, TrialError> {
        match self.poll() {
            Some(status) if !status.code().is_some_and(|code| NOT_STARTED.contains(&code)) => {
                Ok(Verification::new(status.success(), describe(status), self.output))
            }
            other => Err(self.failure("verify", other)),
        }
    }

    fn failure(&self, option: &'static str, status: Option<ExitStatus>) -> TrialError {
        let problem = status.map_or_else(|| "did not end within 10 minutes".to_owned(), ended_with);
        TrialError::Command { option, problem: format!("{problem}. {}", self.printed()) }
    }
}

pub fn printed(lines: &[String]) -> String {
    match lines {
        [] => "It printed nothing.".to_owned(),
        lines => format!(
            "It printed:\n{}",
            Vec::from_iter(lines.iter().map(|it| readable(it))).join("\n")
        ),
    }
}

pub fn ended_with(status: ExitStatus) -> String {
    format!("ended with {}", describe(status))
}
