//! Names a request to a real server, and guesses its purpose from its text. [`Jobs`](crate::trial::jobs::Jobs) finds the
//! writes that the text hides.

use serde::Serialize;

use crate::trial::copies::readable;

/// A batch has no name of its own beyond so many statements.
const MOST_NAMES: usize = 3;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Purpose {
    /// It opens or closes a connection, or prepares a statement.
    Connection,
    /// It changes only the session, as `BEGIN` and `SET` do.
    Session,
    Read,
    Renewal,
    Release,
    Lock,
    Commit,
    Write,
    /// The protocol is unknown or encrypted.
    Unknown,
}

/// Requests that differ only in their values are the same statement.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct Statement {
    pub name: String,
    pub purpose: Purpose,
    /// A hash of its SQL. It tells statements with the same name apart.
    #[serde(skip)]
    words: Option<u64>,
    /// Whether it takes or releases a lock that belongs to its connection.
    #[serde(skip)]
    pub is_of_session_lock: bool,
}

impl Statement {
    pub fn new(name: &str, purpose: Purpose) -> Self {
        Self { name: readable(name), purpose, words: None, is_of_session_lock: false }
    }

    pub fn of_sql(sql: &str) -> Self {
        let plain =
            sql.to_lowercase().replace(['"', '`'], "").replace("\\\\", "").replace("\\'", "");
        let words = words(&plain);
        let parts: Vec<_> = words
            .split(|it| it == ";")
            .filter(|it| !it.is_empty())
            .map(|it| describe(it, &plain))
            .collect();
        let mut names: Vec<&str> = parts.iter().map(|it| it.0.as_str()).collect();
        names.dedup();
        names.truncate(MOST_NAMES);
        let purpose = parts.iter().map(|it| it.1).max().unwrap_or(Purpose::Connection);
        let distinct: std::collections::BTreeSet<&str> = words
            .iter()
            .map(String::as_str)
            .filter(|it| !it.contains(|c: char| c.is_ascii_digit()))
            .collect();
        Self {
            words: Some(xxhash_rust::xxh3::xxh3_64(Vec::from_iter(distinct).join(" ").as_bytes())),
            is_of_session_lock: words.iter().any(|it| {
                lock_function(it).is_some() && !it.contains("xact") && !it.contains("all")
            }),
            ..Self::new(&names.join("; "), purpose)
        }
    }

    pub const fn is_sql(&self) -> bool {
        self.words.is_some()
    }

    /// The paths are those of etcd's JSON gateway and of Consul.
    pub fn of_http(method: &str, target: &str) -> Self {
        let (path, query) = target.split_once('?').unwrap_or((target, ""));
        let is_value = |part: &str| {
            part.contains(|c: char| c.is_ascii_digit())
                && !(part.len() == 2 && part.starts_with('v'))
        };
        let path = path
            .split('/')
            .map(|it| if is_value(it) { "…" } else { it })
            .collect::<Vec<_>>()
            .join("/");
        let mut keys = query.split('&').filter_map(|it| it.split('=').next());
        let key = keys.find(|it| ["acquire", "release"].contains(it)).map(|it| format!("?{it}"));
        let name = format!("{method} {path}{}", key.unwrap_or_default());
        let has = |parts: &[&str]| parts.iter().any(|it| name.contains(it));
        let purpose = match method {
            _ if has(&["/v3/lock/lock", "/v3/election/campaign", "?acquire"]) => Purpose::Lock,
            _ if has(&["/v3/lock/unlock", "/v3/election/resign", "?release"]) => Purpose::Release,
            _ if has(&["/v3/lease/keepalive", "/v1/session/renew"]) => Purpose::Renewal,
            _ if has(&["/v3/lease/", "/v1/session/"]) => Purpose::Session,
            _ if has(&["/v3/kv/range", "/v3/watch"]) => Purpose::Read,
            "GET" | "HEAD" => Purpose::Read,
            _ => Purpose::Write,
        };
        Self::new(&name, purpose)
    }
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

fn describe(words: &[String], sql: &str) -> (String, Purpose) {
    let after = |word: &str| {
        words.windows(2).find(|it| it[0] == word && it[1] != "select").map(|it| it[1].as_str())
    };
    let has = |pair: [&str; 2]| words.windows(2).any(|it| it == pair);
    let (verb, locks_rows) =
        (words[0].to_uppercase(), has(["for", "update"]) || has(["no", "key"]));
    let changes = words.iter().any(|it| ["insert", "delete", "set"].contains(&it.as_str()));
    if let Some((function, purpose)) = words.iter().find_map(|it| Some((it, lock_function(it)?))) {
        return (format!("{verb} {function}"), purpose);
    }
    let with = |word: &str| {
        after(word)
            .map_or_else(|| verb.clone(), |table| format!("{verb} {} {table}", word.to_uppercase()))
    };
    let source = after("from").or(after("select")).unwrap_or_default();
    let is_stored_function =
        !source.is_empty() && sql.contains(&format!("{source}(")) && !is_built_in(source);
    match (words[0].as_str(), after("from")) {
        ("select", _) if is_stored_function => (format!("{verb} {source}"), Purpose::Write),
        ("start", _) => ("START TRANSACTION".to_owned(), Purpose::Session),
        ("insert" | "replace" | "merge", _) => (with("into"), Purpose::Write),
        ("delete", _) => (with("from"), Purpose::Write),
        (first @ ("update" | "call" | "execute"), _) => {
            (format!("{verb} {}", after(first).unwrap_or_default()), Purpose::Write)
        }
        ("with" | "do", _) if changes => (verb, Purpose::Write),
        ("commit" | "end", _) => (verb, Purpose::Commit),
        ("lock", _) => ("LOCK TABLE".to_owned(), Purpose::Lock),
        ("unlock", _) => ("UNLOCK TABLES".to_owned(), Purpose::Release),
        // The worker of a queue also asks when there is no job.
        ("select" | "with", Some(table)) if locks_rows && !has(["skip", "locked"]) => {
            (format!("{verb} … FROM {table} FOR UPDATE"), Purpose::Lock)
        }
        ("select" | "with", Some(table)) => (format!("{verb} … FROM {table}"), Purpose::Read),
        ("select", None) => match after("select") {
            Some(function) => (format!("{verb} {function}"), Purpose::Read),
            None => (verb, Purpose::Session),
        },
        _ => (verb, Purpose::Session),
    }
}

/// Returns the keywords and names, and each `;`. Strings, numbers and comments are left out.
fn words(sql: &str) -> Vec<String> {
    let (mut rest, mut words) = (sql, Vec::new());
    while let Some(first) = rest.chars().next() {
        let skipped =
            [("'", "'"), ("/*", "*/"), ("--", "\n")].into_iter().find_map(|(open, close)| {
                Some(rest.strip_prefix(open)?.split_once(close).map_or("", |it| it.1))
            });
        if let Some(after) = skipped {
            rest = after;
            continue;
        }
        let length = rest
            .find(|c: char| !c.is_alphanumeric() && !matches!(c, '_' | '.'))
            .unwrap_or(rest.len());
        let (word, after) = rest.split_at(length.max(first.len_utf8()));
        if first.is_alphabetic() || matches!(first, '_' | ';') {
            words.push(word.rsplit('.').next().unwrap_or(word).to_owned());
        }
        rest = after;
    }
    words
}

#[cfg(test)]
mod tests {
    use super::Purpose::*;
    use super::*;

    #[test]
    fn a_statement_has_its_verb_and_its_table() {
        for (sql, name, purpose) in [
            (r#"SELECT "s"."id" FROM "public"."stock" LIMIT 21"#, "SELECT … FROM stock", Read),
            ("select * from `stock` for update", "SELECT … FROM stock FOR UPDATE", Lock),
            ("SELECT id FROM jobs FOR UPDATE SKIP LOCKED", "SELECT … FROM jobs", Read),
            ("/* app; 1 */ UPDATE stock SET note = 'a; commit'", "UPDATE stock", Write),
            (
                "BEGIN; INSERT INTO orders VALUES (1); COMMIT;",
                "BEGIN; INSERT INTO orders; COMMIT",
                Write,
            ),
            ("SELECT pg_catalog.pg_advisory_unlock($1)", "SELECT pg_advisory_unlock", Release),
            ("SELECT GET_LOCK('a', 10)", "SELECT get_lock", Lock),
            ("SELECT * FROM sell(1)", "SELECT sell", Write),
            ("SELECT now()", "SELECT now", Read),
            ("SELECT 1", "SELECT", Session),
        ] {
            let statement = Statement::of_sql(sql);
            assert_eq!((&*statement.name, statement.purpose), (name, purpose));
        }
    }

    #[test]
    fn values_make_no_other_statement_but_columns_do() {
        let of = Statement::of_sql;
        assert_eq!(
            of("UPDATE s SET a = 1 WHERE b IN ('x')"),
            of("update s set a = -20 where b in ('y', 'z')")
        );
        assert_eq!(of("SAVEPOINT s1_x1"), of("SAVEPOINT s2_x7"));
        assert_ne!(of("UPDATE s SET a = 1"), of("UPDATE s SET b = 1"));
        assert_eq!(
            Statement::of_http("PUT", "/v1/kv/a/17?dc=x&acquire=4f"),
            Statement::new("PUT /v1/kv/a/…?acquire", Lock)
        );
    }
}
