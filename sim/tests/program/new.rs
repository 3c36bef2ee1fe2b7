//! `fencepost new --program`. `.ci/nightly try-examples` runs such a program.

use std::fs;

use super::{command, folder, stderr, stdout};

#[test]
fn a_program_is_written_once_with_the_commands_that_try_it() {
    let here = folder("new-program");
    let new = |words: &[&str]| command(&["new"]).args(words).current_dir(&here).output().unwrap();
    let driver = include_str!("../../drivers/redis-py/seller.py");
    for (words, file, shown) in [
        (&["--program", "redis-py"][..], "seller.py", "seller.py"),
        (&["my shop.py", "--program", "Redis.Lock"], "my shop.py", "'my shop.py'"),
    ] {
        let output = new(words);
        let commands =
            format!("  pip install redis==8.2.1\n  fencepost try --on redis -- python3 {shown}\n");
        assert!(stdout(&output).ends_with(&commands), "{}{}", stdout(&output), stderr(&output));
        assert_eq!(fs::read_to_string(here.join(file)).unwrap(), driver);
    }
    for (words, reason) in [
        (&["--program", "redis-py"][..], "seller.py is there already"),
        (&["--program", "redis-py", "redis.py"], "would hide the module"),
        (&["--program", "redlock.net"], "it has programs for"),
        (&["--program", "GET_LOCK"], "it has programs for"),
        (&["--program", "django-pglock"], "it has programs for"),
        (&["--program", "redis-py", "a.toml"], "ends like seller.py"),
        (&["--program", "redis-py", "--on", "sentinel"], "cannot be used with"),
        (&[], "<FILE>"),
    ] {
        let output = new(words);
        assert_eq!(output.status.code(), Some(2), "{words:?}");
        assert!(stderr(&output).contains(reason), "{words:?}: {}", stderr(&output));
    }
    assert_eq!(fs::read_dir(&here).unwrap().count(), 2);
}

#[test]
fn a_program_for_redisson_is_a_maven_project_and_replaces_no_other() {
    let here = folder("new-maven");
    let new = || command(&["new", "--program", "redisson"]).current_dir(&here).output().unwrap();
    assert!(stdout(&new()).contains("\n  mvn "));
    let project = fs::read_to_string(here.join("pom.xml")).unwrap();
    assert!(project.contains("<artifactId>redisson</artifactId><version>4.7.0</version>"));

    fs::remove_file(here.join("Seller.java")).unwrap();
    assert!(stderr(&new()).contains("pom.xml is there already"));
    assert_eq!(fs::read_dir(&here).unwrap().count(), 1);
}
