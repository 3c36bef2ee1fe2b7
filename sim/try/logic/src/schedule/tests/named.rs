//! When each fault of `--faults` begins and ends.

use crate::plan::Named::{self, *};
use crate::testing::{Stage, at, ms, named, names, settings, with};

const READS: &str = "0 1 acquired / 0.1 1 GET /stock / 0.2 2 SET";
const RIVAL_WORKS: &str = "2 - expired / 2.1 2 acquired / 2.2 2 GET /stock / 2.4 2 sent POST /order
     2.5 2 answer POST /order / 2.6 2 released / 4 - wait";

fn play(faults: &[Named], text: &str) -> Stage<'static> {
    Stage::of(settings(), named(faults)).play(text)
}

fn on_sentinel(fault: Named) -> Stage<'static> {
    let mut settings = settings();
    let facts = &mut settings.servers.facts;
    facts.servers = names("redis replica");
    facts.replaces_after = Some(ms(5_000));
    settings.servers.failover_targets = names("sentinel");
    Stage::of(settings, named(&[fault]))
}

#[test]
fn a_fault_begins_at_the_read_and_lasts_as_the_manual_says() {
    let all: [(Named, &[&str]); 6] = [
        (Pause, &["0.1 Pause buyer-1", "2.5 end Pause buyer-1"]),
        (Partition, &["0.1 Partition buyer-1 redis", "2.5 end Partition buyer-1 redis"]),
        (Delay, &["0.1 Delay buyer-1 redis by 1", "2.5 end Delay buyer-1 redis"]),
        (Crash, &["0.1 Crash buyer-1 for 1"]),
        (DropConnection, &["0.1 DropConnection buyer-1 redis"]),
        (Restart, &["0.1 Crash redis for 0.5"]),
    ];
    for (fault, expected) in all {
        assert_eq!(play(&[fault], &format!("{READS} / {RIVAL_WORKS}")).commands, expected);
    }
}

#[test]
fn a_late_write_is_held_from_its_order_until_the_next_holder_orders() {
    let stage = play(&[LateWrite], &format!("{READS} / 0.4 1 sent POST /order"));
    assert_eq!(stage.scheduler.late_copy(), Some(0));
    let stage = stage.play(RIVAL_WORKS);
    assert_eq!(
        stage.commands,
        ["0.4 HoldMessage buyer-1 store", "2.4 end HoldMessage buyer-1 store"]
    );
    assert_eq!(stage.scheduler.late_copy(), None);
}

#[test]
fn a_fault_whose_rival_never_gets_the_lock_ends_after_a_time_that_follows_the_lease() {
    for (fault, lease, ends) in [
        (Pause, "wait", 14_200),
        (Partition, "wait", 14_200),
        (Delay, "wait", 5_200),
        (Pause, "lease never", 3_200),
        (Delay, "lease unknown", 45_200),
        (Pause, "lease unknown", 600_200),
    ] {
        let text = format!("0 - {lease} / {READS} / {} - wait", ends / 1_000 + 1);
        assert_eq!(play(&[fault], &text).log().made[0].ended, Some(at(ends)), "{fault:?}, {lease}");
    }
}

#[test]
fn a_pause_waits_for_a_rival_that_may_still_ask_or_work() {
    for (events, ends) in [("1 - wait", 74_100), ("0.2 2 ends", 1_100), ("3 2 acquired", 8_000)] {
        let text = format!("0 1 acquired / 0.1 1 GET /stock / {events} / 80 - wait");
        let made = &play(&[Pause], &text).log().made[0];
        assert_eq!((made.ended, made.size), (Some(at(ends)), ms(ends - 100)), "{events}");
    }
}

#[test]
fn the_next_fault_waits_for_a_hold_that_begins_after_the_last_fault() {
    let text = format!("{READS} / {RIVAL_WORKS} / 5 2 acquired / 5.1 2 GET /stock");
    let log = play(&[Pause, Crash, Restart], &text).log();
    assert_eq!(Vec::from_iter(log.made.iter().map(|it| it.began)), [at(100), at(5_100)]);
    assert_eq!(Vec::from_iter(log.never_began()), [Restart]);
}

#[test]
fn the_seed_decides_which_grant_the_first_fault_hits() {
    let plan = with(named(&[Pause]), |it| it.seed = 1);
    let stage = Stage::of(settings(), plan).play(READS).play(RIVAL_WORKS);
    assert_eq!(stage.commands[0], "2.2 Pause buyer-2");
}

#[test]
fn a_pause_that_has_missed_its_hold_comes_again() {
    let text = format!("{READS} / 0.3 1 released / 1 2 acquired / 1.1 2 GET /stock");
    let stage = play(&[Pause], &text);
    assert_eq!(stage.commands, ["0.1 Pause buyer-1", "0.3 end Pause buyer-1", "1.1 Pause buyer-2"]);
    assert!(stage.log().made[0].is_repeated);
}

#[test]
fn a_failover_lasts_until_a_copy_has_worked_with_a_lock_from_the_new_master() {
    let stage = on_sentinel(Failover).play(READS).play(RIVAL_WORKS);
    let stage = stage.play("5 - master replica / 5 1 acquired / 5.3 1 POST /order");
    assert_eq!(stage.commands, ["0.1 Failover sentinel"]);
    assert_eq!(stage.log().made[0].ended, Some(at(5_300)));
}

#[test]
fn a_dead_master_stays_dead() {
    let stage = on_sentinel(MasterDies).play(READS).play(RIVAL_WORKS);
    assert_eq!(stage.commands, ["0.1 PowerLoss redis"]);
    assert_eq!(stage.log().made[0].ended, Some(at(2_500)));
}

#[test]
fn a_replica_lags_until_the_master_dies_at_a_grant_or_the_lag_blocks_all_copies() {
    let stage = on_sentinel(MasterDiesReplicaBehind).play(READS).play("0.5 1 released / 9 - wait");
    let lag =
        ["0 Delay redis replica by 2", "later PowerLoss redis", "7.5 end Delay redis replica"];
    assert_eq!(stage.commands, lag);
}

#[test]
fn a_clock_is_wrong_in_five_ways_and_only_the_last_one_outlasts_its_hold() {
    let hold = |at| format!("{at} 1 acquired / {at}.1 1 GET /stock / {at}.9 1 released\n");
    let expected = [
        "0.1 ClockJump buyer-2 by 14",
        "0.1 Pause buyer-1 for 0.5",
        "0.9 end ClockJump buyer-2",
        "1.1 ClockJump buyer-1 by -14",
        "1.1 Pause buyer-1 for 0.5",
        "1.9 end ClockJump buyer-1",
        "2.1 ClockDrift buyer-1 by -50 %",
        "2.9 end ClockDrift buyer-1",
        "3.1 ClockDrift redis by 100 %",
        "3.9 end ClockDrift redis",
        "4.1 ClockJump redis by 14",
        "4.1 Pause buyer-1 for 0.5",
    ];
    assert_eq!(play(&[Clock], &String::from_iter((0..6).map(hold))).commands, expected);
}

#[test]
fn only_a_copy_that_has_lost_its_lock_starts_again_and_only_once_for_each_fault() {
    let mut stage = play(&[Pause], &format!("{READS} / {RIVAL_WORKS}"));
    let restarts = [1, 0, 0].map(|copy| stage.scheduler.restart(copy, &stage.record.view()));
    assert_eq!(restarts, [None, Some(at(5_000)), None]);
}

#[test]
fn the_store_holds_back_an_order_only_for_the_copy_of_a_late_write() {
    let late_copy = |fault| {
        play(&[fault], "0 2 acquired / 0 2 GET /stock / 0.3 2 sent POST /order")
            .scheduler
            .late_copy()
    };
    assert_eq!([LateWrite, Pause].map(late_copy), [Some(1), None]);
}

#[test]
fn with_an_unseen_database_a_late_writer_goes_on_when_the_next_holder_is_at_the_same_point() {
    // The seed lets three holds pass, which measure the usual length.
    let plan = with(named(&[LateWrite]), |it| it.seed = 3);
    let stage = Stage::of(with(settings(), |it| it.has_verify = true), plan).play(
        "0 1 acquired / 1 1 released / 1 2 acquired / 2 2 released / 2 1 acquired / 3 1 released
         3 2 acquired / 3 1 SET / 6 1 acquired / 7 1 released / 7 2 released / 8 1 acquired / 8.5 - wait",
    );
    assert_eq!(stage.commands, ["3.5 Pause buyer-2", "6.5 end Pause buyer-2", "8.1 Pause buyer-1"]);
}

#[test]
fn a_fault_that_has_followed_the_clock_comes_again_if_the_program_uses_the_shop_after_all() {
    for (work, count) in [("1 1 GET /stock", 2), ("1 1 GET", 1)] {
        let text =
            format!("0 1 acquired / {work} / 1 1 released / 2 2 acquired / 2.1 2 GET /stock");
        assert_eq!(play(&[Crash], &text).commands.len(), count, "{work}");
    }
}

#[test]
fn the_status_says_what_a_run_waits_for() {
    for (text, grants, expected) in [
        ("0 - wait", 0, "no grant and no `fencepost: acquired` so far"),
        ("0 1 acquired", 1, "1 grant; waiting for the moment of pause"),
        (READS, 1, "1 grant; pause until another copy has worked (lease 2.000s)"),
    ] {
        assert_eq!(play(&[Pause], text).scheduler.status(grants, Some(ms(2_000))), expected);
    }
}
