//! A story has each step on which its end rests. The laws read the history, and look for its facts in the text.

use fencepost::judge::Level;
use fencepost::judge::ViolationKind::Oversell;
use fencepost::models::machine::NodeId;
use fencepost::models::note::Note;
use fencepost::prelude::*;
use fencepost::scenario::Outcome;
use fencepost::world::SimTime;
use fencepost::world::history::{Event, History, RecordId};
use fencepost_scale::seeds;
use fencepost_stories::systems;
use fencepost_world::judge::{Hold, HoldEnd, holds};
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
        self.ends_with("sells the same item twice");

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
            let has_cause = ["pauses", "crashes", "separates", "An operator"]
                .iter()
                .any(|it| before.contains(it));
            return assert!(has_cause, "the promotion has no cause: {}", self.text);
        }
        let ends = [
            "The lease of # runs out",
            "has forgotten the lock of #",
            "no heartbeat from #",
            "ends the session of #",
            "# has opened a new session",
            "# releases the lock before",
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
                FaultKind::Partition => "separates",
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
                ["partition separates", "partition is over"],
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

/// These laws hold for each kind of violation, and for a run without any.
impl Story<'_> {
    fn steps(&self) -> impl DoubleEndedIterator<Item = (&str, &str)> {
        self.text.lines().filter_map(|it| it.trim_start().split_once("s  "))
    }

    /// The story names the worst violation, unless the store has refused the request that would have lost data.
    fn has_its_result(&self) {
        let kinds = self.outcome.verdict.kinds();
        let worst = kinds.iter().filter(|it| Level::of([**it]) == Level::of(kinds.clone()));
        let mut words = Vec::from_iter(worst.flat_map(|kind| match kind {
            Oversell => {
                vec!["accepts the order of", "its order too", "a second item", kind.row().clause]
            }
            ViolationKind::TwoHolders => vec!["still believe", kind.row().clause],
            ViolationKind::TokenRegression => vec!["has the higher token", kind.row().clause],
            ViolationKind::StuckLock => vec!["the lock until", kind.row().clause],
            ViolationKind::NoProgress | ViolationKind::Undersell => {
                vec!["nobody can buy", "the sale stops", kind.row().clause]
            }
            _ => vec![kind.row().clause],
        }));
        if Level::of(kinds.clone()) == Level::Overlaps {
            words.extend(["the store refuses", "by its id"]);
        }
        let text = self.text.to_lowercase();
        assert!(
            kinds.is_empty() || words.iter().any(|it| text.contains(it)),
            "no step has {kinds:?}: {}",
            self.text
        );
    }

    /// A stuck lock comes from a grant that the story has not shown being given back.
    fn has_the_grant_of_a_kept_lock(&self) {
        let Some((steps, rest)) = self.text.split_once(" keeps the lock for ") else { return };
        let (owner, _) = rest.split_once(',').expect("an owner");
        let last = |words: &str| steps.rfind(&words.replace('#', owner));
        let grants = [
            "# gets ",
            "grants the lock to #",
            "# joins the queue",
            "# asks for the lock",
            "old lock of #",
            "# comes back",
        ];
        let is_release_in_vain = holds(self.history).last().is_some_and(|hold| {
            !self
                .history
                .notes()
                .any(|it| it.0 > hold.end && matches!(it.2.kind(), "key-set" | "granted"))
        });
        let grant = grants.into_iter().filter_map(last).max();
        assert!(
            grant.is_some() && (is_release_in_vain || grant > last("# releases the lock")),
            "the kept lock has no grant: {}",
            self.text
        );
    }

    fn ends_each_hold_before_the_next(&self) {
        let told = |at: SimTime, name: &str, words: &str| {
            self.steps().any(|it| {
                format!("{}s", it.0) == at.to_string()
                    && it.1.starts_with(name)
                    && it.1.contains(words)
                    && !it.1.contains("again")
                    && !it.1.contains("next")
                    && !it.1.contains("some turns later")
            })
        };
        let mut all = holds(self.history);
        all.retain(|it| {
            !it.shared
                && !it.reentered
                && told(it.from, self.history.name(it.node), "gets the lock")
        });
        for pair in all
            .windows(2)
            .filter(|it| it[0].ended_by == HoldEnd::Released && it[0].end < it[1].begin)
        {
            // A commit is an order and a release at once.
            let is_commit = self
                .history
                .notes()
                .any(|it| it.2.kind() == "write-taken" && self.history.name(it.1.node) != "store");
            if !is_commit {
                self.tells(pair[0].until, "releases the lock");
            }
        }
    }

    /// A server that has crashed does nothing until it has started again.
    fn has_no_dead_server_at_work(&self) {
        for name in self.history.nodes.iter().filter(|it| !it.starts_with("buyer")) {
            let mut is_down = false;
            for (_, step) in self.steps() {
                let has = |all: &[&str]| all.iter().any(|it| step.contains(&it.replace('#', name)));
                let works = has(&[
                    "# gets no heartbeat",
                    "# ends the session",
                    "runs out on #,",
                    "runs out on #.",
                    "elect # as",
                    "# is promoted",
                ]);
                assert!(!(is_down && works), "{name} is down at {step:?}: {}", self.text);
                is_down = has(&["# crashes", "# loses power"])
                    || is_down
                        && !has(&["# starts again", "# has started", "# delays its restart"]);
            }
        }
    }
}

pub fn check_any_run(sale: &Scenario, outcome: &Outcome) {
    let story = Story::of(sale, outcome);
    story.has_its_result();
    story.has_the_grant_of_a_kept_lock();
    story.has_no_dead_server_at_work();
    if outcome.verdict.violations.is_empty() {
        story.ends_each_hold_before_the_next();
    }
}

#[test]
fn runs_with_any_result_have_whole_stories() {
    for sale in systems() {
        seeds(1, 100)
            .into_par_iter()
            .for_each(|seed| check_any_run(&sale, &sale.run(seed).unwrap()));
    }
}

#[test]
fn a_grant_before_a_pause_has_a_step_if_the_client_reads_it_after_the_pause() {
    let file = r#"
title = "A pause before the reply"
lock = { recipe = "set-nx", ttl = "4s" }
backend = { kind = "redis" }
shop = { stock = 1, buyers = 2, hold = "2s" }
duration = "10s"
faults = [{ kind = "pause", node = "requester", when = { event = "key-set" }, for = "3900ms" }]"#;
    let sale = Scenario::from_toml("late reply", file).unwrap();
    let story = sale.story(&sale.run(0).unwrap());
    let first = story.lines().nth(2).unwrap();
    assert!(first.contains("redis grants the lock to buyer-"), "{story}");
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
    check_failing_seeds(fencepost_scale::scaled(10, 1_000));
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
