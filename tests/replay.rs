//! What a failing claim says, and that the command which it names does what it says: this test runs
//! itself, as `cargo test` would.

use std::process::{Command, Output};

use fencepost::judge::ViolationKind::{ForeignRelease, Oversell, StuckLock};
use fencepost::prelude::*;

fn race() -> Scenario {
    Scenario::default().with_faults([]).but(|s| {
        s.title = "The race".to_owned();
        s.lock = Recipe::None;
        s.shop.stock = 1;
        s.duration = Duration::from_secs(5);
    })
}

#[test]
fn the_race_never_oversells() {
    fails(|| race().sweep(0..200).must_never(Oversell));
}

#[test]
fn two_claims_are_logged() {
    if is_inside() {
        tracing_subscriber::fmt().with_ansi(false).init();
    }
    Scenario::redis().sweep(1..300).must_find(Oversell);
    fails(|| Scenario::redis().sweep(0..300).must_never(Oversell));
}

#[test]
fn the_race_oversells() {
    race().sweep(0..200).must_find(Oversell);
}

#[test]
fn two_claims_hold() {
    cured().sweep(0..10).sample().must_never(Oversell);
    let sold_out = Scenario::default().with_faults([restart().after(Duration::from_secs(9))]);
    sold_out.with_token(TokenFrom::Store).sweep(0..3).must_never(Oversell);
}

#[test]
fn written_faults_hold() {
    let sale = Scenario::redis().with_faults([restart()]);
    let pause = Fault::pause(Who::Holder).lasting(Duration::from_millis(500));
    sale.with_faults([pause.clone()]).sweep(0..2).must_never(StuckLock);
    Scenario::redis().with_faults([pause.exactly()]).sweep(0..1).must_never(Oversell);
    let consul = Scenario::redis().with_lock(Recipe::ConsulLock(Default::default()));
    consul.with_faults([]).but(|s| s.shop.stock = 2).sweep(0..1).must_never(Oversell);
}

#[test]
fn get_then_del_survives_a_pause() {
    fails(|| {
        let pause = Fault::pause(Who::Holder).lasting(Duration::from_secs(5)).anytime();
        let sale = Scenario::redis().with_lock(Recipe::SetNxGetDel(Default::default()));
        sale.with_faults([pause]).sweep(3..5).must_never(ForeignRelease);
    });
}

fn restart() -> Fault {
    Fault::restart(Who::Master)
}

fn cured() -> Scenario {
    Scenario::redis().with_token(TokenFrom::Store)
}

/// Set for the tests that this program runs itself.
const INSIDE: &str = "FENCEPOST_RUN_BY_ANOTHER_TEST";

fn is_inside() -> bool {
    std::env::var_os(INSIDE).is_some()
}

/// Asserts that a claim fails. If another test runs this one, the failure is left for it to read.
fn fails(claim: fn()) {
    if is_inside() {
        return claim();
    }
    assert!(std::panic::catch_unwind(claim).is_err(), "the claim holds");
}

/// Runs one of the tests above with these variables.
fn test(name: &str, variables: &[(&str, &str)]) -> Output {
    let this = std::env::current_exe().expect("a program");
    Command::new(this)
        .args(["--exact", name, "--show-output"])
        .env(INSIDE, "1")
        .env_remove("FENCEPOST_SEED")
        .env_remove("FENCEPOST_SEEDS")
        .env_remove("MADSIM_TEST_SEED")
        .env_remove("MADSIM_TEST_NUM")
        .env_remove("RUST_TEST_NOCAPTURE")
        .env_remove("NEXTEST")
        .env_remove("NEXTEST_TEST_NAME")
        .envs(variables.iter().copied())
        .output()
        .expect("starts")
}

fn said(output: &Output) -> String {
    [&output.stdout, &output.stderr].map(|bytes| String::from_utf8_lossy(bytes)).concat()
}

/// The first seed under which the race oversells, and the last before it that does not.
fn guilty_and_innocent() -> (u64, u64) {
    let guilty = |seed| {
        let outcome = race().run(seed).expect("runs");
        outcome.verdict.first(Oversell).is_some()
    };
    let first = (0..200).find(|seed| guilty(*seed)).expect("one of them oversells");
    let innocent = (0..200).find(|seed| !guilty(*seed)).expect("one of them does not");
    (first, innocent)
}

#[test]
fn a_failing_claim_names_its_seed_and_the_command_that_replays_it() {
    let (guilty, _) = guilty_and_innocent();
    let output = test("the_race_never_oversells", &[]);
    let said = said(&output);
    assert!(!output.status.success(), "{said}");
    assert!(said.contains(&format!("seed {guilty} of \"The race\" shows it")), "{said}");
    let command =
        said.split("replay: ").nth(1).and_then(|rest| rest.lines().next()).unwrap_or_default();
    let program = std::env::current_exe().expect("a program");
    let profile = match program.ancestors().nth(2).and_then(|it| it.file_name()?.to_str()) {
        Some("release") => " --release",
        _ => "",
    };
    let cargo = format!(
        "FENCEPOST_SEED={guilty} cargo test{profile} -p fencepost-stories --test replay -- "
    );
    assert!(command.starts_with(&cargo), "{said}");
    assert!(command.contains("--exact the_race_never_oversells"), "{said}");
    let at_once = String::from_utf8_lossy(&output.stderr);
    assert!(
        at_once.contains(&format!("seed {guilty} of")),
        "the harness holds back the rest: {at_once}"
    );
}

#[test]
fn fencepost_seed_replays_one_seed_and_shows_it() {
    let (guilty, innocent) = guilty_and_innocent();
    let failing = test("the_race_never_oversells", &[("FENCEPOST_SEED", &guilty.to_string())]);
    assert!(!failing.status.success());
    assert!(said(&failing).contains(&format!("seed {guilty} of")), "{}", said(&failing));

    let innocent_seed = innocent.to_string();
    let passing = test("the_race_never_oversells", &[("FENCEPOST_SEED", &innocent_seed)]);
    assert!(passing.status.success(), "{}", said(&passing));
    assert!(said(&passing).contains(&format!("FENCEPOST_SEED has chosen the seeds {innocent}.")));
    assert!(said(&passing).contains("\nresult "), "a replay shows its run: {}", said(&passing));

    for variable in ["FENCEPOST_SEED", "MADSIM_TEST_SEED"] {
        for name in ["the_race_oversells", "the_race_never_oversells"] {
            let output = test(name, &[(variable, &innocent_seed)]);
            assert!(output.status.success(), "{}", said(&output));
        }
    }
}

#[test]
fn fencepost_seeds_runs_another_range() {
    let (guilty, innocent) = guilty_and_innocent();
    let only = |seed: u64| format!("{seed}..{}", seed + 1);
    let passing = test("the_race_never_oversells", &[("FENCEPOST_SEEDS", &only(innocent))]);
    assert!(passing.status.success(), "{}", said(&passing));
    let failing = test("the_race_never_oversells", &[("FENCEPOST_SEEDS", &only(guilty))]);
    assert!(!failing.status.success(), "{}", said(&failing));
}

#[test]
fn a_variable_that_is_no_seed_says_what_is() {
    let output = test("the_race_oversells", &[("FENCEPOST_SEED", "seventeen")]);
    assert!(!output.status.success());
    assert!(said(&output).contains("FENCEPOST_SEED=17"), "{}", said(&output));
}

#[test]
fn a_claim_that_holds_counts_its_close_runs_and_runs_more_without_any() {
    let verdicts = (0..10).map(|seed| cured().run(seed).expect("runs").verdict);
    let two = Vec::from_iter(verdicts.filter(|it| it.max_holders > 1));
    let refused = two.iter().filter(|it| it.books.fenced_off > 0).count();
    let output = test("two_claims_hold", &[]);
    let counts = format!(
        "10 runs. {} had two holders, and the store refused a request in {refused} of",
        two.len()
    );
    assert!(output.status.success() && said(&output).contains(&counts), "{}", said(&output));
    let more = "no oversell in 6 runs, 3 of them with more items, time or faults.";
    assert!(said(&output).contains(more) && output.stderr.is_empty(), "{}", said(&output));
}

#[test]
fn a_replay_logs_its_seed_once_for_each_claim_with_the_violations() {
    let said = said(&test("two_claims_are_logged", &[("FENCEPOST_SEED", "0")]));
    let log = Vec::from_iter(said.lines().filter(|it| it.contains(" INFO ")));
    assert!(
        said.contains("The smallest run") && log.iter().all(|it| it.contains("run{seed=0}")),
        "{said}"
    );
    let run = Scenario::redis().run(0).expect("runs");
    let count = |words| log.iter().filter(|it| it.contains(words)).count();
    assert_eq!(count("lock granted"), 2 * run.holders().len());
    assert_eq!(count("violation: "), 2 * run.verdict.violations.len());
    assert!(count("kind=two-holders") > 0 && count("kind=oversell") > 0, "{said}");
}

#[test]
fn a_pass_says_what_it_has_tried_and_gives_no_warning() {
    let output = test("written_faults_hold", &[]);
    let said = said(&output);
    assert!(output.status.success() && !said.contains("warning"), "{said}");
    for once in [
        "Runs that were judged: ",
        "A later `with_faults` has dropped `crash master at anybody's acquired for 100ms`.",
        " of them with a fault at another moment.",
        "because `consul-lock` cannot keep that of 4s.",
        "No run had a fault.",
    ] {
        assert_eq!(said.matches(once).count(), 1, "{once}\n{said}");
    }
}

#[test]
fn the_seed_of_a_failure_at_another_moment_replays_it() {
    let failure = |variables| {
        let said = said(&test("get_then_del_survives_a_pause", variables));
        assert!(said.contains("replay: FENCEPOST_SEED=3 "), "{said}");
        let is_result = |it: &&str| it.contains("but it fails with") || it.contains("shows it: ");
        Vec::from_iter(said.lines().filter(is_result).map(str::to_owned))
    };
    let first = failure(&[]);
    assert_eq!((first.len(), &first), (2, &failure(&[("FENCEPOST_SEED", "3")])));
}
