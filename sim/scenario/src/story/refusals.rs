//! Says why a store has refused every order, so that no message advises the token that the user has.

use fencepost_core::note::Note;

use super::ending::{Ending, ending};
use crate::judge::holds;
use crate::world::history::History;

/// Returns the cause of the last refusal, with its cure. `None` if the store has refused no request that had a token.
pub fn why_tokens_were_refused(history: &History) -> Option<&'static str> {
    let refusals = history.notes().filter_map(|(id, _, note)| match note {
        Note::Fenced { from, token: Some(token), mark, .. } => Some((id, *from, token == mark)),
        _ => None,
    });
    let (refusal, client, is_equal) = refusals.last()?;
    if is_equal {
        return Some(
            "The strict check needs a higher token with each grant, and the first one has to be above 0",
        );
    }
    let mut holds = holds(history);
    holds.retain(|it| it.begin < refusal);
    let Some(own) = holds.iter().rfind(|it| it.node == client) else {
        return Some(
            "Without a lock, each new token cancels the order before it. Take a lock, or use `TokenFrom::Version`",
        );
    };
    let next = holds.iter().find(|it| it.lock == own.lock && it.begin > own.begin);
    Some(match next.map(|next| ending(history, own, next, None)) {
        Some(Ending::Expired | Ending::SessionExpired) => {
            "The lease ended before the holder wrote, and the next holder had a newer token. The lease has to outlast the work"
        }
        _ => "The store had seen a newer token than that of the holder",
    })
}
