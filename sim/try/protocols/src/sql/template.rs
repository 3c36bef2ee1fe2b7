//! Writes a statement for people: on one line, with its parameters, and without secrets.

use super::Parameter;
use super::tokens::{Kind, Token};
use crate::secrecy::Secrecy;
use crate::text::{self, HIDDEN, MOST_CHARACTERS};

#[derive(Default)]
pub struct Template {
    text: String,
    gaps: Vec<Gap>,
    /// The literals that the text leaves out.
    secrets: Vec<String>,
}

struct Gap {
    place: usize,
    parameter: usize,
    secrecy: Secrecy,
}

impl Template {
    /// `secrecies` has that of each token.
    pub fn new(tokens: &[Token<'_>], secrecies: &[Secrecy]) -> Self {
        let mut template = Self::default();
        template.add(tokens, secrecies);
        // The columns of an ORM would leave no room for the table and the condition.
        if template.text.len() > MOST_CHARACTERS
            && tokens[0].is("select")
            && let Some(from) = outer_from(tokens)
        {
            template = Self { text: "SELECT …".to_owned(), ..Self::default() };
            template.add(&tokens[from..], &secrecies[from..]);
        }
        template
    }

    /// Whether an error that quotes the statement could show a secret.
    pub fn has_secret(&self) -> bool {
        !self.secrets.is_empty() || self.gaps.iter().any(|it| it.secrecy == Secrecy::Certain)
    }

    fn add(&mut self, tokens: &[Token<'_>], secrecies: &[Secrecy]) {
        for (token, &secrecy) in tokens.iter().zip(secrecies) {
            if self.text.len() + self.gaps.len() > 4 * MOST_CHARACTERS {
                return self.text.push('…');
            }
            if token.follows_space && !(self.text.is_empty() && self.gaps.is_empty()) {
                self.text.push(' ');
            }
            let value = || text::value(token.content().as_bytes());
            match token.kind {
                Kind::Text(_) | Kind::Number
                    if secrecy != Secrecy::None && secrecy.covers(&value()) =>
                {
                    self.text += HIDDEN;
                    self.secrets.push(value());
                }
                Kind::Parameter(at) => {
                    self.gaps.push(Gap { place: self.text.len(), parameter: at.into(), secrecy })
                }
                Kind::Text(_) => self.text += &quoted(&value()),
                Kind::QuotedName => self.text += &text::line(&token.content()),
                _ => self.text += &text::line(token.raw),
            }
        }
    }

    /// Returns the text, and the secrets that it leaves out.
    pub fn filled(&self, parameters: &[Parameter]) -> (String, Vec<String>) {
        let (mut filled, mut done, mut secrets) = (String::new(), 0, self.secrets.clone());
        for &Gap { place, parameter, secrecy } in &self.gaps {
            filled += &self.text[done..place];
            done = place;
            match parameters.get(parameter) {
                None => filled.push('?'),
                Some(None) => filled += text::NULL,
                Some(Some(value)) if secrecy.covers(value) => {
                    filled += HIDDEN;
                    secrets.push(value.clone());
                }
                Some(Some(value)) if needs_no_quotes(value) => filled += value,
                Some(Some(value)) => filled += &quoted(value),
            }
        }
        (text::line(&(filled + &self.text[done..])), secrets)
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
