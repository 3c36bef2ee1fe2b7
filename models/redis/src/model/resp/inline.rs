//! Inline commands: words on a line, with quotes as in a shell. Source: `sds.c`, `sdssplitargs`.

use bytes::Bytes;

/// Splits a line into words; `None` when a quote is not closed, or not followed by a space.
pub(super) fn split(line: &[u8]) -> Option<Vec<Bytes>> {
    // Redis reads a C string: the line ends at a zero byte.
    let mut rest = line.split(|byte| *byte == 0).next().unwrap_or(line);
    let mut words = Vec::new();
    loop {
        while let [b' ' | b'\t'..=b'\r', after @ ..] = rest {
            rest = after;
        }
        if rest.is_empty() {
            return Some(words);
        }
        let (word, after) = take_word(rest)?;
        words.push(Bytes::from(word));
        rest = after;
    }
}

/// The word that the line begins with, and what follows it.
fn take_word(mut rest: &[u8]) -> Option<(Vec<u8>, &[u8])> {
    let mut word = Vec::new();
    loop {
        match rest {
            [] | [b' ' | b'\n' | b'\r' | b'\t', ..] => return Some((word, rest)),
            [quote @ (b'"' | b'\''), after @ ..] => {
                return take_quoted(word, *quote, after).and_then(closed);
            }
            [byte, after @ ..] => {
                word.push(*byte);
                rest = after;
            }
        }
    }
}

/// A closing quote must be the end of the word.
fn closed((word, rest): (Vec<u8>, &[u8])) -> Option<(Vec<u8>, &[u8])> {
    rest.first().is_none_or(|byte| matches!(byte, b' ' | b'\t'..=b'\r')).then_some((word, rest))
}

/// Adds the text before the closing `quote` to the word. Also returns what follows that quote.
fn take_quoted(mut word: Vec<u8>, quote: u8, mut rest: &[u8]) -> Option<(Vec<u8>, &[u8])> {
    while *rest.first()? != quote {
        let (byte, width) = escape(quote, rest).unwrap_or((rest[0], 1));
        word.push(byte);
        rest = &rest[width..];
    }
    Some((word, &rest[1..]))
}

/// The value and the width of the escape sequence that the text begins with, if there is one.
fn escape(quote: u8, text: &[u8]) -> Option<(u8, usize)> {
    const CONTROLS: [(u8, u8); 5] = [(b'a', 7), (b'b', 8), (b't', 9), (b'n', 10), (b'r', 13)];
    let [b'\\', name, ..] = *text else { return None };
    if quote == b'\'' {
        return (name == quote).then_some((quote, 2));
    }
    let control = CONTROLS.iter().find(|(letter, _)| *letter == name);
    hex_escape(text).or(Some((control.map_or(name, |(_, byte)| *byte), 2)))
}

fn hex_escape(text: &[u8]) -> Option<(u8, usize)> {
    let [b'\\', b'x', high, low, ..] = *text else { return None };
    let digit = |byte: u8| char::from(byte).to_digit(16);
    Some((u8::try_from(digit(high)? * 16 + digit(low)?).ok()?, 4))
}
