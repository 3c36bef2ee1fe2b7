//! The scenario that an argument names: a file, or one that comes with fencepost.

use std::borrow::Cow;
use std::path::{Path, PathBuf};

use fencepost_faults::toml::near_miss;
use miette::{Report, miette};

use super::output;
use fencepost_scenario::corpus::{self, Known};
use fencepost_scenario::scenario::{Backend, Scenario, ScenarioError};
use fencepost_scenario::setting::{Setting, SettingError, Unsettable, read_with};

/// A value of `--set`.
#[derive(Clone)]
pub struct Set {
    setting: Setting,
    /// As a shell takes it.
    quoted: String,
}

/// Reads `--set`.
pub fn read_set(text: &str) -> Result<Set, String> {
    let setting = text.parse().map_err(|error| match error {
        SettingError::Seed => {
            "`run` takes its seed from --seed, and `hunt` from --seeds".to_owned()
        }
        other => other.to_string(),
    })?;
    let quote = |word| shlex::try_quote(word).unwrap_or(Cow::Borrowed(word));
    let (key, value) = text.split_once('=').unwrap_or_default();
    Ok(Set { setting, quoted: format!("{}={}", quote(key), quote(value)) })
}

/// Reads it with the settings of `--set`.
///
/// # Errors
///
/// Those of [`scenario`], or a setting does not fit.
pub fn scenario_with(named: &Path, set: &[Set]) -> Result<Scenario, Report> {
    let (name, text) = text(named)?;
    let settings: Vec<Setting> = set.iter().map(|one| one.setting.clone()).collect();
    read_with(&name, &text, &settings).map_err(explain)
}

pub fn explain(unsettable: Unsettable) -> Report {
    match unsettable {
        Unsettable::Invalid(invalid) => Report::new(invalid),
        unset => miette!("{unset}"),
    }
}

/// The command that runs it with these settings, but for its ` --seed N`.
pub fn replay(named: &Path, set: &[Set]) -> String {
    output::replay(named) + &options(set)
}

/// These settings as a command has them, each after a space.
pub fn options(set: &[Set]) -> String {
    set.iter().fold(String::new(), |options, one| format!("{options} --set {}", one.quoted))
}

/// Reads it.
///
/// # Errors
///
/// There is neither such a file nor such a scenario, or the file has no scenario in it.
pub fn scenario(named: &Path) -> Result<Scenario, Report> {
    let (name, text) = text(named)?;
    Scenario::from_toml(&name, &text).map_err(Report::from)
}

/// Its text, and what errors call it.
///
/// # Errors
///
/// There is neither such a file nor such a scenario, or the file cannot be read.
pub fn text(named: &Path) -> Result<(String, String), Report> {
    if let Some(file) = file(named) {
        let text = Scenario::read_text(&file).map_err(Report::from)?;
        return Ok((file.display().to_string(), text));
    }
    if let Some(known) = known(named) {
        return Ok((known.name.to_owned(), known.toml.to_owned()));
    }
    Err(missing(named))
}

/// The file, if there is one: of that name, or with `.toml` after it.
pub fn file(named: &Path) -> Option<PathBuf> {
    let mut with_ending = named.as_os_str().to_owned();
    with_ending.push(".toml");
    let with_ending = PathBuf::from(with_ending);
    // A folder does not hide a scenario of the same name.
    if named.exists() && !(named.is_dir() && known(named).is_some()) {
        return Some(named.to_owned());
    }
    with_ending.is_file().then_some(with_ending)
}

/// The scenario that comes with fencepost, by its name or by its path in a checkout.
fn known(named: &Path) -> Option<&'static Known> {
    let path = output::with_slashes(named);
    let path = match path.trim_start_matches("./").strip_prefix("seeds/") {
        // The path means a file in this folder, and a missing file must not become another scenario.
        Some(_) if Path::new("seeds").is_dir() => return None,
        Some(below) => below,
        None if path.trim_start_matches("hunts/").contains('/') => return None,
        None => &path,
    };
    let (group, name) = path.rsplit_once('/').unwrap_or(("", path));
    let known = corpus::find(name.strip_suffix(".toml").unwrap_or(name))?;
    (group.is_empty() || group == known.group).then_some(known)
}

/// Returns the hunt that has a name of this backend, such as `zookeeper` for `zk`.
fn hunt_on(backend: &str) -> Option<&'static str> {
    let backend = Backend::named(backend)?;
    corpus::hunts()
        .iter()
        .map(|it| it.name)
        .find(|it| Backend::named(it).as_ref() == Some(&backend))
}

/// Returns the scenario whose name a user has probably misspelt.
pub fn probably_meant(name: &str) -> Option<&'static str> {
    let names = corpus::scenarios().iter().chain(corpus::hunts()).map(|known| known.name);
    hunt_on(name).or_else(|| near_miss(name, names))
}

fn missing(named: &Path) -> Report {
    // Its text says what a path is shown as.
    let unreadable = match Scenario::read_text(named) {
        Err(error @ ScenarioError::Unreadable { .. }) => error.to_string(),
        _ => format!("cannot read `{}`", named.display()),
    };
    let stem = named.file_stem().and_then(|stem| stem.to_str()).unwrap_or_default();
    let meant = probably_meant(stem);
    let is_name = meant == Some(stem);
    let meant = meant.map(|name| format!("did you mean `{name}`? ")).unwrap_or_default();
    let help = format!(
        "{meant}name a file, or a scenario that comes with fencepost: `fencepost scenarios` lists them"
    );
    let unknown = if is_name { "" } else { ", and no scenario of that name comes with fencepost" };
    miette!(help = help, "{unreadable}{unknown}")
}
