//! Follows the jobs of workers whose holds are unknown, so that a run can end between two of them.
//!
//! A copy that is killed between its two writes loses an item. That could fail `--verify`, or hide
//! the surplus of a fault. A job is over when its copy repeats a request.

use std::collections::BTreeSet;

use fencepost_core::lean::VecMap;
use fencepost_protocols::{Purpose, Statement};

#[derive(Clone, Debug, Default)]
pub struct OpenJobs(VecMap<usize, BTreeSet<Statement>>);

impl OpenJobs {
    pub fn sent(&mut self, copy: usize, statement: Statement) {
        let job = self.0.entry(copy).or_default();
        if job.contains(&statement) {
            job.clear();
        }
        job.insert(statement);
    }

    pub fn has_written(&self, copy: usize) -> bool {
        self.0.get(&copy).is_some_and(|job| job.iter().any(|it| it.purpose == Purpose::Write))
    }

    /// Returns whether the next request of a copy belongs to a job that has written. Otherwise that job is over.
    pub fn goes_on_with(&mut self, copy: usize, next: Option<&Statement>) -> bool {
        let is_repeated = |job: &BTreeSet<Statement>| next.is_some_and(|it| job.contains(it));
        if self.0.get(&copy).is_some_and(is_repeated) {
            self.0.remove(&copy);
        }
        self.has_written(copy)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_job_that_has_written_goes_on_until_a_request_comes_again() {
        let [look, deduct, record] =
            [("GET", Purpose::Read), ("DECR", Purpose::Write), ("SADD", Purpose::Write)]
                .map(|(name, purpose)| Statement::new(name, purpose));
        let mut jobs = OpenJobs::default();
        jobs.sent(0, look.clone());
        assert!(!jobs.goes_on_with(0, Some(&deduct)));
        jobs.sent(0, deduct);
        assert!(jobs.goes_on_with(0, Some(&record)) && !jobs.has_written(1));
        jobs.sent(0, record);
        assert!(!jobs.goes_on_with(0, Some(&look)) && !jobs.has_written(0));
    }
}
