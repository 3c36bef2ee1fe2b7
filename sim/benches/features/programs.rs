//! The real programs for `try` and `serve`. They need no library, so that the time is that of fencepost.
#![allow(clippy::disallowed_methods, reason = "these programs run outside of the simulation")]

use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::TcpStream;
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Duration;

use super::Result;

/// With this argument, the benchmark is a copy of a user's program.
pub const SELL: &str = "--sell";

const POLL: Duration = Duration::from_millis(100);
const WORK: Duration = Duration::from_millis(200);

/// Each client of `serve` takes and releases a lock so many times.
const TURNS: u16 = 100;

struct Redis(BufReader<TcpStream>);

impl Redis {
    fn connect(address: &str) -> Result<Self> {
        Ok(Self(BufReader::new(TcpStream::connect(address)?)))
    }

    /// Sends an inline command whose reply has one line.
    fn call(&mut self, command: &str) -> Result<String> {
        self.0.get_mut().write_all(format!("{command}\r\n").as_bytes())?;
        let mut reply = String::new();
        self.0.read_line(&mut reply)?;
        Ok(reply.trim_end().to_owned())
    }
}

/// Sells the stock of the built-in shop. Its lock has the mistake of a plain `DEL`.
pub fn sell() -> Result {
    let mut redis = Redis::connect(&address_in("REDIS_URL")?)?;
    loop {
        if redis.call(&format!("SET lock {} NX PX 10000", std::process::id()))? == "+OK" {
            let left: u64 = ask_shop("GET /stock")?.parse()?;
            if left > 0 {
                std::thread::sleep(WORK);
                ask_shop(&format!("POST /order?left={}", left - 1))?;
            }
            redis.call("DEL lock")?;
            if left == 0 {
                return Ok(());
            }
        }
        std::thread::sleep(POLL);
    }
}

fn address_in(variable: &str) -> Result<String> {
    let url = std::env::var(variable)?;
    Ok(url.split('/').nth(2).ok_or(format!("{variable} is no URL: {url}"))?.to_owned())
}

/// Returns the body of the response.
fn ask_shop(request: &str) -> Result<String> {
    let (mut shop, mut response) = (TcpStream::connect(address_in("SHOP_URL")?)?, String::new());
    shop.write_all(format!("{request} HTTP/1.0\r\nContent-Length: 0\r\n\r\n").as_bytes())?;
    shop.read_to_string(&mut response)?;
    Ok(response.split_once("\r\n\r\n").ok_or("the shop has not answered")?.1.trim().to_owned())
}

/// Starts `fencepost serve`, and lets clients take and release a lock each.
pub fn serve(program: &Path, clients: u16) -> Result {
    let mut command = Command::new(program);
    command.args(["serve", "redis", "--listen", "127.0.0.1:0"]);
    let mut server = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn()?;
    let mut output = BufReader::new(server.stdout.take().ok_or("serve has no output")?);
    let mut line = String::new();
    output.read_line(&mut line)?;
    // The server must not wait for a reader of its log.
    std::thread::spawn(move || std::io::copy(&mut output, &mut std::io::sink()));
    let locked = take_locks(line.trim().trim_start_matches("redis "), clients);
    server.kill()?;
    server.wait()?;
    locked
}

fn take_locks(address: &str, clients: u16) -> Result {
    let mut all = (0..clients).map(|_| Redis::connect(address)).collect::<Result<Vec<_>>>()?;
    for _ in 0..TURNS {
        for (number, redis) in all.iter_mut().enumerate() {
            redis.call(&format!("SET lock:{number} {number} NX PX 10000"))?;
            if redis.call(&format!("DEL lock:{number}"))? != ":1" {
                return Err("serve has not kept a lock".into());
            }
        }
    }
    Ok(())
}
