//! Leads the usual Unix socket of a server to its TCP port. PHP and libmysql take that socket for `localhost`.
//!
//! The program gets a TCP socket in the place of its own, so the connection is like any other. No file is made, and
//! a server of the user at the same path is out of reach.

use std::net::Ipv4Addr;

use super::network::Socket;
use super::peers::{Address, socket_file};
use super::{Call, Outcome, Run, Step};
use crate::linux::Supervisor;

/// Returns the bytes of a `sockaddr_in` for a port of 127.0.0.1.
pub fn local_address(port: u16) -> Vec<u8> {
    let family = (libc::AF_INET as u16).to_ne_bytes();
    [&family[..], &port.to_be_bytes(), &Ipv4Addr::LOCALHOST.octets(), &[0; 8]].concat()
}

impl Supervisor {
    /// A socket file of this name, in any folder, stands for this port if that is private.
    pub fn name_socket(&mut self, file: &str, port: u16) {
        self.network.socket_files.insert(file.as_bytes().to_vec(), port);
    }

    /// Returns the private port for which an address stands.
    pub(super) fn port_behind(&mut self, call: &Call, address: &Address) -> Option<u16> {
        let Address::Unix(path) = address else { return None };
        let port = *self.network.socket_files.get(path.rsplit(|it| *it == b'/').next()?)?;
        let exists = socket_file(call, path).is_some();
        if exists && self.network.is_inside(call, address, false) {
            return None;
        }
        let is_served = self.network.real_port((None, port)).is_some();
        if !is_served && !exists {
            self.network.refused.entry(port).or_insert(call.program);
        }
        is_served.then_some(port)
    }

    /// Returns the next of three calls that replace the socket of a `connect`: `socket`, `dup3` and `close`.
    pub(super) fn replace_by_tcp(&mut self, call: &Call, inode: u64) -> Option<Step> {
        let own = call.arguments[0];
        let socket = self.network.socket(inode);
        let (is_tcp, spare) = (socket.is_tcp, socket.spare.take());
        let flag = |flag: i32| {
            let flags = call.tracee.proc_number(&format!("fdinfo/{}", own as i32), "flags:", 8);
            flags.unwrap_or(0) & flag as u64
        };
        let (run, changed) = match (is_tcp, spare) {
            (false, None) => {
                let kind = (libc::SOCK_STREAM | libc::SOCK_CLOEXEC) as u64 | flag(libc::O_NONBLOCK);
                let run = Run::new(libc::SYS_socket, [libc::AF_INET as u64, kind, 0, 0, 0, 0]);
                return Some(run.keeping_awake(true).then(move |it, call, result| {
                    let Some(new) = it.inode(call, result as u64) else {
                        return Outcome::Return(result);
                    };
                    let old = it.network.socket(inode);
                    old.spare = Some(result as u64);
                    *it.network.socket(new) = Socket::in_place_of(old);
                    Outcome::Again(call.repeat)
                }));
            }
            (false, Some(spare)) => {
                (Run::new(libc::SYS_dup3, [spare, own, flag(libc::O_CLOEXEC), 0, 0, 0]), own)
            }
            (true, Some(spare)) => (Run::new(libc::SYS_close, [spare, 0, 0, 0, 0, 0]), spare),
            (true, None) => return None,
        };
        self.process(call).descriptors.remove(&(changed as i32));
        Some(run.before_the_call())
    }
}
