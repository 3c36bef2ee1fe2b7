//! Writes a statement for people: on one line, with its parameters, and without passwords.

use super::Parameter;
use super::tokens::{Kind, Token};
use crate::text::{self, HIDDEN, MOST_CHARACTERS};

pub struct Template {
    text: String,
    /// The place in the text and the number of each parameter.
    gaps: Vec<(usize, usize)>,
}

/// Whether any string or parameter of this statement may be a password.
pub fn has_password(tokens: &[Token<'_>]) -> bool {
    // A query may name such a column only to read it, as each query for Django's users does.
    let is_query = tokens.first().is_some_and(|it| it.is("select"));
    tokens.iter().enumerate().any(|(at, token)| match token.kind {
        Kind::Word | Kind::QuotedName if text::names_password(token.raw) => {
            let ends_item = |it: &Token<'_>| it.is_any(&[",", "as", "from"]);
            !is_query || !tokens.get(at + 1).is_none_or(ends_item)
        }
        Kind::Word => token.is("identified"),
        Kind::Text(_) => {
            let is_identified = |it: &[u8]| it.eq_ignore_ascii_case(b"identified ");
            text::names_password(token.raw) || token.raw.as_bytes().windows(11).any(is_identified)
        }
        _ => false,
    })
}

impl Template {
    pub fn new(tokens: &[Token<'_>], has_password: bool) -> Self {
        let mut template = Self { text: String::new(), gaps: Vec::new() };
        template.add(tokens, has_password);
        // The columns of an ORM would leave no room for the table and the condition.
        if template.text.len() > MOST_CHARACTERS
            && tokens[0].is("select")
            && let Some(from) = outer_from(tokens)
        {
            template = Self { text: "SELECT …".to_owned(), gaps: Vec::new() };
            template.add(&tokens[from..], has_password);
        }
        template
    }

    fn add(&mut self, tokens: &[Token<'_>], has_password: bool) {
        for token in tokens {
            if self.text.len() + self.gaps.len() > 4 * MOST_CHARACTERS {
                return self.text.push('…');
            }
            if token.follows_space && !(self.text.is_empty() && self.gaps.is_empty()) {
                self.text.push(' ');
            }
            match token.kind {
                Kind::Text(_) | Kind::Parameter(_) if has_password => self.text.push_str(HIDDEN),
                Kind::Parameter(at) => self.gaps.push((self.text.len(), at.into())),
                Kind::Text(_) => self.text += &quoted(&text::value(token.content().as_bytes())),
                Kind::QuotedName => self.text += &text::line(&token.content()),
                _ => self.text += &text::line(token.raw),
            }
        }
    }

    pub fn filled(&self, parameters: &[Parameter]) -> String {
        let (mut filled, mut done) = (String::new(), 0);
        for &(place, at) in &self.gaps {
            filled += &self.text[done..place];
            done = place;
            match parameters.get(at) {
                None => filled.push('?'),
                Some(None) => filled += text::NULL,
                Some(Some(value)) if needs_no_quotes(value) => filled += value,
                Some(Some(value)) => filled += &quoted(value),
            }
        }
        text::line(&(filled + &self.text[done..]))
    }
}

fn outer_from(tokens: &[Token<'_>]) -> Option<usize> {
    let mut depth = 0_isize;
    tokens.iter().position(|it| {
        depth += isize::from(it.is("(")) - isize::from(it.is(")"));
        depth == 0 && it.is("from")
    })
}

fn needs_no_quotes(value: &str) -> bool {
    let is_digits = |it: &str| !it.is_empty() && it.bytes().all(|it| it.is_ascii_digit());
    matches!(value, "true" | "false")
        || value.strip_prefix('-').unwrap_or(value).splitn(2, '.').all(is_digits)
}

fn quoted(value: &str) -> String {
    format!("'{}'", value.replace('\'', "''"))
}
