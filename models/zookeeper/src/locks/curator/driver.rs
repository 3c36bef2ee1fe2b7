//! How a client finds out from the queue whether it has the lock: the part of Curator's locks in which a mutex, a read
//! lock and a write lock differ.
//!
//! Source: `LockInternalsDriver`, `StandardLockInternalsDriver`; `InterProcessReadWriteLock`.

use std::cell::RefCell;
use std::rc::Rc;

use crate::model::protocol::{CreateMode, ErrorCode, Path};

/// The name of a mutex's node before its number. Source: `InterProcessMutex`, `LOCK_NAME`.
const MUTEX: &str = "lock-";
/// Source: `InterProcessReadWriteLock`, `READ_LOCK_NAME`.
const READ: &str = "__READ__";
/// Source: `InterProcessReadWriteLock`, `WRITE_LOCK_NAME`.
const WRITE: &str = "__WRIT__";

/// The path of the node that a thread holds a lock by. Source: `InterProcessMutex`, `getLockPath`,
/// `isOwnedByCurrentThread`.
pub(super) type LockPath = Rc<RefCell<Option<Path>>>;

#[derive(Clone, Debug)]
pub(super) enum Driver {
    /// `InterProcessMutex`.
    Mutex,
    /// `InterProcessReadWriteLock.WriteLock`.
    Write,
    /// `InterProcessReadWriteLock.ReadLock`.
    Read {
        /// The path of the same thread's write lock.
        write_lock: LockPath,
        /// Whether the node then has the number of that one. Source: Curator 5.5.0,
        /// `InterProcessReadWriteLock.ReadLock`, `getSortingSequence`.
        keeps_place: bool,
    },
}

impl Driver {
    /// The name of the lock's nodes before their numbers.
    const fn lock_name(&self) -> &'static str {
        match self {
            Self::Mutex => MUTEX,
            Self::Write => WRITE,
            Self::Read { .. } => READ,
        }
    }

    /// The name of a new node behind its random part, and its kind: the servers number it, unless its number is known.
    /// Source: `StandardLockInternalsDriver.createsTheLock`.
    pub(super) fn node(&self) -> (String, CreateMode) {
        let name = self.lock_name();
        if let Self::Read { write_lock, keeps_place: true } = self
            && let Some(path) = &*write_lock.borrow()
        {
            return (format!("{name}{}", self.number(path)), CreateMode::EPHEMERAL);
        }
        (name.to_owned(), CreateMode::EPHEMERAL_SEQUENTIAL)
    }

    /// Whether others can hold the lock at the same time.
    pub(super) const fn is_shared(&self) -> bool {
        matches!(self, Self::Read { .. })
    }

    /// The sort key of a node. Source: `StandardLockInternalsDriver.standardFixForSorting`,
    /// `SortingLockInternalsDriver.fixForSorting`.
    pub(super) fn number<'n>(&self, node: &'n str) -> &'n str {
        match self {
            Self::Mutex => behind(node, MUTEX),
            Self::Write | Self::Read { .. } => behind(behind(node, READ), WRITE),
        }
    }

    /// The node to wait for in a sorted queue, or `None` if the client has the lock. Source: `getsTheLock`.
    pub(super) fn waits_for<'q>(
        &self,
        queue: &'q [Path],
        own: &str,
    ) -> Result<Option<&'q Path>, ErrorCode> {
        if let Self::Read { write_lock, .. } = self
            && write_lock.borrow().is_some()
        {
            return Ok(None);
        }
        // `validateOurIndex`.
        let place = queue.iter().position(|node| **node == *own).ok_or(ErrorCode::NoNode)?;
        let before = &queue[..place];
        Ok(match self {
            Self::Mutex | Self::Write => before.last(),
            Self::Read { .. } => before.iter().find(|node| node.contains(WRITE)),
        })
    }
}

/// Returns the text after `word`, or all text if `word` is missing.
fn behind<'n>(node: &'n str, word: &str) -> &'n str {
    node.rsplit_once(word).map_or(node, |(_, rest)| rest)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn reader(write_lock: &LockPath, keeps_place: bool) -> Driver {
        Driver::Read { write_lock: Rc::clone(write_lock), keeps_place }
    }

    fn queue(nodes: &[&str]) -> Vec<Path> {
        nodes.iter().map(|node| Path::from(*node)).collect()
    }

    #[test]
    fn a_reader_waits_for_the_first_writer_before_it_and_a_writer_for_whoever_is_before_it() {
        let queue = queue(&["x__READ__1", "x__WRIT__2", "x__WRIT__3", "x__READ__4", "x__WRIT__5"]);
        let reader = reader(&LockPath::default(), false);
        let waits = |driver: &Driver, own| driver.waits_for(&queue, own).unwrap().map(|it| &**it);
        assert_eq!(waits(&reader, "x__READ__1"), None);
        assert_eq!(waits(&reader, "x__READ__4"), Some("x__WRIT__2"));
        assert_eq!(waits(&Driver::Write, "x__WRIT__2"), Some("x__READ__1"));
        assert_eq!(waits(&Driver::Write, "x__WRIT__5"), Some("x__READ__4"));
        assert_eq!(reader.waits_for(&queue, "x__READ__6"), Err(ErrorCode::NoNode));
    }

    #[test]
    fn who_holds_the_write_lock_gets_the_read_lock_whoever_waits() {
        let queue = queue(&["a__WRIT__1", "b__WRIT__2", "a__READ__3"]);
        let write_lock = LockPath::new(RefCell::new(Some(Path::from("/lock/a__WRIT__1"))));
        let reader = reader(&write_lock, false);
        assert_eq!(reader.waits_for(&queue, "a__READ__3"), Ok(None));
        write_lock.take();
        assert!(reader.waits_for(&queue, "a__READ__3").is_ok_and(|node| node.is_some()));
    }

    #[test]
    fn the_servers_number_a_node_unless_it_keeps_the_place_of_another() {
        let numbered = |name: &str| (name.to_owned(), CreateMode::EPHEMERAL_SEQUENTIAL);
        let write_lock = LockPath::default();
        assert_eq!(reader(&write_lock, true).node(), numbered("__READ__"));
        *write_lock.borrow_mut() = Some(Path::from("/lock/a__WRIT__0000000007"));
        assert_eq!(reader(&write_lock, false).node(), numbered("__READ__"));
        let kept = ("__READ__0000000007".to_owned(), CreateMode::EPHEMERAL);
        assert_eq!(reader(&write_lock, true).node(), kept);
        assert_eq!(Driver::Mutex.node(), numbered("lock-"));
    }

    #[test]
    fn readers_and_writers_stand_in_one_order() {
        let writer = Driver::Write;
        let mut nodes = ["_c_b-__WRIT__0000000002", "_c_c-__READ__0000000001"];
        nodes.sort_by_key(|node| writer.number(node));
        assert_eq!(nodes.map(|node| writer.number(node)), ["0000000001", "0000000002"]);
    }
}
