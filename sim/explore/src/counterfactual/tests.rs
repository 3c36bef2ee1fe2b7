use fencepost_core::note::Note;
use fencepost_faults::{FaultKind, RandomFaults};
use fencepost_scenario::scenario::Recipe;
use fencepost_world::judge::ViolationKind::{Oversell, StaleWrite, TwoHolders};
use fencepost_world::judge::{Breach, Invariant, Moment};

use super::*;
use crate::hunt::Hunt;

/// A scenario of the corpus.
fn file(name: &str) -> String {
    let path = format!("{}/../../seeds/{name}", env!("CARGO_MANIFEST_DIR"));
    Scenario::read_text(path.as_ref()).expect("a scenario of the corpus")
}

fn compare(name: &str, settings: &[&str], seed: Option<u64>) -> Compared {
    let settings: Vec<Setting> = settings.iter().map(|one| one.parse().unwrap()).collect();
    let what_if = Counterfactual::of_toml(name, &file(name), &settings, seed).unwrap();
    what_if.carry_out().unwrap()
}

fn kinds(kinds: &[ViolationKind]) -> BTreeSet<ViolationKind> {
    kinds.iter().copied().collect()
}

#[test]
fn with_fencing_the_runs_part_where_the_store_refuses_the_first_write() {
    let compared = compare("basics/paused-holder.toml", &["shop.fencing=reads-and-writes"], None);
    let as_is = Scenario::from_toml("x", &file("basics/paused-holder.toml")).unwrap();
    let alone = as_is.run(as_is.seed).unwrap();
    assert_eq!(compared.as_is.1.run.history.digest(), alone.run.history.digest());
    assert_eq!(compared.gone(), kinds(&[Oversell, StaleWrite]));
    assert!(compared.brought().is_empty() && !compared.nodes_differ() && !compared.faults_differ());

    let Parting { event, as_is, changed } = compared.parting.clone().unwrap();
    let (as_is, changed) = (as_is.unwrap(), changed.unwrap());
    assert_eq!((as_is.node.as_str(), changed.node.as_str()), ("store", "store"));
    assert_eq!(as_is.at, changed.at);
    assert!(as_is.did.starts_with("accepts an order of buyer-1, token 1"), "{}", as_is.did);
    assert!(changed.did.starts_with("refuses a write of buyer-1: its token 1"), "{}", changed.did);
    let histories = [&compared.as_is.1, &compared.changed.1].map(|outcome| &outcome.run.history);
    let before = event.0 as usize;
    assert_eq!(histories[0].records()[..before], histories[1].records()[..before]);
}

#[test]
fn what_was_drawn_for_the_scenario_as_it_is_happens_to_both() {
    let name = "hunts/single-redis.toml";
    let original = Scenario::from_toml(name, &file(name)).unwrap();
    let set: Setting = "lock.ttl=3s".parse().unwrap();
    // Another lease has other faults drawn: their lengths go by it.
    let other = Counterfactual::of_toml(name, &file(name), &[set], None).unwrap().changed().clone();
    let other = other.but(|s| {
        s.faults.clear();
        s.random_faults.clone_from(&original.random_faults);
    });
    let seed = (0..).find(|seed| other.plan(*seed) != original.plan(*seed)).unwrap();
    let compared = compare(name, &["lock.ttl=3s"], Some(seed));
    let (scenario, outcome) = &compared.changed;
    assert_eq!((&outcome.plan, &scenario.random_faults), (&original.plan(seed), &None));
    assert!(!compared.faults_differ());

    let compared = compare(name, &["random_faults.max=0"], Some(seed));
    assert!(compared.faults_differ() && compared.changed.1.plan.is_empty());
}

/// With a disk, a draw without `kinds` has slow disks too.
#[test]
fn a_draw_without_kinds_stays_the_same_with_other_servers() {
    let text = "title = 'x'\nbackend.kind = 'redis'\nlock.recipe = 'set-nx'\n[random_faults]";
    let set: Setting = "backend.persistence=aof-always".parse().unwrap();
    let with_disk = format!("backend.persistence = 'aof-always'\n{text}");
    let other = Scenario::from_toml("other.toml", &with_disk).unwrap();
    let as_is = Scenario::from_toml("as-is.toml", text).unwrap();
    let seed = (0..).find(|seed| other.plan(*seed) != as_is.plan(*seed)).unwrap();
    let compared = Counterfactual::of_toml("x", text, &[set], Some(seed)).unwrap();
    assert_eq!(compared.changed().faults, as_is.plan(seed));
}

#[test]
fn another_recipe_parts_at_its_first_word_and_the_nodes_stay() {
    let compared = compare("basics/paused-holder.toml", &["lock.recipe=conditional-update"], None);
    assert_eq!(compared.gone(), kinds(&[TwoHolders, Oversell, StaleWrite]));
    assert!(!compared.nodes_differ());
    assert_eq!(
        compared.idle_faults(),
        1,
        "no buyer of this recipe looks at the stock, then pauses"
    );
    let page = text(&compared, &TextOptions::default());
    assert!(page.contains("1 fault fired in the original run only"), "{page}");
    let changed = compared.parting.unwrap().changed.unwrap();
    assert_eq!((changed.node.as_str(), changed.event.as_str()), ("buyer-1", "connecting"));
}

#[test]
fn other_nodes_are_told_and_the_runs_part_where_names_do() {
    let compared = compare("redis/sentinel/sentinel-lost-lock.toml", &["backend.replicas=1"], None);
    assert!(compared.nodes_differ());
    let Parting { as_is, changed, .. } = compared.parting.unwrap();
    assert_ne!(as_is.unwrap().node, changed.unwrap().node);
}

#[test]
fn a_setting_that_makes_no_difference_makes_none() {
    let compared = compare("basics/paused-holder.toml", &["explain=shorter"], None);
    assert_eq!(compared.parting, None);
    assert_eq!(compared.as_is.1.run.history.digest(), compared.changed.1.run.history.digest());
    let page = text(&compared, &TextOptions::default());
    assert!(
        page.contains("never: all") && page.contains("no difference: both runs show two-holders"),
        "{page}"
    );
}

#[test]
fn the_errors_are_those_of_the_file() {
    let refused = |settings: &[&str]| {
        let settings: Vec<Setting> = settings.iter().map(|one| one.parse().unwrap()).collect();
        let text = file("basics/paused-holder.toml");
        Counterfactual::of_toml("paused.toml", &text, &settings, None).unwrap_err().to_string()
    };
    let misspelt = refused(&["shop.fencing=wirtes"]);
    assert!(misspelt.starts_with("paused.toml (changed):20:11: "), "{misspelt}");
    assert!(refused(&["shop.fencng=writes"]).contains("unknown key"));
    assert!(refused(&["shop.stock=many"]).contains("stock"));
    assert!(refused(&["lock.recipe=redlock"]).contains("cannot lock on `redis`"));
    assert!(refused(&["shop.stock.x=1"]).contains("`shop.stock` has no keys"));
}

#[test]
fn a_plan_that_no_longer_fits_is_an_error() {
    let random = RandomFaults::new(vec![FaultKind::Pause], 6);
    let sale = Scenario::default().but(|s| {
        (s.shop.buyers, s.random_faults) = (3, Some(random));
    });
    let seed = (0..).find(|seed| sale.plan(*seed).iter().any(|f| f.action.nodes() == ["buyer-3"]));
    let fewer = sale.clone().but(|s| s.shop.buyers = 2);
    let not_run = Counterfactual::new(sale, fewer, seed.unwrap()).carry_out().unwrap_err();
    assert!(not_run.changed, "{not_run}");
    assert!(not_run.to_string().starts_with("the changed scenario failed: "));
}

#[test]
fn a_race_and_its_cure_as_a_page_and_as_an_object() {
    let race = Scenario::default().but(|s| (s.lock, s.backend) = (Recipe::None, None));
    let cured = race.clone().but(|s| s.lock = Recipe::ConditionalUpdate);
    let compared = Counterfactual::new(race, cured, 3).carry_out().unwrap();
    let options = TextOptions { replay: Some("fencepost run race.toml"), ..TextOptions::default() };
    insta::assert_snapshot!("race_text", text(&compared, &options));
    let mut object = Vec::new();
    json(&compared, &mut object).unwrap();
    insta::assert_snapshot!("race_json", String::from_utf8(object).unwrap());
}

#[test]
fn a_breach_of_an_invariant_is_hunted_and_compared_by_its_name() {
    let nothing_goes = Invariant::new("nothing-goes", || {
        |moment: &Moment<'_>| match moment.note() {
            Some(Note::WriteTaken { .. }) => Err(Breach::new("an item is sold")),
            _ => Ok(()),
        }
    });
    let kind = nothing_goes.kind();
    let watched = Scenario::default().but(|s| s.invariants.push(nothing_goes));
    let hunted = Hunt::new(watched.clone(), 0..5).stories(2).run().unwrap();
    assert_eq!((hunted.violations_by_kind[&kind], hunted.first[&kind]), (5, 0));

    let harmless = watched.clone().but(|s| s.shop.stock = 0);
    let compared = Counterfactual::new(watched.clone(), harmless, 1).carry_out().unwrap();
    assert!(compared.gone().contains(&kind));
}
