//! The time from a change in the lab to the drawn run, for each lesson, in headless Chromium.
//!
//! ```text
//! cargo bench --bench lab
//! cargo bench --bench lab -- http://127.0.0.1:8000/lab.html   # the lab of the static site
//! ```
//!
//! The changes follow each other while the page still runs the other seeds, as those of a reader do.

#[allow(dead_code, reason = "the tests use the rest")]
#[path = "../driver.rs"]
mod driver;

use std::net::SocketAddr;

use driver::{Browser, Window};
use fencepost_lab::{Lab, Start};
use fencepost_lessons::lessons;

/// Makes ten changes, and returns the milliseconds that each took.
const CHANGES: &str = "
    const wait = (ms) => new Promise((done) => setTimeout(done, ms));
    const { dataset } = document.documentElement;
    return (async () => {
      const times = [];
      for (const number of [4, 5, 2, 3, 4]) {
        for (const change of [`shop.buyers=${number}`, `seed=${100 + times.length}`]) {
          await wait(300);
          lab.change(change);
          while (!dataset.took) await wait(20);
          times.push(Number(dataset.took));
        }
      }
      return times;
    })();";

fn main() {
    // `cargo test --all-targets` starts benchmarks too, on machines without a browser.
    if !std::env::args().any(|argument| argument == "--bench") {
        return;
    }
    let site = std::env::args().find(|argument| argument.starts_with("http"));
    let browser = Browser::start(Window { width: 1280, height: 900, dark: false });
    println!(
        "| lesson | median | longest | median ÷ that of the first lesson |\n|---|--:|--:|--:|"
    );
    let mut first = None;
    for lesson in lessons::all() {
        let local = || {
            let start = Start::known(lesson.name).expect("a lesson");
            Lab::open(SocketAddr::from(([127, 0, 0, 1], 0)), start).expect("it listens").url()
        };
        // Each lesson begins with a new page, and so with code that the browser has not optimised yet.
        browser.open("about:blank");
        browser.open(&site.as_ref().map_or_else(local, |site| format!("{site}#{}", lesson.name)));
        browser.until("document.documentElement.dataset.took");
        let mut times: Vec<u64> = serde_json::from_value(browser.run(CHANGES)).expect("times");
        times.sort_unstable();
        let (median, longest) = (times[times.len() / 2], times[times.len() - 1]);
        let percent = 100 * median / *first.get_or_insert(median.max(1));
        println!("| `{}` | {median} ms | {longest} ms | {percent} % |", lesson.name);
    }
}
