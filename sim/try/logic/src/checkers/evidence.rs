//! Counts what a pass rests on, and finds a load that has shown nothing.
//!
//! For example, a service answers each request with 403, or rolls back each order.
//! `--verify` then passes on untouched data, so the run gets a doubt.
//! Writes to files count if `--verify` reads one.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_protocols::{Purpose, Request, Unreadable};

use super::collision::Fencing;
use super::findings::{Doubt, Evidence, doubt};
use crate::log::{End, Log};
use crate::settings::Settings;

/// HTTP's first status for a redirect, its first for a refusal, and its first for a failure of the
/// server.
const REDIRECTED: u16 = 300;
const REFUSED: u16 = 400;
const FAILED: u16 = 500;

pub fn evidence(settings: &Settings, log: &Log) -> Evidence {
    let mut requests: BTreeMap<String, BTreeMap<u16, u64>> = BTreeMap::new();
    for call in &log.traffic.calls {
        if let Some((status, _)) = call.answer {
            let own = requests.entry(settings.copies[call.copy].clone()).or_default();
            *own.entry(status).or_default() += 1;
        }
    }
    let mut writes = 0;
    let mut meetings = 0;
    let mut last_writers = BTreeMap::new();
    // A script or a procedure stands for the data that it does not name.
    let mut last_callers = BTreeMap::new();
    let keys = log.lock_keys();
    let committed = log.traffic.committed().into_iter().map(|it| it.write);
    for exchange in committed.filter(|it| !written_data(&it.request, &keys).is_empty()) {
        let mut has_met = names_no_data(&exchange.request)
            && last_callers
                .insert(exchange.request.action(), exchange.copy)
                .is_some_and(|it| it != exchange.copy);
        for access in exchange.request.accesses.iter().filter(|it| !keys.contains(&*it.place)) {
            // A new row is one that the other copies have not written.
            // A version in the condition selects no other row.
            let is_assigned = |column: &String| {
                access.is_write && access.columns.iter().any(|(it, _)| it == column)
            };
            let row = access
                .filter
                .iter()
                .filter(|(column, _)| !access.is_insert && !is_assigned(column));
            let data = (&access.place, Vec::from_iter(row));
            let whole = (&access.place, Vec::new());
            let is_of_other_copy =
                |key| last_writers.get(key).is_some_and(|it| *it != exchange.copy);
            has_met |= is_of_other_copy(&data) || is_of_other_copy(&whole);
            if access.is_write {
                last_writers.insert(data, exchange.copy);
            }
        }
        writes += 1;
        meetings += u64::from(has_met);
    }
    let to_files = if log.host.verifies_file { &log.observations.file_writes[..] } else { &[] };
    writes += to_files.len() as u64;
    meetings += to_files.windows(2).filter(|it| it[0].0 != it[1].0).count() as u64;
    let attempts = log.made.iter().filter(|it| it.has_target()).count();
    let faults = (attempts + log.rounds.played.len()) as u64;
    let fencing = log.rounds.played.iter().map(|it| Fencing::of(it, settings, log)).sum();
    Evidence { requests, writes, meetings, faults, fencing, provisos: Vec::new() }
}

/// Returns the places and columns that a write changes, without the locks.
/// An empty column stands for the place itself.
/// The name of a procedure or a script stands for the data that it does not name.
fn written_data<'r>(request: &'r Request, lock_keys: &BTreeSet<&str>) -> Vec<(&'r str, &'r str)> {
    let written = request.accesses.iter().filter(|it| it.is_write);
    if !request.statement.is_sql() && request.statement.purpose != Purpose::Write {
        return Vec::new();
    }
    if names_no_data(request) {
        return vec![(&request.statement.name, "")];
    }
    let mut all = Vec::new();
    for access in written.filter(|it| request.statement.is_sql() || !lock_keys.contains(&*it.place))
    {
        let columns =
            access.columns.iter().filter(|_| !access.is_insert).map(|(name, _)| name.as_str());
        all.extend(columns.chain([""]).map(|it| (&*access.place, it)));
    }
    all
}

fn names_no_data(write: &Request) -> bool {
    write.accesses.iter().all(|it| !it.is_write)
}

pub fn doubts(settings: &Settings, log: &Log, evidence: &Evidence) -> Vec<Doubt> {
    [
        super::upgrades::doubt_of(log).or_else(|| refused(evidence)),
        cut_off(settings, log),
        unreadable(settings, log)
            .or_else(|| uncommitted(settings, log, evidence))
            .or_else(|| unwritten(log, evidence))
            .or_else(|| unsold(log)),
    ]
    .into_iter()
    .flatten()
    .collect()
}

fn refused(Evidence { requests, writes, .. }: &Evidence) -> Option<Doubt> {
    let listed = |statuses: Vec<&u16>| {
        let distinct = BTreeSet::from_iter(statuses);
        Vec::from_iter(distinct.iter().map(ToString::to_string)).join(" or ")
    };
    let all = Vec::from_iter(requests.values().flat_map(BTreeMap::keys));
    // A redirect can confirm an order, or lead to the login.
    let least_refusal = if *writes == 0 { REDIRECTED } else { REFUSED };
    if !all.is_empty() && all.iter().all(|it| **it >= least_refusal) {
        return Some(doubt(
            format!("All requests of the load were answered with {}.", listed(all)),
            "Let the load send requests that the program accepts. `--date` sets the day of the run.",
        ));
    }
    // A copy that always loses the race may rightly refuse all its requests.
    let (copy, statuses) =
        requests.iter().find(|(_, counts)| counts.keys().all(|status| *status >= FAILED))?;
    Some(doubt(
        format!("{copy} answered each request with {}.", listed(statuses.keys().collect())),
        "Read its output, and correct the cause.",
    ))
}

fn cut_off(settings: &Settings, log: &Log) -> Option<Doubt> {
    let next_step = match settings.limit_follows_lease {
        true => "Let the load end within 10 minutes, or set a longer `--limit`.",
        false => "Raise `--limit`, or let the load end earlier.",
    };
    // The other ends have doubts of their own. A series ends its load once the copies are stuck.
    let is_cut = log.traffic.is_load_cut_off && matches!(log.span.end, End::Calm | End::Limit);
    let is_undisturbed_by_search = log.plan.series().is_none() && log.rounds.played.is_empty();
    (is_cut && is_undisturbed_by_search)
        .then(|| doubt("The run ended before its load did.", next_step))
}

/// A fault has to meet each write of the data.
/// A server in a protocol of its own may only keep the lock.
fn unreadable(settings: &Settings, log: &Log) -> Option<Doubt> {
    let is_data_there = settings.has_verify && !log.observations.shop.is_used;
    let is_foreign = |it: Unreadable| matches!(it, Unreadable::Http2 | Unreadable::UnknownProtocol);
    let (server, why) =
        log.traffic.unreadable.iter().find(|(_, why)| is_data_there && !is_foreign(*why))?;
    Some(doubt(
        format!("fencepost cannot read the requests to `{server}`: {why}."),
        "Turn off TLS and zstd for this server under test.",
    ))
}

/// The orders can all roll back or match no row while a lease row, a token or a log is committed.
fn uncommitted(settings: &Settings, log: &Log, evidence: &Evidence) -> Option<Doubt> {
    let is_judged_by_verify = settings.has_verify && !log.observations.shop.is_used;
    if !is_judged_by_verify || !log.has_whole_traffic() {
        return None;
    }
    let exchanges = &log.traffic.exchanges;
    let keys = log.lock_keys();
    let committed = Vec::from_iter(log.traffic.committed().iter().map(|it| &it.write.request));
    let data = BTreeSet::from_iter(committed.iter().flat_map(|it| written_data(it, &keys)));
    let statements = BTreeSet::from_iter(committed.iter().map(|it| &it.statement));
    let is_verified = |request: &Request| {
        request.accesses.iter().any(|it| {
            it.is_write && request.statement.is_sql() && log.host.verify_words.contains(&it.place)
        })
    };
    let has_verified_write = committed.iter().any(|it| is_verified(it));
    // A health check may roll its write back on purpose.
    let may_be_order =
        |request: &&Request| !has_verified_write || is_verified(request) || names_no_data(request);
    let mut undone = BTreeMap::<_, u64>::new();
    let has_own_data = |request| written_data(request, &keys).iter().any(|it| !data.contains(it));
    let writes = exchanges.iter().filter(|it| it.has_written()).map(|it| &it.request);
    for request in writes.filter(may_be_order) {
        if !statements.contains(&request.statement) && has_own_data(request) {
            *undone.entry(&request.statement).or_default() += 1;
        }
    }
    // Each fault, and the end of the run, can undo a rare write once.
    let by_chance = if evidence.writes == 0 { 0 } else { evidence.faults + 1 };
    let has_procedure = || committed.iter().any(|it| it.statement.is_sql() && names_no_data(it));
    let cause = match undone.into_iter().find(|(_, times)| *times > by_chance) {
        Some((statement, _)) => format!(
            "No `{}` took effect: the copies rolled it back or never committed it.",
            statement.name
        ),
        None if has_verified_write || has_procedure() => return None,
        None => {
            let in_vain =
                exchanges.iter().find(|it| it.has_succeeded() && is_verified(&it.request))?;
            format!(
                "No `{}` took effect, and no other write to a table that `--verify` reads.",
                in_vain.request.statement.name
            )
        }
    };
    Some(doubt(
        cause,
        "Check that the program commits its orders, and that `--setup` creates all that they need.",
    ))
}

/// Whether `--verify` takes its data only from servers whose traffic fencepost reads.
pub fn sees_data(log: &Log) -> bool {
    log.host.verify_reads.is_some_and(|it| it.server && !it.changed_file)
        && log.traffic.unreadable.is_empty()
}

/// A service can refuse an order with the status 200, and a worker can find no work.
fn unwritten(log: &Log, evidence: &Evidence) -> Option<Doubt> {
    // A file that no copy has opened may be one that only a failure writes.
    let has_untouched_files = log.host.verify_reads.is_some_and(|it| it.changed_file)
        && log.host.has_written_files
        && !log.host.has_changed_files
        && !log.host.verifies_result
        && log.traffic.unreadable.is_empty();
    let is_data_seen = (sees_data(log) || has_untouched_files) && log.has_whole_traffic();
    // A token or a queue on a server is no data, if `--verify` asks no server.
    let asks_server = log.host.verify_reads.is_some_and(|it| it.server);
    (is_data_seen && (evidence.writes == 0 || !asks_server) && !log.observations.shop.is_used).then(
        || {
            doubt(
                "No copy wrote any data, so `--verify` had nothing to find.",
                "Let `--setup` leave work to do, and check that the program accepts the orders.",
            )
        },
    )
}

fn unsold(log: &Log) -> Option<Doubt> {
    let mut of_shop = log.traffic.exchanges.iter().filter(|it| it.is_of_shop);
    let is_only_judge = log.verification.is_none() && of_shop.clone().next().is_some();
    (is_only_judge && log.has_whole_traffic() && !of_shop.any(|it| it.has_written())).then(|| {
        doubt(
            "The copies sent requests, but the shop accepted no order.",
            "Read the shop's answers to the orders: each one says why it was refused.",
        )
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::log::{Call, Reads};
    use crate::testing::{at, commands, settings, shop, with};

    const ORDERS: &str =
        "1 WRITE 9 / 1 WRITE 8 / 2 WRITE 7 / 2 UPDATE item SET stock = 1 WHERE id = 2";

    fn answering(mut log: Log, statuses: &[(usize, u16)]) -> Log {
        let call = |&(copy, status): &(usize, u16)| Call {
            copy,
            at: at(0),
            answer: Some((status, at(1))),
            ..Call::default()
        };
        log.traffic.calls = statuses.iter().map(call).collect();
        log
    }

    fn causes(log: &Log) -> String {
        let settings = Settings { has_verify: true, ..settings() };
        doubts(&settings, log, &evidence(&settings, log)).into_iter().map(|it| it.cause).collect()
    }

    #[test]
    fn the_evidence_counts_answers_writes_and_writes_to_the_data_of_another_copy() {
        let log = shop(&format!(
            "{ORDERS} / 1 READ 7 / 1 UPDATE item SET stock = 0 WHERE id = 3 -> none"
        ));
        let found = evidence(&settings(), &answering(log, &[(0, 200), (0, 200), (1, 409)]));
        assert_eq!((found.writes, found.meetings), (4, 1));
        assert_eq!(
            format!("{:?}", found.requests),
            r#"{"buyer-1": {200: 2}, "buyer-2": {409: 1}}"#
        );
    }

    #[test]
    fn copies_meet_in_a_script_that_names_no_key() {
        let log = commands("1 EVAL sell 0 -> 1 / 1 EVAL sell 0 -> 1 / 2 EVAL sell 0 -> 1");
        let found = evidence(&settings(), &log);
        assert_eq!((found.writes, found.meetings), (3, 1));
    }

    #[test]
    fn orders_that_all_roll_back_show_nothing_although_a_token_is_committed() {
        let order = "1 BEGIN / 1 WRITE 9 / 1 ROLLBACK";
        assert_eq!(evidence(&settings(), &shop(order)).writes, 0);
        let with_token = format!("1 UPDATE item SET token = token + 1 / {order} / {order}");
        for text in [order, &with_token, "1 BEGIN / 1 WRITE 9"] {
            assert!(causes(&shop(text)).starts_with("No `UPDATE item` took effect"), "{text}");
        }
        assert_eq!(causes(&shop(&format!("{with_token} / 2 WRITE 9"))), "");
    }

    #[test]
    fn the_tables_that_verify_reads_tell_orders_from_a_log() {
        let causes = |text: &str| {
            let log =
                shop(&format!("{text} / {text}").replace("LOG", "INSERT INTO log VALUES (1)"));
            causes(&with(log, |it| it.host.verify_words = ["item".to_owned()].into()))
        };
        assert!(
            causes("1 LOG / 1 UPDATE item SET stock = 1 -> none")
                .starts_with("No `UPDATE item` took effect")
        );
        assert_eq!(causes("1 BEGIN / 1 LOG / 1 ROLLBACK / 1 WRITE 9"), "");
    }

    #[test]
    fn a_shop_that_takes_no_order_shows_nothing() {
        let causes = |text| {
            causes(&with(shop(text), |log| {
                log.traffic.exchanges.iter_mut().for_each(|it| it.is_of_shop = true)
            }))
        };
        assert_eq!(
            ["1 READ 9", "1 WRITE 8"].map(causes),
            ["The copies sent requests, but the shop accepted no order.", ""]
        );
    }

    #[test]
    fn the_orders_count_although_the_lock_has_the_name_of_the_stock() {
        let mut log = shop("1 WRITE 9 / 2 WRITE 8");
        log.traffic.exchanges.iter_mut().for_each(|it| it.is_of_shop = true);
        log.lock.keys = vec![log.traffic.exchanges[0].request.accesses[0].place.clone()];
        assert_eq!(evidence(&settings(), &log).writes, 2);
    }

    #[test]
    fn a_load_shows_nothing_if_all_of_it_is_refused_or_a_copy_only_fails() {
        let all = "All requests of the load were answered with";
        for (text, statuses, cause) in [
            (ORDERS, &[(0, 200), (1, 409)][..], String::new()),
            (ORDERS, &[(0, 302), (1, 302)], String::new()),
            ("wait", &[(0, 302), (1, 302)], format!("{all} 302.")),
            (ORDERS, &[(0, 403), (1, 400)], format!("{all} 400 or 403.")),
            (ORDERS, &[(0, 200), (1, 500), (1, 200)], String::new()),
            (ORDERS, &[(0, 200), (1, 500)], "buyer-2 answered each request with 500.".to_owned()),
        ] {
            assert_eq!(causes(&answering(shop(text), statuses)), cause, "{statuses:?}");
        }
    }

    #[test]
    fn a_run_shows_nothing_if_its_load_is_cut_off_or_its_data_is_unseen() {
        let cut = with(shop(ORDERS), |it| it.traffic.is_load_cut_off = true);
        assert_eq!(causes(&cut), "The run ended before its load did.");
        let hidden = |why| {
            causes(&with(shop(ORDERS), |it| it.traffic.unreadable.push(("db".to_owned(), why))))
        };
        assert!(
            hidden(Unreadable::Encrypted).starts_with("fencepost cannot read the requests to `db`")
        );
        assert_eq!(hidden(Unreadable::UnknownProtocol), "");
        let verified = |text, changed_file, has_changed_files| {
            causes(&with(shop(text), |it| {
                it.host.verify_reads = Some(Reads { server: true, changed_file });
                (it.host.has_written_files, it.host.has_changed_files) = (true, has_changed_files);
            }))
        };
        for reads_file in [false, true] {
            assert!(verified("1 READ 9", reads_file, false).starts_with("No copy wrote any data"));
        }
        for is_opened in [false, true] {
            let of_file = with(shop(ORDERS), |it| {
                it.host.verify_reads = Some(Reads { server: false, changed_file: true });
                it.host.has_written_files = is_opened;
            });
            assert_eq!(causes(&of_file).starts_with("No copy wrote any data"), is_opened);
        }
        assert_eq!([verified("1 READ 9", true, true), verified(ORDERS, false, false)], ["", ""]);
    }
}
