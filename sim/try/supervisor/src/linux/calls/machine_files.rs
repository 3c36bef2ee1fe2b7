//! The files of `/proc` and `/sys` that measure the machine, as they are on an idle one. Sources: proc(5) and cgroups(7).
//!
//! Most have the lines of the real file with other numbers, so that a reader finds the fields of its kernel.

use std::fs;

use super::time::CLOCK_TICK;
use crate::linux::clock::{Nanos, SECOND};

/// Each process seems to use so many pages of 4 KiB.
const PAGES: u64 = 16_384;

/// The fields of `/proc/PID/stat` with faults, CPU times, the start, the core and delays. They count from 1.
const COUNTERS_OF_PROCESS: [usize; 11] = [10, 11, 12, 13, 14, 15, 16, 17, 22, 39, 42];
const SIZE_OF_PROCESS: usize = 23;
const PAGES_OF_PROCESS: usize = 24;

#[derive(Clone, Copy)]
pub struct Times {
    pub uptime: Nanos,
    /// The time since 1970.
    pub booted: Nanos,
}

/// `None` for a file that stays real. `id` gives the id under which the reader knows a process.
pub fn text(path: &str, times: Times, id: &dyn Fn(&str) -> String) -> Option<String> {
    let real = || fs::read_to_string(path).ok();
    let each_line = |change: &dyn Fn(&str) -> String| {
        Some(real()?.lines().map(|it| change(it) + "\n").collect())
    };
    let ticks = times.uptime / CLOCK_TICK;
    let parts = Vec::from_iter(path.split('/').filter(|it| !it.is_empty()));
    let is_pid = |it: &str| it.parse::<u32>().is_ok();
    match parts[..] {
        ["proc", "loadavg"] => Some("0.00 0.00 0.00 1/1 1\n".to_owned()),
        ["proc", "uptime"] => Some(format!("{0}.{1:02} {0}.{1:02}\n", ticks / 100, ticks % 100)),
        ["proc", "meminfo"] => memory(&real()?),
        ["proc", "stat"] => each_line(&|line| match line.split(' ').next() {
            Some("btime") => format!("btime {}", times.booted / SECOND),
            Some(core) if core.starts_with("cpu") => format!("{core:<4} 0 0 0 {ticks} 0 0 0 0 0 0"),
            _ => zeroed(line),
        }),
        // `rdtsc` has this rate.
        ["proc", "cpuinfo"] => each_line(&|line| {
            if line.starts_with("cpu MHz") { "cpu MHz\t\t: 2000.000" } else { line }.to_owned()
        }),
        ["proc", "sys", "kernel", "random", "boot_id"] => {
            Some("00000000-0000-4000-8000-000000000000\n".to_owned())
        }
        ["proc", .., pid, "stat"] if is_pid(pid) => process(&real()?, id),
        ["proc", .., pid, "statm"] if is_pid(pid) => {
            real().map(|_| format!("{PAGES} {PAGES} 0 0 0 0 0\n"))
        }
        ["proc", .., pid, "status" | "smaps" | "smaps_rollup"] if is_pid(pid) => {
            each_line(&|line| match line.split_once(':') {
                Some((name @ ("VmPeak" | "VmSize" | "VmHWM" | "VmRSS" | "RssAnon"), _)) => {
                    format!("{name}:\t{} kB", 4 * PAGES)
                }
                Some((
                    name @ ("Pid" | "PPid" | "Tgid" | "TracerPid" | "NSpid" | "NStgid" | "NSpgid"
                    | "NSsid"),
                    real,
                )) => format!("{name}:\t{}", id(real.trim())),
                Some(("KernelPageSize", _)) => line.to_owned(),
                _ if line.ends_with(" kB") || line.contains("ctxt_switches") => zeroed(line),
                _ => line.to_owned(),
            })
        }
        ["proc", "vmstat" | "diskstats" | "interrupts" | "softirqs"]
        | ["proc", "pressure", _]
        | ["proc", "sys", "fs", "file-nr" | "inode-nr" | "dentry-state"]
        | ["sys", "devices", "system", "node", _, "meminfo" | "vmstat" | "numastat"]
        | ["sys", "class", "net", _, "statistics", _]
        | ["proc", .., "io" | "schedstat"]
        | ["proc", .., "net", "dev" | "snmp" | "netstat" | "sockstat"] => each_line(&zeroed),
        ["sys", "fs", "cgroup", .., name]
            if [".current", ".stat", ".peak", ".pressure", "usage"]
                .iter()
                .any(|it| name.contains(it)) =>
        {
            each_line(&zeroed)
        }
        _ => None,
    }
}

/// Makes each number 0. The padding goes too, since it depends on the number.
fn zeroed(line: &str) -> String {
    let word = |word: &str| {
        let name = word.trim_end_matches(|c: char| c.is_ascii_digit() || c == '.');
        let is_number = name.len() < word.len() && (name.is_empty() || name.ends_with(['=', ':']));
        if is_number { format!("{name}0") } else { word.to_owned() }
    };
    let column = |column: &str| Vec::from_iter(column.split_whitespace().map(word)).join(" ");
    Vec::from_iter(line.split('\t').map(column)).join("\t")
}

fn memory(real: &str) -> Option<String> {
    let total: u64 = real.split_whitespace().nth(1)?.parse().ok()?;
    let line = |line: &str| match line.split(':').next() {
        Some("MemTotal" | "Hugepagesize" | "CommitLimit" | "VmallocTotal") => format!("{line}\n"),
        Some(name @ ("MemFree" | "MemAvailable")) => format!("{name}: {} kB\n", total / 2),
        _ => zeroed(line) + "\n",
    };
    Some(real.lines().map(line).collect())
}

fn process(real: &str, id: &dyn Fn(&str) -> String) -> Option<String> {
    // The second field is the name, which can have blanks.
    let (start, rest) = real.rsplit_once(") ")?;
    let field = |(number, value): (usize, &str)| match number {
        // Its parent, its group and its session.
        4..=6 => id(value),
        SIZE_OF_PROCESS => (PAGES << 12).to_string(),
        PAGES_OF_PROCESS => PAGES.to_string(),
        _ if COUNTERS_OF_PROCESS.contains(&number) => "0".to_owned(),
        _ => value.to_owned(),
    };
    let (own, name) = start.split_once(' ')?;
    Some(format!(
        "{} {name}) {}",
        id(own),
        Vec::from_iter((3..).zip(rest.split(' ')).map(field)).join(" ")
    ))
}
