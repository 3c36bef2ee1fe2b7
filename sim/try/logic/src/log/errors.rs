//! Finds a request that has met only errors, such as a command on a key of the wrong type.
//!
//! A program mostly goes on after an error. Its data then stays untouched, and `--verify` passes.

use std::collections::BTreeMap;
use std::time::Duration;

use fencepost_protocols::Purpose;
use fencepost_world::SimTime;

use super::{End, Exchange, Log, Traffic};
use crate::plan::Role;

/// A client may try a request when it connects, and go on without it. So each copy is allowed so
/// many errors.
pub const ERRORS_OF_COPY: usize = 3;

/// Servers and programs get ready within this time.
const START: Duration = Duration::from_secs(5);

impl Traffic {
    /// Returns the first request of each kind that has got an error each time, with their number.
    pub fn failing(&self) -> Vec<(&Exchange, usize)> {
        let answered = || {
            let all = self.exchanges.iter().filter(|it| it.reply.is_some() && !it.lacks_script());
            all.filter(|it| !it.request.is_of_connection())
        };
        let mut counts = BTreeMap::<u64, usize>::new();
        let errors = || answered().filter(|it| it.error().is_some());
        errors().for_each(|it| *counts.entry(it.request.action()).or_default() += 1);
        if !counts.is_empty() {
            let successes = answered().filter(|it| it.error().is_none());
            successes.for_each(|it| _ = counts.remove(&it.request.action()));
        }
        errors().filter_map(|it| Some((it, counts.remove(&it.request.action())?))).collect()
    }

    /// Whether a request has kept failing for a while, and no write has taken effect since.
    pub fn has_only_errors(&self, now: SimTime) -> bool {
        let last_write = self.exchanges.iter().rfind(|it| it.has_written()).map(|it| it.sent);
        self.failing().into_iter().any(|(first, count)| {
            count > ERRORS_OF_COPY && first.sent.max(last_write.unwrap_or_default()) + START <= now
        })
    }
}

impl Log {
    /// Returns a request that has never succeeded, if the program is not tested without it.
    pub fn failing_request(&self) -> Option<&Exchange> {
        let matters = |(first, count): &(&Exchange, usize)| {
            let statement = &first.request.statement;
            statement.is_sql() && matches!(statement.purpose, Purpose::Write | Purpose::Commit)
                || *count > ERRORS_OF_COPY * self.copies.len()
                || self.has_done_nothing()
        };
        self.traffic.failing().into_iter().find(matters).map(|(first, _)| first)
    }

    /// Whether a missing command or a request that always fails explains what went wrong.
    pub fn is_hindered(&self) -> bool {
        self.observations.unsupported.is_some() || self.failing_request().is_some()
    }

    /// Whether the copies have data to change, and have not changed any.
    pub fn has_done_nothing(&self) -> bool {
        let sees_all = self.observations.shop.is_used
            || self.host.verify_reads.is_some() && !self.host.has_changed_files;
        let has_written = || {
            let roles = self.roles();
            self.traffic.committed().iter().any(|it| roles.of(&it.write.request) == Role::Write)
        };
        self.span.end == End::Errors || sees_all && !has_written()
    }
}

#[cfg(test)]
mod tests {
    use crate::log::Reads;
    use crate::testing::{at, commands, shop, with};

    #[test]
    fn a_write_in_sql_counts_as_failing_until_it_succeeds_once() {
        let fails = "1 UPDATE item SET stock = 1 WHERE id = 1 -> error";
        let found = |text: &str| shop(text).failing_request().map(|it| it.sent);
        assert_eq!(found(&format!("2 READ 9 / {fails} / {fails}")), Some(at(20)));
        assert_eq!(found(&format!("{fails} / 2 WRITE 8 / {fails}")), None);
    }

    #[test]
    fn any_other_request_counts_if_it_fails_often_or_no_data_is_written() {
        for (errors, rest, expected) in [
            (1, "1 INCR sold -> 1", false),
            (7, "1 INCR sold -> 1", true),
            (1, "1 GET a -> 1", true),
        ] {
            let log = with(commands(&("1 GET list -> error / ".repeat(errors) + rest)), |it| {
                it.host.verify_reads = Some(Reads { server: true, changed_file: false });
            });
            assert_eq!(log.failing_request().is_some(), expected, "{errors}, {rest}");
        }
    }

    #[test]
    fn a_run_has_only_errors_once_no_write_has_taken_effect_for_a_while() {
        let errors = "1 PFADD a b -> error / ".repeat(4);
        let found =
            |rest, now| commands(&format!("{errors}{rest}")).traffic.has_only_errors(at(now));
        assert!(found("1 GET a -> 1", 5_020));
        assert!(!found("1 GET a -> 1", 4_000) && !found("1 INCR sold -> 1", 5_020));
    }
}
