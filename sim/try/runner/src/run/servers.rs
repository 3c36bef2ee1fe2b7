//! The processes of the servers in one run, and the making of their data.
//!
//! ```text
//! copy ── gateway ── simulated network ── the node `postgres` ── a private port ── the real server
//! ```

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::ffi::OsStr;
use std::net::TcpListener;
use std::os::unix::net::UnixStream;
use std::time::Duration;

use fencepost_core::machine::NodeId;
use fencepost_serve::processes::reaper::Reaper;
use fencepost_serve::processes::{Control, TcpTimers};
use fencepost_try_logic::time::Time;
use fencepost_world::World;
use fencepost_world::history::{Event, Record};
use fencepost_world::live::Live;

use super::environment::Environment;
use super::hooks::{Hook, Logged, PATIENCE, ended_with};
use super::needs::Application;
use super::ports::{self, Ports};
use super::relay::Relay;
use super::supervised::Supervised;
use super::verified::{keys_in_commands, keys_in_inline_commands, words_of};
use crate::error::TrialError;
use crate::servers::data::{Data, Prepared};
use crate::servers::definition::Definition;
use crate::servers::logins::Admission;
use crate::stop::is_stopped;

/// A server that listens has recovered its data and elected itself within this time.
pub const SETTLES: Duration = Duration::from_secs(3);

/// A server may take this long until it listens, or until it has shut down.
const SLOW_SERVER: Duration = Duration::from_secs(120);

/// Each admission repeats the setup, and a program may ask for ever new names.
const MOST_ADMISSIONS: usize = 12;

struct Server<'s> {
    definition: &'s Definition,
    admissions: Vec<Admission>,
    process: Option<Logged>,
    /// The faults of the host's clock so far. They outlast a crash.
    clock: Vec<Event>,
    relay: Option<Relay>,
}

pub struct Servers<'s> {
    all: Vec<Server<'s>>,
    application: Application<'s>,
    stop: &'s UnixStream,
    /// It follows the processes, so that it is removed after their end.
    data: Data,
}

/// Creates the data of the servers, and runs `--setup` on it. No seed changes the result.
pub fn prepare(
    application: Application<'_>,
    reaper: &RefCell<Reaper>,
    stop: &UnixStream,
) -> Result<Prepared, TrialError> {
    let settings = application.settings;
    let supervised = &mut Supervised::new(
        0,
        None,
        Duration::ZERO,
        settings.date.unwrap_or_default().unix_time(),
    )?;
    let mut servers = Servers::new(application, None, reaper, stop)?;
    for definition in &settings.servers {
        let admitting = application.admissions(definition).into_iter().filter_map(|it| it.create);
        let script =
            &definition.create.iter().cloned().chain(admitting).collect::<Vec<_>>().join(" && ");
        if script.is_empty() {
            continue;
        }
        let command = definition.command(script, &servers.data.of(definition));
        let mut process = Logged::new(supervised.start_server(definition, &command)?);
        // Ctrl-C waits for the end, because a killed `initdb` leaves files in /dev/shm.
        let until = supervised.now() + PATIENCE;
        while process.poll().is_none() && supervised.now() < until {
            supervised.pass(until.saturating_since(supervised.now()), stop)?;
        }
        if !process.poll().is_some_and(|it| it.success()) {
            return Err(failure(definition, "could not create its data", &process));
        }
    }
    let age =
        |supervised: &Supervised| Duration::from_secs(supervised.now().elapsed().as_secs() + 1);
    let untouched = settings
        .setup
        .as_ref()
        .map(|_| Data::new(&settings.servers, Some(&servers.data), reaper))
        .transpose()?;
    servers.start(supervised)?;
    let before = servers.connections(supervised);
    if let Some((script, data)) = settings.setup.as_ref().zip(untouched)
        && !servers.setup(script, supervised)?
    {
        return Ok(Prepared { data, age: age(supervised), repeats_setup: true });
    }
    let repeats_setup = settings.setup.is_some() && servers.connections(supervised) == before;
    let mut processes: Vec<Logged> =
        servers.all.iter_mut().filter_map(|it| it.process.take()).collect();
    let is_script = true;
    processes.iter().filter_map(|it| it.process.control()).for_each(|it| it.terminate(is_script));
    servers.wait(supervised, SLOW_SERVER, &mut |_, _| {
        processes.retain_mut(|it| it.poll().is_none());
        processes.is_empty()
    })?;
    Ok(Prepared { data: servers.data, age: age(supervised), repeats_setup })
}

fn failure(definition: &Definition, problem: &str, process: &Logged) -> TrialError {
    let user = if definition.user().is_some() { ", which runs as the user `nobody`," } else { "" };
    TrialError::Ended(format!(
        "the server `{}`{user} {problem}. {}",
        definition.name,
        process.printed()
    ))
}

impl<'s> Servers<'s> {
    pub fn new(
        application: Application<'s>,
        from: Option<&Data>,
        reaper: &RefCell<Reaper>,
        stop: &'s UnixStream,
    ) -> Result<Self, TrialError> {
        let settings = application.settings;
        let server = |definition| Server {
            definition,
            admissions: application.admissions(definition),
            process: None,
            clock: Vec::new(),
            relay: None,
        };
        let data = Data::new(&settings.servers, from, reaper)?;
        Ok(Self { all: settings.servers.iter().map(server).collect(), application, stop, data })
    }

    /// Starts the servers that do not run, and waits until all are ready.
    pub fn start(&mut self, supervised: &mut Supervised) -> Result<(), TrialError> {
        supervised.supervisor().keep_ports_private();
        for server in self.all.iter_mut().filter(|it| it.process.is_none()) {
            server.start(&self.data, supervised)?;
        }
        self.wait(supervised, SLOW_SERVER, &mut |it, supervised| {
            it.connections(supervised).is_some()
        })?;
        for Server { definition, process, .. } in &self.all {
            if let (None, Some(process)) =
                (supervised.supervisor().connections(definition.port), process)
            {
                return Err(failure(
                    definition,
                    &format!("does not listen on port {}", definition.port),
                    process,
                ));
            }
        }
        self.wait(supervised, SETTLES, &mut |_, _| false)
    }

    /// Returns the number of connections so far, if all servers listen.
    fn connections(&self, supervised: &Supervised) -> Option<u64> {
        self.all.iter().map(|it| supervised.supervisor().connections(it.definition.port)).sum()
    }

    /// Lets time pass outside of the world.
    fn wait(
        &mut self,
        supervised: &mut Supervised,
        most: Duration,
        is_done: &mut dyn FnMut(&Self, &Supervised) -> bool,
    ) -> Result<(), TrialError> {
        let until = supervised.now() + most;
        while !is_done(self, supervised) && supervised.now() < until {
            if is_stopped(self.stop) {
                return Err(TrialError::Ended("the run was broken off".to_owned()));
            }
            supervised.pass(until.saturating_since(supervised.now()), self.stop)?;
            self.all.iter_mut().try_for_each(Server::check)?;
        }
        Ok(())
    }

    /// Runs `--setup`. Returns `false` as soon as it connects to the shop or a server of `--on`, which exist only in a run.
    fn setup(&mut self, script: &OsStr, supervised: &mut Supervised) -> Result<bool, TrialError> {
        let listener = TcpListener::bind(ports::ANY)?;
        listener.set_nonblocking(true)?;
        let backend = &self.application.settings.backend;
        let count = backend.server_names().len() + backend.watcher_names().len() + self.all.len();
        let address = listener.local_addr()?;
        let ports =
            Ports::new(vec![address; count], count, self.application.settings, Time::Virtual);
        let variables =
            Environment::of_hooks(self.application, &ports.seen_by(0), ports.shop_as_seen(address));
        let launcher = supervised.launcher("`--setup`", ports.simulated_routes(0, address), None);
        let mut process = Hook::new(script, &variables, launcher).start()?;
        let mut needs_run = false;
        self.wait(supervised, PATIENCE, &mut |_, _| {
            needs_run = listener.accept().is_ok();
            needs_run || process.poll().is_some()
        })?;
        if !needs_run {
            self.end_setup(process)
                .map_err(|it| it.after(&supervised.refusals(self.application.settings)))?;
        }
        Ok(!needs_run)
    }

    /// A setup may try a login only to see what it has to create. It can also succeed although a command in it has failed.
    pub fn end_setup(&self, process: Logged) -> Result<(), TrialError> {
        let result = process.succeeded("setup");
        let created: Vec<_> = self.controls().flat_map(|it| it.take_requests()).collect();
        let is_lacking =
            |login: &Admission| result.is_err() || !created.iter().any(|it| login.is_named_in(it));
        self.take_refused_login(&is_lacking).map_or(result, |it| self.admit(it))
    }

    fn controls(&self) -> impl Iterator<Item = &dyn Control> {
        self.all.iter().filter_map(|it| it.process.as_ref()?.process.control())
    }

    /// Begins to keep what the user's commands send. They reach the servers without the relay.
    pub fn watch_verify(&self) {
        self.controls().for_each(Control::keep_all_requests);
    }

    /// Returns the keys of Redis that these requests name, and the words of all other requests.
    pub fn take_words(&self) -> [BTreeSet<String>; 2] {
        let requests = self.controls().flat_map(Control::take_requests);
        let (of_redis, others): (Vec<_>, Vec<_>) =
            requests.partition(|it| it.starts_with(b"*") && it.ends_with(b"\r\n"));
        let inline = others.iter().flat_map(|it| keys_in_inline_commands(it));
        [
            keys_in_commands(&of_redis.concat()).chain(inline).collect(),
            words_of(&others.join(&b' ')),
        ]
    }

    /// Fails if a server has refused a login that it will accept in the next run.
    pub fn check_logins(&self) -> Result<(), TrialError> {
        self.take_refused_login(&|_| true).map_or(Ok(()), |it| self.admit(it))
    }

    /// Returns only the first one, since it may be the cause of the others.
    fn take_refused_login(&self, is_lacking: &dyn Fn(&Admission) -> bool) -> Option<Admission> {
        let mut first = None;
        for Server { definition, admissions, process, .. } in &self.all {
            let answers = process
                .iter()
                .filter_map(|it| it.process.control())
                .flat_map(|it| it.take_first_answers());
            let mut lacking = answers.filter_map(|it| {
                Admission::after(it.into(), &definition.name, &definition.admissions)
            });
            first = first.or(lacking.find(|it| !admissions.contains(it) && is_lacking(it)));
        }
        first
    }

    fn admit(&self, admission: Admission) -> Result<(), TrialError> {
        let problem = format!(
            "the server `{}` refuses more than {MOST_ADMISSIONS} users and databases: create them in `--setup`",
            admission.server
        );
        let mut needs = self.application.needs.get();
        if needs.admissions.len() < MOST_ADMISSIONS && !needs.admissions.contains(&admission) {
            needs.admissions.push(admission);
            (needs.prepared, needs.changes) = (None, needs.changes + 1);
        }
        Err(TrialError::Ended(problem))
    }

    /// Ends the faults and the connections of the run.
    pub fn leave_world(&mut self, supervised: &mut Supervised) -> Result<(), TrialError> {
        for server in &mut self.all {
            server.relay = None;
            server.process.iter().for_each(|it| it.process.follow(Event::Resumed));
        }
        supervised.supervisor().notify(None);
        self.start(supervised)
    }

    /// Makes each server a node.
    pub fn join(&mut self, world: &mut World) -> Vec<NodeId> {
        self.all
            .iter_mut()
            .map(|it| it.relay.insert(Relay::new(it.definition, world)).node)
            .collect()
    }

    /// Applies the faults of the nodes to the processes.
    pub fn hear(&mut self, records: &[Record], supervised: &Supervised) -> Result<(), TrialError> {
        for server in &mut self.all {
            let node = server.relay.as_ref().map(|it| it.node);
            for event in records.iter().filter(|it| Some(it.node) == node).map(|it| it.event) {
                match event {
                    Event::Crashed | Event::PowerLost => {
                        server.process = None;
                        server.relay.iter_mut().for_each(Relay::clear);
                    }
                    Event::Started { incarnation: 1.. } => server.start(&self.data, supervised)?,
                    Event::ClockJumped { .. } | Event::ClockDrifts { .. } => {
                        server.clock.push(event)
                    }
                    _ => {}
                }
                server.process.iter().for_each(|it| it.process.follow(event));
            }
        }
        Ok(())
    }

    /// Passes bytes on. `has_run` says whether the processes have run since the last turn. Returns whether a node has acted.
    pub fn turn(
        &mut self,
        has_run: bool,
        supervised: &Supervised,
        world: &mut Live<'_>,
    ) -> Result<bool, TrialError> {
        let mut acted = false;
        for server in &mut self.all {
            if has_run {
                server.check()?;
            }
            if let Some((relay, control)) = server
                .relay
                .as_mut()
                .zip(server.process.as_ref().and_then(|it| it.process.control()))
            {
                acted |= has_run && relay.read(control, world);
                acted |= relay.write(control, supervised, world);
            }
        }
        Ok(acted)
    }

    pub fn stall(&self, name: &str, length: Duration) {
        let own = self.all.iter().filter(|it| it.definition.name == name);
        own.filter_map(|it| it.process.as_ref()?.process.control()).for_each(|it| it.stall(length));
    }

    /// Gives the connections of a copy to one port the timers that it has last set on any of them.
    pub fn set_client_timers(&mut self, copy: NodeId, timers: TcpTimers, world: &mut Live<'_>) {
        let own = self.all.iter_mut().filter(|it| it.definition.port == timers.peer);
        own.filter_map(|it| it.relay.as_mut())
            .for_each(|it| it.set_client_timers(copy, timers, world));
    }
}

impl Server<'_> {
    fn start(&mut self, data: &Data, supervised: &Supervised) -> Result<(), TrialError> {
        supervised.supervisor().reserve_port(self.definition.port)?;
        let process = supervised.start_server(
            self.definition,
            &self.definition.start_command(&data.of(self.definition), &self.admissions),
        )?;
        self.clock.iter().for_each(|event| process.follow(*event));
        self.process = Some(Logged::new(process));
        Ok(())
    }

    fn check(&mut self) -> Result<(), TrialError> {
        let Some(process) = &mut self.process else { return Ok(()) };
        let Some(status) = process.poll() else { return Ok(()) };
        let hint =
            if status.success() { ". Its command has to stay in the foreground" } else { "" };
        Err(failure(self.definition, &format!("{}{hint}", ended_with(status)), process))
    }
}
