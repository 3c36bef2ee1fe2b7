//! Reads from the notes of the simulated servers what a program needed and they lack.

use fencepost_redis::model::{Missing, Release};
use fencepost_scenario::scenario::Backend;
use fencepost_try_logic::log::Unsupported;
use fencepost_world::history::History;

use crate::readable::readable;

/// Returns the first thing that the model lacks, or else the first that only its release lacks.
pub fn unsupported(history: &History, backend: &Backend) -> Option<Unsupported> {
    let all = Vec::from_iter(history.notes().filter_map(|(_, _, note)| Missing::of_note(note)));
    let first = all.iter().min_by_key(|it| matches!(it, Missing::InRelease(_)))?;
    let (Missing::InModel(name) | Missing::InRelease(name)) = first;
    let has_all = |release: &Release| all.iter().all(|it| it.is_in(*release));
    let release = [Release::CURRENT, Release::Valkey9].into_iter().find(has_all);
    let release = release.map(Release::as_str);
    let next_step = match (release, backend) {
        (Some(release), _) => format!("`--release {release}` has it."),
        (None, Backend::Redis(_)) => {
            "`--with redis-server` runs a real Redis in place of the model.".to_owned()
        }
        (None, _) => "Avoid it under test, or start a real server with `--with`.".to_owned(),
    };
    Some(Unsupported { name: readable(name), next_step, release })
}
