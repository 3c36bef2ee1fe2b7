//! Lets time pass between two turns of the world, on the real clock or on the virtual one.

use std::time::Duration;

use super::{SimTime, Stage};
use crate::serve::clock::{Clock, unix_time};
use crate::serve::sockets::News;
use crate::trial::End;
use crate::trial::supervised::{EPOCH, Supervised, TICK};

/// How often the processes are looked at, if nothing else happens.
const LOOK: Duration = Duration::from_millis(50);

/// The clock of a run.
pub enum Pace {
    Real(Clock),
    Virtual(Supervised),
}

impl Pace {
    pub fn now(&self) -> SimTime {
        match self {
            Self::Real(clock) => clock.now(),
            Self::Virtual(supervised) => supervised.now(),
        }
    }

    /// Returns the time since 1970 on a right clock. The copies have started `age` ago.
    pub fn unix_time(&self, age: Duration) -> Duration {
        match self {
            Self::Real(_) => unix_time(),
            Self::Virtual(_) => EPOCH + age,
        }
    }
}

impl Stage<'_> {
    /// Waits until a copy does something, or until `next`. Returns `None` if the run is over.
    pub(super) fn wait_until(&mut self, next: Option<SimTime>) -> Option<SimTime> {
        if self.progress.end.is_some() {
            return None;
        }
        if self.progress.began.is_none() {
            if let Pace::Real(clock) = &mut self.pace {
                clock.start();
            }
            return Some(self.pace.now());
        }
        // Every fault that the answers could bring about has begun by now.
        self.desks.borrow_mut().iter_mut().for_each(|desk| desk.answer());
        self.progress.looked = self.beliefs.borrow().now;
        if self.progress.looked.saturating_since(self.progress.told) >= LOOK {
            self.progress.told = self.progress.looked;
            let status = self.status();
            (self.tell)(&status);
        }
        let fault = self.director.next_time().filter(|_| self.progress.closing.is_none());
        let next = next.into_iter().chain(fault).min();
        let most = next.map_or(LOOK, |next| next.saturating_since(self.pace.now())).min(LOOK);
        let most = self.run_programs(most)?;
        let mut gateway = self.gateway.borrow_mut();
        let Some(news) = self.sockets.wait(Some(most), &mut gateway) else {
            self.progress.end = Some(End::Interrupted);
            return None;
        };
        for news in news {
            if let News::Came(id, address, door) = news {
                let (copy, server) = self.doors.of(door);
                self.conduct.act(copy, self.progress.looked);
                let place = self.places[server];
                let wire = self.doors.translated(copy, place.wire());
                gateway.come(id, address, [self.nodes[copy], place.node], wire);
            }
        }
        Some(self.pace.now())
    }

    /// Lets virtual time pass. Returns how much real time is left to wait, or `None` if the run has failed.
    fn run_programs(&mut self, most: Duration) -> Option<Duration> {
        let Pace::Virtual(supervised) = &mut self.pace else { return Some(most) };
        self.sockets.write_all(&mut self.gateway.borrow_mut());
        let doors = self.sockets.take_used_doors();
        // A new connection may have data that the next turn reads.
        let most = if doors.is_empty() { most } else { TICK };
        let served = doors.into_iter().map(|door| self.doors.of(door).0);
        for copy in served.chain(self.shop.take_answered()) {
            self.copies[copy].wake();
        }
        self.real.iter().for_each(|real| real.wake());
        if let Err(error) = supervised.pass(most, self.stop) {
            self.fail(error);
            return None;
        }
        Some(Duration::ZERO)
    }
}
