//! What `fencepost run` prints is true of the run, has each deciding step, and fits on a screen.

use std::collections::BTreeSet;
use std::num::NonZeroU64;
use std::sync::LazyLock;

use fencepost::models::message::Message;
use fencepost::models::note::Note;
use fencepost::prelude::*;
use fencepost::scenario::Outcome;
use fencepost::world::history::RecordId;
use fencepost_product::log::{Sent, Shown};
use fencepost_scale::{every, scaled, seeds};
use fencepost_scenario::products::PRODUCTS;
use fencepost_stories::{corpus, of_corpus, systems};
use fencepost_world::judge::holds;
use fencepost_world::replay::Detail;
use rayon::prelude::*;
use regex::Regex;

fn in_one_line(text: &str) -> String {
    Vec::from_iter(text.split_whitespace()).join(" ")
}

#[track_caller]
fn says(sale: &Scenario, seed: u64, parts: &[&str]) {
    let text = report::explain(sale, &sale.run(seed).expect("it runs"));
    for part in parts {
        assert!(in_one_line(&text).contains(part), "{part:?} is missing:\n{text}");
    }
}

#[test]
fn the_faults_that_a_seed_does_not_need_are_marked() {
    let parts = [
        "take 20 s longer. 3.614s",
        "redis pauses for 1 s. (not needed)",
        "by 3600 s. (not needed)",
        "write stock=0 → accepted (sent at 0.006s)",
        "1 of 3 is enough: this seed fails in the same way with the delay at 0.006s alone.",
    ];
    says(&of_corpus("single-redis"), 246, &parts);
}

#[test]
fn of_two_faults_that_stand_in_for_each_other_one_is_needed() {
    let sale = of_corpus("paused-holder").but(|s| s.faults.push(s.faults[0].clone()));
    says(&sale, sale.seed, &["1 of 2 is enough"]);
}

#[test]
fn a_fault_that_only_coincides_with_the_expiry_is_not_its_cause() {
    let second = Duration::from_secs(1);
    let pause = Fault::pause(Who::Holder).after(second * 39 / 10).lasting(second / 2);
    let sale = Scenario::redis()
        .but(|s| s.shop.lock_use.hold = Some((second * 43 / 10, second * 43 / 10)));
    let parts = [
        "s after the grant, because the work took longer",
        "fails in the same way without its fault",
    ];
    says(&sale.with_faults([pause]), 0, &parts);
}

#[test]
fn a_step_has_the_request_that_has_caused_it() {
    says(&of_corpus("ephemeral-node"), 15035, &["does not know it. delete /locks/stock →"]);
}

#[test]
fn the_release_of_one_of_two_holds_is_no_fault() {
    for (name, is_fault) in [
        ("two-locks-same-order", false),
        ("curator-rw-downgrade-cure", false),
        ("node-redlock-failed-extension", true),
    ] {
        let sale = of_corpus(name);
        let text = in_one_line(&report::explain(&sale, &sale.run(sale.seed).unwrap()));
        assert_eq!(text.contains("removes its own lock"), is_fault, "{text}");
        assert_eq!(text.contains("although it still used the lock"), is_fault, "{text}");
    }
}

#[test]
fn a_new_grant_after_a_restart_is_not_the_lock_of_before() {
    let file = r#"
title = "A rolling restart"
duration = "30s"
backend = { kind = "redlock" }
lock = { recipe = "redlock", ttl = "30s" }
shop = { stock = 1, buyers = 2, hold = "10s" }
faults = [
  { kind = "restart", node = "redis-1", when = { event = "acquired", after = "1s" } },
  { kind = "restart", node = "redis-2", when = { event = "acquired", after = "2s" } },
  { kind = "restart", node = "redis-3", when = { event = "acquired", after = "3s" } },
]"#;
    let sale = Scenario::from_toml("rolling", file).unwrap();
    let story = sale.story(&sale.run(0).unwrap());
    insta::assert_snapshot!(story);
}

#[test]
fn the_line_about_the_token_comes_from_a_run() {
    let sale = of_corpus("paused-holder");
    says(&sale, sale.seed, &["this seed loses no data: the store refuses 1 request."]);
    let sale =
        of_corpus("retried-order").but(|s| s.shop.fencing = fencepost::scenario::Fencing::Off);
    says(&sale, sale.seed, &["With a version column, this seed loses no data"]);
}

#[test]
fn further_runs_that_would_be_too_long_are_skipped_and_named() {
    let sale = of_corpus("redlock-clock-jump");
    let mut outcome = sale.run(sale.seed).unwrap();
    outcome.run.events = 3_000_001;
    let text = in_one_line(&report::explain(&sale, &outcome));
    assert!(text.contains("advice This seed has not run with a fencing token from the store: the further runs would have more than"), "{text}");
    assert!(text.contains("faults The seed has not run without 1 of its 2 faults"), "{text}");
}

#[test]
fn scripts_come_only_from_a_replay_of_the_same_run() {
    let sale = of_corpus("paused-holder");
    let other = sale.clone().with_lease(Duration::from_secs(9)).run(2).unwrap();
    let text = in_one_line(&report::explain(&sale, &other));
    assert!(!text.contains("script:") && text.contains("took another course"), "{text}");
    let continuation = sale.run_otherwise(2, RecordId(20), NonZeroU64::MIN).unwrap();
    assert!(report::explain(&sale, &continuation).contains("script: GET lock:stock"));
}

#[test]
fn the_replay_has_each_change_that_redis_has_noted() {
    let sale = of_corpus("paused-holder");
    let outcome = sale.run(sale.seed).unwrap();
    let history = &outcome.run.history;
    let replay = sale.replay(&outcome, history.end(), &[]).unwrap();
    let commands = replay.details.iter().filter_map(|(input, it)| match it {
        Detail::Command { words, has_changed: true, .. } => Some((Some(*input), words[1].clone())),
        _ => None,
    });
    let notes = history.notes().filter_map(|(_, record, note)| match note {
        Note::KeySet { key, .. } | Note::KeyDeleted { key } => {
            Some((record.cause, key.as_bytes().clone()))
        }
        _ => None,
    });
    let commands = Vec::from_iter(commands);
    assert!(commands.len() > 5);
    assert_eq!(commands, Vec::from_iter(notes));
}

/// Returns `request → reply` for each command of a script, and for each message with each reply that can be its own.
fn pairs(sale: &Scenario, outcome: &Outcome) -> BTreeSet<String> {
    let history = &outcome.run.history;
    let logged = |message: &Message| PRODUCTS.iter().find_map(|it| (it.log)(message));
    let mut all = BTreeSet::new();
    let shown = |request, reply| {
        let recipe = sale.lock.as_str();
        let sent = |(uses_token, has_lock)| Sent {
            recipe,
            request,
            reply,
            script: Vec::new(),
            uses_token,
            has_lock,
        };
        let both = [(false, false), (false, true), (true, false), (true, true)]
            .map(|it| PRODUCTS.iter().find_map(|one| (one.shown)(&sent(it))));
        both.into_iter().filter_map(|it| match it? {
            Shown::As { request, reply } => Some((request, reply)),
            Shown::Nothing => None,
        })
    };
    for (_, detail) in sale.replay(outcome, history.end(), &[]).expect("a replay").details {
        if let Detail::Command { words, reply, .. } = detail {
            let both = [Message::Redis(words.into()), Message::RedisReply(reply)];
            all.insert(both.map(|it| logged(&it).expect("a text").text).join(" → "));
        }
    }
    let is_client =
        |node| history.name(node).starts_with("buyer") || history.name(node) == "operator";
    let messages = history.messages().iter().filter(|it| is_client(it.from) || is_client(it.to));
    let mut messages = Vec::from_iter(messages.filter_map(|it| Some((it, logged(&it.message)?))));
    messages.sort_by_key(|it| (it.0.connection, it.1.number));
    for same in messages.chunk_by(|one, next| {
        (one.0.connection, one.1.number) == (next.0.connection, next.1.number)
    }) {
        let is_push = |it: &Message| {
            matches!(it, Message::RedisReply(_) | Message::ZooKeeper(_))
                && it.sort() == fencepost_core::message::Sort::Unasked
        };
        let mut replies = same.iter().filter(|it| is_client(it.0.to) && !is_push(&it.0.message));
        for (sent, request) in same.iter().filter(|it| is_client(it.0.from)) {
            let reply = replies.next();
            let real = shown(&sent.message, reply.map(|it| &it.0.message));
            for (request, own) in real.chain([(request.text.clone(), None)]) {
                all.extend(
                    reply.map(|it| format!("{request} → {}", own.unwrap_or(it.1.text.clone()))),
                );
                // The reply can come after the last step.
                all.insert(format!("{request} → no reply"));
            }
        }
    }
    all
}

/// What stands before a request, what stands after its reply, and what stands for a longer text.
static PATTERNS: LazyLock<[Regex; 3]> = LazyLock::new(|| {
    let start = r"^ *([0-9.]+s +)?((buyer-|operator|on )[^:]*: )?(script: )?";
    [start, r" \([^()]* [^()]*\)| on redis-[0-9]+(, [0-9]+)*", "‹[^›]+›|…"]
        .map(|it| Regex::new(it).expect("a pattern"))
});

/// Returns the number of pairs that it has looked up.
fn check_printed_pairs(name: &str, sale: &Scenario, outcome: &Outcome) -> usize {
    use fencepost_timeline::{explain::Explanation, paint::Painter, story::Story};
    let mut text = String::new();
    let explanation = Explanation::of_story(sale, outcome, Story::of(outcome, sale.fencing()));
    explanation
        .write(&mut Painter { out: &mut text, colour: false, width: 1_000 })
        .expect("a text");
    let ([start, remarks, names], known) = (&*PATTERNS, pairs(sale, outcome));
    let mut checked = 0;
    for line in text.lines() {
        let line = remarks.replace_all(&start.replace(line, ""), "").into_owned();
        // The store is no product, and a connection is no message.
        let is_other = |it: &str| {
            ["write ", "read ", "claim ", "take ", "record ", "count-orders ", "connect → "]
                .iter()
                .any(|word| it.starts_with(word))
        };
        for pair in line.split("; ").filter(|it| it.contains(" → ") && !is_other(it)) {
            let parts = Vec::from_iter(names.split(pair));
            let has_parts = |known: &String| {
                parts.last().is_some_and(|it| known.ends_with(it))
                    && parts
                        .iter()
                        .try_fold(known.as_str(), |rest, it| Some(rest.split_once(it)?.1))
                        .is_some()
            };
            assert!(known.iter().any(has_parts), "{name} has no {pair:?}:\n{text}");
            checked += 1;
        }
    }
    checked
}

/// The timeline has a line at the time of each step, and names the promotions, grants, reads and orders among them.
fn check_timeline(name: &str, sale: &Scenario, outcome: &Outcome) {
    let (timeline, story) = (report::text(sale, outcome), sale.story(outcome));
    let steps = story.lines().skip(2).filter_map(|it| it.trim_start().split_once("  "));
    let grants =
        BTreeSet::from_iter(holds(&outcome.run.history).iter().map(|it| it.from.to_string()));
    let seen = outcome.run.history.notes().filter(|it| matches!(it.2, Note::StockSeen { .. }));
    let seen = BTreeSet::from_iter(seen.map(|it| it.1.at.to_string()));
    for (at, step) in steps {
        let is_grant = grants.contains(at);
        let words: &[&str] = match step {
            _ if step.contains("is promoted") => &["master", "promot", "primary"],
            _ if step.contains(" gets the lock") && is_grant => &[" gets ", " leads"],
            // A write has overtaken the reply. The step has the store's time, and the timeline the client's.
            _ if step.contains(" reads ") && step.contains("stock") && !seen.contains(at) => {
                continue;
            }
            _ if step.contains("reads the stock") => &["reads"],
            _ if step.contains("buys an item") || step.contains("accepts the order") => &["order"],
            _ if story.trim_end().ends_with(step) => continue,
            _ => &[""],
        };
        let mut lines = timeline.lines().filter(|it| it.trim_start().starts_with(at));
        assert!(
            lines.any(|line| words.iter().any(|it| line.contains(it))),
            "{name} lacks {at} {step}\n{timeline}"
        );
    }
}

#[test]
fn random_runs_print_only_what_their_history_has() {
    for sale in systems() {
        let checked = seeds(1, 25).into_par_iter().map(|seed| {
            let (name, outcome) = (format!("{}, seed {seed}", sale.title), sale.run(seed).unwrap());
            check_timeline(&name, &sale, &outcome);
            check_printed_pairs(&name, &sale, &outcome)
        });
        assert!(checked.sum::<usize>() > 0);
    }
}

#[test]
fn the_corpus_prints_only_what_its_history_has_and_omits_no_step() {
    let checked = Vec::from_iter(every(3, corpus())).into_par_iter().map(|(name, sale)| {
        let outcome = sale.run(sale.seed).unwrap();
        check_timeline(&name, &sale, &outcome);
        crate::story_gaps::check_any_run(&sale, &outcome);
        check_printed_pairs(&name, &sale, &outcome)
    });
    assert!(checked.sum::<usize>() > scaled(500, 2_000));
}

/// `corpus` holds that the snapshots are the output. Their header has one line more than the commands of `run`.
#[test]
fn the_corpus_fits_on_a_screen() {
    let mut lines = Vec::from_iter(fencepost_scenario::corpus::scenarios().iter().map(|it| {
        let path =
            format!("{}/../corpus/snapshots/corpus__{}.snap", env!("CARGO_MANIFEST_DIR"), it.name);
        std::fs::read_to_string(path).unwrap().lines().count() - 1
    }));
    lines.sort_unstable();
    let (median, most) = (lines[lines.len() / 2], lines[lines.len() * 9 / 10]);
    assert!(median <= 35 && most <= 50, "median {median}, 90th percentile {most}");
}
