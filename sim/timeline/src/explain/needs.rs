//! Names the faults that the further runs have proved necessary, although no chain of causes reaches them.

use super::blame::Span;
use super::exchanges::Exchange;
use super::{LATE, Run};
use crate::judge::Hold;
use crate::words::list;
use crate::world::history::FaultId;

impl Run<'_> {
    /// `also` tells whether `why` has named a cause before.
    pub fn needs(&self, faults: &[FaultId], also: bool) -> Option<String> {
        let in_words = |it: &FaultId| {
            let heir = self.promoted_by(*it).map(|it| self.name(it));
            let effect = heir.map(|it| format!("led to the promotion of {it}"));
            let effect =
                effect.or_else(|| self.hidden_old_master(*it)).or_else(|| self.longest_holdup(*it));
            self.noun(*it) + &effect.map(|it| format!(", which {it}")).unwrap_or_default()
        };
        let all = Vec::from_iter(faults.iter().map(in_words));
        let also = if also { " also" } else { "" };
        (!all.is_empty())
            .then(|| format!("To fail in this way, this seed{also} needs {}.", list(&all)))
    }

    /// Only the Sentinels can tell an old master of its successor.
    fn hidden_old_master(&self, fault: FaultId) -> Option<String> {
        let last = self
            .facts
            .promotions
            .last()
            .filter(|it| !it.is_undone && !self.roles.watchers.is_empty())?;
        let old = last.predecessor?;
        let grants = self.focus.turns.iter().filter_map(|turn| {
            let hold = self.holds.iter().find(|it| Some(it.begin) == turn.began)?;
            self.history.record(hold.granted).filter(|it| it.node == old)
        });
        let unaware = Span(self.at(last.record), grants.map(|it| it.at).max()?);
        let mut faults = self.struck(unaware);
        faults
            .any(|it| it.id == fault && self.hides(&it, old))
            .then(|| format!("kept the Sentinels from the old master {}", self.name(old)))
    }

    /// A holder that waits for the store keeps its lock for longer.
    fn longest_holdup(&self, fault: FaultId) -> Option<String> {
        let is_told = |it: &&Hold| self.focus.turns.iter().any(|turn| turn.began == Some(it.begin));
        let all = self.holds.iter().filter(is_told).flat_map(|hold| {
            let is_work =
                |it: &Exchange<'_>| hold.stands_at(it.sent) && self.roles.store == Some(it.server);
            self.holdups(hold.node, Span(hold.from, hold.until.min(self.until)), &is_work)
        });
        all.filter(|it| it.fault == fault && it.lasted >= LATE).max_by_key(|it| it.lasted)?.effect
    }
}
