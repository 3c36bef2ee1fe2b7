//! A server's configuration file gives options that a real shell passes on unchanged.

#![cfg(unix)]

use std::process::Command;

use super::{FENCEPOST, fencepost, folder, path, stderr, stdout};

/// Returns the blocks of options in the error about a file, each with the line above it.
fn blocks(name: &str, text: &str) -> Vec<(String, String)> {
    let file = folder(name).join("server.conf");
    std::fs::write(&file, text).expect("a file");
    let output = fencepost(&["run", path(&file)]);
    let (mut blocks, mut heading) = (Vec::<(String, String)>::new(), String::new());
    for line in stderr(&output).lines() {
        if !line.trim_start().starts_with("--set") {
            heading += line;
            continue;
        }
        if !heading.is_empty() {
            blocks.push((std::mem::take(&mut heading), String::new()));
        }
        blocks.last_mut().expect("a heading").1 += &format!("{line}\n");
    }
    blocks
}

/// Pastes options behind a command in a shell.
fn pasted(command: &str, options: &str) -> std::process::Output {
    Command::new("sh").arg("-c").arg(format!("{command} {options}")).output().expect("a shell")
}

/// Returns the settings that a shell makes of printed options.
fn settings(options: &str) -> String {
    let output = pasted("printf '%s\\n'", options);
    let words = stdout(&output).lines().filter(|word| *word != "--set");
    words.map(|word| word.trim_start_matches("backend.")).collect::<Vec<_>>().join(" ")
}

fn run(scenario: &str, options: &str) -> String {
    let program = shlex::try_quote(FENCEPOST).expect("a path");
    let output = pasted(&format!("{program} run {scenario}"), options);
    format!("{}{}", stdout(&output), stderr(&output))
}

#[test]
fn each_master_of_a_sentinel_gets_its_own_options() {
    let text = "sentinel monitor locks 127.0.0.1 6379 2\nsentinel down-after-milliseconds locks 5000\n\
                sentinel monitor cache 127.0.0.2 6379 1\nsentinel down-after-milliseconds cache 60000\n\
                sentinel monitor queue 127.0.0.1 6381 3\nsentinel failover-timeout cache 10000\nhz 50\n";
    let blocks = blocks("three-masters", text);
    let expected = [
        (
            "`cache`",
            "down-after-milliseconds=60000 failover-timeout=10000 quorum=1 replicas=2 sentinels=3",
        ),
        (
            "`locks`",
            "down-after-milliseconds=5000 failover-timeout=180000 quorum=2 replicas=2 sentinels=3",
        ),
        (
            "`queue`",
            "down-after-milliseconds=30000 failover-timeout=180000 quorum=3 replicas=2 sentinels=5",
        ),
    ];
    assert_eq!(blocks.len(), expected.len());
    for ((heading, options), (master, of_master)) in blocks.iter().zip(expected) {
        assert!(heading.contains(master) && heading.contains("check these numbers"), "{heading}");
        assert_eq!(settings(options), of_master);
    }
    assert!(run("sentinel-lost-lock", &blocks[1].1).contains("\nlevel     loses-data"));
}

#[test]
fn a_rewritten_file_has_the_numbers_of_its_sentinels_and_replicas() {
    let peers =
        (3..7).map(|host| format!("sentinel known-sentinel shop 127.0.0.{host} 26379 id{host}\n"));
    let text = "sentinel monitor shop 127.0.0.1 6379 4\nsentinel down-after-milliseconds shop 5000\n\
                sentinel known-replica shop 127.0.0.2 6379\n";
    let blocks = blocks("five-sentinels", &(text.to_owned() + &peers.collect::<String>()));
    let [(heading, options)] = &blocks[..] else { panic!("{blocks:?}") };
    assert!(heading.ends_with("The master `shop`:"), "{heading}");
    assert!(settings(options).ends_with("quorum=4 replicas=1 sentinels=5"), "{options}");
    let said = run("sentinel-lost-lock --set faults=[]", options);
    assert!(said.contains("\nlevel "), "{said}");
}

#[test]
fn a_zookeeper_without_a_tick_has_the_servers_default() {
    let text = "dataDir=/data\ninitLimit=10\nserver.1=a:2888:3888\nserver.2=b:2888:3888\nserver.3=c:2888:3888\n";
    assert_eq!(settings(&blocks("no-tick", text)[0].1), "initLimit=10 servers=3 tickTime=3000");
}

#[test]
fn no_value_of_a_file_runs_in_the_shell() {
    for value in [r"a$(echo RAN)\\b", "a`echo RAN`\"b", "a';echo RAN;'b", "a;echo RAN"] {
        let text = format!("port 6379\nmaxmemory 1gb\nsave 60 1\nmaxmemory-policy \"{value}\"\n");
        let settings = settings(&blocks("hostile-value", &text)[0].1);
        let policy = settings.strip_prefix("maxmemory=1gb maxmemory-policy=").expect(&settings);
        let policy = policy.strip_suffix(" save=\"60 1\"").expect(policy);
        assert_eq!(policy.parse::<toml::Value>().expect(policy).as_str(), Some(value));
    }
}

#[test]
fn a_long_option_stays_on_one_line() {
    let lines: String = (1..30).map(|points| format!("save {points}00 {points}\n")).collect();
    let options = &blocks("long-save", &lines)[0].1;
    assert_eq!(options.lines().count(), 1, "{options}");
    assert!(run("paused-holder", options).contains("\nlevel "));
}
