//! What a user reads whose lock is async code that this build, or this runtime, cannot simulate.

use fencepost::own::{Node, OwnLock, ReleaseOutcome, recipe};
use fencepost::scenario::Scenario;

struct Sleeps(Node);

impl OwnLock for Sleeps {
    type Guard = ();

    async fn acquire(&self) {
        #[cfg(madsim)]
        tokio::time::sleep(std::time::Duration::from_millis(1)).await;
        self.0.host().sleep(std::time::Duration::from_millis(1)).await;
    }

    async fn release(&self, (): &()) -> ReleaseOutcome {
        ReleaseOutcome::Removed
    }
}

fn error() -> String {
    let sale =
        Scenario::default().but(|s| s.lock = recipe("lock", async |node| Sleeps(node)).into());
    sale.run(1).map(|_| ()).expect_err("it cannot be simulated").to_string()
}

#[cfg(not(madsim))]
#[test]
fn without_the_cfg_three_lines_say_what_is_missing_what_to_add_and_where() {
    let error = error();
    let lines: Vec<&str> = error.lines().collect();
    let [missing, add, place] = lines[..] else { panic!("not three lines: {error}") };
    assert!(missing.contains("`--cfg madsim` is missing"), "{error}");
    assert!(add.ends_with(r#"RUSTFLAGS="--cfg madsim" cargo test"#), "{error}");
    assert!(place.contains("Never ship") && place.contains(".cargo/config.toml"), "{error}");
}

#[cfg(madsim)]
#[test]
fn a_lock_that_calls_the_real_tokio_is_told_what_to_put_in_its_place() {
    let error = error();
    assert!(error.contains("no reactor running"), "{error}");
    assert!(error.contains("`redis::Client`") && error.contains("fencepost-test"), "{error}");
    let line = error.lines().last().unwrap_or_default();
    let manifest: toml::Table = line.parse().expect("a line of TOML");
    assert_eq!(manifest["tokio"]["package"].as_str(), Some("madsim-tokio"));
}
