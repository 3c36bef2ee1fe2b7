//! Judges a real program: runs several copies of it against simulated servers and a shop, injects
//! faults, and returns the same kind of outcome as a simulated run.
//!
//! The program says in its output when it has the lock, and sells the stock of the shop over HTTP. The
//! page `docs/try.md` of the manual has the protocol. The copies are real processes on the real clock, so
//! two runs of a seed can differ.
//!
//! ```no_run
//! use std::os::unix::net::UnixStream;
//! use std::path::Path;
//! use fencepost::judge::ViolationKind::TwoHolders;
//! use fencepost::trial::{Settings, Trials, Trouble};
//!
//! let mut settings = Settings::new(["python3", "my_worker.py"].map(Into::into).into());
//! settings.troubles = vec![Trouble::Pause, Trouble::Crash];
//! let (_stop, when) = UnixStream::pair()?;
//! let trial = Trials::open(settings, Path::new("fencepost"))?.run(&when)?;
//! assert!(!trial.outcome.verdict.kinds().contains(&TwoHolders));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! # Source files
//!
//! ```text
//! stage      one run: what comes from outside goes into the world, and back
//! director   carries out the faults         trouble    their names
//! moments    when a fault begins            strike     when it ends
//! beliefs    what copies believe            protocol   the words in which they say it
//! bounds     how long runs, faults and waits may last
//! asks       commands that ask for a lock   doors      each copy's own addresses of the servers
//! shop       the shop over HTTP             desk, till the shop in the simulation
//! copies     the copies and their output    hooks      the user's commands before and after a run
//! conclusion the verdict                    simulated  the same failure in a simulated run
//! conduct    what weakens a verdict         doubts     when a run is not judged
//! text       the result for a terminal      report     the page and the JSON
//! ```

mod asks;
mod beliefs;
mod bounds;
mod conclusion;
mod conduct;
mod copies;
mod desk;
mod director;
mod doors;
mod doubts;
mod error;
mod hooks;
mod moments;
mod protocol;
mod report;
mod settings;
mod shop;
mod simulated;
mod stage;
mod strike;
mod text;
mod till;
mod trouble;
mod wiring;

use std::cell::RefCell;
use std::net::SocketAddr;
use std::os::unix::net::UnixStream;
use std::path::Path;
use std::rc::Rc;
use std::time::Duration;

use fencepost_models::machine::NodeId;
use fencepost_models::redis::address::AddressBook;
use fencepost_models::shop::ids::OrderIds;
use fencepost_models::shop::store::Books;
use serde::Serialize;

use self::asks::Form;
use self::beliefs::Beliefs;
use self::bounds::Bounds;
pub use self::bounds::is_stopped;
use self::conclusion::conclude;
use self::conduct::Conduct;
use self::copies::Copy;
pub use self::copies::{CopyReport, OutputLine};
use self::director::{Director, Targets};
use self::doors::Doors;
pub use self::doubts::Doubt;
pub use self::error::TrialError;
use self::hooks::Hooks;
pub use self::hooks::Verification;
pub use self::report::{Repeats, TrialReport, json, page};
pub use self::settings::Settings;
use self::shop::Shop;
use self::stage::{Progress, Remains, Stage};
pub use self::strike::Inconclusive;
pub use self::text::closing;
#[doc(hidden)]
pub use self::text::{complaint, text};
use self::till::{Cashier, Till};
pub use self::trouble::{Trouble, UnknownTrouble};
use self::wiring::Wiring;
use crate::judge::Level;
use crate::processes::keeper::Keeper;
use crate::scenario::{Backend, Outcome, Scenario};
use crate::serve::clock::Clock;
use crate::serve::places::{Kind, Place};
use crate::serve::sockets::Sockets;
use crate::serve::{self, ServeError};
use crate::world::{Latency, LinkId, Run, World};

/// The reason why a run ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum End {
    /// All copies had ended.
    AllEnded,
    /// All faults were over, and the copies had worked long enough since.
    Calm,
    /// The time was up.
    Limit,
    /// The history had become too large.
    Full,
    /// The user broke it off.
    Interrupted,
    /// A copy could not be started.
    Failed,
}

/// A run of a program, and the judge's verdict.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Trial {
    /// The scenario that describes the run. Only its lock is unknown.
    pub scenario: Scenario,
    pub outcome: Outcome,
    /// The copies, with what they have printed.
    pub copies: Vec<CopyReport>,
    /// The faults for which no moment came.
    pub never_began: Vec<Trouble>,
    /// The faults that began and say little.
    pub inconclusive: Vec<Inconclusive>,
    pub end: End,
    /// A description of each line that looks like the protocol, and is none.
    pub misspelt: Vec<String>,
    /// The reasons why the run could not have shown every failure.
    pub doubts: Vec<Doubt>,
    /// The result of [`Settings::verify`].
    pub verification: Option<Verification>,
    /// What the user should know besides the verdict.
    pub warnings: Vec<String>,
    /// The form of the command that brought a copy the lock.
    form: Option<Form>,
    /// A line about each fault that has begun.
    strikes: Vec<String>,
    /// The real time that the run took.
    length: Duration,
    /// The error with which the model has refused a command that it does not have.
    refusal: Option<String>,
    has_grants: bool,
    has_visits: bool,
}

impl Trial {
    /// Returns whether the program went through all that the trial was about. If not, a run without
    /// violations says little.
    pub fn is_conclusive(&self) -> bool {
        self.doubts.is_empty()
    }

    /// Returns whether the run has a violation that [`Settings::accept`] does not name.
    pub fn has_failed(&self) -> bool {
        !self.scenario.is_met_by(&self.outcome.verdict)
    }

    /// Returns how bad the result is. A run that has not failed and is not conclusive is not judged.
    pub fn level(&self) -> Level {
        match self.has_failed() || self.is_conclusive() {
            true => Level::of(self.outcome.verdict.kinds()),
            false => Level::NotJudged,
        }
    }
}

/// Runs trials of one program.
pub struct Trials {
    settings: Settings,
    keeper: Rc<RefCell<Keeper>>,
}

impl Trials {
    /// Checks the settings. `fencepost` is the path of the program `fencepost`, which runs once more as
    /// the [`keeper`](crate::processes::keeper).
    ///
    /// The shop has a port for each copy. The ports stay open until the current process ends, and later
    /// trials use them again.
    ///
    /// # Errors
    ///
    /// The settings do not fit together, or the operating system refuses something.
    pub fn open(settings: Settings, fencepost: &Path) -> Result<Self, TrialError> {
        if !(1..=Settings::MOST_COPIES).contains(&settings.copies) {
            return Err(TrialError::Copies(settings.copies));
        }
        let backend = settings.backend.as_str();
        if !settings.backend.is_served() {
            return Err(TrialError::NoServers(backend));
        }
        if let Some(trouble) = settings.troubles.iter().find(|one| !one.fits(&settings.backend)) {
            return Err(TrialError::Unfit { trouble: *trouble, backend });
        }
        if settings.with.is_some() && !matches!(settings.backend, Backend::Redis(_)) {
            return Err(ServeError::NotOneRedis(backend).into());
        }
        serve::raise_descriptor_limit();
        let keeper = Rc::new(RefCell::new(Keeper::start(fencepost)?));
        Ok(Self { settings, keeper })
    }

    /// Runs the program once. The run ends early when `stop` receives data or its other end is
    /// closed.
    ///
    /// # Errors
    ///
    /// The program does not start, [`Settings::setup`] fails, or the operating system refuses something.
    pub fn run(&self, stop: &UnixStream) -> Result<Trial, TrialError> {
        self.run_and_tell(stop, &mut |_| {})
    }

    /// Runs the program as [`Trials::run`] does, and tells several times a second what the run waits for.
    #[doc(hidden)]
    pub fn run_and_tell(
        &self,
        stop: &UnixStream,
        tell: &mut dyn FnMut(&str),
    ) -> Result<Trial, TrialError> {
        let hooks = Hooks { keeper: &self.keeper, stop };
        if let Some(command) = &self.settings.setup {
            tell("the command of `--setup` runs");
            hooks.setup(command)?;
        }
        let (run, beliefs, mut remains) = self.play(stop, tell)?;
        let mut verification = None;
        if let Some(command) = &self.settings.verify {
            tell("the command of `--verify` runs");
            verification = hooks.verify(command)?;
            remains.end = remains.end.filter(|_| verification.is_some());
        }
        Ok(conclude(&self.settings, run, &beliefs, remains, verification))
    }

    /// Builds the world, and runs the copies in it.
    fn play(
        &self,
        stop: &UnixStream,
        tell: &mut dyn FnMut(&str),
    ) -> Result<(Run, Beliefs, Remains), TrialError> {
        let settings = &self.settings;
        let scenario = settings.scenario();
        let mut world = World::new(settings.seed, scenario.network.latency);
        let books = Books::opened_with(settings.stock, OrderIds::new(false));
        let till = Rc::new(RefCell::new(Till::new(&books)));
        let shared = till.clone();
        let store = world.add_server("store", move |_| Cashier(shared.clone()));
        let real = match &settings.with {
            Some(program) => Some(serve::add_real(&mut world, program, &self.keeper)?),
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

        let listeners = vec![doors::ANY; count * places.len()];
        let mut sockets = Sockets::bind(&listeners, None, stop.try_clone()?)
            .map_err(|(_, error)| TrialError::System(error))?;
        sockets.watch(shop.bell())?;
        let doors = Doors::new(sockets.addresses(), places.len());
        let others =
            [store].into_iter().chain(nodes.iter().copied()).map(|node| (node, doors::ANY));
        let servers = places.iter().map(|place| place.node).zip(doors.of_copy(0).iter().copied());
        let _book = AddressBook::open(servers.chain(others));

        let clock = Clock::new(scenario.opens_after());
        clock.set_hosts(&mut world);
        let targets = Targets {
            copies: names[usize::from(nodes[0].0)..].to_vec(),
            servers: names[1..=places.len()].to_vec(),
            with_data: settings.backend.server_names(),
            failover_targets: settings.backend.failover_targets(),
        };
        let copies = targets.copies.iter().enumerate().map(|(number, name)| {
            let variables = variables(&settings.backend, &places, doors.of_copy(number));
            let shop = ("SHOP_URL", format!("http://{}", shop.address(number)));
            let variables = variables.into_iter().chain([shop]).collect();
            Copy::new(name.clone(), settings.command.clone(), variables)
        });
        let copies = copies.collect();
        let mut stage = Stage {
            bounds: Bounds::of(settings),
            lets_holder_finish: settings.verify.is_some(),
            clock,
            sockets,
            gateway: wiring.gateway,
            doors,
            places,
            nodes: nodes.clone(),
            copies,
            beliefs: wiring.beliefs.clone(),
            desks: wiring.desks,
            shop: &shop,
            till: (store, till),
            keeper: self.keeper.clone(),
            director: Director::new(targets, settings),
            real,
            conduct: Conduct::default(),
            progress: Progress::default(),
            tell,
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
