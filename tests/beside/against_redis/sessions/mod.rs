//! Generated cases with several connections, played to the model and to a real Redis.
//!
//! `cargo test --workspace --test beside sessions:: -- --nocapture` needs `redis-server` 7.0 on the
//! path. `FENCEPOST_SEEDS=400` makes it 100,000 generated commands. A case that differs is shrunk to the fewest lines
//! that do. A real server on a busy machine can be late, so one case in fifty may differ if it never does so again.

mod generate;

use fencepost_redis::model::Release;
use fencepost_scale::scaled;

use self::generate::Generator;
use super::mask::{difference, replies};
use super::model::Model;
use super::play::play;
use super::real::Real;
use super::transcript::{Act, Transcript, Waits};
use crate::setting::setting;
use crate::shrink::shrink;

const STEPS_PER_SEED: usize = 250;

/// How often a case that has differed is played again.
const TRIES: usize = 3;

#[test]
fn every_connection_hears_what_redis_would_tell_it() {
    let seeds = setting("FENCEPOST_SEEDS", scaled(10, 60));
    let (mut commands, mut messages, mut by_chance) = (0, 0, 0);
    for seed in 0..seeds {
        let steps = drawn(seed);
        match compare(&steps) {
            Ok(count) => {
                commands += steps.concat().len();
                messages += count;
            }
            Err(difference) => {
                if (0..TRIES).any(|_| compare(&steps).is_err()) {
                    let fewest = shrink(&steps, |steps| compare(steps).is_err());
                    let difference = compare(&fewest).err().unwrap_or(difference);
                    panic!("seed {seed}:\n{}\n{difference}", fewest.concat().join("\n"));
                }
                println!("seed {seed}, once, and in {TRIES} more tries not again:\n{difference}");
                by_chance += 1;
            }
        }
    }
    println!("{commands} generated commands and {messages} messages compared");
    assert!(60 * commands as u64 > 10_000 * seeds && 60 * messages as u64 > 20_000 * seeds);
    assert!(by_chance <= (seeds / 50).max(1), "{by_chance} cases differed by chance");
}

/// Returns the lines of a case, in groups that the shrinker must not part. A real server crashes if it is to unblock
/// a client during a pause.
fn drawn(seed: u64) -> Vec<Vec<String>> {
    let mut generator = Generator::new(seed);
    let mut steps: Vec<Vec<String>> = Vec::new();
    for _ in 0..STEPS_PER_SEED {
        let line = generator.next_line();
        match steps.last_mut() {
            Some(step) if line.contains("CLIENT UNBLOCK") => step.push(line),
            _ => steps.push(vec![line]),
        }
    }
    steps.push(Generator::last_lines());
    steps
}

/// Plays a case to servers that have just been started. Returns the number of messages, or the first difference.
fn compare(steps: &[Vec<String>]) -> Result<usize, String> {
    let lines: String = steps.iter().flatten().flat_map(|line| [line, "\n? own\n"]).collect();
    let mut transcript = Transcript::read(&format!("servers: single\n== generated\n{lines}"))?;
    let mut case = transcript.cases.remove(0);
    let model =
        play(&case, transcript.servers, &mut Model::start(&transcript, Release::default()))?;
    let messages =
        model.iter().flatten().filter_map(|heard| replies(&heard.bytes)).flatten().count();
    // The model shows which commands get a reply at once.
    for (step, heard) in case.steps.iter_mut().zip(&model) {
        if let Act::Command { connection, waits, .. } = &mut step.act
            && heard.iter().any(|heard| heard.connection == *connection)
        {
            *waits = Waits::ForReply;
        }
    }
    let real = play(&case, transcript.servers, &mut Real::start(&transcript))?;
    case.steps.iter_mut().zip(real).for_each(|(step, heard)| step.heard = heard);
    difference(&case, &model).map_or(Ok(messages), Err)
}
