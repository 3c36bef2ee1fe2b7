//! Lists the attempts of a case, and those of the sum of the user's limits.
//!
//! A case is a fault for which the search seeks no smallest size, such as `holder-killed`. It has
//! rows in the table of faults, and a row can have several sizes. For example, an outage with two
//! lengths meets the grant with both, and most other moments with only one. So the list can miss a
//! failure that needs the other length at such a moment.

use std::time::Duration;

use fencepost_core::lean::Order as _;
use fencepost_product::{Act, Length, Need, Row, Sizes, Target, Then};
use fencepost_protocols::Purpose;
use fencepost_search::table::{
    CUT, EVERYDAY, HOLDER_KILLED, KILLED_LATE_WRITE, MINORITY_CUT_OFF, PAUSE, REPLACED,
    SERVER_DOWN, SPLIT_BRAIN,
};
use fencepost_search::{Limits, Phase, State, Sum};

use super::relevance::moments_of;
use super::sizes::{everywhere, reach};
use crate::plan::{Arrival, Attempt, Baseline, Moment, PROMOTION, SLOWER_WAY, Until};

/// A copy that was cut off also comes back after so many turns of its rivals.
const LATER_TURNS: [u32; 3] = [2, 3, 4];

/// Busy copies mostly leave a lock on the new master, so its side begins a lease later.
const BOTH_SIDES_GRANT: Length = Length { percent_of_lease: 100, ..REPLACED };

/// Returns the attempts for the rows of one case.
/// A fault of a copy meets every moment. An outage takes long and has many rows and sizes. Each of
/// them meets the central moments, and they take turns at the others.
pub fn attempts(rows: &[Row], limits: &Limits, baseline: &Baseline) -> Vec<Attempt> {
    if rows.iter().any(|it| it.name == SERVER_DOWN.name) {
        return with_server_down(rows, limits, baseline);
    }
    if let [row] = rows
        && *row == MINORITY_CUT_OFF
    {
        // Each copy asks many times on its side, so further moments would show the same.
        let size = sizes(row, limits, baseline)[0];
        return moments_of(baseline, row)
            .filter(|it| it.is_main())
            .map(|it| Attempt::new(row, size, it))
            .collect();
    }
    let variants: Vec<_> = rows
        .iter()
        .flat_map(|row| sizes(row, limits, baseline).into_iter().map(move |size| (row, size)))
        .collect();
    let mut all = Vec::new();
    for (turn, (row, size)) in variants.iter().enumerate() {
        for (place, moment) in moments_of(baseline, row).enumerate() {
            let mut attempt = Attempt::new(row, *size, moment);
            if row.then.contains(&Then::ClientPauses) {
                attempt.slow.pause =
                    size.unwrap_or_default().min(limits.sizes.pause.unwrap_or(Duration::MAX));
            }
            if moment.is_central() {
                all.extend(with_new_rival(&attempt, baseline));
                all.extend(sparing_own_server(&attempt, baseline));
                all.extend(with_other_replicas(&attempt, baseline));
            }
            let has_turn = place % variants.len() == turn;
            if moment.is_central() || has_turn {
                all.push(attempt);
            }
        }
    }
    // A master that is back in time stays, and gets the requests that its cut has delayed.
    if let Some(race) = baseline.facts.failover_race() {
        for row in rows.iter().filter(|it| (it.act, it.target) == (Act::Cut, Target::Master)) {
            let moments = moments_of(baseline, row).filter(|it| it.is_central() || it.is_release);
            all.extend(moments.map(|it| Attempt::new(row, Some(race.start), it)));
        }
    }
    // A database frees a lock as soon as its connection ends.
    // That end can overtake a write to another server.
    if rows.contains(&HOLDER_KILLED) && baseline.locks_on_real_server() {
        let row =
            Row { name: HOLDER_KILLED.name, in_words: HOLDER_KILLED.in_words, ..KILLED_LATE_WRITE };
        all.extend(moments_of(baseline, &row).map(|it| Attempt::new(&row, Some(SLOWER_WAY), it)));
    }
    all
}

/// Returns the cuts from which a copy comes back while a rival has the lock, and after further turns.
pub fn comebacks(baseline: &Baseline) -> Vec<Attempt> {
    let size = Some(reach(&CUT, baseline));
    let first = |test: fn(&Moment) -> bool| {
        moments_of(baseline, &CUT).find(|it| test(it)).map(|it| Attempt::new(&CUT, size, it))
    };
    // Each of these cuts can take two leases, so there are few.
    let in_work = first(|it| it.kind.state == State::Holding && !it.is_release);
    let at_take = first(|it| it.kind.request.form.is_some() && it.kind.phase == Phase::Coming);
    let all = [at_take, in_work.clone(), first(|it| it.is_release)].into_iter().flatten();
    // Which name the node of a later holder has depends on the turns before it.
    let later = in_work.iter().flat_map(|cut| {
        LATER_TURNS.map(|turns| Attempt {
            until: Until::RivalWorksAfter(turns),
            size: size.map(|it| 2 * it),
            ..cut.clone()
        })
    });
    all.map(|it| Attempt { until: Until::RivalWorks, ..it })
        .chain(in_work.clone())
        .chain(later)
        .collect()
}

/// Returns a planned failover whose new master has no lock, if the limits allow that much of a pause.
pub fn to_free_master(row: &Row, limits: &Limits, baseline: &Baseline) -> Option<Attempt> {
    let may_wait = limits.sizes.pause.is_none_or(|it| it >= PROMOTION);
    let fits = row.act == Act::Failover && baseline.facts.has(Need::Replicas) && may_wait;
    let release = moments_of(baseline, row).filter(|it| fits && it.is_release).last()?;
    let attempt = Attempt::new(row, sizes(row, limits, baseline)[0], release);
    Some(attempt.with_rival(Arrival::AtFreeMaster))
}

/// Returns the quick outages again, with a holder that waits before its write as it does in a round.
/// Short work would be over before a rival gets the lost lock.
pub fn with_wait(planned: &[Attempt], most: Duration, baseline: &Baseline) -> Vec<Attempt> {
    // The wait alone must not end the lease.
    let spare = baseline.facts.lease.map(|it| it.saturating_sub(baseline.hold) / 2);
    let pause = spare.unwrap_or(most).min(most);
    let is_quick = |it: &Attempt| {
        it.row.act == Act::Failover || it.size.is_some_and(|size| size < baseline.hold + pause)
    };
    let outages =
        planned.iter().filter(|it| it.hits_servers() && it.slow == Sum::default() && is_quick(it));
    let mut all = with_slow_holder(outages, Sum { pause, ..Sum::default() }, baseline);
    // A failure without a second crash is easier to read.
    all.order_by_key(|it| it.new_rival.is_some());
    all
}

/// Returns an outage again, with a rival that starts anew.
fn with_new_rival(attempt: &Attempt, baseline: &Baseline) -> Vec<Attempt> {
    // The session of a killed rival would keep the lock from the new one.
    if !attempt.hits_servers() || baseline.facts.has_sessions {
        return Vec::new();
    }
    let halfway = attempt.row.needs.contains(&Need::Successor).then_some(Arrival::Halfway);
    let arrivals = [Arrival::WhenBack].into_iter().chain(halfway);
    arrivals.map(|it| attempt.with_rival(it)).collect()
}

/// Returns a split brain again, with each further replica beside the old master. Sentinel moves one
/// replica after the other to the new master, and waits for minutes if it comes to that one first.
fn with_other_replicas(attempt: &Attempt, baseline: &Baseline) -> Vec<Attempt> {
    let replicas = baseline.facts.shard.len().saturating_sub(1);
    let has_choice = attempt.row == SPLIT_BRAIN && replicas > 2;
    (1..replicas)
        .filter(|_| has_choice)
        .map(|replica| Attempt { replica, ..attempt.clone() })
        .collect()
}

/// Returns the power loss of a quorum again. This time, the follower that the copy uses stays up.
fn sparing_own_server(attempt: &Attempt, baseline: &Baseline) -> Option<Attempt> {
    let Attempt { row, moment, .. } = attempt;
    let loses_quorum = row.act == Act::PowerLoss && row.target == Target::Quorum;
    let has_sessions_at_followers =
        baseline.facts.has_sessions && baseline.facts.has(Need::Successor);
    // The request of a rival would show that follower that its leader is gone.
    let new_rival = (moment.kind.phase == Phase::Start).then_some(Arrival::AtRisk);
    (loses_quorum && has_sessions_at_followers).then(|| Attempt {
        spares_own_server: true,
        new_rival,
        between_requests: new_rival.is_some(),
        ..attempt.clone()
    })
}

/// Each of these attempts takes a run, and all later requests meet its dead server.
/// So the rows share only the grant, and take turns at the other moments.
/// A rival that starts anew stands for the requests that open a connection.
fn with_server_down(rows: &[Row], limits: &Limits, baseline: &Baseline) -> Vec<Attempt> {
    let mut all = Vec::new();
    for (turn, row) in rows.iter().enumerate() {
        let (grants, others): (Vec<_>, Vec<_>) = moments_of(baseline, row)
            .filter(|it| !it.kind.request.opens_connection && !it.kind.request.loads_script)
            .partition(|it| it.kind.phase == Phase::Start);
        let attempt = |moment| Attempt::new(row, None, moment);
        if let Some(grant) = grants.first().or(others.first()).copied().map(attempt) {
            all.extend([grant.clone(), grant.with_rival(Arrival::WhenBack)]);
        }
        // An even number of servers can end in a tie, and a client may then wait for the dead one.
        let cut = limits.of(CUT.name).map_or(EVERYDAY, |it| it.min(EVERYDAY));
        let release = others.iter().find(|it| it.is_release && !cut.is_zero());
        all.extend(release.map(|it| Attempt { split_vote: cut, ..attempt(it) }));
        all.extend(others.into_iter().skip(turn).step_by(rows.len()).map(attempt));
    }
    all
}

/// Returns each size of a case at the answer that names a copy's node on ZooKeeper.
/// A copy that misses it can leave that node behind, but only some outages leave it its session.
pub fn at_new_node(rows: &[Row], limits: &Limits, baseline: &Baseline) -> Vec<Attempt> {
    if baseline.facts.leader_event.is_none() {
        return Vec::new();
    }
    let mut all = Vec::new();
    for row in rows {
        let answers = moments_of(baseline, row)
            .filter(|it| it.kind.request.joins_queue() && it.kind.phase == Phase::Coming);
        for moment in answers {
            all.extend(
                sizes(row, limits, baseline).into_iter().map(|it| Attempt::new(row, it, moment)),
            );
        }
    }
    all
}

/// Returns the sizes of a row. A fault without a size has the one entry `None`.
fn sizes(row: &Row, limits: &Limits, baseline: &Baseline) -> Vec<Option<Duration>> {
    let lengths = match row.sizes {
        Sizes::None | Sizes::Margin(_) => return vec![None],
        _ if *row == SPLIT_BRAIN => vec![BOTH_SIDES_GRANT],
        Sizes::Each(all) => all.to_vec(),
        Sizes::Between(least, most) => vec![most, least],
    };
    let limit =
        limits.sizes.late_write.filter(|_| row.act == Act::LateWrite).unwrap_or(Duration::MAX);
    let work = if baseline.facts.is_role { Duration::ZERO } else { baseline.hold };
    let sizes = lengths.into_iter().map(|it| baseline.facts.length(it, work).min(limit));
    // Only an outage that outlasts the lease shows whether a leader steps down.
    let is_restart = matches!((row.act, row.sizes), (Act::Kill, Sizes::Between(..)));
    let beyond_lease = baseline.facts.lease.filter(|_| is_restart && baseline.facts.is_role);
    let sizes = sizes.chain(beyond_lease.map(|it| it + baseline.hold.min(it) + EVERYDAY));
    sizes.filter(|size| !size.is_zero()).map(Some).collect()
}

/// Returns the attempts in which the faults with a limit come together: a pause or a cut first, and
/// the others at the write. None is larger than `most`.
pub fn sums(limits: &Limits, most: Duration, baseline: &Baseline) -> Vec<Attempt> {
    let sizes = limits.sizes;
    let all = [sizes.pause, sizes.cut, sizes.clock, sizes.late_write]
        .map(|it| it.unwrap_or_default().min(most));
    let [pause, cut, clock, late] = all;
    let is_sum = all.iter().filter(|size| !size.is_zero()).count() > 1;
    if !is_sum {
        return Vec::new();
    }
    let slow = Sum { clock, pause, late, ..Sum::default() };
    let paused = everywhere(&[PAUSE], pause, baseline).into_iter();
    let paused =
        paused.map(|it| Attempt { cut, slow: Sum { pause: Duration::ZERO, ..slow }, ..it });
    let cut_off = everywhere(&[CUT], cut, baseline).into_iter().filter(|_| !cut.is_zero());
    // Delays add up to the same at any statement.
    let can_show_more = |Attempt { moment, .. }: &Attempt| {
        let may_be_of_lock = matches!(
            moment.kind.request.purpose(),
            None | Some(Purpose::Lock | Purpose::Renewal | Purpose::Unknown)
        );
        may_be_of_lock || moment.is_before_write()
    };
    paused.chain(cut_off.map(|it| Attempt { slow, ..it })).filter(can_show_more).collect()
}

/// Returns attempts again, with a holder that is slow at its write.
/// A lock that is lost does harm only if the holder has not finished by then.
pub fn with_slow_holder<'a>(
    planned: impl Iterator<Item = &'a Attempt>,
    slow: Sum,
    baseline: &Baseline,
) -> Vec<Attempt> {
    if slow == Sum::default() {
        return Vec::new();
    }
    let is_worth_repeating = |attempt: &&Attempt| match attempt.row.act {
        Act::Reset => true,
        Act::LateWrite => false,
        _ => {
            let kills_at_order = attempt.kills_copy() && attempt.moment.kind.request.is_order();
            attempt.moment.is_central() || kills_at_order
        }
    };
    let mut all = Vec::new();
    for fault in planned.filter(is_worth_repeating) {
        // An outage at the grant can end the job, if it asks the same server for more.
        let write = moments_of(baseline, &fault.row).find(|it| it.is_before_write());
        for moment in [&fault.moment].into_iter().chain(write.filter(|_| fault.hits_servers())) {
            let attempt = Attempt { slow, moment: moment.clone(), ..fault.clone() };
            if !all.contains(&attempt) {
                all.push(attempt);
            }
        }
    }
    all
}
