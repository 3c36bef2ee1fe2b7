//! The real sockets, on one thread: the listeners of the nodes, the connections of clients, and the
//! consoles.
//!
//! The same thread has the world, so `serve` needs no locks and handles data in the order of their arrival.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, ErrorKind, Read as _, Write as _};
use std::net::SocketAddr;
use std::os::fd::AsRawFd;
use std::os::unix::net::UnixStream as StdUnixStream;
use std::time::Duration;

use mio::net::{TcpListener, TcpStream, UnixStream};
use mio::unix::SourceFd;
use mio::{Events, Interest, Poll, Token};

use crate::console::{Console, Stream};
use crate::gateway::{ClientId, Gateway, Status};
use crate::queue::Queue;

/// The size of one read. It is small, so that no client keeps the others waiting.
const READ_BYTES: usize = 64 * 1024;

/// The most events that one poll returns.
const EVENTS: usize = 1024;

/// A process that has no descriptors left tries again after so long.
const ACCEPT_AGAIN: Duration = Duration::from_millis(100);

const STOP: Token = Token(0);
const CONTROL: Token = Token(1);
const FIRST_LISTENER: usize = 2;

struct Listener {
    address: SocketAddr,
    /// `None` while the node refuses connections.
    socket: Option<TcpListener>,
    /// The kernel may have connections to accept.
    has_backlog: bool,
}

/// A connection from outside.
struct Connection {
    stream: TcpStream,
    /// The number of its listener.
    listener: usize,
    /// The end of the stream or an error follows the unread data.
    is_closed: bool,
}

#[derive(Debug, PartialEq, Eq)]
pub enum SocketEvent {
    /// A client has connected from this address to the listener with this index.
    Accepted(ClientId, SocketAddr, usize),
    /// A console has sent a line.
    Line(usize, String),
}

/// All sockets of `serve`.
pub struct Sockets {
    poll: Poll,
    events: Events,
    stop: UnixStream,
    control: Option<TcpListener>,
    listeners: Vec<Listener>,
    connections: BTreeMap<ClientId, Connection>,
    consoles: BTreeMap<usize, Console>,
    /// The connections that may have unread data.
    ready: Queue,
    /// The connections that have room for output again.
    writable: BTreeSet<ClientId>,
    /// The listeners whose connections were used.
    active: BTreeSet<usize>,
    next_token: usize,
    buffer: Vec<u8>,
}

impl Sockets {
    /// Listens for clients at `addresses` and for consoles at `control`. Data on `stop`, or its
    /// end, stops the server.
    ///
    /// # Errors
    ///
    /// Returns the address that is not available, and the reason.
    pub fn bind(
        addresses: &[SocketAddr],
        control: Option<SocketAddr>,
        stop: StdUnixStream,
    ) -> Result<Self, (SocketAddr, io::Error)> {
        let unknown = SocketAddr::from(([127, 0, 0, 1], 0));
        let at = |address: SocketAddr| move |error| (address, error);
        let poll = Poll::new().map_err(at(unknown))?;
        stop.set_nonblocking(true).map_err(at(unknown))?;
        let mut sockets = Self {
            poll,
            events: Events::with_capacity(EVENTS),
            stop: UnixStream::from_std(stop),
            control: None,
            listeners: Vec::new(),
            connections: BTreeMap::new(),
            consoles: BTreeMap::new(),
            ready: Queue::default(),
            writable: BTreeSet::new(),
            active: BTreeSet::new(),
            next_token: FIRST_LISTENER + addresses.len(),
            buffer: vec![0; READ_BYTES],
        };
        let registry = sockets.poll.registry();
        registry.register(&mut sockets.stop, STOP, Interest::READABLE).map_err(at(unknown))?;
        for (number, address) in addresses.iter().enumerate() {
            let mut listener = TcpListener::bind(*address).map_err(at(*address))?;
            let token = Token(FIRST_LISTENER + number);
            let outcome = registry.register(&mut listener, token, Interest::READABLE);
            outcome.map_err(at(*address))?;
            let address = listener.local_addr().map_err(at(*address))?;
            sockets.listeners.push(Listener {
                address,
                socket: Some(listener),
                has_backlog: false,
            });
        }
        if let Some(address) = control {
            let mut listener = TcpListener::bind(address).map_err(at(address))?;
            let outcome = registry.register(&mut listener, CONTROL, Interest::READABLE);
            outcome.map_err(at(address))?;
            sockets.control = Some(listener);
        }
        Ok(sockets)
    }

    /// Returns the addresses of the listeners.
    pub fn addresses(&self) -> Vec<SocketAddr> {
        self.listeners.iter().map(|entry| entry.address).collect()
    }

    /// Returns the address for console connections.
    pub fn control_address(&self) -> Option<SocketAddr> {
        self.control.as_ref()?.local_addr().ok()
    }

    /// Takes console commands from an open stream.
    pub fn add_console(&mut self, stream: StdUnixStream) -> io::Result<()> {
        stream.set_nonblocking(true)?;
        self.open_console(Box::new(UnixStream::from_std(stream)))
    }

    fn open_console(&mut self, mut stream: Box<dyn Stream>) -> io::Result<()> {
        let token = self.take_token();
        let interest = Interest::READABLE | Interest::WRITABLE;
        self.poll.registry().register(&mut *stream, Token(token), interest)?;
        self.consoles.insert(token, Console::new(stream));
        Ok(())
    }

    /// Ends the wait whenever something can be read from this file.
    pub fn watch(&mut self, file: &impl AsRawFd) -> io::Result<()> {
        let token = Token(self.take_token());
        self.poll.registry().register(&mut SourceFd(&file.as_raw_fd()), token, Interest::READABLE)
    }

    /// Returns the listeners with a connection that was accepted, read, written or closed since the
    /// last call.
    pub fn take_active_listeners(&mut self) -> BTreeSet<usize> {
        std::mem::take(&mut self.active)
    }

    fn take_token(&mut self) -> usize {
        self.next_token += 1;
        self.next_token - 1
    }

    /// Opens or closes a listener. The kernel refuses connections to a closed one.
    ///
    /// # Errors
    ///
    /// Fails if another program listens at the address by now.
    pub fn set_listening(&mut self, number: usize, is_open: bool) -> io::Result<()> {
        let Some(entry) = self.listeners.get_mut(number) else { return Ok(()) };
        if is_open == entry.socket.is_some() {
            return Ok(());
        }
        self.active.insert(number);
        if let Some(mut listener) = entry.socket.take() {
            return self.poll.registry().deregister(&mut listener);
        }
        let mut listener = TcpListener::bind(entry.address)?;
        let token = Token(FIRST_LISTENER + number);
        self.poll.registry().register(&mut listener, token, Interest::READABLE)?;
        entry.socket = Some(listener);
        Ok(())
    }

    /// Waits for events, at most for `most`, and reads the data. Returns `None` when the server has
    /// to stop.
    pub fn wait(
        &mut self,
        most: Option<Duration>,
        gateway: &mut Gateway,
    ) -> Option<Vec<SocketEvent>> {
        self.write_all(gateway);
        let has_more = self.ready.iter().any(|id| gateway.wants_input(id));
        let lacks_descriptors = self.listeners.iter().any(|entry| entry.has_backlog);
        let most = match (has_more, lacks_descriptors) {
            (true, _) => Some(Duration::ZERO),
            (_, true) => Some(most.map_or(ACCEPT_AGAIN, |most| most.min(ACCEPT_AGAIN))),
            _ => most,
        };
        // A signal interrupts the poll. Its handler writes to `stop`.
        let _ = self.poll.poll(&mut self.events, most);
        let mut events = Vec::new();
        let mut lines = BTreeSet::new();
        let mut has_console = false;
        for event in &self.events {
            match event.token() {
                STOP => return None,
                CONTROL => has_console = true,
                Token(token) if token < FIRST_LISTENER + self.listeners.len() => {
                    self.listeners[token - FIRST_LISTENER].has_backlog = true;
                }
                Token(token) if self.consoles.contains_key(&token) => {
                    lines.insert(token);
                }
                Token(token) => {
                    let id = ClientId(token);
                    if let Some(connection) = self.connections.get_mut(&id) {
                        let is_closed = event.is_read_closed() || event.is_error();
                        connection.is_closed |= is_closed;
                        if is_closed {
                            gateway.hang_up(id);
                        }
                        if event.is_readable() || is_closed {
                            self.ready.push(id);
                        }
                        if event.is_writable() {
                            self.writable.insert(id);
                        }
                    }
                }
            }
        }
        for number in 0..self.listeners.len() {
            self.accept(number, &mut events);
        }
        if has_console {
            self.accept_consoles();
        }
        for token in lines {
            self.read_console(token, &mut events);
        }
        for id in self.ready.take() {
            if !gateway.wants_input(id) || self.read(id, gateway) {
                self.ready.push(id);
            }
        }
        Some(events)
    }

    fn accept(&mut self, number: usize, events: &mut Vec<SocketEvent>) {
        while let Some(entry) = self.listeners.get_mut(number).filter(|entry| entry.has_backlog) {
            let Some(listener) = &entry.socket else {
                entry.has_backlog = false;
                return;
            };
            let (mut stream, address) = match listener.accept() {
                Ok(accepted) => accepted,
                Err(error) if error.kind() == ErrorKind::WouldBlock => {
                    entry.has_backlog = false;
                    return;
                }
                // The client has closed the connection already.
                Err(error) if is_about_one_connection(&error) => continue,
                // The process has no descriptors left, so the next poll tries again.
                Err(_) => return,
            };
            let token = self.take_token();
            let _ = stream.set_nodelay(true);
            let interest = Interest::READABLE | Interest::WRITABLE;
            if self.poll.registry().register(&mut stream, Token(token), interest).is_ok() {
                let id = ClientId(token);
                self.connections
                    .insert(id, Connection { stream, listener: number, is_closed: false });
                self.active.insert(number);
                events.push(SocketEvent::Accepted(id, address, number));
            }
        }
    }

    fn accept_consoles(&mut self) {
        while let Some(Ok((stream, _))) = self.control.as_ref().map(TcpListener::accept) {
            // A failure drops the stream, which closes it.
            let _ = self.open_console(Box::new(stream));
        }
    }

    fn read_console(&mut self, token: usize, events: &mut Vec<SocketEvent>) {
        let Some(console) = self.consoles.get_mut(&token) else { return };
        let is_open = console.read(&mut self.buffer);
        events.extend(console.take_lines().map(|line| SocketEvent::Line(token, line)));
        if !is_open || !console.write() {
            self.close_console(token);
        }
    }

    /// Writes an answer to a console.
    pub fn answer(&mut self, token: usize, text: &str) {
        let Some(console) = self.consoles.get_mut(&token) else { return };
        console.push_line(text);
        if !console.write() {
            self.close_console(token);
        }
    }

    fn close_console(&mut self, token: usize) {
        if let Some(mut console) = self.consoles.remove(&token) {
            let _ = self.poll.registry().deregister(console.source());
        }
    }

    /// Reads once, and returns whether there may be more. A client without more data loses its
    /// place in the queue, so requests keep their order. Source: `epoll(7)`: a short read has read
    /// all.
    fn read(&mut self, id: ClientId, gateway: &mut Gateway) -> bool {
        let Some(connection) = self.connections.get_mut(&id) else { return false };
        self.active.insert(connection.listener);
        match connection.stream.read(&mut self.buffer) {
            Ok(0) => {
                gateway.end_input(id);
                false
            }
            Ok(count) => {
                gateway.feed(id, &self.buffer[..count]);
                count == self.buffer.len() || connection.is_closed
            }
            Err(error) if error.kind() == ErrorKind::WouldBlock => false,
            Err(error) if error.kind() == ErrorKind::Interrupted => true,
            Err(_) => {
                self.drop_connection(id);
                gateway.reset(id);
                false
            }
        }
    }

    /// Writes as much output as possible, and closes the connections that are over.
    pub fn write_all(&mut self, gateway: &mut Gateway) {
        let mut writable = gateway.take_writable();
        writable.append(&mut self.writable);
        for id in writable {
            self.write(id, gateway);
        }
    }

    fn write(&mut self, id: ClientId, gateway: &mut Gateway) {
        let Some(connection) = self.connections.get_mut(&id) else { return };
        loop {
            let (rest, status) = gateway.output(id);
            if status == Status::Reset {
                // The kernel then sends a reset, whatever is in its buffers.
                let at_once = Some(Duration::ZERO);
                let _ = rustix::net::sockopt::set_socket_linger(&connection.stream, at_once);
                break;
            }
            if rest.is_empty() {
                match status {
                    Status::Open => return,
                    Status::Closing | Status::Reset => break,
                }
            }
            self.active.insert(connection.listener);
            match connection.stream.write(rest) {
                Ok(0) => break,
                Ok(count) => gateway.wrote(id, count),
                Err(error) if error.kind() == ErrorKind::WouldBlock => return,
                Err(error) if error.kind() == ErrorKind::Interrupted => {}
                Err(_) => break,
            }
        }
        self.drop_connection(id);
        gateway.reset(id);
    }

    fn drop_connection(&mut self, id: ClientId) {
        self.ready.remove(id);
        if let Some(mut connection) = self.connections.remove(&id) {
            self.active.insert(connection.listener);
            let _ = self.poll.registry().deregister(&mut connection.stream);
        }
    }
}

/// Source: `accept(2)`.
fn is_about_one_connection(error: &io::Error) -> bool {
    matches!(error.kind(), ErrorKind::ConnectionAborted | ErrorKind::Interrupted)
}
