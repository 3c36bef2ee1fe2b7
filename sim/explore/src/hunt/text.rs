//! Shows a hunt as text for a terminal.

use std::fmt::{self, Write};

use anstyle::{AnsiColor, Style};
use fencepost_core::lean::{VecMap, VecSet};
use fencepost_scenario::seeds::show_range;
use fencepost_timeline::paint::{PAGE_WIDTH, Painter, Styled as _, label, verdict_style};
use fencepost_timeline::words::{self, count};
use fencepost_world::judge::{Level, ViolationKind};

use crate::hunt::{HuntReport, HuntWaits, Pace, Part, StoryCount, Untested, good_news, wilson};

/// The most failures that the text lists.
const MAX_SHOWN: usize = 5;

/// The most causes that the text lists for a kind. It takes the most frequent ones.
const MAX_CAUSES: usize = 12;

/// The lines that a scenario file without faults lacks.
const DRAW: [&str; 2] = ["[random_faults]", "max = 3  # each seed draws up to 3 faults"];

/// The options of [`text`].
#[derive(Clone, Copy, Debug, Default)]
pub struct TextOptions<'a> {
    /// Whether to use terminal colours.
    pub colour: bool,
    /// The command that replays a seed, without ` --seed N` at its end.
    pub replay: Option<&'a str>,
    /// The time that the hunt took.
    pub pace: Option<Pace>,
}

/// Returns the report of a hunt as text.
///
/// The text shows how often and at which seed each kind of violation was found, which faults had an
/// effect, which runs failed, and how to replay them.
pub fn text(report: &HuntReport, options: &TextOptions<'_>) -> String {
    let mut page = String::new();
    // Writing into a string cannot fail.
    let _ = write(report, options, &mut page);
    page
}

fn write(report: &HuntReport, options: &TextOptions<'_>, page: &mut String) -> fmt::Result {
    let mut painter = Painter { out: page, colour: options.colour, width: PAGE_WIDTH };
    painter.paragraph("", Style::new().bold(), &report.scenario)?;
    painter.paragraph(&label("seeds"), Style::new(), &seeds(report))?;
    violations(&mut painter, report)?;
    faults(&mut painter, report)?;
    causes(&mut painter, report)?;
    shrunk(&mut painter, report)?;
    failures(&mut painter, report)?;
    painter.end_line()?;
    verdict(&mut painter, report)?;
    painter.level(report.level())?;
    painter.warnings(&report.warnings)?;
    waits(&mut painter, report)?;
    totals(&mut painter, report, options.pace)?;
    options.replay.map_or(Ok(()), |command| replay(&mut painter, report, command))
}

fn seeds(report: &HuntReport) -> String {
    let (range, asked) = (show_range(&report.range), show_range(&report.asked));
    let shard = |part: &Part| format!(" (shard {} of {})", part.shard, show_range(&part.of));
    let shard = report.part.as_ref().map(shard).unwrap_or_default();
    if report.range == report.asked {
        return format!("{range}{shard}, all {} run", report.seeds);
    }
    let why = if report.interrupted { "interrupted" } else { "stopped at the first finding" };
    let all = report.asked.end.saturating_sub(report.asked.start);
    format!("{range} of {asked}{shard}, {} of {all} run: {why}", report.seeds)
}

/// A line for each kind, and one for any of them.
fn violations<W: Write>(painter: &mut Painter<'_, W>, report: &HuntReport) -> fmt::Result {
    let head = format!(
        "\n{:<18}{:>10}  {:>10}  {:^23}  first seed\n",
        "violation", "seeds", "rate", "95 % interval"
    );
    painter.styled(Style::new().dimmed(), &head)?;
    for (kind, seeds) in &report.violations_by_kind {
        line(painter, report, (kind.as_str(), Level::of([*kind])), *seeds, report.first.get(kind))?;
    }
    line(
        painter,
        report,
        ("any", report.level()),
        report.violating_seeds,
        report.first.values().min(),
    )
}

fn line<W: Write>(
    painter: &mut Painter<'_, W>,
    report: &HuntReport,
    (name, level): (&str, Level),
    seeds: u64,
    first: Option<&u64>,
) -> fmt::Result {
    let [rate, low, high] = wilson(seeds, report.seeds).percents();
    let first = first.map_or_else(|| "-".to_owned(), u64::to_string);
    let style = if seeds > 0 { level.style() } else { Style::new() };
    painter.styled(style, &format!("{name:<18}"))?;
    let interval = format!("{low} to {high}");
    painter.plain(&format!("{seeds:>10}  {rate:>10}  {interval:^23}  {first}\n"))
}

fn faults<W: Write>(painter: &mut Painter<'_, W>, report: &HuntReport) -> fmt::Result {
    if report.faults.is_empty() {
        return Ok(());
    }
    let head = format!("\n{:<18}{:>14}{:>16}\n", "fault", "runs with it", "fired in runs");
    painter.styled(Style::new().dimmed(), &head)?;
    for (kind, runs) in &report.faults {
        painter.plain(&format!("{:<18}{:>14}{:>16}", kind.as_str(), runs.planned, runs.fired))?;
        if runs.fired == 0 {
            let warning = "  never fired: these runs say nothing about it";
            painter.styled(AnsiColor::Yellow.on_default(), warning)?;
        }
        painter.end_line()?;
    }
    Ok(())
}

/// Writes the causes of the first seeds of each kind.
fn causes<W: Write>(painter: &mut Painter<'_, W>, report: &HuntReport) -> fmt::Result {
    let Some(stories) = &report.stories else { return Ok(()) };
    let mut kinds = stories.seeds.keys().filter(|kind| stories.told(**kind) > 0).peekable();
    if kinds.peek().is_some() {
        let head = format!(
            "\n{:<18}{:>10}  {:>10}  {:^23}  first seed\n",
            "cause", "seeds", "share", "95 % interval"
        );
        painter.styled(Style::new().dimmed(), &head)?;
    }
    for kind in kinds {
        let examined = stories.told(*kind);
        let which = match report.violations_by_kind.get(kind) {
            Some(all) if *all > examined => format!("{examined} of {all} seeds"),
            _ => count(examined, "seed", "seeds"),
        };
        painter.paragraph("", Style::new(), &format!("{kind}, {which}, each shrunk:"))?;
        let counts = stories.of(*kind);
        let (shown, others) = counts.split_at(counts.len().min(MAX_CAUSES));
        for StoryCount { story, seeds, first } in shown {
            let [share, low, high] = wilson(*seeds, examined).percents();
            let interval = format!("{low} to {high}");
            painter.plain(&format!("{seeds:>28}  {share:>10}  {interval:^23}  {first}\n"))?;
            painter.paragraph("  ", Level::of([*kind]).style(), &story.in_words())?;
        }
        if !others.is_empty() {
            let seeds: u64 = others.iter().map(|other| other.seeds).sum();
            let stories = count(others.len() as u64, "other cause", "other causes");
            let more = format!("{seeds:>28}  of {stories}, which `--format json` lists\n");
            painter.styled(Style::new().dimmed(), &more)?;
        }
    }
    Ok(())
}

/// Writes the faults that remain of each kind's first run after shrinking.
fn shrunk<W: Write>(painter: &mut Painter<'_, W>, report: &HuntReport) -> fmt::Result {
    if report.shrunk.is_empty() {
        return Ok(());
    }
    let head =
        format!("\n{:<18}{:>10}{:>10}  the faults that remain\n", "shrunk", "faults", "runs");
    painter.styled(Style::new().dimmed(), &head)?;
    for (kind, run) in &report.shrunk {
        let left = match run.faults.as_slice() {
            [] => "no fault is needed".to_owned(),
            faults => faults.join("; "),
        };
        let faults = format!("{} → {}", run.faults_before, run.faults.len());
        let label = format!("{:<18}{faults:>10}{:>10}  ", kind.as_str(), run.runs);
        painter.paragraph(&label, Style::new(), &left)?;
    }
    Ok(())
}

fn failures<W: Write>(painter: &mut Painter<'_, W>, report: &HuntReport) -> fmt::Result {
    if report.failed_seeds == 0 {
        return Ok(());
    }
    let bad = AnsiColor::Red.on_default();
    painter.end_line()?;
    let failed = count(report.failed_seeds, "seed failed and is", "seeds failed and are");
    painter.paragraph("", bad, &format!("{failed} not judged:"))?;
    for failure in report.failures.iter().take(MAX_SHOWN) {
        let at = failure.at.as_ref().map(|at| format!(" ({at})")).unwrap_or_default();
        let line = format!("{}: {}{at}", failure.kind.as_str(), failure.message);
        painter.paragraph(&format!("  seed {}  ", failure.seed), Style::new(), &line)?;
    }
    let more = report.failed_seeds.saturating_sub(MAX_SHOWN as u64);
    if more > 0 { painter.plain(&format!("  and {more} more\n")) } else { Ok(()) }
}

fn verdict<W: Write>(painter: &mut Painter<'_, W>, report: &HuntReport) -> fmt::Result {
    if let Some(why) = report.untested() {
        return untested(why, painter, report);
    }
    let missing = report.evidence.and_then(fencepost_timeline::evidence::missing_items_in);
    let so_far = if report.is_complete() { "" } else { " so far" };
    let mut found = match (words::kinds(report.violations_by_kind.keys()), missing) {
        (none, Some(items)) if none.is_empty() => {
            format!("nothing was oversold{so_far}, but {items}")
        }
        (none, None) if none.is_empty() => format!("nothing was wrong{so_far}"),
        (kinds, Some(items)) => format!("{items}; found: {kinds}"),
        (kinds, None) => report.with_news(&format!("found: {kinds}")),
    };
    if report.failed_seeds > 0 {
        write!(found, ", and {} failed", count(report.failed_seeds, "seed", "seeds"))?;
    }
    let is_expected = report.is_as_expected();
    let expectation = match &report.expected {
        None => String::new(),
        Some(_) if is_expected => ", as expected".to_owned(),
        Some(_) if !report.never.is_empty() => words::but_never(&report.never),
        Some(kinds) if kinds.is_empty() => ", but nothing wrong was expected".to_owned(),
        Some(kinds) => format!(", but expected: {}", words::kinds(kinds)),
    };
    let style = verdict_style(report.level(), is_expected);
    painter.paragraph(&label("result"), style, &format!("{found}{expectation}"))
}

impl HuntReport {
    /// Returns the findings with what they meant for the data, if they are only overlaps.
    pub(crate) fn with_news(&self, found: &str) -> String {
        let evidence = self.evidence.filter(|_| self.level() == Level::Overlaps);
        match evidence.map(|evidence| (evidence, evidence.untested)) {
            Some((
                _,
                Some(why @ (Untested::NothingSold | Untested::TooShort | Untested::Blocked)),
            )) => {
                format!("{}; {found}", why.in_words())
            }
            Some((evidence, _)) if self.failed_seeds == 0 => {
                let checker = words::checker_of(evidence.is_fenced_by_redis);
                let doubt = self.untested_setting().map(|why| why.in_words().to_owned());
                let news = doubt.unwrap_or_else(|| good_news(evidence.fenced_off, checker));
                format!("{news}; {found}")
            }
            _ => found.to_owned(),
        }
    }
}

fn waits<W: Write>(painter: &mut Painter<'_, W>, report: &HuntReport) -> fmt::Result {
    let lines = report.waits.as_ref().map(HuntWaits::lines).unwrap_or_default();
    for (number, line) in lines.iter().enumerate() {
        let label = label(if number == 0 { "waits" } else { "" });
        painter.paragraph(&label, Style::new(), line)?;
    }
    Ok(())
}

fn totals<W: Write>(
    painter: &mut Painter<'_, W>,
    report: &HuntReport,
    pace: Option<Pace>,
) -> fmt::Result {
    let totals = format!(
        "{} s simulated, {}, {} delivered",
        report.simulated.as_secs(),
        count(report.events, "event", "events"),
        count(report.messages, "message", "messages"),
    );
    painter.paragraph(&label("total"), Style::new(), &totals)?;
    let Some(pace) = pace else { return Ok(()) };
    let pace = format!(
        "{:.2} s on {}: {:.0} runs and {:.0} simulated seconds per second",
        pace.elapsed.as_secs_f64(),
        count(pace.jobs as u64, "thread", "threads"),
        pace.runs_per_second(report),
        pace.simulated_seconds_per_second(report),
    );
    painter.paragraph(&label("pace"), Style::new(), &pace)
}

/// Writes a command that replays the first seed of each finding.
fn replay<W: Write>(
    painter: &mut Painter<'_, W>,
    report: &HuntReport,
    command: &str,
) -> fmt::Result {
    let mut firsts: VecMap<u64, VecSet<&str>> = VecMap::new();
    for (kind, seed) in &report.first {
        firsts.entry(*seed).or_default().insert(ViolationKind::as_str(*kind));
    }
    if let Some(failure) = report.failures.first() {
        firsts.entry(failure.seed).or_default().insert(failure.kind.as_str());
    }
    let mut before = label("replay");
    for (seed, kinds) in firsts {
        // The line is never wrapped, so that the user can paste it.
        painter.plain(&format!("{before}{command} --seed {seed}"))?;
        before = label("");
        let kinds = format!("  # {}", kinds.into_iter().collect::<Vec<_>>().join(", "));
        painter.styled(Style::new().dimmed(), &kinds)?;
        painter.end_line()?;
    }
    Ok(())
}

/// Writes the verdict, and what the user can change in the scenario file.
fn untested<W: Write>(
    why: Untested,
    painter: &mut Painter<'_, W>,
    report: &HuntReport,
) -> fmt::Result {
    let found = match why {
        Untested::NoFaultFired => {
            let kinds: Vec<String> = report.faults.keys().map(ToString::to_string).collect();
            format!("{}: {}", why.in_words(), kinds.join(", "))
        }
        _ => why.in_words().to_owned(),
    };
    let expected = report.expected.iter().filter(|kinds| !kinds.is_empty());
    let expected = expected.map(|kinds| format!(", but expected: {}", words::kinds(kinds)));
    let colour = if report.is_as_expected() { AnsiColor::Yellow } else { AnsiColor::Red };
    let verdict = found + &expected.collect::<String>();
    painter.paragraph(&label("result"), colour.on_default().bold(), &verdict)?;
    painter.paragraph(&label(""), Style::new(), why.advice())?;
    let lines: &[&str] = if why == Untested::NoFaultTried { &DRAW } else { &[] };
    // The lines are never wrapped, so that the user can paste them.
    lines.iter().try_for_each(|line| painter.plain(&format!("{}{line}\n", label(""))))
}
