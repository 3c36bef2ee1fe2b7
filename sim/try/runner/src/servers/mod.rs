//! What fencepost knows of the real servers from the user's installation. `run/servers.rs` starts them.
//!
//! ```text
//! definition  the commands, port and variables of a server; `presets.toml` has those that fencepost knows
//! data        the data after the setup, and its copy for each run
//! wire        the bytes between a copy and a server, with their requests
//! logins      the users and databases that an application asks for
//! mysql_login lets MySQL accept any password
//! ```

pub mod data;
pub mod database_url;
pub mod definition;
pub mod logins;
pub mod mysql_login;
pub mod wire;
