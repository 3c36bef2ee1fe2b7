//! Commands of a sale with a queue: sets, streams with their groups, and JSON in scripts.
//!
//! Nothing here lets chance or the clock decide the data: `SPOP` takes all or nothing, IDs name
//! their millisecond, and an entry is idle for no time or for very long.

use bytes::Bytes;
use fencepost_core::random::Random;

/// Words in capitals stand for themselves, others for one of their kind. A star makes none to three.
const TEMPLATES: &[&str] = &[
    "SADD set member member*",
    "SADD set member member*",
    "SREM set member member*",
    "SMOVE set set member",
    "SISMEMBER set member",
    "SMISMEMBER set member member*",
    "SCARD set",
    "SMEMBERS set",
    "SPOP set all-or-none",
    "SRANDMEMBER set count",
    "SSCAN set 0 MATCH 1* COUNT 1000",
    "combination set set*",
    "stored-combination set set set*",
    "SINTERCARD count set set*",
    "SINTERCARD 2 set set LIMIT count",
    "RPUSH c member member*",
    "LMPOP 2 set c end",
    "LMPOP count c end COUNT count",
    "XADD stream new-id field value",
    "XADD stream new-id field value",
    "XADD stream new-id field value field value",
    "XADD stream 9-* field value",
    "XADD stream 9-* field value",
    "XADD stream trim* new-id field value",
    "XTRIM stream trim trim*",
    "XDEL stream id id*",
    "XLEN stream",
    "XRANGE stream bound bound",
    "XRANGE stream - + COUNT count",
    "XREVRANGE stream bound bound COUNT count",
    "XREAD COUNT count STREAMS stream stream id id",
    "XREAD STREAMS stream position",
    // Not below a deleted entry, which Redis 7.0 accepts by mistake: see FIDELITY.md.
    "XSETID e 9-900 setid-option*",
    "XGROUP CREATE stream group position create-option*",
    "XGROUP CREATE stream group 0 MKSTREAM",
    "XGROUP SETID stream group position create-option*",
    "XGROUP DESTROY e group",
    "XGROUP CREATECONSUMER stream group consumer",
    "XGROUP DELCONSUMER stream group consumer",
    "XREADGROUP GROUP group consumer read-option* STREAMS stream >",
    "XREADGROUP GROUP group consumer COUNT 2 STREAMS stream >",
    "XREADGROUP GROUP group consumer read-option* STREAMS stream stream position position",
    "XACK stream group id id*",
    "XPENDING stream group",
    "XPENDING stream group bound bound count consumer*",
    "XPENDING stream group IDLE idle - + 10",
    "XCLAIM stream group consumer idle id id* claim-option*",
    "XAUTOCLAIM stream group consumer idle bound autoclaim-option*",
    "XINFO STREAM stream",
    "XINFO STREAM stream FULL COUNT count",
    "XINFO GROUPS stream",
    "XINFO CONSUMERS stream group",
    "EVAL json-script 0 json",
    "EVAL json-script 0 json",
    "rare",
];

const KINDS: &[(&str, &[&str])] = &[
    ("set", &["a", "a", "a", "a", "a", "b", "b", "b", "b", "b", "ab"]),
    ("stream", &["d", "d", "d", "d", "d", "d", "d", "d", "d", "e", "e", "ab"]),
    ("member", &["1", "2", "3", "10", "-7", "70000", "1", "2", "3", "10", "01", "ann", ""]),
    ("all-or-none", &["0", "0", "1000", "-1", "x"]),
    ("count", &["0", "1", "1", "2", "2", "3", "50", "-1", "x"]),
    ("combination", &["SINTER", "SUNION", "SDIFF"]),
    ("stored-combination", &["SINTERSTORE", "SUNIONSTORE", "SDIFFSTORE"]),
    ("end", &["LEFT", "right", "UP"]),
    ("group", &["g", "g", "g", "h"]),
    ("consumer", &["ann", "bob", "eve"]),
    ("field", &["f", "f", "order", "7", "h"]),
    ("value", &["v", "12", "-5000", "long", "long"]),
    ("new-id", &["id", "0-*", "3-*", "5-*", "9-*", "9-*", "9-*", "1-2-*"]),
    ("bound", &["-", "-", "+", "+", "id", "id", "(3-0", "(9", "(0-0", "(-", "("]),
    ("position", &["id", "0", "0", "$", ">", ">", "+"]),
    ("idle", &["0", "0", "500000", "-1", "x"]),
    (
        "trim",
        &[
            "MAXLEN count",
            "MAXLEN ~ count",
            "MAXLEN = 9",
            "MINID id",
            "MINID ~ id",
            "LIMIT count",
            "NOMKSTREAM",
        ],
    ),
    ("setid-option", &["ENTRIESADDED count", "MAXDELETEDID id"]),
    ("create-option", &["MKSTREAM", "ENTRIESREAD count"]),
    ("read-option", &["COUNT count", "COUNT 1", "NOACK"]),
    (
        "claim-option",
        &["IDLE 1000000", "TIME 5", "RETRYCOUNT count", "FORCE", "JUSTID", "LASTID id"],
    ),
    ("autoclaim-option", &["COUNT count", "JUSTID"]),
    (
        "rare",
        &[
            "DEL stream",
            "DEL set",
            "COPY stream stream REPLACE",
            "TYPE set",
            "OBJECT ENCODING set",
            "SET ab v",
            "DEL ab",
            "DBSIZE",
        ],
    ),
];

/// The error messages of a script have its digest and its line, which are compared too.
const JSON_SCRIPTS: &[&str] = &[
    "return cjson.encode(cjson.decode(ARGV[1]))",
    "return {pcall(cjson.encode, {[ARGV[1]] = ARGV})}",
];

const JSON_SCALARS: &[&str] = &[
    "1",
    "-0",
    "2.50",
    "1e3",
    "1234567890123456789",
    "0x1F",
    "+5",
    "007",
    "1e999",
    "-",
    "1.e",
    "nan",
    "true",
    "false",
    "null",
    "nul",
    r#""a/b""#,
    r#""\n\u00e9\u20ac\u0000""#,
    r#""\ud83c\udf9f""#,
    r#""\ud83c""#,
    r#""\q""#,
    "\"\u{7f}é\t\"",
    "[]",
    "{ }",
];

pub fn command(random: &mut Random) -> Vec<Bytes> {
    let template = pick(TEMPLATES, random);
    let mut words = expanded(template, random);
    if words.len() > 1 && words[0] != "SPOP" && words[0] != "SSCAN" && random.ratio(1, 30) {
        words.pop();
    }
    words
}

fn pick(choices: &[&'static str], random: &mut Random) -> &'static str {
    random.choice(choices).copied().expect("there are some")
}

fn expanded(template: &'static str, random: &mut Random) -> Vec<Bytes> {
    let mut words = Vec::new();
    for word in template.split(' ') {
        match word.strip_suffix('*').filter(|kind| kind.starts_with(char::is_lowercase)) {
            Some(kind) => (0..random.below(4)).for_each(|_| words.extend(one(kind, random))),
            None => words.extend(one(word, random)),
        }
    }
    words
}

fn one(kind: &'static str, random: &mut Random) -> Vec<Bytes> {
    let word = match kind {
        "id" if random.ratio(1, 12) => {
            pick(&["0", "9", "x", "1-", "+3", "3--1"], random).to_owned()
        }
        "id" => format!("{}-{}", pick(&["3", "5", "9", "9", "9"], random), random.below(8)),
        // A node of a stream has room for three of them.
        "long" => "v".repeat(1200 + random.below(200) as usize),
        "json-script" => pick(JSON_SCRIPTS, random).to_owned(),
        "json" => {
            let mut text = json(3, random);
            if random.ratio(1, 5) {
                let place = random.below(text.len() as u64) as usize;
                text =
                    text.char_indices().filter(|(at, _)| *at != place).map(|(_, it)| it).collect();
            }
            text
        }
        _ => match KINDS.iter().find(|(name, _)| *name == kind) {
            Some((_, choices)) => return expanded(pick(choices, random), random),
            None => kind.to_owned(),
        },
    };
    vec![word.into()]
}

fn json(depth: u32, random: &mut Random) -> String {
    if depth == 0 || random.ratio(1, 3) {
        return pick(JSON_SCALARS, random).to_owned();
    }
    let is_object = random.ratio(1, 2);
    let part = |random: &mut Random| {
        let name = pick(&["id", "user", "price", "orderId", "state", "1"], random);
        let name = if is_object { format!("\"{name}\": ") } else { String::new() };
        name + &json(depth - 1, random)
    };
    let parts = (0..=random.below(3)).map(|_| part(random)).collect::<Vec<_>>().join(",");
    if is_object { format!("{{{parts}}}") } else { format!("[{parts}]") }
}
