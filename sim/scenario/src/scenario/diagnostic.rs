//! Errors of scenario files. Each error names the file, the line and the key, and says what is
//! wrong and what would be accepted.

use std::fmt;
use std::ops::Range;
use std::path::PathBuf;

use fencepost_faults::toml::Problem;
use miette::{Diagnostic, LabeledSpan, NamedSource, SourceCode};

/// Further problems are only counted, because a file of another format has thousands.
const SHOWN: usize = 20;

/// Longer lines are not shown, because a file of another format may be a single line.
const LONGEST_LINE_SHOWN: usize = 400;

/// Why a scenario file could not be used.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum ScenarioError {
    /// The file could not be read.
    #[error("cannot read `{}`: {reason}", printable(&path.display().to_string()))]
    Unreadable {
        path: PathBuf,
        /// The reason why the file could not be read.
        reason: String,
        /// Advice for the user.
        help: String,
    },
    /// The file could be read, but its content is not a valid scenario.
    #[error(transparent)]
    Invalid(#[from] InvalidScenario),
}

impl Diagnostic for ScenarioError {
    fn help<'a>(&'a self) -> Option<Box<dyn fmt::Display + 'a>> {
        match self {
            Self::Unreadable { help, .. } => Some(Box::new(help)),
            Self::Invalid(invalid) => invalid.help(),
        }
    }

    fn source_code(&self) -> Option<&dyn SourceCode> {
        match self {
            Self::Unreadable { .. } => None,
            Self::Invalid(invalid) => invalid.source_code(),
        }
    }

    fn labels(&self) -> Option<Box<dyn Iterator<Item = LabeledSpan> + '_>> {
        match self {
            Self::Unreadable { .. } => None,
            Self::Invalid(invalid) => invalid.labels(),
        }
    }

    fn related<'a>(&'a self) -> Option<Box<dyn Iterator<Item = &'a dyn Diagnostic> + 'a>> {
        match self {
            Self::Unreadable { .. } => None,
            Self::Invalid(invalid) => invalid.related(),
        }
    }
}

/// A text that is not a valid scenario, with all its problems.
#[derive(Clone, Debug)]
pub struct InvalidScenario {
    source: NamedSource<String>,
    problems: Vec<Located>,
    /// The number of problems that are not shown.
    more: usize,
}

/// A problem and its place in the text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Located {
    pub problem: Problem,
    /// The line, counted from 1.
    pub line: usize,
    /// The column in characters, counted from 1.
    pub column: usize,
    /// Whether the problem's line and its neighbours are short enough to show.
    is_shown: bool,
}

impl InvalidScenario {
    pub(super) fn new(name: &str, text: &str, mut problems: Vec<Problem>) -> Self {
        let more = problems.len().saturating_sub(SHOWN);
        problems.truncate(SHOWN);
        let problems = problems.into_iter().map(|problem| Located::new(problem, text)).collect();
        Self { source: NamedSource::new(printable(name), printable(text)), problems, more }
    }

    /// Returns the file's name as the caller gave it.
    pub fn name(&self) -> &str {
        self.source.name()
    }

    /// Returns the first twenty problems, in the order of the text.
    pub fn problems(&self) -> &[Located] {
        &self.problems
    }
}

impl Located {
    fn new(mut problem: Problem, text: &str) -> Self {
        let Range { start, end } = on_one_line(&problem.span, text);
        problem.span = start..end;
        let before = &text[..start];
        let line_start = before.rfind('\n').map_or(0, |newline| newline + 1);
        let line = before.matches('\n').count() + 1;
        let column = before[line_start..].chars().count() + 1;

        let lines_before = before[..line_start].lines().next_back();
        let mut lines_after = text[line_start..].lines();
        let around = [lines_before, lines_after.next(), lines_after.next()];
        let longest = around.into_iter().flatten().map(str::len).max().unwrap_or(0);
        Self { problem, line, column, is_shown: longest <= LONGEST_LINE_SHOWN }
    }
}

/// Limits a parser's span to one line of the text, so that a label can point at it.
fn on_one_line(span: &Range<usize>, text: &str) -> Range<usize> {
    let last = text.trim_end().char_indices().next_back().map_or(0, |(last, _)| last);
    let start = floor_boundary(text, span.start);
    if start > last {
        return last..floor_boundary(text, last + 4).min(text.trim_end().len()).max(last);
    }
    let line_end = text[start..].find('\n').map_or(text.len(), |length| start + length);
    start..floor_boundary(text, span.end).clamp(start, line_end)
}

/// Returns the start of the character that contains a byte.
fn floor_boundary(text: &str, at: usize) -> usize {
    let at = at.min(text.len());
    (0..=at).rev().find(|at| text.is_char_boundary(*at)).unwrap_or(0)
}

/// The text with a question mark for every byte that could move a terminal's cursor or change its
/// colours. Every place in it stays where it is.
fn printable(text: &str) -> String {
    let mut printable = String::with_capacity(text.len());
    let mut characters = text.chars().peekable();
    while let Some(character) = characters.next() {
        let ends_line = character == '\r' && characters.peek() == Some(&'\n');
        if !character.is_control() || ends_line || matches!(character, '\n' | '\t') {
            printable.push(character);
        } else {
            printable.extend(std::iter::repeat_n('?', character.len_utf8()));
        }
    }
    printable
}

impl fmt::Display for InvalidScenario {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = self.name();
        match self.problems.as_slice() {
            [Located { problem, line, column, is_shown }] => {
                write!(f, "{name}:{line}:{column}: {problem}")?;
                if *is_shown { Ok(()) } else { write!(f, ": {}", problem.label) }
            }
            several => write!(f, "{name}: {} problems", several.len() + self.more),
        }
    }
}

impl std::error::Error for InvalidScenario {}

impl Diagnostic for InvalidScenario {
    fn help<'a>(&'a self) -> Option<Box<dyn fmt::Display + 'a>> {
        match self.problems.as_slice() {
            [only] => only.help(),
            _ if self.more > 0 => Some(Box::new(format!("these are the first {SHOWN} problems"))),
            _ => None,
        }
    }

    fn source_code(&self) -> Option<&dyn SourceCode> {
        Some(&self.source)
    }

    fn labels(&self) -> Option<Box<dyn Iterator<Item = LabeledSpan> + '_>> {
        match self.problems.as_slice() {
            [only] => only.labels(),
            _ => None,
        }
    }

    fn related<'a>(&'a self) -> Option<Box<dyn Iterator<Item = &'a dyn Diagnostic> + 'a>> {
        match self.problems.as_slice() {
            [] | [_] => None,
            many => Some(Box::new(many.iter().map(|one| one as &dyn Diagnostic))),
        }
    }
}

impl fmt::Display for Located {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_shown {
            return self.problem.fmt(f);
        }
        let Self { problem, line, column, .. } = self;
        write!(f, "line {line}, column {column}: {problem}: {}", problem.label)
    }
}

impl std::error::Error for Located {}

impl Diagnostic for Located {
    fn help<'a>(&'a self) -> Option<Box<dyn fmt::Display + 'a>> {
        self.problem.help.as_ref().map(|help| Box::new(help) as _)
    }

    fn labels(&self) -> Option<Box<dyn Iterator<Item = LabeledSpan> + '_>> {
        if !self.is_shown {
            return None;
        }
        let (label, span) = (self.problem.label.clone(), self.problem.span.clone());
        Some(Box::new(std::iter::once(LabeledSpan::new_with_span(Some(label), span))))
    }
}
