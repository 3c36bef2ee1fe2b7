//! What fencepost promises for a test of your own sale.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicU64, Ordering};

use fencepost::own::zookeeper::CreateMode;
use fencepost::prelude::*;
use flash_sale::reserve;
use redis::AsyncCommands;

const TICKETS: usize = 10;
const TIMEOUT: Duration = Duration::from_millis(500);
const SECOND: Duration = Duration::from_secs(1);

type Orders = Vec<i64>;
type Connect = fn(&Node) -> own::redis::ConnectionManager;

const ONE: Connect = |node| node.redis_manager("redis", TIMEOUT);

async fn books(node: Node) -> own::Result {
    let sold = node.transaction("count", |orders: &mut Orders| orders.len()).await?;
    assert!(sold <= TICKETS, "{sold} orders");
    Ok(())
}

fn without_clients(servers: Scenario, connect: Connect) -> Scenario {
    servers
        .with_database(Orders::new())
        .with_setup(async move |node: Node| Ok(connect(&node).set("tickets", TICKETS).await?))
        .with_check("books", books)
}

async fn buy(node: Node, connect: Connect) -> own::Result {
    if let ticket @ 1.. = reserve(&mut connect(&node)).await? {
        node.transaction("insert", move |orders: &mut Orders| orders.push(ticket)).await?;
    }
    Ok(())
}

fn sale(servers: Scenario, connect: Connect) -> Scenario {
    without_clients(servers, connect).with_clients(3, async move |node| buy(node, connect).await)
}

fn on_one_redis() -> Scenario {
    sale(Scenario::redis(), ONE)
}

fn on_sentinel() -> Scenario {
    sale(Scenario::sentinel(), |node| node.redis_sentinel(TIMEOUT))
}

#[track_caller]
fn fails_with(text: &str, test: impl FnOnce()) -> String {
    let panic = catch_unwind(AssertUnwindSafe(test)).expect_err("the test has passed");
    let message = panic.downcast::<String>().map(|it| *it).unwrap_or_default();
    assert!(message.contains(text), "{message}");
    message
}

#[track_caller]
fn is_no_pass(sale: Scenario, text: &str) {
    fails_with(text, || sale.sweep(0..1).must_never("books"));
}

#[test]
fn a_restart_of_one_redis_goes_back_to_its_snapshot() {
    let sale = on_one_redis().with_faults([Fault::restart(Who::Master)]);
    insta::assert_snapshot!(sale.sweep(0..1).must_find("books").shrunk_to(1).story());
}

#[test]
fn a_fault_without_a_moment_finds_the_write_that_no_replica_has() {
    let sale = on_sentinel().with_faults([Fault::power_loss(Who::Master)]);
    sale.sweep(0..1).must_find("books");
}

#[test]
fn a_cluster_loses_a_deduction() {
    let cluster = Scenario::sentinel().but(|s| s.backend = Backend::named("cluster"));
    let loss = Fault::power_loss(Who::Master).at(When::UnreplicatedDeduction);
    let sale = sale(cluster, |node| node.redis_cluster(TIMEOUT)).with_faults([loss]);
    assert!(sale.run(0).unwrap().verdict.first("books".into()).is_some());
}

#[test]
fn a_request_can_use_each_of_the_servers_of_redlock() {
    let sale = Scenario::redlock().with_database(Orders::new()).with_check("books", books);
    let sale = sale.with_clients(3, async |node: Node| {
        let ticket = node.host().random(|it| it.range(1..=TICKETS as u64)) as i64;
        let mut grants = 0;
        for server in node.servers() {
            let is_set = node.redis_manager(server, TIMEOUT).set_nx(ticket, node.name()).await;
            grants += usize::from(is_set.unwrap_or(false));
        }
        if grants > node.servers().count() / 2 {
            node.transaction("insert", move |orders: &mut Orders| orders.push(ticket)).await?;
        }
        Ok(())
    });
    let restart = |name| Fault::restart(Who::Node(name)).after(SECOND / 5);
    sale.clone().with_faults([restart("redis-1")]).sweep(0..1).must_never("books");
    let majority = ["redis-1", "redis-2", "redis-3"].map(restart);
    sale.with_faults(majority).sweep(0..3).must_find("books");
}

fn on_zookeeper(checks_version: bool) -> Scenario {
    let session = |node: &Node| node.zookeeper(4 * SECOND);
    Scenario::zookeeper()
        .with_database(Orders::new())
        .with_setup(async move |node: Node| {
            session(&node).create("/tickets", TICKETS.to_string(), CreateMode::PERSISTENT).await?;
            Ok(())
        })
        .with_clients(3, async move |node: Node| {
            let (data, stat) = session(&node).get_data("/tickets", false).await?;
            if let ticket @ 1.. = str::from_utf8(&data)?.parse::<i64>()? {
                let version = checks_version.then_some(stat.version);
                session(&node).set_data("/tickets", (ticket - 1).to_string(), version).await?;
                node.transaction("insert", move |orders: &mut Orders| orders.push(ticket)).await?;
            }
            Ok(())
        })
        .with_check("books", books)
}

#[test]
fn zookeeper_needs_the_version_of_the_stock() {
    insta::assert_snapshot!(
        on_zookeeper(false).sweep(0..5).must_find("books").shrunk_to(0).story()
    );
    on_zookeeper(true).with_faults([Fault::restart(Who::Master)]).sweep(0..1).must_never("books");
}

/// The job cancels one order, and repeats its refund until it gets a reply.
#[test]
fn a_sweep_loses_the_reply_to_each_kind_of_request() {
    async fn refund(node: &Node) -> own::Result {
        let session = node.zookeeper(4 * SECOND);
        let (data, stat) = session.get_data("/tickets", false).await?;
        let left = str::from_utf8(&data)?.parse::<i64>()?;
        session.set_data("/tickets", (left + 1).to_string(), Some(stat.version)).await?;
        Ok(())
    }
    const FIRST: i64 = TICKETS as i64;
    let sale = on_zookeeper(true).with_clients(1, async |node: Node| {
        let cancel = |orders: &mut Orders| {
            let place = orders.iter().position(|it| *it == FIRST)?;
            Some(orders.remove(place))
        };
        if node.transaction("cancel", cancel).await?.is_some() {
            while refund(&node).await.is_err() {
                node.host().sleep(SECOND / 10).await;
            }
        }
        Ok(())
    });
    let found = sale.sweep(0..2).must_find("books");
    assert!(found.scenario.random_faults.is_none(), "no drawn fault has met that reply");
}

#[test]
fn a_search_tries_the_messages_of_the_requests() {
    let found = on_sentinel().search(Faults::all()).must_find("books");
    assert_eq!(found.scenario.faults.len(), 1);
}

#[test]
fn a_search_passes_a_sale_that_the_database_guards() {
    let sale = without_clients(Scenario::redis(), ONE).with_clients(2, async |node: Node| {
        let insert = |orders: &mut Orders| orders.resize(TICKETS.min(orders.len() + 1), 0);
        if reserve(&mut ONE(&node)).await? > 0 {
            node.transaction("insert", insert).await?;
        }
        Ok(())
    });
    sale.search(Faults::everyday()).must_never("books");
}

#[test]
fn a_failure_has_a_page_a_diagram_and_a_file_that_fails_again() {
    let sale = on_one_redis().with_faults([Fault::restart(Who::Master)]);
    let message = fails_with("FENCEPOST_SEED=0 ", || sale.clone().sweep(0..1).must_never("books"));
    let path = |label| {
        let line = message.lines().find_map(|it| it.strip_prefix(label)).expect(label);
        std::path::Path::new(line.split(" (read it").next().unwrap())
    };
    for extension in ["html", "svg", "md"] {
        let text = std::fs::read_to_string(path("look at: ").with_extension(extension)).unwrap();
        assert!(text.contains("insert"), "{extension}");
    }
    let file = std::fs::read_to_string(path("smallest: ")).unwrap();
    let smallest = on_one_redis().read_toml("smallest", &file).unwrap();
    assert!(smallest.run(smallest.seed).unwrap().verdict.first("books".into()).is_some());
}

#[test]
fn a_few_seeds_without_faults_are_too_few_for_a_race() {
    let sweep = on_one_redis().with_faults([]).sweep(0..2);
    let check = |it: &Outcome| if it.run.seed < 5 { Ok(()) } else { Err("a race".to_owned()) };
    fails_with("seed 5", || sweep.must_hold("no race", check));
}

#[test]
fn a_job_whose_requests_all_fail_is_no_pass() {
    let sale = on_one_redis()
        .with_clients(2, async |node: Node| Ok(ONE(&node).sadd("tickets", 1).await?));
    is_no_pass(
        sale.with_faults([]),
        "no request of client-4 to client-5 succeeded. The first error: \"WRONGTYPE",
    );
}

#[test]
fn a_database_that_never_changes_is_no_pass() {
    let sale = on_one_redis().with_setup(async |node: Node| Ok(ONE(&node).del("tickets").await?));
    is_no_pass(sale.with_faults([]), "no request changed the database");
}

#[test]
fn one_client_is_no_pass() {
    let sale =
        without_clients(Scenario::redis(), ONE).with_clients(1, async |node| buy(node, ONE).await);
    is_no_pass(sale.with_faults([]), "only one client made requests");
}

#[test]
fn a_fault_after_the_sale_is_no_pass() {
    let pause = Fault::pause(Who::Master).after(3 * SECOND).lasting(SECOND);
    is_no_pass(on_one_redis().with_faults([pause]), "the database did not change after");
}

#[test]
fn a_promotion_after_the_sale_is_no_pass() {
    is_no_pass(on_sentinel().with_faults([Fault::failover()]), "Give the shop more stock");
}

#[test]
fn the_story_of_a_lock_has_the_request_that_the_pause_has_met() {
    let sale = without_clients(Scenario::redis(), ONE).with_clients(3, async |node: Node| {
        let mut set = redis::cmd("SET");
        set.arg("lock").arg(node.name()).arg("NX").arg("PX").arg(3000);
        if set.query_async(&mut ONE(&node)).await? {
            let sold = node.transaction("count", |orders: &mut Orders| orders.len()).await?;
            if sold < TICKETS {
                node.transaction("insert", move |orders: &mut Orders| orders.push(sold as i64))
                    .await?;
            }
            let () = ONE(&node).del("lock").await?;
        }
        Ok(())
    });
    let sale = sale.with_faults([Fault::pause(Who::Holder).lasting(4 * SECOND)]);
    insta::assert_snapshot!(sale.sweep(0..2).must_find("books").shrunk_to(1).story());
}

#[test]
fn a_job_that_a_fault_ends_for_ever_is_no_pass() {
    let sale = on_one_redis().with_clients(1, async |node: Node| match node.host().incarnation() {
        0 => Ok(()),
        _ => Err("no configuration".into()),
    });
    let restart = Fault::restart(Who::Node("client-4")).nth(3);
    is_no_pass(sale.with_faults([restart]), "The first error: no configuration");
}

#[test]
fn a_violation_of_the_built_in_shop_is_refused() {
    fails_with("with_check", || on_one_redis().sweep(0..1).must_never(ViolationKind::Oversell));
}

#[test]
fn an_error_of_the_setup_fails_the_test() {
    is_no_pass(on_one_redis().with_setup(async |_| Err("no schema".into())), "no schema");
}

#[test]
fn a_panic_of_a_request_fails_the_test() {
    is_no_pass(on_one_redis().with_clients(1, async |_| panic!("no price")), "no price");
}

#[test]
fn a_command_that_the_model_lacks_fails_the_test() {
    let sale = on_one_redis().with_clients(1, async |node: Node| {
        _ = redis::cmd("PFADD").arg("visitors").arg(1).exec_async(&mut ONE(&node)).await;
        Ok(())
    });
    is_no_pass(sale, "PFADD");
}

#[test]
fn a_timer_of_tokio_names_the_flag() {
    let sale = on_one_redis().with_clients(1, async |_| {
        tokio::time::sleep(SECOND).await;
        Ok(())
    });
    is_no_pass(sale, "RUSTFLAGS=\"--cfg madsim\" cargo test");
}

#[test]
fn runs_that_differ_name_the_usual_causes() {
    static ORDER_ID: AtomicU64 = AtomicU64::new(0);
    let sale = on_one_redis().with_clients(1, async |node: Node| {
        Ok(ONE(&node).set("last", ORDER_ID.fetch_add(1, Ordering::Relaxed)).await?)
    });
    is_no_pass(sale.with_faults([]), "a `static`");
}

/// A sweep begins with two runs of its first seed. Only the run after them has a ticket too many.
#[test]
fn a_failure_that_does_not_replay_is_not_blamed_on_its_seed() {
    static RUNS: AtomicU64 = AtomicU64::new(0);
    let sale = on_one_redis().with_setup(async |node: Node| {
        let surplus = usize::from(RUNS.fetch_add(1, Ordering::Relaxed) == 2);
        Ok(ONE(&node).set("tickets", TICKETS + surplus).await?)
    });
    is_no_pass(sale.with_faults([]), "cannot be replayed");
}

#[test]
fn random_faults_that_pass_are_aimed_at_a_write_that_no_replica_has() {
    let found = on_sentinel().under(&[FaultKind::PowerLoss], 1).sweep(0..2).must_find("books");
    let file = found.scenario.to_toml();
    assert!(found.scenario.random_faults.is_none(), "{file}");
    assert!(file.contains("unreplicated-deduction"), "{file}");
}

#[test]
fn the_guide_shows_the_first_mistake() {
    let (_, section) =
        include_str!("../../../docs/rust.md").split_once("\n## Your own sale\n").unwrap();
    let block = section.split("```rust\n").nth(1).unwrap().split("```").next().unwrap();
    let files = concat!(include_str!("../src/lib.rs"), include_str!("mistakes/failover.rs"));
    for part in block.split("\n\n").filter(|it| !it.starts_with("use ")) {
        assert!(files.contains(part), "{part}");
    }
}

/// The clients connect at once, and then buy one after the other. So only a stale read can sell the ticket twice.
#[test]
fn a_story_says_that_a_read_of_zookeeper_is_stale() {
    let session = |node: &Node| node.zookeeper(4 * SECOND);
    let cut = Fault::partition_between([Who::Node("zk-1")], ["zk-2", "zk-3"].map(Who::Node));
    let sale = Scenario::zookeeper()
        .with_database(Orders::new())
        .with_setup(async move |node: Node| {
            session(&node).create("/tickets", "1", CreateMode::PERSISTENT).await?;
            Ok(())
        })
        .with_clients(2, async move |node: Node| {
            session(&node).get_data("/tickets", false).await?;
            node.host()
                .sleep(if node.name() == "client-1" { SECOND / 4 } else { SECOND / 2 })
                .await;
            if session(&node).get_data("/tickets", false).await?.0 == "1" {
                node.transaction("insert", |orders: &mut Orders| orders.push(1)).await?;
                session(&node).set_data("/tickets", "0", None).await?;
            }
            Ok(())
        })
        .with_check("books", async |node: Node| {
            assert!(node.transaction("count", |orders: &mut Orders| orders.len()).await? < 2);
            Ok(())
        })
        .with_faults([cut.at(When::Start).after(SECOND * 42 / 10).lasting(SECOND)]);
    let story = sale.sweep(0..30).must_find("books").story();
    assert!(story.contains("This read is stale: zk-1 answers from its own copy"), "{story}");
}

#[test]
fn a_pause_that_meets_nothing_has_no_waking() {
    let sale = on_one_redis().with_clients(1, async |node: Node| {
        node.host().sleep(5 * SECOND).await;
        Ok(())
    });
    let pause = Fault::pause(Who::Node("client-4")).at(When::Start).after(2 * SECOND);
    let sale = sale.with_faults([pause.lasting(SECOND)]);
    let text = report::explain(&sale, &sale.run(0).unwrap());
    insta::assert_snapshot!(text);
}

#[test]
fn a_story_says_how_much_longer_slow_messages_take() {
    let delay = Fault::delay(Who::Node("store"), 2 * SECOND).at(When::Start).lasting(5 * SECOND);
    let sale = on_one_redis().with_faults([delay]);
    let text = report::explain(&sale, &sale.run(0).unwrap());
    assert!(text.contains("take 2 s longer"), "{text}");
}
