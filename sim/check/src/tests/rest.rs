//! A check lets servers rest that only watch others. No client may notice that.

use fencepost_faults::{Action, Fault, Groups};
use fencepost_scenario::scenario::Outcome;
use fencepost_search::fault;
use fencepost_world::judge::holds;

use super::*;
use fencepost_subject::runner::Runner;
use fencepost_subject::times::{holding, last_until};

const fn seconds(seconds: u64) -> Duration {
    Duration::from_secs(seconds)
}

/// Returns a run of five minutes as a check makes it, and as `fencepost run` does.
fn both_runs(on: &str, settings: &str, faults: Vec<Fault>) -> (Outcome, Outcome) {
    let settings = format!("timeout=40 sleep=2 {settings}");
    let base = question("redis-py", on, &settings).unwrap().scenario;
    let scenario = holding(&base, seconds(20)).but(|s| {
        s.faults = faults;
        last_until(s, seconds(300));
    });
    let watch = Watch::default();
    let checked =
        Runner::new(&watch, true).run_with_rest(&scenario, fencepost_world::Skips::Ticks).unwrap();
    (checked, scenario.run(scenario.seed).unwrap())
}

#[test]
fn clients_do_the_same_whether_watchers_rest_or_not() {
    for on in ["sentinel", "cluster"] {
        let base = question("redis-py", on, "").unwrap().scenario;
        let backend = base.backend.as_ref().unwrap();
        let master = || backend.grantors(base.lock.key()).remove(0);
        let place = backend.server_names().iter().position(|it| *it == master()).unwrap();
        let holder = || "buyer-1".to_owned();
        let alone = Groups { one: vec![master(), holder()], other: Vec::new() };
        for (length, action) in [
            (Some(100), Action::Pause { node: holder() }),
            (None, Action::Crash { node: holder() }),
            (None, Action::PowerLoss { node: master() }),
            (Some(5), Action::Crash { node: master() }),
            (Some(60), Action::Partition(alone)),
            (None, Action::Failover { node: backend.failover_targets().remove(place) }),
        ] {
            let name = format!("{on}: {action}");
            let fault = fault(seconds(45), length.map(seconds), action);
            let (checked, whole) = both_runs(on, "", vec![fault]);
            let times = |outcome: &Outcome| -> Vec<_> {
                holds(&outcome.run.history).iter().map(|it| (it.node, it.from, it.until)).collect()
            };
            assert!(times(&whole).len() > 5, "{name}");
            assert_eq!(times(&checked), times(&whole), "{name}");
            assert_eq!(checked.verdict.kinds(), whole.verdict.kinds(), "{name}");
            assert!(checked.run.events < whole.run.events * 9 / 10, "{name}");
        }
    }
}

#[test]
fn watchers_rest_beside_a_slow_link_only_if_its_server_is_dead() {
    let saved = |slow: &str| {
        let groups = Groups { one: vec![slow.to_owned()], other: vec!["redis-3".to_owned()] };
        let delay = Action::Delay { groups, by: Duration::from_millis(50) };
        let death = Action::PowerLoss { node: "redis-1".to_owned() };
        let faults = vec![fault(seconds(40), None, delay), fault(seconds(45), None, death)];
        let (checked, whole) = both_runs("sentinel", "", faults);
        assert_eq!(checked.verdict.kinds(), whole.verdict.kinds());
        whole.run.events - checked.run.events
    };
    assert!(saved("redis-1") > 0);
    assert_eq!(saved("redis-2"), 0);
}

#[test]
fn watchers_stay_awake_where_a_client_could_notice_their_rest() {
    for (on, settings) in [
        ("sentinel", "backend.down_after=1s"),
        ("sentinel", "backend.timeout_s=60"),
        ("cluster", "network.latency=300ms"),
        ("cluster", "backend.replicas=2"),
    ] {
        let (checked, whole) = both_runs(on, settings, Vec::new());
        assert_eq!(checked.run.history.digest(), whole.run.history.digest(), "{settings}");
    }
}

#[test]
fn a_client_that_waits_for_a_replica_notices_a_rest() {
    let is_unnoticed = |settings| {
        let base = question("redis-py", "sentinel", &format!("timeout=40 sleep=2 {settings}"))
            .unwrap()
            .scenario;
        fencepost_subject::rest::is_unnoticed(&base, &Runner::new(&Watch::default(), true))
    };
    assert!(is_unnoticed("") && !is_unnoticed("lock.wait_replicas=1"));
}

#[test]
fn with_a_rival_that_waits_for_a_replica_each_failure_shows_in_its_whole_run() {
    let asked =
        question("redis-py", "sentinel", "timeout=60 work=30s lock.wait_replicas=1").unwrap();
    let report =
        searched(&asked, &["pause", "late-write", "server-killed", "server-power-loss"], "");
    let margins = report.margins.iter().map(|it| (it.fault, it.level, &it.run));
    let cases = report.cases.iter().map(|it| (it.name, it.level, &it.run));
    let failures: Vec<_> = margins.chain(cases).filter(|it| it.1 > Level::NotJudged).collect();
    assert_eq!(failures.len(), 4);
    for (name, level, run) in failures {
        let run = run.as_ref().unwrap();
        assert_eq!(Level::of(run.run(run.seed).unwrap().verdict.kinds()), level, "{name}");
    }
}
