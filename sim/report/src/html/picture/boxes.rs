//! What the box of each machine shows at each step.

use fencepost_core::machine::NodeId;
use fencepost_core::note::Name;
use fencepost_core::shop::Fencing;
use fencepost_faults::show_signed;
use fencepost_timeline::describe::{Glyph, View as _};
use fencepost_timeline::words::cut;
use fencepost_world::SimTime;
use fencepost_world::history::{Event, RecordId};
use fencepost_world::owners::Grant;

use super::copies::Entry;
use super::gauges::{self, Gauge};
use super::machines::{Machines, Rank};
use super::steps::{Spot, Step};

/// Only so many clients are asked for their cuts. A picture has room for fewer.
const MOST_CLIENTS: usize = 16;

/// A box with two locks has a line for each, with the end of its name.
const LETTERS_OF_A_LOCK: usize = 8;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Kind {
    #[default]
    Server,
    /// A master or a leader.
    Leading,
    /// It has this place among the clients.
    Client(usize),
    Store,
}

#[derive(Clone, Debug, Default)]
pub struct Content {
    pub name: String,
    pub role: String,
    /// The lock or the stock, in two lines.
    pub state: [String; 2],
    /// The place of the client whose lock this is.
    pub owner: Option<usize>,
    /// Whether the lines are places of a queue. Only the first one has the lock.
    pub is_queue: bool,
    pub gauge: Option<Gauge>,
    /// The place of the client whose lease the bar shows.
    pub gauge_owner: Option<usize>,
    /// The number of independent servers that have a client's lock, and the number of all.
    pub votes: Option<(usize, usize)>,
    /// Whether the role is the store's token.
    pub has_token: bool,
    pub kind: Kind,
    /// Whether the client believes that it holds the lock.
    pub is_holder: bool,
    pub is_wrong: bool,
    pub trouble: Option<String>,
    pub is_stopped: bool,
    /// The side of a cut.
    pub side: Option<char>,
    pub session: Option<Session>,
}

/// A grant that has no fixed end.
#[derive(Clone, Copy, Debug)]
pub struct Session {
    pub grant: RecordId,
    /// Whether the server hears nothing from the client.
    pub is_silent: bool,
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
                gauges::add_ends_of_sessions(&mut frames, steps, &machines, record.at);
            }
            next += 1;
        }
        frames.push(frame(&machines, steps, own.at));
    }
    // An opening can come before the store has started.
    if let [first, second, ..] = &mut frames[..]
        && first.boxes.iter().all(|it| it.0 != Spot::Store)
    {
        first.boxes.extend(second.boxes.iter().find(|it| it.0 == Spot::Store).cloned());
    }
    gauges::drain(&mut frames, steps);
    // A count says nothing unless a lock needs several servers.
    let contents = || frames.iter().flat_map(|it| &it.boxes);
    if !contents().any(|it| it.1.votes.is_some_and(|(own, _)| own > 1)) {
        frames.iter_mut().flat_map(|it| &mut it.boxes).for_each(|it| it.1.votes = None);
    }
    frames
}

fn frame(machines: &Machines<'_>, steps: &[Step], now: SimTime) -> Frame {
    let (state, roles) = (&machines.state, machines.state.roles);
    let is_named =
        |node: NodeId| steps.iter().any(|it| it.spots().any(|it| it == Spot::Node(node)));
    let clients =
        roles.clients.iter().enumerate().filter(|it| it.0 < MOST_CLIENTS || is_named(*it.1));
    let mut boxes: Vec<_> =
        roles.servers.iter().map(|it| (Spot::Node(*it), server(machines, *it, now))).collect();
    boxes.extend(roles.watchers.iter().map(|it| (Spot::Node(*it), sentinel(machines, *it))));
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
        None if machines.away.contains_key(&node) => Some("stays away".to_owned()),
        None if clock.stepped_nanos != 0 => {
            Some(format!("clock {}", show_signed(clock.stepped_nanos)))
        }
        None if clock.ppm != 0 => {
            Some(if clock.ppm > 0 { "fast clock" } else { "slow clock" }.to_owned())
        }
        None => None,
    };
    let is_stopped = state.failure(node).is_some() || machines.away.contains_key(&node);
    let (name, side) = (state.name(node).to_owned(), machines.side(node));
    Content { name, trouble, is_stopped, side, ..Content::default() }
}

fn sentinel(machines: &Machines<'_>, node: NodeId) -> Content {
    let opinion = machines.sentinels.opinions.get(&node).copied().unwrap_or_default();
    let role = match opinion.vote {
        _ if machines.state.is_down(node) => String::new(),
        Some(vote) if vote == node => "votes for itself".to_owned(),
        Some(vote) => format!("votes for {}", machines.state.name(vote)),
        None if opinion.is_master_down => "master is down".to_owned(),
        None if opinion.has_switched => "has a new master".to_owned(),
        None => "watches the master".to_owned(),
    };
    Content { role, ..machine(machines, node) }
}

fn server(machines: &Machines<'_>, node: NodeId, now: SimTime) -> Content {
    let (state, rank, grants) = (&machines.state, machines.rank(node), machines.grants(node));
    let has_led = rank == Some(Rank::Leader) && state.is_down(node);
    let old = if has_led || machines.is_replaced(node) { "old " } else { "" };
    let role = old.to_owned() + rank.map_or("lock server", Rank::word);
    let is_leading = matches!(rank, Some(Rank::Master | Rank::Leader));
    let kind = if is_leading { Kind::Leading } else { Kind::Server };
    let stock = machines.stocks.get(&node).filter(|_| !state.is_down(node));
    let stock = stock.map(|it| it.map_or("no stock".to_owned(), |it| format!("stock: {it}")));
    let mut content = Content { role, kind, ..machine(machines, node) };
    if state.history().is_own_sale() {
        return Content { role: rank.map_or("server".to_owned(), |_| content.role), ..content };
    }
    if state.roles.locks.is_empty() && state.history().redis_stock().is_some() {
        let role = rank.map_or("Redis".to_owned(), |_| content.role);
        return Content { role, state: [stock.unwrap_or_default(), String::new()], ..content };
    }
    // Both lines below are for the lock.
    content.role = match (stock, rank) {
        (Some(stock), Some(_)) => format!("{}, {stock}", content.role),
        (Some(stock), None) => stock,
        (None, _) => content.role,
    };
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
    if let Some((since, delay)) = machines.away.get(&node) {
        let left = delay.saturating_sub(now.saturating_since(*since));
        let state = ["grants none".to_owned(), gauges::in_words(left)];
        return Content { state, gauge: Some(Gauge::of(left, *delay)), ..content };
    }
    if let Some(grant) = grants.first() {
        let owner = state.owners.owner(grant);
        let is_other = |it: &&Grant<'_>| state.owners.owner(it) != owner;
        let whose = match grants.iter().filter(is_other).count() {
            0 => name(machines, owner).to_owned(),
            others => format!("{} clients", others + 1),
        };
        (content.state[0], content.owner) = (format!("lock: {whose}"), place(machines, owner));
        match machines.lease_left(node, grant, now) {
            Some(left) => {
                content.state[1] = gauges::in_words(left);
                content.gauge = machines.leases.get(&node).map(|whole| Gauge::of(left, *whole));
                content.gauge_owner = content.owner;
            }
            None if machines.is_key(grant) => "no expiry".clone_into(&mut content.state[1]),
            None => {
                let is_silent =
                    owner.is_some_and(|it| state.failure(it).is_some() || state.is_cut(it, node));
                content.session = Some(Session { grant: grant.said, is_silent });
            }
        }
    } else if !state.is_down(node) && !matches!(rank, Some(Rank::Follower | Rank::Pool)) {
        "no holder".clone_into(&mut content.state[0]);
    }
    match machines.queue(node).filter(|_| !state.is_down(node)) {
        Some(queue) => with_queue(machines, &queue, content),
        None => content,
    }
}

/// Shows the first two places of a queue.
fn with_queue(machines: &Machines<'_>, queue: &[Entry], content: Content) -> Content {
    let line = |entry: &Entry| match entry.number {
        Some(number) => format!("no. {number}: {}", name(machines, entry.client)),
        None => format!("lock: {}", name(machines, entry.client)),
    };
    let state = match queue {
        [] => ["no holder".to_owned(), String::new()],
        [first] => [line(first), String::new()],
        [first, second] => [line(first), line(second)],
        [first, second, rest @ ..] => [line(first), format!("{}, +{}", line(second), rest.len())],
    };
    let owner = place(machines, queue.first().and_then(|it| it.client));
    Content { state, owner, is_queue: true, ..content }
}

fn name<'o>(machines: &Machines<'o>, client: Option<NodeId>) -> &'o str {
    client.map_or("unknown", |it| machines.state.name(it))
}

fn place(machines: &Machines<'_>, client: Option<NodeId>) -> Option<usize> {
    machines.state.roles.place_of_client(client?)
}

fn client(machines: &Machines<'_>, node: NodeId, place: usize) -> Content {
    if machines.state.history().is_own_sale() {
        return Content { kind: Kind::Client(place), ..machine(machines, node) };
    }
    let belief = machines.state.belief(node);
    let is_holder = matches!(belief, Glyph::Holds | Glyph::Doubly);
    let is_working = is_holder || belief == Glyph::Reads;
    let read = machines.read.get(&node).filter(|_| is_working);
    let token =
        machines.token(machines.granted.get(&node).copied().flatten()).filter(|_| is_working);
    let is_refused = machines.refused.contains(&node);
    let read = read.map(|it| {
        if is_refused && is_holder { "refused".to_owned() } else { format!("saw {it} left") }
    });
    let word = machines.state.history().token_word();
    let facts = [token.map(|it| format!("{word} {it}")), read];
    let how = |token| {
        machines.token(token).map_or("an item".to_owned(), |it| format!("with {word} {it}"))
    };
    let bought = machines.bought.get(&node).map(|it| how(*it));
    let thread = |holds: bool, does: &str| {
        let found = machines.threads.iter().find(|it| it.0.0 == node && *it.1 == holds);
        found.map(|it| format!("thread {} {does}", it.0.1)).unwrap_or_default()
    };
    let (holding, waiting) = (thread(true, "holds the lock"), thread(false, "waits"));
    let is_queue = is_holder && !holding.is_empty();
    let state = match (belief, &bought) {
        _ if is_queue => [holding.as_str(), waiting.as_str()],
        _ if is_holder => ["believes that it", "holds the lock"],
        (Glyph::Waits, _) if !waiting.is_empty() => [waiting.as_str(), ""],
        (Glyph::Waits, _) => ["waits for the lock", ""],
        _ if is_refused
            && machines.state.history().redis_stock().is_some_and(|it| !it.is_filter) =>
        {
            ["was refused", "by Redis"]
        }
        _ if is_refused => ["was refused", "by the store"],
        (_, Some(how)) => ["has bought", how],
        (Glyph::Reads, None) => ["has read the stock", ""],
        (_, None) => ["holds no lock", ""],
    };
    let servers = machines.state.roles.servers.len();
    let is_asking = is_holder || belief == Glyph::Waits;
    Content {
        votes: (is_asking && machines.ranks.is_empty())
            .then(|| (machines.grantors(node).len(), servers)),
        role: facts.into_iter().flatten().collect::<Vec<_>>().join(", "),
        state: state.map(str::to_owned),
        owner: is_holder.then_some(place),
        kind: Kind::Client(place),
        is_holder,
        is_queue,
        is_wrong: belief == Glyph::Doubly,
        ..machine(machines, node)
    }
}

fn store(machines: &Machines<'_>) -> Option<Content> {
    if machines.state.history().is_own_sale() {
        let node = machine(machines, machines.state.roles.store?);
        return Some(Content { kind: Kind::Store, role: "your database".to_owned(), ..node });
    }
    let (stock, sold) = (machines.state.stock?, machines.state.sold);
    let had = machines.outcome.verdict.books.initial;
    let redis = machines.state.history().redis_stock();
    let has_stock = redis.is_none_or(|it| it.is_filter);
    let role = match (machines.fencing, machines.token(machines.highest)) {
        _ if redis.is_some() => {
            if has_stock { "decides each sale" } else { "keeps the orders" }.to_owned()
        }
        (Fencing::Off, _) => "keeps the stock".to_owned(),
        _ if machines.state.history().has_versions() => {
            format!("version {}", machines.highest.unwrap_or_default())
        }
        (_, None) => "no token yet".to_owned(),
        (_, Some(token)) => format!("highest token: {token}"),
    };
    let node = machines.state.roles.store.map(|it| machine(machines, it));
    Some(Content {
        name: "store".to_owned(),
        kind: Kind::Store,
        role,
        has_token: machines.fencing != Fencing::Off && redis.is_none(),
        state: match has_stock {
            true => [format!("{stock} left"), format!("{sold} sold, of {had}")],
            false => [format!("{sold} sold, of {had}"), String::new()],
        },
        is_wrong: stock.saturating_add(sold) > had && (has_stock || sold > had),
        ..node.unwrap_or_default()
    })
}
