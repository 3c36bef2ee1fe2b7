//! What servers do in one step: with one command, one script, one transaction, or one part of their
//! master's stream. No client sees a server between two changes of a step, so only the last change of a
//! key is told. A script that enters a lock and then gives it a lease never shows the lock without one.

use std::collections::BTreeSet;

use fencepost_core::note::{Name, Note};
use fencepost_world::history::{History, RecordId};

/// Returns the notes of set keys that the same step of the server sets again or deletes.
pub fn replaced(history: &History) -> BTreeSet<RecordId> {
    let mut replaced = BTreeSet::new();
    let mut step = None;
    let mut changed_later: BTreeSet<&Name> = BTreeSet::new();
    for (place, record) in history.records().iter().enumerate().rev() {
        let Some(note) = history.note_of(record) else { continue };
        let its_step = Some((record.node, record.cause));
        if step != its_step {
            step = its_step;
            changed_later.clear();
        }
        match note {
            Note::KeySet { key, .. } if record.cause.is_some() && !changed_later.insert(key) => {
                replaced.insert(RecordId(place as u32));
            }
            Note::KeyDeleted { key } => {
                changed_later.insert(key);
            }
            _ => {}
        }
    }
    replaced
}

#[cfg(test)]
mod tests {
    use super::*;
    use fencepost_world::judge::testing::{A, LOCK, REDIS, TestRun};

    /// The places of the notes that are replaced, among all notes.
    fn places(run: &TestRun) -> Vec<usize> {
        let replaced = replaced(&run.history);
        let notes = run.history.notes().enumerate();
        notes.filter(|(_, (id, ..))| replaced.contains(id)).map(|(place, _)| place).collect()
    }

    fn command(run: &mut TestRun) -> &mut TestRun {
        let sent = run.send_command(A, REDIS, "EVALSHA");
        run.deliver(sent)
    }

    #[test]
    fn of_several_changes_in_one_step_the_last_counts() {
        let mut run = TestRun::new();
        command(&mut run)
            .key_set(REDIS, LOCK, "a")
            .key_set(REDIS, "other", "b")
            .key_set(REDIS, LOCK, "a");
        assert_eq!(places(&run), [0]);
    }

    #[test]
    fn two_commands_are_two_steps() {
        let mut run = TestRun::new();
        command(&mut run).key_set(REDIS, LOCK, "a");
        command(&mut run).key_set(REDIS, LOCK, "a");
        assert_eq!(places(&run), [0; 0]);
    }

    #[test]
    fn a_lock_that_is_left_and_removed_is_only_removed() {
        let mut run = TestRun::new();
        command(&mut run).key_set(REDIS, LOCK, "a").key_deleted(REDIS, LOCK);
        assert_eq!(places(&run), [0]);
    }

    #[test]
    fn a_key_that_expires_before_it_is_set_again_has_expired() {
        let mut run = TestRun::new();
        command(&mut run).key_expired(REDIS, LOCK).key_set(REDIS, LOCK, "b");
        assert_eq!(places(&run), [0; 0]);
    }
}
