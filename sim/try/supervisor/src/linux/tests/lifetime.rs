use std::io::{BufRead, BufReader};

use super::*;
use crate::linux::tracee::Tracee;

/// One child leaves the session, and one loses its parent.
const FAMILY: &str = "setsid sleep 500 & (sleep 500 &); sleep 5";

fn start_family() -> (Bench, ProgramId, Vec<i32>) {
    let mut bench = Bench::new(1);
    let program = bench.start(&shell(FAMILY));
    bench.run_to(seconds(1));
    let pids: Vec<_> = bench.supervisor.processes.keys().copied().collect();
    assert!(pids.len() >= 3 && pids.iter().all(is_alive));
    (bench, program, pids)
}

fn is_alive(pid: &i32) -> bool {
    Tracee(*pid).activity().is_some_and(|(state, _)| !matches!(state, 'Z' | 'X'))
}

#[test]
fn no_descendant_outlives_its_program_or_the_supervisor() {
    let (mut bench, program, pids) = start_family();
    bench.finish(program).unwrap();
    assert!(!pids.iter().any(is_alive));
    drop(bench);
    let (bench, _, pids) = start_family();
    drop(bench);
    assert!(!pids.iter().any(is_alive));
}

#[test]
#[allow(clippy::disallowed_methods, reason = "the kernel ends the children in real time")]
fn no_child_outlives_a_killed_supervisor() {
    const ROLE: &str = "SUPERVISOR_TEST_IS_KILLED";
    if std::env::var_os(ROLE).is_some() {
        let (_bench, _, pids) = start_family();
        println!("\npids {}", pids.iter().map(i32::to_string).collect::<Vec<_>>().join(" "));
        std::io::stdin().read_line(&mut String::new()).unwrap();
        return;
    }
    let mut command = Command::new(std::env::current_exe().unwrap());
    command.args(["no_child_outlives_a_killed_supervisor", "--nocapture"]).env(ROLE, "1");
    let mut victim = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
    let mut lines = BufReader::new(victim.stdout.take().unwrap()).lines().map(Result::unwrap);
    let line = lines.find(|line| line.starts_with("pids ")).unwrap();
    let pids: Vec<i32> = line.split(' ').flat_map(str::parse).collect();
    assert!(pids.iter().all(is_alive));
    victim.kill().unwrap();
    victim.wait().unwrap();
    for _ in 0..1000 {
        if !pids.iter().any(is_alive) {
            return;
        }
        std::thread::sleep(Duration::from_millis(10));
    }
    panic!("one of {pids:?} is alive");
}

#[test]
fn a_program_can_open_a_session_of_its_own() {
    assert_eq!(
        output(&python("import os; os.setsid(); print(os.getsid(0) == os.getpid())")),
        "True"
    );
}

#[test]
fn supervisors_leave_other_children_alone() {
    let mut other = shell("exit 3").spawn().unwrap();
    while is_alive(&(other.id() as i32)) {
        std::thread::yield_now();
    }
    let race = || output(&case(&["race"]));
    std::thread::scope(|scope| {
        let theirs = scope.spawn(race);
        assert_eq!(race(), theirs.join().unwrap());
    });
    assert_eq!(other.wait().unwrap().code(), Some(3));
}
