//! Changes to the members of sorted sets. [`Change`] names only the set, but each member of a
//! semaphore is an owner.

use bytes::Bytes;

use super::{Change, Data, Engine};
use crate::model::keyspace::{Database, SortedSet};

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct MemberChange {
    /// The number of [`Change`]s before it. The next one is about the whole set, if it names the same
    /// key.
    pub(crate) place: usize,
    pub(crate) key: Bytes,
    pub(crate) member: Bytes,
    pub(crate) what: MemberFate,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum MemberFate {
    /// It has added the member or changed its score.
    Set,
    /// It has removed the member.
    Removed,
    /// It has removed all members in a range of scores.
    RemovedByScore,
}

impl Data {
    /// Notes what a command has done to members of a set.
    pub(crate) fn members_changed<'a>(
        &mut self,
        key: &Bytes,
        members: impl IntoIterator<Item = &'a Bytes>,
        what: MemberFate,
    ) {
        self.has_members = true;
        let place = self.changes.len();
        let change = |member: &Bytes| {
            let (key, member) = (key.clone(), member.clone());
            MemberChange { place, key, member, what }
        };
        self.members.extend(members.into_iter().map(change));
    }

    /// Notes all members of a set that a key holds.
    pub(super) fn members_as_they_are(&mut self, key: &Bytes) {
        let Some(set) = self.peek_as::<SortedSet>(key) else { return };
        let members: Vec<Bytes> = set.iter().map(|(member, _)| member.clone()).collect();
        self.members_changed(key, &members, MemberFate::Set);
    }

    /// Notes all members of the noted sets, instead of the changes by commands.
    pub(super) fn note_members(&mut self) {
        self.members.clear();
        if !self.has_members {
            return;
        }
        let set =
            |change: &Change| matches!(change, Change::Set { .. }).then(|| change.key().clone());
        let keys: Vec<Bytes> = self.changes.iter().filter_map(set).collect();
        for database in Database::all() {
            self.within(database, |data| keys.iter().for_each(|key| data.members_as_they_are(key)));
        }
    }
}

impl Engine {
    /// Whether there have been sorted sets, so that their members may have changed.
    pub(crate) const fn has_members(&self) -> bool {
        self.data.has_members
    }

    pub(crate) fn is_sorted_set(&self, key: &[u8]) -> bool {
        self.data.keyspace.find(key).is_some_and(|it| it.type_name() == "zset")
    }

    /// The changes of members since the last call, in order.
    pub(crate) fn take_members(&mut self) -> Vec<MemberChange> {
        std::mem::take(&mut self.data.members)
    }
}
