//! Writes lines of limited width, with or without colour.

use std::borrow::Cow;
use std::fmt::{self, Write};

use anstyle::{AnsiColor, Style};
use unicode_width::UnicodeWidthStr;

use crate::judge::Level;

/// A value with a colour in a terminal.
pub trait Styled {
    fn style(self) -> Style;
}

impl Styled for Level {
    fn style(self) -> Style {
        match self {
            Self::Holds => AnsiColor::Green,
            Self::NotJudged | Self::Overlaps => AnsiColor::Yellow,
            _ => AnsiColor::Red,
        }
        .on_default()
    }
}

/// The default width of a page in terminal columns. Lines with commands can be longer.
pub const PAGE_WIDTH: usize = 100;

/// Pads the label of a paragraph to ten columns.
pub fn label(text: &str) -> String {
    format!("{text:<10}")
}

/// Returns the style of a verdict. It has the colour of its level, but is not green or amber for a
/// result without violations that the scenario does not expect.
pub fn verdict_style(level: Level, is_expected: bool) -> Style {
    let is_amiss = !is_expected && level < Level::Overlaps;
    if is_amiss { AnsiColor::Red.on_default() } else { level.style() }.bold()
}

/// Writes styled text.
pub struct Painter<'a, W> {
    pub out: &'a mut W,
    pub colour: bool,
    /// The highest width of a line, in terminal columns.
    pub width: usize,
}

impl<W: Write> Painter<'_, W> {
    pub fn plain(&mut self, text: &str) -> fmt::Result {
        self.out.write_str(text)
    }

    pub fn styled(&mut self, style: Style, text: &str) -> fmt::Result {
        if self.colour && style != Style::new() && !text.trim().is_empty() {
            write!(self.out, "{style}{text}{style:#}")
        } else {
            self.out.write_str(text)
        }
    }

    pub fn end_line(&mut self) -> fmt::Result {
        self.out.write_char('\n')
    }

    pub fn level(&mut self, level: Level) -> fmt::Result {
        self.paragraph(&label("level"), level.style(), level.as_str())
    }

    /// Writes a shell command on one line, so that it can be copied.
    pub fn command(&mut self, name: &str, command: &str) -> fmt::Result {
        let command: String = command.chars().map(printable).collect();
        writeln!(self.out, "{}{command}", label(name))
    }

    /// Writes the warnings about settings.
    pub fn warnings(&mut self, warnings: &[String]) -> fmt::Result {
        let style = AnsiColor::Yellow.on_default();
        warnings.iter().try_for_each(|warning| self.paragraph(&label("warning"), style, warning))
    }

    /// Writes a paragraph. The first line follows `first`, the other lines are indented by its
    /// width.
    pub fn paragraph(&mut self, first: &str, style: Style, text: &str) -> fmt::Result {
        let indent = first.width();
        for (number, line) in wrap(text, self.width.saturating_sub(indent)).iter().enumerate() {
            if number == 0 {
                self.plain(first)?;
            } else {
                write!(self.out, "{:indent$}", "")?;
            }
            self.styled(style, line)?;
            self.end_line()?;
        }
        Ok(())
    }
}

/// Breaks a text into lines of at most `columns` columns, at blanks if possible. Replaces control
/// characters, because they would move the cursor.
pub fn wrap(text: &str, columns: usize) -> Vec<String> {
    let words: Vec<&str> = text.split_whitespace().collect();
    let clean: String = words.join(" ").chars().map(printable).collect();
    let options = textwrap::Options::new(columns.max(2))
        .wrap_algorithm(textwrap::WrapAlgorithm::FirstFit)
        .word_splitter(textwrap::WordSplitter::NoHyphenation);
    textwrap::wrap(&clean, options).into_iter().map(Cow::into_owned).collect()
}

pub fn printable(symbol: char) -> char {
    if symbol.is_control() { char::REPLACEMENT_CHARACTER } else { symbol }
}

/// Formats a number in at most four columns: `9999`, `12k`, `18E`.
pub fn short(number: u64) -> String {
    let mut rest = number;
    for unit in ["", "k", "M", "G", "T", "P"] {
        if rest <= 999 || (unit.is_empty() && rest <= 9_999) {
            return format!("{rest}{unit}");
        }
        rest /= 1_000;
    }
    format!("{rest}E")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_is_broken_at_blanks_or_where_it_must() {
        assert_eq!(wrap("one two three", 7), ["one two", "three"]);
        assert_eq!(wrap("abcdefgh", 3), ["abc", "def", "gh"]);
        assert_eq!(wrap("a\tb\u{1b}[31m", 80), ["a b\u{fffd}[31m"]);
        assert_eq!(wrap("世界世界", 5), ["世界", "世界"]);
        assert_eq!(wrap("", 5), [""]);
    }

    #[test]
    fn large_numbers_are_shortened() {
        for (number, text) in [(0, "0"), (9_999, "9999"), (10_000, "10k"), (u64::MAX, "18E")] {
            assert_eq!(short(number), text);
        }
    }
}
