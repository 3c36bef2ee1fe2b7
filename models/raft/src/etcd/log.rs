//! Requests in the words of `etcdctl`, and their replies.

use fencepost_core::message::Message;
use fencepost_product::log::{Logged, Meaning, id, joined};

use super::protocol::{Answer, Call, Change, Operation, Outcome, Query, Reply, Request, Txn};

pub fn of(message: &Message) -> Option<Logged> {
    let call = message.get().map(|it: &Call| request(&it.request).numbered(it.id as i64));
    call.or_else(|| message.get().map(|it: &Answer| reply(&it.reply).numbered(it.id as i64)))
}

fn request(request: &Request) -> Logged {
    use Meaning::{Routine, Write};
    match request {
        Request::Change(Change::Grant { ttl }) => Write.with(format!("lease grant {ttl}")),
        Request::Change(Change::Revoke { lease }) => {
            Write.with(format!("lease revoke {}", id(*lease)))
        }
        Request::Change(Change::Txn(it)) => Write.with(txn(it)),
        Request::Change(Change::Compact { revision }) => {
            Write.with(format!("compaction {revision}"))
        }
        Request::Change(Change::Publish) => Routine.with("publish"),
        Request::KeepAlive { lease, .. } => Write.with(format!("lease keep-alive {}", id(*lease))),
        Request::Range { query, is_serializable } => Meaning::Request
            .with(get(query) + if *is_serializable { " --consistency=s" } else { "" }),
        Request::Watch { key: it, from } => {
            Meaning::Request.with(format!("watch {} --rev={from}", key(it)))
        }
        Request::Ping => Routine.with("ping"),
    }
}

fn txn(txn: &Txn) -> String {
    let operation = |it: &Operation| match it {
        Operation::Put { key: it, lease: Some(lease), .. } => {
            format!("put {} --lease={}", key(it), id(*lease))
        }
        Operation::Put { key: it, value, lease: None } => format!("put {} {value}", key(it)),
        Operation::Delete(it) => format!("del {}", key(it)),
        Operation::Get(query) => get(query),
    };
    let then = joined(txn.then.iter().map(operation), ", ");
    match &txn.compare {
        Some((it, revision)) => format!("txn if create({}) = {revision}: {then}", key(it)),
        None => then,
    }
}

fn get(query: &Query) -> String {
    match query {
        Query::Key(it) => format!("get {}", key(it)),
        Query::First(prefix) => format!("get first of {prefix}"),
        Query::LastBefore(prefix, revision) => {
            format!("get last of {prefix} before revision {revision}")
        }
    }
}

/// The key of a lock ends with its lease.
fn key(key: &str) -> String {
    let parts =
        key.rsplit_once('/').and_then(|it| Some((it.0, u64::from_str_radix(it.1, 16).ok()?)));
    parts.map_or_else(|| key.to_owned(), |(prefix, lease)| format!("{prefix}/{}", id(lease)))
}

fn reply(reply: &Reply) -> Logged {
    use Meaning::{Done, Refused, Routine};
    match reply {
        Reply::Done(it) => Meaning::done_if(it.succeeded).with(outcome(it)),
        Reply::Lease { id: lease, ttl } => {
            Meaning::done_if(*ttl > 0).with(format!("{}, TTL {ttl}", id(*lease)))
        }
        Reply::Deleted { revision } => Done.with(format!("DELETE at revision {revision}")),
        Reply::Serving => Routine.with("ok"),
        Reply::LeaseNotFound => Refused.with("lease not found"),
        Reply::Compacted => Refused.with("compacted"),
        Reply::Unavailable => Refused.with("unavailable"),
    }
}

fn outcome(outcome: &Outcome) -> String {
    let found = outcome.found.iter().map(|it| match &it.first {
        Some(it) if it.lease.is_some() => key(&it.key),
        Some(it) => it.value.to_string(),
        None => "no key".to_owned(),
    });
    let failure = (!outcome.succeeded).then(|| "FAILURE".to_owned());
    joined(failure.into_iter().chain(found).chain([format!("revision {}", outcome.revision)]), ", ")
}
