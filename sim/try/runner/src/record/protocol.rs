//! The words by which a program says whether it has the lock. They count anywhere in a line and
//! in any letter case, because loggers add prefixes, colours and JSON.

use crate::readable::{readable, without_colours};

const NAME: &str = "fencepost";

/// The characters that can stand between the words: blanks, and the quotes of JSON, escaped or not.
const FILLERS: [char; 5] = [' ', '\t', '"', '\'', '\\'];

/// The state of the lock, as a program reports it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Line {
    /// It has the lock.
    Acquired {
        /// The fencing token of the grant.
        token: Option<u64>,
    },
    /// It has given the lock back.
    Released,
    /// It has learned that it lost the lock.
    Lost,
}

/// Returns what a line says, in its order. Ordinary output has none.
///
/// # Errors
///
/// The line has `fencepost:` and none of the words. The error names the accepted words.
pub fn read(line: &str) -> Result<Vec<Line>, String> {
    // JSON writes the begin of a colour in this way.
    let text = without_colours(&line.to_ascii_lowercase().replace("\\u001b", "\u{1b}"));
    let said = text.match_indices(NAME).filter(|(at, _)| !is_source_code(&text[..*at]));
    let said: Vec<&str> =
        said.filter_map(|(at, _)| after_colon(&text[at + NAME.len()..])).collect();
    let lines: Vec<Line> = said.iter().filter_map(|rest| meaning(rest)).collect();
    if lines.is_empty() && !said.is_empty() {
        return Err(format!(
            "`{}` is no line of the protocol (expected `fencepost: acquired`, `fencepost: acquired \
             token=12`, `fencepost: released` or `fencepost: lost`)",
            readable(line)
        ));
    }
    Ok(lines)
}

/// Whether the words follow this text in a traceback, which shows the call that prints them.
fn is_source_code(before: &str) -> bool {
    let is_argument = ["(\"", "('", "(`", "(f\"", "(f'"].iter().any(|end| before.ends_with(end));
    is_argument && before.starts_with([' ', '\t', '│', '>'])
}

fn after_colon(text: &str) -> Option<&str> {
    Some(text.trim_start_matches(FILLERS).strip_prefix(':')?.trim_start_matches(FILLERS))
}

fn meaning(text: &str) -> Option<Line> {
    // A print without a newline runs into the next one.
    let text = text.split(NAME).next()?;
    match first_word(text) {
        ("released", _) => Some(Line::Released),
        ("lost", _) => Some(Line::Lost),
        ("acquired", rest) => match first_word(
            rest.trim_start_matches(|c| FILLERS.contains(&c) || ",;([".contains(c)),
        ) {
            ("token", rest) => {
                let value = rest.trim_start_matches(|c| FILLERS.contains(&c) || "=:".contains(c));
                Some(Line::Acquired { token: Some(first_word(value).0.parse().ok()?) })
            }
            _ => Some(Line::Acquired { token: None }),
        },
        _ => None,
    }
}

fn first_word(text: &str) -> (&str, &str) {
    text.split_at(text.find(|c: char| !c.is_alphanumeric() && c != '_').unwrap_or(text.len()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_words_count_anywhere_in_a_line() {
        let acquired = |token| Line::Acquired { token };
        for (line, expected) in [
            ("fencepost: acquired", acquired(None)),
            ("  fencepost: acquired token=12\r", acquired(Some(12))),
            ("fencepost: released", Line::Released),
            ("fencepost: lost", Line::Lost),
            ("....fencepost: acquired", acquired(None)),
            (
                "[12:00:01: WARNING/ForkPoolWorker-1] Fencepost: ACQUIRED Token=7 (job 3)",
                acquired(Some(7)),
            ),
            ("INFO:fencepost:fencepost: released", Line::Released),
            (r#"{"msg": "fencepost: acquired token=12", "pid": 3}"#, acquired(Some(12))),
            (r#"{"event": "fencepost: acquired", "token": 12}"#, acquired(Some(12))),
            (r#"{"fencepost":"released"}"#, Line::Released),
            (r#"{"msg":"\u001b[32mfencepost:\u001b[0m lost\n"}"#, Line::Lost),
            (
                "\u{1b}]0;title\u{7}\u{1b}[1;32mfencepost:\u{1b}]8;;link\u{1b}\\\u{1b}[0m acquired \u{1b}[36mtoken\u{1b}[0m=\u{1b}[35m3\u{1b}[0m",
                acquired(Some(3)),
            ),
            ("größe İ fencepost:acquired.", acquired(None)),
        ] {
            assert_eq!(read(line), Ok(vec![expected]), "{line}");
        }
        assert_eq!(
            read("fencepost: releasedfencepost: acquired"),
            Ok(vec![Line::Released, acquired(None)])
        );
    }

    #[test]
    fn other_output_says_nothing() {
        for line in [
            "",
            "acquired",
            "fencepost acquired",
            "/opt/fencepost/a.py",
            r#"    print("fencepost: acquired")"#,
        ] {
            assert_eq!(read(line), Ok(Vec::new()), "{line}");
        }
    }

    #[test]
    fn a_misspelt_line_is_answered_with_the_right_ones() {
        for line in
            ["fencepost: aquired", "fencepost: acquired token=x", "fencepost: acquiredtoken=1"]
        {
            let error = read(line).unwrap_err();
            assert!(
                error.contains(line) && error.contains("fencepost: acquired token=12"),
                "{error}"
            );
        }
        let error =
            read(&format!("fencepost: \u{1b}[2J\u{202e}{}", "x".repeat(9_999))).unwrap_err();
        assert!(
            !error.contains(['\u{1b}', '\u{202e}']) && !error.contains("2J") && error.len() < 1_000,
            "{error}"
        );
    }
}
