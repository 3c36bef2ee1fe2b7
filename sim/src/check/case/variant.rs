//! The faults of each case: at which moments they begin, and how long they last.

use std::time::Duration;

use fencepost_faults::{Action, Fault, Groups};
use fencepost_product::Variant;

use super::CaseName;
use crate::check::assume::Assumed;
use crate::check::probe::{Probe, at_first, behaviour, fault};
use crate::check::times::{self, about, millis};
use crate::scenario::{Backend, Fencing, Shop};

const SECOND: Duration = Duration::from_secs(1);

/// A supervisor starts a server again at once. A machine needs longer.
pub const RESTARTS: [Duration; 2] = [Duration::from_millis(100), Duration::from_secs(5)];

/// By how much a replica is behind: within and beyond the second for which clients wait for it.
const LAGS: [Duration; 2] = [Duration::from_millis(50), Duration::from_secs(2)];

/// An operator replaces a dead master after this time, where no server does. It is Patroni's `ttl`.
const OPERATOR_ACTS_AFTER: Duration = Duration::from_secs(30);

/// The replicas have the release after this time, and the holder has not asked again.
const AFTER_RELEASE: Duration = Duration::from_millis(3);

/// The holder has sent its write after this time, and has no answer yet.
const AFTER_WRITE: Duration = Duration::from_micros(150);

/// The outage of a lock without a lease that runs could outlast.
const USUAL_OUTAGE: Duration = Duration::from_secs(60);

/// A master takes writes again this long after its restart. A node of a cluster needs 2 s.
const MASTER_BACK: Duration = Duration::from_secs(3);

/// Servers that replace each other grant locks again within this time after an outage.
const SETTLED: Duration = Duration::from_secs(15);

/// A rival asks a dead server for this long at most. Its library has used up its retries by then, and more requests
/// only cost time.
const LONGEST_ASKING: Duration = Duration::from_secs(120);

/// Returns the variants of a case. There are none if the servers cannot have it.
pub fn variants(case: CaseName, probe: &Probe, assumed: &Assumed) -> Vec<Variant> {
    let after_grant = probe.granted + probe.lead().min(probe.hold / 2);
    let worst = probe.latest_renewal().map_or(after_grant, |moment| moment.at);
    let has_two_writes = probe.scenario.shop.buyer.orders != Shop::default().buyer.orders;
    let behaviour = behaviour(&probe.scenario);
    let has_keepalives = !behaviour.keepalives.is_empty();
    let moments = match case {
        // An order with two writes is half done.
        CaseName::HolderKilled | CaseName::HolderHostLost if has_two_writes => {
            vec![after_grant, probe.write.at + AFTER_WRITE]
        }
        // A server that sends its grant again sends no keepalives.
        CaseName::HolderHostLost if has_keepalives => {
            probe.reply.iter().map(|reply| reply.at).chain([after_grant]).collect()
        }
        // The most of the lease is left.
        CaseName::HolderKilled | CaseName::HolderHostLost | CaseName::ReplicaBehind => {
            vec![after_grant]
        }
        // A release that is lost can leave the lock taken.
        CaseName::MasterDies | CaseName::ServerKilled | CaseName::ServerPowerLoss => {
            vec![worst, probe.write.at]
        }
        // Two masters do most harm if the lock is free when they part.
        CaseName::PlannedFailover | CaseName::MasterCutOff if !probe.scenario.lock.is_role() => {
            vec![worst, probe.released + AFTER_RELEASE]
        }
        // The holder has read the stock, and the rival waits.
        CaseName::ConnectionReset => vec![after_grant],
        _ => vec![worst],
    };
    let servers = probe.scenario.backend.as_ref().zip(probe.master.as_ref());
    let at_moment = |at| match (case, servers) {
        (CaseName::HolderKilled | CaseName::HolderHostLost, _) => {
            let dies = death(case == CaseName::HolderKilled, &probe.holder);
            vec![variant(probe, at, Duration::ZERO, vec![fault(at, None, dies)])]
        }
        (CaseName::ConnectionReset, _) => {
            let reset = fault(at, None, Action::DropConnection(probe.sides()));
            // A server that expires its locks does not look at connections. Its simulated clients lose their next
            // command after a reset, where ioredis connects again at once, so the case would blame sound locks.
            let applies =
                servers.is_some() && probe.scenario.lock.is_lock() && !behaviour.expires_locks;
            Vec::from_iter(applies.then(|| variant(probe, at, Duration::ZERO, vec![reset])))
        }
        (_, Some((backend, master))) => {
            Servers { probe, assumed, backend, master, at }.variants(case)
        }
        (_, None) => Vec::new(),
    };
    let mut all: Vec<Variant> = moments.into_iter().flat_map(at_moment).collect();
    // A rival that has met the dead server may wait for a time-out. One that comes later gets through at once.
    let holds_on = probe.scenario.lock.is_role();
    let is_held =
        |it: &&Variant| it.over > it.at && (it.is_busy || holds_on || it.back < probe.write.at);
    let late = all.iter().filter(is_held);
    let late: Vec<Variant> =
        late.map(|it| Variant { rivals: it.back, is_late: true, ..it.clone() }).collect();
    // A cluster may notice the loss of a master half a time-out later. Until then it sends the rival to that master.
    let is_replaced =
        matches!(case, CaseName::MasterDies | CaseName::ReplicaBehind | CaseName::MasterCutOff);
    let later = late.iter().filter(|_| behaviour.is_sharded && is_replaced);
    let later = later.map(|it| Variant { rivals: it.back + (it.back - it.at) / 3, ..it.clone() });
    let later: Vec<Variant> = later.filter(|it| it.is_busy || it.rivals < probe.write.at).collect();
    // Servers that replace each other need some seconds after an outage. A rival that asks seldom would miss the rest of
    // the hold.
    let is_seldom = times::round(&probe.scenario) > SETTLED && case == CaseName::LongOutage;
    let settled = late.iter().filter(|it| is_seldom && it.back + SETTLED < probe.write.at);
    let settled: Vec<Variant> =
        settled.map(|it| Variant { rivals: it.back + SETTLED, ..it.clone() }).collect();
    all.extend(late.into_iter().chain(later).chain(settled));
    // Between two ticks of a job, all nodes may keep a connection to a server that has forgotten it.
    let restarts = matches!(case, CaseName::ServerKilled | CaseName::ServerPowerLoss);
    // A rival that checks in at the same time as the holder meets the same restart, and then judges no other node.
    if restarts && probe.scenario.lock.judges_others() {
        let half = times::lease_in_reach(&probe.scenario).unwrap_or_default() / 2;
        let rivals = worst.saturating_sub(half).max(probe.granted + probe.lead());
        all.extend(at_moment(worst).into_iter().map(|it| Variant { rivals, ..it }));
    }
    // The answer to a release is lost. The holder may wait for ever, or send the release again when another client has the lock.
    if case == CaseName::ServerPowerLoss && !holds_on {
        let freed = at_first("freed", None, Duration::ZERO);
        all.extend(at_moment(probe.released).into_iter().take(1).map(|mut it| {
            it.faults.iter_mut().for_each(|fault| fault.start = freed.clone());
            Variant { detail: format!("{} at a release", it.detail), ..it }
        }));
    }
    if restarts && !times::every(&probe.scenario).is_zero() {
        let between = at_moment(probe.released + SECOND / 10);
        all.extend(between.into_iter().map(|it| Variant { rivals: Duration::ZERO, ..it }));
    }
    all
}

fn variant(probe: &Probe, at: Duration, length: Duration, faults: Vec<Fault>) -> Variant {
    Variant::new(faults, at, length, if probe.rival_waits() { probe.granted } else { at })
}

/// Returns the longest outage that counts as a restart, if it is longer than [`RESTARTS`]. A longer one is the case
/// `long-outage`, which the user may rule out.
pub fn longest_restart(lease: Duration) -> Option<Duration> {
    Some(lease - lease / 20).filter(|longest| *longest > RESTARTS[1])
}

pub fn death(is_process: bool, node: &str) -> Action {
    let node = node.to_owned();
    if is_process { Action::Crash { node } } else { Action::PowerLoss { node } }
}

/// The servers of a lock at one moment.
struct Servers<'p> {
    probe: &'p Probe,
    assumed: &'p Assumed,
    backend: &'p Backend,
    master: &'p String,
    at: Duration,
}

impl Servers<'_> {
    fn variants(&self, case: CaseName) -> Vec<Variant> {
        let has_replicas = self.backend.replicas() > 0;
        let is_replaceable = self.backend.can_replace_master();
        match case {
            CaseName::PlannedFailover => self.planned_failover(),
            CaseName::MasterDies if is_replaceable => {
                vec![self.replaced(vec![fault(self.at, None, death(false, self.master))])]
            }
            CaseName::ReplicaBehind if has_replicas => LAGS.map(|lag| self.behind(lag)).to_vec(),
            CaseName::MasterCutOff if is_replaceable => self.cut_off(),
            CaseName::ServerKilled | CaseName::ServerPowerLoss => {
                let mut groups = vec![vec![self.master.clone()], self.probe.quorum()];
                groups.extend(self.backend.is_majority().then(|| self.backend.server_names()));
                groups.dedup();
                let is_process = case == CaseName::ServerKilled;
                let down =
                    |group: &Vec<String>| RESTARTS.map(|time| self.down(group, is_process, time));
                let mut all: Vec<Variant> = groups.iter().flat_map(down).collect();
                let lease = times::lease_in_reach(&self.probe.scenario).unwrap_or_default();
                let is_at_renewal = self.probe.renews() && self.at < self.probe.write.at;
                let longest = longest_restart(lease).filter(|_| is_at_renewal);
                all.extend(longest.map(|it| self.down(&self.probe.quorum(), is_process, it)));
                all
            }
            CaseName::LongOutage => {
                let lease = times::lease_in_reach(&self.probe.scenario).unwrap_or(USUAL_OUTAGE);
                let group =
                    if has_replicas { self.backend.server_names() } else { self.probe.quorum() };
                let is_busy = self.probe.rival_waits();
                let down = |length| Variant { is_busy, ..self.down(&group, true, length) };
                let mut all = [lease + lease / 2, 2 * lease + 10 * SECOND].map(down).to_vec();
                let lock = &self.probe.scenario.lock;
                // Only one more rival shows the harm.
                if lock.late_request_harms() {
                    all.push(Variant { has_more_rivals: true, ..down(lease + lease / 2) });
                }
                if lock.judges_others() {
                    all.push(self.with_slow_holder(down(2 * lease + 10 * SECOND)));
                }
                // A client that doubles its waits is late only if the outage ends just after one of its tries.
                let most = self.probe.scenario.shop.lock_use.session_end.max_reconnect_wait;
                if most.is_some_and(|most| most >= lease / 2) {
                    all.extend((4..=9).map(|halves| down(lease / 2 * halves)));
                }
                all
            }
            _ => Vec::new(),
        }
    }

    /// Lets each request of the holder take longer during an outage, so that a rival is back before it.
    fn with_slow_holder(&self, mut outage: Variant) -> Variant {
        let groups =
            Groups { one: vec![self.probe.holder.clone()], other: self.backend.server_names() };
        let slow = Action::Delay { groups, by: Duration::from_millis(5) };
        outage.faults.push(fault(outage.at, Some(outage.over - outage.at), slow));
        outage
    }

    /// Returns the servers and watchers besides the master.
    fn others(&self) -> Vec<String> {
        let all = self.backend.server_names().into_iter().chain(self.backend.watcher_names());
        all.filter(|server| server != self.master).collect()
    }

    /// Returns the operator's command that replaces the master.
    fn failover(&self, at: Duration) -> Option<Fault> {
        let place = self.backend.server_names().iter().position(|it| it == self.master)?;
        let node = self.backend.failover_targets().into_iter().cycle().nth(place)?;
        Some(fault(at, None, Action::Failover { node }))
    }

    fn planned_failover(&self) -> Vec<Variant> {
        let Some(failover) = self.failover(self.at) else { return Vec::new() };
        // The old master may grant locks for 10 s more. A client that starts then finds the new one.
        let early =
            Variant { is_busy: true, ..variant(self.probe, self.at, 12 * SECOND, vec![failover]) };
        if self.at < self.probe.released {
            return vec![Variant { back: self.at + 2 * SECOND, ..early }];
        }
        // The lock is free while the replica takes over. Then the holder comes back to the old master, and a
        // rival starts when the watchers name the new one.
        let (idle, back) = (Some((SECOND * 4 / 10, SECOND * 8 / 10)), self.at + 8 * SECOND);
        vec![Variant { idle, back, ..early }]
    }

    /// Returns a variant in which the master is gone until another server replaces it.
    fn replaced(&self, mut faults: Vec<Fault>) -> Variant {
        let by_itself = self.backend.replaces_after();
        if by_itself.is_none() {
            faults.extend(self.failover(self.at + OPERATOR_ACTS_AFTER));
        }
        let after = by_itself.unwrap_or(OPERATOR_ACTS_AFTER);
        // The election takes a few seconds more.
        let back = self.at + after + after / 10 + 3 * SECOND;
        Variant { back, ..variant(self.probe, self.at, after + after / 2 + 3 * SECOND, faults) }
    }

    fn behind(&self, lag: Duration) -> Variant {
        let replicas = self.backend.server_names().split_off(self.backend.masters());
        let groups = Groups { one: vec![self.master.clone()], other: replicas };
        let delay = Action::Delay { groups, by: lag };
        let begins = self.probe.due.saturating_sub(SECOND / 2);
        // A client that waits for a replica gets its grant later than the probe did.
        let granted = at_first("acquired", None, Duration::ZERO);
        let dies = Fault { start: granted, length: None, action: death(false, self.master) };
        let faults = vec![fault(begins, Some(3 * lag + SECOND), delay), dies];
        let detail = format!("a lag of {}", about(millis(lag)));
        Variant { detail, ..self.replaced(faults) }
    }

    fn cut_off(&self) -> Vec<Variant> {
        let replaced = self.replaced(Vec::new());
        // A new leader gives each session its whole time-out again. A holder that does not hear of its loss then does
        // harm only if the rival can finish its work.
        let behaviour = self.backend.behaviour();
        let rival_works = times::round(&self.probe.scenario) + self.probe.hold;
        let session =
            self.probe.scenario.granted_lease().filter(|_| behaviour.leader_event.is_some());
        let session = session.map(|session| session + rival_works).unwrap_or_default();
        let length = replaced.over - self.at + 10 * SECOND + session;
        let (master, holder) = (self.master.clone(), self.probe.holder.clone());
        let rest = [self.others(), self.probe.rivals()].concat();
        let with_holder = Groups { one: vec![master.clone(), holder.clone()], other: rest.clone() };
        let alone = Groups { one: vec![master], other: [rest, vec![holder]].concat() };
        let cut = |(groups, detail, is_busy): (Groups, &str, bool)| {
            let mut faults = replaced.faults.clone();
            faults.insert(0, fault(self.at, Some(length), Action::Partition(groups)));
            let (detail, back) = (detail.to_owned(), replaced.back);
            Variant { is_busy, detail, back, ..variant(self.probe, self.at, length, faults) }
        };
        let with_holder = cut((with_holder, "the holder stays with the master", true));
        if self.at < self.probe.released {
            return vec![with_holder, cut((alone, "", false))];
        }
        // A cluster's master grants locks until its node time-out. A brief hold reaches into the time of the new master
        // only if it begins just then.
        let is_brief = |time_out: &Duration| (SECOND..2 * *time_out).contains(&self.probe.hold);
        let last = self.backend.replaces_after().filter(|_| behaviour.is_sharded).filter(is_brief);
        let idle = last.map(|time_out| time_out - time_out / 10);
        let last = idle.map(|idle| Variant { idle: Some((idle, idle)), ..with_holder.clone() });
        let same_token = self.with_same_token(&with_holder);
        [with_holder].into_iter().chain(last).chain(same_token).collect()
    }

    /// Lets the holder stop with a token that only the old master knows. The new master gives the same token out again,
    /// so a store that checks tokens takes both writes.
    fn with_same_token(&self, cut: &Variant) -> Option<Variant> {
        let has_tokens = self.probe.scenario.shop.fencing != Fencing::Off;
        if !has_tokens || !self.backend.behaviour().expires_locks || self.backend.replicas() == 0 {
            return None;
        }
        let at = self.probe.scenario.opens_after().checked_sub(MASTER_BACK)?;
        let (node, length) = (self.probe.holder.clone(), cut.over - at + MASTER_BACK);
        let start = at_first("stock-seen", Some(&node), Duration::ZERO);
        let stop = length.min(self.assumed.limits.pause.unwrap_or(Duration::MAX));
        let pause = Fault { start, length: Some(stop), action: Action::Pause { node } };
        // A master that has just started knows no replica, so a new client may wait for none.
        let restart = fault(at + RESTARTS[0], Some(RESTARTS[0]), death(true, self.master));
        let restarts = !self.assumed.never.contains(&CaseName::ServerKilled);
        let mut faults = vec![fault(at, Some(length), cut.faults.first()?.action.clone())];
        faults.extend((!stop.is_zero()).then_some(pause));
        faults.extend(restarts.then_some(restart));
        let detail =
            if restarts { "it restarts, and the holder pauses" } else { "the holder pauses" };
        let (detail, over) = (detail.to_owned(), self.probe.granted + length + MASTER_BACK);
        let rivals = cut.back - (cut.at - at);
        Some(Variant { faults, over, rivals, detail, is_late: true, is_busy: false, ..cut.clone() })
    }

    fn down(&self, group: &[String], is_process: bool, length: Duration) -> Variant {
        let dies = |server: &String| fault(self.at, Some(length), death(is_process, server));
        let all = self.backend.server_names().len();
        let servers =
            if group.len() > 1 { format!("{} of {all} ", group.len()) } else { String::new() };
        let detail = format!("{servers}down for {}", about(millis(length)));
        let outage = variant(self.probe, self.at, length, group.iter().map(dies).collect());
        let late = outage.over.saturating_sub(LONGEST_ASKING);
        let rivals = if self.probe.rival_waits() { outage.rivals } else { outage.rivals.max(late) };
        Variant { detail, rivals, ..outage }
    }
}
