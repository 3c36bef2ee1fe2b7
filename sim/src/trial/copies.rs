//! The copies of the program: their processes and their output.

use std::ffi::OsString;
use std::io;
use std::os::unix::process::ExitStatusExt as _;
use std::process::{Command, ExitStatus};
use std::time::Duration;

use serde::Serialize;

use super::environment::Environment;
use super::passwords;
use crate::processes::{Control, Launcher, Process};
use crate::world::SimTime;
use crate::world::history::Event;

/// The number of lines that are kept of each copy, from the first on.
const MOST_LINES: usize = 2_000;

/// The number of lines that are kept besides, up to the last. They say why a copy has ended.
const LAST_LINES: usize = 10;

/// The number of characters that are kept of each line.
const MOST_CHARACTERS: usize = 500;

/// A JVM prints this for the option that the supervisor gives it.
const JVM_OPTION: &str = "Picked up JAVA_TOOL_OPTIONS: -XX:-UsePerfData";

/// The output of one copy of the program, and its end.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct CopyReport {
    /// The name of the copy in the timeline.
    pub name: String,
    /// How the copy ended by itself, for example `exit status 1`. `null` if it ran to the end of the
    /// trial, or if fencepost ended it.
    pub ended: Option<String>,
    /// Whether the copy ended with an error.
    pub failed: bool,
    /// The first lines of its output.
    pub output: Vec<OutputLine>,
    /// The number of further lines.
    pub more_lines: u64,
    /// The last of these further lines.
    pub last_output: Vec<OutputLine>,
}

impl CopyReport {
    /// Returns the last ten lines that the copy has printed, or all if there are fewer.
    pub fn last_lines(&self) -> Vec<&str> {
        let lines = self.output.iter().chain(&self.last_output);
        let left_out = (self.output.len() + self.last_output.len()).saturating_sub(LAST_LINES);
        lines.skip(left_out).map(|line| line.text.as_str()).collect()
    }
}

/// A line that a program has printed.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct OutputLine {
    /// The time of the run, in milliseconds.
    pub at_ms: u64,
    pub text: String,
}

pub struct CopyProcess {
    command: Vec<OsString>,
    variables: Environment,
    launcher: Launcher,
    process: Option<Process>,
    /// The faults of the host's clock so far. They outlast a crash.
    clock: Vec<Event>,
    report: CopyReport,
}

impl CopyProcess {
    pub(super) const fn new(
        name: String,
        command: Vec<OsString>,
        variables: Environment,
        launcher: Launcher,
    ) -> Self {
        let report = CopyReport {
            name,
            ended: None,
            failed: false,
            output: Vec::new(),
            more_lines: 0,
            last_output: Vec::new(),
        };
        Self { command, variables, launcher, process: None, clock: Vec::new(), report }
    }

    /// Returns the name of the program.
    pub fn program(&self) -> String {
        self.command.first().map(|name| readable(&name.to_string_lossy())).unwrap_or_default()
    }

    /// Starts the process. Returns it, so that its terminal can be watched.
    pub fn start(&mut self) -> io::Result<&Process> {
        let (program, arguments) = self.command.split_first().ok_or(io::ErrorKind::InvalidInput)?;
        let mut command = Command::new(program);
        command.args(arguments);
        self.variables.apply(&mut command);
        (self.report.ended, self.report.failed) = (None, false);
        let process = self.process.insert((self.launcher)(&command)?);
        self.clock.iter().for_each(|event| process.follow(*event));
        Ok(process)
    }

    /// Pauses or resumes the process, or changes its clock.
    pub fn follow(&mut self, event: Event) {
        let is_of_clock = matches!(event, Event::ClockJumped { .. } | Event::ClockDrifts { .. });
        self.clock.extend(is_of_clock.then_some(event));
        self.process.iter().for_each(|process| process.follow(event));
    }

    /// Lets a process in virtual time look at its sockets.
    pub fn wake(&self) {
        self.process.iter().filter_map(Process::control).for_each(Control::wake);
    }

    pub fn take_tcp_timers(&self) -> Vec<fencepost_supervisor::TcpTimers> {
        self.process
            .iter()
            .filter_map(Process::control)
            .flat_map(Control::take_tcp_timers)
            .collect()
    }

    pub fn last_lines(&self) -> Vec<&str> {
        self.report.last_lines()
    }

    pub fn shows_password(&self) -> bool {
        self.report
            .output
            .iter()
            .chain(&self.report.last_output)
            .any(|it| passwords::has_known(&it.text))
    }

    /// Returns the CPU time of a process in virtual time.
    pub fn computed(&self) -> Option<Duration> {
        self.process.as_ref()?.control()?.computed()
    }

    /// Kills the process. Keeps its last output.
    pub fn kill(&mut self, now: SimTime) {
        if let Some(mut process) = self.process.take() {
            process.kill();
            process.lines().iter().for_each(|line| self.keep(line, now));
        }
    }

    /// Whether its last process has ended with an error.
    pub const fn has_failed(&self) -> bool {
        self.report.failed
    }

    /// Whether its last process has ended by itself.
    pub const fn has_ended(&self) -> bool {
        self.report.ended.is_some()
    }

    pub const fn runs(&self) -> bool {
        self.process.is_some()
    }

    /// Returns the new lines, and how the process has ended if it has.
    pub fn poll(&mut self, now: SimTime) -> (Vec<(u64, String)>, Option<String>) {
        let Some(process) = &mut self.process else { return (Vec::new(), None) };
        let status = process.ended();
        let mut lines = process.numbered_lines();
        lines.retain(|(_, line)| line != JVM_OPTION);
        lines.iter().for_each(|(_, line)| self.keep(line, now));
        let ended = status.map(|status| {
            self.process = None;
            self.report.failed = !status.success();
            self.report.ended.insert(describe(status)).clone()
        });
        (lines, ended)
    }

    fn keep(&mut self, line: &str, now: SimTime) {
        let line = OutputLine { at_ms: now.as_millis(), text: readable(line) };
        if !self.is_full() {
            self.report.output.push(line);
            return;
        }
        self.report.more_lines += 1;
        if self.report.last_output.len() == LAST_LINES {
            self.report.last_output.remove(0);
        }
        self.report.last_output.push(line);
    }

    /// Returns whether further lines are only counted.
    pub const fn is_full(&self) -> bool {
        self.report.output.len() >= MOST_LINES
    }

    pub fn report(self) -> CopyReport {
        self.report
    }
}

/// Returns a line without colours, control characters and passwords, and not too long.
pub fn readable(line: &str) -> String {
    // These change the direction of the text that follows them.
    let is_direction = |c: &char| matches!(c, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    let plain = without_colours(line).replace('\t', "    ");
    let plain: String = plain.chars().filter(|c| !c.is_control() && !is_direction(c)).collect();
    passwords::hidden(&plain).chars().take(MOST_CHARACTERS).collect()
}

/// Removes the codes for a terminal. Source: ECMA-48, 5.4 for `ESC [`, and 5.6 for `ESC ]`, which xterm also ends with BEL.
pub fn without_colours(line: &str) -> String {
    let mut parts = line.split('\u{1b}');
    let first = parts.next();
    let rest = parts.map(|part| match part.split_at_checked(1) {
        Some(("[", rest)) => {
            let end = rest.trim_start_matches(|c| matches!(c, ' '..='?'));
            end.strip_prefix(|c| matches!(c, '@'..='~')).unwrap_or(end)
        }
        Some(("]", rest)) => rest.split_once('\u{7}').map_or("", |it| it.1),
        Some(("\\", rest)) => rest,
        _ => part,
    });
    first.into_iter().chain(rest).collect()
}

pub fn describe(status: ExitStatus) -> String {
    match (status.code(), status.signal()) {
        (Some(code), _) => format!("exit status {code}"),
        (_, Some(signal)) => format!("signal {signal}"),
        _ => "an unknown status".to_owned(),
    }
}
