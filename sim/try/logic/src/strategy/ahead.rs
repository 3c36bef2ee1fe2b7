//! Lets spare cores do later tasks ahead of their turn.
//!
//! The results are the same as if the tasks ran one after the other. For example, one core tries
//! the pauses while another tries the cuts. If the result of the pauses rules out the cuts, their
//! task stops and its result is dropped. A run that has begun is not interrupted.

use std::sync::{Mutex, PoisonError};

use super::runner::{RunError, Runner, Task};
use crate::log::Log;
use crate::plan::Plan;
use crate::settings::Settings;

/// Returns the result of each task.
/// It is `None` if an earlier result `rules_out` the task with that number.
pub fn in_order<R: Send>(
    runner: &dyn Runner,
    count: usize,
    task: impl Fn(&dyn Runner, usize) -> Result<R, RunError> + Sync,
    rules_out: impl Fn(&R, usize) -> bool + Sync,
) -> Result<Vec<Option<R>>, RunError> {
    let early: Mutex<Vec<Option<Result<R, RunError>>>> =
        Mutex::new((0..count).map(|_| None).collect());
    let lock = || early.lock().unwrap_or_else(PoisonError::into_inner);
    runner.share(count, &|runner, number| {
        let is_needless = &|| {
            lock()[..number].iter().flatten().any(|earlier| match earlier {
                Ok(result) => rules_out(result, number),
                Err(_) => true,
            })
        };
        let result = (!is_needless()).then(|| task(&Ahead { runner, is_needless }, number));
        let result = result.filter(|_| !is_needless());
        lock()[number] = result;
        Ok(())
    })?;
    let mut all: Vec<Option<R>> = Vec::new();
    for (number, result) in std::mem::take(&mut *lock()).into_iter().enumerate() {
        // The result that stopped this task may have been ruled out since. The task then runs here.
        let is_needed = !all.iter().flatten().any(|it| rules_out(it, number));
        all.push(is_needed.then(|| result.unwrap_or_else(|| task(runner, number))).transpose()?);
    }
    Ok(all)
}

/// A runner that stops once its task is needless.
struct Ahead<'a> {
    runner: &'a dyn Runner,
    is_needless: &'a dyn Fn() -> bool,
}

impl Runner for Ahead<'_> {
    fn settings(&self) -> &Settings {
        self.runner.settings()
    }

    fn run(&self, plan: &Plan) -> Result<Log, RunError> {
        self.runner.run(plan)
    }

    fn is_stopped(&self) -> bool {
        self.runner.is_stopped() || (self.is_needless)()
    }

    fn tell(&self, status: &str) {
        self.runner.tell(status);
    }

    fn announce(&self, failure: &str) {
        self.runner.announce(failure);
    }

    fn share(&self, count: usize, task: Task<'_>) -> Result<(), RunError> {
        (0..count).try_for_each(|number| task(self, number))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Scripted, log, with};

    #[test]
    fn the_results_are_those_of_one_task_after_the_other_in_any_order_of_the_work() {
        for order in [[0, 1, 2, 3], [3, 2, 1, 0], [1, 2, 0, 3], [2, 3, 0, 1]] {
            let runner = with(Scripted::new(|_, _| log("")), |it| it.order = Some(order.to_vec()));
            // Each task rules out the next one. So the error of the last one never counts.
            let task =
                |_: &dyn Runner, number| if number < 3 { Ok(number) } else { Err("late".into()) };
            let found = in_order(&runner, 4, task, |it, number| it + 1 == number);
            assert_eq!(found.unwrap(), [Some(0), None, Some(2), None], "{order:?}");
            assert_eq!(in_order(&runner, 4, task, |_, _| false).unwrap_err().to_string(), "late");
        }
    }
}
