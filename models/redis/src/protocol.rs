//! The protocol of Redis and Sentinel: RESP2, and RESP3 after a client has asked for it. The server
//! decides which of them each reply uses.

use std::net::SocketAddr;
use std::time::Duration;

use bytes::Bytes;
use fencepost_core::machine::NodeId;
use fencepost_core::message::Message;
use fencepost_core::note::Name;
use fencepost_product::protocol::{
    ClientProtocol, Codec, Decoded, LockRequest, NoEncoding, RequestForm, joined,
};

use crate::model;
use crate::model::address::{REDIS_PORT, SENTINEL_PORT};
use crate::model::resp::{CommandDecoder, Reply};
use crate::model::sentinel::SentinelSettings;

/// The most bytes of incomplete commands that a client may have sent. Source: `config.c`,
/// `client-query-buffer-limit`, 1 GB.
const QUERY_BUFFER_BYTES: usize = 1024 * 1024 * 1024;

pub struct Resp;

impl ClientProtocol for Resp {
    fn codec(&self) -> Box<dyn Codec> {
        Box::new(RespCodec::default())
    }

    fn port(&self, is_watcher: bool) -> u16 {
        if is_watcher { SENTINEL_PORT } else { REDIS_PORT }
    }

    fn variables(&self) -> &'static [&'static str] {
        &["REDIS_URL", "REDIS_URLS", "SENTINELS", "SENTINEL_MASTER"]
    }

    fn environment(
        &self,
        servers: &[SocketAddr],
        watchers: &[SocketAddr],
    ) -> Vec<(&'static str, String)> {
        if watchers.is_empty() {
            let name = if servers.len() == 1 { "REDIS_URL" } else { "REDIS_URLS" };
            return vec![(name, joined("redis://", servers))];
        }
        let master = SentinelSettings::new(NodeId(0), 1).master_name;
        let master = String::from_utf8_lossy(&master).into_owned();
        vec![("SENTINELS", joined("", watchers)), ("SENTINEL_MASTER", master)]
    }

    fn message_names(&self) -> Vec<&'static str> {
        (crate::PRODUCT.messages)()
    }

    fn size(&self, request: &Message) -> usize {
        match request {
            Message::Redis(words) => words.iter().map(|word| size_of_val(word) + word.len()).sum(),
            Message::Bytes(bytes) => bytes.len(),
            _ => 0,
        }
    }

    fn client_name(&self, request: &Message) -> Option<String> {
        let name = match words(request) {
            [client, set, name] if is(client, "CLIENT") && is(set, "SETNAME") => Some(name),
            [hello, rest @ ..] if is(hello, "HELLO") => after(rest, "SETNAME"),
            _ => None,
        };
        // Redis refuses a name with spaces or control characters.
        let name = name.filter(|name| name.iter().all(u8::is_ascii_graphic))?;
        Some(String::from_utf8_lossy(name).into_owned())
    }

    fn lock_request(&self, request: &Message) -> Option<LockRequest> {
        let [command, first, rest @ ..] = words(request) else { return None };
        let has_nx = rest.iter().skip(1).any(|word| is(word, "NX"));
        if is(command, "SETNX") || is(command, "SET") && has_nx {
            let number = |name| std::str::from_utf8(after(rest, name)?).ok()?.parse().ok();
            let lease = number("PX").map(Duration::from_millis);
            let lease = lease.or_else(|| number("EX").map(Duration::from_secs));
            return Some(LockRequest {
                lock: first.clone().into(),
                form: RequestForm::SetNew,
                lease,
            });
        }
        let is_script = ["EVAL", "EVALSHA", "FCALL"].iter().any(|name| is(command, name));
        let has_keys = rest.first().is_some_and(|count| !is(count, "0"));
        let is_probe = is(command, "EVAL") && script_only_reads(first);
        let key = rest.get(1).filter(|_| is_script && has_keys && !is_probe)?;
        let form = RequestForm::Script(words(request).len());
        Some(LockRequest { lock: key.clone().into(), form, lease: None })
    }

    fn names_lock(&self, request: &Message, lock: &Name) -> bool {
        words(request).iter().skip(1).any(|word| word == lock.as_bytes())
    }

    fn is_error(&self, reply: &Message) -> bool {
        match reply {
            Message::RedisReply(reply) => matches!(reply, Reply::Error(_)),
            Message::Bytes(bytes) => bytes.starts_with(b"-"),
            _ => false,
        }
    }
}

/// Whether a script calls the server, and its text shows that each call only reads. Redisson probes for a cluster so.
fn script_only_reads(script: &[u8]) -> bool {
    let script = String::from_utf8_lossy(script);
    let reads = |call: &str| {
        let parts: Vec<&str> = call.splitn(3, ['\'', '"']).map(str::trim).collect();
        matches!(parts[..], ["(", name, rest] if rest.starts_with([',', ')']) && model::only_reads(name))
    };
    script.contains("call") && script.split("call").skip(1).all(reads)
}

fn words(request: &Message) -> &[Bytes] {
    if let Message::Redis(words) = request { words } else { &[] }
}

fn is(word: &Bytes, name: &str) -> bool {
    word.eq_ignore_ascii_case(name.as_bytes())
}

/// Returns the value of an option.
fn after<'w>(words: &'w [Bytes], option: &str) -> Option<&'w Bytes> {
    words.windows(2).find(|pair| is(&pair[0], option)).map(|pair| &pair[1])
}

#[derive(Debug, Default)]
struct RespCodec {
    decoder: CommandDecoder,
    /// The client has sent invalid data, so the rest of its data has no meaning.
    has_failed: bool,
}

impl Codec for RespCodec {
    fn feed(&mut self, bytes: &[u8]) {
        if !self.has_failed {
            self.decoder.feed(bytes);
        }
    }

    fn decode(&mut self, _: &mut Vec<u8>) -> Decoded {
        if self.has_failed {
            return Decoded::Incomplete;
        }
        match self.decoder.next_command() {
            Ok(Some(arguments)) => {
                // Copies do not keep the buffer of a whole read in memory.
                let copies = arguments.iter().map(|one| Bytes::copy_from_slice(one));
                Decoded::Message(Message::Redis(copies.collect()))
            }
            Ok(None) if self.decoder.held_bytes() > QUERY_BUFFER_BYTES => Decoded::Close,
            Ok(None) => Decoded::Incomplete,
            // The server sends this error after its earlier answers, and closes the connection.
            Err(error) => {
                self.has_failed = true;
                self.decoder = CommandDecoder::default();
                Decoded::Message(Message::Bytes(Bytes::from(format!("ERR {error}"))))
            }
        }
    }

    fn encode(&mut self, message: &Message, out: &mut Vec<u8>) -> Result<(), NoEncoding> {
        match message {
            Message::RedisReply(reply) => reply.encode(out),
            // A real server has encoded it.
            Message::Bytes(bytes) => out.extend_from_slice(bytes),
            _ => return Err(NoEncoding),
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn messages(codec: &mut RespCodec) -> Vec<Message> {
        let mut messages = Vec::new();
        while let Decoded::Message(message) = codec.decode(&mut Vec::new()) {
            messages.push(message);
        }
        messages
    }

    #[test]
    fn commands_come_out_and_after_a_bad_one_nothing_more() {
        let mut codec = RespCodec::default();
        codec.feed(b"*1\r\n$4\r\nPING\r\n*x\r\nPING\r\n");
        let ping = Message::Redis([Bytes::from_static(b"PING")].into());
        let error =
            Message::Bytes(Bytes::from_static(b"ERR Protocol error: invalid multibulk length"));
        assert_eq!(messages(&mut codec), [ping, error]);
        codec.feed(b"PING\r\n");
        assert_eq!(messages(&mut codec), []);
    }

    #[test]
    fn a_message_between_servers_is_for_no_client() {
        let stream = Message::RedisStream(std::sync::Arc::from([]));
        assert_eq!(RespCodec::default().encode(&stream, &mut Vec::new()), Err(NoEncoding));
    }

    fn request(command: &str) -> Message {
        let words = command.split(' ').map(|word| Bytes::copy_from_slice(word.as_bytes()));
        Message::Redis(words.collect())
    }

    fn ask(command: &str) -> Option<(String, RequestForm)> {
        let ask = Resp.lock_request(&request(command))?;
        Some((ask.lock.to_string(), ask.form))
    }

    #[test]
    fn a_key_that_must_be_new_or_a_script_can_be_a_lock() {
        assert_eq!(ask("SET l me NX PX 5"), Some(("l".to_owned(), RequestForm::SetNew)));
        assert_eq!(ask("set l me px 5 nx"), Some(("l".to_owned(), RequestForm::SetNew)));
        assert_eq!(ask("SETNX l me"), Some(("l".to_owned(), RequestForm::SetNew)));
        assert_eq!(ask("EVALSHA abc 1 l me 5"), Some(("l".to_owned(), RequestForm::Script(6))));
    }

    #[test]
    fn a_script_that_only_reads_is_no_lock() {
        for (second, is_lock) in [
            ("redis.pcall(\"PTTL\",KEYS[2])", false),
            ("redis.call('hincrby',KEYS[1],1,1)", true),
            ("redis.call(ARGV[1],'get',1)", true),
            ("redis.call('get'..'set',KEYS[1],1)", true),
        ] {
            let command = format!("EVAL redis.call('get',KEYS[1]);{second} 2 test1 test2");
            assert_eq!(ask(&command).is_some(), is_lock, "{second}");
        }
    }

    #[test]
    fn a_command_may_say_its_lease() {
        let lease = |command: &str| Resp.lock_request(&request(command)).unwrap().lease;
        assert_eq!(lease("SET l me NX PX 1500"), Some(Duration::from_millis(1_500)));
        assert_eq!(lease("SET l me EX 3 NX"), Some(Duration::from_secs(3)));
        assert_eq!(lease("SET l me NX"), None);
    }

    #[test]
    fn other_commands_ask_for_no_lock() {
        for command in
            ["PING", "GET l", "SET l nx", "SET l me PX 5", "EVAL return 0", "EVAL x", "DEL l"]
        {
            assert_eq!(ask(command), None, "{command}");
        }
    }

    #[test]
    fn a_client_names_itself_in_two_ways() {
        let named = |command: &str| Resp.client_name(&request(command));
        assert_eq!(named("CLIENT SETNAME one"), Some("one".into()));
        assert_eq!(named("hello 3 AUTH a b setname one"), Some("one".into()));
        assert_eq!(named("CLIENT SETNAME o\u{7}ne"), None);
        assert_eq!(named("HELLO 3"), None);
        assert_eq!(named("SET SETNAME one"), None);
    }
}
