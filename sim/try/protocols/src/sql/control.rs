//! Reads the statements that begin, divide and end a transaction.
//!
//! Sources: PostgreSQL's "SQL Commands", and MySQL's "Transactional and Locking Statements".

use super::Dialect;
use super::tokens::{Kind, Token};
use crate::effect::Control;

pub fn control(tokens: &[Token<'_>], dialect: Dialect) -> Option<Control> {
    let word = |at: usize| tokens.get(at).map(|it| it.raw.to_ascii_lowercase()).unwrap_or_default();
    let has = |keyword| tokens.iter().any(|it| it.is(keyword));
    let savepoint = || tokens.last().map(|it| it.content().to_lowercase());
    let id = || String::from_iter(tokens.iter().skip(2).map(Token::content));
    let has_id = tokens.get(2).is_some_and(|it| matches!(it.kind, Kind::Text(_)));
    Some(match (&*word(0), &*word(1)) {
        // MariaDB's `BEGIN NOT ATOMIC` opens a block.
        ("begin", "not") => return None,
        ("begin", _) | ("start", "transaction") if dialect == Dialect::Mysql => {
            Control::CommitAndBegin
        }
        ("begin", _) | ("start", "transaction") | ("xa", "start" | "begin") => Control::Begin,
        ("prepare", "transaction") if has_id => Control::Prepare(id()),
        ("xa", "prepare") => Control::Prepare(id()),
        ("xa", "commit") if has("phase") => Control::Commit,
        ("commit", "prepared") | ("xa", "commit") => Control::CommitPrepared(id()),
        ("rollback", "prepared") | ("xa", "rollback") => Control::RollbackPrepared(id()),
        ("commit" | "end", _) if has("chain") && !has("no") => Control::CommitAndBegin,
        ("commit" | "end", _) => Control::Commit,
        ("rollback", _) if has("to") => Control::RollbackTo(savepoint()?),
        ("rollback" | "abort", _) => Control::Rollback,
        ("savepoint", _) => Control::Savepoint(savepoint()?),
        ("release", _) => Control::Release(savepoint()?),
        _ => return None,
    })
}
