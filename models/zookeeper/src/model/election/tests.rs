//! Elections among servers that are nothing else, on a network that loses what it is told to.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use super::PeerState::{Following, Leading, Looking};
use super::{Candidate, Election, Notification, Outbox, PeerState, Vote};
use crate::lean::VecSet;
use crate::model::protocol::{ServerId, Zxid};
use crate::random::Random;

/// Servers that hold elections.
struct Ballot {
    elections: BTreeMap<ServerId, Election>,
    elected: BTreeMap<ServerId, Vote>,
    under_way: VecDeque<(ServerId, Notification)>,
    /// Who hears nothing and is not heard.
    cut_off: BTreeSet<ServerId>,
}

const fn id(number: u8) -> ServerId {
    ServerId(number)
}

impl Ballot {
    fn of(servers: u8) -> Self {
        let voters: VecSet<ServerId> = (1..=servers).map(ServerId).collect();
        let elections =
            voters.iter().map(|one| (*one, Election::new(*one, voters.clone()))).collect();
        Self {
            elections,
            elected: BTreeMap::new(),
            under_way: VecDeque::new(),
            cut_off: BTreeSet::new(),
        }
    }

    fn act(&mut self, who: ServerId, act: impl FnOnce(&mut Election, &mut Outbox) -> Option<Vote>) {
        let mut outbox = Vec::new();
        let vote = act(self.elections.get_mut(&who).unwrap(), &mut outbox);
        if let Some(vote) = vote {
            self.elected.insert(who, vote);
        }
        self.under_way.extend(outbox.into_iter().filter(|_| !self.cut_off.contains(&who)));
    }

    fn start(&mut self, who: u8, zxid: Zxid, peer_epoch: u32) {
        self.elected.remove(&id(who));
        self.act(id(who), |election, outbox| election.start(zxid, peer_epoch, outbox));
    }

    /// Delivers the first notification of those that go the same way as one that is under way.
    fn deliver(&mut self, place: usize) {
        let Some((to, Notification { from, .. })) = self.under_way.get(place).copied() else {
            return;
        };
        let is_first = |one: &(ServerId, Notification)| (one.0, one.1.from) == (to, from);
        let place = self.under_way.iter().position(is_first).unwrap_or(place);
        let Some((to, heard)) = self.under_way.remove(place) else { return };
        if self.cut_off.contains(&to) {
            return;
        }
        match self.elected.get(&to).copied() {
            None => self.act(to, |election, outbox| election.hear(heard, outbox)),
            Some(vote) => {
                let state = if vote.candidate.leader == to {
                    PeerState::Leading
                } else {
                    PeerState::Following
                };
                self.act(to, |election, outbox| {
                    election.answer(&heard, state, vote, outbox);
                    None
                });
            }
        }
    }

    fn deliver_all(&mut self) {
        while !self.under_way.is_empty() {
            self.deliver(0);
        }
    }

    /// Nobody hears anything for a while.
    fn wait(&mut self) {
        let waiting: Vec<ServerId> =
            self.elections.keys().copied().filter(|one| !self.elected.contains_key(one)).collect();
        for who in waiting {
            self.act(who, |election, outbox| election.wait_is_over(true, outbox));
        }
    }

    fn settle(&mut self) {
        for _ in 0..10 {
            self.deliver_all();
            self.wait();
        }
    }

    fn leaders(&self) -> Vec<u8> {
        self.elected.values().map(|vote| vote.candidate.leader.0).collect()
    }
}

#[test]
fn among_equals_the_greatest_number_leads() {
    let mut ballot = Ballot::of(3);
    (1..=3).for_each(|who| ballot.start(who, Zxid::default(), 0));
    ballot.deliver_all();
    assert_eq!(ballot.leaders(), [0; 0], "a quorum waits for news of a better one");
    ballot.wait();
    assert_eq!(ballot.leaders(), [3, 3, 3]);
}

#[test]
fn the_longest_log_of_the_latest_epoch_leads() {
    let mut ballot = Ballot::of(3);
    ballot.start(1, Zxid::new(1, 9), 2);
    ballot.start(2, Zxid::new(2, 5), 2);
    ballot.start(3, Zxid::new(1, 99), 1);
    ballot.settle();
    assert_eq!(ballot.leaders(), [2, 2, 2]);
}

#[test]
fn the_epoch_that_was_followed_counts_for_more_than_the_log() {
    let smaller = Candidate { leader: id(9), zxid: Zxid::new(1, 50), peer_epoch: 1 };
    let greater = Candidate { leader: id(1), zxid: Zxid::new(1, 20), peer_epoch: 2 };
    assert!(greater.beats(&smaller));
    assert!(!smaller.beats(&greater) && !greater.beats(&greater));
}

#[test]
fn a_minority_elects_nobody() {
    let mut ballot = Ballot::of(5);
    ballot.cut_off = [3, 4, 5].map(id).into();
    (1..=5).for_each(|who| ballot.start(who, Zxid::default(), 0));
    ballot.settle();
    assert_eq!(ballot.leaders(), [0; 0]);
    ballot.cut_off = [4, 5].map(id).into();
    ballot.settle();
    assert_eq!(ballot.leaders(), [3, 3, 3]);
}

#[test]
fn who_comes_late_joins_the_leader_that_there_is_although_it_would_be_the_better_one() {
    let mut ballot = Ballot::of(3);
    ballot.start(1, Zxid::new(1, 1), 1);
    ballot.start(2, Zxid::new(1, 1), 1);
    ballot.settle();
    assert_eq!(ballot.leaders(), [2, 2]);
    // It has held many elections alone, and its round is greater than theirs.
    (0..5).for_each(|_| ballot.start(3, Zxid::new(1, 1), 1));
    ballot.settle();
    assert_eq!(ballot.leaders(), [2, 2, 2]);
    assert_eq!(ballot.elections[&id(3)].round, ballot.elections[&id(1)].round);
}

#[test]
fn nobody_joins_a_leader_that_does_not_say_that_it_leads() {
    let mut ballot = Ballot::of(3);
    (1..=3).for_each(|who| ballot.start(who, Zxid::default(), 0));
    ballot.settle();
    // 3 is gone, and 1 has not noticed; 2 looks for another.
    ballot.cut_off.insert(id(3));
    ballot.start(2, Zxid::default(), 0);
    ballot.settle();
    assert!(!ballot.elected.contains_key(&id(2)));
    ballot.start(1, Zxid::default(), 0);
    ballot.settle();
    assert_eq!(ballot.elected[&id(1)].candidate.leader, id(2));
    assert_eq!(ballot.elected[&id(2)].candidate.leader, id(2));
}

#[test]
fn who_hears_nothing_waits_twice_as_long_each_time() {
    let mut ballot = Ballot::of(3);
    ballot.start(1, Zxid::default(), 0);
    let waits: Vec<u128> = (0..10)
        .map(|_| {
            ballot.wait();
            ballot.elections[&id(1)].wait().as_millis()
        })
        .collect();
    assert_eq!(waits, [400, 800, 1600, 3200, 6400, 12_800, 25_600, 51_200, 60_000, 60_000]);
}

/// In whatever order notifications come, and whoever misses some: all agree on one leader, and no majority has
/// a longer log.
#[test]
fn the_order_of_the_news_does_not_matter() {
    for seed in 0..300 {
        let mut random = Random::new(seed, 1);
        let mut ballot = Ballot::of(5);
        let zxids: Vec<Zxid> =
            (0..5).map(|_| Zxid::new(1, u32::try_from(random.below(4)).unwrap())).collect();
        let mut deliver_one = |ballot: &mut Ballot| {
            let under_way = ballot.under_way.len() as u64;
            ballot.deliver(usize::try_from(random.below(under_way.max(1))).unwrap());
        };
        for (who, zxid) in (1..).zip(&zxids) {
            ballot.start(who, *zxid, 1);
            (0..who).for_each(|_| deliver_one(&mut ballot));
        }
        while !ballot.under_way.is_empty() {
            deliver_one(&mut ballot);
        }
        ballot.settle();
        let leaders = ballot.leaders();
        let leader = leaders[0];
        assert_eq!(leaders, [leader; 5], "seed {seed}");
        let its = zxids[usize::from(leader) - 1];
        assert!(zxids.iter().filter(|zxid| **zxid <= its).count() >= 3, "seed {seed}");
    }
}

/// A notification's sender, its state, its candidate and its round. All logs are equal.
type Said = (u8, PeerState, u8, u64);

fn notification((from, state, leader, round): Said) -> Notification {
    let candidate = Candidate { leader: id(leader), zxid: Zxid::default(), peer_epoch: 0 };
    Notification { from: id(from), state, vote: Vote { candidate, round } }
}

/// Server 1 of five, in its first round.
fn voter() -> Election {
    let mut election = Election::new(id(1), (1..=5).map(id).collect());
    election.start(Zxid::default(), 0, &mut Vec::new());
    election
}

/// Returns the leader that the voter has after these notifications and one wait.
fn leader_after(news: &[Said]) -> Option<u8> {
    let (mut election, outbox) = (voter(), &mut Vec::new());
    let vote = news.iter().find_map(|said| election.hear(notification(*said), outbox));
    vote.or_else(|| election.wait_is_over(true, outbox)).map(|vote| vote.candidate.leader.0)
}

#[test]
fn only_a_server_in_an_earlier_round_is_told_the_present_one() {
    for (round, answers) in [(0, vec![(id(2), notification((1, Looking, 1, 1)))]), (1, vec![])] {
        let mut outbox = Vec::new();
        voter().hear(notification((2, Looking, 1, round)), &mut outbox);
        assert_eq!(outbox, answers);
    }
}

#[test]
fn a_server_outside_of_the_ensemble_neither_votes_nor_wins() {
    assert_eq!(leader_after(&[(2, Looking, 5, 1), (3, Looking, 5, 1)]), Some(5));
    assert_eq!(leader_after(&[(2, Looking, 5, 1), (9, Looking, 5, 1)]), None);
    assert_eq!(leader_after(&[(2, Looking, 9, 1), (3, Looking, 9, 1)]), None);
}

#[test]
fn only_a_better_candidate_reopens_an_election_that_has_a_quorum() {
    let after = |last| leader_after(&[(2, Looking, 4, 1), (3, Looking, 4, 1), last]);
    assert_eq!(after((2, Looking, 2, 2)), Some(4));
    assert_eq!(after((5, Looking, 5, 1)), None);
}

#[test]
fn a_new_round_forgets_the_votes_of_the_last_one_and_a_new_candidate_does_not() {
    assert_eq!(leader_after(&[(2, Following, 5, 1), (3, Looking, 5, 1)]), Some(5));
    assert_eq!(leader_after(&[(2, Following, 5, 1), (5, Looking, 5, 2), (5, Leading, 5, 2)]), None);
}

#[test]
fn a_leader_of_this_round_may_count_the_votes_of_servers_that_still_look() {
    assert_eq!(leader_after(&[(5, Leading, 5, 1)]), None);
    assert_eq!(leader_after(&[(2, Looking, 5, 1), (5, Leading, 5, 1)]), Some(5));
    assert_eq!(leader_after(&[(2, Looking, 4, 1), (5, Leading, 5, 1)]), None);
    assert_eq!(leader_after(&[(2, Looking, 5, 1), (5, Leading, 5, 2)]), None);
}

#[test]
fn a_quorum_of_followers_does_not_prove_that_their_leader_still_leads() {
    let followed =
        |leader, round| leader_after(&[2, 3, 4].map(|it| (it, Following, leader, round)));
    assert_eq!(followed(5, 1), None);
    assert_eq!(followed(1, 7), None, "they follow this server as it was before its restart");
    assert_eq!(followed(1, 1), Some(1));
}
