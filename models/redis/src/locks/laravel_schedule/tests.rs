//! What a server asks for before it runs a command.

use super::*;
use crate::locks::Guarded;
use crate::locks::testing::Bench;
use crate::machine::NodeId;

const SERVER: NodeId = NodeId(2);
const KEY: &str = "framework/schedule-order";
/// 01:02:00.
const STARTS_MS: u64 = 3_720_000;
const OK: Reply = Reply::Status(Bytes::from_static(b"OK"));

/// A server that wants to run a command at that time, which takes a second.
fn server(change: impl FnOnce(&mut LaravelScheduleSettings)) -> Bench {
    let mut settings = LaravelScheduleSettings::default();
    change(&mut settings);
    let mut bench = Bench::new(move |host| async move {
        host.sleep(Duration::from_millis(STARTS_MS)).await;
        let lock = LaravelSchedule::new(host.clone(), SERVER, settings);
        let mut lock = Guarded::new(host.clone(), lock);
        if let Some(held) = lock.acquire_within(Some(Duration::ZERO)).await {
            host.note(Note::Remark { text: "runs".to_owned() });
            host.sleep(Duration::from_secs(1)).await;
            lock.release(held).await;
        }
    });
    bench.time(STARTS_MS);
    bench.connected(STARTS_MS);
    bench
}

/// Answers one command after the other. Returns the commands, without their values.
fn answer(bench: &mut Bench, answers: &[Reply]) -> Vec<String> {
    let (mut commands, mut now) = (Vec::new(), STARTS_MS);
    for answer in answers {
        let words = bench.commands().concat();
        commands
            .push(words.into_iter().filter(|word| word.len() != 40).collect::<Vec<_>>().join(" "));
        bench.reply(now, answer.clone());
        now += 1;
        bench.time(now);
    }
    commands
}

fn runs(bench: &Bench) -> bool {
    let is_said = |note: &Note| matches!(note, Note::Remark { text } if text == "runs");
    bench.notes.iter().any(is_said)
}

#[test]
fn a_server_takes_and_gives_back_the_event_mutex_before_it_takes_it_to_run() {
    let mut bench = server(|s| s.on_one_server = true);
    let commands = answer(&mut bench, &[OK, Reply::Int(1), OK, OK]);
    let mutex = format!("SET {KEY} EX 86400 NX");
    let expected =
        [&*mutex, &format!("EVALSHA 1 {KEY}"), &format!("SET {KEY}0102 EX 3600 NX"), &mutex];
    assert_eq!(commands, expected);
    assert!(runs(&bench));
    bench.time(STARTS_MS + 1_010);
    assert_eq!(bench.commands(), [["DEL", KEY]]);
}

#[test]
fn any_lock_that_is_taken_makes_it_skip_the_command() {
    for answers in [
        vec![Reply::Nil],
        vec![OK, Reply::Int(1), Reply::Nil],
        vec![OK, Reply::Int(1), OK, Reply::Nil],
    ] {
        let mut bench = server(|s| s.on_one_server = true);
        answer(&mut bench, &answers);
        bench.time(STARTS_MS + 60_000);
        assert_eq!(bench.commands(), [[""; 0]; 0], "it does not ask again");
        assert!(!runs(&bench));
    }
}

#[test]
fn a_look_that_reads_takes_no_lock() {
    let mut bench = server(|s| s.probe = Probe::Reads);
    let expected = [format!("GET {KEY}"), format!("SET {KEY} EX 86400 NX")];
    assert_eq!(answer(&mut bench, &[Reply::Nil, OK]), expected);
    assert!(runs(&bench));
}

#[test]
fn a_command_that_may_overlap_itself_leaves_the_key_of_its_minute() {
    let mut bench = server(|s| {
        (s.without_overlapping, s.on_one_server) = (LaravelScheduleSettings::OVERLAPS, true);
    });
    assert_eq!(answer(&mut bench, &[OK]), [format!("SET {KEY}0102 EX 3600 NX")]);
    assert!(runs(&bench));
    bench.time(STARTS_MS + 1_010);
    assert_eq!(bench.commands(), [[""; 0]; 0]);
    let is_belief = |note: &Note| matches!(note, Note::Acquiring { .. } | Note::Acquired { .. });
    assert!(!bench.notes.iter().any(is_belief), "no server holds that key");
}
