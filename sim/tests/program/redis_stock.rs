//! What the commands say about a stock in Redis, and about servers that no buyer uses.

use fencepost_scale::first;

use super::*;

#[test]
fn people_find_the_flash_sale_by_their_own_words() {
    for words in ["DECR", "flash sale"] {
        let listed = line(&format!("scenarios {words}"));
        for name in ["race", "failover", "two-masters", "old-snapshot"] {
            assert!(stdout(&listed).contains(&format!("stock-in-redis-{name}")), "{words}: {name}");
        }
    }
}

#[test]
fn run_does_not_judge_servers_that_no_buyer_uses() {
    let command = "run stock-in-redis-two-masters-cure --set lock.stock_in=store --format json";
    let run = json(&line(command));
    let warning = run["warnings"][0].as_str().unwrap();
    assert!(warning.contains("no buyer of `conditional-update` uses `redis-sentinel`"), "{run}");
    assert_eq!(run["level"], "not-judged");
}

#[test]
fn an_empty_disk_of_the_store_gets_a_warning() {
    let fault = r#"faults=[{kind="crash",node="store",at="1ms",for="1s",disk="empty"}]"#;
    let done = line(&format!("run paused-holder --set {fault}"));
    assert!(stdout(&done).contains("an empty disk only restarts it"), "{}", stdout(&done));
}

#[test]
fn check_refuses_a_stock_on_servers_without_one_master() {
    for lock in ["curator", "node-redlock@redlock"] {
        let done = line(&format!("check {lock} --set stock_in=redis"));
        assert_eq!(done.status.code(), Some(2));
        assert!(stderr(&done).contains("stock-in-redis-failover"), "{}", stderr(&done));
    }
}

#[test]
fn check_never_says_that_unused_servers_hold() {
    let done = line("check conditional-update@sentinel");
    assert_ne!(done.status.code(), Some(0), "{}", stdout(&done));
    assert!(
        [stdout(&done), stderr(&done)].concat().contains("no buyer of `conditional-update` uses")
    );
}

#[test]
fn check_finds_the_lost_deduction_and_advises_the_update() {
    let done =
        line("check conditional-update@sentinel --set stock_in=redis --set backend.down_after=2s");
    let answer = Vec::from_iter(stdout(&done).split_whitespace()).join(" ");
    assert!(answer.contains("brings a sold item back"), "{answer}");
    assert!(answer.contains("Fix: let a conditional `UPDATE`"), "{answer}");
    assert!(answer.contains("SET stock :items KEEPTTL"), "{answer}");
    assert!(!answer.contains("not-judged"), "{answer}");
}

/// Returns the answer of `check` in one line, after the check of its fix has passed.
fn answer_with_a_working_fix(arguments: &str) -> String {
    let answer = stdout(&line(&format!("check {arguments}"))).replace(" \\\n", "");
    let (_, fixed) =
        answer.split_once("and passes:\n  fencepost ").unwrap_or_else(|| panic!("{answer}"));
    let command = fixed.lines().next().expect("a command");
    assert_eq!(command.matches("stock_in=").count(), 1, "{command}");
    let fixed = line(&command.replace('\'', ""));
    assert_eq!(fixed.status.code(), Some(0), "{}", stdout(&fixed));
    Vec::from_iter(answer.split_whitespace()).join(" ")
}

#[test]
fn check_gives_each_failure_of_a_script_its_cause_and_a_fix_that_works() {
    let cases = [
        ("stock_in=redis", "Redis restarts from an older snapshot", "shop.reload=when-sold-out"),
        ("stock_in=redis --set save=\"\"", "without the key", "lock.stock_in=redis-and-store"),
        ("stock_in=redis-and-store --set save=\"\"", "without the key", "Fix: reload the key"),
        ("stock_in=redis --set shop.retries=3", "a retry take a second item", "shop.order_id=true"),
        (
            "stock_in=redis --set shop.reload=when-sold-out",
            "a reload offers",
            "conditional `UPDATE`",
        ),
    ];
    for (settings, cause, fix) in first(1, cases) {
        let answer =
            answer_with_a_working_fix(&format!("conditional-update@redis --set {settings}"));
        assert!(answer.starts_with("A script on one Redis can "), "{answer}");
        assert!(answer.contains(cause) && answer.contains(fix), "{answer}");
        let prose = answer.replace("lock.stock_in", "");
        assert!(!prose.contains("lock") && !prose.contains("lease"), "{answer}");
    }
}

#[test]
fn check_advises_a_script_only_where_that_is_enough() {
    for (limits, fix) in
        first(1, [(" --assume everyday", "in one script"), ("", "conditional `UPDATE`")])
    {
        let answer = answer_with_a_working_fix(&format!("none@redis --set stock_in=redis{limits}"));
        assert!(answer.contains(fix) && answer.matches("Fix").count() == 1, "{answer}");
    }
}

#[test]
fn check_offers_no_token_for_a_stock_in_redis() {
    for lock in ["redisson@sentinel", "redis-py", "conditional-update@cluster"] {
        let about = line(&format!("check {lock} --set stock_in=redis --about"));
        let cures = Vec::from_iter(stdout(&about).lines().filter(|it| it.starts_with("Fix: ")));
        assert!(cures.contains(&"Fix: store decides each sale"), "{cures:?}");
        let is_token =
            |it: &&str| ["token", "czxid", "version"].iter().any(|word| it.contains(word));
        assert!(!cures.iter().any(is_token), "{cures:?}");
    }
}

/// With one item and one rival, that write changes nothing.
#[test]
fn check_finds_the_late_write_that_undoes_several_sales() {
    let limits = "pause=0s,cut=0s,clock=0s,late-write=10s,outages=never,all-limits=never";
    let check = format!(
        "check redis-py --set timeout=30 --set stock_in=redis --set work=2s --assume {limits}"
    );
    let answer = Vec::from_iter(stdout(&line(&check)).split_whitespace()).join(" ");
    assert!(answer.contains("sells an item twice"), "{answer}");
    let done = line(&format!("{check} --run late-write"));
    assert!(stdout(&done).contains("level     loses-data"), "{}", stdout(&done));
}

#[test]
fn the_page_of_a_known_failure_names_the_scenario_with_its_fix() {
    let name = "stock-in-redis-two-masters";
    let page = stdout(&line(&format!("run {name} --format html"))).to_owned();
    assert!(page.contains(&format!("{name}-cure</code> runs this scenario with its fix.")));
}
