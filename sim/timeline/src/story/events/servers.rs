//! The steps of the lock servers: how a grant is copied, kept or lost.

use crate::owners::{Asker, End, Lost};
use fencepost_core::machine::NodeId;
use fencepost_core::note::Note;

use super::super::focus::{is_taken_over, release_of};
use super::super::machines::Rank;
use super::super::succession::choice_in_words;
use super::{Fate, Need, Spot, Step, Teller, Tone, arrow, arrows_to};
use crate::describe::View as _;
use crate::judge::holds;
use crate::words;
use crate::world::history::{Event, Record, SignedNanos};

impl Teller<'_, '_> {
    pub(super) fn of_server(&mut self, note: &Note) {
        let server = self.record.node;
        for lost in self.machines.state.owners.lost().to_vec() {
            self.loss(&lost);
        }
        if !self.machines.state.roles.servers.contains(&server) {
            return;
        }
        let holder = self.holder.as_ref().map(|it| it.0);
        let has_lock = holder.is_some_and(|it| self.machines.grant_of(server, it).is_some());
        self.lock_is_loaded();
        if let Some(holder) = holder.filter(|_| has_lock) {
            self.copy_arrives(holder);
        }
        self.old_lock_returns();
        match Rank::after(note) {
            Some(Rank::Master) => self.promotion(holder.filter(|it| self.believes(*it)), has_lock),
            Some(Rank::Leader) if self.machines.state.roles.servers.len() == 1 => {}
            // The first election is no news.
            Some(Rank::Leader) if self.steps.iter().any(|it| it.tone == Tone::Fault) => {
                self.election(holder.filter(|it| self.believes(*it)));
            }
            _ => {}
        }
    }

    fn election(&mut self, holder: Option<NodeId>) {
        let (leader, first) = (self.record.node, self.first);
        let head = self.machines.queue(leader).and_then(|it| it.first()?.client);
        let mut text = format!("the servers elect {} as their leader", self.name(leader));
        let kept = holder.filter(|it| head == Some(*it));
        text.extend(kept.map(|it| format!(". It has the lock of {} in its log", self.name(it))));
        let step = self.add(if kept.is_some() { Need::Cause } else { Need::Detail }, &text);
        step.topic = Some(("election", first));
    }

    /// Returns the replicas that copy the key of a grant.
    pub(super) fn replicas_with_copies(&self, client: NodeId, grantors: &[NodeId]) -> Vec<NodeId> {
        let machines = &self.machines;
        let has_key =
            |it: &&NodeId| machines.grant_of(**it, client).is_some_and(|it| machines.is_key(&it));
        let Some(master) = grantors.iter().find(has_key) else { return Vec::new() };
        let follows = |replica: &NodeId| {
            machines.rank(*replica) == Some(Rank::Replica)
                && machines.followed.get(replica) == Some(master)
        };
        machines.state.roles.servers.iter().copied().filter(follows).collect()
    }

    /// Returns the owner of the grant that a server has had when it died, if it has that very grant again.
    fn survivor(&self, server: NodeId) -> Option<NodeId> {
        let (before, now) = (self.died_with.get(&server)?, self.machines.grants(server));
        before.iter().find(|it| now.iter().any(|grant| grant.mark == it.1)).map(|it| it.0)
    }

    /// A server that has started again gets a lock back, from its disk or from its master.
    fn lock_is_loaded(&mut self) {
        let (server, state) = (self.record.node, &self.machines.state);
        // A key that a client sets after the restart is a new one.
        let is_new = state.brought_by(self.record).is_some_and(|it| state.roles.is_client(it.from));
        let known = self.restarted.iter().position(|it| it.0 == server && !is_new);
        let Some((known, owner)) = known.zip(self.survivor(server)) else { return };
        let [name, whose] = [server, owner].map(|it| self.name(it));
        let step = &mut self.steps[self.restarted.remove(known).1];
        (step.record, step.at, step.tone) = (self.id, self.record.at, Tone::Good);
        step.text = format!("{name} has started again, and still has the lock of {whose}.");
    }

    /// A server has got the holder's lock from its master.
    fn copy_arrives(&mut self, holder: NodeId) {
        let (server, first) = (self.record.node, self.first);
        let name = self.name(server);
        let master = self.holder.as_ref().and_then(|it| it.1.first().copied());
        // A replica that lags can still have the key of an earlier turn, or get it only now.
        let is_copy = |master: &NodeId| {
            let [copy, own] = [server, *master].map(|it| self.machines.grant_of(it, holder));
            copy.is_some_and(|copy| {
                copy.said == self.id && own.is_none_or(|it| it.mark == copy.mark)
            })
        };
        if let Some(master) = master.filter(|it| self.uncopied.contains(&server) && is_copy(it)) {
            self.uncopied.retain(|it| *it != server);
            let asked = self.focus.turn(holder, self.id).map_or(first, |it| it.asked);
            let step = self.add(Need::Detail, &format!("{name} gets its copy of the lock"));
            step.arrows.push(arrow(Spot::Node(master), Spot::Node(server), "copy", Fate::Arrives));
            step.topic = Some(("copy", asked));
        }
    }

    /// A replica has lost a lock. That is a step if its master has restarted or was promoted without that lock.
    fn copy_goes(&mut self, owner: NodeId) {
        let (replica, first) = (self.record.node, self.first);
        let has_forgotten = |master: &NodeId| {
            self.promoted == Some(*master) || self.restarted.iter().any(|it| it.0 == *master)
        };
        let master = self.machines.followed.get(&replica).copied().filter(has_forgotten);
        let Some(master) = master.filter(|_| self.believes(owner)) else { return };
        let [name, source, whose] = [replica, master, owner].map(|it| self.name(it));
        let text =
            format!("{name} copies all data from {source}, so it loses the lock of {whose} too");
        let step = self.add(Need::Cause, &text);
        step.arrows = arrows_to(replica, &[master], "all data", Fate::Arrives);
        (step.tone, step.topic) = (Tone::Fault, Some(("wiped", first)));
    }

    /// A server that starts has found a lock on its disk that its client does not hold any more.
    fn old_lock_returns(&mut self) {
        let (server, state) = (self.record.node, &self.machines.state);
        let is_unasked = state.history().brought_by(self.record).is_none();
        let loaded = self
            .machines
            .grants(server)
            .into_iter()
            .find(|it| is_unasked && self.machines.is_key(it) && it.said == self.id);
        if let Some(owner) = loaded
            .and_then(|it| state.owners.owner(&it))
            .filter(|it| !self.believes(*it) || self.survivor(server).is_none())
        {
            let text = format!(
                "{} loads an old lock of {} from its disk",
                self.name(server),
                self.name(owner)
            );
            self.add(Need::Cause, &text).tone = Tone::Fault;
        }
    }

    pub(super) fn promotion(&mut self, holder: Option<NodeId>, has_lock: bool) {
        let server = self.record.node;
        if self.is_of_other_shard(server) {
            return;
        }
        let master = self.holder.as_ref().and_then(|it| it.1.first().copied());
        let is_lost = holder.is_some() && self.uncopied.contains(&server);
        self.promoted = is_lost.then_some(server);
        let cause = self.steps.iter().rfind(|it| it.tone == Tone::Fault || it.need == Need::Turn);
        if let Some((master, cause)) =
            master.zip(cause.map(|it| (it.record, it.at))).filter(|_| is_lost)
        {
            let replicas = std::mem::take(&mut self.uncopied);
            let names: Vec<String> = replicas.iter().map(|it| self.name(*it).to_owned()).collect();
            let step = self.add(
                Need::Cause,
                &format!("the copy of the lock does not reach {}", names.join(" or ")),
            );
            (step.record, step.at, step.tone) = (cause.0, cause.1, Tone::Fault);
            step.about = replicas.into_iter().map(Spot::Node).collect();
            step.arrows = step
                .about
                .iter()
                .map(|it| arrow(Spot::Node(master), *it, "copy", Fate::Lost))
                .collect();
        }
        let knows = match holder.map(|it| self.name(it)) {
            Some(name) if has_lock => format!(", and has the lock of {name}"),
            Some(name) => format!(", and does not have the lock of {name}"),
            None => String::new(),
        };
        let stock =
            self.machines.stocks.get(&server).map(|it| format!(". It has {}", words::stock(*it)));
        let knows = knows + &stock.unwrap_or_default();
        let (state, name) = (&self.machines.state, self.name(server));
        let sentinel =
            state.brought_by(self.record).map(|it| it.from).filter(|it| state.is_watcher(*it));
        let by = sentinel.map(|it| format!(" by {}", self.name(it))).unwrap_or_default();
        let step = self.add_promotion(&format!("{name} is promoted to master{by}{knows}"));
        step.arrows = arrows_to(server, sentinel.as_slice(), "promote", Fate::Arrives);
    }

    /// A Sentinel ends a failover whose heir was a master already.
    pub(super) fn choice_of_master(&mut self) {
        let Some(heir) = self.machines.succession.chosen_at(self.id) else { return };
        let text = choice_in_words(self.name(self.record.node), self.name(heir));
        self.add_promotion(&text).about.push(Spot::Node(heir));
    }

    fn add_promotion(&mut self, text: &str) -> &mut Step {
        let state = &self.machines.state;
        let need = if self.id < self.first { Need::Aside } else { Need::Cause };
        let is_server = |it: &NodeId| state.roles.servers.contains(it) || state.is_watcher(*it);
        let faults = self.faults_so_far(&|sides| sides.iter().all(|it| it.iter().any(is_server)));
        self.promotions.push(self.id);
        let step = self.add(need, text);
        step.rests_on = faults;
        step
    }

    /// An old master learns of the new one. Its clients move there.
    pub(super) fn demotion(&mut self, master: NodeId) {
        let server = self.record.node;
        let age = match self.machines.succession.is_undone(server) {
            _ if self.is_of_other_shard(master) => return,
            _ if self.machines.is_replaced(server) => "old master",
            true => "promotion is undone:",
            false => return,
        };
        let [old, new] = [server, master].map(|it| self.name(it));
        let promotions = self.promotions.clone();
        let what = if self.machines.state.roles.locks.is_empty() { "writes" } else { "grants" };
        let text =
            format!("the {age} {old} becomes a replica of {new}, so its own {what} count no more");
        self.add(Need::Cause, &text).rests_on = promotions;
    }

    /// Whether a server of a cluster has nothing to do with the lock and the stock.
    fn is_of_other_shard(&self, server: NodeId) -> bool {
        let (state, succession) = (&self.machines.state, &self.machines.succession);
        if !succession.has_shards() {
            return false;
        }
        let keepers = self.keepers.get_or_init(|| {
            let keeps = |it: &Note| match it {
                Note::KeySet { key, .. } | Note::MemberSet { key, .. } => {
                    state.roles.locks.contains(key)
                }
                _ => matches!(it, Note::StockHeld { stock: Some(_), .. }),
            };
            state.history().notes().filter(|it| keeps(it.2)).map(|it| it.1.node).collect()
        });
        !keepers.is_empty() && keepers.iter().all(|it| !succession.share_data(*it, server))
    }

    /// A fault may kill a server. The client of its grant may not have the answer yet.
    pub(super) fn note_grant_at_stake(&mut self) {
        let (server, owners) = (self.record.node, &self.machines.state.owners);
        if self.machines.state.is_down(server) {
            return;
        }
        let grants = self.machines.grants(server);
        self.died_with.insert(
            server,
            grants.iter().filter_map(|it| Some((owners.owner(it)?, it.mark))).collect(),
        );
    }

    pub(super) fn restart(&mut self) {
        let (server, name) = (self.record.node, self.name(self.record.node));
        // The other servers of a group with a leader have the lock too.
        let is_alone = self.machines.rank(server).is_none_or(|it| it == Rank::Master);
        let is_server = self.machines.state.roles.servers.contains(&server);
        let had = self.died_with.get(&server).filter(|_| is_server && is_alone);
        let had = Vec::from_iter(had.into_iter().flatten().map(|it| it.0));
        let holder = self.holder.as_ref().filter(|it| it.1.contains(&server));
        let holder = holder.map(|it| it.0).filter(|it| self.believes(*it));
        let orders_later = |client: &NodeId| {
            self.focus.turn(*client, self.id).is_some_and(|it| it.ordered > Some(self.id))
        };
        // The holder can have lost its key before. The restart then frees the lock of the next client.
        let next = had.first().copied().filter(|_| holder.is_some());
        let Some(holder) = holder
            .filter(|it| had.contains(it))
            .or(had.iter().copied().find(orders_later))
            .or(next)
            .or_else(|| had.iter().copied().find(|it| self.gets_a_rival(*it)))
        else {
            let need = if is_server && (is_alone || self.first < self.id) {
                Need::Cause
            } else {
                Need::Aside
            };
            self.add(need, &format!("{name} starts again"));
            return;
        };
        self.restarted.push((server, self.steps.len()));
        let text =
            format!("{name} starts again, and has forgotten the lock of {}", self.name(holder));
        self.add(Need::Turn, &text).tone = Tone::Fault;
    }

    /// Whether another client gets the lock before the story ends, while this one still uses its current grant.
    fn gets_a_rival(&self, client: NodeId) -> bool {
        let all = self.holds.get_or_init(|| holds(self.machines.state.history()));
        let later = || all.iter().filter(|it| self.id < it.granted && it.begin <= self.focus.end);
        let mut own = all.iter().filter(|it| it.node == client && it.granted < self.id);
        own.any(|hold| later().any(|it| it.node != client && hold.overlaps(it)))
    }

    /// Whether a client still works under the grant that a server loses.
    fn uses(&self, client: NodeId, lost: &Lost<'_>) -> bool {
        let state = &self.machines.state;
        let lock = state.owners.locks.name(lost.lock);
        let all = || self.holds.get_or_init(|| holds(state.history()));
        self.believes(client)
            && (release_of(all(), (client, lock), lost.grant.granted).is_none_or(|it| self.id < it)
                || is_taken_over(all(), (client, lock), lost.grant.said, self.id))
    }

    fn loss(&mut self, lost: &Lost<'_>) {
        let (server, owners) = (self.record.node, &self.machines.state.owners);
        let Some(owner) = owners.owner(&lost.grant) else { return };
        if self.machines.rank(server) == Some(Rank::Replica) {
            return self.copy_goes(owner);
        }
        // A leader can come back to a grant of an earlier turn.
        let current = self.focus.turn(owner, self.id).filter(|_| self.believes(owner));
        // The key of an earlier turn on an old master is not the lock that the client has now.
        let is_old = self.machines.is_replaced(server);
        let current = current.filter(|it| !is_old || it.asked < lost.grant.said);
        let turn = current.or(self.focus.turn(owner, lost.grant.granted)).map(|it| it.asked);
        let Some(turn) = turn else { return };
        let (name, whose) = (self.name(server), self.name(owner));
        let remover = owners.remover(self.record, lost).and_then(|it| owners.client(it));
        let rival = remover.filter(|it| *it != owner);
        let is_master = |it: &&NodeId| self.machines.rank(**it) == Some(Rank::Master);
        let mut masters = self.machines.state.roles.servers.iter().filter(is_master);
        let heir = masters.find(|it| self.machines.grant_of(**it, owner).is_some()).copied();
        if let Some(heir) =
            heir.filter(|_| remover.is_none() && matches!(lost.end, End::Removed { .. }))
        {
            let text = format!("the lock of {whose} moves from {name} to {}", self.name(heir));
            let moved = arrow(Spot::Node(server), Spot::Node(heir), "the lock", Fate::Arrives);
            self.add(Need::Cause, &text).arrows.push(moved);
            self.uncopied = self.replicas_with_copies(owner, &[heir]);
            self.uncopied.retain(|it| self.machines.grant_of(*it, owner).is_none());
            self.holder = Some((owner, vec![heir]));
            return;
        }
        // The same loss on the next server extends the step.
        let topic = Some(("loss", turn));
        let mut about = self
            .steps
            .pop_if(|it| it.topic == topic && remover.is_none())
            .map(|it| it.about)
            .unwrap_or_default();
        about.retain(|it| *it != Spot::Node(server));
        about.push(Spot::Node(server));
        let place =
            if about.len() > 1 { format!("{} servers", about.len()) } else { name.to_owned() };
        // The release of an earlier attempt can arrive after the next grant.
        let is_late = matches!(
            (owners.remover(self.record, lost), lost.grant.asker),
            (Some(Asker::Request(release)), Some(Asker::Request(request))) if release.sent < request.sent
        );
        let has_newer = self.machines.grantors(owner).into_iter().any(|it| {
            self.machines
                .grant_of(it, owner)
                .is_some_and(|it| it.mark != lost.grant.mark && lost.grant.said < it.granted)
        });
        let is_copy_of_earlier = (lost.grant.said < turn || has_newer && self.believes(owner))
            && self.promotions.iter().any(|it| lost.grant.said < *it)
            && !is_old;
        let has_queue = self.machines.queue(server).is_some();
        let text = match (lost.end, rival) {
            (End::Removed { .. }, Some(rival)) => {
                format!("{} removes the lock of {whose} on {place}", self.name(rival))
            }
            (End::Removed { .. }, None) if !is_late && !self.uses(owner, lost) => return,
            (End::Removed { .. }, None) if remover.is_some() => {
                format!("a request of {whose} removes its own lock on {place}")
            }
            (End::Removed { .. } | End::Forgotten, _) => {
                format!("{whose} loses its lock on {place}")
            }
            (End::Expired, _) if is_copy_of_earlier => {
                format!("an earlier lock of {whose}, which {name} had copied, runs out there")
            }
            (End::Expired, _) => format!("the lease of {whose} runs out on {place}"),
            (End::Evicted, _) => format!("{name} evicts the lock of {whose} to free memory"),
            (End::SessionExpired, _) if self.has_left(owner, &lost.grant) => {
                format!(
                    "{whose} has opened a new session. {name} ends the old one and takes its lock away"
                )
            }
            (End::SessionExpired, _) if has_queue => {
                let listener = self.name(self.listener(owner));
                let leader =
                    if listener == name { "It".to_owned() } else { format!("The leader {name}") };
                format!(
                    "{listener} gets no heartbeat from {whose}. {leader} ends the session and takes the lock away"
                )
            }
            (End::SessionExpired, _) => {
                format!("{name} ends the session of {whose} and takes its lock away")
            }
        };
        let unaware = if self.believes(owner) && !is_copy_of_earlier {
            format!(", but {whose} does not know it")
        } else {
            String::new()
        };
        // An earlier loss on other servers stays a step.
        self.steps.iter_mut().filter(|it| it.topic == topic).take(1).for_each(|it| it.topic = None);
        let is_known = self.focus.turns.iter().all(|it| it.began.is_some_and(|it| it < self.id));
        let is_unheard = has_queue && lost.end == End::SessionExpired;
        let arrows = if is_unheard {
            self.heartbeats(owner)
        } else {
            arrows_to(server, rival.as_slice(), "remove", Fate::Arrives)
        };
        // A fault has delayed the request that removes the lock.
        let mut causes =
            self.faults_so_far(&|sides| remover.is_some_and(|it| sides.concat().contains(&it)));
        // In a queue, no reply tells a waiter of its grant.
        let is_key = self.machines.is_key(&lost.grant);
        if (lost.end == End::Expired || is_key) && !is_known && !is_copy_of_earlier {
            causes.extend(self.late_grant(owner, lost));
        }
        // The correction of a clock that was behind ends a lease as any jump forward does.
        let history = self.machines.state.history();
        let is_jump = |it: &Record| {
            it.node == server
                && matches!(it.event, Event::ClockJumped { by_nanos: SignedNanos(1..) })
        };
        let since = self.steps.iter().map(|it| it.record).filter(|it| lost.grant.said < *it);
        causes.extend(
            since.filter(|it| lost.end == End::Expired && history.record(*it).is_some_and(is_jump)),
        );
        let step = self.add(if is_known { Need::Aside } else { Need::Turn }, &(text + &unaware));
        step.rests_on = causes;
        (step.about, step.topic, step.tone) = (about, topic, Tone::Fault);
        (step.arrows, step.is_expiry) =
            (arrows, matches!(lost.end, End::Expired | End::SessionExpired));
    }
}
