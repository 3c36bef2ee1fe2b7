//! The timers of a server.

use crate::machine::TimerId;

/// No news of the election for a while.
pub(in crate::model) const ELECTION: TimerId = TimerId(1);
/// Half a tick of the leader's.
pub(in crate::model) const TICK: TimerId = TimerId(2);
/// The leader looks at a bucket of sessions.
pub(in crate::model) const SESSIONS: TimerId = TimerId(3);
/// A deadline may have passed.
pub(in crate::model) const DEADLINE: TimerId = TimerId(4);
/// Silent connections are closed.
pub(in crate::model) const IDLE: TimerId = TimerId(5);
/// A follower calls its leader again.
pub(in crate::model) const RETRY: TimerId = TimerId(6);
