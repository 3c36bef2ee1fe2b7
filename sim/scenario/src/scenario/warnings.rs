//! The warnings about settings that have no effect, or cannot work.

use fencepost_core::shop::buyer::LeaseCheck;
use fencepost_core::shop::{Commit, Conversion, LockUse, Schedule, SecondLock, WithoutLock};
use fencepost_faults::{Action, Fault, MASTER, show};
use fencepost_product::Warning;

use super::{Backend, Fencing, Recipe, Scenario, StockPlace, TokenFrom};
use crate::world::Role;

impl Scenario {
    /// Describes the settings that have no effect or cannot work in this scenario, for example
    /// fencing with a lock that gives no tokens.
    ///
    /// They are not errors, so that two scenarios can differ in a single word.
    ///
    /// ```
    /// # use fencepost_scenario as fencepost;
    /// use fencepost::scenario::{Recipe, Scenario};
    /// use fencepost_core::shop::Fencing;
    ///
    /// let fenced = Scenario::default().but(|s| s.shop.fencing = Fencing::Writes);
    /// assert!(fenced.misplaced_settings().is_empty());
    /// let race = fenced.but(|s| s.lock = Recipe::None);
    /// let said = "fencing: `none` gives no tokens, so the store refuses each request that it checks";
    /// assert_eq!(race.misplaced_settings(), [said]);
    /// ```
    pub fn misplaced_settings(&self) -> Vec<String> {
        self.warnings().iter().map(Warning::to_string).collect()
    }

    /// The same as [`Scenario::misplaced_settings`], with the key of each.
    #[doc(hidden)]
    pub fn warnings(&self) -> Vec<Warning> {
        let recipe = self.lock.as_str();
        let mut misplaced = Vec::new();
        if self.lacks_tokens() {
            let why = match self.lock {
                Recipe::ConditionalUpdate => "and needs none",
                _ if self.redis_stock().is_some() => "so Redis refuses each request that it checks",
                _ => "so the store refuses each request that it checks",
            };
            misplaced.push(Warning::new("fencing", format!("`{recipe}` gives no tokens, {why}")));
        }
        if self.shop.buyer.lease_check != LeaseCheck::None {
            if self.lock.is_lock() && self.lock.lease().is_none() {
                misplaced.push(Warning::new(
                    "lease_check",
                    format!("a grant of `{recipe}` has no lease here"),
                ));
            } else if !self.lock.knows_its_end() {
                misplaced.push(Warning::new(
                    "lease_check",
                    format!("a client of `{recipe}` does not know when its lease ends"),
                ));
            }
            if self.lock.is_renewed() {
                misplaced.push(Warning::new(
                    "lease_check",
                    "a watchdog renews the lease, so it has no fixed end",
                ));
            }
        }
        if self.shop.buyer.reenters && !self.lock.is_reentrant() {
            let why = match (self.lock.is_lock(), self.lock.lease()) {
                _ if self.lock.is_role() => {
                    "a role, and a leader has no need to stand for it again"
                }
                (true, Some(_)) => "not reentrant, so a buyer waits until its own lease ends",
                (true, None) => "not reentrant, so a buyer waits for itself for ever",
                (false, _) => "not a lock",
            };
            misplaced.push(Warning::new("reenters", format!("`{recipe}` is {why}")));
        }
        if self.shop.stock_in == StockPlace::Database && !self.has_stock_in_database() {
            let why =
                format!("`{recipe}` has no database that can keep the stock, so the store has it");
            misplaced.push(Warning::new("stock_in", why));
        }
        if self.has_stock_in_database() && self.shop.fencing != Fencing::Off {
            misplaced.push(Warning::new("fencing", "the database with the stock checks no tokens"));
        }
        if self.has_stock_in_database()
            && self.shop.buyer.retries > 0
            && !self.shop.has_order_store()
        {
            misplaced.push(Warning::new("retries", "a buyer repeats no statement to the database"));
        }
        if self.shop.fencing != Fencing::Off && !self.store_issues_tokens() {
            misplaced.extend(self.lock.falling_token());
        }
        misplaced.extend(self.misplaced_token());
        misplaced.extend(self.misplaced_wait());
        misplaced.extend(self.misplaced_without_redis_stock());
        misplaced.extend(self.unused_servers());
        misplaced.extend(self.misplaced_empty_disk());
        misplaced.extend(self.misplaced_lock_use());
        misplaced.extend(self.misplaced_readers());
        let backend = self.backend.as_ref();
        misplaced.extend(self.lock.misplaced(self.topology()));
        misplaced.extend(backend.map(|it| it.misplaced(self.key().as_ref())).unwrap_or_default());
        misplaced.extend(self.misplaced_kinds());
        misplaced.extend(self.misplaced_messages());
        misplaced.extend(self.misplaced_lease());
        if self.names_master() && self.first_master().is_none() {
            let why = "no single server has this lock, so the fault never begins";
            misplaced.push(Warning::new("faults", format!("`{MASTER}`: {why}")));
        }
        misplaced
    }

    /// Returns a warning if the store shall issue tokens, and the lock has no single holder that could claim one.
    fn misplaced_token(&self) -> Option<Warning> {
        let shared = (self.lock.is_read_write() && self.readers() > 1 && !self.store_has_version())
            .then_some("readers share the lock, and the store refuses all but the last one that claims a token");
        let why = self.why_no_claims().or(shared)?;
        (self.shop.lock_use.token_from != TokenFrom::Lock).then(|| Warning::new("token_from", why))
    }

    /// Returns a warning if the user has chosen servers to which no buyer talks.
    fn unused_servers(&self) -> Option<Warning> {
        let backend = self.backend.as_ref().filter(|it| !it.server_names().is_empty())?;
        let advice = match self.has_one_redis_master() {
            true => ". `stock_in = \"redis\"` in [lock] puts the stock there",
            false => "",
        };
        let (servers, recipe) = (backend.as_str(), self.lock.as_str());
        // A scenario has one Redis unless it says otherwise, so only a fault shows that the user means it.
        let usual = Backend::Redis(Default::default()).installed_like(backend);
        let is_chosen = *backend != usual || self.hits_unused_server();
        (is_chosen && !self.uses_servers()).then(|| {
            let why = format!(
                "no buyer of `{recipe}` uses `{servers}`, so no run tests these servers{advice}"
            );
            Warning::new("backend", why)
        })
    }

    /// Returns a warning if a fault is to empty the disk of a store, which keeps its data through every fault.
    fn misplaced_empty_disk(&self) -> Option<Warning> {
        let is_store = |node: &str| self.nodes().contains(&(node.to_owned(), Role::Store));
        let empties =
            |it: &Fault| matches!(&it.action, Action::EmptyDisk { node } if is_store(node));
        let why = "the store loses no commit, so an empty disk only restarts it. `stock_in = \"redis\"` in [lock] \
                   puts the stock on a server that can lose it";
        self.faults.iter().any(empties).then(|| Warning::new("faults.disk", why))
    }

    /// A lease that the user has chosen, and that the servers do not grant.
    fn misplaced_lease(&self) -> Option<Warning> {
        let (asked, granted) = self.lock.lease().zip(self.granted_lease())?;
        let is_chosen =
            || Recipe::named(self.lock.as_str()).and_then(|it| it.lease()) != Some(asked);
        (asked != granted && is_chosen()).then(|| {
            let key = self.lock.lease_key();
            Warning::new(key, format!("the servers grant {}, not {}", show(granted), show(asked)))
        })
    }

    /// Returns a warning if the scenario asks for readers and gets none.
    fn misplaced_readers(&self) -> Option<Warning> {
        let has_threads = self.backend.as_ref().is_some_and(|it| it.processes().is_some());
        let who = match self.lock {
            Recipe::Own(_) => "your own code decides what a buyer does",
            _ if has_threads => "the threads of a process all buy",
            _ if self.lock.is_role() => "every candidate buys while it leads",
            _ => return None,
        };
        (self.readers() > 0).then(|| Warning::new("readers", who))
    }

    /// The settings of [`LockUse`] that have no effect here.
    fn misplaced_lock_use(&self) -> Vec<Warning> {
        let LockUse { try_for, without_lock, commit, second_lock, conversion, job, .. } =
            &self.shop.lock_use;
        let (recipe, mut misplaced) = (self.lock.as_str(), Vec::new());
        if matches!(self.lock, Recipe::Own(_)) {
            let mut used = self.lock_use_of_own_code();
            // The work of a built-in system is no setting of the user.
            used.hold = used.hold.or(self.shop.lock_use.hold.filter(|_| !self.has_own_work()));
            if self.shop.lock_use == used {
                return misplaced;
            }
            let why = "your own code decides when it runs, how long it tries and when it commits";
            let keys = match self.uses_shop() {
                true => "try_for, without_lock, commit, job",
                false => "try_for, without_lock, commit, job, hold",
            };
            return vec![Warning::new(keys, why)];
        }
        if !self.lock.waits() && try_for.is_some() {
            misplaced.push(Warning::new("try_for", format!("a buyer never waits for `{recipe}`")));
        }
        if !self.lock.is_lock() && *commit != Commit::default() {
            misplaced.push(Warning::new(
                "commit",
                format!("`{recipe}` is not a lock, so nothing is released"),
            ));
        }
        if self.lock.is_role() && *commit != Commit::default() {
            misplaced.push(Warning::new("commit", "a leader commits each order while it leads"));
        }
        if let Some(why) = job.as_ref().and_then(|job| self.misplaced_job(job)) {
            misplaced.push(Warning::new("job", why));
        }
        if *without_lock != WithoutLock::default() {
            if !self.lock.is_lock() || !self.lock.gives_up() {
                misplaced.push(Warning::new(
                    "without_lock",
                    format!("a buyer of `{recipe}` never gives up"),
                ));
            } else if try_for.is_none() && self.lock.waits() {
                misplaced.push(Warning::new(
                    "without_lock",
                    "without `try_for`, a buyer never gives up",
                ));
            }
        }
        if *second_lock != SecondLock::None && !self.lock.can_be_two() {
            misplaced.push(Warning::new(
                "second_lock",
                format!("a buyer of `{recipe}` takes one lock only"),
            ));
        }
        if *conversion != Conversion::default() && !self.lock.is_read_write() {
            misplaced
                .push(Warning::new("conversion", format!("`{recipe}` is not a read-write lock")));
        }
        misplaced
    }

    /// Why a schedule has no effect, or another one than users of the lock expect.
    fn misplaced_job(&self, job: &Schedule) -> Option<&'static str> {
        match self.lock {
            Recipe::ConditionalUpdate => Some("buyers without a lock have no schedule"),
            _ if self.lock.is_role() => Some("a leader works for as long as it leads"),
            _ if self.lock.is_read_write() => Some("readers and writers have no schedule"),
            _ if self.shop.lock_use.second_lock != SecondLock::None => {
                Some("buyers with two locks have no schedule")
            }
            _ => self.lock.misplaced_job(job),
        }
    }
}
