//! Refuses a claim before its first run, if no run could show the violation.

use fencepost_faults::{Action, Fault, show};
use fencepost_scenario::evidence::is_of_shop;

use crate::judge::{Invariant, ViolationKind};
use crate::scenario::Scenario;

#[track_caller]
pub fn proves_nothing(kind: ViolationKind, reason: &str) -> ! {
    panic!("the claim about `{kind}` proves nothing: {reason}")
}

/// Checks what every claim needs.
#[track_caller]
pub fn require(scenario: &Scenario, kind: ViolationKind) {
    let (title, lock) = (scenario.true_title(), &scenario.lock);
    let invariants: Vec<&str> = scenario.invariants.iter().map(Invariant::name).collect();
    let lacks = match kind {
        ViolationKind::Own(name) if !invariants.contains(&name) => &format!(
            "has no such invariant (it has: {}), and the judge has no violation of this name",
            if invariants.is_empty() { "none".to_owned() } else { invariants.join(", ") },
        ),
        ViolationKind::Own(_) => return,
        _ if scenario.is_own_sale() => {
            "is your own sale, whose books only your checks know. Name a check of `with_check`"
        }
        ViolationKind::LongWait if scenario.max_wait.is_none() => {
            "sets no bound (`Scenario::max_wait`)"
        }
        ViolationKind::Undersell if scenario.redis_stock().is_none() => {
            "has no stock in Redis (`with_stock_in`)"
        }
        _ if kind.row().needs_jobs && scenario.shop.lock_use.job.is_none() => {
            "has no schedule (`LockUse::job`)"
        }
        _ if (is_of_shop(kind) || kind == ViolationKind::NoProgress) && !scenario.uses_shop() => {
            "has no client that uses the shop, because `own::worker` does your work instead. Check that work with \
             `assert!` or an `Invariant`"
        }
        ViolationKind::TornRead if !scenario.has_readers() => {
            "has no buyers that only read (`Shop::readers`)"
        }
        _ if is_of_shop(kind)
            && scenario.lacks_tokens()
            && lock.is_lock()
            && !scenario.has_stock_in_database()
            && lock.permits() == 1 =>
        {
            &format!(
                "lets the store check the lock's token, but `{}` has no token. Use `with_token(TokenFrom::Store)`",
                lock.as_str()
            )
        }
        _ => return,
    };
    proves_nothing(kind, &format!("\"{title}\" {lacks}"));
}

/// Also refuses the claims that would pass for lack of a lock.
#[track_caller]
pub fn require_for_never(scenario: &Scenario, kind: ViolationKind) {
    use ViolationKind::{
        Deadlock, ForeignRelease, LostLock, StaleWrite, TokenRegression, TooManyHolders, TwoHolders,
    };

    require(scenario, kind);
    let lacks = match kind {
        TwoHolders | TooManyHolders | StaleWrite | TokenRegression | ForeignRelease | Deadlock
        | LostLock
            if !scenario.lock.is_lock() =>
        {
            "has no lock"
        }
        TwoHolders if scenario.lock.permits() > 1 => "has a semaphore: claim `too-many-holders`",
        _ => return,
    };
    proves_nothing(kind, &format!("\"{}\" {lacks}", scenario.true_title()));
}

/// Says which settings of a test have no effect or cannot work. Its runs have not tested what it says.
pub fn misplaced_settings(scenario: &Scenario) -> Option<String> {
    let mut all = scenario.warnings();
    // A built-in system keeps its servers beside a shop that needs none. A fault that hits them has its own rule.
    all.retain(|it| it.key != "backend" || scenario.uses_servers());
    let lines = String::from_iter(all.iter().map(|it| format!("\n  {it}")));
    (!all.is_empty()).then(|| {
        format!("these settings have no effect or cannot work. Change or remove them:{lines}")
    })
}

/// Says why a late write does no harm, if its buyer waits for it and renews the lock meanwhile.
pub fn patient_buyer(scenario: &Scenario) -> Option<String> {
    let timeout = scenario.shop.buyer.store_timeout;
    let is_awaited = |it: &Fault| {
        matches!(&it.action, Action::HoldMessage { to, .. } if to == "store")
            && it.length.is_some_and(|it| it <= timeout)
    };
    let is_kept =
        scenario.lock.is_renewed() || scenario.lock.is_lock() && !scenario.lock.knows_its_end();
    (is_kept && !scenario.has_own_code() && scenario.faults.iter().any(is_awaited)).then(|| {
        format!(
            "The buyer keeps its lock while it waits up to {} for the store. Let the late write last longer than that.",
            show(timeout)
        )
    })
}
