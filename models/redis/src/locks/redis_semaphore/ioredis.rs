//! Sends commands as ioredis does: again on a new connection, if the connection breaks before the
//! answer.
//!
//! Source: ioredis 6.2.0, `built/redis/RedisOptions.js` and `built/redis/event_handler.js`.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;

use crate::model::client::ioredis::{MAX_RETRIES, reconnect_delay};
use crate::model::client::{
    Address, CallError, Client, ClientSettings, Discovery, ScriptCall, unless_refused,
};
use crate::model::resp::Reply;
use crate::process::Host;

pub(super) struct IoRedis {
    host: Host,
    client: Client,
}

impl IoRedis {
    pub(super) fn new(host: Host, address: Address, timeout: Duration) -> Self {
        // With Sentinels, it asks them before each connection, and checks the server's role
        // (`SentinelConnector`, `check`).
        let settings =
            ClientSettings { timeout, discovery: Discovery::OnConnect, checks_role: true };
        Self { client: Client::new(host.clone(), address, settings), host }
    }

    /// A client with a connection of its own.
    pub(super) fn sibling(&self) -> Self {
        Self { host: self.host.clone(), client: self.client.sibling() }
    }

    /// Runs a script.
    ///
    /// # Errors
    ///
    /// The server has refused the script, or there was no connection for too long.
    pub(super) async fn run(&mut self, script: &ScriptCall) -> Result<Reply, CallError> {
        self.send(async |client| client.run(script).await).await
    }

    /// Sends a command, with the same errors.
    pub(super) async fn call(&mut self, command: &Arc<[Bytes]>) -> Result<Reply, CallError> {
        self.send(async |client| client.call(Arc::clone(command)).await).await
    }

    async fn send(
        &mut self,
        mut send: impl AsyncFnMut(&mut Client) -> Result<Reply, CallError>,
    ) -> Result<Reply, CallError> {
        let mut retries = 0;
        loop {
            match unless_refused(send(&mut self.client).await) {
                Err(CallError::Refused) => return Err(CallError::Refused),
                Err(error) if retries == MAX_RETRIES => return Err(error),
                Err(_) => {}
                answer => return answer,
            }
            self.host.sleep(reconnect_delay(&self.host, retries)).await;
            retries += 1;
        }
    }
}
