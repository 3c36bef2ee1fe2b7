//! The cases of `check` for etcd.

use std::time::Duration;

use fencepost_faults::{Action, Fault, Groups, Start};
use fencepost_product::{Conditions, OwnCase, Plan, Watched};

use crate::cases::{MASTER_DISK_HANGS, WAITER_PAUSED};

pub const CASES: &[OwnCase] = &[WAITER_PAUSED, MASTER_DISK_HANGS, FOLLOWER_BEHIND];

const FOLLOWER_BEHIND: OwnCase = OwnCase {
    name: "follower-behind",
    in_words: "a follower that lags",
    plan: follower_behind,
    covers: |_, _| false,
};

/// This lag starts no election.
const LAG: Duration = Duration::from_millis(400);
/// A client chooses the server for its read by chance, so one run is not enough.
const CONTENTION: [Duration; 8] = [Duration::from_secs(10); 8];

/// Lets a follower lag, if the clients read the stock from etcd.
fn follower_behind(it: &Watched<'_>) -> Option<Plan> {
    let follower = it.stage.servers.iter().find(|server| it.has_stock && *server != it.master)?;
    let groups = Groups { one: vec![it.master.to_owned()], other: vec![follower.clone()] };
    let action = Action::Delay { groups, by: LAG };
    Some(Plan::Conditions(Conditions {
        faults: vec![Fault { start: Start::At(it.opens), length: None, action }],
        // Many reads follow a write closely.
        longest_hold: LAG / 2,
        contention: &CONTENTION,
        ..Conditions::default()
    }))
}
