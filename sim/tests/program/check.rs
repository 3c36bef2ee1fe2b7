//! `fencepost check`.

use std::io::{BufRead as _, BufReader};
use std::process::Stdio;

use super::*;

const BROKEN: [&str; 6] = ["check", "redis-py", "--set", "timeout=1", "--set", "work=2s"];
/// Leaves the other faults out of a check whose test is not about them.
const ONLY_PAUSE: &str = "cut=never,clock=never,late-write=never,outages=never,all-limits=never,\
    holder-killed=never,holder-host-lost=never,connection-reset=never";

#[test]
fn the_run_behind_a_case_is_a_file_that_fails_in_the_same_way() {
    let file = folder("check-run").join("run.toml");
    let shown = fencepost(&[&BROKEN[..], &["--run", "no-fault", "--out", path(&file)]].concat());
    let verdict = |output: &Output| {
        stdout(output).lines().find(|it| it.starts_with("result ")).map(str::to_owned)
    };
    assert!(verdict(&shown).is_some_and(|it| it.contains("oversell")), "{:?}", said(&shown));
    assert_eq!(verdict(&shown), verdict(&fencepost(&["run", path(&file)])));
    let misnamed = file.with_extension("json");
    let warned =
        fencepost(&[&BROKEN[..], &["--run", "no-fault", "--out", path(&misnamed)]].concat());
    assert!(stderr(&warned).contains("as TOML") && !stderr(&shown).contains("as TOML"));
    let refused = fencepost(&[&BROKEN[..], &["--run", "master-dies"]].concat());
    assert_eq!(refused.status.code(), Some(2));
    assert!(stderr(&refused).contains("it has: no-fault, pause"), "{}", stderr(&refused));
}

#[test]
fn the_exit_code_follows_the_level_that_the_user_accepts() {
    let code = |more: &[&str]| {
        fencepost(
            &[
                &[
                    "check",
                    "redis-py",
                    "--set=timeout=3",
                    "--set=work=1s",
                    "--set=persistence=aof-always",
                ],
                more,
            ]
            .concat(),
        )
        .status
        .code()
    };
    let fenced = "--set=shop.fencing=reads-and-writes";
    let limits = &*format!("--assume=pause=8s,{ONLY_PAUSE}");
    assert_eq!(code(&[limits, "--accept", "overlaps"]), Some(1));
    assert_eq!(code(&[limits, fenced]), Some(1));
    assert_eq!(code(&[limits, fenced, "--accept", "overlaps"]), Some(0));
    assert_eq!(code(&["--set", "limits.events=10"]), Some(4));
    assert_eq!(code(&["--assume", "pause=4"]), Some(2));
}

#[test]
fn json_has_the_new_keys_beside_the_released_ones_and_the_page_has_bars() {
    let ask = ["check", "symfony/lock", "--set", "ttl=10", "--set", "work=2s", "--seeds", "3"];
    let report = json(&fencepost(&[&ask[..], &["--format", "json"]].concat()));
    assert_eq!(
        (report["level"].as_str(), report["safe"].as_bool()),
        (Some("loses-data"), Some(false))
    );
    assert_eq!(
        (report["lock"]["hold_ms"].as_u64(), report["troubles"][0]["runs"].as_u64()),
        (Some(2_000), Some(3))
    );
    let (pause, killed) = (&report["margins"][0], &report["cases"][1]);
    let seconds = |value: &Value| value.as_u64().map(|ms| (ms + 500) / 1_000);
    assert_eq!(
        ["two_holders_ms", "lost_data_ms", "tried_up_to_ms"].map(|key| seconds(&pause[key])),
        [8, 8, 600].map(Some)
    );
    // Symfony takes the key for 300 s, and sets the user's lease with a second script.
    assert_eq!(
        (killed["name"].as_str(), seconds(&killed["blocked_ms"])),
        (Some("holder-killed"), Some(300))
    );
    assert!(
        report["cures"]
            .as_array()
            .unwrap()
            .iter()
            .all(|it| it["code"].is_string() && it["level"].is_string())
    );

    let file = folder("check-page").join("page.html");
    let limits = format!("pause=4s,{ONLY_PAUSE}");
    fencepost(
        &[&ask[..], &["--assume", &limits, "--format", "html", "--out", path(&file)]].concat(),
    );
    let page = fs::read_to_string(file).unwrap();
    // The bars go to 20 s.
    assert!(
        page.contains(r#"class="lease" x1="50%""#) && page.contains(r#"class="limit" x1="20%""#),
        "{page}"
    );
}

#[test]
fn a_group_that_loses_data_comes_before_the_answer() {
    let mut check = command(&["check", "redisson", "--jobs", "1"]);
    let mut child = check.stdout(Stdio::null()).stderr(Stdio::piped()).spawn().unwrap();
    let lines = BufReader::new(child.stderr.take().unwrap()).lines();
    let told: Vec<String> = lines.take(2).map(Result::unwrap).collect();
    child.kill().unwrap();
    child.wait().unwrap();
    let expected = [
        "so far: long-delays loses-data, under a process pause of 64 s",
        "so far: outages loses-data, under a crashed server",
    ];
    assert_eq!(told, expected);
}

#[test]
fn a_comparison_in_text_tells_the_levels_of_each_lock_when_it_has_them() {
    let ask = ["check", "redis-py", "redislock", "--set", "limits.events=10"];
    let levels = "everyday not-judged, outages not-judged, long-delays not-judged";
    let expected = format!("so far: redis-py: {levels}\nso far: redislock: {levels}\n");
    assert_eq!(stderr(&fencepost(&ask)), expected);
    assert_eq!(stderr(&fencepost(&[&ask[..], &["--format", "json"]].concat())), "");
}

#[test]
fn options_that_would_do_nothing_are_refused() {
    for (asked, why) in [
        ("check --all --assume pause=5s", "--assume"),
        ("check --all --set work=1s", "--set"),
        ("check --all --format html", "Markdown or JSON"),
        ("check redisson curator --run pause", "takes one lock"),
        ("check redisson@sentinel --on cluster", "no effect"),
        ("check @upstash/lock --on redis", "knows no lock `@upstash/lock`"),
        ("check go-redis/redis@redis", "knows no lock `go-redis/redis@redis`"),
        ("check redis-py --set timeout=10 work=2s", "its own --set"),
        ("check postgres", "django-pglock"),
        ("check @valkey", "redisson"),
        ("check @elasticache", "`@sentinel --set"),
        ("try --assume outage=5s -- true", "only `check`"),
    ] {
        let refused = fencepost(&asked.split(' ').collect::<Vec<_>>());
        assert!(
            refused.status.code() == Some(2) && stderr(&refused).contains(why),
            "{asked}: {}",
            stderr(&refused)
        );
    }
}

#[test]
fn a_check_without_any_run_says_why_it_has_none() {
    let done = line("check redis-py --set work=1d --run no-fault");
    assert!(stderr(&done).contains("no run to show"), "{}", stderr(&done));
    assert!(stderr(&done).contains("events"), "{}", stderr(&done));
}

#[test]
fn the_page_of_a_check_has_the_commands_of_its_text() {
    let done = fencepost(
        &[&BROKEN[..], &["--format", "html", "--seeds", "1", "--assume", ONLY_PAUSE]].concat(),
    );
    let page = stdout(&done);
    assert!(page.contains("--set work=2s") && page.contains("--run no-fault</pre>"), "{page}");
}
