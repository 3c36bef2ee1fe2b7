use fencepost_core::machine::NodeId;
use fencepost_core::note::Name;
use fencepost_faults::{Action, Fault, Start, Trigger};
use fencepost_zookeeper::model::protocol::{SessionId, Zxid};

use super::*;
use crate::judge::ViolationKind::TwoHolders;
use crate::judge::holds;
use crate::judge::testing::{A, B, C, LOCK, REDIS, STORE, TestRun};
use crate::scenario::{Backend, Outcome, Recipe, Scenario, ZooKeeper};
use crate::story::two_grants;
use crate::world::history::Event;

const LEASE: Duration = Duration::from_secs(10);

/// How the earlier grants ended, for each two-holders of a run.
fn endings_of(scenario: &Scenario, outcome: &Outcome) -> Vec<Ending> {
    let history = &outcome.run.history;
    let holds = holds(history);
    let of_kind = outcome.verdict.violations.iter().filter(|one| one.kind == TwoHolders);
    let two = of_kind.map(|violation| two_grants(outcome, violation, &holds).expect("two"));
    two.map(|[one, other]| ending(history, one, other, scenario.lock.lease())).collect()
}

fn endings(name: &str) -> Vec<Ending> {
    let text = crate::corpus::find(name).expect("a scenario of the corpus").toml;
    let scenario = Scenario::from_toml(name, text).expect("a scenario");
    endings_of(&scenario, &scenario.run(scenario.seed).expect("runs"))
}

#[test]
fn what_the_corpus_shows_ends_as_it_says() {
    let cases = [
        ("paused-holder", Ending::Expired),
        ("slow-client-clock", Ending::Expired),
        ("clock-jump-forward", Ending::ExpiredEarly),
        ("restart-without-persistence", Ending::Forgotten),
        ("power-loss-aof-everysec", Ending::Forgotten),
        ("evicted-lock", Ending::Evicted),
        ("sentinel-lost-lock", Ending::NeverThere),
        ("cluster-lost-lock", Ending::NeverThere),
        ("redlock-paused-holder", Ending::Expired),
        ("redlock-clock-jump", Ending::ExpiredEarly),
        ("redlock-power-loss-everysec", Ending::Forgotten),
        ("redisson-paused-holder", Ending::Expired),
        ("jvm-two-processes", Ending::NotEnded),
    ];
    for (name, ending) in cases {
        assert_eq!(endings(name).first(), Some(&ending), "{name}");
    }
    // First it is the lease of the one who sleeps; then that one deletes whatever is there.
    assert_eq!(endings("plain-del")[..2], [Ending::Expired, Ending::Deleted]);
}

#[test]
fn a_session_expires_with_its_znode() {
    let start = Start::When(Trigger {
        node: Some("buyer-1".to_owned()),
        event: "acquired".to_owned(),
        nth: 1,
        after: Duration::ZERO,
    });
    let action = Action::Pause { node: "buyer-1".to_owned() };
    let asleep = Scenario::default().but(|s| {
        s.backend = Some(Backend::ZooKeeper(ZooKeeper::default()));
        s.lock = Recipe::list().iter().find(|one| one.as_str() == "zookeeper").cloned().unwrap();
        (s.shop.stock, s.duration) = (20, Duration::from_secs(150));
        s.faults = vec![Fault::new(start, Some(Duration::from_secs(90)), action)];
    });
    let outcome = asleep.run(1).unwrap();
    assert_eq!(endings_of(&asleep, &outcome).first(), Some(&Ending::SessionExpired));
}

/// How the first of two holds ended in a history by hand: the first and the last that began.
fn by_hand(run: &TestRun, lease: Duration) -> Ending {
    let holds = holds(&run.history);
    let [first, .., last] = &holds[..] else { panic!("{holds:?}") };
    ending(&run.history, first, last, Some(lease))
}

/// A client asks for the lock and is granted it.
fn grant<'s>(run: &'s mut TestRun, client: NodeId, mark: &str) -> &'s mut TestRun {
    run.wait(client);
    let ask = run.send_command(client, REDIS, "SET");
    run.deliver(ask).key_set(REDIS, LOCK, mark).acquire(client, None)
}

#[test]
fn a_lease_that_was_renewed_is_as_long_as_its_last_renewal() {
    for (expires_ms, ending) in [(14_000, Ending::Expired), (13_000, Ending::ExpiredEarly)] {
        let mut run = TestRun::new();
        grant(run.at_ms(0), A, "a");
        let renew = run.at_ms(4_000).send_command(A, REDIS, "EVALSHA");
        run.deliver(renew).key_set(REDIS, LOCK, "a");
        run.at_ms(expires_ms).key_expired(REDIS, LOCK);
        grant(&mut run, B, "b");
        assert_eq!(by_hand(&run, LEASE), ending);
    }
}

#[test]
fn what_somebody_else_had_in_between_does_not_count() {
    let mut run = TestRun::new();
    grant(run.at_ms(0), A, "a");
    run.at_ms(10_000).key_expired(REDIS, LOCK);
    grant(&mut run, C, "c");
    let release = run.at_ms(11_000).release(C).send_command(C, REDIS, "EVALSHA");
    run.deliver(release).key_deleted(REDIS, LOCK);
    grant(run.at_ms(12_000), B, "b");
    assert_eq!(by_hand(&run, LEASE), Ending::Expired, "C's was deleted, A's had expired");
}

#[test]
fn news_that_come_late_do_not_make_a_grant_later() {
    let mut run = TestRun::new();
    run.wait(A).wait(B);
    let ask = run.send_command(A, REDIS, "SET");
    run.deliver(ask).key_set(REDIS, LOCK, "a");
    let slow = run.send_grant(A);
    run.at_ms(10_000).key_expired(REDIS, LOCK);
    let ask = run.send_command(B, REDIS, "SET");
    run.deliver(ask).key_set(REDIS, LOCK, "b");
    let fast = run.send_grant(B);
    run.at_ms(10_001).deliver(fast).acquire(B, None);
    run.at_ms(12_000).deliver(slow).acquire(A, None);
    assert_eq!(by_hand(&run, LEASE), Ending::Expired);
}

#[test]
fn what_is_there_again_after_a_restart_has_not_been_forgotten() {
    let mut run = TestRun::new();
    grant(run.at_ms(0), A, "a");
    run.at_ms(1_000).event(REDIS, Event::Crashed);
    run.at_ms(2_000).key_set(REDIS, LOCK, "a").at_ms(10_000).key_expired(REDIS, LOCK);
    grant(&mut run, B, "b");
    assert_eq!(by_hand(&run, LEASE), Ending::Expired);
    let mut run = TestRun::new();
    grant(run.at_ms(0), A, "a");
    run.at_ms(1_000).event(REDIS, Event::Crashed);
    grant(run.at_ms(2_000), B, "b");
    assert_eq!(by_hand(&run, LEASE), Ending::Forgotten);
}

/// A znode that makes its client the first in the queue, or the next.
fn enqueue(run: &mut TestRun, client: NodeId, number: u32, zxid: Zxid) {
    let path = Name::from(format!("{LOCK}/x-{number:010}").as_str());
    let session = SessionId(client.0.into());
    run.wait(client)
        .connect(client, session)
        .note(REDIS, Note::ZnodeCreated { path, session, zxid });
}

#[test]
fn what_the_next_leader_has_not_in_its_log_has_been_forgotten() {
    let mut run = TestRun::new();
    let says = |event, detail: &str| Note::ZooKeeper { event, detail: detail.into() };
    enqueue(&mut run, A, 0, Zxid::new(1, 1));
    run.acquire(A, None);
    run.note(REDIS, says("looking", "last transaction 0x0"));
    run.note(REDIS, says("epoch-established", "epoch 2"));
    enqueue(&mut run, B, 0, Zxid::new(2, 1));
    run.acquire(B, None);
    assert_eq!(by_hand(&run, LEASE), Ending::Forgotten);
}

/// The master has the lock as A's no more when its replica hears of that, and becomes the next master.
#[test]
fn what_a_replica_is_told_to_remove_ended_as_it_did_on_its_master() {
    const MASTER: NodeId = STORE;
    for (is_released, ending) in [(false, Ending::Expired), (true, Ending::Deleted)] {
        let mut run = TestRun::new();
        let ask = run.wait(A).send_command(A, MASTER, "SET");
        run.deliver(ask).key_set(MASTER, LOCK, "a").acquire(A, None);
        let copy = run.send_command(MASTER, REDIS, "SET");
        run.deliver(copy).key_set(REDIS, LOCK, "a").at_ms(10_000);
        if is_released {
            let release = run.send_command(B, MASTER, "DEL");
            run.deliver(release).key_deleted(MASTER, LOCK);
        } else {
            run.key_expired(MASTER, LOCK);
        }
        let copy = run.send_command(MASTER, REDIS, "DEL");
        run.deliver(copy).key_deleted(REDIS, LOCK);
        grant(&mut run, B, "b");
        assert_eq!(by_hand(&run, LEASE), ending);
    }
}

#[test]
fn every_ending_has_a_name_of_its_own() {
    let mut names = Ending::ALL.map(Ending::as_str);
    names.sort_unstable();
    assert!(names.is_sorted_by(|one, next| one < next), "{names:?}");
}
