//! Short texts: counts, durations, kinds of violations, the target of a fault.

use std::borrow::Cow;
use std::time::Duration;

use fencepost_faults::Action;

use crate::judge::ViolationKind;
use crate::world::SimTime;
pub use crate::world::words::count;

/// Says what [`Waits::idle`](crate::judge::Waits::idle) measures. `None` for less than a second:
/// every lock needs some time to go from one client to the next.
pub fn idle(longest: Duration) -> Option<String> {
    (longest >= Duration::from_secs(1)).then(|| {
        let longest = seconds(longest);
        format!("for up to {longest}, clients waited, none held the lock, and no fault was active")
    })
}

/// Formats seconds with three decimal places, like [`SimTime`].
pub fn seconds(duration: Duration) -> String {
    SimTime::after(duration).to_string()
}

/// Lists kinds of violations: `two-holders, oversell`.
pub fn kinds<'k>(kinds: impl IntoIterator<Item = &'k ViolationKind>) -> String {
    kinds.into_iter().map(|kind| kind.as_str()).collect::<Vec<_>>().join(", ")
}

/// Returns a word as a shell takes it.
pub fn in_shell(word: &str) -> String {
    // Every shell takes these signs as they are, though `shlex` quotes some of them.
    let is_plain = |sign: char| sign.is_ascii_alphanumeric() || "-_.=:/,".contains(sign);
    if !word.is_empty() && word.chars().all(is_plain) {
        return word.to_owned();
    }
    shlex::try_quote(word).map_or_else(|_| word.to_owned(), Cow::into_owned)
}

/// Returns the first `most` characters of a text, with an ellipsis if the text is longer.
pub fn cut(text: &str, most: usize) -> String {
    match text.char_indices().nth(most) {
        Some((place, _)) => format!("{}…", &text[..place]),
        None => text.to_owned(),
    }
}

/// Returns the target of a fault: `buyer-1`, `buyer-1 | redis`, `redis -> buyer-2`.
pub fn target(action: &Action) -> String {
    action.target()
}
