//! Writes a run as a log for ShiViz.

use std::collections::{BTreeMap, BTreeSet};
use std::convert::Infallible;
use std::io;

use fencepost_core::lean::VecMap;
use fencepost_core::machine::NodeId;
use fencepost_scenario::scenario::Outcome;
use fencepost_timeline::describe::{is_of_record, walk};
use fencepost_timeline::paint::printable;
use fencepost_timeline::roles::Roles;
use fencepost_world::SimTime;
use fencepost_world::history::{Envelope, Event, History, MessageId, RecordId};
use serde_json::{Map, Value};

/// The regular expression with which ShiViz parses the log of [`shiviz()`]. The names of its groups
/// are those that ShiViz requires, and `time`.
pub const SHIVIZ_REGEX: &str = r"(?<time>\d+\.\d+s) (?<event>.*)\n(?<host>\S*) (?<clock>\{.*\})";

/// Writes a run as a log for [ShiViz](https://bestchai.bitbucket.io/shiviz/), which draws the
/// messages between nodes.
///
/// ShiViz describes its input in
/// [its wiki](https://github.com/DistributedClocks/shiviz/wiki/Log-format) and on the page itself.
///
/// The first line is [`SHIVIZ_REGEX`]. The second line is empty: it could have an expression that
/// separates several runs. ShiViz reads both lines if you open the log as a file. If you paste the
/// text, its default expression works too, and the time is then part of the event.
///
/// Each event has two lines. The first has the simulated time and a description. The second has the
/// name of the node and its vector clock, a JSON object that maps names of nodes to numbers of
/// events. Nodes with no events so far are left out.
///
/// The log has these events:
///
/// * `sends … to …` and `gets … from …`, for messages
/// * each event that [`text()`](crate::text()) can describe: notes of processes, faults (at the
///   first node that the fault names), processes that continue or restart, and violations (at the
///   node whose record completed them)
///
/// The log leaves out timers, disks, connections, the fate of messages on their way, and keys that
/// are not locks. It also leaves out messages between other nodes than the lock's clients and the
/// store if their delivery causes no event in the log, such as heartbeats and acknowledgements.
/// These messages still carry vector clocks, so the order between the remaining events is correct.
///
/// A node's own entry counts its events from 1, without gaps. A message carries the clock of its
/// sender, and the receiver takes the greater entry for each node. Connections, faults and
/// operators carry no clocks.
///
/// # Errors
///
/// Returns the errors of `out`.
pub fn shiviz(outcome: &Outcome, out: &mut (impl io::Write + ?Sized)) -> io::Result<()> {
    writeln!(out, "{SHIVIZ_REGEX}\n")?;
    let history = &outcome.run.history;
    let shown = Events::of(outcome);
    let mut clocks = Clocks::default();
    for (id, record) in (0..).map(RecordId).zip(history.records()) {
        let mut event = |clocks: &mut Clocks, text: &str| {
            let clock = clocks.count(record.node);
            write(out, history, record.node, record.at, clock, text)
        };
        match record.event {
            Event::Sent(message) => {
                if shown.messages.contains(&message) {
                    let Envelope { to, message, .. } = history.message(message);
                    let (what, to) = (message.word(), history.name(*to));
                    event(&mut clocks, &format!("sends {what} to {to}"))?;
                }
                clocks.send(record.node, message);
            }
            Event::Delivered(message) => {
                clocks.deliver(record.node, message);
                if shown.messages.contains(&message) {
                    let Envelope { from, message, .. } = history.message(message);
                    let (what, from) = (message.word(), history.name(*from));
                    event(&mut clocks, &format!("gets {what} from {from}"))?;
                }
            }
            _ => {}
        }
        for sentence in shown.sentences.get(&id).into_iter().flatten() {
            event(&mut clocks, sentence)?;
        }
    }
    Ok(())
}

fn write(
    out: &mut (impl io::Write + ?Sized),
    history: &History,
    node: NodeId,
    at: SimTime,
    clock: &Clock,
    text: &str,
) -> io::Result<()> {
    let text: String = text.chars().map(printable).collect();
    let entries =
        clock.iter().map(|(node, count)| (history.name(*node).to_owned(), (*count).into()));
    let clock: Map<String, Value> = entries.collect();
    writeln!(out, "{at} {text}\n{} {}", history.name(node), Value::Object(clock))
}

/// The records and messages that become events.
struct Events {
    /// The sentences, by their records.
    sentences: VecMap<RecordId, Vec<String>>,
    messages: BTreeSet<MessageId>,
}

impl Events {
    fn of(outcome: &Outcome) -> Self {
        let history = &outcome.run.history;
        let roles = Roles::of(history);
        let mut sentences: VecMap<RecordId, Vec<String>> = VecMap::new();
        // The messages whose delivery brought an event about.
        let mut messages = BTreeSet::new();
        let Ok(()) = walk(outcome, &roles, |_, id, record, said| {
            let is_of_node = is_of_node(record.event);
            let shown = said.iter().filter(|said| is_of_node || !is_of_record(said));
            let shown: Vec<String> = shown.map(|said| said.text.clone()).collect();
            if shown.is_empty() {
                return Ok(());
            }
            sentences.insert(id, shown);
            messages.extend(history.brought_by(record));
            Ok::<(), Infallible>(())
        });
        let has_part = |node: &NodeId| roles.is_client(*node) || roles.store == Some(*node);
        let theirs = (0..).map(MessageId).zip(history.messages());
        let theirs = theirs.filter(|(_, sent)| has_part(&sent.from) || has_part(&sent.to));
        messages.extend(theirs.map(|(message, _)| message));
        Self { sentences, messages }
    }
}

/// Whether it happens on a node, and not to a message or a connection.
const fn is_of_node(event: Event) -> bool {
    matches!(
        event,
        Event::Noted(_)
            | Event::FaultBegan(_)
            | Event::FaultEnded(_)
            | Event::Resumed
            | Event::Started { .. }
    )
}

/// How many events of each node lie behind a moment of one.
type Clock = VecMap<NodeId, u32>;

/// The vector clocks of all nodes, and of the messages under way.
#[derive(Default)]
struct Clocks {
    nodes: VecMap<NodeId, Clock>,
    under_way: BTreeMap<MessageId, Clock>,
}

impl Clocks {
    /// One more event of a node: its clock there.
    fn count(&mut self, node: NodeId) -> &Clock {
        let clock = self.nodes.entry(node).or_default();
        *clock.entry(node).or_default() += 1;
        clock
    }

    fn send(&mut self, from: NodeId, message: MessageId) {
        self.under_way.insert(message, self.nodes.get(&from).cloned().unwrap_or_default());
    }

    fn deliver(&mut self, to: NodeId, message: MessageId) {
        let clock = self.nodes.entry(to).or_default();
        for (node, count) in self.under_way.remove(&message).unwrap_or_default() {
            let known = clock.entry(node).or_default();
            *known = (*known).max(count);
        }
    }
}

#[cfg(test)]
mod tests {
    use fencepost_core::note::Note;
    use fencepost_timeline::testing;
    use fencepost_world::judge::testing::{A, B, REDIS, TestRun};

    use super::*;

    fn log(outcome: &Outcome) -> String {
        let mut out = Vec::new();
        shiviz(outcome, &mut out).unwrap();
        String::from_utf8(out).unwrap()
    }

    #[test]
    fn one_of_everything() {
        insta::assert_snapshot!(log(&testing::medley()));
    }

    #[test]
    fn a_message_that_is_left_out_carries_its_clock_all_the_same() {
        let other = NodeId(5);
        let mut run = TestRun::of(&["store", "redis", "buyer-1", "buyer-2", "buyer-3", "redis-2"]);
        run.wait(A);
        let ask = run.send_command(A, REDIS, "SET");
        run.at_ms(1).deliver(ask);
        let heartbeat = run.send_command(REDIS, other, "PING");
        run.at_ms(2).deliver(heartbeat);
        run.at_ms(3).note(other, Note::Promoted);
        let log = log(&testing::outcome(run, &[], 1));
        assert!(!log.contains("PING"), "{log}");
        let last =
            "0.003s redis-2 is a master now\nredis-2 {\"buyer-1\":2,\"redis\":1,\"redis-2\":1}\n";
        assert!(log.ends_with(last), "{log}");
    }

    #[test]
    fn a_message_between_servers_that_brings_something_about_is_told() {
        let other = NodeId(5);
        let mut run = TestRun::of(&["store", "redis", "buyer-1", "buyer-2", "buyer-3", "redis-2"]);
        run.wait(B);
        let stream = run.send_command(REDIS, other, "SET");
        run.at_ms(2).deliver(stream).note(other, Note::Promoted);
        let log = log(&testing::outcome(run, &[], 1));
        assert!(log.contains("0.000s sends SET to redis-2\nredis {\"redis\":1}\n"), "{log}");
        assert!(
            log.contains("gets SET from redis\nredis-2 {\"redis\":1,\"redis-2\":1}\n"),
            "{log}"
        );
    }

    #[test]
    fn an_event_is_two_lines_whatever_it_says() {
        let mut run = TestRun::new();
        run.note(A, Note::Remark { text: "one\ntwo {\"buyer-1\":1}".into() });
        let log = log(&testing::outcome(run, &[], 1));
        assert_eq!(log.lines().count(), 4, "{log}");
    }
}
