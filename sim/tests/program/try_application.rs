//! `fencepost try` with an application: all its processes see the servers of the run, and nothing else.

use std::io::ErrorKind;
use std::net::TcpListener;
use std::process::{Command, Output};

use serde_json::Value;

use fencepost_scale::first;

use super::try_program::{python_command, worker_path};
use super::{FENCEPOST, folder, json, path, stderr, stdout};

const SERVICE: &str = "--faults none --format json --setup '$APP fill' --load '$APP buy'";
const HOLD: &str = "echo fencepost: acquired; echo fencepost: released";
const NEEDS_REAL_TIME: &str = "python3 -S outside.py needs real-clock";

/// Tries two copies of a shell command. `$APP` runs `service.py`.
fn tried(options: &str, program: &str, variables: &[(&str, &str)]) -> Output {
    python_command(&["try", "--copies", "2"])
        .args(shlex::split(options).expect("whole quotes"))
        .args(["--", "sh", "-c", program])
        .current_dir(worker_path().parent().expect("a folder"))
        .env("APP", "python3 -S service.py")
        .envs(variables.iter().copied())
        .output()
        .expect("starts")
}

/// Returns the message of an error on one line.
fn error(output: &Output) -> String {
    assert_eq!(output.status.code(), Some(2), "{}", stdout(output));
    stderr(output).split_whitespace().collect::<Vec<_>>().join(" ")
}

#[track_caller]
fn assert_sold(report: &Value, level: &str, books: &str) {
    let found = (&report["level"], &report["verification"]["output"][0]);
    assert_eq!(found, (&level.into(), &books.into()), "{report:#}");
}

/// Returns a listener that stands for a server of the user, and its address.
fn own_server() -> (TcpListener, String) {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    listener.set_nonblocking(true).expect("a socket");
    let address = listener.local_addr().expect("an address").to_string();
    (listener, address)
}

/// Runs the current test in a network namespace, where every port is free.
fn repeat_in_own_network() {
    let output = Command::new("python3")
        .arg(worker_path().with_file_name("own_network.py"))
        .arg(std::env::current_exe().expect("a path"))
        .args(["--include-ignored", "--exact", std::thread::current().name().expect("a test")])
        .output()
        .expect("starts");
    let said = format!("{}{}", stdout(&output), stderr(&output));
    assert!(
        output.status.success() && said.contains(" 1 passed"),
        "its port is taken, and it fails in a network of its own:\n{said}"
    );
}

#[test]
fn setup_and_verify_have_the_redis_of_the_run_and_not_the_users() {
    let (own, address) = own_server();
    for time in ["virtual", "real"] {
        let options = format!(
            "--time {time} --faults none --repeat 1 --format json --setup '$APP send SET n 40' --verify '$APP send GET n'"
        );
        let program = format!("$APP send INCR n; {HOLD}");
        let report =
            json(&tried(&options, &program, &[("REDIS_URL", &format!("redis://{address}"))]));
        assert_eq!(report["verification"]["output"][0], "42", "{report:#}");
    }
    assert!(own.accept().is_err());
}

#[test]
fn the_clock_of_a_server_does_not_lag_in_real_time() {
    let options = "--time real --faults none --repeat 1 --format json --setup '$APP lag > $LAG'";
    let file = folder("clock-lag").join("micros");
    tried(options, HOLD, &[("LAG", path(&file))]);
    assert_eq!(std::fs::read_to_string(file).expect("the setup has run"), "0\n");
}

#[test]
fn a_program_that_exits_at_each_start_during_an_outage_runs_again_after_it() {
    let options = "--faults long-outage --repeat 1 --format json --setup '$APP fill' --verify '$APP books' \
        --set backend.persistence=aof-always";
    assert_sold(&json(&tried(options, "$APP sell", &[])), "holds", "2 sold: right");
}

#[test]
fn a_rival_that_dies_of_a_quick_restart_has_come() {
    let options = "--faults server-killed --repeat 1 --format json --set backend.persistence=aof-always \
        --setup '$APP fill' --load 'for i in 1 2 3 4 5; do $APP buy; sleep 1; done' --verify '$APP books'";
    let report = json(&tried(options, "$APP serve exits", &[]));
    assert_eq!(report["level"], "holds", "{report:#}");
}

#[test]
fn a_stock_in_redis_is_judged_directly_and_through_a_copy() {
    for more in first(
        1,
        ["--verify '$APP books'", "--verify '$APP books' --with redis", "--verify '$APP ask'"],
    ) {
        let options = format!("{SERVICE} {more}");
        assert_sold(&json(&tried(&options, "$APP serve", &[])), "holds", "6 sold: right");
        let broken = json(&tried(&options, "$APP serve early", &[]));
        assert_sold(&broken, "loses-data", "6 sold: wrong");
        assert_eq!(broken["replays"], true, "{more}");
    }
}

#[test]
fn a_real_redis_shows_its_grants_and_their_lease() {
    let options =
        "--with redis --faults none --setup '$APP fill' --load '$APP buy' --verify true --full";
    let output = tried(options, "$APP serve", &[]);
    for part in ["lease 10s", "; 6 grants", "that copy's on the server"] {
        assert!(stdout(&output).contains(part), "{part}: {}{}", stdout(&output), stderr(&output));
    }
}

#[test]
fn each_command_is_stopped_before_it_leaves_the_run_and_learns_what_the_model_lacks() {
    let (own, address) = own_server();
    for option in ["--setup", "--load", "--verify"] {
        let program = if option == "--load" { "$APP serve" } else { HOLD };
        let said = |command: &str| {
            error(&tried(
                &format!("--time virtual --faults none {option} '{command}'"),
                program,
                &[],
            ))
        };
        let outside = said(&format!("ADDRESS={address} $APP send PING"));
        assert!(outside.contains(&format!("`{option}` talks to {address}")), "{outside}");
        for end in ["true", "false"] {
            let options =
                format!("--time virtual --faults none {option} '$APP send PFADD a b; {end}'");
            let output = tried(&options, program, &[]);
            assert_eq!(output.status.code(), Some(4), "{options}: {output:?}");
            assert!(stdout(&output).contains("lacks `PFADD`"), "{options}: {output:?}");
        }
    }
    assert!(own.accept().is_err());
}

#[test]
fn a_run_in_real_time_names_the_server_of_the_user() {
    let (own, address) = own_server();
    let setup = format!("--setup 'bash -c \": > /dev/tcp/{}\"'", address.replace(':', "/"));
    let url = format!("postgresql://me:made-up@{address}/mine");
    let options = format!("--faults none --format json --time real {setup}");
    let report = json(&tried(&options, HOLD, &[("DATABASE_URL", &url)]));
    assert!(report["warnings"].to_string().contains(&address), "{report:#}");
    assert!(own.accept().is_ok() && !report.to_string().contains("made-up"));
}

#[test]
fn no_report_has_a_password() {
    let program = format!(
        "echo $LOGIN $DB_PASSWORD; $APP send SET url amqp://me:made-up-1@queue || exit; {HOLD}; : --password made-up-2"
    );
    let variables = [("LOGIN", "app made-up-3"), ("DB_PASSWORD", "made-up-4")];
    for format in ["--full", "--format json", "--format html", "--seeds 1"] {
        let options = format!(
            "--faults none {format} --verify 'echo mysql -pmade-up-5; $APP send GET url; false'"
        );
        let output = tried(&options, &program, &variables);
        assert_eq!(output.status.code(), Some(1), "{}", stderr(&output));
        assert!(stdout(&output).contains("REDACTED"), "{format}");
        assert_eq!(stdout(&output).lines().find(|it| it.contains("made-up")), None, "{format}");
    }
}

#[test]
fn an_application_finds_redis_at_its_usual_port_with_its_own_login() {
    let options = format!("{SERVICE} --verify '$APP books'");
    let has_ipv6 = TcpListener::bind("[::1]:0").is_ok();
    let others = [("localhost:6379", "made-up"), ("127.0.0.1:6379", "app made-up")];
    for (address, login) in others.into_iter().chain(has_ipv6.then_some(("::1:6379", "x"))) {
        let output = tried(&options, "$APP serve", &[("ADDRESS", address), ("LOGIN", login)]);
        assert_sold(&json(&output), "holds", "6 sold: right");
    }
}

#[test]
fn a_program_that_has_used_the_usual_port_does_not_go_on_in_real_time() {
    let setup = format!("ADDRESS=127.0.0.1:6379 $APP send PING && {NEEDS_REAL_TIME}");
    let said = error(&tried(&format!("--with redis --setup '{setup}'"), HOLD, &[]));
    assert!(said.contains("your own Redis on port 6379") && said.contains("real clock"), "{said}");
}

#[test]
fn a_run_that_falls_back_to_real_time_never_reaches_the_usual_port() {
    // A Redis of the developer gets no connection, even if this test fails.
    let redis = match TcpListener::bind("127.0.0.1:6379") {
        Err(error) if error.kind() == ErrorKind::AddrInUse => return repeat_in_own_network(),
        bound => bound.expect("port 6379"),
    };
    redis.set_nonblocking(true).expect("a socket");
    let usual = "bash -c \": > /dev/tcp/127.0.0.1/6379\"";
    let both = format!("{NEEDS_REAL_TIME}; {usual}");
    for (options, program, name) in [
        (format!("--with redis --setup '{both}'"), HOLD, "`--setup`"),
        ("--with redis".to_owned(), &*both, "copy "),
        (format!("--with redis --faults none --verify '{both}; true'"), HOLD, "`--verify`"),
    ] {
        let said = error(&tried(&options, program, &[]));
        assert!(said.contains(name) && said.contains("talks to 127.0.0.1:6379"), "{said}");
        assert!(said.contains("Let the program read `REDIS_URL`"), "{said}");
    }
    let mut command = Command::new("python3");
    command.arg(worker_path().with_file_name("without_ptrace.py")).arg(FENCEPOST);
    command.args(["try", "--with", "redis", "--", "sh", "-c", usual]);
    assert!(error(&command.output().expect("starts")).contains("cannot watch its connections"));

    let program = format!("{NEEDS_REAL_TIME}; $APP send PING && {HOLD}");
    let report = json(&tried("--with redis --faults none --format json", &program, &[]));
    assert!(report["time_reason"].to_string().contains("real clock"), "{report:#}");
    assert!(redis.accept().is_err());
    tried("--with redis --faults none --time real", usual, &[]);
    assert!(redis.accept().is_ok(), "`--time real` allows it");
}

#[test]
fn setup_load_and_verify_have_the_shop_of_the_run() {
    let (own, address) = own_server();
    let variables = [("SHOP_URL", &*format!("http://{address}"))];
    let take = "curl -sSf -d \"\" $SHOP_URL/take";
    let options = format!(
        "--faults none --format json --setup '{take}' --verify 'curl -sSf $SHOP_URL/stock'"
    );
    let program = format!("$APP send SET a 1; sleep $FENCEPOST_COPY; {HOLD}; {take}");
    for time in ["virtual", "real"] {
        let report = json(&tried(&format!("{options} --time {time}"), &program, &variables));
        assert_sold(&report, "holds", "7");
    }
    let options = format!("{options} --load '{take} && $APP buy'");
    let service = "$APP send SET left 9; $APP serve";
    // These copies write only to Redis, so the stock of the shop says nothing about them.
    assert_sold(&json(&tried(&options, service, &variables)), "not-judged", "8");
    assert!(own.accept().is_err());
}

#[test]
fn the_advice_fits_the_options_that_are_given() {
    let socket = "python3 -Sc \"import socket; socket.socket(socket.AF_UNIX).connect(\\\"/no/.s.PGSQL.5432\\\")\"";
    for (options, program, advice) in [
        (&*format!("--setup '{socket}'"), HOLD, "`--with postgres` starts one there"),
        ("--load true --verify true", "$APP serve", "accept the requests of `--load`"),
    ] {
        let said = error(&tried(&format!("--faults none {options}"), program, &[]));
        assert!(said.contains(advice), "{said}");
    }
}

#[test]
fn a_verify_that_fails_before_it_reads_any_data_is_an_error() {
    let said = error(&tried("--faults none --verify 'no-such-client | grep t'", HOLD, &[]));
    assert!(said.contains("fail on untouched data") && said.contains("no-such-client"), "{said}");
}

#[test]
fn a_verify_that_asks_for_an_order_still_finds_lost_data() {
    let data = folder("asks-for-an-order");
    let variables = [("DATA", path(&data))];
    for (work, verify) in [
        ("echo >> $DATA/sold", "test $(wc -l < $DATA/sold) = 1"),
        ("mkdir $DATA/a || mkdir -p $DATA/twice", "test ! -d $DATA/twice"),
        ("$APP send INCR sold", "test $($APP send GET sold) = 1"),
    ] {
        let output = tried(&format!("--verify '{verify}'"), &format!("{work}; {HOLD}"), &variables);
        assert_eq!(output.status.code(), Some(1), "{verify}: {}", stderr(&output));
        let is_warned = stdout(&output).contains("same way on untouched data");
        assert_eq!(is_warned, verify.contains("$APP"), "{}", stdout(&output));
    }
}

#[test]
fn very_many_requests_under_the_lock_lose_no_lease() {
    let options = "--faults none --repeat 1 --format json --time virtual --setup '$APP fill' --verify '$APP books'";
    assert_sold(&json(&tried(options, "$APP import", &[])), "holds", "2 sold: right");
}

#[test]
fn a_refused_connection_is_named_with_the_option_that_serves_it() {
    // The port of a client has no listener, and no other test can take it.
    let (_own, address) = own_server();
    let client = std::net::TcpStream::connect(address).expect("a connection");
    let port = client.local_addr().expect("an address").port();
    let variables = [("ADDRESS", &*format!("127.0.0.1:{port}"))];
    let hint = format!(
        "found no server on port {port}. `--with postgres:{port}` or `--with redis:{port}`"
    );
    for (options, program) in [("--setup '$APP fill'", HOLD), ("--faults none", "$APP fill")] {
        let said = error(&tried(options, program, &variables));
        assert!(said.contains(&hint), "{said}");
    }
    let options = format!(
        "--faults none --format json --with redis:{port} --setup '$APP fill' --verify '$APP books'"
    );
    assert_eq!(json(&tried(&options, HOLD, &variables))["verification"]["passed"], true);
}

#[test]
fn each_copy_listens_on_the_same_fixed_port_although_the_user_has_it() {
    let (own, address) = own_server();
    let port = address.trim_start_matches("127.0.0.1:");
    let options = format!("{SERVICE} --verify '$APP ask'");
    // The race needs both copies.
    let program = format!("PORT={port} $APP serve early");
    assert_sold(&json(&tried(&options, &program, &[])), "loses-data", "6 sold: wrong");
    let two = format!("PORT=9090 $APP serve queues & PORT={port} $APP serve");
    assert_sold(&json(&tried(&options, &two, &[("PORT", port)])), "holds", "6 sold: right");
    assert!(error(&tried(&options, &two, &[("PORT", "")])).contains(&format!("[9090, {port}]")));
    assert!(own.accept().is_err());
}

#[test]
fn a_worker_runs_beside_the_service_and_gets_faults() {
    let options = format!("{SERVICE} --repeat 1 --verify '$APP books' --worker '$APP work'");
    assert_sold(&json(&tried(&options, "$APP serve queues", &[])), "holds", "6 sold: right");
    let paused = options.replace("none", "pause").replace("$APP buy", "$APP buy; $APP buy");
    assert_sold(&json(&tried(&paused, "$APP serve queues", &[])), "loses-data", "12 sold: wrong");
    let dead = options.replace("$APP work", "sleep 1; false").replace("books", "ask");
    let report = json(&tried(&dead, &format!("sleep $FENCEPOST_COPY; {HOLD}; $APP serve"), &[]));
    assert!(report["doubts"][0]["cause"].to_string().contains("buyer-3 and each"), "{report:#}");
}

#[test]
fn verify_can_wait_for_a_slow_worker() {
    let options = format!(
        "{SERVICE} --verify 'sleep 30; $APP send GET sold | grep 6' --worker 'sleep 20; $APP work'"
    );
    let program = format!("sleep 0.$FENCEPOST_COPY; {HOLD}; $APP serve queues");
    let report = json(&tried(&options, &program, &[]));
    assert_eq!(report["verification"]["passed"], true, "{report:#}");
}

#[test]
fn a_timestamp_for_each_of_many_rows_takes_little_time() {
    let stamps =
        "import time; all = [time.time() for _ in range(30000)]; print(all[-1] - all[0] < 1)";
    let options = format!("--faults none --format json --verify 'python3 -Sc \"{stamps}\"'");
    assert_eq!(json(&tried(&options, HOLD, &[]))["verification"]["output"][0], "True");
}

#[test]
fn the_report_of_a_service_with_its_data_in_redis_has_no_shop_and_no_old_data() {
    let options = "--faults none --load '$APP fill; $APP buy' --verify '$APP books'";
    // Without `-I`, Python lists its script's folder, and another test's write there counts as data.
    let output = tried(options, "$APP serve", &[("APP", "python3 -SIB service.py")]);
    insta::assert_snapshot!(stdout(&output));
    let report = json(&tried(&format!("{options} --format json"), "$APP serve", &[]));
    assert_eq!(report["warnings"], serde_json::json!([]));
}

#[test]
fn the_user_sets_the_date_and_the_report_names_it() {
    let options = "--full --faults none --date 2031-03-01T10:30 --verify 'date -u +seen:%FT%R'";
    let output = tried(options, HOLD, &[]);
    for part in ["seen:2031-03-01T10:30", "\ndate      2031-03-01T10:30:00Z", "--date 2031-03-01"] {
        assert!(stdout(&output).contains(part), "{part}: {}", stdout(&output));
    }
}

#[test]
fn a_value_is_taken_as_people_type_it_or_leads_to_the_right_one() {
    for (options, told) in [
        ("--jobs 1 --assume everyday --set persistence=aof-always --setup 'exit 7'", "status 7"),
        ("--on postgres", "`--with postgres`"),
        ("--with postgres --release 16", "A path picks"),
        ("--with cache:11211=true", "/no/such/folder (`TMPDIR`)"),
    ] {
        let said = error(&tried(options, HOLD, &[("TMPDIR", "/no/such/folder")]));
        assert!(said.contains(told), "{options}: {said}");
    }
}

#[test]
fn verify_waits_until_a_cluster_has_recovered() {
    let options = "--on cluster --faults restart --repeat 1 --format json --verify 'redis-cli --raw -c -u ${REDIS_URLS%%,*} INCR a'";
    let program =
        "sleep $FENCEPOST_COPY; echo fencepost: acquired; sleep 0.3; echo fencepost: released";
    let verification = &json(&tried(options, program, &[]))["verification"];
    assert_eq!(verification["output"].as_array().and_then(|it| it.last()), Some(&"1".into()));
}

#[test]
fn a_load_that_is_refused_or_cut_off_is_not_judged() {
    let answers = "python3 -S -c \"import os, socket\ndoor = socket.create_server(('127.0.0.1', int(os.environ['PORT'])))\n\
        while True:\n with door.accept()[0] as guest: guest.recv(99); print('fencepost: acquired\\nfencepost: released'); \
        guest.sendall(b'HTTP/1.0 %d -\\r\\n\\r\\n' % ($STATUS))\"";
    let asks = "for url in $FENCEPOST_URLS; do \
        python3 -S -c \"import sys, urllib.request; urllib.request.urlopen(sys.argv[1])\" $url || true; done";
    for (status, options, cause) in [
        ("403", format!("--load '{asks}'"), "All requests of the load were answered with 403."),
        (
            "-100 + 300 * int(os.environ['FENCEPOST_COPY'])",
            format!("--load '{asks}'"),
            "buyer-2 answered each request with 500.",
        ),
        (
            "200",
            format!("--limit 9s --load '{asks}; sleep 20'"),
            "The run ended before its load did.",
        ),
    ] {
        let options = format!("--faults none --format json --verify true {options}");
        let report = json(&tried(&options, answers, &[("STATUS", status)]));
        assert_eq!(
            (&report["level"], &report["doubts"][0]["cause"]),
            (&"not-judged".into(), &cause.into())
        );
    }
}

#[test]
fn a_command_that_needs_virtual_time_stops_before_the_users_server() {
    let (own, address) = own_server();
    let knock = format!("bash -c \": > /dev/tcp/{}\"", address.replace(':', "/"));
    let option = format!("`--with postgres:{}`", address.trim_start_matches("127.0.0.1:"));
    for search in ["--assume everyday", "--margins", "--faults pause,holder-killed"] {
        for (hook, program) in [("--setup", HOLD), ("--verify", HOLD), ("--worker", &knock)] {
            let said = error(&tried(&format!("{search} {hook} '{knock}'"), program, &[]));
            assert!(said.contains(&address) && said.contains(&option), "{said}");
        }
        // A failed start is a reason for real time too. Only there would this copy get to its server.
        error(&tried(search, &format!("test $(date +%Y) != 2025 && {knock}"), &[]));
    }
    assert!(own.accept().is_err());
}

#[test]
fn the_user_reads_of_a_server_before_a_run_in_real_time_connects_to_it() {
    let (own, address) = own_server();
    let errors = folder("notice").join("errors");
    let knock = format!("bash -c ': > /dev/tcp/{}'", address.replace(':', "/"));
    let verify = format!("grep -c {address} {}; {knock}", path(&errors));
    let output = python_command(&["try", "--copies=1", "--faults=none", "--format=json"])
        .args(["--time=real", "--verify", &verify, "--", "sh", "-c", HOLD])
        .env("DATABASE_URL", format!("postgresql://{address}/mine"))
        .stderr(std::fs::File::create(&errors).expect("a folder"))
        .output();
    assert_eq!(json(&output.expect("starts"))["verification"]["output"][0], "1");
    assert!(own.accept().is_ok());
}

#[test]
fn a_script_is_a_write_if_it_changes_a_key_whatever_it_returns() {
    for redis in ["", "--with redis"] {
        for (script, writes) in [
            ("redis.call('incr', KEYS[1])", 2),
            ("redis.call('hincrby', 'other', 'n', 1)", 2),
            ("redis.call('get', KEYS[1])", 0),
            ("return 1", 0),
        ] {
            let options =
                format!("--faults none --format json --verify '$APP send GET sold' {redis}");
            let program = format!(
                "sleep $FENCEPOST_COPY; $APP send SET lock 1 NX PX 500; {HOLD}; $APP send EVAL \"{script}\" 1 sold"
            );
            let report = json(&tried(&options, &program, &[]));
            assert_eq!(report["evidence"]["writes"], writes, "{script} {redis}");
        }
    }
}

#[test]
fn no_report_has_a_key_a_token_or_a_cookie_and_each_keeps_the_lock() {
    let program = "echo $STRIPE_KEY GET /?access_token=${M}2; $APP send SET session:${M}3 ${M}4; $APP send HGET user api_token; \
        $APP send SET sku-12345 1 NX PX 9000; echo key=sku-12345 fence token=41; echo fencepost: acquired; sleep 1";
    for format in ["--full", "--format json", "--format html", "--format html --with redis"] {
        let options = format!(
            "--faults none {format} --setup '$APP send HSET user api_token ${{M}}5; : curl -H \"Cookie: a=b; c=made-up-6\"'"
        );
        let output = tried(&options, program, &[("M", "made-up-"), ("STRIPE_KEY", "made-up-1")]);
        let all = [stdout(&output), stderr(&output)].concat();
        assert!(all.contains("key=sku-12345 fence token=41"), "{format}: {all}");
        assert_eq!(all.split("made-up").nth(1).and_then(|it| it.get(..40)), None, "{format}");
    }
}

#[test]
fn no_page_has_an_argument_that_a_script_stores_under_a_secret_name() {
    let program = "$APP send EVAL \"redis.call('HSET', KEYS[1], 'password', ARGV[1])\" 1 user:8 ${M}word; \
        $APP send EVAL \"redis.call('HSET', KEYS[1], unpack(ARGV))\" 1 user:9 api_key ${M}9; \
        $APP send EVAL \"redis.call('HSET', KEYS[1], 'name', ARGV[1])\" 1 user:9 ${N}; echo fencepost: acquired";
    for servers in ["", "--with redis"] {
        let options = format!("--faults none --format html {servers}");
        let output = tried(&options, program, &[("M", "madeup"), ("N", "readable-7")]);
        let page = stdout(&output);
        assert!(page.contains("readable-7") && !page.contains("madeup"), "{servers}: {page}");
    }
}

#[test]
fn a_failed_start_has_its_first_and_last_lines_and_the_variables() {
    let fails = "printf \"the %s\\n\" cause; seq -f \"  frame %g\" 70; false";
    for (options, program) in [(&*format!("--setup '{fails}'"), HOLD), ("", fails)] {
        let said = error(&tried(
            &format!("--assume everyday {options}"),
            program,
            &[("REDIS_URL", "mine")],
        ));
        for part in
            ["the cause", "frame 70", "REDIS_URL=redis://127.0.0.1:", "(in the place of yours)"]
        {
            assert!(said.contains(part), "{part}: {said}");
        }
    }
}
