use fencepost_product::Need;
use fencepost_search::table::{ROWS, SERVER_DOWN};
use fencepost_world::judge::Level;

use crate::checkers::check;
use crate::plan::Named::MasterDies;
use crate::plan::{Attempt, Faults};
use crate::settings::{Settings, Shards};
use crate::testing::{Stage, baseline, moment, ms, named, names, plan, series, settings, with};

const READS: &str = "0 1 SET / 0 1 acquired / 0.1 1 GET /stock";
const NO_GRANT: &str = "0.3 1 POST /order / 0.4 1 released / 0.5 2 SET / 200 - wait";

fn on(shards: &str, needed: usize, has: Need) -> Settings {
    with(settings(), |it| {
        let (all, facts) = (Vec::from_iter(shards.split('|').map(names)), &mut it.servers.facts);
        (facts.servers, facts.shard) = (all.concat(), all.concat());
        (facts.has, facts.replaces_after) = (vec![has], Some(ms(5_000)));
        it.servers.shards = Shards { all, needed };
    })
}

/// Asks for three deaths. `b` is the second master of the lock.
fn three_deaths(settings: &Settings, third: &str) -> Stage<'static> {
    let holds =
        [(0, "redis"), (1, "b"), (2, "b"), (3, third), (4, third), (20, third), (21, third)];
    let text = holds.map(|(at, master)| {
        let steps = ["SET", "acquired", "GET /stock", "POST /order", "released"];
        let steps = steps.map(|it| format!("{at} {} {it}", at % 2 + 1)).join(" / ");
        format!("{at} - master {master} / {steps}\n")
    });
    Stage::of(settings.clone(), named(&[MasterDies; 3])).play(&text.concat()).play("40 - wait")
}

#[test]
fn each_death_on_a_cluster_hits_another_shard_once_the_last_one_has_a_master() {
    let stage = three_deaths(&on("c d | redis b | e f", 1, Need::Replicas), "b");
    assert_eq!(stage.commands, ["0 PowerLoss redis", "2 PowerLoss c", "20 PowerLoss e"]);
}

#[test]
fn a_death_that_would_leave_too_few_servers_is_left_out() {
    for (settings, count) in [
        (on("redis b c", 1, Need::Replicas), 2),
        (on("redis b c", 2, Need::Quorum), 1),
        (on("redis b c d e", 3, Need::IndependentServers), 2),
    ] {
        let stage = three_deaths(&settings, "c");
        assert_eq!(stage.commands, ["0 PowerLoss redis", "2 PowerLoss b"][..count]);
        let findings = check(&settings, &stage.log());
        assert_eq!(findings.level(), Level::NotJudged);
        assert!(findings.doubts.iter().any(|it| it.cause.contains("too few servers")));
    }
}

#[test]
fn a_master_without_a_successor_excuses_a_wait_and_a_dead_minority_does_not() {
    for (has, level) in
        [(Need::Replicas, Level::NotJudged), (Need::IndependentServers, Level::GetsStuck)]
    {
        let settings = on("redis b c", 2, has);
        let stage = Stage::of(settings.clone(), named(&[MasterDies])).play(READS).play(NO_GRANT);
        assert_eq!(check(&settings, &stage.log()).level(), level, "{has:?}");
    }
}

#[test]
fn a_server_stays_down_and_copies_that_then_get_no_lock_are_stuck() {
    let settings = on("redis b c", 2, Need::IndependentServers);
    let rows = ROWS.iter().filter(|it| it.name == SERVER_DOWN.name);
    for (row, fault) in rows.zip(["Crash redis", "Crash b", "PowerLoss redis", "PowerLoss b"]) {
        let baseline = with(baseline(), |it| it.facts = settings.servers.facts.clone());
        let series = series(&[Attempt::new(row, None, &moment(READS))], baseline);
        let stage = Stage::of(settings.clone(), plan(Faults::AtMoments(series)));
        let stage = stage.play(READS).play(NO_GRANT);
        assert_eq!(stage.commands, [format!("0.1 {fault}")]);
        assert_eq!(check(&settings, &stage.log()).level(), Level::GetsStuck, "{fault}");
    }
}
