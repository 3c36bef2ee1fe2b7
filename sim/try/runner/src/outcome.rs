//! An answer in the form that programs and reports read.

use std::ffi::OsString;
use std::sync::Arc;

use fencepost_check::GroupReport;
use fencepost_core::machine::NodeId;
use fencepost_scenario::scenario::{Outcome, Scenario};
use fencepost_try_logic::checkers::collision::{Collision, last_refusals};
use fencepost_try_logic::checkers::{Doubt, Evidence, Inconclusive, is_data_judged};
use fencepost_try_logic::log::{CopyReport, End, Log, Verification};
use fencepost_try_logic::strategy::{Answer, GroupResult, Judged};
use fencepost_try_logic::time::Time;
use fencepost_world::judge::Level;
use fencepost_world::{Role, Run};

use crate::date::Date;
use crate::readable::{plain, shortened};
use crate::report::collision::hidden;
use crate::secrets::Secrets;
use crate::settings::Settings;
use fencepost_try_logic::plan::Named;

/// A run of a program, and the judge's verdict.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Trial {
    /// The scenario that describes the run. Only its lock is unknown.
    pub scenario: Scenario,
    pub outcome: Outcome,
    /// The copies, with what they have printed.
    pub copies: Vec<CopyReport>,
    /// The faults for which no moment came.
    pub never_began: Vec<Named>,
    /// The faults that began and say little.
    pub inconclusive: Vec<Inconclusive>,
    pub end: End,
    /// A description of each line that looks like the protocol, and is none.
    pub misspelt: Vec<String>,
    /// The reasons why the run could not have shown every failure.
    pub doubts: Vec<Doubt>,
    /// The result of [`Settings::verify`].
    pub verification: Option<Verification>,
    /// Remarks for the user besides the verdict. A pass has none.
    pub warnings: Vec<String>,
    /// The clock on which the copies ran.
    pub time: Time,
    /// Why the run took real time, if [`Settings::time`] does not ask for that.
    pub time_reason: Option<String>,
    pub(crate) settings: Arc<Settings>,
    pub(crate) run: Arc<Judged>,
    pub(crate) context: Context,
    pub(crate) secrets: Arc<Secrets>,
}

/// What other runs say about a run.
#[derive(Clone, Debug)]
pub(crate) struct Context {
    /// See [`Answer::causes`].
    pub causes: Vec<String>,
    /// The results of the search that the run stands for, and how much that search has tried.
    pub groups: Vec<GroupReport>,
    pub extent: Option<String>,
    pub gap: Option<&'static str>,
    pub has_deploy: bool,
    pub has_hanging_call: bool,
    /// Whether a second run in virtual time had the same digest. `None` without such a run.
    pub replays: Option<bool>,
    pub evidence: Evidence,
    /// The remarks of a pass.
    pub notes: Vec<String>,
    pub collision: Option<Collision>,
    /// See [`last_refusals`].
    pub refusals: Vec<String>,
}

impl Trial {
    pub(crate) fn of(answer: Answer, settings: Arc<Settings>) -> Self {
        let Answer {
            run,
            causes,
            doubts,
            warnings,
            evidence,
            groups,
            extent,
            gap,
            has_deploy,
            has_hanging_call,
            ..
        } = answer.with_provisos();
        let (log, secrets) = (&run.log, Arc::new(Secrets::of(&run.log)));
        let (scenario, mut shown) = (scenario(&run, &settings, &secrets), log.run.clone());
        secrets.hide_in(&mut shown.history);
        if !settings.servers.is_empty() || settings.load.is_some() {
            drop_unused_lanes(&mut shown, log);
        }
        Self {
            outcome: Outcome::of(shown, run.findings.verdict.clone()),
            copies: log.copies.clone(),
            never_began: log.never_began().collect(),
            inconclusive: run.findings.inconclusive.clone(),
            end: log.span.end,
            misspelt: log.observations.lines.misspelt.clone(),
            doubts,
            verification: log.verification.clone(),
            warnings,
            time: log.span.time,
            time_reason: log.host.time_reason.clone(),
            context: Context {
                causes,
                groups: reports(groups),
                extent,
                gap,
                has_deploy,
                has_hanging_call,
                replays: None,
                evidence,
                notes: Vec::new(),
                collision: None,
                refusals: Vec::new(),
            },
            scenario,
            settings,
            run,
            secrets,
        }
        .without_secrets()
    }

    /// Only the log keeps the true values.
    fn without_secrets(mut self) -> Self {
        let of_copies =
            self.copies.iter_mut().flat_map(|it| it.output.iter_mut().chain(&mut it.last_output));
        let of_verify = self.verification.iter_mut().flat_map(|it| &mut it.output);
        for line in of_copies.map(|it| &mut it.text).chain(of_verify) {
            *line = shortened(&self.secrets.hidden(line));
        }
        self.secrets.hide(self.outcome.verdict.violations.iter_mut().map(|it| &mut it.detail));
        self.secrets.hide(self.context.groups.iter_mut().flat_map(|it| &mut it.cause));
        self.secrets.hide(&mut self.context.causes);
        self.secrets.hide_remarks(&mut self.doubts, &mut self.warnings);
        if self.has_passed() {
            self.context.notes = std::mem::take(&mut self.warnings);
        }
        let example = &mut self.context.evidence.fencing.example;
        *example = example.take().map(|it| hidden(it, &self.secrets));
        self
    }

    /// Adds the two jobs of a failure. Without a named mistake, it also adds the last refusals.
    pub(crate) fn explain_by(&mut self, collision: Option<Collision>) {
        if self.has_failed() && collision.as_ref().is_none_or(|it| it.mistake.is_none()) {
            let shown = |line: &String| shortened(&self.secrets.hidden(&plain(line)));
            self.context.refusals = last_refusals(self.log()).iter().map(shown).collect();
        }
        if collision.as_ref().is_some_and(|it| it.may_need_no_fault) {
            let cause = "copy ran several jobs at once, so the failure may need no fault";
            self.context.causes = vec![format!("A {cause}.")];
            let worst = self.context.groups.iter_mut().find(|it| it.level == Level::LosesData);
            worst.into_iter().for_each(|it| it.cause = Some(format!("a {cause}")));
        }
        self.context.collision = collision.map(|it| hidden(it, &self.secrets));
    }

    /// Returns the words of a command line as the report of this run may show them.
    #[doc(hidden)]
    pub fn hidden_words(&self, words: &[OsString]) -> Vec<String> {
        self.secrets.hidden_words(words)
    }

    /// Returns whether the program went through all that the trial was about. If not, a run without
    /// violations says little.
    pub fn is_conclusive(&self) -> bool {
        self.doubts.is_empty()
    }

    /// Returns whether the run has a violation that [`Settings::accept`] does not name.
    pub fn has_failed(&self) -> bool {
        self.outcome.verdict.kinds() != self.scenario.expect.clone().unwrap_or_default()
    }

    pub(crate) fn has_passed(&self) -> bool {
        !self.has_failed() && self.is_conclusive()
    }

    /// Whether the servers lack a command or one kind of request has always failed, so that further runs would show nothing.
    #[doc(hidden)]
    pub fn cannot_work(&self) -> bool {
        let log = self.log();
        log.observations.unsupported.is_some()
            || log.failing_request().is_some() && (!self.has_failed() || log.has_done_nothing())
    }

    /// Returns how bad the result is. A run that has not failed and is not conclusive is not judged.
    pub fn level(&self) -> Level {
        match self.has_failed() || self.is_conclusive() {
            true => Level::of(self.outcome.verdict.kinds()),
            false => Level::NotJudged,
        }
    }

    /// Compares the run with another one of the same plan. Returns whether both are the same run in virtual time.
    #[doc(hidden)]
    pub fn compare_with(&mut self, again: &Self) -> bool {
        if self.time == Time::Virtual {
            let is_same = self.log().run.history.digest() == again.log().run.history.digest()
                && self.run.findings.rank() == again.run.findings.rank();
            self.context.replays = Some(is_same && self.context.replays != Some(false));
        }
        self.context.replays == Some(true)
    }

    /// Whether named faults have needed a larger stock than that of the settings.
    #[doc(hidden)]
    pub fn has_restocked(&self) -> bool {
        !self.log().plan.is_of_search() && self.log().plan.stock > self.settings.stock
    }

    /// Whether runs at the same time would share files.
    #[doc(hidden)]
    pub fn has_written_files(&self) -> bool {
        self.log().host.has_written_files
    }

    pub(crate) fn log(&self) -> &Log {
        &self.run.log
    }

    pub(crate) fn is_data_judged(&self) -> bool {
        is_data_judged(self.log(), &self.outcome.verdict)
    }

    /// Returns the date at which the copies started.
    pub(crate) fn date(&self) -> Date {
        Date::at(self.log().host.date)
    }
}

pub fn reports(groups: Vec<GroupResult>) -> Vec<GroupReport> {
    let report =
        |GroupResult { group, level, cause }| GroupReport::new(group.as_str(), level, cause);
    groups.into_iter().map(report).collect()
}

fn scenario(Judged { log, findings }: &Judged, settings: &Settings, secrets: &Secrets) -> Scenario {
    let (found, accepted) = (findings.verdict.kinds(), settings.accept.iter().copied().collect());
    let (name, shown) = (log.lock.name.to_string(), secrets.hidden(&log.lock.name.to_string()));
    let name = if shown == name { log.lock.name.clone() } else { bytes::Bytes::from(shown).into() };
    let scenario = settings.scenario_of(&name, &log.lock.last, &log.observations.shop);
    scenario.but(|s| {
        s.title = settings.title(secrets);
        (s.seed, s.shop.stock) = (log.plan.seed, log.plan.stock);
        (s.stuck_after, s.max_wait) =
            (Some(findings.patience.stuck_after), findings.patience.max_wait);
        // The reports then call these violations expected.
        let expected = if found.is_subset(&accepted) { found } else { accepted };
        s.expect = (!settings.accept.is_empty()).then_some(expected);
    })
}

/// A service or a program with real servers may use neither the shop nor the simulated servers.
fn drop_unused_lanes(run: &mut Run, log: &Log) {
    let uses_shop = log.steps.iter().any(|it| it.kind.request.is_of_shop);
    let uses_simulated = log.uses_simulated();
    let roles = (0..).map_while(|node| run.history.role(NodeId(node))).map(|role| match role {
        Role::Store if !uses_shop => Role::Other,
        Role::Server | Role::Replica if !uses_simulated => Role::Other,
        other => other,
    });
    run.history.set_roles(roles.collect());
}
