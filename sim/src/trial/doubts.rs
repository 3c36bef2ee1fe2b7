//! Decides whether a run could have shown a failure, and what else the user should know about it.

use std::time::Duration;

use fencepost_faults::show;
use fencepost_search::Phase;
use serde::Serialize;

use super::beliefs::Beliefs;
use super::bounds::Expiry;
use super::copies::readable;
use super::environment::own_servers;
use super::moments::Trigger;
use super::observations::Observations;
use super::scheduler::FaultScheduler;
use super::steps::Step;
use super::{End, Settings, Time, Trial};
use crate::judge::{self, Level, ViolationKind};
use crate::writing::words;

/// A pause that follows the clock cannot be aimed at the middle of a shorter hold.
const SHORTEST_HOLD: Duration = Duration::from_millis(50);

/// Less CPU time than this is what a runtime needs for its first requests.
const NOTICED_COMPUTATION: Duration = Duration::from_millis(200);

/// So much CPU time may outlast a lease that fencepost cannot see.
const LONG_COMPUTATION: Duration = Duration::from_secs(1);

/// The next step after a command that the model does not have.
pub const USE_REAL_REDIS: &str = "`--with redis-server` runs a real Redis in place of the model.";

/// A reason why a run could not have shown a failure.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Doubt {
    /// What happened, as a sentence.
    pub cause: String,
    /// What the user can do, as a sentence.
    pub next_step: String,
}

pub fn doubt(cause: impl Into<String>, next_step: impl Into<String>) -> Doubt {
    Doubt { cause: cause.into(), next_step: next_step.into() }
}

impl Trial {
    /// Returns why the result of this run in virtual time may come from its clock, if it may.
    pub(super) fn needs_real_time(&self) -> Option<String> {
        let has_death = self.copies.iter().any(|copy| copy.failed);
        match self.end {
            End::Interrupted => None,
            // The program may need a system call that the supervisor refuses.
            _ if !self.has_grants && has_death => {
                Some("no copy got the lock in virtual time".to_owned())
            }
            _ if self.level() == Level::LosesData => None,
            _ => self.long_computation(),
        }
    }

    /// Says that a copy has computed for so long that its lease might have ended in real time, if it has.
    pub(super) fn long_computation(&self) -> Option<String> {
        let Expiry::After(lease) = self.expiry else {
            return (self.expiry == Expiry::Unknown && self.computed >= LONG_COMPUTATION)
                .then(|| self.computation());
        };
        let holds = judge::holds(&self.outcome.run.history);
        let shortest = holds.iter().map(|hold| hold.until.saturating_since(hold.from));
        let shortest = shortest.filter(|length| !length.is_zero()).min().unwrap_or_default();
        // A renewal needs time too, and a computation can hold it up.
        let room = lease.checked_sub(shortest).map_or(lease / 2, |room| room.min(lease / 2));
        (self.computed >= room.max(NOTICED_COMPUTATION)).then(|| self.computation())
    }

    fn computation(&self) -> String {
        let time = words::seconds(self.computed);
        format!("a copy computes for {time} under the lock, and computing takes no virtual time")
    }
}

/// All that is known about a run that is over.
pub struct Evidence<'e> {
    pub settings: &'e Settings,
    pub trial: &'e Trial,
    pub observations: &'e Observations,
    pub beliefs: &'e Beliefs,
    pub scheduler: &'e FaultScheduler,
}

impl Evidence<'_> {
    /// Returns the doubts. Those about the program come first, since they cause those about the faults.
    pub fn doubts(&self) -> Vec<Doubt> {
        let of_program = [
            self.dead_kind(),
            self.failing_write(),
            self.unseen(),
            self.keys(),
            self.rivals(),
            self.escape(),
            self.release(),
            self.early_read(),
            self.data(),
            self.computing(),
            self.end(),
        ];
        of_program.into_iter().flatten().chain(self.faults()).collect()
    }

    fn name(&self, copy: usize) -> &str {
        &self.trial.copies[copy].name
    }

    /// Returns a sentence about each copy that has ended with an error.
    fn deaths(&self) -> impl Iterator<Item = String> {
        let failed = self.trial.copies.iter().filter(|copy| copy.failed);
        failed
            .filter_map(|copy| Some(format!("{} ended with {}.", copy.name, copy.ended.as_ref()?)))
    }

    fn unseen(&self) -> Option<Doubt> {
        const USE_SERVERS: &str = "Take the lock on the servers of the run, such as `REDIS_URL`.";
        let is_command = |it: &Step| it.kind.phase == Phase::Sent && !it.kind.request.is_of_shop;
        // In real time, a lock can be on a server that no fault reaches.
        let is_elsewhere = self.trial.time == Time::Real
            && self.beliefs.uses_lock()
            && !self.trial.steps.iter().any(is_command);
        if self.settings.infers_holds && !self.trial.has_grants {
            Some(doubt(
                "fencepost saw no grant, so it could not aim a fault.",
                "Print `fencepost: acquired` and `fencepost: released`.",
            ))
        } else if self.settings.infers_holds && !self.trial.is_data_judged() {
            Some(doubt(
                "No copy printed `fencepost: acquired`, and the shop took no order.",
                "Print that line, or let the copies order.",
            ))
        } else if !self.beliefs.has_asked() && !self.trial.is_data_judged() {
            Some(doubt(
                "No server of the run saw a lock, and nothing judged the data.",
                format!("{USE_SERVERS} Or use the shop or `--verify`."),
            ))
        } else {
            is_elsewhere
                .then(|| doubt("No copy asked the servers of the run for a lock.", USE_SERVERS))
        }
    }

    /// The copies of one command can pass for a whole application.
    fn dead_kind(&self) -> Option<Doubt> {
        let mut kinds = self
            .trial
            .copies
            .chunks(self.settings.copies.into())
            .filter(|_| !self.settings.workers.is_empty());
        let dead = kinds.find(|copies| copies.iter().all(|it| it.failed))?.first()?;
        Some(doubt(
            format!("{} and each other copy of its command ended with an error.", dead.name),
            "Read its output, and correct that command.",
        ))
    }

    fn failing_write(&self) -> Option<Doubt> {
        let (name, error) = self.observations.jobs.failing_write()?;
        Some(doubt(
            format!("`{name}` never succeeded: {}", readable(&error)),
            "Correct the program, or the tables of `--setup`.",
        ))
    }

    fn keys(&self) -> Option<Doubt> {
        let mut keys = self.beliefs.keys().map(|key| readable(&key.to_string()));
        let cause = format!(
            "The copies use different keys, such as `{}` and `{}`.",
            keys.next()?,
            keys.next()?
        );
        Some(doubt(
            cause,
            "Copies that change the same data need the same key. Print `fencepost: acquired` for no other lock.",
        ))
    }

    fn rivals(&self) -> Option<Doubt> {
        const READ_OUTPUT: &str = "Read its output, and let the program survive that error.";
        let death = self.deaths().next().filter(|_| self.observations.holders.len() < 2);
        match (&self.observations.refusal, death) {
            (Some(error), _) if self.observations.holders.len() < 2 => Some(doubt(
                format!("The model refused a command ({error}), and no second copy got the lock."),
                USE_REAL_REDIS,
            )),
            (_, Some(death)) => {
                Some(doubt(format!("{death} No second copy got the lock."), READ_OUTPUT))
            }
            _ if self.observations.rivals.len() < 2 => Some(doubt(
                "No second copy asked for the lock.",
                "Run at least two copies (`--copies`), and let each ask for the lock.",
            )),
            _ if self.trial.copies.iter().all(|copy| copy.failed) => {
                Some(doubt("Every copy ended with an error.", READ_OUTPUT))
            }
            _ => None,
        }
    }

    fn escape(&self) -> Option<Doubt> {
        let cause = format!(
            "{} acted during its pause, so the pause did not reach the program.",
            self.name(self.observations.escaped?)
        );
        Some(doubt(
            cause,
            "Run the program as a child of the command, not through a daemon such as Docker's.",
        ))
    }

    fn release(&self) -> Option<Doubt> {
        let name = self.name(self.observations.released_alone?);
        let cause = format!(
            "{name} printed `fencepost: released` without `fencepost: acquired`, so a hold may be missing."
        );
        Some(doubt(
            cause,
            "Print `fencepost: acquired` after every grant, and `fencepost: released` once for each.",
        ))
    }

    fn early_read(&self) -> Option<Doubt> {
        // A copy that gets its token after its read races with the next holder when its pause ends.
        let has_race =
            self.observations.has_token_on_order && self.observations.has_read_without_token;
        let copy = self.beliefs.early_reader.or(self.beliefs.granted_reader.filter(|_| has_race));
        let cause = format!(
            "{} read the stock before it printed `fencepost: acquired`, so the faults may have missed the harm of that read.",
            self.name(copy.filter(|_| !self.settings.troubles.is_empty())?)
        );
        Some(doubt(cause, "Get the token and print `fencepost: acquired` before the first read."))
    }

    fn data(&self) -> Option<Doubt> {
        let is_overlap = |kind: &ViolationKind| Level::of([*kind]) == Level::Overlaps;
        if !self.settings.accept.iter().any(is_overlap) || self.trial.outcome.verdict.books.sold > 0
        {
            return None;
        }
        if self.settings.verify.is_none() {
            let shop =
                if self.observations.has_used_shop { "took no order" } else { "was never used" };
            let cause =
                format!("Overlaps are accepted, but nothing judged the data: the shop {shop}.");
            return Some(doubt(
                cause,
                "Check your own database with `--setup` and `--verify`, or sell the stock at `SHOP_URL`.",
            ));
        }
        let is_short =
            self.scheduler.moments.length_at_fault.is_some_and(|hold| hold < SHORTEST_HOLD);
        let cause = format!(
            "A copy keeps the lock for less than {}, so a pause may have missed the time between its read and its write.",
            show(SHORTEST_HOLD),
        );
        let next_step = "Let it sleep for 0.1 s between the two under test, or look at the lock there, as with `lock.owned()`.";
        (is_short && !self.has_trigger(Trigger::Look)).then(|| doubt(cause, next_step))
    }

    fn computing(&self) -> Option<Doubt> {
        let cause = self.trial.long_computation()?;
        Some(doubt(
            format!("In this run, {cause}."),
            "Use `--time real`, or let the copy sleep for as long under test.",
        ))
    }

    fn sees_writes(&self) -> bool {
        self.trial.steps.last().is_some_and(|it| it.writes > 0)
    }

    fn has_trigger(&self, trigger: Trigger) -> bool {
        self.scheduler.injections().any(|one| one.trigger == trigger && !one.is_missed)
    }

    fn end(&self) -> Option<Doubt> {
        match self.trial.end {
            End::Full => Some(doubt(
                "The history was full.",
                "Let the program send fewer commands, or try fewer faults.",
            )),
            End::Interrupted | End::Failed => {
                Some(doubt("The run was broken off.", "Run it again."))
            }
            _ => None,
        }
    }

    fn faults(&self) -> impl Iterator<Item = Doubt> {
        let missing: Vec<&str> = self.trial.never_began.iter().map(|one| one.as_str()).collect();
        let next_step = match self.trial.end {
            _ if self.settings.infers_jobs => {
                "Leave out `--faults` and `--seeds`, or print `fencepost: acquired` and `fencepost: released`."
            }
            End::Limit => "Raise `--limit`.",
            _ if self.observations.has_used_shop => {
                "Raise `--stock`, and let each copy order until nothing is left."
            }
            _ => "Give the copies more work, so that each takes the lock several times.",
        };
        let missing = (!missing.is_empty())
            .then(|| doubt(format!("No moment came for: {}.", missing.join(", ")), next_step));
        let weak = self.trial.inconclusive.iter();
        weak.map(|one| {
            doubt(format!("The fault {} says little: {}.", one.fault, one.reason), one.next_step)
        })
        .chain(missing)
    }

    pub fn warnings(&self) -> Vec<String> {
        let Self { settings, observations, trial, .. } = *self;
        let mut warnings =
            [trial.scenario.misplaced_settings(), observations.misspelt.clone()].concat();
        // With one holder, these two are doubts.
        if observations.holders.len() > 1 {
            warnings.extend(self.deaths());
            warnings.extend(
                observations.refusal.iter().map(|error| {
                    format!("The model refused a command ({error}). {USE_REAL_REDIS}")
                }),
            );
        }
        warnings.extend(observations.closed_ports.iter().cloned());
        if trial.time == Time::Real {
            warnings
                .extend(settings.usual_port().filter(|_| settings.time.is_some()).map(|port| {
                format!(
                    "In real time, port {port} is not the Redis of the run, and may be your own."
                )
            }));
            warnings.extend(own_servers().iter().map(|variable| {
                format!("In real time, the run can reach your own server: it has `{variable}`.")
            }));
        }
        let stock_is_set = settings.stock != settings.usual_stock();
        let has_points =
            self.scheduler.injections().any(|one| self.scheduler.moments.tries_points(one.trouble));
        warnings.extend(observations.restarted.iter().map(|(copy, ended)| {
            format!(
                "{} ended with {ended} after a fault, and fencepost started it again.",
                self.name(*copy)
            )
        }));
        let others = [
            (
                settings.infers_holds && settings.load.is_some(),
                "Only the data was judged. To judge two holders too, print `fencepost: acquired` and `fencepost: released`.",
            ),
            (
                settings.infers_holds && settings.load.is_none(),
                "No copy printed `fencepost: acquired`, so only the data was judged, and not two holders. A test runner may hide the \
                 output: pytest needs `-s`.",
            ),
            (
                settings.series.is_some()
                    && settings.verify.is_some()
                    && !observations.has_used_shop
                    && trial.time == Time::Virtual
                    && !self.sees_writes()
                    || has_points && !self.sees_writes(),
                "fencepost does not see your database, so it also aims its faults at five points of a hold. They can miss a step that \
                 takes less than a fifth of the hold, such as the time between two writes.",
            ),
            (
                has_points && self.sees_writes(),
                "These faults begin at five points of a hold. Without `--faults` and `--seeds`, they begin at each statement.",
            ),
            (
                observations.has_token_on_order && !observations.has_token_on_read,
                "The orders have a token and the reads have none. A late order can then arrive between the next holder's read and its \
                 order. Send the token with the read too: `GET /stock?token=12`.",
            ),
            (
                stock_is_set && !observations.has_used_shop,
                "`--stock` had no effect, because no copy used the shop.",
            ),
            (
                settings.shares_data()
                    && settings.setup.is_none()
                    && trial.verify_sources.is_none_or(|it| it.has_changed_file),
                "Without `--setup`, each run begins with the data that the last one has left.",
            ),
            (
                settings.verify.is_some()
                    && !has_points
                    && self.has_trigger(Trigger::Time)
                    && !self.has_trigger(Trigger::Look)
                    && !observations.has_used_shop,
                "fencepost does not see your database, so the faults followed the clock. They can miss a short time between a check and \
                 the write.",
            ),
        ];
        warnings.extend(
            others.into_iter().filter(|(is_so, _)| *is_so).map(|(_, text)| text.to_owned()),
        );
        warnings
    }
}
