//! Calls as requests of Consul's HTTP API, and their replies.

use fencepost_core::message::Message;
use fencepost_faults::show;
use fencepost_product::log::{Logged, Meaning, id};

use super::protocol::{Answer, Call, Entry, Packet, SessionId};

pub fn of(message: &Message) -> Option<Logged> {
    match message.get()? {
        Packet::Request { number, call, .. } => Some(request(call).numbered((*number).into())),
        Packet::Reply { number, answer } => Some(reply(*answer).numbered((*number).into())),
        _ => None,
    }
}

fn request(call: &Call) -> Logged {
    use Meaning::{Request, Routine, Write};
    match call {
        Call::Create(it) => Write.with(format!(
            "PUT /v1/session/create TTL={} LockDelay={}{}{}",
            show(it.ttl),
            show(it.lock_delay),
            if it.deletes { " Behavior=delete" } else { "" },
            if it.checked_node.is_some() { " serfHealth" } else { "" },
        )),
        Call::Renew(it) => Write.with(format!("PUT /v1/session/renew/{}", session(*it))),
        Call::Destroy(it) => Write.with(format!("PUT /v1/session/destroy/{}", session(*it))),
        Call::Acquire(key, it) => Write.with(format!("PUT /v1/kv/{key}?acquire={}", session(*it))),
        Call::Release(key, it) => Write.with(format!("PUT /v1/kv/{key}?release={}", session(*it))),
        Call::Get { key, after, .. } => Request.with(format!("GET /v1/kv/{key}?index={after}")),
        Call::UpdateCoordinate => Routine.with("Coordinate.Update"),
        Call::ListServices => Routine.with("Catalog.NodeServices"),
    }
}

fn reply(answer: Answer) -> Logged {
    use Meaning::{Done, Refused, Routine};
    match answer {
        Answer::Created(it) => Done.with(session(it)),
        Answer::Done(is_done) => Meaning::done_if(is_done).with(is_done.to_string()),
        Answer::Acquired(it, _) => Done.with(format!("true, LockIndex {}", it.lock_index)),
        Answer::Refused => Refused.with("false"),
        Answer::Found { entry: Some(Entry { session: Some(it), .. }), .. } => {
            Done.with(format!("Session {}", session(it)))
        }
        Answer::Found { entry: Some(_), .. } => Done.with("no Session"),
        Answer::Found { entry: None, .. } => Done.with("404"),
        Answer::Noted => Routine.with("ok"),
        Answer::Failed(failure) => Refused.with(format!("500 {failure:?}")),
    }
}

fn session(session: SessionId) -> String {
    id(session.0.into())
}
