//! A client that is alive keeps its lock until it gives the lock back.

use std::collections::BTreeMap;

use fencepost_core::machine::NodeId;

use super::holds::{Hold, HoldEnd};
use super::{Violation, ViolationKind};
use crate::history::{Event, History, RecordId};
use crate::owners::{End, Owners};

/// A hold whose grant has died with a server.
struct Gone<'h> {
    hold: &'h Hold,
    server: NodeId,
    restart: Option<RecordId>,
}

pub fn check(history: &History, holds: &[Hold], quorum: usize) -> Vec<Violation> {
    let mut owners = Owners::new(history, quorum);
    for hold in holds {
        owners.locks.number(&hold.lock);
        owners.take_part(hold.node);
    }
    let is_held = |owners: &Owners<'_>, hold: &Hold| {
        let grants =
            owners.locks.find(hold.lock.as_bytes()).into_iter().flat_map(|it| owners.of(it));
        grants.filter(|it| owners.owner(it) == Some(hold.node)).count() >= quorum
    };
    let (mut later, mut deaths) =
        (holds.iter().filter(|it| !it.reentered).peekable(), history.deaths().peekable());
    let (mut standing, mut gone): (Vec<&Hold>, Vec<Gone<'_>>) = (Vec::new(), Vec::new());
    let mut losses: Vec<(&Hold, RecordId, &str)> = Vec::new();
    for (id, record) in (0..).map(RecordId).zip(history.records()) {
        standing.retain(|it| id < it.end);
        if let Some(new) = later.next_if(|it| it.begin == id) {
            let rivals = standing.iter().filter(|it| {
                it.lock == new.lock && it.holder() != new.holder() && it.excludes(new)
            });
            losses.extend(rivals.map(|it| (*it, id, "another client got it")));
            losses.extend((new.ended_by == HoldEnd::Lost).then_some((
                new,
                new.end,
                "its library reported the loss",
            )));
            standing.push(new);
        }
        let (is_death, note) = (deaths.next_if(|it| it.0 == id).is_some(), history.note_of(record));
        let mut held: Vec<&Hold> = standing
            .iter()
            .copied()
            .filter(|it| (is_death || note.is_some()) && is_held(&owners, it))
            .collect();
        if is_death {
            owners.die(record.node);
            held.retain(|it| !is_held(&owners, it));
            gone.extend(held.into_iter().map(|hold| Gone {
                hold,
                server: record.node,
                restart: None,
            }));
        } else if let Some(note) = note {
            owners.follow(id, record, note);
            let has_ended = owners.lost().iter().any(|it| it.end != End::Forgotten);
            held.retain(|it| has_ended && !is_held(&owners, it));
            losses.extend(held.into_iter().map(|it| (it, id, "the servers ended its grant")));
            // A server notes the locks that it still has without a request.
            let back = gone.extract_if(.., |it| is_held(&owners, it.hold));
            losses.extend(back.filter(|_| owners.request(record).is_some()).filter_map(Gone::loss));
        } else if matches!(record.event, Event::Started { .. }) {
            gone.iter_mut()
                .filter(|it| it.server == record.node)
                .for_each(|it| it.restart = it.restart.or(Some(id)));
        }
    }
    losses.extend(gone.into_iter().filter_map(Gone::loss));
    // Each hold counts once, at its first loss.
    let mut first = BTreeMap::new();
    for loss in losses {
        let known = first.entry(loss.0.begin).or_insert(loss);
        *known = if loss.1 < known.1 { loss } else { *known };
    }
    let violation = |(hold, record, why): (&Hold, RecordId, &str)| {
        let detail = format!(
            "{} lost the {} that it got at {}: {why}",
            hold.holder_name(history),
            hold.lock,
            hold.from
        );
        let (kind, at) = (ViolationKind::LostLock, history.record(record)?.at);
        Some(Violation { kind, at, record, nodes: vec![hold.node], detail })
    };
    first.into_values().filter_map(violation).collect()
}

impl<'h> Gone<'h> {
    fn loss(self) -> Option<(&'h Hold, RecordId, &'static str)> {
        Some((
            self.hold,
            self.restart.filter(|it| *it < self.hold.end)?,
            "a server started again without it",
        ))
    }
}

#[cfg(test)]
mod tests {
    use fencepost_core::note::Freed;

    use super::*;
    use crate::judge::holds;
    use crate::judge::testing::{A, B, REDIS, TestRun};

    #[test]
    fn the_expiry_of_one_readers_grant_takes_nothing_from_another_reader() {
        let mut run = TestRun::new();
        for (client, owner) in [(A, "a"), (B, "b")] {
            let request = run.send_command(client, REDIS, "lock");
            run.deliver(request).granted(REDIS, owner, true).share(client, None);
        }
        run.at_ms(5).freed(REDIS, "a", Freed::Expired).at_ms(6).release(A).release(B);
        let losses = check(&run.history, &holds(&run.history), 1);
        assert_eq!(losses.into_iter().map(|loss| loss.nodes).collect::<Vec<_>>(), [[A]]);
    }
}
