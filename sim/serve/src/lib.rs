//! Serves the simulated servers behind real sockets, on the real clock, as `fencepost serve` does.
//!
//! The servers run in the same world as in every simulation, so all faults work in the same way.
//! All programs outside connect through one more node, which is named `client`. Faults can also name
//! one of them: `client:NAME`, with the name that the client has given itself (`CLIENT SETNAME`), or
//! `client:ADDRESS`.
//!
//! ```
//! use fencepost_scenario::scenario::{Backend, Scenario};
//! use fencepost_serve::{Listen, Serving, Settings};
//! use std::io::{Read as _, Write as _};
//! use std::net::TcpStream;
//! use std::os::unix::net::UnixStream;
//!
//! let redis = Scenario::default().backend.expect("one Redis");
//! let mut settings = Settings::new(redis);
//! settings.listen = Listen::Ports(([127, 0, 0, 1], 0).into()); // whatever port is free
//!
//! let (stop, when) = UnixStream::pair()?;
//! let serving = Serving::bind(settings, when)?;
//! let (name, at) = serving.places().next().expect("a node");
//! assert_eq!(name, "redis");
//!
//! let client = std::thread::spawn(move || {
//!     let mut redis = TcpStream::connect(at)?;
//!     redis.write_all(b"SET stock 1\r\n")?;
//!     let mut reply = [0; 5];
//!     redis.read_exact(&mut reply)?;
//!     drop(stop); // stops the servers
//!     std::io::Result::Ok(reply)
//! });
//! serving.run(&mut |line| eprintln!("{line}"))?;
//! assert_eq!(&client.join().expect("no panic")?, b"+OK\r\n");
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! # Differences from real servers
//!
//! `models/redis/FIDELITY.md` and `models/zookeeper/FIDELITY.md` list the differences of the
//! models. Clients of this module can see some more:
//!
//! * A node that is down refuses connections. A node without power, or cut off from `client`, does
//!   not answer. This host's kernel still completes the handshake, so the client's requests time
//!   out, not its connection attempt.
//! * `CLIENT LIST` does not know the clients' own addresses. There is no `maxclients` and no
//!   `maxClientCnxns`.
//! * The server closes the connection of a client that leaves 32 MiB of answers unread, even if the
//!   client has no subscription.
//! * A program outside cannot be a replica. The server closes the connection of a client that sends
//!   `PSYNC` when the replication stream begins.
//! * ZooKeeper requests that the model does not know, such as `whoAmI`, fail with
//!   `UNIMPLEMENTED`, in the order of the requests. `getACL` answers that everyone may do
//!   everything. Containers with data are never removed. A node without data has empty data. The
//!   only four-letter words are `srvr` and `envi`.
//! * The append-only file and the ensemble's log lie in memory. They are never rewritten, so they
//!   grow with each write.
//!
//! # Source files
//!
//! ```text
//! gateway        the node `client`, which connects programs outside with the simulation
//! sockets        the real sockets
//! bridge         the link between the sockets and the simulation
//! settings       the settings, and what a scenario sets
//! console        console connections; control: their commands
//! named_clients  the clients that faults name
//! addresses      the addresses of the nodes
//! real           a real Redis in place of the simulated one; monitor: its events; leases: its grants
//! queue          the order in which clients are served
//! clock          the real clock
//! processes/     real processes, which `fencepost try` uses too
//! ```

#![cfg(unix)]

mod addresses;
mod bridge;
pub mod clock;
mod console;
mod control;
mod error;
pub mod gateway;
mod leases;
mod monitor;
mod named_clients;
pub mod processes;
mod queue;
pub mod real;
mod settings;
pub mod sockets;
#[cfg(test)]
mod tests;

use std::cell::RefCell;
use std::ffi::OsString;
use std::net::SocketAddr;
use std::os::unix::net::UnixStream;
use std::path::PathBuf;
use std::rc::Rc;

use fencepost_core::machine::NodeId;
use fencepost_redis::model::address::AddressBook;
use fencepost_scenario::backends::protocol::ClientProtocol;
use fencepost_scenario::scenario::Backend;
use fencepost_world::World;

use self::addresses::default_ports;
pub use self::addresses::{Listen, NoAddress, NoListen};
use self::bridge::Bridge;
pub use self::error::ServeError;
use self::named_clients::NamedClients;
use self::real::RealServer;
use self::settings::set_latencies;
pub use self::settings::{Settings, read_scenario};
use self::sockets::Sockets;
use crate::processes::reaper::Reaper;
use crate::processes::{Launcher, Process};

/// The name of the node that stands for all programs outside.
pub const CLIENT: &str = "client";

/// Servers that listen, but do not answer before [`Serving::run`].
pub struct Serving {
    settings: Settings,
    protocol: &'static dyn ClientProtocol,
    /// The paths of a real server and of fencepost.
    real: Option<(OsString, PathBuf)>,
    names: Vec<String>,
    sockets: Sockets,
}

impl Serving {
    /// Opens the sockets. The servers stop when `stop` receives data or its other end is closed.
    ///
    /// # Errors
    ///
    /// Fails if the backend has no servers, or if an address is not available.
    pub fn bind(settings: Settings, stop: UnixStream) -> Result<Self, ServeError> {
        let names = settings.names();
        let ports = default_ports(&settings.backend);
        let protocol = settings.backend.protocol().filter(|_| !ports.is_empty());
        let protocol = protocol.ok_or(ServeError::NoServers(settings.backend.as_str()))?;
        let addresses = settings.listen.addresses(&ports)?;
        raise_descriptor_limit();
        let sockets = Sockets::bind(&addresses, settings.control, stop)
            .map_err(|(address, error)| ServeError::Bind { address, error })?;
        Ok(Self { settings, protocol, real: None, names, sockets })
    }

    /// Runs a real Redis or Valkey in place of the simulated one, without persistence. `program` is the
    /// server, and `fencepost` the program of that name, which ends the server when the current process
    /// is killed.
    ///
    /// # Errors
    ///
    /// Fails if the settings have other servers than one Redis, or a fault that a real server cannot
    /// have.
    pub fn use_real(&mut self, program: OsString, fencepost: PathBuf) -> Result<(), ServeError> {
        if let Some(refusal) = self.settings.faults.iter().find_map(real::refusal) {
            return Err(ServeError::Unfit(refusal));
        }
        match self.settings.backend {
            Backend::Redis(_) => self.real = Some((program, fencepost)),
            _ => return Err(ServeError::NotOneRedis(self.settings.backend.as_str())),
        }
        Ok(())
    }

    /// Returns the name and the address of each node that listens.
    pub fn places(&self) -> impl Iterator<Item = (&str, SocketAddr)> {
        self.names.iter().map(String::as_str).zip(self.sockets.addresses())
    }

    /// Returns the address for console connections.
    pub fn control_address(&self) -> Option<SocketAddr> {
        self.sockets.control_address()
    }

    /// Takes console commands from an open stream.
    ///
    /// # Errors
    ///
    /// Returns the errors of the operating system.
    pub fn add_console(&mut self, stream: UnixStream) -> Result<(), ServeError> {
        Ok(self.sockets.add_console(stream)?)
    }

    /// Serves until the stream `stop` of [`Serving::bind`] ends it. `log` receives problems, one
    /// line at a time.
    ///
    /// # Errors
    ///
    /// Fails if the simulation stops with an error.
    pub fn run(self, log: &mut dyn FnMut(&str)) -> Result<(), ServeError> {
        let Self { settings, protocol, real, names, sockets } = self;
        let mut world = World::new(settings.seed, settings.network.latency);
        let real = match real {
            Some((program, fencepost)) => {
                let reaper = Rc::new(RefCell::new(Reaper::start(&fencepost)?));
                Some(add_real(&mut world, &program, &reaper, Process::launcher(&reaper))?)
            }
            None => {
                settings.backend.add(&mut world);
                None
            }
        };
        let client = world.next_node();
        let addresses = sockets.addresses();
        let of_client = SocketAddr::new(std::net::Ipv4Addr::LOCALHOST.into(), 0);
        let _book =
            AddressBook::open((0..).map(NodeId).zip(addresses).chain([(client, of_client)]));
        let named_clients = NamedClients::of(client, &settings);
        let clients: Vec<String> =
            [CLIENT.to_owned()].into_iter().chain(named_clients.nodes()).collect();
        let mut bridge =
            Bridge::new(sockets, protocol, &settings, names, client, named_clients, log);
        for name in &clients {
            let gateway_node = bridge.gateway_node();
            world.add_client(name, move |_| gateway_node());
        }
        set_latencies(&mut world, &settings, client, &clients);
        bridge.set_clocks(&mut world);
        world.inject(settings.faults.clone());
        bridge.real = real;
        world.run_live(client, &mut bridge)?;
        bridge.failure.take().map_or(Ok(()), |failure| Err(ServeError::Ended(failure)))
    }
}

/// Returns the protocol of each backend that has one.
pub fn protocols() -> impl Iterator<Item = &'static dyn ClientProtocol> {
    Backend::list().iter().filter_map(Backend::protocol)
}

/// Starts a real server, and adds the node `redis` that stands for it.
pub fn add_real(
    world: &mut World,
    program: &OsString,
    reaper: &Rc<RefCell<Reaper>>,
    launcher: Launcher,
) -> Result<RealServer, ServeError> {
    let real =
        RealServer::start(program, reaper, launcher, world.next_node()).map_err(|error| {
            ServeError::Start { program: program.to_string_lossy().into_owned(), error }
        })?;
    let relay = real.relay();
    world.add_server("redis", move |_| relay());
    Ok(real)
}

/// Raises the limit of open files, because each connection needs one. Redis does so too
/// (`server.c`, `adjustOpenFilesLimit`).
pub fn raise_descriptor_limit() {
    use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
    let Rlimit { maximum, .. } = getrlimit(Resource::Nofile);
    // A failure only limits the number of connections.
    let _ = setrlimit(Resource::Nofile, Rlimit { current: maximum, maximum });
}
