//! The longest time of a passing run in which nobody got the lock, with the replies that the clients got instead.

use std::collections::BTreeSet;
use std::time::Duration;

use fencepost_core::lean::Order as _;
use fencepost_core::note::Note;

use super::blame::Span;
use super::calls::Call;
use super::exchanges::{Exchange, Exchanges};
use super::names::shape;
use super::rows::{CYCLE, Row};
use super::{Run, rounded};
use crate::story::steps::Tone;
use crate::words::{count, spaced};
use crate::world::history::{Event, RecordId};

/// It stands for the lease of a lock that has none.
const LONG: Duration = Duration::from_secs(10);
const MOST_ERRORS: usize = 2;

impl Run<'_> {
    pub fn of_outage(&self) -> Vec<Row> {
        let lease = self.scenario.granted_lease().unwrap_or(LONG);
        let outage = self.outcome.verdict.violations.is_empty().then(|| self.longest_outage());
        let Some((begin, span)) = outage.flatten().filter(|it| it.1.length() > lease + super::LATE)
        else {
            return Vec::new();
        };
        let text = format!(
            "Nobody gets the lock for {}, until {}, although clients ask for it.",
            spaced(rounded(span.length())),
            span.1
        );
        let first = Row { at: Some(span.0), tone: Some(Tone::Plain), ..Row::below(begin, text) };
        [first]
            .into_iter()
            .chain(self.errors(span).into_iter().map(|it| Row::below(begin, it)))
            .collect()
    }

    /// An outage begins when a client wants the lock and none holds it. Without a fault, the lock is meant to rest.
    fn longest_outage(&self) -> Option<(RecordId, Span)> {
        let fault =
            self.history.incidents().find(|it| matches!(it.1.event, Event::FaultBegan(_)))?.1.at;
        let mut ends = Vec::from_iter(self.holds.iter().map(|it| it.end));
        ends.order();
        let mut events =
            Vec::from_iter(self.history.notes().map(|it| (it.0, it.1.node, Some(it.2))));
        events.extend(self.history.deaths().map(|it| (it.0, it.1.node, None)));
        events.order_by_key(|it| it.0);
        let (mut waiting, mut all) = (BTreeSet::new(), Vec::new());
        // The first record of the outage, and the last one at which a client wanted the lock.
        let mut open: Option<(RecordId, RecordId)> = None;
        for (id, node, note) in events {
            let was_wanted = !waiting.is_empty();
            match note {
                Some(Note::Acquiring { thread, .. }) => _ = waiting.insert((node, *thread)),
                Some(Note::Acquired { thread, .. } | Note::GaveUp { thread, .. }) => {
                    _ = waiting.remove(&(node, *thread))
                }
                Some(_) => {}
                None => waiting.retain(|it| it.0 != node),
            }
            open = open.map(|it| (it.0, if was_wanted { id } else { it.1 }));
            let is_held = self.holds.partition_point(|it| it.begin <= id)
                > ends.partition_point(|it| *it <= id);
            if is_held {
                all.extend(open.take().map(|it| (it.0, Span(self.at(it.0), self.at(it.1)))));
            } else if !waiting.is_empty() {
                open.get_or_insert((id, id));
            }
        }
        let end = |last| if waiting.is_empty() { self.at(last) } else { self.history.end() };
        all.extend(open.map(|it| (it.0, Span(self.at(it.0), end(it.1)))));
        all.into_iter().filter(|it| fault < it.1.1).max_by_key(|it| it.1.length())
    }

    /// Returns the most frequent errors and lost requests, or else the reply to the polls.
    fn errors(&self, span: Span) -> Vec<String> {
        let exchanges = Exchanges::of(self.history, span.1, &[]);
        let is_of_outage = |it: &&Exchange<'_>| {
            self.roles.servers.contains(&it.server)
                && self.roles.is_client(it.client)
                && !it.is_push()
                && span.0 <= self.at(it.sent)
                && self.at(it.sent) + super::LATE < span.1
                && (!it.is_routine() || it.reply.is_none())
                && !self.is_hidden(it)
        };
        let mut groups: Vec<(String, String, Vec<&Exchange<'_>>)> = Vec::new();
        for exchange in exchanges.all.iter().filter(is_of_outage) {
            let text = self.words(&Call(vec![exchange]));
            let form = shape(&text);
            match groups.iter_mut().find(|it| it.0 == form) {
                Some(same) => same.2.push(exchange),
                None => groups.push((form, text, vec![exchange])),
            }
        }
        let rank = |it: &Exchange<'_>| (!it.is_refused(), it.received.is_some());
        groups.retain(|it| {
            rank(it.2[0]) != (true, true) || it.2.len() >= CYCLE && !it.2[0].has_changed()
        });
        groups.order_by_key(|it| (rank(it.2[0]), std::cmp::Reverse(it.2.len())));
        let errors = groups.iter().filter(|it| rank(it.2[0]) != (true, true)).count();
        let line = |(_, text, all): &(String, String, Vec<&Exchange<'_>>)| {
            let names = |node: fn(&Exchange<'_>) -> _| {
                self.names(&Vec::from_iter(BTreeSet::from_iter(all.iter().map(|it| node(it)))))
            };
            let times = count(all.len() as u64, "time", "times");
            format!("{} on {} ({times}): {text}", names(|it| it.client), names(|it| it.server))
        };
        groups.iter().take(errors.clamp(1, MOST_ERRORS)).map(line).collect()
    }
}
