//! Single requests and answers that are late, while the load keeps its own concurrency.
//!
//! An example is "the third `SET` that copy 1 sends after a `GET` is late by 0.4 s". The plan names
//! no job, no lock and no item.

use std::time::Duration;

use fencepost_core::lean::VecMap;
use fencepost_world::SimTime;
use serde::{Deserialize, Serialize};

use crate::format::{self, is_default};
use crate::lease::LONGEST_LEASE;
use crate::time::size_in_words;

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Late {
    pub list: Vec<LateMessage>,
    /// The user's limit for one message, and for all delays of one job together.
    #[serde(with = "format::time")]
    pub longest: Duration,
    #[serde(with = "format::time")]
    pub in_all: Duration,
    /// With this, the run draws its list. The plan in its log has that list.
    #[serde(skip)]
    pub draw: Option<Draw>,
}

#[derive(Clone, Debug, Default)]
pub struct Draw {
    /// The stream of the run's seed.
    pub stream: u64,
    /// The run may end once the copies have sent each of these sequences so often.
    pub enough: Option<VecMap<u64, u64>>,
    /// Whether a copy has only one late message at a time, so that its other threads overtake it.
    /// Their requests would be late too, since they make a rare sequence with the late one.
    pub is_one_at_a_time: bool,
}

/// Returns a hash of the shapes of requests that follow each other.
pub fn sequence_of(shapes: &[u64]) -> u64 {
    shapes.iter().fold(0, |hash: u64, shape| hash.rotate_left(1) ^ shape)
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LateMessage {
    /// The copies count from 1, as in a report.
    pub copy: usize,
    pub request: String,
    /// A hash of the request and of the one before it, and how often the copy has sent that pair.
    pub sequence: u64,
    pub nth: u64,
    #[serde(default, skip_serializing_if = "is_default")]
    pub is_answer: bool,
    #[serde(with = "format::time")]
    pub by: Duration,
    /// When the copy sent the request. Only the plan in a log has this.
    #[serde(skip)]
    pub at: SimTime,
}

impl Late {
    /// Refuses a plan that a user has edited, and that no search could have written.
    pub fn check(&self, copies: usize) -> Result<(), String> {
        if self.longest.is_zero() || self.longest > self.in_all.min(LONGEST_LEASE) {
            let most = size_in_words(LONGEST_LEASE);
            return Err(format!(
                "accepted is a `longest` above 0, up to `in_all` and up to {most}"
            ));
        }
        let is_wrong = |it: &LateMessage| {
            !(1..=copies).contains(&it.copy)
                || it.nth == 0
                || it.by.is_zero()
                || it.by > self.longest
        };
        self.list.iter().position(is_wrong).map_or(Ok(()), |place| {
            Err(format!(
                "late message {}: accepted are a `copy` from 1 to {copies}, an `nth` from 1, and a `by` above 0 and up to `longest`",
                place + 1
            ))
        })
    }

    /// Says which messages were late. `None` if none was.
    pub fn sentence(&self) -> Option<String> {
        let (LateMessage { copy, request, is_answer, by, .. }, earlier) = self.list.split_last()?;
        let by = size_in_words(*by);
        let last = match is_answer {
            true => format!("Copy {copy} got its next answer after `{request}` {by} late."),
            false => format!("`{request}` of copy {copy} reached its server {by} late."),
        };
        Some(match earlier.len() {
            0 => last,
            1 => format!("{last} One earlier message was late too."),
            more => format!("{last} {more} earlier messages were late too."),
        })
    }
}
