//! One fault of the table at one moment of a program.

use std::time::Duration;

use fencepost_product::{Act, Group, Row, Target, Then};
use fencepost_search::table::{self, EVERYDAY};
use fencepost_search::{Sum, is_of_clock};

use serde::{Deserialize, Serialize};

use super::baseline::Baseline;
use super::moment::Moment;
use crate::format;
use crate::time::size_in_words as seconds;

/// A copy stops for this long between a late release and its next request.
pub const STALL: Duration = EVERYDAY;

/// A replica is a master within this time after the order for a failover. Sentinel needs three turns
/// of its timer of 0.1 s for that.
pub const PROMOTION: Duration = Duration::from_millis(500);

/// One way through a network can take this much longer than another.
pub const SLOWER_WAY: Duration = Duration::from_millis(5);

/// When a fault begins, what it does, and when it ends.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Attempt {
    #[serde(with = "format::row", rename = "fault")]
    pub row: Row,
    #[serde(with = "format::optional_time")]
    pub size: Option<Duration>,
    pub moment: Moment,
    pub until: Until,
    pub pairs: Option<Pairs>,
    /// A cut of this length follows the fault.
    #[serde(with = "format::time")]
    pub cut: Duration,
    /// With a server down, the copy is cut off from half of the living ones for this long. A vote can then end in a tie.
    #[serde(default, skip_serializing_if = "format::is_default", with = "format::time")]
    pub split_vote: Duration,
    /// The faults at the copy's next write. If the copy is killed or done, they hit the next write of any copy.
    #[serde(with = "format::SumKeys")]
    pub slow: Sum,
    pub stall: Option<Stall>,
    /// When a rival starts anew. One that has waited may sleep, or stay with an old master.
    pub new_rival: Option<Arrival>,
    /// Whether the crash of that rival waits until it is between two requests. Older plans lack this.
    #[serde(default, skip_serializing_if = "format::is_default")]
    pub between_requests: bool,
    /// The copy is connected to a follower that survives. That follower answers pings until it misses its leader.
    pub spares_own_server: bool,
    /// The fault skips so many replicas, and hits the next one.
    #[serde(default, skip_serializing_if = "format::is_default")]
    pub replica: usize,
    /// In a saved plan, the number of grants before the attempt has first begun.
    pub began_after: Option<u32>,
    /// The event of a hold at which a named fault has begun. Such a fault lasts for as long as the lease demands.
    #[serde(skip)]
    pub trigger: Option<Trigger>,
    /// Whether a clock runs at a wrong rate, and does not step.
    #[serde(skip)]
    pub drifts: bool,
    /// Whether the fault lasts for the rest of the run.
    #[serde(skip)]
    pub stays: bool,
}

/// The copy stops for a while during the fault. Its time-outs and retries then come later.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Stall {
    #[serde(with = "format::time")]
    pub after: Duration,
    #[serde(with = "format::time")]
    pub length: Duration,
}

/// Two copies send one statement at the same time, again and again.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Pairs {
    /// The number of statements that go alone at first.
    pub skips: u32,
    pub count: usize,
}

/// An event of a hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Trigger {
    Grant,
    Read,
    Order,
    Look,
    /// A part of the hold has passed.
    Time,
}

/// `check` lets a rival come after an outage from `WhenBack` until `Halfway`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Arrival {
    WhenBack,
    /// Halfway from then until the fault is over. Not all servers name a new master at once.
    Halfway,
    /// Half a hold after the lease of a copy that is about to release. A waiting rival works in step with the end of
    /// that lease, so a late release can always fall between two of its holds.
    OutOfStep,
    /// When the copy relies on a lock that it may have lost. All rivals stay away until then.
    AtRisk,
    /// When the fault begins. All rivals stay away during the delay of its moment, so one copy has the lock again and again.
    AtFault,
    /// As `Halfway`, and no copy asks for the lock while a replica becomes the master. Busy copies would
    /// mostly leave a lock on it, which keeps all rivals out for a lease.
    AtFreeMaster,
    /// When the keys of the copy have expired. All rivals are paused until then, so that work is left.
    AfterExpiry,
}

/// The event that ends a fault before its size is reached.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Until {
    Size,
    /// A rival has the lock and has read the data. A token on the writes alone fails only then.
    RivalWorks,
    /// The same, after the rivals have had the lock so many times.
    RivalWorksAfter(u32),
    RivalIsDone,
    /// A rival is about to send the same statement, so that both reach the server together.
    RivalSendsIt,
    /// A rival's order is on its way. Only a shop that has seen the token of that rival's read can refuse a late one.
    #[serde(skip)]
    RivalOrders,
    /// A rival has had the lock for this time.
    #[serde(skip)]
    RivalHolds(Duration),
    /// The copy's hold is over.
    #[serde(skip)]
    HoldEnds,
}

impl Attempt {
    pub fn new(row: &Row, size: Option<Duration>, moment: &Moment) -> Self {
        Self {
            row: *row,
            size,
            moment: moment.clone(),
            until: Until::Size,
            pairs: None,
            cut: Duration::ZERO,
            split_vote: Duration::ZERO,
            slow: Sum::default(),
            stall: None,
            new_rival: None,
            between_requests: false,
            spares_own_server: false,
            replica: 0,
            began_after: None,
            trigger: None,
            drifts: false,
            stays: false,
        }
    }

    /// Returns the same attempt with a rival that starts anew.
    pub fn with_rival(&self, arrival: Arrival) -> Self {
        Self { new_rival: Some(arrival), between_requests: true, ..self.clone() }
    }

    pub fn without_rival(&self) -> Self {
        Self { new_rival: None, between_requests: false, ..self.clone() }
    }

    pub const fn is_named(&self) -> bool {
        self.trigger.is_some()
    }

    pub const fn hits_servers(&self) -> bool {
        !matches!(self.row.target, Target::Client | Target::Waiter | Target::Rivals)
            && !is_of_clock(self.row.act)
            && !matches!(self.row.act, Act::SlowDisk)
    }

    /// Whether the copies have to do without one of RedLock's servers for the rest of the run.
    pub fn keeps_server_down(&self) -> bool {
        self.row.name == table::SERVER_DOWN.name
    }

    /// The cut of a follower does nothing to a copy that is connected to the leader.
    pub fn needs_copy_at_follower(&self, baseline: &Baseline) -> bool {
        (self.row.target == Target::Follower || self.spares_own_server)
            && baseline.facts.has_sessions
    }

    pub fn kills_copy(&self) -> bool {
        let kills_target = matches!(self.row.act, Act::Kill | Act::PowerLoss);
        kills_target && !self.hits_servers() || self.row.then.contains(&Then::ClientKilled)
    }

    /// `size` is what the fault has reached.
    pub fn group(&self, size: Duration) -> Group {
        let own = if table::has_margin(&self.row) { size } else { Duration::ZERO };
        let is_long = [own, self.cut, self.slow.pause, self.slow.late, self.slow.clock]
            .iter()
            .any(|it| *it > EVERYDAY);
        match self.row.group {
            Group::Outages => Group::Outages,
            _ if is_long => Group::LongDelays,
            _ => Group::Everyday,
        }
    }

    /// Says what happened to the copy with this number, and where.
    /// `was_slow` says whether the faults of [`Self::slow`] have begun.
    pub fn sentence(&self, copy: usize, size: Duration, place: &str, was_slow: bool) -> String {
        let (Row { act, in_words, detail, .. }, time) = (self.row, seconds(size));
        let has_met_rival = self.until == Until::RivalSendsIt && Some(size) < self.size;
        let has_raced = has_met_rival || self.pairs.is_some();
        let first = match act {
            _ if self.hits_servers() => {
                let detail = if detail.is_empty() {
                    String::new()
                } else {
                    format!(" ({})", detail.replace("{size}", &time))
                };
                format!("Copy {copy} met {}{detail} {place}", outage_in_words(&self.row))
            }
            Act::Pause if self.moment.kind.request.is_of_file && has_raced => format!(
                "{} waited before {}, until another copy had got as far",
                if self.pairs.is_some() { "Each copy".to_owned() } else { format!("Copy {copy}") },
                self.moment.kind.request.name
            ),
            Act::Pause if self.pairs.is_some() => format!(
                "Each copy waited before `{}`, to send it at the same time as another copy",
                self.moment.kind.request.name
            ),
            Act::Pause if has_met_rival => format!(
                "Copy {copy} stopped for {time}, and then sent `{}` at the same time as another copy",
                self.moment.kind.request.name
            ),
            Act::Pause if self.new_rival == Some(Arrival::AfterExpiry) => format!(
                "Copy {copy} stopped for {time} {place}. The other copies stopped with it, and went on earlier"
            ),
            Act::Pause => format!("Copy {copy} stopped for {time} {place}"),
            Act::Cut | Act::CutFromServers => format!(
                "Copy {copy} was partitioned from {} for {time} {place}",
                self.moment.kind.request.statement.as_ref().map_or("the servers", |(name, _)| name)
            ),
            Act::SlowDisk => format!(
                "The server waited {time} for its disk at `{}` of copy {copy}",
                self.moment.kind.request.name
            ),
            Act::Kill => format!("Copy {copy} crashed {place}"),
            Act::PowerLoss => format!("The host of copy {copy} went silent {place}"),
            Act::Reset => format!("The connections of copy {copy} were reset {place}"),
            Act::LateWrite => {
                let killed =
                    if self.kills_copy() { ", and the copy crashed meanwhile" } else { "" };
                format!(
                    "`{}` of copy {copy} was late by {time}{killed}",
                    self.moment.kind.request.name
                )
            }
            _ if self.drifts => format!("Copy {copy} met {in_words} {place}"),
            _ => format!("Copy {copy} met {in_words} {time} {place}"),
        };
        let slow = if was_slow { self.slow } else { Sum::default() };
        let more = [
            (self.cut, "it was partitioned for"),
            (self.split_vote, "it was partitioned from half of the others for"),
            (
                self.stall.map(|it| it.length).unwrap_or_default(),
                if self.is_named() { "it stopped for" } else { "it stopped after its release for" },
            ),
            (slow.clock, "the server's clock stepped by"),
            (slow.pause, "the next writer stopped before its write for"),
            (slow.late, "the write was late by"),
        ];
        let more: Vec<String> = more
            .iter()
            .filter(|(size, _)| !size.is_zero())
            .map(|(size, words)| format!("{words} {}", seconds(*size)))
            .collect();
        if more.is_empty() {
            format!("{first}.")
        } else {
            format!("{first}. Then {}.", more.join(", and "))
        }
    }
}

/// The words of these two cases fit one server. On RedLock, the number decides the result.
fn outage_in_words(row: &Row) -> &'static str {
    let is = |case: Row| case.name == row.name;
    match row.target {
        Target::Quorum if is(table::KILLED) => "a crash of most servers",
        Target::AllServers if is(table::KILLED) => "a crash of all servers",
        Target::Quorum if is(table::POWER_LOSS) => "a power loss of most servers",
        Target::AllServers if is(table::POWER_LOSS) => "a power loss of all servers",
        _ => row.in_words,
    }
}
