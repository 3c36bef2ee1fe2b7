//! Quotes the commands that fencepost prints, so that they can be pasted into a shell.

use std::borrow::Cow;

/// Returns a word as a shell takes it.
pub fn quote(word: &str) -> String {
    // Every shell takes these signs as they are, though `shlex` quotes some of them.
    let is_plain = |sign: char| sign.is_ascii_alphanumeric() || "-_.=:/,".contains(sign);
    if !word.is_empty() && word.chars().all(is_plain) {
        return word.to_owned();
    }
    // No argument of a program can hold a null byte, and `shlex` refuses nothing else.
    shlex::try_quote(&word.replace('\0', "")).map(Cow::into_owned).unwrap_or_default()
}

/// Returns the option for a setting of the form `KEY=VALUE`.
pub fn set_option(setting: &str) -> String {
    format!("--set {}", quote(setting))
}
