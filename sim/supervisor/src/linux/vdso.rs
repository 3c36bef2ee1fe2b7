//! A vDSO for Go programs, whose one function makes the system call `clock_gettime`.
//!
//! Other programs make that call by themselves if they find no vDSO. Older releases of Go, such as 1.13, fall back to
//! `gettimeofday` for their monotonic clock too. A step of the wall clock would then fire all their timers.
//! Source: `nanotime` in Go's `runtime/sys_linux_amd64.s`. The layout is that of elf(5).

use super::tracee::Tracee;

const PAGE: u64 = 4096;

/// The type and the name of the note with Go's build ID. The linker puts it into the first page.
const GO_NOTE: &[u8] = b"\x04\0\0\0Go\0\0";

/// `mov eax, 228; syscall; ret`
const CODE: &[u8] = b"\xb8\xe4\0\0\0\x0f\x05\xc3";

const NAMES: &[u8] = b"\0LINUX_2.6\0__vdso_clock_gettime\0";
const VERSION_NAME: u64 = 1;
const FUNCTION_NAME: u64 = 11;
/// The ELF hash of `LINUX_2.6`.
const VERSION_HASH: u64 = 0x3ae_75f6;

/// Where the parts of the image begin.
const SEGMENTS: u64 = 64;
const DYNAMIC: u64 = SEGMENTS + 2 * 56;
const SYMBOLS: u64 = DYNAMIC + 7 * 16;
const HASH: u64 = SYMBOLS + 2 * 24;
const SYMBOL_VERSIONS: u64 = HASH + 20;
const VERSIONS: u64 = SYMBOL_VERSIONS + 4;
const FUNCTION: u64 = VERSIONS + 28;
const STRINGS: u64 = FUNCTION + CODE.len() as u64;
const END: u64 = STRINGS + NAMES.len() as u64;

/// Writes the image over the kernel's vDSO, if the program with these program headers is written in Go. Returns whether it has.
pub fn replace(tracee: Tracee, vdso: u64, headers: u64) -> bool {
    let first_page = tracee.read_some(headers / PAGE * PAGE, PAGE as usize);
    first_page.windows(GO_NOTE.len()).any(|it| it == GO_NOTE) && tracee.patch(vdso, &image())
}

fn image() -> Vec<u8> {
    let mut bytes = b"\x7fELF\x02\x01\x01\0\0\0\0\0\0\0\0\0".to_vec();
    let mut put = |width: usize, fields: &[u64]| {
        bytes.extend(fields.iter().flat_map(|it| it.to_le_bytes().into_iter().take(width)));
    };
    // The header of a shared object for x86-64, with two segments and no sections.
    put(2, &[3, 62, 1, 0]);
    put(8, &[0, SEGMENTS, 0]);
    put(2, &[0, 0, 64, 56, 2, 0, 0, 0]);
    // `PT_LOAD` and `PT_DYNAMIC`. Neither is writable.
    put(4, &[1, 5]);
    put(8, &[0, 0, 0, END, END, PAGE]);
    put(4, &[2, 4]);
    put(8, &[DYNAMIC, DYNAMIC, DYNAMIC, SYMBOLS - DYNAMIC, SYMBOLS - DYNAMIC, 8]);
    // `DT_HASH`, `DT_STRTAB`, `DT_SYMTAB`, `DT_STRSZ`, `DT_VERSYM`, `DT_VERDEF` and `DT_NULL`.
    put(8, &[4, HASH, 5, STRINGS, 6, SYMBOLS, 10, END - STRINGS]);
    put(8, &[0x6fff_fff0, SYMBOL_VERSIONS, 0x6fff_fffc, VERSIONS, 0, 0]);
    // The null symbol, and a global function.
    put(8, &[0, 0, 0]);
    put(2, &[FUNCTION_NAME, 0, 0x12, 1]);
    put(8, &[FUNCTION, CODE.len() as u64]);
    // A hash table with one bucket.
    put(4, &[1, 2, 1, 0, 0]);
    // The function has the version 2, and the next two lines define that.
    put(2, &[0, 2]);
    put(2, &[1, 0, 2, 1]);
    put(4, &[VERSION_HASH, 20, 0, VERSION_NAME, 0]);
    bytes.extend([CODE, NAMES].concat());
    assert_eq!(bytes.len() as u64, END);
    bytes
}
