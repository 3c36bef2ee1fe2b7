//! The TCP ports on which programs listen.
//!
//! A private port exists only inside the run: the kernel has a free port in its place. So parallel runs do not
//! collide, and a server of the user with the same port is out of reach. A program with a host of its own has
//! private ports of its own, so that several programs can listen on the same one.

use std::collections::VecDeque;
use std::io;
use std::net::{Ipv4Addr, TcpStream};
use std::os::fd::{AsRawFd, OwnedFd};

use nix::sys::socket::{self, AddressFamily, SockFlag, SockType, SockaddrIn, sockopt};

use super::Network;
use crate::ProgramId;
use crate::linux::Supervisor;

/// The start of the range from which Linux picks local ports, and the size of the range.
pub const LOCAL_PORTS: (u16, u16) = (32_768, 28_232);

/// Linux refuses more connections that wait for `accept` (`somaxconn`).
const MOST_WAITING: usize = 4096;

/// A host and a port. `None` is the host that all programs share.
pub type Place = (Option<u16>, u16);

#[derive(Default)]
pub struct Port {
    /// The real port of a private one, and the socket that keeps it from other processes.
    pub real: Option<(u16, OwnedFd)>,
    /// `localhost` names two addresses, and a client may try the wrong one first.
    pub has_ipv6: bool,
    pub listener: Option<ProgramId>,
    /// The made-up port of each client that waits for `accept`, and whether that client is the caller.
    pub waiting: VecDeque<(u16, bool)>,
    connections: u64,
}

impl Port {
    /// Returns the made-up port of a new client.
    pub fn add_client(&mut self, is_caller: bool) -> u16 {
        self.connections += 1;
        let local = LOCAL_PORTS.0 + (self.connections % u64::from(LOCAL_PORTS.1)) as u16;
        if self.waiting.len() < MOST_WAITING {
            self.waiting.push_back((local, is_caller));
        }
        local
    }
}

impl Network {
    pub(super) fn real_port(&self, place: Place) -> Option<u16> {
        Some(self.ports.get(&place)?.real.as_ref()?.0)
    }

    /// Returns where a connection from this host to this port leads.
    pub(super) fn find(&self, host: Option<u16>, port: u16) -> Option<Place> {
        let is_unused = self.ports.get(&(None, port)).is_none_or(|it| it.listener.is_none());
        let forwarded = self.forwards.get(&port).filter(|_| is_unused).map(|to| (Some(port), *to));
        let near = forwarded
            .into_iter()
            .chain([(host, port), (None, port)])
            .find(|it| self.ports.contains_key(it));
        near.or_else(|| self.ports.keys().copied().find(|it| it.1 == port))
    }
}

impl Supervisor {
    /// Makes a port private. A connection to it is refused until a program listens there.
    pub fn reserve_port(&mut self, port: u16) -> io::Result<()> {
        self.reserve((None, port))
    }

    pub(super) fn reserve(&mut self, place: Place) -> io::Result<()> {
        let port = self.network.ports.entry(place).or_default();
        if port.real.is_none() {
            let keeper = socket::socket(
                AddressFamily::Inet,
                SockType::Stream,
                SockFlag::SOCK_CLOEXEC,
                None,
            )?;
            socket::setsockopt(&keeper, sockopt::ReuseAddr, &true)?;
            socket::bind(keeper.as_raw_fd(), &SockaddrIn::new(0, 0, 0, 0, 0))?;
            port.real =
                Some((socket::getsockname::<SockaddrIn>(keeper.as_raw_fd())?.port(), keeper));
        }
        Ok(())
    }

    /// Gives a program a host of its own for its TCP ports. The host is named after a port that all programs share.
    pub fn set_host(&mut self, program: ProgramId, host: u16) {
        self.programs[program.0].host = Some(host);
    }

    /// Returns the ports of a host on which a running program has listened.
    pub fn ports_of(&self, host: u16) -> Vec<u16> {
        let own = self.network.ports.range((Some(host), 0)..=(Some(host), u16::MAX));
        own.filter(|it| it.1.listener.is_some_and(|it| self.status(it).is_none()))
            .map(|it| it.0.1)
            .collect()
    }

    /// Leads the port that names a host to a port of that host.
    pub fn forward(&mut self, host: u16, port: u16) {
        self.network.forwards.insert(host, port);
    }

    /// Makes each port private that a program binds with `SO_REUSEADDR`, as servers do.
    pub fn keep_ports_private(&mut self) {
        self.network.is_private = true;
    }

    /// Returns the number of connections to a port so far, if a program that still runs has listened there.
    pub fn connections(&self, port: u16) -> Option<u64> {
        let port = self.network.ports.get(&self.network.find(None, port)?)?;
        self.status(port.listener?).is_none().then_some(port.connections)
    }

    /// Whether a program has connected to this routed port.
    pub fn has_used_route(&self, port: u16) -> bool {
        self.network.used_routes.contains(&port)
    }

    /// Returns the ports that have refused a program, and at which no program has listened since.
    pub fn refused_ports(&self) -> Vec<(u16, ProgramId)> {
        let all = self.network.refused.iter().map(|(port, program)| (*port, *program));
        all.filter(|it| self.network.find(None, it.0).is_none()).collect()
    }

    /// Whether a program has connected to the port of one that has ended, since the last call.
    pub fn take_missed_listener(&mut self) -> bool {
        std::mem::take(&mut self.network.has_missed_listener)
    }

    /// Connects the caller to a private port. Returns the stream, and its port as the program sees it.
    pub fn dial(&mut self, port: u16) -> io::Result<(TcpStream, u16)> {
        let place = self.network.find(None, port).unwrap_or((None, port));
        let real = self.network.real_port(place).ok_or(io::ErrorKind::ConnectionRefused)?;
        // The kernel answers at once, unless the listener's queue is full.
        let patience = std::time::Duration::from_millis(200);
        let connect =
            |ip: std::net::IpAddr| TcpStream::connect_timeout(&(ip, real).into(), patience);
        let has_ipv6 = self.network.ports.get(&place).is_some_and(|it| it.has_ipv6);
        let stream = connect(Ipv4Addr::LOCALHOST.into()).or_else(|error| {
            if has_ipv6 { connect(std::net::Ipv6Addr::LOCALHOST.into()) } else { Err(error) }
        })?;
        stream.set_nodelay(true)?;
        stream.set_nonblocking(true)?;
        self.network.unaccepted += 1;
        Ok((stream, self.network.ports.entry(place).or_default().add_client(true)))
    }
}
