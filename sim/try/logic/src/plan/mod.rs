//! The faults of one run, as data. In virtual time, the same plan and the same program give the same run.

mod attempt;
mod baseline;
mod late;
mod moment;
mod named;
mod round;
mod workload;
mod writes;
mod written;

use std::collections::BTreeSet;
use std::sync::Arc;

use fencepost_protocols::Statement;
use fencepost_world::SimTime;
use serde::{Deserialize, Serialize};

pub use self::attempt::{
    Arrival, Attempt, PROMOTION, Pairs, SLOWER_WAY, STALL, Stall, Trigger, Until,
};
pub use self::baseline::{Baseline, ORDERS_OF_LEADER};
pub use self::late::{Draw, Late, LateMessage, sequence_of};
pub use self::moment::Moment;
pub use self::named::{MOST_LOOKS, Named, POINTS, WrongClock};
pub use self::round::{Order, Prelude, Round, Rounds, is_outage};
pub use self::workload::{
    Expected, Fleet, Idle, Item, JobKind, JobStep, OtherKeys, RivalKind, Role, Roles, StepId,
    Workload,
};
pub use self::writes::{Orders, Writes};
pub use self::written::WrittenFault;
pub use crate::format::is_default;
use crate::settings::Settings;
use crate::time::Time;

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Plan {
    pub seed: u64,
    /// The number of pieces in the shop.
    pub stock: u64,
    /// With `None`, the runner takes virtual time where that can judge the program.
    #[serde(default)]
    pub time: Option<Time>,
    pub faults: Faults,
    #[serde(default)]
    pub reading: Reading,
    /// Whether the copies run on for `--verify`. Otherwise they end before it, so that they keep no lock of a database.
    #[serde(default)]
    pub keeps_copies: bool,
    /// Whether the seed draws the moments and lengths of the named faults.
    #[serde(default, skip_serializing_if = "is_default")]
    pub draws_faults: bool,
    /// No further work begins after this time, so that `--verify` judges the beginning of a run.
    #[serde(skip)]
    pub ends_at: Option<SimTime>,
    /// Whether rounds may follow this run. They need no holds, so the runner need not learn how to find these.
    #[serde(skip)]
    pub is_for_rounds: bool,
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Faults {
    /// The run shows a [`Baseline`].
    #[default]
    None,
    /// Each begins within a hold, in this order. They need no earlier run, so they work in real time too.
    InHolds(Vec<Named>),
    /// Each begins at its own moment, once the copies have recovered from the last one.
    AtMoments(Series),
    /// Each hits one job, while a rival works on the same data.
    InRounds(Rounds),
    /// Each delays one message, and nothing else is held back.
    LateMessages(Late),
}

/// Many attempts share one run, because the start of the copies costs more than most attempts do.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Series {
    pub attempts: Vec<Attempt>,
    /// The run makes only so many attempts. Until then, it is the same as without this limit.
    pub most: Option<usize>,
    /// Whether rivals that sleep stay stopped until the fault.
    pub times_rivals: bool,
    /// The copies get the list of servers shifted by so many places, and so connect to other ones.
    pub shift: usize,
    /// Whether the run ends once the shop has sold a piece twice. The later attempts would not count.
    pub ends_at_loss: bool,
    /// Whether the rivals of a dead holder may be paused for most of its lease.
    #[serde(skip)]
    pub saves_polls: bool,
    pub baseline: Arc<Baseline>,
}

/// How the runner finds the holds of a program that prints no lines.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Reading {
    /// Whether the holds follow from the requests.
    pub infers_holds: bool,
    /// Whether fencepost sees no lock either, so that jobs take the place of the holds.
    pub infers_jobs: bool,
    /// Whether the holds follow from the leases of a real server.
    pub probes_leases: bool,
    /// Whether a hold begins when ZooKeeper lists a copy's znode as the first of its queue.
    #[serde(skip_serializing_if = "is_default")]
    pub follows_queues: bool,
    /// Whether the time from a read of data to the next write of its copy stands for a hold.
    #[serde(skip_serializing_if = "is_default")]
    pub follows_work: bool,
    /// Whether each use of a file with data is a statement of these jobs.
    #[serde(skip_serializing_if = "is_default")]
    pub follows_files: bool,
    /// Whether the commands to the simulated server are the statements of these jobs.
    pub reads_commands: bool,
    /// The statements that write although their text shows no write.
    pub hidden_writes: BTreeSet<Statement>,
    #[serde(skip_serializing_if = "is_default")]
    pub other_keys: OtherKeys,
}

impl Reading {
    /// Keeps what is known of the requests, and forgets how to find the holds.
    #[must_use]
    pub fn without_holds(&self) -> Self {
        let (hidden_writes, other_keys) = (self.hidden_writes.clone(), self.other_keys.clone());
        Self { hidden_writes, other_keys, ..Self::default() }
    }
}

impl Series {
    /// Whether a user has kept it from an earlier failure.
    pub fn is_saved(&self) -> bool {
        self.attempts.iter().any(|it| it.began_after.is_some())
    }
}

impl Plan {
    pub fn is_saved(&self) -> bool {
        self.series().is_some_and(Series::is_saved)
    }

    /// Whether only the requests show where a job ends. A service ends its jobs with its load, rounds
    /// know theirs, and a planned end has to come at its time.
    pub fn ends_between_jobs(&self, settings: &Settings) -> bool {
        let has_own_end = settings.has_load || self.rounds().is_some() || self.ends_at.is_some();
        let has_holds = self.reading.infers_holds && !self.reading.infers_jobs;
        settings.has_verify && !has_own_end && !has_holds
    }

    #[must_use]
    pub fn with(&self, faults: Faults) -> Self {
        Self { faults, reading: self.reading.clone(), ..*self }
    }

    pub fn named(&self) -> &[Named] {
        if let Faults::InHolds(named) = &self.faults { named } else { &[] }
    }

    /// Whether drawn faults strike while all copies run freely.
    pub const fn is_free_run(&self) -> bool {
        self.draws_faults && matches!(self.faults, Faults::InHolds(_))
    }

    pub const fn series(&self) -> Option<&Series> {
        if let Faults::AtMoments(series) = &self.faults { Some(series) } else { None }
    }

    pub fn attempts(&self) -> &[Attempt] {
        self.series().map_or(&[], |it| &it.attempts)
    }

    pub const fn is_of_search(&self) -> bool {
        !matches!(self.faults, Faults::InHolds(_))
    }

    pub const fn rounds(&self) -> Option<&Rounds> {
        if let Faults::InRounds(rounds) = &self.faults { Some(rounds) } else { None }
    }

    pub const fn late(&self) -> Option<&Late> {
        if let Faults::LateMessages(late) = &self.faults { Some(late) } else { None }
    }

    /// Whether its faults begin at messages that only virtual time repeats.
    pub const fn needs_virtual_time(&self) -> bool {
        !matches!(self.faults, Faults::None | Faults::InHolds(_))
    }

    /// Returns the plan with only the faults at these places.
    #[must_use]
    pub fn keeping(&self, places: &[usize]) -> Self {
        self.with(match &self.faults {
            Faults::None => Faults::None,
            Faults::InRounds(rounds) => Faults::InRounds(Rounds {
                list: places.iter().map(|it| rounds.list[*it].clone()).collect(),
                most: None,
                ..rounds.clone()
            }),
            Faults::LateMessages(late) => Faults::LateMessages(Late {
                list: places.iter().map(|it| late.list[*it].clone()).collect(),
                draw: None,
                ..*late
            }),
            Faults::InHolds(named) => Faults::InHolds(places.iter().map(|it| named[*it]).collect()),
            Faults::AtMoments(series) => Faults::AtMoments(Series {
                attempts: places.iter().map(|it| series.attempts[*it].clone()).collect(),
                most: None,
                baseline: series.baseline.clone(),
                ..*series
            }),
        })
    }
}

#[cfg(test)]
mod tests;
