use super::*;
use crate::locks::Guarded;
use crate::locks::testing::Bench;
use crate::machine::NodeId;
use crate::note::Note;

/// A client that calls `acquire(blocking=False)`.
fn asking_once(version: Version, retries: Option<u32>) -> Bench {
    let timeout = Some(RedisPySettings::NO_TIMEOUT);
    let settings = RedisPySettings { version, retries, timeout, ..RedisPySettings::default() };
    Bench::new(move |host| async move {
        let mut lock = Guarded::new(host.clone(), RedisPyLock::new(host, NodeId(0), settings));
        let _held = lock.acquire_within(Some(Duration::ZERO)).await;
    })
}

#[test]
fn each_release_sends_the_same_command_as_often_as_the_real_one() {
    let measured = [
        (Version::V5, None, 1),
        (Version::V6, None, 4),
        (Version::V7, None, 4),
        (Version::V8, None, 11),
        (Version::V8, Some(0), 1),
    ];
    for (version, retries, times) in measured {
        let (mut bench, mut sent) = (asking_once(version, retries), Vec::new());
        let has_given_up = |bench: &Bench| matches!(bench.notes.last(), Some(Note::GaveUp { .. }));
        for now in (0..times).map(|attempt| attempt * 10_000) {
            assert!(!has_given_up(&bench), "{version:?} at {now} ms");
            bench.time(now);
            bench.connected(now);
            assert_eq!(bench.commands(), [["PING"]], "nothing else goes to a server that hangs");
            bench.reply(now, Reply::Nil);
            sent.extend(bench.commands());
            bench.reset(now);
        }
        assert!(has_given_up(&bench), "{version:?}");
        assert_eq!(sent, vec![sent[0].clone(); times as usize], "{version:?}");
    }
}
