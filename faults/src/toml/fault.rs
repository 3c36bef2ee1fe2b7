//! Faults, read from TOML.

use std::collections::BTreeSet;
use std::time::Duration;

use fencepost_core::note::NOTE_KINDS;

use super::document::Document;
use super::keys::{Keys, Row, written, written_inline};
use super::nodes::{FailoverTarget, Group, MessageName, Node, Nodes};
use super::problem::{Problem, quoted, same_name};
use super::table::Table;
use super::types::{Accepts, Maybe, OneOf, Time, Type};
use super::value::Value;
use super::write::string;
use crate::calls::RESTART_TAKES;
use crate::describe::show_signed;
use crate::kind::{Aim, Detail, Details, FaultKind, NOTHING};
use crate::names::RESTART;
use crate::plan::{Fault, Groups, HOLDER, MASTER, Plan, REQUESTER, REST, Start, Trigger};

/// The shortest time that is one.
const INSTANT: Duration = Duration::from_nanos(1);

/// Reads a plan from a text that has nothing but `[[faults]]`. Any node name is accepted.
///
/// # Errors
///
/// All problems of the text.
pub fn plan_from_toml(text: &str) -> Result<Plan, Vec<Problem>> {
    let document = Document::parse(text)?;
    let mut root = document.root();
    let plan = read_plan(&mut root, Nodes::unknown());
    root.finish();
    let problems = document.into_problems();
    if problems.is_empty() { Ok(plan) } else { Err(problems) }
}

/// Reads the `[[faults]]` of a table.
pub fn read_plan(table: &mut Table<'_>, nodes: Nodes<'_>) -> Plan {
    let tables = table.get("faults").and_then(|faults| faults.tables()).unwrap_or_default();
    tables.into_iter().filter_map(|table| read_fault(table, nodes)).collect()
}

/// A fault as its keys have it.
#[derive(Clone)]
struct Draft {
    kind: FaultKind,
    at: Option<Duration>,
    when: Option<Trigger>,
    length: Option<Duration>,
    counts_from_message: bool,
    whom: Groups,
    details: Details,
}

impl Draft {
    /// One of that kind that says nothing yet.
    fn new(kind: FaultKind) -> Self {
        let (whom, details) = (Groups::default(), NOTHING);
        Self { kind, at: None, when: None, length: None, counts_from_message: false, whom, details }
    }

    fn of(fault: &Fault) -> Self {
        let (at, when) = match &fault.start {
            Start::At(at) => (Some(*at), None),
            Start::When(when) => (None, Some(when.clone())),
        };
        let ((one, other), details) = fault.action.parts();
        let whom = Groups { one: one.to_vec(), other: other.to_vec() };
        let (length, counts_from_message) = (fault.length, fault.counts_from_message);
        Self { kind: fault.kind(), at, when, length, counts_from_message, whom, details }
    }

    fn keys(&mut self, keys: &mut Keys<'_, '_>, nodes: Nodes<'_>) {
        let begin = "when the fault begins, from the start of the run";
        keys.key("at", begin, Maybe(Time::from(Duration::ZERO)), &mut self.at);
        let when = "the event after which the fault begins, in place of `at`";
        keys.key("when", when, Maybe(When(nodes)), &mut self.when);
        if !self.kind.is_instant() {
            let length = "how long the fault lasts; for ever without this key";
            keys.key("for", length, Maybe(Time::from(INSTANT)), &mut self.length);
        }
        if self.kind == FaultKind::HoldMessage {
            let meaning = "whether `for` counts from the start of the fault, or from the sending of the message";
            let moments = OneOf("moment", &[("start", false), ("message", true)]);
            keys.key("counts_from", meaning, moments, &mut self.counts_from_message);
        }
        self.target_keys(keys, nodes);
        self.detail_keys(keys);
        let of = self.kind.in_files();
        let variants = FaultKind::list().iter().filter_map(|kind| kind.row().variant);
        for variant in variants.filter(|variant| variant.of == of) {
            keys.key(variant.key, variant.meaning, variant.values, &mut self.kind);
        }
    }

    fn target_keys(&mut self, keys: &mut Keys<'_, '_>, servers: Nodes<'_>) {
        let nodes = servers.or(&[HOLDER, REQUESTER, MASTER]);
        let Groups { one, other } = &mut self.whom;
        match self.kind.row().aim {
            Aim::Process(meaning) | Aim::Clock(meaning) => {
                one_node(keys, ("node", meaning), Node(nodes), one, "node = \"buyer-1\"");
            }
            Aim::Server(meaning) | Aim::Disk(meaning) => {
                one_node(
                    keys,
                    ("node", meaning),
                    Node(servers.or(&[MASTER])),
                    one,
                    "node = \"redis\"",
                );
            }
            Aim::FailoverTarget(meaning) => {
                let accepts = FailoverTarget(servers);
                one_node(keys, ("node", meaning), accepts, one, "node = \"sentinel-1\"");
            }
            Aim::Message => {
                let (from, to) = (
                    ("from", "the node that sends the message"),
                    ("to", "the node that the message is for"),
                );
                one_node(keys, from, Node(nodes), one, "from = \"buyer-1\"");
                one_node(keys, to, Node(nodes), other, "to = \"store\"");
            }
            Aim::Between => self.whom.keys(keys, BETWEEN, nodes),
            Aim::FromTo => self.whom.keys(keys, FROM, nodes),
        }
    }

    fn detail_keys(&mut self, keys: &mut Keys<'_, '_>) {
        let Details { by, by_nanos, ppm, message } = &mut self.details;
        match self.kind.row().detail {
            Detail::None => {}
            Detail::Longer(meaning) => {
                keys.required("by", meaning, Time::from(INSTANT), by, "by = \"100ms\"");
            }
            Detail::Shift(meaning) => {
                keys.required("by", meaning, Signed, by_nanos, "by = \"-5s\"");
            }
            Detail::Drift(meaning) => {
                // At −1,000,000 ppm a clock stands still; at 1,000,000 it runs twice as fast.
                keys.required("ppm", meaning, -999_999..=1_000_000, ppm, "ppm = 200");
            }
            Detail::Name(meaning) => {
                keys.key("message", meaning, Maybe(MessageName), message);
            }
        }
    }

    /// Checks the rules that concern several keys.
    fn check(&self, table: &mut Table<'_>, nodes: Nodes<'_>) -> bool {
        let row = self.kind.row();
        let is_aimed = match row.aim {
            Aim::Between => self.whom.check(table, BETWEEN, nodes),
            Aim::FromTo => self.whom.check(table, FROM, nodes),
            Aim::Message => self.whom.check_pair(table),
            _ => true,
        };
        let is_in_vain = matches!(row.detail, Detail::Drift(_)) && self.details.ppm == 0;
        if is_in_vain && let Some(ppm) = table.get("ppm") {
            let message = "`faults.ppm` is 0: the clock would not drift".to_owned();
            ppm.problem(message, "expected a number other than 0", None);
        }
        is_aimed && !is_in_vain && self.check_requester(table, nodes)
    }

    /// Without an event, there is no request that has caused it.
    fn check_requester(&self, table: &mut Table<'_>, nodes: Nodes<'_>) -> bool {
        let named = self.whom.one.iter().chain(&self.whom.other).any(|name| name == REQUESTER);
        let (true, false, Some(at)) = (named, nodes.accepts(REQUESTER), table.get("at")) else {
            return true;
        };
        let message = format!("`{REQUESTER}` is the client behind the event in `when`");
        let help = format!("`{HOLDER}` is the client that has the lock at that time");
        at.problem(message, "expected `when` in place of `at`", Some(help));
        false
    }
}

/// A key for the only node on a side.
fn one_node<T: Type<Value = String>>(
    keys: &mut Keys<'_, '_>,
    (name, meaning): (&'static str, &'static str),
    accepts: T,
    side: &mut Vec<String>,
    example: &str,
) {
    let mut node = side.pop().unwrap_or_default();
    keys.required(name, meaning, accepts, &mut node, example);
    side.push(node);
}

/// Reads one fault; `None` when something about it is wrong, which has been reported then.
fn read_fault(mut table: Table<'_>, nodes: Nodes<'_>) -> Option<Fault> {
    let kinds = FaultKind::list().iter().copied().filter(|kind| kind.in_files() == *kind);
    let kinds: Vec<_> = kinds.map(|kind| (kind.as_str(), kind)).collect();
    let name = table.required("kind", "kind = \"pause\"")?;
    let kind = name.one_of("kind of fault", &kinds)?;
    let begins = check_start(&mut table) & check_length(&mut table, kind);
    let mut draft = Draft::new(kind);
    let mut keys = Keys::reading(&mut table);
    draft.keys(&mut keys, nodes);
    let is_read = !keys.has_refused_any();
    let is_good = is_read && draft.check(&mut table, nodes);
    table.finish();
    let start = draft.at.map(Start::At).or(draft.when.map(Start::When));
    // A crash without a length lasts for ever, which is no restart.
    let is_restart = name.as_str().is_some_and(|name| same_name(name, [RESTART]).is_some());
    let length = draft.length.or(is_restart.then_some(RESTART_TAKES));
    let action = draft.kind.action(draft.whom, draft.details);
    let fault = Fault::new(start?, length, action);
    Some(Fault { counts_from_message: draft.counts_from_message, ..fault })
        .filter(|_| is_good && begins)
}

/// A fault begins at a time or when something happens.
fn check_start(table: &mut Table<'_>) -> bool {
    match (table.get("at"), table.get("when")) {
        (Some(_), None) | (None, Some(_)) => true,
        (Some(_), Some(when)) => {
            let message = "the fault has both `at` and `when`".to_owned();
            let help = "a fault begins either at a time (`at`) or after an event (`when`)";
            when.problem(message, "remove this or `at`", Some(help.to_owned()));
            false
        }
        (None, None) => {
            table.problem(
                "the fault has neither `at` nor `when`".to_owned(),
                "expected `at` or `when`".to_owned(),
                Some(
                    "for example: at = \"2s\", or when = { event = \"acquired\", node = \
                     \"buyer-1\", after = \"10ms\" }"
                        .to_owned(),
                ),
            );
            false
        }
    }
}

/// An instant has no length. Asked for nevertheless, so that the answer is better than "unknown key".
fn check_length(table: &mut Table<'_>, kind: FaultKind) -> bool {
    let length = if kind.is_instant() { table.get("for") } else { None };
    if let Some(length) = &length {
        let message = format!("`{kind}` is over at once: it has no length");
        length.problem(message, "remove `for`", None);
    }
    length.is_none()
}

/// Writes a plan as TOML: one `[[faults]]` for each fault, with an empty line between them.
/// [`plan_from_toml`] reads the same plan from it.
pub fn plan_to_toml(plan: &Plan) -> String {
    plan.iter().map(write_fault).collect::<Vec<_>>().join("\n")
}

fn write_fault(fault: &Fault) -> String {
    let rows = Row::list(|keys| Draft::of(fault).keys(keys, Nodes::unknown()));
    let kind = fault.kind().in_files();
    format!("[[faults]]\nkind = {}\n{}", string(kind.as_str()), written(&rows, &fault_keys(kind)))
}

/// Returns the keys of a kind of fault, except `kind`, with their defaults.
pub fn fault_keys(kind: FaultKind) -> Vec<Row> {
    Row::list(|keys| Draft::new(kind).keys(keys, Nodes::unknown()))
}

/// Returns the keys of `when`.
pub fn trigger_keys() -> Vec<Row> {
    trigger_keys_with(&[])
}

/// Returns the keys of `when`, which accept these events of products too.
pub fn trigger_keys_with(events: &[&'static str]) -> Vec<Row> {
    Row::list(|keys| Trigger::default().keys(keys, Nodes::unknown().with_events(events)))
}

impl Trigger {
    fn keys(&mut self, keys: &mut Keys<'_, '_>, nodes: Nodes<'_>) {
        let event = "the event that the fault waits for";
        keys.required("event", event, Event::among(nodes), &mut self.event, "event = \"acquired\"");
        keys.key(
            "node",
            "the node on which the event happens; without this key, any node",
            Maybe(Node(nodes.or(&[HOLDER]))),
            &mut self.node,
        );
        keys.key("nth", "which of these events it is: 1 is the first", 1..=u32::MAX, &mut self.nth);
        keys.key(
            "after",
            "how long after the event the fault begins",
            Time::from(Duration::ZERO),
            &mut self.after,
        );
    }
}

impl Default for Trigger {
    /// The first of no event yet, by any node.
    fn default() -> Self {
        Self { node: None, event: String::new(), nth: 1, after: Duration::ZERO }
    }
}

/// The keys that two groups have: both ways, or from one to the other.
const BETWEEN: (&str, &str) = ("between", "and");
const FROM: (&str, &str) = ("from", "to");

impl Groups {
    fn keys(
        &mut self,
        keys: &mut Keys<'_, '_>,
        (one, other): (&'static str, &'static str),
        nodes: Nodes<'_>,
    ) {
        let example = format!("{one} = [\"buyer-1\"]");
        keys.required(one, "the nodes on one side", Group(nodes), &mut self.one, &example);
        let meaning = "the nodes on the other side; without this key, all other nodes";
        keys.key(
            other,
            meaning,
            Group(nodes.or(&[HOLDER, REQUESTER, MASTER, REST])),
            &mut self.other,
        );
    }

    fn check(
        &self,
        table: &mut Table<'_>,
        (one_key, other_key): (&str, &'static str),
        nodes: Nodes<'_>,
    ) -> bool {
        let Some(other_value) = table.get(other_key) else {
            let is_all = nodes.all(&self.one);
            if is_all {
                let message = format!("`{one_key}` names every node: no node is on the other side");
                table.problem(message, "leave out at least one".to_owned(), None);
            }
            return !is_all;
        };
        let one_side: BTreeSet<&String> = self.one.iter().collect();
        let both = self.other.iter().find(|name| one_side.contains(name));
        if let Some(both) = both {
            let message = format!("{} is on both sides", quoted(both));
            let help = format!("without `{other_key}`, all other nodes are on the other side");
            other_value.problem(message, format!("also in `{one_key}`"), Some(help));
        }
        both.is_none()
    }

    /// The same of a sender and whom a message is for.
    fn check_pair(&self, table: &mut Table<'_>) -> bool {
        let [to] = self.other.as_slice() else { return true };
        let is_same = self.one.contains(to);
        if is_same && let Some(value) = table.get("to") {
            let message = format!("{} does not send messages to itself", quoted(to));
            value.problem(message, "expected another node than in `from`", None);
        }
        !is_same
    }
}

/// A table that says after what a fault begins.
struct When<'n>(Nodes<'n>);

impl Type for When<'_> {
    type Value = Trigger;

    fn read(&self, value: &Value<'_>) -> Option<Trigger> {
        let mut table = value.table()?;
        let mut trigger = Trigger::default();
        let mut keys = Keys::reading(&mut table);
        trigger.keys(&mut keys, self.0);
        let is_good = !keys.has_refused_any();
        table.finish();
        is_good.then_some(trigger)
    }

    fn write(&self, trigger: &Trigger) -> Option<String> {
        let rows = Row::list(|keys| trigger.clone().keys(keys, self.0));
        Some(written_inline(&rows, &trigger_keys()))
    }

    fn accepts(&self) -> Accepts {
        Accepts::Other("a table with `event`, and optionally `node`, `nth` and `after`")
    }
}

/// The kind of a note.
struct Event(Vec<&'static str>);

impl Event {
    fn among(nodes: Nodes<'_>) -> Self {
        let new = nodes.events.iter().filter(|event| !NOTE_KINDS.contains(event));
        Self(NOTE_KINDS.iter().chain(new).copied().collect())
    }
}

impl Type for Event {
    type Value = String;

    fn read(&self, value: &Value<'_>) -> Option<String> {
        let events: Vec<_> = self.0.iter().map(|event| (*event, *event)).collect();
        value.one_of("event", &events).map(str::to_owned)
    }

    fn write(&self, event: &String) -> Option<String> {
        Some(string(event))
    }

    fn accepts(&self) -> Accepts {
        Accepts::Name(self.0.clone())
    }
}

/// A duration that may be negative, in nanoseconds.
struct Signed;

impl Type for Signed {
    type Value = i64;

    fn read(&self, value: &Value<'_>) -> Option<i64> {
        value.signed_duration()
    }

    fn write(&self, nanos: &i64) -> Option<String> {
        Some(string(show_signed(*nanos).trim_start_matches('+')))
    }

    fn accepts(&self) -> Accepts {
        Accepts::Other("a duration, which may be negative")
    }
}
