//! Gives each kind of violation that a run reports a step with `✖`. The story itself leads only to the worst one.

use super::rows::Row;
use super::{Explanation, Run, Told};
use crate::judge::{Violation, ViolationKind};
use crate::scenario::Outcome;
use crate::story::steps::{Need, Spot, Step, Tone};
use crate::words::capitalised;

/// Returns the step of a violation. A write has a second one if its copy gets lost.
pub fn step_of<'s>(
    violation: &Violation,
    steps: impl Iterator<Item = &'s Step>,
) -> Option<&'s Step> {
    steps.filter(|it| it.record == violation.record).max_by_key(|it| it.tone != Tone::Fault)
}

impl Explanation {
    /// `result` is the violation that the story leads to. `in_words` returns the sentence about another one.
    pub(super) fn mark_violations(
        &mut self,
        outcome: &Outcome,
        result: Option<&Violation>,
        in_words: &dyn Fn(&Violation) -> String,
    ) {
        for kind in outcome.verdict.kinds() {
            let of_kind =
                Vec::from_iter(outcome.verdict.violations.iter().filter(|it| it.kind == kind));
            let steps = || self.told.iter().map(|it| &it.step);
            let told = of_kind.iter().filter_map(|it| Some((*it, step_of(it, steps())?)));
            let told = told.min_by_key(|it| it.1.tone != Tone::Bad);
            let has_result = result.is_some_and(|it| it.kind == kind)
                && steps().any(|it| (it.tone, it.need) == (Tone::Bad, Need::Result));
            match told {
                _ if has_result => {}
                // Its step tells the oversale. A diagram has no room for more.
                Some((_, step)) if step.tone == Tone::Bad && kind == ViolationKind::StaleWrite => {
                    self.add_to_row(&step.clone(), " That is a stale write.");
                }
                // The step of a grant does not compare its token with an earlier one.
                Some((_, step))
                    if step.tone == Tone::Bad && kind != ViolationKind::TokenRegression => {}
                // A step that takes a lock away says what is wrong.
                Some((_, step)) if step.tone == Tone::Fault => self.turn_bad(&step.clone(), ""),
                Some((it, step)) => self.turn_bad(&step.clone(), &format!(" {}", in_words(it))),
                None => self.add_bad(of_kind[0], in_words(of_kind[0])),
            }
        }
    }

    fn add_to_row(&mut self, step: &Step, more: &str) {
        let is_its_row =
            |it: &&mut Row| it.record == step.record && it.text.starts_with(&step.text);
        if let Some(row) = self.rows.iter_mut().rfind(is_its_row) {
            row.tone = Some(Tone::Bad);
            row.text += more;
        }
    }

    fn turn_bad(&mut self, step: &Step, more: &str) {
        self.add_to_row(step, more);
        if let Some(Told { step, .. }) = self
            .told
            .iter_mut()
            .rfind(|it| it.step.record == step.record && it.step.text == step.text)
        {
            step.tone = Tone::Bad;
            step.text += more;
        }
    }

    fn add_bad(&mut self, violation: &Violation, text: String) {
        let &Violation { record, at, .. } = violation;
        let is_later = |it: &Row| it.at > Some(at) || it.at == Some(at) && it.record > record;
        let place = self.rows.iter().position(is_later).unwrap_or(self.rows.len());
        self.rows.insert(
            place,
            Row { at: Some(at), tone: Some(Tone::Bad), ..Row::below(record, text.clone()) },
        );
        let about = violation.nodes.iter().copied().map(Spot::Node).collect();
        let step = Step { tone: Tone::Bad, about, ..Step::new(record, at, Need::Turn, text) };
        let place = self.told.partition_point(|it| it.step.record <= record);
        self.told.insert(place, Told { step, commands: Vec::new(), of_servers: None });
    }
}

impl Run<'_> {
    /// Returns a sentence about a violation. The judge's own names the token of each grant, also if the shop uses none.
    pub fn in_words(&self, violation: &Violation) -> String {
        let own = match violation.kind {
            ViolationKind::TwoHolders | ViolationKind::TooManyHolders => {
                self.second_holder(violation)
            }
            ViolationKind::StaleWrite => self.stale_write(violation),
            ViolationKind::TokenRegression if !self.uses_token => {
                violation.nodes.last().map(|it| {
                    format!(
                        "the shop uses no fencing token. One from the lock would not be safe: {} would \
                         get no higher token than an earlier holder",
                        self.name(*it)
                    )
                })
            }
            // Out of its place, the end of that text would read as the order of the two writes.
            ViolationKind::TornRead => violation.detail.rsplit_once(": ").map(|it| it.0.to_owned()),
            _ => None,
        };
        self.sentence(own.as_ref().unwrap_or(&violation.detail))
    }

    /// The same for `why`, where no time stands before a sentence.
    pub fn at_its_time(&self, violation: &Violation) -> String {
        let stale =
            self.stale_write(violation).filter(|_| violation.kind == ViolationKind::StaleWrite);
        stale.map_or_else(|| self.in_words(violation), |it| format!("At {}, {it}.", violation.at))
    }

    fn sentence(&self, clause: &str) -> String {
        let has_name = self.history.nodes.iter().any(|it| clause.split(' ').next() == Some(it));
        (if has_name { clause.to_owned() } else { capitalised(clause) }) + "."
    }

    fn second_holder(&self, violation: &Violation) -> Option<String> {
        let own = self.holds.iter().find(|it| it.begin == violation.record)?;
        let others = self.holds.iter().filter(|it| {
            it.lock == own.lock
                && it.holder() != own.holder()
                && !it.reentered
                && it.stands_at(own.begin)
                && (violation.kind != ViolationKind::TwoHolders || it.excludes(own))
        });
        let others = Vec::from_iter(
            others.map(|it| format!("{} (since {})", it.holder_name(self.history), it.from)),
        );
        let permit = match violation.kind {
            ViolationKind::TwoHolders => String::new(),
            _ => format!("one of the {} permits of ", self.scenario.lock.permits()),
        };
        Some(format!(
            "{} believes from {} on that it holds {permit}{}, and so {} {}",
            own.holder_name(self.history),
            own.from,
            own.lock,
            if others.len() == 1 { "does" } else { "do" },
            others.join(", ")
        ))
    }

    fn stale_write(&self, violation: &Violation) -> Option<String> {
        let [writer, holder] =
            [violation.nodes.first()?, violation.nodes.last()?].map(|it| self.name(*it));
        let keeper = self.keeper(violation.record);
        let why = match writer == holder {
            true => "the write belongs to an earlier grant of the lock".to_owned(),
            false => format!("a later grant of the lock has gone to {holder}"),
        };
        Some(format!("{keeper} accepts a stale write of {writer}: {why}"))
    }
}
