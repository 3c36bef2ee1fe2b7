//! The rows that etcd and Consul add to the table of faults of `check`.

use fencepost_product::{Act, Group, Length, Need, Row, Sizes, Target, Then};

/// The servers have ended a lease after this time, even if they change their leader.
const BEYOND_LEASE: Sizes = Sizes::Each(&[Length {
    percent_of_lease: 100,
    percent_of_failover: 200,
    ..Length::millis(1_000)
}]);

pub const WAITER_PAUSED: Row = Row {
    group: Group::LongDelays,
    act: Act::Pause,
    target: Target::Waiter,
    sizes: BEYOND_LEASE,
    then: &[Then::LeaderKilled],
    needs: &[Need::Lease],
    detail: "paused for {size}",
    ..Row::named("waiter-paused", "a waiting client that outlasts its lease")
};

pub const MASTER_DISK_HANGS: Row = Row {
    act: Act::SlowDisk,
    target: Target::Master,
    sizes: BEYOND_LEASE,
    needs: &[Need::Lease, Need::Successor],
    detail: "for {size}",
    ..Row::named("master-disk-hangs", "a master whose disk hangs")
};

pub const FOLLOWER_BEHIND: Row = Row {
    act: Act::Lag,
    target: Target::Follower,
    // This lag starts no election.
    sizes: Sizes::Each(&[Length::millis(400)]),
    needs: &[Need::Stock, Need::Quorum],
    ..Row::named("follower-behind", "a follower that lags")
};
