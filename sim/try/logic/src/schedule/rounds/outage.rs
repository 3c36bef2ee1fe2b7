//! Makes the outage of one round, with the placements of `check`.
//!
//! A restart begins at the step of the job. The Sentinels need 30 s to replace a master that is cut
//! off, and no job waits for so long. So that outage begins first, and the job then takes its lock
//! from the old master. [`Prelude`] lists what can precede a job.
//!
//! It hits only the servers of `--on`, and knows only one master.

use std::time::Duration;

use fencepost_faults::{Action, Fault, Groups};
use fencepost_product::{Act, Need, Row, Target};
use fencepost_search::table::{MASTER_DIES, REPLACED};
use fencepost_search::{ELECTION, Placed, Scene, fault, is_cut};
use fencepost_world::SimTime;
use fencepost_world::history::FaultId;

use super::turn::{LAST_CALL, Turn};
use crate::bounds::RECOVERY;
use crate::plan::{Moment, Prelude, Role, Round};
use crate::time::{OPEN, TICK};

pub struct Outage {
    pub victim: usize,
    pub began: SimTime,
    /// When a server may grant the lock again, and when the outage ends at the latest.
    pub back: SimTime,
    pub over: SimTime,
    /// The master before the outage.
    pub master: Option<String>,
    /// The faults that do not end by themselves.
    pub open: Vec<FaultId>,
    has_struck: bool,
}

impl Outage {
    /// Begins the prelude of a round, if it has one.
    pub fn new(round: &Round, victim: usize, turn: &mut Turn<'_>) -> Self {
        let now = turn.now;
        let master = master(victim, turn);
        let mut outage = Self {
            victim,
            began: now,
            back: now,
            over: now,
            master,
            open: Vec::new(),
            has_struck: false,
        };
        let facts = &turn.settings.servers.facts;
        match round.prelude {
            Prelude::None => {}
            Prelude::MinorityDown => {
                for node in facts.servers[facts.majority()..].iter().cloned() {
                    let crash = fault(Duration::ZERO, Some(OPEN), Action::Crash { node });
                    outage.open.push(turn.commands.begin(crash));
                }
            }
            Prelude::TwoMasters if is_cut(round.row.act) => {
                // A busy service would have given up its connections to the old master by the time
                // of the job. No reset passes the cut, so it comes first.
                outage.reconnect_rivals(turn);
                outage.begin(round.row, round.size, TICK, turn);
            }
            _ => outage.begin(round.row, round.size, Duration::ZERO, turn),
        }
        outage
    }

    /// Whether the prelude has brought the servers into the state that the job shall meet.
    pub fn is_ready(&self, round: &Round, turn: &mut Turn<'_>) -> bool {
        match round.prelude {
            Prelude::Promotion => self.has_new_master(turn) || turn.is_past(self.back),
            Prelude::TwoMasters => {
                // The Sentinel that leads a failover lists the old master until the replicas follow.
                let have_all_switched =
                    turn.view.lock.switched >= turn.settings.servers.facts.watchers.len();
                self.has_new_master(turn) && have_all_switched || turn.is_past(self.over)
            }
            _ => turn.is_past(self.began + TICK),
        }
    }

    /// A client asks for the master when it connects.
    pub fn reconnect_rivals(&self, turn: &mut Turn<'_>) {
        let groups = Groups { one: self.rivals(turn), other: Vec::from_iter(self.master.clone()) };
        turn.commands.begin(fault(Duration::ZERO, None, Action::DropConnection(groups)));
    }

    /// Begins the faults at the step of the job, unless they have come earlier in its work.
    pub fn strike(&mut self, round: &Round, turn: &mut Turn<'_>) {
        if std::mem::replace(&mut self.has_struck, true) {
            return;
        }
        match round.prelude {
            Prelude::None | Prelude::MinorityDown => {
                self.heal(turn);
                self.begin(round.row, round.size, Duration::ZERO, turn);
            }
            Prelude::Lag => self.begin(MASTER_DIES, Duration::ZERO, Duration::ZERO, turn),
            _ if is_cut(round.row.act) => {
                self.back = turn.now;
                self.over = turn.now + REPLACED.fixed;
            }
            _ => self.back = turn.now,
        }
    }

    pub fn heal(&mut self, turn: &mut Turn<'_>) {
        self.open.drain(..).for_each(|it| turn.commands.end(it));
    }

    pub fn has_new_master(&self, turn: &Turn<'_>) -> bool {
        master(self.victim, turn) != self.master
    }

    /// Whether the rivals have reached only the old master since this time.
    pub fn keeps_rivals(&self, since: SimTime, turn: &Turn<'_>) -> bool {
        let recent = turn.view.traffic.exchanges.iter().rev().take_while(|it| it.sent >= since);
        let mut takes = recent
            .filter(|it| {
                it.copy != self.victim
                    && it.is_answered
                    && turn.plan.workload.roles.of(&it.request) == Role::Take
            })
            .peekable();
        takes.peek().is_some() && takes.all(|it| Some(&it.server) == self.master.as_ref())
    }

    fn rivals(&self, turn: &Turn<'_>) -> Vec<String> {
        let mut all = turn.settings.copies.clone();
        all.remove(self.victim);
        all
    }

    fn begin(&mut self, mut row: Row, size: Duration, after: Duration, turn: &mut Turn<'_>) {
        if row.target == Target::OwnServer {
            // The copy may be connected to the leader.
            row.target = Target::Follower;
        }
        let scene = Scene {
            facts: &turn.settings.servers.facts,
            moment: &Moment::default().for_search(last_server(self.victim, turn)),
            client: &turn.settings.copies[self.victim],
            rivals: &self.rivals(turn),
            master: &self.master,
            grants: &[],
        };
        let mut placed = Placed::default();
        scene.add(&mut placed, &row, after, Some(size).filter(|it| !it.is_zero()));
        self.back = turn.now + placed.back.unwrap_or_default();
        self.over = turn.now + placed.over;
        for one in placed.experiment.faults {
            let is_command = matches!(one.action, Action::Failover { .. });
            let is_open = !is_command && (one.length.is_none() || is_cut(row.act));
            let length = if is_open { Some(OPEN) } else { one.length };
            let id = turn.commands.begin(Fault { length, ..one });
            self.open.extend(is_open.then_some(id));
        }
    }
}

/// Returns how long after the strike the rival starts.
/// One that met a quick restart might not ask again while the job waits.
pub fn time_until_back(round: &Round, turn: &Turn<'_>) -> Duration {
    if round.is_quick_restart(turn.plan.longest_stop) {
        round.size + LAST_CALL
    } else {
        Duration::ZERO
    }
}

/// Returns how long the servers need after an outage, until they agree again.
pub fn time_to_settle(round: &Round, turn: &Turn<'_>) -> Duration {
    let servers = &turn.settings.servers;
    match round.row.act {
        // The size of that row covers all but the election.
        Act::Failover => ELECTION,
        // A vote that is left behind would keep the next rival out.
        _ if servers.facts.has(Need::IndependentServers) => {
            turn.plan.workload.shortest_ttl.unwrap_or_default().min(RECOVERY)
        }
        _ => servers.recover_after.min(RECOVERY),
    }
}

/// Of independent servers, the first one that the job has asked counts as the master.
fn master(victim: usize, turn: &Turn<'_>) -> Option<String> {
    let facts = &turn.settings.servers.facts;
    let job = turn.jobs().open_job(victim).filter(|it| it.locks > 0);
    let own = job.into_iter().flat_map(|it| &it.exchanges);
    let mut asked = own.map(|it| &turn.view.traffic.exchanges[*it].server);
    let known = match facts.has(Need::IndependentServers) {
        true => asked.find(|it| facts.servers.contains(it)),
        false => turn.view.lock.elected.as_ref(),
    };
    known.or(facts.shard.first()).cloned()
}

fn last_server(copy: usize, turn: &Turn<'_>) -> Option<String> {
    let servers = &turn.settings.servers.facts.servers;
    let mut exchanges = turn.view.traffic.exchanges.iter();
    exchanges
        .rfind(|it| it.copy == copy && servers.contains(&it.server))
        .map(|it| it.server.clone())
}
