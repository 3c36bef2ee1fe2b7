//! ZooKeeper's client protocol. The model's own parser and writer do the work.

use std::net::SocketAddr;
use std::time::Duration;

use fencepost_core::message::Message;
use fencepost_core::note::{Name, Note};
use fencepost_product::protocol::{
    ClientProtocol, Codec, Decoded, LockRequest, NoEncoding, RequestForm, joined,
};

use crate::model::jute::door::{Door, HangUp};
use crate::model::protocol::{Op, Packet};

/// Source: `conf/zoo_sample.cfg`, `clientPort`.
const PORT: u16 = 2181;

const VARIABLE: &str = "ZOOKEEPER";

const EVENTS: &[&str] = &[
    "znode-created",
    "znode-deleted",
    "looking",
    "elected",
    "epoch-established",
    "steps-down",
    "follows",
    "leaves",
    "sync-diff",
    "sync-trunc",
    "sync-snap",
    "session-expired",
];

pub struct Jute;

impl ClientProtocol for Jute {
    fn codec(&self) -> Box<dyn Codec> {
        Box::new(JuteCodec::default())
    }

    fn port(&self, _: bool) -> u16 {
        PORT
    }

    fn variables(&self) -> &'static [&'static str] {
        &[VARIABLE]
    }

    fn environment(&self, servers: &[SocketAddr], _: &[SocketAddr]) -> Vec<(&'static str, String)> {
        vec![(VARIABLE, joined("", servers))]
    }

    fn message_names(&self) -> Vec<&'static str> {
        (crate::PRODUCT.messages)()
    }

    fn events(&self) -> Option<&'static [&'static str]> {
        Some(EVENTS)
    }

    fn size(&self, request: &Message) -> usize {
        match request {
            Message::Other(payload) => payload.bytes(),
            _ => operation(request).map_or(0, size_of_request),
        }
    }

    fn lock_request(&self, request: &Message) -> Option<LockRequest> {
        let Op::Create { path, mode, .. } = operation(request)? else { return None };
        let (queue, _) = path.rsplit_once('/').filter(|_| mode.sequential)?;
        Some(LockRequest { lock: Name::from(queue), form: RequestForm::Queue, lease: None })
    }

    fn names_lock(&self, request: &Message, lock: &Name) -> bool {
        match operation(request) {
            Some(
                Op::Exists { path, .. } | Op::GetData { path, .. } | Op::GetChildren { path, .. },
            ) => path.as_bytes().starts_with(lock.as_bytes()),
            _ => false,
        }
    }

    fn releases(&self, request: &Message, lock: &Name) -> bool {
        match operation(request) {
            Some(Op::Delete { path, .. }) => {
                path.rsplit_once('/').is_some_and(|(queue, _)| *lock == Name::from(queue))
            }
            other => matches!(other, Some(Op::CloseSession)),
        }
    }

    fn deletes(&self, request: &Message) -> Option<Name> {
        let Op::Delete { path, .. } = operation(request)? else { return None };
        Some(Name::from(&**path))
    }

    fn session(&self, reply: &Message) -> Option<u64> {
        let Message::ZooKeeper(packet) = reply else { return None };
        let Packet::Connected(connected) = &**packet else { return None };
        Some(connected.session.0)
    }

    fn session_timeout(&self, reply: &Message) -> Option<Duration> {
        let Message::ZooKeeper(packet) = reply else { return None };
        let Packet::Connected(session) = &**packet else { return None };
        (session.timeout_ms > 0).then(|| Duration::from_millis(session.timeout_ms.into()))
    }

    fn is_from_leader(&self, note: &Note) -> bool {
        matches!(note, Note::ZnodeCreated { .. })
    }
}

fn operation(request: &Message) -> Option<&Op> {
    let Message::ZooKeeper(packet) = request else { return None };
    if let Packet::Request { op, .. } = &**packet { Some(op) } else { None }
}

fn size_of_request(op: &Op) -> usize {
    match op {
        Op::Create { path, data, .. } | Op::SetData { path, data, .. } => path.len() + data.len(),
        Op::Delete { path, .. }
        | Op::Exists { path, .. }
        | Op::GetData { path, .. }
        | Op::GetChildren { path, .. }
        | Op::Check { path, .. }
        | Op::Sync { path } => path.len(),
        Op::Multi(parts) => {
            parts.iter().map(|part| size_of_val(part) + size_of_request(part)).sum()
        }
        Op::SetWatches(watches) => {
            let all = [&watches.data, &watches.exist, &watches.child].into_iter().flatten();
            all.map(|path| size_of_val(path) + path.len()).sum()
        }
        Op::Ping | Op::CloseSession => 0,
    }
}

#[derive(Debug, Default)]
struct JuteCodec(Door);

impl Codec for JuteCodec {
    fn feed(&mut self, bytes: &[u8]) {
        self.0.feed(bytes);
    }

    fn decode(&mut self, out: &mut Vec<u8>) -> Decoded {
        match self.0.next_message(out) {
            Ok(None) => Decoded::Incomplete,
            Ok(Some(message)) => Decoded::Message(message),
            Err(HangUp) => Decoded::Close,
        }
    }

    fn encode(&mut self, message: &Message, out: &mut Vec<u8>) -> Result<(), NoEncoding> {
        self.0.encode_message(message, out).map_err(|_| NoEncoding)
    }

    fn take_unsupported(&mut self) -> Option<String> {
        self.0.unsupported.take()
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use crate::model::jute::door::MOST_EXPECTED;
    use crate::model::jute::{Frames, UNIMPLEMENTED, client};
    use crate::model::protocol::{Answer, Connect, ErrorCode, Password, SessionId, Stat, Zxid};

    use super::*;

    fn greeted() -> JuteCodec {
        let mut codec = JuteCodec::default();
        codec.feed(&client::connect(&Connect {
            last_zxid_seen: Zxid::default(),
            timeout_ms: 4000,
            session: SessionId::NONE,
            password: Password::default(),
        }));
        let next = codec.decode(&mut Vec::new());
        assert!(
            matches!(&next, Decoded::Message(message) if message.name() == "connect"),
            "{next:?}"
        );
        codec
    }

    fn exists() -> Op {
        Op::Exists { path: "/a".into(), watch: false }
    }

    fn reply(xid: i32, result: Result<Answer, ErrorCode>) -> Message {
        Message::ZooKeeper(Arc::new(Packet::Reply { xid, zxid: Zxid(9), result }))
    }

    /// The numbers of the requests that are answered, each with its error.
    fn answered(bytes: &[u8]) -> Vec<(i32, i32)> {
        let mut frames = Frames::default();
        frames.feed(bytes);
        let mut seen = Vec::new();
        while let Ok(Some(frame)) = frames.next_frame() {
            let error = i32::from_be_bytes(frame[12..16].try_into().unwrap());
            seen.push((client::read_xid(&frame).unwrap(), error));
        }
        seen
    }

    #[test]
    fn an_unknown_request_is_refused_in_its_turn() {
        let mut codec = greeted();
        let whoami = [&8_i32.to_be_bytes()[..], &2_i32.to_be_bytes(), &107_i32.to_be_bytes()];
        codec.feed(&client::request(1, &exists()));
        codec.feed(&whoami.concat());
        let mut out = Vec::new();
        assert!(matches!(codec.decode(&mut out), Decoded::Message(_)));
        assert_eq!(codec.decode(&mut out), Decoded::Incomplete);
        assert_eq!(answered(&out), []);
        codec.encode(&reply(1, Err(ErrorCode::NoNode)), &mut out).unwrap();
        assert_eq!(answered(&out), [(1, -101), (2, UNIMPLEMENTED)]);
    }

    #[test]
    fn a_request_for_an_acl_becomes_exists() {
        let mut codec = greeted();
        let body = [&3_i32.to_be_bytes()[..], &6_i32.to_be_bytes(), &[0, 0, 0, 2], b"/a"].concat();
        codec.feed(&[&(body.len() as u32).to_be_bytes()[..], &body].concat());
        let next = codec.decode(&mut Vec::new());
        let wanted = Packet::Request { xid: 3, op: exists() };
        assert_eq!(next, Decoded::Message(Message::ZooKeeper(Arc::new(wanted))));
        let mut out = Vec::new();
        codec.encode(&reply(3, Ok(Answer::Stat(Stat::default()))), &mut out).unwrap();
        assert!(out.windows(5).any(|word| word == b"world"), "{out:?}");
    }

    #[test]
    fn four_letter_words_and_invalid_lengths_are_refused() {
        for (bytes, answer) in [
            (&b"ruok"[..], "ruok is not executed because it is not in the whitelist.\n"),
            (b"GET ", ""),
            (&[0xff; 4], ""),
        ] {
            let (mut codec, mut out) = (JuteCodec::default(), Vec::new());
            codec.feed(bytes);
            assert_eq!(codec.decode(&mut out), Decoded::Close);
            assert_eq!(String::from_utf8_lossy(&out), answer);
        }
    }

    #[test]
    fn too_many_outstanding_requests_close_the_connection() {
        let mut codec = greeted();
        codec.feed(&client::request(1, &exists()));
        assert!(matches!(codec.decode(&mut Vec::new()), Decoded::Message(_)));
        let mut out = Vec::new();
        let whoami = [&8_i32.to_be_bytes()[..], &2_i32.to_be_bytes(), &107_i32.to_be_bytes()];
        let whoami = whoami.concat();
        let last = (0..=MOST_EXPECTED).find_map(|_| {
            codec.feed(&whoami);
            Some(codec.decode(&mut out)).filter(|next| *next != Decoded::Incomplete)
        });
        assert_eq!(last, Some(Decoded::Close));
    }
}
