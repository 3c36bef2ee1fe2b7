use fencepost_scenario::corpus;
use fencepost_scenario::scenario::{Outcome, Scenario};

use super::Diagram;
use super::bars::{Bar, Kind};
use super::layout::{width, wrap};
use crate::html::{Shown, page};

fn run(name: &str) -> (Scenario, Outcome) {
    let scenario = Scenario::from_toml(name, corpus::find(name).unwrap().toml).unwrap();
    let outcome = scenario.run(scenario.seed).unwrap();
    (scenario, outcome)
}

fn page_of(name: &str) -> String {
    let (scenario, outcome) = run(name);
    page(&Shown::new(&scenario, &outcome))
}

fn bar<'d>(diagram: &'d Diagram, lane: &str, kind: Kind) -> &'d Bar {
    diagram.bars.iter().find(|it| diagram.lanes[it.lane].name == lane && it.kind == kind).unwrap()
}

#[test]
fn a_lease_ends_within_the_pause_and_the_band_begins_with_the_second_hold() {
    let (scenario, outcome) = run("paused-holder");
    let diagram = Diagram::of(&scenario, &outcome);
    let names = Vec::from_iter(diagram.lanes.iter().map(|it| &*it.name));
    assert_eq!(names, ["redis", "buyer-1", "buyer-2", "store"], "buyer-3 is in no step");
    let (expiry, _) = bar(&diagram, "redis", Kind::Lease).stretch.to.unwrap();
    assert!(bar(&diagram, "buyer-1", Kind::Fault).stretch.has(expiry));
    let second = bar(&diagram, "buyer-2", Kind::Hold).stretch;
    assert!(
        expiry < second.from.0 && bar(&diagram, "buyer-1", Kind::Hold).stretch.has(second.from.0)
    );
    assert!(diagram.overlaps == [second]);
}

#[test]
fn the_sentinels_share_a_lane_and_each_command_runs_from_its_sender() {
    let (scenario, outcome) = run("sentinel-lost-lock");
    insta::assert_snapshot!(Diagram::of(&scenario, &outcome).mermaid());
}

#[test]
fn a_page_shows_the_recommended_fix_or_says_why_there_is_none() {
    let defence = |page: &str| {
        Some(page.split_once("The same seed with ")?.1.split_once(" <code>")?.0.to_owned())
    };
    assert_eq!(defence(&page_of("zookeeper-paused-holder")).unwrap(), "the lock's fencing token");
    assert_eq!(defence(&page_of("sentinel-lost-lock")).unwrap(), "a fencing token from the store");
    assert_eq!(
        defence(&page_of("stock-in-redis-old-snapshot")).unwrap(),
        "a database that decides each sale and a reload of the stock"
    );
    assert_eq!(defence(&page_of("retried-decrement")).unwrap(), "an id for each order");
    let stuck = page_of("pg-pooler-kept-lock");
    assert!(defence(&stuck).is_none() && stuck.contains("No fix of the shop is enough."));
    assert_eq!(defence(&page_of("no-expiry")), None);
}

#[test]
fn a_wrapped_text_stays_within_its_width_and_says_if_it_is_cut() {
    let text = "create2 /locks/stock/_c_‹1›-lock- ephemeral sequential → 锁锁锁锁锁锁锁锁锁锁锁锁";
    let bare = |text: &str| text.replace(' ', "");
    for (room, most) in (0..400).step_by(7).flat_map(|room| (1..5).map(move |most| (room, most))) {
        let lines = wrap(text, room, most);
        assert!(
            lines.len() <= most && lines.iter().all(|it| width(it) <= room),
            "{room}: {lines:?}"
        );
        assert!(lines.iter().all(|it| it.contains('‹') == it.contains('›')), "{room}: {lines:?}");
        let shown = bare(&lines.concat());
        assert!(room < 40 || shown == bare(text) || shown.ends_with('…'), "{room}: {lines:?}");
    }
}

#[test]
fn the_lanes_of_redis_show_the_sold_item_coming_back() {
    let (scenario, outcome) = run("stock-in-redis-failover");
    let diagram = Diagram::of(&scenario, &outcome);
    let stocks = |lane: &str| {
        let own = diagram
            .bars
            .iter()
            .filter(|it| diagram.lanes[it.lane].name == lane && it.kind == Kind::Stock);
        Vec::from_iter(own.map(|it| &*it.labels[0]))
    };
    assert_eq!([stocks("redis-1"), stocks("redis-3")], [["stock: 1", "stock: 0"]; 2]);
    assert!(diagram.mermaid().contains("script: … GET stock → 1"), "{}", diagram.mermaid());
}

#[test]
fn the_diagram_of_a_fix_goes_on_to_the_sale() {
    for name in ["redlock-clock-jump-store-token", "sentinel-lost-lock-store-token"] {
        let (scenario, outcome) = run(name);
        let diagram = Diagram::of(&scenario, &outcome);
        let books = diagram.bars.iter().rfind(|it| it.kind == Kind::Stock).unwrap();
        assert_eq!(books.labels[0], "0 left, 1 sold", "{name}");
    }
}

#[test]
fn why_stands_under_the_first_diagram() {
    let page = page_of("paused-holder");
    let (_, below) = page.split_once("</figure>").unwrap();
    assert!(
        below.starts_with("<p class=\"why\"><b>Why. </b>The key of buyer-1 expired"),
        "{below:.200}"
    );
}
