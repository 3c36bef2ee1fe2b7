//! The form for `check`.

use serde_json::json;

use super::Site;
use crate::DESK;
use crate::driver::Browser;
use crate::lab::{QUIET, address, assert_no_errors, level, text};

const DONE: &str = "document.querySelector('#answer[aria-busy=false]')";

/// Within these limits, a lease of 15 s holds, and one of 5 s does not.
const LIMITS: &str = "assume=pause=4s,cut=4s,clock=1s,late-write=2s,server-killed=never,server-power-loss=never,long-outage=never";

/// Types into a field. With `is_left`, the user then leaves it.
fn enter(browser: &Browser, field: &str, value: &str, is_left: bool) {
    browser.run(&format!(
        "const field = document.forms.question.elements.{field};
         field.value = {};
         for (const kind of {is_left} ? ['input', 'change'] : ['input']) field.dispatchEvent(new Event(kind, {{ bubbles: true }}));",
        json!(value)
    ));
}

fn verdict(browser: &Browser) -> String {
    browser.until("document.querySelector('#answer .answer')");
    text(browser, "#answer .answer")
}

#[test]
#[ignore = "needs the site, chromium and chromedriver"]
fn a_user_sets_lease_and_work_and_opens_the_run_behind_a_margin() {
    let (site, browser) = (Site::serve("form"), Browser::start(DESK));
    site.open(&browser, "check.html");
    enter(&browser, "lease", "10s", true);
    enter(&browser, "work", "2s", true);
    enter(&browser, "set", "clients=3\nnetwork.latency = 1ms", true);
    browser.until(DONE);
    let asked = "#redis-py&on=redis&lease=10s&work=2s&set=clients=3&set=network.latency+=+1ms";
    assert_eq!(address(&browser), asked);
    assert!(verdict(&browser).ends_with("can lose data, with the data in a database."));
    let answer = text(&browser, "#answer");
    assert!(
        answer.contains("A process pause of 8 s")
            && answer.contains("Fix: let your database issue"),
        "{answer}"
    );
    assert!(answer.contains(
        "fencepost check redis-py --on redis --set lease=10s --set work=2s --set clients=3"
    ));

    browser.run("[...document.links].find((link) => link.text === 'pause').click()");
    browser.until(QUIET);
    assert_eq!(level(&browser), "loses-data");
    let fault =
        browser.run("const [{ text, length }] = lab.answer.faults; return `${text} for ${length}`");
    assert_eq!(fault, "buyer-1 stops for 8s");

    site.open(&browser, &format!("check.html{asked}"));
    browser.until(DONE);
    assert_eq!(text(&browser, "#answer"), answer);
    assert_eq!(browser.run("return document.forms.question.elements.work.value"), "2s");
    browser.until("document.querySelector('.failure img').naturalWidth > 0");
    assert_no_errors(&browser);
}

#[test]
#[ignore = "needs the site, chromium and chromedriver"]
fn the_form_chooses_among_several_locks_within_limits() {
    let (site, browser) = (Site::serve("several"), Browser::start(DESK));
    site.open(&browser, "check.html#none&work=1s&assume=everyday&beside=set-nx@redis");
    assert!(verdict(&browser).starts_with("Take set-nx@redis: it holds."));
    assert_no_errors(&browser);
}

#[test]
#[ignore = "needs the site, chromium and chromedriver"]
fn no_answer_stays_beside_another_question() {
    let (site, browser) = (Site::serve("answers"), Browser::start(DESK));
    site.trap_at("lease=7s");
    let safe = format!("#redis-py&lease=15s&work=2s&{LIMITS}");
    site.open(&browser, "check.html");
    let ask_what_holds = || {
        browser.run(&format!("location.hash = {}", json!(safe)));
        browser.until("document.querySelector('#answer .answer.safe')");
    };
    let assert_refused = |said: &str| {
        browser.until("!document.getElementById('refusal').hidden");
        let refusal = text(&browser, "#refusal");
        assert!(refusal.contains(said), "{refusal}");
        assert_eq!(text(&browser, "#answer"), "");
    };
    ask_what_holds();
    enter(&browser, "lease", "5s", false);
    assert_eq!(text(&browser, "#answer"), "");
    enter(&browser, "lease", "5s", true);
    assert!(
        verdict(&browser)
            .ends_with("can lose data within your limits, with the data in a database.")
    );

    for (lease, said) in [("7s", "RuntimeError: unreachable"), ("<b>x</b>", "lease=<b>x</b>")] {
        ask_what_holds();
        enter(&browser, "lease", lease, true);
        assert_refused(said);
    }
    let wrong = [
        (format!("{safe}&leas=1s"), "It accepts: on=…"),
        (format!("{safe}&lease=1s"), "lease= twice"),
        (format!("{safe}&set=timeout=60"), "sets the lease or the work again"),
        (format!("{safe}&on=oracle"), "`oracle`: there are no such servers"),
        (format!("{safe}%2"), "incomplete or damaged"),
        ("#no-such-lock".to_owned(), "no-such-lock"),
    ];
    for (address, said) in wrong {
        ask_what_holds();
        browser.run(&format!("location.hash = {}", json!(address)));
        assert_refused(said);
    }
}

#[test]
#[ignore = "needs the site, chromium and chromedriver"]
fn a_newer_question_replaces_one_that_never_ends() {
    let (site, browser) = (Site::serve("endless"), Browser::start(DESK));
    let worker = std::fs::read_to_string(site.file("worker.js")).expect("the script");
    let endless = "const answer = onmessage;
                   onmessage = (event) => { while (event.data.request.includes('redisson')); answer(event); };";
    std::fs::write(site.file("worker.js"), worker + endless).expect("a file");
    site.open(&browser, &format!("check.html#redis-py&lease=15s&work=2s&{LIMITS}"));
    browser.until(DONE);
    enter(&browser, "lock", "redisson", true);
    assert_eq!(
        (text(&browser, "#status"), text(&browser, "#answer")),
        ("Checking…".to_owned(), String::new())
    );
    enter(&browser, "lock", "django-redis", true);
    verdict(&browser);
    assert!(text(&browser, "#answer p").starts_with("django-redis"));
    assert_no_errors(&browser);
}
