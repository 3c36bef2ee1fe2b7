//! `[expect]`: the violations that a run must show, or must not show.

use std::collections::BTreeSet;

use fencepost_faults::show;
use fencepost_faults::toml::{AllOf, Keys, Maybe, Row, Table, Value, written};

use crate::judge::{Invariant, ViolationKind};
use crate::scenario::Scenario;

/// The section as its keys have it. It needs exactly one of them.
#[derive(Default)]
pub(super) struct Expect {
    violations: Option<Vec<ViolationKind>>,
    never: Option<Vec<ViolationKind>>,
}

impl Expect {
    /// A run may be expected to break the `invariants` too.
    fn keys(&mut self, keys: &mut Keys<'_, '_>, invariants: &[Invariant]) {
        let kinds = || {
            let all = ViolationKind::BUILT_IN.iter().copied();
            let all = all.chain(invariants.iter().map(Invariant::kind));
            Maybe(AllOf("kind of violation", all.map(|kind| (kind.as_str(), kind)).collect()))
        };
        let meaning = "the kinds of violations that a run has to show, and no others";
        keys.key("violations", meaning, kinds(), &mut self.violations);
        let meaning = "in place of `violations`: a run fails if it shows one of these kinds, or one that is worse than an overlap";
        keys.key("never", meaning, kinds(), &mut self.never);
    }

    /// Gives a scenario this expectation. `value` is that of its key.
    pub(super) fn apply(self, value: &Value<'_>, scenario: Scenario) -> Scenario {
        let is_never = self.never.is_some();
        let kinds = BTreeSet::from_iter(self.never.or(self.violations).unwrap_or_default());
        check_in_time(value, &kinds, &scenario);
        match is_never {
            true => scenario.with_never(kinds),
            false => Scenario { expect: Some(kinds), never: BTreeSet::new(), ..scenario },
        }
    }
}

pub(super) fn read_expect<'a>(
    mut table: Table<'a>,
    invariants: &[Invariant],
) -> Option<(Value<'a>, Expect)> {
    let mut expect = Expect::default();
    let mut keys = Keys::reading(&mut table);
    expect.keys(&mut keys, invariants);
    let is_read = !keys.has_refused_any();
    let value = match table.get("never") {
        None => table.required("violations", "violations = [\"oversell\"], or [] for none"),
        Some(never) if table.get("violations").is_some() => {
            let message = "[expect] has both `violations` and `never`".to_owned();
            never.problem(message, "remove this or `violations`", None);
            None
        }
        never => never,
    };
    table.finish();
    Some((value.filter(|_| is_read)?, expect))
}

/// Refuses an expected violation that the run is too short to show.
fn check_in_time(value: &Value<'_>, kinds: &BTreeSet<ViolationKind>, scenario: &Scenario) {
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

pub(super) fn rows() -> Vec<Row> {
    Row::list(|keys| Expect::default().keys(keys, &[]))
}

pub(super) fn write_expect(scenario: &Scenario) -> String {
    let Some(kinds) = &scenario.expect else { return String::new() };
    let never = Some(Vec::from_iter(scenario.never())).filter(|it| !it.is_empty());
    let violations = never.is_none().then(|| kinds.iter().copied().collect());
    let mut expect = Expect { violations, never };
    let rows = Row::list(|keys| expect.keys(keys, &scenario.invariants));
    format!("\n[expect]\n{}", written(&rows, &[]))
}
