//! How long things take, beside the real ensemble: `models/zookeeper/FIDELITY.md` has the table.
//!
//! `cargo test -p fencepost-zookeeper --lib model::tests::timings -- --nocapture` prints the model's figures.

use super::client::Client;
use super::rig::Rig;
use crate::model::protocol::CreateMode;
use crate::random::Random;

const SEEDS: u64 = 60;

/// The shortest, the median and the longest of as many runs, in milliseconds.
fn measured(run: impl Fn(&mut Rig, &mut Random) -> u64) -> [u64; 3] {
    let mut took: Vec<u64> = (0..SEEDS)
        .map(|seed| {
            let mut rig = Rig::of(3, seed, |_| {});
            let mut random = Random::new(seed, 9);
            rig.settle();
            // At any moment between two of the leader's ticks.
            rig.pass(3000 + random.below(2000));
            run(&mut rig, &mut random)
        })
        .collect();
    took.sort_unstable();
    [took[0], took[took.len() / 2], took[took.len() - 1]]
}

fn until(rig: &mut Rig, mut holds: impl FnMut(&mut Rig) -> bool) -> u64 {
    let start = rig.now_ms();
    while !holds(rig) {
        rig.pass(1);
        assert!(rig.now_ms() - start < 60_000);
    }
    rig.now_ms() - start
}

fn show(what: &str, [least, median, most]: [u64; 3]) {
    println!("{what}: median {median} ms, {least} to {most} ms");
}

/// The real ones took 0.40 to 0.63 s, of which the election took 0.22 s; most of the rest is the tenth of a second
/// that followers wait when the new leader does not listen yet. Where one looks for a leader before the other has
/// noticed, it has to tell it again, after another wait.
#[test]
fn a_leader_that_is_killed_is_replaced_after_one_wait_for_better_news() {
    let took = measured(|rig, _| {
        rig.crash(3);
        until(rig, |rig| rig.leads().is_some())
    });
    show("kill", took);
    assert!(took[0] >= 200 && took[1] <= 240 && took[2] <= 700, "{took:?}");
}

/// The real ones took 10.26 to 10.62 s.
#[test]
fn a_leader_that_stops_is_replaced_once_its_followers_have_waited_for_their_limit() {
    let took = measured(|rig, _| {
        rig.cut_off(3);
        until(rig, |rig| rig.server(2).is_some_and(|server| server.epoch_led().is_some()))
    });
    show("stop", took);
    for real in [10_260, 10_350, 10_620] {
        assert!(took[0] <= real && real <= took[2] + 400, "{real}: {took:?}");
    }
}

/// The real ones: see the lists.
#[test]
fn a_session_is_over_when_a_tick_ends_after_its_timeout() {
    for (server, reals) in [(1, [5280, 5390, 5730, 5800]), (3, [5410, 5660, 5700, 5730])] {
        let took = measured(|rig, random| {
            let mut client = Client::new(rig, server, 4000).unwrap();
            rig.pass(random.below(1000));
            assert!(client.create(rig, "/held", CreateMode::EPHEMERAL).is_some());
            rig.pass(10);
            until(rig, |rig| rig.server(2).is_some_and(|one| one.tree().stat("/held").is_err()))
        });
        show(&format!("session, through server {server}"), took);
        for real in reals {
            assert!(took[0] <= real && real <= took[2], "{real}: {took:?}");
        }
    }
}
