//! The model gives the answers that Consul gave. Elections, probes and keepalives have random phases. So
//! each case runs with several seeds, and a real time has to lie between those of the model.
//!
//! Each run must have the real answers. A case whose answers depend on chance is recorded many times, and
//! the model has to give each answer about as often as Consul.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::rc::Rc;
use std::time::Duration;

use fencepost_core::locks::Lock;
use fencepost_core::machine::NodeId;
use fencepost_core::process::{Host, Process};
use fencepost_faults::{Action, Fault, Groups, Start};
use fencepost_product::keys::{SECOND, ZERO};
use fencepost_world::{Latency, World};

use super::agent::Agent;
use super::backend::Consul;
use super::lock::{ConsulLock, ConsulLockSettings};
use super::members::Members;
use super::protocol::{Answer, Call, Failure, Session, SessionId};

/// `consul lock` takes up to 400 ms to start.
const TOLERANCE: Duration = Duration::from_millis(500);

/// The real agents had waited for the first election before a case began. The keepalives count from their start.
const SHORTEST_START: Duration = Duration::from_secs(3);
const LONGEST_START: Duration = Duration::from_secs(10);

/// With this many recordings of a case, the test compares how often each answer comes.
const RECORDINGS_FOR_SHARES: usize = 10;
const SERVERS: [&str; 3] = ["consul-1", "consul-2", "consul-3"];
const CLIENTS: [&str; 2] = ["a", "b"];

type Timed = Option<(String, Duration)>;

struct Step {
    at: Duration,
    who: &'static str,
    what: &'static str,
    is_call: bool,
    real: Timed,
}

fn steps(case: &'static str) -> Vec<Step> {
    let step = |line: &'static str| {
        let time = |ms: &str| Duration::from_millis(ms.parse().expect(line));
        let words: Vec<&str> = line.split_whitespace().collect();
        let real = match words[3..] {
            [] | ["=>", "nothing"] => None,
            ["=>", answer, "at", ms] => Some((answer.to_owned(), time(ms))),
            _ => panic!("no step: {line}"),
        };
        Step { at: time(words[0]), who: words[1], what: words[2], is_call: words.len() > 3, real }
    };
    case.lines().skip(1).map(step).collect()
}

fn faults(steps: &[Step], began: Duration) -> Vec<Fault> {
    let (mut faults, everyone) = (Vec::new(), [&SERVERS[..], &CLIENTS].concat());
    for step in steps {
        let nodes = match step.who {
            "leader" => &SERVERS[..1],
            "followers" => &SERVERS[1..],
            "cluster" => &SERVERS,
            _ => std::slice::from_ref(&step.who),
        };
        let until = |what| {
            let end =
                steps.iter().find(|it| (it.who, it.what) == (step.who, what) && it.at >= step.at);
            end.map(|end| end.at - step.at)
        };
        let paused = until("goes-on");
        let cut_from = |node, others: &[&str]| {
            let other = others.iter().filter(|it| !nodes.contains(it)).map(|it| (*it).to_owned());
            Action::Partition(Groups { one: vec![node], other: other.collect() })
        };
        let mut add = |length, action| {
            faults.push(Fault::new(Start::At(began + step.at), length, action));
        };
        for node in nodes.iter().map(|node| (*node).to_owned()) {
            match step.what {
                "is-killed" => add(None, Action::Crash { node }),
                "restarts" => add(Some(SECOND / 10), Action::Crash { node }),
                "hangs" => add(None, Action::Pause { node }),
                "is-paused" if SERVERS.contains(&&*node) => add(paused, Action::Pause { node }),
                // The recording has paused the agent too, so the host is silent. Its kernel took all
                // packets, so the cut lasts only until the health check has failed.
                "is-paused" => {
                    let cut = paused.map(|length| length.min(10 * SECOND));
                    add(cut, cut_from(node.clone(), &everyone));
                    add(paused, Action::Pause { node });
                }
                "is-cut-off" => add(until("is-back"), cut_from(node, &everyone)),
                "is-cut-from-servers" => add(until("is-back"), cut_from(node, &SERVERS)),
                what => assert!(
                    step.is_call || ["goes-on", "is-back", "ends"].contains(&what),
                    "{what}"
                ),
            }
        }
    }
    faults
}

/// What the clients of a run share.
struct Run {
    steps: Vec<Step>,
    began: Duration,
    answers: RefCell<Vec<Timed>>,
    owners: RefCell<Vec<(SessionId, &'static str)>>,
}

fn call(what: &str, node: NodeId, id: SessionId, after: u64) -> Call {
    let key = String::from("stock");
    let (ttl, lock_delay, checked_node) = (10 * SECOND, 15 * SECOND, Some(node.0));
    let usual = Session { ttl, lock_delay, deletes: false, checked_node };
    let long = Session { ttl: 60 * SECOND, ..usual };
    match what {
        "session" => Call::Create(usual),
        "session-of-60s" => Call::Create(long),
        "session-with-40s-delay" => Call::Create(Session { lock_delay: 40 * SECOND, ..long }),
        "session-that-deletes" => {
            Call::Create(Session { lock_delay: 2 * SECOND, deletes: true, ..usual })
        }
        "session-without-check" => Call::Create(Session { checked_node: None, ..usual }),
        "acquire" => Call::Acquire(key, id),
        "release" => Call::Release(key, id),
        "renew" => Call::Renew(id),
        "destroy" => Call::Destroy(id),
        "get" => Call::Get { key, after: 0, wait: ZERO, is_consistent: false },
        "watch" => Call::Get { key, after, wait: 300 * SECOND, is_consistent: false },
        "watch-4s" => Call::Get { key, after, wait: 4 * SECOND, is_consistent: false },
        other => panic!("no call: {other}"),
    }
}

async fn talk(host: Host, members: Members, name: &'static str, run: Rc<Run>) {
    let own = || run.steps.iter().enumerate().filter(|(_, it)| it.who == name && it.is_call);
    let retries =
        own().find_map(|(_, it)| it.what.strip_prefix("lock-with-")?.strip_suffix("-retries"));
    let monitor_retries = retries.map_or(0, |count| count.parse().expect("a number"));
    let settings =
        ConsulLockSettings { monitor_retries, monitor_retry_time: SECOND, ..Default::default() };
    let mut lock = ConsulLock::new(&host, &members, settings);
    let (agent, began): (Rc<Agent>, _) = (lock.agent(), host.mono() + run.began);
    let (mut session, mut after) = (SessionId(0), 0);
    let mut grant = None;
    agent.call(call("get", host.node(), session, after)).await;
    // A real case began right after the first election.
    let (first_election, syncing) =
        (host.sleep(began.saturating_since(host.mono())), Rc::clone(&agent));
    host.spawn_daemon(async move {
        first_election.await;
        syncing.sync().await;
    });
    for (place, step) in own() {
        host.sleep((began + step.at).saturating_since(host.mono())).await;
        let text = if step.what == "loses" {
            lock.lost().await;
            "lost".to_owned()
        } else if retries.is_some() {
            grant = lock.lock(None).await;
            if grant.is_some() { "held" } else { "error" }.to_owned()
        } else {
            match agent.call(call(step.what, host.node(), session, after)).await {
                Answer::Created(id) => {
                    session = id;
                    run.owners.borrow_mut().push((id, name));
                    "ok".to_owned()
                }
                Answer::Done(was_held) if step.what == "release" => was_held.to_string(),
                Answer::Done(true) => "ok".to_owned(),
                Answer::Done(false) | Answer::Found { entry: None, .. } => "not-found".to_owned(),
                Answer::Acquired(..) => "true".to_owned(),
                Answer::Refused => "false".to_owned(),
                Answer::Found { entry: Some(entry), index } => {
                    after = index;
                    let owners = run.owners.borrow();
                    let owner = owners.iter().find(|(id, _)| Some(*id) == entry.session);
                    format!("{}/{}", owner.map_or("free", |it| it.1), entry.lock_index)
                }
                Answer::Failed(Failure::NoLeader) => "no-leader".to_owned(),
                Answer::Failed(Failure::InvalidSession) => "invalid-session".to_owned(),
                Answer::Failed(_) | Answer::Noted => "error".to_owned(),
            }
        };
        run.answers.borrow_mut()[place] = Some((text, host.mono().saturating_since(began)));
        // `consul lock` releases a lock that it has lost.
        if let Some(grant) = grant.take_if(|_| step.what == "loses") {
            lock.release(grant).await;
        }
    }
    std::future::pending().await
}

fn simulate(case: &'static str, seed: u32, seeds: u32) -> Vec<Timed> {
    let (steps, began) =
        (steps(case), SHORTEST_START + LONGEST_START.saturating_sub(SHORTEST_START) * seed / seeds);
    let end = began + steps.last().expect("`case ends`").at;
    let answers = RefCell::new(vec![None; steps.len()]);
    let run = Rc::new(Run { steps, began, answers, owners: RefCell::default() });
    let mut world = World::new(seed.into(), Latency::Fixed(Duration::from_micros(100)));
    let members = Consul::default().add(&mut world);
    for name in CLIENTS {
        let (members, run) = (members.clone(), Rc::clone(&run));
        world.add_client(name, move |boot| {
            Process::new(boot, |host| talk(host, members.clone(), name, Rc::clone(&run)))
        });
    }
    world.inject(faults(&run.steps, began));
    world.run(end).expect("runs");
    run.answers.take()
}

fn text(timed: &Timed) -> Option<&str> {
    timed.as_ref().map(|it| &*it.0)
}

/// Returns whether two shares, each a count and its total, differ by at most two standard errors.
fn are_alike((a, of_a): (usize, usize), (b, of_b): (usize, usize)) -> bool {
    let (both, all) = (a + b, of_a + of_b);
    (a * of_b).abs_diff(b * of_a).pow(2) * all <= 4 * both * (all - both) * of_a * of_b
}

/// Compares the recordings of one case with the model. With `--nocapture`, it prints the figures.
fn differences(recordings: &[&'static str], seeds: u32) -> Vec<String> {
    let (case, mut differences) = (recordings[0], Vec::new());
    let (title, plan) = (title(case), steps(case));
    let answers = |case: &&'static str| {
        let steps = steps(case);
        let script = |it: &Step| (it.at, it.who, it.what);
        assert!(steps.iter().map(script).eq(plan.iter().map(script)), "{title} has other steps");
        steps.into_iter().map(|step| step.real).collect()
    };
    let reals: Vec<Vec<Timed>> = recordings.iter().map(answers).collect();
    let is_same = |one: &[Timed], other: &[Timed]| one.iter().map(text).eq(other.iter().map(text));
    let varies = reals.len() >= RECORDINGS_FOR_SHARES;
    let runs: Vec<Vec<Timed>> = (0..seeds).map(|seed| simulate(case, seed, seeds)).collect();
    println!("{title}");
    for real in reals.iter().filter(|real| !runs.iter().any(|run| is_same(run, real))) {
        differences.push(format!("{title}: no run has the answers {real:?}"));
    }
    for (place, Step { who, what, .. }) in plan.iter().enumerate() {
        let all: BTreeSet<_> = reals.iter().chain(&runs).map(|it| text(&it[place])).collect();
        for answer in all {
            let times = |runs: &[Vec<Timed>]| {
                let fitting = runs.iter().map(|run| &run[place]).filter(|it| text(it) == answer);
                let times = || fitting.clone().flatten().map(|it| it.1);
                ((fitting.clone().count(), runs.len()), times().min().zip(times().max()))
            };
            let ((real, real_times), (own, own_times)) = (times(&reals), times(&runs));
            let line = format!(
                "{who} {what} => {}: real {real:?} at {real_times:.1?}, model {own:?} at {own_times:.1?}",
                answer.unwrap_or("nothing")
            );
            let is_as_frequent =
                if varies { are_alike(real, own) } else { real.0 > 0 && own.0 == own.1 };
            let is_in_time = real_times.zip(own_times).is_none_or(|(real, own)| {
                own.0 <= real.0 + TOLERANCE && real.1 <= own.1 + TOLERANCE
            });
            if !is_as_frequent || !is_in_time {
                differences.push(format!("{title}: {line}"));
            } else if own.0 < own.1 || own_times.is_some_and(|it| it.1 > it.0 + TOLERANCE) {
                println!("    {line}");
            }
        }
    }
    differences
}

fn title(case: &str) -> &str {
    case.lines().next().expect("a title")
}

/// The recordings of a case follow each other, and have the same title.
fn all_differences(transcript: &'static str, seeds: u32) -> Vec<String> {
    let recordings: Vec<&str> = transcript.split("\n\n").collect();
    let cases = recordings.chunk_by(|one, other| title(one) == title(other));
    cases.flat_map(|case| differences(case, seeds)).collect()
}

fn compare(transcript: &'static str, seeds: u32) {
    let differences = all_differences(transcript, seeds);
    assert!(differences.is_empty(), "{differences:#?}");
}

#[test]
fn shares_are_alike_within_their_sampling_error() {
    assert!(are_alike((8, 12), (30, 60)) && are_alike((12, 12), (60, 60)));
    assert!(!are_alike((8, 12), (6, 60)) && !are_alike((0, 12), (20, 60)));
}

#[test]
fn sessions_and_keys_behave_as_recorded() {
    compare(include_str!("../../../../tests/transcripts/consul/sessions.txt"), 6);
}

#[test]
fn new_leaders_behave_as_recorded() {
    compare(include_str!("../../../../tests/transcripts/consul/leaders.txt"), 100);
}

#[test]
fn the_lock_behaves_as_recorded() {
    compare(include_str!("../../../../tests/transcripts/consul/lock.txt"), 100);
}

#[test]
fn cuts_behave_as_recorded() {
    compare(include_str!("../../../../tests/transcripts/consul/cuts.txt"), 100);
}

#[test]
fn answers_that_depend_on_chance_come_as_often_as_recorded() {
    let found =
        all_differences(include_str!("../../../../tests/transcripts/consul/chances.txt"), 200);
    // One real renewal came later than any of the model. `FIDELITY.md` has this difference.
    let known = "# An agent that reaches another client waits for its servers: a renew => ok: \
                 real (12, 12) at Some((20.4s, 31.3s)), model (196, 200) at Some((20.0s, 26.6s))";
    assert_eq!(found, [known]);
}
