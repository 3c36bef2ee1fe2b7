//! The same kind of test with other clients. Each has a failure and a pass.

mod books;

use std::env::var;
use std::error::Error;
use std::time::Duration;

use books::{ORDERS, check_books, client, fill_stock, record_order};
use fencepost_test::Gate;
use tokio::time::sleep;

type Outcome<T = ()> = Result<T, Box<dyn Error>>;

const WORK: Duration = Duration::from_millis(100);

async fn until_sold_out(order: impl AsyncFn() -> Outcome<bool>) -> Outcome {
    loop {
        match order().await {
            Ok(true) => _ = record_order(),
            Ok(false) => return Ok(()),
            Err(error) => println!("{error}"),
        }
        sleep(WORK).await;
    }
}

/// One kind of fault keeps these tests short.
fn gate(work: fn() -> Outcome, fault: &str) -> Gate<'static> {
    Gate::new(work).option("--copies", 2).option("--faults", fault)
}

fn with_books(gate: Gate<'static>) -> Gate<'static> {
    gate.option("--with", ORDERS).setup(fill_stock).verify(check_books)
}

#[track_caller]
fn must_fail_with(gate: Gate<'_>, words: &str) {
    let failure = gate.must_fail();
    assert!(failure.story().contains(words), "{failure}");
}

#[tokio::main]
async fn with_deadpool() -> Outcome {
    let config = deadpool_redis::Config::from_url(var("REDIS_URL")?);
    let pool = config.create_pool(Some(deadpool_redis::Runtime::Tokio1))?;
    until_sold_out(async || Ok(tokio_shop::buy_unfenced(&mut pool.get().await?).await?)).await
}

#[test]
fn deadpool_survives_a_crash() {
    with_books(gate(with_deadpool, "holder-killed")).must_hold();
}

#[test]
fn deadpool_oversells_after_a_long_pause() {
    must_fail_with(with_books(gate(with_deadpool, "pause")), "loses-data");
}

#[tokio::main(flavor = "current_thread")]
async fn on_one_thread() -> Outcome {
    until_sold_out(async || {
        let mut redis = client().get_multiplexed_async_connection().await?;
        Ok(tokio_shop::buy_unfenced(&mut redis).await?)
    })
    .await
}

/// On this runtime, a pause of 1 s makes the write of the last item time out, although it takes effect.
#[test]
fn one_thread_survives_everyday_faults() {
    with_books(Gate::new(on_one_thread).option("--assume", "everyday")).must_hold();
}

#[tokio::main]
async fn with_rslock() -> Outcome {
    until_sold_out(async || {
        let manager = rslock::LockManager::new(vec![var("REDIS_URL")?]);
        let mut redis = client().get_multiplexed_async_connection().await?;
        let lock = manager.lock("lock:stock", Duration::from_secs(10)).await?;
        let has_sold = tokio_shop::sell(&mut redis).await;
        manager.unlock(&lock).await;
        Ok(has_sold?)
    })
    .await
}

#[test]
fn rslock_survives_a_crash() {
    with_books(gate(with_rslock, "holder-killed")).must_hold();
}

#[test]
fn rslock_oversells_after_a_long_pause() {
    must_fail_with(with_books(gate(with_rslock, "pause")), "loses-data");
}

#[tokio::main]
async fn with_zookeeper() -> Outcome {
    use zookeeper_client::{Acls, Client, CreateMode, LockPrefix};
    let zookeeper = Client::connect(&var("ZOOKEEPER")?).await?;
    zookeeper.mkdir("/locks", &CreateMode::Persistent.with_acls(Acls::anyone_all())).await?;
    for _ in 0..30 {
        let prefix = LockPrefix::new_curator("/locks", "lock-")?;
        let _guard = zookeeper.lock(prefix, b"", Acls::anyone_all()).await?;
        // ZooKeeper does not show who takes itself for the holder.
        println!("fencepost: acquired");
        sleep(WORK).await;
        println!("fencepost: released");
    }
    Ok(())
}

#[test]
fn zookeeper_survives_a_crash() {
    gate(with_zookeeper, "crash").option("--on", "zookeeper").must_hold();
}

#[test]
fn zookeeper_has_two_holders_after_a_long_pause() {
    must_fail_with(gate(with_zookeeper, "pause").option("--on", "zookeeper"), "overlaps");
}

async fn postgres() -> Outcome<tokio_postgres::Client> {
    let (client, connection) =
        tokio_postgres::connect(&var("DATABASE_URL")?, tokio_postgres::NoTls).await?;
    tokio::spawn(connection);
    Ok(client)
}

#[tokio::main]
async fn create_table() -> Outcome {
    Ok(postgres()
        .await?
        .batch_execute("CREATE TABLE stock AS SELECT 30 items, 0 sold, 0::bigint token")
        .await?)
}

#[tokio::main]
async fn check_table() -> Outcome {
    let row = postgres().await?.query_one("SELECT items + sold FROM stock", &[]).await?;
    assert_eq!(row.get::<_, i32>(0), 30);
    Ok(())
}

#[tokio::main]
async fn with_postgres(read: &str) -> Outcome {
    let mut client = postgres().await?;
    loop {
        let order = client.transaction().await?;
        let left: i32 = order.query_one(read, &[]).await?.get(0);
        if left == 0 {
            return Ok(());
        }
        sleep(WORK).await;
        order.execute("UPDATE stock SET items = $1, sold = sold + 1", &[&(left - 1)]).await?;
        order.commit().await?;
    }
}

fn on_postgres(work: fn() -> Outcome) -> Gate<'static> {
    gate(work, "holder-killed").option("--with", "postgres").setup(create_table).verify(check_table)
}

#[test]
fn postgres_with_a_row_lock_survives_a_crash() {
    on_postgres(|| with_postgres("SELECT items FROM stock FOR UPDATE")).must_hold();
}

#[test]
fn postgres_without_a_lock_oversells() {
    must_fail_with(on_postgres(|| with_postgres("SELECT items FROM stock")), "took no lock");
}

/// The lock is in Redis. PostgreSQL refuses the write of a holder that another one has overtaken.
#[tokio::main]
async fn with_token() -> Outcome {
    const READ: &str = "UPDATE stock SET token = (random() * 1e18)::bigint RETURNING items, token";
    const WRITE: &str = "UPDATE stock SET items = $1, sold = sold + 1 WHERE token = $2";
    let sell = async || -> Outcome<bool> {
        let database = postgres().await?;
        let row = database.query_one(READ, &[]).await?;
        let (left, token): (i32, i64) = (row.get(0), row.get(1));
        sleep(WORK).await;
        if left > 0 {
            database.execute(WRITE, &[&(left - 1), &token]).await?;
        }
        Ok(left > 0)
    };
    let order = async || -> Outcome<bool> {
        let manager = rslock::LockManager::new(vec![var("REDIS_URL")?]);
        let lock = manager.lock("lock:stock", Duration::from_secs(10)).await?;
        let is_left = sell().await;
        manager.unlock(&lock).await;
        is_left
    };
    while order().await.unwrap_or(true) {
        sleep(WORK).await;
    }
    Ok(())
}

#[test]
fn a_token_of_the_database_survives_the_default_faults() {
    let gate = Gate::new(with_token).option("--copies", 2).option("--with", "postgres");
    gate.setup(create_table).verify(check_table).must_hold();
}

#[test]
#[should_panic = "not judged"]
fn one_copy_alone_is_no_pass() {
    let alone = Gate::new(with_deadpool).option("--copies", 1).option("--assume", "everyday");
    with_books(alone).must_hold();
}

#[test]
#[should_panic = "The work panicked"]
fn a_panic_in_a_thread_of_the_work_is_no_pass() {
    let work = || {
        std::thread::spawn(|| panic!("the user's own check"));
        with_deadpool()
    };
    with_books(gate(work, "none")).must_hold();
}

#[test]
#[should_panic = "cannot tell right data from wrong data"]
fn a_verify_that_reads_nothing_is_no_pass() {
    gate(with_deadpool, "none")
        .option("--with", ORDERS)
        .setup(fill_stock)
        .verify(|| ())
        .must_hold();
}

#[test]
#[should_panic = "cannot tell right data from wrong data"]
fn a_verify_that_always_fails_has_found_no_bug() {
    let verify = || redis::cmd("GET").arg("no-such-key").query::<u32>(&mut client()).map(drop);
    gate(with_deadpool, "none")
        .option("--with", ORDERS)
        .setup(fill_stock)
        .verify(verify)
        .must_fail();
}
