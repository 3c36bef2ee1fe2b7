//! Names the uses of files, so that a fault can begin before each kind, as it does before a statement.
//!
//! fencepost does not read what a use is for. Its number since the copy's last request tells a read
//! from the write after it. The name of the file is left out, since a temporary one changes.

use std::collections::BTreeMap;

use fencepost_protocols::{Purpose, Statement};
use fencepost_supervisor::FileUse;
use fencepost_try_logic::step::Request;

/// The numbers begin anew after these, since a copy may send no request at all.
const NUMBERS: [&str; 6] = ["first", "second", "third", "fourth", "fifth", "sixth"];

pub struct Files {
    /// Each statement needs a server. A cut that follows a pause at a file hits this one.
    server: String,
    /// The last request of each copy, and its uses since then.
    copies: BTreeMap<usize, (Option<String>, usize)>,
}

impl Files {
    pub fn beside(server: String) -> Self {
        Self { server, copies: BTreeMap::new() }
    }

    pub fn hear(&mut self, copy: usize, request: &Request) {
        if !request.is_ping && !request.opens_connection {
            self.copies.insert(copy, (Some(request.name.clone()), 0));
        }
    }

    /// Returns a use as a request, and whether it has the number 1.
    pub fn follow(&mut self, copy: usize, file_use: FileUse) -> (Request, bool) {
        let what = match file_use {
            FileUse::Opens => "opening of a file",
            FileUse::BeginsTransaction => "transaction of SQLite",
            FileUse::Writes => return (self.request("a write to a file".to_owned()), false),
        };
        let (last, uses) = self.copies.entry(copy).or_default();
        *uses = *uses % NUMBERS.len() + 1;
        let since = last.as_ref().map(|it| format!(" since `{it}`")).unwrap_or_default();
        let (name, is_first) = (format!("the {} {what}{since}", NUMBERS[*uses - 1]), *uses == 1);
        (self.request(name), is_first)
    }

    fn request(&self, name: String) -> Request {
        let statement = Some((self.server.clone(), Statement::new(&name, Purpose::Write)));
        Request { name, statement, is_of_file: true, ..Request::default() }
    }
}
