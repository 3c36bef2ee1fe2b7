//! What the lock asks the database for, and what it makes of answers and of silence; and clients with wrong clocks beside
//! the server.

use super::*;
use crate::locks::Guarded;
use crate::locks::testing::Bench;
use crate::machine::InputId;
use crate::machine::Machine;
use crate::message::Message;
use crate::network::{MILLI, Network};
use crate::note::Note;
use crate::process::Process;
use crate::rows::{Answer, Row, RowsSettings, Server};
use crate::time::{Mono, Wall};

type Rig = Network<Box<dyn Machine>>;

const SERVER: NodeId = NodeId(2);
/// No row is changed.
const TAKEN: Option<Row> = None;

fn settings() -> LeaseRowSettings {
    let lease = Duration::from_secs(10);
    LeaseRowSettings { lease, timeout: Duration::from_secs(2), ..LeaseRowSettings::default() }
}

/// Takes the lock, writes down until when its lease lasts, works and gives it back, again and again.
async fn work(host: Host, settings: LeaseRowSettings, hold: Duration) {
    let mut lock = Guarded::new(host.clone(), LeaseRow::new(host.clone(), SERVER, settings));
    loop {
        let held = lock.acquire().await;
        let until = held.grant().valid_until.map(Mono::as_millis);
        host.note(Note::Remark { text: format!("{until:?}") });
        host.sleep(hold).await;
        lock.release(held).await;
    }
}

/// A client that holds the lock for a second, and is connected.
fn client(settings: LeaseRowSettings) -> Bench {
    let mut bench = Bench::new(|host| work(host, settings, Duration::from_secs(1)));
    bench.connected(1);
    bench
}

/// The one statement that was sent.
fn only(bench: &mut Bench) -> Request {
    let mut requests = bench.requests();
    assert_eq!(requests.len(), 1, "{requests:?}");
    requests.remove(0)
}

fn answer(bench: &mut Bench, at_ms: u64, row: Option<Row>) -> InputId {
    bench.answer(at_ms, &Message::from(Answer { row }))
}

/// The row as this client's: all that it looks at is the version.
fn own(version: u64) -> Option<Row> {
    Some(Row::new(Name::from("host-1"), Wall::default(), version))
}

fn by_client(at_ms: u64) -> Now {
    Now::Client(Wall::from_nanos(at_ms * 1_000_000))
}

fn taking(now: Now) -> Change {
    let lease = Set::Until(Duration::from_secs(10));
    let set = vec![Set::Owner(Name::from("host-1")), lease, Set::NextVersion];
    Change { row: Name::from("stock"), now, set, conditions: vec![Condition::IsOver] }
}

fn freeing(now: Now, conditions: Vec<Condition>) -> Request {
    let set = vec![Set::Until(Duration::ZERO)];
    Request::Update(Change { row: Name::from("stock"), now, set, conditions })
}

fn is_own() -> Condition {
    Condition::OwnerIs(Name::from("host-1"))
}

fn outcomes(bench: &Bench) -> Vec<ReleaseOutcome> {
    let outcome = |note: &Note| match note {
        Note::Released { outcome, .. } => Some(*outcome),
        _ => None,
    };
    bench.notes.iter().filter_map(outcome).collect()
}

/// The tokens of the grants, and what brought them.
fn grants(bench: &Bench) -> Vec<(Option<u64>, Option<InputId>)> {
    let grant = |note: &Note| match note {
        Note::Acquired { token, granted_by, .. } => Some((*token, *granted_by)),
        _ => None,
    };
    bench.notes.iter().filter_map(grant).collect()
}

fn lease_ends(bench: &Bench) -> Vec<String> {
    let end = |note: &Note| match note {
        Note::Remark { text } => Some(text.clone()),
        _ => None,
    };
    bench.notes.iter().filter_map(end).collect()
}

#[test]
fn a_free_row_is_taken_by_one_statement_and_freed_by_another() {
    let mut bench = client(settings());
    assert_eq!(only(&mut bench), Request::Insert(taking(by_client(0))));
    let granted = answer(&mut bench, 5, own(7));
    assert_eq!(grants(&bench), [(Some(7), Some(granted))]);
    assert_eq!(lease_ends(&bench), ["Some(10000)"], "from before it was asked for");
    bench.time(1_005);
    assert_eq!(only(&mut bench), freeing(by_client(1_005), vec![is_own()]));
    answer(&mut bench, 1_006, own(7));
    assert_eq!(outcomes(&bench), [ReleaseOutcome::Removed]);
    assert_eq!(only(&mut bench), Request::Update(taking(by_client(1_006))), "it knows the row");
}

#[test]
fn a_taken_row_is_tried_twice_at_first_and_then_at_each_poll() {
    let mut bench = client(settings());
    assert_eq!(only(&mut bench), Request::Insert(taking(by_client(0))));
    answer(&mut bench, 2, TAKEN);
    for at_ms in [2, 103, 204] {
        bench.time(at_ms);
        assert_eq!(only(&mut bench), Request::Update(taking(by_client(at_ms))));
        answer(&mut bench, at_ms + 1, TAKEN);
        bench.time(at_ms + 100);
        assert_eq!(bench.requests::<Request>(), [], "it waits for its poll");
    }
    assert_eq!(grants(&bench), []);
}

#[test]
fn the_server_decides_what_time_it_is_when_it_is_set_to() {
    let mut bench = client(LeaseRowSettings { clock: Clock::Server, ..settings() });
    assert_eq!(only(&mut bench), Request::Insert(taking(Now::Server)));
    answer(&mut bench, 5, own(1));
    assert_eq!(lease_ends(&bench), ["Some(10000)"]);
    bench.time(1_005);
    assert_eq!(only(&mut bench), freeing(Now::Server, vec![is_own()]));
}

#[test]
fn a_release_looks_whose_the_row_is_unless_it_is_told_not_to() {
    for (release_checks_owner, conditions) in [(true, vec![is_own()]), (false, Vec::new())] {
        let mut bench = client(LeaseRowSettings { release_checks_owner, ..settings() });
        bench.requests::<Request>();
        answer(&mut bench, 5, own(1));
        bench.time(1_005);
        assert_eq!(only(&mut bench), freeing(by_client(1_005), conditions));
        answer(&mut bench, 1_006, TAKEN);
        assert_eq!(outcomes(&bench), [ReleaseOutcome::NotHeld]);
    }
}

#[test]
fn after_a_lost_answer_it_begins_anew_on_another_connection() {
    let mut bench = client(settings());
    only(&mut bench);
    bench.reset(3);
    bench.time(103);
    bench.connected(104);
    assert_eq!(only(&mut bench), Request::Insert(taking(by_client(103))), "it may not be there");
    answer(&mut bench, 105, TAKEN);
    only(&mut bench);
    bench.time(2_105);
    bench.time(2_205);
    bench.connected(2_206);
    let again = Request::Insert(taking(by_client(2_205)));
    assert_eq!(only(&mut bench), again, "an answer that is late is a lost one");
}

#[test]
fn a_release_without_an_answer_is_not_sent_again() {
    let mut bench = client(settings());
    only(&mut bench);
    answer(&mut bench, 5, own(1));
    bench.time(1_005);
    only(&mut bench);
    bench.reset(1_006);
    assert_eq!(outcomes(&bench), [ReleaseOutcome::Unknown]);
    bench.connected(1_007);
    assert_eq!(only(&mut bench), Request::Update(taking(by_client(1_006))));
}

#[test]
fn a_connection_that_was_closed_meanwhile_is_not_used() {
    let mut bench = client(settings());
    only(&mut bench);
    answer(&mut bench, 5, own(1));
    bench.reset(500);
    bench.time(1_005);
    assert_eq!(bench.requests::<Request>(), []);
    bench.connected(1_006);
    assert_eq!(only(&mut bench), freeing(by_client(1_005), vec![is_own()]));
}

/// Two clients and the database. The first, node 10, has the lock before the other comes, and holds it for so long.
fn two_clients(settings: &LeaseRowSettings, hold_ms: u64) -> Rig {
    let mut rig = Rig::empty(MILLI..=MILLI, 0);
    rig.start(SERVER.0, |boot| Box::new(Server::new(boot, RowsSettings::default())));
    for (node, hold_ms) in [(10, hold_ms), (11, 60_000)] {
        let (settings, hold) = (settings.clone(), Duration::from_millis(hold_ms));
        let main = move |host| work(host, settings, hold);
        rig.start(node, move |boot| Box::new(Process::new(boot, main)));
        rig.pass(10);
    }
    rig
}

/// What the server has written down.
fn server_notes(rig: &Rig) -> Vec<String> {
    let note = |note: &Note| match note {
        Note::Granted { owner, .. } => format!("{owner} granted"),
        Note::Freed { owner, cause, .. } => format!("{owner} {cause:?}"),
        other => panic!("{other:?}"),
    };
    rig.notes.iter().filter(|(_, node, _)| *node == SERVER).map(|(.., it)| note(it)).collect()
}

#[test]
fn a_lock_that_is_given_back_can_be_taken_at_once() {
    let mut rig = two_clients(&settings(), 1_000);
    rig.pass(900);
    assert_eq!(server_notes(&rig), ["host-10 granted"]);
    rig.pass(300);
    // Whoever gives it back asks for it again at once, and is as quick as anybody.
    let notes = server_notes(&rig);
    assert_eq!(notes[..2], ["host-10 granted", "host-10 Released"]);
    assert_eq!(notes.len(), 3);
}

#[test]
fn a_client_whose_clock_is_ahead_takes_the_row_too_early_by_its_own_clock_only() {
    for (clock, taken) in [(Clock::Client, true), (Clock::Server, false)] {
        let mut rig = two_clients(&LeaseRowSettings { clock, ..settings() }, 5_000);
        rig.jump(11, 10_000);
        rig.pass(200);
        let takeover = ["host-10 granted", "host-10 Expired", "host-11 granted"];
        assert_eq!(server_notes(&rig), takeover[..if taken { 3 } else { 1 }], "{clock:?}");
    }
}

#[test]
fn a_release_after_the_lease_frees_the_next_holder_only_if_it_does_not_look() {
    for release_checks_owner in [true, false] {
        let settings = LeaseRowSettings { release_checks_owner, ..settings() };
        let mut rig = two_clients(&settings, 11_000);
        rig.pass(11_100);
        let notes = server_notes(&rig);
        assert_eq!(notes[..3], ["host-10 granted", "host-10 Expired", "host-11 granted"]);
        let freed = notes.get(3).map(String::as_str);
        assert_eq!(freed, (!release_checks_owner).then_some("host-11 Released"));
    }
}

#[test]
fn names_are_listed_as_they_are_written() {
    assert!(Clock::ALL.iter().all(|(name, it)| *name == it.as_str()));
}
