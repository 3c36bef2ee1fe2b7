//! `[random_faults]`: the kinds of faults that each seed draws from.

use fencepost_faults::toml::{AllOf, Keys, Maybe, OneOf, Row, Switch, Table, Time, Value, written};
use fencepost_faults::{FaultKind, FaultTargets, RandomFaults};

use crate::keys::ZERO;
use crate::scenario::Scenario;

/// A hunt has no use for more faults: a run in which everything fails shows nothing.
const MAX_RANDOM_FAULTS: u32 = 100;

const GROUPS: [(&str, FaultTargets); 2] = [
    (FaultTargets::Clients.as_str(), FaultTargets::Clients),
    (FaultTargets::Servers.as_str(), FaultTargets::Servers),
];

/// The section as a file has it.
#[derive(Clone)]
struct Draw {
    /// `None` stands for all kinds that can do something in the scenario.
    kinds: Option<Vec<FaultKind>>,
    random: RandomFaults,
}

/// An empty section. Three faults are enough for most failures, and few enough to see which one was the cause.
fn empty() -> Draw {
    Draw { kinds: None, random: RandomFaults::new(Vec::new(), 3) }
}

fn random_faults(keys: &mut Keys<'_, '_>, it: &mut Draw) {
    let accepted = FaultKind::list().iter().map(|kind| (kind.as_str(), *kind)).collect();
    let kinds = "the kinds of faults that each seed draws from; without this key, all that can do \
                 something in this scenario";
    keys.key("kinds", kinds, Maybe(AllOf("kind of fault", accepted)), &mut it.kinds);
    let it = &mut it.random;
    let max = "the highest number of random faults in a run";
    keys.shown("max", max, 0..=MAX_RANDOM_FAULTS, &mut it.max);
    let on = "the nodes that the faults hit: the clients, or the servers of the backend; without \
              this key, any node";
    keys.key("on", on, Maybe(OneOf("group of nodes", &GROUPS)), &mut it.on);
    let focused = "whether the faults of a run meet around one client's turn with the lock; \
                   otherwise each fault is drawn on its own";
    keys.key("focused", focused, Switch, &mut it.focused);
    let pairs = "whether a fault can bring a second one: at another server, at the next holder of \
                 the lock, or on the client's other connections";
    keys.key("pairs", pairs, Switch, &mut it.pairs);
    let (time, limits) = (|| Maybe(Time::from(ZERO)), &mut it.limits);
    let pause = "how long clients and the lock's servers pause in a run at most, in all; without this key, there is no limit";
    keys.key("pause", pause, time(), &mut limits.pause);
    let cut = "the same for the time in which the lock's servers cannot be reached";
    keys.key("cut", cut, time(), &mut limits.cut);
    keys.key("clock", "the same for the errors of the clocks", time(), &mut limits.clock);
    let late = "the same for the delay of requests to the store, also by its pauses; with this key, the store does not crash";
    keys.key("late_write", late, time(), &mut limits.late_write);
}

/// Reads the section into a scenario that has its backend and its shop. `is_known` says whether
/// these could be read.
pub(super) fn read_random_faults(mut table: Table<'_>, scenario: &mut Scenario, is_known: bool) {
    let mut draw = empty();
    let mut keys = Keys::reading(&mut table);
    random_faults(&mut keys, &mut draw);
    let is_read = !keys.has_refused_any();
    if let (Some(value), Some(kinds)) = (table.get("kinds"), &draw.kinds) {
        check_kinds(&value, kinds);
    }
    if let (Some(value), Some(on), true) = (table.get("on"), draw.random.on, is_known) {
        check_group(&value, on, scenario);
    }
    table.finish();
    if is_read {
        let Draw { kinds, mut random } = draw;
        random.kinds = kinds.unwrap_or_else(|| scenario.kinds_to_draw(random.on));
        scenario.random_faults = Some(random);
    }
}

fn check_kinds(value: &Value<'_>, kinds: &[FaultKind]) {
    if kinds.is_empty() {
        let message = "`random_faults.kinds` is empty".to_owned();
        let help = "name a kind, or remove `kinds` to draw all that can do something".to_owned();
        value.problem(message, "expected at least one kind of fault", Some(help));
    }
    for (place, item) in value.names().unwrap_or_default().iter().enumerate() {
        if let Some(kind) = kinds.get(place).filter(|kind| kinds[..place].contains(kind)) {
            let message = format!("`random_faults.kinds` names `{kind}` twice");
            item.problem(message, "the second time", None);
        }
    }
}

fn check_group(value: &Value<'_>, on: FaultTargets, scenario: &Scenario) {
    if scenario.stage().group(on).is_empty() {
        let message = format!("this scenario has no {}", on.as_str());
        let help = "remove `on`, or add a [backend] with servers".to_owned();
        value.problem(message, "expected `clients`", Some(help));
    }
}

/// The keys of an empty section.
pub(super) fn blank_rows() -> Vec<Row> {
    rows(&empty())
}

fn rows(it: &Draw) -> Vec<Row> {
    Row::list(|keys| random_faults(keys, &mut it.clone()))
}

/// Writes the kinds in full: a later release may have more, and a draw from more is another draw.
pub(super) fn write_random_faults(it: &RandomFaults) -> String {
    let draw = Draw { kinds: Some(it.kinds.clone()), random: it.clone() };
    format!("\n[random_faults]\n{}", written(&rows(&draw), &blank_rows()))
}
