//! Runs the lock without any fault.

use std::time::Duration;

use fencepost_product::Need;
use fencepost_world::judge::Level;

use super::Field;
use super::case::Worst;
use crate::attempt::Attempt;
use crate::base::AT_ONCE;
use crate::choice::Conditions;
use crate::spot::Spot;
use crate::table::NO_FAULT;

/// Clients come seldom under this number of seeds. They stay away for up to this many times the bound of a stuck lock.
const SELDOM: u32 = 8;

/// The judge needs several failed orders before it says that a shop sells nothing.
const TURNS: u32 = 8;

/// Lets a rival come at each moment of the user's whole work, and lets all of the user's clients contend.
pub fn worst(field: &Field<'_>, conditions: &Conditions<'_>) -> Worst {
    let (mut worst, facts) = (Worst::default(), field.subject.facts());
    let as_it_is = |it: &mut Attempt<'_>| _ = it.with_each_rival(&it.spot.calm());
    let whole = conditions.watch(conditions.alone(0), 0, &mut worst.tally);
    let mut spots = field.spots(&NO_FAULT, &whole);
    for base in field.bases() {
        let first = base.moments.first().map(|moment| Spot { facts, base, moment, number: 0 });
        spots.extend(field.spots(&NO_FAULT, [base]).pop().or(first));
    }
    worst.sweep(field, &spots, &as_it_is);

    spots.retain(|spot| !spot.base.is_alone());
    let contending = |it: &Attempt<'_>| {
        let mut placed = it.spot.calm();
        let workload = &mut placed.experiment.workload;
        (workload.clients, workload.rivals_come, workload.idle) =
            (facts.clients, workload.opens, Some(AT_ONCE));
        placed
    };
    worst.sweep(field, &spots, &|it| _ = it.with_each_rival(&contending(it)));

    // If holders overlap by themselves, the store may refuse every order. The judge says so only after a long time.
    if worst.level() == Level::Overlaps && facts.has(Need::Fencing) {
        let work = conditions.work;
        let lasts = facts.stuck_after + TURNS * (work + facts.every);
        worst.sweep(field, &spots[..spots.len().min(1)], &|it| {
            let mut placed = contending(it);
            placed.experiment.workload.work = work;
            placed.over += lasts;
            it.with_each_rival(&placed);
        });
    }

    let numbered = spots.iter().cycle().zip(0..u64::from(SELDOM));
    let spots = Vec::from_iter(numbered.map(|(it, number)| Spot { number, ..*it }));
    let seldom = |it: &mut Attempt<'_>, idle, over| {
        let mut placed = it.spot.calm();
        let workload = &mut placed.experiment.workload;
        (workload.seed, workload.idle, placed.over) = (it.spot.number, Some(idle), over);
        it.with_each_rival(&placed);
    };
    // Two holders at once can leave a lock without a lease taken. That shows only if its owner stays away.
    if worst.level() == Level::Overlaps && facts.lease.is_none() && facts.every.is_zero() {
        let away = SELDOM * facts.stuck_after;
        worst.sweep(field, &spots, &|it| seldom(it, (Duration::ZERO, away), away));
    }
    // A server also ends the idle session of a client that has no lock.
    let idle = (facts.longest_silence, facts.longest_silence + 2 * conditions.alone(0).work);
    let ends_idle = facts.has_sessions && !facts.has(Need::Renewal) && !idle.0.is_zero();
    if ends_idle && facts.every.is_zero() && 4 * idle.1 < facts.longest_run {
        worst.sweep(field, &spots, &|it| seldom(it, idle, 2 * idle.1));
    }
    worst
}
