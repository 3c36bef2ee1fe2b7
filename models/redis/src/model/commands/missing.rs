//! Tells what the model lacks from what real Redis refuses too.
//!
//! The model answers both with an error, which a program may swallow. Its test would then pass with
//! nothing done. So a server notes each thing that it lacks in the history of the run.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use bytes::Bytes;

use super::{UNKNOWN_TO_SCRIPTS, is_option, lookup};
use crate::model::resp::Reply;
use crate::model::{Feature, Release};
use crate::note::Note;

const REAL_NAMES: &str = include_str!("real_names.txt");

/// Client libraries and `redis-cli` try these, and go on after an error.
const PROBES: [&str; 4] = ["client|capa", "client|setinfo", "command", "command|docs"];

/// The options that the model lacks, apart from those that [`REAL_NAMES`] has.
const OPTIONS: [(&str, &[&str]); 6] = [
    ("command|list", &["filterby"]),
    ("delex", &["ifdeq", "ifdne"]),
    ("migrate", &["auth", "auth2"]),
    ("restore", &["freq", "idletime"]),
    ("restore-asking", &["freq", "idletime"]),
    ("xread", &["+"]),
];

/// The options of `SET` that the model has for some releases.
const OPTIONS_OF_SET: [(&str, Feature); 2] =
    [("ifeq", Feature::SetIfEqual), ("ifne", Feature::SetIfNotEqual)];

/// A command, an option or a part of Lua that a client has asked for in vain.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Missing {
    /// Real Redis has it, and the model does not.
    InModel(String),
    /// The server's release does not have it, and another one does.
    InRelease(String),
}

impl Missing {
    const IN_MODEL: &'static str = "does not simulate";
    const IN_RELEASE: &'static str = "has a release without";

    /// Reads the note of a server.
    pub fn of_note(note: &Note) -> Option<Self> {
        match note {
            Note::Event { event: Self::IN_MODEL, detail } => Some(Self::InModel(detail.clone())),
            Note::Event { event: Self::IN_RELEASE, detail } => {
                Some(Self::InRelease(detail.clone()))
            }
            _ => None,
        }
    }

    /// Whether changing to this release would provide it.
    pub fn is_in(&self, release: Release) -> bool {
        let Self::InRelease(what) = self else { return false };
        let mut names = real_names().flat_map(|(_, names)| names.split(' '));
        let name = names.find(|it| shown(it) == *what);
        name.is_some_and(|it| servers_with(it).any(|server| server == nearest_server(release)))
    }

    /// The note that [`Self::of_note`] reads.
    pub fn into_note(self) -> Note {
        match self {
            Self::InModel(detail) => Note::Event { event: Self::IN_MODEL, detail },
            Self::InRelease(detail) => Note::Event { event: Self::IN_RELEASE, detail },
        }
    }

    /// What a server lacks if it gives this reply.
    pub(crate) fn behind(reply: &Reply, arguments: &[Bytes], release: Release) -> Option<Self> {
        let Reply::Error(text) = reply else { return None };
        let text = text.strip_prefix(b"ERR ")?;
        let name = full_name(arguments)?;
        if !is_about_the_name(text) {
            return Self::option(&name, arguments, release);
        }
        match lookup(arguments) {
            _ if PROBES.contains(&&*name) => None,
            // `WAITAOF 0 0 0` waits for nothing. Redisson sends it to detect the command.
            _ if name == "waitaof" && arguments[1..].iter().all(|it| it == "0") => None,
            // The commands of modules have names such as `JSON.SET`.
            None if name.contains('.') => Some(Self::InModel(shown(&name))),
            Some(command) if !command.is_in(release) => Some(Self::InRelease(shown(&name))),
            // A script has passed the error on. `CLUSTER` has its own table of subcommands.
            Some(command) if command.full_name != "cluster" => None,
            _ => Self::named(&name, release),
        }
    }

    /// What a Sentinel lacks if it gives this reply.
    pub(crate) fn behind_sentinel(reply: &Reply, arguments: &[Bytes]) -> Option<Self> {
        let Reply::Error(text) = reply else { return None };
        let name = full_name(arguments)?;
        let is_missing = is_about_the_name(text.strip_prefix(b"ERR ")?)
            && servers_with(&name).any(|server| server == "sentinel")
            && !PROBES.contains(&&*name);
        is_missing.then(|| Self::InModel(format!("{} on a Sentinel", shown(&name))))
    }

    /// A parameter that `CONFIG SET` does not know.
    pub(crate) fn parameter(name: &[u8], release: Release) -> Option<Self> {
        Self::named(&format!("config|set:{}", lowercase(name)), release)
    }

    /// An unknown option is only a syntax error, or one argument too many.
    fn option(name: &str, arguments: &[Bytes], release: Release) -> Option<Self> {
        let own = OPTIONS.iter().find(|(command, _)| *command == name).map_or(&[][..], |it| it.1);
        let first = if name == "set" { 3 } else { 2 };
        // `CONFIG SET` tells which of its arguments it does not know.
        let options = arguments.get(first..).filter(|_| name != "config|set")?;
        options.iter().find_map(|argument| {
            let option = || format!("{name}:{}", lowercase(argument));
            match OPTIONS_OF_SET.iter().find(|(it, _)| name == "set" && is_option(argument, it)) {
                Some((_, feature)) if release.has(*feature) => None,
                Some(_) => Some(Self::InRelease(shown(&option()))),
                None if own.iter().any(|it| is_option(argument, it)) => {
                    Some(Self::InModel(shown(&option())))
                }
                None => Self::named(&option(), release),
            }
        })
    }

    /// Classifies a name that the model does not know.
    fn named(name: &str, release: Release) -> Option<Self> {
        let servers: Vec<&str> = servers_with(name).filter(|it| *it != "sentinel").collect();
        if servers.contains(&nearest_server(release)) {
            return Some(Self::InModel(shown(name)));
        }
        (!servers.is_empty()).then(|| Self::InRelease(shown(name)))
    }
}

/// Whether `CONFIG GET` of some release has this parameter.
pub fn is_real_parameter(name: &str) -> bool {
    static ALL: LazyLock<BTreeSet<&str>> = LazyLock::new(|| {
        REAL_NAMES.split_whitespace().filter_map(|name| name.strip_prefix("config|set:")).collect()
    });
    ALL.contains(name)
}

fn is_about_the_name(error: &[u8]) -> bool {
    let beginnings = [b"unknown command '", &b"unknown subcommand '"[..], UNKNOWN_TO_SCRIPTS];
    beginnings.iter().any(|beginning| error.starts_with(beginning))
}

/// The server of [`REAL_NAMES`] that stands for a release. It is never an older one.
const fn nearest_server(release: Release) -> &'static str {
    match release {
        Release::Redis70 => "7.0",
        Release::Redis72 => "7.2",
        Release::Redis82 | Release::Redis84 => "8",
        Release::Valkey8 | Release::Valkey9 => "valkey",
    }
}

/// Each item has a list of servers, and the names that they know.
fn real_names() -> impl Iterator<Item = (&'static str, &'static str)> {
    REAL_NAMES.lines().filter(|line| !line.starts_with('#')).filter_map(|line| line.split_once(' '))
}

fn servers_with(name: &str) -> impl Iterator<Item = &'static str> {
    let mut lines = real_names().filter(|(_, names)| names.contains(name));
    let found = lines.find(|(_, names)| names.split(' ').any(|it| it == name));
    found.into_iter().flat_map(|(servers, _)| servers.split(','))
}

/// The name of a command, with its subcommand if it has such.
fn full_name(arguments: &[Bytes]) -> Option<String> {
    let name = lowercase(arguments.first()?);
    Some(match arguments.get(1) {
        Some(part) if REAL_NAMES.contains(&format!(" {name}|")) => {
            format!("{name}|{}", lowercase(part))
        }
        _ => name,
    })
}

/// Values can be long, and no name is.
fn lowercase(word: &[u8]) -> String {
    const LONGEST: usize = 64;
    String::from_utf8_lossy(&word[..word.len().min(LONGEST)]).to_ascii_lowercase()
}

/// A name as the docs of Redis write it.
fn shown(name: &str) -> String {
    let words = |name: &str| name.replace('|', " ").to_ascii_uppercase();
    match name.split_once(':') {
        Some(("config|set", parameter)) => format!("`CONFIG SET {parameter}`"),
        Some((command, option)) => {
            format!("the option `{}` of `{}`", words(option), words(command))
        }
        None => format!("`{}`", words(name)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::commands::COMMANDS;

    #[test]
    fn the_model_has_a_command_in_the_releases_whose_real_server_has_it() {
        let all = COMMANDS.iter().flat_map(|it| it.subcommands.iter().chain([it]));
        for command in all {
            for release in [Release::Redis70, Release::Redis72, Release::Redis84, Release::Valkey9]
            {
                let is_real =
                    servers_with(command.full_name).any(|it| it == nearest_server(release));
                assert_eq!(command.is_in(release), is_real, "{} {release:?}", command.full_name);
            }
        }
    }
}
