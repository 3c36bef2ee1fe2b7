//! Explains what happens to a stock in Redis: the write that got lost, the reload that came too early, the event that
//! stopped the sale, why no token helps, and what the fix does.

use fencepost_core::machine::NodeId;
use fencepost_core::note::Note;
use fencepost_faults::Action;

use super::Run;
use super::blame::{Link, Span};
use super::chain::{Chain, longest};
use super::exchanges::Exchange;
use crate::judge::{Deduction, Loss, LostWrite, Stop};
use crate::scenario::{Recipe, Reload};
use crate::story::focus::{reload_behind, sender};
use crate::words::{list, stock};
use crate::world::Role;
use crate::world::history::{History, RecordId};

const OVERWRITTEN: &str = " WAIT does not keep a server from copying older data.";

fn note_at(history: &History, record: RecordId) -> Option<&Note> {
    history.note_of(history.record(record)?)
}

impl Run<'_> {
    pub fn of_redis_stock(&self, chain: &mut Chain) -> Option<String> {
        self.stop(chain).or_else(|| self.lost_write(chain)).or_else(|| self.read_elsewhere(chain))
    }

    /// Says why items stay unsold.
    fn stop(&self, chain: &mut Chain) -> Option<String> {
        let stop = self.focus.stop?;
        let server = self.history.record(stop.record())?.node;
        let (name, at) = (self.name(server), self.at(stop.record()));
        let loss = match stop {
            Stop::Full(_) => {
                return Some(format!(
                    "The memory of {name} is full. From {at} on, it refuses each sale with an OOM error."
                ));
            }
            Stop::NoOrder(it) => {
                let client = self.name(it.client);
                let reloads = self.scenario.shop.lock_use.reload == Reload::WhenSoldOut;
                let lesson = if reloads {
                    ""
                } else {
                    " No buyer reloads a key that is sold out (shop.reload)."
                };
                let late = self.behind_late_order((it.record, it.client), self.end_of_order(&it));
                let because = chain.because(late);
                return Some(format!(
                    "{client} deducted an item on {name} at {at}, and the store got no order for it{because}.{lesson}"
                ));
            }
            Stop::Evicted(_) => {
                format!("evicted the key of the stock at {at}, because its memory was full")
            }
            Stop::Overwritten(record) => {
                let why = self.promoted_without_stock(record, chain).unwrap_or_default();
                format!("copied data without the key of the stock from its master at {at}{why}")
            }
            Stop::Restarted(record) => {
                let death = self.death_before(server, record);
                let links = Vec::from_iter(death.map(|it| self.behind_restart(it, true)));
                format!("restarted without the key of the stock{}", chain.because(links))
            }
        };
        Some(format!(
            "{name} {loss}. A missing key means sold out, unless a buyer reloads it (shop.reload)."
        ))
    }

    /// Returns a further sentence without its full stop, if the master of a copy has never had the stock.
    fn promoted_without_stock(&self, copy: RecordId, chain: &mut Chain) -> Option<String> {
        let copied = self.history.record(copy)?;
        let master = self.history.message(self.history.brought_by(copied)?).from;
        let own =
            || self.history.notes().take_while(|it| it.0 < copy).filter(|it| it.1.node == master);
        let (promotion, ..) = own().filter(|it| matches!(it.2, Note::Promoted)).last()?;
        if own().any(|it| matches!(it.2, Note::StockHeld { stock: Some(_), .. })) {
            return None;
        }
        chain.is_open_among_servers = true;
        let links =
            self.behind_failover([copied.node, master], RecordId(0), RecordId(promotion.0 + 1));
        let (name, at) = (self.name(master), self.at(promotion));
        Some(format!(
            ". {name} had become the master at {at}, before it had a copy of that key{}",
            chain.because(links)
        ))
    }

    /// Returns the record at which the buyer of a deduction has given its order up, or has died.
    fn end_of_order(&self, deduction: &Deduction) -> RecordId {
        let is_later =
            |id: RecordId, node: NodeId| node == deduction.client && deduction.record < id;
        let is_end = |it: &Note| {
            matches!(
                it,
                Note::OrderUnknown { .. } | Note::Abandoned { .. } | Note::OrderRefused { .. }
            )
        };
        let end = self.history.notes().find(|it| is_later(it.0, it.1.node) && is_end(it.2));
        let death = self.history.deaths().find(|it| is_later(it.0, it.1.node));
        let first = end.map(|it| it.0).into_iter().chain(death.map(|it| it.0)).min();
        first.unwrap_or(self.focus.result)
    }

    /// Says how Redis has lost the write behind the result. `None` if it has lost none.
    fn lost_write(&self, chain: &mut Chain) -> Option<String> {
        let lost @ LostWrite { first, second, loss } = self.focus.lost_write?;
        let [client, old, new] =
            [first.client, first.server, second.server].map(|it| self.name(it));
        let at = self.at(first.record);
        let held = |record| match note_at(self.history, record)? {
            Note::StockHeld { stock: it, .. } => Some(stock(*it)),
            _ => None,
        };
        let cause = match loss? {
            Loss::Reloaded { read, set } => {
                let Note::StockReloaded { from, stock } = *note_at(self.history, set)? else {
                    return None;
                };
                let others = self.others_without_order(first.record, read, set);
                let all = [(first.record, first.client)].into_iter().chain(others.clone());
                let late =
                    chain.also(all.flat_map(|it| self.behind_late_order(it, read)).collect());
                let in_words = |(id, client)| {
                    format!("the item that {} deducted at {}", self.name(client), self.at(id))
                };
                let (others, items) = match &Vec::from_iter(others.into_iter().map(in_words))[..] {
                    [] => (String::new(), "that item"),
                    all => (format!(" It also had no order for {}.", list(all)), "these items"),
                };
                let (reloader, read_at) = (self.name(from), self.at(read));
                let miss = match first.record < read {
                    true => format!(
                        "{client} deducted an item at {at}. The store had no order for it at {read_at}, when \
                         {reloader} read what was left."
                    ),
                    false => format!(
                        "{client} deducted an item at {at}{}. The store had already told {reloader} what was \
                         left, at {read_at}.",
                        self.of_earlier_reload(&first).unwrap_or_default()
                    ),
                };
                chain.is_whole = true;
                return Some(format!(
                    "{miss}{others} So the reload at {} set the stock to {stock}, and offered {items} again.{late}",
                    self.at(set)
                ));
            }
            Loss::NeverCopied => {
                format!("{new} never had the stock that {client} wrote to {old} at {at}")
            }
            Loss::Restarted(record) => {
                format!(
                    "{new} restarted with {}, without the write of {client} at {at}",
                    held(record)?
                )
            }
            Loss::Overwritten(record) => format!(
                "{new} copied {} from its master, and so lost the write of {client} at {at}",
                held(record)?
            ),
        };
        let lesson = match (&self.scenario.lock, self.outcome.verdict.max_holders) {
            (Recipe::ConditionalUpdate, _) if old != new => {
                " A script is atomic only on the server that runs it."
            }
            (_, 1) => " The buyers never held the lock at once.",
            _ => "",
        };
        let links = match loss? {
            Loss::Restarted(record) => {
                let death = self.death_before(second.server, record);
                Vec::from_iter(death.map(|it| self.behind_restart(it, true)))
            }
            _ => self.behind_failover([first.server, second.server], first.record, second.record),
        };
        chain.is_open_among_servers = self.roles.servers.len() > 1;
        let wait = || self.despite_wait(self.wait_for_write(first.record), second.server);
        let copies = match loss? {
            Loss::Restarted(record) => {
                [self.despite_replica(&lost, record), wait().filter(|_| old == new)]
            }
            Loss::NeverCopied => [wait(), None],
            _ => [self.wait_for_write(first.record).map(|_| OVERWRITTEN.to_owned()), None],
        };
        let copies = String::from_iter(copies.into_iter().flatten());
        Some(format!("{cause}{}.{copies}{lesson}", chain.because(links)))
    }

    /// A buyer that changes its master between its read and its write takes the old stock of the one to the other.
    pub fn read_elsewhere(&self, chain: &mut Chain) -> Option<String> {
        let LostWrite { first, second, .. } = self.focus.lost_write?;
        let (served, _) = self.read_behind(second.record).filter(|it| first.record < it.0)?;
        let Note::StockServed { stock, .. } = *note_at(self.history, served)? else { return None };
        let source = self.history.record(served)?.node;
        if source == first.server || source == second.server || stock <= first.left {
            return None;
        }
        chain.is_open_among_servers = true;
        let links = self.behind_failover([first.server, source], first.record, served);
        let [one, old, other, source, target] =
            [first.client, first.server, second.client, source, second.server]
                .map(|it| self.name(it));
        Some(format!(
            "{source} lacked the stock that {one} wrote to {old} at {}{}. {other} read the stock on {source} at \
             {}, and wrote the result to {target} at {}.",
            self.at(first.record),
            chain.because(links),
            self.at(served),
            self.at(second.record)
        ))
    }

    /// Returns the end of a sentence about a deduction from a stock that a buyer had reloaded.
    fn of_earlier_reload(&self, deduction: &Deduction) -> Option<String> {
        let reload = reload_behind(self.history, deduction)?;
        let Note::StockReloaded { from, stock } = *note_at(self.history, reload)? else {
            return None;
        };
        Some(format!(
            " from the stock of {stock} that {} had reloaded at {}",
            self.name(from),
            self.at(reload)
        ))
    }

    /// Returns the further deductions since the reload before this one whose orders the store lacked at the `read`.
    fn others_without_order(
        &self,
        own: RecordId,
        read: RecordId,
        set: RecordId,
    ) -> Vec<(RecordId, NodeId)> {
        let mut open = Vec::new();
        for (id, _, note) in self.history.notes().take_while(|it| it.0 < set) {
            match (note, sender(self.history, id)) {
                (Note::StockReloaded { .. }, _) => open.clear(),
                (Note::StockWritten { before, after, .. }, Some((client, _))) if after < before => {
                    open.push((id, client, false));
                }
                // A buyer orders only after Redis has confirmed its last deduction.
                (Note::OrderRecorded { .. } | Note::WriteTaken { .. }, Some((client, sent))) => {
                    if let Some(it) = open.iter_mut().rfind(|it| it.1 == client && it.0 < sent) {
                        it.2 |= id < read;
                    }
                }
                _ => {}
            }
        }
        let others =
            open.into_iter().filter(|(id, _, has_order)| *id != own && *id < read && !has_order);
        others.map(|(id, client, _)| (id, client)).collect()
    }

    /// Returns what has kept the order for a deduction from the store until a record.
    fn behind_late_order(
        &self,
        (deduction, client): (RecordId, NodeId),
        until: RecordId,
    ) -> Vec<Link> {
        let wait = Span(self.at(deduction), self.at(until));
        let (_, sent) = sender(self.history, deduction).unzip();
        let is_own = |it: &Exchange<'_>| {
            self.history.role(it.server) == Some(Role::Store) || Some(it.sent) == sent
        };
        let links = [self.stops(client, wait), self.holdups(client, wait, &is_own)];
        // An order on a connection that has broken before is lost at once.
        let is_break =
            |it: &Link| matches!(self.fault(it.fault).fault.action, Action::DropConnection(_));
        let lost = |it: Link| Link { is_final: it.is_final || is_break(&it), ..it };
        longest(links.concat().into_iter().map(lost).collect(), wait.length())
    }
}

/// Says why no token helps, if the second deduction was right for the stock that its server had.
pub fn why_no_token(history: &History, lost: LostWrite) -> Option<String> {
    let LostWrite { second, loss, .. } = lost;
    let is_right = matches!(note_at(history, second.record)?, Note::StockWritten { before, .. } if *before == second.left + 1);
    let [client, server] = [second.client, second.server].map(|it| history.name(it));
    (loss.is_some() && is_right).then(|| {
        format!(
            "No token helps: a token stops a write that follows an old read, but {client} deducted from the \
             stock that {server} had."
        )
    })
}
