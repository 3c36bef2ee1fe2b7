//! Turns the chapters under `chapters/` into the constant `lessons::CHAPTERS`. Each chapter is a file,
//! and their names give the order.
//!
//! ```text
//! # The title of the chapter
//!
//! ## `name`: The question of the lesson?
//!
//! * run `scenario`: The hint for this run.
//! * cure `scenario`: The hint for a run that the page shows beside the one before it.
//!
//! The conclusion, as one paragraph.
//!
//! * [A source](https://example.org)
//! ```

use std::path::PathBuf;
use std::{env, fs, io};

fn main() -> io::Result<()> {
    println!("cargo::rerun-if-changed=chapters");
    let files = fs::read_dir("chapters")?.map(|entry| Ok(entry?.path()));
    let mut files = files.collect::<io::Result<Vec<_>>>()?;
    files.sort();
    let out = env::var_os("OUT_DIR").map(PathBuf::from).ok_or(io::ErrorKind::NotFound)?;
    fs::write(out.join("lessons.rs"), chapters(files)?)
}

/// Returns the chapters as a Rust expression.
fn chapters(files: Vec<PathBuf>) -> io::Result<String> {
    let mut code = String::new();
    for file in files {
        // A line that continues the one before it joins that line.
        let text = fs::read_to_string(&file)?.replace("\r\n", "\n").replace("\n  ", " ");
        let mut parts = text.split("\n## ");
        let invalid = |part: &str| {
            let line = part.lines().next().unwrap_or_default();
            io::Error::other(format!("{}: `{line}` lacks the form in {}", file.display(), file!()))
        };
        let head = parts.next().unwrap_or_default();
        let title = head.trim().strip_prefix("# ").ok_or_else(|| invalid(head))?;
        let lessons = parts.map(|part| lesson(part).ok_or_else(|| invalid(part)));
        let lessons = lessons.collect::<io::Result<String>>()?;
        code += &format!("Chapter {{ title: {title:?}, lessons: &[{lessons}] }},\n");
    }
    Ok(format!("&[{code}]"))
}

fn lesson(text: &str) -> Option<String> {
    let blocks: Vec<&str> = text.trim().split("\n\n").collect();
    let [heading, steps, conclusion, sources] = blocks[..] else { return None };
    let (name, question) = heading.strip_prefix('`')?.split_once("`: ")?;
    let steps: String = steps.lines().map(step).collect::<Option<_>>()?;
    let sources: String = sources.lines().map(source).collect::<Option<_>>()?;
    let conclusion = conclusion.replace('\n', " ");
    Some(format!(
        "Lesson {{ name: {name:?}, question: {question:?}, steps: &[{steps}], \
         conclusion: {conclusion:?}, sources: &[{sources}] }},\n"
    ))
}

fn step(line: &str) -> Option<String> {
    let run = line.strip_prefix("* run `").map(|rest| ("step", rest));
    let (kind, rest) = run.or(line.strip_prefix("* cure `").map(|rest| ("cure", rest)))?;
    let (scenario, notice) = rest.split_once("`: ")?;
    Some(format!("{kind}!(\"{scenario}.toml\", {notice:?}),"))
}

fn source(line: &str) -> Option<String> {
    let (what, address) = line.strip_prefix("* [")?.strip_suffix(')')?.split_once("](")?;
    Some(format!("Source {{ what: {what:?}, address: {address:?} }},"))
}
