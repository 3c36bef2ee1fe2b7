//! A headless Chromium, driven by WebDriver (<https://www.w3.org/TR/webdriver2/>).

#![expect(
    clippy::disallowed_methods,
    reason = "a browser takes real time, and nothing else tells when it is done"
)]

use std::fs;
use std::io::{BufRead, BufReader};
use std::os::unix::fs::MetadataExt;
use std::process::{Child, Command, Stdio};
use std::thread;
use std::time::Duration;

use serde_json::{Value, json};

/// The pages are files, so the browser needs no network of its own. chromedriver gives each browser a new folder for its
/// data.
const ARGUMENTS: [&str; 8] = [
    "--headless=new",
    "--disable-gpu",
    "--hide-scrollbars",
    "--disable-quic",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
];

/// A browser with one window. It is closed when this is dropped.
pub struct Browser {
    driver: Child,
    session: String,
}

/// What a window looks like.
#[derive(Clone, Copy)]
pub struct Window {
    pub width: u32,
    pub height: u32,
    pub dark: bool,
}

impl Browser {
    /// Starts chromedriver on a port of its own choice, and returns its address.
    ///
    /// It picks a port that is free in IPv6, and exits if that port is in use in IPv4. The next start picks another one.
    fn start_driver() -> (Self, String) {
        for _ in 0..10 {
            let driver = Command::new("chromedriver")
                .arg("--port=0")
                .stdout(Stdio::piped())
                .spawn()
                .expect("chromedriver: apt-get install chromium chromium-driver");
            // From here on, the driver ends with this value, also if the browser does not start.
            let mut browser = Self { driver, session: String::new() };
            let said = BufReader::new(browser.driver.stdout.take().expect("a pipe"));
            let port = said.lines().map_while(Result::ok).find_map(|line| {
                let port = line.split("started successfully on port ").nth(1)?;
                port.trim_end_matches('.').parse::<u16>().ok()
            });
            if let Some(port) = port {
                return (browser, format!("http://127.0.0.1:{port}"));
            }
        }
        panic!("chromedriver exited ten times without listening on a port");
    }

    /// Starts chromedriver, and a browser with it.
    pub fn start(window: Window) -> Self {
        let (mut browser, address) = Self::start_driver();
        let mut arguments = ARGUMENTS.to_vec();
        if is_root() {
            arguments.push("--no-sandbox");
        }
        let wanted = json!({"capabilities": {"alwaysMatch": {
            "goog:chromeOptions": {"args": arguments},
            "goog:loggingPrefs": {"browser": "ALL"},
            // One script draws every step of a lesson. On a busy machine, that takes more than the usual 30 s.
            "timeouts": {"script": 300_000},
        }}});
        let started = post(&format!("{address}/session"), &wanted);
        let id = started["sessionId"].as_str().expect("a session");
        browser.session = format!("{address}/session/{id}");
        browser.chrome(
            "Emulation.setDeviceMetricsOverride",
            &json!({
                "width": window.width, "height": window.height,
                "deviceScaleFactor": 1, "mobile": window.width < 600,
            }),
        );
        let scheme = if window.dark { "dark" } else { "light" };
        let feature = json!({"name": "prefers-color-scheme", "value": scheme});
        browser.chrome("Emulation.setEmulatedMedia", &json!({"features": [feature]}));
        // Only one test waits until the lab has played a run. A blank page has no storage.
        let source = "try { localStorage['fencepost-results-at-once'] ??= true } catch {}";
        browser.chrome("Page.addScriptToEvaluateOnNewDocument", &json!({"source": source}));
        browser
    }

    /// Opens a page and waits until it is loaded. On a busy machine, chromedriver sometimes answers while the window still
    /// has the page before.
    pub fn open(&self, url: &str) {
        post(&format!("{}/url", self.session), &json!({"url": url}));
        let page = Value::from(url.split('#').next().unwrap_or_default());
        self.until(&format!(
            "document.readyState === 'complete' && location.href.startsWith({page})"
        ));
    }

    /// Runs a script in the page: a function's body, with its `return`.
    pub fn run(&self, script: &str) -> Value {
        post(&format!("{}/execute/sync", self.session), &json!({"script": script, "args": []}))
    }

    /// Presses keys with an element in focus: that which a selector finds first.
    pub fn press(&self, selector: &str, keys: &str) {
        let found = post(
            &format!("{}/element", self.session),
            &json!({"using": "css selector", "value": selector}),
        );
        // The key under which WebDriver hands an element over.
        let element = found["element-6066-11e4-a52e-4f735466cecf"].as_str().expect("an element");
        post(&format!("{}/element/{element}/value", self.session), &json!({"text": keys}));
    }

    /// Presses the main button at a place, moves the pointer over some steps, and lets go. Places are in pixels from the
    /// top left of the window.
    pub fn drag(&self, from: [i64; 2], to: [i64; 2]) {
        self.drag_with("mouse", from, to);
    }

    /// The kind of the pointer is `mouse` or `touch`.
    pub fn drag_with(&self, kind: &str, from: [i64; 2], to: [i64; 2]) {
        let at = |[x, y]: [i64; 2]| json!({"type": "pointerMove", "duration": 20, "x": x, "y": y});
        let part = |step: i64| [0, 1].map(|axis| from[axis] + (to[axis] - from[axis]) * step / 5);
        let mut actions = vec![at(from), json!({"type": "pointerDown", "button": 0})];
        actions.extend((1..=5).map(|step| at(part(step))));
        actions.push(json!({"type": "pointerUp", "button": 0}));
        let pointer = json!({"type": "pointer", "id": kind, "parameters": {"pointerType": kind}, "actions": actions});
        post(&format!("{}/actions", self.session), &json!({"actions": [pointer]}));
    }

    /// Waits until a condition of the page is true, and fails after five minutes. A check can take one in WebAssembly.
    pub fn until(&self, condition: &str) {
        for _ in 0..6000 {
            if self.run(&format!("return Boolean({condition})")) == true {
                return;
            }
            thread::sleep(Duration::from_millis(50));
        }
        let said = self.run(
            "return (document.querySelector('#refusal:not([hidden])') ?? document.body).innerText.slice(0, 1000)",
        );
        panic!("after five minutes, this is not true: {condition}\n{said}");
    }

    /// What the console has been told so far that is an error.
    pub fn errors(&self) -> Vec<Value> {
        let said = post(&format!("{}/se/log", self.session), &json!({"type": "browser"}));
        let said = said.as_array().expect("a list").clone();
        said.into_iter().filter(|one| one["level"] == "SEVERE").collect()
    }

    /// What a screen reader finds in the page. Chromium builds this tree after the page is loaded, and answers with a
    /// part of it until then: this asks until two answers in a row are the same and have more than the page's root.
    pub fn accessible_nodes(&self) -> Vec<Value> {
        let ask = || {
            let tree = self.chrome("Accessibility.getFullAXTree", &json!({}));
            tree["nodes"].as_array().expect("a list").clone()
        };
        self.chrome("Accessibility.enable", &json!({}));
        let mut before = Vec::new();
        for _ in 0..100 {
            let nodes = ask();
            if nodes.len() > 1 && nodes.len() == before.len() {
                return nodes;
            }
            before = nodes;
            thread::sleep(Duration::from_millis(100));
        }
        panic!("no whole tree after 10 seconds, but {} nodes", before.len());
    }

    /// Carries out a command of Chrome's own protocol, and gives back its result.
    pub fn chrome(&self, command: &str, parameters: &Value) -> Value {
        let body = json!({"cmd": command, "params": parameters});
        post(&format!("{}/goog/cdp/execute", self.session), &body)
    }
}

impl Drop for Browser {
    fn drop(&mut self) {
        // Nothing more can be done if the browser is gone already.
        let _ = ureq::delete(&self.session).call();
        let _ = self.driver.kill();
        let _ = self.driver.wait();
    }
}

/// Chromium refuses to start as root, unless it has no sandbox.
fn is_root() -> bool {
    fs::metadata("/proc/self").is_ok_and(|process| process.uid() == 0)
}

/// Asks the driver for something, and gives back its value.
fn post(address: &str, body: &Value) -> Value {
    let request = ureq::post(address).config().http_status_as_error(false).build();
    let mut answer = request.send_json(body).unwrap_or_else(|error| panic!("{address}: {error}"));
    let answer: Value = answer.body_mut().read_json().expect("JSON");
    let value = &answer["value"];
    assert!(value.get("error").is_none(), "{address}: {} {}", value["error"], value["message"]);
    value.clone()
}
