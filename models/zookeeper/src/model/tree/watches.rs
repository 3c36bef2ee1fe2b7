//! Watches and their events.
//!
//! A watch belongs to a connection, not to a session. So a client sets its watches again when it
//! reconnects.

use std::collections::BTreeSet;

use super::watchers::Watchers;
use super::{Change, DataTree, Node, path};
use crate::machine::ConnectionId;
use crate::model::Release;
use crate::model::protocol::extra::{WatchMode, WatcherType};
use crate::model::protocol::{EventKind, Path, SetWatches, WatchedEvent, Zxid};

/// An event with its receiver.
pub(in crate::model) type Notice = (ConnectionId, WatchedEvent);

/// All watches that a server's clients have left with it.
#[derive(Debug, Default)]
pub(in crate::model) struct Watches {
    release: Release,
    data: Watchers,
    child: Watchers,
}

impl Watches {
    pub(in crate::model) fn new(release: Release) -> Self {
        Self { release, data: Watchers::new(release), child: Watchers::new(release) }
    }

    /// Adds a watch that stays. Source: `DataTree.java`, `addWatch`.
    pub(in crate::model) fn add(&mut self, path: &Path, watcher: ConnectionId, mode: WatchMode) {
        self.data.add(path, watcher, mode);
        if mode != WatchMode::Recursive || !self.release.keeps_watch_modes_apart() {
            self.child.add(path, watcher, mode);
        }
    }

    /// Returns whether there is such a watch, or `None` if the release does not know the type.
    pub(in crate::model) fn contains(
        &mut self,
        path: &str,
        watcher: ConnectionId,
        which: WatcherType,
    ) -> Option<bool> {
        self.of_type(which, |watchers, mode| watchers.contains(path, watcher, mode))
    }

    /// Removes such watches. The result is that of [`Watches::contains`].
    pub(in crate::model) fn remove(
        &mut self,
        path: &str,
        watcher: ConnectionId,
        which: WatcherType,
    ) -> Option<bool> {
        self.of_type(which, |watchers, mode| watchers.remove(path, watcher, mode))
    }

    /// Source: `DataTree.java`, `containsWatcher`, `removeWatch`.
    fn of_type(
        &mut self,
        which: WatcherType,
        visit: impl Fn(&mut Watchers, Option<WatchMode>) -> bool,
    ) -> Option<bool> {
        let mode = match which {
            WatcherType::Children => {
                return Some(visit(&mut self.child, Some(WatchMode::Standard)));
            }
            WatcherType::Data => return Some(visit(&mut self.data, Some(WatchMode::Standard))),
            WatcherType::Any => None,
            _ if !self.release.keeps_watch_modes_apart() => return None,
            WatcherType::Persistent => Some(WatchMode::Persistent),
            WatcherType::Recursive => Some(WatchMode::Recursive),
        };
        Some(visit(&mut self.child, mode) | visit(&mut self.data, mode))
    }

    /// Watches a node's data, its end, and its beginning where it is not there.
    pub(in crate::model) fn watch_data(&mut self, path: &Path, watcher: ConnectionId) {
        self.data.add(path, watcher, WatchMode::Standard);
    }

    /// Watches a node's children, and its end.
    pub(in crate::model) fn watch_children(&mut self, path: &Path, watcher: ConnectionId) {
        self.child.add(path, watcher, WatchMode::Standard);
    }

    pub(in crate::model) fn forget(&mut self, watcher: ConnectionId) {
        self.data.forget(watcher);
        self.child.forget(watcher);
    }

    /// Adds the events of a change, in order. A client that watches both the data and the children
    /// of a deleted node gets one event.
    ///
    /// Source: `DataTree.java`, `createNode`, `deleteNode`, `setData`.
    pub(in crate::model) fn fire(&mut self, change: &Change, to: &mut Vec<Notice>) {
        match change {
            Change::Created(path) => {
                notify(
                    self.data.trigger(path, EventKind::NodeCreated),
                    EventKind::NodeCreated,
                    path,
                    to,
                );
                self.fire_parent(path, to);
            }
            Change::Deleted(path) => {
                let notified = self.data.trigger(path, EventKind::NodeDeleted);
                let others = &self.child.trigger(path, EventKind::NodeDeleted) - &notified;
                notify(notified, EventKind::NodeDeleted, path, to);
                notify(others, EventKind::NodeDeleted, path, to);
                self.fire_parent(path, to);
            }
            Change::DataSet(path) => {
                notify(
                    self.data.trigger(path, EventKind::NodeDataChanged),
                    EventKind::NodeDataChanged,
                    path,
                    to,
                );
            }
        }
    }

    fn fire_parent(&mut self, path: &str, to: &mut Vec<Notice>) {
        let Some(parent) = path::parent(path) else { return };
        let watchers = self.child.trigger(parent, EventKind::NodeChildrenChanged);
        // Most changes have no watcher, and need no path.
        if !watchers.is_empty() {
            notify(watchers, EventKind::NodeChildrenChanged, &Path::from(parent), to);
        }
    }

    /// Sets the watches of a client that reconnects. Those with a missed change fire at once.
    ///
    /// Source: `DataTree.java`, `setWatches`.
    pub(in crate::model) fn set(
        &mut self,
        watches: &SetWatches,
        tree: &DataTree,
        watcher: ConnectionId,
        to: &mut Vec<Notice>,
    ) {
        let lists = [
            (Interest::Data, &watches.data),
            (Interest::Creation, &watches.exist),
            (Interest::Children, &watches.child),
        ];
        for (interest, paths) in lists {
            for path in paths {
                match (interest.missed_event(tree.node(path), watches.relative_zxid), interest) {
                    (Some(kind), _) => {
                        to.push((watcher, WatchedEvent { kind, path: path.clone() }))
                    }
                    (None, Interest::Data | Interest::Creation) => self.watch_data(path, watcher),
                    (None, Interest::Children) => self.watch_children(path, watcher),
                }
            }
        }
    }
}

/// What a client was watching when it lost its connection.
#[derive(Clone, Copy)]
enum Interest {
    Data,
    Creation,
    Children,
}

impl Interest {
    /// The event that a client has missed since the transaction `seen`. Only the present node tells, so
    /// the client never hears of a node that came and went meanwhile.
    fn missed_event(self, node: Option<&Node>, seen: Zxid) -> Option<EventKind> {
        match (self, node) {
            (Self::Creation, None) => None,
            (Self::Creation, Some(_)) => Some(EventKind::NodeCreated),
            (Self::Data | Self::Children, None) => Some(EventKind::NodeDeleted),
            (Self::Data, Some(node)) => {
                (node.stat.mzxid > seen).then_some(EventKind::NodeDataChanged)
            }
            (Self::Children, Some(node)) => {
                (node.stat.pzxid > seen).then_some(EventKind::NodeChildrenChanged)
            }
        }
    }
}

fn notify(watchers: BTreeSet<ConnectionId>, kind: EventKind, path: &Path, to: &mut Vec<Notice>) {
    to.extend(watchers.into_iter().map(|one| (one, WatchedEvent { kind, path: path.clone() })));
}
