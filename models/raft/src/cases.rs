//! The cases of `check` that etcd and Consul share.

use std::time::Duration;

use fencepost_faults::{Action, Fault, Groups, Start, show};
use fencepost_product::keys::SECOND;
use fencepost_product::{OwnCase, Plan, Variant, Watched};

pub const WAITER_PAUSED: OwnCase = OwnCase {
    name: "waiter-paused",
    in_words: "a waiting client that outlasts its lease",
    plan: waiter_paused,
    covers: |_, _| false,
};

pub const MASTER_DISK_HANGS: OwnCase = OwnCase {
    name: "master-disk-hangs",
    in_words: "a master whose disk hangs",
    plan: disk_hangs,
    covers: |action, stage| matches!(action, Action::SlowDisk { node, by } if stage.servers.contains(node) && *by >= stage.ttl),
};

/// A holder that comes back after this time has the lock again when the waiting client wakes.
const AT_ONCE: Duration = Duration::from_millis(3);

/// Returns a time after which the servers have ended a lease that is not renewed, even if they change their leader.
fn beyond(lease: Duration, it: &Watched<'_>) -> Duration {
    lease + 2 * it.replaces_after.unwrap_or(SECOND) + SECOND
}

/// Lets one write of the master take longer than a lease. The rival's first request causes that write.
fn disk_hangs(it: &Watched<'_>) -> Option<Plan> {
    let lease = it.replaces_after.and(it.lease)?;
    let by = beyond(lease, it);
    let from = |at: Duration| {
        let action = Action::SlowDisk { node: it.master.to_owned(), by };
        let slow = Fault { start: Start::At(at), length: Some(by / 2), action };
        let (detail, is_busy) = (format!("for {}", show(by)), at > it.granted);
        Variant { detail, is_busy, ..Variant::new(vec![slow], at, by, at) }
    };
    // A rival that comes near the end of the hold gets the lock while its renewals still go to the old master.
    let late = [lease / 6, lease / 3].into_iter().map(|left| it.writes.saturating_sub(left));
    let moments = [it.granted].into_iter().chain(late.filter(|at| *at > it.granted));
    Some(Plan::Faults(moments.map(from).collect()))
}

/// Lets a waiting client lose its lease, by a pause or else by a cut. Another client holds the lock when it is back.
fn waiter_paused(it: &Watched<'_>) -> Option<Plan> {
    let (at, length) = (it.rival_waits, beyond(it.lease?, it));
    let allows = |limit: Option<Duration>| limit.is_none_or(|limit| limit >= length);
    let is_pause = allows(it.limits.pause);
    if !is_pause && !allows(it.limits.cut) || it.is_role && !it.holder_may_die {
        return None;
    }
    // A leader makes room only by its death, so a third client has to take its place.
    let buyers = &it.stage.buyers[..it.stage.buyers.len() - usize::from(!it.is_role)];
    let stop = |node: &String| {
        let other = it.stage.servers.iter().chain(buyers).filter(|other| *other != node);
        let sides = Groups { one: vec![node.clone()], other: other.cloned().collect() };
        let (action, how) = match is_pause {
            true => (Action::Pause { node: node.clone() }, "paused"),
            false => (Action::Partition(sides), "cut off"),
        };
        let from = |length, action| Fault { start: Start::At(at), length, action };
        let mut faults = vec![from(Some(length), action)];
        faults.extend(it.is_role.then(|| from(None, Action::Crash { node: it.holder.to_owned() })));
        Variant {
            has_more_rivals: it.is_role,
            idle: (!it.is_role).then_some((AT_ONCE, AT_ONCE)),
            detail: format!("{how} for {}", show(length)),
            ..Variant::new(faults, at, length, it.granted)
        }
    };
    Some(Plan::Faults(buyers.iter().filter(|buyer| *buyer != it.holder).map(stop).collect()))
}
