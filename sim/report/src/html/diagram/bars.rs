//! The states that last through a step: holds, leases, the stock and faults.

use fencepost_scenario::scenario::{Outcome, Scenario};
use fencepost_timeline::describe::{LATE, walk};
use fencepost_timeline::explain::Told;
use fencepost_timeline::roles::Roles;
use fencepost_timeline::story::steps::Spot;
use fencepost_timeline::story::tokens::Tokens;
use fencepost_world::SimTime;
use fencepost_world::history::{Event, RecordId};

use super::{Lane, faults, places, stocks};
use crate::html::lanes;
use crate::html::part::Part;
use crate::html::spans::{Span, Spans};

#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Stretch {
    pub from: (RecordId, SimTime),
    /// `None` if it outlasts the run.
    pub to: Option<(RecordId, SimTime)>,
}

impl Stretch {
    pub fn has(&self, record: RecordId) -> bool {
        self.from.0 <= record && self.to.is_none_or(|it| record <= it.0)
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    /// A client believes that it holds the lock.
    Hold,
    /// A server has the lock of a client.
    Lease,
    Stock,
    /// The same from the first oversale on.
    Oversold,
    Fault,
}

pub struct Bar {
    pub lane: usize,
    pub kind: Kind,
    pub stretch: Stretch,
    /// The number of the client whose lock it is, or 0.
    pub owner: usize,
    /// What it says, from the longest form to the shortest.
    pub labels: Vec<String>,
}

/// Returns the bars, and the times with two holders.
pub fn of(
    scenario: &Scenario,
    outcome: &Outcome,
    roles: &Roles,
    of_chart: &[lanes::Lane],
    lanes: &[Lane],
    told: &[&Told],
) -> (Vec<Bar>, Vec<Stretch>) {
    let history = &outcome.run.history;
    let tokens = Tokens::if_they_matter(outcome, scenario.fencing());
    let mut spans = Spans::new(of_chart, tokens.as_ref());

    let end = told.last().map_or(SimTime::ZERO, |it| it.step.at);
    // A request of the last step ends a moment after it.
    let (Ok(()) | Err(())) = walk(outcome, roles, |state, id, record, _| {
        spans.follow(state, id, record);

        if record.at > end + LATE { Err(()) } else { Ok(()) }
    });
    let (spans, overlaps) = spans.end(Part::whole(history));
    let moment = |id: RecordId| (id, history.record(id).map_or(end, |it| it.at));
    let stretch = |from, to: Option<RecordId>| Stretch { from: moment(from), to: to.map(moment) };
    let has_step = |stretch: &Stretch| told.iter().any(|it| stretch.has(it.step.record));

    let mut bars: Vec<Bar> = Vec::new();
    for span in &spans {
        let lane = places(lanes, &[Spot::Node(of_chart[span.lane].node)]).pop();
        let owner =
            of_chart.iter().find(|it| it.number == span.owner).map(|it| history.name(it.node));
        let shown = lane.zip(look(span, owner.unwrap_or_default()));
        let Some((lane, (kind, labels))) = shown else { continue };
        let stretch = stretch(span.from, span.to);
        // The chart has more states, such as a hold beside a second one.
        let goes_on = |it: &&mut Bar| {
            kind != Kind::Lease
                && (it.lane, it.stretch.to, &it.labels) == (lane, Some(stretch.from), &labels)
        };
        match bars.last_mut().filter(goes_on) {
            Some(hold) => hold.stretch.to = stretch.to,
            None => bars.push(Bar { lane, kind, stretch, owner: span.owner, labels }),
        }
    }
    bars.retain(|it| has_step(&it.stretch));
    bars.extend(stocks::of(outcome, roles, lanes, &has_step));
    for step in told.iter().map(|it| &it.step) {
        let Some(struck) = faults::of(step, outcome).filter(|it| !it.is_instant) else { continue };
        let end = step.fault.map(Event::FaultEnded);
        let ended = history.incidents().find(|it| Some(it.1.event) == end);
        let stretch = stretch(step.record, ended.map(|it| it.0));
        let bar = |lane| Bar {
            lane,
            kind: Kind::Fault,
            stretch,
            owner: 0,
            labels: struck.labels.clone(),
        };
        bars.extend(places(lanes, &struck.spots).into_iter().map(bar));
    }
    (bars, overlaps.iter().map(|it| stretch(it.from, it.to)).filter(has_step).collect())
}

fn look(span: &Span, owner: &str) -> Option<(Kind, Vec<String>)> {
    let label = span.label.clone();
    Some(match span.sign {
        "holds" | "doubly" => {
            let forms = ["believes that it holds the lock", "holds the lock", "holds"];
            let labels = match label.split_once(", ") {
                Some((_, token)) => {
                    [format!("{}, {token}", forms[0]), label.clone(), token.to_owned()]
                }
                None => forms.map(str::to_owned),
            };
            (Kind::Hold, labels.into())
        }
        "owner" => (
            Kind::Lease,
            vec![format!("has the lock of {owner}"), format!("lock of {owner}"), owner.to_owned()],
        ),
        "stranger" => (Kind::Lease, vec![label, "a lock".to_owned()]),
        _ => return None,
    })
}
