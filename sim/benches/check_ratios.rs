//! The CPU time of `fencepost check` in a new program, divided by that in an old one. It needs Linux.
//!
//! ```text
//! cargo bench -p fencepost --bench check_ratios -- OLD NEW [ARGUMENTS OF ONE CHECK]
//! ```
//!
//! Both are absolute paths of programs that were built with the same profile. The levels are known when the program has
//! printed its last group. Both ratios divide by the whole check of the old program.

use std::error::Error;
use std::fs;
use std::io::{BufRead as _, BufReader};
use std::process::{Command, Stdio};

const CHECKS: [&str; 7] = [
    "redis-py",
    "redisson",
    "redisson@sentinel",
    "curator",
    "kazoo --set work=1s",
    "etcd",
    "redisson --assume everyday",
];

/// CPU times in hundredths of a second.
struct Times {
    levels: u64,
    whole: u64,
}

fn main() -> Result<(), Box<dyn Error>> {
    let arguments: Vec<String> = std::env::args().skip(1).filter(|it| it != "--bench").collect();
    let [old, new, own @ ..] = &arguments[..] else {
        println!("check_ratios takes the paths of two programs: OLD NEW");
        return Ok(());
    };
    let own = own.join(" ");
    let checks = if own.is_empty() { &CHECKS[..] } else { &[own.as_str()] };
    println!(
        "| check | old | new | ratio | old, until the levels | new, until the levels | ratio |"
    );
    println!("|---|--:|--:|--:|--:|--:|--:|");
    for check in checks {
        let (old, new) = (measure(old, check)?, measure(new, check)?);
        let seconds = |time: u64| format!("{}.{} s", time / 100, time / 10 % 10);
        let ratio = |time: u64| {
            let hundredths = (200 * time / old.whole.max(1)).div_ceil(2);
            format!("{}.{:02}", hundredths / 100, hundredths % 100)
        };
        let row = |old, new| format!("{} | {} | {}", seconds(old), seconds(new), ratio(new));
        println!("| `{check}` | {} | {} |", row(old.whole, new.whole), row(old.levels, new.levels));
    }
    Ok(())
}

fn measure(program: &str, check: &str) -> Result<Times, Box<dyn Error>> {
    let before = cpu_time("self")?;
    let mut command = Command::new(program);
    command.args(["check", "--jobs", "1"]).args(check.split(' '));
    let mut child = command.stdout(Stdio::piped()).stderr(Stdio::null()).spawn()?;
    let mut levels = None;
    for line in BufReader::new(child.stdout.take().ok_or("no output")?).lines() {
        if line?.trim_start().replace('-', " ").starts_with("long delays ") {
            levels = Some(cpu_time(&child.id().to_string())?);
        }
    }
    child.wait()?;
    let levels =
        levels.ok_or_else(|| format!("`{program} check {check}` has printed no groups"))?;
    Ok(Times { levels, whole: cpu_time("self")? - before })
}

/// Counts all threads of a process, and its children that have ended. Source: proc_pid_stat(5), `utime` to `cstime`.
fn cpu_time(process: &str) -> Result<u64, Box<dyn Error>> {
    let stat = fs::read_to_string(format!("/proc/{process}/stat"))?;
    let fields = stat.rsplit_once(") ").ok_or("no name in stat")?.1.split(' ');
    Ok(fields.skip(11).take(4).map(str::parse::<u64>).sum::<Result<_, _>>()?)
}
