//! The data of a run for the page's script: the records as columns, the messages, and everything
//! that the script draws. `page/model.js` reads it.

use fencepost_core::lean::{Order as _, VecMap};
use fencepost_core::machine::NodeId;
use fencepost_scenario::scenario::{Fencing, Outcome};
use fencepost_timeline::describe::{Weight, select, walk};
use fencepost_timeline::roles::Roles;
use fencepost_timeline::story::tokens::Tokens;
use fencepost_world::SimTime;
use fencepost_world::history::{Record, RecordId};
use fencepost_world::judge::{Level, ViolationKind};
use serde::Serialize;

use super::books::{Books, BooksEntry};
use super::brief::Choice;
use super::faults::{FaultBar, bars};
use super::lanes::{Lane, lanes};
use super::marks::{Mark, mark};
use super::messages::{Collected, Hindrance, Messages, number};
use super::part::Part;
use super::spans::{Overlap, Span, Spans};

/// At most so many lines of the list.
const MAX_LINES: usize = 160;

/// The data of one run.
#[derive(Debug, Serialize)]
pub struct RunData<'o> {
    /// The name of this run in a comparison.
    heading: String,
    /// A description of the diagram, for screen readers.
    summary: String,
    /// The level of the violations, which gives them their colour.
    pub level: Level,
    /// The time that the page shows, in nanoseconds.
    pub begin: SimTime,
    pub end: SimTime,
    /// The number of the first event that the page shows.
    first: u32,
    /// The numbers of the events, if some are left out between them.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    numbers: Vec<u32>,
    nodes: &'o [String],
    lanes: Vec<Lane>,
    /// When each record was, where, what brought it about, which of `events` it is, and which message it is about.
    pub at: Vec<SimTime>,
    node: Vec<NodeId>,
    cause: Vec<i64>,
    event: Vec<usize>,
    about: Vec<i64>,
    events: Vec<&'static str>,
    messages: Messages,
    /// The names and contents of the messages, each text once.
    words: Vec<String>,
    /// Whether clients said more than what `messages` has.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    is_thinned: bool,
    /// Each meeting of a message with what was in its way.
    hindered: Vec<Hindrance>,
    pub said: Vec<Line>,
    spans: Vec<Span>,
    overlaps: Vec<Overlap>,
    marks: Vec<Mark>,
    books: Vec<BooksEntry>,
    faults: Vec<FaultBar>,
    violations: Vec<ViolationData<'o>>,
}

/// A sentence: its record, its weight, its sign, its text, and whether the list shows it.
#[derive(Clone, Debug, Serialize)]
pub struct Line(pub RecordId, pub u8, pub &'static str, pub String, pub bool);

/// A violation.
#[derive(Debug, Serialize)]
struct ViolationData<'o> {
    record: RecordId,
    kind: ViolationKind,
    detail: &'o str,
    /// The first of its kind.
    first: bool,
}

/// Ends the walk through a long run.
struct PartIsOver;

impl<'o> RunData<'o> {
    /// Collects the data of a part of a run.
    pub fn new(outcome: &'o Outcome, part: Part, heading: String, summary: String) -> Self {
        let tokens = Tokens::of(&outcome.run.history);
        Self::collect(outcome, part, None, Some(&tokens), heading, summary)
    }

    /// Collects what a brief chart needs, see [`Choice`]. It keeps the records of the picture's steps.
    pub fn brief(
        outcome: &'o Outcome,
        part: Part,
        steps: &[RecordId],
        fencing: Fencing,
        heading: String,
        summary: String,
    ) -> Self {
        let tokens = Tokens::if_they_matter(outcome, fencing);
        Self::collect(outcome, part, Some(steps), tokens.as_ref(), heading, summary)
    }

    fn collect(
        outcome: &'o Outcome,
        part: Part,
        brief: Option<&[RecordId]>,
        tokens: Option<&Tokens>,
        heading: String,
        summary: String,
    ) -> Self {
        let (run, history) = (&outcome.run, &outcome.run.history);
        let roles = Roles::of(history);
        let mut choice = brief.map(|_| Choice::new(history, &roles));
        let lanes = lanes(history, &roles);
        let (mut said, mut marks) = (Vec::new(), Vec::new());
        let (mut spans, mut books) =
            (Spans::new(&lanes, tokens), Books::new(outcome.verdict.books.initial));
        let walked: Result<(), PartIsOver> =
            walk(outcome, &roles, |state, id, record, sentences| {
                if part.is_before(id) {
                    return Err(PartIsOver);
                }
                if let Some(place) = part.place(id) {
                    let is_shown = choice.as_mut().is_none_or(|it| it.shows(record, sentences));
                    said.extend(sentences.iter().filter(|_| is_shown).map(|one| {
                        let sign = one.mark.map_or("", |mark| mark.symbol());
                        Line(place, one.weight as u8, sign, one.text.clone(), false)
                    }));
                    marks.extend(mark(state, tokens, place, record));
                }
                books.follow(state, id);
                spans.follow(state, id, record);
                Ok(())
            });
        // Later records do not change the part.
        let (Ok(()) | Err(PartIsOver)) = walked;
        let records = &history.records()[part.from as usize..][..part.len() as usize];
        let at = |place: RecordId| records[place.0 as usize].at;
        let whole = SimTime::after(run.simulated).max(history.end());
        let begin = records.first().filter(|_| part.from > 0).map(|first| first.at);
        let is_last = part.from + part.len() == part.all;
        let end = records.last().filter(|_| !is_last).map_or(whole, |last| last.at);
        choose(&mut said, at, end);
        let (mut spans, overlaps) = spans.end(part);
        let store = lanes.iter().position(|lane| Some(lane.node) == roles.store);
        let (books, books_spans) = books.end(store, part);
        spans.extend(books_spans);
        let chosen = choice.map(|choice| choice.finish(part, &mut said));
        let is_shown = |message: usize| chosen.as_ref().is_none_or(|it| it.messages[message]);
        let mut collected = Collected::new(history, part, is_shown);
        let mut data = Self {
            heading,
            summary,
            level: Level::of(outcome.verdict.kinds()),
            begin: begin.unwrap_or_default(),
            end,
            first: part.from,
            numbers: Vec::new(),
            nodes: &history.nodes,
            faults: bars(outcome, whole, part),
            lanes,
            at: Vec::new(),
            node: Vec::new(),
            cause: Vec::new(),
            event: Vec::new(),
            about: Vec::new(),
            events: Vec::new(),
            is_thinned: chosen.as_ref().is_some_and(|it| it.is_thinned),
            messages: std::mem::take(&mut collected.messages),
            words: std::mem::take(&mut collected.words),
            hindered: std::mem::take(&mut collected.hindered),
            said,
            spans,
            overlaps,
            marks,
            books,
            violations: violations(outcome, part),
        };
        let kept = brief.map_or_else(|| (0..part.len()).collect(), |it| data.renumber(part, it));
        data.fill(records, part, &kept, &collected);
        data
    }

    /// Leaves out the records to which nothing refers. Returns the places of the others in the part.
    fn renumber(&mut self, part: Part, steps: &[RecordId]) -> Vec<u32> {
        let mut kept: Vec<u32> = steps.iter().filter_map(|it| Some(part.place(*it)?.0)).collect();
        self.visit_records(&mut |place| kept.push(place.0));
        kept.order();
        kept.dedup();
        self.visit_records(&mut |place| {
            place.0 = kept.partition_point(|other| *other < place.0) as u32;
        });
        self.numbers = kept.iter().map(|place| part.from + place).collect();
        kept
    }

    /// Calls `visit` with each place of a record in these data.
    fn visit_records(&mut self, visit: &mut impl FnMut(&mut RecordId)) {
        let spans = self.spans.iter_mut().map(|span| (&mut span.from, &mut span.to));
        let overlaps = self.overlaps.iter_mut().map(|one| (&mut one.from, &mut one.to));
        for (from, to) in spans.chain(overlaps) {
            visit(from);
            to.iter_mut().for_each(&mut *visit);
        }
        let messages = self.messages.sent.iter_mut().chain(&mut self.messages.end).flatten();
        let said = self.said.iter_mut().map(|line| &mut line.0);
        let marks = self.marks.iter_mut().map(|mark| &mut mark.0);
        let books = self.books.iter_mut().map(|entry| &mut entry.0);
        let faults = self.faults.iter_mut().map(|fault| &mut fault.record);
        let violations = self.violations.iter_mut().map(|violation| &mut violation.record);
        let hindered = self.hindered.iter_mut().map(|hindrance| &mut hindrance.1);
        let others = said.chain(marks).chain(books).chain(faults).chain(violations);
        messages.chain(others).chain(hindered).for_each(visit);
    }

    /// Fills the columns with these records of the part. The cause of a record can be left out: its own cause then takes
    /// its place.
    fn fill(&mut self, records: &[Record], part: Part, kept: &[u32], collected: &Collected) {
        let mut places = vec![None; records.len()];
        for (place, old) in (0..).map(RecordId).zip(kept) {
            places[*old as usize] = Some(place);
        }
        let cause = |record: &Record| {
            let mut cause = part.place(record.cause?)?.0 as usize;
            while places[cause].is_none() {
                cause = part.place(records[cause].cause?)?.0 as usize;
            }
            places[cause]
        };
        let mut known: VecMap<&'static str, usize> = VecMap::new();
        for record in kept.iter().map(|place| &records[*place as usize]) {
            self.cause.push(number(cause(record)));
            self.at.push(record.at);
            self.node.push(record.node);
            self.about.push(collected.about(record.event));
            let name = record.event.name();
            self.event.push(*known.entry(name).or_insert_with(|| {
                self.events.push(name);
                self.events.len() - 1
            }));
        }
    }
}

/// Marks the lines that the list has: all of a short run, those around its turns of a long one.
fn choose(said: &mut [Line], at: impl Fn(RecordId) -> SimTime, end: SimTime) {
    let weights =
        [Weight::Quiet, Weight::Ordinary, Weight::Notable, Weight::Turn, Weight::Violation];
    let lines: Vec<_> =
        said.iter().map(|line| (weights[usize::from(line.1)], at(line.0))).collect();
    for place in select::choose(&lines, end, MAX_LINES) {
        said[place].4 = true;
    }
}

fn violations(outcome: &Outcome, part: Part) -> Vec<ViolationData<'_>> {
    let all = &outcome.verdict.violations;
    let is_first = |place: usize| !all[..place].iter().any(|one| one.kind == all[place].kind);
    let data = all.iter().enumerate().filter_map(|(place, violation)| {
        Some(ViolationData {
            record: part.place(violation.record)?,
            kind: violation.kind,
            detail: &violation.detail,
            first: is_first(place),
        })
    });
    data.collect()
}
