//! The laws of the steps and of `why`.

use fencepost_core::lean::Order as _;
use fencepost_core::machine::NodeId;
use fencepost_core::note::Note;
use fencepost_scenario::story::two_grants;
use fencepost_timeline::story::steps::{Need, Step, Tone};
use fencepost_world::history::Event;
use fencepost_world::judge::{Hold, Level, Violation, ViolationKind, holds};

use super::Case;

pub fn each_kind_has_its_step(case: &Case<'_>) -> Vec<String> {
    let verdict = &case.outcome.verdict;
    let bad = Vec::from_iter(case.steps().filter(|it| it.tone == Tone::Bad));
    let has_step = |kind: &ViolationKind| {
        let mut all = verdict.violations.iter().filter(|it| it.kind == *kind);
        // A stall has its step where the waiting ends.
        let is_stall = Level::of([*kind]) == Level::GetsStuck;
        let says_it =
            |step: &Step| *kind != ViolationKind::TokenRegression || step.text.contains("token");
        all.any(|it| {
            bad.iter().any(|step| {
                step.record == it.record && says_it(step) || is_stall && step.need == Need::Result
            })
        })
    };
    let missing = verdict.kinds().into_iter().filter(|it| !has_step(it)).map(|it| it.to_string());
    let groundless = bad.iter().filter(|_| verdict.violations.is_empty()).map(|it| it.text.clone());
    missing.chain(groundless).collect()
}

/// A `✖` after the story has the times of its grants in its own sentence.
pub fn the_grants_of_a_violation_have_steps(case: &Case<'_>) -> Vec<String> {
    let (all, verdict) = (holds(case.history), &case.outcome.verdict);
    let end = case.steps().filter(|it| !it.arrows.is_empty()).map(|it| it.record).max();
    let marked = verdict.violations.iter().filter(|it| {
        matches!(it.kind, ViolationKind::TwoHolders | ViolationKind::StaleWrite)
            && !case.history.is_own_sale()
            && Some(it.record) <= end
            && case.steps().any(|step| (step.record, step.tone) == (it.record, Tone::Bad))
    });
    let is_told = |it: &Hold| case.steps().any(|step| step.record == it.begin);
    let lacks_step = |it: &&Violation| {
        two_grants(case.outcome, it, &all).is_some_and(|[first, latest]| {
            // Any later grant of that client makes a write stale.
            let is_later = |hold: &&Hold| match it.kind {
                ViolationKind::TwoHolders => hold.begin == latest.begin,
                _ => hold.node == latest.node && first.granted < hold.granted,
            };
            !is_told(first) || !all.iter().filter(is_later).any(is_told)
        })
    };
    marked.filter(lacks_step).map(|it| format!("{} at {}", it.kind, it.at)).collect()
}

pub fn an_expiry_of_why_has_a_line(case: &Case<'_>) -> Vec<String> {
    let (text, why) = (case.explanation.text(), case.explanation.why().unwrap_or_default());
    let lines = text.split("\nwhy ").next().unwrap_or_default();
    let is_untold = |name: &&String| {
        let expiry = format!("key of {name} expired");
        why.contains(&expiry)
            && !lines.contains(&expiry)
            && !lines.contains(&format!("lease of {name} runs out"))
    };
    case.history.nodes.iter().filter(is_untold).map(|it| format!("{it}: {why}")).collect()
}

/// The steps before `why` reach one of the worst violations, and `why` names one of its clients, or else no client at all.
pub fn why_is_about_the_worst(case: &Case<'_>) -> Vec<String> {
    // The message of the user's own check takes its place.
    if case.history.is_own_sale() {
        return Vec::new();
    }
    let verdict = &case.outcome.verdict;
    let level = Level::of(verdict.kinds());
    let worst =
        Vec::from_iter(verdict.violations.iter().filter(|it| Level::of([it.kind]) == level));
    let why = case.explanation.why().unwrap_or_default();
    let names = |node: &NodeId| why.contains(case.history.name(*node));
    let is_about_it = worst.iter().any(|it| it.nodes.is_empty() || it.nodes.iter().any(names))
        || level == Level::GetsStuck
        || !why.contains("buyer-");
    let is_right = worst.is_empty() || !why.is_empty() && is_about_it;
    Vec::from_iter((!is_right).then(|| format!("{:?}: {why:?}", verdict.kinds())))
}

/// Returns the number that follows some words.
pub fn number_after(text: &str, words: &str) -> Option<u64> {
    text.split_once(words)?.1.split(|it: char| !it.is_ascii_digit()).next()?.parse().ok()
}

pub fn counts_are_those_of_their_time(case: &Case<'_>) -> Vec<String> {
    let is_right = |step: &&Step| {
        let record = case.history.record(step.record).expect("a step has a record");
        let held = || {
            case.last(record.node, step.record, |it| match it {
                Note::StockHeld { stock, .. } => Some(*stock),
                _ => None,
            })
        };
        let has = |words, value: &dyn Fn() -> Option<u64>| {
            number_after(&step.text, words).is_none_or(|it| Some(it) == value())
        };
        let initial = case.outcome.verdict.books.initial;
        has("has sold ", &|| Some(case.sold(step.record) as u64))
            && has("but had ", &|| Some(initial))
            && ["It has", "loads", "copies"].iter().all(|it| {
                number_after(&step.text, &format!("{it} a stock of "))
                    .is_none_or(|it| Some(Some(it)) == held())
            })
            && (!step.text.contains("sells more than it has")
                || case.sold(step.record) as u64 > initial)
    };
    case.steps().filter(|it| !is_right(it)).map(|it| it.text.clone()).collect()
}

pub fn roles_are_those_of_their_time(case: &Case<'_>) -> Vec<String> {
    let is_wrong = |step: &&Step| {
        // The server had its role when it answered.
        let record = case.history.record(step.record).expect("a step has a record");
        let answered =
            case.history.brought_by(record).map_or(step.record, |it| case.history.message(it).sent);
        (0..).map(NodeId).zip(&case.history.nodes).any(|(node, name)| {
            let has_role = |role| {
                [step.record, answered]
                    .iter()
                    .any(|at| case.role(node, *at).is_none_or(|it| it == role))
            };
            ["master", "replica"].iter().any(|role| {
                step.text.contains(&format!("from the {role} {name}")) && !has_role(*role)
            })
        })
    };
    case.steps().filter(is_wrong).map(|it| it.text.clone()).collect()
}

/// Of two masters under the Sentinels, the one that is called old does not outlast the other.
pub fn an_old_master_gives_way(case: &Case<'_>) -> Vec<String> {
    let (history, backend) = (case.history, case.scenario.backend.as_ref());
    let is_wrong = |step: &&Step| {
        let next = history.notes().find_map(|(id, record, note)| match *note {
            _ if id <= step.record => None,
            Note::Promoted => Some(None),
            Note::ReplicaOf { master } if case.role(record.node, step.record) == Some("master") => {
                Some(Some([record.node, master]))
            }
            _ => None,
        });
        let Some([loser, winner]) = next.flatten() else { return false };
        let promoted = |node| {
            let earlier = history.notes().take_while(|it| it.0 < step.record);
            earlier
                .filter(|it| it.1.node == node && matches!(it.2, Note::Promoted))
                .last()
                .map(|it| it.0)
        };
        let says =
            |words, node| step.text.contains(&format!("from the {words} {}", history.name(node)));
        says("old master", winner) && promoted(loser) != promoted(winner)
            || says("master", loser) && promoted(loser) < promoted(winner)
    };
    let steps = case.steps().filter(|_| backend.is_some_and(|it| it.as_str() == "redis-sentinel"));
    steps.filter(is_wrong).map(|it| it.text.clone()).collect()
}

/// A fault is "not needed" without a further word only if the seed has each `✖` of the story without it.
pub fn no_violation_needs_a_bystander(case: &Case<'_>) -> Vec<String> {
    let Some(needless) = case.steps().find(|it| it.text.ends_with("(not needed)")) else {
        return Vec::new();
    };
    let outcome = case.outcome;
    let mut kept = case.explanation.faults().concat();
    kept.order();
    let mut fewer = case.scenario.clone().with_fixed_duration(None);
    (fewer.random_faults, fewer.duration) = (None, outcome.run.simulated);
    fewer.faults = kept.iter().map(|it| outcome.plan[it.0 as usize].clone()).collect();
    let again = fewer.run(outcome.run.seed).expect("it runs").verdict.violations;
    let is_gone = |it: &&Violation| {
        case.steps().any(|step| (step.record, step.tone) == (it.record, Tone::Bad))
            && again.iter().all(|other| (other.kind, &other.nodes) != (it.kind, &it.nodes))
    };
    let gone = outcome.verdict.violations.iter().filter(is_gone);
    gone.map(|it| format!("{} at {}, beside: {}", it.kind, it.at, needless.text)).collect()
}

/// A step that tells the end of a pause or of a partition has the begin of that fault above it.
pub fn an_end_has_its_begin(case: &Case<'_>) -> Vec<String> {
    let is_wrong = |step: &&Step| {
        let record = case.history.record(step.record).expect("a step has a record");
        let waking = record.cause.filter(|_| record.event == Event::Resumed);
        let event =
            waking.and_then(|it| case.history.record(it)).map_or(record.event, |it| it.event);
        matches!(event, Event::FaultEnded(id) if step.tone != Tone::Bad && case.steps().all(|it| it.fault != Some(id)))
    };
    case.steps().filter(is_wrong).map(|it| format!("{}: {}", it.at, it.text)).collect()
}

/// A caller that is said to have acquired the lock begins a hold before it removes a key or gives up.
pub fn a_call_has_the_result_of_its_caller(case: &Case<'_>) -> Vec<String> {
    let is_wrong = |(at, text): &(_, &str)| {
        let Some(Event::Delivered(request)) = case.history.record(*at).map(|it| it.event) else {
            return false;
        };
        let (request, history) = (case.history.message(request), case.history);
        let mut later = history.notes().filter(|it| it.0 > *at);
        let end = later.find_map(|(_, record, note)| match note {
            Note::Acquired { .. } if record.node == request.from => Some(true),
            Note::GaveUp { .. } | Note::Acquiring { .. } if record.node == request.from => {
                Some(false)
            }
            Note::KeyDeleted { .. } if record.node == request.to => history
                .brought_by(record)
                .filter(|it| history.message(*it).from == request.from)
                .map(|_| false),
            _ => None,
        });
        text.contains("→ acquired") && end != Some(true)
    };
    case.explanation.calls().filter(is_wrong).map(|it| it.1.to_owned()).collect()
}
