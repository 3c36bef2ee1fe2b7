//! What can speak for a mistake, and what against it.

use crate::log::Exchange;
use crate::plan::{Role, Roles};

/// What a printed row shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sign {
    Grant,
    /// A grant by at most half of RedLock's servers.
    Minority,
    /// A request for a lock that has got a refusal, an error or no answer.
    Refusal,
    Renewal,
    Release,
    Snapshot,
    Read,
    /// The job gets a fencing token.
    Token,
    Write,
    RefusedWrite,
    MissingWrite,
    NoAnswer,
    Fault,
}

/// A fact of the log that rules some mistakes out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Objection {
    /// The copy ran several jobs at once, so two of its requests need not be of the same job.
    MixedJobs,
    /// The same, and the log does not show which of them had the lock.
    UnknownHolder,
    /// The job has a request that may take a lock of an unknown form.
    UnseenLock,
    /// The server can refuse the request that takes the lock.
    ConditionalTake,
    /// The server shows that the lease did not end between the two grants.
    NoLeaseEnded,
    /// The same, no fault has hit a server, and no late release has freed the lock.
    LockStayed,
    /// The holder's copy has renewed the lock after its rival's grant.
    Renewed,
    /// The copy has gone on using the connection of a write, so it has got the answer.
    Answered,
    /// The job has written only its fencing token, which is no part of an order.
    OnlyToken,
    /// The lock has an expiry, or a script may have set one.
    Lease,
    /// The holder's release has taken effect.
    Freed,
    /// The holder has sent a further write for its lock, and that has changed nothing.
    TriedRelease,
    /// A server has failed or answers with errors, which is enough to stop the work.
    Outage,
}

/// Returns the objections that apply.
pub fn objections(all: &[(Objection, bool)]) -> Vec<Objection> {
    all.iter().filter(|(_, applies)| *applies).map(|(it, _)| *it).collect()
}

impl Sign {
    pub fn is_shown_by(self, exchange: &Exchange, roles: &Roles) -> bool {
        let request = &exchange.request;
        let role = roles.of(request);
        let is_write = matches!(role, Role::Write | Role::SideWrite);
        match self {
            Self::Grant => role == Role::Take && exchange.is_granted(),
            Self::Refusal => {
                matches!(role, Role::Take | Role::Renewal)
                    && (exchange.reply.is_none() || !exchange.is_granted())
            }
            // A release that only a fault brings about has the role of a renewal.
            Self::Release => {
                role == Role::Release || role == Role::Renewal && exchange.is_granted()
            }
            Self::Read => request.accesses.iter().any(|it| !it.is_write),
            Self::Token => writes_token(exchange),
            Self::Write => is_write && exchange.has_written(),
            Self::RefusedWrite => is_write && exchange.has_changed_nothing(),
            _ => false,
        }
    }
}

/// Whether a text has one of the usual names of a fencing token.
pub fn names_token(text: &str) -> bool {
    let text = text.to_lowercase();
    ["token", "fenc", "version", "epoch", "generation"].iter().any(|it| text.contains(it))
}

/// Whether a request raises the store's token, or gives the store the token of the lock.
pub fn writes_token(exchange: &Exchange) -> bool {
    let mut changed = exchange.request.accesses.iter().filter(|it| it.is_write && !it.is_insert);
    counts_token_up(exchange)
        || changed.any(|it| matches!(&it.columns[..], [(name, Some(value))] if names_token(name) && value.parse::<u64>().is_ok()))
}

pub fn counts_token_up(exchange: &Exchange) -> bool {
    exchange.request.accesses.iter().filter(|it| it.is_write && !it.is_insert).any(|access| {
        let mut computed = access.columns.iter().filter(|(_, value)| value.is_none());
        computed.any(|(name, _)| names_token(name) || names_token(&access.place))
    })
}
