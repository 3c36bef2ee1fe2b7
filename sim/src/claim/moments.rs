//! Chooses the other moments at which a sweep tries a written fault.
//!
//! These are the events that a test can write, in the first turns, and the messages that the search finds in a run with
//! the longest work. They depend only on the seed, so the command that replays a seed comes to the same run.

use std::collections::BTreeMap;
use std::time::Duration;

use fencepost_faults::{Fault, HOLDER, REPLICATION_EVENTS, REQUESTER, Start, Timing, When};
use fencepost_search::anytime::{Place, openings};
use fencepost_search::{TASKS_TAKE, sale};
use fencepost_world::logging;

use super::aimed::evenly;
use super::runs;
use crate::scenario::{Recipe, Scenario, Shop};

/// Each event is tried in this many turns. The first holder meets new connections, and the second one has waited.
const TURNS: u32 = 3;

/// A sweep adds at most this many runs for the faults without a moment.
const MOST_RUNS: usize = 500;

/// Of these, so many may go to the runs that show the moments of a seed.
const MOST_PROBES: usize = 80;

/// One with busy buyers, and perhaps one with idle ones.
const PROBES_OF_GROUP: usize = 2;

/// The moments are spread over the first seeds of a sweep.
const MOST_SEEDS: usize = 20;

/// Faults at another moment of one seed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Moved {
    pub seed: u64,
    /// Each fault has its place in the scenario.
    pub faults: Vec<(usize, Fault)>,
    moment: Moment,
}

/// What a moment is under any seed.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Moment {
    /// A turn, and a place in the list of events.
    Event(u32, usize),
    Message(Place),
    /// No fault interrupts a task of the user, so one that is to stop a message begins before the task wakes.
    BeforeTask(Place),
    /// A release among buyers that come and go. It does harm only by chance, so it comes under each seed.
    LateRelease(u64, Place),
    /// A message of a user's own sale.
    Request(sale::Place),
}

impl Moved {
    /// Returns the variation of a scenario. `None` if it cannot have this event.
    pub fn of(&self, scenario: &Scenario) -> Option<Scenario> {
        match self.moment {
            Moment::Event(..) => scenario.with_faults_at(self.seed, &self.faults),
            Moment::LateRelease(..) => {
                with_idle_buyers(scenario)?.with_faults_at(self.seed, &self.faults)
            }
            _ => scenario.clone().with_longest_work().with_faults_at(self.seed, &self.faults),
        }
    }
}

/// The owner of a reentrant lock has the same name in each hold, so its late release can remove its next lock. It has
/// to come back at the right time, which a buyer that orders without a break never does.
fn with_idle_buyers(scenario: &Scenario) -> Option<Scenario> {
    let lease = scenario
        .granted_lease()
        .filter(|_| scenario.lock.is_reentrant() && scenario.lock.permits() == 1)?;
    let mut idle = scenario.clone().with_longest_work();
    idle.shop.buyer.browse = (Duration::ZERO, lease.saturating_mul(2));
    // Each further rival makes it less likely that the lock is free when its owner is back. Other faults may name one.
    if scenario.faults.len() == 1 && scenario.random_faults.is_none() && !scenario.has_readers() {
        idle.shop.buyers = idle.shop.buyers.min(2);
    }
    (scenario.shop.buyer.browse == Shop::default().buyer.browse).then_some(idle)
}

/// Whether a fault can make a client's release late.
fn holds_up_holder(fault: &Fault) -> bool {
    fault.kind().is_of_links()
        && fault.length.is_some()
        && !fault.counts_from_message
        && names_holder(fault)
        && fault.action.nodes().iter().all(|it| !it.starts_with("buyer-"))
}

fn names_holder(fault: &Fault) -> bool {
    fault.action.nodes().iter().any(|it| [HOLDER, REQUESTER].contains(it))
}

/// The faults that move together, by their places in the scenario.
pub type Group = Vec<usize>;

/// Returns the groups for [`Fault::anytime`]: each fault alone, and then all together.
pub fn in_each_seed(scenario: &Scenario) -> Vec<Group> {
    groups(scenario, |it| it.timing == Timing::Anytime)
}

/// Returns the groups that have a fault without a moment.
pub fn without_a_moment(scenario: &Scenario) -> Vec<Group> {
    let is_open = |it: &Fault| it.has_no_moment() || is_at_any_write(scenario, it);
    let mut all = groups(scenario, |it| is_open(it) || it.timing == Timing::Anytime);
    all.retain(|group| group.iter().any(|it| is_open(&scenario.faults[*it])));
    all
}

/// Whether a fault is to come before the replication of a write of a user's own sale, and does not say of which one.
fn is_at_any_write(scenario: &Scenario, fault: &Fault) -> bool {
    let Start::When(trigger) = &fault.start else { return false };
    scenario.is_own_sale()
        && fault.timing == Timing::Written
        && REPLICATION_EVENTS.contains(&trigger.event.as_str())
        && (trigger.nth, trigger.after, &trigger.node) == (1, Duration::ZERO, &None)
}

fn groups(scenario: &Scenario, is_free: impl Fn(&Fault) -> bool) -> Vec<Group> {
    let free =
        Vec::from_iter((0..scenario.faults.len()).filter(|it| is_free(&scenario.faults[*it])));
    let together = Some(&free[..]).filter(|it| it.len() > 1);
    free.chunks(1).chain(together).map(<[usize]>::to_vec).collect()
}

/// Returns all moments of one seed.
///
/// # Errors
///
/// The run without these faults fails.
pub fn all(scenario: &Scenario, seed: u64, groups: &[Group]) -> Result<Vec<Moved>, String> {
    let (plan, mut all) = (scenario.written_plan(), Vec::new());
    for group in groups {
        let faults = Vec::from_iter(group.iter().map(|it| (*it, plan[*it].clone())));
        if !scenario.is_own_sale() {
            all.extend(at_events(seed, &faults));
        }
        all.extend(at_messages(&scenario.clone().with_longest_work(), seed, &faults)?);
        if let [(_, fault)] = &faults[..]
            && let Some(idle) = with_idle_buyers(scenario).filter(|_| holds_up_holder(fault))
        {
            all.extend(at_messages(&idle, seed, &faults)?.into_iter().filter_map(|it| {
                let Moment::Message(place) = it.moment else { return None };
                place
                    .is_release()
                    .then_some(Moved { moment: Moment::LateRelease(seed, place), ..it })
            }));
        }
    }
    Ok(all)
}

/// Returns each moment once, under one of the seeds that have it.
///
/// # Errors
///
/// A run without these faults fails. The error has its seed.
pub fn spread(
    scenario: &Scenario,
    seeds: impl Iterator<Item = u64>,
    groups: &[Group],
) -> Result<Vec<Moved>, (u64, String)> {
    let seeds =
        seeds.take((MOST_PROBES / PROBES_OF_GROUP / groups.len().max(1)).clamp(1, MOST_SEEDS));
    let (mut choices, mut probes) = (BTreeMap::<_, Vec<Moved>>::new(), 0);
    for seed in seeds {
        probes += PROBES_OF_GROUP * groups.len();
        for moved in all(scenario, seed, groups).map_err(|why| (seed, why))? {
            let group = Vec::from_iter(moved.faults.iter().map(|it| it.0));
            choices.entry((group.len(), group, moved.moment.clone())).or_default().push(moved);
        }
    }
    let kept = evenly(choices.into_values().collect(), MOST_RUNS.saturating_sub(probes));
    Ok(kept
        .into_iter()
        .enumerate()
        .map(|(number, mut seeds)| seeds.swap_remove(number % seeds.len()))
        .collect())
}

fn at_events(seed: u64, faults: &[(usize, Fault)]) -> impl Iterator<Item = Moved> {
    let events =
        (1..=TURNS).flat_map(|nth| When::list().iter().enumerate().map(move |it| (nth, it)));
    let events = events.filter(|(nth, (_, when))| **when != When::Start || *nth == 1);
    events.map(move |(nth, (number, when))| {
        let moved = |(place, fault): &(usize, Fault)| {
            let action =
                fault.action.renamed(|it| if it == REQUESTER { HOLDER } else { it }.to_owned());
            (*place, Fault { action, ..fault.clone() }.nth(1).at(*when).nth(nth))
        };
        Moved {
            seed,
            faults: faults.iter().map(moved).collect(),
            moment: Moment::Event(nth, number),
        }
    })
}

fn at_messages(
    scenario: &Scenario,
    seed: u64,
    faults: &[(usize, Fault)],
) -> Result<Vec<Moved>, String> {
    let Some((_, first)) = faults.iter().min_by_key(|it| wait(&it.1)) else {
        return Ok(Vec::new());
    };
    let calm = scenario.without_faults_at(seed, &Vec::from_iter(faults.iter().map(|it| it.0)));
    let calm = logging::muted(true, || runs::run(&calm, seed))?;
    if scenario.is_own_sale() {
        let history = &calm.run.history;
        let needs_write = faults.iter().any(|it| is_at_any_write(scenario, &scenario.faults[it.0]));
        let mut openings = sale::openings(history);
        openings.retain(|it| it.is_before_replication() || !needs_write);
        let moved = openings.into_iter().filter_map(|opening| {
            let strike = |(place, it): &(usize, Fault)| {
                Some((*place, opening.strike(history, it, wait(it) - wait(first))?))
            };
            let faults = faults.iter().map(strike).collect::<Option<_>>()?;
            Some(Moved { seed, faults, moment: Moment::Request(opening.place) })
        });
        return Ok(moved.collect());
    }
    // A fault that names the holder needs a moment that has one.
    let leading = faults.iter().map(|it| &it.1).find(|it| names_holder(it)).unwrap_or(first);
    let found = openings(&calm.run.history, scenario.opens_after(), &leading.action);
    let mut all =
        Vec::from_iter(found.iter().map(|it| (it.clone(), Moment::Message(it.place.clone()))));
    if matches!(scenario.lock, Recipe::Own(_)) {
        all.extend(found.into_iter().map(|mut it| {
            it.at = it.at.saturating_sub(TASKS_TAKE);
            let moment = Moment::BeforeTask(it.place.clone());
            (it, moment)
        }));
    }
    let moved = all.into_iter().map(|(opening, moment)| {
        let place =
            |(place, it): &(usize, Fault)| (*place, opening.place(it, wait(it) - wait(first)));
        Moved { seed, faults: faults.iter().map(place).collect(), moment }
    });
    Ok(moved.collect())
}

/// Returns the time of [`Fault::after`].
const fn wait(fault: &Fault) -> Duration {
    match &fault.start {
        Start::At(after) => *after,
        Start::When(trigger) => trigger.after,
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use fencepost_faults::Who;

    use super::*;

    const SECOND: Duration = Duration::from_secs(1);

    fn pause() -> Fault {
        Fault::pause(Who::Holder).lasting(SECOND)
    }

    #[test]
    fn two_faults_move_alone_and_then_together_and_a_third_stays() {
        let restart = Fault::restart(Who::Master).exactly();
        let faults = [pause().anytime(), pause().after(2 * SECOND).anytime(), restart];
        let sale = Scenario::redis().with_faults(faults).with_fixed_duration(None);
        let (groups, written) = (in_each_seed(&sale), sale.written_plan());
        assert_eq!(groups, [vec![0], vec![1], vec![0, 1]]);
        for moved in all(&sale, 0, &groups).unwrap() {
            let Some(Scenario { faults, .. }) = moved.of(&sale) else { continue };
            let has_moved = |place| moved.faults.iter().any(|it| it.0 == place);
            assert!((0..3).all(|it| has_moved(it) || faults[it] == written[it]));
            assert!(moved.faults.len() == 1 || wait(&faults[1]) - wait(&faults[0]) == 2 * SECOND);
        }
    }

    #[test]
    fn only_a_fault_without_any_word_about_its_moment_is_spread() {
        let named =
            [pause().at(When::Acquired), pause().nth(2), pause().after(SECOND), pause().exactly()];
        let sale =
            Scenario::redis().with_faults(named.into_iter().chain([pause().anytime(), pause()]));
        assert_eq!(without_a_moment(&sale), [vec![5], vec![4, 5]]);
    }

    #[test]
    fn each_moment_of_any_seed_comes_once_and_each_seed_has_a_share() {
        let sale = Scenario::redis().with_faults([pause()]).with_fixed_duration(None);
        let moved = spread(&sale, 3..7, &[vec![0]]).unwrap();
        let of_seeds = (3..7).flat_map(|seed| all(&sale, seed, &[vec![0]]).unwrap());
        let moments = BTreeSet::from_iter(of_seeds.map(|it| it.moment));
        assert!(moved.iter().map(|it| &it.moment).eq(&moments));
        assert!(BTreeSet::from_iter(moved.iter().map(|it| it.seed)).into_iter().eq(3..7));
    }

    #[test]
    fn many_faults_share_the_limit() {
        let sale = Scenario::redis().with_faults(vec![Fault::restart(Who::Master); 9]);
        let (sale, groups) = (sale.clone().with_fixed_duration(None), without_a_moment(&sale));
        let moved = spread(&sale, 0..1, &groups).unwrap();
        assert_eq!(moved.len() + PROBES_OF_GROUP * groups.len(), MOST_RUNS);
        let has_share =
            |group: &Group| moved.iter().any(|it| it.faults.iter().map(|it| &it.0).eq(group));
        assert!(groups.iter().all(has_share));
    }
}
