//! The user's commands `--setup`, `--load` and `--verify`.

use std::ffi::OsStr;
use std::process::{Command, ExitStatus};
use std::time::Duration;

use fencepost_serve::processes::{Launcher, Process};
use fencepost_try_logic::log::Verification;

use super::copies::describe;
use super::environment::Environment;
use crate::error::TrialError;
use crate::excerpt::excerpt;
use crate::readable::{plain, readable};

/// A command may take this long.
pub const PATIENCE: Duration = Duration::from_secs(600);

/// A report shows so many lines from the end of the output.
const LAST_LINES: usize = 50;

/// So many lines are kept from each end of the output, since a trace can be long.
const KEPT_LINES: usize = 1_000;

/// The exit codes with which a shell says that it cannot run a command.
const NOT_STARTED: [i32; 2] = [126, 127];

/// One of the user's commands, with the variables and the servers of the copies.
pub struct Hook {
    command: Command,
    launcher: Launcher,
    variables: String,
}

impl Hook {
    pub fn new(script: &OsStr, variables: &Environment, launcher: Launcher) -> Self {
        let mut command = Command::new("/bin/sh");
        // The output goes to a terminal, at which `psql` and others would wait in a pager.
        command.arg("-c").arg(script).envs([("PAGER", "cat"), ("PSQL_PAGER", "cat")]);
        variables.apply(&mut command);
        Self { command, launcher, variables: variables.described() }
    }

    pub fn start(&self) -> Result<Logged, TrialError> {
        Ok(Logged {
            variables: self.variables.clone(),
            ..Logged::new((self.launcher)(&self.command)?)
        })
    }
}

/// A process and the lines that it has printed.
pub struct Logged {
    pub process: Process,
    output: Vec<String>,
    /// See [`Environment::described`].
    variables: String,
}

impl Logged {
    pub const fn new(process: Process) -> Self {
        Self { process, output: Vec::new(), variables: String::new() }
    }

    /// Reads the new lines. Returns how the process has ended, if it has.
    pub fn poll(&mut self) -> Option<ExitStatus> {
        let (status, lines) = (self.process.ended(), self.process.lines());

        self.output.extend(lines.iter().map(|line| plain(line)));
        if self.output.len() > 2 * KEPT_LINES {
            self.output.drain(KEPT_LINES..self.output.len() - KEPT_LINES);
        }
        status
    }

    pub fn printed(&self) -> String {
        printed(&self.excerpt())
    }

    fn excerpt(&self) -> Vec<String> {
        let all = Vec::from_iter(self.output.iter().map(String::as_str));
        excerpt(&all, LAST_LINES).into_iter().map(str::to_owned).collect()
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
                Ok(Verification::new(status.success(), describe(status), self.excerpt()))
            }
            other => Err(self.failure("verify", other)),
        }
    }

    fn failure(&self, option: &'static str, status: Option<ExitStatus>) -> TrialError {
        let problem = status.map_or_else(|| "did not end within 10 minutes".to_owned(), ended_with);
        TrialError::Command {
            option,
            problem: format!("{problem}. {}\n{}", self.printed(), self.variables),
        }
    }
}

pub fn printed(lines: &[impl AsRef<str>]) -> String {
    match lines {
        [] => "It printed nothing.".to_owned(),
        lines => format!(
            "It printed:\n{}",
            Vec::from_iter(lines.iter().map(|it| readable(it.as_ref()))).join("\n")
        ),
    }
}

pub fn ended_with(status: ExitStatus) -> String {
    format!("ended with {}", describe(status))
}
