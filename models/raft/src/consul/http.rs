//! A client without an agent on its host. It has the address of one server, and calls that server's HTTP API.
//!
//! Each call has a connection for itself, and no time-out. Source: `DefaultPooledTransport` of `hashicorp/go-cleanhttp`.

use std::cell::RefCell;
use std::time::Duration;

use fencepost_core::machine::NodeId;
use fencepost_core::process::{Connection, Host};

use super::members::Members;
use super::protocol::{Answer, Call, Failure, Packet};

/// Source: `Timeout` and `KeepAlive` of that transport's dialer. A ping stands for a keepalive of TCP.
const DIAL_TIMEOUT: Duration = Duration::from_secs(30);
const KEEPALIVE: Duration = Duration::from_secs(30);

pub struct Http {
    host: Host,
    pub server: NodeId,
    idle: RefCell<Vec<Connection>>,
}

impl Http {
    pub fn new(host: &Host, members: &Members) -> Self {
        let mut members = members.clone();
        host.random(|random| random.shuffle(&mut members));
        Self { host: host.clone(), server: members[0].node, idle: RefCell::default() }
    }

    pub async fn call(&self, call: Call) -> Answer {
        let Some(connection) = self.connection().await else {
            return Answer::Failed(Failure::Unreachable);
        };
        connection.send(Packet::Request { number: 1, call, is_forwarded: false }.into());
        loop {
            match self.host.timeout(KEEPALIVE, connection.receive()).await {
                Ok(Ok(message)) => {
                    if let Some(Packet::Reply { answer, .. }) = message.get() {
                        self.idle.borrow_mut().push(connection);
                        return *answer;
                    }
                }
                Ok(Err(_)) => return Answer::Failed(Failure::ConnectionLost),
                Err(_) => connection.send(Packet::Ping.into()),
            }
        }
    }

    /// Go reads from its idle connections, so it lends none that the server has closed.
    async fn connection(&self) -> Option<Connection> {
        loop {
            let Some(idle) = self.idle.borrow_mut().pop() else { break };
            if self.host.timeout(Duration::ZERO, idle.receive()).await.is_err() {
                return Some(idle);
            }
        }
        self.host.timeout(DIAL_TIMEOUT, self.host.connect(self.server)).await.ok()?.ok()
    }
}
