//! Laws: what holds of every run. `FENCEPOST_SEEDS=0..100000 cargo test --workspace --test claims laws::` tries more seeds.

use std::time::Duration;

use fencepost::claim::Claims as _;
use fencepost::judge::ViolationKind::{self, Oversell};
use fencepost::scenario::{Backend, Outcome, Recipe, Scenario};
use fencepost_core::note::Note;
use fencepost_core::shop::Fencing;
use fencepost_faults::FaultKind;
use fencepost_redis::locks::redis::RedisLockSettings;
use fencepost_redis::model::server::{AppendFsync, Persistence, RedisSettings};
use fencepost_scale::{every, seeds};
use fencepost_stories::{of_corpus, with_stale_holder};

const FENCING_MODES: [Fencing; 3] = [Fencing::Off, Fencing::Writes, Fencing::ReadsAndWrites];

/// Three buyers who contend for three pieces, on the first backend that the recipe needs.
fn sale(lock: Recipe) -> Scenario {
    Scenario::default().with_faults([]).but(|s| {
        s.title = format!("A sale under {}", lock.as_str());
        s.backend =
            Backend::list().iter().find(|one| lock.is_lock() && lock.fits(Some(one))).cloned();
        s.lock = lock;
        s.shop.stock = 3;
        s.shop.buyers = 3;
        s.duration = Duration::from_secs(5);
    })
}

/// A sale that goes on for a minute or so, in which up to six faults of any kind happen. A Redis has
/// its data on disk.
fn sale_in_bad_times(lock: Recipe) -> Scenario {
    sale(lock).but(|s| {
        s.title.push_str(", in bad times");
        s.duration = Duration::from_secs(60);
        s.shop.stock = 60;
        s.shop.buyer.work = (Duration::from_millis(50), Duration::from_millis(400));
        s.shop.buyer.store_timeout = Duration::from_secs(3);
        if let Recipe::SetNx(lock) | Recipe::SetNxPlainDel(lock) | Recipe::SetnxExpire(lock) =
            &mut s.lock
        {
            lock.ttl = Duration::from_secs(5);
        }
        if let Recipe::Redlock(lock) = &mut s.lock {
            lock.ttl = Duration::from_secs(5);
        }
        // As long as a dead client is in the queue, the others ask without a pause.
        if let Recipe::RedissonFair(fair) = &mut s.lock {
            let brief = Duration::from_secs(5);
            (fair.lock.watchdog_timeout, fair.wait_timeout) = (brief, brief);
        }
        let mut kinds = s.stage().kinds();
        match &mut s.backend {
            Some(Backend::Redis(settings)) => {
                settings.persistence = Persistence::Aof(AppendFsync::EverySecond);
            }
            // Nobody else has a disk that could be slow.
            _ => kinds.retain(|kind| *kind != FaultKind::SlowDisk),
        }
        s.draw_faults(kinds, 6);
    })
}

fn redis_with(persistence: Persistence) -> Backend {
    Backend::Redis(RedisSettings { persistence, ..RedisSettings::default() })
}

#[test]
fn while_nothing_goes_wrong_every_lock_sells_what_there_is_and_no_more() {
    for lock in Recipe::list().iter().filter(|lock| **lock != Recipe::None) {
        // Not everything gives tokens to check.
        for fencing in
            FENCING_MODES.into_iter().filter(|mode| lock.gives_tokens() || *mode == Fencing::Off)
        {
            let scenario = sale(lock.clone()).but(|s| s.shop.fencing = fencing);
            // An assertion would refuse the tokens that begin at 0 again, which do no harm in so short a sale.
            for seed in seeds(1, 100) {
                let verdict = scenario.run(seed).unwrap().verdict;
                let seen =
                    (verdict.violations.first(), verdict.books.sold, verdict.books.fenced_off);
                assert_eq!(seen, (None, 3, 0), "{}, seed {seed}", scenario.title);
            }
        }
    }
}

/// All that keeps a shop from overselling under a lock: tokens that never go back, for the server
/// forgets nothing; and a store that checks them on reads and on writes.
fn sound_sale() -> Scenario {
    sale_in_bad_times(Recipe::SetNx(RedisLockSettings::default())).but(|s| {
        s.backend = Some(redis_with(Persistence::Aof(AppendFsync::Always)));
        s.shop.fencing = Fencing::ReadsAndWrites;
    })
}

#[test]
fn tokens_that_never_go_back_and_are_checked_on_reads_and_writes_let_no_fault_oversell() {
    with_stale_holder(sound_sale()).sweep(seeds(100, 400)).must_never(Oversell);
}

#[test]
fn any_of_the_three_conditions_left_out_lets_some_fault_oversell() {
    sound_sale().but(|s| s.shop.fencing = Fencing::Off).sweep(0..2_000).must_find(Oversell);
    sound_sale().but(|s| s.shop.fencing = Fencing::Writes).sweep(0..2_000).must_find(Oversell);
    let forgets = redis_with(Persistence::None);
    sound_sale().but(|s| s.backend = Some(forgets)).sweep(0..2_000).must_find(Oversell);
}

/// Counted from the stores' notes, apart from the judge's own books.
fn stock_is_conserved(outcome: &Outcome) -> Result<(), String> {
    let (mut initial, mut left, mut sold) = (0, 0, 0);
    for (_, _, note) in outcome.run.history.notes() {
        match note {
            Note::StockInitial { stock } => (initial, left) = (*stock, *stock),
            Note::WriteTaken { after, .. } => (left, sold) = (*after, sold + 1),
            _ => {}
        }
    }
    // A lost update may be made good again by chance: books that balance accuse nobody wrongly.
    if initial == left + sold || outcome.verdict.kinds().contains(&Oversell) {
        Ok(())
    } else {
        Err(format!("{initial} are not {left} left and {sold} sold"))
    }
}

#[test]
fn stock_is_conserved_wherever_nothing_is_oversold() {
    let unfenced = Recipe::list().iter().cloned().map(|lock| (lock, Fencing::Off));
    let set_nx = || Recipe::SetNx(RedisLockSettings::default());
    let fenced = [(set_nx(), Fencing::Writes), (set_nx(), Fencing::ReadsAndWrites)];
    for (lock, fencing) in every(12, unfenced.chain(fenced)) {
        sale_in_bad_times(lock)
            .but(|s| s.shop.fencing = fencing)
            .sweep(0..100)
            .must_hold("stock is conserved", stock_is_conserved);
    }
}

#[test]
fn the_same_seed_gives_the_same_run_and_another_seed_another() {
    for lock in Recipe::list().iter().cloned() {
        let scenario = sale_in_bad_times(lock);
        let mut digests = std::collections::BTreeSet::new();
        for seed in seeds(10, 100) {
            let (run, name) = (|| scenario.run(seed).unwrap().run.history, &scenario.title);
            // The second run has a new thread, which has nothing left of the first.
            let (first, second) = (run(), std::thread::scope(|s| s.spawn(run).join()).unwrap());
            assert_eq!(first.digest(), second.digest(), "{name}, seed {seed}");
            // If all nodes die before the first message, two seeds have one history.
            let is_new = digests.insert(first.digest().to_string());
            assert!(is_new || first.delivered() == 0, "{name}, seed {seed}");
        }
    }
}

#[test]
fn every_kind_of_violation_has_a_fault_that_brings_it_about() {
    let in_bad_times = |recipe| sale_in_bad_times(Recipe::named(recipe).expect("a recipe"));
    for &kind in ViolationKind::BUILT_IN {
        let scenario = match kind.as_str() {
            "two-holders" | "oversell" | "stale-write" | "token-regression" | "lost-lock" => {
                in_bad_times("set-nx")
            }
            "foreign-release" => in_bad_times("set-nx-plain-del"),
            "stuck-lock" => in_bad_times("setnx-expire"),
            "long-wait" => {
                in_bad_times("set-nx").but(|s| s.max_wait = Some(Duration::from_secs(30)))
            }
            "deadlock" => of_corpus("two-locks"),
            "torn-read" => of_corpus("redisson-read-write"),
            "job-ran-twice" | "job-missed" => of_corpus("scheduled-job"),
            "too-many-holders" => of_corpus("redis-permits"),
            "no-progress" => of_corpus("every-order-refused"),
            "undersell" => of_corpus("stock-in-redis-lost-key"),
            new => panic!("name a scenario that shows {new}"),
        };
        scenario.sweep(0..2_000).must_find(kind);
    }
}
