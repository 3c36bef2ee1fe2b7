//! Decides the effect of each system call that the filter stops.
//!
//! The supervisor answers calls about time, futexes and randomness itself. The kernel runs the
//! calls that wait for I/O, but may not sleep in them (see `Tracee::forbid_sleep`). If such a call
//! would have slept, the supervisor holds the thread at the exit of the call, with a restart code
//! as the result. When the thread resumes, the kernel repeats the call or runs a signal handler,
//! by its usual rules.

mod addresses;
mod file_uses;
mod folders;
mod futex;
mod io;
mod locks;
mod machine;
mod machine_files;
mod network;
mod output;
mod peers;
mod polls;
mod ports;
mod posix_timers;
mod processes;
mod random;
mod signals;
mod socket_files;
mod sources;
mod sqlite;
mod step;
mod time;
mod timers;
mod writes;

use libc::*;

pub use self::file_uses::{FileUses, WAIT as FILE_WAIT};
pub use self::folders::Folders;
pub use self::futex::FutexWait;
pub use self::io::MOST_BUFFERS;
pub use self::machine::STAND_IN;
pub use self::network::Network;
pub use self::output::Output;
pub use self::peers::{Address, listeners};
pub use self::posix_timers::PosixTimer;
pub use self::processes::path_index;
pub use self::sources::{Watch, note_first_start};
pub use self::step::*;
pub use self::timers::{Timer, TimerFd};
pub use self::writes::Writes;
use super::Supervisor;
use super::filter::FUTEX_WAIT_CALL;
use super::table::Process;

impl Supervisor {
    pub(super) fn decide(&mut self, call: &Call) -> Step {
        // A handler returns `None` if an argument points to memory that the program does not have.
        self.handle(call).unwrap_or(Step::fail(EFAULT))
    }

    #[allow(non_upper_case_globals, reason = "libc names the calls")]
    fn handle(&mut self, call: &Call) -> Option<Step> {
        Some(match call.number {
            SYS_clock_gettime | SYS_gettimeofday | SYS_time => self.read_clock(call)?,
            SYS_times | SYS_getrusage => self.read_usage(call)?,
            SYS_sysinfo => Self::show_system(call),
            SYS_statfs | SYS_fstatfs => Self::show_disk(call),
            SYS_adjtimex | SYS_clock_adjtime => self.show_clock_state(call)?,
            // Under root, they would set the clock of the machine.
            SYS_settimeofday | SYS_clock_settime => Step::fail(EPERM),
            // Their deadline lies in the real past, so they would return before the watchdog sees a sleep.
            SYS_mq_timedsend | SYS_mq_timedreceive | FUTEX_WAIT_CALL => {
                self.give_up_at_sleep(call.thread, call.number);
                Step::Done
            }
            SYS_nanosleep | SYS_clock_nanosleep => self.sleep(call)?,
            SYS_futex => self.futex(call)?,
            SYS_alarm | SYS_setitimer | SYS_getitimer => self.alarm(call)?,
            SYS_timer_create => self.create_timer(call)?,
            SYS_timer_settime | SYS_timer_gettime | SYS_timer_getoverrun | SYS_timer_delete => {
                self.use_timer(call)?
            }
            SYS_timerfd_create => Self::create_timer_fd(call),
            SYS_timerfd_settime | SYS_timerfd_gettime => self.use_timer_fd(call)?,
            SYS_poll | SYS_ppoll | SYS_select | SYS_pselect6 | SYS_epoll_wait | SYS_epoll_pwait
            | SYS_epoll_pwait2 => self.poll(call)?,
            SYS_epoll_ctl => {
                self.notify(Some(call.program));
                Step::Pass
            }
            SYS_read | SYS_readv | SYS_recvfrom | SYS_recvmsg | SYS_recvmmsg | SYS_accept
            | SYS_accept4 => self.receive(call)?,
            SYS_write | SYS_writev | SYS_sendto | SYS_sendmsg | SYS_sendmmsg => self.send(call)?,
            // These do nothing at all if they may not sleep. The watchdog covers them.
            SYS_sendfile | SYS_splice | SYS_tee | SYS_vmsplice => {
                self.touch_all();
                self.refuse_transfer(call).unwrap_or(Step::Pass)
            }
            SYS_close | SYS_close_range | SYS_dup2 | SYS_dup3 | SYS_shutdown => self.close(call),
            SYS_socket => Self::create_socket(call),
            SYS_mkdir | SYS_mkdirat => self.make_folder(call),
            SYS_bind => self.bind(call),
            SYS_listen => self.listen(call),
            SYS_fsync | SYS_fdatasync if self.programs[call.program.0].is_server => {
                self.await_disk(call)
            }
            SYS_shmat if self.programs[call.program.0].is_server => Self::attach_segment(call),
            SYS_connect => self.connect(call),
            SYS_getpeername | SYS_getsockname => self.show_port(call),
            SYS_setsockopt => self.set_socket_option(call)?,
            SYS_flock | SYS_fcntl | SYS_semop | SYS_semtimedop | SYS_msgsnd | SYS_msgrcv => {
                self.lock(call)?
            }
            SYS_kill
            | SYS_tkill
            | SYS_tgkill
            | SYS_rt_sigqueueinfo
            | SYS_rt_tgsigqueueinfo
            | SYS_pidfd_send_signal => self.send_signal(call),
            SYS_pause | SYS_rt_sigsuspend | SYS_rt_sigtimedwait => self.await_signal(call)?,
            SYS_wait4 | SYS_waitid => self.await_child(call),
            SYS_getpid => Step::Answer(self.ids.shown(call.process.into())),
            SYS_gettid => Step::Answer(self.ids.shown(call.tracee.0.into())),
            SYS_getppid
            | SYS_getpgrp
            | SYS_getpgid
            | SYS_setpgid
            | SYS_getsid
            | SYS_setsid
            | SYS_pidfd_open
            | SYS_getpriority
            | SYS_setpriority
            | SYS_prlimit64
            | SYS_sched_getparam
            | SYS_sched_setparam
            | SYS_sched_getscheduler
            | SYS_sched_setscheduler => self.translate_ids(call),
            SYS_sched_getaffinity | SYS_getcpu => Self::show_one_core(call)?,
            // A process that is not dumpable would hide its memory from the supervisor.
            SYS_sched_yield | SYS_sched_setaffinity | SYS_prctl => Step::Answer(0),
            SYS_exit => self.exit_thread(call),
            SYS_exit_group => {
                self.process(call).begin_to_die(call.process);
                Step::Pass
            }
            SYS_ptrace => {
                self.give_up(call.thread, "uses ptrace itself".to_owned());
                Step::Done
            }
            SYS_getrandom => Step::Answer(self.fill(call, call.arguments[0], call.arguments[1])?),
            SYS_pread64 | SYS_pwrite64 => self.note_page(call),
            // SQLite then reads its pages one by one.
            SYS_mmap if self.maps_watched_database(call) => Step::fail(ENODEV),
            SYS_mmap | SYS_mremap | SYS_brk => self.place(call),
            // Programs fall back to older calls. `rseq` would show the real core.
            SYS_io_uring_setup | SYS_futex_waitv | SYS_rseq => Step::fail(ENOSYS),
            number => path_index(number).map_or(Step::Pass, |index| self.look_up(call, index)),
        })
    }

    pub(super) fn process(&mut self, call: &Call) -> &mut Process {
        self.processes.get_mut(&call.process).expect("a process outlives its threads")
    }
}
