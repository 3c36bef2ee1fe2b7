//! Progress lines of claims that take long.

use std::io::{self, Write as _};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::thread;
use std::time::Duration;

/// The first line comes after this time, each further one after twice the time of the one before it.
const FIRST_PAUSE: Duration = Duration::from_secs(3);

/// Runs `work`. Until it ends, writes a line from `so_far` to standard error from time to time.
pub fn reporting<T>(so_far: impl Fn() -> String + Send, work: impl FnOnce() -> T) -> T {
    let (working, done) = mpsc::channel::<()>();
    thread::scope(|scope| {
        scope.spawn(move || {
            let mut pause = FIRST_PAUSE;
            while done.recv_timeout(pause) == Err(RecvTimeoutError::Timeout) {
                // The test harness would hold back the output of `eprintln!`.
                let _ = writeln!(io::stderr(), "{}", so_far());
                pause *= 2;
            }
        });
        // The thread ends when this value is dropped, also by a panic.
        let _working = working;
        work()
    })
}
