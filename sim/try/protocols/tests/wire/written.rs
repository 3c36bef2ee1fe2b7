//! Streams that are too large for a recording, or that no client at hand sends.

use fencepost_protocols::{Operation, Purpose, Request, Ttl, Unreadable};

use crate::recordings::turns;
use crate::{Turn, decode, line};

fn client(bytes: impl AsRef<[u8]>) -> Turn {
    (true, bytes.as_ref().to_vec())
}

fn server(bytes: impl AsRef<[u8]>) -> Turn {
    (false, bytes.as_ref().to_vec())
}

fn postgres(tag: u8, body: &[u8]) -> Vec<u8> {
    [&[tag][..], &(body.len() as u32 + 4).to_be_bytes(), body].concat()
}

fn postgres_login() -> Vec<Turn> {
    vec![client(b"\0\0\0\x09\0\x03\0\0\0"), server(postgres(b'Z', b"I"))]
}

fn lines(turns: &[Turn]) -> Vec<String> {
    let operations = decode(turns, &[]);
    assert_eq!(operations, decode(turns, &[1]));
    operations.iter().map(line).collect()
}

#[test]
fn traffic_that_cannot_be_read_is_marked_once() {
    let mysql_with = |at: usize, flag: u8| {
        let mut turns = turns("mysql-connector");
        turns[1].1[4 + at] |= flag;
        turns
    };
    for (turns, reason) in [
        (vec![client(b"\x16\x03\x01\x02\0"), client(b"GET a\n")], Unreadable::Encrypted),
        (vec![client(b"\0\0\0\x08\x04\xd2\x16\x2f"), server(b"S")], Unreadable::Encrypted),
        (mysql_with(1, 0x08), Unreadable::Encrypted),
        (mysql_with(3, 0x04), Unreadable::Zstd),
        (vec![client(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")], Unreadable::Http2),
        (vec![client(b"\0\0\0\x2d\0\0\0\0\0\0\0\0")], Unreadable::UnknownProtocol),
        (vec![client(b"ruok"), server(b"imok")], Unreadable::UnknownProtocol),
        (vec![client(b"*1\r\n$x\r\n")], Unreadable::LostFraming),
    ] {
        assert_eq!(lines(&turns), [format!("! {reason}")]);
    }
}

#[test]
fn a_statement_after_a_batch_of_60_000_rows_is_read() {
    let row = [postgres(b'B', b"\0\0\0\0\0\x01\0\0\0\x017\0\0"), postgres(b'E', &[0; 5])].concat();
    let insert = postgres(b'P', b"\0INSERT INTO orders (id) VALUES ($1)\0\0\0");
    let mut turns = postgres_login();
    turns.extend([client(insert), client(row.repeat(60_000)), client(postgres(b'Q', b"END\0"))]);
    let operations = decode(&turns, &[4_093]);
    assert_eq!(line(&operations[60_002]), "60001 > END | Commit END");
}

#[test]
fn sql_of_over_16_mb_is_one_request_that_may_write() {
    let mut turns = turns("pymysql")[..3].to_vec();
    let mut packet = b"\xff\xff\xff\0\x03SELECT '".to_vec();
    packet.resize(4 + 0xff_ffff, b'a');
    turns.extend([client(packet), client(b"\x01\0\0\x01'\x04\0\0\0\x03END")]);
    let [.., Operation::Request(huge), Operation::Request(next)] = &decode(&turns, &[65_521])[..]
    else {
        panic!("no requests")
    };
    assert!(huge.is_cut && huge.text.len() < 200);
    assert_eq!((huge.statement.purpose, &*next.text), (Purpose::Write, "END"));
}

#[test]
fn a_commit_of_postgres_can_fail_late_or_silently() {
    let mut turns = postgres_login();
    let (idle, done) = (postgres(b'Z', b"I"), postgres(b'C', b"DELETE 1\0"));
    turns.extend([
        client(postgres(b'Q', b"DELETE FROM s\0")),
        server([done, postgres(b'E', b"VERROR\0Mno\0\0"), idle.clone()].concat()),
        client(postgres(b'Q', b"COMMIT\0")),
        server([postgres(b'C', b"ROLLBACK\0"), idle].concat()),
    ]);
    assert_eq!(
        lines(&turns)[3..],
        ["1 < 1 | no", "2 > COMMIT | Commit COMMIT", "2 < 0 | rolled back"]
    );
}

#[test]
fn only_commands_that_change_nothing_are_reads() {
    let purpose = |name| Request::of_redis(&[name, "a"]).statement.purpose;
    assert_eq!(["EXISTS", "ttl", "ZSCORE", "HGETALL"].map(purpose), [Purpose::Read; 4]);
    assert_eq!(["GETDEL", "getset", "GETEX", "NEW.ONE"].map(purpose), [Purpose::Write; 4]);
}

#[test]
fn commands_are_one_statement_if_they_have_the_same_script_or_kind_of_key() {
    let statement = |text: &str| {
        fencepost_protocols::Request::of_redis(&Vec::from_iter(text.split(' '))).statement
    };
    for (one, other, is_same) in [
        ("SET stock:1 5", "SET stock:ann 4", true),
        ("SET 1f3a 5", "SET b72c 5", true),
        ("SET stock:1 5", "SET lock:1 5", false),
        ("EVALSHA ab 1 lock", "EVALSHA ab 1 stock", true),
        ("EVALSHA ab 1 lock", "EVALSHA cd 1 lock", false),
    ] {
        assert_eq!(statement(one) == statement(other), is_same, "{one}, {other}");
        assert!(!statement(one).is_sql());
    }
}

#[test]
fn a_push_or_an_attribute_answers_no_command() {
    let answer = b">2\r\n+invalidate\r\n_\r\n|1\r\n+a\r\n:1\r\n:7\r\n";
    assert_eq!(
        lines(&[client(b"CLIENT REPLY SKIP\nPING\nTTL \"a b\"\r\n"), server(answer)])[2..],
        ["2 > TTL a b | Read TTL | reads a b", "2 < 1 [[7]]"]
    );
}

#[test]
fn another_protocol_of_lines_has_its_requests() {
    let turns = [client(b"add a 0 9 2\r\nme\r\n"), server(b"STORED\r\n"), client(b"gets a\r\n")];
    assert_eq!(
        lines(&turns),
        ["0 > add a 0 9 2 | Write add | writes a", "1 > gets a | Read gets | reads a"]
    );
}

#[test]
fn a_server_of_http_can_answer_before_the_body() {
    let turns = [
        client(b"PUT /a HTTP/1.1\r\nContent-Length: 9\r\n\r\n"),
        server(b"HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 413 Too Large\r\n\r\nuntil the end\r\n\r\n"),
    ];
    assert_eq!(lines(&turns), ["0 > PUT /a | Write PUT /a | writes /a", "0 < 413 | 413 Too Large"]);
}

#[test]
fn an_update_of_mysql_has_written_the_rows_that_had_its_value_already() {
    let mut turns = turns("pymysql")[..3].to_vec();
    let ok = b"\x30\0\0\x01\0\0\0\x02\0\0\0\x28Rows matched: 1  Changed: 0  Warnings: 0";
    turns.extend([client(b"\x13\0\0\0\x03UPDATE a SET n = 9"), server(ok)]);
    assert!(matches!(decode(&turns, &[]).last(), Some(Operation::Reply(it)) if it.count == 1));
}

#[test]
fn a_command_names_its_data_and_its_lease() {
    let after = |millis| Some(Ttl::After(std::time::Duration::from_millis(millis)));
    for (command, data, ttl) in [
        ("SET a 1 NX PX 9", "a", after(9)),
        ("set a 1 ex 9 nx", "a", after(9_000)),
        ("SET a 1 NX PXAT 9", "a", Some(Ttl::At)),
        ("SETNX a 1", "a", None),
        ("EVALSHA f 2 a b 9", "a, b, a 9", None),
        ("HSETNX a 7 1", "a, a 7", None),
        ("EXPIRE a 9", "a", after(9_000)),
        ("PUBLISH a 7", "", None),
    ] {
        let request = Request::of_redis(&Vec::from_iter(command.split(' ')));
        let names = Vec::from_iter(request.data().into_iter().map(|it| it.name)).join(", ");
        let found = request.accesses.first().and_then(|it| it.ttl);
        assert_eq!((&*names, found), (data, ttl), "{command}");
    }
}

#[test]
fn commands_that_differ_only_in_an_id_have_one_shape() {
    let shape = |command: &str| Request::of_redis(&Vec::from_iter(command.split(' '))).shape();
    assert_eq!(shape("SET lock:1 a NX PX 9000"), shape("SET lock:pear b NX PX 9100"));
    for other in
        ["SET lock:1 a NX", "SET lock:1 a", "SET lock:1 a NX EX 86400", "SET seen:1 a NX PX 9000"]
    {
        assert_ne!(shape("SET lock:1 a NX PX 9000"), shape(other), "{other}");
    }
}

#[test]
fn postgres_ignores_only_the_syncs_within_the_data_of_a_copy() {
    let start = [
        postgres(b'P', b"\0COPY BINARY t FROM STDIN\0\0\0"),
        postgres(b'B', &[0; 8]),
        postgres(b'E', &[0; 5]),
    ]
    .concat();
    let (sync, asks) = (client(postgres(b'S', b"")), server(postgres(b'G', &[0; 3])));
    let data = client([postgres(b'd', b"1"), postgres(b'c', b"")].concat());
    let done = |tag| server([postgres(b'C', tag), postgres(b'Z', b"I")].concat());
    for middle in
        [[&sync, &asks, &data, &sync], [&asks, &sync, &data, &sync], [&sync, &data, &sync, &asks]]
    {
        let mut turns =
            [postgres_login(), vec![client(&start)], middle.map(Clone::clone).into()].concat();
        turns.extend([
            done(b"COPY 1\0"),
            client(postgres(b'Q', b"PREPARE TRANSACTION 'a'\0")),
            done(b"ROLLBACK\0"),
        ]);
        assert_eq!(
            lines(&turns)[2..],
            [
                "1 > COPY BINARY t FROM STDIN | Write COPY t | inserts t",
                "1 < 1",
                "2 > PREPARE TRANSACTION 'a' | Session PREPARE",
                "2 < 0 | rolled back"
            ]
        );
    }
}

#[test]
fn a_merge_writes_the_columns_of_its_update() {
    let sql =
        b"MERGE INTO t USING s ON t.id = s.id WHEN MATCHED THEN UPDATE SET a = 1, b = b - 1\0";
    let found = lines(&[postgres_login(), vec![client(postgres(b'Q', sql))]].concat());
    assert!(found[2].ends_with("| writes t [(a, Some(1)), (b, None)] | reads s"), "{found:?}");
}

#[test]
fn a_bulk_of_mariadb_has_the_sum_of_its_unit_results() {
    let packet = |body: &[u8]| [&(body.len() as u32).to_le_bytes(), body].concat();
    let column = packet(b"\x03def\0\0\0\x01n\0\x0c\x3f\0\x14\0\0\0\x08\0\0\0\0\0");
    let row = |count: u64| packet(&[&[0; 10][..], &count.to_le_bytes()].concat());
    let end = packet(b"\xfe\0\0\x02\0");
    let mut turns = turns("pymysql")[..3].to_vec();
    turns.push(client(packet(b"\xfa\x01\0\0\0\x40\0")));
    turns.push(server(
        [packet(b"\x02"), column.repeat(2), end.clone(), row(0), row(7), end].concat(),
    ));
    assert!(matches!(decode(&turns, &[]).last(), Some(Operation::Reply(it)) if it.count == 7));
}

#[test]
fn a_spare_confirmation_of_unsubscribe_answers_no_command() {
    let left = |count| format!("*3\r\n+unsubscribe\r\n+a\r\n:{count}\r\n");
    let turns = [
        client("UNSUBSCRIBE\nUNSUBSCRIBE\nGET k\n"),
        server([1, 0, 0].map(left).concat() + ":7\r\n"),
    ];
    assert_eq!(lines(&turns).last().unwrap(), "2 < 1 [[7]]");
}

#[test]
fn an_upgrade_to_http_2_is_no_reply() {
    let turns =
        [client("PUT /a HTTP/1.1\r\n\r\n"), server("HTTP/1.1 101 \r\nUpgrade: h2c\r\n\r\n")];
    assert_eq!(lines(&turns)[1..], [format!("! {}", Unreadable::Http2)]);
}
