//! `answers` runs whole strategies on the toy program. The others test single rules.

mod answers;
mod attempts;
mod confirm;

mod moments;
mod reading;
mod runs;

use super::measure;
use crate::plan::Baseline;
use crate::testing::{self, log, names, settings};

const AT_SHOP: &str = "T.0 C SET / T.0 C acquired / T.0 C GET /stock / T.3 C POST /order / T.3 C released / T.3 C DEL";
const IN_DATABASE: &str =
    "T.0 C LOCK / T.0 C acquired / T.0 C BEGIN / T.1 C SELECT / T.3 C UPDATE / T.3 C released";

/// Returns four holds, 10 s apart. `T` in the text stands for the second, and `C` for the copy.
fn four(hold: &str) -> String {
    let each = |turn: usize| {
        hold.replace("T.", &format!("{}.", 10 * turn))
            .replace(" C ", &format!(" {} ", turn % 2 + 1))
            + "\n"
    };
    (0..4).map(each).collect()
}

fn measured(text: &str) -> Baseline {
    measure::baseline(&settings(), &log(text))
}

/// Returns the baseline of a program whose lock and data are on the real server `db`.
fn measured_on_real(text: &str) -> Baseline {
    let settings = testing::with(settings(), |it| it.servers.real = names("db"));
    measure::baseline(
        &settings,
        &testing::with(log(&format!("{text}\n99 - wait")), |it| it.lock.last.home = None),
    )
}
