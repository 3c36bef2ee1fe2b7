//! Writes and checks the two files of the comparison: its rows, and its figures in the manual.

use std::path::PathBuf;

use crate::Driver;

const ROWS: &str = "tests/real/record/comparison.tsv";
const HEAD: &str = "# `sim/check/src/tests/recorded/mod.rs` writes this file. Sizes and blocked times are in milliseconds.
lock\trun\tresult\tverdict\tlibrary\tmodel\tmodel with the driver's workload
";

const FIGURES: &str = "docs/reference/figures.md";
const TABLE: &str = "\
| locks | runs | margins and cases | agree | of these on a failure | differ, with a reason | not judged |
|--:|--:|--:|--:|--:|--:|--:|
";

pub const BOTH_FAIL: &str = "agrees: both fail";
pub const NOT_JUDGED: &str = "not judged";

/// One margin or case of one run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Row {
    pub lock: String,
    pub run: String,
    pub result: String,
    pub verdict: String,
    pub library: String,
    pub model: String,
    /// It is empty unless the model is harsher than the library.
    pub as_driver: String,
}

fn path(name: &str) -> PathBuf {
    [env!("CARGO_MANIFEST_DIR"), "../..", name].iter().collect()
}

fn read(name: &str) -> String {
    std::fs::read_to_string(path(name)).expect(name)
}

pub fn rows() -> Vec<Row> {
    let row = |line: &str| {
        let mut cells = line.split('\t').map(str::to_owned);
        let [lock, run, result, verdict, library, model, as_driver] =
            std::array::from_fn(|_| cells.next().unwrap_or_default());
        Row { lock, run, result, verdict, library, model, as_driver }
    };
    read(ROWS).lines().skip(HEAD.lines().count()).map(row).collect()
}

/// Returns the lines of the files that differ. With `FENCEPOST_RECORD=1`, it writes the files instead.
pub fn write_or_check(rows: &[Row]) -> Vec<String> {
    let line = |it: &Row| {
        let Row { lock, run, result, verdict, library, model, as_driver } = it;
        let cells = [lock, run, result, verdict, library, model, as_driver].map(String::as_str);
        cells.join("\t").trim_end().to_owned() + "\n"
    };
    let page = read(FIGURES);
    let (before, rest) = page.split_once(TABLE).expect("the page has the head of the table");
    let after = rest.split_once('\n').map_or("", |it| it.1);
    let files = [
        (ROWS, HEAD.to_owned() + &rows.iter().map(line).collect::<String>()),
        (FIGURES, format!("{before}{TABLE}{}\n{after}", figures(rows))),
    ];
    let mut problems = Vec::new();
    for (name, text) in files {
        let old = read(name);
        if std::env::var_os("FENCEPOST_RECORD").is_some() {
            std::fs::write(path(name), text).expect(name);
        } else if old != text {
            let new = text.lines().filter(|line| !old.lines().any(|it| it == *line));
            let new = new.collect::<Vec<_>>().join("\n");
            problems.push(format!("{name} differs. FENCEPOST_RECORD=1 writes it, with:\n{new}"));
        }
    }
    problems
}

fn figures(rows: &[Row]) -> String {
    let count = |verdict: &str| rows.iter().filter(|it| it.verdict.starts_with(verdict)).count();
    let runs = || Driver::all().iter().flat_map(|it| &it.runs);
    let mut commits = runs().flat_map(|run| {
        let margins = run.recorded.margins.iter().map(|it| &it.commit);
        margins.chain(run.recorded.cases.iter().map(|it| &it.commit))
    });
    assert!(commits.all(Option::is_some), "each recorded result names the commit that made it");
    let all = [
        Driver::all().len(),
        runs().count(),
        rows.len(),
        count("agrees"),
        count(BOTH_FAIL),
        count("differs"),
        count(NOT_JUDGED),
    ];
    format!("| {} |", all.map(|it| it.to_string()).join(" | "))
}
