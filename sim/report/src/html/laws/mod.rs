//! Laws: what the steps, `why`, the headlines, the diagram and the page say follows from the run.
//!
//! Each law reads the finished text, and compares it with the history and the verdict.
//!
//! ```text
//! drawn    scenarios from a seed        steps    violations, counts, roles and calls
//! words    what a text may name         ../diagram/laws.rs    bars, lanes and colours
//! sale     a user's own sale from a seed, and the laws of its calls
//! ```

mod drawn;
mod sale;
mod steps;
mod words;

use fencepost_core::machine::NodeId;
use fencepost_core::note::Note;
use fencepost_scale::scaled;
use fencepost_scenario::corpus;
use fencepost_scenario::scenario::{Outcome, Scenario};
use fencepost_timeline::explain::Explanation;
use fencepost_timeline::story::steps::Step;
use fencepost_world::Role;
use fencepost_world::history::{History, RecordId};

use super::headline::{headline, short_headline};
use super::{Diagram, claim, diagram};

/// A law returns each of its breaches.
type Law = fn(&Case<'_>) -> Vec<String>;

const LAWS: [(&str, Law); 18] = [
    ("each kind of violation has its ✖", steps::each_kind_has_its_step),
    ("the grants of a ✖ have steps", steps::the_grants_of_a_violation_have_steps),
    ("an expiry that why names has a line", steps::an_expiry_of_why_has_a_line),
    ("why is about the worst violation", steps::why_is_about_the_worst),
    ("the counts of the steps are those of their time", steps::counts_are_those_of_their_time),
    ("the roles of the steps are those of their time", steps::roles_are_those_of_their_time),
    ("an old master is the one that gives way", steps::an_old_master_gives_way),
    ("each ✖ comes without the faults that are not needed", steps::no_violation_needs_a_bystander),
    ("the end of a fault follows its begin", steps::an_end_has_its_begin),
    ("a call has the result that its caller got", steps::a_call_has_the_result_of_its_caller),
    ("a call of a sale is that of its record", sale::a_call_is_that_of_its_record),
    ("a write that is called lost is missing", sale::a_lost_write_is_missing_at_the_end),
    ("a text names only what the run has", words::names_only_what_the_run_has),
    ("a text names the WAIT that the shop relied on", words::names_wait),
    ("a text agrees with the verdict", words::agrees_with_the_verdict),
    ("the bars are those of their time", diagram::laws::bars_are_those_of_their_time),
    ("the lanes have the roles of their time", diagram::laws::lanes_have_the_roles_of_their_time),
    ("the arrows are those of the requests", diagram::laws::arrows_are_those_of_the_requests),
];

/// A run with all that is said about it.
pub struct Case<'a> {
    pub scenario: &'a Scenario,
    pub outcome: &'a Outcome,
    pub history: &'a History,
    pub diagram: Diagram,
    pub explanation: Explanation,
}

impl Case<'_> {
    fn steps(&self) -> impl Iterator<Item = &Step> {
        self.explanation.told().iter().map(|it| &it.step)
    }

    fn headlines(&self) -> [String; 3] {
        let (scenario, outcome) = (self.scenario, self.outcome);
        [headline(scenario, outcome), short_headline(scenario, outcome), claim(outcome)]
    }

    /// Returns the texts about this run. Those about the same seed with other settings are not among them.
    fn texts(&self) -> Vec<String> {
        let steps = self.steps().map(|it| it.text.clone());
        let all = steps.chain(self.explanation.why()).chain(self.headlines());
        all.chain(self.diagram.labels()).collect()
    }

    /// Returns the last value that the notes of a node give until a record.
    pub fn last<T>(
        &self,
        node: NodeId,
        until: RecordId,
        of: impl Fn(&Note) -> Option<T>,
    ) -> Option<T> {
        let own =
            self.history.notes().take_while(|it| it.0 <= until).filter(|it| it.1.node == node);
        own.filter_map(|it| of(it.2)).last()
    }

    pub fn sold(&self, until: RecordId) -> usize {
        let earlier = self.history.notes().take_while(|it| it.0 <= until);
        earlier
            .filter(|it| matches!(it.2, Note::WriteTaken { .. } | Note::OrderRecorded { .. }))
            .count()
    }

    /// Returns `master` or `replica`, for a server of a Redis with replicas.
    pub fn role(&self, node: NodeId, at: RecordId) -> Option<&'static str> {
        let name = self.history.name(node);
        let is_group =
            ["redis-sentinel", "redis-cluster"].contains(&self.scenario.backend.as_ref()?.as_str());
        let first =
            if self.history.role(node) == Some(Role::Replica) { "replica" } else { "master" };
        let noted = self.last(node, at, |it| match it {
            Note::Promoted => Some("master"),
            Note::ReplicaOf { .. } => Some("replica"),
            _ => None,
        });
        (is_group && name.starts_with("redis")).then(|| noted.unwrap_or(first))
    }
}

fn breaches(name: &str, scenario: &Scenario, outcome: &Outcome) -> Vec<String> {
    let explanation = Explanation::of(scenario, outcome);
    let diagram = Diagram::explained(scenario, outcome, &explanation);
    let case = Case { scenario, outcome, history: &outcome.run.history, diagram, explanation };
    let of_law = |(law, check): &(&str, Law)| {
        Vec::from_iter(check(&case).into_iter().map(|it| format!("{name}: {law}: {it}")))
    };
    LAWS.iter().flat_map(of_law).collect()
}

#[track_caller]
fn assert_none(breaches: impl Iterator<Item = String>) {
    let all = Vec::from_iter(breaches);
    assert!(all.is_empty(), "{} breaches:\n{}", all.len(), all.join("\n"));
}

/// Takes the stocks in Redis and every fourth other scenario. The nightly run takes all.
#[test]
fn the_texts_of_the_corpus_follow_from_their_runs() {
    let all = corpus::scenarios().iter().enumerate();
    let chosen =
        all.filter(|(place, it)| place % scaled(4, 1) == 0 || it.name.starts_with("stock-in"));
    assert_none(chosen.flat_map(|(_, known)| {
        let scenario = Scenario::from_toml(known.name, known.toml).unwrap();
        breaches(known.name, &scenario, &scenario.run(scenario.seed).unwrap())
    }));
}

#[test]
fn the_texts_of_drawn_scenarios_follow_from_their_runs() {
    let (seeds, mut failures) = (scaled(60, 600), 0);
    assert_none((0..seeds).flat_map(|seed| {
        let (file, scenario, outcome) = drawn::run(seed);
        failures += u64::from(!outcome.verdict.violations.is_empty());
        let mut all = breaches(&format!("seed {seed}"), &scenario, &outcome);
        all.extend((!all.is_empty()).then_some(file));
        all
    }));
    assert!(failures * 3 >= seeds, "only {failures} of {seeds} runs fail");
}

#[test]
fn the_texts_of_drawn_own_sales_follow_from_their_runs() {
    let (seeds, mut lost_writes) = (scaled(25, 100), 0);
    assert_none((0..seeds).flat_map(|seed| {
        let (file, sale, outcome) = sale::run(seed);
        lost_writes += u64::from(Explanation::of(&sale, &outcome).text().contains("is lost"));
        let mut all = breaches(&format!("seed {seed}"), &sale, &outcome);
        all.extend((!all.is_empty()).then_some(file));
        all
    }));
    assert!(lost_writes >= seeds / 25, "only {lost_writes} of {seeds} stories have a lost write");
}

/// Each of these runs has broken a law that few drawn scenarios reach.
#[test]
fn so_do_the_texts_of_rare_runs() {
    assert_none(include_str!("rare.txt").split("\n---\n").flat_map(|file| {
        let scenario = Scenario::from_toml("rare", file).unwrap();
        breaches(&scenario.title, &scenario, &scenario.run(scenario.seed).unwrap())
    }));
}
