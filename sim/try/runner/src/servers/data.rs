//! The data of the servers. The setup makes it once, and each run gets a copy.

use std::cell::RefCell;
use std::fs::{self, DirBuilder};
use std::io;
use std::os::unix::fs::{DirBuilderExt as _, PermissionsExt as _, lchown, symlink};
use std::path::{Path, PathBuf};
use std::time::Duration;

use fencepost_serve::processes::folder::Folder;
use fencepost_serve::processes::reaper::Reaper;

use super::definition::Definition;

/// The state after the setup.
#[derive(Debug)]
pub struct Prepared {
    pub data: Data,
    /// The virtual time that the setup has taken. The clocks of a run go on from there.
    pub age: Duration,
    /// Whether `--setup` runs before each run, because it fills the servers of `--on` or uses no server at all.
    pub repeats_setup: bool,
}

/// A temporary folder with one folder for each server.
#[derive(Debug)]
pub struct Data(Folder);

impl Data {
    /// Makes empty folders, or copies of those in `from`.
    pub fn new(
        servers: &[Definition],
        from: Option<&Self>,
        reaper: &RefCell<Reaper>,
    ) -> io::Result<Self> {
        let data = Self(Folder::new(reaper)?);
        for server in servers {
            copy(from.map(|it| it.of(server)).as_deref(), &data.of(server), server.user())?;
        }
        // A server that runs as another user has to reach its folder.
        fs::set_permissions(data.0.path(), fs::Permissions::from_mode(0o711))?;
        Ok(data)
    }

    pub fn of(&self, server: &Definition) -> PathBuf {
        self.0.path().join(&server.name)
    }
}

fn copy(from: Option<&Path>, to: &Path, owner: Option<u32>) -> io::Result<()> {
    DirBuilder::new().mode(0o700).create(to)?;
    for entry in from.map(fs::read_dir).transpose()?.into_iter().flatten() {
        let entry = entry?;
        let (kind, target) = (entry.file_type()?, to.join(entry.file_name()));
        match kind {
            _ if kind.is_dir() => copy(Some(&entry.path()), &target, owner)?,
            _ if kind.is_file() => drop(fs::copy(entry.path(), &target)?),
            _ if kind.is_symlink() => symlink(fs::read_link(entry.path())?, &target)?,
            _ => continue,
        }
        lchown(&target, owner, owner)?;
    }
    lchown(to, owner, owner)
}
