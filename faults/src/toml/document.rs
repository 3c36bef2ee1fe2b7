//! A text, parsed: the way in to its tables, and out with its problems.

use std::ops::Range;

use ::toml::Spanned;
use ::toml::de::DeTable;

use super::problem::{Problem, Problems, quoted, shortened};
use super::table::Table;

/// A longer text gets only its first error. It is probably a file of another kind, with an error in each line.
const LONGEST_RECOVERED: usize = 64 * 1024;

/// A text that is valid TOML. Its keys and values are not checked yet.
#[derive(Debug)]
pub struct Document<'i> {
    table: Spanned<DeTable<'i>>,
    problems: Problems,
}

impl<'i> Document<'i> {
    /// Parses a text. The parser allows 80 levels of nesting. Time and memory grow with the length
    /// of the text.
    ///
    /// # Errors
    ///
    /// The text is not TOML. The errors are all that the parser could tell apart. For a text of
    /// more than 64 KiB, only the first error is returned.
    pub fn parse(text: &'i str) -> Result<Self, Vec<Problem>> {
        let first_error = match DeTable::parse(text) {
            Ok(table) => return Ok(Self { table, problems: Problems::default() }),
            Err(error) => error,
        };
        if let Some(cause) =
            look_alike(text, first_error.span().map_or(text.len(), |span| span.start))
        {
            return Err(vec![cause]);
        }
        let errors = match text.len() {
            0..=LONGEST_RECOVERED => DeTable::parse_recoverable(text).1,
            _ => vec![first_error],
        };
        // The parser skips a value that is nested too deep, and its other errors follow from that.
        let too_deep = errors.iter().position(|error| NESTED_TOO_DEEP.contains(&error.message()));
        let errors = match too_deep {
            Some(place) => &errors[place..=place],
            None => &errors,
        };
        let problems = Problems::default();
        for error in errors {
            let span = error.span().unwrap_or(text.len()..text.len());
            problems.add(syntax_problem(text, error.message(), span));
        }
        Err(problems.into_sorted())
    }

    /// Returns the top-level table.
    pub fn root(&self) -> Table<'_> {
        Table::new(String::new(), 0..0, self.table.get_ref(), &self.problems)
    }

    /// Returns all problems that were found, in the order of the text.
    pub fn into_problems(self) -> Vec<Problem> {
        self.problems.into_sorted()
    }
}

/// A character that looks like one of TOML's and is another, as word processors and web pages put it there. The parser
/// has stopped at `stop`; there or before, on the same line, is the cause.
fn look_alike(text: &str, stop: usize) -> Option<Problem> {
    let bare = |place: usize| text[place..].starts_with('\r') && !text[place..].starts_with("\r\n");
    let returns: Vec<usize> = text.match_indices('\r').map(|(place, _)| place).collect();
    if let Some(first) = returns.iter().copied().find(|place| bare(*place)) {
        let message = "the lines end with CR alone, as on old Macs".to_owned();
        let help = "save the file with LF or CRLF line ends, or run: tr '\\r' '\\n' < OLD > NEW";
        return Some(problem(
            first..first + 1,
            message,
            "the first such line end",
            help.to_owned(),
        ));
    }
    let stop = (0..=stop).rev().find(|place| text.is_char_boundary(*place)).unwrap_or(0);
    let from = text[..stop].rfind('\n').map_or(0, |end| end + 1);
    let to = text[stop..].find('\n').map_or(text.len(), |end| stop + end);
    let line = &text[from..to];
    // Within a text it is as good as any other character, unless the text never ends.
    let quotes = |part: &str| part.matches('"').count();
    let is_open = !quotes(line).is_multiple_of(2);
    let is_outside = |place: usize| is_open || quotes(&line[..place]).is_multiple_of(2);
    let is_suspect = |(place, c): &(usize, char)| kind_of(*c).is_some() && is_outside(*place);
    let (place, found) = line.char_indices().find(is_suspect)?;
    let (name, instead) = kind_of(found)?;
    let lines =
        text.lines().zip(1..).filter(|(line, _)| line.contains(|c| kind_of(c) == kind_of(found)));
    let lines: Vec<String> = lines.map(|(_, number): (_, usize)| number.to_string()).collect();
    let shown = lines.iter().take(10).cloned().collect::<Vec<_>>().join(", ");
    let more = if lines.len() > 10 { ", …" } else { "" };
    let message = format!("not TOML: there is a {name} here");
    let help = format!(
        "replace it with {instead}, here and everywhere else outside of a text: line {shown}{more}"
    );
    let start = from + place;
    Some(problem(start..start + found.len_utf8(), message, "this one", help))
}

/// Returns the name of such a character, and its replacement.
fn kind_of(character: char) -> Option<(&'static str, &'static str)> {
    match character {
        '“' | '”' | '„' | '‟' | '‘' | '’' | '‚' | '‛' | '«' | '»' => {
            Some(("typographic quotation mark", "a straight one (\")"))
        }
        '\u{a0}' | '\u{202f}' | '\u{2007}' | '\u{3000}' => {
            Some(("no-break space", "an ordinary space"))
        }
        '\u{200b}' | '\u{2060}' | '\u{feff}' => Some(("character without width", "nothing")),
        _ => None,
    }
}

fn problem(span: Range<usize>, message: String, label: &str, help: String) -> Problem {
    Problem { span, key: String::new(), message, label: label.to_owned(), help: Some(help) }
}

/// The parser's messages for keys and for values.
const NESTED_TOO_DEEP: [&str; 2] =
    ["recursion limit", "cannot recurse further; max recursion depth met"];

/// Says in other words what the parser says too briefly.
fn syntax_problem(text: &str, parser_says: &str, span: Range<usize>) -> Problem {
    let (what, expected) = parser_says.split_once(", expected ").unwrap_or((parser_says, ""));
    let there = text.get(span.clone()).unwrap_or_default();
    let (message, label, help) = match what {
        "duplicate key" => (
            format!("{} appears twice", quoted(there)),
            "the second time".to_owned(),
            Some("remove one of the two".to_owned()),
        ),
        "string values must be quoted" if there.is_empty() => {
            ("not TOML: a value is missing".to_owned(), "expected a value".to_owned(), None)
        }
        "string values must be quoted" => {
            (format!("not TOML: {what}"), format!("expected \"{}\"", shortened(there)), None)
        }
        _ if NESTED_TOO_DEEP.contains(&what) => {
            ("nested too deep".to_owned(), "expected fewer levels".to_owned(), None)
        }
        _ if expected.is_empty() => (format!("not TOML: {what}"), "here".to_owned(), None),
        _ => (format!("not TOML: {what}"), format!("expected {expected}"), None),
    };
    Problem { span, key: String::new(), message, label, help }
}
