//! A temporary folder that disappears when it is dropped, and also when fencepost is killed.

use std::cell::RefCell;
use std::fs::{self, DirBuilder};
use std::io::{self, ErrorKind};
use std::os::unix::fs::DirBuilderExt as _;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};

use super::reaper::Reaper;

#[derive(Debug)]
pub struct Folder(PathBuf);

impl Folder {
    pub fn new(reaper: &RefCell<Reaper>) -> io::Result<Self> {
        static MADE: AtomicU64 = AtomicU64::new(0);
        let folder = loop {
            // A path of another length would move the server's memory.
            let number = MADE.fetch_add(1, Ordering::Relaxed);
            let name = format!("fencepost-{:07}-{number:07}", std::process::id());
            let path = std::path::absolute(std::env::temp_dir().join(name))?;
            match DirBuilder::new().mode(0o700).create(&path) {
                Err(error) if error.kind() == ErrorKind::AlreadyExists => {}
                Err(error) => {
                    let problem = format!(
                        "cannot make a folder in {} (`TMPDIR`): {error}",
                        std::env::temp_dir().display()
                    );
                    return Err(io::Error::new(error.kind(), problem));
                }
                Ok(()) => break Self(path),
            }
        };
        reaper.borrow_mut().add_folder(&folder.0)?;
        Ok(folder)
    }

    pub fn path(&self) -> &Path {
        &self.0
    }
}

impl Drop for Folder {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.0);
    }
}
