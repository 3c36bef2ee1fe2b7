//! Lets a paused holder write in the middle of the next hold.
//!
//! A new master can give the holder's token out again. The store accepts both copies only until a
//! third one has the lock. So if the longest hold takes 0.3 s and a rival gets the lock at 5 s, the
//! holder goes on at 5.15 s. This can only shorten a pause.

use std::time::Duration;

use fencepost_world::SimTime;
use fencepost_world::history::FaultId;

use super::view::Activity;

#[derive(Clone, Copy)]
pub struct PausedHolder {
    pub pause: FaultId,
    pub since: SimTime,
    /// When the pause ends. Until a rival has the lock, the pause keeps its own length.
    pub resumes: Option<SimTime>,
}

impl PausedHolder {
    /// Returns whether the holder goes on now.
    pub fn follow(&mut self, activity: &[Activity], hold: Duration, now: SimTime) -> bool {
        if now > self.since && activity.iter().any(|it| matches!(it, Activity::Acquired(_))) {
            self.resumes.get_or_insert(now + hold / 2);
        }
        self.resumes.is_some_and(|it| it <= now)
    }
}
