//! The replies of one peer to `SENTINEL IS-MASTER-DOWN-BY-ADDR`.
//!
//! The Sentinel keeps the replies themselves, and reads the peer's opinion from them when it needs
//! one. The newest reply says whether the master is down. The newest reply with a name has the vote.
//!
//! Source of the behaviour: `sentinelReceiveIsMasterDownReply`, `sentinelAskMasterStateToOtherSentinels`.

use super::period;
use super::vote::NOBODY;
use crate::model::resp::Reply;

/// How long the answers of a silent peer count.
const VALIDITY_MS: i64 = 5 * period::ASK;

#[derive(Debug)]
struct Answer {
    at_ms: i64,
    /// The reply as it came: 1 for a master that is down, the name of a leader, and an epoch.
    parts: (i64, String, i64),
    has_lapsed: bool,
}

impl Answer {
    fn leader(&self) -> Option<&str> {
        Some(self.parts.1.as_str()).filter(|name| *name != NOBODY)
    }
}

/// The answers that still say something, oldest first. There are one or two.
#[derive(Debug)]
pub(super) struct Answers(Vec<Answer>);

impl Answers {
    /// A new peer counts as one that has just said no.
    pub(super) fn new(now_ms: i64) -> Self {
        Self(vec![Answer { at_ms: now_ms, parts: (0, NOBODY.to_owned(), 0), has_lapsed: false }])
    }

    /// A reply of another form is no answer.
    pub(super) fn file(&mut self, reply: &Reply, at_ms: i64) {
        if let Reply::Array(parts) = reply
            && let [Reply::Int(down), Reply::Bulk(name), Reply::Int(epoch)] = &parts[..]
        {
            let parts = (*down, String::from_utf8_lossy(name).into_owned(), *epoch);
            let new = Answer { at_ms, parts, has_lapsed: false };
            self.0.retain(|old| old.leader().is_some() && new.leader().is_none());
            self.0.push(new);
        }
    }

    /// Time alone ends no answer: it counts until the Sentinel looks at its age.
    pub(super) fn lapse_if_old(&mut self, now_ms: i64) {
        if now_ms - self.newest_ms() > VALIDITY_MS {
            self.0.iter_mut().for_each(|answer| answer.has_lapsed = true);
        }
    }

    pub(super) fn newest_ms(&self) -> i64 {
        self.0.last().map_or(0, |answer| answer.at_ms)
    }

    pub(super) fn say_down(&self) -> bool {
        self.valid().next_back().is_some_and(|answer| answer.parts.0 == 1)
    }

    pub(super) fn vote(&self) -> Option<&str> {
        self.valid().find_map(Answer::leader)
    }

    /// `SENTINEL SENTINELS` still shows the epoch of a vote that has lapsed.
    pub(super) fn epoch_of_vote(&self) -> u64 {
        let vote = self.0.iter().find(|answer| answer.leader().is_some());
        vote.and_then(|answer| answer.parts.2.try_into().ok()).unwrap_or(0)
    }

    fn valid(&self) -> impl DoubleEndedIterator<Item = &Answer> {
        self.0.iter().filter(|answer| !answer.has_lapsed)
    }
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;

    pub(in crate::model::sentinel) fn reply(down: i64, leader: &str, epoch: i64) -> Reply {
        let leader = Reply::Bulk(leader.to_owned().into());
        Reply::Array([Reply::Int(down), leader, Reply::Int(epoch)].into())
    }

    fn opinion(answers: &Answers) -> (bool, Option<&str>, u64) {
        (answers.say_down(), answers.vote(), answers.epoch_of_vote())
    }

    #[test]
    fn a_vote_stands_until_another_replaces_it_or_the_peer_is_silent() {
        let mut answers = Answers::new(0);
        answers.file(&reply(1, "a", 3), 1000);
        answers.file(&reply(1, "b", 4), 2000);
        answers.file(&reply(0, NOBODY, 0), 6000);
        answers.file(&Reply::OK, 9000);
        answers.lapse_if_old(11_000);
        assert_eq!(opinion(&answers), (false, Some("b"), 4));
        answers.lapse_if_old(11_001);
        answers.file(&reply(1, NOBODY, 0), 12_000);
        assert_eq!(opinion(&answers), (true, None, 4));
    }
}
