//! What a client sends for its permit, and what it makes of the answers.

use super::*;
use crate::locks::Guarded;
use crate::locks::testing::Bench;
use crate::machine::NodeId;
use crate::model::resp::Reply;
use crate::note::{Note, ReleaseOutcome};

const SERVER: NodeId = NodeId(2);

/// A client that takes a permit and works for 20 s, or until it knows that its permit is lost.
fn client(change: impl FnOnce(&mut RedisSemaphoreSettings)) -> Bench {
    let mut settings = RedisSemaphoreSettings::default();
    change(&mut settings);
    let mut bench = Bench::new(|host| async move {
        let semaphore = Semaphore::new(host.clone(), SERVER, settings);
        let mut lock = Guarded::new(host.clone(), semaphore);
        let held = lock.acquire().await;
        // Whether it is lost or not, it is given back.
        let _ = host.timeout(Duration::from_secs(20), lock.lost()).await;
        lock.release(held).await;
    });
    bench.connected(0);
    bench
}

/// The only command that was sent, with the client's identifier apart.
fn only(bench: &mut Bench) -> (Vec<String>, String) {
    let mut commands = bench.commands();
    assert_eq!(commands.len(), 1, "{commands:?}");
    let mut command = commands.remove(0);
    let place = command.iter().position(|word| word.len() == 36).expect("a UUID");
    let identifier = command.remove(place);
    (command, identifier)
}

/// The words of a script that the client runs at this time.
fn script(now_ms: u64) -> Vec<String> {
    let now_ms = now_ms.to_string();
    ["EVALSHA", "1", "semaphore:stock", "2", "10000", &now_ms].map(str::to_owned).into()
}

fn outcome(bench: &Bench) -> Option<ReleaseOutcome> {
    bench.notes.iter().find_map(|note| match note {
        Note::Released { outcome, .. } => Some(*outcome),
        _ => None,
    })
}

fn is_lost(bench: &Bench) -> bool {
    bench.notes.iter().any(|note| matches!(note, Note::LockLost { .. }))
}

#[test]
fn a_client_adds_its_member_and_removes_it() {
    let mut bench = client(|settings| settings.refresh_interval = Some(Duration::ZERO));
    let (command, identifier) = only(&mut bench);
    assert_eq!(command, script(0));
    bench.reply(5, Reply::Int(1));
    assert!(bench.notes.iter().any(|note| matches!(note, Note::Permitted { permits: 2, .. })));
    bench.time(20_005);
    let (command, removed) = only(&mut bench);
    assert_eq!(
        (&command[..], removed),
        (&["ZREM", "semaphore:stock"].map(str::to_owned)[..], identifier)
    );
    bench.reply(20_006, Reply::Int(1));
    assert_eq!(outcome(&bench), Some(ReleaseOutcome::Removed));
}

#[test]
fn a_client_without_a_permit_tries_again_and_begins_anew_after_its_time() {
    let mut bench = client(|settings| settings.acquire_timeout = Duration::from_millis(15));
    let (_, first) = only(&mut bench);
    bench.reply(2, Reply::Int(0));
    bench.time(12);
    assert_eq!(only(&mut bench), (script(12), first.clone()));
    bench.reply(13, Reply::Int(0));
    bench.time(23);
    assert_eq!(bench.commands(), [[""; 0]; 0], "acquire() has thrown");
    bench.time(24);
    let (command, second) = only(&mut bench);
    assert_eq!(command, script(24));
    assert_ne!(first, second, "a new object has a new identifier");
}

#[test]
fn a_script_without_an_answer_is_sent_again_for_the_same_member() {
    let mut bench = client(|_| {});
    let first = only(&mut bench);
    bench.reset(1);
    // 50 ms, and up to 200 ms more.
    bench.time(251);
    bench.connected(252);
    assert_eq!(only(&mut bench), first, "with the time of the first attempt");
}

#[test]
fn a_permit_is_refreshed_until_it_is_gone() {
    for on_lost in [Reaction::Stops, Reaction::GoesOn] {
        let mut bench = client(|settings| settings.on_lost = on_lost);
        let (_, identifier) = only(&mut bench);
        bench.reply(5, Reply::Int(1));
        bench.time(8_005);
        bench.connected(8_006);
        assert_eq!(only(&mut bench), (script(8_005), identifier.clone()));
        bench.reply(8_007, Reply::Int(1));
        bench.time(16_005);
        assert_eq!(only(&mut bench), (script(16_005), identifier));
        assert!(!is_lost(&bench));
        bench.reply(16_006, Reply::Int(0));
        assert_eq!(is_lost(&bench), on_lost == Reaction::Stops);
        assert_eq!(outcome(&bench).is_some(), on_lost == Reaction::Stops, "it stops at once");
        bench.time(20_005);
        assert_eq!(outcome(&bench), Some(ReleaseOutcome::NotHeld));
        assert_eq!(bench.commands(), [[""; 0]; 0], "a client that knows of its loss sends nothing");
    }
}
