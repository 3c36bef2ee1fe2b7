//! Connects the simulation to the real clock and the real sockets.

use std::cell::RefCell;
use std::rc::Rc;
use std::time::Duration;

use fencepost_models::machine::NodeId;

use super::Settings;
use super::clock::Clock;
use super::control::{self, HELP, Order};
use super::gateway::{ClientId, Entrance, Gateway};
use super::outsiders::{self, Outsiders};
use super::places::Place;
use super::real::{self, Real};
use super::sockets::{News, Sockets};
use crate::backends::Protocol;
use crate::world::history::{Event, History, Record};
use crate::world::live::{Health, Live, Outside};
use crate::world::{SimTime, World};

/// How often a real server is looked at, if nothing else happens.
const LOOK: Duration = Duration::from_millis(50);

/// The link between the simulation and the world outside: sockets, consoles and the clock.
pub struct Front<'s> {
    sockets: Sockets,
    gateway: Rc<RefCell<Gateway>>,
    places: Vec<Place>,
    names: Vec<String>,
    /// The nodes that can be told to fail over.
    targets: Vec<String>,
    protocol: Protocol,
    /// The node `client`.
    client: NodeId,
    outsiders: Outsiders,
    /// The clients that have connected since the last turn.
    newcomers: Vec<ClientId>,
    clock: Clock,
    /// Lines from consoles, each with which.
    lines: Vec<(usize, String)>,
    /// Each fault, in words.
    faults: Vec<String>,
    say: &'s mut dyn FnMut(&str),
    /// The real server, if there is one.
    pub real: Option<Real>,
    /// Why the real server has ended.
    pub failure: Option<String>,
}

impl<'s> Front<'s> {
    /// Takes the open sockets. No client has an answer yet.
    pub fn new(
        sockets: Sockets,
        places: Vec<Place>,
        settings: &Settings,
        names: Vec<String>,
        client: NodeId,
        outsiders: Outsiders,
        say: &'s mut dyn FnMut(&str),
    ) -> Self {
        Self {
            sockets,
            gateway: Rc::default(),
            places,
            names,
            targets: settings.backend.failover_targets(),
            protocol: settings.protocol(),
            client,
            outsiders,
            newcomers: Vec::new(),
            clock: Clock::new(settings.settled),
            lines: Vec::new(),
            faults: settings.faults.iter().map(ToString::to_string).collect(),
            say,
            real: None,
            failure: None,
        }
    }

    /// Returns the function that creates the gateway's process.
    pub fn entrance(&self) -> impl Fn() -> Entrance + use<> {
        let gateway = self.gateway.clone();
        move || Entrance(gateway.clone())
    }

    /// Sets the clocks of the simulated hosts to the current time.
    pub fn set_clocks(&self, world: &mut World) {
        self.clock.set_hosts(world);
    }

    /// Carries out what was said on a console.
    fn obey(&mut self, line: &str, world: &mut Live<'_>) -> String {
        let mut gateway = self.gateway.borrow_mut();
        let outside = gateway.names().into_iter().chain(outsiders::named_in(line));
        let names: Vec<String> = self.names.iter().cloned().chain(outside).collect();
        match control::read(line, self.protocol, &names, &self.targets) {
            Ok(Order::Inject(plan)) => {
                let refusal = plan.iter().find_map(real::refusal).filter(|_| self.real.is_some());
                if let Some(refusal) = refusal {
                    return format!("error: {refusal}");
                }
                match self.outsiders.inject(&plan, &self.names, &mut gateway, world) {
                    Ok(()) => {
                        self.faults.extend(plan.iter().map(ToString::to_string));
                        "ok".to_owned()
                    }
                    Err(error) => format!("error: {error}"),
                }
            }
            Ok(Order::Heal) => match world.heal() {
                0 => "ok: there was no fault".to_owned(),
                1 => "ok: 1 fault is over".to_owned(),
                faults => format!("ok: {faults} faults are over"),
            },
            Ok(Order::Status) => self.status(world),
            Ok(Order::Help) => format!("ok: {HELP}"),
            Err(error) => format!("error: {error}"),
        }
    }

    /// How the nodes are, and what is wrong, on one line.
    fn status(&self, world: &mut Live<'_>) -> String {
        let mut parts = Vec::new();
        for (place, name) in self.places.iter().zip(&self.names) {
            let health = match world.health(place.node) {
                Health::Up => "up",
                Health::Paused => "paused",
                Health::Down => "down",
                Health::Dark => "without power",
                _ => "not running",
            };
            parts.push(format!("{name} {health}"));
        }
        let faults = world.faults().map(|(fault, since)| match since {
            Some(since) => format!("{fault} (since {since})"),
            None => format!("{fault} (has not begun)"),
        });
        parts.extend(faults);
        format!("ok: {}", parts.join("; "))
    }

    /// A node that is down refuses connections. One that is without power answers nothing, nor does one that is
    /// cut off: there the kernel of this host takes the connection, and nothing comes of it.
    fn set_doors(&mut self, world: &mut Live<'_>) {
        for (number, place) in self.places.iter().enumerate() {
            let is_open = world.health(place.node) != Health::Down;
            if let Err(error) = self.sockets.set_door(number, is_open) {
                let name = &self.names[number];
                (self.say)(&format!("{name} cannot listen again yet, and goes on trying: {error}"));
            }
        }
    }
}

impl Outside for Front<'_> {
    fn wait(&mut self, next: Option<SimTime>) -> Option<SimTime> {
        if self.failure.is_some() {
            return None;
        }
        if self.clock.start() {
            return Some(self.clock.now());
        }
        let most = next.map(|next| next.saturating_since(self.clock.now()));
        // A real server can end or begin to listen at any time.
        let most = match self.real {
            Some(_) => Some(most.map_or(LOOK, |most| most.min(LOOK))),
            None => most,
        };
        let mut gateway = self.gateway.borrow_mut();
        for news in self.sockets.wait(most, &mut gateway)? {
            match news {
                News::Came(id, address, door) => {
                    let place = self.places[door];
                    gateway.come(id, address, [self.client, place.node], place.wire());
                    self.newcomers.push(id);
                }
                News::Line(console, line) => self.lines.push((console, line)),
            }
        }
        drop(gateway);
        Some(self.clock.now())
    }

    fn hear(&mut self, history: &History, news: &[Record]) {
        self.gateway.borrow_mut().hear(history, news);
        if let Some(Err(error)) = self.real.as_mut().map(|real| real.hear(news)) {
            self.failure = Some(error.to_string());
        }
        for record in news {
            let (fault, what) = match record.event {
                Event::FaultBegan(fault) => (fault, "begins"),
                Event::FaultEnded(fault) => (fault, "is over"),
                _ => continue,
            };
            let fault = self.faults.get(fault.0 as usize).map_or("?", String::as_str);
            (self.say)(&format!("{} {fault}: {what}", record.at));
        }
    }

    fn take_turn(&mut self, world: &mut Live<'_>) -> bool {
        let lines = std::mem::take(&mut self.lines);
        for (console, line) in &lines {
            let answer = self.obey(line, world);
            self.sockets.answer(*console, &answer);
        }
        self.set_doors(world);
        let newcomers = std::mem::take(&mut self.newcomers);
        self.outsiders.settle(&newcomers, &mut self.gateway.borrow_mut(), world);
        let has_to_speak = self.gateway.borrow().has_to_speak();
        let speakers = self.gateway.borrow_mut().take_speakers();
        for (home, ids) in speakers {
            world.speak_as(home, |context| self.gateway.borrow_mut().speak(&ids, context));
        }
        let mut gateway = self.gateway.borrow_mut();
        let renamed = gateway.take_renamed();
        self.outsiders.settle(&renamed, &mut gateway, world);
        drop(gateway);
        let served = self.real.as_mut().map(|real| real.turn(&mut self.sockets, world));
        let has_served = served.unwrap_or(Ok(false)).unwrap_or_else(|failure| {
            self.failure = Some(failure);
            false
        });
        has_to_speak || has_served || !lines.is_empty()
    }
}
