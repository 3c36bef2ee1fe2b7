//! Runs that end as soon as nothing can change their verdict.

use fencepost_core::machine::{DiskOperation, DiskToken};
use fencepost_core::process::Process;

use super::super::SimTime;
use super::*;

const LENGTH: Duration = Duration::from_secs(10);

/// Runs a client that sends one message each time it starts. The server syncs a file after each message,
/// and has something to do every 100 ms, for ever.
fn run(faults: Vec<Fault>, ends_when_decided: bool) -> Run {
    let mut world = world();
    let server = world.add_server("server", |_boot| {
        acts(|input, context| match input {
            Input::Started | Input::Timer(_) => context.set_timer(TimerId(0), ms(100)),
            Input::Message { .. } => {
                context.disk(DiskToken(0), DiskOperation::Sync { file: "file" });
            }
            Input::DiskDone(_) => context.note(remark("synced")),
            _ => {}
        })
    });
    world.add_client("client", move |boot| {
        Process::new(boot, move |host| async move {
            if let Ok(connection) = host.connect(server).await {
                connection.send(Message::Number(1));
            }
        })
    });
    world.inject(faults);
    if ends_when_decided {
        world.end_when_decided();
    }
    world.run(LENGTH).unwrap()
}

/// Checks that the run ends early, within half a second after the server has done all that a client
/// asked for at `last_ms`, and that it is the same as the whole run until then.
#[track_caller]
fn check(faults: Vec<Fault>, last_ms: u64) {
    let (whole, short) = (run(faults.clone(), false), run(faults, true));
    let timers = short.history.records().iter().filter(|one| one.event == Event::TimerFired);
    let until = timers.map(|record| record.at).max().unwrap();
    assert!((last_ms..last_ms + 500).contains(&until.as_millis()), "{until}");
    let begun = short.history.records().partition_point(|record| record.at <= until);
    assert_eq!(short.history.records()[..begun], whole.history.records()[..begun]);
    assert_eq!(only(&short, "server", "synced"), only(&whole, "server", "synced"));
    assert_eq!((short.simulated, short.history.end()), (LENGTH, SimTime::after(LENGTH)));
}

#[test]
fn a_run_ends_when_its_client_has_finished() {
    check(Vec::new(), 40);
}

#[test]
fn it_goes_on_if_a_fault_will_restart_the_client() {
    check(vec![fault(5000, 100, crash("client"))], 5140);
    check(vec![fault(20, 3000, power_loss("client"))], 3060);
    // These clients never come back.
    check(vec![for_ever(5000, crash("client"))], 40);
    check(vec![fault(5000, 60_000, crash("client"))], 40);
}

#[test]
fn it_goes_on_while_a_message_of_the_client_is_under_way_or_unread() {
    let held = Action::HoldMessage { from: "client".into(), to: "server".into(), message: None };
    check(vec![fault(5, 3000, held)], 3005);
    check(vec![fault(25, 2000, pause("server"))], 2025);
}

#[test]
fn it_goes_on_while_the_server_waits_for_its_disk() {
    let slow = Action::SlowDisk { node: "server".to_owned(), by: ms(4000) };
    check(vec![fault(5, 100, slow)], 4030);
}

#[test]
fn the_rest_of_the_plan_is_recorded_without_effect() {
    let run = run(vec![fault(8000, 1000, crash("server")), for_ever(9500, crash("server"))], true);
    let incidents =
        run.history.incidents().map(|(_, record)| (record.at.as_millis(), record.event));
    let [one, other] = [0, 1].map(super::super::history::FaultId);
    let expected = [
        (8000, Event::FaultBegan(one)),
        (9000, Event::FaultEnded(one)),
        (9500, Event::FaultBegan(other)),
    ];
    assert_eq!(incidents.collect::<Vec<_>>(), expected);
    assert_eq!((fired(&run, 0), fired(&run, 1)), ((false, 0), (false, 0)));
}
