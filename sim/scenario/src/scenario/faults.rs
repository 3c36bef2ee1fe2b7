//! What can go wrong in a scenario: the targets of faults, their kinds, and the faults of each seed.

use std::collections::BTreeSet;
use std::time::Duration;

use fencepost_core::note::NOTE_KINDS;
use fencepost_core::random::Random;
use fencepost_core::shop;
use fencepost_faults::toml::quoted;
use fencepost_faults::{
    Action, Fault, FaultKind, FaultTargets, Focus, Plan, REPLICATION_EVENTS, RandomFaults, Stage,
    Start, UNREPLICATED_DEDUCTION,
};
use fencepost_product::Warning;
use fencepost_redis::locks::redis::RedisLockSettings;

use super::{Backend, Failure, Recipe, Scenario};
use crate::products::PRODUCTS;
use crate::world::Purpose;
use crate::world::sale::events::{COMMAND_SENT, OF_CLIENTS};

impl Scenario {
    /// Returns the scenario with random faults: each seed draws at most `max` faults of these
    /// kinds. If `kinds` is empty, each seed draws from all kinds that the scenario has a target
    /// for.
    ///
    /// ```
    /// # use fencepost_scenario as fencepost;
    /// use fencepost::scenario::{FaultKind, Scenario};
    ///
    /// let sale = Scenario::default().under(&[FaultKind::Pause, FaultKind::Crash], 2);
    /// assert_eq!(sale.run(1)?.plan.len().clamp(1, 2), sale.run(1)?.plan.len());
    /// assert!(Scenario::default().under(&[], 3).random_faults.is_some_and(|drawn| drawn.kinds.len() > 5));
    /// # Ok::<(), fencepost::scenario::Failure>(())
    /// ```
    #[must_use]
    pub fn under(mut self, kinds: &[FaultKind], max: u32) -> Self {
        self.notes.has_chosen_faults = true;
        let kinds = if kinds.is_empty() { self.stage().kinds() } else { kinds.to_vec() };
        self.but(|s| _ = s.draw_faults(kinds, max))
    }

    /// Returns the scenario with these faults and no others. The run lasts until the buyers have got over them.
    ///
    /// A second call replaces the faults of the first, and an assertion then says so.
    #[must_use]
    pub fn with_faults(mut self, faults: impl IntoIterator<Item = Fault>) -> Self {
        self.notes.replaced_faults.extend(self.written_plan());
        self.notes.has_chosen_faults = true;
        (self.faults, self.random_faults) = (faults.into_iter().collect(), None);
        self.with_enough_time()
    }

    /// Returns the scenario's own faults, each at its written moment.
    #[doc(hidden)]
    pub fn written_plan(&self) -> Plan {
        self.faults.iter().map(|it| self.fitted(it)).collect()
    }

    /// Whether the author has chosen among the kinds of random faults.
    #[doc(hidden)]
    pub fn names_kinds(&self) -> bool {
        self.random_faults.as_ref().is_some_and(|it| {
            it.kinds != self.stage().kinds() && it.kinds != self.kinds_to_draw(it.on)
        })
    }

    /// Whether a run can have any fault.
    #[doc(hidden)]
    pub fn has_faults(&self) -> bool {
        !self.faults.is_empty() || self.random_faults.as_ref().is_some_and(|it| it.max > 0)
    }

    /// Refuses a fault that waits for an unknown event. The user's own code can note events of any name.
    pub(super) fn check_events(&self) -> Result<(), Failure> {
        let plan = &self.faults;
        let waiting_for = |events: &[&str]| {
            let waits =
                |it: &&Fault| matches!(&it.start, Start::When(it) if events.contains(&&*it.event));
            plan.iter().find(waits)
        };
        if let Some(fault) = waiting_for(&[UNREPLICATED_DEDUCTION])
            .filter(|_| self.redis_stock().is_none() && !self.is_own_sale())
        {
            return Err(Failure::NoStockInRedis { fault: fault.to_string() });
        }
        if let Some(fault) = waiting_for(&REPLICATION_EVENTS)
            && self.backend.as_ref().is_none_or(|it| it.replicas() == 0)
        {
            return Err(Failure::NoReplicas { fault: fault.to_string() });
        }
        if matches!(self.lock, Recipe::Own(_)) || matches!(self.backend, Some(Backend::Own(_))) {
            return Ok(());
        }
        let known = || {
            NOTE_KINDS
                .iter()
                .chain(PRODUCTS.iter().flat_map(|it| it.events))
                .copied()
                .chain(REPLICATION_EVENTS)
                .chain(OF_CLIENTS.into_iter().filter(|_| self.is_own_sale()))
        };
        for fault in plan {
            if let Start::When(trigger) = &fault.start
                && known().all(|event| event != trigger.event)
            {
                let known = Vec::from_iter(BTreeSet::from_iter(known())).join(", ");
                return Err(Failure::UnknownEvent {
                    fault: fault.to_string(),
                    event: trigger.event.clone(),
                    known,
                });
            }
        }
        Ok(())
    }

    /// Returns the faults of a run under a seed: first the scenario's own, then those drawn at
    /// random.
    ///
    /// The random faults have their own stream of random numbers. They depend only on the seed, the
    /// nodes' names, the duration, the lock and the settings of the draw. Focused faults depend on the
    /// timeouts of the servers and on the time at which the buyers start, too. If more than five buyers
    /// empty the shop early, the faults also depend on the stock and on the buyers' times. No other change of
    /// the scenario changes them.
    pub fn plan(&self, seed: u64) -> Plan {
        let mut plan = self.written_plan();
        if let Some(random) = &self.random_faults {
            let mut choices = Random::new(seed, Purpose::Faults.stream(0, 0));
            plan.extend(random.plan(&mut choices, &self.stage(), || self.focus()));
        }
        if self.is_own_sale() {
            for drawn in &mut plan[self.faults.len()..] {
                self.aim_at_write(drawn);
                self.fit_to_sale(drawn);
            }
        }
        plan
    }

    /// Sets the kinds and the number of the random faults. Their other settings stay.
    #[doc(hidden)]
    pub fn draw_faults(&mut self, kinds: Vec<FaultKind>, max: u32) -> &mut RandomFaults {
        let random = self.random_faults.get_or_insert_with(|| RandomFaults::new(Vec::new(), 0));
        (random.kinds, random.max) = (kinds, max);
        random
    }

    /// Returns the kinds of faults that can affect the lock.
    pub fn fault_kinds(&self) -> Vec<FaultKind> {
        let has_disk = self.backend.as_ref().is_some_and(Backend::waits_for_disk);
        let mut kinds = self.stage().kinds();
        kinds.retain(|kind| has_disk || !kind.is_of_disks());
        kinds
    }

    /// Returns the nodes that faults can hit and the events that faults can wait for.
    pub fn stage(&self) -> Stage {
        let is_apart = self.shop.has_order_store() || self.redis_stock().is_some();
        let taken = if is_apart { "stock-written" } else { "write-taken" };
        let backend = self.backend.as_ref();
        let grants = if self.lock.is_lock() { self.grants() } else { &[] };
        let mut server_events = if grants.is_empty() { vec![taken] } else { grants.to_vec() };
        server_events.extend(backend.map_or(&[][..], Backend::events));
        // A lock without a lease gets faults as long as those for the default lease.
        let ttl = self.lock.lease().unwrap_or(RedisLockSettings::default().ttl);
        let stage = Stage {
            store: "store".to_owned(),
            orders: self.orders_name(),
            servers: self.lock_server_names(),
            watchers: self.watcher_names(),
            failover_targets: self.failover_targets(),
            buyers: self.client_names(),
            buyer_events: self.lock.events().to_vec(),
            server_events,
            duration: self.current_duration(),
            ttl,
            grain: Duration::from_millis(1),
            rush: self.rush(),
        };
        if self.is_own_sale() { self.stage_of_sale(stage) } else { stage }
    }

    /// The notes with which the servers grant or free the lock.
    fn grants(&self) -> &'static [&'static str] {
        self.lock.grants().or(self.backend.as_ref().map(Backend::grants)).unwrap_or_default()
    }

    /// Returns the events at which focused faults begin.
    pub(super) fn focus(&self) -> Focus {
        let (stage, backend) = (self.stage(), self.backend.as_ref());
        let grants = self.grants();
        let mut focus = Focus::default();
        focus.grantors = backend.map(|it| it.grantors(self.key().as_ref())).unwrap_or_default();
        focus.grants = stage.server_events.clone();
        focus.grants.retain(|event| grants.is_empty() || grants.contains(event));
        focus.grants.retain(|event| !self.is_own_sale() || *event == COMMAND_SENT);
        focus.opens = self.opens_after();
        focus.timeouts = vec![stage.ttl];
        focus.timeouts.extend(backend.and_then(Backend::replaces_after));
        focus.operator = self.operator().map(|it| ("operator".to_owned(), it.events.to_vec()));
        focus
    }

    /// The kinds that a draw without a list of kinds has: all that can affect the lock, and can hit
    /// that group.
    pub(super) fn kinds_to_draw(&self, on: Option<FaultTargets>) -> Vec<FaultKind> {
        let mut kinds = self.fault_kinds();
        if let Some(on) = on {
            let possible = self.stage().kinds_on(on);
            kinds.retain(|kind| possible.contains(kind));
        }
        kinds
    }

    /// The kinds that are named for the draw, but have no target, or none in the group that the draw is limited to.
    pub(super) fn misplaced_kinds(&self) -> Option<Warning> {
        let random = self.random_faults.as_ref()?;
        let (key, targets, possible) = match random.on {
            Some(on) => ("random_faults.on", on.as_str(), self.stage().kinds_on(on)),
            None => (
                "random_faults.kinds",
                "a node of this scenario",
                self.stage().possible_kinds().collect(),
            ),
        };
        let others = random.kinds.iter().filter(|kind| !possible.contains(kind));
        let others: Vec<String> = others.map(|kind| format!("`{kind}`")).collect();
        (!others.is_empty())
            .then(|| Warning::new(key, format!("{} cannot hit {targets}", others.join(", "))))
    }

    /// The messages that faults wait for, although no message has that name.
    pub(super) fn misplaced_messages(&self) -> Vec<Warning> {
        let unknown = self.faults.iter().filter_map(|fault| match &fault.action {
            Action::HoldMessage { message: Some(message), .. } => Some(message),
            _ => None,
        });
        let names = message_names();
        let unknown =
            unknown.filter(|message| !names.iter().any(|name| name.eq_ignore_ascii_case(message)));
        let misplaced = unknown.map(|message| {
            Warning::new("faults.message", format!("no message has the name {}", quoted(message)))
        });
        // The user's own code can send messages of any name.
        if self.has_own_code() { Vec::new() } else { misplaced.collect() }
    }
}

/// Returns the names of the messages of the shop and of all products.
fn message_names() -> Vec<&'static str> {
    let of_products = PRODUCTS.iter().flat_map(|product| (product.messages)());
    shop::MESSAGES.iter().copied().chain(of_products).collect()
}

/// Returns the names of the products' own events, each once.
pub(super) fn product_events() -> Vec<&'static str> {
    let all = PRODUCTS.iter().flat_map(|product| product.events).copied().chain(REPLICATION_EVENTS);
    all.collect::<BTreeSet<_>>().into_iter().collect()
}
