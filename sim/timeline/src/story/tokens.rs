//! Shortens long fencing tokens, so that a reader sees their order.

use std::collections::BTreeSet;

use fencepost_core::note::Note;
use fencepost_core::shop::Fencing;

use crate::judge::ViolationKind;
use crate::scenario::Outcome;
use crate::world::history::History;

/// The tokens of a run, in ascending order.
#[derive(Debug)]
pub struct Tokens(Vec<u64>);

impl Tokens {
    pub fn of(history: &History) -> Self {
        let all = history.notes().filter_map(|(.., note)| match note {
            Note::Acquired { token, .. } => history.lock_token(*token),
            Note::StockServed { token, .. }
            | Note::WriteTaken { token, .. }
            | Note::StockWritten { token, .. }
            | Note::Fenced { token, .. } => *token,
            _ => None,
        });
        Self(all.collect::<BTreeSet<u64>>().into_iter().collect())
    }

    /// `None` if nothing checks the tokens of the run, and it is about something else.
    pub fn if_they_matter(outcome: &Outcome, fencing: Fencing) -> Option<Self> {
        let (history, kinds) = (&outcome.run.history, outcome.verdict.kinds());
        let is_about_tokens = kinds.into_iter().eq([ViolationKind::TokenRegression])
            || outcome.verdict.books.fenced_off > 0
                && history.notes().any(|it| {
                    matches!(it.2, Note::Fenced { .. })
                        && !crate::describe::compares_key(history, it.1)
                });
        (fencing != Fencing::Off || is_about_tokens).then(|| Self::of(history))
    }

    /// Returns the last digits if the tokens differ only there, and else the rank: `…303` or `#2`.
    pub fn short(&self, token: u64) -> String {
        let (Ok(rank), Some(least), Some(most)) =
            (self.0.binary_search(&token), self.0.first(), self.0.last())
        else {
            return token.to_string();
        };
        if *most < 100_000 {
            token.to_string()
        } else if least / 1_000 == most / 1_000 {
            format!("…{:03}", token % 1_000)
        } else {
            format!("#{}", rank + 1)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn short_tokens_keep_their_order() {
        let short = |all: [u64; 2]| all.map(|token| Tokens(all.to_vec()).short(token));
        assert_eq!(short([9, 1_000]), ["9", "1000"]);
        assert_eq!(short([4_294_967_003, 4_294_967_304]), ["…003", "…304"]);
        assert_eq!(short([4_294_967_999, 8_589_934_593]), ["#1", "#2"]);
    }
}
