//! `fencepost try` does not pass if a simulated server lacked something, or if a setting had no effect.

use std::fs;

use serde_json::Value;

use super::folder;
use super::try_defaults::{own_program, worker};
use super::try_plans::{answer, tried};
use super::try_program::worker_path;
use super::try_search::code;

#[track_caller]
fn assert_inconclusive(report: &Value, cause: &str) {
    assert_eq!(report["level"], "not-judged", "{cause}: {report:#}");
    assert!(report["doubts"].to_string().contains(cause), "{cause}: {report:#}");
}

/// The sale is correct. `CANCEL` stands for a cancellation, whose error the program ignores.
const CANCELS: &str = "
if command == 'setup': client.command('SET', 'sold', 0); sys.exit()
if command == 'verify': client.command('GET', 'sold'); sys.exit()
for turn in range(4):
    lock = client.lock('lock', 3); lock.acquire(); time.sleep(0.1)
    client.command('INCR', 'sold'); lock.release(); time.sleep(0.15)
try: CANCEL
except OSError: pass";

#[test]
fn a_missing_command_or_library_is_named_however_the_program_hides_the_error() {
    for (cancel, name) in [
        ("client.eval(\"redis.call('RPUSH', 'log', cmsgpack.pack({1}))\", 0)", "`cmsgpack`"),
        ("client.eval(\"redis.pcall('PFADD', KEYS[1], 1) return 0\", 1, 'seen')", "`PFADD`"),
        ("client.eval('pcall(function() return bit.band(1, 1) end)', 0)", "`bit`"),
        ("client.command('FUNCTION', 'LOAD', 'x')", "`FUNCTION LOAD`"),
        ("client.command('JSON.SET', 'cart', '$', 1)", "`JSON.SET`"),
    ] {
        let report =
            own_program("lacks", &["--assume=everyday"], &CANCELS.replace("CANCEL", cancel));
        assert_inconclusive(&report, &format!("lacks {name}"));
    }
    let probes = CANCELS.replace("CANCEL", "client.command('WAITAOF', 0, 0, 0)");
    assert_eq!(own_program("lacks", &["--faults=none"], &probes)["level"], "holds");
}

#[test]
fn a_program_that_dies_of_a_missing_command_is_inconclusive() {
    assert_inconclusive(&code("", "client.command('PFADD', 'seen', 1)"), "lacks `PFADD`");
}

#[test]
fn a_command_that_is_missing_only_after_a_fault_counts_too() {
    let text = "
if command == 'setup': client.command('SET', 'sold', 0); sys.exit()
if command == 'verify': client.command('GET', 'sold'); sys.exit()
for turn in range(12):
    lock = client.lock('lock', 1); lock.acquire(); began = time.monotonic()
    client.command('GET', 'sold'); time.sleep(0.1); client.command('INCR', 'sold'); lock.release()
    if time.monotonic() - began > 1: client.eval(\"redis.pcall('PFADD', 'slow', 1)\", 0)
    time.sleep(0.15)";
    assert_eq!(own_program("lacks-later", &["--faults=none"], text)["level"], "holds");
    assert_inconclusive(&own_program("lacks-later", &["--faults=pause"], text), "lacks `PFADD`");
}

#[test]
fn one_seed_with_a_missing_command_makes_the_hunt_inconclusive() {
    let sometimes = "os.urandom(1)[0] < 12 and client.eval(\"redis.pcall('PFADD', 'seen', 1)\", 0)";
    let report = code("--faults none --seeds 0..6", &worker("pass", sometimes, true));
    assert_inconclusive(&report, "lacks `PFADD`");
    assert_eq!(report["seeds"], 6, "the first seed has to lack nothing: {report:#}");
}

#[test]
fn a_request_that_the_simulated_zookeeper_lacks_is_named() {
    let folder = folder("zookeeper-lacks");
    let text = fs::read_to_string(worker_path().with_file_name("queuer.py")).expect("a program");
    let who_am_i = "def sell() -> int:\n    Session().exchange(pack('>ii', 1, 107))";
    fs::write(folder.join("queuer.py"), text.replace("def sell() -> int:", who_am_i))
        .expect("a folder");
    let report =
        answer(tried("--on zookeeper --faults none -- QUEUER versioned").current_dir(folder));
    assert_inconclusive(&report, "lacks `whoAmI`");
}

#[test]
fn a_setting_without_effect_is_no_pass() {
    let sells = CANCELS.replace("CANCEL", "pass");
    let run = |options: &str| {
        own_program("unused", &Vec::from_iter(options.split(' ').chain(["--faults=none"])), &sells)
    };
    let evicts = "--set=maxmemory=10mb --set=maxmemory-policy=allkeys-lru";
    for (options, cause) in [
        ("--stock=50", "`--stock` had no effect"),
        ("--set=maxmemory-policy=allkeys-lru", "has no effect without `maxmemory`"),
        (evicts, "never evicted"),
    ] {
        assert_inconclusive(&run(options), cause);
    }
    assert_eq!(run("--stock=10 --set=maxmemory=10mb")["level"], "holds");
    let hunt = code(
        "--faults none --seeds 2 --set maxmemory-policy=allkeys-lru",
        &worker("pass", "pass", true),
    );
    assert_inconclusive(&hunt, "has no effect without `maxmemory`");
    let fills = "client.command('SET', os.urandom(8).hex(), 'x' * 900_000, 'EX', 1)";
    let options = "--faults none --set maxmemory=3mb --set maxmemory-policy=volatile-ttl";
    let report = code(options, &worker("pass", fills, true));
    assert_eq!(report["level"], "holds", "{report:#}");
}

#[test]
fn servers_that_the_user_chose_and_no_copy_used_are_no_pass() {
    let takes = "while shop('POST', '/take') and int(shop('GET', '/stock')): time.sleep(0.1)";
    assert_eq!(code("--faults none", takes)["level"], "holds");
    assert_inconclusive(&code("--faults none --on sentinel", takes), "no copy used the simulated");
}
