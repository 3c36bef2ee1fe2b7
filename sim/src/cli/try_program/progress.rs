//! Shows how far the work is: as a spinner on a terminal, and else as a line now and then.

use std::io::{self, Write as _};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use indicatif::{ProgressBar, ProgressStyle};
use miette::{IntoDiagnostic as _, Report};

/// A log of CI gets a line this often.
const INTERVAL: Duration = Duration::from_secs(25);

/// The time that the earlier parts of the command have taken.
static SPENT: Mutex<Duration> = Mutex::new(Duration::ZERO);

pub fn spinner(name: &str) -> Result<ProgressBar, Report> {
    let style = ProgressStyle::with_template("{spinner} {prefix}, {elapsed}: {wide_msg}");
    Ok(ProgressBar::new_spinner().with_prefix(name.to_owned()).with_style(style.into_diagnostic()?))
}

pub fn announce(spinner: &ProgressBar, line: &str) {
    spinner.suspend(|| _ = writeln!(io::stderr(), "{line}"));
}

/// Does the work. Without a terminal, a thread prints the spinner's message meanwhile, also during one long run.
pub fn with_reports<T>(spinner: &ProgressBar, work: impl FnOnce() -> T) -> T {
    let mut spent = SPENT.lock().unwrap_or_else(PoisonError::into_inner);
    let (before, (running, ended)) = (*spent, mpsc::channel::<()>());
    let seconds = move || (before + spinner.elapsed()).as_secs();
    let result = std::thread::scope(|scope| {
        scope.spawn(move || {
            let until_next = || INTERVAL - Duration::from_secs(seconds() % INTERVAL.as_secs());
            while spinner.is_hidden()
                && ended.recv_timeout(until_next()) == Err(RecvTimeoutError::Timeout)
            {
                let message = Some(spinner.message()).filter(|it| !it.is_empty());
                announce(
                    spinner,
                    &format!(
                        "after {} s: {}",
                        seconds(),
                        message.unwrap_or_else(|| spinner.prefix())
                    ),
                );
            }
        });
        let _running = running;
        work()
    });
    *spent += spinner.elapsed();
    result
}
