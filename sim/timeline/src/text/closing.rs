//! The text below the timeline: the legend, the verdict, the books, the faults, the replay command.

use std::fmt::{self, Write};
use std::time::Duration;

use anstyle::Style;
use fencepost_core::lean::VecSet;
use fencepost_core::note::Note;
use fencepost_faults::{Action, FaultKind};
use unicode_width::UnicodeWidthStr;

use crate::describe::Glyph;
use crate::evidence::{Untested, good_news, lacks_pieces, missing_items};
use crate::judge::{Books, Level, Violation};
use crate::paint::Styled as _;
use crate::paint::{Painter, label, verdict_style};
use crate::scenario::{Outcome, Recipe, Scenario};
use crate::words;
use crate::world::FaultOutcome;

/// Writes the legend of the signs in this timeline.
pub fn legend<W: Write>(
    painter: &mut Painter<'_, W>,
    used: &VecSet<Glyph>,
    hidden_buyers: usize,
    has_threads: bool,
) -> fmt::Result {
    let entry = |glyph: &Glyph| glyph.symbol().width() + 1 + glyph.meaning().width();
    let most = painter.width;
    let mut column = most;
    for glyph in used {
        let width = entry(glyph);
        if column + 3 + width > most {
            painter.end_line()?;
            painter.plain("  ")?;
            column = 2;
        } else {
            painter.plain("   ")?;
            column += 3;
        }
        painter.styled(glyph.style(), glyph.symbol())?;
        painter.styled(Style::new().dimmed(), &format!(" {}", glyph.meaning()))?;
        column += width;
    }
    painter.end_line()?;
    let (one, many) = match has_threads {
        true => ("process has", "processes have"),
        false => ("buyer has", "buyers have"),
    };
    let mut remarks = Vec::new();
    if has_threads {
        remarks.push(
            "each lane is a process: it holds the lock, or waits for it, while one of its threads does".to_owned(),
        );
    }
    if hidden_buyers > 0 {
        let buyers = words::count(hidden_buyers as u64, one, many);
        remarks.push(format!("{buyers} no lane: there is no room"));
    }
    for remark in remarks {
        painter.styled(Style::new().dimmed(), &format!("  {remark}"))?;
        painter.end_line()?;
    }
    Ok(())
}

/// Writes the verdict, the books and the faults.
pub fn verdict<W: Write>(
    painter: &mut Painter<'_, W>,
    scenario: &Scenario,
    outcome: &Outcome,
) -> fmt::Result {
    let violations = &outcome.verdict.violations;
    let level = result(painter, scenario, outcome)?;
    for kind in outcome.verdict.kinds() {
        let of_kind: Vec<&Violation> = violations.iter().filter(|one| one.kind == kind).collect();
        let Some(first) = of_kind.first() else { continue };
        let times = match of_kind.len() {
            1 => format!("once, at {}", first.at),
            number => format!("{number} times, first at {}", first.at),
        };
        painter.paragraph(
            &label(""),
            Level::of([kind]).style().bold(),
            &format!("✖ {kind}: {times}"),
        )?;
        painter.paragraph(&format!("{}  ", label("")), Style::new(), &first.detail)?;
    }
    measures(painter, scenario, outcome, level)?;
    waits(painter, outcome)?;
    faults(painter, outcome)
}

/// Writes the lines of the verdict that scripts read.
pub fn short_verdict<W: Write>(
    painter: &mut Painter<'_, W>,
    scenario: &Scenario,
    outcome: &Outcome,
) -> fmt::Result {
    let level = result(painter, scenario, outcome)?;
    measures(painter, scenario, outcome, level)?;
    digest(painter, outcome)
}

fn result<W: Write>(
    painter: &mut Painter<'_, W>,
    scenario: &Scenario,
    outcome: &Outcome,
) -> Result<Level, fmt::Error> {
    let (is_expected, level) =
        (scenario.is_met_by(&outcome.verdict), crate::evidence::level_of(scenario, outcome));
    let books @ &Books { sold, fenced_off, .. } = &outcome.verdict.books;
    let found = match words::kinds(&outcome.verdict.kinds()) {
        none if none.is_empty() => crate::evidence::no_violation(outcome),
        kinds if level == Level::Overlaps && (lacks_pieces(books) || books.awaits_sale()) => {
            format!("{}; violated: {kinds}", crate::evidence::no_violation(outcome))
        }
        // Books without an order balance in any case.
        kinds if level == Level::Overlaps && sold > 0 => {
            format!("{}; violated: {kinds}", good_news(fenced_off, words::checker(books)))
        }
        kinds => match missing_items(books) {
            Some(items) => format!("{items}; violated: {kinds}"),
            None => format!("violated: {kinds}"),
        },
    };
    let expectation = match &scenario.expect {
        None => String::new(),
        Some(_) if is_expected => ", as expected".to_owned(),
        Some(_) if scenario.never().next().is_some() => {
            match scenario.cannot_show(&outcome.verdict) {
                Some(kind) => {
                    let why = outcome.verdict.why_untested(kind).unwrap_or_default();
                    format!(", but this run says nothing about {kind}: {why}")
                }
                None => words::but_never(&scenario.never().collect()),
            }
        }
        Some(kinds) if kinds.is_empty() => ", but no violation was expected".to_owned(),
        Some(kinds) => format!(", but expected: {}", words::kinds(kinds)),
    };
    let idle = if is_expected { idle_faults(scenario, outcome) } else { None };
    let untested = crate::evidence::untested_by(scenario, outcome);
    let remark = match untested.or_else(|| crate::evidence::untested_setting(scenario, outcome)) {
        None | Some(Untested::NoFaultFired | Untested::FaultNeverFired) if idle.is_some() => idle,
        untested => untested.map(|untested| why_untested(scenario, untested)),
    };
    let (remark, style) = (remark.unwrap_or_default(), verdict_style(level, is_expected));
    let remark =
        if found.contains(", but") { remark.replacen(", but", ", and", 1) } else { remark };
    painter.paragraph(&label("result"), style, &format!("{found}{expectation}{remark}"))?;
    Ok(level)
}

fn measures<W: Write>(
    painter: &mut Painter<'_, W>,
    scenario: &Scenario,
    outcome: &Outcome,
    level: Level,
) -> fmt::Result {
    painter.level(level)?;
    for unjudged in &outcome.verdict.unjudged {
        let text = format!("{}: {}", unjudged.kind, unjudged.reason);
        painter.paragraph(&label("unjudged"), Style::new().dimmed(), &text)?;
    }
    painter.warnings(&scenario.misplaced_settings())?;
    if outcome.run.history.is_own_sale() {
        return painter.paragraph(&label("requests"), Style::new(), &requests_line(outcome));
    }
    painter.paragraph(&label("books"), Style::new(), &books_line(outcome))?;
    painter.paragraph(&label("holders"), Style::new(), &holders_line(outcome))
}

/// Says that some of the scenario's own faults did nothing: what the run shows is not their doing.
fn idle_faults(scenario: &Scenario, outcome: &Outcome) -> Option<String> {
    // The plan begins with them; those that were drawn may well come to nothing.
    let declared = outcome.run.faults.iter().take(scenario.faults.len());
    let idle = declared.filter(|fault| !fault.fired).count();
    let all = words::count(scenario.faults.len() as u64, "fault", "faults");
    (idle > 0).then(|| format!(", but {idle} of {all} never fired"))
}

/// Says why a run without violations says nothing. A lock of the user's own has no scenario file.
fn why_untested(scenario: &Scenario, untested: Untested) -> String {
    let why = match (untested, &scenario.lock) {
        (Untested::NoFaultTried, Recipe::Own(_)) => "the run had no faults",
        (Untested::NoFaultTried, _) => "the run had no faults: [random_faults] draws some",
        _ => untested.in_words(),
    };
    format!(", but {why}")
}

fn waits<W: Write>(painter: &mut Painter<'_, W>, outcome: &Outcome) -> fmt::Result {
    for (number, line) in waits_lines(outcome).iter().enumerate() {
        let label = label(if number == 0 { "waits" } else { "" });
        painter.paragraph(&label, Style::new(), line)?;
    }
    Ok(())
}

/// `median 0.002s, longest 0.109s (buyer-2); 2 grants`, and what else the waits show. Nothing if no
/// client waited.
pub fn waits_lines(outcome: &Outcome) -> Vec<String> {
    /// A client that was overtaken less often than this is no news.
    const OFTEN: u64 = 10;
    let (waits, history) = (&outcome.verdict.waits, &outcome.run.history);
    let (Some(median), Some(longest)) = (waits.median(), waits.longest) else { return Vec::new() };
    let times = format!(
        "median {}, longest {} ({}{}); {}",
        words::seconds(median),
        words::seconds(longest.length),
        history.thread_name(longest.node, longest.thread),
        if longest.is_granted { "" } else { ", which did not get the lock" },
        words::count(waits.grants, "grant", "grants"),
    );
    let idle = words::idle(waits.idle);
    let overtaken = waits.overtaken.filter(|overtaken| overtaken.times >= OFTEN).map(|one| {
        let client = history.thread_name(one.node, one.thread);
        format!("{client} was overtaken {} times while it waited", one.times)
    });
    let rest: Vec<String> = idle.into_iter().chain(overtaken).collect();
    let rest = Some(rest.join("; ")).filter(|rest| !rest.is_empty());
    [times].into_iter().chain(rest).collect()
}

/// `stock 1, 0 left, 2 sold: 1 oversold; 0 requests fenced off`.
pub fn books_line(outcome: &Outcome) -> String {
    let books = &outcome.verdict.books;
    let missing = match books.missing() {
        0 => String::new(),
        pieces => format!(", {} neither left nor sold", words::count(pieces, "item", "items")),
    };
    let under_way = match books.redis.map_or(0, |it| it.under_way) {
        0 => String::new(),
        pieces => {
            format!(", {} deducted for an order under way", words::count(pieces, "item", "items"))
        }
    };
    let to_reload = match books.redis.map_or(0, |it| it.to_reload) {
        0 => String::new(),
        pieces => format!(" ({pieces} after the next reload)"),
    };
    let doubled = match books.doubled {
        0 => String::new(),
        orders => {
            let orders = words::count(orders, "order", "orders");
            format!("; {orders} for what had been ordered already")
        }
    };
    let turned_away = match books.redis.map_or(0, |it| it.turned_away) {
        0 => String::new(),
        orders => format!("; {} refused by the store", words::count(orders, "order", "orders")),
    };
    format!(
        "stock {}, {} left{to_reload}, {} sold: {} oversold{missing}{under_way}{doubled}{turned_away}; {} fenced off",
        books.initial,
        books.remaining,
        books.sold,
        books.oversold(),
        words::count(books.fenced_off, "request", "requests"),
    )
}

/// `140 succeeded, 3 failed`, for a user's own sale.
pub fn requests_line(outcome: &Outcome) -> String {
    let all = fencepost_scenario::own::sale::requests::all(&outcome.run.history);
    let succeeded = all.iter().filter(|it| it.has_succeeded()).count();
    format!("{succeeded} succeeded, {} failed", all.len() - succeeded)
}

/// `up to 2 at once`.
pub fn holders_line(outcome: &Outcome) -> String {
    // Readers exclude only writers.
    let mut notes = outcome.run.history.notes();
    let apart = notes.find_map(|(.., note)| match note {
        Note::Sharing { .. } => Some(", not counting readers beside readers".to_owned()),
        Note::Permitted { permits, .. } => Some(format!(", with {permits} permits")),
        _ => None,
    });
    let apart = apart.unwrap_or_default();
    match outcome.verdict.max_holders {
        0 => "nobody held a lock".to_owned(),
        1 => format!("never more than 1 at once{apart}"),
        most => format!("up to {most} at once{apart}"),
    }
}

fn faults<W: Write>(painter: &mut Painter<'_, W>, outcome: &Outcome) -> fmt::Result {
    if outcome.run.faults.is_empty() {
        return painter.paragraph(&label("faults"), Style::new(), "none");
    }
    for (number, fault) in outcome.run.faults.iter().enumerate() {
        let label = label(if number == 0 { "faults" } else { "" });
        painter.paragraph(&label, Style::new(), &what_came_of(fault))?;
    }
    Ok(())
}

fn what_came_of(outcome: &FaultOutcome) -> String {
    let (fault, kind) = (&outcome.fault, outcome.fault.kind());
    match outcome.began_at {
        None => format!("{fault}: never began"),
        Some(began) if matches!(outcome.fault.action, Action::HoldMessage { .. }) => {
            match outcome.fired {
                true if fault.counts_from_message => format!("{fault}: struck at {began}"),
                true => format!("{fault}: armed at {began}, {}", hits(kind, outcome.hits)),
                false => format!("{fault}: armed at {began}, no such message came"),
            }
        }
        Some(began) if !outcome.fired => format!("{fault}: began at {began}, without effect"),
        Some(began) if outcome.hits == 0 => format!("{fault}: struck at {began}"),
        Some(began) => format!("{fault}: struck at {began}, {}", hits(kind, outcome.hits)),
    }
}

/// Counts the hits of a fault: `17 inputs waited`.
fn hits(kind: FaultKind, number: u64) -> String {
    let (one, many, what) = kind.hit();
    format!("{} {what}", words::count(number, one, many))
}

/// Writes the simulated time, the digest and the command that runs this run again.
pub fn replay<W: Write>(
    painter: &mut Painter<'_, W>,
    outcome: &Outcome,
    command: Option<&str>,
) -> fmt::Result {
    let run = &outcome.run;
    let line = format!(
        "{} simulated, {}, {} delivered, seed {}",
        // The time of a real program is no whole number of milliseconds.
        fencepost_faults::show(Duration::from_millis(run.simulated.as_millis() as u64)),
        words::count(run.events, "event", "events"),
        words::count(run.history.delivered(), "message", "messages"),
        run.seed,
    );
    painter.paragraph(&label("run"), Style::new(), &line)?;
    digest(painter, outcome)?;
    command.map_or(Ok(()), |it| painter.command("replay", it))
}

fn digest<W: Write>(painter: &mut Painter<'_, W>, outcome: &Outcome) -> fmt::Result {
    painter.paragraph(&label("digest"), Style::new(), &outcome.run.history.digest().to_string())
}
