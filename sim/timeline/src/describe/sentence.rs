//! Sentences for the records that deserve one.

use std::time::Duration;

use fencepost_core::message::{Message, Sort};
use fencepost_core::note::{Freed, Note, ReleaseOutcome};
use fencepost_faults::Action;
use fencepost_product::timeline;

use super::state::View;
pub use fencepost_product::timeline::{Weight, sentence};

use super::connection;
use super::fault::{begin_of, end_of, resumption};
use super::glyph::Glyph;
use super::grants;
use super::product;
use super::requests::has_sent_order;
use super::role;
use super::state::State;
use crate::words;
use crate::world::as_right_clocks_show;
use crate::world::history::{Envelope, Event, History, LossReason, MessageId, Record, RecordId};

/// The delay from which a message counts as late. Ordinary latencies are far shorter, most leases
/// longer.
pub const LATE: Duration = Duration::from_millis(250);

pub type Sentence = timeline::Sentence<Glyph>;

/// Returns whether a sentence describes the record itself, not the judge's verdict on it.
pub fn is_of_record(sentence: &Sentence) -> bool {
    sentence.mark != Some(Glyph::Violation)
}

/// Whether the request behind a refusal is a transaction of etcd, which compares the lock's key and no token.
pub(crate) fn compares_key(history: &History, refusal: &Record) -> bool {
    history.brought_by(refusal).is_some_and(|it| history.message(it).message.name() == "txn")
}

/// Describes a record. `state` is the state before the record.
pub fn say(state: &State<'_>, id: RecordId, record: &Record) -> Option<Sentence> {
    let name = state.name(record.node);
    match record.event {
        Event::Noted(note) => {
            let said = say_note(state, id, record, state.history().note(note))?;
            Some(with_lateness(state, record, said))
        }
        Event::FaultBegan(fault) => {
            let text = begin_of(state, record.node, fault);
            // A message that is held has a line of its own, if one comes.
            let is_armed = matches!(state.action(fault), Some(Action::HoldMessage { .. }));
            Some(match is_armed {
                true => sentence(Weight::Turn, None, format!("armed: {text}")),
                false => sentence(Weight::Turn, Some(Glyph::Fault), text),
            })
        }
        Event::FaultEnded(fault) => {
            let text = end_of(state, id, record, state.action(fault)?)?;
            Some(sentence(Weight::Turn, Some(Glyph::Over), text))
        }
        Event::Resumed => {
            let text = resumption(state, record);
            Some(sentence(Weight::Turn, Some(Glyph::Over), text))
        }
        Event::Started { incarnation: 1.. } => {
            let text = format!("{name} starts again");
            Some(sentence(Weight::Turn, Some(Glyph::Over), text))
        }
        Event::Delivered(message) => late_delivery(state, id, record, message),
        Event::Held(message) => {
            let text = format!("{} is held back", route(state, message));
            Some(sentence(Weight::Notable, Some(Glyph::Fault), text))
        }
        // The regular messages between servers are only counted.
        Event::Blocked(message) | Event::Lost { message, .. } if is_chatter(state, message) => None,
        Event::Blocked(message) => {
            let text = format!("{} {}", route(state, message), obstacle(state, message));
            Some(sentence(weight_of(state, message), None, text))
        }
        Event::Lost { message, reason } => {
            let text = format!("{} is lost: {}", route(state, message), loss(reason));
            Some(sentence(weight_of(state, message), None, text))
        }
        Event::Connecting { .. }
        | Event::Connected(_)
        | Event::Closed(_)
        | Event::ConnectionLost { .. } => connection::say(state, record),
        _ => None,
    }
}

fn say_note(state: &State<'_>, id: RecordId, record: &Record, note: &Note) -> Option<Sentence> {
    use Weight::{Notable, Ordinary, Quiet};
    if let Some(said) = role::say(state, record, note) {
        return Some(said);
    }
    let name = &state.history().thread_name(record.node, note.thread());
    let (weight, mark, text) = match note {
        Note::Acquiring { lock, .. } => (Quiet, None, format!("{name} waits for {lock}")),
        Note::GaveUp { lock, .. } => (Ordinary, None, format!("{name} waits for {lock} no longer")),
        Note::Acquired { lock, token, .. } => {
            let to_read = if state.shares_next(record.node) { " to read" } else { "" };
            let permit = if state.gets_permit_next(record.node) { "a permit of " } else { "" };
            let token = with_token(state.history().lock_token(*token));
            (Ordinary, None, format!("{name} gets {permit}{lock}{to_read}{token}"))
        }
        Note::Releasing { lock, hold } => {
            let holder = state.holder(record.node, *hold);
            (Ordinary, None, format!("{holder} releases {lock}"))
        }
        Note::Abandoned { lock, hold } => {
            let holder = state.holder(record.node, *hold);
            (Notable, None, format!("{holder} gives up what it did under {lock}, and keeps it"))
        }
        Note::Released { lock, outcome } => match outcome {
            ReleaseOutcome::Removed => return None,
            ReleaseOutcome::NotHeld => {
                (Notable, None, format!("{name} learns that {lock} was no longer its own"))
            }
            ReleaseOutcome::Unknown => {
                (Notable, None, format!("{name} never learns what became of its release of {lock}"))
            }
        },
        Note::LockLost { lock, reason, .. } => {
            (Notable, None, format!("{name} knows that it has lost {lock}: {reason}"))
        }
        Note::StockSeen { stock, .. } => {
            (Quiet, None, format!("{name} reads that {stock} is left"))
        }
        Note::OrderPlaced { .. } => (Quiet, None, format!("{name} has its order confirmed")),
        // Tokens begin at 1: no other was there, and it had none itself.
        Note::OrderRefused { mark: 0, .. } => {
            (Quiet, None, format!("{name} gives its order up: it has no token"))
        }
        Note::OrderRefused { mark, .. } if state.history().has_versions() => {
            (Quiet, None, format!("{name} gives its order up: the version is {mark} by now"))
        }
        Note::OrderRefused { mark, .. } => {
            (Quiet, None, format!("{name} gives its order up: token {mark} was there before"))
        }
        Note::OrderUnknown { thread, order }
            if !has_sent_order(state.history(), id, *thread, *order) =>
        {
            (Notable, None, format!("{name} gives its order up before it has sent it"))
        }
        Note::OrderUnknown { .. } => {
            (Notable, None, format!("{name} never learns what became of its order"))
        }
        Note::SoldOut { .. } => (Quiet, None, format!("{name} finds nothing left, and leaves")),
        Note::StockInitial { .. }
            if state.history().role(record.node) == Some(crate::world::Role::Other) =>
        {
            return None;
        }
        Note::StockInitial { stock } => {
            let pieces = words::count(*stock, "item", "items");
            (Ordinary, None, format!("{name} opens with {pieces}"))
        }
        Note::WriteTaken { from, before, after, .. }
        | Note::StockWritten { from, before, after, .. }
            if *from == record.node =>
        {
            let text =
                format!("{name} finds an unconfirmed order in its log: stock {before}→{after}");
            (Notable, None, text)
        }
        Note::WriteTaken { from, before, after, token, .. } => {
            let (from, token) = (state.name(*from), of_write(state, *token));
            (
                Ordinary,
                None,
                format!("{name} accepts an order of {from}{token}: stock {before}→{after}"),
            )
        }
        Note::Fenced { from, write, token, mark } => {
            let (what, from) = (if *write { "write" } else { "read" }, state.name(*from));
            let why = match token {
                _ if compares_key(state.history(), record) => {
                    "the key of its lock is gone".to_owned()
                }
                Some(token) => {
                    crate::words::why_refused(state.history().token_word(), *token, *mark)
                }
                None => "it has no token".to_owned(),
            };
            (Notable, Some(Glyph::Refused), format!("{name} refuses a {what} of {from}: {why}"))
        }
        Note::OrderRepeated { from, .. } => {
            let from = state.name(*from);
            (
                Notable,
                None,
                format!("{name} knows that order of {from} already, and deducts nothing"),
            )
        }
        Note::StockWritten { from, before, after, token, .. } => {
            let (from, token) = (state.name(*from), of_write(state, *token));
            let text = format!("{name} accepts a write of {from}{token}: stock {before}→{after}");
            (Ordinary, None, text)
        }
        Note::OrderRecorded { from, .. } => {
            (Ordinary, None, format!("{name}: an order of {} is recorded", state.name(*from)))
        }
        Note::StockHeld { stock, .. } => {
            // The note of the write says it.
            if state.asker(record).is_some() {
                return None;
            }
            (Quiet, None, format!("{name} has {}", words::stock(*stock)))
        }
        Note::TurnedAway { from, .. } => {
            let text = format!("{name} refuses an order of {}: no item is left", state.name(*from));
            (Notable, None, text)
        }
        Note::StockReloaded { from, stock } => {
            let text =
                format!("{} reloads the key: {name} has a stock of {stock}", state.name(*from));
            (Ordinary, None, text)
        }
        Note::OutOfMemory { from } => {
            (Ordinary, None, format!("{name} is out of memory, and refuses {}", state.name(*from)))
        }
        Note::RequestResent { request, .. } => {
            (Notable, None, format!("{name} has no answer to its {request}, and sends it again"))
        }
        Note::LeaseChecked { left_ms, .. } => {
            let left = words::seconds(Duration::from_millis(*left_ms));
            (Ordinary, None, format!("{name} looks at its clock: {left} of its lease are left"))
        }
        Note::LeaseOver { ended_ms_ago: 0, .. } => {
            (Notable, None, format!("{name} sees that its lease ends, and does not order"))
        }
        Note::LeaseOver { ended_ms_ago, .. } => {
            let ago = words::seconds(Duration::from_millis(*ended_ms_ago));
            let text = format!("{name} sees that its lease ended {ago} ago, and does not order");
            (Notable, None, text)
        }
        Note::BooksSeen { stock, orders, .. } => {
            let orders = words::count(*orders, "order", "orders");
            (Ordinary, None, format!("{name} reads that there are {stock} left and {orders}"))
        }
        Note::ReadDropped { .. } => {
            let text = format!("{name} sees that its lease is over, and drops what it has read");
            (Notable, None, text)
        }
        Note::Granted { lock, owner, shared, until_ms } => {
            return grants::granted(state, record, lock, owner, *shared, *until_ms);
        }
        Note::Freed { lock, owner, cause } => {
            return Some(grants::freed(state, record, lock, owner, *cause));
        }
        Note::SessionEnded { lock, owner, reason } => {
            return Some(grants::session_ended(state, record, lock, owner, reason));
        }
        Note::JobDue { tick_ms, .. } => {
            (Quiet, None, format!("the job of {} is due on {name}", as_right_clocks_show(*tick_ms)))
        }
        Note::JobStarted { tick_ms, .. } => {
            (Ordinary, None, format!("{name} starts the job of {}", as_right_clocks_show(*tick_ms)))
        }
        Note::JobSkipped { tick_ms, .. } => {
            (Ordinary, None, format!("{name} skips the job of {}", as_right_clocks_show(*tick_ms)))
        }
        Note::JobEnded { tick_ms, .. } => (
            Quiet,
            None,
            format!("{name} has finished the job of {}", as_right_clocks_show(*tick_ms)),
        ),
        Note::Event { event, detail }
            if state.history().is_own_sale() && product(note).is_none() =>
        {
            return super::sale::say(name, event, detail);
        }
        Note::Event { event, detail } if product(note).is_none() => {
            (Ordinary, None, format!("{name}: {event} {detail}"))
        }
        Note::Remark { text } => (Notable, None, format!("{name}: {text}")),
        // The sentence about the grant says so.
        Note::Sharing { .. } | Note::Permitted { .. } => return None,
        Note::StockServed { .. } => {
            let (to, token) = state.history().claim_in(note)?;
            let text = match state.history().has_versions() {
                true => format!("{name} shows version {token} to {}", state.name(to)),
                false => format!("{name} issues token {token} to {}", state.name(to)),
            };
            // Under two holders, the order of the claims decides whom the store refuses.
            let has_rival =
                state.roles.clients.iter().any(|it| *it != to && state.held_by(*it).is_some());
            (if has_rival { Notable } else { Ordinary }, None, text)
        }
        note => {
            let sign =
                |cause| if cause == Freed::Evicted { Glyph::Evicted } else { Glyph::Expired };
            return Some(product(note)?.say(state, record, note)?.map_mark(sign));
        }
    };
    Some(sentence(weight, mark, text))
}

/// Why a message does not get through.
fn obstacle(state: &State<'_>, message: MessageId) -> String {
    let Envelope { from, to, .. } = state.history().message(message);
    if state.has_no_power(*to) {
        format!("reaches nobody: {} is without power", state.name(*to))
    } else if state.is_cut(*from, *to) {
        "meets the partition, and waits".to_owned()
    } else {
        "waits behind what has not got through yet".to_owned()
    }
}

/// Shows the token of a write that the store takes, or the step of its version.
fn of_write(state: &State<'_>, token: Option<u64>) -> String {
    match token.filter(|_| state.history().has_versions()) {
        Some(version) => format!(", version {version}→{}", version + 1),
        None => with_token(token),
    }
}

/// Shows `, token 7`, or nothing.
pub fn with_token(token: Option<u64>) -> String {
    token.map_or_else(String::new, |token| format!(", token {token}"))
}

/// Says of a sentence that a late message brought it about, if one did.
fn with_lateness(state: &State<'_>, record: &Record, said: Sentence) -> Sentence {
    let Some(envelope) = state.brought_by(record) else { return said };
    let long = state.history().under_way(envelope, record.at);
    if long < LATE {
        return said;
    }
    let sent_at = state.history().sent_at(envelope);
    let text = format!("{} (sent at {sent_at}, {} ago)", said.text, words::seconds(long));
    let (weight, mark) = (said.weight.max(Weight::Notable), said.mark.or(Some(Glyph::Late)));
    Sentence { weight, mark, text, ..said }
}

/// A late message of which nothing that it brought about tells.
fn late_delivery(
    state: &State<'_>,
    id: RecordId,
    record: &Record,
    message: MessageId,
) -> Option<Sentence> {
    let envelope = state.history().message(message);
    let long = state.history().under_way(envelope, record.at);
    if long < LATE || is_chatter(state, message) {
        return None;
    }
    let next = (id.0 + 1..).map(RecordId).map_while(|it| Some((it, state.history().record(it)?)));
    let mut notes = next
        .take_while(|(_, next)| next.cause == Some(id))
        .filter_map(|(place, next)| Some((place, next, state.history().note_of(next)?)));
    if notes.any(|(place, next, note)| say_note(state, place, next, note).is_some()) {
        return None;
    }
    let Envelope { message, from, .. } = envelope;
    let text = format!(
        "{} gets the {} that {} sent at {}, {} ago",
        state.name(record.node),
        message.word(),
        state.name(*from),
        state.history().sent_at(envelope),
        words::seconds(long),
    );
    Some(sentence(Weight::Ordinary, Some(Glyph::Late), text))
}

/// Orders matter more than what else is under way.
fn weight_of(state: &State<'_>, message: MessageId) -> Weight {
    match &state.history().message(message).message {
        Message::Shop(request) if request.name() != "read" => Weight::Notable,
        _ => Weight::Quiet,
    }
}

/// Whether servers say such a thing to each other all the time.
fn is_chatter(state: &State<'_>, message: MessageId) -> bool {
    state.history().message(message).message.sort() == Sort::Chatter
}

fn route(state: &State<'_>, message: MessageId) -> String {
    let Envelope { message, from, to, .. } = state.history().message(message);
    let (what, from, to) = (message.word(), state.name(*from), state.name(*to));
    format!("the {what} from {from} to {to}")
}

#[deny(clippy::wildcard_enum_match_arm)]
const fn loss(reason: LossReason) -> &'static str {
    match reason {
        LossReason::ConnectionGone => "its connection is gone",
        LossReason::SenderLostPower => "its sender has lost power",
        LossReason::GaveUp => "the kernel has given up",
        LossReason::ReceiverGone => "nobody is there to read it",
        _ => "it is lost",
    }
}
