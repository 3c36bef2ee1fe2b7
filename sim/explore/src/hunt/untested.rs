//! The verdict of a hunt that found nothing, and could not have found a failure.

use fencepost_scenario::evidence::Evidence;
pub use fencepost_scenario::evidence::Untested;
use fencepost_world::judge::Level;

use super::report::HuntReport;

impl HuntReport {
    /// Returns the reason why this hunt says little about the lock. Returns `None` if the hunt found
    /// something, if its runs could have shown a failure, or if no seed has run.
    ///
    /// ```
    /// use fencepost_explore::hunt::{Hunt, Untested};
    /// use fencepost_scenario::scenario::{FaultKind, Scenario};
    ///
    /// let sale = Scenario::default();
    /// let calm = Hunt::new(sale.clone(), 0..5).run()?;
    /// assert_eq!(calm.untested(), Some(Untested::NoFaultTried));
    /// let disturbed = Hunt::new(sale.under(&[FaultKind::Delay], 3), 0..5).run()?;
    /// assert_eq!(disturbed.untested(), None);
    /// # Ok::<(), fencepost_explore::hunt::HuntError>(())
    /// ```
    pub fn untested(&self) -> Option<Untested> {
        let uncounted =
            Evidence { untested: Some(Untested::SalesNotCounted), ..Evidence::default() };
        let judgement = self.evidence.unwrap_or(uncounted).judge(self.has_findings());
        judgement.untested().filter(|_| self.seeds > 0)
    }

    /// Returns why a hunt that has found only overlaps has not tested each setting of its scenario.
    pub fn untested_setting(&self) -> Option<Untested> {
        let is_never_full = self.evidence?.untested == Some(Untested::MemoryNeverFull);
        let reason = match self.warnings.is_empty() {
            true => is_never_full.then_some(Untested::MemoryNeverFull),
            false => Some(Untested::IneffectiveSetting),
        };
        reason.filter(|_| self.level() == Level::Overlaps)
    }
}

#[cfg(test)]
mod tests {
    use fencepost_scenario::scenario::{FaultKind, Recipe, Scenario};
    use fencepost_world::judge::ViolationKind::TwoHolders;

    use super::super::{Hunt, TextOptions, json, text};
    use super::*;

    fn hunted(scenario: Scenario) -> (HuntReport, String, serde_json::Value) {
        let report = Hunt::new(scenario, 0..20).run().unwrap();
        let mut object = Vec::new();
        json(&report, None, &mut object).unwrap();
        let page = text(&report, &TextOptions::default());
        (report, page, serde_json::from_slice(&object).unwrap())
    }

    #[test]
    fn a_hunt_without_faults_names_the_lines_that_add_some() {
        let (report, page, object) = hunted(Scenario::default());
        assert!(page.contains("\nresult    no fault was tried\n"), "{page}");
        insta::assert_snapshot!(page);
        assert_eq!(object["untested"], "no-fault-tried");
        assert!(report.is_as_expected());
        let lines = page.lines().skip_while(|line| !line.contains("[random_faults]")).take(2);
        let lines: Vec<&str> = lines.collect();
        let with_them = format!("{}\n{}", Scenario::default().to_toml(), lines.join("\n"));
        let scenario = Scenario::from_toml("sale.toml", &with_them).unwrap();
        let (report, page, object) = hunted(scenario);
        assert_eq!((report.untested(), object.get("untested")), (None, None), "{page}");
    }

    #[test]
    fn faults_without_an_effect_are_named() {
        let idle = Scenario::default().under(&[FaultKind::SlowDisk, FaultKind::Failover], 2);
        let (_, page, object) = hunted(idle);
        assert!(
            page.contains("\nresult    no fault had an effect: slow-disk, failover\n"),
            "{page}"
        );
        assert_eq!(object["untested"], "no-fault-fired");
    }

    #[test]
    fn runs_without_a_rival_or_an_end_of_their_pause_are_not_accepted() {
        let toml = fencepost_scenario::corpus::find("paused-holder").unwrap().toml;
        let sale = Scenario::from_toml("sale", toml).unwrap().but(|s| s.expect = None);
        let (_, _, object) = hunted(sale.clone().but(|s| s.shop.buyers = 1));
        assert_eq!(object["untested"], "no-rival");
        let (report, page, _) = hunted(sale.but(|s| s.faults[0].length = Some(s.duration)));
        assert!(page.contains("result    the time ended before a late write"), "{page}");
        assert!(!report.overlaps_at_most());
    }

    #[test]
    fn runs_that_end_before_a_deadlock_counts_are_not_judged() {
        let toml = "title = 'Two'\nduration = '20s'\nbackend.kind = 'redis'\nlock.recipe = 'redisson'\n\
                    shop.second_lock = 'opposite-order'\nshop.stock = 1000\nlock.watchdog_timeout = '10s'";
        let two = Scenario::from_toml("two", toml).unwrap().under(&[FaultKind::Delay], 1);
        assert_eq!(hunted(two).0.level(), fencepost_world::judge::Level::NotJudged);
    }

    #[test]
    fn a_finding_without_faults_is_a_finding() {
        let race = Scenario::default().but(|s| (s.lock, s.backend) = (Recipe::None, None));
        let (report, page, object) = hunted(race);
        assert!(report.has_findings() && page.contains("\nresult    found: "), "{page}");
        assert_eq!(object.get("untested"), None);
    }

    #[test]
    fn an_expected_violation_that_no_fault_could_cause_is_still_missing() {
        let expecting = Scenario::default().but(|s| s.expect = Some([TwoHolders].into()));
        let (report, page, _) = hunted(expecting);
        assert!(
            page.contains("result    no fault was tried, but expected: two-holders\n"),
            "{page}"
        );
        assert!(!report.is_as_expected());
    }
}
