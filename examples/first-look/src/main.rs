//! Runs a Redis lock whose holder is paused, then the same seed with a store that checks fencing tokens.

use std::error::Error;
use std::io::{self, IsTerminal as _, Write as _};

use fencepost_scenario::corpus;
use fencepost_scenario::scenario::Scenario;
use fencepost_timeline::text::{TextOptions, write_text};

fn main() -> Result<(), Box<dyn Error>> {
    let colour = io::stdout().is_terminal() && std::env::var_os("NO_COLOR").is_none();
    let mut page = String::new();
    for name in ["paused-holder", "paused-holder-reads-and-writes"] {
        let known = corpus::find(name).ok_or("the scenario comes with fencepost")?;
        let scenario = Scenario::from_toml(name, known.toml)?;
        let outcome = scenario.run(scenario.seed)?;
        let options = TextOptions { colour, ..TextOptions::default() };
        write_text(&scenario, &outcome, &options, &mut page)?;
        page.push('\n');
    }
    page.push_str("Next: cargo install --locked --path sim, then fencepost demo\n");
    Ok(io::stdout().write_all(page.as_bytes())?)
}
