//! The models' scripts have the same effect as those of Redisson and redis-semaphore.
//!
//! A real Redis runs the same random calls with both versions. Between calls, time passes, keys are evicted and memory
//! runs out. The test fetches the libraries with `mvn` and `npm`, so the repository holds none of their text.
//!
//! ```text
//! cargo test --workspace --test beside libraries:: -- --ignored --nocapture
//! ```
//!
//! `FENCEPOST_SEQUENCES` sets the number of sequences for each lock.

mod generate;
mod installed;
mod server;
mod table;

use std::collections::BTreeMap;
use std::process::Command;

use fencepost_redis::locks;
use fencepost_redis::model::resp::Reply;
use regex::Regex;

use self::generate::Step;
use self::server::{Effect, Server};
use self::table::{LOCKS, Lock};
use crate::setting::setting;

/// Steps from an empty database on, each with its effect under the library's script.
type Sequence = Vec<(Step, Effect)>;

#[test]
#[ignore = "needs mvn and npm"]
fn our_scripts_do_what_the_libraries_do_and_planted_mistakes_do_not() {
    let server = &mut Server::start();
    let ours = BTreeMap::from_iter(locks::scripts());
    for lock in &LOCKS {
        let expected = play_library(server, lock);
        if let Some(difference) = first_difference(server, &expected, &ours) {
            panic!("{}: {difference}", lock.name);
        }
        println!("{}: {} calls, no difference", lock.name, expected.iter().flatten().count());
        for name in lock.scripts.iter().map(|script| script.name) {
            let mistakes = with_mistakes(ours[name]);
            assert!(!mistakes.is_empty(), "{name} has no place for a mistake");
            for mistake in &mistakes {
                let mut planted = ours.clone();
                planted.insert(name, mistake);
                let is_found = first_difference(server, &expected, &planted).is_some();
                assert!(is_found, "no call shows the mistake in {name}:\n{mistake}");
            }
            println!("  {name}: planted mistakes: {}, all found", mistakes.len());
        }
    }
}

#[test]
fn the_table_has_each_script_of_both_libraries() {
    for (name, _) in locks::scripts() {
        let is_listed = LOCKS.iter().flat_map(|lock| lock.scripts).any(|it| it.name == name);
        let is_theirs = name.starts_with("redisson-") || name.starts_with("redis-semaphore-");
        assert_eq!(is_listed, is_theirs, "{name}");
    }
}

fn play_library(server: &mut Server, lock: &Lock) -> Vec<Sequence> {
    let theirs = BTreeMap::from_iter(lock.scripts.iter().map(|it| (it.name, it.origin.script())));
    let sequence = |seed| {
        server.clear();
        let play = |step: Step| {
            let effect = server.play(&step, &theirs[step.script.name], &step.their_call);
            let has_failed = matches!(effect.reply, Reply::Error(_));
            assert!(step.is_full || !has_failed, "{}: {effect:?}", step.script.name);
            (step, effect)
        };
        generate::steps(lock, seed).into_iter().map(play).collect()
    };
    (0..setting("FENCEPOST_SEQUENCES", 150)).map(sequence).collect()
}

fn first_difference(
    server: &mut Server,
    expected: &[Sequence],
    scripts: &BTreeMap<&str, &str>,
) -> Option<String> {
    for (seed, sequence) in expected.iter().enumerate() {
        server.clear();
        let mut before = None;
        for (step, theirs) in sequence {
            let Step { after_ms, evicted, is_full, script, our_call, .. } = step;
            let ours = server.play(step, scripts[script.name], our_call);
            if ours != *theirs {
                return Some(format!(
                    "seed {seed}: {} {our_call}\n  before {before:?}\n  \
                     then {after_ms} ms, evicted: {evicted:?}, out of memory: {is_full}\n  \
                     ours   {ours:?}\n  theirs {theirs:?}",
                    script.name
                ));
            }
            before = Some(ours);
        }
    }
    None
}

/// Returns copies of a script with one mistake each.
fn with_mistakes(script: &str) -> Vec<String> {
    const MISTAKES: [(&str, &str); 3] = [
        // A write or a message is left out.
        (r"(?m)^ *redis\.call\(.*\)$", "-- $0"),
        // A time is wrong by 1 ms.
        (r"(local (lease|keep|patience|now) =|'pexpire', KEYS\[1\],) ARGV\[\d\]", "$0 + 1"),
        // A comparison includes its bound.
        (" [<>]", "$0="),
    ];
    let mut copies = Vec::new();
    for (pattern, mistake) in MISTAKES {
        for found in Regex::new(pattern).expect("is a pattern").captures_iter(script) {
            let place = found.get(0).expect("is the whole match");
            let mut copy = script[..place.start()].to_owned();
            found.expand(mistake, &mut copy);
            copies.push(copy + &script[place.end()..]);
        }
    }
    copies
}

/// Runs a program that must succeed, and returns what it prints.
fn output(command: &mut Command) -> Vec<u8> {
    let output = command.output().unwrap_or_else(|error| panic!("{command:?}: {error}"));
    assert!(output.status.success(), "{command:?}: {output:?}");
    output.stdout
}
