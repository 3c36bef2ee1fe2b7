//! The CPU time that a real server adds to a run of 120 virtual seconds, and that of idle threads.
//!
//! ```text
//! cargo bench -p fencepost --bench servers
//! ```
//!
//! A server that is not installed is named.

use std::error::Error;
use std::fs;
use std::process::Command;
use std::time::Duration;

const HOLDER: &str = "sh -c 'echo fencepost: acquired; sleep 120; echo fencepost: released'";

/// The runs after the first one, which also creates the data.
const RUNS: u32 = 3;

/// 3,000 round trips, while other threads wait on sockets of their own.
const ROUND_TRIPS: &str = r#"
import socket, sys, threading, time
pairs = [socket.socketpair() for _ in range(int(sys.argv[1]))]
for _, end in pairs: threading.Thread(target=end.recv, args=(1,), daemon=True).start()
server = socket.create_server(("127.0.0.1", 0))
near, far = socket.create_connection(server.getsockname()), server.accept()[0]
def echo():
    while True: far.send(far.recv(1))
threading.Thread(target=echo, daemon=True).start()
for _ in range(3000): near.send(b"x"); near.recv(1); time.sleep(0.001)
print("fencepost: acquired\nfencepost: released")"#;

fn main() -> Result<(), Box<dyn Error>> {
    if !std::env::args().any(|argument| argument == "--bench") {
        return Ok(());
    }
    // One copy alone is not judged.
    let alone = |rest: &str| {
        cpu_time(&format!("\"$FENCEPOST\" try --copies 1 --time virtual --faults none {rest}"), 4)
    };
    let each_run = |with: &str| {
        let [one, more] = [1, 1 + RUNS]
            .map(|seeds| alone(&format!("{with} --seeds {seeds} --jobs 1 -- {HOLDER}")));
        Some(more?.saturating_sub(one?) / RUNS)
    };
    println!("| what | CPU time | without it | ratio |\n|---|--:|--:|--:|");
    let without = each_run("");
    for server in ["postgres", "mariadb", "mysql", "etcd", "consul"] {
        row(server, each_run(&format!("--with {server}")), without);
    }
    let [crowd, two] = [50, 0].map(|idle| alone(&format!("-- python3 -c '{ROUND_TRIPS}' {idle}")));
    row("50 idle threads", crowd, two);
    Ok(())
}

fn row(name: &str, with: Option<Duration>, without: Option<Duration>) {
    let Some((with, without)) = with.zip(without) else {
        return println!("| {name} | does not run |");
    };
    let tenths = 10 * with.as_millis() / without.as_millis().max(1);
    println!("| {name} | {with:.2?} | {without:.2?} | {}.{} |", tenths / 10, tenths % 10);
}

/// Returns `None` if the script has another exit code.
fn cpu_time(script: &str, code: i32) -> Option<Duration> {
    let (mut shell, before) = (Command::new("sh"), time_of_children()?);
    shell.args(["-c", script]).current_dir(env!("CARGO_TARGET_TMPDIR"));
    shell.env("FENCEPOST", env!("CARGO_BIN_EXE_fencepost"));
    let status = shell.output().ok()?.status;
    Some(time_of_children()? - before).filter(|_| status.code() == Some(code))
}

/// Source: proc_pid_stat(5), `cutime` and `cstime`.
fn time_of_children() -> Option<Duration> {
    let stat = fs::read_to_string("/proc/self/stat").ok()?;
    let ticks = stat.rsplit_once(") ")?.1.split(' ').skip(13).take(2).flat_map(str::parse::<u64>);
    Some(Duration::from_millis(10 * ticks.sum::<u64>()))
}
