//! The table of what differs between the releases of Redis and Valkey. No other code compares releases.

use super::Release;

/// Makes the enum and its table from one row for each feature: its releases, its text and its source.
macro_rules! features {
    ($($feature:ident: $($release:ident)|+, $text:literal, $source:literal;)+) => {
        /// A behaviour that Redis 7.0.15 does not have, and that some later release has.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        #[non_exhaustive]
        pub enum Feature {
            $(#[doc = $text] $feature,)+
        }

        impl Feature {
            /// All rows of the table.
            pub const ALL: &'static [Self] = &[$(Self::$feature),+];

            /// Returns the description, in Markdown.
            pub const fn text(self) -> &'static str {
                match self { $(Self::$feature => $text,)+ }
            }

            /// Returns the source code or the server that shows the feature, in Markdown.
            pub const fn source(self) -> &'static str {
                match self { $(Self::$feature => $source,)+ }
            }
        }

        impl Release {
            /// Returns whether this release has a feature.
            pub const fn has(self, feature: Feature) -> bool {
                match feature { $(Feature::$feature => matches!(self, $(Self::$release)|+),)+ }
            }
        }
    };
}

features! {
    SetIfEqual: Redis84 | Valkey8 | Valkey9,
        "`SET … IFEQ` sets a key only if it has a given value.",
        "Valkey 9.1.2, `t_string.c`, `setGenericCommand`; replies of Valkey 8.1.1 and Redis 8.6.2";
    SetIfNotEqual: Redis84,
        "`SET … IFNE` sets a key unless it has a given value.",
        "replies of Redis 8.6.2";
    Delex: Redis84,
        "`DELEX` deletes a key, with the condition `IFEQ` or `IFNE`.",
        "replies of Redis 8.6.2";
    Delifeq: Valkey9,
        "`DELIFEQ` deletes a key only if it has a given value.",
        "Valkey 9.1.2, `t_string.c`, `delifeqCommand`";
    WaitAof: Redis72 | Redis82 | Redis84 | Valkey8 | Valkey9,
        "`WAITAOF` waits until the master or its replicas have a client's writes on disk.",
        "Redis 7.2.6, `replication.c`, `waitaofCommand`";
    WaitsForOwnWrites: Redis72 | Redis82 | Redis84 | Valkey8 | Valkey9,
        "`WAIT` waits for the client's last write, not for all writes before its last command.",
        "Redis 7.2.6, `server.c`, `call`";
    SyncsByMilliseconds: Redis82 | Redis84 | Valkey8 | Valkey9,
        "`appendfsync everysec` syncs 1,000 ms after the last sync, not when a new second begins.",
        "Redis 8.0.6 and Valkey 8.1.1, `aof.c`, `flushAppendOnlyFile`";
    ClientSetInfo: Redis72 | Redis82 | Redis84 | Valkey8 | Valkey9,
        "`CLIENT SETINFO` takes the name and the version of a client library.",
        "replies of Redis 7.2.11";
    CreatesIdleConsumers: Redis72 | Redis82 | Redis84 | Valkey8 | Valkey9,
        "A read or a claim creates its consumer even if it gets no entry, and `XINFO` tells when a consumer last got one.",
        "Redis 7.2.6, `t_stream.c`, `xreadCommand`, `xclaimCommand`, `xinfoCommand`";
    RepeatsBlockedCommands: Redis72 | Redis82 | Redis84 | Valkey8 | Valkey9,
        "A blocked command runs again when its key changes. So `XREADGROUP` on a deleted stream ends with `NOGROUP`.",
        "replies of Redis 7.2.11";
    ScriptsCallBlockingCommands: Redis72 | Redis82 | Redis84 | Valkey8 | Valkey9,
        "A script may call `BRPOP` and the like, which then do not wait.",
        "replies of Redis 7.2.11";
    ScriptsReadWithBlock: Redis82 | Redis84 | Valkey8 | Valkey9,
        "A script may call `XREAD` and `XREADGROUP` with `BLOCK`, which then do not wait.",
        "replies of Redis 8.6.2 and Valkey 9.1.0";
    NamesValkey: Valkey8 | Valkey9,
        "`HELLO` and `INFO` name Valkey, and `redis_version` is 7.2.4.",
        "replies of Valkey 8.1.1 and 9.1.0";
    CountsReportsAtOnce: Valkey8 | Valkey9,
        "A master of a cluster counts the failure reports as soon as it finds a node silent.",
        "Valkey 8.1.1, `cluster_legacy.c`, `clusterCron`";
    ElectsInTurn: Valkey8 | Valkey9,
        "Replicas with the same data, and those of several failed masters, stand for election in turn.",
        "Valkey 8.1.1, `cluster_legacy.c`, `clusterGetReplicaRank`, `clusterGetFailedPrimaryRank`";
    ElectsAgainSooner: Valkey8 | Valkey9,
        "A replica forgets an election that is over, and a master votes again without a pause.",
        "Valkey 8.1.1, `cluster_legacy.c`, `clusterProcessPacket`, `clusterSendFailoverAuthIfNeeded`";
    ElectsAtOnce: Valkey9,
        "The best replica stands for election at once. The delay of the others shrinks with the node timeout.",
        "Valkey 9.1.2, `cluster_legacy.c`, `clusterHandleReplicaFailover`, `markNodeAsFailing`";
}
