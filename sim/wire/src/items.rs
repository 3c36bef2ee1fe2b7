//! Says which locks of single items a request may take or give back.

use crate::operation::{Access, Request};
use crate::statement::Purpose;

impl Request {
    /// Returns the names of keys, rows, columns of rows and advisory locks. The request that takes such a lock and the
    /// one that gives it back have a name in common.
    pub fn items(&self) -> Vec<String> {
        let writes = self.accesses.iter().filter(|it| it.is_write);
        if self.statement.is_sql() {
            let is_lock = matches!(self.statement.purpose, Purpose::Lock | Purpose::Release);
            let locks = self.locks.iter().filter(|_| is_lock).filter_map(|it| it.name.as_ref());
            return writes.flat_map(of_rows).chain(locks.map(|it| format!("lock {it}"))).collect();
        }
        let command = self.statement.name.to_ascii_lowercase();
        let may_lock = ["del", "unlink", "getdel", "hdel", "expire", "pexpire"]
            .contains(&&*command)
            || crate::redis::is_script(&command);
        writes.filter(|it| it.is_insert || may_lock).map(|it| it.place.clone()).collect()
    }
}

/// An `INSERT` and a `DELETE` meet at a row. Two `UPDATE`s meet at a column of a row.
fn of_rows(access: &Access) -> Vec<String> {
    let places = match access.is_insert || access.columns.is_empty() {
        true => vec![access.place.clone()],
        false => access.columns.iter().map(|it| format!("{}.{}", access.place, it.0)).collect(),
    };
    let of_place = |place: &String| {
        Vec::from_iter(access.filter.iter().map(|(key, it)| format!("{place} WHERE {key} = {it}")))
    };
    places.iter().flat_map(of_place).collect()
}
