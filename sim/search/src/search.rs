//! The whole search for one length of the work: the base runs, each margin, each case, and their
//! sums.
//!
//! For example, take `SET NX` with a lease of 30 s and 1 s of work. The search first runs it
//! without faults. It then finds the smallest pause that lets a rival in, about 29 s, and the worst
//! result of each case, such as a restart of the server.
//!
//! It tries no fault on a lock that loses data without one. A search without a failure is no proof:
//! it covers only the rows of the table, at the moments of its base runs.

mod all_limits;
pub mod first_loss;

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use fencepost_faults::FaultLimits;
use fencepost_product::{Need, Row};
use fencepost_world::judge::{Level, ViolationKind};
use rayon::prelude::*;

use crate::attempt::{Shown, Sum, Tally};
use crate::base::{Base, Hint, Seen};
use crate::choice::{Chosen, Conditions};
use crate::place::is_of_clock;
use crate::strategy::case::{self, Worst};
use crate::strategy::clocks::Noticed;
use crate::strategy::margin::{self, Goal, Smallest};
use crate::strategy::{Field, calm, clocks, sums};
use crate::subject::{Facts, Subject};
use crate::table::{
    self, ALL_LIMITS, CUT, EVERYDAY, LATE_WRITE, NO_FAULT, PAUSE, SERVER_AHEAD, SPLIT_BRAIN,
};

/// A margin is searched at least up to this size. A holder that renews its lease works for at most
/// this time, or for three leases.
const TEN_MINUTES: Duration = Duration::from_secs(600);

/// The settings of a row have taken effect after this time.
const SETTLED: Duration = Duration::from_secs(3);

/// Settings such as a load make a run slow. So the clients work for at most this time under them.
const LONGEST_WORK_UNDER_SETTINGS: Duration = Duration::from_secs(60);

/// The whole search has up to this many pairs of base runs. Only a cheap search comes to the last.
const MOST_PAIRS: u64 = 10;

/// The search chooses each run of the first pairs among so many seeds. A seed costs only one run
/// without faults, and the chosen run costs all its attempts.
const SEEDS_FOR_EACH: u64 = 8;

/// How many base runs a search has.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Depth {
    /// One pair, with few of its moments.
    Short,
    /// One pair.
    Pair,
    Whole,
}

/// The faults that the user expects.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Limits {
    pub sizes: FaultLimits,
    /// The names of the margins and cases that the search leaves out.
    pub never: BTreeSet<&'static str>,
}

impl Limits {
    /// Returns the limit of a margin.
    pub fn of(&self, name: &str) -> Option<Duration> {
        let FaultLimits { pause, cut, clock, late_write, .. } = self.sizes;
        let all = [(PAUSE, pause), (CUT, cut), (SERVER_AHEAD, clock), (LATE_WRITE, late_write)];
        all.into_iter().find(|(row, _)| row.name == name).and_then(|(_, limit)| limit)
    }

    /// Returns the rows that can happen to a lock, and that the user expects.
    pub fn rows(&self, facts: &Facts) -> Vec<Row> {
        let fits =
            |row: &Row| row.needs.iter().all(|it| facts.has(*it) || matches!(it, Need::Untried(_)));
        let leaves_majority =
            |row: &Row| row.name != table::SERVER_DOWN.name || facts.servers.len() > 2;
        let of_stock =
            |row: &Row| Some(&table::UNREPLICATED_DEDUCTION).filter(|it| it.name == row.name);
        table::ROWS
            .iter()
            .flat_map(|row| [row].into_iter().chain(of_stock(row)))
            .chain(facts.rows)
            .filter(|row| fits(row) && leaves_majority(row) && self.allow(row))
            .copied()
            .collect()
    }

    /// Whether the user expects a row, and the faults that come with it.
    fn allow(&self, row: &Row) -> bool {
        table::comes_with(row).chain([row.name]).all(|name| !self.never.contains(name))
    }
}

/// The results of a search, in the order of the table.
#[derive(Debug, Default)]
pub struct Findings {
    pub margins: Vec<(&'static str, Smallest)>,
    /// The first case is `no-fault`. If it is the only one, no fault was tried.
    pub cases: Vec<(Row, Worst)>,
    /// Whether the store takes orders, also while all clients contend.
    pub finishes_work: bool,
    pub bases: u64,
    pub moments: u64,
    pub runs: u64,
    pub events: u64,
}

impl Findings {
    /// Returns where the margins and the worst runs of the cases have begun.
    pub fn hints(&self, whole_work: Duration) -> Vec<Hint> {
        let margins = self.margins.iter().flat_map(|(_, it)| {
            [it.least(Goal::TwoHolders), it.least(Goal::LostData), it.worst_within(EVERYDAY)]
        });
        let runs = margins.chain(self.cases.iter().map(|(_, it)| it.run.as_ref())).flatten();
        let mut hints: Vec<Hint> = runs.filter_map(|it| it.hint.clone()).collect();
        hints.iter_mut().for_each(|it| it.whole_work = whole_work);
        hints.dedup();
        hints
    }

    /// Counts all runs, and the base runs and moments that have met a fault.
    fn count_effort(&mut self, field: &Field<'_>) {
        let of_margins = self.margins.iter().map(|(_, margin)| &margin.tally);
        let tallies = of_margins.chain(self.cases.iter().map(|(_, case)| &case.tally));
        self.runs = tallies.clone().map(|it| it.runs).sum();
        self.events = tallies.clone().map(|it| it.events).sum();
        let pairs = tallies.map(|it| it.pairs).max().unwrap_or_default();
        let used = field.pairs[..pairs].iter().flatten().chain(field.extra).chain(field.races);
        let has_tried_faults = pairs > 0;
        let with_faults = used.filter(|base| has_tried_faults && !base.moments.is_empty());
        self.bases = with_faults.clone().count() as u64;
        self.moments = with_faults.map(|base| base.moments.len() as u64).sum();
    }
}

/// Is called as soon as a fault within the limits has lost data. It gets that run, unless the fault
/// is a sum: the answer has only one of those.
pub type OnLoss<'l> = &'l (dyn Fn(Option<&Shown>) + Sync);

/// Searches a lock whose clients work for this time.
///
/// With `ends_above`, the caller needs only the first case above that level. The findings then lack
/// the later cases.
pub fn search(
    subject: &dyn Subject,
    work: Duration,
    limits: &Limits,
    depth: Depth,
    ends_above: Option<Level>,
    hints: &[Hint],
    on_loss: OnLoss<'_>,
) -> Findings {
    let facts = subject.facts();
    let whole = Conditions { subject, work, opens: facts.opens, settings: &[], faults: &[] };
    // A hold of three leases depends on several renewals in a row. Longer work costs more events.
    let longest = TEN_MINUTES.max(3 * facts.usual_lease());
    let usual = Conditions {
        work: if facts.has(Need::Renewal) { work.min(longest) } else { work },
        ..whole
    };
    let mut tally = Tally::default();
    let Some(mut bases) = Bases::under(&usual, depth, &mut tally) else {
        let cases = vec![(NO_FAULT, Worst { tally, ..Worst::default() })];
        return Findings { cases, ..Findings::default() };
    };
    bases.hinted =
        hints.iter().filter_map(|it| Some((it.name, usual.hinted(it, &mut tally)?))).collect();
    let field = bases.field(subject, limits);
    let mut calm = calm::worst(&field, &whole);
    calm.tally.add(&tally);
    calm.tally.failure = calm.tally.failure.take().or_else(|| unseen(&field));
    let sells = calm.run.iter().all(|it| !it.kinds.contains(&ViolationKind::NoProgress));
    let mut found = Findings {
        finishes_work: sells && field.bases().any(|base| base.is_alone() && base.seen.write),
        ..Findings::default()
    };
    // A lock that fails without a fault would fail under every fault, and no fault would be the
    // cause.
    let tries_faults = sells && calm.tally.failure.is_none() && calm.level() != Level::LosesData;
    calm.forget_longest_wait();
    found.cases.push((NO_FAULT, calm));
    if tries_faults {
        let field = Field { ends_above, ..field };
        Search { field, usual, limits, depth, on_loss }.add_faults(&mut found);
    }
    found.count_effort(&field);
    found
}

/// Says which step no base run has shown, if faults should have met it.
fn unseen(field: &Field<'_>) -> Option<String> {
    let facts = field.subject.facts();
    let lacks = |step: fn(&Seen) -> bool| !field.bases().any(|base| step(&base.seen));
    let steps = [
        (!field.bases().any(|base| base.is_alone() && base.seen.write), "no order was finished"),
        (facts.is_lock && lacks(|it| it.grant), "no client got the lock"),
        (facts.is_lock && !facts.is_role && lacks(|it| it.release), "no client released the lock"),
        (facts.is_lock && lacks(|it| it.wait), "no client had to wait for the lock"),
    ];
    steps.into_iter().find(|(is_missing, _)| *is_missing).map(|(_, why)| why.to_owned())
}

struct Bases {
    pairs: Vec<[Base; 2]>,
    extra: Vec<Base>,
    races: Vec<Base>,
    hinted: Vec<(&'static str, Base)>,
    is_short: bool,
}

impl Bases {
    fn under(conditions: &Conditions<'_>, depth: Depth, tally: &mut Tally) -> Option<Self> {
        let (count, seeds_each) =
            if depth == Depth::Whole { (MOST_PAIRS, SEEDS_FOR_EACH) } else { (1, 1) };
        let Chosen { mut pairs, races } = conditions.pairs(count, seeds_each, tally)?;
        let [first_alone, _] = &pairs[0];
        let mut extra = Vec::from_iter(conditions.ending_before_renewal(first_alone, tally));
        let is_short = depth == Depth::Short;
        if is_short {
            pairs.iter_mut().flatten().chain(&mut extra).for_each(Base::thin_out);
        } else {
            extra.extend(conditions.waiting_for_renewal(first_alone, tally));
        }
        let bases = Self { pairs, extra, races, hinted: Vec::new(), is_short };
        tally.failure.is_none().then_some(bases)
    }

    fn field<'f>(&'f self, subject: &'f dyn Subject, limits: &'f Limits) -> Field<'f> {
        let Self { pairs, extra, races, hinted, is_short } = self;
        Field {
            subject,
            limits,
            pairs,
            extra,
            races,
            hinted,
            is_short: *is_short,
            ends_above: None,
        }
    }
}

/// The search over all margins and cases.
struct Search<'s> {
    field: Field<'s>,
    usual: Conditions<'s>,
    limits: &'s Limits,
    depth: Depth,
    on_loss: OnLoss<'s>,
}

impl Search<'_> {
    fn facts(&self) -> &Facts {
        self.field.subject.facts()
    }

    fn add_faults(&self, found: &mut Findings) {
        let rows = self.limits.rows(self.facts());
        let by_name = rows.chunk_by(|one, next| one.name == next.name);
        let (margins, cases): (Vec<&[Row]>, Vec<&[Row]>) =
            by_name.partition(|it| table::has_margin(&it[0]));

        let mut tally = Tally::default();
        let clocks = clocks::noticed(&self.field, self.most(SERVER_AHEAD.name), &mut tally);
        let (_, no_fault) = &mut found.cases[0];
        no_fault.tally.add(&tally);
        let search = |margins: &[&[Row]]| -> Vec<_> {
            margins.par_iter().map(|rows| (rows[0].name, self.margin(rows, clocks))).collect()
        };
        let all_cases = || self.cases(&cases);
        // Most locks lose data under a pause and in some case. With these first, even one thread
        // soon knows both groups.
        let (first, others) = margins.split_at(margins.len().min(1));
        let (first, (worst, others)) =
            rayon::join(|| search(first), || rayon::join(all_cases, || search(others)));
        found.margins = first.into_iter().chain(others).collect();
        let sum = self.sum(&found.margins, clocks, cases.iter().copied().zip(&worst).collect());
        let all = cases.iter().map(|rows| rows[0]).zip(worst).chain(sum.map(|it| (ALL_LIMITS, it)));
        // A fault that has no target cannot happen to this lock.
        found.cases.extend(all.filter(|(_, it)| it.run.is_some() || it.tally.failure.is_some()));
    }

    /// Returns the size up to which a margin is searched.
    fn most(&self, name: &str) -> Duration {
        let facts = self.facts();
        let silence = if name == PAUSE.name || name == SERVER_AHEAD.name {
            facts.longest_silence
        } else {
            facts.lease.unwrap_or_default()
        };
        // A fault has to outlast the silence and a job's next tick.
        // The factor 2 is a safety margin.
        let reach = if silence.is_zero() { silence } else { 2 * (silence + facts.every) };
        TEN_MINUTES.max(reach).max(self.limits.of(name).unwrap_or_default())
    }

    /// Searches one margin, and tells `on_loss` of the runs within its limit that lose data.
    fn margin(&self, rows: &[Row], clocks: Noticed) -> Smallest {
        let name = rows[0].name;
        let matters = |row: &&Row| !is_of_clock(row.act) || clocks.of(row.target);
        let rows: Vec<Row> = rows.iter().filter(matters).copied().collect();
        let conditions = Some(&self.usual).filter(|_| self.depth == Depth::Whole);
        let most = self.most(name).min(self.facts().longest_run);
        let on_loss = |run: &Shown| {
            if self.limits.of(name).is_none_or(|limit| run.size <= limit) {
                (self.on_loss)(Some(run));
            }
        };
        let mut found = margin::smallest(self.field, &rows, most, conditions, &on_loss);
        found.needed = self.most(name);
        let has_no_run = found.largest.is_none() && found.runs.is_empty();
        if has_no_run {
            let [_, busy] = &self.field.pairs[0];
            found.largest = Some(busy.calm.clone());
        }
        found
    }

    /// Other threads may have begun cases after the last one that counts. Their results are
    /// dropped.
    fn cases(&self, cases: &[&[Row]]) -> Vec<Worst> {
        let needed = AtomicUsize::new(cases.len());
        let case = |(place, rows): (usize, &&[Row])| {
            let is_needed = place < needed.load(Ordering::Relaxed);
            let worst = is_needed.then(|| self.with_split_brain(self.case(rows, None), rows))?;
            if self.field.ends_above.is_some_and(|it| worst.level() > it) {
                needed.fetch_min(place + 1, Ordering::Relaxed);
            }
            Some(worst)
        };
        let all: Vec<_> = cases.par_iter().enumerate().map(case).collect();
        all.into_iter().take(needed.into_inner()).flatten().collect()
    }

    /// Ends the case of a partitioned master with [`SPLIT_BRAIN`], unless it has lost data without that row.
    fn with_split_brain(&self, mut worst: Worst, rows: &[Row]) -> Worst {
        if !table::has_split_brain(rows, self.facts()) || worst.has_ended(&self.field) {
            return worst;
        }
        let split = case::worst(&self.field, &[SPLIT_BRAIN], None);
        worst.tally.add(&split.tally);
        if let Some(worse) = split.run.filter(|it| it.level() > worst.level()) {
            if worse.level() == Level::LosesData {
                (self.on_loss)(Some(&worse));
            }
            worst.keep(worse);
        }
        worst
    }

    /// Searches one case, and tells `on_loss` if it loses data.
    fn case(&self, rows: &[Row], slow: Option<Sum>) -> Worst {
        if let Some(Need::Untried(why)) = rows[0].needs.first() {
            let tally = Tally { failure: Some((*why).to_owned()), ..Tally::default() };
            return Worst { tally, ..Worst::default() };
        }
        let worst = match rows[0].settings {
            [] if self.depth < Depth::Whole => case::worst(&self.field, rows, slow),
            [] => self.case_with_more_seeds(rows, slow),
            _ => self.case_under_settings(rows, slow),
        };
        if worst.level() == Level::LosesData {
            (self.on_loss)(worst.run.as_ref().filter(|_| slow.is_none()));
        }
        worst
    }

    /// Tries a case on the base runs, and then its races and near misses under more seeds.
    fn case_with_more_seeds(&self, rows: &[Row], slow: Option<Sum>) -> Worst {
        let Self { field, usual, .. } = self;
        let mut worst = case::worst(field, rows, slow);
        case::race_failover(&mut worst, field, usual, rows, slow);
        worst.repeat_near_misses(field, usual, slow);
        match slow {
            Some(sum) => sums::add_case(&mut worst, field, usual, rows, sum),
            None => {
                worst.at_more_grants(field, rows, usual);
                worst.in_replication(field, rows, usual);
                worst.at_more_reconnects(field, rows, usual);
            }
        }
        worst
    }

    /// Settings change a run from its start. So a case with settings has its own base runs.
    fn case_under_settings(&self, rows: &[Row], slow: Option<Sum>) -> Worst {
        let Self { field, usual, .. } = self;
        let settings = rows[0].settings;
        let mut tally = Tally::default();
        let work = usual.work.min(LONGEST_WORK_UNDER_SETTINGS);
        let own = Conditions { settings, opens: usual.opens + SETTLED, work, ..*usual };
        let bases = Bases::under(&own, self.depth, &mut tally);
        let field = bases.as_ref().map(|it| it.field(field.subject, self.limits));
        let mut worst = field.map(|it| case::worst(&it, rows, slow)).unwrap_or_default();
        tally.failure = tally.failure.or_else(|| unseen(&field?));
        worst.tally.add(&tally);
        worst
    }
}
