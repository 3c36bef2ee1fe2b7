//! Finds the tables, rows and columns that an SQL statement touches.
//!
//! A filter has only what holds for each row. So a condition that is not understood makes an access wider, never narrower.

use super::Term;
use super::tree::{Node, key_at, skip};
use crate::operation::{Access, MOST_ITEMS, MOST_ROWS};
use crate::text;

type Nodes<'a> = &'a [Node<'a>];

const VERBS: [&str; 6] = ["select", "insert", "replace", "update", "delete", "merge"];
const CLAUSES: [&str; 14] = [
    "from",
    "where",
    "set",
    "group",
    "having",
    "window",
    "order",
    "limit",
    "offset",
    "fetch",
    "for",
    "into",
    "returning",
    "lock",
];
/// The keywords that can stand in a list of columns.
const KEYWORDS: [&str; 25] = [
    "all",
    "and",
    "as",
    "between",
    "by",
    "case",
    "distinct",
    "else",
    "end",
    "false",
    "from",
    "in",
    "interval",
    "is",
    "like",
    "not",
    "null",
    "on",
    "or",
    "order",
    "partition",
    "sql_no_cache",
    "then",
    "true",
    "when",
];

struct Table<'a> {
    name: &'a str,
    alias: Option<&'a str>,
}

#[derive(Clone, Copy)]
struct Column<'a> {
    qualifier: Option<&'a str>,
    name: &'a str,
}

impl Table<'_> {
    /// Returns `None` if the column does not name its table.
    fn has(&self, column: Column<'_>) -> Option<bool> {
        column.qualifier.map(|it| it == self.name || Some(it) == self.alias)
    }
}

#[derive(Default)]
struct Finder<'a> {
    accesses: Vec<Access<Term>>,
    /// The names that `WITH` has given to queries. They are no tables.
    queries: Vec<&'a str>,
}

pub fn accesses(nodes: Nodes<'_>) -> Vec<Access<Term>> {
    let mut finder = Finder::default();
    let name = target(nodes).first().and_then(Node::name);
    match (key_at(nodes, 0), name) {
        ("truncate", _) => {
            let tables = finder.tables(target(nodes));
            finder.accesses.extend(tables.iter().map(|it| Access::new(it.name, true)));
        }
        (verb @ ("copy" | "load"), Some(table)) => {
            let is_insert = verb == "load" || nodes.iter().any(|it| it.key() == "from");
            finder.accesses.push(Access { is_insert, ..Access::new(table, is_insert) });
        }
        ("copy" | "set", _) => finder.subqueries(nodes),
        // Each statement of a block starts after a keyword or a `;`.
        ("do" | "begin" | "declare", _) => {
            for part in nodes.split(|it| it.key() == ";") {
                let start = part.iter().position(|it| VERBS.contains(&it.key()));
                finder.query(&part[start.unwrap_or(0)..]);
            }
        }
        ("", _) => finder.query(nodes),
        _ if is_query(nodes) => finder.query(nodes),
        _ => {}
    }
    finder.accesses.truncate(MOST_ITEMS);
    finder.accesses
}

/// Returns the nodes from the table or procedure on that a statement changes or calls.
pub fn target<'a, 'b>(nodes: &'a [Node<'b>]) -> &'a [Node<'b>] {
    const MODIFIERS: [&str; 8] =
        ["low_priority", "high_priority", "delayed", "ignore", "into", "table", "only", "binary"];
    let start = match key_at(nodes, 0) {
        "delete" => nodes.iter().position(|it| it.key() == "from"),
        "load" => nodes.iter().position(|it| it.key() == "into"),
        _ => None,
    };
    skip(nodes.get(start.unwrap_or(0) + 1..).unwrap_or_default(), &MODIFIERS)
}

fn is_query(nodes: Nodes<'_>) -> bool {
    key_at(nodes, 0) == "with" || VERBS.contains(&key_at(nodes, 0))
}

impl<'a> Finder<'a> {
    fn query(&mut self, nodes: Nodes<'a>) {
        let mut main = nodes;
        if key_at(nodes, 0) == "with" {
            let start = nodes.iter().position(|it| VERBS.contains(&it.key())).unwrap_or(0);
            let definitions = skip(&nodes[..start], &["with", "recursive"]);
            let names = definitions.split(|it| it.key() == ",").filter_map(|it| it.first()?.name());
            self.queries.extend(names.take(MOST_ITEMS.saturating_sub(self.queries.len())));
            main = &nodes[start..];
        }
        for part in main.split(|it| matches!(it.key(), "union" | "intersect" | "except")) {
            let part = skip(part, &["all", "distinct"]);
            match key_at(part, 0) {
                _ if self.accesses.len() >= MOST_ITEMS => return,
                "select" => self.select(part),
                "update" => {
                    let changed = self.tables(until_clause(target(part)));
                    self.change(
                        &changed,
                        clause(part, "from"),
                        part,
                        &assignments(clause(part, "set")),
                    );
                }
                "delete" => {
                    let list = until_clause(target(part));
                    let end = list.iter().position(|it| it.key() == "using").unwrap_or(list.len());
                    self.change(&self.tables(&list[..end]), &list[end..], part, &[]);
                }
                "insert" | "replace" => self.insert(part),
                "merge" => self.merge(part),
                _ => {}
            }
        }
        self.subqueries(nodes);
    }

    fn subqueries(&mut self, nodes: Nodes<'a>) {
        for group in nodes.iter().filter_map(Node::group) {
            if is_query(group) { self.query(group) } else { self.subqueries(group) }
        }
    }

    fn select(&mut self, nodes: Nodes<'a>) {
        let (tables, mut columns) = (self.tables(clause(nodes, "from")), Vec::new());
        read_columns(until_clause(&nodes[1..]), &mut columns);
        let locks_rows = nodes.windows(2).any(|it| {
            let keys = (it[0].key(), it[1].key());
            matches!(keys, ("for", "update" | "no" | "share" | "key") | ("lock", "in"))
        });
        for table in &tables {
            let own = columns.iter().filter(|it| table.has(**it) != Some(false));
            self.accesses.push(Access {
                locks_rows,
                filter: filter(nodes, table, tables.len() == 1),
                columns: own.map(|it| (it.name.to_owned(), None)).collect(),
                ..Access::new(table.name, false)
            });
        }
    }

    /// Adds an `UPDATE` or a `DELETE`. MySQL can change several tables with one.
    fn change(
        &mut self,
        changed: &[Table<'a>],
        joined: Nodes<'a>,
        nodes: Nodes<'a>,
        assigned: &[(Column<'a>, Option<Term>)],
    ) {
        let joined = self.tables(joined);
        let is_alone = changed.len() + joined.len() == 1;
        for (at, table) in changed.iter().chain(&joined).enumerate() {
            let own = assigned.iter().filter(|it| table.has(it.0).unwrap_or(at < changed.len()));
            let columns: Vec<_> = own.map(|it| (it.0.name.to_owned(), it.1.clone())).collect();
            let is_write = !columns.is_empty() || assigned.is_empty() && at < changed.len();
            let filter = filter(nodes, table, is_alone);
            self.accesses.push(Access { filter, columns, ..Access::new(table.name, is_write) });
        }
    }

    /// The target has the columns of each `WHEN MATCHED THEN UPDATE`.
    fn merge(&mut self, nodes: Nodes<'a>) {
        let mut parts = nodes.split(|it| it.key() == "when");
        let tables = self.tables(target(parts.next().unwrap_or_default()));
        let assigned = parts.flat_map(|it| assignments(clause(it, "set")));
        let mut columns =
            assigned.take(MOST_ITEMS).map(|it| (it.0.name.to_owned(), it.1)).collect();
        for (at, table) in tables.iter().enumerate() {
            self.accesses.push(Access {
                columns: std::mem::take(&mut columns),
                ..Access::new(table.name, at == 0)
            });
        }
    }

    fn insert(&mut self, nodes: Nodes<'a>) {
        let Some((table, rest)) = target(nodes).split_first() else { return };
        let Some(table) = table.name() else { return };
        let end = rest.iter().position(|it| matches!(it.key(), "on" | "returning"));
        let (body, conflict) = rest.split_at(end.unwrap_or(rest.len()));
        let start =
            body.iter().position(|it| matches!(it.key(), "values" | "value" | "select" | "set"));
        let (head, body) = body.split_at(start.unwrap_or(body.len()));
        let names = |nodes: Nodes<'a>| {
            let list = nodes.iter().find_map(Node::group).filter(|it| !is_query(it));
            Vec::from_iter(list.unwrap_or_default().iter().filter_map(Node::name).take(MOST_ITEMS))
        };
        let columns = names(head);
        let unknown_row = || Vec::from_iter(columns.iter().map(|it| ((*it).to_owned(), None)));
        let named = |it: (Column<'_>, Option<Term>)| (it.0.name.to_owned(), it.1);
        let mut rows: Vec<Vec<_>> = match key_at(body, 0) {
            "set" => vec![assignments(&body[1..]).into_iter().map(named).collect()],
            "values" | "value" => {
                let row = |row: Nodes<'a>| {
                    let values = row.split(|it| it.key() == ",").map(value);
                    columns.iter().map(|it| (*it).to_owned()).zip(values).collect()
                };
                body.iter().filter_map(Node::group).take(MOST_ROWS + 1).map(row).collect()
            }
            _ => vec![unknown_row()],
        };
        // The last access stands for all other rows.
        if let Some(last) = rows.get_mut(MOST_ROWS) {
            *last = unknown_row();
        }
        let known = |it: &(String, Option<Term>)| Some((it.0.clone(), it.1.clone()?));
        let update = conflict.iter().position(|it| it.key() == "update");
        for columns in rows {
            let mut filter: Vec<_> = columns.iter().filter_map(known).collect();
            let access = Access::new(table, true);
            self.accesses.push(Access {
                is_insert: true,
                filter: filter.clone(),
                columns,
                ..access
            });
            if let Some(at) = update {
                let keys = names(&conflict[..at]);
                filter.retain(|it| keys.contains(&it.0.as_str()));
                let assigned = assignments(until_clause(skip(&conflict[at + 1..], &["set"])));
                let columns = assigned.into_iter().map(named).collect();
                self.accesses.push(Access { filter, columns, ..Access::new(table, true) });
            }
        }
        if key_at(body, 0) == "select" {
            self.select(body);
        }
    }

    fn tables(&self, nodes: Nodes<'a>) -> Vec<Table<'a>> {
        let mut tables = Vec::new();
        let mut is_first = true;
        for (at, node) in nodes.iter().enumerate() {
            let follows_joint = std::mem::take(&mut is_first);
            match (node, nodes.get(at + 1)) {
                _ if tables.len() >= MOST_ITEMS => break,
                // `USING (id)` names a column.
                (_, Some(Node::Group(_))) if node.key() == "using" => {}
                _ if matches!(node.key(), "," | "join" | "straight_join" | "using") => {
                    is_first = true
                }
                _ if !follows_joint => {}
                _ if matches!(node.key(), "only" | "lateral") => is_first = true,
                (Node::Group(inner), _) if !is_query(inner) && key_at(inner, 0) != "values" => {
                    tables.extend(self.tables(inner));
                }
                // A function is no table.
                (_, Some(Node::Group(_))) => {}
                (Node::Word(name), _) if name == "dual" => {}
                (Node::Word(name) | Node::Name(None, name), _)
                    if self.queries.contains(&&**name) => {}
                _ => {
                    let alias = skip(&nodes[at + 1..], &["as"]).first().and_then(Node::name);
                    tables.extend(node.name().map(|name| Table { name, alias }));
                }
            }
        }
        tables
    }
}

fn starts_clause(nodes: Nodes<'_>, at: usize) -> bool {
    let (before, key) = (key_at(nodes, at - 1), nodes[at].key());
    match key {
        "from" => before != "distinct",
        // A table or a column can have this name.
        "lock" => key_at(nodes, at + 1) == "in",
        _ => CLAUSES.contains(&key),
    }
}

fn until_clause(nodes: Nodes<'_>) -> Nodes<'_> {
    &nodes[..(1..nodes.len()).find(|at| starts_clause(nodes, *at)).unwrap_or(nodes.len())]
}

fn clause<'a>(nodes: Nodes<'a>, keyword: &str) -> Nodes<'a> {
    let start =
        (1..nodes.len()).find(|at| nodes[*at].key() == keyword && starts_clause(nodes, *at));
    start.map_or(&[], |at| until_clause(&nodes[at + 1..]))
}

fn column<'a>(node: &'a Node<'_>) -> Option<Column<'a>> {
    match node {
        Node::Name(qualifier, name) => Some(Column { qualifier: qualifier.as_deref(), name }),
        Node::Word(name) if !KEYWORDS.contains(&&**name) => Some(Column { qualifier: None, name }),
        _ => None,
    }
}

fn read_columns<'a>(nodes: Nodes<'a>, columns: &mut Vec<Column<'a>>) {
    // A name after an operand is an alias or a type, and a `*` there multiplies.
    let mut follows_operand = false;
    for (at, node) in nodes.iter().enumerate() {
        let is_call = matches!(nodes.get(at + 1), Some(Node::Group(_)));
        match node {
            Node::Group(inner) if !is_query(inner) => read_columns(inner, columns),
            _ if follows_operand || columns.len() >= MOST_ITEMS => {}
            Node::Symbol("*") => columns.push(Column { qualifier: None, name: "*" }),
            _ => columns.extend(column(node).filter(|_| !is_call)),
        }
        follows_operand = match node.key() {
            "as" | "::" | "end" | "null" | "true" | "false" => true,
            key => !matches!(node, Node::Symbol(_)) && !KEYWORDS.contains(&key),
        };
    }
}

fn assignments(nodes: Nodes<'_>) -> Vec<(Column<'_>, Option<Term>)> {
    let mut all = Vec::new();
    for item in nodes.split(|it| it.key() == ",") {
        match item {
            [Node::Group(list), ..] => {
                all.extend(list.iter().filter_map(column).map(|it| (it, None)))
            }
            [name, Node::Symbol("=" | ":="), rest @ ..] => {
                all.extend(column(name).map(|it| (it, value(rest))));
            }
            [name, ..] => all.extend(column(name).map(|it| (it, None))),
            [] => {}
        }
    }
    all.truncate(MOST_ITEMS);
    all
}

fn filter(statement: Nodes<'_>, table: &Table<'_>, is_alone: bool) -> Vec<(String, Term)> {
    let mut all = Vec::new();
    equalities(clause(statement, "where"), &mut all);
    let own = all.into_iter().filter(|it| table.has(it.0).unwrap_or(is_alone));
    own.take(MOST_ITEMS).map(|(column, term)| (column.name.to_owned(), term)).collect()
}

fn equalities<'a>(condition: Nodes<'a>, all: &mut Vec<(Column<'a>, Term)>) {
    if condition.iter().any(|it| matches!(it.key(), "or" | "xor" | "||" | "case")) {
        return;
    }
    for part in condition.split(|it| it.key() == "and") {
        match part {
            [Node::Group(inner)] if !is_query(inner) => equalities(inner, all),
            [name, sign, rest @ ..]
                if matches!(sign.key(), "=" | "in") && column(name).is_some() =>
            {
                all.extend(column(name).zip(value(rest)));
            }
            [rest @ .., Node::Symbol("="), name] => all.extend(column(name).zip(value(rest))),
            _ => {}
        }
    }
}

/// Returns a literal or a parameter, also with a sign, a type or parentheses.
fn value(nodes: Nodes<'_>) -> Option<Term> {
    let is_type = |nodes: Nodes<'_>| {
        nodes
            .iter()
            .all(|it| it.name().is_some() || it.group().is_some() || "[]".contains(it.key()))
    };
    let literal = |value: &str| Some(Term::Literal(value.to_owned()));
    match nodes {
        [Node::Value(term)] => Some(term.clone()),
        [Node::Group(inner)] => value(inner),
        [Node::Word(word)] if word == "null" => literal(text::NULL),
        [Node::Word(word)] if word == "true" || word == "false" => literal(word),
        [Node::Symbol("-"), Node::Value(Term::Literal(number))] => literal(&format!("-{number}")),
        [Node::Word(kind), Node::Value(term)]
            if kind.starts_with('_') || matches!(&**kind, "date" | "time" | "timestamp") =>
        {
            Some(term.clone())
        }
        [Node::Word(cast), Node::Group(inner)] if cast == "cast" => {
            value(inner.split(|it| it.key() == "as").next()?)
        }
        [_, Node::Symbol("::"), kind @ ..] if is_type(kind) => value(&nodes[..1]),
        _ => None,
    }
}
