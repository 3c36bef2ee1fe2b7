//! The statements and calls of a database with rows, and their results. A time is that of the clock that wrote it.

use fencepost_faults::show;
use fencepost_product::log::{Logged, Meaning, id, joined, time};

use super::call::{Call, Operation, Reply};
use super::items::Item;
use super::row_locks::{Begin, Commit};
use super::{Answer, Condition, Now, Request, Set, quartz, solid_queue};
use crate::message::Message;
use crate::payload::Protocol as _;

pub fn of(message: &Message) -> Option<Logged> {
    let sql = (message.get().map(statement))
        .or_else(|| message.get().map(|Begin(it)| format!("BEGIN; {}", statement(it))))
        .or_else(|| message.get().map(|Commit| "COMMIT".to_owned()));
    sql.map(|it| Meaning::Write.with(it))
        .or_else(|| message.get().map(answer))
        .or_else(|| message.get().map(call))
        .or_else(|| message.get().map(reply))
}

fn statement(request: &Request) -> String {
    let change = request.change();
    let now = match change.now {
        Now::Server => "now()".to_owned(),
        Now::Client(wall) => time(wall),
    };
    let set = change.set.iter().map(|it| match it {
        Set::Owner(owner) => format!("owner = '{owner}'"),
        Set::Until(lease) if lease.is_zero() => format!("until = {now}"),
        Set::Until(lease) => format!("until = {now} + {}", show(*lease)),
        Set::NextVersion => "version = version + 1".to_owned(),
        Set::Sooner(by) => format!("until = GREATEST(until - {}, {now})", show(*by)),
    });
    let conditions = change.conditions.iter().map(|it| match it {
        Condition::OwnerIs(owner) => format!("owner = '{owner}'"),
        Condition::IsOver => format!("until <= {now}"),
        Condition::Lasts => format!("until > {now}"),
    });
    let (row, set) = (&change.row, joined(set, ", "));
    let only = match joined(conditions, " AND ") {
        none if none.is_empty() => none,
        some => format!(" WHERE {some}"),
    };
    match request {
        _ if set.is_empty() => format!("SELECT {row}{only} FOR UPDATE"),
        Request::Update(_) => format!("UPDATE {row} SET {set}{only}"),
        Request::Insert(_) => format!("INSERT {row} … DO UPDATE SET {set}{only}"),
    }
}

fn answer(answer: &Answer) -> Logged {
    match &answer.row {
        Some(row) => Meaning::Done.with(format!("1 row, until {}", time(row.until))),
        None => Meaning::Refused.with("0 rows"),
    }
}

fn call(call: &Call) -> Logged {
    use Meaning::{Request, Write};
    let (name, lock) = (call.name(), &call.lock);
    let unchanged = |seen: Item| format!(" if version = {}", seen.version);
    match call.operation {
        Operation::Put { item, seen } => {
            let condition = seen.map_or(" if it is missing".to_owned(), unchanged);
            Write.with(format!("{name} {lock} {}{condition}", holder(item)))
        }
        Operation::Delete { only } => {
            Write.with(format!("{name} {lock}{}", only.map(unchanged).unwrap_or_default()))
        }
        Operation::Quartz(quartz::Step::CheckIn { failed_before: limit, .. })
        | Operation::SolidQueue(solid_queue::Step::Prune { dead_since: limit }) => {
            Request.with(format!("{name}, and remove the nodes last seen before {}", time(limit)))
        }
        _ => Request.with(format!("{name} {lock}")),
    }
}

fn reply(reply: &Reply) -> Logged {
    Meaning::done_if(*reply != Reply::Refused).with(match reply {
        Reply::Done => "ok".to_owned(),
        Reply::Refused => "no match".to_owned(),
        Reply::Item(item) => format!("{}, version {}", holder(*item), item.version),
        Reply::Removed(times) if times.is_empty() => "none removed".to_owned(),
        Reply::Removed(times) => {
            format!("removed, of {}", joined(times.iter().map(|it| time(*it)), ", "))
        }
        Reply::Reserved { due, .. } => format!("the trigger of {}", time(*due)),
    })
}

fn holder(item: Item) -> String {
    format!("holder {}", item.holder.map_or("none".to_owned(), id))
}
