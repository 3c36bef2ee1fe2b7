//! The scenario files under `seeds/`. `fencepost::corpus` finds them by their names.

/// A scenario that comes with fencepost.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Known {
    /// The name for `fencepost run`, such as `paused-holder`.
    pub name: &'static str,
    /// The folder of the file under `seeds/`, such as `basics`, `redis/sentinel` or `hunts`.
    pub group: &'static str,
    /// The text of the scenario file.
    pub toml: &'static str,
}

include!(concat!(env!("OUT_DIR"), "/corpus.rs"));
