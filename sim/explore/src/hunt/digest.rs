//! One digest for all runs of a hunt. Equal digests mean that every seed had the same run. The
//! digest is a sum, so the digests of a hunt's parts add up to that of the whole hunt, in any
//! order.

use fencepost_world::Digest;
use xxhash_rust::xxh3::xxh3_128;

use super::report::HuntReport;

impl HuntReport {
    /// Adds the digest of a run, or of other seeds. The sum has no digest if a part has none.
    pub(super) fn add_digest(&mut self, more: Option<Digest>) {
        let sum = self.digest.zip(more).map(|(one, more)| Digest(one.0.wrapping_add(more.0)));
        self.digest = sum;
    }
}

/// Returns a run's share of the hunt's digest. It includes the seed, so the digest changes if two seeds swap their
/// runs.
pub(super) fn of_run(seed: u64, run: Digest) -> Digest {
    let mut bytes = [0; 24];
    bytes[..8].copy_from_slice(&seed.to_le_bytes());
    bytes[8..].copy_from_slice(&run.0.to_le_bytes());
    Digest(xxh3_128(&bytes))
}
