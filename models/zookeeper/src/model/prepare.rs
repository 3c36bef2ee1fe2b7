//! From a request to a transaction, as the leader makes it: every check is made here, once, against the tree as
//! it will be when all that was proposed before is carried out.
//!
//! Source: `PrepRequestProcessor.java`.

use std::collections::BTreeMap;

use super::protocol::{CreateMode, ErrorCode, Op, Path, SessionId, Zxid};
use super::tree::{DataTree, Persisted, path};
use super::txn::Txn;

/// A node as a transaction that is not carried out yet will leave it. Source:
/// `ZooKeeperServer.java`, `ChangeRecord`.
#[derive(Clone, Debug)]
struct PlannedNode {
    zxid: Zxid,
    path: Path,
    /// `None` when it will be gone.
    stat: Option<Persisted>,
    children: usize,
}

impl PlannedNode {
    fn is_ephemeral(&self) -> bool {
        self.stat.is_some_and(|stat| stat.ephemeral_owner != SessionId::NONE)
    }

    /// How many children it has ever had. This is the number of its next sequential child.
    fn creations(&self) -> i32 {
        self.stat.map_or(0, |stat| stat.creations)
    }

    fn with_child_added(self, zxid: Zxid) -> Self {
        let creations = self.creations().wrapping_add(1);
        let stat = self.stat.map(|stat| Persisted { pzxid: zxid, creations, ..stat });
        Self { zxid, stat, children: self.children + 1, ..self }
    }

    fn with_child_removed(self, zxid: Zxid) -> Self {
        let stat = self.stat.map(|stat| Persisted { pzxid: zxid, ..stat });
        Self { zxid, stat, children: self.children.saturating_sub(1), ..self }
    }
}

/// The changes that are proposed and not applied, as a layer over the tree.
#[derive(Debug, Default)]
pub(super) struct Outstanding {
    /// The newest plan of each path. Those up to `applied` no longer count, and wait for a sweep.
    plans: BTreeMap<Path, PlannedNode>,
    applied: Zxid,
    /// When this is applied, all plans that the last sweep has kept are obsolete. To wait for that
    /// keeps a burst of requests cheap: no plan meets more than two sweeps.
    next_sweep: Zxid,
    /// Within a `multi`: each path that it has changed, with the plan that it had before.
    undo: Option<Vec<(Path, Option<PlannedNode>)>>,
}

/// The session, the zxid and the time of a request.
#[derive(Clone, Copy, Debug)]
pub(super) struct Request {
    pub(super) session: SessionId,
    /// Whether the session may ask for anything here.
    pub(super) standing: Result<(), ErrorCode>,
    pub(super) zxid: Zxid,
    pub(super) time_ms: u64,
}

impl Outstanding {
    /// The transaction that a request makes. One that is refused makes [`Txn::Error`].
    pub(super) fn prepare(&mut self, tree: &DataTree, request: &Request, op: &Op) -> Txn {
        match op {
            Op::Multi(parts) => Txn::Multi(self.all_or_nothing(tree, request, parts)),
            single => self.part(tree, request, single).unwrap_or_else(Txn::Error),
        }
    }

    /// Returns one transaction for each part. The parts behind a refused one are not judged.
    fn all_or_nothing(&mut self, tree: &DataTree, request: &Request, parts: &[Op]) -> Vec<Txn> {
        let mut txns = Vec::with_capacity(parts.len());
        self.undo = Some(Vec::new());
        let verdict =
            parts.iter().try_for_each(|op| self.part(tree, request, op).map(|txn| txns.push(txn)));
        let undo = self.undo.take().unwrap_or_default();
        if let Err(refusal) = verdict {
            self.roll_back(undo);
            txns.push(Txn::Error(refusal));
            txns.resize(parts.len(), Txn::Error(ErrorCode::RuntimeInconsistency));
        }
        txns
    }

    /// Returns the transaction that closes a session. It names the session's nodes as they will be
    /// after the outstanding changes.
    pub(super) fn close_session(&mut self, tree: &DataTree, session: SessionId, zxid: Zxid) -> Txn {
        let paths = self.owned_by(tree, session);
        for path in &paths {
            let parent = path::parent(path).and_then(|parent| self.find(tree, parent));
            self.plan_removal(path, parent, zxid);
        }
        Txn::CloseSession { paths }
    }

    /// The paths that a session will own, in ascending order.
    fn owned_by(&self, tree: &DataTree, session: SessionId) -> Vec<Path> {
        let mut owned = tree.ephemerals(session);
        for PlannedNode { path, stat, .. } in self.plans.values().filter(|it| self.counts(it)) {
            match stat {
                Some(stat) if stat.ephemeral_owner == session => owned.insert(path.clone()),
                _ => owned.remove(path),
            };
        }
        owned.into_iter().collect()
    }

    fn plan_removal(&mut self, path: &Path, parent: Option<PlannedNode>, zxid: Zxid) {
        self.add(PlannedNode { zxid, path: path.clone(), stat: None, children: 0 });
        if let Some(parent) = parent {
            self.add(parent.with_child_removed(zxid));
        }
    }

    pub(super) fn applied(&mut self, zxid: Zxid) {
        self.applied = zxid;
        if zxid >= self.next_sweep {
            self.plans.retain(|_, plan| plan.zxid > zxid);
            self.next_sweep = self.plans.values().map(|plan| plan.zxid).max().unwrap_or(zxid);
        }
    }

    fn counts(&self, plan: &PlannedNode) -> bool {
        plan.zxid > self.applied
    }

    /// Takes back what a part of a `multi` would have changed.
    fn roll_back(&mut self, undo: Vec<(Path, Option<PlannedNode>)>) {
        for (path, before) in undo.into_iter().rev() {
            match before {
                Some(plan) => self.plans.insert(path, plan),
                None => self.plans.remove(&path),
            };
        }
    }

    fn part(&mut self, tree: &DataTree, request: &Request, op: &Op) -> Result<Txn, ErrorCode> {
        request.standing?;
        match op {
            Op::Create { path, data, mode, .. } => {
                let (path, parent_cversion) = self.create(tree, request, path, *mode)?;
                let ephemeral = mode.ephemeral;
                Ok(Txn::Create { path, data: data.clone(), ephemeral, parent_cversion })
            }
            Op::Delete { path, version } => {
                self.delete(tree, request, path, *version)?;
                Ok(Txn::Delete { path: path.clone() })
            }
            Op::SetData { path, data, version } => {
                let (record, version) = self.versioned(tree, path, *version)?;
                let stat = record.stat.map(|stat| Persisted {
                    version,
                    mzxid: request.zxid,
                    mtime_ms: request.time_ms,
                    ..stat
                });
                self.add(PlannedNode { zxid: request.zxid, stat, ..record });
                Ok(Txn::SetData { path: path.clone(), data: data.clone(), version })
            }
            Op::Check { path, version } => {
                self.versioned(tree, path, *version)?;
                Ok(Txn::Check { path: path.clone() })
            }
            // Other operations are not valid in a `multi`.
            _ => Err(ErrorCode::BadArguments),
        }
    }

    /// The path that the node gets, and how many children its parent has had with it. Source:
    /// `pRequest2TxnCreate`.
    fn create(
        &mut self,
        tree: &DataTree,
        request: &Request,
        path: &Path,
        mode: CreateMode,
    ) -> Result<(Path, i32), ErrorCode> {
        let parent = self.parent_of(tree, path)?;
        let path = match mode.sequential {
            true => Path::from(format!("{path}{:010}", parent.creations())),
            false => path.clone(),
        };
        self.check_place(tree, &parent, &path)?;

        let Request { zxid, time_ms, session, .. } = *request;
        let owner = if mode.ephemeral { session } else { SessionId::NONE };
        let stat = Some(Persisted::of_new(zxid, time_ms, owner));
        let parent = parent.with_child_added(zxid);
        let creations = parent.creations();
        self.add(PlannedNode { zxid, path: path.clone(), stat, children: 0 });
        self.add(parent);
        Ok((path, creations))
    }

    /// Whether a new node can have this path. The order decides which of several errors a client sees.
    fn check_place(
        &self,
        tree: &DataTree,
        parent: &PlannedNode,
        path: &str,
    ) -> Result<(), ErrorCode> {
        match self.find(tree, path) {
            _ if !path::is_valid(path) => Err(ErrorCode::BadArguments),
            Some(_) => Err(ErrorCode::NodeExists),
            None if parent.is_ephemeral() => Err(ErrorCode::NoChildrenForEphemerals),
            None => Ok(()),
        }
    }

    fn delete(
        &mut self,
        tree: &DataTree,
        request: &Request,
        path: &Path,
        version: i32,
    ) -> Result<(), ErrorCode> {
        if is_special(path) || path.contains('\0') {
            return Err(ErrorCode::BadArguments);
        }
        let parent = self.parent_of(tree, path)?;
        let node = self.find(tree, path).ok_or(ErrorCode::NoNode)?;
        next_version(&node, version)?;
        if node.children > 0 {
            return Err(ErrorCode::NotEmpty);
        }
        self.plan_removal(path, Some(parent), request.zxid);
        Ok(())
    }

    fn parent_of(&self, tree: &DataTree, path: &str) -> Result<PlannedNode, ErrorCode> {
        let parent = path::parent(path).ok_or(ErrorCode::BadArguments)?;
        self.find(tree, parent).ok_or(ErrorCode::NoNode)
    }

    /// A node that is there and has that version, and its next version.
    fn versioned(
        &self,
        tree: &DataTree,
        path: &Path,
        version: i32,
    ) -> Result<(PlannedNode, i32), ErrorCode> {
        if !path::is_valid(path) {
            return Err(ErrorCode::BadArguments);
        }
        let record = self.find(tree, path).ok_or(ErrorCode::NoNode)?;
        let next = next_version(&record, version)?;
        Ok((record, next))
    }

    /// A node as it will be, if it will be there. Source: `getRecordForPath`.
    fn find(&self, tree: &DataTree, path: &str) -> Option<PlannedNode> {
        match self.plans.get(path).filter(|plan| self.counts(plan)) {
            Some(PlannedNode { stat: None, .. }) => None,
            Some(plan) => Some(plan.clone()),
            None => tree.node(path).map(|node| PlannedNode {
                zxid: self.applied,
                path: path.into(),
                stat: Some(node.stat),
                children: node.children.len(),
            }),
        }
    }

    fn add(&mut self, change: PlannedNode) {
        debug_assert!(self.counts(&change), "a plan is newer than all that is applied");
        let path = change.path.clone();
        let before = self.plans.insert(path.clone(), change);
        if let Some(undo) = &mut self.undo {
            undo.push((path, before));
        }
    }
}

/// Source: `checkAndIncVersion`.
fn next_version(record: &PlannedNode, expected: i32) -> Result<i32, ErrorCode> {
    let current = record.stat.map_or(0, |stat| stat.version);
    if expected != -1 && expected != current {
        return Err(ErrorCode::BadVersion);
    }
    Ok(current.wrapping_add(1))
}

/// True for the nodes that are always there. Source: `DataTree.java`, `isSpecialPath`.
fn is_special(path: &str) -> bool {
    matches!(path, "/" | "/zookeeper" | "/zookeeper/quota" | "/zookeeper/config")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn plan(counter: u32, path: &str) -> PlannedNode {
        let zxid = Zxid::new(1, counter);
        let stat = Some(Persisted::of_new(zxid, 0, SessionId(7)));
        PlannedNode { zxid, path: path.into(), stat, children: 0 }
    }

    #[test]
    fn applied_plans_neither_count_nor_pile_up_under_steady_load() {
        let (tree, mut outstanding) = (DataTree::default(), Outstanding::default());
        for counter in 1..50 {
            outstanding.add(plan(counter, &format!("/{counter}")));
            let Some(done) = counter.checked_sub(5) else { continue };
            outstanding.applied(Zxid::new(1, done));
            assert!(outstanding.find(&tree, &format!("/{done}")).is_none());
            assert_eq!(outstanding.owned_by(&tree, SessionId(7)).len(), 5);
            assert!(outstanding.plans.len() <= 10);
        }
    }

    #[test]
    fn a_refused_multi_brings_back_the_plan_before_it() {
        let (tree, mut outstanding) = (DataTree::default(), Outstanding::default());
        outstanding.add(plan(1, "/a"));
        let request =
            Request { session: SessionId(7), standing: Ok(()), zxid: Zxid::new(1, 2), time_ms: 0 };
        let set = |version| Op::SetData { path: "/a".into(), data: "".into(), version };
        outstanding.all_or_nothing(&tree, &request, &[set(0), set(1), set(9)]);
        assert_eq!(outstanding.find(&tree, "/a").unwrap().stat, plan(1, "/a").stat);
    }
}
