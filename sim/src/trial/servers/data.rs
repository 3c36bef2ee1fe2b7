//! The data of the servers. The setup makes it once, and each run gets a copy.

use std::cell::RefCell;
use std::fs::{self, DirBuilder};
use std::io::{self, ErrorKind};
use std::os::unix::fs::{DirBuilderExt as _, PermissionsExt as _, lchown, symlink};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use super::definition::Definition;
use crate::processes::reaper::Reaper;

/// The state after the setup.
#[derive(Debug)]
pub struct Prepared {
    pub data: Data,
    /// The virtual time that the setup has taken. The clocks of a run go on from there.
    pub age: Duration,
    /// Whether `--setup` has used no server. Its data is then somewhere else, and it runs before each run.
    pub is_elsewhere: bool,
}

/// A temporary folder with one folder for each server.
#[derive(Debug)]
pub struct Data(PathBuf);

impl Data {
    /// Makes empty folders, or copies of those in `from`.
    pub fn new(
        servers: &[Definition],
        from: Option<&Self>,
        reaper: &RefCell<Reaper>,
    ) -> io::Result<Self> {
        static MADE: AtomicU64 = AtomicU64::new(0);
        let data = loop {
            // A path of another length would move the server's memory.
            let name = format!(
                "fencepost-{:07}-{:07}",
                std::process::id(),
                MADE.fetch_add(1, Ordering::Relaxed)
            );
            let path = std::path::absolute(std::env::temp_dir().join(name))?;
            match DirBuilder::new().mode(0o700).create(&path) {
                Err(error) if error.kind() == ErrorKind::AlreadyExists => {}
                made => break made.map(|()| Self(path))?,
            }
        };
        reaper.borrow_mut().add_folder(&data.0)?;
        for server in servers {
            copy(from.map(|it| it.of(server)).as_deref(), &data.of(server), server.user())?;
        }
        // A server that runs as another user has to reach its folder.
        fs::set_permissions(&data.0, fs::Permissions::from_mode(0o711))?;
        Ok(data)
    }

    pub fn of(&self, server: &Definition) -> PathBuf {
        self.0.join(&server.name)
    }
}

impl Drop for Data {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.0);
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
