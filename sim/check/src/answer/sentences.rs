//! Answers the question in two sentences.

use fencepost_search::table::NO_FAULT;
pub use fencepost_search::words::clause;
use fencepost_world::judge::Level;

use super::report::CheckReport;
use crate::search::margin::Margin;
use fencepost_subject::times::about;

/// Returns a level as the rest of a sentence about a lock.
pub const fn in_words(level: Level) -> &'static str {
    match level {
        Level::Holds => "holds",
        Level::NotJudged => "was not judged",
        Level::Overlaps => "can let two clients act at once",
        Level::GetsStuck => "can get stuck",
        _ => "can lose data",
    }
}

impl CheckReport {
    /// Answers the question in one or two sentences.
    pub fn answer(&self) -> String {
        let calm = self.cases.iter().filter(|it| it.name == NO_FAULT.name);
        if let Some(calm) = calm.max_by_key(|it| it.level).filter(|it| it.level > Level::NotJudged)
        {
            let cause = calm.cause.as_deref().unwrap_or_default();
            return format!("Not safe without any fault: {cause}. That {}.", calm.sentence.1);
        }
        let within =
            if self.assumed != crate::Assumed::default() { " within your limits" } else { "" };
        let first = match self.level {
            Level::Holds => {
                format!("The {} holds{within}: no run shows a violation.", self.lock.noun())
            }
            Level::NotJudged => return format!("Not judged: {}.", self.why_not_judged()),
            Level::Overlaps => {
                format!("No data is lost{within}, but {}.", self.causes(Level::Overlaps))
            }
            level => format!("Not safe{within}: {}.", self.causes(level)),
        };
        [first]
            .into_iter()
            .chain(self.room().or_else(|| self.lesser()))
            .collect::<Vec<_>>()
            .join(" ")
    }

    /// Returns what leads to a level, as the two halves of sentences.
    fn sentences(&self, level: Level) -> Vec<(String, &'static str)> {
        let mut margins: Vec<&Margin> =
            self.margins.iter().filter(|it| it.level == level).collect();
        // Keep the hold that breaks sooner.
        margins.retain(|it| {
            let same =
                self.margins.iter().filter(|other| other.fault == it.fault && other.level == level);
            same.min_by_key(|it| it.breaks_from()).is_some_and(|least| least.hold_ms == it.hold_ms)
        });
        let margins = margins.into_iter().filter_map(|it| it.sentence.clone());
        let cases = self.cases.iter().filter(|it| it.level == level);
        let mut all: Vec<_> =
            margins.chain(cases.map(|it| (it.sentence.0.to_owned(), it.sentence.1))).collect();
        let random = self.random.found.iter().find(|it| it.level == level);
        all.extend(random.map(|it| ("a run with random faults".to_owned(), it.result)));
        all.dedup();
        all
    }

    /// Returns a clause such as `a process pause of 20 s or a crashed server loses data`.
    fn causes(&self, level: Level) -> String {
        clause(self.sentences(level))
            .unwrap_or_else(|| format!("some random faults break the {}", self.lock.noun()))
    }

    /// Returns the cause of the first group that has the lock's level.
    pub(crate) fn worst_cause(&self) -> Option<&str> {
        self.groups.iter().find(|it| it.level == self.level)?.cause.as_deref()
    }

    /// Names the user's limit that is nearest to its margin.
    pub(crate) fn room(&self) -> Option<String> {
        let held = self.margins.iter().filter(|it| it.level == Level::Holds);
        let held = held.filter_map(|it| Some((it.fault, it.assumed_ms?, it.breaks_from()?)));
        let is_held =
            |fault| self.margins.iter().all(|it| it.fault != fault || it.level == Level::Holds);
        let (fault, assumed, breaks) = held
            .filter(|it| is_held(it.0) && it.1 > 0)
            .min_by_key(|(_, assumed, breaks)| breaks.saturating_sub(*assumed))?;
        let is_timeout = self
            .margins
            .iter()
            .any(|it| it.fault == fault && it.is_store_timeout && it.breaks_from() == Some(breaks));
        let fault = match fault {
            "clock" => "clock step".to_owned(),
            "cut" => "partition".to_owned(),
            name => name.replace('-', " "),
        };
        Some(format!(
            "A {fault} breaks the {} from {}{}, and your limit is {}.",
            self.lock.noun(),
            about(breaks),
            if is_timeout { " (the store's time-out)" } else { "" },
            about(assumed)
        ))
    }

    /// Names the next lower level that any fault leads to.
    fn lesser(&self) -> Option<String> {
        let is_lesser = |level: &Level| *level < self.level && !self.sentences(*level).is_empty();
        let level = [Level::GetsStuck, Level::Overlaps].into_iter().find(is_lesser)?;
        Some(format!("Also, {}.", self.causes(level)))
    }

    pub(crate) fn why_not_judged(&self) -> String {
        let case = self.cases.iter().find(|it| it.level == Level::NotJudged);
        let left_out =
            || self.search.left_out.first().map(|first| format!("the search has left out {first}"));
        let case = || case.and_then(|it| it.cause.clone());
        self.failure.clone().or_else(left_out).or_else(case).unwrap_or_default()
    }
}
