//! Says which locks of single items a request may take, give back or look at.

use crate::operation::{Access, MOST_ITEMS, Request};
use crate::redis::VALUE;
use crate::statement::Purpose;

/// A key, a part of a key, a row, a column of a row, or an advisory lock.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mention {
    /// The request that takes such a lock and the one that gives it back have the same name for it.
    pub name: String,
    pub is_write: bool,
    /// The value that it assigns, if that shows.
    pub value: Option<String>,
}

impl Request {
    pub fn items(&self) -> Vec<Mention> {
        let is_lock = matches!(self.statement.purpose, Purpose::Lock | Purpose::Release);
        let locks = self.locks.iter().filter(|_| is_lock).filter_map(|it| it.name.as_ref());
        let all = match self.statement.is_sql() {
            true if self.accesses.is_empty() => self.of_call(),
            true => Vec::from_iter(self.accesses.iter().flat_map(of_rows)),
            false => self.keys_and_parts(),
        };
        all.into_iter().chain(locks.map(|it| mention(format!("lock {it}"), true, None))).collect()
    }

    /// A stored function shows only its arguments.
    fn of_call(&self) -> Vec<Mention> {
        if self.statement.purpose != Purpose::Write {
            return Vec::new();
        }
        let (prefix, arguments) =
            (format!("{} ", self.statement.name), Vec::from_iter(&self.parameters));
        [mention(self.text.clone(), true, None)]
            .into_iter()
            .chain(parts(&prefix, true, &arguments))
            .collect()
    }

    /// One key can have the locks of all items: as fields, as members or as bits. So any argument may name a part.
    fn keys_and_parts(&self) -> Vec<Mention> {
        // A script can also make its keys from its arguments.
        if self.accesses.is_empty() && self.is_script() {
            let arguments = Vec::from_iter(self.parameters.iter().skip(2));
            return parts("", self.statement.purpose == Purpose::Write, &arguments).collect();
        }
        let is_key = |word: &&String| self.accesses.iter().any(|it| it.place == **word);
        let arguments = self.parameters.iter().skip_while(|it| !is_key(it));
        let arguments = Vec::from_iter(arguments.filter(|it| !is_key(it)));
        self.accesses.iter().flat_map(|it| of_key(it, &arguments)).take(MOST_ITEMS).collect()
    }
}

fn mention(name: String, is_write: bool, value: Option<&String>) -> Mention {
    Mention { name, is_write, value: value.cloned() }
}

/// The value of a part is the argument after it.
fn parts(prefix: &str, is_write: bool, arguments: &[&String]) -> impl Iterator<Item = Mention> {
    let next = |place: usize| arguments.get(place + 1).copied();
    let part = move |(place, it)| mention(format!("{prefix}{it}"), is_write, next(place));
    arguments.iter().enumerate().map(part)
}

fn of_key(access: &Access, arguments: &[&String]) -> Vec<Mention> {
    let Access { place, is_write, is_insert, columns, .. } = access;
    let first = arguments.first().copied();
    // A write to a known column neither makes the key nor removes it.
    let is_whole = columns.is_empty() || *is_insert || !is_write;
    let mut all = Vec::from_iter(is_whole.then(|| mention(place.clone(), *is_write, first)));
    let string = |value| mention(format!("{place}.{VALUE}"), *is_write, value);
    match &columns[..] {
        [(column, value)] if column == VALUE => {
            all.extend((!is_insert).then(|| string(value.as_ref().or(first))));
        }
        // `DEL` also gives back a lock that `INCR` or `GETSET` has taken.
        _ if arguments.is_empty() => all.push(string(None)),
        _ => all.extend(parts(&format!("{place}."), *is_write, arguments)),
    }
    all
}

/// An `INSERT` and a `DELETE` meet at a row. Other writes meet at a column of a row. A read looks at both.
fn of_rows(access: &Access) -> Vec<Mention> {
    let Access { place, is_write, is_insert, columns, filter, .. } = access;
    let mut all = Vec::new();
    for (key, value) in filter {
        let of = |part: &str, new| mention(format!("{part} WHERE {key} = {value}"), *is_write, new);
        if columns.is_empty() || *is_insert || !is_write {
            all.push(of(place, None));
        }
        let columns = columns.iter().filter(|_| !is_insert);
        all.extend(columns.map(|(column, new)| of(&format!("{place}.{column}"), new.as_ref())));
    }
    all
}
