//! A runner that gets each log from a function.

use std::cell::RefCell;

use crate::log::Log;
use crate::plan::Plan;
use crate::settings::Settings;
use crate::strategy::{RunError, Runner, Task};

/// A strategy that asks for more runs would never end.
const MOST_RUNS: usize = 200;

type Script = Box<dyn Fn(&Settings, &Plan) -> Log>;

pub struct Scripted {
    pub settings: Settings,
    /// The plans that it has run.
    pub plans: RefCell<Vec<Plan>>,
    /// The lines about its progress.
    pub told: RefCell<Vec<String>>,
    /// The order in which it does shared tasks. Without one, it does them in turn.
    pub order: Option<Vec<usize>>,
    /// The user stops the search during the run that follows so many.
    pub stops_after: usize,
    script: Script,
}

impl Scripted {
    pub fn new(script: impl Fn(&Settings, &Plan) -> Log + 'static) -> Self {
        Self {
            settings: super::settings(),
            plans: RefCell::default(),
            told: RefCell::default(),
            order: None,
            stops_after: MOST_RUNS,
            script: Box::new(script),
        }
    }
}

impl Runner for Scripted {
    fn settings(&self) -> &Settings {
        &self.settings
    }

    fn run(&self, plan: &Plan) -> Result<Log, RunError> {
        self.plans.borrow_mut().push(plan.clone());
        assert!(self.plans.borrow().len() <= MOST_RUNS, "the strategy does not end");
        Ok((self.script)(&self.settings, plan))
    }

    fn is_stopped(&self) -> bool {
        self.plans.borrow().len() > self.stops_after
    }

    fn tell(&self, status: &str) {
        self.told.borrow_mut().push(status.to_owned());
    }

    fn share(&self, count: usize, task: Task<'_>) -> Result<(), RunError> {
        let order = self.order.clone().unwrap_or_else(|| (0..count).collect());
        order.into_iter().filter(|it| *it < count).try_for_each(|number| task(self, number))
    }
}
