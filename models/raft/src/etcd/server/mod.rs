//! A member of a cluster. Source: `server/etcdserver` of etcd.

mod lessor;
mod requests;

use std::cell::RefCell;
use std::rc::Rc;
use std::time::Duration;

use fencepost_core::lean::VecMap;
use fencepost_core::machine::{
    Boot, ConnectionId, Context, IdleTicks, Input, LOST_AND_FOUND, Machine, NodeId, TimerId,
};
use fencepost_core::note::Note;
use fencepost_core::shop::Orders;
use fencepost_core::time::{LocalClock, Mono};

use self::lessor::Lessor;
use self::requests::{Asker, Pending};
use super::backend::Etcd;
use super::protocol::{Answer, Call, Change, KeyValue, Reply, Request};
use super::store::{STOCK, Store};
use super::witness::{self, Applied, Witness};
use super::{COMPACTED, Release};
use crate::raft::{self, Event, Library, Raft};

const WAKE: TimerId = TimerId(raft::FIRST_FREE);

/// The periodic compactor looks at the revision this often in one retention time. Source: `retryDivisor`.
const SAMPLES: u32 = 10;

/// What all members and clients of a cluster know.
pub struct Cluster {
    pub nodes: Vec<NodeId>,
    pub settings: Etcd,
    pub release: Release,
    pub stock: Option<(u64, Orders)>,
    pub witness: RefCell<Witness>,
}

pub struct Server {
    cluster: Rc<Cluster>,
    raft: Raft,
    store: Store,
    started: Mono,
    /// The last number of a request. No other process of the cluster uses it.
    last_id: u64,
    is_first_start: bool,
    /// A member that has lost its data does not start: the others know it as bootstrapped.
    is_broken: bool,
    /// A member serves clients once a proposal of its own has been committed.
    is_serving: bool,
    clients: VecMap<ConnectionId, NodeId>,
    pending: Vec<Pending>,
    /// Only a leader has one.
    lessor: Option<Lessor>,
    leaderless_since: Option<Mono>,
    /// The revisions that the compactor has seen since its last compaction, and the time of its next look.
    compactor: Option<(Vec<u64>, Mono)>,
    /// The holder that this server has noted.
    holder: Option<KeyValue>,
    wakes_at: Option<Mono>,
}

impl Server {
    pub fn new(mut boot: Boot, cluster: Rc<Cluster>) -> Self {
        let settings = raft::Settings {
            library: Library::Etcd,
            heartbeat: cluster.settings.heartbeat_interval,
            election_timeout: cluster.settings.election_timeout,
            pre_vote: cluster.release.has_pre_vote(),
        };
        let is_alone = cluster.nodes.len() == 1;
        let has_new_disk = boot.files.contains_key(LOST_AND_FOUND);
        if is_alone && has_new_disk {
            cluster.witness.borrow_mut().forget_revisions();
        }
        Self {
            raft: Raft::new(&mut boot, &cluster.nodes, settings),
            store: Store::new(cluster.stock.map(|(pieces, _)| pieces)),
            started: boot.clock.mono,
            last_id: u64::from(boot.node.0) << 48 | u64::from(boot.incarnation) << 32,
            is_first_start: boot.incarnation == 0 && cluster.nodes.first() == Some(&boot.node),
            is_broken: !is_alone && has_new_disk,
            is_serving: false,
            clients: VecMap::new(),
            pending: Vec::new(),
            lessor: None,
            leaderless_since: Some(boot.clock.mono),
            compactor: None,
            holder: None,
            wakes_at: None,
            cluster,
        }
    }

    fn take(&mut self, input: Input<'_>, context: &mut Context<'_>) {
        match input {
            Input::Started => {
                if let Some((stock, _)) = self.cluster.stock.filter(|_| self.is_first_start) {
                    context.note(Note::StockInitial { stock });
                }
                self.begin(Asker::Itself, Request::Change(Change::Publish), context);
            }
            Input::Accepted { connection, peer } => {
                self.clients.insert(connection, peer);
                if self.is_serving {
                    greet(connection, context);
                }
            }
            Input::Closed { connection, .. } => {
                self.clients.remove(&connection);
                self.pending.retain(|it| !it.asker.is_on(connection));
            }
            Input::Message { connection, message } => {
                if let Some(call) = message.get::<Call>() {
                    self.take_call(connection, call, context);
                }
            }
            Input::Timer(WAKE) => {
                self.wakes_at = None;
                self.revoke_expired(context);
                self.compact(context);
            }
            _ => {}
        }
    }

    fn follow(&mut self, event: Event, context: &mut Context<'_>) {
        let now = context.clock.mono;
        match event {
            Event::Leader(leader) => {
                (self.lessor, self.compactor) = (None, None);
                self.leaderless_since = leader.is_none().then_some(now);
                if leader.is_some() {
                    self.fail_reads(context);
                }
                self.note_holder(context);
            }
            Event::Established => {
                self.promote(now);
                let retention = self.cluster.settings.auto_compaction_retention;
                self.compactor = retention.map(|_| (Vec::new(), now));
            }
            Event::Committed { command, .. } => {
                if let Some((id, change)) = raft::decode(&command) {
                    self.apply(id, &change, context);
                }
            }
            Event::Readable(id) => self.read(id, context),
            Event::Told { from, message } => {
                if let Some(Call { id, request, .. }) = message.get() {
                    self.begin(Asker::Peer(from, *id), request.clone(), context);
                } else if let Some(answer) = message.get() {
                    self.take_forwarded(answer, context);
                }
            }
        }
    }

    fn apply(&mut self, id: u64, change: &Change, context: &mut Context<'_>) {
        let stock_before = self.store.get(STOCK).map_or(0, |stock| stock.value);
        let reply = self.store.apply(id, change);
        self.update_lease(id, change, context.clock.mono);

        let applied = Applied { id, reply: &reply, stock_before };
        let orders = self.cluster.stock.map(|(_, orders)| orders).unwrap_or_default();
        let asked = self.cluster.witness.borrow_mut().see(&applied, (&self.store, orders), context);
        if let Some(key) = self.holder.take_if(|key| self.store.leased.first() != Some(key)) {
            witness::free(&key, change, asked, context);
        }
        self.note_holder(context);
        if let (Change::Compact { revision }, true) = (change, self.lessor.is_some()) {
            context.note(Note::Event { event: COMPACTED, detail: format!("revision {revision}") });
        }

        if *change == Change::Publish && self.pending.iter().any(|it| it.id == id) {
            self.is_serving = true;
            self.clients.keys().for_each(|connection| greet(*connection, context));
        }
        self.finish(id, reply, context);
    }

    fn note_holder(&mut self, context: &mut Context<'_>) {
        if self.raft.leads()
            && self.holder.is_none()
            && let Some(key) = self.store.leased.first()
        {
            self.cluster.witness.borrow().grant(key, context);
            self.holder = Some(key.clone());
        }
    }

    /// Compacts up to the revision of one retention time ago. Source: `v3compactor/periodic.go`.
    fn compact(&mut self, context: &mut Context<'_>) {
        let (now, retention) =
            (context.clock.mono, self.cluster.settings.auto_compaction_retention);
        let Some((seen, next)) = self.compactor.as_mut().filter(|(_, next)| *next <= now) else {
            return;
        };
        *next = now + retention.unwrap_or_default() / SAMPLES;
        seen.push(self.store.revision);
        if seen.len() > SAMPLES as usize {
            let revision = std::mem::replace(seen, vec![self.store.revision])[0];
            if revision > self.store.compacted {
                self.begin(Asker::Itself, Request::Change(Change::Compact { revision }), context);
            }
        }
    }

    /// Source: `ReqTimeout` in `server/config/config.go`.
    fn request_timeout(&self) -> Duration {
        Duration::from_secs(5) + 2 * self.cluster.settings.election_timeout
    }

    fn set_timer(&mut self, context: &mut Context<'_>) {
        let pending = self.pending.iter().filter_map(Pending::due);
        let compaction = self.compactor.as_ref().map(|(_, next)| *next);
        let next = pending.chain(self.next_revocation()).chain(compaction).min();
        if let Some(next) = next.filter(|next| self.wakes_at.is_none_or(|at| *next < at)) {
            self.wakes_at = Some(next);
            context.set_timer_at(WAKE, next);
        }
    }
}

fn greet(connection: ConnectionId, context: &mut Context<'_>) {
    context.send(connection, Answer { id: 0, reply: Reply::Serving }.into());
}

impl Machine for Server {
    fn handle(&mut self, input: Input<'_>, context: &mut Context<'_>) {
        if self.is_broken {
            if let Input::Accepted { connection, .. } = input {
                context.close(connection);
            }
            return;
        }
        let mut has_news = !self.raft.handle(input, context);
        if has_news {
            self.take(input, context);
        }
        // Most inputs are heartbeats, which concern no watch and no lease.
        has_news |= self.pending.iter().any(Pending::waits_for_raft);
        loop {
            while let Some(event) = self.raft.next_event() {
                self.follow(event, context);
                has_news = true;
            }
            if !std::mem::take(&mut has_news) {
                return;
            }
            self.advance(context);
            self.set_timer(context);
        }
    }

    fn idle_ticks(&self, _: LocalClock) -> Option<IdleTicks> {
        let has_work = self.is_broken || self.pending.iter().any(Pending::waits_for_raft);
        if has_work { None } else { self.raft.idle_ticks() }
    }

    fn skip_ticks(&mut self, count: u64) {
        self.raft.skip_ticks(count);
    }
}
