//! The panics of a user's own code.

use std::any::Any;

use crate::scenario::Failure;
use crate::world::RunError;

/// The help for code that calls the real tokio under madsim.
const REAL_TOKIO: &str = include_str!("real_tokio.txt");

pub fn message(panic: &(dyn Any + Send)) -> String {
    let text = panic.downcast_ref::<&str>().map(|text| (*text).to_owned());
    text.or_else(|| panic.downcast_ref::<String>().cloned()).unwrap_or_else(|| "?".to_owned())
}

/// Whether tokio has panicked because it is outside of its own runtime. No fault is the cause of that.
pub fn is_of_tokio(panic: &(dyn Any + Send)) -> bool {
    let text = message(panic);
    text.contains("of a Tokio 1.x runtime") || text.contains("a `task::LocalSet`")
}

/// Returns the error of a run that a panic has ended.
pub fn failure(seed: u64, panic: &(dyn Any + Send)) -> Failure {
    let message = match is_of_tokio(panic) {
        true if cfg!(not(madsim)) => return RunError::NeedsMadsim.into(),
        true => format!("{}\n{}", message(panic), REAL_TOKIO.trim_end()),
        false => message(panic),
    };
    Failure::Panicked { seed, message }
}
