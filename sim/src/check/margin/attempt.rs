//! The ways in which a fault with a size can meet a holder: when it begins, and when a rival comes.

use std::time::Duration;

use fencepost_faults::{Action, Fault, Groups};

use super::SizedFault;
use crate::check::probe::{BURST, Moment, Probe, TRIP, at_first, behaviour, fault, time};
use crate::check::times;
use crate::judge::{Hold, holds};
use crate::scenario::{Outcome, Scenario, Shop};
use crate::world::RETRANSMISSION_TIMEOUT;

/// The first size lies this far above the expected margin.
const ABOVE: Duration = Duration::from_millis(15);

/// A client has given up a server after this time. Linux gives up after 127 s.
const LONGEST_CONNECT: Duration = Duration::from_secs(130);
/// TCP doubles its wait so many times before it reaches the longest one.
const RESENDS: u32 = 11;
const SECOND: Duration = Duration::from_secs(1);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Target {
    PausedHolder,
    /// The other node is late for the tick of a job.
    PausedRival,
    CutHolder,
    /// The grant itself comes late, with a part of its lease used.
    CutGrant,
    /// The rival cannot reach the server that has the lock, and asks another one.
    CutRival,
    /// The rival stops while it connects to that server, and then asks another one.
    PausedNewRival,
    ServerAhead,
    RivalAhead,
    RivalBehind,
    /// The clock is corrected while the other node sleeps until its tick. So that node wakes at a wrong time.
    RivalWasAhead,
    RivalWasBehind,
    HolderBehind,
    Write,
}

impl Target {
    /// Returns the fault as the subject of a sentence. The size follows it.
    pub const fn in_words(self) -> &'static str {
        match self {
            Self::PausedHolder | Self::PausedRival | Self::PausedNewRival => "a process pause of",
            Self::CutHolder | Self::CutGrant | Self::CutRival => "a network cut of",
            Self::ServerAhead => "a server's clock step of",
            Self::RivalAhead => "a client's clock that is ahead by",
            Self::RivalBehind | Self::HolderBehind => "a client's clock that is behind by",
            Self::RivalWasAhead | Self::RivalWasBehind => "a client's clock that is corrected by",
            Self::Write => "a write that is late by",
        }
    }
}

/// When the rival asks for the lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Rival {
    /// At the same tick as the holder.
    Together,
    /// As soon as the holder has the lock.
    Early,
    /// When the lease ends.
    AtExpiry,
    /// Just before the fault ends, or just after the step of a clock.
    AtEnd,
    /// Just before this time, at which a late grant arrives.
    Before(Duration),
}

/// One way to try a fault.
#[derive(Clone, Copy, Debug)]
pub struct Attempt<'p> {
    pub probe: &'p Probe,
    moment: Moment,
    pub target: Target,
    rival: Rival,
    /// Whether this is a cut at a grant, of a holder whose lease has begun before that grant.
    pub has_older_lease: bool,
}

/// Returns the attempts of a fault at one moment.
pub fn attempts(kind: SizedFault, probe: &Probe, moment: Moment) -> Vec<Attempt<'_>> {
    use Rival::{AtEnd, AtExpiry, Early, Together};
    let scenario = &probe.scenario;
    let (is_write, is_job) = (moment == probe.write, scenario.shop.lock_use.job.is_some());
    let has_servers = !probe.quorum().is_empty();
    let first = match times::lease_in_reach(scenario) {
        Some(_) if !probe.rival_waits() => AtExpiry,
        _ => Early,
    };
    let mut all = Vec::new();
    let mut add = |when: bool, target, rival, moment| {
        all.extend(when.then_some(Attempt {
            probe,
            moment,
            target,
            rival,
            has_older_lease: false,
        }));
    };
    match kind {
        SizedFault::Pause | SizedFault::LateWrite => {
            let is_pause = kind == SizedFault::Pause;
            let target = if is_pause { Target::PausedHolder } else { Target::Write };
            let applies = is_pause || is_write;
            add(applies && (first == AtExpiry || probe.rival_waits()), target, first, moment);
            add(applies && !is_job, target, AtEnd, moment);
            add(is_pause && is_job && is_write, Target::PausedRival, Together, moment);
        }
        SizedFault::Cut => {
            add(has_servers, Target::CutHolder, first, moment);
            if let Some(reply) = probe.reply.filter(|_| is_write && has_servers) {
                add(times::grant_in_reach(scenario).is_some(), Target::CutGrant, first, reply);
            }
        }
        SizedFault::Clock => {
            for target in [Target::ServerAhead, Target::RivalAhead, Target::HolderBehind] {
                let applies = has_servers || target != Target::ServerAhead;
                add(applies && !is_job, target, AtEnd, moment);
                add(applies && probe.rival_waits(), target, Early, moment);
            }
            for target in [
                Target::RivalAhead,
                Target::RivalBehind,
                Target::RivalWasAhead,
                Target::RivalWasBehind,
            ] {
                add(is_job && is_write, target, Together, moment);
            }
        }
    }
    all
}

impl<'p> Attempt<'p> {
    /// Returns a fault that keeps the rivals from the master. A quorum grants as one, but a replica may grant by itself.
    pub fn of_rival(kind: SizedFault, probe: &'p Probe) -> Option<Self> {
        probe.scenario.backend.as_ref().filter(|it| it.replicas() > 0)?;
        let target = match kind {
            SizedFault::Cut => Target::CutRival,
            // Only such a server limits the time for a login.
            SizedFault::Pause if !behaviour(&probe.scenario).expires_locks => {
                Target::PausedNewRival
            }
            _ => return None,
        };
        Some(Self {
            probe,
            moment: probe.write,
            target,
            rival: Rival::Early,
            has_older_lease: false,
        })
    }

    /// Returns a cut at the grant of a holder whose lease has begun earlier.
    pub fn with_older_lease(probe: &'p Probe) -> Option<Self> {
        let (target, rival) = (Target::CutGrant, Rival::Early);
        Some(Self { probe, moment: probe.reply?, target, rival, has_older_lease: true })
    }

    /// Returns the sizes to try, in ascending order. A lock that survives a large fault may still fail at a smaller
    /// one, since its client gives up after a time-out.
    pub fn sizes(&self, limit: Duration) -> Vec<Duration> {
        let (scenario, hold) = (&self.probe.scenario, self.probe.hold);
        if matches!(self.target, Target::CutRival | Target::PausedNewRival) {
            return vec![LONGEST_CONNECT.min(limit)];
        }
        let mut sizes = Vec::new();
        if self.rival == Rival::Together {
            let every = times::every(scenario);
            sizes.extend([hold + ABOVE, every / 2, every.saturating_sub(SECOND)]);
        } else if let Some(lease) = times::grant_in_reach(scenario) {
            let used = if self.target == Target::CutGrant { hold } else { self.moment.used() };
            let late = if self.rival == Rival::AtEnd { self.probe.lead() } else { Duration::ZERO };
            sizes.push(lease.saturating_sub(used) + ABOVE + late);
            // TCP doubles its wait, and the servers may end the session before or after its lease.
            if self.has_older_lease {
                let tries = (4..RESENDS)
                    .map(|tries| RETRANSMISSION_TIMEOUT * ((1 << tries) - 1) + 3 * ABOVE);
                // The renewal of a holder that has waited comes up to a hold after its grant, and has its own tries.
                let more = if self.probe.waited.is_some() { hold } else { Duration::ZERO };
                let tries = tries.map(|size| size + more.min(size - size / 10));
                sizes.extend(tries.filter(|size| *size < 4 * lease));
            }
            if self.probe.rival_waits() {
                sizes.push(lease + lease / 4 + times::round(scenario) + times::every(scenario));
            }
        }
        if self.target == Target::Write {
            sizes.push(scenario.shop.buyer.store_timeout + ABOVE + self.probe.lead());
        }
        // The rival that comes at the fault's end covers the long faults.
        let is_covered = self.rival == Rival::AtExpiry && self.target != Target::CutHolder;
        if !is_covered && self.target != Target::CutGrant {
            sizes.push(limit);
        }
        sizes.retain(|size| !size.is_zero() && *size <= limit);
        sizes.sort_unstable();
        sizes
    }

    /// Returns the run with a fault of this size. It lasts until holder and rival have written.
    pub fn scenario(&self, size: Duration) -> Scenario {
        let (probe, at) = (self.probe, self.moment.at);
        let scenario = &probe.scenario;
        if matches!(self.target, Target::CutRival | Target::PausedNewRival) {
            return self.with_rival_elsewhere(size);
        }
        let lease = times::lease_in_reach(scenario).unwrap_or_default();
        let is_clock = self.step().is_some();
        let stepped = at.saturating_sub(probe.lead()).max(probe.granted);
        let rivals = match self.rival {
            // The rival's clock has stepped when it works out its first tick.
            Rival::Together => scenario.opens_after() + TRIP,
            Rival::Early => probe.granted + TRIP,
            Rival::AtExpiry => probe.at_expiry(self.moment, lease).max(probe.granted),
            // A first holder that comes back has its connections.
            Rival::Before(arrival) if probe.waited.is_some() => {
                arrival.saturating_sub(probe.lead() / 2 + BURST / 2)
            }
            Rival::Before(arrival) => arrival.saturating_sub(probe.lead()),
            // A rival that began to connect only then would miss a very short hold.
            Rival::AtEnd if is_clock && stepped == probe.granted && !probe.rival_waits() => {
                let asked = probe.reply.map_or(stepped, |reply| reply.renewed);
                stepped.saturating_sub(asked.saturating_sub(scenario.opens_after()))
            }
            Rival::AtEnd if is_clock => stepped,
            Rival::AtEnd => (at + size).saturating_sub(probe.lead()).max(probe.granted),
        };
        let is_role = scenario.lock.is_role();
        let written = match self.target {
            // The store stays within reach, so the holder's write is not late.
            Target::CutHolder if !is_role && !scenario.lock.has_stock() => probe.write.at,
            // TCP may wait as long again before it sends the grant.
            Target::CutGrant => at + 2 * size + probe.hold,
            _ if is_clock => probe.write.at.max(at),
            _ if at < probe.granted => probe.write.at + size,
            _ => probe.write.at.max(at + size),
        };
        probe.with(self.faults(size, stepped), rivals, written + probe.tail())
    }

    /// Returns the run in which the rivals do not reach the holder's server at their start. All clients keep buying, since
    /// the rivals stay with the server that they find.
    fn with_rival_elsewhere(&self, size: Duration) -> Scenario {
        let probe = self.probe;
        let sides = Groups { one: probe.rivals(), other: probe.master.iter().cloned().collect() };
        let while_it_connects = |node: String| {
            let start = at_first("acquiring", Some(&node), Duration::ZERO);
            Fault { start, length: Some(size), action: Action::Pause { node } }
        };
        let faults = match self.target {
            Target::CutRival => vec![fault(probe.granted, Some(size), Action::Partition(sides))],
            _ => probe.rivals().into_iter().map(while_it_connects).collect(),
        };
        let end = probe.granted + size + 3 * probe.tail();
        probe
            .with(faults, probe.granted + TRIP, end)
            .but(|s| s.shop.buyer.browse = Shop::default().buyer.browse)
    }

    /// Returns the attempt whose rival is at work when a late grant arrives, if this run's grant came after its lease.
    /// TCP sends a message again at few times, so only a run shows when it arrives.
    pub fn with_rival_at_grant(&self, outcome: &Outcome) -> Option<Self> {
        let (probe, history) = (self.probe, &outcome.run.history);
        let lease = times::grant_in_reach(&probe.scenario)?;
        let is_job = probe.scenario.shop.lock_use.job.is_some();
        if self.target != Target::CutGrant || is_job || probe.scenario.lock.is_role() {
            return None;
        }
        let own = holds(history).into_iter().find(|it| history.name(it.node) == probe.holder)?;
        // A lease that began before the grant can end at any time.
        let lease = if self.has_older_lease { Duration::ZERO } else { lease };
        let is_late =
            time(own.from) > (self.moment.renewed + lease).max(probe.granted) + probe.lead();
        let arrival = Some(time(own.from)).filter(|_| is_late)?;
        let Rival::Before(aim) = self.rival else {
            return Some(Self { rival: Rival::Before(arrival), ..*self });
        };
        // Short work can be over before the grant arrives, and on a slow network it can begin too late.
        let others = holds(history).into_iter().filter(|it| it.node != own.node);
        let starts = others.map(|it| time(it.from)).filter(|at| *at > self.moment.at);
        let start = starts.min_by_key(|at| at.abs_diff(arrival))?;
        let is_off = start.abs_diff(arrival) > probe.hold / 2;
        let aim = (aim + arrival).checked_sub(start + probe.hold / 4).filter(|_| is_off)?;
        Some(Self { rival: Rival::Before(aim), ..*self })
    }

    /// Whether a write that is late by this size arrived after all holds of its sender.
    pub fn outlasts_holder(&self, size: Duration, outcome: &Outcome) -> bool {
        let (probe, history) = (self.probe, &outcome.run.history);
        let is_over = |it: &Hold| {
            history.name(it.node) != probe.holder || time(it.until) + SECOND < self.moment.at + size
        };
        let is_apart = self.target == Target::Write && !probe.scenario.lock.has_stock();
        is_apart && holds(history).iter().all(is_over)
    }

    /// Returns the nodes whose clock steps, and the direction.
    fn step(&self) -> Option<(Vec<String>, i64)> {
        match self.target {
            Target::ServerAhead => Some((self.probe.clock_servers(), 1)),
            Target::RivalAhead | Target::RivalWasAhead => Some((self.probe.rivals(), 1)),
            Target::RivalBehind | Target::RivalWasBehind => Some((self.probe.rivals(), -1)),
            Target::HolderBehind => Some((vec![self.probe.holder.clone()], -1)),
            _ => None,
        }
    }

    fn faults(&self, size: Duration, stepped: Duration) -> Vec<Fault> {
        let (probe, holder) = (self.probe, self.probe.holder.clone());
        if let Some((nodes, sign)) = self.step() {
            let by_nanos = sign * i64::try_from(size.as_nanos()).unwrap_or(i64::MAX);
            // A client writes its own time into the lock, so its clock is wrong from the start.
            let at = if self.target == Target::ServerAhead { stepped } else { Duration::ZERO };
            let is_corrected =
                matches!(self.target, Target::RivalWasAhead | Target::RivalWasBehind);
            let length = is_corrected.then(|| probe.scenario.opens_after() + ABOVE);
            let step = |node| fault(at, length, Action::ClockJump { node, by_nanos });
            return nodes.into_iter().map(step).collect();
        }
        let during = |action| vec![fault(self.moment.at, Some(size), action)];
        match self.target {
            Target::PausedRival => {
                let at = probe.due.saturating_sub(TRIP);
                let pause = |node| fault(at, Some(size), Action::Pause { node });
                probe.rivals().into_iter().map(pause).collect()
            }
            Target::CutHolder | Target::CutGrant => during(probe.cut()),
            Target::Write => during(probe.late_write()),
            _ => during(Action::Pause { node: holder }),
        }
    }
}
