//! Stands between the load and the copies of a service during rounds, as a load balancer would.
//!
//! A request waits here until the scheduler passes it on, and so does its answer. HTTP/1 has one request at a time on a
//! connection, so the bytes before an answer are one request. Nothing is changed in them.

use std::io::{self, ErrorKind, Read as _, Write as _};
use std::net::{Ipv4Addr, TcpListener, TcpStream};

use fencepost_protocols::{SWITCHING_PROTOCOLS, is_interim};
use fencepost_try_logic::log::Call;
use fencepost_try_logic::schedule::{LoadRequest, Proxied};
use fencepost_world::SimTime;
use xxhash_rust::xxh3::xxh3_64_with_seed;

use super::supervised::Supervised;
use crate::numbers::port_of_copy;
use crate::record::traffic::{call_name, call_status};

pub struct Proxy {
    listeners: Vec<TcpListener>,
    links: Vec<Link>,
    /// The bytes of each request.
    texts: Vec<Vec<u8>>,
    pub state: Proxied,
}

/// A connection of the load, and the one to its copy.
#[derive(Default)]
struct Link {
    copy: usize,
    load: Option<TcpStream>,
    service: Option<TcpStream>,
    /// The place of its last request, and how many bytes of it the copy has got.
    request: Option<usize>,
    sent: usize,
    /// The bytes that the load has not got yet.
    answer: Vec<u8>,
    /// Whether the end of the copy's connection is a part of that answer.
    is_closed: bool,
    has_length: bool,
    /// The load has sent its last byte. It may still read.
    has_hung_up: bool,
}

impl Proxy {
    pub fn open(copies: u16) -> io::Result<Self> {
        let listen = |_| {
            TcpListener::bind((Ipv4Addr::LOCALHOST, 0))
                .and_then(|it| it.set_nonblocking(true).map(|()| it))
        };
        let listeners = (0..copies).map(listen).collect::<Result<_, _>>()?;
        let state = Proxied { listens: vec![false; copies.into()], ..Proxied::default() };
        Ok(Self { listeners, links: Vec::new(), texts: Vec::new(), state })
    }

    /// Returns the ports that the load sees, each with the real one.
    pub fn routes(&self) -> io::Result<Vec<(u16, u16)>> {
        (0..)
            .zip(&self.listeners)
            .map(|(copy, it)| Ok((port_of_copy(copy), it.local_addr()?.port())))
            .collect()
    }

    /// Moves the bytes that may go on. Returns whether there were any.
    pub fn exchange(&mut self, calls: &mut [Call], supervised: &Supervised, now: SimTime) -> bool {
        let mut has_moved = false;
        for (copy, listener) in self.listeners.iter().enumerate() {
            self.state.listens[copy] =
                supervised.supervisor().connections(port_of_copy(copy as u16)).is_some();
            while let Ok((stream, _)) = listener.accept() {
                let load = stream
                    .set_nonblocking(true)
                    .and_then(|()| stream.set_nodelay(true))
                    .ok()
                    .map(|()| stream);
                self.links.push(Link { copy, load, ..Link::default() });
                has_moved = true;
            }
        }
        for place in 0..self.links.len() {
            self.read_request(place, calls);
            let link = &mut self.links[place];
            let Some((request, text)) =
                link.request.map(|it| (self.state.requests[it], &self.texts[it]))
            else {
                continue;
            };
            if let Some(call) = request.call {
                has_moved |= link.relay(text, &mut calls[call], request.is_returned, now);
            }
        }
        let is_served =
            |link: &Link| link.request.is_none_or(|it| self.state.requests[it].is_returned);
        let count = self.links.len();
        self.links.retain(|it| {
            !(is_served(it)
                && (it.load.is_none() || (it.has_hung_up || it.is_closed) && it.answer.is_empty()))
        });
        has_moved || self.links.len() < count
    }

    fn read_request(&mut self, place: usize, calls: &[Call]) {
        let (link, mut bytes) = (&mut self.links[place], Vec::new());
        link.has_hung_up = link.has_hung_up || !read(&mut link.load, &mut bytes);
        // The frames of a WebSocket pass as the rest of the request that has opened it.
        let ends_request = |(status, _)| status != SWITCHING_PROTOCOLS;
        let is_answered = |it: &usize| {
            self.state.requests[*it].is_returned
                && self.state.requests[*it]
                    .call
                    .is_some_and(|it| calls[it].answer.is_some_and(ends_request))
        };
        match link.request.filter(|it| !is_answered(it)) {
            _ if bytes.is_empty() => {}
            Some(request) => self.texts[request].extend(bytes),
            None => {
                let (copy, earlier) = (link.copy, self.state.requests.iter());
                let number = earlier.filter(|it| it.copy == copy && it.number.is_some()).count();
                self.links[place].request = Some(self.add(copy, Some(number), bytes));
            }
        }
    }

    fn add(&mut self, copy: usize, number: Option<usize>, text: Vec<u8>) -> usize {
        // The same order has another host for each copy.
        let lines = text
            .split(|it| *it == b'\n')
            .filter(|it| !it.get(..5).is_some_and(|it| it.eq_ignore_ascii_case(b"host:")));
        let fingerprint = lines.fold(0, |hash, line| xxh3_64_with_seed(line, hash));
        self.state.requests.push(LoadRequest {
            copy,
            number,
            fingerprint,
            since: self.state.clock,
            call: None,
            is_returned: false,
        });
        self.texts.push(text);
        self.texts.len() - 1
    }

    /// Adds a request with the bytes of an earlier one, and returns its place.
    pub fn repeat(&mut self, request: usize, copy: usize) -> usize {
        let request = self.add(copy, None, self.texts[request].clone());
        self.links.push(Link { copy, request: Some(request), ..Link::default() });
        request
    }

    pub fn forward(
        &mut self,
        place: usize,
        calls: &mut Vec<Call>,
        supervised: &Supervised,
        now: SimTime,
    ) {
        let request = &mut self.state.requests[place];
        let Some(link) = self.links.iter_mut().find(|it| it.request == Some(place)) else { return };
        // The copy may have closed an idle connection, or may still send its earlier answer.
        if request.call.replace(calls.len()).is_some() || !read(&mut link.service, &mut Vec::new())
        {
            link.service = None;
            link.service =
                supervised.supervisor().dial(port_of_copy(link.copy as u16)).ok().map(|it| it.0);
        }
        (link.sent, link.answer, link.is_closed, link.has_length) = (0, Vec::new(), false, false);
        let name = call_name(&self.texts[place]).unwrap_or_default();
        calls.push(Call {
            copy: link.copy,
            at: now,
            name,
            fingerprint: request.fingerprint,
            ..Call::default()
        });
    }
}

impl Link {
    /// Returns whether a process has got something.
    fn relay(&mut self, text: &[u8], call: &mut Call, may_answer: bool, now: SimTime) -> bool {
        let (written, before) = (write(&mut self.service, &text[self.sent..]), self.answer.len());
        self.sent += written;
        let is_open = read(&mut self.service, &mut self.answer);
        let has_read = self.answer.len() > before;
        while call.answer.is_none()
            && let Some(end) =
                self.answer.windows(4).position(|it| it == b"\r\n\r\n").map(|it| it + 4)
        {
            match call_status(&self.answer) {
                // The load waits for `100 Continue` before it sends its body.
                Some(status) if is_interim(status) => {
                    _ = write(&mut self.load, &Vec::from_iter(self.answer.drain(..end)))
                }
                status => {
                    let head = String::from_utf8_lossy(&self.answer[..end]).to_lowercase();
                    self.has_length = head.starts_with("http/1.1")
                        && !head.contains("connection: close")
                        && head.contains("content-length:");
                    call.answer = Some((status.unwrap_or_default(), now));
                }
            }
        }
        if !is_open {
            // The load's clock stands still, so it would not expect the end of an idle connection.
            self.is_closed |= self.service.take().is_some()
                && (has_read || !self.answer.is_empty())
                || !self.has_length;
            call.broken = call.broken.or(call.answer.is_none().then_some(now));
        }
        let answered = if may_answer { write(&mut self.load, &self.answer) } else { 0 };
        self.answer.drain(..answered);
        written + answered > 0 || has_read
    }
}

/// Returns whether the connection is still open.
fn read(stream: &mut Option<TcpStream>, bytes: &mut Vec<u8>) -> bool {
    stream
        .as_mut()
        .is_some_and(|it| it.read_to_end(bytes).is_err_and(|it| it.kind() == ErrorKind::WouldBlock))
}

/// Returns how many bytes need no further try.
fn write(stream: &mut Option<TcpStream>, bytes: &[u8]) -> usize {
    match stream.as_mut().filter(|_| !bytes.is_empty()).map(|it| it.write(bytes)) {
        Some(Ok(count)) => count,
        Some(Err(error)) if error.kind() == ErrorKind::WouldBlock => 0,
        _ => bytes.len(),
    }
}
