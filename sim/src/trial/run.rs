//! Builds the world of one run, and runs the copies in it.

use std::cell::RefCell;
use std::ffi::OsString;
use std::os::unix::net::UnixStream;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use fencepost_models::machine::NodeId;
use fencepost_models::redis::address::AddressBook;
use fencepost_models::shop::ids::OrderIds;
use fencepost_models::shop::store::Books;

use super::beliefs::Beliefs;
use super::bounds::Bounds;
use super::copies::CopyProcess;
use super::environment::Environment;
use super::harness::{Ended, Harness, LATENCY, Progress, RunClock, Stages};
use super::hooks::{self, Hook};
use super::load::Load;
use super::observations::Observations;
use super::ports::{self, Ports};
use super::real_time::GuardedPort;
use super::scheduler::{FaultScheduler, Targets};
use super::search::series::Series;
use super::servers::data::Prepared;
use super::servers::running::{Servers, prepare};
use super::shop::Shop;
use super::steps::Steps;
use super::store::{ShopStore, StoreNode};
use super::supervised::Supervised;
use super::wiring::Wiring;
use super::{Settings, Time, TrialError, Trials};
use crate::processes::Process;
use crate::serve;
use crate::serve::clock::Clock;
use crate::serve::sockets::Sockets;
use crate::world::{Latency, LinkId, Role, Run, World};

impl Trials {
    /// Runs the copies, and starts again whenever that shows a new need of the application.
    pub(super) fn run_copies(
        &self,
        settings: &Settings,
        time: Time,
        stop: &UnixStream,
        on_progress: &mut dyn FnMut(&str),
    ) -> Result<(Run, Beliefs, Ended), TrialError> {
        loop {
            let before = settings.needs.get().changes;
            let result = self.run_once(settings, time, stop, on_progress);
            if settings.needs.get().changes == before {
                return result;
            }
        }
    }

    fn prepared(
        &self,
        settings: &Settings,
        stop: &UnixStream,
        on_progress: &mut dyn FnMut(&str),
    ) -> Result<Option<Arc<Prepared>>, TrialError> {
        let known = settings.needs.get().prepared.clone();
        if known.is_some() || settings.servers.is_empty() {
            return Ok(known);
        }
        on_progress("the servers create their data");
        let prepared = Some(Arc::new(prepare(settings, &self.reaper, stop)?));
        settings.needs.get().prepared.clone_from(&prepared);
        Ok(prepared)
    }

    fn run_once(
        &self,
        settings: &Settings,
        time: Time,
        stop: &UnixStream,
        on_progress: &mut dyn FnMut(&str),
    ) -> Result<(Run, Beliefs, Ended), TrialError> {
        let protocol = settings.backend.protocol();
        let protocol = protocol.ok_or(TrialError::NoServers(settings.backend.as_str()))?;
        let scenario = settings.scenario();
        let settled = scenario.opens_after();
        let prepared = self.prepared(settings, stop, on_progress)?;
        let mut clock = match time {
            Time::Real => RunClock::Real(Clock::new(settled)),
            Time::Virtual => RunClock::Virtual(Supervised::new(
                settings.seed,
                self.core,
                settled,
                settings.date.unwrap_or_default().unix_time()
                    + prepared.as_ref().map(|it| it.age).unwrap_or_default(),
            )?),
        };
        let mut databases = None;
        if let (RunClock::Virtual(supervised), Some(prepared)) = (&mut clock, &prepared) {
            let servers = Servers::new(settings, Some(&prepared.data), &self.reaper, stop)?;
            databases.insert(servers).start(supervised)?;
            supervised.begin();
        }
        let guarded_port = match (time, settings.usual_port(), self.needs_real_time.get()) {
            (Time::Real, Some(port), Some(reason)) => GuardedPort::new(port, reason)?,
            _ => None,
        };
        let launcher = |name: &str, routes, host| match (&clock, &guarded_port) {
            (RunClock::Real(_), Some(guarded)) => guarded.launcher(name, &self.reaper),
            (RunClock::Real(_), None) => Process::launcher(&self.reaper),
            (RunClock::Virtual(supervised), _) => supervised.launcher(name, routes, host),
        };
        let mut world = World::new(settings.seed, scenario.network.latency);
        let books = Books::opened_with(settings.stock, OrderIds::new(false));
        let store = Rc::new(RefCell::new(ShopStore::new(&books)));
        let shared = store.clone();
        let store_node = world.add_server("store", move |_| StoreNode(shared.clone()));
        let real = match &settings.with {
            Some(program) => {
                let launcher = launcher(&program.to_string_lossy(), Vec::new(), None);
                Some(serve::add_real(&mut world, program, &self.reaper, launcher)?)
            }
            None => {
                settings.backend.add(&settings.deployment, &mut world);
                None
            }
        };
        real.iter().filter(|_| settings.probes_leases).for_each(|it| it.show_grants());
        let mut servers: Vec<NodeId> =
            (store_node.0 + 1..world.next_node().0).map(NodeId).collect();

        let count = usize::from(settings.all_copies());
        let shop = Shop::open(count + 1)?;
        let nodes: Vec<NodeId> = (world.next_node().0..).map(NodeId).take(count).collect();
        let names = scenario.node_names();
        let wiring = Wiring::new(protocol, &nodes, store_node);
        for (copy, node) in nodes.iter().enumerate() {
            let wiring = wiring.clone();
            world.add_client(&names[usize::from(node.0)], move |_| wiring.copy_node(copy));
        }
        let hooks_node = settings.hooks().next().map(|_| {
            let wiring = wiring.clone();
            world.add_client(hooks::NODE, move |_| wiring.copy_node(count))
        });
        servers.extend(databases.iter_mut().flat_map(|it| it.join(&mut world)));
        wiring.beliefs.borrow_mut().infers_jobs = settings.infers_jobs;
        wiring.beliefs.borrow_mut().infers_holds = settings.infers_holds;
        let plan = settings.series.as_ref().filter(|_| time == Time::Virtual);
        let latency = if plan.is_some() { LATENCY } else { Duration::ZERO };
        for copy in nodes.iter().chain(&hooks_node) {
            let latency = if nodes.contains(copy) { latency } else { Duration::ZERO };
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
        world.set_wall_clocks(settled, clock.unix_time(Duration::ZERO));
        if let Some(fixed_faults) = &settings.fixed_faults {
            world.inject(fixed_faults.faults.clone());
        }

        let listeners = vec![ports::ANY; (count + hooks_node.iter().len()) * servers.len()];
        let mut sockets = Sockets::bind(&listeners, None, stop.try_clone()?)
            .map_err(|(_, error)| TrialError::System(error))?;
        shop.listeners().try_for_each(|listener| sockets.watch(listener))?;
        let ports = Ports::new(sockets.addresses(), servers.len(), settings, time);
        let others = [store_node]
            .into_iter()
            .chain(nodes.iter().copied())
            .chain(hooks_node)
            .map(|node| (node, ports::ANY));
        let _book = AddressBook::open(servers.iter().copied().zip(ports.seen_by(0)).chain(others));

        let hooks_shop = shop.address(count)?;
        let hook = |name, script: &Option<OsString>| {
            let script = script.as_ref()?;
            let variables = Environment::of_hooks(
                settings,
                &ports.seen_by(count),
                ports.shop_as_seen(hooks_shop),
            );
            Some(Hook::new(
                script,
                &variables,
                launcher(name, ports.simulated_routes(count, hooks_shop), None),
            ))
        };
        let setup = hook("`--setup`", &settings.setup)
            .filter(|_| prepared.is_none_or(|it| it.repeats_setup));
        let verify = hook("`--verify`", &settings.verify);
        let load = match (hook("`--load`", &settings.load), &clock) {
            (Some(hook), RunClock::Virtual(supervised)) => {
                Some(Load::new(hook, settings, supervised)?)
            }
            _ => None,
        };

        let mut targets = Targets::of(&settings.backend, &names[usize::from(nodes[0].0)..]);
        targets.servers.extend(settings.servers.iter().map(|it| it.name.clone()));
        let copies = targets.copies.iter().enumerate().map(|(number, name)| {
            let shop_address = shop.address(number)?;
            let mut variables = Environment::new(
                settings,
                &ports.seen_by(number),
                ports.shop_as_seen(shop_address),
            );
            variables.set("FENCEPOST_COPY", number + 1);
            let host = load.as_ref().map(|_| ports::port_of_copy(number as u16));
            host.into_iter().for_each(|port| variables.set("PORT", port));
            let launcher = launcher(name, ports.routes(number, shop_address), host);
            let command = match settings.worker(number) {
                Some(script) => vec!["/bin/sh".into(), "-c".into(), script.clone()],
                None => settings.command.clone(),
            };
            Ok(CopyProcess::new(name.clone(), command, variables, launcher))
        });
        let copies = copies.collect::<Result<_, TrialError>>()?;
        let harness = Harness {
            bounds: Bounds::of(settings, time),
            is_verified: settings.verify.is_some(),
            keeps_copies: settings.needs.get().keeps_copies,
            series: plan.map(|plan| Series::new(plan, settings.verify.is_some())),
            steps: Steps::default(),
            fixed_faults: settings.fixed_faults.as_ref(),
            sockets,
            gateway: wiring.gateway,
            ports,
            guarded_port,
            servers,
            nodes: nodes.clone(),
            hooks_node,
            copies,
            beliefs: wiring.beliefs.clone(),
            shop_clients: wiring.shop_clients,
            shop,
            store: (store_node, store),
            scheduler: FaultScheduler::new(targets, settings, time),
            real,
            databases,
            load,
            observations: Observations::default(),
            progress: Progress::default(),
            stop,
            on_progress,
            clock,
        };
        let (run, ended) = Stages::new(harness, setup, verify, settings).run(world)?;
        Ok((run, wiring.beliefs.take(), ended))
    }
}
