//! The laws of a diagram: at each step, its bars and its lanes show what the history has.

use fencepost_core::machine::NodeId;
use fencepost_core::note::Note;
use fencepost_timeline::story::steps::{Fate, Spot};
use fencepost_world::Role;
use fencepost_world::history::RecordId;
use fencepost_world::judge::{ViolationKind, holds};

use super::bars::{Bar, Kind};
use super::{Diagram, Lane};
use crate::html::laws::Case;

impl Diagram {
    /// Returns the words of the bars, the arrows and the key.
    pub(in crate::html) fn labels(&self) -> Vec<String> {
        let arrows = self.steps.iter().flat_map(|it| &it.arrows).map(|it| &it.label);
        // The name of a key or a table in a command says nothing about the run.
        let all =
            self.bars.iter().flat_map(|it| &it.labels).chain(arrows.filter(|it| !it.contains('→')));
        all.cloned().chain([self.key()]).collect()
    }
}

fn node_of(lane: &Lane) -> Option<NodeId> {
    if let Some(Spot::Node(node)) = lane.spots.first() { Some(*node) } else { None }
}

/// Returns the stock of a server that runs.
fn stock_at(case: &Case<'_>, node: NodeId, at: RecordId) -> Option<String> {
    let died =
        case.history.deaths().filter(|it| it.1.node == node && it.0 <= at).last().map(|it| it.0);
    let own =
        case.history.notes().filter(|it| it.1.node == node && it.0 <= at && Some(it.0) > died);
    let stocks =
        own.filter_map(
            |it| if let Note::StockHeld { stock, .. } = it.2 { Some(*stock) } else { None },
        );
    stocks.last().map(|it| it.map_or("no stock".to_owned(), |it| format!("stock: {it}")))
}

pub fn bars_are_those_of_their_time(case: &Case<'_>) -> Vec<String> {
    let (diagram, verdict, all_holds) = (&case.diagram, &case.outcome.verdict, holds(case.history));
    let mut wrong = Vec::new();
    for (place, lane) in diagram.lanes.iter().enumerate() {
        let Some(node) = node_of(lane) else { continue };
        let own = |kinds: &'static [Kind]| {
            diagram.bars.iter().filter(move |it| it.lane == place && kinds.contains(&it.kind))
        };
        let numbers = || own(&[Kind::Stock, Kind::Oversold]);
        let is_store = lane.spots.contains(&Spot::Store);
        if is_store
            && numbers().zip(numbers().skip(1)).any(|it| it.0.stretch.to != Some(it.1.stretch.from))
        {
            wrong.push("the bar of the store has a gap".to_owned());
        }
        for step in &diagram.steps {
            let goes_on = |it: &&Bar| {
                it.stretch.has(step.record) && it.stretch.to.is_none_or(|it| it.0 > step.record)
            };
            let shown = numbers().find(goes_on);
            let label = shown.map(|it| it.labels[0].clone());
            let is_right = if is_store {
                let is_oversold = verdict
                    .first(ViolationKind::Oversell)
                    .is_some_and(|it| it.record <= step.record);
                let sold = format!(" {} sold", case.sold(step.record));
                shown.is_none_or(|it| {
                    format!(" {}", it.labels[0]).ends_with(&sold)
                        && (it.kind == Kind::Oversold) == is_oversold
                })
            } else if case.history.role(node) == Some(Role::Client) {
                // A fault ends a hold a record before the death of its process.
                let stands = |at: u32| {
                    all_holds
                        .iter()
                        .any(|it| it.node == node && (it.begin.0..it.end.0).contains(&at))
                };
                [step.record.0, step.record.0 + 1]
                    .map(stands)
                    .contains(&own(&[Kind::Hold]).any(|it| goes_on(&it)))
            } else {
                label == stock_at(case, node, step.record)
            };
            wrong
                .extend((!is_right).then(|| format!("{} has {label:?} at {}", lane.name, step.at)));
        }
    }
    let has_two = [ViolationKind::TwoHolders, ViolationKind::TooManyHolders]
        .iter()
        .any(|it| verdict.first(*it).is_some());
    wrong.extend(
        (!has_two && !diagram.overlaps.is_empty()).then(|| "a band for two holders".to_owned()),
    );
    wrong
}

pub fn lanes_have_the_roles_of_their_time(case: &Case<'_>) -> Vec<String> {
    let (Some(first), Some(last)) = (case.diagram.steps.first(), case.diagram.steps.last()) else {
        return Vec::new();
    };
    let is_wrong = |lane: &&Lane| {
        // The first step itself can be a promotion.
        let ends = [RecordId(first.record.0.saturating_sub(1)), last.record];
        let [Some(before), Some(after)] = ends.map(|at| case.role(node_of(lane)?, at)) else {
            return false;
        };
        !(lane.rank.starts_with(before) && lane.rank.ends_with(after))
    };
    case.diagram
        .lanes
        .iter()
        .filter(is_wrong)
        .map(|it| format!("{}: {}", it.name, it.rank))
        .collect()
}

/// A request that has not arrived has no arrow that arrives, and the arrows of a grant have the command that took the key.
pub fn arrows_are_those_of_the_requests(case: &Case<'_>) -> Vec<String> {
    let mut wrong = Vec::new();
    for step in &case.diagram.steps {
        let arriving = step.arrows.iter().filter(|it| it.fate == Fate::Arrives);
        wrong.extend(
            arriving.filter(|it| it.label.contains("(not delivered")).map(|it| it.label.clone()),
        );
        let told = case
            .explanation
            .told()
            .iter()
            .filter(|it| it.step.text == step.text && it.step.record == step.record);
        let takes_key = |it: &str| it.starts_with("SETNX ") && it.contains("→ 1");
        let is_missing = told.flat_map(|it| &it.commands).any(|it| takes_key(&it.text))
            && !step.arrows.iter().any(|it| takes_key(&it.label));
        wrong.extend(is_missing.then(|| format!("no SETNX at {}", step.at)));
    }
    wrong
}
