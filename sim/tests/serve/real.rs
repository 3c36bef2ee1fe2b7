//! A real Redis in place of the simulated one.

use super::*;

fn real_redis() -> Served {
    let settings = Settings::new(Backend::Redis(RedisSettings::default()));
    Served::with(settings, |serving| {
        let fencepost = env!("CARGO_BIN_EXE_fencepost").into();
        serving.use_real("redis-server".into(), fencepost).unwrap();
    })
}

#[test]
fn a_real_redis_has_the_commands_that_job_queues_need() {
    let served = real_redis();
    let mut client = served.client("redis");
    for (command, answer) in [
        (&["LPUSH", "list", "a"][..], "1"),
        (&["BRPOP", "list", "1"], "list a"),
        (&["SADD", "set", "a"], "1"),
        (&["ZADD", "zset", "1", "a"], "1"),
        (&["EVAL", "return cjson.encode({1, 2})", "0"], "[1,2]"),
        (&["EVAL", "return cmsgpack.unpack(cmsgpack.pack(7))", "0"], "7"),
        (&["EVAL", "return #struct.pack('>I', 1)", "0"], "4"),
        (&["EVAL", "return bit.band(7, 2)", "0"], "2"),
    ] {
        assert_eq!(client.text(command), answer, "{command:?}");
    }
    served.end();
}

#[test]
fn faults_act_on_a_real_redis_and_on_one_of_its_clients() {
    let served = real_redis();
    let (mut one, mut two) = (served.client("redis"), served.client("redis"));
    assert_eq!(one.text(&["CLIENT", "SETNAME", "one"]), "OK");
    assert_eq!(two.text(&["SET", "key", "value"]), "OK");
    assert_eq!(served.order("partition between=redis and=one"), "ok");
    one.send(&["GET", "key"]);
    assert_eq!(two.text(&["GET", "key"]), "value");
    assert_eq!(served.order("heal"), "ok: 1 fault is over");
    assert_eq!(one.receive().map(|reply| text(&reply)), Some("value".to_owned()));

    assert_eq!(served.order("crash node=redis for=100ms"), "ok");
    assert_eq!(two.receive(), None, "its connection is gone");
    let stream = served.until(|served| TcpStream::connect(served.address("redis")).ok());
    stream.set_read_timeout(Some(PATIENCE)).unwrap();
    let mut again = Client { stream, decoder: ReplyDecoder::default() };
    assert_eq!(again.text(&["GET", "key"]), "nil", "it keeps no file");
    assert!(served.order("clock-jump node=redis by=1s").starts_with("error: a real server"));
    served.end();
}
