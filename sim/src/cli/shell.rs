//! `fencepost completions` and `fencepost man`: what shells and `man` know of the command line.

use std::io::{self, Write as _};
use std::path::PathBuf;

use clap::CommandFactory as _;
use clap_complete::Shell;
use miette::{IntoDiagnostic as _, miette};

use super::{Arguments, Ending, Failed, output};

#[derive(clap::Args)]
pub struct CompletionsArguments {
    /// Your shell.
    shell: Shell,
}

#[derive(clap::Args)]
pub struct ManArguments {
    /// The command. Without it, the page is about `fencepost` itself.
    command: Option<String>,
    /// Writes the pages of all commands to this folder.
    #[arg(long, value_name = "DIR", conflicts_with = "command")]
    out: Option<PathBuf>,
}

pub fn completions(arguments: &CompletionsArguments) -> Result<Ending, Failed> {
    let mut script = Vec::new();
    clap_complete::generate(arguments.shell, &mut Arguments::command(), "fencepost", &mut script);
    output::to_stdout(|out| out.write_all(&script))?;
    Ok(Ending::AsExpected)
}

pub fn man(arguments: &ManArguments) -> Result<Ending, Failed> {
    let mut all = Arguments::command();
    all.build();
    if let Some(folder) = &arguments.out {
        let mut pages = Vec::new();
        add_pages(&all, &mut pages).into_diagnostic()?;
        super::generated::write(folder, &pages)?;
        return Ok(Ending::AsExpected);
    }
    let command = match &arguments.command {
        None => &all,
        Some(name) => all.find_subcommand(name).ok_or_else(|| {
            let names: Vec<&str> = all.get_subcommands().map(clap::Command::get_name).collect();
            miette!(
                help = format!("the commands are: {}", names.join(", ")),
                "there is no command `{name}`"
            )
        })?,
    };
    let page = clap_mangen::Man::new(command.clone());
    output::to_stdout(|out| page.render(out).and_then(|()| io::Write::flush(out)))?;
    Ok(Ending::AsExpected)
}

/// Adds the name and the text of a command's page, and those of its subcommands.
fn add_pages(command: &clap::Command, pages: &mut Vec<(String, String)>) -> io::Result<()> {
    let (page, mut text) = (clap_mangen::Man::new(command.clone()), Vec::new());
    page.render(&mut text)?;
    pages.push((page.get_filename(), String::from_utf8_lossy(&text).into_owned()));
    command.get_subcommands().filter(|it| !it.is_hide_set()).try_for_each(|it| add_pages(it, pages))
}
