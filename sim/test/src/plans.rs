//! Keeps the plans of a test's failures beside its file: `tests/shop.rs` has `tests/fencepost-plans/shop.TEST.1.json`.

use std::path::{Path, PathBuf};
use std::{env, fs, process};

use crate::program::Answer;

pub struct Plans {
    folder: PathBuf,
    /// The name of a file up to its number.
    prefix: String,
}

impl Plans {
    /// `source` is a path from the root of the workspace, and cargo runs a test in the folder of its package.
    pub fn of(source: &str, test: &str) -> Self {
        let package = env::var_os("CARGO_MANIFEST_DIR")
            .map(PathBuf::from)
            .or_else(|| env::current_dir().ok())
            .unwrap_or_default();
        let mut places = package.ancestors().map(|it| it.join(source));
        let source = places.find(|it| it.is_file()).unwrap_or_else(|| source.into());
        // Windows could not check out a name with a colon.
        let prefix = format!(
            "{}.{}.",
            source.file_stem().unwrap_or_default().display(),
            test.replace("::", ".")
        );
        Self { folder: source.with_file_name("fencepost-plans"), prefix }
    }

    /// Returns the newest one first.
    pub fn saved(&self) -> Vec<PathBuf> {
        self.numbers().into_iter().rev().map(|it| self.file(it)).collect()
    }

    /// Gives a search a file for its plan, and returns where the plan of a failure is. A pass leaves the sources alone.
    pub fn with_new_file(
        &self,
        search: impl FnOnce(&Path) -> Result<Answer, String>,
    ) -> Result<(Answer, PathBuf), String> {
        let draft =
            env::temp_dir().join(format!("fencepost-{}-{}json", process::id(), self.prefix));
        let (answer, plan) = (
            search(&draft)?,
            self.file(self.numbers().last().map_or(1, |it| it.saturating_add(1))),
        );
        let keep = || {
            fs::create_dir_all(&self.folder)
                .and_then(|()| fs::copy(&draft, &plan))
                .and_then(|_| fs::remove_file(&draft))
        };
        // In a checkout that is read-only, the plan stays where it is.
        let is_kept = matches!(answer, Answer::Failed(_)) && keep().is_ok();
        Ok((answer, if is_kept { plan } else { draft }))
    }

    fn numbers(&self) -> Vec<u32> {
        let files = fs::read_dir(&self.folder).into_iter().flatten().flatten();
        let number = |it: fs::DirEntry| {
            it.file_name().to_str()?.strip_prefix(&self.prefix)?.strip_suffix(".json")?.parse().ok()
        };
        let mut all = Vec::from_iter(files.filter_map(number));
        all.sort_unstable();
        all
    }

    fn file(&self, number: u32) -> PathBuf {
        self.folder.join(format!("{}{number}.json", self.prefix))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_new_failure_keeps_the_plans_of_earlier_ones() {
        let folder = env::temp_dir().join(format!("fencepost-plans-{}", process::id()));
        let plans = |test| Plans::of(folder.join("shop.rs").to_str().unwrap(), test);
        plans("a").with_new_file(|_| Ok(Answer::Passed(String::new()))).unwrap();
        assert!(!folder.exists());
        for (test, text) in [("a", "first"), ("a::b", "other"), ("a", "second")] {
            let fails = |file: &Path| {
                Ok(fs::write(file, text).map(|()| Answer::Failed(String::new())).unwrap())
            };
            plans(test).with_new_file(fails).unwrap();
        }
        let texts = plans("a").saved().into_iter().map(|it| fs::read_to_string(it).unwrap());
        assert_eq!(Vec::from_iter(texts), ["second", "first"]);
        fs::remove_dir_all(folder).unwrap();
    }
}
