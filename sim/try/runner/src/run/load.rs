//! The user's command that sends requests to the copies of a service.

use std::time::Duration;

use fencepost_try_logic::bounds::SLOW_START;
use fencepost_world::SimTime;
use fencepost_world::history::Event;

use super::hooks::{Hook, Logged};
use super::supervised::Supervised;
use crate::error::TrialError;
use crate::numbers::port_of_copy;
use crate::settings::Settings;

/// The load begins this long after the copies listen. Many servers start their workers only then.
const WARM_UP: Duration = Duration::from_secs(1);

/// A copy may open a port for its metrics first. Another port than `PORT` counts only after this time.
const OTHER_PORT: Duration = Duration::from_secs(10);

/// A load that is held back goes on at this interval, until the next step of a copy.
const TRICKLE: Duration = Duration::from_millis(500);

/// The slowest rate that a clock can have.
const STANDS_STILL_PPM: i32 = -999_999;

pub struct Load {
    hook: Hook,
    ports: Vec<u16>,
    /// The start of the copies, and when the load begins.
    began: Option<SimTime>,
    due: Option<SimTime>,
    /// Since when each copy listens on some port.
    listening: Option<SimTime>,
    process: Option<Logged>,
    held_until: Option<SimTime>,
    steps: usize,
    /// Since when its clock runs, if rounds have let it.
    runs_since: Option<SimTime>,
    pub ended: Option<SimTime>,
    /// Whether a copy runs, and has stopped listening since the load began.
    pub misses_copy: bool,
}

impl Load {
    pub fn new(
        hook: Hook,
        settings: &Settings,
        supervised: &Supervised,
    ) -> Result<Self, TrialError> {
        let ports: Vec<u16> = (0..settings.copies).map(port_of_copy).collect();
        ports.iter().try_for_each(|port| supervised.supervisor().reserve_port(*port))?;
        Ok(Self {
            hook,
            ports,
            began: None,
            due: None,
            listening: None,
            process: None,
            held_until: None,
            steps: 0,
            runs_since: None,
            ended: None,
            misses_copy: false,
        })
    }

    /// Starts the load when it is due, and notices its end. Returns a copy that does not listen in time.
    pub fn turn(
        &mut self,
        supervised: &Supervised,
        now: SimTime,
    ) -> Result<Option<usize>, TrialError> {
        let began = *self.began.get_or_insert(now);
        if self.due.is_none() {
            self.follow_fixed_ports(supervised, now);
        }
        match (&mut self.process, self.due) {
            (Some(process), _) => self.ended = self.ended.or_else(|| process.poll().map(|_| now)),
            (None, Some(due)) if now >= due => self.process = Some(self.hook.start()?),
            (None, Some(_)) => {}
            (None, None) => match self.deaf_copy(supervised) {
                None => self.due = Some(now + WARM_UP),
                deaf => return Ok(deaf.filter(|_| now >= began + SLOW_START)),
            },
        }
        Ok(None)
    }

    /// Leads the address of each copy that ignores `PORT` to its own port. The user's `PORT` picks one of several.
    fn follow_fixed_ports(&mut self, supervised: &Supervised, now: SimTime) {
        let mut supervisor = supervised.supervisor();
        let deaf = self.ports.iter().filter(|port| supervisor.connections(**port).is_none());
        let deaf: Vec<_> = deaf.map(|host| (*host, supervisor.ports_of(*host))).collect();
        if deaf.iter().any(|it| it.1.is_empty())
            || now < *self.listening.get_or_insert(now) + OTHER_PORT
        {
            return;
        }
        let picked = std::env::var("PORT").ok().and_then(|it| it.parse().ok());
        for (host, ports) in deaf {
            if let Some(port) = ports.iter().find(|it| ports.len() == 1 || Some(**it) == picked) {
                supervisor.forward(host, *port);
            }
        }
    }

    /// Lets the load go on slowly, so that one fault does not use it up. `steps` counts the steps of the copies.
    pub fn hold_back(&mut self, is_wanted: bool, steps: usize, now: SimTime) {
        let Some(Logged { process, .. }) = &self.process else { return };
        let has_new_step = std::mem::replace(&mut self.steps, steps) < steps;
        if self.held_until.take_if(|until| !is_wanted || now >= *until).is_some() {
            process.follow(Event::Resumed);
        } else if is_wanted && has_new_step && self.held_until.is_none() {
            process.follow(Event::Paused);
            self.held_until = Some(now + TRICKLE);
        }
    }

    /// Stops the load until the next call of [`hold_back`](Self::hold_back).
    pub fn stop(&mut self, now: SimTime) {
        if let Some(Logged { process, .. }) = &self.process
            && self.held_until.replace(now).is_none()
        {
            process.follow(Event::Paused);
        }
    }

    /// Starts or stops its clock. Returns for how long that clock has run since the last call.
    pub fn let_clock_run(&mut self, runs: bool, now: SimTime) -> Duration {
        let Some(Logged { process, .. }) = &self.process else { return Duration::ZERO };
        process.follow(Event::ClockDrifts { ppm: if runs { 0 } else { STANDS_STILL_PPM } });
        let since = std::mem::replace(&mut self.runs_since, runs.then_some(now));
        now.saturating_since(since.unwrap_or(now))
    }

    /// Lets it look at its sockets.
    pub fn wake(&self) {
        self.process.iter().filter_map(|it| it.process.control()).for_each(|it| it.wake());
    }

    pub fn look_for_copies(&mut self, do_all_run: bool, supervised: &Supervised) {
        self.misses_copy =
            do_all_run && self.process.is_some() && self.deaf_copy(supervised).is_some();
    }

    pub fn deaf_copy(&self, supervised: &Supervised) -> Option<usize> {
        self.ports.iter().position(|port| supervised.supervisor().connections(*port).is_none())
    }

    /// Kills the load. Returns an error if it had failed by itself.
    pub fn finish(&mut self) -> Result<(), TrialError> {
        self.process
            .take()
            .filter(|_| self.ended.is_some())
            .map_or(Ok(()), |it| it.succeeded("load"))
    }
}
