//! Keeps a command while there is no connection, and sends it on the next one.
//!
//! Source: Lettuce 7.7.0, `ConnectionWatchdog` and `DefaultEndpoint`, with the default `autoReconnect`.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;

use super::{CallError, Client};
use crate::machine::CloseReason;
use crate::model::resp::Reply;

/// The wait before a new connection doubles between these two. Source: `Delay.exponential()`.
const FIRST_WAIT: Duration = Duration::from_millis(1);
const LONGEST_WAIT: Duration = Duration::from_secs(30);

/// A wait ends at the next tick of the timer. Source: the default of Netty's `HashedWheelTimer`.
const TICK: Duration = Duration::from_millis(100);

impl Client {
    /// The time-out covers all tries together.
    pub(super) async fn call_until_answered(
        &mut self,
        command: Arc<[Bytes]>,
    ) -> Result<Reply, CallError> {
        let (host, timeout, mut wait) = (self.host.clone(), self.settings.timeout, FIRST_WAIT);
        let tries = async {
            loop {
                self.close_broken().await;
                match self.call_once(command.clone()).await {
                    // `CommandHandler.exceptionCaught` fails the command that is on its way.
                    reset @ Err(CallError::Closed(CloseReason::Reset)) => return reset,
                    Err(CallError::NotConnected | CallError::Closed(_)) => {}
                    answer => return answer,
                }
                host.sleep(host.random(|it| it.duration(wait..=wait + TICK))).await;
                wait = LONGEST_WAIT.min(2 * wait);
            }
        };
        host.timeout(timeout, tries).await?
    }
}
