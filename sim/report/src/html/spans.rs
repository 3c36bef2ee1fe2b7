//! States that last: holds, locks on servers, pauses, network cuts, wrong clocks.

use std::fmt;
use std::rc::Rc;

use fencepost_core::lean::{Order as _, VecMap};
use fencepost_core::machine::NodeId;
use fencepost_core::note::Note;
use fencepost_faults::{Action, FaultClass, show_signed};
use fencepost_timeline::describe::{Cell, Glyph, State, View};
use fencepost_timeline::story::tokens::Tokens;
use fencepost_world::history::{Event, FaultId, Record, RecordId, SignedNanos};
use serde::{Serialize, Serializer};

use super::lanes::{Lane, Role};
use super::part::Part;

/// The line of a lane on which a span is drawn. Spans on one line do not overlap.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Track {
    /// Whether the process runs.
    Process,
    /// The locks that a client believes it holds, or the holder of the lock on a server.
    Lock,
    /// The stock and the orders.
    Books,
    /// Faults of a node that runs.
    Trouble,
}

/// A state that lasts from one record to another.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Span {
    /// The index of the lane.
    pub lane: usize,
    pub track: Track,
    /// The name of the state.
    pub sign: &'static str,
    /// The first record after which the node is in this state.
    pub from: RecordId,
    /// The first record after which the state is over, or `None` if it lasts until the end.
    pub to: Option<RecordId>,
    /// The number of the client that holds the lock, or 0.
    pub owner: usize,
    /// A description for readers.
    pub label: String,
}

impl Span {
    /// Returns the piece of the span that lies in a part of the run.
    pub fn within(self, part: Part) -> Option<Self> {
        let (from, to) = part.span(self.from, self.to)?;
        (to != Some(from)).then_some(Self { from, to, ..self })
    }
}

impl Serialize for Span {
    /// As a list, which is short.
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Self { lane, track, sign, from, to, owner, label } = self;
        let to = to.map_or(-1, |to| i64::from(to.0));
        (lane, track, sign, from, to, owner, label).serialize(serializer)
    }
}

/// A time in which two clients believe that they hold the same lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Overlap {
    pub from: RecordId,
    pub to: Option<RecordId>,
}

impl Serialize for Overlap {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        #[derive(Serialize)]
        struct Fields {
            from: RecordId,
            to: i64,
        }
        let to = self.to.map_or(-1, |to| i64::from(to.0));
        Fields { from: self.from, to }.serialize(serializer)
    }
}

/// The state of a line at a moment: sign, owner and label.
type Now<'h> = (&'static str, usize, Label<'h>);

/// The words for a state. They become text when the state is over, because most states are looked at often before that.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Label<'h> {
    Plain(&'static str),
    /// The client with this name has the lock.
    LockOf(&'h str),
    /// The client holds the lock with this token.
    Holds(Option<Rc<str>>),
    Trouble(String),
}

impl fmt::Display for Label<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Plain(text) => f.write_str(text),
            Self::LockOf(name) => write!(f, "the lock is {name}'s"),
            Self::Holds(Some(token)) => write!(f, "holds the lock, token {token}"),
            Self::Holds(None) => f.write_str("holds the lock"),
            Self::Trouble(text) => f.write_str(text),
        }
    }
}

/// Collects the spans of a run, record by record.
#[derive(Debug)]
pub struct Spans<'l, 'h> {
    lanes: &'l [Lane],
    open: VecMap<(usize, Track), (RecordId, Now<'h>)>,
    spans: Vec<Span>,
    overlap: Option<RecordId>,
    overlaps: Vec<Overlap>,
    all_tokens: Option<&'l Tokens>,
    tokens: VecMap<NodeId, Rc<str>>,
    clocks: VecMap<NodeId, (i64, i32)>,
    cuts: VecMap<FaultId, Vec<(NodeId, String)>>,
}

impl<'l, 'h> Spans<'l, 'h> {
    /// Starts before the first record.
    pub const fn new(lanes: &'l [Lane], all_tokens: Option<&'l Tokens>) -> Self {
        Self {
            lanes,
            open: VecMap::new(),
            spans: Vec::new(),
            overlap: None,
            overlaps: Vec::new(),
            all_tokens,
            tokens: VecMap::new(),
            clocks: VecMap::new(),
            cuts: VecMap::new(),
        }
    }

    /// Adds the state after a record.
    pub fn follow(&mut self, state: &State<'h>, id: RecordId, record: &Record) {
        // The commonest events, which change nothing that lasts.
        if matches!(record.event, Event::Sent(_) | Event::Delivered(_) | Event::TimerFired) {
            return;
        }
        self.take_in(state, record);
        let lanes = self.lanes;
        // Notes are many, and change only what is known of the locks.
        let is_note = matches!(record.event, Event::Noted(_));
        for (place, lane) in lanes.iter().enumerate() {
            self.set((place, Track::Lock), id, self.lock(state, lane));
            if !is_note {
                self.set((place, Track::Process), id, process(state, lane.node));
                self.set((place, Track::Trouble), id, self.trouble(lane.node));
            }
        }
        let clients = lanes.iter().filter(|lane| lane.part == Role::Client);
        let doubly = clients.filter(|lane| state.belief(lane.node) == Glyph::Doubly).count() > 0;
        match (doubly, self.overlap) {
            (true, None) => self.overlap = Some(id),
            (false, Some(from)) => {
                self.overlaps.push(Overlap { from, to: Some(id) });
                self.overlap = None;
            }
            _ => {}
        }
    }

    /// Returns the spans of a part of the run, sorted by lane, and the overlaps.
    pub fn end(mut self, part: Part) -> (Vec<Span>, Vec<Overlap>) {
        for (key, open) in std::mem::take(&mut self.open) {
            self.close(key, open, None);
        }
        self.overlaps.extend(self.overlap.map(|from| Overlap { from, to: None }));
        self.spans.order_by_key(|span| (span.track, span.lane, span.from));
        let spans = self.spans.into_iter().filter_map(|span| span.within(part)).collect();
        let within = |one: Overlap| {
            let (from, to) = part.span(one.from, one.to)?;
            (to != Some(from)).then_some(Overlap { from, to })
        };
        (spans, self.overlaps.into_iter().filter_map(within).collect())
    }

    fn take_in(&mut self, state: &State<'_>, record: &Record) {
        let clock = self.clocks.entry(record.node).or_default();
        match record.event {
            Event::ClockJumped { by_nanos: SignedNanos(by) } => {
                clock.0 = clock.0.saturating_add(by)
            }
            Event::ClockDrifts { ppm } => clock.1 = ppm,
            Event::FaultBegan(fault) => {
                if let Some(cut) = state.action(fault).and_then(|action| cut_off(state, action)) {
                    self.cuts.insert(fault, cut);
                }
            }
            Event::FaultEnded(fault) => {
                self.cuts.remove(&fault);
            }
            Event::Noted(note) => {
                if let Note::Acquired { token, .. } = state.history().note(note) {
                    match state.history().lock_token(*token).zip(self.all_tokens) {
                        Some((token, all)) => {
                            self.tokens.insert(record.node, all.short(token).into())
                        }
                        None => self.tokens.remove(&record.node),
                    };
                }
            }
            _ => {}
        }
    }

    fn set(&mut self, key: (usize, Track), id: RecordId, now: Option<Now<'h>>) {
        if self.open.get(&key).map(|(_, before)| before) == now.as_ref() {
            return;
        }
        if let Some(open) = self.open.remove(&key) {
            self.close(key, open, Some(id));
        }
        if let Some(now) = now {
            self.open.insert(key, (id, now));
        }
    }

    fn close(&mut self, key: (usize, Track), open: (RecordId, Now<'h>), to: Option<RecordId>) {
        let ((lane, track), (from, (sign, owner, label))) = (key, open);
        // A span that ends at the record at which it began is left out.
        if to != Some(from) {
            self.spans.push(Span { lane, track, sign, from, to, owner, label: label.to_string() });
        }
    }

    /// Returns a client's belief, or the owner of the lock on a server.
    fn lock(&self, state: &State<'h>, lane: &Lane) -> Option<Now<'h>> {
        match lane.part {
            Role::Client => self.belief(state, lane),
            Role::Server => match state.lock_on(lane.node) {
                Cell::Owner(number) => {
                    let client = self.lanes.iter().find(|lane| lane.number == number);
                    let name = client.map_or("?", |lane| state.name(lane.node));
                    Some(("owner", number, Label::LockOf(name)))
                }
                Cell::Sign(Glyph::Stranger) => {
                    Some(("stranger", 0, Label::Plain("the lock belongs to an unknown client")))
                }
                Cell::Sign(Glyph::Looks) => Some(("looks", 0, Label::Plain("looks for a leader"))),
                Cell::Sign(Glyph::Follows) => Some(("follows", 0, Label::Plain("follows"))),
                Cell::Sign(_) if state.standing(lane.node).is_some() => {
                    Some(("leads", 0, Label::Plain("leads")))
                }
                Cell::Sign(_) => None,
            },
            Role::Store | Role::Other => None,
        }
    }

    fn belief(&self, state: &State<'_>, lane: &Lane) -> Option<Now<'h>> {
        let holds = Label::Holds(self.tokens.get(&lane.node).cloned());
        match state.belief(lane.node) {
            Glyph::Holds => Some(("holds", lane.number, holds)),
            Glyph::Doubly => Some(("doubly", lane.number, holds)),
            Glyph::Waits => Some(("waits", lane.number, Label::Plain("waits for the lock"))),
            Glyph::Reads => Some(("reads", 0, Label::Plain("has read the stock"))),
            _ => None,
        }
    }

    /// Returns all faults that affect a node now.
    fn trouble(&self, node: NodeId) -> Option<Now<'h>> {
        let cuts = self.cuts.values().flatten().filter(|(cut, _)| *cut == node);
        let mut said: Vec<String> = cuts.map(|(_, how)| how.clone()).collect();
        let sign = if said.is_empty() { "clock" } else { "cut" };
        said.extend(self.clocks.get(&node).and_then(|clock| clock_is(*clock)));
        (!said.is_empty()).then(|| (sign, 0, Label::Trouble(said.join("; "))))
    }
}

fn process(state: &State<'_>, node: NodeId) -> Option<Now<'static>> {
    match state.failure(node)? {
        Glyph::Paused => Some(("paused", 0, Label::Plain("paused"))),
        _ if state.has_no_power(node) => Some(("down", 0, Label::Plain("without power"))),
        _ => Some(("down", 0, Label::Plain("down"))),
    }
}

/// How wrong a clock is, if it is.
fn clock_is((offset_nanos, ppm): (i64, i32)) -> Option<String> {
    match (offset_nanos, ppm) {
        (0, 0) => None,
        (offset, 0) => Some(format!("clock {}", show_signed(offset))),
        (0, ppm) => Some(format!("clock {ppm:+} ppm")),
        (offset, ppm) => Some(format!("clock {}, {ppm:+} ppm", show_signed(offset))),
    }
}

/// Returns each node that a fault cuts off, with a label. Returns `None` for other faults.
fn cut_off(state: &State<'_>, action: &Action) -> Option<Vec<(NodeId, String)>> {
    let (first, second) =
        (action.kind().class() == FaultClass::CutsLinks).then(|| action.sides())?;
    let node = |name: &String| {
        let place = state.history().nodes.iter().position(|known| known == name)?;
        u16::try_from(place).ok().map(NodeId)
    };
    let everybody = || state.history().nodes.iter().filter(|name| !first.contains(name)).cloned();
    let other: Vec<String> =
        if second.is_empty() { everybody().collect() } else { second.to_vec() };
    let named = |names: &[String], given: &[String]| match given {
        [] => "all other nodes".to_owned(),
        _ => names.join(", "),
    };
    let (to_one, to_other) = (first.join(", "), named(&other, second));
    let (said_of_one, said_of_other) = match action.kind().is_one_way() {
        true => (format!("cannot send to {to_other}"), format!("receives nothing from {to_one}")),
        false => (format!("partitioned from {to_other}"), format!("partitioned from {to_one}")),
    };
    let ones = first.iter().filter_map(node).map(|node| (node, said_of_one.clone()));
    let others = other.iter().filter_map(node).map(|node| (node, said_of_other.clone()));
    Some(ones.chain(others).collect())
}
