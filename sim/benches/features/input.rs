//! Draws the input of a row.

use fencepost::prelude::*;
use fencepost_core::random::Random;

type Preset = fn() -> Scenario;

/// Each system has its name, its row in `fencepost compare`, and its preset.
const SYSTEMS: [(&str, &str, Preset); 4] = [
    ("Redis", "set-nx", Scenario::redis),
    ("Sentinel", "set-nx-sentinel", Scenario::sentinel),
    ("RedLock", "redlock", Scenario::redlock),
    ("ZooKeeper", "curator", Scenario::zookeeper),
];

const LIBRARIES: [&str; 5] = [
    "redis-py@redis",
    "redisson@redis",
    "redisson@sentinel",
    "redsync@independent",
    "curator@zookeeper",
];

/// Otherwise a run would last for a turn of each buyer, and its events would grow with their square.
const FAILS_WITHIN: Duration = Duration::from_secs(30);

#[derive(Clone, Copy, PartialEq)]
pub enum Size {
    Small,
    Large,
}

pub struct Input {
    system: &'static str,
    pub compared: &'static str,
    /// A sale under random faults.
    pub random: Scenario,
    /// The same sale with a pause that outlasts the lease.
    pub failing: Scenario,
    pub library: &'static str,
    /// The settings of a check. Without any, it tries short and long work.
    pub settings: Vec<String>,
}

impl Input {
    /// The large input has `growth` times the buyers of the small one.
    pub fn draw(seed: u64, row: u64, size: Size, growth: u16) -> Self {
        let mut random = Random::new(seed, row);
        let (system, compared, sale) = SYSTEMS[random.below(SYSTEMS.len() as u64) as usize];
        let buyers = random.range(2..=4) as u16 * if size == Size::Large { growth } else { 1 };
        let sale = sale().but(|s| (s.shop.buyers, s.seed) = (buyers, random.below(1_000)));
        let length = Duration::from_millis(random.range(7_000..=9_000));
        let pause = Fault::pause(Who::Holder).at(When::StockSeen).lasting(length);
        let work = ["--set".to_owned(), format!("work={}ms", random.range(500..=3_000))];
        Self {
            system,
            compared,
            failing: sale.clone().with_faults([pause]).but(|s| s.duration = FAILS_WITHIN),
            random: sale,
            library: LIBRARIES[random.below(LIBRARIES.len() as u64) as usize],
            settings: if size == Size::Small { work.into() } else { Vec::new() },
        }
    }
}

pub fn describe(feature: &str, [small, large]: &[Input; 2]) -> String {
    let [few, many] = [small, large].map(|it| it.random.shop.buyers);
    match feature {
        "check" => small.library.to_owned(),
        "compare" => format!("{}, {few} and {many} seeds", small.compared),
        "try" | "serve" => format!("Redis, {few} and {many} clients"),
        _ => format!("{}, {few} and {many} buyers", small.system),
    }
}
