//! Signs in a lane for events without duration.

use fencepost_core::message::Message;
use fencepost_core::note::{Freed, Note};
use fencepost_core::shop::ShopRequest;
use fencepost_faults::show_signed;
use fencepost_timeline::describe::{State, View, product};
use fencepost_timeline::story::tokens::Tokens;
use fencepost_world::history::{Event, Record, RecordId, SignedNanos};
use serde::Serialize;

/// A sign: its record, its kind, and its text.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Mark(pub RecordId, &'static str, String);

/// Returns the sign of a record, if it has one.
pub fn mark(
    state: &State<'_>,
    tokens: Option<&Tokens>,
    id: RecordId,
    record: &Record,
) -> Option<Mark> {
    let (kind, text) = match record.event {
        Event::Noted(note) => of_note(state, tokens, state.history().note(note))?,
        Event::Sent(message) => match state.history().message(message).message {
            Message::Shop(ShopRequest::Write { stock, .. }) => ("write", format!("writes {stock}")),
            _ => return None,
        },
        Event::Crashed => ("died", "crashes".to_owned()),
        Event::PowerLost => ("died", "loses power".to_owned()),
        Event::ClockJumped { by_nanos: SignedNanos(by) } => {
            ("jumped", format!("clock {}", show_signed(by)))
        }
        _ => return None,
    };
    Some(Mark(id, kind, text))
}

fn of_note(
    state: &State<'_>,
    tokens: Option<&Tokens>,
    note: &Note,
) -> Option<(&'static str, String)> {
    let word = state.history().token_word();
    let token = |token: &Option<u64>| Some(format!("{word} {}", tokens?.short((*token)?)));
    Some(match note {
        Note::Acquired { token: with, .. } => (
            "granted",
            token(&state.history().lock_token(*with)).unwrap_or_else(|| "gets the lock".to_owned()),
        ),
        Note::StockServed { token: with, .. } if state.history().has_versions() => {
            ("read", token(with)?)
        }
        Note::StockServed { .. } => {
            ("granted", format!("issues {}", token(&Some(state.history().claim_in(note)?.1))?))
        }
        Note::StockSeen { stock, .. } => ("read", format!("reads {stock}")),
        Note::LockLost { .. } => ("lost", "has lost the lock".to_owned()),
        Note::WriteTaken { before, after, token: with, .. }
        | Note::StockWritten { before, after, token: with, .. } => {
            let with = token(with).map(|token| format!("{token}: ")).unwrap_or_default();
            ("taken", format!("{with}{before}→{after}"))
        }
        Note::Fenced { token: with, mark, .. } => {
            let Some(tokens) = tokens else { return Some(("refused", "refused".to_owned())) };
            let sign = if *with < Some(*mark) { '<' } else { '=' };
            let why = token(with).map(|token| format!("{token} {sign} {}", tokens.short(*mark)));
            ("refused", format!("refused: {}", why.as_deref().unwrap_or("no token")))
        }
        Note::Freed { lock, cause: Freed::Expired, .. } => {
            ("expired", format!("a lease on {lock} runs out"))
        }
        Note::Freed { lock, cause: Freed::Evicted, .. } => {
            ("expired", format!("{lock} is evicted"))
        }
        Note::SessionEnded { lock, .. } => ("expired", format!("{lock} ends with its session")),
        note => return product(note)?.mark(state, note),
    })
}
