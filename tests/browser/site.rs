//! The static site, in a sub-folder of a plain file server. `.ci/nightly site` builds it into `target/site` and runs these tests.

mod check;
mod same;

use std::fs::{self, File};
use std::io::{BufRead as _, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::UNIX_EPOCH;

use fencepost_lessons::lessons;
use serde_json::json;

use super::driver::Browser;
use super::lab::{
    LOOKED, QUIET, address, assert_no_errors, browser_for_all_seeds, choose, level, text,
};
use super::{DESK, PHONE, number};

const FOLDER: &str = "some/folder";

/// A copy of the site on Python's file server, which ends with this value.
struct Site {
    server: Child,
    root: PathBuf,
    url: String,
}

impl Site {
    /// Each test has a copy under its own name, which it may damage.
    fn serve(name: &str) -> Self {
        let root = Path::new(env!("CARGO_TARGET_TMPDIR")).join("site").join(name);
        let _ = fs::remove_dir_all(&root);
        fs::create_dir_all(root.join(FOLDER)).expect("a folder");
        let built = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../target/site");
        for file in fs::read_dir(built).expect("`sim/site/build` writes target/site") {
            let file = file.expect("a file");
            fs::copy(file.path(), root.join(FOLDER).join(file.file_name())).expect("a copy");
        }
        let server = Command::new("python3")
            .args(["-u", "-m", "http.server", "0", "--bind", "127.0.0.1"])
            .current_dir(&root)
            .stdout(Stdio::piped())
            .stderr(File::create(root.join("log")).expect("a file"))
            .spawn()
            .expect("python3");
        let mut site = Self { server, root, url: String::new() };
        let mut said = String::new();
        let output = site.server.stdout.as_mut().expect("a pipe");
        BufReader::new(output).read_line(&mut said).expect("a line");
        site.url = said.split(['(', ')']).nth(1).expect("its address").to_owned() + FOLDER;
        site
    }

    fn open(&self, browser: &Browser, page: &str) {
        browser.open(&format!("{}/{page}", self.url));
    }

    fn file(&self, name: &str) -> PathBuf {
        self.root.join(FOLDER).join(name)
    }

    /// Makes the simulator trap in each request that has this text.
    fn trap_at(&self, text: &str) {
        let script = fs::read_to_string(self.file("simulator.js")).expect("the script");
        // The bytes are a module whose start function is `unreachable`.
        let trap = format!(
            "\n{{ const start = startSimulator;
             startSimulator = (options) => start(options).then((real) => ({{ FS: real.FS, _main() {{
               if (!real.FS.readFile('request', {{ encoding: 'utf8' }}).includes({text:?})) return real._main(0, 0);
               new WebAssembly.Instance(new WebAssembly.Module(Uint8Array.of(0,97,115,109,1,0,0,0,1,4,1,96,0,0,3,2,1,0,8,1,0,10,5,1,3,0,0,11)));
             }} }})); }}"
        );
        fs::write(self.file("simulator.js"), script + &trap).expect("a file");
    }
}

impl Drop for Site {
    fn drop(&mut self) {
        let _ = self.server.kill();
        let _ = self.server.wait();
    }
}

fn is_shown(browser: &Browser, selector: &str) -> bool {
    browser.run(&format!("return document.querySelector('{selector}').checkVisibility()")) == true
}

#[test]
#[ignore = "needs the site, chromium and chromedriver"]
fn the_site_stays_in_its_folder_and_fits_a_phone() {
    let (site, browser) = (Site::serve("pages"), Browser::start(PHONE));
    let pages = [
        ("", "document.querySelector('a[href=\"paused-holder.html\"]')"),
        (
            "paused-holder.html",
            "document.querySelector('.ready a[href=\"lab.html#paused-holder\"]')",
        ),
        (
            "lock-report.html",
            "document.querySelector('a[href=\"check.html#redisson&on=redis-sentinel\"]')",
        ),
        ("manual-check.html", "document.getElementById('run-or-read')"),
        ("check.html", "document.querySelector('#answer[aria-busy=false] .answer')"),
        ("lab.html", LOOKED),
    ];
    for (page, is_there) in pages {
        site.open(&browser, page);
        browser.until(is_there);
        let wide = browser.run("return document.scrollingElement.scrollWidth");
        assert!(number(&wide) <= f64::from(PHONE.width), "{page}: {wide} pixels");
        let links = browser.run(
            "return [...document.links].map((link) => link.getAttribute('href').split('#')[0])",
        );
        let links: Vec<String> = serde_json::from_value(links).expect("texts");
        for link in links.iter().filter(|link| !link.starts_with("https://")) {
            assert!(site.file(link).exists(), "{page} links to {link}");
        }
        // The policy of each page makes an error of a request to another place.
        assert_no_errors(&browser);
    }
    for lesson in lessons::all() {
        assert!(site.file(&format!("{}.html", lesson.name)).is_file(), "{}", lesson.name);
    }
    let log = fs::read_to_string(site.root.join("log")).expect("the log");
    let paths: Vec<&str> = log.lines().filter_map(|line| line.split("\"GET /").nth(1)).collect();
    assert!(paths.iter().any(|path| path.contains("simulator.wasm.gz")), "{log}");
    assert!(paths.iter().all(|path| path.starts_with(FOLDER)), "{log}");

    // The server compresses nothing, so these are the bytes that a browser gets.
    let lab = ["lab.html", "lab.js", "worker.js", "simulator.js", "simulator.wasm.gz"];
    let bytes: u64 = lab.map(|name| site.file(name).metadata().expect("a file").len()).iter().sum();
    println!("the lab is a download of {bytes} bytes");
    assert!(bytes <= 4_000_000, "{bytes}");
}

#[test]
#[ignore = "needs the site, chromium and chromedriver"]
fn the_address_of_a_local_lab_opens_the_same_run() {
    let (site, browser) = (Site::serve("lab"), browser_for_all_seeds());
    let state = "#paused-holder&add=pause+node=buyer-1+at=2s+for=15s";
    let shown = || {
        browser.until(LOOKED);
        ["#headline", "#task", "#count", "#point", ".moment"].map(|part| text(&browser, part))
    };
    browser.open(&(super::lab::lab("race").url() + state));
    let local = shown();
    site.open(&browser, "");
    browser.run(&format!("location.hash = {}", json!(state)));
    browser.until("window.lab");
    assert_eq!((shown(), level(&browser)), (local, json!("loses-data")));

    choose(&browser, "lock.ttl", "30s");
    browser.until(&format!("{QUIET} && location.hash.endsWith('lock.ttl=30s')"));
    assert_eq!(level(&browser), "holds");
    assert_eq!(address(&browser), format!("{state}&lock.ttl=30s"));
    let page = browser.run(
        "return new Promise((done) => {
           URL.createObjectURL = (file) => (done(file.text()), '#');
           HTMLAnchorElement.prototype.click = () => {};
           document.getElementById('save-page').click();
         })",
    );
    assert!(page.as_str().is_some_and(|page| page.contains("<h1 data-level=\"holds\"")));
    browser.run("history.back()");
    browser.until("document.getElementById('headline').dataset.level === 'loses-data'");
    assert_no_errors(&browser);
}

#[test]
#[ignore = "needs the site, chromium and chromedriver"]
fn a_trap_takes_the_old_run_away_and_the_next_change_runs() {
    let (site, browser) = (Site::serve("trap"), Browser::start(DESK));
    site.trap_at("ttl=7s");
    site.open(&browser, "lab.html#paused-holder&add=pause+node=buyer-1+at=2s+for=15s&lock.ttl=30s");
    browser.until(LOOKED);
    assert_eq!(level(&browser), "holds");
    choose(&browser, "lock.ttl", "7s");
    browser.until("!document.getElementById('refusal').hidden");
    assert!(text(&browser, "#refusal").contains("RuntimeError: unreachable"));
    assert!(
        level(&browser).is_null() && !is_shown(&browser, "#run1") && !is_shown(&browser, "#task")
    );

    choose(&browser, "lock.ttl", "10s");
    browser.until("document.getElementById('headline').dataset.level === 'loses-data'");
    assert!(is_shown(&browser, ".diagram") && !is_shown(&browser, "#refusal"));
}

#[test]
#[ignore = "needs the site, chromium and chromedriver"]
fn another_address_leaves_no_old_value_and_no_old_run() {
    let (site, browser) = (Site::serve("addresses"), Browser::start(DESK));
    site.open(&browser, "lab.html#paused-holder-reads-and-writes&lock.ttl=30s");
    browser.until(LOOKED);
    browser.run("document.querySelector('[name=\"lock.ttl\"]').focus(); location.hash = '#paused-holder-reads-and-writes&lock.ttl=9s'");
    browser.until("document.activeElement.value === '9s'");

    browser.run("location.hash = '#nope'");
    browser.until("!document.getElementById('refusal').hidden");
    assert!(level(&browser).is_null() && !is_shown(&browser, "#run1"));
}

#[test]
#[ignore = "needs the site, chromium and chromedriver"]
fn a_file_that_is_missing_or_cut_gives_an_error() {
    let browser = Browser::start(DESK);
    let damages = [
        ("simulator.wasm.gz", None, "answers 404"),
        ("simulator.wasm.gz", Some(100_000), "is damaged"),
        ("simulator.js", None, "simulator.js"),
        ("worker.js", None, "worker.js"),
    ];
    for (file, length, said) in damages {
        let site = Site::serve("damaged");
        let whole = fs::read(site.file(file)).expect("the file");
        match length {
            Some(length) => fs::write(site.file(file), &whole[..length]),
            None => fs::remove_file(site.file(file)),
        }
        .expect("the copy is ours");
        for page in ["lab.html", "check.html"] {
            site.open(&browser, page);
            browser.until("!document.getElementById('refusal').hidden");
            let refusal = text(&browser, "#refusal");
            assert!(refusal.contains(said), "{page} without {file}: {refusal}");
        }
        fs::write(site.file(file), whole).expect("the copy is ours");
        // The browser's cache has the cut file, and the server says that it is current.
        let mended = File::options().write(true).open(site.file(file)).expect("the copy is ours");
        mended.set_modified(UNIX_EPOCH).expect("a time");
        browser.run("document.querySelector('form button').click()");
        browser.until("document.querySelector('#answer .answer')");
    }
}
