//! Says what still loses data if the user takes a longer lease in the place of a token.

use fencepost_search::table::{CUT, NO_FAULT, PAUSE};
use fencepost_search::{Depth, Hint, Memory};
use fencepost_world::judge::Level;

use crate::answer::report::CheckReport;
use crate::fix::cure::Cure;
use crate::search::findings::{Findings, Search};
use crate::search::margin::{Margin, SizedFault};
use crate::{Assumed, Check};
use fencepost_subject::runner::Watch;
use fencepost_subject::times::{about, millis};

impl Check {
    pub(super) fn under_longer_lease(
        &self,
        lease: &Cure,
        report: &CheckReport,
        memory: &Memory,
        watch: &Watch,
    ) -> Option<String> {
        let search = |assumed: &Assumed, depth, hints: &[Vec<Hint>]| {
            let mut search = Search::new(&lease.question, assumed, Some(0..0), depth, watch);
            (search.hints, search.seeks_lost_lock, search.tries_long_work) = (hints, false, false);
            (search.memory, search.ends_above) = (Some(memory), Some(Level::GetsStuck));
            search.run(watch)
        };
        // A case needs the faults that come with it. The other faults matter only as parts of the sum of the user's limits.
        let is_needed = |name: &str| {
            let mut lost = report.cases.iter().filter(|it| it.level == Level::LosesData);
            // A lock that loses data without a fault has met no other case.
            [SizedFault::Pause, SizedFault::Cut].map(SizedFault::as_str).contains(&name)
                || lost.any(|it| it.name.starts_with(name) || it.name == NO_FAULT.name)
                || !self.assumed.sum().is_zero()
        };
        let found = search(&self.assumed.only(is_needed), Depth::Short, &report.hints);
        let sized = |it: &Margin| {
            let row = [PAUSE, CUT].into_iter().find(|row| row.name == it.fault)?;
            Some((it.lost_data_ms.filter(|size| *size > 0)?, row.name, row.in_words))
        };
        let least = |found: &Findings| found.margins.iter().filter_map(sized).min();
        let margin = least(&found).map(|short @ (_, name, fault)| {
            let limit = self.assumed.for_search().of(name).map(millis);
            let beyond =
                |size| if limit.is_some_and(|it| it < size) { " (above your limit)" } else { "" };
            // Readers take a bare size for a margin, so it needs the whole search.
            let whole = least(&search(&self.assumed.only(|it| it == name), Depth::Whole, &[]));
            let size = whole.unwrap_or(short).min(short).0;
            format!("{fault} {}{}", about(size), beyond(size))
        });
        let case = found.cases.iter().find(|it| it.level == Level::LosesData);
        let faults =
            Vec::from_iter(margin.into_iter().chain(case.map(|it| it.sentence.0.to_owned())));
        (!faults.is_empty()).then(|| {
            format!("{}. Then {} still loses data", lease.instruction, faults.join(" or "))
        })
    }
}
