//! The parts of the search that need no run.

use std::time::Duration;

use fencepost_faults::{Action, Start};
use fencepost_product::{Act, Length, Need, Row, Sizes, Target};
use fencepost_world::judge::ViolationKind::{Oversell, StaleWrite, TwoHolders};

use crate::moments::first_and_last;
use crate::table::{
    self, CUT, HOLDER_KILLED, KILLED, KILLED_LATE_WRITE, LATE_WRITE, PAUSE, ROWS, SERVER_AHEAD,
};
use crate::words::{about, clause, result};
use crate::{Facts, Kind, Limits, Moment, Phase, Placed, Scene, State, ladder, narrow, tolerance};

const fn ms(millis: u64) -> Duration {
    Duration::from_millis(millis)
}

fn names(text: &str) -> Vec<String> {
    text.split_whitespace().map(str::to_owned).collect()
}

fn row(name: &str) -> Row {
    *ROWS.iter().find(|it| it.name == name).unwrap()
}

/// `a` is the master.
fn facts(servers: &str, has: &[Need]) -> Facts {
    Facts { servers: names(servers), shard: names(servers), has: has.to_vec(), ..Facts::default() }
}

/// Returns a holder's message from or to a peer.
fn moment(phase: Phase, peer: &str) -> Moment {
    Moment {
        at: Duration::ZERO,
        unread_until: Duration::ZERO,
        kind: Kind {
            phase,
            state: State::Holding,
            name: "X".to_owned(),
            is_of_store: peer == "store",
        },
        peer: peer.to_owned(),
        own_server: (peer != "store").then(|| peer.to_owned()),
        is_queued: false,
        follows_input: phase == Phase::Sent,
        is_timed: false,
        follows_disk: false,
        is_read: false,
    }
}

/// Places a fault of 4 s at the first second.
fn place(facts: &Facts, row: Row, peer: &str) -> Option<Placed> {
    let (moment, client, master) =
        (&moment(Phase::Sent, peer), &"me".to_owned(), &Some("a".to_owned()));
    let scene = Scene {
        facts,
        moment,
        client,
        rivals: &names("rival"),
        master,
        grants: &[ms(500), ms(1_500)],
    };
    let size = (!matches!(row.sizes, Sizes::None)).then_some(ms(4_000));
    scene.place(Placed { begins: ms(1_000), ..Placed::default() }, &row, size)
}

fn described(placed: Option<Placed>) -> String {
    let faults = placed.into_iter().flat_map(|it| it.experiment.faults).map(|fault| {
        let start = match &fault.start {
            Start::At(at) => format!("{}s", at.as_secs()),
            Start::When(it) => format!("{} {} +{}s", it.event, it.nth, it.after.as_secs()),
        };
        let nodes = match &fault.action {
            Action::Partition(it) => format!("{} | {}", it.one.join(" "), it.other.join(" ")),
            Action::ClockJump { node, by_nanos } => {
                format!("{node} {:+}s", by_nanos / 1_000_000_000)
            }
            other => other.nodes().join(" "),
        };
        let length = fault.length.map(|it| format!(" for {}s", it.as_secs())).unwrap_or_default();
        format!("{start} {:?} {nodes}{length}", fault.kind())
    });
    Vec::from_iter(faults).join(", ")
}

#[test]
fn rows_with_one_name_stand_together_and_agree_on_their_group_and_margin() {
    let by_name = Vec::from_iter(ROWS.chunk_by(|one, next| one.name == next.name));
    for (place, rows) in by_name.iter().enumerate() {
        let key = |it: &Row| (it.group, table::has_margin(it));
        assert!(rows.iter().all(|it| key(it) == key(&rows[0])), "{}", rows[0].name);
        assert!(by_name[..place].iter().all(|it| it[0].name != rows[0].name), "{}", rows[0].name);
    }
    let margins = by_name.iter().filter(|it| table::has_margin(&it[0])).map(|it| it[0].name);
    assert_eq!(Vec::from_iter(margins), ["pause", "cut", "clock", "late-write"]);
}

#[test]
fn each_row_has_a_target_on_servers_that_meet_its_needs() {
    for row in ROWS {
        let facts = Facts { failover_target: Some("b".to_owned()), ..facts("a b c", row.needs) };
        assert_ne!(described(place(&facts, *row, "b")), "", "{row:?}");
    }
}

#[test]
fn a_lock_meets_only_the_rows_whose_needs_it_has_and_then_those_of_its_product() {
    const OWN: &[Row] = &[Row::named("own", "")];
    let rows = |has| {
        let rows = Limits::default().rows(&Facts { rows: OWN, ..facts("a", has) });
        let mut names = Vec::from_iter(
            rows.iter().map(|it| it.name).skip_while(|it| *it != "connection-reset"),
        );
        names.dedup();
        names[1..].join(" ")
    };
    let outages = "server-killed server-power-loss long-outage own";
    assert_eq!(rows(&[]), outages);
    assert_eq!(
        rows(&[Need::Successor]),
        format!("planned-failover master-dies master-cut-off {outages}")
    );
}

#[test]
fn a_fault_that_never_happens_also_rules_out_the_cases_that_include_it() {
    let facts = facts("a", &[Need::Replicas, Need::Fencing]);
    let lost = |name| {
        let left = Limits { never: [name].into(), ..Limits::default() }.rows(&facts);
        let lost = Limits::default().rows(&facts).into_iter().filter(|it| !left.contains(it));
        Vec::from_iter(lost.map(|it| it.name))
    };
    assert_eq!(lost("holder-killed"), ["holder-killed", "holder-killed-late-write"]);
    assert_eq!(lost("holder-killed-late-write"), ["holder-killed-late-write"]);
    assert_eq!(lost("server-killed"), ["master-cut-off", "server-killed"]);
}

#[test]
fn each_margin_has_its_own_limit() {
    let mut limits = Limits::default();
    let sizes = &mut limits.sizes;
    [sizes.pause, sizes.cut, sizes.clock, sizes.late_write] = [1, 2, 3, 4].map(|it| Some(ms(it)));
    let found = [PAUSE, CUT, SERVER_AHEAD, LATE_WRITE, KILLED].map(|it| limits.of(it.name));
    assert_eq!(found, [Some(ms(1)), Some(ms(2)), Some(ms(3)), Some(ms(4)), None]);
}

#[test]
fn a_row_becomes_faults_on_its_targets() {
    let of = |act, target| Row { act, target, ..PAUSE };
    for (row, peer, expected) in [
        (PAUSE, "a", "1s Pause me for 4s"),
        (CUT, "a", "1s Partition me | a b c rival for 4s"),
        (of(Act::CutWithClient, Target::Master), "a", "1s Partition a me | b c rival for 4s"),
        (of(Act::CutFromServers, Target::Follower), "c", "1s Partition c | a b for 4s"),
        (of(Act::CutFromServers, Target::Follower), "a", "1s Partition b | a c for 4s"),
        (of(Act::Kill, Target::OwnServer), "c", "1s Crash c for 4s"),
        (of(Act::Kill, Target::OwnServer), "a", ""),
        (of(Act::Kill, Target::Quorum), "a", "1s Crash a for 4s, 1s Crash b for 4s"),
        (SERVER_AHEAD, "a", "1s ClockJump a +4s"),
        (of(Act::ClockBehind, Target::Rivals), "a", "1s ClockJump rival -4s"),
        (of(Act::WasAhead, Target::Client), "a", "0s ClockJump me +4s for 1s"),
        (KILLED_LATE_WRITE, "store", "1s HoldMessage me store for 4s, 1s Crash me"),
        (row("connection-reset"), "a", "1s DropConnection me a b c"),
        (row("planned-failover"), "a", ""),
    ] {
        assert_eq!(described(place(&facts("a b c", &[Need::Quorum]), row, peer)), expected);
    }
}

#[test]
fn an_operator_replaces_a_dead_master_after_30_seconds_unless_the_servers_do() {
    let manual = Facts { failover_target: Some("b".to_owned()), ..facts("a b", &[]) };
    let automatic = Facts { replaces_after: Some(ms(5_000)), ..manual.clone() };
    assert_eq!(
        described(place(&manual, row("master-dies"), "a")),
        "1s PowerLoss a, 31s Failover b"
    );
    assert_eq!(described(place(&automatic, row("master-dies"), "a")), "1s PowerLoss a");
    assert_eq!(
        described(place(&manual, row("master-dies-replica-behind"), "a")),
        "1s Delay a b, acquired 2 +0s PowerLoss a, acquired 2 +30s Failover b"
    );
}

#[test]
fn a_fault_is_over_when_the_servers_can_grant_the_lock_again() {
    let sentinel = |after| Facts {
        replaces_after: Some(ms(after)),
        failover_target: Some("b".to_owned()),
        ..facts("a b", &[Need::Replicas])
    };
    for (row, after, back, over) in [
        (PAUSE, 10_000, None, 5_000),
        (SERVER_AHEAD, 10_000, None, 1_000),
        (KILLED, 10_000, Some(5_000), 5_000),
        // The master returns while the others begin to replace it.
        (KILLED, 5_000, Some(5_000), 18_000),
        (row("planned-failover"), 10_000, Some(4_000), 5_000),
        (row("master-dies"), 10_000, Some(15_000), 19_000),
    ] {
        let placed = place(&sentinel(after), row, "a").unwrap();
        assert_eq!((placed.back, placed.over), (back.map(ms), ms(over)), "{}", row.name);
    }
}

#[test]
fn a_row_matters_only_where_no_neighbouring_moment_can_stand_for_it() {
    use Phase::{BeforeSending, Coming, Done, Sent, Start, Working};
    // The digits are for these phases with a server, and then for the three of a message with the store.
    let phases = [Start, BeforeSending, Sent, Coming, Done, Working];
    let (server, store) = (
        phases.map(|it| moment(it, "a")),
        [BeforeSending, Sent, Coming].map(|it| moment(it, "store")),
    );
    for (row, expected) in [
        (PAUSE, "010100 101"),
        (HOLDER_KILLED, "010100 111"),
        (row("holder-host-lost"), "011100 111"),
        (CUT, "001101 100"),
        (LATE_WRITE, "000000 100"),
        (KILLED, "001111 100"),
        (Row { target: Target::Client, ..SERVER_AHEAD }, "110100 101"),
        (Row { act: Act::WasAhead, ..PAUSE }, "100000 000"),
        (Row { act: Act::SlowMessage, ..PAUSE }, "001100 000"),
        (Row { target: Target::Waiter, ..PAUSE }, "000000 000"),
    ] {
        let digit = |it: &Moment| if it.matters_to(&row, &facts("a", &[])) { '1' } else { '0' };
        let digits = server.iter().map(digit).chain([' ']).chain(store.iter().map(digit));
        assert_eq!(String::from_iter(digits), expected, "{:?} of {:?}", row.act, row.target);
    }
}

#[test]
fn the_first_and_the_last_moment_of_a_kind_count_and_later_orders_add_only_rare_kinds() {
    let kept = |count: u64, repeats_from| {
        let all =
            Vec::from_iter((0..count).map(|at| Moment { at: ms(at), ..moment(Phase::Sent, "a") }));
        Vec::from_iter(first_and_last(&all, ms(repeats_from)).iter().map(|it| it.at.as_millis()))
    };
    assert_eq!(
        [kept(1, 9), kept(7, 3), kept(8, 3), kept(8, 0)],
        [&[0][..], &[0, 6], &[0, 2], &[0]]
    );
    let two_kinds =
        [moment(Phase::Sent, "a"), moment(Phase::Coming, "a"), moment(Phase::Sent, "b")];
    assert_eq!(first_and_last(&two_kinds, ms(1)), two_kinds);
}

#[test]
fn the_sizes_of_a_margin_grow_by_its_factor_and_skip_one_that_is_close_to_the_last() {
    let sizes =
        |row, most| Vec::from_iter(ladder(&[row], ms(most)).iter().map(Duration::as_millis));
    assert_eq!(sizes(CUT, 14_000), [1_000, 2_000, 4_000, 8_000, 14_000]);
    assert_eq!(sizes(CUT, 10_000), [1_000, 2_000, 4_000, 10_000]);
    assert_eq!(sizes(PAUSE, 60_000), [1_000, 4_000, 16_000, 60_000]);
    assert_eq!(sizes(SERVER_AHEAD, 60_000), [1_000, 8_000, 60_000]);
    assert_eq!([sizes(PAUSE, 500), sizes(KILLED, 9_000)], [[500], [9_000]]);
}

#[test]
fn narrowing_finds_a_margin_within_half_a_percent_or_ten_milliseconds() {
    assert_eq!([ms(100), ms(60_000)].map(tolerance), [ms(10), ms(300)]);
    for survived in [None, Some(Duration::ZERO)] {
        for margin in [1, 700, 29_800, 59_999, 60_000].map(ms) {
            let (mut least, mut tries) = (ms(60_000), 0);
            narrow(survived, least, |size| {
                tries += 1;
                least = if size >= margin { least.min(size) } else { least };
                size >= margin
            });
            assert!(
                least - margin <= tolerance(least) && tries <= 17,
                "{margin:?}: {least:?}, {tries} tries"
            );
        }
    }
}

#[test]
fn a_length_follows_the_lease_the_failover_and_a_turn() {
    let length = Length {
        percent_of_lease: 150,
        percent_of_failover: 10,
        percent_of_turn: 200,
        ..Length::millis(1)
    };
    let known = Facts {
        lease: Some(ms(2_000)),
        replaces_after: Some(ms(5_000)),
        round: ms(20),
        ..Facts::default()
    };
    assert_eq!(known.length(length, ms(5)), ms(3_000 + 500 + 50 + 1));
    assert_eq!(Facts::default().length(length, ms(0)), ms(90_000 + 3_000 + 1));
}

#[test]
fn a_time_has_about_three_digits_and_is_rounded_down() {
    let all = [999, 1_000, 29_899, 100_900, 299_999, 300_000, 7_199_999, 9_000_000];
    assert_eq!(
        all.map(about),
        ["999 ms", "1 s", "29.8 s", "100 s", "299 s", "5 min", "119 min", "2.5 h"]
    );
}

#[test]
fn a_result_names_the_worst_violation_and_two_holders_before_their_consequences() {
    assert_eq!(result(&[]), "does no harm");
    assert_eq!(result(&[TwoHolders, StaleWrite]), "gives two holders");
    assert_eq!(result(&[Oversell, TwoHolders]), "loses data");
}

#[test]
fn a_clause_names_up_to_four_causes_of_its_first_result() {
    let of = |causes: &str| {
        let result = |it: &str| if it == "other" { "hurts" } else { "fails" };
        clause(names(causes).into_iter().map(|it| (it.clone(), result(&it))).collect())
    };
    assert_eq!(of(""), None);
    assert_eq!(of("a other").unwrap(), "a fails");
    assert_eq!(of("a b c d").unwrap(), "a, b, c or d fails");
    assert_eq!(of("a b c d e").unwrap(), "a, b, c or one of 2 other faults fails");
}

#[test]
fn an_independent_server_stays_down_only_if_a_majority_is_left() {
    let faults = |servers, has| {
        let facts = facts(servers, has);
        let rows = Limits::default().rows(&facts).into_iter().filter(|it| it.name == "server-down");
        Vec::from_iter(rows.map(|it| described(place(&facts, it, "c")))).join(", ")
    };
    let all = "1s Crash a, 1s Crash c, 1s PowerLoss a, 1s PowerLoss c";
    assert_eq!(faults("a b c", &[Need::IndependentServers]), all);
    assert_eq!(faults("a c", &[Need::IndependentServers]), "");
    assert_eq!(faults("a b c", &[Need::Quorum, Need::Successor]), "");
}
