//! What `fencepost try` decides by itself: which keys are locks, whether `--verify` proves anything,
//! which outages it injects, and what it shows without a proven cause.

use std::fs;
use std::path::Path;

use fencepost_scale::{first, is_nightly};
use serde_json::Value;

use super::try_plans::{answer, tried};
use super::try_program::python_command;
use super::try_search::code;
use super::{folder, json, stdout};

/// A job under a correct lock. `BEFORE` and `AFTER` stand for further lines.
const WORKER: &str = "left = 1\nwhile left:\n BEFORE\n lock = client.lock('lock', 3); lock.acquire(); ACQUIRED\n \
    left = sell(0.2); RELEASED; lock.release()\n AFTER\n time.sleep(0.15)";

pub fn worker(before: &str, after: &str, has_lines: bool) -> String {
    let line = |word| if has_lines { format!("print('fencepost: {word}')") } else { "pass".into() };
    let text = WORKER.replace("BEFORE", before).replace("AFTER", after);
    text.replace("ACQUIRED", &line("acquired")).replace("RELEASED", &line("released"))
}

/// Tries a design of `tests/real/random_programs/sales.py`.
fn sale(options: &str, design: &str) -> Value {
    let program = |command: &str| {
        format!(
            "python3 -SB sale.py {command} form=worker items=one lock=script store=redis work=200 stock=15 flaw=none {design}"
        )
    };
    let mut command = python_command(&["try", "--copies=2", "--repeat=1", "--format=json"]);
    command.args(options.split_whitespace());
    command.args(["setup", "verify"].map(|it| format!("--{it}={}", program(it))));
    command.arg("--").args(program("run").split_whitespace());
    let folder =
        Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/real/random_programs/program");
    answer(command.current_dir(folder))
}

/// Tries a program that gets `setup`, `verify` or `work` as `command`, and has a `client` of Redis.
pub fn own_program(name: &str, options: &[&str], text: &str) -> Value {
    let folder = folder(name);
    let head = "import os, sqlite3, sys, time, minimal\ncommand = sys.argv[1]\n\
        client = minimal.from_url(os.environ['REDIS_URL'], 5)\n";
    fs::write(folder.join("own.py"), format!("{head}{text}")).expect("a folder");
    let mut command = python_command(&["try", "--copies=2", "--repeat=1", "--format=json"]);
    command.args(["setup", "verify"].map(|it| format!("--{it}=python3 -SB own.py {it}")));
    command.args(options).args(["--", "python3", "-SB", "own.py", "work"]);
    let gate = Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/real/gate");
    answer(command.env("PYTHONPATH", gate).current_dir(folder))
}

fn rows(report: &Value) -> Vec<&str> {
    let rows = report["collision"]["rows"].as_array().into_iter().flatten();
    rows.filter_map(|it| it["text"].as_str()).collect()
}

#[test]
fn a_cache_an_idempotency_key_and_a_rate_limit_are_no_locks() {
    for (before, after) in first(
        1,
        [
            (
                "client.command('EXISTS', 'price') or client.command('SET', 'price', 25, 'NX', 'EX', 300)",
                "os.urandom(1)[0] % 3 or client.command('DEL', 'price')",
            ),
            ("client.command('SET', f'seen:{os.urandom(4).hex()}', 1, 'NX', 'EX', 300)", "pass"),
            (
                "client.command('SET', 'rate', 0, 'NX', 'EX', 1); client.command('INCR', 'rate')",
                "pass",
            ),
        ],
    ) {
        for has_lines in [false, true] {
            let report = code("--faults none", &worker(before, after, has_lines));
            assert_eq!(report["level"], "holds", "{before}, {has_lines}: {report:#}");
            assert_eq!(report["warnings"].to_string(), "[]");
            // The only note is about the missing lines.
            let notes = report["notes"].as_array().expect("a list");
            assert_eq!(notes.len(), usize::from(!has_lines), "{report:#}");
        }
        let report = code("--faults pause", &worker(before, after, false));
        assert_eq!(report["collision"]["mistake"], "lock-lost", "{before}: {report:#}");
    }
}

#[test]
fn a_verify_passes_only_if_it_reads_the_file_that_the_copies_wrote() {
    let folder = folder("old-file");
    fs::create_dir_all(folder.join("old")).expect("a folder");
    fs::write(folder.join("old/sales"), "1\n").expect("a folder");
    fs::write(folder.join("old/books.py"), "open(__file__[:-8] + 'sales').read()")
        .expect("a folder");
    let gate = Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/real/gate");
    let work = "import os, time, minimal\nclient = minimal.from_url(os.environ['REDIS_URL'], 5)\n\
        for _ in range(4):\n lock = client.lock('a', 3); lock.acquire(); print('fencepost: acquired')\n \
        time.sleep(0.2); print(1, file=open('sales', 'a')); print('fencepost: released'); lock.release(); time.sleep(0.2)";
    for (verify, exit_code) in [("true", 4), ("python3 -SB old/books.py", 4), ("cat sales", 0)] {
        let options =
            ["try", "--copies=2", "--faults=none", "--setup=: > sales", "--verify", verify];
        let mut command = python_command(&options);
        command.args(["--", "python3", "-SB", "-c", work]).env("PYTHONPATH", &gate);
        let output = command.current_dir(&folder).output().expect("starts");
        assert_eq!(output.status.code(), Some(exit_code), "{verify}: {}", stdout(&output));
        assert_eq!(stdout(&output).contains("read nothing that the copies wrote"), exit_code == 4);
    }
}

#[test]
fn a_verify_passes_only_if_it_reads_a_key_that_the_copies_wrote() {
    let read = |key| {
        format!(
            "--faults none --setup 'SELLER fill' --verify \"python3 -SB -c 'import os, minimal; \
             minimal.from_url(os.environ[\\\"REDIS_URL\\\"], 5).command(\\\"GET\\\", \\\"{key}\\\")'\" -- env SELLER work"
        )
    };
    for (key, level) in [("sold", "holds"), ("other", "not-judged"), ("lock", "not-judged")] {
        let report = answer(tried(&read(key)).env("PYTHONPATH", "../../../tests/real/gate"));
        assert_eq!(report["level"], level, "{key}: {report:#}");
    }
}

#[test]
fn a_server_whose_protocol_only_looks_like_redis_gets_its_verdict() {
    for (server, verify, work, level) in [
        ("server", "python3 -S counter.py verify", "locked", "holds"),
        ("server bare", "python3 -S counter.py verify", "locked", "holds"),
        ("server", "python3 -S counter.py verify", "unlocked", "loses-data"),
        ("server", "python3 -S seller.py fill", "locked", "not-judged"),
    ] {
        let report = answer(&mut tried(&format!(
            "--faults none --with 'counter:47311=python3 -S counter.py {server}' --verify '{verify}' -- python3 -S counter.py {work}"
        )));
        assert_eq!(report["level"], level, "{server}, {verify}, {work}: {report:#}");
        assert!(level == "not-judged" || report.get("untested").is_none(), "{report:#}");
    }
}

#[test]
fn a_plain_try_finds_a_watchdog_that_renews_for_a_hung_holder() {
    let text = "
import threading
orders = minimal.from_url('redis://127.0.0.1:27180', TIMEOUT)
if command == 'setup': orders.command('SET', 'sold', 0); sys.exit()
if command == 'verify': orders.command('GET', 'sold'); sys.exit()
def renew(lock, done):
    script = \"if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('PEXPIRE', KEYS[1], 9000) end\"
    while not done.wait(3):
        try: client.eval(script, 1, 'lock', lock.me)
        except OSError: pass
for _ in range(40):
    lock, done = client.lock('lock', 9), threading.Event()
    try:
        while not lock.acquire(0): time.sleep(1)
        threading.Thread(target=renew, args=[lock, done], daemon=True).start()
        try: time.sleep(0.1); orders.command('INCR', 'sold')
        finally: lock.release()
    except OSError: pass
    done.set(); time.sleep(1)";
    let orders = "--with=orders:27180=redis-server --port 27180 --bind 127.0.0.1 --dir {data}";
    let report = own_program("hangs", &[orders], &text.replace("TIMEOUT", "None"));
    assert_eq!(report["collision"]["mistake"], "no-timeout", "{report:#}");
    assert_eq!(report["groups"][0]["level"], "holds", "{report:#}");
    assert_eq!(report["groups"][2]["level"], "gets-stuck", "{report:#}");
    if is_nightly() {
        let report = own_program("hangs", &[orders], &text.replace("TIMEOUT", "5"));
        assert_eq!(report["level"], "holds", "{report:#}");
    }
}

#[test]
fn a_plain_try_has_the_outages_of_its_servers() {
    // One script needs no lock, so only a lost write harms it.
    let lines = "while client.eval(\"if redis.call('INCR', KEYS[1]) <= 40 then return 1 end\", 1, 'sold'):\n \
        print(1, file=open('SALES', 'a')); time.sleep(0.2)";
    let sales = folder("plain-outages").join("sales");
    let file = sales.to_str().expect("a path");
    let program = format!(
        "import os, time, minimal\nclient = minimal.from_url(os.environ['REDIS_URL'], 5)\nwhile True:\n try:\n  {}\n  break\n except OSError: time.sleep(0.5)",
        lines.replace("SALES", file).replace('\n', "\n  ")
    );
    let run = |options: &[&str]| {
        let mut command = python_command(&["try", "--copies=2", "--repeat=1", "--format=json"]);
        command.args([
            format!("--setup=: > {file}"),
            format!("--verify=test $(wc -l < {file}) -le 40"),
        ]);
        command.args(options).args(["--", "python3", "-SB", "-c", &program]);
        let gate = Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/real/gate");
        json(&command.env("PYTHONPATH", gate).output().expect("starts"))
    };
    let report = run(&[]);
    assert_eq!(report["level"], "loses-data", "{report:#}");
    assert_eq!(report["groups"][1]["level"], "loses-data", "{report:#}");
    if is_nightly() {
        let report = run(&["--set=backend.persistence=aof-always"]);
        assert_eq!(report["groups"][1]["level"], "holds", "{report:#}");
    }
}

#[test]
fn a_split_brain_with_a_replica_on_each_side_defeats_wait() {
    let plan = folder("split-brain").join("plan.json");
    let tried = |options: &str| {
        let mut command = python_command(&["try", "--repeat=1", "--format=json"]);
        command.args(options.split(' ')).arg(&plan);
        command.args(["--", "python3", "-SB", "-c", include_str!("waiter.py")]);
        let gate = Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/real/gate");
        answer(command.env("PYTHONPATH", gate))
    };
    let servers = "--on=sentinel --set=backend.replicas=3 --set=down-after-milliseconds=3000";
    let report = tried(&format!("{servers} --copies=2 --faults=master-cut-off --save-plan"));
    let saved = fs::read_to_string(&plan).expect("a plan");
    assert!(saved.contains("a replica and the holder stay"), "{saved}");
    assert_eq!([&report["level"], &tried("--plan")["level"]], ["loses-data"; 2], "{report:#}");
}

#[test]
fn a_request_that_always_fails_ends_the_search_with_its_error_and_the_output() {
    for (command, named) in [
        ("'EVAL', \\\"return redis.call('PFADD', KEYS[1], 1)\\\", 1, 'seen'", "PFADD"),
        ("'LPUSH', 'left', 1", "WRONGTYPE"),
    ] {
        let work = format!(
            "import os, time, minimal\nwhile True:\n try: minimal.from_url(os.environ['REDIS_URL'], 5).command({command})\n \
             except OSError: print('the order has failed')\n time.sleep(0.1)"
        );
        let hooks = "--setup 'SELLER fill' --verify 'SELLER books'";
        let mut command = tried(&format!("--assume everyday {hooks} -- python3 -SB -c \"{work}\""));
        let report = answer(command.env("PYTHONPATH", "../../../tests/real/gate"));
        assert_eq!(report["level"], "not-judged", "{report:#}");
        assert!(report["doubts"][0]["cause"].to_string().contains(named), "{report:#}");
        assert!(report["copies"].to_string().contains("the order has failed"), "{report:#}");
        assert_eq!(report["groups"].to_string(), "[]");
    }
}

#[test]
fn a_report_without_a_cause_shows_the_write_that_raised_the_stock_and_no_fix() {
    let report = sale("--faults none", "feature=reload work=400 flaw=overwrites-at-start");
    assert_eq!(report["level"], "loses-data", "{report:#}");
    let has_row = |part| rows(&report).iter().any(|it| it.starts_with(part));
    assert!(has_row("SET stock 15") && has_row("EVAL"), "{report:#}");
    assert!(report["collision"]["summary"].to_string().contains("raised `stock`"), "{report:#}");
    assert_eq!(report["collision"]["fix"], Value::Null);
    assert_eq!(sale("--faults none", "feature=reload")["level"], "holds");
}

#[test]
fn no_lost_item_hides_a_surplus_and_a_warm_up_meets_its_rivals() {
    for (feature, flaw, shown) in first(
        1,
        [
            ("compensation", "gives-back-after-any-error", "INCR stock"),
            ("compensation", "undoes-a-lost-deduction", "INCR stock"),
            ("cancellation", "cancels-twice", "INCR stock"),
            ("reload", "overwrites-at-start", "SET stock"),
        ],
    ) {
        let design = format!("feature={feature} stock=1000 work=60");
        let report = sale("--assume everyday", &format!("{design} flaw={flaw}"));
        assert_eq!(report["level"], "loses-data", "{flaw}: {report:#}");
        assert!(rows(&report).iter().any(|it| it.starts_with(shown)), "{flaw}: {report:#}");
        assert_eq!(report["collision"]["fix"], Value::Null, "{flaw}: {report:#}");
        assert_eq!(sale("--assume everyday", &design)["level"], "holds", "{feature}");
    }
}

#[test]
fn a_reload_does_not_rest_on_the_read_of_an_earlier_sale() {
    for flaw in first(1, ["overwrites-at-start", "drops-and-reloads"]) {
        let design = format!("lock=lease loser=refused stock=1000 feature=reload flaw={flaw}");
        let report = sale("--assume everyday", &design);
        assert_eq!(report["level"], "loses-data", "{report:#}");
        assert_eq!(report["collision"]["mistake"], Value::Null, "{report:#}");
    }
}

#[test]
fn no_later_reload_hides_a_surplus() {
    let report = sale("--assume everyday", "stock=1000 feature=reload flaw=drops-and-reloads");
    assert_eq!(report["level"], "loses-data", "{report:#}");
    assert!(report["collision"]["summary"].to_string().contains("raised `stock`"), "{report:#}");
    assert_eq!(report["collision"]["fix"], Value::Null, "{report:#}");
}

#[test]
fn a_verify_that_asks_for_all_the_work_does_not_fail_by_an_end_after_a_refill() {
    let text = "
if command == 'setup': client.command('SET', 'stock', 9); sys.exit()
if command == 'verify': sys.exit(not all(client.command('EXISTS', it) for it in ['stock', 'done']))
for turn in range(40):
    client.command('DECR', 'stock')
    if turn % 3 == 2: client.command('SET', 'stock', 9)
    time.sleep(0.2)
client.command('SET', 'done', 1)";
    let report = own_program("refill", &["--faults=pause"], text);
    assert_eq!(report["level"], "holds", "{report:#}");
}

#[test]
fn the_data_in_a_file_tells_a_lock_that_only_expires_from_a_rate_limit() {
    let text = "
db = sqlite3.connect('shop.db', isolation_level=None)
db.execute('PRAGMA synchronous = off')
if command == 'setup':
    db.executescript('DROP TABLE IF EXISTS shop; CREATE TABLE shop AS SELECT 40 items, 0 sold'); sys.exit()
if command == 'verify': sys.exit(db.execute('SELECT items + sold FROM shop').fetchall() != [(40,)])
items = 1
while items > 0:
    if client.command('SET', 'key', 1, 'NX', 'PX', 2000):
        [(items,)] = db.execute('SELECT items FROM shop').fetchall()
        time.sleep(0.1)
        db.execute(f'UPDATE shop SET items = LEFT - 1, sold = sold + 1 WHERE items > 0')
    time.sleep(0.3)";
    for (left, level) in [("{items}", "loses-data"), ("items", "holds")] {
        let report = own_program("only-expires", &["--faults=pause"], &text.replace("LEFT", left));
        assert_eq!(report["level"], level, "{report:#}");
    }
}

#[test]
fn a_pass_says_what_redis_has_kept_in_its_restarts() {
    let text = "
if command == 'setup': SETUP; open('sales', 'w'); sys.exit()
if command == 'verify': open('sales').read(); sys.exit()
for _ in range(20):
    try:
        lock = client.lock('lock', 3); lock.acquire(); print('fencepost: acquired')
        time.sleep(0.2); print(1, file=open('sales', 'a'))
        print('fencepost: released'); lock.release()
    except OSError: pass
    time.sleep(0.3)";
    let fills = "client.command('SET', 'price', 25)";
    for (setup, setting, kind) in first(
        2,
        [
            ("pass", "hz=10", "without persistence"),
            (fills, "hz=10", "loads its last snapshot"),
            (fills, "save=\"\"", "without persistence"),
            (fills, "persistence=aof-always", "loads its append-only file"),
        ],
    ) {
        let setting = format!("--set=backend.{setting}");
        let options = ["--faults=restart", "--accept=overlaps", &setting];
        let report = own_program("kind-of-restart", &options, &text.replace("SETUP", setup));
        let notes = report["notes"].to_string();
        assert!(notes.contains(kind) && notes.matches("The restarts").count() == 1, "{report:#}");
    }
}

#[test]
fn a_report_of_a_stuck_queue_shows_the_first_znode_and_the_last_requests_of_its_owner() {
    let folder = folder("first-znode");
    let source = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/program/queuer.py");
    // The third job waits for a znode that does not exist, and its session lives on.
    let waits = "    while own.endswith(b'2'):\n        session.call(GET_CHILDREN, sized(b'/orders') + b'\\0')\n        time.sleep(1)\n    while not own";
    let text = fs::read_to_string(source).expect("a program").replace("    while not own", waits);
    fs::write(folder.join("queuer.py"), text).expect("a folder");
    let report = answer(tried("--on zookeeper --faults none -- QUEUER blind").current_dir(&folder));
    assert_eq!(report["level"], "gets-stuck", "{report:#}");
    let summary = report["collision"]["summary"].to_string();
    assert!(summary.contains("/lock/n0000000002, and belongs to copy"), "{report:#}");
    assert!(rows(&report).iter().any(|it| it.contains("/orders")), "{report:#}");
    assert_eq!(report["collision"]["fix"], Value::Null);
}

#[test]
fn a_deploy_is_an_everyday_fault_after_which_a_lock_may_wait_for_its_lease() {
    let result = |options: &str, way: &str| {
        let report = answer(tried(&format!("{options} -- SELLER work {way}")).env("LEASE", "60"));
        (report["level"].clone(), report["collision"]["mistake"].clone())
    };
    let released = ("loses-data".into(), "release-before-commit".into());
    assert_eq!(result("--assume everyday", "frees"), released);
    if is_nightly() {
        assert_eq!(result("--assume everyday,holder-killed=never", "frees").0, "holds");
        assert_eq!(result("--assume everyday", "").0, "holds");
        assert_eq!(result("--assume everyday", "dies").0, "holds");
    }
    assert_eq!(result("--faults sigterm", "dies").0, "gets-stuck");
    let stored = "--plan ../stored/plans-0.2.0/deploy.json";
    assert_eq!((result(stored, "frees"), result(stored, "").0), (released, "holds".into()));
}

#[test]
fn a_deploy_also_hits_a_copy_that_waits_for_the_lock() {
    let report = answer(tried("--assume everyday -- SELLER work deletes").env("LEASE", "60"));
    assert_eq!(report["level"], "loses-data", "{report:#}");
}
