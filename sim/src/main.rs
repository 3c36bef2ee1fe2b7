//! The command `fencepost`.

mod cli;

use std::process::ExitCode;

/// A run makes thousands of small allocations. With the allocator of glibc, they take a seventh of a hunt.
///
/// mimalloc reads the clock, which madsim replaces with code that allocates.
#[cfg(not(madsim))]
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    cli::main()
}
