//! The shop as the program sees it: a few requests over HTTP. Each copy has an address of its own.

use std::collections::VecDeque;
use std::io::{self, Read as _, Write as _};
use std::net::{Ipv4Addr, SocketAddr, TcpListener};
use std::os::unix::net::UnixStream;
use std::sync::mpsc::{self, Receiver, Sender, SyncSender};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use fencepost_models::shop::{ShopReply, ShopRequest};
use oxhttp::Server;
use oxhttp::model::header::CONNECTION;
use oxhttp::model::{Body, HeaderValue, Method, Request, Response, StatusCode};

/// A request may take this long to arrive, and an answer to leave.
const PATIENCE: Duration = Duration::from_secs(60);

/// A copy may have this many requests at the same time.
const MOST_REQUESTS: usize = 64;

/// Another program can take a free port before the shop has it. The shop then takes another.
const TRIES: usize = 20;

/// The counters that no shop uses now. oxhttp cannot close a port, so the next shop takes them over.
static FREE: Mutex<VecDeque<Counter>> = Mutex::new(VecDeque::new());

/// A request of a copy, with the place for the answer.
pub struct Visit {
    pub copy: usize,
    pub request: ShopRequest,
    pub answer: SyncSender<ShopReply>,
}

/// The shop of one run.
pub struct Shop {
    /// One for each copy.
    counters: Vec<Counter>,
    visits: Receiver<Visit>,
    /// Readable when there is a visit.
    bell: UnixStream,
}

/// An open port.
struct Counter {
    address: SocketAddr,
    clerk: Arc<Mutex<Option<Clerk>>>,
}

/// Passes the requests of one copy on to the shop that uses the counter.
#[derive(Clone)]
struct Clerk {
    copy: usize,
    visitor: Sender<Visit>,
    rope: Arc<UnixStream>,
}

impl Shop {
    /// Opens an address for each copy.
    ///
    /// # Errors
    ///
    /// Returns the errors of the operating system.
    pub fn open(copies: usize) -> io::Result<Self> {
        let (bell, rope) = UnixStream::pair()?;
        bell.set_nonblocking(true)?;
        rope.set_nonblocking(true)?;
        let rope = Arc::new(rope);
        let (visitor, visits) = mpsc::channel();
        let mut shop = Self { counters: Vec::new(), visits, bell };
        for copy in 0..copies {
            let free = lock(&FREE).pop_front();
            let counter = free.map_or_else(Counter::open, Ok)?;
            let clerk = Clerk { copy, visitor: visitor.clone(), rope: rope.clone() };
            *lock(&counter.clerk) = Some(clerk);
            shop.counters.push(counter);
        }
        Ok(shop)
    }

    pub fn address(&self, copy: usize) -> SocketAddr {
        self.counters[copy].address
    }

    pub const fn bell(&self) -> &UnixStream {
        &self.bell
    }

    /// Returns the visits since the last look.
    pub fn visits(&self) -> Vec<Visit> {
        let mut rings = [0; 64];
        while matches!((&self.bell).read(&mut rings), Ok(1..)) {}
        self.visits.try_iter().collect()
    }
}

impl Drop for Shop {
    fn drop(&mut self) {
        for counter in self.counters.drain(..) {
            *lock(&counter.clerk) = None;
            lock(&FREE).push_back(counter);
        }
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Counter {
    fn open() -> io::Result<Self> {
        let mut tries = 0..TRIES;
        loop {
            // oxhttp does not tell which port it was given, so it gets one that was free a moment ago.
            let address = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?.local_addr()?;
            let clerk: Arc<Mutex<Option<Clerk>>> = Arc::default();
            let known = clerk.clone();
            let ask = move |request| {
                let clerk = lock(&known).clone();
                clerk?.ask(request)
            };
            let server = Server::new(move |request| respond(request, &ask))
                .bind(address)
                .with_global_timeout(PATIENCE)
                .with_max_concurrent_connections(MOST_REQUESTS);
            match server.spawn() {
                Ok(_) => return Ok(Self { address, clerk }),
                Err(error) if tries.next().is_none() => return Err(error),
                Err(_) => {}
            }
        }
    }
}

impl Clerk {
    /// Waits for the answer. `None` if the run ends before it.
    fn ask(self, request: ShopRequest) -> Option<ShopReply> {
        let (answer, answered) = mpsc::sync_channel(1);
        self.visitor.send(Visit { copy: self.copy, request, answer }).ok()?;
        // If the bell is full of rings, the shop is about to look anyway.
        let _ = (&*self.rope).write(&[1]);
        answered.recv().ok()
    }
}

fn respond(
    request: &mut Request<Body>,
    ask: &dyn Fn(ShopRequest) -> Option<ShopReply>,
) -> Response<Body> {
    // One request for each connection. Otherwise oxhttp would wait for the next one, and complain
    // on standard error when the program is killed meanwhile.
    request.headers_mut().insert(CONNECTION, HeaderValue::from_static("close"));
    let (status, text) = match read(request) {
        Ok(request) => answer(request, ask(request)),
        Err((status, problem)) => (status, problem + "\n"),
    };
    let mut response = Response::new(Body::from(text));
    *response.status_mut() = status;
    response.headers_mut().insert(CONNECTION, HeaderValue::from_static("close"));
    response
}

type Refusal = (StatusCode, String);

/// Reads a request. The order gets its number later.
fn read(request: &Request<Body>) -> Result<ShopRequest, Refusal> {
    let query = request.uri().query().unwrap_or_default();
    let number = |key: &str| -> Result<Option<u64>, Refusal> {
        let mut pairs = query.split('&').filter_map(|pair| pair.split_once('='));
        let Some((_, value)) = pairs.find(|(name, _)| *name == key) else { return Ok(None) };
        let wrong =
            || (StatusCode::BAD_REQUEST, format!("`{key}={value}`: expected a whole number"));
        value.parse().map(Some).map_err(|_| wrong())
    };
    match (request.method(), request.uri().path()) {
        (&Method::GET, "/stock") => Ok(ShopRequest::Read { token: number("token")? }),
        (&Method::POST, "/take") if query.is_empty() => Ok(ShopRequest::Take { order: 0 }),
        (&Method::POST, "/take") => {
            Err((StatusCode::BAD_REQUEST, "POST /take has no parameters".to_owned()))
        }
        (&Method::POST, "/order") => {
            let missing = || (StatusCode::BAD_REQUEST, "`left=NUMBER` is missing".to_owned());
            let stock = number("left")?.ok_or_else(missing)?;
            Ok(ShopRequest::Write { order: 0, stock, token: number("token")? })
        }
        (method, path) => {
            let accepted = "GET /stock?token=12, POST /order?left=0&token=12 and POST /take";
            let problem =
                format!("{method} {path} is no request to the shop (accepted are {accepted})");
            Err((StatusCode::NOT_FOUND, problem))
        }
    }
}

/// Puts the answer of the store into words. A number stands alone, because many languages read no
/// number with a newline after it. A sentence is a line, because shell scripts print it as it is.
fn answer(request: ShopRequest, reply: Option<ShopReply>) -> (StatusCode, String) {
    match (reply, request) {
        (Some(ShopReply::Stock { stock }), _) => (StatusCode::OK, stock.to_string()),
        (
            Some(ShopReply::Fenced { mark }),
            ShopRequest::Read { token: Some(token) }
            | ShopRequest::Write { token: Some(token), .. },
        ) => (StatusCode::CONFLICT, format!("token {token} is behind {mark}\n")),
        (Some(ShopReply::SoldOut), _) => (StatusCode::CONFLICT, "sold out\n".to_owned()),
        (Some(ShopReply::Taken | ShopReply::TakenBefore), _) => {
            (StatusCode::OK, "ordered\n".to_owned())
        }
        _ => (StatusCode::SERVICE_UNAVAILABLE, "the shop does not answer\n".to_owned()),
    }
}

#[cfg(test)]
mod tests {
    use std::net::TcpStream;

    use super::*;

    fn send(shop: &Shop, request: &str) -> TcpStream {
        let mut stream = TcpStream::connect(shop.address(0)).unwrap();
        stream.set_read_timeout(Some(PATIENCE)).unwrap();
        write!(stream, "{request} HTTP/1.1\r\nHost: shop\r\n\r\n").unwrap();
        stream
    }

    /// Waits until a visit is there.
    fn wait(shop: &Shop) {
        shop.bell.set_nonblocking(false).unwrap();
        shop.bell.set_read_timeout(Some(PATIENCE)).unwrap();
        (&shop.bell).read_exact(&mut [0]).unwrap();
        shop.bell.set_nonblocking(true).unwrap();
    }

    fn body(mut stream: TcpStream) -> String {
        let mut answer = String::new();
        stream.read_to_string(&mut answer).unwrap();
        answer.split_once("\r\n\r\n").unwrap().1.to_owned()
    }

    /// One test, because all shops share the free ports.
    #[test]
    fn a_shop_answers_its_own_visits_alone_and_leaves_its_ports_to_the_next() {
        let shop = Shop::open(1).unwrap();
        let stream = send(&shop, "GET /stock");
        wait(&shop);
        let visit = shop.visits().remove(0);
        visit.answer.send(ShopReply::Stock { stock: 10 }).unwrap();
        assert_eq!(body(stream), "10", "a number without a newline");

        let late = send(&shop, "POST /order?left=9");
        wait(&shop);
        let address = shop.address(0);
        drop(shop);
        assert_eq!(body(late), "the shop does not answer\n");
        let next = Shop::open(1).unwrap();
        assert_eq!(next.address(0), address);
        assert!(next.visits().is_empty());
    }
}
