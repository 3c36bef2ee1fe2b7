//! Divides the faults of a search between the rounds and the attempts that follow the holds of one
//! lock.
//!
//! Rounds make the faults of a copy, if the traffic shows the data. The attempts make the outages,
//! and all faults of a program that sells at the shop or keeps its data in files.
//!
//! For example, a service locks in Redis and keeps its stock in PostgreSQL.
//! Rounds pause and kill its copies, and attempts restart its servers.
//! No round is played if the first run loses data, gets stuck or has a doubt.

use std::sync::Arc;

use fencepost_product::{Group, Row};
use fencepost_search::Limits;
use fencepost_search::table::{self, CUT, EVERYDAY, SERVER_AHEAD};
use fencepost_world::judge::Level;

use super::results::{CaseResults, FaultResult};
use super::rounds::{Player, Survey, Wanted};
use super::runner::{Judged, RunError, Runner, run_unless_stopped};
use crate::checkers::Doubt;
use crate::plan::{Faults, Named, Plan};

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
    let rows = limits.rows(&log.lock.facts);
    let by_name = Wanted {
        rows: table::ONLY_BY_NAME
            .into_iter()
            .filter(|it| cases.contains(&it.name))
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
    };
    let has_faults = rows.iter().any(Wanted::can_have) || !Wanted::of_named(named).rows.is_empty();
    let may_show_jobs = || log.shows_data() || log.plan.reading.infers_jobs;
    let is_wanted = has_faults && may_show_jobs() || !by_name.rows.is_empty();
    let (has_failed, level) = first.findings.rank();
    // Copies that overlap by themselves mostly lose data too, once a round brings them together.
    let may_get_worse = !has_failed || level < Level::GetsStuck;
    let needs_survey = is_wanted && may_get_worse && first.findings.doubts.is_empty();
    let survey = match needs_survey {
        true => {
            Player::survey(runner, &log.plan, Some(log), limits.sizes.pause.unwrap_or(EVERYDAY))?
        }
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
                after.left = left(&rows, limits, first).filter(|_| !has_everyday_loss);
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
fn left(rows: &[Row], limits: &Limits, first: &Judged) -> Option<Limits> {
    let has_several_locks = first.log.lock.keys.len() > 1;
    let has_only_jobs = first.log.plan.reading.infers_jobs;
    let has_holds = first.log.has_grants() && !has_only_jobs && !has_several_locks;
    let needs_holds = |row: &Row| {
        let depends_on_timers =
            [CUT.name, SERVER_AHEAD.name].contains(&row.name) && is_long(row, limits);
        !Wanted::can_have(row) || has_holds && depends_on_timers
    };
    let mut left = limits.clone();
    left.never.extend(rows.iter().filter(|it| !needs_holds(it)).map(|it| it.name));
    rows.iter().any(needs_holds).then_some(left)
}
