//! The faults of a user's own sale. It has no lock, so their moments are the messages of its requests.

use std::time::Duration;

use fencepost_faults::{
    Action, BEFORE_REPLICATION, Fault, FaultClass, HOLDER, REQUESTER, Stage, Start,
    UNREPLICATED_DEDUCTION,
};

use crate::scenario::{Backend, Scenario};
use crate::world::sale::events::{
    COMMAND_ANSWERED, COMMAND_SENT, REQUEST_SUCCEEDS, TRANSACTION_ANSWERED, TRANSACTION_SENT,
};

/// Random faults are sized for timeouts and leases of about this length, as those of the built-in systems are.
const USUAL_TIMEOUT: Duration = Duration::from_secs(4);
/// A fault without an end outlasts a failover by this time: 3 s for an election, and 10 s for the clients.
const AFTER_FAILOVER: Duration = Duration::from_secs(13);

impl Scenario {
    /// Puts the events of the requests in the place of those of the built-in buyers.
    pub(in crate::scenario) fn stage_of_sale(&self, stage: Stage) -> Stage {
        let mut buyer_events = vec![REQUEST_SUCCEEDS, COMMAND_SENT, COMMAND_ANSWERED];
        if self.has_own_database() {
            buyer_events.extend([TRANSACTION_SENT, TRANSACTION_ANSWERED]);
        }
        let of_servers = self.backend.as_ref().map_or(&[][..], Backend::events);
        let server_events = [&[COMMAND_SENT], of_servers].concat();
        Stage { buyer_events, server_events, ttl: USUAL_TIMEOUT, ..stage }
    }

    /// Lets a server that dies at a reply do so before it has replicated the write. Random latencies would seldom do that.
    pub(in crate::scenario) fn aim_at_write(&self, drawn: &mut Fault) {
        let kills = matches!(drawn.kind().class(), FaultClass::Kills | FaultClass::CutsPower);
        let master = self.first_master();
        let hits_master = drawn.action.nodes().first().copied() == master.as_deref();
        if let Start::When(trigger) = &mut drawn.start
            && kills
            && hits_master
            && self.backend.as_ref().is_some_and(|it| it.replicas() > 0)
            && (trigger.event.as_str(), trigger.after) == (COMMAND_ANSWERED, Duration::ZERO)
        {
            UNREPLICATED_DEDUCTION.clone_into(&mut trigger.event);
        }
    }

    /// Gives a fault an end, since the checks wait for it, and replaces the words that need a lock.
    pub(in crate::scenario) fn fit_to_sale(&self, fault: &mut Fault) {
        if fault.length.is_none() && !fault.is_instant() {
            let failover = self.backend.as_ref().and_then(Backend::replaces_after);
            fault.length = Some(failover.unwrap_or_default() * 3 / 2 + AFTER_FAILOVER);
        }
        if let Action::HoldMessage { message, .. } = &mut fault.action {
            message.take_if(|it| it == "write");
        }
        let holder = match &mut fault.start {
            Start::When(trigger) => {
                trigger.node.take_if(|it| it == HOLDER);
                let event = match trigger.event.as_str() {
                    "acquired" | "stock-seen" => COMMAND_ANSWERED,
                    BEFORE_REPLICATION => UNREPLICATED_DEDUCTION,
                    event => event,
                };
                trigger.event = event.to_owned();
                REQUESTER
            }
            Start::At(_) => "client-1",
        };
        fault.action = fault.action.renamed(|it| if it == HOLDER { holder } else { it }.to_owned());
    }
}
