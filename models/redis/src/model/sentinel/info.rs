//! Reads the parts of `INFO` that a Sentinel uses.

use std::sync::LazyLock;

use memchr::memmem::Finder;
use memchr::{memchr, memchr_iter};

use super::instance::Role;
use crate::machine::NodeId;
use crate::model::address;

static RUN_ID: LazyLock<Finder<'_>> = LazyLock::new(|| Finder::new("run_id:"));
/// The first field of the section about replication.
static ROLE: LazyLock<Finder<'_>> = LazyLock::new(|| Finder::new("role:"));

/// The fields of an `INFO`.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Info {
    pub(super) run_id: Option<String>,
    pub(super) role: Option<Role>,
    /// The replicas that a master names.
    pub(super) replicas: Vec<NodeId>,
    /// The master of a replica.
    pub(super) master: Option<NodeId>,
    pub(super) is_link_up: bool,
    /// How long its link has been down. 0 if it is up, negative if it never was.
    pub(super) link_down_ms: i64,
    pub(super) priority: Option<u32>,
    pub(super) offset: Option<i64>,
}

impl Info {
    /// Reads the run id and the section about replication, a tenth of the lines. Source: `sentinelRefreshInstanceInfo`.
    pub(super) fn parse(text: &[u8]) -> Self {
        let mut info = Self::default();
        let mut master_host = &b""[..];
        for line in lines_from(&RUN_ID, text).take(1).chain(lines_from(&ROLE, text)) {
            let Some(colon) = memchr(b':', line) else { continue };
            let (name, value) = (&line[..colon], &line[colon + 1..]);
            match name {
                b"run_id" => info.run_id = text_of(value).map(str::to_owned),
                b"role" if value == b"master" => info.role = Some(Role::Master),
                b"role" if value == b"slave" => info.role = Some(Role::Replica),
                b"master_host" => master_host = value,
                b"master_port" => info.master = address::node(master_host, value),
                b"master_link_status" => info.is_link_up = value == b"up",
                b"master_link_down_since_seconds" => {
                    info.link_down_ms = parse::<i64>(value).unwrap_or(0).saturating_mul(1000);
                }
                b"slave_priority" => info.priority = parse(value),
                b"slave_repl_offset" => info.offset = parse(value),
                name if is_replica_line(name) => info.replicas.extend(replica(value)),
                _ => {}
            }
        }
        info
    }
}

/// Returns the lines from the one that begins with a field to the end of its section.
fn lines_from<'t>(field: &Finder<'_>, text: &'t [u8]) -> impl Iterator<Item = &'t [u8]> {
    let first = field.find_iter(text).find(|at| matches!(text[..*at], [] | [.., b'\n']));
    let text = &text[first.unwrap_or(text.len())..];
    let mut start = 0;
    let lines = memchr_iter(b'\n', text).chain([text.len()]).map(move |end| {
        let line = &text[std::mem::replace(&mut start, end + 1)..end];
        line.strip_suffix(b"\r").unwrap_or(line)
    });
    lines.take_while(|line| !line.is_empty())
}

fn text_of(value: &[u8]) -> Option<&str> {
    std::str::from_utf8(value).ok()
}

fn parse<T: std::str::FromStr>(value: &[u8]) -> Option<T> {
    text_of(value)?.parse().ok()
}

/// `slave0`, and not `slave_priority`.
fn is_replica_line(name: &[u8]) -> bool {
    let number = name.strip_prefix(b"slave").unwrap_or_default();
    !number.is_empty() && number.iter().all(u8::is_ascii_digit)
}

/// The node of `ip=10.0.0.2,port=6379,state=online,offset=14,lag=0`.
fn replica(value: &[u8]) -> Option<NodeId> {
    let mut parts = value.split(|byte| *byte == b',');
    let ip = parts.find_map(|part| part.strip_prefix(b"ip="))?;
    address::node(ip, parts.find_map(|part| part.strip_prefix(b"port="))?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_a_master_and_what_a_replica_say_is_read() {
        let master = "# Replication\r\nrole:master\r\nconnected_slaves:1\r\n\
                      slave0:ip=10.0.0.2,port=6379,state=online,offset=14,lag=0\r\n";
        let info = Info::parse(master.as_bytes());
        assert_eq!((info.role, &info.replicas[..]), (Some(Role::Master), &[NodeId(2)][..]));

        let replica = "run_id:abc\r\nrole:slave\r\nmaster_host:10.0.0.1\r\nmaster_port:6379\r\nmaster_link_status:down\r\n\
                       slave_repl_offset:77\r\nmaster_link_down_since_seconds:5\r\n\
                       slave_priority:0\r\n";
        let expected = Info {
            run_id: Some("abc".to_owned()),
            role: Some(Role::Replica),
            master: Some(NodeId(1)),
            link_down_ms: 5000,
            priority: Some(0),
            offset: Some(77),
            ..Info::default()
        };
        assert_eq!(Info::parse(replica.as_bytes()), expected);
    }
}
