use std::time::Duration;

use super::*;

fn asked(name: &str, settings: &[&str]) -> Result<Question, NoQuestion> {
    let settings: Vec<String> = settings.iter().map(|setting| (*setting).to_owned()).collect();
    Question::about(name, None, &settings)
}

#[test]
fn options_have_the_names_of_the_library() {
    let question = asked("redis-py", &["timeout=10s", "Sleep=50ms", "work=2s", "clients=5"]);
    let question = question.unwrap();
    let Recipe::RedisPy(lock) = &question.scenario.lock else { panic!("{question:?}") };
    assert_eq!((lock.ttl, lock.poll), (Duration::from_secs(10), Duration::from_millis(50)));
    assert_eq!(question.scenario.shop.buyer.work, (Duration::from_secs(2), Duration::from_secs(2)));
    assert_eq!(question.scenario.shop.buyers, 5);
    let said = "redis-py --set timeout=10s --set Sleep=50ms --set work=2s --set clients=5";
    assert_eq!(question.asked, said);
}

#[test]
fn more_clients_want_a_semaphore_than_it_has_permits() {
    for (lock, permits) in [("redis-semaphore", "limit=4"), ("curator-semaphore", "maxLeases=4")] {
        let buyers = |settings: &[&str]| asked(lock, settings).unwrap().scenario.shop.buyers;
        assert_eq!((buyers(&[]), buyers(&[permits]), buyers(&["clients=9"])), (3, 5, 9));
    }
}

#[test]
fn what_a_library_derives_from_the_lease_follows_it() {
    let redsync = Question::about("redsync", None, &["WithExpiry=20s".to_owned()]).unwrap();
    let Recipe::Redlock(lock) = &redsync.scenario.lock else {
        panic!("{:?}", redsync.scenario.lock)
    };
    assert_eq!((lock.ttl, lock.timeout), (Duration::from_secs(20), Duration::from_secs(1)));
}

#[test]
fn wrong_options_say_which_there_are() {
    let refused = asked("redis-py", &["timeot=10s"]).unwrap_err();
    assert!(
        matches!(&refused, NoQuestion::Option { similar: Some(name), .. } if name == "timeout")
    );
    let known = "blocking_timeout, replace_ttl, retries, sleep, socket_timeout, timeout, lease, work, clients, version";
    let said =
        format!("`redis-py` has no option `timeot` that fencepost can set (it has: {known})");
    assert_eq!(refused.to_string(), said);
    let refused = asked("redis-py", &["Blocking=yes"]).unwrap_err().to_string();
    let said =
        format!("fencepost cannot set the option `blocking` of `redis-py` (it can set: {known})");
    assert_eq!(refused, said);
    let refused = asked("redis-py", &["timeout=soon"]).unwrap_err().to_string();
    assert!(refused.contains("`lock.ttl`") && refused.contains("soon"), "{refused}");
    let refused = asked("redis-py", &["timeout"]).unwrap_err().to_string();
    assert!(refused.starts_with("`timeout` sets nothing"), "{refused}");
}

#[test]
fn a_file_gives_the_lock_and_not_the_faults() {
    let file = "title = 'Mine'\nbackend.kind = 'redis'\nlock.recipe = 'set-nx'\nlock.ttl = '5s'\n\
                [[faults]]\nkind = 'pause'\nnode = 'buyer-1'\nat = '1s'\nfor = '9s'\n";
    let question = Question::of_file("a file.toml", file, &["lease=7s".to_owned()]).unwrap();
    assert_eq!(question.scenario.lock.lease(), Some(Duration::from_secs(7)));
    assert!(question.scenario.faults.is_empty());
    assert_eq!(
        (question.name(), question.asked.as_str()),
        ("Mine", "'a file.toml' --set lease=7s")
    );
}
