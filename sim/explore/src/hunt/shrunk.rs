//! Shrinks the first run of each kind of violation that a hunt has found.

use fencepost_scenario::scenario::{Failure, Scenario};
use fencepost_scenario::shrink::Shrink;
use serde::{Deserialize, Serialize};

use super::report::HuntReport;

/// The smallest version of a run with a violation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ShrunkRun {
    pub seed: u64,
    /// The number of faults before shrinking.
    pub faults_before: usize,
    /// Descriptions of the remaining faults.
    pub faults: Vec<String>,
    /// The number of runs that shrinking took.
    pub runs: u32,
    /// The scenario as a TOML file. Its run fails until the violation is fixed.
    pub toml: String,
}

impl HuntReport {
    /// Shrinks the first run of each kind of violation that has not been shrunk yet, on the
    /// caller's thread.
    ///
    /// # Errors
    ///
    /// The scenario cannot be run under a seed that the hunt has run, so it is not the hunt's
    /// scenario.
    pub fn shrink(&mut self, scenario: &Scenario) -> Result<(), Failure> {
        for (kind, seed) in &self.first {
            if self.shrunk.contains_key(kind) {
                continue;
            }
            let shrink = Shrink::new(scenario.clone(), *seed).kind(*kind);
            let Some(shrunk) = shrink.carry_out()? else { continue };
            let run = ShrunkRun {
                seed: *seed,
                faults_before: shrunk.faults_before,
                faults: shrunk.scenario.faults.iter().map(ToString::to_string).collect(),
                runs: shrunk.runs,
                toml: shrunk.regression_test().to_toml(),
            };
            self.shrunk.insert(*kind, run);
        }
        Ok(())
    }
}
