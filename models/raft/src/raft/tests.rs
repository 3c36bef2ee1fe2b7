use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use fencepost_core::machine::Machine;
use fencepost_core::network::{MILLI, Network};

use super::*;

const ETCD: Settings = Settings {
    library: Library::Etcd,
    heartbeat: Duration::from_millis(100),
    election_timeout: Duration::from_secs(1),
    pre_vote: true,
};
const HASHICORP: Settings =
    Settings { library: Library::HashiCorp { leader_lease: Duration::from_millis(500) }, ..ETCD };

/// What all servers together have seen.
#[derive(Default)]
struct Seen {
    commands: BTreeMap<u64, Bytes>,
    leaders: BTreeMap<u64, NodeId>,
    /// For each read, the last index that any server had applied when the read began.
    reads: Vec<u64>,
    answered: usize,
    /// Raft's laws do not hold after the loss of a disk.
    has_lost_a_disk: bool,
}

/// Proposes a command and asks for a read at intervals, and checks Raft's laws.
struct Server {
    raft: Raft,
    applied: u64,
    seen: Rc<RefCell<Seen>>,
}

impl Machine for Server {
    fn handle(&mut self, input: Input<'_>, context: &mut Context<'_>) {
        let seen = &mut *self.seen.borrow_mut();
        if !self.raft.handle(input, context) {
            context.set_timer(TimerId(FIRST_FREE), Duration::from_millis(900));
            self.raft.propose(encode(&seen.reads.len()), context);
            self.raft.read(seen.reads.len() as u64, context);
            seen.reads.push(seen.commands.keys().last().copied().unwrap_or(0));
        }
        while let Some(event) = self.raft.next_event() {
            let is_lawful = match event {
                Event::Established => {
                    *seen.leaders.entry(self.raft.term()).or_insert(self.raft.me) == self.raft.me
                }
                Event::Committed { index, ref command, .. } => {
                    assert!(std::mem::replace(&mut self.applied, index) < index);
                    seen.commands.entry(index).or_insert_with(|| command.clone()) == command
                }
                Event::Readable(id) => {
                    seen.answered += 1;
                    self.applied >= seen.reads[id as usize]
                }
                _ => true,
            };
            assert!(is_lawful || seen.has_lost_a_disk, "{event:?}");
        }
    }
}

impl AsMut<dyn Machine> for Server {
    fn as_mut(&mut self) -> &mut (dyn Machine + 'static) {
        self
    }
}

struct Cluster {
    network: Network<Server>,
    size: u16,
    settings: Settings,
    seen: Rc<RefCell<Seen>>,
}

impl Cluster {
    fn new(size: u16, settings: Settings, seed: u64) -> Self {
        let network = Network::empty(MILLI / 10..=20 * MILLI, seed);
        let mut cluster = Self { network, size, settings, seen: Rc::default() };
        (0..size).for_each(|node| cluster.start(node, false));
        cluster
    }

    fn start(&mut self, node: u16, is_disk_new: bool) {
        let servers: Vec<NodeId> = (0..self.size).map(NodeId).collect();
        self.seen.borrow_mut().has_lost_a_disk |= is_disk_new;
        self.network.start(node, |mut boot| {
            boot.files.retain(|_, _| !is_disk_new);
            let raft = Raft::new(&mut boot, &servers, self.settings);
            Server { raft, applied: 0, seen: Rc::clone(&self.seen) }
        });
    }

    fn leaders(&self) -> Vec<u16> {
        let leads = |node: &u16| self.network.machine(*node).is_some_and(|it| it.raft.leads());
        (0..self.size).filter(leads).collect()
    }

    fn shake(&mut self, loses_disks: bool) {
        for _ in 0..12 {
            let random = &mut self.network.random;
            let [node, other] = [(); 2].map(|()| random.below(self.size.into()) as u16);
            let (kind, wait) = (random.below(7), random.below(2_500));
            match kind {
                0 => self.network.crash(node),
                1 => self.network.lose_power(node),
                2 => (0..self.size).for_each(|other| self.network.cut(node, other)),
                3 => self.network.cut_one_way(node, other),
                4 => self.network.sync_takes_ms = wait / 8,
                _ => self.network.heal(),
            }
            self.network.pass(wait);
            if kind < 2 {
                self.start(node, loses_disks);
            }
        }
        self.network.heal();
        self.network.sync_takes_ms = 1;
    }
}

fn keeps_its_laws_and_recovers(settings: Settings) {
    for seed in 0..12 {
        let size = [3, 5, 3, 1, 2, 3][seed as usize % 6];
        let mut cluster = Cluster::new(size, settings, seed);
        cluster.shake(false);
        cluster.network.pass(15_000);
        let (last, answered) = {
            let seen = cluster.seen.borrow();
            (*seen.commands.keys().last().unwrap(), seen.answered)
        };
        cluster.network.pass(1_500);
        assert_eq!(cluster.leaders().len(), 1, "seed {seed}");
        assert!((0..size).all(|node| cluster.network.machine(node).unwrap().applied > last));
        assert!(cluster.seen.borrow().answered > answered, "seed {seed}");
    }
}

#[test]
fn etcds_raft_keeps_its_laws_under_faults() {
    keeps_its_laws_and_recovers(ETCD);
}

#[test]
fn etcds_raft_keeps_its_laws_without_pre_votes() {
    keeps_its_laws_and_recovers(Settings { pre_vote: false, ..ETCD });
}

#[test]
fn hashicorps_raft_keeps_its_laws_under_faults() {
    keeps_its_laws_and_recovers(HASHICORP);
}

#[test]
fn lost_disks_cause_no_panic() {
    for seed in 0..12 {
        Cluster::new(3, [ETCD, HASHICORP][seed as usize % 2], seed).shake(true);
    }
}

#[test]
fn a_leader_that_is_cut_off_steps_down_and_does_not_disturb_its_successor() {
    for settings in [ETCD, HASHICORP] {
        let mut cluster = Cluster::new(3, settings, 1);
        cluster.network.pass(500);
        assert_eq!(cluster.leaders(), [0]);
        (1..3).for_each(|other| cluster.network.cut(0, other));
        cluster.network.pass(8_000);
        let successor = cluster.leaders();
        assert!(successor == [1] || successor == [2]);
        cluster.network.heal();
        cluster.network.pass(8_000);
        assert_eq!((cluster.leaders(), cluster.seen.borrow().leaders.len()), (successor, 2));
    }
}
