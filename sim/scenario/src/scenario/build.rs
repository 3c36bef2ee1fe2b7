//! Builds a world from a scenario and a seed, runs the world and judges the run.

use std::cell::{LazyCell, RefCell};
use std::num::NonZeroU64;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use fencepost_core::machine::NodeId;
use fencepost_core::process::Process;
use fencepost_core::random::OtherFuture;
use fencepost_core::shop::buyer::ShopAddress;
use fencepost_core::shop::ids::OrderIds;
use fencepost_core::shop::orders::OrderStore;
use fencepost_core::shop::store::{Books, Store, StoreSettings};
use fencepost_faults::Plan;
use fencepost_product::{Buyers, Client, Servers, Setup};
use fencepost_redis::load::set_keys;

use super::redis_stock::SAME_LOSS;
use super::{
    Backend, Fencing, LinkSettings, Outcome, Recipe, Scenario, Shop, StockPlace, TokenFrom,
};
use crate::judge::{Level, Verdict, Violation, ViolationKind, judge};
use crate::own::{Node, OwnRecipe, panics};
use crate::quiet;
use crate::world::history::{History, RecordId};
use crate::world::replay::Replay;
use crate::world::{Fork, LinkId, Run, RunError, SimTime, Skips, World, logging, why_no_threads};

/// Why a scenario could not be run.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum Failure {
    /// The recipe cannot lock on the backend.
    #[error("the recipe `{recipe}` does not fit the backend: {backend}")]
    Unfit {
        recipe: &'static str,
        /// The backend's description.
        backend: String,
    },
    /// The release of the servers lacks a command that the recipe needs.
    #[error("`{recipe}` needs {command}, which `{version}` does not have (accepted: {fitting})")]
    Release {
        recipe: &'static str,
        command: &'static str,
        version: &'static str,
        /// The names of the releases that have it.
        fitting: String,
    },
    /// The user's own code has asked the simulated Redis for something that only a real one has.
    #[error("the simulated Redis lacks {what}. Real Redis has it: {next_step}")]
    NotSimulated {
        /// A command, an option or a library of Lua.
        what: String,
        next_step: &'static str,
    },
    /// The shop has no buyers, or more than [`Shop::MAX_BUYERS`].
    #[error("the shop has {buyers} buyers: 1 to {} are accepted", Shop::MAX_BUYERS)]
    Buyers {
        /// The number of buyers that the scenario asks for.
        buyers: u16,
    },
    /// The scenario has a load, but no Redis server that could take it.
    #[error("the load needs a backend with a Redis server")]
    LoadWithoutBackend,
    /// The buyers are threads, and there are no processes for them, or more processes than buyers.
    #[error("{buyers} buyers cannot run in {processes} processes: 1 to {buyers} are accepted")]
    Processes { processes: u16, buyers: u16 },
    /// A link names a node that the scenario does not have.
    #[error("there is no node `{node}` (there are: {known})")]
    UnknownNode {
        /// The unknown name.
        node: String,
        /// The names of all nodes.
        known: String,
    },
    /// An invariant has a name that is not allowed.
    #[error("`{name}` cannot be the name of an invariant: {reason}")]
    Invariant {
        name: &'static str,
        /// The reason why the name is not allowed.
        reason: &'static str,
    },
    /// The user's own sale lacks a part, or has a setting that it would ignore.
    #[error("your own sale cannot run: {reason}")]
    OwnSale { reason: &'static str },
    /// The code of [`Scenario::with_setup`] has returned an error.
    #[error("the setup fails: {error}")]
    Setup { error: String },
    /// The world did not run to its end.
    #[error(transparent)]
    Run(#[from] RunError),
    /// A model or the user's own code panicked.
    #[error("panic under seed {seed}: {message}")]
    Panicked {
        /// The seed that repeats the panic.
        seed: u64,
        /// The message of the panic.
        message: String,
    },
    /// A fault waits for an event that no node ever notes.
    #[error("`{fault}`: there is no event `{event}` (there are: {known})")]
    UnknownEvent {
        /// The fault, as text.
        fault: String,
        event: String,
        /// The names of all events.
        known: String,
    },
    /// A fault begins before the replication, but no server replies before its replicas have the lock.
    #[error(
        "`{fault}` needs a master with asynchronous replicas, such as that of `Scenario::sentinel()`"
    )]
    NoReplicas {
        /// The fault, as text.
        fault: String,
    },
    /// The scenario keeps its stock in Redis, and another of its settings rules that out.
    #[error("the stock cannot be in Redis: {reason}. {SAME_LOSS}")]
    StockInRedis { reason: &'static str },
    /// A fault waits for a deduction in Redis, but the stock is not there.
    #[error("`{fault}` needs a stock in Redis: set `lock.stock_in`, or call `with_stock_in`")]
    NoStockInRedis {
        /// The fault, as text.
        fault: String,
    },
}

impl Scenario {
    /// Runs the scenario under a seed and judges the run.
    ///
    /// # Errors
    ///
    /// The parts of the scenario do not fit together, the run reached a limit, or some code
    /// panicked.
    pub fn run(&self, seed: u64) -> Result<Outcome, Failure> {
        let first = self.attempt(seed, || {
            let (mut world, plan) = self.world(seed)?;
            world.give_sale_time();
            let (run, has_stayed) = self.until_first_checks(world.run(self.current_duration())?);
            Ok((self.judged(run, plan)?.with_scenario(self), has_stayed))
        })?;
        self.after_recovery(first, |it| it.run_once(seed))
    }

    /// The same, but the checks of a user's own sale get no second chance.
    pub(crate) fn run_once(&self, seed: u64) -> Result<Outcome, Failure> {
        self.attempt(seed, || {
            let (world, plan) = self.world(seed)?;
            Ok(self.judged(world.run(self.current_duration())?, plan)?.with_scenario(self))
        })
    }

    /// Runs the scenario under a seed for its verdict alone. The history can end before that of
    /// [`Scenario::run`], see [`World::end_when_decided`].
    #[doc(hidden)]
    pub fn run_for_verdict(&self, seed: u64) -> Result<Outcome, Failure> {
        self.attempt(seed, || {
            let (mut world, plan) = self.world(seed)?;
            // Other servers do nothing without clients, so that there is no time to save. A user's own
            // code has to see the whole run.
            let watch_each_other =
                self.backend.as_ref().is_some_and(|backend| !backend.settles_after().is_zero());
            if watch_each_other && !self.has_own_code() {
                world.end_when_decided();
            }
            self.judged(world.run(self.current_duration())?, plan)
        })
    }

    /// Runs the scenario under its own seed for as long as `next` asks for, see [`World::run_in_steps`]. The `watchers`
    /// may rest from a time on, see [`World::let_rest`] and [`World::let_skip`].
    #[doc(hidden)]
    pub fn run_in_steps(
        &self,
        (watchers, earliest): (&[NodeId], Duration),
        skips: Skips,
        next: &mut (dyn FnMut(&History, Duration) -> Option<Duration> + Send),
    ) -> Result<Outcome, Failure> {
        self.attempt(self.seed, || {
            let (mut world, plan) = self.world(self.seed)?;
            let run = if self.has_own_code() {
                world.run_own_code_in_steps(next)?
            } else {
                world.let_rest(watchers.to_vec(), earliest);
                world.let_skip(skips);
                world.run_in_steps(next)?
            };
            self.check_simulated(&run)?;
            let verdict = self.verdict_on(&run);
            Ok(self.outcome(plan, run, verdict))
        })
    }

    /// The violation that stands for a panic. No invariant can have this name.
    #[doc(hidden)]
    pub const PANIC: ViolationKind = ViolationKind::Own("assert!");

    /// The same as [`Scenario::run`], but a panic in a process ends the run with the violation [`Scenario::PANIC`].
    /// Its detail is `place: message`.
    #[doc(hidden)]
    pub fn run_until_panic(&self, seed: u64) -> Result<Outcome, Failure> {
        self.after_recovery(self.once_until_panic(seed)?, |it| Ok(it.once_until_panic(seed)?.0))
    }

    /// Also returns whether the failure of a check has stayed when the sale went on.
    fn once_until_panic(&self, seed: u64) -> Result<(Outcome, bool), Failure> {
        quiet::install();
        self.attempt(seed, || {
            let (mut world, plan) = self.world(seed)?;
            world.give_sale_time();
            let (ran, place) = quiet::quietly(|| world.run_until_panic(self.current_duration()));
            let (whole, panic) = ran?;
            // A panic after the first checks comes again in the long run.
            let panic = panic.filter(|_| whole.goes_on_from().is_none());
            let (run, has_stayed) = self.until_first_checks(whole);
            self.check_simulated(&run)?;
            self.check_setup(&run)?;
            let mut verdict = self.verdict_on(&run);
            if let Some(panic) = panic {
                if panics::is_of_tokio(panic.as_ref()) {
                    return Err(panics::failure(seed, panic.as_ref()));
                }
                let (message, records) = (panics::message(panic.as_ref()), run.history.records());
                let detail =
                    format!("{}: {message}", place.as_deref().unwrap_or("an unknown place"));
                let last = RecordId(records.len().saturating_sub(1) as u32);
                let mut violation = Violation::new(Self::PANIC, run.history.end(), last, detail);
                violation.nodes.extend(records.last().map(|record| record.node));
                // The other checks would take an unfinished order for a lost one.
                verdict.violations.retain(|it| it.kind.row().level == Level::Overlaps);
                verdict.violations.push(violation);
            }
            Ok((self.outcome(plan, run, verdict).with_scenario(self), has_stayed))
        })
    }

    fn verdict_on(&self, run: &Run) -> Verdict {
        let mut settings = self.judge_settings();
        if self.judges_beside_endless_faults() {
            settings.endless = self.endless_faults(run).unwrap_or_default();
        }
        let mut verdict = judge(&run.history, &settings);
        // These are about the built-in shop and its lock.
        verdict.unjudged.retain(|_| !self.is_own_sale());
        verdict
    }

    fn outcome(&self, plan: Plan, run: Run, verdict: Verdict) -> Outcome {
        logging::violations(run.seed, &verdict);
        let sale = self.is_own_sale().then(|| Arc::new(AssertUnwindSafe(self.clone())));
        Outcome { plan, declared: self.faults.len(), sale, ..Outcome::of(run, verdict) }
    }

    fn judged(&self, run: Run, plan: Plan) -> Result<Outcome, Failure> {
        self.check_simulated(&run)?;
        self.check_setup(&run)?;
        let verdict = self.verdict_on(&run);
        Ok(self.outcome(plan, run, verdict))
    }

    /// Runs the scenario under a seed without judging the run. The history is the only result.
    ///
    /// ```
    /// # use fencepost_scenario as fencepost;
    /// use fencepost::scenario::Scenario;
    ///
    /// let sale = Scenario::default();
    /// assert_eq!(sale.record(3)?.history.digest(), sale.run(3)?.run.history.digest());
    /// # Ok::<(), fencepost::scenario::Failure>(())
    /// ```
    ///
    /// # Errors
    ///
    /// The same as those of [`Scenario::run`].
    pub fn record(&self, seed: u64) -> Result<Run, Failure> {
        self.attempt(seed, || Ok(self.world(seed)?.0.run(self.current_duration())?))
    }

    /// Repeats the run of a seed up to a record of its history, and continues from there with other
    /// random draws.
    ///
    /// The continuation has other latencies, other working times and other random faults. The
    /// scenario's own faults stay. The plan of the outcome lists the faults drawn for the seed
    /// first, then the faults drawn for the continuation that do not begin before `at`.
    ///
    /// ```
    /// # use fencepost_scenario as fencepost;
    /// use std::num::NonZeroU64;
    /// use fencepost::determinism::compare;
    /// use fencepost::scenario::Scenario;
    /// use fencepost::world::history::RecordId;
    ///
    /// let sale = Scenario::default();
    /// let (as_it_is, from) = (sale.run(3)?, RecordId(20));
    /// let otherwise = sale.run_otherwise(3, from, NonZeroU64::MIN)?;
    /// let parting = compare(&as_it_is.run.history, &otherwise.run.history).expect("another future");
    /// assert!(parting.record >= from);
    /// # Ok::<(), fencepost::scenario::Failure>(())
    /// ```
    ///
    /// # Errors
    ///
    /// The same as those of [`Scenario::run`].
    pub fn run_otherwise(
        &self,
        seed: u64,
        at: RecordId,
        future: NonZeroU64,
    ) -> Result<Outcome, Failure> {
        self.attempt(seed, || {
            let run = self.forked_world(seed, at, future)?.run(self.current_duration())?;
            self.check_simulated(&run)?;
            let verdict = self.verdict_on(&run);
            Ok(Outcome { fork: Some((at, future)), ..Outcome::of(run, verdict) })
        })
    }

    fn forked_world(&self, seed: u64, at: RecordId, future: NonZeroU64) -> Result<World, Failure> {
        let (mut world, _) = self.world(seed)?;
        let drawn = {
            let _future = OtherFuture::begin(future);
            self.plan(seed).split_off(self.faults.len())
        };
        world.fork(Fork { at, future, kept_faults: self.faults.len(), drawn });
        Ok(world)
    }

    /// Repeats a run up to a time, for the details of a report. `None` if it is no run of this scenario.
    #[doc(hidden)]
    pub fn replay(&self, outcome: &Outcome, until: SimTime, locks: &[String]) -> Option<Replay> {
        let Run { seed, ref history, .. } = outcome.run;
        let replay = || {
            let world = match outcome.fork {
                Some((at, future)) => self.forked_world(seed, at, future)?,
                None => self.world(seed)?.0,
            };
            Ok(quiet::quietly(|| world.replay(history, until, locks)).0)
        };
        logging::muted(true, || self.attempt(seed, replay)).ok()?
    }

    /// Runs a function and catches its panic. A user's own code gets a new thread for each run, because the order of a
    /// standard hash map depends on how many maps the thread has created before.
    pub(super) fn attempt<T: Send>(
        &self,
        seed: u64,
        attempt: impl FnOnce() -> Result<T, Failure> + Send,
    ) -> Result<T, Failure> {
        if !self.has_own_code() {
            return or_panicked(seed, attempt);
        }
        if let Some(advice) = why_no_threads() {
            return Err(Failure::Panicked { seed, message: advice.to_owned() });
        }
        quiet::apart(|| or_panicked(seed, attempt))
            .unwrap_or_else(|panic| Err(panics::failure(seed, panic.as_ref())))
    }

    pub(super) const fn is_on_cluster(&self) -> bool {
        matches!(self.backend, Some(Backend::RedisCluster(_)))
    }

    /// Whether the scenario contains a user's own code.
    #[doc(hidden)]
    pub const fn has_own_code(&self) -> bool {
        matches!(self.lock, Recipe::Own(_))
            || matches!(self.backend, Some(Backend::Own(_)))
            || !self.invariants.is_empty()
            || self.is_own_sale()
    }

    /// The world of this scenario under a seed, and the plan that it will carry out.
    pub(super) fn world(&self, seed: u64) -> Result<(World, Plan), Failure> {
        self.check()?;
        let mut world = World::new(seed, self.network.latency);
        let servers = match &self.sale {
            Some(sale) => self.add_sale(sale, &mut world, seed),
            None => self.add_buyers(&mut world),
        };
        if let Some(load) = &self.load {
            let takes_load = self.backend.as_ref().is_some_and(Backend::takes_load);
            let servers = servers.as_ref().filter(|_| takes_load);
            let server = servers.and_then(|servers| servers.nodes.first().copied());
            let server = server.ok_or(Failure::LoadWithoutBackend)?;
            let load = load.clone();
            world.add_client("load", move |boot| {
                let load = load.clone();
                Process::new(boot, move |host| set_keys(host, server, load))
            });
        }
        if let Some((operator, servers)) = self.operator().zip(servers) {
            world.add_client("operator", move |boot| (operator.start)(boot, &servers));
        }
        world.set_roles(self.nodes().into_iter().map(|(_, role)| role).collect());
        for link in &self.network.links {
            world.set_latency(self.link(link)?, link.latency);
        }
        if self.names_master() {
            let first = self.first_master();
            let place = self.node_names().iter().position(|name| Some(name) == first.as_ref());
            world.set_first_master(place.map(|place| NodeId(place as u16)));
        }
        let plan = self.plan(seed);
        world.inject(plan.clone());
        world.set_limits(self.limits);
        Ok((world, plan))
    }

    /// Adds the stores, the servers and the built-in buyers.
    fn add_buyers(&self, world: &mut World) -> Option<Servers> {
        let shop = self.add_shop(world);
        let servers = self.add_servers(world);
        let names = LazyCell::new(|| Rc::from(self.node_names()));
        for (name, client) in self.clients(shop, servers.as_ref()) {
            // A recipe that needs servers fits a backend with some alone.
            let nobody = || Servers { nodes: Vec::new(), details: Rc::new(()) };
            let servers = servers.clone().unwrap_or_else(nobody);
            if let Recipe::Own(own) = &self.lock {
                let (names, servers) = (Rc::clone(&names), servers.nodes.into());
                self.add_own(world, &name, own.clone(), &client, names, servers);
                continue;
            }
            let lock = self.lock.clone();
            world.add_client(&name, move |boot| lock.start(boot, &client, &servers));
        }
        servers
    }

    /// The nodes that the buyers are on. On [`Backend::Memory`] the first buyer is on the first node,
    /// the second on the second, and so on in turn.
    fn clients(&self, shop: ShopAddress, servers: Option<&Servers>) -> Vec<(String, Client)> {
        let processes = self.backend.as_ref().and_then(Backend::processes);
        let writers = self.shop.buyers - self.readers();
        let mut lock_use = self.shop.lock_use.clone();
        if !self.store_issues_tokens() {
            lock_use.token_from = TokenFrom::Lock;
        }
        let redis_stock = self.connect_stock(servers);
        let client = |place: u16| Client {
            redis_stock: redis_stock.clone(),
            place,
            only_reads: processes.is_none() && place >= writers,
            buyers: match processes {
                Some(processes) => Buyers::Threads((self.shop.buyers - place).div_ceil(processes)),
                None => Buyers::Main,
            },
            opens_after: match u32::from(place) < self.lock.permits() {
                true => self.opens_after(),
                false => self.opens_after().saturating_add(self.shop.lock_use.rivals_after),
            },
            buyer: self.shop.buyer.clone(),
            lock_use: lock_use.clone(),
            shop,
        };
        self.client_names().into_iter().zip((0..).map(client)).collect()
    }

    /// Adds a buyer whose lock is a user's own code.
    fn add_own(
        &self,
        world: &mut World,
        name: &str,
        own: OwnRecipe,
        client: &Client,
        names: Rc<[String]>,
        servers: Rc<[NodeId]>,
    ) {
        let (shop, opens_after, settings) = (client.shop, client.opens_after, client.buyer.clone());
        let lock_use = self.lock_use_of_own_code();
        let (version, is_cluster) = (self.version(), self.is_on_cluster());
        world.add_foreign(name, move |host| {
            let node = Node::new(
                host.clone(),
                Rc::clone(&names),
                Rc::clone(&servers),
                version,
                is_cluster,
            );
            let buys = own.start(node, shop, settings.clone(), lock_use.clone());
            async move {
                if !opens_after.is_zero() && host.incarnation() == 0 {
                    host.sleep(opens_after).await;
                }
                buys.await;
            }
        });
    }

    fn add_servers(&self, world: &mut World) -> Option<Servers> {
        let redis_stock = self.redis_stock();
        world.set_redis_stock(redis_stock.clone());
        let setup = Setup {
            redis_stock: redis_stock.as_ref(),
            is_filled: None,
            stock: self
                .has_stock_in_database()
                .then_some((self.shop.stock, self.shop.buyer.orders)),
        };
        let mut backend = self.backend.clone()?;
        backend.set_version(self.version());
        backend.add_as(setup, world)
    }

    fn add_shop(&self, world: &mut World) -> ShopAddress {
        world.set_store_issues_tokens(self.store_issues_tokens());
        let has_version = self.store_has_version();
        world.set_store_has_version(has_version);
        let ids = OrderIds::new(self.shop.order_id);
        let opening_stock = self.redis_stock().filter(|it| !it.is_filter).map(|it| it.initial);
        let add_orders = |world: &mut World, name| {
            let ids = Rc::new(RefCell::new(ids.clone()));
            world.add_server(name, move |_| {
                OrderStore::new(ids.clone()).with_opening_stock(opening_stock)
            })
        };
        let stock_in = self.shop.stock_in;
        // Behind Redis, the store gets only conditional updates, which have no token.
        let fencing = if stock_in.is_in_redis() { Fencing::Off } else { self.fencing() };
        if stock_in == StockPlace::Redis {
            let store = add_orders(world, "store");
            return ShopAddress { store, orders: store, stock_in, fencing };
        }
        let books = Books::opened_with(self.shop.stock, ids.clone());
        let is_behind_redis = stock_in == StockPlace::RedisAndStore;
        let settings = StoreSettings { fencing, orders: self.shop.buyer.orders };
        // The node is there in any case, so that a seed draws the same faults wherever the stock is.
        let is_unused = self.has_stock_in_database();
        let store = world.add_server("store", move |boot| {
            let store = Store::new(books.clone(), settings, boot.incarnation)
                .with_version(has_version)
                .behind_redis(is_behind_redis);
            if is_unused { store.unused() } else { store }
        });
        if !self.shop.has_order_store() {
            return ShopAddress { store, orders: store, stock_in, fencing };
        }
        ShopAddress { store, orders: add_orders(world, "orders"), stock_in, fencing }
    }

    /// Whether the parts fit together.
    fn check(&self) -> Result<(), Failure> {
        self.check_sale()?;
        let buyers = self.shop.buyers;
        if !(1..=Shop::MAX_BUYERS).contains(&buyers) {
            return Err(Failure::Buyers { buyers });
        }
        if let Some(processes) = self.backend.as_ref().and_then(Backend::processes)
            && !(1..=buyers).contains(&processes)
        {
            return Err(Failure::Processes { processes, buyers });
        }
        if !self.lock.fits(self.backend.as_ref()) {
            let backend = self.backend.as_ref().map_or("no backend", Backend::as_str).to_owned();
            return Err(Failure::Unfit { recipe: self.lock.as_str(), backend });
        }
        self.lock.check_fit(self.topology())?;
        if let Some(reason) = self.why_no_stock_in_redis() {
            return Err(Failure::StockInRedis { reason });
        }
        self.check_version()?;
        self.check_events()?;
        for (place, invariant) in self.invariants.iter().enumerate() {
            if let Some(reason) = invariant.misnamed(&self.invariants[..place]) {
                return Err(Failure::Invariant { name: invariant.name(), reason });
            }
        }
        Ok(())
    }

    fn link(&self, link: &LinkSettings) -> Result<LinkId, Failure> {
        let names = self.node_names();
        let find = |name: &str| {
            let place = names.iter().position(|known| known == name);
            place.map(|place| NodeId(place as u16)).ok_or_else(|| Failure::UnknownNode {
                node: name.to_owned(),
                known: names.join(", "),
            })
        };
        Ok(LinkId { from: find(&link.from)?, to: find(&link.to)? })
    }
}

/// Turns a panic into a failure. The broken world is never used again.
fn or_panicked<T>(seed: u64, attempt: impl FnOnce() -> Result<T, Failure>) -> Result<T, Failure> {
    catch_unwind(AssertUnwindSafe(attempt))
        .unwrap_or_else(|panic| Err(panics::failure(seed, panic.as_ref())))
}
