//! `why` reaches the fault or the design, and the steps are true of the servers.

use fencepost::judge::Level;
use fencepost::prelude::*;
use fencepost::scenario::Outcome;
use fencepost_scale::{scaled, seeds};
use fencepost_stories::systems;
use fencepost_timeline::explain::Explanation;
use rayon::prelude::*;

fn in_one_line(text: &str) -> String {
    Vec::from_iter(text.split_whitespace()).join(" ")
}

/// Three buyers with plenty of stock. `rest` has the further lines of the file.
pub fn sale(seed: u64, backend: &str, lock: &str, rest: &str) -> Scenario {
    let shop = r#"shop = { stock = 1000, buyers = 3, work = "100ms..1s" }"#;
    let shop = if rest.contains("shop = ") { "" } else { shop };
    let file = format!(
        "title = \"x\"\nseed = {seed}\nbackend = {{ kind = {backend} }}\nlock = {{ recipe = {lock} }}\n{shop}\n{rest}"
    );
    Scenario::from_toml("why", &file).expect("a scenario")
}

/// Compares the explanation of a scenario's own seed with its snapshot. The name of the test says what to look for in a
/// changed one. The scenarios of `seeds/` have their snapshots in `tests/corpus`.
macro_rules! assert_explanation {
    ($scenario:expr) => {{
        let scenario = &$scenario;
        let outcome = fencepost_stories::outcome_of(scenario);
        insta::with_settings!({ omit_expression => true }, {
            insta::assert_snapshot!(report::explain(scenario, &outcome));
        });
    }};
}
pub(crate) use assert_explanation;

/// Returns false if the run has no violation.
fn fails_again_with_the_named_faults(sale: &Scenario, outcome: &Outcome) -> bool {
    let kinds = outcome.verdict.kinds();
    if kinds.is_empty() {
        return false;
    }
    let explanation = Explanation::of(sale, outcome);
    let (text, [named, timing]) = (in_one_line(&explanation.text()), explanation.faults());
    let (_, why) = text.split_once(" why ").expect("a cause");
    for fault in named.iter().map(|it| &outcome.run.faults[it.0 as usize].fault) {
        let word = match fault.kind() {
            FaultKind::Partition | FaultKind::OneWayPartition => "partition",
            FaultKind::HoldMessage | FaultKind::Delay | FaultKind::SlowDisk => "delay",
            FaultKind::ClockJump | FaultKind::ClockDrift => "clock",
            FaultKind::DropConnection => "broken connection",
            FaultKind::PowerLoss => "power",
            FaultKind::EmptyDisk => "crash",
            other => &other.as_str()[..5],
        };
        assert!(why.contains(word), "{fault} is not in the text: {text}");
    }
    assert_eq!(text.contains("the timing"), !timing.is_empty(), "{text}");

    let mut fewer = sale.clone().with_fixed_duration(None);
    fewer.random_faults = None;
    fewer.duration = outcome.run.simulated;
    let kept =
        (0..).zip(&outcome.plan).filter(|it| named.iter().chain(timing).any(|id| id.0 == it.0));
    fewer.faults = kept.map(|it| it.1.clone()).collect();
    let again = fewer.run(outcome.run.seed).expect("it runs").verdict.kinds();
    let is_worst = |it: &ViolationKind| Level::of([*it]) == Level::of(kinds.clone());
    assert!(
        kinds.iter().any(|it| is_worst(it) && again.contains(it)),
        "{}, seed {}: {kinds:?} became {again:?}\n{}",
        sale.title,
        outcome.run.seed,
        explanation.text()
    );
    true
}

#[test]
fn a_failure_comes_back_with_only_the_faults_that_why_names_and_those_called_timing() {
    for sale in systems() {
        let comes_back =
            |seed: &u64| fails_again_with_the_named_faults(&sale, &sale.run(*seed).unwrap());
        let checked = seeds(60, 200).into_par_iter().filter(comes_back).count();
        println!("{}: {checked} failures", sale.title);
        assert!(checked > scaled(1, 10), "{}", sale.title);
    }
}

#[test]
fn why_names_the_fault_with_its_size() {
    let faults = r#"faults = [{ kind = "clock-jump", node = "redis", by = "3600s", when = { event = "acquired", after = "100ms" } }]"#;
    assert_explanation!(sale(932_005, r#""redis""#, r#""redis-py", ttl = "30s""#, faults));
    let faults = r#"faults = [{ kind = "power-loss", node = "buyer-1", for = "10ms", when = { event = "releasing", node = "buyer-1" } }]"#;
    assert_explanation!(sale(0, r#""postgresql""#, r#""pg-advisory""#, faults));
}

#[test]
fn a_link_is_blamed_only_if_it_has_held_up_a_request() {
    let faults = r#"faults = [{ kind = "one-way-partition", from = ["holder"], for = "7s", when = { event = "stock-seen" } }]"#;
    assert_explanation!(sale(0, r#""redis""#, r#""set-nx", ttl = "4s""#, faults));
}

#[test]
fn without_a_fault_why_names_the_design() {
    let shop = "shop = { stock = 20, buyers = 4 }";
    assert_explanation!(sale(0, r#""memory", processes = 2"#, r#""jvm""#, shop));
    let shop = r#"shop = { stock = 20, buyers = 4, commit = "after-release" }"#;
    assert_explanation!(sale(0, r#""redis""#, r#""redisson""#, shop));
    let shop = r#"shop = { stock = 1, buyers = 2, hold = "3s" }"#;
    assert_explanation!(sale(0, r#""redis""#, r#""set-nx", ttl = "2s""#, shop));
}

#[test]
fn a_fault_off_the_chain_only_shifts_the_timing_and_a_stale_write_shows_its_damage() {
    let faults = r#"faults = [
  { kind = "clock-drift", node = "redis", at = "0s", ppm = -100000 },
  { kind = "hold-message", message = "write", from = "buyer-3", to = "store", for = "45s", when = { event = "stock-seen", node = "buyer-3" } },
]"#;
    assert_explanation!(sale(929_008, r#""redis""#, r#""redis-py", ttl = "30s""#, faults));
}

#[test]
fn a_client_forgets_no_lock() {
    let faults = r#"duration = "60s"
faults = [
  { kind = "slow-disk", node = "zk-3", by = "15s", for = "2s", when = { event = "acquired" } },
  { kind = "delay", between = ["buyer-1"], by = "33s", for = "500ms", when = { event = "stock-seen", node = "buyer-1", after = "100ms" } },
  { kind = "crash", node = "buyer-3", for = "10ms", when = { event = "acquired", node = "buyer-1" } },
  { kind = "partition", between = ["buyer-1"], at = "3s", for = "1s" },
  { kind = "power-loss", node = "zk-3", for = "500ms", when = { event = "stock-seen", after = "100ms" } },
]"#;
    let sale = sale(
        1_007_023,
        r#""zookeeper", version = "zookeeper-3.9""#,
        r#""zookeeper", session_timeout = "30s""#,
        faults,
    );
    assert_explanation!(sale);
}

#[test]
fn a_restart_is_told_by_the_data_of_its_server() {
    let faults = r#"duration = "10s"
faults = [
  { kind = "clock-jump", node = "redis", by = "90s", when = { event = "acquired" } },
  { kind = "crash", node = "redis", for = "10ms", when = { event = "acquired", nth = 2 } },
]
shop = { stock = 1, buyers = 2, hold = "2s" }"#;
    assert_explanation!(sale(0, r#""redis""#, r#""set-nx""#, faults));

    let faults = r#"duration = "60s"
faults = [
  { kind = "pause", node = "redis", for = "1ms", when = { event = "stock-seen" } },
  { kind = "drop-connection", between = ["buyer-2"], when = { event = "key-set", nth = 4, after = "5ms" } },
  { kind = "one-way-partition", from = ["redis"], for = "500ms", when = { event = "releasing" } },
  { kind = "power-loss", node = "redis", for = "10ms", when = { event = "stock-seen", after = "2s" } },
  { kind = "clock-jump", node = "redis", by = "3600s", for = "2750ms", when = { event = "stock-seen", after = "5ms" } },
]"#;
    assert_explanation!(sale(
        1_200_138,
        r#""redis", version = "redis-8.4""#,
        r#""redis-py", ttl = "5s""#,
        faults
    ));
}

#[test]
fn a_read_stands_where_the_store_has_served_it() {
    let faults = r#"duration = "20s"
faults = [{ kind = "hold-message", from = "store", to = "buyer-1", for = "6s", at = "0s" }]
shop = { stock = 1, buyers = 2, rivals_after = "1s" }"#;
    let sale = sale(0, r#""redis""#, r#""set-nx", ttl = "4s""#, faults);
    let story = sale.story(&sale.run(0).unwrap());
    let [read, write] = ["buyer-1 reads the stock: 1 left", "from 1 to 0"].map(|it| story.find(it));
    assert!(read.is_some() && read < write, "{story}");
}

#[test]
fn a_passing_run_shows_its_last_fault_and_its_outage() {
    let rest = r#"duration = "150s"
shop = { stock = 1000, buyers = 2, hold = "200ms", browse = "2s..5s" }
faults = [
  { kind = "partition", between = ["buyer-1", "buyer-2"], and = ["sentinel-1", "sentinel-2", "sentinel-3"], at = "14s", for = "120s" },
  { kind = "failover", node = "sentinel-1", at = "15s" },
]"#;
    let missed = sale(0, r#""redis-sentinel""#, r#""redisson", try_for = "0s""#, rest);
    assert_explanation!(missed);
    assert_explanation!(missed.but(|s| {
        (s.faults[0].length, s.duration) = (Some(Duration::from_secs(2)), Duration::from_secs(60))
    }));
}

#[test]
fn a_job_that_is_stopped_or_refused_before_its_write_loses_no_data() {
    let rest = r#"duration = "300s"
shop = { stock = 10, buyers = 2, hold = "90s" }
job = { every = "120s" }
faults = [{ kind = "partition", between = ["holder"], and = "rest", for = "120s", when = { event = "acquired", after = "5s" } }]"#;
    let job = |on_suspended: &str| {
        let lock = format!(
            r#""curator", on_suspended = "{on_suspended}", on_lost = "goes-on", try_for = "60s""#
        );
        sale(0, r#""zookeeper""#, &lock, rest)
    };
    let all = [job("goes-on"), job("goes-on").with_token(TokenFrom::Store), job("stops")];
    let levels = all.map(|it| Level::of(it.run(0).unwrap().verdict.kinds()));
    assert_eq!(levels, [Level::LosesData, Level::Overlaps, Level::Holds]);
}

#[test]
fn the_steps_of_a_stuck_lock_end_before_its_recovery() {
    let faults = r#"duration = "150s"
faults = [{ kind = "partition", between = ["buyer-2"], and = ["postgres-1"], at = "1s", for = "60s" }]
shop = { stock = 1000, buyers = 3, hold = "2s", rivals_after = "100ms" }"#;
    let sale = sale(0, r#""postgresql""#, r#""pg-advisory""#, faults);
    assert_explanation!(sale);
}

/// A sale with at most `most` random faults.
fn of_random_faults(backend: &str, recipe: &str, most: u8, seed: u64) -> Scenario {
    let text = format!(
        "title = 'random'\nseed = {seed}\nduration = '150s'\nbackend.kind = '{backend}'\nlock.recipe = '{recipe}'\n\
         shop = {{ stock = 1000, buyers = 3, work = '100ms..1s' }}\n\
         random_faults = {{ focused = true, max = {most} }}"
    );
    Scenario::from_toml("random.toml", &text).expect("a scenario")
}

#[test]
fn a_silent_stall_is_explained_by_the_lock_that_the_server_kept() {
    assert_explanation!(of_random_faults("postgresql", "pg-advisory", 2, 5_038_008));
}

#[test]
fn a_replica_with_the_key_of_an_earlier_turn_has_no_copy() {
    assert_explanation!(of_random_faults("redis-sentinel", "set-nx", 2, 5_014_000));
}

#[test]
fn a_fault_is_named_with_the_request_that_it_held_up_longest() {
    assert_explanation!(of_random_faults("redis-sentinel", "set-nx", 1, 7_013_000));
}

#[test]
fn a_delay_is_not_blamed_for_a_write_that_is_held_back_longer() {
    assert_explanation!(of_random_faults("zookeeper", "curator", 2, 7_026_006));
}

#[test]
fn only_the_operator_is_blamed_for_a_promotion_without_a_down_master() {
    assert_explanation!(of_random_faults("redis-sentinel", "redisson", 6, 9_020_007));
}

#[test]
fn a_session_that_expires_after_the_release_is_not_blamed_for_a_late_write() {
    assert_explanation!(of_random_faults("zookeeper", "curator", 6, 9_028_002));
}
