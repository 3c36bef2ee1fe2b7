//! Runs the faults that have no size, under the names that `check` has for them.

use std::time::Duration;

use fencepost_faults::{Action, Fault, Groups, Start};
use fencepost_models::note::Note;

use super::name::{CaseName, RESTARTS, death, longest_restart};
use super::probe::{Experiment, Probe, Runs};
use super::sizes::{Step, unrepeated};
use crate::check::parts::{SizedFault, about, fault, millis, result};
use crate::check::{Assumed, Case};
use crate::judge::{self, HoldEnd, Level};
use crate::scenario::Backend;
use crate::trial::bounds::RECOVERY;
use crate::trial::scheduler::Targets;
use crate::trial::supervised::TICK;
use crate::trial::{Trial, TrialError, Trouble};
use crate::world::SimTime;

/// Sentinel's old master grants locks for 10 s after a failover, and the copies have to work for longer.
const FAILOVER: Duration = Duration::from_secs(15);

/// The Sentinels name the new master within this time.
const NEW_MASTER_KNOWN: Duration = Duration::from_secs(4);

/// One way in which a case happens.
struct Variant {
    faults: Vec<Fault>,
    /// When the servers can grant the lock to another copy again.
    back: Duration,
    /// When the case is over.
    over: Duration,
    /// The difference from the other variants of its case. It may be empty.
    detail: String,
}

pub fn no_fault(calm: &Trial, probe: Option<&Probe>, hold: Duration) -> Case {
    let mut case = Case::new(CaseName::NoFault.row(), hold);
    add(&mut case, calm, "");
    // The probe lasts for whole holds, however long they are.
    let kinds: Vec<_> = probe.iter().flat_map(|probe| probe.kinds.iter().copied()).collect();
    if Level::of(kinds.iter().copied()) > case.level {
        case.cause = Some(format!("ordinary operation {}", result(&kinds)));
        (case.level, case.sentence.1) = (Level::of(kinds.iter().copied()), result(&kinds));
        case.kinds = kinds;
    }
    case
}

/// Runs a case. `None` if the servers cannot have it.
pub fn case(
    runs: &Runs<'_>,
    probe: &Probe,
    name: CaseName,
    assumed: &Assumed,
) -> Result<Option<Case>, TrialError> {
    let mut case = Case::new(name.row(), probe.hold);
    let scheduled = match name {
        CaseName::PlannedFailover => Some(Trouble::Failover),
        CaseName::MasterDies => Some(Trouble::MasterDies),
        CaseName::ReplicaBehind => Some(Trouble::MasterDiesReplicaBehind),
        _ => None,
    };
    let mut why = None;
    if let Some(trouble) = scheduled {
        if !trouble.fits(runs.backend()) {
            return Ok(None);
        }
        let trial = probe.scheduled(
            runs,
            trouble,
            if trouble == Trouble::Failover { probe.stock_for(FAILOVER) } else { 0 },
        )?;
        add(&mut case, &trial, "");
        why = trial.doubts.first().map(|it| format!("{} {}", it.cause, it.next_step));
    }
    let variants = variants(name, probe, runs.backend(), assumed);
    for Variant { faults, back, over, detail } in &variants {
        let patience = probe.expiry.until_taken() + RECOVERY + 2 * probe.hold;
        let has_two_masters = matches!(name, CaseName::MasterCutOff | CaseName::PlannedFailover);
        let stock = if has_two_masters { probe.stock_for(*over - probe.granted) } else { 0 };
        let Some(trial) =
            probe.run(runs, Experiment { faults: faults.clone(), over: *over, patience, stock })?
        else {
            why = Some(unrepeated().cause);
            continue;
        };
        add(&mut case, &trial, detail);
        if name == CaseName::AllLimits && trial.is_exposed {
            why = Some("a copy worked on after its lease had ended, and no other copy happened to have the lock".to_owned());
        }
        why = why.or_else(|| lack_of_work(&trial, SimTime::after(*back)));
    }
    Ok((scheduled.is_some() || !variants.is_empty()).then(|| case.not_judged(why)))
}

/// Says why no copy has worked with the lock from this time on, if none has.
fn lack_of_work(trial: &Trial, back: SimTime) -> Option<String> {
    let history = &trial.outcome.run.history;
    let is_order = |note: &_| matches!(note, &Note::OrderPlaced { .. });
    let has_worked = match trial.outcome.verdict.books.sold {
        0 => judge::holds(history).iter().any(|hold| hold.from >= back),
        _ => history
            .records()
            .iter()
            .any(|it| it.at >= back && history.note_of(it).is_some_and(is_order)),
    };
    let has_death = trial.copies.iter().any(|copy| copy.failed);
    (!has_worked).then(|| match has_death {
        true => "copies ended with an error, and none worked with the lock afterwards".to_owned(),
        false => "no copy worked with the lock afterwards: raise `--stock`, or let a copy work for longer".to_owned(),
    })
}

/// Keeps the result of a run if it is the worst so far.
fn add(case: &mut Case, trial: &Trial, detail: &str) {
    let verdict = &trial.outcome.verdict;
    let kinds: Vec<_> = verdict.kinds().into_iter().collect();
    let level = Level::of(kinds.iter().copied());
    if level > case.level {
        let first = verdict.violations.iter().find(|it| Level::of([it.kind]) == level);
        let lead = if detail.is_empty() { String::new() } else { format!("{detail}: ") };
        case.cause = first.map(|it| lead + &it.detail);
        (case.level, case.sentence.1) = (level, result(&kinds));
    }
    case.kinds.extend(kinds);
    let history = &trial.outcome.run.history;
    let Some(began) = trial.outcome.run.faults.iter().filter_map(|it| it.began_at).max() else {
        return;
    };
    let holds = judge::holds(history);
    let next = holds.iter().map(|hold| hold.from).find(|from| *from > began);
    let until = next.unwrap_or(history.end());
    let worked = holds.iter().filter(|hold| hold.ended_by != HoldEnd::Died && hold.from <= began);
    let since = worked.map(|hold| hold.until.min(until)).fold(began, SimTime::max);
    let blocked_ms = millis(until.saturating_since(since));
    if blocked_ms > case.blocked_ms {
        (case.blocked_ms, case.stays_blocked) = (blocked_ms, next.is_none());
    }
}

fn variants(name: CaseName, probe: &Probe, backend: &Backend, assumed: &Assumed) -> Vec<Variant> {
    let worst = probe.early_renewal().unwrap_or(probe.granted + TICK);
    let servers = &probe.targets.with_data;
    let master = vec![probe.master.clone()];
    let mut quorum = servers.clone();
    quorum.sort_by_key(|server| *server != probe.master);
    quorum.truncate(if backend.replicas() > 0 { 1 } else { servers.len() / 2 + 1 });
    let down_at = |at, group: &Vec<String>, is_process, length: Duration| {
        let faults =
            group.iter().map(|node| fault(at, Some(length), death(is_process, node))).collect();
        let part = if group.len() > 1 {
            format!("{} of {} ", group.len(), servers.len())
        } else {
            String::new()
        };
        // The other servers may go on granting the lock meanwhile.
        let back = if group.len() < quorum.len() { at } else { at + length };
        Variant {
            faults,
            back,
            over: at + length,
            detail: format!("{part}down for {}", about(millis(length))),
        }
    };
    let down = |group: &Vec<String>, is_process, length| down_at(worst, group, is_process, length);
    match name {
        CaseName::HolderKilled | CaseName::HolderHostLost => {
            let action = death(name == CaseName::HolderKilled, &probe.holder);
            // At the grant, the most of the lease is left. Later, the holder may have done half of its writes.
            let mut moments = vec![probe.granted + TICK];
            moments.extend(
                probe.before_write().into_iter().filter(|_| probe.late_order(TICK).is_none()),
            );
            let at = |at| Variant {
                faults: vec![fault(at, None, action.clone())],
                back: at,
                over: at,
                detail: String::new(),
            };
            moments.into_iter().map(at).collect()
        }
        CaseName::ConnectionReset => {
            let at = probe.granted + TICK;
            let faults = vec![fault(at, None, Action::DropConnection(probe.sides()))];
            vec![Variant { faults, back: at, over: at, detail: String::new() }]
        }
        CaseName::ServerKilled | CaseName::ServerPowerLoss => {
            let mut groups = vec![master, quorum.clone()];
            groups.dedup();
            let is_process = name == CaseName::ServerKilled;
            let all =
                groups.iter().flat_map(|group| RESTARTS.map(|it| down(group, is_process, it)));
            // A holder that meets the dead server may stop. Between two renewals it notices nothing.
            let unnoticed = [probe.granted + TICK].into_iter().chain(probe.after_last_renewal());
            let unnoticed = unnoticed.map(|at| {
                let outage = down_at(at, &quorum, is_process, RESTARTS[0]);
                with_new_rivals(outage, probe, at, RESTARTS[0] + TICK)
            });
            let longest = longest_restart(probe.expiry.enough());
            let longest = probe.renewal().and(longest).map(|it| down(&quorum, is_process, it));
            all.chain(unnoticed).chain(longest).collect()
        }
        CaseName::LongOutage => {
            let group = if backend.replicas() > 0 { servers } else { &quorum };
            let lease = probe.expiry.enough();
            [lease + lease / 2, probe.expiry.until_taken().max(2 * lease)]
                .map(|length| down(group, true, length))
                .into()
        }
        CaseName::PlannedFailover => planned_failover(probe).into_iter().collect(),
        CaseName::MasterCutOff if Trouble::MasterDies.fits(backend) => {
            vec![cut_off(probe, backend, worst)]
        }
        CaseName::AllLimits => {
            let mut all = all_limits(probe, assumed);
            all.extend(with_slow_holder(probe, backend, assumed));
            all
        }
        _ => Vec::new(),
    }
}

/// Stops the other copies at the fault, and starts them again. A copy that has waited may sleep through the rest of the
/// hold, or stay with an old master.
fn with_new_rivals(mut variant: Variant, probe: &Probe, at: Duration, after: Duration) -> Variant {
    let restart = |rival: &String| fault(at, Some(after), death(true, rival));
    variant.faults.extend(probe.rivals.iter().map(restart));
    Variant { detail: variant.detail + ", then a new copy asks", ..variant }
}

/// The holder stays with the old master, and a new copy finds the new one.
fn planned_failover(probe: &Probe) -> Option<Variant> {
    let Targets { with_data, failover_targets, .. } = &probe.targets;
    let place = with_data.iter().position(|it| *it == probe.master)?;
    let node = failover_targets.iter().cycle().nth(place)?.clone();
    let at = probe.granted + TICK;
    let (faults, detail) = (vec![fault(at, None, Action::Failover { node })], "a failover".into());
    let failover = Variant { faults, back: at, over: at + FAILOVER, detail };
    Some(with_new_rivals(failover, probe, at, NEW_MASTER_KNOWN))
}

/// The holder stays with the master, and the other copies with the servers that replace it.
fn cut_off(probe: &Probe, backend: &Backend, at: Duration) -> Variant {
    let replaced = backend.replaces_after().unwrap_or(RECOVERY);
    let length = replaced + replaced / 2 + probe.expiry.until_taken();
    let servers = probe.targets.servers.iter().filter(|server| **server != probe.master);
    let groups = Groups {
        one: vec![probe.master.clone(), probe.holder.clone()],
        other: servers.chain(&probe.rivals).cloned().collect(),
    };
    let faults = vec![fault(at, Some(length), Action::Partition(groups))];
    Variant {
        faults,
        back: at + replaced,
        over: at + length,
        detail: "the holder stays with the master".to_owned(),
    }
}

/// A clock steps, the holder stops, and then its renewal and its write are late. All of them use up the same lease.
fn all_limits(probe: &Probe, assumed: &Assumed) -> Vec<Variant> {
    let sizes = SizedFault::ALL.map(|kind| assumed.limit(kind).unwrap_or_default());
    let [pause, cut, clock, late] = sizes;
    if sizes.iter().filter(|size| !size.is_zero()).count() < 2 {
        return Vec::new();
    }
    let renewal = probe.renewal().map(|at| at - TICK);
    let moments = probe.before_write().into_iter().take(1).chain(renewal);
    let steps = &Step::ALL[..if clock.is_zero() { 1 } else { Step::ALL.len() }];
    let variant = |at: Duration, step: &Step| {
        let (mut delays, stop) = slow_holder(probe, at, (pause, late));
        let cut_off = fault(at + stop, Some(cut), Action::Partition(probe.sides()));
        delays.extend((!cut.is_zero()).then_some(cut_off));
        let faults =
            step.faults(probe, at.max(probe.granted), clock).into_iter().chain(delays).collect();
        let over = probe.granted + probe.hold + pause + late + 2 * cut;
        Variant { faults, back: at, over, detail: String::new() }
    };
    let plain = moments.flat_map(|at| steps.iter().map(move |step| variant(at, step)));
    // The cut comes first and takes a renewal away. The holder then writes before it learns of that.
    let early = probe.early_renewal().filter(|_| !cut.is_zero());
    let early = early.zip(probe.before_write().first().copied()).filter(|(cut, write)| cut < write);
    let cut_first = early.into_iter().flat_map(|(begin, write)| {
        steps.iter().map(move |step| {
            let mut variant = variant(write, step);
            variant.faults.retain(|it| !matches!(it.action, Action::Partition(_)));
            variant.faults.push(fault(begin, Some(cut), Action::Partition(probe.sides())));
            variant
        })
    });
    plain.chain(cut_first).collect()
}

/// Restarts the servers while the holder stops before its write and the write is late. A lock that a server forgets does
/// harm only if the holder has not finished by then.
fn with_slow_holder(probe: &Probe, backend: &Backend, assumed: &Assumed) -> Vec<Variant> {
    let [pause, late] =
        [SizedFault::Pause, SizedFault::LateWrite].map(|it| assumed.limit(it).unwrap_or_default());
    let write = probe.before_write().first().copied().filter(|_| !(pause + late).is_zero());
    let Some(write) = write else { return Vec::new() };
    let slow: Vec<Fault> = slow_holder(probe, write, (pause, late)).0;
    let names = [CaseName::ServerKilled, CaseName::ServerPowerLoss];
    let names = names.into_iter().filter(|name| !assumed.never.contains(name.as_str()));
    let all = names.flat_map(|name| {
        variants(name, probe, backend, assumed).into_iter().map(move |it| (name, it))
    });
    let is_in_time = |it: &Variant| {
        it.faults
            .iter()
            .all(|fault| matches!(fault.start, Start::At(at) if at <= write + pause + late))
    };
    let slowed = |(name, it): (CaseName, Variant)| Variant {
        faults: [it.faults, slow.clone()].concat(),
        over: it.over.max(probe.granted + probe.hold + pause + late),
        detail: format!("{}, while the holder is slow", name.row().in_words),
        ..it
    };
    all.filter(|(_, it)| is_in_time(it)).map(slowed).collect()
}

/// Returns the faults that stop the holder and delay its write, and how long it stops.
fn slow_holder(
    probe: &Probe,
    at: Duration,
    (pause, late): (Duration, Duration),
) -> (Vec<Fault>, Duration) {
    let order = probe.late_order(pause + late);
    // Without the shop, a late write is a longer pause.
    let stop = if order.is_some() { pause } else { pause + late };
    let faults = [probe.pause(at, stop)].into_iter().chain(order);
    (faults.filter(|it| it.length != Some(Duration::ZERO)).collect(), stop)
}
