//! Votes: one for each epoch.

use super::*;
use crate::model::sentinel::answers::tests::reply;

fn ask_for_vote(rig: &mut Rig, epoch: u64, id: &str) -> (String, i64) {
    let line = format!("SENTINEL is-master-down-by-addr 10.0.0.1 6379 {epoch} {id}");
    let Some(Reply::Array(items)) = rig.ask(11, &line) else { panic!("no answer") };
    let [Reply::Int(_), Reply::Bulk(leader), Reply::Int(epoch)] = &items[..] else {
        panic!("another answer: {items:?}");
    };
    (String::from_utf8_lossy(leader).into_owned(), *epoch)
}

#[test]
fn who_asks_first_in_an_epoch_gets_the_vote() {
    let mut rig = group();
    assert_eq!(ask_for_vote(&mut rig, 7, "*"), ("*".to_owned(), 0), "nobody wants a vote");
    assert_eq!(ask_for_vote(&mut rig, 7, "first"), ("first".to_owned(), 7));
    assert_eq!(ask_for_vote(&mut rig, 7, "second"), ("first".to_owned(), 7));
    assert_eq!(
        ask_for_vote(&mut rig, 6, "second"),
        ("first".to_owned(), 7),
        "an epoch that is over"
    );
    assert_eq!(ask_for_vote(&mut rig, 8, "second"), ("second".to_owned(), 8));
}

#[test]
fn a_vote_survives_a_restart() {
    let mut rig = group();
    assert_eq!(ask_for_vote(&mut rig, 7, "first"), ("first".to_owned(), 7));
    rig.crash(11);
    start_sentinel(&mut rig, 11);
    rig.pass(100);
    let (leader, epoch) = ask_for_vote(&mut rig, 7, "second");
    assert_eq!(
        (leader.as_str(), epoch),
        ("*", 7),
        "for whom it was is forgotten, that it was is not"
    );
}

#[test]
fn whoever_has_voted_for_another_does_not_try_itself_for_twice_the_timeout() {
    let mut rig = group();
    ask_for_vote(&mut rig, 7, "somebody");
    for node in [12, 13] {
        rig.crash(node);
        start_sentinel(&mut rig, node);
    }
    rig.notes.clear();
    rig.crash(1);
    rig.pass(25_000);
    let tried = events_of(&rig, "+try-failover");
    assert!(tried.iter().all(|(node, _)| *node != 11), "{tried:?}");
    assert!(!events_of(&rig, "+switch-master").is_empty());
}

/// A Sentinel in epoch 7, with a peer for each of these votes.
fn with_votes(votes: &[(&str, u64)]) -> Sentinel {
    let mut sentinel = lone_sentinel(0, votes.len() as u16);
    sentinel.current_epoch = 7;
    for (other, (name, epoch)) in sentinel.group.sentinels.iter_mut().zip(votes) {
        other.peer.answers.file(&reply(0, name, *epoch as i64), NOW_MS);
    }
    sentinel
}

#[test]
fn votes_of_other_epochs_do_not_count() {
    for (own, peers, is_elected) in [(7, 7, true), (7, 6, false), (7, 8, false), (6, 7, false)] {
        let mut sentinel = with_votes(&[("me", peers), ("other", 7)]);
        (sentinel.group.leader, sentinel.group.leader_epoch) = (Some("me".to_owned()), own);
        assert_eq!(sentinel.is_elected_in(7), is_elected, "votes of the epochs {own} and {peers}");
    }
}

#[test]
fn a_leader_needs_both_its_quorum_and_more_than_half_of_all_sentinels() {
    for (sentinels, quorum, needed) in [(2, 1, 2), (3, 1, 2), (4, 2, 3), (5, 2, 3), (5, 4, 4)] {
        for votes in 1..=sentinels {
            let mut peers = vec![("other", 7); sentinels - 1];
            peers[..votes - 1].fill(("me", 7));
            let mut sentinel = with_votes(&peers);
            sentinel.settings.quorum = quorum;
            events_at(&mut sentinel, 0, |it, context| it.consider_candidate(7, "me", context));
            assert_eq!(sentinel.is_elected_in(7), votes >= needed, "{votes} of {sentinels}");
        }
    }
}

#[test]
fn an_unused_vote_goes_to_the_candidate_with_most_votes() {
    let mut sentinel = with_votes(&[("a", 7), ("b", 7), ("b", 7)]);
    events_at(&mut sentinel, 0, |it, context| it.vote_for_favourite(7, context));
    assert_eq!(sentinel.group.leader.as_deref(), Some("b"));
}

#[test]
fn a_vote_holds_back_a_failover_for_twice_the_timeout_and_less_than_a_second() {
    let mut sentinel = lone_sentinel(0, 2);
    (sentinel.group.master.is_down, sentinel.group.is_objectively_down) = (true, true);
    events_at(&mut sentinel, 0, |it, context| it.consider_candidate(1, "other", context));
    for (after_ms, begins) in [(359_999, false), (361_000, true)] {
        events_at(&mut sentinel, after_ms, |it, context| {
            assert_eq!(it.start_failover_if_needed(context), begins);
        });
    }
}
