//! Divides the faults of a search between the rounds and the attempts that follow the holds of one
//! lock.
//!
//! Rounds make the faults of a copy and the outages of the lock's servers, if the traffic shows the
//! data. The attempts make all faults of a program that sells at the shop or keeps its data in files.
//!
//! For example, a service locks in Redis and keeps its stock in PostgreSQL.
//! Rounds pause its copies and restart Redis. Under `--assume`, attempts also restart PostgreSQL.
//! No round is played if the first run loses data, gets stuck or has a doubt.

use std::sync::Arc;
use std::time::Duration;

use fencepost_product::{Group, Need, Row, Then};
use fencepost_search::table::{self, CUT, EVERYDAY, SERVER_AHEAD};
use fencepost_search::{Facts, Limits};
use fencepost_world::judge::Level;

use super::results::{CaseResults, FaultResult};
use super::rounds::{Player, Survey, Wanted};
use super::runner::{Judged, RunError, Runner, run_unless_stopped};
use crate::checkers::Doubt;
use crate::plan::{Faults, Named, Plan, is_outage};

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
    let rows = [limits.rows(&log.lock.facts), outages_by_name(cases, &log.lock.facts)].concat();
    let longest_stop = longest_stop(limits);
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
    };
    let has_faults = rows.iter().any(|it| Wanted::can_have(it) || is_outage(it))
        || !Wanted::of_named(named).rows.is_empty();
    let may_show_jobs = || log.shows_data() || log.plan.reading.infers_jobs;
    let is_wanted = has_faults && may_show_jobs() || !by_name.rows.is_empty();
    let (has_failed, level) = first.findings.rank();
    // Copies that overlap by themselves mostly lose data too, once a round brings them together.
    let may_get_worse = !has_failed || level < Level::GetsStuck;
    let needs_survey = is_wanted && may_get_worse && first.findings.doubts.is_empty();
    let survey = match needs_survey {
        true => Player::survey(runner, &log.plan, Some(log), longest_stop)?,
        false => Survey::NoJobs,
    };
    match survey {
        Survey::NoJobs => {}
        Survey::Failed(run) => after.first = Arc::new(*run),
        Survey::Ready(mut player) => {
            if player.sees_all {
                play_groups(&mut player, &rows, limits, named)?;
                let has_everyday_loss =
                    player.results().any(|it| it.has_lost_data() && it.group() == Group::Everyday);
                let outages = || player.results().filter(|it| is_outage(&it.attempt.row));
                after.wait_in_outage = outages().next().map(|_| longest_stop);
                after.warnings = player.warnings();
                // Only attempts aim at a renewal. `--assume` also needs them for real servers and long pauses.
                let has_renewals = has_holds(first) && log.lock.facts.has(Need::Renewal);
                let are_outages_done = outages().any(FaultResult::has_lost_data)
                    || player.follows_outages() && !cases.is_empty() && !has_renewals;
                after.left =
                    left(&rows, limits, first, are_outages_done).filter(|_| !has_everyday_loss);
                after.needs_races = player.has_hidden_work()
                    && !has_everyday_loss
                    && rows.contains(&table::LATE_WRITE);
                after.is_complete = true;
                after.obstacle = player.obstacle();
            } else if log.plan.reading.infers_jobs || log.lacks_holds() {
                probe_cases(&mut player, &rows, limits)?;
            }
            if !player.results().any(FaultResult::has_lost_data) {
                player.play(&by_name)?;
            }
            after.by_case = player.by_case;
            after.runs = player.runs;
        }
    }
    // The first run has left the holds and their doubts to the rounds.
    let has_attempts = after.left.is_some() || after.needs_races;
    let needs_holds = !after.is_complete || log.lacks_holds() && has_attempts;
    let goes_on = !after.first.findings.has_failed && first.findings.doubts.is_empty();
    if log.is_of_rounds() && needs_holds && goes_on {
        let plan = Plan { is_for_rounds: false, ..log.plan.with(Faults::None) };
        after.first = run_unless_stopped(runner, &plan)?.map_or(after.first, Arc::new);
        after.runs += 1;
    }
    Ok(after)
}

/// Returns for how long a job may wait at its step.
pub fn longest_stop(limits: &Limits) -> Duration {
    limits.sizes.pause.map_or(EVERYDAY, |it| it.min(EVERYDAY))
}

/// Returns the outages among these cases that no limits bring in.
pub fn outages_by_name(cases: &[&str], facts: &Facts) -> Vec<Row> {
    let fits = |row: &Row| row.needs.iter().all(|it| facts.has(*it)) && facts.servers.len() > 2;
    table::ONLY_BY_NAME
        .into_iter()
        .filter(|it| cases.contains(&it.name) && is_outage(it) && fits(it))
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
    if player.can_make_outages {
        // The job waits in each of these rounds.
        let outages =
            rows.iter().filter(|it| is_outage(it) && !it.then.contains(&Then::ClientPauses));
        player
            .play(&Wanted { rows: outages.map(|it| (*it, None)).collect(), ..Wanted::default() })?;
    }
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

/// Returns the limits without the faults that need no attempts. `None` if no fault does.
/// A long cut and a large clock step do their harm at the timers of a lease.
/// Only the holds show these.
fn left(rows: &[Row], limits: &Limits, first: &Judged, are_outages_done: bool) -> Option<Limits> {
    let needs_holds = |row: &Row| {
        let depends_on_timers =
            [CUT.name, SERVER_AHEAD.name].contains(&row.name) && is_long(row, limits);
        let is_played = Wanted::can_have(row) || is_outage(row) && are_outages_done;
        !is_played || has_holds(first) && depends_on_timers
    };
    let mut left = limits.clone();
    left.never.extend(rows.iter().filter(|it| !needs_holds(it)).map(|it| it.name));
    rows.iter().any(needs_holds).then_some(left)
}

/// Whether a run shows the holds of exactly one lock.
const fn has_holds(Judged { log, .. }: &Judged) -> bool {
    log.has_grants() && !log.plan.reading.infers_jobs && log.lock.keys.len() <= 1
}
