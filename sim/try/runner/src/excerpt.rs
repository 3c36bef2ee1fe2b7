//! Picks the lines of a long output that say why its program has failed.
//!
//! Python prints the message of an error after its trace. Ruby, Java and Node print it before.

use fencepost_try_logic::log::{CopyReport, LAST_LINES};

/// An excerpt has so many lines from the start of the output, and so many before a trace.
const FIRST_LINES: usize = 5;

const GAP: &str = "…";

/// Returns the first lines, the `last` ones, and the message of a trace that reaches into those.
pub fn excerpt<'l>(lines: &[&'l str], last: usize) -> Vec<&'l str> {
    let end = lines.len().saturating_sub(last);
    let trace = lines[..end].iter().rposition(|it| !is_frame(it)).map_or(0, |it| it + 1);
    let message = trace.saturating_sub(FIRST_LINES)..=trace;
    let has_trace = lines.get(end).is_some_and(|it| is_frame(it));
    let is_shown = |at: usize| at < FIRST_LINES || has_trace && message.contains(&at) || at >= end;
    let line =
        |at: usize| if is_shown(at) { Some(lines[at]) } else { is_shown(at - 1).then_some(GAP) };
    (0..lines.len()).filter_map(line).collect()
}

pub fn of_copy(copy: &CopyReport) -> Vec<&str> {
    let all = copy.output.iter().chain(&copy.last_output);
    excerpt(&Vec::from_iter(all.map(|it| it.text.as_str())), LAST_LINES)
}

/// A frame is indented, or begins with a file and a line.
fn is_frame(line: &str) -> bool {
    let mut parts = line.split(' ').next().unwrap_or_default().split(':');
    line.starts_with(' ')
        || parts.next().is_some_and(|it| it.contains(['/', '.']))
            && parts.next().is_some_and(|it| it.parse::<u32>().is_ok())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_message_of_a_long_trace_stays_after_other_output() {
        for frame in ["    at Shop.main", "/app/shop.rb:7:in `sell'"] {
            let lines = [&["log"; 99][..], &["the cause"], &[frame; 99], &["end"]].concat();
            let expected =
                [&["log"; 5][..], &[GAP], &["log"; 4], &["the cause", frame, GAP, frame, "end"]];
            assert_eq!(excerpt(&lines, 2), expected.concat());
        }
        assert_eq!(excerpt(&["a", "b"], 1), ["a", "b"]);
    }
}
