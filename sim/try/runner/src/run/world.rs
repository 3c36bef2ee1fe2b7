//! Builds the world of one run, runs the copies in it, and returns the log.

use std::cell::RefCell;
use std::ffi::OsString;
use std::net::SocketAddr;
use std::os::unix::net::UnixStream;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use fencepost_core::machine::NodeId;
use fencepost_core::shop::ids::OrderIds;
use fencepost_core::shop::store::Books;
use fencepost_redis::model::address::AddressBook;
use fencepost_serve as serve;
use fencepost_serve::clock::Clock;
use fencepost_serve::processes::Process;
use fencepost_serve::processes::reaper::Reaper;
use fencepost_serve::sockets::Sockets;
use fencepost_try_logic::log::Log;
use fencepost_try_logic::plan::Plan;
use fencepost_try_logic::schedule::Scheduler;
use fencepost_try_logic::time::Time;
use fencepost_world::{Latency, LinkId, Role, World};

use super::copies::CopyProcess;
use super::environment::Environment;
use super::harness::{Copies, Harness, Links, Progress, RunClock, ShopParts, Stepping};
use super::hooks::Hook;
use super::load::Load;
use super::needs::Application;
use super::ports::{self, Ports};
use super::proxy::Proxy;
use super::real_time::Guarded;
use super::servers::{Servers, prepare};
use super::shop::Shop;
use super::stages::Stages;
use super::stepping::LATENCY;
use super::store::{ShopStore, StoreNode};
use super::supervised::Supervised;
use super::wiring::Wiring;
use crate::error::TrialError;
use crate::numbers::{COMMANDS_NODE, port_of_copy};
use crate::record::files::Files;
use crate::record::recorder::Recorder;
use crate::servers::data::Prepared;

/// The means for a run.
#[derive(Clone, Copy)]
pub struct Means<'m> {
    pub application: Application<'m>,
    /// The same settings, as the scheduler takes them.
    pub given: &'m fencepost_try_logic::settings::Settings,
    pub reaper: &'m Rc<RefCell<Reaper>>,
    /// The core for virtual time, if other runs take place beside this one.
    pub core: Option<usize>,
    /// Why a run takes real time, if the user has not asked for that.
    pub time_reason: Option<&'m String>,
    pub stop: &'m UnixStream,
    pub on_progress: &'m dyn Fn(&str),
    /// Gets `time_reason` before a process starts in real time.
    pub before_real_time: &'m dyn Fn(Option<&str>),
}

impl Means<'_> {
    /// Runs the copies, and starts again whenever that shows a new need of the application.
    pub fn carry_out(&self, plan: &Plan, time: Time) -> Result<Log, TrialError> {
        let needs = self.application.needs;
        loop {
            let before = needs.get().changes;
            let keeps_copies = plan.keeps_copies || needs.get().keeps_copies;
            let result =
                self.run_once(&Plan { time: Some(time), keeps_copies, ..plan.clone() }, time);
            if needs.get().changes == before {
                return result;
            }
        }
    }

    fn prepared(&self) -> Result<Option<Arc<Prepared>>, TrialError> {
        let Application { settings, needs } = self.application;
        let known = needs.get().prepared.clone();
        if known.is_some() || settings.servers.is_empty() {
            return Ok(known);
        }
        (self.on_progress)("the servers create their data");
        let prepared = Some(Arc::new(prepare(self.application, self.reaper, self.stop)?));
        needs.get().prepared.clone_from(&prepared);
        Ok(prepared)
    }

    fn run_once(&self, plan: &Plan, time: Time) -> Result<Log, TrialError> {
        let (application, settings, stop) =
            (self.application, self.application.settings, self.stop);
        let protocol = settings.backend.protocol();
        let protocol = protocol.ok_or(TrialError::NoServers(settings.backend.as_str()))?;
        let scenario = settings.scenario();
        let settled = scenario.opens_after();
        let prepared = self.prepared()?;
        let mut clock = match time {
            Time::Real => RunClock::Real(Clock::new(settled)),
            _ => RunClock::Virtual(Supervised::new(
                plan.seed,
                self.core,
                settled,
                settings.date.unwrap_or_default().unix_time()
                    + prepared.as_ref().map(|it| it.age).unwrap_or_default(),
            )?),
        };
        let mut databases = None;
        if let (RunClock::Virtual(supervised), Some(prepared)) = (&mut clock, &prepared) {
            let servers = Servers::new(application, Some(&prepared.data), self.reaper, stop)?;
            databases.insert(servers).start(supervised)?;
            supervised.begin();
        }
        // A plan may remember real time, and only the settings say what the user has asked for.
        let guard = (time == Time::Real && settings.time != Some(Time::Real))
            .then(|| Guarded::new(self.time_reason.map(String::as_str)))
            .transpose()?;
        if time == Time::Real {
            (self.before_real_time)(self.time_reason.map(String::as_str));
        }
        let launcher = |name: &str, routes, host| match (&clock, &guard) {
            (RunClock::Real(_), Some(guarded)) => guarded.launcher(name, self.reaper),
            (RunClock::Real(_), None) => Process::launcher(self.reaper),
            (RunClock::Virtual(supervised), _) => supervised.launcher(name, routes, host),
        };
        let mut world = World::new(plan.seed, scenario.network.latency);
        let books = Books::opened_with(plan.stock, OrderIds::new(false));
        let store = Rc::new(RefCell::new(ShopStore::new(&books)));
        let shared = store.clone();
        let store_node = world.add_server("store", move |_| StoreNode(shared.clone()));
        let is_set_up = Rc::default();
        let real = match &settings.with {
            Some(program) => {
                let launcher = launcher(&program.to_string_lossy(), Vec::new(), None);
                let mut real = serve::add_real(&mut world, program, self.reaper, launcher)?;
                // The events cost time, and a search takes its evidence from the run without faults.
                real.changes = (time == Time::Virtual && plan.series().is_none()).then(Vec::new);
                Some(real)
            }
            None if settings.setup.is_some() => {
                settings.backend.add_to_fill(&mut world, &is_set_up);
                None
            }
            None => {
                settings.backend.add(&mut world);
                None
            }
        };
        real.iter().filter(|_| plan.reading.probes_leases).for_each(|it| it.show_grants());
        let mut servers: Vec<NodeId> =
            (store_node.0 + 1..world.next_node().0).map(NodeId).collect();

        let (names, count) = (&self.given.copies, self.given.copies.len());
        let shop = Shop::open(count + 1)?;
        let nodes: Vec<NodeId> = (world.next_node().0..).map(NodeId).take(count).collect();
        let wiring = Wiring::new(protocol, &nodes, store_node, &plan.reading);
        for (copy, name) in names.iter().enumerate() {
            let wiring = wiring.clone();
            world.add_client(name, move |_| wiring.copy_node(copy));
        }
        let hooks_node = settings.hooks().next().map(|_| {
            let wiring = wiring.clone();
            world.add_client(COMMANDS_NODE, move |_| wiring.copy_node(count))
        });
        servers.extend(databases.iter_mut().flat_map(|it| it.join(&mut world)));
        for copy in nodes.iter().chain(&hooks_node) {
            let latency = if nodes.contains(copy) { LATENCY } else { Duration::ZERO };
            for other in servers.iter().copied().chain([store_node]) {
                for (from, to) in [(*copy, other), (other, *copy)] {
                    world.set_latency(LinkId { from, to }, Latency::Fixed(latency));
                }
            }
        }
        let roles = scenario.nodes().into_iter().map(|(_, role)| role);
        world.set_roles(
            roles.chain(std::iter::repeat(Role::Other)).take(world.next_node().0.into()).collect(),
        );

        let listeners = vec![ports::ANY; (count + hooks_node.iter().len()) * servers.len()];
        let mut sockets = Sockets::bind(&listeners, None, stop.try_clone()?)
            .map_err(|(_, error)| TrialError::System(error))?;
        shop.listeners().try_for_each(|listener| sockets.watch(listener))?;
        if let Some(guard) = &guard {
            guard.allow(sockets.addresses());
            guard.allow((0..=count).map(|it| shop.address(it)).collect::<Result<Vec<_>, _>>()?);
        }
        let ports = Ports::new(sockets.addresses(), servers.len(), settings, time)
            .with_writes(plan.reading.hidden_writes.clone());
        let others = [store_node].into_iter().chain(nodes.iter().copied()).chain(hooks_node);
        let others = others.map(|node| (node, ports::ANY));
        let _book = AddressBook::open(servers.iter().copied().zip(ports.seen_by(0)).chain(others));

        let simulated = |copy| -> Vec<SocketAddr> {
            let mut all = ports.seen_by(copy);
            let with_data = &mut all[..settings.backend.server_names().len()];
            with_data.rotate_left(plan.series().map_or(0, |it| it.shift) % with_data.len().max(1));
            all
        };
        let hooks_shop = shop.address(count)?;
        let proxy = plan
            .rounds()
            .and(settings.load.as_ref())
            .map(|_| Proxy::open(settings.copies))
            .transpose()?;
        let hook = |name, script: &Option<OsString>, routes: Vec<(u16, u16)>| {
            let script = script.as_ref()?;
            let variables = Environment::of_hooks(
                application,
                &simulated(count),
                ports.shop_as_seen(hooks_shop),
            );
            let launcher =
                launcher(name, [ports.simulated_routes(count, hooks_shop), routes].concat(), None);
            Some(Hook::new(script, &variables, launcher))
        };
        let setup = hook("`--setup`", &settings.setup, Vec::new())
            .filter(|_| prepared.is_none_or(|it| it.repeats_setup));
        let verify = hook("`--verify`", &settings.verify, Vec::new());
        let routes = proxy.as_ref().map(Proxy::routes).transpose()?.unwrap_or_default();
        let load = match (hook("`--load`", &settings.load, routes), &clock) {
            (Some(hook), RunClock::Virtual(supervised)) => {
                Some(Load::new(hook, settings, supervised)?)
            }
            _ => None,
        };

        let processes = names.iter().enumerate().map(|(number, name)| {
            let shop_address = shop.address(number)?;
            let mut variables =
                Environment::new(application, &simulated(number), ports.shop_as_seen(shop_address));
            variables.set("FENCEPOST_COPY", number + 1);
            let host = load.as_ref().map(|_| port_of_copy(number as u16));
            host.into_iter().for_each(|port| variables.set("PORT", port));
            let launcher = launcher(name, ports.routes(number, shop_address), host);
            let script = settings.worker(number);
            let command = match script {
                Some(script) => vec!["/bin/sh".into(), "-c".into(), script.clone()],
                None => settings.command.clone(),
            };
            Ok(CopyProcess::new(name.clone(), command, script.is_some(), variables, launcher))
        });
        let processes = processes.collect::<Result<_, TrialError>>()?;
        match &mut clock {
            RunClock::Real(clock) => clock.set_hosts(&mut world),
            RunClock::Virtual(supervised) => world.set_wall_clocks(settled, supervised.unix_time()),
        }
        let first_server = self.given.servers.facts.servers.first();
        let harness = Harness {
            scheduler: Scheduler::new(self.given, plan, time),
            recorder: Recorder::new(
                protocol,
                nodes.clone(),
                wiring.lock,
                plan.series().is_some() || plan.rounds().is_some(),
            )
            .reading_commands(first_server.filter(|_| plan.reading.reads_commands))
            .following_files(
                first_server.filter(|_| plan.reading.follows_files).cloned().map(Files::beside),
            )
            .following_open_jobs(plan.ends_between_jobs(self.given))
            .following_work(plan.reading.follows_work),
            links: Links { sockets, gateway: wiring.gateway, ports, guard, servers },
            copies: Copies {
                processes,
                nodes,
                hooks_node,
                restarts: Vec::new(),
                unsent: Vec::new(),
                proxy,
            },
            shop: ShopParts {
                http: shop,
                clients: wiring.shop_clients,
                store: (store_node, store),
                orders: 0,
                answered: Default::default(),
            },
            real,
            databases,
            load,
            stepping: Stepping::default(),
            progress: Progress::default(),
            stop,
            on_progress: self.on_progress,
            clock,
        };
        Stages::new(harness, [setup, verify], is_set_up, application, plan).run(world)
    }
}
