//! Remembers what runs have shown, because the strategies often ask for the same run.
//!
//! A remembered run counts against the budgets as if it had run again. So no result depends on what
//! the memory has, or on the thread that has filled it.
//!
//! For example, two cases that repeat a near miss under seed 200 share that base run. The memory
//! keeps no histories, and a full table takes no more runs.

use std::sync::{Condvar, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use fencepost_core::lookup::Lookup;
use fencepost_faults::Start;
use fencepost_world::judge::ViolationKind;

use crate::attempt::{Observed, Tally};
use crate::base::{Base, mixed};
use crate::place::Placed;
use crate::strategy::clocks::Notes;
use crate::subject::{Experiment, Ran, Subject};

/// The runs of one lock.
#[derive(Default)]
pub struct Memory {
    pub(crate) bases: Table<BaseKey, Base>,
    pub(crate) attempts: Table<AttemptKey, Observed>,
    pub(crate) notes: Table<(), Notes>,
    pub(crate) replays: Table<(), Vec<ViolationKind>>,
}

/// All that a base run depends on, beside its experiment.
#[derive(PartialEq)]
pub(crate) struct BaseKey {
    /// The place of the client among all clients.
    pub place: usize,
    /// The times at which the run has to go on.
    pub times: std::ops::Range<Duration>,
}

/// All that a run with faults depends on, beside its experiment.
#[derive(PartialEq)]
pub(crate) struct AttemptKey {
    /// Its experiment is empty.
    times: Placed,
    /// These two decide all of the base run that an attempt reads.
    calm: Experiment,
    place: usize,
    patience: Duration,
}

impl AttemptKey {
    pub fn new(placed: &Placed, base: &Base, patience: Duration) -> Self {
        let times = Placed { experiment: Experiment::default(), ..*placed };
        Self { times, calm: base.calm.experiment.clone(), place: base.place, patience }
    }
}

/// What the search keeps of a run.
pub(crate) trait Kept: Clone {
    /// Its table takes no more entries once they have about this many bytes.
    const MOST_BYTES: usize = 48 << 20;

    /// Returns the approximate size of the memory that it points to.
    fn bytes(&self) -> usize;
}

impl Kept for Vec<ViolationKind> {
    fn bytes(&self) -> usize {
        size_of_val(&self[..])
    }
}

pub(crate) struct Table<K, V> {
    entries: Mutex<Entries<K, V>>,
    has_ended: Condvar,
}

/// A run that a thread is making. Two spots of a batch often have the same one, and the second thread then waits for it.
struct Begun<'t, K, V>(&'t Table<K, V>, &'t Experiment);

impl<K, V> Drop for Begun<'_, K, V> {
    fn drop(&mut self) {
        self.0.entries().begun.retain(|it| it != self.1);
        self.0.has_ended.notify_all();
    }
}

impl<K, V> Table<K, V> {
    fn entries(&self) -> MutexGuard<'_, Entries<K, V>> {
        self.entries.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

struct Entries<K, V> {
    by_hash: Lookup<u64, Vec<Entry<K, V>>>,
    bytes: usize,
    begun: Vec<Experiment>,
}

struct Entry<K, V> {
    experiment: Experiment,
    key: K,
    value: V,
    events: u64,
    has_refusal: bool,
}

impl<K, V> Default for Table<K, V> {
    fn default() -> Self {
        let entries = Entries { by_hash: Lookup::default(), bytes: 0, begun: Vec::new() };
        Self { entries: Mutex::new(entries), has_ended: Condvar::new() }
    }
}

impl<K: PartialEq, V: Kept> Table<K, V> {
    /// Returns what `run` reads from a run of the experiment, and counts that run. `None` if it has
    /// no verdict.
    pub fn recall(
        &self,
        subject: &dyn Subject,
        experiment: &Experiment,
        key: K,
        tally: &mut Tally,
        run: impl FnOnce() -> Result<(V, Ran), String>,
    ) -> Option<V> {
        let hash = hash(experiment);
        let entries = self.has_ended.wait_while(self.entries(), |it| it.begun.contains(experiment));
        let mut entries = entries.unwrap_or_else(PoisonError::into_inner);
        let is_same = |it: &&Entry<K, V>| it.key == key && it.experiment == *experiment;
        if let Some(known) = entries.by_hash.get(&hash).and_then(|all| all.iter().find(is_same)) {
            if known.has_refusal {
                subject.note_refusal();
            }
            tally.add(&Tally { runs: 1, events: known.events, ..Tally::default() });
            return Some(known.value.clone());
        }
        entries.begun.push(experiment.clone());
        drop(entries);
        let _begun = Begun(self, experiment);
        let (value, ran) = run().map_err(|why| tally.failure = Some(why)).ok()?;
        let Ran { events, has_refusal, .. } = tally.count(Ok(ran))?;
        let mut entries = self.entries();
        if entries.bytes < V::MOST_BYTES {
            entries.bytes +=
                size_of::<Entry<K, V>>() + size_of_val(&experiment.faults[..]) + value.bytes();
            let all = entries.by_hash.get_or_default(hash);
            all.reserve_exact(1);
            let experiment = experiment.clone();
            let value = value.clone();
            all.push(Entry { experiment, key, value, events, has_refusal });
        }
        Some(value)
    }
}

/// Only the times count. They tell most experiments apart.
fn hash(Experiment { workload, faults, .. }: &Experiment) -> u64 {
    let of_faults = faults.iter().flat_map(|fault| {
        let start = if let Start::At(at) = fault.start { at } else { Duration::ZERO };
        [start, fault.length.unwrap_or_default()]
    });
    let times = [workload.rivals_come, workload.work, workload.longest_idle()];
    times
        .into_iter()
        .chain(of_faults)
        .fold(workload.seed, |hash, it| mixed(hash, it.as_nanos() as u64))
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicU32, Ordering::Relaxed};

    use fencepost_world::Skips;
    use fencepost_world::history::History;

    use super::*;
    use crate::subject::{Facts, Next};

    /// Each run takes seven events and has a refusal. A run without clients has no verdict.
    #[derive(Default)]
    struct Counting {
        facts: Facts,
        memory: Memory,
        runs: AtomicU32,
        remembered_refusals: AtomicU32,
    }

    impl Subject for Counting {
        fn facts(&self) -> &Facts {
            &self.facts
        }

        fn memory(&self) -> &Memory {
            &self.memory
        }

        fn note_refusal(&self) {
            self.remembered_refusals.fetch_add(1, Relaxed);
        }

        fn run(&self, experiment: &Experiment, _: Skips, _: Next<'_>) -> Result<Ran, String> {
            self.replay(experiment)
        }

        fn replay(&self, experiment: &Experiment) -> Result<Ran, String> {
            self.runs.fetch_add(1, Relaxed);
            if experiment.workload.clients == 0 {
                return Err("no clients".to_owned());
            }
            let (history, kinds) = (History::new(vec![], vec![]), vec![ViolationKind::Oversell]);
            Ok(Ran { history, kinds, events: 7, is_exact: true, has_refusal: true })
        }
    }

    /// Asks one table for each pair of a number of clients and a key.
    fn recall(asked: &[(u16, u8)]) -> (Counting, Tally, Vec<Option<Vec<ViolationKind>>>) {
        let (subject, table, mut tally) = (Counting::default(), Table::default(), Tally::default());
        let answers = asked.iter().map(|&(clients, key)| {
            let mut experiment = Experiment::default();
            experiment.workload.clients = clients;
            let run = || subject.replay(&experiment).map(|ran| (ran.kinds.clone(), ran));
            table.recall(&subject, &experiment, key, &mut tally, run)
        });
        let answers = answers.collect();
        (subject, tally, answers)
    }

    #[test]
    fn a_remembered_run_counts_as_if_it_had_run_again() {
        let (subject, tally, answers) = recall(&[(2, 0); 3]);
        assert_eq!(answers, vec![Some(vec![ViolationKind::Oversell]); 3]);
        assert_eq!((tally.runs, tally.events), (3, 21));
        assert_eq!([subject.runs, subject.remembered_refusals].map(AtomicU32::into_inner), [1, 2]);
    }

    /// The number of clients is no part of the hash.
    #[test]
    fn another_key_or_another_experiment_with_the_same_hash_runs_again() {
        let (subject, ..) = recall(&[(2, 0), (2, 1), (3, 0), (2, 1)]);
        assert_eq!(subject.runs.into_inner(), 3);
    }

    #[test]
    fn a_run_without_a_verdict_is_reported_and_not_remembered() {
        let (subject, tally, answers) = recall(&[(0, 0); 2]);
        assert_eq!((answers, subject.runs.into_inner()), (vec![None, None], 2));
        assert_eq!((tally.runs, tally.failure.as_deref()), (0, Some("no clients")));
    }
}
