//! `[network]`: how long messages take.

use fencepost_faults::toml::{
    Accepts, Keys, MAX_DURATION, Node, Nodes, Row, Table, Times, Type, Value, duration, written,
};

use crate::keys::{INSTANT, ZERO};
use crate::scenario::{LinkSettings, NetworkSettings};
use crate::world::Latency;

/// The help for an invalid latency.
pub const LATENCIES: &str = "a latency is fixed (\"1ms\"), uniform ({ min = \"1ms\", max = \"3ms\" }), \
                         uniform with a spike in one of 1000 messages ({ min = \"1ms\", max = \
                         \"3ms\", spike = \"50ms..200ms\", one_in = 1000 }), or a minimum plus an \
                         exponential rest ({ min = \"200us\", mean_rest = \"300us\" })";

/// The keys of `[network]`, without the links.
fn network(keys: &mut Keys<'_, '_>, it: &mut Latency) {
    keys.key("latency", "how long a message takes from node to node", LatencyType, it);
}

/// The keys of a link.
fn link(keys: &mut Keys<'_, '_>, it: &mut LinkSettings, nodes: Nodes<'_>) {
    let from = "the node that sends";
    keys.required("from", from, Node(nodes), &mut it.from, "from = \"buyer-1\"");
    let to = "the node that receives";
    keys.required("to", to, Node(nodes), &mut it.to, "to = \"store\"");
    let latency = "how long a message takes on this link";
    keys.required("latency", latency, LatencyType, &mut it.latency, "latency = \"1ms\"");
}

pub(super) fn read_network(root: &mut Table<'_>, nodes: Nodes<'_>, it: &mut NetworkSettings) {
    let Some(mut table) = root.section("network") else {
        return;
    };
    network(&mut Keys::reading(&mut table), &mut it.latency);
    let links = table.get("links").and_then(|links| links.tables()).unwrap_or_default();
    it.links = links.into_iter().filter_map(|link| read_link(link, nodes)).collect();
    table.finish();
}

fn read_link(mut table: Table<'_>, nodes: Nodes<'_>) -> Option<LinkSettings> {
    let mut read = blank_link();
    let mut keys = Keys::reading(&mut table);
    link(&mut keys, &mut read, nodes);
    let is_read = !keys.has_refused_any();
    let to = table.get("to");
    table.finish();
    if is_read && read.from == read.to {
        let message = format!("`network.links` joins `{}` with itself", read.to);
        to?.problem(message, "expected another node than in `from`", None);
        return None;
    }
    is_read.then_some(read)
}

fn blank_link() -> LinkSettings {
    LinkSettings { from: String::new(), to: String::new(), latency: Latency::Fixed(ZERO) }
}

/// A latency: a duration or a distribution.
struct LatencyType;

impl Type for LatencyType {
    type Value = Latency;

    fn read(&self, value: &Value<'_>) -> Option<Latency> {
        read_latency(value)
    }

    fn write(&self, value: &Latency) -> Option<String> {
        Some(latency(*value))
    }

    fn accepts(&self) -> Accepts {
        Accepts::Other("a latency")
    }
}

/// A duration, or a table whose keys say which distribution it is.
fn read_latency(value: &Value<'_>) -> Option<Latency> {
    if !value.is_table() {
        return value.duration_or(LATENCIES, ZERO..=MAX_DURATION).map(Latency::Fixed);
    }
    let mut table = value.table()?;
    let min = table.required("min", "min = \"1ms\"");
    let min = min.and_then(|min| min.duration(ZERO..=MAX_DURATION));
    let (max, mean_rest) = (table.get("max"), table.get("mean_rest"));
    let (spike, one_in) = (table.get("spike"), table.get("one_in"));
    table.finish();
    match (max, mean_rest, spike, one_in) {
        (Some(max), None, None, None) => {
            Some(Latency::Uniform { min: min?, max: max.duration(min?..=MAX_DURATION)? })
        }
        (Some(max), None, Some(spike), Some(one_in)) => {
            let max = max.duration(min?..=MAX_DURATION);
            let spike = spike.duration_range(ZERO..=MAX_DURATION);
            let one_in = one_in.integer(1..=u64::MAX >> 1)?;
            let (spike_min, spike_max) = spike?;
            Some(Latency::Spiky { min: min?, max: max?, spike_min, spike_max, one_in })
        }
        (None, Some(mean), None, None) => {
            let mean_rest = mean.duration(INSTANT..=MAX_DURATION)?;
            Some(Latency::Exponential { min: min?, mean_rest })
        }
        _ => {
            let message = format!("`{}` does not have the keys of a latency", value.key());
            value.problem(message, "expected one of the forms below", Some(LATENCIES.to_owned()));
            None
        }
    }
}

pub(super) fn rows(it: Latency) -> Vec<Row> {
    Row::list(|keys| network(keys, &mut it.clone()))
}

pub(super) fn link_rows(it: &LinkSettings) -> Vec<Row> {
    Row::list(|keys| link(keys, &mut it.clone(), Nodes::unknown()))
}

/// Returns the keys of a link with default values.
pub(super) fn blank_link_rows() -> Vec<Row> {
    link_rows(&blank_link())
}

pub(super) fn write_network(it: &NetworkSettings) -> String {
    let differs = written(&rows(it.latency), &rows(NetworkSettings::default().latency));
    let section = if differs.is_empty() { differs } else { format!("\n[network]\n{differs}") };
    let link = |link| format!("\n[[network.links]]\n{}", written(&link_rows(link), &[]));
    section + &it.links.iter().map(link).collect::<String>()
}

/// The inverse of `read_latency`.
fn latency(latency: Latency) -> String {
    match latency {
        Latency::Fixed(fixed) => duration(fixed),
        Latency::Uniform { min, max } => {
            format!("{{ min = {}, max = {} }}", duration(min), duration(max))
        }
        Latency::Exponential { min, mean_rest } => {
            format!("{{ min = {}, mean_rest = {} }}", duration(min), duration(mean_rest))
        }
        Latency::Spiky { min, max, spike_min, spike_max, one_in } => format!(
            "{{ min = {}, max = {}, spike = {}, one_in = {one_in} }}",
            duration(min),
            duration(max),
            Times.write(&(spike_min, spike_max)).unwrap_or_default(),
        ),
        // The reader refuses this, so a new kind of latency cannot get lost in a file.
        other => format!("\"{other:?}\""),
    }
}
