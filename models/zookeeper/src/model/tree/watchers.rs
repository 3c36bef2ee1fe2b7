//! Which connection watches which path. Source: `WatchManager.java` of 3.8.0 and 3.9.5.

use std::collections::BTreeSet;

use super::path;
use crate::lookup::Lookup;
use crate::machine::ConnectionId;
use crate::model::Release;
use crate::model::protocol::extra::WatchMode;
use crate::model::protocol::{EventKind, Path};

#[derive(Debug, Default)]
pub(super) struct Watchers {
    release: Release,
    by_path: Lookup<Path, BTreeSet<(ConnectionId, WatchMode)>>,
    /// Without a recursive watch, a change needs no look at the paths above its node.
    has_had_recursive: bool,
}

impl Watchers {
    pub(super) fn new(release: Release) -> Self {
        Self { release, ..Self::default() }
    }

    pub(super) fn add(&mut self, path: &Path, watcher: ConnectionId, mode: WatchMode) {
        let watches = self.by_path.get_or_default(path.clone());
        if !self.release.keeps_watch_modes_apart() {
            watches.retain(|(other, _)| *other != watcher);
        }
        watches.insert((watcher, mode));
        self.has_had_recursive |= mode == WatchMode::Recursive;
    }

    /// Returns the connections that get an event, and removes the watches that fire only once.
    pub(super) fn trigger(&mut self, path: &str, kind: EventKind) -> BTreeSet<ConnectionId> {
        let mut notified = BTreeSet::new();
        self.retain(path, |watcher, mode| {
            if mode != WatchMode::Recursive {
                notified.insert(watcher);
            }
            mode != WatchMode::Standard
        });
        if self.has_had_recursive && kind != EventKind::NodeChildrenChanged {
            let paths =
                std::iter::successors(Some(path), |at| path::parent(at).filter(|_| *at != "/"));
            let watches = paths.filter_map(|path| self.by_path.get(path)).flatten();
            notified.extend(
                watches.filter(|(_, mode)| *mode == WatchMode::Recursive).map(|(it, _)| it),
            );
        }
        notified
    }

    /// Returns whether the connection has a watch of this mode, or of any mode for `None`. 3.8.0 only
    /// looks whether any connection watches the path.
    pub(super) fn contains(
        &self,
        path: &str,
        watcher: ConnectionId,
        mode: Option<WatchMode>,
    ) -> bool {
        self.by_path.get(path).into_iter().flatten().any(|(other, its)| {
            !self.release.keeps_watch_modes_apart()
                || *other == watcher && mode.is_none_or(|mode| mode == *its)
        })
    }

    /// Removes the connection's watch of this mode, or of any mode for `None`. Returns whether it had one.
    pub(super) fn remove(
        &mut self,
        path: &str,
        watcher: ConnectionId,
        mode: Option<WatchMode>,
    ) -> bool {
        let mode = mode.filter(|_| self.release.keeps_watch_modes_apart());
        let mut had_one = false;
        self.retain(path, |other, its| {
            let is_meant = other == watcher && mode.is_none_or(|mode| mode == its);
            had_one |= is_meant;
            !is_meant
        });
        had_one
    }

    pub(super) fn forget(&mut self, watcher: ConnectionId) {
        self.by_path.retain(|watches| {
            watches.retain(|(other, _)| *other != watcher);
            !watches.is_empty()
        });
    }

    fn retain(&mut self, path: &str, mut stays: impl FnMut(ConnectionId, WatchMode) -> bool) {
        let Some(watches) = self.by_path.get_mut(path) else { return };
        watches.retain(|(watcher, mode)| stays(*watcher, *mode));
        if watches.is_empty() {
            self.by_path.remove(path);
        }
    }
}
