//! Keeps each fault with its event when the lock or the servers change. Other servers let the buyers start later, and
//! can grant the lock to another buyer first. A fault with a fixed time and a fixed buyer would then hit nothing.

use std::time::Duration;

use fencepost_faults::{Action, Fault, HOLDER, REQUESTER, Start, Trigger, show};
use fencepost_scenario::scenario::{Backend, Scenario};
use fencepost_world::Run;
use fencepost_world::history::History;
use toml_edit::{DocumentMut, Item, TableLike, Value, value};

use crate::change::retain_faults;
use crate::fit::{NODES, rename};
use crate::moments::{self, Moment};
use crate::run::limited;

/// The change that keeps a fault with its event.
enum Tie {
    /// It waits for a step of a buyer. With `to_holder`, it hits the holder in place of the client that it has named.
    Step { trigger: Trigger, to_holder: bool },
    /// It began before all steps, and keeps its distance to the start of the buyers.
    Time(Duration),
}

/// Ties the faults of a document that had been this scenario. Returns a sentence if a fault now waits for a step.
pub fn tie(document: &mut DocumentMut, before: &Scenario) -> Option<String> {
    let now = Scenario::from_toml("", &document.to_string()).ok()?;
    // Without a lock there is no holder. A fault that is gone leaves the others without their places.
    if !now.lock.is_lock() || now.faults.len() != before.faults.len() {
        return None;
    }
    if before.faults.iter().all(|fault| is_tied(before, fault)) {
        return None;
    }
    let run = limited(before).run_for_verdict(before.seed).ok()?.run;
    let (mut place, mut has_tied) = (before.faults.len(), false);
    // The last fault comes first.
    retain_faults(document, |table| {
        place -= 1;
        match find(before, &now, &run, place) {
            Some(Tie::Step { trigger, to_holder }) => {
                wait_for(table, &trigger);
                if to_holder {
                    aim_at_holder(table, &moments::clients(&now, &now.faults[place]));
                }
                has_tied = true;
            }
            Some(Tie::Time(at)) => drop(table.insert("at", value(show(at)))),
            None => {}
        }
        true
    });
    has_tied.then(|| "Each fault stays with its event.".to_owned())
}

fn is_tied(scenario: &Scenario, fault: &Fault) -> bool {
    let waits =
        matches!(&fault.start, Start::When(it) if it.node.is_none() && moments::is_step(&it.event));
    waits && moments::clients(scenario, fault).iter().all(|client| *client == HOLDER)
}

fn find(before: &Scenario, now: &Scenario, run: &Run, place: usize) -> Option<Tie> {
    let (fault, history) = (&before.faults[place], &run.history);
    let begin = moments::begin(history, place).filter(|_| !is_tied(before, fault))?;
    // The run has the real name of a holder.
    let clients = moments::clients(before, &run.faults[place].fault);
    let mut earlier = moments::of(history).take_while(|moment| moment.record < begin);
    let is_its = |moment: &Moment| clients.is_empty() || clients.contains(&moment.client.as_str());
    let moment = match &fault.start {
        Start::When(trigger) if moments::is_step(&trigger.event) => {
            let at_once = Trigger { after: Duration::ZERO, ..trigger.clone() };
            earlier.find(|moment| moment.own == at_once || moment.any == at_once)?
        }
        Start::When(trigger) if !is_of(before, trigger) || is_of(now, trigger) => return None,
        Start::When(_) => earlier.filter(is_its).last()?,
        Start::At(at) => {
            let later = (*at + now.opens_after()).saturating_sub(before.opens_after());
            let last = earlier.filter(is_its).last().filter(|_| *at > before.opens_after());
            let Some(last) = last else {
                let time = (later != *at).then_some(Tie::Time(later));
                return first_write(fault, history).or(time);
            };
            last
        }
    };
    let after = history.record(begin)?.at.saturating_since(moment.at);
    let is_holder = moments::holders(history, begin).last() == Some(&moment.client.as_str());
    let to_holder = is_holder && clients == [moment.client.as_str()];
    let is_anybody = to_holder || clients.is_empty();
    // Buyers that are threads have other names, and `fit` has renamed those in the document.
    let is_there = now.node_names().contains(&moment.client);
    if !is_anybody && fault.action.nodes().contains(&REQUESTER) {
        return None;
    }
    let trigger = if is_anybody || !is_there { moment.any } else { moment.own };
    let trigger = Trigger { after, ..trigger };
    let is_same = !to_holder && fault.start == Start::When(trigger.clone());
    (!is_same).then_some(Tie::Step { trigger, to_holder })
}

/// A fault that waits from the start for the write of the first holder stays with the first holder.
fn first_write(fault: &Fault, history: &History) -> Option<Tie> {
    let Action::HoldMessage { from, message: Some(message), .. } = &fault.action else {
        return None;
    };
    let grant = moments::of(history).find(|moment| moment.own.event == "acquired")?;
    let is_it = message == "write" && *from == grant.client;
    is_it.then_some(Tie::Step { trigger: grant.any, to_holder: true })
}

/// Whether the servers of a scenario note the event.
fn is_of(scenario: &Scenario, trigger: &Trigger) -> bool {
    let notes = |servers: &Backend| {
        servers.grants().iter().chain(servers.events()).any(|event| *event == trigger.event)
    };
    scenario.backend.as_ref().is_some_and(notes)
}

fn wait_for(fault: &mut dyn TableLike, trigger: &Trigger) {
    if let Ok(Value::InlineTable(mut when)) = moments::as_toml(trigger).parse() {
        when.fmt();
        fault.remove("at");
        fault.insert("when", value(when));
    }
}

fn aim_at_holder(fault: &mut dyn TableLike, clients: &[&str]) {
    let holder = |name: &str| Some(if clients.contains(&name) { HOLDER } else { name }.to_owned());
    for key in NODES {
        if let Some(nodes) = fault.get_mut(key).and_then(Item::as_value_mut) {
            rename(nodes, &holder);
        }
    }
}
