//! Advice about a product's locks. The catalogue has its rows and its words.

use fencepost_timeline::words::count;
use fencepost_world::judge::ViolationKind;

use super::{Sentence, is_clearly_less, is_conclusive, names};
use crate::catalogue::AdviceEntry;
use crate::compare::cell::Cell;
use crate::compare::column::Column;
use crate::compare::report::CompareReport;

/// Returns `text` with the figures of the entry's cells, if these cells support the advice.
pub fn sentence(report: &CompareReport, entry: &AdviceEntry, text: &str) -> Option<Sentence> {
    let kind = ViolationKind::built_in(&entry.violation)?;
    let rows = || [&entry.without].into_iter().chain(&entry.with);
    let of_column = |column| rows().map(|row| report.cell(row, column)).collect::<Option<Vec<_>>>();
    let cells: Vec<&Cell> = columns(entry).into_iter().filter_map(of_column).flatten().collect();
    let sum = |row: &String| {
        let cells = cells.iter().filter(|cell| cell.cell.row == *row);
        cells.fold((0, 0), |(found, seeds), cell| (found + cell.count(kind), seeds + cell.seeds))
    };
    let (without, with) = (sum(&entry.without), entry.with.as_ref().map(sum));
    let is_supported = with.map_or(without.0 > 0, |with| {
        cells.iter().all(|cell| is_conclusive(cell)) && is_clearly_less(with, without)
    });
    let mut text = text.replace("{seeds}", &count(without.1, "seed", "seeds"));
    for (name, (found, _)) in [("without", without), ("with", with.unwrap_or_default())] {
        text = text.replace(&format!("{{{name}}}"), &found.to_string());
        text = text.replace(&format!("{{{name}_runs}}"), &count(found, "run", "runs"));
    }
    is_supported.then(|| Sentence::new(text, names(cells)))
}

fn columns(entry: &AdviceEntry) -> Vec<Column> {
    let Some(names) = &entry.columns else { return Column::of_faults().collect() };
    names.iter().filter_map(|name| Column::of_faults().find(|it| it.as_str() == name)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_advice_names_rows_columns_and_a_violation_that_exist() {
        let rows = crate::compare::rows();
        for entry in &crate::catalogue::catalogue().advice {
            for name in [&entry.without].into_iter().chain(&entry.with) {
                assert!(rows.iter().any(|row| row.name == name), "{name}");
            }
            let known = columns(entry).len();
            assert!(entry.columns.as_ref().is_none_or(|names| names.len() == known), "{entry:?}");
            assert!(ViolationKind::built_in(&entry.violation).is_some(), "{entry:?}");
        }
    }
}
