//! Follows two masters of the same data back to the promotions between them, and each promotion to its faults.

use std::time::Duration;

use fencepost_core::machine::NodeId;
use fencepost_core::note::Note;
use fencepost_faults::{Action, BEFORE_REPLICATION, Start, UNREPLICATED_DEDUCTION};

use super::blame::{Link, Span, Struck};
use super::chain::Chain;
use super::facts::Loss;
use super::{LATE, Run};
use crate::judge::Hold;
use crate::story::succession::Promotion;
use crate::words::list;
use crate::world::SimTime;
use crate::world::history::{FaultId, RecordId};

/// A replica of a cluster gives a manual failover up after this time. Source: `CLUSTER_MF_TIMEOUT` in `cluster.h`.
const MANUAL_FAILOVER: Duration = Duration::from_secs(5);

impl<'r> Run<'r> {
    /// Returns the promotion through which a server is a master at a record.
    fn promotion_of(&self, server: NodeId, at: RecordId) -> Option<&'r Promotion> {
        self.facts.promotions.iter().rfind(|it| it.heir == server && it.record < at)
    }

    /// Returns the promotions from the older of two masters to the newer one, the last one first.
    fn promotions_between(&self, both: [(NodeId, RecordId); 2]) -> Vec<&'r Promotion> {
        let mut ends = both.map(|(server, at)| self.promotion_of(server, at));
        if ends[0].map(|it| it.record) > ends[1].map(|it| it.record) {
            ends.reverse();
        }
        let all =
            std::iter::successors(ends[1], |it| self.promotion_of(it.predecessor?, it.record));
        let mut between: Vec<&Promotion> = Vec::new();
        for promotion in all {
            // A master that is chosen again has a rival only through the promotion that had replaced it.
            let has_made_two = between
                .last()
                .is_some_and(|next| next.was_master && promotion.predecessor == Some(next.heir));
            if Some(promotion.record) <= ends[0].map(|it| it.record) && !has_made_two {
                break;
            }
            between.push(promotion);
        }
        between
    }

    /// Returns a further sentence if the old master has made one of two grants after the faults of the failover had begun.
    pub fn kept_granting(&self, both: [&Hold; 2], failover: &[Link]) -> Option<String> {
        let [one, other] = both.map(|it| self.history.record(it.granted));
        let grants = [one?, other?];
        let masters = [(grants[0].node, both[0].granted), (grants[1].node, both[1].begin)];
        let heir = self.promotions_between(masters).first().filter(|it| !it.is_undone)?.heir;
        let began = failover.iter().filter_map(|it| self.fault(it.fault).began_at).max()?;
        let (grant, hold) = grants.into_iter().zip(both).find(|it| it.0.node != heir)?;
        (began < grant.at).then(|| {
            let [old, holder] = [grant.node, hold.node].map(|it| self.name(it));
            format!(
                " The old master {old} kept granting the lock: {holder} got it there at {}.",
                hold.from
            )
        })
    }

    /// Returns further sentences if a grant was lost on a master that another one had replaced.
    pub fn on_old_master(&self, loss: &Loss, chain: &mut Chain) -> Option<String> {
        let mut earlier = self.facts.promotions.iter().filter(|it| it.record < loss.record);
        let promotion =
            earlier.rfind(|it| loss.is_on_old_master && it.predecessor == Some(loss.server))?;
        let links = self.behind_failover([loss.server, promotion.heir], loss.granted, loss.record);
        chain.is_open_among_servers = true;
        // The same fault has often delayed the release, and has to be named again.
        let causes = list(&Vec::from_iter(links.iter().map(|it| it.clause.clone())));
        chain.links.extend(links);
        let (old, colon) = (self.name(loss.server), if causes.is_empty() { "" } else { ": " });
        Some(format!(" That was on {old}, an old master that still took writes{colon}{causes}."))
    }

    /// Says that a database has lost an order in a failover, if the stock is in the database that has the lock.
    pub fn lost_order(&self, chain: &mut Chain) -> Option<String> {
        let order = |at: RecordId| match *self.history.note_of(self.history.record(at)?)? {
            Note::WriteTaken { from, before, after, .. } => {
                Some((self.history.record(at)?, from, before, after))
            }
            _ => None,
        };
        let (second, _, before, _) = order(self.focus.result)?;
        let written = self.focus.turns.iter().filter_map(|it| it.ordered).min()?;
        let (first, buyer, _, left) = order(written)?;
        (first.node != second.node && left < before).then(|| {
            chain.is_open_among_servers = true;
            let links = self.behind_failover([first.node, second.node], written, self.focus.result);
            let [old, new, buyer] = [first.node, second.node, buyer].map(|it| self.name(it));
            format!(
                "{new} lacked the order of {buyer} that {old} accepted at {}{}.",
                first.at,
                chain.because(links)
            )
        })
    }

    /// Returns why two servers were masters, and why the one lacked what the other had written at a record.
    pub fn behind_failover(
        &self,
        [old, new]: [NodeId; 2],
        written: RecordId,
        until: RecordId,
    ) -> Vec<Link> {
        let promotions = self.promotions_between([(old, written), (new, until)]);
        let Some(last) = promotions.first() else { return Vec::new() };
        let (mut links, mut restarts) = (Vec::new(), Vec::new());
        for promotion in promotions.iter().rev() {
            let master = promotion.predecessor.unwrap_or(if last.heir == new { old } else { new });
            let (causes, over) = self.behind_promotion(promotion, master);
            // Of several, the runs without each one tell which has led to it.
            let is_main = causes.len() == 1 && promotions.len() == 1;
            links.extend(causes.into_iter().map(|id| {
                let heir = self.name(promotion.heir);
                let clause = format!("{} led to the promotion of {heir}", self.noun(id));
                let is_planned = matches!(self.fault(id).fault.action, Action::Failover { .. });
                Link { is_main, ..Link::new(id, clause, is_main && is_planned) }
            }));
            restarts.extend(over);
        }
        if links.is_empty() && last.heir == new {
            return self.arranged_lag(old, Span(self.at(written), self.at(last.record)));
        }
        if last.heir != new {
            return links;
        }
        let is_in_time = |it: &Struck<'_>| it.span.0 < self.at(written) + LATE;
        let link = |it: Struck<'_>, verb: &str| {
            Link::new(it.id, format!("{} {verb} the replication", self.noun(it.id)), false)
        };
        links.extend(restarts.into_iter().filter(is_in_time).map(|it| link(it, "interrupted")));
        let promoted = self.at(last.record);
        let copying = Span(self.at(written), promoted).within(Span(SimTime::ZERO, promoted));
        let stops_copy = |it: &Struck<'_>| {
            is_in_time(it)
                && (it.stops_process() && self.is_on(it, new) || self.has_hit_link(it, [old, new]))
        };
        let faults = copying.into_iter().flat_map(|it| self.struck(it));
        links.extend(faults.filter(stops_copy).map(|it| link(it, "held up")));
        links
    }

    /// A fault that waits for an unreplicated write also keeps the master from the other servers until it is over.
    fn arranged_lag(&self, master: NodeId, during: Span) -> Vec<Link> {
        let link = |it: Struck<'_>| {
            let Start::When(trigger) = &self.fault(it.id).fault.start else { return None };
            let (noun, name, event) = (self.noun(it.id), self.name(master), &trigger.event);
            let clause =
                format!("{noun} at the moment `{event}` also kept {name} from the other servers");
            (*event == BEFORE_REPLICATION || *event == UNREPLICATED_DEDUCTION)
                .then(|| Link::new(it.id, clause, false))
        };
        self.struck(during).filter_map(link).collect()
    }

    /// Returns the server whose promotion a fault has led to.
    pub fn promoted_by(&self, fault: FaultId) -> Option<NodeId> {
        let has_led = |it: &&Promotion| {
            it.predecessor
                .is_some_and(|master| self.behind_promotion(it, master).0.contains(&fault))
        };
        self.facts.promotions.iter().find(has_led).map(|it| it.heir)
    }

    /// Returns the faults that have led to a promotion, and the earlier deaths of its master, which was back before them.
    fn behind_promotion(
        &self,
        promotion: &Promotion,
        master: NodeId,
    ) -> (Vec<FaultId>, Vec<Struck<'r>>) {
        let at = self.at(promotion.record);
        let since = self.promotion_of(master, promotion.record).map(|it| self.at(it.record));
        let reign = Span(since.unwrap_or_default(), at);
        // Only an operator can make the Sentinels replace a master that they have not found down.
        let found_down = self.sentinel_events("+odown", promotion.record).last().map(|it| it.1);
        let is_found_down =
            |it: &Struck<'_>| self.roles.watchers.is_empty() || Some(it.span.0) <= found_down;
        let hides = |it: &Struck<'_>| is_found_down(it) && self.hides(it, master);
        let mut all = Vec::from_iter(self.struck(reign).filter(hides));
        let planned = self.planned_failover(promotion, all.is_empty());
        all.retain(|_| planned.is_none());
        let length = |it: &Struck<'_>| it.span.within(reign).map(Span::length).unwrap_or_default();
        // A master that is back before the next fault begins has only lost the link to its replica.
        let is_back = |it: &Struck<'_>| {
            let is_death = matches!(it.action, Action::Crash { .. } | Action::PowerLoss { .. });
            is_death && all.iter().any(|next| it.span.1 < next.span.0)
        };
        // Two outages add up only if they are alike in length, and the one follows the other closely.
        let is_minor = |it: &Struck<'_>| {
            all.iter().any(|other| {
                it.span.1 < other.span.1.min(at)
                    && (length(it) * 2 < length(other) || it.span.1 + length(it) < other.span.0)
            })
        };
        let (restarts, others): (Vec<Struck<'r>>, Vec<_>) = all.iter().partition(|it| is_back(it));
        let causes = others.iter().filter(|it| !is_minor(it)).map(|it| it.id);
        (causes.chain(planned).collect(), restarts)
    }

    /// Whether a fault keeps a master from at least half of the nodes that watch it.
    pub fn hides(&self, fault: &Struck<'_>, master: NodeId) -> bool {
        let judges = match self.roles.watchers.is_empty() {
            true => self.roles.servers.clone(),
            false => self.roles.watchers.iter().copied().collect(),
        };
        match fault.action {
            Action::Partition(_) | Action::OneWayPartition(_) | Action::Delay { .. } => {
                judges.iter().filter(|it| self.is_between(fault, master, **it)).count() * 2
                    >= judges.len()
            }
            _ => fault.stops_process() && self.is_on(fault, master),
        }
    }

    /// Returns the Sentinels that have logged an event before a record, each with the time.
    fn sentinel_events(
        &self,
        wanted: &str,
        until: RecordId,
    ) -> impl Iterator<Item = (NodeId, SimTime)> {
        let earlier = self.history.notes().take_while(move |it| it.0 < until);
        let is_it =
            move |note: &Note| matches!(note, Note::Sentinel { event, .. } if *event == wanted);
        earlier.filter(move |it| is_it(it.2)).map(|it| (it.1.node, it.1.at))
    }

    /// Returns the operator's command behind a promotion. It went to the Sentinel that has promoted, or else to the heir.
    fn planned_failover(&self, promotion: &Promotion, is_master_up: bool) -> Option<FaultId> {
        let record = self.history.record(promotion.record)?;
        let sender = self.history.brought_by(record).map(|it| self.history.message(it).from);
        let promoter =
            sender.into_iter().chain([record.node]).find(|it| self.roles.watchers.contains(it));
        let (node, start, patience) = match promoter {
            Some(sentinel) => {
                let tries = self.sentinel_events("+try-failover", promotion.record);
                (sentinel, tries.filter(|it| it.0 == sentinel).last()?.1, LATE)
            }
            None => (promotion.heir, record.at, MANUAL_FAILOVER),
        };
        let is_it = |it: &Struck<'_>| {
            matches!(it.action, Action::Failover { .. })
                && self.is_on(it, node)
                && (is_master_up || start <= it.span.0 + patience)
        };
        self.struck(Span(SimTime::ZERO, start))
            .filter(is_it)
            .max_by_key(|it| it.span.0)
            .map(|it| it.id)
    }
}
