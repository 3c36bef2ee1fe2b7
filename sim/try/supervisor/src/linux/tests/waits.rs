use super::*;

#[test]
fn time_outs_end_at_their_virtual_time() {
    assert_eq!(output(&case(&["time_outs"])), "read=1@40 select=0@70 epoll=0@90");
}

#[test]
fn small_writes_arrive_without_a_real_delay() {
    assert_eq!(output(&case(&["small_writes"])), "late=0@0");
}

#[test]
fn an_alarm_interrupts_or_restarts_a_wait() {
    assert_eq!(output(&case(&["alarms"])), "left=8@20 poll=-1@50 poll=0@90 restarted=1@110");
}

#[test]
fn a_pending_real_time_signal_arrives_when_a_wait_unblocks_it() {
    assert_eq!(output(&case(&["pending_signal"])), "signal=63@10 timed=1@30");
}

#[test]
fn a_parent_stops_continues_and_kills_its_child() {
    assert_eq!(
        output(&case(&["children"])),
        "tick=0@20 tick=0@70 same=1@80 signal=15@80 gone=-1@80 system=7@90"
    );
}

#[test]
fn threads_are_cancelled_and_joined_and_outlive_the_main_thread() {
    let mut bench = Bench::new(1);
    let program = bench.start(&case(&["thread_ends"]));
    assert_eq!(bench.finish(program).unwrap(), "cancelled=1@10 joined=1@20");
    assert_eq!(bench.supervisor.now().as_secs(), 4);
    assert!(bench.supervisor.status(program).unwrap().success());
}

#[test]
fn a_semaphore_wakes_another_process() {
    assert_eq!(output(&case(&["shared_semaphore"])), "taken=0@50");
}

#[test]
fn a_timer_descriptor_counts_its_expirations() {
    assert_eq!(
        output(&case(&["timer_descriptor"])),
        "first=1@30 missed=2@55 poll=1@60 stopped=0@80"
    );
}

#[test]
fn a_posix_timer_starts_threads_or_sends_a_signal() {
    assert_eq!(output(&case(&["posix_timer"])), "value=7@10 value=7@30 pause=-1@70");
}

#[test]
fn a_file_lock_passes_from_one_program_to_another() {
    for kind in ["flock", "fcntl"] {
        let file = Scratch::new(kind);
        let mut bench = Bench::new(1);
        bench.start(&case(&["file_lock", kind, &file.0]));
        bench.run_to(seconds(1));
        let second = bench.start(&case(&["file_lock", kind, &file.0]));
        assert_eq!(bench.finish(second).unwrap(), "locked=0@20");
        assert_eq!(bench.supervisor.unrepeatable(), [""; 0]);
    }
}

#[test]
fn a_write_to_a_full_pipe_or_socket_waits_for_the_reader() {
    for arguments in [&["full_pipe"][..], &["full_pipe", "socket"]] {
        assert_eq!(output(&case(arguments)), "right=300000@20 wrote=300000@20");
    }
}

#[test]
fn a_write_to_a_full_terminal_loses_nothing() {
    let expected = format!("{}y{}wrote=50001@0", "x".repeat(30_000), "x".repeat(20_000));
    assert_eq!(output(&case(&["print_much"])), expected);
}

#[test]
fn a_priority_inheriting_mutex_waits_in_virtual_time() {
    assert_eq!(output(&case(&["inheriting_mutex"])), "locked=0@40");
}

#[test]
fn a_call_that_sleeps_in_the_kernel_ends_on_time_and_is_reported() {
    let pipe = Scratch::new("pipe");
    let mut bench = Bench::new(1);
    let program = bench.start(&case(&["named_pipe", &pipe.0]));
    assert_eq!(bench.finish(program).unwrap(), "read=1@30");
    assert_eq!(
        bench.supervisor.unrepeatable(),
        ["A thread has slept in the kernel, in system call 257."]
    );
}

#[test]
fn a_shell_kills_waits_and_times_out() {
    let script = "sleep 50 & sleep 1; kill $!; wait $! 2> /dev/null; echo $?
        timeout 2 sleep 50; echo $?; date +%s; [ -d /proc/$$ ] && cat /proc/$$/comm";
    assert_eq!(output(&shell(script)), "143 124 1800000003 sh");
}

#[test]
fn python_runs_subprocesses_and_a_pool() {
    let script = "
import multiprocessing, subprocess, time
try: subprocess.run(['sleep', '50'], timeout=2)
except subprocess.TimeoutExpired: print(int(time.time()) % 100)
with multiprocessing.get_context('fork').Pool(2) as pool: pool.map(time.sleep, [3, 3])
print(int(time.time()) % 100)";
    assert_eq!(output(&python(script)), "2 5");
}

#[test]
fn programs_take_turns_in_an_sqlite_database() {
    let database = Scratch::new("sqlite");
    let mut command = python(
        "
import sqlite3, sys, time
base = sqlite3.connect(sys.argv[1], timeout=60, isolation_level=None)
base.execute('begin exclusive')
base.execute('create table if not exists turns (x)')
base.execute('insert into turns values (1)')
print(int(time.time()) % 100, *base.execute('select count(*) from turns').fetchone())
time.sleep(5)
base.execute('commit')",
    );
    command.arg(&database.0);
    let mut bench = Bench::new(1);
    bench.start(&command);
    bench.run_to(seconds(1));
    let second = bench.start(&command);
    assert_eq!(bench.finish(second).unwrap(), "5 2");
}
