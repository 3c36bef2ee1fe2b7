//! The entries of the catalogue behave as the real libraries do.

use super::*;

fn case_level(lock: &str, settings: &str, case: &str) -> Level {
    level(&answered(lock, "", settings, "").cases, case)
}

/// The settings of the change that a check offers under this name.
fn offered(lock: &str, settings: &str, change: &str) -> Option<String> {
    let all = cures(&question(lock, "", settings).unwrap());
    let cure = all.into_iter().find(|cure| cure.change.starts_with(change))?;
    Some(format!("{settings} {}", cure.settings.join(" ")))
}

/// Asserts that a case has this level, and that the named change makes it hold.
fn assert_cured(lock: &str, settings: &str, case: &str, failure: Level, change: &str) {
    assert_eq!(case_level(lock, settings, case), failure, "{lock} {settings}");
    let cured = offered(lock, settings, change).expect(change);
    assert_eq!(case_level(lock, &cured, case), Level::Holds, "{lock} {cured}");
}

#[test]
#[cfg_attr(not(long_tests), ignore = "second tier")]
fn django_pglock_runs_its_block_after_a_time_out_unless_it_raises() {
    for limit in ["backend.lock_timeout=1s", "timeout=1", "timeout=0"] {
        let settings = format!("{limit} work=2s");
        assert_cured("django-pglock", &settings, "no-fault", Level::LosesData, "side_effect");
    }
}
