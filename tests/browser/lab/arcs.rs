//! A student plays the four main lessons, with wrong attempts and wrong remedies.

use serde_json::json;

use super::picture::overprints;
use super::{ENTER, QUIET, add, address, assert_no_errors, choose, lab, open, text};
use crate::driver::Window;
use crate::{DESK, NIGHT, PHONE};

#[derive(Clone, Copy, Debug)]
enum Move {
    /// The fault and the event.
    Add(&'static str, &'static str),
    /// The key and the value.
    Set(&'static str, &'static str),
    Next,
}

use Move::{Add, Next, Set};

const BROKEN: &str = "You broke it";
const NARROWED: &str = "only narrows the gap";
const SOLVED: &str = "Solved";
const OPEN: &str = "○ Nothing is sold twice";

/// Makes each move, and reads the words that the task then has.
fn play(lesson: &str, window: Window, moves: &[(Move, &str)]) {
    let lab = lab(lesson);
    let browser = open(window, &lab);
    // The other seeds would keep a core busy.
    browser.run("lab.look = () => {}");
    browser.until("lab.state === lab.settled");
    for (act, words) in moves {
        let before = address(&browser);
        match *act {
            Add(fault, event) => add(&browser, fault, event),
            Set(key, value) => choose(&browser, key, value),
            Next => browser.press("#next", ENTER),
        }
        browser.until(&format!(
            "{QUIET} && lab.state === lab.settled && location.hash !== {}",
            json!(before)
        ));
        let task = text(&browser, "#task");
        assert!(task.contains(words), "{lesson}, {act:?}: {task}");
        let is_end = task.contains(SOLVED);
        assert!(
            !is_end || [SOLVED, "missed", "holds"].iter().any(|it| words.contains(it)),
            "{lesson}, {act:?}: {task}"
        );
        assert_eq!(browser.run("return !document.getElementById('conclusion').hidden"), is_end);
        assert!(!task.contains("At most"), "an attempt replaces the one before: {task}");
        assert_eq!(overprints(&browser), json!([]), "{lesson}, {act:?}");
    }
    assert!(text(&browser, "#task").contains(SOLVED));
    assert_no_errors(&browser);
}

#[test]
#[ignore = "needs chromium and chromedriver"]
fn a_longer_lease_falls_to_a_longer_pause_and_a_token_does_not() {
    let moves = [
        (Add("buyer-1 stops", "buyer-1 gets the lock"), "It sees 0 left"),
        (Add("buyer-1 stops", "buyer-1 reads 1"), BROKEN),
        (Next, OPEN),
        (Set("lock.ttl", "12s"), OPEN),
        (Set("lock.ttl", "20s"), NARROWED),
        (Next, "Task 3 of 4"),
        (Add("buyer-1 stops for 30 s", "buyer-1 reads 1"), BROKEN),
        (Next, OPEN),
        (Set("shop.fencing", "writes"), "No cure yet. If the next holder pauses too"),
        (Set("shop.fencing", "reads-and-writes"), SOLVED),
        (
            Add("buyer-1 stops", "buyer-1 gets the lock"),
            "The token holds. The store refuses the read of buyer-1",
        ),
    ];
    play("paused-holder", DESK, &moves);
}

#[test]
#[ignore = "needs chromium and chromedriver"]
fn wait_falls_to_a_restart_and_only_the_token_of_the_store_does_not() {
    let moves = [
        (
            Add("redis-1 loses power, and stays down", "buyer-2 reads 1"),
            "A replica has the lock before",
        ),
        (Add("redis-1 loses power, and stays down", "buyer-2 gets the lock"), BROKEN),
        (Next, OPEN),
        (Set("lock.wait_replicas", "1"), NARROWED),
        (Next, "Task 3 of 4"),
        (Add("redis-1 crashes, and restarts", "buyer-2 gets the lock"), BROKEN),
        (Next, OPEN),
        (Set("shop.fencing", "reads-and-writes"), "the lock's token does not grow"),
        (Set("shop.token_from", "store"), SOLVED),
    ];
    play("failover", PHONE, &moves);
}

#[test]
#[ignore = "needs chromium and chromedriver"]
fn a_delayed_restart_falls_to_a_clock_and_the_token_of_the_store_does_not() {
    let moves = [
        (Add("redis-3 crashes, and restarts", "buyer-1 gets the lock"), BROKEN),
        (Next, OPEN),
        (Set("backend.restart_delay", "100ms"), OPEN),
        (Set("backend.restart_delay", "9s"), NARROWED),
        (Next, "Task 3 of 4"),
        (Add("the clock of redis-3 jumps forward", "buyer-1 gets the lock"), BROKEN),
        (Next, OPEN),
        (Set("shop.fencing", "reads-and-writes"), "No cure yet. The shop sells nothing"),
        (Set("shop.token_from", "store"), SOLVED),
        (Add("redis-3 crashes, and restarts", "buyer-1 gets the lock"), "Your fault missed"),
    ];
    play("redlock", Window { dark: true, ..PHONE }, &moves);
}

#[test]
#[ignore = "needs chromium and chromedriver"]
fn a_longer_session_falls_to_a_longer_pause_and_a_token_does_not() {
    let moves = [
        (Add("zk-3 crashes, and stays down", "buyer-1 reads 1"), "No other buyer gets the lock"),
        (Add("buyer-1 stops", "buyer-1 reads 1"), BROKEN),
        (Next, OPEN),
        (Set("lock.session_timeout", "20s"), NARROWED),
        (Next, "Task 3 of 4"),
        (Add("buyer-1 stops for 30 s", "buyer-1 reads 1"), BROKEN),
        (Next, OPEN),
        (Set("shop.fencing", "reads-and-writes"), SOLVED),
    ];
    play("sessions", NIGHT, &moves);
}
