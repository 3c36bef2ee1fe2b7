//! Six mistakes of real flash sales. Each module finds one, keeps its story as a snapshot, and tests its fix.

mod cancellation;
mod failover;
mod one_each;
mod queue;
mod timed_out_insert;
mod warm_up;

use fencepost::prelude::*;
use redis::AsyncCommands;

const TICKETS: usize = 10;
const TIMEOUT: Duration = Duration::from_millis(500);

fn redis(node: &Node) -> own::redis::ConnectionManager {
    node.redis_manager("redis", TIMEOUT)
}

/// One Redis that has the tickets.
fn shop() -> Scenario {
    Scenario::redis()
        .with_setup(async |node: Node| Ok(redis(&node).set("tickets", TICKETS).await?))
}
