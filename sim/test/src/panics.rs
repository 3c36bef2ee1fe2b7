//! Brings a panic of the work to the test. For `fencepost try`, a copy that ends during a fault is no failure.

use std::path::PathBuf;
use std::sync::atomic::{AtomicU32, Ordering};
use std::{env, fs, process};

/// The variable that names the file for the message.
pub const FILE: &str = "FENCEPOST_TEST_PANIC";

/// All such paths have the same length, so that the process id does not change the run.
pub fn new_file() -> PathBuf {
    static FILES: AtomicU32 = AtomicU32::new(0);
    let number = FILES.fetch_add(1, Ordering::Relaxed);
    env::temp_dir().join(format!("fencepost-panic-{:010}-{number:010}", process::id()))
}

pub fn save(message: &str) {
    if let Some(file) = env::var_os(FILE) {
        _ = fs::write(file, message);
    }
}

/// Returns the saved message, and removes its file.
pub fn take(file: PathBuf) -> Option<String> {
    let message = fs::read(&file).ok()?;
    _ = fs::remove_file(file);
    Some(String::from_utf8_lossy(&message).into_owned())
}
