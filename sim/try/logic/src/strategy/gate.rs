//! Says which scheduler makes which fault for which kind of program, and plays the rounds.
//!
//! | [`Fault`] \ [`Program`] | `Opaque` | `OpaqueItems`    | `Jobs`   | `OneLock` | `RenewedLock` |
//! |-------------------------|----------|------------------|----------|-----------|---------------|
//! | `OfCopy`                | attempts | attempts, probes | rounds   | rounds    | rounds        |
//! | `AtTimers`              | attempts | attempts         | rounds   | both      | both          |
//! | `NamedOutage`           | attempts | attempts         | rounds   | rounds    | both          |
//! | `Outage`                | attempts | attempts         | both     | both      | both          |
//! | `Other`                 | attempts | attempts         | attempts | attempts  | attempts      |
//!
//! Only rounds make `sigterm` and `no-answer`. A plain `try` and `--assume` include `sigterm` if the
//! rounds see all the work, and a plain `try` ends with `no-answer`. For each kind of program, late
//! messages follow the rounds and the attempts, and free runs follow a pass of `--faults`.
//!
//! No round is played if the first run loses data, gets stuck or has a doubt.

use std::sync::Arc;
use std::time::Duration;

use fencepost_product::{Group, Need, Row, Then};
use fencepost_search::table::{self, CUT, EVERYDAY, HOLDER_KILLED, SERVER_AHEAD, SPLIT_BRAIN};
use fencepost_search::{Facts, Limits};
use fencepost_world::judge::Level;

use super::results::{CaseResults, FaultResult};
use super::rounds::{Player, Survey, Wanted};
use super::runner::{Judged, RunError, Runner, run_unless_stopped};
use crate::checkers::Doubt;
use crate::log::Log;
use crate::plan::{Faults, Named, Plan, is_outage};

/// What the run without faults shows of a program.
#[derive(Clone, Copy)]
enum Program {
    /// Rounds cannot follow all its work: it sells at the shop, or keeps its data in files.
    Opaque,
    /// The same, with a lock for each item or none that fencepost sees.
    OpaqueItems,
    /// The traffic shows its jobs and their data.
    Jobs,
    /// It also shows the holds of exactly one lock.
    OneLock,
    /// The holder renews that lock. Only attempts aim at a renewal.
    RenewedLock,
}

#[derive(Clone, Copy)]
enum Fault {
    /// It hits one job, as a pause, a crash or a reset does.
    OfCopy,
    /// A long cut or a large clock step. It does its harm at the timers of a lease.
    AtTimers,
    /// An outage of `--faults` that rounds meet at each of its stages.
    NamedOutage,
    /// Any other outage that rounds can make. Attempts add real servers and long pauses.
    Outage,
    /// Rounds cannot make it, such as the outage of a cluster.
    Other,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum MadeBy {
    Attempts,
    /// See [`probe_cases`].
    AttemptsAndProbes,
    Rounds,
    Both,
}

/// The table at the top of this file.
const fn made_by(fault: Fault, program: Program) -> MadeBy {
    use MadeBy::{Attempts, AttemptsAndProbes, Both, Rounds};
    let row = match fault {
        Fault::OfCopy => [Attempts, AttemptsAndProbes, Rounds, Rounds, Rounds],
        Fault::AtTimers => [Attempts, Attempts, Rounds, Both, Both],
        Fault::NamedOutage => [Attempts, Attempts, Rounds, Rounds, Both],
        Fault::Outage => [Attempts, Attempts, Both, Both, Both],
        Fault::Other => [Attempts; 5],
    };
    row[program as usize]
}

impl Program {
    fn of(log: &Log, player: &Player<'_>) -> Self {
        let infers_jobs = log.plan.reading.infers_jobs;
        match player.sees_all {
            false if infers_jobs || log.lacks_holds() => Self::OpaqueItems,
            false => Self::Opaque,
            true if infers_jobs || !log.has_grants() || log.lock.keys.len() > 1 => Self::Jobs,
            true if log.lock.facts.has(Need::Renewal) => Self::RenewedLock,
            true => Self::OneLock,
        }
    }
}

impl Fault {
    fn of(row: &Row, limits: &Limits, cases: &[&str], player: &Player<'_>) -> Self {
        let depends_on_timers = [CUT.name, SERVER_AHEAD.name].contains(&row.name);
        match (Wanted::can_have(row), is_outage(row)) {
            _ if *row == SPLIT_BRAIN => Self::Other,
            (true, _) if depends_on_timers && is_long(row, limits) => Self::AtTimers,
            (true, _) => Self::OfCopy,
            (_, true) if player.follows_outages() && !cases.is_empty() => Self::NamedOutage,
            (_, true) if player.can_make_outages => Self::Outage,
            _ => Self::Other,
        }
    }
}

/// What the rounds have found, and what they leave to the attempts.
pub struct AfterRounds {
    /// A run without faults. It has the holds, if attempts follow.
    pub first: Arc<Judged>,
    pub by_case: Vec<CaseResults>,
    pub runs: u64,
    pub obstacle: Option<Doubt>,
    /// Whether the rounds have made all faults of a copy.
    pub is_complete: bool,
    /// The limits without the faults that need no attempts. `None` if no fault does.
    pub left: Option<Limits>,
    /// Whether two copies have yet to send each of their writes together.
    pub needs_races: bool,
    /// For how long a job has waited in an outage at most, if the rounds had one.
    pub wait_in_outage: Option<Duration>,
    pub warnings: Vec<String>,
    pub provisos: Vec<Doubt>,
}

impl AfterRounds {
    /// Notes the results of rounds that see all the work. `due` are the rows that the table gives
    /// to the attempts. A loss of data makes some of them needless.
    fn complete(&mut self, player: &Player<'_>, rows: &[Row], mut due: Vec<Row>, limits: &Limits) {
        let outages = || player.results().filter(|it| is_outage(&it.attempt.row));
        self.is_complete = true;
        self.wait_in_outage = outages().next().map(|_| longest_stop(limits));
        (self.warnings, self.provisos) = (player.warnings(), player.provisos());
        self.obstacle = player.obstacle();
        if player.results().any(|it| it.has_lost_data() && it.group() == Group::Everyday) {
            self.left = None;
            return;
        }
        if outages().any(FaultResult::has_lost_data) {
            due.retain(|it| !is_outage(it));
        }
        let mut left = limits.clone();
        left.never.extend(rows.iter().filter(|it| !due.contains(it)).map(|it| it.name));
        self.left = (!due.is_empty()).then_some(left);
        self.needs_races = player.has_hidden_work() && rows.contains(&table::LATE_WRITE);
    }

    /// Whether attempts follow a first run that has left the holds and their doubts to the rounds.
    fn needs_holds(&self, first: &Log) -> bool {
        let has_attempts = self.left.is_some() || self.needs_races;
        first.is_of_rounds() && (!self.is_complete || first.lacks_holds() && has_attempts)
    }
}

/// Plays the rounds, and repeats the run without faults if the attempts need its holds.
/// `cases` and `named` are the faults that the user has named.
pub fn play_rounds(
    runner: &dyn Runner,
    first: &Arc<Judged>,
    limits: &Limits,
    cases: &[&str],
    named: &[Named],
) -> Result<AfterRounds, RunError> {
    let log = &first.log;
    let rows =
        [limits.rows(&log.lock.facts), further_outages(cases, limits, &log.lock.facts)].concat();
    let by_name = Wanted {
        rows: table::ONLY_BY_NAME
            .into_iter()
            .filter(|it| cases.contains(&it.name) && !is_outage(it))
            .map(|it| (it, None))
            .collect(),
        ..Wanted::default()
    };
    let mut after = AfterRounds {
        first: first.clone(),
        by_case: Vec::new(),
        runs: 0,
        obstacle: None,
        is_complete: false,
        left: Some(limits.clone()),
        needs_races: false,
        wait_in_outage: None,
        warnings: Vec::new(),
        provisos: Vec::new(),
    };
    // Copies that only overlap by themselves mostly lose data too, once a round brings them together.
    if first.findings.rank() >= (true, Level::GetsStuck) || !first.findings.doubts.is_empty() {
        return Ok(after);
    }
    let survey = match may_have_rounds(log, &rows, named) || !by_name.rows.is_empty() {
        true => Player::survey(runner, &log.plan, Some(log), longest_stop(limits))?,
        false => Survey::NoJobs,
    };
    match survey {
        Survey::NoJobs => {}
        Survey::Failed(run) => after.first = Arc::new(*run),
        Survey::Ready(mut player) => {
            let program = Program::of(log, &player);
            let rows_of = |wanted: &[MadeBy]| {
                let maker = |row: &Row| made_by(Fault::of(row, limits, cases, &player), program);
                Vec::from_iter(rows.iter().copied().filter(|it| wanted.contains(&maker(it))))
            };
            let of_probes = rows_of(&[MadeBy::AttemptsAndProbes]);
            let of_rounds = rows_of(&[MadeBy::Rounds, MadeBy::Both]);
            let of_attempts = rows_of(&[MadeBy::Attempts, MadeBy::Both]);
            probe_cases(&mut player, &of_probes, limits)?;
            if player.sees_all {
                play_groups(&mut player, &of_rounds, limits, named)?;
                after.complete(&player, &rows, of_attempts, limits);
            }
            let has_deploy = player.sees_all && cases.is_empty() && rows.contains(&HOLDER_KILLED);
            if !player.results().any(FaultResult::has_lost_data) {
                player.play(&if has_deploy { Wanted::deploy() } else { by_name })?;
            }
            after.by_case = player.by_case;
            after.runs = player.runs;
        }
    }
    if after.needs_holds(log) && !after.first.findings.has_failed {
        let plan = Plan { is_for_rounds: false, ..log.plan.with(Faults::None) };
        after.first = run_unless_stopped(runner, &plan)?.map_or(after.first, Arc::new);
        after.runs += 1;
    }
    Ok(after)
}

/// Whether a survey of the jobs is worth its run.
fn may_have_rounds(first: &Log, rows: &[Row], named: &[Named]) -> bool {
    let has_faults = rows.iter().any(|it| Wanted::can_have(it) || is_outage(it))
        || !Wanted::of_named(named).rows.is_empty();
    has_faults && (first.shows_data() || first.plan.reading.infers_jobs)
}

/// Returns for how long a job may wait at its step.
pub fn longest_stop(limits: &Limits) -> Duration {
    limits.sizes.pause.map_or(EVERYDAY, |it| it.min(EVERYDAY))
}

/// Returns the outages that [`Limits::rows`] lacks: those among these cases, and the split brain
/// with a replica on each side.
pub fn further_outages(cases: &[&str], limits: &Limits, facts: &Facts) -> Vec<Row> {
    let fits = |row: &Row| row.needs.iter().all(|it| facts.has(*it)) && facts.servers.len() > 2;
    table::ONLY_BY_NAME
        .into_iter()
        .filter(|it| cases.contains(&it.name) && is_outage(it) && fits(it))
        .chain(table::has_split_brain(&limits.rows(facts), facts).then_some(SPLIT_BRAIN))
        .collect()
}

/// Plays the short faults. Unless these lose data, the outages and the long or named faults follow.
fn play_groups(
    player: &mut Player<'_>,
    rows: &[Row],
    limits: &Limits,
    named: &[Named],
) -> Result<(), RunError> {
    let own = |test: &dyn Fn(&Row) -> bool| {
        Vec::from_iter(rows.iter().copied().filter(|it| Wanted::can_have(it) && test(it)))
            .into_iter()
    };
    player.play(&Wanted::within(own(&|it| it.group != Group::Outages), limits, Some(EVERYDAY)))?;
    if player.results().any(FaultResult::has_lost_data) {
        return Ok(());
    }
    player.play(&Wanted {
        sum: Default::default(),
        ..Wanted::within(own(&|it| it.group == Group::Outages), limits, None)
    })?;
    // The job waits in each of these rounds.
    let outages = rows.iter().filter(|it| is_outage(it) && !it.then.contains(&Then::ClientPauses));
    player.play(&Wanted { rows: outages.map(|it| (*it, None)).collect(), ..Wanted::default() })?;
    player.await_rivals()?;
    if !named.is_empty() && player.results().any(FaultResult::has_lost_data) {
        return Ok(());
    }
    let long = Wanted::within(own(&|it| is_long(it, limits)), limits, None);
    player.play(&if long.rows.is_empty() { Wanted::of_named(named) } else { long })
}

fn is_long(row: &Row, limits: &Limits) -> bool {
    table::has_margin(row) && limits.of(row.name).is_none_or(|it| it > EVERYDAY)
}

/// The attempts count the orders of all items together, so they would miss one item that is stuck.
/// This adds the failures of the probes.
pub fn probe_cases(player: &mut Player<'_>, rows: &[Row], limits: &Limits) -> Result<(), RunError> {
    let is_simple_case = |row: &Row| !table::has_margin(row) && row.then.is_empty();
    for row in rows.iter().filter(|it| Wanted::can_have(it) && is_simple_case(it)) {
        player.play(&Wanted {
            sum: Default::default(),
            ..Wanted::within([*row].into_iter(), limits, Some(EVERYDAY))
        })?;
    }
    player
        .by_case
        .iter_mut()
        .for_each(|case| case.results.retain(|it| it.level() >= Level::GetsStuck));
    Ok(())
}
