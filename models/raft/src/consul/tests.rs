//! The model gives the answers that Consul gave. Elections, probes and keepalives have random phases. So
//! each case runs with several seeds, and a real time has to lie between those of the model.

use std::cell::RefCell;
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
use super::protocol::{Answer, Call, Failure, Session, SessionId};

/// `consul lock` takes up to 400 ms to start.
const TOLERANCE: Duration = Duration::from_millis(500);

/// The real agents had connections to their servers for up to this long before a case began.
const LONGEST_START: Duration = Duration::from_secs(15);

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
    let mut faults = Vec::new();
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
            faults.push(Fault { start: Start::At(began + step.at), length, action });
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
                    add(cut, cut_from(node.clone(), &SERVERS));
                    add(paused, Action::Pause { node });
                }
                "is-cut-off" => {
                    add(until("is-back"), cut_from(node, &[&SERVERS[..], &CLIENTS].concat()))
                }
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

async fn talk(host: Host, servers: Vec<NodeId>, name: &'static str, run: Rc<Run>) {
    let own = || run.steps.iter().enumerate().filter(|(_, it)| it.who == name && it.is_call);
    let retries =
        own().find_map(|(_, it)| it.what.strip_prefix("lock-with-")?.strip_suffix("-retries"));
    let monitor_retries = retries.map_or(0, |count| count.parse().expect("a number"));
    let settings =
        ConsulLockSettings { monitor_retries, monitor_retry_time: SECOND, ..Default::default() };
    let mut lock = ConsulLock::new(&host, &servers, settings);
    let (agent, began): (Rc<Agent>, _) = (lock.agent(), host.mono() + run.began);
    let (mut session, mut after) = (SessionId(0), 0);
    let mut grant = None;
    agent.call(call("get", host.node(), session, after)).await;
    for (place, step) in own() {
        host.sleep((began + step.at).saturating_since(host.mono())).await;
        let text = if step.what == "loses" {
            lock.lost().await;
            "lost".to_owned()
        } else if retries.is_some() {
            grant = Some(lock.acquire().await);
            "held".to_owned()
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
                Answer::Failed(_) => "error".to_owned(),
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
    let (steps, began) = (steps(case), SECOND + LONGEST_START * seed / seeds);
    let end = began + steps.last().expect("`case ends`").at;
    let answers = RefCell::new(vec![None; steps.len()]);
    let run = Rc::new(Run { steps, began, answers, owners: RefCell::default() });
    let mut world = World::new(seed.into(), Latency::Fixed(Duration::from_micros(100)));
    let servers = Consul::default().add(&mut world);
    for name in CLIENTS {
        let (servers, run) = (servers.clone(), Rc::clone(&run));
        world.add_client(name, move |boot| {
            Process::new(boot, |host| talk(host, servers.clone(), name, Rc::clone(&run)))
        });
    }
    world.inject(faults(&run.steps, began));
    world.run(end).expect("runs");
    run.answers.take()
}

/// With `--nocapture`, it prints the times of `FIDELITY.md`.
fn differences(transcript: &'static str, seeds: u32) -> Vec<String> {
    let mut differences = Vec::new();
    for case in transcript.split("\n\n") {
        let (title, steps) = (case.lines().next().expect("a title"), steps(case));
        let text = |timed: &Timed| timed.as_ref().map(|it| it.0.clone());
        let mut runs: Vec<Vec<Timed>> =
            (0..seeds).map(|seed| simulate(case, seed, seeds)).collect();
        let first = runs[0].clone();
        runs.retain(|run| run.iter().zip(&steps).all(|(own, step)| text(own) == text(&step.real)));
        println!("{title}: {} of {seeds} runs have the real answers", runs.len());
        // Some answers depend on which of the three servers the agent has chosen.
        if 4 * runs.len() < seeds as usize {
            differences
                .push(format!("{title}: {} runs agree; the first has {first:?}", runs.len()));
            continue;
        }
        for (place, Step { who, what, real, .. }) in steps.iter().enumerate() {
            let times = || runs.iter().filter_map(|run| Some(run[place].as_ref()?.1));
            let (Some((_, real)), Some(least), Some(most)) = (real, times().min(), times().max())
            else {
                continue;
            };
            let line = format!("{who} {what}: real {real:.1?}, model {least:.1?} to {most:.1?}");
            if *real + TOLERANCE < least || *real > most + TOLERANCE {
                differences.push(format!("{title}: {line}"));
            } else if most > least + TOLERANCE {
                println!("    {line}");
            }
        }
    }
    differences
}

fn compare(transcript: &'static str, seeds: u32) {
    let differences = differences(transcript, seeds);
    assert!(differences.is_empty(), "{differences:#?}");
}

#[test]
fn sessions_and_keys_behave_as_recorded() {
    compare(include_str!("../../../../tests/transcripts/consul/sessions.txt"), 6);
}

#[test]
#[ignore = "second tier"]
fn new_leaders_behave_as_recorded() {
    compare(include_str!("../../../../tests/transcripts/consul/leaders.txt"), 20);
}

#[test]
#[ignore = "second tier"]
fn the_lock_behaves_as_recorded() {
    compare(include_str!("../../../../tests/transcripts/consul/lock.txt"), 20);
}

#[test]
#[ignore = "second tier"]
fn cuts_behave_as_recorded() {
    compare(include_str!("../../../../tests/transcripts/consul/cuts.txt"), 20);
}

/// `FIDELITY.md` explains these. A case that the model comes to agree with belongs in `cuts.txt`.
#[test]
#[ignore = "second tier"]
fn the_known_differences_remain() {
    let found =
        differences(include_str!("../../../../tests/transcripts/consul/differences.txt"), 20);
    let known = [
        "# The lock when the leader is cut from the other servers: 1 runs agree",
        "# The session of a host that is cut from the servers only: b watch: real 20.0s, model 7.1s to 9.4s",
        "# The lock of a host that is cut from the servers only: b lock-with-0-retries: real 45.2s, model 26.0s to 28.9s",
    ];
    assert_eq!(found.len(), known.len(), "{found:#?}");
    assert!(found.iter().zip(known).all(|(it, known)| it.starts_with(known)), "{found:#?}");
}
