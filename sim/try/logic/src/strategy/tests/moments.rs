//! The moments and the times that a run without faults shows.

use fencepost_product::Row;
use fencepost_search::table::{CUT, HOLDER_KILLED, LATE_WRITE, PAUSE, SERVER_AHEAD};

use super::{AT_SHOP, IN_DATABASE, four, measured, measured_on_real};
use crate::plan::{Baseline, Moment};
use crate::strategy::measure;
use crate::strategy::relevance::moments_of;
use crate::testing::{event_of, log, ms, row, settings, with};

fn of_event<'b>(baseline: &'b Baseline, event: &str) -> Vec<&'b Moment> {
    baseline.moments.iter().filter(|it| event_of(it) == event).collect()
}

/// Returns the moments that a fault meets.
fn met(baseline: &Baseline, row: Row) -> String {
    Vec::from_iter(moments_of(baseline, &row).map(event_of)).join(", ")
}

#[test]
fn a_baseline_has_the_times_of_the_program() {
    let it = measured(&four(AT_SHOP));
    assert_eq!((it.hold, it.writes_after, it.length, it.grants), (ms(300), ms(299), ms(30_300), 4));
    assert_eq!((it.facts.round, it.silence, it.steps_of_grant), (ms(19_700), ms(300), 14));
    assert_eq!(it.facts.stuck_after, ms(60_000));
    assert!(it.uses_shop && it.are_grants_seen && !it.facts.is_role && it.writes.is_none());
    let slow = with(log(&four(AT_SHOP)), |it| it.lock.last.expiry = crate::lease::Expiry::Unknown);
    assert_eq!(measure::baseline(&settings(), &slow).facts.stuck_after, ms(45_000 + 2 * 19_700));
}

#[test]
fn a_copy_that_keeps_its_lock_or_places_all_orders_in_one_hold_is_a_leader() {
    let orders =
        |count| "0 1 acquired".to_owned() + &" / 1 1 POST /order".repeat(count) + " / 2 1 released";
    let is_role = |text: &str| measured(text).facts.is_role;
    assert_eq!(
        [is_role("0 1 acquired"), is_role(&orders(3)), is_role(&orders(2))],
        [true, true, false]
    );
}

#[test]
fn each_fault_meets_the_moments_at_which_it_can_do_something_new() {
    let baseline = measured(&four(AT_SHOP));
    let (lock, order) = ("sent SET, answer SET", "before POST /order");
    assert_eq!(met(&baseline, LATE_WRITE), format!("before GET /stock, {order}"));
    assert_eq!(
        met(&baseline, CUT),
        format!("{lock}, before GET /stock, {order}, sent DEL, answer DEL")
    );
    assert_eq!(
        met(&baseline, SERVER_AHEAD),
        format!("answer SET, acquired, before GET /stock, {order}")
    );
    assert_eq!(
        met(&baseline, PAUSE),
        format!(
            "before SET, answer SET, before GET /stock, answer GET /stock, {order}, answer POST /order, before DEL, answer DEL"
        )
    );
}

#[test]
fn a_fault_waits_for_the_second_grant_and_knows_the_release() {
    let baseline = measured(&four(AT_SHOP));
    assert!(baseline.moments.iter().all(|it| it.grants == 2 && it.count == 4));
    let flagged = |flag: fn(&&Moment) -> bool| {
        Vec::from_iter(baseline.moments.iter().filter(flag).map(event_of))
    };
    assert_eq!(flagged(|it| it.is_release), ["sent DEL"]);
    assert_eq!(flagged(|it| it.is_after_release), ["answer DEL"]);
}

#[test]
fn a_fault_hits_the_first_request_of_a_kind_the_latest_and_the_one_after_the_longest_silence() {
    let hold = "T.0 C acquired / T.1 C GET / T.6 C GET / T.9 C GET / T.9 C released";
    let baseline = measured(&four(hold));
    let times = of_event(&baseline, "sent GET").into_iter().map(|it| (it.held_for, it.silent_for));
    assert_eq!(Vec::from_iter(times), [(ms(0), ms(0)), (ms(810), ms(0)), (ms(0), ms(450))]);
}

#[test]
fn a_fault_hits_the_request_to_the_last_of_several_servers() {
    let log = with(log(&four(AT_SHOP)), |it| it.steps[1].servers_before = 4);
    let baseline = measure::baseline(&settings(), &log);
    assert_eq!(
        Vec::from_iter(of_event(&baseline, "sent SET").iter().map(|it| it.servers_before)),
        [0, 4]
    );
}

#[test]
fn the_other_renewals_lie_a_quarter_of_a_lease_apart() {
    let hold =
        "0 1 acquired / 0.5 1 GET / 1 1 GET / 1.2 1 GET / 1.5 1 GET / 2 1 GET / 2 1 released";
    let others = measured(hold).other_renewals;
    let times = others.iter().filter(|it| event_of(it) == "sent GET").map(|it| it.held_for);
    assert_eq!(Vec::from_iter(times), [ms(980), ms(1_480)]);
    assert_eq!(event_of(others.last().unwrap()), "answer GET +0.02");
}

#[test]
fn requests_that_only_open_a_connection_or_load_a_script_are_left_out() {
    let once = measured(&format!(
        "0 1 HELLO / 0 1 SCRIPT\n{}31 2 SCRIPT",
        four(AT_SHOP).replacen("10.0 2 SET", "9 2 SCRIPT / 10.0 2 SET", 1)
    ));
    assert_eq!([of_event(&once, "sent HELLO").len(), of_event(&once, "sent SCRIPT").len()], [0, 0]);
    let always = measured(&four(&format!("{AT_SHOP} / T.5 C SCRIPT")));
    assert_eq!(of_event(&always, "sent SCRIPT").len(), 1, "this program loads one in each hold");
    let unknown = "0.3 1 sent DEL / 0.3 1 refused DEL / 0.3 1 SCRIPT / 0.3 1 released";
    let refused = measured(&four(AT_SHOP).replacen("0.3 1 released", unknown, 1));
    assert_eq!(of_event(&refused, "answer DEL").len(), of_event(&once, "answer DEL").len());
}

#[test]
fn a_pipeline_is_one_moment() {
    let sent = |wait: &str| {
        let baseline = measured(&four(&format!(
            "T.0 C sent SET / {wait} C sent WAIT / T.2 C acquired / T.3 C released / T.3 C DEL"
        )));
        [of_event(&baseline, "sent SET").len(), of_event(&baseline, "sent WAIT").len()]
    };
    assert_eq!([sent("T.0"), sent("T.1")], [[1, 0], [1, 1]]);
}

#[test]
fn with_an_unseen_database_a_fault_begins_at_five_points_of_a_hold_and_at_its_end() {
    let delays = |hold| {
        Vec::from_iter(
            measured(&four(hold))
                .moments
                .iter()
                .map(|it| it.delay.as_millis())
                .filter(|it| *it > 0),
        )
    };
    assert_eq!(delays("T.0 C acquired / T.5 C released"), [499, 450, 350, 250, 150, 50]);
    assert_eq!(delays(AT_SHOP), [0_u128; 0]);
}

#[test]
fn on_a_real_server_each_statement_meets_the_faults_that_its_neighbours_cannot_stand_for() {
    let baseline = measured_on_real(&four(IN_DATABASE));
    assert_eq!(met(&baseline, LATE_WRITE), "before UPDATE");
    assert_eq!(
        met(&baseline, CUT),
        "sent LOCK, answer LOCK, acquired, answer SELECT, sent UPDATE, answer UPDATE"
    );
    assert_eq!(met(&baseline, HOLDER_KILLED), "answer LOCK, acquired, answer UPDATE, released");
    assert_eq!(
        met(&baseline, PAUSE),
        "before LOCK, answer LOCK, acquired, before BEGIN, before SELECT, before UPDATE, released"
    );
}

#[test]
fn a_pause_meets_the_read_on_which_the_last_order_rests() {
    let baseline = measured_on_real(
        &(four(IN_DATABASE) + "40 1 acquired / 40 1 released / 41 2 acquired / 41 2 released"),
    );
    let last = Vec::from_iter(moments_of(&baseline, &PAUSE).filter(|it| it.is_before_last_write()));
    assert_eq!(
        Vec::from_iter(last.iter().map(|it| (event_of(it), it.writes))),
        [("answer SELECT".to_owned(), 3)]
    );
    assert!(baseline.moments.iter().all(|it| it.grants == 0), "so little work allows no warm-up");
}

#[test]
fn a_statement_that_writes_only_at_the_start_meets_a_reset() {
    let baseline =
        measured_on_real(&format!("0 2 sent INSERT\n{}", four(&AT_SHOP.replace("SET", "LOCK"))));
    let meets = |row: Row| moments_of(&baseline, &row).any(|it| it.is_of_start);
    assert_eq!([row("connection-reset"), CUT, PAUSE].map(meets), [true, false, false]);
}

#[test]
fn a_lock_statement_that_can_be_refused_is_also_hit_when_the_turn_of_its_copy_has_come() {
    let next = |hold: &str| {
        Vec::from_iter(
            measured_on_real(&four(hold)).moments.iter().filter(|it| it.is_next).map(event_of),
        )
    };
    assert_eq!(next(&format!("T.0 C LOCK / {IN_DATABASE}")), ["answer LOCK"]);
    assert_eq!(next(IN_DATABASE), [""; 0]);
}

#[test]
fn in_an_unknown_protocol_a_cut_hits_each_of_the_last_six_answers_before_a_grant() {
    let text = four(
        &("T.0 C TLS / ".to_owned()
            + &(1..8).map(|it| format!("T.{it} C TLS / ")).collect::<String>()
            + "T.8 C acquired / T.9 C released"),
    );
    let mut log = with(log(&text), |it| it.lock.last.home = None);
    log.steps
        .iter_mut()
        .for_each(|it| it.unread_answers = it.at.as_millis() as usize % 1_000 / 100 + 1);
    let baseline = measure::baseline(&settings(), &log);
    let places = |row: Row| {
        Vec::from_iter(moments_of(&baseline, &row).map(|it| it.unread_answers).filter(|it| *it > 0))
    };
    assert_eq!((places(CUT), places(PAUSE)), (vec![8, 7, 6, 5, 4, 3], vec![]));
}

#[test]
fn only_a_cut_meets_the_moment_before_a_keepalive() {
    let moments = vec![Moment { is_before_keepalive: true, delay: ms(5), ..Moment::default() }];
    let baseline = Baseline { moments, ..crate::testing::baseline() };
    assert_eq!([CUT, PAUSE].map(|row| met(&baseline, row)), ["acquired +0.005", ""]);
}

#[test]
fn a_real_server_that_passes_the_lock_on_at_once_may_have_a_queue() {
    let has_queue = |statement: &str, time: &str| {
        let text = format!("0 1 {statement} / 0 1 acquired / 1 1 released / {time} 2 acquired");
        measured_on_real(&text).has_unseen_queue
    };
    assert_eq!(
        [has_queue("TLS", "1.1"), has_queue("TLS", "1.2"), has_queue("LOCK", "1.1")],
        [true, false, false]
    );
}

#[test]
fn the_usual_hold_is_the_median_and_the_hold_is_the_longest() {
    let it = measured(
        "0 1 acquired / 0.9 1 released / 1 2 acquired / 1.1 2 released / 2 1 acquired / 2.4 1 released
         3 2 acquired / 3.2 2 released / 4 1 acquired / 4.3 1 released",
    );
    assert_eq!((it.writes_after, it.hold), (ms(299), ms(900)));
}

#[test]
fn a_request_that_a_copy_sends_only_once_is_left_out_unless_the_copy_waits_in_a_queue() {
    let queue = "40 1 acquired / 41 2 sent SET / 41 2 sent WATCH / 41 2 answer WATCH";
    let baseline = measured(&format!("{}31 1 QUIT / {queue}", four(AT_SHOP)));
    assert_eq!(["answer QUIT", "answer WATCH"].map(|it| of_event(&baseline, it).len()), [0, 1]);
}

#[test]
fn of_the_points_of_a_hold_a_clock_meets_only_the_last_and_a_cut_none() {
    let baseline = measured(&four("T.0 C acquired / T.5 C released"));
    assert_eq!(
        [SERVER_AHEAD, CUT].map(|it| met(&baseline, it)),
        ["acquired, acquired +0.499", "acquired"]
    );
}

#[test]
fn a_leader_has_moments_only_while_it_leads_or_others_wait() {
    let baseline = measured("0 1 GET / 0 1 acquired / 0 2 sent SET / 1 1 sent POST /order");
    let events = Vec::from_iter(baseline.moments.iter().map(event_of));
    assert_eq!(events, ["acquired", "sent SET", "sent POST /order"]);
}

#[test]
fn copies_that_wake_up_together_after_different_rests_follow_a_schedule() {
    let is_scheduled = |late: &str| {
        let tick = |it| format!("{it}0 1 SET / {it}{late} 2 SET / {it}5 1 answer SET\n");
        super::measure::is_scheduled(&log(&String::from_iter((1..5).map(tick))).steps, 2)
    };
    assert_eq!(["0", "4"].map(is_scheduled), [true, false]);
}

#[test]
fn a_program_may_have_a_token_if_verify_judges_it_and_two_holders_are_accepted() {
    let has_token = |has_verify, accepts: bool| {
        let mut settings = crate::testing::settings();
        settings.has_verify = has_verify;
        settings
            .accept
            .extend(accepts.then_some(fencepost_world::judge::ViolationKind::TwoHolders));
        let log = log(&four("T.0 C acquired / T.5 C released"));
        super::measure::baseline(&settings, &log).facts.has(fencepost_product::Need::Fencing)
    };
    assert_eq!(
        [has_token(true, true), has_token(true, false), has_token(false, true)],
        [true, false, false]
    );
}
