//! The user's commands before and after a run, which prepare and check a database of the user's own.

use std::cell::RefCell;
use std::ffi::OsStr;
use std::os::unix::net::UnixStream;
use std::process::{Command, ExitStatus};
use std::rc::Rc;
use std::time::Duration;

use serde::Serialize;

use super::bounds::is_stopped;
use super::copies::{describe, readable};
use super::environment::Environment;
use super::{Settings, TrialError};
use crate::processes::Process;
use crate::processes::reaper::Reaper;
use crate::serve::clock::Clock;

/// A command may take this long.
pub const PATIENCE: Duration = Duration::from_secs(600);

const POLL_INTERVAL: Duration = Duration::from_millis(10);

/// The number of lines that are kept, up to the last.
const LAST_LINES: usize = 50;

/// The exit codes with which a shell says that it cannot run a command.
const NOT_STARTED: [i32; 2] = [126, 127];

/// The result of [`Settings::verify`](super::Settings::verify).
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct Verification {
    /// Whether the command ended with exit code 0.
    pub passed: bool,
    /// How it ended, for example `exit status 1`.
    pub ended: String,
    /// The last 50 lines that it printed.
    pub output: Vec<String>,
}

/// Runs commands until the user breaks the trial off.
pub struct Hooks<'h> {
    pub reaper: &'h Rc<RefCell<Reaper>>,
    pub stop: &'h UnixStream,
}

impl Hooks<'_> {
    pub fn setup(&self, script: &OsStr) -> Result<(), TrialError> {
        self.run(script)?.map_or(Ok(()), |it| it.succeeded("setup"))
    }

    /// Returns `None` if the user has broken the trial off.
    pub fn verify(&self, script: &OsStr) -> Result<Option<Verification>, TrialError> {
        self.run(script)?.map(Logged::verification).transpose()
    }

    #[expect(
        clippy::disallowed_methods,
        reason = "the command is a real process, and no world runs meanwhile"
    )]
    fn run(&self, script: &OsStr) -> Result<Option<Logged>, TrialError> {
        let mut process = Logged::new(Process::start(&shell(script), self.reaper)?);
        let mut clock = Clock::new(Duration::ZERO);
        clock.start();
        while !is_stopped(self.stop) {
            if process.poll().is_some() || clock.now().elapsed() > PATIENCE {
                return Ok(Some(process));
            }
            if !process.has_printed {
                std::thread::sleep(POLL_INTERVAL);
            }
        }
        Ok(None)
    }
}

fn shell(script: &OsStr) -> Command {
    let mut shell = Command::new("/bin/sh");
    // The output goes to a terminal, at which `psql` and others would wait in a pager.
    shell.arg("-c").arg(script).envs([
        ("TERM", "dumb"),
        ("NO_COLOR", "1"),
        ("PAGER", "cat"),
        ("PSQL_PAGER", "cat"),
    ]);
    shell
}

/// Returns a command that runs in virtual time, with the variables of the copies.
pub fn inside(script: &OsStr, settings: &Settings) -> Command {
    let mut shell = shell(script);
    Environment::inside(settings).apply(&mut shell);
    shell
}

/// A process and the last lines that it has printed.
pub struct Logged {
    pub process: Process,
    output: Vec<String>,
    /// Whether the last poll has brought a line.
    has_printed: bool,
}

impl Logged {
    pub const fn new(process: Process) -> Self {
        Self { process, output: Vec::new(), has_printed: false }
    }

    /// Reads the new lines. Returns how the process has ended, if it has.
    pub fn poll(&mut self) -> Option<ExitStatus> {
        let (status, lines) = (self.process.ended(), self.process.lines());
        self.has_printed = !lines.is_empty();
        self.output.extend(lines.iter().map(|line| readable(line)));
        self.output.drain(..self.output.len().saturating_sub(LAST_LINES));
        status
    }

    pub fn printed(&self) -> String {
        match &self.output[..] {
            [] => "It printed nothing.".to_owned(),
            lines => format!("It printed:\n{}", lines.join("\n")),
        }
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
                Ok(Verification {
                    passed: status.success(),
                    ended: describe(status),
                    output: self.output,
                })
            }
            other => Err(self.failure("verify", other)),
        }
    }

    fn failure(&self, option: &'static str, status: Option<ExitStatus>) -> TrialError {
        let problem = status.map_or_else(|| "did not end within 10 minutes".to_owned(), ended_with);
        TrialError::Command { option, problem: format!("{problem}. {}", self.printed()) }
    }
}

pub fn ended_with(status: ExitStatus) -> String {
    format!("ended with {}", describe(status))
}
