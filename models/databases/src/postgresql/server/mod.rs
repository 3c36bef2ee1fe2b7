//! A server. Its log says whether it is a primary or a standby. Locks are only in the memory of a
//! primary. The server is that of MySQL too, with another [`Dialect`].

mod locks;
mod log;
mod replication;
mod sessions;
mod tables;

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::rc::Rc;
use std::time::Duration;

use self::locks::Locks;
use self::log::{Log, Record, Timeline};
use self::replication::Standby;
pub use self::replication::WAL_RETRIEVE_RETRY_INTERVAL;
use self::sessions::Session;
use self::tables::Tables;
use super::protocol::{Promote, STOCK_ROW};
use crate::dialect::Dialect;
use crate::lean::VecMap;
use crate::machine::{Boot, ConnectionId, Context, Input, Machine, NodeId, TimerId};
use crate::note::Note;
use crate::shop::Orders;

/// The timer for new connections to standbys. All other timers have the number of a connection.
const RETRY: TimerId = TimerId(u32::MAX);

/// The settings of a server. A timeout of zero is off, and all are off by default. Source:
/// `postgresql.conf.sample` of PostgreSQL 15.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct ServerSettings {
    /// How long a statement waits for a lock.
    pub lock_timeout: Duration,
    /// How long a session may be silent in a transaction.
    pub idle_in_transaction_session_timeout: Duration,
    /// How long a session may be silent outside of a transaction.
    pub idle_session_timeout: Duration,
    /// The number of standbys that a commit waits for: `synchronous_standby_names = 'ANY n (*)'`.
    pub synchronous_standbys: u16,
}

/// The stock of a shop that keeps it in the database.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Stock {
    pub pieces: u64,
    pub orders: Orders,
}

/// What all servers of one database have in common.
#[derive(Clone, Debug)]
pub struct Cluster {
    nodes: Rc<[NodeId]>,
    settings: ServerSettings,
    dialect: Dialect,
    stock: Option<Stock>,
    /// The orders that the history has. Several servers can find one order in their logs, and the judge
    /// has to count it once. No answer of a server depends on this.
    noted: Rc<RefCell<BTreeSet<u64>>>,
}

impl Cluster {
    /// Describes the servers of one run. The first node begins as the primary.
    pub fn new(nodes: &[NodeId], settings: ServerSettings, stock: Option<Stock>) -> Self {
        let dialect = Dialect::PostgreSql;
        Self { nodes: nodes.into(), settings, dialect, stock, noted: Rc::default() }
    }

    pub(crate) fn speaking(self, dialect: Dialect) -> Self {
        Self { dialect, ..self }
    }
}

/// A PostgreSQL server.
#[derive(Debug)]
pub struct Server {
    node: NodeId,
    is_first_start: bool,
    cluster: Cluster,
    log: Log,
    /// How many records of the log are on this disk and on those of the synchronous standbys.
    durable: usize,
    tables: Tables,
    locks: Locks,
    sessions: VecMap<ConnectionId, Session>,
    /// The sessions that wait until a record of the log is durable, by its place.
    committing: VecMap<usize, ConnectionId>,
    standbys: VecMap<ConnectionId, Standby>,
    /// The connection on which a standby gets the log.
    upstream: Option<ConnectionId>,
    /// The last connection that the server has closed with a reset.
    reset: Option<ConnectionId>,
}

impl Server {
    /// Creates a server with the log on its disk.
    pub fn new(boot: &Boot, cluster: Cluster) -> Self {
        let primary = cluster.nodes.first().copied().unwrap_or(boot.node);
        let dialect = cluster.dialect;
        Self {
            node: boot.node,
            is_first_start: boot.incarnation == 0,
            cluster,
            log: Log::read(&boot.files, dialect.log_file(), Timeline { number: 1, primary }),
            durable: 0,
            tables: Tables::default(),
            locks: Locks::new(dialect),
            sessions: VecMap::new(),
            committing: VecMap::new(),
            standbys: VecMap::new(),
            upstream: None,
            reset: None,
        }
    }

    fn is_primary(&self) -> bool {
        self.log.timeline().primary == self.node
    }

    /// Begins to work as a primary. Every commit in the log is visible, even one that no standby has.
    fn open(&mut self, context: &mut Context<'_>) {
        debug_assert!(self.is_primary(), "only the primary of the timeline takes writes");
        debug_assert!(self.committing.is_empty(), "no commit waits across a promotion");
        let pieces = self.cluster.stock.map_or(0, |stock| stock.pieces);
        (self.tables, self.durable) = (Tables::recover(pieces, self.log.records()), 0);
        self.log.flush(context);
        self.call_standbys(context);
    }

    /// Completes the commits that have become durable.
    fn complete_commits(&mut self, context: &mut Context<'_>) {
        for place in self.durable..self.replicated() {
            self.durable = place + 1;
            debug_assert!(
                place < self.log.flushed().len(),
                "a commit is on disk before its answer"
            );
            let session = self.committing.remove(&place);
            let client = session.and_then(|id| self.resume(id, context));
            let record = self.log.records()[place];
            self.note_order(record, client, context);
            if let Some(id) = session {
                debug_assert!(
                    !matches!(record, Record::Order { before, .. } if before != self.tables.stock),
                    "the lock of a row keeps other writes out until the commit"
                );
                self.tables.apply(record);
                self.end_transaction(id, context);
                // Each waiting session follows the row to its new version, and that is a new wait.
                if matches!(record, Record::Order { .. }) {
                    for waiting in self.locks.queue_of_row(&STOCK_ROW) {
                        self.start_lock_timeout(waiting, context);
                    }
                }
            }
        }
    }

    /// Notes an order that has become durable. An order from the log has no client, and the server names
    /// itself.
    fn note_order(&self, record: Record, client: Option<NodeId>, context: &mut Context<'_>) {
        if let Record::Order { order, before, after } = record
            && let Some(Stock { orders, .. }) = self.cluster.stock
            && self.cluster.noted.borrow_mut().insert(order)
        {
            let (from, token) = (client.unwrap_or(self.node), None);
            context.note(match orders {
                Orders::WithStock => Note::WriteTaken { from, order, before, after, token },
                _ => Note::StockWritten { from, order, before, after, token },
            });
        }
    }
}

impl Machine for Server {
    fn resets(&self, closed: ConnectionId) -> bool {
        self.reset == Some(closed)
    }

    fn handle(&mut self, input: Input<'_>, context: &mut Context<'_>) {
        if self.cluster.dialect.idles_by_wall_clock() {
            self.end_overdue_sessions(context);
        }
        match input {
            Input::Started if self.is_primary() => {
                if let Some(stock) = self.cluster.stock.filter(|_| self.is_first_start) {
                    context.note(Note::StockInitial { stock: stock.pieces });
                }
                self.open(context);
            }
            Input::Accepted { connection, peer } if !self.cluster.nodes.contains(&peer) => {
                self.sessions.insert(connection, Session::new(peer));
            }
            Input::Connected { connection } => self.reach_standby(connection),
            Input::Message { connection, message } => match (message.get(), message.get()) {
                (Some(query), _) => self.take_query(connection, query, context),
                (_, Some(stream)) => self.take_stream(connection, stream, context),
                _ => self.refuse(connection, context),
            },
            Input::Closed { connection, reason } => {
                self.lose_server(connection, context);
                self.lose_client(connection, reason, context);
            }
            Input::Timer(RETRY) => self.call_standbys(context),
            Input::Timer(TimerId(number)) => self.time_out(ConnectionId(number), context),
            Input::DiskDone(Log::SYNCED) => {
                self.log.synced(context);
                self.confirm(context);
            }
            Input::Operator { message } if message.get::<Promote>().is_some() => {
                self.promote(context);
            }
            _ => {}
        }
        if self.is_primary() {
            self.send_log(context);
            self.complete_commits(context);
            while let Some(next) = self.locks.next_in_turn() {
                self.execute(next, context);
            }
            // A session waits for its turn at a row, and then for the transaction that has the row. Each of
            // the two waits has the whole `lock_timeout`.
            while let Some(first) = self.locks.moved_up() {
                self.start_lock_timeout(first, context);
            }
        }
    }
}
