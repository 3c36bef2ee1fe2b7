//! The kinds of faults, a row for each.

mod parts;

use std::fmt;

pub(crate) use self::parts::{Aim, Detail, Details, End, NOTHING};
use self::parts::{Sides, alone, only, pair, sides};
use crate::plan::{Action, Groups};

/// What is true of a kind whatever it hits.
pub(crate) struct Row {
    /// In scenario files and reports.
    name: &'static str,
    /// Over a column of `fencepost compare`.
    short: &'static str,
    /// Whom it is aimed at.
    pub(crate) aim: Aim,
    /// What it says besides.
    pub(crate) detail: Detail,
    /// How it ends.
    pub(crate) end: End,
    /// What it hit, when its hits are counted: one, several, and what became of them.
    hit: (&'static str, &'static str, &'static str),
    /// Puts an action together from its parts.
    action: fn(Groups, Details) -> Action,
}

macro_rules! kinds {
    // `parts` takes an action apart: the fields of its variant, and what they are. `action` is the way back.
    ($($kind:ident { parts: $fields:tt => $parts:expr, $($field:ident: $value:expr),+ $(,)? })+) => {
        /// The kinds of faults, under their names in scenario files.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub enum FaultKind {
            $(#[doc = concat!("[`Action::", stringify!($kind), "`].")] $kind),+
        }

        impl FaultKind {
            /// Returns all kinds.
            pub const fn list() -> &'static [Self] {
                &[$(Self::$kind),+]
            }

            /// The first 14 of [`FaultKind::list`]. The array never grows, because its length is part of its type.
            #[deprecated(note = "lacks every newer kind: use `FaultKind::list`")]
            pub const ALL: [Self; 14] = *Self::list().first_chunk().expect("no kind is ever removed");

            pub(crate) const fn row(self) -> Row {
                match self {
                    $(Self::$kind => Row { $($field: $value),+ }),+
                }
            }
        }

        impl Action {
            pub const fn kind(&self) -> FaultKind {
                match self {
                    $(Self::$kind { .. } => FaultKind::$kind),+
                }
            }

            /// Whom it names, and what it says besides.
            pub(crate) fn parts(&self) -> (Sides<'_>, Details) {
                match self {
                    $(Self::$kind $fields => $parts),+
                }
            }
        }
    };
}

kinds! {
    Pause {
        parts: { node } => (alone(node), NOTHING),
        action: |whom, _| Action::Pause { node: only(whom.one) },
        name: "pause",
        short: "paus",
        aim: Aim::Process("the node whose process stops"),
        detail: Detail::None,
        end: End::Later,
        hit: ("input", "inputs", "waited"),
    }
    Crash {
        parts: { node } => (alone(node), NOTHING),
        action: |whom, _| Action::Crash { node: only(whom.one) },
        name: "crash",
        short: "cras",
        aim: Aim::Process("the node whose process dies; the process starts again after `for`"),
        detail: Detail::None,
        end: End::Restart,
        hit: ("restart", "restarts", "delayed"),
    }
    PowerLoss {
        parts: { node } => (alone(node), NOTHING),
        action: |whom, _| Action::PowerLoss { node: only(whom.one) },
        name: "power-loss",
        short: "powr",
        aim: Aim::Process("the node whose host loses power; the host starts again after `for`"),
        detail: Detail::None,
        end: End::Restart,
        hit: ("restart", "restarts", "delayed"),
    }
    Partition {
        parts: (groups) => (sides(groups), NOTHING),
        action: |whom, _| Action::Partition(whom),
        name: "partition",
        short: "part",
        aim: Aim::Between,
        detail: Detail::None,
        end: End::Later,
        hit: ("packet", "packets", "blocked"),
    }
    OneWayPartition {
        parts: (groups) => (sides(groups), NOTHING),
        action: |whom, _| Action::OneWayPartition(whom),
        name: "one-way-partition",
        short: "1way",
        aim: Aim::FromTo,
        detail: Detail::None,
        end: End::Later,
        hit: ("packet", "packets", "blocked"),
    }
    Delay {
        parts: { groups, by } => (sides(groups), Details { by: *by, ..NOTHING }),
        action: |whom, it| Action::Delay { groups: whom, by: it.by },
        name: "delay",
        short: "dela",
        aim: Aim::Between,
        detail: Detail::Longer("how much longer each message takes"),
        end: End::Later,
        hit: ("packet", "packets", "delayed"),
    }
    HoldMessage {
        parts: { from, to, message } => (
            pair(from, to),
            Details { message: message.clone(), ..NOTHING },
        ),
        action: |whom, it| Action::HoldMessage {
            from: only(whom.one),
            to: only(whom.other),
            message: it.message,
        },
        name: "hold-message",
        short: "hold",
        aim: Aim::Message,
        detail: Detail::Name("the message's name; without this key, the next message of any name"),
        end: End::Later,
        hit: ("message", "messages", "held back"),
    }
    DropConnection {
        parts: (groups) => (sides(groups), NOTHING),
        action: |whom, _| Action::DropConnection(whom),
        name: "drop-connection",
        short: "drop",
        aim: Aim::Between,
        detail: Detail::None,
        end: End::AtOnce,
        hit: ("connection", "connections", "reset"),
    }
    ClockJump {
        parts: { node, by_nanos } => (alone(node), Details { by_nanos: *by_nanos, ..NOTHING }),
        action: |whom, it| Action::ClockJump { node: only(whom.one), by_nanos: it.by_nanos },
        name: "clock-jump",
        short: "jump",
        aim: Aim::Clock("the node whose wall clock jumps; the clock jumps back after `for`"),
        detail: Detail::Shift("how far the clock jumps forward, or back with a minus"),
        end: End::SetBack,
        // Those that the process handled while its clock was wrong.
        hit: ("input", "inputs", "affected"),
    }
    ClockDrift {
        parts: { node, ppm } => (alone(node), Details { ppm: *ppm, ..NOTHING }),
        action: |whom, it| Action::ClockDrift { node: only(whom.one), ppm: it.ppm },
        name: "clock-drift",
        short: "drif",
        aim: Aim::Clock("the node whose clocks run too fast or too slow"),
        detail: Detail::Drift(
            "by how many millionths the clocks are too fast, or too slow with a minus; not 0",
        ),
        end: End::Later,
        hit: ("input", "inputs", "affected"),
    }
    SlowDisk {
        parts: { node, by } => (alone(node), Details { by: *by, ..NOTHING }),
        action: |whom, it| Action::SlowDisk { node: only(whom.one), by: it.by },
        name: "slow-disk",
        short: "disk",
        aim: Aim::Disk("the node whose disk is slow"),
        detail: Detail::Longer("how much longer each fsync takes"),
        end: End::Later,
        hit: ("disk operation", "disk operations", "slowed"),
    }
    Failover {
        parts: { node } => (alone(node), NOTHING),
        action: |whom, _| Action::Failover { node: only(whom.one) },
        name: "failover",
        short: "fail",
        aim: Aim::FailoverTarget("the Sentinel, cluster replica or standby that gets the command"),
        detail: Detail::None,
        end: End::AtOnce,
        hit: ("command", "commands", "given"),
    }
    EmptyDisk {
        parts: { node } => (alone(node), NOTHING),
        action: |whom, _| Action::EmptyDisk { node: only(whom.one) },
        name: "empty-disk",
        short: "wipe",
        aim: Aim::Server("the server whose process dies and whose disk is empty afterwards"),
        detail: Detail::None,
        end: End::Restart,
        hit: ("restart", "restarts", "delayed"),
    }
    Suspend {
        parts: { node } => (alone(node), NOTHING),
        action: |whom, _| Action::Suspend { node: only(whom.one) },
        name: "suspend",
        short: "susp",
        aim: Aim::Process("the node whose machine is suspended"),
        detail: Detail::None,
        end: End::Later,
        hit: ("input", "inputs", "waited"),
    }
}

impl FaultKind {
    /// Returns the kind's name in scenario files and reports.
    pub const fn as_str(self) -> &'static str {
        self.row().name
    }

    /// Returns an abbreviation of four letters, for places with little room.
    pub const fn short(self) -> &'static str {
        self.row().short
    }

    /// Returns true if random draws and searches have this kind even if the user names no kinds. The
    /// kinds after the first release are not, so that a file keeps its draws.
    pub const fn is_usual(self) -> bool {
        !matches!(self, Self::EmptyDisk | Self::Suspend)
    }

    /// Returns the kind under which scenario files have faults of this kind. The others have a key
    /// of their own there.
    ///
    /// ```
    /// use fencepost_faults::FaultKind;
    ///
    /// assert_eq!(FaultKind::EmptyDisk.in_files(), FaultKind::Crash); // with `disk = "empty"`
    /// assert_eq!(FaultKind::Pause.in_files(), FaultKind::Pause);
    /// ```
    pub const fn in_files(self) -> Self {
        match self {
            Self::EmptyDisk => Self::Crash,
            Self::Suspend => Self::Pause,
            other => other,
        }
    }

    /// Returns true if faults of this kind are over as soon as they begin and cannot have a length.
    pub const fn is_instant(self) -> bool {
        matches!(self.row().end, End::AtOnce)
    }

    /// Returns true if faults of this kind hit the traffic between nodes, and no node itself.
    pub const fn is_of_links(self) -> bool {
        matches!(self.row().aim, Aim::Between | Aim::FromTo | Aim::Message)
    }

    /// Returns true if faults of this kind hit a process or its host. For `fencepost` alone: no
    /// promise.
    #[doc(hidden)]
    pub const fn is_of_processes(self) -> bool {
        matches!(self.row().aim, Aim::Process(_) | Aim::Server(_))
    }

    /// Returns true if faults of this kind hit the traffic in one direction only. No promise.
    #[doc(hidden)]
    pub const fn is_one_way(self) -> bool {
        matches!(self.row().aim, Aim::FromTo | Aim::Message)
    }

    /// Returns true if faults of this kind hit disks. No promise.
    #[doc(hidden)]
    pub const fn is_of_disks(self) -> bool {
        matches!(self.row().aim, Aim::Disk(_))
    }

    /// Returns the words that count the effects of this kind: the singular, the plural and the
    /// participle, as in `17 packets delayed`.
    pub const fn hit(self) -> (&'static str, &'static str, &'static str) {
        self.row().hit
    }

    /// An action of this kind, from whom it names and what it says besides.
    pub(crate) fn action(self, whom: Groups, details: Details) -> Action {
        (self.row().action)(whom, details)
    }
}

impl fmt::Display for FaultKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    /// A row that says other things than its variant has would lose them.
    #[test]
    fn what_is_put_together_is_taken_apart_the_same() {
        let message = Some("write".to_owned());
        let all = Details { by: Duration::from_secs(1), by_nanos: -2, ppm: 3, message };
        for kind in FaultKind::list().iter().copied() {
            let row = kind.row();
            let other = if kind.is_of_links() { vec!["b".to_owned()] } else { Vec::new() };
            let whom = Groups { one: vec!["a".to_owned()], other };
            let details = match row.detail {
                Detail::None => NOTHING,
                Detail::Longer(_) => Details { by: all.by, ..NOTHING },
                Detail::Shift(_) => Details { by_nanos: all.by_nanos, ..NOTHING },
                Detail::Drift(_) => Details { ppm: all.ppm, ..NOTHING },
                Detail::Name(_) => Details { message: all.message.clone(), ..NOTHING },
            };
            let action = kind.action(whom.clone(), all.clone());
            assert_eq!(action.kind(), kind);
            assert_eq!(action.parts(), (sides(&whom), details), "{kind}");
        }
    }
}
