//! client-go's `LeaderElector`. In a Lease, `time` is `renewTime`, and `number` is `leaseTransitions`.

use std::time::Duration;

use super::KubernetesLeaseSettings;
use crate::locks::rows::{new_id, remark, seconds};
use crate::machine::NodeId;
use crate::note::ReleaseOutcome;
use crate::process::Host;
use crate::rows::{Caller, Id, Item};
use crate::time::Mono;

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

    /// Returns the Lease if the client has written it.
    async fn try_acquire_or_renew(&mut self) -> Option<Item> {
        let now = self.host.mono();
        let own = Item { holder: Some(self.identity), time: self.host.wall(), ..Item::default() };
        if let Some(known) = self.lease.filter(|_| self.is_holder() && self.is_valid(now))
            && let Some(lease) = self.write(Item { number: known.number, ..own }, Some(known)).await
        {
            return Some(lease);
        }
        let Some(read) = self.api.get().await.ok()? else { return self.write(own, None).await };
        self.observe(read);
        if read.holder.is_some() && !self.is_holder() {
            if self.is_valid(now) {
                return None;
            }
            let (name, time) =
                (&self.settings.name, seconds(now.saturating_since(self.observed_at)));
            remark(&self.host, format!("has seen no change of {name} for {time} by its own clock"));
        }
        let number = read.number + u64::from(!self.is_holder());
        self.write(Item { number, ..own }, Some(read)).await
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

    async fn write(&mut self, lease: Item, seen: Option<Item>) -> Option<Item> {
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
