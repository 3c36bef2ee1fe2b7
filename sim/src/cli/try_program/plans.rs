//! The files of `--plan` and `--save-plan`.

use std::io::{self, Read as _, Write as _};
use std::path::Path;
use std::{fmt, fs};

use miette::{Report, miette};

use super::{Arguments, check_writable, output};
use crate::trial::SavedPlan;

/// The JSON of a run with the most output is smaller than this.
const LARGEST_REPORT: u64 = 256 << 20;

pub fn read(path: &Path) -> Result<SavedPlan, Report> {
    let failure = |why: &dyn fmt::Display| miette!("--plan {}: {why}", path.display());
    let (file, mut bytes) = (fs::File::open(path).map_err(|why| failure(&why))?, Vec::new());
    if file.take(LARGEST_REPORT).read_to_end(&mut bytes).map_err(|why| failure(&why))? as u64
        == LARGEST_REPORT
    {
        return Err(failure(&"accepted is a report of up to 256 MiB"));
    }
    let text = str::from_utf8(&bytes).map_err(|_| failure(&"save it as UTF-8"))?;
    SavedPlan::read(text.trim_start_matches('\u{feff}')).map_err(|why| failure(&why))
}

/// Fails if the plan could not be written, or if the report would take the place of a plan.
pub fn check_files(arguments: &Arguments) -> Result<(), Report> {
    let real = |path: &Path| fs::canonicalize(path).or_else(|_| std::path::absolute(path)).ok();
    let Some(file) = &arguments.save_plan else { return Ok(()) };
    if arguments.out.as_ref().is_some_and(|it| real(it) == real(file)) {
        return Err(miette!("`--out` and `--save-plan` name the same file: each needs its own"));
    }
    check_writable(file)
}

/// Writes the plan of a failure. Without one, the file keeps the plan of an earlier failure.
pub fn save(arguments: &Arguments, plan: Option<&SavedPlan>) -> Result<(), Report> {
    let Some(path) = &arguments.save_plan else { return Ok(()) };
    let line = match plan {
        Some(plan) => {
            let text = plan.file().map_err(|why| miette!("--save-plan: {why}"))?;
            output::to_file(path, |out| out.write_all(text.as_bytes()))?;
            format!("The plan is in {0}. `--plan {0}` runs it again.", path.display())
        }
        None => format!("Nothing has failed, so fencepost has not written {}.", path.display()),
    };
    _ = writeln!(io::stderr(), "{line}");
    Ok(())
}
