//! Where a diagram shows the fault of a step, and in which words.

use fencepost_core::machine::NodeId;
use fencepost_faults::{Action, Fault, FaultClass};
use fencepost_scenario::scenario::Outcome;
use fencepost_timeline::story::steps::{Spot, Step};
use fencepost_timeline::words::{self, list, spaced};

pub struct Struck {
    /// A fault of the network stands on its smaller side, and its label names the other one.
    pub spots: Vec<Spot>,
    /// From the longest form to the shortest.
    pub labels: Vec<String>,
    pub is_instant: bool,
}

pub fn of(step: &Step, outcome: &Outcome) -> Option<Struck> {
    let struck = outcome.run.faults.get(step.fault?.0 as usize)?;
    let fault = &words::as_it_struck(&outcome.run.history, struck);
    let (one, other) = fault.action.sides();
    let (own, other) =
        if (1..one.len()).contains(&other.len()) { (other, one) } else { (one, other) };
    let named = (0..).map(NodeId).zip(&outcome.run.history.nodes).filter(|it| own.contains(it.1));
    Some(Struck {
        spots: named.map(|it| Spot::Node(it.0)).collect(),
        labels: labels(fault, other),
        is_instant: fault.kind().is_instant(),
    })
}

fn labels(fault: &Fault, other_side: &[String]) -> Vec<String> {
    let lasting = fault.length.map(|it| format!(" for {}", spaced(it))).unwrap_or_default();
    let name = match fault.kind().class() {
        FaultClass::Stops => "paused",
        FaultClass::Kills | FaultClass::CutsPower => "down",
        FaultClass::Holds => "message held back",
        _ => fault.kind().as_str(),
    };
    let long = match fault.action {
        Action::Partition(_) if other_side.is_empty() => {
            "partition from all other nodes".to_owned()
        }
        Action::Partition(_) => format!("partition from {}", list(other_side)),
        Action::Pause { .. } => format!("paused{lasting}"),
        _ => words::clause(fault),
    };
    vec![long, format!("{name}{lasting}"), name.to_owned()]
}
