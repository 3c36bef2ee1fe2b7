//! A key that an operator has set before the run, and a look at it from outside.

use bytes::Bytes;

use super::Server;
use crate::model::keyspace::{Database, Value};
use crate::model::persistence::{SavePoints, Writer};
use crate::time::Wall;

impl Server {
    /// Gives the server the save points of a default `redis-server`, unless its configuration has `save`.
    pub(crate) fn save_by_default(&mut self) {
        if self.sessions.snapshots.is_none() {
            self.sessions.keep_snapshots().points = SavePoints::default();
        }
    }

    /// Sets a key before the server starts to serve.
    pub(crate) fn preload(&mut self, key: Bytes, value: Bytes, wall: Wall) {
        self.engine.execute(&[Bytes::from("SET"), key, value], wall);
        self.engine.end_unit();
        self.sessions.pass_on(&mut self.engine);
        self.save_opening_data();
    }

    /// A server with save points would have saved its first data long before a sale, so it saves at once.
    pub(crate) fn save_opening_data(&mut self) {
        if !self.sessions.is_saving(Writer::Child) {
            self.sessions.save_if_configured(Writer::Child, &mut self.engine);
        }
    }

    pub(crate) fn has_keys(&self) -> bool {
        self.engine.data.keyspace.iter().any(|it| !it.is_empty())
    }

    /// Whether a master that has just started keeps its data in a file, and has not found that file.
    pub(crate) fn misses_its_file(&self) -> bool {
        let has_points =
            self.sessions.snapshots.as_ref().is_some_and(|it| it.points != SavePoints::NONE);
        (self.aof.is_some() || has_points)
            && self.found.is_none()
            && !self.engine.data.standing.is_replica
    }

    /// Returns the value of a key, and whether the server is a master. `None` while the server loads its data.
    pub(crate) fn view_of(&self, key: &[u8]) -> Option<(Option<&Bytes>, bool)> {
        let data = &self.engine.data;
        let value = match data.keyspace.of(Database::default()).get(key) {
            Some(Value::String(value)) => Some(value),
            _ => None,
        };
        (!data.is_loading).then_some((value, !data.standing.is_replica))
    }
}
