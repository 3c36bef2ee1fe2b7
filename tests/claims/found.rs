//! Random faults find each failure of the corpus, and soon.
//!
//! Each scenario that shows violations is searched twice, with focused random faults and pairs in the place
//! of its own. One search draws from all kinds of faults, as a user does who does not know the failure.
//! There, any cause counts. The other search draws from the kinds of the scenario's own faults, and
//! only runs count in which each of these kinds had an effect.

use std::collections::BTreeSet;
use std::fmt::{self, Write as _};

use fencepost::judge::ViolationKind;
use fencepost::scenario::Scenario;
use fencepost_explore::hunt::Hunt;
use fencepost_faults::FaultKind;
use fencepost_scale::{every, first, scaled};
use fencepost_stories::corpus;
use rayon::prelude::*;

/// A search gives up after so many seeds.
const SEEDS: u64 = 3_000;

/// The highest number of faults in a run, as in the hunts of `seeds/hunts`.
const MAX: u32 = 6;

/// What a search draws from.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Draw {
    AllKinds,
    OwnKinds,
}

/// A scenario of the corpus with random faults in the place of its own.
struct Search {
    scenario: Scenario,
    /// The kinds of faults that have to have an effect in a run that counts.
    required: BTreeSet<FaultKind>,
    wanted: BTreeSet<ViolationKind>,
}

/// The first run that shows a kind of violation, and the cost of the search up to its end.
#[derive(Clone, Copy)]
struct Find {
    seed: u64,
    /// How many events all runs had so far, this one included.
    events: u64,
}

impl Search {
    /// `None` if the scenario shows no violation.
    fn new(own: Scenario, draw: Draw) -> Option<Self> {
        let wanted = own.expect.clone().filter(|kinds| !kinds.is_empty())?;
        let mut required: BTreeSet<FaultKind> =
            own.faults.iter().map(|fault| fault.kind()).collect();
        let kinds = match draw {
            Draw::OwnKinds => required.iter().copied().collect(),
            // A draw has some kinds, such as an empty disk, only if the user names them.
            Draw::AllKinds => {
                (&BTreeSet::from_iter(own.fault_kinds()) | &required).into_iter().collect()
            }
        };
        if draw == Draw::AllKinds {
            required.clear();
        }
        let scenario = own.but(|s| {
            s.faults.clear();
            let random = s.draw_faults(kinds, MAX);
            (random.focused, random.pairs) = (true, true);
        });
        Some(Self { scenario, required, wanted })
    }

    /// The first find of each wanted kind, in the order of the kinds.
    fn run(&self) -> Vec<Option<Find>> {
        let mut found: Vec<Option<Find>> = vec![None; self.wanted.len()];
        let mut events = 0;
        for seed in 0..SEEDS {
            if found.iter().all(Option::is_some) {
                break;
            }
            let outcome = self.scenario.run_for_verdict(seed);
            let outcome = outcome.unwrap_or_else(|failure| panic!("{failure}"));
            events += outcome.run.events;
            let fired = outcome.run.faults.iter().filter(|one| one.fired);
            let fired: BTreeSet<FaultKind> = fired.map(|one| one.fault.kind()).collect();
            if !fired.is_superset(&self.required) {
                continue;
            }
            let shown = outcome.verdict.kinds();
            for (kind, find) in self.wanted.iter().zip(&mut found) {
                if shown.contains(kind) && find.is_none() {
                    *find = Some(Find { seed, events });
                }
            }
        }
        found
    }
}

/// A kind of violation that a scenario of the corpus shows, and its finds: by all kinds of faults, and
/// by those of the scenario.
struct Row {
    scenario: String,
    kind: ViolationKind,
    finds: [Option<Find>; 2],
}

/// Carries out all searches, on every core.
fn search_all() -> Vec<Row> {
    let corpus: Vec<_> = every(25, corpus()).collect();
    let rows = corpus.into_par_iter().flat_map_iter(|(name, own)| {
        let [all, its_own] = [Draw::AllKinds, Draw::OwnKinds]
            .map(|draw| Search::new(own.clone(), draw).map(|search| search.run()));
        let kinds = own.expect.unwrap_or_default().into_iter();
        let finds = all.into_iter().flatten().zip(its_own.into_iter().flatten());
        let rows = kinds.zip(finds).map(move |(kind, (all, its_own))| Row {
            scenario: name.clone(),
            kind,
            finds: [all, its_own],
        });
        rows.collect::<Vec<_>>()
    });
    rows.collect()
}

/// For each kind of violation, the first seed that shows it, and the number of events until then.
fn table(rows: &[Row]) -> String {
    let mut table = format!("{:49} {:>20} {:>20}\n", "", "all kinds of faults", "its own kinds");
    for Row { scenario, kind, finds } in rows {
        let shown = |find: Find| format!("{} ({})", find.seed, find.events);
        let [all, own] = finds.map(|find| find.map_or_else(|| "-".to_owned(), shown));
        writeln!(table, "{scenario:31} {kind:17} {all:>20} {own:>20}").expect("text");
    }
    table
}

impl fmt::Display for Row {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.scenario, self.kind)
    }
}

#[test]
fn random_faults_find_each_failure_of_the_corpus() {
    let rows = search_all();
    assert!(rows.len() > scaled(5, 150), "only {} kinds of violations", rows.len());
    let table = table(&rows);
    let missed = |row: &&Row| row.finds.iter().any(Option::is_none);
    let missed: Vec<String> = rows.iter().filter(missed).map(Row::to_string).collect();
    assert!(missed.is_empty(), "not found below seed {SEEDS}: {missed:#?}\n{table}");
    insta::assert_snapshot!(scaled("a_sample_of_the_corpus", "the_whole_corpus"), table);
}

/// With `--nocapture`, it prints the table of the benchmarks.
#[test]
fn focused_faults_make_more_runs_fail() {
    const RUNS: u64 = 400;
    println!("| hunt | drawn one by one | focused |\n|---|--:|--:|");
    for name in first(1, ["single-redis", "sentinel", "cluster", "redlock", "zookeeper", "rows"]) {
        let file = format!("{}/../../seeds/hunts/{name}.toml", env!("CARGO_MANIFEST_DIR"));
        let hunt = Scenario::read(file.as_ref()).unwrap_or_else(|error| panic!("{error:?}"));
        let [plain, focused] = [false, true].map(|is_focused| {
            let scenario = hunt
                .clone()
                .but(|s| s.random_faults.as_mut().expect("a hunt").focused = is_focused);
            let report = Hunt::new(scenario, 0..RUNS).run().expect("a hunt");
            report.violating_seeds
        });
        let row = format!("| `{name}` | {plain} | {focused} |");
        println!("{row}");
        assert!(include_str!("../../docs/contributing/benchmarks.md").contains(&row), "{row}");
        assert!(focused > plain, "{name}: {focused} of {RUNS} runs, not more than {plain}");
    }
}
