//! Copies that sell the stock under a lock with a lease, in turns of 0.1 s.
//!
//! They feel pauses, crashes, cuts and late writes. The server forgets the lock in a crash, and its clock can step.

use std::time::Duration;

use fencepost_faults::Action;
use fencepost_world::SimTime;

use super::stage::{Stage, TURN};
use super::{LEASE, Scripted, at, ms};
use crate::log::Log;
use crate::plan::Plan;
use crate::schedule::Process;
use crate::settings::Settings;
use crate::step::READ;

const ORDER: &str = "POST /order";

/// The time between a read and its order, and that between two requests for the lock.
const WORK: Duration = ms(300);
const REST: Duration = ms(200);

#[derive(Clone, Copy, Default)]
pub struct Toy {
    /// Whether the shop refuses a token that is older than one that it has seen.
    pub is_fenced: bool,
    /// Whether a copy releases the lock before it orders.
    pub releases_early: bool,
    /// Whether a copy drops its order if its lease has run out during the work.
    pub checks_lease: bool,
}

/// What a copy does next.
#[derive(Clone, Copy)]
enum Next {
    Begin(&'static str),
    Send(&'static str),
    Arrive(&'static str),
    /// The flag says whether the request has succeeded.
    Hear(&'static str, bool),
    Sleep(SimTime, &'static str),
    Release,
}

struct Program<'p> {
    toy: Toy,
    stage: Stage<'p>,
    names: &'p [String],
    next: Vec<Next>,
    /// The token of each copy, and the highest that the shop has seen.
    tokens: Vec<u64>,
    fence: u64,
    /// The owner of the lock, and the end of its lease on the server's clock.
    lock: Option<(usize, SimTime)>,
}

impl Toy {
    pub fn runner(self) -> Scripted {
        Scripted::new(move |settings, plan| self.run(settings, plan))
    }

    pub fn run(self, settings: &Settings, plan: &Plan) -> Log {
        let (stage, names) = (Stage::new(settings, plan), &settings.copies[..]);
        let (next, tokens) = (vec![Next::Begin("SET"); names.len()], vec![0; names.len()]);
        let mut it = Program { toy: self, stage, names, next, tokens, fence: 0, lock: None };
        loop {
            let is_down = it.is_down("redis");
            if it.lock.take_if(|lock| is_down || lock.1 <= server_time(&it.stage)).is_some() {
                it.stage.of_run("expired");
            }
            (0..names.len()).for_each(|copy| while it.act(copy) {});
            if let Some(end) = it.stage.end() {
                return it.stage.log_at(end);
            }
            assert!(it.stage.record.now < at(3_600_000), "the run does not end");
            it.stage.go_to(it.stage.record.now + TURN);
        }
    }
}

fn server_time(stage: &Stage<'_>) -> SimTime {
    stage.in_force().fold(stage.record.now, |time, action| match action {
        Action::ClockJump { node, by_nanos } if node == "redis" => {
            time.plus_nanos(by_nanos.unsigned_abs())
        }
        _ => time,
    })
}

impl Program<'_> {
    fn is_down(&self, name: &str) -> bool {
        self.stage.in_force().any(
            |it| matches!(it, Action::Crash { node } | Action::PowerLoss { node } if node == name),
        )
    }

    fn is_blocked(&self, name: &str, request: &str) -> bool {
        let is_of_shop = request.contains('/');
        !is_of_shop && self.is_down("redis")
            || self.stage.in_force().any(|it| match it {
                Action::HoldMessage { from, .. } => from == name && request == ORDER,
                Action::Partition(groups) => !is_of_shop && groups.one == [name],
                _ => false,
            })
    }

    /// Returns whether the copy has done something.
    fn act(&mut self, copy: usize) -> bool {
        let (name, now) = (&self.names[copy], self.stage.record.now);
        match (self.stage.record.processes[copy], self.is_down(name)) {
            (Process::Runs, false) => {}
            (Process::Runs, true) => return self.say(copy, "dies", Next::Begin("SET")),
            (Process::Killed, false) => self.stage.record.processes[copy] = Process::Runs,
            _ => return false,
        }
        let is_paused =
            self.stage.in_force().any(|it| matches!(it, Action::Pause { node } if node == name));
        let has_lock = self.lock.is_some_and(|(owner, _)| owner == copy);
        match self.next[copy] {
            Next::Arrive(it) if !self.is_blocked(name, it) => {
                let is_taken = self.serve(copy, it);
                let answer = if is_taken { "answer" } else { "refused" };
                self.say(copy, &format!("{answer} {it}"), Next::Hear(it, is_taken))
            }
            _ if is_paused => false,
            Next::Begin(it) => self.say(copy, &format!("before {it}"), Next::Send(it)),
            Next::Sleep(until, ORDER) if until <= now && self.toy.checks_lease && !has_lock => {
                self.say(copy, "released", Next::Begin("DEL"))
            }
            Next::Sleep(until, it) if until <= now => {
                self.say(copy, &format!("before {it}"), Next::Send(it))
            }
            Next::Send(it) => self.say(copy, &format!("sent {it}"), Next::Arrive(it)),
            Next::Release => self.say(copy, "released", Next::Begin("DEL")),
            Next::Hear(it, is_taken) if !self.is_blocked(name, it) => self.hear(copy, it, is_taken),
            _ => false,
        }
    }

    fn say(&mut self, copy: usize, event: &str, next: Next) -> bool {
        self.next[copy] = next;
        self.stage.of_copy(copy, event);
        self.stage.record.lock.owner = self.lock.map(|it| it.0);
        true
    }

    /// Returns whether the server or the shop takes the request.
    fn serve(&mut self, copy: usize, request: &str) -> bool {
        match request {
            "SET" if self.lock.is_some() => false,
            "SET" => {
                self.lock = Some((copy, server_time(&self.stage) + LEASE));
                self.tokens[copy] = self.tokens.iter().max().unwrap() + 1;
                true
            }
            "DEL" => self.lock.take_if(|it| it.0 == copy).is_some(),
            _ => {
                self.fence = self.fence.max(self.tokens[copy]);
                let is_stale = self.toy.is_fenced && self.tokens[copy] < self.fence;
                !is_stale && (request == ORDER || self.stage.record.stock > 0)
            }
        }
    }

    fn hear(&mut self, copy: usize, request: &str, is_taken: bool) -> bool {
        let (now, is_early) = (self.stage.record.now, self.toy.releases_early);
        let rest = Next::Sleep(now + REST, "SET");
        self.next[copy] = match (request, is_taken) {
            ("SET", true) => {
                let line = if self.toy.is_fenced { "acquired token" } else { "acquired" };
                return self.say(copy, line, Next::Begin(READ));
            }
            (READ, true) if is_early => Next::Sleep(now + WORK, "DEL"),
            ("DEL", _) if is_early && self.stage.record.lock.holds(copy) => {
                return self.say(copy, "released", Next::Begin(ORDER));
            }
            (READ, true) => Next::Sleep(now + WORK, ORDER),
            (ORDER, _) if is_early => rest,
            (READ | ORDER, _) => Next::Release,
            ("DEL", _) if self.stage.record.stock == 0 => return self.say(copy, "ends", rest),
            _ => rest,
        };
        true
    }
}
