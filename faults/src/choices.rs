//! A source of decisions. Each generator of fault plans asks [`Choices`]. So a random stream (hunt), a recorded list
//! (replay, shrink) or an enumerator (exhaust) can drive the same generator.

use std::ops::RangeInclusive;

use fencepost_core::random::Random;

/// A source of decisions. [`Random`] draws them, [`Recorded`] repeats a list, [`Enumerator`] goes
/// through all of them.
pub trait Choices {
    /// Returns a number below `bound`, and 0 if `bound` is 0. Generators put the simplest choice at
    /// 0.
    fn below(&mut self, bound: u64) -> u64;

    /// Returns a number of the range, and its start if the range is empty.
    fn range(&mut self, range: RangeInclusive<u64>) -> u64 {
        let (start, end) = range.into_inner();
        start + self.below(end.saturating_sub(start).saturating_add(1))
    }

    /// Returns one of the items, and `None` if the list is empty.
    fn pick<'a, T>(&mut self, items: &'a [T]) -> Option<&'a T> {
        items.get(usize::try_from(self.below(items.len() as u64)).ok()?)
    }

    /// Returns true with a probability of `numerator / denominator`. A decision of 0 means false.
    fn ratio(&mut self, numerator: u64, denominator: u64) -> bool {
        self.below(denominator) >= denominator.saturating_sub(numerator)
    }
}

impl Choices for Random {
    fn below(&mut self, bound: u64) -> u64 {
        Self::below(self, bound)
    }
}

/// Decisions from a list. After the end of the list, every decision is 0. A decision that is out of
/// bounds becomes the largest allowed one, so a list that a shrinker has cut or changed stays
/// valid.
///
/// ```
/// use fencepost_faults::{Choices, Recorded};
/// let mut choices = Recorded::new(vec![3, 9]);
/// assert_eq!([choices.below(5), choices.below(5), choices.below(5)], [3, 4, 0]);
/// ```
#[derive(Clone, Debug)]
pub struct Recorded {
    decisions: std::vec::IntoIter<u64>,
}

impl Recorded {
    pub fn new(decisions: Vec<u64>) -> Self {
        Self { decisions: decisions.into_iter() }
    }
}

impl Choices for Recorded {
    fn below(&mut self, bound: u64) -> u64 {
        self.decisions.next().unwrap_or(0).min(bound.saturating_sub(1))
    }
}

/// Passes on the decisions of another source, and records them for [`Recorded`].
#[derive(Clone, Debug)]
pub struct Recorder<C> {
    choices: C,
    decisions: Vec<u64>,
}

impl<C: Choices> Recorder<C> {
    /// Records the decisions of `choices`.
    pub fn new(choices: C) -> Self {
        Self { choices, decisions: Vec::new() }
    }

    /// Returns the recorded decisions.
    pub fn into_decisions(self) -> Vec<u64> {
        self.decisions
    }
}

impl<C: Choices> Choices for Recorder<C> {
    fn below(&mut self, bound: u64) -> u64 {
        let decision = self.choices.below(bound);
        self.decisions.push(decision);
        decision
    }
}

/// Goes through every sequence of decisions, one after another. It counts like an odometer and adds
/// a wheel for each decision that the generator asks for, in the style of matklad's *exhaustigen*.
///
/// ```
/// use fencepost_faults::{Choices, Enumerator};
/// let mut choices = Enumerator::default();
/// let mut pairs = Vec::new();
/// while choices.advance() {
///     let first = choices.below(3);
///     pairs.push((first, choices.below(first)));
/// }
/// assert_eq!(pairs, [(0, 0), (1, 0), (2, 0), (2, 1)]);
/// ```
#[derive(Clone, Debug, Default)]
pub struct Enumerator {
    /// Each decision with its bound.
    wheels: Vec<(u64, u64)>,
    next: usize,
    started: bool,
}

impl Enumerator {
    /// Goes to the next sequence. Returns false if there are no more.
    pub fn advance(&mut self) -> bool {
        self.next = 0;
        if !self.started {
            self.started = true;
            return true;
        }
        while let Some((decision, bound)) = self.wheels.pop() {
            if decision + 1 < bound {
                self.wheels.push((decision + 1, bound));
                return true;
            }
        }
        false
    }
}

impl Choices for Enumerator {
    fn below(&mut self, bound: u64) -> u64 {
        if self.next == self.wheels.len() {
            self.wheels.push((0, bound));
        }
        let (decision, _) = self.wheels[self.next];
        self.next += 1;
        decision
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_was_recorded_replays() {
        let ask = |choices: &mut dyn FnMut(u64) -> u64| -> Vec<u64> {
            [10, 1, u64::MAX, 0, 7].map(choices).to_vec()
        };
        let mut recorder = Recorder::new(Random::new(1, 2));
        let first = ask(&mut |bound| recorder.below(bound));
        let mut recorded = Recorded::new(recorder.into_decisions());
        assert_eq!(ask(&mut |bound| recorded.below(bound)), first);
    }

    #[test]
    fn an_enumerator_that_is_asked_nothing_has_one_sequence() {
        let mut choices = Enumerator::default();
        assert!(choices.advance());
        assert!(!choices.advance());
    }

    #[test]
    fn ranges_and_picks_take_both_ends() {
        let mut choices = Enumerator::default();
        let mut seen = Vec::new();
        while choices.advance() {
            let number = choices.range(3..=4);
            let letter = choices.pick(&["a", "b"]).copied();
            seen.push((number, letter, choices.ratio(1, 2)));
        }
        assert_eq!(seen.len(), 8);
        assert_eq!(seen.first(), Some(&(3, Some("a"), false)));
        assert_eq!(seen.last(), Some(&(4, Some("b"), true)));
        assert_eq!(choices.range(5..=5), 5);
        assert_eq!(choices.pick::<u8>(&[]), None);
    }
}
