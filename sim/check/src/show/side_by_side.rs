//! Shows several locks with a row for each, and says which one to take.

use anstyle::Style;
use fencepost_report::html::prose;
use fencepost_report::web;
use fencepost_scenario::scenario::Scenario;
use fencepost_timeline::paint::Styled as _;
use fencepost_world::judge::Level;
use maud::{Markup, html};

use super::brief::{GROUPS, SCOPE};
use super::page::{self, PAGE_STYLE, page_body};
use super::rows;
use super::text::{self, DIM, Row, TextOptions, painted, paragraph};
use crate::{CheckReport, Choice};

const COLUMNS: [&str; 7] =
    ["lock", GROUPS[0], GROUPS[1], GROUPS[2], "latency", "messages", "blocked"];
const LEGEND: &str = "The table shows each lock without a fix. Latency and messages are the costs of getting the lock once. \
                      Blocked is how long a crashed holder keeps the lock.";

fn cells(name: &str, check: &CheckReport) -> Vec<String> {
    let levels = check.groups.iter().map(|it| it.level.to_string());
    let costs = rows::costs(check.cost.unwrap_or_default(), &check.cases);
    [name.to_owned()].into_iter().chain(levels).chain(costs).collect()
}

pub fn choice_text(choice: &Choice, options: &TextOptions<'_>) -> String {
    let all = || choice.locks.iter().zip(&choice.checks);
    painted(options, |screen| {
        screen.paragraph("", Style::new().bold(), &choice.reasons[0])?;
        choice.reasons[1..].iter().try_for_each(|it| paragraph(screen, Style::new(), it))?;
        let row = |(name, check): (&String, &CheckReport)| Row {
            cells: cells(name, check),
            style: check.level.style(),
            below: None,
        };
        text::table(screen, &COLUMNS, all().map(row).collect())?;
        paragraph(screen, DIM, LEGEND)?;
        for (name, check) in all() {
            let warnings = check.warnings.iter().map(|it| format!("warning: {name}: {it}"));
            let eviction = rows::eviction(&check.lock).map(|it| format!("{name}: {it}"));
            warnings.chain(eviction).try_for_each(|it| paragraph(screen, DIM, &it))?;
        }
        paragraph(
            screen,
            DIM,
            "Check one lock alone to see what the check assumes, and the code of its fix.",
        )
    })
}

pub fn choice_page(choice: &Choice) -> String {
    let body = html! { h1 { "Which lock should we take?" } (choice_body(choice, &|_, _| None)) };
    web::page("fencepost: which lock?", PAGE_STYLE, &body, &Markup::default())
}

/// See [`page_body`].
pub fn choice_body(choice: &Choice, address: &dyn Fn(&str, &Scenario) -> Option<String>) -> Markup {
    let all = || choice.locks.iter().zip(&choice.checks);
    html! {
        p class="answer" { (choice.reasons[0]) }
        @for reason in &choice.reasons[1..] { p { (prose(reason)) } }
        (page::table(&COLUMNS, all().map(|(name, it)| (cells(name, it), it.level > Level::NotJudged, None))))
        p class="dim" { (LEGEND) " " (prose(SCOPE)) }
        @for (name, check) in all() { details { summary { (name) } (page_body(check, address)) } }
    }
}
