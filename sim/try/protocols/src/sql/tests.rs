use super::Dialect::{Mysql, Postgres};
use super::*;
use crate::statement::Purpose::*;

fn request(dialect: Dialect, sql: &str) -> Request {
    prepare(sql.as_bytes(), dialect.into(), false).request(&[Some("7".into()), Some("it's".into())])
}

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
        ("SELECT extract(epoch FROM at) FROM stock", "SELECT … FROM stock", Read),
        ("SELECT count(*) FROM (SELECT 1 FROM stock) s", "SELECT … FROM stock", Read),
        ("(SELECT a FROM stock) UNION (SELECT a FROM b)", "SELECT … FROM stock", Read),
        ("WITH s AS (UPDATE stock SET n = 1) SELECT 1", "WITH", Write),
        ("TRUNCATE TABLE stock", "TRUNCATE stock", Write),
        ("EXPLAIN DELETE FROM stock", "EXPLAIN", Session),
        ("EXPLAIN ANALYZE DELETE FROM stock", "DELETE FROM stock", Write),
        ("; -- ping", "connection", Connection),
    ] {
        for dialect in [Postgres, Mysql] {
            let statement = Statement::of_sql(sql, dialect);
            assert_eq!((&*statement.name, statement.purpose), (name, purpose), "{sql}");
        }
    }
}

#[test]
fn a_statement_follows_its_dialect() {
    const LOCKS: &str = "SELECT … FROM s FOR UPDATE";
    for (dialect, sql, name, purpose) in [
        (Mysql, "# one piece\nUPDATE s SET a = 1", "UPDATE s", Write),
        (Mysql, "SET STATEMENT max_statement_time=5 FOR UPDATE s SET a = 2", "UPDATE s", Write),
        (Mysql, "UPDATE LOW_PRIORITY IGNORE s SET a = \"x; update alice\"", "UPDATE s", Write),
        (Mysql, "/*!50000 DELETE FROM s */", "DELETE FROM s", Write),
        (Mysql, "/* /* */ INSERT s SET a = 1", "INSERT INTO s", Write),
        (Mysql, "SELECT 1--1 FROM s FOR UPDATE", LOCKS, Lock),
        (Mysql, r"SELECT a FROM s WHERE b = '\'; x' FOR UPDATE", LOCKS, Lock),
        (
            Mysql,
            "CREATE PROCEDURE p() BEGIN IF 1 THEN DO 1; END IF; DELETE FROM s; END; COMMIT",
            "CREATE; COMMIT",
            Commit,
        ),
        (Mysql, "BEGIN NOT ATOMIC DO 1; DELETE FROM s; END", "BEGIN", Write),
        (
            Postgres,
            "/* a /* b */ c */ UPDATE ONLY s SET a = $$x; update alice$$",
            "UPDATE s",
            Write,
        ),
        (Postgres, r"SELECT a FROM s WHERE b LIKE 'x' ESCAPE '\' FOR UPDATE", LOCKS, Lock),
        (Postgres, r"SELECT a # 1 FROM s WHERE b = E'\'; x' FOR NO KEY UPDATE", LOCKS, Lock),
        (Postgres, "COPY s (a) FROM STDIN", "COPY s", Write),
        (Postgres, "COPY s TO STDOUT", "COPY s TO", Read),
        (Postgres, "DO $a$ BEGIN NULL; UPDATE s SET a = 1; END $a$", "DO", Write),
        (Postgres, "CREATE FUNCTION f() AS $$ SELECT 1; DELETE FROM s $$", "CREATE", Session),
    ] {
        let statement = Statement::of_sql(sql, dialect);
        assert_eq!((&*statement.name, statement.purpose), (name, purpose), "{sql}");
    }
}

#[test]
fn values_make_no_other_statement_but_columns_do() {
    let of = |sql| Statement::of_sql(sql, Postgres);
    assert_eq!(
        of("UPDATE s SET a = 1 WHERE b IN ('x')"),
        of("update s set a = -20 where b in (E'y', $$z$$)")
    );
    assert_eq!(of("SAVEPOINT s1_x1"), of("SAVEPOINT s2_x7"));
    assert_eq!(of("DELETE FROM s"), of("DELETE FROM s; DELETE FROM s"));
    assert_ne!(of("UPDATE s SET a = 1"), of("UPDATE s SET b = 1"));
    assert_eq!(
        Statement::of_http("PUT", "/v1/kv/a/17?dc=x&acquire=4f"),
        Statement::new("PUT /v1/kv/a/…?acquire", Lock)
    );
}

#[test]
fn a_saved_statement_is_the_same_statement() {
    let statement = Statement::of_sql("SELECT GET_LOCK('a', 1)", Mysql);
    let json = serde_json::to_string(&statement).unwrap();
    assert_eq!(serde_json::from_str::<Statement>(&json).unwrap(), statement);
}

#[test]
fn an_access_has_its_table_its_rows_and_its_columns() {
    let show = |it: &Access| {
        let kind = [(it.is_write, "write "), (it.is_insert, "insert "), (it.locks_rows, "lock ")];
        let filter = it.filter.iter().map(|(column, value)| format!(" [{column}={value}]"));
        let columns = it.columns.iter().map(|(column, value)| {
            value.as_ref().map_or(format!(" {column}"), |it| format!(" {column}={it}"))
        });
        String::from_iter(kind.iter().filter(|it| it.0).map(|it| it.1))
            + &it.place
            + &String::from_iter(filter.chain(columns))
    };
    for (dialect, sql, expected) in [
        (
            Postgres,
            r#"SELECT "s"."n", a AS b FROM "s" WHERE ("s"."id" = $1::int AND 'x' = k) FOR UPDATE"#,
            "lock s [id=7] [k=x] n a",
        ),
        (Postgres, "SELECT count(*) FROM lock WHERE a = 1 AND b = 2 OR c = 3", "lock *"),
        (
            Postgres,
            "SELECT a.n, b.* FROM s a JOIN t AS b USING (id) WHERE b.k IN (-1) AND j = 2",
            "s n; t [k=-1] *",
        ),
        (
            Postgres,
            "UPDATE s SET n = n - 1, a = $2, b = NULL WHERE id = $1 AND n >= 1 RETURNING n",
            "write s [id=7] n a=it's b=NULL",
        ),
        (Postgres, "UPDATE s SET n = (SELECT max(n) FROM t WHERE id = 1)", "write s n; t [id=1] n"),
        (
            Postgres,
            "WITH d AS (DELETE FROM s WHERE id = 1 RETURNING n) SELECT n FROM d",
            "write s [id=1]",
        ),
        (
            Postgres,
            "INSERT INTO s (id, n) VALUES (1, now()) ON CONFLICT (id) DO UPDATE SET n = 2",
            "write insert s [id=1] id=1 n; write s [id=1] n=2",
        ),
        (
            Postgres,
            "INSERT INTO s (n) SELECT m FROM t WHERE id = 1",
            "write insert s n; t [id=1] m",
        ),
        (Postgres, "DELETE FROM ONLY s USING t WHERE t.id = 1", "write s; t [id=1]"),
        (Postgres, "TRUNCATE s, t", "write s; write t"),
        (Mysql, "SELECT n INTO @n FROM s WHERE id IN (1, 2) LOCK IN SHARE MODE", "lock s n"),
        (
            Mysql,
            "UPDATE s a JOIN t b ON a.id = b.id SET b.n = ? WHERE a.id = @id",
            "s; write t n=7",
        ),
        (
            Mysql,
            "INSERT INTO s (a) VALUES (1), (2)",
            "write insert s [a=1] a=1; write insert s [a=2] a=2",
        ),
    ] {
        let accesses = Vec::from_iter(request(dialect, sql).accesses.iter().map(show));
        assert_eq!(accesses.join("; "), expected, "{sql}");
    }
}

#[test]
fn a_lock_has_its_name() {
    for (dialect, sql, name) in [
        (Mysql, "SELECT GET_LOCK(CONCAT('item:', ?), 10)", Some("item:, 7")),
        (Postgres, "SELECT pg_advisory_xact_lock(-3, $1::int)", Some("-3, 7")),
        (Postgres, "SELECT pg_try_advisory_lock(id) FROM jobs", None),
    ] {
        assert_eq!(request(dialect, sql).locks[0].name.as_deref(), name);
    }
}

#[test]
fn a_text_is_one_short_line_with_its_parameters() {
    let text = |sql: &str| request(Postgres, sql).text;
    assert_eq!(
        text("UPDATE \"s\" -- why\n\tSET a = $2, b = '\n' WHERE id=$1"),
        "UPDATE s SET a = 'it''s', b = ' ' WHERE id=7"
    );
    let wide = format!("SELECT {}password FROM s WHERE id = $1", "a, ".repeat(900));
    assert_eq!(text(&wide), "SELECT … FROM s WHERE id = 7");
}

#[test]
fn the_text_of_a_request_has_no_password() {
    for (dialect, sql) in [
        (Postgres, "ALTER ROLE a WITH ENCRYPTED PASSWORD $$it's$$"),
        (Postgres, "DO $$ BEGIN CREATE ROLE a PASSWORD 'it''s'; END $$"),
        (Postgres, "INSERT INTO users (id, password) VALUES ($1, $2)"),
        (Postgres, "SELECT id FROM users WHERE password = $2"),
        (Mysql, "CREATE USER a IDENTIFIED WITH x BY \"it's\""),
        (Mysql, "SET PASSWORD FOR a = 'it''s'"),
    ] {
        assert!(!request(dialect, sql).text.contains("it'"), "{sql}");
    }
}

#[test]
fn any_words_are_a_statement() {
    let words = "select insert update delete with copy do set from where values into on using join ( ( ) , ; = . * @ \
        a b 1 $1 ? ' \" ` $$ /* /*! */ -- # \\ é :: begin end create function for explain analyze truncate get_lock";
    let words = Vec::from_iter(words.split(' '));
    for seed in 0..4_000_u64 {
        let pick = |at: u64| xxhash_rust::xxh3::xxh3_64(&(seed * 16 + at).to_le_bytes()) as usize;
        let sql = Vec::from_iter((0..seed % 16).map(|at| words[pick(at) % words.len()]));
        for (dialect, gap) in [(Postgres, " "), (Mysql, " "), (Postgres, ""), (Mysql, "")] {
            assert!(!request(dialect, &sql.join(gap)).text.contains(char::is_control));
        }
    }
    request(Postgres, &"(SELECT a FROM ".repeat(10_000));
}

#[test]
fn two_statements_for_the_same_data_have_the_same_name_for_it() {
    for (one, other, name) in [
        ("UPDATE t SET busy = 1 WHERE id = $1", "SELECT a FROM t WHERE id = 7", "t WHERE id = 7"),
        ("INSERT INTO t (name) VALUES ('a')", "DELETE FROM t WHERE name = 'a'", "t WHERE name = a"),
        ("SELECT pg_advisory_lock($1)", "SELECT pg_advisory_unlock(7)", "lock 7"),
        ("SELECT take($1)", "SELECT take(7)", "SELECT take(7)"),
    ] {
        for sql in [one, other] {
            assert!(request(Postgres, sql).data().iter().any(|it| it.name == name), "{sql}");
        }
    }
}

#[test]
fn only_the_values_of_secret_columns_leave_the_text() {
    for sql in [
        "UPDATE a SET password = %, name = 'x', token = 7 WHERE a.api_key = % AND id = 1",
        "UPDATE a SET password = crypt(%, %), name = 'x'",
        "INSERT INTO api_keys (name, key, n) VALUES ('x', %, 1), (lower('y'), md5(%), 2)",
        "INSERT INTO a (n, token) SELECT 1, %",
        "INSERT INTO a (n) VALUES ('x') ON DUPLICATE KEY UPDATE n = 'x', cookie = %",
        "SELECT tokens.secret, 'x' FROM tokens WHERE lower(token) IN (%, %) OR % = token OR tokens.n = 'x'",
        "UPDATE a SET (n, token) = (1, %)",
        "DELETE FROM cache_locks WHERE key = 'stock' AND token = 'me'",
    ] {
        let found = request(Postgres, &sql.replace('%', "'s3'"));
        assert_eq!(found.text, sql.replace('%', "REDACTED"));
        assert_eq!(found.secrets, vec!["s3"; sql.matches('%').count()]);
    }
}
