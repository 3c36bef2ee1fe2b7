//! Signals for a process and all its descendants, whatever their process groups and sessions.
//!
//! The first process is a [`starter`](super::starter). It adopts each descendant whose parent ends, so
//! the parents in `/proc` lead from every descendant to it.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use rustix::process::{Pid, Signal, kill_process, kill_process_group};

/// A process that the user may not signal can start new ones for ever.
const MOST_ROUNDS: usize = 100;

/// Stops a process and its descendants.
pub fn stop(first: Pid) {
    // This reaches most programs sooner than a search does.
    let _ = kill_process_group(first, Signal::STOP);
    send(first, Signal::STOP);
    stop_descendants(first);
}

pub fn resume(first: Pid) {
    descendants(first).into_iter().chain([first]).for_each(|one| send(one, Signal::CONT));
    let _ = kill_process_group(first, Signal::CONT);
}

/// Kills a process and its descendants.
pub fn kill(first: Pid) {
    let _ = kill_process_group(first, Signal::STOP);
    send(first, Signal::STOP);
    kill_descendants(first);
    let _ = kill_process_group(first, Signal::KILL);
    send(first, Signal::KILL);
}

/// Stops the descendants first, so that none of them sees another die and acts on it.
pub fn kill_descendants(first: Pid) {
    stop_descendants(first).into_iter().for_each(|one| send(one, Signal::KILL));
}

/// Returns the processes that it has stopped. One of them can start another just before it stops.
fn stop_descendants(first: Pid) -> Vec<Pid> {
    let mut stopped = Vec::new();
    for _ in 0..MOST_ROUNDS {
        let mut new = descendants(first);
        new.retain(|one| !stopped.contains(one));
        if new.is_empty() {
            break;
        }
        new.iter().for_each(|one| send(*one, Signal::STOP));
        stopped.extend(new);
    }
    stopped
}

fn send(process: Pid, signal: Signal) {
    // The process may have ended.
    let _ = kill_process(process, signal);
}

/// Returns the descendants of a process, each after its parent.
fn descendants(first: Pid) -> Vec<Pid> {
    let mut children: BTreeMap<i32, BTreeSet<i32>> = BTreeMap::new();
    for entry in fs::read_dir("/proc").into_iter().flatten().flatten() {
        let Some(id) = entry.file_name().to_str().and_then(|name| name.parse().ok()) else {
            continue;
        };
        if let Some(parent) = fs::read(entry.path().join("stat")).ok().and_then(|it| parent(&it)) {
            children.entry(parent).or_default().insert(id);
        }
    }
    let mut found = vec![first.as_raw_nonzero().get()];
    let mut next = 0;
    while let Some(id) = found.get(next) {
        found.extend(children.remove(id).unwrap_or_default());
        next += 1;
    }
    found.into_iter().skip(1).filter_map(Pid::from_raw).collect()
}

/// Reads `pid (name) state parent …`. The name can have any bytes. Source: proc_pid_stat(5).
fn parent(stat: &[u8]) -> Option<i32> {
    let after_name = stat.rsplit(|byte| *byte == b')').next()?;
    std::str::from_utf8(after_name).ok()?.split_whitespace().nth(1)?.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_name_of_a_process_cannot_hide_its_parent() {
        assert_eq!(parent(b"12 (sh) S 7 12 12 0"), Some(7));
        assert_eq!(parent(b"12 (a) S 1 (\xff) R 9 12 12 0"), Some(9));
    }
}
