//! Lets time pass between two turns of the world, on the real clock or on the virtual one.

use std::time::Duration;

use super::{Harness, SimTime};
use crate::serve::clock::{Clock, unix_time};
use crate::serve::sockets::SocketEvent;
use crate::trial::real_time::GuardedPort;
use crate::trial::supervised::{Supervised, TICK};
use crate::trial::{End, passwords};

/// The longest time between two polls of the processes.
pub const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// The same in a search. In virtual time, a copy that does something ends the wait anyway.
const SEARCH_INTERVAL: Duration = Duration::from_millis(400);

pub enum RunClock {
    Real(Clock),
    Virtual(Supervised),
}

impl RunClock {
    pub fn now(&self) -> SimTime {
        match self {
            Self::Real(clock) => clock.now(),
            Self::Virtual(supervised) => supervised.now(),
        }
    }

    /// Returns the time since 1970 on a right clock. The servers were ready `age` ago.
    pub fn unix_time(&self, age: Duration) -> Duration {
        match self {
            Self::Real(_) => unix_time(),
            Self::Virtual(supervised) => supervised.unix_time() + age,
        }
    }
}

impl Harness<'_> {
    /// Waits until a copy does something, or until `next`. Returns `None` if the run is over.
    pub(super) fn wait_until(&mut self, next: Option<SimTime>) -> Option<SimTime> {
        if self.progress.end.is_some() {
            return None;
        }
        if self.progress.began.is_none() {
            if let RunClock::Real(clock) = &mut self.clock {
                clock.start();
            }
            return Some(self.clock.now());
        }
        // Every fault that the answers could bring about has begun by now.
        let active = self.series.as_ref().and_then(|it| it.active.as_ref());
        if active.is_none_or(|it| self.clock.now() >= self.progress.answered + it.shop_interval()) {
            self.progress.answered = self.clock.now();
            self.answer_for_shop();
        }
        self.progress.polled = self.beliefs.borrow().now;
        if self.progress.polled.saturating_since(self.progress.reported) >= POLL_INTERVAL {
            self.progress.reported = self.progress.polled;
            let status = self.status();
            (self.on_progress)(&status);
        }
        let fault = self.scheduler.next_time().filter(|_| self.progress.closing.is_none());
        let next = next.into_iter().chain(fault).min();
        let is_idle = self.series.is_some()
            && active.is_none_or(|it| it.shop_interval().is_zero())
            && self.progress.restarts.is_empty();
        let interval = if is_idle { SEARCH_INTERVAL } else { POLL_INTERVAL };
        let most =
            next.map_or(interval, |next| next.saturating_since(self.clock.now())).min(interval);
        let resumed = std::mem::take(&mut self.progress.parked.resumed);
        self.exchange(if resumed.is_empty() { most } else { TICK })
    }

    pub(super) fn answer_for_shop(&self) {
        self.shop_clients.borrow_mut().iter_mut().for_each(|shop_client| shop_client.answer());
    }

    /// Gives the programs their answers, lets them run for `most` at most, and reads their requests.
    pub(super) fn exchange(&mut self, most: Duration) -> Option<SimTime> {
        let most = self.run_programs(most)?;
        let mut gateway = self.gateway.borrow_mut();
        let Some(events) = self.sockets.wait(Some(most), &mut gateway) else {
            self.progress.end = Some(End::Interrupted);
            return None;
        };
        for event in events {
            if let SocketEvent::Accepted(id, address, listener) = event {
                let (copy, server) = self.ports.of(listener);
                self.observations.note_activity(copy, self.progress.polled);
                let codec = self.ports.wire(server).unwrap_or_else(|| {
                    self.ports.translated(copy, passwords::guarded(gateway.protocol.codec()))
                });
                let node = self.nodes.get(copy).copied().or(self.hooks_node)?;
                gateway.accept(id, address, [node, self.servers[server]], codec);
            }
        }
        Some(self.clock.now())
    }

    /// Lets virtual time pass. Returns how much real time is left to wait, or `None` if the run has failed.
    fn run_programs(&mut self, most: Duration) -> Option<Duration> {
        if let Some(Err(error)) = self.guarded_port.as_ref().map(GuardedPort::check) {
            self.fail(error);
            return None;
        }
        let RunClock::Virtual(supervised) = &mut self.clock else { return Some(most) };
        supervised.is_quick = self.progress.bursts.is_quick(supervised.now());
        self.sockets.write_all(&mut self.gateway.borrow_mut());
        let active = self.sockets.take_active_listeners();
        // A new connection may have data that the next turn reads.
        let most = if active.is_empty() { most } else { TICK };
        let served = active.into_iter().map(|listener| self.ports.of(listener).0);
        for copy in served.chain(self.shop.take_answered()) {
            match self.copies.get(copy) {
                Some(copy) => copy.wake(),
                None => supervised.supervisor().notify(None),
            }
        }
        self.real.iter().for_each(|real| real.wake());
        if let Err(error) = supervised.pass(most, self.stop) {
            self.fail(error);
            return None;
        }
        Some(Duration::ZERO)
    }
}
