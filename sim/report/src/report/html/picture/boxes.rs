//! What the box of each machine shows at each step.

use std::time::Duration;

use fencepost_faults::show_signed;
use fencepost_models::machine::NodeId;
use fencepost_models::note::Name;
use fencepost_models::shop::Fencing;
use fencepost_world::owners::{End, Grant};

use super::machines::{Machines, Rank};
use super::steps::{Spot, Step};
use crate::report::describe::{Glyph, View as _};
use crate::world::SimTime;
use crate::world::history::{Event, RecordId};
use crate::writing::words::cut;

/// Only so many clients are asked for their cuts. A picture has room for fewer.
const MOST_CLIENTS: usize = 16;

/// A box with two locks has a line for each, with the end of its name.
const LETTERS_OF_A_LOCK: usize = 8;

#[derive(Clone, Debug, Default)]
pub struct Content {
    pub name: String,
    pub role: String,
    /// The lock or the stock, in two lines.
    pub state: [String; 2],
    /// The place of the client whose lock this is.
    pub owner: Option<usize>,
    pub is_wrong: bool,
    pub trouble: Option<String>,
    pub is_stopped: bool,
    /// The grant of a silent client that has no fixed end.
    session: Option<RecordId>,
}

pub struct Frame {
    pub boxes: Vec<(Spot, Content)>,
    pub cuts: Vec<[Spot; 2]>,
}

pub fn frames(steps: &[Step], mut machines: Machines<'_>) -> Vec<Frame> {
    let records = machines.state.history().records();
    let (mut frames, mut next) = (Vec::new(), 0);
    for (place, step) in steps.iter().enumerate() {
        let own = &records[step.record.0 as usize];
        let limit = steps.get(place + 1).map_or(usize::MAX, |it| it.record.0 as usize);
        while let Some(record) = records.get(next) {
            // The change of a clock follows its fault. The stock is there before all faults.
            let belongs =
                matches!(record.event, Event::ClockJumped { .. } | Event::ClockDrifts { .. })
                    || machines.state.stock.is_none();
            if next > step.record.0 as usize && !(belongs && record.at == own.at && next < limit) {
                break;
            }
            machines.apply(RecordId(next as u32), record);
            if matches!(record.event, Event::Noted(_)) {
                add_ends_of_sessions(&mut frames, steps, &machines, record.at);
            }
            next += 1;
        }
        frames.push(frame(&machines, steps, own.at));
    }
    frames
}

/// No note has the deadline of a session. So its end tells the earlier steps how much was left.
fn add_ends_of_sessions(
    frames: &mut [Frame],
    steps: &[Step],
    machines: &Machines<'_>,
    now: SimTime,
) {
    let lost = machines.state.owners.lost().iter();
    for lost in lost.filter(|it| matches!(it.end, End::Expired | End::SessionExpired)) {
        for (frame, step) in frames.iter_mut().zip(steps) {
            let own = frame.boxes.iter_mut().filter(|it| it.1.session == Some(lost.grant.said));
            own.for_each(|it| it.1.state[1] = left(now.saturating_since(step.at)));
        }
    }
}

fn frame(machines: &Machines<'_>, steps: &[Step], now: SimTime) -> Frame {
    let (state, roles) = (&machines.state, machines.state.roles);
    let is_named =
        |node: NodeId| steps.iter().any(|it| it.spots().any(|it| it == Spot::Node(node)));
    let clients =
        roles.clients.iter().enumerate().filter(|it| it.0 < MOST_CLIENTS || is_named(*it.1));
    let mut boxes: Vec<_> =
        roles.servers.iter().map(|it| (Spot::Node(*it), server(machines, *it, now))).collect();
    let mut cuts = Vec::new();
    let mut add_cuts = |one: NodeId, others: &[NodeId]| {
        let spot = |node| if roles.store == Some(node) { Spot::Store } else { Spot::Node(node) };
        cuts.extend(
            others.iter().filter(|it| state.is_cut(one, **it)).map(|it| [spot(one), spot(*it)]),
        );
    };
    for (place, node) in clients {
        boxes.push((Spot::Node(*node), client(machines, *node, place)));
        add_cuts(*node, &roles.servers);
        add_cuts(*node, roles.store.as_slice());
    }
    // Servers without a rank do not talk to each other.
    for (place, node) in
        roles.servers.iter().enumerate().filter(|it| machines.rank(*it.1).is_some())
    {
        add_cuts(*node, &roles.servers[place + 1..]);
    }
    boxes.extend(store(machines).map(|it| (Spot::Store, it)));
    Frame { boxes, cuts }
}

fn machine(machines: &Machines<'_>, node: NodeId) -> Content {
    let (state, clock) = (&machines.state, machines.clocks.get(&node).copied().unwrap_or_default());
    let trouble = match state.failure(node) {
        Some(Glyph::Paused) => Some("paused".to_owned()),
        Some(_) if state.has_no_power(node) => Some("no power".to_owned()),
        Some(_) => Some("crashed".to_owned()),
        None if clock.stepped_nanos != 0 => {
            Some(format!("clock {}", show_signed(clock.stepped_nanos)))
        }
        None if clock.ppm != 0 => {
            Some(if clock.ppm > 0 { "fast clock" } else { "slow clock" }.to_owned())
        }
        None => None,
    };
    let is_stopped = state.failure(node).is_some();
    Content { name: state.name(node).to_owned(), trouble, is_stopped, ..Content::default() }
}

fn server(machines: &Machines<'_>, node: NodeId, now: SimTime) -> Content {
    let (state, rank, grants) = (&machines.state, machines.rank(node), machines.grants(node));
    let old = if machines.is_replaced(node) { "old " } else { "" };
    let role = old.to_owned() + rank.map_or("lock server", Rank::word);
    let mut content = Content { role, ..machine(machines, node) };
    let line = |lock: &Name| {
        let owner = state.owners.owner(machines.grants_of_lock(node, lock).first()?)?;
        let lock = lock.to_string();
        Some(format!(
            "{}: {}",
            cut(lock.rsplit([':', '/']).next()?, LETTERS_OF_A_LOCK),
            state.name(owner)
        ))
    };
    let lines: Vec<String> = state.roles.locks.iter().filter_map(line).collect();
    if let Ok(state) = <[String; 2]>::try_from(lines) {
        return Content { state, ..content };
    }
    let Some(grant) = grants.first() else {
        let is_known = !state.is_down(node) && !matches!(rank, Some(Rank::Follower | Rank::Pool));
        content.state[0] = if is_known { "no holder" } else { "" }.to_owned();
        return content;
    };
    let owner = state.owners.owner(grant);
    let is_other = |it: &&Grant<'_>| state.owners.owner(it) != owner;
    let whose = match (grants.iter().filter(is_other).count(), owner) {
        (0, Some(owner)) => state.name(owner).to_owned(),
        (0, None) => "unknown".to_owned(),
        (others, _) => format!("{} clients", others + 1),
    };
    let lease = match machines.lease_left(node, grant, now) {
        Some(lease) => left(lease),
        None if grant.until_ms.is_none() && machines.is_key(grant) => "no expiry".to_owned(),
        None => {
            let is_silent =
                owner.is_some_and(|it| state.failure(it).is_some() || state.is_cut(it, node));
            content.session = is_silent.then_some(grant.said);
            String::new()
        }
    };
    content.state = [format!("lock: {whose}"), lease];
    content.owner = state.roles.clients.iter().position(|it| Some(*it) == owner);
    content
}

fn left(lease: Duration) -> String {
    match (lease.as_millis() + 50) / 100 {
        0..10 => format!("{} ms left", lease.as_millis()),
        tenths @ 10..100 => format!("{}.{} s left", tenths / 10, tenths % 10),
        tenths @ 100..6_000 => format!("{} s left", (tenths + 5) / 10),
        tenths => format!("{} min left", (tenths + 300) / 600),
    }
}

fn client(machines: &Machines<'_>, node: NodeId, place: usize) -> Content {
    let belief = machines.state.belief(node);
    let is_holder = matches!(belief, Glyph::Holds | Glyph::Doubly);
    let read = machines.read.get(&node).filter(|_| is_holder || belief == Glyph::Reads);
    let token =
        machines.token(machines.granted.get(&node).copied().flatten()).filter(|_| is_holder);
    let facts = [token.map(|it| format!("token {it}")), read.map(|it| format!("saw {it} left"))];
    let state = match belief {
        _ if is_holder => ["believes that it", "holds the lock"],
        Glyph::Waits => ["waits for the lock", ""],
        _ => ["", ""],
    };
    Content {
        role: facts.into_iter().flatten().collect::<Vec<_>>().join(", "),
        state: state.map(str::to_owned),
        owner: is_holder.then_some(place),
        is_wrong: belief == Glyph::Doubly,
        ..machine(machines, node)
    }
}

fn store(machines: &Machines<'_>) -> Option<Content> {
    let (stock, sold) = (machines.state.stock?, machines.state.sold);
    let had = machines.outcome.verdict.books.initial;
    let role = match (machines.fencing, machines.token(machines.highest)) {
        (Fencing::Off, _) => "keeps the stock".to_owned(),
        (_, None) => "checks tokens".to_owned(),
        (Fencing::Writes, Some(token)) => format!("highest token of an order: {token}"),
        (_, Some(token)) => format!("highest token seen: {token}"),
    };
    let node = machines.state.roles.store.map(|it| machine(machines, it));
    Some(Content {
        name: "store".to_owned(),
        role,
        state: [format!("{stock} left"), format!("{sold} sold, of {had}")],
        is_wrong: stock.saturating_add(sold) > had,
        ..node.unwrap_or_default()
    })
}
