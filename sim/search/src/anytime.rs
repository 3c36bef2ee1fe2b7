//! Finds the moments for a fault that a user has written, such as "the holder pauses for 5 s".
//!
//! They come from a run without that fault: a few messages of each kind, from the first turn to the last. A timer
//! that runs beside the turns, such as that of a renewal, meets each of them at another phase.

use std::collections::BTreeMap;
use std::time::Duration;

use fencepost_core::lean::Order as _;
use fencepost_core::machine::NodeId;
use fencepost_core::note::Note;
use fencepost_faults::{Action, Fault, FaultClass, HOLDER, REQUESTER, Start};
use fencepost_world::history::History;

use crate::clients::{Clients, State};
use crate::moments::{self, Kind, Moment, Phase, time};

/// The number of moments of each kind: the first, the last, and others at equal distances.
const OF_EACH_KIND: usize = 3;

/// A time at which a fault can begin, and the client whose message it meets.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Opening {
    pub at: Duration,
    client: String,
    pub place: Place,
}

/// What an opening is under any seed: a kind of message, and which of these messages it is.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Place(Sort, usize);

/// The kind of a message, whether its client waits for another one, and whether the fault names its two ends.
type Sort = (Kind, bool, [bool; 2]);

impl Place {
    /// Whether the client is about to send its release, or has sent it.
    pub fn is_release(&self) -> bool {
        self.0.0.state == State::Releasing && self.0.0.phase != Phase::Coming
    }
}

impl Opening {
    /// Returns a fault that begins this much later. A client that waits for its grant or releases its lock believes in
    /// no lock, so the fault gets its name.
    pub fn place(&self, fault: &Fault, after: Duration) -> Fault {
        let name = |node: &str| if is_of_holder(node) { &self.client } else { node }.to_owned();
        let start = Start::At(self.at.saturating_add(after));
        Fault { start, action: fault.action.renamed(name), ..fault.without_timing() }
    }
}

fn is_of_holder(node: &str) -> bool {
    [HOLDER, REQUESTER].contains(&node)
}

/// Returns the openings for an action, in the order of their times. The clients start at `opens`.
pub fn openings(history: &History, opens: Duration, action: &Action) -> Vec<Opening> {
    let named = action.nodes();
    let needs_holder = named.iter().any(|it| is_of_holder(it));
    let grants = history.notes().filter(|it| matches!(it.2, Note::Acquired { .. }));
    let grants = Vec::from_iter(grants.map(|it| (time(it.1.at), it.1.node)));
    let has_turn = |client: NodeId, moment: &Moment| match moment.kind.state {
        // Without a lock, it is always the turn of each client.
        _ if grants.is_empty() => true,
        State::Holding | State::Releasing => true,
        State::Waiting if !moment.is_queued => {
            let next = grants.get(grants.partition_point(|it| it.0 < moment.at));
            next.is_some_and(|it| it.1 == client)
        }
        _ => false,
    };
    let mut kinds = BTreeMap::<Sort, Vec<(Duration, &str)>>::new();
    for node in Clients::of(history).all().map(|it| it.node) {
        let client = history.name(node);
        for moment in moments::all(history, node, opens) {
            if needs_holder && !has_turn(node, &moment) {
                continue;
            }
            // A pause begins as late as possible, so that the client has read all earlier messages.
            let is_stop = action.kind().class() == FaultClass::Stops;
            let at = if is_stop { moment.unread_until } else { moment.at };
            let is_request_to_store =
                moment.kind.is_of_store && moment.kind.phase == Phase::BeforeSending;
            // Such a fault waits for its message by itself, so other moments would only repeat these runs.
            if matches!(action, Action::HoldMessage { to, .. } if to == "store")
                && !is_request_to_store
            {
                continue;
            }
            let is_named = [client, &moment.peer].map(|it| named.contains(&it));
            kinds.entry((moment.kind, moment.is_queued, is_named)).or_default().push((at, client));
        }
    }
    let mut chosen = Vec::new();
    for (sort, mut all) in kinds {
        all.order();
        chosen.extend((0..OF_EACH_KIND).map(|step| {
            let (at, client) = all[step * (all.len() - 1) / (OF_EACH_KIND - 1)];
            Opening { at, client: client.to_owned(), place: Place(sort.clone(), step) }
        }));
    }
    chosen.order();
    chosen.dedup_by(|one, other| (one.at, &one.client) == (other.at, &other.client));
    chosen
}

#[cfg(test)]
mod tests {
    use fencepost_faults::Who;
    use fencepost_world::judge::testing::{A, B, REDIS, TestRun};

    use super::*;

    /// `buyer-1` holds the lock and renews it at the seconds 1 to 5. `buyer-2` polls half a second after each renewal.
    fn renewals_and_polls() -> History {
        let mut run = TestRun::new();
        run.at_ms(100).wait(A).acquire(A, None).wait(B);
        for second in 1..=5 {
            run.at_ms(second * 1_000).send_command(A, REDIS, "PEXPIRE");
            run.at_ms(second * 1_000 + 500).send_command(B, REDIS, "SET");
        }
        run.history
    }

    /// Returns the client and the millisecond of each opening that follows the sending of a request.
    fn after_requests(who: Who) -> Vec<(String, u128)> {
        let all = openings(&renewals_and_polls(), Duration::ZERO, &Fault::restart(who).action);
        let sent = all.into_iter().filter(|it| it.place.0.0.phase == Phase::Sent);
        sent.map(|it| (it.client, it.at.as_millis())).collect()
    }

    #[test]
    fn a_fault_of_the_holder_meets_its_first_middle_and_last_message_of_a_kind() {
        let expected = [1_000, 3_000, 5_000].map(|at| ("buyer-1".to_owned(), at));
        assert_eq!(after_requests(Who::Holder), expected);
    }

    #[test]
    fn a_fault_of_a_server_also_meets_the_messages_of_a_waiter() {
        let of_waiter = after_requests(Who::Master).into_iter().filter(|it| it.0 == "buyer-2");
        assert_eq!(Vec::from_iter(of_waiter.map(|it| it.1)), [1_500, 3_500, 5_500]);
    }

    #[test]
    fn a_placed_fault_names_the_client_and_the_time_of_its_opening() {
        let crash = Fault::restart(Who::Holder);
        let opening = openings(&renewals_and_polls(), Duration::ZERO, &crash.action).pop().unwrap();
        let placed = opening.place(&crash, Duration::from_secs(2));
        assert_eq!(placed.start, Start::At(opening.at + Duration::from_secs(2)));
        assert_eq!((placed.action.nodes(), placed.length), (vec!["buyer-1"], crash.length));
    }
}
