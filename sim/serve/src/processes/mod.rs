//! Real processes, each in a session of its own: a copy of a user's program, or a real server.
//!
//! ```text
//! terminal   pseudo-terminals for the output     reaper    kills the processes when fencepost is killed
//! starter    the parent of each program          tree      signals for all descendants
//! direct     a program on the real clock         folder    a temporary folder for a server
//! ```

mod direct;
pub mod folder;
pub mod reaper;
pub mod starter;
mod terminal;
mod tree;

use std::any::Any;
use std::cell::RefCell;
use std::fs::File;
use std::io::{self, ErrorKind, Read as _};
use std::process::{Child, Command, ExitStatus};
use std::rc::Rc;
use std::time::Duration;

use fencepost_world::Keepalive;
use fencepost_world::history::Event;

use self::direct::Direct;
use self::reaper::Reaper;

/// A longer line is cut into several.
const MOST_LINE_BYTES: usize = 16 * 1024;

/// The most reads from a terminal in one call.
const MOST_READS: usize = 16;

/// Starts a command, in real or in virtual time.
pub type Launcher = Rc<dyn Fn(&Command) -> io::Result<Process>>;

type Spawn<'s> = &'s dyn Fn(&mut Command) -> io::Result<Child>;

/// The timers that a program has set on one of its connections.
#[derive(Clone, Copy)]
pub struct TcpTimers {
    /// The port of the other end, as the program sees it.
    pub peer: u16,
    pub keepalive: Keepalive,
}

/// Controls a running program. Only virtual time needs the methods that have a default.
pub trait Control: Any {
    fn pause(&self);
    fn resume(&self);
    fn has_ended(&self) -> bool;
    /// Kills all its processes, and returns how the first one has ended.
    fn kill(&mut self) -> ExitStatus;
    /// Tells the program that one of its sockets or its terminal has changed.
    fn wake(&self) {}
    /// Asks the program to shut down. A script is one around which fencepost has put `sh -c`.
    fn terminate(&self, _is_script: bool) {}
    fn stall(&self, _length: Duration) {}
    fn take_first_answers(&self) -> Vec<Vec<u8>> {
        Vec::new()
    }
    fn take_http_lines(&self) -> Vec<(u64, Vec<u8>)> {
        Vec::new()
    }
    fn keep_all_requests(&self) {}
    fn take_requests(&self) -> Vec<Vec<u8>> {
        Vec::new()
    }
    fn take_synced_answers(&self) -> Vec<u16> {
        Vec::new()
    }
    fn take_tcp_timers(&self) -> Vec<TcpTimers> {
        Vec::new()
    }
    fn step_clock(&self, _nanoseconds: i64) {}
    fn set_clock_rate(&self, _ppm: i32) {}
    /// Returns the CPU time that its clock does not show.
    fn computed(&self) -> Option<Duration> {
        None
    }
    /// Returns the place of each new line among the lines of all programs.
    fn take_line_numbers(&self) -> Vec<u64> {
        Vec::new()
    }
}

/// A process with everything that it has started.
pub struct Process {
    control: Box<dyn Control>,
    /// The exit status. Once it is known, the process id can belong to another process.
    status: Option<ExitStatus>,
    terminal: File,
    /// An incomplete line.
    partial: Vec<u8>,
}

impl Process {
    /// Starts a process whose output goes to a terminal. It has no input.
    pub fn start(command: &Command, reaper: &Rc<RefCell<Reaper>>) -> io::Result<Self> {
        Self::start_by(command, reaper, &Command::spawn)
    }

    /// The same with another function in the place of [`Command::spawn`].
    pub fn start_by(
        command: &Command,
        reaper: &Rc<RefCell<Reaper>>,
        spawn: Spawn<'_>,
    ) -> io::Result<Self> {
        Self::with(|output| Ok(Box::new(Direct::start(command, output, reaper, spawn)?)))
    }

    /// Returns the function that starts processes in real time.
    pub fn launcher(reaper: &Rc<RefCell<Reaper>>) -> Launcher {
        let reaper = reaper.clone();
        Rc::new(move |command| Self::start(command, &reaper))
    }

    /// Opens a terminal, and has `start` start a program that prints to it.
    pub fn with(start: impl FnOnce(File) -> io::Result<Box<dyn Control>>) -> io::Result<Self> {
        let (terminal, theirs) = terminal::open()?;
        Ok(Self { control: start(theirs)?, status: None, terminal, partial: Vec::new() })
    }

    /// Returns the terminal, which is readable when there is output.
    pub const fn terminal(&self) -> &File {
        &self.terminal
    }

    /// Returns `None` if the program has ended.
    pub fn control(&self) -> Option<&dyn Control> {
        self.status.is_none().then_some(&*self.control)
    }

    /// Applies a pause or a clock fault of the simulated node to the process.
    pub fn follow(&self, event: Event) {
        let Some(control) = self.control() else { return };
        match event {
            Event::Paused => control.pause(),
            Event::Resumed => control.resume(),
            Event::ClockJumped { by_nanos } => control.step_clock(by_nanos.0),
            Event::ClockDrifts { ppm } => control.set_clock_rate(ppm),
            _ => {}
        }
    }

    /// Returns the exit status, or `None` while the process runs. Kills its descendants when it has
    /// ended.
    pub fn ended(&mut self) -> Option<ExitStatus> {
        if self.control().is_some_and(Control::has_ended) {
            self.kill();
        }
        self.status
    }

    /// Kills the process and its descendants.
    pub fn kill(&mut self) {
        self.status.get_or_insert_with(|| self.control.kill());
    }

    /// Returns the lines that have come since the last call. The last line may have no end if the
    /// process has ended.
    pub fn lines(&mut self) -> Vec<String> {
        self.numbered_lines().into_iter().map(|(_, line)| line).collect()
    }

    /// The same as [`Process::lines`], with the place of each line among those of all programs. In real time, that is 0.
    pub fn numbered_lines(&mut self) -> Vec<(u64, String)> {
        let mut buffer = [0; 8192];
        // A program that never stops printing must not keep fencepost from its other work.
        for _ in 0..MOST_READS {
            match self.terminal.read(&mut buffer) {
                Ok(0) => break,
                Ok(count) => {
                    self.partial.extend_from_slice(&buffer[..count]);
                    self.control().into_iter().for_each(Control::wake);
                }
                Err(error) if error.kind() == ErrorKind::Interrupted => {}
                // There is no more data, or the other end is closed.
                Err(_) => break,
            }
            if self.partial.len() > MOST_LINE_BYTES && !self.partial.contains(&b'\n') {
                self.partial.push(b'\n');
            }
        }
        let end = self.partial.iter().rposition(|byte| *byte == b'\n').map_or(0, |at| at + 1);
        let end = if self.status.is_some() { self.partial.len() } else { end };
        let whole: Vec<u8> = self.partial.drain(..end).collect();
        let lines = whole.split(|byte| *byte == b'\n').map(|line| {
            let line = String::from_utf8_lossy(line);
            line.trim_end().to_owned()
        });
        let numbers = self.control.take_line_numbers();
        let last = std::iter::repeat(numbers.last().copied().unwrap_or_default());
        numbers.into_iter().chain(last).zip(lines).filter(|(_, line)| !line.is_empty()).collect()
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        self.kill();
    }
}
