//! The spans and the events of `tracing` at the level `info`. The history has the finer levels.

use fencepost_core::note::Note;
use fencepost_faults::{Fault, in_words};
use tracing::{Span, info, info_span};

use super::history::{History, TARGET};
use super::time::SimTime;

pub fn run_span(seed: u64) -> Span {
    info_span!(target: TARGET, "run", seed)
}

pub fn node_span(name: &str) -> Span {
    info_span!(target: TARGET, "node", name)
}

pub fn fault(at: SimTime, node: &str, fault: &Fault, what: &str) {
    let _node = node_span(node).entered();
    info!(target: TARGET, sim_time = %at, fault = in_words(&fault.action), "{what}");
}

/// Reports a note if it is a grant or a refusal.
pub fn note(history: &History, at: SimTime, node: &str, note: &Note) {
    match note {
        Note::Acquired { lock, token, .. } => {
            let _node = node_span(node).entered();
            info!(target: TARGET, sim_time = %at, %lock, token, "lock granted");
        }
        Note::Fenced { from, token, mark, .. } => {
            let (_node, from) = (node_span(node).entered(), history.name(*from));
            info!(target: TARGET, sim_time = %at, from, token, newest = mark, "request refused");
        }
        _ => {}
    }
}
