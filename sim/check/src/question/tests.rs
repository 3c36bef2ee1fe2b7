use std::time::Duration;

use fencepost_scale::every;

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
    assert_eq!(question.hold(), Some(Duration::from_secs(2)));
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
    let known = "blocking_timeout, replace_ttl, retries, retry, sleep, socket_timeout, timeout, lease, work, clients, version, blocking";
    let said =
        format!("`redis-py` has no option `timeot` that fencepost can set (it has: {known})");
    assert_eq!(refused.to_string(), said);
    let refused = asked("redis-py", &["Thread_local=yes"]).unwrap_err().to_string();
    let said = format!(
        "fencepost cannot set the option `thread_local` of `redis-py` (it can set: {known})"
    );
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

#[test]
fn values_are_read_as_the_library_takes_them() {
    for (lock, typed, same) in [
        ("redis-py", "timeout=10", "lock.ttl=10s"),
        ("redis-py", "timeout=0.5", "lock.ttl=500ms"),
        ("redis-py", "timeout=None", "lock.ttl=none"),
        ("redis-py", "blocking_timeout=None", "lock.ttl=none"),
        ("redis-py", "blocking_timeout=3", "lock.try_for=3s"),
        ("laravel", "seconds=0", "lock.lease=24h"),
        ("laravel-schedule", "withoutOverlapping=10", "lock.without_overlapping=10m"),
        ("redisson", "leaseTime=-1", "lock.watchdog_timeout=30s"),
        ("redisson", "lockWatchdogTimeout=10_000", "lock.watchdog_timeout=10s"),
        ("leaderlatch", "sessionTimeoutMs=30000", "lock.session_timeout=30s"),
        ("leaderlatch", "version=5.4.0", "lock.version=v5.4"),
        ("shedlock", "lockAtMostFor=PT1M30S", "lock.lock_at_most_for=90s"),
        ("shedlock", "lockAtMostFor=P1D", "lock.lock_at_most_for=24h"),
        ("shedlock", "usingDbTime=true", "lock.clock=server"),
        ("redlock-rb", "redis_timeout=0.02", "lock.timeout=20ms"),
        ("symfony/lock", "ttl=30", "lock.ttl=30s"),
        ("mariadb", "wait_timeout=600", "backend.version=mariadb-10.11 backend.wait_timeout=10m"),
        ("GET_LOCK", "version=10.11.3", "backend.version=mariadb-10.11.3"),
        ("GET_LOCK", "version=10.11.19-MariaDB", "backend.version=mariadb-10.11"),
        ("GET_LOCK", "version=mysql-8.4", "backend.version=mysql-9"),
        ("redis-py", "version=7.2.4", "backend.version=redis-7.2"),
        ("redis-py", "version=8.0", "backend.version=redis-7.2"),
        ("etcd", "version=v3.5.12", "backend.version=etcd-3.4"),
        ("etcd", "version=etcd-3.5", "backend.version=etcd-3.6"),
        ("etcd", "version=etcd-3.7", "backend.version=etcd-3.6"),
        ("etcd", "ttl=10 on_lost=stops", "lock.ttl=10s lock.on_lost=stops"),
        ("etcd", "WithTTL=0 DialKeepAliveTime=5s", "lock.ttl=60s lock.dial_keep_alive_time=10s"),
        (
            "consul",
            "LockDelay=0.0s TTL=30s Checks=[]",
            "lock.lock_delay=15s lock.ttl=30s lock.health_check=false",
        ),
        ("redis-py", "blocking_timeout=-1", "lock.try_for=0s"),
        ("redis-py", "timeout=timedelta(minutes=1.5)", "lock.ttl=90s"),
        (
            "redisson",
            "waitTime=-1 lockWatchdogTimeout=10000L",
            "lock.try_for=0s lock.watchdog_timeout=10s",
        ),
        ("redisson", "leaseTime=10,TimeUnit.SECONDS", "lock.lease=10s"),
        ("curator", "sessionTimeoutMs=20*1000", "lock.session_timeout=20s"),
        ("shedlock", "lockAtMostFor=Duration.ofMinutes(2)", "lock.lock_at_most_for=2m"),
        ("stackexchange.redis", "expiry=00:00:20", "lock.ttl=20s"),
        ("github.com/go-redsync/redsync/v4", "WithExpiry=9*time.Second", "lock.ttl=9s"),
        ("redsync", "WithExpiry=time.Minute/2", "lock.ttl=30s"),
        ("set-nx", "ttl=20s", "lock.ttl=20s"),
        (
            "python-redis-lock",
            "auto_renewal=True expire=100",
            "lock.ttl=100s lock.extend_every=67s lock.replace_ttl=true",
        ),
        ("leaderlatch", "version=v5.4", "lock.version=v5.4"),
        ("redis-py", "timeout=400d", "lock.ttl=9600h"),
    ] {
        let scenario = |settings: &str| {
            let question = asked(lock, &settings.split(' ').collect::<Vec<_>>());
            question.unwrap_or_else(|error| panic!("{lock} {settings}: {error}")).scenario
        };
        assert_eq!(scenario(typed), scenario(same), "{lock} {typed}");
    }
}

#[test]
fn a_setting_that_would_do_nothing_or_cannot_be_read_is_refused_by_its_own_words() {
    for (lock, typed, reason) in [
        ("redis-py", "shop.stock=5", "the check decides `shop.stock` itself"),
        ("redis-py", "random_faults.max=10", "the check decides `random_faults` itself"),
        ("redis-py", "duration=10m", "the check decides `duration` itself"),
        ("redis-py", "clients=1", "only with 2 clients or more"),
        ("redis-py", "work=9999h", "up to 400 days"),
        ("redis-py", "work=2", "write work=2s or work=2ms"),
        ("redis-py", "lock.tll=2s", "tll"),
        ("redis-py", "timeout=10,work=2s", "one --set for each"),
        ("redis-py", "timeout=-1", "Redis refuses"),
        ("redis-py", "timeout=5+5", "lock.ttl"),
        ("redis-py", "timeout=timedelta(5)", "lock.ttl"),
        ("mariadb", "timeout=-1", "answers NULL"),
        ("redisson", "version=3.11.2", "only Redisson 4.7.0"),
        ("curator", "maxClientCnxns=60", "does not model"),
        ("curator", "maxSessionTimeout=3000", "shorter than the shortest session, 4s"),
        ("redis-py", "down-after-milliseconds=5000", "no effect on the backend `redis`"),
        ("leaderlatch", "version=5.3", "only Apache Curator 5.4, 5.4.0, 5.5,"),
        ("redsync", "WithExpiry=8", "write WithExpiry=8s"),
        ("python-redis-lock", "auto_renewal=true", "needs a lease"),
        ("shedlock", "usingDbTime=maybe", "takes these values: false, true"),
    ] {
        let refused = asked(lock, &[typed]).unwrap_err().to_string();
        assert!(
            refused.starts_with(&format!("`{typed}`: ")) && refused.contains(reason),
            "{refused}"
        );
    }
    let refused =
        asked("dynamodb", &["holdLockOnServiceUnavailable=true"]).unwrap_err().to_string();
    assert!(refused.contains("a lease that it has not renewed"), "{refused}");
}

#[test]
fn servers_have_the_names_that_people_use() {
    let servers = |lock, on| {
        Question::typed(lock, on, &[])
            .map(|it| {
                (it.scenario.version().map(|it| it.as_str()), it.scenario.backend.unwrap().as_str())
            })
            .ok()
    };
    for (lock, on) in [("mariadb", None), ("GET_LOCK", Some("MariaDB")), ("GET_LOCK@mariadb", None)]
    {
        assert_eq!(servers(lock, on), Some((Some("mariadb-10.11"), "mysql")));
    }
    for lock in ["shedlock@postgres", "quartz@postgresql", "laravel@mariadb"] {
        assert_eq!(servers(lock, None), Some((None, "rows")), "{lock}");
    }
    assert_eq!(servers("client-go@postgres", None), None);
}

#[test]
fn every_name_that_a_check_prints_is_accepted() {
    use crate::search::lost_lock;
    use crate::{Assumed, known_locks, questions};
    for question in every(5, known_locks().iter().flat_map(questions)) {
        let name =
            format!("{}@{}", question.name(), question.scenario.backend.as_ref().unwrap().as_str());
        let again = |setting: String| {
            Question::typed(&name, None, &[setting])
                .unwrap_or_else(|why| panic!("{name}: {why}"))
                .scenario
        };
        for version in question.scenario.backend.iter().flat_map(Backend::versions) {
            for printed in [version.as_str(), version.product()] {
                assert_eq!(
                    again(format!("backend.version={printed}")).version(),
                    Some(version),
                    "{printed}"
                );
            }
        }
        let keys =
            Row::list(|keys| question.scenario.lock.clone().keys(keys, &mut Default::default()));
        let is_option = |key| {
            question.lock.iter().any(|it| {
                it.options
                    .keys()
                    .chain(&it.fixed)
                    .any(|it| fencepost_faults::toml::same_name(key, [&**it]).is_some())
            })
        };
        for Row { name: key, value, .. } in keys
            .into_iter()
            .filter(|it| !["lease", "version"].contains(&it.name) && !is_option(it.name))
        {
            value.into_iter().for_each(|value| drop(again(format!("{key}={value}"))));
        }
    }
    Recipe::list().iter().for_each(|it| drop(asked(it.as_str(), &[]).unwrap()));
    let cases = fencepost_subject::cases::all()
        .into_iter()
        .skip(1)
        .chain(lost_lock::ROWS)
        .map(|it| it.name);
    for name in
        cases.chain(["holder-*", "master-*", "server-*", "outages", "long-delays", "partition"])
    {
        assert_ne!(format!("{name}=never").parse::<Assumed>().unwrap(), Assumed::default());
    }
    assert_eq!(
        "pause=PT4S,partition=29.8 s,clock=10 min".parse::<Assumed>().unwrap(),
        "pause=4s,cut=29800ms,clock=600s".parse().unwrap()
    );
}

#[test]
fn locks_of_other_servers_are_not_taken_for_known_ones() {
    for (name, nearest) in [("sp_getapplock", "pg_advisory_lock"), ("hazelcast", "zookeeper")] {
        let refused = asked(name, &[]).unwrap_err().to_string();
        assert!(refused.contains("is not modelled") && refused.contains(nearest), "{refused}");
    }
    for name in ["GET_LOCK", "get_lock", "GET_LOCK()", "MySQL", "mariadb"] {
        assert_eq!(asked(name, &[]).unwrap().name(), "GET_LOCK");
    }
    assert_eq!(asked("getLock", &[]).unwrap().name(), "redisson");
    assert_eq!(asked("pg_advisory_lock", &[]).unwrap().name(), "pg-advisory");
    let on_one = Question::about("redlock-rb", Backend::named("redis").as_ref(), &[]).unwrap();
    assert_eq!(on_one.scenario.backend.unwrap().server_names().len(), 1);
}

#[test]
fn valkey_is_one_server_of_that_product() {
    let typed = Question::typed("redisson@Valkey", None, &[]).unwrap().scenario;
    assert_eq!(
        typed,
        Question::typed("redisson@redis", None, &["version=valkey-9".to_owned()]).unwrap().scenario
    );
}

#[test]
fn a_plain_client_or_a_managed_service_is_refused_with_the_nearest_model() {
    for (typed, nearest) in [
        ("RedisTemplate", "check set-nx"),
        ("set_if_absent@sentinel", "check set-nx"),
        ("redis-rs", "check set-nx"),
        ("redisson@ElastiCache", "`@sentinel --set"),
        ("redis-py@memorydb", "aof-always"),
        ("upstash", "`@sentinel`"),
        ("redisson@kubernetes", "`@sentinel`"),
        ("lock4j", "check redisson"),
        ("JdbcLockRegistry", "check lease-row"),
        ("InterProcessSemaphoreMutex", "maxLeases=1"),
        ("github.com/go-zookeeper/zk", "check zookeeper"),
        ("rueidislock", "check set-nx-renewed"),
        ("celery_once", "check set-nx-plain-del"),
        ("redbeat", "check redis-py"),
        ("tooz", "check redis-py"),
    ] {
        let error = Question::typed(typed, None, &[]).err().unwrap().to_string();
        assert!(error.contains(nearest), "{typed}: {error}");
    }
}

#[test]
fn a_suggested_command_gets_the_users_servers_only_if_its_lock_runs_on_them() {
    let advice = |typed| Question::typed(typed, None, &[]).err().unwrap().to_string();
    let suggested = |typed| {
        let advice = advice(typed);
        let commands = advice.split('`').filter_map(|it| it.strip_prefix("fencepost check "));
        Vec::from_iter(commands.map(str::to_owned))
    };
    assert_eq!(suggested("lock4j@zookeeper"), ["set-nx", "redisson", "curator@zookeeper"]);
    assert_eq!(
        suggested("lock4j@sentinel"),
        ["set-nx@redis-sentinel", "redisson@redis-sentinel", "curator"]
    );
    assert_eq!(
        suggested("InterProcessSemaphoreMutex@zookeeper"),
        ["curator-semaphore@zookeeper --set maxLeases=1"]
    );
    assert_eq!(advice("sidekiq-unique-jobs@sentinel"), advice("sidekiq-unique-jobs"));
    assert_eq!(advice("elasticache@redis"), advice("elasticache"));
}
