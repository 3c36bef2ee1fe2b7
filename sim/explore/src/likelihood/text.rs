//! Shows a curve as text: a bar for each point, and the moment at which the violation became
//! likely.

use std::fmt::{self, Write};
use std::num::NonZeroU64;

use anstyle::{AnsiColor, Style};
use fencepost_timeline::paint::{PAGE_WIDTH, Painter, label};
use fencepost_timeline::words::count;

use crate::hunt::wilson;
use crate::likelihood::{Curve, Point, Turn};

/// The bar of a point from which every future violates.
const BAR_WIDTH: u32 = 30;

/// The options of [`text`].
#[derive(Clone, Copy, Debug, Default)]
pub struct TextOptions<'a> {
    /// Whether to use terminal colours.
    pub colour: bool,
    /// The command that repeats the run, without ` --seed N` at its end.
    pub replay: Option<&'a str>,
}

/// Returns a curve as text.
pub fn text(curve: &Curve, options: &TextOptions<'_>) -> String {
    let mut page = String::new();
    // Writing into a string cannot fail.
    let _ = write(curve, options, &mut page);
    page
}

fn write(curve: &Curve, options: &TextOptions<'_>, page: &mut String) -> fmt::Result {
    let mut painter = Painter { out: page, colour: options.colour, width: PAGE_WIDTH };
    let Curve { scenario, seed, violation, futures, points, lost, sealed, warnings } = curve;
    painter.paragraph("", Style::new().bold(), scenario)?;
    painter.paragraph(&label("seed"), Style::new(), &seed.to_string())?;
    painter.warnings(warnings)?;
    let found = format!("✖ {} at event {}, {}: ", violation.kind, violation.record.0, violation.at);
    painter.paragraph(
        &label("violation"),
        Style::new(),
        &format!("{found}{}", violation.detail),
    )?;
    let tried = count(u64::from(*futures), "continuation", "continuations");
    let tried = format!(
        "{tried} from each point. `bad` is the number of one that violates, `good` of one that does not."
    );
    painter.paragraph(&label("tried"), Style::new(), &tried)?;

    let head = format!(
        "\n{:>9}{:>12}{:>10}  {:^18}{:>9}{:>6}  share that violates\n",
        "event", "time", "violate", "95 % interval", "bad", "good"
    );
    painter.styled(Style::new().dimmed(), &head)?;
    for point in points {
        line(&mut painter, point, *futures)?;
    }
    painter.end_line()?;
    write_turn(&mut painter, "lost", "half of the continuations or more violate", lost.as_ref())?;
    // One paragraph is enough if both turns are the same.
    if sealed != lost {
        write_turn(&mut painter, "sealed", "all continuations violate", sealed.as_ref())?;
    }
    options.replay.map_or(Ok(()), |command| replay(&mut painter, command, curve))
}

/// Writes the commands that show the run and two continuations. One starts at the turn `lost` and violates. The other
/// starts just before it and does not.
fn replay<W: Write>(painter: &mut Painter<'_, W>, command: &str, curve: &Curve) -> fmt::Result {
    let seed = curve.seed;
    painter.plain(&format!("{}{command} --seed {seed}\n", label("replay")))?;
    let lost = curve.lost.as_ref();
    let before = lost.map(|lost| lost.before.unwrap_or(lost.from));
    let shown = lost.and_then(|lost| Some((lost.from, lost.from.first_violating?, "violates")));
    let unharmed = before.and_then(|point| Some((point, point.first_harmless?, "does not")));
    for (point, future, said) in shown.into_iter().chain(unharmed) {
        let from = format!("--from {} --continuation {future}", point.event.0);
        painter.plain(&format!("{}{command} --seed {seed} {from}", label("")))?;
        painter.styled(Style::new().dimmed(), &format!("  # {said}\n"))?;
    }
    Ok(())
}

fn line<W: Write>(painter: &mut Painter<'_, W>, point: &Point, futures: u32) -> fmt::Result {
    let Point { event, at, violating, failed, first_violating, first_harmless } = *point;
    let [_, low, high] = wilson(u64::from(violating), u64::from(futures)).percents();
    let number = |future: Option<NonZeroU64>| future.map_or("-".to_owned(), |one| one.to_string());
    let row = format!(
        "{:>9}{:>12}{violating:>10}  {:^18}{:>9}{:>6}  ",
        event.0,
        at.to_string(),
        format!("{low} to {high}"),
        number(first_violating),
        number(first_harmless),
    );
    painter.plain(&row)?;
    let full = u64::from(violating) * u64::from(BAR_WIDTH) / u64::from(futures.max(1));
    let full = usize::try_from(full).unwrap_or_default();
    painter.styled(AnsiColor::Red.on_default(), &"█".repeat(full))?;
    // None and some must not look the same.
    let some = if violating > 0 && full == 0 { "▏" } else { "" };
    painter.styled(AnsiColor::Red.on_default(), some)?;
    if failed > 0 {
        painter.styled(AnsiColor::Yellow.on_default(), &format!("  {failed} failed"))?;
    }
    painter.end_line()
}

/// Writes the point from which a share of the continuations violates, and the events just before it.
fn write_turn<W: Write>(
    painter: &mut Painter<'_, W>,
    name: &str,
    share: &str,
    turn: Option<&Turn>,
) -> fmt::Result {
    let Some(Turn { from, before, is_exact, between }) = turn else {
        return painter.paragraph(
            &label(name),
            Style::new(),
            "unknown: fewer continuations violate at the last point",
        );
    };
    let said = match before {
        None => format!("from the start on, {share}"),
        Some(before) => format!(
            "from event {} ({}) on, {share}: {} there, {} at event {}",
            from.event.0, from.at, from.violating, before.violating, before.event.0,
        ),
    };
    painter.paragraph(&label(name), Style::new().bold(), &said)?;
    for (number, moment) in between.iter().enumerate() {
        let first = if *is_exact { "between  " } else { "last     " };
        let first = if number == 0 { first } else { "         " };
        painter.paragraph(&format!("{}{first}", label("")), Style::new(), &moment.to_string())?;
    }
    if *is_exact {
        return Ok(());
    }
    let more = "there are other events between the two points: more points find the exact event";
    painter.paragraph(&label(""), Style::new().dimmed(), more)
}
