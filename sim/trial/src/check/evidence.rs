//! Counts what a pass rests on, and finds a load that has shown nothing.

use std::collections::BTreeMap;

use fencepost_wire::Unreadable;

use super::findings::{Doubt, Evidence, doubt};
use crate::log::{End, Log};
use crate::settings::Settings;

/// HTTP's first status for a redirect, its first for a refusal, and its first for a failure of the server.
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
    let (mut writes, mut meetings, mut writers) = (0, 0, BTreeMap::new());
    for exchange in log.traffic.exchanges.iter().filter(|it| it.has_succeeded()) {
        let (mut has_data, mut has_met) = (false, false);
        for access in exchange.request.accesses.iter().filter(|it| !log.lock.is_key(&it.place)) {
            // A new row is one that the other copies have not written.
            let data = (&access.place, if access.is_insert { &[][..] } else { &access.filter[..] });
            let whole = (&access.place, &[][..]);
            has_met |= [data, whole]
                .iter()
                .any(|it| writers.get(it).is_some_and(|it| *it != exchange.copy));
            if access.is_write && exchange.has_written() {
                writers.insert(data, exchange.copy);
                has_data = true;
            }
        }
        writes += u64::from(has_data);
        meetings += u64::from(has_data && has_met);
    }
    Evidence {
        requests,
        writes,
        meetings,
        faults: log.made.iter().filter(|it| it.has_target()).count() as u64,
    }
}

pub fn doubts(settings: &Settings, log: &Log, evidence: &Evidence) -> Vec<Doubt> {
    [refused(evidence), cut_off(settings, log), unreadable(settings, log).or_else(|| unwritten(log, evidence))]
        .into_iter()
        .flatten()
        .collect()
}

fn refused(Evidence { requests, writes, .. }: &Evidence) -> Option<Doubt> {
    let listed = |statuses: Vec<&u16>| {
        let distinct = std::collections::BTreeSet::from_iter(statuses);
        Vec::from_iter(distinct.iter().map(ToString::to_string)).join(" or ")
    };
    let all = Vec::from_iter(requests.values().flat_map(BTreeMap::keys));
    // A redirect can confirm an order, or lead to the login.
    let least = if *writes == 0 { REDIRECTED } else { REFUSED };
    if !all.is_empty() && all.iter().all(|it| **it >= least) {
        return Some(doubt(
            format!("All requests of the load were answered with {}.", listed(all)),
            "Let the load send requests that the program accepts. `--date` sets the day of the run.",
        ));
    }
    // A copy that always loses the race may rightly refuse all its requests.
    let (copy, statuses) =
        requests.iter().find(|it| it.1.keys().all(|status| *status >= FAILED))?;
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
    (is_cut && log.plan.series().is_none())
        .then(|| doubt("The run ended before its load did.", next_step))
}

/// A fault has to meet each write of the data. A server in a protocol of its own may only keep the lock.
fn unreadable(settings: &Settings, log: &Log) -> Option<Doubt> {
    let is_data_there = settings.has_verify && !log.observations.shop.is_used;
    let is_foreign = |it: Unreadable| matches!(it, Unreadable::Http2 | Unreadable::UnknownProtocol);
    let (server, why) =
        log.traffic.unreadable.iter().find(|it| is_data_there && !is_foreign(it.1))?;
    Some(doubt(
        format!("fencepost cannot read the requests to `{server}`: {why}."),
        "Turn off TLS and zstd for this server under test.",
    ))
}

/// A service can refuse an order with the status 200, and a worker can find no work.
fn unwritten(log: &Log, evidence: &Evidence) -> Option<Doubt> {
    let is_data_seen = log.host.verify_reads.is_some_and(|it| it.server && !it.changed_file)
        && log.traffic.unreadable.is_empty()
        && log.plan.series().is_none();
    // The text of a stored procedure names no table.
    let has_written = evidence.writes > 0 || log.steps.last().is_some_and(|it| it.writes > 0);
    (is_data_seen && !has_written && !log.observations.shop.is_used).then(|| {
        doubt(
            "No copy wrote any data, so `--verify` had nothing to find.",
            "Let `--setup` leave work to do, and check that the program accepts the orders.",
        )
    })
}
