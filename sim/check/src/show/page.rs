//! Shows a check as one HTML page without scripts and external files.

use fencepost_report::html::prose;
use fencepost_report::web;
use fencepost_scenario::scenario::Scenario;
use fencepost_world::judge::Level;
use maud::{Markup, html};

use super::effect::{self, Effect};
use super::rows::{self, CASE_COLUMNS};
use super::{advice, brief, pictures};
use crate::answer::report::CheckReport;
use crate::search::margin::Margin;
use crate::search::rates::table as rates;
use fencepost_subject::times::about;

pub const PAGE_STYLE: &str = include_str!("page.css");

/// The axis has so many marks after its zero.
const TICKS: u64 = 4;

const COLOURS: [(Level, &str); 3] = [
    (Level::Overlaps, "Yellow: two clients act at once. "),
    (Level::GetsStuck, "Purple: it gets stuck. "),
    (Level::LosesData, "Red: lost data. "),
];

/// Returns a check as an HTML page.
pub fn page(report: &CheckReport) -> String {
    page_of_command(report, None)
}

/// The same with the next commands, which go on from the command of this check.
pub fn page_of_command(report: &CheckReport, command: Option<&str>) -> String {
    let body = html! {
        h1 { "Is this " (report.lock.noun()) " safe?" }
        (page_body(report, &|_, _| None))
        @if let Some(command) = command { h2 { "Next" } pre { (advice::next(report, command).trim()) } }
    };
    let name = format!("fencepost: is {} safe?", report.lock.name);
    web::page(&name, PAGE_STYLE, &body, &Markup::default())
}

/// Returns the page below its heading. `address` gets the name and the scenario of each run, and can give it a link.
pub fn page_body(
    report: &CheckReport,
    address: &dyn Fn(&str, &Scenario) -> Option<String>,
) -> Markup {
    let link = |name: &str, run: Option<&Scenario>| address(name, run?);
    let verdict = match report.level {
        Level::Holds => "safe",
        Level::NotJudged | Level::Overlaps => "open",
        _ => "unsafe",
    };
    let margins = rows::margins(report);
    let is_bad = |level| level > Level::NotJudged;
    html! {
        @for warning in &report.warnings { p class="open" { "Warning: " (prose(warning)) } }
        p class={ "answer " (verdict) } { (rows::headline(report)) }
        p { (prose(&rows::conditions(report))) }
        (table(&rows::GROUP_COLUMNS, brief::causes(report).into_iter().map(|(name, level, cause)| (vec![name.to_owned(), level.to_string(), cause], is_bad(level), None))))
        @for remark in brief::remarks(report) { p { (remark) } }
        p class="dim" {
            "Everyday: delays of up to 1 s, a crashed client, a reset connection. Outages: a server or a machine fails. "
            "Long delays: pauses, partitions, clock steps and late writes above 1 s. " (prose(brief::SCOPE))
        }
        @for (heading, fix) in advice::fixes(report) {
            p { b { (prose(&heading)) } }
            pre { code { (fix.code) } }
            p { (prose(&fix.catch)) }
            @if let Some(line) = fix.requirement { p { (prose(line)) } }
        }
        @for line in advice::closing(report).chain(advice::side_remarks(report)) { p { (prose(&line)) } }
        h2 { "Margins" }
        @if !margins.is_empty() {
            (bars(report, &margins))
            (table(rows::margin_columns(&report.margins), margins.iter().map(|(name, it)| (rows::margin_cells(name, it), false, link(it.fault, it.run.as_deref())))))
        }
        @for (name, sentence) in rows::below_margins(report) { p { b { (linked(name, link(name, report.run(name)))) } ": " (prose(&sentence)) "." } }
        (pictures::failures(report))
        details { summary { "All cases" }
        (table(&CASE_COLUMNS, rows::cases(report).iter().map(|(name, it)| (rows::case_cells(name, it), is_bad(it.level), link(it.name, it.run.as_deref())))))
        @for line in rows::tried(report) { p class="dim" { (prose(&line)) } }
        @for (place, line) in rows::random(report).iter().enumerate() {
            @let found = report.random.found.get(place);
            p class="dim" { (linked(line, found.and_then(|it| address(&format!("random-{}", it.seed), &it.run)))) }
        }
        }
        @if !report.cures.is_empty() && report.level != Level::Holds { details { summary { "What would help, change by change" } (cures(report)) } }
        @if !report.troubles.is_empty() {
            h2 { "Rates under random faults" }
            (table(&[vec!["trouble"], rates::columns(report)].concat(), report.troubles.iter().map(|it| {
                ([vec![it.kind.label().to_owned()], rates::cells(report, it)].concat(), it.violating > 0, None)
            })))
            p class="dim" { (rates::base(report)) }
        }
        @if !report.lock.differs.is_empty() {
            details {
                summary { "Differences between the library and its model" }
                ul { @for difference in &report.lock.differs { li { (prose(difference)) } } }
            }
        }
    }
}

/// Returns a round time, of which [`TICKS`] are more than `most`.
fn tick(most: u64) -> u64 {
    let seconds = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1_800]
        .into_iter()
        .chain((0..32).map(|it| 3_600 << it));
    seconds.map(|it| it * 1_000).find(|it| it * TICKS > most + most / 10).unwrap_or(most)
}

/// Draws each margin as a bar, with marks for the lease and for the user's limit.
fn bars(report: &CheckReport, margins: &[(String, &Margin)]) -> Markup {
    let lease = report.lock.granted_lease_ms;
    let levels = || margins.iter().flat_map(|it| &it.1.levels);
    let limits = margins.iter().map(|it| it.1.assumed_ms);
    let sizes = levels().map(|it| Some(it.1)).chain(limits.clone());
    let most = TICKS * tick(sizes.chain([lease]).flatten().max().unwrap_or_default());
    let percent = |size: u64| format!("{}%", size.min(most) * 100 / most);
    html! {
        figure class="bars" {
            @for (name, it) in margins {
                span { (name) }
                svg role="img" aria-label=(rows::margin_cells(name, it).join(", ")) {
                    rect class="untried" width="100%" height="100%" {}
                    rect class="holds" width=(percent(it.tried_up_to_ms)) height="100%" {}
                    @for (level, size) in &it.levels {
                        rect class=(level) x=(percent(*size)) width="100%" height="100%" {}
                    }
                    @for (class, size) in [("lease", lease), ("limit", it.assumed_ms)] {
                        @if let Some(size) = size { line class=(class) x1=(percent(size)) x2=(percent(size)) y2="100%" {} }
                    }
                }
            }
            span {}
            div class="axis" { span { "0" } @for tick in 1..=TICKS { span { (about(most / TICKS * tick)) } } }
            figcaption class="dim" {
                "The axis has the size of the fault. Green: the " (report.lock.noun()) " holds. "
                @for (level, key) in COLOURS { @if levels().any(|it| it.0 == level) { (key) } }
                "Grey: not tried."
                @if lease.is_some() { " The solid line is the lease." }
                @if limits.flatten().next().is_some() { " The dashed line is your limit." }
            }
        }
    }
}

fn cures(report: &CheckReport) -> Markup {
    let effects: Vec<Effect<'_>> =
        report.cures.iter().map(|cure| effect::effect(report, cure)).collect();
    let helping = || effects.iter().filter(|it| it.helps());
    let cures = [None].into_iter().chain(helping().map(|it| Some(it.cure)));
    html! {
        (table(rows::cure_columns(report), cures.map(|cure| (rows::cure_cells(report, cure), false, None))))
        p class="dim" {
            @if report.lock.is_lock {
                "Latency: the time to get a free lock. Messages: for each grant. "
                "Blocked: how long a crashed holder keeps the lock from other clients."
            }
            @if report.lost_lock.is_some() {
                " Lost-lock: the shortest outage of the servers that costs a healthy holder its lock."
            }
        }
        @for line in effect::useless(&effects) { p class="dim" { (line) } }
        @for effect in helping() {
            h3 { (effect.cure.change) }
            p { (effect.sentences()) }
            pre { code { (effect.cure.code) } }
        }
    }
}

fn linked(text: &str, address: Option<String>) -> Markup {
    html! { @if let Some(address) = address { a href=(address) { (prose(text)) } } @else { (prose(text)) } }
}

/// A table that becomes a list of cards on a phone: each cell carries the name of its column.
pub fn table(
    columns: &[&str],
    rows: impl Iterator<Item = (Vec<String>, bool, Option<String>)>,
) -> Markup {
    html! {
        table {
            thead { tr { @for column in columns { th scope="col" { (column) } } } }
            tbody {
                @for (cells, is_bad, address) in rows {
                    tr class=[is_bad.then_some("bad")] {
                        @if let Some(name) = cells.first() { th scope="row" { (linked(name, address)) } }
                        @for (cell, column) in cells.iter().zip(columns).skip(1) { td data-column=(column) class=[(*cell == Level::Holds.as_str()).then_some("safe")] { (prose(cell)) } }
                    }
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;
    use crate::search::margin::SizedFault;
    use crate::{Check, Question};

    #[test]
    fn a_bar_has_the_colour_of_each_level_and_the_caption_only_what_is_drawn() {
        let question = Question::about("redis-py", None, &[]).unwrap();
        let check =
            Check::new(question).rates(false).seeds(0..0).assume("everyday".parse().unwrap());
        let report =
            check.for_run("no-fault", &mut |_| std::ops::ControlFlow::Continue(())).unwrap();
        let untried = Margin::untried(SizedFault::Cut, Duration::ZERO, None);
        let stuck =
            Margin { tried_up_to_ms: 40_000, levels: vec![(Level::GetsStuck, 4_000)], ..untried };
        let drawn = bars(&report, &[("cut".to_owned(), &stuck)]).into_string();
        assert!(drawn.contains("class=\"gets-stuck\"") && drawn.contains("Purple"), "{drawn}");
        assert!(["Red", "Yellow", "line"].iter().all(|it| !drawn.contains(it)), "{drawn}");
    }
}
