//! Sets and queues on a master and its replicas, and in a failover.

use super::*;
use crate::random::Random;

/// What a sale and its workers send. Chance and the master's clock decide the results.
const WRITES: [&str; 14] = [
    "SADD tickets 1 2 3 4 5 6 7 8 9",
    "SPOP tickets",
    "SPOP tickets 3",
    "EVAL return(redis.call('XADD','orders','*','ticket',redis.call('SPOP','tickets')or'none')) 0",
    "XADD orders * customer 7",
    "XADD orders MAXLEN ~ 6 * customer 8",
    "XREADGROUP GROUP shop ann COUNT 2 STREAMS orders >",
    "XREADGROUP GROUP shop bob NOACK COUNT 1 STREAMS orders >",
    "XAUTOCLAIM orders shop eve 20 0 COUNT 2",
    "XGROUP DELCONSUMER orders shop eve",
    "LPUSH jobs a b c",
    "BLMOVE jobs working RIGHT LEFT 0.01",
    "BRPOP jobs 0.01",
    "BLMPOP 0.01 2 jobs working LEFT COUNT 2",
];

fn state(rig: &mut Rig, node: u16) -> Vec<Option<Reply>> {
    const READS: [&str; 5] = [
        "SMEMBERS tickets",
        "XRANGE orders - +",
        "XPENDING orders shop",
        "LRANGE jobs 0 -1",
        "LRANGE working 0 -1",
    ];
    READS.iter().map(|line| rig.ask(node, line)).collect()
}

/// The replicas have other nodes in their streams, other random numbers, and get each write later.
#[test]
fn a_replica_has_the_sets_and_queues_of_its_master_from_the_stream_and_from_a_copy() {
    let (mut rig, mut random) = (group(1), Random::new(1, 1));
    rig.ask(1, "CONFIG SET stream-node-max-entries 4");
    rig.ask(1, "XGROUP CREATE orders shop $ MKSTREAM");
    for _ in 0..200 {
        let line = random.choice(&WRITES).expect("there are some");
        let reply = rig.ask(1, line);
        assert!(!matches!(reply, None | Some(Reply::Error(_))), "{line}: {reply:?}");
        assert_eq!(state(&mut rig, 1), state(&mut rig, 2), "after {line}");
    }
    start(&mut rig, 3, Some(1), ReplicationSettings::default());
    rig.pass(8000);
    assert_eq!(state(&mut rig, 3), state(&mut rig, 1));
    assert_eq!(rig.ask(3, "XINFO STREAM orders FULL"), rig.ask(1, "XINFO STREAM orders FULL"));
}

#[test]
fn what_blocked_clients_are_served_reaches_the_replica_and_its_own_readers() {
    let mut rig = group(1);
    rig.ask(1, "XGROUP CREATE orders shop $ MKSTREAM");
    let (mover, consumer, reader) = (rig.client(1), rig.client(1), rig.client(2));
    rig.tell(mover, "BLMOVE jobs working RIGHT LEFT 0");
    rig.tell(consumer, "XREADGROUP GROUP shop ann BLOCK 0 STREAMS orders >");
    rig.tell(reader, "XREAD BLOCK 0 STREAMS orders $");
    rig.pass(100);
    rig.ask(1, "LPUSH jobs a");
    rig.ask(1, "XADD orders * customer 7");
    assert_eq!(rig.hear(mover, 10), text("a"));
    let delivered = rig.hear(consumer, 10);
    assert!(matches!(delivered, Some(Reply::Array(_))));
    assert_eq!(rig.hear(reader, 10), delivered);
    assert_eq!(rig.ask(2, "LINDEX working 0"), text("a"));
    assert_eq!(state(&mut rig, 2), state(&mut rig, 1));
}

#[test]
fn a_failover_turns_a_worker_away_and_delivers_its_order_again() {
    let mut rig = group(1);
    rig.ask(1, "XGROUP CREATE orders shop $ MKSTREAM");
    rig.ask(1, "XADD orders * customer 7");
    rig.pass(10);
    rig.cut(1, 2);
    let delivered = rig.ask(1, "XREADGROUP GROUP shop ann STREAMS orders >");
    assert!(matches!(delivered, Some(Reply::Array(_))));
    let worker = rig.client(1);
    rig.tell(worker, "XREADGROUP GROUP shop ann BLOCK 0 STREAMS orders >");
    rig.ask(2, "REPLICAOF NO ONE");
    rig.ask(1, "REPLICAOF 10.0.0.2 6379");
    let refusal = rig.hear(worker, 10);
    assert!(matches!(refusal, Some(Reply::Error(text)) if text.starts_with(b"UNBLOCKED force")));
    assert_eq!(rig.ask(2, "XREADGROUP GROUP shop bob STREAMS orders >"), delivered);
}
