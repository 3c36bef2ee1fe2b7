//! Gives memory the same addresses in each run.
//!
//! Runtimes hash addresses and mix them into random numbers. Containers do not allow a process to
//! turn the kernel's random addresses off.

use super::{Call, Run, Step};
use crate::linux::Supervisor;

/// The kernel puts programs below this range, and libraries and stacks above it.
const START: u64 = 0x6000_0000_0000;
const SIZE: u64 = 0x1000_0000_0000;
const PAGE: u64 = 4 << 10;
const HUGE_PAGE: u64 = 2 << 20;

impl Supervisor {
    pub(super) fn place(&mut self, call: &Call) -> Step {
        let [address, length, new_length, flags, ..] = call.arguments;
        let process = self.process(call);
        if process.has_sanitizer {
            return Step::Pass;
        }
        let mut reserve = |length: u64| {
            // The kernel moves a large mapping if it has no room to align it to a huge page.
            let (alignment, gap) =
                if length >= HUGE_PAGE { (HUGE_PAGE, HUGE_PAGE) } else { (PAGE, 0) };
            let offset = process.mapped.next_multiple_of(alignment);
            process.mapped =
                offset.checked_add(length)?.checked_add(gap).filter(|&end| end < SIZE)?;
            Some(START + offset)
        };
        let run = match call.number {
            // The heap starts at a random address. `malloc` falls back to `mmap`, but the start-up
            // code of a static program may not.
            libc::SYS_brk if process.dynamic => return Step::Answer(0),
            libc::SYS_mmap
                if address == 0 && flags as i32 & (libc::MAP_FIXED | libc::MAP_32BIT) == 0 =>
            {
                reserve(length).map(|address| Run::of(call).with(0, address))
            }
            libc::SYS_mremap if flags as i32 == libc::MREMAP_MAYMOVE && new_length > length => {
                let flags = flags | libc::MREMAP_FIXED as u64;
                reserve(new_length).map(|address| Run::of(call).with(3, flags).with(4, address))
            }
            _ => None,
        };
        run.map_or(Step::Pass, Run::alone)
    }
}
