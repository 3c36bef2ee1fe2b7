//! client-go's `LeaderElector`. In a Lease, `time` is `renewTime`, and `number` is `leaseTransitions`.

use std::time::Duration;

use super::KubernetesLeaseSettings;
use crate::locks::rows::{new_id, remark, seconds};
use crate::machine::NodeId;
use crate::note::ReleaseOutcome;
use crate::process::Host;
use crate::rows::{Caller, Id, Item};
use crate::time::{Mono, Wall};

pub(super) struct Elector {
    host: Host,
    api: Caller,
    settings: KubernetesLeaseSettings,
    identity: Id,
    /// The Lease in the last answer.
    lease: Option<Item>,
    /// The fields that the client compares between two reads. The JSON of the record has whole
    /// seconds, and no version.
    last_read: Option<(Option<Id>, u64, u64)>,
    /// When the client has last seen or made a change.
    observed_at: Mono,
    /// The user's code works as the leader.
    leads: bool,
}

impl Elector {
    pub(super) fn new(host: &Host, server: NodeId, settings: KubernetesLeaseSettings) -> Self {
        Self {
            host: host.clone(),
            api: Caller::new(host, server, &settings.name, Some(settings.timeout())),
            settings,
            identity: new_id(host),
            lease: None,
            last_read: None,
            observed_at: host.mono(),
            leads: false,
        }
    }

    /// Returns the Lease that makes this client the leader.
    pub(super) async fn acquire(&mut self) -> Item {
        loop {
            if let Some(lease) = self.try_acquire_or_renew().await {
                self.leads = true;
                return lease;
            }
            let period = self.settings.period();
            self.host.work(period..=period.saturating_add(self.settings.jitter())).await;
        }
    }

    /// Returns when a renewal has missed its deadline. The deadline counts from the first try, not from the last success.
    pub(super) async fn renew(&mut self) {
        let (host, period) = (self.host.clone(), self.settings.period());
        loop {
            let deadline = self.settings.deadline();
            let end = host.mono() + deadline;
            let tries = async {
                loop {
                    let tick = host.sleep(period);
                    if self.try_acquire_or_renew().await.is_some() {
                        return;
                    }
                    tick.await;
                }
            };
            // A context that has expired sends no more requests.
            let tries = host.unless(|| host.mono() >= end, tries);
            if host.timeout(deadline, tries).await != Ok(Some(())) {
                return;
            }
            host.sleep(period).await;
        }
    }

    /// Since client-go 0.34, the release takes the version from a new read, but the holder from the client's memory.
    pub(super) async fn release(&mut self) -> ReleaseOutcome {
        match self.api.get().await {
            Ok(Some(lease)) if self.is_holder() => {
                let free = Item { holder: None, time: self.host.wall(), ..lease };
                self.api.put(free, Some(lease)).await.map(|written| written.is_some()).into()
            }
            other => other.map(|_| false).into(),
        }
    }

    /// Returns the Lease if the client has written it. The whole attempt goes by the clocks at its
    /// start. Source: `leaderelection.go`, `tryAcquireOrRenew`.
    async fn try_acquire_or_renew(&mut self) -> Option<Item> {
        let (start, time) = (self.host.mono(), self.host.wall());
        let trusts_memory = self.is_holder() && self.is_valid(start);
        if trusts_memory && let Some(renewed) = self.write_over(self.lease, time).await {
            return Some(renewed);
        }
        let read = self.api.get().await.ok()?;
        match read.is_none_or(|lease| self.consider(lease, start)) {
            true => self.write_over(read, time).await,
            false => None,
        }
    }

    /// Takes in a Lease that was read. Returns whether the client may write over it.
    fn consider(&mut self, read: Item, now: Mono) -> bool {
        self.observe(read);
        let has_rival = read.holder.is_some_and(|id| id != self.identity);
        let is_abandoned = has_rival && !self.is_valid(now);
        if is_abandoned {
            let (name, time) =
                (&self.settings.name, seconds(now.saturating_since(self.observed_at)));
            let text = format!("has seen no change of {name} for {time} by its own clock");
            remark(&self.host, text);
        }
        !has_rival || is_abandoned
    }

    fn observe(&mut self, read: Item) {
        if self.leads && self.is_holder() && read.holder.is_some_and(|id| id != self.identity) {
            let name = &self.settings.name;
            let text =
                format!("reads that {name} has another holder, but leads until its renew deadline");
            remark(&self.host, text);
        }
        self.lease = Some(read);
        let record = Some((read.holder, read.time.as_millis() / 1_000, read.number));
        if self.last_read != record {
            (self.last_read, self.observed_at) = (record, self.host.mono());
        }
    }

    /// Makes this client the holder, if the Lease is still as seen. A new holder is one more transition.
    async fn write_over(&mut self, seen: Option<Item>, time: Wall) -> Option<Item> {
        let holder = Some(self.identity);
        let number = seen.map_or(0, |seen| seen.number + u64::from(seen.holder != holder));
        let lease = Item { holder, time, number, ..Item::default() };
        let written = self.api.put(lease, seen).await.ok()??;
        (self.lease, self.observed_at) = (Some(written), self.host.mono());
        self.lease
    }

    fn is_holder(&self) -> bool {
        self.lease.is_some_and(|lease| lease.holder == Some(self.identity))
    }

    fn is_valid(&self, now: Mono) -> bool {
        self.observed_at + Duration::from_secs(self.settings.lease_duration.as_secs()) > now
    }
}
