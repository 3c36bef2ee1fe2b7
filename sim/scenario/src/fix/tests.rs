use super::*;
use crate::setting::read_with;

const ON_ZOOKEEPER: &str = "backend.kind = 'zookeeper'\nlock.recipe = 'curator'";

/// Adds one Redis to a scenario without a backend.
fn whole(text: &str) -> String {
    let backend = if text.contains("backend") { "" } else { "backend.kind = 'redis'\n" };
    format!("{backend}{text}")
}

fn read(text: &str) -> Scenario {
    Scenario::from_toml("shop.toml", &whole(text)).unwrap()
}

/// Returns the options of each sound fix, the preferred one first.
fn sound(text: &str) -> Vec<String> {
    let fixes = Fix::sound_for(&read(text)).unwrap();
    fixes.iter().map(|(fix, _)| fix.settings().join(" ")).collect()
}

#[test]
fn only_servers_with_consensus_get_the_token_of_the_lock() {
    let of_database = ["shop.token_from=store", "shop.token_from=version"];
    for on in ["redis", "redis-sentinel", "redis-cluster"] {
        for fencing in ["off", "reads-and-writes"] {
            let text = format!(
                "backend.kind = '{on}'\nlock.recipe = 'set-nx'\nshop.fencing = '{fencing}'"
            );
            assert_eq!(sound(&text), of_database, "{text}");
        }
    }
    assert_eq!(sound(ON_ZOOKEEPER)[0], "shop.fencing=strict");
    assert_eq!(
        sound("backend.kind = 'etcd'\nlock.recipe = 'etcd-mutex'")[0],
        "shop.fencing=strict"
    );
    let consul = "backend.kind = 'consul'\nlock.recipe = 'consul-lock'";
    assert_eq!(sound(consul), of_database);
    assert_eq!(sound(&format!("{consul}\nlock.token = 'modify-index'"))[0], "shop.fencing=strict");
    // ZooKeeper's sequence number starts again when the lock's parent is deleted.
    assert_eq!(sound(&format!("{ON_ZOOKEEPER}\nlock.token = 'sequence'")), of_database);
}

#[test]
fn a_fix_has_a_part_for_each_way_to_lose_data() {
    for (shop, guard) in [
        ("lock.recipe = 'set-nx'", "shop.token_from=store "),
        ("lock.recipe = 'set-nx'\nshop.token_from = 'store'", ""),
        (&format!("{ON_ZOOKEEPER}\nshop.fencing = 'reads-and-writes'"), ""),
        (&format!("{ON_ZOOKEEPER}\nshop.fencing = 'writes'"), "shop.fencing=strict "),
        ("lock.recipe = 'none'", "shop.token_from=version "),
        ("lock.recipe = 'conditional-update'", ""),
    ] {
        let fixes = sound(&format!("{shop}\nshop.orders = 'after-stock'"));
        assert_eq!(fixes[0], format!("{guard}shop.orders=with-stock"), "{shop}");
    }
}

#[test]
fn a_shop_that_repeats_its_writes_needs_a_version_column_or_order_ids() {
    let with_retries = |shop: &str| sound(&format!("{shop}\nshop.retries = 1"));
    assert_eq!(
        with_retries("lock.recipe = 'set-nx'"),
        ["shop.token_from=version", "shop.token_from=store shop.order_id=true"]
    );
    assert_eq!(with_retries("lock.recipe = 'conditional-update'"), ["shop.order_id=true"]);
    let has_ids = "lock.recipe = 'set-nx'\nshop.order_id = true";
    assert_eq!(with_retries(has_ids)[0], "shop.token_from=store");
}

#[test]
fn work_that_can_outlast_a_fixed_lease_gets_a_version_column() {
    for (lock, hold, fix) in [
        ("recipe = 'set-nx', ttl = '3s'", "1s..8s", "shop.token_from=version"),
        ("recipe = 'set-nx', ttl = '3s'", "1s..2s", "shop.token_from=store"),
        ("recipe = 'redisson'", "60s", "shop.token_from=store"),
    ] {
        assert_eq!(sound(&format!("lock = {{ {lock} }}\nshop.hold = '{hold}'"))[0], fix, "{lock}");
    }
}

#[test]
fn no_token_is_sound_for_a_stock_in_redis() {
    assert_eq!(
        sound("lock = { recipe = 'set-nx', stock_in = 'redis' }"),
        ["lock.stock_in=redis-and-store shop.reload=when-sold-out"]
    );
}

#[test]
fn readers_get_no_token_with_which_they_would_refuse_each_other() {
    let fixes = sound("lock.recipe = 'redisson-read-write'");
    assert_eq!(fixes, ["shop.token_from=version shop.orders=with-stock"]);
}

#[test]
fn a_job_and_a_stock_in_the_locks_database_have_no_fix_of_the_shop() {
    for text in [
        "lock.recipe = 'shedlock'\njob.every = '1m'",
        "backend.kind = 'postgresql'\nlock = { recipe = 'pg-advisory', stock_in = 'database' }",
    ] {
        assert!(Fix::sound_for(&read(text)).is_err(), "{text}");
    }
}

#[test]
fn a_fix_changes_a_scenario_as_its_options_do() {
    let redis = "lock.recipe = 'set-nx'\nshop.orders = 'after-stock'";
    let postgresql = "backend.kind = 'postgresql'\nlock.recipe = 'pg-advisory'";
    for change in Change::OF_DATABASE.into_iter().chain([Change::from_setting("lock.ttl=7s")]) {
        let text = if change == Change::SharedDatabase { postgresql } else { redis };
        let fix = Fix::from_iter([change]);
        let settings: Vec<_> = fix.settings().iter().map(|it| it.parse().unwrap()).collect();
        let with_options = read_with("shop.toml", &whole(text), &settings).unwrap();
        assert_ne!(with_options, read(text), "{fix:?}");
        assert_eq!(fix.apply(&read(text)).unwrap(), with_options, "{fix:?}");
        assert_eq!(Fix::from_settings(&fix.settings()), fix);
    }
}

#[test]
fn only_a_fix_in_a_database_without_consensus_needs_synchronous_replication() {
    let needs = |text: &str, setting: &str| {
        let fix = Fix::from_settings(&[setting.to_owned()]);
        fix.requirement(&fix.apply(&read(text)).unwrap()).is_some()
    };
    assert!(needs(ON_ZOOKEEPER, "shop.fencing=strict"));
    assert!(needs(
        "backend.kind = 'postgresql'\nlock.recipe = 'pg-advisory'",
        "lock.stock_in=database"
    ));
    assert!(!needs("backend.kind = 'etcd'\nlock.recipe = 'etcd-mutex'", "lock.stock_in=database"));
    assert!(!needs("lock.recipe = 'set-nx'", "lock.ttl=7s"));
}
