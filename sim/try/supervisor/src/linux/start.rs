//! Starts a child under ptrace and the filter.
//!
//! `Command::spawn` cannot do this. It waits until the child has executed its program, and the
//! child must first wait for the supervisor to attach.

use std::collections::BTreeMap;
use std::ffi::{CString, OsStr, OsString};
use std::fs::File;
use std::io::{self, Read, Write};
use std::os::fd::{AsRawFd, BorrowedFd, RawFd};
use std::os::unix::ffi::OsStrExt;
use std::process::Command;
use std::sync::RwLock;
use std::{env, ptr};

use nix::errno::Errno;
use nix::sys::ptrace::{self, Options};
use seccompiler::BpfProgram;

use super::filter;
use super::tracee::{Stop, Tracee};
use crate::Error;

/// The exit code of a child that could not install the filter. Other codes are values of `errno`.
const NO_SECCOMP: i32 = 255;

/// A new child has all descriptors of this process until it executes its program.
static LAUNCH: RwLock<()> = RwLock::new(());

/// Waits until no new child of another supervisor has a descriptor that this thread has closed.
pub fn await_launches() {
    drop(LAUNCH.read());
}

/// See [`Supervisor::start_server`](super::Supervisor::start_server).
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Role {
    Client { follows_pages: bool },
    Server { user: Option<u32> },
}

/// Tries ptrace and seccomp on a short-lived child. The error says why they do not work here.
pub fn probe() -> Result<(), Error> {
    let attempt = || {
        let null = File::options().write(true).open("/dev/null")?;
        // The child ends before the first instruction of this program.
        let role = Role::Client { follows_pages: false };
        let child = launch(role, &Command::new("/proc/self/exe"), std::os::fd::AsFd::as_fd(&null))?;
        let memory = child.registers().and_then(|registers| child.read_u64(registers.rsp));
        child.kill_and_reap();
        memory.ok_or_else(|| io::Error::other("process_vm_readv is not allowed"))
    };
    attempt().map(drop).map_err(|error: io::Error| Error::Unavailable(error.to_string()))
}

/// Returns the child stopped at its `exec` event.
pub fn launch(role: Role, command: &Command, output: BorrowedFd<'_>) -> io::Result<Tracee> {
    let plan = Plan::new(role, command)?;
    let _alone = LAUNCH.write();
    let input = File::open("/dev/null")?;
    // The copy has a number above 2, so the child cannot overwrite it with its input.
    let output = output.try_clone_to_owned()?;
    let (gate, mut opener) = io::pipe()?;
    let (mut news, teller) = io::pipe()?;
    let leader =
        plan.fork(input.as_raw_fd(), output.as_raw_fd(), gate.as_raw_fd(), teller.as_raw_fd())?;
    match leader.wait()? {
        Stop::Ended(0) => {}
        _ => return Err(io::Error::other("the system refuses a new process")),
    }
    let mut pid = [0; 4];
    news.read_exact(&mut pid)?;
    let child = Tracee(i32::from_ne_bytes(pid));
    let options = Options::PTRACE_O_EXITKILL
        | Options::PTRACE_O_TRACESECCOMP
        | Options::PTRACE_O_TRACESYSGOOD
        | Options::PTRACE_O_TRACECLONE
        | Options::PTRACE_O_TRACEFORK
        | Options::PTRACE_O_TRACEVFORK
        | Options::PTRACE_O_TRACEEXEC;
    let attached = ptrace::seize(child.pid(), options)
        .map_err(|errno| io::Error::other(format!("ptrace is not allowed ({})", errno.desc())))
        .and_then(|()| opener.write_all(&[0]));
    if let Err(error) = attached {
        child.kill_and_reap();
        return Err(error);
    }
    loop {
        match child.wait()? {
            Stop::Event(libc::PTRACE_EVENT_EXEC) => return Ok(child),
            Stop::Ended(status) if libc::WIFSIGNALED(status) => {
                let signal = libc::WTERMSIG(status);
                return Err(io::Error::other(format!("signal {signal} has ended the new process")));
            }
            Stop::Ended(status) => {
                return Err(match libc::WEXITSTATUS(status) {
                    NO_SECCOMP => io::Error::other("seccomp is not allowed"),
                    errno => io::Error::from_raw_os_error(errno),
                });
            }
            _ => child.resume(false, 0),
        }
    }
}

/// All that the child needs. It cannot allocate, because another thread may hold the allocator.
struct Plan {
    role: Role,
    /// The places where the program may be, in the order of `PATH`.
    paths: Vec<CString>,
    arguments: Vec<CString>,
    environment: Vec<CString>,
    folder: Option<CString>,
    filter: BpfProgram,
}

impl Plan {
    fn new(role: Role, command: &Command) -> io::Result<Self> {
        let variables = environment(role, command);
        let program = command.get_program();
        let paths = if program.is_empty() || program.as_bytes().contains(&b'/') {
            vec![c_string(program)?]
        } else {
            let path = variables.get(OsStr::new("PATH"));
            env::split_paths(path.map_or(OsStr::new("/bin:/usr/bin"), |path| path))
                .map(|folder| c_string(folder.join(program).as_os_str()))
                .collect::<io::Result<_>>()?
        };
        let arguments = [program].into_iter().chain(command.get_args());
        let lines = variables.into_iter().map(|(name, value)| [name, value].join(OsStr::new("=")));
        Ok(Self {
            role,
            paths,
            arguments: arguments.map(c_string).collect::<io::Result<_>>()?,
            environment: lines.map(|line| c_string(&line)).collect::<io::Result<_>>()?,
            folder: command.get_current_dir().map(|path| c_string(path.as_os_str())).transpose()?,
            filter: filter::compile(role == Role::Client { follows_pages: true })?,
        })
    }

    /// Returns a process that opens a session, starts the child in it, writes the child's pid to `teller`, and ends. As the
    /// leader of the session, the child could not call `setsid`. The child goes on when it can read a byte from `gate`.
    #[allow(unsafe_code)]
    fn fork(&self, input: RawFd, output: RawFd, gate: RawFd, teller: RawFd) -> io::Result<Tracee> {
        let pointers = |strings: &[CString]| -> Vec<_> {
            strings.iter().map(|string| string.as_ptr()).chain([ptr::null()]).collect()
        };
        let (arguments, environment) = (pointers(&self.arguments), pointers(&self.environment));
        let parent = std::process::id() as libc::pid_t;
        // The kernel's `sigaction` with the default disposition, and an empty set of signals.
        let zeros = [0_u64; 4];
        // SAFETY: the child makes only system calls, takes no lock, and never returns. Each pointer
        // refers to a value above that outlives the block. Both lists end with a null pointer.
        unsafe {
            let pid = Errno::result(libc::fork())?;
            if pid != 0 {
                return Ok(Tracee(pid));
            }
            let check = |result: i32| {
                if result < 0 {
                    libc::_exit(Errno::last_raw());
                }
            };
            check(libc::setsid());
            let flags = libc::c_long::from(libc::CLONE_PARENT | libc::SIGCHLD);
            let child =
                libc::syscall(libc::SYS_clone, flags, 0_usize, 0_usize, 0_usize, 0_usize) as i32;
            check(child);
            if child != 0 {
                check(libc::write(teller, child.to_ne_bytes().as_ptr().cast(), 4) as i32);
                libc::_exit(0);
            }
            // Until the supervisor has attached, only this ends the child together with it.
            check(libc::prctl(libc::PR_SET_PDEATHSIG, libc::SIGKILL as libc::c_ulong));
            if libc::getppid() != parent {
                libc::_exit(libc::ESRCH);
            }
            for signal in 1..=64 {
                libc::syscall(libc::SYS_rt_sigaction, signal, zeros.as_ptr(), 0_usize, 8_usize);
            }
            let mask = zeros.as_ptr();
            libc::syscall(libc::SYS_rt_sigprocmask, libc::SIG_SETMASK, mask, 0_usize, 8_usize);
            check(libc::read(gate, [0_u8].as_mut_ptr().cast(), 1) as i32);
            check(libc::dup2(input, 0));
            check(libc::dup2(output, 1));
            check(libc::dup2(output, 2));
            if libc::syscall(libc::SYS_close_range, 3, u32::MAX, 0) < 0 {
                for descriptor in 3..libc::sysconf(libc::_SC_OPEN_MAX).min(1 << 20) {
                    libc::close(descriptor as i32);
                }
            }
            if let Some(folder) = &self.folder {
                check(libc::chdir(folder.as_ptr()));
            }
            if let Role::Server { user: Some(id) } = self.role {
                // The functions of the C library would wait for threads that the child does not have.
                check(libc::syscall(libc::SYS_setgroups, 0_usize, 0_usize) as i32);
                check(libc::syscall(libc::SYS_setgid, id) as i32);
                check(libc::syscall(libc::SYS_setuid, id) as i32);
            }
            // Containers refuse this. `calls::addresses` fixes most addresses without it.
            libc::personality(libc::ADDR_NO_RANDOMIZE as libc::c_ulong);
            libc::prctl(libc::PR_SET_TSC, libc::PR_TSC_SIGSEGV as libc::c_ulong);
            if seccompiler::apply_filter(&self.filter).is_err() {
                libc::_exit(NO_SECCOMP);
            }
            let mut failure = libc::ENOENT;
            for path in &self.paths {
                libc::execve(path.as_ptr(), arguments.as_ptr(), environment.as_ptr());
                match Errno::last_raw() {
                    libc::ENOENT | libc::ENOTDIR => {}
                    // A folder of `PATH` that the user may not enter does not hold the program.
                    libc::EACCES if libc::access(path.as_ptr(), libc::F_OK) < 0 => {}
                    libc::EACCES => failure = libc::EACCES,
                    errno => libc::_exit(errno),
                }
            }
            libc::_exit(failure)
        }
    }
}

fn environment(role: Role, command: &Command) -> BTreeMap<OsString, OsString> {
    let is_client = matches!(role, Role::Client { .. });
    let mut variables: BTreeMap<_, _> = env::vars_os().filter(|_| is_client).collect();
    for (name, value) in command.get_envs() {
        match value {
            Some(value) => variables.insert(name.to_owned(), value.to_owned()),
            None => variables.remove(name),
        };
    }
    // A JVM's performance sampler reads the clock all the time. It also keeps a file that is named
    // after the pid, and made-up pids are the same in parallel runs.
    add_option(&mut variables, "JAVA_TOOL_OPTIONS", "-XX:-UsePerfData");
    // The search for leaks at the end of a program would trace it, and a process has only one tracer.
    if is_client {
        add_option(&mut variables, "LSAN_OPTIONS", "detect_leaks=0");
    }
    variables
}

fn add_option(variables: &mut BTreeMap<OsString, OsString>, name: &str, option: &str) {
    let options = variables.entry(name.into()).or_default();
    if !options.is_empty() {
        options.push(" ");
    }
    options.push(option);
}

fn c_string(text: &OsStr) -> io::Result<CString> {
    Ok(CString::new(text.as_bytes())?)
}
