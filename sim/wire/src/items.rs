//! Says which locks of single items a request may take, give back or look at.

use crate::operation::{Access, Request};
use crate::statement::Purpose;

/// A key, a row, a column of a row, a field of a hash, or an advisory lock.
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
        let of_access = |access| match self.statement.is_sql() {
            true => of_rows(access),
            false => of_key(&self.statement.name.to_ascii_lowercase(), access),
        };
        let all = self.accesses.iter().flat_map(of_access);
        all.chain(locks.map(|it| whole(format!("lock {it}")))).collect()
    }
}

const fn whole(name: String) -> Mention {
    Mention { name, is_write: true, value: None }
}

/// `suffix` tells the rows of a table apart.
fn of_columns(access: &Access, suffix: &str) -> Vec<Mention> {
    let mention = |(column, value): &(String, Option<String>)| Mention {
        name: format!("{}.{column}{suffix}", access.place),
        is_write: access.is_write,
        value: value.clone(),
    };
    access.columns.iter().map(mention).collect()
}

fn of_key(command: &str, access: &Access) -> Vec<Mention> {
    let key = whole(access.place.clone());
    let fields = || of_columns(access, "").into_iter().map(|it| whole(it.name));
    match command {
        // One hash can have the locks of all items. `DEL` may give back a field too.
        "hsetnx" => fields().chain([key]).collect(),
        "hdel" => fields().collect(),
        "del" | "unlink" | "getdel" | "expire" | "pexpire" => vec![key],
        _ if access.is_insert || access.is_write && crate::redis::is_script(command) => vec![key],
        _ => of_columns(access, ""),
    }
}

/// An `INSERT` and a `DELETE` meet at a row. Other statements meet at a column of a row.
fn of_rows(access: &Access) -> Vec<Mention> {
    let of_row = |(key, value): &(String, String)| {
        let suffix = format!(" WHERE {key} = {value}");
        match access.is_insert || access.is_write && access.columns.is_empty() {
            true => vec![whole(format!("{}{suffix}", access.place))],
            false => of_columns(access, &suffix),
        }
    };
    access.filter.iter().flat_map(of_row).collect()
}
