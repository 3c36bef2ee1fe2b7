//! Writes a trial for a terminal.

use std::fmt::{self, Write};
use std::time::Duration;

use anstyle::{AnsiColor, Style};
use fencepost_faults::show;
use fencepost_report::parts;
use fencepost_timeline::paint::{PAGE_WIDTH, Painter, Styled as _, label, printable};
use fencepost_timeline::words;
use fencepost_try_logic::checkers::{VERIFY, has_nothing_to_judge, is_advice};
use fencepost_try_logic::log::{CopyReport, End};
use fencepost_try_logic::time::Time;
use fencepost_world::judge::{self, Hold, HoldEnd, Level, ViolationKind};

use super::collision::{evidence, table};
use super::names::{in_sentence, in_timeline};
use crate::excerpt;
use crate::outcome::Trial;
use crate::readable::{plain, readable};
use crate::secrets::hidden_in_document;

/// A copy that has the lock for this long at the end of a run will not give it back.
const LONG_HOLD: Duration = Duration::from_secs(5);

/// Returns the report, which ends with the command `replay`. With `is_full`, it also has the timeline and the measures.
pub fn text(trial: &Trial, replay: &str, is_full: bool, colour: bool, width: usize) -> String {
    written(colour, width, |painter| {
        painter.paragraph("", Style::new().bold(), &trial.scenario.title)?;
        story(painter, trial)?;
        if is_full {
            painter.paragraph("", Style::new().dimmed(), &setting(trial))?;
            painter.end_line()?;
            let timeline =
                written(colour, width, |it| parts::write_timeline(it, &trial.outcome, None));
            painter.out.write_str(&in_timeline(timeline, trial))?;
            painter.end_line()?;
        }
        verdict(painter, trial, is_full)?;
        if is_full {
            measures(painter, trial)?;
        }
        remarks(painter, trial, is_full)?;
        let replay: String = replay.chars().map(printable).collect();
        painter.plain(&format!("{}{replay}\n", label("replay")))
    })
}

/// Returns the lines below the timeline: the verdict, the ends of the copies and the output of those
/// that failed.
pub fn closing(trial: &Trial) -> String {
    written(false, PAGE_WIDTH, |painter| {
        story(painter, trial)?;
        verdict(painter, trial, true)?;
        remarks(painter, trial, true)
    })
}

/// Writes what went wrong, the two jobs, what `--verify` said, and the fix.
/// For a pass, it writes a round in which the store has refused a write.
fn story<W: Write>(painter: &mut Painter<'_, W>, trial: &Trial) -> fmt::Result {
    let collision = trial.context.collision.as_ref();
    let headline = collision.map(|it| &it.summary).filter(|it| !it.is_empty());
    for sentence in headline.into_iter().chain(&trial.context.causes) {
        painter.paragraph("", trial.level().style().bold(), sentence)?;
    }
    painter.end_line()?;
    if let Some(collision) = collision {
        painter.plain(&format!("{}\n\n", table(collision, painter.width).join("\n")))?;
    }
    if let Some(example) =
        trial.context.evidence.fencing.example.as_ref().filter(|_| trial.has_passed())
    {
        painter.paragraph("", Style::new().bold(), &example.summary)?;
        painter.plain(&format!("\n{}\n\n", table(example, painter.width).join("\n")))?;
    }
    if !trial.context.refusals.is_empty() {
        verbatim(painter, "refused", &trial.context.refusals)?;
        painter.end_line()?;
    }
    if trial.outcome.verdict.first(VERIFY).is_some() {
        verification(painter, trial)?;
        painter.end_line()?;
    }
    if let Some(fix) = collision.and_then(|it| it.fix) {
        painter.paragraph("", Style::new().bold(), &format!("Fix: {fix}."))?;
        painter.end_line()?;
    }
    Ok(())
}

/// Names the kind of time, with the reason for it.
pub fn time(time: Time, reason: Option<&str>) -> String {
    reason.map_or_else(|| time.to_string(), |reason| format!("{time}, because {reason}"))
}

/// Returns a label and a line about the second run in virtual time, if there was one.
pub fn replayed(trial: &Trial) -> Option<(&'static str, String)> {
    if trial.context.replays? {
        let digest = trial.outcome.run.history.digest();
        return Some(("replays", format!("a second run had the same digest, {digest}")));
    }
    let cause = match trial.log().host.unrepeatable.as_slice() {
        [] => "The program may read files or the process list that change.".to_owned(),
        causes => in_sentence(&causes.join(" ")),
    };
    Some(("differs", format!("a second run had another digest. {cause}")))
}

/// Returns the message and the help of an error, if no copy has ever had the lock.
pub fn complaint(trial: &Trial) -> Option<(String, String)> {
    let log = trial.log();
    if !has_nothing_to_judge(log) {
        return None;
    }
    let failed = trial.copies.iter().find(|copy| copy.failed);
    let copy = failed.or_else(|| trial.copies.first())?;
    let within = match trial.end {
        End::Limit => format!(" within {}s (`--limit`)", trial.log().length().as_secs()),
        _ => String::new(),
    };
    let message = match failed {
        Some(copy) if log.lock.is_asked || log.shows_data() => {
            format!("{} before fencepost had anything to judge", ending(copy))
        }
        Some(copy) => format!("{} before a copy had the lock", ending(copy)),
        None => {
            format!("no copy printed `fencepost: acquired`{within}, so there is nothing to judge")
        }
    };
    let closed_ports = [&log.host.refused_before[..], &log.host.closed_ports].concat();
    let lines = excerpt::of_copy(copy);
    let printed = match lines.is_empty() {
        true => format!("{} printed nothing", in_sentence(&copy.name)),
        false => format!("{} printed:\n{}", in_sentence(&copy.name), lines.join("\n")),
    };
    let hint = match (&trial.settings.verify, &trial.settings.load) {
        (Some(_), Some(_)) => {
            "No copy used a server of the run. Check that the copies accept the requests of `--load`, and that it waits for them."
        }
        (Some(_), None) => {
            "No copy used a server of the run, so print that line. A test runner may hide the output: pytest needs `-s`."
        }
        (None, _) => {
            "Print that line, or let the shop or `--verify` judge the data. A test runner may hide the output: pytest needs `-s`."
        }
    };
    let hint = (failed.is_none() && closed_ports.is_empty()).then(|| hint.to_owned());
    let causes = closed_ports.iter().map(|it| in_sentence(it)).chain(hint);
    let reason = trial
        .time_reason
        .iter()
        .map(|reason| format!("The run took real time, because {}.", in_sentence(reason)));
    Some((
        message,
        reason
            .chain(causes)
            .chain([printed])
            .chain(failed.map(|_| in_sentence(&log.host.variables)))
            .collect::<Vec<_>>()
            .join("\n"),
    ))
}

pub fn written(
    colour: bool,
    width: usize,
    write: impl FnOnce(&mut Painter<'_, String>) -> fmt::Result,
) -> String {
    let mut text = String::new();
    // Writing to a string cannot fail.
    let _ = write(&mut Painter { out: &mut text, colour, width });
    hidden_in_document(&text)
}

/// `3 copies on redis, lease 2s; seed 0`.
fn setting(trial: &Trial) -> String {
    let scenario = &trial.scenario;
    let copies = words::count(trial.copies.len() as u64, "copy", "copies");
    let version = scenario.version().map(|it| format!(" ({})", it.product())).unwrap_or_default();
    let lease = scenario.lock.lease().map(|it| format!(", lease {}", show(it))).unwrap_or_default();
    let real = &trial.settings.servers;
    let is_used = real.is_empty() || trial.log().uses_simulated();
    let simulated = is_used.then(|| format!("{}{version}", trial.settings.backend.as_str()));
    let servers: Vec<String> =
        simulated.into_iter().chain(real.iter().map(|it| it.name.clone())).collect();
    format!(
        "{copies} on {}{lease}; seed {}; {} of {} time",
        servers.join(" and "),
        scenario.seed,
        words::seconds(trial.log().length()),
        trial.time
    )
}

/// Returns the meaning of the trial's level, as a sentence.
pub fn headline(trial: &Trial) -> &'static str {
    let is_data_judged = trial.is_data_judged();
    let is_only_token =
        trial.outcome.verdict.kinds().into_iter().eq([ViolationKind::TokenRegression]);
    match trial.level() {
        Level::Holds if trial.context.evidence.fencing.refused > 0 => {
            "No data was lost. The store refused writes that came too late."
        }
        Level::Holds => "Nothing went wrong.",
        Level::NotJudged => {
            "This run could not have shown every failure, so it says nothing about the lock."
        }
        Level::Overlaps if is_only_token && is_data_judged => {
            "No data was lost, although a token was not higher than an earlier one."
        }
        Level::Overlaps if is_only_token => {
            "A token was not higher than an earlier one. Nothing judged the data."
        }
        Level::Overlaps if is_data_judged => {
            "No data was lost, although the lock did not keep the copies apart."
        }
        Level::Overlaps => "The lock did not keep the copies apart. Nothing judged the data.",
        Level::GetsStuck
            if trial
                .log()
                .plan
                .rounds()
                .is_some_and(|it| it.list.iter().any(|it| it.has_fault())) =>
        {
            "The work did not go on after the fault."
        }
        Level::GetsStuck => "A copy did not get the lock in time.",
        _ if trial.outcome.verdict.first(VERIFY).is_some() => "`--verify` found wrong data.",
        _ => "The program lost data.",
    }
}

fn verdict<W: Write>(painter: &mut Painter<'_, W>, trial: &Trial, is_full: bool) -> fmt::Result {
    let colour = match trial.level() {
        Level::Holds => AnsiColor::Green,
        Level::NotJudged | Level::Overlaps => AnsiColor::Yellow,
        _ => AnsiColor::Red,
    };
    let (style, plain) = (colour.on_default().bold(), Style::new());
    painter.paragraph(
        &label("level"),
        style,
        &format!("{}: {}", trial.level(), headline(trial)),
    )?;
    // One group has the level of the whole.
    let judged = trial.context.groups.iter().filter(|it| is_full || it.level != Level::NotJudged);
    let has_several = judged.clone().count() > 1;
    let groups = judged.filter(|_| has_several).map(|it| {
        match it.cause.as_ref().filter(|cause| trial.doubts.iter().all(|it| it.cause != **cause)) {
            Some(cause) => format!("{}: {} ({cause})", it.name, it.level),
            None => format!("{}: {}", it.name, it.level),
        }
    });
    list(painter, "groups", &groups.collect::<Vec<_>>())?;
    if is_full || !trial.has_failed() {
        list(painter, "tried", trial.context.extent.as_slice())?;
    }
    if !trial.has_failed() {
        let mut lines = evidence(&trial.context.evidence, trial.context.extent.is_some());
        lines.extend(
            trial.context.notes.iter().filter(|it| is_full || !is_advice(it, false)).cloned(),
        );
        list(painter, "evidence", &lines)?;
    }
    if !trial.has_failed() {
        verification(painter, trial)?;
        list(painter, "not tried", &not_tried(trial))?;
    }
    for doubt in trial.doubts.iter().filter(|_| is_full || !trial.has_failed()) {
        painter.paragraph(&label("untested"), plain, &in_sentence(&doubt.cause))?;
        painter.paragraph(&label("next step"), plain, &in_sentence(&doubt.next_step))?;
    }
    let verdict = &trial.outcome.verdict;
    // The story has told these already.
    let is_told = |kind: &ViolationKind| {
        !is_full
            && (*kind == VERIFY
                || trial.context.collision.is_some() && trial.level() == Level::LosesData)
    };
    let kinds = Vec::from_iter(verdict.kinds().into_iter().filter(|it| !is_told(it)));
    if verdict.kinds().iter().any(|it| is_full || *it != VERIFY) {
        let accepted = if trial.has_failed() { "" } else { ", which you accept" };
        painter.paragraph(
            &label("result"),
            plain,
            &format!("violated: {}{accepted}", words::kinds(&verdict.kinds())),
        )?;
    }
    for first in kinds.into_iter().filter_map(|kind| verdict.first(kind)) {
        let times = match verdict.violations.iter().filter(|one| one.kind == first.kind).count() {
            1 => format!("once, at {}", first.at),
            number => format!("{number} times, first at {}", first.at),
        };
        painter.paragraph(&label(""), style, &format!("✖ {}: {times}", first.kind))?;
        painter.paragraph(&format!("{}  ", label("")), plain, &in_sentence(&first.detail))?;
    }
    Ok(())
}

/// Returns what a pass says nothing about.
fn not_tried(trial: &Trial) -> Vec<String> {
    let open = trial
        .context
        .groups
        .iter()
        .filter(|it| it.level == Level::NotJudged && trial.is_conclusive());
    let open = Vec::from_iter(open);
    let groups = open.chunk_by(|one, next| one.cause == next.cause).map(|same| {
        let names = Vec::from_iter(same.iter().map(|it| it.name)).join(" and ");
        format!("{names}: {}", same[0].cause.as_deref().unwrap_or_default())
    });
    let by_name = !trial.context.groups.is_empty() && trial.time == Time::Virtual;
    groups
        .chain(trial.context.gap.map(str::to_owned))
        .chain(by_name.then(|| {
            let deploy =
                if trial.context.has_deploy { "the wait after a deploy" } else { "a deploy" };
            let comma = if trial.context.has_deploy { "," } else { "" };
            match trial.context.has_hanging_call {
                true => format!("{deploy}: run `--faults sigterm` too"),
                false => format!(
                    "{deploy}{comma} and a call that hangs: run `--faults sigterm,no-answer` too"
                ),
            }
        }))
        .collect()
}

fn verification<W: Write>(painter: &mut Painter<'_, W>, trial: &Trial) -> fmt::Result {
    let Some(verification) = &trial.verification else { return Ok(()) };
    let result = if verification.passed {
        "passed".to_owned()
    } else {
        format!("failed with {}", verification.ended)
    };
    painter.paragraph(&label("verify"), Style::new(), &result)?;
    quote(painter, verification.output.iter().map(String::as_str))
}

fn measures<W: Write>(painter: &mut Painter<'_, W>, trial: &Trial) -> fmt::Result {
    let unjudged = trial.outcome.verdict.unjudged.iter();
    let unjudged: Vec<String> =
        unjudged.map(|one| format!("{}: {}", one.kind, one.reason)).collect();
    let (books, holders, waits) = parts::measures(&trial.outcome);
    list(painter, "unjudged", &unjudged)?;
    list(painter, "books", trial.log().observations.shop.is_used.then_some(books).as_slice())?;
    list(
        painter,
        "holders",
        (!trial.log().plan.reading.infers_holds).then_some(holders).as_slice(),
    )?;
    list(painter, "waits", &waits)?;
    let faults: Vec<String> = match &trial.outcome.plan[..] {
        [] => vec!["none".to_owned()],
        plan => {
            let is_held_back = |place| {
                trial.log().run.faults.get(place).is_some_and(|it| trial.log().is_hold_back(it))
            };
            plan.iter()
                .enumerate()
                .filter(|it| !is_held_back(it.0))
                .map(|it| it.1.to_string())
                .collect()
        }
    };
    list(painter, "faults", &faults)
}

fn remarks<W: Write>(painter: &mut Painter<'_, W>, trial: &Trial, is_full: bool) -> fmt::Result {
    if is_full || trial.time == Time::Real {
        list(painter, "time", &[time(trial.time, trial.time_reason.as_deref())])?;
    }
    if is_full {
        list(painter, "date", &[trial.date().to_string()])?;
        let ended: Vec<String> = trial.copies.iter().map(ending).collect();
        list(painter, "copies", &[ended.join("; ")])?;
    }
    let kinds =
        trial.copies.chunks(trial.settings.copies.into()).skip(1).zip(&trial.settings.workers);
    let workers = kinds.map(|(copies, script)| {
        let names: Vec<&str> = copies.iter().map(|it| it.name.as_str()).collect();
        format!("{}: {}", in_sentence(&names.join(", ")), readable(&script.to_string_lossy()))
    });
    if is_full || trial.has_failed() {
        verbatim(painter, "workers", &workers.collect::<Vec<_>>())?;
    }
    let kept = never_released(trial).into_iter().map(|hold| {
        let (name, lock) =
            (trial.outcome.run.history.name(hold.node), plain(&hold.lock.to_string()));
        format!("{name} got {lock} at {} and never released it", hold.from)
    });
    if is_full || trial.level() == Level::GetsStuck && trial.context.collision.is_none() {
        list(painter, "kept", &kept.collect::<Vec<_>>())?;
    }
    if trial.end == End::Limit && !trial.log().lacks_holds() {
        painter.paragraph(&label("end"), Style::new(), "the time was up (`--limit`)")?;
    }
    for warning in trial.warnings.iter().filter(|it| is_full || !is_advice(it, trial.has_failed()))
    {
        painter.paragraph(
            &label("warning"),
            AnsiColor::Yellow.on_default(),
            &in_sentence(warning),
        )?;
    }
    // A program that goes on after its errors mostly prints them.
    let has_not_worked = trial.level() == Level::NotJudged
        && (trial.cannot_work() || trial.log().has_done_nothing())
        && trial.copies.iter().all(|it| !it.failed);
    let first = trial.copies.iter().find(|it| has_not_worked && !it.output.is_empty());
    for copy in trial.copies.iter().filter(|copy| copy.failed).chain(first) {
        list(painter, "output", &[format!("of {}:", copy.name)])?;
        quote(painter, excerpt::of_copy(copy).into_iter())?;
    }
    Ok(())
}

/// Writes paragraphs under one label.
pub fn list<W: Write>(painter: &mut Painter<'_, W>, name: &str, lines: &[String]) -> fmt::Result {
    verbatim(painter, name, &Vec::from_iter(lines.iter().map(|it| in_sentence(it))))
}

/// The same for the user's own commands and requests.
fn verbatim<W: Write>(painter: &mut Painter<'_, W>, name: &str, lines: &[String]) -> fmt::Result {
    let names = [name].into_iter().chain(std::iter::repeat(""));
    names
        .zip(lines)
        .try_for_each(|(name, line)| painter.paragraph(&label(name), Style::new(), line))
}

/// Writes the lines of a program with their blanks.
fn quote<'l, W: Write>(
    painter: &mut Painter<'_, W>,
    mut lines: impl Iterator<Item = &'l str>,
) -> fmt::Result {
    lines.try_for_each(|line| painter.plain(&format!("{}  {line}\n", label(""))))
}

/// Returns the holds that lasted to the end while another copy waited.
fn never_released(trial: &Trial) -> Vec<Hold> {
    let waits = &trial.outcome.verdict.waits;
    let has_waited = waits.longest.is_some_and(|wait| !wait.is_granted && wait.length >= LONG_HOLD);
    let end = trial.outcome.run.history.end();
    let mut holds = judge::holds(&trial.outcome.run.history);
    holds.retain(|hold| {
        let is_long = end.saturating_since(hold.from) >= LONG_HOLD;
        has_waited && is_long && hold.ended_by == HoldEnd::Open
    });
    holds
}

pub fn ending(copy: &CopyReport) -> String {
    match &copy.ended {
        Some(status) => format!("{} ended with {status}", in_sentence(&copy.name)),
        None => format!("{} was still running", in_sentence(&copy.name)),
    }
}
