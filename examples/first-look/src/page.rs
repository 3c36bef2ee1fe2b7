//! Tells each run in a few sentences. All times, names and counts come from its history.

use std::error::Error;
use std::fmt;
use std::time::Duration;

use fencepost_scenario::corpus;
use fencepost_scenario::judge::{Books, Level, ViolationKind, holds};
use fencepost_scenario::scenario::{Backend, Outcome, Scenario, TokenFrom};
use fencepost_scenario::story::{Mechanism, two_grants};
use fencepost_scenario::world::history::{Event, Record};
use fencepost_timeline::describe::{Glyph, Sentence, State, View as _, walk};
use fencepost_timeline::paint::{PAGE_WIDTH, Painter, Styled as _};
use fencepost_timeline::roles::Roles;

/// Each system with its scenario and a seed. Under RedLock's seed, the buyers get their tokens in the order of their
/// grants. The lesson `redlock` has the other order too.
pub const SYSTEMS: [(&str, &str, u64); 4] = [
    ("One Redis", "paused-holder", 2),
    ("Redis with Sentinel", "sentinel-lost-lock", 27),
    ("RedLock", "redlock-restart-forgets", 50),
    ("ZooKeeper", "zookeeper-paused-holder", 1),
];

/// Two buyers come once each, so the store issues two tokens.
const BUYERS: u16 = 2;
const BROWSE: Duration = Duration::from_secs(120);

const OPENING: &str = "\
A shop has one piece. Each buyer takes a lock, reads the stock, and writes one less.
Each seed runs twice. The second time, the store gives each holder a fencing token: a number
that grows. It takes a write only with the newest one.
";

type Screen<'s> = Painter<'s, String>;

pub fn page(colour: bool) -> Result<String, Box<dyn Error>> {
    let mut page = OPENING.to_owned();
    let screen = &mut Painter { out: &mut page, colour, width: PAGE_WIDTH };
    for (system, name, seed) in SYSTEMS {
        let [failure, cure] = scenarios(name)?;
        let (broken, cured) = (failure.run(seed)?, cure.run(seed)?);
        let lease = seconds(failure.granted_lease().unwrap_or_default());
        screen.plain(&format!("\n{system}, lease {lease}   ({name}, seed {seed})\n"))?;
        story(screen, &failure, &broken)?;
        books(screen, "  without a token: ", &broken)?;
        books(screen, "  with a token:    ", &cured)?;
    }
    Ok(format!(
        "{page}
A token does not prevent two holders. It prevents the second sale.
Next:   cargo install --locked --path sim, then fencepost demo
Replay: fencepost run NAME --seed SEED --set shop.buyers={BUYERS} --set shop.browse={}s
",
        BROWSE.as_secs()
    ))
}

/// Returns a scenario without a token, and with the store's.
pub fn scenarios(name: &str) -> Result<[Scenario; 2], Box<dyn Error>> {
    let known = corpus::find(name).ok_or_else(|| format!("the corpus has no `{name}`"))?;
    let failure = Scenario::from_toml(name, known.toml)?
        .but(|s| (s.shop.buyers, s.shop.buyer.browse) = (BUYERS, (BROWSE, BROWSE)));
    Ok([failure.clone(), failure.but(|s| s.shop.lock_use.token_from = TokenFrom::Store)])
}

/// Writes the steps that lead to two holders, and how long both hold the lock.
fn story(
    screen: &mut Screen<'_>,
    scenario: &Scenario,
    outcome: &Outcome,
) -> Result<(), Box<dyn Error>> {
    let (history, kind) = (&outcome.run.history, ViolationKind::TwoHolders);
    let holds = holds(history);
    let both = outcome.verdict.first(kind).and_then(|it| two_grants(outcome, it, &holds));
    let [first, second] = both.ok_or("the run has no two holders")?;
    let why = Mechanism::of(scenario, outcome, kind).and_then(|it| it.ending);
    let why = why.map(|it| format!(": {}", it.in_words())).unwrap_or_default();
    let is_majority = scenario.backend.as_ref().is_some_and(Backend::is_majority);
    walk(outcome, &Roles::of(history), |state, id, record, said| {
        let step = match id {
            _ if id == first.begin => Some(grant(state, record, is_majority)),
            _ if id == second.begin => Some(grant(state, record, is_majority) + &why),
            _ => cause(state, record, said).filter(|_| id < second.begin),
        };
        step.map_or(Ok(()), |it| screen.plain(&format!("{:>9}  {it}.\n", record.at.to_string())))
    })?;
    let (one, other) = (first.holder_name(history), second.holder_name(history));
    let together = seconds(first.until.min(second.until).saturating_since(second.from));
    let text = format!("{one} and {other}, for {together}");
    Ok(screen.paragraph("  two holders:     ", Level::Overlaps.style(), &text)?)
}

fn grant(state: &State<'_>, record: &Record, is_majority: bool) -> String {
    let (servers, owners) = (&state.roles.servers, &state.owners);
    let locks = state.roles.locks.iter().filter_map(|it| owners.locks.find(it.as_bytes()));
    let votes =
        locks.flat_map(|it| owners.of(it)).filter(|it| owners.owner(it) == Some(record.node));
    let from = is_majority.then(|| format!(" from {} of {} servers", votes.count(), servers.len()));
    format!("{} gets the lock{}", state.name(record.node), from.unwrap_or_default())
}

/// Describes a fault, or what a server does after one.
fn cause(state: &State<'_>, record: &Record, said: &[Sentence]) -> Option<String> {
    let name = state.name(record.node);
    match record.event {
        Event::FaultBegan(id) => {
            let fault = &state.run.faults.get(id.0 as usize)?.fault;
            let lasting =
                fault.length.map(|it| format!(" for {}", seconds(it))).unwrap_or_default();
            let nodes = fault.action.nodes();
            let (one, others) = nodes.split_first()?;
            Some(fault.action.clause(one, &others.join(", "), &lasting, seconds))
        }
        Event::Started { incarnation: 1.. } => Some(format!("{name} starts again")),
        _ if state.history().note_of(record)?.kind() == "promoted" => {
            Some(format!("the replica {name} becomes the master"))
        }
        _ => said.iter().find(|it| it.mark == Some(Glyph::Expired)).map(|it| it.text.clone()),
    }
}

/// Writes the orders that the store has refused, and then the sales.
fn books(screen: &mut Screen<'_>, label: &str, outcome: &Outcome) -> fmt::Result {
    let books @ Books { initial, sold, .. } = outcome.verdict.books;
    let style = if books.surplus() == 0 { Level::Holds } else { Level::LosesData }.style();
    let (mut lines, mut buyers) = (Vec::new(), Vec::new());
    walk(outcome, &Roles::of(&outcome.run.history), |state, _, record, said| {
        let refusals = said.iter().filter(|it| it.mark == Some(Glyph::Refused));
        lines.extend(refusals.map(|it| format!("The {}.", it.text)));
        if state.history().note_of(record).is_some_and(|it| it.kind() == "write-taken") {
            buyers.extend(state.brought_by(record).map(|it| state.name(it.from).to_owned()));
        }
        fmt::Result::Ok(())
    })?;
    let (buyers, oversold) = (buyers.join(" and to "), books.oversold());
    lines.push(format!(
        "The piece goes to {buyers}: {sold} sold of {initial}, {oversold} oversold."
    ));
    let indent = " ".repeat(label.len());
    let labels = std::iter::once(label).chain(std::iter::repeat(indent.as_str()));
    labels.zip(&lines).try_for_each(|(label, line)| screen.paragraph(label, style, line))
}

fn seconds(time: Duration) -> String {
    let text = format!("{}.{:03}", time.as_secs(), time.subsec_millis());
    format!("{} s", text.trim_end_matches('0').trim_end_matches('.'))
}
