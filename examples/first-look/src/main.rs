//! Breaks a lock on four systems, and runs each seed again with a fencing token.

mod page;

use std::error::Error;
use std::io::{self, IsTerminal as _, Write as _};

fn main() -> Result<(), Box<dyn Error>> {
    let colour = io::stdout().is_terminal() && std::env::var_os("NO_COLOR").is_none();
    Ok(io::stdout().write_all(page::page(colour)?.as_bytes())?)
}
