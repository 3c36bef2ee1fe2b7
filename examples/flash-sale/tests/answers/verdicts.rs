use std::sync::atomic::{AtomicU32, Ordering};

use fencepost::prelude::*;
use flash_sale::reserve;
use redis::AsyncCommands;

use crate::*;

#[test]
fn the_master_of_a_fault_is_the_server_of_its_message() {
    let victim = |nth| {
        let loss = Fault::power_loss(Who::Master).at(When::BeforeReplication).nth(nth);
        let outcome = bundles().with_faults([loss]).run(0).unwrap();
        outcome.run.faults[0].fault.action.nodes()[0].to_owned()
    };
    // The first write is that of a console, although its request goes on with a game.
    assert_eq!(victim(1), "redis-3");
    assert!((2..5).any(|nth| victim(nth) == "redis-2"));
}

#[test]
fn a_fault_before_the_replication_meets_the_write_of_each_key() {
    let loss = Fault::power_loss(Who::Master).at(When::BeforeReplication);
    bundles().with_faults([loss]).sweep(0..2).must_find("books");
}

#[test]
fn a_fault_without_a_moment_meets_the_master_of_each_key() {
    for who in [Who::Master, Who::Node("redis-2")] {
        bundles().with_faults([Fault::power_loss(who)]).sweep(0..2).must_find("books");
    }
}

#[test]
fn random_faults_that_pass_are_aimed_at_the_messages() {
    let sale = reservations(5, 1).under(&[FaultKind::Crash], 1);
    assert!((0..2).all(|seed| sale.run(seed).unwrap().verdict.violations.is_empty()));
    let found = sale.sweep(0..2).must_find("books");
    assert!(found.scenario.random_faults.is_none() && found.scenario.duration < 60 * SECOND);
}

/// Where a check counts its own runs.
#[derive(Clone, Copy, PartialEq)]
enum Counts {
    Nowhere,
    InRedis,
    InDatabase,
}

const ALL_COUNTS: [Counts; 3] = [Counts::Nowhere, Counts::InRedis, Counts::InDatabase];

/// A worker that restarts waits for this time before it goes on with the queue.
fn queue(rest: Duration, counts: Counts) -> Scenario {
    let sale = shop(5).with_database(Orders::new());
    sale.with_clients(2, async |node: Node| {
        Ok(flash_sale::reserve_and_queue(&mut redis(&node)).await?)
    })
    .with_clients(1, async move |node: Node| {
        let now = node.host().wall().as_nanos();
        let () = redis(&node).set_nx(format!("start:{}", node.host().incarnation()), now).await?;
        let restart: Option<u64> = redis(&node).get("start:1").await?;
        if restart.is_none_or(|it| Duration::from_nanos(now - it) >= rest)
            && let Some(ticket) = redis(&node).lindex("queue", -1).await?
        {
            insert(&node, ticket).await?;
            let () = redis(&node).lrem("queue", 1, ticket).await?;
        }
        Ok(())
    })
    .with_check("delivered", async move |node: Node| {
        if counts == Counts::InRedis {
            let () = redis(&node).incr("checks", 1).await?;
        } else if counts == Counts::InDatabase {
            insert(&node, -1).await?;
        }
        let in_redis: Option<usize> = redis(&node).get("checks").await?;
        let rows = node.transaction("count", |orders: &mut Orders| orders.len()).await?;
        // A check that has seen an earlier write of its own would fail in the same place.
        assert_eq!(rows + in_redis.unwrap_or(0), 5 + usize::from(counts != Counts::Nowhere));
        Ok(())
    })
    .with_faults([Fault::restart(Who::Node("client-3")).at(When::Acquired).nth(2)])
}

#[test]
fn a_worker_that_recovers_after_minutes_passes() {
    for counts in ALL_COUNTS {
        queue(300 * SECOND, counts).sweep(0..1).must_never("delivered");
    }
}

#[test]
fn a_worker_that_never_recovers_fails_in_a_short_run() {
    for counts in ALL_COUNTS {
        let found = queue(Duration::MAX, counts).sweep(0..1).must_find("delivered");
        assert!(found.outcome.run.history.end().elapsed() < 30 * SECOND);
    }
}

#[test]
fn a_failure_that_stays_needs_no_second_run() {
    static SETUPS: AtomicU32 = AtomicU32::new(0);
    let sale = queue(Duration::MAX, Counts::Nowhere).with_setup(async |_| {
        SETUPS.fetch_add(1, Ordering::Relaxed);
        Ok(())
    });
    assert_eq!(sale.run(0).unwrap().verdict.violations.len(), 1);
    assert_eq!(SETUPS.load(Ordering::Relaxed), 1);
}

#[test]
fn the_history_of_a_failure_that_stays_ends_with_its_first_checks() {
    let history = queue(Duration::MAX, Counts::Nowhere).run(0).unwrap().run.history;
    let last = history.records().last().unwrap();
    assert!(format!("{:?}", history.note_of(last)).contains("test-ends"));
    assert_eq!(history.end(), last.at);
    assert!(history.notes().all(|it| it.1.at <= last.at));
    assert!(history.messages().iter().all(|it| history.sent_at(it) <= last.at));
    let delivered = history.records().iter().filter(|it| it.event.name() == "delivered");
    assert_eq!(delivered.count() as u64, history.delivered());
}

#[test]
fn a_long_run_begins_with_the_whole_short_one() {
    let sale = with_books(shop(1), usize::MAX).with_clients(2, async |node: Node| {
        node.host().sleep(SECOND).await;
        insert(&node, 0).await
    });
    let sale = sale
        .with_faults([Fault::pause(Who::Node("client-1")).at(When::Start).lasting(40 * SECOND)]);
    let times = |sale: Scenario| {
        let history = sale.run(0).unwrap().run.history;
        let times = history.records().iter().map(|it| it.at.elapsed());
        Vec::from_iter(times.take_while(|it| *it < 44 * SECOND))
    };
    assert!(times(sale.clone()) == times(sale.but(|s| s.duration = 70 * SECOND)));
}

#[test]
fn a_reservation_of_a_quarter_of_an_hour_expires() {
    let sale = reservations(5, 900);
    sale.clone().with_faults([Fault::restart(Who::Holder)]).sweep(0..1).must_find("books");
    sale.search(Faults::everyday()).must_find("books");
}

#[test]
fn a_stock_of_thousands_sells_out() {
    let sale = with_books(shop(2_001), 2_000).with_clients(2, async |node: Node| {
        match reserve(&mut redis(&node)).await? {
            0 => Ok(()),
            ticket => insert(&node, ticket).await,
        }
    });
    sale.with_faults([]).sweep(0..1).must_find("books");
}

/// No short run sells out, and the crash of the first seed hits no server.
#[test]
fn a_stock_of_thousands_also_sells_out_after_a_crash_of_its_server() {
    let sale = with_books(Scenario::redis(), 2_000)
        .with_setup(async |node: Node| Ok(redis(&node).set("tickets", 2_000).await?))
        .with_clients(2, async |node: Node| match reserve(&mut redis(&node)).await? {
            0 => Ok(()),
            ticket => insert(&node, ticket).await,
        })
        .under(&[FaultKind::Crash], 1);
    let hits_server = |seed: &u64| sale.plan(*seed).iter().any(|it| it.action.nodes() == ["redis"]);
    let first = (0..).find(|seed| !hits_server(seed)).unwrap();
    let found = sale.clone().sweep(first..first + 10).must_find("books");
    assert!(found.scenario.duration > sale.duration);
}

#[test]
fn a_sale_without_an_end_passes() {
    let sale = shop(1).with_database(0_u64).with_check("books", async |_| Ok(()));
    let sale = sale.with_clients(2, async |node: Node| {
        Ok(node.transaction("count", |visits: &mut u64| *visits += 1).await?)
    });
    sale.with_faults([]).sweep(0..1).must_never("books");
}

#[test]
fn the_call_for_other_servers_names_the_right_one() {
    let sale = with_books(Scenario::sentinel(), 1)
        .with_clients(2, async |node: Node| Ok(node.redis_cluster(TIMEOUT).incr("a", 1).await?));
    let message = message_of(|| sale.sweep(0..1).must_never("books"));
    assert!(message.contains("call `redis_sentinel` for these servers"), "{message}");
}

#[test]
fn the_sentinels_rest_while_a_long_sale_waits() {
    let sale = with_books(Scenario::sentinel(), 0)
        .with_clients(2, async |node: Node| Ok(node.redis_sentinel(TIMEOUT).ping().await?))
        .but(|s| s.duration = 1_000 * SECOND);
    for seed in 0..3 {
        let history = sale.run(seed).unwrap().run.history;
        // Sentinels that are awake send and get 70 messages a second.
        assert!(history.end().elapsed() > 900 * SECOND);
        assert!(history.delivered() < 15_000, "{}", history.delivered());
    }
}
