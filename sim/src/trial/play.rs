//! Builds the world of one run, and runs the copies in it.

use std::cell::RefCell;
use std::net::SocketAddr;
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
use crate::scenario::Backend;
use crate::serve;
use crate::serve::clock::Clock;
use crate::serve::places::{Kind, Place};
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
        let scenario = settings.scenario();
        let settled = scenario.opens_after();
        let pace = match time {
            Time::Real => Pace::Real(Clock::new(settled)),
            Time::Virtual => Pace::Virtual(Supervised::new(settings.seed, self.core, settled)?),
        };
        let launcher = |name: &str, ports| match &pace {
            Pace::Real(_) => Process::launcher(&self.keeper),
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
                Some(serve::add_real(&mut world, program, &self.keeper, launcher)?)
            }
            None => {
                settings.backend.add(&settings.deployment, &mut world);
                None
            }
        };
        let kinds = Kind::of_all(&settings.backend);
        let places: Vec<Place> = (store.0 + 1..)
            .map(NodeId)
            .zip(kinds)
            .map(|(node, kind)| Place { node, kind })
            .collect();

        let count = usize::from(settings.copies);
        let shop = Shop::open(count)?;
        let nodes: Vec<NodeId> = (world.next_node().0..).map(NodeId).take(count).collect();
        let names = scenario.node_names();
        let wiring = Wiring::new(&nodes, store);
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

        let listeners = vec![doors::ANY; count * places.len()];
        let mut sockets = Sockets::bind(&listeners, None, stop.try_clone()?)
            .map_err(|(_, error)| TrialError::System(error))?;
        shop.listeners().try_for_each(|listener| sockets.watch(listener))?;
        let doors = Doors::new(sockets.addresses(), places.len(), time);
        let others =
            [store].into_iter().chain(nodes.iter().copied()).map(|node| (node, doors::ANY));
        let servers = places.iter().map(|place| place.node).zip(doors.seen_by(0));
        let _book = AddressBook::open(servers.chain(others));

        let targets = Targets::of(&settings.backend, &names[usize::from(nodes[0].0)..]);
        let copies = targets.copies.iter().enumerate().map(|(number, name)| {
            let variables = variables(&settings.backend, &places, &doors.seen_by(number));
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
            places,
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

/// The variables in which a copy finds its servers.
fn variables(
    backend: &Backend,
    places: &[Place],
    addresses: &[SocketAddr],
) -> Vec<(&'static str, String)> {
    let of_kind = |kind: Kind, scheme: &str| -> Vec<String> {
        let known = places.iter().zip(addresses).filter(|(place, _)| place.kind == kind);
        known.map(|(_, address)| format!("{scheme}{address}")).collect()
    };
    match backend {
        Backend::RedisSentinel(group) => {
            let master =
                String::from_utf8_lossy(&group.sentinel(NodeId(0)).master_name).into_owned();
            vec![("SENTINELS", of_kind(Kind::Sentinel, "").join(",")), ("SENTINEL_MASTER", master)]
        }
        Backend::ZooKeeper(_) => vec![("ZOOKEEPER", of_kind(Kind::ZooKeeper, "").join(","))],
        _ => {
            let urls = of_kind(Kind::Redis, "redis://");
            let name = if urls.len() == 1 { "REDIS_URL" } else { "REDIS_URLS" };
            vec![(name, urls.join(","))]
        }
    }
}
