//! The log: a record for each change, with the whole row as it is afterwards.

use std::collections::BTreeMap;

use bytes::Bytes;

use super::Row;
use super::items::{Id, Item, Items, Key};
use crate::note::Name;
use crate::time::Wall;

pub(super) type Table = BTreeMap<Name, Row>;

pub(super) fn write(key: &Name, row: &Row, log: &mut Vec<u8>) {
    for text in [key, &row.owner] {
        log.extend((text.as_bytes().len() as u64).to_be_bytes());
        log.extend(text.as_bytes());
    }
    for number in [row.until.as_nanos(), row.version] {
        log.extend(number.to_be_bytes());
    }
}

/// The beginning of the record of an item. The record of a row begins with a length, which is never so great.
const ITEM: [u8; 8] = [u8::MAX; 8];

/// The kinds of keys, by their numbers in a record.
const KINDS: [fn(Id) -> Key; 4] = [|_| Key::Lock, Key::Process, Key::Run, Key::Trigger];

/// The kind of a key, and its id.
pub(super) const fn numbers_of(key: Key) -> (u64, Id) {
    match key {
        Key::Lock => (0, 0),
        Key::Process(id) => (1, id),
        Key::Run(id) => (2, id),
        Key::Trigger(id) => (3, id),
    }
}

/// Writes the record of an item, or of its deletion.
pub(super) fn write_item(
    lock: &Name,
    key: Key,
    item: Option<Item>,
    version: u64,
    log: &mut Vec<u8>,
) {
    log.extend(ITEM);
    log.extend((lock.as_bytes().len() as u64).to_be_bytes());
    log.extend(lock.as_bytes());
    let ((kind, id), Item { holder, time, number, .. }) =
        (numbers_of(key), item.unwrap_or_default());
    let (exists, is_held) = (u64::from(item.is_some()), u64::from(holder.is_some()));
    for number in [kind, id, exists, is_held, holder.unwrap_or(0), time.as_nanos(), number, version]
    {
        log.extend(number.to_be_bytes());
    }
}

pub(super) fn write_items(lock: &Name, items: &Items, log: &mut Vec<u8>) {
    // The last change may have been a deletion, and its version must not come again.
    write_item(lock, Key::Lock, None, items.version, log);
    for (key, item) in &items.all {
        write_item(lock, *key, Some(*item), item.version, log);
    }
}

/// The rows and the items that a log makes, up to its last whole record.
pub(super) fn replay(mut log: &[u8]) -> (Table, BTreeMap<Name, Items>) {
    let (mut table, mut items) = (Table::new(), BTreeMap::new());
    loop {
        let whole = match log.strip_prefix(&ITEM) {
            Some(rest) => {
                log = rest;
                replay_item(&mut log, &mut items)
            }
            None => read(&mut log).map(|(key, row)| _ = table.insert(key, row)),
        };
        if whole.is_none() {
            return (table, items);
        }
    }
}

fn replay_item(log: &mut &[u8], locks: &mut BTreeMap<Name, Items>) -> Option<()> {
    let lock = text(log)?;
    let key = KINDS.get(usize::try_from(number(log)?).ok()?)?(number(log)?);
    let exists = number(log)? == 1;
    let holder = (number(log)? == 1).then_some(number(log)?);
    let time = Wall::from_nanos(number(log)?);
    let item = Item { holder, time, number: number(log)?, version: number(log)? };
    let items = locks.entry(lock).or_default();
    items.version = items.version.max(item.version);
    match exists {
        true => items.all.insert(key, item),
        false => items.all.remove(&key),
    };
    Some(())
}

fn read(log: &mut &[u8]) -> Option<(Name, Row)> {
    let (key, owner) = (text(log)?, text(log)?);
    let (until, version) = (Wall::from_nanos(number(log)?), number(log)?);
    Some((key, Row::new(owner, until, version)))
}

fn text(log: &mut &[u8]) -> Option<Name> {
    let length = usize::try_from(number(log)?).ok()?;
    let (text, rest) = log.split_at_checked(length)?;
    *log = rest;
    Some(Name::from(Bytes::copy_from_slice(text)))
}

fn number(log: &mut &[u8]) -> Option<u64> {
    let (number, rest) = log.split_first_chunk()?;
    *log = rest;
    Some(u64::from_be_bytes(*number))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_log_gives_its_whole_records_and_the_version_of_a_deleted_item() {
        let lock = Name::from("stock");
        let item = Item { holder: Some(0), time: Wall::from_nanos(5), number: 6, version: 7 };
        let all = BTreeMap::from(KINDS.map(|kind| (kind(3), item)));
        let mut log = Vec::new();
        write_items(&lock, &Items { all: all.clone(), version: 9 }, &mut log);
        write(&lock, &Row::new(lock.clone(), Wall::default(), 1), &mut log);
        let whole = log.len();
        write_item(&lock, Key::Lock, None, 10, &mut log);
        for end in whole..log.len() {
            let (table, items) = replay(&log[..end]);
            assert_eq!((table.len(), &items[&lock].all, items[&lock].version), (1, &all, 9));
        }
        assert_eq!(replay(&log).1[&lock].granted(&lock), None);
    }
}
