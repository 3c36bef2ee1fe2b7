//! The addresses of the servers. Each copy has its own port for each server, so that fencepost knows
//! which copy a connection belongs to. In virtual time, all copies see fixed ports instead, because free ports would
//! enter the history through the servers' answers.

use std::collections::{BTreeMap, BTreeSet};
use std::net::{Ipv4Addr, SocketAddr};
use std::os::fd::OwnedFd;
use std::rc::Rc;

use fencepost_core::message::Message;
use fencepost_protocols::Statement;
use fencepost_scenario::backends::protocol::{Codec, Decoded, NoEncoding};
use fencepost_try_logic::time::Time;
use rustix::net::{self, AddressFamily, SocketFlags, SocketType};

use crate::numbers::FIRST_FIXED_PORT;
use crate::servers::definition::Definition;
use crate::servers::wire::Wire;
use crate::settings::Settings;

/// Any free port.
pub const ANY: SocketAddr = SocketAddr::new(std::net::IpAddr::V4(Ipv4Addr::LOCALHOST), 0);

/// Returns the addresses of so many simulated servers in virtual time.
fn fixed(count: usize) -> Vec<SocketAddr> {
    (FIRST_FIXED_PORT + 1..).take(count).map(local).collect()
}

/// The ports of all servers, copy by copy. The user's commands count as one more copy.
pub struct Ports {
    addresses: Vec<SocketAddr>,
    servers: usize,
    /// The real servers, which follow the simulated ones and keep their usual ports.
    real: Vec<Definition>,
    usual_port: Option<u16>,
    hidden_writes: BTreeSet<Statement>,
    time: Time,
    /// The sockets that keep the ports of dead servers, by the numbers of their listeners.
    reserved: BTreeMap<usize, Option<OwnedFd>>,
}

impl Ports {
    /// Takes the addresses of all listeners, first those of the first copy.
    pub fn new(
        addresses: Vec<SocketAddr>,
        servers: usize,
        settings: &Settings,
        time: Time,
    ) -> Self {
        let (real, hidden_writes) = (settings.servers.clone(), BTreeSet::new());
        Self {
            addresses,
            servers,
            real,
            usual_port: settings.usual_port(),
            hidden_writes,
            time,
            reserved: BTreeMap::new(),
        }
    }

    /// Makes these statements count as writes, whatever their text says.
    pub fn with_writes(self, hidden_writes: BTreeSet<Statement>) -> Self {
        Self { hidden_writes, ..self }
    }

    /// Keeps the port of a listener that is closed, so that no other program gets it.
    pub fn reserve(&mut self, listener: usize) {
        let address = self.addresses[listener];
        self.reserved.entry(listener).or_insert_with(|| {
            let socket = net::socket_with(
                AddressFamily::INET,
                SocketType::STREAM,
                SocketFlags::CLOEXEC,
                None,
            )
            .ok()?;
            net::sockopt::set_socket_reuseaddr(&socket, true).ok()?;
            net::bind(&socket, &address).ok().map(|()| socket)
        });
    }

    /// Returns the copy and the server that a listener is for.
    pub const fn of(&self, listener: usize) -> (usize, usize) {
        (listener / self.servers, listener % self.servers)
    }

    /// Returns the addresses at which a copy finds the simulated servers.
    pub fn seen_by(&self, copy: usize) -> Vec<SocketAddr> {
        match self.time {
            Time::Real => self.of_copy(copy).to_vec(),
            _ => fixed(self.servers - self.real.len()),
        }
    }

    /// Returns the address at which a copy finds this listener of the shop.
    pub fn shop_as_seen(&self, shop: SocketAddr) -> SocketAddr {
        if self.time == Time::Real { shop } else { local(FIRST_FIXED_PORT) }
    }

    /// Returns the fixed ports of a copy, each with the real one.
    pub fn routes(&self, copy: usize, shop: SocketAddr) -> Vec<(u16, u16)> {
        let listeners = &self.of_copy(copy)[self.servers - self.real.len()..];
        let real = self.real.iter().zip(listeners).map(|(it, listener)| (it.port, listener.port()));
        self.simulated_routes(copy, shop).into_iter().chain(real).collect()
    }

    /// The same for the shop and the servers of `--on` alone. The user's commands need no route to the other servers.
    pub fn simulated_routes(&self, copy: usize, shop: SocketAddr) -> Vec<(u16, u16)> {
        let seen = self.seen_by(copy).into_iter().zip(self.of_copy(copy));
        let usual = self.usual_port.zip(self.of_copy(copy).first().map(SocketAddr::port));
        seen.map(|(seen, real)| (seen.port(), real.port()))
            .chain(usual)
            .chain([(FIRST_FIXED_PORT, shop.port())])
            .collect()
    }

    /// Returns the codec for a connection to this server, if it is a real one.
    pub fn wire(&self, server: usize) -> Option<Box<dyn Codec>> {
        let real = self.real.get((server + self.real.len()).checked_sub(self.servers)?)?;
        Some(Box::new(Wire::to(&real.name).with_writes(self.hidden_writes.clone())))
    }

    fn of_copy(&self, copy: usize) -> &[SocketAddr] {
        &self.addresses[copy * self.servers..][..self.servers]
    }

    /// Makes a protocol tell a copy its own addresses. The servers know those of the first copy.
    pub fn translated(&self, copy: usize, codec: Box<dyn Codec>) -> Box<dyn Codec> {
        let digits = |address: &SocketAddr| address.port().to_string().into_bytes();
        let addresses = self.of_copy(0).iter().zip(self.of_copy(copy));
        let pairs: Vec<_> = addresses.map(|(known, own)| (digits(known), digits(own))).collect();
        if copy == 0 || self.time == Time::Virtual {
            codec
        } else {
            Box::new(Translated { codec, pairs: pairs.into() })
        }
    }
}

const fn local(port: u16) -> SocketAddr {
    SocketAddr::new(ANY.ip(), port)
}

struct Translated {
    codec: Box<dyn Codec>,
    /// The ports that servers name, each with the one that the copy has to use. Both have the same
    /// number of digits, because lengths are part of the protocol.
    pairs: Rc<[(Vec<u8>, Vec<u8>)]>,
}

impl Codec for Translated {
    fn feed(&mut self, bytes: &[u8]) {
        self.codec.feed(bytes);
    }

    fn decode(&mut self, out: &mut Vec<u8>) -> Decoded {
        self.codec.decode(out)
    }

    fn encode(&mut self, message: &Message, out: &mut Vec<u8>) -> Result<(), NoEncoding> {
        let start = out.len();
        self.codec.encode(message, out)?;
        translate(&mut out[start..], &self.pairs);
        Ok(())
    }

    fn take_unsupported(&mut self) -> Option<String> {
        self.codec.take_unsupported()
    }
}

/// Replaces the ports in a message that names an address of this host.
fn translate(bytes: &mut [u8], pairs: &[(Vec<u8>, Vec<u8>)]) {
    let host = b"127.0.0.1";
    if !bytes.windows(host.len()).any(|window| window == host) {
        return;
    }
    let mut place = 0;
    while place < bytes.len() {
        let digits = bytes[place..].iter().take_while(|byte| byte.is_ascii_digit()).count();
        let number = &mut bytes[place..place + digits];
        if let Some((_, own)) =
            pairs.iter().find(|(known, own)| known == number && own.len() == digits)
        {
            number.copy_from_slice(own);
        }
        place += digits.max(1);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reply_has_the_ports_of_its_copy() {
        let pairs =
            [(b"41001".to_vec(), b"52001".to_vec()), (b"41002".to_vec(), b"52002".to_vec())];
        let translated = |text: &str| {
            let mut bytes = text.as_bytes().to_vec();
            translate(&mut bytes, &pairs);
            String::from_utf8(bytes).unwrap()
        };
        assert_eq!(
            translated("*2\r\n$9\r\n127.0.0.1\r\n$5\r\n41002\r\n"),
            "*2\r\n$9\r\n127.0.0.1\r\n$5\r\n52002\r\n"
        );
        assert_eq!(
            translated("-MOVED 12182 127.0.0.1:41001\r\n"),
            "-MOVED 12182 127.0.0.1:52001\r\n"
        );
        for other in ["$5\r\n41001\r\n", "$15\r\n127.0.0.1 14100\r\n", "127.0.0.1:410011"] {
            assert_eq!(
                translated(other),
                other,
                "nothing but a known port beside an address changes"
            );
        }
    }
}
