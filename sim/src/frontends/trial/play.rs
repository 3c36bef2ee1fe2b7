//! Builds the world of one run, and runs the copies in it.

use std::cell::RefCell;
use std::os::unix::net::UnixStream;
use std::rc::Rc;
use std::time::Duration;

use fencepost_models::machine::NodeId;
use fencepost_models::redis::address::AddressBook;
use fencepost_models::shop::ids::OrderIds;
use fencepost_models::shop::store::Books;

use super::beliefs::Beliefs;
use super::bounds::Bounds;
use super::conduct::Conduct;
use super::copies::Copy;
use super::director::{Director, Targets};
use super::doors::{self, Doors};
use super::shop::Shop;
use super::stage::{Pace, Progress, Remains, Stage};
use super::supervised::Supervised;
use super::till::{Cashier, Till};
use super::wiring::Wiring;
use super::{Settings, Time, TrialError, Trials};
use crate::processes::Process;
use crate::serve;
use crate::serve::clock::Clock;
use crate::serve::sockets::Sockets;
use crate::world::{Latency, LinkId, Run, World};

impl Trials {
    pub(super) fn play(
        &self,
        settings: &Settings,
        time: Time,
        stop: &UnixStream,
        tell: &mut dyn FnMut(&str),
    ) -> Result<(Run, Beliefs, Remains), TrialError> {
        let protocol = serve::protocol::of(&settings.backend);
        let protocol = protocol.ok_or(TrialError::NoServers(settings.backend.as_str()))?;
        let scenario = settings.scenario();
        let settled = scenario.opens_after();
        let pace = match time {
            Time::Real => Pace::Real(Clock::new(settled)),
            Time::Virtual => Pace::Virtual(Supervised::new(settings.seed, self.core, settled)?),
        };
        let launcher = |name: &str, ports| match &pace {
            Pace::Real(_) => Process::launcher(&self.reaper),
            Pace::Virtual(supervised) => supervised.launcher(name, ports),
        };
        let mut world = World::new(settings.seed, scenario.network.latency);
        let books = Books::opened_with(settings.stock, OrderIds::new(false));
        let till = Rc::new(RefCell::new(Till::new(&books)));
        let shared = till.clone();
        let store = world.add_server("store", move |_| Cashier(shared.clone()));
        let real = match &settings.with {
            Some(program) => {
                let launcher = launcher(&program.to_string_lossy(), Vec::new());
                Some(serve::add_real(&mut world, program, &self.reaper, launcher)?)
            }
            None => {
                settings.backend.add(&settings.deployment, &mut world);
                None
            }
        };
        let servers: Vec<NodeId> = (store.0 + 1..world.next_node().0).map(NodeId).collect();

        let count = usize::from(settings.copies);
        let shop = Shop::open(count)?;
        let nodes: Vec<NodeId> = (world.next_node().0..).map(NodeId).take(count).collect();
        let names = scenario.node_names();
        let wiring = Wiring::new(protocol, &nodes, store);
        for (copy, node) in nodes.iter().enumerate() {
            let wiring = wiring.clone();
            world.add_client(&names[usize::from(node.0)], move |_| wiring.seat(copy));
        }
        for copy in &nodes {
            for other in (0..nodes[0].0).map(NodeId) {
                for (from, to) in [(*copy, other), (other, *copy)] {
                    world.set_latency(LinkId { from, to }, Latency::Fixed(Duration::ZERO));
                }
            }
        }
        world.set_roles(scenario.nodes().into_iter().map(|(_, role)| role).collect());
        world.set_wall_clocks(settled, pace.unix_time(Duration::ZERO));
        if let Some(schedule) = &settings.schedule {
            world.inject(schedule.faults.clone());
        }

        let listeners = vec![doors::ANY; count * servers.len()];
        let mut sockets = Sockets::bind(&listeners, None, stop.try_clone()?)
            .map_err(|(_, error)| TrialError::System(error))?;
        shop.listeners().try_for_each(|listener| sockets.watch(listener))?;
        let doors = Doors::new(sockets.addresses(), servers.len(), time);
        let others =
            [store].into_iter().chain(nodes.iter().copied()).map(|node| (node, doors::ANY));

        let _book = AddressBook::open(servers.iter().copied().zip(doors.seen_by(0)).chain(others));

        let targets = Targets::of(&settings.backend, &names[usize::from(nodes[0].0)..]);
        let copies = targets.copies.iter().enumerate().map(|(number, name)| {
            let addresses = doors.seen_by(number);
            let (with_data, watchers) = addresses.split_at(targets.with_data.len());
            let variables = protocol.environment(with_data, watchers);
            let counter = shop.address(number)?;
            let shop = ("SHOP_URL", format!("http://{}", doors.shop_as_seen(counter)));
            let variables = variables.into_iter().chain([shop]).collect();
            let launcher = launcher(name, doors.routes(number, counter));
            Ok(Copy::new(name.clone(), settings.command.clone(), variables, launcher))
        });
        let copies = copies.collect::<Result<_, TrialError>>()?;
        let mut stage = Stage {
            bounds: Bounds::of(settings),
            lets_holder_finish: settings.verify.is_some(),
            schedule: settings.schedule.as_ref(),
            sockets,
            gateway: wiring.gateway,
            doors,
            servers,
            nodes: nodes.clone(),
            copies,
            beliefs: wiring.beliefs.clone(),
            desks: wiring.desks,
            shop,
            till: (store, till),
            director: Director::new(targets, settings, time),
            real,
            conduct: Conduct::default(),
            progress: Progress::default(),
            stop,
            tell,
            pace,
        };
        let run = world.run_recorded(nodes[0], &mut stage)?;
        let remains = stage.close(run.history.end())?;
        Ok((run, wiring.beliefs.take(), remains))
    }
}
