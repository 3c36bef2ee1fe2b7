//! A check skips idle ticks and polls, and remembers its runs. No result may depend on that.

use fencepost_faults::{Action, Fault, Start};
use fencepost_scale::every;
use fencepost_scenario::scenario::Outcome;
use fencepost_search::Memory;
use fencepost_world::history::{Event, History};
use fencepost_world::judge::holds;
use fencepost_world::{Role, Skips};

use super::*;
use fencepost_subject::rest::watchers;
use fencepost_subject::times::{holding, last_until};

/// Runs in steps that end between two ticks, as those of a search do.
fn in_steps(scenario: &Scenario, skips: Skips) -> Result<Outcome, Failure> {
    let mut next = |_: &History, now: Duration| {
        let step = Duration::from_millis(if now.as_secs() % 40 < 20 { 37 } else { 4_321 });
        (now < scenario.duration).then_some(now + step)
    };
    scenario.run_in_steps((&watchers(scenario), Duration::from_secs(20)), skips, &mut next)
}

fn slow_sale(name: &str, on: &str, settings: &str) -> Scenario {
    let base = question(name, on, settings).unwrap().scenario;
    holding(&base, Duration::from_secs(12)).but(|s| last_until(s, Duration::from_secs(100)))
}

/// Compares runs under random faults with and without the skips. Returns the roles whose records they have skipped.
fn compare(skips: Skips, (name, on, settings): (&str, &str, &str)) -> Vec<Role> {
    let mixed = Trouble::Mixed.apply(&slow_sale(name, on, settings)).unwrap();
    let count = |it: &Outcome, role| {
        let history = &it.run.history;
        history.records().iter().filter(|it| history.role(it.node) == Some(role)).count()
    };
    let seen = |Outcome { run, verdict, .. }: &Outcome| {
        let history = &run.history;
        let records = history.records().iter().filter(|it| {
            !matches!(it.event, Event::TimerFired | Event::Sent(_) | Event::Delivered(_))
                || skips == Skips::Ticks && history.role(it.node) == Some(Role::Client)
        });
        let records = Vec::from_iter(records.map(|it| (it.at, it.node, it.event.name())));
        (run.events, history.delivered(), history.memory(), verdict.kinds(), records)
    };
    let mut skipped = [(Role::Server, false), (Role::Client, false)];
    for seed in 0..12 {
        let scenario = mixed.clone().but(|s| s.seed = seed);
        let [short, whole] = [skips, Skips::Nothing].map(|it| in_steps(&scenario, it).unwrap());
        assert_eq!(seen(&short), seen(&whole), "{name} on {on} with {settings}, seed {seed}");
        skipped.iter_mut().for_each(|it| it.1 |= count(&short, it.0) < count(&whole, it.0));
    }
    skipped.into_iter().filter(|it| it.1).map(|it| it.0).collect()
}

#[test]
fn no_run_waits_for_a_stuck_lock_while_a_lag_keeps_every_client_from_it() {
    const CASE: &str = "master-dies-replica-behind";
    let redisson = question("redisson", "redis-sentinel", "work=2s shop.token_from=store").unwrap();
    let found = searched_to(Depth::Short, &redisson, &[CASE], "");
    assert_eq!(level(&found.cases, CASE), Level::Holds);
    // Such a wait has about 190,000 events.
    assert!(found.events < 15_000 * found.tried.runs, "{} in {}", found.events, found.tried.runs);
}

#[test]
fn a_run_is_the_same_without_its_idle_ticks() {
    for (lock, skipped) in [
        (("etcd", "", "WithTTL=15"), &[Role::Server][..]),
        (("etcd", "", "WithTTL=15 network.latency=20ms"), &[Role::Server]),
        (("etcd", "", "WithTTL=15 network.latency=60ms"), &[]),
        (("redisson", "redis", ""), &[Role::Server]),
        (("redisson", "redis", "leaseTime=7s"), &[Role::Server]),
        (("redisson", "sentinel", ""), &[Role::Server]),
        (("redis-py", "redis", "sleep=3"), &[Role::Server]),
    ] {
        assert_eq!(compare(Skips::Ticks, lock), skipped, "{lock:?}");
    }
}

#[test]
fn a_run_is_the_same_without_its_refused_polls() {
    for (lock, skips_polls) in [
        (("redis-py", "redis", ""), true),
        (("redis-py", "redis", "timeout=7"), true),
        (("redis-py", "redis", "timeout=7 network.latency=20ms"), true),
        (("redis-py", "redis", "socket_timeout=0.25 shop.buyers=5"), true),
        (("redis-py", "sentinel", "timeout=15"), false),
        (("set-nx", "redis", "lock.ttl=9s"), true),
        (("set-nx", "redis", "lock.ttl=9s backend.hz=1"), true),
        (("set-nx", "redis", "lock.ttl=9s lock.poll=1900ms"), true),
        (("set-nx", "redis", "lock.ttl=9s lock.poll=2s"), false),
        (("set-nx", "redis", "backend.maxmemory_policy=allkeys-lfu"), false),
        (("set-nx", "cluster", ""), false),
    ] {
        let skipped = compare(Skips::TicksAndPolls, lock);
        assert_eq!(skipped.contains(&Role::Client), skips_polls, "{lock:?}");
    }
}

/// A paused server answers its rivals at the same instant, and they poll together from then on.
#[test]
fn rivals_that_poll_at_the_same_instant_keep_their_order() {
    let pause = |node: &str, at_ms| {
        Fault::new(
            Start::At(Duration::from_millis(at_ms)),
            Some(Duration::from_secs(1)),
            Action::Pause { node: node.to_owned() },
        )
    };
    let scenario = slow_sale("redis-py", "", "network.latency=20ms shop.buyers=3").but(|s| {
        s.faults = vec![pause("buyer-2", 2_500), pause("redis", 3_000)];
        s.shop.buyer.browse = (Duration::from_secs(5), Duration::from_secs(5));
        s.duration = Duration::from_secs(15);
    });
    for skips in [Skips::Nothing, Skips::TicksAndPolls] {
        let history = in_steps(&scenario, skips).unwrap().run.history;
        let holders = Vec::from_iter(holds(&history).iter().map(|it| history.name(it.node)));
        assert_eq!(holders, ["buyer-1", "buyer-3"], "{skips:?}");
    }
}

#[test]
fn skipped_events_count_against_the_limit() {
    for name in ["etcd", "redis-py"] {
        let scenario = slow_sale(name, "", "").but(|s| s.limits.events = 1_500);
        let [short, whole] = [Skips::TicksAndPolls, Skips::Nothing]
            .map(|skips| in_steps(&scenario, skips).unwrap_err());
        assert_eq!(short.to_string(), whole.to_string());
    }
}

#[test]
fn a_search_from_the_memory_has_the_same_results_and_counts_the_same_runs() {
    let asked = question("redis-py", "", "timeout=3 work=1s shop.token_from=store").unwrap();
    let (assumed, memory) = (Assumed::default(), Memory::default());
    let [(first, made), (second, made_again)] = [(); 2].map(|()| {
        let watch = Watch::default();
        let mut search = Search::new(&asked, &assumed, Some(0..0), Depth::Short, &watch);
        search.memory = Some(&memory);
        let Findings { margins, cases, tried, protection, .. } = search.run(&watch);
        ((margins, cases, tried, protection), watch.runs())
    });
    assert_eq!(first, second);
    assert!(made_again < made / 10, "{made_again} of {made}");
}

#[test]
fn a_search_that_ends_above_a_level_has_the_cases_up_to_the_first_such_one() {
    let (asked, assumed) = (question("redis-py", "", "work=1s").unwrap(), Assumed::default());
    let levels = |ends_above| {
        let watch = Watch::default();
        let mut search = Search::new(&asked, &assumed, Some(0..0), Depth::Short, &watch);
        search.ends_above = ends_above;
        Vec::from_iter(search.run(&watch).cases.iter().map(|it| (it.name, it.level)))
    };
    let all = levels(None);
    for (level, last) in [(Level::Overlaps, "holder-killed"), (Level::GetsStuck, "server-killed")] {
        let (first, expected) =
            (levels(Some(level)), all.iter().position(|it| it.1 > level).unwrap());
        assert_eq!(
            (first.len(), first[expected], all[expected].0),
            (expected + 1, all[expected], last)
        );
    }
}

#[test]
fn the_search_for_one_run_gives_that_of_the_whole_check() {
    let check = check_of("redis-py", "", "timeout=3 work=1s", "").seeds(0..0);
    let whole = check.troubles(&mut go_on).unwrap();
    assert!(whole.run("holder-killed-late-write").is_some());
    for name in every(3, whole.run_names()) {
        let part = check.for_run(&name, &mut go_on).unwrap();
        assert_eq!(part.run(&name), whole.run(&name), "{name}");
        assert!(part.search.runs < whole.search.runs, "{name}");
    }
    assert_eq!(check.for_run("master-dies", &mut go_on).unwrap().run_names(), whole.run_names());
}
