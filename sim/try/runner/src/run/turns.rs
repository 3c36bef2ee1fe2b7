//! One turn of the world while the copies work: it reads their output, and passes their requests on.

use fencepost_core::note::Note;
use fencepost_core::shop::ShopRequest;
use fencepost_try_logic::log::End;
use fencepost_try_logic::schedule::LoadPace;
use fencepost_world::SimTime;
use fencepost_world::history::{Event, History, Record, RecordId};
use fencepost_world::live::{Health, Live};

use super::harness::{Harness, RunClock, Turn};
use super::lines::{Lines, Output};
use super::shop::HttpRequest;
use crate::error::TrialError;
use crate::numbers::port_of_copy;
use crate::readable::plain;

impl Harness<'_> {
    /// Returns whether a node has acted.
    pub(super) fn take_turn(&mut self, world: &mut Live<'_>) -> bool {
        let now = world.now();
        if self.progress.began.is_none() {
            self.progress.began = Some(now);
            let age = now.saturating_since(self.progress.opened.unwrap_or(now));
            self.progress.date = self.clock.unix_time(age);
            (0..self.copies.nodes.len()).for_each(|copy| self.start(copy));
        }
        (self.recorder.lock.borrow_mut().now, self.stepping.has_new_fault) = (now, false);
        let (mut requests, has_run) = (Vec::new(), self.stepping.turn == Turn::Whole);
        match self.stepping.turn {
            Turn::Before(_) => {
                self.schedule(&[], world);
                return self.stepping.has_new_fault;
            }
            Turn::After => {}
            Turn::Whole => {
                let is_due = |(copy, at): &mut (usize, SimTime)| {
                    *at <= now && !self.scheduler.defers_restart(*copy)
                };
                let due: Vec<_> = self.copies.restarts.extract_if(.., is_due).collect();
                due.into_iter().for_each(|(copy, _)| self.start(copy));
                // The requests are read first, so that each line printed before a request has arrived too.
                requests = self.shop.http.requests(&mut |stream| self.links.sockets.watch(stream));
                self.read_copies(world);
                self.exchange_with_load(world);
                self.stepping.turn = Turn::After;
            }
        }
        let mut acted = self.forward_shop_requests(requests, world);
        self.schedule_faults(world);
        self.update_listeners(world);
        acted |= self.forward_commands(world);
        match self.real.as_mut().map(|real| real.turn(&mut self.links.sockets, world)) {
            Some(Ok(served)) => acted |= served,
            Some(Err(failure)) => self.fail(TrialError::Ended(failure)),
            None => {}
        }
        match self.drive_load(has_run, world).and_then(|()| self.serve(has_run, world)) {
            Ok(served) => acted |= served,
            Err(error) => self.fail(error),
        }
        acted |= self.stepping.has_new_fault;
        if let (false, None, Some(began)) = (acted, self.progress.end, self.progress.began) {
            let view = self.copies.view(&self.recorder, self.load.as_ref(), world);
            let end = self.scheduler.end(began, &view);
            self.progress.end = end.or_else(|| self.has_only_errors(world).then_some(End::Errors));
        }
        acted
    }

    /// Such a run would go on until its limit, and show nothing more.
    fn has_only_errors(&mut self, world: &Live<'_>) -> bool {
        self.recorder.take_errors() && {
            let of_real = self.real.as_ref().map(|it| it.changes.as_deref());
            let reader = &mut self.recorder.reader;
            reader.follow(world.history(), &self.copies.nodes, of_real, world.now());
            reader.traffic.has_only_errors(world.now())
        }
    }

    /// Reads the output of the copies. It comes before their requests, because a copy prints its line before it acts on it.
    fn read_copies(&mut self, world: &mut Live<'_>) {
        for (copy, process) in
            self.copies.processes.iter().enumerate().filter(|_| self.load.is_some())
        {
            for (socket, line) in process.take_http_lines() {
                self.recorder.calls.follow(copy, socket, &line, world.now());
            }
        }
        for (copy, process) in self.copies.processes.iter().enumerate() {
            process.take_file_uses().into_iter().for_each(|it| self.recorder.file_use(copy, it));
        }
        let mut lines = Lines::read(&mut self.copies.processes, world.now());
        while let Some((copy, output)) = lines.next() {
            match output {
                Output::Line(line) => self.on_line(copy, &line, world),
                Output::End(how) => self.on_end(copy, how, world),
            }
        }
    }

    fn on_line(&mut self, copy: usize, line: &str, world: &mut Live<'_>) {
        let processes = &self.copies.processes;
        self.recorder.note_activity(copy, self.stepping.polled);
        if !self.recorder.line(copy, line, &|it| processes[it].computed(), world)
            && !processes[copy].is_full()
        {
            let note = Note::Event { event: "prints", detail: plain(line) };
            world.speak_as(self.copies.nodes[copy], |context| context.note(note));
        }
    }

    fn on_end(&mut self, copy: usize, how: String, world: &mut Live<'_>) {
        if !self.recorder.end(copy, &how, world) && !self.copies.processes[copy].has_failed() {
            return;
        }
        let view = self.copies.view(&self.recorder, self.load.as_ref(), world);
        if let Some(at) = self.scheduler.restart(copy, &view) {
            self.copies.restarts.push((copy, at));
            self.recorder.observations.restarted.get_or_insert((copy, how));
        }
    }

    /// Passes the requests of the copies and of the load on to the store. Returns whether a node has acted.
    fn forward_shop_requests(
        &mut self,
        mut requests: Vec<HttpRequest>,
        world: &mut Live<'_>,
    ) -> bool {
        let of_load: Vec<_> =
            requests.extract_if(.., |it| it.copy == self.copies.nodes.len()).collect();
        let reads = requests.iter().filter(|it| matches!(it.request, ShopRequest::Read { .. }));
        let (readers, processes) =
            (Vec::from_iter(reads.map(|it| it.copy)), &self.copies.processes);
        let mut acted = self.recorder.infer_holds(&readers, &|it| processes[it].computed(), world);
        acted |= !of_load.is_empty();
        of_load.into_iter().for_each(|http| self.send_to_store(http, world));
        for http in self.admit_requests(requests, world) {
            acted = true;
            if self.copies.processes[http.copy].runs() {
                self.recorder.shop_request(http.copy, http.request, world);
                self.send_to_store(http, world);
            }
        }
        acted
    }

    /// Passes the copies' commands on to the servers. Returns whether there were any.
    fn forward_commands(&mut self, world: &mut Live<'_>) -> bool {
        let senders = self.links.gateway.borrow_mut().take_senders();
        let mut senders = self.admit_commands(senders, world);
        if self.scheduler.admits_only_holders() {
            let gateway = self.links.gateway.borrow();
            senders.retain(|(node, ids)| {
                let copy = self.recorder.lock.borrow().copy(*node);
                let next = ids.first().and_then(|it| gateway.peeked(*it));
                copy.is_some_and(|it| self.recorder.is_at_work(it, next))
            });
        }
        for (node, ids) in &senders {
            world.speak_as(*node, |context| self.links.gateway.borrow_mut().forward(ids, context));
        }
        !senders.is_empty()
    }

    /// A server that is down refuses connections. So does a host without power: a client whose
    /// connection is accepted takes the host for alive, and looks for no new master. RedLock has no master to look
    /// for, and a refusal would hide a missing time-out. So the silent host of `server-down` accepts, and never answers.
    pub(super) fn update_listeners(&mut self, world: &mut Live<'_>) {
        let (links, is_silent) = (&mut self.links, self.scheduler.keeps_server_down());
        for copy in 0..self.copies.nodes.len() {
            for (server, node) in links.servers.iter().enumerate() {
                let listener = copy * links.servers.len() + server;
                let is_dead = match world.health(*node) {
                    Health::Down => true,
                    Health::Dark => !is_silent,
                    _ => false,
                };
                // After a failure, the next turn tries again.
                let _ = links.sockets.set_listening(listener, !is_dead);
                if is_dead {
                    links.ports.reserve(listener);
                }
            }
        }
    }

    /// `has_run` says whether the programs have run since the last turn.
    fn drive_load(&mut self, has_run: bool, world: &Live<'_>) -> Result<(), TrialError> {
        let (Some(load), RunClock::Virtual(supervised)) = (&mut self.load, &self.clock) else {
            return Ok(());
        };
        let (now, steps) = (world.now(), self.recorder.steps.all.len());
        load.look_for_copies(self.copies.processes.iter().all(|it| it.runs()), supervised);
        if has_run && let Some(copy) = load.turn(supervised, now)? {
            let port = port_of_copy(copy as u16);
            let others = match &supervised.supervisor().ports_of(port)[..] {
                [] => ", nor on another fixed port".to_owned(),
                all @ [first, ..] => {
                    format!(", but on {all:?}: pick one, as in `PORT={first} fencepost try`")
                }
            };
            let problem = format!(
                "cannot begin: copy {} does not listen on the port in `PORT` ({port}){others}. {}\n{}",
                copy + 1,
                self.copies.processes[copy].printed(),
                self.copies.processes[copy].variables()
            );
            return Err(TrialError::Command { option: "load", problem });
        }
        if let Some((proxy, waits)) = self.copies.proxy.as_mut().zip(self.scheduler.waits()) {
            proxy.state.clock += load.let_clock_run(waits.needs_load, now);
            return Ok(());
        }
        match self.scheduler.load_pace(load.misses_copy, steps, now) {
            LoadPace::Stopped => load.stop(now),
            pace => load.hold_back(pace == LoadPace::Slow, steps, now),
        }
        Ok(())
    }

    /// Gives the real servers their turn. Returns whether a node has acted.
    fn serve(&mut self, has_run: bool, world: &mut Live<'_>) -> Result<bool, TrialError> {
        self.recorder.note_statements(world);
        let (Some(servers), RunClock::Virtual(supervised)) = (&mut self.databases, &self.clock)
        else {
            return Ok(false);
        };
        servers.check_logins()?;
        if let Some((name, until)) = self.scheduler.stalled_server() {
            servers.stall(name, until.saturating_since(supervised.now()));
        }
        for (copy, node) in self.copies.processes.iter().zip(&self.copies.nodes) {
            copy.take_tcp_timers()
                .into_iter()
                .for_each(|it| servers.set_client_timers(*node, it, world));
        }
        servers.turn(has_run, supervised, world)
    }

    /// Applies the faults of the servers' nodes to their processes.
    pub(super) fn hear_servers(&mut self, history: &History, records: &[Record]) {
        self.links.gateway.borrow_mut().on_records(history, records);
        if let Some(Err(error)) = self.real.as_mut().map(|real| real.on_records(records)) {
            self.fail(TrialError::System(error));
        }
        if let (Some(servers), RunClock::Virtual(supervised)) = (&mut self.databases, &self.clock)
            && let Err(error) = servers.hear(records, supervised)
        {
            self.fail(error);
        }
    }

    /// Records the news, and applies the faults of the copies' nodes to their processes.
    pub(super) fn hear(&mut self, history: &History, records: &[Record]) {
        self.hear_servers(history, records);
        let first = history.records().len() - records.len();
        for (id, record) in (first as u32..).map(RecordId).zip(records) {
            if let Some(copy) = self.recorder.hear_message(history, record) {
                self.stepping.bursts.work(copy, record.at);
            }
            self.progress.has_wrong_clock |=
                matches!(record.event, Event::ClockJumped { .. } | Event::ClockDrifts { .. });
            let Some(copy) = self.recorder.lock.borrow().copy(record.node) else {
                let age = record.at.saturating_since(self.progress.opened.unwrap_or(record.at));
                let unix_time = (!self.progress.has_wrong_clock).then(|| self.clock.unix_time(age));
                self.recorder.hear_server(history, record, unix_time);
                continue;
            };
            self.follow(copy, record);
            let processes = &self.copies.processes;
            self.recorder.hear_copy(copy, history, (id, record), &|it| processes[it].computed());
        }
    }

    fn follow(&mut self, copy: usize, record: &Record) {
        if record.event != Event::Resumed || !self.stepping.held_copies.contains(&copy) {
            self.copies.processes[copy].follow(record.event);
        }
        match record.event {
            Event::Paused => self.recorder.pause(copy, self.clock.now()),
            Event::Resumed if self.scheduler.lets_timers_fire() => self.stepping.resumed.push(copy),
            Event::Crashed | Event::PowerLost => {
                self.copies.processes[copy].kill(record.at);
                self.links.gateway.borrow_mut().reset_all(record.node);
                self.shop.clients.borrow_mut()[copy].clear();
                self.copies.restarts.retain(|it| it.0 != copy);
                self.copies.unsent.retain(|it| it.copy != copy);
            }
            Event::Started { incarnation: 1.. } => self.copies.restarts.push((copy, record.at)),
            _ => {}
        }
    }
}
