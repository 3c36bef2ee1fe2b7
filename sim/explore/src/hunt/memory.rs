//! How many runs at a time fit into the memory that the process may use.

use std::fs;
use std::num::NonZeroUsize;
use std::path::Path;

/// The memory of a small laptop, for systems that do not have Linux's files.
const ASSUMED_BYTES: u64 = 8 << 30;

/// Returns how many runs fit into the memory if each takes as much as its limit allows. At least one does: its limit
/// or the operating system ends it.
pub fn runs_that_fit(limit: u64) -> NonZeroUsize {
    fit(available(), limit)
}

fn fit(available: Option<u64>, limit: u64) -> NonZeroUsize {
    let fit = available.unwrap_or(ASSUMED_BYTES) / limit.max(1);
    NonZeroUsize::new(usize::try_from(fit).unwrap_or(usize::MAX)).unwrap_or(NonZeroUsize::MIN)
}

/// Returns the memory that the process may use, in bytes: the least of what the system has left, the limit of the
/// control group, and the limit of the address space (`ulimit -v`). `None` if the system names none of them.
fn available() -> Option<u64> {
    let groups = ["/sys/fs/cgroup/memory.max", "/sys/fs/cgroup/memory/memory.limit_in_bytes"];
    let group = groups.into_iter().find_map(|file| fs::read_to_string(Path::new(file)).ok());
    let group = group.and_then(|text| text.trim().parse().ok());
    let left = fs::read_to_string("/proc/meminfo").ok().and_then(|text| left(&text));
    let limit = fs::read_to_string("/proc/self/limits").ok().and_then(|text| address_space(&text));
    [left, group, limit].into_iter().flatten().min()
}

/// Returns the memory that the system can give to processes without swapping, from the text of `/proc/meminfo`.
fn left(text: &str) -> Option<u64> {
    let line = text.lines().find_map(|line| line.strip_prefix("MemAvailable:"))?;
    let kibibytes: u64 = line.trim().strip_suffix("kB")?.trim().parse().ok()?;
    kibibytes.checked_mul(1024)
}

/// Returns the soft limit of the address space, from the text of `/proc/self/limits`.
fn address_space(text: &str) -> Option<u64> {
    let line = text.lines().find_map(|line| line.strip_prefix("Max address space"))?;
    line.split_whitespace().next()?.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_memory_that_is_left_is_read_in_bytes() {
        let text = "MemTotal:       24599204 kB\nMemAvailable:   20000000 kB\n";
        assert_eq!(left(text), Some(20_480_000_000));
        assert_eq!(left("MemTotal: 5 kB"), None);
    }

    #[test]
    fn the_soft_limit_of_the_address_space_counts() {
        let limits = |soft| {
            format!("Max file locks  7  7  locks\nMax address space  {soft}  unlimited  bytes\n")
        };
        assert_eq!(address_space(&limits("1048576")), Some(1_048_576));
        assert_eq!(address_space(&limits("unlimited")), None);
    }

    #[test]
    fn a_system_that_names_no_memory_has_a_bound_too() {
        assert_eq!(fit(None, 2 << 30).get(), 4);
        assert_eq!(fit(Some(32 << 30), 2 << 30).get(), 16);
    }

    #[test]
    fn one_run_always_fits() {
        assert_eq!(runs_that_fit(u64::MAX), NonZeroUsize::MIN);
        assert!(runs_that_fit(1) > NonZeroUsize::MIN);
    }
}
