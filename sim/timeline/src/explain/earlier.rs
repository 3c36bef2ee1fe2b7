//! A story has two turns. Their trouble can come from a third holder, or from a lock that was lost long before.

use fencepost_core::machine::NodeId;
use fencepost_core::note::Note;
use fencepost_scenario::story::two_grants;

use super::Run;
use super::facts::Loss;
use super::rows::Row;
use crate::judge::{Hold, Violation, ViolationKind};
use crate::story::focus::Turn;
use crate::story::steps::{Arrow, Fate, Need, Spot, Step, Tone};
use crate::words::list;
use crate::world::history::RecordId;

impl<'r> Run<'r> {
    /// Adds the turn of each client that holds the lock at a second grant, or whose lock a server keeps in a stall.
    pub fn add_other_holders(&mut self) {
        let grants = Vec::from_iter(
            self.steps
                .iter()
                .filter(|it| it.tone == Tone::Bad && it.actor.is_some())
                .map(|it| it.record),
        );
        let kept = self.kept().and_then(|it| self.hold_of(it));
        for hold in
            self.holds.iter().filter(|hold| grants.iter().any(|it| hold.stands_at(*it))).chain(kept)
        {
            self.add_turn(hold);
        }
    }

    fn add_turn(&mut self, hold: &Hold) {
        if self.is_in_turn(hold.node, hold.begin) {
            return;
        }
        let asked = self.asked(hold);
        let (client, thread, began) = (hold.node, hold.thread, Some(hold.begin));
        let next = self.history.notes().find(|it| {
            it.0 > hold.end && it.1.node == client && matches!(it.2, Note::Acquiring { .. })
        });
        let until = next.map_or(RecordId(u32::MAX), |it| it.0);
        self.turns.push(Turn { client, thread, asked, began, ordered: None, until });
    }

    /// Returns the earlier and the later grant of each `✖` that is about two of them.
    fn marked_grants(&self) -> Vec<[&'r Hold; 2]> {
        let is_of_grants = |it: &&&Violation| {
            matches!(it.kind, ViolationKind::TwoHolders | ViolationKind::StaleWrite)
        };
        let marked = self.marked.iter().filter(is_of_grants);
        let grants = |it: &&Violation| {
            let [first, latest] = two_grants(self.outcome, it, self.holds)?;
            // Any later grant of that client makes a write stale, so one that has a step will do.
            let is_told = |hold: &&Hold| {
                it.kind == ViolationKind::StaleWrite
                    && hold.node == latest.node
                    && (first.granted..=latest.granted).contains(&hold.granted)
                    && self.steps.iter().any(|step| step.record == hold.begin)
            };
            Some([first, self.holds.iter().find(is_told).unwrap_or(latest)])
        };
        marked.filter_map(grants).collect()
    }

    /// Gives a step to each grant that a `✖` is about, if the turns of the story do not have it.
    pub fn add_marked_grants(&mut self) {
        for hold in self.marked_grants().into_iter().flatten() {
            if self.steps.iter().any(|it| it.record == hold.begin) {
                continue;
            }
            self.add_turn(hold);
            let is_marked =
                |it: &&Violation| (it.kind, it.record) == (ViolationKind::TwoHolders, hold.begin);
            let tone = if self.marked.iter().any(is_marked) { Tone::Bad } else { Tone::Plain };
            // A re-entry has the grant of the first entry, but another master can have answered it.
            let reply = self.history.record(hold.begin).and_then(|it| self.history.brought_by(it));
            let server = reply.map(|it| self.history.message(it).from).filter(|it| {
                self.roles.servers.contains(it) && !self.is_majority && !self.facts.has_leader
            });
            let from = server.map(|it| format!(" from {}", self.name(it))).unwrap_or_default();
            let share = if hold.shared { "a share of " } else { "" };
            let lock = if self.roles.locks.len() > 1 {
                hold.lock.to_string()
            } else {
                "the lock".to_owned()
            };
            let again = if hold.reentered { " again" } else { "" };
            let text =
                format!("{} gets {share}{lock}{again}{from}.", hold.holder_name(self.history));
            let client = Spot::Node(hold.node);
            let arrow = |it| Arrow {
                from: Spot::Node(it),
                to: client,
                label: "the lock".to_owned(),
                fate: Fate::Arrives,
            };
            let step = Step {
                tone,
                about: vec![client],
                arrows: Vec::from_iter(server.map(arrow)),
                actor: Some(hold.node),
                ..Step::new(hold.begin, hold.from, Need::Turn, text)
            };
            self.steps.insert(self.steps.partition_point(|it| it.record < hold.begin), step);
        }
        self.name_other_holders();
    }

    /// A story names only the holders whose grant it tells. This report has the requests of the others too.
    pub fn name_other_holders(&mut self) {
        let is_second_grant = |it: &&mut Step| it.tone == Tone::Bad && it.need == Need::Turn;
        for step in self.steps.iter_mut().filter(is_second_grant) {
            let Some(own) = self.holds.iter().find(|it| it.begin == step.record) else { continue };
            let others = self.holds.iter().filter(|it| {
                it.lock == own.lock
                    && it.holder() != own.holder()
                    && !it.reentered
                    && it.stands_at(own.begin)
            });
            let names = Vec::from_iter(others.map(|it| it.holder_name(self.history)));
            if names.is_empty() || step.text.contains(" still believe") {
                continue;
            }
            let believe =
                if names.len() == 1 { "believes that it holds" } else { "believe that they hold" };
            let text = step.text.trim_end_matches('.');
            step.text = format!("{text}, while {} still {believe} it.", list(&names));
        }
    }

    /// A picture has to say who holds the lock in each of its steps. A text needs only the holders that take part.
    pub fn leave_out_other_turns(&mut self) {
        let is_other = |step: &Step| {
            step.topic.is_some_and(|it| it.0 == "later")
                && step.actor.is_some_and(|it| !self.is_in_turn(it, step.record))
        };
        self.steps = self.steps.iter().filter(|it| !is_other(it)).cloned().collect();
    }

    /// Returns the losses that no step tells: those of third holders, and those behind a `✖`.
    ///
    /// A client that has lost its lock can remove that of the next holder, and
    /// so on. The first two links of such a chain show its cause.
    pub fn earlier_losses(&self) -> Vec<&'r Loss> {
        let losses = &self.facts.losses;
        let is_told = |it: &Loss| {
            // One step tells the expiries on several independent servers.
            let is_among = |step: &Step| {
                let turn = self.focus.turn(it.owner, it.granted);
                self.is_majority
                    && it.record < step.record
                    && turn.is_some_and(|turn| step.topic == Some(("loss", turn.asked)))
                    && step.about.contains(&Spot::Node(it.server))
            };
            self.steps.iter().any(|step| step.record == it.record || is_among(step))
        };
        let rival = |it: &Loss| it.remover.filter(|remover| *remover != it.owner);
        let before = |it: &&Loss| {
            let rival = rival(it)?;
            let last =
                losses.iter().rfind(|earlier| earlier.record < it.record && earlier.owner == rival);
            last.filter(|it| it.remover != Some(rival))
        };
        let chain = Vec::from_iter(std::iter::successors(
            losses.iter().find(|it| is_told(it) && rival(it).is_some()),
            before,
        ));
        let others =
            self.turns.iter().filter(|it| !self.focus.turns.contains(it)).filter_map(|turn| {
                let mut own = losses.iter().filter(|it| {
                    it.owner == turn.client
                        && it.remover.is_none()
                        && (turn.asked..turn.until).contains(&it.granted)
                });
                if self.is_majority { own.take(self.deciding_losses()).last() } else { own.next() }
            });
        let mut all = Vec::from_iter(chain.into_iter().rev().take(2));
        let marked = self.marked_grants().into_iter().filter_map(|[first, second]| {
            self.loss(first, second).filter(|it| it.remover.is_none())
        });
        for loss in others.chain(marked) {
            if all.iter().all(|known| known.record != loss.record) {
                all.push(loss);
            }
        }
        all.retain(|it| !is_told(it));
        all
    }

    /// Returns the record that sent the request behind a change. In an ensemble, the cause of the change is a vote.
    pub fn request_behind(&self, client: NodeId, change: RecordId) -> Option<RecordId> {
        let own = self.exchanges.all.iter().filter(|it| it.client == client && it.has_changed());
        let open = own.filter(|it| {
            it.place() < change
                && it.reply.as_ref().is_none_or(|it| self.at(change) <= self.at(it.1))
        });
        open.max_by_key(|it| it.place()).map(|it| it.sent)
    }

    /// Counts the holds between the grants of the story that have no step.
    pub fn turns_between(&self) -> Option<Row> {
        let first = self
            .focus
            .turns
            .iter()
            .filter_map(|it| it.began)
            .min()
            .filter(|_| self.stall.is_none())?;
        let last_call = self.steps.iter().rfind(|it| it.actor.is_some())?.record;
        // Later turns matter only if they have changed the stock before the result.
        let has_no_step = |id: RecordId| self.steps.iter().all(|it| it.record != id);
        let sales = self.history.notes().take_while(|it| it.0 < self.focus.result);
        let sales = sales.filter(|it| matches!(it.2, Note::WriteTaken { .. }) && has_no_step(it.0));
        let matters_until = sales.last().map_or(last_call, |it| it.0.max(last_call));
        let between = first..self.steps.last()?.record;
        let is_told = |it: &Hold| {
            self.is_in_turn(it.node, it.begin)
                || self.steps.iter().any(|step| step.record == it.begin)
        };
        let others = Vec::from_iter(
            self.holds
                .iter()
                .filter(|it| between.contains(&it.begin) && !it.reentered && !is_told(it)),
        );
        let first = others.first().filter(|it| it.begin < matters_until)?;
        let text = match others.len() {
            1 => format!("… {} takes the lock once, at {}.", self.name(first.node), first.from),
            times => format!(
                "… clients take the lock {times} more times, first at {} and last at {}.",
                first.from,
                others.last()?.from
            ),
        };
        Some(Row { tone: Some(Tone::Plain), ..Row::below(first.begin, text) })
    }
}
