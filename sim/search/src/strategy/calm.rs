//! Runs the lock without any fault.
//!
//! For example, 40 s of work under a lease of 30 s needs no fault: a rival gets the lock while the
//! holder still works. The runs have rivals at each moment, clients that all come at once, and
//! clients that come seldom. They use few seeds, so a rare race can stay hidden.

use std::time::Duration;

use fencepost_product::Need;
use fencepost_world::judge::Level;

use super::Field;
use super::case::Worst;
use crate::attempt::Attempt;
use crate::base::{AT_ONCE, FIRST_CLIENT};
use crate::choice::Conditions;
use crate::spot::Spot;
use crate::subject::Idle;
use crate::table::NO_FAULT;

/// Clients come seldom under this number of seeds. They stay away for up to this many times the
/// bound of a stuck lock.
const SELDOM: u32 = 8;

const FIRST_SEED: u64 = 0;

/// The judge needs several failed orders before it says that a shop sells nothing.
const TURNS: u32 = 8;

/// Lets a rival come at each moment of the user's whole work, and lets all of the user's clients
/// contend. It also adds the runs of clients that come seldom.
pub fn worst(field: &Field<'_>, conditions: &Conditions<'_>) -> Worst {
    let mut worst = Worst::default();
    let facts = field.subject.facts();
    let as_it_is = |attempt: &mut Attempt<'_>| _ = attempt.with_each_rival(&attempt.spot.calm());
    let whole = conditions.watch(conditions.alone(FIRST_SEED), FIRST_CLIENT, &mut worst.tally);
    let mut spots = field.spots(&NO_FAULT, &whole);
    for base in field.bases() {
        let first = base.moments.first().map(|moment| Spot { facts, base, moment, number: 0 });
        spots.extend(field.spots(&NO_FAULT, [base]).pop().or(first));
    }
    worst.sweep(field, &spots, &as_it_is);

    spots.retain(|spot| !spot.base.is_alone());
    let contending = |attempt: &Attempt<'_>| {
        let mut placed = attempt.spot.calm();
        let workload = &mut placed.experiment.workload;
        workload.clients = facts.clients;
        workload.rivals_come = workload.opens;
        workload.idle = Some(AT_ONCE);
        placed
    };
    worst.sweep(field, &spots, &|attempt| _ = attempt.with_each_rival(&contending(attempt)));

    // If holders overlap by themselves, the store may refuse every order. The judge says so only
    // after a long time.
    if worst.level() == Level::Overlaps && facts.has(Need::Fencing) {
        let work = conditions.work;
        let lasts = facts.stuck_after + TURNS * (work + facts.every);
        let first_spot = &spots[..spots.len().min(1)];
        worst.sweep(field, first_spot, &|attempt| {
            let mut placed = contending(attempt);
            placed.experiment.workload.work = work;
            placed.over += lasts;
            attempt.with_each_rival(&placed);
        });
    }

    add_seldom_clients(&mut worst, field, conditions, &spots);
    worst
}

/// Adds runs in which the clients stay away for long between their orders.
fn add_seldom_clients<'s>(
    worst: &mut Worst,
    field: &Field<'s>,
    conditions: &Conditions<'_>,
    spots: &[Spot<'s>],
) {
    let facts = field.subject.facts();
    let numbered = spots.iter().cycle().zip(0..u64::from(SELDOM));
    let spots = Vec::from_iter(numbered.map(|(spot, number)| Spot { number, ..*spot }));
    let seldom = |attempt: &mut Attempt<'_>, idle, over| {
        let mut placed = attempt.spot.calm();
        let workload = &mut placed.experiment.workload;
        workload.seed = attempt.spot.number;
        workload.idle = Some(idle);
        placed.over = over;
        attempt.with_each_rival(&placed);
    };
    // Two holders at once can leave a lock without a lease taken. That shows only if its owner
    // stays away.
    let can_stay_taken = facts.lease.is_none() && !facts.is_job();
    if worst.level() == Level::Overlaps && can_stay_taken {
        let away = SELDOM * facts.stuck_after;
        worst.sweep(field, &spots, &|attempt| {
            seldom(attempt, Idle { least: Duration::ZERO, most: away }, away)
        });
    }
    // A server also ends the idle session of a client that has no lock.
    let least = facts.longest_silence;
    // The rests differ by more than a hold, so a client can come back at any part of one.
    let most = least + 2 * conditions.alone(FIRST_SEED).work;
    let ends_idle_sessions = facts.has_sessions && !facts.has(Need::Renewal) && !least.is_zero();
    // A run lasts for two of the longest rests, so that each client comes back.
    // Twice that length has to fit, since a run goes on until the clients have settled.
    if ends_idle_sessions && !facts.is_job() && 4 * most < facts.longest_run {
        worst.sweep(field, &spots, &|attempt| seldom(attempt, Idle { least, most }, 2 * most));
    }
}
