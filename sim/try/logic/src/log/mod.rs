//! What a run has shown. The runner writes it, and nothing changes it afterwards.
//!
//! A [`Log`] has the steps of the copies, the faults, the traffic and the result of `--verify`. It
//! can put a fault into words, such as "Copy 1 crashed after `GET /stock`."
//! It has no verdict, and it hides no secret. The checkers and the report do that.

mod attempts;
mod commands;
mod errors;
mod jobs;
mod keys;
mod keyspaces;
mod lock;
mod observations;
mod open_jobs;
mod output;
mod roles;
mod rounds;
mod statements;
mod traffic;
mod transactions;

use std::collections::BTreeSet;
use std::time::Duration;

use fencepost_faults::{Action, FaultKind};
use fencepost_product::Need;
use fencepost_protocols::Access;
use fencepost_world::{FaultOutcome, Run, SimTime};
use serde::Serialize;

pub use self::attempts::{
    Aftermath, AttemptRecord, Behind, Exposed, Handover, LONGEST_LAG, NearMiss, kept,
};
pub use self::commands::{LockCommand, LockCommands};
pub use self::errors::ERRORS_OF_COPY;
pub use self::jobs::{AT_ONCE, Job, Jobs, NextStep};
pub use self::keyspaces::{KeyWrite, Loss, LostWrite};
pub use self::lock::{Client, HeldKey, Leftover, LockRecord, LockState};
pub use self::observations::{Contention, Lines, Observations, ShopUse, Standstill, Unsupported};
pub use self::output::{CopyReport, LAST_LINES, OutputLine, Verification};
pub use self::rounds::{Missed, Played, RoundsRecord};
pub use self::statements::{Statements, StrayRelease, Unanswered};
pub use self::traffic::{Call, Exchange, QUEUED, SERVER_ERROR, Traffic};
pub use self::transactions::Committed;
use crate::plan::{Arrival, Faults, Named, PROMOTION, Plan, Role};
use crate::settings::Settings;
use crate::step::{Step, whereabouts};
use crate::time::{Time, size_in_words};

#[derive(Clone, Debug)]
pub struct Log {
    /// The plan that repeats the run.
    pub plan: Plan,
    /// The history of the world, with the notes that the judge of a simulation reads.
    pub run: Run,
    pub steps: Vec<Step>,
    pub made: Vec<AttemptRecord>,
    pub rounds: RoundsRecord,
    /// The places of the named faults that still waited for a moment at the end.
    pub unmade: Vec<usize>,
    pub lock: LockRecord,
    pub observations: Observations,
    pub traffic: Traffic,
    pub copies: Vec<CopyReport>,
    pub verification: Option<Verification>,
    pub span: Span,
    pub host: Host,
}

#[derive(Clone, Copy, Debug)]
pub struct Span {
    pub time: Time,
    /// When the copies started.
    pub began: SimTime,
    /// From then on, the run only waited for its last holder.
    pub closed: SimTime,
    pub end: End,
}

/// The reason why a run ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum End {
    /// All copies had ended.
    AllEnded,
    /// All faults were over, and the copies had worked long enough since.
    Calm,
    /// The time was up.
    Limit,
    /// The history had become too large.
    Full,
    /// A request had kept failing, and the copies did no work.
    Errors,
    /// The user broke it off.
    Interrupted,
    /// A copy could not be started.
    Failed,
}

/// What the runner knows of the machine and of the user's commands.
#[derive(Clone, Debug, Default)]
pub struct Host {
    /// The time since 1970 at which the copies started.
    pub date: Duration,
    /// Why the run took real time, if the user has not asked for that.
    pub time_reason: Option<String>,
    /// The reasons why a run in virtual time may not repeat.
    pub unrepeatable: Vec<String>,
    /// The sentences about the ports at which a process has found no server.
    pub closed_ports: Vec<String>,
    /// The same from the run in virtual time that this one has replaced.
    pub refused_before: Vec<String>,
    pub warnings: Vec<String>,
    /// The lines that name the variables which the runner has set for the first failed copy, or
    /// else for the first one.
    pub variables: String,
    /// Whether the run has left data that the next one finds.
    pub shares_data: bool,
    /// Whether the user's programs have written a file that another run would use too.
    /// Only virtual time shows that.
    pub has_written_files: bool,
    /// Whether the copies or the load have changed any file.
    pub has_changed_files: bool,
    /// What `--verify` has read. Only virtual time shows that.
    pub verify_reads: Option<Reads>,
    /// Whether the copies keep some of that in files.
    /// Any change of a folder counts in [`Reads`], also one from outside.
    pub verifies_file: bool,
    /// Whether it has read a file that the copies or the load have written.
    pub verifies_result: bool,
    /// The words of the SQL that `--verify` has sent to real servers, in lower case.
    /// Its tables are among them.
    pub verify_words: BTreeSet<String>,
    /// The arguments of its requests to Redis or ZooKeeper, in lower case. One that ends with `*` stands for all keys
    /// that begin so. A lock there may have the name of a table.
    pub verify_keys: BTreeSet<String>,
    /// The result of `--verify` on data that no copy has touched, if it was needed.
    pub untouched: Option<Verification>,
}

impl Host {
    /// Whether `--verify` may read data that an earlier run has left.
    pub fn leaves_data(&self) -> bool {
        self.shares_data && self.verify_reads.is_none_or(|it| it.changed_file)
    }
}

#[derive(Clone, Copy, Debug)]
pub struct Reads {
    pub server: bool,
    pub changed_file: bool,
}

impl Log {
    /// Only virtual time repeats a run, and only if it begins with the same data.
    pub fn can_be_repeated(&self, settings: &Settings) -> bool {
        self.span.time == Time::Virtual && (settings.has_setup || !self.host.leaves_data())
    }

    /// Returns the time that the run took on its own clock.
    pub fn length(&self) -> Duration {
        self.run.history.end().saturating_since(self.span.began)
    }

    pub const fn has_grants(&self) -> bool {
        self.observations.contention.first_grant.is_some()
    }

    /// Whether a copy has sent a request to the servers of `--on`.
    pub fn uses_simulated(&self) -> bool {
        self.plan.reading.reads_commands || self.steps.iter().any(Step::is_to_simulated)
    }

    /// Returns the keys that are locks and no data.
    pub fn lock_keys(&self) -> BTreeSet<&str> {
        // A node of ZooKeeper can have the name of the shop's stock.
        let of_servers = self.traffic.exchanges.iter().filter(|it| !it.is_of_shop);
        let named = BTreeSet::from_iter(
            of_servers.flat_map(|it| &it.request.accesses).map(|access| &*access.place),
        );
        let held = self.lock.keys.iter().map(String::as_str).filter(|it| named.contains(it));
        // A script that deducts the stock looks like one that takes a lock.
        let held = held.filter(|it| !(self.is_silent() && self.verifies_key(it)));
        held.chain(self.claimed_keys()).collect()
    }

    /// Returns the keys that the copies have inserted twice or with a lease, and that are no data.
    pub fn claimed_keys(&self) -> impl Iterator<Item = &str> {
        let mut inserted = BTreeSet::new();
        // `HSETNX` inserts one field of its key.
        let locks = self.claims().filter(move |it| {
            let field = it.columns.first().map(|(name, _)| name);
            !inserted.insert((&it.place, field)) || it.ttl.is_some()
        });
        locks.map(|it| &*it.place).filter(|it| !self.plan.reading.other_keys.is_data(it))
    }

    /// Returns each insert of a key that has succeeded.
    fn claims(&self) -> impl Iterator<Item = &Access> {
        let granted = self
            .traffic
            .exchanges
            .iter()
            .filter(|it| it.has_written() && !it.request.statement.is_sql());
        granted.flat_map(|it| &it.request.accesses).filter(|access| access.is_insert)
    }

    /// Whether no copy has printed a line of the protocol.
    pub const fn is_silent(&self) -> bool {
        !self.observations.lines.has_any && self.observations.lines.misspelt.is_empty()
    }

    /// Whether the holds are unknown, because `--verify` judges the run and the runner has not
    /// looked for them.
    pub const fn lacks_holds(&self) -> bool {
        self.is_silent()
            && !self.plan.reading.infers_holds
            && !self.has_grants()
            && self.verification.is_some()
    }

    /// Whether the traffic has all the data that `--verify` judges.
    pub fn shows_data(&self) -> bool {
        let is_on_servers = self.host.verify_reads.is_some()
            && !self.host.verifies_file
            && !self.observations.shop.is_used;
        is_on_servers
            && self.traffic.unreadable.is_empty()
            && self.traffic.exchanges.iter().any(Exchange::has_written)
    }

    /// The other runs of a search have no exchanges unless they lose data.
    pub fn has_whole_traffic(&self) -> bool {
        self.plan.series().is_none() || self.plan.is_saved()
    }

    /// Returns the first copy that has ordered without the lock, and when.
    pub fn order_outside_hold(&self) -> Option<(usize, SimTime)> {
        // Without lines, the holds of a lock on several servers are too rough for this.
        let are_holds_exact = !self.is_silent() || !self.lock.facts.has(Need::IndependentServers);
        self.observations.shop.wrote_outside.filter(|_| are_holds_exact)
    }

    /// Whether rounds show if the copies meet, so that the holds of this run need not.
    pub fn is_of_rounds(&self) -> bool {
        self.plan.rounds().is_some() || self.plan.is_for_rounds && self.shows_data()
    }

    /// Says what a round has done to which copy, and where.
    pub fn sentence_of_round(&self, played: &Played) -> Option<String> {
        let rounds = self.plan.rounds()?;
        let round = &rounds.list[played.entry];
        let kind = &rounds.workload.kinds[round.kind];
        let earlier = &kind.steps[..kind.place_of(&round.step)?];
        let mut sentence = round.sentence(played.copy + 1, played.size, &played.request);
        if played.has_reset_rivals {
            sentence += " The other copies had lost their connections before that job, and asked again during it.";
        }
        let follows_release = earlier.last().is_some_and(|it| it.role == Role::Release);
        Some(match follows_release {
            true => sentence.replacen(" before `", " after its release and before `", 1),
            false => sentence,
        })
    }

    /// Whether a pause has only kept a sleeping rival back until an attempt began.
    /// That is no fault.
    pub fn is_hold_back(&self, outcome: &FaultOutcome) -> bool {
        let Some(began) = outcome.began_at else { return false };
        let is_in_attempt =
            self.made.iter().any(|it| it.began <= began && it.ended.is_none_or(|end| began < end));
        self.plan.series().is_some_and(|it| it.times_rivals)
            && outcome.fault.kind() == FaultKind::Pause
            && !is_in_attempt
    }

    /// Returns the named faults for which no moment came.
    pub fn never_began(&self) -> impl Iterator<Item = Named> {
        self.unmade.iter().map(|it| self.plan.named()[*it])
    }

    /// Says what an attempt has done to which copy, and where.
    pub fn sentence(&self, record: &AttemptRecord) -> String {
        let attempt = &record.attempt;
        let copy = self.steps[record.step].copy;
        let begins = record.began + attempt.moment.delay;
        let past_steps = self.steps.partition_point(|it| it.at < begins).max(record.step + 1);
        let steps = if attempt.kills_copy() { &self.steps[..past_steps] } else { &self.steps[..] };
        let mut place = whereabouts(steps, copy, past_steps);
        if self.takes_no_lock() {
            place = place.replacen("after its grant and ", "", 1);
        }
        let mut sentences = vec![attempt.sentence(copy + 1, record.size, &place, record.was_slow)];
        sentences.extend(self.crashes_of_rivals(record));
        if attempt.new_rival == Some(Arrival::AtFreeMaster) {
            sentences
                .push(format!("The other copies stood still for {}.", size_in_words(PROMOTION)));
        }
        if self.plan.series().is_some_and(|it| it.times_rivals) {
            sentences.push("The other copies woke up at that moment.".to_owned());
        }
        sentences.join(" ")
    }

    /// Whether the traffic shows no lock. A script that only deducts the stock looks like a grant.
    pub fn takes_no_lock(&self) -> bool {
        let exchanges = &self.traffic.exchanges;
        self.is_silent() && !exchanges.is_empty() && {
            let roles = self.roles();
            exchanges.iter().all(|it| roles.of(&it.request) != Role::Take)
        }
    }

    /// Names each rival that an attempt has crashed, so that it started anew.
    fn crashes_of_rivals(&self, record: &AttemptRecord) -> Vec<String> {
        let own = self.steps[record.step].copy;
        let sentence = |outcome: &FaultOutcome| {
            let Action::Crash { node } = &outcome.fault.action else { return None };
            let copy =
                self.copies.iter().position(|it| it.name == *node).filter(|it| *it != own)?;
            let is_in_attempt =
                |at: &SimTime| record.began <= *at && record.ended.is_none_or(|end| *at < end);
            let at = outcome.began_at.filter(is_in_attempt)?;
            let past = &self.steps[..self.steps.partition_point(|it| it.at <= at)];
            let place = match record.attempt.between_requests {
                true => "between two requests".to_owned(),
                false => whereabouts(past, copy, past.len()),
            };
            Some(format!("Copy {} crashed {place}, and started anew.", copy + 1))
        };
        self.run
            .faults
            .iter()
            .filter(|_| record.attempt.new_rival.is_some())
            .filter_map(sentence)
            .collect()
    }

    /// Returns the plan as a user keeps it. It says after which grant each attempt first began, so
    /// that it can find a like moment in a changed program.
    pub fn saved_plan(&self) -> Plan {
        let mut plan = self.plan.clone();
        if let Faults::AtMoments(series) = &mut plan.faults {
            // An attempt can have several records. The earliest one overwrites the others.
            for record in self.made.iter().rev() {
                series.attempts[record.entry].began_after = Some(self.steps[record.step].grants);
            }
        }
        plan
    }
}

#[cfg(test)]
mod tests;
