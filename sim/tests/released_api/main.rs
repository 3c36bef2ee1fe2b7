//! Programs that were written against a release work with this one.

#![allow(deprecated, reason = "what is deprecated has to work too")]

#[rustfmt::skip]
mod items;
mod program;

use fencepost::scenario::{Backend, FaultKind, Recipe};

#[test]
fn the_frozen_arrays_keep_their_items_in_order() {
    let recipes = "none conditional-update jvm set-nx set-nx-plain-del setnx-expire redisson redisson-fenced \
                   redisson-multi redlock zookeeper curator lease-row lock-registry leader-latch leader-selector \
                   ephemeral-node redisson-read-write curator-read-write set-nx-get-del set-nx-renewed set-nx-ifeq \
                   shedlock laravel-schedule quartz solid-queue kubernetes-lease dynamodb-lock s3-lock pg-advisory \
                   pg-row redisson-spin redisson-fair redis-py node-redlock redis-semaphore curator-semaphore";
    assert_eq!(Recipe::all().map(|it| it.as_str()).join(" "), recipes);
    let backends =
        "redis redis-sentinel redis-cluster redis-independent zookeeper rows memory postgresql";
    assert_eq!(Backend::all().map(|it| it.as_str()).join(" "), backends);
    let faults = "pause crash power-loss partition one-way-partition delay hold-message drop-connection \
                  clock-jump clock-drift slow-disk failover empty-disk suspend";
    assert_eq!(FaultKind::ALL.map(FaultKind::as_str).join(" "), faults);
}
