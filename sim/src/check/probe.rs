//! Watches one holder without faults and rivals, to learn the worst moments for a fault.
//!
//! A run with the same seed is the same until the first fault. So the times of this run hold in the others.

mod after_cut;
mod after_wait;

use std::time::Duration;

use fencepost_faults::{Action, Fault, Groups, Start, Trigger};
use fencepost_models::machine::NodeId;
use fencepost_models::message::Sort;
use fencepost_models::note::Note;
use fencepost_models::shop::{LockUse, ShopRequest};
use fencepost_product::Behaviour;

use super::runner::Runner;
use super::times::{self, TEN_MINUTES};
use crate::judge::holds;
use crate::scenario::{Backend, Outcome, Scenario, Shop};
use crate::world::history::{Event, History, Record};
use crate::world::{Role, SimTime};

/// Requests that follow each other within this time belong to one renewal.
pub const BURST: Duration = Duration::from_millis(20);

/// The time in which a request reaches a server, and a little more.
pub const TRIP: Duration = Duration::from_millis(2);

/// A fault begins this long before a renewal.
const BEFORE_RENEWAL: Duration = Duration::from_millis(2);

/// And this long before a write: after the holder's last look at its lock.
const BEFORE_WRITE: Duration = Duration::from_micros(100);

/// A client that is to buy only once waits this long before its next order.
const NEVER: Duration = Duration::from_secs(10_000 * 24 * 3600);

/// A client that does not wait for the lock asks about this often in a long run.
const MOST_TRIES: u32 = 400;

/// On a slow network, the requests of one order may take this long.
const SLOW_ORDER: Duration = Duration::from_secs(60);

/// A shorter hold costs less than a second run would.
const DEAR_HOLD: Duration = Duration::from_secs(2);

/// A client of an ensemble chooses its server by chance. One of this many seeds gives it the leader.
const SEEDS_FOR_SERVER: u64 = 100;

/// The ticks of all servers repeat after this time.
const TICKS: Duration = Duration::from_secs(2);

/// A time at which a fault can begin.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Moment {
    pub at: Duration,
    /// When the holder last took or renewed its lease before that.
    pub renewed: Duration,
}

impl Moment {
    /// Returns how much of the lease has passed.
    pub const fn used(self) -> Duration {
        self.at.saturating_sub(self.renewed)
    }
}

/// The run of one holder without faults.
#[derive(Clone, Debug)]
pub struct Probe {
    /// Each client buys once, and the rivals never come.
    pub scenario: Scenario,
    pub hold: Duration,
    pub holder: String,
    /// The node that takes the holder's write.
    pub store: String,
    /// The server that grants the lock, or the leader of the servers.
    pub master: Option<String>,
    /// Whether the holder has asked that server itself.
    is_on_master: bool,
    /// How long the holder has waited for another one, and when that one had given the lock back.
    pub waited: Option<(Duration, Duration)>,
    /// When the holder's job is due. Without a job, when it gets the lock.
    pub due: Duration,
    /// When the holder learns that it has the lock.
    pub granted: Duration,
    /// When it has given the lock back.
    pub released: Duration,
    /// Just after a server has sent the grant. A cut that begins earlier stops the request instead.
    pub reply: Option<Moment>,
    /// Just before each renewal.
    pub renewals: Vec<Moment>,
    /// Just before the write that has the least of the lease left.
    pub write: Moment,
    /// Whether the store took an order.
    pub sells: bool,
}

/// A message: when it was sent, and the name of the other side.
type Sent<'h> = (Duration, &'h str);

impl Probe {
    /// `None` if the holder never comes to its write.
    pub fn new(
        base: &Scenario,
        hold: Duration,
        seed: u64,
        runner: &mut Runner<'_>,
    ) -> Option<Self> {
        Self::watch(base, hold, None, seed, runner)
    }

    /// Watches the first holder, or the second one after this wait.
    fn watch(
        base: &Scenario,
        hold: Duration,
        wait: Option<Duration>,
        seed: u64,
        runner: &mut Runner<'_>,
    ) -> Option<Self> {
        let with_spare = |spare| match wait {
            Some(wait) => after_wait::behind_another(base, (hold, wait), seed, spare),
            None => alone(base, hold, seed, spare),
        };
        let mut scenario = with_spare(Duration::ZERO);
        let mut outcome = runner.run(&scenario)?;
        if outcome.verdict.books.sold <= u64::from(wait.is_some()) {
            scenario = with_spare(SLOW_ORDER);
            outcome = runner.run(&scenario)?;
        }
        // The pause of the first holder has ended its session. A fault that comes later would get the blame.
        if wait.is_some() && !outcome.verdict.violations.is_empty() {
            return None;
        }
        let history = &outcome.run.history;
        let mut all = holds(history).into_iter();
        let earlier = wait.and_then(|_| all.next()).map(|it| it.node);
        let first = all.find(|it| Some(it.node) != earlier);
        // The second client has overtaken the first one, whose pause would then hit the watched holder.
        if earlier.is_some_and(|it| {
            scenario.stage().buyers.first().is_none_or(|first| first != history.name(it))
        }) {
            return None;
        }
        let is_client = |node| history.role(node) == Some(Role::Client);
        let sender = || history.messages().iter().map(|it| it.from).find(|it| is_client(*it));
        let holder =
            first.as_ref().map(|hold| hold.node).or_else(|| sender().filter(|_| wait.is_none()))?;
        let granted = first.as_ref().map_or(scenario.opens_after(), |hold| time(hold.from));
        let until = first.as_ref().map_or(scenario.duration, |hold| time(hold.until));

        let (mut to_store, mut to_servers) = (Vec::<Sent<'_>>::new(), Vec::<Sent<'_>>::new());
        // A ping renews nothing.
        let own = history.messages().iter().filter(|it| it.from == holder);
        for it in own.filter(|it| it.message.sort() != Sort::Chatter) {
            let is_of_order = !scenario.lock.is_renewed() || ShopRequest::of(&it.message).is_some();
            let is_store = history.role(it.to) == Some(Role::Store)
                || scenario.lock.has_stock() && is_of_order;
            let sent = if is_store { &mut to_store } else { &mut to_servers };
            sent.push((time(history.sent_at(it)), history.name(it.to)));
        }
        let asked = to_servers.iter().map(|it| it.0).rfind(|at| *at <= granted).unwrap_or(granted);
        let watchers = scenario.backend.as_ref().map(Backend::watcher_names).unwrap_or_default();
        let heard = deliveries(history, holder);
        let renewals = renewals(&to_servers, (&watchers, &heard), asked, granted..until);
        let before = |at: Duration| {
            let renewed = renewals.iter().map(|it| it.at + BEFORE_RENEWAL).rfind(|it| *it < at);
            Moment { at: at.saturating_sub(BEFORE_WRITE), renewed: renewed.unwrap_or(asked) }
        };
        let writes = writes(&to_store, granted, hold).filter(|it| it.0 <= until);
        let write = writes.min_by_key(|it| Duration::MAX - before(it.0).used());
        let write = write.or_else(|| to_store.first().filter(|_| first.is_none()))?;

        let replies = history.messages().iter().filter(|it| it.to == holder);
        // Some clients send their next request at the moment of the grant.
        let request = to_servers.iter().map(|it| it.0).rfind(|at| *at < granted).unwrap_or(asked);
        let reply =
            replies.map(|it| time(history.sent_at(it))).rfind(|at| (request..granted).contains(at));
        let note_of = |node, is_it: fn(&Note) -> bool| {
            let found =
                history.notes().find(|(_, record, note)| record.node == node && is_it(note));
            found.map(|(_, record, _)| time(record.at))
        };
        let released = |node| note_of(node, |note| matches!(note, Note::Released { .. }));
        let master = master(&scenario, history);
        // A client may spread its other requests over all servers.
        let renewal =
            renewals.first().and_then(|first| to_servers.iter().find(|it| it.0 > first.at));
        Some(Self {
            hold,
            holder: history.name(holder).to_owned(),
            store: write.1.to_owned(),
            is_on_master: renewal.or(to_servers.last()).map(|it| it.1) == master.as_deref(),
            master,
            waited: if wait.is_some() { Some(wait.zip(released(earlier?))?) } else { None },
            due: note_of(holder, |note| matches!(note, Note::JobDue { .. })).unwrap_or(granted),
            granted,
            released: released(holder).unwrap_or(until),
            reply: reply.map(|at| Moment { at: at + Duration::from_nanos(1), renewed: request }),
            write: before(write.0),
            renewals,
            sells: outcome.verdict.books.sold > 0,
            scenario,
        })
    }

    /// Returns the probe of the same holder with other work, or under another seed.
    pub fn again(
        &self,
        base: &Scenario,
        hold: Duration,
        seed: u64,
        runner: &mut Runner<'_>,
    ) -> Option<Self> {
        Self::watch(base, hold, self.waited.map(|(wait, _)| wait), seed, runner)
    }

    pub const fn renews(&self) -> bool {
        !self.renewals.is_empty()
    }

    /// Returns the moment before the renewal that has the least of the lease left.
    pub fn latest_renewal(&self) -> Option<Moment> {
        // Timers differ by less than this. The earliest of such renewals gives the shortest run.
        let most = self.renewals.iter().map(|it| it.used()).max()?.saturating_sub(BURST);
        self.renewals.iter().copied().find(|it| it.used() >= most)
    }

    /// Returns the moments for a cut if the servers send keepalives: the start of the work, and just before the
    /// first keepalive. A server that gets no answer to its keepalives ends the session.
    pub fn before_keepalives(&self) -> Vec<Moment> {
        let idle = behaviour(&self.scenario).keepalives;
        let begin = (!idle.is_empty()).then(|| self.lead());
        let times = idle.into_iter().map(|idle| idle.saturating_sub(BURST)).chain(begin);
        let times = times.map(|time| self.granted + time).filter(|at| *at < self.write.at);
        times.map(|at| Moment { at, renewed: self.granted }).collect()
    }

    /// Returns the time that a rival needs to connect and to get a free lock.
    pub fn lead(&self) -> Duration {
        // The rivals for a semaphore with a queue get their permits one after the other.
        let turns = if self.rival_waits() && self.scenario.lock.permits() > 1 { 10 } else { 1 };
        // The read of the stock shows how slow the network is. A leader does more before its write, hence the limit.
        let trip =
            self.reply.map(|reply| self.granted.saturating_sub(reply.at)).unwrap_or_default();
        let link =
            self.write.at.saturating_sub(self.granted + self.hold).min(self.hold.max(4 * trip));
        turns * Duration::from_millis(20).max(4 * link)
    }

    /// Returns how long the holder took to connect, if the network is so slow that this matters.
    pub fn connects_in(&self) -> Duration {
        let asked = self.reply.filter(|_| !self.rival_waits()).map(|reply| reply.renewed);
        let time = asked.unwrap_or_default().saturating_sub(self.scenario.opens_after());
        if time > BURST { time } else { Duration::ZERO }
    }

    /// Returns when a rival has to start, so that its request reaches the servers just after a lease has ended.
    pub fn at_expiry(&self, moment: Moment, lease: Duration) -> Duration {
        (moment.renewed + lease + TRIP).saturating_sub(self.connects_in())
    }

    /// Returns how long a run goes on after the holder's write, so that a rival writes too.
    pub fn tail(&self) -> Duration {
        let lease = times::lease_in_reach(&self.scenario).unwrap_or_default();
        let leading = if self.scenario.lock.is_role() { lease + self.hold } else { Duration::ZERO };
        self.hold
            + leading
            + 2 * times::every(&self.scenario)
            + 3 * self.lead()
            + Duration::from_secs(1)
    }

    /// Returns the time from the grant to the write without the work, and a little more.
    pub fn around_work(&self) -> Duration {
        self.write.at.saturating_sub(self.granted + self.hold) + BURST / 4
    }

    /// Returns the probe of a holder that writes just before a renewal. A holder that stops when it learns of its
    /// loss does harm only if it writes at once.
    pub fn ending_before(
        &self,
        base: &Scenario,
        renewal: Moment,
        runner: &mut Runner<'_>,
    ) -> Option<Self> {
        let hold = renewal.at.saturating_sub(self.granted + self.around_work());
        let is_shorter = hold < self.hold && !base.lock.is_role();
        is_shorter.then(|| self.again(base, hold, self.scenario.seed, runner)).flatten()
    }

    /// Returns the probe of a holder that works for a shorter time, if each renewal is like the one before it.
    pub fn shortened(
        &self,
        base: &Scenario,
        hold: Duration,
        runner: &mut Runner<'_>,
    ) -> Option<Self> {
        let is_alike = self.renews() && self.is_plain() && hold < self.hold;
        is_alike.then(|| Self::new(base, hold, self.scenario.seed, runner)).flatten()
    }

    /// Returns the probe of a holder whose session is on the leader if this one's is not, and the other way round.
    pub fn on_other_server(&self, base: &Scenario, runner: &mut Runner<'_>) -> Option<Self> {
        behaviour(base).leader_event?;
        base.backend.as_ref().filter(|it| it.server_names().len() > 1)?;
        let mut with = |hold, seed| Self::new(base, hold, seed, runner);
        // The holder's first renewal shows its choice.
        let lease = times::lease_in_reach(base).filter(|_| !base.lock.is_role());
        let short = lease.unwrap_or(self.hold.min(DEAR_HOLD));
        let own = with(short, self.scenario.seed)?.is_on_master;
        let is_other = |it: Self| it.is_on_master != own;
        let seed = (1..SEEDS_FOR_SERVER).find(|seed| with(short, *seed).is_some_and(is_other))?;
        with(self.hold, seed)
    }

    /// Whether clients take a lock with an expiry for one order each.
    fn is_plain(&self) -> bool {
        let lock = &self.scenario.lock;
        !self.rival_waits() && lock.is_lock() && !lock.is_role()
    }

    /// Whether the runs of a case may end before the last rival has written. Elsewhere a fault can cost a rival its
    /// session while it waits.
    pub fn ends_early(&self) -> bool {
        self.is_plain() && self.hold > DEAR_HOLD
    }

    /// Runs a scenario whose faults are over one hold before its end. A rival's work can do harm only after a
    /// violation. So the run lasts through that work only then, and only if `seeks_harm`.
    pub fn run(
        &self,
        whole: Scenario,
        seeks_harm: bool,
        runner: &mut Runner<'_>,
    ) -> Option<(Scenario, Outcome)> {
        let (lock, job) = (&self.scenario.lock, &self.scenario.shop.lock_use.job);
        if self.hold <= DEAR_HOLD || !lock.is_lock() || lock.is_role() || job.is_some() {
            return runner.run(&whole).map(|outcome| (whole, outcome));
        }
        let short = whole.clone().but(|s| s.duration = s.duration.saturating_sub(self.hold));
        let outcome = runner.run(&short)?;
        let last = holds(&outcome.run.history).iter().map(|hold| time(hold.from)).max();
        let end = (last.unwrap_or_default() + self.tail()).min(whole.duration);
        if !seeks_harm || outcome.verdict.violations.is_empty() || end <= short.duration {
            return Some((short, outcome));
        }
        let long = whole.but(|s| last_until(s, end));
        runner.run(&long).map(|outcome| (long, outcome))
    }

    /// Returns the servers whose clocks decide when a lease ends.
    pub fn clock_servers(&self) -> Vec<String> {
        let independent = self.scenario.backend.as_ref().filter(|it| it.is_majority());
        independent.map_or_else(|| self.quorum(), Backend::server_names)
    }

    /// Returns a run with faults, in which the rivals ask for the lock from `rivals` on.
    pub fn with(&self, faults: Vec<Fault>, rivals: Duration, end: Duration) -> Scenario {
        self.scenario.clone().but(|s| {
            s.faults.extend(faults);
            if let Some((wait, left)) = self.waited {
                // The first holder comes back. If it did so at once, it would buy all the time.
                let back = if rivals > self.granted + BURST { rivals } else { rivals + wait / 2 };
                s.shop.buyer.browse = (back.saturating_sub(left), back.saturating_sub(left));
            } else {
                s.shop.lock_use.rivals_after = rivals.saturating_sub(s.opens_after());
            }
            last_until(s, end);
            pace(s);
        })
    }

    /// Returns the clients that come after the holder.
    pub fn rivals(&self) -> Vec<String> {
        let first = usize::try_from(self.scenario.lock.permits()).unwrap_or(usize::MAX);
        let mut buyers = self.scenario.stage().buyers;
        if self.waited.is_some() {
            buyers.retain(|buyer| *buyer != self.holder);
            return buyers;
        }
        buyers.into_iter().skip(first).collect()
    }

    /// Whether a rival has to wait from the start. See [`Behaviour::expires_locks`].
    pub fn rival_waits(&self) -> bool {
        !behaviour(&self.scenario).expires_locks || self.scenario.shop.lock_use.job.is_some()
    }

    /// Returns the holder and the servers.
    pub fn sides(&self) -> Groups {
        let stage = self.scenario.stage();
        Groups { one: vec![self.holder.clone()], other: [stage.servers, stage.watchers].concat() }
    }

    /// Returns the fault that cuts the holder off from the servers, and from the rivals, which could pass on news of it.
    pub fn cut(&self) -> Action {
        let Groups { one, other } = self.sides();
        Action::Partition(Groups { one, other: [other, self.rivals()].concat() })
    }

    /// Returns the fault that delays the holder's write.
    pub fn late_write(&self) -> Action {
        Action::HoldMessage { from: self.holder.clone(), to: self.store.clone(), message: None }
    }

    /// Returns the fewest servers without which no client gets the lock.
    pub fn quorum(&self) -> Vec<String> {
        let Some(backend) = &self.scenario.backend else { return Vec::new() };
        let mut servers = backend.server_names();
        if backend.replicas() > 0 {
            return self.master.iter().cloned().collect();
        }
        servers.sort_by_key(|server| Some(server) != self.master.as_ref());
        servers.truncate(servers.len() / 2 + 1);
        servers
    }
}

pub const fn fault(at: Duration, length: Option<Duration>, action: Action) -> Fault {
    Fault { start: Start::At(at), length, action }
}

/// Returns the start of a fault that follows the first such event of a node, or of any node.
pub fn at_first(event: &str, node: Option<&str>, after: Duration) -> Start {
    Start::When(Trigger { node: node.map(str::to_owned), event: event.to_owned(), nth: 1, after })
}

/// Sets the length of a run, and the limit for it.
pub fn last_until(scenario: &mut Scenario, end: Duration) {
    scenario.duration = Duration::from_millis(times::millis(end).saturating_add(1));
    scenario.limits.simulated = scenario.limits.simulated.max(scenario.duration);
}

/// Spreads the tries of clients that do not wait for the lock over a long run.
pub fn pace(scenario: &mut Scenario) {
    let least = scenario.duration / MOST_TRIES;
    if !scenario.lock.waits() && scenario.shop.buyer.browse.1 < least {
        scenario.shop.buyer.browse = (least / 2, least);
    }
}

/// Whether a short run can show nothing worse than an overlap. The holders of a semaphore use the store's conditional
/// update. So they lose data only if they repeat a request, or if an order has two writes.
pub fn only_overlaps(scenario: &Scenario) -> bool {
    let mut lock_use = scenario.shop.lock_use.clone();
    lock_use.hold = None;
    scenario.lock.permits() > 1
        && scenario.shop.buyer.retries == 0
        && !scenario.shop.has_order_store()
        && lock_use == LockUse::default()
        && scenario.max_wait.or(scenario.stuck_after).is_none()
        && scenario.invariants.is_empty()
}

/// Returns how the scenario's servers behave.
pub fn behaviour(scenario: &Scenario) -> Behaviour {
    scenario.backend.as_ref().map(Backend::behaviour).unwrap_or_default()
}

pub fn time(at: SimTime) -> Duration {
    at.saturating_since(SimTime::default())
}

/// Returns a scenario whose clients hold the lock for this time.
pub fn holding(base: &Scenario, hold: Duration) -> Scenario {
    base.clone().but(|s| {
        s.shop.buyer.work = Shop::default().buyer.work;
        s.shop.lock_use.hold = Some((hold, hold));
        s.stuck_after = Some(times::stuck_after(base));
    })
}

fn alone(base: &Scenario, hold: Duration, seed: u64, spare: Duration) -> Scenario {
    holding(base, hold).but(|s| {
        s.seed = seed;
        // Servers expire sessions at ticks of their own. Each seed meets these at another phase.
        let phase = Duration::from_millis(seed * 737 % times::millis(TICKS));
        s.shop.opens = Some(s.opens_after() + phase).filter(|_| seed > 0).or(s.shop.opens);
        s.shop.readers = s.lock.is_read_write().then_some(0);
        // A semaphore needs one rival for each permit: the other holders may have left.
        let buyers = u16::try_from(2 * s.lock.permits()).unwrap_or(Shop::MAX_BUYERS);
        if s.backend.as_ref().and_then(Backend::processes).is_none() {
            s.shop.buyers = buyers.min(Shop::MAX_BUYERS);
        }
        if s.lock.waits() && s.shop.lock_use.try_for.is_none() && !s.lock.is_role() {
            s.shop.buyer.browse = (NEVER, NEVER);
        }
        let leading = if s.lock.is_role() { s.granted_lease() } else { None };
        let leading = (2 * leading.unwrap_or_default()).min(TEN_MINUTES);
        let begins = s.opens_after() + times::every(s) + Duration::from_secs(5);
        let waits = if s.lock.is_lock() && !behaviour(s).expires_locks {
            times::round(s)
        } else {
            Duration::ZERO
        };
        last_until(s, begins + waits + hold + leading + spare);
        s.shop.lock_use.rivals_after = s.duration;
    })
}

/// Returns the times at which messages have reached a node.
fn deliveries(history: &History, node: NodeId) -> Vec<Duration> {
    let is_own =
        |it: &&Record| matches!(it.event, Event::Delivered(id) if history.message(id).to == node);
    history.records().iter().filter(is_own).map(|it| time(it.at)).collect()
}

/// A timer starts a renewal. A request that follows an answer at once continues what has begun before.
fn renewals(
    sent: &[Sent<'_>],
    (watchers, heard): (&[String], &[Duration]),
    asked: Duration,
    hold: std::ops::Range<Duration>,
) -> Vec<Moment> {
    let (mut moments, mut renewed, mut last) = (Vec::new(), asked, hold.start);
    let to_servers = sent.iter().filter(|it| !watchers.iter().any(|watcher| watcher == it.1));
    for at in to_servers.map(|it| it.0).filter(|at| hold.contains(at)) {
        if at > last + BURST && heard.binary_search(&at).is_err() {
            moments.push(Moment { at: at - BEFORE_RENEWAL, renewed });
            renewed = at;
        }
        last = at;
    }
    moments
}

/// A write is the first request to the store after the work.
fn writes<'s, 'h>(
    sent: &'s [Sent<'h>],
    granted: Duration,
    hold: Duration,
) -> impl Iterator<Item = &'s Sent<'h>> {
    let earlier = [granted].into_iter().chain(sent.iter().map(move |it| it.0.max(granted)));
    sent.iter().zip(earlier).filter(move |(it, earlier)| it.0 >= *earlier + hold).map(|(it, _)| it)
}

fn master(scenario: &Scenario, history: &History) -> Option<String> {
    let event = behaviour(scenario).leader_event;
    let leader = event.and_then(|event| history.notes().find(|(.., note)| note.kind() == event));
    let leader = leader.map(|(_, record, _)| history.name(record.node).to_owned());
    leader.or_else(|| scenario.backend.as_ref()?.grantors(scenario.lock.key()).into_iter().next())
}
