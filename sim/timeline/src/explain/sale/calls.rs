//! The commands and the transactions of a user's own sale, each with its reply.

use bytes::Bytes;
use fencepost_core::machine::NodeId;
use fencepost_core::message::Message;
use fencepost_product::log::joined;
use fencepost_redis::model::command_facts::{change_by, is_write};
use fencepost_scenario::own::sale::requests::Request;
use fencepost_zookeeper::model::protocol::{Answer, Op, Packet};

use super::super::exchanges::{Exchange, Exchanges, logged};
use super::super::is_late;
use super::stale::Versions;
use crate::words::cut;
use crate::world::Role;
use crate::world::history::{Event, History, RecordId};
use crate::world::replay::Detail;

/// A check can read the whole database.
const LONGEST_PART: usize = 120;
/// A longer script shows only its writes.
const MOST_COMMANDS: usize = 6;
const MOST_WRITES: usize = 12;

pub struct Call {
    pub client: NodeId,
    pub server: NodeId,
    /// The place of its request. The setup and the checks have none.
    pub request: Option<usize>,
    pub sent: RecordId,
    /// Its arrival, or else its sending.
    pub record: RecordId,
    pub has_arrived: bool,
    pub is_transaction: bool,
    /// Its server, if that shares its data with no other one.
    only_on: Option<NodeId>,
    /// The name of its command or its transaction.
    pub name: String,
    pub text: String,
    /// Each change that it has made, with its result.
    pub writes: Vec<String>,
    /// What the network did to it.
    pub fate: Option<String>,
    /// Says that it has read old data from a server that lags behind.
    pub lag: Option<String>,
}

impl Call {
    /// Returns one of its writes that another request has made. Only a write whose result has a number can tell that.
    pub fn repeats(&self, earlier: &Self) -> Option<&String> {
        // A client takes its lock again and again.
        let is_usual = |it: &str| {
            it.ends_with("→ 1")
                || it.ends_with("→ QUEUED")
                || it.starts_with("delete ")
                || it.ends_with("→ OK") && self.client == earlier.client
        };
        let are_rivals =
            self.request.is_some() && earlier.request.is_some() && self.only_on == earlier.only_on;
        self.writes.iter().find(|it| are_rivals && earlier.writes.contains(it) && !is_usual(it))
    }
}

/// Returns the calls in the order in which they were sent, without those that have prepared a connection.
pub fn all(
    history: &History,
    requests: &[Request<'_>],
    details: &[(RecordId, Detail)],
) -> Vec<Call> {
    let exchanges = Exchanges::of(history, history.end(), details);
    let mut nodes = (0..history.nodes.len() as u16).map(NodeId);
    let has_replicas = nodes.any(|it| history.role(it) == Some(Role::Replica));
    let versions = Versions::of(history, &exchanges.all);
    let call = |it: &Exchange<'_>| {
        let is_transaction = history.role(it.server) == Some(Role::Store);
        let (text, writes) = match it.message {
            None if is_shown(history, it) => (it.request.text.clone(), Vec::new()),
            Some(_) if is_transaction => transaction(it, details),
            Some(Message::Redis(words)) if is_shown(history, it) => {
                command(it, words, || has_changed(history, it, words, details))
            }
            Some(Message::ZooKeeper(packet)) => of_zookeeper(history, it, packet)?,
            _ => return None,
        };
        let begun = &requests[..requests.partition_point(|request| request.begin < it.sent)];
        Some(Call {
            client: it.client,
            server: it.server,
            request: (history.role(it.client) == Some(Role::Client))
                .then(|| begun.iter().rposition(|request| request.client == it.client))
                .flatten(),
            sent: it.sent,
            record: it.arrived.unwrap_or(it.sent),
            has_arrived: it.arrived.is_some(),
            is_transaction,
            only_on: (!has_replicas && matches!(it.message, Some(Message::Redis(_))))
                .then_some(it.server),
            name: it.message.map_or(it.request.text.clone(), |it| it.name().into_owned()),
            text,
            writes,
            fate: fate(history, it),
            lag: versions.lag(it),
        })
    };
    exchanges.all.iter().filter_map(call).collect()
}

fn is_shown(history: &History, it: &Exchange<'_>) -> bool {
    let text = it.request.text.as_str();
    // `SAVE` is fencepost's own command after the setup.
    let is_routine = it.is_routine() && !["MULTI", "EXEC"].contains(&text) || text == "SAVE";
    // The command that has waited for this connection is never sent, so nothing else tells of it.
    let has_failed = it.closed.is_some() && it.received.is_none() && !it.is_ping();
    (has_failed || !is_routine && it.message.is_some())
        && history.role(it.server) != Some(Role::Sentinel)
}

/// Whether a command outside a script has changed the data of its server. One that blocks does so after its arrival.
fn has_changed(
    history: &History,
    it: &Exchange<'_>,
    words: &[Bytes],
    details: &[(RecordId, Detail)],
) -> bool {
    let Some(arrived) = it.arrived else { return false };
    let (state, replied) = (change_by(words), it.reply.as_ref().map_or(arrived, |it| it.1));
    let is_own = |input: RecordId| {
        let Some(record) = history.record(input) else { return false };
        let message = history.brought_by(record).map(|it| &history.message(it).message);
        input == arrived || record.node == it.server && message != it.message
    };
    let later = details[details.partition_point(|it| it.0 < arrived)..].iter();
    later
        .take_while(|it| it.0 <= replied)
        .any(|it| matches!(&it.1, Detail::State(it) if *it == state) && is_own(it.0))
}

fn with_reply(request: &str, reply: Option<&str>) -> String {
    let reply = reply.map(|it| format!(" → {}", cut(it, LONGEST_PART)));
    cut(request, LONGEST_PART) + &reply.unwrap_or_default()
}

fn transaction(it: &Exchange<'_>, details: &[(RecordId, Detail)]) -> (String, Vec<String>) {
    let name = format!("\"{}\"", it.request.text);
    let own = &details[details.partition_point(|detail| Some(detail.0) < it.arrived)..];
    let [(input, Detail::State(result)), (_, Detail::State(changes)), ..] = own else {
        return (name, Vec::new());
    };
    if Some(*input) != it.arrived {
        return (name, Vec::new());
    }
    let text = with_reply(&name, Some(result.as_str()).filter(|it| *it != "()"));
    match changes.as_str() {
        "" => (text, Vec::new()),
        _ => (format!("{text}: {}", cut(changes, 2 * LONGEST_PART)), vec![changes.clone()]),
    }
}

fn command(
    it: &Exchange<'_>,
    words: &[Bytes],
    has_changed: impl Fn() -> bool,
) -> (String, Vec<String>) {
    let reply = it.reply.as_ref().map(|it| it.0.text.as_str());
    let text = |message| logged(&message).map(|it| it.text).unwrap_or_default();
    let mut commands = Vec::from_iter(it.script.iter().filter_map(|it| match &it.1 {
        Detail::Command { words, reply, has_changed } => {
            let reply = text(Message::RedisReply(reply.clone()));
            Some((with_reply(&text(Message::Redis(words[..].into())), Some(&reply)), *has_changed))
        }
        _ => None,
    }));
    if commands.is_empty() {
        let text = with_reply(&it.request.text, reply);
        let has_written =
            is_write(words) && reply.is_some() && (reply == Some("QUEUED") || has_changed());
        return (text.clone(), Vec::from_iter(has_written.then_some(text)));
    }
    let writes = commands.iter().filter(|it| it.1).map(|it| it.0.clone()).collect();
    let is_long = commands.len() > MOST_COMMANDS;
    commands.retain(|it| it.1 || !is_long);
    let mut parts = Vec::from_iter(commands.into_iter().take(MOST_WRITES).map(|it| it.0));
    parts.extend(is_long.then(|| "…".to_owned()));
    (
        with_reply("script", None) + &format!(" ({})", parts.join("; ")) + &with_reply("", reply),
        writes,
    )
}

/// A sale depends on the data and the versions of znodes, which the log of a lock leaves out.
fn of_zookeeper(
    history: &History,
    it: &Exchange<'_>,
    packet: &Packet,
) -> Option<(String, Vec<String>)> {
    let op = match packet {
        Packet::Event(_) => return Some((it.request.text.clone(), Vec::new())),
        Packet::Request { op, .. } if !matches!(op, Op::Ping | Op::SetWatches(_)) => op,
        _ => return None,
    };
    let data = |bytes: &Bytes| format!("\"{}\"", bytes.escape_ascii());
    let arguments = match op {
        Op::Create { data: bytes, .. } if !bytes.is_empty() => vec![data(bytes)],
        Op::SetData { data: bytes, version: -1, .. } => vec![data(bytes)],
        Op::SetData { data: bytes, version, .. } => {
            vec![data(bytes), format!("if version {version}")]
        }
        Op::Delete { version: version @ 0.., .. } => vec![format!("if version {version}")],
        _ => Vec::new(),
    };
    let request = joined([&it.request.text].into_iter().chain(&arguments), " ");
    let reply = it.reply.as_ref().map(|(reply, sent)| match answer(history, *sent) {
        Some(Answer::Data { data: bytes, stat }) => {
            format!("{}, version {}", data(bytes), stat.version)
        }
        _ => reply.text.clone(),
    });
    let text = with_reply(&request, reply.as_deref());
    let has_written = op.is_write() && it.reply.is_some() && !it.is_refused();
    Some((text.clone(), Vec::from_iter(has_written.then_some(text))))
}

pub fn answer(history: &History, sent: RecordId) -> Option<&Answer> {
    let Event::Sent(reply) = history.record(sent)?.event else { return None };
    let Message::ZooKeeper(packet) = &history.message(reply).message else { return None };
    if let Packet::Reply { result: Ok(answer), .. } = &**packet { Some(answer) } else { None }
}

fn fate(history: &History, it: &Exchange<'_>) -> Option<String> {
    let at = |record| history.record(record).map_or(history.end(), |it| it.at);
    if it.message.is_none() {
        return Some("The client gets no connection.".to_owned());
    }
    let Some(arrived) = it.arrived else { return Some("It never arrives.".to_owned()) };
    let late =
        is_late(history, it.sent, arrived).then(|| format!("It was sent at {}.", at(it.sent)));
    let reply = match (&it.reply, it.received) {
        _ if it.is_push() => None,
        (Some((_, sent)), Some(read)) if is_late(history, *sent, read) => {
            Some(format!("The reply arrives only at {}.", at(read)))
        }
        (_, Some(_)) => None,
        (_, None) => Some("The client gets no reply.".to_owned()),
    };
    Some(joined(late.into_iter().chain(reply), " ")).filter(|it| !it.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn write(client: u16, text: &str) -> Call {
        Call {
            client: NodeId(client),
            server: NodeId(0),
            request: Some(client.into()),
            sent: RecordId(0),
            record: RecordId(0),
            has_arrived: true,
            is_transaction: false,
            only_on: None,
            name: String::new(),
            text: text.to_owned(),
            writes: vec![text.to_owned()],
            fate: None,
            lag: None,
        }
    }

    #[test]
    fn the_second_release_of_a_znode_is_no_repeated_write() {
        let repeats = |text| write(2, text).repeats(&write(1, text)).is_some();
        assert!(repeats("setData /tickets \"9\" → ok"));
        assert!(!repeats("delete /lock → ok"));
    }
}
