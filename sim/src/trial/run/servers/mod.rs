//! Real servers from the user's installation, in virtual time. Each is a node of the world.
//!
//! ```text
//! copy ── gateway ── simulated network ── the node `postgres` ── a private port ── the real server
//!
//! definition  the commands, port and variables of a server; `presets.toml` has those that fencepost knows
//! data        the data after the setup, and its copy for each run
//! running     the processes of one run        relay      passes bytes between a node and its process
//! wire        finds the requests in the bytes   statement  names a request, and says what it is for
//! logins      the users and databases that an application asks for
//! mysql_login lets MySQL accept any password
//! ```

pub mod data;
pub mod definition;
pub mod logins;
pub mod mysql_login;
mod relay;
pub mod running;
pub mod wire;
