//! The steps of the Sentinels: they agree that the master is down, and elect one of them to replace it.

use fencepost_core::note::Note;

use super::super::sentinels::master_in;
use super::{Fate, Need, Spot, Teller, arrows_to};

impl Teller<'_, '_> {
    pub(super) fn of_sentinel(&mut self, note: &Note) {
        let Note::Sentinel { event, detail } = note else { return };
        let (sentinel, machines, first) = (self.record.node, &self.machines, self.first);
        let all = machines.state.roles.watchers.len();
        let (members, text, arrows) = match *event {
            // The other Sentinels follow, also after the vote.
            "+odown" if machines.sentinels.with(|it| it.vote.is_some()).is_empty() => {
                let master = master_in(detail).filter(|it| !machines.is_replaced(*it));
                let Some(master) = master else { return };
                let agreeing =
                    machines.sentinels.with(|it| it.is_master_down && it.master == Some(master));
                let counted: Option<usize> = detail
                    .split_once("#quorum ")
                    .and_then(|it| it.1.split('/').next()?.parse().ok());
                let (name, some) = (self.name(master), agreeing.len());
                // A Sentinel keeps an answer for some seconds, also beyond a change of the master.
                let text = match counted.filter(|it| *it > some) {
                    Some(counted) => format!(
                        "{} pings {name} in vain, and counts {counted} of {all} Sentinels that find it down. \
                         That includes old answers: the true count is {some}",
                        self.name(sentinel)
                    ),
                    None => format!(
                        "the Sentinels ping {name} in vain, and {some} of {all} agree that it is down"
                    ),
                };
                let pings = arrows_to(master, &agreeing, "ping", Fate::Lost);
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
