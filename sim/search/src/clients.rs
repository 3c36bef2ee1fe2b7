//! Follows what each client does, by its notes.
//!
//! For example, the notes `Acquiring`, `Acquired`, `Releasing` and `Released` take a client through
//! waiting, holding and releasing back to idle.
//!
//! A state is what the client believes. A client whose key has expired still counts as a holder.

use fencepost_core::machine::NodeId;
use fencepost_core::note::Note;
use fencepost_world::Role;
use fencepost_world::history::{Event, History, Record};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum State {
    #[default]
    Idle,
    Waiting,
    Holding,
    Releasing,
    Dead,
}

#[derive(Clone, Debug)]
pub struct Client {
    pub node: NodeId,
    pub state: State,
    /// The numbers of its holds that have not ended.
    holds: Vec<u32>,
    /// How often it has begun to give the lock back, and how often it has finished that.
    pub holds_ended: u32,
    pub finished: u32,
}

/// A step of a client that matters to the others.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Step {
    Granted,
    /// Its hold has ended, or it has died.
    Left,
    Ordered,
}

/// The clients of one run, by their node.
#[derive(Debug, Default)]
pub struct Clients(Vec<Client>);

impl Clients {
    pub fn of(history: &History) -> Self {
        let nodes = (0..).map(NodeId).take(history.nodes.len());
        let clients = nodes.filter(|node| history.role(*node) == Some(Role::Client));
        Self(clients.map(Client::new).collect())
    }

    pub fn all(&self) -> impl Iterator<Item = &Client> {
        self.0.iter()
    }

    pub fn get(&self, node: NodeId) -> Option<&Client> {
        self.0.iter().find(|it| it.node == node)
    }

    /// Returns the number of clients that believe that they hold a lock.
    pub fn holding(&self) -> usize {
        self.0.iter().filter(|it| !it.holds.is_empty()).count()
    }

    /// Applies a record to its client, and returns the step that it is.
    ///
    /// It is inlined because most records are of another kind, and need no call.
    #[inline(always)]
    pub fn follow(&mut self, history: &History, record: &Record) -> Option<Step> {
        let may_be_step =
            matches!(record.event, Event::Noted(_) | Event::Crashed | Event::PowerLost);
        if may_be_step { self.update(history, record) } else { None }
    }

    /// Applies a note or a crash to its client. `None` if the record is no [`Step`] of a client.
    fn update(&mut self, history: &History, record: &Record) -> Option<Step> {
        let client = self.0.iter_mut().find(|it| it.node == record.node)?;
        let (state, step) = match history.note_of(record) {
            // A record without a note is a crash or a power loss here.
            None => {
                client.holds.clear();
                (State::Dead, Some(Step::Left))
            }
            Some(Note::Acquiring { .. }) => (State::Waiting, None),
            Some(Note::GaveUp { .. }) => (State::Idle, None),
            Some(Note::Acquired { hold, reentered, .. }) => {
                client.holds.push(*hold);
                (State::Holding, (!reentered).then_some(Step::Granted))
            }
            Some(
                Note::Releasing { hold, .. }
                | Note::Abandoned { hold, .. }
                | Note::LockLost { hold: Some(hold), .. },
            ) => (State::Releasing, client.leave(|it| it == *hold)),
            Some(Note::LockLost { hold: None, .. }) if !client.holds.is_empty() => {
                (State::Releasing, client.leave(|_| true))
            }
            Some(Note::Released { .. }) => {
                client.finished += u32::from(client.holds.is_empty());
                (State::Idle, None)
            }
            Some(Note::OrderPlaced { .. }) => return Some(Step::Ordered),
            Some(_) => return None,
        };
        client.state = if client.holds.is_empty() { state } else { State::Holding };
        step
    }
}

impl Client {
    const fn new(node: NodeId) -> Self {
        Self { node, state: State::Idle, holds: Vec::new(), holds_ended: 0, finished: 0 }
    }

    /// Ends some holds. Returns a step only if the client's last hold is among them.
    fn leave(&mut self, ends: impl Fn(u32) -> bool) -> Option<Step> {
        let held = !self.holds.is_empty();
        self.holds.retain(|hold| !ends(*hold));
        let has_left = held && self.holds.is_empty();
        self.holds_ended += u32::from(has_left);
        has_left.then_some(Step::Left)
    }
}

#[cfg(test)]
mod tests {
    use fencepost_core::note::ReleaseOutcome;
    use fencepost_world::judge::testing::{A, B, REDIS, TestRun};

    use super::State::{Dead, Holding, Idle, Releasing, Waiting};
    use super::Step::{Granted, Left};
    use super::*;

    /// Returns the clients at the end, and the state of `buyer-1` and the step after each record.
    fn followed(run: &TestRun) -> (Clients, Vec<(State, Option<Step>)>) {
        let mut clients = Clients::of(&run.history);
        let after_each = run.history.records().iter().map(|record| {
            let step = clients.follow(&run.history, record);
            (clients.get(A).unwrap().state, step)
        });
        let after_each = after_each.collect();
        (clients, after_each)
    }

    #[test]
    fn a_client_waits_holds_releases_and_is_idle_again() {
        let mut run = TestRun::new();
        run.wait(A).acquire(A, None).release(A).released(A, ReleaseOutcome::Removed);
        run.wait(A).give_up(A);
        let (clients, steps) = followed(&run);
        let turn =
            [(Waiting, None), (Holding, Some(Granted)), (Releasing, Some(Left)), (Idle, None)];
        assert_eq!(steps, [&turn[..], &[(Waiting, None), (Idle, None)]].concat());
        assert_eq!(clients.get(A).map(|it| (it.holds_ended, it.finished)), Some((1, 1)));
    }

    #[test]
    fn a_reentrant_client_holds_until_its_outer_release() {
        let mut run = TestRun::new();
        run.acquire(A, None).reenter(A).release(A).released(A, ReleaseOutcome::Removed).release(A);
        let (clients, steps) = followed(&run);
        let inner = [(Holding, None); 3];
        assert_eq!(
            steps,
            [&[(Holding, Some(Granted))], &inner[..], &[(Releasing, Some(Left))]].concat()
        );
        assert_eq!(clients.get(A).map(|it| (it.holds_ended, it.finished)), Some((1, 0)));
    }

    #[test]
    fn a_lost_session_ends_all_holds_and_means_nothing_to_a_waiter() {
        let mut run = TestRun::new();
        run.wait(A).lose(A).acquire(A, None).reenter(A).lose(A);
        let (clients, steps) = followed(&run);
        assert_eq!([steps[1], steps[4]], [(Waiting, None), (Releasing, Some(Left))]);
        assert_eq!(clients.holding(), 0);
    }

    #[test]
    fn a_dead_client_holds_nothing_and_a_dead_server_is_no_step() {
        for death in [Event::Crashed, Event::PowerLost] {
            let mut run = TestRun::new();
            run.acquire(A, None).acquire(B, None).event(REDIS, death);
            assert_eq!(followed(&run).0.holding(), 2);
            run.event(A, death);
            let (clients, steps) = followed(&run);
            assert_eq!(steps[2..], [(Holding, None), (Dead, Some(Left))]);
            assert_eq!(clients.holding(), 1);
        }
    }
}
