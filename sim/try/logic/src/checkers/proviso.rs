//! Finds what keeps a run without violations from being a pass, although faults could break it.
//!
//! For example, `--verify` reads an old file in another folder, and so passes on any data. A search
//! still goes on, since it may find a stuck lock. The doubts of `coverage` end a search instead.

use fencepost_protocols::Purpose;
use fencepost_world::judge::ViolationKind::TwoHolders;

use super::coverage::deaths;
use super::findings::{Doubt, doubt};
use crate::log::{Exchange, Log};
use crate::settings::Settings;

/// With these commands, `--verify` learns of keys that it does not name.
const LISTINGS: [&str; 3] = ["keys", "scan", "dbsize"];

pub fn doubts(settings: &Settings, log: &Log) -> Vec<Doubt> {
    let observations = &log.observations;
    let shop = &observations.shop;
    let is_calm_at =
        |at| log.run.faults.iter().all(|it| it.began_at.is_none_or(|began| began > at));
    let misspelt = observations
        .lines
        .misspelt
        .first()
        .map(|line| doubt(format!("A hold may be missing: {line}"), "Correct that line."));
    let death = deaths(log).next().filter(|_| is_calm_at(log.span.closed));
    let death = death.filter(|_| observations.contention.holders.len() > 1).map(|it| {
        doubt(format!("{it} No fault had hit it."), "Read its output, and correct the cause.")
    });
    let outside =
        log.order_outside_hold().filter(|(_, at)| is_calm_at(*at) && !shop.has_token_on_order);
    let outside = outside.map(|(copy, at)| {
        doubt(
            format!("{} sent `POST /order` at {at}, outside of a hold.", settings.copies[copy]),
            "Finish each write before the release, and before the lease ends.",
        )
    });
    let has_half_token = shop.has_token_on_order && !shop.has_token_on_read;
    let token = (has_half_token && settings.accepts(TwoHolders)).then(|| {
        doubt(
            "The orders have a token and the reads have none. A late order can then arrive between the next holder's read and its order.",
            "Send the token with the read too: `GET /stock?token=12`.",
        )
    });
    [unread(log), misspelt, death, outside, token].into_iter().flatten().collect()
}

/// A pass of `--verify` proves something only if it has read what the copies wrote.
fn unread(log: &Log) -> Option<Doubt> {
    let has_passed = log.verification.as_ref().is_some_and(|it| it.passed);
    let reads = log.host.verify_reads.filter(|_| has_passed && log.has_whole_traffic())?;
    if log.host.verifies_result || reads.server && verifies_servers(log) {
        return None;
    }
    Some(doubt(
        "`--verify` read nothing that the copies wrote, so it would pass on any data.",
        "Let it read the files, keys or tables that they write, by their own names.",
    ))
}

/// Whether `--verify` may have got a write of the copies from a server.
fn verifies_servers(log: &Log) -> bool {
    let host = &log.host;
    // The shop and the copies themselves do not show what they are asked for.
    let names_nothing =
        host.verify_keys.is_empty() && host.verify_words.iter().all(String::is_empty);
    let asks_program = log.plan.keeps_copies || log.observations.shop.is_used && names_nothing;
    let lists_keys = LISTINGS.iter().any(|it| host.verify_keys.contains(*it));
    let mut locks = log.lock_keys();
    locks.retain(|it| !log.plan.reading.other_keys.has(it));
    let may_be_read = |write: &Exchange| {
        let request = &write.request;
        let is_simulated = log.lock.facts.servers.contains(&write.server);
        // Only the simulated Redis tells which keys a script has changed.
        let is_hidden = request.is_opaque() && !is_simulated && !names_nothing;
        let is_http = !write.is_of_keys() && !request.statement.is_sql();
        let is_of_lock =
            write.is_of_keys() && request.accesses.iter().all(|it| locks.contains(&*it.place));
        let is_named = log.is_verified(write) || lists_keys && write.is_of_keys();
        !write.is_of_shop && (is_hidden || is_http || is_named && !is_of_lock)
    };
    let has_hidden_writes = log.traffic.exchanges.iter().any(|it| {
        it.request.statement.purpose == Purpose::Unknown || !log.traffic.unreadable.is_empty()
    });
    // `--verify` can have asked such a server only in words other than RESP.
    let may_ask_foreign_server =
        !log.traffic.foreign.is_empty() && host.verify_words.iter().any(|it| !it.is_empty());
    asks_program
        || may_ask_foreign_server
        || has_hidden_writes
        || log.traffic.committed().iter().any(|it| may_be_read(it.write))
        || log.changed_keys().any(|it| log.verifies_key(&it) && !locks.contains(&*it))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::log::{Reads, Verification};
    use crate::testing::{at, commands, names, settings, shop, with};

    type Change = fn(&mut Log);

    fn verified(mut log: Log, server: bool, words: &str) -> Log {
        log.verification = Some(Verification::new(true, String::new(), Vec::new()));
        log.host.verify_reads = Some(Reads { server, changed_file: true });
        log.host.verify_words = names(words).into_iter().collect();
        log.host.verify_keys = log.host.verify_words.clone();
        log
    }

    #[test]
    fn a_verify_has_to_read_a_table_a_key_or_a_file_that_the_copies_wrote() {
        let job = || commands("1 SET lock a NX PX 9 / 1 INCR sold -> 1 / 1 DEL lock -> 1");
        for (log, server, words, is_read) in [
            (shop("1 WRITE 9"), true, "select stock from item", true),
            (shop("1 WRITE 9"), true, "select 1", false),
            (shop("1 WRITE 9"), false, "", false),
            (shop("1 BEGIN / 1 WRITE 9 / 1 ROLLBACK"), true, "item", false),
            (job(), true, "get sold", true),
            (job(), true, "dbsize", true),
            (job(), true, "get left", false),
            (job(), true, "get sold:old", false),
            (job(), true, "eval so*", true),
            (job(), true, "get lock", false),
            (with(job(), |it| it.plan.keeps_copies = true), true, "", true),
            (with(job(), |it| it.host.verifies_result = true), false, "", true),
        ] {
            assert_eq!(unread(&verified(log, server, words)).is_none(), is_read, "{words}");
        }
    }

    #[test]
    fn a_flaw_that_no_fault_has_turned_into_a_violation_is_no_pass() {
        let accepting = with(settings(), |it| it.accept = vec![TwoHolders]);
        let all: [(Change, &str); 4] = [
            (|it| it.observations.lines.misspelt.push("x".to_owned()), "A hold may be missing"),
            (|it| it.observations.shop.wrote_outside = Some((0, at(5))), "outside of a hold"),
            (|it| it.observations.shop.has_token_on_order = true, "the reads have none"),
            (
                |it| {
                    it.observations.contention.holders = [0, 1].into();
                    (it.copies[0].failed, it.copies[0].ended) = (true, Some("1".to_owned()));
                },
                "No fault had hit it",
            ),
        ];
        assert_eq!(doubts(&accepting, &shop("1 WRITE 9")), []);
        for (change, part) in all {
            let found = doubts(&accepting, &with(shop("1 WRITE 9"), change));
            assert!(found.len() == 1 && found[0].cause.contains(part), "{part}: {found:?}");
        }
    }
}
