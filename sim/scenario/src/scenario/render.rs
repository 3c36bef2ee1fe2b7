//! Shows an error to a person: the message, the lines of the file, and what would be accepted.

use annotate_snippets::renderer::DecorStyle;
use annotate_snippets::{AnnotationKind, Element, Group, Level, Renderer, Snippet};
use miette::{Diagnostic, LabeledSpan, SourceCode};

/// The width of "  = help: " before a help text, with room for line numbers of three digits.
const INDENT: usize = 12;

/// Formats an error with the lines of the file that it is about, `width` columns wide.
///
/// ```
/// use fencepost_scenario::scenario::{Scenario, render};
///
/// let wrong = Scenario::from_toml("sale.toml", "title = 'A sale'\nlock.recipe = 'set-xn'").unwrap_err();
/// let shown = render(&wrong, false, 100);
/// assert!(shown.contains("sale.toml:2") && shown.contains("set-nx"), "{shown}");
/// ```
pub fn render(error: &dyn Diagnostic, color: bool, width: usize) -> String {
    let renderer = if color { Renderer::styled() } else { Renderer::plain() };
    let renderer = renderer.decor_style(DecorStyle::Unicode).term_width(width);
    let mut shown = renderer.render(&[group(error, error.source_code(), width)]);
    for related in error.related().into_iter().flatten() {
        let source = related.source_code().or(error.source_code());
        shown.push_str("\n\n");
        shown.push_str(&renderer.render(&[group(related, source, width)]));
    }
    shown.push('\n');
    shown
}

fn group<'a>(error: &dyn Diagnostic, source: Option<&dyn SourceCode>, width: usize) -> Group<'a> {
    let options = textwrap::Options::new(width.saturating_sub(INDENT).max(20)).break_words(false);
    // An indented line is code, which a user has to be able to paste.
    let wrapped_line = |line: &str| match line.starts_with(' ') {
        true => line.to_owned(),
        false => textwrap::fill(line, &options),
    };
    let wrapped = |text: String| text.lines().map(wrapped_line).collect::<Vec<_>>().join("\n");
    let snippets = error.labels().into_iter().flatten();
    let snippets = snippets.filter_map(|label| snippet(&label, source?)).map(Element::from);
    let causes = std::iter::successors(error.source(), |cause| cause.source());
    let causes = causes.map(|cause| Level::NOTE.message(wrapped(cause.to_string())).into());
    let help = error.help().map(|help| Level::HELP.message(wrapped(help.to_string())).into());
    let title = Level::ERROR.primary_title(error.to_string());
    title.elements(snippets.chain(causes).chain(help))
}

/// The line that a label is on, with those beside it.
fn snippet<'a>(
    label: &LabeledSpan,
    source: &dyn SourceCode,
) -> Option<Snippet<'a, annotate_snippets::Annotation<'a>>> {
    let lines = source.read_span(label.inner(), 1, 1).ok()?;
    let text = String::from_utf8_lossy(lines.data()).into_owned();
    let start = label.offset().checked_sub(lines.span().offset())?;
    let place = AnnotationKind::Primary.span(start..start + label.len());
    let place = place.label(label.label().map(str::to_owned));
    let snippet = Snippet::source(text).line_start(lines.line() + 1).fold(false);
    Some(snippet.path(lines.name().map(str::to_owned)).annotation(place))
}
