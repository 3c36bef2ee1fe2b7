//! The file of `--save-plan`. People commit it, so it has only the options and the faults.

use fencepost_scenario::scenario::Backend;
use fencepost_try_logic::plan::{
    Attempt, Faults, Late, Plan, Rounds, Series, WrittenFault, is_default,
};
use fencepost_try_logic::strategy::Measuring;
use fencepost_try_logic::time::Time;
use serde::{Deserialize, Serialize};

use super::{Options, SavedPlan};
use crate::settings::Settings;

/// Version 1 is the plan in the JSON of a report. It has no such key.
const VERSION: u32 = 2;

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    version: u32,
    seed: u64,
    /// A sentence for people. No run reads it.
    #[serde(default, skip_serializing_if = "is_default")]
    comment: String,
    found_by: FoundBy,
    options: FileOptions,
    /// The options with commands.
    #[serde(default, skip_serializing_if = "is_default")]
    give_again: Vec<String>,
    faults: Vec<WrittenFault>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    rounds: Option<Rounds>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    late_messages: Option<Late>,
    #[serde(default, skip_serializing_if = "is_default")]
    run: Run,
}

#[derive(PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum FoundBy {
    /// `--assume`.
    Gate,
    Search,
    NamedFaults,
}

/// Each has the name and the value that it has on the command line.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct FileOptions {
    copies: u16,
    on: String,
    #[serde(default, skip_serializing_if = "is_default")]
    set: Vec<String>,
    stock: u64,
    time: Time,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    date: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    limit: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    max_wait: Option<String>,
    #[serde(default, skip_serializing_if = "is_default")]
    accept: Vec<String>,
}

/// What the search has chosen for the whole run. [`Series`] and [`Measuring`] explain the fields.
#[derive(Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Run {
    #[serde(default, skip_serializing_if = "Option::is_none")]
    stock: Option<u64>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    most_faults: Option<usize>,
    /// Whether the run has waited for the moments of other faults, which never came.
    #[serde(default, skip_serializing_if = "is_default")]
    goes_on_after_faults: bool,
    #[serde(default, skip_serializing_if = "is_default")]
    ends_at_loss: bool,
    #[serde(default, skip_serializing_if = "is_default")]
    holds_rivals_back: bool,
    #[serde(default, skip_serializing_if = "is_default")]
    shifts_servers: usize,
    #[serde(default, skip_serializing_if = "is_default")]
    keeps_copies_for_verify: bool,
    #[serde(default, skip_serializing_if = "is_default")]
    keeps_schedule: bool,
    #[serde(default, skip_serializing_if = "is_default")]
    measures_lease: bool,
    #[serde(default, skip_serializing_if = "is_default")]
    draws_faults: bool,
}

impl SavedPlan {
    /// Returns the text of a plan file.
    pub fn file(&self) -> Result<String, String> {
        let Options { copies, servers, date, limit, max_wait, accept, has_limits, needs } =
            self.options.clone();
        let (plan, how) = (&self.run, self.measuring.clone().unwrap_or_default());
        let series = plan.series().cloned().unwrap_or_default();
        let made = series.attempts.iter().filter(|it| it.began_after.is_some());
        let mut faults = Vec::from_iter(made.map(WrittenFault::of_attempt));
        let run = Run {
            stock: Some(plan.stock).filter(|it| *it != self.stock()),
            most_faults: series.most,
            goes_on_after_faults: faults.len() < series.attempts.len(),
            ends_at_loss: series.ends_at_loss,
            holds_rivals_back: series.times_rivals,
            shifts_servers: series.shift,
            keeps_copies_for_verify: plan.keeps_copies,
            keeps_schedule: how.keeps_schedule,
            measures_lease: how.needs_lease,
            draws_faults: plan.draws_faults,
        };
        faults.extend(plan.named().iter().copied().map(WrittenFault::of_named));
        let found_by = match self.measuring {
            _ if has_limits => FoundBy::Gate,
            Some(_) => FoundBy::Search,
            None => FoundBy::NamedFaults,
        };
        let on = self.settings(Vec::new())?.backend.as_str().to_owned();
        let usual = backend_keys(&servers_of(&on, &[])?);
        let set = backend_keys(&servers).into_iter().filter(|it| !usual.contains(it)).collect();
        let time = plan.time.unwrap_or(Time::Virtual);
        let options = FileOptions {
            copies,
            on,
            set,
            stock: self.stock(),
            time,
            date,
            limit,
            max_wait,
            accept,
        };
        let file = File {
            version: VERSION,
            seed: plan.seed,
            found_by,
            options,
            give_again: needs,
            faults,
            rounds: plan.rounds().cloned(),
            late_messages: plan.late().cloned(),
            comment: plan
                .rounds()
                .map(Rounds::comment)
                .or_else(|| plan.late()?.sentence())
                .unwrap_or_default(),
            run,
        };
        serde_json::to_string_pretty(&file).map(|it| it + "\n").map_err(|why| why.to_string())
    }
}

/// `version` is the JSON of that key. It comes first, since a later version may have other keys.
pub fn read(text: &str, version: Option<&str>) -> Result<SavedPlan, String> {
    if let Some(other) = version.filter(|it| it.parse() != Ok(VERSION)) {
        return Err(format!(
            "it has the version {other}, and this fencepost reads version {VERSION}"
        ));
    }
    let File { seed, found_by, options, give_again, faults, run, rounds, late_messages, .. } =
        serde_json::from_str(text).map_err(|why| why.to_string())?;
    let FileOptions { copies, on, set, stock, time, date, limit, max_wait, accept } = options;
    let how =
        Measuring { stock, keeps_schedule: run.keeps_schedule, needs_lease: run.measures_lease };
    let is_of_search = found_by != FoundBy::NamedFaults;
    if rounds.is_some() && !faults.is_empty() {
        return Err("accepted is a plan with either `faults` or `rounds`".to_owned());
    }
    if late_messages.is_some() && (rounds.is_some() || !faults.is_empty()) {
        return Err("accepted is a plan with `late_messages` and no other faults".to_owned());
    }
    let faults = if let Some(late) = late_messages {
        Faults::LateMessages(late)
    } else if let Some(rounds) = rounds {
        Faults::InRounds(rounds)
    } else if faults.is_empty() && is_of_search {
        Faults::None
    } else if faults.iter().all(WrittenFault::is_named) {
        Faults::InHolds(faults.iter().map(WrittenFault::named).collect::<Result<_, _>>()?)
    } else {
        let mut attempts: Vec<Attempt> =
            faults.into_iter().map(WrittenFault::attempt).collect::<Result<_, _>>()?;
        // The scheduler waits for an attempt that has never begun, and does not make it.
        attempts.extend(
            run.goes_on_after_faults.then(|| Attempt { began_after: None, ..attempts[0].clone() }),
        );
        Faults::AtMoments(Series {
            attempts,
            most: run.most_faults,
            times_rivals: run.holds_rivals_back,
            shift: run.shifts_servers,
            ends_at_loss: run.ends_at_loss,
            saves_polls: false,
            ..Series::default()
        })
    };
    let plan = Plan {
        seed,
        stock: run.stock.unwrap_or(stock),
        time: Some(time),
        faults,
        keeps_copies: run.keeps_copies_for_verify,
        draws_faults: run.draws_faults,
        ..Plan::default()
    };
    let (servers, has_limits) = (servers_of(&on, &set)?, found_by == FoundBy::Gate);
    Ok(SavedPlan {
        options: Options {
            copies,
            servers,
            date,
            limit,
            max_wait,
            accept,
            has_limits,
            needs: give_again,
        },
        measuring: (is_of_search || plan.is_of_search()).then_some(how),
        run: plan,
    })
}

/// Returns the scenario file with the servers of `--on` and `--set`.
fn servers_of(on: &str, set: &[String]) -> Result<String, String> {
    let mut settings = Settings::new(Vec::new());
    settings.backend = Backend::named(on)
        .filter(Backend::is_served)
        .ok_or(format!("`{on}` is no value of `--on`"))?;
    settings.set_up_servers(set)?;
    Ok(settings.servers_as_scenario().to_toml())
}

/// Returns the keys of `[backend]` as `--set` takes them.
fn backend_keys(scenario: &str) -> Vec<String> {
    let lines = scenario.lines().skip_while(|it| *it != "[backend]").skip(1);
    let keys = lines.map_while(|it| it.split_once(" = "));
    keys.map(|(key, value)| format!("backend.{key}={value}")).collect()
}
