//! Many runs of one program, with one supervisor for each core.

use std::num::NonZeroUsize;
use std::os::unix::net::UnixStream;
use std::path::Path;
use std::sync::atomic::{AtomicUsize, Ordering};

use super::{Settings, TrialError, Trials, is_stopped};

/// The common settings of all runs of a search.
pub struct Workers<'w> {
    pub settings: &'w Settings,
    /// The path of the program `fencepost`.
    pub fencepost: &'w Path,
    /// The number of runs at the same time.
    pub jobs: NonZeroUsize,
    pub stop: &'w UnixStream,
    pub on_progress: &'w (dyn Fn(&str) + Sync),
}

type Work<'w, R> = &'w (dyn Fn(&Trials, usize) -> Result<R, TrialError> + Sync);

impl Workers<'_> {
    pub(super) fn open(&self) -> Result<Trials, TrialError> {
        Trials::open(self.settings.clone(), self.fencepost)
    }

    /// Does the tasks with the numbers below `count`, and returns the results in that order. The list is shorter if the
    /// user breaks the work off. `first` has had the first run.
    pub(super) fn each<R: Send>(
        &self,
        first: &Trials,
        count: usize,
        work: Work<'_, R>,
    ) -> Result<Vec<R>, TrialError> {
        let next = AtomicUsize::new(0);
        let serve = |trials: &Trials| {
            let mut results = Vec::new();
            loop {
                let task = next.fetch_add(1, Ordering::Relaxed);
                if task >= count || is_stopped(self.stop) {
                    return Ok(results);
                }
                // An error ends the other workers too.
                let result =
                    work(trials, task).inspect_err(|_| next.store(count, Ordering::Relaxed));
                results.push((task, result?));
            }
        };
        // Such runs share the user's database, or take the time from each other.
        let is_alone = self.settings.shares_data() || first.takes_real_time();
        let parts: Vec<Result<Vec<_>, TrialError>> = match self.jobs.get().min(count) {
            jobs if is_alone || jobs < 2 => vec![serve(first)],
            jobs => std::thread::scope(|scope| {
                let start =
                    |core| scope.spawn(move || serve(&Trials { core: Some(core), ..self.open()? }));
                let threads: Vec<_> = (0..jobs).map(start).collect();
                let ended = threads.into_iter().map(|thread| thread.join());
                ended
                    .map(|it| it.unwrap_or_else(|panic| std::panic::resume_unwind(panic)))
                    .collect()
            }),
        };
        let mut results = Vec::new();
        for part in parts {
            results.append(&mut part?);
        }
        results.sort_by_key(|(task, _)| *task);
        Ok(results.into_iter().map(|(_, result)| result).collect())
    }
}
