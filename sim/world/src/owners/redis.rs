//! Reads the notes of Redis servers as changes to locks. The lock is the name of a key, and the
//! mark is the key's value.
//!
//! Redisson's read-write lock is a hash. Its value lists a field `mode` and all clients that have
//! entered the lock, a writer with the ending `:write`. Each reader has a key of its own beside the
//! hash, which expires with the reader's lease. So a reader has the lock for as long as that key is
//! there. Source: Redisson, `RedissonReadLock`, `RedissonWriteLock`.
//!
//! A semaphore is a sorted set. Each member has a permit, and clients remove expired members by their
//! scores. Source: redis-semaphore, `lib/semaphore`.

use fencepost_core::note::{Freed, Name, Note};

use super::LockChange;

/// Returns the lock that a note is about and the change to it.
#[inline]
pub fn lock_change(note: &Note) -> Option<(&[u8], LockChange<'_>)> {
    let (key, cause) = match note {
        Note::KeySet { key, value, expires_at_ms: until_ms } => {
            return Some(set(key, value, *until_ms));
        }
        Note::MemberSet { key, member } => {
            let lock_change =
                LockChange::Granted { mark: member.as_bytes(), is_shared: true, until_ms: None };
            return Some((key.as_bytes(), lock_change));
        }
        Note::MemberRemoved { key, member, by_score } => {
            let cause = if *by_score { Freed::Expired } else { Freed::Released };
            return Some((
                key.as_bytes(),
                LockChange::Freed { mark: Some(member.as_bytes()), cause },
            ));
        }
        Note::KeyDeleted { key } => (key, Freed::Released),
        Note::KeyExpired { key } => (key, Freed::Expired),
        Note::KeyEvicted { key } => (key, Freed::Evicted),
        _ => return None,
    };
    Some(match reader(key) {
        Some((lock, mark)) => (lock, LockChange::Freed { mark: Some(mark), cause }),
        None => (key.as_bytes(), LockChange::Freed { mark: None, cause }),
    })
}

fn set<'h>(key: &'h Name, value: &'h Name, until_ms: Option<u64>) -> (&'h [u8], LockChange<'h>) {
    if let Some((lock, mark)) = reader(key) {
        return (lock, LockChange::Granted { mark, is_shared: true, until_ms });
    }
    let (key, value) = (key.as_bytes(), value.as_bytes());
    let mut fields = value.split(|byte| *byte == b' ');
    // The long values of other clients have one field, and `contains` sees that fast.
    let has_mode = match value.contains(&b' ') {
        true => fields.clone().any(|field| field == b"mode"),
        false => **value == *b"mode",
    };
    let mark = if has_mode {
        match fields.find_map(|field| field.strip_suffix(b":write")) {
            Some(writer) => writer,
            None => return (key, LockChange::Shared),
        }
    } else {
        value
    };
    (key, LockChange::Granted { mark, is_shared: false, until_ms })
}

/// Returns the lock and the mark of a reader, if the key is a reader's own:
/// `{lock}:id:thread:rwlock_timeout:1`.
fn reader(key: &Name) -> Option<(&[u8], &[u8])> {
    let name = key.as_bytes().strip_suffix(b":rwlock_timeout:1")?;
    let mut colons = (0..name.len()).rev().filter(|place| name[*place] == b':');
    let before_id = colons.nth(1)?;
    let (lock, mark) = (&name[..before_id], &name[before_id + 1..]);
    let in_braces = lock.strip_prefix(b"{").and_then(|lock| lock.strip_suffix(b"}"));
    Some((in_braces.unwrap_or(lock), mark))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn granted(mark: &'static str, is_shared: bool) -> LockChange<'static> {
        LockChange::Granted { mark: mark.as_bytes(), is_shared, until_ms: None }
    }

    #[test]
    fn readers_have_keys_of_their_own_and_a_writer_is_in_the_hash() {
        let (lock, reader) = ("lock:stock", "{lock:stock}:a-b:1:rwlock_timeout:1");
        for (key, value, expected) in [
            (lock, "a-b:1", granted("a-b:1", false)),
            (reader, "1", granted("a-b:1", true)),
            (lock, "mode", LockChange::Shared),
            (lock, "mode a-b:1 c-d:1", LockChange::Shared),
            (lock, "mode a-b:1:write", granted("a-b:1", false)),
        ] {
            let (key, value) = (Name::from(key), Name::from(value));
            let note = Note::KeySet { key, value, expires_at_ms: None };
            assert_eq!(lock_change(&note), Some((lock.as_bytes(), expected)), "{note:?}");
        }
        let note = Note::KeyExpired { key: Name::from(reader) };
        let freed = LockChange::Freed { mark: Some(b"a-b:1"), cause: Freed::Expired };
        assert_eq!(lock_change(&note), Some((lock.as_bytes(), freed)));
    }

    #[test]
    fn each_member_of_a_semaphore_has_a_permit() {
        let (key, member) = (Name::from("semaphore:stock"), Name::from("a-b"));
        let set = Note::MemberSet { key: key.clone(), member: member.clone() };
        assert_eq!(lock_change(&set), Some((&key.as_bytes()[..], granted("a-b", true))));
        for (by_score, cause) in [(true, Freed::Expired), (false, Freed::Released)] {
            let removed =
                Note::MemberRemoved { key: key.clone(), member: member.clone(), by_score };
            let freed = LockChange::Freed { mark: Some(b"a-b"), cause };
            assert_eq!(lock_change(&removed), Some((&key.as_bytes()[..], freed)));
        }
    }
}
