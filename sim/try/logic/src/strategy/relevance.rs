//! Says at which moments a fault can do something that it cannot do at their neighbours.
//!
//! For example, a cut meets an `UPDATE` twice: on its way, and at its answer. It meets a plain
//! `SELECT` only at its answer, since a read changes nothing. These rules rely on the purpose of a
//! statement. They leave out too much for a write that passes for a read.

use fencepost_product::{Act, Row, Target};
use fencepost_protocols::Purpose;
use fencepost_search::{self as search, Phase, State};

use crate::plan::{Baseline, Moment};

/// Returns the moments at which a row can do something new.
pub fn moments_of<'b>(baseline: &'b Baseline, row: &'b Row) -> impl Iterator<Item = &'b Moment> {
    baseline.moments.iter().filter(|it| matters(it, row, baseline))
}

/// A holder that stops when it notices its loss does harm only near the end of its work.
/// So a fault that has lost no data also meets the renewals before the last one.
pub fn other_renewals_of<'b>(
    baseline: &'b Baseline,
    row: &'b Row,
) -> impl Iterator<Item = &'b Moment> {
    baseline.other_renewals.iter().filter(|it| matters(it, row, baseline))
}

/// A program has many statements, so each meets only the faults that its neighbours cannot stand
/// for.
fn statement_matters(moment: &Moment, row: &Row, purpose: Purpose) -> bool {
    let phase = moment.kind.phase;
    match row.act {
        _ if moment.is_of_start => row.act == Act::Reset,
        _ if moment.is_before_last_write() => row.act == Act::Pause,
        _ if row.target == Target::Waiter || search::is_of_clock(row.act) => false,
        Act::Pause => {
            phase == Phase::BeforeSending || phase == Phase::Coming && purpose == Purpose::Lock
        }
        _ if purpose == Purpose::Session => false,
        Act::LateWrite => phase == Phase::BeforeSending && moment.changes_data(),
        Act::Kill | Act::PowerLoss if row.target == Target::Client => {
            phase == Phase::Coming && purpose != Purpose::Read
        }
        // A read does nothing, so it is the same whether it is lost or its answer.
        _ => phase == Phase::Coming || phase == Phase::Sent && purpose != Purpose::Read,
    }
}

fn matters(moment: &Moment, row: &Row, baseline: &Baseline) -> bool {
    match moment.kind.request.purpose() {
        // No network lies between a copy and its files.
        _ if moment.kind.request.is_of_file => {
            moment.kind.phase == Phase::BeforeSending && stops_copy(row)
        }
        None | Some(Purpose::Unknown | Purpose::Renewal) => step_matters(moment, row, baseline),
        Some(purpose) => statement_matters(moment, row, purpose),
    }
}

fn stops_copy(row: &Row) -> bool {
    row.target == Target::Client && matches!(row.act, Act::Pause | Act::Kill)
}

/// Decides for a line, a renewal, or a request without a known purpose.
fn step_matters(moment: &Moment, row: &Row, baseline: &Baseline) -> bool {
    let is_of_clock = search::is_of_clock(row.act);
    let stops_copy = stops_copy(row);
    match moment.kind.phase {
        _ if moment.is_before_keepalive || moment.unread_answers > 0 => {
            row.act == Act::Cut && row.target == Target::Client
        }
        // No copy has read its clock before it starts.
        _ if matches!(row.act, Act::WasAhead | Act::WasBehind) => false,
        // A wrong clock stays for some holds, so it meets each later wait and release.
        Phase::Sent if is_of_clock => false,
        _ if is_of_clock && (moment.kind.is_queued || moment.kind.state == State::Idle) => false,
        // All links of a copy have the same latency, so its end cannot overtake its request.
        Phase::Sent if stops_copy => false,
        // A job begins with an answer, which is a moment itself.
        Phase::Start if moment.kind.state == State::Idle => {
            is_of_clock || row.target != Target::Client
        }
        Phase::Start if moment.delay.is_zero() => {
            let may_hit_real_timer = is_of_clock && !baseline.real_servers.is_empty();
            let may_hit_own_data = !baseline.uses_shop && row.act != Act::LateWrite;
            may_hit_real_timer || may_hit_own_data || row.target != Target::Client
        }
        Phase::Start => stops_copy || is_of_clock && moment.delay == baseline.writes_after,
        Phase::Done => stops_copy && !baseline.uses_shop,
        // A program can look at its clock or its memory between an answer and the next request.
        Phase::BeforeSending if row.act == Act::Pause => true,
        _ => moment.for_search(None).matters_to(row, &baseline.facts),
    }
}
