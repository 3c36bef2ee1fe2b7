//! When a server takes a snapshot, and how it goes on from one: `SAVE`, `BGSAVE`, `LASTSAVE`.

use bytes::Bytes;

use super::{Call, Sessions};
use crate::model::SavePoints;
use crate::model::commands::{SYNTAX_ERROR, is_option};
use crate::model::engine::Engine;
use crate::model::persistence::{Position, Snapshots, Writer};
use crate::model::resp::Reply;
use crate::model::unix_time::seconds;
use crate::time::Wall;

const IN_PROGRESS: Reply = Reply::error("ERR Background save already in progress");

/// `SAVE`. Source: `rdb.c`, `saveCommand`.
pub(in crate::model) fn save(call: &mut Call<'_>, _: &[Bytes]) -> Option<Reply> {
    if call.sessions.is_saving(Writer::Child) {
        return Some(IN_PROGRESS);
    }
    call.sessions.save(Writer::Thread, call.engine);
    Some(Reply::OK)
}

/// `BGSAVE [SCHEDULE]`. Source: `rdb.c`, `bgsaveCommand`.
pub(in crate::model) fn bgsave(call: &mut Call<'_>, arguments: &[Bytes]) -> Option<Reply> {
    match &arguments[1..] {
        [] => {}
        [option] if is_option(option, "schedule") => {}
        _ => return Some(SYNTAX_ERROR),
    }
    if call.sessions.is_saving(Writer::Child) {
        return Some(IN_PROGRESS);
    }
    if call.session().transaction.is_some() {
        call.sessions.keep_snapshots().is_scheduled = true;
        return Some(Reply::status("Background saving scheduled"));
    }
    call.sessions.save(Writer::Child, call.engine);
    Some(Reply::status("Background saving started"))
}

/// `LASTSAVE`
pub(in crate::model) fn lastsave(call: &mut Call<'_>, _: &[Bytes]) -> Option<Reply> {
    let Sessions { snapshots, identity, .. } = &*call.sessions;
    Some(Reply::Int(snapshots.as_ref().map_or(identity.started_s(), |it| it.last_s)))
}

impl Sessions {
    /// The server has snapshots from now on, if it had none.
    pub(in crate::model) fn keep_snapshots(&mut self) -> &mut Snapshots {
        let started_s = self.identity.started_s();
        self.snapshots.get_or_insert_with(|| Box::new(Snapshots::new(SavePoints::NONE, started_s)))
    }

    pub(in crate::model) fn is_saving(&self, writer: Writer) -> bool {
        self.snapshots.as_ref().is_some_and(|it| it.is_written_by(writer))
    }

    pub(super) fn save(&mut self, writer: Writer, engine: &mut Engine) {
        self.pass_on(engine);
        let position = self.replication.position();
        self.keep_snapshots().begin(writer, &engine.copy(), position, engine.dirty());
    }

    /// In how many seconds the next snapshot is due, if no more keys change.
    pub(in crate::model) fn saves_in_s(&self, engine: &Engine, now: Wall) -> Option<i64> {
        Some(self.snapshots.as_ref()?.due_s(engine.dirty())? - seconds(now).cast_signed())
    }

    /// Source: `server.c`, `serverCron`.
    pub(in crate::model) fn save_if_due(&mut self, engine: &mut Engine, now: Wall) {
        if self.saves_in_s(engine, now).is_some_and(|left_s| left_s <= 0)
            && !self.is_saving(Writer::Child)
            && !engine.data.is_loading
        {
            self.save(Writer::Child, engine);
        }
    }

    /// A server with save points saves after `FLUSHALL`, so that no restart brings the keys back.
    ///
    /// Source: `db.c`, `flushAllDataAndResetRDB`.
    pub(super) fn save_if_flushed(&mut self, engine: &mut Engine) {
        if std::mem::take(&mut engine.data.is_all_flushed) {
            self.save_if_configured(Writer::Thread, engine);
        }
    }

    pub(in crate::model) fn save_if_configured(&mut self, writer: Writer, engine: &mut Engine) {
        if self.snapshots.as_ref().is_some_and(|it| it.points != SavePoints::NONE) {
            self.save(writer, engine);
        }
    }

    /// A snapshot is loaded. Replication goes on from its position, so that a replica which is just there
    /// needs no new copy. A master drops the keys that have expired since.
    ///
    /// Source: `server.c`, `loadDataFromDisk`.
    pub(in crate::model) fn go_on_from(&mut self, position: Option<Position>, engine: &mut Engine) {
        let is_replica = self.replication.master.is_some()
            || self.cluster.as_ref().is_some_and(|cluster| cluster.is_replica());
        if let Some(Position { id, offset, database }) = position {
            let replication = &mut self.replication;
            replication.identity.take_over(id);
            replication.offset = offset;
            if let Some(master) = &mut replication.master {
                (master.can_continue, master.database) = (true, database);
            } else if !is_replica {
                replication.identity.shift(offset);
                replication.create_backlog();
                replication.without_replicas_since_s = self.identity.started_s();
            }
        }
        self.direct_propagation(engine);
        if !is_replica {
            engine.drop_expired();
        }
    }
}
