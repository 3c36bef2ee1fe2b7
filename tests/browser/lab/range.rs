//! The slider, and the lines above it.

use fencepost_lab::Start;

use super::{LOOKED, PAUSE, assert_no_errors, browser_for_all_seeds, lab, lab_of, open, text};
use crate::driver::Browser;
use crate::{DESK, number};

/// Moves the slider over some values as a finger does.
fn slide(browser: &Browser, values: &str) {
    browser.run(&format!(
        "const slider = document.getElementById('slider');
         for (const value of {values}) {{
           slider.value = value;
           slider.dispatchEvent(new Event('input'));
         }}
         slider.dispatchEvent(new Event('change'));"
    ));
}

#[test]
#[ignore = "needs chromium and chromedriver"]
fn the_slider_shows_violations_against_waiting_time() {
    let lab = lab_of(Start::text(PAUSE.to_owned()));
    let browser = browser_for_all_seeds();
    browser.open(&lab.url());
    browser.until(LOOKED);
    let count = "return document.querySelector('#curves .wrong polyline').getAttribute('points').split(' ').length";
    assert!(number(&browser.run(count)) > 5.0);
    let short = text(&browser, "#point");
    assert!(short.starts_with("With a lease of 10 s, ") && !short.contains(" 0 of "), "{short}");

    let pages = || browser.run("return history.length").as_i64().expect("a number");
    let before = pages();
    slide(&browser, "[12, 16, 20]");
    browser.until(&format!("location.hash.endsWith('lock.ttl=20s') && {LOOKED}"));
    assert_eq!(pages(), before + 1, "one change");
    let long = text(&browser, "#point");
    assert!(long.starts_with("With a lease of 20 s, 0 of "), "{long}");
    assert!(long.contains(" runs lose data, and a buyer waits up to "), "{long}");
    assert_eq!(
        text(&browser, "#said"),
        "With a lease of 20 s, buyer-2 waits for up to 23.6 s, and nothing is sold twice."
    );
    assert_no_errors(&browser);
}

#[test]
#[ignore = "needs chromium and chromedriver"]
fn the_slider_does_not_change_what_a_task_keeps() {
    let lab = lab("paused-holder");
    let browser = open(DESK, &lab);
    browser.until(LOOKED);
    slide(&browser, "[30]");
    let said = text(&browser, "#point");
    assert!(said.starts_with("With a lease of 30 s, "), "{said}");
    assert_eq!(browser.run("return location.hash"), "#paused-holder&task=1");
}
