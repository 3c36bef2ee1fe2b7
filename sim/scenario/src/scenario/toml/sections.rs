//! Lists every key of scenario files by section, for the page of all keys and for editors.

use fencepost_core::shop::Schedule;
use fencepost_faults::FaultKind;
use fencepost_faults::toml::{Row, fault_keys};
use fencepost_redis::load::LoadSettings;

use super::{backend, expect, job, judge, limits, load, lock, network, random_faults, shop, tasks};
use crate::scenario::{Backend, NetworkSettings, Recipe, Scenario, Shop};
use crate::world::Limits;

/// A section of a scenario file. If a section has several forms, each form has its own entry.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Section {
    /// The path of the section, for example `backend`. Empty for the keys above all sections.
    pub path: &'static str,
    /// Whether a file can have several such sections, like `[[faults]]`.
    pub is_list: bool,
    /// The purpose of the section.
    pub meaning: &'static str,
    /// The key that selects the form and its value, for example `kind` and `redis`.
    pub form: Option<(&'static str, &'static str)>,
    /// The other keys, with their defaults.
    pub keys: Vec<Row>,
}

/// Returns all sections, in the order in which files have them.
///
/// ```
/// use fencepost_scenario::scenario::sections;
///
/// let shop = sections().into_iter().find(|section| section.path == "shop").unwrap();
/// assert_eq!(shop.keys[0].name, "stock");
/// assert_eq!(shop.keys[0].value.as_deref(), Some("1"));
/// ```
pub fn sections() -> Vec<Section> {
    let one = |path, meaning, keys| Section { path, is_list: false, meaning, form: None, keys };
    let form = |path, meaning, (key, name), keys| Section {
        form: Some((key, name)),
        ..one(path, meaning, keys)
    };
    let mut top = super::rows(&Scenario::default());
    // The default of the title differs from file to file.
    top.iter_mut().filter(|row| row.name == "title").for_each(|row| row.value = None);
    let mut all = vec![one("", "the scenario", top)];
    all.extend(Backend::list().iter().map(|it| {
        let meaning = "the servers that keep the lock";
        form("backend", meaning, ("kind", it.as_str()), backend::rows(it))
    }));
    all.extend(Recipe::list().iter().map(|it| {
        let keys = lock::rows(it, &Shop::default());
        form("lock", "the lock that the buyers use", ("recipe", it.as_str()), keys)
    }));
    all.extend([
        one(
            "shop",
            "the data that the lock protects, and the buyers",
            shop::rows(&Shop::default()),
        ),
        one(
            "job",
            "a schedule; the buyers then place an order at each tick, under the lock",
            job::rows(&Schedule::default()),
        ),
        one(
            "load",
            "a client that writes other keys to the lock's Redis",
            load::rows(&LoadSettings::default()),
        ),
        one("network", "how long messages take", network::rows(NetworkSettings::default().latency)),
        Section {
            is_list: true,
            ..one("network.links", "links with a latency of their own", network::blank_link_rows())
        },
    ]);
    let in_files = FaultKind::list().iter().copied().filter(|kind| kind.in_files() == *kind);
    all.extend(in_files.map(|kind| Section {
        is_list: true,
        ..form("faults", "a fault of every run", ("kind", kind.as_str()), fault_keys(kind))
    }));
    all.extend([
        one(
            "random_faults",
            "further faults, which each seed draws at random",
            random_faults::blank_rows(),
        ),
        one("limits", "limits that stop a run", limits::rows(Limits::default())),
        one("judge", "the settings of the judge", judge::rows(&Scenario::default())),
        one("expect", "the result that a run has to have", expect::rows()),
        Section {
            is_list: true,
            ..one("tasks", "a task for students, which `fencepost lab` shows", tasks::blank_rows())
        },
    ]);
    all
}
