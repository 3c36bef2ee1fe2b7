//! Writes a run as a text for snapshots in tests.

use std::convert::Infallible;
use std::fmt::Write as _;

use fencepost_scenario::scenario::{Outcome, Scenario};
use fencepost_timeline::describe::{Sentence, State, Weight, is_of_record, walk};
use fencepost_timeline::paint::printable;
use fencepost_timeline::roles::Roles;
use fencepost_timeline::text::{books_line, holders_line};
use fencepost_timeline::words;
use fencepost_world::SimTime;
use fencepost_world::history::{Event, Record};

/// Returns a run as a text for snapshot tests. The text changes only if the events that it
/// describes change.
///
/// ```text
/// The title of the scenario
/// seed 7
///
/// 0.002s   buyer-1 gets lock:stock, token 1
/// 2.000s ↯ pause buyer-1 for 15s, while it believes that it holds lock:stock
/// …
/// 60.000s   the end
///
/// violated: two-holders, oversell
/// stock 1, 0 left, 2 sold: 1 oversold; 0 requests fenced off
/// up to 2 at once
/// ```
///
/// Each line has the simulated time, a sign or a blank, and a sentence, in the order of the events.
/// Signs and sentences are those of [`text()`](crate::text()). Unlike that page, the trace leaves
/// out no lines, wraps none, draws no lanes, and describes each violation in full. The width of one
/// line does not depend on the others, so a small change in a run changes few lines.
///
/// The trace leaves out values that change without a change in behaviour:
///
/// * wall time, addresses and the width of the terminal
/// * the numbers of polls, messages and events, and the digest
/// * replication offsets and ZooKeeper transaction numbers
/// * single messages that are lost or blocked, except orders and messages that a fault holds back:
///   servers behind a partition send hundreds of them
///
/// The last lines name each fault that took no effect.
///
/// ```
/// # mod fencepost { pub use fencepost_report as report; pub use fencepost_scenario::scenario; }
/// use fencepost::report;
/// use fencepost::scenario::{Recipe, Scenario};
///
/// let scenario = Scenario::default().but(|s| (s.lock, s.backend) = (Recipe::None, None));
/// let trace = report::trace(&scenario, &scenario.run(1)?);
/// assert!(trace.lines().any(|line| line.contains("✖ VIOLATION oversell: ")));
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
pub fn trace(scenario: &Scenario, outcome: &Outcome) -> String {
    let mut lines = Lines::default();
    lines.push(&scenario.title);
    lines.push(&format!("seed {}", outcome.run.seed));
    lines.push("");
    describe_run(outcome, &mut lines);
    lines.push("");
    close(outcome, &mut lines);
    lines.text
}

#[derive(Default)]
struct Lines {
    text: String,
}

impl Lines {
    fn push(&mut self, line: &str) {
        self.text.extend(line.trim_end().chars().map(printable));
        self.text.push('\n');
    }

    fn write_line(&mut self, at: SimTime, sign: &str, sentence: &str) {
        self.push(&format!("{at} {sign} {sentence}"));
    }
}

fn describe_run(outcome: &Outcome, lines: &mut Lines) {
    let history = &outcome.run.history;
    let mut violations = outcome.verdict.violations.iter().peekable();
    let Ok(()) = walk(outcome, &Roles::of(history), |state, id, record, sentences| {
        let of_record = sentences.iter().filter(|said| is_of_record(said));
        for said in of_record.filter(|said| !is_repetition(state, record, said)) {
            lines.write_line(record.at, sign(said), said.lasting());
        }
        // The page counts those of a kind after the first: one more would change all that follow.
        while let Some(found) = violations.next_if(|found| found.record <= id) {
            lines.write_line(
                record.at,
                "✖",
                &format!("VIOLATION {}: {}", found.kind, found.detail),
            );
        }
        Ok::<(), Infallible>(())
    });
    lines.write_line(SimTime::after(outcome.run.simulated).max(history.end()), " ", "the end");
}

fn sign(said: &Sentence) -> &'static str {
    said.mark.map_or(" ", |glyph| glyph.symbol())
}

/// Whether a sentence is about one message, or one connection of a Sentinel's, that does not get through: servers that
/// are cut off say so all the time.
fn is_repetition(state: &State<'_>, record: &Record, said: &Sentence) -> bool {
    let is_of_network = match record.event {
        Event::Blocked(_) | Event::Lost { .. } => true,
        Event::Connecting { .. }
        | Event::Connected(_)
        | Event::Closed(_)
        | Event::ConnectionLost { .. } => state.is_watcher(record.node),
        _ => false,
    };
    is_of_network && said.weight == Weight::Quiet
}

fn close(outcome: &Outcome, lines: &mut Lines) {
    lines.push(&match outcome.verdict.kinds() {
        kinds if kinds.is_empty() && outcome.ends_blocked() => {
            fencepost_timeline::evidence::Untested::Blocked.in_words().to_owned()
        }
        kinds if kinds.is_empty() => fencepost_timeline::evidence::no_violation(outcome),
        kinds => format!("violated: {}", words::kinds(&kinds)),
    });
    lines.push(&books_line(outcome));
    lines.push(&holders_line(outcome));
    for unjudged in &outcome.verdict.unjudged {
        lines.push(&format!("unjudged: {}: {}", unjudged.kind, unjudged.reason));
    }
    for fault in outcome.run.faults.iter().filter(|fault| !fault.fired) {
        let mut line = fault.fault.to_string();
        // Writing to a string cannot fail.
        let _ = match fault.began_at {
            None => write!(line, ": its moment never came"),
            Some(began) => write!(line, ": began at {began}, in vain"),
        };
        lines.push(&line);
    }
}

#[cfg(test)]
mod tests {
    use fencepost_core::machine::NodeId;
    use fencepost_core::message::Message;
    use fencepost_core::note::{Freed, Note};
    use fencepost_timeline::testing;
    use fencepost_world::judge::testing::{A, B, REDIS, TestRun};

    use super::*;

    #[test]
    fn a_paused_holder() {
        let scenario = testing::scenario("Asleep");
        insta::assert_snapshot!(trace(&scenario, &testing::paused_holder()));
    }

    #[test]
    fn one_of_everything() {
        insta::assert_snapshot!(trace(&testing::scenario("A medley"), &testing::medley()));
    }

    #[test]
    fn what_unrelated_messages_change_is_no_part_of_it() {
        let with_offset = |offset: u64, polls: u64| {
            let mut run = TestRun::new();
            run.stock(1).wait(A);
            for _ in 0..polls {
                let ask = run.send_command(A, REDIS, "EVALSHA");
                run.deliver(ask);
            }
            run.at_ms(5).note(REDIS, Note::Synced { master: A, full: false, offset });
            let outcome = testing::outcome(run, &[], 1);
            trace(&testing::scenario("Two offsets"), &outcome)
        };
        assert_eq!(with_offset(14, 0), with_offset(1_400, 7));
        assert!(with_offset(14, 0).contains("redis has the rest of what buyer-1 had\n"));
    }

    /// A product that has no file of its own among the products.
    #[test]
    fn servers_of_any_product_are_told_by_their_neutral_notes() {
        const DB: NodeId = NodeId(1);
        let until = |seconds: u64| Some((1_767_225_600 + seconds) * 1_000);
        let mut run = TestRun::of(&["store", "db", "buyer-1", "buyer-2"]);
        run.stock(1).wait(A).wait(B);
        let ask = run.send(A, DB, Message::Number(1));
        run.at_ms(1).deliver(ask).granted_until(DB, "lease-7", false, until(10)).acquire(A, None);
        let renew = run.at_ms(4_000).send(A, DB, Message::Number(2));
        run.deliver(renew).granted_until(DB, "lease-7", false, until(14));
        run.at_ms(14_000).freed(DB, "lease-7", Freed::Expired);
        let ask = run.send(B, DB, Message::Number(1));
        run.deliver(ask).granted_until(DB, "lease-8", true, until(24));
        let release = run.at_ms(15_000).release(A).send(A, DB, Message::Number(3));
        run.deliver(release).freed(DB, "lease-8", Freed::Released);
        run.at_ms(16_000).granted(DB, "somebody", false).freed(DB, "somebody", Freed::Released);
        let event = Note::Event { event: "compacted", detail: "up to revision 7".into() };
        run.note(DB, event);
        let outcome = testing::outcome(run, &[], 20);
        insta::assert_snapshot!(trace(&testing::scenario("Any database"), &outcome), @r"
        Any database
        seed 7

        0.000s   store opens with 1 item
        0.000s   buyer-1 waits for lock:stock
        0.000s   buyer-2 waits for lock:stock
        0.001s   db grants lock:stock to buyer-1 until 10.000s
        0.001s   buyer-1 gets lock:stock
        4.000s   db lets buyer-1 keep lock:stock until 14.000s
        14.000s ∅ the lease of buyer-1 on lock:stock runs out on db, yet buyer-1 believes that it holds it
        14.000s   db grants a share of lock:stock to buyer-2 until 24.000s
        15.000s   buyer-1 releases lock:stock
        15.000s   db takes lock:stock from buyer-2, because buyer-1 asks
        15.000s ✖ VIOLATION foreign-release: a release that buyer-1 sent at 15.000s removed lock:stock from db: it was buyer-2's, granted at 14.000s
        16.000s   db grants lock:stock to somebody
        16.000s   db has lock:stock back from somebody
        16.000s   db: compacted up to revision 7
        20.000s   the end

        violated: foreign-release
        stock 1, 1 left, 0 sold: 0 oversold; 0 requests fenced off
        never more than 1 at once
        unjudged: stuck-lock: that takes more than 69s without a fault; the longest such time was 20.000s
        ");
    }

    #[test]
    fn a_control_character_does_not_break_a_line() {
        let mut run = TestRun::new();
        run.note(A, Note::Remark { text: "one\ntwo\u{1b}[31m".into() });
        let outcome = testing::outcome(run, &[], 1);
        let trace = trace(&testing::scenario("Three\nlines"), &outcome);
        assert!(trace.starts_with("Three\u{fffd}lines\nseed 7\n\n"), "{trace}");
        assert!(trace.contains("0.000s   buyer-1: one\u{fffd}two\u{fffd}[31m\n"), "{trace}");
    }

    #[test]
    fn a_fault_that_came_to_nothing_is_named() {
        let mut outcome = testing::paused_holder();
        (outcome.run.faults[0].began_at, outcome.run.faults[0].fired) = (None, false);
        let trace = trace(&testing::scenario("Awake"), &outcome);
        assert!(
            trace.ends_with("\npause buyer-1 at 2s for 15s: its moment never came\n"),
            "{trace}"
        );
    }
}
