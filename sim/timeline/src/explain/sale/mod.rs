//! Tells a user's own sale: its setup, its requests with their replies, the faults, and the check that fails.
//!
//! It tells the run that it gets. `Scenario::with_needed_requests` makes one with few requests.
//!
//! ```text
//! calls    words each command and transaction     chosen   the requests that are shown, if there are many
//! lost     proves that a server has lost a write  servers  the faults, and what the servers do about them
//! stale    proves that a read of ZooKeeper is stale
//! ```

mod calls;
mod chosen;
mod lost;
mod servers;
mod stale;

use fencepost_core::lean::Order as _;
use fencepost_scenario::own::sale::requests::{self, Request, noted};

use self::calls::Call;
use super::rows::Row;
use super::{Command, Explanation, Told};
use crate::judge::{Level, Violation};
use crate::scenario::{Outcome, Scenario};
use crate::story::steps::{Arrow, Fate, Need, Spot, Step, Tone};
use crate::words::{capitalised, count, cut};
use crate::world::history::{History, RecordId};
use crate::world::sale::events::{CHECK_BEGINS, CHECK_FAILS, SETUP_ENDS};

/// A request, the setup or a check shows its first and its last calls up to this number.
const MOST_CALLS: usize = 12;
const LONGEST_MESSAGE: usize = 300;

pub struct Line {
    pub step: Step,
    /// The call of the step, and the sentence that a diagram has beside its arrow.
    call: Option<(Command, String)>,
}

impl Line {
    fn new(history: &History, record: RecordId, need: Need, text: &str) -> Self {
        let at = history.record(record).map_or(history.end(), |it| it.at);
        let is_name = history.nodes.iter().any(|it| text.split([' ', ':']).next() == Some(it));
        let text = if is_name { text.to_owned() } else { capitalised(text) };
        Self { step: Step::new(record, at, need, text), call: None }
    }

    fn with_tone(mut self, tone: Tone) -> Self {
        self.step.tone = tone;
        self
    }
}

impl Explanation {
    pub(super) fn of_sale(outcome: &Outcome) -> Self {
        let lines = lines(outcome);
        let row = |Line { step, .. }: &Line| Row {
            at: Some(step.at),
            tone: Some(step.tone),
            fault: step.fault,
            ..Row::below(step.record, step.text.clone())
        };
        let told = |Line { mut step, call }| {
            let (command, text) = call.unzip();
            step.text = text.unwrap_or(step.text);
            Told { step, commands: Vec::from_iter(command), of_servers: None }
        };
        let mut it = Self {
            advice: None,
            syntax: Default::default(),
            rows: lines.iter().map(row).collect(),
            told: lines.into_iter().map(told).collect(),
            cause: None,
            effect: None,
            further: Vec::new(),
            level: Level::of(outcome.verdict.kinds()),
            named: Vec::new(),
            timing: Vec::new(),
            needless: Vec::new(),
            needs: Vec::new(),
        };
        let in_words = |it: &Violation| result(&outcome.run.history, Some(it)).step.text;
        it.mark_violations(outcome, outcome.verdict.violations.first(), &in_words);
        it
    }
}

/// Returns the steps up to the first violation.
pub fn lines(outcome: &Outcome) -> Vec<Line> {
    let (history, details) = (&outcome.run.history, outcome.details_of_sale());
    let (requests, violation) = (requests::all(history), outcome.verdict.violations.first());
    let calls = calls::all(history, &requests, &details);
    let shown = chosen::requests(history, &requests, &calls, violation.map_or("", |it| &it.detail));
    let of_test = |from: RecordId, to: RecordId| {
        let own = calls.iter().filter(|it| it.request.is_none() && (from..to).contains(&it.sent));
        own.collect()
    };
    let opens = noted(history, SETUP_ENDS).next().map_or(RecordId(0), |it| it.0);
    let mut parts: Vec<(&str, Vec<&Call>)> = vec![("the setup", of_test(RecordId(0), opens))];
    for place in &shown {
        let own = calls.iter().filter(|it| it.request == Some(*place));
        parts.push((history.name(requests[*place].client), own.collect()));
    }
    if let Some(failed) = violation
        && let Some((begin, _)) =
            noted(history, CHECK_BEGINS).filter(|it| it.0 < failed.record).last()
    {
        parts.push(("the check", of_test(begin, failed.record)));
    }
    let (mut told, mut gaps) = (Vec::new(), Vec::new());
    for (who, all) in parts {
        let kept = ends(all.clone());
        let others =
            Vec::from_iter(all.iter().filter(|it| kept.iter().all(|kept| kept.sent != it.sent)));
        gaps.extend(others.last().map(|last| {
            let number = count(others.len() as u64, "other call", "other calls");
            Line::new(history, last.record, Need::Detail, &format!("Not shown: {number} of {who}."))
        }));
        told.extend(kept.into_iter().map(|it| (who, it)));
    }
    told.order_by_key(|it| it.1.record);

    let shown_calls = Vec::from_iter(told.iter().map(|it| it.1));
    let mut lines = servers::lines(outcome, opens, &shown_calls);
    lines.extend(told.iter().map(|(who, call)| of_call(outcome, who, call, &shown_calls)));
    lines.extend(shown.iter().filter_map(|it| failure(history, &requests[*it])));
    lines.extend(gaps);
    lines.extend(left_out(history, &requests, &shown));
    lines.retain(|it| violation.is_none_or(|end| it.step.record <= end.record));
    lines.order_by_key(|it| it.step.record);
    lines.push(result(history, violation));
    lines
}

/// Keeps the writes, and fills up with the first and the last of the other calls.
fn ends(mut calls: Vec<&Call>) -> Vec<&Call> {
    while calls.len() > MOST_CALLS {
        let middle = |it: &usize| it.abs_diff(calls.len() / 2);
        let reads = (0..calls.len()).filter(|it| calls[*it].writes.is_empty());
        calls.remove(reads.min_by_key(middle).unwrap_or(MOST_CALLS / 2));
    }
    calls
}

fn of_call(outcome: &Outcome, who: &str, call: &Call, shown: &[&Call]) -> Line {
    let history = &outcome.run.history;
    let server = history.name(call.server);
    let repeat = shown.iter().rev().filter(|it| it.record < call.record).find_map(|earlier| {
        let (write, at) = (call.repeats(earlier)?, history.record(earlier.record)?.at);
        Some(match earlier.text == call.text {
            true => format!("The same write, with the same result, was made at {at}."),
            false => format!("One write of it was also made at {at}: {write}."),
        })
    });
    let loss = lost::why(outcome, call);
    // The user's code can make up for either.
    let has_failed = !outcome.verdict.violations.is_empty();
    let tone =
        if has_failed && (loss.is_some() || repeat.is_some()) { Tone::Bad } else { Tone::Plain };
    let remarks = String::from_iter(
        call.fate.iter().chain(&call.lag).chain(&loss).chain(&repeat).map(|it| format!(" {it}")),
    );
    let text = format!("{who} on {server}: {}.{remarks}", call.text);
    let need = if call.request.is_some() { Need::Cause } else { Need::Detail };
    let mut line = Line::new(history, call.record, need, &text).with_tone(tone);
    let spot = if call.is_transaction { Spot::Store } else { Spot::Node(call.server) };
    let (from, label) = (Spot::Node(call.client), call.name.clone());
    let fate = if call.has_arrived { Fate::Arrives } else { Fate::Lost };
    (line.step.about, line.step.arrows) =
        (vec![from, spot], vec![Arrow { from, to: spot, label, fate }]);
    let command = Command {
        client: call.client,
        servers: vec![call.server],
        is_push: false,
        sets_lock: false,
        fate,
        text: call.text.clone(),
    };
    line.call = Some((command, capitalised(&format!("{who} asks {server}.{remarks}"))));
    line
}

fn failure(history: &History, request: &Request<'_>) -> Option<Line> {
    let (name, error) = (history.name(request.client), one_line(request.error()?));
    let text = format!("the request of {name} fails: {error}");
    let mut line = Line::new(history, request.end?.0, Need::Cause, &text);
    line.step.about.push(Spot::Node(request.client));
    Some(line)
}

/// Counts the requests that the story does not show.
fn left_out(history: &History, requests: &[Request<'_>], shown: &[usize]) -> Option<Line> {
    let others = Vec::from_iter((0..requests.len()).filter(|it| !shown.contains(it)));
    let (first, last) = (&requests[*others.first()?], &requests[*others.last()?]);
    let number = count(others.len() as u64, "other request", "other requests");
    let text = format!("Not shown: {number}, from {} until now.", first.at);
    Some(Line::new(history, last.begin, Need::Detail, &text))
}

fn result(history: &History, violation: Option<&Violation>) -> Line {
    let Some(Violation { kind, record, detail, .. }) = violation else {
        let last = RecordId(history.records().len().saturating_sub(1) as u32);
        return Line::new(history, last, Need::Result, "no check fails.");
    };
    let what = match *kind {
        Scenario::PANIC => "the code panics at".to_owned(),
        _ if noted(history, CHECK_FAILS).any(|it| it.0 == *record) => {
            format!("the check `{kind}` fails:")
        }
        _ => format!("`{kind}` does not hold:"),
    };
    Line::new(history, *record, Need::Result, &format!("{what} {}", one_line(detail)))
        .with_tone(Tone::Bad)
}

/// Returns a message of the user's code as the end of a sentence.
fn one_line(message: &str) -> String {
    let lines = Vec::from_iter(message.lines().map(str::trim));
    cut(lines.join("; ").trim_end_matches('.'), LONGEST_MESSAGE) + "."
}
