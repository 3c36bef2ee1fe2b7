//! The names of `redis.conf`, `sentinel.conf` and `zoo.cfg` in scenario files and in `--set`.

use std::time::Duration;

use fencepost_faults::toml::Row;

use crate::scenario::{Backend, Scenario};
use crate::setting::{Setting, read_with};

fn file(kind: &str, keys: &str) -> String {
    let recipe = match kind {
        "zookeeper" => "curator",
        "redis-independent" => "redlock",
        _ => "set-nx",
    };
    format!("lock.recipe = '{recipe}'\n[backend]\nkind = '{kind}'\n{keys}")
}

fn read(kind: &str, keys: &str, settings: &[&str]) -> Result<Scenario, String> {
    let settings: Vec<Setting> = settings.iter().map(|it| it.parse().expect("a setting")).collect();
    read_with("", &file(kind, keys), &settings).map_err(|it| it.to_string())
}

#[test]
fn each_name_sets_our_key_with_its_unit() {
    for (kind, theirs, ours) in [
        ("redis-sentinel", "down-after-milliseconds = 5000", "down_after = '5s'"),
        ("redis-sentinel", "failover-timeout = '60000'", "failover_timeout = '1m'"),
        ("redis-sentinel", "failover-timeout = '1m'", "failover_timeout = '1m'"),
        ("redis-sentinel", "min-slaves-max-lag = 3", "min_replicas_max_lag_s = 3"),
        ("redis-cluster", "cluster-node-timeout = 2500", "node_timeout = '2500ms'"),
        ("redis", "appendonly = 'yes'", "persistence = 'aof-everysec'"),
        ("redis", "appendfsync = 'always'\nappendonly = true", "persistence = 'aof-always'"),
        ("redis", "appendonly = 'no'\nappendfsync = 'always'", ""),
        ("redis-independent", "TIMEOUT = 300", "timeout_s = 300"),
        ("zookeeper", "tickTime = 500\nsyncLimit = 2", "tick = '500ms'\nsync_limit = 2"),
        ("zookeeper", "maxSessionTimeout = 60000", "max_session_timeout = '1m'"),
    ] {
        let expected = read(kind, ours, &[]).unwrap();
        assert_eq!(read(kind, theirs, &[]).unwrap(), expected, "{theirs}");
        let settings = theirs.replace(['\'', ' '], "");
        assert_eq!(
            read(kind, "", &Vec::from_iter(settings.lines())).unwrap(),
            expected,
            "{theirs}"
        );
    }
}

#[test]
fn each_name_stands_for_a_key_of_some_backend() {
    let has = |backend: &Backend, key| {
        Row::list(|keys| backend.clone().keys(keys, 1)).iter().any(|it| it.name == key)
    };
    for key in Backend::list().iter().filter_map(Backend::config).flat_map(|it| it.keys) {
        assert!(Backend::list().iter().any(|it| has(it, key.sets)), "{}", key.name);
    }
}

#[test]
fn a_setting_replaces_the_key_under_its_other_name() {
    for (keys, setting, expected) in [
        ("down_after = '5s'", "down-after-milliseconds=700", "down_after = '700ms'"),
        ("down-after-milliseconds = 700", "backend.down_after=5s", "down_after = '5s'"),
        ("persistence = 'aof-always'", "appendonly=yes", "persistence = 'aof-always'"),
        ("persistence = 'aof-always'", "appendonly=no", ""),
        ("persistence = 'aof-always'", "appendfsync=no", "persistence = 'aof-no'"),
        ("appendonly = true\nappendfsync = 'no'", "backend.persistence=none", ""),
    ] {
        let read = |keys, settings: &[&str]| read("redis-sentinel", keys, settings).unwrap();
        assert_eq!(read(keys, &[setting]), read(expected, &[]), "{setting}");
    }
}

#[test]
fn no_name_is_ignored() {
    for (kind, keys, reason) in [
        ("redis", "tcp-keepalive = 300", "that fencepost does not model"),
        ("redis-sentinel", "resolve-hostnames = 'yes'", "that fencepost does not model"),
        ("zookeeper", "autopurge.purgeInterval = 1", "that fencepost does not model"),
        ("redis", "down-after-milliseconds = 5000", "has no effect on the backend `redis`"),
        ("redis", "appendfsync = 'always'", "has no effect without `appendonly`"),
        ("redis", "persistence = 'none'\nappendonly = true", "sets the same as `appendonly`"),
        ("zookeeper", "tick = '1s'\ntickTime = 2000", "sets the same as `backend.tick`"),
        ("zookeeper", "minSessionTimeout = 41000", "longer than the longest session, 40s"),
        ("zookeeper", "appendonly = true", "unknown key"),
    ] {
        let refused = read(kind, keys, &[]).unwrap_err();
        assert!(refused.contains(reason), "{keys}: {refused}");
    }
}

#[test]
fn the_servers_grant_a_session_within_their_limits() {
    let granted = |keys: &str| {
        let scenario = read("zookeeper", keys, &["lock.session_timeout=60s"]).unwrap();
        let history = scenario.run(0).unwrap().run.history;
        let answer = history.messages().iter().find_map(|it| match &it.message {
            fencepost_core::message::Message::ZooKeeper(packet) => match &**packet {
                fencepost_core::wire::zookeeper::protocol::Packet::Connected(it) => {
                    Some(it.timeout_ms)
                }
                _ => None,
            },
            _ => None,
        });
        assert_eq!(scenario.granted_lease(), answer.map(|it| Duration::from_millis(it.into())));
        answer
    };
    assert_eq!(granted(""), Some(40_000));
    assert_eq!(granted("maxSessionTimeout = 90000"), Some(60_000));
    assert_eq!(granted("minSessionTimeout = 70000\nmaxSessionTimeout = 90000"), Some(70_000));
}

#[test]
fn the_error_about_a_file_of_a_server_has_options_that_work() {
    let redis = "# Ours\r\nbind 127.0.0.1\r\nrequirepass hunter2\r\nsave 900 1\r\nsave 60 500\r\nappendonly no\r\n\
                 appendonly yes\r\nappendfsync always\r\nreplica-priority 100\r\nnotify-keyspace-events \"\"\r\n";
    let sentinel = "port 26379\nsentinel monitor shop 10.0.0.1 6379 1\nsentinel auth-pass shop hunter2\n\
                    SENTINEL down-after-milliseconds shop 5000\n";
    let zoo = "tickTime=1000\ndataDir=/data\nmaxSessionTimeout = 60000\nminSessionTimeout=-1\n\
               server.1=a:2888:3888\nserver.2=b:2888:3888\nserver.3=c:2888:3888:observer\n";
    for (text, kind, keys, left) in [
        (redis, "redis", "save = '900 1 60 500'\npersistence = 'aof-always'", "bind, requirepass"),
        (sentinel, "redis-sentinel", "quorum = 1\ndown_after = '5s'", "auth-pass, port"),
        (
            "port 1\nmin-replicas-to-write 1",
            "redis-sentinel",
            "min_replicas_to_write = 1\nsave = '3600 1 300 100 60 10000'",
            "port",
        ),
        (
            "port 1\ncluster-enabled yes\nhz 5",
            "redis-cluster",
            "hz = 5\nsave = '3600 1 300 100 60 10000'",
            "port",
        ),
        (
            zoo,
            "zookeeper",
            "servers = 2\ntick = '1s'\nmax_session_timeout = '1m'",
            "dataDir, server.3",
        ),
    ] {
        let invalid = Scenario::from_toml("server.conf", text).unwrap_err();
        assert!(!format!("{invalid:?}").contains("hunter2"));
        let help = invalid.problems()[0].problem.help.clone().unwrap();
        assert!(
            help.contains(&format!("@{kind}`")) && help.ends_with(&format!(": {left}")),
            "{help}"
        );
        let options = help.lines().filter_map(|it| it.trim().strip_prefix("--set "));
        let options =
            Vec::from_iter(options.map(|it| it.trim_end_matches(" \\").trim_matches('\'')));
        assert_eq!(read(kind, "", &options), read(kind, keys, &[]), "{help}");
    }
}

#[test]
fn the_error_about_a_file_has_the_default_save_points_and_no_setting_that_the_server_ignores() {
    let text = "appendonly no\nappendfsync always\nmaxmemory 0\nmaxmemory-policy allkeys-lru\ninclude a.conf";
    let invalid = Scenario::from_toml("redis.conf", text).unwrap_err();
    let help = invalid.problems()[0].problem.help.clone().unwrap();
    assert!(help.contains("save=\"3600 1 300 100 60 10000\""), "{help}");
    assert!(!help.contains("appendfsync") && !help.contains("policy"), "{help}");
    assert!(help.contains("The files of `include` were not read"), "{help}");
}

#[test]
fn a_timeout_is_that_of_the_server_only_with_its_section() {
    let set = |it: &str| {
        crate::setting::read_with(
            "",
            "backend.kind = 'redis'\nlock.recipe = 'redis-py'",
            &[it.parse().unwrap()],
        )
    };
    assert!(set("timeout=20").is_err());
    assert!(set("backend.timeout=20").unwrap().to_toml().contains("timeout_s = 20"));
}
