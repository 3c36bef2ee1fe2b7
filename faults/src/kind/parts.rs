//! The values that the row of a kind of fault can have.

use std::slice;
use std::time::Duration;

use super::FaultKind;
use crate::plan::Groups;
use crate::toml::OneOf;

/// The class decides which limit shortens a fault, and how the reports draw its nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FaultClass {
    Stops,
    Kills,
    CutsPower,
    CutsLinks,
    /// Each message or fsync takes longer.
    Slows,
    /// One message waits until the fault ends.
    Holds,
    StepsClock,
    DriftsClock,
    /// No limit applies, and no node changes its state.
    Other,
}

/// Scenario files write a kind as the kind `of`, and `key` chooses between the two.
pub struct Variant {
    pub of: FaultKind,
    pub key: &'static str,
    pub meaning: &'static str,
    pub values: OneOf<FaultKind>,
    /// Reports add this in parentheses.
    pub remark: &'static str,
}

/// The target of a fault. A text is the meaning of the key that names the node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Aim {
    /// A process or its host.
    Process(&'static str),
    /// The process of a server.
    Server(&'static str),
    /// The clocks of a node.
    Clock(&'static str),
    /// The disk of a node.
    Disk(&'static str),
    /// A server that accepts the command for a failover.
    FailoverTarget(&'static str),
    /// All that is sent between two groups.
    Between,
    /// All that one group sends to the other.
    FromTo,
    /// A message from one node to another.
    Message,
}

/// The value that a fault has in addition to its target. The text is the meaning of its key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Detail {
    /// Nothing.
    None,
    /// How much longer something takes: [`Details::by`].
    Longer(&'static str),
    /// How far a clock is set forwards or backwards: [`Details::by_nanos`].
    Shift(&'static str),
    /// How wrong a clock runs: [`Details::ppm`].
    Drift(&'static str),
    /// The name of a message: [`Details::message`].
    Name(&'static str),
}

/// The values of all details. A fault uses only the one that its kind's [`Detail`] names.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Details {
    pub by: Duration,
    pub by_nanos: i64,
    pub ppm: i32,
    pub message: Option<String>,
}

/// No detail has a value.
pub const NOTHING: Details = Details { by: Duration::ZERO, by_nanos: 0, ppm: 0, message: None };

/// How a fault ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    /// It is over as soon as it has begun, and can have no length.
    AtOnce,
    /// It lasts, and is over after its length.
    Later,
    /// The node is down and starts again after its length; without one it never does.
    Restart,
    /// The change is undone after its length. Without a length, the fault is over at once.
    SetBack,
}

/// The nodes on the two sides of a fault.
pub type Sides<'a> = (&'a [String], &'a [String]);

/// A node that is itself the target, so the other side is empty.
pub const fn alone(node: &String) -> Sides<'_> {
    (slice::from_ref(node), &[])
}

/// A node on each side.
pub const fn pair<'a>(one: &'a String, other: &'a String) -> Sides<'a> {
    (slice::from_ref(one), slice::from_ref(other))
}

/// Two groups.
pub fn sides(groups: &Groups) -> Sides<'_> {
    (&groups.one, &groups.other)
}

/// Returns the only node of a side, or an empty name if the side is empty.
pub fn only(side: Vec<String>) -> String {
    side.into_iter().next().unwrap_or_default()
}
