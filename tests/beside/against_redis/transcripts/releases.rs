//! A real release beside its model, in the cases of all files. `tests/real/releases.py` reads the output.

use std::sync::LazyLock;

use regex::bytes::Regex;

use super::{FOLDER, Heard, Model, Real, Unmatched, difference, files, on_the_path, told};

/// Leaves out the words of an error after its code, and the version, the client id and the modules in `HELLO`.
fn essence(mut steps: Vec<Vec<Heard>>) -> Vec<Vec<Heard>> {
    static RULES: LazyLock<[(Regex, &str); 3]> = LazyLock::new(|| {
        [
            (r"(?m-u)^(-[A-Z]+) [^\r]*", "$1"),
            (
                r"(version\r\n)\$\d+\r\n[\d.]+(\r\n\$5\r\nproto\r\n:\d\r\n\$2\r\nid\r\n):\d+",
                "$1:0$2:0",
            ),
            (r"(?s-u)(\$7\r\nmodules\r\n)\*1.*?args\r\n", "$1"),
        ]
        .map(|(pattern, kept)| (Regex::new(pattern).expect("is a pattern"), kept))
    });
    for heard in steps.iter_mut().flatten() {
        for (pattern, kept) in &*RULES {
            heard.bytes = pattern.replace_all(&heard.bytes, kept.as_bytes()).into_owned();
        }
    }
    steps
}

/// Prints a line for each case. A newer release has differences in subjects that no lock needs, so only those in
/// the files about locks fail the test.
#[test]
#[ignore = "needs other releases of Redis"]
fn a_release_answers_locks_as_its_model_does() {
    const ABOUT_LOCKS: [&str; 7] = [
        "recipes",
        "read-write-lock",
        "redisson-queue",
        "semaphore",
        "compare",
        "waitaof",
        "snapshots",
    ];
    let (release, mut unmatched) = (on_the_path(), Unmatched::read(FOLDER));
    let mut wrong = Vec::new();
    for mut file in files() {
        for mut case in std::mem::take(&mut file.transcript.cases) {
            let place = format!("{}\t{}", file.name, case.title);
            if unmatched.lists(&file.name, &case.title) {
                println!("left out\t{place}");
                continue;
            }
            let model = essence(told(&mut Model::start(&file.transcript, release), &file, &case));
            let mut compare = || {
                let real = essence(told(&mut Real::start(&file.transcript), &file, &case));
                case.steps.iter_mut().zip(real).for_each(|(step, heard)| step.heard = heard);
                difference(&case, &model)
            };
            // A real server on a busy machine can be late once.
            let Some(difference) = compare().and_then(|_| compare()) else {
                println!("same\t{place}");
                continue;
            };
            println!("differs\t{place}\t{difference}");
            if ABOUT_LOCKS.iter().any(|name| file.name.starts_with(name)) {
                wrong.push(place);
            }
        }
    }
    println!("all cases played");
    assert!(wrong.is_empty(), "{wrong:#?}");
}
