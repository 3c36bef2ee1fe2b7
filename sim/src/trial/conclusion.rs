//! Judges a run that is over.

use std::time::Duration;

use fencepost_models::shop::Fencing;

use super::beliefs::Beliefs;
use super::bounds::Bounds;
use super::copies::CopyProcess;
use super::doubts::Evidence;
use super::harness::Ended;
use super::{End, Settings, Trial, Verification};
use crate::judge::{Unjudged, Violation, ViolationKind, judge};
use crate::own::OwnRecipe;
use crate::scenario::Outcome;
use crate::world::Run;
use crate::world::history::RecordId;

/// The violation of a run after which [`Settings::verify`] fails.
pub const VERIFY: ViolationKind = ViolationKind::Own("verify");

pub fn conclude(
    settings: &Settings,
    mut run: Run,
    beliefs: &Beliefs,
    ended: Ended,
    verification: Option<Verification>,
) -> Trial {
    let Ended { copies, scheduler, observations, end, time, unrepeatable } = ended;
    scheduler.complete(&mut run);
    let (bounds, now) = (Bounds::of(settings), run.history.end());
    let lease = beliefs.lease().map(in_tenths);
    let max_wait = bounds.max_wait(scheduler.kept(lease, now));
    let mut scenario = settings.scenario().but(|s| {
        let has_tokens = beliefs.has_tokens || observations.has_token_on_order;
        s.lock = OwnRecipe::outside(beliefs.lock(), lease, has_tokens).into();
        s.stuck_after = Some(bounds.stuck_after(lease));
        // A shorter run could not show such a wait, which goes without saying.
        s.max_wait = max_wait.filter(|most| now.elapsed() > *most);
        s.shop.fencing = match (observations.has_token_on_order, observations.has_token_on_read) {
            (true, true) => Fencing::ReadsAndWrites,
            (true, false) => Fencing::Writes,
            (false, _) => Fencing::Off,
        };
    });
    let mut verdict = judge(&run.history, &scenario.judge_settings());
    if !observations.has_used_shop {
        let reason = "the shop was never used".to_owned();
        verdict.unjudged.push(Unjudged::new(ViolationKind::Oversell, reason));
    }
    if let Some(failed) = verification.as_ref().filter(|it| !it.passed) {
        let record = RecordId(run.history.records().len().saturating_sub(1) as u32);
        let detail =
            format!("after the run, the command of `--verify` ended with {}", failed.ended);
        verdict.violations.push(Violation::new(VERIFY, now, record, detail));
    }
    if !settings.accept.is_empty() {
        // The reports then call these violations expected.
        let (found, accepted) = (verdict.kinds(), settings.accept.iter().copied().collect());
        scenario.expect = Some(if found.is_subset(&accepted) { found } else { accepted });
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
        time,
        time_reason: None,
        replays: None,
        unrepeatable,
        computed: observations.computing.most,
        home: beliefs.home().map(|node| run.history.name(node).to_owned()),
        expiry: beliefs.expiry(),
        is_exposed: beliefs.is_exposed,
        form: beliefs.form(),
        injections: scheduler.describe(&run),
        length: now.elapsed().saturating_sub(scenario.opens_after()),
        refusal: observations.refusal.clone(),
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
    trial
}

/// A lease was a little longer when the client asked for it.
fn in_tenths(lease: Duration) -> Duration {
    let tenths = lease.as_millis().div_ceil(100);
    Duration::from_millis(u64::try_from(tenths).unwrap_or(u64::MAX).saturating_mul(100))
}
