//! What a server says of its release and its commands.

use crate::model::rig::Rig;
use crate::model::server::{RedisSettings, Server};
use crate::model::{Installation, Release};

fn answer(release: Release, line: &str) -> String {
    let (mut rig, installation) = (Rig::new(), Installation::of(release));
    rig.start(1, |boot| Box::new(Server::installed(boot, RedisSettings::default(), &installation)));
    let mut bytes = Vec::new();
    rig.ask(1, line).expect("answers").encode(&mut bytes);
    String::from_utf8_lossy(&bytes).replace("\r\n", " ")
}

#[test]
fn a_server_names_its_release() {
    assert!(answer(Release::Valkey9, "HELLO").contains("valkey $7 version $5 9.1.0"));
    let info = answer(Release::Valkey9, "INFO server");
    assert!(info.contains("redis_version:7.2.4 server_name:valkey valkey_version:9.1.0"));
    for (release, number) in [(Release::Redis84, 0x08_04_00), (Release::Redis70, 0x07_00_0F)] {
        assert_eq!(
            answer(release, "EVAL return(redis.REDIS_VERSION_NUM) 0"),
            format!(":{number} ")
        );
    }
}

#[test]
fn an_older_release_does_not_know_a_newer_command() {
    for (release, knows) in [(Release::Redis82, false), (Release::Redis84, true)] {
        assert_eq!(answer(release, "DELEX k") == ":0 ", knows);
        assert_eq!(answer(release, "EVAL return(redis.call('DELEX','k')) 0") == ":0 ", knows);
        assert_eq!(answer(release, "COMMAND").contains("delex"), knows);
        assert_eq!(answer(release, "SET k a IFEQ b") == "$-1 ", knows);
    }
}

#[test]
fn command_has_the_flag_for_channels_and_no_hidden_flags() {
    let all = answer(Release::Redis70, "COMMAND");
    assert!(all.contains(" publish :3 *3 +pubsub +loading +stale "));
    assert!(!all.contains("may_replicate") && !all.contains("touches_arbitrary_keys"));
}
