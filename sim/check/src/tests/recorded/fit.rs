//! Says whether one result of a model fits that of its library.

use fencepost_world::judge::Level;

use crate::question::catalogue::drivers::{RecordedCase, RecordedMargin};

/// `try` calls a lock stuck after this time, and `check` after ten minutes.
const STUCK_MS: u64 = 60_000;

/// The worst fit of the parts of a result is that of the result.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Fit {
    BothHold,
    BothFail,
    NotJudged,
    /// Both are blocked for a time that only `try` calls stuck.
    StuckSooner,
    /// Both fail in different ways. That needs a reason.
    Differs,
    /// Only a difference of the library excuses this, which the lock report prints. Otherwise `try` has missed a failure.
    OnlyModelFails,
    /// No reason excuses this.
    ModelIsMilder,
}

/// The library's margin may lie `below` and `above` that of the model. A whole search of `try` goes up to `reach`.
#[derive(Clone, Copy)]
pub struct Tolerance {
    pub below: u64,
    pub above: u64,
    pub reach: u64,
}

/// `model` has the sizes that give two holders and that lose data.
pub fn of_margin(model: [Option<u64>; 2], real: &RecordedMargin, tolerance: Tolerance) -> Fit {
    let has_failed = real.two_holders_ms.or(real.lost_data_ms).is_some();
    let fit = |model, size| match (model, size) {
        (Some(model), Some(size)) if model > size + tolerance.below => Fit::ModelIsMilder,
        (None, Some(_)) => Fit::ModelIsMilder,
        (Some(model), Some(size)) if size <= model + tolerance.above => Fit::BothFail,
        (Some(_), Some(_)) => Fit::Differs,
        (Some(model), None) if real.tried_up_to_ms >= u64::max(model, 1) => {
            if has_failed {
                Fit::Differs
            } else {
                Fit::OnlyModelFails
            }
        }
        (None, None) if real.tried_up_to_ms >= tolerance.reach => Fit::BothHold,
        (_, None) => Fit::NotJudged,
    };
    fit(model[0], real.two_holders_ms).max(fit(model[1], real.lost_data_ms))
}

pub fn of_case(model: Level, blocked_ms: u64, real: &RecordedCase) -> Fit {
    // `try` cannot know whether a program asks again after an error, so it does not call such copies stuck.
    let may_be_stuck = real.stays_blocked && real.blocked_ms >= STUCK_MS;
    match level(&real.level) {
        Level::NotJudged => Fit::NotJudged,
        Level::Holds if model == Level::Holds => Fit::BothHold,
        level if level == model => Fit::BothFail,
        Level::GetsStuck if model == Level::Holds && real.blocked_ms <= blocked_ms => {
            Fit::StuckSooner
        }
        level if level > model => Fit::ModelIsMilder,
        _ if model == Level::NotJudged || model == Level::GetsStuck && may_be_stuck => {
            Fit::NotJudged
        }
        Level::Holds => Fit::OnlyModelFails,
        _ => Fit::Differs,
    }
}

pub fn level(name: &str) -> Level {
    let all = [Level::Holds, Level::NotJudged, Level::Overlaps, Level::GetsStuck, Level::LosesData];
    all.into_iter().find(|it| it.as_str() == name).expect(name)
}

#[test]
fn a_margin_agrees_only_as_far_as_try_has_judged_it() {
    let tolerance = Tolerance { below: 600, above: 600, reach: 22_000 };
    let (none, four) = ([None, None], [Some(4_000); 2]);
    for (model, real, tried_up_to_ms, expected) in [
        (four, four, 22_000, Fit::BothFail),
        (none, none, 22_000, Fit::BothHold),
        (four, none, 2_000, Fit::NotJudged),
        (none, none, 2_000, Fit::NotJudged),
        ([Some(30_000); 2], none, 22_000, Fit::NotJudged),
        ([Some(4_000), None], [Some(4_000), None], 0, Fit::NotJudged),
        (four, [Some(4_601); 2], 22_000, Fit::Differs),
        (four, [Some(4_000), None], 22_000, Fit::Differs),
        (four, none, 22_000, Fit::OnlyModelFails),
        (four, [Some(3_399); 2], 22_000, Fit::ModelIsMilder),
        ([Some(4_000), None], four, 22_000, Fit::ModelIsMilder),
    ] {
        let [two_holders_ms, lost_data_ms] = real;
        let real =
            RecordedMargin { two_holders_ms, lost_data_ms, tried_up_to_ms, ..Default::default() };
        assert_eq!(of_margin(model, &real, tolerance), expected, "{model:?} {real:?}");
    }
}

#[test]
fn a_case_agrees_only_with_the_same_level() {
    for (model, real, stays_blocked, expected) in [
        ("holds", "holds", false, Fit::BothHold),
        ("overlaps", "overlaps", false, Fit::BothFail),
        ("not-judged", "not-judged", false, Fit::NotJudged),
        ("gets-stuck", "not-judged", true, Fit::NotJudged),
        ("gets-stuck", "overlaps", true, Fit::NotJudged),
        ("holds", "gets-stuck", false, Fit::StuckSooner),
        ("gets-stuck", "overlaps", false, Fit::Differs),
        ("loses-data", "holds", false, Fit::OnlyModelFails),
        ("overlaps", "loses-data", false, Fit::ModelIsMilder),
    ] {
        let real = RecordedCase {
            level: real.to_owned(),
            blocked_ms: STUCK_MS,
            stays_blocked,
            ..Default::default()
        };
        assert_eq!(of_case(level(model), STUCK_MS, &real), expected, "{model} {real:?}");
    }
}
