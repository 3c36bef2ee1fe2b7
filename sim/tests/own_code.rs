//! Which async code of a user runs in which build.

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

fn sale() -> Scenario {
    Scenario::default().but(|s| s.lock = recipe("lock", async |node| Sleeps(node)).into())
}

/// `examples/flash-sale` has the test of tokio's timers without the flag.
#[cfg(not(madsim))]
#[test]
fn a_lock_that_waits_through_its_node_needs_no_flag() {
    assert!(sale().run(1).expect("a run").verdict.books.sold > 0);
}

#[cfg(madsim)]
#[test]
fn a_lock_that_calls_the_real_tokio_is_told_what_to_put_in_its_place() {
    let error = sale().run(1).map(|_| ()).expect_err("it cannot be simulated").to_string();
    assert!(error.contains("no reactor running"), "{error}");
    assert!(error.contains("`redis::Client`") && error.contains("fencepost-test"), "{error}");
    let line = error.lines().last().unwrap_or_default();
    let manifest: toml::Table = line.parse().expect("a line of TOML");
    assert_eq!(manifest["tokio"]["package"].as_str(), Some("madsim-tokio"));
}
