use std::time::Duration;

use fencepost_core::note::NOTE_KINDS;
use proptest::prelude::*;

use super::quantity::{QuantityError, parse_duration, parse_size};
use super::*;
use crate::kind::{Aim, Details, FaultKind};
use crate::plan::{Action, Fault, Groups, Start, Trigger};

#[test]
fn durations_are_exact() {
    let read = |text| parse_duration(text).map(|duration| duration.as_nanos());
    assert_eq!(read("10s"), Ok(10_000_000_000));
    assert_eq!(read("1.5s"), Ok(1_500_000_000));
    assert_eq!(read("1.500000000000000000000000000000s"), Ok(1_500_000_000));
    assert_eq!(read("0.000000007s"), Ok(7));
    assert_eq!(read("2m"), Ok(120_000_000_000));
    assert_eq!(read("0.1h"), Ok(360_000_000_000));
    assert_eq!(read("876000h"), Ok(MAX_DURATION.as_nanos()));
}

#[test]
fn spellings_with_one_meaning_are_taken() {
    for (text, millis) in [
        ("10 s", 10_000),
        ("10S", 10_000),
        (" 10sec ", 10_000),
        ("10 Seconds", 10_000),
        ("+10s", 10_000),
        (".5s", 500),
        ("1_500ms", 1_500),
        ("1500 millis", 1_500),
        ("250000µs", 250),
        ("1min", 60_000),
        ("1m30s", 90_000),
        ("1h 30 min", 5_400_000),
        ("1d", 86_400_000),
        ("2 weeks", 1_209_600_000),
    ] {
        assert_eq!(parse_duration(text), Ok(Duration::from_millis(millis)), "{text:?}");
    }
    for (text, bytes) in [("2 gib", 2 << 30), ("512 B", 512), ("1GiB 1MiB", (1 << 30) + (1 << 20))]
    {
        assert_eq!(parse_size(text), Ok(bytes), "{text:?}");
    }
    for (text, bytes) in [("100mb", 100 << 20), ("1g", 1_000_000_000), ("1048576", 1 << 20)] {
        assert_eq!(parse_redis_size(text), Ok(bytes), "{text:?}");
    }
}

#[test]
fn faults_may_be_typed_as_people_do() {
    let typed = r#"
        [[faults]]
        kind = "One_Way_Partition"
        when = { event = "Acquired", nth = "2", after = "1 ms" }
        from = "buyer-1"
        to = ["store"]

        [[faults]]
        kind = "clock drift"
        at = "1 min"
        node = "redis"
        ppm = 2e2
    "#;
    let plan = plan_from_toml(typed).unwrap();
    let said: Vec<String> = plan.iter().map(ToString::to_string).collect();
    assert_eq!(
        said,
        [
            "one-way-partition buyer-1 -> store 1ms after anybody's acquired no. 2",
            "clock-drift redis by +200 ppm at 60s"
        ]
    );
    let names = ["redis-1", "redis-2", "a, b"].map(str::to_owned);
    let one = |between: &str| {
        let text = format!("[[faults]]\nkind = 'partition'\nat = '1s'\nbetween = {between}");
        let document = Document::parse(&text).unwrap();
        read_plan(&mut document.root(), Nodes::known(&names, &[])).remove(0).action
    };
    let groups = |names: &[&str]| {
        let one = names.iter().map(|name| (*name).to_owned()).collect();
        Action::Partition(Groups { one, other: Vec::new() })
    };
    assert_eq!(one("'Redis-1, redis-2'"), groups(&["redis-1", "redis-2"]));
    assert_eq!(one("'a, b'"), groups(&["a, b"]), "a node that is called so");
}

/// Reads one fault for these nodes, or says what is wrong with it.
fn fault_of(lines: &str) -> Result<String, String> {
    let names = ["store", "redis", "buyer-1"].map(str::to_owned);
    let text = format!("[[faults]]\n{lines}");
    let document = Document::parse(&text).unwrap();
    let plan = read_plan(&mut document.root(), Nodes::known(&names, &[]));
    match document.into_problems().first() {
        Some(Problem { message, label, .. }) => Err(format!("{message} ({label})")),
        None => Ok(plan[0].to_string()),
    }
}

#[test]
fn a_pause_can_suspend_the_machine() {
    let of = |state| {
        fault_of(&format!("kind = 'pause'\nat = '1s'\nnode = 'redis'\nmachine = '{state}'"))
    };
    assert_eq!(of("running").unwrap(), "pause redis at 1s");
    assert_eq!(of("suspended").unwrap(), "pause redis (machine suspended) at 1s");
    assert!(of("off").is_err());
}

#[test]
fn a_crash_can_leave_an_empty_disk() {
    let crash = "kind = 'crash'\nat = '1s'\nnode = 'redis'\n";
    assert_eq!(fault_of(&format!("{crash}disk = 'kept'")).unwrap(), "crash redis at 1s");
    assert_eq!(
        fault_of(&format!("{crash}disk = 'empty'")).unwrap(),
        "crash redis (empty disk) at 1s"
    );
    assert!(fault_of(&format!("{crash}disk = 'full'")).unwrap_err().contains("`full`"));
    assert!(fault_of("kind = 'empty-disk'\nat = '1s'\nnode = 'redis'").is_err());
}

#[test]
fn a_client_can_be_named_by_what_it_does() {
    let of = |kind: &str, start: &str, whom: &str| {
        fault_of(&format!("kind = '{kind}'\n{start}\n{whom}"))
    };
    let (at, when) = ("at = '1s'", "when = { event = 'key-set', node = 'redis' }");
    assert_eq!(of("pause", at, "node = 'holder'").unwrap(), "pause holder at 1s");
    assert!(of("partition", when, "between = 'requester'").is_ok());
    assert!(
        of("pause", "when = { event = 'releasing', node = 'holder' }", "node = 'redis'").is_ok()
    );
    let without_event = of("pause", at, "node = 'requester'").unwrap_err();
    assert!(without_event.contains("expected `when`"), "{without_event}");
    let typo = of("pause", at, "node = 'holdr'").unwrap_err();
    assert!(typo.contains("did you mean `holder`"), "{typo}");
    // No client has a disk.
    assert!(of("slow-disk", at, "node = 'holder'\nby = '1ms'").is_err());
}

#[test]
fn a_character_that_only_looks_right_is_on_the_line_of_the_first_error() {
    for line in ["title = “A”", "title = \"A”", "title\u{a0}= 'A'", "title = 'A'\rstock = 7"]
    {
        let text = format!("seed = 7\n{line}\nduration = '1s'\n");
        let start = Document::parse(&text).unwrap_err()[0].span.start;
        assert_eq!(text[..start].matches('\n').count(), 1, "{line}");
    }
}

#[test]
fn what_is_not_a_duration_is_told_apart() {
    for (text, error) in [
        ("", QuantityError::Form),
        ("s", QuantityError::Form),
        (".s", QuantityError::Form),
        ("_5s", QuantityError::Form),
        ("1.2.3s", QuantityError::Form),
        ("1 fortnight", QuantityError::Form),
        ("1,5s", QuantityError::Form),
        ("1:30", QuantityError::Form),
        ("30s 1m", QuantityError::Form),
        ("1s 1s", QuantityError::Form),
        ("١s", QuantityError::Form),
        ("10", QuantityError::NoUnit),
        ("-5s", QuantityError::Negative),
        ("0.5ns", QuantityError::TooFine),
        ("0.3333333333s", QuantityError::TooFine),
        ("876000.000001h", QuantityError::TooLarge),
        ("99999999999999999999h", QuantityError::TooLarge),
        ("18446744073709551615s", QuantityError::TooLarge),
    ] {
        assert_eq!(parse_duration(text), Err(error), "{text:?}");
    }
    let long = format!("0.{}s", "9".repeat(100_000));
    assert_eq!(parse_duration(&long), Err(QuantityError::TooFine));
}

#[test]
fn sizes_are_binary() {
    assert_eq!(parse_size("1.5KiB"), Ok(1536));
    assert_eq!(parse_size("2GB"), Err(QuantityError::Form));
    assert_eq!(parse_size(&show_size(u64::MAX)), Ok(u64::MAX));
}

#[test]
fn every_problem_of_a_plan_is_found() {
    let text = r#"
        [[faults]]
        kind = "pause"
        at = "-1s"
        for = "0s"
        node = 7
        colour = "red"

        [[faults]]
        kind = "partition"
        between = ["a", "b"]
        and = ["b"]
    "#;
    let problems = plan_from_toml(text).unwrap_err();
    let found: Vec<String> = problems.iter().map(ToString::to_string).collect();
    insta::assert_debug_snapshot!(found);
}

fn some_duration() -> impl Strategy<Value = Duration> {
    let nanos = prop_oneof![
        1..1_000_u64,
        (1..1_000_u64).prop_map(|micros| micros * 1_000),
        (1..100_000_u64).prop_map(|millis| millis * 1_000_000),
        (1..100_000_u64).prop_map(|seconds| seconds * 1_000_000_000),
        1..=MAX_DURATION.as_nanos() as u64,
    ];
    nanos.prop_map(Duration::from_nanos)
}

/// Any text at all: names come from users' own worlds, too.
fn some_name() -> impl Strategy<Value = String> {
    prop_oneof!["[a-z]{1,8}-[1-9]", any::<String>()]
}

fn some_groups() -> impl Strategy<Value = Groups> {
    let names = proptest::collection::btree_set(some_name(), 1..6);
    (names, any::<prop::sample::Index>()).prop_map(|(names, cut)| {
        let mut one: Vec<String> = names.into_iter().collect();
        let other = one.split_off(cut.index(one.len()) + 1);
        Groups { one, other }
    })
}

fn some_start() -> impl Strategy<Value = Start> {
    let event = prop::sample::select(NOTE_KINDS.to_vec());
    let after = prop_oneof![Just(Duration::ZERO), some_duration()];
    let trigger = (prop::option::of(some_name()), event, 1..=u32::MAX, after);
    let trigger = trigger.prop_map(|(node, event, nth, after)| {
        Start::When(Trigger { node, event: event.to_owned(), nth, after })
    });
    prop_oneof![Just(Start::At(Duration::ZERO)), some_duration().prop_map(Start::At), trigger]
}

/// Generates an action of any kind, also of a new one. The kind's row picks the values that it needs.
fn some_action() -> impl Strategy<Value = Action> {
    let signed = (some_duration(), any::<bool>()).prop_map(|(size, back)| {
        let nanos = size.as_nanos() as i64;
        if back { -nanos } else { nanos }
    });
    let ppm = (-999_999..=1_000_000_i32).prop_filter("nothing", |ppm| *ppm != 0);
    let message = prop::option::of(some_name().prop_filter("no name", |name| !name.is_empty()));
    let details = (some_duration(), signed, ppm, message)
        .prop_map(|(by, by_nanos, ppm, message)| Details { by, by_nanos, ppm, message });
    let pair = (some_name(), some_name()).prop_filter("one node", |(from, to)| from != to);
    let kind = prop::sample::select(FaultKind::list().to_vec());
    (kind, some_groups(), pair, details).prop_map(|(kind, groups, (from, to), details)| {
        let whom = match kind.row().aim {
            Aim::Between | Aim::FromTo => groups,
            Aim::Message => Groups { one: vec![from], other: vec![to] },
            _ => Groups { one: vec![from], other: Vec::new() },
        };
        kind.action(whom, details)
    })
}

fn some_fault() -> impl Strategy<Value = Fault> {
    (some_start(), prop::option::of(some_duration()), some_action(), any::<bool>()).prop_map(
        |(start, length, action, from_message)| {
            let length = length.filter(|_| !action.kind().is_instant());
            let counts_from_message = from_message && action.kind() == FaultKind::HoldMessage;
            Fault { counts_from_message, ..Fault::new(start, length, action) }
        },
    )
}

proptest! {
    #[test]
    fn a_plan_survives_toml(plan in proptest::collection::vec(some_fault(), 0..6)) {
        let text = plan_to_toml(&plan);
        prop_assert_eq!(plan_from_toml(&text), Ok(plan), "{}", text);
    }

    #[test]
    fn a_size_survives_toml(size in any::<u64>(), shift in 0..64_u32) {
        let size = size >> shift << (shift / 2);
        prop_assert_eq!(parse_size(&show_size(size)), Ok(size));
    }
}
