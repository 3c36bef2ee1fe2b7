//! Writes the command that repeats a run.

use std::ffi::OsString;

use clap::ValueEnum as _;
use fencepost_try_runner::Trial;

use super::arguments::{Arguments, Clock, Faults, TrialFormat, usual_wait};

/// The command that runs a seed with these faults again.
pub(super) fn replay(
    arguments: &Arguments,
    trial: &Trial,
    seed: u64,
    faults: Option<&Faults>,
    stock: u64,
) -> String {
    // The result of a hunt is not to be written over.
    let is_single = arguments.seeds.is_none();
    let time = arguments.time.to_possible_value().filter(|_| arguments.time != Clock::Auto);
    let text = |value: &OsString| trial.hidden_words(std::slice::from_ref(value)).concat();
    let accept: Vec<&str> = arguments.accept.iter().map(|one| one.name).collect();
    let format = arguments
        .format
        .to_possible_value()
        .filter(|_| is_single && arguments.format != TrialFormat::Text);
    let options = [
        ("--plan", arguments.plan.as_ref().map(|path| path.to_string_lossy().into_owned())),
        ("--copies", arguments.copies.map(|it| it.to_string())),
        ("--on", arguments.on.as_ref().map(|it| it.as_str().to_owned())),
        ("--release", arguments.release.clone()),
        ("--faults", faults.map(Faults::to_string)),
        ("--assume", (!arguments.assume.is_empty()).then(|| arguments.assume.join(","))),
        (
            "--stock",
            (arguments.load.is_none() && arguments.plan.is_none() || arguments.stock.is_some())
                .then(|| stock.to_string()),
        ),
        ("--seed", arguments.seed.map(|_| seed.to_string())),
        ("--time", time.map(|time| time.get_name().to_owned())),
        ("--date", arguments.date.map(|date| date.to_string())),
        ("--limit", arguments.limit.map(|limit| limit.to_string())),
        (
            "--max-wait",
            arguments
                .max_wait
                .filter(|it| *it != usual_wait() || arguments.plan.is_some())
                .map(|it| it.to_string()),
        ),
        ("--accept", (!accept.is_empty()).then(|| accept.join(","))),
        ("--setup", arguments.setup.as_ref().map(text)),
        ("--verify", arguments.verify.as_ref().map(text)),
        ("--repeat", arguments.repeat.map(|runs| runs.to_string())),
        ("--load", arguments.load.as_ref().map(text)),
        ("--format", format.map(|format| format.get_name().to_owned())),
        (
            "--out",
            arguments
                .out
                .as_ref()
                .filter(|_| is_single)
                .map(|path| path.to_string_lossy().into_owned()),
        ),
    ];
    let mut words = vec!["fencepost".to_owned(), "try".to_owned()];
    words.extend(
        options.into_iter().filter_map(|(name, value)| Some([name.to_owned(), value?])).flatten(),
    );
    words.extend(arguments.set.iter().flat_map(|key| ["--set".to_owned(), key.clone()]));
    words.extend(arguments.with.iter().flat_map(|it| ["--with".to_owned(), text(it)]));
    words.extend(arguments.worker.iter().flat_map(|it| ["--worker".to_owned(), text(it)]));
    words.push("--".to_owned());
    words.extend(trial.hidden_words(&arguments.command));
    let line = shlex::try_join(words.iter().map(String::as_str));
    line.unwrap_or_else(|_| words.join(" "))
}
