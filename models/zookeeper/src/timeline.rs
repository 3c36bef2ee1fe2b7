//! Sentences for the notes of ZooKeeper servers.

use fencepost_core::note::{Freed, Name, Note};
use fencepost_product::timeline::{Sentence, Standing, Timeline, Unit, View, Weight, sentence};
use fencepost_world::history::Record;
use fencepost_world::owners::Asker;
use fencepost_world::owners::zookeeper::{self, SessionId};

pub struct ZooKeeper;

impl Timeline for ZooKeeper {
    fn knows(&self, note: &Note) -> bool {
        zookeeper::is_of_queue(note)
    }

    fn say(&self, state: &dyn View<'_>, record: &Record, note: &Note) -> Option<Sentence> {
        if !is_news(state, note) {
            return None;
        }
        let name = state.name(record.node);
        match note {
            Note::ZnodeCreated { path, session, .. } => {
                let text = match queued(state, path, Some(*session)) {
                    Some((lock, number, whose)) if zookeeper::is_lease(path.as_bytes()) => {
                        format!("{name} makes lease {number} of {lock} for {whose}")
                    }
                    Some((lock, number, whose)) => {
                        let to_read =
                            if zookeeper::is_readers(path.as_bytes()) { ", to read" } else { "" };
                        format!(
                            "{name} takes {whose} into the queue for {lock}, as {number}{to_read}"
                        )
                    }
                    None if state.owners().is_single(path) => {
                        let whose = client(state, *session).unwrap_or("a client");
                        format!("{name} creates {path} for {whose}")
                    }
                    None => format!("{name} creates {path}"),
                };
                Some(sentence(Weight::Quiet, None, text))
            }
            Note::ZnodeDeleted { path, session, .. } => {
                let text = match queued(state, path, None) {
                    Some((lock, number, whose)) if zookeeper::is_lease(path.as_bytes()) => {
                        format!("{name} removes lease {number} of {lock}, which was {whose}'s")
                    }
                    Some((lock, number, whose)) => {
                        format!("{name} strikes {whose} off the queue for {lock}: {number} is gone")
                    }
                    None => deletion(state, name, path, *session),
                };
                Some(sentence(Weight::Quiet, None, text))
            }
            Note::ZooKeeper { event, detail } => Some(event_line(state, name, event, detail)),
            _ => None,
        }
    }

    fn unit(&self, state: &dyn View<'_>, note: &Note) -> Option<Unit> {
        let unit = match note {
            Note::ZnodeCreated { .. } => (29, "node created", "nodes created"),
            Note::ZnodeDeleted { .. } => (30, "node deleted", "nodes deleted"),
            Note::ZooKeeper { event: "session-expired", .. } => {
                (14, "session ended", "sessions ended")
            }
            _ => (31, "event of the ensemble", "events of the ensemble"),
        };
        is_news(state, note).then_some(unit)
    }

    fn mark(&self, _state: &dyn View<'_>, note: &Note) -> Option<(&'static str, String)> {
        let is_end = matches!(note, Note::ZooKeeper { event: "session-expired", .. });
        is_end.then(|| ("expired", "a session expires".to_owned()))
    }

    fn standing(&self, note: &Note) -> Option<Standing> {
        let Note::ZooKeeper { event, .. } = note else { return None };
        match *event {
            "epoch-established" => Some(Standing::Leads),
            "follows" => Some(Standing::Follows),
            "looking" | "elected" | "steps-down" | "leaves" => Some(Standing::Looks),
            _ => None,
        }
    }
}

/// Whether a leader writes down what none has before.
fn is_news(state: &dyn View<'_>, note: &Note) -> bool {
    match note {
        Note::ZnodeCreated { zxid, .. } | Note::ZnodeDeleted { zxid, .. } => {
            state.owners().queues().is_news(*zxid)
        }
        _ => true,
    }
}

fn event_line(state: &dyn View<'_>, name: &str, event: &str, detail: &str) -> Sentence {
    let (weight, text) = match event {
        "session-expired" => {
            let whose = zookeeper::session(detail).and_then(|session| client(state, session));
            let whose = whose
                .map_or_else(|| format!("session {detail}"), |it| format!("the session of {it}"));
            let text = format!("{name} ends {whose}: nothing was heard of it");
            return sentence(Weight::Notable, Some(Freed::Expired), text);
        }
        "looking" => (Weight::Quiet, format!("{name} looks for a leader; {detail}")),
        "elected" => (Weight::Quiet, format!("{name} knows that it is elected")),
        "epoch-established" => (Weight::Notable, format!("{name} leads {detail}")),
        "follows" => (Weight::Ordinary, format!("{name} follows, {detail}")),
        "steps-down" => (Weight::Notable, format!("{name} leads no longer: {detail}")),
        "leaves" => (Weight::Notable, format!("{name} follows no longer: {detail}")),
        "sync-diff" => (Weight::Quiet, format!("{name} sends what is missing to {detail}")),
        "sync-trunc" => (Weight::Ordinary, format!("{name} has transactions taken back: {detail}")),
        "sync-snap" => (Weight::Ordinary, format!("{name} sends everything to {detail}")),
        event => (Weight::Ordinary, format!("{name}: {event} {detail}")),
    };
    let said = sentence(weight, None, text);
    // Which transaction an ensemble is at, unrelated messages change.
    match event {
        "looking" => said.passing_from("; "),
        "sync-diff" | "sync-trunc" | "sync-snap" => said.passing_from(" up to "),
        _ => said,
    }
}

/// Of a node in a lock's queue: the lock, its number, and whose it is: who has that session, if it is no part of the
/// queue yet.
fn queued<'s>(
    state: &'s dyn View<'_>,
    path: &Name,
    session: Option<SessionId>,
) -> Option<(&'s Name, u64, &'s str)> {
    let (lock, (number, ..)) = zookeeper::place(path)?;
    // A semaphore has its queue one level below. Source: Curator, `InterProcessSemaphoreV2`,
    // `LOCK_PARENT`.
    let parent = || state.lock(lock.strip_suffix(b"/locks")?);
    let lock = state.lock(lock).or_else(parent)?;
    let session = session.or_else(|| state.owners().queues().session(path));
    let whose = session.and_then(|session| client(state, session));
    Some((lock, number, whose.unwrap_or("somebody")))
}

/// Of a node that is in no queue. Where it is a lock, it has an owner, and another client can have asked for its
/// deletion.
fn deletion(state: &dyn View<'_>, name: &str, path: &Name, asker: SessionId) -> String {
    if asker == SessionId::NONE {
        return format!(
            "{name} deletes the empty container {path}, so its sequence numbers begin at 0 again"
        );
    }
    let owner = state.owners().queues().session(path);
    let Some(of) = owner.and_then(|owner| client(state, owner)) else {
        return format!("{name} deletes {path}");
    };
    match client(state, asker) {
        Some(by) if by != of => format!("{name} deletes {path} of {of}, because {by} asks"),
        _ => format!("{name} deletes {path} of {of}"),
    }
}

/// What the client is called that has a session.
fn client<'s>(state: &'s dyn View<'_>, session: SessionId) -> Option<&'s str> {
    state.owners().client(Asker::Session(session)).map(|client| state.name(client))
}
