//! The copies of the program: their processes and their output.

use std::ffi::OsString;
use std::io;
use std::os::unix::process::ExitStatusExt as _;
use std::process::{Command, ExitStatus};
use std::time::Duration;

use fencepost_serve::processes::{Control, Launcher, Process, TcpTimers};
use fencepost_supervisor::FileUse;
use fencepost_try_logic::log::{CopyReport, LAST_LINES, OutputLine};
use fencepost_world::SimTime;
use fencepost_world::history::Event;

use super::environment::Environment;
use super::hooks::printed;
use super::supervised::take_file_uses;
use crate::excerpt;
use crate::readable::{plain, readable};

/// The number of lines that are kept of each copy, from the first on.
const MOST_LINES: usize = 2_000;

/// A JVM prints this for the option that the supervisor gives it.
const JVM_OPTION: &str = "Picked up JAVA_TOOL_OPTIONS: -XX:-UsePerfData";

pub struct CopyProcess {
    command: Vec<OsString>,
    /// Whether the command is fencepost's own shell around a `--worker`.
    is_script: bool,
    variables: Environment,
    launcher: Launcher,
    process: Option<Process>,
    /// The faults of the host's clock so far. They outlast a crash.
    clock: Vec<Event>,
    report: CopyReport,
}

impl CopyProcess {
    pub fn new(
        name: String,
        command: Vec<OsString>,
        is_script: bool,
        variables: Environment,
        launcher: Launcher,
    ) -> Self {
        let report = CopyReport::new(name);
        Self { command, is_script, variables, launcher, process: None, clock: Vec::new(), report }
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

    /// Sends SIGTERM to the user's first process, as a container's runtime does.
    pub fn terminate(&self) {
        self.process
            .iter()
            .filter_map(Process::control)
            .for_each(|it| it.terminate(self.is_script));
    }

    pub fn take_tcp_timers(&self) -> Vec<TcpTimers> {
        self.process
            .iter()
            .filter_map(Process::control)
            .flat_map(Control::take_tcp_timers)
            .collect()
    }

    pub fn take_http_lines(&self) -> Vec<(u64, Vec<u8>)> {
        self.process
            .iter()
            .filter_map(Process::control)
            .flat_map(Control::take_http_lines)
            .collect()
    }

    pub fn take_file_uses(&self) -> Vec<FileUse> {
        self.process.iter().filter_map(Process::control).flat_map(take_file_uses).collect()
    }

    pub fn printed(&self) -> String {
        printed(&excerpt::of_copy(&self.report))
    }

    pub fn variables(&self) -> String {
        self.variables.described()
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
        let line = OutputLine::new(now.as_millis(), plain(line));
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

pub fn describe(status: ExitStatus) -> String {
    match (status.code(), status.signal()) {
        (Some(code), _) => format!("exit status {code}"),
        (_, Some(signal)) => format!("signal {signal}"),
        _ => "an unknown status".to_owned(),
    }
}
