//! The headline of a run's page, in plain words.

use std::cmp::Reverse;

use fencepost_core::lean::Order as _;
use fencepost_scenario::scenario::{Outcome, Scenario};
use fencepost_timeline::evidence::{Untested, lacks_pieces, level_of, missing_items, untested_by};
use fencepost_timeline::story::focus::recovery;
use fencepost_timeline::words;
pub use fencepost_timeline::words::{capitalised, clause, list, spaced};
use fencepost_world::SimTime;
use fencepost_world::history::FaultId;
use fencepost_world::judge::{Books, Level, Verdict, Violation, ViolationKind};

/// A headline with more faults than this gives only their number.
const MOST_FAULTS: usize = 2;

pub const fn refuses_all(verdict: &Verdict) -> bool {
    verdict.books.sold == 0 && verdict.books.fenced_off > 0
}

/// Returns one or two sentences, such as `After buyer-1 stops for 15 s, two buyers hold the lock at once, and the only
/// piece is sold twice.`
pub fn headline(scenario: &Scenario, outcome: &Outcome) -> String {
    headline_without(scenario, outcome, &[])
}

/// The same without the faults that are no cause.
pub fn headline_without(scenario: &Scenario, outcome: &Outcome, bystanders: &[FaultId]) -> String {
    let verdict = &outcome.verdict;
    let effects = effects_until(verdict, stuck_until(outcome));
    let checker = words::checker(&verdict.books);
    let events = capitalised(&match (faults(outcome, bystanders), effects.is_empty()) {
        (None, true) => "nothing goes wrong.".to_owned(),
        (None, false) => format!("{}.", list(&effects)),
        (Some(faults), true) => format!("nothing goes wrong, although {faults}."),
        (Some(faults), false) => format!("after {faults}, {}.", list(&effects)),
    });
    let refused = verdict.books.fenced_off;
    let requests = words::count(refused, "request", "requests");
    if refuses_all(verdict) {
        let unsold = format!("Nothing is sold, and {checker} refuses {requests}.");
        return if effects.is_empty() { unsold } else { format!("{events} {unsold}") };
    }
    if let Some(untested) = untested_by(scenario, outcome) {
        return capitalised(&with_doubt(verdict, untested));
    }
    match (level_of(scenario, outcome), refused) {
        (Level::Overlaps, 0) => format!("{events} This run loses no data."),
        (Level::Overlaps, _) => {
            format!("Nothing is sold twice, and {checker} refuses {requests}. {events}")
        }
        (_, 0) => events,
        _ => format!("{events} {} refuses {requests}.", capitalised(checker)),
    }
}

/// Returns the worst result of a run in one short sentence, such as `The only item is sold twice.`
pub fn short_headline(scenario: &Scenario, outcome: &Outcome) -> String {
    let verdict = &outcome.verdict;
    let (checker, until) = (words::checker(&verdict.books), stuck_until(outcome));
    let worst = verdict.kinds().into_iter().min_by_key(|kind| Reverse(Level::of([*kind])));
    let requests = words::count(verdict.books.fenced_off, "request", "requests");
    capitalised(&match (worst, untested_by(scenario, outcome)) {
        (Some(kind), _) if Level::of([kind]) > Level::Overlaps => {
            format!("{}.", effect(kind, verdict, until))
        }
        _ if refuses_all(verdict) => format!("nothing is sold, and {checker} refuses {requests}."),
        (_, Some(untested)) => with_doubt(verdict, untested),
        (_, None) if lacks_pieces(&verdict.books) => format!("{}.", list(&effects(verdict))),
        _ if verdict.books.fenced_off > 0 => {
            format!("nothing is sold twice, and {checker} refuses {requests}.")
        }
        (Some(kind), None) => format!("{}, but no data are lost.", effect(kind, verdict, until)),
        (None, None) => "nothing goes wrong.".to_owned(),
    })
}

/// Returns the sentence about a run that could not have shown a violation.
fn with_doubt(verdict: &Verdict, untested: Untested) -> String {
    let found = missing_items(&verdict.books)
        .map_or_else(|| "nothing goes wrong, but".to_owned(), |it| format!("{it}, and"));
    format!("{found} {}.", untested.in_words())
}

/// Returns a clause for each kind of violation, except those that follow from another one.
pub fn effects(verdict: &Verdict) -> Vec<String> {
    effects_until(verdict, None)
}

/// Returns when a client gets the stuck lock of a run after all, unless it stays stuck later.
pub fn stuck_until(outcome: &Outcome) -> Option<SimTime> {
    let last = outcome.verdict.violations.iter().rfind(|it| it.kind == ViolationKind::StuckLock)?;
    recovery(&outcome.run.history, last)
}

fn effects_until(verdict: &Verdict, stuck_until: Option<SimTime>) -> Vec<String> {
    let kinds = verdict.kinds();
    let has = |kind: &ViolationKind| kinds.contains(kind);
    let follows = |kind: &ViolationKind| match kind {
        ViolationKind::StaleWrite => has(&ViolationKind::Oversell),
        ViolationKind::TokenRegression => has(&ViolationKind::TwoHolders),
        ViolationKind::Undersell => has(&ViolationKind::NoProgress),
        _ => false,
    };
    let named = kinds.iter().filter(|kind| !follows(kind));
    let missing = missing_items(&verdict.books)
        .filter(|_| !has(&ViolationKind::Undersell) && !has(&ViolationKind::NoProgress));
    named.map(|kind| effect(*kind, verdict, stuck_until)).chain(missing).collect()
}

/// Describes a violation with the numbers of the run.
pub fn effect(kind: ViolationKind, verdict: &Verdict, stuck_until: Option<SimTime>) -> String {
    let books = &verdict.books;
    match kind {
        ViolationKind::TwoHolders if verdict.max_holders > 2 => {
            format!("{} buyers hold the lock at once", verdict.max_holders)
        }
        ViolationKind::TooManyHolders => {
            format!("{} buyers work under the semaphore at once", verdict.max_holders)
        }
        ViolationKind::StuckLock if stuck_until.is_some() => {
            format!("the lock is stuck until {}", stuck_until.unwrap_or_default())
        }
        // The books count orders, and several of them can have the same item.
        ViolationKind::Oversell if sells_twice_within_stock(books) => match books.oversold() {
            1 => "1 item is sold twice".to_owned(),
            orders => format!("{orders} orders get an item that another order has"),
        },
        ViolationKind::Oversell if books.initial == 1 && books.sold == 2 => {
            "the only item is sold twice".to_owned()
        }
        ViolationKind::Oversell if books.sold > books.initial => {
            let sold = words::count(books.sold, "item", "items");
            format!("the shop sells {sold} but has only {}", books.initial)
        }
        ViolationKind::NoProgress if lacks_pieces(books) => {
            format!(
                "the shop stops selling with {} unsold",
                words::count(books.missing(), "item", "items")
            )
        }
        ViolationKind::NoProgress if books.sold > 0 => "the shop stops selling".to_owned(),
        ViolationKind::Undersell => {
            missing_items(books).unwrap_or_else(|| kind.sentence(|row| row.clause))
        }
        _ => words::violation(kind, books),
    }
}

/// Whether Redis has sold more items twice than the number of orders shows.
pub const fn sells_twice_within_stock(books: &Books) -> bool {
    books.redis.is_some() && books.oversold() > books.sold.saturating_sub(books.initial)
}

/// The faults that had an effect before the first violation. If only bystanders did, those before the worst one.
pub fn faults(outcome: &Outcome, bystanders: &[FaultId]) -> Option<String> {
    let violations = &outcome.verdict.violations;
    let worst = violations.iter().min_by_key(|it| Reverse(Level::of([it.kind])));
    faults_before(violations.first(), outcome, bystanders)
        .or_else(|| faults_before(worst, outcome, bystanders).filter(|_| !bystanders.is_empty()))
}

/// A lock is stuck long after its cause.
fn faults_before(
    violation: Option<&Violation>,
    outcome: &Outcome,
    bystanders: &[FaultId],
) -> Option<String> {
    let until = violation.filter(|it| !it.kind.row().is_late).map(|it| it.at);
    let in_time = |began| until.is_none_or(|until| began <= until);
    let causes =
        (0..).map(FaultId).zip(&outcome.run.faults).filter(|it| !bystanders.contains(&it.0));
    let struck = causes.map(|it| it.1).filter(|one| one.fired);
    let history = &outcome.run.history;
    let struck = struck.filter_map(|one| Some((words::struck_at(history, one)?, one)));
    let mut struck = Vec::from_iter(struck.filter(|it| in_time(it.0)));
    struck.order_by_key(|it| it.0);
    let clauses: Vec<String> =
        struck.iter().map(|it| clause(&words::as_it_struck(history, it.1))).collect();
    match clauses.len() {
        0 => None,
        number if number > MOST_FAULTS => Some(format!("{number} faults hit the system")),
        _ => Some(list(&clauses)),
    }
}

#[cfg(test)]
mod tests {
    use fencepost_scenario::corpus;

    use super::*;

    #[test]
    fn a_headline_says_what_happened_in_plain_words() {
        let cases = [
            (
                "paused-holder",
                "After buyer-1 stops for 15 s, two buyers hold the lock at once, and the only item is sold twice.",
            ),
            ("race", "The shop sells 6 items but has only 5."),
            (
                "paused-holder-reads-and-writes",
                "Nothing is sold twice, and the store refuses 1 request. After buyer-1 stops for 15 s, two buyers hold the lock at once.",
            ),
            ("crash-while-holding", "Nothing goes wrong, although buyer-1 crashes."),
        ];
        for (name, said) in cases {
            let known = corpus::find(name).unwrap();
            let scenario = Scenario::from_toml(name, known.toml).unwrap();
            assert_eq!(headline(&scenario, &scenario.run(scenario.seed).unwrap()), said, "{name}");
        }
    }

    #[test]
    fn a_short_headline_has_only_the_worst_result() {
        for (name, said) in [
            ("redlock-restart-forgets", "The only item is sold twice."),
            ("every-order-refused", "Every order fails."),
            ("no-lock-crowd", "The shop stops selling."),
            ("stale-claim", "Nothing is sold twice, and the store refuses 1 request."),
            ("crash-while-holding", "Nothing goes wrong."),
        ] {
            let scenario = Scenario::from_toml(name, corpus::find(name).unwrap().toml).unwrap();
            assert_eq!(short_headline(&scenario, &scenario.run(scenario.seed).unwrap()), said);
        }
    }

    fn headline_of(name: &str, change: impl FnOnce(&mut Scenario)) -> (Level, String) {
        let scenario = Scenario::from_toml(name, corpus::find(name).unwrap().toml).unwrap();
        let scenario = scenario.but(change);
        let outcome = scenario.run(scenario.seed).unwrap();
        (level_of(&scenario, &outcome), headline(&scenario, &outcome))
    }

    #[test]
    fn a_run_that_could_not_fail_says_why() {
        let (level, said) =
            headline_of("paused-holder", |s| (s.faults, s.expect) = (Vec::new(), None));
        assert_eq!(level, Level::NotJudged);
        assert_eq!(said, "Nothing goes wrong, but no fault was tried.");
    }

    #[test]
    fn an_overlap_that_the_store_has_not_stopped_begins_with_the_overlap() {
        let (level, said) = headline_of("paused-holder", |s| s.shop.stock = 0);
        assert_eq!(level, Level::Overlaps);
        assert!(said.starts_with("After buyer-1 stops for 15 s, "), "{said}");
        assert!(said.ends_with(" at once. This run loses no data."), "{said}");
    }

    #[test]
    fn a_store_that_refuses_every_order_is_no_good_news() {
        let (level, said) =
            headline_of("race", |s| s.shop.fencing = fencepost_scenario::scenario::Fencing::Writes);
        assert_eq!(level, Level::NotJudged);
        insta::assert_snapshot!(said);
    }

    fn of_file(file: &str) -> (Scenario, Outcome) {
        let scenario = Scenario::from_toml("file", file).unwrap();
        let outcome = scenario.run(scenario.seed).unwrap();
        (scenario, outcome)
    }

    #[test]
    fn a_message_is_held_back_only_for_the_rest_of_its_fault() {
        let (scenario, outcome) = of_file(
            "lock = { recipe = 'set-nx', ttl = '10s' }
             backend = { kind = 'redis' }
             shop = { hold = '4s', rivals_after = '1s' }
             faults = [{ kind = 'hold-message', at = '0s', for = '15s', from = 'buyer-1', to = 'store', message = 'write' }]",
        );
        let said = headline(&scenario, &outcome);
        assert!(said.contains("is held back for 11 s,"), "{said}");
    }

    #[test]
    fn faults_have_their_sizes_and_the_order_of_their_times() {
        let (scenario, outcome) = of_file(
            "lock = { recipe = 'set-nx', ttl = '10s' }
             backend = { kind = 'redis' }
             shop = { hold = '4s', rivals_after = '1s' }
             faults = [
               { kind = 'hold-message', at = '0s', for = '20s', from = 'buyer-1', to = 'store', message = 'write' },
               { kind = 'delay', at = '1s', for = '2s', between = ['buyer-2'], and = ['redis'], by = '300ms' },
             ]",
        );
        let said = headline(&scenario, &outcome);
        let faults = "After messages between buyer-2 and redis are slow for 2 s (each takes 300 ms longer), and a message";
        assert!(said.starts_with(faults), "{said}");
    }

    #[test]
    fn an_early_overlap_from_a_bystander_does_not_hide_the_fault_of_the_oversale() {
        let (scenario, outcome) = of_file(
            "seed = 5200600
             duration = '30s'
             backend = { kind = 'redis-cluster', node_timeout = '2s' }
             lock = { recipe = 'set-nx-get-del', ttl = '4s' }
             shop = { stock = 200, buyers = 3, work = '200ms..700ms', browse = '300ms' }
             random_faults = { max = 3, focused = true, pairs = false }",
        );
        let bystanders =
            fencepost_timeline::explain::Explanation::of(&scenario, &outcome).bystanders();
        let said = headline_without(&scenario, &outcome, &bystanders);
        assert!(said.starts_with("After messages between buyer-1 and store are slow"), "{said}");
    }

    #[test]
    fn three_orders_of_one_item_are_not_two_items() {
        let (scenario, outcome) = of_file(
            "duration = '1500ms'
             lock = { recipe = 'none', stock_in = 'redis' }
             backend = { kind = 'redis' }
             shop = { stock = 9, buyers = 3, hold = '1s' }",
        );
        assert_eq!(outcome.verdict.books.sold, 3);
        let said = headline(&scenario, &outcome);
        assert!(said.starts_with("2 orders get an item that another order has"), "{said}");
        let claim = crate::html::claim(&outcome);
        assert!(claim.contains("2 orders for an item that another order has"), "{claim}");
    }

    #[test]
    fn durations_have_a_space_before_the_unit() {
        let millis = std::time::Duration::from_millis;
        let said = [millis(15_000), millis(1_500), millis(20), millis(0)].map(spaced);
        assert_eq!(said, ["15 s", "1.5 s", "20 ms", "0 s"]);
    }
}
