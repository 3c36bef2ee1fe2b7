//! How long the whole text of `fencepost check` takes on one thread, for each known lock on each of its servers.
//!
//! ```text
//! cargo bench -p fencepost --bench check
//! ```
//!
//! The limit is 3 s for a lock on one Redis, and 8 s for any other. The first row of each kind also has the time with
//! rates, so that the two can be compared on any machine.
#![allow(clippy::disallowed_methods, reason = "real time is what a benchmark measures")]

use std::num::NonZeroUsize;
use std::time::{Duration, Instant};

use fencepost::check::{Check, Question, TextOptions, cures_text, known_locks, text};
use fencepost::scenario::Backend;

const LIMITS: [(bool, Duration); 2] =
    [(true, Duration::from_secs(3)), (false, Duration::from_secs(8))];

fn main() {
    let is_measured = std::env::args().any(|argument| argument == "--bench");
    let locks = known_locks().into_iter().filter(|lock| lock.missing.is_none());
    let pairs = locks.flat_map(|lock| lock.on.into_iter().map(move |on| (lock.name.clone(), on)));
    let pairs = pairs.take(if is_measured { usize::MAX } else { 1 });
    let all: Vec<(Duration, String, String)> =
        pairs.map(|(name, on)| (time(&name, &on, false), name, on)).collect();
    println!("| servers | checks | median | longest | its lock | that lock with rates | limit |");
    println!("|---|--:|--:|--:|---|--:|--:|");
    for (is_one_redis, limit) in LIMITS {
        let mut times: Vec<_> = all.iter().filter(|it| (it.2 == "redis") == is_one_redis).collect();
        times.sort();
        let Some((longest, name, on)) = times.last() else { continue };
        let with_rates = if is_measured { time(name, on, true) } else { Duration::ZERO };
        println!(
            "| {} | {} | {:.1?} | {longest:.1?} | {name} on {on} | {with_rates:.1?} | {limit:?} |",
            if is_one_redis { "one Redis" } else { "others" },
            times.len(),
            times[times.len() / 2].0,
        );
    }
}

fn time(name: &str, on: &str, has_rates: bool) -> Duration {
    let start = Instant::now();
    let question = Question::about(name, Backend::named(on).as_ref(), &[]).expect("a known lock");
    let report = Check::new(question).jobs(NonZeroUsize::MIN).rates(has_rates).run().expect("runs");
    let options = TextOptions::default();
    std::hint::black_box(text(&report, &options) + &cures_text(&report, &options));
    start.elapsed()
}
