use std::time::Duration;

use fencepost_faults::{Fault, When, Who};
use fencepost_scenario::corpus;
use fencepost_scenario::setting::read_with;

use super::*;
use crate::scenario::{StockPlace, TokenFrom};
use crate::story::Story;

const SECOND: Duration = Duration::from_secs(1);

fn advice(scenario: &Scenario, seed: u64) -> Result<Advice, String> {
    Advice::of(scenario, &scenario.run(seed).unwrap()).expect("the run needs a fix")
}

fn of_corpus(name: &str) -> Scenario {
    Scenario::from_toml(name, corpus::find(name).unwrap().toml).unwrap()
}

fn pause(seconds: u32) -> Fault {
    Fault::pause(Who::Holder).at(When::StockSeen).lasting(seconds * SECOND)
}

#[test]
fn a_token_that_refuses_the_stale_write_oversells_nothing() {
    let advice = advice(&Scenario::redis().with_faults([pause(6)]), 0).unwrap();
    assert_eq!(
        advice.sentence(),
        "With a fencing token from the store, this seed loses no data: the store refuses 1 request."
    );
}

#[test]
fn a_run_that_loses_no_data_gets_no_advice() {
    let sale = Scenario::redis().with_faults([pause(1)]);
    assert!(Advice::of(&sale, &sale.run(0).unwrap()).is_none());
}

#[test]
fn a_token_that_the_lock_has_repeated_is_replaced_by_that_of_the_store() {
    let restart = Fault::restart(Who::Master).at(When::StockSeen);
    let fenced = Scenario::redis().with_faults([restart]).with_token(TokenFrom::Lock);
    assert_eq!(advice(&fenced, 0).unwrap().fix.changes(), [Change::DatabaseToken]);
}

#[test]
fn a_token_of_zookeeper_that_goes_back_in_this_run_is_no_fix() {
    let file = corpus::find("leader-latch-old-node").unwrap().toml;
    let sale = read_with("", file, &["lock.token=czxid".parse().unwrap()]).unwrap();
    assert!(sale.has_durable_tokens());
    assert_eq!(advice(&sale, sale.seed).unwrap().fix.changes(), [Change::DatabaseToken]);
}

#[test]
fn a_token_that_stops_the_sale_gives_way_to_a_version_column() {
    // MySQL ends each holder's session during its work, which no lease of the scenario shows.
    let sale = of_corpus("mysql-wait-timeout");
    assert_eq!(advice(&sale, sale.seed).unwrap().fix.changes(), [Change::VersionColumn]);
}

#[test]
fn a_token_that_refuses_the_last_orders_of_a_run_is_no_fix() {
    let text = "duration = '60s'\nbackend.kind = 'redis'\nlock = { recipe = 'set-nx', ttl = '3s' }\n\
                shop = { stock = 1000, work = '100ms..500ms', buyers = 3, hold = '4s..5s' }\n\
                random_faults.focused = true";
    let sale = Scenario::from_toml("slow.toml", text).unwrap();
    let outcome = &sale.run(0).unwrap();
    let fix = Fix::from_iter([Change::DatabaseToken]);
    let fixed = fix.apply(&sale).unwrap();
    let mut reruns = Reruns { scenario: &sale, outcome, events_left: MOST_EVENTS };
    let objection = reruns.run_with_fix(fix, fixed).unwrap().objection();
    assert_eq!(objection, Some("ends with many refused orders"));
}

#[test]
fn a_token_with_a_stuck_lock_is_no_fix() {
    let reason = advice(&of_corpus("pg-pooler-kept-lock"), 3).err().unwrap();
    assert!(reason.contains("token from the store, this seed gets stuck"), "{reason}");
}

#[test]
fn a_rerun_that_ends_before_the_stale_write_is_extended() {
    // The first holder oversells at 6 s. The second one is still paused when the run ends.
    let later = pause(20).after(8 * SECOND);
    let sale = Scenario::redis().with_faults([pause(6), later]).but(|s| s.duration = 20 * SECOND);
    let short = sale.clone().with_token(TokenFrom::Store).run(0).unwrap();
    assert!(short.verdict.why_unjudged(ViolationKind::Oversell).is_some());
    let said = advice(&sale, 0).unwrap().sentence();
    assert!(said.contains("the store refuses 2 requests. The run was extended to"), "{said}");
}

#[test]
fn a_safe_run_in_which_the_fix_has_not_acted_is_not_said_to_show_it() {
    let (fails, safe) = (of_corpus("paused-holder"), of_corpus("crash-while-holding"));
    // The failure is that of another scenario, so the fix has a safe run.
    let advice = Advice::of(&safe, &fails.run(fails.seed).unwrap()).unwrap().unwrap();
    assert!(!advice.has_acted && advice.sentence().contains("takes another course"));
}

#[test]
fn a_database_is_the_fix_although_it_has_items_left_and_refuses_no_order() {
    let dies = Fault::power_loss(Who::Master).at(When::UnreplicatedDeduction);
    let sale = Scenario::sentinel().with_stock_in(StockPlace::Redis).with_faults([dies]);
    let Advice { fix, scenario, outcome, has_acted, .. } = advice(&sale, 0).unwrap();
    assert_eq!(fix.changes(), [Change::DecidingDatabase, Change::Reload]);
    assert!(has_acted && outcome.verdict.books.redis.unwrap().turned_away == 0);
    let last = Story::of(&outcome, scenario.fencing()).steps.pop().unwrap().text;
    assert!(last.ends_with("but the store keeps its own count."), "{last}");
}

#[test]
fn each_loss_of_a_stock_on_sentinel_has_its_fix() {
    let sale = Scenario::sentinel().with_stock_in(StockPlace::Redis);
    let level = |seed| Level::of(sale.run(seed).unwrap().verdict.kinds());
    let failures: Vec<u64> = (0..30).filter(|seed| level(*seed) == Level::LosesData).collect();
    assert!(failures.len() >= 10, "{failures:?}");
    let open =
        failures.into_iter().filter(|seed| !advice(&sale, *seed).is_ok_and(|it| it.has_acted));
    assert_eq!(open.collect::<Vec<_>>(), Vec::<u64>::new());
}
