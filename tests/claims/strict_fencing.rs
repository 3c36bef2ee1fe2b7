//! `Fencing::Strict` is the SQL that fencepost prints for the lock's token. Unlike Kleppmann's check, it refuses an
//! equal token.

use fencepost::prelude::*;
use fencepost_scale::seeds;
use fencepost_stories::{of_corpus, systems, with_stale_holder};

fn strict(scenario: Scenario) -> Scenario {
    scenario.but(|s| s.shop.fencing = Fencing::Strict)
}

#[test]
fn two_holders_with_one_token_oversell_only_under_kleppmanns_check() {
    for name in ["restart-without-persistence", "sentinel-lost-lock"] {
        let sale = of_corpus(name);
        assert_eq!(sale.clone().with_token(TokenFrom::Lock).run(sale.seed).unwrap().oversold(), 1);
        let sale = strict(sale);
        let outcome = sale.run(sale.seed).unwrap();
        assert_eq!(
            (outcome.verdict.books.oversold(), outcome.verdict.books.sold),
            (0, 1),
            "{name}"
        );
        let text =
            report::explain(&sale, &outcome).split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(text.contains("because token 1 is stored already"), "{text}");
    }
}

#[test]
fn no_fault_oversells_under_the_strict_check() {
    for system in systems().into_iter().filter(|system| system.lock_gives_tokens()) {
        strict(with_stale_holder(system))
            .sweep(seeds(100, 300))
            .must_never(ViolationKind::Oversell);
    }
}

#[test]
fn the_store_refuses_every_holder_until_a_lost_counter_has_caught_up() {
    let restart = Fault::restart(Who::Master).after(Duration::from_secs(20));
    let sale =
        Scenario::redis().with_faults([restart]).but(|s| s.duration = Duration::from_secs(40));
    let refused = |sale: Scenario| sale.run(0).unwrap().verdict.books.fenced_off;
    // Kleppmann's check lets the holder with the stored token in, too.
    assert_eq!(refused(strict(sale.clone())), refused(sale.with_token(TokenFrom::Lock)) + 1);
}

#[test]
fn a_leader_and_a_reentrant_holder_store_their_token_only_once() {
    let leader = "backend.kind = 'zookeeper'\nlock = { recipe = 'leader-latch', token = 'czxid' }";
    // `RFencedLock` raises the token when its holder enters again.
    let reentrant = "backend.kind = 'redis'\nlock.recipe = 'redisson-fenced'\nshop.reenters = true";
    for text in [leader, reentrant] {
        let sale = Scenario::from_toml("shop.toml", text).unwrap().but(|s| s.shop.stock = 5);
        let books = strict(sale).run(0).unwrap().verdict.books;
        assert_eq!((books.sold, books.fenced_off), (5, 0), "{text}");
    }
}

#[test]
fn a_leader_whose_token_is_refused_ends_its_term() {
    // The first znode has the sequence number 0, which is not above the column's default.
    let text = "backend.kind = 'zookeeper'\nlock = { recipe = 'leader-latch', token = 'sequence' }";
    let books =
        strict(Scenario::from_toml("shop.toml", text).unwrap()).run(0).unwrap().verdict.books;
    assert_eq!((books.sold, books.fenced_off), (1, 1));
}

#[test]
fn a_stock_in_redis_has_no_strict_check() {
    let failure = strict(Scenario::redis().with_stock_in(StockPlace::Redis)).run(0).unwrap_err();
    assert!(failure.to_string().contains("`strict` stands for SQL"), "{failure}");
}
