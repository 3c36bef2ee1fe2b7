//! What real clients and real servers have said to each other.

use crate::{Turn, decode, line};

pub const NAMES: [&str; 10] = [
    "asyncpg",
    "etcd",
    "libmariadb",
    "mariadb-compressed",
    "mysql-connector",
    "mysql2-compressed",
    "psycopg",
    "pymysql",
    "resp2",
    "resp3",
];

pub fn turns(name: &str) -> Vec<Turn> {
    let path = format!("{}/tests/recordings/{name}.bytes", env!("CARGO_MANIFEST_DIR"));
    let turn = |line: &str| {
        let mut parts = line[2..].split('%');
        let mut bytes = Vec::from(parts.next().unwrap_or_default());
        for part in parts {
            bytes.push(u8::from_str_radix(&part[..2], 16).expect("two digits"));
            bytes.extend(part[2..].bytes());
        }
        (line.starts_with('>'), bytes)
    };
    std::fs::read_to_string(path).expect("a recording").lines().map(turn).collect()
}

#[test]
fn each_recording_has_its_operations_and_no_password() {
    for name in NAMES {
        let operations = decode(&turns(name), &[]);
        let lines = Vec::from_iter(operations.iter().map(line)).join("\n");
        assert!(!lines.contains("hunter2"), "{name}");
        insta::assert_snapshot!(name, lines);
    }
}
