//! The addresses and ports by which servers refer to each other.
//!
//! Nodes have no addresses in the model. So each node gets an address in a private network, which
//! leads back to the node. Only one process runs on a node, so the port only tells whether that
//! process is a Redis server or a Sentinel.
//!
//! With real sockets, nodes have real addresses, and clients need those. The program that runs the
//! servers opens an [`AddressBook`]. The servers on its thread then use only the addresses in the
//! book.

use std::cell::RefCell;
use std::net::{IpAddr, SocketAddr};

use crate::lean::VecMap;
use crate::machine::NodeId;

/// Redis's default port. Source: `server.h`, `CONFIG_DEFAULT_SERVER_PORT`.
pub const REDIS_PORT: u16 = 6379;

/// Sentinel's default port. Source: `sentinel.c`, `REDIS_SENTINEL_PORT`.
pub const SENTINEL_PORT: u16 = 26379;

thread_local! {
    static BOOK: RefCell<VecMap<NodeId, SocketAddr>> = const { RefCell::new(VecMap::new()) };
}

/// The real addresses of nodes.
///
/// They apply to the thread that opened the book, until the book is dropped.
///
/// ```
/// use fencepost_core::machine::NodeId;
/// use fencepost_redis::model::address::{AddressBook, host, node, redis_port};
///
/// let (first, second) = (NodeId(1), NodeId(2));
/// let book = AddressBook::open([
///     (first, "127.0.0.1:7001".parse().unwrap()),
///     (second, "127.0.0.1:7002".parse().unwrap()),
/// ]);
/// assert_eq!((host(second).as_str(), redis_port(second)), ("127.0.0.1", 7002));
/// assert_eq!(node(b"127.0.0.1", b"7001"), Some(first));
/// assert_eq!(node(b"10.0.0.1", b"6379"), None);
/// drop(book);
/// assert_eq!((host(second).as_str(), redis_port(second)), ("10.0.0.2", 6379));
/// ```
#[derive(Debug)]
#[must_use = "the addresses are forgotten with it"]
pub struct AddressBook(());

impl AddressBook {
    /// Opens a book with these addresses. It replaces the current book of this thread.
    pub fn open(addresses: impl IntoIterator<Item = (NodeId, SocketAddr)>) -> Self {
        BOOK.set(addresses.into_iter().collect());
        Self(())
    }
}

impl Drop for AddressBook {
    fn drop(&mut self) {
        let _ = BOOK.try_with(|book| book.borrow_mut().clear());
    }
}

fn listed(node: NodeId) -> Option<SocketAddr> {
    BOOK.with_borrow(|book| book.get(&node).copied())
}

/// Returns the IP address of a node, for example `10.0.0.7`.
pub fn host(node: NodeId) -> String {
    let mut address = String::with_capacity("10.0.255.255".len());
    push_host(&mut address, node);
    address
}

/// Appends the IP address of a node. Servers write addresses all the time, and the formatter would take most of that
/// time.
pub(super) fn push_host(text: &mut String, node: NodeId) {
    if let Some(address) = listed(node) {
        return text.push_str(&address.ip().to_string());
    }
    let [high, low] = node.0.to_be_bytes();
    text.push_str("10.0.");
    text.push_str(itoa::Buffer::new().format(high));
    text.push('.');
    text.push_str(itoa::Buffer::new().format(low));
}

/// Returns the port of the Redis server on a node.
pub fn redis_port(node: NodeId) -> u16 {
    listed(node).map_or(REDIS_PORT, |address| address.port())
}

/// Returns the port of the Sentinel on a node.
pub fn sentinel_port(node: NodeId) -> u16 {
    listed(node).map_or(SENTINEL_PORT, |address| address.port())
}

/// Returns the node that has an address, if [`host`] gives that address.
///
/// The port counts only while an [`AddressBook`] is open, because nodes may share an address there.
///
/// ```
/// use fencepost_core::machine::NodeId;
/// use fencepost_redis::model::address::{host, node};
///
/// assert_eq!(node(host(NodeId(300)).as_bytes(), b"6379"), Some(NodeId(300)));
/// assert_eq!(node(b"localhost", b"6379"), None);
/// assert_eq!(node(b"10.0.0.07", b"6379"), None);
/// assert_eq!(node(b"10.0.1.256", b"6379"), None);
/// ```
pub fn node(address: &[u8], port: &[u8]) -> Option<NodeId> {
    BOOK.with_borrow(|book| match book.is_empty() {
        true => modelled(address),
        false => find(book, address, port),
    })
}

fn find(book: &VecMap<NodeId, SocketAddr>, address: &[u8], port: &[u8]) -> Option<NodeId> {
    let address: IpAddr = std::str::from_utf8(address).ok()?.parse().ok()?;
    let port: u16 = std::str::from_utf8(port).ok()?.parse().ok()?;
    let wanted = SocketAddr::new(address, port);
    book.iter().find(|(_, known)| **known == wanted).map(|(node, _)| *node)
}

fn modelled(address: &[u8]) -> Option<NodeId> {
    let rest = address.strip_prefix(b"10.0.")?;
    let dot = rest.iter().position(|byte| *byte == b'.')?;
    Some(NodeId(u16::from_be_bytes([octet(&rest[..dot])?, octet(&rest[dot + 1..])?])))
}

/// A number as [`host`] writes it: without a zero in front.
fn octet(digits: &[u8]) -> Option<u8> {
    let is_canonical = matches!(digits, [b'0'] | [b'1'..=b'9', ..]);
    let add = |sum: u8, digit: &u8| {
        let digit = digit.checked_sub(b'0').filter(|digit| *digit < 10)?;
        sum.checked_mul(10)?.checked_add(digit)
    };
    digits.iter().try_fold(0, add).filter(|_| is_canonical)
}
