//! Sockets: their options, their addresses, and the routed ports.

use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv4Addr};

use super::peers::{Address, Bound};
use super::{Call, Outcome, Repeat, Run, Step, would_sleep};
use crate::linux::Supervisor;
use crate::linux::clock::{MICROSECOND, Nanos};
use crate::linux::descriptors::Kind;
use crate::linux::table::Awaited;

/// The place of the port in the addresses of IPv4 and IPv6.
const PORT: usize = 2;
/// The bits of a socket's type that are no flags.
const TYPE_MASK: i32 = 0xf;

/// `SO_RCVTIMEO_NEW` and `SO_SNDTIMEO_NEW`. On x86-64 they take the same value as the older options.
const RECEIVE_TIMEOUT: i32 = 66;
const SEND_TIMEOUT: i32 = 67;

/// The start of the range from which Linux picks local ports, and the size of the range.
const LOCAL_PORTS: (u16, u16) = (32_768, 28_232);

/// The ports of a connection to the caller, as the program sees them.
#[derive(Clone, Copy)]
struct Route {
    peer: u16,
    local: u16,
}

#[derive(Clone, Default)]
pub struct Socket {
    pub datagrams: bool,
    /// It is a TCP socket that may still hold a small write back until a real timer fires.
    nagle: bool,
    /// It is connected to the caller.
    route: Option<Route>,
    /// The peer of a datagram socket. The `connect` alone sends nothing.
    pub peer: Option<Address>,
    pub receive_timeout: Option<Nanos>,
    pub send_timeout: Option<Nanos>,
}

#[derive(Default)]
pub struct Network {
    /// The sockets of all programs, by inode.
    pub(super) sockets: BTreeMap<u64, Socket>,
    pub(super) bound: Bound,
    /// The connections that programs have opened to each other, less those that they have accepted.
    pub(super) unaccepted: i64,
}

impl Network {
    pub fn socket(&mut self, inode: u64) -> &mut Socket {
        self.sockets.entry(inode).or_default()
    }

    pub fn is_routed(&self, inode: u64) -> bool {
        self.sockets.get(&inode).is_some_and(|socket| socket.route.is_some())
    }
}

impl Supervisor {
    fn inode(&mut self, call: &Call, descriptor: u64) -> Option<u64> {
        match self.descriptor(call, descriptor).kind {
            Kind::Socket(inode) => Some(inode),
            _ => None,
        }
    }

    pub(super) fn create_socket(call: &Call) -> Step {
        Run::of(call).then(|it, call, result| {
            if let Some(inode) = it.inode(call, result as u64) {
                let stream = call.arguments[1] as i32 & TYPE_MASK == libc::SOCK_STREAM;
                let internet = matches!(call.arguments[0] as i32, libc::AF_INET | libc::AF_INET6);
                let socket =
                    Socket { datagrams: !stream, nagle: stream && internet, ..Socket::default() };
                it.network.sockets.insert(inode, socket);
            }
            Outcome::Return(result)
        })
    }

    /// A new connection has the options of its listener.
    pub(super) fn accepted(&mut self, call: &Call, listener: u64, descriptor: u64) {
        if let Some(inode) = self.inode(call, descriptor) {
            let socket = self.network.socket(listener).clone();
            self.network.sockets.insert(inode, socket);
        }
    }

    /// Turns Nagle's algorithm off before a `bind` or a `connect`.
    fn send_without_delay(&mut self, call: &Call, inode: u64) -> Option<Step> {
        std::mem::take(&mut self.network.socket(inode).nagle).then(|| {
            let (level, option) = (libc::IPPROTO_TCP as u64, libc::TCP_NODELAY as u64);
            Run::new(libc::SYS_setsockopt, [call.arguments[0], level, option, 0, 4, 0])
                .with_data(3, 1_i32.to_ne_bytes().to_vec())
                .before_the_call()
        })
    }

    pub(super) fn set_socket_option(&mut self, call: &Call) -> Option<Step> {
        let [descriptor, level, option, value, ..] = call.arguments;
        let Some(inode) = self.inode(call, descriptor) else { return Some(Step::Pass) };
        match (level as i32, option as i32) {
            (libc::IPPROTO_TCP, libc::TCP_NODELAY) if call.tracee.read_u32(value)? == 0 => {
                return Some(Step::Answer(0));
            }
            (libc::IPPROTO_TCP, libc::TCP_CORK) => return Some(Step::Answer(0)),
            (
                libc::SOL_SOCKET,
                option @ (libc::SO_RCVTIMEO | libc::SO_SNDTIMEO | RECEIVE_TIMEOUT | SEND_TIMEOUT),
            ) => {
                let timeout = Some(call.tracee.read_time(value, MICROSECOND)?).filter(|&it| it > 0);
                let socket = self.network.socket(inode);
                match option {
                    libc::SO_RCVTIMEO | RECEIVE_TIMEOUT => socket.receive_timeout = timeout,
                    _ => socket.send_timeout = timeout,
                }
            }
            _ => {}
        }
        Some(Step::Pass)
    }

    pub(super) fn bind(&mut self, call: &Call) -> Step {
        let [descriptor, address, length, ..] = call.arguments;
        let Some(inode) = self.inode(call, descriptor) else { return Step::Pass };
        self.send_without_delay(call, inode).unwrap_or_else(|| {
            Run::of(call).then(move |it, call, result| {
                if let (0, Some(address)) = (result, Address::read(call, address, length)) {
                    it.programs[call.program.0].listens |= matches!(address, Address::Unix(_));
                    let datagrams = it.network.socket(inode).datagrams;
                    it.network.bound.add(call, &address, datagrams);
                    it.touch_all();
                }
                Outcome::Return(result)
            })
        })
    }

    pub(super) fn connect(&mut self, call: &Call) -> Step {
        let [descriptor, pointer, length, ..] = call.arguments;
        let Some(inode) = self.inode(call, descriptor) else { return Step::Pass };
        let address = Address::read(call, pointer, length);
        let socket = self.network.socket(inode);
        if socket.datagrams && !matches!(address, Some(Address::Unix(_))) {
            socket.peer = address;
            return Step::Pass;
        }
        let timeout = socket.send_timeout;
        let mut run = Run::of(call).keeping_awake(true);
        if let Some(Address::Internet(seen)) = address
            && let Some(&(_, real)) =
                self.programs[call.program.0].ports.iter().find(|(port, _)| *port == seen.port())
            && (seen.ip().is_loopback() || seen.ip().is_unspecified())
        {
            // The caller listens on 127.0.0.1 alone, but `localhost` may also name ::1.
            if seen.ip() != IpAddr::V4(Ipv4Addr::LOCALHOST) && seen.ip() != Ipv4Addr::UNSPECIFIED {
                return Step::fail(libc::ECONNREFUSED);
            }
            let mut bytes = Address::bytes(call, pointer, length);
            bytes[PORT..PORT + 2].copy_from_slice(&real.to_be_bytes());
            run = run.with_data(1, bytes);
            let count = &mut self.programs[call.program.0].connections;
            self.network.socket(inode).route.get_or_insert_with(|| {
                *count = (*count + 1) % LOCAL_PORTS.1;
                Route { peer: seen.port(), local: LOCAL_PORTS.0 + *count }
            });
        } else if let Some(address) = address
            && !self.network.is_inside(call, &address, false)
        {
            return self.refuse(call, address);
        }
        if let Some(step) = self.send_without_delay(call, inode) {
            return step;
        }
        if call.repeat.is_none() {
            self.network.unaccepted += i64::from(!self.network.is_routed(inode));
            let descriptor = self.descriptor(call, descriptor);
            self.touch(call, descriptor);
        }
        let deadline = self.deadline(call, timeout);
        run.then(move |it, call, result| match would_sleep(result) {
            // The kernel gives up before it looks at the answer of the peer.
            Some(restart) if call.repeat.is_none() => {
                Outcome::Again(Some(Repeat::new(restart, deadline)))
            }
            Some(restart) => it.wait_or_fail(
                call,
                Awaited::Io,
                Repeat::new(restart, deadline),
                libc::EINPROGRESS,
            ),
            None => {
                let descriptor = it.descriptor(call, descriptor);
                it.touch(call, descriptor);
                Outcome::Return(result)
            }
        })
    }

    /// Programs log the ports of their connections, and the real ones differ in each run.
    pub(super) fn show_port(&mut self, call: &Call) -> Step {
        let [descriptor, address, length, ..] = call.arguments;
        let route = self.inode(call, descriptor).and_then(|inode| self.network.socket(inode).route);
        let has_room = call.tracee.read_u32(length).is_some_and(|room| room as usize >= PORT + 2);
        let (Some(route), true) = (route, has_room) else { return Step::Pass };
        let port = if call.number == libc::SYS_getpeername { route.peer } else { route.local };
        Run::of(call).then(move |_, call, result| {
            if result == 0 {
                call.tracee.write(address + PORT as u64, &port.to_be_bytes());
            }
            Outcome::Return(result)
        })
    }
}
