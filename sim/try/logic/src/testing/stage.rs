//! Shows events to the real scheduler, and keeps its commands.

use std::time::Duration;

use fencepost_faults::{Action, Fault, Start};
use fencepost_world::SimTime;
use fencepost_world::history::{Event, FaultId};
use fencepost_world::judge::testing::REDIS;

use super::record::Record;
use super::{ms, written};
use crate::log::{End, Log};
use crate::plan::Plan;
use crate::schedule::{Command, Scheduler, Transit};
use crate::settings::Settings;
use crate::time::{OPEN, Time};

/// The scheduler has a turn at each event, and at this interval between them.
pub const TURN: Duration = ms(100);

struct Begun {
    fault: Fault,
    /// `None` if it waits for an event, which no stage follows.
    from: Option<SimTime>,
    until: Option<SimTime>,
    is_in_force: bool,
}

pub struct Stage<'p> {
    pub record: Record,
    pub scheduler: Scheduler<'p>,
    /// The commands so far, such as `0.1 Pause buyer-1 for 2` and `1.5 end Pause buyer-1`.
    pub commands: Vec<String>,
    given: (&'p Settings, &'p Plan),
    faults: Vec<Begun>,
}

impl<'p> Stage<'p> {
    pub fn new(settings: &'p Settings, plan: &'p Plan) -> Self {
        Self {
            record: Record::new(settings, plan.stock),
            scheduler: Scheduler::new(settings, plan, plan.time.unwrap_or(Time::Virtual)),
            commands: Vec::new(),
            given: (settings, plan),
            faults: Vec::new(),
        }
    }

    /// Leaks its arguments, so that a test needs no variables for them.
    pub fn of(settings: Settings, plan: Plan) -> Self {
        Self::new(Box::leak(settings.into()), Box::leak(plan.into()))
    }

    /// Plays a text such as `0 1 acquired / 0.1 1 GET /stock`. Each event has its time in seconds, and its copy.
    pub fn play(mut self, text: &str) -> Self {
        self.play_until(text, |_| None);
        self
    }

    /// Plays a text until the scheduler ends the run. Returns when and why, as in `12.1 Limit`.
    pub fn ending(mut self, text: &str) -> Option<String> {
        let end = self.play_until(text, Self::end)?;
        Some(format!("{} {end:?}", written(self.record.now.elapsed())))
    }

    fn play_until(&mut self, text: &str, end: fn(&mut Self) -> Option<End>) -> Option<End> {
        let lines = text.lines().flat_map(|it| it.split(" / ")).map(str::trim);
        for line in lines.filter(|it| !it.is_empty()) {
            let words = Vec::from_iter(line.splitn(3, ' '));
            let (whole, part) = words[0].split_once('.').unwrap_or((words[0], ""));
            let time = super::at(format!("{whole}{part:0<3}").parse().unwrap());
            assert!(time >= self.record.now, "`{line}` goes back in time");
            while self.record.now < time {
                if let Some(end) = end(self) {
                    return Some(end);
                }
                self.go_to(time.min(self.record.now + TURN));
            }
            match words[1] {
                "-" => self.of_run(words[2]),
                copy => self.of_copy(copy.parse::<usize>().unwrap() - 1, words[2]),
            }
        }
        end(self)
    }

    pub fn end(&mut self) -> Option<End> {
        self.scheduler.end(SimTime::ZERO, &self.record.view())
    }

    pub fn go_to(&mut self, time: SimTime) {
        self.record.now = time;
        self.record.run.at(time.as_nanos());
        self.turn(&[]);
    }

    pub fn of_run(&mut self, event: &str) {
        self.record.of_run(event);
        self.turn(&[]);
    }

    pub fn of_copy(&mut self, copy: usize, event: &str) {
        if self.record.of_copy(copy, event) {
            return self.turn(&[]);
        }
        for step in ["before", "sent", "answer"] {
            self.of_copy(copy, &format!("{step} {event}"));
        }
    }

    pub fn turn(&mut self, transits: &[Transit]) {
        let (activity, now) = (std::mem::take(&mut self.record.activity), self.record.now);
        // Like the real runner, it looks for commands only if the scheduler says that it has some.
        if self.scheduler.turn(&activity, transits, &self.record.view()) {
            self.scheduler.commands.take().into_iter().for_each(|it| self.carry_out(it));
        }
        for (id, it) in (0..).map(FaultId).zip(&mut self.faults) {
            let is_in_force =
                it.from.is_some_and(|it| it <= now) && it.until.is_none_or(|it| now < it);
            if std::mem::replace(&mut it.is_in_force, is_in_force) != is_in_force {
                let event = if is_in_force { Event::FaultBegan(id) } else { Event::FaultEnded(id) };
                self.record.run.event(REDIS, event);
            }
        }
    }

    fn carry_out(&mut self, command: Command) {
        let now = self.record.now;
        let words = |it: &Fault| format!("{:?} {}", it.kind(), it.action.nodes().join(" "));
        match command {
            Command::Begin(fault) => {
                // The table shifts a fault by nanoseconds to put it before or after a message.
                let from = match fault.start {
                    Start::At(after) => Some(now + ms((after.as_micros() as u64 + 1) / 1_000)),
                    Start::When(_) => None,
                };
                let time = from.map_or("later".to_owned(), |it| written(it.elapsed()));
                let length = fault.length.filter(|it| *it != OPEN);
                let length = length.map(|it| format!(" for {}", written(it))).unwrap_or_default();
                let by = match fault.action {
                    Action::Delay { by, .. } => format!(" by {}", written(by)),
                    Action::ClockJump { by_nanos, .. } => {
                        format!(" by {}", by_nanos / 1_000_000_000)
                    }
                    Action::ClockDrift { ppm, .. } => format!(" by {} %", ppm / 10_000),
                    _ => String::new(),
                };
                self.commands.push(format!("{time} {}{by}{length}", words(&fault)));
                let until = from.zip(fault.length).map(|(from, length)| from + length);
                self.faults.push(Begun { fault, from, until, is_in_force: false });
            }
            Command::End(id) => {
                let begun = &mut self.faults[id.0 as usize];
                begun.until = Some(begun.until.map_or(now, |it| it.min(now)));
                let time = written(now.elapsed());
                self.commands.push(format!("{time} end {}", words(&begun.fault)));
            }
            other => self.commands.push(format!("{other:?}")),
        }
    }

    pub fn in_force(&self) -> impl Iterator<Item = &Action> {
        self.faults.iter().filter(|it| it.is_in_force).map(|it| &it.fault.action)
    }

    /// Returns the log of a run that has ended by itself now.
    pub fn log(self) -> Log {
        self.log_at(End::Calm)
    }

    pub fn log_at(self, end: End) -> Log {
        let now = self.record.now;
        let faults = self.faults.into_iter().map(|it| (it.fault, it.from.filter(|it| *it <= now)));
        self.record.log(
            self.given,
            faults.collect(),
            self.scheduler.finish(SimTime::ZERO, now, end),
        )
    }
}
