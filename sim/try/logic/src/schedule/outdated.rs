//! Finds a copy that relies on an answer which is older than its lease.
//!
//! For example, a copy gets a lease of 5 s, hears nothing from its servers for 6 s, and orders.
//!
//! This module cannot say whether that does harm. After an outage, that depends on the order in
//! which the copies reconnect, and one run has only one order.

use std::time::Duration;

use fencepost_core::lean::VecSet;
use fencepost_protocols::Purpose;
use fencepost_search::{Phase, State};
use fencepost_world::SimTime;

use crate::step::Step;

/// Whether the last step is that of a holder which no server has answered for a whole lease.
pub fn is_unconfirmed(steps: &[Step], lease: Duration) -> bool {
    let Some((last, mut earlier)) = of_last_copy(steps) else { return false };
    let confirms = |it: &Step| matches!(it.kind.phase, Phase::Coming | Phase::Start);
    last.kind.state == State::Holding
        && last.kind.phase != Phase::Start
        && earlier.find(|it| confirms(it)).is_some_and(|it| it.at + lease < last.at)
}

/// The same for a copy that prints no lines. It may have stepped down in silence, so only a request for its data shows
/// that it still relies on the lock. The fault began at `since`.
pub fn works_unconfirmed(steps: &[Step], lease: Duration, since: SimTime) -> bool {
    let is_work = |it: &Step| {
        it.kind.request.is_of_shop || it.kind.request.purpose() > Some(Purpose::Session)
    };
    let Some(last) = steps.last().filter(|it| is_work(it)) else { return false };
    let own = steps.iter().enumerate().rev().filter(|(_, it)| it.copy == last.copy);
    own.take_while(|(_, it)| it.at >= since && it.kind.phase != Phase::Start)
        .any(|(place, _)| is_unconfirmed(&steps[..=place], lease))
}

/// Whether the last step is a grant, and no server has answered the copy for a whole lease since it
/// has joined the queue. Its place may then be that of a session which is about to end.
pub fn has_old_place(steps: &[Step], lease: Duration) -> bool {
    let Some((last, earlier)) = of_last_copy(steps) else { return false };
    if last.kind.phase != Phase::Start {
        return false;
    }
    // fencepost does not see when a copy begins to wait on a real server.
    let may_wait = |step: &&Step| match step.kind.state {
        State::Idle => step.kind.request.statement.is_some(),
        state => state == State::Waiting,
    };
    let mut next_answer = last.at;
    for step in earlier.take_while(may_wait) {
        let joins = step.kind.phase == Phase::Sent && step.kind.request.joins_queue();
        if joins || step.kind.phase == Phase::Coming {
            if step.at + lease < next_answer {
                return true;
            }
            next_answer = step.at;
        }
        if joins {
            break;
        }
    }
    false
}

/// Whether the last step is a grant for which the copy has asked one of its independent servers a
/// whole lease ago.
pub fn has_old_vote(steps: &[Step], lease: Duration, since: SimTime) -> bool {
    let Some((last, earlier)) = of_last_copy(steps) else { return false };
    let mut servers = VecSet::new();
    last.kind.phase == Phase::Start
        && earlier
            .take_while(|it| it.at > since && it.kind.phase != Phase::Start)
            .filter(|it| it.kind.phase == Phase::Sent && servers.insert(&it.server))
            .any(|it| it.at + lease < last.at)
}

/// Whether the last step is a grant that was on its way for longer than `most`, since a fault that
/// began at `since`.
pub fn is_late_grant(steps: &[Step], most: Duration, since: SimTime) -> bool {
    let Some((last, earlier)) = of_last_copy(steps) else { return false };
    let mut meanwhile = earlier.take_while(|it| it.at > since);
    let is_grant = |it: &Step| it.kind.phase == Phase::Start;
    let is_fresh_answer = |it: &Step| it.kind.phase == Phase::Coming && it.at > since + most;
    is_grant(last)
        && since + most < last.at
        && !meanwhile.any(|it| is_grant(it) || is_fresh_answer(it))
}

/// Returns the last step, and the earlier ones of its copy with the lock's servers.
/// The latest comes first.
fn of_last_copy(steps: &[Step]) -> Option<(&Step, impl Iterator<Item = &Step>)> {
    let (last, earlier) = steps.split_last()?;
    Some((
        last,
        earlier.iter().rev().filter(|it| it.copy == last.copy && !it.kind.request.is_of_shop),
    ))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::step::{Kind, Request};

    const LEASE: Duration = Duration::from_secs(5);

    fn step(copy: usize, seconds: u64, phase: Phase, server: &str) -> Step {
        let state = State::Holding;
        let request = Request::default();
        Step {
            copy,
            at: SimTime::after(Duration::from_secs(seconds)),
            kind: Kind { phase, state, request, is_queued: false, is_renewal: false },
            server: Some(server.to_owned()),
            ..Step::default()
        }
    }

    #[test]
    fn only_an_answer_to_the_holder_confirms_its_lock() {
        for (copy, phase, expected) in
            [(0, Phase::Coming, false), (0, Phase::Sent, true), (1, Phase::Coming, true)]
        {
            let steps = [
                step(0, 1, Phase::Start, "a"),
                step(copy, 4, phase, "a"),
                step(0, 7, Phase::Coming, "a"),
            ];
            assert_eq!(is_unconfirmed(&steps, LEASE), expected, "{copy} {phase:?}");
        }
    }

    #[test]
    fn a_silent_leader_relies_on_its_old_lock_only_if_it_works_without_a_new_grant() {
        let order = |seconds| {
            let mut order = step(0, seconds, Phase::Sent, "a");
            order.kind.request.is_of_shop = true;
            order
        };
        let [grant, hello, reply, new_grant] =
            [(1, Phase::Start), (9, Phase::Sent), (9, Phase::Coming), (9, Phase::Start)]
                .map(|(seconds, phase)| step(0, seconds, phase, "a"));
        let (early, late) = (order(2), order(10));
        for (why, steps, expected) in [
            ("it only reconnects", vec![&grant, &early, &hello], false),
            ("it has not worked yet", vec![&grant, &hello], false),
            ("it works on", vec![&grant, &early, &hello, &reply, &late], true),
            ("it has a new grant", vec![&grant, &early, &hello, &new_grant, &late], false),
        ] {
            let steps = Vec::from_iter(steps.into_iter().cloned());
            assert_eq!(works_unconfirmed(&steps, LEASE, SimTime::ZERO), expected, "{why}");
        }
    }

    #[test]
    fn a_long_wait_is_old_only_if_the_servers_were_silent() {
        for (second, expected) in [(5, false), (8, true)] {
            let mut steps = [1, second, 9].map(|at| step(0, at, Phase::Coming, "a")).to_vec();
            steps.iter_mut().for_each(|it| it.kind.state = State::Waiting);
            steps.push(step(0, 9, Phase::Start, "a"));
            assert_eq!(has_old_place(&steps, LEASE), expected, "{second}");
        }
    }

    #[test]
    fn only_a_new_request_to_the_same_server_replaces_an_old_vote() {
        for (server, expected) in [("a", false), ("b", true)] {
            let steps = [
                step(0, 1, Phase::Sent, "a"),
                step(0, 7, Phase::Sent, server),
                step(0, 7, Phase::Start, server),
            ];
            assert_eq!(has_old_vote(&steps, LEASE, SimTime::ZERO), expected, "{server}");
        }
    }
}
