//! How to find the holds of a program that prints no lines.

use fencepost_protocols::{Purpose, Statement};

use crate::log::{End, Log, Reads};
use crate::plan::Named;
use crate::settings::Settings;
use crate::strategy::learn_reading;
use crate::strategy::reading::reading_of_holds;
use crate::testing::{log, named, names, settings, shop, with};

/// Returns what the next run infers: holds, jobs, and leases of a real server.
fn learnt(settings: &Settings, log: &Log) -> Option<[bool; 3]> {
    learn_reading(settings, log).map(|it| [it.infers_holds, it.infers_jobs, it.probes_leases])
}

fn verified() -> Settings {
    Settings { has_verify: true, ..settings() }
}

#[test]
fn holds_are_inferred_only_without_lines_and_if_something_judges_the_data() {
    let (holds, jobs) = (Some([true, false, false]), Some([true, true, false]));
    for (settings, text, expected) in [
        (settings(), "0 1 SET / 0 1 GET /stock", holds),
        (settings(), "0 1 acquired / 0 1 GET /stock", None),
        (settings(), "0 1 SET", None),
        (verified(), "0 1 SET", holds),
        (verified(), "0 1 SET / 0 2 fails", None),
        (verified(), "0 1 SET / 0 1 UPDATE", holds),
        (verified(), "0 1 UPDATE", jobs),
        (verified(), "0 1 UPDATE / 0 1 GET /stock", holds),
    ] {
        assert_eq!(learnt(&settings, &log(text)), expected, "{text}");
    }
}

#[test]
fn a_misspelt_line_or_an_interrupted_run_teaches_nothing() {
    let silent = || log("0 1 SET");
    assert_eq!(
        learnt(&verified(), &with(silent(), |it| it.observations.lines.misspelt = names("x"))),
        None
    );
    assert_eq!(learnt(&verified(), &with(silent(), |it| it.span.end = End::Interrupted)), None);
}

#[test]
fn jobs_take_the_place_of_holds_that_no_request_has_shown() {
    let second = |text| with(log(text), |it| it.plan.reading.infers_holds = true);
    assert_eq!(learnt(&verified(), &second("0 1 SET / 0 1 UPDATE")), Some([true, true, false]));
    assert_eq!(learnt(&verified(), &second("0 1 SET")), None);
}

#[test]
fn the_leases_of_a_real_redis_show_the_holds_unless_many_keys_have_one() {
    let real = with(verified(), |it| it.servers.has_stand_in = true);
    assert_eq!(learnt(&real, &log("0 1 SET")), Some([true, false, true]));
    assert_eq!(learnt(&real, &log("0 1 GET /stock")), Some([true, false, false]));
    let mut probed = log("0 1 acquired / 0 1 UPDATE");
    (probed.plan.reading.infers_holds, probed.plan.reading.probes_leases) = (true, true);
    assert_eq!(learnt(&real, &probed), None);
    probed.lock.keys = names("a b");
    assert_eq!(learnt(&real, &probed), Some([true, true, false]));
}

#[test]
fn free_runs_follow_reads_and_writes_if_the_data_shows_and_no_holder_does() {
    for (has_jobs, is_asked, sees_data, expected) in [
        (true, true, true, true),
        (false, false, true, true),
        (false, true, true, false),
        (true, false, false, false),
    ] {
        let calm = with(shop("1 READ 9 / 1 WRITE 8"), |it| {
            (it.plan.reading.infers_jobs, it.lock.is_asked) = (has_jobs, is_asked);
            it.host.verify_reads = sees_data.then_some(Reads { server: true, changed_file: false });
        });
        assert_eq!(reading_of_holds(&settings(), &calm).follows_work, expected);
    }
}

#[test]
fn only_a_run_without_faults_teaches_hidden_writes() {
    let (view, mut log) = (Statement::new("SELECT", Purpose::Read), log("0 1 acquired"));
    log.observations.statements.hidden_writes.insert(view.clone());
    assert_eq!(learn_reading(&settings(), &log).unwrap().hidden_writes, [view].into());
    log.plan = named(&[Named::Pause]);
    assert_eq!(learn_reading(&settings(), &log), None);
}

#[test]
fn jobs_take_the_place_of_the_lines_of_a_service_with_many_locks_unless_it_has_failed() {
    let service = with(verified(), |it| it.has_load = true);
    let with_keys = |text, keys| with(log(text), |it| it.lock.keys = names(keys));
    let in_turn = "0 1 acquired / 0 1 UPDATE / 1 1 released / 2 2 acquired / 3 2 released";
    assert_eq!(learnt(&service, &with_keys(in_turn, "a b")), Some([true, true, false]));
    assert_eq!(learnt(&service, &with_keys(in_turn, "a")), None);
    let together = "0 1 acquired / 0 1 UPDATE / 1 2 acquired / 2 1 released / 3 2 released";
    assert_eq!(learnt(&service, &with_keys(together, "a b")), None);
}
