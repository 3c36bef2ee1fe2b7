//! Compares the identity of two reports. Only reports of the same hunt may be counted together.

use std::fmt;
use std::ops::Range;

use fencepost_scenario::scenario::Scenario;
use fencepost_scenario::seeds::show_range;
use fencepost_world::Digest;
use xxhash_rust::xxh3::Xxh3;

use super::report::HuntReport;

/// Returns the digest of a scenario's file. The file is written anew, so comments and the order of keys do not count.
/// Neither do the scenario's descriptions and its seed, which a hunt does not use.
pub(super) fn scenario_digest(scenario: &Scenario) -> Digest {
    let plain = scenario.clone().but(|s| {
        s.explain.clear();
        s.cures.clear();
        s.seed = 0;
        s.tasks.clear();
    });
    let mut hasher = Xxh3::new();
    hasher.update(plain.to_toml().as_bytes());
    Digest(hasher.digest128())
}

/// A property in which two hunts differ.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Difference {
    /// The name of the property.
    pub what: &'static str,
    /// The property of the first hunt.
    pub one: String,
    /// The property of the second hunt.
    pub other: String,
}

impl fmt::Display for Difference {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}, not {}", self.what, self.one, self.other)
    }
}

impl HuntReport {
    /// Returns the differences between this hunt and another. The list is empty if both reports are
    /// of the same hunt. It does not matter which part of the hunt each report covers.
    pub fn differences(&self, other: &Self) -> Vec<Difference> {
        let (one, another) = (self.identity(), other.identity());
        differing(one, another)
    }

    /// Returns the differences between this part of a hunt and another. If there are none, one
    /// report can continue where the other ends.
    pub fn differences_of_part(&self, other: &Self) -> Vec<Difference> {
        let shard = |report: &Self| {
            let part = report.part.as_ref();
            ("shard", part.map_or_else(|| "none".to_owned(), |part| part.shard.to_string()))
        };
        let mut differences = self.differences(other);
        differences.extend(differing([shard(self)], [shard(other)]));
        differences
    }

    /// Returns the properties that identify the hunt, as texts.
    fn identity(&self) -> [(&'static str, String); 5] {
        let ending = if self.stop_at_first { "at the first finding" } else { "at the last seed" };
        let stories = self.stories.as_ref().map_or_else(
            || "none".to_owned(),
            |stories| format!("of {} seeds of each kind", stories.sample),
        );
        let build = self.build.clone().unwrap_or_else(|| "unnamed".to_owned());
        [
            ("scenario", format!("`{}` (digest {})", self.scenario, self.scenario_digest)),
            ("seeds", show_range(self.whole())),
            ("end", ending.to_owned()),
            ("causes", stories),
            ("build", build),
        ]
    }

    /// Returns the seeds of the whole hunt, also if this report covers only a part of it.
    pub fn whole(&self) -> &Range<u64> {
        self.part.as_ref().map_or(&self.asked, |part| &part.of)
    }
}

pub(super) fn join<T: fmt::Display>(items: &[T], between: &str) -> String {
    items.iter().map(T::to_string).collect::<Vec<_>>().join(between)
}

fn differing<const N: usize>(
    one: [(&'static str, String); N],
    other: [(&'static str, String); N],
) -> Vec<Difference> {
    let pairs = one.into_iter().zip(other);
    let pairs = pairs.map(|((what, one), (_, other))| Difference { what, one, other });
    pairs.filter(|difference| difference.one != difference.other).collect()
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    #[test]
    fn what_a_scenario_does_counts_and_what_it_says_of_itself_does_not() {
        let digest = |change: fn(&mut Scenario)| scenario_digest(&Scenario::default().but(change));
        let plain = digest(|_| ());
        assert_eq!(plain, digest(|s| s.explain = "At length.".to_owned()));
        assert_eq!(plain, digest(|s| s.cures = vec!["race".to_owned()]));
        assert_eq!(plain, digest(|s| s.seed = 7));
        assert_ne!(plain, digest(|s| s.title = "Another".to_owned()));
        assert_ne!(plain, digest(|s| s.duration = Duration::from_secs(61)));
        assert_ne!(plain, digest(|s| s.shop.stock = 2));
        assert_ne!(plain, digest(|s| s.expect = Some([].into())));
    }
}
