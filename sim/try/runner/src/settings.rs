//! What the user has said. No run changes it.

use std::ffi::OsString;
use std::time::Duration;

use fencepost_check::parts::{changed, facts};
use fencepost_core::note::Name;
use fencepost_core::shop::Fencing;
use fencepost_redis::model::SavePoints;
use fencepost_redis::model::address::REDIS_PORT;
use fencepost_redis::model::server::{MaxmemoryPolicy, Persistence, RedisSettings};
use fencepost_scenario::own::OwnRecipe;
use fencepost_scenario::scenario::{Backend, Recipe, Scenario};
use fencepost_try_logic::log::{LockState, ShopUse};
use fencepost_try_logic::plan::{Faults, Plan};
use fencepost_try_logic::settings::{self as given, Servers, Shards};
use fencepost_try_logic::time::Time;
use fencepost_world::judge::ViolationKind;

use crate::date::Date;
use crate::numbers::{COMMANDS_NODE, MOST_COPIES, TAKEN};
use crate::readable::{plain, readable, shortened};
use crate::secrets::Secrets;
use crate::servers::definition::{Choice, Definition};
use fencepost_try_logic::plan::Named;

const STOCK: u64 = 10;
const MAX_WAIT: Duration = Duration::from_secs(30);

/// The settings of a trial.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Settings {
    /// The program and its arguments.
    pub command: Vec<OsString>,
    /// The number of copies, from 1 to [`Settings::MOST_COPIES`].
    pub copies: u16,
    /// The servers that keep the lock.
    pub backend: Backend,
    /// The faults, in this order.
    pub troubles: Vec<Named>,
    /// The number of items in the shop.
    pub stock: u64,
    /// Decides which grant the first fault hits, and the random choices of the servers. In virtual time, it also
    /// decides the order of the threads and the program's random numbers.
    pub seed: u64,
    /// A run lasts no longer than this.
    pub limit: Duration,
    /// Whether `limit` counts from the first grant, and grows by the time that the faults need with the
    /// program's lease.
    pub limit_follows_lease: bool,
    /// A copy that waits longer for the lock is a violation. `None` accepts every wait.
    pub max_wait: Option<Duration>,
    /// A Redis or Valkey server that takes the place of the simulated Redis.
    pub with: Option<OsString>,
    /// Violations of these kinds are no failure.
    pub accept: Vec<ViolationKind>,
    /// A shell command that prepares the program's own database before each run.
    pub setup: Option<OsString>,
    /// A shell command that checks this database after each run. If it fails, the program has lost data.
    pub verify: Option<OsString>,
    /// `None` takes virtual time, and real time where that cannot judge the program. Only [`Time::Real`] lets a process
    /// reach a server outside the run.
    pub time: Option<Time>,
    /// The real servers beside the simulated ones. They need virtual time.
    pub(crate) servers: Vec<Definition>,
    /// The port that `--with` gives the real Redis.
    pub(crate) redis_port: Option<u16>,
    /// Whether the user has given `--assume`.
    #[doc(hidden)]
    pub has_limits: bool,
    /// Whether fencepost may choose the release, since neither the user nor a saved plan has.
    #[doc(hidden)]
    pub picks_release: bool,
    /// Whether the user has given `--stock`.
    #[doc(hidden)]
    pub names_stock: bool,
    /// A shell command that sends requests to the copies. It needs virtual time.
    #[doc(hidden)]
    pub load: Option<OsString>,
    /// The shell commands of further kinds of processes. Each has as many copies as the program.
    #[doc(hidden)]
    pub workers: Vec<OsString>,
    /// The date at which the clocks begin. It needs virtual time.
    #[doc(hidden)]
    pub date: Option<Date>,
}

impl Settings {
    /// The highest number of copies.
    pub const MOST_COPIES: u16 = MOST_COPIES;

    /// Returns settings for three copies, one Redis, ten items, a pause and a late write.
    pub fn new(command: Vec<OsString>) -> Self {
        Self {
            command,
            copies: 3,
            backend: Backend::named("redis").unwrap_or(Backend::Memory { processes: 1 }),
            troubles: vec![Named::Pause, Named::LateWrite],
            stock: STOCK,
            seed: 0,
            limit: Duration::from_secs(60),
            limit_follows_lease: false,
            max_wait: Some(MAX_WAIT),
            with: None,
            accept: Vec::new(),
            setup: None,
            verify: None,
            time: None,
            servers: Vec::new(),
            redis_port: None,
            has_limits: false,
            picks_release: false,
            names_stock: false,
            load: None,
            workers: Vec::new(),
            date: None,
        }
    }

    /// Returns the stock that lasts for the faults. Each round of `clock` takes an item or two.
    #[doc(hidden)]
    pub fn usual_stock(&self) -> u64 {
        if self.troubles.contains(&Named::Clock) { 2 * STOCK } else { STOCK }
    }

    /// Sets keys of the simulated servers, each as `backend.KEY=VALUE` or `KEY=VALUE`.
    #[doc(hidden)]
    pub fn set_up_servers(&mut self, keys: &[String]) -> Result<(), String> {
        let in_section =
            |key: &String| match key.split('=').next().is_some_and(|it| it.contains('.')) {
                true => key.clone(),
                false => format!("backend.{}", key.trim()),
            };
        let keys = &keys.iter().map(in_section).collect::<Vec<_>>();
        let is_of_servers = |key: &&String| key.trim().to_ascii_lowercase().starts_with("backend.");
        if let Some(other) = keys.iter().find(|key| !is_of_servers(key)) {
            return Err(format!(
                "`{}`: accepted are the keys of the servers, such as backend.persistence=aof-always. Your program sets up its own lock",
                readable(other)
            ));
        }
        let scenario =
            changed(&self.servers_as_scenario(), keys).map_err(|error| error.to_string())?;
        let same = scenario.backend.filter(|it| it.as_str() == self.backend.as_str());
        self.backend = same.ok_or("`--on` names the kind of the servers")?;
        Ok(())
    }

    /// Returns a valid scenario with the simulated servers.
    pub(crate) fn servers_as_scenario(&self) -> Scenario {
        let backend = Some(self.backend.clone());
        let lock = Recipe::list().iter().find(|it| it.is_lock() && it.fits(backend.as_ref()));
        Scenario::default().but(|s| {
            s.backend.clone_from(&backend);
            s.lock = lock.unwrap_or(&s.lock).clone();
        })
    }

    /// Adds the real servers that a value of `--with` names.
    #[doc(hidden)]
    pub fn add_servers(&mut self, value: &OsString) -> Result<(), String> {
        let text = value.to_string_lossy();
        if text.contains(',') && !text.contains('=') && !std::path::Path::new(value).is_file() {
            return text.split(',').try_for_each(|one| self.add_servers(&one.trim().into()));
        }
        let server = match Choice::read(&text)? {
            Choice::Server(server) => *server,
            Choice::Redis(..) if self.with.is_some() => {
                return Err("accepted is one Redis program".to_owned());
            }
            Choice::Redis(program, port) => {
                port.map_or(Ok(()), |port| self.check_free(port, &program))?;
                // A path need not be UTF-8.
                self.with = Some(if program == text { value.clone() } else { program.into() });
                self.redis_port = port;
                return Ok(());
            }
        };
        let Definition { name, port, .. } = &server;
        if self.scenario().node_names().contains(name)
            || name == COMMANDS_NODE
            || self.servers.iter().any(|it| it.name == *name)
        {
            return Err(format!(
                "the run has a node `{name}` already: each server needs a name of its own"
            ));
        }
        self.check_free(*port, name)?;
        self.servers.push(server);
        Ok(())
    }

    fn check_free(&self, port: u16, name: &str) -> Result<(), String> {
        if TAKEN.contains(&port)
            || self.redis_port == Some(port)
            || self.servers.iter().any(|it| it.port == port)
        {
            return Err(format!(
                "port {port} of `{name}` is taken: each server needs its own, outside of {TAKEN:?}"
            ));
        }
        Ok(())
    }

    /// Returns the port at which an application finds the first Redis of the run, in virtual time.
    pub(crate) fn usual_port(&self) -> Option<u16> {
        // Other commands may use a Redis of the user there, in real time.
        let is_application = self.has_limits
            || self.time == Some(Time::Virtual)
            || self.load.is_some()
            || self.with.is_some()
            || !self.servers.is_empty();
        let is_redis = self.backend.protocol()?.port(false) == REDIS_PORT;
        let port = self.redis_port.unwrap_or(REDIS_PORT);
        (is_application && is_redis && self.servers.iter().all(|it| it.port != port))
            .then_some(port)
    }

    /// Returns the number of copies, with those of the workers.
    pub(crate) fn all_copies(&self) -> u16 {
        self.copies.saturating_mul(u16::try_from(self.workers.len() + 1).unwrap_or(u16::MAX))
    }

    /// Returns the command of a copy, if it is a worker. The workers follow the copies of the program.
    pub(crate) fn worker(&self, copy: usize) -> Option<&OsString> {
        self.workers.get(copy.checked_div(self.copies.into())?.checked_sub(1)?)
    }

    /// Returns the commands of `--setup`, `--load` and `--verify`.
    pub(crate) fn hooks(&self) -> impl Iterator<Item = &OsString> {
        [&self.setup, &self.load, &self.verify].into_iter().flatten()
    }

    /// Returns the text of all shell commands.
    pub(crate) fn scripts(&self) -> impl Iterator<Item = String> {
        let own = self.hooks().chain(&self.workers).map(|it| it.to_string_lossy().into_owned());
        own.chain(self.servers.iter().map(|it| it.start.clone()))
    }

    /// Returns the settings of a run that leaves the data alone. A service still starts, because `--verify` may ask it.
    pub(crate) fn without_work(&self) -> Self {
        let mut idle = self.clone();
        match &mut idle.load {
            Some(load) => *load = "true".into(),
            None => (idle.command, idle.workers) = (vec!["true".into()], Vec::new()),
        }
        idle
    }

    /// Returns the setting that rules out real time, if there is one.
    pub(crate) fn needs_virtual_time(&self) -> Option<&'static str> {
        let all = [
            (self.troubles.contains(&Named::Clock), "the fault `clock`"),
            (!self.servers.is_empty(), "a real server other than Redis"),
            (self.load.is_some(), "`--load`"),
            (self.date.is_some(), "`--date`"),
            (self.redis_port.is_some(), "a port for Redis"),
        ];
        all.into_iter().find(|it| it.0).map(|it| it.1)
    }

    /// Returns the plan with the faults of [`Settings::troubles`].
    pub(crate) fn plan(&self) -> Plan {
        let faults = Faults::InHolds(self.troubles.clone());
        Plan { seed: self.seed, stock: self.stock, time: self.time, faults, ..Plan::default() }
    }

    /// Returns the settings without any command or product, as the scheduler and the checkers take them.
    pub(crate) fn given(&self) -> given::Settings {
        let scenario = self.scenario_of(
            &Name::from_static("lock"),
            &LockState::default(),
            &ShopUse::default(),
        );
        let mut names = scenario.node_names();
        given::Settings {
            copies: names.split_off(names.len().saturating_sub(self.all_copies().into())),
            copies_of_each: self.copies.into(),
            servers: Servers {
                facts: facts(&scenario, false),
                failover_targets: self.backend.failover_targets(),
                shards: shards(&self.backend),
                recover_after: self.backend.recovers_after(),
                real: self.servers.iter().map(|it| it.name.clone()).collect(),
                has_stand_in: self.with.is_some(),
                persistence: self.backend.redis().filter(|_| self.with.is_none()).map(persistence),
                is_chosen: self.backend != Self::new(Vec::new()).backend,
                can_evict: self.backend.redis().is_some_and(|it| {
                    it.maxmemory_bytes > 0 && it.maxmemory_policy != MaxmemoryPolicy::NoEviction
                }),
                misplaced: scenario.misplaced_settings(),
            },
            has_own_stock: self.stock != self.usual_stock(),
            names_stock: self.names_stock,
            limit: self.limit,
            limit_follows_lease: self.limit_follows_lease,
            max_wait: self.max_wait,
            has_short_wait: self.max_wait.is_some_and(|it| it < MAX_WAIT),
            accept: self.accept.clone(),
            has_setup: self.setup.is_some(),
            has_load: self.load.is_some(),
            has_verify: self.verify.is_some(),
        }
    }

    /// Returns the scenario with the lock and the tokens that a run has shown.
    pub(crate) fn scenario_of(&self, name: &Name, lock: &LockState, shop: &ShopUse) -> Scenario {
        self.scenario().but(|s| {
            let has_tokens = lock.has_tokens || shop.has_token_on_order;
            s.lock = OwnRecipe::outside(name.clone(), lock.rounded_lease(), has_tokens).into();
            s.shop.fencing = match (shop.has_token_on_order, shop.has_token_on_read) {
                (true, true) => Fencing::ReadsAndWrites,
                (true, false) => Fencing::Writes,
                (false, _) => Fencing::Off,
            };
        })
    }

    /// Returns the program with its arguments.
    pub(crate) fn title(&self, secrets: &Secrets) -> String {
        shortened(&plain(&secrets.hidden_words(&self.command).join(" ")))
    }

    /// The scenario of which this trial is a run, without its lock.
    pub(crate) fn scenario(&self) -> Scenario {
        Scenario::default().but(|s| {
            s.seed = self.seed;
            s.duration = self.limit;
            s.backend = Some(self.backend.clone());
            (s.shop.stock, s.shop.buyers) = (self.stock, self.all_copies());
            s.max_wait = self.max_wait;
        })
    }
}

fn persistence(redis: &RedisSettings) -> given::Persistence {
    match (redis.persistence, redis.save) {
        (Persistence::Aof(_), _) => given::Persistence::AppendOnlyFile,
        (_, Some(SavePoints::NONE)) => given::Persistence::None,
        (_, None) if redis.version.is_none() => given::Persistence::ByDefault,
        _ => given::Persistence::Snapshots,
    }
}

fn shards(backend: &Backend) -> Shards {
    let servers = backend.server_names();
    let with_replicas = |it: &RedisSettings| 1 + it.replication.min_replicas_to_write as usize;
    let (count, needed) = match backend {
        Backend::RedisCluster(it) => (backend.masters(), with_replicas(&it.redis)),
        Backend::RedisSentinel(it) => (1, with_replicas(&it.redis)),
        _ => (1, servers.len() / 2 + 1),
    };
    // The replicas of a cluster are dealt out to the masters in turn.
    let shard = |first| servers.iter().skip(first).step_by(count).cloned().collect();
    Shards { all: (0..count).map(shard).collect(), needed }
}

/// Returns whether these servers can have this fault.
pub fn can_have(backend: &Backend, fault: Named) -> bool {
    match fault {
        Named::Failover => !backend.failover_targets().is_empty(),
        Named::MasterDies => {
            backend.can_replace_master()
                || backend.is_majority() && backend.server_names().len() > 2
        }
        Named::MasterDiesReplicaBehind => backend.replicas() > 0,
        _ => true,
    }
}
