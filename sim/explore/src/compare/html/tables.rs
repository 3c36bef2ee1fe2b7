//! The tables of the HTML page.

use maud::{Markup, html};

use crate::compare::figures::{NONE, figures};
use crate::compare::text::{numbers, shown};
use crate::compare::{Column, CompareReport, RowReport, SeedsToFirst};

/// A cell of a table.
struct Shown {
    class: &'static str,
    /// The letters, the sign or the figure.
    sign: String,
    /// The sign in words. `None` if it needs none.
    words: Option<String>,
}

/// A table with a row for each lock. The elements name their roles, because browsers treat a table as plain text once
/// a style shows its rows as cards.
fn table(
    report: &CompareReport,
    caption: &str,
    heads: &[&str],
    cells: impl Fn(&RowReport) -> Vec<Shown>,
) -> Markup {
    html! {
        table role="table" {
            caption { (caption) }
            thead role="rowgroup" {
                tr role="row" {
                    th role="columnheader" scope="col" { "lock" }
                    @for head in heads { th role="columnheader" scope="col" { (head) } }
                }
            }
            tbody role="rowgroup" {
                @for row in &report.rows {
                    tr role="row" {
                        th role="rowheader" scope="row" {
                            a href={ "#" (row.name) } title=(row.title) { (row.name) }
                            span class="title" { (row.title) }
                        }
                        @for (head, shown) in heads.iter().zip(cells(row)) { (cell(head, &shown)) }
                    }
                }
            }
        }
    }
}

/// A card shows the column's name in each cell. A screen reader knows it from the table.
fn cell(head: &str, shown: &Shown) -> Markup {
    html! {
        td role="cell" class=(shown.class) {
            span class="head" aria-hidden="true" { (head) }
            @if let Some(words) = &shown.words {
                span class="sign" aria-hidden="true" title=(words) { (shown.sign) }
                span class="words" { (words) }
            } @else {
                span class="sign" { (shown.sign) }
            }
        }
    }
}

/// The table of violations by kind of fault.
pub fn faults(report: &CompareReport) -> Markup {
    let heads: Vec<&str> = Column::of_faults().map(Column::as_str).collect();
    table(report, "Violations of each lock under each kind of fault", &heads, |row| {
        Column::of_faults().map(|column| fault(row, column)).collect()
    })
}

fn fault(row: &RowReport, column: Column) -> Shown {
    let words = match row.cell(column) {
        Some(cell) if cell.violating_seeds + cell.failed_seeds > 0 => numbers(cell),
        Some(cell) if cell.is_telling() => format!("no violation in {} seeds", cell.seeds),
        Some(_) => "no fault fired".to_owned(),
        None => row.why_empty(column).unwrap_or_default().to_owned(),
    };
    let class = row.cell(column).map_or("", |cell| cell.level.as_str());
    Shown { class, sign: shown(row, column), words: Some(words) }
}

/// The table of the locks' costs.
pub fn costs(report: &CompareReport) -> Markup {
    let heads = [
        "p50, alone",
        "msgs, alone",
        "p50, 8 clients",
        "p99, 8 clients",
        "msgs, 8 clients",
        "wake, 8 clients",
        "turn, 8 clients",
        "even, 8 clients",
        "orders/s, 2 clients",
        "orders/s, 8 clients",
        "orders/s, 32 clients",
        "orders/s, 128 clients",
        "free, after crash",
        "max, after crash",
        "asks, after crash",
        "seeds",
    ];
    table(report, "Costs of each lock", &heads, |row| {
        let seeds = row.first.as_ref().map_or_else(|| NONE.to_owned(), SeedsToFirst::shown);
        figures(row).into_iter().chain([seeds]).map(figure).collect()
    })
}

fn figure(sign: String) -> Shown {
    let words = (sign == NONE).then(|| "does not apply".to_owned());
    Shown { class: "figure", sign, words }
}
