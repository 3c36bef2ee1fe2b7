//! The commands that this system cannot run. The help lists them, and they say what they need.

use miette::miette;

use super::Failed;

pub fn refusal(command: &str, system: &str) -> Failed {
    let wsl = if cfg!(windows) { "; it runs under WSL" } else { "" };
    miette!("`fencepost {command}` needs {system}{wsl}").into()
}

/// Any arguments, so that the user learns of the system first, and not of a wrong flag.
#[cfg(not(target_os = "linux"))]
#[derive(clap::Args)]
pub struct Ignored {
    #[arg(hide = true, allow_hyphen_values = true, trailing_var_arg = true)]
    _arguments: Vec<std::ffi::OsString>,
}

#[cfg(not(unix))]
pub mod serve {
    pub use super::Ignored as Arguments;
    use crate::cli::{Ending, Failed};

    pub fn main(_: &Arguments) -> Result<Ending, Failed> {
        Err(super::refusal("serve", "Linux or macOS"))
    }
}

#[cfg(not(target_os = "linux"))]
pub mod try_program {
    pub use super::Ignored as Arguments;
    use crate::cli::{Ending, Failed};

    pub fn main(_: &Arguments) -> Result<Ending, Failed> {
        Err(super::refusal("try", "Linux"))
    }
}
