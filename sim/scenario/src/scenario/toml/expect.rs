//! `[expect]`: the violations that a run must show.

use std::collections::BTreeSet;

use fencepost_faults::show;
use fencepost_faults::toml::{AllOf, Keys, Row, Table, Value, written};

use crate::judge::{Invariant, ViolationKind};
use crate::scenario::Scenario;

/// The kinds of violations. A run may be expected to break the `invariants` too.
fn expect(keys: &mut Keys<'_, '_>, kinds: &mut Vec<ViolationKind>, invariants: &[Invariant]) {
    let all = ViolationKind::BUILT_IN.iter().copied();
    let all = all.chain(invariants.iter().map(Invariant::kind));
    let all = all.map(|kind| (kind.as_str(), kind)).collect();
    let meaning = "the kinds of violations that a run has to show, and no others";
    let example = "violations = [\"oversell\"], or [] for none";
    keys.required("violations", meaning, AllOf("kind of violation", all), kinds, example);
}

pub(super) fn read_expect<'a>(
    mut table: Table<'a>,
    invariants: &[Invariant],
) -> Option<(Value<'a>, BTreeSet<ViolationKind>)> {
    let mut kinds = Vec::new();
    let mut keys = Keys::reading(&mut table);
    expect(&mut keys, &mut kinds, invariants);
    let is_read = !keys.has_refused_any();
    let value = table.get("violations");
    table.finish();
    Some((value.filter(|_| is_read)?, kinds.into_iter().collect()))
}

/// Refuses an expected violation that the run is too short to show.
pub(super) fn check_in_time(
    value: &Value<'_>,
    kinds: &BTreeSet<ViolationKind>,
    scenario: &Scenario,
) {
    let bound = scenario.judge_settings().stuck_after;
    if kinds.iter().any(|kind| kind.row().is_late) && bound >= scenario.duration {
        let (bound, duration) = (show(bound), show(scenario.duration));
        value.problem(
            format!("a lock counts as stuck after {bound}, but `duration` is {duration}"),
            format!("expected a run of more than {bound}"),
            Some(
                "lengthen `duration`, shorten the lock's `ttl`, or set [judge] stuck_after".into(),
            ),
        );
    }
    let job = kinds.iter().find(|kind| kind.row().needs_jobs);
    if let Some(kind) = job.filter(|_| scenario.shop.lock_use.job.is_none()) {
        let message = format!("`{kind}` needs a schedule");
        value.problem(message, "expected a section [job] with `every`", None);
    }
    if kinds.contains(&ViolationKind::TornRead) && !scenario.has_readers() {
        let message = "`torn-read` needs buyers that only read".to_owned();
        value.problem(message, "expected `readers` in [shop]".to_owned(), None);
    }
    if kinds.contains(&ViolationKind::LongWait) {
        let duration = show(scenario.duration);
        let (message, label) = match scenario.max_wait {
            None => (
                "`long-wait` needs a bound".to_owned(),
                "expected a section [judge] with `max_wait`".to_owned(),
            ),
            Some(bound) if bound >= scenario.duration => (
                format!("`max_wait` is {}, but `duration` is {duration}", show(bound)),
                format!("expected a `max_wait` of less than {duration}"),
            ),
            Some(_) => return,
        };
        value.problem(message, label, None);
    }
}

pub(super) fn rows(kinds: &BTreeSet<ViolationKind>, invariants: &[Invariant]) -> Vec<Row> {
    Row::list(|keys| expect(keys, &mut kinds.iter().copied().collect(), invariants))
}

pub(super) fn write_expect(kinds: &BTreeSet<ViolationKind>, invariants: &[Invariant]) -> String {
    format!("\n[expect]\n{}", written(&rows(kinds, invariants), &[]))
}
