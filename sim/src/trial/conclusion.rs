//! Judges a run that is over.

use std::time::Duration;

use fencepost_models::machine::NodeId;
use fencepost_models::shop::Fencing;

use super::beliefs::Beliefs;
use super::bounds::Bounds;
use super::copies::CopyProcess;
use super::doubts::Evidence;
use super::harness::Ended;
use super::scheduler::FaultScheduler;
use super::search::NO_FAULT_NEEDED;
use super::search::habits::{LEAST_STUCK, longest_rest};
use super::seen::Seen;
use super::steps::Step;
use super::{End, Settings, Time, Trial, Verification};
use crate::check::parts::result;
use crate::judge::{
    JudgeSettings, Level, LockHome, Unjudged, Verdict, Violation, ViolationKind, judge,
};
use crate::own::OwnRecipe;
use crate::scenario::Outcome;
use crate::world::history::RecordId;
use crate::world::{Role, Run};

/// The violation of a run after which [`Settings::verify`] fails.
pub const VERIFY: ViolationKind = ViolationKind::Own("verify");

/// No lock is stuck while a real server is down. These servers are the last nodes, and have no vote in a majority.
fn judge_beside_real_servers(run: &Run, mut judged: JudgeSettings, settings: &Settings) -> Verdict {
    let mut verdict = judge(&run.history, &judged);
    if let LockHome::Servers(servers) | LockHome::Majority(servers) = &mut judged.locks
        && !settings.servers.is_empty()
    {
        let nodes = (0..run.history.nodes.len() as u16).map(NodeId);
        servers.extend(nodes.rev().take(settings.servers.len()));
        let is_stuck = |it: &Violation| it.kind == ViolationKind::StuckLock;
        verdict.violations.retain(|it| !is_stuck(it));
        verdict
            .violations
            .extend(judge(&run.history, &judged).violations.into_iter().filter(is_stuck));
        verdict.violations.sort_by_key(|it| it.record);
    }
    verdict
}

pub fn conclude(
    settings: &Settings,
    mut run: Run,
    beliefs: &Beliefs,
    ended: Ended,
    verification: Option<Verification>,
) -> Trial {
    let Ended {
        copies,
        scheduler,
        observations,
        steps,
        made,
        end,
        began,
        date,
        closed,
        time,
        unrepeatable,
        ..
    } = ended;
    scheduler.complete(&mut run);
    let (bounds, now) = (Bounds::of(settings, time), run.history.end());
    let lease = beliefs.lease().map(in_tenths);
    let max_wait = bounds.max_wait(scheduler.kept(lease, now));
    let stuck_after =
        match settings.series.as_ref().filter(|_| time == Time::Virtual).map(|it| &it.habits) {
            None => bounds.stuck_after(lease),
            Some(None) => bounds.stuck_after(lease).max(LEAST_STUCK + 2 * longest_rest(&steps)),
            Some(Some(habits)) => {
                bounds.stuck_after(habits.facts.lease.max(lease)).max(habits.facts.stuck_after)
            }
        };
    let mut scenario = settings.scenario().but(|s| {
        let has_tokens = beliefs.has_tokens || observations.has_token_on_order;
        s.lock = OwnRecipe::outside(beliefs.lock(), lease, has_tokens).into();
        s.stuck_after = Some(Duration::from_millis(crate::check::parts::millis(stuck_after)));
        // A shorter run could not show such a wait, which goes without saying.
        s.max_wait = max_wait.filter(|most| now.elapsed() > *most);
        s.shop.fencing = match (observations.has_token_on_order, observations.has_token_on_read) {
            (true, true) => Fencing::ReadsAndWrites,
            (true, false) => Fencing::Writes,
            (false, _) => Fencing::Off,
        };
    });
    let mut verdict = judge_beside_real_servers(&run, scenario.judge_settings(), settings);
    let seen =
        Seen { settings, beliefs, observations: &observations, steps: &steps, run: &run, closed };
    let standby = seen.drop_unfounded(&mut verdict, max_wait);
    let misuses = seen.misuses(&mut verdict, &scheduler.targets.copies);
    if !observations.has_used_shop {
        let reason = "the shop was never used".to_owned();
        verdict.unjudged.push(Unjudged::new(ViolationKind::Oversell, reason));
    }
    if let Some(failed) = verification.as_ref().filter(|it| !it.passed) {
        let record = RecordId(run.history.records().len().saturating_sub(1) as u32);
        let detail =
            format!("after the run, the command of `--verify` ended with {}", failed.ended);
        // The timeline shows it at the last record. The search assigns it to the attempt that began before it.
        let last = run.history.records().last().map(|it| it.at);
        let at = last.filter(|at| made.iter().all(|it| it.began < *at)).unwrap_or(now);
        verdict.violations.push(Violation::new(VERIFY, at, record, detail));
    }
    if !settings.accept.is_empty() {
        // The reports then call these violations expected.
        let (found, accepted) = (verdict.kinds(), settings.accept.iter().copied().collect());
        scenario.expect = Some(if found.is_subset(&accepted) { found } else { accepted });
    }
    if !settings.servers.is_empty() || settings.load.is_some() {
        drop_unused_lanes(&mut run, &steps);
    }
    let end = end.unwrap_or(End::Interrupted);
    let mut trial = Trial {
        copies: copies.into_iter().map(CopyProcess::report).collect(),
        never_began: scheduler.never_began().collect(),
        inconclusive: scheduler.inconclusive(&run, end, beliefs.expiry()),
        end,
        misspelt: observations.misspelt.clone(),
        doubts: Vec::new(),
        warnings: Vec::new(),
        verification,
        verify_sources: observations.verify_sources,
        time,
        time_reason: None,
        replays: None,
        unrepeatable,
        computed: observations.computing.most,
        home: beliefs.home().map(|node| run.history.name(node).to_owned()),
        expiry: beliefs.expiry(),
        causes: cause(&verdict, settings, &scheduler, &steps, &run).into_iter().collect(),
        groups: Vec::new(),
        extent: None,
        settings: settings.clone(),
        steps,
        made,
        misuses,
        are_grants_seen: beliefs.ungranted == 0,
        has_unfenced_order: observations.has_order_without_token,
        is_silent: !observations.has_lines && observations.misspelt.is_empty(),
        form: beliefs.form(),
        injections: scheduler.describe(&run),
        length: now.saturating_since(began),
        refusal: observations.refusal.clone(),
        closed_ports: observations.closed_ports.clone(),
        date,
        has_grants: observations.first_grant.is_some(),
        has_used_shop: observations.has_used_shop,
        scenario,
        outcome: Outcome::of(run, verdict),
    };
    let evidence = Evidence {
        settings,
        trial: &trial,
        observations: &observations,
        beliefs,
        scheduler: &scheduler,
    };
    (trial.doubts, trial.warnings) = (evidence.doubts(), evidence.warnings());
    trial.warnings.extend(trial.misuses.iter().cloned().chain(standby));
    trial
}

/// A service or a program with real servers may use neither the shop nor the simulated servers.
fn drop_unused_lanes(run: &mut Run, steps: &[Step]) {
    let (uses_shop, uses_simulated) = (
        steps.iter().any(|it| it.kind.request.is_of_shop),
        steps.iter().any(Step::is_to_simulated),
    );
    let roles = (0..).map_while(|node| run.history.role(NodeId(node))).map(|role| match role {
        Role::Store if !uses_shop => Role::Other,
        Role::Server | Role::Replica if !uses_simulated => Role::Other,
        other => other,
    });
    run.history.set_roles(roles.collect());
}

/// Names the last fault before the first of the worst violations. A search names its own faults.
fn cause(
    verdict: &Verdict,
    settings: &Settings,
    scheduler: &FaultScheduler,
    steps: &[Step],
    run: &Run,
) -> Option<String> {
    let failures = verdict.violations.iter().filter(|it| !settings.accept.contains(&it.kind));
    let worst = failures.rev().max_by_key(|it| Level::of([it.kind]))?;
    if run.faults.iter().all(|it| it.began_at.is_none_or(|at| at > worst.at)) {
        return Some(NO_FAULT_NEEDED.to_owned());
    }
    let before: Vec<_> = scheduler.injections().filter(|it| it.began <= worst.at).collect();
    let (result, end) = (result(&[worst.kind]), run.history.end());
    // The user's check comes after all faults.
    Some(match before.as_slice() {
        [first, _, ..] if worst.kind == VERIFY => {
            format!(
                "{} That or one of {} later faults {result}.",
                first.sentence(steps, end),
                before.len() - 1
            )
        }
        all => format!("{} That {result}.", all.last()?.sentence(steps, end)),
    })
}

/// A lease was a little longer when the client asked for it.
fn in_tenths(lease: Duration) -> Duration {
    let tenths = lease.as_millis().div_ceil(100);
    Duration::from_millis(u64::try_from(tenths).unwrap_or(u64::MAX).saturating_mul(100))
}
