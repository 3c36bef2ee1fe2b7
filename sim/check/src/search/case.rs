//! The worst result of a fault that has no margin, as a report has it.

use std::fmt;
use std::time::Duration;

use fencepost_product::{Act, Group, Need, Row};
use fencepost_scenario::scenario::Scenario;
use fencepost_search::table::{KILLED, KILLED_LATE_WRITE, NO_FAULT, POWER_LOSS, SERVER_DOWN};
use fencepost_search::{Facts, Shown, Subject as _, Worst};
use fencepost_world::judge::{Level, ViolationKind};
use serde::Serialize;

use crate::answer::cause::{FORGETS, cause, effect, result};
use fencepost_subject::runner::Runner;
use fencepost_subject::simulated::Simulated;
use fencepost_subject::times::{about, millis};

/// What a failure needs, where the name of its case would suggest less. The search tries one server before a majority, and a
/// server that refuses connections before a silent one. The milder of two conditions is the lesser.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Condition {
    /// Several servers of an ensemble restart together. RedLock's servers get no such condition: if the holder has a bare
    /// majority, one restart does the same harm.
    Down { down: usize, servers: usize, size_ms: u64 },
    /// The server that stays down does not even refuse connections.
    Silent,
}

impl Condition {
    fn of(shown: &Shown, facts: &Facts) -> Option<Self> {
        let Row { name, act, .. } = shown.row;
        let is_restart = [KILLED.name, POWER_LOSS.name].contains(&name);
        let servers = facts.servers.len();
        if shown.level() <= Level::NotJudged {
            None
        } else if is_restart && shown.targets > 1 && !facts.has(Need::IndependentServers) {
            Some(Self::Down { down: shown.targets, servers, size_ms: millis(shown.size) })
        } else {
            (name == SERVER_DOWN.name && act == Act::PowerLoss).then_some(Self::Silent)
        }
    }
}

impl fmt::Display for Condition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::Down { down, servers, size_ms } => {
                write!(f, "{down} of {servers} servers down for {}", about(size_ms))
            }
            Self::Silent => f.write_str("if the server is silent"),
        }
    }
}

/// The worst result of a fault that has no size.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Case {
    /// The name that `--run` and `--assume` take, for example `master-dies`.
    pub name: &'static str,
    /// How long a client works under the lock.
    pub hold_ms: u64,
    pub level: Level,
    /// Why the lock failed, or why the case was not judged. `None` if the lock holds.
    pub cause: Option<String>,
    /// The longest time from the fault, or from the end of the holder's work, until the next grant.
    pub blocked_ms: u64,
    /// Whether no grant followed, so that clients are blocked for longer than `blocked_ms`.
    pub stays_blocked: bool,
    /// The cause without the details of the worst run, such as `down for 5 s`.
    #[serde(skip)]
    pub(crate) short_cause: Option<String>,
    /// What the worst run has beyond the mildest fault of its name.
    #[serde(skip)]
    pub(crate) condition: Option<Condition>,
    /// The length of the fault in the worst run.
    #[serde(skip)]
    pub(crate) size_ms: u64,
    /// The fault and what it does to the lock, in one clause.
    #[serde(skip)]
    pub(crate) summary: String,
    /// The case and its result, as the two halves of a sentence.
    #[serde(skip)]
    #[doc(hidden)]
    pub sentence: (&'static str, &'static str),
    #[serde(skip)]
    pub(crate) group: Group,
    #[serde(skip)]
    #[doc(hidden)]
    pub kinds: Vec<ViolationKind>,
    /// For a sum of long delays, the violations of the same sum with everyday sizes.
    #[serde(skip)]
    pub(crate) everyday: Vec<ViolationKind>,
    /// Whether it has this level only from `hold_ms` on, which is longer than the usual holds.
    #[serde(skip)]
    pub(crate) needs_long_work: bool,
    #[serde(skip)]
    pub(crate) run: Option<Box<Scenario>>,
}

impl Case {
    #[doc(hidden)]
    pub fn new(row: &Row, hold: Duration) -> Self {
        Self {
            name: row.name,
            group: row.group,
            hold_ms: millis(hold),
            level: Level::Holds,
            cause: None,
            short_cause: None,
            condition: None,
            summary: String::new(),
            size_ms: 0,
            blocked_ms: 0,
            stays_blocked: false,
            sentence: (row.in_words, result(&[])),
            kinds: Vec::new(),
            everyday: Vec::new(),
            needs_long_work: false,
            run: None,
        }
    }

    /// Fills in what the search has found.
    pub(crate) fn with(
        mut self,
        found: &Worst,
        subject: &Simulated<'_>,
        runner: &Runner<'_>,
    ) -> Self {
        self.blocked_ms = millis(found.longest_wait.length);
        self.stays_blocked = found.longest_wait.is_in_vain;
        self.everyday.extend(found.everyday.iter().flat_map(|it| &it.kinds));
        if let Some(shown) = &found.run
            && let Ok(scenario) = subject.scenario(&shown.experiment)
        {
            let outcome = (!shown.kinds.is_empty()).then(|| runner.run(&scenario).ok()).flatten();
            self.short_cause = outcome.as_ref().and_then(|it| cause(&scenario, it, &shown.kinds));
            let effect = outcome
                .as_ref()
                .map_or(result(&shown.kinds), |it| effect(&scenario, it, &shown.kinds));
            self.condition = Condition::of(shown, subject.facts());
            let in_words = match shown.row.name == KILLED_LATE_WRITE.name && shown.delays_read {
                true => "a crashed holder's late read",
                false => shown.row.in_words,
            };
            self.summary = self.summary(shown, in_words, &scenario, effect);
            let detail = self.detail(shown, subject.facts().servers.len());
            let with_detail =
                |cause| if detail.is_empty() { cause } else { format!("{detail}: {cause}") };
            self.cause = self.short_cause.clone().map(with_detail);
            self.size_ms = millis(shown.size);
            self.sentence.1 = result(&shown.kinds);
            self.group = if shown.row.name == self.name {
                self.group
            } else {
                self.group.max(shown.row.group)
            };
            (self.level, self.kinds, self.run) =
                (shown.level(), shown.kinds.clone(), Some(Box::new(scenario)));
        }
        let lacks = if subject.facts().is_lock { "got the lock" } else { "placed an order" };
        let is_open = found.stays_blocked.then(|| format!("no client {lacks} after the fault"));
        self.not_judged(found.tally.failure.clone().or(is_open))
    }

    fn summary(&self, shown: &Shown, in_words: &str, scenario: &Scenario, effect: &str) -> String {
        let product = scenario
            .version()
            .map(|it| it.product())
            .or_else(|| scenario.backend.as_ref()?.product());
        let product = product.and_then(|it| it.split(' ').next()).unwrap_or("the server");
        let size = about(millis(shown.size));
        let name = shown.row.name;
        if let Some(sentence) =
            self.short_cause.as_deref().and_then(crate::answer::cause::of_restart)
        {
            return sentence;
        }
        // Without a lease, the outage has any length.
        let in_words = match scenario.lock.lease() {
            None => in_words.strip_suffix(" that outlasts the lease").unwrap_or(in_words),
            Some(_) => in_words,
        };
        match self.condition {
            _ if name == NO_FAULT.name => {
                format!("without any fault, {}", self.short_cause.as_deref().unwrap_or(effect))
            }
            _ if name != self.name => {
                format!("{in_words}, with a slow or partitioned client, {effect}")
            }
            Some(Condition::Down { down, servers, .. }) => {
                let fault = if name == KILLED.name { "an outage" } else { "a power loss" };
                format!("{fault} of {down} of {servers} servers for {size} {effect}")
            }
            Some(Condition::Silent) => format!("{in_words} and is silent {effect}"),
            _ if name != KILLED.name => format!("{in_words} {effect}"),
            _ if effect == FORGETS && shown.targets > 1 => {
                format!("{} servers restart and forget the lock", shown.targets)
            }
            _ if effect == FORGETS => format!("{product} restarts and forgets the lock"),
            _ if shown.targets > 1 => {
                format!("a restart of {} servers that takes {size} {effect}", shown.targets)
            }
            _ => format!("a restart of {product} that takes {size} {effect}"),
        }
    }

    /// Says how a run differs from the other runs of the case.
    fn detail(&self, shown: &Shown, servers: usize) -> String {
        if shown.row.name != self.name {
            return format!("{}, while a client is slow or partitioned", shown.row.in_words);
        }
        let detail = shown.row.detail.replace("{size}", &about(millis(shown.size)));
        if shown.targets > 1 && detail.starts_with("down") {
            format!("{} of {servers} {detail}", shown.targets)
        } else {
            detail
        }
    }

    /// Whether this is the case `no-fault`, and it has a violation or no verdict.
    pub(crate) fn fails_without_fault(&self) -> bool {
        self.name == NO_FAULT.name && self.level != Level::Holds
    }

    /// Says that shorter work has had a better result.
    pub(crate) fn with_long_work(self) -> Self {
        let summary = format!("from {} of work, {}", about(self.hold_ms), self.summary);
        Self { summary, needs_long_work: true, ..self }
    }

    /// Says that the runs could not have shown a failure, unless one did.
    pub(crate) fn not_judged(mut self, why: Option<String>) -> Self {
        if self.level == Level::Holds && why.is_some() {
            (self.level, self.cause) = (Level::NotJudged, why);
        }
        self
    }
}
