//! The second table: the costs of the locks without faults, and the cost of a crashed holder for
//! the other clients.
//!
//! All figures are integers, counted from histories in simulated time.
//!
//! * **latency**: the time from the moment at which a client begins to wait until it has the lock,
//!   for every grant.
//! * **messages**: the number of messages that reach a process, divided by the number of grants.
//!   Messages of the shop do not count, nor do those that the servers exchange in the same time
//!   without any buyer. Messages that keep a client's session alive count.
//! * **wake-ups**: how often a waiting client asks again, because its timer fired or a server
//!   notified it, divided by the number of grants. An answer to the client's own request is not a
//!   wake-up.
//! * **throughput**: the confirmed orders per second. Each order takes the lock once.
//! * **in turn**: the share of grants that went to the client with the longest wait. Only grants
//!   for which other clients waited too count.
//! * **evenness**: Jain's index of the clients' grants, 1000 ‰ if all clients have the same number
//!   (R. Jain and others, "A Quantitative Measure of Fairness and Discrimination", DEC TR-301,
//!   1984).
//! * **free again**: the time from the crash of a holder until another client has the lock.
//! * **asks**: how often a waiting client asks again per second of that time, counted as wake-ups.

mod alone;
mod figures;
mod watch;

use std::ops::Range;

use fencepost_core::lean::Order as _;
use fencepost_core::machine::NodeId;
use fencepost_scenario::scenario::{Failure, Scenario};
use fencepost_world::SimTime;
use rayon::ThreadPool;
use rayon::prelude::*;
use serde::Serialize;

pub use self::alone::{crash_cost, load_cost};
use self::figures::{jain, nearest_rank, per_thousand, ratio};
use self::watch::{Cost, aftermath, cost};
use super::cell::CellName;
use super::column::{AFTERMATH, Clients, Column};
use super::rows::Row;

/// Two seeds are enough, because only latencies and the buyers' waits are random.
const SEEDS: u64 = 2;

/// The number of runs with a crashed holder.
const CRASHES: u64 = 20;

/// The node of the store comes first.
const STORES: [NodeId; 1] = [NodeId(0)];

/// The costs of a row without faults.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Quiet {
    /// The costs for each number of clients.
    pub loads: Vec<Load>,
    /// The cost of a crashed holder, if its lock outlives it.
    pub crash: Option<Crash>,
}

/// The costs with a certain number of clients.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Load {
    pub cell: CellName,
    /// The number of clients.
    pub clients: u16,
    /// The number of seeds.
    pub seeds: u64,
    /// The simulated time since the shop opened, in milliseconds, summed over all seeds.
    pub simulated_ms: u64,
    /// The number of grants.
    pub grants: u64,
    /// The number of confirmed orders.
    pub orders: u64,
    /// The confirmed orders per 1000 s.
    pub orders_per_1000_s: u64,
    /// The median time from the beginning of the wait to the grant, in microseconds.
    pub wait_p50_us: Option<u64>,
    /// The 99th percentile of the same time, in microseconds.
    pub wait_p99_us: Option<u64>,
    /// The longest wait of a client in microseconds, even if the client did not get the lock.
    pub longest_wait_us: u64,
    /// The messages per thousand grants.
    pub messages_per_1000_grants: Option<u64>,
    /// The wake-ups per thousand grants.
    pub wake_ups_per_1000_grants: Option<u64>,
    /// The grants that went to the client with the longest wait, per thousand grants for which
    /// other clients waited too. `None` if no run has two such grants.
    pub in_turn_permille: Option<u64>,
    /// Jain's index of the clients' grants, in thousandths.
    pub evenness_permille: Option<u64>,
}

/// The cost of a crashed holder.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Crash {
    pub cell: CellName,
    /// The number of seeds in which a holder crashed early enough to see the consequences.
    pub crashes: u64,
    /// The number of those seeds in which another client got the lock before the run ended.
    pub freed: u64,
    /// The median time until another client got the lock, in milliseconds.
    pub free_p50_ms: Option<u64>,
    /// The longest time until another client got the lock, in milliseconds.
    pub free_max_ms: Option<u64>,
    /// How often each waiting client asked again per 1000 s of that time.
    pub asks_per_1000_s: Option<u64>,
}

impl Quiet {
    /// Returns the costs for a number of clients.
    pub fn load(&self, clients: Clients) -> Option<&Load> {
        self.loads.iter().find(|load| load.clients == clients.count())
    }
}

/// Returns the highest number of runs for a row.
pub fn runs(row: &Row, seeds: &Range<u64>) -> u64 {
    let all = seeds.end.saturating_sub(seeds.start);
    let crashes = if row.is_on_servers() { CRASHES.min(all) } else { 0 };
    SEEDS.min(all) * Clients::ALL.len() as u64 + crashes
}

/// Measures a row.
///
/// # Errors
///
/// A run of the row failed.
pub fn measure(row: &Row, seeds: &Range<u64>, pool: &ThreadPool) -> Result<Quiet, Failure> {
    let of_clients = |clients| load(row, clients, &first(seeds, SEEDS), pool);
    let loads: Result<Vec<Load>, Failure> = Clients::ALL.into_iter().map(of_clients).collect();
    Ok(Quiet { loads: loads?, crash: crash(row, &first(seeds, CRASHES), pool)? })
}

/// Returns the first `count` seeds.
fn first(seeds: &Range<u64>, count: u64) -> Range<u64> {
    seeds.start..seeds.end.min(seeds.start.saturating_add(count))
}

fn load(
    row: &Row,
    clients: Clients,
    seeds: &Range<u64>,
    pool: &ThreadPool,
) -> Result<Load, Failure> {
    let column = Column::Clients(clients);
    let Ok(scenario) = column.scenario(row) else { unreachable!("any row can be waited for") };
    let costs: Result<Vec<Cost>, Failure> = match clients {
        // These run one by one on this thread. Their histories need much memory, and the allocator does not pass freed
        // memory between threads.
        Clients::ThirtyTwo | Clients::OneHundredTwentyEight => {
            seeds.clone().map(|seed| run(&scenario, seed)).collect()
        }
        _ => pool
            .install(|| seeds.clone().into_par_iter().map(|seed| run(&scenario, seed)).collect()),
    };
    let costs = costs?;
    let sum = |what: fn(&Cost) -> u64| costs.iter().map(what).sum::<u64>();
    let (grants, orders) = (sum(|cost| cost.grants.values().sum()), sum(|cost| cost.orders));
    let mut waits: Vec<u64> = costs.iter().flat_map(|cost| cost.waits.iter().copied()).collect();
    waits.order();
    let wait_us = |percent| nearest_rank(&waits, percent).map(|nanos| nanos / 1_000);
    let open = scenario.duration.saturating_sub(scenario.opens_after());
    let simulated_ms = u64::try_from(open.as_millis()).unwrap_or(u64::MAX) * costs.len() as u64;
    let evenness: Option<Vec<u64>> = costs.iter().map(|cost| jain(cost, clients.count())).collect();
    Ok(Load {
        cell: CellName { row: row.name.to_owned(), column },
        clients: clients.count(),
        seeds: costs.len() as u64,
        simulated_ms,
        grants,
        orders,
        orders_per_1000_s: ratio(orders, 1_000_000, simulated_ms).unwrap_or_default(),
        wait_p50_us: wait_us(50),
        wait_p99_us: wait_us(99),
        longest_wait_us: costs.iter().map(longest_us).max().unwrap_or_default(),
        messages_per_1000_grants: per_thousand(sum(|cost| cost.messages), grants),
        wake_ups_per_1000_grants: per_thousand(sum(|cost| cost.wake_ups.len() as u64), grants),
        // All clients begin at the same time, so the first grant of a run is always in turn.
        in_turn_permille: per_thousand(sum(|cost| cost.in_turn), sum(|cost| cost.contended))
            .filter(|_| costs.iter().any(|cost| cost.contended > 1)),
        evenness_permille: evenness.and_then(|all| ratio(all.iter().sum(), 1, all.len() as u64)),
    })
}

fn longest_us(cost: &Cost) -> u64 {
    u64::try_from(cost.longest_wait.as_micros()).unwrap_or(u64::MAX)
}

/// Returns the cost of a run, without the messages that idle servers exchange in the same time.
fn run(scenario: &Scenario, seed: u64) -> Result<Cost, Failure> {
    let opens = SimTime::after(scenario.opens_after());
    let cost_of = |scenario: &Scenario| {
        let run = scenario.record(seed)?;
        Ok::<Cost, Failure>(cost(&run.history, opens, &STORES))
    };
    let cost = cost_of(scenario)?;
    let closed = scenario.clone().but(|s| s.shop.opens = Some(s.duration * 2));
    let chat = cost_of(&closed)?.messages;
    Ok(Cost { messages: cost.messages.saturating_sub(chat), ..cost })
}

/// A lock whose holder is gone.
struct Blocked {
    took_ms: u64,
    asks: u64,
    is_over: bool,
}

fn crash(row: &Row, seeds: &Range<u64>, pool: &ThreadPool) -> Result<Option<Crash>, Failure> {
    let column = Column::CrashedHolder;
    let Ok(scenario) = column.scenario(row) else { return Ok(None) };
    let opens = SimTime::after(scenario.opens_after());
    let run = |seed| {
        let run = scenario.record(seed)?;
        let Some(after) = aftermath(&run.history) else { return Ok(None) };
        let end = run.history.end();
        if end.saturating_since(after.from) < AFTERMATH {
            return Ok(None);
        }
        let until = after.until.unwrap_or(end);
        let cost = cost(&run.history, opens, &STORES);
        let asks = cost.wake_ups.iter().filter(|at| **at > after.from && **at < until).count();
        let took_ms = until.saturating_since(after.from).as_millis();
        Ok(Some(Blocked {
            took_ms: u64::try_from(took_ms).unwrap_or(u64::MAX),
            asks: asks as u64,
            is_over: after.until.is_some(),
        }))
    };
    let runs: Result<Vec<Option<Blocked>>, Failure> =
        pool.install(|| seeds.clone().into_par_iter().map(run).collect());
    let runs: Vec<Blocked> = runs?.into_iter().flatten().collect();
    let mut freed: Vec<u64> =
        runs.iter().filter(|run| run.is_over).map(|run| run.took_ms).collect();
    freed.order();
    let asks: u64 = runs.iter().map(|run| run.asks).sum();
    let waiting_ms: u64 =
        runs.iter().map(|run| run.took_ms * u64::from(scenario.shop.buyers - 1)).sum();
    Ok(Some(Crash {
        cell: CellName { row: row.name.to_owned(), column },
        crashes: runs.len() as u64,
        freed: freed.len() as u64,
        free_p50_ms: nearest_rank(&freed, 50),
        free_max_ms: freed.last().copied(),
        asks_per_1000_s: ratio(asks, 1_000_000, waiting_ms),
    }))
}

#[cfg(test)]
mod tests {
    use rayon::ThreadPoolBuilder;

    use super::*;
    use crate::compare::{find_row, rows};

    fn of(row: &str, clients: Clients) -> Load {
        let pool = ThreadPoolBuilder::new().num_threads(1).build().expect("a thread");
        let rows = rows();
        let row = find_row(&rows, row).expect("a row");
        load(row, clients, &(0..1), &pool).expect("runs")
    }

    #[test]
    fn a_herd_is_woken_for_every_grant_and_a_queue_one_by_one() {
        let [herd, queue] = ["zookeeper-herd", "zookeeper"]
            .map(|row| of(row, Clients::Eight).wake_ups_per_1000_grants);
        assert!((900..1_200).contains(&queue.expect("grants")), "{queue:?}");
        assert!((5_000..9_000).contains(&herd.expect("grants")), "{herd:?}");
    }

    #[test]
    fn a_message_on_a_channel_wakes_and_an_answer_does_not() {
        let alone = of("redisson", Clients::One);
        assert_eq!(alone.wake_ups_per_1000_grants, Some(0), "the watchdog is the holder's");
        let contended = of("redisson", Clients::Eight).wake_ups_per_1000_grants;
        assert!(
            contended > Some(2_000),
            "each process has a waiter that hears of it: {contended:?}"
        );
    }

    #[test]
    fn a_role_that_is_never_handed_on_does_not_count_as_a_queue() {
        assert_eq!(of("kubernetes-lease", Clients::Eight).in_turn_permille, None);
    }

    #[test]
    fn what_servers_say_anyway_is_no_cost_of_a_lock() {
        // The master's answers, and its stream to two replicas for each of the two writes.
        let messages =
            of("set-nx-sentinel", Clients::One).messages_per_1000_grants.expect("grants");
        assert!((7_500..9_000).contains(&messages), "{messages}");
    }
}
