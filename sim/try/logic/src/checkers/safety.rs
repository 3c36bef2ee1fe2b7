//! Finds two holders and lost data.
//!
//! For example, copy 2 prints `fencepost: acquired` while copy 1 still holds the lock. Those are
//! two holders. Data is lost if the shop oversells, or if `--verify` fails.
//!
//! Holds that are inferred from requests are too rough to show a stale write.
//! They show two holders only in the case of [`has_lasting_harm`].

use fencepost_world::history::RecordId;
use fencepost_world::judge::ViolationKind::{
    LongWait, Oversell, StaleWrite, StuckLock, TwoHolders,
};
use fencepost_world::judge::{self, Hold, Unjudged, Verdict, Violation, ViolationKind};

use super::findings::CheckerResult;
use crate::log::Log;

/// The violation of a run after which `--verify` fails.
pub const VERIFY: ViolationKind = ViolationKind::Own("verify");

/// Why a run does not take its holds from the lines of the copies.
#[derive(Clone, Copy)]
pub enum NoHolds {
    NoLines,
    ManyLocks,
}

impl NoHolds {
    pub const fn in_words(self) -> &'static str {
        match self {
            Self::NoLines => "no copy printed `fencepost: acquired`",
            Self::ManyLocks => "the copies take more than one lock",
        }
    }
}

/// Returns the reason for a run whose holds are inferred or unknown. If the copies have printed
/// lines, it assumes that these were ignored because they belong to several locks.
pub const fn why_no_holds(log: &Log) -> NoHolds {
    if log.observations.lines.has_any { NoHolds::ManyLocks } else { NoHolds::NoLines }
}

/// `judged` is the verdict on the notes of the run.
/// Some notes of a copy are inferred from its requests.
pub fn check(log: &Log, judged: &Verdict) -> CheckerResult {
    let shop = &log.observations.shop;
    // These kinds of violations need exact holds.
    let unseen_kinds: &[_] = match log.plan.reading.infers_holds || log.lacks_holds() {
        true if has_lasting_harm(log) => &[StaleWrite],
        true => &[TwoHolders, StaleWrite],
        false => &[],
    };
    let is_judged_here =
        |kind| !matches!(kind, StuckLock | LongWait) && !unseen_kinds.contains(&kind);
    // `POST /take` needs no lock, so it cannot be stale.
    let has_writes = shop.has_token_on_order || shop.has_order_without_token;
    let violations = judged.violations.iter().filter(|it| is_judged_here(it.kind));
    let violations = violations.filter(|it| it.kind != StaleWrite || has_writes).cloned();
    // A program does not say when it drops an order, so the judge would take each such order for an unfinished one.
    let unjudged =
        judged.unjudged.iter().filter(|it| is_judged_here(it.kind) && it.kind != Oversell).cloned();
    let unused_shop = (!shop.is_used).then_some((Oversell, "the shop was never used"));
    let reasons =
        unseen_kinds.iter().map(|kind| (*kind, why_no_holds(log).in_words())).chain(unused_shop);
    let unseen = reasons.map(|(kind, reason)| Unjudged::new(kind, reason.to_owned()));
    CheckerResult {
        violations: violations.chain(failed_verify(log)).collect(),
        unjudged: unjudged.chain(unseen).collect(),
        warnings: Vec::new(),
    }
}

/// Whether a copy has lost its lock on a healthy network after its fault, although renewals keep
/// the holds of the others.
/// Without lines, any other hold that expires may be one whose work was over.
fn has_lasting_harm(log: &Log) -> bool {
    let Some(lease) = log.lock.last.lease().filter(|_| !log.plan.named().is_empty()) else {
        return false;
    };
    let holds = judge::holds(&log.run.history);
    let overtaken_at =
        |hold: &Hold| holds.iter().map(|it| it.from).find(|at| hold.from < *at && *at < hold.until);
    let faults = || log.run.faults.iter().filter_map(|it| Some((it.began_at?, &it.fault)));
    let is_undisturbed = |hold: &&Hold| {
        let until = overtaken_at(hold).unwrap_or(hold.until);
        faults().all(|(at, it)| at > until || at + it.length.unwrap_or_default() < hold.from)
    };
    let is_of_victim = |hold: &Hold| {
        let name = log.run.history.name(hold.node);
        faults().any(|(at, it)| at < hold.from && it.action.nodes().first() == Some(&name))
    };
    let (lost, kept): (Vec<&Hold>, Vec<_>) =
        holds.iter().partition(|it| overtaken_at(it).is_some());
    let lost = Vec::from_iter(lost.into_iter().filter(is_undisturbed));
    let have_only_victims_lost = !lost.is_empty() && lost.into_iter().all(is_of_victim);
    let is_renewed = |it: &&Hold| it.until > it.from + lease;
    have_only_victims_lost && kept.iter().any(is_renewed)
}

fn failed_verify(log: &Log) -> Option<Violation> {
    let failed = log.verification.as_ref().filter(|it| !it.passed)?;
    let history = &log.run.history;
    let record = RecordId(history.records().len().saturating_sub(1) as u32);
    let detail = format!("after the run, the command of `--verify` ended with {}", failed.ended);
    // The timeline shows it at the last record.
    // The search assigns it to the attempt that began before it.
    let last = history.records().last().map(|it| it.at);
    let at = last
        .filter(|at| log.made.iter().all(|it| it.began < *at) && log.rounds.played.is_empty())
        .unwrap_or(history.end());
    Some(Violation::new(VERIFY, at, record, detail))
}
