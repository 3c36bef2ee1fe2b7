//! The features, and how each interface reaches them.

use std::fs;
use std::hint::black_box;
use std::path::Path;
use std::process::{Command, Stdio};

use fencepost::prelude::*;
use serde_json::json;

use super::input::Input;
use super::{Result, programs};

const FORMATS: [&str; 11] = [
    "text",
    "json",
    "jsonl",
    "html",
    "trace",
    "svg",
    "diagram",
    "mermaid",
    "perfetto",
    "shiviz",
    "operations",
];

/// How many times as many buyers the large input has. A search of all moments grows with their square.
const ONE_RUN: u16 = 30;
const MANY_RUNS: u16 = 10;
const ALL_MOMENTS: u16 = 3;

pub struct Row {
    pub interface: &'static str,
    pub feature: String,
    pub growth: u16,
    pub work: Work,
}

pub enum Work {
    /// The arguments of the program. The words in capitals stand for the input.
    Command(String),
    Serve,
    Call(fn(&Input) -> Result),
    /// The name of a request of the lab's page.
    Lab(&'static str),
}

pub fn all() -> Vec<Row> {
    let row = |interface, feature: &str, growth, work| Row {
        interface,
        feature: feature.to_owned(),
        growth,
        work,
    };
    let command =
        |name, rest, growth| row("command", name, growth, Work::Command(format!("{name} {rest}")));
    let format =
        |name| row("format", name, ONE_RUN, Work::Command(format!("run FAILING --format {name}")));
    let call = |interface, name, growth, call| row(interface, name, growth, Work::Call(call));
    let lab = |name| row("lab", name, MANY_RUNS, Work::Lab(name));
    let mut all = vec![
        command("run", "FAILING", ONE_RUN),
        command("counterfactual", "FAILING --set shop.token_from=store", ONE_RUN),
        command("shrink", "FAILING", ONE_RUN),
        command("hunt", "RANDOM --seeds 200", MANY_RUNS),
        command("likelihood", "FAILING --points 5 --continuations 20", MANY_RUNS),
        command("exhaust", "RANDOM --kinds pause --at-changes", ALL_MOMENTS),
        command("check", "LIBRARY", 1),
        command("compare", "--rows COMPARED --seeds BUYERS", MANY_RUNS),
        command("try", "--copies BUYERS -- SELLER", ALL_MOMENTS),
        row("command", "serve", MANY_RUNS, Work::Serve),
    ];
    all.extend(FORMATS.map(format));
    all.extend([
        call("Rust", "run", ONE_RUN, |it| run(&it.failing)),
        call("Rust", "story", ONE_RUN, |it| story(&it.failing)),
        call("Rust", "must_find", MANY_RUNS, |it| {
            _ = it.random.clone().sweep(0..300).must_find(ViolationKind::TwoHolders).shrunk_to(6);
            Ok(())
        }),
        call("Rust", "must_never", MANY_RUNS, |it| {
            let fenced = it.random.clone().with_token(TokenFrom::Store);
            fenced.sweep(0..300).must_never(ViolationKind::Oversell);
            Ok(())
        }),
        call("Rust", "search", MANY_RUNS, |it| {
            _ = it.random.clone().search(Faults::all()).must_find(ViolationKind::Oversell);
            Ok(())
        }),
        call("own sale", "run", ONE_RUN, |it| run(&own_sale(it))),
        call("own sale", "story", MANY_RUNS, |it| story(&own_sale(it))),
        call("own sale", "must_find", MANY_RUNS, |it| {
            _ = own_sale(it).sweep(0..300).must_find("books").shrunk_to(6);
            Ok(())
        }),
    ]);
    all.extend(["run", "page", "moments", "seeds"].map(lab));
    all
}

impl Work {
    /// Returns a function that does the work once.
    pub fn prepare<'w>(
        &'w self,
        input: &'w Input,
        program: &'w Path,
    ) -> Result<Box<dyn Fn() -> Result + 'w>> {
        Ok(match self {
            Self::Command(line) => {
                let arguments = arguments(line, input)?;
                Box::new(move || {
                    let output =
                        Command::new(program).args(&arguments).stdout(Stdio::null()).output()?;
                    // These codes are verdicts.
                    match output.status.code() {
                        Some(0 | 1 | 4) => Ok(()),
                        _ => {
                            Err(format!("{line}: {}", String::from_utf8_lossy(&output.stderr))
                                .into())
                        }
                    }
                })
            }
            Self::Serve => Box::new(move || programs::serve(program, input.random.shop.buyers)),
            Self::Call(call) => Box::new(move || call(input)),
            Self::Lab(name) => {
                // A request for more seeds would end after a fixed time.
                let request =
                    json!({ "text": input.failing.to_toml(), "fault": 1, "seeds": [0, 1] })
                        .to_string();
                Box::new(move || {
                    black_box(fencepost_lab::answer(name, request.as_bytes(), &|| true)?);
                    Ok(())
                })
            }
        })
    }
}

/// Puts the input into the arguments, and writes the files that they name.
fn arguments(line: &str, input: &Input) -> Result<Vec<String>> {
    let mut all = Vec::new();
    for word in line.split(' ') {
        match word {
            "FAILING" | "RANDOM" => {
                let scenario = if word == "RANDOM" { &input.random } else { &input.failing };
                let file = format!("{}/features.toml", env!("CARGO_TARGET_TMPDIR"));
                fs::write(&file, scenario.to_toml())?;
                all.push(file);
            }
            "LIBRARY" => {
                all.extend([input.library.to_owned()].into_iter().chain(input.settings.clone()))
            }
            "COMPARED" => all.push(input.compared.to_owned()),
            "BUYERS" => all.push(input.random.shop.buyers.to_string()),
            "SELLER" => {
                let program = std::env::current_exe()?.display().to_string();
                all.extend([program, programs::SELL.to_owned()]);
            }
            _ => all.push(word.to_owned()),
        }
    }
    Ok(all)
}

fn run(scenario: &Scenario) -> Result {
    black_box(scenario.run(scenario.seed)?);
    Ok(())
}

fn story(scenario: &Scenario) -> Result {
    black_box(scenario.story(&scenario.run(scenario.seed)?));
    Ok(())
}

/// Returns a sale that counts its orders in one transaction, and adds one in the next.
fn own_sale(input: &Input) -> Scenario {
    const TICKETS: usize = 100;
    let sale = input.random.clone().with_database(0_usize);
    sale.with_clients(input.random.shop.buyers, async |node: Node| {
        if node.transaction("count", |sold: &mut usize| *sold).await? < TICKETS {
            node.host().sleep(Duration::from_millis(50)).await;
            node.transaction("insert order", |sold: &mut usize| *sold += 1).await?;
        }
        Ok(())
    })
    .with_check("books", async |node: Node| {
        let sold = node.transaction("count", |sold: &mut usize| *sold).await?;
        assert!(sold <= TICKETS, "{sold} orders for {TICKETS} tickets");
        Ok(())
    })
}
