//! The line that sums up a scenario: the lock, the shop, the seed.

use fencepost_core::shop::Orders;
use fencepost_core::shop::buyer::{BuyerSettings, LeaseCheck};

use crate::scenario::{Backend, Recipe, Reload, Scenario, Shop};
use crate::words;

/// Returns a line such as
/// `lock set-nx on redis, lease 10s, fencing off; 1 piece for 2 buyers; seed 7`.
pub fn setting(scenario: &Scenario, seed: u64) -> String {
    if scenario.is_own_sale() {
        let clients = words::count(u64::from(scenario.shop.buyers), "client", "clients");
        let on = scenario.backend.as_ref().map(|it| format!(" on {}", it.as_str()));
        return format!("your own requests of {clients}{}; seed {seed}", on.unwrap_or_default());
    }
    let fencing = match scenario.shop.fencing {
        _ if scenario.store_has_version() => "a version column",
        _ if scenario.store_issues_tokens() => "tokens from the store",
        fencepost_core::shop::Fencing::Off => "fencing off",
        fencepost_core::shop::Fencing::Writes => "fencing on writes",
        fencepost_core::shop::Fencing::ReadsAndWrites => "fencing on reads and writes",
        fencepost_core::shop::Fencing::Strict => "strict fencing",
    };
    format!(
        "{}, {fencing}; {} for {}{}{}; seed {}",
        lock(scenario),
        words::count(scenario.shop.stock, "item", "items"),
        words::count(u64::from(scenario.shop.buyers), "buyer", "buyers"),
        processes(scenario),
        habits(scenario),
        seed,
    )
}

/// Says that the printed commands are the model's, if the heading names a library that no recording has.
pub fn whose_commands(scenario: &Scenario) -> Option<String> {
    let library = scenario
        .lock
        .library()
        .filter(|_| !scenario.lock.is_recorded() && !scenario.is_own_sale())?;
    Some(format!("The commands are the model's. Those of {library} can differ."))
}

/// Lists the keys of the lock and of its servers that differ from their defaults: `with poll = "1s"`.
pub fn changed_keys(scenario: &Scenario) -> Option<String> {
    let scenario = &scenario.clone().with_fixed_duration(None);
    let mut usual = scenario.clone();
    usual.lock = Recipe::list().iter().find(|it| it.as_str() == scenario.lock.as_str())?.clone();
    let backend = scenario.backend.as_ref().map(Backend::as_str);
    usual.backend = Backend::list().iter().find(|it| Some(it.as_str()) == backend).cloned();
    // The line above names the release and the place of the stock.
    usual.backend =
        usual.backend.zip(scenario.backend.as_ref()).map(|(it, own)| it.installed_like(own));
    if scenario.has_stock_in_database() {
        usual.shop.stock_in = Default::default();
    }
    let (own, usual) = (scenario.to_toml(), usual.to_toml());
    // The line above has the lease that counts.
    let lease = scenario
        .lock
        .lease()
        .map(|it| format!("{} = \"{}\"", scenario.lock.lease_key(), fencepost_faults::show(it)));
    let is_news = |line: &&str| {
        line.contains(" = ")
            && Some(*line) != lease.as_deref()
            && usual.lines().all(|it| it != *line)
    };
    let keys = Vec::from_iter(own.lines().filter(is_news));
    (!keys.is_empty()).then(|| format!("with {}", keys.join(", ")))
}

/// Describes the unusual settings of the shop and its buyers, and the other nodes.
fn habits(scenario: &Scenario) -> String {
    let Shop { order_id, buyer: BuyerSettings { retries, lease_check, orders, .. }, .. } =
        &scenario.shop;
    let (retries, replicas) = (u64::from(*retries), u64::from(scenario.wait_replicas()));
    let habits = [
        scenario.has_stock_in_database().then(|| "the stock in the same database".to_owned()),
        scenario.redis_stock().map(|it| match it.is_filter {
            true => "the stock in Redis and in the store".to_owned(),
            false => "the stock in Redis".to_owned(),
        }),
        match scenario.redis_stock().map(|it| it.reload) {
            Some(Reload::WhenMissing) => Some("a reload when the key is missing".to_owned()),
            Some(Reload::WhenSoldOut) => Some("a reload when Redis is sold out".to_owned()),
            _ => None,
        },
        match lease_check {
            LeaseCheck::None => None,
            LeaseCheck::BeforeWrite => Some("a lease check before each write".to_owned()),
            LeaseCheck::Throughout => Some("no work after the lease".to_owned()),
        },
        (replicas > 0)
            .then(|| format!("WAIT for {}", words::count(replicas, "replica", "replicas"))),
        (retries > 0).then(|| words::count(retries, "retry", "retries")),
        order_id.then(|| "orders with an id".to_owned()),
        match orders {
            _ if !scenario.shop.has_order_store() => None,
            Orders::WithStock => None,
            Orders::AfterStock => {
                Some("orders in a second store, written after the stock".to_owned())
            }
            Orders::BeforeStock => {
                Some("orders in a second store, written before the stock".to_owned())
            }
        },
        scenario.load.as_ref().map(|load| {
            let keys = words::count(u64::from(load.keys_per_second), "key", "keys");
            format!("{keys} of other clients each second")
        }),
    ];
    habits.into_iter().flatten().map(|habit| format!(", {habit}")).collect()
}

/// The lock, where it lives and how long a grant lasts: `lock set-nx on redis, lease 10s`.
fn lock(scenario: &Scenario) -> String {
    let recipe = &scenario.lock;
    let name = recipe.as_str();
    let used = scenario.backend.as_ref().filter(|_| scenario.uses_servers());
    let backend = used.map(|one| format!(" on {}", one.as_str())).unwrap_or_default();
    let version = used.and(scenario.version()).map(|it| format!(" ({})", it.product()));
    let version = version.unwrap_or_default();
    if *recipe == Recipe::None {
        return format!("no lock{backend}{version}");
    }
    if scenario.is_script_in_redis() {
        let backend = if backend == " on redis" { "" } else { &backend };
        return format!("no lock, a script in Redis{backend}{version}");
    }
    if !recipe.is_lock() {
        return format!("no lock, {name}{backend}{version}");
    }
    let lease = recipe.lease().zip(scenario.granted_lease()).map(|(asked, granted)| {
        let asked =
            (asked != granted).then(|| format!(" (asked for {})", fencepost_faults::show(asked)));
        let lease = fencepost_faults::show(granted) + &asked.unwrap_or_default();
        match recipe.second_lease().map(fencepost_faults::show) {
            Some(second) => format!(", leases of {lease} (renewed) and {second} (never renewed)"),
            None => format!(", lease {lease}"),
        }
    });
    let library = recipe.library().map(|library| match library.rsplit_once(' ') {
        Some((own, release)) if name.starts_with(&own.to_lowercase()) => format!(" {release}"),
        _ => format!(" ({library})"),
    });
    let library = library.unwrap_or_default();
    format!("lock {name}{library}{backend}{version}{}", lease.unwrap_or_default())
}

/// In how many processes the buyers are, where they are not one each: ` in 2 processes`.
fn processes(scenario: &Scenario) -> String {
    let processes = scenario.backend.as_ref().and_then(Backend::processes).map(u64::from);
    let in_words = |number| format!(" in {}", words::count(number, "process", "processes"));
    processes.map(in_words).unwrap_or_default()
}
