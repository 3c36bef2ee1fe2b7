//! Tries the faults of `check` on a real program: each row of its table, at each kind of the program's messages.
//!
//! A simulated run costs a millisecond, and the start of real copies a second. So one run has many attempts here.
//!
//! ```text
//! habits    the times of a run without faults  moment    its moments
//! writes    its writes to real servers
//! attempt   one fault at one moment
//! sizes     the attempts of a margin          cases     those of a case, and of the sum of the limits
//! runs      runs them, and assigns each violation to its attempt
//! series    the attempts of one run           active    one of them, while it lasts
//! races     lets two copies send one statement together
//! rivals    lets a rival that sleeps come at the fault
//! outdated  finds a copy that has survived an outage by luck
//! timers    aims a fault at the timers of a real server
//! near_misses  varies the attempts that have nearly done harm
//! verdict   the answer that shows one run     margins   the answer of `--margins`
//! ```

pub(super) mod active;
pub(super) mod attempt;
mod cases;
pub(super) mod habits;
mod margins;
mod margins_text;
mod moment;
mod near_misses;
mod outdated;
mod races;
mod rivals;
mod runs;
pub(super) mod series;
mod sizes;
mod timers;
mod verdict;
mod writes;

use std::sync::Arc;
use std::time::Duration;

use fencepost_product::{Act, Group, Row, Sizes};
use fencepost_search::table::{self, ALL_LIMITS, CUT, EVERYDAY, NO_FAULT, PAUSE};
use fencepost_search::{Goal, Limits, State, is_of_clock};

use self::habits::Habits;
pub use self::margins::{Margins, margins};
use self::runs::{Part, Runs, Tried};
pub use self::verdict::{Scope, case_names, verdict};
use super::bounds::Expiry;
use super::doubts::doubt;
use super::{Doubt, End, Time, Trial, TrialError, Trials, Workers};
use crate::check::GroupReport;
use crate::check::parts::{about, clause, millis, result};
use crate::judge::Level;
use crate::writing::words;

pub(super) const NO_FAULT_NEEDED: &str =
    "No fault is needed: the program fails in ordinary operation.";

/// Less CPU time than this takes little from a margin.
const NOTICED: Duration = Duration::from_millis(100);

/// The results of a search.
struct Search<'s> {
    workers: &'s Workers<'s>,
    trials: &'s Trials,
    calm: &'s Trial,
    habits: Arc<Habits>,
    limits: Limits,
    /// See [`Runs::is_whole`].
    is_whole: bool,
    parts: Vec<Part>,
    /// Why no fault was tried.
    obstacle: Option<Doubt>,
}

impl<'s> Search<'s> {
    /// Tries the faults within the limits. `calm` is a run of `trials` with [`Settings::calm`](super::Settings::calm).
    /// `whole` asks for the whole result of these margins and cases, or of all if it is empty.
    fn run(
        workers: &'s Workers<'s>,
        trials: &'s Trials,
        calm: &'s Trial,
        limits: Limits,
        whole: Option<&[String]>,
    ) -> Result<Self, TrialError> {
        let (is_whole, only) = (whole.is_some(), whole.unwrap_or_default());
        let habits = Arc::new(Habits::of(calm));
        let obstacle = obstacle(calm, &habits);
        let mut search =
            Self { workers, trials, calm, habits, limits, is_whole, parts: Vec::new(), obstacle };
        // A program that fails without a fault would fail under every fault, and no fault would be the cause.
        if search.obstacle.is_some() || calm.has_failed() {
            return Ok(search);
        }
        search.measure_lease()?;
        let mut rows = search.limits.rows(&search.habits.facts);
        rows.retain(|row| {
            can_try(row) && (only.is_empty() || only.iter().any(|it| it == row.name))
        });
        let by_name: Vec<&[Row]> = rows.chunk_by(|one, next| one.name == next.name).collect();
        let (habits, limits) = (&search.habits.clone(), &search.limits.clone());
        let settings = &calm.settings;
        let part = |trials: &Trials, rows: &[Row], tried| {
            let mut runs = Runs {
                workers,
                trials,
                settings,
                habits,
                is_whole,
                may_stall: may_stall(limits),
                part: Part { name: rows[0].name, tried, ..Part::default() },
            };
            match table::has_margin(&rows[0]) {
                true => sizes::search(&mut runs, rows, limits.of(rows[0].name))?,
                false => {
                    runs.make(cases::attempts(rows, limits, habits))?;
                    if is_whole {
                        runs.make(near_misses::attempts(&runs.part.tried, habits))?;
                    }
                }
            }
            Ok(runs.part)
        };
        if is_whole {
            search.parts = workers.each(trials, by_name.len(), &|trials, task| {
                part(trials, by_name[task], Vec::new())
            })?;
        } else {
            let mut early = search.everyday(&by_name)?;
            let has_lost =
                early.tried.iter().any(|it| it.level() == Level::LosesData && it.fails(settings));
            for rows in &by_name {
                let tried =
                    early.tried.extract_if(.., |it| it.attempt.row.name == rows[0].name).collect();
                let is_decided = has_lost
                    || search.is_decided(Group::Everyday)
                    || search.is_decided(rows[0].group);
                let known = Part { name: rows[0].name, tried, ..Part::default() };
                search.parts.push(if is_decided {
                    known
                } else {
                    part(trials, rows, known.tried)?
                });
            }
            search.parts.push(early);
        }
        search.add_sums(&by_name)?;
        Ok(search)
    }

    /// A real server does not show its lease, and outages, wrong clocks and long cuts depend on it. A pause shows it.
    fn measure_lease(&mut self) -> Result<(), TrialError> {
        let habits = &self.habits;
        let needs_lease = |row: &Row| {
            matches!(row.sizes, Sizes::Between(..) | Sizes::Each(_)) && row.group == Group::Outages
                || (is_of_clock(row.act) || *row == CUT)
                    && self.limits.of(row.name).is_none_or(|it| it > EVERYDAY)
        };
        if !self.limits.rows(&habits.facts).iter().any(needs_lease)
            || !habits.locks_on_real_server()
        {
            return Ok(());
        }
        let mut runs = self.runs(PAUSE.name);
        let pauses = sizes::until_rival(&PAUSE, sizes::reach(&PAUSE, habits), habits);
        let of_holder = pauses.into_iter().min_by_key(|it| {
            (it.moment.kind.state != State::Holding, !it.moment.kind.request.is_order())
        });
        runs.make(Vec::from_iter(of_holder))?;
        if let Some(pause) = runs.part.least(Goal::TwoHolders).map(|it| it.size) {
            self.habits = Arc::new(Habits::of(self.calm).with_lease(pause + habits.silence));
        }
        Ok(())
    }

    /// Makes the attempts of the group `everyday` together, which saves runs. The pauses outside of a hold come
    /// first. If one of them loses data, any other fault may do so by chance, and would explain less.
    fn everyday(&self, by_name: &[&[Row]]) -> Result<Part, TrialError> {
        let attempts =
            |rows: &&[Row]| match (rows[0].group, self.limits.of(rows[0].name).unwrap_or(EVERYDAY))
            {
                (Group::Outages, _) | (_, Duration::ZERO) => Vec::new(),
                (Group::Everyday, _) => cases::attempts(rows, &self.limits, &self.habits),
                (Group::LongDelays, limit) => {
                    sizes::everywhere(rows, limit.min(EVERYDAY), &self.habits)
                }
            };
        let (pauses, others) = by_name.iter().flat_map(attempts).partition(|it| {
            it.row == PAUSE
                && (self.habits.is_outside_hold(&it.moment) || it.moment.is_unlocked_statement())
        });
        let mut runs = self.runs(Group::Everyday.as_str());
        runs.make(pauses)?;
        runs.make(others)?;
        Ok(runs.part)
    }

    fn runs(&self, name: &'static str) -> Runs<'_> {
        let Self { workers, trials, calm, habits, is_whole, .. } = self;
        Runs {
            workers,
            trials,
            settings: &calm.settings,
            habits,
            is_whole: *is_whole,
            may_stall: may_stall(&self.limits),
            part: Part { name, ..Part::default() },
        }
    }

    /// Whether no further fault of a group can change the answer.
    fn is_decided(&self, group: Group) -> bool {
        let mut own = self.within().filter(|it| it.group() == group);
        !self.is_whole
            && own.any(|it| it.level() == Level::LosesData && it.fails(&self.calm.settings))
    }

    fn add_sums(&mut self, by_name: &[&[Row]]) -> Result<(), TrialError> {
        if self.limits.never.contains(ALL_LIMITS.name) || self.is_decided(Group::Everyday) {
            return Ok(());
        }
        let mut attempts = cases::sums(&self.limits, Duration::MAX, &self.habits);
        for rows in by_name.iter().filter(|rows| !table::has_margin(&rows[0])) {
            let alone = self
                .within()
                .filter(|it| it.attempt.row.name == rows[0].name)
                .map(Tried::level)
                .max();
            if alone.is_some_and(|level| level < Level::GetsStuck) {
                attempts.extend(cases::with_slow_holder(rows, &self.limits, &self.habits));
            }
        }
        let mut runs = self.runs(ALL_LIMITS.name);
        runs.make(attempts)?;
        let mut part = runs.part;
        if part.tried.iter().any(|it| it.group() == Group::LongDelays && !it.kinds.is_empty()) {
            let mut small = self.runs(ALL_LIMITS.name);
            small.make(cases::sums(&self.limits, EVERYDAY, &self.habits))?;
            part.tried.append(&mut small.part.tried);
            part.runs += small.part.runs;
        }
        self.parts.push(part);
        Ok(())
    }

    /// Returns the results of a part within the user's limits.
    fn within_of<'p>(&self, part: &'p Part) -> impl Iterator<Item = &'p Tried> + use<'p> {
        let limit = self.limits.of(part.name).unwrap_or(Duration::MAX);
        part.tried.iter().filter(move |it| it.size <= limit)
    }

    fn within(&self) -> impl Iterator<Item = &Tried> {
        self.parts.iter().flat_map(|part| self.within_of(part))
    }

    /// Returns the smallest of the faults with the worst result.
    fn worst<'t>(&self, all: impl Iterator<Item = &'t Tried>) -> Option<&'t Tried> {
        all.min_by_key(|it| {
            (!it.fails(&self.calm.settings), std::cmp::Reverse(it.level()), it.size)
        })
    }

    fn groups(&self) -> Vec<GroupReport> {
        let (calm, general) = (Level::of(self.calm.outcome.verdict.kinds()), self.general_doubts());
        let report = |group: Group| {
            let own = self.parts.iter().filter_map(|part| {
                Some((part, self.worst(self.within_of(part).filter(|it| it.group() == group))?))
            });
            let own: Vec<(&Part, &Tried)> = own.collect();
            let level = own.iter().map(|it| it.1.level()).max();
            let mut worst = own.iter().filter(|it| Some(it.1.level()) == level);
            let untried = |why: &str| (Level::NotJudged, Some(why.to_owned()));
            let (level, cause) = match (level, general.first()) {
                _ if group == Group::Everyday && calm > level.unwrap_or(Level::Holds) => (
                    calm,
                    Some(format!(
                        "{} {}",
                        NO_FAULT.in_words,
                        result(&Vec::from_iter(self.calm.outcome.verdict.kinds()))
                    )),
                ),
                (Some(level), _) if level > Level::NotJudged => {
                    (level, clause(worst.map(|(part, it)| halves(part, it)).collect()))
                }
                _ if self.calm.has_failed() => untried("the program fails without any fault"),
                (None, _) if self.obstacle.is_none() && !self.is_decided(Group::Everyday) => {
                    untried("your limits leave it out")
                }
                _ if self.is_decided(Group::Everyday) => {
                    untried("an everyday fault loses data already")
                }
                (_, Some(doubt)) => untried(&doubt.cause),
                _ => worst
                    .find_map(|it| it.1.doubt.as_ref())
                    .map_or((Level::Holds, None), |it| untried(&it.cause)),
            };
            GroupReport { name: group.as_str(), level, cause }
        };
        Group::ALL.map(report).to_vec()
    }

    /// Returns why the search could not have shown every failure within the limits.
    fn doubts(&self) -> Vec<Doubt> {
        let of_parts = self
            .parts
            .iter()
            .filter_map(|part| self.within_of(part).find_map(|it| it.doubt.clone()));
        let mut all = Vec::from_iter(
            self.general_doubts().into_iter().chain(self.lucky_overlap()).chain(of_parts),
        );
        all.dedup();
        all
    }

    fn general_doubts(&self) -> Vec<Doubt> {
        let untried = self.limits.rows(&self.habits.facts).into_iter().find(|row| !can_try(row));
        let untried = untried.map(|row| {
            doubt(
                format!("`try` cannot run the case `{}`.", row.name),
                format!("Ask `fencepost check`, and add `--assume {}=never`.", row.name),
            )
        });
        [self.obstacle.clone(), untried, self.close_limits()].into_iter().flatten().collect()
    }

    /// Whether two holders lose data can depend on a millisecond.
    fn lucky_overlap(&self) -> Option<Doubt> {
        let overlap = self.worst(self.within()).filter(|it| it.level() == Level::Overlaps)?;
        let has_loss =
            self.parts.iter().flat_map(|it| &it.tried).any(|it| it.level() == Level::LosesData);
        (has_loss || self.calm.has_unfenced_order).then(|| {
            let cause = format!(
                "`{}` gave overlaps and lost no data, but nothing protects the data from them.",
                overlap.attempt.row.name
            );
            doubt(
                cause,
                "Check a fencing token in the read and in the write, or do not accept overlaps.",
            )
        })
    }

    /// In real time, the copy's computing uses up a part of the lease.
    fn close_limits(&self) -> Option<Doubt> {
        let (Expiry::After(lease), computed) = (self.calm.expiry, self.calm.computed) else {
            return None;
        };
        let sizes = self.limits.sizes;
        let sizes = [sizes.pause, sizes.cut, sizes.clock, sizes.late_write].into_iter().flatten();
        let used =
            if self.limits.never.contains(ALL_LIMITS.name) { sizes.max()? } else { sizes.sum() };
        let room = lease.checked_sub(self.habits.hold).unwrap_or(lease / 2).checked_sub(used)?;
        let is_unbroken = self.within().all(|it| it.kinds.is_empty());
        (computed >= room.max(NOTICED) && is_unbroken).then(|| {
            let cause = format!("The limits leave less of the lease than the {} that a copy computes under the lock.", words::seconds(computed));
            doubt(cause, "Give the program a longer lease.")
        })
    }

    fn warnings(&self) -> Vec<String> {
        let mut all = self.calm.warnings.clone();
        if self.calm.misuses.is_empty() && !self.is_whole {
            all.extend(self.parts.iter().flat_map(|it| &it.misuses).next().cloned());
        }
        if !self.habits.real_servers.is_empty()
            && self
                .within()
                .any(|it| it.attempt.hits_servers() && it.attempt.row.act == Act::PowerLoss)
        {
            all.push("A real server keeps all that it wrote, also after a power loss. `fencepost check` has the loss of its last writes.".to_owned());
        }
        if !self.calm.is_data_judged() {
            all.push("Nothing judged the data. Sell the stock at `SHOP_URL`, or check your own database with `--setup` and `--verify`.".to_owned());
        }
        all
    }

    /// Says how much was tried.
    fn extent(&self) -> String {
        let faults = self.parts.iter().map(|it| it.tried.len() as u64).sum();
        let runs = 1 + self.parts.iter().map(|it| it.runs).sum::<u64>();
        let moments = words::count(self.habits.moments.len() as u64, "moment", "moments");
        format!(
            "{} at {moments}, in {}",
            words::count(faults, "fault", "faults"),
            words::count(runs, "run", "runs")
        )
    }
}

/// The stop is a pause, and adds to another fault.
fn may_stall(limits: &Limits) -> bool {
    limits.sizes.pause.is_none_or(|it| it >= attempt::STALL)
        && !limits.never.contains(ALL_LIMITS.name)
}

/// Such a row needs clients that only a scenario has.
const fn can_try(row: &Row) -> bool {
    row.settings.is_empty()
}

fn obstacle(calm: &Trial, habits: &Habits) -> Option<Doubt> {
    let real = (calm.time == Time::Real).then(|| {
        doubt(
            "The faults at the program's messages need virtual time.",
            "Run the database inside the run, as with `--with postgres`, or name faults with `--faults`.",
        )
    });
    let has_ended = calm.end == End::AllEnded && calm.steps.last().is_some_and(|it| it.grants < 2);
    let once = has_ended.then(|| {
        doubt(
            "Only one copy got the lock. The others ended, so no rival could come during a fault.",
            "Run the job in a loop under test.",
        )
    });
    let unread = (calm.settings.infers_jobs && habits.writes.is_none()).then(|| {
        doubt(
            "fencepost saw neither a lock nor a write. It reads SQL and HTTP/1 without TLS.",
            "Print `fencepost: acquired` and `fencepost: released`, and let `--setup` leave work to do.",
        )
    });
    calm.doubts.first().cloned().or(real).or(unread).or(once.filter(|_| !habits.facts.is_role))
}

/// Returns a fault and its result, as the two halves of a sentence.
fn halves(part: &Part, tried: &Tried) -> (String, &'static str) {
    let row = if part.name == ALL_LIMITS.name { &ALL_LIMITS } else { &tried.attempt.row };
    let size = if table::has_margin(row) {
        format!(" {}", about(millis(tried.size)))
    } else {
        String::new()
    };
    (format!("{}{size}", row.in_words), result(&Vec::from_iter(tried.kinds.iter().copied())))
}
