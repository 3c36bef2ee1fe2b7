//! The files of this folder as text. `fencepost-check` reads them.

/// The files of one folder under `drivers`.
pub struct Folder {
    pub lock: &'static str,
    pub settings: &'static str,
    pub program: &'static str,
    pub recorded: &'static str,
}

include!(concat!(env!("OUT_DIR"), "/drivers.rs"));

/// The template of the `pom.xml` for a library from Maven.
pub const MAVEN_PROJECT: &str = include_str!("pom.xml");
