//! A server that starts loads its append-only file if it keeps one, and otherwise its snapshot.
//!
//! Source: `server.c`, `loadDataFromDisk`.

use bytes::Bytes;

use super::{Persistence, Server};
use crate::machine::{Context, Files};
use crate::model::persistence::{AOF_FILE, Aof, Contents, Damage, Position, RDB_FILE};
use crate::note::Note;

/// The file that a process has found and is still loading.
#[derive(Debug)]
pub(super) struct Found {
    file: Bytes,
    contents: Contents,
}

impl Found {
    pub(super) fn among(files: &mut Files, persistence: Persistence) -> Option<Box<Self>> {
        let name = if persistence == Persistence::None { RDB_FILE } else { AOF_FILE };
        let file = files.remove(name).filter(|file| !file.is_empty())?;
        Some(Box::new(Self { contents: Contents::read(&file), file }))
    }
}

impl Server {
    /// Begins to read the file, if there is one.
    pub(super) fn start(&mut self, context: &mut Context<'_>) {
        if let Some(found) = &self.found {
            context.set_timer(Self::LOADED, found.contents.loading_time());
        }
    }

    pub(super) fn load(&mut self, context: &mut Context<'_>) {
        let Some(found) = self.found.take() else { return };
        let Found { file, mut contents } = *found;
        let position = Position::take(&mut contents);
        let is_known = self.engine.load(&contents.commands, context.clock.wall);
        if self.aof.is_some() {
            self.sessions.direct_propagation(&mut self.engine);
            self.is_gone = !is_known || contents.damage == Some(Damage::BadFormat);
            if contents.damage == Some(Damage::CutShort) {
                Aof::cut_off(file.slice(..contents.valid_bytes), context);
            }
        } else {
            self.is_gone = !is_known || contents.damage.is_some();
            context.note(Note::Remark { text: "loads its last snapshot".to_owned() });
            self.sessions.go_on_from(position, &mut self.engine);
        }
        // Loaded keys do not count for a save point.
        self.engine.data.is_all_flushed = false;
        if let Some(snapshots) = &mut self.sessions.snapshots {
            snapshots.saved_dirty = self.engine.dirty();
        }
        self.sessions.start_cluster(&mut self.engine, context.clock);
    }
}
