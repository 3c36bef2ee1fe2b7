//! Virtual time: the supervisor runs the programs, and the world takes its turns in between.
//!
//! Both run on one thread. The supervisor runs the copies until they all wait, and the world then answers
//! them at the next half millisecond.

use std::any::Any;
use std::cell::{RefCell, RefMut};
use std::collections::BTreeMap;
use std::os::fd::AsFd as _;
use std::os::unix::net::UnixStream;
use std::process::{Command, ExitStatus};
use std::rc::Rc;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use fencepost_serve::processes::{Control, Launcher, Process, TcpTimers};
use fencepost_supervisor::{Error, FileUse, ProgramId, Supervisor};
use fencepost_try_logic::time::{TICK, rounded_up};
use fencepost_world::{Keepalive, SimTime};

use super::outside::{self, option_for};
use crate::error::TrialError;
use crate::readable::readable;
use crate::report::names::in_sentence;
use crate::servers::definition::{Definition, presets};
use crate::servers::{logins, mysql_login};
use crate::settings::Settings;
use crate::stop::is_stopped;

/// The length of a [`TICK`] during a [burst](super::bursts), as on one machine.
const QUICK_TICK: Duration = Duration::from_micros(50);

/// No run lasts this long.
const NEVER: Duration = Duration::from_secs(365 * 24 * 3600);

/// A report names so many ports that have refused a connection.
const MOST_REFUSALS: usize = 5;

/// A new process has all descriptors of fencepost for a moment. A socket that another trial closes in that moment would
/// stay open. So only one trial at a time does anything but let its programs run.
static TURN: Mutex<()> = Mutex::new(());

pub fn take_turn() -> MutexGuard<'static, ()> {
    TURN.lock().unwrap_or_else(PoisonError::into_inner)
}

/// The programs of one run, and their clock.
pub struct Supervised {
    shared: Rc<RefCell<Shared>>,
    /// The simulated time before the first client.
    settled: Duration,
    /// The supervisor's time at which the copies start, and the wall clock at its time zero.
    origin: Duration,
    epoch: Duration,
    pub is_quick: bool,
    turn: Option<MutexGuard<'static, ()>>,
}

struct Shared {
    supervisor: Supervisor,
    names: BTreeMap<ProgramId, String>,
}

impl Supervised {
    /// `epoch` is the time since 1970 at which the wall clocks begin.
    pub fn new(
        seed: u64,
        core: Option<usize>,
        settled: Duration,
        epoch: Duration,
    ) -> Result<Self, TrialError> {
        let turn = Some(take_turn());
        let names = BTreeMap::new();
        let mut supervisor = fencepost_supervisor::probe()
            .and_then(|()| Supervisor::new(seed, epoch, core))
            .map_err(|error| explained(error, &names))?;
        presets().iter().for_each(|it| name_sockets(&mut supervisor, it));
        if core.is_some() {
            supervisor.keep_ports_private();
        }
        Ok(Self {
            origin: Duration::ZERO,
            epoch,
            is_quick: false,
            shared: Rc::new(RefCell::new(Shared { supervisor, names })),
            settled,
            turn,
        })
    }

    /// Returns the function that starts a program. `ports` has the ports that it sees, each with the real one.
    /// A program with a `host` has its own ports.
    pub fn launcher(&self, name: &str, ports: Vec<(u16, u16)>, host: Option<u16>) -> Launcher {
        let (shared, name) = (self.shared.clone(), name.to_owned());
        Rc::new(move |command| {
            Process::with(|output| {
                let id = shared.borrow_mut().supervisor.start(command, output.as_fd(), &ports)?;
                if let Some(host) = host {
                    shared.borrow_mut().supervisor.set_host(id, host);
                }
                shared.borrow_mut().names.insert(id, name.clone());
                Ok(Box::new(Program { shared: shared.clone(), id }))
            })
        })
    }

    pub fn start_server(
        &self,
        server: &Definition,
        command: &Command,
    ) -> Result<Process, TrialError> {
        let started = Process::with(|output| {
            let id = self.supervisor().start_server(command, output.as_fd(), server.user())?;
            name_sockets(&mut self.supervisor(), server);
            if !server.admissions.is_empty() {
                self.supervisor().keep_requests(id, logins::creates_login);
            }
            if server.rewrites_logins {
                self.supervisor().rewrite_logins(id, mysql_login::rewrite);
            }
            self.shared.borrow_mut().names.insert(id, server.name.clone());
            Ok(Box::new(Program { shared: self.shared.clone(), id }))
        });
        started.map_err(|error| TrialError::Start { program: server.name.clone(), error })
    }

    pub fn supervisor(&self) -> RefMut<'_, Supervisor> {
        RefMut::map(self.shared.borrow_mut(), |it| &mut it.supervisor)
    }

    /// The real servers are ready, and the world's time begins.
    pub fn begin(&mut self) {
        self.origin = self.shared.borrow().supervisor.now();
    }

    /// Returns the time since 1970 at which the copies start.
    pub fn unix_time(&self) -> Duration {
        self.epoch + self.origin
    }

    pub fn now(&self) -> SimTime {
        SimTime::after(self.settled + self.shared.borrow().supervisor.now() - self.origin)
    }

    /// Lets the programs run for `most`, or until one has something for the world. It ends at a later tick.
    pub fn pass(&mut self, most: Duration, stop: &UnixStream) -> Result<(), TrialError> {
        let Shared { supervisor, names } = &mut *self.shared.borrow_mut();
        let length = if self.is_quick { QUICK_TICK } else { TICK };
        let at_tick = |time| rounded_up(time, length);
        let earliest = at_tick(supervisor.now() + length);
        self.turn = None;
        // The world must get no turn whose time depends on the speed of the machine.
        let run = |supervisor: &mut Supervisor, until| loop {
            supervisor.run(until)?;
            if !supervisor.is_overdue() || is_stopped(stop) {
                return Ok(());
            }
        };
        let until = at_tick(supervisor.now() + most.max(length));
        let mut ran = run(supervisor, until);
        let tick = at_tick(supervisor.now()).max(earliest);
        while ran.is_ok() && supervisor.now() < tick && !is_stopped(stop) {
            ran = run(supervisor, tick);
        }
        self.turn = Some(take_turn());
        ran.map_err(|error| explained(error, names))
    }

    /// Returns two sentences about each port that has refused a program.
    pub fn refusals(&self, settings: &Settings) -> Vec<String> {
        let Shared { supervisor, names } = &*self.shared.borrow();
        let sentences = |(port, program)| {
            let name = names.get(&program).map_or("A program", String::as_str);
            format!("{name} found no server on port {port}. {}", option_for(port, settings))
        };
        supervisor.refused_ports().into_iter().take(MOST_REFUSALS).map(sentences).collect()
    }

    /// Returns the reasons why the run may not repeat.
    pub fn unrepeatable(&self) -> Vec<String> {
        self.shared.borrow().supervisor.unrepeatable()
    }
}

fn name_sockets(supervisor: &mut Supervisor, server: &Definition) {
    for file in &server.sockets {
        supervisor.name_socket(&file.replace("{port}", &server.port.to_string()), server.port);
    }
}

fn explained(error: Error, names: &BTreeMap<ProgramId, String>) -> TrialError {
    let name = |program| names.get(&program).map_or("a program", String::as_str);
    TrialError::NoVirtualTime(match error {
        Error::Outside { program, peer } => return outside::stopped(name(program), &peer),
        Error::Stuck { program, cause } => {
            format!("{} {}", in_sentence(name(program)), readable(&cause))
        }
        other => other.to_string(),
    })
}

struct Program {
    shared: Rc<RefCell<Shared>>,
    id: ProgramId,
}

/// Only a supervised program has any.
pub fn take_file_uses(control: &dyn Control) -> Vec<FileUse> {
    let own = (control as &dyn Any).downcast_ref::<Program>();
    own.map(|it| it.shared.borrow_mut().supervisor.take_file_uses(it.id)).unwrap_or_default()
}

impl Control for Program {
    fn pause(&self) {
        self.shared.borrow_mut().supervisor.pause(self.id);
    }

    fn resume(&self) {
        self.shared.borrow_mut().supervisor.resume(self.id);
    }

    fn has_ended(&self) -> bool {
        self.shared.borrow().supervisor.status(self.id).is_some()
    }

    fn kill(&mut self) -> ExitStatus {
        let supervisor = &mut self.shared.borrow_mut().supervisor;
        supervisor.kill(self.id);
        supervisor.status(self.id).unwrap_or_default()
    }

    fn wake(&self) {
        self.shared.borrow_mut().supervisor.notify(Some(self.id));
    }

    fn stall(&self, length: Duration) {
        self.shared.borrow_mut().supervisor.stall(self.id, length);
    }

    fn take_synced_answers(&self) -> Vec<u16> {
        self.shared.borrow_mut().supervisor.take_synced_answers(self.id)
    }

    fn take_first_answers(&self) -> Vec<Vec<u8>> {
        self.shared.borrow_mut().supervisor.take_first_answers(self.id)
    }

    fn take_http_lines(&self) -> Vec<(u64, Vec<u8>)> {
        self.shared.borrow_mut().supervisor.take_http_lines(self.id)
    }

    fn keep_all_requests(&self) {
        self.shared.borrow_mut().supervisor.keep_requests(self.id, |_| true);
    }

    fn take_requests(&self) -> Vec<Vec<u8>> {
        self.shared.borrow_mut().supervisor.take_requests(self.id)
    }

    fn terminate(&self, is_script: bool) {
        self.shared.borrow_mut().supervisor.terminate(self.id, is_script);
    }

    fn take_tcp_timers(&self) -> Vec<TcpTimers> {
        let all = self.shared.borrow_mut().supervisor.take_tcp_timers(self.id);
        all.into_iter().map(|set| TcpTimers { peer: set.peer, keepalive: keepalive(set) }).collect()
    }

    fn step_clock(&self, nanoseconds: i64) {
        self.shared.borrow_mut().supervisor.step_clock(self.id, nanoseconds);
    }

    fn set_clock_rate(&self, ppm: i32) {
        self.shared.borrow_mut().supervisor.set_clock_rate(self.id, ppm.into());
    }

    fn take_line_numbers(&self) -> Vec<u64> {
        self.shared.borrow_mut().supervisor.take_line_numbers(self.id)
    }

    fn computed(&self) -> Option<Duration> {
        Some(self.shared.borrow().supervisor.computed(self.id))
    }
}

fn keepalive(timers: fencepost_supervisor::TcpTimers) -> Keepalive {
    let mut times = Keepalive::default();
    times.idle = if timers.keeps_alive { timers.idle.unwrap_or(times.idle) } else { NEVER };
    times.interval = timers.interval.unwrap_or(times.interval);
    times.count = timers.count.unwrap_or(times.count);
    times.user_timeout = timers.user_timeout;
    times
}
