//! Writes to a program's terminal.
//!
//! The room in a terminal depends on a background task of the kernel. So a program may print a
//! fixed amount in each `run`, which fits if the caller reads the terminal between two runs.

use std::fs::{File, Metadata};
use std::io::{self, Write};
use std::os::fd::BorrowedFd;
use std::os::unix::fs::MetadataExt;

use nix::fcntl::{FcntlArg, OFlag, fcntl};

use super::io::buffers;
use super::{Call, Outcome, RESTART_IF_ASKED, Repeat, Run, Step};
use crate::linux::Supervisor;
use crate::linux::table::Awaited;

/// After this many bytes, a program waits for the next `run`. One write has twice as many at most.
/// A pseudo-terminal holds 8 KiB or more.
const BYTES_IN_A_RUN: usize = 2048;

pub struct Output {
    /// The device and the inode.
    identity: (u64, u64),
    /// It is closed when the program ends, so that the caller sees the end of the output.
    file: Option<File>,
    printed: usize,
    /// A thread waits for room.
    full: bool,
    /// See [`Supervisor::take_line_numbers`].
    pub line_numbers: Vec<u64>,
}

impl Output {
    pub fn new(output: BorrowedFd<'_>) -> io::Result<Self> {
        let file = File::from(output.try_clone_to_owned()?);
        let metadata = file.metadata()?;
        Ok(Self {
            identity: (metadata.dev(), metadata.ino()),
            file: Some(file),
            printed: 0,
            full: false,
            line_numbers: Vec::new(),
        })
    }

    pub fn is(&self, file: &Metadata) -> bool {
        self.identity == (file.dev(), file.ino())
    }

    /// A new `run` begins. Returns whether a thread waits for that.
    pub fn renew(&mut self) -> bool {
        self.printed = 0;
        std::mem::take(&mut self.full)
    }

    pub fn close(&mut self) {
        self.file = None;
    }

    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.printed >= BYTES_IN_A_RUN {
            return Err(io::ErrorKind::WouldBlock.into());
        }
        let mut file = self.file.as_ref().ok_or(io::ErrorKind::BrokenPipe)?;
        // The program shares these flags, but none of its threads runs now.
        let flags = OFlag::from_bits_retain(fcntl(file, FcntlArg::F_GETFL)?);
        fcntl(file, FcntlArg::F_SETFL(flags | OFlag::O_NONBLOCK))?;
        let written = file.write(bytes);
        fcntl(file, FcntlArg::F_SETFL(flags))?;
        written.inspect(|written| self.printed += written)
    }
}

impl Supervisor {
    pub(super) fn print(&mut self, call: &Call) -> Option<Step> {
        let output = &mut self.programs[call.program.0].output;
        let mut done = call.done();
        loop {
            let mut bytes = Vec::new();
            for (address, length) in buffers(call, done)? {
                let length = (length as usize).min(2 * BYTES_IN_A_RUN - bytes.len());
                let part = call.tracee.read_some(address, length);
                (part.len() == length).then(|| bytes.extend(part))?;
            }
            if bytes.is_empty() {
                return Some(Step::Answer(done as i64));
            }
            match output.write(&bytes) {
                Ok(written) => {
                    done += written as u64;
                    for _ in bytes[..written].iter().filter(|byte| **byte == b'\n') {
                        self.lines += 1;
                        output.line_numbers.push(self.lines);
                    }
                }
                Err(error) if error.kind() == io::ErrorKind::WouldBlock => break,
                Err(error) => return Some(Step::fail(error.raw_os_error().unwrap_or(libc::EIO))),
            }
            self.round.visible = true;
        }
        output.full = true;
        let repeat = Repeat { done, ..Repeat::new(RESTART_IF_ASKED, None) };
        let pause = Run { number: libc::SYS_pause, ..Run::of(call) }.keeping_awake(true);
        Some(pause.then(move |_, _, _| Outcome::Wait(Awaited::Io, repeat)))
    }
}
