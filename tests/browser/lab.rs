//! The lab: a reader solves a task, types and listens.

mod arcs;
mod edits;
mod faults;
mod fixes;
mod picture;
mod range;

use std::io::{Read as _, Write as _};
use std::net::{SocketAddr, TcpStream};

use fencepost_lab::{Lab, Start};
use serde_json::Value;

use super::driver::{Browser, Window};
use super::{DESK, NIGHT, PHONE, number};

const ENTER: &str = "\u{e007}";

/// Nothing runs, and nothing waits to run.
pub const QUIET: &str = "document.querySelector('#run1[aria-busy=false]') && !document.querySelector('#task[aria-busy=true]')";

/// All seeds have run.
pub const LOOKED: &str = "document.documentElement.dataset.looked === location.hash";

/// A pause for longer than the lease, and no task.
const PAUSE: &str = "title = 'A pause'
seed = 2
backend.kind = 'redis'
lock = { recipe = 'set-nx', ttl = '10s' }
shop = { stock = 1, buyers = 2, work = '1s..2s' }

[[faults]]
kind = 'pause'
node = 'buyer-1'
at = '2s'
for = '15s'
";

/// Opens a lab on a port of its own.
fn lab_of(start: Start) -> Lab {
    Lab::open(SocketAddr::from(([127, 0, 0, 1], 0)), start).expect("it listens")
}

pub fn lab(name: &str) -> Lab {
    lab_of(Start::known(name).expect("a lesson"))
}

fn open(window: Window, lab: &Lab) -> Browser {
    let browser = Browser::start(window);
    browser.open(&lab.url());
    browser.until(QUIET);
    browser
}

/// The lab runs fewer seeds on a busy machine. The clock of this browser stands still, so all seeds run.
pub fn browser_for_all_seeds() -> Browser {
    let browser = Browser::start(DESK);
    let script = serde_json::json!({"source": "performance.now = () => 0"});
    browser.chrome("Page.addScriptToEvaluateOnNewDocument", &script);
    browser
}

pub fn text(browser: &Browser, selector: &str) -> String {
    let text = browser.run(&format!("return document.querySelector('{selector}').innerText"));
    text.as_str().expect("a text").to_owned()
}

pub fn address(browser: &Browser) -> String {
    browser.run("return location.hash").as_str().expect("a text").to_owned()
}

pub fn assert_no_errors(browser: &Browser) {
    let errors = browser.errors();
    assert!(errors.is_empty(), "{errors:?}");
}

/// The middle of an element, in the window.
fn middle(browser: &Browser, selector: &str) -> [i64; 2] {
    let found = browser.run(&format!(
        "const element = document.querySelector('{selector}');
         element.scrollIntoView({{behavior: 'instant', block: 'center'}});
         const box = element.getBoundingClientRect();
         return [(box.left + box.right) / 2, (box.top + box.bottom) / 2].map(Math.round);"
    ));
    [0, 1].map(|axis| found[axis].as_i64().expect("a whole number"))
}

/// Sets a control as a user does.
pub fn choose(browser: &Browser, key: &str, value: &str) {
    browser.run(&format!(
        "const {{ options }} = document.forms.settings.elements['{key}'];
         if (options && ![...options].some((it) => it.value === '{value}')) document.getElementById('more').click();
         const control = document.forms.settings.elements['{key}'];
         control.value = '{value}';
         for (const kind of ['input', 'change']) control.dispatchEvent(new Event(kind));"
    ));
}

/// Adds the fault whose text begins so, at the event whose text begins so.
fn add(browser: &Browser, fault: &str, event: &str) {
    browser.until("document.getElementById('offer-when').options.length > 0");
    browser.run(&format!(
        "for (const [id, begin] of [['offers', '{fault}'], ['offer-when', 'after {event}']]) {{
           const menu = document.getElementById(id);
           menu.value = [...menu.options].find(({{ text }}) => text.startsWith(begin)).value;
           menu.dispatchEvent(new Event('change'));
         }}"
    ));
    browser.press("#adding button", ENTER);
}

/// Follows the first hint.
fn pause_after_the_read(browser: &Browser) {
    add(browser, "buyer-1 stops", "buyer-1 reads 1");
}

pub fn level(browser: &Browser) -> Value {
    browser.run("return document.getElementById('headline').dataset.level")
}

#[test]
#[ignore = "needs chromium and chromedriver"]
fn a_student_solves_tasks_and_takes_the_run_along() {
    let lab = lab("paused-holder");
    let browser = open(Window { height: 800, ..DESK }, &lab);
    assert_eq!(text(&browser, "#headline"), "Nothing goes wrong, but no fault was tried.");
    assert!(text(&browser, "#task").contains("Sell one item twice with a single fault."));
    browser.until(LOOKED);
    assert!(text(&browser, "#others").starts_with("Add a fault."));

    pause_after_the_read(&browser);
    browser.until("document.querySelector('#task.done')");
    let headline = text(&browser, "#headline");
    assert_eq!(headline, "The only item is sold twice.");
    browser.until(LOOKED);
    let losses = text(&browser, "#others [data-level=loses-data] strong");
    assert!(losses.parse::<u32>().expect("a count") > 0);

    browser.press("#task button", ENTER);
    browser.until("document.querySelector('#task:not(.done)')");
    assert!(text(&browser, "#task").contains("make the lease longer than the pause"));
    assert_eq!(browser.run("return document.activeElement.id"), "task", "the focus goes along");
    assert_eq!(
        browser.run("return document.forms.settings.elements['shop.fencing'].disabled"),
        true
    );
    // The task keeps the fault and the seed.
    browser.until(LOOKED);
    let before = address(&browser);
    browser.run("document.querySelector('#cells [data-level=loses-data]').click()");
    let offered = browser.run(
        "return document.querySelectorAll('.bars .bar, #examples button, #adding button:enabled, #faults input:enabled').length",
    );
    assert_eq!((offered, address(&browser)), (0.into(), before));
    browser.run("lab.change('task=4')");
    browser.until("document.querySelector('#task').innerText.startsWith('Task 4')");
    assert_eq!(browser.run("return document.forms.settings.elements['lock.ttl'].disabled"), true);
    choose(&browser, "shop.fencing", "reads-and-writes");
    browser.until("document.querySelector('#task.done')");
    let said = text(&browser, "#said");
    assert!(said.contains("nothing is sold twice"), "{said}");
    assert_eq!(level(&browser), "overlaps");
    assert!(text(&browser, "#headline").starts_with("Nothing is sold twice"));
    browser.until(LOOKED);
    let others = text(&browser, "#others");
    assert!(others.contains(": 0 lose data, ") && others.contains(" overlap but "), "{others}");

    // The address has the whole state.
    let state = address(&browser);
    assert!(state.starts_with("#paused-holder&task=1&add=pause+"), "{state}");
    assert!(state.ends_with("&task=4&shop.fencing=reads-and-writes"), "{state}");
    let before = text(&browser, "#headline");
    let again = open(DESK, &lab);
    again.open("about:blank");
    again.open(&format!("{}{state}", lab.url()));
    again.until(QUIET);
    assert_eq!(text(&again, "#headline"), before);
    assert_eq!(again.run("return document.querySelectorAll('#task.done').length"), 1);
    // The way back leads through the changes.
    browser.run("history.back()");
    browser.until("document.querySelector('#task:not(.done)')");
    assert!(!address(&browser).contains("fencing"));
    // Another lock is no cure.
    choose(&browser, "lock.recipe", "zookeeper");
    browser.until(&format!("{QUIET} && location.hash.endsWith('lock=zookeeper')"));
    assert_eq!(level(&browser), "loses-data");
    assert_eq!(browser.run("return document.querySelectorAll('#task.done').length"), 0);

    again.press("#next-lesson", ENTER);
    again.until(&format!("{QUIET} && /^#failover&.*task=1$/.test(location.hash)"));
    assert_no_errors(&browser);
    assert_no_errors(&again);
}

#[test]
#[ignore = "needs chromium and chromedriver"]
fn a_change_shows_at_once_and_a_wrong_one_is_refused() {
    let lab = lab("clocks");
    let browser = open(DESK, &lab);
    browser.press("#more", ENTER);
    let mut times: Vec<f64> = Vec::new();
    for buyers in ["4", "5", "2", "3"] {
        choose(&browser, "shop.buyers", buyers);
        let drawn = "document.documentElement.dataset.took";
        browser.until(&format!("{QUIET} && {drawn} && location.hash.endsWith('buyers={buyers}')"));
        times.push(number(&browser.run("return Number(document.documentElement.dataset.took)")));
    }
    println!("from a change to the drawn run: {times:?} ms");
    let headline = text(&browser, "#headline");
    choose(&browser, "lock.ttl", "ten seconds");
    browser.until("!document.querySelector('#refusal').hidden");
    let refusal = text(&browser, "#refusal");
    assert!(
        refusal.contains("clocks.toml:") && refusal.contains("expected a duration such as"),
        "{refusal}"
    );
    assert_eq!(text(&browser, "#headline"), headline, "the last run stays");
    choose(&browser, "lock.ttl", "20s");
    browser.until("document.querySelector('#refusal').hidden");
    let said = text(&browser, "#said");
    assert!(said.starts_with("With a lease of 20 s, "), "{said}");
    // The lease has another name for the second lock than for the others.
    for (key, value) in
        [("lock.recipe", "zookeeper"), ("lock.session_timeout", "15s"), ("lock.recipe", "redlock")]
    {
        choose(&browser, key, value);
        let change = key.trim_end_matches(".recipe");
        browser.until(&format!("{QUIET} && location.hash.endsWith('{change}={value}')"));
    }
    assert_eq!(browser.run("return document.querySelector('#refusal').hidden"), true);
    // A refusal is an answer with the status 422, which the console lists as an error.
    let errors = browser.errors();
    assert!(
        errors.iter().all(|error| error["message"].as_str().is_some_and(|it| it.contains("422"))),
        "{errors:?}"
    );
}

#[test]
#[ignore = "needs chromium and chromedriver"]
fn it_works_on_a_phone_in_the_dark_and_for_a_screen_reader() {
    let lab = lab("race");
    let ground = "return getComputedStyle(document.body).backgroundColor";
    let [day, night] = [PHONE, NIGHT].map(|window| {
        let browser = open(window, &lab);
        let wide = browser.run("return document.scrollingElement.scrollWidth - innerWidth");
        assert!(number(&wide) <= 0.0, "{wide}");
        let chart = browser.run(
            "return document.querySelector('.machines').getBoundingClientRect().top / innerHeight",
        );
        assert!(number(&chart) < 0.7, "the picture begins on the first screen: {chart}");
        assert_no_errors(&browser);
        browser.run(ground)
    });
    assert_ne!(day, night);

    let browser = open(DESK, &lab_of(Start::text(PAUSE.to_owned())));
    browser.until(&format!("{QUIET} && document.querySelector('.bars .grip')"));
    let nodes = browser.accessible_nodes();
    let named = |role: &str| {
        let of_role =
            nodes.iter().filter(|node| node["role"]["value"] == role && node["ignored"] != true);
        of_role
            .map(|node| node["name"]["value"].as_str().unwrap_or_default().to_owned())
            .collect::<Vec<_>>()
    };
    for role in ["combobox", "textbox", "spinbutton", "button", "slider", "checkbox"] {
        let names = named(role);
        assert!(
            !names.is_empty() && names.iter().all(|name| !name.is_empty()),
            "{role}: {names:?}"
        );
    }
    assert!(named("slider").contains(&"buyer-1 stops".to_owned()), "{:?}", named("slider"));
    assert!(named("heading")[0].contains("sold twice"), "{:?}", named("heading"));
    assert_eq!(named("status").len(), 2, "the sentence on the change, and the chosen moment");
}

#[test]
#[ignore = "needs chromium and chromedriver"]
fn it_fetches_nothing_from_elsewhere_and_shows_texts_as_texts() {
    let lab = lab("race");
    let browser = open(DESK, &lab);
    let evil = "<img src=x onerror='window.hacked = 1'>";
    let file = format!(
        "title = \"{evil}\"\nexplain = \"{evil}\"\nlock.recipe = 'none'\n[[tasks]]\ntext = \"{evil}\"\nshows = ['oversell']"
    );
    let file = Value::from(file);
    browser.run(&format!(
        "const text = document.getElementById('text'); text.value = {file}; text.dispatchEvent(new Event('change'));"
    ));
    browser.until(&format!("{QUIET} && location.hash.includes('&text=')"));
    assert!(text(&browser, "#task").contains("<img"), "it is there as text");
    assert_eq!(browser.run("return document.images.length + (window.hacked ?? 0)"), 0);
    let fetched = browser.run(
        "return performance.getEntriesByType('resource').map((one) => new URL(one.name).origin)",
    );
    let fetched = fetched.as_array().expect("a list");
    let own = lab.url();
    assert!(
        fetched.len() > 1
            && fetched.iter().all(|one| format!("{}/", one.as_str().unwrap_or_default()) == own),
        "{fetched:?}"
    );
}

/// What a page of another website could make a browser send.
#[test]
fn requests_of_other_pages_are_refused() {
    let lab = lab("race");
    let own = lab.address().to_string();
    let ask = |host: &str, more: &str| {
        let mut stream = TcpStream::connect(lab.address()).expect("the lab listens");
        let body = "{\"from\":\"race\"}";
        let length = body.len();
        write!(stream, "POST /run HTTP/1.1\r\nHost: {host}\r\nConnection: close\r\nContent-Length: {length}\r\n{more}\r\n{body}")
            .expect("it reads");
        let mut answer = String::new();
        stream.read_to_string(&mut answer).expect("it answers");
        answer.split(' ').nth(1).expect("a status").to_owned()
    };
    assert_eq!(ask(&own, ""), "200");
    assert_eq!(ask(&own, &format!("Origin: http://{own}\r\n")), "200");
    assert_eq!(ask(&own, "Origin: http://example.org\r\n"), "403");
    assert_eq!(ask("example.org", ""), "403");
}
