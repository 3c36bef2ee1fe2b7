//! Puts the lines of all copies in the order in which they were written.

use std::collections::VecDeque;

use fencepost_world::SimTime;

use super::copies::CopyProcess;
use crate::record::protocol::{self, Line};

/// Copies that pass the lock on all the time must not keep fencepost from its other work.
const MOST_LOOKS: usize = 100;

pub enum Output {
    Line(String),
    /// The process has ended in this way.
    End(String),
}

/// The output of one turn.
pub struct Lines(Vec<VecDeque<(u64, Output)>>);

impl Lines {
    /// In real time, the last holder can print `released` between the look at its terminal and the look at the next
    /// holder's. So each line `acquired` is followed by another look at all terminals.
    pub fn read(copies: &mut [CopyProcess], now: SimTime) -> Self {
        let mut all: Vec<VecDeque<(u64, Output)>> =
            copies.iter().map(|_| VecDeque::new()).collect();
        for _ in 0..MOST_LOOKS {
            let mut has_grant = false;
            for (copy, queue) in copies.iter_mut().zip(&mut all) {
                let (lines, ended) = copy.poll(now);
                has_grant |= lines.iter().any(|(_, line)| says_acquired(line));
                queue.extend(lines.into_iter().map(|(number, line)| (number, Output::Line(line))));
                queue.extend(ended.map(|it| (0, Output::End(it))));
            }
            if !has_grant {
                break;
            }
        }
        Self(all)
    }

    /// Returns the next line and its copy. Real time does not show the order within one turn. There, a hold ends before
    /// the next one begins, and a hold that goes on is the last one.
    pub fn next(&mut self) -> Option<(usize, Output)> {
        let rank = |(copy, queue): (usize, &VecDeque<(u64, Output)>)| {
            let (number, output) = queue.front()?;
            let begins = matches!(output, Output::Line(line) if says_acquired(line));
            let ends = |(_, it): &(u64, Output)| match it {
                Output::Line(line) => protocol::read(line).is_ok_and(|all| !all.is_empty()),
                Output::End(_) => true,
            };
            Some((*number, begins, begins && !queue.iter().skip(1).any(ends), copy))
        };
        let (.., copy) = self.0.iter().enumerate().filter_map(rank).min()?;
        Some((copy, self.0[copy].pop_front()?.1))
    }
}

fn says_acquired(line: &str) -> bool {
    protocol::read(line).is_ok_and(|all| matches!(all.first(), Some(Line::Acquired { .. })))
}
