//! The timer that refreshes a permit.
//!
//! Source: `Lock.js`, `_startRefresh`, `_processRefresh`, `stopRefresh`.

use std::time::Duration;

use super::ioredis::IoRedis;
use crate::locks::Lost;
use crate::locks::Reaction;
use crate::locks::lent::Lent;
use crate::locks::standing::Standing;
use crate::model::client::ScriptCall;
use crate::model::resp::Reply;
use crate::note::{Name, Note};
use crate::process::Host;

pub(super) struct Refresh<F> {
    pub(super) host: Host,
    pub(super) client: Lent<IoRedis>,
    pub(super) lock: Name,
    pub(super) interval: Duration,
    pub(super) on_lost: Reaction,
    /// Makes the script for this moment.
    pub(super) script: F,
    /// Whether the client has its permit, as far as it knows: `_acquired`.
    pub(super) permit: Standing,
}

impl<F: Fn() -> ScriptCall> Refresh<F> {
    /// Refreshes the permit until it is lost, or until `stopped`.
    pub(super) async fn run(self, stopped: Lost) {
        // Whether it was stopped or not, it is over.
        let _ = stopped.cuts(self.until_lost()).await;
    }

    async fn until_lost(self) {
        let mut next = self.host.mono() + self.interval;
        loop {
            self.host.sleep(next.saturating_since(self.host.mono())).await;
            // `setInterval` goes on meanwhile, and `_refreshing` skips its calls.
            let began = self.host.mono();
            let refresh = async |client: &mut IoRedis| client.run(&(self.script)()).await;
            let Some(answer) = self.client.with(refresh).await else { return };
            next = began + self.interval;
            while next <= self.host.mono() {
                next = next + self.interval;
            }
            let reason = match answer {
                Ok(Reply::Int(1)) => continue,
                Ok(_) => "its refresh does not find the permit",
                // No code catches the exception of `_processRefresh`, so the process ends.
                Err(_) => "its refresh has failed",
            };
            return self.lose(reason);
        }
    }

    fn lose(&self, reason: &'static str) {
        if self.on_lost == Reaction::GoesOn {
            // Its release sends nothing then.
            self.permit.give_back();
            let text = format!("{reason}, and the client goes on");
            self.host.note(Note::Remark { text });
        } else if self.permit.lose() {
            self.host.note(Note::LockLost { lock: self.lock.clone(), hold: None, reason });
        }
    }
}
