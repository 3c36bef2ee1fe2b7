//! Divides SQL into tokens, and leaves out its comments. Any text has tokens.
//!
//! Sources: PostgreSQL's "Lexical Structure", and MySQL's "Language Structure".

use super::{Dialect, Syntax};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Word,
    QuotedName,
    /// A string. The flag says whether a backslash escapes in it.
    Text(bool),
    Number,
    /// The parameters count from 0.
    Parameter(u16),
    Symbol,
}

#[derive(Clone, Copy, Debug)]
pub struct Token<'a> {
    pub kind: Kind,
    /// Its text with its quotes.
    pub raw: &'a str,
    pub follows_space: bool,
}

impl Token<'_> {
    pub fn is(&self, text: &str) -> bool {
        self.raw.eq_ignore_ascii_case(text)
    }

    pub fn is_any(&self, texts: &[&str]) -> bool {
        texts.iter().any(|it| self.is(it))
    }

    /// Returns a string or a name without its quotes and escapes.
    pub fn content(&self) -> String {
        let Some(start) = self.raw.find(['\'', '"', '`', '$']).filter(|_| self.kind != Kind::Word)
        else {
            return self.raw.to_owned();
        };
        if let Some(tag) = dollar_tag(self.raw) {
            let inner = &self.raw[tag.len()..];
            return inner.strip_suffix(tag).unwrap_or(inner).to_owned();
        }
        let mut characters = self.raw[start..].chars();
        let (quote, mut content) = (characters.next(), String::new());
        while let Some(character) = characters.next() {
            content.extend(match character {
                '\\' if self.kind == Kind::Text(true) => characters.next().map(|it| match it {
                    'n' => '\n',
                    'r' => '\r',
                    't' => '\t',
                    '0' => '\0',
                    other => other,
                }),
                _ if Some(character) == quote => characters.next(),
                _ => Some(character),
            });
        }
        content
    }
}

pub struct Tokens<'a> {
    rest: &'a str,
    syntax: Syntax,
    question_marks: u16,
    is_in_executable_comment: bool,
    awaits_name: bool,
}

impl<'a> Tokens<'a> {
    pub const fn new(sql: &'a str, syntax: Syntax) -> Self {
        Self {
            rest: sql,
            syntax,
            question_marks: 0,
            is_in_executable_comment: false,
            awaits_name: false,
        }
    }

    /// Returns the length of the space or the comment that comes next.
    fn gap(&mut self) -> usize {
        let (is_mysql, bytes) = (self.syntax.dialect == Dialect::Mysql, self.rest.as_bytes());
        let line = || memchr::memchr(b'\n', bytes).unwrap_or(bytes.len());
        match bytes {
            [0..=b' ', ..] => 1,
            [b'#', ..] if is_mysql => line(),
            // MySQL reads `1--1` as a sum.
            [b'-', b'-', b'!'..=0xff, ..] if is_mysql => 0,
            [b'-', b'-', ..] => line(),
            // The server runs what stands in such a comment, after the number of a version.
            [b'/', b'*', b'!', rest @ ..] | [b'/', b'*', b'M', b'!', rest @ ..] if is_mysql => {
                self.is_in_executable_comment = true;
                bytes.len() - rest.len() + run(rest, |it| it.is_ascii_digit())
            }
            [b'*', b'/', ..] if std::mem::take(&mut self.is_in_executable_comment) => 2,
            [b'/', b'*', ..] => comment(bytes, !is_mysql),
            _ => 0,
        }
    }

    fn token(&mut self) -> Option<(Kind, usize)> {
        let Syntax { dialect, has_backslashes, has_quoted_names } = self.syntax;
        let (is_mysql, bytes) = (dialect == Dialect::Mysql, self.rest.as_bytes());
        let text = |prefix: usize, escapes| {
            (Kind::Text(escapes), prefix + quoted(&bytes[prefix..], escapes))
        };
        Some(match bytes {
            [] => return None,
            [b'\'', ..] => text(0, has_backslashes),
            [b'e' | b'E', b'\'', ..] if !is_mysql => text(1, true),
            [b'n' | b'N' | b'x' | b'X' | b'b' | b'B', b'\'', ..] => text(1, has_backslashes),
            // MySQL does not tell whether `ANSI_QUOTES` is on. Where a table stands, it must be.
            [b'"', ..] if !has_quoted_names && !self.awaits_name => text(0, has_backslashes),
            [b'"' | b'`', ..] => (Kind::QuotedName, quoted(bytes, false)),
            [b'?', ..] if is_mysql => {
                let at = self.question_marks;
                self.question_marks = at.saturating_add(1);
                (Kind::Parameter(at), 1)
            }
            [b'$', b'0'..=b'9', ..] if !is_mysql => {
                let end = 1 + run(&bytes[1..], |it| it.is_ascii_digit());
                let number: u16 = self.rest[1..end].parse().unwrap_or(0);
                (Kind::Parameter(number.wrapping_sub(1)), end)
            }
            [b'$', ..] if !is_mysql => dollar_tag(self.rest).map_or((Kind::Symbol, 1), |tag| {
                let end = self.rest[tag.len()..].find(tag);
                (Kind::Text(false), end.map_or(bytes.len(), |it| it + 2 * tag.len()))
            }),
            [b'0'..=b'9', ..] | [b'.', b'0'..=b'9', ..] => {
                (Kind::Number, run(bytes, |it| is_of_word(it) || it == b'.'))
            }
            [first, ..] if is_of_word(*first) => (Kind::Word, run(bytes, is_of_word)),
            [b':', b':' | b'=', ..] | [b'<' | b'>' | b'!', b'=', ..] | [b'|', b'|', ..] => {
                (Kind::Symbol, 2)
            }
            _ => (Kind::Symbol, 1),
        })
    }
}

impl<'a> Iterator for Tokens<'a> {
    type Item = Token<'a>;

    fn next(&mut self) -> Option<Token<'a>> {
        let mut follows_space = false;
        while let length @ 1.. = self.gap() {
            (self.rest, follows_space) = (&self.rest[length..], true);
        }
        let (kind, length) = self.token()?;
        let (raw, rest) = self.rest.split_at(length);
        let token = Token { kind, raw, follows_space };
        self.rest = rest;
        self.awaits_name =
            !self.syntax.has_quoted_names && token.is_any(&["from", "into", "update", "join", "."]);
        Some(token)
    }
}

const fn is_of_word(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b'$' | 0x80..)
}

fn run(bytes: &[u8], belongs: impl Fn(u8) -> bool) -> usize {
    bytes.iter().position(|it| !belongs(*it)).unwrap_or(bytes.len())
}

/// Returns the `$tag$` with which the text starts.
fn dollar_tag(text: &str) -> Option<&str> {
    let length = run(text.strip_prefix('$')?.as_bytes(), |it| is_of_word(it) && it != b'$');
    text.get(..length + 2).filter(|it| it.ends_with('$'))
}

fn quoted(bytes: &[u8], has_backslashes: bool) -> usize {
    let (quote, mut at) = (bytes[0], 1);
    let escape = if has_backslashes { b'\\' } else { quote };
    while let Some(found) = bytes.get(at..).and_then(|it| memchr::memchr2(quote, escape, it)) {
        at += found;
        if bytes[at] == quote && bytes.get(at + 1) != Some(&quote) {
            return at + 1;
        }
        at += 2;
    }
    bytes.len()
}

fn comment(bytes: &[u8], can_nest: bool) -> usize {
    let (mut depth, mut at) = (1, 2);
    while depth > 0 && at < bytes.len() {
        (depth, at) = match bytes[at..] {
            [b'*', b'/', ..] => (depth - 1, at + 2),
            [b'/', b'*', ..] if can_nest => (depth + 1, at + 2),
            _ => (depth, at + 1),
        };
    }
    at
}
