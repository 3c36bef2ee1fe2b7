//! A connection that opens again after it breaks.

use std::cell::RefCell;
use std::rc::Rc;
use std::time::Duration;

use ::redis::aio::ConnectionLike;
use ::redis::{Cmd, Pipeline, RedisFuture, RedisResult, Value};
use send_wrapper::SendWrapper;

use super::{Connection, Node, timed_out};

/// A connection to one server that opens again after it breaks, like the crate's
/// `ConnectionManager`.
///
/// When the connection breaks, the requests under way fail, and the next request opens a new one.
/// Each request tries to connect once. The lock decides how often to retry, and how long to wait in
/// between. All clones share the connection.
///
/// A request that exceeds the timeout fails, and the connection stays open.
#[derive(Clone)]
pub struct ConnectionManager {
    of_thread: SendWrapper<OfThread>,
    timeout: Duration,
}

/// What never leaves its thread.
#[derive(Clone)]
struct OfThread {
    node: Node,
    server: Rc<str>,
    connection: Rc<RefCell<Option<Connection>>>,
}

impl Node {
    /// Returns a connection to the Redis with that name. It opens at the first request, and again
    /// after it breaks.
    ///
    /// `timeout` limits both the time to connect and the time of each request.
    pub fn redis_manager(&self, server: &str, timeout: Duration) -> ConnectionManager {
        let (server, connection) = (Rc::from(server), Rc::default());
        let of_thread = SendWrapper::new(OfThread { node: self.clone(), server, connection });
        ConnectionManager { of_thread, timeout }
    }
}

impl ConnectionManager {
    /// The connection that there is, or another.
    async fn current(&self) -> RedisResult<Connection> {
        let OfThread { node, server, connection } = &*self.of_thread;
        let current = connection.borrow().clone();
        if let Some(current) = current.filter(|connection| !connection.is_broken()) {
            return Ok(current);
        }
        let opening = node.redis(server);
        let opened = node.host().timeout(self.timeout, opening).await;
        let opened = opened.unwrap_or_else(|_| Err(timed_out()))?.with_timeout(self.timeout);
        *connection.borrow_mut() = Some(opened.clone());
        Ok(opened)
    }
}

impl ConnectionLike for ConnectionManager {
    fn req_packed_command<'a>(&'a mut self, cmd: &'a Cmd) -> RedisFuture<'a, Value> {
        // It never leaves its thread; the crate's signature cannot know that.
        Box::pin(SendWrapper::new(
            async move { self.current().await?.req_packed_command(cmd).await },
        ))
    }

    fn req_packed_commands<'a>(
        &'a mut self,
        pipeline: &'a Pipeline,
        offset: usize,
        count: usize,
    ) -> RedisFuture<'a, Vec<Value>> {
        Box::pin(SendWrapper::new(async move {
            self.current().await?.req_packed_commands(pipeline, offset, count).await
        }))
    }

    fn get_db(&self) -> i64 {
        0
    }
}
