//! fencepost tests distributed locks: it runs clients, lock servers and a shop in a deterministic
//! simulation, and injects faults such as process pauses, crashes, network partitions and wrong clocks.
//! It reports when two clients hold the same lock, which breaks mutual exclusion, and whether fencing
//! tokens keep the shop from overselling.
//!
//! This is a whole test:
//!
//! ```
//! use fencepost::prelude::*;
//!
//! let sale = Scenario::redis(); // or sentinel(), redlock(), zookeeper()
//! let found = sale.clone().sweep(0..300).must_find(ViolationKind::Oversell);
//! println!("{}", found.story());
//! sale.with_token(TokenFrom::Store).sweep(0..50).must_never(ViolationKind::Oversell);
//! ```
//!
//! The first assertion says that a shop with a Redis lock sells an item twice under random faults. The second says that
//! a fencing token from the store, the shop's database, prevents that. An assertion that fails panics. It prints the seed, the steps of the
//! failure and the command that replays it, and it writes an HTML page of the run. See [`claim`].
//!
//! The crate `fencepost-test` tests your unchanged tokio code.
//!
//! # Modules
//!
//! | task | module |
//! |---|---|
//! | import the names that a test needs | [`prelude`] |
//! | describe the lock, its servers, the clients and the network, in Rust or TOML | [`scenario`] |
//! | change the settings that decide safety, such as persistence and `WAIT` | [`models`] |
//! | say which faults happen, and when | [`faults`] |
//! | load a scenario that comes with fencepost | [`corpus`] |
//! | assert which violations must or must never occur | [`claim`] |
//! | test **your own lock**, server or store | [`own`] |
//! | ask whether a **lock library** is safe | `check` |
//! | test a **real program** in any language | `trial` |
//! | look up what a verdict means, or add an invariant of your own | [`judge`], [`world`] |
//! | read a run as a timeline, a page for a browser, or a trace | [`report`] |
//! | check that a run repeats exactly | [`determinism`] |
//!
//! The command `fencepost` does the same from a shell: see `fencepost --help`.
//!
//! The features `cli` (the command), `check` and `try` (the modules `check` and `trial`) are on by default. Tests of
//! locks need none of them, and compile sooner with `default-features = false`. `trial` exists only on Linux.
//!
//! # A single run
//!
//! A [`Scenario`] describes what is simulated. A seed decides everything that is random in the run,
//! so the same seed gives the same run, event by event. Time is simulated: a minute takes
//! milliseconds.
//!
//! In this scenario, a buyer takes a lock for ten seconds and reads the stock. Then its process is
//! paused for fifteen seconds. Afterwards it sells an item that another buyer has sold in the
//! meantime:
//!
//! ```
//! use fencepost::prelude::*;
//!
//! let pause = Fault::pause(Who::Holder).at(When::StockSeen).lasting(Duration::from_secs(15));
//! let sale = Scenario::redis().with_lease(Duration::from_secs(10)).with_faults([pause]);
//! let run = sale.run(0)?;
//! assert!(run.oversold() > 0);
//! println!("{}", sale.story(&run));
//! assert_eq!(sale.with_token(TokenFrom::Store).run(0)?.oversold(), 0);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! [`Scenario`]: scenario::Scenario

pub mod claim;

/// The names that a test of a lock needs.
///
/// ```
/// use fencepost::prelude::*;
///
/// let found = Scenario::zookeeper().sweep(0..300).must_find(ViolationKind::Oversell);
/// println!("{}", found.story());
/// ```
pub mod prelude {
    #[doc(no_inline)]
    pub use std::time::Duration;

    #[doc(no_inline)]
    pub use crate::{
        claim::{Claims, Faults, Found, Search, Sweep},
        faults::{Fault, When, Who},
        judge::{Invariant, ViolationKind},
        own::{self, Node, OwnLock, ReleaseOutcome},
        report,
        scenario::{
            Backend, Failure, FaultKind, Fencing, Outcome, Recipe, Reload, Scenario, StockPlace,
            TokenFrom,
        },
    };
}

pub mod scenario {
    #![doc = include_str!("doc/scenario.md")]

    pub use fencepost_core::shop::{Fencing, Reload, StockPlace, TokenFrom};
    pub use fencepost_databases::backends::{mysql::MySql, postgresql::PostgreSql};
    pub use fencepost_databases::recipes::mysql::GetLockSettings;
    pub use fencepost_faults::{FaultKind, RandomFaults};
    pub use fencepost_raft::consul::{backend::Consul, lock::ConsulLockSettings};
    pub use fencepost_raft::etcd::{EtcdLockSettings, backend::Etcd};
    pub use fencepost_redis::backends::{RedisCluster, RedisIndependent, RedisSentinel};
    pub use fencepost_redis::model::server::{
        AppendFsync, Persistence, RedisSettings, ReplicationSettings,
    };
    pub use fencepost_redis::recipes::redisson::RedissonMulti;
    pub use fencepost_scenario::scenario::{
        Backend, Failure, InvalidScenario, NetworkSettings, Outcome, Recipe, Scenario,
        ScenarioError, Shop,
    };
    pub use fencepost_zookeeper::backend::ZooKeeper;
}

pub mod faults {
    #![doc = include_str!("doc/faults.md")]

    pub use fencepost_faults::{Action, Fault, Plan, Start, Trigger, When, Who};
}

pub mod judge {
    #![doc = include_str!("doc/judge.md")]

    pub use fencepost_world::judge::{
        Books, Breach, Invariant, Level, Moment, Verdict, Violation, ViolationKind, Watch,
    };
}

pub mod world {
    #![doc = include_str!("doc/world.md")]

    pub use fencepost_world::{Digest, Latency, Run, RunError, SimTime, World};

    pub mod history {
        #![doc = include_str!("doc/history.md")]

        pub use fencepost_world::history::{Envelope, Event, History, Record, RecordId};
    }
}

pub mod report {
    #![doc = include_str!("doc/report.md")]

    pub use fencepost_report::{TextOptions, explain, perfetto, text, trace, write_text};

    pub mod html {
        #![doc = include_str!("doc/html.md")]

        pub use fencepost_report::html::{Shown, page};
    }
}

pub mod corpus {
    #![doc = include_str!("doc/corpus.md")]

    pub use fencepost_scenario::corpus::{Known, find};
}

pub mod determinism {
    #![doc = include_str!("doc/determinism.md")]

    pub use fencepost_scenario::determinism::{Divergence, NotTheSame, check, compare};
}

pub mod own {
    #![doc = include_str!("doc/own.md")]

    #[doc = include_str!("doc/own_lock.md")]
    pub use fencepost_core::locks::own::OwnLock;
    pub use fencepost_core::message::Message;
    pub use fencepost_core::note::{Name, Note, ReleaseOutcome};
    pub use fencepost_core::process::{Connection, Host, TimedOut};
    pub use fencepost_core::random::Random;
    pub use fencepost_core::time::{Mono, Wall};
    pub use fencepost_core::wire::redis::Reply;
    #[doc = include_str!("doc/own_worker.md")]
    pub use fencepost_scenario::own::worker;
    pub use fencepost_scenario::own::{
        Bytes, NoSuchNode, Node, NotConnected, OwnRecipe, OwnServers, Result, TransactionError,
        recipe,
    };

    pub mod machine {
        #![doc = include_str!("doc/own_machine.md")]

        pub use fencepost_core::machine::{
            Boot, CloseReason, ConnectionId, Context, DiskOperation, DiskToken, Input, Machine,
            NodeId, TimerId,
        };
    }

    #[cfg(feature = "redis")]
    pub mod redis {
        #![doc = include_str!("doc/own_redis.md")]

        pub use fencepost_scenario::own::redis::{Connection, ConnectionManager};
    }

    pub mod zookeeper {
        #![doc = include_str!("doc/own_zookeeper.md")]

        pub use fencepost_scenario::own::zookeeper::{
            Answer, CreateMode, ErrorCode, Event, EventKind, Events, KeeperState, Op, Stat,
            WatchedEvent, ZooKeeper,
        };
    }
}

pub mod models {
    #![doc = include_str!("doc/models.md")]

    /// The settings of the locks in [`Recipe`](crate::scenario::Recipe).
    pub mod locks {
        pub mod curator {
            pub use fencepost_zookeeper::locks::curator::{
                CuratorReadWriteSettings, CuratorSemaphoreSettings, CuratorSettings,
                LeaderLatchSettings, LeaderSelectorSettings, Reaction,
            };
        }
        pub mod jvm {
            pub use fencepost_core::locks::jvm::JvmLockSettings;
        }
        pub mod laravel_schedule {
            pub use fencepost_redis::locks::laravel_schedule::LaravelScheduleSettings;
        }
        pub mod lease_row {
            pub use fencepost_databases::locks::lease_row::LeaseRowSettings;
        }
        pub mod lock_registry {
            pub use fencepost_redis::locks::lock_registry::LockRegistrySettings;
        }
        pub mod postgresql {
            pub use fencepost_databases::locks::postgresql::PgLockSettings;
        }
        pub mod redis {
            pub use fencepost_redis::locks::redis::RedisLockSettings;
            pub mod redis_py {
                pub use fencepost_redis::locks::redis::redis_py::RedisPySettings;
            }
            pub mod set_nx_ifeq {
                pub use fencepost_redis::locks::redis::set_nx_ifeq::IfeqLockSettings;
            }
            pub mod set_nx_renewed {
                pub use fencepost_redis::locks::redis::set_nx_renewed::RenewedLockSettings;
            }
        }
        pub mod redis_semaphore {
            pub use fencepost_redis::locks::redis_semaphore::RedisSemaphoreSettings;
        }
        pub mod redisson {
            pub use fencepost_redis::locks::redisson::RedissonSettings;
            pub mod fair {
                pub use fencepost_redis::locks::redisson::fair::FairLockSettings;
            }
            pub mod spin {
                pub use fencepost_redis::locks::redisson::spin::SpinLockSettings;
            }
        }
        pub mod redlock {
            pub use fencepost_redis::locks::redlock::RedlockSettings;
            pub mod node {
                pub use fencepost_redis::locks::redlock::node::NodeRedlockSettings;
            }
        }
        pub mod rows {
            pub mod dynamodb {
                pub use fencepost_databases::locks::rows::dynamodb::DynamoDbLockSettings;
            }
            pub mod kubernetes {
                pub use fencepost_databases::locks::rows::kubernetes::KubernetesLeaseSettings;
            }
            pub mod quartz {
                pub use fencepost_databases::locks::rows::quartz::QuartzSettings;
            }
            pub mod s3 {
                pub use fencepost_databases::locks::rows::s3::S3LockSettings;
            }
            pub mod solid_queue {
                pub use fencepost_databases::locks::rows::solid_queue::SolidQueueSettings;
            }
        }
        pub mod shedlock {
            pub use fencepost_scenario::recipes::shedlock::ShedLockSettings;
        }
        pub mod zookeeper {
            pub use fencepost_zookeeper::locks::zookeeper::{
                EphemeralNodeSettings, ZooKeeperLockSettings,
            };
        }
    }

    /// The settings of the shop's clients.
    pub mod shop {
        pub use fencepost_core::shop::LockUse;

        pub mod buyer {
            pub use fencepost_core::shop::buyer::{BuyerSettings, LeaseCheck};
        }
    }

    pub mod machine {
        pub use fencepost_core::machine::{Context, Input, Machine, NodeId};
    }
    pub mod message {
        pub use fencepost_core::message::Message;
    }
    pub mod note {
        pub use fencepost_core::note::Note;
    }
    pub mod rows {
        pub use fencepost_databases::rows::RowsSettings;
    }
    pub mod process {
        pub use fencepost_core::process::{Host, Process};
    }
}

#[cfg(feature = "check")]
pub mod check {
    #![doc = include_str!("doc/check.md")]

    pub use fencepost_check::{
        Assumed, Case, Check, CheckError, CheckReport, Margin, NoQuestion, Question,
    };
}

#[cfg(all(feature = "try", target_os = "linux"))]
pub mod trial {
    #![doc = include_str!("doc/trial.md")]

    pub use fencepost_try_runner::{Named as Trouble, Settings, Trial, TrialError, Trials};
}

/// The allocator of the command, which makes the runs of the tests faster.
#[cfg(all(test, feature = "cli", target_os = "linux", not(madsim)))]
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
