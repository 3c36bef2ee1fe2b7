//! Recognises a program with a sanitizer of GCC, Clang or Rust.
//!
//! A sanitizer claims fixed ranges of addresses, and the supervisor's own range is among them. So the kernel places the
//! memory of such a program. Sources: `asan_allocator.h` and `tsan_platform.h` of LLVM's compiler-rt.

use std::fs::{self, File};
use std::os::unix::fs::FileExt as _;

use memchr::memmem::find;

use super::table::Pid;

const RUNTIMES: [&str; 4] = ["asan", "lsan", "msan", "tsan"];

/// The places of fields in the header of a file and in that of a section. Source: elf(5).
const SECTIONS_AT: usize = 40;
const SECTION_COUNT: usize = 60;
const SECTION_LENGTH: usize = 64;
const TYPE: usize = 4;
const OFFSET: usize = 24;
const SIZE: usize = 32;
const STRING_TABLE: u32 = 3;

const MOST_BYTES: u64 = 64 << 20;

pub fn has_sanitizer(process: Pid) -> bool {
    let names = dynamic_names(process).unwrap_or_default();
    let variables = fs::read(format!("/proc/{process}/environ")).unwrap_or_default();
    let preloaded = variables.split(|it| *it == 0).find_map(|it| it.strip_prefix(b"LD_PRELOAD="));
    RUNTIMES.iter().any(|it| {
        let is_linked = [format!("__{it}_init"), format!("lib{it}.so")]
            .iter()
            .any(|it| find(&names, it.as_bytes()).is_some());
        is_linked || preloaded.is_some_and(|all| find(all, it.as_bytes()).is_some())
    })
}

/// Returns the first table of strings, which has the program's libraries and the symbols that it shares with them.
fn dynamic_names(process: Pid) -> Option<Vec<u8>> {
    let file = File::open(format!("/proc/{process}/exe")).ok()?;
    let read = |at: u64, length: u64| {
        let mut bytes = vec![0; length.min(MOST_BYTES) as usize];
        file.read_exact_at(&mut bytes, at).ok().map(|()| bytes)
    };
    let number = |bytes: &[u8], at: usize| Some(u64::from_le_bytes(*bytes[at..].first_chunk()?));
    let header = read(0, size_of::<libc::Elf64_Ehdr>() as u64)?;
    let count = u16::from_le_bytes(*header[SECTION_COUNT..].first_chunk()?);
    let sections = read(number(&header, SECTIONS_AT)?, u64::from(count) * SECTION_LENGTH as u64)?;
    let table = sections
        .chunks(SECTION_LENGTH)
        .find(|it| it[TYPE..].starts_with(&STRING_TABLE.to_le_bytes()))?;
    read(number(table, OFFSET)?, number(table, SIZE)?)
}
