//! The pages in a real browser. The tests need `chromium` and `chromedriver` (Debian's `chromium`
//! and `chromium-driver`), so they are ignored by default:
//!
//! ```text
//! cargo test --workspace --test browser -- --ignored --skip site::
//! ```

mod compare;
mod diagram;
mod driver;
mod lab;
mod lessons;
mod site;
mod slides;

use std::path::PathBuf;

use fencepost::scenario::Scenario;
use fencepost_report::html::page_with_fix;
use serde_json::Value;

use self::driver::{Browser, Window};

const DESK: Window = Window { width: 1280, height: 900, dark: false };
const NIGHT: Window = Window { dark: true, ..DESK };
const PHONE: Window = Window { width: 390, height: 844, dark: false };

const RIGHT: &str = "\u{e014}";
const PAGE_DOWN: &str = "\u{e00f}";
const END: &str = "\u{e010}";

/// Writes a scenario's page, and says where it is.
fn page_of(scenario: &Scenario, name: &str) -> String {
    let outcome = scenario.run(scenario.seed).expect("it runs");
    let page = page_with_fix(scenario, &outcome, Some("fencepost run it"));
    write_page(name, &page)
}

/// Writes a page into a file, and says where it is.
fn write_page(name: &str, page: &str) -> String {
    let folder = PathBuf::from(env!("CARGO_TARGET_TMPDIR"));
    let file = folder.join(format!("{name}.html"));
    std::fs::write(&file, page).expect("the folder is there");
    format!("file://{}", file.display())
}

fn seed_file(name: &str) -> Scenario {
    let folder = PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("../../seeds");
    Scenario::read(&folder.join(name)).unwrap_or_else(|error| panic!("{error}"))
}

fn number(value: &Value) -> f64 {
    value.as_f64().unwrap_or_else(|| panic!("no number: {value}"))
}

fn assert_alive(browser: &Browser) {
    assert_eq!(browser.run("return document.documentElement.classList.contains('ready')"), true);
    let errors = browser.errors();
    assert!(errors.is_empty(), "{errors:?}");
}

#[test]
#[ignore = "needs chromium and chromedriver"]
fn two_holders_are_on_screen_and_the_player_steps() {
    let browser = Browser::start(DESK);
    browser.open(&page_of(&seed_file("basics/paused-holder.toml"), "paused-holder"));
    assert_alive(&browser);
    assert_eq!(browser.run("return document.querySelectorAll('.strip').length"), 2, "the cure");

    let overlap = browser.run(
        "document.querySelector('.stage').scrollIntoView({behavior: 'instant'});
         const box = document.querySelector('.diagram .overlap rect').getBoundingClientRect();
         return [box.left, box.right, box.top, box.bottom, innerWidth, innerHeight];",
    );
    let [left, right, top, bottom, width, height] =
        [0, 1, 2, 3, 4, 5].map(|place| number(&overlap[place]));
    assert!(left >= 0.0 && right <= width && right > left + 2.0, "{overlap}");
    assert!(top >= 0.0 && bottom <= height && bottom > top + 20.0, "{overlap}");

    let moment = || browser.run("return document.querySelector('.moment').innerText");
    browser.press(".diagram", "v");
    let first = moment();
    assert!(first.as_str().is_some_and(|text| text.contains("VIOLATION two-holders")), "{first}");
    browser.press(".diagram", RIGHT);
    let second = moment();
    assert_ne!(first, second);
    let hash = browser.run("return location.hash");
    assert!(hash.as_str().is_some_and(|hash| hash.starts_with("#run1-0-")), "{hash}");
    browser.press(".diagram", END);
    assert_ne!(moment(), second);
    assert_alive(&browser);
}

#[test]
#[ignore = "needs chromium and chromedriver"]
fn a_link_leads_to_its_moment_and_a_click_shows_causes_and_effects() {
    let browser = Browser::start(DESK);
    let page = page_of(&seed_file("basics/paused-holder.toml"), "linked");
    browser.open(&page);
    // The first sentence of the list about an order.
    let anchor = browser.run(
        "const lines = [...document.querySelectorAll('ol.steps li')];
         return lines.find((line) => line.innerText.includes('accepts an order')).id;",
    );
    let anchor = anchor.as_str().expect("an anchor").to_owned();
    browser.open("about:blank");
    browser.open(&format!("{page}#{anchor}"));
    let moment = || browser.run("return document.querySelector('.moment').innerText");
    let said = moment();
    assert!(said.as_str().is_some_and(|text| text.contains("accepts an order")), "{said}");
    let related = "return [document.querySelectorAll('.message.cause').length,
                           document.querySelectorAll('.message.effect, .message.chosen').length]";
    let found = browser.run(related);
    assert!(number(&found[0]) >= 1.0, "the write that brought it about: {found}");
    browser.run("document.querySelector('.message.cause').dispatchEvent(new MouseEvent('click', {bubbles: true}))");
    assert_ne!(moment(), said);
    let found = browser.run(related);
    assert!(number(&found[1]) >= 1.0, "{found}");
    assert_alive(&browser);
}

#[test]
#[ignore = "needs chromium and chromedriver"]
fn a_scenario_cannot_put_a_script_into_the_page() {
    let evil = "</script><script>window.hacked = 1</script><img src=x onerror='window.hacked = 2'>";
    let scenario = seed_file("basics/paused-holder.toml").but(|s| {
        (s.title, s.explain) = (evil.to_owned(), evil.to_owned());
    });
    let browser = Browser::start(DESK);
    browser.open(&page_of(&scenario, "evil"));
    browser.press(".diagram", RIGHT);
    assert_alive(&browser);
    assert_eq!(browser.run("return window.hacked === undefined"), true);
    assert_eq!(browser.run("return document.querySelectorAll('img').length"), 0);
    assert_eq!(browser.run("return document.querySelector('.run h2').textContent"), evil);
}

#[test]
#[ignore = "needs chromium and chromedriver"]
fn it_fits_a_phone_and_follows_the_dark() {
    let page = page_of(&seed_file("basics/paused-holder.toml"), "phone");
    let ground = "return getComputedStyle(document.body).backgroundColor";
    let [day, night] = [PHONE, NIGHT].map(|window| {
        let browser = Browser::start(window);
        browser.open(&page);
        assert_alive(&browser);
        let widths = browser.run("return [document.scrollingElement.scrollWidth, innerWidth]");
        assert!(
            number(&widths[0]) <= number(&widths[1]),
            "nothing to scroll to the side: {widths}"
        );
        browser.run(ground)
    });
    assert_ne!(day, night);
}

/// On a laptop and on a phone, a reader sees the headline and the diagram without scrolling down.
#[test]
#[ignore = "needs chromium and chromedriver"]
fn the_first_screen_tells_the_story() {
    let pages = [("basics", "paused-holder"), ("redis/sentinel", "sentinel-lost-lock")].map(
        |(group, name)| {
            page_of(&seed_file(&format!("{group}/{name}.toml")), &format!("first-{name}"))
        },
    );
    for window in [Window { height: 800, ..DESK }, PHONE] {
        let browser = Browser::start(window);
        for page in &pages {
            browser.open(page);
            let headline = browser.run("return document.querySelector('h1').innerText");
            let said = "two buyers hold the lock at once, and the only item is sold twice.";
            assert!(headline.as_str().is_some_and(|text| text.ends_with(said)), "{headline}");
            let cut = browser.run(
                "const seen = ['h1', '.steps-over-time'];
                 return seen.filter((selector) => {
                   const box = document.querySelector(selector).getBoundingClientRect();
                   return box.width < 2 || box.left < 0 || box.top < 0 || box.right > innerWidth + 1 || box.bottom > innerHeight;
                 });",
            );
            assert_eq!(cut, serde_json::json!([]), "{page}, {} pixels", window.width);
            let axis = browser.run("return document.querySelector('.axis .scale').textContent");
            assert!(axis.as_str().is_some_and(|text| text.contains("not to scale")), "{axis}");
            let wide = browser.run("return document.scrollingElement.scrollWidth - innerWidth");
            assert!(number(&wide) <= 0.0, "{page}: {wide}");
        }
    }
}

#[test]
#[ignore = "needs chromium and chromedriver"]
fn the_cause_stands_under_the_first_diagram_and_space_plays_the_picture_in_view() {
    let page = page_of(&seed_file("basics/paused-holder.toml"), "why");
    for window in [DESK, PHONE] {
        let browser = Browser::start(window);
        browser.open(&page);
        let found = browser.run(
            "const [diagram, why] = ['.steps-over-time', '.why'].map((it) => document.querySelector(it));
             const [above, own] = [diagram, why].map((it) => it.getBoundingClientRect());
             const hasHint = getComputedStyle(diagram, '::before').content.includes('Scroll');
             return [own.top - above.bottom < 20 && own.bottom < innerHeight, why.innerText.includes('buyer-1 paused'),
                     hasHint === diagram.scrollWidth > diagram.clientWidth]",
        );
        assert_eq!(found, serde_json::json!([true, true, true]), "{} pixels", window.width);
        let play = "document.querySelector('[name=play]')";
        browser.run(&format!("{play}.scrollIntoView({{behavior: 'instant', block: 'center'}})"));
        let space = serde_json::json!({"type": "keyDown", "key": " "});
        browser.chrome("Input.dispatchKeyEvent", &space);
        assert_eq!(browser.run(&format!("return {play}.textContent")), "Stop");
    }
}

#[test]
#[ignore = "needs chromium and chromedriver"]
fn the_chart_folds_the_pings_to_a_dead_master() {
    let browser = Browser::start(DESK);
    browser.open(&page_of(&seed_file("redis/sentinel/sentinel-lost-lock.toml"), "pings"));
    let counts = browser.run(
        "const { fate } = JSON.parse(document.querySelector('.data').textContent).runs[0].messages;
         const drawn = document.querySelector('.diagram').querySelectorAll('.obstacle');
         return [fate.filter((it) => it !== 1).length, drawn.length];",
    );
    assert!(number(&counts[1]) > 0.0 && 4.0 * number(&counts[1]) < number(&counts[0]), "{counts}");
}

#[test]
#[ignore = "needs chromium and chromedriver"]
fn twenty_thousand_records_are_drawn() {
    let scenario = seed_file("redis/sentinel/sentinel-minority.toml");
    let records = scenario.run(scenario.seed).expect("it runs").run.history.records().len();
    assert!(records > 20_000, "{records}");
    let browser = Browser::start(DESK);
    browser.open(&page_of(&scenario, "long"));
    assert_alive(&browser);
    let drawn = browser.run("return document.querySelectorAll('.message').length");
    assert!(number(&drawn) > 10.0, "{drawn}");
    let opened =
        browser.run("return performance.timing.loadEventEnd - performance.timing.navigationStart");
    println!("{records} records: open after {opened} ms");
    // All of it at once is drawn too.
    browser.press(".diagram", "0");
    let note = browser.run("return document.querySelector('.diagram .note').textContent");
    assert!(note.as_str().is_some_and(|text| text.contains("zoom in")), "{note}");
    assert_alive(&browser);
}
