//! The database of a user's own sale: a value of the user's type on the node `store`.
//!
//! A closure cannot travel in a message. So it waits in a table, and the message has its place there.

use std::any::{Any, type_name};
use std::borrow::Cow;
use std::cell::{Cell, RefCell};
use std::fmt::{self, Debug};
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::pin::pin;
use std::rc::Rc;
use std::sync::Arc;
use std::task::{self, Waker};
use std::time::Duration;

use fencepost_core::detail::{self, Detail};
use fencepost_core::lean::VecMap;
use fencepost_core::machine::{Context, Input, Machine, NodeId};
use fencepost_core::message::Sort;
use fencepost_core::payload::Protocol;
use fencepost_core::process::{Connection, Host};
use serde::Serialize;

use super::changes::changes;
use crate::own::Node;
use crate::own::zookeeper::ZooKeeper;
use crate::quiet;
use crate::world::World;
use crate::world::sale::TEST_NODE;

/// Why a transaction has no result.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum TransactionError {
    /// The client got no connection, so the transaction never runs.
    #[error("no connection to the database")]
    NotConnected,
    /// The reply did not come in time, or the connection broke. The transaction may have committed, or may commit later.
    #[error("no reply from the database")]
    NoReply,
}

trait Data: Any + Debug {}

impl<T: Any + Debug> Data for T {}

/// Makes the database for each run.
#[derive(Clone)]
pub struct NewDatabase(Arc<dyn Fn() -> Box<dyn Data> + Send + Sync>);

impl NewDatabase {
    pub fn of(data: impl Clone + Debug + Send + Sync + 'static) -> Self {
        Self(Arc::new(move || Box::new(data.clone())))
    }
}

impl Debug for NewDatabase {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        (self.0)().fmt(f)
    }
}

impl PartialEq for NewDatabase {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0)
    }
}

impl Eq for NewDatabase {}

type Work = Box<dyn FnOnce(&mut dyn Any)>;

/// The database in one run. It outlasts each process of the store.
pub struct Database {
    node: NodeId,
    data: RefCell<Box<dyn Data>>,
    waiting: RefCell<Vec<Option<Work>>>,
    /// Whether a transaction has run since the last look.
    is_touched: Cell<bool>,
    /// Its `Debug` text at that look. The user's type need not have `PartialEq`.
    seen: RefCell<String>,
    /// The same after the last transaction. Only a replay keeps this up to date.
    replayed: RefCell<String>,
}

impl Database {
    /// Adds the node `store`. Without a database, it gets no message.
    pub fn add_to(world: &mut World, new: Option<&NewDatabase>) -> Option<Rc<Self>> {
        let database = new.map(|new| {
            let data = (new.0)();
            let text = RefCell::new(format!("{data:?}"));
            Rc::new(Self {
                node: world.next_node(),
                data: RefCell::new(data),
                waiting: RefCell::default(),
                is_touched: Cell::new(false),
                seen: text.clone(),
                replayed: text,
            })
        });
        let shared = database.clone();
        world.add_server("store", move |_| Store(shared.clone()));
        database
    }

    /// Whether the data differ from those at the last call.
    pub(super) fn has_changed(&self) -> bool {
        self.is_touched.take() && self.seen.replace(self.text()) != *self.seen.borrow()
    }

    fn holds<D: 'static>(&self) -> bool {
        let data = self.data.borrow();
        (&**data as &dyn Any).is::<D>()
    }

    fn text(&self) -> String {
        format!("{:?}", self.data.borrow())
    }

    /// A replay gets two details of each transaction: its result, and what it has changed.
    fn run(&self, number: usize) {
        let Some(work) = self.waiting.borrow_mut()[number].take() else { return };
        work(&mut **self.data.borrow_mut());
        self.is_touched.set(true);
        detail::add(|| {
            let before = self.replayed.replace(self.text());
            Detail::State(changes(&before, &self.replayed.borrow()).join("; "))
        });
    }
}

#[derive(Debug, PartialEq, Serialize)]
#[serde(rename_all = "kebab-case")]
enum Transaction {
    Run { name: String, number: usize },
    Committed,
}

impl Protocol for Transaction {
    fn name(&self) -> Cow<'_, str> {
        Cow::Borrowed(if let Self::Run { name, .. } = self { name } else { "reply" })
    }

    fn sort(&self) -> Sort {
        if *self == Self::Committed { Sort::Answer } else { Sort::Plain }
    }
}

struct Store(Option<Rc<Database>>);

impl Machine for Store {
    fn handle(&mut self, input: Input<'_>, context: &mut Context<'_>) {
        if let (Input::Message { connection, message }, Some(database)) = (input, &self.0)
            && let Some(Transaction::Run { number, .. }) = message.get()
        {
            database.run(*number);
            context.send(connection, Transaction::Committed.into());
        }
    }
}

/// The connections that a process keeps from one request to the next, as an application does.
pub struct Pool {
    database: Option<Rc<Database>>,
    timeout: Duration,
    idle: RefCell<Vec<Connection>>,
    #[cfg(feature = "redis")]
    pub redis: Rc<crate::own::redis::Connections>,
    /// By their session timeouts.
    pub zookeeper: RefCell<VecMap<Duration, ZooKeeper>>,
}

impl Pool {
    pub(super) fn new(database: Option<Rc<Database>>, timeout: Duration) -> Self {
        Self {
            database,
            timeout,
            idle: RefCell::default(),
            #[cfg(feature = "redis")]
            redis: Rc::default(),
            zookeeper: RefCell::default(),
        }
    }

    async fn connection(&self, host: &Host, store: NodeId) -> Option<Connection> {
        let is_open = |it: &Connection| {
            pin!(it.receive()).poll(&mut task::Context::from_waker(Waker::noop())).is_pending()
        };
        let idle = std::iter::from_fn(|| self.idle.borrow_mut().pop()).find(is_open);
        match idle {
            Some(idle) => Some(idle),
            None => host.timeout(self.timeout, host.connect(store)).await.ok()?.ok(),
        }
    }
}

impl Node {
    /// Runs a transaction on the database of [`Scenario::with_database`](crate::scenario::Scenario::with_database), and
    /// returns its result. `name` stands for it in stories.
    ///
    /// The closure runs on the node `store` in one step, and no fault undoes it. Its request and its reply cross the
    /// network. The client waits for 1 s, or for the scenario's `shop.buyer.store_timeout`.
    ///
    /// # Errors
    ///
    /// The client gets no connection, or no reply.
    ///
    /// # Panics
    ///
    /// The scenario has no database, or one of another type.
    #[track_caller]
    pub fn transaction<D: 'static, T: Debug + 'static>(
        &self,
        name: &str,
        transaction: impl FnOnce(&mut D) -> T + 'static,
    ) -> impl Future<Output = Result<T, TransactionError>> {
        let pool = self.pool.as_ref();
        let Some((pool, database)) = pool.and_then(|it| Some((it, it.database.as_ref()?))) else {
            panic!("`transaction` needs a database: call `Scenario::with_database`");
        };
        assert!(
            database.holds::<D>(),
            "the transaction `{name}` asks for a `{}`, but `with_database` has got another type",
            type_name::<D>()
        );
        let (host, name, is_test) = (self.host(), name.to_owned(), self.name() == TEST_NODE);
        async move {
            let connection = pool.connection(host, database.node).await;
            let connection = connection.ok_or(TransactionError::NotConnected)?;
            let result = Rc::new(Cell::new(None));
            let number = database.waiting.borrow().len();
            database.waiting.borrow_mut().push(Some(work(
                transaction,
                is_test,
                Rc::clone(&result),
            )));
            connection.send(Transaction::Run { name, number }.into());
            let reply = host.timeout(pool.timeout, connection.receive()).await;
            let result = result.take().filter(|_| matches!(reply, Ok(Ok(_))));
            let result = result.ok_or(TransactionError::NoReply)?;
            pool.idle.borrow_mut().push(connection);
            Ok(result.unwrap_or_else(|panic| resume_unwind(panic)))
        }
    }
}

/// The panic of a check's transaction belongs to that check, so `is_test` hands it back. That of a client ends the run
/// at once, since the client may be gone.
fn work<D: 'static, T: Debug + 'static>(
    transaction: impl FnOnce(&mut D) -> T + 'static,
    is_test: bool,
    result: Rc<Cell<Option<std::thread::Result<T>>>>,
) -> Work {
    Box::new(move |data| {
        let Some(data) = data.downcast_mut() else { return };
        let run = AssertUnwindSafe(|| transaction(data));
        let value = if is_test { quiet::quietly(|| catch_unwind(run)).0 } else { Ok(run()) };
        detail::add(|| {
            Detail::State(value.as_ref().map_or("a panic".to_owned(), |it| format!("{it:?}")))
        });
        result.set(Some(value));
    })
}
