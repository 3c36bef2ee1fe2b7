//! The ways to give a key back.

use std::sync::Arc;

use bytes::Bytes;

use super::{BETWEEN_COMMANDS, Contender};
use crate::model::client::{CallError, Client, unless_refused};
use crate::model::resp::Reply;
use crate::named::named;
use crate::note::ReleaseOutcome;

/// How a client removes its key.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Release {
    /// A script deletes the key only if it still has the client's value.
    #[default]
    Compares,
    /// The client reads the key, and then deletes it in a second command if the value was its own. The
    /// lease can end between the two commands. The client then deletes the key of the next holder.
    ///
    /// Source: redis-leader 0.1.0, `index.js`, `stop`.
    LooksFirst,
    /// The client deletes the key without looking.
    ///
    /// Source: RQ 2.10, `scheduler.py`, `release_locks`.
    Deletes,
}

named!(Release: "compares" => Compares, "looks-first" => LooksFirst, "deletes" => Deletes);

/// Deletes the key if it still holds this holder's value.
pub(super) const DELETE_IF_OWN: &str = "\
if redis.call('GET', KEYS[1]) == ARGV[1] then
  return redis.call('DEL', KEYS[1])
end
return 0";

impl Contender {
    pub(super) async fn release(&mut self, how: Release) -> ReleaseOutcome {
        match how {
            Release::Compares => self.delete_if_own().await,
            Release::LooksFirst => self.look_and_delete().await,
            Release::Deletes => {
                let delete = self.about_key(b"DEL");
                self.release_by(async |client| client.call(delete.clone()).await).await
            }
        }
    }

    /// Compare and delete: removes the key only while it holds this holder's value.
    pub(super) async fn delete_if_own(&mut self) -> ReleaseOutcome {
        let delete = self.delete_if_own.call([self.key.clone()], [self.value.clone()]);
        self.release_by(async |client| client.run(&delete).await).await
    }

    async fn look_and_delete(&mut self) -> ReleaseOutcome {
        let (look, delete) = (self.about_key(b"GET"), self.about_key(b"DEL"));
        let (host, own) = (self.host.clone(), Reply::Bulk(self.value.clone()));
        self.release_by(async |client| {
            if unless_refused(client.call(look.clone()).await)? != own {
                return Ok(Reply::Int(0));
            }
            host.work(BETWEEN_COMMANDS).await;
            client.call(delete.clone()).await
        })
        .await
    }

    /// A command with the key as its only argument.
    fn about_key(&self, name: &'static [u8]) -> Arc<[Bytes]> {
        [Bytes::from_static(name), self.key.clone()].into()
    }

    /// Gives the lock back by a command that answers how many keys it has removed.
    pub(super) async fn release_by(
        &mut self,
        mut remove: impl AsyncFnMut(&mut Client) -> Result<Reply, CallError>,
    ) -> ReleaseOutcome {
        for retries_left in (0..=self.settings.release_retries).rev() {
            match unless_refused(remove(&mut self.client).await) {
                Ok(Reply::Int(1)) => return ReleaseOutcome::Removed,
                Ok(_) => return ReleaseOutcome::NotHeld,
                Err(_) if retries_left > 0 => self.wait().await,
                Err(_) => {}
            }
        }
        ReleaseOutcome::Unknown
    }
}
