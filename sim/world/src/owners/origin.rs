//! Finds the first sender of a message that has come through a proxy, such as a pooler.

use crate::history::{Envelope, History, MessageId};

/// Returns a message, or the original if a proxy has only passed it on.
#[inline]
pub fn original(history: &History, message: MessageId) -> &Envelope {
    let envelope = history.message(message);
    if !envelope.message.is_passed_on() {
        return envelope;
    }
    let earlier = history.record(envelope.sent).and_then(|sent| history.brought_by(sent));
    earlier.map_or(envelope, |earlier| history.message(earlier))
}
