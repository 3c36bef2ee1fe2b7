//! What a real Redis 7.0.15 said, and that the model says the same.
//!
//! The transcripts are under `tests/transcripts/redis` at the root of the repository, one file a subject;
//! `transcript.rs` has their form. Each case begins with servers that have just been started. The model
//! plays it on simulated time, so that a sleep costs nothing, and has to say what was recorded, but for what a
//! mask beside the command names (`mask.rs`).
//!
//! What the model does not say is listed in `unmatched.txt` there, each case with the reason. A case that
//! is listed and does match fails too.
//!
//! With `redis-server` 7.0.15 on the path, real servers on loopback play the same cases:
//!
//! ```text
//! FENCEPOST_NIGHTLY=1 cargo test --workspace --test beside transcripts::redis -- --nocapture
//! FENCEPOST_RECORD=1 cargo test --workspace --test beside transcripts::redis -- --nocapture
//! ```
//!
//! The first says what differs from the recordings. The second writes down what is new or differs, and
//! leaves alone what agrees, so that the next one has nothing to say. A new case is written without
//! replies, then recorded; a reply is never edited. `FENCEPOST_TRANSCRIPT=strings` plays one file alone.
//!
//! A file that names another release is recorded from the `redis-server` on the path if `FENCEPOST_RELEASE`
//! names that release too. [`releases`] compares a release with its model in the cases of all files.

mod releases;

use std::path::{Path, PathBuf};

use fencepost_scale::is_nightly;

use super::mask::{Masks, difference};
use super::model::Model;
use super::play::{Side, play};
use super::real::{Real, on_the_path};
use super::transcript::{Case, Heard, Transcript};
use crate::unmatched::{self, Unmatched};

const FOLDER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../transcripts/redis");

/// A transcript and where it lies.
struct File {
    path: PathBuf,
    name: String,
    transcript: Transcript,
}

/// The one file that is asked for, if not all of them are.
fn wanted() -> Option<String> {
    std::env::var("FENCEPOST_TRANSCRIPT").ok()
}

fn files() -> Vec<File> {
    let wanted = wanted();
    let folder = std::fs::read_dir(FOLDER).expect("the transcripts are there");
    let mut paths: Vec<PathBuf> = folder.map(|entry| entry.expect("can be read").path()).collect();
    paths.sort();
    let is_wanted = |name: &String| wanted.as_ref().is_none_or(|wanted| wanted == name);
    let named = paths.into_iter().map(|path| (stem(&path), path));
    let named = named.filter(|(name, _)| name != unmatched::NAME && is_wanted(name));
    let read = |(name, path): (String, PathBuf)| {
        let text = std::fs::read_to_string(&path).expect("can be read");
        let transcript =
            Transcript::read(&text).unwrap_or_else(|error| panic!("{name}.txt: {error}"));
        File { path, name, transcript }
    };
    named.map(read).collect()
}

fn stem(path: &Path) -> String {
    path.file_stem().unwrap_or_default().to_string_lossy().into_owned()
}

/// Plays a case to servers that have just been started.
fn told(side: &mut dyn Side, file: &File, case: &Case) -> Vec<Vec<Heard>> {
    play(case, file.transcript.servers, side)
        .unwrap_or_else(|error| panic!("{}.txt:{}: {}: {error}", file.name, case.line, case.title))
}

#[test]
fn the_model_says_what_was_recorded() {
    let mut unmatched = Unmatched::read(FOLDER);
    let mut wrong = Vec::new();
    for file in files() {
        for case in &file.transcript.cases {
            let heard =
                told(&mut Model::start(&file.transcript, file.transcript.release), &file, case);
            let is_listed = unmatched.lists(&file.name, &case.title);
            let place = format!("{}.txt:{}: {}", file.name, case.line, case.title);
            match (difference(case, &heard), is_listed) {
                (Some(difference), false) => wrong.push(format!("{place}\n{difference}")),
                (None, true) => wrong.push(format!(
                    "{place}\nthe model matches it now: it need no longer be listed in {}.txt\n",
                    unmatched::NAME
                )),
                (Some(_), true) | (None, false) => {}
            }
        }
    }
    if wanted().is_none() {
        wrong.extend(unmatched.never_met());
    }
    assert!(wrong.is_empty(), "{} differ:\n\n{}", wrong.len(), wrong.join("\n"));
}

#[test]
fn there_are_three_hundred_cases_and_each_was_recorded() {
    let mut count = 0;
    for file in files() {
        let mut titles = std::collections::BTreeSet::new();
        for case in &file.transcript.cases {
            count += 1;
            assert!(titles.insert(&case.title), "{}.txt: twice: {}", file.name, case.title);
            let was_heard = case.steps.iter().any(|step| !step.heard.is_empty());
            assert!(was_heard, "{}.txt:{}: not recorded: {}", file.name, case.line, case.title);
        }
        let text = std::fs::read_to_string(&file.path).expect("can be read");
        assert_eq!(file.transcript.write(), text, "{}.txt is not in its own form", file.name);
    }
    assert!(count >= 300 || wanted().is_some(), "only {count} cases");
}

/// With `FENCEPOST_RECORD` set, what is new or differs is written down.
#[test]
fn redis_says_what_was_recorded() {
    let records = std::env::var_os("FENCEPOST_RECORD").is_some();
    let mut differences = 0;
    let release = on_the_path();
    // Many cases wait in real time, so all of them take minutes. Another test compares the model with each recording.
    let (step, most_cases) = if records || is_nightly() { (1, usize::MAX) } else { (8, 2) };
    let own = files().into_iter().filter(|file| file.transcript.release == release);
    for mut file in own.step_by(step) {
        let mut count = 0;
        let places = 0..file.transcript.cases.len().min(most_cases);
        for place in places.clone() {
            let case = &file.transcript.cases[place];
            let heard = told(&mut Real::start(&file.transcript), &file, case);
            if let Some(difference) = difference(case, &heard) {
                count += 1;
                println!("{}.txt:{}: {}\n{difference}", file.name, case.line, case.title);
            }
            take_over(&mut file.transcript.cases[place], heard);
        }
        if records {
            std::fs::write(&file.path, file.transcript.write()).expect("can be written");
        }
        println!("{}.txt: {} cases, {count} differ", file.name, places.len());
        differences += count;
    }
    assert!(differences == 0 || records, "{differences} cases differ");
}

/// Writes down what was heard where it is not what is written already.
fn take_over(case: &mut Case, heard: Vec<Vec<Heard>>) {
    for (step, heard) in case.steps.iter_mut().zip(heard) {
        let masks = Masks::read(&step.masks).expect("was read before");
        if !masks.agree(&step.heard, &heard) {
            step.heard = heard;
        }
    }
}
