//! What a client of an ensemble suffers from its own server: a lost connection, or a read that lags behind the leader.

use fencepost_core::machine::NodeId;
use fencepost_faults::Action;

use super::blame::{Link, Span, Struck};
use super::chain::Chain;
use super::facts::Loss;
use super::rows::Row;
use super::{LATE, Run};
use crate::judge::Hold;
use crate::owners::End;
use crate::story::machines::Rank;
use crate::world::SimTime;

impl Run<'_> {
    /// Returns why a client has lost its connection at the begin of a period, and has found no server until its end.
    pub fn behind_silence(&self, client: NodeId, silence: Span) -> Vec<Link> {
        let own = self.exchanges.all.iter().rfind(|it| {
            it.client == client
                && self.is_to_lock(it)
                && it.message.is_some()
                && self.at(it.sent) < silence.0
        });
        let Some(server) = own.map(|it| it.server).filter(|_| self.facts.has_leader) else {
            return Vec::new();
        };
        let mut links = self.without_leader(client, server, silence.0);
        links.extend(self.without_server(client, server, silence.0));
        links.extend(self.without_quorum(silence));
        links
    }

    /// A follower that loses its leader closes the connections of its clients, and takes none until it has a new one.
    fn without_leader(&self, client: NodeId, follower: NodeId, since: SimTime) -> Vec<Link> {
        let earlier = || self.history.notes().take_while(|it| it.1.at <= since);
        let leader = earlier().filter(|it| Rank::after(it.2) == Some(Rank::Leader)).last();
        let Some(leader) = leader.map(|it| it.1.node) else { return Vec::new() };
        let has_left = earlier().any(|it| {
            it.1.node == follower
                && since < it.1.at + LATE
                && Rank::after(it.2) == Some(Rank::Follower)
        });
        let others = || self.roles.servers.iter().filter(|it| **it != leader);
        let is_in_the_way = |it: &Struck<'_>| match follower == leader {
            true => others().all(|other| self.parts(it, *other, leader)),
            false => {
                self.parts(it, follower, leader) || it.stops_process() && self.is_on(it, leader)
            }
        };
        let [client, server] = [client, follower].map(|it| self.name(it));
        let whom = match follower == leader {
            true => "its followers".to_owned(),
            false => format!("the leader {}", self.name(leader)),
        };
        let link = |it: Struck<'_>| {
            let noun = self.noun(it.id);
            let clause = format!("{noun} kept {server}, the server of {client}, from {whom}");
            Link::new(it.id, clause, false)
        };
        self.struck_at(since).filter(|it| has_left && is_in_the_way(it)).map(link).collect()
    }

    fn without_server(&self, client: NodeId, server: NodeId, since: SimTime) -> Vec<Link> {
        let is_in_the_way = |it: &Struck<'_>| match it.action {
            Action::DropConnection(_) => self.is_between(it, client, server),
            _ => self.parts(it, client, server) || it.stops_process() && self.is_on(it, server),
        };
        let [client, server] = [client, server].map(|it| self.name(it));
        let link = |it: Struck<'_>| {
            let clause = format!("{} parted {client} from its server {server}", self.noun(it.id));
            Link::new(it.id, clause, false)
        };
        self.struck_at(since).filter(is_in_the_way).map(link).collect()
    }

    /// Returns the faults that have together stopped half of the servers or more, for at least half of a period.
    fn without_quorum(&self, period: Span) -> Vec<Link> {
        let is_long = |it: &Struck<'_>| {
            it.stops_process()
                && it.span.within(period).is_some_and(|it| it.length() * 2 > period.length())
        };
        let stops = self.roles.servers.iter().filter_map(|server| {
            self.struck(period).find(|it| is_long(it) && self.is_on(it, *server))
        });
        let stops = Vec::from_iter(stops);
        let link = |it: &Struck<'_>| {
            Link::new(
                it.id,
                format!("{} left too few servers for a quorum", self.noun(it.id)),
                false,
            )
        };
        stops.iter().filter(|_| stops.len() * 2 >= self.roles.servers.len()).map(link).collect()
    }

    /// A node notices the end of a connection a moment after the fault, which can be over by then.
    fn struck_at(&self, noticed: SimTime) -> impl Iterator<Item = Struck<'_>> {
        self.struck(Span(SimTime::after(noticed.elapsed().saturating_sub(LATE)), noticed))
    }

    fn parts(&self, fault: &Struck<'_>, one: NodeId, other: NodeId) -> bool {
        self.has_hit_link(fault, [one, other]) || self.has_hit_link(fault, [other, one])
    }

    /// Returns the ZooKeeper server that has shown a client its znode after the leader had deleted it, and that loss.
    fn stale_read(&self, hold: &Hold) -> Option<(NodeId, &Loss)> {
        let reply =
            self.history.record(hold.begin)?.cause.filter(|_| self.facts.noun == "znode")?;
        let read = &self.exchanges.all[self.exchanges.at(reply)?];
        let arrived = read.arrived.filter(|_| !read.has_changed() && !read.is_push())?;
        let loss =
            self.facts.losses.iter().rfind(|it| it.owner == hold.node && it.record < arrived)?;
        let has_asked_again = self.exchanges.all.iter().any(|it| {
            it.client == hold.node
                && (loss.record..hold.begin).contains(&it.sent)
                && it.has_changed()
        });
        let is_of_hold =
            loss.end == End::SessionExpired && self.asked(hold) < loss.record && !has_asked_again;
        (is_of_hold && read.server != loss.server).then_some((read.server, loss))
    }

    /// Says how a client has lost its znode, if it has got the lock only afterwards.
    pub fn stale_grant(&self, hold: &Hold, chain: &mut Chain) -> Option<String> {
        let (server, loss) = self.stale_read(hold)?;
        let lost = self.how_lost(loss, false)? + &self.why_lost(loss, chain);
        let lag = Span(self.at(loss.record), hold.from);
        let faults = self.struck(lag).filter(|it| self.has_hit_link(it, [loss.server, server]));
        let [client, name, leader] = [hold.node, server, loss.server].map(|it| self.name(it));
        let link = |it: Struck<'_>| {
            let clause = format!("{} held up the news from {leader}", self.noun(it.id));
            Link::new(it.id, clause, false)
        };
        Some(format!(
            "{lost}. {client} got the lock after that, at {}, from a stale read: {name} answers reads from its own \
             copy, which still had that znode{}.",
            hold.from,
            chain.because(faults.map(link).collect())
        ))
    }

    /// Returns a row below each step with a grant from a stale read.
    pub fn stale_reads(&self) -> Vec<Row> {
        let row = |record| {
            let (server, loss) =
                self.stale_read(self.holds.iter().find(|it| it.begin == record)?)?;
            let [name, leader] = [server, loss.server].map(|it| self.name(it));
            let at = self.at(loss.record);
            let text = format!(
                "that read is stale: {name} still has the znode that {leader} deleted at {at}"
            );
            Some(Row::below(record, text))
        };
        self.steps.iter().filter(|it| it.actor.is_some()).filter_map(|it| row(it.record)).collect()
    }
}
