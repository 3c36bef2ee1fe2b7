//! How redis-py sends a command again, without knowing whether the server has carried it out.
//!
//! The client greets the server on each new connection, and waits for the answer. So a server that hangs
//! gets a command only once. One `PING` stands for the greeting (`HELLO`, `CLIENT SETINFO`).
//!
//! One count covers failed connections and lost answers. The library counts the attempts to connect
//! apart, so it can take longer to give up.
//!
//! Source: redis-py, `retry.py`, `backoff.py`, `client.py` (`_execute_command`), `cluster.py`
//! (`_internal_execute_command`) and `connection.py` (`ensure_connection`).

use std::time::Duration;

use super::{RedisPySettings, Version};
use crate::model::client::{Address, CallError, Client, ScriptCall, unless_refused};
use crate::model::resp::Reply;
use crate::process::Host;

/// `Retry(ExponentialWithJitterBackoff(cap, base), retries)`.
#[derive(Clone, Copy)]
pub(super) struct Retry {
    retries: u32,
    base: Duration,
    cap: Duration,
}

impl Retry {
    pub(super) fn new(settings: &RedisPySettings, address: &Address) -> Self {
        let (retries, base_ms, cap_ms) = match (settings.version, address) {
            // `_defaults.py`: `DEFAULT_RETRY_COUNT`, `DEFAULT_RETRY_BASE`, `DEFAULT_RETRY_CAP`.
            (Version::V8, _) => (10, 10, 1_000),
            // `cluster.py`: `cluster_error_retry_attempts`, with no wait between them.
            (_, Address::Cluster { .. }) => (3, 0, 0),
            // `client.py`: the default of `retry`.
            (Version::V6 | Version::V7, _) => (3, 1_000, 10_000),
            (Version::V5, _) => (0, 0, 0),
        };
        // `master_for` makes a pool of its own, which does not get the client's default.
        let usual = if matches!(address, Address::Sentinels { .. }) { 0 } else { retries };
        let [base, cap] = [base_ms, cap_ms].map(Duration::from_millis);
        Self { retries: settings.retries.unwrap_or(usual), base, cap }
    }

    /// Runs a script on the server that has `key`. An error is an exception of the library.
    pub(super) async fn run(
        self,
        host: &Host,
        client: &mut Client,
        key: &[u8],
        script: &ScriptCall,
    ) -> Result<Reply, CallError> {
        let mut failures = 0;
        loop {
            match send(client, key, script).await {
                Err(_) if failures < self.retries => failures += 1,
                answer => return unless_refused(answer),
            }
            let longest = self.base.saturating_mul(2_u32.saturating_pow(failures));
            let wait = host.random(|random| random.duration(Duration::ZERO..=longest));
            host.sleep(wait.min(self.cap)).await;
        }
    }
}

async fn send(client: &mut Client, key: &[u8], script: &ScriptCall) -> Result<Reply, CallError> {
    client.ensure_connection(key).await?;
    match client.run(script).await {
        // `BusyLoadingError` is a `ConnectionError`.
        Ok(Reply::Error(error)) if error.starts_with(b"LOADING") => Err(CallError::Refused),
        answer => answer,
    }
}
