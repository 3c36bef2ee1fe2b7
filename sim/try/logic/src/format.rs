//! How a saved plan writes times, and the types of other crates. Each name here is a promise to saved plans.

use std::time::Duration;

use fencepost_product::protocol::RequestForm;
use fencepost_product::{Act, Need, Row, Target, Then};
use fencepost_search::{Facts, Phase, State, Sum, table};
use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::lease::Expiry;

/// The clock of a run can count several times as far.
const LONGEST_TIME: Duration = Duration::from_secs(30 * 365 * 24 * 3600);

/// Declares a module for `#[serde(with)]` that writes a type as another one.
macro_rules! written_as {
    ($module:ident, $real:ty, $file:ty, $write:expr, $read:expr) => {
        pub mod $module {
            use super::*;

            pub fn serialize<S: Serializer>(it: &$real, out: S) -> Result<S::Ok, S::Error> {
                let write: fn(&$real) -> $file = $write;
                write(it).serialize(out)
            }

            pub fn deserialize<'d, D: Deserializer<'d>>(input: D) -> Result<$real, D::Error> {
                let read: fn($file) -> Result<$real, String> = $read;
                read(<$file>::deserialize(input)?).map_err(D::Error::custom)
            }
        }
    };
}

fn write_time(time: &Duration) -> String {
    fencepost_faults::show(*time.min(&LONGEST_TIME))
}

fn read_time(text: String) -> Result<Duration, String> {
    match fencepost_faults::toml::parse_duration(&text) {
        Ok(time) if time <= LONGEST_TIME => Ok(time),
        Ok(_) => Err(format!("`{text}`: accepted are up to 30 years")),
        Err(why) => Err(format!("`{text}`: {why}")),
    }
}

written_as!(time, Duration, String, write_time, read_time);
written_as!(
    optional_time,
    Option<Duration>,
    Option<String>,
    |it| it.as_ref().map(write_time),
    |it| { it.map(read_time).transpose() }
);
written_as!(
    expiry,
    Expiry,
    String,
    |it| match it {
        Expiry::After(lease) => write_time(lease),
        Expiry::Never => "never".to_owned(),
        Expiry::Unknown => "unknown".to_owned(),
    },
    |text| match text.as_str() {
        "never" => Ok(Expiry::Never),
        "unknown" => Ok(Expiry::Unknown),
        _ => read_time(text).map(Expiry::After),
    }
);

#[derive(Serialize, Deserialize)]
#[serde(remote = "Phase", rename_all = "kebab-case")]
pub enum PhaseName {
    Start,
    BeforeSending,
    Sent,
    Coming,
    Done,
    Working,
}

#[derive(Serialize, Deserialize)]
#[serde(remote = "State", rename_all = "kebab-case")]
pub enum StateName {
    Idle,
    Waiting,
    Holding,
    Releasing,
    Dead,
}

#[derive(Serialize, Deserialize)]
#[serde(remote = "RequestForm", rename_all = "kebab-case")]
enum FormName {
    SetNew,
    Script(usize),
    Queue,
}

#[derive(Serialize, Deserialize)]
struct Form(#[serde(with = "FormName")] RequestForm);

written_as!(optional_form, Option<RequestForm>, Option<Form>, |it| it.map(Form), |it| Ok(
    it.map(|it| it.0)
));

#[derive(Serialize, Deserialize)]
#[serde(remote = "Sum", deny_unknown_fields)]
pub struct SumKeys {
    #[serde(with = "time")]
    clock: Duration,
    #[serde(with = "time")]
    pause: Duration,
    #[serde(with = "time")]
    late: Duration,
    #[serde(skip)]
    cut: Duration,
}

#[derive(Serialize, Deserialize)]
#[serde(remote = "Act", rename_all = "kebab-case")]
enum ActName {
    Nothing,
    Pause,
    Cut,
    CutFromServers,
    CutWithClient,
    SlowMessage,
    LateWrite,
    ClockAhead,
    ClockBehind,
    WasAhead,
    WasBehind,
    Kill,
    PowerLoss,
    Reset,
    Failover,
    Lag,
    SlowDisk,
}

#[derive(Serialize, Deserialize)]
#[serde(remote = "Target", rename_all = "kebab-case")]
enum TargetName {
    Client,
    Waiter,
    Rivals,
    Master,
    OwnServer,
    Follower,
    Followers,
    Quorum,
    AllServers,
}

const SEQUELS: [(Then, &str); 5] = [
    (Then::ClientKilled, "client-killed"),
    (Then::LeaderKilled, "leader-killed"),
    (Then::MasterDiesAtGrant, "master-dies-at-grant"),
    (Then::MasterRestarts, "master-restarts"),
    (Then::ClientPauses, "client-pauses"),
];

const NEEDS: [(Need, &str); 8] = [
    (Need::Lease, "lease"),
    (Need::Renewal, "renewal"),
    (Need::Replicas, "replicas"),
    (Need::Quorum, "quorum"),
    (Need::IndependentServers, "independent-servers"),
    (Need::Successor, "successor"),
    (Need::Stock, "stock"),
    (Need::Fencing, "fencing"),
];

fn names<T: PartialEq>(known: &[(T, &str)], values: &[T]) -> Vec<String> {
    let name = |value: &T| {
        known.iter().find(|(other, _)| *other == *value).map(|&(_, name)| name.to_owned())
    };
    values.iter().filter_map(name).collect()
}

/// A row says what it does, so a plan outlasts the order and the words of the table.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct RowKeys {
    name: String,
    #[serde(with = "ActName")]
    act: Act,
    #[serde(with = "TargetName")]
    target: Target,
    #[serde(default)]
    then: Vec<String>,
    #[serde(default)]
    needs: Vec<String>,
}

/// The rest of the row comes from the most similar row of that name, or the first of equal ones.
fn read_row(keys: RowKeys) -> Result<Row, String> {
    let has_sequels = |row: &&Row| names(&SEQUELS, row.then) == keys.then;
    let has_needs = |row: &&Row| names(&NEEDS, row.needs) == keys.needs;
    let all = || table::ROWS.iter().chain(&table::ONLY_BY_NAME).chain([&table::SPLIT_BRAIN]);
    let named = all().rev().filter(|it| it.name == keys.name);
    let nearest = named.max_by_key(|it| {
        (it.act == keys.act, has_sequels(it), it.target == keys.target, has_needs(it))
    });
    let unknown = |what: &str| format!("no fault of fencepost has {what}");
    let nearest = nearest.ok_or_else(|| unknown(&format!("the name `{}`", keys.name)))?;
    let then = table::ROWS.iter().find(has_sequels).ok_or_else(|| unknown("this `then`"))?.then;
    let needs = all().find(has_needs).ok_or_else(|| unknown("these `needs`"))?.needs;
    Ok(Row { act: keys.act, target: keys.target, then, needs, ..*nearest })
}

written_as!(
    row,
    Row,
    RowKeys,
    |it| RowKeys {
        name: it.name.to_owned(),
        act: it.act,
        target: it.target,
        then: names(&SEQUELS, it.then),
        needs: names(&NEEDS, it.needs),
    },
    read_row
);

/// A plan file has the keys of a row without its empty lists.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Effect {
    #[serde(with = "ActName")]
    act: Act,
    #[serde(with = "TargetName")]
    target: Target,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    then: Vec<String>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    needs: Vec<String>,
}

impl Effect {
    pub fn of(row: &Row) -> Self {
        Self {
            act: row.act,
            target: row.target,
            then: names(&SEQUELS, row.then),
            needs: names(&NEEDS, row.needs),
        }
    }

    pub fn row(self, name: String) -> Result<Row, String> {
        let Self { act, target, then, needs } = self;
        read_row(RowKeys { name, act, target, then, needs })
    }
}

/// A key that only older plans have. It takes any value, and says whether the plan had one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Retired(pub bool);

impl<'d> Deserialize<'d> for Retired {
    fn deserialize<D: serde::Deserializer<'d>>(input: D) -> Result<Self, D::Error> {
        Option::<serde::de::IgnoredAny>::deserialize(input).map(|it| Self(it.is_some()))
    }
}

/// A plan file leaves such a value out.
pub fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

/// The facts that the scheduler reads.
#[derive(Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct FactKeys {
    has: Vec<String>,
    servers: Vec<String>,
    watchers: Vec<String>,
    shard: Vec<String>,
    has_leader: bool,
    failover_target: Option<String>,
    #[serde(with = "optional_time")]
    replaces_after: Option<Duration>,
    is_role: bool,
    has_sessions: bool,
    #[serde(with = "optional_time")]
    lease: Option<Duration>,
    #[serde(with = "time")]
    round: Duration,
    #[serde(with = "time")]
    stuck_after: Duration,
}

fn read_facts(keys: FactKeys) -> Result<Facts, String> {
    let need = |name: &String| match NEEDS.iter().find(|(_, known)| *known == name) {
        Some((need, _)) => Ok(*need),
        None => Err(format!("`{name}`: accepted are {}", NEEDS.map(|(_, known)| known).join(", "))),
    };
    Ok(Facts {
        has: keys.has.iter().map(need).collect::<Result<_, _>>()?,
        servers: keys.servers,
        watchers: keys.watchers,
        shard: keys.shard,
        // The runner follows the leader, so the name of its note does not matter here.
        leader_event: keys.has_leader.then_some(""),
        failover_target: keys.failover_target,
        replaces_after: keys.replaces_after,
        is_role: keys.is_role,
        has_sessions: keys.has_sessions,
        lease: keys.lease,
        round: keys.round,
        stuck_after: keys.stuck_after,
        ..Facts::default()
    })
}

written_as!(
    facts,
    Facts,
    FactKeys,
    |it| FactKeys {
        has: names(&NEEDS, &it.has),
        servers: it.servers.clone(),
        watchers: it.watchers.clone(),
        shard: it.shard.clone(),
        has_leader: it.leader_event.is_some(),
        failover_target: it.failover_target.clone(),
        replaces_after: it.replaces_after,
        is_role: it.is_role,
        has_sessions: it.has_sessions,
        lease: it.lease,
        round: it.round,
        stuck_after: it.stuck_after,
    },
    read_facts
);
