//! Each command that `fencepost run` prints for a library is in a recording of the real one, by `tests/real/commands`.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use fencepost::prelude::*;
use fencepost_scale::seeds;
use fencepost_timeline::explain::Explanation;
use fencepost_timeline::story::Story;
use rayon::prelude::*;
use regex::Regex;

/// The library, its call, and a command of that call.
fn recorded() -> impl Iterator<Item = [&'static str; 3]> {
    let lines = include_str!("../real/commands/recorded.tsv").lines();
    lines.map(|it| Vec::from_iter(it.split('\t')).try_into().expect("three columns"))
}

/// What stands before a request, a remark, an id, and a number. The recording has `ID` and `N` for the last two.
static PATTERNS: LazyLock<[Regex; 4]> = LazyLock::new(|| {
    [r"^(buyer-|on )[^:]*: ", r" \([^()]* [^()]*\)", "‹[^›]+›-?", r"…?\b[0-9]+\b"]
        .map(|it| Regex::new(it).expect("a pattern"))
});

/// Returns each request of a line with its reply.
fn requests(line: &str) -> Vec<(String, String)> {
    let [start, remark, id, number] = &*PATTERNS;
    let line = remark.replace_all(&start.replace(line, ""), "").into_owned();
    let line = number.replace_all(&id.replace_all(&line, "ID"), "N").into_owned();
    let Some(script) = line.strip_prefix("script: ") else {
        return Vec::from_iter(line.split_once(" → ").map(|it| (it.0.to_owned(), it.1.to_owned())));
    };
    let pairs = script.split("; ").filter_map(|it| it.split_once(" → "));
    pairs.map(|it| (format!("script: {}", it.0), it.1.to_owned())).collect()
}

fn is_recorded(library: &str, request: &str, reply: &str) -> bool {
    let has = |call: Option<&str>, command: &str| {
        recorded().any(|it| {
            it[0] == library
                && call.is_none_or(|call| call == it[1])
                && it[2].eq_ignore_ascii_case(command)
        })
    };
    // A call of the library has to have the effect that the line claims.
    let effects = [("expires in", "PEXPIRE lock:stock N"), ("is deleted", "DEL lock:stock")];
    let is_call = recorded().any(|it| it[..2] == [library, request])
        && effects
            .iter()
            .all(|it| !reply.contains(it.0) || has(Some(request), &format!("script: {}", it.1)));
    is_call || has(None, request)
}

/// Returns the kinds of requests that the runs print, and that the real library sends.
fn check(backend: &str, lock: &str) -> BTreeSet<String> {
    let file = format!(
        "title = \"x\"\nduration = \"25s\"\nbackend = {{ kind = \"{backend}\" }}\nlock = {{ {lock} }}\n\
         shop = {{ stock = 9, buyers = 2, hold = \"1s..3s\" }}\nrandom_faults = {{ focused = true, max = 3 }}"
    );
    let sale = Scenario::from_toml("library", &file).expect("a scenario");
    let library = sale.lock.library().expect("a library");
    let of_seed = |seed| {
        let outcome = sale.run(seed).expect("it runs");
        let explanation =
            Explanation::of_story(&sale, &outcome, Story::of(&outcome, sale.fencing()));
        let mut all = Vec::from_iter(explanation.calls().flat_map(|it| requests(it.1)));
        // The store is no library, and a connection is no command.
        all.retain(|it| !["write", "read", "connect"].iter().any(|word| it.0.starts_with(word)));
        for (request, reply) in &all {
            let text = explanation.text();
            assert!(
                is_recorded(library, request, reply),
                "{library} sends no {request:?}. Seed {seed}:\n{text}"
            );
        }
        Vec::from_iter(all.into_iter().map(|it| it.0))
    };
    seeds(4, 150).into_par_iter().flat_map(of_seed).collect()
}

#[test]
fn redis_py_sends_what_run_prints() {
    for backend in ["redis", "redis-sentinel"] {
        let printed = check(backend, r#"recipe = "redis-py", ttl = "4s", extend_every = "1s""#);
        assert!(printed.contains("SET lock:stock ID NX PX N"), "{printed:?}");
    }
}

#[test]
fn redisson_sends_what_run_prints() {
    for backend in ["redis", "redis-sentinel"] {
        let printed = check(backend, r#"recipe = "redisson", watchdog_timeout = "4s""#);
        assert!(printed.contains("RLock.tryLock"), "{printed:?}");
    }
}

#[test]
fn redsync_sends_what_run_prints() {
    for (ttl, expiry) in [("4s", "EX"), ("4500ms", "PX")] {
        let printed = check("redlock", &format!(r#"recipe = "redlock", ttl = "{ttl}""#));
        assert!(printed.contains(&format!("SET lock:stock ID {expiry} N NX")), "{printed:?}");
    }
}

#[test]
fn curator_sends_what_run_prints() {
    let printed = check("zookeeper", r#"recipe = "curator", session_timeout = "4s""#);
    assert!(printed.contains("getChildren2 /locks/stock"), "{printed:?}");
}

#[test]
fn the_commands_of_the_model_are_not_in_the_recording() {
    assert!(!is_recorded("redis-py 8.2.1", "script: INCR lock:stock:token", "N"));
    assert!(!is_recorded("Redisson 4.7.0", "script: HSET lock:stock ID:N N", "N"));
    assert!(!is_recorded("Redisson 4.7.0", "RLock.tryLock", "acquired; lock:stock is deleted"));
}

#[test]
fn the_counter_appears_only_if_the_run_uses_it() {
    let sale = fencepost_stories::of_corpus("paused-holder");
    for (sale, has_counter) in [
        (sale.clone().with_token(TokenFrom::Lock), true),
        (sale.clone().with_token(TokenFrom::Store), false),
        (sale, false),
    ] {
        let text = report::explain(&sale, &sale.run(sale.seed).unwrap());
        assert_eq!(text.contains("INCR"), has_counter, "{text}");
    }
}

#[test]
fn a_heading_says_that_the_commands_are_the_models_unless_they_were_recorded() {
    use fencepost_timeline::setting::whose_commands;
    let is_said = |it: &&Recipe| {
        whose_commands(&Scenario::default().but(|s| s.lock = (*it).clone())).is_some()
    };
    let others = Recipe::list().iter().filter(|it| !is_said(it)).filter_map(Recipe::library);
    let mut others = Vec::from_iter(others);
    others.sort_unstable();
    assert_eq!(others, Vec::from_iter(BTreeSet::from_iter(recorded().map(|it| it[0]))));
}

#[test]
fn so_does_the_title_of_a_library_that_shares_the_recipe_of_another() {
    let others = ["kazoo", "pottery", "python-redis-lock"].map(|it| (it, true));
    for (name, is_said) in others
        .into_iter()
        .chain(["redis-py", "redisson", "redsync", "curator"].map(|it| (it, false)))
    {
        let title = fencepost::check::Question::typed(name, None, &[]).unwrap().scenario.title;
        assert_eq!(title.ends_with("with the model's commands"), is_said, "{title}");
    }
}
