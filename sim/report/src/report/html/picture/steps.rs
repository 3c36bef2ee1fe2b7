//! Chooses the steps of a picture.

use fencepost_models::lean::Order as _;
use fencepost_models::machine::NodeId;
use serde::Serialize;

use crate::world::SimTime;
use crate::world::history::RecordId;

const MOST_STEPS: usize = 12;

/// A box of the picture. The stock has its own box, also if a lock server keeps it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Spot {
    Node(NodeId),
    Store,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fate {
    Arrives,
    OnItsWay,
    Lost,
    Refused,
}

#[derive(Clone, Debug)]
pub struct Arrow {
    pub from: Spot,
    pub to: Spot,
    pub label: String,
    pub fate: Fate,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Tone {
    Plain,
    Fault,
    Bad,
    Good,
}

/// How much a reader needs a step. The last ones go first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Need {
    Result,
    /// The grants, the last order of each turn, and the ends of leases.
    Turn,
    Cause,
    Detail,
    /// A fault that was over before the turns, or an ordinary release.
    Aside,
}

#[derive(Clone, Debug, Serialize)]
pub struct Step {
    /// The number of its record in the whole run.
    pub record: RecordId,
    pub at: SimTime,
    pub text: String,
    pub tone: Tone,
    #[serde(skip)]
    pub need: Need,
    /// The boxes that the sentence is about.
    #[serde(skip)]
    pub about: Vec<Spot>,
    #[serde(skip)]
    pub arrows: Vec<Arrow>,
    /// Whether a lease or a session runs out on the servers that the sentence is about.
    #[serde(skip)]
    pub is_expiry: bool,
    /// Of the steps with the same topic, only the last one counts. A turn is known by its first record.
    #[serde(skip)]
    pub topic: Option<(&'static str, RecordId)>,
}

pub fn choose(all: Vec<Step>) -> Vec<Step> {
    let mut latest_first: Vec<(usize, Step)> = all.into_iter().enumerate().rev().collect();
    let mut topics = std::collections::BTreeSet::new();
    latest_first.retain(|(_, it)| it.topic.is_none_or(|topic| topics.insert(topic)));
    latest_first.order_by_key(|(place, it)| (it.need, std::cmp::Reverse(*place)));
    latest_first.truncate(MOST_STEPS);
    latest_first.order_by_key(|(place, it)| (it.record, *place));
    latest_first.into_iter().map(|(_, step)| step).collect()
}

impl Step {
    /// Returns the boxes that the step needs.
    pub fn spots(&self) -> impl Iterator<Item = Spot> {
        self.about.iter().copied().chain(self.arrows.iter().flat_map(|it| [it.from, it.to]))
    }
}
