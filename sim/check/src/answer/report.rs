//! The answer of a check: plain data.

use std::cmp::Reverse;
use std::ops::Range;

use fencepost_core::lean::Order as _;
use fencepost_faults::toml::same_name;
use fencepost_product::Group;
use fencepost_scenario::scenario::Scenario;
use fencepost_scenario::seeds::show_range;
use fencepost_search::table::NO_FAULT;
use fencepost_world::judge::{Level, ViolationKind};
use serde::{Serialize, Serializer};

use super::groups;
use super::protection::Protection;
use crate::fix::recommend::Recommendation;
use crate::question::assume::Assumed;
use crate::search::case::Case;
use crate::search::lost_lock::LostLock;
use crate::search::margin::Margin;
use crate::search::random::RandomRuns;
use crate::search::rates::{MOST_FAULTS, Trouble, TroubleReport, Worst};
use fencepost_subject::missing::Missing;

/// The answer to the question whether a lock is safe.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct CheckReport {
    pub lock: LockReport,
    /// The servers, as the name of a backend.
    pub servers: &'static str,
    /// Whether no run within the user's limits shows a violation. `None` if the lock was not judged.
    pub safe: Option<bool>,
    /// The worst result within the user's limits.
    pub level: Level,
    /// The result of each group of faults: `everyday`, `outages` and `long-delays`.
    pub groups: Vec<GroupReport>,
    /// How much the search has tried.
    pub search: Tried,
    /// The margins of each fault with a size, for each hold.
    pub margins: Vec<Margin>,
    /// The outage that costs a healthy holder its lock. `None` if the lock does not renew.
    #[serde(flatten)]
    pub lost_lock: Option<LostLock>,
    /// The results of each fault without a size, for each hold.
    pub cases: Vec<Case>,
    pub random: RandomRuns,
    /// The settings that have no effect or cannot work.
    pub warnings: Vec<String>,
    /// What the single fixes and the recommended one lack for the sake of the budget, in sentences.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) over_budget: Vec<String>,
    /// The events of the search.
    #[serde(skip)]
    pub(crate) events: u64,
    #[serde(skip)]
    pub(crate) assumed: Assumed,
    /// The highest level that passes.
    #[serde(skip)]
    pub(crate) accepted: Level,
    /// `None` if the lock passes, or if no change leads to a better level.
    pub recommendation: Option<Recommendation>,
    /// Whether the check has looked for one.
    #[serde(skip)]
    pub(crate) is_advised: bool,
    /// The cases that were not tried, because a brief answer would not name them.
    #[serde(skip)]
    pub(crate) unnamed: Vec<&'static str>,
    /// Where faults have broken the lock, for the search of its fixes.
    #[serde(skip)]
    pub(crate) hints: Vec<Vec<fencepost_search::Hint>>,
    #[serde(skip)]
    pub(crate) failing: Vec<fencepost_search::Experiment>,
    /// The kinds of violations within the user's limits.
    #[serde(skip)]
    pub(crate) kinds: Vec<ViolationKind>,
    #[serde(skip)]
    pub(crate) protection: Protection,
    #[serde(skip)]
    pub(crate) missing: Missing,
    /// Why a run has no verdict.
    #[serde(skip)]
    pub(crate) failure: Option<String>,
    /// The rates under random faults. There are none after [`Check::rates(false)`](crate::Check::rates).
    pub troubles: Vec<TroubleReport>,
    /// The run that shows best how the lock fails.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub worst: Option<Worst>,
    pub cures: Vec<CureReport>,
    /// The costs of the lock as it is.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cost: Option<Cost>,
    /// The conditions of the runs that count rates.
    pub base: Base,
    #[serde(serialize_with = "as_text")]
    pub seeds: Range<u64>,
    /// The real time that the check took. The caller measures it.
    pub elapsed_ms: u64,
}

/// The worst result of a group of faults within the user's limits.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct GroupReport {
    pub name: &'static str,
    pub level: Level,
    /// The faults that lead to this level, or why the group was not judged. `None` if the lock holds.
    pub cause: Option<String>,
}

impl GroupReport {
    pub const fn new(name: &'static str, level: Level, cause: Option<String>) -> Self {
        Self { name, level, cause }
    }
}

/// The size of a search.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Tried {
    /// The runs without faults, and the moments in them at which faults began.
    pub base_runs: u64,
    pub moments: u64,
    /// All runs, apart from those with random faults.
    pub runs: u64,
    /// The margins and cases whose search has ended early, each with the reason.
    pub left_out: Vec<String>,
}

/// The lock of a check.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct LockReport {
    /// The name that `fencepost check` takes, or the title of the scenario file.
    pub name: String,
    /// The class or function of the library.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub class: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub library: Option<String>,
    /// The release of the library whose defaults are used.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub version: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub language: Option<String>,
    /// The product and release that the servers are modelled on.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub server: Option<&'static str>,
    /// The recipe of fencepost that behaves like the lock.
    pub recipe: &'static str,
    /// Whether the library hands out a fencing token with the lock.
    pub has_token: bool,
    /// The lease in milliseconds. `None` if the lock has no lease.
    pub lease_ms: Option<u64>,
    /// The lease that the servers grant for that.
    pub granted_lease_ms: Option<u64>,
    /// Whether the holder renews its lease.
    pub is_renewed: bool,
    /// The time under the lock: the user's, or the usual one for the library.
    pub hold_ms: u64,
    /// Whether a client holds the lock across its orders.
    #[serde(skip)]
    pub(crate) is_role: bool,
    #[serde(skip)]
    pub(crate) uses_servers: bool,
    #[serde(skip)]
    pub(crate) is_lock: bool,
    /// Whether each order is one script in Redis.
    #[serde(skip)]
    pub(crate) is_script: bool,
    /// Whether the data is in a database, although the lock's Redis could keep it.
    #[serde(skip)]
    pub(crate) is_beside_database: bool,
    /// Where the check assumes the data, if the lock's servers could keep it.
    #[serde(skip)]
    pub(crate) data: Option<&'static str>,
    /// What the user's eviction policy can evict, unless the user's limits exclude that.
    #[serde(skip)]
    pub(crate) evictable: Option<&'static str>,
    /// The release of the real library that has run on such servers, for a comparison with the model. `None` if the
    /// model only follows the library's source.
    pub run_version: Option<String>,
    /// The real client that has run under some of the faults, if the library has no driver.
    #[serde(skip)]
    pub(crate) partly_run: Option<String>,
    /// The differences between the library and the recipe.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub differs: Vec<String>,
}

impl LockReport {
    /// Returns what the sentences of an answer are about.
    pub(crate) const fn noun(&self) -> &'static str {
        if self.is_lock { "lock" } else { "shop" }
    }
}

/// The conditions of the runs that count rates.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Base {
    /// The simulated time of a run, in milliseconds.
    pub duration_ms: u64,
    /// The number of clients that contend for the lock.
    pub clients: u16,
    /// The highest number of faults in a run.
    pub max_faults: u32,
}

/// The effect of a change.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct CureReport {
    /// The change in a few words.
    pub change: String,
    /// The same change as keys of a scenario file.
    pub settings: Vec<String>,
    /// A few lines that make the change, in the library's language or in SQL.
    pub code: String,
    /// What the change does not give, or what it takes.
    pub catch: String,
    /// The level, the margins and the cases after the change. They come from a search with fewer base runs, so a check
    /// with these settings can find more.
    pub level: Level,
    pub search: Tried,
    pub margins: Vec<Margin>,
    #[serde(flatten)]
    pub lost_lock: Option<LostLock>,
    pub cases: Vec<Case>,
    /// Whether clients still finish their orders. If not, the change is no fix.
    pub finishes_work: bool,
    /// The number of runs that show a violation, with faults of all kinds.
    pub violating: u64,
    /// The number of those runs in which the shop sold wrong or the lock was stuck.
    pub harmful: u64,
    /// The number of runs.
    pub runs: u64,
    pub cost: Cost,
}

/// The costs of a lock without faults.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Cost {
    /// The median time to get a free lock, in microseconds.
    pub latency_us: Option<u64>,
    /// The messages per thousand grants.
    pub messages_per_1000_grants: Option<u64>,
    /// The median time after the crash of a holder until another client gets the lock, in
    /// milliseconds. `None` if no client got it within a minute, or if the lock dies with its
    /// holder.
    pub blocked_ms: Option<u64>,
    /// The number of crashed holders, and the number of those whose lock another client got.
    pub crashes: u64,
    pub freed: u64,
}

impl CheckReport {
    /// Returns the results of a kind of trouble.
    pub fn trouble(&self, kind: Trouble) -> Option<&TroubleReport> {
        self.troubles.iter().find(|trouble| trouble.kind == kind)
    }

    /// Whether every margin and every case has a verdict. [`CheckReport::level`] hides those that have none behind a
    /// failure.
    pub fn is_all_judged(&self) -> bool {
        self.failure.is_none() && is_all_judged(&self.margins, &self.cases, &self.search)
    }

    /// Whether the lock holds, or has a level that the user accepts. What was not judged could be worse than that.
    #[doc(hidden)]
    pub fn passes(&self) -> bool {
        self.level == Level::Holds || self.level == self.accepted && self.is_all_judged()
    }

    /// Returns the run that shows a margin, a case or a find of the random faults: `pause`, `master-dies`,
    /// `random:17`. The scenario has its seed.
    pub fn run(&self, name: &str) -> Option<&Scenario> {
        let runs = self.runs();
        let group = Group::ALL.into_iter().find(|it| same_name(name, [it.as_str()]).is_some());
        let worst = group.and_then(|it| groups::items(self, it).into_iter().next());
        let name = worst.as_ref().map_or(name, |it| &it.name);
        let name = same_name(name, runs.iter().map(|run| run.0.as_str()))?;
        runs.iter().find(|run| run.0 == name).map(|run| run.2)
    }

    /// Returns the names that [`CheckReport::run`] takes, the worst first.
    pub fn run_names(&self) -> Vec<String> {
        let mut names: Vec<String> = Vec::new();
        for (name, ..) in self.runs() {
            names.extend(Some(name).filter(|name| !names.contains(name)));
        }
        names
    }

    /// Returns the name of the run that shows the worst result. `None` if nothing went wrong.
    pub(crate) fn worst_run(&self) -> Option<String> {
        let mut items = Group::ALL.into_iter().flat_map(|group| groups::items(self, group));
        items.find(|it| it.level == self.level && it.level > Level::NotJudged).map(|it| it.name)
    }

    /// Returns all runs with their names, the worst first.
    fn runs(&self) -> Vec<(String, Level, &Scenario)> {
        let mut margins: Vec<&Margin> = self.margins.iter().collect();
        margins.order_by_key(|it| (it.fault != "pause", it.breaks_from().unwrap_or(u64::MAX)));
        let margins = margins
            .into_iter()
            .filter_map(|it| Some((it.fault.to_owned(), it.level, it.run.as_deref()?)));
        let cases = self
            .cases
            .iter()
            .filter_map(|it| Some((it.name.to_owned(), it.level, it.run.as_deref()?)));
        let random =
            self.random.found.iter().map(|it| (format!("random:{}", it.seed), it.level, &*it.run));
        let lost = self.lost_lock.iter().filter_map(|it| it.run.as_deref());
        let lost = lost.map(|run| (LostLock::NAME.to_owned(), Level::Holds, run));
        let one = self.lost_lock.iter().filter_map(|it| it.one_server.as_ref()?.run.as_deref());
        let one = one.map(|run| (LostLock::OF_ONE_SERVER.to_owned(), Level::Holds, run));
        let mut runs: Vec<_> = margins.chain(cases).chain(random).chain(lost).chain(one).collect();
        runs.order_by_key(|(name, level, _)| (Reverse(*level), name != NO_FAULT.name));
        runs
    }
}

pub fn is_all_judged(margins: &[Margin], cases: &[Case], tried: &Tried) -> bool {
    let mut levels = margins.iter().map(|it| it.level).chain(cases.iter().map(|it| it.level));
    tried.left_out.is_empty() && levels.all(|level| level != Level::NotJudged)
}

impl Base {
    pub(crate) fn new(scenario: &Scenario) -> Self {
        let open = scenario.duration.saturating_sub(scenario.opens_after());
        Self {
            duration_ms: u64::try_from(open.as_millis()).unwrap_or(u64::MAX),
            clients: scenario.shop.buyers,
            max_faults: MOST_FAULTS,
        }
    }
}

fn as_text<S: Serializer>(range: &Range<u64>, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(&show_range(range))
}
