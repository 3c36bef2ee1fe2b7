//! One Redis, Sentinel, RedLock and ZooKeeper: what each survives, what makes it oversell, and how a fencing token
//! helps. Three buyers work for 1 to 2 s under a lease of 4 s. `snapshots/` has the steps of each oversale.

mod redis;
mod redlock;
mod sentinel;
mod zookeeper;

use fencepost::prelude::*;
use fencepost_scale::seeds;

const SECOND: Duration = Duration::from_secs(1);

/// Checks that the lock never has two holders, and that the shop sells each piece once.
#[track_caller]
fn survives(sale: Scenario) {
    sale.sweep(0..100).must_hold("one holder, and right books", |run| {
        match (run.verdict.max_holders, run.oversold()) {
            (1, 0) => Ok(()),
            (holders, oversold) => Err(format!("{holders} holders, {oversold} oversold")),
        }
    });
}

/// Checks that two holders oversell, and that the store refuses one of them if it checks this token. Returns both stories.
#[track_caller]
fn oversells_without(token: TokenFrom, sale: Scenario) -> String {
    let run = sale.run(0).expect("it runs");
    let story = sale.story(&run);
    assert!(run.verdict.max_holders > 1 && run.oversold() > 0, "{story}");

    let fenced = sale.with_token(token);
    let run = fenced.run(0).expect("it runs");
    let cure = fenced.story(&run);
    assert!(run.verdict.max_holders > 1 && run.oversold() == 0, "{cure}");
    assert!(cure.lines().last().is_some_and(|it| it.contains("The store refuses")), "{cure}");
    format!("{story}\nWith TokenFrom::{token:?}: {cure}")
}
