//! Reads from the notes what the story does not keep: how grants ended, which ones remain, and what nodes reported.

use std::collections::BTreeMap;
use std::time::Duration;

use fencepost_core::machine::NodeId;
use fencepost_core::note::{Name, Note};
use fencepost_zookeeper::model::protocol::SessionId;

use super::records_until;
use crate::describe::{self, View as _};
use crate::owners::{Asker, End, Place};
use crate::story::machines::{Machines, Rank};
use crate::story::succession::Promotion;
use crate::world::SimTime;
use crate::world::history::{Event, FaultId, MessageId, Record, RecordId};

/// A server has lost the grant of a client.
pub struct Loss {
    pub lock: Name,
    pub owner: NodeId,
    pub server: NodeId,
    pub record: RecordId,
    pub end: End,
    pub granted: RecordId,
    pub renewed: RecordId,
    /// The lease that the server had set last.
    pub lease: Option<Duration>,
    pub remover: Option<NodeId>,
    /// The other client whose request has caused the loss.
    pub rival: Option<NodeId>,
    pub session: Option<SessionId>,
    /// Whether another server had taken the place of this master.
    pub is_on_old_master: bool,
}

/// A server has died with a grant, and has not found it on its disk.
pub struct Wiped {
    pub owner: NodeId,
    pub server: NodeId,
    pub record: RecordId,
    pub fault: FaultId,
    pub granted: RecordId,
    mark: Vec<u8>,
}

/// A grant that a server has at the end.
pub struct Kept {
    pub lock: Name,
    pub owner: NodeId,
    pub server: NodeId,
    pub granted: RecordId,
    pub renewed: RecordId,
    /// The rest of its lease, on the clock of the server.
    pub left: Option<Duration>,
}

/// What a client's library or a server would write into its log.
pub struct Report {
    pub node: NodeId,
    pub record: RecordId,
    pub kind: &'static str,
    pub text: String,
}

#[derive(Default)]
pub struct Facts {
    pub losses: Vec<Loss>,
    pub wiped: Vec<Wiped>,
    pub kept: Vec<Kept>,
    /// The messages that the network has blocked or held back.
    pub obstacles: Vec<(Record, MessageId)>,
    /// When each message arrives that is still under way at the end of the report, by the record that has sent it.
    pub later_arrivals: BTreeMap<RecordId, SimTime>,
    pub reports: Vec<Report>,
    /// The servers that only copy another one at the end.
    pub replicas: Vec<NodeId>,
    pub promotions: Vec<Promotion>,
    pub has_leader: bool,
    /// What a lock is on these servers: `key`, `znode` or `lock`.
    pub noun: &'static str,
}

impl Facts {
    pub fn of(mut machines: Machines<'_>, until: SimTime) -> Self {
        let (history, roles) = (&machines.outcome.run.history, machines.state.roles);
        let mut facts = Self { noun: "lock", ..Self::default() };
        for (id, record) in records_until(history, until) {
            if matches!(record.event, Event::Sent(_) | Event::Delivered(_) | Event::TimerFired) {
                continue;
            }
            let note = history.note_of(record);
            if let Some(note) = note.filter(|it| is_report(it))
                && let Some(said) = describe::say(&machines.state, id, record)
            {
                let (kind, text) = (note.kind(), said.lasting().to_owned());
                facts.reports.push(Report { node: record.node, record: id, kind, text });
            }
            facts.follow_server(&mut machines, id, record);
            match note {
                None => continue,
                Some(Note::KeySet { .. }) => facts.noun = "key",
                Some(Note::ZnodeCreated { .. }) => facts.noun = "znode",
                Some(_) => {}
            }
            let (state, server) = (&machines.state, record.node);
            for lost in
                state.owners.lost().iter().filter(|_| machines.rank(server) != Some(Rank::Replica))
            {
                let Some(owner) = state.owners.owner(&lost.grant) else { continue };
                facts.losses.push(Loss {
                    lock: state.owners.locks.name(lost.lock).clone(),
                    owner,
                    server,
                    record: id,
                    end: lost.end,
                    granted: lost.grant.granted,
                    renewed: lost.grant.said,
                    lease: machines.leases.get(&server).copied(),
                    remover: state
                        .owners
                        .remover(record, lost)
                        .and_then(|it| state.owners.client(it)),
                    rival: state.asker(record).filter(|it| *it != owner),
                    is_on_old_master: machines.is_replaced(server),
                    session: match lost.grant.asker {
                        Some(Asker::Session(it)) => Some(it),
                        _ => None,
                    },
                });
            }
        }
        for &server in &roles.servers {
            let rank = machines.rank(server);
            facts.has_leader |= matches!(rank, Some(Rank::Leader | Rank::Follower));
            if rank == Some(Rank::Replica) {
                facts.replicas.push(server);
                continue;
            }
            for lock in &roles.locks {
                facts.kept.extend(machines.grants_of_lock(server, lock).iter().filter_map(|it| {
                    let (owner, left) =
                        (machines.state.owners.owner(it)?, machines.lease_left(server, it, until));
                    Some(Kept {
                        lock: lock.clone(),
                        owner,
                        server,
                        granted: it.granted,
                        renewed: it.said,
                        left,
                    })
                }));
            }
        }
        let end = history.records().partition_point(|it| it.at <= until);
        for record in &history.records()[end..] {
            let Event::Delivered(message) = record.event else { continue };
            let sent = history.message(message).sent;
            facts.later_arrivals.extend(((sent.0 as usize) < end).then_some((sent, record.at)));
        }
        facts.promotions = machines.succession.promotions;
        facts
    }

    /// Applies a record, and compares the grants of its server before and after.
    fn follow_server(&mut self, machines: &mut Machines<'_>, id: RecordId, record: &Record) {
        let (server, history) = (record.node, machines.state.history());
        let is_fault = matches!(record.event, Event::FaultBegan(_));
        let mut before = if is_fault { machines.grants(server) } else { Vec::new() };
        before.retain(|it| {
            it.place == Place::Server(server) && machines.rank(server) != Some(Rank::Replica)
        });
        machines.apply(id, record);
        match record.event {
            Event::Blocked(message) | Event::Held(message) => {
                self.obstacles.push((*record, message))
            }
            Event::FaultBegan(fault) if machines.state.is_down(server) => {
                self.wiped.extend(before.iter().filter_map(|it| {
                    let (owner, mark) = (machines.state.owners.owner(it)?, it.mark.to_vec());
                    Some(Wiped { owner, server, record: id, fault, granted: it.granted, mark })
                }));
            }
            Event::Noted(_) if history.brought_by(record).is_none() => self.wiped.retain(|it| {
                it.server != server || machines.grants(server).iter().all(|one| one.mark != it.mark)
            }),
            _ => {}
        }
    }
}

const fn is_report(note: &Note) -> bool {
    matches!(
        note,
        Note::LockLost { .. }
            | Note::Released { .. }
            | Note::Abandoned { .. }
            | Note::GaveUp { .. }
            | Note::RequestResent { .. }
            | Note::LeaseChecked { .. }
            | Note::LeaseOver { .. }
            | Note::JobSkipped { .. }
            | Note::Remark { .. }
            | Note::Event { .. }
            | Note::Cluster { .. }
            | Note::PostgreSql { .. }
    )
}
