//! Holds the margin `lost-lock` against the arithmetic of the real libraries.

use std::ops::RangeInclusive;

use fencepost_scale::every;
use fencepost_world::judge::{HoldEnd, holds};

use super::*;
use crate::search::lost_lock::lost_lock;
use fencepost_subject::runner::Runner;

fn found(name: &str, settings: &str) -> LostLock {
    let (question, watch) = (question(name, "", settings).unwrap(), Watch::default());
    lost_lock(&question.scenario, question.holds(true)[0], &Runner::new(&watch, false))
}

#[track_caller]
fn assert_within(lost: &LostLock, millis: RangeInclusive<u64>) {
    let size = lost.lost_lock_ms;
    assert!(size.is_some_and(|size| millis.contains(&size)), "{size:?}, not {millis:?}");
}

/// Returns when TCP sends a request for the last time before a lease ends. Linux waits 200 ms, then twice as long.
fn last_retransmission(left: u64) -> u64 {
    (1..16).map(|tries| 200 * ((1 << tries) - 1)).take_while(|at| *at < left).last().unwrap()
}

#[test]
fn client_go_gives_up_after_its_last_try_before_the_renew_deadline() {
    for (settings, last_try) in [
        ("", 10_000 - 2_000),
        ("LeaseDuration=60s", 10_000 - 2_000),
        ("RenewDeadline=6s", 6_000 - 2_000),
        ("RetryPeriod=6s", 6_000),
    ] {
        assert_within(&found("client-go", settings), last_try..=last_try + 80);
    }
}

#[test]
fn the_run_shows_a_leader_that_stops_without_a_violation() {
    let run = found("client-go", "").run.unwrap();
    let outcome = run.run(run.seed).unwrap();
    assert_eq!(holds(&outcome.run.history)[0].ended_by, HoldEnd::Lost);
    assert_eq!(outcome.verdict.violations, []);
}

#[test]
fn a_curator_leader_stops_at_any_restart() {
    let lost = found("curator-leaderlatch", "");
    assert_eq!((lost.lost_lock_ms, lost.outage), (Some(10), Some(Outage::Down)));
    assert!(!lost.forgotten_at_restart);
}

#[test]
fn a_curator_session_lasts_as_long_as_its_timeout_allows() {
    // The client pings after a third of the 40 s. TCP's waits and the servers' ticks move the margin by up to 2 s.
    assert_within(&found("curator", ""), 26_667 - 2_000..=26_667 + 2_000);
    // LOST comes 30 % of the 40 s after SUSPENDED. An election and the client's waits between servers use some of that.
    let patient = "lock.on_suspended=goes-on simulatedSessionExpirationPercent=30";
    assert_within(&found("curator-leaderlatch", patient), 12_000 - 4_000..=12_000);
}

#[test]
fn a_lease_of_etcd_ends_if_tcp_sends_the_renewal_too_late() {
    // The renewal is due with 6.5 s left. TCP sends it again after 3.3 s, and next after 6.7 s.
    assert_within(&found("etcd", "WithTTL=10 lock.first_renewal=0s"), 3_300..=3_400);
}

#[test]
fn a_limit_for_outages_judges_one_client() {
    let level = |limit| answered("controller-runtime", "", "clients=1", limit).level;
    assert_eq!(
        ["outage=7s", "outage=10s", ""].map(level),
        [Level::Holds, Level::GetsStuck, Level::NotJudged]
    );
    let report = answered("controller-runtime", "", "clients=1", "outage=10s");
    let run = report.run("outages").unwrap();
    assert_eq!(run.run(run.seed).unwrap().verdict.kinds(), [ViolationKind::LostLock].into());
}

#[test]
fn one_client_has_to_get_its_lock_again() {
    let settings = "clients=1 lock.on_suspended=goes-on version=5.4";
    let report = advice::advised(&check_of("leaderlatch", "", settings, "outage=10s"));
    assert_eq!(level(&report.cases, "long-outage"), Level::GetsStuck);
    let fix = report.recommendation.unwrap();
    assert_eq!(
        (fix.settings, fix.after.level),
        (vec!["lock.version=v5.8".to_owned()], Level::Holds)
    );
}

#[test]
fn monitor_retries_keep_the_lock_through_the_loss_of_one_server() {
    let one = |settings| {
        level(&answered("consul", "", settings, "outage=5s").cases, LostLock::OF_ONE_SERVER)
    };
    assert_eq!(
        ["clients=1", "clients=1 MonitorRetries=10"].map(one),
        [Level::GetsStuck, Level::Holds]
    );
}

#[test]
fn the_judge_sees_each_loss_that_the_check_reports_for_one_client() {
    let mut wrong = Vec::new();
    for lock in every(12, known_locks()) {
        let Ok(asked) = question(&lock.name, "", "clients=1") else { continue };
        let check = Check::new(asked).rates(false).assume("outage=1h".parse().unwrap());
        let report = check.troubles(&mut go_on).unwrap();
        assert!(
            report.servers != "redis" || report.lost_lock.as_ref().unwrap().forgotten_at_restart,
            "{}",
            lock.name
        );
        for case in report.cases.iter().filter(|it| it.level == Level::GetsStuck) {
            let is_lost = |run: &Scenario| {
                run.run(run.seed).unwrap().verdict.first(ViolationKind::LostLock).is_some()
            };
            let run = report.run(case.name).unwrap();
            if !is_lost(run) || is_lost(&run.clone().but(|s| s.faults.clear())) {
                wrong.push((lock.name.clone(), case.name));
            }
        }
    }
    assert_eq!(wrong, []);
}

#[test]
fn a_scenario_has_the_violation_only_if_it_asks() {
    let kinds = |more: &str| {
        let text = format!(
            "title = 'x'\nduration = '20s'\nbackend.kind = 'zookeeper'\nlock.recipe = 'leader-latch'\nshop = {{ stock = 99, work = '1s' }}\n\
             faults = [{{ kind = 'crash', at = '8s', for = '2s', node = 'master' }}]\n{more}"
        );
        Vec::from_iter(Scenario::from_toml("x", &text).unwrap().run(0).unwrap().verdict.kinds())
    };
    assert_eq!(kinds(""), []);
    assert_eq!(kinds("expect.violations = ['lost-lock']"), [ViolationKind::LostLock]);
    assert_eq!(kinds("judge.lost_lock = true"), [ViolationKind::LostLock]);
    assert_eq!(kinds("judge.lost_lock = true\nlock.on_suspended = 'goes-on'"), []);
}

#[test]
fn redissons_watchdog_has_two_thirds_of_its_timeout() {
    for timeout in [30_000, 90_000] {
        let lost = found("redisson", &format!("lockWatchdogTimeout={timeout}"));
        // The client connects again only at intervals, which costs up to 2 s.
        assert_within(&lost, timeout / 3 * 2 - 2_000..=timeout / 3 * 2 + 20);
        assert_eq!((lost.outage, lost.forgotten_at_restart), (Some(Outage::Unreachable), true));
    }
}

#[test]
fn a_renewed_key_expires_if_tcp_sends_the_renewal_too_late() {
    for (name, left) in [("redis-leader", 5_000), ("redis-semaphore-mutex", 2_000)] {
        let (lost, last) = (found(name, ""), last_retransmission(left));
        assert_within(&lost, last..=last + 30);
        assert!(lost.forgotten_at_restart, "{name}");
    }
}

#[test]
fn a_restart_counts_if_the_server_keeps_its_data() {
    // The only renewal within the lease is refused.
    let lost = found("redis-leader", "backend.persistence=aof-always");
    assert!(!lost.forgotten_at_restart);
    assert_within(&lost, 10..=10);
}

#[test]
fn a_loss_that_no_run_can_blame_on_an_outage_is_not_judged() {
    // No run lasts for such a lease. Solid Queue's semaphore ends before its heartbeat can.
    for (name, settings) in [("redisson", "lockWatchdogTimeout=24h"), ("solid-queue", "")] {
        let lost = found(name, settings);
        assert_eq!((lost.lost_lock_ms, lost.run), (None, None), "{name}");
    }
}

#[test]
fn a_lock_that_does_not_renew_has_no_such_margin() {
    let report = check_of("redis-py", "", "timeout=3s work=1s", "")
        .seeds(0..0)
        .troubles(&mut go_on)
        .unwrap();
    assert_eq!((&report.lost_lock, report.run("lost-lock")), (&None, None));
    assert!(!serde_json::to_string(&report).unwrap().contains("lost_lock"));
}

#[test]
fn the_cures_show_the_longer_outage_and_the_longer_wait() {
    let report = check_of("client-go", "", "", "").run().unwrap();
    assert_fits_terminal(&report);
    let shown = cures_text(&report, &TextOptions::default());
    let row = |start: &str| shown.lines().find(|line| line.starts_with(start)).expect(start);
    // A rival sees the last renewal and the end of the lease up to one poll of 4.4 s late each.
    let ends = |start, lease_s: u64, outage| {
        let cells: Vec<&str> =
            row(start).rsplit("  ").map(str::trim).filter(|it| !it.is_empty()).collect();
        let blocked: u64 = cells[1].split(['.', ' ']).next().unwrap().parse().unwrap();
        assert!((lease_s..lease_s + 9).contains(&blocked) && cells[0] == outage, "{shown}");
    };
    ends("as it is", 15, "8 s");
    ends("lease of 45s", 45, "8 s");
    // The second try begins after a time-out of 15 s, and sends its last SYN 7 s later.
    ends("RenewDeadline of 30s", 45, "22 s");
    let json = serde_json::to_value(&report).unwrap();
    assert_eq!(json["lost_lock_ms"].as_u64().map(|it| it / 100), Some(80));
    assert_eq!(json["cures"][0]["lost_lock_ms"].as_u64().map(|it| it / 1_000), Some(22));
    assert!(page(&report).contains("loses its lock") && report.run("lost-lock").is_some());
}
