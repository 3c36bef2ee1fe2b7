//! The plan of a failure as the JSON of a report has it, and as `--plan` reads it.
//!
//! A plan has no command, because people share reports. The user gives the program and its scripts again.

use std::ffi::OsString;

use fencepost_faults::show;
use fencepost_faults::toml::parse_duration;
use fencepost_trial::plan::Plan;
use fencepost_trial::time::Time;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::outcome::Trial;
use super::settings::Settings;
use super::trouble::Trouble;
use crate::judge::ViolationKind;
use crate::scenario::Scenario;

#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SavedPlan {
    options: Options,
    run: Plan,
}

/// The settings on which the run depends.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Options {
    copies: u16,
    /// A scenario file with the simulated servers.
    servers: String,
    date: Option<String>,
    limit: Option<String>,
    max_wait: Option<String>,
    accept: Vec<String>,
    /// Whether the run had `--assume`, so that its Redis has the usual port too.
    has_limits: bool,
    /// The options that the user has to give again.
    needs: Vec<String>,
}

/// Returns the options of these settings that a plan does not keep.
fn needs(settings: &Settings) -> Vec<String> {
    let scripts =
        [("--setup", &settings.setup), ("--load", &settings.load), ("--verify", &settings.verify)];
    let scripts = scripts.into_iter().filter(|it| it.1.is_some()).map(|it| it.0.to_owned());
    let redis = settings.with.iter().map(|_| "--with redis-server".to_owned());
    let servers = settings.servers.iter().map(|it| format!("--with {}", it.name));
    let workers = settings.workers.iter().map(|_| "--worker".to_owned());
    redis.chain(servers).chain(workers).chain(scripts).collect()
}

impl SavedPlan {
    pub(super) fn of(plan: &Plan, Trial { settings, secrets, .. }: &Trial) -> Self {
        let mut run = plan.clone();
        secrets.hide(run.data_mut());
        let options = Options {
            copies: settings.copies,
            servers: settings.servers_as_scenario().to_toml(),
            date: settings.date.map(|it| it.to_string()),
            limit: (!settings.limit_follows_lease).then(|| show(settings.limit)),
            max_wait: settings.max_wait.map(show),
            accept: settings.accept.iter().map(|it| it.as_str().to_owned()).collect(),
            has_limits: settings.has_limits,
            needs: needs(settings),
        };
        Self { options, run }
    }

    /// Reads the JSON of a failure, of a hunt or of margins, or only its plan.
    pub fn read(text: &str) -> Result<Self, String> {
        const HOW: &str = "`fencepost try --format json` writes a plan if the program fails";
        let mut json: Value =
            serde_json::from_str(text).map_err(|why| format!("it is no JSON ({why}). {HOW}"))?;
        let place = ["/plan", "/failure/plan"]
            .into_iter()
            .find(|it| json.pointer(it).is_some_and(Value::is_object));
        let place = place.or(json.get("options").map(|_| ""));
        let plan =
            place.and_then(|it| json.pointer_mut(it)).ok_or(format!("it has no plan. {HOW}"))?;
        serde_json::from_value(plan.take()).map_err(|why| format!("its plan is not valid: {why}"))
    }

    /// Returns the settings of the run, without its scripts and real servers.
    pub fn settings(&self, command: Vec<OsString>) -> Result<Settings, String> {
        let (options, mut settings) = (&self.options, Settings::new(command));
        let time = |text: &Option<String>| {
            text.as_ref()
                .map(|it| parse_duration(it).map_err(|why| format!("`{it}`: {why}")))
                .transpose()
        };
        let servers =
            Scenario::from_toml("servers", &options.servers).map_err(|why| why.to_string())?;
        settings.backend = servers.backend.ok_or("`servers` has no [backend]")?;
        settings.deployment = servers.deployment;
        (settings.copies, settings.has_limits) = (options.copies, options.has_limits);
        (settings.seed, settings.stock) = (self.run.seed, self.run.stock);
        settings.troubles = self.run.named().iter().copied().filter_map(Trouble::of).collect();
        settings.date = options.date.as_deref().map(str::parse).transpose()?;
        let limit = time(&options.limit)?;
        (settings.limit, settings.limit_follows_lease) =
            (limit.unwrap_or(settings.limit), limit.is_none());
        settings.max_wait = time(&options.max_wait)?;
        let kind = |name: &String| {
            ViolationKind::built_in(name).ok_or(format!("`{name}` is no violation"))
        };
        settings.accept = options.accept.iter().map(kind).collect::<Result<_, _>>()?;
        Ok(settings)
    }

    /// Fails unless the plan can run with these settings.
    pub fn check(&self, settings: &Settings) -> Result<(), String> {
        let (mut given, own) = (needs(settings), self.settings(Vec::new())?);
        let mut lacking = self.options.needs.clone();
        lacking.retain(|need| {
            given.iter().position(|it| it == need).map(|it| given.remove(it)).is_none()
        });
        if !lacking.is_empty() {
            return Err(format!("give these options of the failure again: {}", lacking.join(", ")));
        }
        if settings.backend.as_str() != own.backend.as_str() {
            return Err(format!("the plan runs on `{}`: leave out `--on`", own.backend.as_str()));
        }
        match (self.run.series(), settings.time) {
            (Some(_), Some(Time::Real)) => {
                Err("this plan needs virtual time: leave out `--time real`".to_owned())
            }
            _ => Ok(()),
        }
    }

    /// Only the user can ask for real time, in which a program reaches the user's own servers.
    pub(super) fn plan_for(&self, settings: &Settings) -> Plan {
        let time = settings.time.or(self.run.time.filter(|it| *it == Time::Virtual));
        Plan { seed: settings.seed, stock: settings.stock, time, ..self.run.clone() }
    }
}
