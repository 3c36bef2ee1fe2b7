//! The errors of `serve`.

use std::io;
use std::net::SocketAddr;

use fencepost_world::RunError;

use crate::addresses::NoAddress;

/// The reason why the servers could not start, or stopped.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum ServeError {
    /// The backend has no servers that a program outside can reach.
    #[error("`{0}` has no servers that other programs can reach")]
    NoServers(&'static str),
    /// A node has no usable address.
    #[error(transparent)]
    NoAddress(#[from] NoAddress),
    /// The operating system refuses to listen at an address.
    #[error("cannot listen at {address}: {error}")]
    Bind { address: SocketAddr, error: io::Error },
    /// Another error of the operating system.
    #[error("cannot serve: {0}")]
    System(#[from] io::Error),
    /// The simulation stopped with an error.
    #[error(transparent)]
    Run(#[from] RunError),
    /// A real server can only stand for one Redis.
    #[error("a real server can take the place of `redis` alone, and not of `{0}`")]
    NotOneRedis(&'static str),
    /// A real server cannot have a fault of the settings.
    #[error("{0}")]
    Unfit(String),
    /// A real server cannot be started.
    #[error("cannot start `{program}`: {error}")]
    Start { program: String, error: io::Error },
    /// A real server has ended.
    #[error("{0}")]
    Ended(String),
}
