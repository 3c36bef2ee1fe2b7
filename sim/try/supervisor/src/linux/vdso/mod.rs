//! Answers clock reads inside the process, because a stop for the supervisor costs a thousand times as much.
//!
//! Each process gets `image.s` in place of the kernel's vDSO. Before a thread runs, the supervisor offers it some
//! readings in a shared page: only as many as it would answer without a delay or a change of threads. At the next stop,
//! it counts the taken ones as calls. So a run is the same with and without the page.
//!
//! A process needs a vDSO even without the page. Go 1.13 would take its monotonic clock from `gettimeofday`, and a step
//! of the wall clock would fire all its timers. Source: `nanotime` in Go's `runtime/sys_linux_amd64.s`.

mod page;

use std::mem::offset_of;
use std::sync::atomic::Ordering::Relaxed;

pub use self::page::Page;
use self::page::Readings;
use super::Supervisor;
use super::calls::{Call, Outcome, Run, Step};
use super::clock::{Nanos, READ, Scale, WALL_CLOCKS};
use super::table::ThreadId;
use super::tracee::Tracee;
use crate::ProgramId;

const SIZE: usize = 896;

/// The place of the page's address in the image, and that address. It lies below those of `calls::addresses`.
const PAGE_AT: u64 = 64;
const PAGE_ADDRESS: u64 = 0x5fff_ffff_0000;

/// A bit for each clock that the image reads. The supervisor answers the CPU clocks.
const CLOCKS: u32 = WALL_CLOCKS
    | 1 << libc::CLOCK_MONOTONIC
    | 1 << libc::CLOCK_MONOTONIC_RAW
    | 1 << libc::CLOCK_MONOTONIC_COARSE
    | 1 << libc::CLOCK_BOOTTIME;

#[allow(unsafe_code)]
mod image {
    use super::*;

    // SAFETY: the assembly defines this symbol as read-only data of this size.
    unsafe extern "C" {
        pub safe static FENCEPOST_VDSO: [u8; SIZE];
    }

    std::arch::global_asm!(
        include_str!("image.s"),
        image = sym FENCEPOST_VDSO,
        size = const SIZE,
        page_at = const PAGE_AT,
        next = const offset_of!(Readings, next),
        end = const offset_of!(Readings, end),
        wall = const offset_of!(Readings, wall_minus_monotonic),
        tick = const READ,
        clocks = const CLOCKS,
        wall_clocks = const WALL_CLOCKS,
        sys_clock_gettime = const libc::SYS_clock_gettime,
        sys_gettimeofday = const libc::SYS_gettimeofday,
        sys_time = const libc::SYS_time,
    );
}

/// Writes the image over the kernel's vDSO. Returns whether it has.
pub fn replace(tracee: Tracee, vdso: u64) -> bool {
    tracee.patch(vdso, &image::FENCEPOST_VDSO)
}

/// The readings that the running thread may take.
#[derive(Clone, Copy)]
pub struct Offer {
    pub thread: ThreadId,
    program: ProgramId,
    first: Nanos,
    count: u32,
    /// The next reading when the watchdog has last stopped the thread.
    seen: Nanos,
}

impl Supervisor {
    /// Ends a clock read that has come as a system call. The first one of a process attaches the page.
    pub(super) fn end_clock_read(&mut self, call: &Call, result: i64) -> Step {
        let (Some(vdso), Some(page)) = (self.process(call).vdso_without_page.take(), &self.page)
        else {
            return Step::Answer(result);
        };
        let attach = Run::new(libc::SYS_shmat, [page.id as u64, PAGE_ADDRESS, 0, 0, 0, 0]);
        attach.then(move |_, call, address| {
            if address as u64 == PAGE_ADDRESS {
                call.tracee.patch(vdso + PAGE_AT, &PAGE_ADDRESS.to_le_bytes());
            }
            Outcome::Return(result)
        })
    }

    /// The thread is about to run.
    pub(super) fn offer_readings(&mut self, id: ThreadId) {
        let Some(readings) = self.page.as_ref().map(Page::readings) else { return };
        let program = self.threads[id].program;
        let clock = &self.programs[program.0].clock;
        let [first, wall] = [Scale::Monotonic, Scale::Wall].map(|it| clock.peek(self.now, it));
        // The image neither saturates nor knows times before 1970.
        let is_usual = [first, wall].iter().all(|it| (0..Nanos::MAX / 2).contains(it));
        let count = if is_usual { self.undelayed_reads(id) } else { 0 };
        readings.next.store(if is_usual { first } else { 0 }, Relaxed);
        readings.end.store(if is_usual { first + READ * Nanos::from(count) } else { 0 }, Relaxed);
        readings.wall_minus_monotonic.store(wall.wrapping_sub(first), Relaxed);
        self.offer = Some(Offer { thread: id, program, first, count, seen: first });
    }

    /// Whether the thread has read the clock since the watchdog has last stopped it. It may then be inside of the image.
    pub(super) fn is_reading(&mut self) -> bool {
        self.offer.as_mut().zip(self.page.as_ref()).is_some_and(|(offer, page)| {
            let next = page.readings().next.load(Relaxed);
            std::mem::replace(&mut offer.seen, next) != next
        })
    }

    /// The running thread has stopped.
    pub(super) fn count_readings(&mut self) {
        let (Some(offer), Some(page)) = (self.offer.take(), &self.page) else { return };
        // A program can write anything into the page.
        let taken = page.readings().next.load(Relaxed).saturating_sub(offer.first) / READ;
        for _ in 0..taken.min(offer.count.into()) {
            let doublings = self.count_call(offer.thread, libc::SYS_clock_gettime, false);
            debug_assert_eq!(doublings, None);
            self.programs[offer.program.0].clock.read(self.now, Scale::Monotonic);
        }
    }
}
