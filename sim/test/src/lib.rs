//! Tests unchanged Rust code with a distributed lock under faults, from `cargo test`.
//!
//! The test starts its own binary under `fencepost try`. So the code keeps its real tokio and its real clients, and runs
//! in virtual time. That needs Linux on x86-64, and the program `fencepost` in `PATH` or in the variable `FENCEPOST`.
//!
//! ```no_run
//! use fencepost_test::Gate;
//!
//! fn fill_stock() { /* Puts 40 items into the Redis at `REDIS_URL`. */ }
//! fn sell_all() { /* Calls your code until the stock is gone. */ }
//! fn check_books() { /* Asserts that the sold and the left items add up to 40. */ }
//!
//! // In a `#[test]`:
//! Gate::new(sell_all).setup(fill_stock).verify(check_books).must_hold();
//! ```
//!
//! `#[tokio::main]` makes such a function of an `async fn`. It may return a `Result`.
//!
//! Each function runs in a process of its own, which first runs the test up to its gate. So the functions share no
//! memory, and a test has only one gate.

mod panics;
mod plans;
mod program;
mod report;
mod role;
mod scratch;

use std::cell::Cell;
use std::panic::Location;
use std::process::Termination;

use self::plans::Plans;
use self::program::{Answer, Program};
pub use self::report::Failure;
use self::role::{Functions, Role};

/// Several copies of one function, and the faults that they have to survive.
#[must_use = "a gate tests nothing without `must_hold` or `must_fail`"]
pub struct Gate<'t> {
    functions: Functions<'t>,
    options: Vec<(String, String)>,
}

impl<'t> Gate<'t> {
    /// Three copies run `work` at the same time. It should take the lock again and again, and go on after an error.
    ///
    /// The faults are those of a plain `fencepost try`: crashes, resets and short delays, a pause and a late write that
    /// outlast the lease, a restart of the servers, a failover if they have one, and a call that gets no answer.
    pub fn new<T: Termination>(work: impl FnOnce() -> T + Send + 't) -> Self {
        Self { functions: Functions::default().with(Role::Work, work), options: Vec::new() }
    }

    /// Prepares the data from which each run starts.
    pub fn setup<T: Termination>(self, setup: impl FnOnce() -> T + Send + 't) -> Self {
        Self { functions: self.functions.with(Role::Setup, setup), ..self }
    }

    /// Checks the data after each run. A panic or an error means lost data. A run can end before the work does.
    ///
    /// It has to read what the work has written. Without it, the work has to print `fencepost: acquired` and
    /// `fencepost: released`, or to use the built-in shop.
    pub fn verify<T: Termination>(self, verify: impl FnOnce() -> T + Send + 't) -> Self {
        Self { functions: self.functions.with(Role::Verify, verify), ..self }
    }

    /// Adds an option of `fencepost try`, as in `.option("--with", "postgres")` or `.option("--on", "zookeeper")`.
    ///
    /// `--assume` and `--faults` narrow the faults, as in `.option("--assume", "everyday")`.
    ///
    /// # Panics
    ///
    /// The gate sets this option itself, or does not know it. The message lists the accepted ones.
    #[track_caller]
    pub fn option(mut self, name: &str, value: impl ToString) -> Self {
        let (name, accepted) = (format!("--{}", name.trim_start_matches('-')), program::options());
        assert!(
            accepted.contains(&&*name),
            "a gate has no option `{name}`: accepted are {}",
            accepted.join(", ")
        );
        self.options.push((name, value.to_string()));
        self
    }

    /// Runs the saved plans of this test, and then all faults.
    ///
    /// # Panics
    ///
    /// The code fails, the work panics, the result is not judged, or fencepost cannot run. A new failure saves its plan in the folder
    /// `fencepost-plans` beside the test's file.
    #[track_caller]
    pub fn must_hold(self) {
        let expects_failure = false;
        match self.run(Location::caller(), expects_failure) {
            Ok(Ok(report)) => println!("{report}"),
            Ok(Err(failure)) => panic!("{failure}"),
            Err(problem) => panic!("{problem}"),
        }
    }

    /// Does the same for code with a known bug, and returns its failure.
    ///
    /// # Panics
    ///
    /// The code holds, the result is not judged, or fencepost cannot run.
    #[track_caller]
    pub fn must_fail(self) -> Failure {
        let expects_failure = true;
        match self.run(Location::caller(), expects_failure) {
            Ok(Ok(report)) => panic!("The code has to fail, but it has passed.\n\n{report}"),
            Ok(Err(failure)) => failure,
            Err(problem) => panic!("{problem}"),
        }
    }

    /// Returns the report of a pass, or a failure. The outer error says why there is neither.
    fn run(
        self,
        caller: &Location<'_>,
        expects_failure: bool,
    ) -> Result<Result<String, Failure>, String> {
        if let Some(role) = Role::of_process() {
            self.functions.run_and_exit(role);
        }
        let test = test_name()?;
        let program = Program::new(&test, &self.functions.roles(), self.options, expects_failure)?;
        let plans = Plans::of(caller.file(), &test);
        for plan in plans.saved() {
            // A plan whose moment no longer comes says nothing. The search decides then.
            if let Answer::Failed(report) = program.replay(&plan)? {
                return Ok(Err(Failure { report, plan, is_new: false }));
            }
        }
        match plans.with_new_file(|plan| program.search(plan))? {
            (Answer::Passed(report), _) => Ok(Ok(report)),
            (Answer::NotJudged(report), _) => {
                Err(format!("The code was not judged, which is no pass.\n\n{report}"))
            }
            (Answer::Failed(report), plan) if !expects_failure => {
                Ok(Err(Failure { report, plan, is_new: true }))
            }
            // Later runs of the test show the report of the plan, and a snapshot has to fit both.
            (Answer::Failed(of_search), plan) => Ok(Err(match program.replay(&plan) {
                Ok(Answer::Failed(report)) => Failure { report, plan, is_new: true },
                _ => Failure { report: of_search, plan, is_new: true },
            })),
        }
    }
}

/// Rust's test harness gives each test a thread with the test's name.
fn test_name() -> Result<String, &'static str> {
    thread_local!(static HAS_GATE: Cell<bool> = const { Cell::new(false) });
    if HAS_GATE.replace(true) {
        // The processes of the second gate would run the functions of the first.
        return Err("This test has a gate already. Give each gate a `#[test]` of its own.");
    }
    let name = std::thread::current().name().map(str::to_owned);
    name.filter(|it| it != "main" && !it.contains(['-', ' ']))
        .ok_or("A gate has to run on the thread of a `#[test]`.")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_test_has_its_name_and_only_one_gate() {
        assert_eq!(test_name().as_deref(), Ok("tests::a_test_has_its_name_and_only_one_gate"));
        assert!(test_name().unwrap_err().contains("has a gate already"));
        assert!(std::thread::scope(|it| it.spawn(test_name).join().unwrap()).is_err());
    }

    #[test]
    #[should_panic = "no option `--time`"]
    fn no_gate_takes_real_time() {
        _ = Gate::new(|| ()).option("time", "real");
    }
}
