//! The ways to renew the lease of a key.

use std::sync::Arc;

use bytes::Bytes;

use super::BETWEEN_COMMANDS;
use crate::model::client::{CallError, Client, Script, unless_refused};
use crate::model::resp::Reply;
use crate::named::named;
use crate::process::Host;

/// How a client renews its lease.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Renewal {
    /// A script gives the key a new expiry only if it still has the client's value.
    ///
    /// Source: redis-semaphore 5.8.0, `lib/mutex/refresh.js`; python-redis-lock 4.0.1,
    /// `EXTEND_SCRIPT`; Spring Integration 7.1.1, `RedisLockRegistry`, `RENEW_SCRIPT`.
    #[default]
    Compares,
    /// The client reads the key, and sends a `PEXPIRE` if the value was its own.
    ///
    /// Source: redis-leader 0.1.0, `index.js`, `_renew`.
    LooksFirst,
    /// The client sends a `PEXPIRE` without looking, and ignores the answer. It extends the lease of any
    /// holder.
    ///
    /// Source: RQ 2.10, `scheduler.py`, `heartbeat`, with `EXPIRE`.
    Expires,
    /// The client sends `SET key value PX … XX`. If another client holds the lock, this takes the lock
    /// from it.
    ///
    /// Source: ShedLock 7.9.0, `InternalRedisLockProvider.setKeyExpiration` without `safeUpdate`.
    SetsAgain,
    /// Like [`Renewal::Compares`], but the script sets a key that is gone. The client then holds the
    /// lock again, even if another client has held it in between.
    ///
    /// Source: RedLock.net 2.3.2, `Lua/Extend.lua`.
    Retakes,
}

named!(
    Renewal: "compares" => Compares, "looks-first" => LooksFirst, "expires" => Expires,
    "sets-again" => SetsAgain, "retakes" => Retakes
);

/// Gives the key a new expiry if it still holds this holder's value.
pub(in crate::locks) const EXTEND_IF_OWN: &str = "\
if redis.call('GET', KEYS[1]) == ARGV[1] then
  return redis.call('PEXPIRE', KEYS[1], ARGV[2])
end
return 0";

/// Extends the key, or sets it if it is missing.
pub const EXTEND_OR_SET: &str = "\
local value = redis.call('GET', KEYS[1])
if not value then
  redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2])
  return 1
elseif value == ARGV[1] then
  return redis.call('PEXPIRE', KEYS[1], ARGV[2])
end
return 0";

/// One client's key, with the value and the lease that a renewal gives it.
#[derive(Clone)]
pub struct Renewed {
    pub key: Bytes,
    pub value: Bytes,
    pub ttl_ms: Bytes,
}

impl Renewed {
    /// Renews the lease. Returns whether the client still holds the lock, as far as it can tell.
    ///
    /// # Errors
    ///
    /// No answer came, or an error.
    pub async fn renew(
        &self,
        client: &mut Client,
        host: &Host,
        how: Renewal,
    ) -> Result<bool, CallError> {
        // ioredis, Lettuce and StackExchange.Redis connect again as soon as an idle connection breaks. The pools of the
        // other clients look before they hand one out.
        client.close_broken().await;
        let reply = match how {
            Renewal::Compares => self.run(client, EXTEND_IF_OWN).await?,
            Renewal::Retakes => self.run(client, EXTEND_OR_SET).await?,
            Renewal::SetsAgain => {
                let words = [b"SET".as_slice(), b"", b"", b"PX", b"", b"XX"];
                let [set, _, _, px, _, xx] = words.map(Bytes::from_static);
                let (key, value, ttl_ms) = self.arguments();
                self.call(client, [set, key, value, px, ttl_ms, xx].into()).await?
            }
            Renewal::Expires => {
                self.expire(client).await?;
                return Ok(true);
            }
            Renewal::LooksFirst => {
                let look = [Bytes::from_static(b"GET"), self.key.clone()].into();
                if self.call(client, look).await? != Reply::Bulk(self.value.clone()) {
                    return Ok(false);
                }
                host.work(BETWEEN_COMMANDS).await;
                self.expire(client).await?;
                return Ok(true);
            }
        };
        Ok(!matches!(reply, Reply::Int(0) | Reply::Nil))
    }

    async fn expire(&self, client: &mut Client) -> Result<Reply, CallError> {
        let (key, _, ttl_ms) = self.arguments();
        self.call(client, [Bytes::from_static(b"PEXPIRE"), key, ttl_ms].into()).await
    }

    async fn run(&self, client: &mut Client, script: &'static str) -> Result<Reply, CallError> {
        let (key, value, ttl_ms) = self.arguments();
        unless_refused(client.run(&Script::new(script).call([key], [value, ttl_ms])).await)
    }

    async fn call(&self, client: &mut Client, command: Arc<[Bytes]>) -> Result<Reply, CallError> {
        unless_refused(client.call(command).await)
    }

    fn arguments(&self) -> (Bytes, Bytes, Bytes) {
        (self.key.clone(), self.value.clone(), self.ttl_ms.clone())
    }
}
