//! Says why `WAIT` and the replicas have not saved a write that Redis has lost.

use fencepost_core::machine::NodeId;
use fencepost_core::note::Note;

use super::Run;
use super::exchanges::Exchange;
use super::rows::CYCLE;
use crate::judge::{Hold, LostWrite};
use crate::words::count;
use crate::world::history::RecordId;

impl<'r> Run<'r> {
    /// Returns a further sentence about the `WAIT` after which a client has believed in a grant that a server lacks.
    pub fn despite_wait_for_grant(&self, hold: &Hold, lacking: NodeId) -> Option<String> {
        let wait = self.asked(hold)..hold.begin;
        let mut own = self
            .exchanges
            .all
            .iter()
            .filter(|it| it.client == hold.node && wait.contains(&it.sent));
        let last = own.rfind(|it| is_wait(it))?;
        // Redisson sends none while the master has no replica.
        match last.place() < hold.granted {
            true => Some(format!(
                " The try with which {} got the lock had no WAIT.",
                self.name(hold.node)
            )),
            false => self.despite_wait(Some(last), lacking),
        }
    }

    /// Returns the cause of a stall in which no `WAIT` has counted enough replicas.
    pub fn why_unconfirmed(&self) -> Option<String> {
        let since = self.stall.as_ref()?.since;
        let waits = self.exchanges.all.iter().filter(|it| since < it.sent && is_wait(it));
        let counts = waits.filter_map(|it| {
            let wanted: u64 = it.request.text.split(' ').nth(1)?.parse().ok()?;
            Some((it.reply.as_ref()?.0.text.parse::<u64>().ok()?, wanted))
        });
        let counts = Vec::from_iter(counts);
        let &(most, wanted) = counts.iter().max()?;
        (counts.len() >= CYCLE && counts.iter().all(|it| it.0 < it.1)).then(|| {
            format!(
                "The clients accept a grant only after WAIT has counted {}. It counted at most {most} in {} tries.",
                count(wanted, "replica", "replicas"),
                counts.len()
            )
        })
    }

    /// Returns the `WAIT` that follows a write on its connection.
    pub fn wait_for_write(&self, write: RecordId) -> Option<&'r Exchange<'r>> {
        let request = self.history.message(self.history.brought_by(self.history.record(write)?)?);
        let mut later = self.exchanges.all.iter().filter(|it| it.sent > request.sent);
        let next = later.find(|it| {
            self.envelope(it.sent).is_some_and(|it| it.connection == request.connection)
        });
        next.filter(|it| is_wait(it))
    }

    /// Returns a further sentence about a `WAIT` for a write that a server lacks.
    pub fn despite_wait(&self, wait: Option<&Exchange<'_>>, lacking: NodeId) -> Option<String> {
        let (wait, name) = (wait?, self.name(lacking));
        let copies: u64 = wait.reply.as_ref()?.0.text.parse().ok()?;
        let replicas = count(copies, "replica", "replicas");
        Some(match copies {
            0 => format!(" WAIT counted no replica, and {} went on.", self.name(wait.client)),
            _ if wait.server == lacking => {
                format!(
                    " WAIT counted {replicas}, but a master that restarts takes no data from its replicas."
                )
            }
            _ => format!(" WAIT counted {replicas}, but {name} was not among them."),
        })
    }

    /// Returns a further sentence if a replica had the write that its master has lost in a restart.
    pub fn despite_replica(&self, lost: &LostWrite, restart: RecordId) -> Option<String> {
        let LostWrite { first, second, .. } = lost;
        let mut between = self.history.notes().filter(|it| (first.record..restart).contains(&it.0));
        let (_, copy, _) = between.find(|it| {
            it.1.node != second.server
                && matches!(*it.2, Note::StockHeld { stock, is_master: false } if stock == Some(first.left))
        })?;
        let [replica, master] = [copy.node, second.server].map(|it| self.name(it));
        (first.server == second.server).then(|| {
            format!(" Its replica {replica} had that write, but {master} came back as a master.")
        })
    }
}

fn is_wait(it: &Exchange<'_>) -> bool {
    it.request.text.starts_with("WAIT ")
}
