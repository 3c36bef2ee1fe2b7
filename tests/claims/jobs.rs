//! Whether a scheduled job runs once at each tick. Under many seeds.

use std::time::Duration;

use fencepost::claim::Claims as _;
use fencepost::judge::ViolationKind::{JobMissed, JobRanTwice, TooManyHolders, TwoHolders};
use fencepost::scenario::{Backend, Recipe, Scenario};
use fencepost_core::shop::Schedule;
use fencepost_redis::locks::laravel_schedule::Probe;
use fencepost_stories::of_corpus;

#[test]
fn mutual_exclusion_alone_lets_every_node_run_a_short_job() {
    for lock in Recipe::list().iter().filter(|it| it.waits()) {
        let scenario = Scenario::default().with_faults([]).but(|s| {
            s.title = format!("A job under {}", lock.as_str());
            s.backend = Backend::list().iter().find(|backend| lock.fits(Some(backend))).cloned();
            s.lock = lock.clone();
            (s.shop.stock, s.shop.buyers) = (10, lock.permits() as u16 + 1);
            s.duration = Duration::from_secs(45);
            let mut schedule = Schedule::default();
            schedule.every = Duration::from_secs(20);
            s.shop.lock_use.job = Some(schedule);
        });
        // Leaders, readers and writers have no schedule.
        if scenario.warnings().iter().any(|warning| warning.key == "job") {
            continue;
        }
        scenario.clone().sweep(0..5).must_find(JobRanTwice);
        scenario.sweep(0..5).must_never(if lock.permits() > 1 {
            TooManyHolders
        } else {
            TwoHolders
        });
    }
}

#[test]
fn a_lock_that_outlasts_the_job_lets_one_node_run_it() {
    for (failure, cure) in [
        ("shedlock-clock-behind", "shedlock-lock-at-least-for"),
        ("shedlock-paused-node", "shedlock-paused-node-cure"),
        ("shedlock-db-time", "shedlock-client-time"),
        ("laravel-two-servers", "laravel-one-server"),
    ] {
        of_corpus(failure).sweep(0..40).must_find(JobRanTwice);
        of_corpus(cure).sweep(0..40).must_never(JobRanTwice);
    }
}

#[test]
fn a_job_that_is_longer_than_its_lock_needs_one_that_is_kept_alive() {
    of_corpus("shedlock-long-job").sweep(0..40).must_find(TwoHolders);
    for kind in [TwoHolders, JobRanTwice, JobMissed] {
        of_corpus("shedlock-keep-alive").sweep(0..40).must_never(kind);
    }
}

/// Only the look that takes no lock leaves a server alone that is about to run the job.
fn with_reads(scenario: Scenario) -> Scenario {
    scenario.but(|s| {
        if let Recipe::LaravelSchedule(lock) = &mut s.lock {
            lock.probe = Probe::Reads;
        }
    })
}

#[test]
fn a_lock_of_a_day_stops_the_job_when_its_holder_dies() {
    with_reads(of_corpus("laravel-dead-holder")).sweep(0..40).must_find(JobMissed);
    with_reads(of_corpus("laravel-short-expiry")).sweep(0..40).must_never(JobMissed);
}

#[test]
fn a_look_that_takes_the_lock_can_keep_every_server_from_running_the_job() {
    of_corpus("laravel-nobody-runs").sweep(0..400).must_find(JobMissed);
    of_corpus("laravel-reads-lock").sweep(0..400).must_never(JobMissed);
}

#[test]
fn a_job_that_ran_under_the_tick_of_a_wrong_clock_is_not_missed() {
    let without_restart = of_corpus("shedlock-row-db-time").but(|s| s.faults.truncate(1));
    without_restart.sweep(0..20).must_never(JobMissed);
}
