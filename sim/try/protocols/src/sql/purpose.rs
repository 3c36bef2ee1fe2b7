//! Names an SQL statement, and guesses its purpose from its text. A view or a trigger can still hide a write.

use super::access::target;
use super::tree::{Node, key_at, skip, walk};
use super::{Dialect, Term};
use crate::operation::MOST_ITEMS;
use crate::statement::{Purpose, Statement};

pub struct LockCall<'a, 'b> {
    pub function: &'a str,
    purpose: Purpose,
    arguments: &'a [Node<'b>],
}

impl LockCall<'_, '_> {
    /// Returns the values in the arguments that name the lock.
    pub fn name(&self) -> Vec<Term> {
        // The second argument of `GET_LOCK` is its timeout.
        let end = self.arguments.iter().position(|it| it.key() == ",");
        let end = end.filter(|_| self.function == "get_lock").unwrap_or(self.arguments.len());
        let (mut terms, mut is_negative) = (Vec::new(), false);
        walk(&self.arguments[..end], &mut |rest| {
            match &rest[0] {
                _ if terms.len() >= MOST_ITEMS => {}
                Node::Value(Term::Literal(it)) if is_negative => {
                    terms.push(Term::Literal(format!("-{it}")));
                }
                Node::Value(term) => terms.push(term.clone()),
                _ => {}
            }
            is_negative = rest[0].key() == "-";
        });
        terms
    }
}

pub fn lock_calls<'a, 'b>(nodes: &'a [Node<'b>]) -> Vec<LockCall<'a, 'b>> {
    let mut calls = Vec::new();
    // These statements only store or show a call.
    if !matches!(key_at(nodes, 0), "create" | "alter" | "prepare" | "explain" | "grant" | "revoke")
    {
        walk(nodes, &mut |rest| {
            if let [name, Node::Group(arguments), ..] = rest
                && let Some(function) = name.name()
                && let Some(purpose) = lock_function(function)
            {
                calls.push(LockCall { function, purpose, arguments });
            }
        });
    }
    calls
}

pub fn statement(nodes: &[Node<'_>], dialect: Dialect) -> Statement {
    let mut words = Vec::new();
    walk(nodes, &mut |rest| {
        if let Node::Word(word) | Node::Name(_, word) | Node::Variable(word) = &rest[0] {
            words.push(word.as_str());
        }
    });
    let Some(verb) = words.first().map(|it| it.to_uppercase()) else {
        return Statement::connection();
    };
    let calls = lock_calls(nodes);
    let (name, purpose) = match calls.first() {
        Some(call) => (format!("{verb} {}", call.function), call.purpose),
        None => describe(nodes, verb, dialect),
    };
    let is_of_session_lock =
        calls.iter().any(|it| !it.function.contains("xact") && !it.function.contains("all"));
    // Drivers number the names of their savepoints and cursors.
    words.retain(|it| !it.contains(|c: char| c.is_ascii_digit()));
    words.sort_unstable();
    words.dedup();
    let mut statement = Statement::new(&name, purpose).with_sql(words.join(" ").as_bytes());
    statement.is_of_session_lock = is_of_session_lock;
    statement
}

fn lock_function(word: &str) -> Option<Purpose> {
    match word {
        "get_lock" => Some(Purpose::Lock),
        "release_lock" | "release_all_locks" => Some(Purpose::Release),
        _ if word.starts_with("pg_advisory_unlock") => Some(Purpose::Release),
        _ => (word.starts_with("pg_advisory_") || word.starts_with("pg_try_advisory_"))
            .then_some(Purpose::Lock),
    }
}

/// Drivers call these functions. Any other one may write.
fn is_built_in(function: &str) -> bool {
    const NAMES: [&str; 12] = [
        "cast",
        "clock_timestamp",
        "connection_id",
        "database",
        "extract",
        "last_insert_id",
        "lastval",
        "now",
        "set_config",
        "sleep",
        "unnest",
        "version",
    ];
    function.starts_with("pg_") || function.starts_with("current_") || NAMES.contains(&function)
}

fn describe(nodes: &[Node<'_>], verb: String, dialect: Dialect) -> (String, Purpose) {
    let has = |first: &str, second: &[&str]| {
        let mut is_found = false;
        walk(nodes, &mut |rest| {
            is_found |=
                rest[0].key() == first && (second.is_empty() || second.contains(&key_at(rest, 1)));
        });
        is_found
    };
    let has_any = |keys: &[&str]| keys.iter().any(|it| has(it, &[]));
    let changes = || has_any(&["insert", "delete", "set", "merge", "truncate"]);
    let with_target = |joint: &str| match target(nodes).first().and_then(Node::name) {
        Some(table) => format!("{verb} {joint}{table}"),
        None => verb.clone(),
    };
    match (verb.as_str(), key_at(nodes, 1)) {
        ("START", _) => ("START TRANSACTION".to_owned(), Purpose::Session),
        ("INSERT" | "REPLACE" | "MERGE", _) => (with_target("INTO "), Purpose::Write),
        ("LOAD", "data" | "xml") => (with_target("DATA INTO "), Purpose::Write),
        ("DELETE", _) => (with_target("FROM "), Purpose::Write),
        ("COPY", _) if has_any(&["to"]) && !changes() => (with_target("") + " TO", Purpose::Read),
        ("UPDATE" | "CALL" | "EXECUTE" | "TRUNCATE" | "COPY", _) => {
            (with_target(""), Purpose::Write)
        }
        ("WITH" | "DO", _) | ("BEGIN", "not") if changes() => (verb, Purpose::Write),
        ("DO", _) | ("BEGIN", "not") if has_any(&["perform", "call", "execute", "replace"]) => {
            (verb, Purpose::Write)
        }
        ("COMMIT" | "END", _) => (verb, Purpose::Commit),
        ("XA", "commit") if dialect == Dialect::Mysql => ("XA COMMIT".to_owned(), Purpose::Commit),
        ("LOCK", _) => ("LOCK TABLE".to_owned(), Purpose::Lock),
        ("UNLOCK", _) => ("UNLOCK TABLES".to_owned(), Purpose::Release),
        ("SELECT" | "WITH", _) => {
            // The worker of a queue also asks when there is no job.
            let waits_for_rows = has("for", &["update", "no"]) && !has("skip", &["locked"]);
            describe_query(nodes, verb, waits_for_rows)
        }
        _ => (verb, Purpose::Session),
    }
}

fn describe_query(nodes: &[Node<'_>], verb: String, waits_for_rows: bool) -> (String, Purpose) {
    let source = source(nodes);
    let named = source.or_else(|| first_item(nodes).filter(|_| verb == "SELECT"));
    let Some((Node::Word(name) | Node::Name(_, name) | Node::Variable(name), rest)) =
        named.and_then(<[_]>::split_first)
    else {
        return (verb, Purpose::Session);
    };
    let is_call = matches!(rest.first(), Some(Node::Group(_)));
    match source {
        _ if is_call && !is_built_in(name) && verb == "SELECT" => {
            (format!("{verb} {name}"), Purpose::Write)
        }
        Some(_) if waits_for_rows => (format!("{verb} … FROM {name} FOR UPDATE"), Purpose::Lock),
        Some(_) => (format!("{verb} … FROM {name}"), Purpose::Read),
        None => (format!("{verb} {name}"), Purpose::Read),
    }
}

/// Returns the nodes from the first table on. `EXTRACT(… FROM …)` and `IS DISTINCT FROM` name none.
fn source<'a, 'b>(nodes: &'a [Node<'b>]) -> Option<&'a [Node<'b>]> {
    let mut is_query = false;
    nodes.iter().enumerate().find_map(|(at, node)| {
        is_query |= node.key() == "select";
        if node.key() != "from" || !is_query || key_at(nodes, at - 1) == "distinct" {
            return source(node.group()?);
        }
        let mut rest = skip(&nodes[at + 1..], &["only", "lateral"]);
        while let Some(inner) = rest.first()?.group() {
            rest = inner;
        }
        (rest[0].name().is_some() && !matches!(rest[0].key(), "select" | "with")).then_some(rest)
    })
}

/// Returns the nodes from the first name after `SELECT` on.
fn first_item<'a, 'b>(nodes: &'a [Node<'b>]) -> Option<&'a [Node<'b>]> {
    let mut first = None;
    walk(nodes, &mut |rest| {
        let is_name = matches!(rest[0], Node::Word(_) | Node::Name(..) | Node::Variable(_));
        first = first.or(Some(rest).filter(|_| is_name && rest[0].key() != "select"));
    });
    first
}
