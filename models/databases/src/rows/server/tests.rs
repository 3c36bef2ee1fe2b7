use fencepost_core::network::Disk;

use super::*;
use crate::machine::{Effect, NodeId};
use crate::process::testing::{Driven, boot};
use crate::rows::{Change, Condition, Now, Set};

const LEASE_MS: u64 = 10_000;

/// A server, its disk, and what it says to whom.
struct Database {
    driven: Driven<Server>,
    timer_ms: Option<u64>,
    /// Each with the input that brought it about.
    notes: Vec<(u32, Note)>,
    /// Each with its connection.
    answers: Vec<(u32, Option<Row>)>,
    closed: Vec<ConnectionId>,
}

impl Database {
    fn new(settings: RowsSettings) -> Self {
        Self::start(settings, Vec::new(), 0)
    }

    fn start(settings: RowsSettings, log: Vec<u8>, now_ms: u64) -> Self {
        let disk = Disk::with(LOG, log);
        let boot = Boot { files: disk.files(), ..boot(NodeId(1)) };
        let mut driven = Driven::of(Server::new(boot, settings));
        driven.at(now_ms).disk = disk;
        let (notes, answers, closed) = Default::default();
        let mut database = Self { driven, timer_ms: None, notes, answers, closed };
        database.give(Input::Started);
        database
    }

    /// The process is gone, and starts again a second later.
    fn crash(self) -> Self {
        Self::start(
            self.driven.machine.settings,
            self.log().to_vec(),
            self.driven.now.as_millis() + 1_000,
        )
    }

    /// So is the host.
    fn lose_power(mut self) -> Self {
        self.driven.disk.lose_power();
        self.crash()
    }

    fn log(&self) -> &[u8] {
        self.driven.disk.file(LOG)
    }

    fn give(&mut self, input: Input<'_>) {
        let input_id = self.driven.next_input();
        let effects = self.driven.handle(input);
        self.read(input_id.0, effects);
    }

    fn read(&mut self, mut cause: u32, effects: Vec<Effect>) {
        for effect in effects {
            match effect {
                Effect::Because(input) => cause = input.0,
                Effect::Note(note) => self.notes.push((cause, note)),
                Effect::Send { connection, message } => {
                    let row = message.get::<Answer>().expect("it answers").row.clone();
                    self.answers.push((connection.0, row));
                }
                Effect::Close { connection } => self.closed.push(connection),
                Effect::SetTimer { at, .. } => self.timer_ms = Some(at.as_millis()),
                Effect::Disk { .. } => {}
                other => panic!("{other:?}"),
            }
        }
    }

    /// A statement comes on a connection.
    fn tell(&mut self, connection: u32, request: Request) {
        let message = &Message::from(request);
        self.give(Input::Message { connection: ConnectionId(connection), message });
    }

    /// The disk is done with an fsync; false when there is none.
    fn sync(&mut self) -> bool {
        let input_id = self.driven.next_input();
        let effects = self.driven.finish_disk(Server::SYNCED);
        effects.map(|effects| self.read(input_id.0, effects)).is_some()
    }

    /// Has a statement carried out at that time. Gives the row that it has changed.
    fn ask(&mut self, at_ms: u64, request: Request) -> Option<Row> {
        self.driven.at(at_ms);
        self.tell(0, request);
        while self.sync() {}
        self.answers.pop().expect("it is answered").1
    }

    /// What has been written down since this was last asked.
    fn told(&mut self) -> Vec<Note> {
        self.notes.drain(..).map(|(_, note)| note).collect()
    }
}

fn change(set: Vec<Set>, conditions: Vec<Condition>) -> Change {
    Change { row: Name::from("stock"), now: Now::Server, set, conditions }
}

fn taking(owner: &str) -> Change {
    let lease = Set::Until(Duration::from_millis(LEASE_MS));
    let set = vec![Set::Owner(Name::from(owner)), lease, Set::NextVersion];
    change(set, vec![Condition::IsOver])
}

fn take(owner: &str) -> Request {
    Request::Insert(taking(owner))
}

fn free(owner: &str) -> Request {
    let conditions = vec![Condition::OwnerIs(Name::from(owner))];
    Request::Update(change(vec![Set::Until(Duration::ZERO)], conditions))
}

fn row(owner: &str, until_ms: u64, version: u64) -> Option<Row> {
    Some(Row::new(Name::from(owner), Wall::from_nanos(until_ms * 1_000_000), version))
}

fn granted(owner: &str, until_ms: u64) -> Note {
    let (lock, owner, until_ms) = (Name::from("stock"), Name::from(owner), Some(until_ms));
    Note::Granted { lock, owner, shared: false, until_ms }
}

fn freed(owner: &str, cause: Freed) -> Note {
    Note::Freed { lock: Name::from("stock"), owner: Name::from(owner), cause }
}

fn asynchronous() -> RowsSettings {
    RowsSettings { synchronous_commit: false }
}

#[test]
fn a_row_is_changed_when_its_conditions_are_true_and_made_only_by_an_insert() {
    let mut database = Database::new(RowsSettings::default());
    assert_eq!(database.ask(0, Request::Update(taking("alice"))), None, "there is no row");
    assert_eq!(database.ask(0, take("alice")), row("alice", 10_000, 1));
    for request in [take("bob"), Request::Update(taking("bob")), free("bob")] {
        assert_eq!(database.ask(9_999, request), None);
    }
    assert_eq!(database.ask(10_000, take("bob")), row("bob", 20_000, 2), "until <= now");
    for at_ms in [11_000, 12_000] {
        assert_eq!(database.ask(at_ms, free("bob")), row("bob", at_ms, 2));
    }
    let at_once = database.ask(12_000, Request::Update(taking("alice")));
    assert_eq!(at_once, row("alice", 22_000, 3));
}

#[test]
fn a_statement_goes_by_the_clock_that_it_names() {
    let mut database = Database::new(RowsSettings::default());
    database.ask(0, take("alice"));
    let by_client = |at_ms: u64| {
        let now = Now::Client(Wall::from_nanos(at_ms * 1_000_000));
        Request::Update(Change { now, ..taking("bob") })
    };
    assert_eq!(database.ask(50_000, by_client(9_999)), None);
    assert_eq!(database.ask(1, by_client(10_000)), row("bob", 20_000, 2));
}

#[test]
fn who_takes_a_row_over_ends_the_lease_before() {
    let mut database = Database::new(RowsSettings::default());
    database.ask(0, take("alice"));
    assert_eq!(database.told(), [granted("alice", 10_000)]);
    database.ask(5_000, take("bob"));
    assert_eq!(database.told(), [], "nothing has changed");
    database.ask(10_000, take("bob"));
    assert_eq!(database.told(), [freed("alice", Freed::Expired), granted("bob", 20_000)]);
    database.ask(20_000, take("bob"));
    assert_eq!(database.told(), [freed("bob", Freed::Expired), granted("bob", 30_000)]);
}

#[test]
fn a_longer_lease_is_the_same_grant_and_a_release_ends_it_once() {
    let mut database = Database::new(RowsSettings::default());
    database.ask(0, take("alice"));
    let lease = Set::Until(Duration::from_millis(LEASE_MS));
    database.ask(4_000, Request::Update(change(vec![lease], Vec::new())));
    assert_eq!(database.told(), [granted("alice", 10_000), granted("alice", 14_000)]);
    // Nobody has taken it since its lease ran out.
    database.ask(15_000, free("alice"));
    database.ask(16_000, free("alice"));
    assert_eq!(database.told(), [freed("alice", Freed::Released)]);
    database.ask(17_000, take("bob"));
    assert_eq!(database.told(), [granted("bob", 27_000)]);
}

#[test]
fn a_change_is_on_disk_before_anybody_hears_of_it() {
    let mut database = Database::new(RowsSettings::default());
    database.tell(1, take("alice"));
    database.tell(2, take("bob"));
    database.tell(3, free("alice"));
    assert_eq!((&database.answers[..], &database.notes[..]), (&[][..], &[][..]));
    assert!(database.sync());
    assert_eq!(database.answers, [(1, row("alice", 10_000, 1))]);
    assert!(database.sync(), "what came meanwhile has an fsync of its own");
    let answers = [(1, row("alice", 10_000, 1)), (2, None), (3, row("alice", 0, 1))];
    assert_eq!(database.answers, answers);
    assert!(!database.sync());
    // The inputs 1 and 3 are the statements.
    assert_eq!(
        database.notes,
        [(1, granted("alice", 10_000)), (3, freed("alice", Freed::Released))]
    );
    database.tell(4, take("alice"));
    database.sync();
    database.tell(5, take("bob"));
    assert_eq!(database.answers.last(), Some(&(5, None)), "there is nothing to wait for");
}

#[test]
fn what_was_answered_survives_and_what_was_not_may() {
    let after = |end: fn(Database) -> Database| {
        let mut database = Database::new(RowsSettings::default());
        database.ask(0, take("alice"));
        database.ask(1_000, free("alice"));
        database.tell(1, take("bob"));
        let mut database = end(database);
        (database.told(), database.ask(3_000, take("carol")))
    };
    assert_eq!(after(Database::crash), (vec![granted("bob", 11_000)], None));
    assert_eq!(after(Database::lose_power), (Vec::new(), row("carol", 13_000, 2)));
}

#[test]
fn a_server_that_starts_writes_down_the_leases_that_still_run_and_no_others() {
    for (started_at_ms, notes) in [(9_000, vec![granted("alice", 10_000)]), (10_000, Vec::new())] {
        let mut database = Database::new(RowsSettings::default());
        database.ask(0, take("alice"));
        database.driven.at(started_at_ms - 1_000);
        let mut database = database.lose_power();
        assert_eq!(database.told(), notes);
        database.ask(10_000, take("bob"));
        let ends = notes.iter().map(|_| freed("alice", Freed::Expired));
        assert_eq!(database.told(), ends.chain([granted("bob", 20_000)]).collect::<Vec<_>>());
    }
}

#[test]
fn without_synchronous_commits_a_crash_takes_what_the_wal_writer_has_not_written() {
    for end in [Database::crash, Database::lose_power] {
        for is_written in [false, true] {
            let mut database = Database::new(asynchronous());
            database.tell(1, take("alice"));
            assert_eq!(database.answers, [(1, row("alice", 10_000, 1))], "at once");
            assert_eq!(database.timer_ms, Some(200));
            if is_written {
                database.give(Input::Timer(Server::WAL_WRITER));
                assert!(database.sync());
            }
            let mut database = end(database);
            let taken = if is_written { None } else { row("bob", 12_000, 1) };
            assert_eq!(database.ask(2_000, take("bob")), taken);
        }
    }
}

#[test]
fn the_wal_writer_comes_every_200_ms_if_there_is_something_to_write() {
    let mut database = Database::new(asynchronous());
    database.ask(30, take("alice"));
    assert_eq!(database.timer_ms.take(), Some(200));
    database.ask(150, free("alice"));
    assert_eq!(database.timer_ms, None, "it is on its way");
    database.give(Input::Timer(Server::WAL_WRITER));
    database.ask(200, take("bob"));
    assert_eq!(database.timer_ms.take(), Some(400));
    database.give(Input::Timer(Server::WAL_WRITER));
    database.ask(500, take("carol"));
    assert_eq!(database.timer_ms, None, "nothing has changed");
}

#[test]
fn a_log_that_ends_amid_a_record_is_read_up_to_there_and_goes_on_behind_it() {
    let mut database = Database::new(RowsSettings::default());
    database.ask(0, take("alice"));
    let whole = database.log().len();
    database.ask(1_000, free("alice"));
    for cut in whole..database.log().len() {
        let log = database.log()[..cut].to_vec();
        let mut database = Database::start(RowsSettings::default(), log, 2_000);
        assert_eq!(database.ask(3_000, free("alice")), row("alice", 3_000, 1), "{cut}");
        let mut database = database.lose_power();
        assert_eq!(database.ask(4_000, take("bob")), row("bob", 14_000, 2), "{cut}");
    }
}

#[test]
fn who_speaks_another_protocol_is_hung_up_on() {
    let mut database = Database::new(RowsSettings::default());
    let message = &Message::Number(1);
    database.give(Input::Message { connection: ConnectionId(7), message });
    assert_eq!(database.closed, [ConnectionId(7)]);
}

/// The same statements as `keeps` in `models/databases/rows/measure/postgres.py`, with the same answers.
#[test]
fn a_row_can_be_kept_for_a_while_after_its_release_and_extended_while_it_lasts() {
    let mut database = Database::new(RowsSettings::default());
    let is_own = |owner: &str| Condition::OwnerIs(Name::from(owner));
    let extend = |owner: &str| {
        let set = vec![Set::Until(Duration::from_millis(LEASE_MS))];
        Request::Update(change(set, vec![is_own(owner), Condition::Lasts]))
    };
    // The lock is to last for half of its lease at least.
    let release = || {
        let set = vec![Set::Sooner(Duration::from_millis(LEASE_MS / 2))];
        Request::Update(change(set, vec![is_own("alice")]))
    };
    let until_ms = |row: Option<Row>| row.map(|row| row.until.as_millis());
    database.ask(0, take("alice"));
    assert_eq!(until_ms(database.ask(1_000, extend("bob"))), None);
    assert_eq!(until_ms(database.ask(2_000, release())), Some(LEASE_MS / 2));
    assert_eq!(until_ms(database.ask(6_000, extend("alice"))), None, "the lock is over");
    database.ask(10_000, take("alice"));
    assert_eq!(until_ms(database.ask(16_000, release())), Some(16_000));
    assert_eq!(until_ms(database.ask(17_000, extend("alice"))), None);
    database.ask(20_000, take("alice"));
    assert_eq!(until_ms(database.ask(25_000, extend("alice"))), Some(35_000));
}
