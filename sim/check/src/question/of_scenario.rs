//! The question about a scenario in Rust, which can have code that no file describes.

use fencepost_scenario::scenario::Scenario;

use super::{NoQuestion, Question, busy, without_faults};

impl Question {
    /// No cure can change this question, because it has no text of its own.
    pub(crate) fn of_scenario(scenario: &Scenario) -> Result<Self, NoQuestion> {
        let usual = Scenario::default();
        Ok(Self {
            scenario: busy(without_faults(scenario.clone())),
            has_own_work: scenario.shop.buyer.work != usual.shop.buyer.work,
            ..Self::of_file(&scenario.title, &usual.to_toml(), &[])?
        })
    }
}
