//! Connects the simulation to the real clock and the real sockets.

use std::cell::RefCell;
use std::rc::Rc;
use std::time::Duration;

use fencepost_core::machine::NodeId;
use fencepost_scenario::backends::protocol::ClientProtocol;
use fencepost_scenario::scenario::Backend;
use fencepost_world::history::{Event, History, Record};
use fencepost_world::live::{Health, Live, Outside};
use fencepost_world::{SimTime, World};

use crate::Settings;
use crate::clock::Clock;
use crate::control::{self, Command, HELP};
use crate::gateway::{ClientId, Gateway, GatewayNode};
use crate::named_clients::{self, NamedClients};
use crate::real::{self, RealServer};
use crate::sockets::{SocketEvent, Sockets};

/// The longest time between two checks that a real server still runs.
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// The link between the simulation and the world outside: sockets, consoles and the clock.
pub struct Bridge<'s> {
    sockets: Sockets,
    gateway: Rc<RefCell<Gateway>>,
    names: Vec<String>,
    backend: Backend,
    /// The node `client`. The servers have the numbers below it.
    client: NodeId,
    named_clients: NamedClients,
    /// The clients that have connected since the last turn.
    new_clients: Vec<ClientId>,
    clock: Clock,
    /// The unanswered lines, each with the number of its console.
    lines: Vec<(usize, String)>,
    /// The description of each fault, by its id.
    faults: Vec<String>,
    log: &'s mut dyn FnMut(&str),
    pub real: Option<RealServer>,
    /// The error with which the real server has ended.
    pub failure: Option<String>,
}

impl<'s> Bridge<'s> {
    pub fn new(
        sockets: Sockets,
        protocol: &'static dyn ClientProtocol,
        settings: &Settings,
        names: Vec<String>,
        client: NodeId,
        named_clients: NamedClients,
        log: &'s mut dyn FnMut(&str),
    ) -> Self {
        Self {
            sockets,
            gateway: Rc::new(RefCell::new(Gateway::new(protocol))),
            names,
            backend: settings.backend.clone(),
            client,
            named_clients,
            new_clients: Vec::new(),
            clock: Clock::new(settings.settled),
            lines: Vec::new(),
            faults: settings.faults.iter().map(ToString::to_string).collect(),
            log,
            real: None,
            failure: None,
        }
    }

    /// Returns the function that creates the gateway's process.
    pub fn gateway_node(&self) -> impl Fn() -> GatewayNode + use<> {
        let gateway = self.gateway.clone();
        move || GatewayNode(gateway.clone())
    }

    /// Sets the clocks of the simulated hosts to the current time.
    pub fn set_clocks(&mut self, world: &mut World) {
        self.clock.set_hosts(world);
    }

    /// Runs a console command, and returns the answer.
    fn execute(&mut self, line: &str, world: &mut Live<'_>) -> String {
        let mut gateway = self.gateway.borrow_mut();
        let outside = gateway.names().into_iter().chain(named_clients::named_in(line));
        let names: Vec<String> = self.names.iter().cloned().chain(outside).collect();
        match control::read(line, &self.backend, &names) {
            Ok(Command::Inject(plan)) => {
                let refusal = plan.iter().find_map(real::refusal).filter(|_| self.real.is_some());
                if let Some(refusal) = refusal {
                    return format!("error: {refusal}");
                }
                match self.named_clients.inject(&plan, &self.names, &mut gateway, world) {
                    Ok(()) => {
                        self.faults.extend(plan.iter().map(ToString::to_string));
                        "ok".to_owned()
                    }
                    Err(error) => format!("error: {error}"),
                }
            }
            Ok(Command::Heal) => match world.heal() {
                0 => "ok: there was no fault".to_owned(),
                1 => "ok: 1 fault is over".to_owned(),
                faults => format!("ok: {faults} faults are over"),
            },
            Ok(Command::Status) => self.status(world),
            Ok(Command::Help) => format!("ok: {HELP}"),
            Err(error) => format!("error: {error}"),
        }
    }

    /// Describes the nodes and the faults on one line.
    fn status(&self, world: &mut Live<'_>) -> String {
        let mut parts = Vec::new();
        for (server, name) in (0..self.client.0).map(NodeId).zip(&self.names) {
            let health = match world.health(server) {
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

    /// A node that is down refuses connections. A node without power stays silent: the kernel of
    /// this host accepts the connection, and no answer follows.
    fn update_listeners(&mut self, world: &mut Live<'_>) {
        for (number, server) in (0..self.client.0).map(NodeId).enumerate() {
            let is_open = world.health(server) != Health::Down;
            if let Err(error) = self.sockets.set_listening(number, is_open) {
                let name = &self.names[number];
                (self.log)(&format!("{name} cannot listen again yet, and goes on trying: {error}"));
            }
        }
    }
}

impl Outside for Bridge<'_> {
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
            Some(_) => Some(most.map_or(POLL_INTERVAL, |most| most.min(POLL_INTERVAL))),
            None => most,
        };
        let mut gateway = self.gateway.borrow_mut();
        for event in self.sockets.wait(most, &mut gateway)? {
            match event {
                SocketEvent::Accepted(id, address, server) => {
                    let codec = gateway.protocol.codec();
                    gateway.accept(id, address, [self.client, NodeId(server as u16)], codec);
                    self.new_clients.push(id);
                }
                SocketEvent::Line(console, line) => self.lines.push((console, line)),
            }
        }
        drop(gateway);
        Some(self.clock.now())
    }

    fn hear(&mut self, history: &History, records: &[Record]) {
        self.gateway.borrow_mut().on_records(history, records);
        if let Some(Err(error)) = self.real.as_mut().map(|real| real.on_records(records)) {
            self.failure = Some(error.to_string());
        }
        for record in records {
            let (fault, what) = match record.event {
                Event::FaultBegan(fault) => (fault, "begins"),
                Event::FaultEnded(fault) => (fault, "is over"),
                _ => continue,
            };
            let fault = self.faults.get(fault.0 as usize).map_or("?", String::as_str);
            (self.log)(&format!("{} {fault}: {what}", record.at));
        }
    }

    fn take_turn(&mut self, world: &mut Live<'_>) -> bool {
        let lines = std::mem::take(&mut self.lines);
        for (console, line) in &lines {
            let answer = self.execute(line, world);
            self.sockets.answer(*console, &answer);
        }
        self.update_listeners(world);
        let new_clients = std::mem::take(&mut self.new_clients);
        self.named_clients.assign_nodes(&new_clients, &mut self.gateway.borrow_mut(), world);
        let has_input = self.gateway.borrow().has_input();
        let senders = self.gateway.borrow_mut().take_senders();
        for (home, ids) in senders {
            world.speak_as(home, |context| self.gateway.borrow_mut().forward(&ids, context));
        }
        let mut gateway = self.gateway.borrow_mut();
        let renamed = gateway.take_renamed();
        self.named_clients.assign_nodes(&renamed, &mut gateway, world);
        drop(gateway);
        let served = self.real.as_mut().map(|real| real.turn(&mut self.sockets, world));
        let has_served = served.unwrap_or(Ok(false)).unwrap_or_else(|failure| {
            self.failure = Some(failure);
            false
        });
        has_input || has_served || !lines.is_empty()
    }
}
