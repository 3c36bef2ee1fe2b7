//! Lets two copies send one statement at the same time, again and again.
//!
//! A race inside a server may do harm at only one order, such as the last piece or the last coupon.
//! No message shows which one that is.
//! So all orders of a run come in pairs, and a second run begins one order later.
//!
//! One run pairs the orders 1 and 2, then 3 and 4. The other pairs 2 and 3, then 4 and 5. No
//! attempt aims at a race of three copies, or of two different statements.

use std::time::Duration;

use fencepost_product::{Act, Row};
use fencepost_protocols::Purpose;
use fencepost_search::table::PAUSE;

use crate::plan::{Attempt, Baseline, Pairs, Until};

/// Each statement outside of a hold races once, since any statement may write.
/// A write also races in all orders.
pub fn attempts(row: &Row, size: Duration, baseline: &Baseline) -> Vec<Attempt> {
    let pause = Row { act: Act::Pause, in_words: PAUSE.in_words, ..*row };
    let mut all = Vec::new();
    for moment in baseline.moments.iter().filter(|it| it.can_race()) {
        let once =
            Attempt { until: Until::RivalSendsIt, ..Attempt::new(&pause, Some(size), moment) };
        // Two writes make only one pair, which `once` covers.
        if moment.count > 2 && moment.kind.request.purpose() == Some(Purpose::Write) {
            all.extend([0, 1].map(|skips| Attempt {
                moment: moment.at_first_step(),
                pairs: Some(Pairs { skips, count: moment.count.div_ceil(2) }),
                ..once.clone()
            }));
        }
        all.push(once);
    }
    all
}
