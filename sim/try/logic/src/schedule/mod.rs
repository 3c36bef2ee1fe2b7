//! The one engine for faults. It reads what the runner has seen, and answers with commands.
//!
//! ```text
//! scheduler   the engine: one attempt at a time
//! in_holds    when a named fault begins       holds     the holds so far, as a sample
//! at_moments  when a planned attempt begins   rivals    keeps rivals asleep until then
//! active      one attempt while it lasts
//! place       its faults                      injected  their times
//! handover    when the first one ends         recovery  when the copies have got over them
//! danger      finds a near miss               outdated, releases  two kinds of it
//! paused_holder  when a holder with a token goes on
//! rounds/     plays the rounds of a plan, and needs no lock for that
//! ending      when the run is over            view      what the runner shows and does
//! ```

mod active;
mod at_moments;
mod danger;
mod ending;
mod handover;
mod holds;
mod in_holds;
mod injected;
mod outdated;
mod paused_holder;
mod place;
mod recovery;
mod releases;
mod rivals;
mod rounds;
mod scheduler;
mod view;

pub use self::rounds::Waits;
pub use self::scheduler::{LoadPace, Scheduler};
pub use self::view::{
    Activity, Command, Commands, Load, LoadRequest, ORDER, Process, Proxied, Transit, Unsent, View,
};

#[cfg(test)]
mod tests;
