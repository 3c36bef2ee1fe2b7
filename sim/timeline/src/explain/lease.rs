//! Finds why a server has taken a grant from its holder: a wrong clock, a holder that was held up, its long work, or the
//! release of a client that had lost its own lock.

use std::collections::BTreeSet;
use std::time::Duration;

use fencepost_core::lean::Order as _;
use fencepost_faults::{Action, FaultClass};

use super::blame::{Link, Span, Struck};
use super::chain::{Chain, longest};
use super::exchanges::Exchange;
use super::facts::Loss;
use super::{LATE, Run, is_late, rounded};
use crate::judge::Hold;
use crate::owners::End;
use crate::owners::zookeeper::session_in;
use crate::words::spaced;
use crate::world::SimTime;
use crate::world::history::{Event, RecordId, SignedNanos};
use crate::world::replay::Detail;

impl<'r> Run<'r> {
    /// Returns the end of the sentence about a loss.
    pub fn why_lost(&self, loss: &Loss, chain: &mut Chain) -> String {
        chain.is_open_among_servers |= self.facts.has_leader;
        chain.is_whole |= loss.end == End::Evicted;
        let links = self.behind_loss(loss);
        // A session that its client has left can be alive only because a new leader has extended it.
        chain.has_enough |=
            self.left_session(loss).is_none() && links.iter().any(|it| self.is_enough(it, loss));
        if links.is_empty() && self.is_outlasted(loss) {
            chain.is_whole = true;
            return match chain.because(self.slow_clocks(loss)) {
                none if none.is_empty() => {
                    ", because the work took longer and no renewal was sent".to_owned()
                }
                slow => slow + ", and no renewal was sent",
            };
        }
        if let Some(lease) = self.outlasted_second_lease(loss).filter(|_| links.is_empty()) {
            chain.is_whole = true;
            return format!(
                ", because the work took longer than the {} that no heartbeat extends",
                spaced(lease)
            );
        }
        let own = self.loss_of_remover(loss);
        let first = std::iter::successors(own, |it| self.loss_of_remover(it)).skip(1).last();
        let origin = first.map(|it| {
            let (name, at) = (self.name(it.owner), self.at(it.record));
            format!(" in the same way. That began when {name} lost the lock at {at}")
        });
        let after = own.map(|it| {
            let (name, at) = (self.name(it.owner), self.at(it.record));
            format!(", after {name} had lost its own at {at}{}", origin.unwrap_or_default())
        });
        let silence = self.silence(loss);
        let left = self.left_session(loss).map(|at| {
            let is_later =
                |it: &Hold| it.node == loss.owner && at <= it.from && it.stands_at(loss.record);
            let reused = match self.holds.iter().any(is_later) {
                true => " and had taken the lock with the znode of the old one",
                false => "",
            };
            format!(", after it had opened a new one at {at}{reused}")
        });
        let how = after.or(left).unwrap_or_default();
        if let Some(origin) = first.or(own).filter(|it| links.is_empty() && self.is_outlasted(it)) {
            chain.is_whole = true;
            let name = self.name(origin.owner);
            return format!(
                "{how}, because the work of {name} took longer than its lease and no renewal was sent"
            );
        }
        match silence {
            // The faults explain the silence, and not the end of the session.
            Some(silence) => format!(
                "{how}. Its library had given the old session up at {}, after {} without a connection{}",
                silence.1,
                spaced(rounded(silence.length())),
                chain.because(links)
            ),
            None => how + &chain.because(links),
        }
    }

    /// Returns the time from the loss of its connection until a client's library has declared the session over.
    fn silence(&self, loss: &Loss) -> Option<Span> {
        let left = self.left_session(loss)?;
        let (mut since, mut silence) = (None, None);
        for (record, detail) in self.replay.details.iter().take_while(|it| self.at(it.0) <= left) {
            let Detail::State(state) = detail else { continue };
            let Some(own) = self.history.record(*record).filter(|it| it.node == loss.owner) else {
                continue;
            };
            match state.as_str() {
                "Disconnected" => since = since.or(Some(own.at)),
                "Expired" => silence = since.take().map(|it| Span(it, own.at)).or(silence),
                "SyncConnected" => since = None,
                _ => {}
            }
        }
        silence
    }

    /// Returns when a client has got a new session, if it has left that of a grant to expire.
    fn left_session(&self, loss: &Loss) -> Option<SimTime> {
        let own = loss.session.filter(|_| loss.end == End::SessionExpired)?;
        let earlier = self.history.messages().iter().take_while(|it| it.sent < loss.record);
        let replies = earlier.filter(|it| it.to == loss.owner);
        let sessions = replies.filter_map(|it| Some((session_in(&it.message)?, it)));
        let (_, new) = sessions.skip_while(|it| it.0 != own).find(|it| it.0 != own)?;
        Some(self.history.sent_at(new))
    }

    /// Whether a fault ends a lease by itself: it keeps the holder from all servers for longer than the lease.
    fn is_enough(&self, link: &Link, loss: &Loss) -> bool {
        let lease = self.lease_of(loss);
        let Some(fault) = self.struck(lease).find(|it| it.id == link.fault) else { return false };
        let isolates = match fault.action.kind().class() {
            FaultClass::Stops => self.is_on(&fault, loss.owner),
            FaultClass::CutsLinks => {
                self.roles.servers.iter().all(|it| self.is_between(&fault, loss.owner, *it))
            }
            _ => false,
        };
        isolates
            && link.lasted * 2 >= lease.length()
            && self.scenario.granted_lease().is_some_and(|it| it <= fault.span.length())
    }

    /// A client that has lost its own lock releases that of the next holder.
    fn loss_of_remover(&self, loss: &Loss) -> Option<&'r Loss> {
        let remover = loss
            .remover
            .filter(|it| *it != loss.owner && matches!(loss.end, End::Removed { .. }))?;
        let earlier =
            self.facts.losses.iter().rfind(|it| it.record < loss.record && it.owner == remover);
        earlier.filter(|it| it.remover != Some(remover))
    }

    pub fn behind_loss(&self, loss: &Loss) -> Vec<Link> {
        let (End::Removed { .. }, Some(remover)) = (loss.end, loss.remover) else {
            return match loss.end {
                End::Expired | End::SessionExpired => self.behind_expiry(loss),
                _ => Vec::new(),
            };
        };
        let request = self.request_behind(remover, loss.record);
        let way = Span(self.at(request.unwrap_or(loss.record)), self.at(loss.record));
        let mut links =
            longest(self.holdups(remover, way, &|it| Some(it.sent) == request), way.length());
        match self.loss_of_remover(loss) {
            Some(earlier) => links.extend(self.behind_loss(earlier)),
            None if links.is_empty() => links = self.behind_expiry(loss),
            None => {}
        }
        links
    }

    /// Returns the time in which a holder had to release or to renew.
    fn lease_of(&self, loss: &Loss) -> Span {
        // A session has no record of its last heartbeat. A client first has to notice the silence, and gives its
        // session up a whole timeout later.
        let (end, halves) = self.left_session(loss).map_or((self.at(loss.record), 3), |it| (it, 4));
        let earliest =
            self.scenario.granted_lease().map(|it| end.elapsed().saturating_sub(it * halves / 2));
        Span(self.at(loss.renewed).max(SimTime::after(earliest.unwrap_or_default())), end)
    }

    fn is_renewed(&self, loss: &Loss) -> bool {
        let hold = self.hold_behind(loss).filter(|_| self.history.redis_stock().is_none());
        let is_renewal = |it: &Exchange<'_>| {
            it.client == loss.owner
                && self.is_to_lock(it)
                && !it.is_push()
                && it.sent < loss.record
                && hold.is_some_and(|hold| {
                    hold.stands_at(it.sent) && is_late(self.history, hold.begin, it.sent)
                })
        };
        self.scenario.lock.is_renewed()
            || loss.end == End::SessionExpired
            || self.exchanges.all.iter().any(is_renewal)
    }

    fn hold_behind(&self, loss: &Loss) -> Option<&'r Hold> {
        self.holds.iter().find(|it| it.node == loss.owner && !it.reentered && loss.granted < it.end)
    }

    fn is_early(&self, loss: &Loss) -> bool {
        let lease = loss
            .lease
            .or(self.scenario.granted_lease())
            .filter(|_| loss.end != End::SessionExpired);
        lease.is_some_and(|it| self.at(loss.record) + LATE < self.at(loss.renewed) + it)
    }

    fn has_long_work(&self) -> bool {
        let both = self.scenario.shop.lock_use.hold.zip(self.scenario.granted_lease());
        both.is_some_and(|((shortest, _), lease)| shortest > lease)
    }

    /// Whether a holder has worked through its whole lease.
    fn is_outlasted(&self, loss: &Loss) -> bool {
        let lease = self.lease_of(loss);
        let has_waited = |it: &Exchange<'_>| {
            it.client == loss.owner
                && !self.is_to_lock(it)
                && (lease.0..lease.1).contains(&self.at(it.sent))
                && self.at(it.sent) + LATE < it.received.map_or(lease.1, |it| self.at(it))
        };
        loss.end == End::Expired
            && !self.is_renewed(loss)
            && !self.is_early(loss)
            && self.hold_behind(loss).is_some_and(|it| {
                it.stands_at(loss.record) && it.from < lease.0 + lease.length() / 4
            })
            && (self.has_long_work() || !self.exchanges.all.iter().any(has_waited))
    }

    /// A client measures its work with its own clock.
    fn slow_clocks(&self, loss: &Loss) -> Vec<Link> {
        let is_slow = |it: &Struck<'_>| {
            matches!(it.action, Action::ClockDrift { ppm: ..0, .. })
                && self.is_on(it, loss.owner)
                && !self.has_long_work()
        };
        let link = |it: Struck<'_>| {
            Link::new(it.id, format!("{} made the work take longer", self.noun(it.id)), false)
        };
        self.struck(self.lease_of(loss)).filter(is_slow).map(link).collect()
    }

    /// A client times its renewals with its own clock too. Libraries leave a margin, which a small drift does not use up.
    fn slow_renewals(&self, loss: &Loss, lease: Span) -> Vec<Link> {
        let is_slow = |it: &Struck<'_>| {
            matches!(it.action, Action::ClockDrift { ppm: ..=-250_000, .. })
                && self.is_on(it, loss.owner)
        };
        let link = |it: Struck<'_>| {
            Link::new(it.id, format!("{} delayed its renewals", self.noun(it.id)), false)
        };
        self.struck(lease).filter(is_slow).map(link).collect()
    }

    /// Returns the lease that nothing renews, if a holder has worked beyond its end without a fault.
    fn outlasted_second_lease(&self, loss: &Loss) -> Option<Duration> {
        let held = Span(self.at(loss.granted), self.at(loss.record));
        self.scenario.lock.second_lease().filter(|lease| {
            loss.end == End::Expired
                && *lease <= held.length()
                && self.hold_behind(loss).is_some_and(|it| it.stands_at(loss.record))
                && self.struck(held).next().is_none()
        })
    }

    fn behind_expiry(&self, loss: &Loss) -> Vec<Link> {
        let (lease, owner) = (self.lease_of(loss), loss.owner);
        let mut clocks = if self.is_early(loss) { self.clocks(loss, lease) } else { Vec::new() };
        let begin = self.hold_behind(loss).map(|it| it.begin);
        // A client does not wait for a silent minority of independent servers.
        let counts = |it: &Exchange<'_>| {
            !self.is_majority
                || it.server == loss.server
                    && (begin < Some(it.sent) || it.received.is_some_and(|it| Some(it) < begin))
        };
        // A request that has failed before the grant has no end in the history, but nobody waits for it.
        let holdups = |is_wanted: &dyn Fn(&Exchange<'_>) -> bool| {
            let is_over = |it: &Exchange<'_>| it.fails_at_once && it.sent < loss.granted;
            self.holdups(owner, lease, &|it| !is_over(it) && is_wanted(it))
        };
        let mut links = self.stops(owner, lease);
        links.extend(self.of_probes(loss, lease));
        if !self.was_always_heard(loss, lease.1) {
            links.extend(holdups(&|it| self.is_to_lock(it) && counts(it)));
        }
        let mut of_work = holdups(&|it| !self.is_to_lock(it));
        // A request on a broken connection fails at once, so the work takes no longer.
        of_work
            .retain(|it| !matches!(self.fault(it.fault).fault.action, Action::DropConnection(_)));
        if self.is_renewed(loss) {
            links.splice(..0, self.of_connection(loss, lease));
            links.retain(|it| it.is_final || it.lasted * 4 >= lease.length());
            if links.iter().any(|it| self.is_enough(it, loss)) {
                links.retain(|it| self.is_enough(it, loss));
            }
            links = longest(links, lease.length());
            if links.is_empty() && clocks.is_empty() {
                links = self.before_leader(loss, lease);
                let silence = self.silence(loss);
                links.extend(silence.into_iter().flat_map(|it| self.behind_silence(owner, it)));
                links.extend(self.slow_renewals(loss, lease));
            }
            // A wait for the store stops no renewal. It only keeps the holder at work until the lock is gone.
            let is_explained = !links.is_empty() || !clocks.is_empty();
            links.extend(
                of_work.into_iter().filter(|it| is_explained && it.lasted * 2 >= lease.length()),
            );
        } else if self.has_long_work() && self.is_outlasted(loss) {
            links.clear();
        } else {
            links = longest([links, of_work].concat(), lease.length());
        }
        if clocks.iter().any(|it| it.is_certain) {
            links.retain(|it| {
                std::cmp::max(it.lasted * 2, LATE) >= lease.length() && it.lasted >= LATE
            });
            links.iter_mut().for_each(|it| it.is_main = false);
        }
        clocks.extend(links);
        clocks
    }

    /// Where other nodes probe the host of a holder, a fault ends its session through these probes.
    fn of_probes(&self, loss: &Loss, lease: Span) -> Vec<Link> {
        let is_probe = |it: &Exchange<'_>| it.server == loss.owner;
        let probes = self.exchanges.all.iter().filter(|it| is_probe(it));
        let probers = BTreeSet::from_iter(probes.map(|it| it.client));
        let failed = probers.into_iter().flat_map(|it| self.holdups(it, lease, &is_probe));
        let of_network = failed.filter(|it| {
            loss.end == End::SessionExpired && self.fault(it.fault).fault.kind().is_of_links()
        });
        let link = |it: Link| {
            let (noun, name) = (self.noun(it.fault), self.name(loss.owner));
            Link { clause: format!("{noun} held up the probes of the host of {name}"), ..it }
        };
        of_network.map(link).collect()
    }

    /// Whether the servers have answered the client of a session all the time. A request that was held up meanwhile
    /// has then kept no heartbeat from them.
    fn was_always_heard(&self, loss: &Loss, until: SimTime) -> bool {
        let timeout = self.scenario.granted_lease().filter(|_| loss.end == End::SessionExpired);
        let Some(timeout) = timeout else { return false };
        let since = SimTime::after(until.elapsed().saturating_sub(2 * timeout));
        let answered = self.exchanges.all.iter().filter(|it| {
            it.client == loss.owner && self.is_to_lock(it) && it.reply.is_some() && !it.is_refused()
        });
        let mut times = Vec::from_iter(answered.filter_map(|it| Some(self.at(it.received?))));
        times.retain(|it| (since..until).contains(it));
        times.extend([since, until]);
        times.order();
        times.windows(2).all(|it| Span(it[0], it[1]).length() * 2 < timeout)
    }

    /// A follower passes the heartbeats of its clients on to the leader, which ends the sessions.
    fn before_leader(&self, loss: &Loss, lease: Span) -> Vec<Link> {
        let last = self.exchanges.all.iter().rfind(|it| {
            it.client == loss.owner
                && self.is_to_lock(it)
                && it.arrived.is_some_and(|it| it < loss.record)
        });
        let follower = last.map(|it| it.server).filter(|it| {
            *it != loss.server && self.facts.has_leader && self.left_session(loss).is_none()
        });
        let Some(follower) = follower else { return Vec::new() };
        let is_in_the_way = |it: &Struck<'_>| {
            it.span.within(lease).is_some_and(|it| it.length() * 2 >= lease.length())
                && [[follower, loss.server], [loss.server, follower]]
                    .into_iter()
                    .any(|ends| self.has_hit_link(it, ends))
        };
        let [client, follower, leader] =
            [loss.owner, follower, loss.server].map(|it| self.name(it));
        let link = |it: Struck<'_>| {
            let noun = self.noun(it.id);
            let clause =
                format!("{noun} kept {follower}, the server of {client}, from the leader {leader}");
            Link::new(it.id, clause, false)
        };
        self.struck(lease).filter(is_in_the_way).map(link).collect()
    }

    /// A database's session lives as long as its connection, on which only TCP sends heartbeats.
    fn of_connection(&self, loss: &Loss, lease: Span) -> Vec<Link> {
        let (owner, server) = (loss.owner, loss.server);
        let [client, name] = [owner, server].map(|it| self.name(it));
        let link = |it: Struck<'_>| {
            let has_keepalive = self.history.keepalives().iter().any(|(at, ends)| {
                ends.contains(&owner)
                    && ends.contains(&server)
                    && (it.span.0..=it.span.1).contains(at)
            });
            let effect = match it.action {
                Action::DropConnection(_) if lease.1 < it.span.0 + LATE => {
                    format!("parted {client} from {name}")
                }
                _ if has_keepalive && it.action.kind().class() == FaultClass::CutsLinks => {
                    format!("blocked the TCP keepalives between {client} and {name}")
                }
                _ => return None,
            };
            Some(Link {
                is_final: true,
                ..Link::new(it.id, format!("{} {effect}", self.noun(it.id)), false)
            })
        };
        let between = self.struck(lease).filter(|it| self.is_between(it, owner, server));
        between.filter(|_| loss.end == End::SessionExpired).filter_map(link).collect()
    }

    /// Returns the wrong clocks that can have ended a lease early: the server's, or those whose time a request brings.
    fn clocks(&self, loss: &Loss, lease: Span) -> Vec<Link> {
        let link = |id, is_certain| {
            Link::new(id, format!("{} ended the lease early", self.noun(id)), is_certain)
        };
        let records = (loss.renewed.0..loss.record.0).map(RecordId);
        let jumps = records.filter_map(|id| match self.history.record(id)? {
            it if it.node != loss.server => None,
            it if matches!(it.event, Event::ClockJumped { by_nanos: SignedNanos(1..) }) => {
                let fault = self.fault_behind(id)?;
                let is_end = matches!(self.history.record(it.cause?)?.event, Event::FaultEnded(_));
                let mut link = link(fault, true);
                link.clause.insert_str(0, if is_end { "the correction of " } else { "" });
                Some(link)
            }
            _ => None,
        });
        let is_fast = |it: &Struck<'_>| matches!(it.action, Action::ClockDrift { ppm: 1.., .. });
        let drifts = self.struck(lease).filter(|it| is_fast(it) && self.is_on(it, loss.server));
        let mut links = Vec::from_iter(jumps);
        if links.is_empty() {
            links.extend(drifts.map(|it| link(it.id, false)));
        }
        if links.is_empty() {
            links = self.clocks_apart(loss);
        }
        if let Some(rival) = loss.rival.filter(|_| links.is_empty()) {
            let wrong = self
                .wrong_clocks(lease.1)
                .filter(|it| self.is_on(it, rival) || self.is_on(it, loss.owner));
            links.extend(wrong.map(|it| link(it.id, false)));
        }
        links
    }

    /// A master tells its replicas the time at which a key ends. A replica whose clock is ahead ends the key early.
    fn clocks_apart(&self, loss: &Loss) -> Vec<Link> {
        let copy = self.history.record(loss.renewed).and_then(|it| self.history.brought_by(it));
        let master = copy.map(|it| self.history.message(it).from);
        let Some(master) = master.filter(|it| self.roles.servers.contains(it)) else {
            return Vec::new();
        };
        let parts_them = |it: &Struck<'_>| match *it.action {
            Action::ClockJump { by_nanos: ..0, .. } => self.is_on(it, master),
            Action::ClockJump { .. } => self.is_on(it, loss.server),
            _ => false,
        };
        let [old, new] = [master, loss.server].map(|it| self.name(it));
        let link = |it: Struck<'_>| {
            let clause = format!(
                "{} put the clock of {new} ahead of that of {old}, which had set the key's time of expiry",
                self.noun(it.id)
            );
            Link::new(it.id, clause, false)
        };
        self.wrong_clocks(self.at(loss.renewed)).filter(parts_them).map(link).collect()
    }

    pub fn wrong_clocks(&self, until: SimTime) -> impl Iterator<Item = Struck<'r>> {
        let is_of_clock = |it: &Struck<'_>| {
            matches!(it.action, Action::ClockJump { .. } | Action::ClockDrift { .. })
        };
        self.struck(Span(SimTime::ZERO, until)).filter(is_of_clock)
    }
}
