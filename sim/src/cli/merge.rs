//! `fencepost merge`.

use std::io::{self, Write as _};

use miette::{Report, miette};

use super::folder::read_report;
use super::hunt::{ending, text};
use super::{Ending, Failed, HuntFormat, MergeArguments, output};
use fencepost_explore::hunt::{self, MergeError, TextOptions};

pub fn main(arguments: &MergeArguments) -> Result<Ending, Failed> {
    let read = |path: &std::path::PathBuf| {
        read_report(path).map(|report| (path.display().to_string(), report))
    };
    let reports: Result<Vec<_>, Report> = arguments.reports.iter().map(read).collect();
    let merged = match reports?.as_slice() {
        [(_, partial)] if !partial.is_complete() => partial.clone(),
        reports => hunt::merge(reports.to_vec()).map_err(explain)?,
    };
    let write = |out: &mut output::Out<'_>, colour: bool| match arguments.format {
        HuntFormat::Json => hunt::json(&merged, None, out),
        HuntFormat::Text => {
            let options = TextOptions { colour, ..TextOptions::default() };
            out.write_all(text(&merged, &options, arguments.accept).as_bytes())
        }
    };
    match &arguments.out {
        Some(path) => output::to_file(path, |out| write(out, false))?,
        None => output::to_stdout(|out| write(out, output::wants_colour(&io::stdout())))?,
    }
    Ok(ending(&merged, arguments.accept))
}

/// Adds advice to the error.
fn explain(error: MergeError) -> Report {
    miette!(help = error.remedy(), "{error}")
}
