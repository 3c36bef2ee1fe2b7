//! Statements as SQL, and their results.

use fencepost_product::log::{Logged, Meaning};

use super::protocol::{Answer, IfTaken, LockKind, Query, Reply, Statement};
use crate::message::Message;

pub fn of(message: &Message) -> Option<Logged> {
    let query = message.get().map(|it: &Query| statement(&it.statement));
    query.or_else(|| message.get().map(|it: &Answer| reply(it.reply)))
}

fn statement(statement: &Statement) -> Logged {
    use Meaning::{Request, Routine, Write};
    match statement {
        Statement::Startup => Routine.with("connect"),
        Statement::Begin => Routine.with("BEGIN"),
        Statement::Commit => Request.with("COMMIT"),
        Statement::Rollback => Request.with("ROLLBACK"),
        Statement::Lock { name, kind, if_taken, .. } => {
            let (tries, ending) = match if_taken {
                IfTaken::Wait => ("", ""),
                IfTaken::Skip => ("try_", " SKIP LOCKED"),
                IfTaken::Fail => ("try_", " NOWAIT"),
            };
            Write.with(match kind {
                LockKind::Advisory => format!("SELECT pg_{tries}advisory_lock({name}), nextval(…)"),
                LockKind::AdvisoryXact => {
                    format!("SELECT pg_{tries}advisory_xact_lock({name}), nextval(…)")
                }
                LockKind::Row => format!("SELECT nextval(…) FROM {name} FOR UPDATE{ending}"),
                LockKind::Named => format!("SELECT GET_LOCK('{name}', …)"),
            })
        }
        Statement::Unlock { name } => Write.with(format!("SELECT pg_advisory_unlock({name})")),
        Statement::ReleaseLock { name } => Write.with(format!("SELECT RELEASE_LOCK('{name}')")),
        Statement::DiscardAll => Request.with("DISCARD ALL"),
        Statement::Read => Request.with("SELECT pieces FROM stock"),
        Statement::Write { stock, .. } => {
            Request.with(format!("UPDATE stock SET pieces = {stock}"))
        }
        Statement::CountOrders => Request.with("SELECT count(*) FROM orders"),
        Statement::NextToken => Request.with("UPDATE tokens SET last = LAST_INSERT_ID(last + 1)"),
    }
}

fn reply(reply: Reply) -> Logged {
    use Meaning::{Done, Refused};
    match reply {
        Reply::Ready | Reply::Begun | Reply::Committed => Done.with("ok"),
        Reply::InRecovery => Refused.with("the server is a standby"),
        Reply::RolledBack => Done.with("rolled back"),
        Reply::Updated => Done.with("1 row"),
        Reply::Number(number) => Done.with(number.to_string()),
        Reply::NoRow => Refused.with("not granted"),
        Reply::Unlocked(was_held) => Meaning::done_if(was_held).with(was_held.to_string()),
        Reply::Error(error) => Refused.with(format!("ERROR {} ({error:?})", error.code())),
    }
}
