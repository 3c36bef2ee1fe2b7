//! The fixes that fencepost recommends, in every report and in `check`.
//!
//! A [`Fix`] applies itself to a scenario, and prints itself as `--set` options and as Rust. The module `sound` decides
//! which fixes are sound for a scenario's servers.

mod change;
mod sound;
#[cfg(test)]
mod tests;

pub use self::change::Change;
use crate::scenario::Scenario;
use crate::setting::Unsettable;
use crate::shell;

/// The simulated database never loses a commit, but a real one does in a failover to an asynchronous replica.
pub const NEEDS_SYNCHRONOUS_REPLICATION: &str = "To keep its orders, your database needs synchronous replication (`synchronous_standby_names`).";

/// Changes to a scenario that belong together.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Fix {
    changes: Vec<Change>,
}

/// The language in which a report shows a fix.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Syntax {
    #[default]
    Options,
    Rust,
}

impl Fix {
    /// Reads settings of the form `KEY=VALUE`.
    pub fn from_settings(settings: &[String]) -> Self {
        settings.iter().map(|setting| Change::from_setting(setting)).collect()
    }

    pub fn changes(&self) -> &[Change] {
        &self.changes
    }

    /// Returns the scenario with this fix.
    ///
    /// # Errors
    ///
    /// The scenario has no such setting.
    pub fn apply(&self, scenario: &Scenario) -> Result<Scenario, Unsettable> {
        self.changes.iter().try_fold(scenario.clone(), |scenario, change| change.apply(scenario))
    }

    /// Returns the arguments of `--set`.
    pub fn settings(&self) -> Vec<String> {
        self.changes.iter().map(|change| change.setting().to_owned()).collect()
    }

    /// Returns what a user adds to a command, or to the `Scenario` of a test.
    pub fn code(&self, syntax: Syntax) -> String {
        let changes = self.changes.iter();
        match syntax {
            Syntax::Options => {
                let options: Vec<_> = changes.map(|it| shell::set_option(it.setting())).collect();
                options.join(" ")
            }
            Syntax::Rust => changes.map(Change::rust).collect(),
        }
    }

    /// Names the fix in a sentence, for example "a fencing token from the store and an id for each order".
    pub fn name(&self) -> String {
        match &self.changes.iter().map(Change::name).collect::<Vec<_>>()[..] {
            [first @ .., last] if first.len() > 1 => format!("{}, and {last}", first.join(", ")),
            few => few.join(" and "),
        }
    }

    /// Returns what the user's database has to provide, if the fix relies on it.
    pub fn requirement(&self, fixed: &Scenario) -> Option<&'static str> {
        let is_replicated = fixed.has_stock_in_database() && fixed.has_consensus();
        let relies_on_database = self.changes.iter().any(Change::relies_on_database);
        (relies_on_database && !is_replicated).then_some(NEEDS_SYNCHRONOUS_REPLICATION)
    }
}

impl FromIterator<Change> for Fix {
    fn from_iter<I: IntoIterator<Item = Change>>(changes: I) -> Self {
        Self { changes: changes.into_iter().collect() }
    }
}
