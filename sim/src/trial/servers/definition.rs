//! Reads a value of `--with`, and finds the server's program.

use std::collections::BTreeMap;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

use fencepost_faults::toml::same_name;
use serde::Deserialize;

use crate::trial::copies::readable;

/// The user and the group `nobody`. Source: Debian's `base-passwd`.
const NOBODY: u32 = 65_534;

/// Homebrew's default prefix on Linux.
const BREW: &str = "/home/linuxbrew/.linuxbrew";

const FORM: &str =
    "another server is NAME:PORT=COMMAND, such as 'mongo:27017=mongod --dbpath {data}'";

/// `presets.toml` explains the fields.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Definition {
    pub name: String,
    aliases: Vec<String>,
    program: String,
    folders: Vec<String>,
    install: String,
    pub port: u16,
    refuses_root: bool,
    pub loss_probes: bool,
    pub create: Option<String>,
    pub start: String,
    pub unset: Vec<String>,
    pub variables: BTreeMap<String, String>,
    /// The folder of a preset's program.
    #[serde(skip)]
    found: Option<PathBuf>,
}

pub fn presets() -> Vec<Definition> {
    let file: BTreeMap<String, Vec<Definition>> =
        toml::from_str(include_str!("presets.toml")).expect("a test reads the presets");
    file.into_values().flatten().collect()
}

impl Definition {
    /// Returns `None` if the text names a program that takes the place of the simulated Redis.
    pub fn read(text: &str) -> Result<Option<Self>, String> {
        let (text, path) = (text.trim(), Path::new(text.trim()));
        if let Some((head, command)) = text.split_once('=').filter(|_| !path.is_file()) {
            return Self::own(head, command.trim())
                .map(Some)
                .ok_or_else(|| format!("`{}`: {FORM}", readable(text)));
        }
        let file = path.file_name().unwrap_or_default().to_string_lossy();
        let is_named = |it: &Self| {
            same_name(&file, it.aliases.iter().chain([&it.name, &it.program]).map(String::as_str))
                .is_some()
        };
        let Some(mut preset) = presets().into_iter().find(is_named) else {
            if text.contains('/') || search_path().any(|it| it.join(text).is_file()) {
                return Ok(None);
            }
            let names: Vec<String> = presets().into_iter().map(|it| it.name).collect();
            return Err(format!(
                "cannot start `{}`: there is no such program. Accepted are {}, or a Redis program (`apt install redis-server`); {FORM}",
                readable(text),
                names.join(", ")
            ));
        };
        let folders: Vec<PathBuf> = match text.contains('/') {
            true => path.parent().map(Path::to_owned).into_iter().collect(),
            false => {
                search_path().chain(preset.folders.iter().flat_map(|it| expanded(it))).collect()
            }
        };
        preset.found = folders.iter().find_map(|it| preset.real_folder(it));
        if preset.found.is_none() {
            return Err(format!("`{}` is not installed: run {}", readable(text), preset.install));
        }
        Ok(Some(preset))
    }

    fn own(head: &str, command: &str) -> Option<Self> {
        let (name, port) = head.trim().split_once(':')?;
        let is_word = !name.is_empty()
            && name.bytes().all(|it| it.is_ascii_alphanumeric() || b"-_".contains(&it));
        let port =
            port.trim().parse().ok().filter(|port| *port > 0 && is_word && !command.is_empty())?;
        Some(Self { name: name.to_owned(), port, start: command.to_owned(), ..Self::default() })
    }

    /// Returns the folder behind all links, where the server's tools are. MariaDB's link `mysqld` is not MySQL.
    fn real_folder(&self, folder: &Path) -> Option<PathBuf> {
        let program = fs::canonicalize(folder.join(&self.program)).ok()?;
        let is_program = fs::metadata(&program)
            .is_ok_and(|it| it.is_file() && it.permissions().mode() & 0o111 != 0);
        program
            .parent()
            .filter(|_| is_program && program.ends_with(&self.program))
            .map(Path::to_owned)
    }

    /// Returns the user that the server runs as, if it is not that of fencepost.
    pub fn user(&self) -> Option<u32> {
        (self.refuses_root && rustix::process::geteuid().is_root()).then_some(NOBODY)
    }

    /// Returns the command that starts the server. A preset's shell gives way to it, so that it gets the signals.
    pub fn start_command(&self, data: &Path) -> Command {
        let is_simple = !self.start.contains([';', '&', '|', '\n', '('])
            && self.start.split(' ').next().is_some_and(|it| !it.contains('='));
        self.command(&format!("{}{}", if is_simple { "exec " } else { "" }, self.start), data)
    }

    /// The environment is fixed, because its size changes the run of a Go server.
    pub fn command(&self, script: &str, data: &Path) -> Command {
        let (mut shell, folder) = (Command::new("/bin/sh"), data.to_string_lossy());
        shell
            .arg("-c")
            .arg(script.replace("{data}", &shlex::try_quote(&folder).unwrap_or_default()));
        match &self.found {
            Some(found) => {
                shell.current_dir(data).env("PATH", format!("{}:/usr/bin:/bin", found.display()))
            }
            None => shell.envs(env::vars_os().filter(|(name, _)| name == "PATH" || name == "HOME")),
        };
        shell.env("TZ", "UTC").env("TERM", "dumb");
        shell
    }
}

fn search_path() -> impl Iterator<Item = PathBuf> {
    let folders: Vec<PathBuf> =
        env::split_paths(&env::var_os("PATH").unwrap_or_default()).collect();
    folders.into_iter().chain(env::var_os("CONDA_PREFIX").map(|it| Path::new(&it).join("bin")))
}

/// Returns the folders of a pattern whose `*` stands for a version. The newest comes first.
fn expanded(pattern: &str) -> Vec<PathBuf> {
    let pattern =
        pattern.replace("{brew}", &env::var("HOMEBREW_PREFIX").unwrap_or_else(|_| BREW.to_owned()));
    let Some((start, rest)) = pattern.split_once("*/") else { return vec![pattern.into()] };
    let (parent, prefix) = start.rsplit_once('/').unwrap_or_default();
    let with_version = |entry: fs::DirEntry| {
        let name = entry.file_name();
        let major = name
            .to_str()?
            .strip_prefix(prefix)?
            .split(['@', '.'])
            .find_map(|it| it.parse::<u32>().ok());
        Some((std::cmp::Reverse(major.unwrap_or(u32::MAX)), entry.path().join(rest)))
    };
    let mut all: Vec<_> =
        fs::read_dir(parent).into_iter().flatten().flatten().filter_map(with_version).collect();
    all.sort();
    all.into_iter().map(|it| it.1).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_missing_server_names_its_package() {
        for preset in presets() {
            let error = Definition::read(&format!("/nowhere/{}", preset.program)).unwrap_err();
            assert!(error.contains("not installed") && error.contains("brew install"), "{error}");
            assert!(preset.variables.values().any(|it| it.contains(&format!(":{}", preset.port))));
        }
    }

    #[test]
    fn another_server_needs_a_name_a_port_and_a_command() {
        let own = Definition::read(" cache:11211 = memcached -o a=b").unwrap().unwrap();
        assert_eq!((&*own.name, own.port, &*own.start), ("cache", 11211, "memcached -o a=b"));
        for text in
            ["cache=x", ":1=x", "cache:0=x", "cache:70000=x", "cache:1=", "../a:1=x", "postgress"]
        {
            assert!(Definition::read(text).unwrap_err().contains("NAME:PORT=COMMAND"), "{text}");
        }
    }
}
