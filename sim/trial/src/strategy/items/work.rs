//! Finds the work on an item whose lock is given back under another name, such as the token of its holder.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::ptr;

use fencepost_search::Phase;

use crate::step::Step;

/// The work on an item begins within so many requests of its copy.
const MOST_REQUESTS: usize = 16;

/// Returns the write after the take `first` that goes with this item, and with no other one.
pub fn work_after(first: &Step, item: &str, steps: &[Step]) -> Option<String> {
    let sent = || steps.iter().filter(|it| it.kind.phase == Phase::Sent);
    let later = sent().filter(|it| it.copy == first.copy && ptr::from_ref(*it) > first);
    let later = later.take(MOST_REQUESTS).filter(|it| it.kind.request != first.kind.request);
    // The threads of a copy mix their requests, so not each of them has to agree.
    let percent = |example: &Step, work: &str| {
        let (mut at_item, mut both, mut either) = (BTreeSet::new(), 0, 0);
        for step in sent() {
            if step.kind.request == first.kind.request {
                at_item.remove(&step.copy);
                at_item.extend(step.writes_item(item).then_some(step.copy));
            } else if step.kind.request == example.kind.request {
                let (is_at_item, is_work) = (at_item.contains(&step.copy), step.writes_item(work));
                both += usize::from(is_at_item && is_work);
                either += usize::from(is_at_item || is_work);
            }
        }
        100 * both / either.max(1)
    };
    let all = later.flat_map(|step| step.written_items().into_iter().map(move |it| (step, it)));
    let all = all.map(|(step, work)| (percent(step, &work), work));
    all.filter(|it| it.0 > 50).min_by_key(|it| Reverse(it.0)).map(|it| it.1)
}
