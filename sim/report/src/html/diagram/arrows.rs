//! The arrows of a step. One with a command runs from the client that sends it, and has the reply too.

use fencepost_core::machine::NodeId;
use fencepost_scenario::scenario::Outcome;
use fencepost_timeline::explain::{Command, Told};
use fencepost_timeline::roles::Roles;
use fencepost_timeline::story::steps::{Fate, Spot};

use super::{Lane, faults, places};

/// The same message between several nodes.
pub struct Sent {
    from: Vec<Spot>,
    to: Vec<Spot>,
    label: String,
    fate: Fate,
}

/// The same between lanes. It has no length if it stays within one lane.
pub struct Arrow {
    pub from: Vec<usize>,
    pub to: Vec<usize>,
    pub label: String,
    pub fate: Fate,
}

impl Sent {
    pub fn spots(&self) -> impl Iterator<Item = Spot> {
        self.from.iter().chain(&self.to).copied()
    }

    pub fn between(self, lanes: &[Lane]) -> Arrow {
        let Self { from, to, label, fate } = self;
        Arrow { from: places(lanes, &from), to: places(lanes, &to), label, fate }
    }

    /// Returns a mark on these nodes.
    fn at(spots: &[Spot], label: String) -> Self {
        Self { from: spots.to_vec(), to: Vec::new(), label, fate: Fate::Arrives }
    }
}

impl Arrow {
    /// Returns its highest and its lowest lane.
    pub fn reach(&self) -> (usize, usize) {
        let all = self.from.iter().chain(&self.to).copied();
        (all.clone().min().unwrap_or_default(), all.max().unwrap_or_default())
    }
}

pub fn of(told: &Told, outcome: &Outcome, roles: &Roles) -> Vec<Sent> {
    let mut all = folded(told);
    for reply in all.iter_mut().filter(|it| it.from == [Spot::Store] && told.step.fault.is_none()) {
        reply.label.insert_str(0, "read: ");
    }
    if let Some((first, command)) = all.first_mut().zip(told.of_servers.as_ref()) {
        first.label.clone_from(command);
    }
    let push = told.commands.iter().rfind(|it| it.is_push);
    let requests = deciding_requests(told);
    let spot =
        |node: NodeId| if roles.store == Some(node) { Spot::Store } else { Spot::Node(node) };
    let mut commands = Vec::new();
    for Command { client, servers, is_push, text, fate, .. } in push.into_iter().chain(&requests) {
        let (client, servers) = (spot(*client), Vec::from_iter(servers.iter().copied().map(spot)));
        let is_with_store = servers.contains(&Spot::Store);
        let is_same = |it: &mut Sent| {
            it.spots().any(|it| it == client)
                && it.spots().any(|it| it == Spot::Store) == is_with_store
        };
        let same = all.extract_if(.., is_same).last();
        let fate = same
            .map(|it| it.fate)
            .filter(|it| matches!(it, Fate::Lost | Fate::Refused))
            .unwrap_or(*fate);
        let (from, to) = if *is_push { (servers, vec![client]) } else { (vec![client], servers) };
        commands.push(Sent { from, to, label: text.clone(), fate });
    }
    // Beside a command or a loss, the messages that simply arrive are no news.
    if !commands.is_empty() || all.iter().any(|it| it.fate == Fate::Lost) {
        all.retain(|it| it.fate != Fate::Arrives || it.spots().any(|it| it == Spot::Store));
    }
    all.splice(..0, commands);
    for refused in all.iter_mut().filter(|it| it.fate == Fate::Refused) {
        refused.label.insert_str(0, "refused: ");
    }
    all.extend(mark(told, outcome).filter(|_| all.is_empty()));
    all
}

/// The last request of a step decides it. A short one, such as `WAIT`, leaves room for the one before. So does one that
/// only follows the setting of the lock's key, such as the `EXPIRE` after `SETNX`.
fn deciding_requests(told: &Told) -> Vec<Command> {
    const SHORT: usize = 24;
    let all = Vec::from_iter(told.commands.iter().filter(|it| !it.is_push));
    let is_short =
        |it: &Command| it.text.split(" (").next().is_some_and(|it| it.chars().count() <= SHORT);
    let shown = match (all.iter().position(|it| it.sets_lock), &all[..]) {
        (Some(first), _) => &all[first..all.len().min(first + 2)],
        (None, [.., before, last]) if before.servers == last.servers && is_short(last) => {
            &all[all.len() - 2..]
        }
        (None, _) => &all[all.len().saturating_sub(1)..],
    };
    match *shown {
        [one, other] if (&one.servers, one.fate) == (&other.servers, other.fate) => {
            vec![Command { text: format!("{}; {}", one.text, other.text), ..one.clone() }]
        }
        _ => shown.iter().copied().cloned().collect(),
    }
}

/// Makes one arrow of those that say the same and share an end.
fn folded(told: &Told) -> Vec<Sent> {
    let mut all: Vec<Sent> = Vec::new();
    for arrow in &told.step.arrows {
        let is_alike = |it: &&mut Sent| {
            (&it.label, it.fate) == (&arrow.label, arrow.fate)
                && (it.from == [arrow.from] || it.to == [arrow.to])
        };
        match all.iter_mut().find(is_alike) {
            Some(same) if same.from == [arrow.from] => same.to.push(arrow.to),
            Some(same) => same.from.push(arrow.from),
            None => all.push(Sent {
                from: vec![arrow.from],
                to: vec![arrow.to],
                label: arrow.label.clone(),
                fate: arrow.fate,
            }),
        }
    }
    all
}

/// Returns the mark of a step that has neither a message nor a bar.
fn mark(Told { step, .. }: &Told, outcome: &Outcome) -> Option<Sent> {
    let mark = match faults::of(step, outcome).filter(|it| it.is_instant) {
        Some(mut struck) => Sent::at(&struck.spots, struck.labels.swap_remove(0)),
        None => step.is_expiry.then(|| Sent::at(&step.about, "expires".to_owned()))?,
    };
    (!mark.from.is_empty()).then_some(mark)
}
