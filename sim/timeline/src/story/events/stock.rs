//! The steps of a stock in Redis: a lost write, a reload, and the event that stops the sale.

use fencepost_core::note::Note;

use super::{Fate, Need, Spot, Teller, Tone, arrow};
use crate::describe::View as _;
use crate::judge::{Loss, LostWrite, Stop};
use crate::story::focus::reload_behind;
use crate::words;

const RELOAD: &str = "stock-reloaded";

impl Teller<'_, '_> {
    pub(super) fn of_redis_stock(&mut self, note: &Note) {
        self.of_lost_write(note);
        self.of_set_back(note);
        self.of_reload(note);
        self.of_stop(note);
    }

    fn of_lost_write(&mut self, note: &Note) {
        let Some(LostWrite { first, second, loss: Some(loss) }) = self.focus.lost_write else {
            return;
        };
        let name = self.name(second.server);
        let (text, arrows) = match (loss, note) {
            (Loss::NeverCopied, _) if self.id == first.record => {
                let [from, to] = [first.server, second.server].map(Spot::Node);
                (
                    format!("the new stock does not reach {name}"),
                    vec![arrow(from, to, "copy", Fate::Lost)],
                )
            }
            (Loss::Restarted(at), Note::StockHeld { stock, .. }) if self.id == at => {
                (format!("{name} loads {} from its disk", words::stock(*stock)), Vec::new())
            }
            (Loss::Overwritten(at), Note::StockHeld { stock, .. }) if self.id == at => {
                (format!("{name} copies {} from its master", words::stock(*stock)), Vec::new())
            }
            _ => return,
        };
        let causes = self.faults_and_promotions();
        let step = self.add(Need::Cause, &text);
        (step.tone, step.about, step.arrows) =
            (Tone::Fault, vec![Spot::Node(second.server)], arrows);
        step.rests_on = causes;
    }

    /// A write of an earlier turn can arrive late, and put a sold item on offer again.
    fn of_set_back(&mut self, note: &Note) {
        let Note::StockWritten { from, before, after, .. } = *note else { return };
        let history = self.machines.state.history();
        let is_it = |it: LostWrite| after >= before && it.set_back(history) == Some(self.id);
        let is_told = self.steps.last().is_some_and(|it| it.record == self.id);
        if is_told || !self.focus.lost_write.is_some_and(is_it) {
            return;
        }
        let (server, causes) = (self.record.node, self.faults_and_promotions());
        let [name, keeper] = [from, server].map(|it| self.name(it));
        let text =
            format!("{name} writes a stock of {after} to {keeper}, which had {before} by now");
        let step = self.add(Need::Turn, &text);
        step.arrows = vec![arrow(Spot::Node(from), Spot::Node(server), "new stock", Fate::Arrives)];
        step.rests_on = causes;
    }

    /// Only a fault lets a write get lost, and only a promotion gives the stock a second master.
    fn faults_and_promotions(&self) -> Vec<crate::world::history::RecordId> {
        self.faults.iter().map(|it| it.1).chain(self.promotions.iter().copied()).collect()
    }

    /// Tells the reload that offers a sold item and those that its two deductions take from, or else the first one.
    pub(super) fn of_reload(&mut self, note: &Note) {
        let Note::StockReloaded { from, stock } = *note else { return };
        let overtaken = self.focus.lost_write.and_then(|it| match it.loss? {
            Loss::Reloaded { set, .. } => Some((set, it.first.client)),
            _ => None,
        });
        let is_source = |lost: LostWrite| {
            let history = self.machines.state.history();
            let last = || [lost.first, lost.second].map(|it| reload_behind(history, &it));
            self.reloads.get_or_init(last).contains(&Some(self.id))
        };
        let remark = match overtaken {
            Some((set, client)) if set == self.id => {
                let buyer = self.name(client);
                format!(". It has read that number before the store had the order of {buyer}")
            }
            _ if self.focus.lost_write.is_some_and(is_source) => String::new(),
            None if self.first <= self.id && !self.has_told(RELOAD) => String::new(),
            _ => return,
        };
        let (id, server) = (self.id, self.record.node);
        let [name, server_name] = [from, server].map(|it| self.name(it));
        let text =
            format!("{name} reloads a stock of {stock} from the store into {server_name}{remark}");
        let step = self.add(Need::Cause, &text);
        step.tone = if remark.is_empty() { Tone::Plain } else { Tone::Fault };
        step.arrows = vec![arrow(Spot::Node(from), Spot::Node(server), "reload", Fate::Arrives)];
        step.topic = Some((RELOAD, id));
    }

    fn of_stop(&mut self, note: &Note) {
        let Some((stop, violation)) = self.focus.stop.zip(self.focus.violation) else { return };
        let name = self.name(self.record.node);
        let event = match stop {
            _ if self.id != stop.record() => None,
            Stop::Evicted(_) => Some("evicts the key of the stock"),
            Stop::Restarted(_) => Some("has restarted without the key of the stock"),
            Stop::Overwritten(_) => {
                Some("copies the data of its master, which lack the key of the stock")
            }
            Stop::Full(_) | Stop::NoOrder(_) => None,
        };
        if let Some(event) = event {
            let causes = self.faults_and_promotions();
            let step = self.add(Need::Cause, &format!("{name} {event}"));
            (step.tone, step.rests_on) = (Tone::Fault, causes);
        }
        if self.id != violation.record {
            return;
        }
        let unsold = words::count(self.machines.outcome.verdict.books.missing(), "item", "items");
        let (text, refused) = match *note {
            Note::OutOfMemory { from } => {
                let buyer = self.name(from);
                (
                    format!("{name} is out of memory, and refuses {buyer}: the sale stops"),
                    Some(from),
                )
            }
            Note::SoldOut { .. } => {
                (format!("{name} finds the shop sold out, and nobody can buy {unsold}"), None)
            }
            _ => (format!("so nobody can buy {unsold}"), None),
        };
        let (server, causes) = (Spot::Node(self.record.node), self.faults_and_promotions());
        let step = self.add(Need::Result, &text);
        (step.tone, step.rests_on) = (Tone::Bad, causes);
        step.arrows.extend(refused.map(|it| arrow(Spot::Node(it), server, "OOM", Fate::Refused)));
    }
}
