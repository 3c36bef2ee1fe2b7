//! Reads SQL as far as a report needs it. It checks no grammar, so a statement of any version has a result.
//!
//! ```text
//! tokens → split → tree → purpose  the name and the purpose
//!            │        └─→ access   the tables, rows and columns
//!            ├─→ control           its step of a transaction
//!            └─→ secrets → template    the text for people
//! ```

mod access;
mod control;
mod purpose;
mod secrets;
mod split;
mod template;
#[cfg(test)]
mod tests;
mod tokens;
mod tree;

use std::collections::BTreeMap;

use self::template::Template;
use self::tokens::{Kind, Token, Tokens};
use self::tree::{Node, key_at};
use crate::effect::{Control, Unchanged};
use crate::operation::{Access, Lock, MOST_ITEMS, Request};
use crate::statement::{Batch, Purpose, Statement};
use crate::text;

/// This is above MySQL's default for a whole server.
pub const MOST_PREPARED: usize = 1 << 14;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Dialect {
    Postgres,
    Mysql,
}

/// A dialect with the settings of a session.
#[derive(Clone, Copy)]
pub struct Syntax {
    pub dialect: Dialect,
    /// Whether a backslash escapes in a usual string.
    pub has_backslashes: bool,
    /// Whether `"…"` is a name.
    pub has_quoted_names: bool,
}

impl From<Dialect> for Syntax {
    fn from(dialect: Dialect) -> Self {
        let is_mysql = dialect == Dialect::Mysql;
        Self { dialect, has_backslashes: is_mysql, has_quoted_names: !is_mysql }
    }
}

/// `None` is `NULL`.
pub type Parameter = Option<String>;

#[derive(Clone, Debug)]
enum Term {
    Literal(String),
    Parameter(usize),
}

/// What the reader of a reply must know of its statement.
#[derive(Clone, Copy, Default)]
pub struct Traits {
    pub has_secret: bool,
    pub is_commit: bool,
    pub ends_transaction: bool,
    /// Whether MySQL can return several results for it, and then an OK.
    pub is_procedure: bool,
    /// Whether MariaDB answers with an id and a count for each row of a bulk.
    pub has_unit_results: bool,
}

/// A statement that lacks only its parameters.
pub struct Parsed {
    pub statement: Statement,
    pub traits: Traits,
    pub parameters: usize,
    template: Template,
    accesses: Vec<Access<Term>>,
    locks: Vec<(String, Vec<Term>)>,
    is_cut: bool,
    is_streamed: bool,
    control: Option<Control>,
    unchanged: Unchanged,
}

impl Statement {
    /// Combines the statements of this SQL.
    pub fn of_sql(sql: &str, dialect: Dialect) -> Self {
        let mut batch = Batch::default();
        each_statement(sql.as_bytes(), dialect.into(), false, &mut |it| batch.add(&it.statement));
        batch.statement()
    }
}

/// Calls `take` at least once, because a server also answers an empty query.
pub fn each_statement(sql: &[u8], syntax: Syntax, is_cut: bool, take: &mut dyn FnMut(Parsed)) {
    let sql = String::from_utf8_lossy(sql);
    let mut tokens = Tokens::new(&sql, syntax);
    let mut current = split::next_statement(&mut tokens);
    loop {
        let next = split::next_statement(&mut tokens);
        take(Parsed::new(&current, syntax, is_cut && next.is_empty()));
        if next.is_empty() {
            return;
        }
        current = next;
    }
}

/// Both servers prepare only a single statement.
pub fn prepare(sql: &[u8], syntax: Syntax, is_cut: bool) -> Parsed {
    let sql = String::from_utf8_lossy(sql);
    Parsed::new(&split::next_statement(&mut Tokens::new(&sql, syntax)), syntax, is_cut)
}

/// Returns the request that runs a prepared statement, which may be unknown.
pub fn execution(parsed: Option<&Parsed>, parameters: &[Parameter]) -> Request {
    parsed.map_or_else(|| Request::of_unknown_sql("EXECUTE"), |it| it.request(parameters))
}

/// Keeps the memory bounded if a client never closes what it has prepared.
pub fn remember<K: Ord, V>(known: &mut BTreeMap<K, V>, key: K, value: V, most: usize) {
    if known.len() >= most && !known.contains_key(&key) {
        known.pop_first();
    }
    known.insert(key, value);
}

impl Parsed {
    fn new(tokens: &[Token<'_>], syntax: Syntax, is_cut: bool) -> Self {
        // The body of PostgreSQL's `DO` is a string.
        let body = match tokens {
            [verb, rest @ ..] if verb.is("do") && syntax.dialect == Dialect::Postgres => {
                rest.iter().find(|it| matches!(it.kind, Kind::Text(_))).map(Token::content)
            }
            _ => None,
        };
        let mut tree = tree::tree(tokens, syntax.dialect);
        if let Some(body) = &body {
            tree.extend(tree::tree(&Vec::from_iter(Tokens::new(body, syntax)), syntax.dialect));
        }
        let nodes = without_prefix(&tree);
        let mut statement = purpose::statement(nodes, syntax.dialect);
        if is_cut {
            statement.purpose = Purpose::Write;
        }
        let verb = key_at(nodes, 0);
        let goes_on = nodes.iter().any(|it| matches!(it.key(), "to" | "chain"));
        let control = control::control(tokens, syntax.dialect);
        let prepares = matches!(control, Some(Control::Prepare(_)));
        let is_counted = |verb: &str| {
            matches!(verb, "insert" | "replace" | "update" | "delete" | "merge" | "copy" | "load")
        };
        // The rows of a `SELECT` say nothing about a write in its `WITH` that returns none.
        let counts_rows = is_counted(verb)
            || verb == "with"
                && (nodes.iter().any(|it| is_counted(it.key()))
                    || tokens.iter().any(|it| it.is("returning")));
        let accesses = access::accesses(nodes);
        let table = accesses.first().map_or("", |it| &it.place);
        let template = Template::new(tokens, &secrets::of_tokens(tokens, table, syntax));
        let traits = Traits {
            has_secret: template.has_secret(),
            is_commit: statement.purpose == Purpose::Commit || prepares,
            ends_transaction: matches!(verb, "commit" | "end" | "rollback" | "abort") && !goes_on
                || prepares,
            is_procedure: matches!(verb, "call" | "execute" | "begin"),
            has_unit_results: false,
        };
        let locks = purpose::lock_calls(nodes).into_iter().take(MOST_ITEMS);
        Self {
            statement,
            traits,
            parameters: tokens.iter().filter(|it| matches!(it.kind, Kind::Parameter(_))).count(),
            template,
            accesses,
            locks: locks.map(|it| (it.function.to_owned(), it.name())).collect(),
            is_cut,
            is_streamed: matches!(verb, "copy" | "load"),
            control,
            unchanged: if counts_rows { Unchanged::NoRows } else { Unchanged::Unsaid },
        }
    }

    pub fn request(&self, parameters: &[Parameter]) -> Request {
        let value = |term: &Term| match term {
            Term::Literal(value) => Some(value.clone()),
            Term::Parameter(at) => {
                let value = parameters.get(*at)?.as_deref().unwrap_or(text::NULL);
                (value != text::DEFAULT).then(|| value.into())
            }
        };
        let access = |it: &Access<Term>| Access {
            place: it.place.clone(),
            is_write: it.is_write,
            is_insert: it.is_insert,
            ttl: it.ttl,
            locks_rows: it.locks_rows,
            filter: it.filter.iter().filter_map(|it| Some((it.0.clone(), value(&it.1)?))).collect(),
            columns: it
                .columns
                .iter()
                .map(|it| (it.0.clone(), it.1.as_ref().and_then(value)))
                .collect(),
        };
        let lock = |(function, terms): &(String, Vec<Term>)| {
            let values: Option<Vec<_>> = terms.iter().map(value).collect();
            let name = values.filter(|it| !it.is_empty()).map(|it| text::line(&it.join(", ")));
            Lock { function: function.clone(), name }
        };
        let (text, secrets) = self.template.filled(parameters);
        let parameter = |it: &Parameter| it.as_deref().unwrap_or(text::NULL).to_owned();
        Request {
            script: None,
            number: 0,
            statement: self.statement.clone(),
            text,
            secrets,
            parameters: parameters.iter().take(MOST_ITEMS).map(parameter).collect(),
            accesses: self.accesses.iter().map(access).collect(),
            locks: self.locks.iter().map(lock).collect(),
            is_cut: self.is_cut,
            is_streamed: self.is_streamed,
            control: self.control.clone(),
            unchanged: self.unchanged,
        }
    }
}

/// Returns the statement that runs, without what stands before or around it.
fn without_prefix<'a, 'b>(nodes: &'a [Node<'b>]) -> &'a [Node<'b>] {
    let from = |keys: &[&str]| nodes.iter().position(|it| keys.contains(&it.key()));
    let analyzes = |it: &[Node<'_>]| it.iter().any(|it| matches!(it.key(), "analyze" | "analyse"));
    let verb = || from(&["select", "with", "insert", "update", "delete", "replace", "merge"]);
    let start = match (key_at(nodes, 0), key_at(nodes, 1)) {
        ("set", "statement") => from(&["for"]).map(|at| at + 1),
        ("explain", "analyze" | "analyse") => verb(),
        ("explain", _) if nodes.get(1).and_then(Node::group).is_some_and(analyzes) => verb(),
        ("analyze", next) if next != "table" => verb(),
        _ => None,
    };
    &nodes[start.unwrap_or(0)..]
}
