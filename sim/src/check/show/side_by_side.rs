//! Shows several locks with a row for each, and says which one to take.

use anstyle::Style;
use maud::{Markup, html};

use super::brief::SCOPE;
use super::page::{self, PAGE_STYLE, page_body};
use super::rows;
use super::text::{self, DIM, Row, TextOptions, painted};
use crate::check::{CheckReport, Choice};
use crate::judge::Level;
use crate::report::html::prose;
use crate::scenario::Scenario;
use crate::writing::paint::Styled as _;
use crate::writing::web;

const COLUMNS: [&str; 8] =
    ["lock", "everyday", "outages", "long-delays", "latency", "messages", "blocked", "change"];
const COSTS: &str =
    "latency and messages: for each grant; blocked: how long a crashed holder keeps the lock";

fn cells(name: &str, check: &CheckReport) -> Vec<String> {
    let change = match &check.recommendation {
        Some(it) => format!("{} with: {}", it.level, it.changes.join(" + ")),
        None if check.passes() => "needs no change".to_owned(),
        None if check.is_advised => "no tried change gives a better level".to_owned(),
        None => format!("not judged: {}", check.why_not_judged()),
    };
    let levels = check.groups.iter().map(|it| it.level.to_string());
    let costs = rows::costs(check.cost.unwrap_or_default(), &check.cases);
    [name.to_owned()].into_iter().chain(levels).chain(costs).chain([change]).collect()
}

pub fn choice_text(choice: &Choice, options: &TextOptions<'_>) -> String {
    let all = || choice.locks.iter().zip(&choice.checks);
    painted(options, |screen| {
        screen.paragraph("", Style::new().bold(), &choice.why)?;
        let row = |(name, check): (&String, &CheckReport)| {
            let mut cells = cells(name, check);
            Row { below: cells.pop(), cells, style: check.level.style() }
        };
        text::table(screen, &COLUMNS[..COLUMNS.len() - 1], all().map(row).collect())?;
        screen.end_line()?;
        for (name, check) in all() {
            check
                .warnings
                .iter()
                .try_for_each(|it| screen.paragraph("warning: ", DIM, &format!("{name}: {it}")))?;
        }
        [COSTS, SCOPE, "The check of one lock has its causes and its code."]
            .into_iter()
            .try_for_each(|line| screen.paragraph("", DIM, line))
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
        p class="answer" { (choice.why) }
        (page::table(&COLUMNS, all().map(|(name, it)| (cells(name, it), it.level > Level::NotJudged, None))))
        p class="dim" { (COSTS) ". " (prose(SCOPE)) }
        @for (name, check) in all() { details { summary { (name) } (page_body(check, address)) } }
    }
}
