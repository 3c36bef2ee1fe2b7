//! Reads the protocol of MySQL and MariaDB. Sources: "Client/Server Protocol" in the manual of each.

mod capabilities;
mod commands;
mod packets;
mod results;
mod values;

use std::cell::RefCell;
use std::collections::{BTreeMap, VecDeque};
use std::rc::Rc;

use self::packets::Stream;
use self::results::Part;
use self::values::{Column, Type};
use crate::buffer::{MOST_OF_MESSAGE, MOST_OF_REQUEST};
use crate::decoder::Reader;
use crate::operation::{Output, Reply, Unreadable, check_length};
use crate::sql::{Parsed, Traits};
use crate::text;

#[derive(Default)]
pub struct Mysql {
    client: Stream,
    server: Stream,
    /// Those of the server, and after the login those of both sides.
    capabilities: Option<u64>,
    has_sent_login: bool,
    /// The flags of the server's last OK or EOF.
    status: u64,
    /// Whether the client is sending the file for `LOAD DATA LOCAL`.
    is_sending_file: bool,
    prepared: BTreeMap<u64, Shared>,
    /// MariaDB can run the last prepared statement before it has told its number.
    last_prepared: Option<Shared>,
    awaited: VecDeque<Awaited>,
    /// The reply that the server is sending.
    part: Part,
    reply: Reply,
    columns: Vec<Column>,
}

type Shared = Rc<RefCell<Prepared>>;

#[derive(Default)]
struct Prepared {
    parsed: Option<Parsed>,
    parameters: usize,
    types: Vec<Type>,
    /// The start of each parameter that `COM_STMT_SEND_LONG_DATA` has sent.
    long_data: BTreeMap<usize, String>,
    /// A server need not repeat them for each result.
    columns: Vec<Column>,
}

/// A request that the server has yet to answer.
struct Awaited {
    request: u64,
    traits: Traits,
    answer: Answer,
}

#[derive(Clone)]
enum Answer {
    Login,
    /// One packet.
    Short,
    /// Packets until an EOF.
    List,
    Preparation(Shared),
    /// The result for one statement of a query.
    Text {
        is_last: bool,
    },
    Binary(Shared),
}

impl Mysql {
    fn has(&self, capability: u64) -> bool {
        self.capabilities.is_some_and(|it| it & capability != 0)
    }
}

impl Reader for Mysql {
    fn read_client(&mut self, mut input: &[u8], output: &mut Output) -> Result<(), Unreadable> {
        while let Some(message) = self.client.next(&mut input, MOST_OF_REQUEST)? {
            self.client_message(&message, output)?;
            check_length(&self.awaited)?;
        }
        Ok(())
    }

    fn read_server(&mut self, mut input: &[u8], output: &mut Output) -> Result<(), Unreadable> {
        while let Some(message) = self.server.next(&mut input, MOST_OF_MESSAGE)? {
            self.server_message(&message.body, output).ok_or(Unreadable::LostFraming)?;
        }
        Ok(())
    }
}

pub fn error_in(answer: &[u8]) -> Option<String> {
    match answer {
        [_, _, _, _, 0xff, _, _, b'#', _, _, _, _, _, message @ ..] => Some(text::message(message)),
        _ => None,
    }
}
