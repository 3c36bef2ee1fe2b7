use super::*;

#[test]
fn the_machine_is_idle_and_has_the_virtual_clock() {
    let script = "sleep 60; cat /proc/loadavg; cut -d. -f1 /proc/uptime; grep btime /proc/stat";
    assert_eq!(output(&shell(script)), "0.00 0.00 0.00 1/1 1 1060 btime 1799999000");
    let calls = r#"#include <stdio.h>
        #include <sys/sysinfo.h>
        #include <sys/timex.h>
        #include <sys/vfs.h>
        int main() {
            struct sysinfo system; struct timex clock = {0}; struct statfs disk;
            sysinfo(&system); adjtimex(&clock); statfs("/", &disk);
            printf("%ld %d %ld %ld", system.loads[0], system.procs, system.totalram / 2 - system.freeram, disk.f_blocks / 2 - disk.f_bavail);
            printf(" %ld", clock.time.tv_sec);
        }"#;
    assert_eq!(output(&Command::new(compiled(calls))), format!("0 1 0 0 {WALL_CLOCK}"));
}

#[test]
fn the_files_with_measurements_are_the_same_in_each_run() {
    let script = "cat /proc/meminfo /proc/stat /proc/vmstat /proc/cpuinfo /proc/net/dev /proc/self/statm | cksum; \
        cut -d' ' -f1-24 /proc/self/stat; grep -h 'Pid\\|kB' /proc/self/status /proc/self/smaps_rollup";
    assert_eq!(output(&shell(script)), output(&shell(script)));
}

#[test]
fn a_program_with_a_sanitizer_runs_in_virtual_time() {
    let source = r#"#include <pthread.h>
        #include <stdio.h>
        #include <stdlib.h>
        #include <unistd.h>
        void *work(void *memory) { sleep(60); free(memory); return 0; }
        int main() {
            pthread_t thread;
            pthread_create(&thread, 0, work, malloc(9)); pthread_join(thread, 0);
            printf("%ld", time(0));
        }"#;
    for name in ["address", "thread", "leak", "undefined"] {
        let program = compiled_with(source, &[&format!("-fsanitize={name}")]);
        assert_eq!(output(&Command::new(program)), (WALL_CLOCK + 60).to_string(), "{name}");
    }
}
