//! `[judge]`: settings of the judge.

use fencepost_faults::toml::{Keys, Maybe, Row, Switch, Table, Time, written};

use crate::keys::MILLISECOND;
use crate::scenario::Scenario;

fn judge(keys: &mut Keys<'_, '_>, it: &mut Scenario) {
    let stuck = "how long a client may wait for a free lock until the lock counts as stuck; without this \
                 key, it depends on the lease";
    keys.key("stuck_after", stuck, Maybe(Time::from(MILLISECOND)), &mut it.stuck_after);
    let wait =
        "how long a client may wait for the lock; a longer wait is the violation `long-wait`";
    keys.key("max_wait", wait, Maybe(Time::from(MILLISECOND)), &mut it.max_wait);
    let lost = "whether a holder that loses its lock is the violation `lost-lock`, also if `[expect]` does not name it";
    keys.key("lost_lock", lost, Switch, &mut it.judges_lost_lock);
    let unsold =
        "the same for `undersell`: an item that has no order, and that Redis no longer offers";
    keys.key("undersell", unsold, Switch, &mut it.judges_undersell);
}

pub(super) fn read_judge(root: &mut Table<'_>, it: &mut Scenario) {
    if let Some(mut table) = root.section("judge") {
        judge(&mut Keys::reading(&mut table), it);
        table.finish();
    }
}

pub(super) fn rows(it: &Scenario) -> Vec<Row> {
    Row::list(|keys| judge(keys, &mut it.clone()))
}

pub(super) fn write_judge(it: &Scenario) -> String {
    match written(&rows(it), &rows(&Scenario::default())) {
        none if none.is_empty() => none,
        keys => format!("\n[judge]\n{keys}"),
    }
}
