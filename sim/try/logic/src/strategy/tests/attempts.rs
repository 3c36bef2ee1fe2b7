//! The lists of attempts for a case, for a size, and after a near miss.

use fencepost_product::protocol::RequestForm;
use fencepost_product::{Act, Need, Row, Target};
use fencepost_search::table::{self, CUT, HOLDER_KILLED, KILLED, LATE_WRITE, PAUSE, SERVER_AHEAD};
use fencepost_search::{Limits, Sum};
use fencepost_world::judge::ViolationKind::{self, Oversell, TwoHolders};

use super::{AT_SHOP, IN_DATABASE, four, measured, measured_on_real};
use crate::checkers::doubt;
use crate::log::{AttemptRecord, Behind, NearMiss};
use crate::plan::{Arrival, Attempt, Baseline, Faults, Moment};
use crate::strategy::results::{CaseResults, FaultResult};
use crate::strategy::{cases, near_misses, races, run, sizes};
use crate::testing::{Scripted, Stage, at, event_of, moment, ms, plan, row, series, with, written};

fn on_redis() -> Baseline {
    with(measured(&four(AT_SHOP)), |it| it.facts.round = ms(200))
}

fn on_zookeeper() -> Baseline {
    with(on_redis(), |it| {
        it.facts.has.extend([Need::Quorum, Need::Successor]);
        it.facts.has_sessions = true;
    })
}

/// Writes the size and the moment of the attempts that pass a filter.
fn listed(all: &[Attempt], filter: impl Fn(&Attempt) -> bool) -> Vec<String> {
    let one =
        |it: &Attempt| format!("{} {}", written(it.size.unwrap_or_default()), event_of(&it.moment));
    all.iter().filter(|it| filter(it)).map(one).collect()
}

fn of_case(rows: &[Row], baseline: &Baseline) -> Vec<Attempt> {
    cases::attempts(rows, &Limits::default(), baseline)
}

fn limits(pause: u64, cut: u64, late_write: u64) -> Limits {
    let [pause, cut, late] = [pause, cut, late_write].map(|it| (it > 0).then(|| ms(it)));
    with(Limits::default(), |it| {
        (it.sizes.pause, it.sizes.cut, it.sizes.late_write) = (pause, cut, late)
    })
}

/// Returns the result of an attempt at the order, with these violations.
fn tried(row: Row, millis: u64, kinds: &[ViolationKind]) -> FaultResult {
    const TEXT: &str = "0 1 acquired / 0.3 1 before POST /order";
    let runner = Scripted::new(|settings, plan| Stage::new(settings, plan).play(TEXT).log());
    let attempt = Attempt::new(&row, Some(ms(millis)), &Moment { grants: 1, ..moment(TEXT) });
    let judged = run(&runner, &plan(Faults::AtMoments(series(&[attempt], on_redis())))).unwrap();
    FaultResult {
        kinds: kinds.iter().copied().collect(),
        ..FaultResult::of(&judged, 0, &runner.settings)
    }
}

#[test]
fn each_size_of_an_outage_meets_the_grant_and_the_sizes_take_turns_at_the_other_moments() {
    let expected = [
        "0.1 sent SET",
        "0.1 acquired",
        "0.1 before POST /order",
        "0.1 answer DEL",
        "5 answer SET",
        "5 acquired",
        "5 before GET /stock",
        "5 sent DEL",
    ];
    assert_eq!(listed(&of_case(&[KILLED], &on_redis()), |it| it.new_rival.is_none()), expected);
}

#[test]
fn each_size_of_an_outage_meets_the_answer_that_names_a_copys_node() {
    let mut baseline = on_redis();
    let asks = baseline.moments.iter_mut().filter(|it| it.kind.request.name == "SET");
    asks.for_each(|it| it.kind.request.form = Some(RequestForm::Queue));
    let all =
        |it: &Baseline| listed(&cases::at_new_node(&[KILLED], &Limits::default(), it), |_| true);
    assert_eq!(all(&baseline), [""; 0]);
    baseline.facts.leader_event = Some("leader");
    assert_eq!(all(&baseline), ["0.1 answer SET", "5 answer SET"]);
}

#[test]
fn the_run_of_the_smallest_overlap_comes_again_with_the_moment_that_has_lost_data() {
    let overlap = |earlier: &[u32]| {
        let mut it = tried(CUT, 4_000, &[TwoHolders]);
        it.attempt.moment = moment("0 1 acquired");
        let other =
            |grants: &u32| Attempt { began_after: Some(*grants), ..tried(CUT, 10, &[]).attempt };
        let own = Attempt { began_after: Some(7), ..it.attempt.clone() };
        let all = Vec::from_iter(earlier.iter().map(other).chain([own, other(&9)]));
        FaultResult { plan: Some(plan(Faults::AtMoments(series(&all, on_redis()))).into()), ..it }
    };
    let again = |earlier, lost| {
        let results = vec![overlap(earlier), tried(PAUSE, lost, &[Oversell])];
        near_misses::in_hold_of_overlap(
            &CaseResults { results, ..CaseResults::default() },
            &on_redis(),
        )
    };
    let all = again(&[3], 5_000).unwrap();
    assert_eq!(
        listed(&all, |it| it.began_after.is_none()),
        ["0.01 before POST /order", "4 before POST /order"]
    );
    assert_eq!((all[1].row, all[1].moment.grants), (PAUSE, 7));
    assert_eq!(again(&[], 5_000), None, "the search has tried that already");
    assert_eq!(again(&[3], 4_010), None, "the margins are the same");
}

#[test]
fn each_size_of_an_outage_meets_a_renewal() {
    let renewing =
        measured(&four("T.0 C acquired / T.0 C GET /stock / T.5 C GET / T.6 C released"));
    let all = of_case(&[KILLED], &renewing);
    assert_eq!(
        listed(&all, |it| event_of(&it.moment) == "sent GET" && it.new_rival.is_none()),
        ["0.1 sent GET", "5 sent GET"]
    );
}

#[test]
fn without_sessions_a_rival_starts_anew_when_the_servers_are_back_and_during_a_failover() {
    let arrivals = |row, baseline| {
        Vec::from_iter(of_case(&[row], &baseline).iter().filter_map(|it| it.new_rival))
    };
    assert_eq!(arrivals(KILLED, on_redis()), [Arrival::WhenBack; 2]);
    assert_eq!(arrivals(row("master-dies"), on_redis()), [Arrival::WhenBack, Arrival::Halfway]);
    assert_eq!(arrivals(KILLED, on_zookeeper()), []);
    assert_eq!(arrivals(HOLDER_KILLED, on_redis()), []);
}

#[test]
fn on_zookeeper_a_power_loss_also_spares_the_follower_of_the_holder() {
    let outage = Row { target: Target::Quorum, ..row("server-power-loss") };
    let spared = |row, baseline| {
        listed(&of_case(&[row], &baseline), |it| {
            it.spares_own_server && it.new_rival == Some(Arrival::AtRisk)
        })
    };
    assert_eq!(spared(outage, on_zookeeper()), ["0.1 acquired", "5 acquired"]);
    assert_eq!([spared(outage, on_redis()), spared(KILLED, on_zookeeper())], [[""; 0]; 2]);
}

#[test]
fn a_redis_master_is_also_cut_off_for_just_too_short_a_time_for_a_failover() {
    let mut sentinel = on_redis();
    (sentinel.facts.replaces_after, sentinel.facts.has) = (Some(ms(5_000)), vec![Need::Replicas]);
    let all = of_case(&[Row { act: Act::Cut, ..row("master-cut-off") }], &sentinel);
    assert_eq!(listed(&all, |it| it.size < Some(ms(5_000))), ["4 acquired", "4 sent DEL"]);
}

#[test]
fn the_end_of_a_killed_holder_can_overtake_its_write_to_a_real_server() {
    let late =
        |baseline| listed(&of_case(&[HOLDER_KILLED], &baseline), |it| it.row.act == Act::LateWrite);
    assert_eq!(late(measured_on_real(&four(IN_DATABASE))), ["0.005 before UPDATE"]);
    assert_eq!(late(on_redis()), [""; 0]);
}

#[test]
fn the_limit_of_a_late_write_also_bounds_that_of_a_killed_holder() {
    let all = cases::attempts(&[table::KILLED_LATE_WRITE], &limits(0, 0, 200), &on_redis());
    assert_eq!(listed(&all, |_| true), ["0.2 before GET /stock", "0.2 before POST /order"]);
}

#[test]
fn a_long_cut_at_a_release_is_repeated_with_a_rival_that_starts_later() {
    let later = |millis, baseline| {
        listed(&sizes::everywhere(&[CUT], ms(millis), &baseline), |it| {
            it.new_rival == Some(Arrival::OutOfStep)
        })
    };
    assert_eq!(later(851, on_redis()), ["0.851 sent DEL"]);
    assert_eq!([later(850, on_redis()), later(851, on_zookeeper())], [[""; 0]; 2]);
}

#[test]
fn with_an_unseen_database_a_late_write_is_a_pause_at_the_end_of_the_hold_and_after_it() {
    let unseen = measured(&four("T.0 C acquired / T.5 C released / T.5 C DEL"));
    let all = sizes::everywhere(&[LATE_WRITE], ms(1_000), &unseen);
    assert_eq!(listed(&all, |it| it.row.act == Act::Pause), ["1 answer DEL", "1 acquired +0.499"]);
    assert_eq!(all.len(), 2);
}

#[test]
fn with_a_short_hold_a_part_of_a_clock_step_is_a_pause() {
    for (step, size, pause) in [(600, 600, 0), (700, 500, 200), (8_000, 7_800, 200)] {
        let it = sizes::sized(&SERVER_AHEAD, ms(step), &Moment::default(), &on_redis());
        assert_eq!((it.size, it.slow.pause), (Some(ms(size)), ms(pause)));
    }
}

#[test]
fn a_real_servers_clock_also_steps_just_before_the_timer_of_an_earlier_hold() {
    let real = measured_on_real(&four(IN_DATABASE)).with_lease(ms(3_000));
    let timed = |millis| {
        listed(&sizes::everywhere(&[SERVER_AHEAD], ms(millis), &real), |it| {
            it.new_rival == Some(Arrival::AtFault)
        })
    };
    assert_eq!((timed(8_000), timed(1_000)), (vec!["8 acquired +2.95".to_owned()], vec![]));
}

#[test]
fn a_margin_is_searched_up_to_two_leases_and_ten_seconds_or_a_minute() {
    let reach = |row| sizes::reach(&row, &on_redis()).as_secs();
    assert_eq!([PAUSE, CUT, SERVER_AHEAD, LATE_WRITE].map(reach), [14, 14, 60, 60]);
}

#[test]
fn a_pause_until_a_rival_begins_before_each_write_and_renewal() {
    let hold = "T.0 C acquired / T.0 C GET /stock / T.2 C GET / T.3 C POST /order / T.3 C released";
    let all = sizes::until_rival(&PAUSE, ms(9_000), &measured(&four(hold)));
    assert_eq!(
        listed(&all, |_| true),
        ["9 before GET", "9 before GET", "9 before POST /order", "9 before POST /order"]
    );
    assert_eq!(sizes::until_rival(&CUT, ms(9_000), &on_redis()), []);
}

#[test]
fn each_statement_outside_of_a_hold_races_once_and_a_write_in_all_orders() {
    let baseline =
        measured_on_real(&four("T.0 C acquired / T.1 C released / T.2 C SELECT / T.3 C UPDATE"));
    let all = races::attempts(&LATE_WRITE, ms(1_000), &baseline);
    assert_eq!(listed(&all, |it| it.pairs.is_none()), ["1 before SELECT", "1 before UPDATE"]);
    assert_eq!(
        Vec::from_iter(all.iter().filter_map(|it| it.pairs).map(|it| (it.skips, it.count))),
        [(0, 2), (1, 2)]
    );
}

#[test]
fn a_short_late_write_to_a_real_server_is_also_a_stalled_disk() {
    let real = measured_on_real(&four(IN_DATABASE));
    let stalls = |millis| {
        listed(&sizes::everywhere(&[LATE_WRITE], ms(millis), &real), |it| {
            it.row.act == Act::SlowDisk
        })
    };
    assert_eq!((stalls(1_000), stalls(1_001)), (vec!["1 before UPDATE".to_owned()], vec![]));
}

#[test]
fn two_limits_add_up_with_a_pause_or_a_cut_first_and_the_others_at_the_write() {
    assert_eq!(cases::sums(&limits(500, 0, 0), ms(9_000), &on_redis()), []);
    let all = cases::sums(&limits(500, 600, 5_000), ms(1_000), &on_redis());
    let mut shapes = Vec::from_iter(all.iter().map(|it| (it.row.name, it.size, it.cut, it.slow)));
    shapes.dedup();
    let late = Sum { late: ms(1_000), ..Sum::default() };
    let expected = [
        ("pause", Some(ms(500)), ms(600), late),
        ("cut", Some(ms(600)), ms(0), Sum { pause: ms(500), ..late }),
    ];
    assert_eq!(shapes, expected);
}

#[test]
fn a_case_comes_again_with_a_holder_that_is_as_slow_as_the_limits_allow() {
    let planned = cases::attempts(&[KILLED], &limits(0, 0, 0), &on_redis());
    let slow = |pause| {
        let slow = fencepost_search::Sum { pause, ..Default::default() };
        cases::with_slow_holder(planned.iter(), slow, &on_redis())
    };
    let all = slow(ms(500));
    assert_eq!(
        listed(&all, |it| it.slow.pause == ms(500) && it.new_rival.is_none()),
        ["0.1 acquired", "0.1 before POST /order", "5 acquired", "5 before POST /order"]
    );
    assert_eq!(slow(ms(0)), []);
}

#[test]
fn a_holder_waits_in_a_quick_outage_but_not_until_its_lease_ends() {
    let waits = |spare: u64, most: u64| {
        let baseline = with(on_redis(), |it| it.facts.lease = Some(it.hold + ms(spare)));
        let planned = cases::attempts(&[KILLED], &limits(0, 0, 0), &baseline);
        let all = cases::with_wait(&planned, ms(most), &baseline);
        Vec::from_iter(all.iter().map(|it| (it.size, it.slow.pause)))
    };
    assert_eq!(waits(9_000, 1_000), [(Some(ms(100)), ms(1_000)); 4]);
    assert_eq!(waits(600, 1_000), [(Some(ms(100)), ms(300)); 4]);
    assert_eq!(waits(9_000, 0), []);
}

#[test]
fn an_outage_that_gave_only_overlaps_is_repeated_at_all_moments_unless_a_token_protects_the_data() {
    let (overlap, loss) = (tried(KILLED, 100, &[TwoHolders]), tried(KILLED, 5_000, &[Oversell]));
    let fenced = Baseline { has_unfenced_order: false, ..on_redis() };
    let all = near_misses::attempts(std::slice::from_ref(&overlap), &on_redis());
    let moments = "sent SET, answer SET, acquired, before GET /stock, before POST /order, sent DEL, answer DEL";
    assert_eq!(listed(&all, |_| true).join(", ").replace("0.1 ", ""), moments);
    assert_eq!(near_misses::attempts(std::slice::from_ref(&overlap), &fenced), []);
    assert_eq!(near_misses::attempts(&[overlap, loss], &on_redis()), []);
}

#[test]
fn an_outage_with_a_near_miss_is_repeated_with_shorter_lengths_and_at_all_moments() {
    let missed = |row, lacked_rival| {
        [FaultResult { lacked_rival, doubt: Some(doubt("", "")), ..tried(row, 2_200, &[]) }]
    };
    let all = near_misses::attempts(&missed(row("long-outage"), true), &on_zookeeper());
    let sizes =
        all.iter().filter(|it| it.size != Some(ms(2_200))).map(|it| it.size.unwrap().as_millis());
    assert_eq!(
        Vec::from_iter(sizes),
        [2_156, 2_112, 2_068, 2_024],
        "none is shorter than the lease"
    );
    assert_eq!(
        listed(&all, |it| !it.moment.delay.is_zero()).len(),
        2,
        "a quorum keeps `SET` and `DEL`"
    );
    assert_eq!(all.len(), 4 + 2 + 7);
    assert_eq!(near_misses::attempts(&missed(row("long-outage"), false), &on_redis()), []);
    assert_eq!(near_misses::attempts(&missed(PAUSE, true), &on_redis()), []);
}

#[test]
fn under_tokens_an_outage_that_gave_only_overlaps_is_moved_to_the_first_hold() {
    let hold = "T.0 C acquired token / T.0 C INCR / T.3 C POST /order / T.3 C released";
    let (fenced, overlap) = (measured(&four(hold)), || tried(KILLED, 100, &[TwoHolders]));
    let all = near_misses::in_first_hold(&[overlap(), overlap()], &[], &fenced);
    assert_eq!(
        listed(&all, |it| it.moment.grants == 0),
        ["0.1 answer INCR", "0.1 before POST /order"]
    );
    for (tried, baseline) in [
        (vec![overlap()], on_redis()),
        (vec![overlap()], with(fenced.clone(), |it| it.facts.has_sessions = true)),
        (vec![overlap(), tried(KILLED, 100, &[Oversell])], fenced.clone()),
        (vec![tried(PAUSE, 100, &[TwoHolders])], fenced.clone()),
    ] {
        assert_eq!(near_misses::in_first_hold(&tried, &[], &baseline), []);
    }
}

#[test]
fn the_stalls_of_a_pooled_release_cover_the_time_until_the_next_request() {
    let mut made = AttemptRecord::new(tried(CUT, 3_000, &[]).attempt, 0, 0, at(0));
    (made.aftermath.near_miss, made.aftermath.behind) =
        (Some(NearMiss::Pooled), Some(Behind { released: ms(200), asked_again: ms(1_200) }));
    let stalled = Vec::from_iter(near_misses::stalled(std::slice::from_ref(&made)));
    let stalls =
        stalled.iter().map(|it| it.stall.map(|it| (it.after.as_millis(), it.length.as_millis())));
    assert_eq!(Vec::from_iter(stalls.flatten()), [(950, 1_000), (700, 1_000), (450, 1_000)]);
    made.attempt = stalled[0].clone();
    assert_eq!(near_misses::stalled(&[made]).count(), 0, "a stall is not varied again");
}

#[test]
fn pairs_begin_at_the_first_order_whoever_has_had_the_lock() {
    let write = Moment { count: 4, grants: 2, is_next: true, ..moment("0 1 before UPDATE") };
    let all =
        races::attempts(&LATE_WRITE, ms(1_000), &Baseline { moments: vec![write], ..on_redis() });
    let least = Vec::from_iter(all.iter().map(|it| (it.moment.grants, it.moment.is_next)));
    assert_eq!(least, [(0, false), (0, false), (2, true)]);
}
