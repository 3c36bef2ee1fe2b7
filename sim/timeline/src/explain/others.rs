//! The steps can show further violations on their way to the worst one. A fault behind one of them is no bystander.

use fencepost_scenario::story::two_grants;

use super::Run;
use super::blame::Link;
use super::chain::Chain;
use super::violations::step_of;
use crate::judge::{Violation, ViolationKind};
use crate::story::steps::Tone;
use crate::world::SimTime;

impl<'r> Run<'r> {
    /// Returns the violations until a time whose steps get a `✖`.
    pub fn marked_until(&self, end: SimTime) -> Vec<&'r Violation> {
        let step = |it: &Violation| step_of(it, self.steps.iter());
        let is_bad = |it: &&Violation| step(it).is_some_and(|it| it.tone == Tone::Bad);
        let all = || self.outcome.verdict.violations.iter().filter(|it| !it.kind.row().is_late);
        let mut marked = Vec::from_iter(all().filter(is_bad));
        for kind in self.outcome.verdict.kinds() {
            if marked.iter().all(|it| it.kind != kind) {
                let of_kind = || all().filter(|it| it.kind == kind);
                marked.extend(of_kind().find(|it| step(it).is_some()).or_else(|| of_kind().next()));
            }
        }
        marked.retain(|it| it.at <= end);
        marked
    }

    /// Returns sentences about each of these violations that has a fault of its own, or that gives the story its only cause.
    pub fn other_causes(&self, mut has_cause: bool, chain: &mut Chain) -> Vec<String> {
        let mut sentences = Vec::new();
        for violation in &self.marked {
            let mut own = Chain { links: chain.links.clone(), ..Chain::default() };
            let Some(text) = self.cause_of(violation, &mut own) else { continue };
            let more = own.links.split_off(chain.links.len());
            // A story about an item that the store has saved says nothing about the tokens.
            let is_beside = self.focus.violation.is_none()
                && self.focus.lost_write.is_some()
                && violation.kind == ViolationKind::TokenRegression;
            let is_new = more.iter().any(|it| !chain.names(it.fault));
            if is_new || is_beside || !has_cause && own.is_whole {
                chain.links.extend(more.into_iter().map(|it| Link { is_main: false, ..it }));
                chain.is_open_among_servers |= own.is_open_among_servers;
                has_cause = true;
                sentences.push(text);
            }
        }
        sentences
    }

    fn cause_of(&self, violation: &Violation, chain: &mut Chain) -> Option<String> {
        let at = violation.at;
        match violation.kind {
            ViolationKind::TwoHolders => self.overlap_at(violation, chain),
            ViolationKind::ForeignRelease => self.behind_foreign_release(violation, chain),
            ViolationKind::StaleWrite => {
                let [own, newer] = two_grants(self.outcome, violation, self.holds)?;
                let cause = self.lost_lock(own, newer, chain)?;
                Some(format!("The write of {} at {at} was stale. {cause}", self.name(own.node)))
            }
            ViolationKind::TokenRegression => {
                let own = self.holds.iter().find(|it| it.begin == violation.record)?;
                let earlier = self.holds.iter().filter(|it| {
                    it.lock == own.lock && it.granted < own.granted && own.token <= it.token
                });
                let cause = self.behind_tokens(earlier.max_by_key(|it| it.token)?, own, chain)?;
                Some(format!("The token did not grow at {at}: {cause}"))
            }
            _ => None,
        }
    }
}
