//! When a run is over. With a lease of 2 s, the aftermath of a fault takes 13 s.

use fencepost_search::table::PAUSE;

use super::{AT_ORDER, attempt, holds, stage};
use crate::log::End;
use crate::plan::{Baseline, Faults, Named, Plan};
use crate::settings::Settings;
use crate::testing::{Stage, at, baseline, ms, named, plan, settings};

fn ending(settings: Settings, faults: &[Named], text: &str) -> String {
    Stage::of(settings, named(faults)).ending(&format!("{text} / 900 - wait")).unwrap()
}

/// The name of the usual end, at this time.
fn over(time: &str) -> String {
    format!("{time} {:?}", End::Calm)
}

#[test]
fn a_run_ends_with_its_copies_or_with_a_full_history() {
    assert_eq!(ending(settings(), &[], "1 1 ends / 2 2 fails"), "2 AllEnded");
    assert_eq!(ending(settings(), &[], "0 1 acquired / 3 - full"), "3 Full");
}

#[test]
fn a_program_has_five_minutes_for_its_first_request_and_one_more_for_a_grant() {
    assert_eq!(ending(settings(), &[], "0 - wait"), "300 Limit");
    assert_eq!(ending(settings(), &[], "5 1 SET"), "65 Limit");
}

#[test]
fn the_limit_grows_by_the_time_that_each_fault_and_a_stuck_lock_need() {
    let text = "1 1 acquired / 1 1 released";
    assert_eq!(ending(settings(), &[Named::Pause], text), "87 Limit");
    assert_eq!(ending(settings(), &[Named::Pause, Named::Crash], text), "101 Limit");
}

#[test]
fn at_the_users_limit_a_holder_gets_five_seconds_with_verify_and_none_without() {
    for (has_verify, expected) in [(false, "10 Limit"), (true, "15 Limit")] {
        let fixed =
            Settings { limit: ms(10_000), limit_follows_lease: false, has_verify, ..settings() };
        assert_eq!(ending(fixed, &[], "0 1 acquired"), expected);
    }
}

#[test]
fn a_run_goes_on_for_a_lease_and_eleven_seconds_after_its_last_fault() {
    let text = "0 1 acquired / 0 1 GET /stock / 0 1 released".to_owned() + &holds(1, "2");
    assert_eq!(ending(settings(), &[], &text), over("13.1"));
    // The crash is over at the first turn after a second.
    assert_eq!(ending(settings(), &[Named::Crash], &text), over("14.2"));
}

#[test]
fn a_run_goes_on_while_its_verdict_is_open() {
    assert_eq!(
        ending(settings(), &[], &(holds(0, "1") + &holds(20, "2") + "21 - wait")),
        over("20.4")
    );
    let may_be_stuck = holds(0, "12") + &holds(9, "1") + "10 2 SET";
    assert_eq!(ending(settings(), &[], &may_be_stuck), over("22.5"));
}

#[test]
fn the_last_holder_may_finish_and_a_leader_gets_five_seconds() {
    let last = holds(0, "12") + "12 1 acquired";
    let leader = last.clone() + &" / 12 1 GET /stock".repeat(6);
    let verified = || Settings { has_verify: true, ..settings() };
    assert_eq!(ending(settings(), &[], &format!("{last} / 40 1 released")), over("40"));
    assert_eq!(ending(verified(), &[], &format!("{last} / 40 1 released")), over("40.4"));
    assert_eq!(ending(settings(), &[], &last), over("613.1"));
    assert_eq!(ending(settings(), &[], &leader), over("18.1"));
}

#[test]
fn a_run_without_faults_lasts_for_three_grants_or_until_it_shows_a_leader_or_a_stuck_lock() {
    let ending =
        |text: String| Stage::of(settings(), plan(Faults::None)).ending(&(text + "\n99 - wait"));
    assert_eq!(ending(holds(0, "121")), Some(over("13.1")));
    assert_eq!(ending(holds(0, "12")), None);
    assert_eq!(
        ending("0 1 acquired".to_owned() + &" / 1 1 POST /order".repeat(3)),
        Some(over("65.1"))
    );
    assert_eq!(ending(holds(0, "1") + "1 2 SET"), Some(over("74.1")));
}

#[test]
fn a_series_ends_after_its_last_attempt_or_when_no_moment_can_come() {
    let ending =
        |at: &str, text: String| stage(&[attempt(PAUSE, 50, at)], baseline()).ending(&text);
    assert_eq!(ending(AT_ORDER, holds(0, "12121")), Some(over("2.4")));
    // The run without faults took 10 s, and its longest hold 0.3 s.
    assert_eq!(ending("0 1 GET", holds(0, "12") + "20 - wait"), Some(over("10.4")));
}

#[test]
fn a_run_with_a_load_ends_five_seconds_after_that_load() {
    let text = "0 - load runs".to_owned() + &holds(0, "12") + "30 - load ends";
    assert_eq!(ending(settings(), &[], &text), "35.1 AllEnded");
}

#[test]
fn with_verify_the_limit_has_time_for_eleven_rounds_of_a_pause() {
    let verified = Settings { has_verify: true, ..settings() };
    assert_eq!(ending(verified, &[Named::Pause], "1 1 acquired / 1 1 released"), "227.5 Limit");
}

#[test]
fn a_series_gives_a_moment_three_more_grants_than_the_run_without_faults_had() {
    let long = Baseline { grants: 2, length: ms(99_000), ..baseline() };
    let stage = stage(&[attempt(PAUSE, 50, "0 1 GET")], long);
    assert_eq!(stage.ending(&holds(0, "12121212")), Some(over("5.4")));
}

#[test]
fn a_run_waits_for_its_load_for_ten_minutes() {
    for (load, expected) in [("400 - load ends", "405.1 AllEnded"), ("", "600 Calm")] {
        let text = format!("0 - load runs {} {load}\n700 - wait", holds(0, "121"));
        let ending =
            Stage::of(settings(), Plan { stock: 99, ..plan(Faults::None) }).ending(&text).unwrap();
        assert_eq!(ending, expected);
    }
}

#[test]
fn a_run_goes_on_until_a_long_wait_behind_a_holder_is_a_violation() {
    let mut stage = Stage::of(settings(), named(&[])).play("0 1 acquired / 1 2 SET / 31 - wait");
    stage.end();
    stage = stage.play("31.1 - wait");
    stage.end();
    assert_eq!(stage.play("40 - wait").log().span.closed, at(31_100));
}

#[test]
fn a_run_waits_for_the_next_hold_of_the_copy_that_a_fault_has_hit() {
    let ending = |later: &str| {
        let text = "0 1 acquired / 0.1 1 GET /stock / 0.2 2 SET / 5 1 released / 5 2 acquired / 10 2 released";
        Stage::of(settings(), named(&[Named::DropConnection]))
            .ending(&format!("{text} / {later}\n99 - wait"))
    };
    assert_eq!(ending("14 1 acquired / 19 1 released"), Some(over("19")));
    assert_eq!(ending("14 2 acquired / 19 2 released"), Some(over("20.2")));
}
