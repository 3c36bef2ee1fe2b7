//! Random faults strike while the shop sells, however many buyers it has.

use fencepost::judge::ViolationKind::Oversell;
use fencepost::prelude::*;
use fencepost_faults::Start;
use fencepost_scenario::corpus;

fn flash_sale(buyers: u16, is_focused: bool) -> Scenario {
    let text = format!(
        "duration = '30s'\nbackend = {{ kind = 'redis-sentinel', down_after = '5s' }}\n\
         lock = {{ recipe = 'conditional-update', stock_in = 'redis' }}\n\
         shop = {{ stock = 100, buyers = {buyers} }}\nrandom_faults = {{ max = 3, focused = {is_focused} }}"
    );
    Scenario::from_toml("sale", &text).expect("a scenario")
}

#[test]
fn no_fault_waits_for_one_buyer_of_a_crowd_and_each_plan_fits_into_a_file() {
    for is_focused in [false, true] {
        let sale = flash_sale(30, is_focused);
        for seed in 0..100 {
            let plan = sale.plan(seed);
            assert!(
                plan.iter().all(|it| !matches!(&it.start, Start::When(it) if it.node.is_some()))
            );
            let text = fencepost_faults::toml::plan_to_toml(&plan);
            let saved = Scenario::from_toml("saved", &format!("{}\n{text}", sale.to_toml()));
            assert_eq!(saved.expect(&text).faults, plan);
        }
    }
}

#[test]
fn most_pauses_of_a_crowd_meet_the_sale() {
    let shop = "duration = '20s'\nbackend.kind = 'redis'\nlock.recipe = 'set-nx'\nshop = { stock = 3, buyers = 40 }\n\
                random_faults = { kinds = ['pause'], max = 1, on = 'clients' }";
    let sale = Scenario::from_toml("sale", shop).unwrap();
    let meets = |seed: &u64| {
        let run = sale.run(*seed).unwrap().run;
        let sales = run.history.notes().filter(|it| it.2.kind() == "write-taken");
        let last = sales.map(|it| it.1.at).max();
        run.faults[0].fired && run.faults[0].began_at <= last
    };
    let met = (0..100).filter(meets).count();
    assert!(met > 40, "{met} of 100");
}

#[test]
fn a_failover_meets_a_sale_that_is_shorter_than_it() {
    for is_focused in [false, true] {
        let sale = flash_sale(100, is_focused).under(&[FaultKind::Failover], 1);
        let oversells = |seed: &u64| sale.run(*seed).unwrap().verdict.first(Oversell).is_some();
        let found = (0..60).filter(oversells).count();
        assert!(found >= 15, "{found} of 60");
    }
}

#[test]
fn the_presets_and_the_corpus_keep_their_draws() {
    let presets =
        [Scenario::redis(), Scenario::sentinel(), Scenario::redlock(), Scenario::zookeeper()];
    for preset in presets {
        assert_eq!(preset.with_buyers(300).stage().rush, None);
    }
    for known in corpus::scenarios().iter().chain(corpus::hunts()) {
        if known.toml.contains("random_faults") {
            let scenario = Scenario::from_toml(known.name, known.toml).unwrap();
            assert_eq!(scenario.stage().rush, None, "{}", known.name);
        }
    }
}
