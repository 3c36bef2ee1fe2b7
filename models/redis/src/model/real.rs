//! A real Redis that runs beside a test, and the real time that it lives in.

use std::io::{ErrorKind, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use bytes::Bytes;

use crate::model::resp::{Reply, ReplyDecoder, encode_command};

/// A server on a port of this machine's loopback, in a folder of its own. It ends with the test.
pub(crate) struct Redis {
    process: Child,
    folder: PathBuf,
    port: u16,
}

impl Redis {
    /// Starts a server without snapshots, with these arguments, on a port that is free.
    pub(crate) fn start(arguments: &[&str]) -> Self {
        Self::start_with(arguments, &[])
    }

    /// Like [`Redis::start`], with these environment variables.
    pub(crate) fn start_with(arguments: &[&str], variables: &[(&str, &str)]) -> Self {
        // The system chooses it.
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port is free");
        let port = listener.local_addr().expect("has an address").port();
        drop(listener);
        let own = ["--port", &port.to_string(), "--bind", "127.0.0.1", "--save", ""];
        Self::start_at(port, &[&own, arguments].concat(), variables, |_| {})
    }

    /// Starts a server whose arguments or files make it listen on a port. Its folder is made before, for what `prepare`
    /// puts there. Waits until the server listens.
    ///
    /// Nobody connects for that: each connection is a client that the server numbers, so the kernel is asked.
    pub(crate) fn start_at(
        port: u16,
        arguments: &[&str],
        variables: &[(&str, &str)],
        prepare: impl FnOnce(&Path),
    ) -> Self {
        assert!(!is_listened_on(port), "port {port} is taken: by another run of these tests?");
        let folder = std::env::temp_dir().join(format!("fencepost-redis-{port}"));
        // What a run has left that was killed.
        let _ = std::fs::remove_dir_all(&folder);
        std::fs::create_dir_all(&folder).expect("a folder can be made");
        prepare(&folder);
        let process = Command::new("redis-server")
            .args(arguments)
            .envs(variables.iter().copied())
            .current_dir(&folder)
            .stdout(Stdio::null())
            .spawn()
            .expect("redis-server is on the path");
        let redis = Self { process, folder, port };
        for _ in 0..500 {
            if is_listened_on(port) {
                return redis;
            }
            sleep(10);
        }
        panic!("redis-server does not listen on port {port}")
    }

    /// Where it keeps its files.
    pub(crate) fn folder(&self) -> &Path {
        &self.folder
    }

    /// Where it listens.
    pub(crate) const fn port(&self) -> u16 {
        self.port
    }

    /// A new client's connection.
    pub(crate) fn connect(&self) -> Connection {
        let stream = TcpStream::connect(("127.0.0.1", self.port)).expect("redis-server accepts");
        stream.set_nodelay(true).expect("a socket takes options");
        let (received, decoder) = (Vec::new(), ReplyDecoder::default());
        Connection { stream, received, is_closed: false, decoder }
    }
}

fn is_listened_on(port: u16) -> bool {
    let listening = std::fs::read_to_string("/proc/net/tcp").unwrap_or_default();
    listening.contains(&format!(":{port:04X} 00000000:0000 0A"))
}

impl Drop for Redis {
    fn drop(&mut self) {
        // Nothing is left to do where this fails.
        let _ = self.process.kill();
        let _ = self.process.wait();
        let _ = std::fs::remove_dir_all(&self.folder);
    }
}

/// A client's connection, heard in bytes or in replies.
pub(crate) struct Connection {
    stream: TcpStream,
    received: Vec<u8>,
    is_closed: bool,
    decoder: ReplyDecoder,
}

impl Connection {
    /// Sends a command.
    pub(crate) fn send(&mut self, command: &[Bytes]) {
        self.send_all(&[command]);
    }

    /// Sends several commands in one write, which wakes the server once.
    pub(crate) fn send_all(&mut self, commands: &[&[Bytes]]) {
        let mut bytes = Vec::new();
        commands.iter().for_each(|command| encode_command(command, &mut bytes));
        // A connection that was closed says so when it is read.
        let _ = self.stream.write_all(&bytes);
    }

    /// Waits until so many bytes have come; no longer than this for any of them, and not beyond the connection's end.
    pub(crate) fn wait(&mut self, wanted: usize, patience: Duration) {
        while self.received.len() < wanted && !self.is_closed && self.read(Some(patience)) {}
    }

    /// What has come, and whether the connection was closed.
    pub(crate) fn take(&mut self) -> (Vec<u8>, bool) {
        while !self.is_closed && self.read(None) {}
        (std::mem::take(&mut self.received), self.is_closed)
    }

    /// Waits for a reply.
    pub(crate) fn reply(&mut self) -> Reply {
        loop {
            if let Some(reply) = self.decoder.next_reply().expect("is well formed") {
                return reply;
            }
            assert!(!self.is_closed, "the server has hung up");
            self.wait(1, Duration::from_secs(1));
            self.decoder.feed(&std::mem::take(&mut self.received));
        }
    }

    /// Sends a command and waits for its reply.
    pub(crate) fn call(&mut self, command: &[Bytes]) -> Reply {
        self.send(command);
        self.reply()
    }

    /// Takes what is there; waits so long for it when nothing is. False when there is nothing.
    fn read(&mut self, patience: Option<Duration>) -> bool {
        let mut buffer = [0; 8_192];
        let read = if patience.is_some() {
            self.stream.set_read_timeout(patience).expect("a socket takes options");
            self.stream.read(&mut buffer)
        } else {
            self.stream.set_nonblocking(true).expect("a socket takes options");
            let read = self.stream.read(&mut buffer);
            self.stream.set_nonblocking(false).expect("a socket takes options");
            read
        };
        match read {
            Ok(0) => self.is_closed = true,
            Ok(length) => self.received.extend_from_slice(&buffer[..length]),
            Err(error) => {
                self.is_closed |= error.kind() == ErrorKind::ConnectionReset;
                return error.kind() == ErrorKind::Interrupted;
            }
        }
        true
    }
}

#[expect(clippy::disallowed_methods, reason = "a real server lives in real time")]
pub(crate) fn sleep(millis: u64) {
    std::thread::sleep(Duration::from_millis(millis));
}

#[expect(clippy::disallowed_methods, reason = "a real server lives in real time")]
pub(crate) fn now_ms() -> u64 {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).expect("is later");
    since.as_millis() as u64
}
