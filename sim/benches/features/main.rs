//! The CPU time of each feature through each interface, with a small and a large input. It needs Linux.
//!
//! ```text
//! cargo bench -p fencepost --bench features --profile release -- [--seed N] [--old PROGRAM] [PART OF A NAME]
//! ```
//!
//! The seed draws the lock, the number of buyers and the faults of each row. With `--old`, each command also runs in that
//! program, which has to have the same profile.

mod input;
mod programs;
mod rows;

use std::error::Error;
use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use self::input::{Input, Size};
use self::rows::{Row, Work};

type Result<T = ()> = std::result::Result<T, Box<dyn Error>>;

/// The kernel counts hundredths of a second. So short work is repeated for this time.
const LEAST_TIME: Duration = Duration::from_millis(200);

#[derive(Default)]
struct Options {
    seed: u64,
    old: Option<PathBuf>,
    part_of_name: String,
}

fn main() -> Result {
    if std::env::args().any(|it| it == programs::SELL) {
        return programs::sell();
    }
    // `cargo test --benches` builds it without optimisation.
    if !std::env::args().any(|it| it == "--bench") {
        println!("run it as: cargo bench -p fencepost --bench features --profile release");
        return Ok(());
    }
    let options = options()?;
    let new = Path::new(env!("CARGO_BIN_EXE_fencepost"));
    println!(
        "| interface | feature | input | small | large | large ÷ small | large, old program |"
    );
    println!("|---|---|---|--:|--:|--:|--:|");
    let mut slowest = Vec::new();
    for (number, row) in (0..).zip(rows::all()) {
        let Row { interface, feature, growth, work } = &row;
        if !format!("{interface} {feature}").contains(&options.part_of_name) {
            continue;
        }
        let inputs =
            [Size::Small, Size::Large].map(|it| Input::draw(options.seed, number, it, *growth));
        let [small, large] = [measure(work, &inputs[0], new)?, measure(work, &inputs[1], new)?];
        let old = options.old.as_ref().filter(|_| matches!(work, Work::Command(_) | Work::Serve));
        let old = old.map(|it| measure(work, &inputs[1], it)).transpose()?;
        println!(
            "| {interface} | `{feature}` | {} | {small:.1?} | {large:.1?} | {} | {} |",
            input::describe(feature, &inputs),
            large.as_micros() / small.as_micros().max(1),
            old.map(|it| format!("{it:.1?}")).unwrap_or_default(),
        );
        slowest.push((large, format!("{interface} `{feature}`")));
    }
    slowest.sort();
    let names = Vec::from_iter(slowest.into_iter().rev().take(3).map(|it| it.1));
    println!("\nThe slowest under seed {}: {}.", options.seed, names.join(", "));
    Ok(())
}

fn options() -> Result<Options> {
    let mut options = Options::default();
    let mut arguments = std::env::args().skip(1).filter(|it| it != "--bench");
    while let Some(argument) = arguments.next() {
        let mut value = || arguments.next().ok_or(format!("{argument} needs a value"));
        match argument.as_str() {
            "--seed" => options.seed = value()?.parse()?,
            "--old" => options.old = Some(value()?.into()),
            _ => options.part_of_name = argument,
        }
    }
    Ok(options)
}

fn measure(work: &Work, input: &Input, program: &Path) -> Result<Duration> {
    let (once, start) = (work.prepare(input, program)?, cpu_time()?);
    let mut times = 0;
    loop {
        once()?;
        times += 1;
        let taken = cpu_time()? - start;
        if taken >= LEAST_TIME {
            return Ok(taken / times);
        }
    }
}

/// Counts all threads of this process, and its children that have ended. Source: proc_pid_stat(5), `utime` to `cstime`.
fn cpu_time() -> Result<Duration> {
    let stat = fs::read_to_string("/proc/self/stat")?;
    let fields = stat.rsplit_once(") ").ok_or("no name in stat")?.1.split(' ');
    let ticks = fields.skip(11).take(4).map(str::parse::<u64>);
    Ok(Duration::from_millis(10 * ticks.sum::<std::result::Result<u64, _>>()?))
}
