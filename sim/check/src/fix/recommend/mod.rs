//! Finds the smallest set of changes that reaches the accepted level, or else the best level.
//!
//! Each set begins with the repair of a mistake that needs no fault, such as a release before the commit.
//!
//! If a lost lock loses data, a set that protects the data comes first, although it leaves two holders. Other sets hold only
//! while no fault exceeds the user's limits. A token is left out only if the other changes of its set hold without it.
//! An atomic script and order ids depend on no timing, so they come first if they alone hold within those limits.
//! A version column does not shut the old holder out, so it is the fix only where a token loses data or sells nothing.
//!
//! A search can only raise the level of a set. So the set that looks best gets the next and dearer search, until the
//! whole search has confirmed one. Most sets drop out at a run that has broken another set.
//!
//! That search takes longer than all else. So a brief answer ends with a short one if the set protects the data, and says so.

mod parts;
mod second_choice;

use std::collections::{BTreeMap, BTreeSet};

use fencepost_scenario::fix::Fix;
use fencepost_scenario::scenario::Scenario;
use fencepost_search::table::{ALL_LIMITS, NO_FAULT};
use fencepost_search::{Depth, Hint, Memory};
use fencepost_world::judge::{Level, ViolationKind};
use serde::Serialize;

use super::cure::{Cure, cures};
use crate::answer::groups;
use crate::answer::report::{CheckReport, GroupReport};
use crate::search::findings::{Findings, Search};
use crate::search::lost_lock;
use crate::{Assumed, Check, Question};
use fencepost_subject::runner::Watch;

const MOST_CHANGES: usize = 4;

/// After so many whole searches, the best of their sets wins.
pub const MOST_WHOLE_SEARCHES: usize = 4;

/// The changes that a check recommends.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Recommendation {
    /// Each change in a few words.
    pub changes: Vec<String>,
    /// The same changes as arguments of `--set`.
    pub settings: Vec<String>,
    /// The level after the changes, from the whole search if that fits the budget.
    pub level: Level,
    pub groups: Vec<GroupReport>,
    pub code: String,
    /// What the changes do not give, or what they take.
    pub catch: String,
    #[serde(skip)]
    pub(crate) fix: Fix,
    /// The changes one by one.
    #[serde(skip)]
    pub(crate) parts: Vec<Part>,
    #[serde(skip)]
    pub(crate) replaces_lock: bool,
    /// Whether the whole search has given the level.
    #[serde(skip)]
    pub(crate) is_confirmed: bool,
    #[serde(skip)]
    /// Whether the store protects the data under any lock.
    pub(crate) is_protected_by_store: bool,
    #[serde(skip)]
    pub(crate) after: Box<CheckReport>,
    /// A longer lease in the place of a token, with the faults that still lose data.
    #[serde(skip)]
    pub(crate) second_choice: Option<String>,
    /// Whether a version column in the place of the token loses no data either.
    #[serde(skip)]
    pub(crate) is_version_enough: bool,
}

/// One change of a recommendation, as the answer shows it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Part {
    pub instruction: String,
    pub code: String,
    pub catch: String,
    pub requirement: Option<&'static str>,
}

struct Candidate {
    cures: Vec<Cure>,
    question: Question,
    /// The worst result so far. The whole search gives none that is better.
    level: Level,
    /// Whether it overlaps without any fault.
    fails_alone: bool,
    /// Whether this is the best set without its token.
    is_rest_of_best: bool,
    /// The margins and cases whose short search has shown nothing above its level.
    tried: BTreeSet<&'static str>,
    /// How many failing runs of other sets it has survived.
    replayed: usize,
    /// The last search of all faults, and its findings if they can be the answer.
    searched: Option<Depth>,
    found: Option<Findings>,
}

impl Candidate {
    /// Whether it has a better level, or at least overlaps only under faults where the lock does so without any.
    fn improves(&self, report: &CheckReport) -> bool {
        self.level < report.level
            || self.level == Level::Overlaps && report.fails_alone() && !self.fails_alone
    }

    /// Returns the place of its protecting cure among those that come first.
    fn place_in(&self, protecting: &[usize]) -> Option<usize> {
        protecting.iter().position(|number| self.cures.iter().any(|it| it.number == *number))
    }

    fn replaces_lock(&self) -> bool {
        self.cures.iter().any(Cure::replaces_lock)
    }

    fn is_small_and_enough(&self) -> bool {
        self.level == Level::Holds && self.cures.iter().all(|it| it.is_small)
    }

    fn adds_version(&self) -> bool {
        self.cures.iter().any(Cure::adds_version)
    }

    /// Returns the changes beside the one that protects the data.
    fn rest(&self) -> impl Iterator<Item = &Cure> {
        self.cures.iter().filter(|it| !it.protects)
    }

    fn is_rest_of(&self, other: &Self) -> bool {
        self.cures.len() == other.rest().count()
            && other.rest().all(|part| self.cures.iter().any(|it| it.change == part.change))
    }
}

/// The runs of the lock that was searched last. A set keeps the first place until it fails, so its searches follow each other.
#[derive(Default)]
struct Recent {
    lock: Option<(Scenario, bool)>,
    memory: Memory,
}

impl Recent {
    fn of(&mut self, question: &Question) -> &Memory {
        let lock = Some((question.scenario.clone(), question.has_token()));
        if self.lock != lock {
            *self = Self { lock, memory: Memory::default() };
        }
        &self.memory
    }
}

impl CheckReport {
    fn fails_alone(&self) -> bool {
        self.cases.iter().any(|it| it.name == NO_FAULT.name && it.level > Level::NotJudged)
    }
}

impl Check {
    pub(crate) fn recommendation(
        &self,
        report: &CheckReport,
        watch: &Watch,
    ) -> Option<Recommendation> {
        let (repairs, repaired) = self.repairs();
        let single = cures(&repaired, &self.assumed);
        let mut open = self.candidates(repairs, repaired);
        let is_lost = |kind: &ViolationKind| {
            matches!(kind, ViolationKind::Oversell | ViolationKind::TornRead)
        };
        let protecting = single.iter().filter(|it| it.protects && report.kinds.iter().any(is_lost));
        if !report.kinds.iter().any(|it| is_lost(it) || *it == ViolationKind::NoProgress) {
            open.retain(|it| !it.adds_version());
        }
        let mut recent = Recent::default();
        // The first sound token mostly wins. So each later one is tried only when a set with it is the best.
        let mut repeats =
            |it: &&Cure| can_repeat_token(&it.question, recent.of(&it.question), watch);
        let sound: Vec<&Cure> = protecting.skip_while(&mut repeats).collect();
        let mut protecting: Vec<usize> = sound.iter().map(|it| it.number).collect();
        let mut untried: Vec<&Cure> = sound.into_iter().skip(1).collect();
        let (mut failures, mut hints) = (failures(report), report.hints.clone());
        // The work and the sizes of a run fit only locks with the same lease and servers.
        let alike = |it: &Question| (it.scenario.lock.lease(), it.scenario.node_names());
        let mut failing = BTreeMap::from([(alike(&self.question), report.failing.clone())]);
        let mut searches = 0;
        loop {
            let may_search = searches < MOST_WHOLE_SEARCHES && watch.events() <= self.budget.fix;
            open.retain(|it| it.found.is_some() || may_search);
            open.retain(|it| it.improves(report) && !watch.is_stopped());
            let goal = |it: &Candidate| {
                it.place_in(&protecting).map_or(self.accepted, |_| Level::Overlaps)
            };
            let rank = |it: &Candidate| {
                let place = match it.is_rest_of_best && it.level == Level::Holds {
                    true => 0,
                    false => it.place_in(&protecting).unwrap_or(usize::MAX),
                };
                let level =
                    if it.adds_version() { it.level.max(Level::GetsStuck) } else { it.level };
                let first = (!protecting.is_empty())
                    .then(|| (it.replaces_lock(), level.max(Level::Overlaps), place));
                let levels = [level, it.level].map(|level| level.max(goal(it)));
                (
                    !it.is_small_and_enough(),
                    first,
                    levels,
                    it.replaces_lock(),
                    it.fails_alone,
                    it.cures.len(),
                )
            };
            let best = (0..open.len()).min_by_key(|it| rank(&open[*it]))?;
            if open[best].found.is_some()
                && open[best].place_in(&protecting).is_some()
                && let Some(rest) =
                    open.iter().position(|it| !it.is_rest_of_best && it.is_rest_of(&open[best]))
            {
                open[rest].is_rest_of_best = true;
                continue;
            }
            let best = &mut open[best];
            let is_of_best = |token: &&Cure| best.cures.iter().any(|it| it.number == token.number);
            if let Some(place) = untried.iter().position(is_of_best) {
                let token = untried.remove(place);
                if can_repeat_token(&token.question, recent.of(&token.question), watch) {
                    protecting.retain(|it| *it != token.number);
                }
                continue;
            }
            if let Some(found) = best.found.take() {
                let lease = best
                    .place_in(&protecting)
                    .and(single.iter().find(|it| it.changes_lease && !it.replaces_lock()));
                let second_choice =
                    lease.filter(|_| self.has_second_choice && !self.is_brief).and_then(|it| {
                        self.under_longer_lease(it, report, recent.of(&it.question), watch)
                    });
                let runs = failing.entry(alike(&best.question)).or_default();
                let is_version_enough = self.is_version_enough(best, runs, watch);
                let cures = self.cause_first(best, report, watch);
                let advice = self.recommended(best, &cures, found);
                return Some(Recommendation { second_choice, is_version_enough, ..advice });
            }
            let (failing, known) =
                (failing.entry(alike(&best.question)).or_default(), best.level.max(goal(best)));
            if best.replayed < failing.len() {
                match self.search(&best.question, Depth::Short, watch).replay(
                    &failing[best.replayed..],
                    known,
                    watch,
                ) {
                    Some(level) => best.level = level,
                    None => best.replayed = failing.len(),
                }
                continue;
            }
            if let Some(place) = failures.iter().position(|name| !best.tried.contains(name)) {
                let memory = recent.of(&best.question);
                let (level, found) =
                    self.level_under(failures[place], known, &best.question, &hints, memory, watch);
                best.fails_alone = found
                    .cases
                    .iter()
                    .any(|it| it.name == NO_FAULT.name && it.level > Level::NotJudged);
                if level > known {
                    failing.extend(found.failing);
                    // The next set most likely fails in the same way.
                    failures[..=place].rotate_right(1);
                } else {
                    best.tried.insert(failures[place]);
                }
                best.level = best.level.max(level);
                continue;
            }
            let is_short = self.is_brief
                && best.searched.is_none()
                && best.level <= Level::Overlaps
                && best.place_in(&protecting).is_some();
            let depth = *best.searched.insert(if is_short { Depth::Short } else { Depth::Whole });
            let mut search = self.search(&best.question, depth, watch);
            search.memory = Some(recent.of(&best.question));
            search.hints = if is_short { &hints } else { &[] };
            let found = search.run(watch);
            // A set that was not judged, or whose failure the whole search misses, is no advice.
            let is_sure =
                found.finishes_work && found.is_all_judged() && found.level() >= best.level;
            best.level = match (is_sure, is_short) {
                (true, _) => found.level(),
                (false, true) => best.level,
                (false, false) => Level::LosesData,
            };
            for (known, new) in hints.iter_mut().zip(&found.hints) {
                known.extend(
                    new.iter().filter(|it| !known.contains(it)).cloned().collect::<Vec<_>>(),
                );
            }
            let worst = found
                .cases
                .iter()
                .map(|it| (it.name, it.level))
                .chain(found.margins.iter().map(|it| (it.fault, it.level)));
            failures.splice(..0, worst.filter(|it| it.1 == best.level).map(|it| it.0));
            failing.extend_from_slice(&found.failing);
            // `holds` needs the whole search.
            best.found = (!is_short || is_sure && best.level == Level::Overlaps).then_some(found);
            searches += usize::from(!is_short);
        }
    }

    /// Returns the repairs that the lock needs, and the lock after them.
    fn repairs(&self) -> (Vec<Cure>, Question) {
        let (mut all, mut question) = (Vec::new(), self.question.clone());
        while let Some(cure) = cures(&question, &self.assumed).into_iter().find(|it| it.repairs) {
            question = cure.question.clone();
            all.push(cure);
        }
        (all, question)
    }

    /// Returns the sets of changes that fit together, the small ones first.
    fn candidates(&self, repairs: Vec<Cure>, repaired: Question) -> Vec<Candidate> {
        let (most, unchanged) = (repairs.len() + MOST_CHANGES, usize::from(repairs.is_empty()));
        let new = |cures, question| Candidate {
            cures,
            question,
            level: Level::Holds,
            tried: BTreeSet::new(),
            replayed: 0,
            fails_alone: false,
            is_rest_of_best: false,
            searched: None,
            found: None,
        };
        let (mut all, mut known) = (vec![new(repairs, repaired)], BTreeSet::new());
        for place in 0.. {
            let Some(set) = all.get(place).filter(|it| it.cures.len() < most) else {
                break;
            };
            let fits = |cure: &Cure| {
                // Other changes take their times from the lease.
                let is_in_order = set.cures.iter().all(|it| {
                    !cure.replaces_lock() && (it.changes_lease || it.repairs || !cure.changes_lease)
                });
                let is_set = |key| set.cures.iter().any(|it| it.keys().any(|it| it == key));
                let needs_no_lock = cure.adds_version() || cure.is_small;
                (cure.question.scenario.uses_servers() || needs_no_lock)
                    && !set.replaces_lock()
                    && is_in_order
                    && !(cure.protects && set.cures.iter().any(|it| it.protects))
                    && !cure.keys().any(is_set)
            };
            // A client that doubles its waits needs a lease of several times the user's limits.
            let with_longer = |cure: Cure| {
                let again = (cure.changes_lease && !self.assumed.sum().is_zero())
                    .then(|| cures(&cure.question, &self.assumed));
                let longer = again.into_iter().flatten().find(|it| it.number == cure.number);
                [cure].into_iter().chain(longer)
            };
            let mut larger = Vec::new();
            for cure in
                cures(&set.question, &self.assumed).into_iter().filter(fits).flat_map(with_longer)
            {
                if known.insert(
                    set.cures
                        .iter()
                        .chain([&cure])
                        .map(|it| it.change.clone())
                        .collect::<BTreeSet<_>>(),
                ) {
                    let question = cure.question.clone();
                    larger.push(new(set.cures.iter().cloned().chain([cure]).collect(), question));
                }
            }
            all.append(&mut larger);
        }
        all.split_off(unchanged)
    }

    /// Makes a short search of one margin or case. A case ends at its first run above the `known` level.
    fn level_under(
        &self,
        name: &str,
        known: Level,
        question: &Question,
        hints: &[Vec<Hint>],
        memory: &Memory,
        watch: &Watch,
    ) -> (Level, Findings) {
        // A sum needs all its parts, and a case needs the faults that come with it.
        let is_needed = |it: &&str| name == ALL_LIMITS.name || name.starts_with(it);
        let assumed = self.assumed.only(|it| is_needed(&it));
        let own = |all: &Vec<Hint>| all.iter().filter(|it| is_needed(&it.name)).cloned().collect();
        let hints: Vec<_> = hints.iter().map(own).collect();
        let mut search = Search::new(question, &assumed, Some(0..0), Depth::Short, watch);
        (search.hints, search.memory, search.ends_above) = (&hints, Some(memory), Some(known));
        search.seeks_lost_lock &= lost_lock::ROWS.iter().any(|row| row.name == name);
        // One failure rules a set out, and long work takes most of the time.
        let first = search.of_first_hold().filter(|_| self.is_brief).map(|it| it.run(watch));
        let failed = first.filter(|it| it.level() > known.max(Level::NotJudged));
        let mut found = failed.unwrap_or_else(|| search.run(watch));
        // A case ends at its first lost data, which can hide a stuck lock at another moment. A brief answer has no whole
        // search that would show it.
        let is_case = name != ALL_LIMITS.name
            && fencepost_subject::cases::all().iter().any(|row| row.name == name);
        if self.is_brief && is_case && found.level() <= known {
            let wider = search.at_all_moments_of_shortest_hold().run(watch);
            found = if wider.level() > known { wider } else { found };
        }
        let level = match found.level() {
            _ if !found.finishes_work || found.failure.is_some() => Level::LosesData,
            Level::NotJudged => Level::Holds,
            level => level,
        };
        (level, found)
    }

    fn recommended(&self, best: &Candidate, cures: &[Cure], found: Findings) -> Recommendation {
        let mut after =
            Self { question: best.question.clone(), ..self.clone() }.report(found, best.level);
        after.groups = groups::of(&after);
        let each = |part: fn(&Cure) -> &String| cures.iter().map(part).cloned().collect::<Vec<_>>();
        let fix: Fix = best.cures.iter().flat_map(|it| it.fix.changes()).cloned().collect();
        Recommendation {
            changes: each(|it| &it.change),
            settings: fix.settings(),
            fix,
            level: best.level,
            groups: after.groups.clone(),
            code: each(|it| &it.code).join("\n"),
            catch: cures.iter().map(Cure::whole_catch).collect::<Vec<_>>().join(" "),
            parts: cures
                .iter()
                .map(|it| Part {
                    instruction: it.instruction.clone(),
                    requirement: it.requirement(),
                    code: it.code.clone(),
                    catch: it.catch.clone(),
                })
                .collect(),
            replaces_lock: best.replaces_lock() && !best.is_small_and_enough(),
            is_confirmed: best.searched == Some(Depth::Whole),
            is_protected_by_store: best.question.scenario.store_issues_tokens()
                || best.question.scenario.redis_stock().is_some_and(|it| it.is_filter),
            after: Box::new(after),
            second_choice: None,
            is_version_enough: false,
        }
    }
}

/// Whether a case makes the lock's servers give a token again. The user's limits do not count, because a token is
/// there for the faults beyond them.
///
/// A single run has no such search, so its advice relies on `Scenario::has_durable_tokens`, which trusts fewer servers.
fn can_repeat_token(fenced: &Question, memory: &Memory, watch: &Watch) -> bool {
    // A shop that sells nothing meets no fault. So its token has to show its worth under a lease that outlasts the work.
    let under_longer_lease = || {
        let all = cures(fenced, &Assumed::default());
        let longer = all.iter().find(|it| it.changes_lease && !it.replaces_lock())?;
        repeats_token(&longer.question, &Memory::default(), watch)
    };
    let it = &fenced.scenario;
    let is_of_lock =
        !it.store_issues_tokens() && !it.has_stock_in_database() && it.redis_stock().is_none();
    is_of_lock && repeats_token(fenced, memory, watch).or_else(under_longer_lease).unwrap_or(true)
}

/// `None` if the shop sells nothing, so that no run could have shown it.
fn repeats_token(fenced: &Question, memory: &Memory, watch: &Watch) -> Option<bool> {
    let cases = fencepost_subject::cases::all();
    let assumed = Assumed::default().only(|name| cases.iter().any(|row| row.name == name));
    let search = |depth, ends_above| {
        let mut search = Search::new(fenced, &assumed, Some(0..0), depth, watch);
        (search.seeks_lost_lock, search.tries_long_work) = (false, false);
        (search.memory, search.ends_above) = (Some(memory), ends_above);
        search.run(watch)
    };
    let repeats = |found: &Findings| {
        found
            .kinds
            .iter()
            .any(|it| matches!(it, ViolationKind::TokenRegression | ViolationKind::Oversell))
    };
    let shows_it = |depth| {
        let first = search(depth, Some(Level::GetsStuck));
        // A torn read ends that search too, and says nothing about the token.
        let is_shown =
            repeats(&first) || first.level() == Level::LosesData && repeats(&search(depth, None));
        (is_shown || first.finishes_work).then_some(is_shown)
    };
    Some(shows_it(Depth::Short)? || shows_it(Depth::Pair)?)
}

/// Returns the margins and cases that have failed or were not tried. If the lock fails without a fault, any of them may.
fn failures(report: &CheckReport) -> Vec<&'static str> {
    let margins = report.margins.iter().map(|it| (it.fault, it.level));
    let all = margins.chain(report.cases.iter().map(|it| (it.name, it.level)));
    let mut names = report.unnamed.clone();
    names.extend(all.filter(|it| it.1 > Level::NotJudged).map(|it| it.0));
    if names.contains(&NO_FAULT.name) {
        names.extend(fencepost_subject::cases::all().iter().map(|row| row.name));
    }
    names
}
