//! All texts say partition, fix and item, as the manual does. Only the names of keys, options and scenarios differ.

use std::fs;

use fencepost::report;
use fencepost::scenario::{Recipe, Scenario};
use fencepost_check::known_locks;
use fencepost_lessons::lessons;
use fencepost_scale::{every, first};
use fencepost_scenario::corpus;
use serde_json::{Value, json};

use super::lab::{Running, read};
use super::{command, folder, line, stderr, stdout};

/// Returns the first old word of a text, with its neighbours.
fn old_word(text: &str) -> Option<String> {
    let text = text.to_lowercase();
    let words = text.split(|c: char| !c.is_alphanumeric() && !"-_=:".contains(c));
    let mut words = Vec::from_iter(words.filter(|it| !it.is_empty()));
    words.insert(0, "");
    words.push("");
    let is_old = |three: &&[&str]| {
        let (before, word, after) = (three[0], three[1].trim_end_matches(':'), three[2]);
        match word {
            _ if after == "=" => false,
            // Alone, it is the name that `--assume` and `--run` take.
            "cut" => after == "off" || ["a", "the", "network", "same", "is"].contains(&before),
            _ => ["cuts", "cut-off", "cure", "cures", "cured", "piece", "pieces"].contains(&word),
        }
    };
    words.windows(3).find(is_old).map(|it| it.join(" "))
}

#[track_caller]
fn has_the_manuals_words(name: &str, text: &str) {
    assert!(!text.is_empty(), "{name} has no text");
    assert_eq!(old_word(text), None, "{name}:\n{text}");
}

#[track_caller]
fn prints_the_manuals_words(command: &str) {
    let output = line(command);
    assert!(matches!(output.status.code(), Some(0 | 1)), "{command}: {}", stderr(&output));
    has_the_manuals_words(command, stdout(&output));
}

#[test]
fn an_old_word_is_found_in_a_sentence_and_not_in_a_name() {
    for old in ["A network cut of 2 s", "It is cut off.", "Cure: a token", "It sells 2 pieces."] {
        assert!(old_word(old).is_some(), "{old}");
    }
    let names = "--assume cut=4s, master-cut-off, mysql-pool-cure, cures = 1";
    assert_eq!(old_word(names), None);
}

#[test]
fn the_scenarios_are_listed_and_explained_in_the_manuals_words() {
    prints_the_manuals_words("scenarios");
    for known in corpus::scenarios().iter().chain(corpus::hunts()) {
        has_the_manuals_words(known.name, known.toml);
    }
    let found = line("scenarios alone and its fix");
    assert!(stdout(&found).contains("Fencing on writes alone, and its fix\n"), "{found:?}");
}

#[test]
fn the_stories_and_traces_of_the_corpus_have_the_manuals_words() {
    for known in every(3, corpus::scenarios()) {
        let scenario = Scenario::from_toml(known.name, known.toml).expect(known.name);
        let outcome = scenario.run(scenario.seed).expect(known.name);
        has_the_manuals_words(known.name, &report::explain(&scenario, &outcome));
        has_the_manuals_words(known.name, &report::trace(&scenario, &outcome));
    }
}

#[test]
fn the_files_of_new_have_the_manuals_words() {
    let here = folder("words-of-new");
    let locks = Recipe::list().iter().map(|it| format!("{0}.toml --lock {0}", it.as_str()));
    for words in locks.chain(["--program redis-py".to_owned()]) {
        let new = command(&["new"]).args(words.split(' ')).current_dir(&here).output().unwrap();
        has_the_manuals_words(&words, stdout(&new));
    }
    for file in fs::read_dir(&here).unwrap().map(|it| it.unwrap().path()) {
        // The schema has these names as keys.
        let text = fs::read_to_string(&file).unwrap().replace("\"cures\":", "");
        has_the_manuals_words(&file.to_string_lossy(), &text);
    }
}

#[test]
fn check_answers_in_the_manuals_words() {
    for lock in known_locks().iter().filter(|it| it.missing.is_none()) {
        prints_the_manuals_words(&format!("check {} --about", lock.name));
    }
    let quick = "--set timeout=10 --set work=2s --seeds 2";
    let limits = "--assume pause=0s,cut=2s,clock=0s,late-write=0s,outages=never";
    for options in first(1, [limits, "", "--full", "--rates", "--on sentinel"]) {
        prints_the_manuals_words(&format!("check redis-py {quick} {options}"));
    }
}

#[test]
fn the_lab_has_the_manuals_words() {
    let lab = Running::start("race");
    let page = read(lab.ask("GET /", ""));
    let (_, body) = page.split_once("<body").expect("a page");
    let shown = body.split('<').filter(|it| !it.starts_with("script"));
    let shown = Vec::from_iter(shown.filter_map(|it| Some(it.split_once('>')?.1)));
    has_the_manuals_words("the page", &shown.join(" "));
    for lesson in lessons::all() {
        let answer = read(lab.ask("POST /run", &json!({"from": lesson.name}).to_string()));
        let (_, answer) = answer.split_once("\r\n\r\n").expect("a body");
        let answer: Value = serde_json::from_str(answer).expect(answer);
        has_the_manuals_words(lesson.name, &answer.to_string().replace("\\n", " "));
    }
}
