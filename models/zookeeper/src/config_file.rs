//! The names of `zoo.cfg`. Source: `QuorumPeerConfig.java`, `parseProperties`; the Administrator's Guide.

use fencepost_product::{Config, ConfigFile, ConfigKey as Key};

pub const CONFIG: Config = Config { keys: KEYS, has_key, name_of, read };

/// The tick of a file without `tickTime`. A scenario has the 2 s of `zoo_sample.cfg` instead. Source:
/// `ZooKeeperServer.java`, `DEFAULT_TICK_TIME`.
const DEFAULT_TICK_MS: &str = "3000";

const KEYS: &[Key] = &[
    Key::in_milliseconds("tickTime", "tick"),
    Key::new("initLimit", "init_limit"),
    Key::new("syncLimit", "sync_limit"),
    Key::in_milliseconds("minSessionTimeout", "min_session_timeout"),
    Key::in_milliseconds("maxSessionTimeout", "max_session_timeout"),
    Key::new("servers", "servers"),
];

/// The other keys, up to their first dot.
const OTHERS: &str = "4lw admin audit authProvider autopurge clientPort clientPortAddress clientPortListenBacklog \
    cnxTimeout commitLogCount connectToLearnerMasterLimit dataDir dataLogDir digest dynamicConfigFile electionAlg \
    electionPortBindRetry extendedTypesEnabled forceSync fsync globalOutstandingLimit group jute jvm leaderServes \
    localSessionsEnabled localSessionsUpgradingEnabled maxClientCnxns maxCnxns metricsProvider multiAddress observer \
    observerMasterPort oraclePath peerType portUnification preAllocSize quorum quorumListenOnAllIPs readonlymode \
    reconfigEnabled requireClientAuthScheme secureClientPort secureClientPortAddress server serverCnxnFactory skipACL \
    snapCount snapshot snapSizeLimitInKb ssl sslQuorum standaloneEnabled syncEnabled tcpKeepAlive weight znode";

fn has_key(name: &str) -> bool {
    let first = name.split('.').next().unwrap_or(name);
    OTHERS.split(' ').any(|it| it.eq_ignore_ascii_case(first))
}

/// Splits a line of a Java properties file.
fn split(line: &str) -> (String, String) {
    const SEPARATORS: [char; 4] = ['=', ':', ' ', '\t'];
    let (name, value) = line.split_once(SEPARATORS).unwrap_or((line, ""));
    (name.to_owned(), value.trim_start_matches(SEPARATORS).to_owned())
}

fn name_of(line: &str) -> String {
    split(line).0
}

fn read(lines: &[&str]) -> ConfigFile {
    let default_tick = ("tickTime".to_owned(), DEFAULT_TICK_MS.to_owned());
    let pairs = [default_tick].into_iter().chain(lines.iter().map(|line| split(line)));
    // An observer does not vote, so it stays among the keys without a model.
    let (voters, mut all): (Vec<_>, Vec<_>) =
        pairs.partition(|it| it.0.starts_with("server.") && !it.1.contains(":observer"));
    // That value asks for the default.
    all.retain(|it| !it.0.ends_with("SessionTimeout") || it.1 != "-1");
    // Without a list of servers, the server runs alone.
    if !voters.is_empty() || all.iter().all(|it| it.0 != "dynamicConfigFile") {
        all.push(("servers".to_owned(), voters.len().max(1).to_string()));
    }
    ConfigFile { settings: all, masters: Vec::new() }
}
