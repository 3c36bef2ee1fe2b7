//! The fault target `master`.

use fencepost::scenario::Scenario;

use super::{input, json, with_file};

/// The nodes that the faults of a scenario hit.
fn hit(backend: &str, recipe: &str, faults: &[&str]) -> Vec<String> {
    let text = format!(
        "title = 'x'\nduration = '50s'\nbackend = {{ {backend} }}\nlock.recipe = '{recipe}'\n\
         shop = {{ stock = 1000, buyers = 1, work = '1s' }}\nfaults = [{{ {} }}]",
        faults.join(" }, { ")
    );
    let run = Scenario::from_toml("x.toml", &text).expect("a scenario").run(0).expect("runs").run;
    let began = run.faults.iter().filter(|one| one.began_at.is_some());
    began.map(|one| one.fault.action.nodes().join(" ")).collect()
}

const DIES: &str = "kind = 'crash', node = 'master', at = '12s'";
const LATER: &str = "kind = 'slow-disk', node = 'master', by = '1ms', at = '45s'";

#[test]
fn it_is_the_server_with_the_lock_and_then_the_one_that_has_replaced_it() {
    let cases = [
        ("kind = 'redis'", "set-nx", ["redis", "redis"]),
        ("kind = 'sentinel', replicas = 1, down_after = '2s'", "set-nx", ["redis-1", "redis-2"]),
        ("kind = 'cluster', node_timeout = '5s'", "set-nx", ["redis-2", "redis-5"]),
        ("kind = 'zk'", "curator", ["zk-3", "zk-2"]),
    ];
    for (backend, recipe, servers) in cases {
        assert_eq!(hit(backend, recipe, &[DIES, LATER]), servers, "{backend}");
    }
    let promote = "kind = 'failover', node = 'postgres-2', at = '13s'";
    let servers = hit("kind = 'postgres', replicas = 1", "pg-advisory", &[DIES, promote, LATER]);
    assert_eq!(servers, ["postgres-1", "postgres-2", "postgres-2"]);
}

#[test]
fn a_failover_of_other_slots_leaves_it_as_it_is() {
    let other = "kind = 'crash', node = 'redis-1', at = '12s'";
    let cut = "kind = 'partition', between = ['master'], and = ['buyer-1'], at = '45s'";
    // The buyer is gone, so that no later grant shows the master.
    let gone = "kind = 'crash', node = 'buyer-1', at = '11s'";
    let servers = hit("kind = 'cluster', node_timeout = '5s'", "set-nx", &[gone, other, cut]);
    assert_eq!(servers[2], "redis-2 buyer-1");
}

#[test]
fn independent_servers_have_no_master() {
    let set = r#"faults=[{kind="crash",node="master",at="1s"}]"#;
    let command = format!("run FILE --set shop.fencing=off --set {set} --format json");
    let run = json(&with_file(&command, &input("no-token")));
    assert_eq!(run["level"], "not-judged");
    assert!(run["warnings"][0].as_str().unwrap().starts_with("faults: `master`: no single server"));
}

#[test]
fn its_death_during_a_long_task_gives_two_holders() {
    let run = json(&with_file("run FILE --format json", &input("master-dies")));
    assert_eq!([&run["faults"][0]["target"], &run["level"]], ["redis-2", "loses-data"]);
    assert_eq!(run["as_expected"], true);
}
