//! A disk that keeps what was synced.

use std::collections::BTreeMap;

use crate::machine::{DiskOperation, Files};

#[derive(Clone, Default)]
pub struct Disk {
    pub written: BTreeMap<&'static str, Vec<u8>>,
    synced: BTreeMap<&'static str, Vec<u8>>,
}

/// A file, and the content that is safe once its fsync is done.
pub struct Synced(&'static str, Vec<u8>);

impl Disk {
    /// Returns a disk on which this file is safe.
    pub fn with(file: &'static str, content: Vec<u8>) -> Self {
        let files = BTreeMap::from([(file, content)]);
        Self { written: files.clone(), synced: files }
    }

    /// Begins an operation. An fsync says what will be safe when it is done.
    pub(crate) fn apply(&mut self, operation: &DiskOperation) -> Option<Synced> {
        match operation {
            DiskOperation::Append { file, bytes } => {
                self.written.entry(file).or_default().extend_from_slice(bytes);
                None
            }
            DiskOperation::Replace { file, bytes } => {
                self.written.insert(file, bytes.to_vec());
                None
            }
            DiskOperation::Sync { file } => Some(Synced(file, self.file(file).to_vec())),
        }
    }

    pub(crate) fn finish(&mut self, Synced(file, content): &Synced) {
        self.synced.insert(file, content.clone());
    }

    pub fn lose_power(&mut self) {
        self.written = self.synced.clone();
    }

    /// Returns the content of a file. A missing file is empty.
    pub fn file(&self, name: &str) -> &[u8] {
        self.written.get(name).map_or(&[], Vec::as_slice)
    }

    pub fn files(&self) -> Files {
        self.written.iter().map(|(name, bytes)| (*name, bytes.clone().into())).collect()
    }
}
