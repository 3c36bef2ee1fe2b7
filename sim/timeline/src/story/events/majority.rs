//! The steps of independent servers: a client that gets too few of them, and a server that stays away.

use fencepost_core::machine::NodeId;
use fencepost_core::note::Note;

use super::{Fate, Need, Spot, Teller, Tone, arrows_to};
use crate::words::spaced;

impl Teller<'_, '_> {
    pub(super) fn of_majority(&mut self, note: &Note) {
        match note {
            Note::KeySet { .. } => self.count(),
            Note::KeyDeleted { .. } => self.give_back(),
            Note::Acquired { .. } => self.attempt = None,
            Note::Remark { .. } => self.stay_away(),
            _ => {}
        }
    }

    /// A server has set the key of a client that waits while another one holds the lock.
    fn count(&mut self) {
        let (machines, servers) = (&self.machines, self.machines.state.roles.servers.len());
        let is_held = self.holder.as_ref().is_some_and(|it| it.1.len() > 1 && self.believes(it.0));
        if !is_held || !machines.ranks.is_empty() {
            return;
        }
        // A release can change the key too: Redisson counts its holds down before it deletes it.
        let grant = machines.grants(self.record.node).into_iter().find(|it| it.granted == self.id);
        let client = grant.and_then(|it| machines.state.owners.owner(&it));
        let Some(client) =
            client.filter(|it| !self.believes(*it) && self.focus.turn(*it, self.id).is_some())
        else {
            return;
        };
        let (grantors, first) = (machines.grantors(client), self.first);
        // A reader could not see why a free server is missing.
        let is_free = |it: &NodeId| {
            let is_gone = machines.state.failure(*it).is_some() || machines.away.contains_key(it);
            machines.grants(*it).is_empty() && !is_gone && !machines.state.is_cut(client, *it)
        };
        if grantors.len() * 2 > servers || machines.state.roles.servers.iter().any(is_free) {
            self.attempt = None;
            return;
        }
        let text = format!(
            "{} gets only {} of {servers} servers. That is no majority, so it releases them",
            self.name(client),
            grantors.len()
        );
        let step = self.add(Need::Detail, &text);
        step.about = vec![Spot::Node(client)];
        step.arrows = arrows_to(client, &grantors, "the lock", Fate::Arrives);
        step.topic = Some(("minority", first));
        self.attempt = self.steps.pop().map(|it| (client, it));
    }

    /// Only the first attempt after each fault is news.
    fn give_back(&mut self) {
        let owners = &self.machines.state.owners;
        let is_own = |it: &mut (_, _)| {
            owners.lost().iter().any(|lost| owners.owner(&lost.grant) == Some(it.0))
        };
        let Some((_, step)) = self.attempt.take_if(is_own) else { return };
        let mut since_fault = self.steps.iter().rev().take_while(|it| it.tone == Tone::Plain);
        if since_fault.all(|it| it.topic != step.topic) {
            self.steps.push(step);
        }
    }

    /// The supervisor's remark comes with the start of the host, so it takes that step.
    fn stay_away(&mut self) {
        let (server, now) = (self.record.node, self.record.at);
        let Some((_, delay)) = self.machines.away.get(&server).copied() else { return };
        let (name, spot) = (self.name(server), self.spot(server));
        if let Some(step) = self.steps.last_mut().filter(|it| it.at == now && it.about == [spot]) {
            step.text = format!(
                "{name} delays its restart: it stays away for {}, and grants no lock.",
                spaced(delay)
            );
            (step.record, step.tone) = (self.id, Tone::Good);
        }
    }
}
