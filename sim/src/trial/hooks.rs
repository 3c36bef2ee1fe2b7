//! The user's commands before and after a run, which prepare and check a database of the user's own.

use std::cell::RefCell;
use std::ffi::OsStr;
use std::os::unix::net::UnixStream;
use std::process::{Command, ExitStatus};
use std::rc::Rc;
use std::time::Duration;

use serde::Serialize;

use super::TrialError;
use super::bounds::is_stopped;
use super::copies::{describe, readable};
use crate::processes::Process;
use crate::processes::reaper::Reaper;
use crate::serve::clock::Clock;

/// A command may take this long.
const PATIENCE: Duration = Duration::from_secs(600);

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
    pub fn setup(&self, command: &OsStr) -> Result<(), TrialError> {
        match self.run("setup", command)? {
            Some((status, output)) if !status.success() => {
                Err(failure("setup", &ended_with(status), &output))
            }
            _ => Ok(()),
        }
    }

    /// Returns `None` if the user has broken the trial off.
    pub fn verify(&self, command: &OsStr) -> Result<Option<Verification>, TrialError> {
        let Some((status, output)) = self.run("verify", command)? else { return Ok(None) };
        if status.code().is_some_and(|code| NOT_STARTED.contains(&code)) {
            return Err(failure("verify", &ended_with(status), &output));
        }
        Ok(Some(Verification { passed: status.success(), ended: describe(status), output }))
    }

    #[expect(
        clippy::disallowed_methods,
        reason = "the command is a real process, and no world runs meanwhile"
    )]
    fn run(
        &self,
        option: &'static str,
        command: &OsStr,
    ) -> Result<Option<(ExitStatus, Vec<String>)>, TrialError> {
        let mut shell = Command::new("/bin/sh");
        // The output goes to a terminal, at which `psql` and others would wait in a pager.
        shell.arg("-c").arg(command).envs([
            ("TERM", "dumb"),
            ("NO_COLOR", "1"),
            ("PAGER", "cat"),
            ("PSQL_PAGER", "cat"),
        ]);
        let mut process = Process::start(&shell, self.reaper)?;
        let mut clock = Clock::new(Duration::ZERO);
        clock.start();
        let mut output = Vec::new();
        while !is_stopped(self.stop) {
            let (status, lines) = (process.ended(), process.lines());
            output.extend(lines.iter().map(|line| readable(line)));
            output.drain(..output.len().saturating_sub(LAST_LINES));
            if let Some(status) = status {
                return Ok(Some((status, output)));
            }
            if clock.now().elapsed() > PATIENCE {
                return Err(failure(option, "did not end within 10 minutes", &output));
            }
            if lines.is_empty() {
                std::thread::sleep(POLL_INTERVAL);
            }
        }
        Ok(None)
    }
}

fn ended_with(status: ExitStatus) -> String {
    format!("ended with {}", describe(status))
}

fn failure(option: &'static str, problem: &str, output: &[String]) -> TrialError {
    let printed = match output {
        [] => "It printed nothing.".to_owned(),
        lines => format!("It printed:\n{}", lines.join("\n")),
    };
    TrialError::Command { option, problem: format!("{problem}. {printed}") }
}
