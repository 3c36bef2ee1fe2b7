//! The columns on the left: the time, the lock on each server, the belief of each buyer (or process
//! of buyers), and the store.

use std::fmt::{self, Write};

use anstyle::Style;
use fencepost_core::lean::VecSet;
use fencepost_core::machine::NodeId;
use fencepost_core::note::Note;
use unicode_width::UnicodeWidthStr;

use crate::describe::Glyph;
use crate::describe::View;
use crate::describe::{Cell, State};
use crate::paint::{Painter, short};
use crate::roles::Roles;
use crate::scenario::Outcome;
use crate::world::SimTime;
use crate::world::history::{Event, History, Record};

/// More buyers, or servers, are not drawn: there would be no room for words.
const MOST_BUYERS: usize = 8;
const MOST_SERVERS: usize = 9;

/// Words get so many columns where they can: on a narrow page, fewer buyers are drawn.
const WORDS_WIDTH: usize = 24;

/// The blanks around the mark between lanes and words.
const MARK_WIDTH: usize = 4;

/// `99999.999s`: a day and more; a longer run has a wider column.
const TIME_WIDTH: usize = 10;
const STORE_WIDTH: usize = 10;

/// The nodes that have a lane, and the order of the lanes.
pub struct Columns {
    servers: Vec<NodeId>,
    /// Each with its number.
    buyers: Vec<(usize, NodeId)>,
    /// The number of buyers without a lane.
    pub hidden_buyers: usize,
    /// The heading of the servers' lanes.
    server_title: String,
    /// The heading of the buyers' lanes.
    buyer_title: &'static str,
    /// The store, if it ever fails: it has a sign then.
    failing_store: Option<NodeId>,
    /// A program with a database of its own has none.
    has_store: bool,
    time_width: usize,
    server_width: usize,
    buyer_width: usize,
}

/// The lanes of one row.
#[derive(Clone, PartialEq, Eq)]
pub struct Lanes {
    servers: Vec<Cell>,
    buyers: Vec<Glyph>,
    stock: Option<(u64, u64)>,
    store: Option<Glyph>,
}

impl Columns {
    /// Chooses the nodes to draw: those that a violation or a fault names, then the first ones.
    pub fn new(outcome: &Outcome, roles: &Roles, width: usize) -> Self {
        let history = &outcome.run.history;
        let violations = outcome.verdict.violations.iter().flat_map(|one| one.nodes.clone());
        let named: VecSet<&str> =
            outcome.run.faults.iter().flat_map(|one| one.fault.action.nodes()).collect();
        let hit = roles.clients.iter().copied().filter(|one| named.contains(&history.name(*one)));
        // Without a lock, the servers have nothing to show.
        let most_servers = if roles.locks.is_empty() { 0 } else { MOST_SERVERS };
        let servers: Vec<_> = roles.servers.iter().copied().take(most_servers).collect();
        let server_title: String = match servers.as_slice() {
            [] => String::new(),
            [one] => history.name(*one).chars().take(8).collect(),
            _ => "servers".to_owned(),
        };
        let digits = roles.clients.len().to_string().len();
        let mut columns = Self {
            hidden_buyers: 0,
            failing_store: roles.store.filter(|store| fails(history, *store)),
            has_store: (roles.store.is_some() || history.role(NodeId(0)).is_none())
                && !history.is_own_sale(),
            time_width: TIME_WIDTH.max(history.end().to_string().len()),
            server_width: server_title.width().max(servers.len() * (digits + 1)),
            buyer_width: 1 + digits,
            servers,
            buyers: Vec::new(),
            server_title,
            buyer_title: match (roles.has_threads, history.is_own_sale()) {
                (true, _) => "jvm",
                (_, true) => "clients",
                _ => "buyers",
            },
        };
        let room = width.saturating_sub(columns.width_without_buyers() + WORDS_WIDTH);
        let most_buyers = (room / columns.buyer_width).clamp(1, MOST_BUYERS);
        let mut drawn = VecSet::new();
        for node in violations.chain(hit).chain(roles.clients.iter().copied()) {
            if drawn.len() < most_buyers && roles.is_client(node) {
                drawn.insert(node);
            }
        }
        let numbered = (1..).zip(roles.clients.iter().copied());
        columns.buyers = numbered.filter(|(_, node)| drawn.contains(node)).collect();
        columns.hidden_buyers = roles.clients.len() - columns.buyers.len();
        let last = columns.buyers.last().map_or(1, |(number, _)| number.to_string().len());
        columns.buyer_width = 1 + last;
        columns
    }

    /// Returns the width of the lanes in terminal columns, with the sign behind them.
    pub fn width(&self) -> usize {
        self.width_without_buyers() + self.buyers_width()
    }

    fn width_without_buyers(&self) -> usize {
        let store = if self.has_store { STORE_WIDTH } else { 0 };
        self.time_width + self.servers_width() + 2 + store + self.sign_width() + MARK_WIDTH
    }

    fn sign_width(&self) -> usize {
        if self.failing_store.is_some() { 2 } else { 0 }
    }

    fn servers_width(&self) -> usize {
        if self.servers.is_empty() { 0 } else { 2 + self.server_width }
    }

    fn buyers_width(&self) -> usize {
        (self.buyers.len() * self.buyer_width).max(self.buyer_title.len())
    }

    /// Returns the lanes in their current state.
    pub fn now(&self, state: &State<'_>) -> Lanes {
        Lanes {
            servers: self.servers.iter().map(|server| state.server_cell(*server)).collect(),
            buyers: self.buyers.iter().map(|(_, node)| state.client_cell(*node)).collect(),
            stock: state.stock.map(|stock| (stock, state.sold)),
            store: self.failing_store.and_then(|store| state.failure(store)),
        }
    }

    /// Returns the lanes for the row of a record. `now` has the lanes after the record. The row
    /// also shows where a hold begins or ends.
    pub fn at(&self, state: &State<'_>, record: &Record, now: &Lanes) -> Lanes {
        let mut lanes = now.clone();
        let place = self.buyers.iter().position(|(_, node)| *node == record.node);
        if let Some(cell) = place.and_then(|place| lanes.buyers.get_mut(place)) {
            match state.history().note_of(record) {
                Some(Note::Acquired { .. }) if *cell == Glyph::Holds => *cell = Glyph::Begins,
                Some(Note::Releasing { .. } | Note::Abandoned { .. } | Note::LockLost { .. })
                    if state.held_by(record.node).is_none() =>
                {
                    *cell = Glyph::Ends;
                }
                _ => {}
            }
        }
        lanes
    }

    /// Writes the two lines above the lanes.
    pub fn heading<W: Write>(&self, painter: &mut Painter<'_, W>) -> fmt::Result {
        let (servers, buyers) = (self.servers_width(), self.buyers_width());
        let wide = self.time_width;
        let title = if servers == 0 { String::new() } else { format!("  {}", self.server_title) };
        let (store, books) = if self.has_store { ("store", "left sold") } else { ("", "") };
        let first =
            format!("{:wide$}{title:servers$}  {:buyers$}      {store}", "", self.buyer_title);
        let mut numbers = String::new();
        for (number, _) in &self.buyers {
            let width = self.buyer_width;
            write!(numbers, "{number:<width$}")?;
        }
        let time = "time";
        let has = if servers == 0 { "" } else { "  has" };
        let second = format!("{time:>wide$}{has:servers$}  {numbers:buyers$} {books}");
        for line in [first, second] {
            painter.styled(Style::new().dimmed(), line.trim_end())?;
            painter.end_line()?;
        }
        Ok(())
    }

    /// Writes the left part of a row. `at` is blank on a continuation line.
    pub fn draw<W: Write>(
        &self,
        painter: &mut Painter<'_, W>,
        at: Option<SimTime>,
        lanes: &Lanes,
        used: &mut VecSet<Glyph>,
    ) -> fmt::Result {
        let time = at.map_or_else(String::new, |at| at.to_string());
        let wide = self.time_width;
        painter.plain(&format!("{time:>wide$}"))?;
        if !self.servers.is_empty() {
            painter.plain("  ")?;
            let each = self.server_width / self.servers.len();
            for cell in &lanes.servers {
                let (glyph, symbol) = match cell {
                    Cell::Sign(glyph) => (*glyph, glyph.symbol().to_owned()),
                    Cell::Owner(number) => (Glyph::Owner, number.to_string()),
                };
                used.insert(glyph);
                painter.styled(glyph.style(), &format!("{symbol:<each$}"))?;
            }
            let rest = self.server_width - each * self.servers.len();
            painter.plain(&" ".repeat(rest))?;
        }
        painter.plain("  ")?;
        for glyph in &lanes.buyers {
            used.insert(*glyph);
            painter.styled(glyph.style(), glyph.symbol())?;
            painter.plain(&" ".repeat(self.buyer_width - 1))?;
        }
        painter.plain(&" ".repeat(self.buyers_width() - self.buyers.len() * self.buyer_width))?;
        if !self.has_store {
            return Ok(());
        }
        let (left, sold) = match lanes.stock.filter(|_| at.is_some()) {
            Some((left, sold)) => (short(left), short(sold)),
            None => (String::new(), String::new()),
        };
        painter.plain(&format!(" {left:>4} {sold:>4}"))?;
        match lanes.store {
            Some(glyph) => {
                used.insert(glyph);
                painter.plain(" ")?;
                painter.styled(glyph.style(), glyph.symbol())
            }
            None => painter.plain(&" ".repeat(self.sign_width())),
        }
    }
}

/// Whether a node is ever paused or down.
fn fails(history: &History, node: NodeId) -> bool {
    let is_failure = |event| matches!(event, Event::Paused | Event::Crashed | Event::PowerLost);
    history.records().iter().any(|record| record.node == node && is_failure(record.event))
}
