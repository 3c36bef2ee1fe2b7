//! A story has each step on which its end rests. The laws read the history, and look for its facts in the text.

use fencepost::judge::ViolationKind::Oversell;
use fencepost::judge::{Hold, holds};
use fencepost::models::machine::NodeId;
use fencepost::models::note::Note;
use fencepost::prelude::*;
use fencepost::scenario::Outcome;
use fencepost::world::SimTime;
use fencepost::world::history::{Event, History, RecordId};
use fencepost_stories::systems;
use rayon::prelude::*;

struct Story<'a> {
    text: String,
    outcome: &'a Outcome,
    history: &'a History,
}

impl<'a> Story<'a> {
    fn of(sale: &Scenario, outcome: &'a Outcome) -> Self {
        Self { text: sale.story(outcome), outcome, history: &outcome.run.history }
    }

    #[track_caller]
    fn tells(&self, at: SimTime, words: &str) {
        let is_it =
            |line: &str| line.trim_start().starts_with(&at.to_string()) && line.contains(words);
        assert!(self.text.lines().any(is_it), "no step at {at} says {words:?}: {}", self.text);
    }

    #[track_caller]
    fn ends_with(&self, words: &str) {
        assert!(
            self.text.lines().last().is_some_and(|it| it.contains(words)),
            "{words:?} is not the end: {}",
            self.text
        );
    }

    /// Returns the hold under which a client has sent the request behind a note of the store.
    fn hold_behind(&self, note: RecordId) -> Hold {
        let request = self.history.record(note).and_then(|it| self.history.brought_by(it));
        let request = self.history.message(request.expect("a request"));
        let is_it = |it: &Hold| it.node == request.from && it.begin < request.sent;
        holds(self.history).into_iter().rfind(is_it).expect("a hold")
    }

    fn grantor(&self, hold: &Hold) -> Option<NodeId> {
        self.history.record(hold.granted).map(|it| it.node)
    }

    fn explains_the_oversale(&self) {
        let oversale = self.outcome.verdict.first(Oversell).expect("an oversale");
        let sales =
            Vec::from_iter(self.history.notes().filter_map(|(id, record, note)| match note {
                Note::WriteTaken { after, .. } if id <= oversale.record => {
                    Some((id, record.at, *after))
                }
                _ => None,
            }));
        let left = sales[sales.len() - 1].2;
        let (sale, at, _) = *sales.iter().find(|it| it.2 == left).expect("a sale");
        self.tells(at, &format!("from {} to {left}", left + 1));
        self.ends_with("sells the same piece twice");

        let mut both = [sale, oversale.record].map(|it| self.hold_behind(it));
        both.sort_by_key(|it| it.granted);
        for hold in &both {
            self.tells(hold.from, &format!("{} gets the lock", hold.holder_name(self.history)));
        }
        self.explains_the_second_grant(&both);
        self.has_the_faults(&both, oversale.at);
        self.has_the_begin_of_each_end();
    }

    /// The first grant has ended, or the second one comes from another master.
    fn explains_the_second_grant(&self, [first, second]: &[Hold; 2]) {
        let grantors = [first, second].map(|it| self.grantor(it));
        let promotions =
            self.history.notes().filter(|it| *it.2 == Note::Promoted && it.0 < second.granted);
        let promotion = promotions.filter(|it| grantors.contains(&Some(it.1.node))).last();
        if let Some((_, record, _)) = promotion.filter(|_| grantors[0] != grantors[1]) {
            self.tells(record.at, "is promoted");
            let (before, _) = self.text.split_once("is promoted").expect("a promotion");
            let has_cause =
                ["pauses", "crashes", "cuts", "An operator"].iter().any(|it| before.contains(it));
            return assert!(has_cause, "the promotion has no cause: {}", self.text);
        }
        let ends = [
            "The lease of # runs out",
            "has forgotten the lock of #",
            "no heartbeat from #",
            "ends the session of #",
            "# has opened a new session",
            "# gives the lock back before",
            "# loses its lock",
            "A request of # removes its own lock",
        ];
        let has_ended = |hold: &Hold| {
            let name = hold.holder_name(self.history);
            ends.iter().any(|it| self.text.contains(&it.replace('#', &name)))
        };
        // Two clients that ask RedLock's servers at once can each be the first on some of them.
        let apart = first.from.elapsed().abs_diff(second.from.elapsed());
        let is_tie = self.text.starts_with("RedLock") && apart < Duration::from_millis(5);
        assert!(
            has_ended(first) || is_tie && has_ended(second),
            "the first grant has no end: {}",
            self.text
        );
    }

    /// These are the faults between the first grant and the oversale, unless they hit only the third buyer.
    fn has_the_faults(&self, both: &[Hold; 2], end: SimTime) {
        let is_third = |name: &String| {
            name.starts_with("buyer") && both.iter().all(|it| self.history.name(it.node) != name)
        };
        for outcome in self.outcome.run.faults.iter().filter(|it| it.fired) {
            let (fault, Some(began)) = (&outcome.fault, outcome.began_at) else { continue };
            let (one, other) = fault.action.sides();
            let is_aside = [one, other].iter().any(|it| !it.is_empty() && it.iter().all(is_third));
            let is_over = fault.length.is_some_and(|it| began + it < both[0].from);
            let words = match fault.kind() {
                _ if is_aside || is_over || began >= end => continue,
                FaultKind::Pause => "pauses",
                FaultKind::Crash => "crashes",
                FaultKind::Partition => "cuts",
                FaultKind::ClockJump => "jumps",
                FaultKind::Failover => "failover",
                _ => continue,
            };
            self.tells(began, words);
        }
        // A fault that holds a message back has its step when it meets that message.
        for record in
            self.history.records().iter().filter(|it| (both[0].from..end).contains(&it.at))
        {
            if let Event::Held(message) = record.event {
                let message = self.history.message(message);
                if ![message.from, message.to]
                    .iter()
                    .any(|it| is_third(&self.history.name(*it).to_owned()))
                {
                    self.tells(record.at, "delays");
                }
            }
        }
    }

    fn has_the_begin_of_each_end(&self) {
        for name in &self.history.nodes {
            for pair in [
                ["# pauses", "# wakes up"],
                ["# crashes", "# starts again"],
                ["network cuts", "cut is over"],
            ] {
                let [begin, end] = pair.map(|it| it.replace('#', name));
                for (earlier, (place, _)) in self.text.match_indices(&end).enumerate() {
                    assert!(
                        self.text[..place].matches(&begin).count() > earlier,
                        "{end:?} has no begin: {}",
                        self.text
                    );
                }
            }
        }
    }

    fn explains_the_refusal(&self) {
        let Some((refusal, ..)) = self.history.notes().find(|it| it.2.kind() == "fenced") else {
            return;
        };
        let hold = self.hold_behind(refusal);
        self.tells(hold.from, "gets the lock");
        self.ends_with("The store refuses");
        self.has_the_begin_of_each_end();
        let (steps, last) = self.text.rsplit_once("is lower than ").expect("a reason");
        let (newest, _) = last.split_once('.').expect("a token");
        assert!(
            steps.contains(&format!("token {newest}")),
            "the newest token has no step: {}",
            self.text
        );
    }
}

/// Checks the stories of a seed without and with a token. Returns false if the seed does not oversell.
fn check(sale: &Scenario, seed: u64) -> bool {
    let outcome = sale.run(seed).expect("it runs");
    if outcome.verdict.first(Oversell).is_none() {
        return false;
    }
    Story::of(sale, &outcome).explains_the_oversale();
    let fenced = sale.clone().with_token(TokenFrom::Store);
    Story::of(&fenced, &fenced.run(seed).expect("it runs")).explains_the_refusal();
    true
}

fn check_failing_seeds(wanted: u64) {
    for sale in systems() {
        let (mut failing, mut next) = (0, 0);
        while failing < wanted {
            let batch = next..next + wanted - failing;
            next = batch.end;
            failing += batch.into_par_iter().filter(|seed| check(&sale, *seed)).count() as u64;
            assert!(next < 100 * wanted, "{} oversells too seldom", sale.title);
        }
        println!("{}: {failing} of {next} seeds oversell", sale.title);
    }
}

#[test]
fn the_first_failing_seeds_of_each_system_have_whole_stories() {
    if cfg!(long_tests) {
        return check_failing_seeds(100);
    }
    let failing = [[0, 25, 29], [3, 7, 15], [11, 38, 42], [32, 33, 42]];
    for (sale, seeds) in systems().iter().zip(failing) {
        for first in seeds {
            assert!(
                (first..300).any(|seed| check(sale, seed)),
                "{} oversells too seldom",
                sale.title
            );
        }
    }
}

#[test]
#[cfg_attr(not(long_tests), ignore = "second tier")]
fn a_thousand_failing_seeds_of_each_system_have_whole_stories() {
    check_failing_seeds(1_000);
}

#[test]
fn stories_with_an_early_failover_or_many_faults_are_whole() {
    let [_, sentinel, redlock, zookeeper] = &systems();
    for (sale, seed) in
        [(sentinel, 3000), (redlock, 11), (redlock, 1001), (zookeeper, 32), (zookeeper, 1004)]
    {
        assert!(check(sale, seed), "{}, seed {seed}", sale.title);
    }
}
