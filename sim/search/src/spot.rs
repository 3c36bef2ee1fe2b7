//! A moment in a base run, at which an attempt begins its faults.
//!
//! For example, a spot is "the answer to `SET NX` is on its way, under seed 3". A cut there begins
//! just after the server has sent the answer. A pause begins just before the client reads it.
//!
//! A spot is valid only for its base run. Under another seed, the same message has another time.

use std::time::Duration;

use fencepost_product::{Act, Row, Target};

use crate::base::Base;
use crate::moments::{INSTANT, Moment, Phase};
use crate::place::{ELECTION, Placed, Scene, is_of_clock};
use crate::subject::Facts;

/// Busy clients contend for this time under the settings of a row.
const CONTENTION: Duration = Duration::from_secs(5);

#[derive(Clone, Copy)]
pub struct Spot<'s> {
    pub facts: &'s Facts,
    pub base: &'s Base,
    pub moment: &'s Moment,
    /// It counts up along the moments of a base run, from a start that the seed decides. Choices
    /// that vary from spot to spot depend on it.
    pub number: u64,
}

impl Spot<'_> {
    pub fn scene(&self) -> Scene<'_> {
        let Base { client, rivals, master, grants, .. } = self.base;
        Scene { facts: self.facts, moment: self.moment, client, rivals, master, grants }
    }

    /// Returns the run without faults, in which a rival can come at this moment.
    pub fn calm(&self) -> Placed {
        let experiment = self.base.calm.experiment.clone();
        let at = self.moment.at;
        let aftermath = self.aftermath();
        Placed { experiment, begins: at, over: at, aftermath, ..Placed::default() }
    }

    /// Returns for how long the run goes on after the fault.
    ///
    /// A fault can stop the renewals of a session, which then ends within one lease. Busy clients
    /// that work briefly place hundreds of orders in that time. So only some spots wait for it:
    /// those of a renewal, and every third one.
    fn aftermath(&self) -> Duration {
        let facts = self.facts;
        let is_in_sample = self.number.is_multiple_of(3);
        let is_renewal_or_in_sample =
            |renewal: &String| self.moment.kind.name.contains(renewal) || is_in_sample;
        let waits_for_session = facts.is_role
            || facts.has_sessions
                && self.base.timed_request.as_ref().is_some_and(is_renewal_or_in_sample);
        // The eighth is a safety margin for a server that ends the session late.
        let session =
            facts.lease.filter(|_| waits_for_session).map(|lease| lease + lease / 8 + facts.round);
        // Two periods contain the whole time from one tick of a job to the next, at any phase.
        session.unwrap_or_default() + 2 * facts.every
    }

    /// `None` if the row has no target here.
    pub fn place(&self, row: &Row, size: Option<Duration>) -> Option<Placed> {
        let mut placed = self.calm();
        placed.begins = self.begins(row);
        // Without a fault, all spots of busy clients would give the same run, and it would end at
        // once.
        if row.act == Act::Nothing && !self.base.is_alone() {
            placed.aftermath += CONTENTION;
            placed.experiment.workload.seed += self.number;
        }
        self.scene().place(placed, row, size)
    }

    /// A pause begins as late as possible, so that the client has read all earlier messages.
    pub fn begins(&self, row: &Row) -> Duration {
        match row.act {
            Act::Pause => self.moment.unread_until,
            // An answer outlives its server's process. Just before it, the change is in the file
            // and the client never hears of it.
            Act::Kill if self.moment.follows_disk && row.target != Target::Client => {
                // The moment is one instant after the answer is sent. This is one instant before.
                self.moment.at - 2 * INSTANT
            }
            // The servers are in trouble already when the client comes.
            act if self.moment.kind.phase == Phase::Start && !is_of_clock(act) => {
                self.moment.at.saturating_sub(ELECTION)
            }
            _ => self.moment.at,
        }
    }
}
