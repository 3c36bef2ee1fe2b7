//! The seccomp filter, which selects the calls that stop for the supervisor.

use std::collections::BTreeMap;
use std::io;

use libc::*;
use seccompiler::SeccompCmpOp::{Eq, Ne};
use seccompiler::{
    BackendError, BpfProgram, SeccompAction, SeccompCmpArgLen, SeccompCmpOp, SeccompCondition,
    SeccompFilter, SeccompRule, TargetArch,
};

/// `futex_wait` of Linux 6.7, which libc does not name.
pub const FUTEX_WAIT_CALL: c_long = 455;

#[rustfmt::skip]
const ALWAYS: &[c_long] = &[
    SYS_clock_gettime, SYS_gettimeofday, SYS_time, SYS_times, SYS_getrusage, SYS_sysinfo,
    SYS_adjtimex, SYS_clock_adjtime, SYS_settimeofday, SYS_clock_settime, SYS_statfs, SYS_fstatfs,
    SYS_mq_timedsend, SYS_mq_timedreceive, FUTEX_WAIT_CALL,
    SYS_nanosleep, SYS_clock_nanosleep, SYS_sched_yield, SYS_futex,
    SYS_alarm, SYS_setitimer, SYS_getitimer,
    SYS_timer_create, SYS_timer_settime, SYS_timer_gettime, SYS_timer_getoverrun, SYS_timer_delete,
    SYS_timerfd_create, SYS_timerfd_settime, SYS_timerfd_gettime,
    SYS_poll, SYS_ppoll, SYS_select, SYS_pselect6,
    SYS_epoll_wait, SYS_epoll_pwait, SYS_epoll_pwait2, SYS_epoll_ctl,
    SYS_read, SYS_readv, SYS_recvfrom, SYS_recvmsg, SYS_recvmmsg,
    SYS_write, SYS_writev, SYS_sendto, SYS_sendmsg, SYS_sendmmsg,
    SYS_sendfile, SYS_splice, SYS_tee, SYS_vmsplice,
    SYS_close, SYS_close_range, SYS_dup2, SYS_dup3, SYS_shutdown,
    SYS_socket, SYS_bind, SYS_listen, SYS_connect, SYS_accept, SYS_accept4,
    SYS_getpeername, SYS_getsockname, SYS_setsockopt,
    SYS_flock, SYS_semop, SYS_semtimedop, SYS_msgsnd, SYS_msgrcv,
    SYS_kill, SYS_tkill, SYS_tgkill, SYS_rt_sigqueueinfo, SYS_rt_tgsigqueueinfo,
    SYS_pidfd_send_signal, SYS_pause, SYS_rt_sigsuspend, SYS_rt_sigtimedwait,
    SYS_getpid, SYS_gettid, SYS_getppid, SYS_getpgrp, SYS_getpgid, SYS_setpgid, SYS_getsid,
    SYS_setsid, SYS_pidfd_open, SYS_getpriority, SYS_setpriority,
    SYS_sched_getparam, SYS_sched_setparam, SYS_sched_getscheduler, SYS_sched_setscheduler,
    SYS_sched_getaffinity, SYS_sched_setaffinity, SYS_getcpu,
    SYS_wait4, SYS_waitid, SYS_exit, SYS_exit_group, SYS_ptrace,
    SYS_open, SYS_openat, SYS_stat, SYS_lstat, SYS_newfstatat, SYS_statx,
    SYS_access, SYS_faccessat, SYS_faccessat2, SYS_readlink, SYS_readlinkat,
    SYS_fsync, SYS_fdatasync, SYS_shmat, SYS_mkdir, SYS_mkdirat,
    SYS_getrandom, SYS_brk, SYS_mremap,
    SYS_io_uring_setup, SYS_futex_waitv, SYS_rseq,
];

/// These calls stop if their argument with this index compares in this way with this value.
const SOMETIMES: &[(c_long, u8, SeccompCmpOp, c_int)] = &[
    (SYS_mmap, 0, Eq, 0),
    (SYS_fcntl, 1, Eq, F_SETLK),
    (SYS_fcntl, 1, Eq, F_SETLKW),
    (SYS_fcntl, 1, Eq, F_OFD_SETLK),
    (SYS_fcntl, 1, Eq, F_OFD_SETLKW),
    (SYS_prlimit64, 0, Ne, 0),
    (SYS_prctl, 0, Eq, PR_SET_DUMPABLE),
];

/// These calls stop only in a program whose pages the supervisor follows.
pub const OF_PAGES: &[c_long] = &[SYS_pread64, SYS_pwrite64];

pub fn compile(follows_pages: bool) -> io::Result<BpfProgram> {
    build(if follows_pages { OF_PAGES } else { &[] }).map_err(io::Error::other)
}

fn build(further: &[c_long]) -> Result<BpfProgram, BackendError> {
    let mut rules = BTreeMap::from_iter(ALWAYS.iter().chain(further).map(|&it| (it, Vec::new())));
    for (call, index, comparison, value) in SOMETIMES.iter().cloned() {
        let condition =
            SeccompCondition::new(index, SeccompCmpArgLen::Dword, comparison, value as u64)?;
        rules.entry(call).or_default().push(SeccompRule::new(vec![condition])?);
    }
    SeccompFilter::new(rules, SeccompAction::Allow, SeccompAction::Trace(0), TargetArch::x86_64)?
        .try_into()
}
