use std::path::{Path, PathBuf};
use std::time::Duration;

use fencepost_scale::{every, scaled};
use fencepost_scenario::scenario::Fencing;
use fencepost_timeline::testing;
use fencepost_world::judge::ViolationKind;
use serde_json::{Value, json};

use super::data::RunData;
use super::part::Part;
use super::section::SectionData;
use super::*;

fn seed_files() -> Vec<PathBuf> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../seeds");
    let file =
        |known: &fencepost_scenario::corpus::Known| format!("{}/{}.toml", known.group, known.name);
    fencepost_scenario::corpus::scenarios().iter().map(|known| folder.join(file(known))).collect()
}

fn data(outcome: &Outcome) -> Value {
    json!(RunData::new(outcome, Part::of(outcome), String::new(), String::new()))
}

fn list<'v>(value: &'v Value, key: &str) -> &'v [Value] {
    value[key].as_array().unwrap()
}

#[test]
fn one_of_everything() {
    let mut data = data(&testing::medley());
    // The columns are long and say what the JSON lines say.
    for column in ["at", "node", "cause", "event", "about", "words", "messages"] {
        data.as_object_mut().unwrap().remove(column);
    }
    // A list a line.
    let lines: Vec<String> = data
        .as_object()
        .unwrap()
        .iter()
        .flat_map(|(key, value)| match value {
            Value::Array(items) => items.iter().map(|item| format!("{key} {item}")).collect(),
            other => vec![format!("{key} {other}")],
        })
        .collect();
    insta::assert_snapshot!(lines.join("\n"));
}

/// On all scenarios under `seeds/`: what is drawn is well formed, and what the eye sees is what the judge says.
#[test]
fn two_are_drawn_as_holders_where_the_judge_sees_two() {
    let mut with_overlap = 0;
    for file in every(5, seed_files()) {
        let scenario = Scenario::read(&file).unwrap();
        let outcome = scenario.run(scenario.seed).unwrap();
        let data = data(&outcome);
        let name = file.display();
        let two = outcome.verdict.first(ViolationKind::TwoHolders);
        let overlaps = list(&data, "overlaps");
        // Threads of one process share a lane, and some runs have several locks.
        assert!(
            two.is_none()
                || !overlaps.is_empty()
                || outcome.run.history.nodes.iter().any(|node| node.starts_with("jvm")),
            "{name}"
        );
        if let Some(two) = two.filter(|_| !overlaps.is_empty()) {
            assert!(overlaps.iter().any(|one| one["from"] == two.record.0), "{name}: {overlaps:?}");
            with_overlap += 1;
        }
        if two.is_none() && outcome.verdict.first(ViolationKind::TooManyHolders).is_none() {
            assert!(overlaps.is_empty(), "{name}: {overlaps:?}");
        }
        let records = outcome.run.history.records().len() as i64;
        for column in ["at", "node", "cause", "event", "about"] {
            assert_eq!(list(&data, column).len() as i64, records, "{name}: {column}");
        }
        let lanes = list(&data, "lanes").len() as i64;
        assert_eq!(lanes, outcome.run.history.nodes.len() as i64, "{name}: a lane for each node");
        for span in list(&data, "spans") {
            let (lane, from, to) =
                (span[0].as_i64().unwrap(), span[3].as_i64().unwrap(), span[4].as_i64().unwrap());
            assert!(lane < lanes && from < records && (to == -1 || from < to), "{name}: {span}");
        }
        for (place, sent) in list(&data["messages"], "sent").iter().enumerate() {
            let (sent, end) =
                (sent.as_i64().unwrap(), data["messages"]["end"][place].as_i64().unwrap());
            assert!(end == -1 || sent < end, "{name}: message {place}");
        }
    }
    assert!(with_overlap > scaled(4, 20), "{with_overlap}");
}

#[test]
fn every_violation_and_every_fault_that_began_is_drawn() {
    let outcome = testing::medley();
    let data = data(&outcome);
    assert_eq!(list(&data, "violations").len(), outcome.verdict.violations.len());
    let begun = outcome.run.history.incidents().filter(|(_, record)| {
        matches!(record.event, fencepost_world::history::Event::FaultBegan(_))
    });
    assert_eq!(list(&data, "faults").len(), begun.count());
}

#[test]
fn a_brief_chart_shows_tokens_only_if_the_store_checks_them() {
    let known = fencepost_scenario::corpus::find("paused-holder").unwrap();
    for fencing in [Fencing::Off, Fencing::ReadsAndWrites] {
        let scenario = Scenario::from_toml(known.name, known.toml).unwrap();
        let scenario = scenario.but(|s| s.shop.fencing = fencing);
        let outcome = scenario.run(scenario.seed).unwrap();
        let run = &json!(SectionData::brief(&scenario, &outcome).0)["runs"][0];
        for part in ["marks", "spans"] {
            assert_eq!(
                run[part].to_string().contains("token 2"),
                fencing != Fencing::Off,
                "{part}"
            );
        }
    }
}

/// On scenarios of each kind of servers: a brief chart shows the same events at the same times.
#[test]
fn a_brief_chart_leaves_out_only_what_servers_say_among_themselves() {
    for name in ["sentinel-lost-lock", "cluster-minority", "zookeeper-leader-crash", "evicted-lock"]
    {
        let known = fencepost_scenario::corpus::find(name).unwrap();
        let scenario = Scenario::from_toml(name, known.toml).unwrap();
        let outcome = scenario.run(scenario.seed).unwrap();
        let whole = data(&outcome);
        let brief = RunData::brief(
            &outcome,
            Part::of(&outcome),
            &[],
            Fencing::Writes,
            String::new(),
            String::new(),
        );
        let brief = json!(brief);
        // Each place in a brief chart is a number of the whole run.
        let numbers = list(&brief, "numbers");
        assert!(numbers.len() * 2 < list(&whole, "at").len(), "{name}: {}", numbers.len());
        let number = |place: &Value| match place.as_i64().unwrap() {
            -1 => json!(-1),
            place => numbers[place as usize].clone(),
        };
        for column in ["at", "node"] {
            for (value, number) in list(&brief, column).iter().zip(numbers) {
                assert_eq!(*value, whole[column][number.as_u64().unwrap() as usize], "{name}");
            }
        }
        let spans: Vec<Value> = list(&brief, "spans").to_vec();
        let spans = spans.into_iter().map(|mut span| {
            (span[3], span[4]) = (number(&span[3]), number(&span[4]));
            span
        });
        assert_eq!(spans.collect::<Vec<_>>(), list(&whole, "spans"), "{name}");
        for key in ["marks", "violations", "books", "overlaps", "faults"] {
            assert_eq!(list(&brief, key).len(), list(&whole, key).len(), "{name}: {key}");
        }
        let clients: Vec<&Value> = list(&whole, "lanes")
            .iter()
            .filter(|lane| lane["part"] == "client")
            .map(|lane| &lane["node"])
            .collect();
        let said = |data: &Value| {
            let [from, to] = ["from", "to"].map(|end| list(&data["messages"], end).to_vec());
            let ends = from.iter().zip(&to);
            ends.filter(|(from, to)| clients.contains(from) || clients.contains(to)).count()
        };
        assert_eq!(said(&brief), said(&whole), "{name}: all messages of clients");
    }
}

#[test]
fn names_and_texts_are_text_wherever_they_stand() {
    let evil = "</script><img src=x onerror=alert(1)>&\"'";
    let scenario = Scenario::default().but(|s| {
        (s.title, s.explain) = (evil.to_owned(), evil.to_owned());
    });
    let mut outcome = scenario.run(1).unwrap();
    outcome.run.history.nodes[0] = evil.to_owned();
    let page = page_with_fix(&scenario, &outcome, Some(evil));
    assert!(!page.contains("<img"));
    assert_eq!(page.matches("</script>").count(), 2, "the data's and the program's");
    assert!(page.contains("&lt;img src=x"), "it is there as text");
}

#[test]
fn the_page_of_a_run_that_goes_wrong_shows_the_fix() {
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../seeds/basics/paused-holder.toml");
    let scenario = Scenario::read(&file).unwrap();
    let outcome = scenario.run(scenario.seed).unwrap();
    let fenced = Beside::of(&scenario, &outcome).unwrap();
    assert!(!fenced.outcome.verdict.kinds().contains(&ViolationKind::Oversell));
    assert!(fenced.outcome.verdict.books.fenced_off > 0);
    let parting = fenced.parting.as_ref().unwrap();
    assert!(parting.event.0 > 0);
    let page = page_with_fix(&scenario, &outcome, None);
    assert!(page.contains("<h1 data-level=\"loses-data\">After buyer-1 stops for 15 s, two buyers hold the lock at once, and the only item is sold twice."));
    assert!(page.contains("refused by the store"));
}

#[test]
fn a_run_without_a_violation_needs_no_cure() {
    let scenario = Scenario::default();
    let outcome = scenario.run(1).unwrap();
    assert!(outcome.verdict.violations.is_empty());
    assert!(Beside::of(&scenario, &outcome).is_none());
    let page = page_with_fix(&scenario, &outcome, None);
    assert!(
        page.contains("<h1 data-level=\"not-judged\">Nothing goes wrong, but no fault was tried.")
    );
    assert_eq!(scenario.misplaced_settings().len(), 0);
}

#[test]
fn the_page_has_the_warnings_about_settings() {
    let scenario = Scenario::default().but(|s| {
        (s.lock, s.shop.fencing) = (
            fencepost_scenario::scenario::Recipe::None,
            fencepost_scenario::scenario::Fencing::Writes,
        );
        s.duration = Duration::from_millis(100);
    });
    let page = page(&Shown::new(&scenario, &scenario.run(1).unwrap()));
    assert!(page.contains("Warning: fencing: <code>none</code> gives no tokens"));
    assert!(page.contains("<h1 data-level=\"not-judged\">"));
}

#[test]
fn what_is_left_out_of_the_list_is_counted() {
    let file = Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("../../seeds/redis/sentinel/sentinel-minority.toml");
    let scenario = Scenario::read(&file).unwrap();
    let outcome = scenario.run(scenario.seed).unwrap();
    let data = data(&outcome);
    let said = list(&data, "said");
    let chosen = said.iter().filter(|line| line[4] == true).count();
    assert!(chosen < said.len() && chosen <= 160, "{chosen} of {}", said.len());
    let page = page(&Shown::new(&scenario, &outcome));
    let left: usize = page
        .split(" more step")
        .filter_map(|before| before.rsplit('>').next()?.parse::<usize>().ok())
        .sum();
    assert_eq!(chosen + left, said.len());
}

#[test]
fn the_page_of_a_long_run_shows_the_part_around_the_violation_and_says_so() {
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../seeds/basics/paused-holder.toml");
    let busy = Scenario::read(&file).unwrap().but(|s| {
        (s.shop.stock, s.shop.buyers, s.duration) = (1_000_000, 30, Duration::from_secs(100));
    });
    let outcome = busy.run(busy.seed).unwrap();
    let all = outcome.run.history.records().len();
    let part = Part::of(&outcome);
    assert!(!part.is_whole() && part.len() == 100_000, "{part:?} of {all}");
    let first = &outcome.verdict.violations[0];
    let data = data(&outcome);
    assert_eq!(data["violations"][0]["detail"], first.detail);
    let messages = list(&data["messages"], "sent").len() as i64;
    for about in list(&data, "about") {
        assert!((-1..messages).contains(&about.as_i64().unwrap()));
    }
    let (records, lanes) = (i64::from(part.len()), list(&data, "lanes").len() as i64);
    for span in list(&data, "spans") {
        let [lane, from, to] = [0, 3, 4].map(|place| span[place].as_i64().unwrap());
        assert!(
            lane < lanes && from < records && (to == -1 || from < to && to < records),
            "{span}"
        );
    }
    let command = "fencepost run busy.toml --seed 2";
    let page = page(&Shown { replay: Some(command), ..Shown::new(&busy, &outcome) });
    assert!(page.len() < 10_000_000, "{} bytes", page.len());
    assert!(page.contains(&format!(" of {all} events")));
    assert!(page.contains("the part around the first violation"));
    assert!(page.contains(&format!("{command} --format perfetto --out run.json")));
}

#[test]
fn the_page_of_a_long_run_without_a_violation_names_no_violation() {
    let calm = Scenario::default().but(|s| {
        (s.shop.stock, s.shop.buyers, s.duration) = (1_000_000, 30, Duration::from_secs(100));
    });
    let outcome = calm.run(3).unwrap();
    assert!(outcome.verdict.violations.is_empty());
    let page = page(&Shown::new(&calm, &outcome));
    assert!(page.contains(", its beginning: "));
    assert!(page.contains("fencepost run SCENARIO --seed 3 --format perfetto"));
}
