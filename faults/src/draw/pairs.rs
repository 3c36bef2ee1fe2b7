//! Pairs: the same fault at two nodes.
//!
//! Nodes seldom fail independently. A deployment restarts two servers at once, and the load that stops
//! one holder stops the next one too. Faults that are drawn one by one almost never have this form.

use std::time::Duration;

use super::RandomFaults;
use crate::choices::Choices;
use crate::plan::{Fault, Plan, REQUESTER, Start, Trigger};
use crate::stage::Stage;

impl RandomFaults {
    /// Adds the second fault of a pair to half of the faults that hit a process, for as long as the
    /// plan has fewer than `max` faults. The faults of the plan stay as they are.
    pub fn add_pairs(&self, plan: &mut Plan, choices: &mut impl Choices, stage: &Stage) {
        for place in 0..plan.len() {
            let has_room = plan.len() < self.max as usize;
            if has_room && plan[place].kind().is_of_processes() && choices.ratio(1, 2) {
                plan.extend(second(&plan[place], choices, stage));
            }
        }
    }
}

/// The same fault for another server at the same moment, or for the next holder of the lock.
fn second(first: &Fault, choices: &mut impl Choices, stage: &Stage) -> Option<Fault> {
    let node = first.action.sides().0.first()?;
    let (other, start) = if stage.buyers.contains(node) {
        let event = stage.buyer_events.iter().find(|event| **event == "acquired")?;
        let turn = match &first.start {
            Start::When(trigger) => trigger.nth,
            Start::At(_) => 1,
        };
        let (event, nth) = ((*event).to_owned(), turn.saturating_add(1));
        (REQUESTER, Start::When(Trigger { node: None, event, nth, after: Duration::ZERO }))
    } else {
        let group = [&stage.servers, &stage.watchers].into_iter().find(|it| it.contains(node))?;
        let others: Vec<&String> = group.iter().filter(|other| *other != node).collect();
        (choices.pick(&others)?.as_str(), first.start.clone())
    };
    Some(Fault { start, length: first.length, action: first.action.renamed(|_| other.to_owned()) })
}

#[cfg(test)]
mod tests {
    use fencepost_models::random::Random;

    use super::*;
    use crate::kind::FaultKind;
    use crate::plan::Action;
    use crate::stage::testing::stage;

    fn second_of(node: &str, servers: &[&str]) -> Option<Fault> {
        let stage = Stage { servers: servers.iter().map(|&it| it.into()).collect(), ..stage() };
        second(&crash(node), &mut Random::new(0, 0), &stage)
    }

    fn crash(node: &str) -> Fault {
        let second = Duration::from_secs(1);
        let action = Action::Crash { node: node.to_owned() };
        Fault { start: Start::At(second), length: Some(second), action }
    }

    #[test]
    fn a_second_server_fails_at_the_same_moment() {
        assert_eq!(second_of("zk-1", &["zk-1", "zk-2"]), Some(crash("zk-2")));
        assert_eq!(second_of("zk-1", &["zk-1"]), None);
        assert_eq!(second_of("store", &["zk-1", "zk-2"]), None);
    }

    #[test]
    fn a_second_client_fails_when_it_gets_the_lock() {
        let next = Trigger { node: None, event: "acquired".into(), nth: 2, after: Duration::ZERO };
        let expected = Fault { start: Start::When(next), ..crash(REQUESTER) };
        assert_eq!(second_of("buyer-1", &[]), Some(expected));
    }

    #[test]
    fn pairs_keep_the_drawn_faults_and_the_limit() {
        let random = RandomFaults { kinds: vec![FaultKind::Pause, FaultKind::Delay], max: 3 };
        let mut added = 0;
        for seed in 0..200 {
            let mut choices = Random::new(seed, 0);
            let drawn = random.draw(&mut choices, &stage());
            let mut plan = drawn.clone();
            random.add_pairs(&mut plan, &mut choices, &stage());
            assert!(plan.starts_with(&drawn) && plan.len() <= 3, "{plan:?}");
            assert!(plan[drawn.len()..].iter().all(|fault| fault.kind() == FaultKind::Pause));
            added += plan.len() - drawn.len();
        }
        assert!(added > 10, "{added}");
    }
}
