//! What a server notes as missing.

use super::Bench;
use crate::model::Release::{self, Redis70, Redis72, Redis84, Valkey9};
use crate::model::commands::Missing;
use crate::model::resp::Reply;

fn missing(release: Release, lines: &str) -> Vec<Missing> {
    let mut bench = Bench::new();
    bench.engine.data.release = release;
    for line in lines.lines() {
        bench.send(1, line);
    }
    bench.engine.data.missing
}

#[test]
fn what_only_real_redis_has_is_named() {
    for (release, lines, what) in [
        (Redis70, "pfadd visitors 7", "`PFADD`"),
        (Redis70, "MULTI\nBITCOUNT seats\nEXEC", "`BITCOUNT`"),
        (Redis84, "JSON.SET cart $ 1", "`JSON.SET`"),
        (Redis70, "FUNCTION LOAD x", "`FUNCTION LOAD`"),
        (Redis70, "CLUSTER LINKS", "`CLUSTER LINKS`"),
        (Redis70, "RESTORE k 0 v IDLETIME 5", "the option `IDLETIME` of `RESTORE`"),
        (Redis70, "CONFIG SET maxmemory-clients 1", "`CONFIG SET maxmemory-clients`"),
        (Redis70, "CONFIG SET maxclients 1", "another value for `CONFIG SET maxclients`"),
        (Redis72, "ZRANK z m WITHSCORE", "the option `WITHSCORE` of `ZRANK`"),
        (Redis84, "XADD s ACKED MAXLEN 5 * f v", "the option `ACKED` of `XADD`"),
        (Redis84, "HEXPIRE h 5 FIELDS 1 f", "`HEXPIRE`"),
        (Redis70, "EVAL \"#!lua\\nreturn 1\" 0", "`#!lua` in the first line of a script"),
    ] {
        assert_eq!(missing(release, lines), [Missing::InModel(what.to_owned())], "{lines}");
    }
}

#[test]
fn a_script_cannot_hide_it() {
    for (release, script, what) in [
        (Redis70, "return redis.call('pfadd', 'visitors', 7)", "`PFADD`"),
        (Redis70, "return redis.pcall('pfadd', 'visitors', 7)", "`PFADD`"),
        (Redis70, "redis.pcall('pfadd', 'visitors', 7) return 1", "`PFADD`"),
        (Redis70, "pcall(redis.call, 'info') return 1", "`INFO` in scripts"),
        (
            Redis72,
            "redis.pcall('zrank', 'z', 'm', 'withscore')",
            "the option `WITHSCORE` of `ZRANK`",
        ),
        (Redis70, "pcall(function() return cmsgpack.pack(1) end)", "`cmsgpack` in scripts"),
        (Redis70, "return bit.band(1, 1)", "`bit` in scripts"),
        (Redis70, "return struct.size('b')", "`struct` in scripts"),
        (
            Redis70,
            "pcall(cjson.encode_sparse_array, true)",
            "`cjson.encode_sparse_array` in scripts",
        ),
        (Redis70, "redis.set_repl(redis.REPL_NONE)", "`redis.set_repl`"),
        (Redis70, "pcall(redis.setresp, 3)", "`redis.setresp(3)`"),
        (Redis70, "return {double = 1.5}", "a table with `double` as the result of a script"),
    ] {
        let noted = missing(release, &format!("EVAL \"{script}\" 0"));
        assert_eq!(noted, [Missing::InModel(what.to_owned())], "{script}");
    }
}

#[test]
fn what_only_another_release_has_is_told_apart() {
    for (release, line, what) in [
        (Redis70, "HEXPIRE h 5 FIELDS 1 f", "`HEXPIRE`"),
        (Valkey9, "DELEX k", "`DELEX`"),
        (Redis70, "EVAL \"redis.pcall('delex', 'k')\" 0", "`DELEX`"),
        (Redis70, "SET k v IFEQ old", "the option `IFEQ` of `SET`"),
        (Redis70, "SET k v IFNE old", "the option `IFNE` of `SET`"),
        (Redis70, "WAITAOF 1 0 0", "`WAITAOF`"),
    ] {
        let expected = Missing::InRelease(what.to_owned());
        assert!(expected.is_in(Redis84) && !expected.is_in(release), "{line}");
        assert_eq!(missing(release, line), [expected], "{line}");
    }
}

#[test]
fn a_mistake_of_the_client_and_a_handshake_are_not_noted() {
    let lines = "SADDD buyers 7\nSADD buyers\nOBJECT SIZE k\nSET k ifdeq EX x\nSET k v IFEQ\n\
        CONFIG SET no-such-thing 1\nEVAL \"redis.pcall('nosuch') redis.pcall('multi') return json\" 0\n\
        HELLO 3\nCLIENT SETINFO LIB-NAME x\nCLIENT CAPA redirect\nCLIENT MAINT_NOTIFICATIONS ON\n\
        COMMAND DOCS\nCONFIG GET maxmemory-clients\nWAITAOF 0 0 0";
    for release in [Redis84, Valkey9] {
        assert_eq!(missing(release, lines), []);
    }
    assert_eq!(missing(Redis70, &lines.replace("SET k v IFEQ\n", "")), []);
}

#[test]
fn a_sentinel_names_what_a_real_one_has() {
    let noted = |words: [&'static str; 2]| {
        Missing::behind_sentinel(
            &Reply::error("ERR unknown subcommand 'x'"),
            &words.map(Into::into),
        )
    };
    let set = Missing::InModel("`SENTINEL SET` on a Sentinel".to_owned());
    assert_eq!(noted(["SENTINEL", "SET"]), Some(set));
    assert_eq!([noted(["GET", "k"]), noted(["CLIENT", "SETINFO"])], [None, None]);
}
