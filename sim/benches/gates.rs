//! The time of a green gate in a new program, divided by that in an old one. It needs Linux and `perf`.
//!
//! ```text
//! cargo bench -p fencepost --bench gates -- OLD NEW [django|spring]
//! ```
//!
//! Both are absolute paths of programs that were built with the same profile. The READMEs of the shops say what they need.

#![allow(clippy::disallowed_methods, clippy::disallowed_types, reason = "it measures real time")]

use std::error::Error;
use std::process::Command;
use std::time::Instant;

/// Each runs in a fresh copy of its example.
const GATES: [(&str, &str); 2] = [
    (
        "django",
        r"sed -i -E 's/with (transaction.atomic..), (.*):/with \2, \1:/' shop/views.py &&
fencepost try --with postgres --assume everyday --setup './manage.py migrate' --load ./buy.sh --verify ./books.py -- gunicorn shop.wsgi",
    ),
    ("spring", "./try.sh redisson --assume everyday"),
];

/// `perf` also counts the processes that a fault has killed, and `time` does not.
const MEASURE: &str = r#"rm -rf gate && cp -a "$SHOP" gate && cd gate && mkdir bin && ln -s "$PROGRAM" bin/fencepost &&
PATH="$PWD/bin:$PATH" perf stat -e task-clock -x , -o time sh -c "$GATE" > /dev/null && grep task-clock time"#;

fn main() -> Result<(), Box<dyn Error>> {
    let arguments: Vec<String> = std::env::args().skip(1).filter(|it| it != "--bench").collect();
    let [old, new, only @ ..] = &arguments[..] else {
        println!("gates takes the paths of two programs: OLD NEW");
        return Ok(());
    };
    println!("| gate | CPU time, old | new | ratio | elapsed, old | new | ratio |");
    println!("|---|--:|--:|--:|--:|--:|--:|");
    for gate in GATES.iter().filter(|gate| only.iter().all(|it| it == gate.0)) {
        let (old, new) = (measure(old, gate)?, measure(new, gate)?);
        let [cpu, elapsed] = [0, 1].map(|it| {
            let hundredths = 100 * new[it] / old[it].max(1);
            let (old, new) = (old[it] / 1_000, new[it] / 1_000);
            format!("{old} s | {new} s | {}.{:02}", hundredths / 100, hundredths % 100)
        });
        println!("| {} | {cpu} | {elapsed} |", gate.0);
    }
    Ok(())
}

/// Returns the CPU time and the elapsed time in milliseconds.
fn measure(program: &str, (shop, gate): &(&str, &str)) -> Result<[u128; 2], Box<dyn Error>> {
    let folder = format!("{}/../examples/{shop}-shop", env!("CARGO_MANIFEST_DIR"));
    let (mut shell, began) = (Command::new("sh"), Instant::now());
    shell.args(["-c", MEASURE]).current_dir(env!("CARGO_TARGET_TMPDIR"));
    let output = shell.envs([("SHOP", &*folder), ("PROGRAM", program), ("GATE", gate)]).output()?;
    let cpu = String::from_utf8(output.stdout)?.split('.').next().and_then(|it| it.parse().ok());
    let failure = || format!("the gate is not green: {}", String::from_utf8_lossy(&output.stderr));
    Ok([cpu.ok_or_else(failure)?, began.elapsed().as_millis()])
}
