//! The slides of the manual, opened from the disk.

use std::path::Path;

use serde_json::json;

use crate::driver::{Browser, Window};
use crate::lab::assert_no_errors;
use crate::{DESK, END, PAGE_DOWN, RIGHT};

const LEFT: &str = "\u{e012}";
const PAGE_UP: &str = "\u{e00e}";

fn open(window: Window, slide: &str) -> Browser {
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs/slides.html");
    let browser = Browser::start(window);
    browser.open(&format!("file://{}#{slide}", file.canonicalize().expect("the slides").display()));
    browser
}

#[test]
#[ignore = "needs chromium and chromedriver"]
fn each_text_of_each_slide_has_its_own_room_on_three_projectors() {
    let browser = open(DESK, "");
    // Without motion, each box has its last state at once.
    let feature = json!({"name": "prefers-reduced-motion", "value": "reduce"});
    browser.chrome("Emulation.setEmulatedMedia", &json!({"features": [feature]}));
    let flaws = || browser.run(concat!(include_str!("slides.js"), "return flawsOfAll();"));
    for (width, height) in [(1280, 720), (1920, 1080), (1024, 768)] {
        let size =
            json!({"width": width, "height": height, "deviceScaleFactor": 1, "mobile": false});
        browser.chrome("Emulation.setDeviceMetricsOverride", &size);
        browser.until(&format!("innerWidth === {width}"));
        assert_eq!(flaws(), json!([]), "{width}×{height}");
    }
    assert_eq!(browser.run("return performance.getEntriesByType('resource').length"), 0);
    assert_no_errors(&browser);

    browser.run("document.querySelector('#redis-2 h1 span').append(' more'.repeat(80))");
    assert!(flaws().to_string().contains("redis-2: leaves its box"));
}

#[test]
#[ignore = "needs chromium and chromedriver"]
fn keys_a_clicker_and_a_finger_step_and_the_address_follows() {
    let browser = open(Window { height: 720, ..DESK }, "redis-1");
    let assert_at = |id: &str| {
        let shown = "return [location.hash, ...[...document.querySelectorAll('section:not([hidden])')].map((it) => it.id)]";
        assert_eq!(browser.run(shown), json!([format!("#{id}"), id]));
    };
    for (key, number) in [(RIGHT, 2), (" ", 3), (PAGE_DOWN, 4), (PAGE_UP, 3), (LEFT, 2)] {
        browser.press("body", key);
        assert_at(&format!("redis-{number}"));
    }
    for (from, to, number) in [(900, 900, 3), (300, 100, 4), (700, 900, 3), (100, 100, 2)] {
        browser.drag_with("touch", [from, 400], [to, 400]);
        assert_at(&format!("redis-{number}"));
    }
    let moving = |words: &str| {
        browser.run(&format!(
            "show(slides.findIndex((it) => it.textContent.includes('{words}')));
             return document.getAnimations().map((it) => it.animationName)"
        ))
    };
    assert_eq!(
        (moving("runs out"), moving("reads the stock:")),
        (json!(["drain"]), json!(["travel"]))
    );
    browser.press("body", &format!("{END}{RIGHT}"));
    assert_at("choose-7");
    // This part once had more slides.
    browser.run("location.hash = '#threads-26'");
    browser.until("!document.getElementById('threads-1').hidden");
    browser.run("location.hash = '#redlock'");
    browser.until("!document.getElementById('redlock-1').hidden");
    assert_no_errors(&browser);
}

#[test]
#[ignore = "needs chromium and chromedriver"]
fn the_handout_has_each_slide_with_its_number_and_no_text_below_7_pt() {
    let browser = open(DESK, "");
    let colours = |scheme: &str| {
        let features = json!([{"name": "prefers-color-scheme", "value": scheme}]);
        browser
            .chrome("Emulation.setEmulatedMedia", &json!({"media": "print", "features": features}));
        browser.run(
            "const { color, backgroundColor } = getComputedStyle(document.body); return [color, backgroundColor]",
        )
    };
    assert_eq!(colours("dark"), colours("light"), "paper is white in dark mode too");
    let flaws = || browser.run(concat!(include_str!("slides.js"), "return flawsOfHandout();"));
    assert_eq!(flaws(), json!([]));
    browser.run("document.querySelector('svg.lanes').style.width = '160mm'");
    assert!(flaws().to_string().contains(" pt: "));
}
