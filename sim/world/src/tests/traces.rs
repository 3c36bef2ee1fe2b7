//! What somebody who listens to `tracing` hears.

use std::cell::{Cell, RefCell};
use std::fmt::Debug;

use tracing::field::{Field, Visit};
use tracing::level_filters::LevelFilter;
use tracing::span::{Attributes, Id, Record};
use tracing::subscriber::Interest;
use tracing::{Event, Level, Metadata, Subscriber};

use super::*;

thread_local! {
    /// How much this thread wants to hear; other tests' threads want nothing.
    static LISTENS: Cell<LevelFilter> = const { Cell::new(LevelFilter::OFF) };
    static SPANS: RefCell<Vec<String>> = const { RefCell::new(Vec::new()) };
    static ENTERED: RefCell<Vec<String>> = const { RefCell::new(Vec::new()) };
    static HEARD: RefCell<Vec<String>> = const { RefCell::new(Vec::new()) };
}

/// Writes down the fields of every event of this crate, for the threads that listen.
///
/// It is installed for all threads: `tracing` remembers of each place in the code whether anybody
/// listens, and when it asks, it asks on the thread that comes there first.
struct Listener;

impl Subscriber for Listener {
    fn register_callsite(&self, _: &'static Metadata<'static>) -> Interest {
        Interest::sometimes()
    }

    fn enabled(&self, metadata: &Metadata<'_>) -> bool {
        metadata.target().starts_with("fencepost") && *metadata.level() <= LISTENS.get()
    }

    fn new_span(&self, span: &Attributes<'_>) -> Id {
        let mut line = Line(format!("{}: ", span.metadata().name()));
        span.record(&mut line);
        SPANS.with_borrow_mut(|spans| spans.push(line.0));
        Id::from_u64(SPANS.with_borrow(Vec::len) as u64)
    }

    fn record(&self, _: &Id, _: &Record<'_>) {}

    fn record_follows_from(&self, _: &Id, _: &Id) {}

    fn event(&self, event: &Event<'_>) {
        let mut line = Line(ENTERED.with_borrow(|spans| spans.concat()));
        event.record(&mut line);
        HEARD.with_borrow_mut(|heard| heard.push(line.0.trim_end().to_owned()));
    }

    fn enter(&self, id: &Id) {
        let span = SPANS.with_borrow(|spans| spans[id.into_u64() as usize - 1].clone());
        ENTERED.with_borrow_mut(|spans| spans.push(span));
    }

    fn exit(&self, _: &Id) {
        ENTERED.with_borrow_mut(Vec::pop);
    }
}

struct Line(String);

impl Visit for Line {
    fn record_debug(&mut self, field: &Field, value: &dyn Debug) {
        self.0 += &format!("{}={value:?} ", field.name());
    }
}

fn heard_at(level: Level) -> Vec<String> {
    LISTENS.set(level.into());
    let mut world = world();
    let server = world.add_server("server", |_boot| {
        acts(|input, context| {
            if let Input::Message { .. } = input {
                context.note(remark("thanks"));
                context.note(Note::Acquired {
                    lock: "stock".into(),
                    hold: 0,
                    thread: 0,
                    token: Some(2),
                    reentered: false,
                    granted_by: None,
                });
                context.note(Note::Fenced {
                    from: NodeId(1),
                    write: true,
                    token: Some(1),
                    mark: 2,
                });
            }
        })
    });
    world.add_client("client", sends(server, &[1500]));
    world.inject(vec![fault(1700, 100, crash("server"))]);
    world.run(ms(5000)).unwrap();
    LISTENS.set(LevelFilter::OFF);
    HEARD.take()
}

#[test]
fn every_event_says_where_and_when_in_simulated_time() {
    tracing::subscriber::set_global_default(Listener).unwrap();
    let heard = heard_at(Level::TRACE);
    assert!(heard.iter().all(|line| line.starts_with("run: seed=")
        && line.contains(" sim_time=")
        && line.contains(" node")));
    for line in [
        r#"sim_time=0.030s node="server" event=Accepted(ConnectionId(0))"#,
        r#"sim_time=1.500s node="client" event=Sent(MessageId(0)) message=Number(1500)"#,
        r#"sim_time=1.510s node="server" event=Delivered(MessageId(0)) message=Number(1500)"#,
        r#"sim_time=1.510s node="server" note=Remark { text: "thanks" }"#,
        r#"sim_time=1.700s node="server" event=Crashed"#,
    ] {
        assert!(heard.iter().any(|one| one.ends_with(line)), "{line} in {heard:#?}");
    }

    // Messages and timers are for those who want it all.
    let heard = heard_at(Level::DEBUG);
    assert!(heard.iter().any(|line| line.contains("thanks")));
    assert!(!heard.iter().any(|line| line.contains("Sent") || line.contains("TimerFired")));

    let heard = heard_at(Level::INFO);
    let of_server =
        heard.iter().map(|line| line.split_once(r#" node: name="server" message="#).unwrap().1);
    let expected = [
        "lock granted sim_time=1.510s lock=stock token=2",
        r#"request refused sim_time=1.510s from="client" token=1 newest=2"#,
        r#"fault begins sim_time=1.700s fault="crash server""#,
        r#"fault ends sim_time=1.800s fault="crash server""#,
    ];
    assert_eq!(Vec::from_iter(of_server), expected);
    assert_eq!(heard_at(Level::WARN), Vec::<String>::new());
}
