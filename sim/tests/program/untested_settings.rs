//! A setting that the user gave is tested, or the result is inconclusive.

use super::{folder, line, path, stdout, with_file};

/// A lock that holds under these faults.
const SAFE: &str = "duration = '30s'\nbackend.kind = 'redis'\nlock = { recipe = 'set-nx', ttl = '10s' }\n\
                    shop = { stock = 300, buyers = 3, hold = '1s..2s' }\n\
                    faults = [{ kind = 'pause', node = 'buyer-1', at = '1s', for = '2s' }]\n";

const EVICTS: &str = "--set maxmemory=2gb --set maxmemory-policy=allkeys-lru";

/// Returns the exit code and the words of a command on that scenario.
fn result(name: &str, command: &str) -> (i32, String) {
    let file = folder(name).join("shop.toml");
    std::fs::write(&file, SAFE).expect("a file");
    let output = with_file(command, path(&file));
    let words: Vec<&str> = stdout(&output).split_whitespace().collect();
    (output.status.code().expect("an exit code"), words.join(" "))
}

#[test]
fn no_command_passes_with_a_setting_that_has_no_effect() {
    for command in ["run FILE", "hunt FILE --seeds 3"] {
        assert_eq!(result("no-effect", command).0, 0, "{command}");
        for setting in [
            "lock.check_role=true",
            "faults.1={kind='crash',node='store',at='1s',for='1s',disk='empty'}",
        ] {
            let (code, said) = result("no-effect", &format!("{command} --set {setting}"));
            assert_eq!(code, 4, "{said}");
            assert!(said.contains("a setting has no effect"), "{said}");
        }
    }
}

#[test]
fn a_limit_for_the_lag_of_replicas_needs_their_number() {
    let run = "run sentinel-lost-lock-store-token --set min-replicas-max-lag=3";
    let (alone, with_number) = (line(run), line(&format!("{run} --set min-replicas-to-write=1")));
    assert_eq!(alone.status.code(), Some(4));
    assert_eq!([alone, with_number].map(|run| stdout(&run).contains("warning")), [true, false]);
}

#[test]
fn expected_or_accepted_overlaps_do_not_pass_with_it_either() {
    for command in ["run", "hunt --seeds 3", "hunt --seeds 3 --accept overlaps"] {
        let command = format!("{command} paused-holder-store-token");
        assert_eq!(line(&command).status.code(), Some(0), "{command}");
        for (setting, reason) in
            [("--set lock.check_role=true", "has no effect or"), (EVICTS, "never full")]
        {
            let output = line(&format!("{command} {setting}"));
            let said = stdout(&output).split_whitespace().collect::<Vec<_>>().join(" ");
            assert_eq!(output.status.code(), Some(4), "{command} {setting}: {said}");
            assert!(said.contains(reason), "{said}");
        }
    }
    // A failure needs no evidence.
    assert_eq!(line("run paused-holder --set lock.check_role=true").status.code(), Some(0));
}

#[test]
fn a_hunt_that_never_filled_the_memory_is_inconclusive() {
    let hunt = |options: &str| result("evicts", &format!("hunt FILE --seeds 3 {options}"));
    let (code, said) = hunt(EVICTS);
    assert!(code == 4 && said.contains("never full") && said.contains("[load]"), "{said}");
    assert_eq!(hunt("--set maxmemory=2gb --set maxmemory-policy=volatile-lru").0, 4);
    // No policy evicts this lock.
    assert_eq!(hunt("--set maxmemory=2gb").0, 0);
    let full = "--set maxmemory=1mb --set maxmemory-policy=volatile-ttl --set load.ttl=2s --set load.value_bytes=2048";
    let (code, said) = hunt(full);
    assert_eq!(code, 0, "{said}");
}
