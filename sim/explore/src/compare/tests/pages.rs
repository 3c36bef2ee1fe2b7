//! What the pages look like.

use super::*;
use crate::hunt::{FailedSeed, FailureKind};

fn the_page() {
    let page = text(&REPORT, &TextOptions::default());
    for line in page.lines().filter(|line| !line.starts_with("  fencepost")) {
        assert!(line.chars().count() <= 100, "{line}");
    }
    insta::assert_snapshot!(page);
    let coloured = text(&REPORT, &TextOptions { colour: true });
    assert!(coloured.contains("\u{1b}["));
}

fn the_details() {
    insta::assert_snapshot!(details(&REPORT, &TextOptions::default()));
}

/// A report with all rows, each with every kind of violation in every cell.
fn full() -> CompareReport {
    let mut report = REPORT.clone();
    let measured = report.row("jvm-2").expect("a row").clone();
    let row = |row: Row| RowReport { name: row.name, title: row.title, ..measured.clone() };
    report.rows = rows().into_iter().map(row).collect();
    for cell in report.rows.iter_mut().flat_map(|row| &mut row.cells) {
        cell.violations_by_kind = ViolationKind::BUILT_IN.iter().map(|kind| (*kind, 1)).collect();
    }
    report
}

fn the_page_of_all_rows_fits_the_screen() {
    let report = full();
    let page = text(&report, &TextOptions::default());
    for line in page.lines() {
        assert!(line.chars().count() <= 100, "{line}");
    }
    assert!(page.lines().count() <= 3 * report.rows.len() + 40, "{page}");
    assert!(page.contains("\nset-nx                TOS+ TOS+"), "{page}");
    assert!(page.contains("+ more kinds"), "{page}");
}

#[test]
fn both_legends_explain_every_letter() {
    let rows = rows().into_iter().filter(|row| row.name == "none");
    let report = Compare::new(rows.collect(), 0..1).run().expect("runs");
    let words =
        text(&report, &TextOptions::default()).split_whitespace().collect::<Vec<_>>().join(" ");
    let page = crate::compare::html(&report);
    for &kind in ViolationKind::BUILT_IN
        .iter()
        .filter(|it| !matches!(it, ViolationKind::LostLock | ViolationKind::Undersell))
    {
        let letter = crate::compare::cell::letter(kind);
        assert!(words.contains(&format!("{letter} {kind}")), "{kind}");
        assert!(page.contains(&format!("<b>{letter}</b> {kind}")), "{kind}");
    }
}

fn the_object() {
    let mut report = REPORT.clone();
    report.rows.retain(|row| row.name == "set-nx");
    insta::assert_snapshot!(serde_json::to_string_pretty(&report).expect("JSON"));
}

/// A cell that failed, one that hit nobody, and a name as nobody should have.
fn odd() -> CompareReport {
    let mut report = REPORT.clone();
    report.rows.retain(|row| row.name == "redlock");
    let row = &mut report.rows[0];
    row.title = "<b>a & b</b>";
    row.cells[1].failed_seeds = 1;
    row.cells[1].failure = Some(FailedSeed {
        seed: 2,
        kind: FailureKind::Panic,
        message: "<script>alert(1)</script>".to_owned(),
        at: None,
    });
    row.cells[2].violations_by_kind.clear();
    row.cells[2].violating_seeds = 0;
    row.cells[2].fired.clear();
    report
}

fn what_failed_and_what_hit_nobody_is_told() {
    let page = text(&odd(), &TextOptions::default());
    let line = page.lines().find(|line| line.starts_with("redlock ")).expect("a row");
    let cells: Vec<&str> = line.split_whitespace().collect();
    assert!(cells[2].ends_with('!') && cells[3] == "?", "{line}");
    let page = details(&odd(), &TextOptions::default());
    assert!(page.contains("1 seed failed (first seed 2: <script>"), "{page}");
    assert!(page.contains("no fault fired      crash"), "{page}");
    assert_eq!(odd().failed_seeds(), 1);
}

fn the_html_page_is_whole_and_nothing_in_it_is_taken_for_markup() {
    let page = html(&odd());
    assert!(page.starts_with("<!DOCTYPE html>") && page.ends_with("</html>"));
    assert!(page.contains("&lt;b&gt;a &amp; b&lt;/b&gt;") && !page.contains("<b>a & b"), "{page}");
    assert!(page.contains("&lt;script&gt;") && !page.contains("<script"), "{page}");
    for elsewhere in ["http:", "https:", "src=", "@import", "url("] {
        assert!(!page.contains(elsewhere), "{elsewhere}");
    }
    for needed in ["name=\"viewport\"", "prefers-color-scheme: dark", "@media (max-width"] {
        assert!(page.contains(needed), "{needed}");
    }
}

fn the_html_page_has_every_cell_and_every_sentence() {
    let page = html(&REPORT);
    for cell in REPORT.rows.iter().flat_map(|row| &row.cells) {
        let is_found = cell.violating_seeds > 0;
        assert_eq!(page.contains(&format!("id=\"{}\"", cell.cell)), is_found, "{}", cell.cell);
        let replay = cell.replay.as_ref().map(|replay| replay.replace('&', "&amp;"));
        assert!(replay.is_none_or(|replay| page.contains(&replay)), "{}", cell.cell);
    }
    for sentence in &REPORT.advice {
        assert!(page.contains(&sentence.rests_on()), "{}", sentence.text);
    }
}

/// These checks share one comparison, which takes seconds. nextest would repeat it for each test.
#[test]
fn each_format_shows_the_comparison() {
    the_page();
    the_details();
    the_page_of_all_rows_fits_the_screen();
    the_object();
    what_failed_and_what_hit_nobody_is_told();
    the_html_page_is_whole_and_nothing_in_it_is_taken_for_markup();
    the_html_page_has_every_cell_and_every_sentence();
}
