//! Calls `fencepost try` with the binary of the test.

use std::ffi::{OsStr, OsString};
use std::io::{self, BufRead as _, BufReader, Write as _};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};
use std::{env, thread};

use crate::role::{ROLE, Role};
use crate::scratch::{FOLDER, Scratch};
use crate::{panics, report};

/// A plan has its own faults and its own seed, so it gets none of these options.
const OF_SEARCH: [&str; 4] = ["--assume", "--faults", "--jobs", "--seed"];
const OF_EACH_RUN: [&str; 10] = [
    "--accept",
    "--copies",
    "--date",
    "--limit",
    "--max-wait",
    "--on",
    "--release",
    "--set",
    "--stock",
    "--with",
];

/// The path and the name stand in variables, so that they need no quoting and stay out of the report.
const START: &str = r#"export TMPDIR="$FENCEPOST_TEST_FOLDER"; exec "$FENCEPOST_TEST_BINARY" --exact "$FENCEPOST_TEST_NAME" --include-ignored --nocapture --quiet"#;

/// The first words of fencepost's lines about its progress and about its first failure.
const PROGRESS: &str = "after ";
const FAILED: &str = "failed ";
/// Those of its error for a plan that exceeds `FENCEPOST_TEST_LIMITS`.
const BEYOND_LIMITS: &str = "the limits of the test rule out";

pub fn options() -> Vec<&'static str> {
    [&OF_SEARCH[..], &OF_EACH_RUN].concat()
}

/// Each has the text of the report.
#[derive(Debug)]
pub enum Answer {
    Passed(String),
    Failed(String),
    NotJudged(String),
}

pub struct Program {
    fencepost: OsString,
    binary: PathBuf,
    test: String,
    options: Vec<(String, String)>,
    expects_failure: bool,
}

impl Program {
    pub fn new(
        test: &str,
        roles: &[Role],
        mut options: Vec<(String, String)>,
        expects_failure: bool,
    ) -> Result<Self, String> {
        check_system(env::consts::OS, env::consts::ARCH)?;
        let hooks = roles.iter().filter(|it| **it != Role::Work);
        options.extend(hooks.map(|it| {
            (format!("--{}", it.name()), format!("export {ROLE}={}; {START}", it.name()))
        }));
        Ok(Self {
            fencepost: env::var_os("FENCEPOST")
                .filter(|it| !it.is_empty())
                .unwrap_or("fencepost".into()),
            binary: env::current_exe()
                .map_err(|why| format!("The test cannot find its own binary: {why}."))?,
            test: test.to_owned(),
            options,
            expects_failure,
        })
    }

    /// A failure saves its plan in this file.
    pub fn search(&self, plan: &Path) -> Result<Answer, String> {
        self.run(&[OsStr::new("--save-plan"), plan.as_os_str()], &[])
    }

    pub fn replay(&self, plan: &Path) -> Result<Answer, String> {
        let advice = format!(
            "That was the run of {}. Delete this plan if it no longer fits the test.",
            plan.display()
        );
        match self.run(&[OsStr::new("--plan"), plan.as_os_str()], &OF_SEARCH) {
            Err(why) if why.contains(BEYOND_LIMITS) => {
                self.tell(&format!(
                    "{} exceeds the limits of this test, and did not run. Delete it.",
                    plan.display()
                ));
                Ok(Answer::NotJudged(why))
            }
            Err(why) if why.contains("--plan") => Err(format!("{why}\n{advice}")),
            other => other,
        }
    }

    /// Prints a line at once. The test harness would hold back the output of `eprintln!`.
    pub fn tell(&self, line: &str) {
        _ = writeln!(io::stderr(), "{}: {line}", self.test);
    }

    /// Waits for fencepost, and passes on its progress and an unexpected failure meanwhile.
    fn follow(&self, mut fencepost: Child) -> io::Result<Output> {
        let errors = BufReader::new(fencepost.stderr.take().ok_or(io::ErrorKind::BrokenPipe)?);
        // fencepost ends when this pipe closes, so also when the test is killed.
        let _lifeline = fencepost.stdin.take();
        let mut stderr = Vec::new();
        let output = thread::scope(|scope| {
            scope.spawn(|| {
                for bytes in errors.split(b'\n').map_while(Result::ok) {
                    let line = String::from_utf8_lossy(&bytes);
                    if line.starts_with(PROGRESS)
                        || line.starts_with(FAILED) && !self.expects_failure
                    {
                        self.tell(&line);
                    }
                    _ = writeln!(stderr, "{line}");
                }
            });
            fencepost.wait_with_output()
        })?;
        Ok(Output { stderr, ..output })
    }

    fn run(&self, further: &[&OsStr], left_out: &[&str]) -> Result<Answer, String> {
        let options = self.options.iter().filter(|it| !left_out.contains(&&*it.0));
        let limits = self.options.iter().filter(|it| it.0 == "--assume").map(|it| &*it.1);
        let scratch = Scratch::new()
            .map_err(|why| format!("The test cannot create a temporary folder: {why}."))?;
        let output = Command::new(&self.fencepost)
            // Real time has no search, and no run of it repeats.
            .args(["try", "--time=virtual", "--repeat=1"])
            .args(further)
            .args(options.map(|(name, value)| format!("{name}={value}")))
            .args(["--", "/bin/sh", "-c", r#"eval "$FENCEPOST_TEST_START""#])
            .env("FENCEPOST_TEST_BINARY", &self.binary)
            .env("FENCEPOST_TEST_LIMITS", Vec::from_iter(limits).join(","))
            .env(FOLDER, scratch.path())
            .envs([("FENCEPOST_TEST_START", START), ("FENCEPOST_TEST_NAME", &self.test), (ROLE, Role::Work.name())])
            // The harness makes other system calls for another number, which would change the run.
            .env("RUST_TEST_THREADS", "1")
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .and_then(|it| self.follow(it));
        let name = self.fencepost.display();
        let output = output.map_err(|why| {
            format!("The test cannot start `{name}`: {why}.\nInstall the program fencepost. Put it into `PATH`, or its path into `FENCEPOST`.")
        })?;
        let panic = panics::saved(&scratch).map(|message| {
            format!("The work {message}\n\nIf that is an error from a fault, such as a closed connection, let the work go on after it.")
        });
        match (output.status.code(), report::for_test(&String::from_utf8_lossy(&output.stdout))) {
            (Some(1 | 4), Some(report)) if report::doubts_verify(&report) => Err(format!(
                "The function `verify` cannot tell right data from wrong data. It has to read the data, and to pass right after `setup`.\n\n{report}"
            )),
            (Some(0), Some(report)) => panic.map_or(Ok(Answer::Passed(report)), Err),
            (Some(1), Some(report)) => Ok(Answer::Failed(report)),
            (Some(4), Some(report)) => Ok(Answer::NotJudged(report)),
            _ => Err(format!(
                "`{name} try` gave no result ({}).\n\n{}",
                output.status,
                String::from_utf8_lossy(&output.stderr)
            )),
        }
    }
}

fn check_system(system: &str, processor: &str) -> Result<(), String> {
    match (system, processor) {
        ("linux", "x86_64") => Ok(()),
        _ => Err(format!(
            "A gate needs Linux on x86-64, and this is {system} on {processor}. Nothing was tested."
        )),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn another_system_is_an_error() {
        assert!(check_system("macos", "x86_64").unwrap_err().contains("this is macos"));
        assert!(check_system("linux", "aarch64").is_err());
    }

    #[test]
    #[cfg(all(target_os = "linux", target_arch = "x86_64"))]
    fn a_program_that_is_missing_or_gives_no_report_is_neither_a_pass_nor_a_failure() {
        for (name, said) in
            [("/no/fencepost", "cannot start"), ("true", "no result"), ("false", "no result")]
        {
            let program = Program {
                fencepost: name.into(),
                ..Program::new("a", &[], Vec::new(), false).unwrap()
            };
            assert!(program.search(Path::new("plan")).unwrap_err().contains(said), "{name}");
        }
    }
}
