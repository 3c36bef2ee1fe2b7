//! What a run without faults shows of a program's writes to real servers.
//!
//! A shop that is sold out survives every fault. So an attempt counts only if the program has written afterwards, or if
//! it was the first of its run.

use std::collections::BTreeMap;

use fencepost_search::Phase;

use crate::trial::servers::statement::Purpose;
use crate::trial::steps::{Request, Step};

#[derive(Debug)]
pub struct Writes {
    /// The write that the program sends least often. Others, such as that of a token, go on when no work is left.
    rarest: Request,
    count: usize,
    /// Whether one copy has sent it several times.
    pub is_repeated: bool,
    /// The number of grants until it was last sent.
    pub grants: u32,
    /// The answers on which that last write rests. Some races do harm only at the last piece.
    pub last_reads: Vec<Step>,
}

impl Writes {
    pub fn of(steps: &[Step]) -> Option<Self> {
        let mut all: BTreeMap<&Request, Vec<usize>> = BTreeMap::new();
        for (place, step) in
            steps.iter().enumerate().filter(|it| it.1.is(Phase::Sent, Purpose::Write))
        {
            all.entry(&step.kind.request).or_default().push(place);
        }
        let (rarest, places) =
            all.into_iter().min_by_key(|(_, it)| (it.len(), std::cmp::Reverse(it[0])))?;
        let (last, earlier) = places.split_last()?;
        let copy = steps[*last].copy;
        let before = earlier.iter().copied().rfind(|it| steps[*it].copy == copy);
        let mut last_reads: Vec<Step> = Vec::new();
        for step in steps[before.unwrap_or(0)..*last]
            .iter()
            .rev()
            .filter(|it| it.copy == copy && it.writes > 0)
        {
            if step.is(Phase::Coming, Purpose::Read)
                && last_reads.iter().all(|it| it.kind != step.kind)
            {
                last_reads.push(step.clone());
            }
        }
        Some(Self {
            rarest: rarest.clone(),
            count: places.len(),
            is_repeated: before.is_some(),
            grants: steps[*last].grants,
            last_reads,
        })
    }

    pub fn is_progress(&self, step: &Step) -> bool {
        step.kind.phase == Phase::Sent && step.kind.request == self.rarest
    }

    /// Returns how often the program has yet to write until it has done as much as without faults.
    pub fn left_after(&self, steps: &[Step]) -> usize {
        self.count.saturating_sub(steps.iter().filter(|it| self.is_progress(it)).count())
    }
}
