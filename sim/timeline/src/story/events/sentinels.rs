//! The steps of the Sentinels: they agree that the master is down, and elect one of them to replace it.

use fencepost_core::machine::NodeId;
use fencepost_core::note::Note;

use super::super::machines::Rank;
use super::{Fate, Need, Spot, Teller, arrows_to};

impl Teller<'_, '_> {
    pub(super) fn of_sentinel(&mut self, note: &Note) {
        let Note::Sentinel { event, detail } = note else { return };
        let (sentinel, machines, first) = (self.record.node, &self.machines, self.first);
        let all = machines.state.roles.watchers.len();
        let (members, text, arrows) = match *event {
            // The other Sentinels follow, also after the vote.
            "+odown" if machines.sentinels.with(|it| it.vote.is_some()).is_empty() => {
                let is_master = |it: &&NodeId| {
                    machines.rank(**it) == Some(Rank::Master) && !machines.is_replaced(**it)
                };
                let Some(master) = machines.state.roles.servers.iter().find(is_master) else {
                    return;
                };
                let agreeing = machines.sentinels.with(|it| it.is_master_down);
                // A Sentinel also counts the answers that it has got about the master before this one.
                let counted = detail
                    .split_once("#quorum ")
                    .and_then(|it| it.1.split('/').next()?.parse().ok());
                let (name, some) = (self.name(*master), agreeing.len().max(counted.unwrap_or(0)));
                let text = format!(
                    "the Sentinels ping {name} in vain, and {some} of {all} agree that it is down"
                );
                let pings = arrows_to(*master, &agreeing, "ping", Fate::Lost);
                (agreeing, text, pings)
            }
            "+elected-leader" => {
                let voters = machines.sentinels.with(|it| it.vote == Some(sentinel));
                // An operator's failover needs no votes.
                if voters.len() * 2 <= all {
                    return;
                }
                let text = format!(
                    "the Sentinels vote: {} of {all} want {} to lead the failover",
                    voters.len(),
                    self.name(sentinel)
                );
                (vec![sentinel], text, arrows_to(sentinel, &voters, "vote", Fate::Arrives))
            }
            _ => return,
        };
        let step = self.add(Need::Cause, &text);
        step.about = members.into_iter().map(Spot::Node).collect();
        (step.arrows, step.topic) = (arrows, Some((*event, first)));
    }
}
