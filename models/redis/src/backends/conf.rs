//! The settings of `redis.conf` in the `[backend]` section.

use fencepost_faults::toml::{Keys, Maybe, OneOf, RedisSize, Switch, Text, Value};
use fencepost_product::Warning;

use crate::model::SavePoints;
use crate::model::server::AppendFsync::{self, Always, EverySecond, No};
use crate::model::server::{EventClasses, MaxmemoryPolicy, Persistence, RedisSettings};

/// More than a simulated server will ever have.
const MAXMEMORY_MOST: u64 = 1 << 40;
/// The largest number that `redis.conf` accepts. Source: `config.c`, `INT_MAX`.
pub const INT_MAX: u32 = i32::MAX.cast_unsigned();

pub fn redis_conf(keys: &mut Keys<'_, '_>, it: &mut RedisSettings) {
    let persistence = OneOf("persistence mode", &Persistence::ALL);
    let saves = "whether the server keeps an append-only file, and when it syncs the file to disk \
                 (`appendonly`, `appendfsync`)";
    keys.key("persistence", saves, persistence, &mut it.persistence);
    append_only(keys, &mut it.persistence);
    let memory = "how much memory the keys may take (`maxmemory`); 0 means no limit";
    keys.key("maxmemory", memory, RedisSize(0..=MAXMEMORY_MOST), &mut it.maxmemory_bytes);
    let policy = OneOf("eviction policy", &MaxmemoryPolicy::ALL);
    let evicted = "which keys the server evicts when the memory is full (`maxmemory-policy`)";
    keys.key("maxmemory_policy", evicted, policy, &mut it.maxmemory_policy);
    let samples =
        "how many keys the server samples to choose one for eviction (`maxmemory-samples`)";
    keys.key("maxmemory_samples", samples, 1..=INT_MAX, &mut it.maxmemory_samples);
    // Source: `server.h`, `CONFIG_MIN_HZ` and `CONFIG_MAX_HZ`.
    let hz = "how many times a second the server runs its background tasks, such as expiring keys \
              (`hz`)";
    keys.key("hz", hz, 1..=500, &mut it.hz);
    let events = Text {
        says: "letters of `Ag$lshzxeKEtmdn`, as in redis.conf",
        read: read_events,
        write: |events: &EventClasses| Some(events.letters()),
    };
    let published = "which keyspace events the server publishes (`notify-keyspace-events`)";
    keys.key("notify_keyspace_events", published, events, &mut it.notify_keyspace_events);
    let timeout =
        "after how many seconds the server disconnects an idle client (`timeout`); 0 means never";
    keys.key("timeout_s", timeout, 0..=INT_MAX, &mut it.timeout_s);
    let debug = "whether the server accepts `DEBUG` (`enable-debug-command`)";
    keys.key("enable_debug_command", debug, Switch, &mut it.enable_debug_command);
}

/// Reads the two keys that `redis.conf` has in place of `persistence`.
fn append_only(keys: &mut Keys<'_, '_>, it: &mut Persistence) {
    const POLICIES: [(&str, AppendFsync); 3] =
        [("always", Always), ("everysec", EverySecond), ("no", No)];
    let is_on = keys.unlisted("appendonly", Switch);
    let policy = keys.unlisted("appendfsync", OneOf("fsync policy", &POLICIES));
    match (is_on, policy) {
        (Some(true), _) => *it = Persistence::Aof(policy.unwrap_or(it.appendfsync())),
        // Redis's sample file has a policy beside `appendonly no`.
        (Some(false), _) => *it = Persistence::None,
        (None, Some(_)) => keys.refuse("appendfsync", "has no effect without `appendonly`"),
        (None, None) => return,
    }
    keys.refuse("persistence", "sets the same as `appendonly` and `appendfsync`");
}

pub fn save_key(keys: &mut Keys<'_, '_>, it: &mut Option<SavePoints>) {
    let points = Text {
        says: "pairs of seconds and changes, as in redis.conf",
        read: read_save,
        write: |points: &SavePoints| Some(points.to_string()),
    };
    let meaning = "when the server saves a snapshot (`save`); without this key, as a default \
                   `redis-server` does if it has a `version` or the stock, and otherwise never";
    keys.key("save", meaning, Maybe(points), it);
}

fn read_save(value: &Value<'_>) -> Option<SavePoints> {
    let points = SavePoints::parse(value.text()?);
    if points.is_none() {
        let help = "accepted: pairs of seconds (1 or more) and changes, such as \"3600 1 300 100\", \
                    or \"\" for none";
        let message = format!("`{}` is no list of save points", value.key());
        value.problem(message, "expected pairs of whole numbers", Some(help.to_owned()));
    }
    points
}

fn read_events(value: &Value<'_>) -> Option<EventClasses> {
    let classes = EventClasses::parse(value.text()?);
    if classes.is_none() {
        let help = "accepted: letters of \"Ag$lshzxeKEtmdn\", as in redis.conf, such as \"Ex\" for \
                    keys that expire";
        let message = format!("`{}` has an unknown letter", value.key());
        value.problem(message, "expected classes of events", Some(help.to_owned()));
    }
    classes
}

/// Returns a description of each setting that has no effect without another one.
pub fn misplaced(it: &RedisSettings) -> Vec<Warning> {
    let (none, defaults) = (it.maxmemory_bytes == 0, RedisSettings::default());
    let mut misplaced = Vec::new();
    if none && it.maxmemory_policy != defaults.maxmemory_policy {
        misplaced.push(Warning::new("maxmemory_policy", "has no effect without `maxmemory`"));
    }
    if none && it.maxmemory_samples != defaults.maxmemory_samples {
        misplaced.push(Warning::new("maxmemory_samples", "has no effect without `maxmemory`"));
    }
    let (own, usual) = (&it.replication, &defaults.replication);
    if own.min_replicas_to_write == 0 && own.min_replicas_max_lag_s != usual.min_replicas_max_lag_s
    {
        let why = "has no effect without `min_replicas_to_write`";
        misplaced.push(Warning::new("min_replicas_max_lag_s", why));
    }
    misplaced
}

/// Returns whether the server has data on disk after a restart.
pub fn has_disk(it: &RedisSettings) -> bool {
    it.persistence != Persistence::None
}
